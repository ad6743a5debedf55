//! Known bugs of Spanner-style transactions. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "spanner"
    NO_COMMIT_WAIT = "no-commit-wait.txt" {
        summary: "the coordinator announces a commit at once",
        rule: "a commit is announced when its timestamp has passed on every clock",
        anomaly: "a transaction that starts after another one has returned is ordered before it: serializable, but not strictly",
        source: "Corbett and others (2012), §4.1.2",
    }
    CLOCKS_ARE_EXACT = "clocks-are-exact.txt" {
        summary: "servers take their clocks for exact: the uncertainty is 0",
        rule: "the true time lies between the bounds of TrueTime",
        anomaly: "a transaction that starts after another one has returned is ordered before it: serializable, but not strictly",
        source: "Corbett and others (2012), §3: TrueTime",
    }
    READ_AT_EARLIEST = "read-at-earliest.txt" {
        summary: "a read-only transaction takes the earliest possible time as its timestamp",
        rule: "the timestamp of a read is not earlier than its start",
        anomaly: "a read misses a transaction that had returned before: serializable, but not strictly",
        source: "Corbett and others (2012), §4.1.4",
    }
    PREPARED_IGNORED = "prepared-ignored.txt" {
        summary: "a snapshot read does not wait for prepared transactions with an earlier timestamp",
        rule: "a snapshot is complete when no transaction can still write to it",
        anomaly: "a read sees the writes of a transaction in one shard, but not in the other",
        source: "Corbett and others (2012), §4.1.3: the safe time of the transaction manager",
    }
    SAFE_BY_CLOCK = "safe-by-clock.txt" {
        summary: "the leader considers a timestamp safe when its clock has passed it",
        rule: "no later transaction gets a timestamp at which data was read, also after a change of the leader",
        anomaly: "a transaction changes a snapshot that was read before",
        source: "Corbett and others (2012), §4.1.1: the monotonicity invariant",
    }
    BELOW_PREPARE = "below-prepare.txt" {
        summary: "the coordinator does not raise the timestamp of a commit to those of the participants",
        rule: "a commit has no lower timestamp than any participant has promised",
        anomaly: "a transaction changes a snapshot that was read before",
        source: "Corbett and others (2012), §4.2.1",
    }
    UNLOCK_AT_PREPARE = "unlock-at-prepare.txt" {
        summary: "a participant releases the locks when it has prepared a transaction",
        rule: "locks are held until the decision is known (strict two-phase locking)",
        anomaly: "lost updates: two transactions read the same list and both append to it",
        source: "Corbett and others (2012), §4.2.1",
    }
    NO_READ_LOCKS = "no-read-locks.txt" {
        summary: "transactions lock what they write, but not what they read",
        rule: "a transaction that writes also locks what it reads",
        anomaly: "write skew: two transactions each read what the other one writes",
        source: "Corbett and others (2012), §4.1: reads in read-write transactions",
    }
    WOUNDS_PREPARED = "wounds-prepared.txt" {
        summary: "a participant aborts a prepared transaction itself if an older one needs its locks",
        rule: "only its coordinator can abort a prepared transaction",
        anomaly: "a transaction is committed in one shard and aborted in the other",
        source: "Rosenkrantz, Stearns, Lewis, System Level Concurrency Control for Distributed Database Systems (1978)",
    }
    VOTE_BEFORE_COMMIT = "vote-before-commit.txt" {
        summary: "a participant votes before its prepare entry is committed in the log of the shard",
        rule: "a participant that has voted can commit, also after a change of the leader",
        anomaly: "a committed transaction is missing in one shard",
        source: "Corbett and others (2012), §4.2.1",
    }
    ABORT_NOT_LOGGED = "abort-not-logged.txt" {
        summary: "a coordinator that does not know a transaction answers that it is aborted, without a log entry",
        rule: "an abort must be committed in the log of the coordinator's shard, like a commit",
        anomaly: "a deposed leader aborts a transaction that its successor commits",
        source: "Mohan, Lindsay, Obermarck (1986): presumed abort with one coordinator",
    }
    RETRY_IS_NEW = "retry-is-new.txt" {
        summary: "a client that gets no response sends its transaction again with another number",
        rule: "a transaction keeps its number until its client knows that it was aborted",
        anomaly: "the transaction happens twice",
        source: "jetcd#1444: retries without a session",
    }
}
