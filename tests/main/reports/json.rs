//! JSON reports follow their schema.

use crate::kit::{Desk, Launch, causet};
use causet_render as report;
use serde_json::Value;

#[test]
fn reports_follow_their_schema_and_can_be_read_again() {
    let folder = Desk::vacant("out");
    let folder = folder.to_str().unwrap();
    let schema: Value = serde_json::from_str(&report::schema()).unwrap();
    let schema = jsonschema::validator_for(&schema).unwrap();
    for arguments in [
        &["check", "testdata/histories/generated"][..],
        &["check", "testdata/cli/input/broken.jsonl"],
        &["analyze", "testdata/normal/rides.jsonl.zst"],
        &["analyze", "testdata/traces/otlp", "testdata/cli/input/errors.json", "--fail-on", "low"],
        &["analyze", "testdata/traces/exact-events"],
        &["analyze", "testdata/traces/otlp", "testdata/cli/input/orphan.json", "--trace-id", "1"],
        &["order", "testdata/normal/rides.jsonl.zst", "--from", "a287519f", "--to", "a287519f"],
        &["order", "testdata/cli/input/steps.json", "--from", "b", "--to", "c"],
        &["order", "testdata/traces/exact-events/restart.jsonl", "--concurrent-with", "0000000000000004"],
        &["analyze", "testdata/traces/otlp", "--trace-id", "5b8efff798038103d269b633813fc60c", "--service", "checkout"],
        &["analyze", "testdata/cli/input/nothing.json", "no-such-file"],
        &["gate", "--config", "testdata/gate/violated.toml"],
        &["gate", "--config", "testdata/gate/unknown.toml"],
        &["gate", "--config", "testdata/gate/empty.toml"],
        &["gate", "--config", "no-such-file"],
        &["simulate", "raft", "--mutant", "local-read", "--ops", "100", "--out", folder],
        &["simulate", "raft", "--mutant", "half-majority", "--ops", "100", "--seeds", "1..9", "--out", folder],
        &["mutants", "raft", "--mutant", "local-read", "--seeds", "5"],
    ] {
        let ran = causet(arguments).args(["--report", "json"]).ran();
        let report = ran.json();
        let errors: Vec<String> = schema.iter_errors(&report).map(|error| error.to_string()).collect();
        assert_eq!(errors, Vec::<String>::new(), "{arguments:?}");
        let again: causet_report::outcome::Report = ran.parse();
        let again = report::by_id("json").unwrap().render(&again, &report::Look::default());
        assert_eq!(serde_json::from_str::<Value>(&again).unwrap(), report, "{arguments:?}");
    }
}
