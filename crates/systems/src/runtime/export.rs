//! Exports spans in batches, on a thread of its own: to files, and to receivers of OTLP over HTTP. The server never waits
//! for it. Failed requests are retried (`backlog.rs`); spans that find no room are counted and lost.

use super::backlog::{Backlog, Batch, ExportError, Losses};
use super::options::Layout;
use super::span::{Event, SERVER_BITS, Span};
use super::{ServeOptions, ServerNews, SpanTarget, Tell};
use crate::formats::json_text;
use crate::formats::traces::otlp::{export_request, json_write};
use crate::node::Cluster;
use crate::node::record::attributes::{ExactPlace, clock_pairs, operation_pairs, resource};
use crate::node::record::{SpanRole, attributes};
use crate::store::{NewLink, NewScope, NewSpan, SpanStore, StoreBuilder};
use causet_platform::net;
use causet_platform::net::http::HttpConnection;
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HOST, HeaderName, HeaderValue, RETRY_AFTER};
use hyper::{HeaderMap, Request, Response, Uri};
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// How many spans may wait, and how many go into one request.
const MOST_WAITING: usize = 200_000;
const BATCH: usize = 2000;
/// The pause between batches. That of a complete recording in a file is short, since a crash loses what waits.
const PAUSE: Duration = Duration::from_millis(500);
const SHORT_PAUSE: Duration = Duration::from_millis(5);
const PATIENCE: Duration = Duration::from_secs(5);
const BETWEEN_WARNINGS: Duration = Duration::from_secs(10);

#[derive(Default)]
struct Queue {
    /// The spans that wait, and the number of those that found no room.
    spans: Mutex<(Vec<Span>, usize)>,
    is_closed: AtomicBool,
}

impl Queue {
    fn lock(&self) -> MutexGuard<'_, (Vec<Span>, usize)> {
        self.spans.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) struct Exporter {
    queue: Arc<Queue>,
    thread: JoinHandle<()>,
}

impl Exporter {
    /// Opens the targets; `None` if there are none.
    pub(super) fn start(
        options: &ServeOptions,
        system: &'static str,
        layout: Layout,
        incarnation: u32,
        tell: &Tell,
    ) -> Result<Option<Self>, String> {
        if options.spans.is_empty() {
            return Ok(None);
        }
        let sinks: Vec<Sink> = options.spans.iter().map(Sink::open).collect::<Result<_, _>>()?;
        let is_eager = options.sample >= 1.0 && sinks.iter().all(|sink| matches!(sink, Sink::File(..)));
        let (queue, tell) = (Arc::new(Queue::default()), tell.clone());
        let (of_thread, origin) = (queue.clone(), Origin { system, layout, incarnation });
        let thread = std::thread::spawn(move || {
            work(&of_thread, sinks, &origin, if is_eager { SHORT_PAUSE } else { PAUSE }, &tell);
        });
        Ok(Some(Self { queue, thread }))
    }

    /// Takes the spans.
    pub(super) fn push(&self, spans: &mut Vec<Span>) {
        let (waiting, lost) = &mut *self.queue.lock();
        if waiting.len() < MOST_WAITING {
            waiting.append(spans);
        } else {
            *lost += spans.drain(..).count();
        }
    }

    /// Waits until all spans are exported.
    pub(super) fn finish(self) {
        self.queue.is_closed.store(true, Ordering::Release);
        self.thread.thread().unpark();
        let _ = self.thread.join();
    }
}

fn work(queue: &Queue, mut sinks: Vec<Sink>, origin: &Origin, pause: Duration, tell: &Tell) {
    let mut losses = Losses::default();
    let mut warned = None::<Instant>;
    loop {
        let is_last = queue.is_closed.load(Ordering::Acquire);
        let (spans, refused) = std::mem::take(&mut *queue.lock());
        losses.add(refused, "they are made faster than they can be exported; see --sample");

        sinks.iter_mut().for_each(|sink| sink.retry(is_last, &mut losses));
        for batch in spans.chunks(BATCH) {
            let store = origin.store(batch);
            sinks.iter_mut().for_each(|sink| sink.write(&store, &mut losses));
        }
        if is_last {
            sinks.drain(..).for_each(|sink| sink.close(&mut losses));
        }

        if (is_last || warned.is_none_or(|warned| warned.elapsed() > BETWEEN_WARNINGS))
            && let Some(text) = warning(&std::mem::take(&mut losses), &sinks)
        {
            tell(ServerNews::Warning(text));
            warned = Some(Instant::now());
        }
        if is_last {
            return;
        }
        std::thread::park_timeout(pause);
    }
}

