//! Known bugs of three-phase commit. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "three-phase"
    COMMIT_WITHOUT_ACKS = "commit-without-acks.txt" {
        summary: "the coordinator commits without waiting until all participants know that it will",
        rule: "nobody commits while a running participant does not know that all have voted yes",
        anomaly: "a crash cuts the announcement in half: one participant aborts, the others have committed",
        source: "Skeen, Nonblocking Commit Protocols (1981)",
    }
    DECIDE_AT_ONCE = "decide-at-once.txt" {
        summary: "the server that takes over decides without announcing its decision first",
        rule: "the server that takes over brings all participants to its own state before it decides",
        anomaly: "it crashes after its decision, and the next one decides differently",
        source: "Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), §7.5",
    }
    ABORT_AT_RECOVERY = "abort-at-recovery.txt" {
        summary: "a server aborts what it had prepared when it restarts, as with presumed abort",
        rule: "a restarted server asks the others, which may have committed in the meantime",
        anomaly: "the restarted server aborts its half of a transfer, the others commit theirs",
        source: "Skeen, Nonblocking Commit Protocols (1981)",
    }
    RECOVERED_TAKES_PART = "recovered-takes-part.txt" {
        summary: "a restarted server takes part in the termination of a transaction that it had prepared before its crash",
        rule: "only servers that have been running since they prepared the transaction may decide it",
        anomaly: "a server that missed the commit aborts while the others are down",
        source: "Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), §7.5",
    }
    NOT_ALL_BACK = "not-all-back.txt" {
        summary: "after a crash of all participants, a majority decides",
        rule: "if all participants have crashed, all have to be back before they decide, because each may have committed",
        anomaly: "a transfer is aborted that the missing participant has committed",
        source: "Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), §7.5",
    }
    VOTE_BEFORE_FSYNC = "vote-before-fsync.txt" {
        summary: "a participant votes yes before its prepare record is durable",
        rule: "a participant that has voted yes can commit, also after a crash",
        anomaly: "after a crash the participant has nothing to commit: its half of the transfer is lost",
        source: "Skeen, Nonblocking Commit Protocols (1981)",
    }
    UNLOCK_AT_VOTE = "unlock-at-vote.txt" {
        summary: "a participant releases its locks when it votes, not when it learns the outcome",
        rule: "locks are held until the outcome is known (strict two-phase locking)",
        anomaly: "a read sees one half of a transfer; every transfer is still atomic in the end",
        source: "Eswaran, Gray, Lorie, Traiger, The Notions of Consistency and Predicate Locks (1976)",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the coordinator performs a request again when the client repeats it",
        rule: "a request that was committed, or that may still be, is not performed again",
        anomaly: "a transfer happens twice",
        source: "jetcd#1444: retries without a session",
    }
}
