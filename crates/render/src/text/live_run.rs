//! The head of the report on a test of real processes: operations, errors, faults, and what was covered.

use super::shortened;
use crate::Look;
use crate::headline::covered;
use crate::servers::{Excerpt, excerpts};
use crate::style::{DIM, HEAD};
use causet_report::outcome::{LiveRun, ScheduleSize};
use causet_report::units::{counted, show_count as count, show_duration as duration};
use std::collections::BTreeMap;

const ERRORS_SHOWN: usize = 4;
const EXCERPT_LINES_SHOWN: usize = 6;

pub(super) fn text(out: &mut String, run: &LiveRun, look: &Look) {
    if look.verbosity < 0 {
        return;
    }
    let (nodes, clients) = (counted(run.nodes.len() as u64, "node"), counted(run.clients, "client"));
    let (elapsed, seed) = (duration(run.elapsed_ns), run.seed);
    put!(out, "{HEAD}{}{HEAD:#}, workload {}: {nodes}, {clients}, {elapsed}, seed {seed}", run.system, run.workload);
    if !run.roles.is_empty() {
        let roles: Vec<String> =
            run.roles.iter().map(|(role, nodes)| format!("{role} on {}", nodes.join(", "))).collect();
        put!(out, "roles: {}", roles.join("; "));
    }
    let latency =
        run.p50_ns.zip(run.p99_ns).map(|(p50, p99)| format!(" (p50 {}, p99 {})", duration(p50), duration(p99)));
    let (ok, failed, unknown) = (count(run.ok), count(run.failed), count(run.unknown));
    put!(out, "operations: {ok} ok{}, {failed} failed, {unknown} unknown", latency.unwrap_or_default());
    for error in run.errors.iter().take(if look.verbosity > 0 { usize::MAX } else { ERRORS_SHOWN }) {
        let line = format!("  {} × {}: {}", count(error.count), error.outcome, error.example);
        put!(out, "{DIM}{}{DIM:#}", shortened(&line, look.width));
    }
    figures(run).iter().for_each(|line| put!(out, "{line}"));
    put!(out, "faults: {}", tally(run.faults.iter().map(|fault| &fault.kind)).as_deref().unwrap_or("none"));
    put!(out, "covered: {}", covered(&run.coverage).join("\n  "));
    put!(out, "{}", shrunk(run).map(|lines| lines.join("\n  ") + "\n").unwrap_or_default());
}

/// The changed files and the logs around a violation.
pub(super) fn servers(out: &mut String, run: &LiveRun, look: &Look) {
    let limit = match look.verbosity {
        ..0 => return,
        0 => EXCERPT_LINES_SHOWN,
        1.. => usize::MAX,
    };
    for Excerpt { title, lines } in excerpts(run, limit) {
        put!(out, "{HEAD}{title}{HEAD:#}");
        lines.iter().for_each(|line| put!(out, "  {line}"));
    }
}

fn tally<'a>(kinds: impl Iterator<Item = &'a String>) -> Option<String> {
    let mut faults: BTreeMap<&str, u64> = BTreeMap::new();
    kinds.for_each(|kind| *faults.entry(kind).or_default() += 1);
    let faults: Vec<String> = faults.iter().map(|(kind, times)| format!("{times} × {kind}")).collect();
    (!faults.is_empty()).then(|| faults.join(", "))
}

/// What `--shrink` has found, and how often the violation came back with it.
pub(crate) fn shrunk(run: &LiveRun) -> Option<[String; 2]> {
    let shrunk = run.shrunk.as_ref()?;
    let size = |of: &ScheduleSize| {
        let faults = tally(of.faults.iter()).unwrap_or_else(|| "no fault".to_owned());
        format!("{faults}, {}, {}", counted(of.clients, "client"), counted(of.operations, "operation"))
    };
    let (runs, ended) =
        (counted(shrunk.runs, "run"), if shrunk.is_complete { "" } else { "; the search was cut short" });
    let found = match shrunk.before == shrunk.after {
        true => format!("not shrunk: no smaller schedule kept the violation (after {runs}{ended})"),
        false => format!("shrunk to {} (from {}, after {runs}{ended})", size(&shrunk.after), size(&shrunk.before)),
    };
    let repeated = match shrunk.repeats {
        0 => format!("no time was left to measure how often the violation comes back with {}", shrunk.file),
        repeats => format!(
            "the violation came back in {} of {} of {}",
            shrunk.violations,
            counted(repeats, "run"),
            shrunk.file
        ),
    };
    Some([found, repeated])
}

/// The figures that the Gossip Glomers challenges are graded on, in Maelstrom's units.
pub(crate) fn figures(run: &LiveRun) -> Vec<String> {
    let messages = run.messages.as_ref().map(|messages| {
        let each = messages.servers_per_operation.map(|each| format!(" ({each:.2} per operation)")).unwrap_or_default();
        format!("messages: {} between servers{each}, {} with clients", count(messages.servers), count(messages.clients))
    });
    let stable = run.stable_latencies.as_ref().map(|of| {
        let [p50, p95, p99, max] = [of.p50_ns, of.p95_ns, of.p99_ns, of.max_ns].map(|ns| count(ns / 1_000_000));
        format!("stable latencies: median {p50} ms, p95 {p95} ms, p99 {p99} ms, maximum {max} ms")
    });
    messages.into_iter().chain(stable).collect()
}
