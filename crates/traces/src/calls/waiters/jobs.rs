//! Work that is handed off: messages, workflows and their activities. `claims.rs` decides whether anybody waits for it.

use super::{Exception, Share, Shared, Walk};
use crate::calls::call::FAR;
use crate::store::{SpanKind, StoredSpan};
use causet_report::statistics::sorted;

#[derive(Clone, Copy)]
pub(super) struct Job<'a> {
    pub sender: StoredSpan<'a>,
    pub span: StoredSpan<'a>,
    /// From when it could have run.
    pub since: u64,
}

impl<'a> Job<'a> {
    pub(super) fn new(sender: StoredSpan<'a>, span: StoredSpan<'a>) -> Self {
        Self { sender, span, since: sender.end() }
    }

    pub(super) fn share_of(self, waiter: StoredSpan<'_>) -> Share {
        let start = self.since.max(waiter.start());
        let end = self.span.end().min(waiter.end()).max(start);
        Share { waiter: waiter.index(), span: self.span.index(), start, end, role: Shared::Job }
    }
}

impl<'a> Walk<'a> {
    pub(super) fn linked_jobs(&mut self, sender: StoredSpan<'a>) {
        self.jobs.extend(self.family.linked_handlers(sender).map(|span| Job::new(sender, span)));
    }

    /// A sender that failed may have waited, and given up.
    pub(super) fn hand_off(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        if !sender.has_failed() {
            self.message(sender, job);
            self.jobs.push(Job::new(sender, job));
        }
    }

    fn message(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        self.note(sender, Exception::Kind(SpanKind::Producer));
        self.note(job, Exception::Kind(SpanKind::Consumer));
    }

    /// A workflow may move between processes, so it can't keep a span open. It marks its start and each step by a span without
    /// duration, and all of them are children of the call that started it.
    pub(super) fn workflow(&mut self, call: StoredSpan<'a>, start: StoredSpan<'a>) {
        let family = self.family;
        let first_visit = family.children_of(call).take(FAR * FAR).find(|child| child.kind() == SpanKind::Server);
        if first_visit.is_none_or(|first| first.index() != start.index()) {
            return;
        }
        let is_step = |span: &StoredSpan<'_>| {
            span.duration() == 0 && span.service() == start.service() && span.kind() != SpanKind::Server
        };
        let steps = family.children_of(call).filter(is_step);
        let Some(last) = steps.clone().max_by_key(|step| (step.start(), step.id())) else { return };

        let activities = |step| family.children_of(step).filter(|child| child.kind() == SpanKind::Server);
        let ends = sorted(steps.clone().flat_map(activities).map(StoredSpan::end));
        let job = |step: StoredSpan<'_>, span| {
            let earlier = &ends[..ends.partition_point(|end| *end <= step.start())];
            Job { sender: call, span, since: earlier.last().copied().unwrap_or(call.end()) }
        };

        self.message(call, start);
        self.jobs.push(job(last, last));
        for step in steps {
            self.note(step, Exception::Parent(start.index()));
            if step.kind() == SpanKind::Client {
                self.note(step, Exception::Kind(SpanKind::Producer));
            }
            for activity in activities(step) {
                self.message(step, activity);
                self.jobs.push(job(step, activity));
                if last.index() != step.index() {
                    self.claims.certain.push(job(step, activity).share_of(last));
                }
            }
        }
    }
}
