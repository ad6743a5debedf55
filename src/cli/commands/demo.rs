//! `causet demo`: a race, a root cause and a stale read, in 40 lines of 100 columns.
//!
//! Nothing is precomputed. The first two come from recorded traces and the third from a simulation, each as a part of its usual report.

use crate::cli::args::Global;
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use crate::pipeline::{self, AnalyzeOptions, Context};
use crate::report::{self, Look};
use causet_report::outcome::Report;

const DEPOSITS: &[u8] = include_bytes!("../../../testdata/demo/deposits.otlp.zst");
const RIDES: &[u8] = include_bytes!("../../../testdata/rides/locked-table.jsonl.zst");

const COLUMNS: usize = 100;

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
    let mut code = show("1. A Flask application loses deposits. `causet races` reads its traces:", &race(context)?);
    code = code.max(show("2. A ride service became slow. `causet analyze` reads its traces:", &cause(context)?));

    let title = "3. A simulated Raft cluster has a known bug. `causet why` checks what its clients saw:";
    code = code.max(show(title, &stale_read()?));
    Ok(code
        .max(print("Now with your own data: causet analyze traces.jsonl, causet check history.edn, causet --help\n")))
}

fn race(context: &Context) -> Result<Vec<String>, String> {
    let spans = pipeline::read_bytes("deposits.otlp.zst", DEPOSITS, context).spans;
    let report = pipeline::races_in(&spans, context);
    let race = report.races.iter().flatten().next().ok_or("the deposits have no race")?;

    // The ids are of no use without the file.
    let mut lines = first_result(&report)?;
    lines.retain(|line| !race.example.requests.iter().any(|request| line.contains(&request.span.trace_id)));
    Ok(lines)
}

fn cause(context: &Context) -> Result<Vec<String>, String> {
    let rides = pipeline::read_bytes("rides.jsonl.zst", RIDES, context);
    let report =
        pipeline::verbs::analyze(&rides, &AnalyzeOptions { search: true, ..AnalyzeOptions::default() }, context)?;
    if report.analysis.root_causes.is_empty() {
        return Err("the slow rides have no cause".to_owned());
    }
    first_result(&report)
}

fn stale_read() -> Result<Vec<String>, String> {
    let (seed, mut report) = pipeline::verbs::demonstrate()?;

    // The timeline and the steps tell the story. The rest would repeat it, or name spans that are in no file.
    report.lab = None;
    report.results.retain(|result| !result.counterexamples.is_empty());
    for example in report.results.iter_mut().flat_map(|result| &mut result.counterexamples) {
        example.partition = None;
        example.because.retain(|step| step.kind == "anomaly");
        example.faults.clear();
    }
    report.why_invariants.clear();
    for why in &mut report.why {
        why.written_at = None;
        why.misstep = None;
        why.answered_by = None;
        why.fault_between = None;
        why.steps.iter_mut().for_each(|step| step.span_id = None);
    }

    let mut lines = first_result(&report)?;
    lines.push(
        "To repeat it and keep its files: causet simulate raft --mutant local-read --faults partition \\".to_owned(),
    );
    lines.push(format!("  --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed {seed}"));
    Ok(lines)
}

/// The first line of the text report, and what is indented below it.
fn first_result(report: &Report) -> Result<Vec<String>, String> {
    let text = report::by_id("text").ok_or("there is no text report")?.text(report, &Look::default());
    let mut lines = text.lines().map(str::to_owned);
    Ok(lines.next().into_iter().chain(lines.take_while(|line| line.starts_with(' '))).collect())
}

fn show(title: &str, lines: &[String]) -> u8 {
    let bold = anstyle::Style::new().bold();
    let body: String = lines.iter().map(|line| wrapped(line)).collect();
    print(&format!("{bold}{title}{bold:#}\n{body}\n"))
}

/// Breaks a line with colors between words, and indents its continuations.
fn wrapped(line: &str) -> String {
    let indentation = line.len() - line.trim_start().len() + 4;
    let mut text = String::new();
    let mut column = 0;

    for word in line.split_inclusive(' ') {
        let width = anstream::adapter::strip_str(word).to_string().chars().count();
        if column + width > COLUMNS {
            text = format!("{}\n{:indentation$}", text.trim_end(), "");
            column = indentation;
        }
        text += word;
        column += width;
    }
    text + "\n"
}
