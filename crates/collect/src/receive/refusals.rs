//! Tells the operator what was refused: the first case of each kind at once, and then a line per period with their number.

use crate::counters::Counters;
use crate::refusal::Failure;
use causet_checkers::beginning;
use causet_pipeline::Context;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

const PERIOD: Duration = Duration::from_secs(10);
/// Messages quote the sender.
const MAX_CHARACTERS: usize = 400;

/// The log of refusals.
pub(crate) struct Refusals {
    counters: Arc<Counters>,
    context: Context,
    kinds: Mutex<BTreeMap<&'static str, Recent>>,
}

/// What happened since the last line about a kind.
struct Recent {
    logged: Instant,
    omitted: u64,
    last: String,
}

impl Refusals {
    pub(crate) fn new(counters: &Arc<Counters>, context: &Context) -> Self {
        Self { counters: Arc::clone(counters), context: context.clone(), kinds: Mutex::default() }
    }

    /// Counts and logs a refused export request.
    pub(crate) fn export(&self, sender: SocketAddr, failure: &Failure) {
        self.counters.refuse(failure.refusal);
        let (status, _, kind) = failure.refusal.codes();
        self.log(kind, &format!("refused a request from {sender} ({kind}, {}): {}", status.as_u16(), failure.message));
    }

    /// Logs a line, unless one of this kind was logged within the period.
    pub(crate) fn log(&self, kind: &'static str, line: &str) {
        let line = beginning(line, MAX_CHARACTERS).replace(char::is_control, " ");
        let mut kinds = self.kinds.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(recent) = kinds.get_mut(kind) {
            recent.omitted += 1;
            recent.last = line;
            return;
        }
        kinds.insert(kind, Recent { logged: Instant::now(), omitted: 0, last: String::new() });
        drop(kinds);
        self.context.warn(&line);
    }

    /// Sums up the kinds whose period is over, or all at the end.
    pub(crate) fn summarize(&self, is_end: bool) {
        let mut lines = Vec::new();
        self.kinds.lock().unwrap_or_else(PoisonError::into_inner).retain(|_, recent| {
            if !is_end && recent.logged.elapsed() < PERIOD {
                return true;
            }
            let omitted = std::mem::take(&mut recent.omitted);
            lines.extend((omitted > 0).then(|| format!("{omitted} more of this kind; the last: {}", recent.last)));
            recent.logged = Instant::now();
            omitted > 0
        });
        lines.iter().for_each(|line| self.context.warn(line));
    }
}
