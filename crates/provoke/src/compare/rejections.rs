//! Recognizes a rejected request by its effects, in a run whose rows are those of no serial order.
//!
//! A correct lock rejects one request, and so leaves the rows of the other alone. Two things can hide that:
//!
//! ```text
//! serially                           concurrently
//! {code: 200}  {code: 200}  n = 2    {code: 409}  {code: 200}  n = 1                the status is only a number in the body
//! 200  200  n = 2, calls = 2         409  200                  n = 1, calls = 2     a middleware counts the rejected call too
//! ```
//!
//! A number may also be a duration, which a hold changes. So it is a status only if the request has omitted one of its writes, which
//! the loser of a lost update has not, and if no held success has that number too.
//!
//! A count that rises by one may also be half of the work, such as the uses of a coupon. So it is harmless only if requests that do no
//! work change it too.

use super::replies::MIN_WITNESSES;
use super::{Order, Response, Role, Run, SerialRuns};
use crate::rows::{Catalog, ColumnId, Delta, RowChange, TableId};
use std::collections::BTreeSet;

/// What the application writes for each call, whatever comes of it.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Bookkeeping {
    /// The columns that a call updates even if it is rejected.
    columns: BTreeSet<ColumnId>,
    /// Those that only successful reads and writes are known to update. One that falls may be the price of a call.
    columns_of_successes: BTreeSet<ColumnId>,
    /// The tables in which a call gets a row.
    tables: BTreeSet<TableId>,
}

/// A recorded request, as evidence of bookkeeping.
pub(crate) struct Call<'a> {
    pub delta: &'a Delta,
    pub is_rejected: bool,
    pub has_safe_method: bool,
}

impl Bookkeeping {
    /// Learns the columns that a rejected request updates, or both a GET and a request such as POST.
    pub(crate) fn of_recording(calls: &[Call<'_>], catalog: &Catalog) -> Self {
        let updated_by = |is_chosen: fn(&Call<'_>) -> bool| -> BTreeSet<ColumnId> {
            calls.iter().filter(|call| is_chosen(call)).flat_map(|call| updated_columns(call.delta, catalog)).collect()
        };
        Self {
            columns: updated_by(|call| call.is_rejected),
            columns_of_successes: &updated_by(|call| call.has_safe_method) & &updated_by(|call| !call.has_safe_method),
            tables: BTreeSet::new(),
        }
    }

    /// Takes the changes of a request for a path that the application does not have.
    pub(crate) fn note_unknown_path(&mut self, delta: &Delta, catalog: &Catalog) {
        self.columns.extend(updated_columns(delta, catalog));
        for change in delta.changes(catalog) {
            if let RowChange::InsertedOrDeleted(row) = change {
                self.tables.insert(row.table);
            }
        }
    }

    pub(super) fn has_table(&self, table: TableId) -> bool {
        self.tables.contains(&table)
    }

    /// Whether adding a step to a column only counts a call.
    pub(super) fn is_count(&self, column: ColumnId, step: i64) -> bool {
        let is_of_every_call = self.columns.contains(&column) || self.has_table(column.table);
        is_of_every_call && step.abs() == 1 || self.columns_of_successes.contains(&column) && step == 1
    }
}

fn updated_columns(delta: &Delta, catalog: &Catalog) -> Vec<ColumnId> {
    let mut columns = Vec::new();
    for change in delta.changes(catalog) {
        if let RowChange::Updated { before, after, .. } = change {
            columns.extend(before.differences(after).map(|position| ColumnId { table: after.table, position }));
        }
    }
    columns
}

/// The words and signed numbers at a place in a response.
fn codes<'a>(response: &'a Response, place: &str) -> BTreeSet<&'a str> {
    let is_delimiter = |letter: char| !letter.is_alphanumeric() && !matches!(letter, '-' | '.');
    response.fields.get(place).into_iter().flatten().flat_map(|value| value.split(is_delimiter)).collect()
}

impl SerialRuns {
    /// Whether a response of a run may be a rejection. Only replays can tell.
    pub(crate) fn may_have_rejection(&self, run: &Run) -> bool {
        !self.refused(run, &[]).is_empty() || Role::BOTH.into_iter().any(|role| self.has_other_code(run, role, None))
    }

    /// Whether a run has written fewer rows to a table of this request than the two requests write when each is alone.
    fn has_omitted_write(&self, run: &Run, role: Role) -> bool {
        let alone = |role: Role| {
            self.by_order.get(&Order::Alone(if self.is_twice { Role::First } else { role })).into_iter().flatten()
        };
        let volume = |role: Role, table: TableId| alone(role).map(|run| run.delta.volume(table)).min().unwrap_or(0);

        let mut tables = alone(role).flat_map(|run| run.delta.tables());
        tables.any(|table| run.delta.volume(table) < volume(role, table) + volume(role.other(), table))
    }

    /// Whether a response has another value at a place where all successes have the same one, and `replays` have that value too.
    pub(super) fn has_other_code(&self, run: &Run, role: Role, replays: Option<&[Run]>) -> bool {
        if !self.has_omitted_write(run, role) {
            return false;
        }

        let mut successes = self.responses(role, true);
        for overlap in &self.overlapping_successes {
            successes.extend(overlap.iter().filter(|(own, _)| **own == role || self.is_twice).map(|(_, each)| each));
        }
        let (Some(response), Some(first)) = (run.responses.get(&role), successes.first()) else { return false };

        first.fields.keys().any(|place| {
            let usual: Vec<BTreeSet<&str>> = successes.iter().map(|success| codes(success, place)).collect();
            let lacks_code = |response: &Response| {
                usual[0].difference(&codes(response, place)).any(|code| usual.iter().all(|each| each.contains(code)))
            };

            // A duration differs from replay to replay. One in which the other request lost says nothing.
            let is_repeated = |code: &str, replays: &[Run]| {
                let witnesses = Vec::from_iter(replays.iter().filter_map(|replay| {
                    let of_role = replay.responses.iter().filter(|(own, _)| **own == role || self.is_twice);
                    of_role.map(|(_, each)| each).find(|witness| lacks_code(witness))
                }));
                witnesses.len() >= MIN_WITNESSES && witnesses.iter().all(|witness| codes(witness, place).contains(code))
            };
            lacks_code(response)
                && codes(response, place).into_iter().any(|code| {
                    !usual.iter().any(|each| each.contains(code))
                        && replays.is_none_or(|replays| is_repeated(code, replays))
                })
        })
    }
}
