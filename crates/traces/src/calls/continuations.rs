//! Work that continues through a link.
//!
//! Celery and the messaging conventions start a new trace for a job, and link its first span to the span that sent the message:
//!
//! ```text
//! trace 1   POST /import ── publish
//!                              ↑ link
//! trace 2                   process ── INSERT
//! ```
//!
//! Here `process` is a *handler*, and its *job* is `process` and `INSERT`. A job ends at the next handler below it: the span
//! that receives a batch links to all messages, but each child that handles one of them continues only that one.
//!
//! If the sender was lost, but its trace is there, the root of that trace stands in for it.
//!
//! Only recorded links count for jobs, and no ids of messages, because partitions keep only linked traces together.

use super::call::FAR;
use super::{Call, Family};
use crate::store::{Lists, SpanKind, SpanStore, StoredSpan};
use crate::units::counted;
use fixedbitset::FixedBitSet;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::VecDeque;

/// The job of a span that is below no handler.
const NO_JOB: u32 = u32::MAX;

/// The jobs of a store. All numbers are positions of spans, and a job has that of its handler.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Continuations {
    /// By span.
    job_of: Vec<u32>,
    /// By job: its spans.
    spans: Lists<u32>,
    /// By job: the spans that sent its messages.
    senders: Lists<u32>,
    /// By sender.
    jobs: Lists<u32>,
    /// The jobs and roots where the root stands in for a lost sender. It does not show when the message was sent.
    stand_ins: HashSet<(u32, u32)>,
    /// The links of handlers that can't be followed.
    dangling_links: u64,
}

/// The spans whose messages led to a job, directly or through other jobs.
#[derive(Default)]
#[doc(hidden)]
pub struct JobOrigins {
    pub senders: Vec<u32>,
    /// Whether there are more, beyond [`JobOrigins::MAX_MESSAGES`].
    pub is_cut: bool,
}

impl JobOrigins {
    /// The longest chain that is followed. A job that always schedules itself again would otherwise take quadratic time.
    pub const MAX_MESSAGES: usize = FAR;
}

impl Family {
    /// The jobs of the store, computed once; `None` if no span links to a message. O(spans + links).
    #[doc(hidden)]
    pub fn continuations(&self, store: &SpanStore) -> Option<&Continuations> {
        self.continuations.get_or_init(|| Continuations::new(store, self).map(Box::new)).as_deref()
    }

    /// The messages that handlers link to.
    #[doc(hidden)]
    pub fn linked_messages<'a>(&'a self, store: &'a SpanStore) -> impl Iterator<Item = Call<'a>> {
        let all = self.continuations(store).into_iter();
        let messages = all.flat_map(move |all| store.iter().flat_map(move |handler| all.messages(handler)));
        messages.filter(|message| self.parent(message.callee.index()) != Some(message.caller.index()))
    }

    /// The last message that a span handles: the others of a batch also waited until that was complete.
    #[doc(hidden)]
    pub fn last_message<'a>(&self, handler: StoredSpan<'a>) -> Option<Call<'a>> {
        self.continuations(handler.store())?.messages(handler).max_by_key(|message| message.caller.start())
    }

    /// The sender of that message, or without any link, the one whose message has the same id.
    #[doc(hidden)]
    pub fn linked_sender<'a>(&self, handler: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        if handler.links().len() == 0 {
            return self.linked(handler).next();
        }
        self.last_message(handler).map(|message| message.caller)
    }
}

