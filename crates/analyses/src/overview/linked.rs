//! A trace with the jobs that continue it in linked traces, as one tree.

use causet_traces::calls::Family;
use causet_traces::calls::waiting::{aligned, offset_after};
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::{HashMap, HashSet};

pub(super) struct LinkedTrace<'a> {
    family: &'a Family,
    /// Parents before their children, each with what converts its times to the clock of the root span.
    pub spans: Vec<(StoredSpan<'a>, i64)>,
    /// By handler of a linked job: the sender that it is shown below.
    pub senders: HashMap<usize, usize>,
    /// The senders whose jobs had no room.
    pub cut: HashSet<usize>,
    handlers: HashMap<usize, Vec<usize>>,
}

impl<'a> LinkedTrace<'a> {
    /// No job is added once there are `max_spans`. The jobs in `taken` are skipped, and the others are added to it.
    pub(super) fn new(
        store: &'a SpanStore,
        family: &'a Family,
        trace: usize,
        max_spans: usize,
        taken: &mut HashSet<u32>,
    ) -> Self {
        let own = family.by_trace().of(trace as u32);
        let mut linked = Self {
            family,
            spans: aligned(store, family, own),
            senders: HashMap::default(),
            cut: HashSet::default(),
            handlers: HashMap::default(),
        };
        let Some(jobs) = family.continuations(store) else { return linked };

        let mut offsets: HashMap<usize, i64> = linked.spans.iter().map(|(span, ns)| (span.index(), *ns)).collect();
        for job in jobs.following(own, taken) {
            let handler = store.span(job as usize);
            let mut senders = jobs.senders(job).iter().map(|sender| store.span(*sender as usize));
            let sender = senders.find(|sender| offsets.contains_key(&sender.index()));
            let Some(sender) = sender.filter(|_| handler.trace() != trace) else { continue };
            if linked.spans.len() >= max_spans {
                linked.cut.insert(sender.index());
                break;
            }

            let offset = offset_after(sender, offsets[&sender.index()], handler);
            let is_in_job = |span: StoredSpan<'_>| jobs.job_of(span.index() as u32) == Some(job);
            let spans = family.aligned_below(vec![(handler, offset)], is_in_job);
            offsets.extend(spans.iter().map(|(span, ns)| (span.index(), *ns)));
            linked.spans.extend(spans);
            linked.senders.insert(handler.index(), sender.index());
            linked.handlers.entry(sender.index()).or_default().push(handler.index());
        }
        linked
    }

    pub(super) fn parent(&self, span: usize) -> Option<usize> {
        self.senders.get(&span).copied().or(self.family.parent(span))
    }

    pub(super) fn children(&self, span: StoredSpan<'_>, trace: usize) -> Vec<usize> {
        let jobs = self.family.continuations(span.store()).filter(|_| span.trace() != trace);
        // In another trace, a handler below a job continues its own message.
        let is_own = |child: &&u32| jobs.is_none_or(|jobs| jobs.job_of(**child) != Some(**child));
        let children = self.family.children(span.index()).iter().filter(is_own).map(|child| *child as usize);
        children.chain(self.handlers.get(&span.index()).into_iter().flatten().copied()).collect()
    }
}

/// Marks the traces that continue the marked ones too, by span. `None` if there are none.
pub fn with_linked_jobs(store: &SpanStore, is_marked: &[bool]) -> Option<Vec<bool>> {
    if !store.has_links() {
        return None;
    }

    let family = Family::new(store);
    let marked: Vec<u32> = (0..store.len() as u32).filter(|span| is_marked[*span as usize]).collect();
    let mut seen = HashSet::default();
    let jobs = family.continuations(store)?.following(&marked, &mut seen).filter(|job| !is_marked[*job as usize]);
    let traces: HashSet<usize> = jobs.map(|job| store.span(job as usize).trace()).collect();
    (!traces.is_empty())
        .then(|| store.iter().map(|span| is_marked[span.index()] || traces.contains(&span.trace())).collect())
}
