//! Whether the traces of a report are all that there were.

use super::{Answer, Changes, Gap, InputAccount, RemarkKind, Report, Unknown};
use crate::units::counted;

/// How much of the traces is there, the most first. What depends on the rest is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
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
    /// The id of the repair that accounts for spans that stand for an unknown number of others.
    pub const UNKNOWN_WEIGHT: &str = "unknown-weight";

    /// Why traces may be absent, if they may.
    pub fn lack(self) -> Option<&'static str> {
        match self {
            Self::Whole => None,
            Self::Sampled => Some("the traces are sampled"),
            Self::Partial => Some("a part of the input is missing"),
        }
    }
}

impl Report {
    /// How much of the traces is there.
    pub fn completeness(&self) -> Completeness {
        let lacks_spans =
            |input: &InputAccount| (input.spans > 0 || input.operations == 0) && !input.skipped.is_empty();
        if self.inputs.iter().any(lacks_spans) || self.unknown_weights().is_some() {
            Completeness::Partial
        } else if self.repairs.iter().any(|repair| repair.id == Completeness::SAMPLING) {
            Completeness::Sampled
        } else {
            Completeness::Whole
        }
    }

    /// Lets a threshold on findings or changes account for what is missing. It asks about rates and durations, for which a
    /// sample stands, so that is a warning. Other losses leave it undecided, and so does a comparison of too few traces.
    pub fn note_completeness(&mut self) {
        if self.fail_on.is_none() {
            return;
        }

        self.cause = self.cause.take().or_else(|| self.first_loss()).or_else(|| self.too_few_traces());

        if self.completeness() == Completeness::Sampled {
            let text = "they are sampled, so a rare failure may not be among them";
            self.remark("traces", RemarkKind::Warning, [text.to_owned()]);
        }
    }

    /// Makes the report inconclusive if a part of its input is unreadable, unless the user accepts that. Its counts and
    /// findings may be wrong then, and a script sees only the exit code.
    pub fn weigh_unreadable_input(&mut self, is_lenient: bool) {
        let loss = self.first_loss();
        if !is_lenient {
            self.cause = self.cause.take().or(loss);
        } else if loss.is_some() && self.cause == loss {
            self.cause = self.too_few_traces();
        }
    }

    fn first_loss(&self) -> Option<Unknown> {
        let gap = self.losses().next()?;
        Some(Unknown::missing_data(format!("{}: {}", gap.place, gap.message)))
    }

    fn too_few_traces(&self) -> Option<Unknown> {
        let Changes { base, head, .. } =
            self.diff.as_ref().or(self.analysis.changes.as_ref()).filter(|changes| changes.has_too_few_traces())?;
        let (base, head, least) = (base.traces, head.traces, Changes::MIN_TRACES);
        let detail = format!("too few traces to compare: {base} and {head}, but each side needs {least}");
        Some(Unknown::missing_data(detail))
    }

    /// Makes each input with an unreadable part a gap, for judges whose evidence may be a single span.
    pub fn require_whole_inputs(&mut self) {
        let losses: Vec<Gap> = self.losses().collect();
        if let Some(gate) = &mut self.gate {
            gate.gaps.extend(losses);
        }
    }

    fn losses(&self) -> impl Iterator<Item = Gap> {
        let unread = self.inputs.iter().filter_map(|input| Some(Gap::new(Answer::Unknown, &input.path, input.lost()?)));
        unread.chain(self.unknown_weights().map(|message| Gap::new(Answer::Unknown, "traces", message)))
    }

    /// The message about spans that stand for an unknown number of others, if there are any.
    pub fn unknown_weights(&self) -> Option<String> {
        let repair = self.repairs.iter().find(|repair| repair.id == Completeness::UNKNOWN_WEIGHT)?;
        Some(format!("in {}, {}, so any number of spans may be missing", counted(repair.spans, "span"), repair.summary))
    }
}
