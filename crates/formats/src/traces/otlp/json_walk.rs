//! Walks the envelope of OTLP/JSON, for every signal, in files and in requests.
//!
//! ```text
//! {"resourceSpans": [                        a document, which backends may wrap
//!   {"resource": {…}, "scopeSpans": [        a group, whose owner is a resource
//!     {"scope": {…}, "spans": [              a group, whose owner is a scope
//!       {…}, {…}]}]}]}                       items
//! ```
//!
//! The walker delimits owners and items, and a [`Visitor`] decodes them, so one that can't be decoded costs only itself.
//! Memory holds one item and its two owners. Specification: OTLP 1.x, "JSON Protobuf Encoding".

use super::json_decode::{OTLP_LISTS, Place, damage};
use crate::stream::at::BOM;
use crate::stream::lines::is_comment;
use crate::syntax::json_stream::{JsonStream, starts_document};
use crate::traces::response_errors::reported_errors;
use serde_json::Result;
use std::borrow::Cow;

/// The number of lists and objects that may surround a document. It bounds the recursion.
const MAX_WRAPPERS: usize = 4;

/// What a request contains. Each signal is a list of groups by resource, then by scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// Spans.
    Traces,
    /// Data points of metrics.
    Metrics,
    /// Log records.
    Logs,
}

impl Signal {
    /// The current names of the three nested lists, for messages.
    pub(super) fn lists(self) -> &'static [&'static str] {
        match self {
            Self::Traces => OTLP_LISTS,
            Self::Metrics => &["resourceMetrics", "scopeMetrics", "metrics"],
            Self::Logs => &["resourceLogs", "scopeLogs", "logRecords"],
        }
    }
}

/// What surrounds the resource groups of an input.
#[derive(Clone, Copy)]
pub(super) enum Envelope {
    /// A request to a receiver. It has one signal, and must be well-formed as a whole.
    Request(Signal),
    /// Documents with any signals.
    Plain,
    /// The responses of Tempo and of Jaeger's API v3.
    Wrapped,
    /// Nothing: Java's logging exporters write one resource group after another.
    Bare,
}

/// What the items of a group share. The number is the index of the group's list in a [`Place`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    Resource = 0,
    Scope = 1,
}

/// The meaning of a field name in the envelope.
#[derive(Clone, Copy)]
enum Field {
    Resources(Signal),
    Scopes(Signal),
    Items(Signal),
    Owner(Owner),
    SchemaUrl,
    Batches,
    /// The wrapper of Tempo's API v2.
    Trace,
    Wrapper,
    Status,
    PruneStatus,
    Errors,
    Unknown,
}

impl Field {
    #[inline]
    fn of(name: &[u8]) -> Self {
        match name {
            b"resourceSpans" | b"resource_spans" => Self::Resources(Signal::Traces),
            b"resourceMetrics" | b"resource_metrics" => Self::Resources(Signal::Metrics),
            b"resourceLogs" | b"resource_logs" => Self::Resources(Signal::Logs),
            b"scopeSpans" | b"scope_spans" | b"instrumentationLibrarySpans" | b"instrumentation_library_spans" => {
                Self::Scopes(Signal::Traces)
            }
            b"scopeMetrics" | b"scope_metrics" | b"instrumentationLibraryMetrics" => Self::Scopes(Signal::Metrics),
            b"scopeLogs" | b"scope_logs" | b"instrumentationLibraryLogs" => Self::Scopes(Signal::Logs),
            b"spans" => Self::Items(Signal::Traces),
            b"metrics" => Self::Items(Signal::Metrics),
            b"logRecords" | b"log_records" => Self::Items(Signal::Logs),
            b"resource" => Self::Owner(Owner::Resource),
            b"scope" | b"instrumentationLibrary" | b"instrumentation_library" => Self::Owner(Owner::Scope),
            b"schemaUrl" | b"schema_url" => Self::SchemaUrl,
            b"batches" => Self::Batches,
            b"trace" => Self::Trace,
            b"traces" | b"result" | b"data" => Self::Wrapper,
            b"status" => Self::Status,
            b"pruneStatus" | b"prune_status" => Self::PruneStatus,
            b"error" | b"errors" => Self::Errors,
            _ => Self::Unknown,
        }
    }
}

