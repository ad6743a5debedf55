//! The parts of the text report about simulated runs: a single run, a range of seeds, and the kill matrix.

use super::more;
use crate::Look;
use crate::style::{BAD, DIM, GOOD, HEAD, ODD};
use anstyle::Style;
use causet_report::outcome::{
    ExhaustiveRun, FaultSummary, MutantRow, RunFailure, ScriptRun, ScriptStep, SeedSearch, Simulation, StoryLine,
    Sweep, SweepRow, Unjudged,
};
use causet_report::units::show_seconds;
use causet_report::units::{counted, show_count as count, show_duration as duration};

pub(super) fn simulation(out: &mut String, of: &Simulation, look: &Look) {
    let bug = of.mutant.as_ref().map_or_else(String::new, |mutant| format!(", with the seeded bug `{mutant}`"));
    let (servers, clients) = (counted(of.servers, "server"), counted(of.clients, "client"));
    put!(out, "{HEAD}{}{HEAD:#} on {servers} with {clients}, seed {}{bug}", of.system, of.seed);
    if look.verbosity >= 0 {
        let time = duration(of.virtual_ns);
        put!(
            out,
            "{} and {} in {time} of simulated time",
            counted(of.events, "event"),
            counted(of.messages, "message")
        );
        faults(out, &of.faults, "window");
        story(out, of, look);
    }
    let total = of.ok + of.failed + of.unknown;
    let parts = format!("{} ok, {} failed, {} unknown", count(of.ok), count(of.failed), count(of.unknown));
    put!(out, "\n{}: {parts}", counted(total, "operation"));
    wrong(out, &of.wrong, "");
    if let Some(why) = &of.unjudged {
        put!(out, "{ODD}?{ODD:#} the history was not checked: {why}");
    }
}

/// A script, with the events below each line.
pub(super) fn script(out: &mut String, of: &ScriptRun, look: &Look) {
    if look.verbosity < 0 {
        return;
    }
    for ScriptStep { line, events } in &of.steps {
        let style = if line.starts_with('#') { DIM } else { HEAD };
        put!(out, "{style}{line}{style:#}");
        for event in events {
            let style = if event.starts_with('✗') { BAD } else { Style::new() };
            put!(out, "    {style}{event}{style:#}");
        }
    }
}

/// A small configuration in all orders of its events.
pub(super) fn exhaustive(out: &mut String, of: &ExhaustiveRun, look: &Look) {
    let bug = of.mutant.as_ref().map_or_else(String::new, |mutant| format!(", with the seeded bug `{mutant}`"));
    let (servers, clients) = (counted(of.servers, "server"), counted(of.clients, "client"));
    let operations = counted(of.operations, "operation");
    put!(out, "{HEAD}{}{HEAD:#} on {servers} with {clients} and {operations}{bug}", of.system);
    let (runs, states) = (counted(of.runs, "run"), counted(of.states, "state"));
    let steps = counted(of.steps, "step");
    match (&of.found, of.complete) {
        (Some(_), _) => put!(out, "a violation after {runs} with {states}, none in shorter runs\n"),
        (None, true) => {
            put!(out, "every order of messages and calls: {runs} with {states}, the longest with {steps}");
        }
        (None, false) => put!(out, "every order of the first {steps}: {runs} with {states}"),
    }
    if let Some(found) = &of.found {
        script(out, found, look);
    }
}

/// A table with a row for each value and fault.
pub(super) fn sweep(out: &mut String, of: &Sweep) {
    let time = |ns: Option<u64>| ns.map_or_else(|| "–".to_owned(), duration);
    let width = of.rows.iter().map(|row| row.value.len()).chain([of.option.len()]).max().unwrap_or(0);
    let fault = |row: &SweepRow| row.fault.clone().unwrap_or_else(|| "none".to_owned());
    let faults = of.rows.iter().map(|row| fault(row).len()).chain([5]).max().unwrap_or(0);
    let head = format!("{:width$}  {:faults$}  {:>10} {:>12}", of.option, "fault", "p99", "longest");
    put!(out, "{HEAD}{}{HEAD:#}\n{HEAD}{head} {:>10} {:>7}{HEAD:#}", of.system, "catch-up", "failed");
    for row in &of.rows {
        let (value, fault) = (&row.value, fault(row));
        let (p99, outage, caught_up) = (time(row.p99_ns), time(row.outage_ns), time(row.caught_up_ns));
        let failed = format!("{}/{}", row.failed, row.seeds);
        put!(out, "{value:width$}  {fault:faults$}  {p99:>10} {outage:>12} {caught_up:>10} {failed:>7}");
    }
    put!(
        out,
        "\np99: latency of successful operations; longest: time in which clients waited and no operation succeeded, mean of \
         all seeds;\ncatch-up: from the end of a fault until all servers have caught up, mean; failed: seeds with a violation"
    );
}

/// The written files, and the suggested commands.
pub(super) fn afterwards(out: &mut String, files: &[String], next: &[String], look: &Look) {
    if look.verbosity < 0 {
        return;
    }
    if !files.is_empty() {
        put!(out, "\n{DIM}written:{DIM:#} {}", files.join("  "));
    }
    for (at, command) in next.iter().enumerate() {
        put!(out, "{DIM}{}{DIM:#} {command}", if at == 0 { "next:" } else { "     " });
    }
}

fn faults(out: &mut String, faults: &[FaultSummary], unit: &str) {
    if faults.is_empty() {
        put!(out, "no faults");
        return;
    }
    let each = |fault: &FaultSummary| {
        format!("{} ({}, active {})", fault.kind, counted(fault.windows, unit), counted(fault.activations, "time"))
    };
    put!(out, "faults: {}", faults.iter().map(each).collect::<Vec<_>>().join(", "));
}

