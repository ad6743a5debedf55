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

use super::{Call, Family};
use crate::store::{Lists, SpanKind, SpanStore, StoredSpan};
use causet_report::units::counted;
use fixedbitset::FixedBitSet;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::VecDeque;

/// The job of a span that is below no handler.
const NO_JOB: u32 = u32::MAX;

/// The jobs of a store. All numbers are positions of spans, and a job has that of its handler.
#[derive(Clone, Debug)]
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
    /// By job.
    lost_links: HashMap<u32, LostLinks>,
}

/// The links of handlers that can't be followed, by their reasons.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct LostLinks {
    /// The exporter has counted them instead.
    pub dropped: u64,
    /// Their ids are zero, because the message had no context.
    pub without_context: u64,
    /// Their traces are not in the input.
    pub to_missing_spans: u64,
}

impl LostLinks {
    pub(super) fn count(self) -> u64 {
        self.dropped + self.without_context + self.to_missing_spans
    }

    fn add(&mut self, other: Self) {
        self.dropped += other.dropped;
        self.without_context += other.without_context;
        self.to_missing_spans += other.to_missing_spans;
    }
}

impl Family {
    /// The jobs of the store, computed once; `None` if no span links to a message. O(spans + links).
    pub fn continuations(&self, store: &SpanStore) -> Option<&Continuations> {
        self.continuations.get_or_init(|| Continuations::new(store, self).map(Box::new)).as_deref()
    }

    /// Whether a span handles a message that it links to, even if that link is lost.
    pub(super) fn is_linked_job(&self, span: StoredSpan<'_>) -> bool {
        self.continuations(span.store()).is_some_and(|jobs| jobs.is_handler(span.index()))
    }

    /// The messages that handlers link to.
    pub fn linked_messages<'a>(&'a self, store: &'a SpanStore) -> impl Iterator<Item = Call<'a>> {
        let all = self.continuations(store).into_iter();
        let messages = all.flat_map(move |all| store.iter().flat_map(move |handler| all.messages(handler)));
        messages.filter(|message| self.parent(message.callee.index()) != Some(message.caller.index()))
    }

    /// The last message that a span handles: the others of a batch also waited until that was complete.
    pub fn last_message<'a>(&self, handler: StoredSpan<'a>) -> Option<Call<'a>> {
        self.continuations(handler.store())?.messages(handler).max_by_key(|message| message.caller.start())
    }

    /// The sender of that message, or without any link, the one whose message has the same id.
    pub fn linked_sender<'a>(&self, handler: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        if handler.links().len() == 0 {
            return self.linked(handler).next();
        }
        self.last_message(handler).map(|message| message.caller)
    }
}

impl Continuations {
    fn new(store: &SpanStore, family: &Family) -> Option<Self> {
        if !store.has_links() && !store.has_dropped_links() {
            return None;
        }

        let mut job_of = vec![NO_JOB; store.len()];
        let mut messages = Vec::new();
        let mut stand_ins = HashSet::default();
        let mut lost_links = HashMap::default();
        let roots = LazyCell::new(|| roots_by_trace_id(store, family));
        for span in store.iter().filter(|span| span.links().len() > 0 || dropped_links(*span) > 0) {
            let job = span.index() as u32;
            let parent = family.upwards(span).nth(1).filter(|parent| is_sending_parent(*parent, span));
            let mut senders = linked_senders(family, span, parent.is_some());

            let mut lost = lost_links_of(family, span);
            if lost.to_missing_spans > 0 {
                for root in roots_of_lost_spans(family, span, &roots) {
                    if is_sender(family, root, span, parent.is_some()) {
                        lost.to_missing_spans = lost.to_missing_spans.saturating_sub(1);
                        stand_ins.insert((job, root.index() as u32));
                        senders.push(root);
                    }
                }
            }

            if !senders.is_empty() || lost.count() > 0 {
                messages.extend(senders.into_iter().chain(parent).map(|sender| (job, sender.index() as u32)));
                job_of[span.index()] = job;
                lost_links.extend((lost.count() > 0).then_some((job, lost)));
            }
        }
        if messages.is_empty() && lost_links.is_empty() {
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
            lost_links,
        })
    }

    /// The messages of a handler whose senders are recorded.
    fn messages<'a>(&self, handler: StoredSpan<'a>) -> impl Iterator<Item = Call<'a>> {
        let job = handler.index() as u32;
        let recorded = self.senders(job).iter().filter(move |sender| !self.stand_ins.contains(&(job, **sender)));
        recorded.map(move |sender| Call { caller: handler.store().span(*sender as usize), callee: handler })
    }

    pub(super) fn is_handler(&self, span: usize) -> bool {
        self.job_of[span] as usize == span
    }

    pub(super) fn is_stand_in(&self, job: usize, sender: usize) -> bool {
        self.stand_ins.contains(&(job as u32, sender as u32))
    }

    pub(super) fn lost_links(&self, job: usize) -> LostLinks {
        self.lost_links.get(&(job as u32)).copied().unwrap_or_default()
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

fn dropped_links(span: StoredSpan<'_>) -> u64 {
    let [.., links] = span.dropped();
    links.into()
}

fn lost_links_of(family: &Family, span: StoredSpan<'_>) -> LostLinks {
    if !takes_messages(family, span) {
        return LostLinks::default();
    }

    let without_context = span.links().filter(|link| !link.has_context()).count();
    let to_missing_spans = span.links().len().saturating_sub(without_context + family.linked(span).len());
    LostLinks {
        dropped: dropped_links(span),
        without_context: without_context as u64,
        to_missing_spans: to_missing_spans as u64,
    }
}

/// A job may send a message with its own context. But beside a link to a producer, one to a consumer names an earlier
/// attempt, or the receive.
fn linked_senders<'a>(family: &Family, handler: StoredSpan<'a>, has_sending_parent: bool) -> Vec<StoredSpan<'a>> {
    // Without a recorded link, `linked` has the sender of a message with the same id.
    let mut senders = Vec::from_iter(family.linked(handler).take(handler.links().len()));
    senders.retain(|linked| is_sender(family, *linked, handler, has_sending_parent));

    let parent = family.parent(handler.index());
    let has_direct_sender = senders.iter().any(|sender| !takes_messages(family, *sender));
    senders
        .retain(|sender| !(takes_messages(family, *sender) && (has_direct_sender || parent == Some(sender.index()))));
    senders
}

