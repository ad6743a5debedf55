//! Compares each test with itself: in two runs, for `diff --by-test`, or with the committed file, for the gate.

use crate::calls::Family;
use crate::compare::structure::TestRuns;
use crate::outcome::{Answer, FullReport, Gap, Report, Severity, TestChange, TestChangeKind, Warning};
use crate::pipeline::{Context, Inputs, fold_traces};
use crate::units::counted;
use causet_report::outcome::Completeness;

pub(crate) fn diff(
    base: &Inputs,
    head: &Inputs,
    fail_on: Option<Severity>,
    context: &Context,
) -> Result<FullReport, String> {
    let mut report = FullReport::from(Report::new("diff"));
    let base = read(base, context, &mut report)?;
    let head = read(head, context, &mut report)?;

    report.cause = context.stopped().or(report.cause.take());
    if !report.errors.is_empty() || context.stopped().is_some() {
        return Ok(report);
    }
    compare(&base, &head, fail_on, "tests", &mut report);

    let Report { inputs, gate, .. } = &mut report.report;
    let lost = inputs.iter().filter_map(|input| Some(unknown(&input.path, input.lost()?)));
    let incomplete = [&base, &head].into_iter().find_map(incompleteness).map(|message| unknown("tests", message));
    gate.get_or_insert_default().gaps.extend(lost.chain(incomplete));
    Ok(report)
}

fn read(inputs: &Inputs, context: &Context, report: &mut FullReport) -> Result<TestRuns, String> {
    let (runs, data) = fold_traces(inputs, context, TestRuns::default, |runs, spans| {
        let store = spans.repaired().store;
        runs.merge(TestRuns::new(&store, &Family::new(&store)));
        Ok(())
    })?;

    data.note_histories(context);
    report.append(data.report("diff").into());
    Ok(runs)
}

fn unknown(place: &str, message: String) -> Gap {
    Gap { answer: Answer::Unknown, place: place.to_owned(), message }
}

pub(in crate::pipeline) fn incompleteness(runs: &TestRuns) -> Option<String> {
    Some(format!("a test whose trace lacks a span can't be compared, such as {}", runs.incomplete_test()?))
}

/// Adds the changes to a report. Returns whether the earlier run is out of date.
pub(in crate::pipeline) fn compare(
    base: &TestRuns,
    head: &TestRuns,
    fail_on: Option<Severity>,
    place: &str,
    report: &mut FullReport,
) -> bool {
    let mut comparison = base.compare(head);
    if report.completeness() == Completeness::Partial {
        let is_absence =
            |change: &TestChange| matches!(change.kind, TestChangeKind::LostLock | TestChangeKind::LostTransaction);
        if comparison.changes.extract_if(.., |change| is_absence(change)).count() > 0 {
            let message = "a lock or a transaction is gone, but its spans may be in the missing part of the input";
            report.gate.get_or_insert_default().gaps.push(unknown(place, message.to_owned()));
        }
    }
    let edited = comparison.edited_tests.len() as u64;
    let is_outdated = !comparison.changes.is_empty() || comparison.new_tests + edited > 0;

    let gate = report.gate.get_or_insert_default();
    if let Some(first) = comparison.edited_tests.first() {
        let message =
            format!("compared only up to their first new request: {}, such as {first}", counted(edited, "test"));
        gate.warnings.push(Warning { place: place.to_owned(), message });
    }
    if comparison.tests == 0 {
        let reason = match base.tests().min(head.tests()) {
            0 => format!("a run has no request with `{}`", TestRuns::NAME_KEY),
            _ => "no test is in both runs with the same requests".to_owned(),
        };
        gate.gaps.push(unknown(place, format!("nothing could be compared, because {reason}")));
        return is_outdated;
    }

    let mut summary =
        format!("compared {} of {}", counted(comparison.requests, "request"), counted(comparison.tests, "test"));
    for (count, noun, reason) in [
        (comparison.new_tests, "new test", ""),
        (comparison.absent_tests, "test", " did not run"),
        (comparison.unnamed_requests, "request", " outside of tests"),
    ] {
        summary.extend((count > 0).then(|| format!("; {}{reason}", counted(count, noun))));
    }
    report.set_test_changes(comparison.changes, fail_on, summary);
    is_outdated
}
