//! What a monitor asks its user for, and what it returns.

use crate::history::{History, Value};
use crate::models::ModelEntry;
use crate::verdict::Verdict;

/// Makes the reports of a [`Monitor`](super::Monitor). Positions in the histories are the ids of operations.
pub trait Reporter {
    /// The verdicts on one object.
    type Report;
    /// Checks the operations on a key that can be judged.
    ///
    /// # Errors
    /// Why that is impossible.
    fn check(&self, key: &Value, history: History) -> Result<Self::Report, String>;
    /// Reports a violation of linearizability that the monitor found itself.
    fn report(&self, key: &Value, model: &'static str, history: &History, verdict: &Verdict) -> Self::Report;
    /// If a report has a violation: its model, when its last operation ended, and the report that takes it back.
    fn retraction(&self, report: &Self::Report) -> Option<(&'static ModelEntry, i64, Self::Report)>;
    /// Why a report without a violation is no pass, if it is none.
    #[doc(hidden)]
    fn undecided(&self, _report: &Self::Report) -> Option<String> {
        None
    }
    /// If a report would have a violation but for a gap of which there is no sign, such as clock skew: what that gap would be.
    #[doc(hidden)]
    fn suspicion(&self, _report: &Self::Report) -> Option<&'static str> {
        None
    }
    /// Whether the checks trust the recorded times, and allow no difference between clocks.
    #[doc(hidden)]
    fn has_exact_clocks(&self) -> bool {
        true
    }
    /// By how many nanoseconds clocks may differ, as the user has said or the recording has shown so far.
    #[doc(hidden)]
    fn clock_uncertainty(&self) -> i64 {
        0
    }
}

/// What a [`Monitor`](super::Monitor) found.
#[derive(Debug)]
#[non_exhaustive]
pub enum MonitorEvent<R> {
    /// A violation, or its correction.
    Report(R),
    /// What can only be checked in a whole history, such as "transactions".
    Unchecked(String),
    /// Why an object was not checked. Many objects can have the same error.
    Error(String),
}

/// Numbers of operations.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct MonitorCounts {
    /// Those that were kept to be judged.
    pub accepted: u64,
    /// Those that were dropped without a verdict.
    pub unchecked: u64,
    /// Those that arrived after their part of the history was judged.
    pub late: u64,
    /// Those that are not judged, because operations from before the monitor began could explain them.
    #[doc(hidden)]
    pub early: u64,
    /// Those of the accepted ones that had already been delivered.
    #[doc(hidden)]
    pub repeated: u64,
    /// All that arrived, accepted or not.
    #[doc(hidden)]
    pub received: u64,
    /// Those that got a verdict.
    #[doc(hidden)]
    pub checked: u64,
    /// Those of the checked ones that could have been wrong, unlike a plain write.
    #[doc(hidden)]
    pub tested: u64,
    /// Those of the checked ones that only resolved the start of their key.
    #[doc(hidden)]
    pub first_reads: u64,
    /// The reads without a result that could be checked.
    #[doc(hidden)]
    pub unanswered: u64,
    /// How often the verdict on a key or register was unknown.
    #[doc(hidden)]
    pub undecided: u64,
    /// The first [`Reporter::suspicion`] among those verdicts.
    #[doc(hidden)]
    pub suspicion: Option<&'static str>,
    /// How often a limit made the monitor forget the state of a key.
    #[doc(hidden)]
    pub overflows: u64,
    /// How often a result had no verdict, because the memory limit made the monitor forget its key.
    #[doc(hidden)]
    pub forgotten: u64,
    /// How often a key was cut although its operations overlapped, so that a violation across the cut may be missed.
    #[doc(hidden)]
    pub forced_cuts: u64,
}

impl MonitorCounts {
    /// Adds the counts of a later period.
    #[doc(hidden)]
    pub fn merge(&mut self, later: &Self) {
        self.accepted += later.accepted;
        self.unchecked += later.unchecked;
        self.late += later.late;
        self.early += later.early;
        self.repeated += later.repeated;
        self.received += later.received;
        self.checked += later.checked;
        self.tested += later.tested;
        self.first_reads += later.first_reads;
        self.unanswered += later.unanswered;
        self.undecided += later.undecided;
        self.suspicion = self.suspicion.or(later.suspicion);
        self.overflows += later.overflows;
        self.forgotten += later.forgotten;
        self.forced_cuts += later.forced_cuts;
    }
}
