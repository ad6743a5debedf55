//! The gain "if 2× as fast" is compared with a run of the same requests in which the operation is twice as fast.

use super::spans::{items, quantile};
use super::traffic::{BACKENDS, Site};
use super::{analyze, write};
use crate::kit::{Desk, MS, Sketch};
use crate::sample::seeds;
use serde_json::{Value, json};

fn p95_ms(spans: &[Sketch]) -> f64 {
    quantile(spans.iter().filter(|span| span.parent == 0).map(|root| (root.end - root.start) as f64 / 1e6), 0.95)
}

/// The 95th percentile of the requests, if the operation of some row were twice as fast.
fn promised_ms(report: &Value, is_row: impl Fn(&Value) -> bool) -> Option<f64> {
    let row = items(report, "critical_path").find(|row| is_row(row))?;
    Some(row["twice_as_fast"]["faster_p95_ns"].as_f64()? / 1e6)
}

#[test]
fn a_faster_backend_gains_what_was_promised() {
    let (desk, mut checked) = (Desk::new(), 0);
    for system in seeds(3, 30) {
        let site = Site { requests: 200, ..Site::new(system) };
        write(&desk, &site.record(1), "spans.jsonl");
        let report = analyze(&desk, "spans.jsonl");

        for backend in BACKENDS {
            let Some(promised) = promised_ms(&report, |row| row["service"] == backend) else { continue };
            let measured = p95_ms(&Site { changed: (backend, 0.5), ..site }.record(1));
            assert!((promised / measured - 1.0).abs() < 0.05, "system {system}, {backend}: {promised}, not {measured}");
            checked += 1;
        }
    }
    assert!(checked > 0);
}

/// An agent asks a model and calls a tool, three times. The model's library records its calls too, beside the agent or its span.
fn agent(model_ms: u64, tool_ms: u64, is_beside_agent: bool) -> Vec<Sketch> {
    let end = 3 * (model_ms + tool_ms) * MS;
    let main = Sketch::new(1, "main", 0, end);
    let agent = Sketch::new(2, "agent", 0, end).below(&main);

    let mut spans = Vec::new();
    for round in 0..3 {
        let (id, start) = (10 * (round + 1), round * (model_ms + tool_ms) * MS);
        let answered = start + model_ms * MS;
        let twin = Sketch::new(id + 1, "completion", start + 2 * MS, answered - MS);
        spans.push(twin.below(if is_beside_agent { &main } else { &agent }));
        spans.push(Sketch::new(id + 2, "chat", start, answered).below(&agent));
        spans.push(Sketch::new(id + 3, "tool", answered, answered + tool_ms * MS).below(&agent));
    }
    spans.extend([main, agent]);
    spans
}

#[test]
fn a_call_that_two_libraries_record_gains_as_one() {
    let desk = Desk::new();
    let with_library = |span: &Sketch| {
        let mut request: Value = serde_json::from_str(&span.line()).unwrap();
        let library = if span.name == "completion" { "model" } else { "agents" };
        request["resourceSpans"][0]["scopeSpans"][0]["scope"] = json!({"name": library});
        format!("{request}\n")
    };

    for is_beside_agent in [true, false] {
        desk.write("spans.jsonl", agent(2000, 600, is_beside_agent).iter().map(with_library).collect::<String>());
        let report = analyze(&desk, "spans.jsonl");
        for (name, faster) in [("chat", agent(1000, 600, true)), ("tool", agent(2000, 300, true))] {
            let promised = promised_ms(&report, |row| row["operation"] == name).unwrap();
            assert!((promised - p95_ms(&faster)).abs() < 10.0, "{name}, {is_beside_agent}: {promised}");
        }
    }
}
