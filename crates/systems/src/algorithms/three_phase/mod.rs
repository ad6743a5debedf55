//! Three-phase commit: like two-phase commit, but no crash blocks the servers that are still running. The same bank.
//!
//! Follows Skeen, "Nonblocking Commit Protocols" (1981), with the termination protocol of Bernstein, Hadzilacos and Goodman,
//! "Concurrency Control and Recovery in Database Systems" (1987), §7.5. [`coordinator`] has the three phases,
//! [`termination`] replaces a coordinator that has crashed.
//!
//! **It assumes a synchronous network**: no message is lost between running servers, each arrives and is answered within
//! the option `round`, and a server that does not answer in this time has crashed. Partitions, lost and late messages,
//! pauses and slow disks break this, and then one side commits what the other aborts. They are therefore not among the faults
//! that the system tolerates; `--beyond` shows the failure.
//!
//! Deviations: the coordinator always takes part in its transactions, with an empty part if it has none of the accounts. That
//! a transaction is pre-committed is not logged, because a server that has crashed does not take part in the termination of
//! what it had prepared. If all have crashed, they wait until all are back. Reads end after phase 1.

mod coordinator;
mod mutants;
mod termination;

use super::common::{
    ATTEMPT_TIMEOUT, AUDITS, Balances, BankAudit, BankClient, BankMessage, BankPart, BankRecord, BankReply,
    BankRequest, BankStep, Books, CHECKPOINT_AFTER, Prepared, TRANSFERS, TransactionId,
};
use crate::node::{
    Algorithm, Allowed, COLOCATED, Effects, NodeId, NodeInput, Process, Promise, Setup, SystemInfo, SystemOption,
};
use causet_report::registry::Entry;
use coordinator::Round;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::IntoStaticStr;

const ROUND: SystemOption = SystemOption {
    name: "round",
    summary: "the longest time between a message and its answer; a server that takes longer counts as crashed",
    default: "50ms",
    allowed: Allowed::Time(1, 100_000),
    tries: &[],
};
/// After this many rounds without news of a transaction, its coordinator has crashed: it needs at most two.
const SILENT_ROUNDS: u64 = 5;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client requests a transaction.
    Request(BankRequest),
    /// The response to a client.
    Reply(BankReply),
    /// Phase 1: can the participant commit? All transactions of the coordinator with numbers below `ended` have ended.
    CanCommit { tx: TransactionId, prepared: Prepared, ended: u64 },
    /// The participant has prepared the transaction, and has read these balances.
    #[strum(serialize = "vote-yes")]
    Yes { tx: TransactionId, balances: Balances },
    /// The participant can't commit.
    #[strum(serialize = "vote-no")]
    No { tx: TransactionId },
    /// Phase 2: all have voted yes, and the transaction will be committed. Or, if a server has taken over, that it will be
    /// aborted.
    Prepare { tx: TransactionId, commit: bool },
    /// The participant knows what will happen.
    Ready { tx: TransactionId },
    /// Phase 3: the outcome.
    Outcome { tx: TransactionId, committed: bool },
    /// The coordinator has read the balances, and the participant can release its locks.
    Release { tx: TransactionId },
    /// The participant has committed, and will not ask for the outcome any more.
    Committed { tx: TransactionId },
    /// Termination: a participant that hears nothing of the transaction asks the others for their states.
    #[strum(serialize = "ask-state")]
    Ask { tx: TransactionId },
    /// The answer.
    State { tx: TransactionId, state: SiteState },
}

/// The state of a transaction at a participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteState {
    /// It has voted yes.
    Prepared,
    /// It knows that all have voted yes.
    PreCommitted,
    /// It had voted yes before it crashed, and may have missed what came next.
    Recovering,
    /// It has committed (`true`) or aborted.
    Finished(bool),
}

type Out<'a> = Effects<'a, Message, BankRecord>;

