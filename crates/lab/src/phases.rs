//! Shrinks a storm: cuts it at its violation, and removes whole phases.
//!
//! Usually only the last phases matter. But removing a fault shifts the timing of all that follows, so faults with fixed
//! times then miss their steps. The last phases are therefore first *reenacted* in a calm cluster, where each waits for its
//! step. The rest is done with fixed times, and after each success, what has no effect on the run is dropped too.

use super::{Experiment, FaultChoice, FaultStyle, JudgedBy, attempt};
use causet_systems::sim::{MILLISECOND, PhaseRecord, Reenactment, Run, SECOND, Schedule, Storm, When, Window, faults};

/// Windows that open within this time belong to one phase.
const SAME_PHASE: u64 = MILLISECOND / 5;

/// The numbers of last phases that are reenacted.
const ENDINGS: [usize; 7] = [3, 5, 7, 10, 14, 22, 40];
/// Each ending is tried from this number of times, since chance still plays a part, and some bugs need a long log.
const STARTS: u64 = 10;
/// The first of those times, when a cluster usually has a leader.
const FIRST_START: u64 = 500 * MILLISECOND;

/// Runs smaller experiments, and looks for one violation in them.
pub(super) struct Trials<'a> {
    /// The kind of check and the violated property.
    pub violation: (JudgedBy, &'static str),
    /// Whether another run is allowed.
    pub may_run: &'a mut dyn FnMut() -> bool,
}

/// An experiment that has the violation, and its run.
pub(super) struct Failing {
    pub experiment: Experiment,
    pub run: Run,
}

impl Trials<'_> {
    pub(super) fn failing(&mut self, experiment: Experiment) -> Option<Failing> {
        if !(self.may_run)() {
            return None;
        }
        let (run, judgement) = attempt(&experiment);
        let fails = judgement.wrong.iter().any(|(kind, property, _)| (*kind, *property) == self.violation);
        fails.then_some(Failing { experiment, run })
    }

    /// When a run broke the invariant; `None` if another kind of check found the violation.
    pub(super) fn time_of_violation(&self, run: &Run) -> Option<u64> {
        let broken = run.observed.broken.iter().find(|(broken, ..)| broken.invariant == self.violation.1);
        broken.map(|(_, time_ns, _)| *time_ns)
    }

    /// Ends the faults and the operations at the violation.
    pub(super) fn cut(&mut self, mut best: Failing) -> Failing {
        if let Some(time_ns) = self.time_of_violation(&best.run) {
            let shorter = ending_at(&best.experiment, time_ns);
            return shorter.and_then(|shorter| self.failing(shorter)).unwrap_or(best);
        }

        // Other violations have no time, so a binary search finds the first phase that they don't need.
        let windows = best.experiment.schedule().windows;
        let mut starts: Vec<u64> = phases(&windows).filter_map(|phase| start(&phase[0])).collect();
        starts.sort_unstable();
        let (mut low, mut high) = (0, starts.len());
        while low < high {
            let middle = low.midpoint(high);
            let shorter = ending_at(&best.experiment, starts[middle].saturating_sub(SAME_PHASE));
            match shorter.and_then(|shorter| self.failing(shorter)) {
                Some(shorter) => (best, high) = (shorter, middle),
                None => low = middle + 1,
            }
        }
        best
    }

    /// The shortest ending of a storm that still fails, with fixed times and cut at the violation.
    pub(super) fn shortest_ending(&mut self, storm: &Experiment, mut run: Run) -> Failing {
        let mut phases = std::mem::take(&mut run.phases);
        let stretched = Experiment { active_ns: run.active_ns, ..storm.clone() };
        let best = self.cut(Failing { experiment: storm.without_storm(&run), run });
        phases.retain(|phase| phase.start_ns <= best.experiment.active_ns);

        for count in ENDINGS.into_iter().filter(|count| *count < phases.len()) {
            let ending = &phases[phases.len() - count..];
            for start in 0..STARTS {
                let from_ns = FIRST_START + ending[0].start_ns * start * start / (STARTS * STARTS);
                if let Some(shorter) = reenacting(&stretched, ending, from_ns).and_then(|shorter| self.failing(shorter))
                {
                    return self.shortest_ending(&shorter.experiment, shorter.run);
                }
            }
        }
        best
    }

    /// Removes phases, many at once first, as long as the rest still fails.
    pub(super) fn fewer_phases(&mut self, best: Failing) -> Failing {
        let mut best = self.tidy(best);
        let mut size = best.experiment.schedule().windows.len().div_ceil(2);

        while size > 0 {
            let mut first = 0;
            while let Some(smaller) = without_phases(&best.experiment, first, size) {
                match self.failing(smaller) {
                    Some(smaller) => best = self.tidy(smaller),
                    None => first += size,
                }
            }
            size = if size == 1 { 0 } else { size.div_ceil(2) };
        }
        best
    }

    /// Removes what has no effect on the run up to its violation.
    fn tidy(&mut self, best: Failing) -> Failing {
        let schedule = best.experiment.schedule();
        if schedule.windows.iter().any(|window| start(window).is_none()) {
            return best;
        }

        let mut windows: Vec<Window> = Vec::new();
        for (window, record) in schedule.windows.iter().zip(&best.run.faults) {
            let restarts = faults::by_id(window.fault).is_some_and(|fault| !(fault.begin)(window).is_empty());
            if restarts {
                windows.push(window.clone());
            } else if let Some((earlier, duration_ns)) = continued(&mut windows, window) {
                earlier.duration_ns = duration_ns;
            } else if record.activations > 0 {
                windows.push(window.clone());
            }
        }

        let tidy = best.experiment.with_schedule(Schedule { windows });
        let shorter = self.time_of_violation(&best.run).and_then(|time_ns| ending_at(&tidy, time_ns));
        let tidy = shorter.unwrap_or(tidy);
        if tidy.schedule().windows.len() == schedule.windows.len() {
            return best;
        }
        self.failing(tidy).unwrap_or(best)
    }
}

