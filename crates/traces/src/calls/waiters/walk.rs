//! The walk of each trace, which finds where a span's parent is not the one who waits for it.

use super::jobs::Job;
use super::{Exception, Walk};
use crate::calls::Family;
use crate::calls::call::FAR;
use crate::calls::timeouts::promptly;
use crate::calls::waiting::takes_over;
use crate::store::{SpanKind, StoredSpan};

impl<'a> Walk<'a> {
    pub(super) fn trace(&mut self, positions: &[u32]) {
        let (store, family) = (self.store, self.family);
        let spans = || positions.iter().map(|span| store.span(*span as usize));

        let mut orphans = 0;
        for span in spans() {
            if !span.is_timed() {
                self.unended(span);
                continue;
            }
            if store.has_links() {
                self.linked_batch(span);
            }
            if span.has_failed() {
                self.claim_unanswered(span);
            }
            match span.kind() {
                SpanKind::Producer => self.linked_jobs(span),
                SpanKind::Internal => self.loads.add(family, span),
                _ => {}
            }

            match family.parent(span.index()).map(|parent| store.span(parent)) {
                Some(parent) if parent.is_timed() => self.child(parent, span),
                None if span.parent() != 0 && span.kind() == SpanKind::Server && orphans < FAR => {
                    orphans += 1;
                    self.behind_lost_hop(span, spans());
                }
                _ => {}
            }
        }

        self.unlinked_batches();
        if !self.jobs.is_empty() {
            self.claim_jobs();
        }
    }

    #[inline]
    fn child(&mut self, parent: StoredSpan<'a>, child: StoredSpan<'a>) {
        let is_local = child.process_id() == parent.process_id();
        // The two ends may use different libraries, of which only one states kinds.
        let is_call = match (parent.kind(), child.kind()) {
            (SpanKind::Client, SpanKind::Server) => true,
            (SpanKind::Client, SpanKind::Internal) | (SpanKind::Internal, SpanKind::Server) => !is_local,
            _ => false,
        };
        let outlasts = || child.duration() > parent.duration().saturating_add(promptly(parent));

        match (parent.kind(), child.kind()) {
            (SpanKind::Producer, SpanKind::Consumer) => self.jobs.push(Job::new(parent, child)),
            (_, SpanKind::Consumer) => {}
            (_, SpanKind::Server) if is_call && child.duration() == 0 => self.workflow(parent, child),
            // A wrong clock could explain the late start, but not the duration.
            _ if is_call && child.start() > parent.end() && outlasts() => self.hand_off(parent, child),
            (SpanKind::Internal, SpanKind::Internal) if !is_local && outlasts() => self.hand_off(parent, child),
            _ if is_local && child.start() + child.duration() / 2 > parent.end() && is_step(self.family, parent) => {
                self.nested(around(self.family, parent), child);
            }
            (SpanKind::Server, SpanKind::Server) if !is_local && takes_over(parent, child) => {
                let family = self.family;
                self.nested(family.upwards(parent).skip(1).take(FAR), child);
            }
            _ => {}
        }
    }

    fn nested(&mut self, mut ancestors: impl Iterator<Item = StoredSpan<'a>>, child: StoredSpan<'a>) {
        if let Some(waiter) = ancestors.find(|ancestor| child.start() < ancestor.end() && covers(*ancestor, child)) {
            self.note(child, Exception::Parent(waiter.index()));
        }
    }

    fn behind_lost_hop(&mut self, server: StoredSpan<'a>, spans: impl Iterator<Item = StoredSpan<'a>>) {
        let is_caller = |call: &StoredSpan<'_>| {
            call.kind() == SpanKind::Client
                && call.process_id() != server.process_id()
                && call.duration() > server.duration()
                && covers(*call, server)
                && self.family.children(call.index()).is_empty()
                && !self.databases.is_named_by(*call)
        };
        let callers: Vec<StoredSpan<'_>> = spans.filter(is_caller).collect();
        let Some(&nearest) = callers.iter().min_by_key(|call| (call.duration(), call.id())) else { return };

        let is_clear = callers.iter().filter(|call| call.process_id() == nearest.process_id()).count() == 1;
        let top =
            self.family.upwards(nearest).take(FAR * FAR).last().filter(|top| self.family.parent(top.index()).is_none());
        // Since each part of a trace only joins a longer one, no circle arises, and the root stays.
        if is_clear && top.is_some_and(|top| top.duration() > server.duration()) {
            self.note(server, Exception::Parent(nearest.index()));
            self.note(nearest, Exception::MissingHop);
        }
    }

    fn unended(&mut self, span: StoredSpan<'a>) {
        let children =
            self.family.children_of(span).filter(|child| child.is_timed() && child.kind() != SpanKind::Consumer);
        if let Some(end) = children.map(StoredSpan::end).max().filter(|end| span.start() > 0 && *end > span.start()) {
            self.note(span, Exception::End(end));
        }
    }
}

/// Whether a span is a step within its process. Some libraries give all their spans the kind `server`, but such a span only serves
/// a request if it comes from another process or from a call.
fn is_step(family: &Family, span: StoredSpan<'_>) -> bool {
    match span.kind() {
        SpanKind::Internal => true,
        SpanKind::Server => family.upwards(span).nth(1).is_some_and(|parent| {
            parent.process_id() == span.process_id() && !matches!(parent.kind(), SpanKind::Client | SpanKind::Producer)
        }),
        _ => false,
    }
}

/// The ancestors of a span up to its visit or call.
pub(super) fn around<'a>(family: &Family, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
    let pairs = family.upwards(span).zip(family.upwards(span).skip(1)).take(FAR);
    let is_inside = move |(below, above): &(StoredSpan<'_>, StoredSpan<'_>)| {
        let is_part = below.kind() == SpanKind::Producer || is_step(family, *below);
        above.process_id() == span.process_id() && (is_part || below.index() == span.index())
    };
    pairs.take_while(is_inside).map(|(_, above)| above)
}

pub(super) fn covers(outer: StoredSpan<'_>, inner: StoredSpan<'_>) -> bool {
    outer.is_timed() && outer.start() <= inner.start() && inner.end() <= outer.end().saturating_add(promptly(outer))
}
