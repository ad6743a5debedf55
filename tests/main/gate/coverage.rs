//! A gate and its reports pass over nothing that they were given.

use crate::kit::{Desk, Ran};

const REDIS_SPAN: &str = r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"00000000000000000000000000000001",
"spanId":"0000000000000001","name":"INCRBYFLOAT","startTimeUnixNano":"1","endTimeUnixNano":"2","attributes":[
{"key":"db.system","value":{"stringValue":"redis"}},{"key":"db.statement","value":{"stringValue":"INCRBYFLOAT n"}}]}]}]}]}"#;
const WRITE: &str = "{\"process\":\"a\",\"f\":\"write\",\"input\":1,\"call\":0,\"return\":1}\n";

/// Runs a command in a new folder with this configuration.
fn run(config: &str, arguments: &str) -> Ran {
    let history =
        |read| format!("{WRITE}{{\"process\":\"a\",\"f\":\"read\",\"output\":{read},\"call\":2,\"return\":3}}\n");
    let folder = Desk::with(&[
        ("causet.toml", config.to_owned()),
        ("runs/good.jsonl", history("1")),
        ("runs/.tmp/bad.jsonl", history("null")),
        ("bad.jsonl", history("null")),
        ("redis.json", REDIS_SPAN.to_owned()),
        ("empty.json", "{\"resourceSpans\":[]}".to_owned()),
    ]);
    folder.copy("testdata/gate/good.jsonl", "plain.jsonl");
    folder.copy("testdata/cli/input/operations.json", "operations.json");
    folder.run(arguments)
}

const HISTORIES: &str = "[[check]]\ninputs = ['runs']\n";
const DATABASE: &str = "[extract]\nrule-sets = ['database']\n";

#[test]
fn operations_that_no_check_reads_make_the_gate_inconclusive() {
    let traces = |input: &str, rest: &str| format!("[traces]\ninputs = ['{input}']\n{rest}");
    for (config, arguments, expected, message) in [
        (traces("operations.json", "[analyze]\n"), "gate", 3, "that no check uses"),
        (traces("operations.json", HISTORIES), "gate", 3, "that no check uses"),
        (HISTORIES.to_owned(), "gate runs operations.json", 3, "that no check uses"),
        (traces("redis.json", &format!("[analyze]\n{DATABASE}")), "gate", 3, "1 span carries an operation"),
        (traces("bad.jsonl", HISTORIES), "gate", 3, "bad.jsonl: a history among the inputs of [traces]"),
        (
            traces("plain.jsonl", "[analyze]\n"),
            "gate plain.jsonl bad.jsonl",
            3,
            "bad.jsonl: this history is not checked",
        ),
        (
            traces("redis.json", &format!("{DATABASE}[[check]]\nfail-on = 'violated'\n")),
            "gate",
            3,
            "`INCRBYFLOAT` is not understood",
        ),
        (traces("plain.jsonl", HISTORIES), "gate", 0, "✓ holds"),
        (traces("redis.json", "[analyze]\n"), "gate", 0, "✓ holds"),
        (traces("operations.json", "[[check]]\nfail-on = 'never'\n"), "gate", 0, "✓ holds"),
        (
            traces("operations.json", "[[check]]\ninputs = ['./operations.json']\nfail-on = 'never'\n"),
            "gate",
            0,
            "✓ holds",
        ),
    ] {
        run(&config, arguments).prints(message).assert_exit(&[expected], &config);
    }
}

#[test]
fn every_report_names_hidden_folders() {
    for report in ["text", "json", "github", "junit", "sarif"] {
        run(HISTORIES, &format!("gate --report {report}")).exits(0).prints("runs/.tmp");
    }
}

#[test]
fn a_run_that_does_not_pass_says_so_although_its_reports_go_to_files() {
    let failed = run(HISTORIES, "check bad.jsonl --report junit=a.xml --report html=b.html").exits(1);
    assert_eq!([failed.stdout, failed.stderr], ["", "violated; see a.xml, b.html\n"]);
    assert_eq!(run(HISTORIES, "check runs --report junit=a.xml").exits(0).text, "");
    assert_eq!(run(HISTORIES, "check bad.jsonl --report junit=a.xml --report json").stderr, "");
}

#[test]
fn every_sarif_result_is_located_in_a_file() {
    let traces = |input: &str| format!("[traces]\ninputs = ['{input}']\n[analyze]\nfail-on = 'high'\n");
    for (config, arguments, file) in [
        (traces("empty.json"), "gate", "causet.toml"),
        (traces("missing.json"), "gate", "causet.toml"),
        (HISTORIES.to_owned(), "gate plain.jsonl", "causet.toml"),
        (HISTORIES.to_owned(), "analyze empty.json", "empty.json"),
        (HISTORIES.to_owned(), "check bad.jsonl", "bad.jsonl"),
    ] {
        let log = run(&config, &format!("{arguments} --report sarif")).json();
        let results = log["runs"][0]["results"].as_array().unwrap();
        assert!(!results.is_empty(), "{log}");
        for result in results {
            assert_eq!(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], file, "{arguments}");
            assert_ne!(result["message"]["text"], "");
        }
    }
}
