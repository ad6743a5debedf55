//! The content of the live page: the report of the traces in memory, with the latest violations and the latest traces.

use crate::live::Snapshot;
use causet_analyses::overview::{Choice, exhibit_traces};
use causet_pipeline::exhibit_glance;
use causet_render::{counted, findings_in_words, live, moment};
use causet_report::outcome::Glance;
use causet_report::outcome::{CheckResult, Exhibits};
use causet_traces::private::Privacy;
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Weak};

/// The page is sent again whenever traces arrive, so it has fewer of them than a file.
const TRACES: Choice = Choice { traces: 200, bytes: 2 << 20, latest: true };

#[derive(Clone, Default, PartialEq)]
pub(super) struct LatestViolations {
    /// The latest violations and corrections, the newest first, and when they were found.
    pub violations: VecDeque<(u64, CheckResult)>,
    /// How many violations stand, including those that are too old to be shown.
    pub total: u64,
    /// The latest summary of violations that began together.
    pub summary: Option<String>,
}

/// The content that was drawn last, and what it was drawn from. All viewers share it.
#[derive(Default)]
pub(super) struct Drawn {
    data: Weak<causet_pipeline::Data>,
    results: LatestViolations,
    content: Option<Arc<str>>,
}

impl Drawn {
    pub(super) fn content(
        &mut self,
        snapshot: Snapshot,
        results: LatestViolations,
        endpoint: &str,
        privacy: &Privacy,
    ) -> Arc<str> {
        let data = Arc::downgrade(&snapshot.data);
        if !data.ptr_eq(&self.data) || results != self.results {
            *self = Self { data, results, content: None };
        }
        Arc::clone(
            self.content
                .get_or_insert_with(|| draw(snapshot, &self.results, endpoint, &privacy.for_another_report()).into()),
        )
    }
}

fn draw(
    Snapshot { data, mut report, one_in }: Snapshot,
    LatestViolations { violations: results, total, summary }: &LatestViolations,
    endpoint: &str,
    privacy: &Privacy,
) -> String {
    privacy.learn(&data.spans);
    let store = data.spans.repaired().store;
    let mut glance = Glance::default();
    exhibit_glance(&store, &report.analysis, privacy, &mut glance);

    // Each result has only the operations that its search began with, and its input is always the same.
    let dated =
        |(time, result): &(u64, CheckResult)| CheckResult { operations: 0, input: moment(*time), ..result.clone() };
    report.results.extend(results.iter().map(dated));
    privacy.conceal(&mut report);

    // The verdict of a report is about one run; the headline says what is wrong now.
    let violations = *total;
    let mut headline = Vec::from_iter((violations > 0).then(|| counted(violations, "violation")));
    if violations > 0 {
        headline.extend(summary.iter().map(|summary| privacy.text(summary)));
    }
    if violations == 0 || !report.analysis.findings.is_empty() {
        headline.extend(findings_in_words(&report));
    }
    report.inputs.clear();
    let mut exhibits = Exhibits::default();
    exhibit_traces(&store, &report, TRACES, privacy, &mut exhibits, &mut glance);
    report.exhibits = exhibits;
    report.glance = glance;
    let known: BTreeSet<u128> = data.spans.traces().iter().copied().collect();
    let is_known = |id: &str| u128::from_str_radix(id, 16).is_ok_and(|id| known.contains(&id));
    live::content(&report, &headline.join("; "), one_in, endpoint, &is_known)
}
