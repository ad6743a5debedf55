//! The faults of a run, as recorded in the `truth.json` of a simulated one, the `faults.json` of a real one, or the history of a test.

use crate::Context;
use crate::inputs::runs::is_named;
pub(crate) use crate::inputs::runs::is_of_run;
use causet_checkers::Doubt;
use causet_checkers::history::{FaultTally, History, MarkedFault};
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_formats::input::again;
use causet_harness::runner::{HISTORY_FILE, RUN_FILE, RunManifest, TRACES_FILE, TRUTH_FILE};
use causet_lab::truth::{self, Truth};
use causet_report::outcome::{Answer, CheckResult, FaultWindow, RemarkKind, Report, Uncertainty};
use causet_report::units::{counted, show_count};
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;
use std::path::Path;

/// Whether a history is in the directory of a simulated run, which begins in the initial state of its model.
pub(crate) fn is_simulated(history: &Path) -> bool {
    is_named(history, HISTORY_FILE) && [TRUTH_FILE, RUN_FILE].iter().all(|name| history.with_file_name(name).is_file())
}

/// All faults of the run that has written a file, by the clock of the file's operations. `carrier` has their spans if the file
/// is the traces.
///
/// # Errors
/// The list of faults beside the file can't be read.
pub(crate) fn injected(
    file: &Path,
    history: &History,
    carrier: Option<&SpanStore>,
) -> Result<Option<Vec<FaultWindow>>, String> {
    let in_truth = |message| format!("{}: {message}", file.with_file_name(TRUTH_FILE).display());
    let found = match RunManifest::beside(file).transpose()? {
        Some(run) => Some((run.faults, carrier.map_or(0, |_| run.epoch_ns))),
        None => truth_beside(file).transpose().map_err(in_truth)?.and_then(|truth| {
            // The `truth.json` of another run has other clients.
            truth.nodes.iter().find(|node| !history.is_empty() && *node == history.process(0))?;
            let shift = |spans: &SpanStore| {
                let span = spans.span(history.position(0)? as usize).id();
                history.time_ns(0)?.0.checked_sub(truth.operations.get(&format!("{span:016x}"))?.0)
            };
            let shift = carrier.map_or(Some(0), shift)?;
            Some((truth.windows, shift))
        }),
    };
    let Some((windows, shift)) = found else { return Ok(None) };
    let shifted = |window: FaultWindow| FaultWindow {
        start_ns: window.start_ns.saturating_add(shift),
        end_ns: window.end_ns.map(|end| end.saturating_add(shift)),
        ..window
    };
    Ok(Some(windows.into_iter().map(shifted).collect()))
}

/// The faults that the test of a history has marked.
pub(crate) fn marked(history: &History) -> Vec<FaultWindow> {
    let window = |MarkedFault { name, start, end }: &MarkedFault| FaultWindow {
        kind: name.clone(),
        nodes: Vec::new(),
        start_ns: *start,
        end_ns: *end,
    };
    history.marked_faults().iter().map(window).collect()
}

/// Adds the marked faults of a history to its report, and withholds the passes if one was not tested.
pub(super) fn weigh_marked(history: &History, input: &str, report: &mut Report) {
    let windows = marked(history);
    if windows.is_empty() {
        return;
    }

    for (number, (window, FaultTally { during, after, .. })) in (1..).zip(windows.iter().zip(history.fault_tallies())) {
        let (during, after) = (counted(during, "operation"), show_count(after));
        let text = format!("fault {number}, {}: {during} succeeded during it, and {after} after it", window.kind);
        report.remark(input, RemarkKind::Note, [text]);
    }

    let untested = history.untested_fault();
    for result in &mut report.results {
        for example in &mut result.counterexamples {
            example.note_faults(&windows, |op| Some((op.call_ns.unwrap_or(op.call), op.return_ns.or(op.ret))));
        }

        let Some(text) = &untested else { continue };
        if result.answer == Answer::Holds {
            result.withhold(Keys::All, Withheld::Passes, Uncertainty::asking(Doubt::UntestedFault, text));
        } else if result.is_violated_as_recorded() {
            result.doubt.get_or_insert(Doubt::UntestedFault);
        }
    }
}

/// Adds the active faults to the counterexamples of runs.
pub(crate) fn note(report: &mut Report, context: &Context) {
    let mut read: BTreeMap<String, Option<Truth>> = BTreeMap::new();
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
        for file in &files {
            let load = || {
                let path = Path::new(file).with_file_name(TRUTH_FILE);
                let note = |message| context.note(&format!("{}: no faults are shown: {message}", path.display()));
                truth_beside(Path::new(file))?.map_err(note).ok()
            };
            if let Some(truth) = read.entry(file.clone()).or_insert_with(load) {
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
fn truth_beside(file: &Path) -> Option<Result<Truth, String>> {
    Some(truth_text(file)?.and_then(|text| truth::parse(&text)))
}

/// Its content.
pub(super) fn truth_text(file: &Path) -> Option<Result<String, String>> {
    let path = file.with_file_name(TRUTH_FILE);
    let content =
        [HISTORY_FILE, TRACES_FILE].iter().any(|name| is_named(file, name)).then(|| again::content(&path))??;
    Some(content.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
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
