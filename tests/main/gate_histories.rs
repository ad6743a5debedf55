//! A project with histories and no spans: what its CI job shows, and what fails it.

use crate::gate_run::{causet, ends_with, expect};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};

const STALE_READ: &str = r#"stale read of "a": get returned 1 (line 3), but put 2 (line 2) had completed 3 ms earlier"#;

/// A folder with histories that write 1 and 2, and differ in their read.
fn project(name: &str) -> PathBuf {
    let folder = crate::gate_run::project(&format!("histories-{name}"));
    for (name, key, result) in [
        ("fresh", "a", Some(2)),
        ("stale", "a", Some(1)),
        ("stale-b", "b", Some(1)),
        ("garbage", "a", Some(9)),
        ("unread", "a", None),
    ] {
        let read = json!({"f": "get", "output": result, "status": if result.is_some() { "ok" } else { "info" }});
        let mut text = String::new();
        for (at, mut line) in
            [json!({"f": "put", "input": 1}), json!({"f": "put", "input": 2}), read].into_iter().enumerate()
        {
            line["process"] = "ann".into();
            line["key"] = key.into();
            line["call"] = (at * 4_000_000).into();
            line["return"] = (at * 4_000_000 + 1_000_000).into();
            text += &format!("{line}\n");
        }
        fs::write(folder.join(name), text).unwrap();
    }
    folder
}

#[track_caller]
fn run(code: i32, folder: &Path, arguments: &str) -> String {
    ends_with(code, causet(folder).args(arguments.split(' ')).spawn().unwrap())
}

fn records(history: &str) -> String {
    format!("mkdir -p histories; cp -p {history} histories/kv.jsonl")
}

#[track_caller]
fn gate(code: i32, folder: &Path, history: &str) -> String {
    fs::copy(folder.join(history), folder.join("kv.jsonl")).unwrap();
    run(code, folder, "gate")
}

#[test]
fn every_format_leads_with_the_conclusion() {
    let folder = &project("formats");
    let report =
        |format| run(1, folder, &format!("check stale --report {format}")).replace("&quot;", "\"").replace('\\', "");
    for format in ["text", "json", "ndjson", "junit", "sarif", "github", "markdown", "html", "svg"] {
        assert!(report(format).contains(STALE_READ), "{format}: {}", report(format));
    }
    assert_eq!(report("text").lines().nth(1).unwrap().trim(), format!("✗ {STALE_READ}"));
    assert!(report("junit").contains(&format!("message=\"{STALE_READ}")));
    assert!(report("github").contains(&format!("::{STALE_READ}")));

    let json: Value = serde_json::from_str(&run(1, folder, "check stale --report json")).unwrap();
    assert_eq!(
        json["results"][0]["counterexamples"][0]["conclusion"],
        json!({"anomaly": "stale-read", "text": STALE_READ})
    );
}

#[test]
fn a_junit_test_keeps_its_name_when_it_fails() {
    let folder = &project("junit");
    let names = |code, parts: &[&str]| {
        let histories = parts.iter().map(|part| fs::read_to_string(folder.join(part)).unwrap().replace("ann", part));
        fs::write(folder.join("kv.jsonl"), histories.collect::<String>()).unwrap();
        let xml = run(code, folder, "check kv.jsonl --report junit");
        assert_eq!(xml.contains("stale read of &quot;b"), parts.contains(&"stale-b"), "{xml}");
        Vec::from_iter(xml.split("<testcase ").skip(1).map(|case| case.split(" time=").next().unwrap().to_owned()))
    };
    assert_eq!(names(0, &["fresh"]), names(1, &["fresh", "stale-b"]));
    assert_eq!(names(0, &["fresh"]), names(1, &["stale", "stale-b"]));
}

#[test]
fn only_a_history_of_this_run_passes() {
    for (name, init) in [("init", "init"), ("named", "init --histories histories"), ("defaults", "--version")] {
        let folder = &project(name);
        assert!(expect(4, folder, &[], "true").contains("wrote no history to histories"));
        run(0, folder, init);

        expect(0, folder, &[], &records("fresh"));
        expect(0, folder, &[], &records("fresh"));
        assert!(expect(4, folder, &[], "true").contains("left from an earlier run"));
        assert!(expect(1, folder, &[], &records("stale")).contains(STALE_READ));
        expect(4, folder, &[], "true");
        assert!(
            expect(0, folder, &[], "cp fresh histories/other.jsonl")
                .contains("1 history file of an earlier run skipped")
        );
        expect(4, folder, &[], ": > histories/other.jsonl");
    }
}

