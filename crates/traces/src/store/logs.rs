//! Log records that name a span: they wait in bounded memory until all spans are read, and then become events of theirs.
//!
//! As in OpenTracing's span logs, the message is the name of the event. So whatever shows or quotes events also does so
//! with logs, and every format that holds events holds them. A log never changes whether its span failed.

use super::attributes::{Any, Rows};
use super::spans::{Event, SpanId, SpanKind, SpanStore, StoredSpan};
use super::strings::Sym;
use causet_checkers::order::Sort;
use causet_report::statistics::mixed;
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The attribute of an event that was a log record: one of [`SEVERITIES`].
const SEVERITY: &str = "log.severity";
/// The attribute that is true if the record had an exception.
const EXCEPTION: &str = "log.exception";
/// OpenTelemetry's severities; each has four numbers, from 1.
const SEVERITIES: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const INFO: u8 = 2;
const ERROR: u8 = 4;
/// Joining the records of a span takes quadratic time. Its last exceptions stay, and the others count as dropped events.
const MAX_EXCEPTIONS_PER_SPAN: usize = 1000;
/// Fewer bytes are not worth sorting.
const MIN_UNSORTED_BYTES: usize = 8 << 20;

/// The exception of a log record. Its parts become attributes of the event, under the keys that they had in the record.
#[derive(Clone, Debug, Default)]
pub struct LoggedException {
    pub type_name: Option<Box<str>>,
    pub message: Option<Box<str>>,
    pub stack: Option<Box<str>>,
    /// Whether it had a stack that was above the limit on memory.
    pub has_lost_stack: bool,
}

impl LoggedException {
    /// The key and the value of each part that it has.
    fn attributes(&self) -> impl Iterator<Item = [&str; 2]> {
        let parts = [
            ("exception.type", &self.type_name),
            ("exception.message", &self.message),
            ("exception.stacktrace", &self.stack),
        ];
        parts.into_iter().filter_map(|(key, value)| Some([key, value.as_deref()?]))
    }

    fn size(&self) -> usize {
        size_of::<Self>() + self.attributes().map(|[_, value]| value.len().next_multiple_of(16)).sum::<usize>()
    }
}

/// What analyses use of a log record.
#[derive(Clone, Debug)]
pub struct SpanLog {
    pub trace_id: u128,
    pub span_id: SpanId,
    /// In nanoseconds since the Unix epoch.
    pub time: u64,
    message: Box<str>,
    /// Position in [`SEVERITIES`].
    severity: u8,
    exception: Option<Box<LoggedException>>,
    /// The number of inputs that had begun when it was read.
    inputs: u32,
    /// Other records of the span that were omitted.
    omitted: u32,
}

impl SpanLog {
    /// Bytes of a message that are kept.
    const MAX_MESSAGE_BYTES: usize = 500;

    /// A record with OTLP's `severity_number` and `severity_text`. The first line of its message is kept.
    pub fn new(
        ids: (u128, SpanId),
        time: u64,
        severity: (i32, &str),
        message: &str,
        exception: Option<LoggedException>,
    ) -> Self {
        let line = message.trim().lines().next().unwrap_or_default();
        let message = match line.floor_char_boundary(Self::MAX_MESSAGE_BYTES) {
            end if end < line.len() => format!("{}…", &line[..end]).into(),
            // An event with this name would make its span fail.
            _ if line == "exception" => "exception (logged)".into(),
            _ => line.into(),
        };
        let severity = match severity {
            (number @ 1..=24, _) => (number as u8 - 1) / 4,
            (_, text) => severity_named(text).unwrap_or(if exception.is_some() { ERROR } else { INFO }),
        };
        let exception = exception.map(Box::new);
        Self { trace_id: ids.0, span_id: ids.1, time, message, severity, exception, inputs: 0, omitted: 0 }
    }

    /// The approximate size in memory, in bytes.
    pub fn size(&self) -> usize {
        let exception = self.exception.as_deref().map_or(0, LoggedException::size);
        size_of::<Self>() + self.message.len().next_multiple_of(16) + exception
    }

    fn exception_attributes(&self) -> impl Iterator<Item = [&str; 2]> {
        self.exception.iter().flat_map(|exception| exception.attributes())
    }

    fn ids(&self) -> (u128, SpanId) {
        (self.trace_id, self.span_id)
    }

    /// An exception outranks every severity, whatever its own: conditions read the last one of a span, and instrumentation logs
    /// those of clients as warnings.
    fn importance(&self) -> Reverse<u8> {
        Reverse(if self.exception.is_some() { SEVERITIES.len() as u8 } else { self.severity })
    }

