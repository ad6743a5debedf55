//! How the rows after a race differ from those after a serial order.

use super::Role;
use super::masks::FRESH;
use super::shape::Shape;
use super::times::{TIME, masked_days};
use crate::rows::{Catalog, Column, ColumnId, Row, TableId, ValueKind};
use causet_checkers::shorten;
use causet_report::outcome::{PairOutcome, RowDifference, RowDifferenceKind};
use causet_report::units::counted;
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WrongResponse {
    DoubleSuccess,
    Value {
        role: Role,
        place: String,
        concurrent: Vec<String>,
        serial: Vec<String>,
    },
    /// A new id or a random value is not stored, or both clients get it.
    Origin {
        role: Role,
        place: String,
    },
}

/// How much of a text a report shows.
const MAX_VALUE_CHARS: usize = 200;

/// What is wrong with a concurrent run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Harm {
    /// The rows are right, but a request has failed.
    Error,
    WrongResponse(WrongResponse),
    WrongData(Vec<Difference>),
}

/// The kinds of harm, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gravity {
    Corruption,
    RepeatedRows,
    Error,
    WrongResponse,
}

impl Harm {
    pub(crate) fn differences(&self) -> &[Difference] {
        match self {
            Self::Error | Self::WrongResponse(_) => &[],
            Self::WrongData(differences) => differences,
        }
    }

    pub(crate) fn gravity(&self) -> Gravity {
        match self {
            Self::Error => Gravity::Error,
            Self::WrongResponse(_) => Gravity::WrongResponse,
            Self::WrongData(all) if all.iter().all(|each| matches!(each.kind, DifferenceKind::ExtraRow(_))) => {
                Gravity::RepeatedRows
            }
            Self::WrongData(_) => Gravity::Corruption,
        }
    }

    pub(crate) fn outcome(&self) -> PairOutcome {
        match self {
            Self::WrongData(_) => PairOutcome::WrongData,
            Self::Error => PairOutcome::Error,
            Self::WrongResponse(_) => PairOutcome::WrongResponse,
        }
    }

    pub(crate) fn is_in_rows(&self) -> bool {
        matches!(self, Self::WrongData(_))
    }

    pub(crate) fn tables(&self) -> BTreeSet<TableId> {
        self.differences().iter().map(|difference| difference.kind.table()).collect()
    }

    /// Whether a replay with the other harm repeats this one. Values in rows may differ.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        let kinds = |harm: &Self| harm.differences().iter().map(|difference| difference.kind).collect::<BTreeSet<_>>();
        if self.is_in_rows() && other.is_in_rows() { kinds(self) == kinds(other) } else { self == other }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Difference {
    pub kind: DifferenceKind,
    /// The row after the race; a missing one as it is after the serial order.
    pub(super) row: Row,
    /// The serial value of the column, if that is what differs.
    pub(super) serial: Option<String>,
}

/// A difference without its values. Replays of one race have the same ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DifferenceKind {
    Value(ColumnId),
    /// The column has a new id or a random value in both runs, but shares it with other rows.
    Reference(ColumnId),
    ExtraRow(TableId),
    MissingRow(TableId),
}

impl DifferenceKind {
    pub(crate) fn table(self) -> TableId {
        match self {
            Self::Value(column) | Self::Reference(column) => column.table,
            Self::ExtraRow(table) | Self::MissingRow(table) => table,
        }
    }

    pub(crate) fn column(self) -> Option<ColumnId> {
        match self {
            Self::Value(column) | Self::Reference(column) => Some(column),
            Self::ExtraRow(_) | Self::MissingRow(_) => None,
        }
    }
}

pub(super) fn differences(concurrent: &Shape, serial: &Shape, catalog: &Catalog) -> Vec<Difference> {
    let surplus = concurrent.rows().minus(&serial.rows());
    if surplus.is_empty() {
        return references(concurrent, serial, catalog);
    }

    let mut differences = Vec::new();
    let mut missing: Vec<&Row> = surplus.removed().collect();
    for row in surplus.added() {
        // New rows all have the same placeholder as their key, so the most similar one is taken.
        let same_key = missing
            .iter()
            .enumerate()
            .filter(|(_, other)| other.table == row.table && catalog.key(other) == catalog.key(row));
        let Some((at, _)) = same_key.min_by_key(|(_, other)| row.differences(other).count()) else {
            differences.push(Difference { kind: DifferenceKind::ExtraRow(row.table), row: row.clone(), serial: None });
            continue;
        };

        let twin = missing.remove(at);
        differences.extend(row.differences(twin).map(|position| Difference {
            kind: DifferenceKind::Value(ColumnId { table: row.table, position }),
            row: row.clone(),
            serial: twin.values[position].clone(),
        }));
    }

    let absent = |row: &Row| Difference { kind: DifferenceKind::MissingRow(row.table), row: row.clone(), serial: None };
    differences.extend(missing.into_iter().map(absent));
    differences
}

