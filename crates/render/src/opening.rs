//! The sentences with which a report on traces begins, in every format.
//!
//! An input brings its own question. Of one trace, the reader asks where its time went; of steady traffic, which requests cost
//! most; of an incident, what caused it.

use crate::numbers::clock;
use causet_report::outcome::{
    Analysis, Confidence, Finding, HarmEffect, IncidentHarm, LiveIncident, LiveSuspect, PathStep, Report, RequestCost,
    RootCause, ServerFault, Severity, SlowTrace, Tables, Waterfall, WaterfallRow,
};
use causet_report::units::{counted, show_count as count, show_duration as duration};

/// The most requests, or parts of a critical path, that are named.
const MAX_NAMED: usize = 3;
/// Only the first is named with a smaller share.
const MIN_SHARE: f64 = 0.1;

/// What the input can tell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    Trace,
    Steady,
    Incident,
}

pub(crate) fn kind(analysis: &Analysis) -> Kind {
    let has_cause = analysis.root_causes.first().is_some_and(|cause| cause.confidence > Confidence::Low);
    if analysis.trace.is_some() {
        Kind::Trace
    } else if has_cause || !analysis.server_faults().is_empty() || analysis.outages().next().is_some() {
        Kind::Incident
    } else if analysis.summary.is_some_and(|summary| summary.traces == 1) {
        Kind::Trace
    } else {
        Kind::Steady
    }
}

/// Other commands also summarize their traces, but answer another question.
pub(crate) fn is_analysis(report: &Report) -> bool {
    report.command == "analyze"
}

/// The opening of one trace or of steady traffic, unescaped and without final periods. The first sentence can serve as a title.
/// An incident has none, since each format prints the cause with its evidence.
pub(crate) fn sentences(report: &Report) -> Vec<String> {
    let analysis = &report.analysis;
    let Some(summary) = analysis.summary.filter(|_| is_analysis(report)) else { return Vec::new() };

    match kind(analysis) {
        Kind::Trace => {
            let time = time_of_trace(analysis).filter(|_| summary.timed);
            let error = waterfall(analysis).and_then(|trace| first_error(trace, summary.timed));
            time.into_iter().chain(error).collect()
        }
        Kind::Steady => {
            let costs = analysis.tables.iter().filter(|_| summary.timed).flat_map(costliest_requests);
            let late_work = late_work(analysis).filter(|_| summary.timed);
            common_error(analysis).into_iter().chain(costs).chain(late_work).collect()
        }
        Kind::Incident => Vec::new(),
    }
}

/// Whether something matters more than the cost of steady traffic: a comparison that the user asked for, or severe errors.
pub(crate) fn is_secondary(report: &Report) -> bool {
    let analysis = &report.analysis;
    let is_comparison = analysis.changes.is_some() || report.selection_values.is_some();
    let mut errors = analysis.findings.iter().filter(|finding| finding.rule == "error-status");
    let omits_errors = common_error(analysis).is_none() && errors.any(|finding| finding.severity >= Severity::High);
    kind(analysis) == Kind::Steady && (is_comparison || omits_errors)
}

fn label(service: &str, operation: &str) -> String {
    format!("{service} {operation}").trim().to_owned()
}

fn quoted_label(service: &str, operation: &str) -> String {
    format!("{service} `{operation}`").trim_start().to_owned()
}

fn percent(share: f64) -> String {
    if share < 0.005 { "under 1 %".to_owned() } else { format!("{:.0} %", share * 100.0) }
}

/// The first items of a list that is ordered by share.
fn greatest<T>(items: &[T], share: impl Fn(&T) -> f64) -> &[T] {
    let notable = items.iter().take_while(|item| share(item) >= MIN_SHARE).count();
    &items[..notable.clamp(1, MAX_NAMED).min(items.len())]
}

// ---- one trace -------------------------------------------------------------------------------------------------

/// The trace that was selected, or the only one of the input.
pub(crate) fn waterfall(analysis: &Analysis) -> Option<&Waterfall> {
    analysis.trace.as_ref().or_else(|| analysis.tables.as_ref()?.only_trace.as_ref())
}

