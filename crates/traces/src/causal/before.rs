//! The definition of "before" for recorded times. Comparing two timestamps is wrong in three ways:
//!
//! - *Resolution.* A span of Node.js that is recorded from 5.0 to 5.6 ms may have run from 5.9 to 6.5 ms. So a [`Moment`] is a
//!   range of readings.
//! - *Offsets.* Each process has a clock of its own. A server whose reply arrived started within the client's span, which
//!   bounds the offset of their clocks (R. Cristian, 1989). Clocks are assumed to be wrong by a constant.
//! - *Late ends.* A server's span may end after its reply. So its end bounds no offset, and it is before all that follows the
//!   end of the client's span.
//!
//! [`SpanTimes`] reads moments and [`ClockEvidence`] from a store. Both outlive it, and the evidence of several stores merges.
//! The resulting [`ClockOrder`] compares moments of any traces.

use super::chains::{Leads, chained, tighten, unchained_errors};
use super::resolution::{MILLISECOND, Resolutions};
use crate::calls::{Call, Family, Reply};
use crate::store::{ClockId, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::time::Duration;

/// Beyond any difference of two timestamps.
const UNBOUNDED: i128 = 1 << 80;

/// When something happened: between two readings of a clock, in nanoseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    pub clock: ClockId,
    /// The recorded time.
    pub earliest: u64,
    /// `u64::MAX` if no time was recorded.
    pub latest: u64,
}

impl Moment {
    /// False for the end of a span that has not ended.
    pub fn is_recorded(self) -> bool {
        self.latest != u64::MAX
    }
}

/// Whether one moment is before another; the weakest answer first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Before {
    /// It is later, or too close to tell.
    NotKnown,
    /// Only if the two clocks agree, which nothing shows or refutes.
    IfClocksAgree,
    /// By one clock, by measured offsets, or by the declared uncertainty.
    Certainly,
}

/// Whether a span had finished when another started; the weakest answer first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Finished {
    No,
    Unknown,
    /// It started first in the same trace, and any overlap is below the resolution. That is how an awaited call looks.
    WithinResolution,
    Yes,
}

/// Bounds for a difference of times, in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Elapsed {
    pub least: i128,
    pub most: i128,
}

impl Elapsed {
    const ZERO: Self = Self { least: 0, most: 0 };

    fn within(nanos: i128) -> Self {
        Self { least: -nanos, most: nanos }
    }

    fn may_be_zero(self) -> bool {
        self.least <= 0 && self.most >= 0
    }

    /// The time between two moments, if the clock of `to` is ahead by `offset`.
    pub(super) fn between(from: Moment, to: Moment, offset: Self) -> Self {
        Self {
            least: i128::from(to.earliest) - i128::from(from.latest) - offset.most,
            most: i128::from(to.latest) - i128::from(from.earliest) - offset.least,
        }
    }
}

/// The moments of one span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SpanMoments {
    pub trace_id: u128,
    pub start: Moment,
    pub end: Moment,
    /// Of a server's span: when its client had the reply. A presumed reply has no latest time.
    pub reply: Option<Moment>,
    /// When that client sent the request; otherwise the start.
    pub request: Moment,
}

/// Reads the moments of the spans of one store.
pub struct SpanTimes<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    resolutions: Resolutions,
}

