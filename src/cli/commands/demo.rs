//! `causet demo`: the main features on built-in data. It simulates a Raft cluster with a known bug under a network
//! partition, checks the history, and explains the violation from the recorded spans alone.
//! Then it analyzes recorded traces of a ride service in which a table of the database was locked.
//! Nothing is precomputed.

use crate::cli::args::Global;
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use crate::outcome::FullReport;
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
    let show = |report: &FullReport, look: &Look| {
        if let Some(text) = report::by_id("text") {
            say(&text.render_full(report, look));
        }
    };
    say("Did the distributed system do the right thing, and if not, why?\n\n");
    say(
        "A simulated Raft cluster has a known bug: its leader answers reads without checking that it still leads. Then the \
         network is partitioned.\n\n",
    );
    let (seed, report) = pipeline::demonstrate_in_full()?;
    show(&report, &Look::default());
    say(&format!(
        "\nTo repeat it and keep its files:\n  causet simulate raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 \
         --duration 2s --seed {seed}\n"
    ));

    say("\n$ causet analyze rides.jsonl.zst     (recorded traces of a ride service whose requests became slow)\n\n");
    let rides = pipeline::read_bytes("rides.jsonl.zst", RIDES, context);
    if rides.spans.is_empty() {
        return Err("the recording has no spans".to_owned());
    }
    let options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    show(&pipeline::analyze(&rides, &options, context)?.into(), &Look { limit: Some(5), ..Look::default() });
    say("\nNow with your own data: causet analyze traces.jsonl, causet check history.edn, causet --help\n");
    Ok(code.get())
}
