//! An explanation does not depend on the spans inside a process, nor on the end of a call that has the status.

use super::simulated::diagnosed;
use super::{texts, violated};
use crate::analyze::blame::rewrites::Rewrite;
use crate::kit::{Desk, attribute};
use causet_lab::diagnosis::sealed_traces;
use causet_pipeline::{Context, Inputs, explain_sealed, read};
use causet_report::outcome::{Why, WhyBasis};
use causet_traces::store::SpanStore;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

fn spans_in(path: &Path) -> SpanStore {
    read(&Inputs::new([path.display().to_string()]), &Context::default()).spans
}

/// The explanation from rewritten traces, and from the history in the folder.
fn explained(folder: &Desk, spans: &SpanStore, rewrite: Rewrite, seed: u64) -> Why {
    let [rewritten, _] = rewrite.apply([spans, spans], seed);
    folder.save("rewritten.jsonl", "otlp-json", &rewritten);
    let why = violated(folder, "why history.jsonl rewritten.jsonl").why.remove(0);
    assert_eq!(why.basis, WhyBasis::Spans);
    why
}

#[test]
#[ignore = "slow"]
fn inner_spans_do_not_change_the_explanation_of_a_simulated_run() {
    for (system, bug, seed) in [("raft", "follower-read", 1), ("multi-paxos", "ack-before-chosen", 1)] {
        let folder = Desk::new();
        explain_sealed(&diagnosed(system, bug, seed), Some(&folder)).unwrap();
        let spans = sealed_traces(&spans_in(&folder.join("traces.otlp.jsonl")), false);
        fs::remove_file(folder.join("traces.otlp.jsonl")).unwrap();
        let plain = explained(&folder, &spans, Rewrite::Nothing, seed);
        assert_eq!(explained(&folder, &spans, Rewrite::InsertInnerSpans, seed), plain, "{bug}");
    }
}

/// A client writes twice at n1, which copies the value to n2 and to a cache. The second copy fails, and n2 answers a read after n3
/// has refused it. All servers are on one host.
fn stale_read(folder: &Desk) -> SpanStore {
    let (mut resources, mut history) = (Vec::new(), String::new());
    for (trace, function, value) in [(1, "write", 1), (2, "write", 2), (3, "read", 1)] {
        let ns = |ms: u64| 1_700_000_000_000_000_000 + (trace * 1000 + ms) * 1_000_000;
        let mut span = |[id, parent]: [u64; 2],
                        node: &str,
                        kind: u8,
                        port: u16,
                        [start, end]: [u64; 2],
                        fails: bool| {
            let address = [attribute("server.address", "127.0.0.1"), attribute("server.port", port.to_string())];
            let id_of = |id: u64| if id == 0 { String::new() } else { format!("{:016x}", trace * 100 + id) };
            let span = json!({
                "traceId": format!("{trace:032x}"), "spanId": id_of(id), "parentSpanId": id_of(parent), "name": function, "kind": kind,
                "startTimeUnixNano": ns(start).to_string(), "endTimeUnixNano": ns(end).to_string(),
                "attributes": if port > 0 { &address[..] } else { &[] }, "status": {"code": 2 * u8::from(fails)},
            });
            let service = if node == "c" { "client" } else { "store" };
            let resource =
                json!({"attributes": [attribute("service.name", service), attribute("service.instance.id", node)]});
            resources.push(json!({"resource": resource, "scopeSpans": [{"spans": [span]}]}));
        };
        span([1, 0], "c", 1, 0, [0, 300], false);
        if function == "write" {
            span([2, 1], "c", 3, 7001, [1, 299], false);
            span([3, 2], "n1", 2, 0, [2, 298], false);
            span([4, 3], "n1", 1, 0, [3, 297], false);
            span([5, 4], "n1", 3, 6379, [4, 9], false);
            span([6, 4], "n1", 3, 7002, [10, 290], value == 2);
            if value == 1 {
                span([7, 6], "n2", 2, 0, [11, 289], false);
            }
        } else {
            span([2, 1], "c", 3, 7003, [1, 150], true);
            span([3, 2], "n3", 2, 0, [2, 20], true);
            span([4, 1], "c", 3, 7002, [151, 299], false);
            span([5, 4], "n2", 2, 0, [152, 298], false);
        }
        let operation = json!({"process": 0, "f": function, "value": value, "call": ns(0), "return": ns(300)});
        history += &format!("{operation}\n");
    }
    folder.write("history.jsonl", history);
    folder.write("traces.json", json!({"resourceSpans": Value::from(resources)}).to_string());
    spans_in(&folder.join("traces.json"))
}

#[test]
fn the_calls_alone_decide_the_explanation_of_ordinary_traces() {
    let folder = Desk::new();
    let spans = stale_read(&folder);
    let plain = explained(&folder, &spans, Rewrite::Nothing, 0);
    assert_eq!(
        (plain.answered_by.as_deref(), plain.written_at.as_deref()),
        (Some("n2"), Some("n1")),
        "{}",
        texts(&plain)
    );
    // The call without a response went to the node that answered at this port, and the cache is another server on the host.
    let mut nodes = plain.excerpt.nodes.iter().map(|node| &*node.name);
    assert!(nodes.all(|node| ["c", "n1", "n2", "n3", "127.0.0.1:6379"].contains(&node)), "{:?}", plain.excerpt.nodes);
    let others = [Rewrite::RemoveInnerSpans, Rewrite::OutcomeAtClient, Rewrite::OutcomeAtServer];
    for (rewrite, seed) in [Rewrite::InsertInnerSpans; 5].into_iter().chain(others).zip(0..) {
        assert_eq!(explained(&folder, &spans, rewrite, seed), plain, "{rewrite:?} {seed}");
    }
}
