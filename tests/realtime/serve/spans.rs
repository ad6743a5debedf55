//! The spans of servers, as the other verbs read them.

use super::*;
use crate::kit::{Desk, Launch, causet};
use serde_json::Value;

/// Runs some operations on a traced cluster, and returns its files.
fn traced(data: &Desk, arguments: &[&str]) -> Vec<PathBuf> {
    let servers = cluster("raft", data, &[&["--traces", data.path("{}.jsonl").as_str()], arguments].concat());
    let mut clients: Vec<Client> = servers.iter().map(|server| server.connect().ready()).collect();
    for round in 0..50 {
        assert_eq!(clients[round % 3].say(&format!("SET k {round}")), "+OK");
        assert_eq!(clients[(round + 1) % 3].say("GET k"), round.to_string());
    }
    if arguments.contains(&"--sample") {
        assert_eq!(clients[0].say("TRACEPARENT 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"), "+OK");
    }
    assert_eq!(clients[0].say("GET k"), "49");
    servers.into_iter().for_each(|server| drop(server.terminate()));
    ["n1", "n2", "n3"].map(|id| data.join(format!("{id}.jsonl"))).into()
}

pub(super) fn spans(files: &[PathBuf]) -> Vec<Value> {
    let text: String = files.iter().map(|file| std::fs::read_to_string(file).unwrap()).collect();
    let line = |line| {
        serde_json::from_str::<Value>(line).unwrap()["resourceSpans"][0]["scopeSpans"][0]["spans"]
            .as_array()
            .unwrap()
            .clone()
    };
    text.lines().flat_map(line).collect()
}

#[test]
fn a_complete_recording_is_a_history_with_an_exact_order() {
    let data = Desk::new();
    let files = traced(&data, &[]);
    data.write("all.jsonl", files.iter().map(|file| data.read(file)).collect::<String>());
    data.run("check --property linearizable all.jsonl").exits(0);
    let spans = spans(&files);
    let events = || spans.iter().filter_map(|span| span["events"].as_array()).flatten();
    let attribute = |event: &Value, key: &str| {
        let found = event["attributes"].as_array().unwrap().iter().find(|pair| pair["key"] == key);
        found.and_then(|pair| pair["value"].as_object()?.values().next()?.as_str()).unwrap_or_default().to_owned()
    };
    let recorded: std::collections::BTreeMap<String, Value> = events()
        .map(|event| {
            (
                attribute(event, "causet.event.id"),
                serde_json::from_str(&attribute(event, "causet.clock.vector")).unwrap(),
            )
        })
        .collect();
    // The last value went into messages and onto disks; heartbeats carry none.
    let carrying = |kind: &str| {
        let of_kind = events().filter(|event| attribute(event, "causet.event.kind") == kind);
        of_kind.filter(|event| attribute(event, "causet.values") == "49 k").count()
    };
    assert!(carrying("send") >= 2 && carrying("persist") >= 2);
    assert!(
        events()
            .all(|event| attribute(event, "message") != "heartbeat" || attribute(event, "causet.values").is_empty())
    );
    // The order that is rebuilt from sends and receives gives the clocks that the servers have kept.
    let rebuilt = causet("convert --to causal-jsonl").args(&files).ran().stdout;
    assert!(recorded.len() > 1000 && rebuilt.lines().count() == recorded.len());
    for event in rebuilt.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
        assert_eq!(event["vector"], recorded[&event["event"].to_string()]);
    }
}

#[test]
fn a_sample_has_few_but_whole_traces_and_follows_the_caller() {
    let spans = spans(&traced(&Desk::new(), &["--sample", "0.2"]));
    let roots = spans.iter().filter(|span| span["name"] == "put").count();
    assert!((1..30).contains(&roots), "{roots}");
    let ids: std::collections::BTreeSet<&str> = spans.iter().filter_map(|span| span["spanId"].as_str()).collect();
    let parents = spans.iter().filter_map(|span| span["parentSpanId"].as_str());
    assert_eq!(
        parents.filter(|parent| !parent.is_empty() && !ids.contains(parent)).collect::<Vec<_>>(),
        ["b7ad6b7169203331"]
    );
    assert!(spans.iter().all(|span| !span.to_string().contains("causet.op.")));
}

#[cfg(feature = "collect")]
#[test]
fn a_collector_checks_what_a_server_sends() {
    export_to_a_collector(&["--otlp-protocol", "http"], "OTLP/HTTP on ");
    export_to_a_collector(&["--otlp-protocol", "grpc"], "OTLP/gRPC on ");
    export_to_a_collector(&[], "OTLP/gRPC on ");
}

