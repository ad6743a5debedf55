//! Every span of a request is stored, or rejected in the response, or the request is refused whole; the sender learns
//! whether to try again, and the operator learns of it.

use super::{Collector, PROTOBUF, Reserved, TRACES, answer, framed, request, stored};
use crate::kit::{Desk, until};
use opentelemetry_proto::tonic::trace::v1::TracesData;
use prost::Message;
use serde_json::Value;
use std::io::{Read, Write};
use std::net::TcpStream;

const JSON: &str = "content-type: application/json\r\n";

fn span(id: u64, more: &str) -> String {
    format!(r#"{{"traceId":"{id:032x}","spanId":"{id:016x}"{more}}}"#)
}

/// A document with more fields in the request, in the group and in the scope.
fn document([request, group, scope]: [&str; 3], spans: &str) -> String {
    format!(r#"{{{request}"resourceSpans":[{{{group}"scopeSpans":[{{{scope}"spans":[{spans}]}}]}}]}}"#)
}

/// The number of rejected spans; `None` if the request is refused.
fn rejected(collector: &Collector, body: &str) -> Option<u64> {
    let (status, _, response) = collector.post("/v1/traces", JSON, body.as_bytes()).unwrap();
    assert!([200, 400].contains(&status), "{status}");
    let partial = &serde_json::from_slice::<Value>(&response).unwrap()["partialSuccess"];
    assert!(partial.is_null() || partial["errorMessage"] != "", "{partial}");
    (status == 200).then(|| partial["rejectedSpans"].as_str().map_or(0, |count| count.parse().unwrap()))
}

#[test]
fn the_marks_of_the_redis_hooks_are_stored_but_not_counted() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let mark = span(1, r#","attributes":[{"key":"causet.redis.mark","value":{"stringValue":"alive"}}]"#);
    assert_eq!(rejected(&collector, &document([""; 3], &format!("{mark},{}", span(2, "")))), Some(0));

    assert_eq!(collector.metric("causet_spans_total"), 1);
    collector.stop();
    assert_eq!(stored(&store).len(), 2);
}

#[test]
fn a_flaw_in_json_costs_at_most_its_span() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let spans = [
        (r#","name":404"#, 1),
        (r#","name":{"a":[1]}"#, 1),
        (r#","status":{"message":true}"#, 1),
        (r#","attributes":[{"key":7}]"#, 1),
        (r#","events":[{"name":1.5}]"#, 1),
        (r#","kind":1e999"#, 1),
        (r#","startTimeUnixNano":"\ud800""#, 1),
        (r#","name":"\ud800""#, 0),
        (r#","attributes":5"#, 0),
    ];
    let around = [
        ["", "", ""],
        [r#""later":{"spans":[1]},"#, r#""later":1,"#, r#""later":[],"#],
        ["", r#""resource":{"attributes":[{"key":1}]},"#, r#""scope":{"version":1.0},"schemaUrl":2,"#],
    ];
    let (mut first, mut expected) = (1, Vec::new());
    for (fields, (flaw, lost)) in around.into_iter().flat_map(|fields| spans.map(|span| (fields, span))) {
        let body = document(fields, &[span(first, ""), span(first + 1, flaw), span(first + 2, "")].join(","));
        assert_eq!(rejected(&collector, &body), Some(lost), "{body}");
        expected.extend((first..first + 3).filter(|id| lost == 0 || *id != first + 1));
        first += 3;
        // The reader of files does the same.
        let data = causet_pipeline::read_bytes("file", body.as_bytes(), &Default::default());
        assert_eq!(data.spans.len() as u64, 3 - lost, "{body}");
    }
    let many = format!("{}null,7,{}", format!("{},", span(0, "")).repeat(2500), span(first, ""));
    assert_eq!(rejected(&collector, &document(["", "", ""], &many)), Some(2502));
    expected.push(first);
    let lone = span(9999, "");
    for body in [
        format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{lone}]}},{{"spans":{lone}}}]}}]}}"#),
        format!(r#"{{"resourceSpans":{{"scopeSpans":[{{"spans":[{lone}]}}]}}}}"#),
        format!(r#"{{"resourceSpans":[5,{{"scopeSpans":[{{"spans":[{lone}]}}]}}]}}"#),
    ] {
        assert_eq!(rejected(&collector, &body), None, "{body}");
    }
    collector.stop();
    assert_eq!(stored(&store), expected);
}

#[test]
fn spans_in_unknown_json_fields_are_counted_as_rejected() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let linked = format!(r#"{{"links":[{}],"spanId":"01","name":"\"spanId\":{{"}}"#, span(7, ""));
    let two = format!("[{linked},{}]", span(8, r#","attributes":[{"key":"spanId"}]"#));
    let batches = format!(r#""batches":[{{"scopeSpans":[{{"spans":{two}}}]}}]"#);
    for body in [
        format!("{{{batches}}}"),
        document([&format!("{batches},"), "", ""], &span(1, "")),
        document(["", &format!(r#""scopes":[{{"spans":{two}}}],"#), ""], &span(2, "")),
        document(["", "", &format!(r#""Spans":{two},"#)], &span(3, "")),
    ] {
        assert_eq!(rejected(&collector, &body), Some(2), "{body}");
    }
    assert!(collector.stop().contains("spans in an unknown field"));
    assert_eq!(stored(&store), [1, 2, 3]);
}

#[test]
fn unknown_and_deprecated_protobuf_fields_cost_nothing() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let mut deprecated = Vec::new();
    let scope = &TracesData::decode(&request([3])[..]).unwrap().resource_spans[0].scope_spans[0];
    prost::encoding::message::encode(1000, scope, &mut deprecated);
    let unknown = [0x78, 1];
    let body = [&request([1])[..], &unknown, &request([2]), &[0x0a, deprecated.len() as u8], &deprecated].concat();
    assert_eq!(collector.post("/v1/traces", PROTOBUF, &body).unwrap().2, b"");
    collector.stop();
    assert_eq!(stored(&store), [1, 2, 3]);
}

#[test]
fn a_request_that_can_never_fit_is_refused_for_good() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-memory", "8MiB", "--upload-timeout", "1h"]);
    let large = request(1..60_000);
    assert!((3 << 20..6 << 20).contains(&large.len()));
    let compressed = zstd::encode_all(&large[..], 1).unwrap();
    let zstd = format!("{PROTOBUF}content-encoding: zstd\r\n");
    for (headers, body) in [(PROTOBUF, &large), (&zstd, &compressed)] {
        let (status, head, _) = collector.post("/v1/traces", headers, body).unwrap();
        assert_eq!((status, head.contains("retry-after")), (413, false), "{head}");
    }
    let (code, message, _) = collector.call(TRACES, "zstd", framed(&compressed, true));
    assert!(code == "8" && message.contains("--max-memory"), "{message}");
    // A client that sends everything before it reads gets the answer, too.
    let mut stream = begin(&collector, 30 << 20);
    stream.write_all(&vec![0; 30 << 20]).unwrap();
    assert_eq!(answer(stream).unwrap().0, 413);
    // What fits alone is refused only while others hold the memory.
    let mut other = begin(&collector, 3 << 20);
    other.write_all(&vec![0; (3 << 20) - 1]).unwrap();
    until("the memory is held", || collector.metric("causet_held_bytes") == (3 << 20) - 1);
    let fitting = request(1..30_000);
    let (status, head, _) = collector.post("/v1/traces", PROTOBUF, &fitting).unwrap();
    assert_eq!((status, head.contains("retry-after: 1")), (429, true), "{head}");
    drop(other);
    until("the request fits", || collector.send(&fitting));
    collector.stop();
}

/// A connection on which the head of a request was sent.
fn begin(collector: &Collector, length: usize) -> TcpStream {
    let mut stream = TcpStream::connect(&collector.http).unwrap();
    let headers = format!("host: localhost\r\nconnection: close\r\n{PROTOBUF}content-length: {length}\r\n");
    write!(stream, "POST /v1/traces HTTP/1.1\r\n{headers}\r\n").unwrap();
    stream
}

#[test]
fn a_slow_upload_is_asked_to_retry() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--upload-timeout", "100ms"]);
    let (status, head, _) = answer(begin(&collector, 100)).unwrap();
    assert_eq!((status, head.contains("retry-after: 1")), (503, true), "{head}");
    assert!(collector.stop().contains("(timeout, 503)"));
}

#[cfg(target_os = "linux")]
#[test]
fn what_is_stored_after_the_sender_gave_up_is_judged() {
    let store = Desk::vacant("store");
    let gate = store.with_extension("gate");
    let mut command = super::recorded(&store, "disk");
    command.env("CAUSET_GATE", &gate);
    let collector = Collector::run(command);
    assert!(collector.send(&request([1])));
    std::fs::write(&gate, "").unwrap();
    super::block_on(async {
        let mut client = super::connect(&collector.grpc).await;
        let call = client.send_request(super::grpc(&collector.grpc, TRACES, "identity", framed(&request([2]), false)));
        while stored(&store).len() < 2 {
            tokio::time::sleep(std::time::Duration::from_millis(10)).await;
        }
        // Resets the stream, as an expired deadline does. The response to a later call shows that the reset has arrived.
        drop(call);
        client.send_request(super::grpc(&collector.grpc, TRACES, "identity", framed(b"", false))).await.unwrap();
    });
    std::fs::remove_file(&gate).unwrap();
    until("both spans are counted", || collector.metric("causet_spans_total") == 2);
    collector.stop();
}

#[cfg(target_os = "linux")]
#[test]
fn decoding_stays_within_the_memory_limit() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-memory", "16MiB"]);
    let peak = || {
        let status = std::fs::read_to_string(format!("/proc/{}/status", collector.process.id())).unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
        line.trim().trim_end_matches(" kB").parse::<u64>().unwrap() << 10
    };
    let field = |number: u32, content: Vec<u8>| {
        let mut bytes = Vec::new();
        prost::encoding::bytes::encode(number, &content, &mut bytes);
        bytes
    };
    let in_scope = |items: Vec<u8>| field(1, field(2, items));
    let with_ids = |more: Vec<u8>| field(2, [field(1, vec![1; 16]), field(2, vec![1; 8]), more].concat());
    let records = r#"{"body":{"intValue":1}},"#.repeat(150_000);
    let logs = format!(r#"{{"resourceLogs":[{{"scopeLogs":[{{"logRecords":[{records}{{}}]}}]}}]}}"#);
    let attributes = format!(r#","name":1,"attributes":[{}0]"#, "0,".repeat(1 << 20));
    let before = peak();
    for (path, headers, body, expected) in [
        ("/v1/logs", JSON, logs.into_bytes(), 200),
        ("/v1/traces", JSON, document(["", "", ""], &span(1, &attributes)).into_bytes(), 413),
        ("/v1/traces", PROTOBUF, in_scope([0x12, 0].repeat(300_000)), 200),
        ("/v1/traces", PROTOBUF, in_scope(with_ids([0x4a, 0].repeat(1 << 20))), 413),
        ("/v1/traces", PROTOBUF, in_scope(with_ids([0x5a, 0].repeat(1000)).repeat(2000)), 413),
    ] {
        assert_eq!(collector.post(path, headers, &body).unwrap().0, expected, "{} bytes", body.len());
        // Besides the limit, there are code that is loaded on first use and memory that the allocator keeps.
        assert!(peak() - before < 48 << 20, "{} bytes took {} MiB", body.len(), (peak() - before) >> 20);
    }
    assert_eq!(collector.metric("causet_ignored_logs_total"), 150_001);
    collector.stop();
}

#[test]
fn every_compression_of_the_sdks_and_the_collector_is_accepted() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let compress = |name: &str, is_grpc: bool, bytes: &[u8]| {
        let mut compressed = Vec::new();
        match name {
            "snappy" if !is_grpc => compressed = snap::raw::Encoder::new().compress_vec(bytes).unwrap(),
            "snappy" | "x-snappy-framed" => _ = snap::read::FrameEncoder::new(bytes).read_to_end(&mut compressed),
            "lz4" => {
                let mut encoder = lz4::EncoderBuilder::new().build(&mut compressed).unwrap();
                encoder.write_all(bytes).unwrap();
                encoder.finish().1.unwrap();
            }
            _ => _ = flate2::read::ZlibEncoder::new(bytes, Default::default()).read_to_end(&mut compressed),
        }
        compressed
    };
    for (at, name) in (0..).zip(["deflate", "zlib", "snappy", "x-snappy-framed", "lz4"]) {
        let headers = format!("{PROTOBUF}content-encoding: {name}\r\n");
        let body = compress(name, false, &request([2 * at + 1]));
        assert_eq!(collector.post("/v1/traces", &headers, &body).unwrap().0, 200, "{name}");
        let body = framed(&compress(name, true, &request([2 * at + 2])), true);
        assert_eq!(collector.call(TRACES, name, body).0, "0", "{name}");
    }
    collector.stop();
    assert_eq!(stored(&store), Vec::from_iter(1..=10));
}

#[test]
fn every_kind_of_refusal_is_logged_but_not_every_refusal() {
    let store = Desk::vacant("store");
    let token = super::token(&store);
    let collector = Collector::start(&store, &["--max-request", "1KiB", "--secret-file", &token]);
    let with_token = |headers: &str| format!("authorization: Bearer secret\r\n{headers}");
    let invalid = document(["", "", ""], &span(0, ""));
    let refusals = [
        ("/v1/traces", JSON.to_owned(), &b"{}"[..], "(unauthorized, 401)"),
        ("/v1/traces", with_token(JSON), &[b' '; 2000], "(too-large, 413)"),
        ("/v1/traces", with_token(JSON), b"{", "(malformed, 400)"),
        ("/v1/spans", with_token(JSON), b"{}", "(not-found, 404)"),
        ("/v1/traces", with_token(""), b"{}", "(content-type, 415)"),
        ("/v1/traces", with_token(JSON) + "content-encoding: br\r\n", b"{}", "(compression, 415)"),
        ("/v1/traces", with_token(JSON), invalid.as_bytes(), "rejected 1 of the spans"),
        ("/v1/traces", "not a header\r\n".to_owned(), b"", "(http)"),
    ];
    for (path, headers, body, _) in &refusals {
        (0..30).for_each(|_| _ = collector.post(path, headers, body));
    }
    for _ in 0..30 {
        let mut stream = TcpStream::connect(&collector.http).unwrap();
        write!(stream, "GET /v1/traces HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n").unwrap();
        assert_eq!(answer(stream).unwrap().0, 405);
    }
    assert_eq!(collector.get("/", "").0, 401);
    let said = collector.stop();
    assert!(said.contains("(page unauthorized, 401)") && !said.contains("secret"), "{said}");
    refusals.iter().map(|(.., kind)| *kind).chain(["(method, 405)"]).for_each(|kind| assert_logged(&said, kind));
}

/// A few lines account for 30 refusals of a kind.
fn assert_logged(said: &str, kind: &str) {
    let lines: Vec<&str> = said.lines().filter(|line| line.contains(kind) && line.contains("127.0.0.1")).collect();
    let count = |line: &&str| line.split(' ').nth(1).unwrap().parse().unwrap_or(1);
    assert!(lines.len() < 10 && lines.iter().map(count).sum::<u64>() == 30, "{kind}: {said}");
}

#[test]
fn a_lack_of_memory_failed_handshakes_and_failures_to_forward_are_logged() {
    let log = |collector: Collector, body: &[u8], expected: Option<u16>| {
        for _ in 0..30 {
            assert_eq!(collector.post("/v1/traces", PROTOBUF, body).map(|(status, ..)| status), expected);
        }
        collector
    };
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-memory", "1MiB", "--upload-timeout", "1h"]);
    let mut other = begin(&collector, 500_000);
    other.write_all(&vec![0; 499_999]).unwrap();
    until("the memory is held", || collector.metric("causet_held_bytes") == 499_999);
    let mut another = begin(&collector, 500_000);
    another.write_all(&vec![0; 499_999]).unwrap();
    until("more of it is held", || collector.metric("causet_held_bytes") == 2 * 499_999);
    let collector = log(collector, &request(1..1000), Some(429));
    drop((other, another));
    assert_logged(&collector.stop(), "(busy, 429)");

    let tls = ["--tls-cert", "testdata/tls/server.pem", "--tls-key", "testdata/tls/server.key"];
    assert_logged(&log(Collector::start(&Desk::vacant("store"), &tls), b"", None).stop(), "(tls)");

    let (own, absent) = ("127.0.0.1:0", Reserved::new());
    let peers = ["--cluster", &format!("{own},{}", absent.address), "--id", own, "--replicas", "2"];
    let said = log(Collector::start(&Desk::vacant("store"), &peers), &request([1]), Some(503)).stop();
    assert_logged(&said, &format!("can't forward to {}", absent.address));
    assert_logged(&said, "(unavailable, 503)");
}
