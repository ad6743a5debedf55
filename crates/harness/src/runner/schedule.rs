//! The faults and operations of a run at fixed times, so that it can be repeated, also with fewer of them.

use super::Disruption;
use super::disruption::{COMMAND, WindowDetails};
use causet_checkers::history::Value;
use causet_formats::{json_text, json_value};
use causet_systems::node::ClientOperation;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const LATEST_NS: u64 = 2 * 24 * 3600 * 1_000_000_000;
const MAX_OFFSET_MS: u64 = 24 * 3600 * 1000;
const MAX_CLIENTS: usize = 1064;

/// Times count from the moment at which the clients begin.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunSchedule {
    pub faults: Vec<ScheduledFault>,
    pub operations: Vec<ScheduledOperation>,
    /// They have no client and no times.
    pub final_reads: Vec<ScheduledOperation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct ScheduledFault {
    pub kind: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<String>,
    /// The leader at its start. Another node may lead in a replay; then the two change places.
    pub leader: Option<String>,
    pub start_ns: u64,
    pub duration_ns: u64,
    /// How far the clocks jump.
    pub offset_ms: Option<i64>,
    /// Of a fault of disks: it decides what survives or is damaged.
    pub seed: Option<u32>,
    /// Whether a power loss may leave zeros in the place of an append. Without it, the seeds of older schedules keep their meaning.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub zero_tails: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct ScheduledOperation {
    pub client: Option<String>,
    pub at_ns: Option<u64>,
    /// When it had returned. What began later waits for it in a replay.
    pub return_ns: Option<u64>,
    pub f: String,
    /// JSON text, as is the input.
    pub key: Option<String>,
    pub input: Option<String>,
    pub level: Option<String>,
}

/// What a schedule needs to know of a run beside its operations and faults.
#[derive(Clone, Debug)]
pub(super) struct Course {
    pub begin_ns: u64,
    /// The number of operations before the final reads.
    pub calls: usize,
    pub final_reads: Vec<ClientOperation>,
    /// By fault.
    pub details: Vec<WindowDetails>,
}

impl ScheduledFault {
    pub(super) fn end_ns(&self) -> u64 {
        self.start_ns.saturating_add(self.duration_ns)
    }

    /// `None` for the user's command.
    pub(super) fn disruption(&self) -> Result<Option<Disruption>, String> {
        (self.kind != COMMAND).then(|| Disruption::by_id(&self.kind)).transpose()
    }
}

impl ScheduledOperation {
    pub(super) fn of(operation: &ClientOperation) -> Self {
        Self {
            client: None,
            at_ns: None,
            return_ns: None,
            f: operation.function.to_string(),
            key: operation.key.as_ref().map(json_text),
            input: (operation.input != Value::Nil).then(|| json_text(&operation.input)),
            level: operation.level.as_deref().map(str::to_owned),
        }
    }

    pub(super) fn operation(&self) -> Result<ClientOperation, String> {
        let json = |text: &String| json_value(text).ok_or_else(|| format!("`{text}` is not JSON"));
        let input = self.input.as_ref().map_or(Ok(Value::Nil), json)?;
        let operation = ClientOperation::new(self.f.clone(), self.key.as_ref().map(json).transpose()?, input);
        Ok(ClientOperation { level: self.level.clone().map(Into::into), ..operation })
    }

    /// Counted from 0.
    pub(super) fn client_index(&self) -> Option<usize> {
        let number: usize = self.client.as_ref()?.strip_prefix('c')?.parse().ok()?;
        (1..=MAX_CLIENTS).contains(&number).then(|| number - 1)
    }

    /// Its key, or those of the steps of a transaction.
    pub fn keys(&self) -> Vec<String> {
        let steps = self.input.as_deref().filter(|_| self.f == "txn").and_then(json_value).unwrap_or_default();
        let of_steps = steps.as_list().unwrap_or_default().iter().filter_map(|step| step.as_list()?.get(1));
        self.key.iter().cloned().chain(of_steps.map(json_text)).collect()
    }
}

impl RunSchedule {
    /// The clients that have an operation.
    pub fn clients(&self) -> BTreeSet<&str> {
        self.operations.iter().filter_map(|of| of.client.as_deref()).collect()
    }

    /// The same with only some operations, and without the final reads of keys that these do not use.
    #[must_use]
    pub fn with_operations(&self, operations: Vec<ScheduledOperation>) -> Self {
        let used: BTreeSet<String> = operations.iter().flat_map(ScheduledOperation::keys).collect();
        let is_needed = |keys: Vec<String>| keys.is_empty() || keys.iter().any(|key| used.contains(key));
        let final_reads = self.final_reads.iter().filter(|read| is_needed(read.keys())).cloned().collect();
        Self { faults: self.faults.clone(), operations, final_reads }
    }

