//! The suspected root causes, with which a text report begins.

use super::distinctions::distinction;
use crate::Look;
use crate::changes::what;
use crate::columns::{truncated, wrapped};
use crate::grouping::stated_faults;
use crate::numbers::{clock, moment};
use crate::opening::{Claim, harm, name, service, when};
use crate::style::{BAD, DIM, GOOD, ODD};
use anstyle::Style;
use causet_report::outcome::{
    Analysis, Changes, Comparison, Confidence, Finding, Impact, Report, RootCause, ServerFault, Severity, TimeWindow,
    TraceGroup,
};
use causet_report::units::{counted, show_count as count};

/// Minimum score of unlikely suspects that are shown, relative to the first. A possible one may be brief and still severe.
const RIVAL: f64 = 0.25;
/// With a greater share of spans of new operations, it means little that none of the others changed.
const NEW: f64 = 0.5;
/// Among fewer traces, a small change can't be told from chance.
const FEW_TRACES: u64 = 60;
const HINT: &str = "use --reference to compare with normal operation";

/// An entry for each incident, the current one first, or a line that nothing changed; empty if nothing was compared.
pub(crate) fn text(out: &mut String, report: &Report, look: &Look) {
    let analysis = &report.analysis;
    let is_told = |first: &RootCause| first.confidence == Confidence::Low || is_outage(analysis, first);
    if analysis.outages().next().is_some() && analysis.root_causes.first().is_none_or(is_told) {
        outages(out, analysis.outages(), look);
        faulty_servers(out, report, look);
        return below_faults(out, report, look);
    }

    let is_of_first_incident = |outage: &&Finding| {
        let mut incidents = analysis.incidents.iter();
        incidents.position(|incident| incident.symptoms.findings.contains(&outage.fingerprint)).unwrap_or(0) == 0
    };
    let (leading_outages, other_outages): (Vec<_>, Vec<_>) = analysis.outages().partition(is_of_first_incident);
    outages(out, leading_outages, look);

    // The report opens with the cause, which is not always the fault of a server.
    let is_other_cause = |first: &RootCause| first.confidence > Confidence::Low && analysis.fault_of(first).is_none();
    let has_other_cause = analysis.compared.is_some() && analysis.root_causes.first().is_some_and(is_other_cause);
    if !has_other_cause {
        faulty_servers(out, report, look);
    }
    if !analysis.server_faults().is_empty()
        && analysis.root_causes.first().is_none_or(|first| analysis.fault_of(first).is_some())
    {
        outages(out, other_outages, look);
        return below_faults(out, report, look);
    }

    let Some(compared) = &report.analysis.compared else { return no_cause(out, report, look) };
    let causes = &report.analysis.root_causes;
    let changes = report.diff.as_ref().or(report.analysis.changes.as_ref());
    let mut changed = changes.into_iter().flat_map(|changes| &changes.calls);
    match causes.first() {
        Some(first) => suspect(out, report, first, look),
        None if let Some(line) = passing(report) => headline(out, (ODD, "no incident"), &line, look),
        None if compared.new > NEW => {
            let known = ((1.0 - compared.new) * 100.0).floor();
            put!(
                out,
                "{ODD}only {known} % of these spans can be compared{ODD:#}: the operations of the others are new"
            );
        }
        None if compared.suspect.traces.min(compared.reference.traces) < Changes::MIN_TRACES => {
            put!(out, "{ODD}too few traces to compare{ODD:#}");
        }
        None if let Some(call) = changed.find(|call| call.severity.is_some()) => {
            let first = format!("{} `{}` ({})", call.service, call.title(), what(call));
            put!(out, "{ODD}no likely cause{ODD:#}, but calls changed, first of all {first}");
        }
        None if analysis.has_compared_nothing() => {
            put!(out, "{ODD}nothing could be compared{ODD:#}: no operation has enough completed calls on both sides");
        }
        None if analysis.has_inconclusive_comparison() => {
            put!(out, "{ODD}no likely cause{ODD:#}, but operations with similar names may have become worse");
        }
        None if report.analysis.findings.iter().any(|finding| finding.severity >= Severity::High) => {
            put!(out, "{ODD}no significant change{ODD:#} in latency, errors or calls, but there are severe findings");
        }
        None => put!(out, "{GOOD}✓{GOOD:#} no significant worsening of latency, errors or calls"),
    }
    let is_shown = |other: &&RootCause| other.confidence > Confidence::Low || other.score >= RIVAL * causes[0].score;
    for other in causes.iter().skip(1).filter(is_shown).filter(|other| !is_outage(analysis, other)) {
        further_suspect(out, report, other, look);
    }
    outages(out, other_outages, look);
    if has_other_cause {
        faulty_servers(out, report, look);
    }
    let (now, normal) = (compared.suspect, compared.reference);
    if normal.traces == 0 {
        let requests = counted(now.traces, "request");
        let have_failed = causes.first().is_some_and(|cause| cause.impact.is_some());
        let which = if have_failed { "that failed" } else { "with errors" };
        return put!(out, "{DIM}no reference given: looked at {requests} {which}{DIM:#}\n");
    }
    if compared.searched && now == normal {
        return put!(
            out,
            "{DIM}no reference given: compared the instances of each service in {}{DIM:#}\n",
            counted(now.traces, "trace")
        );
    }
    let searched = if compared.searched { "no reference given: " } else { "" };
    let (traces, others) = (counted(now.traces, "trace"), count(normal.traces));
    let which = if is_among_others(report) { "other" } else { "normal" };
    let sentence =
        format!("{searched}compared {traces} ({}) with {others} {which} ones ({})", period(now), period(normal));
    for line in wrapped(&sentence, width(look)) {
        put!(out, "{DIM}{line}{DIM:#}");
    }
    put!(out);
}

