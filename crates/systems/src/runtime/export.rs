//! Exports spans in batches, on a thread of its own: to files, and to receivers of OTLP (`otlp.rs`). The server never waits
//! for it. Failed requests are retried (`backlog.rs`); spans that find no room are counted and lost.

use super::backlog::{Backlog, Batch, Losses};
use super::long_values::{takes_digests, with_digests};
use super::options::Layout;
use super::otlp::Endpoint;
use super::span::{Event, SERVER_BITS, Span};
use super::{ServeOptions, ServerNews, SpanTarget, Tell};
use crate::node::record::attributes::{ExactPlace, clock_pairs, operation_pairs, resource_with};
use crate::node::record::{SpanRole, attributes};
use crate::node::{Cluster, Declared, Promise, SystemInfo};
use causet_checkers::history::Value;
use causet_formats::traces::otlp::{export_request, json_write};
use causet_formats::{json_text, owner_only};
use causet_traces::store::{NewLink, NewScope, NewSpan, SpanStore, StoreBuilder};
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// How many spans may wait, and how many go into one request.
const MOST_WAITING: usize = 200_000;
const BATCH: usize = 2000;
/// A gRPC server rejects a larger request by default.
const MAX_REQUEST_BYTES: usize = 4 << 20;
/// The pause between batches. That of a complete recording in a file is short, since a crash loses what waits.
const PAUSE: Duration = Duration::from_millis(500);
const SHORT_PAUSE: Duration = Duration::from_millis(5);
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
        about: &SystemInfo,
        layout: Layout,
        incarnation: u32,
        tell: &Tell,
    ) -> Result<Option<Self>, String> {
        if options.spans.is_empty() {
            return Ok(None);
        }
        let open = |target| Sink::open(target, options);
        let sinks: Vec<Sink> = options.spans.iter().map(open).collect::<Result<_, _>>()?;
        let is_eager = options.sample >= 1.0 && sinks.iter().all(|sink| matches!(sink, Sink::File(..)));
        let (queue, tell) = (Arc::new(Queue::default()), tell.clone());
        let origin = Origin {
            system: about.entry.id,
            promises: about.promises(&options.options),
            layout,
            incarnation,
            attributes: options.resource_attributes.clone(),
        };
        let of_thread = queue.clone();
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
            sinks.iter_mut().for_each(|sink| sink.write(batch, origin, &mut losses));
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
        // Waiting for the next round would take the jitter out of a retry.
        let retries = sinks.iter().filter_map(Sink::next_attempt);
        let waits = retries.map(|attempt| attempt.saturating_duration_since(Instant::now()));
        std::thread::park_timeout(waits.fold(pause, Duration::min));
    }
}

fn warning(losses: &Losses, sinks: &[Sink]) -> Option<String> {
    if losses.spans > 0 {
        return Some(format!("{} spans are lost: {}", losses.spans, losses.reason));
    }
    let failure = sinks.iter().find_map(|sink| match sink {
        Sink::File(..) => None,
        Sink::Otlp(_, backlog) => Some(format!("spans are queued for a retry: {}", backlog.failure()?)),
    });
    failure.or_else(|| losses.remark.clone())
}

enum Sink {
    File(File, String),
    Otlp(Box<Endpoint>, Backlog),
}

impl Sink {
    fn open(target: &SpanTarget, options: &ServeOptions) -> Result<Self, String> {
        match target {
            SpanTarget::Otlp { url, headers } => {
                let endpoint = Endpoint::new(url, headers, options.otlp_protocol, options.otlp_timeout)?;
                let endpoint = if options.otlp_gzip { endpoint.with_gzip() } else { endpoint };
                Ok(Self::Otlp(Box::new(endpoint), Backlog::default()))
            }
            SpanTarget::File(path) => {
                let file = owner_only::append_like(path, &options.data).and_then(end_line);
                let file = file.map_err(|error| format!("{}: {error}", path.display()))?;
                Ok(Self::File(file, path.display().to_string()))
            }
        }
    }

    fn write(&mut self, spans: &[Span], origin: &Origin, losses: &mut Losses) {
        let store = &origin.store(spans, matches!(self, Self::Otlp(..)));
        match self {
            Self::File(file, name) => {
                let mut lines = Vec::new();
                if let Err(error) = json_write::write(store, &mut lines).and_then(|()| file.write_all(&lines)) {
                    losses.add(store.len(), &format!("{name}: {error}"));
                }
            }
            Self::Otlp(endpoint, backlog) => {
                let body = export_request::encode(store);
                if body.len() > MAX_REQUEST_BYTES && spans.len() > 1 {
                    let parts = body.len().div_ceil(MAX_REQUEST_BYTES);
                    drop(body);
                    for part in spans.chunks(spans.len().div_ceil(parts)) {
                        self.write(part, origin, losses);
                    }
                    return;
                }

                backlog.push(Batch { body: body.into(), spans: store.len() }, losses);
                // One failure in a round is enough: each may take the whole timeout.
                if backlog.failure().is_none() {
                    backlog.send(Instant::now, |body| endpoint.export(body), losses);
                }
            }
        }
    }

    fn next_attempt(&self) -> Option<Instant> {
        if let Self::Otlp(_, backlog) = self { backlog.next_attempt() } else { None }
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
    let mut last = *b"\n";
    if file.seek(SeekFrom::End(-1)).is_ok() && file.read_exact(&mut last).is_ok() && last != *b"\n" {
        file.write_all(b"\n")?;
    }
    Ok(file)
}

/// The process that the spans are from.
struct Origin {
    system: &'static str,
    promises: &'static [Promise],
    layout: Layout,
    incarnation: u32,
    /// Further attributes of its resources.
    attributes: Vec<(String, String)>,
}

impl Origin {
    /// `is_bounded`: whether long values become digests.
    fn store(&self, spans: &[Span], is_bounded: bool) -> SpanStore {
        let mut store = StoreBuilder::new();
        let name = store.string("causet-serve");
        let scope = store.scope(NewScope { name, ..NewScope::default() });
        for (service, of_clients) in [(self.system.to_owned(), false), (format!("{}-client", self.system), true)] {
            let instance = format!("n{}", self.layout.me);
            let resource = resource_with(&service, &instance, self.incarnation.into(), &self.attributes, &mut store);
            for span in spans.iter().filter(|span| (role(span) == SpanRole::Client) == of_clients) {
                span.events.iter().for_each(|event| add_event(event, self.layout.cluster(), &mut store));
                let span = new_span(span, self, is_bounded, &mut store);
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

fn new_span(span: &Span, origin: &Origin, is_bounded: bool, store: &mut StoreBuilder) -> NewSpan {
    if let Some(sender) = span.link {
        store.link(NewLink { trace_id: sender.trace_id, span_id: sender.parent_id, ..NewLink::default() });
    }
    let (mut pairs, mut status_code) = (Vec::new(), 0);
    if let Some(stamp) = &span.stamp {
        pairs.extend(clock_pairs(stamp, lane, store));
    }
    if let Some(about @ (operation, ..)) = span.operation.as_deref() {
        let declared = Declared::new(origin.promises, &operation.function, operation.level.as_deref());
        let has_digests = is_bounded && takes_digests(origin.system, &operation.function);
        let text = |value: &Value| if has_digests { json_text(&with_digests(value)) } else { json_text(value) };
        status_code = operation_pairs(about, &declared, &text, &mut pairs, store);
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
