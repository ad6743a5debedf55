//! The gate's part of the `text` report: expectations, findings and missing data.

use super::more;
use crate::Look;
use crate::style::{BAD, DIM, ODD, mark};
use causet_checkers::order::Sort;
use causet_report::outcome::{Answer, Finding, Gate, Problem, Report, Source, SpanRef, Weight};

/// Everything except the results of checks.
pub(super) fn gate(out: &mut String, report: &Report, gate: &Gate, look: &Look) {
    for problem in report.problems_and_passes() {
        let Source::Expectation(expectation) = problem.source else { continue };
        // The sections of races and tests have their own totals.
        if problem.is_total() || look.verbosity <= 0 && problem.weight.is_suppressed() {
            continue;
        }
        let (style, sign) = if problem.weight == Weight::Counts { mark(problem.answer) } else { (DIM, '~') };
        let known = excuse(problem);
        let condition = expectation.condition.as_ref().map(|condition| format!(", {condition}")).unwrap_or_default();
        put!(out, "{style}{sign} {:<8}{style:#} {}{condition}{known}", expectation.answer.id(), expectation.name);
        if look.verbosity < 0 || (expectation.answer == Answer::Holds && look.verbosity == 0) {
            continue;
        }
        for line in &expectation.lines {
            put!(out, "    {line}");
        }
        expectation.timeline.iter().for_each(|row| put!(out, "  {row}"));
        for SpanRef { trace_id, span_id, service, operation, .. } in &expectation.exemplars {
            put!(out, "    {DIM}trace {trace_id} span {span_id}: {service} {operation}{DIM:#}");
        }
    }
    findings(out, report, look, |problem| !problem.weight.is_suppressed());
    for gap in &gate.gaps {
        let (style, sign) = mark(gap.answer);
        put!(out, "{style}{sign} {:<8}{style:#} {}: {}", gap.answer.id(), gap.place, gap.message);
    }
    if look.verbosity >= 0 {
        for warning in &gate.warnings {
            put!(out, "{ODD}!{ODD:#} {}: {}", warning.place, warning.message);
        }
    }
    match &*report.command {
        "races" | "diff" => super::laboratory::afterwards(out, &[], &report.next, look),
        "provoke" => super::pairs::closing(out, report, look),
        _ => {}
    }
}

/// The selected findings with their ids. Under a limit, those that fail the run take precedence.
pub(super) fn findings(out: &mut String, report: &Report, look: &Look, is_selected: fn(&Problem<'_>) -> bool) {
    let all = report.problems().filter(|problem| matches!(problem.source, Source::Finding(_)));
    let mut shown: Vec<(usize, Problem<'_>)> = (1..).zip(all).filter(|(_, problem)| is_selected(problem)).collect();
    let limit = look.limit.unwrap_or(usize::MAX);
    if shown.len() > limit {
        shown.order_by_key(|(id, problem)| (!problem.fails(), *id));
    }

    for &(id, problem) in shown.iter().take(limit) {
        let Source::Finding(Finding { severity, rule, title, span, .. }) = problem.source else { continue };
        let (style, sign) = if problem.fails() { (BAD, '✗') } else { (DIM, '·') };
        put!(out, "{style}{sign} F-{id} {severity}{style:#} {rule}: {}: {title}{}", problem.place(), excuse(problem));
        if problem.fails() && look.verbosity >= 0 {
            put!(out, "    {DIM}trace {} span {}{DIM:#}", span.trace_id, span.span_id);
        }
    }
    more(out, shown.len().saturating_sub(limit) as u64);
}

/// Why a problem is accepted, for the end of its line.
fn excuse(problem: Problem<'_>) -> String {
    match problem.weight {
        Weight::Excused(excuse) => format!("  {DIM}{}: {}{DIM:#}", excuse.kind.id(), excuse.reason),
        _ => String::new(),
    }
}