fn takes_messages(family: &Family, span: StoredSpan<'_>) -> bool {
    span.kind() == SpanKind::Consumer || family.is_receive(span)
}

/// Whether the context of a message has become the parent of a span.
fn is_sending_parent(parent: StoredSpan<'_>, span: StoredSpan<'_>) -> bool {
    parent.kind() == SpanKind::Producer || parent.process_id() != span.process_id()
}

/// Some libraries send messages in client spans. But a consumer whose parent is the sender links to its own surroundings.
fn is_sender(family: &Family, linked: StoredSpan<'_>, handler: StoredSpan<'_>, has_sending_parent: bool) -> bool {
    match linked.kind() {
        // The client spans that send or settle a batch link to its messages too.
        SpanKind::Producer if handler.kind() == SpanKind::Client => {
            family.is_receive(handler) || is_step_of_batch(family, handler)
        }
        SpanKind::Producer => handler.kind() != SpanKind::Producer,
        _ => handler.kind() == SpanKind::Consumer && !has_sending_parent && linked.index() != handler.index(),
    }
}

/// Whether a call is made inside a batch, and not to its broker.
fn is_step_of_batch(family: &Family, call: StoredSpan<'_>) -> bool {
    let store = call.store();
    let is_batch = |span: StoredSpan<'_>| span.kind() == SpanKind::Consumer && span.links().len() > 1;
    let is_messaging = || {
        let keys = store.keys(&[crate::semconv::MESSAGING_OPERATION, &["messaging.system"]].concat());
        keys.into_iter().any(|key| call.attribute(key).is_some())
    };
    family.upwards(call).skip(1).take(super::call::FAR).any(is_batch) && !is_messaging()
}

/// The work that can't be followed, because one of its ends is not recorded. The counts of partitions merge.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct LooseEnds {
    lost_links: LostLinks,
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

        let mut lost_links = LostLinks::default();
        jobs.iter().flat_map(|all| all.lost_links.values()).for_each(|lost| lost_links.add(*lost));
        Self { lost_links, unhandled_messages: unhandled.count() as u64, has_links: jobs.is_some() }
    }

    /// Adds the counts of other traces.
    pub fn merge(&mut self, other: Self) {
        self.lost_links.add(other.lost_links);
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
        let LostLinks { dropped, without_context, to_missing_spans } = self.lost_links;
        for (count, reason) in [
            (to_missing_spans, "to a message that is not in the input"),
            (without_context, "without a context"),
            (dropped, "that the exporter dropped"),
        ] {
            if count > 0 {
                parts.push(format!("{} {reason}", counted(count, "link")));
            }
        }
        (!parts.is_empty()).then(|| format!("not followed: {}", parts.join(", and ")))
    }
}
