//! The critical path of a whole trace: what its last end waited for.
//!
//! A request that answers after 30 ms may have sent a message that is handled 7 s later. The path of the root span explains the
//! response time, but not these 7 s. So the search begins at the span that ends last, and goes from the start of each span to what
//! caused it: its parent, or its previous attempt. If that had already ended, the time between them is a *delay*.
//!
//! Jobs in linked traces are only followed if the caller names them.

use super::critical_path::{PathSegment, critical_path, path_until};
use crate::calls::waiting::{JITTER_OF_SIBLING, aligned, is_leaked};
use crate::calls::{Attempt, Family, Gap};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use foldhash::HashMap;
use std::cmp::Reverse;

/// The path from the start of a root span to the last end of all that it caused.
#[derive(Default)]
pub struct TracePath {
    /// In order of time.
    pub segments: Vec<PathSegment>,
    pub delays: Vec<PathDelay>,
}

/// The time between the end of a cause and the start of its effect.
pub struct PathDelay {
    /// The position of the span that started late.
    pub span: usize,
    /// `None` if the spans do not say why: it may be a timer, a thread pool, or another clock.
    pub gap: Option<Gap>,
    pub ns: u64,
}

/// By the position of a span: what converts its times to the clock of the root span.
struct Offsets(HashMap<usize, i64>);

impl Offsets {
    fn aligned(&self, span: StoredSpan<'_>, time: u64) -> u64 {
        time.saturating_add_signed(self.0.get(&span.index()).copied().unwrap_or(0))
    }
}

impl TracePath {
    /// It is the path of the root span unless other work clearly outlasts that. O(n log n) in the spans of the trace.
    pub fn new(store: &SpanStore, family: &Family, root: StoredSpan<'_>) -> Self {
        let offsets = aligned(store, family, family.by_trace().of(root.trace() as u32));
        Self::through_links(store, family, root, &offsets, &HashMap::default())
    }

    /// The path of the response alone.
    pub fn of_response(store: &SpanStore, family: &Family, root: StoredSpan<'_>) -> Self {
        Self { segments: critical_path(store, family, root.index()), delays: Vec::new() }
    }

    /// Continues the path with the parts of the trace whose parents are lost, as far as they run one after the other.
    pub fn add_later_fragments(&mut self, store: &SpanStore, family: &Family, root: StoredSpan<'_>) {
        let spans = family.by_trace().of(root.trace() as u32).iter().map(|span| store.span(*span as usize));
        let mut orphans = Vec::from_iter(spans.filter(|span| {
            family.parent(span.index()).is_none()
                && span.parent() != 0
                && span.index() != root.index()
                && span.is_timed()
        }));
        orphans.sort_by_key(|orphan| (orphan.start(), Reverse(orphan.end()), orphan.id()));

        let Some(mut now) = self.segments.iter().map(|segment| segment.to).max() else { return };
        for orphan in orphans {
            if orphan.start() >= now {
                self.segments.extend(critical_path(store, family, orphan.index()));
                now = orphan.end();
            }
        }
    }

    /// The path among some spans with their offsets, which may belong to linked jobs. `senders` are by the handler of such a job.
    pub fn through_links(
        store: &SpanStore,
        family: &Family,
        root: StoredSpan<'_>,
        spans: &[(StoredSpan<'_>, i64)],
        senders: &HashMap<usize, usize>,
    ) -> Self {
        let mut offsets = Offsets(spans.iter().map(|(span, offset)| (span.index(), *offset)).collect());
        let family = family.by_waits(store);
        let end = |span: StoredSpan<'_>| span.start() + family.duration(span);

        // A server often ends its span just after the response.
        let response = end(root).saturating_add(family.duration(root) / JITTER_OF_SIBLING);
        let linked =
            spans.iter().map(|(span, _)| *span).filter(|span| span.trace() != root.trace() && span.start() > 0);
        let ends = caused(family, root).into_iter().chain(linked).map(|span| (offsets.aligned(span, end(span)), span));
        let last = ends.max_by_key(|(end, span)| (*end, Reverse((span.start(), span.id()))));
        let Some((mut now, mut span)) = last.filter(|(end, _)| root.start() > 0 && *end > response) else {
            return Self::of_response(store, family, root);
        };

        let mut path = Self::default();
        loop {
            let sender = senders.get(&span.index()).map(|sender| (store.span(*sender), Some(Gap::Queue)));
            let cause = sender.or_else(|| cause(family, span));

            // Nobody waited for a poll before its message was sent.
            let start = offsets.aligned(span, span.start());
            let sent = cause.map_or(0, |(cause, _)| offsets.aligned(cause, cause.start()));
            let idle = if sent > start && family.is_receive(span) { sent - start } else { 0 };
            let until = end(span).min(span.start().saturating_add(now.saturating_sub(start)));
            let segments = path_until(store, family, span.index(), until).into_iter().rev();
            let busy_from = if idle > 0 { span.start().saturating_add(idle) } else { 0 };
            path.segments.extend(segments.filter_map(|segment| part_after(segment, busy_from)));
            now = now.min(start + idle);

            // Each span is entered once, since attempts and parents may form a circle.
            offsets.0.remove(&span.index());
            let cause = cause.filter(|(cause, _)| offsets.0.contains_key(&cause.index()));
            let Some((cause, gap)) = cause else { break };

            let ended = offsets.aligned(cause, end(cause));
            if ended < now {
                path.delays.push(PathDelay { span: span.index(), gap, ns: now - ended });
            }
            span = cause;
        }
        path.segments.reverse();
        path
    }
}

/// What remains of a segment from some time on.
fn part_after(segment: PathSegment, time: u64) -> Option<PathSegment> {
    (segment.to > time).then(|| PathSegment { from: segment.from.max(time), ..segment })
}

/// A span and its descendants that have a start, without the work of later requests that has kept its context.
fn caused<'a>(family: &Family, root: StoredSpan<'a>) -> Vec<StoredSpan<'a>> {
    let (mut spans, mut next) = (vec![root], 0);
    while let Some(&parent) = spans.get(next) {
        // The steps of a workflow may come long after its start.
        let is_own = |child: &StoredSpan<'_>| family.kind(parent) != parent.kind() || !is_leaked(parent, *child);
        spans.extend(family.children_of(parent).filter(is_own));
        next += 1;
    }
    spans.retain(|span| span.start() > 0);
    spans
}

/// The span that a span had to wait for, and what a delay between them is.
fn cause<'a>(family: &Family, span: StoredSpan<'a>) -> Option<(StoredSpan<'a>, Option<Gap>)> {
    if let Some(Attempt::Retry { after } | Attempt::Repeat { after }) = family.delivery(span).map(|of| of.attempt) {
        let attempt = span.store().span(after as usize);
        if attempt.trace() == span.trace() {
            return Some((attempt, Some(Gap::Pause)));
        }
    }

    let parent = family.upwards(span).skip(1).find(|above| above.start() > 0)?;
    let is_message = family.kind(span) == SpanKind::Consumer || family.kind(parent) == SpanKind::Producer;
    Some((parent, is_message.then_some(Gap::Queue)))
}
