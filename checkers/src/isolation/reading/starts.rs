//! The values that the registers of a running system had before its recording.

use super::Reading;
use crate::history::{Action, OPEN, Step};
use crate::intern::HASHER;
use crate::isolation::transactions::{Key, NONE, Span};
use foldhash::fast::FixedState;
use hashbrown::HashMap;

impl Reading<'_> {
    /// Lets each register of a running system begin with the earliest value that was read before anybody wrote it. A later
    /// write may repeat that value, and is then a twin of the initial version.
    ///
    /// Spans are recorded in batches, so the first such read in the history may be a later one. If that took the start, the blame
    /// would fall on a read that came before any write was lost.
    pub(super) fn find_starts(&mut self) {
        let first_writers = self.first_writers();
        let is_open = Vec::from_iter(self.made.keys.iter().map(|key| !key.list && !key.is_known));
        let mut first_returns = vec![OPEN; is_open.len()];
        let mut writers = vec![NONE; is_open.len()];

        for transaction in 0..self.made.len() as u32 {
            let Span { ret, is_sure, .. } = *self.made.span(transaction);
            if !is_sure || !self.made.is_committed(transaction) {
                continue;
            }

            for &Step { key, value, action } in self.steps_of(transaction) {
                let at = key as usize;
                if action != Action::Read {
                    writers[at] = transaction;
                }
                if !is_open[at] || writers[at] == transaction || ret >= first_returns[at] {
                    continue;
                }

                let Key { initial, is_written, .. } = self.made.keys[at];
                let first_writer = first_writers.get(&(key, value)).copied();
                let is_old = match first_writer {
                    Some(writer) => writer == transaction || self.made.span(writer).call > ret,
                    None => is_written || !self.is_empty_list(value),
                };
                if is_old {
                    first_returns[at] = ret;
                    self.starts[at] = value;
                    self.repeats_start[at] = first_writer.is_some();
                    self.made.keys[at].is_known = true;
                    self.made.versions[initial as usize].value = value;
                }
            }
        }
    }

    /// By key and value: the earliest transaction that writes it.
    fn first_writers(&self) -> HashMap<(u32, u32), u32, FixedState> {
        let mut first_writers = HashMap::with_hasher(HASHER);
        for transaction in 0..self.made.len() as u32 {
            for step in self.steps_of(transaction).iter().filter(|step| step.action != Action::Read) {
                let first = first_writers.entry((step.key, step.value)).or_insert(transaction);
                if self.made.span(transaction).call < self.made.span(*first).call {
                    *first = transaction;
                }
            }
        }
        first_writers
    }
}
