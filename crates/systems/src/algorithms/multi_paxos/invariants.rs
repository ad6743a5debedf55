//! The invariants of Multi-Paxos.

use super::{Ballot, Command, Options, Role, Server, Slot, SlotValue};
use crate::algorithms::common::{ExactlyOnce, Kv, StateMachine};
use crate::node::{Broken, Field, NodeId, Note, Precedents, Quorum, Setup, Watch, broken};
use std::collections::{BTreeMap, BTreeSet};

pub(super) static ALL: &[(&str, &str)] = &[
    ("agreement", "one value is chosen for a slot, and every server applies that value"),
    ("validity", "a value that a server applies was proposed for that slot"),
    ("one-value-per-ballot", "at most one value is proposed for a slot in a ballot"),
    ("one-leader-per-ballot", "a ballot has one leader, and a server does not lead in the same ballot after a restart"),
    ("promise-kept", "an acceptor whose promise was counted never returns to a lower ballot"),
    (
        "chosen-by-quorum",
        "a value that a leader considers chosen is on the disks of a quorum of the slot's configuration",
    ),
    ("prefix-order", "every server applies the slots in order and without a gap"),
    ("no-holes", "a leader proposes nothing after a slot in which it has neither proposed nor learned a value"),
    ("window", "a leader proposes at most α slots ahead of the last slot that it knows"),
    ExactlyOnce::ENTRY,
    ("bounded-queue", "no more bytes of requests wait at a leader than its limit"),
];

/// Checks all servers.
#[derive(Default)]
pub struct Invariants<S: StateMachine = Kv> {
    alpha: u64,
    most_waiting: usize,
    agreed: BTreeMap<Slot, SlotValue<S>>,
    /// The configurations that were chosen, by the first slot in which they are in force.
    configs: BTreeMap<Slot, Quorum>,
    proposed: BTreeMap<(Slot, Ballot), SlotValue<S>>,
    leaders: BTreeMap<Ballot, NodeId>,
    /// The highest ballot for which an acceptor's promise was counted.
    promised: BTreeMap<NodeId, Ballot>,
    /// The servers that ever had an acceptance on disk. A disk that was wiped or that lied does not change this.
    stored: BTreeMap<(Slot, Ballot), BTreeSet<NodeId>>,
    executed: ExactlyOnce,
    prefix: BTreeMap<NodeId, Slot>,
    precedents: Precedents,
}

impl<S: StateMachine> Invariants<S> {
    pub(super) fn new(setup: &Setup, options: &Options) -> Self {
        Self {
            alpha: options.alpha,
            most_waiting: options.most_waiting,
            configs: BTreeMap::from([(1, Quorum::new(setup.cluster.members()))]),
            ..Self::default()
        }
    }

    fn agreement(&mut self, node: NodeId, slot: Slot, value: &SlotValue<S>) -> Result<(), Broken> {
        self.precedents.first(("chosen", slot), format_args!("learned the value of slot {slot}"));
        let first = self.agreed.entry(slot).or_insert_with(|| value.clone());
        if first != value {
            let (first, then) = (in_words(first), in_words(value));
            let detail = format!("slot {slot} was decided as {first} and, by server {node}, as {then}");
            self.precedents.cite(("chosen", slot));
            return broken("agreement", detail);
        }
        if let SlotValue::Members(config) = value {
            self.configs.insert(slot + self.alpha, config.clone());
        }
        Ok(())
    }

    fn proposed(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let prefix = server.learner.prefix;
        for (slot, ballot, value) in &server.step.proposed {
            self.precedents.first(
                ("proposed", slot, ballot.round, ballot.proposer),
                format_args!("proposed a value for slot {slot} in round {}", ballot.round),
            );
            let first = self.proposed.entry((*slot, *ballot)).or_insert_with(|| value.clone());
            if first != value {
                let round = ballot.round;
                let detail = format!("in round {round} server {node} proposed two values for slot {slot}");
                self.precedents.cite(("proposed", slot, ballot.round, ballot.proposer));
                return broken("one-value-per-ballot", detail);
            }
            if *slot > prefix + self.alpha {
                let detail = format!("server {node} proposed for slot {slot} and knows those up to {prefix}");
                return broken("window", detail);
            }
        }
        let Role::Leader(leader) = &server.role else { return Ok(()) };
        if !server.step.proposed.is_empty() {
            let known = |slot: &Slot| leader.open.contains_key(slot) || server.learner.log.contains_key(slot);
            if let Some(hole) = (prefix + 1..leader.next).find(|slot| !known(slot)) {
                let detail = format!("leader {node} left slot {hole} out");
                return broken("no-holes", detail);
            }
        }
        if leader.queued > self.most_waiting {
            let detail = format!("{} bytes wait, {} are allowed", leader.queued, self.most_waiting);
            return broken("bounded-queue", detail);
        }
        Ok(())
    }