impl<'a> SpanTimes<'a> {
    /// O(spans).
    pub fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        Self { store, family, resolutions: Resolutions::new(store) }
    }

    fn moment(&self, span: StoredSpan<'_>, earliest: u64, is_recorded: bool) -> Moment {
        let latest = if is_recorded { earliest.saturating_add(self.resolutions.lateness(span)) } else { u64::MAX };
        Moment { clock: self.family.clock(span), earliest, latest }
    }

    /// When a span started.
    pub fn start(&self, span: StoredSpan<'_>) -> Moment {
        self.moment(span, span.start(), span.start() != 0)
    }

    /// When a span ended; without a valid end, at any time from its start on.
    pub fn end(&self, span: StoredSpan<'_>) -> Moment {
        self.moment(span, span.end().max(span.start()), span.end() != 0 && span.end() >= span.start())
    }

    /// The start, the end and the reply of a span.
    pub fn of(&self, span: StoredSpan<'_>) -> SpanMoments {
        let client = answered_client(span, self.family);
        SpanMoments {
            trace_id: span.trace_id(),
            start: self.start(span),
            end: self.end(span),
            reply: client
                .map(|client| self.end(client))
                .map(|end| if is_presumed(span, self.family) { Moment { latest: u64::MAX, ..end } } else { end }),
            request: self.start(client.unwrap_or(span)),
        }
    }

    /// How far the callee's clock is ahead of the caller's, as far as this call shows.
    pub(super) fn offset(&self, call: Call<'_>) -> Option<CallOffset> {
        let arrival = self.start(call.callee);
        let departure = self.start(call.caller);
        let reply = answered_client(call.callee, self.family).map(|client| self.end(client));

        // A consumer's span may begin with its wait, before the message was sent.
        (call.is_synchronous() && departure.is_recorded() && arrival.is_recorded()).then(|| CallOffset {
            most: Elapsed::between(departure, arrival, Elapsed::ZERO).most,
            least: reply.map(|reply| Elapsed::between(reply, arrival, Elapsed::ZERO).least),
            is_presumed: is_presumed(call.callee, self.family),
        })
    }

    /// What the store shows about the offsets of its clocks. O(spans · log processes).
    pub fn evidence(&self) -> ClockEvidence {
        let mut evidence = ClockEvidence::default();
        for process in self.store.process_identities().iter().filter(|process| process.machine != Sym::EMPTY) {
            evidence.hosts.insert(process.clock, ClockId::named(self.store.text(process.machine)));
        }

        for call in Call::all(self.store, self.family) {
            let caller = self.family.clock(call.caller);
            let callee = self.family.clock(call.callee);
            let Some(offset) = self.offset(call).filter(|_| caller != callee) else { continue };
            tighten(&mut evidence.leads, (caller, callee), offset.most);
            if let Some(least) = offset.least {
                let leads = if offset.is_presumed { &mut evidence.presumed_leads } else { &mut evidence.leads };
                tighten(leads, (callee, caller), -least);
            }
        }
        evidence
    }
}

/// What one call shows of an offset. Only a reply gives a lower bound.
pub(super) struct CallOffset {
    pub least: Option<i128>,
    pub most: i128,
    /// Whether `least` rests on a presumed reply.
    pub is_presumed: bool,
}

pub(super) fn is_presumed(server: StoredSpan<'_>, family: &Family) -> bool {
    family.reply(server) == Some(Reply::Presumed)
}

/// The client span that ended with the reply of this server span, or is presumed to have. Other kinds of spans may be work that
/// follows the reply.
pub(super) fn answered_client<'a>(server: StoredSpan<'a>, family: &Family) -> Option<StoredSpan<'a>> {
    family.answered_client(server).filter(|_| server.kind() == SpanKind::Server)
}

/// What some traces show about the offsets of clocks.
#[derive(Clone, Debug, Default)]
pub struct ClockEvidence {
    leads: Leads,
    /// Further bounds, if the presumed replies arrived.
    presumed_leads: Leads,
    /// The processes of one machine read one clock.
    hosts: HashMap<ClockId, ClockId>,
}

impl ClockEvidence {
    pub(super) fn leads(&self) -> &Leads {
        &self.leads
    }

    /// Adds the evidence of other traces.
    pub fn merge(&mut self, other: Self) {
        self.hosts.extend(other.hosts);
        for (clocks, lead) in other.leads {
            tighten(&mut self.leads, clocks, lead);
        }
        for (clocks, lead) in other.presumed_leads {
            tighten(&mut self.presumed_leads, clocks, lead);
        }
    }

