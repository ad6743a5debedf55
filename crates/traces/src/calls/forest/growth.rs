//! Builds the forest: finds what each span hangs below, and then gives the spans their trees from the top down.

use super::{RequestForest, RequestTree, TreeOrigin, links_to_lost_parent};
use crate::calls::Family;
use crate::calls::continuations::{Continuations, LostLinks};
use crate::store::{Lists, SpanId, SpanKind, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use foldhash::HashMap;
use std::cmp::Reverse;
use std::sync::OnceLock;

/// The tree of a span that has none yet.
const UNPLACED: u32 = u32::MAX;

pub(super) fn grow(store: &SpanStore, family: &Family) -> RequestForest {
    let mut growth = Growth {
        store,
        family,
        jobs: family.continuations(store),
        trees: Vec::with_capacity(store.traces().len()),
        tree_of: vec![UNPLACED; store.len()],
        top_down: Vec::with_capacity(store.len()),
        above: Vec::with_capacity(store.len()),
        sources: Vec::new(),
        waiting: HashMap::default(),
        unattached: HashMap::default(),
        ready: Vec::new(),
    };

    for trace in 0..store.traces().len() {
        growth.begin_trace(trace);
        growth.descend();
    }

    // What is left links in a circle. Its first job is placed without the links that close it.
    let mut left = Vec::from_iter(store.iter().filter(|span| growth.is_unplaced(*span) && growth.is_linked(*span)));
    left.order_by_key(|job| (job.start(), job.trace_id(), job.id()));
    for job in left {
        if growth.is_unplaced(job) {
            growth.place_job(job);
            growth.descend();
        }
    }

    RequestForest {
        above: Lists::new(store.len(), growth.above.iter().copied()),
        sources: Lists::new(growth.trees.len(), growth.sources.iter().copied()),
        trees: growth.trees,
        tree_of: growth.tree_of,
        top_down: growth.top_down,
        entries: OnceLock::new(),
    }
}

struct Growth<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    jobs: Option<&'a Continuations>,
    trees: Vec<RequestTree>,
    tree_of: Vec<u32>,
    top_down: Vec<u32>,
    /// A span, and one that it hangs below.
    above: Vec<(u32, u32)>,
    /// A tree, and one that it hangs below.
    sources: Vec<(u32, u32)>,
    /// By linked job: how many of the spans above it have no tree yet.
    waiting: HashMap<usize, usize>,
    /// By the first span of a trace: its further spans without a parent, which join its tree.
    unattached: HashMap<usize, Vec<StoredSpan<'a>>>,
    /// The spans that have a tree, while those below them have none.
    ready: Vec<StoredSpan<'a>>,
}

impl<'a> Growth<'a> {
    fn is_unplaced(&self, span: StoredSpan<'_>) -> bool {
        self.tree_of[span.index()] == UNPLACED
    }

    fn is_linked(&self, span: StoredSpan<'_>) -> bool {
        self.jobs.is_some_and(|jobs| jobs.is_handler(span.index()))
    }

