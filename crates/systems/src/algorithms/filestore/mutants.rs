//! Known bugs of replicated file stores. Each omits one rule.

use crate::algorithms::common::known_bugs;

const INTEGRITY: &str = "Ghemawat, Gobioff, Leung (2003), §5.2";

known_bugs! { "filestore"
    CHECKSUM_IGNORED = "checksum-ignored.txt" {
        summary: "a server does not verify the checksum of a chunk when it reads it",
        rule: "a reader gets only bytes that fit their checksum",
        anomaly: "corrupt read",
        source: INTEGRITY,
    }
    STALE_LENGTH = "stale-length.txt" {
        summary: "the checksum of an extended chunk covers only its old length",
        rule: "a checksum covers all bytes of a chunk",
        anomaly: "corrupt read of what was appended",
        source: INTEGRITY,
    }
    COPY_UNVERIFIED = "copy-unverified.txt" {
        summary: "a chunk that is read for a copy gets a new checksum, whatever it contains",
        rule: "a copy is verified with the checksum of the original",
        anomaly: "a repair spreads damage: corrupt read from a server whose disk is good",
        source: INTEGRITY,
    }
    VERSION_IGNORED = "version-ignored.txt" {
        summary: "an append replaces the file whatever its version is",
        rule: "a change is committed only if the file is still as the client has read it",
        anomaly: "a completed append is lost",
        source: "a classic: lost update",
    }
    ACK_BEFORE_FSYNC = "ack-before-fsync.txt" {
        summary: "a server acknowledges a chunk before it is durable",
        rule: "a committed version consists of durable chunks",
        anomaly: "after a power failure, a file can't be read any more",
        source: "a classic: acknowledge before fsync",
    }
    COLLECTED_EARLY = "collected-early.txt" {
        summary: "a server deletes all chunks that no file has, also those of a write in progress",
        rule: "a chunk is garbage only when no version can contain it any more",
        anomaly: "a file can't be read any more",
        source: "Ghemawat, Gobioff, Leung (2003), §4.4",
    }
    SHADOW_MASTER = "shadow-master.txt" {
        summary: "every server opens files, with the names that it happens to know",
        rule: "only the master knows the present version of a file",
        anomaly: "stale read",
        source: "Ghemawat, Gobioff, Leung (2003), §5.1.3: shadow masters",
    }
}
