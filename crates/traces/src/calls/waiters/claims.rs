//! Whether a span waits for the jobs that it has sent. No span says so, and a forgotten job may run during its sender by chance.
//!
//! Waiting is a property of the code. So each trace only makes *claims*, and all spans of the two operations vote on them. A
//! request that times out during its job is taken to have waited if those that succeed do.

use super::jobs::Job;
use super::walk::around;
use super::{Share, Shared, Walk};
use crate::calls::call::FAR;
use crate::calls::timeouts::promptly;
use crate::calls::{Family, Operation};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use causet_report::statistics::covered;
use fixedbitset::FixedBitSet;
use std::collections::BTreeMap;

/// What one span shows about a job.
#[derive(Clone, Copy, PartialEq)]
enum Sign {
    /// Its jobs are outstanding for most of its time.
    Filled,
    /// They are for half of it.
    HalfFilled,
    /// It timed out before the job ended.
    GaveUp,
    /// It succeeded before the job ended.
    Left,
}

struct Claim {
    share: Share,
    sign: Sign,
}

#[derive(Default)]
pub(super) struct Claims {
    /// These need no vote.
    pub certain: Vec<Share>,
    open: Vec<Claim>,
    /// By the operations of the waiter and of the job or its sender, and by sign.
    votes: BTreeMap<[Operation; 2], [u64; 4]>,
}

impl Claims {
    fn vote(&mut self, waiter: StoredSpan<'_>, job: Job<'_>, sign: Sign) {
        for span in [job.span, job.sender] {
            self.votes.entry([waiter, span].map(Operation::of)).or_default()[sign as usize] += 1;
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.certain.extend(other.certain);
        self.open.extend(other.open);
        for (pair, votes) in other.votes {
            self.votes.entry(pair).or_default().iter_mut().zip(votes).for_each(|(sum, more)| *sum += more);
        }
    }

    /// The shares that the votes bear out.
    pub(super) fn upheld(self, store: &SpanStore, family: &Family) -> Vec<Share> {
        let Self { certain, open, votes } = self;
        let is_upheld = |claim: &Claim| {
            let (waiter, job) = (store.span(claim.share.waiter), store.span(claim.share.span));
            let count =
                |span, sign: Sign| votes.get(&[span, job].map(Operation::of)).map_or(0, |votes| votes[sign as usize]);
            // A call is no poll if the span that makes it does not wait.
            let caller = family.upwards(waiter).nth(1).filter(|_| waiter.kind() == SpanKind::Client);

            let filled = count(waiter, Sign::Filled);
            filled > count(caller.unwrap_or(waiter), Sign::Left)
                && (claim.sign != Sign::HalfFilled || filled >= count(waiter, Sign::HalfFilled))
        };
        open.into_iter().filter(is_upheld).map(|claim| claim.share).chain(certain).collect()
    }
}

/// A span that may wait for the job at some position.
struct Candidate<'a> {
    waiter: StoredSpan<'a>,
    job: usize,
}

impl<'a> Walk<'a> {
    /// Claims each job of the trace for the shortest span that spends its time waiting for jobs, if there is one.
    pub(super) fn claim_jobs(&mut self) {
        let mut jobs = std::mem::take(&mut self.jobs);
        follow_attempts(&mut jobs);

        let mut candidates = Vec::new();
        for (at, job) in jobs.iter().enumerate() {
            candidates.extend(self.poll(*job).map(|waiter| Candidate { waiter, job: at }));
            for waiter in around(self.family, job.sender) {
                if self.may_wait(waiter, *job) {
                    candidates.push(Candidate { waiter, job: at });
                } else if !waiter.has_failed() && !sees_end(waiter, *job) {
                    self.claims.vote(waiter, *job, Sign::Left);
                }
            }
        }
        candidates.sort_unstable_by_key(|of| (of.waiter.duration(), of.waiter.id(), of.waiter.index()));

        let mut taken = FixedBitSet::with_capacity(jobs.len());
        for of_waiter in candidates.chunk_by(|a, b| a.waiter.index() == b.waiter.index()) {
            let open: Vec<_> = of_waiter.iter().filter(|of| !taken.contains(of.job)).map(|of| jobs[of.job]).collect();
            if self.claim(of_waiter[0].waiter, &open) {
                taken.extend(of_waiter.iter().map(|of| of.job));
            }
        }
    }

