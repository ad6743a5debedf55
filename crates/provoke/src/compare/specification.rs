//! The serial runs of a pair as the specification of its concurrent runs.

use super::encodings::decoded;
use super::harm::{self, Difference};
use super::masks::Masks;
use super::replies::MIN_WITNESSES;
use super::response::{has_digit, tokens};
use super::shape::Shape;
use super::times::latest_times;
use super::{DifferenceKind, Disagreement, Harm, Knowledge, Oddity, Order, Role, Run, SerialRuns, Verdict};
use crate::rows::{Delta, Row, RowChange, ValueKind};
use std::collections::{BTreeMap, BTreeSet};

/// How much two times that follow the clock may differ, beyond the time between their runs. Some are rounded to minutes.
const CLOCK_TOLERANCE_SECONDS: i64 = 90;

pub(crate) struct Specification<'a> {
    knowledge: &'a Knowledge,
    serial: &'a SerialRuns,
    /// The tables and columns that are omitted, because the repeats of an order disagree on them.
    pub noise: Vec<Disagreement>,
    masks: Masks,
    shapes: BTreeMap<Order, Shape>,
}

impl<'a> Specification<'a> {
    pub(crate) fn learn(serial: &'a SerialRuns, knowledge: &'a Knowledge) -> Result<Self, Disagreement> {
        if serial.by_order.values().any(|runs| runs.iter().any(|run| !statuses(run).eq(statuses(&runs[0])))) {
            return Err(Disagreement::Statuses);
        }

        let mut this = Self { knowledge, serial, noise: Vec::new(), masks: Masks::default(), shapes: BTreeMap::new() };
        while let Err(disagreement) = this.learn_shapes() {
            this.noise.push(disagreement.clone());
            if serial.runs().any(|run| !run.effective.is_empty() && this.compared(run).is_empty()) {
                return Err(disagreement);
            }
        }
        Ok(this)
    }

    fn learn_shapes(&mut self) -> Result<(), Disagreement> {
        let catalog = &self.knowledge.catalog;
        let repeats: Vec<Vec<Delta>> =
            self.serial.by_order.values().map(|runs| runs.iter().map(|run| self.compared(run)).collect()).collect();
        self.masks = Masks::learn(&repeats, catalog)?;

        for (order, deltas) in self.serial.by_order.keys().zip(&repeats) {
            let shape = Shape::of(&deltas[0], &self.masks, catalog);
            for repeat in &deltas[1..] {
                if let Some(table) = shape.differing_table(&Shape::of(repeat, &self.masks, catalog)) {
                    return Err(Disagreement::Rows(table));
                }
            }
            self.shapes.insert(*order, shape);
        }
        Ok(())
    }

    /// The changes of a run without background and noise, decoded, and still with their times.
    fn signal(&self, run: &Run) -> Delta {
        let Knowledge { background, catalog, .. } = self.knowledge;
        background.without_idle(&run.delta, catalog).filter_map(|row| {
            let is_of_jobs = background.is_only_late(row.table) && !self.serial.includes_jobs;
            if is_of_jobs || self.noise.contains(&Disagreement::Rows(row.table)) {
                return None;
            }

            let mut values = vec![None; row.values.len()];
            for (column, value) in row.cells().filter(|(id, _)| !self.noise.contains(&Disagreement::Column(*id))) {
                values[column.position] = Some(decoded(value).into_owned());
            }
            Some(Row { table: row.table, values })
        })
    }

    fn compared(&self, run: &Run) -> Delta {
        self.serial.times.mask(&self.signal(run))
    }

