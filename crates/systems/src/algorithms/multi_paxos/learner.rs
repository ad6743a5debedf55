//! The learner: applies chosen values in the order of the slots, and brings other servers up to date.

use super::{HEARTBEAT, Message, Out, Role, Server, Slot, SlotValue, mutants};
use crate::algorithms::common::{Applied, Ballot, Result, StateMachine, Store, answer, perform};
use crate::node::{NodeId, Quorum};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// The highest number of values in a message.
const BATCH: usize = 64;
/// A server keeps this many slots before its snapshot, for servers that lag a little.
const TRAIL: Slot = 16;
/// It keeps up to this many while it sends a snapshot.
const LONGEST_TRAIL: Slot = 10_000;

/// The state of a learner.
#[derive(Debug)]
pub struct Learner<S: StateMachine> {
    /// The chosen values after the base; some may be missing.
    pub log: BTreeMap<Slot, SlotValue<S>>,
    pub base: Slot,
    /// Everything up to here is known and applied.
    pub prefix: Slot,
    pub store: Store<S>,
    /// The configurations by the first slot in which they are in force, oldest first: the present one and later ones.
    pub configs: VecDeque<(Slot, Quorum)>,
    pub snapshot: Snapshot<S>,
}

impl<S: StateMachine> Learner<S> {
    /// A learner that starts from a snapshot.
    pub(super) fn new(snapshot: Snapshot<S>) -> Self {
        Self {
            log: BTreeMap::new(),
            base: snapshot.slot,
            prefix: snapshot.slot,
            store: snapshot.store.clone(),
            configs: snapshot.configs.clone().into(),
            snapshot,
        }
    }

    /// The configuration of a slot, as far as it is known.
    pub(super) fn config(&self, slot: Slot) -> &Quorum {
        let (_, config) = self.configs.iter().rev().find(|(from, _)| *from <= slot).unwrap_or(&self.configs[0]);
        config
    }

    /// The configurations of the first slot that is not known to be chosen, and of later slots.
    pub(super) fn open(&self) -> impl Iterator<Item = &Quorum> {
        let next = self.prefix + 1;
        let until = |at: usize| self.configs.get(at + 1).map_or(Slot::MAX, |(from, _)| *from);
        self.configs.iter().enumerate().filter(move |(at, _)| until(*at) > next).map(|(_, (_, config))| config)
    }

    /// The last known configuration, with the first slot in which it is in force.
    pub(super) fn latest(&self) -> &(Slot, Quorum) {
        self.configs.back().expect("there is always one")
    }

    /// Removes the slots long before the snapshot, except those after a slot that is still needed.
    pub(super) fn trim(&mut self, needed: Slot) {
        let slot = self.snapshot.slot;
        assert!(slot <= self.prefix, "a snapshot holds only what was applied");
        let keep = slot.saturating_sub(TRAIL).min(needed).max(slot.saturating_sub(LONGEST_TRAIL));
        self.base = self.base.max(keep);
        let base = self.base;
        self.log.retain(|slot, _| *slot > base);
        let next = self.prefix + 1;
        while self.configs.get(1).is_some_and(|(from, _)| *from <= next) {
            self.configs.pop_front();
        }
    }
}

impl<S: StateMachine> Server<S> {
    /// The leader of a ballot says that everything up to a slot is chosen. A value that was accepted in the same ballot
    /// is the one that the leader proposed, and therefore the chosen one. A value that was accepted in an earlier
    /// ballot may not be.
    pub(super) fn learn_up_to(&mut self, ballot: Ballot, chosen: Slot, out: &mut Out<'_, S>) {
        let any = self.setup.has(&mutants::LEARN_ANY_BALLOT);
        for slot in self.learner.prefix + 1..=chosen {
            let known = self.acceptor.accepted.get(&slot).filter(|(of, _)| any || *of == ballot);
            match known {
                Some((_, value)) => drop(self.learner.log.entry(slot).or_insert_with(|| value.clone())),
                None if !self.learner.log.contains_key(&slot) => break,
                None => {}
            }
        }
        self.apply(out);
    }

