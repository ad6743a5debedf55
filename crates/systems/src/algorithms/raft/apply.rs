//! Applies committed entries to the state machine, in order, and answers the clients.

use super::replication::Leader;
use super::{Index, Out, Payload, Result, Role, Server, mutants};
use crate::algorithms::common::{Applied, StateMachine, answer, perform};

impl<S: StateMachine> Server<S> {
    /// All entries up to an index are committed.
    pub(super) fn commit_to(&mut self, index: Index, out: &mut Out<'_, S>) {
        if index <= self.commit {
            return;
        }
        self.setup.assert(index <= self.log.last().0, "only what is in the log is committed");
        self.commit = index;
        out.note("commit", [("index", index.into()), ("term", self.term.into())]);
        if let Role::Leader(leader) = &mut self.role {
            leader.proposals.committed(index);
        }
        self.apply(out);
    }

    fn apply(&mut self, out: &mut Out<'_, S>) {
        let early = self.setup.has(&mutants::SNAPSHOT_OFF_BY_ONE);
        let before = self.applied;
        let is_batch = self.commit > before + 1;
        let outdated = (is_batch && self.setup.has(&mutants::BATCH_NOT_ISOLATED)).then(|| self.store.data.clone());
        while self.applied < self.commit {
            let index = self.applied + 1;
            if early {
                self.snapshot_if_due(index, out);
            }
            let Some(entry) = self.log.get(index) else {
                self.setup.assert(false, "what is committed and not applied is in the log");
                break;
            };
            self.options.compaction.grown(entry);
            let done = match &entry.payload {
                Payload::Command(command) => {
                    let once = !self.setup.has(&mutants::NO_DEDUP);
                    let mut done = perform(&mut self.store, index, command, once, &mut self.step.executed);
                    if let (Applied::Now(answer), Some(state)) = (&mut done, &outdated) {
                        *answer = state.clone().apply(&command.change);
                    }
                    if let Applied::Now(answer) = &done
                        && self.nested
                    {
                        self.step.applied.push((index, command.change.clone(), answer.clone()));
                    }
                    Some(done)
                }
                Payload::Noop | Payload::Members(_) => None,
            };
            self.applied = index;
            if let Role::Leader(leader) = &mut self.role
                && let Some(waiting) = leader.proposals.performed(index)
                && let Some(Applied::Now(result) | Applied::Before(result)) = done
            {
                answer(waiting, Result::Done(result), out);
            }
            if !early {
                self.snapshot_if_due(index, out);
            }
        }
        self.continue_expiry(before, out);
        self.answer_reads(out);
    }

    /// The server has lost its leadership: clients that wait for a response are sent to the next leader. Their requests
    /// may still be committed.
    pub(super) fn send_away(&self, was: Leader<S>, out: &mut Out<'_, S>) {
        assert!(!matches!(self.role, Role::Leader(_)), "clients are sent away when the office is lost");
        let leader = self.leader.filter(|leader| *leader != self.setup.me);
        let asked = was.change.map(|change| change.waiting).into_iter().chain(was.transfer.map(|of| of.waiting));
        for waiting in was.proposals.into_waiting().chain(asked) {
            answer(waiting, Result::Redirect(leader), out);
        }
        for (_, _, reader) in was.reads {
            if let super::reads::Reader::Client(waiting, _) = reader {
                answer(waiting, Result::Redirect(leader), out);
            }
        }
    }
}
