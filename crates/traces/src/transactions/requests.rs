//! Divides a trace into requests: the work of one process for a server span, a consumer span or a root span.

use crate::calls::Family;
use crate::store::{SpanKind, StoredSpan};
use std::collections::BTreeMap;

/// The spans of one request.
pub struct RequestSpans<'a> {
    /// `None` if that span is missing.
    pub head: Option<StoredSpan<'a>>,
    /// In the order of their starts, with the head.
    pub spans: Vec<StoredSpan<'a>>,
}

fn is_entry(span: StoredSpan<'_>) -> bool {
    matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
}

fn begins_request(span: StoredSpan<'_>, family: &Family) -> bool {
    is_entry(span)
        || family.parent(span.index()).is_none_or(|parent| span.store().span(parent).process() != span.process())
}

/// The requests of a trace. The children of a missing span are one request.
pub fn requests_of<'a>(trace: impl Iterator<Item = StoredSpan<'a>>, family: &Family) -> Vec<RequestSpans<'a>> {
    let mut requests: BTreeMap<u64, RequestSpans<'a>> = BTreeMap::new();
    for top in trace.filter(|span| begins_request(*span, family)) {
        let is_orphan = top.parent() != 0 && family.parent(top.index()).is_none() && !is_entry(top);
        let members = requests.entry(if is_orphan { top.parent() } else { top.id() });
        let members = members.or_insert(RequestSpans { head: (!is_orphan).then_some(top), spans: Vec::new() });

        let mut pending = vec![top];
        while let Some(span) = pending.pop() {
            let children = family.children(span.index()).iter().map(|&child| span.store().span(child as usize));
            pending.extend(children.filter(|child| !begins_request(*child, family)));
            members.spans.push(span);
        }
    }

    // Where starts are whole milliseconds, the order of export tells which statement ended first.
    requests.values_mut().for_each(|members| members.spans.sort_by_key(|span| (span.start(), span.index())));
    requests.into_values().collect()
}