impl Envelope {
    /// The envelope of a file with these first bytes.
    pub(super) fn of_file(head: &[u8]) -> Self {
        let start = head.iter().position(|byte| !b"{[ \t\r\n".contains(byte)).unwrap_or(head.len());
        let Some(text) = head[start..].strip_prefix(b"\"") else { return Self::Plain };
        let fields = || text.split(|byte| *byte == b'"').map(Field::of);
        let has_scopes = |signal| fields().any(|field| matches!(field, Field::Scopes(found) if found == signal));

        match fields().next() {
            // Tempo's `metrics` are statistics of the query, and may precede the trace.
            Some(
                Field::Batches | Field::Trace | Field::Wrapper | Field::Items(Signal::Metrics) | Field::PruneStatus,
            ) if has_scopes(Signal::Traces) => Self::Wrapped,
            Some(Field::Owner(Owner::Resource) | Field::Scopes(_) | Field::SchemaUrl)
                if (has_scopes(Signal::Traces) || has_scopes(Signal::Logs))
                    && !fields().any(|field| matches!(field, Field::Resources(Signal::Traces | Signal::Logs))) =>
            {
                Self::Bare
            }
            _ => Self::Plain,
        }
    }

    fn is_file(self) -> bool {
        !matches!(self, Self::Request(_))
    }

    fn has(self, signal: Signal) -> bool {
        !matches!(self, Self::Request(only) if only != signal)
    }
}

/// A `ResourceSpans`, a `ScopeSpans`, or the like for another signal.
pub(super) struct Group<'t> {
    pub(super) signal: Signal,
    pub(super) owner: Owner,
    /// The resource or the scope, as JSON.
    pub(super) text: Cow<'t, [u8]>,
    /// The schema URL, as JSON.
    pub(super) schema_url: Cow<'t, [u8]>,
    /// The number of items that the visitor had stored before the group.
    pub(super) first: usize,
    /// Whether it is in a response of Tempo, which cuts long values.
    pub(super) is_from_tempo: bool,
}

/// A span, a metric or a log record.
pub(super) struct Item<'a> {
    pub(super) signal: Signal,
    pub(super) text: &'a [u8],
    pub(super) place: &'a Place,
    pub(super) line: u64,
}

