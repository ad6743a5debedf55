//! The head of the report on a test of real processes: operations, errors, faults, and what was covered.

use super::{DIM, HEAD, shortened};
use crate::outcome::{LiveRun, RunCoverage};
use crate::report::Look;
use crate::report::numbers::{count, counted, duration};
use std::collections::BTreeMap;

const ERRORS_SHOWN: usize = 4;

pub(super) fn text(out: &mut String, run: &LiveRun, look: &Look) {
    if look.verbosity < 0 {
        return;
    }
    let (nodes, clients) = (counted(run.nodes.len() as u64, "node"), counted(run.clients, "client"));
    let (elapsed, seed) = (duration(run.elapsed_ns), run.seed);
    put!(out, "{HEAD}{}{HEAD:#}, workload {}: {nodes}, {clients}, {elapsed}, seed {seed}", run.system, run.workload);
    let latency =
        run.p50_ns.zip(run.p99_ns).map(|(p50, p99)| format!(" (p50 {}, p99 {})", duration(p50), duration(p99)));
    let (ok, failed, unknown) = (count(run.ok), count(run.failed), count(run.unknown));
    put!(out, "operations: {ok} ok{}, {failed} failed, {unknown} unknown", latency.unwrap_or_default());
    for error in run.errors.iter().take(if look.verbosity > 0 { usize::MAX } else { ERRORS_SHOWN }) {
        let line = format!("  {} × {}: {}", count(error.count), error.outcome, error.example);
        put!(out, "{DIM}{}{DIM:#}", shortened(&line, look.width));
    }
    let mut faults: BTreeMap<&str, u64> = BTreeMap::new();
    run.faults.iter().for_each(|fault| *faults.entry(&fault.kind).or_default() += 1);
    let faults: Vec<String> = faults.iter().map(|(kind, times)| format!("{times} × {kind}")).collect();
    put!(out, "faults: {}", if faults.is_empty() { "none".to_owned() } else { faults.join(", ") });
    put!(out, "covered: {}\n", covered(&run.coverage).join("\n  "));
}

fn covered(coverage: &RunCoverage) -> Vec<String> {
    let idle: Vec<&str> = coverage.servers.iter().filter(|server| server.ok == 0).map(|server| &*server.name).collect();
    let all = coverage.servers.len();
    let mut lines = vec![format!(
        "{} at {} of {}; {} overlapped with another, {} with a write",
        counted(coverage.ok, "successful operation"),
        all - idle.len(),
        counted(all as u64, "server"),
        count(coverage.overlapping),
        counted(coverage.overlapping_writes, "write"),
    )];
    if !idle.is_empty() && idle.len() < all {
        lines.push(format!("none at {}", idle.join(", ")));
    }
    let faults: Vec<String> = coverage.faults.iter().map(|of| format!("{} during {}", count(of.ok), of.kind)).collect();
    lines.extend((!faults.is_empty()).then(|| faults.join(", ")));
    lines.extend((coverage.stalled_ns > 0).then(|| format!("none for {} in total", duration(coverage.stalled_ns))));
    lines
}