    /// Applies all values that are known without a gap, and answers the clients that wait for them.
    pub(super) fn apply(&mut self, out: &mut Out<'_, S>) {
        let before = self.learner.prefix;
        loop {
            let slot = self.learner.prefix + 1;
            let gap = self.setup.has(&mutants::APPLY_OVER_HOLES) && !self.learner.log.contains_key(&slot);
            let found = if gap { self.learner.log.range(slot..).next() } else { self.learner.log.get_key_value(&slot) };
            let Some((&slot, value)) = found else { break };
            self.setup.assert(slot == self.learner.prefix + 1, "slots are applied without a gap");
            let value = value.clone();
            self.options.compaction.grown(&value);
            match &value {
                SlotValue::Noop => {}
                SlotValue::Members(config) => self.members_chosen(slot, config.clone(), out),
                SlotValue::Commands(commands) => {
                    let once = !self.setup.has(&mutants::NO_DEDUP);
                    for command in commands {
                        let done = perform(&mut self.learner.store, slot, command, once, &mut self.step.executed);
                        self.answer_command(command.client, command.sequence, done, out);
                    }
                }
            }
            self.learner.prefix = slot;
            self.step.applied.push((slot, value));
            self.answer_reads(slot, out);
            self.dismiss(slot, out);
            self.snapshot_if_due(out);
        }
        if self.learner.prefix > before {
            out.note("learn", [("slot", self.learner.prefix.into())]);
            self.change_goes_on(out);
            if matches!(self.role, Role::Candidate(_)) && !self.counts() {
                self.become_follower(None, out);
            }
        }
    }

    fn answer_command(&mut self, client: u16, sequence: u64, done: Applied<S::Answer>, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let client = NodeId(client);
        if let Applied::Now(datum) | Applied::Before(datum) = done
            && leader.waiting.get(&client).is_some_and(|waiting| waiting.sequence == sequence)
            && let Some(waiting) = leader.waiting.remove(&client)
        {
            answer(waiting, Result::Done(datum), out);
        }
    }

    /// Asks for missing values, but not twice in a short time.
    pub(super) fn fetch(&mut self, from: NodeId, out: &mut Out<'_, S>) {
        let first = self.learner.prefix + 1;
        let (asked, when) = self.fetched;
        if asked != first || out.elapsed() >= when + HEARTBEAT / 2 {
            self.fetched = (first, out.elapsed());
            out.send(from, Message::Fetch { first });
        }
    }

    /// Tells a server that works on a slot which is already decided. Returns whether this is the case.
    pub(super) fn inform(&mut self, who: NodeId, at: Slot, out: &mut Out<'_, S>) -> bool {
        let chosen = self.learner.prefix;
        let behind = at <= chosen && who != self.me();
        if behind {
            out.send(who, Message::Known { chosen });
        }
        behind
    }

    /// A server lacks the chosen values from a slot on.
    pub(super) fn serve(&mut self, from: NodeId, first: Slot, out: &mut Out<'_, S>) {
        let chosen = self.learner.prefix;
        if first <= self.learner.base {
            self.send_snapshot(from, first, out);
        } else if first <= chosen {
            let values = self.learner.log.range(first..=chosen).take(BATCH).map(|(_, value)| value.clone());
            out.send(from, Message::Learned { first, values: values.collect(), chosen });
        }
    }

    /// Another server knows the chosen values up to a slot. A leader that has proposed new values there, and not only
    /// repeated values of phase 1, has been replaced.
    pub(super) fn supersede(&mut self, slot: Slot, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let rest = leader.open.split_off(&(slot + 1));
        let open = std::mem::replace(&mut leader.open, rest);
        if open.values().any(|proposal| proposal.fresh) {
            self.step_down(None, out);
        }
    }

    /// The response to a request for missing values.
    pub(super) fn learned(
        &mut self,
        from: NodeId,
        first: Slot,
        values: Vec<SlotValue<S>>,
        chosen: Slot,
        out: &mut Out<'_, S>,
    ) {
        let prefix = self.learner.prefix;
        for (slot, value) in (first..).zip(values).filter(|(slot, _)| *slot > prefix) {
            self.supersede(slot, out);
            self.learner.log.insert(slot, value);
        }
        self.apply(out);
        if chosen > self.learner.prefix {
            self.fetch(from, out);
        }
        self.propose(out);
    }
}

/// The state after a slot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Snapshot<S: StateMachine> {
    pub slot: Slot,
    /// The configuration of the next slot and the later ones that are chosen, each with its first slot.
    pub configs: Vec<(Slot, Quorum)>,
    pub store: Store<S>,
}

impl<S: StateMachine> Snapshot<S> {
    /// The state before the first slot.
    pub(super) fn first(config: Quorum) -> Self {
        Self { slot: 0, configs: vec![(1, config)], store: Store::default() }
    }
}
