//! The overview of traces in the text report: tables that are fitted to the height of the terminal.

use super::distinctions::distinctions;
use super::findings::Findings;
use super::{more, shortened};
use crate::changes::{COLUMNS, numbers, what};
use crate::columns::{truncated, wrapped};
use crate::numbers::{moment, share};
use crate::opening::{self, Kind};
use crate::style::{DIM, HEAD, ODD};
use crate::{Look, course, filtered};
use causet_report::outcome::{CallChange, CausalSummary, Changes, ExactSummary, Report, SlowTrace, Summary, Tables};
use causet_report::units::{counted, show_count as count, show_duration as duration};
use std::fmt::Write;
use unicode_width::UnicodeWidthStr;

/// The lines that a brief report aims at, on a terminal or not.
const BRIEF_LINES: usize = 40;
/// The slowest traces in a brief report, and the findings below its waterfall.
const BRIEF_ROWS: usize = 3;
/// A terminal with fewer lines has no room for details.
pub(super) const TALL: u16 = 36;

pub(crate) fn overview(out: &mut String, report: &Report, summary: &Summary, look: &Look) {
    head(out, report, summary, look);
    let findings = Findings::new(report, look);
    let Some(tables) = report.analysis.tables.as_ref().filter(|_| look.verbosity >= 0) else {
        // The title, the line about the omitted ones, and the prompt take four lines.
        let room = look.height.map(|height| (usize::from(height).saturating_sub(out.lines().count() + 4) / 2).max(1));
        return findings.print(out, look, room.into_iter().chain(look.limit).min().unwrap_or(usize::MAX));
    };
    let timed = summary.timed;
    course::text(out, report, look);
    let used = out.lines().count() + usize::from(look.is_brief(report));
    let [found, changed, rows, path, slow, alike, problems, calls] =
        plan(&sections(report, tables, look, timed, findings.rows()), room(report, look, used));
    if let Some(changes) = &report.analysis.changes {
        table(out, "Changed since the reference", changes, look, changed);
    }
    operations(out, report, tables, look, (timed, rows));
    dependencies(out, report, tables, look, (timed, calls));
    critical_path(out, report, tables, look, path);
    slowest(out, report, tables, look, slow);
    distinctions(out, &tables.distinctions, look, alike);
    causal(out, &tables.causal, look, problems.checked_sub(1));
    findings.print(out, look, found);
    if look.is_brief(report) {
        put!(out, "{DIM}-v shows all tables{DIM:#}");
    }
}

/// Details of a single trace, beside its waterfall.
pub(crate) fn beside(out: &mut String, report: &Report, look: &Look) {
    let (problems, most) = match look.height {
        None if look.is_brief(report) => (Some(usize::MAX), BRIEF_ROWS),
        None => (Some(usize::MAX), look.limit.unwrap_or(usize::MAX)),
        Some(..TALL) => (None, 1),
        Some(_) => (Some(2), 3),
    };
    if let Some(tables) = report.analysis.tables.as_ref().filter(|_| look.verbosity >= 0) {
        causal(out, &tables.causal, look, problems.filter(|_| !look.is_brief(report) || is_notable(&tables.causal)));
    }
    Findings::new(report, look).print(out, look, most);
}

fn head(out: &mut String, report: &Report, summary: &Summary, look: &Look) {
    totals(out, report, summary);
    if summary.timed {
        let (from, to) = (moment(summary.start_ns), moment(summary.end_ns));
        put!(out, "{from} to {to} UTC ({})", duration(summary.end_ns.saturating_sub(summary.start_ns)));
    } else {
        put!(out, "the traces have no wall-clock times, only an order within each process");
    }
    account(out, report, look);
    checkable(out, summary);
}

