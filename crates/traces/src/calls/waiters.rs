//! Who waits for each span. Usually its parent does, and one parallel walk finds the exceptions from structure and time:
//!
//! | who waits | how it shows | example |
//! |---|---|---|
//! | an ancestor | the span runs after its parent, but within that ancestor | nested resolvers |
//! | the spans that share it | it links to them, and runs within each | a batch of loads |
//! | nobody | it outlasts the span that started it, which did not fail | workflows and their activities |
//! | a span beside its sender | that span lasts from the sending to the end of the job | a long poll for the result |
//! | a call without children | its parent is missing, and it runs within that call | the server behind a lost hop |
//!
//! [`Family::by_waits`] has the result. In it, a span is the child of the one that waits for it, and work that is handed off has a
//! producer and a consumer, whatever kinds its spans state. Critical paths, self times and root causes read that family.
//! Snapshots and expectations read the stated one, since users have stored what it says.

use super::call::FAR;
use super::timeouts::promptly;
use super::{Databases, Family, in_chunks, linked_spans};
use crate::store::{Lists, SpanKind, SpanStore, StoredSpan};
use foldhash::{HashMap, HashSet};

/// What differs from the stated family, beside the parents. All keys are positions of spans.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiters {
    kinds: HashMap<usize, SpanKind>,
    shared: HashMap<usize, usize>,
    batches: HashSet<usize>,
    /// Of the spans that never ended: the last end below them.
    ends: HashMap<usize, u64>,
}

/// Most families have no waiters, and their loops over all spans stay small if these lookups are not inlined.
impl Waiters {
    #[inline(never)]
    fn kind(&self, span: StoredSpan<'_>) -> SpanKind {
        self.kinds.get(&span.index()).copied().unwrap_or_else(|| span.kind())
    }

    #[inline(never)]
    fn shared<'a>(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.shared.get(&span.index()).map(|shared| span.store().span(*shared))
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
    /// It waits for a batch or job that is not its child.
    Shares(usize),
    Batch,
    End(u64),
}

impl Family {
    /// The same spans, arranged by who waits for whom. It is computed once, and is this family if nothing differs. O(spans).
    #[doc(hidden)]
    #[inline]
    pub fn by_waits(&self, store: &SpanStore) -> &Self {
        self.by_waits.get_or_init(|| self.rearranged(store).map(Box::new)).as_deref().unwrap_or(self)
    }

    /// The kind that a span acts as in this family.
    #[doc(hidden)]
    #[inline]
    pub fn kind(&self, span: StoredSpan<'_>) -> SpanKind {
        match &self.waiters {
            None => span.kind(),
            Some(waiters) => waiters.kind(span),
        }
    }

    /// The batch or job that a span waits for, although that is not its child.
    #[doc(hidden)]
    #[inline]
    pub fn shared<'a>(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.waiters.as_ref()?.shared(span)
    }

    /// Whether the links of a span name the senders of messages, and not spans that wait for it.
    #[doc(hidden)]
    #[inline]
    pub fn has_senders(&self, span: StoredSpan<'_>) -> bool {
        span.links().len() > 0 && self.waiters.as_ref().is_none_or(|waiters| !waiters.batches.contains(&span.index()))
    }

    /// How long a span ran. One that never ended ran at least as long as its children.
    #[doc(hidden)]
    #[inline]
    pub fn duration(&self, span: StoredSpan<'_>) -> u64 {
        match &self.waiters {
            Some(waiters) if span.end() == 0 => waiters.open_duration(span),
            _ => span.duration(),
        }
    }

    fn rearranged(&self, store: &SpanStore) -> Option<Self> {
        if self.waiters.is_some() {
            return None;
        }
        let linked = store.has_links().then(|| linked_spans(store));
        let databases = &Databases::new(store);
        let found = in_chunks(self.by_trace().len(), |traces| {
            let mut walk = Walk { store, family: self, linked: linked.as_ref(), databases, found: Vec::new() };
            traces.for_each(|trace| walk.trace(self.by_trace().of(trace as u32)));
            walk.found
        });
        if found.iter().all(Vec::is_empty) {
            return None;
        }

        let (mut parents, mut waiters) = (self.parent.clone(), Waiters::default());
        for (span, exception) in found.into_iter().flatten() {
            match exception {
                Exception::Parent(parent) => parents[span] = parent as u32,
                Exception::Kind(kind) => _ = waiters.kinds.insert(span, kind),
                Exception::Batch => _ = waiters.batches.insert(span),
                Exception::End(end) => _ = waiters.ends.insert(span, end),
                Exception::Shares(shared) => {
                    // Of several attempts or jobs, the last one ends the wait.
                    let known = waiters.shared.entry(span).or_insert(shared);
                    *known = std::cmp::max_by_key(*known, shared, |at| (store.span(*at).end(), store.span(*at).id()));
                }
            }
        }
        Some(Self { waiters: Some(waiters.into()), ..self.with_parents(parents) })
    }
}