    pub(super) fn times(&self) -> BTreeSet<u64> {
        let of_operations = self.operations.iter().flat_map(|of| [of.at_ns, of.return_ns]).flatten();
        self.faults.iter().flat_map(|fault| [fault.start_ns, fault.end_ns()]).chain(of_operations).collect()
    }

    /// The same in the same order, but it begins at once, and no time in which nothing begins or ends is longer than this.
    #[must_use]
    pub fn with_pauses_up_to(&self, longest: Duration) -> Self {
        let (mut moved, mut last) = (BTreeMap::new(), None);
        for time in self.times() {
            let earlier = last.map_or(0, |last| moved[&last] + u128::from(time - last).min(longest.as_nanos()) as u64);
            moved.insert(time, earlier);
            last = Some(time);
        }
        let mut schedule = self.clone();
        for fault in &mut schedule.faults {
            let (start_ns, end_ns) = (moved[&fault.start_ns], moved[&fault.end_ns()]);
            (fault.start_ns, fault.duration_ns) = (start_ns, end_ns - start_ns);
        }
        for time in schedule.operations.iter_mut().flat_map(|of| [&mut of.at_ns, &mut of.return_ns]).flatten() {
            *time = moved[&*time];
        }
        schedule
    }

    /// The first entry that a cluster of these nodes can't replay, with its number.
    pub(super) fn check(&self, nodes: &[String], has_command: bool) -> Result<(), String> {
        // By series: when its last fault has ended.
        let mut free_ns: BTreeMap<Option<bool>, u64> = BTreeMap::new();
        let check_fault = |fault: &ScheduledFault| {
            let kind = fault.disruption()?;
            let (series, jumps) = (kind.map(Disruption::is_of_network), kind == Some(Disruption::ClockJump));
            if let Some(node) = fault.nodes.iter().chain(&fault.leader).find(|node| !nodes.contains(node)) {
                return Err(format!("there is no node `{node}`, only {}", nodes.join(", ")));
            }
            let distinct: BTreeSet<&String> = fault.nodes.iter().collect();
            Err(match free_ns.insert(series, fault.end_ns()) {
                _ if series.is_none() && !has_command => "it needs --fault-command among the options",
                _ if series.is_some() && distinct.is_empty() => "it needs `nodes`",
                _ if kind == Some(Disruption::Bridge) && distinct.len() < 2 => "it needs two `nodes` or more",
                _ if jumps != fault.offset_ms.is_some() => "a clock-jump has `offset-ms`, and no other fault does",
                _ if fault.offset_ms.is_some_and(|ms| ms.unsigned_abs() > MAX_OFFSET_MS) => "it jumps by over a day",
                _ if fault.seed.is_some() && !kind.is_some_and(Disruption::is_of_disk) => {
                    "only a fault of disks has a `seed`"
                }
                _ if fault.zero_tails && kind != Some(Disruption::PowerLoss) => "only a power-loss has `zero-tails`",
                _ if distinct.len() < fault.nodes.len() => "it names a node twice",
                _ if fault.end_ns() > LATEST_NS => "it ends after more than two days",
                Some(free_ns) if fault.start_ns < free_ns => "it begins before the last fault of its series has ended",
                _ => return Ok(()),
            }
            .to_owned())
        };
        let mut last_ns = 0;
        let check_operation = |of: &ScheduledOperation| {
            of.operation()?;
            of.client_index().ok_or("it needs a `client`, such as \"c1\"")?;
            let at_ns = of.at_ns.filter(|at_ns| *at_ns >= last_ns);
            last_ns = at_ns.ok_or("it needs `at-ns`, and no less than that of the operation before it")?;
            match (last_ns..=LATEST_NS).contains(&of.return_ns.unwrap_or(last_ns)) {
                true => Ok(()),
                false => Err("expected `at-ns` before `return-ns`, and both within two days".to_owned()),
            }
        };
        let check_read = |read: &ScheduledOperation| match (&read.client, read.at_ns.or(read.return_ns)) {
            (None, None) => read.operation().map(drop),
            _ => Err("it has no client and no times".to_owned()),
        };
        first_error("fault", self.faults.iter().map(check_fault))?;
        first_error("operation", self.operations.iter().map(check_operation))?;
        first_error("final-read", self.final_reads.iter().map(check_read))
    }
}

fn first_error(what: &str, results: impl Iterator<Item = Result<(), String>>) -> Result<(), String> {
    (1..).zip(results).try_for_each(|(number, result)| result.map_err(|error| format!("{what} {number}: {error}")))
}
