//! Writes the spans of a run as OTLP JSON lines while it goes on.

use super::{RunClock, lock};
use causet_formats as formats;
use causet_systems::node::Random;
use causet_systems::node::record::{SpanRole, attributes};
use causet_traces::store::{Any, Attribute, NewEvent, NewLink, NewScope, NewSpan, ResourceId, Rows, StoreBuilder};
use causet_traces::trace_context::{Flags, TraceParent};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::Path;
use std::sync::{Arc, Mutex, mpsc};
use std::thread::JoinHandle;

const SPANS_PER_BATCH: usize = 1024;
/// If this many batches wait for the disk, those who add more wait too.
const MAX_QUEUED_BATCHES: usize = 16;

/// The value of an attribute.
#[derive(Clone, Debug)]
pub enum SpanValue {
    /// A string.
    Text(String),
    /// An integer.
    Number(u64),
}

/// An event of a [`LiveSpan`].
#[derive(Clone, Debug)]
pub struct LiveEvent {
    /// The name.
    pub name: &'static str,
    /// The time on the clock of the run.
    pub time_ns: u64,
    /// The attributes.
    pub attributes: Vec<(&'static str, SpanValue)>,
}

/// A span with times on the clock of the run.
#[derive(Clone, Debug)]
pub struct LiveSpan {
    /// Its trace and its own id.
    pub context: TraceParent,
    /// The parent; 0 for a root.
    pub parent: u64,
    /// The name.
    pub name: String,
    /// The kind.
    pub kind: SpanRole,
    /// `service.name`, `service.instance.id` and `causet.incarnation`.
    pub resource: (Arc<str>, Arc<str>, u64),
    /// The start.
    pub start_ns: u64,
    /// The end.
    pub end_ns: u64,
    /// The attributes.
    pub attributes: Vec<(&'static str, SpanValue)>,
    /// The events.
    pub events: Vec<LiveEvent>,
    /// The span that sent the message which this one processes.
    pub link: Option<TraceParent>,
    /// The message of the status Error.
    pub error: Option<String>,
}

impl LiveSpan {
    /// A root span without length.
    pub fn new(
        context: TraceParent,
        name: &str,
        kind: SpanRole,
        resource: (Arc<str>, Arc<str>, u64),
        now: u64,
    ) -> Self {
        Self {
            context,
            parent: 0,
            name: name.to_owned(),
            kind,
            resource,
            start_ns: now,
            end_ns: now,
            attributes: Vec::new(),
            events: Vec::new(),
            link: None,
            error: None,
        }
    }
}

type SpanWriter = JoinHandle<io::Result<BufWriter<File>>>;

/// A file of spans. A thread of its own encodes and writes them.
pub struct TraceFile {
    /// Spans are handed over in batches, because waking the thread costs more than encoding one.
    batch: Mutex<Vec<LiveSpan>>,
    queue: mpsc::SyncSender<Option<Vec<LiveSpan>>>,
    writer: Mutex<Option<SpanWriter>>,
    ids: Mutex<Random>,
}

impl TraceFile {
    pub(super) fn create(path: &Path, clock: RunClock) -> io::Result<Self> {
        let mut file = BufWriter::with_capacity(1 << 18, File::create(path)?);
        let (queue, queued) = mpsc::sync_channel::<Option<Vec<LiveSpan>>>(MAX_QUEUED_BATCHES);
        let writer = std::thread::spawn(move || {
            for batch in queued.iter().map_while(|batch| batch).filter(|batch| !batch.is_empty()) {
                write_batch(batch.into_iter(), clock.epoch_ns(), &mut file)?;
            }
            Ok(file)
        });
        Ok(Self {
            batch: Mutex::default(),
            queue,
            writer: Mutex::new(Some(writer)),
            ids: Mutex::new(Random::new(clock.epoch_ns())),
        })
    }

    /// The ids of a new span in a trace; `None`: in a new one.
    pub fn new_span(&self, trace_id: Option<u128>) -> TraceParent {
        let mut ids = lock(&self.ids);
        let trace_id = trace_id.unwrap_or_else(|| u128::from(ids.next()) << 64 | u128::from(ids.next() | 1));
        TraceParent { trace_id, parent_id: ids.next() | 1, flags: Flags::SAMPLED }
    }

    /// Adds a span that has ended.
    pub fn add(&self, span: LiveSpan) {
        let mut batch = lock(&self.batch);
        batch.push(span);
        if batch.len() == SPANS_PER_BATCH {
            // If the writer has failed, `finish` says why.
            let _ = self.queue.send(Some(std::mem::replace(&mut *batch, Vec::with_capacity(SPANS_PER_BATCH))));
        }
    }

    /// Writes the remaining spans, and appends the lines of other files.
    pub(super) fn finish(&self, others: &[std::path::PathBuf]) -> io::Result<()> {
        let _ = self.queue.send(Some(std::mem::take(&mut *lock(&self.batch))));
        let _ = self.queue.send(None);
        let Some(writer) = lock(&self.writer).take() else { return Ok(()) };
        let mut file = writer.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        for path in others {
            let mut other = BufReader::new(File::open(path)?);
            let mut line = Vec::new();
            // A node that was killed may have left half a line.
            while other.read_until(b'\n', &mut line)? > 0 && line.ends_with(b"\n") {
                file.write_all(&line)?;
                line.clear();
            }
        }
        file.flush()
    }
}

fn write_batch(spans: impl Iterator<Item = LiveSpan>, epoch_ns: u64, to: &mut BufWriter<File>) -> io::Result<()> {
    let mut store = StoreBuilder::default();
    let name = store.string("causet-run");
    let scope = store.scope(NewScope { name, ..NewScope::default() });
    let mut resources: BTreeMap<_, ResourceId> = BTreeMap::new();
    for span in spans {
        let resource = *resources.entry(span.resource).or_insert_with_key(|(service, instance, incarnation)| {
            attributes::resource(service, instance, *incarnation, &mut store)
        });
        for event in &span.events {
            let (name, attributes) = (store.string(event.name), rows(&mut store, &event.attributes));
            store.event(NewEvent { time: epoch_ns + event.time_ns, name, attributes, dropped_attributes: 0 });
        }
        if let Some(sender) = span.link {
            store.link(NewLink { trace_id: sender.trace_id, span_id: sender.parent_id, ..NewLink::default() });
        }
        let new = NewSpan {
            trace_id: span.context.trace_id,
            id: span.context.parent_id,
            parent: span.parent,
            name: store.string(&span.name),
            kind: span.kind as i32,
            start: epoch_ns + span.start_ns,
            end: epoch_ns + span.end_ns,
            attributes: rows(&mut store, &span.attributes),
            status_code: if span.error.is_some() { 2 } else { 0 },
            status_message: store.string(span.error.as_deref().unwrap_or_default()),
            resource,
            scope,
            ..NewSpan::default()
        };
        store.span(new);
    }
    formats::by_id("otlp-json").expect("it is in the list of formats").write_spans(&store.finish(), to)
}

fn rows(store: &mut StoreBuilder, pairs: &[(&str, SpanValue)]) -> Rows {
    let intern = |(name, value): &(&str, SpanValue)| match value {
        SpanValue::Text(text) => (store.string(name), Any::Str(store.string(text))),
        SpanValue::Number(number) => (store.string(name), Any::Int(*number as i64)),
    };
    let pairs: Vec<Attribute> = pairs.iter().map(intern).collect();
    store.rows(&pairs)
}
