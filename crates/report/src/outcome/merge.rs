//! Merges reports about parts of the same question.
//!
//! The order of the parts does not matter: counts are added and lists are joined. Sections that only one part can have
//! (a simulated run, an order, a gate, a trace) are copied. Findings stay apart, because their figures describe their part;
//! for the figures of the whole, merge the tallies of the detectors instead.

use super::{Analysis, InputAccount, Report, Summary};
use causet_checkers::order::Sort;
use serde::Serialize;

impl Report {
    /// Merges the report about another part of the same question. Of two queries, the rows of the first are kept.
    pub fn merge(&mut self, other: Self) {
        self.command = std::mem::take(&mut self.command).max(other.command);
        self.cause = self.cause.take().max(other.cause);
        self.fail_on = self.fail_on.into_iter().chain(other.fail_on).min();
        join(&mut self.errors, other.errors, |error| error.path.clone());
        self.errors.dedup();
        join(&mut self.inputs, other.inputs, |input| input.path.clone());
        self.inputs.dedup_by(|later, first| later.path == first.path && first.add(later));
        join(&mut self.results, other.results, |result| {
            (result.input.clone(), result.check.clone(), result.property.clone())
        });
        join(&mut self.next, other.next, |_| ());
        self.next.dedup();
        self.analysis.merge(other.analysis);
        self.filtered = self.filtered.take().or(other.filtered);
        self.diff = self.diff.take().or(other.diff);
        if self.order.is_none() {
            self.order = other.order;
            self.vector_clocks = other.vector_clocks;
        }
        self.lab = self.lab.take().or(other.lab);
        self.gate = self.gate.take().or(other.gate);

        self.add_remarks(other.remarks);
        self.add_unread(other.unread_fields);
        self.add_repairs(other.repairs);
        self.span_events.extend(other.span_events);
        self.span_nodes.extend(other.span_nodes);
        self.span_attributes.extend(other.span_attributes);
        self.traces = self.traces.take().or(other.traces);
        self.add_why(other.why);
        self.why_invariants.extend(other.why_invariants);
        // A race can span both parts, so searches don't merge either.
        if self.races.is_none() {
            self.races = other.races;
            self.race_coverage = other.race_coverage;
        }
        if self.pairs.is_none() {
            self.pairs = other.pairs;
            self.pair_coverage = other.pair_coverage;
        }
        self.test_changes = self.test_changes.take().or(other.test_changes);
        if self.rows.is_none() {
            (self.by, self.measures, self.rows) = (other.by, other.measures, other.rows);
        }
    }

    /// Adds the inputs, results, errors, cause and remarks of a check of further inputs.
    pub fn append(&mut self, part: Self) {
        self.inputs.extend(part.inputs);
        self.results.extend(part.results);
        self.errors.extend(part.errors);
        self.cause = self.cause.take().or(part.cause);
        self.add_remarks(part.remarks);
        self.add_unread(part.unread_fields);
        self.add_why(part.why);
        self.why_invariants.extend(part.why_invariants);
    }
}

/// Joins two lists, sorted by key and then by their JSON.
fn join<T: Serialize, K: Ord>(ours: &mut Vec<T>, theirs: Vec<T>, key: impl Fn(&T) -> K) {
    let all = |item: &T| serde_json::to_string(item).unwrap_or_default();
    ours.extend(theirs);
    ours.order_by(|a, b| key(a).cmp(&key(b)).then_with(|| all(a).cmp(&all(b))));
}

impl InputAccount {
    /// Adds the account of another part of the same input.
    pub fn add(&mut self, other: &mut Self) -> bool {
        self.format = std::mem::take(&mut self.format).max(std::mem::take(&mut other.format));
        self.state = self.state.max(other.state);
        self.ignored_by = self.ignored_by.take().max(other.ignored_by.take());
        self.bytes += other.bytes;
        self.spans += other.spans;
        self.operations += other.operations;
        self.ignored.add(other.ignored);
        self.skipped.merge(std::mem::take(&mut other.skipped));
        true
    }
}

impl Analysis {
    fn merge(&mut self, other: Self) {
        // The percentiles of the parts can't be combined.
        let (tables, steady) = match (self.spans(), other.spans()) {
            (0, _) => (other.tables.or_else(|| self.tables.take()), other.steady),
            (_, 0) => (self.tables.take(), self.steady),
            _ => (None, false),
        };
        *self = Self {
            summary: match (self.summary, other.summary) {
                (Some(ours), Some(theirs)) => Some(ours.and(theirs)),
                (ours, theirs) => ours.or(theirs),
            },
            tables,
            steady,
            watermark_ns: self.watermark_ns.max(other.watermark_ns),
            servers: self.servers.take().or(other.servers),
            trace: self.trace.take().or(other.trace),
            compared: self.compared.take().or(other.compared),
            changes: self.changes.take().or(other.changes),
            ..std::mem::take(self)
        };
        other.trace_coverage.into_iter().for_each(|coverage| self.cover(coverage));
        join(&mut self.findings, other.findings, |finding| std::cmp::Reverse((finding.severity, finding.count)));
        join(&mut self.root_causes, other.root_causes, |cause| std::cmp::Reverse((cause.score * 1e9) as i64));
        (1..).zip(&mut self.root_causes).for_each(|(rank, cause)| cause.rank = rank);
        join(&mut self.incidents, other.incidents, |_| ());
        self.follow_ranks();
    }
}

