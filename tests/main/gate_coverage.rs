//! A gate and its reports pass over nothing that they were given.

use std::fs;
use std::path::Path;
use std::process::Command;

const REDIS_SPAN: &str = r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"00000000000000000000000000000001",
"spanId":"0000000000000001","name":"INCR","startTimeUnixNano":"1","endTimeUnixNano":"2","attributes":[
{"key":"db.system","value":{"stringValue":"redis"}},{"key":"db.statement","value":{"stringValue":"INCR n"}}]}]}]}]}"#;
const WRITE: &str = "{\"process\":\"a\",\"f\":\"write\",\"input\":1,\"call\":0,\"return\":1}\n";

/// Runs a command in a new folder with this configuration. Returns the exit code, standard output and standard error.
fn run(name: &str, config: &str, arguments: &str) -> (i32, String, String) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("coverage-{name}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join("runs/.tmp")).unwrap();
    let history =
        |read| format!("{WRITE}{{\"process\":\"a\",\"f\":\"read\",\"output\":{read},\"call\":2,\"return\":3}}\n");
    for (path, text) in [
        ("causet.toml", config.to_owned()),
        ("runs/good.jsonl", history("1")),
        ("runs/.tmp/bad.jsonl", history("null")),
        ("bad.jsonl", history("null")),
        ("redis.json", REDIS_SPAN.to_owned()),
        ("empty.json", "{\"resourceSpans\":[]}".to_owned()),
    ] {
        fs::write(folder.join(path), text).unwrap();
    }
    fs::copy("testdata/gate/good.jsonl", folder.join("plain.jsonl")).unwrap();
    fs::copy("testdata/cli/input/operations.json", folder.join("operations.json")).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
    command.current_dir(folder).args(arguments.split(' ')).env("NO_COLOR", "1").env_remove("GITHUB_STEP_SUMMARY");
    let output = command.output().unwrap();
    (
        output.status.code().unwrap(),
        String::from_utf8(output.stdout).unwrap(),
        String::from_utf8(output.stderr).unwrap(),
    )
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
            "`INCR` is not understood",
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
        let (code, text, errors) = run("unchecked", &config, arguments);
        assert!(code == expected && text.contains(message), "{config}{arguments}: {code}\n{text}{errors}");
    }
}

#[test]
fn every_report_names_hidden_folders() {
    for report in ["text", "json", "github", "junit", "sarif"] {
        let (code, text, _) = run("hidden", HISTORIES, &format!("gate --report {report}"));
        assert!(code == 0 && text.contains("runs/.tmp"), "{report}: {text}");
    }
}

#[test]
fn a_run_that_does_not_pass_says_so_although_its_reports_go_to_files() {
    let said = |arguments| run("files", HISTORIES, arguments);
    let line = "violated; see a.xml, b.html\n".to_owned();
    assert_eq!(said("check bad.jsonl --report junit=a.xml --report html=b.html"), (1, String::new(), line));
    assert_eq!(said("check runs --report junit=a.xml"), (0, String::new(), String::new()));
    assert_eq!(said("check bad.jsonl --report junit=a.xml --report json").2, "");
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
        let (_, text, _) = run("sarif", &config, &format!("{arguments} --report sarif"));
        let log: serde_json::Value = serde_json::from_str(&text).unwrap();
        let results = log["runs"][0]["results"].as_array().unwrap();
        assert!(!results.is_empty(), "{text}");
        for result in results {
            assert_eq!(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], file, "{arguments}");
            assert_ne!(result["message"]["text"], "");
        }
    }
}
