//! The coordinator: collects the votes, decides, and repeats a commit until all participants have acknowledged it.

use super::super::common::{Balances, BankOrder, BankRecord, BankReply, BankRequest, Prepared, TransactionId, Waiting};
use super::{Message, Out, Server, mutants};
use crate::node::{MILLISECOND, NodeId};
use std::collections::BTreeSet;

/// After this time without all votes, the coordinator aborts.
const VOTES: u64 = 250 * MILLISECOND;
/// The interval at which a commit is repeated that was not acknowledged.
const RESEND: u64 = 50 * MILLISECOND;

/// A transaction that is not decided.
#[derive(Debug)]
pub struct Active {
    waiting: Waiting,
    order: BankOrder,
    participants: BTreeSet<NodeId>,
    prepared: BTreeSet<NodeId>,
    balances: Balances,
}

impl Server {
    /// A client requests a transaction. A request that was committed is not performed again.
    pub(super) fn request(&mut self, client: NodeId, request: BankRequest, out: &mut Out<'_>) {
        let BankRequest { number, order } = request;
        let last = self.books.last_request(client);
        if order != BankOrder::Read && number <= last && !self.setup.has(&mutants::NO_DEDUP) {
            if number == last {
                let reply = Message::Reply(BankReply { number, done: Some(Balances::new()) });
                out.send_after(out.last_barrier(), client, reply);
            }
            return;
        }
        if self.active.values().any(|of| (of.waiting.client, of.waiting.sequence) == (client, number)) {
            return;
        }
        let (tx, reservation) = self.books.begin(out);
        out.note("begin", tx.fields());
        let parts = order.parts(self.setup.cluster.members);
        let participants: BTreeSet<NodeId> = parts.keys().copied().collect();
        let waiting = Waiting::new(client, number, out);
        let (prepared, balances) = (BTreeSet::new(), Balances::new());
        self.active.insert(tx, Active { waiting, order, participants: participants.clone(), prepared, balances });
        let ended = self.books.ended(self.active.keys().next().copied());
        for (server, part) in parts {
            let prepared = Prepared { part, participants: participants.clone(), request: (client, number) };
            out.send_after(reservation, server, Message::Prepare { tx, prepared, ended });
        }
        out.set_timer(tx.timer("votes"), VOTES);
    }

    /// A participant has prepared the transaction.
    pub(super) fn yes(&mut self, from: NodeId, tx: TransactionId, balances: Balances, out: &mut Out<'_>) {
        let Some(active) = self.active.get_mut(&tx) else { return };
        active.prepared.insert(from);
        active.balances.extend(balances);
        if active.prepared == active.participants {
            self.commit(tx, out);
        }
    }

    /// Votes are missing when the time is up: the transaction is aborted.
    pub(super) fn votes_missing(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        if self.setup.has(&mutants::TIMEOUT_IS_YES) {
            self.commit(tx, out);
        } else {
            self.abort(tx, "timeout", out);
        }
    }

    /// All have voted yes. A transfer is committed as soon as this is in the log. A read changes nothing, so that it only has to
    /// release its locks.
    fn commit(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(Active { waiting, order, participants, balances, .. }) = self.active.remove(&tx) else { return };
        out.cancel_timer(tx.timer("votes"));
        if order == BankOrder::Read {
            participants.iter().for_each(|server| out.send(*server, Message::Release { tx }));
        } else {
            out.note("decide-commit", tx.fields());
            let record = BankRecord::Committed(tx, participants.clone(), (waiting.client, waiting.sequence));
            if self.setup.has(&mutants::DECISION_NOT_LOGGED) {
                self.books.pretend(record);
            } else {
                self.books.write(record, out);
            }
            let barrier = self.setup.after(out.last_barrier(), &mutants::COMMIT_BEFORE_FSYNC);
            participants.iter().for_each(|server| out.send_after(barrier, *server, Message::Commit { tx }));
            out.set_timer(tx.timer("resend"), RESEND);
        }
        out.resume(waiting.span);
        let reply = BankReply { number: waiting.sequence, done: Some(balances) };
        out.send_after(out.last_barrier(), waiting.client, Message::Reply(reply));
    }

    /// The transaction can't be committed. Nothing is logged: abort is what everybody presumes.
    pub(super) fn abort(&mut self, tx: TransactionId, why: &'static str, out: &mut Out<'_>) {
        let Some(Active { waiting, participants, .. }) = self.active.remove(&tx) else { return };
        out.cancel_timer(tx.timer("votes"));
        let [of, number] = tx.fields();
        out.note("decide-abort", [of, number, ("why", why.into())]);
        for server in participants {
            out.send(server, Message::Abort { tx });
        }
        out.resume(waiting.span);
        out.send(waiting.client, Message::Reply(BankReply { number: waiting.sequence, done: None }));
    }

    /// Repeats a commit.
    pub(super) fn resend(&mut self, tx: TransactionId, out: &mut Out<'_>) {
        let Some(participants) = self.books.committed().get(&tx) else { return };
        for server in participants {
            out.send_after(out.last_barrier(), *server, Message::Commit { tx });
        }
        out.set_timer(tx.timer("resend"), RESEND);
    }

    /// A participant has committed. When all have, the coordinator forgets the transaction.
    pub(super) fn acknowledged(&mut self, from: NodeId, tx: TransactionId, out: &mut Out<'_>) {
        if self.books.acknowledge(from, tx, self.setup.has(&mutants::FORGET_AFTER_FIRST), out) {
            out.cancel_timer(tx.timer("resend"));
            out.note("end", tx.fields());
        }
    }

    /// A participant asks for the outcome. No record of a transaction means that it was aborted, unless it is active.
    pub(super) fn inquired(&mut self, from: NodeId, tx: TransactionId, out: &mut Out<'_>) {
        if self.active.contains_key(&tx) && !self.setup.has(&mutants::PRESUME_TOO_EARLY) {
            return;
        }
        let committed = self.books.committed().contains_key(&tx);
        let outcome = if committed { Message::Commit { tx } } else { Message::Abort { tx } };
        out.send_after(out.last_barrier(), from, outcome);
    }
}
