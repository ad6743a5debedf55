//! The names of operations.

use super::ranges::{LISTS, MULTI_DELETES, MULTI_GETS, MULTI_PUTS, RANGE_DELETES};
use super::{Words, is_among};

/// Reads of a key.
pub const GETS: Words = &["get", "read", "load", "fetch", "lookup"];
const PUTS: Words = &["put", "write", "set", "store", "save", "update"];
/// Deletes of a key.
pub const DELETES: Words = &["delete", "remove", "del"];
/// Changes whose result is what the key had.
pub const EXCHANGES: Words = &["swap", "loadorstore", "loadanddelete", "putifabsent", "getandset", "getanddelete", "getset",
    "getdel"];
/// Operations whose result is whether they took effect.
pub const ATTEMPTS: Words = &["cas", "compareandswap", "compareandset", "compareanddelete", "putifabsent", "setnx", "replace"];
/// Tests for a key.
pub const CONTAINS: Words = &["contains", "containskey", "exists"];
/// Renewals of a lease.
pub const RENEWALS: Words = &["renew", "keepalive", "refresh", "extend"];
/// Changes whose value a client may choose itself, and record only in the return.
pub const LATE_INPUTS: Words = &["write", "add", "enqueue", "push", "insert", "transfer", "cas", "broadcast"];
/// Changes whose return repeats the input in Jepsen.
pub const ECHOES: Words = &["write", "broadcast", "add", "append", "put", "remove", "delete", "enqueue", "push", "insert",
    "transfer", "acquire", "release"];
/// The names of a queue's operations, which may also be those of a stack.
pub const COLLECTIONS: [Words; 2] = [&["enqueue", "push", "offer", "send", "produce"],
    &["dequeue", "pop", "poll", "receive", "consume"]];
/// Names of the same operation in different libraries, as models spell them.
pub const SYNONYMS: [Words; 21] = [
    GETS, PUTS, COLLECTIONS[0], COLLECTIONS[1], CONTAINS,
    LISTS, RANGE_DELETES, MULTI_GETS, MULTI_PUTS, MULTI_DELETES,
    &["delete", "remove", "del", "unset"],
    &["cas", "compare-and-set", "compare-and-swap", "swap"],
    &["acquire", "lock", "try-lock", "try-acquire", "acquire-lease", "grant"],
    &["release", "unlock", "release-lease", "revoke"],
    &["add", "increment", "inc", "incr"],
    &["put-if-absent", "set-if-absent", "insert-if-absent", "put-if-not-exists", "try-add"],
    &["load-or-store", "compute-if-absent", "get-or-put", "get-or-set", "get-or-add", "get-or-insert"],
    &["swap", "get-and-set", "get-set", "get-and-put", "exchange"],
    &["load-and-delete", "get-and-delete", "get-del", "get-and-remove"],
    &["compare-and-delete", "compare-and-remove"],
    &["renew", "renew-lease", "keep-alive", "refresh", "extend"],
];
/// Names that mean something else in some libraries: `swap` may be unconditional, and `inc` has no input.
pub const DOUBTFUL: Words = &["swap", "update", "increment", "inc", "incr"];

/// Whether an operation has an output and no input.
#[inline]
pub fn is_observation(function: &str) -> bool {
    let others = &["dequeue", "pop", "poll", "drain", "learn", "generate", "delete-min"];
    GETS.iter().chain(others).any(|name| name.eq_ignore_ascii_case(function))
}

/// Whether an operation reads several keys. Its input says which.
pub fn reads_keys(function: &str) -> bool {
    is_among(function, LISTS) || is_among(function, MULTI_GETS)
}

/// Whether an operation changes something, and returns nothing but its outcome.
pub fn has_no_result(function: &str) -> bool {
    let names = ["write", "put", "set", "append", "enqueue", "push", "insert", "add"];
    names.iter().any(|name| name.eq_ignore_ascii_case(function))
}

/// Whether a name in lower case is that of a change which only stores a value, such as `putifmatch`.
pub fn is_put(function: &str) -> bool {
    PUTS.iter().any(|name| function.contains(name)) && !EXCHANGES.contains(&function) && !ATTEMPTS.contains(&function)
}

/// Whether a name in lower case is that of an operation which asks for a lock or a lease.
pub fn is_acquire(function: &str) -> bool {
    function.contains("acquire") || matches!(function, "lock" | "trylock" | "grant")
}

/// Whether null as the result of a change says something about its key.
#[inline]
pub fn null_is_answer(function: &str) -> bool {
    // The commonest names are spared the comparisons.
    !matches!(function, "put" | "write" | "get" | "read" | "enqueue" | "dequeue" | "push" | "pop" | "txn")
        && (is_among(function, EXCHANGES) || is_among(function, &["setnx"]))
}
