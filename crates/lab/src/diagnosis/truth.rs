//! Finds the node and the faults behind a violation by replaying its run with changes.
//!
//! - The *decisive step* is the last one in which the bug is needed: with the bug off from there on, the history is valid,
//!   and with the bug off only afterwards, it is not. Its node made the mistake.
//! - The *needed faults* are a set of windows with which the first violation stays at about the same time, and from which
//!   none can be removed.
//!
//! In a replay, calls and faults keep their times, and links, disks and nodes their random numbers. Still, a change of
//! timing can remove a violation, so a step or a fault may be needed for its timing alone.

use crate::causes::answering_servers;
use crate::shrink::reduce;
use crate::storms::called_operations;
use crate::{Experiment, JudgedBy, attempt, judge, judged_history};
use causet_checkers::Shrink;
use causet_checkers::budget::Stop;
use causet_checkers::history::History;
use causet_report::outcome::{CheckResult, FaultWindow, Violation};
use causet_systems::node::record::{FaultEffect, Harm, Recorder};
use causet_systems::node::{NodeId, Performed};
use causet_systems::sim::{MILLISECOND, Recording, Run, Schedule, Variation, When, Window, vary};
use causet_why::{CheckedAs, onset};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

/// How far a violation may move and still be the same. A run is cut off so long after it.
const NEAR: u64 = 300 * MILLISECOND;

/// What is true about the first violation of a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TrueAnswers {
    /// When the first wrong result returned.
    pub onset_ns: u64,
    /// The server that gave it.
    pub answered_by: Option<String>,
    /// The node of the decisive step; `None` if the bug does its harm when a node is created.
    pub node: Option<String>,
    /// The number of servers that took part in the run.
    pub servers: usize,
    /// The windows that opened before the violation.
    pub windows: Vec<TrueWindow>,
}

/// A fault window, and what it did.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrueWindow {
    /// The fault.
    pub window: FaultWindow,
    /// Whether it is one of the needed faults.
    pub is_needed: bool,
    /// Its effects: the kind of harm, the time, and the nodes.
    pub effects: Vec<(String, i64, [String; 2])>,
}

/// A run that is cut off shortly after its first violation.
pub struct DiagnosedRun {
    /// The experiment, with fixed times for all calls and faults.
    pub experiment: Experiment,
    /// Its recording.
    pub run: Run,
    /// The history that violates a promise.
    pub history: History,
    /// The result of its check.
    pub result: CheckResult,
    /// The first counterexample.
    pub violation: Violation,
    /// When its wrong result returned.
    pub onset_ns: u64,
    until_ns: Option<u64>,
}

/// Whether the history of a run violates a promise.
pub fn violates_history(experiment: &Experiment) -> bool {
    attempt(experiment).1.found(JudgedBy::History)
}

/// The first violation of a run, and when it happened.
fn first_violation(
    experiment: &Experiment,
    run: &Run,
    property: Option<&str>,
    shrink: Shrink,
) -> Option<(u64, History, CheckResult, Violation)> {
    let results = judge(experiment.system, &run.observed, shrink).results;
    let first_of = |result: CheckResult| {
        let history = judged_history(experiment.system, &run.observed, &result)?;
        let how = CheckedAs::from_known_start();
        let timed = result
            .counterexamples
            .iter()
            .filter_map(|example| Some((onset(&history, example, &how.of(&result))?, example)));
        let (time, example) = timed.min_by_key(|(time, _)| *time)?;
        Some((time as u64, history, result.clone(), example.clone()))
    };
    let wanted = results.into_iter().filter(|result| property.is_none_or(|property| result.property == property));
    wanted.filter_map(first_of).min_by_key(|(time, ..)| *time)
}

/// The same experiment with the times that its calls and faults had in a run, up to a time.
fn pinned(experiment: &Experiment, run: &Run, until_ns: u64) -> Experiment {
    let pin = |(window, record): (Window, &causet_systems::sim::FaultRecord)| {
        let start = record.start_ns.filter(|start| *start <= until_ns)?;
        // A window that a note opens at once comes after the step that made the note.
        let lag = u64::from(matches!(&window.when, When::On(cue) if cue.lag_ns == 0));
        let duration_ns = window.duration_ns.saturating_sub(lag);
        Some(Window { nodes: record.nodes.clone(), role: None, when: When::At(start + lag), duration_ns, ..window })
    };
    let windows = experiment.schedule().windows.into_iter().zip(&run.faults).filter_map(pin).collect();
    Experiment { planned: called_operations(run), aims: Vec::new(), ..experiment.with_schedule(Schedule { windows }) }
}

impl DiagnosedRun {
    /// Records a run up to its first violation; `None` if its history has none.
    pub fn new(experiment: &Experiment) -> Option<Self> {
        let (whole, _) = vary(experiment.system, &experiment.config(Recording::History), &Variation::default());
        let (time, _, result, _) = first_violation(experiment, &whole, None, Shrink::Off)?;
        // The last reads need the whole run.
        let until_ns = whole.ending_ns.is_none_or(|ending| time < ending).then_some(time + NEAR);
        let experiment = pinned(&experiment.without_storm(&whole), &whole, until_ns.unwrap_or(u64::MAX));
        let (run, _) = vary(
            experiment.system,
            &experiment.config(Recording::Full),
            &Variation { until_ns, ..Variation::default() },
        );
        let (onset_ns, history, result, violation) =
            first_violation(&experiment, &run, Some(&result.property), Shrink::Auto)?;
        Some(Self { experiment, run, history, result, violation, onset_ns, until_ns })
    }