    /// `replays` of the same schedule tell the wording of a refusal from random words.
    pub(crate) fn judge(&self, run: &Run, replays: &[Run]) -> Verdict {
        let catalog = &self.knowledge.catalog;
        let delta = self.compared(run);
        let shape = Shape::of(&delta, &self.masks, catalog);
        let refused = self.serial.refused(run, replays);

        let mut without_effect = BTreeSet::from(Role::BOTH);
        if !(delta.is_empty() && refused.len() == 2) {
            without_effect.retain(|role| {
                let Some(left) = self.leftovers(*role, &shape) else { return false };
                match refused.contains(role) {
                    // What a crash leaves behind is no note.
                    true if run.responses[role].is_failure() => left.is_empty(),
                    true => left.iter().all(|each| self.is_note(each) || self.has_new_word(each, replays)),
                    false => refused.is_empty() && self.is_refusal_in_rows(&left, replays),
                }
            });
        }
        if !without_effect.is_empty() {
            return match self.serial.judge_responses(run, &without_effect) {
                harmful @ Verdict::Harmful(_) => harmful,
                harmless => self.judge_notes(run, &shape, &without_effect).unwrap_or(harmless),
            };
        }

        let mut mismatches = Vec::new();
        for (order, serial) in self.shapes.iter().filter(|(order, _)| matches!(order, Order::BeginningWith(_))) {
            if shape != *serial {
                mismatches.push(harm::differences(&shape, serial, catalog));
                continue;
            }
            match self.wrong_times(run, *order) {
                times if times.is_empty() => {
                    return self.serial.judge_responses(run, &without_effect);
                }
                times => mismatches.push(times),
            }
        }

        let mut rejected = Role::BOTH
            .into_iter()
            .filter(|role| refused.contains(role) || self.serial.has_other_code(run, *role, Some(replays)));
        rejected.find_map(|role| self.judge_rejection(run, role, &shape, replays)).unwrap_or_else(|| {
            Verdict::Harmful(Harm::WrongData(mismatches.into_iter().min_by_key(Vec::len).unwrap_or_default()))
        })
    }

    /// Judges a rejected request by what it has left, as `rejections` explains. `None` if that is a part of its work.
    fn judge_rejection(&self, run: &Run, role: Role, shape: &Shape, replays: &[Run]) -> Option<Verdict> {
        // With the rows of a serial order, only their times are wrong, and no request has left its work undone.
        let is_of_both =
            |(order, serial): (&Order, &Shape)| matches!(order, Order::BeginningWith(_)) && serial == shape;
        if self.shapes.iter().any(is_of_both) {
            return None;
        }

        let mut left = self.leftovers(role, shape)?;
        left.retain(|each| !self.is_bookkeeping(each));
        let has_crashed = run.responses[&role].is_failure();
        if has_crashed && !left.is_empty()
            || !left.iter().all(|each| self.is_note(each) || self.has_new_word(each, replays))
        {
            return None;
        }

        let without_effect = BTreeSet::from([role]);
        Some(match self.serial.judge_responses(run, &without_effect) {
            harmful @ Verdict::Harmful(_) => harmful,
            harmless => self.judge_notes(run, shape, &without_effect).unwrap_or(harmless),
        })
    }

    /// Whether the application writes this for each call.
    fn is_bookkeeping(&self, difference: &Difference) -> bool {
        let bookkeeping = &self.knowledge.bookkeeping;
        match difference.kind {
            DifferenceKind::ExtraRow(table) => bookkeeping.has_table(table),
            DifferenceKind::Value(column) => {
                self.count_step(difference).is_some_and(|step| bookkeeping.is_count(column, step))
            }
            DifferenceKind::Reference(_) | DifferenceKind::MissingRow(_) => false,
        }
    }

    /// What a rejected request has added to a number, if that number is now the same as after both requests in a serial order.
    fn count_step(&self, difference: &Difference) -> Option<i64> {
        let catalog = &self.knowledge.catalog;
        let position = difference.kind.column()?.position;
        let value = difference.row.values[position].as_ref()?;

        let of_both = self.shapes.iter().filter(|(order, _)| matches!(order, Order::BeginningWith(_)));
        let mut written = of_both.flat_map(|(_, shape)| &shape.0).filter(|(_, count)| **count > 0);
        written.find(|(masked, _)| {
            masked.row.table == difference.row.table
                && catalog.key(&masked.row) == catalog.key(&difference.row)
                && masked.row.values[position].as_ref() == Some(value)
        })?;
        value.parse::<i64>().ok()?.checked_sub(difference.serial.as_ref()?.parse().ok()?)
    }

