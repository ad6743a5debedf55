//! A project with histories and no spans: what its CI job shows, and what fails it.

use crate::gate::commands::gate_script;
use crate::kit::{Desk, Ran};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const STALE_READ: &str = r#"stale read of "a": get returned 1 (line 3), but put 2 (line 2) had completed 3 ms earlier"#;

/// A folder with histories that write 1 and 2, and differ in their read.
fn project() -> Desk {
    let folder = crate::gate::commands::project();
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
            if at == 0 {
                line["time_unit"] = "ns".into();
            }
            text += &format!("{line}\n");
        }
        folder.write(name, text);
    }
    folder
}

fn records(history: &str) -> String {
    format!("mkdir -p histories; cp -p {history} histories/kv.jsonl")
}

fn gate(folder: &Desk, history: &str) -> Ran {
    folder.copy(folder.join(history), "kv.jsonl");
    folder.run("gate")
}

#[test]
fn every_format_leads_with_the_conclusion() {
    let folder = &project();
    let report = |format| {
        folder.run(&format!("check stale --report {format}")).exits(1).text.replace("&quot;", "\"").replace('\\', "")
    };
    for format in ["text", "json", "ndjson", "junit", "sarif", "github", "markdown", "html", "svg"] {
        assert!(report(format).contains(STALE_READ), "{format}: {}", report(format));
    }
    assert_eq!(report("text").lines().nth(1).unwrap().trim(), format!("✗ {STALE_READ}"));
    assert!(report("junit").contains(&format!("message=\"{STALE_READ}")));
    assert!(report("github").contains(&format!("::{STALE_READ}")));

    let json: Value = serde_json::from_str(&folder.run("check stale --report json").exits(1).text).unwrap();
    assert_eq!(
        json["results"][0]["counterexamples"][0]["conclusion"],
        json!({"anomaly": "stale-read", "text": STALE_READ})
    );
}

#[test]
fn a_junit_test_keeps_its_name_when_it_fails() {
    let folder = &project();
    let names = |code, parts: &[&str]| {
        let histories = parts.iter().map(|part| folder.read(part).replace("ann", part));
        folder.write("kv.jsonl", histories.collect::<String>());
        let xml = folder.run("check kv.jsonl --report junit").exits(code).text;
        assert_eq!(xml.contains("stale read of &quot;b"), parts.contains(&"stale-b"), "{xml}");
        Vec::from_iter(xml.split("<testcase ").skip(1).map(|case| case.split(" time=").next().unwrap().to_owned()))
    };
    assert_eq!(names(0, &["fresh"]), names(1, &["fresh", "stale-b"]));
    assert_eq!(names(0, &["fresh"]), names(1, &["stale", "stale-b"]));
}

#[test]
fn only_a_history_of_this_run_passes() {
    for init in ["init", "init --histories histories", "--version"] {
        let folder = &project();
        gate_script(folder, &[], "true").exits(4).says("wrote no history to histories");
        folder.run(init).exits(0);

        gate_script(folder, &[], &records("fresh")).exits(0);
        gate_script(folder, &[], &records("fresh")).exits(0);
        gate_script(folder, &[], "true").exits(4).says("left from an earlier run");
        gate_script(folder, &[], &records("stale")).exits(1).says(STALE_READ);
        gate_script(folder, &[], "true").exits(4);
        gate_script(folder, &[], "cp fresh histories/other.jsonl")
            .exits(0)
            .says("1 history file of an earlier run skipped");
        gate_script(folder, &[], ": > histories/other.jsonl").exits(4);
    }
}

#[test]
fn the_configuration_says_which_data_is_required() {
    let folder = &project();
    folder.run("init").exits(0);
    folder.run("gate").exits(4);
    folder.run("gate fresh").exits(0);
    folder.run("gate good").exits(0);
    gate_script(folder, &[], "./send good").exits(0).says("no history files, which are optional");
    gate_script(folder, &[], &format!("./send bad; {}", records("fresh"))).exits(1);
    gate_script(folder, &[], &format!("./send good; {}", records("stale"))).exits(1);
    gate_script(folder, &[], &records("stale")).exits(1).says("no traces, which are optional");
    folder.run("baseline write").exits(0);
    gate_script(folder, &[], &records("stale")).exits(0);

    let config = folder.read("causet.toml");
    folder.write("causet.toml", config.replace("\noptional = [", "\n# ["));
    gate_script(folder, &[], &records("fresh")).exits(4).says("no span arrived");

    // What `init` finds is required.
    fs::remove_file(folder.join("causet.toml")).unwrap();
    folder.run("init").exits(0);
    folder.run("gate").exits(0);
    gate_script(folder, &[], "rm -r histories; ./send good").exits(4);
}