/// Decodes the parts that the walker finds.
pub(super) trait Visitor {
    /// Receives an item that was delimited.
    fn item(&mut self, item: &Item<'_>);

    /// Receives a group after its items, since fields come in any order. A truncated group ends too.
    fn end(&mut self, group: &Group<'_>, place: &Place);

    /// The number of items that are stored so far.
    fn stored(&self) -> usize {
        0
    }

    /// Saves the pass that delimits an item: decodes it from a text that goes on after it, and returns its length.
    /// After `None`, nothing has changed.
    fn leading_item(&mut self, _item: &Item<'_>) -> Option<usize> {
        None
    }

    /// Saves the pass that delimits the owner of some spans: its length, if the text begins with a known one.
    fn leading_owner(&mut self, _owner: Owner, _text: &[u8]) -> Option<usize> {
        None
    }

    /// Receives the value of an unknown field in a request.
    fn unknown(&mut self, _text: &[u8]) {}

    /// Learns that items may be missing.
    fn skipped(&mut self, _position: String, _reason: String) {}
}

/// Walks all documents of a file, or of some of its lines. After a syntax error, resumes at the next line that begins one.
pub(super) fn documents(json: &mut JsonStream<'_>, envelope: Envelope, visitor: &mut impl Visitor) {
    let mut is_damaged = false;
    while let Some(byte) = json.peek() {
        let result = if starts_document(byte) {
            Walker::new(json, envelope, visitor).document(0)
        } else {
            filler(json, is_damaged)
        };

        let Err(error) = result else { continue };
        let has_ended = json.rest().is_empty();
        // The caller reports a source that failed.
        if !has_ended || json.failure.is_none() {
            let read = json.offset() + u64::from(!has_ended);
            visitor.skipped(format!("line {}, byte {read}", json.line()), damage(&error));
        }
        is_damaged = true;
        json.skip_to_document();
    }
}

/// Consumes something that may stand between documents.
fn filler(json: &mut JsonStream<'_>, is_damaged: bool) -> Result<()> {
    match json.rest() {
        // A file that was truncated while a process was writing to it begins with zero bytes.
        [0 | b'\x0c', ..] => json.advance(1),
        // The remains of a damaged list of documents.
        [b',' | b']' | b'}', ..] if is_damaged => json.advance(1),
        // Files that were concatenated have a byte order mark each.
        rest if rest.starts_with(BOM) => json.advance(BOM.len()),
        rest if is_comment(&rest[..rest.len().min(3)]) => json.skip_line(),
        _ => return Err(json.expected("an object with `resourceSpans`")),
    }
    Ok(())
}

/// The offset at which a request has a syntax error, or something else than a list of objects.
pub(super) struct MalformedAt(pub(super) u64);

/// Walks the body of a request.
pub(super) fn request(body: &[u8], signal: Signal, visitor: &mut impl Visitor) -> std::result::Result<(), MalformedAt> {
    let mut json = JsonStream::of_text(body, 0, 1);
    let result = Walker::new(&mut json, Envelope::Request(signal), visitor).document(0);
    if result.is_ok() && json.peek().is_none() { Ok(()) } else { Err(MalformedAt(json.offset())) }
}

struct Walker<'w, 't, V> {
    json: &'w mut JsonStream<'t>,
    envelope: Envelope,
    visitor: &'w mut V,
    place: Place,
    is_from_tempo: bool,
}

impl<'w, 't, V: Visitor> Walker<'w, 't, V> {
    fn new(json: &'w mut JsonStream<'t>, envelope: Envelope, visitor: &'w mut V) -> Self {
        let place = Place { offset: json.offset(), line: json.line(), indices: [0; 3], lists: &[], row: None };
        Self { json, envelope, visitor, place, is_from_tempo: false }
    }

    /// A document, a wrapper or a list of them, inside of `depth` others.
    fn document(&mut self, depth: usize) -> Result<()> {
        match self.json.peek() {
            Some(b'{') if matches!(self.envelope, Envelope::Bare) => self.group(Signal::Traces, Owner::Resource),
            Some(b'{') if depth <= MAX_WRAPPERS => self.document_fields(depth),
            Some(b'[') if depth <= MAX_WRAPPERS && self.envelope.is_file() => {
                self.list(0, |walker| walker.document(depth + 1))
            }
            _ => self.wrong_type("an object with `resourceSpans`"),
        }
    }

    fn document_fields(&mut self, depth: usize) -> Result<()> {
        let is_wrapped = matches!(self.envelope, Envelope::Wrapped);
        let mut has_list = false;
        let mut first_name = None;
        let mut has_unknown = false;

        let mut has_more = self.begin(*b"{}", "an object")?;
        while has_more {
            let field = if self.took_name(b"\"resourceSpans\":") {
                Field::Resources(Signal::Traces)
            } else {
                self.json.name(|name| {
                    first_name.get_or_insert_with(|| String::from_utf8_lossy(name).into_owned());
                    Field::of(name)
                })?
            };
            match field {
                Field::Resources(signal) if self.envelope.has(signal) => {
                    has_list = true;
                    self.groups(signal, Owner::Resource)?;
                }
                Field::Batches if is_wrapped => {
                    has_list = true;
                    self.is_from_tempo = true;
                    self.groups(Signal::Traces, Owner::Resource)?;
                }
                Field::Trace | Field::Wrapper if is_wrapped => {
                    has_list = true;
                    self.is_from_tempo |= matches!(field, Field::Trace);
                    self.document(depth + 1)?;
                }
                Field::Status if is_wrapped => {
                    if self.value()?.eq_ignore_ascii_case(b"\"partial\"") {
                        self.report(&[], "Tempo returned only a part of the trace".to_owned());
                    }
                }
                Field::PruneStatus if is_wrapped => {
                    if !matches!(&*self.value()?, b"\"NOT_PRUNED\"" | b"0" | b"null") {
                        self.report(&[], "Tempo returned a trace whose spans were pruned".to_owned());
                    }
                }
                Field::Errors if is_wrapped => {
                    let errors = serde_json::from_slice(&self.value()?)?;
                    for reason in reported_errors(&errors) {
                        self.report(&[], reason);
                    }
                }
                _ => {
                    has_unknown = true;
                    self.unknown()?;
                }
            }
            has_more = self.json.has_more(b'}')?;
        }

        if has_unknown && !has_list {
            let name = first_name.unwrap_or_default();
            self.report(&[], format!("not an OTLP document: expected `resourceSpans`, found {name:?}"));
        }
        Ok(())
    }

    fn groups(&mut self, signal: Signal, owner: Owner) -> Result<()> {
        self.list(owner as usize, |walker| walker.group(signal, owner))
    }

    fn group(&mut self, signal: Signal, owner: Owner) -> Result<()> {
        let first = self.visitor.stored();
        let mut group = Group {
            signal,
            owner,
            text: Cow::Borrowed(b"{}"),
            schema_url: Cow::Borrowed(b"\"\""),
            first,
            is_from_tempo: self.is_from_tempo,
        };
        let result = self.group_fields(&mut group);

        self.place.lists = &signal.lists()[..owner as usize + 1];
        self.visitor.end(&group, &self.place);
        result
    }

    fn group_fields(&mut self, group: &mut Group<'t>) -> Result<()> {
        let mut has_list = false;
        let mut has_unknown = false;

        let mut has_more = self.begin(*b"{}", "an object")?;
        while has_more {
            match (self.group_field(group.owner)?, group.owner) {
                (Field::Owner(owner), _) if owner == group.owner => group.text = self.owner(group.signal, owner)?,
                (Field::SchemaUrl, _) => group.schema_url = self.value()?,
                // Bare groups pass for traces, but Java's logging exporters write all signals to one log.
                (Field::Scopes(signal), Owner::Resource)
                    if signal == group.signal || (group.signal == Signal::Traces && self.envelope.is_file()) =>
                {
                    has_list = true;
                    self.groups(signal, Owner::Scope)?;
                }
                (Field::Items(signal), Owner::Scope) if signal == group.signal => {
                    has_list = true;
                    self.place.lists = signal.lists();
                    self.list(2, |walker| walker.item(signal))?;
                }
                _ => {
                    has_unknown = true;
                    self.unknown()?;
                }
            }
            has_more = self.json.has_more(b'}')?;
        }

        // Spans under an unknown name would vanish.
        if has_unknown && !has_list && group.signal == Signal::Traces {
            let (outer, inner) = OTLP_LISTS.split_at(group.owner as usize + 1);
            self.report(outer, format!("expected `{}`, found only fields with other names", inner[0]));
        }
        Ok(())
    }

    /// Consumes a field name in a group. An exporter without batches repeats the usual names for each span, so they are
    /// compared before anything is parsed.
    #[inline(always)]
    fn group_field(&mut self, owner: Owner) -> Result<Field> {
        self.json.peek();
        Ok(match owner {
            Owner::Resource if self.took_name(b"\"resource\":") => Field::Owner(owner),
            Owner::Resource if self.took_name(b"\"scopeSpans\":") => Field::Scopes(Signal::Traces),
            Owner::Scope if self.took_name(b"\"scope\":") => Field::Owner(owner),
            Owner::Scope if self.took_name(b"\"spans\":") => Field::Items(Signal::Traces),
            _ if self.took_name(b"\"schemaUrl\":") => Field::SchemaUrl,
            _ => self.json.name(Field::of)?,
        })
    }

    #[inline(always)]
    fn took_name(&mut self, name: &[u8]) -> bool {
        let is_next = self.json.rest().starts_with(name);
        if is_next {
            self.json.advance(name.len());
        }
        is_next
    }

    fn owner(&mut self, signal: Signal, owner: Owner) -> Result<Cow<'t, [u8]>> {
        self.json.peek();
        if signal == Signal::Traces
            && let Some(length) = self.visitor.leading_owner(owner, self.json.rest())
        {
            return Ok(self.json.keep(length));
        }
        self.value()
    }

    fn item(&mut self, signal: Signal) -> Result<()> {
        self.json.peek();
        // A document in memory is nearly always a single line, so counting would only cost time.
        let line = if self.json.is_in_memory() { self.place.line } else { self.json.line() };
        let place = &self.place;

        let length = match self.visitor.leading_item(&Item { signal, text: self.json.rest(), place, line }) {
            Some(length) => length,
            None => {
                let length = self.json.delimit(self.envelope.is_file())?;
                self.visitor.item(&Item { signal, text: &self.json.rest()[..length], place, line });
                length
            }
        };
        self.json.advance(length);
        Ok(())
    }

    /// Calls `element` for each element of a list, and counts them in this index of the place.
    #[inline(always)]
    fn list(&mut self, index: usize, mut element: impl FnMut(&mut Self) -> Result<()>) -> Result<()> {
        self.place.indices[index] = 0;
        let mut has_more = self.begin(*b"[]", "a list")?;
        while has_more {
            element(self)?;
            self.place.indices[index] += 1;
            has_more = self.json.has_more(b']')?;
        }
        Ok(())
    }

    /// Enters an object or a list, and returns whether it has content. In ProtoJSON, `null` is an empty one.
    #[inline(always)]
    fn begin(&mut self, [open, close]: [u8; 2], expected: &str) -> Result<bool> {
        if self.json.took(open) {
            return Ok(!self.json.took(close));
        }
        match self.json.peek() {
            Some(b'n') => self.json.skip_value()?,
            _ => self.wrong_type(expected)?,
        }
        Ok(false)
    }

    fn value(&mut self) -> Result<Cow<'t, [u8]>> {
        let length = self.json.delimit(self.envelope.is_file())?;
        Ok(self.json.keep(length))
    }

    #[cold]
    fn unknown(&mut self) -> Result<()> {
        if self.envelope.is_file() {
            return self.json.skip_value();
        }
        self.value().map(|text| self.visitor.unknown(&text))
    }

    /// Skips a value of the wrong type in a file. A request is rejected, since the receiver could not count what it lost.
    #[cold]
    fn wrong_type(&mut self, expected: &str) -> Result<()> {
        let error = self.json.expected(expected);
        if !self.envelope.is_file() {
            return Err(error);
        }

        self.json.skip_value()?;
        self.visitor.skipped(format!("line {}, byte {}", self.json.line(), self.json.offset()), damage(&error));
        Ok(())
    }

    /// Reports a loss at the current elements of these lists.
    #[cold]
    fn report(&mut self, lists: &'static [&'static str], reason: String) {
        self.visitor.skipped(Place { lists, ..self.place }.to_string(), reason);
    }
}
