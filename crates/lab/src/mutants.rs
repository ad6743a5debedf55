//! The kill matrix: which kinds of checks find each known bug, and how fast.

use super::{Experiment, JudgedBy, Specified, attempt};
use causet_checkers::budget::Stop;
use causet_systems::node::{Mutant, System};
use rayon::prelude::*;

/// The result of the search for one bug.
#[derive(Clone, Debug)]
pub struct Row {
    /// The known bug.
    pub mutant: &'static Mutant,
    /// The number of seeds until each kind of check found the bug, in the order of [`JudgedBy::ALL`].
    pub kills: [Option<u64>; 3],
    /// The number of seeds that were run.
    pub seeds: u64,
    /// The number of simulated events in the search: a measure of effort that does not depend on the machine.
    pub events: u64,
    /// The message of the first violation.
    pub detail: String,
}

impl Row {
    /// Whether any check found the bug.
    pub fn killed(&self) -> bool {
        self.kills.iter().any(Option::is_some)
    }
}

/// Searches for seeds that reveal a bug; each seed is a run of [`Experiment::hard`], or a storm. The search ends after the first
/// chunk of seeds in which a check found the bug, after `most` seeds, or when stopped.
pub fn kill(system: &'static dyn System, mutant: &'static Mutant, most: u64, stop: &Stop) -> Row {
    let mut row = Row { mutant, kills: [None; 3], seeds: 0, events: 0, detail: String::new() };
    while row.seeds < most && !row.killed() && stop.raised().is_none() {
        let chunk = (row.seeds + 1..=most.min(row.seeds + 16)).collect::<Vec<u64>>();
        let runs: Vec<_> = chunk
            .par_iter()
            .map(|&seed| {
                let (run, judgement) =
                    attempt(&Experiment::hard(system, seed, Some(mutant)).or_storm(&Specified::default()));
                (run.events, judgement)
            })
            .collect();
        for (events, judgement) in runs {
            row.seeds += 1;
            row.events += events;
            for (at, kind) in JudgedBy::ALL.into_iter().enumerate() {
                if judgement.found(kind) && row.kills[at].is_none() {
                    row.kills[at] = Some(row.seeds);
                    if row.detail.is_empty()
                        && let Some((_, property, detail)) = judgement.wrong.first()
                    {
                        row.detail = format!("{property}: {detail}");
                    }
                }
            }
        }
    }
    row
}
