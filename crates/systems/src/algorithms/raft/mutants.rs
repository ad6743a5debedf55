//! Known bugs of Raft implementations. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "raft"
    LOCAL_READ = "local-read.txt" {
        summary: "a leader answers reads from its store without checking that it is still the leader",
        rule: "a leader checks that it is still the leader before it answers a read",
        anomaly: "stale read",
        source: "d-engine#381, redisraft#22; thesis §6.4",
    }
    FOLLOWER_READ = "follower-read.txt" {
        summary: "every server answers reads from its own store",
        rule: "a follower asks the leader from which index on a read is not stale",
        anomaly: "stale reads; later reads return older values",
        source: "thesis §6.4.1",
    }
    READ_INDEX_BEFORE_COMMIT = "read-index-before-commit.txt" {
        summary: "a new leader answers reads as of its commit index before it has committed an entry",
        rule: "a leader does not know what is committed until it has committed an entry of its own term",
        anomaly: "stale read after an election",
        source: "tikv/tikv#6340; thesis §6.4, step 1",
    }
    READ_INDEX_STALE_ACK = "read-index-stale-ack.txt" {
        summary: "responses to heartbeats that were sent before the read confirm it",
        rule: "only a round of heartbeats that began after the read arrived proves that the server was still the leader",
        anomaly: "stale read by a former leader",
        source: "thesis §6.4, step 3",
    }
    NO_STICKINESS = "lease-without-stickiness.txt" {
        summary: "servers vote although they have just heard from a leader",
        rule: "no server votes within the minimum election timeout after hearing from a leader",
        anomaly: "stale read under a lease",
        source: "thesis §4.2.3, §6.4.1",
    }
    LEASE_NO_MARGIN = "lease-no-margin.txt" {
        summary: "the lease lasts twice the minimum election timeout",
        rule: "a lease ends before another leader can be elected, by any clock",
        anomaly: "stale read under a lease",
        source: "thesis §6.4.1",
    }
    LEASE_DURING_TRANSFER = "lease-during-transfer.txt" {
        summary: "a leader relies on its lease although it has told another server to take over",
        rule: "voters ignore leases in an election that the leader asked for, so the lease ends there",
        anomaly: "stale read under a lease",
        source: "etcd-io/raft: lease reads and MsgTimeoutNow",
    }
    COMMIT_EARLIER_TERM = "commit-earlier-term.txt" {
        summary: "an entry of an earlier term is committed because a majority has it",
        rule: "only entries of the leader's own term are committed by counting",
        anomaly: "a committed entry is overwritten (figure 8 of the paper)",
        source: "§5.4.2; logcabin#44",
    }
    VOTE_NOT_PERSISTED = "vote-not-persisted.txt" {
        summary: "the vote is not persisted",
        rule: "term and vote are durable before a message depends on them",
        anomaly: "a restarted server votes twice; two leaders in a term",
        source: "figure 2",
    }
    VOTE_BEFORE_FSYNC = "vote-before-fsync.txt" {
        summary: "the response to a candidate does not wait until the vote is durable",
        rule: "term and vote are durable before a message depends on them",
        anomaly: "a restarted server votes twice; two leaders in a term",
        source: "figure 2",
    }
    ACK_BEFORE_FSYNC = "ack-before-fsync.txt" {
        summary: "a follower acknowledges entries before they are durable",
        rule: "an acknowledged entry survives a crash",
        anomaly: "an acknowledged write is lost",
        source: "figure 2; thesis §10.2.1",
    }
    IGNORE_PREV_TERM = "ignore-prev-term.txt" {
        summary: "the term of the entry before the new ones is not checked",
        rule: "entries are accepted only if the entry before them has the same index and term as the leader's",
        anomaly: "logs diverge",
        source: "figure 2, AppendEntries 2",
    }
    TRUNCATE_ALWAYS = "truncate-always.txt" {
        summary: "a follower removes all entries after the new ones, even if they don't conflict",
        rule: "a follower removes only entries that conflict with the leader's",
        anomaly: "a delayed message removes a committed entry",
        source: "figure 2, AppendEntries 3",
    }
    HALF_MAJORITY = "half-majority.txt" {
        summary: "half of the servers, rounded down, counts as a majority",
        rule: "any two majorities share a server",
        anomaly: "two leaders in a term",
        source: "a classic: n / 2 instead of n / 2 + 1",
    }
    NO_UP_TO_DATE_CHECK = "no-up-to-date-check.txt" {
        summary: "a server votes without comparing the candidate's log with its own",
        rule: "a server votes only for a candidate whose log is at least as up to date as its own",
        anomaly: "committed entries are lost",
        source: "§5.4.1",
    }
    COMMIT_TO_LEADER_INDEX = "commit-to-leader-index.txt" {
        summary: "a follower commits up to the leader's commit index, even where its log may differ from the leader's",
        rule: "a follower commits at most up to the last new entry",
        anomaly: "two servers commit different entries at an index",
        source: "figure 2, AppendEntries 5",
    }
    STALE_VOTE_COUNTED = "stale-vote-counted.txt" {
        summary: "votes of an earlier term are counted",
        rule: "only responses of the present term count",
        anomaly: "two leaders in a term",
        source: "figure 2, rules for candidates",
    }
    STALE_APPEND_COUNTED = "stale-append-counted.txt" {
        summary: "acknowledgments of an earlier term are counted",
        rule: "only responses of the present term count",
        anomaly: "an entry is committed that no majority has",
        source: "figure 2, rules for leaders",
    }
    ACK_BEFORE_COMMIT = "ack-before-commit.txt" {
        summary: "the client gets its response when the command is in the leader's log",
        rule: "a write is acknowledged after it is committed",
        anomaly: "an acknowledged write is lost",
        source: "§5.3",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the store ignores sessions",
        rule: "a request that is sent again is not executed again",
        anomaly: "a request that is sent again is executed twice",
        source: "thesis §6.3; etcd-io/jetcd",
    }
    SNAPSHOT_OFF_BY_ONE = "snapshot-off-by-one.txt" {
        summary: "a snapshot lacks the last entry that it claims to include",
        rule: "a snapshot is the state after the index that it names",
        anomaly: "a write is missing after a restart or after the snapshot was installed",
        source: "§7",
    }
    SNAPSHOT_WITHOUT_SESSIONS = "snapshot-without-sessions.txt" {
        summary: "a snapshot does not include the sessions",
        rule: "sessions are part of the state",
        anomaly: "a request that is sent again is executed twice after a restore",
        source: "thesis §6.3",
    }
    SINGLE_WITHOUT_COMMIT = "single-change-without-commit.txt" {
        summary: "a leader adds or removes a server before it has committed an entry of its term",
        rule: "a leader commits an entry of its term before it changes the membership",
        anomaly: "two majorities without a common server",
        source: "Ongaro, bug in single-server membership changes (2015)",
    }
    CONFIG_AT_COMMIT = "config-at-commit.txt" {
        summary: "a configuration is in force only when it is committed",
        rule: "a server uses the latest configuration in its log",
        anomaly: "two majorities without a common server",
        source: "§6; thesis §4.1",
    }
    UNREPLICATED_PROGRESS = "unreplicated-progress.txt" {
        summary: "entries count as replicated as soon as they are sent",
        rule: "entries count as replicated when they are acknowledged",
        anomaly: "an entry is committed that no majority has",
        source: "databendlabs/openraft#1802",
    }
    SHORT_TIMEOUT = "short-election-timeout.txt" {
        summary: "election timeouts are about as long as the interval between heartbeats",
        rule: "the election timeout is much longer than a round trip",
        anomaly: "leaders are replaced all the time, and no operation succeeds",
        source: "§5.6",
    }
    UNLIMITED_PROPOSALS = "unlimited-proposals.txt" {
        summary: "a leader accepts any number of proposals",
        rule: "the size of uncommitted proposals is limited",
        anomaly: "memory fills up while no majority responds",
        source: "etcd-io/raft MaxUncommittedEntriesSize",
    }
    NO_PRE_VOTE = "no-pre-vote.txt" {
        summary: "a server that does not hear the leader starts an election at once, and all others take part",
        rule: "a server that only some others can't reach is not deposed: pre-vote, and no votes while a leader is heard",
        anomaly: "while one link is down, leaders depose each other, and no operation succeeds",
        source: "thesis §9.6; Cloudflare, A Byzantine failure in the real world (2020)",
    }
    NO_CHECK_QUORUM = "no-check-quorum.txt" {
        summary: "a leader stays in office although no majority answers it",
        rule: "a leader that does not hear from a majority within an election timeout steps down",
        anomaly: "a leader that can send but not receive prevents elections, and no operation succeeds",
        source: "thesis §6.2; etcd-io/raft CheckQuorum",
    }
    NO_STEP_DOWN = "no-step-down.txt" {
        summary: "a leader that learns of a later term adopts the term, but stays the leader",
        rule: "a server that learns of a later term becomes a follower",
        anomaly: "two leaders in a term; an acknowledged write is lost",
        source: "figure 2, rules for all servers",
    }
    VOTE_RESET = "vote-reset.txt" {
        summary: "a server forgets its vote when it hears from the leader",
        rule: "a server votes for one candidate in a term; only a new term resets its vote",
        anomaly: "two leaders in a term; an acknowledged write is lost",
        source: "figure 2, RequestVote 2",
    }
    ANY_MESSAGE_RESETS_TIMER = "any-message-resets-timer.toml" {
        summary: "every message resets the election timer, also that of a client",
        rule: "only the present leader and a granted vote reset the election timer",
        anomaly: "while clients look for the leader, no server stands for election, and no operation succeeds",
        source: "figure 2, rules for followers",
    }
    TRUNCATED_DURING_TRANSFER = "truncated-during-transfer.txt" {
        summary: "a leader removes all entries that its latest snapshot includes, even while it sends an older snapshot",
        rule: "a leader keeps the entries after a snapshot until the follower that receives it has them",
        anomaly: "a follower needs one snapshot after the other, and does not count when another server fails",
        source: "databendlabs/openraft#1706",
    }
    INDEX_BEFORE_STATE = "index-before-state.txt" {
        summary: "the index of a snapshot is durable before its state is",
        rule: "the state and the index of the last entry that it includes are saved in one write",
        anomaly: "after a crash between the two writes, entries count as applied that are missing in the state",
        source: "etcd 3.5, postmortem of the data inconsistency (etcd-io/etcd#13766)",
    }
    EXPIRY_NOT_LOGGED = "expiry-not-logged.toml" {
        summary: "a read hides the keys that are overdue by its server's clock, and no entry deletes them",
        rule: "a key has expired only when an entry that deletes it is committed",
        anomaly: "an expired key comes back after a failover, or when a clock is set back",
        source: "a classic: the result of a replicated state machine must not depend on a local clock",
    }
    BATCH_NOT_ISOLATED = "batch-not-isolated.toml" {
        summary: "transactions that are committed together all take their results from the state before them",
        rule: "a transaction sees the effects of all earlier entries",
        anomaly: "write skew: two transactions each miss the write of the other",
        source: "a classic of applying entries in a batch whose reads don't see its writes",
    }
}