pub(super) fn totals(out: &mut String, report: &Report, summary: &Summary) {
    let (errors, spans) = (summary.errors + summary.unrecorded_errors, summary.spans + summary.unrecorded_spans);
    let mut failed = format!("{} ({}) failed", count(errors), share(errors, spans));
    if spans > summary.spans {
        failed = format!("which stand for {} spans; {failed}", count(spans));
    }
    let outcomes = match report.analysis.tables.as_ref().and_then(|tables| tables.undecided_spans) {
        None => failed,
        Some(undecided) if undecided == summary.spans => "all outcomes undecided".to_owned(),
        Some(undecided) => format!("{failed}, {} undecided", count(undecided)),
    };

    put!(
        out,
        "{HEAD}{} in {} of {}{HEAD:#}, {outcomes}",
        counted(summary.spans, "span"),
        counted(summary.traces, "trace"),
        counted(summary.services, "service"),
    );
}

pub(super) fn checkable(out: &mut String, summary: &Summary) {
    if summary.operations > 0 {
        let number = counted(summary.operations, "operation");
        put!(out, "the spans carry {number}, which `causet check` can check");
    }
}

/// What the filters omitted.
pub(crate) fn account(out: &mut String, report: &Report, look: &Look) {
    if let Some(text) = report.filtered.as_ref().and_then(filtered::choice) {
        for line in wrapped(&text, look.width) {
            put!(out, "{DIM}{line}{DIM:#}");
        }
    }
}

// ---- the screen ------------------------------------------------------------------------------------------------

/// The lines that remain after those `used`, the suggested commands and the shell prompt; `None` if there is no limit.
pub(super) fn room(report: &Report, look: &Look, used: usize) -> Option<usize> {
    let brief = look.is_brief(report).then_some(BRIEF_LINES + 1);
    let height = look.height.map(usize::from).into_iter().chain(brief).min()?;
    Some(height.saturating_sub(used + next_lines(report, look) + 1))
}

/// Whether the causal order says more than its size.
fn is_notable(causal: &CausalSummary) -> bool {
    !causal.problems.is_empty() || causal.exact.is_some()
}

/// The space that a part of the overview needs.
#[derive(Clone, Copy)]
struct Section {
    available_rows: usize,
    max_rows: usize,
    /// Fewer rows are not worth a title.
    min_rows: usize,
    /// These are shown even if they don't fit.
    required_rows: usize,
    title_lines: usize,
    lines_per_row: usize,
}

impl Section {
    fn list(available_rows: usize, limit: usize) -> Self {
        let max_rows = available_rows.min(limit);
        Self { available_rows, max_rows, min_rows: 1, required_rows: 0, title_lines: 2, lines_per_row: 1 }
    }

    fn table(available_rows: usize, limit: usize) -> Self {
        Self { min_rows: 2, title_lines: 3, ..Self::list(available_rows, limit) }
    }

    fn shown_if(self, is_shown: bool) -> Self {
        if is_shown { self } else { Self { max_rows: 0, ..self } }
    }

    fn lines(&self, rows: usize) -> usize {
        match rows {
            0 => 0,
            _ => self.title_lines + self.lines_per_row * rows + usize::from(rows < self.available_rows),
        }
    }
}

