//! The entries of a `causet-structure.txt` that contradict each other.

use std::collections::{BTreeMap, BTreeSet};

/// The conflicts in a file.
#[derive(Default)]
pub struct Conflicts {
    /// Where the first one is.
    pub line: Option<usize>,
    /// The tests with several accounts; in version 1, the handlers.
    pub names: BTreeSet<String>,
}

impl Conflicts {
    pub(super) fn add(&mut self, line: usize, name: &str) {
        self.line.get_or_insert(line);
        self.names.insert(name.to_owned());
    }

    /// Adds what only the other side has, and notes what the sides disagree on.
    pub(super) fn unite<T>(
        &mut self,
        ours: &mut BTreeMap<String, T>,
        theirs: BTreeMap<String, T>,
        agree: fn(&T, &T) -> bool,
    ) {
        for (name, their_account) in theirs {
            match ours.get(&name) {
                Some(our_account) => self.names.extend((!agree(our_account, &their_account)).then_some(name)),
                None => _ = ours.insert(name, their_account),
            }
        }
    }
}
