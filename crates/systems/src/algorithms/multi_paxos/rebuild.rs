//! A server that has lost its disk adopts the latest snapshot of the others and, for each slot after it, the value with
//! the highest ballot. It keeps a lease that it has forgotten as it does after any start: by promising nothing for a while.

use super::{Ballot, Message, Out, Record, Server, Slot, SlotValue, Snapshot};
use crate::algorithms::common::StateMachine;
use crate::algorithms::common::rebuild::{Rebuild, RebuildMessage, Rebuildable};
use crate::node::NodeInput;
use std::collections::BTreeMap;

impl<S: StateMachine> Rebuildable for Server<S> {
    const GAP: u64 = 1 << 32;

    fn rebuild(&mut self) -> &mut Rebuild<Self::Record> {
        &mut self.rebuild
    }

    fn wrap(message: RebuildMessage) -> Self::Message {
        Message::Rebuild(message)
    }

    fn unwrap(message: &Self::Message) -> Option<&RebuildMessage> {
        if let Message::Rebuild(message) = message { Some(message) } else { None }
    }

    fn run(&mut self, input: NodeInput<Self::Message, Self::Record>, out: &mut Out<'_, S>) {
        self.input(input, out);
    }

    fn highest(&self) -> u64 {
        self.round.max(self.acceptor.promised.round)
    }

    fn fence(&mut self, floor: u64, out: &mut Out<'_, S>) {
        let ballot = Ballot { round: floor, proposer: 0 };
        if ballot > self.acceptor.promised {
            self.acceptor.promised = ballot;
            self.round = self.round.max(floor);
            out.persist(vec![Record::Promised(ballot)]);
            self.become_follower(None, out);
        }
    }

    fn copy(&self) -> Vec<Record<S>> {
        self.records()
    }

    fn merge(floor: u64, copies: Vec<Vec<Record<S>>>) -> Vec<Record<S>> {
        let mut snapshot: Option<Box<Snapshot<S>>> = None;
        let mut latest: BTreeMap<Slot, (Ballot, SlotValue<S>)> = BTreeMap::new();
        for record in copies.into_iter().flatten() {
            match record {
                Record::Snapshot(other) if snapshot.as_ref().is_none_or(|known| known.slot < other.slot) => {
                    snapshot = Some(other);
                }
                Record::Accepted { slot, ballot, value } if latest.get(&slot).is_none_or(|(of, _)| *of < ballot) => {
                    latest.insert(slot, (ballot, value));
                }
                _ => {}
            }
        }
        let open = latest.split_off(&snapshot.as_ref().map_or(0, |snapshot| snapshot.slot + 1));
        let accepted = open.into_iter().map(|(slot, (ballot, value))| Record::Accepted { slot, ballot, value });
        let promise = Record::Promised(Ballot { round: floor, proposer: 0 });
        snapshot.map(Record::Snapshot).into_iter().chain([promise]).chain(accepted).collect()
    }
}