fn outages<'a>(out: &mut String, findings: impl IntoIterator<Item = &'a Finding>, look: &Look) {
    for Claim { subject, rest } in findings.into_iter().map(Claim::of_outage) {
        headline(out, (BAD, &subject), &rest, look);
    }
}

/// A suspect after the first, with its incidents if it is likely.
fn further_suspect(out: &mut String, report: &Report, cause: &RootCause, look: &Look) {
    let standing = match cause.confidence {
        _ if cause.score >= report.analysis.root_causes[0].score => "as likely",
        Confidence::Low => "unlikely",
        Confidence::Medium | Confidence::High => "possible",
    };
    let over = if cause.end_ns.is_some() && cause.confidence > Confidence::Low { ", but over" } else { "" };
    let line = format!("{}. {} ({standing}){over}: {}", cause.rank, name(cause), cause.reason);
    put!(out, "{}", truncated(&line, width(look)));

    for incident in report.analysis.incidents_of(cause).filter(|_| look.verbosity >= 0) {
        if let Some(harm) = incident.harm.as_ref().map(harm) {
            let line = format!("{harm}{}", when(report, incident.start_ns, incident.end_ns));
            put!(out, "  {}", truncated(&line, width(look).saturating_sub(2)));
        }
    }
}

/// Whether the causes compare a selection with the other traces, rather than one period with another.
pub(crate) fn is_among_others(report: &Report) -> bool {
    let is_searched = report.analysis.compared.as_ref().is_none_or(|compared| compared.searched);
    report.selection_values.is_some() && !is_searched && report.diff.is_none() && report.analysis.changes.is_none()
}

/// Each fault of a server with its findings and evidence, and what followed from the worst.
fn faulty_servers(out: &mut String, report: &Report, look: &Look) {
    let analysis = &report.analysis;
    let stated = stated_faults(analysis, look);
    for (at, fault) in stated.iter().enumerate() {
        let Claim { subject, rest } = Claim::of_fault(fault);
        headline(out, (if fault.harmed > 0 { BAD } else { ODD }, &subject), &rest, look);

        let evidence = evidence_of(analysis, fault);
        let room = width(look).saturating_sub(2);
        if at > 0 && look.verbosity <= 0 {
            put!(out, "  {}", truncated(&evidence, room));
            continue;
        }

        let details = [&evidence, &fault.consequence].into_iter().filter(|line| !line.is_empty());
        for line in details.flat_map(|line| wrapped(line, room)) {
            put!(out, "  {line}");
        }
        let example = &fault.example;
        if look.verbosity > 0 && !example.span_id.is_empty() {
            put!(out, "  {DIM}for example span {} of trace {}{DIM:#}", example.span_id, example.trace_id);
        }
    }
    super::more(out, (analysis.server_faults().len() - stated.len()) as u64);
}

