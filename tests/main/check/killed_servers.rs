//! The last spans of a killed server are a known loss if other spans prove that they are missing.

use crate::kit::{Desk, Draws, MS, Random, attributes, decoded, otlp_line};
use causet_formats::json_value;
use causet_traces::extract::{Scope, Sequences, extraction};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The spans of servers that run their clients' operations, one line each.
#[derive(Default)]
struct Cluster {
    lines: Vec<String>,
    /// By server: its incarnation, and the number of its last event.
    lanes: BTreeMap<&'static str, (u64, u64)>,
    last_id: u64,
    /// The server whose spans no longer arrive.
    dying: Option<&'static str>,
}

impl Cluster {
    fn new() -> Self {
        let mut cluster = Self::default();
        for server in ["n1", "n2"] {
            cluster.span(server, 0, &[], &[("causet.event.kind", json!("start"))]);
        }
        cluster
    }

    /// Records a span with one event, and returns the event's id.
    fn span(&mut self, server: &'static str, ms: u64, operation: &[(&str, Value)], event: &[(&str, Value)]) -> u64 {
        let (incarnation, seq) = self.lanes.entry(server).or_default();
        *seq += 1;
        self.last_id += 1;

        let (id, time) = (self.last_id, 1_800_000_000_000 * MS + ms * MS + 7);
        let event = [event, &[("causet.event.id", json!(id)), ("causet.seq", json!(*seq))]].concat();
        let span = json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": "step",
            "startTimeUnixNano": time, "endTimeUnixNano": time + 4 * MS, "attributes": attributes(operation),
            "events": [{"name": "step", "timeUnixNano": time, "attributes": attributes(&event)}],
        });
        let resource = [
            ("service.name", json!(if operation.is_empty() { "raft" } else { "raft-client" })),
            ("service.instance.id", json!(server)),
            ("causet.incarnation", json!(*incarnation)),
        ];
        if self.dying != Some(server) {
            self.lines.push(otlp_line(&resource, &[span]));
        }
        id
    }

    fn write(&mut self, server: &'static str, ms: u64, value: u64) {
        self.span(server, ms, &[("causet.op.f", json!("write")), ("causet.op.input", json!(value))], &[]);
    }

    fn read(&mut self, server: &'static str, ms: u64, value: u64) {
        self.span(server, ms, &[("causet.op.f", json!("read")), ("causet.op.output", json!(value))], &[]);
    }

    /// A message from n2 to n1, which knows the sender by this name.
    fn message(&mut self, ms: u64, from: Option<&str>) {
        let send = self.span("n2", ms, &[], &[("causet.event.kind", json!("send"))]);
        let mut receive = vec![("causet.event.kind", json!("receive")), ("causet.peer", json!(send))];
        receive.extend(from.map(|from| ("from", json!(from))));
        self.span("n1", ms + 1, &[], &receive);
    }

    /// n2 restarts with the data of a write.
    fn restart(&mut self, ms: u64, persist: u64) {
        self.dying = None;
        self.lanes.insert("n2", (1, 0));
        self.span("n2", ms, &[], &[("causet.event.kind", json!("start")), ("causet.recovered", json!(persist))]);
    }

    fn desk(&self) -> Desk {
        Desk::with(&[("spans.jsonl", self.lines.concat())])
    }

    fn check(&self) -> i32 {
        self.desk().run("check spans.jsonl --model register").code
    }
}

/// n2 writes 2, tells n1, and is killed before it exports that.
fn with_lost_write(from: Option<&str>) -> Cluster {
    let mut cluster = Cluster::new();
    cluster.write("n1", 10, 1);
    cluster.read("n2", 20, 1);
    cluster.message(30, from);

    cluster.dying = Some("n2");
    cluster.write("n2", 100, 2);
    cluster.message(101, from);
    cluster.read("n1", 200, 2);
    cluster
}

#[test]
fn a_receive_without_its_send_proves_the_loss_whatever_it_calls_the_sender() {
    for from in [Some("n2"), Some("c2"), None] {
        let desk = with_lost_write(from).desk();
        desk.run("analyze spans.jsonl").says("1 missing-peer");
        desk.run("check spans.jsonl --model register").exits(3).says("a lost operation may explain");
        desk.run("check spans.jsonl --model register --lenient").exits(1);
        desk.gate("[[check]]\nmodel = 'register'\n").exits(3).says("a lost operation");
    }
}

#[test]
fn so_does_recovered_data_whose_write_is_missing() {
    for (is_persist_lost, expected) in [(true, 3), (false, 1)] {
        let mut cluster = Cluster::new();
        cluster.write("n2", 10, 1);
        cluster.dying = is_persist_lost.then_some("n2");
        let persist = cluster.span("n2", 50, &[], &[("causet.event.kind", json!("persist"))]);

        cluster.restart(900, persist);
        cluster.read("n2", 1000, 2);
        assert_eq!(cluster.check(), expected);
    }
}

#[test]
fn a_server_may_lose_its_very_first_operation() {
    let mut cluster = Cluster::new();
    cluster.write("n1", 10, 1);
    cluster.dying = Some("n2");
    cluster.write("n2", 100, 2);
    cluster.message(101, Some("n2"));
    cluster.read("n1", 200, 2);
    cluster.desk().run("check spans.jsonl --model register").exits(3).says("the last spans of n2 are missing");
}

#[test]
fn a_lost_write_may_take_effect_after_its_last_message() {
    let mut cluster = Cluster::new();
    cluster.write("n2", 10, 1);
    cluster.dying = Some("n2");
    cluster.message(100, Some("n2"));
    cluster.read("n1", 102, 1);
    cluster.read("n1", 110, 2);
    assert_eq!(cluster.check(), 3);
}

#[test]
fn silence_alone_is_no_loss_and_a_loss_excuses_only_its_period() {
    let mut silent = Cluster::new();
    silent.write("n2", 10, 1);
    silent.message(30, Some("n2"));
    silent.read("n1", 200, 2);
    assert_eq!(silent.check(), 1);

    let mut stale_later = with_lost_write(Some("n2"));
    stale_later.write("n1", 300, 3);
    stale_later.read("n1", 400, 2);
    assert_eq!(stale_later.check(), 1);
}

/// The collector gets the spans in batches, and a receive often before its send.
#[test]
fn the_order_of_arrival_does_not_change_the_losses() {
    let losses = |batches: &[String]| {
        let mut sequences = Sequences::default();
        for batch in batches {
            let spans = decoded("otlp-json", batch.clone()).spans.finish();
            sequences.add(&spans, &extraction(&spans, &[], &json_value, Scope::default(), None));
        }
        sequences.losses()
    };

    let mut lines = with_lost_write(Some("n2")).lines;
    let expected = losses(&[lines.concat()]);
    assert_eq!(Vec::from_iter(expected.iter().map(|loss| &*loss.reason)), ["the last spans of n2 are missing"]);
    for seed in 0..30 {
        let mut random = Random::new(seed);
        (1..lines.len()).for_each(|at| lines.swap(at, random.index(at + 1)));
        assert_eq!(losses(&lines), expected, "seed {seed}");
    }
}
