//! Known bugs of chain replication. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "chain"
    READ_BEFORE_TAIL = "read-before-tail.txt" {
        summary: "a server before the tail answers reads with the last update that it knows to be committed",
        rule: "only the tail knows which updates are committed",
        anomaly: "stale read: an update that its client has seen succeed is missing",
        source: "van Renesse, Schneider (2004), §2.3",
    }
    DIRTY_READ = "dirty-read.txt" {
        summary: "a server answers reads with its newest update, although the tail may not have it",
        rule: "a value is returned only when all servers have it",
        anomaly: "a value is returned, then an older one",
        source: "Terrace, Freedman, Object Storage on CRAQ (2009), §2.3",
    }
    NO_SEQUENCE_CHECK = "no-sequence-check.txt" {
        summary: "a server takes every update from its predecessor, whatever its number is",
        rule: "a server takes only the next update",
        anomaly: "the servers disagree about the order of updates",
        source: "van Renesse, Schneider (2004), §3.3",
    }
    ACK_AT_HEAD = "ack-at-head.txt" {
        summary: "the head answers a write before it has passed through the chain",
        rule: "the tail answers a write",
        anomaly: "the head crashes, and an acknowledged write is lost",
        source: "van Renesse, Schneider (2004), §2.3",
    }
    IN_FLIGHT_DROPPED = "in-flight-dropped.txt" {
        summary: "a server forgets the updates that are not committed when the chain changes",
        rule: "updates in flight are sent again to the new successor",
        anomaly: "the tail has committed an update that the head does not know: a write is lost",
        source: "van Renesse, Schneider (2004), §3.3",
    }
    REMOVED_TAIL_SERVES = "removed-tail-serves.txt" {
        summary: "the tail answers reads without asking whether it is still the tail",
        rule: "a tail that was replaced does not answer reads",
        anomaly: "stale read from a server that is not in the chain any more",
        source: "van Renesse, Schneider (2004), §3",
    }
    TAIL_FORGETS = "tail-forgets.txt" {
        summary: "a tail that was restarted answers reads before it knows which updates are committed",
        rule: "a read sees every update that any tail has committed",
        anomaly: "stale read while another server joins",
        source: "found by simulation: van Renesse, Schneider (2004) has no restarts",
    }
    FORWARD_BEFORE_FSYNC = "forward-before-fsync.txt" {
        summary: "a server passes an update on before it has logged it",
        rule: "a server has every update that the servers after it have, also after a crash",
        anomaly: "a crash removes an update at one server that the tail has committed",
        source: "a classic: acknowledge before fsync",
    }
    JOIN_WITHOUT_DATA = "join-without-data.txt" {
        summary: "a server becomes the tail before it has copied the data",
        rule: "a new tail has every committed update",
        anomaly: "the new tail does not have what clients have written",
        source: "van Renesse, Schneider (2004), §3.4",
    }
    NO_DEDUP = "no-dedup.txt" {
        summary: "the head takes a repeated request for a new one",
        rule: "a request is performed once, also if its response was lost",
        anomaly: "a write happens twice",
        source: "jetcd#1444: retries without a session",
    }
}