/// What was observed of a fault, after the id, severity and rule of each of its findings.
fn evidence_of(analysis: &Analysis, fault: &ServerFault) -> String {
    let findings = analysis.findings.iter().enumerate().filter(|(_, finding)| fault.is_stated_by(finding));
    let labels: Vec<String> =
        findings.map(|(at, finding)| format!("F-{} {} {}", at + 1, finding.severity, finding.rule)).collect();
    match labels.is_empty() {
        true => fault.observation.clone(),
        false => format!("{}: {}: {}", labels.join(", "), fault.service, fault.observation),
    }
}

fn is_outage(analysis: &Analysis, cause: &RootCause) -> bool {
    analysis.outages().any(|outage| cause.reports_outage(outage))
}

/// The suspects of the ranker, after outages and the faults of servers.
fn below_faults(out: &mut String, report: &Report, look: &Look) {
    let analysis = &report.analysis;
    let is_of_ranker = |cause: &&RootCause| analysis.fault_of(cause).is_none() && !is_outage(analysis, cause);
    for cause in analysis.root_causes.iter().filter(is_of_ranker) {
        let kind = match cause.confidence {
            Confidence::Low if look.verbosity < 0 => continue,
            Confidence::Low => "probably a symptom",
            Confidence::Medium | Confidence::High => "another possible cause",
        };
        put!(out, "{}", truncated(&format!("{kind}: {}: {}", name(cause), cause.reason), width(look)));
    }
    if let Some(command) = closer(report).filter(|_| look.verbosity >= 0) {
        put!(out, "{DIM}look closer:{DIM:#} {command}");
    }
    put!(out);
}

/// A line that says from when on missing spans were not judged.
pub(super) fn ragged_end(out: &mut String, report: &Report, look: &Look) {
    let Some(watermark) = report.analysis.watermark_ns.filter(|_| look.verbosity >= 0) else { return };
    let line =
        format!("spans that are missing after {} were not judged: they may not be exported yet", clock(watermark));
    for line in wrapped(&line, width(look)) {
        put!(out, "{DIM}{line}{DIM:#}");
    }
}

/// A line that says why no cause was searched for.
pub(super) fn not_searched(out: &mut String, report: &Report, look: &Look) {
    let (analysis, least) = (&report.analysis, Comparison::MIN_SEARCHED_TRACES);
    if analysis.compared.is_some() || analysis.trace.is_some() || report.command != "analyze" {
        return;
    }

    let traces = analysis.summary.map_or(0, |summary| summary.traces);
    let mut flags = report.filtered.iter().flat_map(|filtered| &filtered.asked).map(|filter| &*filter.flag);
    let line = match flags.find(|flag| ["service", "operation"].contains(flag)) {
        Some(flag) if traces >= least && analysis.changes.is_none() => {
            format!("no search for a cause with --{flag}; omit it, or {HINT}")
        }
        None if (2..least).contains(&traces) => {
            format!("too few traces to search for a cause: {traces} of at least {least}; {HINT}")
        }
        _ => return,
    };
    for line in wrapped(&line, width(look)) {
        put!(out, "{DIM}{line}{DIM:#}");
    }
}

