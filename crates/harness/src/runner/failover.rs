//! Keeps the node that takes the writes away until others have taken over.
//!
//! Most bugs of replication need an old leader that returns after a new one has worked, and a fault of a fixed length may end
//! before any node suspects the leader. So after the random faults, each kind that takes a node away is injected once more,
//! alone, for as long as a failover takes. If the node that takes the writes is unknown, each node has its turn.
//!
//! A failover has happened when the `leader` command identifies a new node and that node has accepted a write, or when
//! other nodes have acknowledged 5 writes. The fault then lasts one more interval. No failover is required of a role
//! with one node or without a leader, or while a node rejects its corrupt files.

use super::coverage::MIN_CASES;
use super::nemesis::{Injection, inject, patience, wait};
use super::plan::FailoverPlan;
use super::stage::Stage;
use super::{Disruption, lock};
use causet_systems::node::Random;
use std::cell::Cell;
use std::time::Duration;

/// Each look may start a command for each node.
const POLL: Duration = Duration::from_millis(200);

/// What became of the writes while a node was away.
#[derive(Clone, Copy)]
enum Takeover {
    /// Other nodes took them after this time.
    After(Duration),
    /// They succeeded, but perhaps at the node that was cut off.
    Unclear,
    Never,
}

/// A fault of one node.
struct Absence<'a> {
    stage: &'a Stage<'a>,
    plan: FailoverPlan,
    fault: Disruption,
    victim: usize,
    /// Those that the cluster named before the fault.
    leaders: &'a [usize],
}

/// Provokes a failover with each kind of fault, unless the first shows that the cluster has none.
pub(super) fn provoke(stage: &Stage<'_>) -> Result<(), String> {
    let Some(plan) = stage.trial.failover.filter(|_| stage.replay.is_none() && stage.nodes.len() > 1) else {
        return Ok(());
    };

    for &fault in stage.trial.faults.iter().filter(|fault| fault.removes_node()) {
        if stage.with_evidence(|evidence| evidence.is_hopeless()) || !provoke_with(stage, plan, fault)? {
            break;
        }
    }
    Ok(())
}

/// Returns whether the next kind of fault is worth its time.
fn provoke_with(stage: &Stage<'_>, plan: FailoverPlan, fault: Disruption) -> Result<bool, String> {
    let kind = fault.id();
    // The only node of a role has no successor, and with a node down the others may be no majority.
    let groups = super::roles::groups(stage.cluster, stage.trial, fault);
    let candidates: Vec<usize> = groups.into_iter().filter(|nodes| nodes.len() > 1).flatten().collect();
    if candidates.is_empty() || stage.cluster.has_abandoned_node() {
        return Ok(true);
    }

    if !await_write(stage) {
        let text = format!("no write succeeded within --settle after the last fault, so no {kind} tested a failover");
        lock(&stage.missed_failovers).push(text);
        return Ok(false);
    }

    let mut leaders = settled_leaders(stage, plan);
    if !leaders.is_empty() && !leaders.iter().any(|leader| candidates.contains(leader)) {
        return Ok(true);
    }
    // A command that succeeds everywhere does not tell a leader from a follower.
    if candidates.iter().all(|node| leaders.contains(node)) {
        leaders.clear();
    }
    let victims: Vec<usize> = match stage.busiest(&leaders).or_else(|| stage.only_writer()) {
        Some(writer) if candidates.contains(&writer) => vec![writer],
        _ => candidates,
    };

    let mut slowest = Some(Duration::ZERO);
    for victim in victims {
        match (Absence { stage, plan, fault, victim, leaders: &leaders }).run()? {
            Takeover::After(time) => slowest = slowest.map(|slowest| slowest.max(time)),
            Takeover::Unclear => slowest = None,
            Takeover::Never => {
                lock(&stage.missed_failovers).push(format!(
                    "no failover was seen in a {kind} of {} that lasted {:?}; raise `failover-timeout`, or set it to \
                     \"0s\" if the cluster has no failover",
                    stage.nodes[victim], plan.timeout
                ));
                return Ok(stage.stop.raised().is_none() && !lock(&stage.failovers).is_empty());
            }
        }
    }

    match slowest {
        Some(time) => _ = lock(&stage.failovers).insert(kind, time),
        None => lock(&stage.missed_failovers).push(format!(
            "each node had a {kind}, but nothing shows whether one lasted until a failover; give a `leader` command, or \
             let the client say which server answered"
        )),
    }
    Ok(true)
}

