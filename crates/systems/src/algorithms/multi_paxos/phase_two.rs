//! Phase 2: the leader proposes a value for each slot, and finds out when it is chosen (S§2.2, S§3).

use super::{
    Ballot, Command, HEARTBEAT, Leader, Message, Out, Request, Result, Role, Server, Slot, SlotValue, Waiting, mutants,
};
use crate::algorithms::common::{StateMachine, admit, answer};
use crate::node::{NodeId, Quorum, Timer};
use std::collections::BTreeSet;

/// The highest number of requests in a slot.
const BATCH: usize = 64;

/// A proposal of the leader's ballot.
pub struct Proposal<S: StateMachine> {
    pub value: SlotValue<S>,
    /// The value is new, and not one that phase 1 has found.
    pub fresh: bool,
    accepted: BTreeSet<NodeId>,
    /// When it was sent last.
    sent: u64,
}

/// What the leader knows about another server.
#[derive(Debug, Default)]
pub struct Peer {
    /// The last round of heartbeats that it answered.
    pub round: u64,
    /// It knows the chosen values up to here.
    pub learned: Slot,
    /// It has answered since the last check of the quorum.
    pub active: bool,
}

/// A request that waits for a slot.
pub enum Wanted<S: StateMachine> {
    Write(Command<S>),
    Read(Waiting, S::Query),
    Members(Quorum),
}

impl<S: StateMachine> Wanted<S> {
    fn size(&self) -> usize {
        match self {
            Self::Write(command) => command.size(),
            Self::Read(_, query) => 16 + S::query_size(query),
            // There is at most one.
            Self::Members(_) => 0,
        }
    }
}

impl<S: StateMachine> Leader<S> {
    /// The requests for the next slot: commands and reads, or one configuration.
    fn batch(&mut self) -> Option<SlotValue<S>> {
        let mut commands = Vec::new();
        let mut value = None;
        for _ in 0..BATCH {
            if matches!(self.queue.front(), Some(Wanted::Members(_))) && value.is_some() {
                break;
            }
            let Some(wanted) = self.queue.pop_front() else { break };
            self.queued -= wanted.size();
            match wanted {
                Wanted::Write(command) => commands.push(command),
                Wanted::Read(waiting, key) => self.reads.entry(self.next).or_default().push((waiting, key)),
                Wanted::Members(config) => return Some(SlotValue::Members(config)),
            }
            value = Some(SlotValue::Noop);
        }
        if commands.is_empty() { value } else { Some(SlotValue::Commands(commands)) }
    }

    /// Sends all clients that wait to the next leader.
    pub(super) fn send_away(self, leader: Option<NodeId>, out: &mut Out<'_, S>) {
        let reads = self.reads.into_values().flatten().map(|(waiting, _)| waiting);
        let queued = self.queue.into_iter().filter_map(|wanted| match wanted {
            Wanted::Read(waiting, _) => Some(waiting),
            Wanted::Write(_) | Wanted::Members(_) => None,
        });
        let change = self.change.map(|change| change.waiting);
        for waiting in self.waiting.into_values().chain(reads).chain(queued).chain(change) {
            answer(waiting, Result::Redirect(leader), out);
        }
    }
}

impl<S: StateMachine> Server<S> {
    /// A client's command, unless it was executed before or is in progress.
    pub(super) fn command(&mut self, waiting: Waiting, request: Request<S>, out: &mut Out<'_, S>) {
        let limits = (!self.setup.has(&mutants::NO_DEDUP), self.options.most_waiting);
        let Role::Leader(leader) = &mut self.role else { return };
        let load = (leader.waiting.get(&waiting.client).map(|known| known.sequence), leader.queued);
        let Some(command) = admit(&self.learner.store, waiting, request, load, limits, out) else { return };
        if self.setup.has(&mutants::ACK_BEFORE_CHOSEN) {
            answer(waiting, Result::Done(self.learner.store.clone().perform(&command)), out);
        } else {
            leader.waiting.insert(waiting.client, waiting);
        }
        self.want(Wanted::Write(command), out);
    }

    /// A request to be proposed as soon as there is a slot for it.
    pub(super) fn want(&mut self, wanted: Wanted<S>, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        if let Wanted::Read(waiting, _) = wanted
            && leader.queued + wanted.size() > self.options.most_waiting
        {
            return answer(waiting, Result::Busy, out);
        }
        leader.queued += wanted.size();
        leader.queue.push_back(wanted);
        self.propose(out);
    }

