//! The wording of changed calls, which the text and the page share.

use super::style::{BAD, GOOD, HEAD};
use causet_checkers::order::Sort;
use causet_report::outcome::{Aspect, CallChange, CallStats, ChangeKind, Changes, Finding, Report};
use causet_report::units::{show_count as count, show_duration as duration};

/// Number of calls on a page if none differs.
pub(super) const UNCHANGED: usize = 10;
pub(super) const COLUMNS: [&str; 8] = ["caller", "call", "change", "calls", "errors", "p50", "p95", "p99"];

/// `12 of 96 kinds of calls changed: 10 for the worse`.
pub(super) fn summary(changes: &Changes, has_cause: bool) -> String {
    let all = changes.calls.len() as u64;
    let worse = changes.calls.iter().filter(|call| call.severity.is_some()).count() as u64;
    match changes.significant {
        0 if changes.has_too_few_traces() => {
            format!("none of {} changed significantly, but the traces are too few to tell", kinds(all))
        }
        0 if has_cause => format!("over the whole input, none of {} changed significantly on its own", kinds(all)),
        0 => format!("{GOOD}✓{GOOD:#} none of {} changed significantly", kinds(all)),
        changed => {
            let style = if worse > 0 { BAD } else { HEAD };
            format!("{style}{} changed significantly{style:#}, {} for the worse", kinds(changed), count(worse))
        }
    }
}

/// The changes of structure in a comparison, the most severe first.
pub(super) fn structural(report: &Report) -> Vec<&Finding> {
    report.analysis.findings.iter().filter(|finding| finding.rule == Finding::STRUCTURE).collect()
}

fn kinds(number: u64) -> String {
    format!("{} kind{} of calls", count(number), if number == 1 { "" } else { "s" })
}

/// The calls that differ plainly, though not significantly; the largest difference in time first.
pub(super) fn differences(changes: &Changes) -> Vec<CallChange> {
    let difference = |call: &CallChange| {
        let (base, head) = (call.base.unwrap_or_default(), call.head.unwrap_or_default());
        let calls_ratio =
            head.calls as f64 * changes.base.traces as f64 / (base.calls * changes.head.traces).max(1) as f64;
        let (is_in_both, ns) = (call.kind == ChangeKind::Both, base.p50_ns.abs_diff(head.p50_ns));
        let aspects = [
            (Aspect::Calls, !is_in_both || !(0.67..1.5).contains(&calls_ratio)),
            (Aspect::Errors, is_in_both && (base.error_rate() - head.error_rate()).abs() >= 0.25),
            (Aspect::Latency, is_in_both && ns > (base.p50_ns.min(head.p50_ns) / 2).max(1_000_000)),
        ];
        let changed: Vec<Aspect> =
            aspects.into_iter().filter(|(_, differs)| *differs).map(|(aspect, _)| aspect).collect();
        (!changed.is_empty()).then(|| (ns, CallChange { changed, calls_ratio, ..call.clone() }))
    };
    let mut found: Vec<_> =
        changes.calls.iter().filter(|call| call.changed.is_empty()).filter_map(difference).collect();
    found.order_by_number(|(ns, _)| std::cmp::Reverse(*ns));
    found.into_iter().map(|(_, call)| call).collect()
}

pub(super) const UNPROVEN: &str = "Differences, which may be chance";

/// `vanished`, `slower ×74, more errors`.
pub(super) fn what(call: &CallChange) -> String {
    let ratio = |new: f64, old: f64| {
        let factor = (new / old.max(f64::MIN_POSITIVE)).max(old / new.max(f64::MIN_POSITIVE));
        if factor < 9.95 { format!("×{factor:.1}") } else { format!("×{factor:.0}") }
    };
    let (base, head) = (call.base.unwrap_or_default(), call.head.unwrap_or_default());
    let aspect = |aspect: &Aspect| match (aspect, call.kind) {
        (Aspect::Calls, ChangeKind::New) => "new".to_owned(),
        (Aspect::Calls, ChangeKind::Vanished) => "vanished".to_owned(),
        (Aspect::Calls, ChangeKind::Both) => {
            let more = if call.calls_ratio > 1.0 { "more" } else { "fewer" };
            // The counts beside it are totals, which also follow the number of requests.
            let agrees = head.calls != base.calls && (head.calls > base.calls) == (call.calls_ratio > 1.0);
            let per = if agrees { "" } else { " per request" };
            format!("{more} calls{per} {}", ratio(call.calls_ratio, 1.0))
        }
        (Aspect::Errors, _) if head.error_rate() > base.error_rate() => "more errors".to_owned(),
        (Aspect::Errors, _) if is_only_worse(call) => "more errors for the same requests".to_owned(),
        (Aspect::Errors, _) => "fewer errors".to_owned(),
        (Aspect::Latency, _) => {
            let [old, new] = telling_latencies(call);
            if new <= old && is_only_worse(call) {
                return "slower for the same requests".to_owned();
            }
            let slower = if new > old { "slower" } else { "faster" };
            format!("{slower} {}", ratio(new as f64, old as f64))
        }
    };
    call.changed.iter().map(aspect).collect::<Vec<_>>().join(", ")
}

/// Whether [`what`] says "slower" of a call that became worse.
pub(super) fn is_slower(call: &CallChange) -> bool {
    let [old, new] = telling_latencies(call);
    call.severity.is_some() && call.changed.contains(&Aspect::Latency) && (new > old || is_only_worse(call))
}

/// With another mix of requests, the totals may improve although each kind is worse.
fn is_only_worse(call: &CallChange) -> bool {
    call.severity.is_some() && call.changed.len() == 1
}

/// The old and the new median or 95th percentile, whichever changed more. If both hardly did, only few calls are slower, and
/// the 99th percentile tells.
fn telling_latencies(call: &CallChange) -> [u64; 2] {
    let (base, head) = (call.base.unwrap_or_default(), call.head.unwrap_or_default());
    let [p50, p95, p99] = [[base.p50_ns, head.p50_ns], [base.p95_ns, head.p95_ns], [base.p99_ns, head.p99_ns]];
    let size = |[old, new]: [u64; 2]| ((new + 1) as f64 / (old + 1) as f64).ln().abs();

    let most = if size(p95) > size(p50) { p95 } else { p50 };
    let slight = 1.1f64.ln();
    if size(most) < slight.max(size(p99) / 5.0) && size(p50) < slight { p99 } else { most }
}

/// Calls, errors and percentiles, before and after.
pub(super) fn numbers(call: &CallChange) -> [String; 5] {
    let pair = |of: fn(&CallStats) -> String| {
        let [old, new] = [&call.base, &call.head].map(|stats| stats.as_ref().map_or_else(|| "–".to_owned(), of));
        if old == new { old } else { format!("{old} → {new}") }
    };
    [
        pair(|stats| count(stats.calls)),
        pair(|stats| if stats.errors == 0 { "–".into() } else { format!("{:.1} %", 100.0 * stats.error_rate()) }),
        pair(|stats| duration(stats.p50_ns)),
        pair(|stats| duration(stats.p95_ns)),
        pair(|stats| duration(stats.p99_ns)),
    ]
}

/// The change of a call in one line.
pub(super) fn sentence(call: &CallChange) -> String {
    let [calls, errors, p50, p95, _] = numbers(call);
    format!("{}: {calls} calls, errors {errors}, p50 {p50}, p95 {p95}", what(call))
}
