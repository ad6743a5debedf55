//! Known bugs of Zab and of ZooKeeper. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "zab"
    NEWLEADER_ACK_BEFORE_FSYNC = "newleader-ack-before-fsync.txt" {
        summary: "a follower acknowledges NEWLEADER before the leader's history is durable",
        rule: "the history and its epoch are durable before NEWLEADER is acknowledged",
        anomaly: "a committed transaction is lost when followers crash",
        source: "ZOOKEEPER-4646: transactions are logged by another thread while the acknowledgement goes out",
    }
    HISTORY_AFTER_UPTODATE = "history-after-uptodate.txt" {
        summary: "a follower writes the leader's history to disk only when UPTODATE arrives",
        rule: "the history and its epoch are durable before NEWLEADER is acknowledged",
        anomaly: "the leader relies on a history that only its own disk has",
        source: "ZOOKEEPER-3911: data inconsistency caused by DIFF sync of the uncommitted log",
    }
    EPOCH_BEFORE_HISTORY = "epoch-before-history.txt" {
        summary: "a follower writes the new epoch first, and the history that belongs to it later",
        rule: "if an epoch is on disk, so is the history of that epoch",
        anomaly: "a crash between the two writes leaves a short history with a high epoch, which wins elections",
        source: "ZOOKEEPER-4643",
    }
    DIFF_LOGGED_LATE = "diff-logged-late.txt" {
        summary: "after a DIFF, a follower acknowledges NEWLEADER while another thread still writes the transactions",
        rule: "the history and its epoch are durable before NEWLEADER is acknowledged",
        anomaly: "a follower that crashes then wins the election by its epoch, and others remove transactions that they had written",
        source: "ZOOKEEPER-4785: a race in Learner.syncWithLeader",
    }
    ACK_BEFORE_NEWLEADER = "ack-before-newleader.txt" {
        summary: "a follower acknowledges the transactions of a DIFF one by one, before NEWLEADER",
        rule: "the first packet that a follower acknowledges is NEWLEADER",
        anomaly: "the leader considers this an error and steps down, repeatedly",
        source: "ZOOKEEPER-4685",
    }
    DIFF_HOLE = "diff-hole.txt" {
        summary: "a leader does not send the transactions that it received by DIFF itself",
        rule: "a leader sends its whole history",
        anomaly: "followers lack transactions that were committed",
        source: "ZOOKEEPER-4925: transactions of a DIFF are not put into committedLog",
    }
    OLD_EPOCH_ACCEPTED = "old-epoch-accepted.txt" {
        summary: "a follower accepts proposals of a leader that it does not follow any more",
        rule: "a follower accepts proposals only of the epoch that it follows",
        anomaly: "histories diverge",
        source: "step 3.2 of the paper, whose channels lose the messages of an old leader",
    }
    ACCEPTED_NOT_PERSISTED = "accepted-not-persisted.txt" {
        summary: "the accepted epoch is not persisted",
        rule: "the accepted epoch is durable",
        anomaly: "two leaders are established in an epoch",
        source: "step 1.3 of the paper; ZooKeeper's acceptedEpoch file",
    }
    NO_HISTORY_CHECK = "no-history-check.txt" {
        summary: "neither the election nor discovery compares the histories",
        rule: "the history of a new epoch is the best one of a quorum",
        anomaly: "committed transactions are removed",
        source: "step 2.1 of the paper; ZooKeeper compares twice, in totalOrderPredicate and in Leader.waitForEpochAck",
    }
    VOTE_BY_NUMBER = "vote-by-number.txt" {
        summary: "the election ignores histories: it elects the server with the highest number, which discovery then rejects",
        rule: "a vote is better if it has the later epoch, then the longer history",
        anomaly: "a server that lags behind is elected and gives up, repeatedly, and no operation succeeds",
        source: "ZooKeeper's fast leader election, totalOrderPredicate",
    }
    UNSYNCHRONISED_BROADCAST = "unsynchronised-broadcast.txt" {
        summary: "a leader begins to broadcast before a quorum has acknowledged NEWLEADER",
        rule: "broadcast begins when the leader's history is on the disks of a quorum",
        anomaly: "a history that only the leader has is considered committed",
        source: "step 2.3 of the paper",
    }
    TRUNC_SKIPPED = "trunc-skipped.txt" {
        summary: "a follower keeps its transactions where the leader's history differs",
        rule: "a follower removes transactions that the leader does not have (TRUNC)",
        anomaly: "histories diverge",
        source: "phase 2 of ZooKeeper; ZOOKEEPER-2845 is one way to it",
    }
    ACK_BEFORE_FSYNC = "ack-before-fsync.txt" {
        summary: "a follower acknowledges a proposal before it is durable",
        rule: "an acknowledged transaction survives a crash",
        anomaly: "a committed transaction is lost",
        source: "step 3.2 of the paper",
    }
    HALF_MAJORITY = "half-majority.txt" {
        summary: "half of the servers, rounded down, counts as a quorum",
        rule: "any two quorums have a server in common",
        anomaly: "two leaders with different histories",
        source: "a classic: n / 2 instead of n / 2 + 1",
    }
    COMMIT_WITHOUT_QUORUM = "commit-without-quorum.txt" {
        summary: "a leader commits a transaction as soon as it proposes it",
        rule: "a committed transaction is on the disks of a quorum",
        anomaly: "an acknowledged write is lost with the leader",
        source: "step 3.3 of the paper",
    }
    LOCAL_READ = "local-read.txt" {
        summary: "a leader answers reads from its store without a broadcast",
        rule: "a read waits for a transaction that is broadcast after the read arrived",
        anomaly: "stale read by a former leader",
        source: "ZOOKEEPER-1675: sync is not a quorum operation",
    }
    READ_GOES_BACK = "read-goes-back.txt" {
        summary: "with local reads, a server answers even if the client has seen a later state elsewhere",
        rule: "a client never sees an earlier state than before",
        anomaly: "a client does not see its own write",
        source: "ZooKeeper's servers refuse a session with a later zxid (ZooKeeperServer.processConnectRequest)",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the store ignores sessions",
        rule: "a request that is sent again is not executed again",
        anomaly: "a request that is sent again is executed twice",
        source: "Ongaro's thesis §6.3; etcd-io/jetcd",
    }
    SNAPSHOT_WITHOUT_SESSIONS = "snapshot-without-sessions.txt" {
        summary: "a snapshot does not include the sessions",
        rule: "sessions are part of the state",
        anomaly: "a request that is sent again is executed twice after a restore",
        source: "Ongaro's thesis §6.3",
    }
}