impl Continuations {
    fn new(store: &SpanStore, family: &Family) -> Option<Self> {
        if !store.has_links() {
            return None;
        }

        let mut job_of = vec![NO_JOB; store.len()];
        let mut messages = Vec::new();
        let mut stand_ins = HashSet::default();
        let mut dangling_links = 0;
        let roots = LazyCell::new(|| roots_by_trace_id(store, family));
        for span in store.iter().filter(|span| span.links().len() > 0) {
            let job = span.index() as u32;
            let parent = family.upwards(span).nth(1).filter(|parent| is_sending_parent(*parent, span));
            let linked = family.linked(span);
            let mut dangling = if takes_messages(family, span) { span.links().len() - linked.len() } else { 0 };

            let known = messages.len();
            let senders = linked.filter(|linked| is_sender(family, *linked, span, parent.is_some()));
            messages.extend(senders.map(|sender| (job, sender.index() as u32)));
            if dangling > 0 {
                for root in roots_of_lost_spans(family, span, &roots) {
                    if is_sender(family, root, span, parent.is_some()) {
                        stand_ins.insert((job, root.index() as u32));
                        messages.push((job, root.index() as u32));
                        dangling = dangling.saturating_sub(1);
                    }
                }
            }
            if messages.len() > known || dangling > 0 {
                messages.extend(parent.map(|parent| (job, parent.index() as u32)));
                job_of[span.index()] = job;
                dangling_links += dangling as u64;
            }
        }
        if messages.is_empty() && dangling_links == 0 {
            return None;
        }
        messages.sort_unstable();
        messages.dedup();

        let mut next: Vec<u32> = (0..store.len() as u32).filter(|span| job_of[*span as usize] != NO_JOB).collect();
        while let Some(parent) = next.pop() {
            for &child in family.children(parent as usize) {
                if job_of[child as usize] == NO_JOB {
                    job_of[child as usize] = job_of[parent as usize];
                    next.push(child);
                }
            }
        }

        Some(Self {
            spans: Lists::new(store.len(), job_of.iter().copied().zip(0..).filter(|(job, _)| *job != NO_JOB)),
            senders: Lists::new(store.len(), messages.iter().copied()),
            jobs: Lists::new(store.len(), messages.iter().map(|&(job, sender)| (sender, job))),
            job_of,
            stand_ins,
            dangling_links,
        })
    }

    /// The messages of a handler whose senders are recorded.
    fn messages<'a>(&self, handler: StoredSpan<'a>) -> impl Iterator<Item = Call<'a>> {
        let job = handler.index() as u32;
        let recorded = self.senders(job).iter().filter(move |sender| !self.stand_ins.contains(&(job, **sender)));
        recorded.map(move |sender| Call { caller: handler.store().span(*sender as usize), callee: handler })
    }

    /// The job that a span belongs to.
    pub fn job_of(&self, span: u32) -> Option<u32> {
        Some(self.job_of[span as usize]).filter(|job| *job != NO_JOB)
    }

    /// The spans of a job, with its handler.
    pub fn spans(&self, job: u32) -> &[u32] {
        self.spans.of(job)
    }

    /// The spans that sent the messages of a job.
    pub fn senders(&self, job: u32) -> &[u32] {
        self.senders.of(job)
    }

    /// The jobs that handle the message of a span.
    pub fn jobs(&self, sender: u32) -> &[u32] {
        self.jobs.of(sender)
    }

    /// The jobs that some spans led to, the nearest first. Those in `seen` are skipped, and the others are added to it.
    pub fn following<'a>(&'a self, spans: &[u32], seen: &'a mut HashSet<u32>) -> impl Iterator<Item = u32> + use<'a> {
        let mut next: VecDeque<u32> = spans.iter().flat_map(|span| self.jobs(*span)).copied().collect();
        std::iter::from_fn(move || {
            let job = std::iter::from_fn(|| next.pop_front()).find(|job| seen.insert(*job))?;
            next.extend(self.spans(job).iter().flat_map(|span| self.jobs(*span)));
            Some(job)
        })
    }

    /// The senders that led to a job. Jobs in `seen` are skipped, and the others are added to it.
    pub fn preceding(&self, job: u32, max_messages: usize, seen: &mut HashSet<u32>) -> JobOrigins {
        let mut origins = JobOrigins::default();
        let mut jobs = Vec::from_iter(seen.insert(job).then_some(job));
        for _ in 0..max_messages {
            if jobs.is_empty() {
                break;
            }
            let known = origins.senders.len();
            origins.senders.extend(jobs.iter().flat_map(|job| self.senders(*job)));
            let earlier = origins.senders[known..].iter().filter_map(|sender| self.job_of(*sender));
            jobs = earlier.filter(|job| seen.insert(*job)).collect();
        }
        origins.is_cut = jobs.iter().any(|job| !self.senders(*job).is_empty());
        origins
    }
}

fn roots_by_trace_id<'a>(store: &'a SpanStore, family: &Family) -> HashMap<u128, StoredSpan<'a>> {
    let roots = family.roots().iter().flatten().map(|root| store.span(*root as usize));
    roots.map(|root| (root.trace_id(), root)).collect()
}

