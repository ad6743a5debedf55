//! The message for an input of unknown format: what it resembles, and where it departs from that.

use crate::ReadOptions;
use crate::stream::encoding::{WRONG_ENCODING, is_utf_16_without_mark};
use crate::syntax::table::{TableForm, missing_header, uneven_first_row};
use crate::traces::closest::closest;
use memchr::memmem;
use regex::bytes::Regex;
use std::sync::LazyLock;

/// Output that people take for data, by a text in it, and what to do instead.
const MISTAKEN: [(&str, &str); 8] = [
    ("\"rootServiceName\":", TEMPO_SEARCH),
    ("\"spanSets\":", TEMPO_SEARCH),
    (
        "\"TraceSummaries\":",
        "these are summaries of X-Ray; `aws xray batch-get-traces` prints the traces with their ids",
    ),
    ("\"resultType\":", "this is the result of a Loki or Prometheus query; Causet joins only OTLP logs to spans"),
    (" [tracer: ", "Java's `console` exporter prints no times and no parents; set OTEL_TRACES_EXPORTER=logging-otlp"),
    ("\"resource spans\":", "the Collector's debug exporter prints spans only with `verbosity: detailed`"),
    ("ARROW1\0", "this is an Arrow file; export the table as Parquet, CSV or JSON lines"),
    ("\u{7a}\u{bc}\u{af}'\u{1c}", "this is a 7z archive; unpack it first"),
];

const TEMPO_SEARCH: &str = "these are summaries from Tempo's search, not traces; the input tempo+URL reads the traces";

/// What is known about a text of unknown format.
pub(super) fn diagnosis(head: &[u8], expects_traces: bool) -> Option<String> {
    let mistaken = MISTAKEN.iter().find(|(text, _)| memmem::find(head, text.as_bytes()).is_some());
    mistaken
        .map(|(_, advice)| (*advice).to_owned())
        .or_else(|| Some(missing_header(head)? + "; `causet init --from FILE` proposes names"))
        .or_else(|| closest(&field_names(head), expects_traces))
}

pub(super) fn message(head: &[u8], options: &ReadOptions) -> String {
    if is_utf_16_without_mark(head) {
        return WRONG_ENCODING.to_owned();
    }

    let forms = [TableForm::whole_rows(&options.spans.columns), TableForm::of_history(&options.mapping)];
    if let Some(error) = forms.into_iter().find_map(|form| uneven_first_row(head, form)) {
        return error;
    }

    let names = field_names(head);
    if let Some(slip) = options.spans.slip(&names).or_else(|| options.spans.unfinished(&names)) {
        return slip;
    }
    let start = String::from_utf8_lossy(&head[..head.len().min(24)]).into_owned();
    match diagnosis(head, options.expects_traces) {
        Some(diagnosis) => format!("unknown format; {diagnosis}"),
        None => {
            format!(
                "unknown format, the input begins with {start:?}; choose one with --input-format, such as {}; `causet list formats` has all",
                likeliest_formats(head, options.expects_traces).join(", ")
            )
        }
    }
}

/// The most common formats with the syntax of an input.
fn likeliest_formats(head: &[u8], expects_traces: bool) -> &'static [&'static str] {
    if !crate::stream::filter::is_text(head) {
        return &["otlp-proto", "parquet"];
    }

    let has_brackets = matches!(head.trim_ascii_start().first(), Some(b'{' | b'['));
    match (has_brackets, expects_traces) {
        (true, true) => &["otlp-json", "jaeger-json", "zipkin-json"],
        (true, false) => &["jsonl", "jepsen-edn", "otlp-json"],
        (false, true) => &["span-csv", "collector-debug", "shiviz"],
        (false, false) => &["history-csv", "jepsen-log", "span-csv"],
    }
}

/// The distinct names of JSON fields in a text, or else those of the columns in its first line.
fn field_names(head: &[u8]) -> Vec<String> {
    static NAME: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#""([^"\\\n]{1,40})"\s*:"#).expect("the pattern is valid"));
    let found = NAME.captures_iter(head).take(500).filter_map(|found| found.get(1));
    let mut names: Vec<String> = Vec::new();
    for name in found.map(|name| String::from_utf8_lossy(name.as_bytes()).into_owned()) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() && crate::stream::filter::is_text(head) {
        let line = String::from_utf8_lossy(head.split(|byte| b"\r\n".contains(byte)).next().unwrap_or_default());
        let columns: Vec<String> =
            line.split([',', ';', '\t']).map(|name| name.trim_matches([' ', '"']).to_owned()).collect();
        return if columns.len() > 2 || columns.len() == 2 && head.contains(&b'{') { columns } else { Vec::new() };
    }
    names
}