/// The leaders, once there are no more of them than before the first fault.
fn settled_leaders(stage: &Stage<'_>, plan: FailoverPlan) -> Vec<usize> {
    let last = stage.clock.elapsed() + plan.timeout;
    loop {
        let leaders = stage.cluster.leaders();
        if leaders.len() <= stage.shards || stage.clock.elapsed() >= last || !stage.clock.sleep(POLL, &stage.stop) {
            return leaders;
        }
    }
}

/// Returns false if no write succeeds in the time to settle.
fn await_write(stage: &Stage<'_>) -> bool {
    let since = stage.clock.elapsed();
    wait(stage, since + stage.trial.settle, &|| !servers_of_writes(stage, since).is_empty())
        && !servers_of_writes(stage, since).is_empty()
}

/// The server of each successful write that was called since this time.
fn servers_of_writes(stage: &Stage<'_>, since: Duration) -> Vec<Option<usize>> {
    let operations = lock(&stage.operations);
    let writes =
        operations.iter().filter(|of| u128::from(of.performed.call_ns) >= since.as_nanos() && of.has_written());
    writes.map(super::recorded::Recorded::server).collect()
}

impl Absence<'_> {
    fn run(&self) -> Result<Takeover, String> {
        let Stage { trial, clock, stop, .. } = self.stage;
        let interval = trial.fault_interval.min(trial.duration / 3);
        let injection = Injection::draw(self.fault, vec![self.victim], &mut Random::new(trial.seed));

        // The new leader works for a while, so that the old one has something to disagree with.
        let takeover = Cell::new(Takeover::Never);
        inject(self.stage, &injection, &|| {
            takeover.set(self.await_takeover());
            clock.sleep(interval, stop)
        })?;

        // What an old leader has accepted is lost only when it steps down.
        if !self.leaders.is_empty() {
            settled_leaders(self.stage, self.plan);
        }
        await_write(self.stage);
        clock.sleep(interval, stop);

        // After a stop, no further node may get the fault.
        Ok(if stop.raised().is_some() { Takeover::Never } else { takeover.get() })
    }

    fn await_takeover(&self) -> Takeover {
        let Stage { clock, stop, .. } = self.stage;
        let begin = clock.elapsed();
        let may_guess = self.leaders.is_empty() && self.fault == Disruption::Partition;

        while clock.elapsed() < begin + self.plan.timeout && clock.sleep(POLL, stop) {
            let elsewhere = servers_of_writes(self.stage, begin).into_iter().filter(|of| self.is_successor(*of));
            if elsewhere.count() as u64 >= MIN_CASES {
                return Takeover::After(clock.elapsed() - begin);
            }
            if self.has_new_leader() {
                // Until it has taken a write, it can still fetch what the old one has accepted, and nothing is lost.
                let elected = clock.elapsed();
                let names_servers = servers_of_writes(self.stage, Duration::ZERO).iter().any(Option::is_some);
                let has_worked = || {
                    servers_of_writes(self.stage, elected).into_iter().any(|of| !names_servers || self.is_successor(of))
                };
                wait(self.stage, begin + self.plan.timeout, &has_worked);
                return Takeover::After(elected - begin);
            }
            if may_guess && servers_of_writes(self.stage, begin + patience(self.stage)).contains(&None) {
                return Takeover::Unclear;
            }
        }
        Takeover::Never
    }

    fn has_new_leader(&self) -> bool {
        !self.leaders.is_empty() && self.stage.cluster.leaders().iter().any(|node| !self.leaders.contains(node))
    }

    /// Whether a write at this server shows a failover. One at the leader of another shard does not.
    fn is_successor(&self, server: Option<usize>) -> bool {
        let is_sharded = self.leaders.len() > 1;
        match server {
            Some(node) if is_sharded => !self.leaders.contains(&node),
            Some(node) => node != self.victim,
            // Clients still reach a node that is cut off.
            None => !is_sharded && self.fault != Disruption::Partition,
        }
    }
}
