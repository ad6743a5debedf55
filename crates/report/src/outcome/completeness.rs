//! Whether the traces of a report are all that there were.

use super::{FullReport, InputAccount, RemarkKind};

/// How much of the traces is there, the most first. What depends on the rest is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub enum Completeness {
    /// Nothing is known to be missing.
    #[default]
    Whole,
    /// A sampler has dropped traces. Each of the others is whole, and their rates stand for all.
    Sampled,
    /// Any span may be missing: in a skipped piece, on a further page, in the rest of a backend's sample, or in a refused export.
    Partial,
}

impl Completeness {
    /// The id of the repair that accounts for sampled spans.
    pub const SAMPLING: &str = "sampling";

    /// Why traces may be absent, if they may.
    pub fn lack(self) -> Option<&'static str> {
        match self {
            Self::Whole => None,
            Self::Sampled => Some("the traces are sampled"),
            Self::Partial => Some("a part of the input is missing"),
        }
    }
}

impl FullReport {
    #[doc(hidden)]
    pub fn completeness(&self) -> Completeness {
        let lacks_spans =
            |input: &InputAccount| (input.spans > 0 || input.operations == 0) && !input.skipped.is_empty();
        if self.inputs.iter().any(lacks_spans) {
            Completeness::Partial
        } else if self.repairs.iter().any(|repair| repair.id == Completeness::SAMPLING) {
            Completeness::Sampled
        } else {
            Completeness::Whole
        }
    }

    /// Lets a threshold on findings or changes account for what is missing. It asks about rates and durations, for which a
    /// sample stands, so that is a warning. Other losses leave it undecided.
    #[doc(hidden)]
    pub fn note_completeness(&mut self) {
        self.note_losses();
        if self.fail_on.is_some() && self.completeness() == Completeness::Sampled {
            let text = "they are sampled, so a rare failure may not be among them";
            self.remark("traces", RemarkKind::Warning, [text.to_owned()]);
        }
    }
}
