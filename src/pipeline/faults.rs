//! Adds to each counterexample the faults that were active, as recorded in the `truth.json` of a simulated run or the
//! `faults.json` of a real one.

use super::Context;
use crate::harness::RunManifest;
use crate::lab::truth::{self, Truth};
use crate::outcome::{CheckResult, Report};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The files of a run that contain its operations; they may be compressed.
const OPERATIONS: [&str; 2] = ["history.jsonl", "traces.otlp.jsonl"];

/// Adds the active faults to the counterexamples of runs.
pub(super) fn note(report: &mut Report, context: &Context) {
    let mut read: BTreeMap<PathBuf, Option<Truth>> = BTreeMap::new();
    let traces: Vec<String> =
        report.inputs.iter().filter(|input| input.spans > 0).map(|input| input.path.clone()).collect();
    let has_page = context.has_page();
    for result in report.results.iter_mut().filter(|result| has_page || !result.counterexamples.is_empty()) {
        // Operations from traces have a span id, which identifies them in any of the files.
        let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
        let of_traces =
            operations.take(1).any(|operation| operation.span_id.is_some()) || traces.contains(&result.input);
        let files = if of_traces { traces.clone() } else { vec![result.input.clone()] };
        if let Some(Ok(run)) = files.iter().find_map(|file| RunManifest::beside(Path::new(file))) {
            let start = if of_traces { run.epoch_ns } else { 0 };
            let since_start = |time: i64| time.saturating_sub(start);
            for example in &mut result.counterexamples {
                example.note_faults(&run.faults, |of| Some((since_start(of.call_ns?), of.return_ns.map(since_start))));
            }
            context.exhibit_faults(&result.input, &run.faults, |_, operation| {
                operation.times().map(|(call, ret)| (since_start(call), ret.map(since_start)))
            });
        }
        for path in files.iter().filter_map(|file| truth_beside(Path::new(file))) {
            let load = || {
                truth::read(&path).inspect_err(|message| {
                    context.note(&format!("{}: no faults are shown: {message}", path.display()));
                })
            };
            if let Some(truth) = read.entry(path.clone()).or_insert_with(|| load().ok()) {
                apply(truth, result);
                context.exhibit_faults(&result.input, &truth.windows, |history, operation| match operation.span {
                    // The `truth.json` of another run has other clients.
                    _ if !truth.nodes.contains(&history.processes[operation.process as usize]) => None,
                    Some(span) => truth.operations.get(&format!("{span:016x}")).copied(),
                    None => operation.times(),
                });
            }
        }
    }
}

/// The `truth.json` beside a file of a simulated run.
fn truth_beside(file: &Path) -> Option<PathBuf> {
    let name = file.file_name()?.to_str()?;
    let is_of_a_run = |known| name.strip_prefix(known).is_some_and(|rest| matches!(rest, "" | ".gz" | ".zst"));
    let path = file.with_file_name("truth.json");
    (OPERATIONS.into_iter().any(is_of_a_run) && path.is_file()).then_some(path)
}

fn apply(truth: &Truth, result: &mut CheckResult) {
    for example in result.counterexamples.iter_mut().filter(|example| example.faults.is_empty()) {
        // The `truth.json` of another run would show faults that never happened.
        if example.operations.iter().all(|operation| truth.nodes.contains(&operation.process)) {
            example.note_faults(&truth.windows, |operation| match &operation.span_id {
                Some(span) => truth.operations.get(span).copied(),
                None => Some((operation.call_ns?, operation.return_ns)),
            });
        }
    }
}