    /// Proposes in all slots that are available: values of phase 1 first, no-ops in holes between them, then new
    /// requests.
    pub(super) fn propose(&mut self, out: &mut Out<'_, S>) {
        while let Some((slot, config)) = self.next_slot(out) {
            let acts = self.learner.latest().0;
            let Role::Leader(leader) = &mut self.role else { return };
            let last = leader.phase.found.last_key_value().map_or(0, |(slot, _)| *slot);
            let ignores = self.setup.has(&mutants::IGNORE_FOUND);
            let found = leader.phase.found.remove(&slot).filter(|_| !ignores);
            let ballot = leader.phase.ballot;
            let mut fresh = false;
            let value = match found {
                Some((of, value)) => {
                    out.note("adopt", [("slot", slot.into()), ("of-round", of.round.into())]);
                    value
                }
                None if slot < last && self.setup.has(&mutants::HOLES_LEFT) => {
                    leader.next += 1;
                    continue;
                }
                None if slot < last && !ignores => {
                    out.note("fill", [("slot", slot.into())]);
                    SlotValue::Noop
                }
                None => {
                    fresh = true;
                    // A chosen configuration is in force only after all slots before it.
                    match leader.batch() {
                        Some(value) => value,
                        None if slot < acts => SlotValue::Noop,
                        None => return,
                    }
                }
            };
            assert_eq!(slot, leader.next, "slots are proposed in their order");
            self.setup.assert(slot > self.learner.prefix, "nothing is proposed where the choice is known");
            leader.next += 1;
            let proposal = Proposal { value: value.clone(), fresh, accepted: BTreeSet::new(), sent: out.elapsed() };
            leader.open.insert(slot, proposal);
            self.step.proposed.push((slot, ballot, value));
            self.send_accept(slot, &config, out);
        }
    }

    /// The next slot for a proposal and its configuration. There is none if the slot is more than α ahead of the last
    /// known one, as its configuration would not be known (R§4); if a quorum of the configuration has not promised; or
    /// if another server knows the slot's value.
    fn next_slot(&mut self, out: &mut Out<'_, S>) -> Option<(Slot, Quorum)> {
        let prefix = self.learner.prefix;
        let Role::Leader(leader) = &mut self.role else { return None };
        leader.next = leader.next.max(prefix + 1);
        let Role::Leader(leader) = &self.role else { return None };
        let next = leader.next;
        if let Some((trimmed, by)) = leader.phase.trimmed
            && trimmed >= next
            && !self.setup.has(&mutants::TRIMMED_AS_EMPTY)
        {
            let knowing = leader.peers.iter().filter(|(_, peer)| peer.learned >= next);
            let from = knowing.max_by_key(|(_, peer)| peer.round).map_or(by, |(node, _)| *node);
            self.fetch(from, out);
            return None;
        }
        if next > prefix + self.options.alpha && !self.setup.has(&mutants::BEYOND_ALPHA) {
            return None;
        }
        let promises = &leader.phase.promises;
        let config = self.learner.config(next);
        if !self.enough(config, |node| promises.contains(&node)) && !self.setup.has(&mutants::PHASE_ONE_NOT_EXTENDED) {
            return None;
        }
        Some((next, config.clone()))
    }

    /// Asks members of later configurations for their promises, if a quorum has not promised yet.
    pub(super) fn extend_phase_one(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let (ballot, first) = (leader.phase.ballot, leader.next);
        let lacks = |node: &NodeId| *node != self.setup.me && !leader.phase.promises.contains(node);
        let unprepared = self.learner.open().filter(|config| !self.enough(config, |node| !lacks(&node)));
        let peers: BTreeSet<NodeId> = unprepared.flat_map(Quorum::members).filter(lacks).collect();
        for peer in peers {
            self.tell(peer, Message::Prepare { ballot, first, resigned: None }, out);
        }
    }