fn warning(losses: &Losses, sinks: &[Sink]) -> Option<String> {
    if losses.spans > 0 {
        return Some(format!("{} spans are lost: {}", losses.spans, losses.reason));
    }
    sinks.iter().find_map(|sink| match sink {
        Sink::File(..) => None,
        Sink::Otlp(_, backlog) => Some(format!("spans are queued for a retry: {}", backlog.failure()?)),
    })
}

enum Sink {
    File(File, String),
    Otlp(Box<Endpoint>, Backlog),
}

impl Sink {
    fn open(target: &SpanTarget) -> Result<Self, String> {
        let (url, further) = match target {
            SpanTarget::Otlp { url, headers } => (url, headers),
            SpanTarget::File(path) => {
                let file = OpenOptions::new().read(true).append(true).create(true).open(path).and_then(end_line);
                let file = file.map_err(|error| format!("{}: {error}", path.display()))?;
                return Ok(Self::File(file, path.display().to_string()));
            }
        };
        let malformed = || format!("`{url}`: expected a URL of OTLP over HTTP, such as http://127.0.0.1:4318");
        let whole =
            if url.ends_with("/v1/traces") { url.clone() } else { format!("{}/v1/traces", url.trim_end_matches('/')) };
        let uri = whole.parse::<Uri>().ok().filter(|uri| uri.scheme_str() == Some("http")).ok_or_else(malformed)?;
        let host = uri.authority().and_then(|host| HeaderValue::from_str(host.as_str()).ok()).ok_or_else(malformed)?;
        let mut headers =
            HeaderMap::from_iter([(HOST, host), (CONTENT_TYPE, HeaderValue::from_static("application/x-protobuf"))]);
        for (name, value) in further {
            let pair = HeaderName::try_from(name).ok().zip(HeaderValue::try_from(value).ok());
            headers.extend([pair.ok_or_else(|| format!("the header `{name}` is malformed"))?]);
        }
        Ok(Self::Otlp(Box::new(Endpoint { uri, headers }), Backlog::default()))
    }

    fn write(&mut self, store: &SpanStore, losses: &mut Losses) {
        match self {
            Self::File(file, name) => {
                let mut lines = Vec::new();
                if let Err(error) = json_write::write(store, &mut lines).and_then(|()| file.write_all(&lines)) {
                    losses.add(store.len(), &format!("{name}: {error}"));
                }
            }
            Self::Otlp(endpoint, backlog) => {
                backlog.push(Batch { body: export_request::encode(store).into(), spans: store.len() }, losses);
                // One failure in a round is enough: each may take the whole timeout.
                if backlog.failure().is_none() {
                    backlog.send(Instant::now, |body| endpoint.export(body), losses);
                }
            }
        }
    }

    fn retry(&mut self, is_last: bool, losses: &mut Losses) {
        let Self::Otlp(endpoint, backlog) = self else { return };
        if is_last {
            backlog.end_backoff();
        }
        backlog.send(Instant::now, |body| endpoint.export(body), losses);
    }

    fn close(self, losses: &mut Losses) {
        if let Self::Otlp(_, backlog) = self {
            backlog.give_up(losses);
        }
    }
}

/// Ends a line that a crash has cut off, so that it spoils no other.
fn end_line(mut file: File) -> io::Result<File> {
    let mut last = [b'\n'];
    if file.seek(SeekFrom::End(-1)).is_ok() && file.read_exact(&mut last).is_ok() && last != [b'\n'] {
        file.write_all(b"\n")?;
    }
    Ok(file)
}

struct Endpoint {
    uri: Uri,
    headers: HeaderMap,
}

