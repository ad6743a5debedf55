//! Who waits for each span. Usually its parent does, and one parallel walk finds the exceptions from structure and time:
//!
//! | who waits | how it shows | example |
//! |---|---|---|
//! | an ancestor | the span runs after its parent, but within that ancestor | nested resolvers, stages of a pipeline |
//! | the spans that share it | it links to them and runs within each, or they have one name and end with it | a batch of loads |
//! | nobody | it outlasts the span that started it, which did not fail | workflows and their activities |
//! | nobody | it is a call of a service that begins a trace, and always ends at its deadline | a background stream |
//! | a span beside or around its sender | such spans last from the sending to the end of the job | a long poll for the result |
//! | a call without children | its parent is missing, and it runs within that call | the server behind a lost hop |
//!
//! [`Family::by_waits`] has the result. In it, a span is the child of the one that waits for it, and work that is handed off has a
//! producer and a consumer, whatever kinds its spans state. Critical paths, self times and root causes read that family.
//! Snapshots and expectations read the stated one, since users have stored what it says. `gaps.rs` names the times in which
//! a span waits although nothing of its trace runs.
//!
//! Spans do not say whether a sender waits for its job, so all spans of the sender's operation decide: it waits if they
//! end with the job more often than they finish before it.

mod batches;
mod claims;
mod jobs;
mod streams;
mod walk;

use super::timeouts::promptly;
use super::waiting::{Share, Shared};
use super::{Databases, Failures, Family, in_chunks};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use batches::Loads;
use claims::Claims;
use fixedbitset::FixedBitSet;
use foldhash::{HashMap, HashSet};
use jobs::Job;

/// What differs from the stated family, beside the parents. All keys are positions of spans.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiters {
    kinds: HashMap<usize, SpanKind>,
    /// In the order of their waiters, and then of their ends.
    pub shares: Vec<Share>,
    /// The waiters of these.
    sharing: FixedBitSet,
    /// The calls that reached their server through a hop whose spans are missing.
    pub missing_hops: Vec<usize>,
    batches: HashSet<usize>,
    /// Of the spans that never ended: the last end below them.
    ends: HashMap<usize, u64>,
}

impl Share {
    fn of_batch(load: StoredSpan<'_>, batch: StoredSpan<'_>) -> Self {
        Self { waiter: load.index(), span: batch.index(), start: batch.start(), end: batch.end(), role: Shared::Batch }
    }
}

impl Waiters {
    /// Those of a reduced family, in which a visit waits for the jobs that its inner spans wait for.
    pub(super) fn reduced(&self, store: &SpanStore, visit_of: impl Fn(usize) -> Option<usize>) -> Self {
        let mut reduced = self.clone();
        let jobs = self.shares.iter().filter(|share| share.role != Shared::Batch);
        reduced.shares.extend(jobs.filter_map(|job| Some(Share { waiter: visit_of(job.waiter)?, ..*job })));
        reduced.sort_shares(store);
        reduced
    }

    /// Also finds the side jobs, backwards from the last one.
    fn sort_shares(&mut self, store: &SpanStore) {
        self.shares.sort_unstable_by_key(|of| (of.waiter, of.end, store.span(of.span).end(), store.span(of.span).id()));
        self.sharing = self.shares.iter().map(|share| share.waiter).collect();

        for shares in self.shares.chunk_by_mut(|a, b| a.waiter == b.waiter) {
            let mut now = u64::MAX;
            for share in shares.iter_mut().rev().filter(|share| matches!(share.role, Shared::Job | Shared::Unanswered))
            {
                // The span of a job may end just after its result has arrived.
                if share.start < now && share.end <= now.saturating_add(promptly(store.span(share.span))) {
                    now = share.start;
                } else if share.role == Shared::Job {
                    share.role = Shared::SideJob;
                }
            }
        }
    }
}

/// Most families have no waiters, and their loops over all spans stay small if these lookups are not inlined.
impl Waiters {
    #[inline(never)]
    fn kind(&self, span: StoredSpan<'_>) -> SpanKind {
        self.kinds.get(&span.index()).copied().unwrap_or_else(|| span.kind())
    }

    #[inline(never)]
    fn shares(&self, span: StoredSpan<'_>) -> &[Share] {
        if !self.sharing.contains(span.index()) {
            return &[];
        }
        let [start, end] = [0, 1].map(|next| self.shares.partition_point(|share| share.waiter < span.index() + next));
        &self.shares[start..end]
    }