    /// Whether the second request adds nothing to the first in either order, not even through a job.
    pub(crate) fn is_second_idle(&self) -> bool {
        self.shapes.iter().all(|(order, shape)| match order {
            Order::BeginningWith(role) => self.shapes.get(&Order::Alone(*role)) == Some(shape),
            Order::Alone(_) => true,
        })
    }

    /// `None` if the refused requests have left nothing, or only what a serial refusal leaves too.
    fn judge_notes(&self, run: &Run, shape: &Shape, refused: &BTreeSet<Role>) -> Option<Verdict> {
        if shape.0.is_empty() || self.shapes.values().any(|serial| serial == shape) {
            return None;
        }
        let of_roles = refused.iter().filter_map(|role| Some((role, self.leftovers(*role, shape)?)));
        let (role, notes) = of_roles.min_by_key(|(_, notes)| notes.len())?;

        let may_be_work = |note: &&Difference| {
            matches!(note.kind, DifferenceKind::ExtraRow(table) if !self.knowledge.request_logs.contains(&table))
                && self.is_usual(&note.row)
                && !self.is_bookkeeping(note)
        };
        if let Some(note) = notes.iter().find(may_be_work) {
            return Some(Verdict::Ambiguous(note.kind));
        }

        let tables = notes.iter().map(|note| note.row.table).collect();
        Some(Verdict::Odd(Oddity::RefusalNoted { status: run.responses[role].status?, tables }))
    }

    /// Whether a serial run writes this masked row too.
    fn is_usual(&self, row: &Row) -> bool {
        self.shapes.values().flat_map(|shape| shape.0.keys()).any(|masked| masked.row == *row)
    }

    /// How the rows differ from those of the other request alone; `None` if the difference has no name.
    fn leftovers(&self, role: Role, shape: &Shape) -> Option<Vec<Difference>> {
        let other = if self.serial.is_twice { Role::First } else { role.other() };
        let alone = self.shapes.get(&Order::Alone(other))?;
        let differences = harm::differences(shape, alone, &self.knowledge.catalog);
        (shape == alone || !differences.is_empty()).then_some(differences)
    }

    /// Whether a request has left only a message in place of its effect, as in a session that is stored in the database.
    fn is_refusal_in_rows(&self, leftovers: &[Difference], replays: &[Run]) -> bool {
        !self.serial.has_idle_request()
            && !leftovers.is_empty()
            && leftovers.iter().all(|each| self.has_new_word(each, replays))
    }

    /// Whether a difference has a word, such as "conflict", that replays write too and no serial run does.
    fn has_new_word(&self, difference: &Difference, replays: &[Run]) -> bool {
        let has = |delta: &Delta, word: &str| {
            delta.iter().flat_map(|(row, _)| row.cells()).any(|(_, value)| tokens(value).any(|own| own == word))
        };
        if replays.len() < MIN_WITNESSES || matches!(difference.kind, DifferenceKind::MissingRow(_)) {
            return false;
        }

        // A row that is left "pending" has a new word too, but a success has written it on its way.
        if self.serial.runs().any(|run| run.responses.len() == 1 && run.delta.canceled.contains(&difference.row.table))
        {
            return false;
        }

        let replays: Vec<Delta> = replays.iter().map(|run| self.signal(run)).collect();
        let serial: Vec<Delta> = self.serial.runs().map(|run| self.signal(run)).collect();

        let cells = difference.row.cells().filter(|(column, _)| {
            self.knowledge.catalog.column(*column).kind == ValueKind::Other
                && difference.kind.column().is_none_or(|own| own == *column)
        });
        let words: BTreeSet<&str> =
            cells.flat_map(|(_, value)| tokens(value)).filter(|word| !has_digit(word)).collect();
        words.into_iter().any(|word| {
            !serial.iter().any(|delta| has(delta, word))
                && replays.iter().filter(|delta| has(delta, word)).count() >= MIN_WITNESSES
        })
    }