    /// Phase 2a, to the acceptors that have not accepted yet.
    fn send_accept(&mut self, slot: Slot, config: &Quorum, out: &mut Out<'_, S>) {
        let (me, chosen) = (self.me(), self.learner.prefix);
        let Role::Leader(leader) = &mut self.role else { return };
        let ballot = leader.phase.ballot;
        let Some(proposal) = leader.open.get_mut(&slot) else { return };
        proposal.sent = out.elapsed();
        let value = proposal.value.clone();
        for peer in config.members().filter(|peer| *peer != me && !proposal.accepted.contains(peer)) {
            out.send(peer, Message::Accept { ballot, slot, value: value.clone(), chosen });
        }
        if config.contains(me) && !proposal.accepted.contains(&me) {
            self.accept(me, (ballot, slot, value), chosen, out);
        }
    }

    /// An acceptance. With those of a quorum, the value is chosen.
    pub(super) fn accepted(&mut self, from: NodeId, ballot: Ballot, slot: Slot, out: &mut Out<'_, S>) {
        let stale = self.setup.has(&mutants::STALE_ACCEPTED);
        let Role::Leader(leader) = &mut self.role else { return };
        let of = leader.phase.ballot;
        let Some(proposal) = leader.open.get_mut(&slot).filter(|_| of == ballot || stale) else { return };
        proposal.accepted.insert(from);
        self.setup.assert(slot < leader.next, "only what was proposed is accepted");
        let Some(proposal) = leader.open.remove(&slot) else { return };
        if !self.enough(self.learner.config(slot), |node| proposal.accepted.contains(&node)) {
            if let Role::Leader(leader) = &mut self.role {
                leader.open.insert(slot, proposal);
            }
            return;
        }
        out.note("chosen", [("slot", slot.into()), ("round", of.round.into())]);
        self.step.chosen.push((slot, of, proposal.value.clone()));
        self.learner.log.insert(slot, proposal.value);
        self.apply(out);
        self.propose(out);
    }

    /// Sends signs of life, and repeats proposals that may have been lost.
    pub(super) fn heartbeat(&mut self, out: &mut Out<'_, S>) {
        let me = self.me();
        let mut peers: BTreeSet<NodeId> = self.learner.open().flat_map(Quorum::members).collect();
        let Role::Leader(leader) = &mut self.role else { return };
        out.set_timer(Timer::new("heartbeat"), HEARTBEAT);
        peers.extend(leader.change.iter().flat_map(|change| change.to.members()));
        peers.remove(&me);
        leader.round += 1;
        leader.sent.push_back((leader.round, out.elapsed()));
        if leader.sent.len() > 16 {
            leader.sent.pop_front();
        }
        leader.peers.retain(|node, _| peers.contains(node));
        let (ballot, round, chosen) = (leader.phase.ballot, leader.round, self.learner.prefix);
        for peer in peers {
            leader.peers.entry(peer).or_insert_with(|| Peer { active: true, ..Peer::default() });
            out.send(peer, Message::Heartbeat { ballot, chosen, round });
        }
        let old = |proposal: &Proposal<S>| out.elapsed() >= proposal.sent + HEARTBEAT;
        let lost: Vec<Slot> = leader.open.iter().filter(|(_, open)| old(open)).map(|(slot, _)| *slot).collect();
        for slot in lost {
            let config = self.learner.config(slot).clone();
            self.send_accept(slot, &config, out);
        }
        self.extend_phase_one(out);
        self.propose(out);
    }

    pub(super) fn heard_beat(&mut self, from: NodeId, ballot: Ballot, chosen: Slot, round: u64, out: &mut Out<'_, S>) {
        let promised = self.acceptor.promised;
        if ballot < promised {
            self.inform(from, chosen + 1, out);
            return out.send(from, Message::Refused { ballot, promised });
        }
        // A leader that lags behind does not replace the one that is ahead.
        let behind = self.inform(from, chosen + 1, out);
        let follows = !(behind && matches!(self.role, Role::Leader(_))) && self.follow(from, ballot, out);
        self.learn_up_to(ballot, chosen, out);
        if chosen > self.learner.prefix {
            self.fetch(from, out);
        }
        if follows {
            out.send(from, Message::Heartbeaten { ballot, round, learned: self.learner.prefix });
        }
    }

    pub(super) fn heartbeaten(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        round: u64,
        learned: Slot,
        out: &mut Out<'_, S>,
    ) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(peer) = leader.peers.get_mut(&from).filter(|_| leader.phase.ballot == ballot) else { return };
        peer.active = true;
        // A server that has restarted may know less than before.
        if round >= peer.round {
            (peer.round, peer.learned) = (round, learned);
        }
        self.change_goes_on(out);
        self.leave(out);
    }
}
