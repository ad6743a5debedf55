//! Which values an acknowledgment covers, for the invariant `synced-before-ack`.

use crate::kit::{Desk, attributes};
use causet_pipeline::{self as pipeline, Context, Inputs};
use causet_systems::algorithms;
use serde_json::{Value, json};

/// An exact event.
struct Event {
    span: u64,
    kind: &'static str,
    message: &'static str,
    /// Those of a write or a send.
    values: &'static str,
}

/// The spans of a node that talks to one other. A receive has the same position as its send.
fn resource(node: &str, other: &str, first_id: usize, events: &[Event]) -> Value {
    let exact = |(seq, event): (usize, &Event)| {
        let pairs = [
            ("causet.seq", json!(seq)),
            ("causet.event.id", json!(first_id + seq)),
            ("causet.peer", json!(seq)),
            ("causet.event.kind", json!(event.kind)),
            ("causet.values", json!(event.values)),
            ("message", json!(event.message)),
            (if event.kind == "send" { "to" } else { "from" }, json!(other)),
        ];
        json!({"name": event.kind, "timeUnixNano": "1", "attributes": attributes(&pairs)})
    };
    let span = |id: u64| {
        let own: Vec<_> = events.iter().enumerate().filter(|(_, event)| event.span == id).map(exact).collect();
        json!({
            "traceId": format!("{:032x}", first_id + 1), "spanId": format!("{id:016x}"), "name": "step",
            "startTimeUnixNano": "1", "endTimeUnixNano": "2", "events": own,
        })
    };

    let process = attributes(&[("service.name", json!("store")), ("service.instance.id", json!(node))]);
    let spans: Vec<_> = (1..=3).map(span).collect();
    json!({"resource": {"attributes": process}, "scopeSpans": [{"spans": spans}]})
}

/// n1 gets two messages from n2, one of them with the value 7. It writes something else for the second, acknowledges
/// that after the sync, and then begins to write 7.
fn is_early(system: &str, [first, second, ack]: [&'static str; 3], values: [&'static str; 2]) -> bool {
    let sender = [
        Event { span: 1, kind: "send", message: first, values: values[0] },
        Event { span: 1, kind: "send", message: second, values: values[1] },
    ];
    let server = [
        Event { span: 1, kind: "receive", message: first, values: "" },
        Event { span: 2, kind: "receive", message: second, values: "" },
        Event { span: 2, kind: "persist", message: "", values: "" },
        Event { span: 3, kind: "durable", message: "", values: "" },
        Event { span: 2, kind: "send", message: ack, values: "" },
        Event { span: 3, kind: "persist", message: "", values: "7" },
    ];
    let traces = json!({"resourceSpans": [resource("n2", "n1", 0, &sender), resource("n1", "n2", 100, &server)]});

    let desk = Desk::new();
    let data = pipeline::read(&Inputs::new([desk.write("traces.jsonl", traces.to_string())]), &Context::default());
    assert_eq!(data.spans.len(), 6);
    pipeline::early_acknowledgment(algorithms::by_id(system).unwrap(), &data.spans).is_some()
}

/// A server of Spanner follows the sender in one group and leads another, in which `prepare` waits for a lock.
#[test]
fn an_acknowledgment_covers_the_message_that_it_answers_and_no_other_request() {
    let messages = ["prepare", "append-entries", "appended"];
    assert!(is_early("spanner", messages, ["", "7"]));
    assert!(!is_early("spanner", messages, ["7", ""]));
}

#[test]
fn the_acknowledgment_of_a_new_leader_covers_the_history_before_it() {
    assert!(is_early("zab", ["history", "new-leader", "ack-new-leader"], ["7", ""]));
}
