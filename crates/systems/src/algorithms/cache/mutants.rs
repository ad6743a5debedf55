//! Known bugs of caches. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "cache"
    NOT_INVALIDATED = "not-invalidated.txt" {
        summary: "a write that is applied does not remove the old value from the cache",
        rule: "a server removes a key from its cache when it applies a write to it",
        anomaly: "stale reads until the key is evicted, perhaps forever",
        source: "a classic of cache-aside designs",
    }
    STALE_FILL = "stale-fill.txt" {
        summary: "a value that was read from disk goes into the cache although a write has replaced it since",
        rule: "a value is cached only if no write to its key was applied while it was read",
        anomaly: "a stale value in the cache, which no later invalidation removes",
        source: "Nishtala and others, Scaling Memcache at Facebook (2013), §3.2.1: stale sets",
    }
    NO_READ_INDEX = "no-read-index.txt" {
        summary: "a hit is answered at once, without asking the leader for the read index",
        rule: "every read waits until the server has applied all writes that were committed before it",
        anomaly: "stale read at a replica that lags",
        source: "thesis §6.4",
    }
    KEPT_OVER_SNAPSHOT = "kept-over-snapshot.txt" {
        summary: "the cache survives the installation of a snapshot",
        rule: "a snapshot replaces all values, also those in the cache",
        anomaly: "stale reads at a replica that was down or cut off",
        source: "a classic: the entries that a snapshot replaces are never applied one by one",
    }
    UNBOUNDED_BATCH = "unbounded-batch.txt" {
        summary: "a server queues any number of writes for the next batch",
        rule: "the size of the writes that wait to be proposed and committed is limited",
        anomaly: "memory fills up while no majority responds",
        source: "etcd-io/raft MaxUncommittedEntriesSize",
    }
    TORN_MULTI_GET = "torn-multi-get.toml" {
        summary: "a read of several keys loads one row after the other, while writes are applied",
        rule: "a read of several keys takes all its values from one state",
        anomaly: "fractured read: a multi-get sees only a part of a multi-put",
        source: "a classic of caches that look up each key by itself",
    }
    EXPIRY_NOT_INVALIDATED = "expiry-not-invalidated.toml" {
        summary: "the leader's entry for overdue keys deletes their rows, but leaves them in the cache",
        rule: "an expiry invalidates a key, as a client's write does",
        anomaly: "an expired key comes back at a replica that has cached it",
        source: "a classic of caches in front of a store that deletes by itself",
    }
    FIRST_KEY_INVALIDATED = "first-key-invalidated.toml" {
        summary: "a transaction removes only the first of its keys from the cache",
        rule: "all keys of a transaction leave the cache in the step that applies it",
        anomaly: "reads see only a part of a transaction",
        source: "a classic of caches that expect one key in each command",
    }
}
