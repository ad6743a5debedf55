//! `causet collect` as a process: what is acknowledged is stored, whatever happens, and the protocol is OTLP's.

mod access;
mod accounting;
mod damage;
mod incidents;
mod indexes;
mod integrations;
mod live;
mod logs;
mod private_values;
mod receiving;
mod running;
mod searching;
mod several;
mod storing;
mod timed;

use crate::kit::{binary, causet, isolated};
use http_body_util::{BodyExt, Full};
use hyper::Request;
use hyper::body::Bytes;
use hyper::client::conn::http2::SendRequest;
use hyper_util::rt::{TokioExecutor, TokioIo};
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, TracesData};
use prost::Message;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const PROTOBUF: &str = "content-type: application/x-protobuf\r\n";
const TRACES: &str = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";

/// A running collector.
pub(crate) struct Collector {
    pub(crate) process: Child,
    grpc: String,
    http: String,
    page: String,
    /// What it said before it was listening.
    said: String,
    /// Keeps the pipe open.
    pub(crate) notes: BufReader<std::process::ChildStderr>,
}

impl Collector {
    fn start(store: &Path, arguments: &[&str]) -> Self {
        let mut command = causet("collect --store");
        command.arg(store).args(arguments);
        Self::run(command)
    }

    /// With a limit on the size of files, in KiB.
    #[cfg(target_os = "linux")]
    fn limited(store: &Path, kibibytes: u32, arguments: &[&str]) -> Self {
        let mut command = isolated("bash");
        let script = format!("ulimit -S -f {kibibytes}; exec \"$0\" collect --store \"$@\"");
        command.args(["-c", &script]).arg(binary()).arg(store).args(arguments);
        Self::run(command)
    }

    #[cfg(target_os = "linux")]
    fn lift_limit(&self) {
        let pid = self.process.id().to_string();
        assert!(Command::new("prlimit").args(["--fsize=unlimited", "--pid", &pid]).status().unwrap().success());
    }

    /// Runs a command that takes the arguments of a collector.
    pub(crate) fn run(command: Command) -> Self {
        Self::run_with(command, "http=127.0.0.1:0")
    }

