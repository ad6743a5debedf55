//! The HTTP API of the cache.

use super::{Server, cluster, refusal, serve};
use crate::kit::{Desk, Random, until};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;

const HTTP: [&str; 2] = ["--http", "127.0.0.1:0"];
const JSON: &str = "Content-Type: application/json\r\n";

/// The API of one server.
struct Api {
    address: String,
    /// For each request, as lines.
    headers: String,
}

impl Api {
    fn of(server: &mut Server) -> Self {
        let mut lines = BufReader::new(server.child.stderr.as_mut().unwrap()).lines();
        let address = lines.find_map(|line| Some(line.ok()?.split_once("cache at http://")?.1.to_owned())).unwrap();
        Self { headers: format!("Host: {address}\r\n"), address }
    }

    fn with(&self, headers: &str) -> Self {
        Self { address: self.address.clone(), headers: headers.to_owned() }
    }

    /// The responses to these bytes, until the server closes the connection.
    fn exchange(&self, requests: &str) -> String {
        let mut stream = TcpStream::connect(&self.address).unwrap();
        stream.write_all(requests.as_bytes()).unwrap();
        let mut responses = String::new();
        stream.read_to_string(&mut responses).unwrap();
        responses
    }

    /// The status and the body.
    fn send(&self, line: &str, headers: &str, body: &str) -> (u16, String) {
        let head = format!("{line} HTTP/1.1\r\n{}{headers}Connection: close\r\n", self.headers);
        let response = self.exchange(&format!("{head}Content-Length: {}\r\n\r\n{body}", body.len()));
        (response[9..12].parse().unwrap(), response.split_once("\r\n\r\n").unwrap().1.to_owned())
    }

    fn set(&self, key: &str, value: &[u8]) -> u16 {
        self.send("POST /cache/set", JSON, &json!({ "key": key, "value": BASE64_STANDARD.encode(value) }).to_string()).0
    }

    fn get(&self, query: &str) -> (u16, String) {
        self.send(&format!("GET /cache/get?{query}"), "", "")
    }
}

fn found(value: &[u8]) -> (u16, String) {
    (200, json!(BASE64_STANDARD.encode(value)).to_string())
}

#[test]
fn any_server_takes_a_write_that_all_return_over_both_protocols() {
    let data = Desk::new();
    let mut servers = cluster("cache", &data, &HTTP);
    let apis: Vec<Api> = servers.iter_mut().map(Api::of).collect();
    let mut client = servers[0].connect().ready();
    assert_eq!(apis[0].get("key=absent"), (200, "null".to_owned()));

    let mut random = Random::new(1);
    for (round, length) in [0, 1, 2, 3, 300, 100_000].into_iter().enumerate() {
        let value: Vec<u8> = (0..length).map(|_| random.next() as u8).collect();
        assert_eq!(apis[round % 3].set("é &=+", &value), 200);
        assert!(apis[(round + 1) % 3].get("key=%C3%A9+%26%3D%2B") == found(&value));
        assert!(client.ask(&[b"GET", "é &=+".as_bytes()]) == value);
    }
    assert_eq!(client.ask(&[b"SET", b"\xff", b"binary"]), b"+OK");
    assert_eq!(apis[2].get("consistent=true&key=%FF"), found(b"binary"));
}

#[test]
fn without_a_quorum_only_an_inconsistent_read_succeeds() {
    let data = Desk::new();
    let mut servers = cluster("cache", &data, &HTTP);
    let api = Api::of(&mut servers[0]);
    until("a write succeeds", || api.set("k", b"v") == 200);
    until("the server has the value", || api.get("key=k&consistent=false") == found(b"v"));
    servers.truncate(1);

    // The level of one request does not stay with the connection.
    let request = |query: &str, more: &str| format!("GET /cache/get?{query} HTTP/1.1\r\n{}{more}\r\n", api.headers);
    let responses = api.exchange(&(request("key=k&consistent=false", "") + &request("key=k", "Connection: close\r\n")));
    let statuses: Vec<&str> = responses.split("HTTP/1.1 ").skip(1).map(|response| &response[..3]).collect();
    assert_eq!(statuses, ["200", "503"], "{responses}");
    assert_eq!(api.set("k", b"w"), 504);
}

