//! Shrinks a failing run: finds the same failure with fewer faults, operations, clients and servers.
//!
//! The operations first get the fixed call times of the failing run, so that removing one does not change when the
//! others are called. Delta debugging then removes faults and operations (Zeller and Hildebrandt, "Simplifying and
//! Isolating Failure-Inducing Input", 2002). A storm, also a saved one, first loses whole phases.

use super::phases::{Failing, Trials, ending_at};
use super::storms::called_operations;
use super::{Experiment, FaultChoice, attempt};
use causet_systems::node::{Cluster, NodeId};
use causet_systems::sim::{FaultRecord, PlannedOperation, Run, Schedule, When, Window, WindowId};

/// The maximum number of runs; the result is the smallest failing run found until then.
const MOST_RUNS: u32 = 1500;

/// Ends a storm at its first violation. Returns any other experiment unchanged.
pub fn cut_storm(experiment: &Experiment, has_time: &dyn Fn() -> bool) -> Experiment {
    if experiment.storm().is_none() {
        return experiment.clone();
    }
    let (run, judgement) = attempt(experiment);
    let Some((kind, property, _)) = judgement.wrong.first() else { return experiment.clone() };
    let mut trials = Trials { violation: (*kind, *property), may_run: &mut || has_time() };
    trials.cut(Failing { experiment: experiment.without_storm(&run), run }).experiment
}

/// Searches for a smaller run that has the same first violation. Returns a run without a violation unchanged. Ends when
/// the time is over.
pub fn shrink_while(experiment: &Experiment, has_time: &dyn Fn() -> bool) -> Experiment {
    let (run, judgement) = attempt(experiment);
    let Some((kind, property, _)) = judgement.wrong.first() else { return experiment.clone() };
    let mut runs = 0;
    let mut may_run = || {
        runs += 1;
        runs <= MOST_RUNS && has_time()
    };
    let mut trials = Trials { violation: (*kind, *property), may_run: &mut may_run };

    let mut best = if experiment.storm().is_some() {
        let ending = trials.shortest_ending(experiment, run);
        trials.fewer_phases(ending).experiment
    } else if experiment.planned.is_empty() {
        with_fixed_times(experiment, &run, &mut trials)
    } else {
        let cut = trials.cut(Failing { experiment: experiment.clone(), run });
        trials.fewer_phases(cut).experiment
    };

    let mut fails = |candidate: &Experiment| trials.failing(candidate.clone()).is_some();
    loop {
        let before = (best.schedule().windows.len(), best.planned.len());
        best = fewer_windows(best, &mut fails);
        let planned = reduce(best.planned.clone(), |planned| {
            !planned.is_empty() && fails(&Experiment { planned: planned.to_vec(), ..best.clone() })
        });
        best.planned = planned;
        if (best.schedule().windows.len(), best.planned.len()) == before {
            break;
        }
    }
    fewer_nodes(best, &mut fails)
}

/// Gives the faults and the operations the times that they had in a run, as far as it still fails then.
fn with_fixed_times(experiment: &Experiment, run: &Run, trials: &mut Trials<'_>) -> Experiment {
    let mut best = experiment.with_schedule(experiment.schedule());

    // Otherwise the faults would move with each removed operation.
    if experiment.system.triggers_count_operations() {
        let windows = run.faults.iter().filter_map(at_fixed_time).collect();
        if let Some(pinned) = trials.failing(best.with_schedule(Schedule { windows })) {
            best = pinned.experiment;
        }
    }
    if let Some(fixed) = trials.failing(Experiment { planned: called_operations(run), ..best.clone() }) {
        best = fixed.experiment;
    }

    // A slow system has time for few runs, so it begins with the cut that saves most.
    if experiment.system.has_slow_steps()
        && let Some(time_ns) = trials.time_of_violation(run)
        && let Some(shorter) = ending_at(&best, time_ns)
        && let Some(shorter) = trials.failing(shorter)
    {
        best = shorter.experiment;
    }
    best
}

