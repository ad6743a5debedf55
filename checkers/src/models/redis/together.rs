//! Several Redis strings, on which a batch of commands takes effect at one moment.

use super::RedisString;
use super::cell::{Cell, Command};
use crate::history::{History, Value};
use crate::models::{Call, Model, Unsupported};
use std::collections::BTreeMap;

/// Each key of a batch may double its outcomes. Beyond so many, further ambiguous keys are no longer tracked, so that
/// only a violation is certain; but see [`RedisKeys::drops_outcomes`].
pub(super) const MAX_SUCCESSORS: usize = 256;

#[derive(Clone, Default)]
pub(crate) struct RedisKeys {
    /// In order of the keys.
    pub keys: Vec<(Value, RedisString)>,
    /// The operations of each batch in order, by the first one, which stands for all.
    pub batches: BTreeMap<u32, Vec<u32>>,
    /// Whether a key beyond [`MAX_SUCCESSORS`] keeps one of its outcomes instead, so that only a pass is certain.
    pub drops_outcomes: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Part {
    pub(super) slot: usize,
    pub(super) command: Command,
}

impl RedisKeys {
    pub(crate) fn parts(&self, index: u32) -> Vec<u32> {
        self.batches.get(&index).cloned().unwrap_or_else(|| vec![index])
    }

    /// Whether the state after a batch does not depend on the one before it.
    pub(super) fn replaces_all(&self, parts: &[Part]) -> bool {
        (0..self.keys.len()).all(|slot| parts.iter().any(|part| part.slot == slot && part.command.change.overwrites()))
    }
}

impl Model for RedisKeys {
    type State = Vec<Cell>;
    type Op = Vec<Part>;

    fn parse(&self, _: &Call<'_>) -> Result<Vec<Part>, Unsupported> {
        Err(Unsupported("a command needs its key".to_owned()))
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Vec<Part>, Unsupported> {
        let parts = self.parts(index).into_iter().map(|index| {
            let slot = self.keys.partition_point(|(key, _)| *key < history.operation(index).key);
            Ok(Part { slot, command: self.keys[slot].1.parse_recorded(history, index)? })
        });
        parts.collect()
    }

    fn initial(&self) -> Vec<Cell> {
        self.keys.iter().map(|(_, model)| model.initial()).collect()
    }

    fn step(&self, cells: &Vec<Cell>, parts: &Vec<Part>, next: &mut Vec<Vec<Cell>>) {
        let mut outcomes: BTreeMap<usize, Vec<Cell>> = BTreeMap::new();
        for Part { slot, command } in parts {
            let possible = outcomes.entry(*slot).or_insert_with(|| vec![cells[*slot].clone()]);
            let mut after = Vec::new();
            for cell in possible.drain(..) {
                self.keys[*slot].1.step(&cell, command, &mut after);
            }
            for cell in after {
                if !possible.contains(&cell) {
                    possible.push(cell);
                }
            }
            if possible.is_empty() {
                return;
            }
        }

        let mut states = vec![cells.clone()];
        for (slot, mut possible) in outcomes {
            if possible.len() > 1 && states.len() * possible.len() > MAX_SUCCESSORS {
                possible = vec![if self.drops_outcomes { possible.swap_remove(0) } else { Cell::UNTRACKED }];
            }
            for mut state in std::mem::take(&mut states) {
                for cell in &possible {
                    state[slot] = cell.clone();
                    states.push(state.clone());
                }
            }
        }
        next.append(&mut states);
    }

    fn is_pure(&self, parts: &Vec<Part>) -> bool {
        parts.iter().all(|part| self.keys[part.slot].1.is_pure(&part.command))
    }

    fn describe(&self, cells: &Vec<Cell>) -> String {
        let entries =
            self.keys.iter().zip(cells).map(|((key, model), cell)| format!("{key}: {}", model.describe(cell)));
        format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
    }
}