/// The milestones and faults. If a failed run has too many, those that led up to its violation are shown.
///
/// Where faults are few, the first may be the cause, so only milestones are left out before the violation.
fn story(out: &mut String, of: &Simulation, look: &Look) {
    let lines = &of.story;
    if lines.is_empty() {
        return;
    }
    out.push('\n');
    let most = if look.verbosity > 0 { usize::MAX } else { look.limit.map_or(usize::MAX, |limit| limit * 2) };
    let width = lines.iter().map(|line| line.node.len()).max().unwrap_or(0);

    // Only the violation of an invariant has a line.
    let violation = lines.iter().position(|line| line.text.starts_with('✗')).unwrap_or(lines.len() - 1);
    let skipped = if of.wrong.is_empty() { 0 } else { (violation + 1).saturating_sub(most) };
    let (earlier, lines) = lines.split_at(skipped);
    let early_faults = || earlier.iter().filter(|line| line.fault);
    let shown_faults = Some(early_faults().count()).filter(|count| *count <= most).unwrap_or(0);

    for line in early_faults().take(shown_faults) {
        story_line(out, line, width);
    }
    if skipped > shown_faults {
        put!(out, "{DIM}{:>10}   {} earlier (-v shows all){DIM:#}", "…", skipped - shown_faults);
    }
    for line in lines.iter().take(most) {
        story_line(out, line, width);
    }
    if lines.len() > most {
        put!(out, "{DIM}{:>10}   and {} more (-v shows all){DIM:#}", "…", lines.len() - most);
    }
}

fn story_line(out: &mut String, line: &StoryLine, width: usize) {
    let time = show_seconds(line.time_ns);
    let (style, mark) = if line.fault { (ODD, "⚡") } else { (Style::new(), " ") };
    put!(out, "{DIM}{time:>10}{DIM:#} {style}{mark} {:width$}  {}{style:#}", line.node, line.text);
}

fn wrong(out: &mut String, wrong: &[RunFailure], indent: &str) {
    for RunFailure { by, property, detail } in wrong {
        let property = if property == by { String::new() } else { format!("{property}: ") };
        put!(out, "{indent}{BAD}✗ {by}{BAD:#}: {property}{detail}");
    }
}

/// A range of seeds.
pub(super) fn search(out: &mut String, of: &SeedSearch, has_verdict: bool, look: &Look) {
    let bug = of.mutant.as_ref().map_or_else(String::new, |mutant| format!(" with the seeded bug `{mutant}`"));
    let (seeds, operations) = (counted(of.seeds, "seed"), counted(of.operations, "operation"));
    put!(out, "{HEAD}{}{HEAD:#}{bug}: {seeds}, {operations}, {}", of.system, counted(of.events, "event"));
    if look.verbosity >= 0 {
        faults(out, &of.faults, "seed");
    }
    match of.failures.len() {
        0 if !has_verdict => {}
        0 => put!(out, "{GOOD}✓{GOOD:#} no seed failed"),
        failed => put!(out, "{BAD}✗ {} of {seeds} failed{BAD:#}", count(failed as u64)),
    }
    let most = look.limit.unwrap_or(usize::MAX);
    for failure in of.failures.iter().take(most) {
        put!(out, "  seed {}", failure.seed);
        wrong(out, &failure.wrong, "    ");
    }
    more(out, of.failures.len().saturating_sub(most) as u64);
    if !of.unknown.is_empty() {
        let seeds: Vec<String> = of.unknown.iter().take(10).map(u64::to_string).collect();
        put!(out, "{ODD}?{ODD:#} {} undecided: {}", of.unknown.len(), seeds.join(", "));
    }
    if let Some(Unjudged { seeds, reason }) = &of.unjudged {
        put!(out, "{ODD}?{ODD:#} the history of {} was not checked: {reason}", counted(*seeds, "seed"));
    }
}

/// The kill matrix.
pub(super) fn mutants(out: &mut String, rows: &[MutantRow]) {
    let width = rows.iter().map(|row| row.system.len() + row.mutant.len() + 1).max().unwrap_or(0);
    let head = format!("{:width$}  {:>8} {:>8} {:>9} {:>8}", "mutant", "witness", "history", "invariant", "liveness");
    put!(out, "{HEAD}{head} {:>7} {:>9}{HEAD:#}", "seeds", "CPU");
    for row in rows {
        let name = format!("{} {}", row.system, row.mutant);
        let witness = match row.witness {
            None => "–",
            Some(true) => "✓",
            Some(false) => "✗",
        };
        let seeds = |kill: Option<u64>| kill.map_or_else(|| "–".to_owned(), |seeds| format!("#{seeds}"));
        let (history, invariant, liveness) = (seeds(row.history), seeds(row.invariant), seeds(row.liveness));
        let style = if row.found || row.witness == Some(true) { Style::new() } else { BAD };
        put!(
            out,
            "{style}{name:width$}{style:#}  {witness:>8} {history:>8} {invariant:>9} {liveness:>8} {:>7} {:>9}",
            row.seeds,
            duration((row.cpu_ms * 1e6) as u64),
        );
    }
    let found = rows.iter().filter(|row| row.found).count();
    let witnessed = rows.iter().filter(|row| row.witness == Some(true)).count();
    let cpu = duration((rows.iter().map(|row| row.cpu_ms).sum::<f64>() * 1e6) as u64);
    put!(
        out,
        "\n{} of {} found by search in {cpu} of CPU time, {} reproduced by its script; `#n`: found in the n-th seed",
        found,
        rows.len(),
        witnessed
    );
}
