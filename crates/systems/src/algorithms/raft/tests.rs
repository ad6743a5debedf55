//! Compares this Raft with another implementation (the `raft` crate, tikv/raft-rs): the same schedules must elect the
//! same leaders and commit the same commands in the same order.

use super::{Message, Record, Role, Server};
use crate::algorithms::common::{Ask, Datum, Request, Write};
use crate::node::{
    Barrier, Cluster, Effect, Effects, Hand, NodeId, NodeInput, Process, Random, Recovered, Setup, SpanToken, Timer,
};
use raft::eraftpb::{EntryType, MessageType};
use raft::storage::MemStorage;
use raft::{RawNode, StateRole};
use std::collections::VecDeque;

const NODES: usize = 5;

/// The operations that the schedules apply to both implementations.
trait Driven {
    fn campaign(&mut self, node: usize);
    fn propose(&mut self, node: usize, command: u64);
    fn heartbeat(&mut self, node: usize);
    /// Delivers all messages between these servers until none are left; all others are lost.
    fn flush(&mut self, group: &[usize]);
    fn leads(&self, node: usize) -> bool;
    fn committed(&self, node: usize) -> &[u64];
}

struct Ours {
    servers: Vec<Server>,
    barriers: Vec<Barrier>,
    random: Random,
    elapsed: u64,
    flying: VecDeque<(usize, usize, Message)>,
    committed: Vec<Vec<u64>>,
}

impl Ours {
    fn new() -> Self {
        Self::with_options(&[("snapshot-after", "1000000")])
    }

    fn with_options(options: &[(&str, &str)]) -> Self {
        let setup = |me: usize| Setup {
            me: NodeId(me as u16),
            cluster: Cluster::new(NODES as u16, 0),
            mutant: None,
            options: options.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
        };
        let mut ours = Self {
            servers: (0..NODES).map(|me| Server::new(&setup(me))).collect(),
            barriers: vec![Barrier(0); NODES],
            random: Random::new(1),
            elapsed: 0,
            flying: VecDeque::new(),
            committed: vec![Vec::new(); NODES],
        };
        (0..NODES).for_each(|node| ours.step(node, NodeInput::Start(Recovered::default())));
        ours
    }

    fn step(&mut self, node: usize, input: NodeInput<Message, Record>) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            let hand = Hand {
                now: self.elapsed,
                elapsed: self.elapsed,
                uncertainty: 0,
                span: SpanToken(0),
                random: &mut self.random,
                next_barrier: &mut self.barriers[node],
            };
            let mut effects = Effects::new(hand);
            self.servers[node].step(input, &mut effects);
            let executed = self.servers[node].step.executed.iter().map(|(_, client, _)| u64::from(*client) - 1000);
            self.committed[node].extend(executed);
            for effect in effects.into_list() {
                match effect {
                    Effect::Send { to, message, .. } if to.index() < NODES => {
                        self.flying.push_back((node, to.index(), message));
                    }
                    Effect::Persist { barrier, .. } => inputs.push_back(NodeInput::Durable(barrier)),
                    _ => {}
                }
            }
        }
    }
}

impl Driven for Ours {
    fn campaign(&mut self, node: usize) {
        self.elapsed += 1_000_000_000;
        self.step(node, NodeInput::Timer(Timer::new("election")));
    }

    fn propose(&mut self, node: usize, command: u64) {
        let request = Request::Write(("k".to_owned(), Write::Put(Datum::Int(command as i64))));
        let from = NodeId(1000 + command as u16);
        self.step(node, NodeInput::Message { from, message: Message::Ask(Ask { sequence: 1, request }) });
    }

    fn heartbeat(&mut self, node: usize) {
        self.step(node, NodeInput::Timer(Timer::new("heartbeat")));
    }

    fn flush(&mut self, group: &[usize]) {
        while let Some((from, to, message)) = self.flying.pop_front() {
            if group.contains(&from) && group.contains(&to) {
                self.step(to, NodeInput::Message { from: NodeId(from as u16), message });
            }
        }
    }

