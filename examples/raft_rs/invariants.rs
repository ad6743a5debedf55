//! Raft's guarantees, as reports that Causet checks across nodes and restarts.
//!
//! Clients see few of a consensus library's bugs. A node that forgets its vote harms them only if it then votes for a
//! second candidate, both candidates win, and both commit. An invariant fails at the first of these steps.
//!
//! | name | reports | guarantee |
//! |---|---|---|
//! | `leader` | `agree` | A term has at most one leader. |
//! | `vote` | `agree`; `promise` and `recovered` | A node votes once in a term, and remembers that after a crash. |
//! | `log` | `promise` and `recovered` | Acknowledged entries survive a crash. |
//! | `applied` | `agree`; `progress` | All nodes have the same state at an index, and all of them catch up. |
//! | `snapshot-installed` | `sometimes` | None; it shows that the search has tested snapshots. |
//!
//! The properties are named as in Figure 3 of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm".

use crate::kv::Registers;
use crate::lockstep::Host;
use crate::storage::LogStore;
use raft::INVALID_ID;
use raft::prelude::{Message, MessageType, Raft};

/// Durability: a restarted node still has everything that it has promised in [`on_send`].
///
/// The values come from the library, not from the records, so that its own recovery is tested too.
pub fn on_recovery(host: &mut Host, raft: &Raft<LogStore>) {
    let has_voted = raft.vote != INVALID_ID;
    host.recovered("vote", &[raft.term, u64::from(has_voted)]);
    host.recovered("log", &[raft.term, raft.raft_log.last_index()]);

    // Progress is judged by a node's last incarnation, which may have nothing left to apply.
    host.progress("applied", raft.raft_log.applied);

    // Causet can only warn about a name that it has seen.
    host.sometimes("snapshot-installed", false);
}

/// A vote or an acknowledgment binds a node from the moment that it is sent, even if the network then loses it.
///
/// Call this as the message leaves, not when the library creates it. In between, the node waits for its disk, and a
/// crash may rightly undo the vote or the entries. An earlier report would accuse a correct node.
pub fn on_send(host: &mut Host, message: &Message) {
    if message.reject {
        return;
    }

    match message.msg_type {
        // A candidate has voted for itself. Pre-votes have other message types, and bind nobody.
        MessageType::MsgRequestVote => on_vote(host, message, message.from),
        MessageType::MsgRequestVoteResponse => on_vote(host, message, message.to),

        // The leader counts this node toward a majority up to this index. The term comes first in the comparison,
        // because the leader of a later term may truncate entries that were acknowledged but never committed.
        MessageType::MsgAppendResponse => host.promise("log", &[message.term, message.index]),

        _ => {}
    }
}

fn on_vote(host: &mut Host, message: &Message, candidate: u64) {
    // Two votes by one node in one term could elect two leaders.
    host.agree("vote", [message.from, message.term], candidate);

    // That needs a rare schedule, so also require the vote to survive every crash. The 1 stands for "has voted":
    // after `[5, 1]`, a node may recover `[6, 0]`, a later term without a vote, but not `[5, 0]`.
    host.promise("vote", &[message.term, 1]);
}

/// Election Safety: at most one leader is elected in a term.
pub fn on_elected(host: &mut Host, raft: &Raft<LogStore>) {
    host.agree("leader", raft.term, raft.id);
}

/// Call this after each applied entry and each installed snapshot, with the index and term of the last entry included.
pub fn on_applied(host: &mut Host, index: u64, term: u64, registers: &Registers) {
    // State Machine Safety: no two nodes apply different entries at an index. Reporting the resulting state instead of
    // the entry also compares each snapshot with the log that it replaces. For a large state, report a hash.
    host.agree("applied", index, (term, registers));

    // Liveness: clients are content with a majority, so they never notice a follower that is stuck. This requires idle
    // followers to catch up, which they do here because each new leader commits an empty entry.
    host.progress("applied", index);
}

/// Coverage: a search in which no follower falls far enough behind says nothing about snapshots.
pub fn on_snapshot_installed(host: &mut Host) {
    host.sometimes("snapshot-installed", true);
}
