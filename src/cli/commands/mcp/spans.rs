//! Traces and spans as text for an agent: with the ids that its next call needs, and without bars.

use causet_render::{moment, tame};
use causet_report::outcome::{Exhibits, Finding, Pairs, Report, ShownSpan};
use causet_report::units::show_duration;

/// So many steps of the critical path and failed spans precede the tree, which may not fit into one answer.
const HIGHLIGHTS: usize = 5;
const MAX_EXAMPLES: usize = 3;
const MAX_INDENTATION: usize = 20;

/// Recorded text can't begin a line of its own.
pub(super) fn joined(lines: Vec<String>) -> String {
    let mut text = String::new();
    for mut line in lines {
        tame(&mut line);
        put!(text, "{line}");
    }
    text
}

fn time(nanos: Option<u64>) -> String {
    nanos.map_or_else(|| "unknown".to_owned(), show_duration)
}

fn summary(span: &ShownSpan) -> String {
    let error = span.error.as_ref().map(|message| format!("; failed: {message}")).unwrap_or_default();
    format!(
        "{} {} {}: at {}, took {}{error}",
        span.id,
        span.service,
        span.title.as_ref().unwrap_or(&span.name),
        time(span.start),
        time(span.duration)
    )
}

/// The selected trace of a report.
pub(super) fn trace(report: &Report) -> String {
    let (Some(waterfall), Some(trace)) = (&report.analysis.trace, report.exhibits.traces.first()) else {
        return String::new();
    };

    let mut lines = vec![format!(
        "trace {}: {} UTC, {}, {} spans, {} failed",
        trace.id,
        moment(waterfall.start_ns),
        show_duration(trace.duration),
        trace.total,
        trace.errors
    )];
    if trace.total > trace.spans.len() as u64 {
        lines.push(format!("only {} of the spans are listed", trace.spans.len()));
    }
    lines.extend(report.errors.iter().map(|error| format!("warning: {error}")));
    lines.extend(report.inputs.iter().filter_map(|input| Some(format!("warning: {}: {}", input.path, input.lost()?))));

    lines.push("largest parts of the critical path:".to_owned());
    for step in waterfall.critical_path.iter().take(HIGHLIGHTS) {
        let span = &step.span;
        lines.push(format!(
            "  {:.0} % in {} {}, first in {}",
            step.share * 100.0,
            span.service,
            span.operation,
            span.span_id
        ));
    }

    let failed = trace.spans.iter().filter(|span| span.error.is_some());
    if let Some(depth) = failed.clone().map(|span| span.depth).max() {
        lines.push("deepest failures:".to_owned());
        lines.extend(
            failed.filter(|span| span.depth == depth).take(HIGHLIGHTS).map(|span| format!("  {}", summary(span))),
        );
    }

    lines.push("spans, children below their parent:".to_owned());
    for span in &trace.spans {
        lines.push(format!("{}{}", " ".repeat(MAX_INDENTATION.min(span.depth as usize)), summary(span)));
    }
    joined(lines)
}

/// A span of the first trace; `None` if it has none with this id.
pub(super) fn span(exhibits: &Exhibits, id: &str) -> Option<String> {
    let span = exhibits.traces.first()?.spans.iter().find(|span| span.id.eq_ignore_ascii_case(id))?;

    let mut lines = vec![summary(span), format!("kind {}, self time {}", span.kind, show_duration(span.own))];
    lines.extend(span.notes.iter().cloned());
    section(&mut lines, "attributes", &span.attributes);
    for (nanos, name, attributes) in &span.events {
        section(&mut lines, &format!("event `{name}` at {}", show_duration(*nanos)), attributes);
    }
    lines.extend(span.links.iter().map(|(trace, span)| format!("link to span {span} of trace {trace}")));
    section(&mut lines, "resource", &exhibits.resources[span.resource]);
    Some(joined(lines))
}

fn section(lines: &mut Vec<String>, title: &str, attributes: &Pairs) {
    lines.push(format!("{title}:"));
    for (key, value) in attributes {
        // An answer is continued by lines, so a stack in one line would lose its end.
        if key.contains("stack") && value.contains('\n') {
            lines.push(format!("  {key}:"));
            lines.extend(value.lines().map(|line| format!("    | {}", line.replace('\t', "  "))));
        } else {
            lines.push(format!("  {key} = {value}"));
        }
    }
}

/// A span for the first cause, and one for each of the first kinds of findings.
pub(super) fn examples(report: &Report) -> String {
    let cause = report.analysis.root_causes.first().and_then(|cause| Some(("the cause", cause.exemplars.first()?)));
    let mut rules = std::collections::BTreeSet::from([Finding::CAUSE]);
    let findings = report
        .analysis
        .findings
        .iter()
        .filter(|finding| rules.insert(&finding.rule))
        .map(|finding| (&*finding.rule, &finding.span));

    let lines = cause.into_iter().chain(findings).take(MAX_EXAMPLES).map(|(subject, span)| {
        format!("example of {subject} in {}: trace {}, span {}", span.service, span.trace_id, span.span_id)
    });
    joined(lines.collect())
}
