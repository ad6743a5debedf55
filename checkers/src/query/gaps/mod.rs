//! A recording has gaps, and a violation that a gap can explain is unknown.
//!
//! Each [`GapKind`] is in the list [`all`]. [`allow_for`] asks each of them about each counterexample, and alone turns the answers
//! into a verdict. A search that reaches its limit neither accuses nor explains: the verdict is unknown, and says so.
//!
//! In `put 1, (a lost span), get → 2, put 3, get → 1`, the loss explains the first read. So [`rest`] checks the key before and
//! after the gap, and finds the second read, which nothing explains.

mod earlier;
mod keyless;
mod killed;
mod losses;
mod offsets;
mod outdated;
mod reinserted;
mod rest;
mod retries;
mod sampling;
mod skew;

pub(crate) use keyless::unknown_change;
pub use offsets::OFFSETS;

use super::allowed::Allowed;
use super::first_reads::overwrites;
use super::{Prepared, SilentInstance, Surroundings};
use crate::history::commands::PLAUSIBLE_SKEW_NANOS;
use crate::history::{History, OPEN, Period, Placement, Status};
use crate::key_verdicts::{KeyVerdicts, Whole};
use crate::properties::{PropertyEntry, linearizability};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Outcome, Verdict};
use std::collections::BTreeMap;

/// A kind of gap in a recording. A value serves one check, and may remember what it has found out about the history.
trait GapKind {
    fn id(&self) -> &'static str;

    /// Tells the user why a violation that it explains is unknown.
    fn sentence(&self, case: &Case<'_, '_>) -> String;

    fn ask(&self, case: &Case<'_, '_>) -> Answer;

    /// Whether a counterexample that it explains stays in the outcome, marked by a step whose kind is the id.
    fn keeps_counterexample(&self) -> bool {
        false
    }
}

/// Whether a gap explains a counterexample.
#[expect(clippy::large_enum_variant, reason = "an answer is taken apart at once")]
enum Answer {
    DoesNotApply,
    Explains(Gap),
    /// The key is violated in spite of the gap, as this counterexample shows.
    Remains(Counterexample),
    /// The search reached a limit.
    Undecided(Cause),
}

/// The times in which results prove nothing, both included.
#[derive(Clone, Copy)]
struct Gap {
    from: i64,
    until: i64,
}

/// The kinds of gaps in the order in which they are asked.
fn all<'s>(allowed: Allowed<'s>, history: &History) -> Vec<Box<dyn GapKind + 's>> {
    let (surroundings, doubts_clocks) = match allowed {
        Allowed::All(surroundings) => (surroundings, true),
        Allowed::AllButSkew(surroundings) => (surroundings, false),
        Allowed::OldStates => return vec![Box::new(earlier::EarlierOperations::default())],
        Allowed::Retries => return vec![Box::new(retries::RetriedWrites::default())],
    };
    // A loss has the times of one host.
    let has_commands_of_several_hosts = history.has_commands() && history.has_several_hosts();
    let plausible = if doubts_clocks && has_commands_of_several_hosts { PLAUSIBLE_SKEW_NANOS } else { 0 };
    let skew = history.skew().max(plausible);

    let mut kinds: Vec<Box<dyn GapKind + 's>> = vec![
        Box::new(earlier::EarlierOperations::default()),
        Box::new(reinserted::ReinsertedElements),
        Box::new(retries::RetriedWrites::default()),
        Box::new(losses::LostOperations { is_silence: false, skew }),
        Box::new(keyless::KeylessChange::default()),
        Box::new(sampling::SampledTraces),
        Box::new(losses::LostOperations { is_silence: true, skew }),
    ];
    if let Some(surroundings) = surroundings {
        kinds.push(Box::new(killed::KilledWriter::new(surroundings)));
    }
    if doubts_clocks {
        kinds.extend(surroundings.map(|it| Box::new(offsets::ProvenOffsets::new(it)) as Box<dyn GapKind + 's>));
        kinds.push(Box::new(skew::SkewedClocks::new(surroundings)));
    }
    kinds
}

/// What becomes of a counterexample, by the verdict of a check that allows for a gap.
fn by_verdict(verdict: &Verdict, example: &Counterexample) -> Answer {
    let found = if let Verdict::Violated(found) = verdict { &found[..] } else { &[] };
    let Ok(at) = found.binary_search_by(|found| found.partition.cmp(&example.partition)) else {
        let everything = Answer::Explains(Gap { from: i64::MIN, until: OPEN });
        return verdict.limit().cloned().map_or(everything, Answer::Undecided);
    };

    let remaining = &found[at];
    // The first one says more, since it knows the times and the start.
    let is_same = remaining.failed_at == example.failed_at
        && remaining.operations.iter().all(|it| example.operations.contains(it));
    Answer::Remains(if is_same { example } else { remaining }.clone())
}

/// The question that a kind of gap answers.
struct Case<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
    /// The outcome before any gap was allowed for.
    outcome: &'c Outcome,
    example: &'c Counterexample,
    /// The part of the recording that the counterexample was found in. It relies on no result outside.
    part: Period,
}

