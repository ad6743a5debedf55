//! Interns states and operations as four-byte numbers that are fast to compare.

use foldhash::fast::FixedState;
use hashbrown::HashTable;
use hashbrown::hash_table::Entry;
use std::hash::{BuildHasher, Hash};

/// Fixed seeds, so that runs are reproducible.
pub(crate) const HASHER: FixedState = FixedState::with_seed(0x0063_6175_7365_7400);

/// The ids of interned items, each with half of its hash: an item is hashed only once, and compared only with its like.
pub(crate) type Ids = HashTable<(u32, u32)>;

/// The number of `item`; a new number if it was not seen before.
pub(crate) fn intern<T: Eq + Hash>(items: &mut Vec<T>, ids: &mut Ids, item: T) -> u32 {
    let half = (HASHER.hash_one(&item) >> 32) as u32;
    // The table needs high and low bits.
    let spread = |half: u32| u64::from(half).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    let slot =
        ids.entry(spread(half), |&(other, id)| other == half && items[id as usize] == item, |known| spread(known.0));
    match slot {
        Entry::Occupied(known) => known.get().1,
        Entry::Vacant(free) => {
            let id = items.len() as u32;
            free.insert((half, id));
            items.push(item);
            id
        }
    }
}
