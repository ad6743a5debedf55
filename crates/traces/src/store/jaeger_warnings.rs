//! What Jaeger has changed in a trace. It says so in warnings, which are an attribute of a span in every format.
//!
//! A span that does not end after its start gets a duration of 1 ns, and a trace above `max_trace_size` loses its later spans.

use super::attributes::Any;
use super::builder::StoreBuilder;
use super::spans::StoredSpan;
use super::strings::Sym;

/// The attribute in Jaeger's OTLP, and the one that the reader of its own format makes.
const KEYS: [&str; 2] = ["@jaeger@warnings", "jaeger.warnings"];
const CUT_TRACE: &str = " spans, showing first ";
const MADE_UP_END: &str = "sanitizing end timestamp. Original end timestamp: ";

impl StoreBuilder {
    /// Reads the warnings of the spans that were added since the last call, and returns the traces that Jaeger has cut.
    pub fn heed_jaeger(&mut self) -> Vec<u128> {
        self.read_warnings();
        std::mem::take(&mut self.warnings.cut_traces)
    }

    /// Takes back the ends that Jaeger made up, and notes the traces that it cut. O(1) without warnings.
    pub(super) fn read_warnings(&mut self) {
        let unread = self.warnings.spans..self.len();
        self.warnings.spans = unread.end;

        for key in KEYS {
            let Some(key) = self.strings.known(&self.store.strings, key) else { continue };
            for at in unread.clone() {
                let span = self.store.span(at);
                let warnings = warnings(span, key);
                if warnings.iter().any(|warning| warning.contains(CUT_TRACE)) {
                    self.warnings.cut_traces.push(span.trace_id());
                }
                if let Some((_, times)) = warnings.iter().find_map(|warning| warning.split_once(MADE_UP_END)) {
                    self.store.spans.end[at] = if had_no_duration(times) { span.start() } else { 0 };
                }
            }
        }
    }
}

/// Some databases return the list as one text.
fn warnings(span: StoredSpan<'_>, key: Sym) -> Vec<&str> {
    let store = span.store();
    let text = |value: Any| if let Any::Str(text) = value { Some(store.text(text)) } else { None };
    match span.attribute(key) {
        Some(Any::List(items)) => store.attributes().pairs(items).filter_map(|(_, item)| text(item)).collect(),
        value => value.and_then(text).into_iter().collect(),
    }
}

/// Whether the recorded end was the start, as is common with a clock of milliseconds. That end is known.
fn had_no_duration(times: &str) -> bool {
    let Some((recorded, made_up)) = times.split_once(", adjusted to: ") else { return false };
    match (GoTime::parse(recorded), GoTime::parse(made_up)) {
        (Some(recorded), Some(made_up)) => recorded.second == made_up.second && recorded.nanos + 1 == made_up.nanos,
        _ => false,
    }
}

/// A time as Go prints it: `2025-10-09 08:53:20.01 +0000 UTC`.
struct GoTime<'a> {
    second: &'a str,
    nanos: u64,
}

impl<'a> GoTime<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let (time, _) = text.split_once(" +0000")?;
        let (second, fraction) = time.split_once('.').unwrap_or((time, ""));
        let nanos: u32 = format!("{fraction:0<9}").parse().ok()?;
        Some(Self { second, nanos: nanos.into() })
    }
}