/// What was compared without a reference, if that named no cause.
fn no_cause(out: &mut String, report: &Report, look: &Look) {
    let analysis = &report.analysis;
    let is_searched = analysis.steady && analysis.trace.is_none();
    let Some(traces) = analysis.summary.map(|summary| summary.traces).filter(|_| is_searched) else { return };
    match passing(report) {
        Some(line) => headline(out, (ODD, "no incident"), &line, look),
        None if let Some(Finding { span, title, .. }) = worst_error(report) => {
            headline(
                out,
                (ODD, "no cause found"),
                &format!("; the worst error is in {} `{}`: {title}", span.service, span.operation),
                look,
            );
        }
        None if analysis.findings.iter().any(|finding| finding.rule == Finding::PASSING) => {
            put!(out, "{ODD}no cause found{ODD:#}: a slowdown has ended, but the findings below show other problems");
        }
        None if analysis.findings.iter().all(|finding| finding.severity == Severity::Low) => {
            put!(out, "no period stands out; {DIM}{HINT}{DIM:#}");
        }
        None => put!(out, "no cause found, and no period stands out; {DIM}{HINT}{DIM:#}"),
    }
    shared(report, None).into_iter().for_each(|line| put!(out, "  {line}"));
    let few = if traces < FEW_TRACES { "; so few show only large changes" } else { "" };
    let compared =
        format!("compared periods, instances, and failed and slow requests in {}{few}", counted(traces, "trace"));
    for line in wrapped(&compared, width(look)) {
        put!(out, "{DIM}{line}{DIM:#}");
    }
}

fn worst_error(report: &Report) -> Option<&Finding> {
    let errors = report
        .analysis
        .findings
        .iter()
        .filter(|finding| finding.rule == "error-status" && finding.severity > Severity::Low);
    let is_stream = |finding: &Finding| finding.evidence.iter().any(|number| number.name == Finding::EXPIRED_STREAMS);
    errors.min_by_key(|finding| (is_stream(finding), std::cmp::Reverse((finding.severity, finding.count))))
}

/// The rest of a line about a warm-up or a brief slowdown, unless something worse was found.
fn passing(report: &Report) -> Option<String> {
    let findings = &report.analysis.findings;
    let least = |finding: &Finding| if finding.rule == "error-status" { Severity::Medium } else { Severity::High };
    let is_calm = findings.iter().all(|finding| finding.severity < least(finding));
    let finding = findings.iter().find(|finding| finding.rule == Finding::PASSING).filter(|_| is_calm)?;
    Some(format!(" was found; in {}, {}", finding.span.service, finding.title))
}

/// The attribute that the slow or failed requests share most clearly. With a cause, only those that it is about count.
pub(crate) fn shared(report: &Report, cause: Option<&RootCause>) -> Option<String> {
    let analyzed = report.analysis.tables.iter().flat_map(|tables| &tables.distinctions);
    let all = analyzed.chain(report.diff.iter().flat_map(|diff| &diff.distinctions));
    let is_error = |cause: &RootCause| cause.evidence.iter().all(|number| number.name != "request-time");
    let is_about = |group| cause.is_none_or(|cause| is_error(cause) == (group == TraceGroup::Failed));
    // What other services record has nothing to do with a cause, unless they wait for it.
    let all = all.filter(|of| {
        cause
            .zip(of.service.as_ref())
            .is_none_or(|(cause, service)| *service == cause.service || cause.waiting.contains(service))
    });
    let [name, facts] = all.filter(|of| is_about(of.group) && 2 * of.with > of.of).map(distinction).next()?;
    Some(format!("in common: {name} ({facts})"))
}

fn width(look: &Look) -> usize {
    if look.height.is_some() { look.width } else { usize::MAX }
}

/// A sentence whose beginning stands out, with its further lines indented.
pub(super) fn headline(out: &mut String, (style, start): (Style, &str), rest: &str, look: &Look) {
    for (at, line) in wrapped(&format!("{start}{rest}"), width(look).saturating_sub(2)).into_iter().enumerate() {
        match line.strip_prefix(start) {
            Some(rest) if at == 0 => put!(out, "{style}{start}{style:#}{rest}"),
            _ => put!(out, "{}{line}", if at == 0 { "" } else { "  " }),
        }
    }
}

/// When some traces started. The end has a date only if it is on another day.
fn period(TimeWindow { start_ns, end_ns, .. }: TimeWindow) -> String {
    const DAY: u64 = 86_400_000_000_000;
    let end = if start_ns / DAY == end_ns / DAY { clock(end_ns) } else { moment(end_ns) };
    format!("{} to {end}", moment(start_ns))
}

