//! A server on loopback with the query APIs of Jaeger, Tempo and Zipkin, written from their documentation and source.
//!
//! Jaeger finds a trace by the start of a span of the service, Tempo by any overlap with whole seconds, and Zipkin by the start of
//! its root. Each returns the newest traces first, and says nothing if it has more.

use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, ServerConnection, StreamOwned};

pub(super) const MILLISECOND: u64 = 1_000_000;
pub(super) const SECOND: u64 = 1_000_000_000;

/// A span of `web`, and perhaps one of `stock` below it.
#[derive(Clone, Copy)]
pub(super) struct Stored {
    pub(super) id: u128,
    pub(super) start: u64,
    pub(super) has_failed: bool,
    pub(super) calls_stock: bool,
    /// The number of further spans of `web`, one in each 100 microseconds.
    pub(super) steps: u64,
}

const DURATION: u64 = 40 * MILLISECOND;

impl Stored {
    /// The id, service, start and duration of each span.
    fn spans(&self) -> Vec<(u64, &'static str, u64, u64)> {
        let child = self.calls_stock.then_some((2, "stock", self.start + DURATION / 2, DURATION / 4));
        let steps = (1..=self.steps).map(|step| (2 + step, "web", self.start + step * 100_000, 1000));
        std::iter::once((1, "web", self.start, DURATION)).chain(child).chain(steps).collect()
    }

    fn jaeger(&self) -> Value {
        let trace = format!("{:x}", self.id);
        let span = |(id, service, start, duration): (u64, &str, u64, u64)| {
            let parent = json!({"refType": "CHILD_OF", "traceID": trace, "spanID": "1"});
            json!({"traceID": trace, "spanID": format!("{id:016x}"), "operationName": "GET", "processID": service,
                "references": Vec::from_iter((id > 1).then_some(parent)), "startTime": start / 1000, "duration": duration / 1000,
                "tags": [{"key": "error", "type": "bool", "value": self.has_failed}]})
        };
        let processes = json!({"web": {"serviceName": "web"}, "stock": {"serviceName": "stock"}});
        json!({"traceID": trace, "spans": Vec::from_iter(self.spans().into_iter().map(span)), "processes": processes})
    }

    /// The parent of a root is as Jaeger 1 writes it.
    fn otlp(&self) -> Vec<Value> {
        let resource = |(id, service, start, duration): (u64, &str, u64, u64)| {
            let span = json!({"traceId": format!("{:032x}", self.id), "spanId": format!("{id:016x}"), "name": "GET",
                "parentSpanId": if id > 1 { "0000000000000001" } else { "AAAAAAAAAAA=" }, "status": {"code": 2 * u8::from(self.has_failed)},
                "startTimeUnixNano": start.to_string(), "endTimeUnixNano": (start + duration).to_string()});
            let name = json!({"key": "service.name", "value": {"stringValue": service}});
            json!({"resource": {"attributes": [name]}, "scopeSpans": [{"spans": [span]}]})
        };
        self.spans().into_iter().map(resource).collect()
    }

    fn zipkin(&self) -> Value {
        let span = |(id, service, start, duration): (u64, &str, u64, u64)| {
            json!({"traceId": format!("{:032x}", self.id), "id": format!("{id:016x}"), "name": "GET", "timestamp": start / 1000,
                "parentId": (id > 1).then_some("0000000000000001"), "duration": duration / 1000,
                "localEndpoint": {"serviceName": service}, "tags": if self.has_failed { json!({"error": "500"}) } else { json!({}) }})
        };
        self.spans().into_iter().map(span).collect()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Jaeger,
    /// A recent Jaeger, which searches only with version 3.
    JaegerV3,
    Tempo,
    /// Without version 2 of the lookup.
    OldTempo,
    Zipkin,
}

impl Kind {
    pub(super) const ALL: [Self; 5] = [Self::Jaeger, Self::JaegerV3, Self::Tempo, Self::OldTempo, Self::Zipkin];
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) path: String,
    pub(super) query: BTreeMap<String, String>,
    pub(super) headers: BTreeMap<String, String>,
}

/// A status with further header lines, and a body.
pub(super) type Response = (String, String);
type Handler = dyn Fn(&Request) -> Response + Send + Sync;

pub(super) fn ok(body: &Value) -> Response {
    ("200 OK".to_owned(), body.to_string())
}

pub(super) fn refusal(status: &str, body: &str) -> Response {
    (status.to_owned(), body.to_owned())
}

/// What a search counts and stops at.
#[derive(Clone, Copy, Debug)]
pub(super) enum Limit {
    Traces,
    /// Traces, in no order.
    AnyTraces,
    /// Matching spans: three times as many as it was asked for traces, with both ends of the time excluded. So does Cassandra.
    Rows,
    /// All spans of the response, as for a limit on bytes: the trace that would exceed it is omitted, unless it is the first.
    Size,
}

