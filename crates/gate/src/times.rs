//! Times across processes.
//!
//! A time across processes is a range. A server that has replied ran within its call, so its times are read by its caller's
//! clock. All other times keep their own clock until the end, when the offsets that the whole recording proves convert them.

use causet_traces::calls::{Call, Family, Reply};
use causet_traces::causal::lags::{ClockLead, OffsetEvidence, ProvenOffsets};
use causet_traces::store::{ClockId, SpanStore, StoredSpan};
use std::collections::BTreeMap;

/// What the whole recording says about time. Any trace can change the duration of any other, so this takes a pass of its own.
#[derive(Default)]
pub struct TimeEvidence {
    offsets: OffsetEvidence,
    strays: LastEnds,
    has_links: bool,
}

impl TimeEvidence {
    /// Adds whole traces, with those that they link to.
    pub fn add(&mut self, store: &SpanStore, family: &Family) {
        self.offsets.add(store, family);
        self.has_links |= family.continuations(store).is_some();

        let forest = family.forest(store);
        if forest.trees().iter().any(|tree| tree.is_stray) {
            let frames = frames(store, family);
            let strays = store.iter().filter(|span| forest.trees()[forest.tree_of(span.index())].is_stray);
            strays.for_each(|span| self.strays.add_span(span, frames[span.index()], family));
        }
    }

    /// Ends the pass.
    pub fn finish(self) -> RecordedTimes {
        // Without links, a missing span can't have been the job of another trace.
        let strays = if self.has_links { self.strays.only_possibly() } else { LastEnds::default() };
        RecordedTimes { offsets: self.offsets.offsets(), strays }
    }
}

/// The offsets of all clocks, and how long any request may last because of strays.
#[derive(Default)]
pub struct RecordedTimes {
    pub(super) offsets: ProvenOffsets,
    pub(super) strays: LastEnds,
}

/// A time or a duration in nanoseconds.
#[derive(Clone, Copy)]
pub(super) struct TimeRange {
    pub least: i128,
    /// With the least correction of clocks.
    pub likely: i128,
    pub most: i128,
}

impl TimeRange {
    /// Before all times, with room for offsets.
    const NEVER: i128 = i128::MIN / 2;

    pub(super) fn exact(ns: u64) -> Self {
        let ns = i128::from(ns);
        Self { least: ns, likely: ns, most: ns }
    }

    /// By the clock over which its own has this lead.
    pub(super) fn corrected(self, lead: ClockLead) -> Self {
        Self { least: self.least - lead.most, likely: self.likely - lead.likely, most: self.most - lead.least }
    }

    pub(super) fn since(self, start: Self) -> Self {
        Self { least: self.least - start.most, likely: self.likely - start.likely, most: self.most - start.least }
    }

    pub(super) fn max(self, other: Self) -> Self {
        Self {
            least: self.least.max(other.least),
            likely: self.likely.max(other.likely),
            most: self.most.max(other.most),
        }
    }
}

/// The clock by which the times of a span are read, and how far its own is ahead of that.
#[derive(Clone, Copy, Default)]
pub(super) struct Frame {
    pub(super) clock: ClockId,
    pub(super) lead: ClockLead,
}

/// By span.
pub(super) fn frames(store: &SpanStore, family: &Family) -> Vec<Frame> {
    let forest = family.forest(store);
    let mut frames = vec![Frame::default(); store.len()];
    for at in forest.top_down() {
        let callee = store.span(at);
        let own = Frame { clock: family.clock(callee), lead: ClockLead::default() };
        let parent = family.parent(at).filter(|parent| forest.above(at).contains(&(*parent as u32)));

        frames[at] = match parent.map(|parent| (store.span(parent), frames[parent])) {
            Some((caller, frame)) if family.clock(caller) == own.clock => frame,
            Some((caller, Frame { clock, lead })) => match proven_lead(Call { caller, callee }, family) {
                Some(ClockLead { least, likely, most }) => Frame {
                    clock,
                    lead: ClockLead { least: lead.least + least, likely: lead.likely + likely, most: lead.most + most },
                },
                None => own,
            },
            None => own,
        };
    }
    frames
}

/// How far a server's clock is ahead of its client's, if it ran within the call. A reply that is only presumed proves nothing:
/// the server may really have run late.
fn proven_lead(call: Call<'_>, family: &Family) -> Option<ClockLead> {
    let bounds = call.skew_bounds(family).filter(|_| family.reply(call.callee) == Some(Reply::Received))?;
    let (least, most) = (i128::from(bounds.least?), i128::from(bounds.most));
    match least.max(0).min(most) {
        0 => Some(ClockLead::default()),
        likely => Some(ClockLead { least, likely, most }),
    }
}

/// When some spans have ended.
#[derive(Default)]
pub(super) struct LastEnds {
    by_clock: BTreeMap<ClockId, TimeRange>,
    /// A request takes at least as long as its longest job, whatever the clocks say.
    pub(super) longest_job_ns: u64,
    /// Whether a span has not ended, so that it may take any time longer.
    pub(super) is_open: bool,
}

impl LastEnds {
    fn add(&mut self, clock: ClockId, end: TimeRange) {
        let known = self.by_clock.entry(clock).or_insert(end);
        *known = known.max(end);
    }

    pub(super) fn add_span(&mut self, span: StoredSpan<'_>, frame: Frame, family: &Family) {
        self.is_open |= !span.is_timed();
        if span.start() > 0 {
            let end = span.end().max(family.start_of_work(span));
            self.add(frame.clock, TimeRange::exact(end).corrected(frame.lead));
        }
    }

    pub(super) fn merge(&mut self, other: &Self) {
        other.by_clock.iter().for_each(|(clock, end)| self.add(*clock, *end));
        self.longest_job_ns = self.longest_job_ns.max(other.longest_job_ns);
        self.is_open |= other.is_open;
    }

    /// Merges the smaller into the larger, so that a chain of jobs on many clocks takes linear time.
    pub(super) fn absorb(&mut self, mut other: Self) {
        if other.by_clock.len() > self.by_clock.len() {
            std::mem::swap(self, &mut other);
        }
        self.merge(&other);
    }

    /// The same for a request to which these spans may not belong.
    pub(super) fn only_possibly(mut self) -> Self {
        for end in self.by_clock.values_mut() {
            end.least = TimeRange::NEVER;
            end.likely = TimeRange::NEVER;
        }
        Self { longest_job_ns: 0, ..self }
    }

    pub(super) fn by(&self, reference: ClockId, offsets: &ProvenOffsets) -> Option<TimeRange> {
        self.by_clock.iter().map(|(clock, end)| end.corrected(offsets.lead(reference, *clock))).reduce(TimeRange::max)
    }
}