    /// Whether it is kept, if so many records of its span are more important.
    fn fits_after(&self, others: usize) -> bool {
        others < if self.exception.is_some() { MAX_EXCEPTIONS_PER_SPAN } else { SpanLogs::MAX_PER_SPAN }
    }

    /// By span, and the most important first; of errors, that is the last one. Copies of a record have the same key.
    fn key(&self) -> ((u128, SpanId), Reverse<u8>, u64, &str) {
        let turn = if self.importance().0 >= ERROR { u64::MAX - self.time } else { self.time };
        (self.ids(), self.importance(), turn, &self.message)
    }
}

/// The place of a trace among those with equally important records. The last ones lose them first.
fn turn_of(trace_id: u128) -> u64 {
    mixed(trace_id as u64)
}

/// The severity of a level as logging libraries name it.
fn severity_named(text: &str) -> Option<u8> {
    let names: [&[&str]; 6] = [
        &["TRACE", "FINER", "FINEST"],
        &["DEBUG", "FINE"],
        &["INFO", "NOTICE"],
        &["WARN"],
        &["ERR", "SEVERE"],
        &["FATAL", "CRIT", "PANIC", "ALERT", "EMERG"],
    ];
    let text = text.to_ascii_uppercase();
    names.iter().position(|names| names.iter().any(|name| text.starts_with(name))).map(|at| at as u8)
}

/// Numbers of log records that can't be joined, by reason.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OmittedLogs {
    /// Without a trace id, a span id or a message.
    pub unrelated: u64,
    pub malformed: u64,
    pub duplicates: u64,
    pub above_limits: u64,
}

/// Log records that wait for their spans. At most twice [`SpanLogs::MAX_BYTES`] are in memory.
#[derive(Debug, Default)]
pub struct SpanLogs {
    records: Vec<SpanLog>,
    bytes: usize,
    /// The number and the bytes of the first records, which are sorted and within the limits.
    settled: (usize, usize),
    /// The number of records that were ever added.
    added: u64,
    pub omitted: OmittedLogs,
    /// The first [turn](turn_of) of a trace in which a span has lost all its exceptions to the limit on memory. Any trace with a
    /// later one may have lost some too.
    first_loss: Option<u64>,
    /// The first malformed record: the number of inputs that had begun, and its position with the reason.
    pub first_malformed: Option<(usize, String)>,
}

/// The state of [`SpanLogs`], to remove what was added since.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogsMark {
    added: u64,
    omitted: OmittedLogs,
}

impl SpanLogs {
    /// Records that are kept for one span, unless they have exceptions.
    pub const MAX_PER_SPAN: usize = 10;
    /// Bytes that are kept of all records.
    pub const MAX_BYTES: usize = 32 << 20;

    /// Adds a record that was read after this number of inputs had begun. Amortized O(log n).
    pub fn add(&mut self, record: SpanLog, inputs: usize) {
        self.bytes += record.size();
        self.added += 1;
        self.records.push(SpanLog { inputs: record.inputs + inputs as u32, ..record });
        if self.bytes > self.settled.1 + self.settled.1.max(MIN_UNSORTED_BYTES) {
            self.settle();
        }
    }

    /// The number of records that were read, whatever became of them.
    pub fn total(&self) -> u64 {
        let OmittedLogs { unrelated, malformed, duplicates, above_limits } = self.omitted;
        self.records.len() as u64 + unrelated + malformed + duplicates + above_limits
    }

    /// The records within the limits, by span.
    pub fn kept(&mut self) -> &[SpanLog] {
        if self.records.len() > self.settled.0 {
            self.settle();
        }
        &self.records
    }

    /// Forgets the records of some traces.
    pub fn retain_traces(&mut self, is_kept: impl Fn(u128) -> bool) {
        self.kept();
        self.records.retain(|record| is_kept(record.trace_id));
        self.count_as_settled();
    }

    /// Adds the records of a later part of the same input, in their order, so that it does not matter how it was divided.
    pub fn append(&mut self, other: &Self, inputs: usize) {
        other.records.iter().for_each(|record| self.add(record.clone(), inputs));
        self.omitted.unrelated += other.omitted.unrelated;
        self.omitted.malformed += other.omitted.malformed;
        self.omitted.duplicates += other.omitted.duplicates;
        self.omitted.above_limits += other.omitted.above_limits;
        self.first_loss = self.first_loss.into_iter().chain(other.first_loss).min();
        if let (None, Some((theirs, reason))) = (&self.first_malformed, &other.first_malformed) {
            self.first_malformed = Some((inputs + theirs, reason.clone()));
        }
    }