    fn senders(&self, job: StoredSpan<'_>) -> &'a [u32] {
        self.jobs.map_or(&[], |jobs| jobs.senders(job.index() as u32))
    }

    /// Places the spans of a trace that hang below nothing.
    fn begin_trace(&mut self, trace: usize) {
        let (store, family) = (self.store, self.family);
        let spans = || family.by_trace().of(trace as u32).iter().map(|span| store.span(*span as usize));
        let mut tops = Vec::from_iter(spans().filter(|span| family.parent(span.index()).is_none()));
        tops.retain(|top| top.parent() == 0 || !self.is_linked(*top));
        tops.order_by_key(|top| (top.parent() != 0, Reverse(top.duration()), top.index()));

        let mut strangers = 0;
        if self.jobs.is_some() {
            for job in spans() {
                if !self.is_linked(job) {
                    continue;
                }
                let senders = self.senders(job);
                let is_from_trace = senders.iter().any(|sender| store.span(*sender as usize).trace() == trace);
                strangers +=
                    usize::from(!is_from_trace && tops.first().is_none_or(|first| first.index() != job.index()));
                if senders.is_empty() && self.host(job).is_none() {
                    self.place_job(job);
                }
            }
        }

        let Some((&first, others)) = tops.split_first() else { return };
        let others = Vec::from_iter(others.iter().copied().filter(|other| !self.is_linked(*other)));

        // A client that reuses its trace id gives the trace a root for each request.
        let has_second_root = others.iter().any(|other| other.parent() == 0) && !family.idle_polls(store)[trace];

        // In a trace with several requests, or with their jobs, an orphan may belong to any of them.
        if strangers > 0 || has_second_root || family.is_transport(first) {
            let first = Some(first).filter(|first| !self.is_linked(*first));
            self.place_apart(first.into_iter().chain(others));
            return;
        }

        let consumers = [first].iter().chain(&others).filter(|top| top.kind() == SpanKind::Consumer).count();
        if !others.is_empty() {
            self.unattached.insert(first.index(), others);
        }
        if self.is_linked(first) {
            if !self.is_unplaced(first) {
                self.settle_unattached(first);
            }
            return;
        }

        let is_idle = family.idle_polls(store)[trace];
        let tree = self.new_tree(first, if is_idle { TreeOrigin::Idle } else { TreeOrigin::Request });
        self.trees[tree as usize].begins_trace = true;
        if first.parent() != 0 {
            // The missing root may have received a batch.
            self.trees[tree as usize].messages = consumers as u32;
            self.trees[tree as usize].is_stray = true;
        }
        self.settle(first, tree);
    }

    /// Gives a tree to each root, and to the children of each missing span.
    fn place_apart(&mut self, tops: impl Iterator<Item = StoredSpan<'a>>) {
        let mut by_parent: HashMap<SpanId, u32> = HashMap::default();
        for (place, top) in tops.enumerate() {
            let is_orphan = top.parent() != 0;
            let origin = if self.family.is_transport(top) {
                TreeOrigin::Idle
            } else if is_orphan {
                TreeOrigin::Messages
            } else {
                TreeOrigin::Request
            };

            let is_step = origin == TreeOrigin::Messages && top.kind() != SpanKind::Consumer;
            let tree = match by_parent.get(&top.parent()) {
                Some(tree) if is_step => *tree,
                _ => self.new_tree(top, origin),
            };
            if is_step {
                by_parent.insert(top.parent(), tree);
            }
            self.trees[tree as usize].is_stray = is_orphan;
            self.trees[tree as usize].begins_trace = place == 0 && !is_orphan;
            self.settle(top, tree);
        }
    }

    /// Places all spans whose turn has come.
    fn descend(&mut self) {
        while let Some(span) = self.ready.pop() {
            for child in self.family.children_of(span) {
                if !self.is_linked(child) {
                    self.above.push((child.index() as u32, span.index() as u32));
                    self.place_below(child, span);
                } else if self.host(child).is_some() {
                    self.release(child);
                }
            }
            for job in self.jobs.map_or(&[][..], |jobs| jobs.jobs(span.index() as u32)) {
                self.release(self.store.span(*job as usize));
            }
        }
    }

    /// Notes that one of the spans above a linked job has its tree. With the last one, it is the job's turn.
    fn release(&mut self, job: StoredSpan<'a>) {
        let count = self.senders(job).len() + usize::from(self.host(job).is_some());
        let waiting = self.waiting.entry(job.index()).or_insert(count);
        *waiting -= 1;
        if *waiting == 0 && self.is_unplaced(job) {
            self.place_job(job);
        }
    }

    /// The parent of a linked job, if the job works for it too, as for a request that pushes a message. A receive is none, unless
    /// only its links can tell where the job comes from.
    fn host(&self, job: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        let (jobs, parent) = (self.jobs?, self.family.upwards(job).nth(1)?);
        let (at, senders) = (parent.index() as u32, self.senders(job));

        let is_host = if self.is_linked(parent) || self.family.is_transport(parent) {
            self.is_linked(parent) && senders.is_empty() && jobs.lost_links(job.index()).to_missing_spans == 0
        } else {
            jobs.job_of(at).is_none() && senders.binary_search(&at).is_err()
        };
        is_host.then_some(parent)
    }

    fn place_job(&mut self, job: StoredSpan<'a>) {
        let (store, senders, host) = (self.store, self.senders(job), self.host(job));
        let mut above = Vec::from_iter(senders.iter().map(|sender| store.span(*sender as usize)));
        above.retain(|sender| !self.is_unplaced(*sender));
        let messages = above.len() as u64;
        above.extend(host.filter(|host| !self.is_unplaced(*host)));
        let above = above.iter().copied();
        self.above.extend(above.clone().map(|span| (job.index() as u32, span.index() as u32)));

        let mut lost = self.jobs.map(|jobs| jobs.lost_links(job.index())).unwrap_or_default();
        if host.is_some_and(|host| self.is_linked(host)) {
            lost = LostLinks::default();
        } else if self.family.parent(job.index()).is_some_and(|parent| senders.contains(&(parent as u32))) {
            // A consumer whose parent is the sender links to its own surroundings.
            lost.to_missing_spans = 0;
        }

        // A trace with several jobs does not show which of them had the lost sender.
        let is_ambiguous = |sender: StoredSpan<'_>| {
            self.jobs.is_some_and(|jobs| jobs.is_stand_in(job.index(), sender.index()))
                && self.family.is_transport(sender)
        };
        let has_ambiguous_sender = above.clone().any(is_ambiguous);

        let mut sources = causet_report::statistics::sorted(above.clone().map(|span| self.tree_of[span.index()]));
        sources.dedup();
        if let (1, 0, false, Some(sender)) = (sources.len(), lost.count(), has_ambiguous_sender, above.clone().next()) {
            return self.place_below(job, sender);
        }

        let has_lost_parent = links_to_lost_parent(self.family, job);
        let is_in_circle = sources.is_empty() && lost.count() == 0;
        let tree = self.new_tree(job, if is_in_circle { TreeOrigin::Request } else { TreeOrigin::Messages });
        let is_below_stray = sources.iter().any(|source| self.trees[*source as usize].is_stray);
        let new = &mut self.trees[tree as usize];
        new.messages = u32::try_from(messages + lost.count()).unwrap_or(u32::MAX);
        new.has_unrecorded_sender = lost.to_missing_spans > 0;
        new.is_stray =
            is_below_stray || has_lost_parent || has_ambiguous_sender || lost.dropped + lost.without_context > 0;
        self.sources.extend(sources.into_iter().map(|source| (tree, source)));
        self.settle(job, tree);
    }

