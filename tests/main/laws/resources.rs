//! Resources do not matter: a verb has the same result with any memory that suffices for a partition.
//!
//! The inputs mislead every estimate: their files are tiny, and their few spans are huge.

use crate::kit::{Desk, Draws, Launch, Random, causet};
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, Inputs, Limits};
use causet_report::outcome::{Answer, Severity};
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value};
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, Status, TracesData};
use prost::Message;
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::Command;

const SPANS: u64 = 3000;
/// The spans take about 120 MB.
const SMALL_LIMIT: u64 = 110_000_000;

/// A folder with `traces`, in which about a third of the requests fail, and a small `base` without failures.
fn inputs(seed: u64) -> Desk {
    let folder = Desk::new();
    folder.write("causet.toml", "[[expect]]\nthat = 'spans.count(failed) < 100'\n");

    let mut random = Random::new(seed);
    for (name, spans, failing_percent) in [("traces", SPANS, 33), ("base", 100, 0)] {
        let mut file = zstd::Encoder::new(File::create(folder.join(name)).unwrap(), 1).unwrap();
        for id in 1..=spans {
            let start = 1_790_000_000_000_000_000 + id * 1_000_000;
            let document = format!("{id}{}", "x".repeat(30_000 + random.index(20_000)));
            let value = Some(AnyValue { value: Some(any_value::Value::StringValue(document)) });
            let span = Span {
                trace_id: u128::from(id).to_be_bytes().into(),
                span_id: id.to_be_bytes().into(),
                name: "GET /".to_owned(),
                kind: 2,
                start_time_unix_nano: start,
                end_time_unix_nano: start + 500_000,
                status: Some(Status {
                    code: if random.below(100) < failing_percent { 2 } else { 1 },
                    ..Status::default()
                }),
                attributes: vec![KeyValue { key: "document".to_owned(), value, ..KeyValue::default() }],
                ..Span::default()
            };

            let scope_spans = vec![ScopeSpans { spans: vec![span], ..ScopeSpans::default() }];
            let resource_spans = vec![ResourceSpans { scope_spans, ..ResourceSpans::default() }];
            file.write_all(&TracesData { resource_spans }.encode_to_vec()).unwrap();
        }
        file.finish().unwrap();
    }
    folder
}

fn limited(folder: &Path, arguments: &str, limit: u64) -> Command {
    let mut command = causet(&format!("{arguments} --threads 2 --max-memory {limit}"));
    command.current_dir(folder);
    command
}

#[test]
fn a_gate_decides_although_every_estimate_says_that_its_spans_fit() {
    limited(&inputs(5), "gate traces", SMALL_LIMIT).ran().exits(1).warns("3,000 spans do not fit");
}

#[test]
#[ignore = "slow"]
fn every_verb_decides_with_any_memory() {
    let folder = inputs(1);
    let mut random = Random::new(2);

    for (verb, code) in [
        ("gate traces", 1),
        ("analyze traces --fail-on low", 1),
        ("diff base traces --fail-on low", 1),
        ("query traces --by status", 0),
    ] {
        // Too little to read the spans, and anything up to enough.
        for limit in [SMALL_LIMIT, SMALL_LIMIT + random.below(2 * SMALL_LIMIT)] {
            let report = limited(&folder, &format!("{verb} --report json"), limit).ran().exits(code).json();
            let read = report["inputs"].as_array().unwrap().iter().filter(|input| input["path"] == "traces");
            assert_eq!(read.map(|input| input["spans"].as_u64()).collect::<Vec<_>>(), [Some(SPANS)], "{verb}");
        }
    }

    let output = limited(&folder, "convert traces --to otlp-proto", SMALL_LIMIT).output().unwrap();
    assert_eq!(output.status.code(), Some(0), "{}", String::from_utf8_lossy(&output.stderr));
    let written = pipeline::read_bytes("output", &output.stdout, &Context::default());
    assert_eq!((written.inputs[0].spans, written.spans.len() as u64), (SPANS, SPANS));
}

#[test]
fn the_rest_of_standard_input_is_not_taken_for_all_of_it() {
    let folder = inputs(3);
    for verb in ["gate -", "analyze - --reference base", "diff base -"] {
        limited(&folder, verb, SMALL_LIMIT / 3).stdin(File::open(folder.join("traces")).unwrap()).ran().exits(3);
    }
}

/// The limit is one of the process, so the test starts itself again to be alone in it.
#[test]
#[ignore = "slow"]
fn the_library_spills_too() {
    const ALONE: &str = "CAUSET_TEST_IS_ALONE";
    if std::env::var_os(ALONE).is_none() {
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.args(["--ignored", "--exact", "laws::resources::the_library_spills_too"]);
        command.env(ALONE, "1").env("RAYON_NUM_THREADS", "2").ran().prints("1 passed");
        return;
    }

    let folder = inputs(4);
    let inputs = Inputs::new([folder.path("traces")]);
    let context = Context::limited(Limits { memory: Some(SMALL_LIMIT), ..Limits::default() });

    let (sizes, _) = pipeline::fold_traces(&inputs, &context, Vec::new, |sizes, spans| {
        sizes.push(spans.len() as u64);
        Ok(())
    })
    .unwrap();
    assert!(sizes.len() > 1 && sizes.iter().sum::<u64>() == SPANS, "{sizes:?}");

    let options = AnalyzeOptions { fail_on: Some(Severity::Low), ..AnalyzeOptions::default() };
    let report = pipeline::analyze_paths(&inputs, &[], &options, &|_| {}, &context).unwrap();
    assert_eq!((report.answer(), context.stopped()), (Some(Answer::Violated), None));

    let options = pipeline::DiffOptions { fail_on: options.fail_on, ..Default::default() };
    let report = pipeline::diff_paths(&[folder.path("base")], &inputs, &options, &|_| {}, &context).unwrap();
    assert_eq!((report.answer(), context.stopped()), (Some(Answer::Violated), None));
}
