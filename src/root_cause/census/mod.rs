//! All that the search for root causes asks of traces, as questions whose answers can be merged.
//!
//! No answer depends on how the traces are divided, so one store and the partitions of a cluster lead to the same causes.

mod blocks;
mod division;
mod draw;
mod moments;
mod survey;

pub(super) use blocks::{BLOCKS, Blocks, Series};
pub(super) use division::{Period, Sides, Timeline};
pub(super) use moments::Moments;
pub(super) use survey::Survey;

use super::calls::Calls;
use super::traffic::{Purpose, Traffic};
use crate::store::{StoredSpan, Sym};
use draw::Thinning;
use serde::{Deserialize, Serialize};

/// What to count.
#[derive(Serialize, Deserialize)]
pub(crate) struct Question(pub(super) Asked);

#[derive(Serialize, Deserialize)]
pub(super) enum Asked {
    Survey { beside: Option<Period>, without_failed: bool },
    Blocks(Timeline, Thinning),
    Sides(Vec<Sides>),
}

/// What was counted: the part that was asked for.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Answer {
    pub(super) survey: Survey,
    pub(super) blocks: Blocks,
    pub(super) sides: Vec<Counted>,
}

/// The normal traces, and those to explain.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Counted {
    pub traffic: [Traffic; 2],
    /// Their requests before sampling: samplers often keep those that fail or are slow.
    pub requests: [f64; 2],
}

/// Two groups of traces with their counts.
#[derive(Serialize, Deserialize)]
pub(super) struct Compared {
    pub sides: Sides,
    pub counted: Counted,
}

/// Gets the answer of all traces.
pub(crate) type Ask<'a, E> = &'a mut dyn FnMut(Question) -> Result<Answer, E>;

/// Asks for a survey of the traces beside an incident, if any.
pub(super) fn survey<E>(beside: Option<Period>, without_failed: bool, ask: Ask<'_, E>) -> Result<Survey, E> {
    Ok(ask(Question(Asked::Survey { beside, without_failed }))?.survey)
}

/// Asks for the counts of some comparisons at once.
pub(super) fn compared<E>(all: Vec<Sides>, ask: Ask<'_, E>) -> Result<Vec<Compared>, E> {
    let counted = if all.is_empty() { Vec::new() } else { ask(Question(Asked::Sides(all.clone())))?.sides };
    Ok(all.into_iter().zip(counted).map(|(sides, counted)| Compared { sides, counted }).collect())
}

impl Answer {
    /// Adds the answer of other traces to the same question.
    pub(crate) fn merge(&mut self, other: Self) {
        self.survey.merge(other.survey);
        self.blocks.merge(other.blocks);
        self.sides.resize_with(self.sides.len().max(other.sides.len()), Counted::default);
        for (ours, theirs) in self.sides.iter_mut().zip(other.sides) {
            ours.traffic.iter_mut().zip(theirs.traffic).for_each(|(ours, theirs)| ours.merge(theirs));
            ours.requests = [0, 1].map(|side| ours.requests[side] + theirs.requests[side]);
        }
    }

    /// Makes it small, if it is that of one of so many parts into which a hash divides the traces.
    pub(crate) fn keep_share(&mut self, parts: usize) {
        self.survey.keep_share(parts);
        self.sides.iter_mut().flat_map(|of| &mut of.traffic).for_each(|traffic| traffic.keep_share(parts));
    }
}

/// The traces of a store.
pub(super) struct Census<'a> {
    pub calls: &'a Calls<'a>,
    /// The time of each trace.
    pub starts: &'a [Option<u64>],
}

impl<'a> Census<'a> {
    pub(super) fn answer(&self, Question(asked): &Question) -> Answer {
        let mut answer = Answer::default();
        match asked {
            Asked::Survey { beside, without_failed } => {
                answer.survey = Survey::new(self, beside.as_ref(), *without_failed);
            }
            Asked::Blocks(timeline, thinning) => answer.blocks = Blocks::new(self, timeline, thinning),
            Asked::Sides(all) => answer.sides = all.iter().map(|sides| self.count(sides)).collect(),
        }
        answer
    }

    fn count(&self, sides: &Sides) -> Counted {
        let calls = self.calls;
        let side = sides.of_traces(self);
        let sample = if let Sides::Peers(thinning) = sides { thinning.sample(calls) } else { Vec::new() };
        let purpose = match sides {
            Sides::All | Sides::Period(_) => Purpose::Comparison,
            Sides::Peers(_) => Purpose::PeerSearch(&sample),
            Sides::Failed { .. } | Sides::Slow { .. } => Purpose::Outcomes,
        };
        let mut requests = [0.0; 2];
        for root in calls.family.requests(calls.store) {
            side[root.trace()]
                .into_iter()
                .for_each(|is_now| requests[usize::from(is_now)] += calls.sampling.weight(root));
        }
        let traffic = Traffic::<Sym>::count(calls, |trace| side[trace].map(usize::from), purpose);
        Counted { traffic: traffic.map(|side| side.named(calls.store)), requests }
    }

    fn root(&self, trace: usize) -> Option<StoredSpan<'a>> {
        self.calls.family.roots()[trace].map(|root| self.calls.store.span(root as usize))
    }

    fn has_failed(&self, trace: usize) -> bool {
        self.root(trace).is_some_and(|root| root.has_failed())
    }

    /// Whether a trace is no part of the incident, if there is one.
    fn is_beside(&self, incident: Option<&Period>, trace: usize) -> bool {
        incident.is_none_or(|incident| incident.is_now(self, trace) != Some(true))
    }
}