    /// Returns whether the span has a claim to the jobs.
    fn claim(&mut self, waiter: StoredSpan<'a>, jobs: &[Job<'a>]) -> bool {
        let shares = jobs.iter().map(|job| job.share_of(waiter));
        let outstanding = covered(&mut shares.clone().map(|share| (share.start, share.end)).collect::<Vec<_>>());
        // A short span often ends with a short job by chance.
        if outstanding <= (waiter.duration() / 2).max(2 * promptly(waiter)) {
            return false;
        }

        let sign = match jobs.iter().all(|job| sees_end(waiter, *job)) {
            false => Sign::GaveUp,
            true if is_most_of(waiter, outstanding) => Sign::Filled,
            true => Sign::HalfFilled,
        };
        self.claims.open.extend(shares.map(|share| Claim { share, sign }));
        jobs.iter().for_each(|job| self.claims.vote(waiter, *job, sign));
        true
    }

    /// A span that times out may have waited for a job that never ran. Only the votes tell which of its calls send jobs.
    pub(super) fn claim_unanswered(&mut self, waiter: StoredSpan<'a>) {
        if !self.gave_up(waiter) {
            return;
        }

        let family = self.family;
        let is_own =
            |span: &StoredSpan<'_>| span.process_id() == waiter.process_id() && span.kind() != SpanKind::Consumer;
        let mut next: Vec<_> = family.children_of(waiter).filter(is_own).collect();
        for _ in 0..FAR {
            let Some(sender) = next.pop() else { break };
            let mut children = family.children_of(sender).take(FAR);
            next.extend(children.clone().filter(is_own));
            if children.all(|child| is_own(&child))
                && family.linked_handlers(sender).next().is_none()
                && !sender.has_failed()
            {
                let start = sender.end().min(waiter.end());
                let share = Share {
                    waiter: waiter.index(),
                    span: sender.index(),
                    start,
                    end: waiter.end(),
                    role: Shared::Unanswered,
                };
                self.claims.open.push(Claim { share, sign: Sign::GaveUp });
            }
        }
    }

    /// The call after the sending that fetches the result of a job.
    fn poll(&self, job: Job<'a>) -> Option<StoredSpan<'a>> {
        let is_poll = |call: &StoredSpan<'a>| {
            call.kind() == SpanKind::Client
                && (job.sender.start()..job.span.end()).contains(&call.start())
                && call.index() != job.sender.index()
                && self.family.children(call.index()).is_empty()
                && self.may_wait(*call, job)
        };
        let calls = around(self.family, job.sender).flat_map(|ancestor| self.family.children_of(ancestor).take(FAR));
        calls.filter(is_poll).min_by_key(|call| (call.duration(), call.id()))
    }

    fn may_wait(&self, span: StoredSpan<'_>, job: Job<'_>) -> bool {
        let outstanding = job.span.end().saturating_sub(job.sender.end());
        sees_end(span, job) && span.duration() > outstanding / 2 || self.gave_up(span)
    }

    /// Whether a span timed out long after its last call had returned.
    fn gave_up(&self, span: StoredSpan<'_>) -> bool {
        let is_early = |child: StoredSpan<'_>| is_most_of(span, span.end().saturating_sub(child.end()));
        span.has_failed()
            && self.family.children(span.index()).len() <= FAR
            && self.family.children_of(span).all(is_early)
            && self.failures.has_timed_out(span)
    }
}

/// An attempt can only run once the one before it has ended.
fn follow_attempts(jobs: &mut [Job<'_>]) {
    let work = |job: &Job<'_>| (job.sender.index(), job.span.parent(), Operation::of(job.span));
    jobs.sort_unstable_by_key(|job| (work(job), job.span.start(), job.span.id()));
    for at in 1..jobs.len() {
        let (previous, job) = (jobs[at - 1], &mut jobs[at]);
        if work(&previous) == work(job) && previous.span.end() <= job.span.start() {
            job.since = job.since.max(previous.span.end());
        }
    }
}

fn sees_end(span: StoredSpan<'_>, job: Job<'_>) -> bool {
    job.span.end() <= span.end().saturating_add(promptly(span))
}

fn is_most_of(span: StoredSpan<'_>, ns: u64) -> bool {
    ns > span.duration() / 4 * 3
}