    /// Places a span that hangs below one tree only.
    fn place_below(&mut self, span: StoredSpan<'a>, parent: StoredSpan<'a>) {
        let at = self.tree_of[parent.index()];
        let is_passed_on =
            span.kind() == SpanKind::Consumer && self.family.is_transport(parent) && !self.family.is_transport(span);
        if !is_passed_on {
            return self.settle(span, at);
        }

        let received = self.trees[at as usize];
        let is_of_batch = received.is_batch() && self.family.is_transport(self.store.span(received.root as usize));
        let tree = if received.origin == TreeOrigin::Idle {
            self.new_tree(span, TreeOrigin::Request)
        } else if is_of_batch {
            let tree = self.new_tree(span, TreeOrigin::OneOfBatch);
            self.sources.push((tree, at));
            tree
        } else {
            at
        };
        self.trees[tree as usize].is_stray = received.is_stray;
        self.settle(span, tree);
    }

    fn new_tree(&mut self, root: StoredSpan<'_>, origin: TreeOrigin) -> u32 {
        self.trees.push(RequestTree {
            root: root.index() as u32,
            origin,
            messages: 0,
            has_unrecorded_sender: false,
            is_stray: false,
            begins_trace: false,
        });
        self.trees.len() as u32 - 1
    }

    fn settle(&mut self, span: StoredSpan<'a>, tree: u32) {
        self.tree_of[span.index()] = tree;
        self.top_down.push(span.index() as u32);
        self.ready.push(span);
        if !self.unattached.is_empty() {
            self.settle_unattached(span);
        }
    }

    fn settle_unattached(&mut self, first: StoredSpan<'a>) {
        for other in self.unattached.remove(&first.index()).unwrap_or_default() {
            self.settle(other, self.tree_of[first.index()]);
        }
    }
}
