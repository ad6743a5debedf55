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
    export_to_a_collector("http", "OTLP/HTTP on ");
    export_to_a_collector("grpc", "OTLP/gRPC on ");
}

/// `announcement` precedes the address of the protocol in the collector's output.
#[cfg(feature = "collect")]
fn export_to_a_collector(protocol: &str, announcement: &str) {
    let data = Desk::new();
    data.write("token", "sesame");
    let mut command = causet("collect --check linearizable --timeout 5m --token-file");
    command.arg(data.join("token"));
    command.args(["grpc", "http", "page"].map(|service| format!("--listen={service}=127.0.0.1:0")));
    let mut child =
        command.arg("--store").arg(data.join("store")).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let mut notes = BufReader::new(child.stderr.as_mut().unwrap()).lines().map(Result::unwrap);
    let address = notes.find_map(|line| Some(line.strip_prefix(announcement)?.trim().to_owned())).unwrap();
    let address = format!("http://{}", address.trim_start_matches("http://"));
    assert!(notes.any(|line| line.contains("storing traces")));
    let collector = Server { child, address };
    let mut command = serve("raft", &data.join("n1"), &["--otlp", &collector.address, "--otlp-protocol", protocol]);
    let server = Server::start(command.env("OTEL_EXPORTER_OTLP_HEADERS", "authorization=Bearer%20sesame"));
    let mut client = server.connect().ready();
    assert_eq!((client.say("SET k v"), client.say("GET k")), ("+OK".to_owned(), "v".to_owned()));
    server.terminate();
    collector.terminate();
    data.run("convert --to jsonl store").prints(r#""output":"v""#);
}

/// An export request over HTTP.
struct Export {
    connection: BufReader<TcpStream>,
    line: String,
    body: Vec<u8>,
}

impl Export {
    fn accept(listener: &TcpListener) -> Self {
        let mut connection = BufReader::new(listener.accept().unwrap().0);
        let head: Vec<String> =
            (&mut connection).lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")).unwrap();
        let mut body = vec![0; length.parse().unwrap()];
        connection.read_exact(&mut body).unwrap();
        Self { connection, line: head[0].clone(), body }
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
        assert_eq!(first.line, "POST /v1/traces?key=sesame HTTP/1.1");
        let partial_success = Some(ExportTracePartialSuccess { rejected_spans, error_message: "too old".to_owned() });
        first.answer(200, &ExportTraceServiceResponse { partial_success }.encode_to_vec());
        assert_eq!(client.say("SET k v"), "+OK");
        assert!(receive(&listener, Some(200)) != first.body);

        drop(listener);
        let said = server.terminate();
        assert!(said.lines().any(|line| line.contains(warning) && line.contains("too old")), "{said}");
        assert!(!said.contains("sesame"), "{said}");
    }
}
