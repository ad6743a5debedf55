//! The order of the versions of each key, as far as reads show it.
//!
//! - Lists: the longest read shows the order of its elements; committed appends that are missing from it came later.
//! - Registers: a transaction that reads a version and then writes the key wrote a later version. So the writes of a
//!   key form chains; the order of the chains is unknown.
//!
//! Both have the same structure: a *trunk* of versions in a known order, starting with the initial one, followed by
//! *chains* in any order. A key with at most one chain has a known order.

use super::findings::{Finding, Oddity};
use super::transactions::{Fate, ListRead, NONE, Reading, Span, Transactions};
use crate::order::Rows;
use std::cmp::Ordering;

/// What is known about the order of versions.
#[derive(Clone, Debug, Default)]
pub(super) struct Order {
    /// By version: the next one, or [`NONE`] if it is unknown or the chain ends.
    pub(super) next: Vec<u32>,
    /// By key: the last version of the trunk.
    pub(super) trunk: Vec<u32>,
    /// By key: the first version of each chain.
    pub(super) chains: Rows<u32>,
    /// Transactions that replaced a version after another one had done so.
    pub(super) lost: Vec<Finding>,
}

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

/// Finds the order of versions from list reads and from the versions that transactions replaced.
pub(super) fn order(made: &Transactions<'_>) -> Order {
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
    order.chains = Rows::of_pairs(made.keys.len(), &heads);
    order
}

/// Takes the order of elements from the longest read of each list, and compares the others with it.
pub(super) fn read_lists(reading: &mut Reading<'_>) {
    let lists = std::mem::take(&mut reading.lists);
    let mut longest: Vec<Option<ListRead<'_>>> = vec![None; reading.made.keys.len()];
    let made = &reading.made;
    // If the longest ones contradict each other, their order in the file must not matter.
    let is_first = |read: &ListRead<'_>, known: &ListRead<'_>| {
        let [span, other] = [read, known].map(|read| made.span(read.reader));
        let process = |span: &Span| made.history.process(span.operation as usize);
        (span.call, process(span)) < (other.call, process(other)) && read.items != known.items
    };
    for read in &lists {
        let known = &mut longest[read.key as usize];
        let is_better = |known: &ListRead<'_>| match read.items.len().cmp(&known.items.len()) {
            Ordering::Equal => is_first(read, known),
            other => other == Ordering::Greater,
        };
        if known.as_ref().is_none_or(is_better) {
            *known = Some(*read);
        }
    }
    let mut is_placed = Vec::new();
    for read in &longest {
        if let Some(read) = read {
            read_trunk(reading, read, &mut is_placed);
        }
        reading.made.trunks.close();
    }
    reading.made.shown = longest.iter().map(|read| read.map_or(NONE, |read| read.reader)).collect();
    let made = &reading.made;
    let aborted: Vec<usize> = (0..longest.len() as u32).map(|key| first_aborted(made, made.trunks.get(key))).collect();
    for read in &lists {
        let key = read.key as usize;
        let Some(other) = longest[key] else { continue };
        if *read.items != other.items[..read.items.len()] {
            reading.note(Oddity::Incompatible { key: read.key, other: other.reader }, read.reader);
        } else if aborted[key] + 1 < read.items.len() {
            // The last element was checked together with the read.
            let version = reading.made.trunks.get(read.key)[aborted[key]];
            reading.note(Oddity::Aborted { version }, read.reader);
        }
    }
}

/// Records the versions of the elements of a list; their writers committed.
fn read_trunk(reading: &mut Reading<'_>, read: &ListRead<'_>, is_placed: &mut Vec<bool>) {
    let (mut written, mut aborted) = (false, None);
    for &value in read.items {
        let version = reading.element(read.key, value);
        if reading.made.version(version).ambiguous {
            continue;
        }
        is_placed.resize(is_placed.len().max(version as usize + 1), false);
        if std::mem::replace(&mut is_placed[version as usize], true) {
            reading.note(Oddity::Duplicate { key: read.key, value }, read.reader);
            continue;
        }
        let missing = reading.appended_before(version);
        let is_shown = |version: u32| is_placed.get(version as usize) == Some(&true);
        if missing != NONE && !is_shown(missing) && !reading.made.version(missing).ambiguous {
            reading.note(Oddity::Torn { version, missing }, read.reader);
        }
        reading.made.trunks.push(version);
        let writer = reading.made.version(version).writer;
        if writer == NONE {
            if written || reading.made.keys[read.key as usize].is_known {
                reading.note(Oddity::Unwritten { key: read.key, value }, read.reader);
            }
            continue;
        }
        written = true;
        match &mut reading.made.fates[writer as usize] {
            Fate::Aborted => aborted = aborted.or(Some(version)),
            fate => {
                *fate = Fate::Committed;
                if let Some(first) = aborted {
                    reading.note(Oddity::DirtyUpdate { aborted: first, version }, writer);
                }
            }
        }
    }
}

/// The index of the first version that an aborted transaction wrote; the maximum if there is none.
fn first_aborted(made: &Transactions<'_>, trunk: &[u32]) -> usize {
    let is_aborted = |&version: &u32| {
        let writer = made.version(version).writer;
        writer != NONE && made.fates[writer as usize] == Fate::Aborted
    };
    trunk.iter().position(is_aborted).unwrap_or(usize::MAX - 1)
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
