//! The three phases at the coordinator: collect the votes, announce the outcome, decide.

use super::super::common::{
    Balances, BankOrder, BankPart, BankRecord, BankReply, BankRequest, Prepared, TransactionId, Waiting,
};
use super::{Message, Out, Server, SiteState, mutants};
use crate::node::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// What a server that leads a transaction waits for.
#[derive(Debug)]
pub enum Round {
    /// Phase 1: the votes.
    Votes { waiting: Waiting, participants: BTreeSet<NodeId>, yes: BTreeSet<NodeId>, balances: Balances },
    /// Phase 2: all participants know what will happen. The coordinator has a client that waits.
    Ready { waiting: Option<Waiting>, commit: bool, ready: BTreeSet<NodeId> },
    /// Termination: the states of the other participants.
    States(BTreeMap<NodeId, SiteState>),
}

impl Server {
    /// A client requests a transaction. A request that was committed, or that may still be, is not performed again.
    pub(super) fn request(&mut self, client: NodeId, request: BankRequest, out: &mut Out<'_>) {
        let BankRequest { number, order } = request;
        let id = (client, number);
        let reads = order == BankOrder::Read;
        if !reads && !self.setup.has(&mutants::NO_DEDUP) {
            let last = self.books.last_request(client);
            if number == last {
                let reply = Message::Reply(BankReply { number, done: Some(Balances::new()) });
                return out.send_after(out.last_barrier(), client, reply);
            }
            let in_doubt = |(tx, of): (&TransactionId, &Prepared)| tx.coordinator == self.setup.me && of.request == id;
            if number < last || self.books.ledger().prepared().iter().any(in_doubt) {
                return;
            }
        }
        let waits =
            |round: &Round| matches!(round, Round::Votes { waiting, .. } if (waiting.client, waiting.sequence) == id);
        if self.rounds.values().any(waits) {
            return;
        }
        let (tx, reservation) = self.books.begin(out);
        out.note("begin", tx.fields());
        let mut parts = order.parts(self.setup.cluster.members);
        parts.entry(self.setup.me).or_insert_with(|| BankPart::Add(Balances::new()));
        let participants: BTreeSet<NodeId> = parts.keys().copied().collect();
        let round = Round::Votes {
            waiting: Waiting::new(client, number, out),
            participants: participants.clone(),
            yes: BTreeSet::new(),
            balances: Balances::new(),
        };
        self.rounds.insert(tx, round);
        let mine = |tx: &&TransactionId| tx.coordinator == self.setup.me;
        let undecided = self.rounds.keys().chain(self.books.ledger().prepared().keys()).filter(mine).min();
        let ended = self.books.ended(undecided.copied());
        for (server, part) in parts {
            let prepared = Prepared { part, participants: participants.clone(), request: id };
            out.send_after(reservation, server, Message::CanCommit { tx, prepared, ended });
        }
        out.set_timer(tx.timer("round"), self.round);
    }

    /// A participant has voted yes. When all have, phase 2 begins.
    pub(super) fn yes(&mut self, from: NodeId, tx: TransactionId, read: Balances, out: &mut Out<'_>) {
        let Some(Round::Votes { participants, yes, balances, .. }) = self.rounds.get_mut(&tx) else { return };
        yes.insert(from);
        balances.extend(read);
        if yes != participants {
            return;
        }
        let reads = self.books.ledger().prepared().get(&tx).is_some_and(|of| of.part == BankPart::Read);
        if reads {
            return self.release(tx, out);
        }
        self.announce(tx, true, out);
        if self.setup.has(&mutants::COMMIT_WITHOUT_ACKS) {
            self.decide(tx, true, out);
        }
    }

    /// A read has all balances. It changes nothing, so that it only has to release its locks.
    fn release(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(Round::Votes { waiting, participants, balances, .. }) = self.rounds.remove(&tx) else { return };
        out.cancel_timer(tx.timer("round"));
        participants.iter().for_each(|server| out.send(*server, Message::Release { tx }));
        out.resume(waiting.span);
        let reply = BankReply { number: waiting.sequence, done: Some(balances) };
        out.send_after(out.last_barrier(), waiting.client, Message::Reply(reply));
    }

    /// A participant has voted no.
    pub(super) fn no(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        if let Some(Round::Votes { .. }) = self.rounds.get(&tx) {
            self.decide(tx, false, out);
        }
    }

