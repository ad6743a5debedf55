//! Input and output formats. Each format is one module here and one line in [`ALL`].
//!
//! Inputs are untrusted. A reader fills a [`Reading`] with the data it could read *and* with a list of skipped parts
//! and their positions; it fails only on I/O errors. Formats are recognized by content ([`recognise`]), never by file
//! name. A reader judges nothing.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

pub mod bodies;
mod column_names;
pub mod durable;
pub mod edited;
mod export;
mod histories;
pub mod input;
pub mod journal;
mod omitted_result;
mod options;
pub mod owner_only;
mod propose;
pub mod query;
pub mod sidenotes;
mod stream;
mod syntax;
#[cfg(test)]
mod testing;
mod text;
pub mod traces;

pub use histories::UNNAMED_PROCESS;
pub use histories::rule_roles::{AttributeRoles, RuleMapping, StatusWords};
pub use omitted_result::OmittedResult;
pub use options::history::{FirstVersion, HistoryMapping};
pub use options::spans::SpanMapping;
pub use options::{InputLimits, ReadOptions, UnknownFields};
pub use propose::{has_standard_traces, proposed_mapping};
pub use stream::source::Source;
pub use traces::otlp::export_request;
pub use traces::shiviz::log_regex;

use causet_checkers::history::{History, HistoryBuilder, Value};
use causet_report::outcome::{Ignored, Skipped};
use causet_report::registry::Entry;
use causet_traces::store::{Drawing, Flames, OrderedEvent, SpanStore, StoreBuilder};
use std::io;

/// Every format, in the order in which recognition tries them.
pub static ALL: &[Format] = &[
    traces::parquet::FORMAT,
    histories::jepsen_log::FORMAT,
    histories::porcupine_kv::FORMAT,
    histories::jepsen_edn::FORMAT,
    histories::plume::FORMAT,
    histories::awdit::FORMAT,
    export::perfetto::FORMAT,
    histories::etcd::FORMAT,
    histories::jepsen_json::FORMAT,
    histories::dbcop::FORMAT,
    histories::cobra::FORMAT,
    histories::jsonl::FORMAT,
    traces::otlp::json_file::FORMAT,
    traces::jaeger::FORMAT,
    traces::zipkin::FORMAT,
    traces::records::JSON,
    traces::records::NODE,
    traces::records::DOTNET,
    traces::records::COLLECTOR_DEBUG,
    histories::csv::FORMAT,
    traces::records::CSV,
    traces::shiviz::FORMAT,
    traces::otlp::proto_file::FORMAT,
    export::causal_jsonl::FORMAT,
    export::dot::FORMAT,
    export::folded::FORMAT,
    export::speedscope::FORMAT,
];

/// A file format for traces or histories.
pub struct Format {
    /// The format's registry entry: id, summary, documentation and example.
    pub entry: Entry,
    /// Whether the first bytes (up to [`HEAD`], decompressed) look like this format.
    recognises: Recognize,
    /// Reads all of a source; see [`Format::read`]. `None`: the format is only written.
    read: Option<Read>,
    layout: Layout,
    /// The fields that a JSON document of the format has, outermost first: for the message about one that lacks some.
    fields: &'static [&'static str],
    /// Whether the format contains operation histories instead of traces.
    has_histories: bool,
    /// Whether each file of a history contains one session.
    has_sessions_in_files: bool,
    /// Whether one file after another is one file.
    pub concatenates: bool,
    /// What the format can write.
    pub writes: Writes,
    /// The parts of a trace that are lost when it is written, as a list for people. Empty if the format is lossless.
    pub loses: &'static [&'static str],
}

/// How the data of a format lies in a file, which decides what `input/layout.rs` may remove around it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    Binary,
    /// Objects in brackets.
    Records,
    /// The same, printed to a console among other output.
    PrintedRecords,
    /// Lines of data.
    Lines,
    /// Lines that are printed to a console; the reader passes over other output.
    Printed,
    /// A log; the reader also passes over prefixes.
    Log,
}