#[test]
fn a_bad_request_is_refused_and_changes_nothing() {
    let data = Desk::new();
    assert!(refusal(&mut serve("raft", &data, &HTTP)).contains("only cache"));
    assert!(refusal(&mut serve("cache", &data, &["--http", "8080"])).contains("expected HOST:PORT"));
    let mut server = Server::start(&mut serve("cache", &data, &HTTP));
    let api = Api::of(&mut server);
    server.connect().ready();

    let write = r#"{"key": "k", "value": "dg=="}"#;
    for (line, headers, body, status) in [
        ("POST /cache/set", "", write, 415),
        ("POST /cache/set", "Content-Type: text/plain; application/json\r\n", write, 415),
        ("POST /cache/set", JSON, r#"{"key": "k"}"#, 400),
        ("POST /cache/set", JSON, r#"{"key": "k", "value": "?"}"#, 400),
        ("POST /cache/set", JSON, r#"{"key": "k", "value": "dg==", "ttl": 1}"#, 400),
        ("POST /cache/set", JSON, &format!("{write}{}", " ".repeat(3 << 20)), 413),
        ("OPTIONS /cache/set", "", "", 405),
        ("POST /cache/get?key=k", JSON, write, 405),
        ("GET /cache/get", "", "", 400),
        ("GET /cache/get?key=k&key=l", "", "", 400),
        ("GET /cache/get?key=k&consistent=no", "", "", 400),
        ("GET /", "", "", 404),
    ] {
        let (actual, message) = api.send(line, headers, body);
        assert!(actual == status && message.starts_with(r#"{"error":"#), "{line} {headers}: {actual} {message}");
    }
    let stranger = api.with("Host: shop.example\r\n");
    assert_eq!((stranger.set("k", b"v"), stranger.get("key=k").0), (403, 403));

    let (key, value) = ("k".repeat(4096), vec![b'v'; 1 << 20]);
    assert_eq!(api.set("k", &[&value[..], b"v"].concat()), 413);
    assert_eq!((api.set(&format!("{key}k"), b"v"), api.get(&format!("key={key}k")).0), (413, 413));
    assert_eq!(api.with("Host: localhost\r\n").get("key=k"), (200, "null".to_owned()));
    assert_eq!(api.set(&key, &value), 200);
    assert!(api.get(&format!("key={}", "%6B".repeat(4096))) == found(&value));
}

#[test]
fn a_request_needs_the_secret_and_continues_the_trace_of_its_caller() {
    let data = Desk::new();
    data.write("secret", "sixteen-or-more-bytes");
    let mut command = serve("cache", &data.join("data"), &HTTP);
    command.args(["--secret-file", &data.path("secret"), "--traces", &data.path("spans.jsonl")]);
    let mut server = Server::start(&mut command);
    let api = Api::of(&mut server);

    for stranger in [api.with(&api.headers), api.with("Host: localhost\r\nAuthorization: Bearer wrong\r\n")] {
        assert_eq!((stranger.set("k", b"v"), stranger.get("key=k").0), (401, 401));
    }
    let admitted = api.with("Host: cache.example\r\nAuthorization: Bearer sixteen-or-more-bytes\r\n");
    until("the server answers", || admitted.get("key=k") == (200, "null".to_owned()));
    let parent = "traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01\r\n";
    assert_eq!(api.with(&format!("{}{parent}", admitted.headers)).set("k", b"v"), 200);
    assert_eq!(admitted.send("GET /cache/get?key=k", "traceparent: malformed\r\n", ""), found(b"v"));

    server.terminate();
    let children: Vec<_> = super::spans::spans(&[data.join("spans.jsonl")])
        .into_iter()
        .filter(|span| span["parentSpanId"] == "b7ad6b7169203331")
        .map(|span| span["name"].clone())
        .collect();
    assert_eq!(children, ["put"]);
    // The caller's own span is missing, but its write is not.
    data.run("check --property linearizable --lenient spans.jsonl").exits(0).says("3 operations");
}
