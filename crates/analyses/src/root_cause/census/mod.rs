//! All that the search for root causes asks of traces, as questions whose answers can be merged.
//!
//! Given the [`Setting`](super::Setting), no answer depends on how the traces are divided, so one store and the partitions of a cluster lead to the
//! same causes.

mod blocks;
mod division;
mod moments;
mod survey;

pub(super) use blocks::{Blocks, Series, Subject};
pub(super) use division::{Period, Sides, Timeline};
pub(super) use moments::Moments;
pub(super) use survey::Survey;

use super::draw::Thinning;
use super::odds::{Evening, Odds};
use super::samples::{MAX_REQUESTS, Observation};
use super::significance::MIN_REQUESTS;
use super::steps::{Root, Steps};
use super::traffic::{Division, Extent, Traffic};
use rayon::prelude::*;
use serde::{Deserialize, Serialize};
use std::convert::Infallible;

/// What to count.
#[derive(Serialize, Deserialize)]
pub(super) enum Asked {
    Survey { beside: Option<Period>, without_failed: bool },
    Odds(Vec<Sides>),
    Blocks(Timeline, Thinning, Evening),
    Sides(Vec<(Sides, Evening)>),
}

/// What was counted: the part that was asked for.
#[derive(Default, Serialize, Deserialize)]
pub struct Answer {
    survey: Survey,
    odds: Vec<Odds>,
    blocks: Blocks,
    sides: Vec<Counted>,
}

/// The normal traces, and those to explain.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Counted {
    pub traffic: [Traffic; 2],
    /// Their requests before sampling: samplers often keep those that fail or are slow.
    pub requests: [f64; 2],
    /// How many of them have no root span.
    fragments: [f64; 2],
}

impl Counted {
    /// Whether whole traces would be compared with fragments, which only seem fast and successful.
    pub(super) fn lacks_reference(&self) -> bool {
        let [normal, now] = [0, 1].map(|side| 2.0 * self.fragments[side] > self.requests[side]);
        normal && !now
    }
}

/// Two groups of traces with their counts.
#[derive(Serialize, Deserialize)]
pub(super) struct Compared {
    pub sides: Sides,
    pub counted: Counted,
}

/// Puts questions to all traces.
pub(super) struct Poll<'a, E> {
    pub ask: &'a mut dyn FnMut(Asked) -> Result<Answer, E>,
    /// Whether it takes a question more to count an even sample.
    pub has_weights: bool,
}

impl<E> Poll<'_, E> {
    /// A survey of the traces beside an incident, if any.
    pub(super) fn survey(&mut self, beside: Option<Period>, without_failed: bool) -> Result<Survey, E> {
        Ok((self.ask)(Asked::Survey { beside, without_failed })?.survey)
    }

    pub(super) fn blocks(&mut self, timeline: &Timeline, thinning: Thinning) -> Result<Blocks, E> {
        let all = Sides::Period(Period::new(timeline.clone(), Vec::new()));
        let evening = self.evenings(&[all])?.pop().unwrap_or_default();
        Ok((self.ask)(Asked::Blocks(timeline.clone(), thinning, evening))?.blocks)
    }

    /// The counts of some comparisons at once.
    pub(super) fn compared(&mut self, all: Vec<Sides>) -> Result<Vec<Compared>, E> {
        if all.is_empty() {
            return Ok(Vec::new());
        }
        let asked = Asked::Sides(all.iter().cloned().zip(self.evenings(&all)?).collect());
        Ok(all.into_iter().zip((self.ask)(asked)?.sides).map(|(sides, counted)| Compared { sides, counted }).collect())
    }

    fn evenings(&mut self, all: &[Sides]) -> Result<Vec<Evening>, E> {
        Ok(match self.has_weights {
            true => (self.ask)(Asked::Odds(all.to_vec()))?.odds.into_iter().map(Odds::evening).collect(),
            false => vec![Evening::default(); all.len()],
        })
    }
}

impl Answer {
    /// Adds the answer of other traces to the same question.
    pub fn merge(&mut self, other: Self) {
        self.survey.merge(other.survey);
        self.odds.resize_with(self.odds.len().max(other.odds.len()), Odds::default);
        self.odds.iter_mut().zip(other.odds).for_each(|(ours, theirs)| ours.merge(theirs));
        self.blocks.merge(other.blocks);
        self.sides.resize_with(self.sides.len().max(other.sides.len()), Counted::default);
        for (ours, theirs) in self.sides.iter_mut().zip(other.sides) {
            ours.traffic.iter_mut().zip(theirs.traffic).for_each(|(ours, theirs)| ours.merge(theirs));
            ours.requests = [0, 1].map(|side| ours.requests[side] + theirs.requests[side]);
            ours.fragments = [0, 1].map(|side| ours.fragments[side] + theirs.fragments[side]);
        }
    }

