//! Two groups of traces in; what changed from one to the other out.

use super::{Context, Data};
use crate::calls::Family;
use crate::compare::{Calls, changes, distinctions};
use crate::outcome::{Changes, FullReport, Report, Severity, Unknown};
use crate::overview::timeline;
use crate::root_cause::{self, Traffic};
use crate::store::repair::Renaming;

/// Compares the calls of two groups of traces: how many there are, how many fail, and how long they take. Changes for the
/// worse of severity `fail_on` and above are violations; without it, none are.
pub fn diff(base: &Data, head: &Data, fail_on: Option<Severity>, context: &Context) -> Report {
    full_diff(base, head, fail_on, context).report
}

/// The same with the repairs of the traces.
pub(crate) fn full_diff(base: &Data, head: &Data, fail_on: Option<Severity>, context: &Context) -> FullReport {
    let mut report = FullReport::from(Report { fail_on, ..base.report("diff") });
    [base, head].iter().for_each(|data| data.note_histories(context));
    report.inputs.extend(head.inputs.iter().cloned());
    report.errors.extend(head.errors.iter().cloned());
    let after = |cause: Unknown| Unknown::new(cause.kind, format!("{} before the traces were compared", cause.detail));
    report.cause = context.stopped().map(after);
    if report.cause.is_some() || base.spans.is_empty() || head.spans.is_empty() {
        return report;
    }
    context.begin("comparing calls");
    let renaming = Renaming::of(&[&base.spans, &head.spans]);
    let repaired = [base, head].map(|data| data.spans.repaired().with_names(&renaming));
    report.add_repairs(repaired.iter().flat_map(super::repair::repairs_of));
    let [base, head] = [&*repaired[0].store, &*repaired[1].store];
    let families = [base, head].map(Family::new);
    let [old, new] =
        [(base, &families[0]), (head, &families[1])].map(|(store, family)| Calls::new(store, family, |_| true));
    let (distinctions, timeline) = (distinctions(head, &families[1]), timeline(head, &families[1]));
    report.diff = Some(Changes { distinctions, timeline, ..changes(&old, &new) });
    context.begin("root causes");
    let normal = Traffic::new(base, &families[0]);
    root_cause::compare(head, &families[1], Some(&normal), &mut report.analysis);
    // A cause can be proven where no single kind of call is; then it is a finding, for the verdict.
    let is_shown = report.diff.iter().flat_map(|diff| &diff.calls).any(|call| call.severity.is_some());
    let causes = report.analysis.root_causes.iter().filter(|_| !is_shown);
    report.analysis.findings = causes.filter_map(root_cause::finding).collect();
    report.note_losses();
    context.exhibit_traces(head, &report);
    report
}
