//! All verbs agree on what failed, and on how long a call took.

use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const REQUESTS: u64 = 40;

/// `web` calls `stock`, which works for 10 of the call's 30 ms. `outcome` is added to the span of `stock`, which has no status.
fn traces(outcome: &Value) -> String {
    let request = |number: u64| {
        let at = |ms: u64| (1_780_000_000_000_000_000 + (number * 100 + ms) * 1_000_000).to_string();
        let span = |id: u64, kind: u8, start: u64, end: u64| {
            json!({
                "traceId": format!("{number:032x}"), "spanId": format!("{id:016x}"), "name": format!("step {id}"), "kind": kind,
                "parentSpanId": if id == 1 { String::new() } else { format!("{:016x}", id - 1) },
                "startTimeUnixNano": at(start), "endTimeUnixNano": at(end),
            })
        };
        let of = |service: &str, spans: Value| {
            let resource = json!({"attributes": [{"key": "service.name", "value": {"stringValue": service}}]});
            json!({"resource": resource, "scopeSpans": [{"spans": spans}]})
        };
        let mut served = span(3, 2, 15, 25);
        served.as_object_mut().unwrap().extend(outcome.as_object().unwrap().clone());
        let web = of("web", json!([span(1, 2, 0, 40), span(2, 3, 5, 35)]));
        format!("{}\n", json!({"resourceSpans": [web, of("stock", json!([served]))]}))
    };
    (1..=REQUESTS).map(request).collect()
}

fn report(folder: &Path, arguments: &[&str]) -> Value {
    let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
    let output = command.current_dir(folder).args(arguments).args(["--report", "json"]).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&output.stderr)))
}

fn code(code: u16) -> Value {
    json!([{"key": "http.response.status_code", "value": {"intValue": code}}])
}

#[test]
fn a_call_that_fails_for_one_verb_fails_for_all() {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("calls");
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("normal.jsonl"), traces(&json!({}))).unwrap();
    let exception = json!([{"name": "exception"}]);
    for (outcome, fails) in [
        (json!({"attributes": code(503)}), true),
        (json!({"events": exception}), true),
        (json!({"attributes": code(200), "events": exception}), false),
    ] {
        fs::write(folder.join("now.jsonl"), traces(&outcome)).unwrap();
        let errors = if fails { REQUESTS } else { 0 };

        let analysis = report(&folder, &["analyze", "now.jsonl", "--reference", "normal.jsonl"]);
        assert_eq!(analysis["summary"]["errors"], errors, "{outcome}");
        let call = &analysis["dependencies"][0];
        assert_eq!((&call["errors"], &call["p50_ns"]), (&json!(errors), &json!(30_000_000)), "{outcome}");
        let mut findings = analysis["findings"].as_array().into_iter().flatten();
        assert_eq!(findings.any(|finding| finding["rule"] == "error-status"), fails, "{outcome}");
        assert_eq!(analysis["root_causes"][0]["service"] == "stock", fails, "{outcome}");

        let diff = report(&folder, &["diff", "normal.jsonl", "now.jsonl", "--limit", "0"]);
        let between = diff["diff"]["calls"].as_array().unwrap().iter().find(|call| call["caller"] == "web");
        let head = &between.unwrap()["head"];
        assert_eq!((&head["errors"], &head["p50_ns"]), (&call["errors"], &call["p50_ns"]), "{outcome}");

        assert_eq!(report(&folder, &["query", "now.jsonl"])["rows"][0]["errors"], errors, "{outcome}");

        for expectation in ["errors.count(\"stock\") == 0", "none(failed)"] {
            let config = format!("[traces]\ninputs = [\"now.jsonl\"]\n[[expect]]\nthat = '{expectation}'\n");
            fs::write(folder.join("causet.toml"), config).unwrap();
            let verdict = if fails { "violated" } else { "holds" };
            assert_eq!(report(&folder, &["gate"])["verdict"], verdict, "{outcome}: {expectation}");
        }
    }
}
