//! Reads. By default a read waits for a `sync`: an empty transaction that is broadcast after the read has arrived. When
//! it is delivered, so is every write that was acknowledged before the read, and the leader was still the leader. Such
//! reads are linearizable.
//!
//! ZooKeeper does less. Its leader answers a `sync` without a broadcast, so that the response may come from a former
//! leader (ZOOKEEPER-1675), and any server answers reads from its own store. The option `reads=local` behaves like
//! this. It is sequentially consistent: a client says which state it has seen, and a server that lags behind that state
//! does not answer, as ZooKeeper's servers refuse such a session.

use super::connections::Stage;
use super::{Index, Message, Out, Payload, Phase, Server, Waiting, mutants};
use crate::algorithms::common::{Reader, Reply, Result, StateMachine, answer};
use crate::node::NodeId;

impl<S: StateMachine> Server<S> {
    /// A client's read.
    pub(super) fn read(&mut self, waiting: Waiting, query: S::Query, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        if self.setup.has(&mutants::LOCAL_READ) {
            return self.answer(waiting, self.store.read(&query), out);
        }
        leading.reads.next.push((waiting, query));
        // There is one sync at a time. Reads that arrive meanwhile share the next one.
        if leading.reads.after.is_empty() {
            self.propose(Payload::Sync, out);
        }
    }

    /// Answers the reads whose transaction is delivered.
    pub(super) fn answer_reads(&mut self, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        let due = leading.reads.after.extract_if(.., |(counter, _)| *counter <= self.applied);
        let due: Vec<(Index, Reader<S>)> = due.collect();
        let more = leading.reads.after.is_empty() && !leading.reads.next.is_empty();
        for (_, (waiting, query)) in due {
            self.answer(waiting, self.store.read(&query), out);
        }
        if more {
            self.propose(Payload::Sync, out);
        }
    }

    /// A read of this server's own store, for a client that has seen the state after a counter.
    pub(super) fn read_locally(
        &mut self,
        client: NodeId,
        sequence: u64,
        query: &S::Query,
        seen: Index,
        out: &mut Out<'_, S>,
    ) {
        let serves = match &self.phase {
            Phase::Looking(_) => false,
            Phase::Following(following) => following.serving,
            Phase::Leading(leading) => leading.stage == Stage::Broadcast,
        };
        if serves && (self.applied >= seen || self.setup.has(&mutants::READ_GOES_BACK)) {
            let (seen, shown) = (seen.into(), self.applied.into());
            out.note("local-read", [("client", client.into()), ("seen", seen), ("shown", shown)]);
            let reply = Reply { sequence, result: Result::Done(self.store.read(query)) };
            out.send(client, Message::Reply { reply, position: self.applied });
        } else {
            answer(Waiting::new(client, sequence, out), Result::Busy, out);
        }
    }
}
