//! The names that Elle and the literature have for levels.

use super::{Decide, PropertyEntry, TimeUse};
use std::sync::LazyLock;

/// Other names of levels that have a method here.
const SYNONYMS: [(&str, &str); 23] = [
    ("linearizability", "linearizable"),
    ("sequential-consistency", "sequential"),
    ("causal-consistency", "causal"),
    ("eventual-consistency", "eventual"),
    ("durability", "durable"),
    ("serializability", "serializable"),
    ("strict-serializability", "strict-serializable"),
    ("strong-serializable", "strict-serializable"),
    ("PL-SS", "strict-serializable"),
    ("session-serializable", "strong-session-serializable"),
    ("conflict-serializable", "serializable"),
    ("view-serializable", "serializable"),
    ("1SR", "serializable"),
    ("PL-3", "serializable"),
    ("PL-2.99", "repeatable-read"),
    ("PL-SI", "snapshot-isolation"),
    ("consistent-view", "parallel-snapshot-isolation"),
    ("PL-2+", "parallel-snapshot-isolation"),
    ("causal-cerone", "transactional-causal"),
    ("PL-CS", "cursor-stability"),
    ("strong-session-PL-2", "strong-session-read-committed"),
    ("PL-2", "read-committed"),
    ("PL-1", "read-uncommitted"),
];

/// Levels without a method here: their names, the nearest stronger level that has one, and the nearest weaker one.
const BOUNDED: [(&[&str], &str, &str); 9] = [
    (&["update-serializable", "PL-3U"], "serializable", "parallel-snapshot-isolation"),
    (&["forward-consistent-view", "PL-FCV"], "snapshot-isolation", "parallel-snapshot-isolation"),
    (&["prefix"], "strong-session-snapshot-isolation", "read-atomic"),
    (&["update-atomic"], "parallel-snapshot-isolation", "read-atomic"),
    (&["monotonic-view", "PL-2L"], "parallel-snapshot-isolation", "read-committed"),
    (&["monotonic-snapshot-read", "PL-MSR"], "snapshot-isolation", "read-committed"),
    (&["strong-read-committed", "strong-PL-2"], "strong-snapshot-isolation", "strong-session-read-committed"),
    (&["strong-read-uncommitted", "strong-PL-1"], "strong-snapshot-isolation", "read-uncommitted"),
    (&["strong-session-read-uncommitted", "strong-session-PL-1"], "strong-session-read-committed", "read-uncommitted"),
];

/// The property that has this other name. A keyword's colon and the letter case do not matter.
pub(super) fn find(name: &str) -> Option<&'static PropertyEntry> {
    static ENTRIES: LazyLock<[PropertyEntry; BOUNDED.len()]> = LazyLock::new(|| {
        BOUNDED.map(|(names, stronger, weaker)| PropertyEntry {
            id: names[0],
            summary: "a level between two others",
            documentation: "It holds if the stronger level does, and it is violated if the weaker one is.",
            time: if names[0].starts_with("strong-read") { TimeUse::Order } else { TimeUse::None },
            weaker: None,
            decide: Decide::Between(stronger, weaker),
        })
    });
    let is_it = |known: &str| known.eq_ignore_ascii_case(name.strip_prefix(':').unwrap_or(name));
    let id = SYNONYMS.iter().find(|(synonym, _)| is_it(synonym)).map(|(_, id)| *id);
    let own = super::all().iter().copied().find(|entry| id == Some(entry.id) || is_it(entry.id));
    own.or_else(|| Some(&ENTRIES[BOUNDED.iter().position(|(names, ..)| names.iter().copied().any(is_it))?]))
}