impl Summary {
    pub fn and(self, other: Self) -> Self {
        // The times of a part without spans are meaningless.
        match (self.spans, other.spans) {
            (_, 0) => return self,
            (0, _) => return other,
            _ => {}
        }
        Self {
            spans: self.spans + other.spans,
            traces: self.traces + other.traces,
            // A lower bound: the parts may have different services.
            services: self.services.max(other.services),
            operations: self.operations + other.operations,
            errors: self.errors + other.errors,
            unrecorded_spans: self.unrecorded_spans + other.unrecorded_spans,
            unrecorded_errors: self.unrecorded_errors + other.unrecorded_errors,
            start_ns: self.start_ns.min(other.start_ns),
            end_ns: self.end_ns.max(other.end_ns),
            timed: self.timed || other.timed,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outcome::{Answer, CheckResult, Circumstances, Finding, InputError, Severity, Unknown};
    use causet_checkers::history::History;

    /// A pseudorandom report.
    fn part(mut seed: u64) -> Report {
        let mut below = |bound: u64| {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (seed >> 33) % bound
        };
        let mut report = Report::new("check");
        for _ in 0..below(4) {
            let mut input = InputAccount { path: below(3).to_string(), bytes: below(9), ..InputAccount::default() };
            (0..below(3)).for_each(|_| input.skipped.push(format!("line {}", below(20)), "damaged"));
            report.merge(Report { inputs: vec![input], ..Report::default() });
        }
        for _ in 0..below(3) {
            let answer = [Answer::Holds, Answer::Unknown, Answer::Violated][below(3) as usize];
            let input = below(3).to_string();
            let about = Circumstances { input: &input, ..Circumstances::default() };
            report.results.push(CheckResult::unchecked(&History::default(), answer, None, &about));
        }
        for _ in 0..below(3) {
            report.analysis.findings.push(Finding {
                rule: "error-status".to_owned(),
                severity: Severity::ALL[below(4) as usize],
                title: below(9).to_string(),
                count: below(3),
                ..Finding::default()
            });
        }
        report.fail_on = [None, Some(Severity::Low), Some(Severity::High)][below(3) as usize];
        let path = below(2).to_string();
        report.errors.extend((below(2) > 0).then(|| InputError { path, position: None, message: String::new() }));
        report.cause = (below(3) == 0).then(|| Unknown::new(["timeout", "memory"][below(2) as usize], ""));
        let (start_ns, timed) = (below(9), below(2) > 0);
        let [spans, traces, services, operations, errors] = [(); 5].map(|()| 1 + below(3));
        let counts = Summary { spans, traces, services, operations, errors, ..Summary::default() };
        let some = Summary { start_ns, end_ns: start_ns + 1, timed, ..counts };
        report.analysis.summary = [None, Some(Summary::default()), Some(some)][below(3) as usize];
        if report.analysis.summary.is_none() {
            report.analysis.findings.clear();
        }
        report
    }

    #[test]
    fn the_order_of_parts_does_not_matter_and_nothing_is_lost() {
        for seed in 0..2000 {
            let parts = [0, 1, 2].map(|at| part(seed * 3 + at));
            let together = |order: [usize; 3]| {
                let [mut first, second, third] = order.map(|at| parts[at].clone());
                first.merge(second);
                first.merge(third);
                first
            };
            let merged = together([0, 1, 2]);
            for order in [[0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
                assert_eq!(together(order), merged, "{seed}, {order:?}");
            }
            let (mut first, mut rest) = (parts[0].clone(), parts[1].clone());
            rest.merge(parts[2].clone());
            first.merge(rest);
            assert_eq!(first, merged, "{seed}");
            let sum = |count: fn(&Report) -> u64| parts.iter().map(count).sum::<u64>();
            assert_eq!(merged.analysis.spans(), sum(|part| part.analysis.spans()));
            assert_eq!(merged.results.len() as u64, sum(|part| part.results.len() as u64));
            assert_eq!(merged.analysis.findings.len() as u64, sum(|part| part.analysis.findings.len() as u64));
            let bytes = |part: &Report| part.inputs.iter().map(|input| input.bytes).sum();
            assert_eq!(bytes(&merged), sum(bytes));
            // The worst verdict wins; parts without anything to check do not matter.
            let worst = |reports: &[Report]| {
                let answers = reports.iter().flat_map(|report| Vec::from_iter(report.ruling().answers()));
                // A ruling has no pass beside an empty part, although its results hold.
                let answers = answers.chain(reports.iter().flat_map(Report::judged));
                answers.filter(|answer| *answer != Answer::Empty).max()
            };
            match parts.iter().all(|part| part.fail_on == parts[0].fail_on) {
                true => assert_eq!(worst(&[merged]), worst(&parts), "{seed}"),
                // The strictest threshold applies to the findings of all parts.
                false => assert!(worst(&[merged]) >= worst(&parts), "{seed}"),
            }
        }
    }
}
