//! `causet demo`: the main features on built-in data. It simulates a Raft cluster with a known bug under a network
//! partition, checks the history, and explains the violation from the recorded spans alone.
//! Then it analyzes recorded traces of a ride service in which a table of the database was locked.
//! Nothing is precomputed. The output fits into 50 lines.

use crate::cli::args::Global;
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use crate::outcome::{FullReport, LabReport};
use crate::pipeline::{self, AnalyzeOptions, Context};
use crate::report::{self, Look};
use std::cell::Cell;

const RIDES: &[u8] = include_bytes!("../../../testdata/rides/locked-table.jsonl.zst");

pub(in crate::cli) fn run(global: &Global) -> u8 {
    match limits::within(global, limits::stopped, |context| (try_run(context), context.stopped())) {
        (_, Some(cause)) => limits::stopped(&cause.kind, &cause.detail),
        (Ok(code), None) => code,
        (Err(message), None) => {
            complain(&format!("the demo did not find its own bug; this is a bug in causet: {message}"));
            exit::BUG
        }
    }
}

fn try_run(context: &Context) -> Result<u8, String> {
    let code = Cell::new(0);
    let say = |text: &str| code.set(code.get().max(print(text)));
    let text = report::by_id("text").ok_or("there is no text report")?;
    say("1. A simulated Raft cluster has a known bug: its leader answers reads without checking that it\n   \
         still leads. Then the network is partitioned. Do the clients notice, and why?\n\n");
    let (seed, report) = pipeline::demonstrate_in_full()?;
    say(&text.render_full(&abridged(report), &Look::default()));
    say(&format!(
        "\nTo repeat it and keep its files: causet simulate raft --mutant local-read --faults partition \\\n  \
         --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed {seed}\n"
    ));

    let rides = pipeline::read_bytes("rides.jsonl.zst", RIDES, context);
    if rides.spans.is_empty() {
        return Err("the recording has no spans".to_owned());
    }
    say("\n2. The requests of a ride service became slow. What do its recorded traces blame?\n\n");
    let options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    let analysis = text.render_full(&pipeline::analyze(&rides, &options, context)?.into(), &Look::default());
    // The first line names the cause, and its evidence is indented below it.
    let mut lines = analysis.split_inclusive('\n');
    lines.next().into_iter().chain(lines.take_while(|line| line.starts_with(' '))).for_each(say);
    say("\nNow with your own data: causet analyze traces.jsonl, causet check history.edn, causet --help\n");
    Ok(code.get())
}

/// The run up to its counterexample, without the other verdicts and the ids of spans that are in no file.
fn abridged(mut report: FullReport) -> FullReport {
    report.results.retain(|result| !result.counterexamples.is_empty());
    let last_step_ns = report.why.iter().flat_map(|why| &why.steps).filter_map(|step| step.time_ns).max();
    if let Some(LabReport::Simulation(simulation)) = &mut report.lab {
        simulation.story.retain(|line| last_step_ns.is_none_or(|last| line.time_ns as i64 <= last));
        simulation.wrong.clear();
    }
    for step in report.why.iter_mut().flat_map(|why| &mut why.steps) {
        step.span_id = None;
    }
    report
}