    fn leads(&self, node: usize) -> bool {
        matches!(self.servers[node].role, Role::Leader(_))
    }

    fn committed(&self, node: usize) -> &[u64] {
        &self.committed[node]
    }
}

struct Theirs {
    nodes: Vec<RawNode<MemStorage>>,
    flying: VecDeque<raft::eraftpb::Message>,
    committed: Vec<Vec<u64>>,
}

impl Theirs {
    fn new() -> Self {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let voters: Vec<u64> = (1..=NODES as u64).collect();
        let node = |id: &u64| {
            let config = raft::Config { id: *id, pre_vote: true, ..raft::Config::default() };
            let storage = MemStorage::new_with_conf_state((voters.clone(), vec![]));
            RawNode::new(&config, storage, &logger).unwrap()
        };
        Self { nodes: voters.iter().map(node).collect(), flying: VecDeque::new(), committed: vec![Vec::new(); NODES] }
    }

    fn commit(&mut self, node: usize, entries: &[raft::eraftpb::Entry]) {
        for entry in entries.iter().filter(|entry| entry.get_entry_type() == EntryType::EntryNormal) {
            if let Ok(bytes) = entry.get_data().try_into() {
                self.committed[node].push(u64::from_le_bytes(bytes));
            }
        }
    }

    fn ready(&mut self, node: usize) {
        while self.nodes[node].has_ready() {
            let mut ready = self.nodes[node].ready();
            self.flying.extend(ready.take_messages());
            let committed = ready.take_committed_entries();
            self.commit(node, &committed);
            let store = self.nodes[node].raft.raft_log.store.clone();
            store.wl().append(ready.entries()).unwrap();
            if let Some(state) = ready.hs() {
                store.wl().set_hardstate(state.clone());
            }
            self.flying.extend(ready.take_persisted_messages());
            let mut light = self.nodes[node].advance(ready);
            self.flying.extend(light.take_messages());
            let committed = light.take_committed_entries();
            self.commit(node, &committed);
            self.nodes[node].advance_apply();
        }
    }
}

impl Driven for Theirs {
    fn campaign(&mut self, node: usize) {
        self.nodes[node].campaign().unwrap();
        self.ready(node);
    }

    fn propose(&mut self, node: usize, command: u64) {
        self.nodes[node].propose(vec![], command.to_le_bytes().to_vec()).unwrap();
        self.ready(node);
    }

    fn heartbeat(&mut self, node: usize) {
        self.nodes[node].raft.step(beat(node)).unwrap();
        self.ready(node);
    }

    fn flush(&mut self, group: &[usize]) {
        while let Some(message) = self.flying.pop_front() {
            let (from, to) = (message.from as usize - 1, message.to as usize - 1);
            if group.contains(&from) && group.contains(&to) {
                let _ = self.nodes[to].step(message);
                self.ready(to);
            }
        }
    }

    fn leads(&self, node: usize) -> bool {
        self.nodes[node].raft.state == StateRole::Leader
    }

    fn committed(&self, node: usize) -> &[u64] {
        &self.committed[node]
    }
}

fn beat(node: usize) -> raft::eraftpb::Message {
    let mut message = raft::eraftpb::Message::default();
    message.set_msg_type(MessageType::MsgBeat);
    message.from = node as u64 + 1;
    message.to = node as u64 + 1;
    message
}

