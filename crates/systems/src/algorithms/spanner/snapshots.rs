//! Reads at a timestamp: any replica answers them without locks, as soon as the data at the timestamp can't change any more.
//!
//! That is the case when the replica has applied a log entry with a later timestamp (the paper's `t_safe` of the Paxos state
//! machine), and no transaction is prepared that may still write one of the keys at or before the timestamp (that of the
//! transaction manager, §4.1.3, for each key).

use super::message::Message;
use super::tablet::Change;
use super::transaction::Timestamp;
use super::{Out, Server, mutants};
use crate::algorithms::common::Waiting;
use crate::node::NodeId;
use std::collections::BTreeSet;

/// A client's read.
pub struct SnapshotRead {
    pub waiting: Waiting,
    pub shard: u8,
    pub keys: BTreeSet<String>,
    pub at: Timestamp,
}

impl Server {
    /// A client's read arrives.
    pub(super) fn read(&mut self, read: SnapshotRead, out: &mut Out<'_>) {
        let SnapshotRead { shard, at, .. } = read;
        let reads = &mut self.replica_mut(shard).reads;
        // A client has one operation at a time, so it does not wait for an earlier read any more.
        reads.retain(|earlier| earlier.waiting.client != read.waiting.client);
        reads.push(read);
        if self.tablet(shard).closed() < at && !self.goes_by_clock(shard) {
            self.tell(shard, Message::Close { shard, at }, out);
        }
    }

    /// The known bug that a leader does not need a log entry to know that the past is over.
    fn goes_by_clock(&self, shard: u8) -> bool {
        self.setup.has(&mutants::SAFE_BY_CLOCK) && self.leads(shard)
    }

    /// A replica needs to know that no later transaction gets a timestamp up to this one.
    pub(super) fn close(&mut self, shard: u8, at: Timestamp, out: &mut Out<'_>) {
        if self.tablet(shard).closed() < at {
            self.propose(shard, Change::Close(at), out);
        }
    }

    /// Answers the reads whose data is complete.
    pub(super) fn answer_reads(&mut self, shard: u8, out: &mut Out<'_>) {
        let (earliest, _) = self.time(out);
        let tablet = self.tablet(shard);
        let closed = if self.goes_by_clock(shard) { tablet.closed().max(earliest) } else { tablet.closed() };
        let ignores_prepared = self.setup.has(&mutants::PREPARED_IGNORED);
        let is_ready = |read: &SnapshotRead| {
            read.at <= closed && (ignores_prepared || tablet.pending(&read.keys, read.at).next().is_none())
        };
        let reads = self.replica(shard).reads.iter();
        let ready: BTreeSet<NodeId> = reads.filter(|read| is_ready(read)).map(|read| read.waiting.client).collect();
        let reads = &mut self.replica_mut(shard).reads;
        let reads: Vec<_> = reads.extract_if(.., |read| ready.contains(&read.waiting.client)).collect();
        for read in reads {
            out.resume(read.waiting.span);
            if self.tablet(shard).may_have_dropped(&read.keys, read.at) {
                // The read fails when its client gives up, if that has not happened yet.
                continue;
            }
            out.note("snapshot-read", [("at", read.at.into())]);
            let lists = self.tablet(shard).read(&read.keys, read.at);
            out.send(read.waiting.client, Message::Lists { number: read.waiting.sequence, shard, lists });
            self.read.push(read);
        }
    }
}