/// Findings, changes, operations, the critical path, slow traces, their attributes, the causal order and dependencies. The first
/// row of the causal order is its summary.
fn sections(report: &Report, tables: &Tables, look: &Look, timed: bool, findings: usize) -> [Section; 8] {
    let limit = look.limit.unwrap_or(usize::MAX);
    let is_full = !look.is_brief(report);
    let changed = report.analysis.changes.as_ref().map_or(0, |changes| changes.significant as usize);
    let slowest = tables.slowest.len().min(if is_full { usize::MAX } else { BRIEF_ROWS });
    let exact_lines = if tables.causal.exact.is_some() { 2 } else { 0 };

    // Critical paths are those of whole traces, so only the other tables answer a question about a service or an operation.
    let mut filters = report.filtered.iter().flat_map(|filtered| &filtered.asked);
    let selects_spans = filters.any(|filter| ["service", "operation"].contains(&&*filter.flag));
    let lists_calls = is_full || selects_spans || !timed || tables.critical_path.is_empty();
    let has_percentiles = is_full || opening::kind(&report.analysis) != Kind::Trace;

    // Without a terminal, a few more lines do less harm than a missing section.
    let unless_terminal = |rows: usize| if look.height.is_some() { 0 } else { rows };
    [
        Section {
            lines_per_row: 2,
            required_rows: unless_terminal(BRIEF_ROWS).max(1),
            ..Section::list(findings.max(1), limit)
        },
        Section { title_lines: 4, required_rows: unless_terminal(2), ..Section::table(changed, limit.min(MINOR)) },
        Section { required_rows: 3, ..Section::table(tables.operations.len(), limit) }.shown_if(lists_calls),
        Section { required_rows: unless_terminal(2), ..Section::table(tables.critical_path.len(), limit.min(MINOR)) }
            .shown_if(timed && has_percentiles),
        Section { required_rows: 1, ..Section::list(slowest, usize::MAX) }.shown_if(timed),
        Section::list(tables.distinctions.len(), usize::MAX),
        Section {
            title_lines: 2 + exact_lines,
            required_rows: unless_terminal(usize::MAX),
            ..Section::list(tables.causal.problems.len() + 1, usize::MAX)
        }
        .shown_if(is_full || is_notable(&tables.causal)),
        Section::table(tables.dependencies.len(), limit).shown_if(lists_calls),
    ]
}

/// The sections get rows in turn as long as everything fits. A section without rows is omitted with its title.
fn plan(sections: &[Section; 8], room: Option<usize>) -> [usize; 8] {
    let Some(room) = room else { return sections.map(|section| section.max_rows) };

    let mut rows = sections.map(|section| section.required_rows.min(section.max_rows));
    loop {
        let before = rows;
        for (at, section) in sections.iter().enumerate() {
            let mut more = rows;
            more[at] = (rows[at] + 1).max(section.min_rows).min(section.max_rows);
            if sections.iter().zip(more).map(|(section, rows)| section.lines(rows)).sum::<usize>() <= room {
                rows = more;
            }
        }
        if rows == before {
            return rows;
        }
    }
}

// ---- tables ----------------------------------------------------------------------------------------------------

/// Number of lines of the suggested commands and the verdict, which may be wider than the terminal.
pub(crate) fn next_lines(report: &Report, look: &Look) -> usize {
    let lines = report.next.iter().map(|command| ("next: ".len() + command.chars().count()).div_ceil(look.width));
    lines.sum::<usize>() + super::ruling::height(report, look.width)
}

/// Maximum number of rows of changes and of the critical path: the others matter little.
const MINOR: usize = 5;
/// Longer names do not widen their column.
const LONG_NAME: usize = 120;

/// A titled table. The first columns are names, which are shortened to fit the terminal; the others are numbers.
pub(crate) struct Table<'a> {
    pub title: &'a str,
    pub names: usize,
    pub columns: Vec<&'a str>,
    pub rows: Vec<Vec<String>>,
    /// Number of omitted rows.
    pub more: u64,
}

