//! The changes between two groups of traces, on the page.

use crate::changes::{COLUMNS, UNCHANGED, UNPROVEN, differences, numbers, what};
use causet_report::outcome::{CallChange, CallStats, Changes};
use causet_report::units::show_duration as duration;

/// As a section of a page, with the latency of each call before and after on one logarithmic scale.
pub(super) fn page(out: &mut String, changes: &Changes, most: usize) {
    let significant: Vec<_> = changes.calls.iter().filter(|call| !call.changed.is_empty()).cloned().collect();
    if significant.is_empty() {
        out.push_str("<p>No kind of call changed significantly.</p>\n");
    }
    rows(out, &significant, most);
    match differences(changes) {
        found if !found.is_empty() && (significant.is_empty() || changes.has_too_few_traces()) => {
            put!(out, "<h3>{UNPROVEN}</h3>");
            rows(out, &found, most);
        }
        _ if significant.is_empty() => rows(out, &changes.calls, most.min(UNCHANGED)),
        _ => {}
    }
}

pub(super) fn rows(out: &mut String, calls: &[CallChange], most: usize) {
    let all = || calls.iter().take(most).flat_map(|call| [call.base, call.head]).flatten();
    let Some((least, longest)) = all().map(|stats| stats.p50_ns).min().zip(all().map(|stats| stats.p99_ns).max())
    else {
        return;
    };
    let least = least.max(longest / 100_000).max(1);
    let place = |ns: u64| (ns.max(least) as f64 / least as f64).ln() / (longest as f64 / least as f64).ln().max(0.1);
    let range = |class: &str, stats: Option<CallStats>| {
        let [p50, p95, p99] = stats.map(|stats| [stats.p50_ns, stats.p95_ns, stats.p99_ns].map(place))?;
        Some(format!("<i class=\"{class}\" style=\"--p50:{p50:.3};--p95:{p95:.3};--p99:{p99:.3}\"></i>"))
    };
    let row = |call: &CallChange| {
        let severity = call.severity.map_or("", |severity| severity.id());
        let caller = call.caller.as_ref().map_or_else(String::new, |caller| format!("{} → ", super::name(caller)));
        let name = super::name(&format!("{} {}", call.service, call.title()));
        let link = super::Links::default().to(&call.example.trace_id, &call.example.span_id, &name);
        let change = format!("<span class=\"{severity}\">{}</span>", super::name(&what(call)));
        let ranges: String = [range("was", call.base), range("now", call.head)].into_iter().flatten().collect();
        let texts = [
            format!("<span class=\"dim\">{caller}</span>{link}"),
            change,
            format!("<span class=\"range\">{ranges}</span>"),
        ];
        texts.into_iter().chain(numbers(call)).collect()
    };
    put!(
        out,
        "<p class=\"legend\"><span class=\"was\">reference</span> <span class=\"now\">now</span> The dot is the median, the \
         bar ends at p95, the line at p99; the scale is logarithmic, from {} to {}.</p>",
        duration(least),
        duration(longest)
    );
    let columns = [&COLUMNS[1..3], &["latency"], &COLUMNS[3..]].concat();
    super::table(out, &columns, 3, most, calls.iter().map(row).collect());
}