/// The roots of the other traces in which a span links only to spans that the store lacks.
fn roots_of_lost_spans<'a>(
    family: &Family,
    span: StoredSpan<'a>,
    roots: &HashMap<u128, StoredSpan<'a>>,
) -> Vec<StoredSpan<'a>> {
    let reached: HashSet<u128> = family.linked(span).chain([span]).map(|reached| reached.trace_id()).collect();
    let others = span.links().map(|link| link.trace_id).filter(|trace_id| !reached.contains(trace_id));
    others.filter_map(|trace_id| roots.get(&trace_id).copied()).collect()
}

fn takes_messages(family: &Family, span: StoredSpan<'_>) -> bool {
    span.kind() == SpanKind::Consumer || family.is_receive(span)
}

/// Whether the context of a message has become the parent of a span.
fn is_sending_parent(parent: StoredSpan<'_>, span: StoredSpan<'_>) -> bool {
    parent.kind() == SpanKind::Producer || parent.process_id() != span.process_id()
}

/// Some libraries send messages in client spans. But a consumer whose parent is the sender links to its own surroundings, and
/// a link to a receive names no message.
fn is_sender(family: &Family, linked: StoredSpan<'_>, handler: StoredSpan<'_>, has_sending_parent: bool) -> bool {
    match linked.kind() {
        // The client spans that send or settle a batch link to its messages too.
        SpanKind::Producer if handler.kind() == SpanKind::Client => family.is_receive(handler),
        SpanKind::Producer => handler.kind() != SpanKind::Producer,
        _ => handler.kind() == SpanKind::Consumer && !has_sending_parent && !takes_messages(family, linked),
    }
}

/// The work that can't be followed, because one of its ends is not recorded. The counts of partitions merge.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[doc(hidden)]
pub struct LooseEnds {
    dangling_links: u64,
    unhandled_messages: u64,
    has_links: bool,
}

impl LooseEnds {
    /// O(spans).
    pub fn of(store: &SpanStore, family: &Family) -> Self {
        let jobs = family.continuations(store);
        let is_linked = |span: StoredSpan<'_>| jobs.is_some_and(|all| !all.jobs(span.index() as u32).is_empty());
        let of_kind = |kind| store.classes().select(store, move |span| span.kind() == kind);

        // A client library may record further spans between a producer and its consumer.
        let mut has_consumer = FixedBitSet::with_capacity(store.len());
        let linked = family.linked_messages(store).map(|message| message.caller);
        for span in of_kind(SpanKind::Consumer).chain(linked) {
            family.upwards(span).take_while(|above| !has_consumer.put(above.index())).for_each(drop);
        }

        // Of nested producers, only the innermost counts.
        let is_continued = |sender: StoredSpan<'_>| {
            let continues =
                |child: StoredSpan<'_>| child.kind() == SpanKind::Producer || child.process_id() != sender.process_id();
            has_consumer[sender.index()]
                || family.children_of(sender).any(continues)
                || family
                    .upwards(sender)
                    .nth(1)
                    .is_some_and(|outer| outer.kind() == SpanKind::Producer && is_linked(outer))
        };
        let unhandled = of_kind(SpanKind::Producer).filter(|sender| !sender.has_failed() && !is_continued(*sender));

        Self {
            dangling_links: jobs.map_or(0, |all| all.dangling_links),
            unhandled_messages: unhandled.count() as u64,
            has_links: jobs.is_some(),
        }
    }

    /// Adds the counts of other traces.
    pub fn merge(&mut self, other: Self) {
        self.dangling_links += other.dangling_links;
        self.unhandled_messages += other.unhandled_messages;
        self.has_links |= other.has_links;
    }

    /// Whether any span links to a message.
    pub fn has_links(self) -> bool {
        self.has_links
    }

    /// `None` if there are none.
    pub fn describe(self) -> Option<String> {
        let mut parts = Vec::new();
        if self.unhandled_messages > 0 {
            parts.push(format!("{} without a recorded consumer", counted(self.unhandled_messages, "message")));
        }
        if self.dangling_links > 0 {
            parts.push(format!("{} to a message that is not in the input", counted(self.dangling_links, "link")));
        }
        (!parts.is_empty()).then(|| format!("not followed: {}", parts.join(", and ")))
    }
}
