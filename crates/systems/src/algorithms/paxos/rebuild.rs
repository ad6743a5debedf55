//! A server that has lost its disk adopts, for each key, the value with the highest ballot that another one has accepted.

use super::{Ballot, Choice, Key, Message, Out, Record, Server};
use crate::algorithms::common::rebuild::{Rebuild, RebuildMessage, Rebuildable};
use crate::node::NodeInput;
use std::collections::BTreeMap;

impl Rebuildable for Server {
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

    fn run(&mut self, input: NodeInput<Self::Message, Self::Record>, out: &mut Out<'_>) {
        self.input(input, out);
    }

    fn highest(&self) -> u64 {
        self.proposer.round().max(self.acceptor.highest_round())
    }

    fn fence(&mut self, floor: u64, out: &mut Out<'_>) {
        let record = Record::Floor(floor);
        self.acceptor.recover(&record);
        self.proposer.recover(&record);
        out.persist(vec![record]);
    }

    fn copy(&self) -> Vec<Record> {
        self.acceptor.records().filter(|record| matches!(record, Record::Accepted { .. })).collect()
    }

    fn merge(floor: u64, copies: Vec<Vec<Record>>) -> Vec<Record> {
        let mut latest: BTreeMap<Key, (Ballot, Choice)> = BTreeMap::new();
        for record in copies.into_iter().flatten() {
            if let Record::Accepted { key, ballot, value } = record {
                let known = latest.entry(key).or_insert((ballot, value.clone()));
                *known = (ballot, value).max(known.clone());
            }
        }
        let accepted = latest.into_iter().map(|(key, (ballot, value))| Record::Accepted { key, ballot, value });
        accepted.chain([Record::Floor(floor)]).collect()
    }
}