fn time_of_trace(analysis: &Analysis) -> Option<String> {
    let SlowTrace { root, root_ns, duration_ns, critical_path, .. } = analysis.tables.as_ref()?.slowest.first()?;
    if critical_path.is_empty() {
        return None;
    }

    let other_duration = match duration(*duration_ns) {
        _ if duration_ns.abs_diff(*root_ns) <= duration_ns / 20 => String::new(),
        whole if duration_ns > root_ns => format!(", and its whole trace {whole}"),
        busy => format!(", or {busy} without its waits for work"),
    };
    let rows = waterfall(analysis).map_or(&[][..], |trace| &trace.rows);
    let is_unended = rows.iter().any(|row| row.span.span_id == root.span_id && row.end_ns.is_none());
    let verb = if is_unended { "has not ended after" } else { "took" };

    let mut steps: Vec<String> = greatest(critical_path, |step| step.share).iter().map(path_step).collect();
    let unexplained = 1.0 - critical_path.iter().map(|step| step.share).sum::<f64>();
    if unexplained >= MIN_SHARE {
        steps.push(format!("{} unexplained", percent(unexplained)));
    }

    let request = quoted_label(&root.service, &root.operation);
    Some(format!("{request} {verb} {}{other_duration}; critical path: {}", duration(*root_ns), steps.join(", ")))
}

/// The path of the response time, if later work makes the critical path of the trace another one.
pub(crate) fn response_path(trace: &Waterfall) -> Option<String> {
    let steps: Vec<String> = greatest(&trace.response_path, |step| step.share).iter().map(path_step).collect();
    (!steps.is_empty()).then(|| format!("Response time {}: {}", duration(trace.root_ns), steps.join(", ")))
}

fn path_step(PathStep { span, self_ns, share }: &PathStep) -> String {
    format!("{} {} ({})", percent(*share), label(&span.service, &span.operation), duration(*self_ns))
}

/// Of the failed spans without a failed child, the one that ended first.
fn first_error(trace: &Waterfall, is_timed: bool) -> Option<String> {
    let origins = trace.rows.iter().zip(trace.error_origins()).filter_map(|(row, is_origin)| is_origin.then_some(row));
    let first = origins.min_by_key(|row| aligned_end(row).unwrap_or(u64::MAX))?;

    // `--limit` may have removed an earlier one.
    let has_all = trace.rows.iter().filter(|row| row.error).count() as u64 == trace.errors;
    let which = match aligned_end(first).filter(|_| is_timed && has_all) {
        Some(end_ns) => format!("first error, after {}", duration(end_ns.saturating_sub(trace.start_ns))),
        None if trace.errors == 1 => "error".to_owned(),
        None => format!("one of {}", counted(trace.errors, "error")),
    };

    let span = quoted_label(&first.span.service, &first.span.operation);
    let colon = if first.message.is_empty() { "" } else { ": " };
    Some(format!("{which}: {span}{colon}{}", first.message))
}

fn aligned_end(row: &WaterfallRow) -> Option<u64> {
    Some(row.end_ns?.saturating_add_signed(row.offset_ns))
}

// ---- steady traffic --------------------------------------------------------------------------------------------

/// The error that all of a few traces have, in the words of its finding.
fn common_error(analysis: &Analysis) -> Option<String> {
    let span = analysis.tables.as_ref()?.common_error.as_ref()?;
    let mut errors = analysis.findings.iter().filter(|finding| finding.rule == "error-status");
    let finding = errors.find(|of| of.span.service == span.service && of.span.operation == span.operation)?;
    Some(format!(
        "every trace has the same error in {}: {}",
        quoted_label(&span.service, &span.operation),
        finding.title
    ))
}

/// The costs are those of responses, and omit a trace that spends most of its time after its root span.
fn late_work(analysis: &Analysis) -> Option<String> {
    let slowest = analysis.tables.as_ref()?.slowest.first()?;
    let time = time_of_trace(analysis).filter(|_| slowest.duration_ns / 2 > slowest.root_ns)?;
    Some(format!("in the slowest trace, {time}"))
}

fn costliest_requests(tables: &Tables) -> Vec<String> {
    greatest(&tables.requests, |request| request.time_share).iter().map(request_cost).collect()
}

fn request_cost(request: &RequestCost) -> String {
    let waits = greatest(&request.waits, |wait| wait.share).iter();
    let waits: Vec<String> =
        waits.map(|wait| format!("{} {}", percent(wait.share), label(&wait.service, &wait.operation))).collect();

    format!(
        "{} takes {} of all request time ({} of requests, mean {}); critical path: {}",
        quoted_label(&request.service, &request.operation),
        percent(request.time_share),
        percent(request.request_share),
        duration(request.mean_ns),
        waits.join(", "),
    )
}

// ---- an incident -----------------------------------------------------------------------------------------------

/// A sentence about a cause, divided after the part that is emphasized.
pub(crate) struct Claim {
    pub subject: String,
    pub rest: String,
}

impl Claim {
    pub(crate) fn of_fault(fault: &ServerFault) -> Self {
        let rest = format!(", since {} (confidence {})", clock(fault.start_ns), fault.confidence.id());
        Self { subject: fault.title.clone(), rest }
    }