    fn run_with(mut command: Command, http: &str) -> Self {
        for service in ["grpc=127.0.0.1:0", "page=127.0.0.1:0", http] {
            command.args(["--listen", service]);
        }
        let mut process = command.stdin(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let mut notes = BufReader::new(process.stderr.take().unwrap());
        let mut said = String::new();
        let mut address = |before: &str| {
            let mut line = String::new();
            while !line.starts_with(before) {
                line.clear();
                assert!(notes.read_line(&mut line).unwrap() > 0, "the collector did not start: {said}");
                said += &line;
            }
            line[before.len()..].trim().to_owned()
        };
        let (grpc, http) = (address("OTLP/gRPC on "), address("OTLP/HTTP on "));
        let http = http.split_once("://").unwrap().1.to_owned();
        let page = address("live page ").trim_start_matches("http://").to_owned();
        Self { process, grpc, http, page, said, notes }
    }

    /// Sends a request over HTTP/1.1; returns the status, the head and the body of the response.
    pub(crate) fn post(&self, path: &str, headers: &str, body: &[u8]) -> Option<(u16, String, Vec<u8>)> {
        post(&self.http, path, headers, body)
    }

    /// Asks the port of the page; returns the status and the body.
    fn get(&self, path: &str, headers: &str) -> (u16, String) {
        let mut stream = TcpStream::connect(&self.page).unwrap();
        write!(stream, "GET {path} HTTP/1.1\r\nconnection: close\r\n{headers}\r\n").unwrap();
        let (status, _, body) = answer(stream).unwrap();
        (status, String::from_utf8(body).unwrap())
    }

    fn metric(&self, name: &str) -> u64 {
        let (_, metrics) = self.get("/metrics", "");
        metrics.lines().find_map(|line| line.strip_prefix(name)).unwrap().trim().parse().unwrap()
    }

    fn send(&self, message: &[u8]) -> bool {
        let sent = self.post("/v1/traces", PROTOBUF, message);
        sent.is_some_and(|(status, ..)| status == 200)
    }

    /// Sends a gRPC call; returns the status, its message, and the response.
    fn call(&self, path: &str, encoding: &str, body: Vec<u8>) -> (String, String, Vec<u8>) {
        block_on(async {
            let response =
                connect(&self.grpc).await.send_request(grpc(&self.grpc, path, encoding, body)).await.unwrap();
            assert_eq!(response.status(), 200);
            let (head, body) = response.into_parts();
            let body = body.collect().await.unwrap();
            let trailers = body.trailers().cloned().unwrap_or_default();
            let get = |name: &str| {
                let value = trailers.get(name).or(head.headers.get(name));
                value.map_or_else(String::new, |value| value.to_str().unwrap().to_owned())
            };
            (get("grpc-status"), get("grpc-message"), body.to_bytes().to_vec())
        })
    }

    fn signal(&self, name: &str) {
        crate::signal(name.trim_start_matches('-'), self.process.id());
    }

    /// Ends it as a service manager does; returns what it said.
    fn stop(self) -> String {
        self.stop_with(0)
    }

    fn stop_with(mut self, exit_code: i32) -> String {
        self.signal("-TERM");
        let mut said = std::mem::take(&mut self.said);
        self.notes.read_to_string(&mut said).unwrap();
        assert_eq!(self.process.wait().unwrap().code(), Some(exit_code), "{said}");
        said
    }

    fn kill(mut self) {
        self.process.kill().unwrap();
        self.process.wait().unwrap();
    }
}

/// A test that fails leaves no process behind.
impl Drop for Collector {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The command of a collector whose synchronizations `power.c` records.
#[cfg(target_os = "linux")]
fn recorded(store: &Path, durability: &str) -> Command {
    let recorder = store.with_extension("so");
    let arguments = ["-shared", "-fPIC", "tests/realtime/collect/power.c", "-o"];
    assert!(Command::new("cc").args(arguments).arg(&recorder).status().unwrap().success());
    let mut command = causet(&["collect", "--durability", durability, "--store"]);
    command.arg(store);
    command.env("LD_PRELOAD", &recorder).env("CAUSET_DURABLE", store.with_extension("log"));
    command
}

fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(work)
}

/// A connection with HTTP/2.
async fn connect(address: &str) -> SendRequest<Full<Bytes>> {
    let stream = tokio::net::TcpStream::connect(address).await.unwrap();
    let connected = hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await;
    let (sender, connection) = connected.unwrap();
    tokio::spawn(connection);
    sender
}

fn grpc(host: &str, path: &str, encoding: &str, body: Vec<u8>) -> Request<Full<Bytes>> {
    let request = Request::post(format!("http://{host}{path}")).header("content-type", "application/grpc");
    request.header("grpc-encoding", encoding).body(Full::new(Bytes::from(body))).unwrap()
}

/// An address that refuses connections until a collector listens on it, and that no other test gets meanwhile.
struct Reserved {
    address: String,
    _socket: Option<tokio::net::TcpSocket>,
}

impl Reserved {
    fn new() -> Self {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.set_reuseaddr(true).unwrap();
        socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let address = socket.local_addr().unwrap().to_string();
        // Only Linux lets a second socket have the address of one that does not listen.
        Self { address, _socket: cfg!(target_os = "linux").then_some(socket) }
    }
}

/// The path of a file with the token `secret`, beside a store.
fn token(store: &Path) -> String {
    let path = store.with_extension("token");
    std::fs::write(&path, "secret\n").unwrap();
    path.to_str().unwrap().to_owned()
}

fn post(address: &str, path: &str, headers: &str, body: &[u8]) -> Option<(u16, String, Vec<u8>)> {
    let mut stream = TcpStream::connect(address).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    let head = format!(
        "POST {path} HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: {}\r\n{headers}\r\n",
        body.len()
    );
    // A request that is refused early may be answered before it is complete.
    let _ = stream.write_all(&[head.as_bytes(), body].concat());
    answer(stream)
}

fn answer(mut stream: TcpStream) -> Option<(u16, String, Vec<u8>)> {
    let mut response = Vec::new();
    let _ = stream.read_to_end(&mut response);
    let end = response.windows(4).position(|window| window == b"\r\n\r\n")?;
    let body = response.split_off(end + 4);
    let head = String::from_utf8(response).unwrap().to_ascii_lowercase();
    Some((head.split(' ').nth(1)?.parse().ok()?, head, body))
}

/// A request with one span for each id.
fn request(ids: impl IntoIterator<Item = u64>) -> Vec<u8> {
    let text = |text: &str| Some(AnyValue { value: Some(any_value::Value::StringValue(text.to_owned())) });
    let service = KeyValue { key: "service.name".to_owned(), value: text("cart"), ..KeyValue::default() };
    let span = |id: u64| Span {
        trace_id: u128::from(id).to_be_bytes().to_vec(),
        span_id: id.to_be_bytes().to_vec(),
        name: "GET /cart".to_owned(),
        start_time_unix_nano: 1_700_000_000_000_000_000 + id,
        end_time_unix_nano: 1_700_000_000_001_000_000 + id,
        ..Span::default()
    };
    let spans = ids.into_iter().map(span).collect();
    let resource = Some(Resource { attributes: vec![service], ..Resource::default() });
    let group = ResourceSpans {
        resource,
        scope_spans: vec![ScopeSpans { spans, ..ScopeSpans::default() }],
        ..ResourceSpans::default()
    };
    TracesData { resource_spans: vec![group] }.encode_to_vec()
}

fn framed(message: &[u8], is_compressed: bool) -> Vec<u8> {
    [&[u8::from(is_compressed)][..], &(message.len() as u32).to_be_bytes(), message].concat()
}

/// The files in a folder that are not hidden, by name.
fn contents(store: &Path) -> BTreeMap<String, Vec<u8>> {
    let names = std::fs::read_dir(store).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    names
        .filter(|name| !name.starts_with('.'))
        .map(|name| (name.clone(), std::fs::read(store.join(name)).unwrap()))
        .collect()
}

/// The ids of the spans that can be read from a damaged store, and whether the damage is reported.
fn readable(store: &Path) -> (BTreeSet<u64>, bool) {
    let data = causet_pipeline::read(&causet_pipeline::Inputs::new([store.to_str().unwrap()]), &Default::default());
    let is_reported = !data.errors.is_empty() || data.inputs.iter().any(|input| !input.skipped.is_empty());
    (data.spans.iter().map(|span| span.id()).collect(), is_reported)
}

/// The ids of all spans in a store, as any verb reads it.
fn stored(store: &Path) -> Vec<u64> {
    let data = causet_pipeline::read(
        &causet_pipeline::Inputs::new([store.to_str().unwrap()]),
        &causet_pipeline::Context::default(),
    );
    assert!(data.errors.is_empty(), "{:?}", data.errors);
    let skipped: Vec<_> = data.inputs.iter().flat_map(|input| input.skipped.first()).collect();
    assert!(skipped.is_empty(), "{skipped:?}");
    let mut ids: Vec<u64> = data.spans.iter().map(|span| span.id()).collect();
    ids.sort_unstable();
    ids
}
