//! Whether the result of a concurrent run is that of a serial order.
//!
//! No two runs write the same bytes, so rows are compared in three steps. `times` masks what follows the clock. `masks` learns from
//! repeats of the serial orders what else varies, and `shape` then makes new ids and random values equal up to renaming. With
//! `order(id, token)` and `line(order_id)`, these two runs are the same:
//!
//! ```text
//! +order(7, "x9f")  +line(7)        +order(12, "k2a")  +line(12)        both are        +order(α, β)  +line(α)
//! ```
//!
//! Masks only make rows equal. So they can hide a race, which is why reports list them, but they never invent one.

mod harm;
mod masks;
mod shape;
mod times;

pub(crate) use harm::{DifferenceKind, Harm};
pub(crate) use times::Times;

use crate::background::Background;
use crate::http::Response;
use crate::rows::{Catalog, ColumnId, Delta, TableId};
use masks::Masks;
use shape::Shape;
use std::collections::{BTreeMap, BTreeSet};

/// One of the two requests of a pair, in the order of the recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    First,
    Second,
}

impl Role {
    pub(crate) fn other(self) -> Self {
        match self {
            Self::First => Self::Second,
            Self::Second => Self::First,
        }
    }
}

/// A serial order. The orders of one request alone stand for a refusal of the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Order {
    Alone(Role),
    BeginningWith(Role),
}

/// What came of sending one or both requests.
#[derive(Clone, Default)]
pub(crate) struct Run {
    pub delta: Delta,
    pub responses: BTreeMap<Role, Response>,
    /// In a serial run: the requests that changed what is compared.
    pub effective: BTreeSet<Role>,
}

/// The serial runs of a pair. A request with itself has only the orders that begin with [`Role::First`].
pub(crate) struct SerialRuns {
    pub by_order: BTreeMap<Order, Vec<Run>>,
    pub is_twice: bool,
    pub times: Times,
}

impl SerialRuns {
    /// Whether both requests of a run have succeeded, although each serial order refuses one of them.
    pub(crate) fn is_double_success(&self, run: &Run) -> bool {
        let all_succeed = |run: &Run| statuses(run).all(|status| status.is_some_and(|status| status < 400));
        all_succeed(run)
            && !self.by_order.values().flatten().any(|serial| serial.responses.len() == 2 && all_succeed(serial))
    }
}

/// What is known about the whole application.
#[derive(Default)]
pub(crate) struct Knowledge {
    pub catalog: Catalog,
    pub background: Background,
}

impl Knowledge {
    /// A delta without any times, and without what changes while the application is idle.
    pub(crate) fn foreground(&self, delta: &Delta) -> Delta {
        Times::default().mask(&self.background.without_idle(delta, &self.catalog))
    }

    /// A delta without what is idle, without the tables that only jobs write, and without the times that follow the clock.
    pub(crate) fn compared(&self, delta: &Delta, times: &Times) -> Delta {
        let prompt = delta.filter_map(|row| (!self.background.is_only_late(row.table)).then(|| row.clone()));
        times.mask(&self.background.without_idle(&prompt, &self.catalog))
    }
}

/// How the repeats of a serial order disagree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Disagreement {
    Statuses,
    /// A value of an existing row varies, and is neither a time, a new id nor a random text.
    Column(ColumnId),
    Rows(TableId),
}

/// The serial runs of a pair as the specification of its concurrent runs.
pub(crate) struct Specification<'a> {
    knowledge: &'a Knowledge,
    serial: &'a SerialRuns,
    masks: Masks,
    shapes: BTreeMap<Order, Shape>,
}

impl<'a> Specification<'a> {
    pub(crate) fn learn(serial: &'a SerialRuns, knowledge: &'a Knowledge) -> Result<Self, Disagreement> {
        let repeats: Vec<Vec<Delta>> = serial
            .by_order
            .values()
            .map(|runs| runs.iter().map(|run| knowledge.compared(&run.delta, &serial.times)).collect())
            .collect();
        let masks = Masks::learn(&repeats, &knowledge.catalog)?;

        let mut shapes = BTreeMap::new();
        for ((order, runs), deltas) in serial.by_order.iter().zip(&repeats) {
            if runs.iter().any(|run| !statuses(run).eq(statuses(&runs[0]))) {
                return Err(Disagreement::Statuses);
            }

            let shape = Shape::of(&deltas[0], &masks, &knowledge.catalog);
            for repeat in &deltas[1..] {
                if let Some(table) = shape.differing_table(&Shape::of(repeat, &masks, &knowledge.catalog)) {
                    return Err(Disagreement::Rows(table));
                }
            }
            shapes.insert(*order, shape);
        }
        Ok(Self { knowledge, serial, masks, shapes })
    }

