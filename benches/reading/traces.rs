//! Reading and analyzing traces: OTLP/JSON lines and OTLP protobuf, compared with prost's structs.

#![allow(clippy::disallowed_methods, reason = "two threads are compared by wall-clock time")]

use causet_formats::{Reading, Source, by_id};
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, Inputs};
use causet_report::outcome::Report;
use causet_traces::store::SpanStore;
use cpu_time::ThreadTime;
use opentelemetry_proto::tonic::trace::v1::TracesData;
use prost::Message;
use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

const SPANS: usize = 1_000_000;
/// Spans per trace, and traces per document.
const TRACE: usize = 20;
const BATCH: usize = 50;
const SERVICES: [&str; 10] =
    ["frontend", "cart", "checkout", "payment", "shipping", "email", "currency", "catalog", "ads", "recommendation"];
const AGENTS: [&str; 3] =
    ["python-requests/2.31.0", "grpc-go/1.62.1", "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36"];

/// Documents as the Collector exports them: spans with nine attributes, one of which is different in every span.
pub fn json_lines() -> String {
    let mut state = 42u64;
    let mut below = move |bound: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) % bound
    };
    let mut text = String::new();
    for batch in 0..SPANS / TRACE / BATCH {
        let mut by_service = vec![String::new(); SERVICES.len()];
        for trace in 0..BATCH {
            let number = batch * BATCH + trace;
            let begin = 1_700_000_000_000_000_000 + number as u64 * 5_000_000;
            for at in 0..TRACE {
                let service = if at == 0 { 0 } else { (at + number % 7) % SERVICES.len() };
                span(&mut by_service[service], (number, at, service), begin, &mut below);
            }
        }
        text.push_str(r#"{"resourceSpans":["#);
        for (at, (service, spans)) in SERVICES.iter().zip(&by_service).enumerate() {
            let comma = if at == 0 { "" } else { "," };
            let _ = write!(
                text,
                r#"{comma}{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}},{{"key":"service.instance.id","value":{{"stringValue":"{service}-7d9f"}}}},{{"key":"host.name","value":{{"stringValue":"node-{}"}}}}]}},"scopeSpans":[{{"scope":{{"name":"otelhttp","version":"0.49.0"}},"spans":[{}]}}]}}"#,
                at % 4,
                spans.trim_start_matches(','),
            );
        }
        text.push_str("]}\n");
    }
    text
}