impl Table<'_> {
    pub(crate) fn without(mut self, omitted: &[&str]) -> Self {
        for name in omitted {
            if let Some(at) = self.columns.iter().position(|column| column == name) {
                self.columns.remove(at);
                self.rows.iter_mut().for_each(|row| drop(row.remove(at)));
            }
        }
        self
    }

    pub(crate) fn print(mut self, out: &mut String, look: &Look) {
        if self.rows.is_empty() {
            return;
        }
        let widest = |rows: &[Vec<String>], at: usize| {
            let cells = rows.iter().map(|row| row[at].width());
            cells.chain([self.columns[at].width()]).max().unwrap_or(0)
        };
        let mut widths: Vec<usize> = (0..self.columns.len()).map(|at| widest(&self.rows, at)).collect();
        let numbers: usize = widths[self.names..].iter().map(|width| width + 2).sum();
        let mut room = look.width.saturating_sub(1 + numbers + 2 * (self.names - 1)).max(8 * self.names);
        for at in 0..self.names {
            let others: usize = widths[at + 1..self.names].iter().sum();
            // The last name column is the most informative, so it gets the remaining width.
            let fair = if at + 1 == self.names { room } else { (room / 5 * 2).max(room.saturating_sub(others)) };
            if look.is_terminal() {
                widths[at] = widths[at].min(fair);
                room -= widths[at];
                self.rows.iter_mut().for_each(|row| row[at] = shortened(&row[at], widths[at]));
            } else {
                widths[at] = widths[at].min(LONG_NAME);
            }
        }
        let line = |cells: &mut dyn Iterator<Item = &str>| {
            let mut line = String::new();
            for (at, cell) in cells.enumerate() {
                let (padding, gap) = (widths[at].saturating_sub(cell.width()), if at == 0 { 1 } else { 2 });
                let _ = match at < self.names {
                    true => write!(line, "{:gap$}{cell}{:padding$}", "", ""),
                    false => write!(line, "{:gap$}{:padding$}{cell}", "", ""),
                };
            }
            line.trim_end().to_owned()
        };
        put!(out, "\n{HEAD}{}{HEAD:#}", self.title);
        put!(out, "{}", line(&mut self.columns.iter().copied()));
        for row in &self.rows {
            put!(out, "{}", line(&mut row.iter().map(String::as_str)));
        }
        more(out, self.more);
    }
}

/// The number of omitted rows of a table, including those that `--limit` removed.
fn rest(report: &Report, table: &str, total: usize, shown: usize) -> u64 {
    total.saturating_sub(shown) as u64
        + report.filtered.as_ref().and_then(|filtered| filtered.rows.get(table)).copied().unwrap_or(0)
}

fn operations(out: &mut String, report: &Report, tables: &Tables, look: &Look, (timed, rows): (bool, usize)) {
    let more = rest(report, "operations", tables.operations.len(), rows);
    let rows = tables.operations.iter().take(rows).map(|row| {
        vec![
            row.service.clone(),
            row.operation.clone(),
            count(row.count),
            row.rate.map_or("–".into(), |rate| format!("{rate:.2}")),
            if row.errors == 0 { "–".into() } else { share(row.errors, row.count) },
            duration(row.p50_ns),
            duration(row.p90_ns),
            duration(row.p99_ns),
            duration(row.max_ns),
            share(row.self_total_ns, tables.self_total_ns),
        ]
    });
    let (title, calls, omitted): (_, _, &[&str]) = match timed {
        false => ("Operations", "spans", &["per s", "p50", "p90", "p99", "max", "self time"]),
        true if look.width < 110 => ("Operations by self time", "calls", &["per s", "p90", "max"]),
        true => ("Operations by self time", "calls", &[]),
    };
    let columns = vec!["service", "operation", calls, "per s", "errors", "p50", "p90", "p99", "max", "self time"];
    Table { title, names: 2, columns, rows: rows.collect(), more }.without(omitted).print(out, look);
}

fn dependencies(out: &mut String, report: &Report, tables: &Tables, look: &Look, (timed, rows): (bool, usize)) {
    let shown = tables.dependencies.iter().take(rows).map(|row| {
        let percentile = |ns: u64| if row.p99_ns == 0 { "–".to_owned() } else { duration(ns) };
        vec![
            row.caller.clone(),
            format!("→ {}", row.callee),
            count(row.calls),
            if row.errors == 0 { "–".into() } else { share(row.errors, row.calls) },
            percentile(row.p50_ns),
            percentile(row.p99_ns),
        ]
    });
    let columns = vec!["caller", "callee", "calls", "errors", "p50", "p99"];
    let more = rest(report, "dependencies", tables.dependencies.len(), rows);
    let table = Table { title: "Calls between services", names: 2, columns, rows: shown.collect(), more };
    table.without(if timed { &[] } else { &["p50", "p99"] }).print(out, look);
}

