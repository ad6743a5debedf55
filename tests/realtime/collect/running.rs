//! A system that runs in real time: what losses and periods do to the live verdict and to that of the store.

use super::live::operations;
use super::{Collector, PROTOBUF};
use crate::kit::{Desk, Launch, causet, until};
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value};
use opentelemetry_proto::tonic::trace::v1::{TracesData, span::Event};
use prost::Message;
use std::path::Path;

fn now() -> u64 {
    jiff::Timestamp::now().as_nanosecond() as u64
}

fn send(collector: &Collector, id: u64, function: &str, value: i64) {
    let start = now();
    assert!(collector.send(&operations(id, &[(function, value, start, start + 1)])));
}

fn check(input: &Path, arguments: &[&str]) -> i32 {
    let ran = causet("check --model register").arg(input).args(arguments).ran();
    assert!(!ran.stdout.contains("ignored"), "the journal is a part of the store");
    ran.code
}

#[test]
fn a_loss_matters_only_to_the_violations_that_it_overlaps() {
    for loss in ["refusal", "downtime"] {
        let store = Desk::vacant("store");
        let arguments = ["--property", "linearizable", "--model", "register", "--max-delay", "100ms"];
        let pause = || std::thread::sleep(std::time::Duration::from_millis(300));

        let mut collector = Collector::start(&store, &arguments);
        send(&collector, 1, "write", 1);
        send(&collector, 2, "write", 2);
        if loss == "refusal" {
            assert_eq!(collector.post("/v1/traces", PROTOBUF, b"\x0a\x7fcut off").unwrap().0, 400);
        } else {
            collector.stop();
            pause();
            collector = Collector::start(&store, &arguments);
        }

        pause();
        send(&collector, 3, "read", 1);
        until("the read is left undecided", || collector.metric("causet_unchecked_operations_total") > 0);
        assert_eq!((collector.metric("causet_violations_total"), check(&store, &[])), (0, 3), "{loss}");

        send(&collector, 4, "write", 3);
        send(&collector, 5, "read", 1);
        until("the stale read is reported", || collector.metric("causet_violations_total") == 1);
        collector.stop();
        assert_eq!(check(&store, &[]), 1, "{loss}");
    }
}

#[test]
fn a_gap_in_the_sequence_is_a_loss() {
    let file = Desk::vacant("spans.pb");
    for (numbers, expected) in [([1, 2, 3], 1), ([1, 3, 4], 1), ([1, 2, 4], 3)] {
        let stale = operations(1, &[("write", 1, 10, 20), ("write", 2, 30, 40), ("read", 1, 50, 60)]);
        let mut data = TracesData::decode(&stale[..]).unwrap();
        for (span, number) in data.resource_spans[0].scope_spans[0].spans.iter_mut().zip(numbers) {
            let value = Some(AnyValue { value: Some(any_value::Value::IntValue(number)) });
            let attributes = vec![KeyValue { key: "causet.seq".to_owned(), value, ..KeyValue::default() }];
            span.events.push(Event { time_unix_nano: span.start_time_unix_nano, attributes, ..Event::default() });
        }
        std::fs::write(&file, data.encode_to_vec()).unwrap();
        assert_eq!(check(&file, &[]), expected, "{numbers:?}");
    }
}

#[test]
fn no_period_of_a_valid_history_is_violated() {
    let file = Desk::vacant("spans.pb");
    let valid =
        [("write", 1, 10, 50), ("read", 1, 12, 18), ("write", 2, 20, 30), ("read", 2, 60, 70), ("read", 2, 80, 90)];
    std::fs::write(&file, operations(1, &valid)).unwrap();

    for time in ["19", "25", "40", "55", "65"] {
        for boundary in ["--since", "--until"] {
            // After 65, one read only resolves the unknown start, so nothing is tested.
            let code = if (boundary, time) == ("--since", "65") { 3 } else { 0 };
            assert_eq!(check(&file, &[boundary, time, "--model-option", "initial=null"]), code, "{boundary} {time}");
        }
    }
    assert_eq!(check(&file, &["--since", "100"]), 4);
    assert_eq!(check(&file, &["--since", "50", "--until", "40"]), 2);
}

#[test]
fn a_corrupt_journal_is_reported() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    send(&collector, 1, "write", 1);
    collector.stop();

    store.write(".causet-journal", "{");
    let notes = Collector::start(&store, &[]).stop();
    assert!(notes.contains("starting a new journal"), "{notes}");
}

#[test]
fn private_values_are_redacted_live_and_from_the_store() {
    let store = Desk::vacant("store");
    let config = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/tutorials/live/causet.toml");
    let mut command =
        causet(&["collect", "--property", "linearizable", "--config", config, "--max-delay", "100ms", "--store"]);
    command.arg(&store).stdout(std::process::Stdio::piped());
    let mut collector = Collector::run(command);
    let stdout = collector.process.stdout.take().unwrap();

    for (id, (command, output)) in
        (1..).zip([("SET k secret-a", "true"), ("SET k secret-b", "true"), ("GET k", "secret-a")])
    {
        let start = now();
        let mut data = TracesData::decode(&operations(id, &[("read", 0, start, start + 1)])[..]).unwrap();
        let pairs = [
            ("db.system", "redis"),
            ("db.statement", command),
            ("causet.op.output", output),
            ("causet.private", "true"),
        ];
        data.resource_spans[0].scope_spans[0].spans[0].attributes = Vec::from(pairs.map(|(key, text)| {
            let value = Some(AnyValue { value: Some(any_value::Value::StringValue(text.to_owned())) });
            KeyValue { key: key.to_owned(), value, ..KeyValue::default() }
        }));
        assert!(collector.send(&data.encode_to_vec()));
    }
    until("the stale read is reported", || collector.metric("causet_violations_total") == 1);
    let live = collector.stop() + &std::io::read_to_string(stdout).unwrap();
    assert!(live.contains("stale read") && !live.contains("secret"), "{live}");

    for arguments in [&[][..], &["--report", "json"], &["--report", "html"], &["--show-values"]] {
        let text = causet(&["check", "--config", config]).arg(&store).args(arguments).ran().prints("stale read").stdout;
        assert_eq!(text.contains("secret-"), arguments == ["--show-values"], "{arguments:?}");
    }
}
