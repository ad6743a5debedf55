//! Reduces the spans of a store only when a question needs them.
//!
//! The search for a period and the comparison of instances look at a sample of the frequent requests. If they find nothing, and
//! requests neither fail nor have a slow tail, the spans of the other requests are never visited.

use super::{Answer, Asked, Census, Poll, Sides};
use crate::root_cause::calls::Calls;
use crate::root_cause::draw::Thinning;
use crate::root_cause::steps::Steps;
use std::convert::Infallible;

/// The steps that the questions so far have needed.
pub(in crate::root_cause) struct StepsOnDemand<'c, 'a> {
    calls: &'c Calls<'a>,
    steps: Steps,
    reduced: Coverage,
}

/// The traces whose spans are reduced. All traces have their roots.
#[derive(PartialEq)]
enum Coverage {
    None,
    Sample(Thinning),
    All,
}

impl Coverage {
    fn includes(&self, needed: &Self) -> bool {
        *self == Self::All || *needed == Self::None || self == needed
    }

    fn needed_by(asked: &Asked) -> Self {
        let thinning = match asked {
            Asked::Survey { .. } | Asked::Odds(_) => return Self::None,
            Asked::Blocks(_, thinning, _) => thinning,
            Asked::Sides(all) if let [(Sides::Peers(thinning), _)] = &all[..] => thinning,
            Asked::Sides(_) => return Self::All,
        };
        if thinning.keeps_all() { Self::All } else { Self::Sample(thinning.clone()) }
    }
}

impl<'c, 'a> StepsOnDemand<'c, 'a> {
    pub(in crate::root_cause) fn new(calls: &'c Calls<'a>) -> Self {
        Self { calls, steps: Steps::new(calls, |_| false), reduced: Coverage::None }
    }

    pub(in crate::root_cause) fn steps(&self) -> &Steps {
        &self.steps
    }

    /// Lets a search ask the traces.
    pub(in crate::root_cause) fn polled<T>(
        &mut self,
        search: impl FnOnce(&mut Poll<'_, Infallible>) -> Result<T, Infallible>,
    ) -> T {
        let has_weights = self.steps.has_weights;
        let Ok(found) = search(&mut Poll { ask: &mut |asked| Ok(self.answer(&asked)), has_weights });
        found
    }

    fn answer(&mut self, asked: &Asked) -> Answer {
        let needed = Coverage::needed_by(asked);
        if !self.reduced.includes(&needed) {
            let is_wanted = match &needed {
                Coverage::Sample(thinning) => thinning.sample(&self.steps),
                Coverage::None | Coverage::All => vec![true; self.steps.traces.len()],
            };
            // The old steps are dropped first, so that the two are never in memory together.
            self.steps = Steps::default();
            self.steps = Steps::new(self.calls, |trace| is_wanted[trace]);
            self.reduced = needed;
        }

        Census::of(&self.steps).answer(asked, 1)
    }
}