    /// Whether a refused request wrote this about its refusal. An order without its payment is no note, but half of the work: a
    /// success writes the same row before its other writes, or goes on to update it.
    fn is_note(&self, difference: &Difference) -> bool {
        match difference.kind {
            DifferenceKind::ExtraRow(table) => {
                let is_edited = self.serial.runs().any(|run| {
                    run.delta.canceled.contains(&table) || run.delta.removed().any(|row| row.table == table)
                });
                let is_log =
                    self.knowledge.request_logs.contains(&table) || self.serial.closing_tables.contains(&table);
                !is_edited && (!self.is_usual(&difference.row) || is_log)
            }
            // Such as a count of conflicts.
            DifferenceKind::Value(column) => {
                let mut changes = self.serial.runs().flat_map(|run| run.delta.changes(&self.knowledge.catalog));
                !changes.any(|change| match change {
                    RowChange::Updated { before, after, .. } => {
                        after.table == column.table && before.differences(after).any(|at| at == column.position)
                    }
                    RowChange::InsertedOrDeleted(row) => row.table == column.table,
                })
            }
            DifferenceKind::Reference(_) | DifferenceKind::MissingRow(_) => false,
        }
    }

    /// The masked times that are further from those of an order than the clock can explain.
    fn wrong_times(&self, run: &Run, order: Order) -> Vec<Difference> {
        let tolerance = CLOCK_TOLERANCE_SECONDS + self.serial.span.as_secs() as i64;
        let deltas: Vec<Delta> = self.serial.by_order[&order].iter().map(|run| self.signal(run)).collect();
        let repeats: Vec<_> = deltas.iter().map(latest_times).collect();

        let delta = self.signal(run);
        let wrong = latest_times(&delta).into_iter().filter_map(|(column, latest)| {
            let serial = repeats.iter().map(|times| times.get(&column)).collect::<Option<Vec<_>>>()?;
            let is_near = |seconds: i64| (seconds - serial[0].seconds).abs() <= tolerance;
            (serial.iter().all(|repeat| is_near(repeat.seconds)) && !is_near(latest.seconds)).then(|| Difference {
                kind: DifferenceKind::Value(column),
                row: latest.row.clone(),
                serial: serial[0].row.values[column.position].clone(),
            })
        });
        wrong.collect()
    }

    /// What was not compared exactly, such as `orders.created_at: times`.
    pub(crate) fn describe_masks(&self) -> Vec<String> {
        let Knowledge { catalog, background, .. } = self.knowledge;
        let mut lines = BTreeSet::new();
        lines.extend(self.masks.describe().map(|(column, what)| format!("{}: {what}", catalog.column_name(column))));
        lines.extend(self.noisy_names().map(|name| format!("{name}: differs between serial runs")));

        for run in self.serial.runs() {
            let tables = background.without_idle(&run.delta, catalog).tables().into_iter();
            let late = tables.filter(|table| background.is_only_late(*table) && !self.serial.includes_jobs);
            lines.extend(late.map(|table| format!("{}: only jobs write it", catalog.tables[table].name)));

            let signal = self.signal(run);
            let columns = self.serial.times.masked_columns(&signal);
            lines.extend(columns.map(|column| format!("{}: times", catalog.column_name(column))));
        }
        lines.into_iter().collect()
    }

    pub(crate) fn noisy_names(&self) -> impl Iterator<Item = String> {
        let catalog = &self.knowledge.catalog;
        self.noise.iter().filter_map(|noise| match noise {
            Disagreement::Column(column) => Some(catalog.column_name(*column)),
            Disagreement::Rows(table) => Some(catalog.tables[*table].name.clone()),
            Disagreement::Statuses => None,
        })
    }
}

fn statuses(run: &Run) -> impl Iterator<Item = Option<u16>> {
    run.responses.values().map(|response| response.status)
}
