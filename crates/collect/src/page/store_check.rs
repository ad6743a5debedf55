//! Checks the operations in the store for the live page: those of earlier runs, and those whose verdict is unknown so far.
//!
//! The store is checked only while the page is open, so a collector that nobody looks at does no such work.

use super::search::SearchPages;
use super::verdicts::{Verdicts, is_decided};
use super::{lock, now_ns};
use causet_pipeline::Moment;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

/// The page waits so long for the first check. Later results are pushed to the browser.
const PATIENCE: Duration = Duration::from_secs(3);

/// How far the operations of earlier runs are checked.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Progress {
    #[default]
    Checking,
    Checked,
    /// The check has no verdict on some of them.
    Undecided,
}

#[derive(Default)]
struct State {
    progress: Progress,
    is_running: bool,
    has_run: bool,
    /// Whether its verdict was unknown while spans might still have arrived.
    is_premature: bool,
}

pub(super) struct StoreCheck {
    /// When this run began, in nanoseconds since 1970.
    began_ns: u64,
    /// How late spans may be.
    delay_ns: u64,
    store: Arc<SearchPages>,
    verdicts: Arc<Mutex<Verdicts>>,
    state: Mutex<State>,
}

impl StoreCheck {
    pub(super) fn new(store: Arc<SearchPages>, verdicts: Arc<Mutex<Verdicts>>, delay: Duration) -> Self {
        let delay_ns = u64::try_from(delay.as_nanos()).unwrap_or(u64::MAX);
        Self { began_ns: now_ns(), delay_ns, store, verdicts, state: Mutex::default() }
    }

    /// Starts a check if one is due.
    pub(super) fn advance(self: &Arc<Self>, has_new_spans: bool) -> Progress {
        if !self.store.can_check_store() {
            return Progress::Checked;
        }

        let mut state = lock(&self.state);
        let settled_ns = now_ns().saturating_sub(self.delay_ns);
        let is_first = !state.has_run;
        if state.is_running || !is_first && !self.can_settle(&state, settled_ns) {
            return state.progress;
        }
        state.is_running = true;
        drop(state);

        // Once there are new spans, some may still be on their way, so only the live check can judge them.
        let until_ns = if is_first { has_new_spans.then_some(self.began_ns) } else { Some(settled_ns) };
        let (done, is_done) = mpsc::channel();
        let check = Arc::clone(self);
        let started = std::thread::Builder::new().stack_size(16 << 20).spawn(move || {
            check.run(until_ns);
            let _ = done.send(());
        });
        if started.is_err() {
            lock(&self.state).is_running = false;
        }
        if is_first {
            let _ = is_done.recv_timeout(PATIENCE);
        }
        lock(&self.state).progress
    }

    /// Whether the spans that an unknown verdict has waited for must have arrived by now.
    fn can_settle(&self, state: &State, settled_ns: u64) -> bool {
        let unknown_since = state.is_premature.then_some(self.began_ns).or(lock(&self.verdicts).doubted_since_ns());
        unknown_since.is_some_and(|since| since.saturating_add(self.delay_ns) <= settled_ns)
    }

    fn run(&self, until_ns: Option<u64>) {
        let is_early = now_ns() < self.began_ns.saturating_add(self.delay_ns.saturating_mul(2));
        let report = self.store.check_store(until_ns.map(Moment::At));
        let until_ns = until_ns.unwrap_or(self.began_ns);

        let progress = if is_decided(&report) { Progress::Checked } else { Progress::Undecided };
        lock(&self.verdicts).keep_stored(report, until_ns);

        let is_premature = is_early && progress == Progress::Undecided;
        *lock(&self.state) = State { progress, is_running: false, has_run: true, is_premature };
    }
}