fn span(to: &mut String, (trace, at, service): (usize, usize, usize), begin: u64, below: &mut impl FnMut(u64) -> u64) {
    let id = |at: usize| (trace * TRACE + at + 1) as u64 * 0x9e37_79b9_7f4a_7c15;
    let trace_id = (trace as u128 + 1) * 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;
    let parent = if at == 0 { String::new() } else { format!(r#""parentSpanId":"{:016x}","#, id((at - 1) / 3)) };
    let name = SERVICES[service];
    let (start, duration) = (begin + at as u64 * 1000, 1_000_000 + below(40_000_000));
    let _ = write!(
        to,
        r#",{{"traceId":"{trace_id:032x}","spanId":"{:016x}",{parent}"flags":257,"name":"/{name}/Operation{}","kind":{},"startTimeUnixNano":"{start}","endTimeUnixNano":"{}","attributes":["#,
        id(at),
        at % 6,
        2 + at % 2,
        start + duration,
    );
    let method = if at % 3 == 0 { "GET" } else { "POST" };
    for (key, kind, value) in [
        ("http.request.method", "string", method.to_owned()),
        ("http.route", "string", format!("/api/v1/{name}/{{id}}")),
        ("url.path", "string", format!("/api/v1/{name}/{}", below(1 << 30))),
        ("http.response.status_code", "int", "200".to_owned()),
        ("server.address", "string", format!("10.0.0.{service}")),
        ("server.port", "int", "8080".to_owned()),
        ("network.protocol.version", "string", "1.1".to_owned()),
        ("user_agent.original", "string", AGENTS[at % 3].to_owned()),
        ("thread.id", "int", below(64).to_string()),
    ] {
        let comma = if key == "http.request.method" { "" } else { "," };
        let _ = write!(to, r#"{comma}{{"key":"{key}","value":{{"{kind}Value":"{value}"}}}}"#);
    }
    to.push_str(r#"],"status":{}}"#);
}

/// Reads a file into columns.
fn read(path: &Path, format: &str) -> SpanStore {
    let (mut source, mut reading) = (Source::open(path).expect("it was written"), Reading::default());
    by_id(format).expect("it exists").read(&mut source, &mut reading).expect("it can be read");
    assert_eq!((reading.spans.len(), reading.skipped.total()), (SPANS, 0), "{format}");
    reading.spans.finish()
}

/// What `causet analyze` does, including reading.
fn analyze(path: &Path) -> Report {
    let (options, context) = (AnalyzeOptions { search: true, ..AnalyzeOptions::default() }, Context::default());
    let data = pipeline::read(&Inputs::new([path.to_string_lossy()]), &context);
    pipeline::analyze(&data, &options, &context).expect("there is no filter")
}

/// Seconds of CPU time on the first of these threads, and of wall-clock time; without dropping the result.
fn timed<T>(threads: usize, work: impl FnOnce() -> T + Send) -> [f64; 2] {
    rayon::ThreadPoolBuilder::new().num_threads(threads).build().expect("threads").install(|| {
        let (cpu, wall) = (ThreadTime::now(), Instant::now());
        let _result = work();
        [cpu.elapsed(), wall.elapsed()].map(|time| time.as_secs_f64())
    })
}

/// The CPU seconds that the program in `otel-arrow/` needs for a file.
fn into_arrow(program: &str, path: &Path) -> f64 {
    let output = Command::new(program).arg(path).output().expect("the peer can be run").stdout;
    let seconds = String::from_utf8_lossy(&output).strip_prefix(&format!("{SPANS} ")).map(|rest| rest.trim().parse());
    seconds.expect("the peer read all spans").expect("a number")
}

/// Prints the best of seven runs. The runs of all kinds alternate, so that other load on the machine affects all of them.
pub fn measure(otel_arrow: Option<&str>) {
    let formats = ["otlp-json", "otlp-proto"];
    let paths = formats.map(|format| Path::new(env!("CARGO_TARGET_TMPDIR")).join(format));
    fs::write(&paths[0], json_lines()).expect("a file can be written");
    let mut protobuf = Vec::new();
    let written = by_id(formats[1]).expect("it exists").write_spans(&read(&paths[0], formats[0]), &mut protobuf);
    written.expect("memory can be written");
    fs::write(&paths[1], &protobuf).expect("a file can be written");
    let (mut best, mut peer) = ([[f64::MAX; 5]; 2], f64::MAX);
    let mut arrow = Vec::new();
    for _ in 0..7 {
        arrow.extend(otel_arrow.map(|program| into_arrow(program, &paths[1])));
        for ((format, path), best) in formats.iter().zip(&paths).zip(&mut best) {
            let read = |threads| timed(threads, || read(path, format));
            let ([cpu, one], [_, two]) = (read(1), read(2));
            // Two readers that share nothing show what the second core of this machine is worth.
            let apart = std::thread::scope(|scope| {
                let other = scope.spawn(|| read(1)[1]);
                f64::midpoint(read(1)[1], other.join().expect("it can be read"))
            });
            let times = [cpu, one, two, apart, timed(1, || analyze(path))[0]];
            best.iter_mut().zip(times).for_each(|(best, time)| *best = time.min(*best));
        }
        // On the main thread: on others, glibc's allocator makes the peer much slower.
        let begin = ThreadTime::now();
        let _data = TracesData::decode(&protobuf[..]).expect("it was written correctly");
        peer = peer.min(begin.elapsed().as_secs_f64());
    }
    let speed =
        |seconds: f64| format!("{:.2} M spans per CPU second ({:.2}×)", SPANS as f64 / 1e6 / seconds, peer / seconds);
    println!("opentelemetry-proto's structs from protobuf in memory: {}", speed(peer));
    if let Some(arrow) = arrow.into_iter().reduce(f64::min) {
        println!("otel-arrow's tables from protobuf in memory: {}", speed(arrow));
    }
    for (format, [cpu, one, two, apart, whole]) in formats.iter().zip(best) {
        println!("{format:<10} reading: {} | analyze: {}", speed(cpu), speed(whole));
        println!("{:<10} two threads: {:.2}× | two independent readers: {:.2}×", "", one / two, 2.0 * one / apart);
    }
    paths.iter().for_each(|path| fs::remove_file(path).expect("it exists"));
}