pub(super) struct Backend {
    pub(super) kind: Kind,
    pub(super) traces: Vec<Stored>,
    /// The most that a search counts, whatever the request asks for.
    pub(super) cap: usize,
    pub(super) limit: Limit,
}

impl Backend {
    pub(super) fn new(kind: Kind, traces: &[Stored]) -> Self {
        let mut traces = traces.to_vec();
        traces.sort_by_key(|trace| std::cmp::Reverse(trace.start));
        Self { kind, traces, cap: usize::MAX, limit: Limit::Traces }
    }

    pub(super) fn start(self) -> Server {
        Server::start(self.kind, move |request| self.respond(request))
    }

    fn search(&self, limit: usize, service: Option<&str>, is_match: &dyn Fn(&Stored, u64) -> bool) -> Vec<Stored> {
        let mut rows: Vec<(u64, &Stored)> = Vec::new();
        for trace in &self.traces {
            let spans = trace.spans().into_iter().filter(|(_, own, ..)| *own == service.unwrap_or("web"));
            let starts = spans.map(|(_, _, start, _)| start).filter(|start| is_match(trace, *start));
            rows.extend(starts.map(|start| (start, trace)));
        }
        match self.limit {
            Limit::AnyTraces => rows.sort_by_key(|(_, trace)| trace.id),
            Limit::Rows => {
                rows.sort_by_key(|(start, _)| std::cmp::Reverse(*start));
                rows.truncate(self.cap.min(3 * limit));
            }
            Limit::Traces | Limit::Size => {}
        }
        let (mut seen, mut size) = (BTreeSet::new(), 0);
        let fits = |(at, trace): &(usize, Stored)| {
            size += if matches!(self.limit, Limit::Size) { trace.spans().len() } else { 1 };
            *at == 0 || size <= self.cap
        };
        let traces = rows.into_iter().map(|(_, trace)| *trace).filter(|trace| seen.insert(trace.id));
        traces.enumerate().take_while(fits).take(limit).map(|(_, trace)| trace).collect()
    }

    pub(super) fn respond(&self, request: &Request) -> Response {
        let text = |name: &str| request.query.get(name).map(|text| &**text);
        let number = |name: &str| text(name).unwrap().parse::<u64>().unwrap();
        let date = |name: &str| text(name).unwrap().parse::<jiff::Timestamp>().unwrap().as_nanosecond() as u64;
        let search = |limit: u64, service, is_match: &dyn Fn(&Stored, u64) -> bool| {
            self.search(limit as usize, service, is_match)
        };
        let margin = u64::from(matches!(self.limit, Limit::Rows));
        let (folder, id) = request.path.rsplit_once('/').unwrap();
        let trace = self.traces.iter().find(|trace| u128::from_str_radix(id, 16) == Ok(trace.id));
        match (self.kind, &*request.path, folder, trace) {
            (Kind::Jaeger, "/api/services", ..) => ok(&json!({"data": ["web", "stock"], "errors": null})),
            (Kind::Jaeger, "/api/traces", ..) => {
                let time = number("start") * 1000 + margin..=number("end") * 1000 - margin;
                let found = search(number("limit"), text("service"), &|_, start| time.contains(&start));
                ok(&json!({"data": Vec::from_iter(found.iter().map(Stored::jaeger)), "errors": null}))
            }
            (Kind::Jaeger, _, "/api/traces", Some(trace)) => ok(&json!({"data": [trace.jaeger()]})),
            (Kind::JaegerV3, "/api/services", ..) => ("200 OK".to_owned(), "<!doctype html>".to_owned()),
            (Kind::JaegerV3, "/api/v3/services", ..) => ok(&json!({"services": ["web", "stock"]})),
            (Kind::JaegerV3, "/api/v3/traces", ..) => {
                let time = date("query.start_time_min") + margin..=date("query.start_time_max") - margin;
                assert!(time.start() < time.end());
                match &search(number("query.search_depth"), text("query.service_name"), &|_, start| {
                    time.contains(&start)
                })[..]
                {
                    [] => refusal("404 Not Found", r#"{"error":{"httpCode":404,"message":"No traces found"}}"#),
                    found => {
                        ok(&json!({"result": {"resourceSpans": Vec::from_iter(found.iter().flat_map(Stored::otlp))}}))
                    }
                }
            }
            (Kind::JaegerV3, _, "/api/v3/traces", Some(trace)) => {
                ok(&json!({"result": {"resourceSpans": trace.otlp()}}))
            }
            (Kind::Tempo | Kind::OldTempo, "/api/search", ..) => {
                let (start, end) = (number("start") * SECOND, number("end") * SECOND);
                assert!(0 < start && start < end);
                let service = text("q").unwrap().split('"').nth(1);
                let found =
                    search(number("limit"), service, &|trace, _| trace.start <= end && trace.start + DURATION >= start);
                let summary = |trace: &Stored| json!({"traceID": format!("{:x}", trace.id), "startTimeUnixNano": trace.start.to_string(), "durationMs": 40});
                ok(
                    &json!({"traces": Vec::from_iter(found.iter().map(summary)), "metrics": {"completedJobs": 1, "totalJobs": 1}}),
                )
            }
            (Kind::Tempo, _, "/api/v2/traces", trace) => match trace {
                Some(trace) => ok(&json!({"trace": {"resourceSpans": trace.otlp()}, "metrics": {}})),
                None => ok(&json!({"trace": {}, "metrics": {}})),
            },
            (Kind::OldTempo, _, "/api/traces", Some(trace)) => ok(&json!({"batches": trace.otlp()})),
            (Kind::Zipkin, "/api/v2/traces", ..) => {
                assert!(number("lookback") > 0);
                let time = (number("endTs") - number("lookback")) * MILLISECOND..=number("endTs") * MILLISECOND;
                ok(&search(number("limit"), text("serviceName"), &|trace, _| time.contains(&trace.start))
                    .iter()
                    .map(Stored::zipkin)
                    .collect())
            }
            (Kind::Zipkin, _, "/api/v2/trace", Some(trace)) => ok(&trace.zipkin()),
            _ => refusal("404 Not Found", ""),
        }
    }
}

#[derive(Default)]
pub(super) struct Record {
    pub(super) requests: Mutex<Vec<Request>>,
    active: AtomicUsize,
    pub(super) most_active: AtomicUsize,
}

pub(super) struct Server {
    /// The input that names it.
    pub(super) url: String,
    pub(super) record: Arc<Record>,
}

impl Server {
    pub(super) fn start(kind: Kind, handler: impl Fn(&Request) -> Response + Send + Sync + 'static) -> Self {
        Self::listen(kind, Arc::new(handler), None)
    }

