//! Linearizable reads that write nothing to the log (T§6.4).
//!
//! A server may answer a read from its store if the leader was still the leader after the read arrived, and if all
//! entries committed by then are applied. A round of heartbeats that a quorum answers proves the first (*read index*),
//! or one that was answered so recently that no other leader can have been elected since (*lease*). A follower asks the
//! leader for the index.

use super::{Index, Message, Out, Reads, Result, Role, Server, Waiting, mutants};
use crate::algorithms::common::{StateMachine, answer};
use crate::node::{MILLISECOND, NodeId};

/// Who waits for a read.
#[derive(Clone, Debug)]
pub enum Reader<S: StateMachine> {
    /// A client, with its query.
    Client(Waiting, S::Query),
    /// A follower that asks on behalf of a client.
    Follower(NodeId, u64),
    /// The process that contains this one: see [`Server::await_read`].
    Inside(u64),
}

impl<S: StateMachine> Server<S> {
    /// A read arrives.
    pub(super) fn read(&mut self, reader: Reader<S>, out: &mut Out<'_, S>) {
        let expired_at = self.expire(out);
        let Role::Leader(leader) = &mut self.role else { return self.read_at_follower(reader, out) };
        if self.setup.has(&mutants::LOCAL_READ) || self.setup.has(&mutants::FOLLOWER_READ) {
            return self.answer_read(reader, out);
        }
        // A leader does not know what is committed before the first entry of its term is, so that is the lowest index.
        let index = if self.setup.has(&mutants::READ_INDEX_BEFORE_COMMIT) {
            self.commit
        } else {
            self.commit.max(leader.first).max(expired_at)
        };
        if self.options.reads == Reads::Lease
            && let Some(from) = leader.lease_from
            && (!leader.lease_off || self.setup.has(&mutants::LEASE_DURING_TRANSFER))
            && out.elapsed() < from + self.options.lease
        {
            self.ready.push((index, reader));
            return self.answer_reads(out);
        }
        // A round that began before the read arrived proves nothing about the time after it.
        let round = leader.round + u64::from(!self.setup.has(&mutants::READ_INDEX_STALE_ACK));
        leader.reads.push((round, index, reader));
        if leader.confirmed == leader.round && round > leader.round {
            self.begin_round(out);
        } else {
            self.confirm(out);
        }
    }

    fn read_at_follower(&mut self, reader: Reader<S>, out: &mut Out<'_, S>) {
        // A follower that sends this here is wrong about the leader; its client will try again.
        if matches!(reader, Reader::Follower(..)) {
            return;
        }
        if self.setup.has(&mutants::FOLLOWER_READ) {
            return self.answer_read(reader, out);
        }
        let Some(leader) = self.leader else {
            if let Reader::Client(waiting, _) = reader {
                answer(waiting, Result::Redirect(None), out);
            }
            return;
        };
        // The number must also be new after a restart. Otherwise the response to an old read would answer this one.
        let id = out.random().next();
        self.asked.retain(|_, asked| match (&*asked, &reader) {
            (Reader::Client(asked, _), Reader::Client(waiting, _)) => asked.client != waiting.client,
            (Reader::Inside(asked), Reader::Inside(id)) => asked != id,
            _ => true,
        });
        self.asked.insert(id, reader);
        self.tell(leader, Message::ReadIndex { term: self.term, id }, out);
    }

    /// The leader's response. It is valid even if another leader has been elected since.
    pub(super) fn read_indexed(&mut self, id: u64, index: Index, out: &mut Out<'_, S>) {
        if let Some(reader) = self.asked.remove(&id) {
            self.ready.push((index, reader));
            self.answer_reads(out);
        }
    }

    /// Finds the rounds that a quorum has answered, and continues with the reads that waited for them.
    pub(super) fn confirm(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &self.role else { return };
        let answered = |node: NodeId| match leader.progress.get(&node) {
            _ if node == self.setup.me => leader.round,
            Some(of) => of.round,
            None => 0,
        };
        let confirmed = self.agreed(answered).min(leader.round);
        let Role::Leader(leader) = &mut self.role else { return };
        assert!(confirmed <= leader.round, "only rounds that have begun are answered");
        leader.confirmed = leader.confirmed.max(confirmed);
        while let Some((_, sent)) = leader.rounds.pop_front_if(|(round, _)| *round <= confirmed) {
            leader.lease_from = Some(sent);
        }
        let confirmed = leader.confirmed;
        for (_, index, reader) in leader.reads.extract_if(.., |(round, _, _)| *round <= confirmed) {
            self.ready.push((index, reader));
        }
        let more = leader.confirmed == leader.round && !leader.reads.is_empty();
        self.answer_reads(out);
        if more {
            self.begin_round(out);
        }
    }

    /// Answers the reads whose index has been applied.
    pub(super) fn answer_reads(&mut self, out: &mut Out<'_, S>) {
        let applied = self.applied;
        if self.ready.iter().any(|(index, _)| *index <= applied) {
            let ready: Vec<_> = self.ready.extract_if(.., |(index, _)| *index <= applied).collect();
            ready.into_iter().for_each(|(_, reader)| self.answer_read(reader, out));
        }
    }

    fn answer_read(&mut self, reader: Reader<S>, out: &mut Out<'_, S>) {
        match reader {
            Reader::Inside(id) => self.step.readable.push(id),
            Reader::Client(waiting, query) => {
                self.step.answered.push((waiting.client.0, waiting.sequence, self.applied));
                if self.setup.has(&mutants::EXPIRY_NOT_LOGGED)
                    && let Some(expiry) = self.store.data.expiry(0..out.now() / MILLISECOND)
                {
                    let mut view = self.store.data.clone();
                    view.apply(&expiry);
                    return answer(waiting, Result::Done(view.query(&query)), out);
                }
                answer(waiting, Result::Done(self.store.read(&query)), out);
            }
            Reader::Follower(node, id) => {
                out.send(node, Message::ReadIndexed { term: self.term, id, index: self.applied });
            }
        }
    }
}