#[test]
fn an_assertion_of_a_recorder_counts_as_a_history() {
    let folder = &project();
    let mut report: Value = serde_json::from_str(&folder.run("check fresh --report json").exits(0).text).unwrap();
    report["test"] = "test_reads".into();
    folder.write("assertion", report.to_string());

    folder.run("init").exits(0);
    gate_script(folder, &[], "cp assertion \"$CAUSET_RECORDER_ASSERTIONS\"").exits(0).says("✓ holds    test_reads");
    gate_script(folder, &[], "head -c 50 assertion > \"$CAUSET_RECORDER_ASSERTIONS/half\"").exits(4);
}

/// A script that leaves the check of a history as a failed assertion of `test_reads`.
fn fails_assertion(folder: &Desk, history: &str) -> &'static str {
    let report = folder.run(&format!("check {history} --no-config --report json")).json();
    folder.write("assertion", json!({"test": "test_reads", "failed": report["results"]}).to_string());
    "cp assertion \"$CAUSET_RECORDER_ASSERTIONS\""
}

#[test]
fn a_failed_assertion_is_reported_with_its_counterexample_and_its_test() {
    let folder = &project();
    let script = format!("{}; exit 1", fails_assertion(folder, "stale"));
    for format in ["text", "markdown", "junit", "sarif"] {
        let text = gate_script(folder, &["--report", format], &script).exits(1).omits("wrote no history").text;
        let text = text.replace("&quot;", "\"").replace('\\', "");
        assert!(text.contains(STALE_READ) && text.contains("test_reads"), "{text}");
    }

    // The test has failed, whatever the configuration accepts.
    folder.run("init").exits(0);
    let suppression = "\n[[suppress]]\nrule = 'linearizable'\nreason = 'known'\n";
    folder.write("causet.toml", folder.read("causet.toml") + suppression);
    gate_script(folder, &[], &script).exits(1).says_all(&["✗ violated test_reads", STALE_READ]);

    let script = format!("{}; exit 1", fails_assertion(folder, "unread"));
    gate_script(folder, &[], &script).exits(1).says("test_reads").omits("holds    test_reads");
}

#[test]
fn a_failed_assertion_of_a_command_that_succeeds_is_only_named() {
    let folder = &project();
    let script = fails_assertion(folder, "stale");
    gate_script(folder, &[], script).exits(4);
    gate_script(folder, &[], &format!("{script}; {}", records("fresh")))
        .exits(0)
        .says("1 test with a failed assertion that did not fail the command (test_reads)");
}

#[test]
fn an_unrecognized_file_is_unknown_if_it_is_fresh_and_not_ignored() {
    let table = "mkdir -p histories; printf 'who,what\\nann,put\\n' > histories/kv.csv";
    for other in ["./send good", &records("fresh")] {
        let (folder, script) = (&project(), &format!("{table}; {other}"));
        gate_script(folder, &[], script).exits(3).says("histories/kv.csv not checked (unrecognized-file)");
        gate_script(folder, &["--ignore", "kv.csv"], script).exits(0).omits("not checked");
        gate_script(folder, &[], other).exits(0).says("not checked (histories/kv.csv)");
    }
}

#[test]
fn fresh_files_of_two_clients_are_all_checked_if_they_hold_alone_and_together() {
    let script = "mkdir histories; cp fresh histories/ann; sed s/ann/bob/ fresh > histories/bob";
    let ran = gate_script(&project(), &[], script).exits(0);
    let verdict = ran.text.lines().rfind(|line| line.starts_with('✓')).unwrap();
    assert_eq!(verdict, "✓ holds: 2 checks decided on 6 operations; no traces, which are optional", "{}", ran.text);
}

#[test]
fn a_fresh_hidden_history_is_unknown_unless_it_is_ignored() {
    for (path, glob) in [("histories/.kv.jsonl", ".kv.jsonl"), ("histories/.run/.kv", ".run")] {
        for other in ["./send good", &records("fresh")] {
            let script = format!("mkdir -p histories/.run; cp stale {path}; {other}");
            gate_script(&project(), &[], &script).exits(3).says(&format!("{path} is hidden"));
            gate_script(&project(), &["--ignore", glob], &script).exits(0).omits("hidden history");
        }
    }

    let folder = &project();
    folder.copy(folder.join("stale"), "histories/.old.jsonl");
    gate_script(folder, &[], "touch histories/.gitkeep; ./send good").exits(0).omits("hidden history");
}