    pub(crate) fn of_outage(outage: &Finding) -> Self {
        let (subject, details) = outage.title.split_once("; ").unwrap_or((&outage.title, ""));
        let rest = format!(", from {}: {details}", clock(outage.since_ns.unwrap_or_default()));
        Self { subject: subject.to_owned(), rest }
    }

    pub(crate) fn of_cause(report: &Report, cause: &RootCause) -> Self {
        let when = when(report, cause.onset_ns, cause.end_ns);
        let rest = format!(" (confidence {}): {}{when}", cause.confidence.id(), cause.reason);
        Self { subject: format!("{} {}", name(cause), verdict(report, cause)), rest }
    }
}

/// The period of a cause or an incident, with the punctuation that joins it to a sentence.
pub(crate) fn when(report: &Report, start_ns: Option<u64>, end_ns: Option<u64>) -> String {
    let timed = report.analysis.summary.is_some_and(|summary| summary.timed);
    match (start_ns.filter(|_| timed), end_ns) {
        (Some(start), Some(end)) => format!(" ({} to {})", clock(start), clock(end)),
        (Some(start), None) => format!(", since {}", clock(start)),
        (None, _) => String::new(),
    }
}

/// Such as "120 of 300 `GET /cart` requests were slow".
pub(crate) fn harm(IncidentHarm { service, operation, unit, effect, harmed, of }: &IncidentHarm) -> String {
    let number = of.map_or_else(|| count(*harmed), |all| format!("{} of {}", count(*harmed), count(all)));
    let plural = if of.unwrap_or(*harmed) == 1 { "" } else { "s" };
    let were = if *harmed == 1 { "was" } else { "were" };

    let which = match operation {
        Some(operation) => format!("`{operation}` {}{plural}", unit.id()),
        None => format!("{}{plural} to {service}", unit.id()),
    };
    let what = match effect {
        HarmEffect::Slow => format!("{were} slow"),
        HarmEffect::Failed => "failed".to_owned(),
        HarmEffect::Degraded => "had a part that failed or is missing".to_owned(),
        HarmEffect::SlowOrFailed => format!("failed or {were} slow"),
    };
    format!("{number} {which} {what}")
}

/// What a suspect is said to be; the subject is its name.
pub(crate) fn verdict(report: &Report, cause: &RootCause) -> String {
    let mut better = report.analysis.root_causes.iter().filter(|other| other.confidence > Confidence::Low);
    if cause.confidence == Confidence::Low
        && let Some(origin) = better.find(|other| other.waiting.contains(&cause.service))
    {
        return match origin.impact.as_ref().is_some_and(|impact| impact.failed) {
            true => format!("fails because {} does", origin.service),
            false => format!("is slow because {} is", origin.service),
        };
    }

    let verdict = match cause.confidence {
        _ if cause.fault.as_deref() == Some(RootCause::MORE_WORK) => "has more work, not slower work",
        _ if cause.evidence.iter().any(|number| number.name == RootCause::OUTLIERS) => "has some very slow calls",
        Confidence::High => "is the likely cause",
        Confidence::Medium => "is the possible cause",
        Confidence::Low => "changed, but is probably not the cause",
    };
    verdict.to_owned()
}

/// The suspect, as the subject of a sentence.
pub(crate) fn name(cause: &RootCause) -> String {
    match (&cause.connection, &cause.instance) {
        _ if let Some(host) = &cause.host => format!("host {host}"),
        (_, Some(zone)) if cause.is_zone => zone.clone(),
        (Some(other), None) => format!("the connection between {} and {other}", cause.service),
        (Some(other), Some(instance)) => format!("the connection between {instance} and {other}"),
        (None, Some(instance)) => format!("{} on {instance}", service(cause)),
        (None, None) => service(cause).to_owned(),
    }
}

/// The suspect of a live incident.
pub(crate) fn live_name(LiveSuspect { service, instance, .. }: &LiveSuspect) -> String {
    let service = if service.is_empty() { "the service" } else { service };
    instance.as_ref().map_or_else(|| service.to_owned(), |instance| format!("{service} on {instance}"))
}

/// Such as "since 14:03:12", or "14:03:12 to 14:09:40". `time` writes its start.
pub(crate) fn live_period(incident: &LiveIncident, time: fn(u64) -> String) -> String {
    let before = if incident.is_start_known { "" } else { "before " };
    let start = time(incident.start_ns);
    match incident.end_ns {
        Some(end_ns) => format!("from {before}{start} to {} UTC", clock(end_ns)),
        None => format!("since {before}{start} UTC"),
    }
}

/// Tables of spans may name no service.
pub(crate) fn service(cause: &RootCause) -> &str {
    if cause.service.is_empty() { "the service" } else { &cause.service }
}