#[test]
fn the_configuration_says_which_data_is_required() {
    let folder = &project("required");
    run(0, folder, "init");
    run(4, folder, "gate");
    run(0, folder, "gate fresh");
    run(0, folder, "gate good");
    assert!(expect(0, folder, &[], "./send good").contains("no history files, which are optional"));
    expect(1, folder, &[], &format!("./send bad; {}", records("fresh")));
    expect(1, folder, &[], &format!("./send good; {}", records("stale")));
    assert!(expect(1, folder, &[], &records("stale")).contains("no traces, which are optional"));
    run(0, folder, "baseline write");
    expect(0, folder, &[], &records("stale"));

    let config = fs::read_to_string(folder.join("causet.toml")).unwrap();
    fs::write(folder.join("causet.toml"), config.replace("\noptional = [", "\n# [")).unwrap();
    assert!(expect(4, folder, &[], &records("fresh")).contains("no span arrived"));

    // What `init` finds is required.
    fs::remove_file(folder.join("causet.toml")).unwrap();
    run(0, folder, "init");
    run(0, folder, "gate");
    expect(4, folder, &[], "rm -r histories; ./send good");
}

#[test]
fn an_assertion_of_a_recorder_counts_as_a_history() {
    let folder = &project("asserted");
    let mut report: Value = serde_json::from_str(&run(0, folder, "check fresh --report json")).unwrap();
    report["test"] = "test_reads".into();
    fs::write(folder.join("assertion"), report.to_string()).unwrap();

    run(0, folder, "init");
    assert!(expect(0, folder, &[], "cp assertion \"$CAUSET_RECORDER_ASSERTIONS\"").contains("✓ holds    test_reads"));
    expect(4, folder, &[], "head -c 50 assertion > \"$CAUSET_RECORDER_ASSERTIONS/half\"");
}

#[test]
fn a_check_needs_one_history_with_a_result() {
    let folder = &project("untested");
    let names_it =
        |text: String| assert!(text.lines().last().unwrap().contains("nothing was tested in unread"), "{text}");
    names_it(run(0, folder, "check unread"));
    names_it(run(3, folder, "check unread --unknown-fields deny"));
    names_it(run(0, folder, "check unread fresh --unknown-fields deny"));

    for (code, checks) in [(3, "'unread'"), (0, "['unread', 'fresh']"), (3, "'unread'\n[[check]]\ninputs = 'fresh'")] {
        fs::write(folder.join("causet.toml"), format!("[[check]]\ninputs = {checks}")).unwrap();
        names_it(run(code, folder, "gate"));
    }

    let history = fs::read_to_string(folder.join("fresh")).unwrap();
    fs::write(folder.join("writes"), history.lines().next().unwrap()).unwrap();
    run(0, folder, "check writes --model kv --property totally-available --unknown-fields deny");
}

#[test]
fn a_baseline_accepts_only_the_anomaly_that_it_has_seen() {
    let folder = &project("baseline");
    run(0, folder, "init --histories kv.jsonl");
    gate(1, folder, "stale");
    run(0, folder, "baseline write");
    gate(0, folder, "stale");
    gate(1, folder, "stale-b");
    gate(1, folder, "garbage");

    // An entry as 0.1.5 wrote it.
    let path = folder.join("causet-baseline.json");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("/stale-read", "").replace(" (stale-read)", ""))
        .unwrap();
    run(0, folder, "baseline update");
    for history in ["stale", "garbage"] {
        assert!(!gate(0, folder, history).contains("no longer occurs"));
    }
}

#[test]
fn a_suppression_accepts_one_anomaly_on_any_key() {
    let folder = &project("suppress");
    let suppress = |keys: &str| {
        fs::write(
            folder.join("causet.toml"),
            format!("[check]\ninputs = 'kv.jsonl'\n[suppress]\nreason = 'replicas'\n{keys}"),
        )
        .unwrap();
    };
    suppress("rule = 'linearizable'\nanomaly = 'stale-read'");
    gate(0, folder, "stale");
    gate(0, folder, "stale-b");
    gate(1, folder, "garbage");

    // That is the name of a race.
    suppress("rule = 'stale-read'");
    assert!(gate(1, folder, "stale").contains("anomaly = \"stale-read\""));

    for (keys, advice) in [
        ("rule = 'linearizable'\nanomaly = 'stale-reads'", "`stale-read`"),
        ("rule = 'unwritten-read'", "anomaly = \"unwritten-read\""),
        ("rule = 'error-status'\nanomaly = 'stale-read'", "must be a property"),
    ] {
        suppress(keys);
        assert!(gate(2, folder, "stale").contains(advice), "{keys}");
    }
}

#[test]
fn every_anomaly_is_documented() {
    let pages = ["report-ids", "json-ids"]
        .map(|page| fs::read_to_string(format!("docs/reference/{page}.md")).unwrap())
        .concat();
    for id in causet_checkers::explain::AnomalyName::ids() {
        assert!(pages.contains(&format!("`{id}`")), "{id}");
    }
}
