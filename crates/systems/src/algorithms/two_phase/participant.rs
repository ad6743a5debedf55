//! The participant: prepares its part of a transaction, and waits for the outcome.

use super::super::common::{Balances, BankPart, BankRecord, Prepared, TransactionId};
use super::{Message, Out, Server, mutants};
use crate::node::{MILLISECOND, NodeId};
use std::collections::BTreeSet;

/// The interval at which a participant asks for the outcome of a transaction that it has prepared.
const INQUIRE: u64 = 100 * MILLISECOND;

impl Server {
    /// Phase 1: takes the locks, logs what is to be done, and votes yes; or votes no.
    pub(super) fn prepare(&mut self, tx: TransactionId, prepared: Prepared, ended: u64, out: &mut Out<'_>) {
        self.books.forget(tx.coordinator, ended);
        let ledger = self.books.ledger();
        let outcome = ledger.outcome(tx).filter(|_| !self.setup.has(&mutants::OUTCOME_FORGOTTEN));
        if ledger.prepared().contains_key(&tx) || ledger.has_ended(tx) || outcome == Some(true) {
            // A duplicate: the vote is under way, or the outcome is known.
            return;
        }
        let free = ledger.holder(&prepared.part).is_none() || self.setup.has(&mutants::UNLOCK_AT_VOTE);
        if outcome == Some(false) || !free {
            out.note("refuse", tx.fields());
            return out.send(tx.coordinator, Message::No { tx });
        }
        let reads = prepared.part == BankPart::Read;
        let balances = if reads { ledger.balances().clone() } else { Balances::new() };
        out.note("prepare", tx.fields());
        let barrier = self.books.write(BankRecord::Prepared(tx, prepared), out);
        self.step.prepared = Some(tx);
        let vote = Message::Yes { tx, balances };
        out.send_after(self.setup.after(barrier, &mutants::VOTE_BEFORE_FSYNC), tx.coordinator, vote);
        out.set_timer(tx.timer("inquire"), INQUIRE);
    }

    /// Phase 2: commits, and acknowledges it when it is durable.
    pub(super) fn committed(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let ledger = self.books.ledger();
        if ledger.prepared().contains_key(&tx) {
            self.finish(tx, true, "commit", out);
        } else if ledger.outcome(tx) != Some(true) && !ledger.has_ended(tx) {
            self.step.unknown = Some(tx);
        }
        out.send_after(out.last_barrier(), tx.coordinator, Message::Committed { tx });
    }

    /// Phase 2: aborts, or releases the locks of a read. This need not be durable: after a crash, the participant asks again.
    pub(super) fn aborted(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        if let Some(prepared) = self.books.ledger().prepared().get(&tx) {
            let note = if prepared.part == BankPart::Read { "release" } else { "abort" };
            self.finish(tx, false, note, out);
        }
    }

    fn finish(&mut self, tx: TransactionId, committed: bool, note: &'static str, out: &mut Out<'_>) {
        out.note(note, tx.fields());
        out.cancel_timer(tx.timer("inquire"));
        self.step.finished = Some((tx, committed, self.books.ledger().prepared().get(&tx).cloned()));
        self.books.write(BankRecord::Finished(tx, committed), out);
    }

    /// The outcome is late: asks the coordinator and the other participants. Until one of them knows it, the participant is
    /// blocked, and keeps its locks.
    pub(super) fn inquire(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(prepared) = self.books.ledger().prepared().get(&tx) else { return };
        if self.setup.has(&mutants::ABORT_ON_TIMEOUT) {
            return self.finish(tx, false, "abort", out);
        }
        let others = prepared.participants.iter().copied().chain([tx.coordinator]);
        let others: BTreeSet<NodeId> = others.filter(|server| *server != self.setup.me).collect();
        out.note("blocked", tx.fields());
        for server in others {
            out.send(server, Message::Inquire { tx });
        }
        if tx.coordinator == self.setup.me {
            self.inquired(self.setup.me, tx, out);
        }
        out.set_timer(tx.timer("inquire"), INQUIRE);
    }

    /// Another participant asks for the outcome. One that has not voted refuses to vote yes later, so the transaction is
    /// aborted. One that has voted yes does not know more than the other.
    pub(super) fn inquired_by_peer(&mut self, from: NodeId, tx: TransactionId, out: &mut Out<'_>) {
        let ledger = self.books.ledger();
        if ledger.prepared().contains_key(&tx) {
            return;
        }
        let outcome = ledger.outcome(tx);
        if outcome.is_none() && !ledger.has_ended(tx) && !self.setup.has(&mutants::REFUSAL_FORGOTTEN) {
            self.finish(tx, false, "refuse", out);
        }
        let answer = if outcome == Some(true) { Message::Commit { tx } } else { Message::Abort { tx } };
        out.send_after(out.last_barrier(), from, answer);
    }
}
