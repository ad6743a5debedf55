//! A server that has lost its disk returns under its id. It has forgotten votes and entries that others rely on.
//!
//! Like the recovery of Viewstamped Replication (Liskov and Cowling 2012, §4.3), it first asks the others, with a nonce.
//!
//! 1. It ignores everything until *all* other servers have said their terms. A candidate that got its lost vote, and a
//!    leader that got its lost acknowledgment, are among them.
//! 2. It begins the term after the highest one. So it never votes twice in a term, and the leader, which takes it to have
//!    entries that it has lost, steps down.
//! 3. It follows the next leader, but neither votes nor stands for election until it has an entry of the current term. That
//!    leader was elected without it, so its log has all entries that are committed with the lost acknowledgments (§5.4.3).
//!
//! No leader has the term 0, so a `Heartbeat` of that term is the question, and its `round` the nonce. During the third step,
//! the vote on disk is for [`NOBODY`], so that a restart continues there.

use super::{Message, Out, Server, Term};
use crate::algorithms::common::StateMachine;
use crate::node::NodeId;
use std::collections::BTreeMap;

const NOBODY: NodeId = NodeId(u16::MAX);

/// How far a server has come that has lost its disk.
#[derive(Debug)]
pub enum Rebuild {
    Asking { nonce: u64, terms: BTreeMap<NodeId, Term> },
    CatchingUp,
}

impl<S: StateMachine> Server<S> {
    /// The vote as it is written to disk.
    pub(super) fn stored_vote(&self) -> Option<NodeId> {
        if self.rebuild.is_some() { Some(NOBODY) } else { self.voted_for }
    }

    /// Called when the disk has been read.
    pub(super) fn resume_rebuild(&mut self, out: &mut Out<'_, S>) {
        if self.voted_for.take_if(|to| *to == NOBODY).is_some() {
            self.rebuild = Some(Rebuild::CatchingUp);
        } else if self.term == 0 && self.setup.has_lost_disk() {
            self.rebuild = Some(Rebuild::Asking { nonce: out.random().next(), terms: BTreeMap::new() });
            self.ask_for_terms(out);
        }
    }

    pub(super) fn ask_for_terms(&self, out: &mut Out<'_, S>) {
        let Some(Rebuild::Asking { nonce, terms }) = &self.rebuild else { return };
        for peer in self.setup.cluster.servers().filter(|peer| *peer != self.me() && !terms.contains_key(peer)) {
            out.send(peer, Message::Heartbeat { term: 0, commit: 0, round: *nonce });
        }
    }

    /// Handles the question for the term, and all messages of servers during the first step. Returns whether it did.
    pub(super) fn intercept(&mut self, from: NodeId, message: &Message<S>, out: &mut Out<'_, S>) -> bool {
        if let Message::Heartbeat { term: 0, round, .. } = *message {
            self.tell(from, Message::Heartbeaten { term: self.term, round }, out);
            return true;
        }
        let Some(Rebuild::Asking { nonce, terms }) = &mut self.rebuild else { return false };
        if let Message::Heartbeaten { term, round } = *message
            && round == *nonce
        {
            terms.insert(from, term);
        }
        if terms.len() + 1 >= usize::from(self.setup.cluster.servers) {
            let highest = terms.values().max().copied().unwrap_or(0);
            self.rebuild = Some(Rebuild::CatchingUp);
            self.become_follower(highest + 1, None, out);
        }
        message.term().is_some()
    }

    /// Called after each message. A vote waits for the disk, and so for the entries that allow it.
    pub(super) fn finish_rebuild(&mut self, out: &mut Out<'_, S>) {
        if matches!(self.rebuild, Some(Rebuild::CatchingUp)) && self.log.last().1 == self.term {
            self.rebuild = None;
            self.save_vote(out);
            out.note(super::REBUILT, [("term", self.term.into())]);
        }
    }
}
