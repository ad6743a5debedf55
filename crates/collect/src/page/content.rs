//! The content of the live page: the incidents, the latest verdicts, and the report of the traces in memory.

use super::headline::{Caveat, Checks, headline};
use super::verdicts::Verdict;
use crate::live::Snapshot;
use causet_analyses::overview::{Choice, exhibit_traces};
use causet_pipeline::exhibit_glance;
use causet_render::live::{self, IncidentLog, Situation};
use causet_render::moment;
use causet_report::outcome::{CheckResult, Exhibits, Glance};
use causet_traces::private::Privacy;
use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

/// The page is sent again whenever traces arrive, so it has fewer of them than a file.
const TRACES: Choice = Choice { traces: 200, bytes: 2 << 20, latest: true };

/// The content that was drawn last, and what it was drawn from. All viewers share it.
#[derive(Default)]
pub(super) struct Drawn {
    data: Weak<causet_pipeline::Data>,
    checks: Checks,
    content: Option<Arc<str>>,
}

impl Drawn {
    pub(super) fn content(
        &mut self,
        snapshot: Snapshot,
        checks: Checks,
        endpoint: &str,
        privacy: &Privacy,
    ) -> Arc<str> {
        let data = Arc::downgrade(&snapshot.data);
        if !data.ptr_eq(&self.data) || !checks.is_like(&self.checks) {
            *self = Self { data, checks, content: None };
        }
        let draw = || draw(snapshot, &self.checks, endpoint, &privacy.for_another_report()).into();
        Arc::clone(self.content.get_or_insert_with(draw))
    }
}

fn draw(snapshot: Snapshot, checks: &Checks, endpoint: &str, privacy: &Privacy) -> String {
    let Snapshot { data, mut report, incidents, one_in } = snapshot;
    privacy.learn(&data.spans);
    let store = data.spans.repaired().store;
    let mut glance = Glance::default();
    exhibit_glance(&store, &report.analysis, privacy, &mut glance);

    // Each result has only the operations that its search began with, and its input is always the same.
    let dated = |Verdict { time_ns, result }: &Verdict| CheckResult {
        operations: 0,
        input: moment(*time_ns),
        ..result.clone()
    };
    report.results.extend(checks.verdicts.latest.iter().map(dated));
    privacy.conceal(&mut report);

    let caveats = checks.caveats(&report);
    let headline = &headline(&report, &incidents, &checks.verdicts, &caveats, privacy);
    let caveats = &Vec::from_iter(caveats.iter().map(|Caveat { what, advice }| format!("{what}: {advice}")));

    report.inputs.clear();
    let mut exhibits = Exhibits::default();
    exhibit_traces(&store, &report, TRACES, privacy, &mut exhibits, &mut glance);
    report.exhibits = exhibits;
    report.glance = glance;

    let known: BTreeSet<u128> = data.spans.traces().iter().copied().collect();
    let has_trace = &|id: &str| checks.has_store || u128::from_str_radix(id, 16).is_ok_and(|id| known.contains(&id));
    let log = IncidentLog { incidents: &incidents, has_store: checks.has_store };
    live::content(&report, &Situation { headline, caveats, log, one_in, endpoint, has_trace })
}