    /// `uncertainty`: by how much the user says that any two clocks differ, at most.
    pub fn order(&self, uncertainty: Option<Duration>) -> ClockOrder {
        // No constant fits the calls of a clock that drifts or was set, or of replicas under one name.
        let mut unsteady: HashMap<ClockId, i128> = HashMap::default();
        for (&(from, to), &lead) in &self.leads {
            if let Some(&back) = self.leads.get(&(to, from)).filter(|back| lead + **back < 0) {
                let error = unsteady.entry(from).or_default();
                *error = lead.abs().max(back.abs()).max(*error);
            }
        }

        let mut leads = self.leads.clone();
        leads.retain(|(from, to), _| !unsteady.contains_key(from) || !unsteady.contains_key(to));

        // Nor do constants fit a longer cycle of calls by which a clock would be behind itself.
        let mut tightest = chained(&leads);
        let is_behind_itself = |clock: ClockId| tightest.get(&(clock, clock)).is_some_and(|lead| *lead < 0);
        let (contradictory, consistent): (Leads, Leads) =
            leads.into_iter().partition(|&((from, to), _)| is_behind_itself(from) && is_behind_itself(to));
        if let Some(error) = contradictory.values().map(|lead| lead.abs()).max() {
            for &(clock, _) in contradictory.keys() {
                let known = unsteady.entry(clock).or_default();
                *known = error.max(*known);
            }
            tightest = chained(&consistent);
        }

        let presuming = (!self.presumed_leads.is_empty()).then(|| {
            let mut evidence = self.clone();
            for (clocks, lead) in std::mem::take(&mut evidence.presumed_leads) {
                tighten(&mut evidence.leads, clocks, lead);
            }
            Box::new(evidence.order(uncertainty))
        });

        ClockOrder {
            presuming,
            unchained: unchained_errors(&tightest),
            leads: tightest.into_iter().collect(),
            hosts: self.hosts.clone(),
            unsteady,
            uncertainty: uncertainty.map(|declared| declared.as_nanos() as i128),
        }
    }
}

/// Compares moments in O(1). The default knows nothing about offsets.
#[derive(Clone, Debug, Default)]
pub struct ClockOrder {
    leads: HashMap<(ClockId, ClockId), i128>,
    hosts: HashMap<ClockId, ClockId>,
    /// The clocks without a constant offset, each with the largest one that was seen.
    unsteady: HashMap<ClockId, i128>,
    /// See [`unchained_errors`].
    unchained: HashMap<ClockId, i128>,
    uncertainty: Option<i128>,
    /// The order if the presumed replies arrived.
    presuming: Option<Box<Self>>,
}

/// How far one clock is ahead of another.
struct Offset {
    certain: Elapsed,
    /// Zero, unless the clocks are known or declared to differ.
    assumed: Elapsed,
}

impl ClockOrder {
    /// What is assumed must hold whether or not the presumed replies arrived.
    fn offset(&self, from: ClockId, to: ClockId) -> Offset {
        let mut offset = self.offset_by_leads(from, to);
        if let Some(presuming) = &self.presuming {
            let other = presuming.offset_by_leads(from, to).assumed;
            offset.assumed.least = offset.assumed.least.min(other.least);
            offset.assumed.most = offset.assumed.most.max(other.most);
        }
        offset
    }