/// A server: coordinator and participant.
pub struct Server {
    setup: Setup,
    /// See [`ROUND`].
    round: u64,
    books: Books,
    /// The transactions that this server coordinates, or whose termination it has begun.
    rounds: BTreeMap<TransactionId, Round>,
    /// The unfinished transactions that were prepared since the last crash, and whether they are pre-committed.
    running: BTreeMap<TransactionId, bool>,
    step: BankStep,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        let books = Books::new(setup, &ABOUT);
        Self {
            setup: setup.clone(),
            round: setup.time(&ABOUT, ROUND.name),
            books,
            rounds: BTreeMap::new(),
            running: BTreeMap::new(),
            step: BankStep::default(),
        }
    }

    /// After a crash, the server repeats its commits, and asks for the outcomes that it lacks.
    fn start(&mut self, records: Vec<BankRecord>, out: &mut Out<'_>) {
        self.books.recover(records);
        for tx in self.books.committed().keys() {
            out.set_timer(tx.timer("resend"), 0);
        }
        let in_doubt: Vec<TransactionId> = self.books.ledger().prepared().keys().copied().collect();
        for tx in in_doubt {
            if self.setup.has(&mutants::ABORT_AT_RECOVERY) {
                self.finish(tx, false, out);
            } else {
                out.set_timer(tx.timer("silence"), 0);
            }
        }
    }

    /// Phase 1 at the participant: takes the locks, logs what is to be done, and votes yes; or votes no.
    fn can_commit(&mut self, tx: TransactionId, prepared: Prepared, ended: u64, out: &mut Out<'_>) {
        self.books.forget(tx.coordinator, ended);
        let ledger = self.books.ledger();
        if ledger.prepared().contains_key(&tx) || ledger.has_ended(tx) || ledger.outcome(tx) == Some(true) {
            return;
        }
        let free = ledger.holder(&prepared.part).is_none() || self.setup.has(&mutants::UNLOCK_AT_VOTE);
        if ledger.outcome(tx) == Some(false) || !free {
            out.note("refuse", tx.fields());
            return out.send(tx.coordinator, Message::No { tx });
        }
        let reads = prepared.part == BankPart::Read;
        let balances = if reads { ledger.balances().clone() } else { Balances::new() };
        out.note("prepare", tx.fields());
        let barrier = self.books.write(BankRecord::Prepared(tx, prepared), out);
        self.running.insert(tx, false);
        self.step.prepared = Some(tx);
        let vote = Message::Yes { tx, balances };
        out.send_after(self.setup.after(barrier, &mutants::VOTE_BEFORE_FSYNC), tx.coordinator, vote);
        out.set_timer(tx.timer("silence"), SILENT_ROUNDS * self.round);
    }

    /// Phase 2 at the participant: it knows what will happen, and can finish the transaction if the coordinator crashes.
    fn prepare(&mut self, from: NodeId, tx: TransactionId, commit: bool, out: &mut Out<'_>) {
        if !self.books.ledger().prepared().contains_key(&tx) {
            return;
        }
        if let Some(pre_committed) = self.running.get_mut(&tx) {
            *pre_committed = commit;
        }
        out.note(if commit { "pre-commit" } else { "pre-abort" }, tx.fields());
        out.send(from, Message::Ready { tx });
        out.set_timer(tx.timer("silence"), SILENT_ROUNDS * self.round);
    }

    /// Phase 3 at the participant.
    fn outcome(&mut self, from: NodeId, tx: TransactionId, committed: bool, out: &mut Out<'_>) {
        let committed = committed || self.books.committed().contains_key(&tx);
        let ledger = self.books.ledger();
        if ledger.prepared().contains_key(&tx) {
            self.finish(tx, committed, out);
        } else if committed && ledger.outcome(tx) != Some(true) && !ledger.has_ended(tx) {
            self.step.unknown = Some(tx);
        }
        if committed {
            out.send_after(out.last_barrier(), from, Message::Committed { tx });
        }
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        match message {
            Message::Request(request) => self.request(from, request, out),
            Message::CanCommit { tx, prepared, ended } => self.can_commit(tx, prepared, ended, out),
            Message::Yes { tx, balances } => self.yes(from, tx, balances, out),
            Message::No { tx } => self.no(tx, out),
            Message::Prepare { tx, commit } => self.prepare(from, tx, commit, out),
            Message::Ready { tx } => self.ready(from, tx, out),
            Message::Outcome { tx, committed } => self.outcome(from, tx, committed, out),
            Message::Release { tx } => self.outcome(from, tx, false, out),
            Message::Committed { tx } => {
                if self.books.acknowledge(from, tx, false, out) {
                    out.cancel_timer(tx.timer("resend"));
                }
            }
            Message::Ask { tx } => self.asked(from, tx, out),
            Message::State { tx, state } => self.told(from, tx, state, out),
            Message::Reply(_) => {}
        }
    }
}

impl Process for Server {
    type Message = Message;
    type Record = BankRecord;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["vote-yes"];

    fn step(&mut self, input: NodeInput<Message, BankRecord>, out: &mut Out<'_>) {
        self.step = BankStep { has_started: matches!(input, NodeInput::Start(_)), ..BankStep::default() };
        match input {
            NodeInput::Start(found) => self.start(found.records, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(timer) => match timer.name {
                "round" => self.round_over(TransactionId::of(timer), out),
                "resend" => self.resend(TransactionId::of(timer), out),
                _ => self.silence(TransactionId::of(timer), out),
            },
            _ => {}
        }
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
            Self::Prepare { commit: true, .. } => "pre-commit",
            Self::Prepare { .. } => "pre-abort",
            Self::Outcome { committed: true, .. } => "commit",
            Self::Outcome { .. } => "abort",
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
        id: "three-phase",
        summary: "three-phase commit: no crash blocks the other servers, but a partition breaks atomicity",
        documentation: include_str!("three_phase.md"),
        example: "causet simulate three-phase --faults partition --beyond",
    },
    paper: "Skeen, Nonblocking Commit Protocols (1981)",
    promises: &[Promise::new("bank", "linearizable")],
    options: &[ROUND, CHECKPOINT_AFTER, COLOCATED, ATTEMPT_TIMEOUT],
    workloads: &[TRANSFERS, AUDITS],
    invariants: BankAudit::<Server>::ALL,
    mutants: mutants::ALL,
    // Nothing that delays or loses a message: see above.
    tolerates: &[
        "duplicate",
        "crash",
        "crash-sending",
        "power-failure",
        "torn-write",
        "fsync-error",
        "disk-full",
        "clock-offset",
        "clock-jump",
    ],
    triggers: &["prepare", "pre-commit", "decide-commit", "commit", "abort", "take-over"],
    milestones: &["take-over"],
    ..SystemInfo::EMPTY
};
