//! Judges the spans of one key.
//!
//! Moments of different clocks have no total order, so the spans are sorted into *lanes*, one for each clock. A question about
//! one span is a binary search in each lane: O(n · lanes · log n), also if all spans have one key.

use super::packed::{Sighting, SpanKey};
use super::rule::Demand;
use crate::precedence::FirstToFinish;
use causet_checkers::order::Sort;
use causet_traces::causal::before::{ClockOrder, Elapsed, Finished, Moment};
use causet_traces::causal::lags::ClockLags;
use std::collections::{BTreeMap, BTreeSet};

/// Why a key does not hold; the mildest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Trouble {
    /// The deadline is after the end of the recording.
    Pending,
    /// What should precede it may be older than the recording.
    Early,
    /// The clocks can't tell.
    Unordered,
    /// It depends on which request a job, or a step of a batch, belongs to.
    Unassigned,
    /// A violation that a further span could mend.
    Lacking,
    /// A violation that no further span could mend.
    Conflict,
}

/// A subject that does not hold, and the span that it conflicts with.
#[derive(Clone, Copy)]
pub(super) struct Breach<'a> {
    pub trouble: Trouble,
    pub span: &'a Sighting,
    pub other: Option<&'a Sighting>,
}

pub(super) struct KeySpans<'a> {
    pub subjects: &'a [Sighting],
    pub partners: &'a [Sighting],
    pub clocks: &'a ClockOrder,
    pub lags: &'a ClockLags,
    /// The end of the recording.
    pub last: Moment,
    /// See `Sightings::lead_in_end_ns`.
    pub lead_in_end_ns: u64,
    /// Whether there are partners that may belong to any request.
    pub has_stray_partners: bool,
}

/// Whether a comparison must hold for all readings of the clocks, or for one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Modality {
    Certainly,
    Possibly,
}

impl Modality {
    fn at_least(self, elapsed: Elapsed, nanos: i128) -> bool {
        nanos <= if self == Self::Certainly { elapsed.least } else { elapsed.most }
    }

    fn at_most(self, elapsed: Elapsed, nanos: i128) -> bool {
        nanos >= if self == Self::Certainly { elapsed.most } else { elapsed.least }
    }

    fn trouble(self) -> Trouble {
        if self == Self::Certainly { Trouble::Conflict } else { Trouble::Unordered }
    }
}

const MODALITIES: [Modality; 2] = [Modality::Certainly, Modality::Possibly];

/// Keeps the worst breach, and of equal ones the earliest, whatever the order of the input.
pub(super) fn is_worse(new: &Breach<'_>, known: &Breach<'_>) -> bool {
    (known.trouble, chronological(new.span)) < (new.trouble, chronological(known.span))
}

pub(super) fn chronological(span: &Sighting) -> (u64, SpanKey) {
    (span.moments.start.earliest, span.id())
}

fn note<'a>(worst: &mut Option<Breach<'a>>, breach: Breach<'a>) {
    if worst.as_ref().is_none_or(|known| is_worse(&breach, known)) {
        *worst = Some(breach);
    }
}

