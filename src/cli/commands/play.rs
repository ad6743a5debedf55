//! `causet play`: shows a known bug, or plays a script.

use crate::cli::args::{Global, Reporting};
use crate::cli::ids::Ids;
use crate::cli::{limits, output, registries};
use causet_checkers::no_such;
use causet_formats::edited::read_text;
use causet_lab::{Experiment, Script, files};
use causet_pipeline::{self as pipeline, SimulateOptions};
use causet_report::outcome::{LabReport, Report};
use causet_systems::algorithms;
use causet_systems::node::Mutant;
use std::io::{self, BufRead};
use std::path::Path;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet play vote-not-persisted            # see what goes wrong if a server forgets its vote
  causet play vote-not-persisted --correct  # the same events, without the bug
  causet play figure-8.txt --step           # a script, one line at a time")]
pub(in crate::cli) struct Arguments {
    /// A seeded bug (see `causet list mutants`), a script, or a run.toml. `causet explain MUTANT` shows an example
    /// script
    #[arg(value_name = "MUTANT|FILE", value_parser = Ids::Of(&["mutants"]), hide_possible_values = true)]
    what: String,
    /// Disable the seeded bug
    #[arg(long)]
    correct: bool,
    /// Wait for the Enter key after each line
    #[arg(long)]
    step: bool,
    #[command(flatten)]
    reporting: Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("play", &args.reporting, global, |context, _| {
        let text = text(&args.what)?;
        let located = |message: String| format!("{}: {message}", args.what);
        if files::is_run_file(&text) {
            let experiment = files::read_run_file(&text, algorithms::by_id).map_err(located)?;
            let mutant = experiment.mutant.filter(|_| !args.correct);
            let is_of_other_version = files::is_of_other_version(&text);
            let options = SimulateOptions { is_of_other_version, ..SimulateOptions::default() };
            return Ok(pipeline::simulate(&Experiment { mutant, ..experiment }, &options, context));
        }
        let script = Script::read(&text, algorithms::by_id).map_err(located)?;
        let mut report = pipeline::play_script(&script, !args.correct);
        if args.step {
            step_through(&mut report);
        }
        Ok(report)
    })
}

/// The script or run of a known bug (`MUTANT`, or `SYSTEM/MUTANT` where several systems have it), or of a file.
fn text(what: &str) -> Result<String, String> {
    let all = registries::mutants().map(|(system, mutant)| (format!("{system}/{}", mutant.id), mutant));
    let all: Vec<(String, &Mutant)> = all.collect();
    let found: Vec<_> = all.iter().filter(|(path, mutant)| path == what || mutant.id == what).collect();
    match found[..] {
        [(_, mutant)] => Ok(mutant.witness.to_owned()),
        [] if Path::new(what).extension().is_some() => {
            read_text(Path::new(what)).map_err(|error| format!("{what}: {error}"))
        }
        [] => Err(no_such("seeded bug", what, all.iter().map(|(_, mutant)| mutant.id))),
        _ => {
            let paths: Vec<&str> = found.iter().map(|(path, _)| path.as_str()).collect();
            Err(format!("several systems have the seeded bug `{what}`: use {}", paths.join(" or ")))
        }
    }
}

/// Prints the steps of a script one by one, each after the Enter key, and leaves the results to the report.
fn step_through(report: &mut Report) {
    let Some(LabReport::Script(script)) = &mut report.lab else { return };
    let mut keys = io::stdin().lock().lines();
    for step in script.steps.drain(..) {
        let events: String = step.events.iter().map(|event| format!("    {event}\n")).collect();
        if output::print(&format!("{}\n{events}", step.line)) != 0 {
            break;
        }
        if !events.is_empty() {
            keys.next();
        }
    }
}