/// `announcement` precedes the address of the protocol in the collector's output.
#[cfg(feature = "collect")]
fn export_to_a_collector(flags: &[&str], announcement: &str) {
    let data = Desk::new();
    data.write("token", "sesame");
    let mut command = causet("collect --property linearizable --timeout 5m --secret-file");
    command.arg(data.join("token"));
    command.args(["grpc", "http", "page"].map(|service| format!("--listen={service}=127.0.0.1:0")));
    let mut child =
        command.arg("--store").arg(data.join("store")).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let mut notes = BufReader::new(child.stderr.as_mut().unwrap()).lines().map(Result::unwrap);
    let address = notes.find_map(|line| Some(line.strip_prefix(announcement)?.trim().to_owned())).unwrap();
    let address = format!("http://{}", address.trim_start_matches("http://"));
    assert!(notes.any(|line| line.contains("storing traces")));
    let collector = Server { child, address };
    let mut command = serve("raft", &data.join("n1"), &["--otlp", &collector.address]);
    command.args(flags).env("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc");
    let server = Server::start(command.env("OTEL_EXPORTER_OTLP_HEADERS", "authorization=Bearer%20sesame"));
    let mut client = server.connect().ready();
    assert_eq!((client.say("SET k v"), client.say("GET k")), ("+OK".to_owned(), "v".to_owned()));

    // As JSON, each of these is larger than a request may be.
    let long = |last: u8| [vec![0; (1 << 20) - 1], vec![last]].concat();
    for value in [long(1), long(2)] {
        client.send(&[b"SET", b"long", &value]);
        assert_eq!(client.reply(), b"+OK");
        client.send(&[b"GET", b"long"]);
        assert!(client.reply() == value);
    }
    server.terminate();
    collector.terminate();

    data.run("check store").exits(0);
    let history = data.run("convert --to jsonl store").prints(r#""output":"v""#).stdout;
    let digests: Vec<&str> = history.split("sha256:").skip(1).map(|rest| &rest[..64]).collect();
    assert!(matches!(digests[..], [a, b, c, d] if a == b && b != c && c == d), "{history}");
}

/// An export request over HTTP.
struct Export {
    connection: BufReader<TcpStream>,
    /// The request line and the headers.
    head: Vec<String>,
    body: Vec<u8>,
}

impl Export {
    fn accept(listener: &TcpListener) -> Self {
        Self::next_on(BufReader::new(listener.accept().unwrap().0))
    }

    fn next_on(mut connection: BufReader<TcpStream>) -> Self {
        connection.get_ref().set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        let head: Vec<String> =
            (&mut connection).lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")).unwrap();
        let mut body = vec![0; length.parse().unwrap()];
        connection.read_exact(&mut body).unwrap();
        Self { connection, head, body }
    }

    fn answer(&mut self, status: u16, body: &[u8]) {
        let head = format!("HTTP/1.1 {status} -\r\ncontent-length: {}\r\n\r\n", body.len());
        self.connection.get_mut().write_all(&[head.as_bytes(), body].concat()).unwrap();
    }
}

/// Accepts an export request, and returns its body. Without a status, it closes the connection instead of responding.
fn receive(listener: &TcpListener, status: Option<u16>) -> Vec<u8> {
    let mut export = Export::accept(listener);
    if let Some(status) = status {
        export.answer(status, &[]);
    }
    export.body
}

#[test]
fn an_export_is_retried_until_it_is_accepted_or_rejected() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &["--otlp", &url]));
    let mut client = server.connect().ready();

    let mut earlier = Vec::new();
    for (failure, last) in [(None, 200), (Some(503), 400), (Some(429), 200)] {
        assert_eq!(client.say("SET k v"), "+OK");
        let body = receive(&listener, failure);
        assert!(body != earlier, "{failure:?}");
        assert_eq!(client.say("GET k"), "v");
        assert!(receive(&listener, Some(last)) == body, "{failure:?}");
        earlier = body;
    }
}

