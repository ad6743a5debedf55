//! Two-phase commit with presumed abort: a bank whose accounts are spread over the servers, with transfers between them.
//!
//! Follows Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System" (1986),
//! §3, and Gray, "Notes on Data Base Operating Systems" (1978). Each server is a participant for its accounts
//! ([`participant`]) and the coordinator of the transactions that clients send to it ([`coordinator`]).
//!
//! Deviations: a participant does its work and takes its locks when the prepare message arrives, not in an earlier phase.
//! A lock that is not free is a *no*, so there are no deadlocks; the client tries again. Reads are transactions like
//! others: their participants prepare and log them, so that the locks survive a crash, but their commit is not logged.
//! A participant that waits for the outcome asks the coordinator and the other participants (cooperative termination, as in
//! Bernstein, Hadzilacos and Goodman, 1987, §7.4).

mod coordinator;
mod mutants;
mod participant;

use super::common::{
    ATTEMPT_TIMEOUT, AUDITS, Balances, BankAudit, BankClient, BankMessage, BankRecord, BankReply, BankRequest,
    BankStep, Books, CHECKPOINT_AFTER, Prepared, TOLERATED, TRANSFERS, TransactionId,
};
use crate::node::{Algorithm, COLOCATED, Effects, NodeId, NodeInput, Process, Promise, Setup, SystemInfo};
use causet_report::registry::Entry;
use coordinator::Active;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Write};
use strum::IntoStaticStr;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client requests a transaction.
    Request(BankRequest),
    /// The response to a client.
    Reply(BankReply),
    /// Phase 1: the coordinator asks whether the participant can commit. All transactions of the coordinator with lower
    /// numbers than `ended` have ended.
    Prepare { tx: TransactionId, prepared: Prepared, ended: u64 },
    /// The participant has prepared the transaction, and has read these balances. It does not abort on its own any more.
    #[strum(serialize = "vote-yes")]
    Yes { tx: TransactionId, balances: Balances },
    /// The participant can't commit.
    #[strum(serialize = "vote-no")]
    No { tx: TransactionId },
    /// Phase 2: the transaction is committed.
    Commit { tx: TransactionId },
    /// Phase 2: the transaction is aborted.
    Abort { tx: TransactionId },
    /// The coordinator has read the balances, and the participant can release its locks.
    Release { tx: TransactionId },
    /// The participant has committed, and will not ask for the outcome any more.
    Committed { tx: TransactionId },
    /// A participant asks for the outcome.
    Inquire { tx: TransactionId },
}

type Out<'a> = Effects<'a, Message, BankRecord>;

/// A server: coordinator and participant.
pub struct Server {
    setup: Setup,
    books: Books,
    /// The transactions that this server coordinates and has not decided.
    active: BTreeMap<TransactionId, Active>,
    step: BankStep,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        let books = Books::new(setup, &ABOUT);
        Self { setup: setup.clone(), books, active: BTreeMap::new(), step: BankStep::default() }
    }

    /// After a crash, the coordinator repeats its commits, and the participant asks for the outcomes that it lacks.
    fn start(&mut self, records: Vec<BankRecord>, out: &mut Out<'_>) {
        self.books.recover(records);
        for tx in self.books.committed().keys() {
            out.set_timer(tx.timer("resend"), 0);
        }
        for tx in self.books.ledger().prepared().keys() {
            out.set_timer(tx.timer("inquire"), 0);
        }
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        match message {
            Message::Request(request) => self.request(from, request, out),
            Message::Prepare { tx, prepared, ended } => self.prepare(tx, prepared, ended, out),
            Message::Yes { tx, balances } => self.yes(from, tx, balances, out),
            Message::No { tx } => self.abort(tx, "no", out),
            Message::Commit { tx } => self.committed(tx, out),
            Message::Abort { tx } | Message::Release { tx } => self.aborted(tx, out),
            Message::Committed { tx } => self.acknowledged(from, tx, out),
            Message::Inquire { tx } if tx.coordinator == self.setup.me => self.inquired(from, tx, out),
            Message::Inquire { tx } => self.inquired_by_peer(from, tx, out),
            Message::Reply(_) => {}
        }
    }
}

impl Process for Server {
    type Message = Message;
    type Record = BankRecord;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["vote-yes", "commit"];

    fn step(&mut self, input: NodeInput<Message, BankRecord>, out: &mut Out<'_>) {
        self.step = BankStep { has_started: matches!(input, NodeInput::Start(_)), ..BankStep::default() };
        match input {
            NodeInput::Start(found) => self.start(found.records, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(timer) => match timer.name {
                "votes" => self.votes_missing(TransactionId::of(timer), out),
                "resend" => self.resend(TransactionId::of(timer), out),
                _ => self.inquire(TransactionId::of(timer), out),
            },
            _ => {}
        }
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        Some(write!(to, "{:?}", (&self.books, &self.active)))
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }
}

impl BankMessage for Message {
    fn request(request: BankRequest) -> Self {
        Self::Request(request)
    }

    fn into_reply(self) -> Option<BankReply> {
        if let Self::Reply(reply) = self { Some(reply) } else { None }
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Request(request) => request.order.name(),
            Self::Reply(BankReply { done: Some(_), .. }) => "done",
            Self::Reply(_) => "try-again",
            other => other.into(),
        }
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, BankClient<Message, BankRecord>, BankAudit<Server>> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: BankClient::new,
    watch: |_| BankAudit::new(|server| (&server.books, &server.step)),
};

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "two-phase",
        summary: "two-phase commit: transfers between bank accounts on several servers happen everywhere or nowhere",
        documentation: include_str!("two_phase.md"),
        example: "causet simulate two-phase --faults crash,partition",
    },
    paper: "Mohan, Lindsay, Obermarck, Transaction Management in the R* Distributed Database Management System (1986); \
            Gray, Notes on Data Base Operating Systems (1978)",
    promises: &[Promise::new("bank", "linearizable")],
    servers: 4,
    options: &[CHECKPOINT_AFTER, COLOCATED, ATTEMPT_TIMEOUT],
    workloads: &[TRANSFERS, AUDITS],
    invariants: BankAudit::<Server>::ALL,
    mutants: mutants::ALL,
    tolerates: TOLERATED,
    triggers: &["prepare", "decide-commit", "decide-abort", "commit", "abort"],
    milestones: &["decide-commit"],
    ..SystemInfo::EMPTY
};
