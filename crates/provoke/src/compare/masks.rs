//! Learns which values vary between the repeats of a serial order, and how to compare them all the same.
//!
//! A column that varies gets the finest mask under which the repeats agree:
//!
//! 1. Single words. In `{"order": 17, "count": 2}` only the 17 varies, so a wrong count is still found.
//! 2. The whole value as one word, such as the hash of a password.
//! 3. Anything but NULL. This is only for new rows, where it may be the duration in a log. In a row that existed before, such a value
//!    may be a counter, and masking it would hide a lost update.

use super::Disagreement;
use crate::rows::{Catalog, ColumnId, Delta, Row, ValueKind};
use std::collections::{BTreeMap, BTreeSet};

/// What stands for a new id or a random value, and for a value that is not compared.
pub(super) const FRESH: &str = "\0fresh\0";

/// The values that a column gets in new rows, or in updated ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Site {
    pub column: ColumnId,
    is_new_row: bool,
}

/// Tells the values that a delta has written from those that it has carried along.
pub(super) struct Origins<'a> {
    catalog: &'a Catalog,
    removed_keys: BTreeSet<Row>,
    removed_cells: BTreeSet<(ColumnId, &'a str)>,
}

impl<'a> Origins<'a> {
    pub(super) fn of(delta: &'a Delta, catalog: &'a Catalog) -> Self {
        let mut origins = Self { catalog, removed_keys: BTreeSet::new(), removed_cells: BTreeSet::new() };
        for row in delta.removed() {
            origins.removed_keys.insert(origins.key(row));
            origins.removed_cells.extend(row.cells());
        }
        origins
    }

    /// All rows of a table without a key have the same one, since any of them may be the update of another.
    fn key(&self, row: &Row) -> Row {
        self.catalog.key(row).unwrap_or(Row { table: row.table, values: Vec::new() })
    }

    /// The written values of a row that came.
    pub(super) fn written<'r>(&self, row: &'r Row) -> Vec<(Site, &'r str)> {
        let is_new_row = !self.removed_keys.contains(&self.key(row));
        let cells = row.cells().filter(|cell| is_new_row || !self.removed_cells.contains(cell));
        cells.map(|(column, value)| (Site { column, is_new_row }, value)).collect()
    }
}

/// In which values equal words mean the same thing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Namespace {
    /// The new values of this column, and the references to them.
    Ids(ColumnId),
    /// Numbers that only one slot has, such as those of a counter outside the database.
    Slot { column: ColumnId, number: usize },
    /// Random texts, which are equal only if they were copied.
    Random,
}

/// A word at a position in the values that look alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Slot {
    skeleton: String,
    position: usize,
}

struct SlotMask {
    /// The words that all repeats of an order have here.
    constants: BTreeSet<String>,
    /// `None`: it does not matter which of the other words are equal.
    namespace: Option<Namespace>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Split {
    Words,
    Whole,
}

impl Split {
    /// A value as words and the delimiters between them. The signs of Base64, of paths and of numbers are no delimiters.
    fn pieces(self, value: &str) -> Vec<&str> {
        if self == Self::Whole {
            return vec![value];
        }

        let mut pieces = Vec::new();
        let mut start = 0;
        for (at, delimiter) in value.match_indices(is_delimiter) {
            pieces.extend([&value[start..at], delimiter]);
            start = at + delimiter.len();
        }
        pieces.push(&value[start..]);
        pieces
    }

    /// Each word of a value, with its slot. Words are at the even positions.
    fn slots(self, value: &str) -> impl Iterator<Item = (Slot, &str)> {
        let pieces = self.pieces(value);
        let skeleton: String = pieces.iter().skip(1).step_by(2).copied().collect();
        let words = pieces.into_iter().enumerate().step_by(2);
        words.map(move |(position, word)| (Slot { skeleton: skeleton.clone(), position }, word))
    }
}

fn is_delimiter(letter: char) -> bool {
    letter.is_whitespace() || "\"',:;()[]{}<>&?#|".contains(letter)
}

enum Mask {
    Slots { split: Split, slots: BTreeMap<Slot, SlotMask> },
    Anything,
}

/// A value with placeholders, and the words behind those whose equality matters.
pub(super) struct MaskedValue<'a> {
    pub text: String,
    pub names: Vec<(Namespace, &'a str)>,
}

impl Mask {
    fn apply<'a>(&self, value: &'a str) -> MaskedValue<'a> {
        let Self::Slots { split, slots } = self else {
            return MaskedValue { text: FRESH.to_owned(), names: Vec::new() };
        };