/// The call and the return of an operation.
type Clock = fn(&History, u32) -> (i64, i64);

/// The times that the recording states, as it does for its losses.
fn recorded_times(history: &History, index: u32) -> (i64, i64) {
    history.time_ns(index as usize).unwrap_or((i64::MIN, OPEN))
}

/// Whether a write makes all earlier operations on its key irrelevant.
fn is_memoryless(check: &Prepared<'_>, property: &PropertyEntry) -> bool {
    check.has_single_values() && property.id == linearizability::ENTRY.id
}

impl Case<'_, '_> {
    fn has_result(&self, index: u32) -> bool {
        let (call, ret) = recorded_times(self.check.history, index);
        self.check.history.operation(index).status == Status::Ok && self.part.place(call, ret) == Placement::Inside
    }

    /// The operations of the counterexample whose results it may rely on.
    fn results(&self) -> impl Iterator<Item = u32> {
        self.example.operations.iter().copied().filter(|&index| self.has_result(index))
    }

    /// The start of the counterexample's period: the call of the last write among `indices` that completed more than `margin`
    /// before its reads.
    fn start(&self, indices: &[u32], clock: Clock, margin: i64) -> Option<i64> {
        let times = |index: u32| clock(self.check.history, index);
        let reads = self.results().filter(|&index| !overwrites(self.check, index));
        let deadline = reads.map(|index| times(index).0).min()?.saturating_sub(margin);

        // The last ones are the most likely, which spares asking the model about the others.
        let mut latest = None;
        for &index in indices.iter().rev() {
            let (call, ret) = times(index);
            if ret < deadline && Some(call) > latest && self.has_result(index) && overwrites(self.check, index) {
                latest = Some(call);
            }
        }
        latest
    }

    /// The end of the counterexample's period.
    fn end(&self, clock: Clock) -> i64 {
        self.results().map(|index| clock(self.check.history, index).1).max().unwrap_or(OPEN)
    }

    /// The gap that hides only this counterexample. The rest of the key begins with its last result, which reveals the value.
    fn own_gap(&self) -> Gap {
        let times = self.results().map(|index| recorded_times(self.check.history, index));
        let (call, ret) = times.max_by_key(|(_, ret)| *ret).unwrap_or((OPEN, i64::MIN));
        Gap { from: ret, until: call.saturating_sub(1) }
    }
}

/// Why a counterexample proves no violation.
struct Explanation {
    gap: Gap,
    cause: Cause,
    /// The place of its kind in the list.
    rank: usize,
    kept: Option<Box<KeptExample>>,
}

