//! The links of the chain: updates go down, acknowledgements come back, and what was lost is sent again.

use super::super::common::{Applied, Command, Reply, Result};
use super::{Message, Out, Record, Server, mutants};
use crate::node::{Barrier, NodeId};

/// How many updates are sent again at a time.
const WINDOW: usize = 64;

impl Server {
    /// Adds an update, and passes it on when it is durable. At the end of the chain, it is then committed.
    pub(super) fn append(&mut self, command: Command, out: &mut Out<'_>) {
        self.history.push(command.clone());
        let number = self.history.last();
        out.note("update", [("number", number.into()), ("epoch", self.config.epoch.into())]);
        let barrier = self.write(Record::Update(command.clone()), out);
        self.writing.push_back((barrier, number));
        if let Some(next) = self.config.successor(self.setup.me) {
            let update = Message::Update { epoch: self.config.epoch, number, command };
            out.send_after(self.setup.after(barrier, &mutants::FORWARD_BEFORE_FSYNC), next, update);
        }
    }

    /// Updates are durable.
    pub(super) fn saved(&mut self, barrier: Barrier, out: &mut Out<'_>) {
        self.saving_copy.take_if(|copy| *copy <= barrier);
        while self.writing.pop_front_if(|(of, _)| *of <= barrier).is_some() {}
        if self.is_complete() && self.config.successor(self.setup.me).is_none() {
            self.commit(self.durable(), out);
        }
    }

    /// The number of the last durable update.
    fn durable(&self) -> u64 {
        self.writing.front().map_or(self.history.last(), |(_, first)| first - 1)
    }

    /// An update from the predecessor. Its number shows whether it is the next one.
    pub(super) fn update(&mut self, from: NodeId, epoch: u64, number: u64, command: Command, out: &mut Out<'_>) {
        let present = epoch == self.config.epoch && self.config.predecessor(self.setup.me) == Some(from);
        if !present || !self.is_complete() {
            return;
        }
        if number == self.history.last() + 1 || self.setup.has(&mutants::NO_SEQUENCE_CHECK) {
            self.append(command, out);
        }
    }

    /// The successor and all servers after it have the updates up to a number.
    pub(super) fn acknowledged(&mut self, from: NodeId, epoch: u64, number: u64, out: &mut Out<'_>) {
        if epoch == self.config.epoch && self.config.successor(self.setup.me) == Some(from) {
            self.commit(number, out);
        }
    }

    /// All servers from here on have the updates up to a number. The tail responds to the clients.
    fn commit(&mut self, number: u64, out: &mut Out<'_>) {
        let done = self.history.commit(number, !self.setup.has(&mutants::NO_DEDUP));
        if done.is_empty() {
            return;
        }
        let number = self.history.committed();
        out.note("commit", [("number", number.into()), ("epoch", self.config.epoch.into())]);
        if self.config.tail() == Some(self.setup.me) {
            for (_, command, applied) in &done {
                if let Applied::Now(result) | Applied::Before(result) = applied {
                    let reply = Reply { sequence: command.sequence, result: Result::Done(result.clone()) };
                    out.send_after(out.last_barrier(), NodeId(command.client), Message::Reply(reply));
                }
            }
        }
        if let Some(before) = self.config.predecessor(self.setup.me) {
            let epoch = self.config.epoch;
            out.send_after(out.last_barrier(), before, Message::Acknowledge { epoch, number });
        }
        let epoch = self.config.epoch;
        self.committed.extend(done.into_iter().map(|update| (epoch, update)));
    }

    /// After a start or a new configuration: at the end of the chain, everything is committed; elsewhere, the successor gets
    /// what it may lack.
    pub(super) fn settle(&mut self, out: &mut Out<'_>) {
        self.successor_had = None;
        self.doubtful = self.history.last();
        if !self.is_complete() {
            return;
        }
        match self.config.successor(self.setup.me) {
            None => self.commit(self.durable(), out),
            Some(next) => self.send_again(next, self.history.committed(), out),
        }
    }

    fn send_again(&self, to: NodeId, after: u64, out: &mut Out<'_>) {
        for (number, command) in self.history.after(after).take(WINDOW) {
            let update = Message::Update { epoch: self.config.epoch, number, command: command.clone() };
            out.send_after(out.last_barrier(), to, update);
        }
    }

    /// The heartbeat of the successor shows what it lacks: the data, or updates that were lost on the way.
    pub(super) fn repair(
        &mut self,
        from: NodeId,
        epoch: u64,
        (last, committed, complete): (u64, u64, Option<u64>),
        out: &mut Out<'_>,
    ) {
        let next = self.config.successor(self.setup.me) == Some(from);
        if epoch != self.config.epoch || !next || !self.is_complete() {
            return;
        }
        if self.config.joining.is_some_and(|(server, since)| server == from && complete != Some(since)) {
            return self.await_request_for_pieces(from, out);
        }
        self.commit(committed, out);
        if last < self.history.last() && self.successor_had == Some(last) {
            self.send_again(from, last, out);
        }
        self.successor_had = Some(last);
    }
}