    /// `None` if the run is serializable.
    pub(crate) fn judge(&self, run: &Run) -> Option<Harm> {
        let catalog = &self.knowledge.catalog;
        let delta = self.knowledge.compared(&run.delta, &self.serial.times);
        let shape = Shape::of(&delta, &self.masks, catalog);
        let is_refused = |role: Role| run.responses.get(&role).is_some_and(|response| self.is_refusal(role, response));

        let is_right = self.shapes.iter().any(|(order, serial)| {
            let explains_responses = match *order {
                Order::BeginningWith(_) => true,
                Order::Alone(role) => is_refused(role.other()) || self.serial.is_twice && is_refused(role),
            };
            shape == *serial && explains_responses
        });
        if !(is_right || delta.is_empty() && is_refused(Role::First) && is_refused(Role::Second)) {
            let of_both = self.shapes.iter().filter(|(order, _)| matches!(order, Order::BeginningWith(_)));
            let nearest = of_both.map(|(_, serial)| harm::differences(&shape, serial, catalog)).min_by_key(Vec::len);
            return Some(Harm::WrongData(nearest.unwrap_or_default()));
        }

        let fails_only_now = |(role, response): (&Role, &Response)| {
            response.is_failure() && !self.serial_responses(*role).any(|(serial, _)| serial.is_failure())
        };
        run.responses.iter().any(fails_only_now).then_some(Harm::Error)
    }

    /// The responses to a request in all serial runs, each with whether the request had an effect.
    fn serial_responses(&self, role: Role) -> impl Iterator<Item = (&Response, bool)> {
        self.serial.by_order.values().flatten().flat_map(move |run| {
            let responses = run.responses.iter().filter(move |(own, _)| **own == role || self.serial.is_twice);
            responses.map(|(own, response)| (response, run.effective.contains(own)))
        })
    }

    /// Whether a response is unlike those that came with an effect. A form may refuse with 200 instead of 302, and GraphQL with
    /// 200 and other words.
    fn is_refusal(&self, role: Role, response: &Response) -> bool {
        let successes =
            self.serial_responses(role).filter(|(serial, has_effect)| *has_effect && serial.status == response.status);
        let successes: Vec<&Response> = successes.map(|(serial, _)| serial).collect();
        let Some(usual_words) = successes.iter().map(|serial| serial.words()).reduce(|common, words| &common & &words)
        else {
            return true;
        };

        // A further word says something only if the successes have no random parts.
        match successes.iter().all(|serial| serial.text == successes[0].text) {
            true => usual_words != response.words(),
            false => !usual_words.is_subset(&response.words()),
        }
    }

    /// What was not compared exactly, such as `orders.created_at: times`.
    pub(crate) fn describe_masks(&self) -> Vec<String> {
        let Knowledge { catalog, background } = self.knowledge;
        let mut lines = BTreeSet::new();
        lines.extend(self.masks.describe().map(|(column, what)| format!("{}: {what}", catalog.column_name(column))));

        for run in self.serial.by_order.values().flatten() {
            let delta = background.without_idle(&run.delta, catalog);
            let (late, compared): (Vec<_>, Vec<_>) =
                delta.tables().into_iter().partition(|table| background.is_only_late(*table));
            lines.extend(late.iter().map(|table| format!("{}: only jobs write it", catalog.tables[*table].name)));

            let columns = self.serial.times.masked_columns(&delta).filter(|column| compared.contains(&column.table));
            lines.extend(columns.map(|column| format!("{}: times", catalog.column_name(column))));
        }
        lines.into_iter().collect()
    }
}

fn statuses(run: &Run) -> impl Iterator<Item = Option<u16>> {
    run.responses.values().map(|response| response.status)
}