/// A counterexample that stays in the outcome although a gap explains it.
struct KeptExample {
    example: Counterexample,
    mark: Because,
    /// Whether its key also has a counterexample that is not kept. The key is then unknown even if this one is accepted.
    is_beside_other: bool,
}

impl Explanation {
    fn is_undecided(&self) -> bool {
        self.cause.kind != CauseKind::MissingData
    }
}

/// The gaps that the check of one property allows for.
struct Gaps<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
    outcome: &'c Outcome,
    kinds: Vec<Box<dyn GapKind + 'c>>,
}

impl Gaps<'_, '_> {
    /// Asks each kind about a counterexample, and returns the one that stands.
    fn ask_all(&self, mut example: Counterexample, part: Period) -> Result<Counterexample, Explanation> {
        let mut undecided = None;
        for (rank, kind) in self.kinds.iter().enumerate() {
            let case =
                Case { check: self.check, property: self.property, outcome: self.outcome, example: &example, part };
            let (gap, cause) = match kind.ask(&case) {
                Answer::DoesNotApply => continue,
                Answer::Remains(remaining) => {
                    example = remaining;
                    continue;
                }
                Answer::Explains(gap) => (gap, Cause::missing_data(kind.sentence(&case))),
                Answer::Undecided(limit) => {
                    let detail = format!("{}; the search for that reached its limit", kind.sentence(&case));
                    (case.own_gap(), Cause { kind: limit.kind, detail })
                }
            };

            let mut explanation = Explanation { gap, cause, rank, kept: None };
            if kind.keeps_counterexample() {
                // A mark says that nothing else explains the counterexample.
                let from = example.failed_at.or(example.operations.last().copied()).unwrap_or_default();
                let mark = Because { kind: kind.id(), from, to: None, text: explanation.cause.detail.clone() };
                explanation.kept = Some(Box::new(KeptExample { example, mark, is_beside_other: false }));
                return Err(undecided.unwrap_or(explanation));
            }
            if !explanation.is_undecided() {
                return Err(explanation);
            }
            undecided.get_or_insert(explanation);
        }
        undecided.map_or(Ok(example), Err)
    }
}

/// The outcome without the violations that a gap may explain. `conclude` words the counterexamples that stay.
pub(super) fn allow_for(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    outcome: Outcome,
    allowed: Allowed<'_>,
    conclude: impl FnOnce(Outcome) -> Outcome,
) -> Outcome {
    let Verdict::Violated(examples) = &outcome.verdict else { return conclude(outcome) };
    let gaps = Gaps { check, property, outcome: &outcome, kinds: all(allowed, check.history) };

    let (mut standing, mut undecided) = (Vec::new(), outcome.unknown.clone());
    let (mut marks, mut explanations) = (BTreeMap::new(), Vec::new());
    for example in examples {
        let key = &example.partition;
        let first = gaps.ask_all(example.clone(), Period::default());
        match first.or_else(|explanation| rest::unexplained(&gaps, key, explanation)) {
            Ok(unexplained) => standing.push(unexplained),
            Err(Explanation { kept: Some(kept), .. }) => {
                undecided.extend(kept.is_beside_other.then(|| kept.example.partition.clone()));
                marks.insert(kept.example.partition.clone(), kept.mark);
                standing.push(kept.example);
            }
            Err(explanation) => {
                undecided.push(key.clone());
                explanations.push(explanation);
            }
        }
    }
    drop(gaps);

    // Of several causes, a limit comes first, and then the gap that was needed last.
    let foremost = explanations.into_iter().rev().max_by_key(|it| (it.is_undecided(), it.rank));
    let whole = foremost.map_or(Whole::Holds, |explanation| Whole::Unknown(explanation.cause));

    let mut outcome = conclude(outcome.with_verdicts(KeyVerdicts::new(standing, undecided, whole)));
    if let Verdict::Violated(examples) = &mut outcome.verdict {
        for example in examples {
            example.because.extend(marks.get(&example.partition).cloned());
        }
    }
    outcome
}
