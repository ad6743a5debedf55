//! What must follow a crash, so that a pass says something about it: each key is read before it is overwritten, and each
//! node answers again.

use super::recorded::Recorded;
use super::stage::{RereadKeys, Stage};
use super::workloads::{keys_of, only_reads};
use super::{Disruption, lock};
use causet_report::outcome::FaultWindow;
use causet_report::units::show_duration;
use causet_systems::node::{ClientOperation, Performed, Response};
use std::collections::BTreeSet;

impl Stage<'_> {
    /// Called when nodes have crashed, and before they start again.
    pub(super) fn doubt_all_keys(&self) {
        *lock(&self.reread_keys) = Some(RereadKeys { since_ns: self.clock.now_ns(), keys: BTreeSet::new() });
    }

    /// The faults that have ended a node.
    pub(super) fn restarts_of(&self, node: usize) -> Vec<FaultWindow> {
        let windows = lock(&self.windows);
        let kills = windows.iter().filter(|window| Disruption::by_id(&window.kind).is_ok_and(Disruption::kills));
        kills.filter(|window| window.nodes.contains(&self.nodes[node])).cloned().collect()
    }

    /// If a node that failed after its restart has ended the run, takes that error: it is a finding about the server.
    pub(super) fn take_failed_recovery(&self) -> Option<String> {
        // Under Maelstrom's command line, a node that ends is an error, as it is there.
        let failure = self.cluster.failure().filter(|_| !self.trial.follows_jepsen)?;
        let fault = self.restarts_of(failure.node?).pop()?;
        // It may have recovered, and then have ended because of a later fault, such as the crash of its database.
        let last_start_ns = lock(&self.windows).last()?.start_ns;
        if fault.end_ns.is_some_and(|end_ns| end_ns < last_start_ns) {
            return None;
        }

        let message = lock(&self.failure).take_if(|first| *first == failure.message)?;
        Some(format!("after the {} at {}, {message}", fault.kind, show_duration(fault.start_ns as u64)))
    }

    pub(super) fn note_read(&self, of: &Performed) {
        let (true, Response::Ok(output)) = (only_reads(&of.operation), &of.outcome) else { return };
        lock(&self.source).note_read(&of.operation, output);
        if let Some(reread) = lock(&self.reread_keys).as_mut().filter(|reread| of.call_ns >= reread.since_ns) {
            reread.keys.extend(keys_of(&of.operation).into_iter().cloned());
        }
    }

    /// The read that must succeed before this write, which would otherwise hide what a crash has lost.
    pub(super) fn read_before(&self, write: &ClientOperation) -> Option<ClientOperation> {
        let key = {
            let reread = lock(&self.reread_keys);
            let keys = &reread.as_ref().filter(|_| !only_reads(write))?.keys;
            keys_of(write).into_iter().find(|key| !keys.contains(key))?
        };
        let read = lock(&self.source).read_after(&ClientOperation { key: Some(key.clone()), ..write.clone() })?;
        // Any other read would postpone the write for ever.
        (only_reads(&read) && keys_of(&read).contains(&key)).then_some(read)
    }
}

/// Names the nodes that have clients, but have not served them since their last restart. A refusal is enough in a cluster
/// where some node only refused before the first fault, as followers may. `contacts`: see [`super::ClusterUnderTest::contact`].
pub(super) fn silent_since_restart(
    nodes: &[String],
    operations: &[Recorded],
    windows: &[FaultWindow],
    contacts: &[Option<Result<(), String>>],
) -> Option<String> {
    let first_fault_ns = windows.first()?.start_ns as u64;
    let at = |node: usize| {
        let all = operations.iter().map(|of| &of.performed);
        all.filter(move |of| of.attempts.last().is_some_and(|attempt| attempt.server.index() == node))
    };
    let succeeded = |of: &Performed| matches!(of.outcome, Response::Ok(_));
    let has_followers = || {
        let early = |node| at(node).filter(|of| of.return_ns.is_some_and(|return_ns| return_ns < first_fault_ns));
        nodes.len() > 1 && (0..nodes.len()).any(|node| early(node).next().is_some() && !early(node).any(succeeded))
    };
    let is_silent = |&node: &usize| {
        let kills = |window: &&FaultWindow| Disruption::by_id(&window.kind).is_ok_and(Disruption::kills);
        let last = windows.iter().filter(kills).rfind(|window| window.nodes.contains(&nodes[node]));
        let Some(restart_ns) = last.and_then(|window| window.end_ns) else { return false };
        let mut later = at(node).filter(|of| of.call_ns >= restart_ns as u64);
        let has_clients = at(node).next().is_some() && contacts.get(node) != Some(&Some(Ok(())));
        has_clients
            && !later.clone().any(succeeded)
            && !(later.any(|of| of.outcome == Response::Fail) && has_followers())
    };
    let silent: Vec<&str> = (0..nodes.len()).filter(is_silent).map(|node| &*nodes[node]).collect();
    (!silent.is_empty()).then(|| format!("no operation succeeded at {} after the last restart", silent.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::history::Value;
    use causet_systems::node::{Attempt, NodeId};

    #[test]
    fn a_restarted_node_must_serve_again_unless_it_may_be_a_follower() {
        let nodes = ["n1", "n2"].map(str::to_owned);
        let crash = |start_ns| FaultWindow {
            kind: "power-loss".to_owned(),
            nodes: nodes[..1].to_vec(),
            start_ns,
            end_ns: Some(start_ns + 10),
        };
        let recorded = |(node, call_ns, outcome): (u16, u64, Response)| {
            let performed = Performed {
                client: NodeId(9),
                process: "c1".to_owned(),
                operation: ClientOperation::new("write", Value::Nil, Value::Int(1)),
                call_ns,
                return_ns: Some(call_ns + 1),
                outcome,
                attempts: vec![Attempt { server: NodeId(node), start_ns: call_ns, end_ns: None }],
                span_id: 1,
            };
            Recorded::plain(performed)
        };
        let ok = || Response::Ok(Value::Nil);
        // n1 succeeds at first and between its two crashes.
        let is_silent = |early_at_n2: Response, late_at_n1: Response, contact: Option<Result<(), String>>| {
            let operations = [(0, 1, ok()), (1, 1, early_at_n2), (0, 25, ok()), (0, 45, late_at_n1), (1, 45, ok())];
            silent_since_restart(&nodes, &operations.map(recorded), &[crash(10), crash(30)], &[contact]).is_some()
        };
        assert!(!is_silent(ok(), ok(), None));
        assert!(is_silent(ok(), Response::Unknown, None));
        assert!(is_silent(ok(), Response::Fail, None));
        assert!(!is_silent(Response::Fail, Response::Fail, None));
        assert!(is_silent(Response::Fail, Response::Unknown, None));
        assert!(!is_silent(ok(), Response::Unknown, Some(Ok(()))));
    }
}