/// The columns of equal rows whose placeholders are linked differently. If a row refers to the wrong one, the id of that row has
/// other links too, but is not at fault.
fn references(concurrent: &Shape, serial: &Shape, catalog: &Catalog) -> Vec<Difference> {
    let mut seen = BTreeSet::new();
    let mut differences = Vec::new();

    for masked in concurrent.0.keys().filter(|masked| concurrent.0.get(masked) != serial.0.get(masked)) {
        let twins: Vec<_> = serial.0.keys().filter(|other| other.row == masked.row).collect();
        for (at, link) in masked.links.iter().enumerate() {
            let column = ColumnId { table: masked.row.table, position: link.position };
            if !twins.iter().any(|twin| twin.links.get(at) == Some(link)) && seen.insert(column) {
                differences.push(Difference {
                    kind: DifferenceKind::Reference(column),
                    row: masked.row.clone(),
                    serial: None,
                });
            }
        }
    }

    let is_key = |difference: &Difference| difference.kind.column().is_some_and(|column| catalog.column(column).is_key);
    if !differences.iter().all(is_key) {
        differences.retain(|difference| !is_key(difference));
    }
    differences
}

impl Difference {
    /// For a report. Only the numbers and flags that differ are shown, unless `shows_values`.
    pub(crate) fn reported(&self, catalog: &Catalog, shows_values: bool) -> RowDifference {
        let table = &catalog.tables[self.row.table];
        let show = |column: &Column, value: &Option<String>| {
            let is_harmless = column.kind != ValueKind::Other || is_placeholder(value.as_deref());
            (is_harmless || shows_values).then(|| shown(column, value.as_deref()))
        };

        // A value is found by the key of its row, and a whole row by its content.
        let cells = table.columns.iter().zip(&self.row.values);
        let cells = cells.filter(|(column, _)| column.is_key || self.kind.column().is_none());
        let cells = cells.filter(|(_, value)| !is_placeholder(value.as_deref()));
        let cells: Vec<String> =
            cells.map(|(column, value)| format!("{} = {}", column.name, shown(column, value.as_deref()))).collect();

        let mut reported = RowDifference {
            table: table.name.clone(),
            column: self.kind.column().map(|column| catalog.column(column).name.clone()),
            row: (shows_values && !cells.is_empty()).then(|| cells.join(", ")),
            ..RowDifference::default()
        };
        match self.kind {
            DifferenceKind::Value(id) => {
                reported.concurrent = show(catalog.column(id), &self.row.values[id.position]);
                reported.serial = show(catalog.column(id), &self.serial);
            }
            DifferenceKind::Reference(_) => {
                reported.concurrent = Some("a new value of other rows".to_owned());
            }
            DifferenceKind::ExtraRow(_) => reported.kind = RowDifferenceKind::ExtraRow,
            DifferenceKind::MissingRow(_) => reported.kind = RowDifferenceKind::MissingRow,
        }
        reported
    }
}

/// Whether a value is NULL or masked, and so says nothing private.
fn is_placeholder(value: Option<&str>) -> bool {
    value.is_none_or(|value| value == FRESH || masked_days(value).is_some())
}

fn shown(column: &Column, value: Option<&str>) -> String {
    match value.and_then(masked_days) {
        Some(0) => return "a time".to_owned(),
        Some(days) => return format!("a time in {}", counted(days, "day")),
        None => {}
    }

    match (value, column.kind) {
        (None, _) => "NULL".to_owned(),
        (Some(FRESH), _) => "a new value".to_owned(),
        (Some(flag), ValueKind::Flag) => matches!(flag, "t" | "true" | "1").to_string(),
        (Some(number), ValueKind::Number) => number.to_owned(),
        (Some(text), ValueKind::Other) => {
            let text = text.replace(TIME, "‹time›").replace(FRESH, "‹new›");
            format!("`{}`", shorten(&text, MAX_VALUE_CHARS + 1))
        }
    }
}
