//! Violations of many keys that begin together have one summary, on every route and in every format.

use crate::kit::{Desk, attributes, otlp_line};
use serde_json::{Value, json};

/// 14:28:05 UTC.
const FAILOVER_NANOS: u64 = 1_799_072_885_000_000_017;
const SECOND_NANOS: u64 = 1_000_000_000;
const SUMMARY: &str = "19 keys lost writes at 14:28:05 UTC";
const CONFIGURATION: &str = "[extract]\nrule-sets = ['database']\n\n[[check]]\nmodel = 'kv'\n";

fn command(id: u64, start: u64, text: &str, output: &str) -> Value {
    let pairs = [("db.system", json!("redis")), ("db.statement", json!(text)), ("causet.op.output", json!(output))];
    json!({
        "traceId": format!("{id:032x}"),
        "spanId": format!("{id:016x}"),
        "name": &text[..3],
        "kind": 3,
        "startTimeUnixNano": start.to_string(),
        "endTimeUnixNano": (start + 1_001).to_string(),
        "attributes": attributes(&pairs),
    })
}

/// Keys that were written right before a failover, and are found missing over the next minute.
fn failover(keys: u64) -> Desk {
    let mut spans = Vec::new();
    for key in 0..keys {
        let (written, read) = (FAILOVER_NANOS - SECOND_NANOS + 5_003 * key, FAILOVER_NANOS + 3 * SECOND_NANOS * key);
        spans.push(command(2 * key + 1, written, &format!("SET cart:{key} 1"), "true"));
        spans.push(command(2 * key + 2, read, &format!("GET cart:{key}"), "null"));
    }
    let traces = otlp_line(&[("service.name", json!("shop"))], &spans);
    Desk::with(&[("causet.toml", CONFIGURATION), ("traces.jsonl", &traces)])
}

#[test]
fn every_route_and_format_has_the_summary() {
    let desk = failover(19);
    for route in ["check", "gate"] {
        for format in ["text", "json", "ndjson", "markdown", "html", "junit", "sarif", "github"] {
            let report = desk.run(&format!("{route} traces.jsonl --report {format}")).exits(1).stdout;
            // Markdown has the time as code.
            assert!(report.replace('`', "").contains(SUMMARY), "{route}, {format}: {report}");
        }
    }
    assert_eq!(desk.run("check traces.jsonl").exits(1).stdout.matches(SUMMARY).count(), 1);
    desk.run("check traces.jsonl --quiet").exits(1).prints(SUMMARY);
}

#[test]
fn few_or_accepted_violations_have_none() {
    failover(2).run("check traces.jsonl").exits(1).omits("keys lost writes");

    let desk = failover(19);
    desk.run("baseline write traces.jsonl").exits(0);
    desk.run("gate traces.jsonl").exits(0).omits("keys lost writes");
}
