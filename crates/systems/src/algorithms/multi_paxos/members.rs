//! Changes of the membership while the cluster works (R§4). A configuration is chosen in a slot i and is in force from
//! slot i + α on. A server that knows all slots up to i knows the configurations of the next α slots, and may propose
//! only in these: so all servers agree on the configuration of each slot.

use super::phase_two::Wanted;
use super::{Message, Out, Result, Role, Server, Slot, Waiting, mutants};
use crate::algorithms::common::{StateMachine, answer};
use crate::node::{NodeId, Quorum};

/// Servers that lack at most this many slots may become acceptors.
const CLOSE: Slot = 16;

/// A membership change that a client requested.
pub struct Change {
    pub waiting: Waiting,
    pub to: Quorum,
    stage: Stage,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// The new servers are catching up.
    CatchingUp,
    Proposed,
    /// It is chosen, and in force from this slot on.
    Chosen(Slot),
}

impl<S: StateMachine> Server<S> {
    pub(super) fn change_members(&mut self, waiting: Waiting, members: Vec<NodeId>, out: &mut Out<'_, S>) {
        let to = Quorum::new(members);
        let next = self.learner.prefix + 1;
        let (acts, latest) = self.learner.latest();
        let (settled, same) = (*acts <= next, *latest == to);
        let Role::Leader(leader) = &mut self.role else { return };
        if to.voters.is_empty() {
            return answer(waiting, Result::Refused, out);
        }
        if !settled || leader.change.is_some() {
            return answer(waiting, Result::Busy, out);
        }
        if same {
            return answer(waiting, Result::Done(S::Answer::default()), out);
        }
        leader.change = Some(Change { waiting, to, stage: Stage::CatchingUp });
        self.change_goes_on(out);
    }

    /// Proposes the change as soon as a quorum of the new configuration has nearly caught up; otherwise nothing could
    /// be chosen until it has. Answers the client when the configuration is in force.
    pub(super) fn change_goes_on(&mut self, out: &mut Out<'_, S>) {
        let (me, prefix) = (self.me(), self.learner.prefix);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(change) = &mut leader.change else { return };
        match change.stage {
            Stage::CatchingUp => {
                let close = |node: NodeId| {
                    node == me || leader.peers.get(&node).is_some_and(|peer| peer.learned + CLOSE >= prefix)
                };
                if change.to.reached(close) {
                    change.stage = Stage::Proposed;
                    let config = change.to.clone();
                    self.want(Wanted::Members(config), out);
                }
            }
            Stage::Chosen(acts) if acts <= prefix + 1 => {
                if let Some(change) = leader.change.take() {
                    answer(change.waiting, Result::Done(S::Answer::default()), out);
                }
            }
            Stage::Proposed | Stage::Chosen(_) => {}
        }
    }

    /// A configuration was chosen in a slot.
    pub(super) fn members_chosen(&mut self, slot: Slot, config: Quorum, out: &mut Out<'_, S>) {
        let after = if self.setup.has(&mutants::CONFIG_AT_ONCE) { 1 } else { self.options.alpha };
        let acts = slot + after;
        let last = self.learner.latest().0;
        self.setup.assert(acts > last, "configurations act in the order in which they were chosen");
        assert!(!config.voters.is_empty(), "every slot has acceptors");
        out.note("members", [("voters", (config.voters.len() as u64).into()), ("from", acts.into())]);
        if let Role::Leader(leader) = &mut self.role
            && let Some(change) = &mut leader.change
            && change.to == config
        {
            change.stage = Stage::Chosen(acts);
        }
        self.learner.configs.push_back((acts, config));
        self.extend_phase_one(out);
    }

    /// Whether this server is in the present or a later configuration, as far as is known.
    pub(super) fn counts(&self) -> bool {
        self.learner.open().any(|config| config.contains(self.setup.me))
    }

    /// A slot was applied. Tells the servers that are in no later configuration: they would otherwise miss the leader's
    /// heartbeats and try to become leader.
    pub(super) fn dismiss(&mut self, slot: Slot, out: &mut Out<'_, S>) {
        let (ends, begins) = (self.learner.config(slot), self.learner.config(slot + 1));
        if matches!(self.role, Role::Leader(_)) && !std::ptr::eq(ends, begins) {
            for node in ends.members().filter(|node| !begins.contains(*node) && *node != self.setup.me) {
                out.send(node, Message::Known { chosen: slot });
            }
        }
    }

    /// A leader that is not in the configuration any more resigns when a quorum of the configuration knows about it.
    pub(super) fn leave(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let (acts, config) = self.learner.latest();
        let knows = |node: NodeId| leader.peers.get(&node).is_some_and(|peer| peer.learned + 1 >= *acts);
        if config.contains(self.setup.me) || !config.reached(knows) {
            return;
        }
        let best = config.members().max_by_key(|node| leader.peers.get(node).map_or(0, |peer| peer.learned));
        if let Some(best) = best {
            self.resign(best, out);
        }
    }

    /// Transfers the leadership.
    pub(super) fn transfer(&mut self, waiting: Waiting, to: NodeId, out: &mut Out<'_, S>) {
        if to == self.me() {
            return answer(waiting, Result::Done(S::Answer::default()), out);
        }
        if !self.learner.config(self.learner.prefix + 1).contains(to) {
            return answer(waiting, Result::Refused, out);
        }
        answer(waiting, Result::Done(S::Answer::default()), out);
        self.resign(to, out);
    }

    /// Steps down and gives up the lease; then another server is asked to take over.
    fn resign(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let resigned = leader.phase.ballot;
        out.note("resign", [("to", to.into())]);
        self.step_down(None, out);
        self.tell(to, Message::TakeOver { resigned }, out);
    }
}
