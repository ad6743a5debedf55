//! Runs a range of seeds on all cores.

use super::{Experiment, JudgedBy, Judgement, attempt};
use causet_checkers::budget::Stop;
use causet_report::outcome::Answer;
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};

/// A seed whose run violated a property.
#[derive(Clone, Debug)]
pub struct FailedSeed {
    /// The seed.
    pub seed: u64,
    /// The violations: the kind of check, the violated property and a description.
    pub wrong: Vec<(JudgedBy, &'static str, String)>,
}

/// The result of a range of seeds.
#[derive(Clone, Default)]
pub struct SearchResult {
    /// The number of seeds that were run; fewer than requested if the search was stopped.
    pub seeds: u64,
    /// The number of simulated events in all runs.
    pub events: u64,
    /// The number of operations in all runs.
    pub operations: u64,
    /// The seeds with violations, in ascending order.
    pub failures: Vec<FailedSeed>,
    /// The first of them, in a form that can be saved without another run.
    pub first_failed: Option<Experiment>,
    /// The seeds whose history could not be decided within the limits.
    pub unknown: Vec<u64>,
    /// The number of seeds whose history was not checked, and the reason.
    pub unjudged: Option<(u64, String)>,
    /// The number of seeds whose history tested nothing.
    pub untested: u64,
    /// For each kind of fault: the number of seeds that planned it, and how often it was active.
    pub faults: BTreeMap<&'static str, (u64, u64)>,
}

/// A seed in which a user's program broke its protocol. That ends the search.
pub struct AbortedSeed {
    pub seed: u64,
    pub detail: String,
}

/// Runs the experiment of each seed. The result does not depend on the number of threads. Ends early when `stop` is
/// set; calls `done` after each seed. Also returns the seed that ended the search, which counts only if it has a violation.
pub fn search(
    of: impl Fn(u64) -> Experiment + Sync,
    seeds: RangeInclusive<u64>,
    stop: &Stop,
    done: impl Fn() + Sync,
) -> (SearchResult, Option<AbortedSeed>) {
    let last_seed = AtomicU64::new(*seeds.end());
    let is_wanted = |seed: u64| seed <= last_seed.load(Ordering::Relaxed);
    let one = |seed: u64| {
        if stop.raised().is_some() || !is_wanted(seed) {
            return None;
        }
        let experiment = of(seed);
        let (mut run, judgement) = attempt(&experiment);
        run.faults.retain(|fault| !experiment.is_too_small_for(fault.fault));
        if run.observed.abort().is_some() {
            last_seed.fetch_min(seed, Ordering::Relaxed);
        }
        done();
        Some((seed, run, judgement))
    };

    let mut aborted = None;
    let mut add = |mut found: SearchResult, (seed, run, judgement): (u64, causet_systems::sim::Run, Judgement)| {
        if let Some(failure) = run.observed.abort() {
            aborted.get_or_insert_with(|| AbortedSeed { seed, detail: failure.detail.clone() });
            if judgement.wrong.is_empty() {
                return found;
            }
        }
        found.seeds += 1;
        found.events += run.events;
        found.operations += run.observed.performed.len() as u64;
        for fault in &run.faults {
            let (_, acted) = found.faults.entry(fault.fault).or_default();
            *acted += fault.activations;
        }
        let kinds: std::collections::BTreeSet<&str> = run.faults.iter().map(|fault| fault.fault).collect();
        for (kind, (planned, _)) in &mut found.faults {
            *planned += u64::from(kinds.contains(kind));
        }
        if judgement.answer() == Answer::Unknown {
            found.unknown.push(seed);
        }
        found.untested += u64::from(judgement.untested.is_some());
        if let Some(why) = judgement.unjudged {
            found.unjudged.get_or_insert((0, why)).0 += 1;
        }
        if !judgement.wrong.is_empty() {
            found.first_failed.get_or_insert_with(|| of(seed).without_storm(&run));
            found.failures.push(FailedSeed { seed, wrong: judgement.wrong });
        }
        found
    };
    // Work in chunks, so that the results of a million runs are not all in memory.
    let mut found = SearchResult::default();
    let (mut from, until) = seeds.into_inner();
    while is_wanted(from) && stop.raised().is_none() {
        let to = until.min(from.saturating_add(255));
        let chunk: Vec<_> = (from..=to).into_par_iter().map(one).collect();
        // A stop aborts the runs in progress, which must not discard later ones that are complete.
        let counted = chunk.into_iter().flatten().filter(|(seed, ..)| is_wanted(*seed) || stop.raised().is_some());
        found = counted.fold(found, &mut add);
        let Some(next) = to.checked_add(1) else { break };
        from = next;
    }
    (found, aborted)
}
