//! Finds the `GET`s that follow each other in the input of a connection.
//!
//! An operation costs messages, timers and a read index, and its lookup costs little beside them. So the cache gets such
//! commands as one operation. Only those that have already arrived are joined: no read waits for a later one, and the read
//! index is asked for after all of them were called.

use super::resp;

pub(super) const LONGEST_KEY: usize = 4096;
/// How many keys one operation reads.
pub(super) const MOST_KEYS: usize = 128;
/// How far to look for further commands. The one that ends a run is parsed again, so it should not be a large one.
pub(super) const LOOKAHEAD: usize = 16 << 10;

/// A `GET` in a run of them.
pub(super) struct Get {
    pub(super) key: Vec<u8>,
    /// Where the command ends, counted from the end of the first one.
    pub(super) end: usize,
}

fn is_valid_get(words: &[Vec<u8>]) -> bool {
    matches!(words, [name, key] if name.eq_ignore_ascii_case(b"GET") && key.len() <= LONGEST_KEY)
}

/// The run of two or more `GET`s that begins with the command `first`, and continues in the input after it.
pub(super) fn gets(first: &[Vec<u8>], after: &[u8]) -> Option<Vec<Get>> {
    if after.is_empty() || !is_valid_get(first) {
        return None;
    }

    let after = &after[..after.len().min(LOOKAHEAD)];
    let mut run = vec![Get { key: first[1].clone(), end: 0 }];
    let mut end = 0;
    while run.len() < MOST_KEYS
        && let Ok(Some((mut words, length))) = resp::request(&after[end..], LOOKAHEAD)
        && is_valid_get(&words)
    {
        end += length;
        run.push(Get { key: words.swap_remove(1), end });
    }
    (run.len() > 1).then_some(run)
}
