//! What several systems are built of: the log, replicated state machines with the sessions of their clients, both sides
//! of the clients' requests, channels, the transfer of snapshots, the rebuild of a lost disk, and a bank for transactions.

mod about;
mod agreement;
mod ballot;
mod bank;
mod binary;
mod channel;
mod client;
mod compaction;
mod counting;
mod item;
mod log;
mod machine;
mod proposals;
pub(crate) mod rebuild;
mod serving;
mod stream;
mod transfer;
mod workloads;

pub use about::{
    CHECKPOINT_AFTER, CLOCK_RATIO, LEADER, MOST_UNCOMMITTED, PIECE, SNAPSHOT_AFTER, TOLERATED, TOLERATED_WITH_BLOBS,
    TOLERATED_WITH_MEMBERSHIP, lease,
};
pub(crate) use about::{EVERYTHING, FLUSH, LARGE_LOG, ROWS, TRANSFER, known_bugs, stem};
pub use agreement::Agreement;
pub use ballot::Ballot;
pub(crate) use bank::ATTEMPT_TIMEOUT;
pub use bank::{
    AUDITS, Balances, BankAudit, BankClient, BankMessage, BankOrder, BankPart, BankRecord, BankReply, BankRequest,
    BankStep, Books, Ledger, Prepared, TRANSFERS, TransactionId,
};
pub(crate) use binary::{bytes_of, text_of};
pub use channel::{Channel, ChannelPiece};
pub(crate) use client::asks_and_replies;
pub use client::{Ask, ClientMessage, Reply, Result, SessionClient};
pub(crate) use compaction::Compaction;
pub use counting::{agreed, enough};
pub(crate) use item::Item;
pub use log::{Index, Log, LogEntry, Payload, Term};
pub use machine::kv::{Datum, Kv, Write};
pub use machine::{Applied, Command, Request, StateMachine, Store, Wire};
#[cfg(feature = "serve")]
pub(crate) use machine::{joined, syntax, transaction};
pub(crate) use machine::{keyspace, multi_key};
pub use proposals::Proposals;
pub use serving::{ExactlyOnce, Executed, Reader, Waiting, admit, answer, perform, reconfigure, redirect};
pub(crate) use stream::{Decoder, Encoder, Interruption, Streamed};
pub(crate) use transfer::{Assembly, Pacing};
pub use transfer::{Incoming, Outgoing, Piece, Reassembled};
pub use workloads::sends_commands;
pub use workloads::{APPEND, MIXED, READS};
pub(crate) use workloads::{EXPIRY, MULTI_KEY, TRANSACTIONS};