impl<'a> KeySpans<'a> {
    /// The worst breach; `None` if the key holds.
    pub(super) fn decide(&self, demand: Demand<'_>) -> Option<Breach<'a>> {
        match demand {
            Demand::LeadsTo { within_ns, times } => self.leads_to(within_ns.map_or(i128::MAX, i128::from), times),
            Demand::Before => self.before(),
            _ if self.subjects.len() < 2 => None,
            Demand::Unique => {
                let span = self.subjects.iter().min_by_key(|span| chronological(span))?;
                Some(Breach { trouble: Trouble::Conflict, span, other: None })
            }
            Demand::Exclusive => self.exclusive(),
            Demand::Increasing { .. } => self.increasing(),
        }
    }

    /// The end of a span, or its reply if that certainly came first.
    fn finish(&self, span: &Sighting) -> Moment {
        let end = span.moments.end;
        span.moments
            .reply
            .filter(|reply| !end.is_recorded() || self.clocks.elapsed(*reply, end).least > 0)
            .unwrap_or(end)
    }

    /// The time from the finish of one span to the start of another.
    fn gap(&self, first: &Sighting, second: &Sighting) -> Elapsed {
        self.clocks.elapsed(self.finish(first), second.moments.start)
    }

    fn delay(&self, cause: &Sighting, effect: &Sighting) -> Elapsed {
        self.lags.elapsed(self.clocks, cause.moments.start, effect.moments.start)
    }

    /// Whether the clocks show that `effect` starts after `cause`. One that is behind may be more so than is proven, as far
    /// as the calls permit.
    fn is_later(&self, modality: Modality, cause: &Sighting, effect: &Sighting) -> bool {
        if modality.at_least(self.delay(cause, effect), 0) {
            return true;
        }

        let (sent, started) = (cause.moments.start, effect.moments.start);
        let missing_ns = sent.earliest.saturating_sub(started.latest);
        modality == Modality::Possibly
            && self.lags.behind(started.clock, sent.clock) > 0
            && self.clocks.may_be_ahead(started.clock, sent.clock, missing_ns)
    }

    /// Groups of spans whose starts, and whose finishes, have one clock and one resolution; each in the order of its starts.
    fn lanes(&self, spans: &'a [Sighting]) -> Vec<Vec<&'a Sighting>> {
        let mut lanes: BTreeMap<_, Vec<&Sighting>> = BTreeMap::new();
        for span in spans {
            let clocks = [span.moments.start, self.finish(span)]
                .map(|moment| (moment.clock, moment.is_recorded().then(|| moment.latest - moment.earliest)));
            lanes.entry(clocks).or_default().push(span);
        }
        lanes.values_mut().for_each(|lane| lane.order_by_key(|span| chronological(span)));
        lanes.into_values().collect()
    }

    fn leads_to(&self, within: i128, times: Option<usize>) -> Option<Breach<'a>> {
        let lanes = self.lanes(self.partners);
        let partner_ids: BTreeSet<SpanKey> = self.partners.iter().map(Sighting::id).collect();
        let mut effects: BTreeMap<SpanKey, Vec<&Sighting>> = BTreeMap::new();
        for partner in self.partners {
            partner.causes.iter().for_each(|cause| effects.entry(*cause).or_default().push(partner));
        }

        let has_pooled = self.partners.iter().any(|partner| partner.is_pooled);
        let optional = self.partners.iter().filter(|partner| partner.is_optional).count();
        let mut worst = None;
        for span in self.subjects {
            let [certain, possible] = MODALITIES.map(|modality| {
                let by_clocks = lanes.iter().map(|lane| {
                    let later = &lane[lane.partition_point(|other| !self.is_later(modality, span, other))..];
                    later.partition_point(|other| modality.at_most(self.delay(span, other), within))
                });
                let caused = effects.get(&span.id()).into_iter().flatten();
                let only_caused = caused.filter(|effect| {
                    !self.is_later(modality, span, effect) && modality.at_most(self.delay(span, effect), within)
                });
                let has_itself = partner_ids.contains(&span.id()) && modality.at_least(self.delay(span, span), 0);
                (by_clocks.sum::<usize>() + only_caused.count()).saturating_sub(usize::from(has_itself))
            });

            let wanted = times.map_or(1..=usize::MAX, |times| times..=times);
            let is_due = self.lags.elapsed(self.clocks, span.moments.start, self.last).least >= within;
            let is_met = wanted.contains(&certain) && wanted.contains(&possible);
            let may_repeat = times.is_some() && within != i128::MAX && !is_due;

            // In a batch, a partner may be that of another message.
            let may_have_more = span.lacks_relatives || self.has_stray_partners;
            let is_short = span.is_pooled && has_pooled && self.partners.len() < self.subjects.len();
            let is_count_unknown = times.is_some() && (has_pooled || may_have_more && certain <= *wanted.end());
            let is_unassigned = if possible < *wanted.start() {
                may_have_more || has_pooled && possible > 0
            } else {
                let rests_on_optional = optional > 0 && (times.is_some() || certain <= optional);
                is_count_unknown || is_short || rests_on_optional || has_pooled && !is_met
            };

            let trouble = match () {
                () if is_unassigned => Trouble::Unassigned,
                () if is_met && may_repeat => Trouble::Pending,
                () if is_met => continue,
                () if certain > *wanted.end() => Trouble::Conflict,
                () if possible >= *wanted.start() => Trouble::Unordered,
                () if is_due => Trouble::Lacking,
                () => Trouble::Pending,
            };
            note(&mut worst, Breach { trouble, span, other: None });
        }
        worst
    }

    fn before(&self) -> Option<Breach<'a>> {
        let numbers: BTreeMap<SpanKey, usize> = self.partners.iter().map(Sighting::id).zip(0..).collect();
        let earliest = FirstToFinish::among(self.partners.iter().map(|partner| partner.moments).enumerate());
        let first_starts = Vec::from_iter(self.lanes(self.partners).into_iter().map(|lane| lane[0]));

        let mut worst = None;
        for span in self.subjects.iter().filter(|span| !span.causes.iter().any(|cause| numbers.contains_key(cause))) {
            let own_number = numbers.get(&span.id()).copied().unwrap_or(usize::MAX);
            let trouble = match earliest.before(own_number, &span.moments, self.clocks) {
                Finished::Yes | Finished::WithinResolution => continue,
                Finished::Unknown => Trouble::Unordered,
                Finished::No
                    if span.lacks_relatives && first_starts.iter().any(|first| self.may_precede(first, span)) =>
                {
                    Trouble::Unassigned
                }
                Finished::No if self.partners.is_empty() && span.moments.start.earliest < self.lead_in_end_ns => {
                    Trouble::Early
                }
                Finished::No => Trouble::Lacking,
            };
            note(&mut worst, Breach { trouble, span, other: None });
        }
        worst
    }