#[test]
fn another_raft_commits_the_same() {
    let seeds = if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { 200 } else { 40 };
    let mut all = 0;
    for seed in 1..=seeds {
        let mut random = Random::new(seed);
        let (mut ours, mut theirs) = (Ours::new(), Theirs::new());
        let mut next = 0;
        for step in 0..40 {
            let mut group: Vec<usize> = (0..NODES).collect();
            random.shuffle(&mut group);
            group.truncate(random.between(2, NODES as u64) as usize);
            // The implementations differ in how much a replaced leader still sends, so it first learns the new term.
            let newest = group.iter().copied().max_by_key(|node| ours.servers[*node].term).unwrap_or(0);
            let old = |node: &usize| ours.leads(*node) && ours.servers[*node].term < ours.servers[newest].term;
            let replaced: Vec<usize> = group.iter().copied().filter(old).collect();
            let both: [&mut dyn Driven; 2] = [&mut ours, &mut theirs];
            let [first, second] = both;
            for driven in [&mut *first, &mut *second] {
                for node in &replaced {
                    driven.heartbeat(*node);
                    driven.flush(&[*node, newest]);
                }
            }
            let both = [first, second];
            let leader = group.iter().copied().find(|node| both[0].leads(*node));
            let proposals = random.below(4);
            for driven in both {
                match leader {
                    None => driven.campaign(group[0]),
                    Some(leader) => (0..proposals).for_each(|more| driven.propose(leader, next + more)),
                }
                driven.flush(&group);
                for _ in 0..4 {
                    let leaders: Vec<usize> = group.iter().copied().filter(|node| driven.leads(*node)).collect();
                    leaders.into_iter().for_each(|node| driven.heartbeat(node));
                    driven.flush(&group);
                }
            }
            next += if leader.is_some() { proposals } else { 0 };
            for node in 0..NODES {
                let name = format!("seed {seed}, step {step}, group {group:?}, server {node}");
                assert_eq!(ours.leads(node), theirs.leads(node), "{name}");
                let log = &theirs.nodes[node].raft.raft_log;
                assert_eq!(ours.servers[node].log.last(), (log.last_index(), log.last_term()), "{name}");
                // Servers may learn about a commit at different times, but must commit the same commands.
                let both = ours.committed(node).iter().zip(theirs.committed(node));
                assert!(both.into_iter().all(|(ours, theirs)| ours == theirs), "{name}");
            }
        }
        // At the end, all messages are delivered.
        let all_of_them: Vec<usize> = (0..NODES).collect();
        let both: [&mut dyn Driven; 2] = [&mut ours, &mut theirs];
        for driven in both {
            for _ in 0..8 {
                (0..NODES)
                    .filter(|node| driven.leads(*node))
                    .collect::<Vec<_>>()
                    .into_iter()
                    .for_each(|node| driven.heartbeat(node));
                driven.flush(&all_of_them);
            }
        }
        for node in 0..NODES {
            assert_eq!(ours.committed(node), theirs.committed(node), "seed {seed}, server {node}, in the end");
        }
        all += ours.committed.iter().map(Vec::len).sum::<usize>();
    }
    assert!(all as u64 > 50 * seeds, "only {all} commits were compared");
}

#[test]
fn a_real_leader_keeps_a_bounded_log_for_a_follower_that_is_down() {
    let options = [("most-uncommitted", "16777216"), ("most-waiting", "16777216"), ("piece", "262144")];
    let (mut ours, up) = (Ours::with_options(&options), [0, 1, 2, 3]);
    ours.campaign(0);
    ours.flush(&up);
    for sequence in 1..=60 {
        let request = Request::Write(("k".to_owned(), Write::Put(Datum::Text("x".repeat(1 << 20)))));
        ours.step(0, NodeInput::Message { from: NodeId(1000), message: Message::Ask(Ask { sequence, request }) });
        ours.flush(&up);
    }
    let log = &ours.servers[0].log;
    assert_eq!(ours.committed(0).len(), 60);
    assert!(log.last().0 - log.base().0 < 20, "{:?}", log.base());
    for _ in 0..5 {
        ours.elapsed += 1_000_000_000;
        ours.heartbeat(0);
        ours.flush(&[0, 1, 2, 3, 4]);
    }
    assert_eq!(ours.servers[4].applied, ours.servers[0].applied);
}
