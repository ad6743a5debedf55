//! Compares each test with itself: in two runs, for `diff --by-test`, or with the committed file, for the gate.

use crate::calls::Family;
use crate::compare::structure::{TestComparison, TestRuns};
use crate::pipeline::inputs::blind_spots::BlindSpots;
use crate::pipeline::{Context, Inputs, fold_traces};
use crate::units::counted;
use causet_report::outcome::{Answer, Gap, Report, Severity, TestChange, TestChangeKind, Warning};
use causet_report::outcome::{Completeness, Coverage, Judge, OmissionEffect};

pub(crate) fn diff(
    base: &Inputs,
    head: &Inputs,
    fail_on: Option<Severity>,
    context: &Context,
) -> Result<Report, String> {
    let mut report = Report::new("diff");
    let base = read(base, context, &mut report)?;
    let head = read(head, context, &mut report)?;

    report.cause = context.stopped().or(report.cause.take());
    if !report.errors.is_empty() || context.stopped().is_some() {
        return Ok(report);
    }
    compare(&base, &head, fail_on, "tests", &mut report);

    report.require_whole_inputs();
    let incomplete = [&base, &head].into_iter().find_map(incompleteness).map(|message| unknown("tests", message));
    report.gate.get_or_insert_default().gaps.extend(incomplete);
    Ok(report)
}

fn read(inputs: &Inputs, context: &Context, report: &mut Report) -> Result<TestRuns, String> {
    let ((runs, unseen), data) =
        fold_traces(inputs, context, <(TestRuns, BlindSpots)>::default, |(runs, unseen), spans| {
            let repaired = spans.repaired();
            let family = Family::new(&repaired.store);
            unseen.add(&repaired, &family);
            runs.merge(TestRuns::new(&repaired.store, &family));
            Ok(())
        })?;

    data.note_histories(context);
    report.append(data.new_report("diff"));
    unseen.name_in(report);
    Ok(runs)
}

fn unknown(place: &str, message: String) -> Gap {
    Gap::new(Answer::Unknown, place, message)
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
    report: &mut Report,
) -> bool {
    let mut comparison = base.compare(head);
    let mut coverage = coverage(&comparison, head);
    if report.completeness() == Completeness::Partial {
        let is_absence =
            |change: &TestChange| matches!(change.kind, TestChangeKind::LostLock | TestChangeKind::LostTransaction);
        if comparison.changes.extract_if(.., |change| is_absence(change)).count() > 0 {
            let message = "a lock or a transaction is gone, but its spans may be in the missing part of the input";
            coverage.doubt("a lock or a transaction may be lost", message.to_owned());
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
        coverage.doubt("nothing could be compared", format!("nothing could be compared, because {reason}"));
        gate.cover(place, coverage);
        return is_outdated;
    }
    gate.cover(place, coverage);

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

/// A project may run a part of its tests, or add some, so the tests that only one run has withhold no pass.
fn coverage(comparison: &TestComparison, head: &TestRuns) -> Coverage {
    let TestComparison { tests, requests, calls, new_tests, absent_tests, incomplete_tests, .. } = *comparison;
    let ran = head.tests() as u64;
    let extent = format!("{} of {}", counted(calls, "statement"), counted(requests, "request"));
    let mut coverage = Coverage::given(Judge::Tests, ran + absent_tests).decided(tests).with_extent(extent);

    coverage.omit(new_tests, "new", OmissionEffect::Named);
    coverage.omit(absent_tests, "not in this run", OmissionEffect::Named);
    coverage.omit(incomplete_tests, "with a missing span", OmissionEffect::Named);
    coverage.omit(
        ran.saturating_sub(tests + new_tests + incomplete_tests),
        "with other requests",
        OmissionEffect::Named,
    );

    let unclear = comparison.changes.iter().filter(|change| change.kind == TestChangeKind::NotUnderstood);
    coverage.name(unclear.count() as u64, "change", "not understood");
    coverage.name(comparison.edited_tests.len() as u64, "test", "compared only up to a new request");
    coverage.name(comparison.unnamed_requests, "request", "outside of tests");
    coverage
}