fn suspect(out: &mut String, report: &Report, cause: &RootCause, look: &Look) {
    let style = if cause.confidence == Confidence::High { BAD } else { ODD };
    let Claim { subject, rest } = Claim::of_cause(report, cause);
    headline(out, (style, &subject), &rest, look);
    for line in shared(report, Some(cause)).into_iter().chain(effects(report, cause)) {
        put!(out, "  {}", if look.height.is_some() { truncated(&line, look.width - 2) } else { line });
    }
    if let Some(command) = closer(report).filter(|_| look.verbosity >= 0) {
        put!(out, "  {DIM}look closer:{DIM:#} {command}");
    }
}

/// The suggested command that shows an example of the first suspect.
pub(crate) fn closer(report: &Report) -> Option<&String> {
    report.analysis.compared.as_ref()?;
    let example = report.analysis.root_causes.first()?.exemplars.first()?;
    report.next.iter().find(|command| command.ends_with(&example.trace_id))
}

/// The requests that a suspect has harmed, the services that wait for it, and its earlier incidents, as sentences.
pub(crate) fn effects(report: &Report, cause: &RootCause) -> Vec<String> {
    let mut incidents = report.analysis.incidents_of(cause);
    let harmed = incidents.next().and_then(|incident| incident.harm.as_ref().map(harm));
    let slow = cause.impact.as_ref().is_none_or(|impact| !impact.failed);

    // The impact counts the traces of all its incidents together.
    let impact = cause.impact.as_ref().filter(|_| report.analysis.incidents_of(cause).count() <= 1);
    let mut sentences = Vec::from_iter(impact.map(|impact| explained(impact, cause)).or(harmed));
    sentences.extend(waiting(&cause.waiting, slow, service(cause)));
    for earlier in incidents {
        let harmed = earlier.harm.as_ref().map_or_default(|of| format!(": {}", harm(of)));
        sentences.push(format!(
            "another incident with this cause is over{}{harmed}",
            when(report, earlier.start_ns, earlier.end_ns)
        ));
    }
    sentences
}

fn explained(impact: &Impact, cause: &RootCause) -> String {
    let service = service(cause);
    let calls = if cause.fault.as_deref() == Some("network") { " and its connections" } else { "" };
    let Impact { operation, traces, explained, share, failed, .. } = impact;
    let of = format!("{} of {}", count(*explained), count(*traces));
    match failed {
        true => format!("in {of} failed `{operation}` traces, the error started in {service}"),
        false => {
            format!(
                "{of} slow `{operation}` traces spend {:.0} % of their critical path in {service}{calls}",
                share * 100.0
            )
        }
    }
}

fn waiting(services: &[String], slow: bool, cause: &str) -> Option<String> {
    let (last, others) = services.split_last()?;
    let (names, verbs) = match (others, slow) {
        ([], true) => (last.clone(), "is slow because it waits for"),
        ([], false) => (last.clone(), "fails because it calls"),
        (_, true) => (format!("{} and {last}", others.join(", ")), "are slow because they wait for"),
        (_, false) => (format!("{} and {last}", others.join(", ")), "fail because they call"),
    };
    Some(format!("{names} {verbs} {cause}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::{Aspect, CallChange};

    #[test]
    fn the_tick_is_only_for_good_news() {
        let first_line = |traces: u64, severity: Option<Severity>, is_diff: bool| {
            let window = TimeWindow { traces, ..TimeWindow::default() };
            let call = CallChange { severity, changed: vec![Aspect::Calls], ..CallChange::default() };
            let changes = Some(Changes { calls: vec![call], ..Changes::default() });
            let mut report = Report::default();
            report.analysis.compared =
                Some(Comparison { reference: window, suspect: window, searched: false, new: 0.0 });
            *(if is_diff { &mut report.diff } else { &mut report.analysis.changes }) = changes;
            let mut text = String::new();
            super::text(&mut text, &report, &Look::default());
            anstream::adapter::strip_str(text.lines().next().unwrap()).to_string()
        };
        assert_eq!(first_line(50, None, false), "✓ no significant worsening of latency, errors or calls");
        assert_eq!(first_line(4, None, false), "too few traces to compare");
        for is_diff in [false, true] {
            let text = first_line(50, Some(Severity::Low), is_diff);
            assert!(text.starts_with("no likely cause, but calls changed, first of all"), "{text}");
        }
    }
}
