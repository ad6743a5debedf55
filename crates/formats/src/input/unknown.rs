//! The message for an input of unknown format: what it resembles, and where it departs from that.

use crate::syntax::names::same_name;
use crate::traces::records::mapping::SpanMapping;
use crate::{ALL, Format};
use memchr::memmem;
use regex::bytes::Regex;
use std::sync::LazyLock;

/// Output that people take for data, by a text in it, and what to do instead.
const MISTAKEN: [(&str, &str); 7] = [
    ("\"rootServiceName\":", TEMPO_SEARCH),
    ("\"spanSets\":", TEMPO_SEARCH),
    (
        "\"TraceSummaries\":",
        "these are summaries of X-Ray; `aws xray batch-get-traces` prints the traces with their ids",
    ),
    (" [tracer: ", "Java's `console` exporter prints no times and no parents; set OTEL_TRACES_EXPORTER=logging-otlp"),
    ("\"resource spans\":", "the Collector's debug exporter prints spans only with `verbosity: detailed`"),
    ("ARROW1\0", "this is an Arrow file; export the table as Parquet, CSV or JSON lines"),
    ("\u{7a}\u{bc}\u{af}'\u{1c}", "this is a 7z archive; unpack it first"),
];

const TEMPO_SEARCH: &str = "these are summaries from Tempo's search, not traces; the input tempo+URL reads the traces";

/// What is known about a text of unknown format.
pub(super) fn diagnosis(head: &[u8]) -> Option<String> {
    let mistaken = MISTAKEN.iter().find(|(text, _)| memmem::find(head, text.as_bytes()).is_some());
    mistaken.map(|(_, advice)| (*advice).to_owned()).or_else(|| closest(&field_names(head)))
}

pub(super) fn message(head: &[u8], mapping: &SpanMapping) -> String {
    if let Some(slip) = mapping.slip(&field_names(head)) {
        return slip;
    }
    let start = String::from_utf8_lossy(&head[..head.len().min(24)]).into_owned();
    let known: Vec<&str> = ALL.iter().filter(|format| format.is_read()).map(|format| format.entry.id).collect();
    match diagnosis(head) {
        Some(diagnosis) => format!("unknown format; {diagnosis}"),
        None => {
            format!(
                "unknown format, the input begins with {start:?}; choose one with --input-format: {}",
                known.join(", ")
            )
        }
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
    if names.is_empty() && super::layout::is_text(head) {
        let line = String::from_utf8_lossy(head.split(|byte| b"\r\n".contains(byte)).next().unwrap_or_default());
        let columns: Vec<String> =
            line.split([',', ';', '\t']).map(|name| name.trim_matches([' ', '"']).to_owned()).collect();
        return if columns.len() > 2 { columns } else { Vec::new() };
    }
    names
}

/// The format with most of these names, and the first of its own that is missing.
pub(crate) fn closest(names: &[String]) -> Option<String> {
    let listed = || names.iter().take(8).map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    if let Some(missing) = crate::traces::records::roles::lacks(names) {
        let advice = "for spans with other names, run `causet init --from FILE`";
        return Some(format!("the closest is span-json: expected the field `{missing}`, found {}; {advice}", listed()));
    }
    let is_near = |name: &str, expected: &str| strsim::osa_distance(name, expected) <= expected.len() / 5;
    let near = |expected: &str| names.iter().find(|name| same_name(name, expected) || is_near(name, expected));
    let score = |format: &&Format| {
        let exact = format.fields.iter().filter(|field| names.iter().any(|name| name == *field)).count();
        exact + 2 * format.fields.iter().filter(|field| near(field).is_some()).count()
    };
    // Of equals, the last wins; a history with its own names is the most likely input.
    let candidates = ALL.iter().rev().filter(|format| !format.fields.is_empty());
    let format = candidates.max_by_key(score).filter(|_| !names.is_empty())?;
    let missing = format.fields.iter().find(|field| !names.iter().any(|name| name == *field));
    let found = missing.and_then(|missing| near(missing)).map_or_else(listed, |name| format!("`{name}`"));
    let departure = match missing {
        Some(missing) => format!("expected the field `{missing}`, found {found}"),
        None => format!("expected `{}` at the top level, found {found}", format.fields[0]),
    };
    let advice = match format.entry.id {
        "span-json" => "; for spans with other names, run `causet init --from FILE`",
        _ if format.has_histories => "; for a history with other names, run `causet init --from FILE`",
        _ => "",
    };
    Some(format!("the closest is {}: {departure}{advice}", format.entry.id))
}