    #[inline(never)]
    fn open_duration(&self, span: StoredSpan<'_>) -> u64 {
        self.ends.get(&span.index()).map_or(0, |end| end - span.start())
    }
}

/// What the walk finds out about a span.
enum Exception {
    Parent(usize),
    Kind(SpanKind),
    MissingHop,
    Batch,
    End(u64),
}

/// The state of the walk over some traces.
struct Walk<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    failures: Failures,
    databases: Databases,
    /// What the present trace has handed off.
    jobs: Vec<Job<'a>>,
    loads: Loads<'a>,
    claims: Claims,
    found: Vec<(usize, Exception)>,
}

impl<'a> Walk<'a> {
    fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        Self {
            store,
            family,
            failures: Failures::new(store),
            claims: Claims::default(),
            databases: Databases::new(store),
            jobs: Vec::new(),
            loads: Loads::default(),
            found: Vec::new(),
        }
    }

    fn note(&mut self, span: StoredSpan<'_>, exception: Exception) {
        self.found.push((span.index(), exception));
    }
}

impl Family {
    /// The same spans, arranged by who waits for whom. It is computed once, and is this family if nothing differs. O(spans).
    #[inline]
    pub fn by_waits(&self, store: &SpanStore) -> &Self {
        self.by_waits.get_or_init(|| self.rearranged(store).map(Box::new)).as_deref().unwrap_or(self)
    }

    /// The kind that a span acts as in this family.
    #[inline]
    pub fn kind(&self, span: StoredSpan<'_>) -> SpanKind {
        match &self.waiters {
            None => span.kind(),
            Some(waiters) => waiters.kind(span),
        }
    }

    #[inline]
    pub(super) fn shares(&self, span: StoredSpan<'_>) -> &[Share] {
        self.waiters.as_ref().map_or(&[], |waiters| waiters.shares(span))
    }

    /// The batches and jobs that a span waits for, although they are not its children. The last to end comes first.
    #[inline]
    pub fn shared<'a>(&self, span: StoredSpan<'a>) -> impl ExactSizeIterator<Item = StoredSpan<'a>> {
        self.shares(span).iter().rev().map(move |share| span.store().span(share.span))
    }

    /// Whether the links of a span name the senders of messages, and not spans that wait for it.
    #[inline]
    pub fn has_senders(&self, span: StoredSpan<'_>) -> bool {
        span.links().len() > 0 && self.waiters.as_ref().is_none_or(|waiters| !waiters.batches.contains(&span.index()))
    }

    /// How long a span ran. One that never ended ran at least as long as its children.
    #[inline]
    pub fn duration(&self, span: StoredSpan<'_>) -> u64 {
        match &self.waiters {
            Some(waiters) if span.end() == 0 => waiters.open_duration(span),
            _ => span.duration(),
        }
    }

    fn rearranged(&self, store: &SpanStore) -> Option<Self> {
        if self.waiters.is_some() || self.omits_spans() {
            return None;
        }
        let chunks = in_chunks(self.by_trace().len(), |traces| {
            let mut walk = Walk::new(store, self);
            traces.for_each(|trace| walk.trace(self.by_trace().of(trace as u32)));
            (walk.found, walk.claims)
        });

        let (mut found, mut claims) = (Vec::new(), Claims::default());
        for (exceptions, more) in chunks {
            found.extend(exceptions);
            claims.merge(more);
        }
        let shares = claims.upheld(store, self);
        if found.is_empty() && shares.is_empty() {
            return None;
        }

        let (mut parents, mut waiters) = (self.parent.clone(), Waiters { shares, ..Waiters::default() });
        for (span, exception) in found {
            match exception {
                Exception::Parent(parent) => parents[span] = parent as u32,
                Exception::Kind(kind) => _ = waiters.kinds.insert(span, kind),
                Exception::Batch => _ = waiters.batches.insert(span),
                Exception::End(end) => _ = waiters.ends.insert(span, end),
                Exception::MissingHop => waiters.missing_hops.push(span),
            }
        }
        waiters.sort_shares(store);
        Some(Self { waiters: Some(waiters.into()), ..self.with_parents(parents) })
    }
}
