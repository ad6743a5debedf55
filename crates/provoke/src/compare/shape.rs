//! A delta up to the renaming of new ids and random values.
//!
//! Each such value is named after the rows in which it occurs, and then each row after its values: color refinement, as in the test
//! of Weisfeiler and Leman (1968). Deltas that a renaming makes equal always get the same shape.

use super::masks::{Masks, Namespace, Origins};
use crate::rows::{Catalog, Delta, Row, TableId};
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

/// With two rounds, a line of an order is told apart by the customer of that order too.
const ROUNDS: usize = 2;

/// A row with placeholders.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct MaskedRow {
    pub row: Row,
    pub links: Vec<Link>,
}

/// A placeholder whose value may be in other rows too.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Link {
    pub position: usize,
    pub color: u64,
}

/// How often each row came or went.
#[derive(PartialEq, Eq)]
pub(super) struct Shape(pub BTreeMap<MaskedRow, i64>);

/// A masked row, with the value behind each of its links.
struct NamedRow<'a> {
    masked: MaskedRow,
    names: Vec<(Namespace, &'a str)>,
}

impl Shape {
    pub(super) fn of(delta: &Delta, masks: &Masks, catalog: &Catalog) -> Self {
        let origins = Origins::of(delta, catalog);
        let mut added: Vec<NamedRow<'_>> = delta.added().map(|row| mask(row, &origins, masks)).collect();
        for _ in 0..ROUNDS {
            refine(&mut added);
        }

        let mut counts = BTreeMap::new();
        for row in delta.removed() {
            *counts.entry(MaskedRow { row: row.clone(), links: Vec::new() }).or_default() -= 1;
        }
        for row in added {
            *counts.entry(row.masked).or_default() += 1;
        }
        Self(counts)
    }

    /// Its rows, without what the links say.
    pub(super) fn rows(&self) -> Delta {
        self.0.iter().map(|(masked, count)| (masked.row.clone(), *count)).collect()
    }

    pub(super) fn differing_table(&self, other: &Self) -> Option<TableId> {
        let mut rows = self.0.keys().chain(other.0.keys());
        rows.find(|masked| self.0.get(masked) != other.0.get(masked)).map(|masked| masked.row.table)
    }
}

fn mask<'a>(row: &'a Row, origins: &Origins<'_>, masks: &Masks) -> NamedRow<'a> {
    let mut named = NamedRow { masked: MaskedRow { row: row.clone(), links: Vec::new() }, names: Vec::new() };
    for (site, value) in origins.written(row) {
        let Some(masked) = masks.apply(site, value) else { continue };
        let position = site.column.position;

        named.masked.row.values[position] = Some(masked.text);
        named.masked.links.extend(masked.names.iter().map(|_| Link { position, color: 0 }));
        named.names.extend(masked.names);
    }
    named
}

/// Gives each value a color that stands for all its occurrences.
fn refine(rows: &mut [NamedRow<'_>]) {
    let mut colors: BTreeMap<(Namespace, &str), u64> = BTreeMap::new();
    for row in &*rows {
        for (link, name) in row.names.iter().enumerate() {
            let mut hasher = DefaultHasher::new();
            (&row.masked, link).hash(&mut hasher);

            // A sum does not depend on the order of the rows.
            let color = colors.entry(*name).or_default();
            *color = color.wrapping_add(hasher.finish());
        }
    }

    for row in rows {
        for (link, name) in row.masked.links.iter_mut().zip(&row.names) {
            link.color = colors[name];
        }
    }
}
