//! Known bugs of replicated key-value stores. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "kv"
    ONE_IS_STRONG = "one-is-strong.txt" {
        summary: "one replica is enough for reads and writes of strict levels",
        rule: "R + W > N: each read quorum shares a replica with each write quorum",
        anomaly: "stale read",
        source: "a classic: consistency level ONE taken for strong",
    }
    NO_WRITE_BACK = "no-write-back.txt" {
        summary: "a read returns the newest version without repairing the replicas that lack it",
        rule: "a strict read returns a version only when a quorum has it",
        anomaly: "new-old inversion: a read returns a new value, and a later read the old one",
        source: "Attiya, Bar-Noy, Dolev (1995), §3; CASSANDRA-10726",
    }
    SLOPPY_COUNTED = "sloppy-counted.txt" {
        summary: "hints at other servers count for the quorum of a strict write",
        rule: "only the replicas of a key count, since only their quorums share a server",
        anomaly: "stale read",
        source: "DeCandia et al. (2007), §4.6: a sloppy quorum does not intersect others",
    }
    ACK_BEFORE_FSYNC = "ack-before-fsync.txt" {
        summary: "a replica acknowledges a version before it is durable",
        rule: "what a replica acknowledges survives a crash",
        anomaly: "a completed write is lost",
        source: "a classic: periodic instead of batch commit log sync",
    }
    NEXT_DOES_NOT_WAIT = "next-does-not-wait.txt" {
        summary: "a client begins its next operation although its sequential write is not at a quorum",
        rule: "the operations of a client take effect in their order",
        anomaly: "two clients each miss the write that the other made before its read",
        source: "Attiya and Welch (1994), §4",
    }
    DEPENDENCIES_IGNORED = "dependencies-ignored.txt" {
        summary: "a client that reads a version does not remember what the version depends on",
        rule: "who has seen a write also sees what happened before it",
        anomaly: "an answer is visible without its question",
        source: "Bailis et al. (2013), §3",
    }
    TOKEN_LOST = "token-lost.txt" {
        summary: "a client that turns to another server does not say what its session has seen",
        rule: "the session token goes with every attempt",
        anomaly: "a client does not see its own write",
        source: "Terry et al. (1994), §4",
    }
    WALL_CLOCK = "wall-clock.txt" {
        summary: "the coordinator stamps versions with its own wall clock",
        rule: "a write has a higher clock than everything that its client has seen",
        anomaly: "a write is lost, because an older one has a later time",
        source: "Kingsbury, The trouble with timestamps (2013)",
    }
    HINT_OVERWRITES = "hint-overwrites.txt" {
        summary: "a replica takes over a hint although it has a newer version",
        rule: "versions are merged, wherever they come from",
        anomaly: "an old value returns",
        source: "a classic: hints replayed as new writes",
    }
    NO_TOMBSTONE = "no-tombstone.txt" {
        summary: "a replica removes a deleted key at once",
        rule: "a deletion is a version, which is kept until every replica has it",
        anomaly: "a deleted value returns from a replica that missed the deletion",
        source: "Apache Cassandra documentation: zombies and gc_grace_seconds",
    }
    LAST_CART_WINS = "last-cart-wins.txt" {
        summary: "of two concurrent versions of a cart, a replica keeps the items of the later one",
        rule: "a version replaces only versions that it includes; others are siblings",
        anomaly: "an added item disappears",
        source: "DeCandia et al. (2007), §4.4",
    }
    JOINS_EMPTY = "joins-empty.txt" {
        summary: "a server that joins answers strict reads before it has copied the data of its keys",
        rule: "quorums of the new ring include everything that was complete in the old one",
        anomaly: "stale read",
        source: "CASSANDRA-2434: a joining node may copy from a stale replica",
    }
}