struct Walk<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    linked: Option<&'a Lists<u32>>,
    databases: &'a Databases,
    found: Vec<(usize, Exception)>,
}

impl<'a> Walk<'a> {
    fn note(&mut self, span: StoredSpan<'_>, exception: Exception) {
        self.found.push((span.index(), exception));
    }

    fn trace(&mut self, positions: &[u32]) {
        let (store, family) = (self.store, self.family);
        let spans = || positions.iter().map(|span| store.span(*span as usize));

        let mut orphans = 0;
        for span in spans() {
            if !span.is_timed() {
                self.unended(span);
                continue;
            }
            if let Some(linked) = self.linked {
                self.batch(span, linked.of(span.index() as u32));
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
    }

    #[inline]
    fn child(&mut self, parent: StoredSpan<'a>, child: StoredSpan<'a>) {
        let is_local = child.resource_id() == parent.resource_id();
        let outlasts = || child.duration() > parent.duration().saturating_add(promptly(parent));

        match (parent.kind(), child.kind()) {
            (SpanKind::Producer, SpanKind::Consumer) => self.awaited_job(parent, child),
            (_, SpanKind::Consumer) => {}
            (SpanKind::Client, SpanKind::Server) if child.duration() == 0 => self.workflow(parent, child),
            // A wrong clock could explain the late start, but not the duration.
            (SpanKind::Client, SpanKind::Server) if child.start() > parent.end() && outlasts() => {
                self.hand_off(parent, child);
            }
            (SpanKind::Internal, SpanKind::Internal) if !is_local && outlasts() => self.hand_off(parent, child),
            (SpanKind::Internal, _) if is_local && child.start() + child.duration() / 2 > parent.end() => {
                self.nested(parent, child);
            }
            _ => {}
        }
    }

    fn nested(&mut self, parent: StoredSpan<'a>, child: StoredSpan<'a>) {
        let mut ancestors = around(self.family, parent);
        if let Some(waiter) = ancestors.find(|ancestor| child.start() < ancestor.end() && covers(*ancestor, child)) {
            self.note(child, Exception::Parent(waiter.index()));
        }
    }

    fn batch(&mut self, batch: StoredSpan<'a>, linked: &[u32]) {
        let loads = linked.iter().map(|load| batch.store().span(*load as usize));
        let is_part_of_visit = |span: StoredSpan<'_>| matches!(span.kind(), SpanKind::Client | SpanKind::Internal);
        let waits = |load: StoredSpan<'_>| {
            is_part_of_visit(load)
                && load.resource_id() == batch.resource_id()
                && load.index() != batch.index()
                && covers(load, batch)
        };
        if linked.is_empty() || !is_part_of_visit(batch) || !loads.clone().all(waits) {
            return;
        }

        self.note(batch, Exception::Batch);
        for load in loads {
            // In its own trace, the batch makes the call. In another, the load stands for it.
            let kind = if load.trace() == batch.trace() { SpanKind::Internal } else { SpanKind::Client };
            self.note(load, Exception::Kind(kind));
            if self.family.children(load.index()).is_empty() {
                self.note(load, Exception::Shares(batch.index()));
            }
        }
    }

    /// A sender that failed may have waited, and given up.
    fn hand_off(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        if !sender.has_failed() {
            self.message(sender, job);
            self.awaited_job(sender, job);
        }
    }

    fn message(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        self.note(sender, Exception::Kind(SpanKind::Producer));
        self.note(job, Exception::Kind(SpanKind::Consumer));
    }

    /// A workflow may move between processes, so it can't keep a span open. It marks its start and each step by a span without
    /// duration, and all of them are children of the call that started it.
    fn workflow(&mut self, call: StoredSpan<'a>, start: StoredSpan<'a>) {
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
        self.awaited_job(call, last);
        for step in steps {
            self.note(step, Exception::Parent(start.index()));
            if step.kind() == SpanKind::Client {
                self.note(step, Exception::Kind(SpanKind::Producer));
            }
            for activity in family.children_of(step).filter(|child| child.kind() == SpanKind::Server) {
                self.message(step, activity);
                if last.index() != step.index() {
                    self.note(last, Exception::Shares(activity.index()));
                }
            }
        }
    }

    /// Finds the spans around a sender, or the poll after it, that do little else than wait for a job.
    fn awaited_job(&mut self, sender: StoredSpan<'a>, job: StoredSpan<'a>) {
        let (family, end) = (self.family, job.end());
        let waits = |span: &StoredSpan<'_>| {
            let waited = end.min(span.end()).saturating_sub(sender.end().max(span.start()));
            end <= span.end().saturating_add(promptly(*span)) && waited > span.duration() / 4 * 3
        };
        let is_poll = |call: &StoredSpan<'_>| {
            call.kind() == SpanKind::Client
                && call.start() >= sender.start()
                && family.children(call.index()).is_empty()
        };

