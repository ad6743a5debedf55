//! Counts what the runs of a program have exercised. A search that found nothing is worth only as much as that.

use super::reports::{Claim, NodeReport};
use causet_report::units::counted;
use causet_systems::node::{NodeId, NodeName};
use std::collections::{BTreeMap, BTreeSet};

/// The response to a `cas`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CasResponse {
    Succeeded,
    Unsupported,
    /// Any other, except that the node is unavailable, which says nothing about its `cas`.
    Other,
}

/// What one or more runs have exercised.
#[derive(Clone, Default)]
pub struct ProgramCoverage {
    runs: u64,
    pub(super) has_written: bool,
    /// `None` if no `cas` was called.
    pub(super) cas_responses: Option<BTreeSet<CasResponse>>,
    nodes: BTreeMap<NodeId, Requests>,
    /// For each name of `sometimes`: the number of runs in which it held.
    sometimes: BTreeMap<&'static str, u64>,
    promised: BTreeSet<&'static str>,
    /// The promises that a `recovered` was compared with.
    checked_promises: BTreeSet<&'static str>,
    progress: BTreeSet<&'static str>,
    /// The names of `progress` whose goal rose above the first report.
    raised_goals: BTreeSet<&'static str>,
    /// Whether `agree` or `progress` was reported.
    compares_nodes: bool,
    runs_with_destroyed_data: u64,
}

/// The requests that clients sent to a node.
#[derive(Clone)]
struct Requests {
    node: String,
    sent: u64,
    /// Whether one succeeded or was refused.
    is_any_decided: bool,
}

impl ProgramCoverage {
    pub(super) fn add_node(&mut self, node: NodeId, name: NodeName) {
        self.nodes.entry(node).or_insert_with(|| Requests { node: name.to_string(), sent: 0, is_any_decided: false });
    }

    pub(super) fn add_request(&mut self, node: NodeId) {
        self.nodes.entry(node).and_modify(|requests| requests.sent += 1);
    }

    pub(super) fn add_decision(&mut self, node: NodeId) {
        self.nodes.entry(node).and_modify(|requests| requests.is_any_decided = true);
    }

    pub(super) fn add_report(&mut self, report: &NodeReport) {
        match report.claim {
            Claim::Agree { .. } => self.compares_nodes = true,
            Claim::Progress(_) => {
                self.compares_nodes = true;
                self.progress.insert(report.name);
            }
            Claim::Promise { .. } => _ = self.promised.insert(report.name),
            Claim::Recovered { .. } => {}
            Claim::Sometimes { holds } => *self.sometimes.entry(report.name).or_default() |= u64::from(holds),
        }
    }

    pub(super) fn add_checked_promise(&mut self, name: &'static str) {
        self.checked_promises.insert(name);
    }

    pub(super) fn add_raised_goal(&mut self, name: &'static str) {
        self.raised_goals.insert(name);
    }

    pub(super) fn add_destroyed_data(&mut self) {
        self.runs_with_destroyed_data = 1;
    }

    /// Adds the coverage of a single run.
    pub(super) fn add_run(&mut self, run: Self) {
        self.runs += 1;
        self.has_written |= run.has_written;
        self.compares_nodes |= run.compares_nodes;
        self.runs_with_destroyed_data += run.runs_with_destroyed_data;
        self.promised.extend(run.promised);
        self.checked_promises.extend(run.checked_promises);
        self.progress.extend(run.progress);
        self.raised_goals.extend(run.raised_goals);

        if let Some(responses) = run.cas_responses {
            self.cas_responses.get_or_insert_default().extend(responses);
        }
        for (name, held) in run.sometimes {
            *self.sometimes.entry(name).or_default() += held;
        }
        for (node, requests) in run.nodes {
            let total = self.nodes.entry(node).or_insert_with(|| Requests { sent: 0, ..requests.clone() });
            total.sent += requests.sent;
            total.is_any_decided |= requests.is_any_decided;
        }
    }

    /// Whether an operation has changed anything.
    pub fn has_written(&self) -> bool {
        self.has_written
    }

    /// Whether `cas` was called, and never succeeded.
    pub fn lacks_cas(&self) -> bool {
        self.cas_responses.as_ref().is_some_and(|responses| !responses.contains(&CasResponse::Succeeded))
    }

    /// Whether the program says that it does not implement `cas`.
    pub fn declines_cas(&self) -> bool {
        self.cas_responses.as_ref().is_some_and(|responses| responses.iter().eq([&CasResponse::Unsupported]))
    }

    /// How often each `sometimes` held, if it ever did.
    pub fn notes(&self) -> Vec<String> {
        let held = self.sometimes.iter().filter(|(_, runs)| **runs > 0);
        held.map(|(name, runs)| format!("sometimes `{name}` held in {runs} of {}", counted(self.runs, "seed")))
            .collect()
    }

    /// The reports that were of no use.
    pub fn warnings_about_reports(&self) -> Vec<String> {
        let seeds = counted(self.runs, "seed");
        let mut warnings = Vec::new();
        for (name, _) in self.sometimes.iter().filter(|(_, runs)| **runs == 0) {
            warnings.push(format!("sometimes `{name}` never held in {seeds}"));
        }
        for name in self.promised.difference(&self.checked_promises) {
            let reason = "no node sent `recovered` with its name and key after making it";
            warnings.push(format!("the promise `{name}` was never checked, since {reason}"));
        }
        for name in self.progress.difference(&self.raised_goals) {
            warnings.push(format!(
                "progress `{name}` never advanced within --duration, so it tests little; try more operations"
            ));
        }
        warnings
    }

    /// Says that some reports were not checked, if so.
    pub fn warning_about_destroyed_data(&self) -> Option<String> {
        (self.compares_nodes && self.runs_with_destroyed_data > 0).then(|| {
            format!(
                "a fault destroyed durable data in {} of {}; `agree` and `progress` were not checked after that",
                self.runs_with_destroyed_data,
                counted(self.runs, "seed")
            )
        })
    }

    /// The nodes that clients have learned nothing from.
    pub fn warnings_about_nodes(&self) -> Vec<String> {
        let silent = self.nodes.values().filter(|requests| !requests.is_any_decided);
        let warning = |Requests { node, sent, .. }: &Requests| {
            format!("no operation succeeded or was refused at {node}; clients sent it {}", counted(*sent, "request"))
        };
        silent.map(warning).collect()
    }
}
