//! A lane for each incident above the chart of the traces, and a caption that links to its evidence.

use super::cards::SUSPECTS;
use super::parts::prose;
use crate::markup::escape;
use crate::opening::{harm, name, when};
use causet_report::outcome::{Incident, Report};
use std::ops::Range;

const MAX_INCIDENTS: usize = 10;

fn shown(report: &Report) -> impl Iterator<Item = &Incident> {
    report.analysis.incidents.iter().take(MAX_INCIDENTS)
}

/// The rows for a chart whose axis covers this time.
pub(super) fn lanes(report: &Report, axis: &Range<u64>) -> String {
    let mut rows = String::new();
    for (incident, number) in shown(report).zip(1..) {
        let period = incident.start_ns.unwrap_or(axis.start)..incident.end_ns.unwrap_or(axis.end);
        rows += &lane(&format!("incident {number}"), &title(report, incident), &period, incident.is_over(), axis);
    }
    rows
}

pub(super) fn lane(label: &str, title: &str, period: &Range<u64>, is_over: bool, axis: &Range<u64>) -> String {
    let position =
        |ns: u64| (ns.clamp(axis.start, axis.end) - axis.start) as f64 / (axis.end - axis.start).max(1) as f64;
    let [from, to] = [period.start, period.end].map(position);
    let [label, title] = [label, title].map(escape);
    let class = if is_over { "masked" } else { "harmful" };

    // A drawing of its own cuts off a title that is longer than the incident.
    format!(
        "<span>{label}</span><svg class=\"server\"><svg x=\"{:.1}%\" width=\"{:.1}%\"><title>{title}</title>\
         <rect class=\"{class}\" width=\"100%\" height=\"100%\"/><text x=\"4\" y=\"68%\">{title}</text></svg></svg>\n",
        100.0 * from,
        (100.0 * (to - from)).max(0.2)
    )
}

pub(super) fn captions(out: &mut String, report: &Report) {
    for (incident, number) in shown(report).zip(1..) {
        let title = escape(&title(report, incident));
        let link = evidence(incident).map(|id| format!("<a href=\"#{}\">{title}</a>", escape(&id)));
        let state = if incident.is_over() { "is over" } else { "is going on" };
        let harm = incident.harm.as_ref().map_or_default(|of| format!("; {}", prose(&harm(of))));
        put!(
            out,
            "<p id=\"incident-{number}\">Incident {number} {state}{}: {}{harm}.</p>",
            when(report, incident.start_ns, incident.end_ns),
            link.as_ref().unwrap_or(&title)
        );
    }
}

fn title(report: &Report, incident: &Incident) -> String {
    match (report.analysis.cause_of(incident), &incident.harm) {
        (Some(cause), _) => name(cause),
        (None, Some(harm)) => format!("an outage of {}", harm.service),
        (None, None) => "an outage".to_owned(),
    }
}

/// The id of the card of its cause, or else of its first finding.
fn evidence(incident: &Incident) -> Option<String> {
    match &incident.cause {
        Some(cause) => (cause.rank <= SUSPECTS as u64).then(|| format!("cause-{}", cause.rank)),
        None => incident.symptoms.findings.first().map(|fingerprint| format!("f-{fingerprint}")),
    }
}
