//! The library without a terminal: the same functions that the command line calls, with limits, progress and a clock
//! handed in.

use crate::kit::Desk;
use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use causet_formats::Format;
use causet_pipeline::{self as pipeline, AnalyzeOptions, CheckOptions, Context, Done, Inputs, Limits, Progress};
use causet_report::outcome::Answer;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// Records the names of the stages, and raises a limit after a number of bytes.
#[derive(Default)]
struct Recorder {
    stages: Mutex<Vec<String>>,
    stop: Option<(u64, Stop)>,
    /// The number of bytes that were read when the limit was raised.
    stopped_at: AtomicU64,
}

impl Progress for Recorder {
    fn at(&self, stage: &str, done: Done) {
        let mut stages = self.stages.lock().unwrap();
        if stages.last().is_none_or(|last| last != stage) {
            stages.push(stage.to_owned());
        }
        if let (Some((bytes, stop)), Done::Bytes(at, _)) = (&self.stop, done)
            && at >= *bytes
            && stop.raised().is_none()
        {
            self.stopped_at.store(at, Ordering::Relaxed);
            stop.raise(CauseKind::Timeout);
        }
    }
}

#[test]
fn every_stage_reports_progress() {
    let recorder = Arc::new(Recorder::default());
    let context = Context::default().with_progress(recorder.clone());
    let rides = "testdata/normal/rides.jsonl.zst";
    let data = pipeline::read(&Inputs::new([rides]), &context);
    pipeline::analyze(&data, &AnalyzeOptions::default(), &context).unwrap();
    pipeline::convert(&data, causet_formats::by_id("dot").unwrap(), &[], || Ok(std::io::sink()), &context).unwrap();
    pipeline::check_each(&Inputs::new(["testdata/histories/generated/kv"]), &CheckOptions::default(), &context, |_| {});
    let stages = std::mem::take(&mut *recorder.stages.lock().unwrap());
    let reading = format!("reading {rides}");
    let expected = [&*reading, "joining", "overview and findings", "writing dot"];
    assert_eq!(stages[..expected.len()], expected);
    for stage in ["checking", "minimizing counterexamples"] {
        assert!(stages[expected.len()..].iter().any(|found| found == stage), "{stages:?}");
    }
}

/// The calls and returns of many writes, one per line.
fn writes(line: fn(usize, &str) -> String) -> Vec<u8> {
    (0..10_000).flat_map(|value| ["invoke", "ok"].map(|kind| line(value, kind))).collect::<String>().into_bytes()
}

fn lease_grant(time: i32) -> Vec<u8> {
    let grant = r#""Input":{"Type":"leaseGrant","LeaseGrant":{}},"Output":{"LeaseGrant":{},"Revision":1}"#;
    format!("{{{grant},\"Call\":{time},\"Return\":{time}}}\n").into_bytes()
}