#[test]
fn each_history_needs_a_result() {
    let folder = &project();
    for inputs in ["unread", "unread fresh --no-merge"] {
        folder.run(format!("check {inputs}").as_str()).exits(3).says("1 check unknown (nothing-tested)");
    }
    for checks in ["'unread'", "['unread', 'fresh']\nmerge = false", "'unread'\n[[check]]\ninputs = 'fresh'"] {
        folder.write("causet.toml", format!("[[check]]\ninputs = {checks}"));
        folder.run("gate").exits(3).says("1 check unknown (nothing-tested)");
    }

    let history = folder.read("fresh");
    folder.write("writes", history.lines().next().unwrap());
    folder.run("check writes --model kv --property totally-available --unknown-fields deny").exits(0);
}

#[test]
fn a_baseline_accepts_only_the_anomaly_that_it_has_seen() {
    let folder = &project();
    folder.run("init --histories kv.jsonl").exits(0);
    gate(folder, "stale").exits(1);
    folder.run("baseline write").exits(0);
    gate(folder, "stale").exits(0);
    gate(folder, "stale-b").exits(1);
    gate(folder, "garbage").exits(1);

    // An entry as 0.1.5 wrote it.
    let path = folder.join("causet-baseline.json");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("/stale-read/only", "").replace(" (stale-read)", ""))
        .unwrap();
    folder.run("baseline update").exits(0);
    for history in ["stale", "garbage"] {
        gate(folder, history).exits(0).omits("no longer occurs");
    }
}

#[test]
fn a_suppression_accepts_one_anomaly_on_any_key() {
    let folder = &project();
    let suppress = |keys: &str| {
        folder.write("causet.toml", format!("[check]\ninputs = 'kv.jsonl'\n[suppress]\nreason = 'replicas'\n{keys}"));
    };
    suppress("rule = 'linearizable'\nanomaly = 'stale-read'");
    gate(folder, "stale").exits(0);
    gate(folder, "stale-b").exits(0);
    gate(folder, "garbage").exits(1);

    // That is the name of a race.
    suppress("rule = 'stale-read'");
    gate(folder, "stale").exits(1).says("anomaly = \"stale-read\"");

    for (keys, advice) in [
        ("rule = 'linearizable'\nanomaly = 'stale-reads'", "`stale-read`"),
        ("rule = 'unwritten-read'", "anomaly = \"unwritten-read\""),
        ("rule = 'error-status'\nanomaly = 'stale-read'", "must be a property"),
    ] {
        suppress(keys);
        assert!(gate(folder, "stale").exits(2).text.contains(advice), "{keys}");
    }
}

/// Writes a history that puts 1 and 2, and then reads these values.
fn write_reads(folder: &Path, name: &str, results: &[i64]) {
    let puts = [1, 2].map(|value| json!({"f": "put", "input": value}));
    let gets = results.iter().map(|value| json!({"f": "get", "output": value}));
    write_serial(&folder.join(name), puts.into_iter().chain(gets), &"a".into());
}

fn write_serial(path: &Path, operations: impl Iterator<Item = Value>, key: &Value) {
    let mut text = String::new();
    for (at, mut line) in operations.enumerate() {
        line["process"] = "ann".into();
        line["key"] = key.clone();
        line["status"] = "ok".into();
        line["call"] = (2 * at).into();
        line["return"] = (2 * at + 1).into();
        text += &format!("{line}\n");
    }
    fs::write(path, text).unwrap();
}

fn suppress_anomalies(folder: &Path, property: &str, anomalies: &[&str]) {
    let mut config = format!("[[check]]\ninputs = 'kv.jsonl'\nproperty = '{property}'\n");
    for anomaly in anomalies {
        config += &format!("[[suppress]]\nreason = 'known'\nrule = '{property}'\nanomaly = '{anomaly}'\n");
    }
    fs::write(folder.join("causet.toml"), config).unwrap();
}