/// The operations that root spans waited for most, and the effect of a speedup.
fn critical_path(out: &mut String, report: &Report, tables: &Tables, look: &Look, rows: usize) {
    let shown = tables.critical_path.iter().take(rows).map(|row| {
        let (root, p95, faster) = match &row.twice_as_fast {
            Some(effect) => (
                format!("{} {}", effect.root_service, effect.root_operation),
                duration(effect.p95_ns),
                duration(effect.faster_p95_ns),
            ),
            None => Default::default(),
        };
        let slack = row.slack_ns.filter(|slack| *slack > 0).map_or("–".into(), duration);
        let share = format!("{:.1} %", row.share * 100.0);
        vec![row.service.clone(), row.operation.clone(), root, share, slack, p95, faster]
    });
    let columns = vec!["service", "operation", "root span", "share", "slack", "root p95", "if 2× as fast"];
    let more = rest(report, "critical_path", tables.critical_path.len(), rows);
    let table = Table { title: "Critical path of all traces", names: 3, columns, rows: shown.collect(), more };
    table.without(if look.width < 100 { &["slack"] } else { &[] }).print(out, look);
}

/// One line for each trace, with the longest step of its critical path; with `-v`, the first three.
fn slowest(out: &mut String, report: &Report, tables: &Tables, look: &Look, rows: usize) {
    if rows == 0 {
        return;
    }
    let width = look.width;
    let listed = report.traces.as_deref().unwrap_or_default();
    let has_more = report.analysis.summary.is_some_and(|all| all.traces > rows.max(listed.len()) as u64);
    let hint = if has_more && width >= 80 { "  (`query FILE --traces` lists all)" } else { "" };
    put!(out, "\n{HEAD}Slowest traces, and what they waited for{HEAD:#}{DIM}{hint}{DIM:#}");
    for trace in tables.slowest.iter().take(rows) {
        let SlowTrace { prefix, root, duration_ns, root_ns, spans, errors, critical_path, .. } = trace;
        let errors = if *errors > 0 { format!(", {}", counted(*errors, "error")) } else { String::new() };
        let waited = critical_path.first().filter(|_| look.verbosity == 0).map_or_else(String::new, |step| {
            format!("  {:.0} % {} {}", step.share * 100.0, step.span.service, step.span.operation)
        });
        let root_time = if width >= 100 { root_time(*root_ns, *duration_ns) } else { String::new() };
        let facts = format!("{}{errors}{root_time}", counted(*spans, "span"));
        let fixed = 1 + 8 + 2 + 2 + facts.chars().count() + 2 + prefix.len();
        let room = width.saturating_sub(fixed).max(16);
        let name = format!("{} {}", root.service, root.operation);
        let name = shortened(
            &name,
            if waited.is_empty() { room } else { (room / 2).max(room.saturating_sub(waited.width())) },
        );
        let room = room.saturating_sub(name.width());
        let waited = if room < 16 { String::new() } else { shortened(&waited, room) };
        let took = duration(*duration_ns);
        put!(out, " {took:>8}  {DIM}{prefix}{DIM:#}  {name}  {DIM}{facts}{DIM:#}{waited}");
        for step in critical_path.iter().take(3).filter(|_| look.verbosity > 0) {
            let percent = format!("{:.0} %", step.share * 100.0);
            put!(out, "   {percent:>6}  {} {}", step.span.service, step.span.operation);
        }
    }

    let others = listed.iter().filter(|trace| tables.slowest.iter().all(|slow| slow.trace_id != trace.trace_id));
    for trace in others.take(listed.len().saturating_sub(rows)) {
        let name = format!("{} {}  {}", trace.service, trace.operation, counted(trace.spans, "span"));
        let name = shortened(&name, width.saturating_sub(45).max(16));
        put!(out, " {:>8}  {DIM}{}{DIM:#}  {name}", duration(trace.duration_ns), trace.trace_id);
    }
}