    /// Finds the truth, in some dozens of replays.
    pub fn true_answers(&self) -> TrueAnswers {
        self.answers(true, &Stop::default())
    }

    /// The same without the node, which takes knowledge of the bug; `None` if it was stopped.
    pub fn true_faults(&self, stop: &Stop) -> Option<TrueAnswers> {
        let answers = self.answers(false, stop);
        stop.raised().is_none().then_some(answers)
    }

    fn answers(&self, with_node: bool, stop: &Stop) -> TrueAnswers {
        let Self { experiment, run, until_ns, .. } = self;
        let Some(record) = &run.observed.record else { return TrueAnswers::default() };
        let (_, tape) = vary(
            experiment.system,
            &experiment.config(Recording::History),
            &Variation { until_ns: *until_ns, ..Variation::default() },
        );
        let wrong = run.observed.performed.iter().find(|of| of.return_ns == Some(self.onset_ns));
        let replay = |experiment: &Experiment, bug_off: Range<u64>| {
            stop.raised().is_none().then_some(())?;
            let variation = Variation { bug_off, until_ns: *until_ns, tape: Some(&tape) };
            let (run, _) = vary(experiment.system, &experiment.config(Recording::History), &variation);
            let (time, ..) = first_violation(experiment, &run, Some(&self.result.property), Shrink::Off)?;
            // Another operation that was in progress may have been wrong all along.
            let is_other =
                |of: &Performed| wrong.is_some_and(|wrong| of.client != wrong.client) && of.call_ns < self.onset_ns;
            let is_same = !run.observed.performed.iter().any(|of| of.return_ns == Some(time) && is_other(of));
            Some((time, is_same))
        };
        let event = |id: u32| &record.events()[id as usize - 1];
        let steps = &record.causes().bug_steps;
        let steps = &steps[..steps.partition_point(|step| with_node && event(*step).time_ns <= self.onset_ns)];
        let needed_steps = steps
            .partition_point(|step| replay(experiment, u64::from(*step)..u64::MAX).is_none_or(|(_, is_same)| !is_same));
        let name = |node: NodeId| record.cluster().name(node).to_string();
        let schedule = experiment.schedule();
        let is_early = |window: &usize| run.faults[*window].start_ns.is_some_and(|start| start < self.onset_ns);
        let early: Vec<usize> = (0..schedule.windows.len()).filter(is_early).collect();
        let stays = |kept: &[usize]| {
            let windows = kept.iter().map(|window| schedule.windows[*window].clone()).collect();
            let fewer = experiment.with_schedule(Schedule { windows });
            replay(&fewer, 0..0).is_some_and(|(time, _)| time.abs_diff(self.onset_ns) <= NEAR)
        };
        let needed = if stays(&[]) { Vec::new() } else { reduce(early.clone(), stays) };
        // Of two windows that do the same at the same time, either would do.
        let is_needed = |window: usize| {
            let own = &run.faults[window];
            needed.iter().map(|needed| &run.faults[*needed]).any(|other| {
                let common = own.end_ns.min(other.end_ns).saturating_sub(own.start_ns.max(other.start_ns).unwrap_or(0));
                (own.fault, &own.nodes) == (other.fault, &other.nodes)
                    && 2 * common > own.end_ns - own.start_ns.unwrap_or(0)
            }) || needed.contains(&window)
        };
        let has_sent = |node: &NodeId| {
            record.events().iter().any(|of| of.peer > 0 && of.node != *node && event(of.peer).node == *node)
        };
        TrueAnswers {
            onset_ns: self.onset_ns,
            answered_by: wrong.and_then(|wrong| answering_servers(record).get(&wrong.span_id).copied()).map(name),
            node: needed_steps.checked_sub(1).map(|last| name(event(steps[last]).node)),
            servers: record.cluster().servers().filter(has_sent).count(),
            windows: early.iter().map(|window| self.window(record, *window, is_needed(*window))).collect(),
        }
    }

    fn window(&self, record: &Recorder, window: usize, is_needed: bool) -> TrueWindow {
        let (fault, name) = (&self.run.faults[window], |node: NodeId| record.cluster().name(node).to_string());
        let effects = record.causes().effects.iter().filter(|effect| effect.window == Some(window));
        // A message that is still on its way when the run is cut off looks lost.
        let arrived: BTreeSet<u32> = record.events().iter().map(|event| event.peer).collect();
        let harm = |effect: &FaultEffect| match effect.harm {
            Harm::Delayed if !arrived.contains(&effect.event) => Harm::Lost,
            harm => harm,
        };
        TrueWindow {
            window: FaultWindow {
                kind: fault.fault.to_owned(),
                nodes: fault.nodes.iter().copied().map(name).collect(),
                start_ns: fault.start_ns.unwrap_or(0) as i64,
                end_ns: Some(fault.end_ns as i64),
            },
            is_needed,
            effects: effects
                .map(|effect| (harm(effect).id().to_owned(), effect.time_ns as i64, effect.nodes.map(name)))
                .collect(),
        }
    }
}
