//! Files written by the Collector: compressed message by message, and rotated in the middle of a message.

use crate::kit::{Desk, Launch, Sketch, causet, decoded_spans, encoded, listing, run};
use causet_formats as formats;
use std::fs;

const ROTATED: &str = "testdata/traces/collector/rotated";

/// The spans in a file, as OTLP/JSON.
fn spans(path: &str) -> String {
    let bytes = fs::read(path).unwrap();
    let spans = decoded_spans(formats::recognise(&bytes).unwrap().entry.id, bytes);
    String::from_utf8(encoded("otlp-json", &spans)).unwrap()
}

#[test]
fn each_way_of_writing_says_the_same() {
    let json = spans("testdata/traces/collector/json-zstd.frames");
    assert_eq!(json.matches("\"spanId\"").count(), 6);
    assert_eq!(spans("testdata/traces/collector/proto-zstd.frames"), json);
    // A folder, a glob, and the expanded glob, in either order.
    let files = listing(ROTATED);
    let named: Vec<&str> = files.iter().map(|path| path.to_str().unwrap()).collect();
    let backwards: Vec<&str> = named.iter().rev().copied().collect();
    let glob = format!("{ROTATED}/traces*");
    for inputs in [&[ROTATED][..], &[&glob], &named, &backwards] {
        assert_eq!(causet("convert --to otlp-json --strict").args(inputs).ran().exits(0).stdout, json, "{inputs:?}");
    }
}

#[test]
fn rotated_files_are_inputs_of_their_own_in_the_order_of_their_writing() {
    let report = run(&["analyze", ROTATED, "--report", "json"]).exits(0).json();
    let inputs = report["inputs"].as_array().unwrap();
    let read: Vec<_> = inputs.iter().map(|input| (input["path"].as_str().unwrap(), input["spans"].as_u64())).collect();
    let file = |name: &str| format!("{ROTATED}/{name}");
    assert_eq!(
        read,
        [
            (&*file("traces-2024-01-02T03-04-05.678.jsonl"), Some(2)),
            (&*file("traces-2024-01-02T03-05-06.789-size.jsonl.gz"), Some(3)),
            (&*file("traces.jsonl"), Some(1)),
        ]
    );
    assert_eq!(report["findings"], serde_json::json!([]));
}

#[test]
fn a_compressed_message_may_be_cut_by_a_rotation_with_an_empty_file_between() {
    let bytes = fs::read("testdata/traces/collector/proto-zstd.frames").unwrap();
    for cut in [4, 113, 300, 500] {
        let folder = Desk::new();
        folder.write("t-2024-01-02T03-04-05.678.bin", &bytes[..cut]);
        folder.write("t-2024-01-02T03-04-06.000-time.bin", "");
        folder.write("t.bin", &bytes[cut..]);
        let written = folder.run("convert . --to otlp-json --strict").exits(0).stdout;
        assert_eq!(written.matches("\"spanId\"").count(), 6, "cut at {cut}");
    }
}

/// The operations in rotated traces are one history: a read in the second file may return a value written in the first
/// one. Histories with similar names stay separate, because separate runs are often named like this.
#[test]
fn operations_in_rotated_traces_are_one_history() {
    let folder = Desk::new();
    let operation = |id: u64, name: &'static str, key: &'static str, value: u64| {
        let span = Sketch::new(id, name, id * 100, id * 100 + 50);
        span.with("causet.op.f", name).with("causet.op.process", "c").with(key, value).line()
    };
    folder.write("t-2024-01-02T03-04-05.678.jsonl", operation(1, "write", "causet.op.input", 7));
    folder.write("t.jsonl", operation(2, "read", "causet.op.output", 7));
    let check = |expected: i32, results: usize| {
        let report = folder.run("check . --model register --report json").exits(expected).json();
        assert_eq!(report["results"].as_array().unwrap().len(), results, "{report}");
        report
    };
    let report = check(0, 1);
    assert_eq!(report["results"][0]["operations"], 2);
    let line = |function: &str, field: &str| {
        format!(r#"{{"process":"c","f":"{function}","{field}":7,"call":1,"return":2,"status":"ok"}}"#)
    };
    folder.write("t-2024-01-02T03-04-05.678.jsonl", line("write", "input"));
    folder.write("t.jsonl", line("read", "output"));
    // By itself, the second file has a read of a value that was never written.
    check(0, 1);
}
