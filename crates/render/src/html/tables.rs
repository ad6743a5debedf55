//! The tables and lists of a page.

use super::parts::{Fold, NAME, Page, name, omitted, table, term};
use crate::cases::Case;
use crate::headline::repairs;
use crate::markup::escape;
use crate::numbers::moment;
use crate::opening::{self, Kind};
use crate::text::distinctions;
use causet_checkers::shorten;
use causet_report::outcome::{
    Analysis, Bottleneck, Dependency, InputAccount, OperationStats, RemarkKind, Report, SlowTrace, WaitKind,
};
use causet_report::units::{show_count as count, show_duration as duration};

/// The sections at the end of a page, which begin folded.
pub(super) fn all(page: &mut Page, report: &Report, cases: &[Case<'_>], most: usize) {
    // Without a card, the checks are the result.
    let checks = if cases.iter().any(Case::is_open) { Fold::Closed } else { Fold::Open };
    page.part("common", distinctions::IN_COMMON, Fold::Closed, |out| distinctions(out, report, most));
    page.part("path", "Critical path of all traces", Fold::Closed, |out| critical_path(out, &report.analysis, most));
    page.part("operations", "Operations", Fold::Closed, |out| operations(out, &report.analysis, most));
    page.part("events", "Events of the run", Fold::Closed, |out| story(out, report, most));
    if report.answer().is_some() {
        page.part("checks", "All checks", checks, |out| judged(out, cases, most));
    }
    let assumptions: Vec<String> = remarks(report, RemarkKind::Assumption).collect();
    page.part("assumptions", "Assumptions", Fold::Open, |out| list(out, &assumptions, most));
    page.part("repairs", "Repairs", Fold::Open, |out| list(out, &repairs(report).collect::<Vec<_>>(), most));
    let is_damaged = report.inputs.iter().any(|input| input.skipped.total() > 0);
    page.part("inputs", "Inputs", if is_damaged { Fold::Open } else { Fold::Closed }, |out| inputs(out, report, most));
}

/// Attribute values that distinguish slow and failed traces.
fn distinctions(out: &mut String, report: &Report, most: usize) {
    let analyzed = report.analysis.tables.iter().flat_map(|tables| &tables.distinctions);
    let all = analyzed.chain(report.diff.iter().flat_map(|diff| &diff.distinctions));
    let rows = all.map(|each| distinctions::distinction(each).map(|text| name(&text)).to_vec()).collect();
    table(out, &["attribute", "traces"], 2, most, rows);
}

/// The events of a simulated run.
fn story(out: &mut String, report: &Report, most: usize) {
    let lines = report.simulation().into_iter().flat_map(|simulation| &simulation.story);
    let rows = lines.map(|line| vec![duration(line.time_ns), name(&line.node), name(&line.text)]).collect();
    table(out, &["time", "node", "event"], 3, most, rows);
}

/// All cases, unless the cards already show all of them.
fn judged(out: &mut String, all: &[Case<'_>], most: usize) {
    let shown: Vec<&Case<'_>> = all.iter().filter(|case| !case.weight.is_suppressed()).collect();
    if shown.iter().any(|case| !case.is_open()) {
        let row = |case: &&Case<'_>| {
            // If a check has no name, the group is the property, which the name of the case already contains.
            let group = if case.group == case.rule { "" } else { &case.group };
            let (word, group, note) = (case.word(), name(group), name(&case.note()));
            let condition = case.condition.as_ref().map(|text| format!(" {}", name(text))).unwrap_or_default();
            vec![format!("<span class=\"{word}\">{word}</span>{condition}"), name(&case.name), group, note]
        };
        table(out, &["verdict", "what", "by", "note"], 4, most, shown.iter().map(row).collect());
    }
    let hidden = all.len() - shown.len();
    if hidden > 0 {
        put!(out, "<p class=\"dim\">{hidden} suppressed</p>");
    }
}

fn remarks(report: &Report, kind: RemarkKind) -> impl Iterator<Item = String> {
    let remarks = report.remarks.iter().filter(move |remark| remark.kind == kind);
    remarks.map(|remark| format!("{}: {}", remark.input, remark.text))
}

pub(super) fn warnings(out: &mut String, report: &Report, most: usize) {
    let of_gate = report.gate.iter().flat_map(|gate| &gate.warnings);
    let of_gate = of_gate.map(|warning| format!("{}: {}", warning.place, warning.message));
    let losses = report.inputs.iter().filter_map(|input| Some(format!("{}: {}", input.path, input.lost()?)));
    let losses = losses.filter(|_| opening::is_analysis(report));
    list(out, &of_gate.chain(remarks(report, RemarkKind::Warning)).chain(losses).collect::<Vec<_>>(), most);
}

fn list(out: &mut String, texts: &[String], most: usize) {
    if !texts.is_empty() {
        let items = texts.iter().take(most).map(|text| format!("<li>{}</li>\n", escape(&shorten(text, NAME * 2))));
        put!(out, "<ul>\n{}</ul>", items.collect::<String>());
        omitted(out, texts.len().min(most), texts.len());
    }
}

fn inputs(out: &mut String, report: &Report, most: usize) {
    let row = |input: &InputAccount| {
        let first = input.skipped.first().first();
        let first =
            first.map_or_else(String::new, |skip| format!("first skipped at {}: {}", skip.position, skip.reason));
        let numbers = [input.bytes, input.spans, input.operations, input.skipped.total()].map(count);
        [name(&input.path), name(&input.format), name(&first)].into_iter().chain(numbers).collect()
    };
    let columns = ["file", "format", "", "bytes", "spans", "operations", "skipped"];
    table(out, &columns, 3, most, report.inputs.iter().map(row).collect());
}

/// Percentiles of one request say nothing. A table omits the columns that stay empty.
fn percentile(analysis: &Analysis, nanos: u64) -> String {
    if opening::kind(analysis) == Kind::Trace { String::new() } else { duration(nanos) }
}

/// The calls between services.
pub(super) fn calls(out: &mut String, analysis: &Analysis, calls: &[Dependency], most: usize) {
    let row = |call: &Dependency| {
        let times = [call.p50_ns, call.p99_ns]
            .map(|ns| if call.p99_ns == 0 { String::new() } else { percentile(analysis, ns) });
        [name(&call.caller), name(&call.callee), count(call.calls), count(call.errors)]
            .into_iter()
            .chain(times)
            .collect()
    };
    table(out, &["caller", "callee", "calls", "errors", "p50", "p99"], 2, most, calls.iter().map(row).collect());
}

/// The slowest traces.
pub(super) fn slowest(out: &mut String, analysis: &Analysis) {
    let row = |trace: &SlowTrace| {
        let root = name(&format!("{} {}", trace.root.service, trace.root.operation));
        vec![escape(&trace.trace_id), root, duration(trace.duration_ns), count(trace.spans), count(trace.errors)]
    };
    let traces = analysis.tables.iter().flat_map(|tables| &tables.slowest);
    let columns = ["slowest traces", "root span", "duration", "spans", "errors"];
    table(out, &columns, 2, usize::MAX, traces.map(row).collect());
}

/// What all traces waited for, and what it would bring to make it faster.
fn critical_path(out: &mut String, analysis: &Analysis, most: usize) {
    // The waterfall of a single trace shows its critical path.
    let is_timed = analysis.summary.is_some_and(|summary| summary.timed) && opening::waterfall(analysis).is_none();
    let Some(tables) = analysis.tables.as_ref().filter(|_| is_timed) else { return };
    let row = |row: &Bottleneck| {
        let slack = row.slack_ns.filter(|slack| *slack > 0).map_or_else(String::new, duration);
        let effect = row.twice_as_fast.as_ref().map(|effect| {
            let root = format!("{} {}", effect.root_service, effect.root_operation);
            [name(&root), duration(effect.p95_ns), duration(effect.faster_p95_ns)]
        });
        let [root, p95, faster] = effect.unwrap_or_default();
        let share = format!("{:.1} %", row.share * 100.0);
        vec![term("service", &row.service), path_term(row), root, share, slack, p95, faster]
    };
    let columns = ["service", "operation", "root span", "share", "slack", "root p95", "if 2× as fast"];
    table(out, &columns, 3, most, tables.critical_path.iter().map(row).collect());
}

/// Only the name of the spans can be searched for.
fn path_term(row: &Bottleneck) -> String {
    let peer = row.peer.as_ref().map(|peer| format!(" → {peer}")).unwrap_or_default();
    [name(&WaitKind::label(row.gap, "")), term("operation", &row.name), name(&peer)].concat()
}

fn operations(out: &mut String, analysis: &Analysis, most: usize) {
    let (Some(summary), Some(tables)) = (analysis.summary.filter(|summary| summary.spans > 0), &analysis.tables) else {
        return;
    };
    if summary.timed {
        put!(out, "<p class=\"dim\">{} to {} UTC</p>", moment(summary.start_ns), moment(summary.end_ns));
    }
    let row = |row: &OperationStats| {
        let times = [percentile(analysis, row.p50_ns), percentile(analysis, row.p99_ns), duration(row.max_ns)];
        let texts =
            [term("service", &row.service), term("operation", &row.operation), count(row.count), count(row.errors)];
        texts.into_iter().chain(times).collect()
    };
    let columns = ["service", "operation", "calls", "errors", "p50", "p99", "max"];
    table(out, &columns, 2, most, tables.operations.iter().map(row).collect());
}
