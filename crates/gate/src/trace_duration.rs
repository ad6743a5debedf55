//! How long traces take with their queues and jobs, including the jobs that run in linked traces.

use crate::calls::{Call, Continuations, Family, Reply};
use crate::store::SpanStore;
use causet_checkers::order::Sort;
use causet_traces::causal::lags::ClockCorrections;
use causet_traces::store::ClockId;
use foldhash::HashSet;
use std::cmp::Reverse;
use std::collections::BTreeMap;

#[derive(Clone, Copy, Default)]
pub(super) struct TraceDuration {
    /// `None` if no span has a start.
    start: Option<u64>,
    end: u64,
    /// Whether a span has not ended, so that it may take any time longer.
    pub is_open: bool,
}

impl TraceDuration {
    pub(super) fn ns(self) -> Option<u64> {
        Some(self.end.saturating_sub(self.start?))
    }
}

/// By trace. O(n log n).
pub(super) fn trace_durations(store: &SpanStore, family: &Family, clocks: &ClockCorrections) -> Vec<TraceDuration> {
    let mut durations = vec![TraceDuration::default(); store.traces().len()];
    let offsets = offsets_from_roots(store, family, clocks);
    for span in store.iter() {
        let duration = &mut durations[span.trace()];
        duration.is_open |= !span.is_timed();
        if span.start() > 0 {
            let by_root = |time: u64| time.saturating_add_signed(offsets[span.index()]);
            let start = by_root(family.start_of_work(span));
            duration.start = Some(duration.start.map_or(start, |known| known.min(start)));
            duration.end = duration.end.max(start).max(if span.end() > 0 { by_root(span.end()) } else { 0 });
        }
    }

    if let Some(jobs) = family.continuations(store) {
        add_jobs(&LinkedJobs { store, family, jobs }, clocks, &offsets, &mut durations);
    }
    durations
}

/// By span: the least correction that its times provably need to be read by the clock of its root span.
fn offsets_from_roots(store: &SpanStore, family: &Family, clocks: &ClockCorrections) -> Vec<i64> {
    let mut offsets = vec![0_i64; store.len()];
    let mut next = Vec::new();
    for top in store.iter().filter(|span| family.parent(span.index()).is_none()) {
        let root = family.roots()[top.trace()].map_or(top, |root| store.span(root as usize));
        next.push(top);
        while let Some(caller) = next.pop() {
            let inherited = offsets[caller.index()];
            for callee in family.children_of(caller) {
                offsets[callee.index()] = if family.clock(callee) == family.clock(caller) {
                    inherited
                } else if let Some(lead) = proven_lead(Call { caller, callee }, family) {
                    inherited.saturating_sub(lead)
                } else {
                    clocks.of(family.clock(callee), family.clock(root))
                };
                next.push(callee);
            }
        }
    }
    offsets
}

/// How far a server's clock is ahead of its client's, if it ran within the call. A reply that is only presumed proves nothing:
/// the server may really have run late.
fn proven_lead(call: Call<'_>, family: &Family) -> Option<i64> {
    let bounds = call.skew_bounds(family).filter(|_| family.reply(call.callee) == Some(Reply::Received))?;
    Some(bounds.least?.max(0).min(bounds.most))
}

fn add_jobs(linked: &LinkedJobs<'_>, clocks: &ClockCorrections, offsets: &[i64], durations: &mut [TraceDuration]) {
    let LinkedJobs { store, family, jobs } = *linked;
    let spans = || store.iter().filter_map(|span| Some((jobs.job_of(span.index() as u32)?, span)));

    let open = spans().filter(|(_, span)| !span.is_timed()).map(|(job, _)| JobTime { job, ns: 0 });
    linked.pass_to_senders(open.collect(), |trace, _| durations[trace].is_open = true);

    let mut ends: BTreeMap<Option<ClockId>, Vec<JobTime>> = BTreeMap::new();
    for (job, span) in spans().filter(|(_, span)| span.start() > 0) {
        // A corrected time is one by the clock of its own root.
        let offset = offsets[span.index()];
        let root = family.roots()[span.trace()].filter(|_| offset != 0);
        let clock = family.clock(root.map_or(span, |root| store.span(root as usize)));
        let corrected = clocks.is_corrected(clock).then_some(clock);
        let ns = span.end().max(span.start()).saturating_add_signed(offset);
        ends.entry(corrected).or_default().push(JobTime { job, ns });
    }
    for (corrected, ends) in ends {
        linked.pass_to_senders(ends, |trace, end| {
            let root = family.roots()[trace].map(|root| family.clock(store.span(root as usize)));
            let correction = corrected.zip(root).map_or(0, |(clock, root)| clocks.of(clock, root));
            durations[trace].end = durations[trace].end.max(end.saturating_add_signed(correction));
        });
    }

    // A trace takes at least as long as its longest job, whatever the clocks say.
    let handlers = spans().filter(|(job, span)| *job as usize == span.index() && !family.is_receive(*span));
    let lengths = handlers.map(|(job, span)| JobTime { job, ns: span.duration() });
    linked.pass_to_senders(lengths.collect(), |trace, length| {
        let duration = &mut durations[trace];
        duration.end = duration.end.max(duration.start.unwrap_or(0).saturating_add(length));
    });
}

struct LinkedJobs<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    jobs: &'a Continuations,
}

struct JobTime {
    job: u32,
    ns: u64,
}

impl LinkedJobs<'_> {
    /// Gives each trace the largest time of the jobs that it led to, and perhaps smaller ones. The largest comes first, so no
    /// job is visited twice.
    fn pass_to_senders(&self, mut times: Vec<JobTime>, mut take: impl FnMut(usize, u64)) {
        times.order_by_number(|time| Reverse(time.ns));
        let mut seen = HashSet::default();
        for JobTime { job, ns } in times {
            for sender in self.jobs.preceding(job, usize::MAX, &mut seen).senders {
                take(self.store.span(sender as usize).trace(), ns);
            }
        }
    }
}