impl Endpoint {
    fn export(&self, body: Bytes) -> Result<(), ExportError> {
        let threads = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let request = async { tokio::time::timeout(PATIENCE, self.post(body)).await? };
        let response = threads.and_then(|threads| threads.block_on(request)).map_err(|error| {
            ExportError::Retryable { reason: format!("{}: {error}", self.uri), retry_after: Duration::ZERO }
        })?;

        let reason = format!("{}: the answer is {}", self.uri, response.status());
        let seconds = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
        match response.status().as_u16() {
            200..300 => Ok(()),
            429 | 502..=504 => {
                Err(ExportError::Retryable { reason, retry_after: Duration::from_secs(seconds.unwrap_or(0)) })
            }
            _ => Err(ExportError::Rejected { reason }),
        }
    }

    async fn post(&self, body: Bytes) -> io::Result<Response<()>> {
        let address = format!("{}:{}", self.uri.host().unwrap_or_default(), self.uri.port_u16().unwrap_or(80));
        let mut connection = HttpConnection::http1(net::connect(address).await?).await.map_err(io::Error::other)?;
        let mut request = Request::post(self.uri.path()).body(body).map_err(io::Error::other)?;
        *request.headers_mut() = self.headers.clone();
        Ok(connection.begin(request).await.map_err(io::Error::other)?.map(drop))
    }
}

/// The process that the spans are from.
struct Origin {
    system: &'static str,
    layout: Layout,
    incarnation: u32,
}

impl Origin {
    fn store(&self, spans: &[Span]) -> SpanStore {
        let mut store = StoreBuilder::new();
        let name = store.string("causet-serve");
        let scope = store.scope(NewScope { name, ..NewScope::default() });
        for (service, of_clients) in [(self.system.to_owned(), false), (format!("{}-client", self.system), true)] {
            let resource = resource(&service, &format!("n{}", self.layout.me), self.incarnation.into(), &mut store);
            for span in spans.iter().filter(|span| (role(span) == SpanRole::Client) == of_clients) {
                span.events.iter().for_each(|event| add_event(event, self.layout.cluster(), &mut store));
                let span = new_span(span, &mut store);
                store.span(NewSpan { resource, scope, ..span });
            }
        }
        store.finish()
    }
}

/// For a caller with a span of its own, the process is a server.
fn role(span: &Span) -> SpanRole {
    if span.kind == SpanRole::Client && span.parent != 0 { SpanRole::Server } else { span.kind }
}

fn lane(number: u32) -> (impl std::fmt::Display, u32) {
    (std::fmt::from_fn(move |to| write!(to, "n{}", number % (1 << SERVER_BITS) + 1)), number >> SERVER_BITS)
}

fn add_event(event: &Event, cluster: Cluster, store: &mut StoreBuilder) {
    let mut pairs = Vec::new();
    if let Some((id, seq, peer, stamp)) = &event.exact {
        pairs = ExactPlace { id: *id, seq: *seq, peer: *peer }.pairs(event.kind, store);
        pairs.extend(clock_pairs(stamp, lane, store));
    }
    let values = Some(&*event.values).filter(|values| !values.is_empty());
    attributes::add_event((event.kind, &event.about, values), event.time, cluster, pairs, store);
}

fn new_span(span: &Span, store: &mut StoreBuilder) -> NewSpan {
    if let Some(sender) = span.link {
        store.link(NewLink { trace_id: sender.trace_id, span_id: sender.parent_id, ..NewLink::default() });
    }
    let (mut pairs, mut status_code) = (Vec::new(), 0);
    if let Some(stamp) = &span.stamp {
        pairs.extend(clock_pairs(stamp, lane, store));
    }
    if let Some((operation, process, outcome)) = span.operation.as_deref() {
        status_code = operation_pairs(operation, process, outcome, &json_text, &mut pairs, store);
    }
    NewSpan {
        trace_id: span.context.trace_id,
        id: span.context.parent_id,
        parent: span.parent,
        name: store.string(&span.name),
        kind: role(span) as i32,
        start: span.start,
        end: span.end,
        attributes: store.rows(&pairs),
        status_code,
        ..NewSpan::default()
    }
}