        let mut pieces = split.pieces(value);
        let mut names = Vec::new();
        for (slot, word) in split.slots(value) {
            if let Some(mask) = slots.get(&slot).filter(|mask| !mask.constants.contains(word)) {
                pieces[slot.position] = FRESH;
                names.extend(mask.namespace.map(|namespace| (namespace, word)));
            }
        }
        MaskedValue { text: pieces.concat(), names }
    }
}

/// Values by order and by repeat. Those of one run are sorted.
#[derive(Clone)]
struct Samples<'a>(Vec<Vec<Vec<&'a str>>>);

impl<'a> Samples<'a> {
    /// No values, for as many runs as `orders` has.
    fn like<T>(orders: &[Vec<T>]) -> Self {
        Self(orders.iter().map(|repeats| vec![Vec::new(); repeats.len()]).collect())
    }

    fn insert(&mut self, order: usize, repeat: usize, value: &'a str) {
        let values = &mut self.0[order][repeat];
        values.insert(values.partition_point(|known| *known < value), value);
    }

    fn runs(&self) -> impl Iterator<Item = &Vec<&'a str>> {
        self.0.iter().flatten()
    }

    fn vary(&self) -> bool {
        self.0.iter().any(|repeats| repeats.iter().any(|values| *values != repeats[0]))
    }

    fn constants(&self) -> BTreeSet<String> {
        let mut constants = BTreeSet::new();
        for repeats in self.0.iter().filter(|repeats| repeats.len() > 1) {
            let common = repeats[0].iter().filter(|word| repeats.iter().all(|words| words.binary_search(word).is_ok()));
            constants.extend(common.map(|word| (*word).to_owned()));
        }
        constants
    }

    fn without(mut self, constants: &BTreeSet<String>) -> Self {
        self.0.iter_mut().flatten().for_each(|words| words.retain(|word| !constants.contains(*word)));
        self
    }

    /// Whether each value is also one of `others` in the same run.
    fn are_among(&self, others: &[&Self]) -> bool {
        self.runs().enumerate().all(|(run, words)| {
            words.iter().all(|word| {
                others.iter().any(|other| other.runs().nth(run).is_some_and(|ids| ids.binary_search(word).is_ok()))
            })
        })
    }

    fn recur_across_runs(&self) -> bool {
        let mut first_runs = BTreeMap::new();
        let mut words = self.runs().enumerate().flat_map(|(run, words)| words.iter().map(move |word| (run, word)));
        words.any(|(run, word)| *first_runs.entry(word).or_insert(run) != run)
    }

    fn recur_within_a_run(&self) -> bool {
        self.runs().any(|words| words.windows(2).any(|pair| pair[0] == pair[1]))
    }

    /// Whether the numbers of each repeat exceed those of the one before.
    fn grow(&self) -> bool {
        let magnitude = |number: &&'a str| (number.len(), *number);
        let mut pairs = self.0.iter().flat_map(|repeats| repeats.windows(2));
        pairs
            .all(|pair| pair[1].is_empty() || pair[0].iter().map(magnitude).max() < pair[1].iter().map(magnitude).min())
    }
}

/// Why a way of splitting values does not explain how they vary.
enum Misfit {
    /// A coarser one may.
    NotRandom,
    Counter,
}

#[derive(Default)]
pub(super) struct Masks(BTreeMap<Site, Mask>);

impl Masks {
    /// Takes the deltas of the repeats of each order.
    pub(super) fn learn(orders: &[Vec<Delta>], catalog: &Catalog) -> Result<Self, Disagreement> {
        let mut sites: BTreeMap<Site, Samples<'_>> = BTreeMap::new();
        for (order, repeats) in orders.iter().enumerate() {
            for (repeat, delta) in repeats.iter().enumerate() {
                let origins = Origins::of(delta, catalog);
                for (site, value) in delta.added().flat_map(|row| origins.written(row)) {
                    sites.entry(site).or_insert_with(|| Samples::like(orders)).insert(order, repeat, value);
                }
            }
        }
        sites.retain(|_, samples| samples.vary());

        let ids = sites.iter().filter(|(site, _)| is_source_of_ids(site.column, catalog));
        let learner = Learner { catalog, ids: ids.map(|(site, samples)| (site.column, samples)).collect() };
        let masks = sites.iter().map(|(site, samples)| Ok((*site, learner.mask(*site, samples)?)));
        Ok(Self(masks.collect::<Result<_, _>>()?))
    }

