//! Shows what the silence of a client excuses, so that the user can decide whether that client was still writing.

use super::clocks::KnownOrder;
use super::request::Source;
use super::results::{STRONGEST, result_of};
use causet_checkers::history::commands::{MAX_UNEXPORTED_NANOS, SILENCE_STEP, SILENCE_SUSPECTED};
use causet_checkers::history::{History, Loss, OPEN};
use causet_checkers::{Query, prepare};
use causet_report::outcome::{Answer, CheckResult, Circumstances, Reason, Unknown, Violation};
use causet_report::units::counted;

/// A check of a history, which can be repeated with shorter silences.
pub(super) struct SilenceCheck<'a> {
    pub history: &'a History,
    pub query: &'a Query<'a>,
    pub order: &'a KnownOrder<'a>,
    pub about: Circumstances<'a>,
    pub source: &'a Source<'a>,
}

impl SilenceCheck<'_> {
    /// Gives an unknown result the counterexamples that stand if the silent clients had ended.
    ///
    /// Beside other counterexamples they would count as violations, so they are returned as a warning.
    pub(super) fn show_excused(&self, result: &mut CheckResult) -> Option<String> {
        let lacks_data = result.cause.as_ref().is_some_and(Unknown::is_missing_data);
        if !(lacks_data || result.undecided > 0) || result.property == STRONGEST {
            return None;
        }
        self.silences().next()?;

        let if_ended = self.with_silences_of(0, result)?;
        if result.counterexamples.is_empty() && if_ended.answer == Answer::Violated {
            result.counterexamples = if_ended.counterexamples;
            self.mark_long_silences(result);
            return None;
        }

        let is_shown = |new: &&Violation| result.counterexamples.iter().any(|shown| shown.partition == new.partition);
        let excused: Vec<&Violation> = if_ended.counterexamples.iter().filter(|new| !is_shown(new)).collect();
        let first = excused.first()?;
        let end = first.operations.iter().filter_map(|operation| operation.return_ns).max().unwrap_or(OPEN);
        let silence = self.silences().filter(|loss| loss.from <= end).max_by_key(|loss| loss.until)?;
        let keys = counted(excused.len() as u64, "key");
        Some(format!("{}, which leaves {keys} undecided: {}", silence.reason, first.headline().text))
    }

    /// Any killed client may lose its last batch. To explain the marked counterexamples, it must have gone on without exporting.
    fn mark_long_silences(&self, result: &mut CheckResult) {
        let Some(if_killed) = self.with_silences_of(MAX_UNEXPORTED_NANOS, result) else { return };

        for example in &mut result.counterexamples {
            if if_killed.counterexamples.iter().any(|standing| standing.partition == example.partition) {
                let from = example.failed_at.or(example.operations.last().map(|last| last.index)).unwrap_or_default();
                let text = SILENCE_SUSPECTED.to_owned();
                example.because.push(Reason { kind: SILENCE_STEP.to_owned(), from, to: None, text });
            }
        }
    }

    /// The result if no client wrote for more than `nanos` after its last span.
    fn with_silences_of(&self, nanos: i64, result: &CheckResult) -> Option<CheckResult> {
        let mut recording = self.history.recording().clone();
        for silence in recording.losses.iter_mut().filter(|loss| loss.is_silence) {
            silence.until = silence.until.min(silence.from.saturating_add(nanos - 1));
        }
        recording.losses.retain(|loss| !loss.is_silence || loss.from <= loss.until);

        let history = self.history.clone().recorded(recording);
        let prepared = prepare(&history, self.query).ok()?;
        let outcome = self.order.check(&prepared, &result.property).ok()?;
        let about = Circumstances { property: outcome.property, ..self.about.clone() };
        Some(result_of(&history, &outcome, &about, self.source, 0.0))
    }

    fn silences(&self) -> impl Iterator<Item = &Loss> {
        self.history.recording().losses.iter().filter(|loss| loss.is_silence)
    }
}
