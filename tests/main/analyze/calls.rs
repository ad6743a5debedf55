//! All verbs agree on what failed, and on how long a call took.

use crate::kit::{Desk, otlp_line};
use serde_json::{Value, json};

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
        let mut served = span(3, 2, 15, 25);
        served.as_object_mut().unwrap().extend(outcome.as_object().unwrap().clone());
        let web = otlp_line(&[("service.name", json!("web"))], &[span(1, 2, 0, 40), span(2, 3, 5, 35)]);
        web + &otlp_line(&[("service.name", json!("stock"))], &[served])
    };
    (1..=REQUESTS).map(request).collect()
}

fn code(code: u16) -> Value {
    json!([{"key": "http.response.status_code", "value": {"intValue": code}}])
}

#[test]
fn a_call_that_fails_for_one_verb_fails_for_all() {
    let folder = Desk::new();
    folder.write("normal.jsonl", traces(&json!({})));
    let exception = json!([{"name": "exception"}]);
    for (outcome, fails) in [
        (json!({"attributes": code(503)}), true),
        (json!({"events": exception}), true),
        (json!({"attributes": code(200), "events": exception}), false),
    ] {
        folder.write("now.jsonl", traces(&outcome));
        let errors = if fails { REQUESTS } else { 0 };

        let analysis = folder.run("analyze now.jsonl --reference normal.jsonl --report json").json();
        assert_eq!(analysis["summary"]["errors"], errors, "{outcome}");
        let call = &analysis["dependencies"][0];
        assert_eq!((&call["errors"], &call["p50_ns"]), (&json!(errors), &json!(30_000_000)), "{outcome}");
        let mut findings = analysis["findings"].as_array().into_iter().flatten();
        assert_eq!(findings.any(|finding| finding["rule"] == "error-status"), fails, "{outcome}");
        assert_eq!(analysis["root_causes"][0]["service"] == "stock", fails, "{outcome}");

        let diff = folder.run("diff normal.jsonl now.jsonl --limit 0 --report json").json();
        let between = diff["diff"]["calls"].as_array().unwrap().iter().find(|call| call["caller"] == "web");
        let head = &between.unwrap()["head"];
        assert_eq!((&head["errors"], &head["p50_ns"]), (&call["errors"], &call["p50_ns"]), "{outcome}");

        assert_eq!(folder.run("query now.jsonl --report json").json()["rows"][0]["errors"], errors, "{outcome}");

        for expectation in ["errors.count(\"stock\") == 0", "none(failed)"] {
            let config = format!("[traces]\ninputs = [\"now.jsonl\"]\n[[expect]]\nthat = '{expectation}'\n");
            folder.write("causet.toml", config);
            let verdict = if fails { "violated" } else { "holds" };
            assert_eq!(folder.run("gate --report json").json()["verdict"], verdict, "{outcome}: {expectation}");
        }
    }
}