/// An input for each format that can be read, large enough to be read in several pieces.
fn inputs() -> Vec<(&'static str, Vec<u8>)> {
    let rides = pipeline::read(&Inputs::new(["testdata/normal/rides.jsonl.zst"]), &Context::default());
    // The binary formats are compact, and are read in large pieces.
    let more = Inputs::new(["testdata/rides/refused-connections.jsonl.zst"]);
    let more = pipeline::read(&more, &Context::default());
    // An exporter's file, with all after its header lines repeated to a megabyte.
    let repeated = |name: &str, header: usize| {
        let text = std::fs::read_to_string(format!("testdata/traces/exporters/{name}")).unwrap();
        let text = text.replace("collector-1  | ", "");
        let (header, body) = text.split_at(text.split_inclusive('\n').take(header).map(str::len).sum());
        (header.to_owned() + &body.repeat((1 << 20) / body.len())).into_bytes()
    };
    let readable = causet_formats::ALL.iter().filter(|format| format.is_read());
    let input = |format: &'static Format| {
        let id = format.entry.id;
        let bytes = match id {
            "jsonl" => writes(|value, kind| {
                format!("{{\"process\":\"a\",\"type\":\"{kind}\",\"f\":\"write\",\"value\":{value}}}\n")
            }),
            "jepsen-edn" => writes(|value, kind| format!("{{:process 0, :type :{kind}, :f :write, :value {value}}}\n")),
            "jepsen-log" => writes(|value, kind| format!("INFO  jepsen.util - 0\t:{kind}\t:write\t{value}\n")),
            "porcupine-kv" => writes(|value, kind| {
                format!("{{:process 0, :type :{kind}, :f :put, :key \"x\", :value \"{value}\"}}\n")
            }),
            "plume" => (1..20_000).map(|at| format!("w(0,{at},0,{at})\n")).collect::<String>().into_bytes(),
            "awdit" => (1..20_000).map(|at| format!("w 0 {at}\n-----\n")).collect::<String>().into_bytes(),
            "jepsen-json" => {
                let events = writes(|value, kind| {
                    format!(r#",{{"process":0,"type":"{kind}","f":"write","value":{value}}}{}"#, "\n")
                });
                [&b"["[..], &events[1..], b"]"].concat()
            }
            "dbcop" => {
                let txns = (1..20_000).map(|at| format!(r#",{{"events":[["w",0,{at}]],"committed":true}}{}"#, "\n"));
                format!("[[{}]]", &txns.collect::<String>()[1..]).into_bytes()
            }
            "cobra" => {
                let record = |letter, fields: &[i64]| {
                    [letter].into_iter().chain(fields.iter().flat_map(|field| field.to_be_bytes())).collect::<Vec<u8>>()
                };
                let txn = |at| [record(b'S', &[at]), record(b'W', &[at, 0, at]), record(b'C', &[at])].concat();
                (1..20_000).flat_map(txn).collect()
            }
            "etcd-report" => (1..9_000).flat_map(lease_grant).collect(),
            "history-csv" => {
                let rows = (1..20_000).map(|at| format!("a,write,{at},{at},{at}\n"));
                format!("process,f,input,call,return\n{}", rows.collect::<String>()).into_bytes()
            }
            "span-json" => repeated("python.txt", 0),
            "span-csv" => repeated("clickhouse.csv", 1),
            "node-console" => repeated("node.txt", 0),
            "dotnet-console" => repeated("dotnet.txt", 0),
            "collector-debug" => repeated("collector-debug.txt", 0),
            "shiviz" => (1..20_000).map(|at| format!("a {{\"a\":{at}}}\nx\n")).collect::<String>().into_bytes(),
            _ => {
                let mut bytes = Vec::new();
                let to = &mut bytes;
                let traces = if matches!(id, "parquet" | "otlp-proto") { &more } else { &rides };
                pipeline::convert(traces, format, &[], move || Ok(to), &Context::default()).unwrap();
                bytes
            }
        };
        (id, bytes)
    };
    readable.map(input).collect()
}

/// If a limit ends the reading of a file, the limit is reported, and not a damaged file.
#[test]
#[ignore = "slow"]
fn a_limit_does_not_accuse_the_file() {
    let folder = Desk::new();
    for (format, bytes) in inputs() {
        let path = folder.write(format, &bytes);
        let context = Context::default();
        let stop = Some((bytes.len() as u64 / 2, context.stop().clone()));
        let recorder = Arc::new(Recorder { stop, ..Recorder::default() });
        let context = context.with_progress(recorder.clone());
        let inputs = Inputs::new([path]);
        let report = pipeline::check_each(&inputs, &CheckOptions::default(), &context, |_| {});
        assert_eq!(report.errors, [], "{format}");
        assert!(report.inputs.iter().all(|input| input.skipped.is_empty()), "{format}: {:?}", report.inputs);
        assert_eq!(report.answer(), Some(Answer::Unknown), "{format}");
        let cause = report.results.first().map_or(&report.cause, |result| &result.cause);
        assert_eq!(cause.as_ref().unwrap().kind, "timeout", "{format}");
        // Without a limit, a file that ends at the same byte is damaged.
        let cut = recorder.stopped_at.load(Ordering::Relaxed) as usize;
        assert!(cut < bytes.len(), "{format}: {} bytes were read in one piece", bytes.len());
        let damaged = pipeline::read_bytes(format, &bytes[..cut], &Context::default());
        let is_accused = !damaged.errors.is_empty() || damaged.inputs.iter().any(|input| !input.skipped.is_empty());
        // These have no mark for the end of a span.
        let may_end_anywhere = matches!(format, "dotnet-console" | "collector-debug");
        assert!(is_accused || may_end_anywhere, "{format}: cut at {cut}");
    }
}

#[test]
fn limits_are_values() {
    let zero = Context::limited(Limits { timeout: Some(Duration::ZERO), ..Limits::default() });
    assert_eq!(zero.stopped().unwrap().kind, "timeout");
    // A part may have less time than the whole, and ends with it.
    let whole = Context::default();
    let part = whole.within(Limits { timeout: Some(Duration::from_secs(3600)), ..Limits::default() });
    assert_eq!(
        whole.within(Limits { timeout: Some(Duration::ZERO), ..Limits::default() }).stopped().unwrap().kind,
        "timeout"
    );
    assert!(whole.stopped().is_none() && part.stopped().is_none());
    whole.stop().raise(CauseKind::Cancelled);
    while part.stopped().is_none() {
        std::thread::yield_now();
    }
    assert_eq!(part.stopped().unwrap().kind, "cancelled");
}

#[test]
fn with_a_clock_of_its_own_a_report_is_the_same_in_every_run() {
    let context = Context::default().with_clock(|| Duration::from_secs(1_800_000_000));
    let run = || {
        let data = pipeline::read(&Inputs::new(["testdata/cli/input/register.jsonl"]), &context);
        pipeline::check(&data, &CheckOptions::default(), &context)
    };
    assert_eq!(run(), run());
}

#[test]
fn operations_under_other_names_lead_to_a_suggestion() {
    let history = br#"{"process":"a","f":"update","key":"x","input":1,"call":0,"return":1}
{"process":"a","f":"get","key":"x","output":1,"call":2,"return":3}"#;
    let context = Context::default();
    let data = pipeline::read_bytes("history", history, &context);
    let suggestion = "`update`: did you mean `put`? The model `kv` has get, put, append, delete, cas, list, \
        delete-range, multi-get, multi-put, multi-delete; if only the names differ from a model's (`causet list models`), \
        set `operations = { \"update\" = \"put\" }` in [history], which applies to JSON, CSV and Parquet \
        (`causet convert FILE --to jsonl`); for a rule of your own, give --model FILE.py (docs/reference/custom-models.md)";
    let report = pipeline::check(&data, &CheckOptions::default(), &context);
    assert_eq!(report.errors[0].message, suggestion);
    let options = CheckOptions { model: Some("kv".to_owned()), ..CheckOptions::default() };
    let report = pipeline::check(&data, &options, &context);
    assert_eq!(report.results[0].cause.as_ref().unwrap().detail, suggestion);
}

#[test]
fn the_library_reports_the_warnings_of_the_command() {
    let history = br#"
        {"process":"a","f":"enqueue","input":1,"call":0,"return":1}
        {"process":"a","f":"dequeue","output":1,"call":2,"return":3}
        {"process":"a","f":"dequeue","output":1,"call":4,"return":5}
    "#;
    let context = Context::default();
    let options = CheckOptions {
        model: Some("unordered-queue".to_owned()),
        properties: vec!["durable".to_owned()],
        ..CheckOptions::default()
    };

    let report = causet::pipeline::check(&pipeline::read_bytes("history", history, &context), &options, &context);
    assert!(
        report.remarks.iter().any(|remark| remark.text.contains("dequeued more often than enqueued")),
        "{report:#?}"
    );
}

#[test]
fn an_error_tells_a_filter_from_a_condition() {
    let context = Context::default();
    let data = pipeline::read(&Inputs::new(["testdata/gate/bad.jsonl"]), &context);

    let mut options = pipeline::QueryOptions::default();
    options.filter.services.push("nobody".to_owned());
    assert!(matches!(pipeline::query(&data, &options, &context), Err(pipeline::Error::Filter(_))));

    options.filter.conditions.push("status ==".to_owned());
    assert!(matches!(pipeline::query(&data, &options, &context), Err(pipeline::Error::Condition(_))));
}