    /// `None` for a value that is compared as it is.
    pub(super) fn apply<'a>(&self, site: Site, value: &'a str) -> Option<MaskedValue<'a>> {
        Some(self.0.get(&site)?.apply(value))
    }

    pub(super) fn describe(&self) -> impl Iterator<Item = (ColumnId, &'static str)> {
        self.0.iter().map(|(site, mask)| {
            let what = match mask {
                Mask::Slots { slots, .. } if slots.values().any(|slot| slot.namespace.is_none()) => "numbers that vary",
                Mask::Slots { slots, .. } if slots.values().any(|slot| slot.namespace == Some(Namespace::Random)) => {
                    "random values"
                }
                Mask::Slots { .. } => "new ids",
                Mask::Anything => "any value in a new row",
            };
            (site.column, what)
        })
    }
}

/// Whether a column gives new rows their ids.
fn is_source_of_ids(id: ColumnId, catalog: &Catalog) -> bool {
    let column = catalog.column(id);
    let key_columns = catalog.tables[id.table].columns.iter().filter(|column| column.is_key).count();
    column.references.is_none() && (column.is_serial || column.is_key && key_columns == 1)
}

struct Learner<'a> {
    catalog: &'a Catalog,
    /// The ids of the new rows.
    ids: Vec<(ColumnId, &'a Samples<'a>)>,
}

impl Learner<'_> {
    fn mask(&self, site: Site, samples: &Samples<'_>) -> Result<Mask, Disagreement> {
        let is_flag = self.catalog.column(site.column).kind == ValueKind::Flag;
        let mask = match self.fit(site, samples, Split::Words) {
            _ if is_flag => None,
            Err(Misfit::NotRandom) => self.fit(site, samples, Split::Whole).ok(),
            fitted => fitted.ok(),
        };
        mask.or(site.is_new_row.then_some(Mask::Anything)).ok_or(Disagreement::Column(site.column))
    }

    fn fit(&self, site: Site, samples: &Samples<'_>, split: Split) -> Result<Mask, Misfit> {
        let mut words: BTreeMap<Slot, Samples<'_>> = BTreeMap::new();
        for (order, repeats) in samples.0.iter().enumerate() {
            for (repeat, values) in repeats.iter().enumerate() {
                for (slot, word) in values.iter().flat_map(|value| split.slots(value)) {
                    words.entry(slot).or_insert_with(|| Samples::like(&samples.0)).insert(order, repeat, word);
                }
            }
        }
        words.retain(|_, words| words.vary());

        let mut fresh_words = Vec::new();
        for (slot, words) in words {
            let constants = words.constants();
            let fresh = words.without(&constants);
            if fresh.0.iter().any(|repeats| repeats.iter().any(|words| words.len() != repeats[0].len())) {
                return Err(Misfit::NotRandom);
            }
            fresh_words.push((slot, constants, fresh));
        }

        let mut slots = BTreeMap::new();
        for (number, (slot, constants, fresh)) in fresh_words.into_iter().enumerate() {
            let namespace = self.namespace(site, &fresh, Namespace::Slot { column: site.column, number })?;
            slots.insert(slot, SlotMask { constants, namespace });
        }
        Ok(Mask::Slots { split, slots })
    }

    /// Decides what the words of a slot are, if they differ in each repeat.
    fn namespace(&self, site: Site, fresh: &Samples<'_>, own: Namespace) -> Result<Option<Namespace>, Misfit> {
        let is_number = |word: &&str| word.parse().is_ok_and(f64::is_finite);
        if !fresh.runs().flatten().all(is_number) {
            return if fresh.recur_across_runs() { Err(Misfit::NotRandom) } else { Ok(Some(Namespace::Random)) };
        }

        let declared = self.catalog.column(site.column).references;
        if let Some(source) = declared.or(is_source_of_ids(site.column, self.catalog).then_some(site.column)) {
            return Ok(Some(Namespace::Ids(source)));
        }

        // Without a foreign key, the values must show what they refer to. Sequences that run in step leave that open.
        let sources: Vec<ColumnId> =
            self.ids.iter().filter(|(_, ids)| fresh.are_among(&[ids])).map(|(id, _)| *id).collect();
        let all_ids: Vec<&Samples<'_>> = self.ids.iter().map(|(_, ids)| *ids).collect();
        match sources[..] {
            [source] => Ok(Some(Namespace::Ids(source))),
            [_, _, ..] => Ok((!fresh.recur_within_a_run()).then_some(own)),
            [] if fresh.are_among(&all_ids) => Ok(None),
            [] if site.is_new_row => Ok(fresh.grow().then_some(own)),
            [] => Err(Misfit::Counter),
        }
    }
}
