//! Known bugs of two-phase commit. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "two-phase"
    DECISION_NOT_LOGGED = "decision-not-logged.txt" {
        summary: "the coordinator does not log that it has committed a transaction",
        rule: "a transaction is committed when its commit record is durable",
        anomaly: "after a crash the coordinator presumes an abort: one account has paid, the other received nothing",
        source: "Mohan, Lindsay, Obermarck (1986), §3",
    }
    COMMIT_BEFORE_FSYNC = "commit-before-fsync.txt" {
        summary: "the coordinator sends the commit before its log record is durable",
        rule: "a transaction is committed when its commit record is durable",
        anomaly: "after a crash the coordinator presumes an abort: one account has paid, the other received nothing",
        source: "Mohan, Lindsay, Obermarck (1986), §3",
    }
    VOTE_BEFORE_FSYNC = "vote-before-fsync.txt" {
        summary: "a participant votes yes before its prepare record is durable",
        rule: "a participant that has voted yes can commit, also after a crash",
        anomaly: "after a crash the participant has nothing to commit: its half of the transfer is lost",
        source: "Mohan, Lindsay, Obermarck (1986), §3",
    }
    ABORT_ON_TIMEOUT = "abort-on-timeout.txt" {
        summary: "a participant that has voted yes aborts if the outcome is late",
        rule: "a participant that has voted yes waits for the outcome",
        anomaly: "one participant aborts, the other commits",
        source: "Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), §7.4",
    }
    PRESUME_TOO_EARLY = "presume-too-early.txt" {
        summary: "the coordinator answers a question about a transaction that it has not decided with abort",
        rule: "abort is presumed only for transactions that are not in progress",
        anomaly: "recovery aborts a live transaction at one participant, then the coordinator commits it",
        source: "scalar-labs/scalardb#2135: recovery races with a live transaction",
    }
    REFUSAL_FORGOTTEN = "refusal-forgotten.txt" {
        summary: "a participant that has not voted tells another one that the transaction is aborted, and votes yes later",
        rule: "a participant that declares a transaction aborted never votes yes for it, also after a crash",
        anomaly: "cooperative termination aborts at one participant, then the coordinator commits",
        source: "Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), §7.4",
    }
    FORGET_AFTER_FIRST = "forget-after-first.txt" {
        summary: "the coordinator forgets a committed transaction when the first participant has acknowledged it",
        rule: "the coordinator remembers a commit until all participants have acknowledged it",
        anomaly: "a participant that asks late is told abort: its half of the transfer is lost",
        source: "Mohan, Lindsay, Obermarck (1986), §3",
    }
    OUTCOME_FORGOTTEN = "outcome-forgotten.txt" {
        summary: "a participant does not remember which transactions it has committed",
        rule: "a duplicate of a prepare message is recognized until the transaction has ended everywhere",
        anomaly: "half of a transfer happens twice",
        source: "a classic: at-least-once delivery without deduplication",
    }
    TIMEOUT_IS_YES = "timeout-is-yes.txt" {
        summary: "the coordinator commits although a vote is missing when the time is up",
        rule: "a missing vote is a no",
        anomaly: "the participant that never voted has nothing to commit: its half of the transfer is lost",
        source: "a classic: silence taken for consent",
    }
    UNLOCK_AT_VOTE = "unlock-at-vote.txt" {
        summary: "a participant releases its locks when it votes, not when it learns the outcome",
        rule: "locks are held until the outcome is known (strict two-phase locking)",
        anomaly: "a read sees one half of a transfer; every transfer is still atomic in the end",
        source: "Eswaran, Gray, Lorie, Traiger, The Notions of Consistency and Predicate Locks (1976)",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the coordinator performs a request again when the client repeats it",
        rule: "a request that was committed is answered, not performed again",
        anomaly: "a transfer happens twice",
        source: "jetcd#1444: retries without a session",
    }
}
