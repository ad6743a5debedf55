//! The faults that a test has marked, and whether each was tested. `causet run` judges its own faults by the same [`FaultTally`].

use super::{History, OPEN, Status};
use crate::order::Sort;

/// A fault that a test has injected, on the clock of its operations.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct MarkedFault {
    pub name: String,
    pub start: i64,
    /// `None` if it was active until the end.
    pub end: Option<i64>,
}

/// The calls and returns of the operations that succeeded.
#[doc(hidden)]
pub struct Successes(Vec<Success>);

#[derive(Clone, Copy)]
#[doc(hidden)]
pub struct Success {
    pub call: i64,
    pub ret: i64,
}

/// How many operations succeeded while a fault was active, and after its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct FaultTally {
    pub during: u64,
    pub after: u64,
    /// Whether any operation was called after its end.
    pub is_followed_by_calls: bool,
}

impl FaultTally {
    /// The fewest successful operations that test a fault.
    pub const MIN: u64 = 5;

    /// Why the fault was not tested, if so. A system may stop during a fault, but must then work after it.
    pub fn shortfall(self, fault: &str) -> Option<String> {
        // What succeeded during it may have come before it took effect.
        if self.after == 0 && self.is_followed_by_calls {
            return Some(format!("no operation succeeded after the fault {fault}, so it was not tested"));
        }

        let is_tested = self.during >= Self::MIN || self.after >= Self::MIN;
        (!is_tested).then(|| {
            format!("too few operations succeeded during or after the fault {fault}: a pass needs {}", Self::MIN)
        })
    }
}

impl Successes {
    pub fn new(mut all: Vec<Success>) -> Self {
        all.order_by_number(|success| success.call);
        Self(all)
    }

    /// The number of those that began and ended within this time.
    pub fn within(&self, from: i64, to: i64) -> u64 {
        let first = self.0.partition_point(|success| success.call < from);
        if to == OPEN {
            return (self.0.len() - first) as u64;
        }

        let called = self.0[first..].iter().take_while(|success| success.call < to);
        called.filter(|success| success.ret <= to).count() as u64
    }
}

impl History {
    /// The faults that its test has marked, in the order of their starts.
    #[doc(hidden)]
    pub fn marked_faults(&self) -> &[MarkedFault] {
        &self.faults
    }

    /// The tally of each marked fault.
    #[doc(hidden)]
    pub fn fault_tallies(&self) -> Vec<FaultTally> {
        if self.faults.is_empty() {
            return Vec::new();
        }

        let succeeded = self.operations().iter().filter(|op| op.status == Status::Ok);
        let successes = Successes::new(succeeded.map(|op| Success { call: op.call, ret: op.ret }).collect());
        let last_call = self.all.iter().map(|op| op.call).max().unwrap_or(i64::MIN);
        let tally = |fault: &MarkedFault| FaultTally {
            during: successes.within(fault.start, fault.end.unwrap_or(OPEN)),
            after: fault.end.map_or(0, |end| successes.within(end, OPEN)),
            is_followed_by_calls: fault.end.is_some_and(|end| end < last_call),
        };
        self.faults.iter().map(tally).collect()
    }

    /// Why the first marked fault that was not tested lets the history prove too little.
    #[doc(hidden)]
    pub fn untested_fault(&self) -> Option<String> {
        if self.all.is_empty() {
            return None;
        }

        let mut tallies = self.faults.iter().zip(self.fault_tallies());
        tallies.find_map(|(fault, tally)| tally.shortfall(&format!("{:?}", fault.name)))
    }
}