    /// Makes the samples smaller until they take at most so many bytes, or are too small for a test. Returns whether it had to.
    pub fn fit(&mut self, bytes: u64) -> bool {
        let mut requests = MAX_REQUESTS;
        loop {
            let kept: usize =
                self.sides.iter_mut().flat_map(|of| &mut of.traffic).map(|side| side.limit_samples(requests)).sum();
            if (kept * size_of::<Observation>()) as u64 <= bytes || requests / 2 < MIN_REQUESTS {
                return requests < MAX_REQUESTS;
            }
            requests /= 2;
        }
    }
}

/// The traces of a store.
pub(super) struct Census<'a> {
    pub steps: &'a Steps,
    /// The time of each trace.
    pub starts: Vec<Option<u64>>,
    /// Whether these are all traces, so that no answer is merged with another.
    pub is_whole: bool,
}

impl<'a> Census<'a> {
    pub(super) fn of(steps: &'a Steps) -> Self {
        Self { steps, starts: steps.traces.iter().map(|trace| trace.start).collect(), is_whole: true }
    }

    /// Only some of the traces.
    pub(super) fn of_part(steps: &'a Steps) -> Self {
        Self { is_whole: false, ..Self::of(steps) }
    }

    /// Lets a search ask these traces.
    pub(super) fn polled<T>(&self, search: impl FnOnce(&mut Poll<'_, Infallible>) -> Result<T, Infallible>) -> T {
        let Ok(found) =
            search(&mut Poll { ask: &mut |asked| Ok(self.answer(&asked, 1)), has_weights: self.steps.has_weights });
        found
    }

    /// If these traces are one of several `parts` into which a hash divides all, its samples have only their share.
    pub(super) fn answer(&self, asked: &Asked, parts: usize) -> Answer {
        let mut answer = Answer::default();
        match asked {
            Asked::Survey { beside, without_failed } => {
                answer.survey = Survey::new(self, beside.as_ref(), *without_failed);
            }
            Asked::Odds(all) => answer.odds = all.iter().map(|sides| self.odds(sides)).collect(),
            Asked::Blocks(timeline, thinning, evening) => {
                let weights = evening.weights(self.steps, |trace| timeline.block(self, trace).map(|_| 0));
                answer.blocks = Blocks::new(self, timeline, thinning, &weights);
            }
            Asked::Sides(all) => {
                let alike = all.par_chunk_by(|(one, _), (next, _)| one.is_counted_like(next));
                answer.sides = alike.flat_map_iter(|comparisons| self.count(comparisons, parts)).collect();
            }
        }
        answer.survey.keep_share(parts);
        answer.odds.iter_mut().for_each(|odds| odds.keep_share(parts));
        answer
    }

    fn odds(&self, sides: &Sides) -> Odds {
        let side = sides.of_traces(self);
        Odds::new(self.steps, |trace| sides.group(side[trace]))
    }

    /// Counts comparisons that need the same measures.
    fn count(&self, comparisons: &[(Sides, Evening)], parts: usize) -> Vec<Counted> {
        let steps = self.steps;
        let divisions = Vec::from_iter(comparisons.iter().map(|(sides, evening)| {
            let is_now = sides.of_traces(self);
            Division {
                weights: evening.weights(steps, |trace| sides.group(is_now[trace])),
                sides: is_now.into_iter().map(|is_now| is_now.map(usize::from)).collect(),
            }
        }));

        let (first, _) = &comparisons[0];
        let peers = if let Sides::Peers(thinning) = first { Some(thinning.sample(steps)) } else { None };
        let extent = Extent { parts, peers: peers.as_deref(), is_by_outcome: first.is_by_outcome() };
        let counted =
            Traffic::count(steps, &divisions, extent).into_iter().zip(divisions).map(|(traffic, division)| {
                let mut counted = Counted { traffic, requests: [0.0; 2], fragments: [0.0; 2] };
                for (trace, _, root) in steps.roots() {
                    let Some(side) = division.sides[trace] else { continue };
                    counted.requests[side] += root.weight;
                    counted.fragments[side] += if root.is_fragment { root.weight } else { 0.0 };
                }
                counted
            });
        counted.collect()
    }

    fn root(&self, trace: usize) -> Option<&'a Root> {
        self.steps.traces[trace].root.as_ref()
    }

    fn has_failed(&self, trace: usize) -> bool {
        self.root(trace).is_some_and(|root| root.has_failed)
    }

    /// Whether a trace is no part of the incident, if there is one.
    fn is_beside(&self, incident: Option<&Period>, trace: usize) -> bool {
        incident.is_none_or(|incident| incident.spares(self, trace))
    }
}
