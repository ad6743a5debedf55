//! The methods that return a released form of the report.

use crate::{CheckRequest, ClusterTest, Context, Data, Inputs};
use causet_harness::runner::Conducted;
use causet_report::compat::{FullReport, Report};

impl CheckRequest {
    /// Checks each history, and the operations of all traces together.
    pub fn check(&self, data: &Data, context: &Context) -> FullReport {
        self.judge(data, context).into()
    }

    /// Reads and checks one input after the other, so that only one is in memory. Rotated files count as one input. `done`
    /// receives a report with the errors in the paths, and then the report of each input.
    pub fn check_each(&self, inputs: &Inputs, context: &Context, mut done: impl FnMut(&FullReport)) -> FullReport {
        self.judge_each(inputs, context, |part| done(&part.clone().into())).into()
    }
}

impl ClusterTest {
    /// Checks a run against the guarantee.
    pub fn check(&self, run: Conducted, context: &Context) -> FullReport {
        self.judge(run, context).into()
    }
}

impl Data {
    /// A report for a command that contains only the account of the inputs.
    pub fn report(&self, command: &str) -> Report {
        self.new_report(command).into()
    }
}
