//! What `analyze`, `diff` and `gate` do differently on purpose.

use crate::{Context, Filter};
use causet_analyses::detect::Settings;
use causet_report::outcome::{Answer, Gap, Report, Severity, Unknown, Warning};

/// The place of a gate's gaps and warnings about its traces.
const TRACES: &str = "traces";

pub(super) const GENERAL_SLOWDOWN: &str = "general-slowdown";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Detectors and root causes judge the traces.
    Analyze,
    /// Only what has changed counts, so of the detectors only that of faulty servers runs.
    Diff,
    /// Detectors judge the traces, and expectations may count their findings.
    Gate,
}

/// How much of the traces a group has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    /// All of them, so its survey omits what only matters together with other groups.
    Whole,
    Part,
    /// A part whose calls are counted too, because no group has all calls of a comparison.
    PartWithCalls,
}

/// How traces are counted and judged.
#[derive(Clone, Copy)]
pub(crate) struct Policy<'a> {
    pub purpose: Purpose,
    pub scope: Scope,
    pub thresholds: &'a Settings,
    /// Which spans, findings and changes are shown.
    pub filter: &'a Filter,
    pub fail_on: Option<Severity>,
    /// Whether root causes are searched for, so that the faults of servers are ranked among them.
    pub finds_causes: bool,
    /// Whether a missing or unfinished span withholds the pass. Otherwise the pass names it.
    pub requires_complete_traces: bool,
}

impl Policy<'_> {
    pub(super) fn has_verdict(&self) -> bool {
        self.fail_on.is_some() || self.purpose == Purpose::Gate
    }

    /// Makes the verdict unknown, if there is one. A gate lists all reasons, and the other subcommands give the first.
    pub(super) fn withhold_pass(&self, reason: String, report: &mut Report) {
        if self.purpose == Purpose::Gate {
            report.gate.get_or_insert_default().gaps.push(Gap::new(Answer::Unknown, TRACES, reason));
        } else if self.has_verdict() {
            // `--inconclusive pass` accepts a general slowdown, and must not accept missing data with it.
            report.cause.take_if(|cause| cause.kind == GENERAL_SLOWDOWN);
            report.cause.get_or_insert_with(|| Unknown::missing_data(reason));
        }
    }

    /// Tells the user something that leaves the verdict as it is.
    pub(super) fn mention(&self, message: String, context: &Context, report: &mut Report) {
        if self.purpose == Purpose::Gate {
            report.gate.get_or_insert_default().warnings.push(Warning { place: TRACES.to_owned(), message });
        } else {
            context.note(&message);
        }
    }
}
