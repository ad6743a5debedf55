//! Describes what filters and limits omitted.

use super::numbers::moment;
use causet_report::outcome::{FilterFlag, Filtered};
use causet_report::units::{counted, show_count as count};

/// The filters and what they omitted, including table rows; `None` if nothing was omitted.
pub(super) fn sentence(filtered: &Filtered) -> Option<String> {
    let rows = |(table, rows): (&String, &u64)| format!("{} of {}", count(*rows), table.replace('_', " "));
    let rows: Vec<String> = filtered.rows.iter().map(rows).collect();
    let rows = (!rows.is_empty()).then(|| format!("rows omitted by --limit: {}", rows.join(", ")));
    let parts: Vec<String> = choice(filtered).into_iter().chain(rows).collect();
    (!parts.is_empty()).then(|| parts.join("; "))
}

/// The same without table rows, for reports that show them below each table.
pub(super) fn choice(filtered: &Filtered) -> Option<String> {
    let Filtered { asked, read, matching, context_spans, reference, findings, .. } = filtered;
    if asked.is_empty() {
        return None;
    }
    let asked: Vec<String> =
        asked.iter().map(|FilterFlag { flag, value }| format!("{flag} {}", shown(flag, value))).collect();
    let mut parts = vec![format!(
        "{}: {} of {} in {} of {}",
        asked.join(", "),
        count(matching.spans),
        counted(read.spans, "span"),
        count(matching.traces),
        counted(read.traces, "trace"),
    )];
    if *context_spans > 0 {
        parts.push(format!("{} of these traces not shown", counted(*context_spans, "other span")));
    }
    if reference.traces > 0 {
        parts.push(format!("compared with {}", counted(reference.traces, "trace")));
    }
    if *findings > 0 {
        parts.push(format!("{} about other operations not shown", counted(*findings, "finding")));
    }
    Some(parts.join("; "))
}

fn shown(flag: &str, value: &str) -> String {
    let time = |text: &str| text.parse().map_or_else(|_| text.to_owned(), moment);
    match flag {
        "since" | "until" => time(value),
        "reference-window" => value.split("..").map(time).collect::<Vec<_>>().join(" to "),
        _ => value.chars().map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect(),
    }
}
