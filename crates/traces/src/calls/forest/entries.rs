//! The calls of a service: the spans with which a request or a message of another service enters it.

use super::{RequestForest, links_to_lost_parent};
use crate::calls::transport::has_only_linked_jobs;
use crate::calls::{Call, Family};
use crate::store::{SpanId, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;

/// What a span is to its service; the strongest last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntryKind {
    /// It is part of a call.
    Inside,
    /// It is a call unless it comes from its own service, which a missing span or a lost link would show.
    Possible,
    Call,
}

/// By span. A span that only receives or settles has the kind of its messages, but is no call itself.
#[derive(Clone, Debug)]
pub struct Entries {
    kinds: Vec<EntryKind>,
    calls: Vec<u32>,
}

impl Entries {
    #[inline]
    pub fn kind(&self, span: usize) -> EntryKind {
        self.kinds[span]
    }

    /// The call that a span is part of. A job that a service sends to itself is part of the call that sent it.
    #[inline]
    pub fn call_of(&self, span: usize) -> usize {
        self.calls[span] as usize
    }

    /// A request that only delivers jobs is no further call, unless it fails without them.
    fn join_pushes(&mut self, family: &Family, store: &SpanStore) {
        let servers = store.classes().select(store, |span| span.kind() == SpanKind::Server);
        for push in servers.filter(|span| has_only_linked_jobs(family, *span) && !span.is_undecided()) {
            let stands_for_it = |job: &StoredSpan<'_>| {
                self.kind(job.index()) == EntryKind::Call
                    && job.service() == push.service()
                    && (job.has_failed() || !push.has_failed())
            };
            if let Some(job) = family.children_of(push).find(stands_for_it) {
                self.kinds[push.index()] = EntryKind::Inside;
                self.calls[push.index()] = job.index() as u32;
            }
        }
    }
}

impl RequestForest {
    /// Computed once. O(spans + links).
    pub fn entries(&self, family: &Family, store: &SpanStore) -> &Entries {
        self.entries.get_or_init(|| {
            let stand_ins = stand_ins(family, store);
            let mut entries = Entries { kinds: vec![EntryKind::Inside; store.len()], calls: vec![0; store.len()] };
            for at in self.top_down() {
                let span = store.span(at);
                let stand_in = is_step_of_missing_span(family, span).then(|| stand_ins[&MissingCall::above(span)]);
                let kind = match stand_in {
                    Some(stand_in) if stand_in.index() == at => EntryKind::Possible,
                    Some(_) => EntryKind::Inside,
                    None => self.entry_kind(family, span, &entries),
                };

                let call = match (stand_in, self.above(at).first()) {
                    (Some(stand_in), _) => stand_in.index(),
                    (None, Some(above)) if kind == EntryKind::Inside => entries.call_of(*above as usize),
                    (None, _) => at,
                };
                entries.kinds[at] = kind;
                entries.calls[at] = call as u32;
            }
            if store.has_links() {
                entries.join_pushes(family, store);
            }
            entries
        })
    }

    /// `known` has the spans above it.
    fn entry_kind(&self, family: &Family, span: StoredSpan<'_>, known: &Entries) -> EntryKind {
        let store = span.store();
        let jobs = family.continuations(store).filter(|jobs| jobs.is_handler(span.index()));
        let from = |caller: StoredSpan<'_>| {
            if jobs.is_some_and(|jobs| jobs.is_stand_in(span.index(), caller.index())) {
                EntryKind::Possible
            } else if (Call { caller, callee: span }).is_between_services() {
                EntryKind::Call
            } else if family.is_transport(caller) && (span.kind() == SpanKind::Consumer || family.is_transport(span)) {
                known.kind(caller.index())
            } else {
                EntryKind::Inside
            }
        };
        let by_callers = self.above(span.index()).iter().map(|caller| from(store.span(*caller as usize))).max();

        let tree = self.trees[self.tree_of(span.index())];
        let lost = jobs.filter(|_| tree.root as usize == span.index()).map(|jobs| jobs.lost_links(span.index()));
        let by_lost_links = match lost {
            // A lost parent may be of its own service, whereas any other sender is of one that records nothing.
            Some(lost) if lost.to_missing_spans > u64::from(links_to_lost_parent(family, span)) => {
                Some(EntryKind::Call)
            }
            Some(lost) if lost.count() > 0 => Some(EntryKind::Possible),
            _ => None,
        };

        let has_lost_sender = span.kind() == SpanKind::Consumer && span.parent() != 0 && jobs.is_none();
        by_callers.max(by_lost_links).unwrap_or(if has_lost_sender { EntryKind::Possible } else { EntryKind::Call })
    }
}

/// The children of one missing span in one service, which are at most one call.
#[derive(PartialEq, Eq, Hash)]
struct MissingCall {
    trace: usize,
    parent: SpanId,
    service: Sym,
}

impl MissingCall {
    fn above(orphan: StoredSpan<'_>) -> Self {
        Self { trace: orphan.trace(), parent: orphan.parent(), service: orphan.service() }
    }
}

fn is_step_of_missing_span(family: &Family, span: StoredSpan<'_>) -> bool {
    family.parent(span.index()).is_none()
        && span.parent() != 0
        && !matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
        && !family.is_linked_job(span)
}

/// The child that stands for each such call: a failed one, or else the longest.
fn stand_ins<'a>(family: &Family, store: &'a SpanStore) -> HashMap<MissingCall, StoredSpan<'a>> {
    let rank = |span: StoredSpan<'_>| (span.has_failed(), span.is_undecided(), span.duration(), span.id());
    let mut stand_ins = HashMap::default();
    for orphan in family.orphans(store).filter(|orphan| is_step_of_missing_span(family, *orphan)) {
        let known = stand_ins.entry(MissingCall::above(orphan)).or_insert(orphan);
        if rank(orphan) > rank(*known) {
            *known = orphan;
        }
    }
    stand_ins
}
