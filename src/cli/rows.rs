//! `--limit`: shortens the tables of a report in every format. Findings are not shortened here, because gates and
//! comparisons need all of them; only the text report shows fewer.

use causet_report::outcome::{Extent, Filtered, Order, Report};
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;

/// Removes the rows beyond the limit, and counts them.
pub(super) fn limit(report: &mut Report, limit: Option<usize>, read: &SpanStore) {
    let Some(limit) = limit.filter(|limit| *limit > 0) else { return };
    let mut omitted = BTreeMap::new();
    if let Some(tables) = &mut report.analysis.tables {
        cut(&mut tables.operations, "operations", limit, &mut omitted);
        cut(&mut tables.dependencies, "dependencies", limit, &mut omitted);
        cut(&mut tables.critical_path, "critical_path", limit, &mut omitted);
        cut(&mut tables.slowest, "slowest_traces", limit, &mut omitted);
    }
    if let Some(trace) = &mut report.analysis.trace {
        omitted.extend((trace.rows.len() > limit).then(|| ("trace".to_owned(), (trace.rows.len() - limit) as u64)));
        let mut is_shown = trace.telling_rows(limit).into_iter();
        trace.rows.retain(|_| is_shown.next() == Some(true));
    }
    if let Some(Order::Concurrent(found)) = &mut report.order {
        cut(&mut found.concurrent, "concurrent", limit, &mut omitted);
        cut(&mut found.unknown, "unknown", limit, &mut omitted);
    }
    if !omitted.is_empty() {
        let all = Extent { traces: read.traces().len() as u64, spans: read.len() as u64 };
        let unfiltered = || Filtered { read: all, matching: all, ..Filtered::default() };
        report.filtered.get_or_insert_with(unfiltered).rows = omitted;
    }
}

/// Shortens the tables of an analysis, which may have been merged from partitions, and so has no store.
pub(super) fn limit_merged(report: &mut Report, most: Option<usize>) {
    limit(report, most, &SpanStore::default());
    let all = report.analysis.summary.map(|summary| Extent { traces: summary.traces, spans: summary.spans });
    if let Some((filtered, all)) = report.filtered.as_mut().filter(|filtered| filtered.asked.is_empty()).zip(all) {
        (filtered.read, filtered.matching) = (all, all);
    }
}

fn cut<T>(table: &mut Vec<T>, name: &str, limit: usize, omitted: &mut BTreeMap<String, u64>) {
    if table.len() > limit {
        omitted.insert(name.to_owned(), (table.len() - limit) as u64);
        table.truncate(limit);
    }
}

/// Removes the operations that the text only counts, before each of them is searched for private values and control characters.
pub(super) fn drop_unprinted(report: &mut Report, printed: usize) {
    let (Some(tables), Some(summary)) = (&mut report.analysis.tables, report.analysis.summary) else { return };

    // With one row more, the layout still leaves room for the line that counts the others.
    let kept = printed.saturating_add(1);
    let mut omitted = BTreeMap::new();
    cut(&mut tables.operations, "operations", kept, &mut omitted);
    cut(&mut tables.critical_path, "critical_path", kept, &mut omitted);

    let all = Extent { traces: summary.traces, spans: summary.spans };
    for (table, rows) in omitted {
        let filtered =
            report.filtered.get_or_insert_with(|| Filtered { read: all, matching: all, ..Filtered::default() });
        *filtered.rows.entry(table).or_default() += rows;
    }
}