#[test]
fn the_standard_variables_set_headers_and_timeout() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let data = Desk::new();
    let mut command = serve("raft", &data, &["--otlp", &url]);
    command.env("OTEL_EXPORTER_OTLP_HEADERS", "general=1").env("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "key=ses%20ame");
    command.env("OTEL_EXPORTER_OTLP_TIMEOUT", "700").env("OTEL_EXPORTER_OTLP_PROTOCOL", "udp");
    let server = Server::start(&mut command);

    let unanswered = Export::accept(&listener);
    let has = |start: &str| unanswered.head.iter().any(|line| line.starts_with(start));
    assert!(has("key: ses ame") && has("user-agent: Causet-OTLP-Exporter-Rust/") && !has("general"));
    assert!(receive(&listener, Some(200)) == unanswered.body);

    drop(listener);
    let said = server.terminate();
    assert!(said.contains(r#"OTEL_EXPORTER_OTLP_PROTOCOL="udp" is ignored"#), "{said}");
    assert!(!said.contains("ses ame"), "{said}");
}

#[test]
fn resource_attributes_are_sent_and_an_oversized_response_loses_spans() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let data = Desk::new();
    let mut command = serve("raft", &data, &["--otlp", &url]);
    command.env("OTEL_RESOURCE_ATTRIBUTES", "region=far%20north,service.instance.id=everyone");
    let server = Server::start(&mut command);

    let mut export = Export::accept(&listener);
    let body = String::from_utf8_lossy(&export.body);
    assert!(body.contains("far north") && !body.contains("everyone"), "{body}");
    export.answer(200, &vec![0; (4 << 20) + 1]);
    assert_eq!(server.connect().ready().say("SET k v"), "+OK");
    assert!(receive(&listener, Some(200)) != export.body);

    drop(listener);
    let said = server.terminate();
    assert!(said.contains("spans are lost") && said.contains("the answer has more than 4194304 bytes"), "{said}");
}

#[test]
fn malformed_headers_are_not_quoted_and_matter_only_with_the_flag() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let data = Desk::new();
    for headers in ["Authorization: Basic sesame==", "sesame", "key=sesame%0A"] {
        let said = refusal(serve("raft", &data, &["--otlp", &url]).env("OTEL_EXPORTER_OTLP_HEADERS", headers));
        assert!(said.contains("header 1") && !said.contains("sesame"), "{said}");
    }

    let mut command = serve("raft", &data, &[]);
    command.env("OTEL_EXPORTER_OTLP_ENDPOINT", &url).env("OTEL_EXPORTER_OTLP_HEADERS", "sesame");
    Server::start(&mut command).terminate();
    listener.set_nonblocking(true).unwrap();
    assert!(listener.accept().is_err());
}

#[test]
fn digests_are_compared_only_with_digests() {
    use serde_json::json;

    let digest = |digit: &str| format!("…sha256:{}", digit.repeat(64));
    let (one, two, whole) = (digest("1"), digest("2"), "a".repeat(70_000));
    let put = |value: &str| json!({"f": "put", "key": "k", "input": value});
    let get = |value: &str| json!({"f": "get", "key": "k", "output": value});
    let append = json!({"f": "append", "key": "k", "input": "b"});
    let refused = json!({"f": "cas", "key": "k", "input": [one, "b"], "output": false});
    let put_many = json!({"f": "multi-put", "input": [["k", whole], ["other", "a"]]});
    let stale = [json!({"f": "put", "key": "s", "input": "a"}), json!({"f": "get", "key": "s", "output": null})];

    for (operations, code) in [
        (vec![put(&one), get(&one)], 0),
        (vec![put(&one), put(&two), get(&one)], 1),
        (vec![put(&one), append, get(&two)], 3),
        (vec![put(&whole), get(&one)], 3),
        (vec![put(&whole), refused], 3),
        (vec![put_many, get(&one)], 3),
        ([[put(&whole), get(&one)], stale].concat(), 1),
    ] {
        let mut history = String::new();
        for (mut operation, at) in operations.into_iter().zip(0..) {
            let rest = json!({"process": "a", "call": 2 * at, "return": 2 * at + 1, "status": "ok"});
            operation.as_object_mut().unwrap().extend(rest.as_object().unwrap().clone());
            history += &format!("{operation}\n");
        }
        let data = Desk::new();
        data.write("history.jsonl", history);
        data.run("check --model kv history.jsonl").exits(code);
    }
}

#[test]
fn a_partial_success_is_reported_and_not_retried() {
    use opentelemetry_proto::tonic::collector::trace::v1::{ExportTracePartialSuccess, ExportTraceServiceResponse};
    use prost::Message;

    for (rejected_spans, warning) in [(1, "1 spans are lost"), (0, "the receiver warns")] {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}?key=sesame", listener.local_addr().unwrap());
        let data = Desk::new();
        let server = Server::start(&mut serve("raft", &data, &["--otlp", &url]));
        let mut client = server.connect().ready();

        let mut first = Export::accept(&listener);
        assert_eq!(first.head[0], "POST /v1/traces?key=sesame HTTP/1.1");
        let partial_success = Some(ExportTracePartialSuccess { rejected_spans, error_message: "too old".to_owned() });
        first.answer(200, &ExportTraceServiceResponse { partial_success }.encode_to_vec());
        assert_eq!(client.say("SET k v"), "+OK");
        let mut second = Export::next_on(first.connection);
        second.answer(200, &[]);
        assert!(second.body != first.body);

        drop(second);
        drop(listener);
        let said = server.terminate();
        assert!(said.lines().any(|line| line.contains(warning) && line.contains("too old")), "{said}");
        assert!(!said.contains("sesame"), "{said}");
    }
}
