//! Counts by key, for facts that only have the number of their note.

use super::Note;
use foldhash::fast::RandomState;
use indexmap::IndexSet;
use std::hash::Hash;

/// The keys under which each note is counted, as positions. No fact is hashed.
pub(in crate::root_cause) struct Slots<K> {
    pub keys: Vec<K>,
    /// By note: where its positions begin.
    starts: Vec<u32>,
    positions: Vec<u32>,
}

impl<K> Slots<K> {
    pub(in crate::root_cause) fn new(notes: &[Note], mut keys_of: impl FnMut(&Note, &mut dyn FnMut(K))) -> Self
    where
        K: Eq + Hash,
    {
        let mut keys = IndexSet::<K, RandomState>::default();
        let (mut starts, mut positions) = (vec![0], Vec::new());
        for note in notes {
            keys_of(note, &mut |key| positions.push(keys.insert_full(key).0 as u32));
            starts.push(positions.len() as u32);
        }
        Self { keys: keys.into_iter().collect(), starts, positions }
    }

    /// Lets no note be counted under the keys that fail a test. It gets each with its position, and positions stay as they are.
    pub(in crate::root_cause) fn retain(&mut self, is_kept: impl Fn(usize, &K) -> bool) {
        let (mut starts, mut positions) = (vec![0], Vec::new());
        for note in 0..self.starts.len() - 1 {
            positions.extend(self.of(note).filter(|at| is_kept(*at, &self.keys[*at])).map(|at| at as u32));
            starts.push(positions.len() as u32);
        }
        (self.starts, self.positions) = (starts, positions);
    }

    /// The positions of a note's keys.
    #[inline]
    pub(in crate::root_cause) fn of(&self, note: usize) -> impl Iterator<Item = usize> {
        self.positions[self.starts[note] as usize..self.starts[note + 1] as usize].iter().map(|at| *at as usize)
    }
}
