//! Repairs of trace ids, span ids and parents.

use crate::store::{SpanId, SpanKind, SpanStore, StoredSpan};
use foldhash::{HashMap, HashSet};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Libraries with 64-bit ids keep only the lower half of a trace id. Their spans join the one trace that has this half.
pub(super) fn join_cut_traces(store: &mut Cow<'_, SpanStore>) -> usize {
    let numbered = || store.traces.iter().copied().zip(0u32..);
    let mut short: HashMap<u128, Vec<u32>> =
        numbered().filter(|(id, _)| id >> 64 == 0).map(|(id, _)| (id, Vec::new())).collect();
    if short.is_empty() {
        return 0;
    }
    for (id, trace) in numbered().filter(|(id, _)| id >> 64 != 0) {
        short.entry(u128::from(id as u64)).and_modify(|whole| whole.push(trace));
    }
    let joined = |(id, trace): (u128, u32)| match short.get(&id).map(Vec::as_slice) {
        Some(&[whole]) => whole,
        _ => trace,
    };
    let joined: Vec<u32> = numbered().map(joined).collect();
    let moved = store.spans.trace.iter().filter(|trace| joined[**trace as usize] != **trace).count();
    if moved > 0 {
        let store = store.to_mut();
        store.has_distinct_ids = false;
        store.spans.trace.iter_mut().for_each(|trace| *trace = joined[*trace as usize]);
        // This numbers the remaining traces anew.
        *store = store.select(&vec![true; store.len()]);
    }
    moved
}

/// The positions of the spans that have the ids of another one, by trace and id.
pub(super) fn namesakes(store: &SpanStore, first: usize) -> BTreeMap<(usize, SpanId), Vec<usize>> {
    let mut by_id: BTreeMap<(usize, SpanId), Vec<usize>> = BTreeMap::new();
    for span in store.suspects(first).into_iter().map(|span| store.span(span as usize)) {
        by_id.entry((span.trace(), span.id())).or_default().push(span.index());
    }
    by_id.retain(|_, spans| spans.len() > 1);
    by_id
}

/// With B3 propagation, the client span and the server span of a call share an id. The server span gets a new id and becomes a
/// child of the client span; the server's spans below the shared id become its children. Returns the new id and parent of
/// each changed span from position `first` on.
pub fn shared_ids(store: &SpanStore, first: usize) -> BTreeMap<usize, (SpanId, SpanId)> {
    let is = |kind: SpanKind, span: &usize| store.span(*span).kind() == kind;
    let mut shared = namesakes(store, first);
    shared.retain(|_, sides| sides.iter().any(|side| is(SpanKind::Client, side)));
    let mut changes = BTreeMap::new();
    if shared.is_empty() {
        return changes;
    }
    let spans = || (first..store.len()).map(|span| store.span(span));
    let mut taken: HashSet<(usize, SpanId)> = spans().map(|span| (span.trace(), span.id())).collect();
    // By trace, shared id and service.
    let mut servers = HashMap::default();
    for ((trace, id), sides) in shared {
        let candidates =
            (0..).map(|n| id.wrapping_add(n).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29).wrapping_add(1));
        let unused = candidates.filter(|own| *own != 0 && taken.insert((trace, *own)));
        for (server, own) in sides.into_iter().filter(|side| is(SpanKind::Server, side)).zip(unused) {
            servers.entry((trace, id, store.span(server).service())).or_insert(own);
            changes.insert(server, (own, id));
        }
    }
    for span in spans() {
        if let Some(&own) = servers.get(&(span.trace(), span.parent(), span.service())) {
            changes.entry(span.index()).or_insert((span.id(), own));
        }
    }
    changes
}

pub(super) fn separate_shared(store: &mut Cow<'_, SpanStore>) -> usize {
    let mut servers = 0;
    for (span, (id, parent)) in shared_ids(store, 0) {
        let spans = &mut store.to_mut().spans;
        servers += usize::from(spans.id[span] != id);
        spans.id[span] = id;
        spans.parent[span] = parent;
    }
    servers
}

/// A span without a parent that links to an earlier span of its own trace, as a consumer does with `FOLLOWS_FROM`, becomes its
/// child.
pub(super) fn adopt_linked(store: &mut Cow<'_, SpanStore>) -> usize {
    let inner_links = |span: StoredSpan<'_>| {
        let links = span.links().filter(|link| link.trace_id == span.trace_id() && link.span_id != span.id());
        links.map(|link| link.span_id).collect::<Vec<SpanId>>()
    };
    let roots = || store.iter().filter(|span| span.parent() == 0);
    if !store.has_links() || roots().all(|span| inner_links(span).is_empty()) {
        return 0;
    }
    let starts: HashMap<(usize, SpanId), u64> =
        store.iter().map(|span| ((span.trace(), span.id()), span.start())).collect();
    // The first root stays one, although it may link to its descendants.
    let mut first_roots: HashMap<usize, u64> = HashMap::default();
    for root in roots() {
        first_roots.entry(root.trace()).and_modify(|start| *start = root.start().min(*start)).or_insert(root.start());
    }
    let adopted = roots().filter(|span| span.start() > first_roots[&span.trace()]).filter_map(|span| {
        let is_earlier = |id: &SpanId| starts.get(&(span.trace(), *id)).is_some_and(|start| *start < span.start());
        Some((span.index(), inner_links(span).into_iter().find(is_earlier)?))
    });
    let adopted: Vec<(usize, SpanId)> = adopted.collect();
    adopted.iter().for_each(|&(span, parent)| store.to_mut().spans.parent[span] = parent);
    adopted.len()
}