/// A storm that has only these phases, and as many operations in a second as before.
///
/// It is never longer than before, since the user may have specified the duration or the number of operations.
fn reenacting(experiment: &Experiment, phases: &[PhaseRecord], from_ns: u64) -> Option<Experiment> {
    let FaultChoice::Drawn(kinds, FaultStyle::Storm(storm)) = &experiment.faults else { return None };
    let ample_ns = from_ns + 2 * (phases.last()?.start_ns - phases.first()?.start_ns) + SECOND;
    let active_ns = ample_ns.min(experiment.active_ns);
    let operations = experiment.operations as f64 * (active_ns as f64 / experiment.active_ns as f64);

    let storm = Storm { reenactment: Some(Reenactment { phases: phases.to_vec(), from_ns }), ..storm.clone() };
    let faults = FaultChoice::Drawn(kinds.clone(), FaultStyle::Storm(storm));
    Some(Experiment { faults, active_ns, operations: operations.ceil() as u64, ..experiment.clone() })
}

fn start(window: &Window) -> Option<u64> {
    match window.when {
        When::At(start_ns) => Some(start_ns),
        When::On(_) => None,
    }
}

/// The window of the same fault that is still open when this one opens, and the duration of both together.
fn continued<'a>(windows: &'a mut [Window], window: &Window) -> Option<(&'a mut Window, u64)> {
    let is_same = |other: &&mut Window| {
        (other.fault, &other.nodes, &other.role, other.amount)
            == (window.fault, &window.nodes, &window.role, window.amount)
    };
    let earlier = windows.iter_mut().rfind(is_same)?;
    let offset_ns = start(window)?.checked_sub(start(earlier)?)?;
    let duration_ns = earlier.duration_ns.max(offset_ns + window.duration_ns);
    (offset_ns < earlier.duration_ns).then_some((earlier, duration_ns))
}

fn phases(windows: &[Window]) -> impl Iterator<Item = &[Window]> {
    windows.chunk_by(|one, next| start(one).zip(start(next)).is_some_and(|(one, next)| one.abs_diff(next) < SAME_PHASE))
}

/// The experiment without up to `count` phases; `None` if it has none from `first` on.
fn without_phases(experiment: &Experiment, first: usize, count: usize) -> Option<Experiment> {
    let schedule = experiment.schedule();
    let windows_in = |phase_count| phases(&schedule.windows).take(phase_count).map(<[Window]>::len).sum::<usize>();
    let removed = windows_in(first)..windows_in(first + count);
    if removed.is_empty() {
        return None;
    }
    Some(experiment.with_schedule(removed.rev().fold(schedule, |schedule, window| schedule.without(window))))
}

/// The same run without the operations and faults that begin after a time; `None` if its operations are still drawn, or
/// its faults have ended by then.
pub(super) fn ending_at(experiment: &Experiment, time_ns: u64) -> Option<Experiment> {
    if time_ns >= experiment.active_ns {
        return None;
    }
    let mut shorter = experiment.clone();
    // Without any planned operation, the workload would draw them again.
    let earliest = shorter.planned.first()?.at_ns;
    shorter.planned.retain(|planned| planned.at_ns <= time_ns.max(earliest));
    shorter.active_ns = shorter.active_ns.min((time_ns + 1).next_multiple_of(MILLISECOND));

    if let FaultChoice::Windows(schedule, _) = &mut shorter.faults {
        let is_later = |window: &Window| start(window).is_some_and(|start_ns| start_ns > time_ns + 1);
        while let Some(window) = schedule.windows.iter().rposition(is_later) {
            *schedule = schedule.without(window);
        }
    }
    Some(shorter)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Specified;
    use causet_systems::algorithms;

    #[test]
    fn a_reenactment_keeps_within_the_duration_and_the_operations() {
        let specified = Specified { active_ns: Some(2 * SECOND), operations: Some(50), ..Specified::default() };
        let storm = Experiment::new(algorithms::by_id("raft").unwrap(), 2).with_storm(&specified);
        let (run, _) = attempt(&storm);

        let whole = reenacting(&storm, &run.phases, FIRST_START).unwrap();
        assert_eq!((whole.active_ns, whole.operations), (2 * SECOND, 50));
        let last = reenacting(&storm, &run.phases[run.phases.len() - 1..], FIRST_START).unwrap();
        assert_eq!((last.active_ns, last.operations), (FIRST_START + SECOND, 38));
    }
}
