//! Known bugs of Paxos implementations. Each omits one rule.

use crate::algorithms::common::known_bugs;

const SIMPLE: &str = "Lamport, Paxos Made Simple (2001), §2.2";

known_bugs! { "paxos"
    IGNORE_ACCEPTED = "ignore-accepted.txt" {
        summary: "the proposer proposes its own value although the promises contained an accepted one",
        rule: "P2c: the proposer repeats the value with the highest ballot among the promises",
        anomaly: "two values are chosen",
        source: SIMPLE,
    }
    LOWEST_ACCEPTED = "lowest-accepted.txt" {
        summary: "of several accepted values, the proposer repeats the one with the lowest ballot",
        rule: "P2c: the proposer repeats the value with the highest ballot among the promises",
        anomaly: "two values are chosen",
        source: SIMPLE,
    }
    ACCEPT_LOWER_BALLOT = "accept-lower-ballot.txt" {
        summary: "the acceptor accepts a value although it has promised a higher ballot",
        rule: "P1a: the acceptor accepts nothing below its promise",
        anomaly: "two values are chosen",
        source: SIMPLE,
    }
    BALLOT_REUSE = "ballot-reuse.txt" {
        summary: "a restarted proposer counts its rounds from the beginning",
        rule: "a ballot is never used twice, also after a restart",
        anomaly: "two values are proposed in one ballot, and both are chosen",
        source: "Chandra et al., Paxos Made Live (2007)",
    }
    FORGET_PROMISE = "forget-promise.txt" {
        summary: "an acceptor forgets its promise when it restarts",
        rule: "promises are durable",
        anomaly: "two values are chosen",
        source: SIMPLE,
    }
    FORGET_VALUE = "forget-value.txt" {
        summary: "an acceptor forgets the value that it accepted when it restarts",
        rule: "accepted values are durable",
        anomaly: "two values are chosen",
        source: SIMPLE,
    }
    PROMISE_BEFORE_FSYNC = "promise-before-fsync.txt" {
        summary: "a promise is sent before it is durable",
        rule: "an acceptor's responses are durable before they are sent",
        anomaly: "after a crash the acceptor breaks its promise, and two values are chosen",
        source: "Lamport, Paxos Made Simple (2001), §2.5",
    }
    ACCEPT_BEFORE_FSYNC = "accept-before-fsync.txt" {
        summary: "an acceptance is sent before it is durable",
        rule: "an acceptor's responses are durable before they are sent",
        anomaly: "a crash removes a chosen value, and another one is chosen",
        source: "Lamport, Paxos Made Simple (2001), §2.5",
    }
    READ_NOT_COMPLETED = "read-not-completed.txt" {
        summary: "a learn returns a value that some acceptor has accepted, without completing the round",
        rule: "a learn completes the proposal that it finds, so that the value is chosen",
        anomaly: "a value is returned, and later another one",
        source: "scylladb/scylladb#6299",
    }
    LEARN_JOINS_ROUND = "learn-joins-round.txt" {
        summary: "a learn that arrives during phase 1 is answered from promises that were given before it arrived",
        rule: "a learn returns null only if a round that began after its call found no accepted value",
        anomaly: "stale read: null after a value was chosen and returned to another client",
        source: "a defect of this implementation, found by short event-triggered clogs",
    }
    HALF_MAJORITY = "half-majority.txt" {
        summary: "half of the servers, rounded down, counts as a majority",
        rule: "any two majorities share a server",
        anomaly: "two values are chosen",
        source: "a classic: n / 2 instead of n / 2 + 1",
    }
    STALE_ACCEPTED = "stale-accepted.txt" {
        summary: "acceptances of an earlier ballot are counted for the present one",
        rule: "a value is chosen when a majority accepts it in one ballot",
        anomaly: "a server learns a value that was not chosen",
        source: SIMPLE,
    }
}