    #[inline]
    pub(super) fn mark(&self) -> LogsMark {
        LogsMark { added: self.added, omitted: self.omitted }
    }

    /// Records that were sorted since the mark stay; if they are read again, they are duplicates.
    pub(super) fn reset(&mut self, mark: &LogsMark) {
        let new = self.added.saturating_sub(mark.added) as usize;
        let first = self.records.len().saturating_sub(new).max(self.settled.0);
        self.bytes -= self.records.drain(first..).map(|record| record.size()).sum::<usize>();
        self.added = mark.added;
        (self.omitted.unrelated, self.omitted.malformed) = (mark.omitted.unrelated, mark.omitted.malformed);
        self.first_malformed.take_if(|_| mark.omitted.malformed == 0);
    }

    /// Applies the limits. Above that of all records, stacks go first, then the less severe records, and those of a trace
    /// go together.
    fn settle(&mut self) {
        self.records.order_by(|a, b| a.key().cmp(&b.key()));
        let before = self.records.len();
        self.records.dedup_by(|copy, first| {
            let is_copy = copy.key() == first.key();
            first.omitted += if is_copy { copy.omitted } else { 0 };
            is_copy
        });
        self.omitted.duplicates += (before - self.records.len()) as u64;
        let spans = self.records.chunk_by(|a, b| a.ids() == b.ids());
        let mut keep: Vec<bool> =
            spans.flat_map(|span| span.iter().enumerate()).map(|(at, record)| record.fits_after(at)).collect();
        let mut ranked: Vec<usize> = (0..keep.len()).filter(|at| keep[*at]).collect();
        if ranked.iter().map(|at| self.records[*at].size()).sum::<usize>() > Self::MAX_BYTES {
            for exception in self.records.iter_mut().filter_map(|record| record.exception.as_mut()) {
                exception.has_lost_stack |= exception.stack.take().is_some();
            }
            ranked.order_by_number(|at| (self.records[*at].importance(), turn_of(self.records[*at].trace_id)));
            let mut bytes = 0;
            for at in ranked {
                bytes += self.records[at].size();
                keep[at] = bytes <= Self::MAX_BYTES;
            }
        }
        // The first record of a span is its most important one, so it is the last to go.
        let mut first = 0;
        for (at, is_kept) in keep.iter().enumerate() {
            if self.records[at].ids() != self.records[first].ids() {
                first = at;
            } else if !is_kept {
                let omitted = self.records[at].omitted.saturating_add(1);
                self.records[first].omitted = self.records[first].omitted.saturating_add(omitted);
            }
            self.omitted.above_limits += u64::from(!is_kept);
            if !keep[first] && self.records[at].exception.is_some() {
                self.first_loss = self.first_loss.into_iter().chain([turn_of(self.records[at].trace_id)]).min();
            }
        }
        let mut keep = keep.into_iter();
        self.records.retain(|_| keep.next() == Some(true));
        self.count_as_settled();
    }

    fn count_as_settled(&mut self) {
        self.bytes = self.records.iter().map(SpanLog::size).sum();
        self.settled = (self.records.len(), self.bytes);
    }
}