    fn chosen(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        for at in &server.step.stored {
            self.stored.entry(*at).or_default().insert(node);
        }
        for (slot, ballot, value) in &server.step.chosen {
            self.agreement(node, *slot, value)?;
            let nobody = BTreeSet::new();
            let have = self.stored.get(&(*slot, *ballot)).unwrap_or(&nobody);
            let config = self.configs.range(..=slot).next_back().map(|(_, config)| config);
            if !config.is_some_and(|config| config.reached(|node| have.contains(&node))) {
                let disks = config.map_or(0, |config| config.members().filter(|node| have.contains(node)).count());
                let detail = format!(
                    "leader {node} took slot {slot} for chosen, which is on {disks} disks of its configuration"
                );
                return broken("chosen-by-quorum", detail);
            }
        }
        Ok(())
    }

    fn applied(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let prefix = self.prefix.entry(node).or_default();
        let mut last = server.step.restored.unwrap_or(*prefix);
        let order = server.step.applied.iter().all(|(slot, _)| {
            let follows = *slot == last + 1;
            last = *slot;
            follows
        });
        *prefix = server.learner.prefix;
        if !order {
            return broken("prefix-order", format!("server {node} applied slot {last} before others"));
        }
        for (slot, value) in &server.step.applied {
            self.agreement(node, *slot, value)?;
            let bottom = Ballot::default();
            let mut proposals = self.proposed.range((*slot, bottom)..(*slot + 1, bottom));
            if !proposals.any(|(_, proposed)| proposed == value) {
                let detail = format!("server {node} applied for slot {slot} what nobody proposed");
                return broken("validity", detail);
            }
        }
        self.executed.check(&server.step.executed)
    }
}

fn in_words<S: StateMachine>(value: &SlotValue<S>) -> String {
    match value {
        SlotValue::Noop => "a no-op".to_owned(),
        SlotValue::Members(config) => format!("a configuration of {}", config.voters.len()),
        SlotValue::Commands(commands) => {
            let of = |command: &Command<S>| format!("request {} of client {}", command.sequence, command.client);
            commands.iter().map(of).collect::<Vec<_>>().join(" and ")
        }
    }
}

impl<S: StateMachine> Watch<Server<S>> for Invariants<S> {
    fn after(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if server.rebuild.is_running() {
            return Ok(());
        }
        if let Some(ballot) = server.step.elected
            && let Some(first) = self.leaders.insert(ballot, node)
        {
            let detail = format!("servers {first} and {node} led in round {}", ballot.round);
            self.precedents.cite(("leader", ballot.round, ballot.proposer));
            return broken("one-leader-per-ballot", detail);
        }
        if let Some(ballot) = server.step.elected {
            self.precedents.first(
                ("leader", ballot.round, ballot.proposer),
                format_args!("became the leader of round {}", ballot.round),
            );
        }
        if self.promised.get(&node).is_some_and(|promised| server.acceptor.promised < *promised) {
            let round = server.acceptor.promised.round;
            let detail = format!("server {node} is at round {round}, and promised a higher ballot");
            self.precedents.cite(("promise", node));
            return broken("promise-kept", detail);
        }
        if server.step.started {
            self.prefix.insert(node, server.learner.prefix);
        }
        self.proposed(node, server)?;
        self.chosen(node, server)?;
        self.applied(node, server)
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        visit(&mut self.executed.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &Server<S>)]) -> Option<String> {
        let Some((_, first)) = live.iter().max_by_key(|(_, server)| server.learner.prefix) else {
            return Some("no server runs".to_owned());
        };
        let prefix = first.learner.prefix;
        let members = first.learner.config(prefix + 1);
        let behind = |(node, of): &&(NodeId, &Server<S>)| members.contains(*node) && of.learner.prefix < prefix;
        live.iter()
            .find(behind)
            .map(|(node, of)| format!("server {node} has applied {} of {prefix} slots", of.learner.prefix))
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        if note.name == "promised"
            && let [("round", Field::Int(round)), ("of", Field::Node(acceptor))] = note.fields[..]
        {
            let promised = self.promised.entry(acceptor).or_default();
            let ballot = Ballot { round, proposer: node.0 };
            if ballot > *promised {
                *promised = ballot;
                self.precedents.latest(
                    ("promise", acceptor),
                    format_args!("counted the promise of server {acceptor} for round {round}"),
                );
            }
        }
        Ok(())
    }
}
