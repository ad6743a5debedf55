//! The offsets of clocks that calls and messages prove, for deadlines and durations.
//!
//! A span can't end before its cause starts. If jobs end 8 s before their messages were sent, the worker's clock is at least 8 s
//! behind, and a job that seems to start at once is 8 s late. A start proves nothing, since a consumer's span may begin with
//! its wait. Messages bound an offset from one side only, so the smallest one that explains them is assumed.
//!
//! Messages can also refute what calls show. If one call has the worker 8 s ahead, but a job ends 20 ms after its message, that
//! clock was set in between, and the offset excuses no late job.

use super::before::{ClockEvidence, ClockOrder, Elapsed, Moment, SpanTimes};
use super::chains::{Leads, chained, tighten, unchained_errors};
use crate::calls::{Call, Family};
use crate::store::{ClockId, SpanStore};
use foldhash::HashMap;

/// What some calls and messages show about the offsets of clocks.
#[derive(Clone, Debug, Default)]
pub struct LagEvidence(Leads);

impl LagEvidence {
    /// O(calls · log processes).
    pub fn of(store: &SpanStore, family: &Family, times: &SpanTimes<'_>) -> Self {
        let mut leads = Leads::new();
        for Call { caller, callee } in Call::all(store, family).chain(family.linked_messages(store)) {
            let (sent, ended) = (times.start(caller), times.end(callee));
            let is_comparable = family.devices(store).are_comparable(caller, callee);
            if is_comparable && sent.clock != ended.clock && sent.is_recorded() && ended.is_recorded() {
                tighten(&mut leads, (sent.clock, ended.clock), i128::from(ended.latest) - i128::from(sent.earliest));
            }
        }
        Self(leads)
    }

    /// Adds the evidence of other traces.
    pub fn merge(&mut self, other: Self) {
        other.0.into_iter().for_each(|(clocks, lead)| tighten(&mut self.0, clocks, lead));
    }

    /// The lags, which also follow along the synchronous `calls`.
    pub fn lags(&self, calls: &ClockEvidence) -> ClockLags {
        let chained_bounds = chained(&self.0);
        let bounds = if is_contradictory(&chained_bounds) { self.0.clone() } else { chained_bounds };
        if self.0.values().all(|lead| *lead >= 0) {
            return ClockLags { bounds, ..ClockLags::default() };
        }

        let mut direct = calls.leads().clone();
        self.0.iter().for_each(|(clocks, lead)| tighten(&mut direct, *clocks, *lead));
        let tightest = chained(&direct);
        let is_unsteady = is_contradictory(&tightest);

        let mut leads = if is_unsteady { self.0.clone() } else { tightest };
        leads.retain(|_, lead| *lead < 0);
        ClockLags { bounds, leads, is_unsteady, unchained: unchained_errors(&direct) }
    }
}

/// Whether chained leads put a clock behind itself, so that no constant offsets fit.
fn is_contradictory(leads: &Leads) -> bool {
    leads.iter().any(|((from, to), lead)| from == to && *lead < 0)
}

/// The clocks that are proven to be behind others.
#[derive(Default)]
pub struct ClockLags {
    /// The leads by the ends of spans alone, without the bounds that replies give.
    bounds: Leads,
    /// Only the negative ones.
    leads: Leads,
    /// Whether no constant offsets fit, so that a lag may not apply to every span.
    is_unsteady: bool,
    /// See [`unchained_errors`].
    unchained: HashMap<ClockId, i128>,
}

impl ClockLags {
    /// How many nanoseconds `clock` is behind `reference`, at least.
    pub fn behind(&self, clock: ClockId, reference: ClockId) -> u64 {
        self.leads.get(&(reference, clock)).map_or(0, |lead| u64::try_from(-lead).unwrap_or(u64::MAX))
    }

    /// Like [`ClockOrder::elapsed`], but it allows for the lags.
    pub fn elapsed(&self, order: &ClockOrder, from: Moment, to: Moment) -> Elapsed {
        Elapsed::between(from, to, self.offset(order.assumed_offset(from.clock, to.clock), from.clock, to.clock))
    }

    /// How far the clock `to` is ahead of `from`, if the calls alone show `offset`.
    fn offset(&self, mut offset: Elapsed, from: ClockId, to: ClockId) -> Elapsed {
        if let Some(&error) = self.unchained.get(&from).min(self.unchained.get(&to)).filter(|_| from != to) {
            offset.least = offset.least.min(-error);
            offset.most = offset.most.max(error);
        }

        if let Some(&most) = self.bounds.get(&(from, to)) {
            offset.least = offset.least.min(most);
        }
        if let Some(&lead) = self.bounds.get(&(to, from)) {
            offset.most = offset.most.max(-lead);
        }

        if let Some(&most) = self.leads.get(&(from, to)) {
            offset.least = offset.least.min(most);
            if !self.is_unsteady {
                offset.most = offset.most.min(most);
            }
        }
        if let Some(least) = self.leads.get(&(to, from)).map(|lead| -lead) {
            offset.most = offset.most.max(least);
            if !self.is_unsteady {
                offset.least = offset.least.max(least);
            }
        }
        offset
    }
}

/// What the calls and messages of some traces show about clocks. That of partitions merges.
#[derive(Default)]
pub struct OffsetEvidence {
    calls: ClockEvidence,
    lags: LagEvidence,
}

impl OffsetEvidence {
    /// Adds whole traces, with those that they link to.
    pub fn add(&mut self, store: &SpanStore, family: &Family) {
        let times = SpanTimes::new(store, family);
        self.calls.merge(times.evidence());
        self.lags.merge(LagEvidence::of(store, family, &times));
    }

    /// The offsets that all of it allows.
    pub fn offsets(self) -> ProvenOffsets {
        ProvenOffsets { order: self.calls.order(None), lags: self.lags.lags(&self.calls), calls: self.calls }
    }
}

/// How far one clock is ahead of another, in nanoseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockLead {
    pub least: i128,
    /// The one with the least correction, for reports.
    pub likely: i128,
    pub most: i128,
}

/// The offsets between the clocks of a whole recording. Two clocks agree unless they are known to differ.
#[derive(Default)]
pub struct ProvenOffsets {
    pub order: ClockOrder,
    lags: ClockLags,
    calls: ClockEvidence,
}

impl ProvenOffsets {
    /// How far `clock` is ahead of `reference`.
    pub fn lead(&self, reference: ClockId, clock: ClockId) -> ClockLead {
        if reference == clock {
            return ClockLead::default();
        }

        let by_calls = self.drift(reference, clock).unwrap_or_else(|| self.order.assumed_offset(reference, clock));
        let Elapsed { least, most } = self.lags.offset(by_calls, reference, clock);

        // A lag may hide a late job even if it does not apply to every span.
        let lag = self.lags.leads.get(&(reference, clock)).copied().unwrap_or(most);
        ClockLead { least, likely: least.max(0).min(most).min(lag), most }
    }

    /// If no constant fits the calls between two clocks: the offsets that `to` has passed through.
    fn drift(&self, from: ClockId, to: ClockId) -> Option<Elapsed> {
        let leads = self.calls.leads();
        let (least, most) = (*leads.get(&(from, to))?, -*leads.get(&(to, from))?);
        (least < most).then_some(Elapsed { least, most })
    }
}