impl SpanStore {
    /// Adds the records to the events of their spans; those above the limits count as dropped events. Returns the number
    /// of joined records by the position of their input. O(spans + events + strings) if there is any record.
    pub fn join_logs(&mut self, logs: &mut SpanLogs) -> BTreeMap<usize, u64> {
        logs.kept();
        let by_span = self.spans_of(&logs.records);
        let mut joined = BTreeMap::new();
        if by_span.is_empty() && logs.first_loss.is_none() {
            return joined;
        }
        let records = || by_span.values().copied().flatten();
        let of_records = records().flat_map(|record| record.exception_attributes().flatten().chain([&*record.message]));
        let texts: Vec<&str> = [SEVERITY, EXCEPTION].into_iter().chain(SEVERITIES).chain(of_records).collect();
        let symbols: HashMap<&str, Sym> = texts.iter().copied().zip(self.strings.intern_all(&texts)).collect();

        let mut attributes = BTreeMap::<(u8, Vec<[&str; 2]>), Rows>::new();
        let mut dropped: BTreeMap<u32, [u32; 3]> = self.spans.dropped.iter().copied().collect();
        let (mut events, mut ends) = (Vec::with_capacity(self.events.len() + records().count()), Vec::new());
        for at in 0..self.len() {
            let (first, mut logged) = (events.len(), Vec::new());
            events.extend(self.span(at).events());
            for record in by_span.get(&at).copied().unwrap_or_default() {
                *joined.entry(record.inputs.saturating_sub(1) as usize).or_default() += 1;
                let (time, name) = (within(self.span(at), record.time), symbols[&*record.message]);
                // `causet convert` has joined it before.
                if events[first..].iter().any(|event| (event.time, event.name) == (time, name)) {
                    continue;
                }
                let of_exception = Vec::from_iter(record.exception_attributes());
                let rows = *attributes.entry((record.severity, of_exception)).or_insert_with(|| {
                    let text = |[key, value]: [&str; 2]| (symbols[key], Any::Str(symbols[value]));
                    let mut pairs = vec![text([SEVERITY, SEVERITIES[record.severity as usize]])];
                    pairs.extend(record.exception.is_some().then(|| (symbols[EXCEPTION], Any::Bool(true))));
                    pairs.extend(record.exception_attributes().map(text));
                    self.attributes.push_rows(pairs.into_iter().map(|(key, value)| (key, value.into())))
                });
                let dropped_attributes = record.exception.as_ref().map_or(0, |it| u32::from(it.has_lost_stack));
                logged.push((record.time, Event { time, name, attributes: rows, dropped_attributes }));
                if record.omitted > 0 {
                    let counts = dropped.entry(at as u32).or_default();
                    counts[1] = counts[1].saturating_add(record.omitted);
                }
            }
            if logs.first_loss.is_some_and(|first| turn_of(self.span(at).trace_id()) >= first) {
                let counts = dropped.entry(at as u32).or_default();
                counts[1] = counts[1].max(1);
            }

            // The span's own events keep their order, also if their times contradict it. So do records after its end.
            logged.order_by_key(|(time, _)| *time);
            for (_, event) in logged {
                let later = events[first..].iter().position(|other| other.time > event.time);
                events.insert(later.map_or(events.len(), |later| first + later), event);
            }
            ends.push(events.len() as u32);
        }
        self.classes.take();
        (self.events, self.spans.events_end, self.spans.dropped) = (events, ends, dropped.into_iter().collect());
        joined
    }

    /// The records of each span, by its position. Of a client and a server that share an id, the server does the logging.
    fn spans_of<'a>(&self, records: &'a [SpanLog]) -> BTreeMap<usize, &'a [SpanLog]> {
        let spans = records.chunk_by(|a, b| a.ids() == b.ids());
        let mut found: HashMap<_, _> = spans.clone().map(|span| (span[0].ids(), None)).collect();
        for span in self.iter().take_while(|_| !records.is_empty()) {
            if let Some(known) = found.get_mut(&(span.trace_id(), span.id()))
                && (known.is_none() || span.kind() == SpanKind::Server)
            {
                *known = Some(span.index());
            }
        }
        spans.filter_map(|span| Some((found[&span[0].ids()]?, span))).collect()
    }
}

/// Loggers often have a coarser clock than tracers, which must not look like an event outside of its span.
fn within(span: StoredSpan<'_>, time: u64) -> u64 {
    if span.is_timed() { time.clamp(span.start(), span.end()) } else { time.max(span.start()) }
}

/// Tells the events of a store that were log records.
pub struct LogKeys {
    severity: Option<Sym>,
    exception: Option<Sym>,
}

impl LogKeys {
    /// Finds the attributes in a store.
    pub fn new(store: &SpanStore) -> Self {
        Self { severity: store.key(SEVERITY), exception: store.key(EXCEPTION) }
    }

    /// The severity of an event, if it was a log record.
    pub fn severity<'a>(&self, store: &'a SpanStore, event: Event) -> Option<&'a str> {
        let Any::Str(name) = store.attributes().find(event.attributes, self.severity?)? else { return None };
        Some(store.text(name))
    }

    /// Whether an event was a log record with an exception.
    pub(crate) fn has_exception(&self, store: &SpanStore, event: Event) -> bool {
        self.exception.and_then(|key| store.attributes().find(event.attributes, key)).is_some()
    }

    /// The message of the last exception that a span logged, or else of its last error.
    pub(crate) fn error<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        let store = span.store();
        let rank = |event: Event| {
            let is_error = SEVERITIES[ERROR as usize..].contains(&self.severity(store, event)?);
            let has_exception = self.has_exception(store, event);
            (is_error || has_exception).then_some(((has_exception, is_error), event.name))
        };
        span.events().filter_map(rank).max_by_key(|(rank, _)| *rank).map(|(_, name)| store.text(name))
    }
}
