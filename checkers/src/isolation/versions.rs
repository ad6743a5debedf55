//! The order of the versions of each key, as far as reads show it.
//!
//! - Lists: the longest read shows the order of its elements; committed appends that are missing from it came later.
//! - Registers: a transaction that reads a version and then writes the key wrote a later version. So the writes of a
//!   key form chains; the order of the chains is unknown.
//!
//! Both have the same structure: a *trunk* of versions in a known order, starting with the initial one, followed by
//! *chains* in any order. A key with at most one chain has a known order.

use super::findings::{Finding, Oddity};
use super::transactions::{NONE, Order, Transactions};
use crate::order::PackedLists;

impl Order {
    /// The version right after another one, if it is known.
    pub(super) fn after(&self, version: u32) -> &[u32] {
        let next = &self.next[version as usize];
        if *next == NONE { &[] } else { std::slice::from_ref(next) }
    }

    /// Whether the order of all versions is known.
    pub(super) fn is_complete(&self) -> bool {
        (0..self.chains.len() as u32).all(|key| self.chains.get(key).len() < 2)
    }
}

impl Transactions<'_> {
    /// What is known of the order of the versions of each key. Weak levels need it only for lists.
    pub(super) fn order(&self) -> &Order {
        self.order.get_or_init(|| order(self))
    }
}

/// Finds the order of versions from list reads and from the versions that transactions replaced.
fn order(made: &Transactions<'_>) -> Order {
    let mut order = Order {
        next: vec![NONE; made.versions.len()],
        trunk: made.keys.iter().map(|key| key.initial).collect(),
        ..Order::default()
    };
    let mut is_placed = vec![false; made.versions.len()];
    for key in 0..made.keys.len() as u32 {
        for &version in made.trunks.get(key) {
            is_placed[version as usize] = true;
            let found = made.version(version);
            if found.writer == NONE || made.is_committed(found.writer) {
                let last = &mut order.trunk[key as usize];
                order.next[*last as usize] = version;
                *last = version;
            }
        }
    }
    let heads = chains(made, is_placed, &mut order);
    order.chains = PackedLists::of_pairs(made.keys.len(), &heads);
    order
}

/// Links the versions outside the trunks into chains, and returns the keys and first versions of these.
fn chains(made: &Transactions<'_>, mut is_placed: Vec<bool>, order: &mut Order) -> Vec<(u32, u32)> {
    let Order { next, lost, .. } = order;
    let mut heads = Vec::new();
    // By key: the transaction that last replaced a version that it had read, and this version.
    let mut read = vec![(NONE, NONE); made.keys.len()];
    // By version: the transactions that read and replaced it.
    let mut updated = vec![NONE; made.versions.len()];
    for transaction in 0..made.len() as u32 {
        if !made.is_committed(transaction) {
            continue;
        }
        for &version in made.updates.get(transaction) {
            read[made.version(version).key as usize] = (transaction, version);
            let mut other = std::mem::replace(&mut updated[version as usize], transaction);
            let (key, after) = (made.version(version).key, next[version as usize]);
            // The place of an element that was appended twice is unknown.
            let own = made.writes(transaction).find(|&own| made.version(own).key == key);
            let is_placed = made.keys[key as usize].list && own.is_some_and(|own| !made.version(own).ambiguous);
            if is_placed && after != NONE {
                other = made.version(after).writer;
            }
            if other != NONE && other != transaction {
                lost.push(Finding { transaction, oddity: Oddity::LostUpdate { other, version } });
            }
        }
        for version in made.writes(transaction) {
            let found = made.version(version);
            // An element that was appended twice may be in the trunk already.
            if found.ambiguous && made.keys[found.key as usize].list {
                continue;
            }
            if found.intermediate || std::mem::replace(&mut is_placed[version as usize], true) {
                continue;
            }
            let key = &made.keys[found.key as usize];
            let (reader, before) = read[found.key as usize];
            if key.list || reader != transaction || before == key.initial {
                heads.push((found.key, version));
            } else if next[before as usize] == NONE {
                next[before as usize] = version;
            }
        }
    }
    heads
}
