//! The protocol, also with clients that do not follow it.

use super::{Collector, TRACES, answer, framed, request, stored};
use crate::kit::Desk;
use std::io::Write;
use std::net::{Shutdown, TcpStream};

#[test]
fn every_way_of_sending_stores_the_same() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    let gzip = |bytes: &[u8]| {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    };
    let zstd = |bytes: &[u8]| zstd::encode_all(bytes, 1).unwrap();
    let proto = "content-type: application/x-protobuf\r\n";
    assert!(collector.send(&request(1..=3)));
    for (encoding, body) in [("gzip", gzip(&request([4]))), ("zstd", zstd(&request([5])))] {
        let (status, ..) =
            collector.post("/v1/traces", &format!("{proto}content-encoding: {encoding}\r\n"), &body).unwrap();
        assert_eq!(status, 200, "{encoding}");
    }
    let json = r#"{"resourceSpans":[{"scopeSpans":[{"spans":[
        {"traceId":"00000000000000000000000000000006","spanId":"0000000000000006","name":"a"},
        {"traceId":"00000000000000000000000000000000","spanId":"0000000000000007","name":"invalid"}]}]}]}"#;
    let (status, head, body) =
        collector.post("/v1/traces", "content-type: application/json\r\n", json.as_bytes()).unwrap();
    assert_eq!((status, head.contains("content-type: application/json")), (200, true));
    let body: serde_json::Value = serde_json::from_slice(&body).unwrap();
    assert_eq!(body["partialSuccess"]["rejectedSpans"], "1", "{body}");
    // An empty response without partial success is a message of 0 bytes.
    let done = ("0".to_owned(), String::new(), framed(b"", false));
    assert_eq!(collector.call(TRACES, "identity", framed(&request([8, 9]), false)), done);
    assert_eq!(collector.call(TRACES, "gzip", framed(&gzip(&request([10])), true)), done);
    assert_eq!(collector.call(TRACES, "zstd", framed(&request([11]), false)), done);
    assert_eq!(collector.call(TRACES, "gzip", framed(b"", false)), done);
    let expected = [1, 2, 3, 4, 5, 6, 8, 9, 10, 11];
    assert_eq!(stored(&store), expected, "while it is written");
    let logs = br#"{"resourceLogs":[{"scopeLogs":[{"logRecords":[{}]}]}]}"#;
    assert_eq!(collector.post("/v1/logs", "content-type: application/json\r\n", logs).unwrap().2, b"{}");
    assert!(collector.stop().contains("log records without a span id or a message are accepted and counted"));
    assert_eq!(stored(&store), expected, "afterwards");
    let files: Vec<_> = std::fs::read_dir(&store).unwrap().map(|file| file.unwrap().path()).collect();
    assert!(files.iter().any(|file| file.extension().is_some_and(|end| end == "parquet")), "{files:?}");
}

#[test]
fn refusals_are_those_of_the_protocol() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-request", "100KiB"]);
    let large = request(1..5000);
    let bomb = zstd::encode_all(&large[..], 1).unwrap();
    assert!(bomb.len() < 100 << 10);
    let (json, proto) = ("content-type: application/json\r\n", "content-type: application/x-protobuf\r\n");
    for (path, headers, body, status, code) in [
        ("/v1/traces", json, &b"{"[..], 400, 3),
        ("/v1/traces", proto, b"\x0a\x7f", 400, 3),
        ("/v1/traces", "content-type: text/plain\r\n", b"{}", 415, 3),
        ("/v1/traces", "", b"{}", 415, 3),
        ("/v1/traces", "content-type: application/json\r\ncontent-encoding: br\r\n", b"{}", 415, 12),
        ("/v1/traces", proto, &large, 413, 8),
        ("/v1/traces", "content-type: application/json\r\ncontent-encoding: zstd\r\n", &bomb, 413, 8),
        ("/v2/traces", json, b"{}", 404, 12),
    ] {
        let (found, head, body) = collector.post(path, headers, body).unwrap();
        assert_eq!(found, status, "{path} {headers} {head}");
        if headers != proto {
            let body: serde_json::Value = serde_json::from_slice(&body).unwrap();
            assert_eq!(body["code"], code, "{path} {headers} {body}");
        }
    }
    for (path, encoding, body, code) in [
        (TRACES, "gzip", framed(&large, false), "8"),
        (TRACES, "zstd", framed(&bomb, true), "8"),
        (TRACES, "br", framed(b"", false), "12"),
        (TRACES, "gzip", framed(b"no gzip", true), "3"),
        (TRACES, "gzip", vec![0, 0, 0], "3"),
        ("/opentelemetry.proto.collector.profiles.v1development.ProfilesService/Export", "gzip", Vec::new(), "12"),
    ] {
        let (found, message, _) = collector.call(path, encoding, body);
        assert_eq!(found, code, "{path} {encoding} {message}");
    }
    collector.stop();
    assert_eq!(stored(&store), [0; 0]);
}

#[test]
fn hostile_clients_do_not_disturb_the_others() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-memory", "8MiB"]);
    let open = |text: &[u8]| {
        let mut stream = TcpStream::connect(&collector.http).unwrap();
        stream.write_all(text).unwrap();
        stream
    };
    let head = "POST /v1/traces HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n";
    // Connections that say nothing, half a preface, half a header, half a body. `CAUSET_CONNECTIONS` changes their number.
    let number: usize = std::env::var("CAUSET_CONNECTIONS").map_or(200, |number| number.parse().unwrap());
    let mut idle = Vec::new();
    for text in [&b""[..], b"PRI * HTTP", head.as_bytes(), format!("{head}content-length: 100\r\n\r\n{{").as_bytes()] {
        idle.extend((0..number / 4).map(|_| open(text)));
    }
    // The client closes its half after the request, and still gets an answer.
    let closed = open(format!("{head}connection: close\r\ncontent-length: 2\r\n\r\n{{}}").as_bytes());
    closed.shutdown(Shutdown::Write).unwrap();
    assert_eq!(answer(closed).unwrap().0, 200);
    let deep = format!("{{\"resourceSpans\":{}", "[".repeat(1 << 20));
    let nested = format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"a","value":{}{}}}]}}}}]}}"#,
        r#"{"arrayValue":{"values":["#.repeat(20_000),
        "]}}".repeat(20_000)
    );
    for (body, expected) in [(&deep, 400), (&nested, 200)] {
        let (status, _, body) =
            collector.post("/v1/traces", "content-type: application/json\r\n", body.as_bytes()).unwrap();
        assert_eq!(status, expected, "{}", String::from_utf8_lossy(&body[..body.len().min(200)]));
    }
    let bomb = zstd::encode_all(&vec![0; 32 << 20][..], 1).unwrap();
    let headers = "content-type: application/x-protobuf\r\ncontent-encoding: zstd\r\n";
    let (status, head, _) = collector.post("/v1/traces", headers, &bomb).unwrap();
    assert_eq!((status, head.contains("retry-after: 1")), (413, false), "{head}");
    assert!(collector.send(&request([1])));
    drop(idle);
    collector.stop();
    assert_eq!(stored(&store), [1]);
}