/// What a format can write, and the function that does.
#[derive(Clone, Copy, Debug)]
pub enum Writes {
    /// Nothing: the format can only be read.
    Nothing,
    /// Traces.
    Spans(Write<SpanStore>),
    /// A history.
    History(fn(&History, &mut dyn io::Write) -> io::Result<()>),
    /// The causal order of spans.
    Order(fn(&mut dyn Iterator<Item = OrderedEvent<'_>>, &mut (dyn io::Write + Send)) -> io::Result<()>),
    /// Spans for a viewer, with only what it shows.
    Picture(Write<SpanStore>),
    /// The causal graph of spans.
    Graph(Write<Drawing>),
    /// The critical paths of traces.
    Flames(Write<Flames>),
}

type Recognize = fn(&[u8]) -> bool;
type Read = fn(&mut Source, &mut Reading) -> io::Result<()>;
type Write<T> = fn(&T, &mut (dyn io::Write + Send)) -> io::Result<()>;

impl Format {
    /// What most formats have in common: nothing.
    const NOTHING: Self = Self {
        entry: Entry { id: "", summary: "", documentation: "", example: "" },
        recognises: |_| false,
        read: None,
        layout: Layout::Binary,
        fields: &[],
        has_histories: false,
        has_sessions_in_files: false,
        concatenates: false,
        writes: Writes::Nothing,
        loses: &[],
    };

    /// A format for traces that can be read.
    const fn traces(id: &'static str, about: &'static str, recognises: Recognize, read: Read) -> Self {
        Self {
            entry: Entry::documented(id, about),
            recognises,
            read: Some(read),
            layout: Layout::Records,
            ..Self::NOTHING
        }
    }

    /// A format for histories that can be read.
    const fn history(id: &'static str, about: &'static str, recognises: Recognize, read: Read) -> Self {
        Self { has_histories: true, ..Self::traces(id, about, recognises, read) }
    }

    /// A format that is only written.
    const fn output(id: &'static str, about: &'static str, writes: Writes) -> Self {
        Self { entry: Entry::documented(id, about), writes, ..Self::NOTHING }
    }

    /// Whether the format can be read.
    pub fn is_read(&self) -> bool {
        self.read.is_some()
    }

    /// Whether traces can be read from the format.
    pub fn has_traces(&self) -> bool {
        self.is_read() && !self.has_histories
    }

    /// Whether the format can be written.
    pub fn is_written(&self) -> bool {
        !matches!(self.writes, Writes::Nothing)
    }

    /// Reads all of `source` into `into`.
    ///
    /// # Errors
    /// Only I/O errors; malformed content is reported in [`Reading::skipped`].
    pub fn read(&self, source: &mut Source, into: &mut Reading) -> io::Result<()> {
        if let Some(read) = self.read {
            let result = read(source, into);
            for trace in into.spans.heed_jaeger() {
                into.skipped.push(format!("trace {trace:032x}"), "Jaeger cut a trace at its `max_trace_size`");
            }
            return result;
        }
        if !source.peek(1)?.is_empty() {
            let reason = format!("{} is an output format of `causet convert`; it can't be read", self.entry.id);
            into.skipped.push("byte 0", reason);
        }
        Ok(())
    }

    /// Writes traces.
    ///
    /// # Errors
    /// If the format holds no traces, or writing to the output fails.
    pub fn write_spans(&self, spans: &SpanStore, to: &mut (dyn io::Write + Send)) -> io::Result<()> {
        match self.writes {
            Writes::Spans(write) | Writes::Picture(write) => write(spans, to),
            _ => Err(io::Error::new(io::ErrorKind::Unsupported, "this format does not write traces")),
        }
    }

    /// Writes a history.
    ///
    /// # Errors
    /// If the format holds no histories, or writing to the output fails.
    pub fn write_history(&self, history: &History, to: &mut dyn io::Write) -> io::Result<()> {
        match self.writes {
            Writes::History(write) => write(history, to),
            _ => Err(io::Error::new(io::ErrorKind::Unsupported, "this format does not write histories")),
        }
    }
}

/// Number of bytes that format recognition looks at.
pub const HEAD: usize = 64 * 1024;

/// The format with this id.
pub fn by_id(id: &str) -> Option<&'static Format> {
    ALL.iter().find(|format| format.entry.id == id)
}

/// The first format that recognizes the beginning of an input.
pub fn recognise(head: &[u8]) -> Option<&'static Format> {
    // The text in the spans of a segment may look like any other format.
    if traces::otlp::segment::begins(head) {
        return by_id("otlp-proto");
    }
    ALL.iter().find(|format| (format.recognises)(head))
}

/// The format of a history that has the fields which a mapping names.
fn mapped(head: &[u8], mapping: &HistoryMapping) -> Option<&'static Format> {
    if *mapping == HistoryMapping::default() {
        return None;
    }
    let is_json = histories::jsonl::has_records(head, &|record| mapping.describes(record));
    by_id(if is_json { "jsonl" } else { histories::csv::is_described(head, mapping).then_some("history-csv")? })
}

/// A value as JSON text.
pub fn json_text(value: &Value) -> String {
    let mut text = Vec::new();
    // Writing to memory does not fail.
    let _ = syntax::values::write_json(value, &mut text);
    String::from_utf8(text).unwrap_or_default()
}

/// Parses a value from JSON text embedded in another format; `None` if it is malformed.
pub fn json_value(text: &str) -> Option<Value> {
    let mut json = syntax::values::Json::new(text.as_bytes());
    let value = json.value().ok()?;
    json.end().ok().map(|()| value)
}

/// The result of reading an input: spans or a history, and the parts that were skipped or ignored.
#[derive(Default)]
pub struct Reading {
    /// The spans that were read.
    pub spans: StoreBuilder,
    /// The operations that were read.
    pub history: HistoryBuilder,
    /// The unreadable parts.
    pub skipped: Skipped,
    /// Readable data that is not analyzed, such as logs.
    pub ignored: Ignored,
    /// For formats with a file for each session: how many files were read into this history.
    pub sessions: histories::cobra::Sessions,
    /// How to interpret keys in Jepsen values; set before reading.
    pub key_mode: KeyMode,
    /// Regex for logs with vector clocks, if they don't use ShiViz's default layout; set before reading.
    pub log_regex: Option<regex::Regex>,
}

impl Reading {
    /// Appends the result of a later part of the same input, and leaves that empty.
    fn append(&mut self, part: &mut Reading) {
        self.spans.append(&part.spans);
        self.skipped.append(std::mem::take(&mut part.skipped));
        self.ignored.add(std::mem::take(&mut part.ignored));
        part.spans.clear();
    }
}

/// Whether a Jepsen value that is a pair is `[key value]`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum KeyMode {
    /// If every operation's value is a pair, and every `cas` value is a pair that contains a pair.
    #[default]
    Auto,
    /// Always.
    Tuple,
    /// Never.
    None,
}

/// A sample with every OTLP field.
#[cfg(test)]
const OTLP_SAMPLE: &str = include_str!("../testdata/sample.otlp.jsonl");
