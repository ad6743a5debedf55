//! Sorts the rows of a query by one of their columns.

use super::field::{SpanField, compare};
use super::group::{AttributeMeasure, Groups};
use causet_checkers::order::Sort;
use causet_report::outcome::QueryRow;

/// A column to sort by, and the direction. Rows without a value come last in both directions.
pub struct GroupOrder {
    column: GroupColumn,
    ascends: bool,
}

enum GroupColumn {
    Field(String),
    Measure(String),
    Statistic(fn(&QueryRow) -> Option<u64>),
}

impl GroupColumn {
    /// Finds a column by its name in the text or in JSON.
    fn parse(name: &str, by: &[SpanField], measures: &[AttributeMeasure]) -> Result<Self, String> {
        let fields: Vec<String> = by.iter().map(SpanField::name).collect();
        let measured: Vec<String> = measures.iter().flat_map(AttributeMeasure::columns).collect();

        Ok(match name {
            _ if fields.iter().any(|field| field == name) => Self::Field(name.to_owned()),
            _ if measured.iter().any(|column| column == name) => Self::Measure(name.to_owned()),
            "count" => Self::Statistic(|row| Some(row.count)),
            "errors" => Self::Statistic(|row| Some(row.errors)),
            "p50" | "p50_ns" => Self::Statistic(|row| row.p50_ns),
            "p90" | "p90_ns" => Self::Statistic(|row| row.p90_ns),
            "p99" | "p99_ns" | "slowest" | "duration" => Self::Statistic(|row| row.p99_ns),
            _ => {
                let known = [fields, vec!["count, errors, p50, p90, p99".to_owned()], measured].concat();
                return Err(format!("no column `{name}`; the groups have {}", known.join(", ")));
            }
        })
    }

    fn is_missing(&self, row: &QueryRow) -> bool {
        match self {
            Self::Field(name) | Self::Measure(name) => row.fields[name].is_null(),
            Self::Statistic(of) => of(row).is_none(),
        }
    }
}

impl GroupOrder {
    /// Parses `COLUMN`, `COLUMN:asc` or `COLUMN:desc`. By default, fields ascend and numbers descend.
    pub fn parse(text: &str, by: &[SpanField], measures: &[AttributeMeasure]) -> Result<Self, String> {
        let (name, ascends) = Self::split_direction(text);
        let column = GroupColumn::parse(name, by, measures)?;
        let ascends = ascends.unwrap_or(matches!(column, GroupColumn::Field(_)));
        Ok(Self { column, ascends })
    }

    /// The column of an order, and whether it ascends, if the text says so. Other colons belong to the name.
    pub fn split_direction(text: &str) -> (&str, Option<bool>) {
        match text.rsplit_once(':') {
            Some((name, "asc")) => (name, Some(true)),
            Some((name, "desc")) => (name, Some(false)),
            _ => (text, None),
        }
    }

    /// The first `limit` rows, and the number of other groups. Among equal rows, the largest group comes first.
    pub fn rows(&self, groups: Groups, limit: usize) -> (Vec<QueryRow>, usize) {
        let (mut rows, _) = groups.rows(usize::MAX);
        rows.order_by(|a, b| {
            let ascending = match &self.column {
                GroupColumn::Field(name) | GroupColumn::Measure(name) => compare(&a.fields[name], &b.fields[name]),
                GroupColumn::Statistic(of) => of(a).cmp(&of(b)),
            };
            let directed = if self.ascends { ascending } else { ascending.reverse() };
            self.column.is_missing(a).cmp(&self.column.is_missing(b)).then(directed)
        });

        let omitted = rows.len().saturating_sub(limit);
        rows.truncate(limit);
        (rows, omitted)
    }
}
