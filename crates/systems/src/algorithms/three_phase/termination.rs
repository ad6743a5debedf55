//! The termination protocol: the participants that are still running finish the transactions of a crashed coordinator.

use super::super::common::TransactionId;
use super::coordinator::Round;
use super::{Message, Out, SILENT_ROUNDS, Server, SiteState, mutants};
use crate::node::NodeId;
use std::collections::BTreeMap;

impl Server {
    /// There is no news of a transaction: asks the other participants for their states.
    pub(super) fn silence(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(prepared) = self.books.ledger().prepared().get(&tx) else { return };
        if self.rounds.contains_key(&tx) {
            return out.set_timer(tx.timer("silence"), SILENT_ROUNDS * self.round);
        }
        out.note("silence", tx.fields());
        for server in prepared.participants.iter().filter(|server| **server != self.setup.me) {
            out.send(*server, Message::Ask { tx });
        }
        self.rounds.insert(tx, Round::States(BTreeMap::new()));
        out.set_timer(tx.timer("round"), self.round);
    }

    /// The state of a transaction here. A server that has not voted refuses to vote yes later, and so aborts it.
    fn state(&mut self, tx: TransactionId, out: &mut Out<'_>) -> SiteState {
        let ledger = self.books.ledger();
        if self.books.committed().contains_key(&tx) {
            return SiteState::Finished(true);
        }
        if let Some(committed) = ledger.outcome(tx) {
            return SiteState::Finished(committed);
        }
        if ledger.prepared().contains_key(&tx) {
            return match self.running.get(&tx) {
                Some(true) => SiteState::PreCommitted,
                Some(false) => SiteState::Prepared,
                None if self.setup.has(&mutants::RECOVERED_TAKES_PART) => SiteState::Prepared,
                None => SiteState::Recovering,
            };
        }
        if !ledger.has_ended(tx) {
            self.finish(tx, false, out);
        }
        SiteState::Finished(false)
    }

    pub(super) fn asked(&mut self, from: NodeId, tx: TransactionId, out: &mut Out<'_>) {
        let state = self.state(tx, out);
        out.send_after(out.last_barrier(), from, Message::State { tx, state });
    }

    /// Another participant has sent its state.
    pub(super) fn told(&mut self, from: NodeId, tx: TransactionId, state: SiteState, out: &mut Out<'_>) {
        let Some(Round::States(states)) = self.rounds.get_mut(&tx) else { return };
        if let SiteState::Finished(committed) = state {
            return self.finish(tx, committed, out);
        }
        states.insert(from, state);
        let needed = self.books.ledger().prepared().get(&tx).map_or(0, |of| of.participants.len());
        if states.len() + 1 >= needed {
            self.terminate(tx, out);
        }
    }

    /// All running participants have answered, and none knows the outcome. One of them takes over: the coordinator if it is
    /// running, otherwise the first. It announces what its predecessor may have decided, and then decides.
    pub(super) fn terminate(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let mine = self.state(tx, out);
        let Some(Round::States(mut states)) = self.rounds.remove(&tx) else { return };
        out.cancel_timer(tx.timer("round"));
        if let SiteState::Finished(committed) = mine {
            return self.finish(tx, committed, out);
        }
        states.insert(self.setup.me, mine);
        let is_running = |state: &SiteState| matches!(state, SiteState::Prepared | SiteState::PreCommitted);
        let running: Vec<NodeId> = states.iter().filter(|(_, state)| is_running(state)).map(|(of, _)| *of).collect();
        let leader = if running.contains(&tx.coordinator) { Some(tx.coordinator) } else { running.first().copied() };
        if leader == Some(self.setup.me) {
            let commit = states.values().any(|state| *state == SiteState::PreCommitted);
            out.note("take-over", tx.fields());
            if self.setup.has(&mutants::DECIDE_AT_ONCE) {
                return self.decide(tx, commit, out);
            }
            return self.announce(tx, commit, out);
        }
        // All have crashed. Any of them may have decided before, so that all have to be back.
        let Some(prepared) = self.books.ledger().prepared().get(&tx) else { return };
        let needed = if self.setup.has(&mutants::NOT_ALL_BACK) {
            prepared.participants.len() / 2 + 1
        } else {
            prepared.participants.len()
        };
        if leader.is_none() && states.len() >= needed && states.keys().next() == Some(&self.setup.me) {
            return self.decide(tx, false, out);
        }
        out.set_timer(tx.timer("silence"), SILENT_ROUNDS * self.round);
    }
}
