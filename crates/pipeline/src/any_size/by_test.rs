//! Compares each test with itself: in two runs, for `diff --by-test`, or with the committed file, for the gate.

use crate::inputs::blind_spots::BlindSpots;
use crate::{Context, Inputs, fold_traces};
use causet_analyses::compare::structure::{TestComparison, TestRuns};
use causet_report::outcome::{Answer, Gap, Report, Severity, TestChange, TestChangeKind, Warning};
use causet_report::outcome::{Completeness, Coverage, Judge, OmissionEffect};
use causet_report::units::counted;
use causet_traces::calls::Family;

/// What the user has asked of the comparison.
#[derive(Clone, Copy)]
pub struct Policy {
    pub fail_on: Option<Severity>,
    pub accepts_unrecorded_sql: bool,
}

pub fn diff(base: &Inputs, head: &Inputs, policy: Policy, context: &Context) -> Result<Report, String> {
    let mut report = Report::new("diff");
    let base = read(base, context, &mut report)?;
    let head = read(head, context, &mut report)?;

    report.cause = context.stopped().or(report.cause.take());
    if !report.errors.is_empty() || context.stopped().is_some() {
        return Ok(report);
    }
    compare(&base, &head, policy, "tests", &mut report);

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
    report.append(data.report("diff"));
    unseen.name_in(report);
    Ok(runs)
}

fn unknown(place: &str, message: String) -> Gap {
    Gap::new(Answer::Unknown, place, message)
}

pub(crate) fn incompleteness(runs: &TestRuns) -> Option<String> {
    Some(format!("a test whose trace lacks a span can't be compared, such as {}", runs.incomplete_test()?))
}

/// Adds the changes to a report. Returns whether the earlier run is out of date.
pub(crate) fn compare(base: &TestRuns, head: &TestRuns, policy: Policy, place: &str, report: &mut Report) -> bool {
    let mut comparison = base.compare(head);
    let mut coverage = coverage(&comparison, head);
    account_for_sql(&mut coverage, &comparison, base, head, policy);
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
        let message = format!(
            "compared in full only up to their first new request: {}, such as {first}",
            counted(edited, "test")
        );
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
    report.set_test_changes(comparison.changes, policy.fail_on, summary);
    is_outdated
}

/// A project may run a part of its tests, or add some, so the tests that only one run has withhold no pass.
fn coverage(comparison: &TestComparison, head: &TestRuns) -> Coverage {
    let TestComparison { requests, absent_requests, incomplete_requests, later_requests, new_requests, .. } =
        *comparison;
    let known = requests + absent_requests + incomplete_requests + later_requests;
    let extent = counted(comparison.statements, "statement");
    let mut coverage = Coverage::given(Judge::Tests, known).decided(requests).with_extent(extent);

    coverage.name(new_requests, "request", if new_requests == 1 { "is new" } else { "are new" });
    coverage.omit(absent_requests, "not in this run", OmissionEffect::Named);
    coverage.omit(incomplete_requests, "in tests with a missing span", OmissionEffect::Named);
    coverage.omit(later_requests, "after a new one", OmissionEffect::Named);

    let unclear = comparison.changes.iter().filter(|change| change.kind == TestChangeKind::NotUnderstood);
    coverage.name(unclear.count() as u64, "change", "not understood");
    coverage.name(comparison.unnamed_requests, "request", "outside of tests");
    if !head.newly_visible().is_empty() {
        coverage.note("what is newly visible is not compared", OmissionEffect::Named);
    }
    coverage
}

/// Withholds the pass if there are signs of SQL that was not compared. An application without a database shows none.
fn account_for_sql(
    coverage: &mut Coverage,
    comparison: &TestComparison,
    base: &TestRuns,
    head: &TestRuns,
    policy: Policy,
) {
    let drivers = Vec::from_iter(base.unrecorded_drivers() | head.unrecorded_drivers()).join(", ");
    let has_compared_none = comparison.statements == 0 && comparison.requests > 0;
    let none_compared = has_compared_none.then(|| "no statement was compared".to_owned());

    let (reason, effect) = if !drivers.is_empty() {
        let lost = comparison.lost_sql.as_ref().map(|handler| format!("{handler} has lost its SQL"));
        (format!("the SQL of {drivers} is not recorded"), none_compared.or(lost))
    } else if has_compared_none && base.has_sql() {
        let detail = "the earlier run has SQL, but no compared request has any now; \
            either its driver is not recorded, or the tests with SQL did not run";
        return coverage.doubt("no statement was compared", detail.to_owned());
    } else if has_compared_none && (base.has_unnamed_sql() || head.has_unnamed_sql()) {
        ("the SQL is in requests outside of tests".to_owned(), none_compared)
    } else {
        return;
    };

    match effect.filter(|_| !policy.accepts_unrecorded_sql) {
        Some(effect) => {
            let detail =
                format!("{effect}, and {reason}; `accept-unrecorded-sql = true` in [run] of causet.toml accepts that");
            coverage.doubt(reason, detail);
        }
        None => coverage.note(reason, OmissionEffect::Named),
    }
}
