//! The critical path of a span: what its end waited for.
//!
//! The path is found backwards from the span's end. The span waited for the child that ended last before the current
//! point; the search continues at that child's start. Time that no child covers is the span's own. `waiters` defines
//! who waits for whom. (The rule of CRISP, Zhang et al., USENIX ATC 2022, but without quadratic rescans.)
//!
//! A child that outlives its parent is truncated, and a server span is moved into its client span if their clocks
//! differ. A call that is still running when a later call on the path starts is not on the path; the time until then
//! counts for the parent, although it is not self time. Conversely, retry backoff and missing hops are self time, but
//! get their own rows.

use crate::calls::Family;
use crate::calls::waiting::{Wait, precedes};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use std::cmp::Reverse;

/// An interval that the path spends in one span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PathSegment {
    /// Position of the span.
    pub span: usize,
    /// Nanoseconds since the Unix epoch, by the span's own clock.
    pub from: u64,
    /// Nanoseconds since the Unix epoch, by the span's own clock.
    pub to: u64,
}

/// A span in the backward search: the current point in it, and the children that remain to be examined. All times are by
/// the span's own clock.
struct Frame {
    span: usize,
    now: u64,
    /// The span's start, or that of the span that waits for it if that is later.
    start: u64,
    duration: u64,
    /// Where its children begin in [`Waits`].
    first: usize,
}

/// The children that remain to be examined, frame after frame, in ascending order of end. The last ones are examined first;
/// of equal ends, the earlier start is.
type Waits = Vec<(usize, Wait)>;

impl Frame {
    #[inline]
    fn new(store: &SpanStore, family: &Family, span: usize, [floor, now]: [u64; 2], children: &mut Waits) -> Self {
        let parent = store.span(span);
        let first = children.len();
        // The part after `now` is not waited for either.
        let awaited = family.awaited(parent).filter(|(_, wait)| wait.start < now && !wait.is_side_job);
        awaited.for_each(|(child, wait)| children.push((child.index(), Wait { end: wait.end.min(now), ..wait })));
        if children.len() > first + 1 {
            prefer_servers(family, parent, children, first);
            children[first..].sort_unstable_by_key(|(child, wait)| (wait.end, Reverse((wait.start, *child))));
        }
        Self { span, now, start: parent.start().max(floor), duration: family.duration(parent), first }
    }

    /// The child that the span waited for last before `now`.
    #[inline]
    fn next(&self, children: &mut Waits) -> Option<(usize, Wait)> {
        while children.len() > self.first
            && let Some((child, wait)) = children.pop()
        {
            let has_ended = precedes(self.duration, (wait.start, wait.end), self.now);
            if has_ended && wait.end > self.start && wait.start < self.now {
                return Some((child, Wait { end: wait.end.min(self.now), ..wait }));
            }
        }
        None
    }
}

/// If the context was sent before the client span began, the server's span is its sibling, and lies within it. The client then only
/// counts for the time before and after the server.
fn prefer_servers(family: &Family, parent: StoredSpan<'_>, children: &mut Waits, first: usize) {
    /// The limit avoids quadratic time.
    const MAX_SIBLINGS: usize = 64;

    let store = parent.store();
    let siblings = first..children.len().min(first + MAX_SIBLINGS);
    for at in siblings.clone() {
        let (server, served) = (store.span(children[at].0), children[at].1);
        if server.kind() != SpanKind::Server || server.process_id() == parent.process_id() {
            continue;
        }

        // A call that takes much longer only runs at the same time.
        let around = children[siblings.clone()].iter_mut().find(|(call, wait)| {
            store.span(*call).kind() == SpanKind::Client
                && family.children(*call).is_empty()
                && wait.start <= served.start
                && served.end <= wait.end
                && served.end - served.start >= (wait.end - wait.start) / 10 * 9
        });
        if let Some((call, wait)) = around {
            let rest = (*call, Wait { start: served.end, ..*wait });
            wait.end = served.start;
            children.push(rest);
        }
    }
}

/// The critical path of a span, in order of time. O(n log n) in its descendants.
pub fn critical_path(store: &SpanStore, family: &Family, root: usize) -> Vec<PathSegment> {
    path_until(store, family, root, u64::MAX)
}

/// What a span waited for before a time, by its own clock.
pub(super) fn path_until(store: &SpanStore, family: &Family, span: usize, until: u64) -> Vec<PathSegment> {
    let mut search = PathSearch::default();
    search_backwards(store, family, span, until, &mut search);
    search.path
}

/// The memory of a search, which the next one uses again.
#[derive(Default)]
pub(super) struct PathSearch {
    path: Vec<PathSegment>,
    children: Waits,
    stack: Vec<Frame>,
    /// The shared spans on the path. Each is entered once, since links may form a circle.
    entered: foldhash::HashSet<usize>,
}

impl PathSearch {
    /// Like [`critical_path`].
    pub(super) fn path(&mut self, store: &SpanStore, family: &Family, root: usize) -> &[PathSegment] {
        search_backwards(store, family, root, u64::MAX, self);
        &self.path
    }
}

fn search_backwards(
    store: &SpanStore,
    family: &Family,
    root: usize,
    until: u64,
    PathSearch { path, children, stack, entered }: &mut PathSearch,
) {
    let family = family.by_waits(store);
    path.clear();
    entered.clear();
    let end = store.span(root).start() + family.duration(store.span(root));
    stack.push(Frame { now: end.min(until), ..Frame::new(store, family, root, [0, end], children) });
    while let Some(frame) = stack.last_mut() {
        let waited_for = frame.next(children);
        if waited_for.is_some_and(|(child, _)| family.parent(child) != Some(frame.span) && !entered.insert(child)) {
            continue;
        }
        let from = waited_for.map_or(frame.start, |(_, wait)| wait.end);
        if from < frame.now {
            path.push(PathSegment { span: frame.span, from, to: frame.now });
        }
        match waited_for {
            Some((child, wait)) => {
                frame.now = wait.start.max(frame.start);
                let own = |time: u64| time.wrapping_add_signed(wait.moved.wrapping_neg());
                let (now, floor) = (own(wait.end), own(frame.now));
                stack.push(Frame::new(store, family, child, [floor, now], children));
            }
            None => {
                stack.pop();
            }
        }
    }
    path.reverse();
}