    fn offset_by_leads(&self, from: ClockId, to: ClockId) -> Offset {
        if from == to {
            return Offset { certain: Elapsed::ZERO, assumed: Elapsed::ZERO };
        }
        if let (Some(&one), Some(&other)) = (self.unsteady.get(&from), self.unsteady.get(&to)) {
            let error = one.min(other).max(self.uncertainty.unwrap_or(0));
            return Offset { certain: Elapsed::within(UNBOUNDED), assumed: Elapsed::within(error) };
        }

        let measured = Elapsed {
            least: -self.leads.get(&(to, from)).copied().unwrap_or(UNBOUNDED),
            most: self.leads.get(&(from, to)).copied().unwrap_or(UNBOUNDED),
        };
        let share_host = self.hosts.get(&from).is_some_and(|host| self.hosts.get(&to) == Some(host));
        let Some(declared) = self.uncertainty.or(share_host.then_some(0)) else {
            let assumed = if !measured.may_be_zero() {
                measured
            } else {
                let error = self.unchained.get(&from).min(self.unchained.get(&to)).copied().unwrap_or(0);
                Elapsed { least: measured.least.max(-error), most: measured.most.min(error) }
            };
            return Offset { certain: measured, assumed };
        };

        // A measurement overrules a declaration that it contradicts.
        let both = Elapsed { least: measured.least.max(-declared), most: measured.most.min(declared) };
        let certain = if both.least <= both.most { both } else { measured };
        Offset { certain, assumed: certain }
    }

    pub(super) fn assumed_offset(&self, from: ClockId, to: ClockId) -> Elapsed {
        self.offset(from, to).assumed
    }

    /// Whether an offset could make up most of a constant wait of messages between two clocks.
    pub fn may_explain_wait(&self, sender: ClockId, handler: ClockId, wait_ns: u64) -> bool {
        self.may_be_ahead(sender, handler, wait_ns / 2)
    }

    /// Whether nothing rules out that the clock `to` is this many nanoseconds ahead of `from`.
    pub fn may_be_ahead(&self, from: ClockId, to: ClockId, nanos: u64) -> bool {
        self.offset(from, to).certain.most >= i128::from(nanos)
    }

    /// Whether `first` is strictly before `second`.
    pub fn before(&self, first: Moment, second: Moment) -> Before {
        let offset = self.offset(first.clock, second.clock);
        if !first.is_recorded() {
            Before::NotKnown
        } else if Elapsed::between(first, second, offset.certain).least > 0 {
            Before::Certainly
        } else if Elapsed::between(first, second, offset.assumed).least > 0 {
            Before::IfClocksAgree
        } else {
            Before::NotKnown
        }
    }

    /// The time from one moment to another. Clocks agree unless they are known or declared to differ.
    pub fn elapsed(&self, from: Moment, to: Moment) -> Elapsed {
        Elapsed::between(from, to, self.offset(from.clock, to.clock).assumed)
    }

    /// Whether `first` had ended or replied when `second` started. Clocks agree unless they are known or declared to differ.
    pub fn finished(&self, first: &SpanMoments, second: &SpanMoments) -> Finished {
        let by_reply = first.reply.map_or(Finished::No, |reply| self.finished_at(reply, first, second));
        self.finished_at(first.end, first, second).max(by_reply)
    }

    fn finished_at(&self, end: Moment, first: &SpanMoments, second: &SpanMoments) -> Finished {
        let start = second.start;
        let gap = self.elapsed(end, start);
        if gap.most < 0 {
            return Finished::No;
        }
        if gap.least >= 0 {
            return Finished::Yes;
        }
        if first.trace_id != second.trace_id || !end.is_recorded() || !start.is_recorded() {
            return Finished::Unknown;
        }

        // Code that awaits one call makes the next within microseconds, so a coarse clock never proves their order. The
        // benefit of the doubt covers only the resolution, not the offset.
        let recorded_gap = gap.least + i128::from(end.latest - end.earliest);
        let truncation = if start.earliest.is_multiple_of(MILLISECOND) { start.latest - start.earliest } else { 0 };
        let began = if first.request.clock == end.clock { first.request } else { first.start };
        let started_first = self.elapsed(began, start).least > 0;
        match recorded_gap >= 0 || started_first && recorded_gap + i128::from(truncation) >= 0 {
            true => Finished::WithinResolution,
            false => Finished::Unknown,
        }
    }
}