/// The duration of the root span, if the trace took noticeably longer: a part of it was asynchronous.
pub(crate) fn root_time(root_ns: u64, trace_ns: u64) -> String {
    let differs = trace_ns - trace_ns / 20 > root_ns;
    if differs { format!(", root span {}", duration(root_ns)) } else { String::new() }
}

fn causal(out: &mut String, causal: &CausalSummary, look: &Look, rows: Option<usize>) {
    let Some(rows) = rows else { return };
    put!(out, "\n{HEAD}Causal order{HEAD:#}");
    match &causal.exact {
        Some(exact) => exact_order(out, causal, exact),
        None => {
            put!(
                out,
                " {}, {} certain and {} assumed; longest chain {}",
                counted(causal.events, "event"),
                counted(causal.certain_edges, "edge"),
                count(causal.assumed_edges),
                count(causal.depth),
            );
        }
    }
    for problem in causal.problems.iter().take(rows) {
        let what = problem.detail.as_deref().unwrap_or(&problem.summary);
        let text = format!("{} {}: {what}", count(problem.count), problem.id);
        let place = format!("  span {} of trace {}", problem.span.span_id, problem.span.trace_id);
        let fits = 3 + text.width() + place.len() <= look.width || look.height.is_none();
        let place = if fits { place } else { format!("  span {}", problem.span.span_id) };
        let room = look.width.saturating_sub(3);
        let text = if fits { text } else { truncated(&text, room.saturating_sub(place.len())) };
        put!(out, " {ODD}!{ODD:#} {text}{DIM}{place}{DIM:#}");
    }
    if causal.problems.len() > rows {
        more(out, (causal.problems.len() - rows) as u64);
    }
}

fn exact_order(out: &mut String, causal: &CausalSummary, exact: &ExactSummary) {
    put!(
        out,
        " recorded exactly: {} of {} in {}; longest chain {}",
        counted(causal.events, "event"),
        counted(exact.nodes, "node"),
        counted(exact.incarnations, "incarnation"),
        count(causal.depth),
    );
    put!(
        out,
        " {}: {} in program order, {} by message, {} local, {} by recovery",
        counted(causal.certain_edges, "edge"),
        count(exact.program_edges),
        count(exact.message_edges),
        count(exact.local_edges),
        count(exact.recovery_edges),
    );
    if exact.unknown_pairs > 0 {
        put!(
            out,
            " {ODD}!{ODD:#} events are missing: of {}, the order of {} ({}) is unknown",
            counted(exact.pairs, "pair"),
            count(exact.unknown_pairs),
            share(exact.unknown_pairs, exact.pairs),
        );
    }
}

/// The significant changes.
pub(super) fn table(out: &mut String, title: &str, changes: &Changes, look: &Look, rows: usize) {
    let significant = changes.calls.iter().filter(|call| !call.changed.is_empty());
    let shown = significant.take(rows).map(row).collect::<Vec<_>>();
    let more = changes.significant.saturating_sub(shown.len() as u64);
    let table = Table { title, names: 3, columns: COLUMNS.to_vec(), rows: shown, more };
    table.without(if look.width < 150 { &["calls", "p50", "p99"] } else { &[] }).print(out, look);
    let example = changes.calls.first().filter(|call| !call.changed.is_empty() && rows > 0);
    if let Some(CallChange { example, .. }) = example {
        put!(out, " {DIM}for example span {} of trace {}{DIM:#}", example.span_id, example.trace_id);
    }
}

pub(super) fn row(call: &CallChange) -> Vec<String> {
    let name = format!("{} {}", call.service, call.title());
    let caller = call.caller.as_ref().map_or_else(String::new, |caller| format!("{caller} →"));
    [caller, name, what(call)].into_iter().chain(numbers(call)).collect()
}