/// The window that repeats a fault, just after the step that may have triggered it.
fn at_fixed_time(record: &FaultRecord) -> Option<Window> {
    let start_ns = record.start_ns? + 1;
    Some(Window {
        fault: record.fault,
        nodes: record.nodes.clone(),
        role: None,
        when: When::At(start_ns),
        duration_ns: record.end_ns.saturating_sub(start_ns),
        amount: record.amount,
    })
}

fn fewer_windows(best: Experiment, fails: &mut impl FnMut(&Experiment) -> bool) -> Experiment {
    let FaultChoice::Windows(schedule, _) = &best.faults else { return best };
    let with = |kept: &[WindowId]| {
        let left_out = (0..schedule.windows.len()).rev().filter(|window| !kept.contains(window));
        let fewer = left_out.fold(schedule.clone(), |schedule, window| schedule.without(window));
        best.with_schedule(fewer)
    };
    let kept = reduce((0..schedule.windows.len()).collect(), |kept| fails(&with(kept)));
    with(&kept)
}

/// Removes parts of a list, large ones first, as long as the rest still fails.
pub fn reduce<T: Clone>(mut items: Vec<T>, mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut size = items.len().div_ceil(2);
    while size > 0 && !items.is_empty() {
        let mut at = 0;
        while at < items.len() {
            let end = (at + size).min(items.len());
            let rest = [&items[..at], &items[end..]].concat();
            if fails(&rest) {
                items = rest;
            } else {
                at = end;
            }
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
    items
}

/// Removes clients without operations, and servers that are not needed for the failure.
fn fewer_nodes(mut best: Experiment, fails: &mut impl FnMut(&Experiment) -> bool) -> Experiment {
    let mut node = NodeId(best.cluster().servers + best.clients);
    while node.0 > 0 {
        node.0 -= 1;
        let idle = best.planned.iter().all(|of| of.client != node);
        if let Some(smaller) = without_node(&best, node).filter(|_| !best.planned.is_empty() && idle)
            && fails(&smaller)
        {
            best = smaller;
        }
    }
    best
}

/// The same run without one server or client; the following nodes are renumbered.
fn without_node(experiment: &Experiment, node: NodeId) -> Option<Experiment> {
    let cluster = experiment.cluster();
    let client = cluster.clients().any(|client| client == node);
    let (servers, clients) = (experiment.servers - u16::from(!client), experiment.clients - u16::from(client));
    if servers == 0 || clients == 0 || (node.0 >= cluster.members && !client) {
        return None;
    }
    let moved = |of: NodeId| (of != node).then_some(NodeId(of.0 - u16::from(of > node)));
    let FaultChoice::Windows(schedule, _) = &experiment.faults else { return None };
    let mut schedule: Schedule = schedule.clone();
    for window in &mut schedule.windows {
        let named = !window.nodes.is_empty();
        window.nodes = window.nodes.iter().copied().filter_map(moved).collect();
        if let When::On(cue) = &mut window.when {
            cue.node = cue.node.and_then(moved);
        } else if named && window.nodes.is_empty() {
            return None;
        }
    }
    let planned =
        experiment.planned.iter().map(|of| Some(PlannedOperation { client: moved(of.client)?, ..of.clone() }));
    let planned = planned.collect::<Option<Vec<_>>>()?;
    let smaller = Experiment { servers, clients, planned, ..experiment.with_schedule(schedule) };
    debug_assert_eq!(Cluster::len(smaller.cluster()) + 1, cluster.len());
    Some(smaller)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_needed_is_left() {
        let needed = [3, 40, 41, 99];
        let mut runs = 0;
        let left = reduce((0..100).collect::<Vec<u32>>(), |items| {
            runs += 1;
            needed.iter().all(|item| items.contains(item))
        });
        assert_eq!(left, needed);
        assert!(runs < 80, "{runs} runs");
    }
}