#[test]
fn an_accepted_anomaly_hides_no_other_on_its_key() {
    let folder = &project();
    write_reads(folder, "often", &[1, 2, 1, 1, 2, 1]);
    write_reads(folder, "both", &[1, 2, 1, 1, 9, 2, 1]);
    write_reads(folder, "reversed", &[2, 9, 9, 2, 1]);

    suppress_anomalies(folder, "linearizable", &["stale-read"]);
    gate(folder, "often").exits(0);
    gate(folder, "both").exits(1).says("get returned 9 (line 7)");
    suppress_anomalies(folder, "linearizable", &["unwritten-read"]);
    gate(folder, "both").exits(1);
    gate(folder, "reversed").exits(1);
    suppress_anomalies(folder, "linearizable", &["stale-read", "unwritten-read"]);
    gate(folder, "both").exits(0).omits("matches nothing");

    suppress_anomalies(folder, "linearizable", &[]);
    gate(folder, "often").exits(1);
    folder.run("baseline write").exits(0);
    gate(folder, "often").exits(0);
    gate(folder, "both").exits(1);
    fs::remove_file(folder.join("causet-baseline.json")).unwrap();
    folder.run("baseline write").exits(0);
    gate(folder, "both").exits(0);
    gate(folder, "reversed").exits(0);
}

#[test]
fn an_accepted_anomaly_of_transactions_hides_no_other() {
    let folder = &project();
    let transactions =
        [json!([["append", 1, 1], ["append", 1, 2]]), json!([["r", 1, [1]]]), json!([["append", 2, 1], ["r", 2, []]])];
    let operations = transactions.iter().map(|steps| json!({"f": "txn", "input": steps, "output": steps}));
    write_serial(&folder.join("both"), operations, &Value::Null);

    for (code, accepted) in [(1, &["G1b"][..]), (1, &["internal"]), (0, &["G1b", "internal"])] {
        suppress_anomalies(folder, "serializable", accepted);
        gate(folder, "both").exits(code);
    }
}

#[test]
fn a_known_violation_in_a_skipped_history_is_not_said_to_be_gone() {
    let folder = &project();
    folder.run("init").exits(0);
    gate_script(folder, &[], &records("stale")).exits(1);
    folder.run("baseline write").exits(0);

    for command in ["cp fresh histories/other.jsonl", "rm -r histories; ./send good"] {
        gate_script(folder, &[], command).exits(0).omits("no longer occurs");
    }
    gate_script(folder, &[], &records("fresh")).exits(0).says("no longer occurs");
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

#[test]
fn a_span_hides_no_history() {
    for init in ["--version", "init"] {
        let folder = &project();
        folder.run(init).exits(0);
        for (history, code) in [("stale", 1), ("unread", 3), ("fresh", 0)] {
            for spans in ["true", "./send good"] {
                gate_script(folder, &[], &format!("{spans}; {}", records(history))).assert_exit(&[code], (init, spans));
            }
        }
    }
}

#[test]
fn old_histories_beside_spans_are_named_or_rejected() {
    let folder = &project();
    let last_line =
        |code| gate_script(folder, &[], "./send good").exits(code).stdout.lines().last().unwrap().to_owned();
    gate_script(folder, &[], &records("fresh")).exits(0);
    assert!(last_line(0).contains("1 old history file"));

    folder.run("init --traces traces --histories histories").exits(0);
    assert!(last_line(4).split(';').next().unwrap().ends_with("the command wrote no history to histories"));

    folder.write("causet.toml", folder.read("causet.toml").replace("fresh-histories", "# fresh-histories"));
    last_line(4);

    folder.write(
        "causet.toml",
        folder.read("causet.toml").replace("# fresh-histories = true", "fresh-histories = false"),
    );
    assert!(last_line(0).contains("1 old history file"));
}

#[test]
fn other_files_are_only_named_without_a_configuration() {
    let folder = &project();
    folder.write("histories/a.txt", "notes\n");
    let others = "cp good histories/spans.json";
    for (more, code) in [("true", 4), ("./send good", 0), (&records("fresh"), 0), (&records("stale"), 1)] {
        gate_script(folder, &[], &format!("{others}; {more}"))
            .exits(code)
            .says("histories/a.txt, histories/spans.json");
    }
    gate_script(folder, &[], "./send good; head -c -20 stale > histories/kv.jsonl").exits(3);
    gate_script(folder, &[], "./send good; gzip < stale | head -c 30 > histories/kv.jsonl").exits(2);
    gate_script(folder, &[], "./send good; : > histories/kv.jsonl").exits(4);

    folder.run("init").exits(0);
    gate_script(folder, &[], &format!("echo notes > histories/a.txt; {others}; {}", records("fresh"))).exits(2);
}