    pub(super) fn with_tls(kind: Kind, handler: impl Fn(&Request) -> Response + Send + Sync + 'static) -> Self {
        let chain = vec![CertificateDer::from_pem_file("testdata/tls/server.pem").unwrap()];
        let key = PrivateKeyDer::from_pem_file("testdata/tls/server.key").unwrap();
        let tls = ServerConfig::builder_with_provider(causet_platform::net::tls::provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(chain, key)
            .unwrap();
        Self::listen(kind, Arc::new(handler), Some(Arc::new(tls)))
    }

    #[expect(clippy::disallowed_methods, reason = "a server has threads")]
    fn listen(kind: Kind, handler: Arc<Handler>, tls: Option<Arc<ServerConfig>>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let product = match kind {
            Kind::Jaeger | Kind::JaegerV3 => "jaeger",
            Kind::Tempo | Kind::OldTempo => "tempo",
            Kind::Zipkin => "zipkin",
        };
        let url =
            format!("{product}+http{}://{}", if tls.is_some() { "s" } else { "" }, listener.local_addr().unwrap());
        let record = Arc::<Record>::default();
        let server = Self { url, record: Arc::clone(&record) };
        std::thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                let (handler, record, tls) = (Arc::clone(&handler), Arc::clone(&record), tls.clone());
                std::thread::spawn(move || match tls {
                    Some(tls) => {
                        serve(StreamOwned::new(ServerConnection::new(tls).unwrap(), stream), &*handler, &record)
                    }
                    None => serve(stream, &*handler, &record),
                });
            }
        });
        server
    }

    pub(super) fn requests(&self) -> Vec<Request> {
        self.record.requests.lock().unwrap().clone()
    }
}

fn serve(stream: impl Read + Write, handler: &Handler, record: &Record) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    loop {
        let lines: Vec<String> =
            stream.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        let Some(target) = lines.first().and_then(|line| line.strip_prefix("GET ")?.split(' ').next()) else {
            return Ok(());
        };
        let url = url::Url::parse(&format!("http://localhost{target}")).unwrap();
        let headers = lines.iter().filter_map(|line| line.split_once(": "));
        let request = Request {
            path: url.path().to_owned(),
            query: url.query_pairs().into_owned().collect(),
            headers: headers.map(|(name, value)| (name.to_lowercase(), value.to_owned())).collect(),
        };
        record.requests.lock().unwrap().push(request.clone());
        record.most_active.fetch_max(record.active.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
        let (status, body) = handler(&request);
        record.active.fetch_sub(1, Ordering::SeqCst);
        let mut body = body.into_bytes();
        if status.contains("content-encoding") {
            let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
            packed.write_all(&body)?;
            body = packed.finish()?;
        }
        let head = format!("HTTP/1.1 {status}\r\ncontent-length: {}\r\n\r\n", body.len());
        stream.get_mut().write_all(&[head.as_bytes(), &body].concat())?;
        stream.get_mut().flush()?;
    }
}