    fn may_precede(&self, first: &Sighting, second: &Sighting) -> bool {
        first.id() != second.id() && self.clocks.elapsed(first.moments.start, second.moments.start).most >= 0
    }

    /// Of the spans that start before a span finishes, the last to finish overlaps it if any does.
    fn exclusive(&self) -> Option<Breach<'a>> {
        let mut worst = None;
        for lane in self.lanes(self.subjects) {
            let last_to_finish = running_maxima(&lane, |span| self.finish(span).earliest);
            // In its own lane, a span looks only at earlier ones. Later ones look at it.
            let places: BTreeMap<SpanKey, usize> = lane.iter().map(|span| span.id()).zip(0..).collect();

            for span in self.subjects {
                let candidates = &lane[..places.get(&span.id()).copied().unwrap_or(lane.len())];
                for modality in MODALITIES {
                    let started = candidates.partition_point(|other| modality.at_most(self.gap(span, other), -1));
                    let overlapping =
                        last_to_finish[..started].last().filter(|other| modality.at_most(self.gap(other, span), -1));
                    let Some(&other) = overlapping else { continue };

                    // A reply that only may have come before the end also counts against the overlap.
                    let order = self
                        .clocks
                        .finished(&other.moments, &span.moments)
                        .max(self.clocks.finished(&span.moments, &other.moments));
                    let trouble = match order {
                        Finished::No => Trouble::Conflict,
                        Finished::WithinResolution if !self.may_overlap_stranger(span, &candidates[..started]) => {
                            continue;
                        }
                        Finished::WithinResolution | Finished::Yes | Finished::Unknown => Trouble::Unordered,
                    };
                    note(&mut worst, Breach { trouble, span, other: Some(other) });
                }
            }
        }
        worst
    }

    /// The last to finish may be an awaited call of the same trace, which says nothing about other traces.
    fn may_overlap_stranger(&self, span: &Sighting, earlier: &[&Sighting]) -> bool {
        let near = earlier.iter().rev().take_while(|other| Modality::Possibly.at_most(self.gap(other, span), -1));
        near.map(|other| other.moments.trace_id).any(|trace| trace != span.moments.trace_id)
    }

    /// Of the spans that finish before a span starts, the one with the largest value decides.
    fn increasing(&self) -> Option<Breach<'a>> {
        let mut worst = None;
        for mut lane in self.lanes(self.subjects) {
            lane.order_by_number(|span| self.finish(span).earliest);
            let largest = running_maxima(&lane, |span| &span.value);

            for span in self.subjects {
                for modality in MODALITIES {
                    // Equal readings prove no order, and rule none out.
                    let least_gap = i128::from(modality == Modality::Certainly);
                    let finished = lane.partition_point(|other| modality.at_least(self.gap(other, span), least_gap));
                    if let Some(&other) = largest[..finished].last().filter(|other| other.value > span.value) {
                        note(&mut worst, Breach { trouble: modality.trouble(), span, other: Some(other) });
                    }
                }
            }
        }
        worst
    }
}

/// For each prefix of a lane, its span with the largest measure.
fn running_maxima<'a, M: Ord>(lane: &[&'a Sighting], measure: impl Fn(&'a Sighting) -> M) -> Vec<&'a Sighting> {
    let mut maxima = lane.to_vec();
    for at in 1..maxima.len() {
        if measure(maxima[at - 1]) > measure(maxima[at]) {
            maxima[at] = maxima[at - 1];
        }
    }
    maxima
}
