//! The violations among the spans that the store had when the collector began.
//!
//! The store is checked when the page is first opened, so a collector that nobody looks at does no such work.

use super::Violations;
use super::search::SearchPages;
use causet_pipeline::Moment;
use causet_report::outcome::{Answer, CheckResult};
use std::sync::{Arc, Once, mpsc};
use std::time::Duration;

/// The page waits so long for the check. Later results are pushed to the browser.
const PATIENCE: Duration = Duration::from_secs(3);

pub(super) struct EarlierRuns {
    checked: Once,
    /// When this run began, in nanoseconds since 1970.
    end_ns: u64,
}

impl EarlierRuns {
    pub(super) fn until(end_ns: u64) -> Self {
        Self { checked: Once::new(), end_ns }
    }

    /// Once there are `new_spans`, some may still be on their way, so only the live check can judge them.
    pub(super) fn check(&self, store: &Arc<SearchPages>, violations: &Arc<Violations>, has_new_spans: bool) {
        self.checked.call_once(|| {
            let (store, violations, end_ns) = (Arc::clone(store), Arc::clone(violations), self.end_ns);
            let (done, is_done) = mpsc::channel();
            let _ = std::thread::Builder::new().stack_size(16 << 20).spawn(move || {
                let results = store.check_store(has_new_spans.then_some(Moment::At(end_ns)));
                let shown = results.iter().filter(|result| matches!(result.answer, Answer::Violated | Answer::Unknown));
                violations.keep_earlier(shown.flat_map(by_key), end_ns);
                let _ = done.send(());
            });
            let _ = is_done.recv_timeout(PATIENCE);
        });
    }
}

/// The live check has a result for each key, and the page counts results.
fn by_key(result: &CheckResult) -> Vec<CheckResult> {
    let rest = CheckResult { counterexamples: Vec::new(), ..result.clone() };
    let each = result
        .counterexamples
        .iter()
        .map(|example| CheckResult { counterexamples: vec![example.clone()], ..rest.clone() });
    if result.counterexamples.is_empty() { vec![rest] } else { each.collect() }
}