    /// Phase 2: tells all participants what will happen, so that each of them could decide in the same way.
    pub(super) fn announce(&mut self, tx: TransactionId, commit: bool, out: &mut Out<'_>) {
        let Some(prepared) = self.books.ledger().prepared().get(&tx) else { return };
        for server in &prepared.participants {
            out.send(*server, Message::Prepare { tx, commit });
        }
        let waiting = match self.rounds.remove(&tx) {
            Some(Round::Votes { waiting, .. }) => Some(waiting),
            _ => None,
        };
        self.rounds.insert(tx, Round::Ready { waiting, commit, ready: BTreeSet::new() });
        out.set_timer(tx.timer("round"), self.round);
    }

    /// A participant knows what will happen. When all do, phase 3 begins.
    pub(super) fn ready(&mut self, from: NodeId, tx: TransactionId, out: &mut Out<'_>) {
        let Some(Round::Ready { commit, ready, .. }) = self.rounds.get_mut(&tx) else { return };
        let commit = *commit;
        ready.insert(from);
        if self.books.ledger().prepared().get(&tx).is_some_and(|of| of.participants == *ready) {
            self.decide(tx, commit, out);
        }
    }

    /// A round has taken its time: the servers that have not answered have crashed.
    pub(super) fn round_over(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        match self.rounds.get(&tx) {
            Some(Round::Votes { .. }) => self.decide(tx, false, out),
            Some(Round::Ready { commit, .. }) => self.decide(tx, *commit, out),
            Some(Round::States(_)) => self.terminate(tx, out),
            None => {}
        }
    }

    /// Phase 3: decides, and tells all participants, itself too. A commit is durable before anybody hears of it. An abort need
    /// not be, because that is what the others would decide.
    pub(super) fn decide(&mut self, tx: TransactionId, committed: bool, out: &mut Out<'_>) {
        let prepared = self.books.ledger().prepared().get(&tx);
        let (waiting, participants) = match (self.rounds.remove(&tx), prepared) {
            (Some(Round::Votes { waiting, participants, .. }), _) => (Some(waiting), participants),
            (Some(Round::Ready { waiting, .. }), Some(prepared)) => (waiting, prepared.participants.clone()),
            (_, Some(prepared)) => (None, prepared.participants.clone()),
            _ => return,
        };
        out.cancel_timer(tx.timer("round"));
        out.note(if committed { "decide-commit" } else { "decide-abort" }, tx.fields());
        if committed {
            self.remember(tx, out);
        }
        for server in participants {
            out.send_after(out.last_barrier(), server, Message::Outcome { tx, committed });
        }
        if let Some(Waiting { client, sequence, span }) = waiting {
            out.resume(span);
            let reply = BankReply { number: sequence, done: committed.then(Balances::new) };
            out.send_after(out.last_barrier(), client, Message::Reply(reply));
        }
    }

    /// Logs a commit, to repeat it until all participants have acknowledged it, and to recognize the request.
    fn remember(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        if let Some(Prepared { participants, request, .. }) = self.books.ledger().prepared().get(&tx).cloned() {
            self.books.write(BankRecord::Committed(tx, participants, request), out);
            out.set_timer(tx.timer("resend"), self.round);
        }
    }

    /// Commits or aborts the server's own part.
    pub(super) fn finish(&mut self, tx: TransactionId, committed: bool, out: &mut Out<'_>) {
        if committed && tx.coordinator == self.setup.me && !self.books.committed().contains_key(&tx) {
            // Another server has decided while this one was down.
            self.remember(tx, out);
        }
        let prepared = self.books.ledger().prepared().get(&tx).cloned();
        let reads = prepared.as_ref().is_some_and(|of| of.part == BankPart::Read);
        out.note(
            if reads {
                "release"
            } else if committed {
                "commit"
            } else {
                "abort"
            },
            tx.fields(),
        );
        self.step.finished = Some((tx, committed, prepared));
        self.books.write(BankRecord::Finished(tx, committed), out);
        self.running.remove(&tx);
        self.rounds.remove(&tx);
        out.cancel_timer(tx.timer("silence"));
        out.cancel_timer(tx.timer("round"));
    }

    /// Repeats a commit until all participants have acknowledged it.
    pub(super) fn resend(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(participants) = self.books.committed().get(&tx) else { return };
        for server in participants {
            out.send_after(out.last_barrier(), *server, Message::Outcome { tx, committed: true });
        }
        out.set_timer(tx.timer("resend"), self.round);
    }
}
