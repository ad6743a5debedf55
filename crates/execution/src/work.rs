//! Finds slow work inside a server: writes that take long to become durable, and calls that take long to handle.

use crate::execution::{Act, EventId, Execution, MILLISECOND, Party};
use crate::fault::{Ailment, InferredFault};
use crate::messages::MOMENT;
use crate::percentile;
use causet_checkers::order::Sort;
use causet_report::outcome::WhyBasis;
use std::collections::BTreeMap;

/// Slow work takes this multiple of the usual time, and of the time that the others take meanwhile.
const FACTOR: i64 = 5;
/// Any server is slow now and then.
const MIN_TASKS: usize = 4;
/// The most that the chance may be that any of the servers has such a series by coincidence.
const MAX_CHANCE: f64 = 0.01;

#[derive(Clone, Copy)]
pub(crate) struct Task {
    pub server: Party,
    /// The event at its start.
    pub event: EventId,
    pub start: i64,
    pub end: i64,
}

impl Task {
    pub(crate) fn duration(&self) -> i64 {
        self.end - self.start
    }
}

/// Comparable tasks of all servers, by their start.
pub(crate) struct Tasks {
    all: Vec<Task>,
    usual_time: i64,
}

impl Tasks {
    /// The writes that became durable.
    pub(crate) fn writes(execution: &Execution<'_>) -> Self {
        let durable = execution.events.iter().filter(|event| event.act == Act::Durable);
        let all: Vec<Task> = durable
            .filter_map(|event| {
                let persist = event.peer?;
                Some(Task { server: event.node, event: persist, start: execution.time(persist), end: event.time })
            })
            .collect();
        Self::new(all)
    }

    /// For each name of a call between servers: the time until its handler replied or turned to another node. The rest may be
    /// the other node's fault.
    fn handlers(execution: &Execution<'_>) -> Vec<Self> {
        let mut by_name: BTreeMap<(usize, &str), Vec<Task>> = BTreeMap::new();
        for (id, event) in execution.events.iter().enumerate().filter(|(_, event)| !event.label.is_empty()) {
            if event.act != Act::Receive || !event.peer.is_some_and(|send| execution.is_between_servers(send)) {
                continue;
            }
            let sends = || {
                execution.within(event.activity).map(|id| &execution.events[id]).filter(|step| step.act == Act::Send)
            };
            let is_call = sends().any(|send| send.activity == event.activity && send.is_reply());
            if let Some(first) = sends().next().filter(|_| is_call) {
                let task = Task { server: event.node, event: id, start: event.time, end: first.time };
                by_name.entry((execution.nodes[event.node].group, event.label)).or_default().push(task);
            }
        }
        by_name.into_values().map(Self::new).collect()
    }

    fn new(mut all: Vec<Task>) -> Self {
        all.order_by_number(|task| task.start);
        Self { usual_time: percentile(all.iter().map(Task::duration), 50).unwrap_or(0), all }
    }

    /// The series of tasks of one server that took a multiple of the usual time.
    pub(crate) fn slow_series(&self, factor: i64) -> Vec<Vec<Task>> {
        let patience = self.usual_time.saturating_mul(factor).saturating_add(MILLISECOND);
        let mut series: Vec<Vec<Task>> = Vec::new();
        let mut open: BTreeMap<Party, usize> = BTreeMap::new();
        for task in &self.all {
            if task.duration() > patience {
                let at = *open.entry(task.server).or_insert(series.len());
                series.resize_with(series.len().max(at + 1), Vec::new);
                series[at].push(*task);
            } else if task.duration() <= patience / 2 {
                open.remove(&task.server);
            }
        }
        series
    }
}

/// Adds the slow disks and handlers that the known faults do not explain.
pub(crate) fn add_faults(execution: &Execution<'_>, known: &mut Vec<InferredFault>) {
    known.extend(faults(&Tasks::writes(execution), Ailment::SlowDisk, known));

    // With exact events, a slow server shows in the messages that wait for it.
    if execution.basis == WhyBasis::Spans {
        for tasks in Tasks::handlers(execution) {
            known.extend(faults(&tasks, Ailment::SlowHandler, known));
        }
    }
}

fn faults(tasks: &Tasks, ailment: Ailment, known: &[InferredFault]) -> Vec<InferredFault> {
    // A server that is paused or slow only notices late that a task is done.
    let is_explained = |task: &Task| {
        let mut own = known.iter().filter(|fault| fault.server == task.server);
        own.any(|fault| {
            matches!(fault.ailment, Ailment::Paused | Ailment::Slow | Ailment::SlowHandler)
                && fault.overlaps(task.start - MOMENT, task.end + MOMENT)
        })
    };

    // Every task of every server could begin a series (Bonferroni), and the other servers show how often a task is slow.
    let all_series = tasks.slow_series(FACTOR);
    let slow_tasks: usize = all_series.iter().map(Vec::len).sum();
    let is_coincidence = |series: &[Task]| {
        let own = all_series.iter().filter(|other| other[0].server == series[0].server);
        let rate = (slow_tasks - own.map(Vec::len).sum::<usize>()) as f64 / tasks.all.len() as f64;
        rate.powf(series.len() as f64) * tasks.all.len() as f64 > MAX_CHANCE
    };

    let fault = |mut series: Vec<Task>| {
        series.retain(|task| !is_explained(task));
        let (first, last) = (series.first()?, series.last()?);
        let time = percentile(series.iter().map(Task::duration), 50)?;

        // Servers on one machine share its disk and processors, and none of them is at fault if these are busy.
        let later = &tasks.all[tasks.all.partition_point(|task| task.start < first.start)..];
        let others =
            later.iter().take_while(|task| task.start <= last.start).filter(|task| task.server != first.server);
        let stands_out = percentile(others.map(Task::duration), 50).map(|theirs| time / FACTOR >= theirs);
        // A handler may wait for something that has no spans, so only a comparison with its peers can accuse it.
        let stands_out = stands_out.unwrap_or(ailment == Ailment::SlowDisk);

        let is_lasting = series.len() >= MIN_TASKS && last.start - first.start >= MOMENT;
        (is_lasting && stands_out && !is_coincidence(&series)).then(|| InferredFault {
            affected: series.iter().map(|task| task.event).collect(),
            time,
            usual_time: tasks.usual_time,
            ..InferredFault::new(ailment, first.server, first.event, first.start, Some(last.end))
        })
    };
    all_series.iter().cloned().filter_map(fault).collect()
}