        for ancestor in around(family, sender) {
            if let Some(poll) = family.children_of(ancestor).take(FAR).filter(is_poll).find(waits) {
                return self.note(poll, Exception::Shares(job.index()));
            }
            if waits(&ancestor) {
                self.note(ancestor, Exception::Shares(job.index()));
            }
        }
    }

    fn behind_lost_hop(&mut self, server: StoredSpan<'a>, spans: impl Iterator<Item = StoredSpan<'a>>) {
        let is_caller = |call: &StoredSpan<'_>| {
            call.kind() == SpanKind::Client
                && call.resource_id() != server.resource_id()
                && call.duration() > server.duration()
                && covers(*call, server)
                && self.family.children(call.index()).is_empty()
                && !self.databases.is_named_by(*call)
        };
        let callers: Vec<StoredSpan<'_>> = spans.filter(is_caller).collect();
        let Some(&nearest) = callers.iter().min_by_key(|call| (call.duration(), call.id())) else { return };

        let is_clear = callers.iter().filter(|call| call.resource_id() == nearest.resource_id()).count() == 1;
        let top =
            self.family.upwards(nearest).take(FAR * FAR).last().filter(|top| self.family.parent(top.index()).is_none());
        // Since each part of a trace only joins a longer one, no circle arises, and the root stays.
        if is_clear && top.is_some_and(|top| top.duration() > server.duration()) {
            self.note(server, Exception::Parent(nearest.index()));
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

/// The ancestors of a span up to its visit or call.
fn around<'a>(family: &Family, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
    let pairs = family.upwards(span).zip(family.upwards(span).skip(1)).take(FAR);
    let is_inside = move |(below, above): &(StoredSpan<'_>, StoredSpan<'_>)| {
        above.resource_id() == span.resource_id()
            && (below.index() == span.index() || below.kind() == SpanKind::Internal)
    };
    pairs.take_while(is_inside).map(|(_, above)| above)
}

fn covers(outer: StoredSpan<'_>, inner: StoredSpan<'_>) -> bool {
    outer.is_timed() && outer.start() <= inner.start() && inner.end() <= outer.end().saturating_add(promptly(outer))
}
