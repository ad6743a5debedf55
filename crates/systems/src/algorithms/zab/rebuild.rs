//! A server that has lost its disk adopts the best history of the others, by the order of discovery. Every history that
//! is at least as good as one with a committed transaction has that transaction too.

use super::{Epoch, Message, Out, Record, Server, Zxid};
use crate::algorithms::common::StateMachine;
use crate::algorithms::common::rebuild::{Rebuild, RebuildMessage, Rebuildable};
use crate::node::NodeInput;

/// The current epoch of a copy, and the end of its history.
fn rank<S: StateMachine>(copy: &[Record<S>]) -> Option<(Epoch, Zxid)> {
    let Some(Record::History { after, txns, epoch }) = copy.last() else { return None };
    Some((*epoch, txns.last().map_or(*after, |txn| Zxid { epoch: txn.term, counter: txn.index })))
}

impl<S: StateMachine> Rebuildable for Server<S> {
    /// An answer to the lost server belongs to one of its channels, which a later incarnation does not know.
    const GAP: u64 = 1;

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
        self.accepted
    }

    fn fence(&mut self, floor: u64, out: &mut Out<'_, S>) {
        if floor > self.accepted {
            self.accepted = floor;
            out.persist(vec![Record::Accepted(floor)]);
            self.look("a server has lost its disk", out);
        }
    }

    fn copy(&self) -> Vec<Record<S>> {
        self.records()
    }

    /// Each copy has accepted the floor, or a later epoch.
    fn merge(_: u64, copies: Vec<Vec<Record<S>>>) -> Vec<Record<S>> {
        copies.into_iter().max_by_key(|copy| rank(copy)).unwrap_or_default()
    }
}
