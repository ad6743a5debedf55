//! A server that has lost its disk returns under its id. It has forgotten votes and entries that others rely on.
//!
//! Like the recovery of Viewstamped Replication (Liskov and Cowling 2012, §4.3), it first asks the others, with a nonce.
//!
//! 1. It ignores everything until a quorum of intact servers has said its terms: a quorum of the configuration in the most
//!    up-to-date of their logs. These servers could elect a leader, so one of them knows the term of each earlier leader.
//! 2. It begins the term after the highest one. So the leader, which takes it to have entries that it has lost, steps down.
//! 3. It acknowledges nothing until a later leader has committed an entry of its own term without it. A candidate with a
//!    lost vote lacks that entry and can't win a later term, so no removed or stopped server has to be asked.
//! 4. It follows the leader, but neither votes nor stands for election until it has an entry of the current term. That
//!    leader was elected without it, so its log has all entries that are committed with the lost acknowledgments (§5.4.3).
//!
//! Servers of earlier releases must decode each [`Message`], and no leader has the term 0. So a `Heartbeat` of that term is the question, with the
//! nonce as `round`, and an `Append` of that term is the answer, with the nonce as `commit`. From the second step on, the
//! vote on disk is for [`NOBODY`]; a restart continues with the last step if the log has entries, and else begins again.

use super::{Entry, Index, Message, Out, Payload, Server, Term};
use crate::algorithms::common::StateMachine;
use crate::algorithms::common::rebuild::REBUILT;
use crate::node::{NodeId, Quorum};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const NOBODY: NodeId = NodeId(u16::MAX);

/// How far a server has come that has lost its disk.
#[derive(Debug)]
pub enum Rebuild {
    Asking { nonce: u64, highest: Term, views: BTreeMap<NodeId, MemberView> },
    AwaitingCommit,
    CatchingUp,
}

/// The latest configuration in the log of an intact server, and the end of that log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MemberView {
    last: (Term, Index),
    config: Quorum,
}

impl MemberView {
    /// The configuration of the most up-to-date log.
    pub fn latest(views: &BTreeMap<NodeId, Self>) -> Option<&Quorum> {
        views.values().max_by_key(|view| view.last).map(|view| &view.config)
    }

    /// Whether these servers are a quorum of that configuration.
    pub fn are_quorum(views: &BTreeMap<NodeId, Self>) -> bool {
        Self::latest(views).is_some_and(|config| config.reached(|node| views.contains_key(&node)))
    }
}

impl<S: StateMachine> Server<S> {
    /// For a process that contains this server, and says itself when it is rebuilt.
    pub(crate) fn without_rebuilt_note(self) -> Self {
        Self { notes_rebuilt: false, ..self }
    }

    pub(crate) fn is_rebuilding(&self) -> bool {
        self.rebuild.is_some()
    }

    /// `None` while the server is being rebuilt.
    pub(crate) fn member_view(&self) -> Option<MemberView> {
        let (index, term) = self.log.last();
        self.rebuild.is_none().then(|| MemberView { last: (term, index), config: self.log.config().1.clone() })
    }

    /// The vote as it is written to disk.
    pub(super) fn stored_vote(&self) -> Option<NodeId> {
        if self.rebuild.is_some() { Some(NOBODY) } else { self.voted_for }
    }

    /// Called when the disk has been read.
    pub(super) fn resume_rebuild(&mut self, out: &mut Out<'_, S>) {
        let has_begun = self.voted_for.take_if(|to| *to == NOBODY).is_some();
        if has_begun && self.log.last().0 > 0 {
            self.rebuild = Some(Rebuild::CatchingUp);
        } else if has_begun || self.term == 0 && self.setup.has_lost_disk() {
            let nonce = out.random().next();
            self.rebuild = Some(Rebuild::Asking { nonce, highest: self.term, views: BTreeMap::new() });
            self.ask_for_terms(out);
        }
    }

    pub(super) fn ask_for_terms(&self, out: &mut Out<'_, S>) {
        let Some(Rebuild::Asking { nonce, .. }) = &self.rebuild else { return };
        // Servers that have answered may know a later configuration by now.
        for peer in self.setup.cluster.servers().filter(|peer| *peer != self.me()) {
            out.send(peer, Message::Heartbeat { term: 0, commit: 0, round: *nonce });
        }
    }

    /// Handles questions and answers, and drops what a server must ignore during its rebuild. Returns whether it did.
    pub(super) fn intercept(&mut self, from: NodeId, message: &Message<S>, out: &mut Out<'_, S>) -> bool {
        match (message, &self.rebuild) {
            (&Message::Heartbeat { term: 0, round, .. }, _) => {
                if let Some(MemberView { last: (term, index), config }) = self.member_view() {
                    let entries = vec![Entry { term: self.term, index, payload: Payload::Members(config) }];
                    let answer = Message::Append { term: 0, prev: (index, term), entries, commit: round };
                    out.send_after(out.last_barrier(), from, answer);
                }
            }
            (Message::Append { term: 0, prev: (index, of), entries, commit }, _) => {
                if let [Entry { term, payload: Payload::Members(config), .. }] = &entries[..] {
                    let view = MemberView { last: (*of, *index), config: config.clone() };
                    self.count_answer(from, *commit, *term, view, out);
                }
            }
            (_, Some(Rebuild::Asking { .. })) => return message.term().is_some(),
            (Message::Append { term, prev, entries, commit }, Some(Rebuild::AwaitingCommit)) if *term >= self.term => {
                let mut known = entries.iter().map(|entry| (entry.index, entry.term)).chain([*prev]);
                if known.any(|(index, of)| of == *term && index <= *commit) {
                    self.rebuild = Some(Rebuild::CatchingUp);
                    return false;
                }
            }
            // A leader begins with its own first entry. It sends a snapshot only if that is committed and discarded.
            (Message::Install { term, .. }, Some(Rebuild::AwaitingCommit)) if *term >= self.term => {
                self.rebuild = Some(Rebuild::CatchingUp);
                return false;
            }
            _ => return false,
        }
        true
    }

    fn count_answer(&mut self, from: NodeId, to: u64, term: Term, view: MemberView, out: &mut Out<'_, S>) {
        let Some(Rebuild::Asking { nonce, highest, views }) = &mut self.rebuild else { return };
        if to != *nonce {
            return;
        }
        *highest = term.max(*highest);
        views.insert(from, view);
        if MemberView::are_quorum(views) {
            let next = *highest + 1;
            self.rebuild = Some(Rebuild::AwaitingCommit);
            self.become_follower(next, None, out);
        }
    }

    /// Called after each message. A vote waits for the disk, and so for the entries that allow it.
    pub(super) fn finish_rebuild(&mut self, out: &mut Out<'_, S>) {
        if matches!(self.rebuild, Some(Rebuild::CatchingUp)) && self.log.last().1 == self.term {
            self.rebuild = None;
            self.save_vote(out);
            if self.notes_rebuilt {
                out.note(REBUILT, [("term", self.term.into())]);
            }
        }
    }
}
