//! The groups of a query with their course over time, for the chart beside their table.
//!
//! The table decides which groups are drawn, and the period of its spans decides the length of an interval. So the chart takes a
//! second query, which keeps only those groups: its memory does not depend on the number of the others.

use super::explorer::{Explorer, Scope};
use crate::{Moment, QueryOptions};
use causet_formats::query::{SpanField, text_of};
use causet_render::search::{MAX_LINES, interval_ns};
use causet_report::outcome::{Breakdown, BreakdownLine, QueryRow, Report};
use serde_json::Value;

const SECOND: u64 = 1_000_000_000;

impl Explorer {
    /// The first `limit` groups, and the first of them over time, unless all spans start in one interval.
    pub fn breakdown(
        &self,
        scope: &Scope,
        by: Option<&str>,
        sort: Option<&str>,
        limit: usize,
    ) -> Result<(Report, Option<Breakdown>), String> {
        let mut report = self.recorded_groups(scope, by, sort, limit)?;
        let is_time = |name: &str| matches!(SpanField::parse(name), Ok(SpanField::Time { .. }));
        let fields: Vec<String> = report.by.iter().filter(|name| !is_time(name)).cloned().collect();
        let mut breakdown = self.over_time(scope, &report, &fields)?;

        self.conceal_groups(&mut report);
        let rows = report.rows.as_deref().unwrap_or_default();
        for line in breakdown.iter_mut().flat_map(|breakdown| &mut breakdown.lines) {
            line.values = rows[line.rows[0]].values(&fields).cloned().collect();
        }
        Ok((report, breakdown))
    }

    /// The lines have no values yet, since those of `table` are not concealed.
    fn over_time(&self, scope: &Scope, table: &Report, fields: &[String]) -> Result<Option<Breakdown>, String> {
        let Some(starts) = &table.glance.matching_starts_ns else { return Ok(None) };
        let step_ns = interval_ns(starts.end() - starts.start());
        let (first, last) = (starts.start() / step_ns, starts.end() / step_ns);
        if first == last || table.cause.is_some() {
            return Ok(None);
        }

        let mut groups: Vec<Vec<Option<String>>> = Vec::new();
        let mut lines: Vec<BreakdownLine> = Vec::new();
        let mut omits_groups = !fields.is_empty() && table.filtered.iter().any(|filtered| !filtered.rows.is_empty());
        for (position, row) in table.rows.iter().flatten().enumerate() {
            let group = texts(row, fields);
            if let Some(line) = groups.iter().position(|known| *known == group) {
                lines[line].rows.push(position);
            } else if lines.len() < MAX_LINES {
                let intervals = vec![QueryRow::default(); (last - first + 1) as usize];
                lines.push(BreakdownLine { values: Vec::new(), rows: vec![position], intervals });
                groups.push(group);
            } else {
                omits_groups = true;
            }
        }

        let time = format!("time({}s)", step_ns / SECOND);
        let by = fields.iter().chain([&time]).cloned().collect();
        let report = self.query(QueryOptions { by, only_groups: groups.clone(), ..scope.query() })?;
        if report.cause.is_some() {
            return Ok(None);
        }

        for mut row in report.rows.into_iter().flatten() {
            let group = texts(&row, fields);
            let start = std::mem::take(&mut row.fields).remove(&time);
            let Some(Ok(Moment::At(start))) = start.as_ref().and_then(Value::as_str).map(str::parse) else { continue };

            // A store may have grown since the first query.
            let line = groups.iter().position(|known| *known == group);
            let interval = (start / step_ns).checked_sub(first);
            if let Some((line, interval)) = line.zip(interval)
                && let Some(slot) = lines[line].intervals.get_mut(interval as usize)
            {
                *slot = row;
            }
        }

        let period_ns = first * step_ns..(last + 1).saturating_mul(step_ns);
        Ok(Some(Breakdown { period_ns, step_ns, lines, omits_groups }))
    }
}

fn texts(row: &QueryRow, fields: &[String]) -> Vec<Option<String>> {
    row.values(fields).cloned().map(text_of).collect()
}
