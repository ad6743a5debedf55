//! Known bugs of Multi-Paxos implementations. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "multi-paxos"
    IGNORE_FOUND = "ignore-found.txt" {
        summary: "a new leader proposes new values in slots for which the promises contained accepted ones",
        rule: "phase 2 repeats the value with the highest ballot among the promises",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Simple, §2.2, P2c; phase 1 skipped for recovered slots",
    }
    LOWEST_ACCEPTED = "lowest-accepted.txt" {
        summary: "of several accepted values, the new leader repeats the one with the lowest ballot",
        rule: "phase 2 repeats the value with the highest ballot among the promises",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Simple, §2.2, P2c",
    }
    HOLES_LEFT = "holes-left.txt" {
        summary: "a new leader does not fill empty slots between those that it repeats",
        rule: "a new leader fills empty slots with no-ops",
        anomaly: "no later slot can be applied, and no operation succeeds",
        source: "Paxos Made Simple, §3",
    }
    APPLY_OVER_HOLES = "apply-over-holes.txt" {
        summary: "a server applies a slot as soon as it is chosen, even if earlier slots are missing",
        rule: "slots are applied in order",
        anomaly: "servers apply commands in different orders",
        source: "Paxos Made Simple, §3; a classic of pipelined implementations",
    }
    BALLOT_REUSE = "ballot-reuse.txt" {
        summary: "a restarted server counts its rounds from the beginning",
        rule: "a ballot is never used twice, also after a restart",
        anomaly: "two values are proposed in one ballot",
        source: "Paxos Made Live, §4",
    }
    FORGET_PROMISE = "forget-promise.txt" {
        summary: "an acceptor forgets its promise when it restarts",
        rule: "promises are durable",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Simple, §2.5",
    }
    PROMISE_BEFORE_FSYNC = "promise-before-fsync.txt" {
        summary: "a promise is sent before it is durable",
        rule: "promises and acceptances are durable before they are sent",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Live, §4",
    }
    ACCEPT_BEFORE_FSYNC = "accept-before-fsync.txt" {
        summary: "an acceptance is sent before it is durable",
        rule: "promises and acceptances are durable before they are sent",
        anomaly: "an acknowledged write is lost",
        source: "Paxos Made Live, §4",
    }
    ACCEPT_LOWER_BALLOT = "accept-lower-ballot.txt" {
        summary: "an acceptor accepts a value although it has promised a higher ballot",
        rule: "an acceptor accepts nothing below its promise",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Simple, §2.2, P1a",
    }
    STALE_ACCEPTED = "stale-accepted.txt" {
        summary: "acceptances of an earlier ballot of the same leader are counted",
        rule: "only acceptances of the present ballot count",
        anomaly: "a value counts as chosen although no quorum has accepted it",
        source: "Paxos Made Simple, §2.2",
    }
    HALF_MAJORITY = "half-majority.txt" {
        summary: "half of the acceptors, rounded down, counts as a quorum",
        rule: "any two quorums share an acceptor",
        anomaly: "two values are chosen for a slot",
        source: "a classic: n / 2 instead of n / 2 + 1",
    }
    LEARN_ANY_BALLOT = "learn-any-ballot.txt" {
        summary: "when a slot is chosen, a server applies the value that it has accepted there in any ballot",
        rule: "only a value that was accepted in the leader's ballot is known to be the chosen one",
        anomaly: "two servers apply different values for a slot",
        source: "The Part-Time Parliament, §3.1; Paxos Made Live, §4.1",
    }
    TRIMMED_AS_EMPTY = "trimmed-as-empty.txt" {
        summary: "slots that an acceptor has removed after a snapshot are considered empty",
        rule: "removed slots are decided, and have to be learned",
        anomaly: "two values are chosen for a slot",
        source: "Paxos Made Live, §5.1",
    }
    ACK_BEFORE_CHOSEN = "ack-before-chosen.txt" {
        summary: "the client gets its response when its command is proposed",
        rule: "a write is acknowledged after it is chosen",
        anomaly: "an acknowledged write is lost",
        source: "Paxos Made Simple, §3",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the store ignores sessions",
        rule: "a request that is sent again is not executed again",
        anomaly: "a request that is sent again is executed twice",
        source: "etcd-io/jetcd; Ongaro's thesis, §6.3",
    }
    SNAPSHOT_WITHOUT_SESSIONS = "snapshot-without-sessions.txt" {
        summary: "a snapshot does not include the sessions",
        rule: "sessions are part of the state",
        anomaly: "a request that is sent again is executed twice after a restore",
        source: "Ongaro's thesis, §6.3",
    }
    SNAPSHOT_WITHOUT_PENDING = "snapshot-without-pending.txt" {
        summary: "a snapshot does not include configurations that are chosen but not in force yet",
        rule: "configurations are part of the state as soon as they are chosen",
        anomaly: "two quorums without a common acceptor",
        source: "Reconfiguring a State Machine, §4",
    }
    CONFIG_AT_ONCE = "config-at-once.txt" {
        summary: "a new configuration is in force from the next slot on",
        rule: "a configuration that is chosen in slot i is in force from slot i + α on",
        anomaly: "two quorums without a common acceptor",
        source: "Reconfiguring a State Machine, §4",
    }
    BEYOND_ALPHA = "beyond-alpha.txt" {
        summary: "a leader proposes any number of slots ahead, with the last configuration that it knows",
        rule: "slot i is proposed only when all slots up to i - α are known",
        anomaly: "two quorums without a common acceptor",
        source: "Reconfiguring a State Machine, §4",
    }
    PHASE_ONE_NOT_EXTENDED = "phase-one-not-extended.txt" {
        summary: "a leader does not ask new members for promises",
        rule: "a value is proposed only with promises of a quorum of the slot's configuration",
        anomaly: "two values are chosen for a slot",
        source: "Reconfiguring a State Machine, §4",
    }
    LOCAL_READ = "local-read.txt" {
        summary: "a leader answers reads from its store without checking that it is still the leader",
        rule: "a read goes through the log, or relies on a lease",
        anomaly: "stale read by a former leader",
        source: "Paxos Made Live, §5.2",
    }
    LEASE_NO_MARGIN = "lease-no-margin.txt" {
        summary: "the lease lasts twice as long as acceptors refuse promises to others",
        rule: "a lease ends before another leader can be elected, by any clock",
        anomaly: "stale read under a lease",
        source: "Paxos Made Live, §5.2",
    }
    NO_STICKINESS = "lease-without-stickiness.txt" {
        summary: "acceptors give promises although they have just heard from a leader",
        rule: "no server gives a promise within an election timeout after hearing from a leader",
        anomaly: "stale read under a lease",
        source: "Paxos Made Live, §5.2",
    }
    LEASE_BEFORE_RECOVERY = "lease-before-recovery.txt" {
        summary: "a new leader answers reads under its lease before it has applied the values of phase 1",
        rule: "a lease is valid when everything that may have been chosen before is applied",
        anomaly: "stale read after a change of the leader",
        source: "Paxos Made Live, §5.2; tikv/tikv#6340",
    }
}
