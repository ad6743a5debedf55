//! Work that is handed off: messages, workflows and their activities. Nobody waits for it, unless a span beside or around the
//! sender does little else until it ends.

use super::walk::{Walk, around};
use super::{Exception, Share};
use crate::calls::call::FAR;
use crate::calls::timeouts::promptly;
use crate::statistics::covered;
use crate::store::{SpanKind, StoredSpan};
use fixedbitset::FixedBitSet;

#[derive(Clone, Copy)]
pub(super) struct Job<'a> {
    pub sender: StoredSpan<'a>,
    pub span: StoredSpan<'a>,
}

/// A span that runs for as long as a job is outstanding.
struct Candidate<'a> {
    waiter: StoredSpan<'a>,
    /// The position among the jobs of the trace.
    job: usize,
    share: Share,
}

impl<'a> Walk<'a> {
    pub(super) fn linked_jobs(&mut self, sender: StoredSpan<'a>) {
        self.jobs.extend(self.family.linked_handlers(sender).map(|span| Job { sender, span }));
    }

    /// A sender that failed may have waited, and given up.
    pub(super) fn hand_off(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        if !sender.has_failed() {
            self.message(sender, job);
            self.jobs.push(Job { sender, span: job });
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

        self.message(call, start);
        self.jobs.push(Job { sender: call, span: last });
        for step in steps {
            self.note(step, Exception::Parent(start.index()));
            if step.kind() == SpanKind::Client {
                self.note(step, Exception::Kind(SpanKind::Producer));
            }
            for activity in family.children_of(step).filter(|child| child.kind() == SpanKind::Server) {
                self.message(step, activity);
                self.jobs.push(Job { sender: call, span: activity });
                if last.index() != step.index() {
                    self.note(last, Exception::Shares(Share::of_job(last, step, activity)));
                }
            }
        }
    }

    /// Gives each job of the trace to the shortest span that spends most of its time waiting for jobs, if there is one.
    pub(super) fn awaited_jobs(&mut self) {
        let jobs = std::mem::take(&mut self.jobs);
        let mut candidates = Vec::new();
        for (at, job) in jobs.iter().enumerate() {
            candidates.extend(self.possible_waiters(*job).map(|waiter| Candidate {
                waiter,
                job: at,
                share: Share::of_job(waiter, job.sender, job.span),
            }));
        }
        candidates.sort_unstable_by_key(|of| (of.waiter.duration(), of.waiter.id(), of.waiter.index()));

        let mut taken = FixedBitSet::with_capacity(jobs.len());
        for of_waiter in candidates.chunk_by(|a, b| a.waiter.index() == b.waiter.index()) {
            let waiter = of_waiter[0].waiter;
            let open: Vec<_> = of_waiter.iter().filter(|of| !taken.contains(of.job)).collect();
            if self.mostly_waits(waiter, open.iter().map(|of| (of.share.start, of.share.end)).collect()) {
                taken.extend(open.iter().map(|of| of.job));
                open.iter().for_each(|of| self.note(waiter, Exception::Shares(of.share)));
            }
        }
    }

    /// Whether the times in which jobs are outstanding fill a span, or make up half of it while it does nothing else.
    fn mostly_waits(&self, span: StoredSpan<'_>, mut times: Vec<(u64, u64)>) -> bool {
        let outstanding = covered(&mut times);
        // A short span often ends with a short job by chance.
        if outstanding / 2 <= promptly(span) {
            return false;
        }

        let mut calls: Vec<_> = self.family.awaited(span).map(|(_, wait)| (wait.start, wait.end)).collect();
        times.extend(&calls);
        let idle = covered(&mut times) - covered(&mut calls);
        is_most_of(span, outstanding) || span.kind() != SpanKind::Client && idle > span.duration() / 2
    }

    /// The spans around the sender of a job, and the polls after it, that last until it ends or until they give up.
    fn possible_waiters(&self, Job { sender, span: job }: Job<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
        let family = self.family;
        let is_poll = move |call: &StoredSpan<'_>| {
            call.kind() == SpanKind::Client
                && (sender.start()..job.end()).contains(&call.start())
                && call.index() != sender.index()
                && family.children(call.index()).is_empty()
        };
        let lasts = move |span: &StoredSpan<'_>| {
            job.end() <= span.end().saturating_add(promptly(*span))
                && span.duration() > job.end().saturating_sub(sender.end()) / 2
                || self.gave_up(*span, sender)
        };

        around(family, sender).flat_map(move |ancestor| {
            let polls = family.children_of(ancestor).take(FAR).filter(is_poll).filter(lasts);
            polls.chain(Some(ancestor).filter(lasts))
        })
    }

    /// Whether a span timed out long after its last call had returned. A poll must also ask the peer that got the job.
    fn gave_up(&self, span: StoredSpan<'a>, sender: StoredSpan<'a>) -> bool {
        let is_early = |child: StoredSpan<'_>| is_most_of(span, span.end().saturating_sub(child.end()));
        let peer = |call: StoredSpan<'_>| self.peers.named(call.store(), call);
        let mut sending =
            self.family.children_of(sender).take(FAR).filter(|call| call.kind() == SpanKind::Client).chain([sender]);
        span.has_failed()
            && (span.kind() != SpanKind::Client || sending.any(|call| peer(call) == peer(span)))
            && self.family.children(span.index()).len() <= FAR
            && self.family.children_of(span).all(is_early)
            && self.failures.has_timed_out(span)
    }
}

fn is_most_of(span: StoredSpan<'_>, ns: u64) -> bool {
    ns > span.duration() / 4 * 3
}
