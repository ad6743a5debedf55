//! Sorts the rows of a query by one of their columns.

use super::field::{SpanField, compare};
use super::group::{AttributeMeasure, Groups};
use crate::outcome::QueryRow;
use causet_checkers::order::Sort;

/// A column to sort by. Fields ascend, numbers descend, and rows without a value come last.
#[doc(hidden)]
pub enum GroupOrder {
    Field(String),
    Measure(String),
    Statistic(fn(&QueryRow) -> Option<u64>),
}

impl GroupOrder {
    /// Finds a column by its name in the text or in JSON.
    #[doc(hidden)]
    pub fn parse(name: &str, by: &[SpanField], measures: &[AttributeMeasure]) -> Result<Self, String> {
        let fields: Vec<String> = by.iter().map(SpanField::name).collect();
        let measured: Vec<String> = measures.iter().flat_map(AttributeMeasure::columns).collect();

        Ok(match name {
            _ if fields.iter().any(|field| field == name) => Self::Field(name.to_owned()),
            _ if measured.iter().any(|column| column == name) => Self::Measure(name.to_owned()),
            "count" => Self::Statistic(|row| Some(row.count)),
            "errors" => Self::Statistic(|row| Some(row.errors)),
            "p50" | "p50_ns" => Self::Statistic(|row| row.p50_ns),
            "p90" | "p90_ns" => Self::Statistic(|row| row.p90_ns),
            "p99" | "p99_ns" => Self::Statistic(|row| row.p99_ns),
            _ => {
                let known = [fields, vec!["count, errors, p50, p90, p99".to_owned()], measured].concat();
                return Err(format!("no column `{name}`; the groups have {}", known.join(", ")));
            }
        })
    }

    /// The first `limit` rows, and the number of other groups. Among equal rows, the largest group comes first.
    #[doc(hidden)]
    pub fn rows(&self, groups: Groups, limit: usize) -> (Vec<QueryRow>, usize) {
        let (mut rows, _) = groups.rows(usize::MAX);
        rows.order_by(|a, b| match self {
            Self::Field(name) => compare(&a.fields[name], &b.fields[name]),
            Self::Measure(name) => {
                let [a, b] = [a, b].map(|row| &row.fields[name]);
                a.is_null().cmp(&b.is_null()).then_with(|| compare(b, a))
            }
            Self::Statistic(of) => of(b).cmp(&of(a)),
        });

        let omitted = rows.len().saturating_sub(limit);
        rows.truncate(limit);
        (rows, omitted)
    }
}
