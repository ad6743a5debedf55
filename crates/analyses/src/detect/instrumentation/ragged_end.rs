//! Whether a recording looks like that of a running system. No detector reports that, but the report mentions it.

use crate::detect::View;
use causet_traces::store::{SpanKind, StoredSpan};
use foldhash::HashSet;

/// Whether a span after the watermark lacks a parent or a server span, which others of its class have.
pub(in crate::detect) fn is_ragged(view: &View<'_>) -> bool {
    let (store, family) = (view.store, view.graph.family());
    let lacks_parent = |span: StoredSpan<'_>| span.parent() != 0 && family.parent(span.index()).is_none();
    let lacks_server = |span: StoredSpan<'_>| {
        span.kind() == SpanKind::Client && !span.has_failed() && family.children(span.index()).is_empty()
    };
    let is_incomplete = |span: StoredSpan<'_>| lacks_parent(span) || lacks_server(span);

    let classes = store.classes();
    let late = store.iter().filter(|span| view.watermark.precedes(*span) && is_incomplete(*span));
    let late: HashSet<usize> = late.map(|span| classes.of(span)).collect();
    let mut alike = classes.select(store, |span| late.contains(&classes.of(span)));
    !late.is_empty() && alike.any(|span| !span.has_failed() && !is_incomplete(span))
}
