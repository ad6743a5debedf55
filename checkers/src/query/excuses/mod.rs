//! A recording has gaps, and a violation that a gap can explain is unknown.
//!
//! Each kind of gap is an [`Excuse`] in the list [`all`]. [`weigh`] asks each of them about each counterexample, and alone turns
//! the answers into a verdict. A search that reaches its limit neither accuses nor excuses: the verdict is unknown, and says so.
//!
//! In `put 1, (a lost span), get → 2, put 3, get → 1`, the loss explains the first read. So [`rest`] checks the key before and
//! after the gap, and finds the second read, which nothing explains.

mod earlier;
mod keyless;
mod killed;
mod losses;
mod offsets;
mod outdated;
mod rest;
mod retries;
mod sampling;
mod skew;

pub(crate) use keyless::unknown_change;
pub use offsets::OFFSETS;

use super::{Prepared, SilentInstance, Surroundings};
use crate::history::commands::PLAUSIBLE_SKEW_NANOS;
use crate::history::{History, OPEN, Period, Placement, Status};
use crate::properties::{PropertyEntry, linearizability};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Outcome, Verdict};
use std::collections::BTreeMap;

/// A kind of gap in a recording. A value serves one check, and may remember what it has found out about the history.
trait Excuse {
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

/// Which excuses a check admits.
#[derive(Clone, Copy)]
pub(super) enum Admitted<'s> {
    All(Option<&'s dyn Surroundings>),
    /// The caller trusts the clocks, or has allowed for them.
    AllButSkew(Option<&'s dyn Surroundings>),
    /// For histories that we have made up, and which therefore lack nothing.
    Retries,
    /// For a period of a recording, whose gaps the caller allows for.
    OldStates,
}

/// The excuses in the order in which they are asked.
fn all<'s>(admitted: Admitted<'s>, history: &History) -> Vec<Box<dyn Excuse + 's>> {
    let (surroundings, doubts_clocks) = match admitted {
        Admitted::All(surroundings) => (surroundings, true),
        Admitted::AllButSkew(surroundings) => (surroundings, false),
        Admitted::OldStates => return vec![Box::new(earlier::EarlierOperations::default())],
        Admitted::Retries => return vec![Box::new(retries::RetriedWrites::default())],
    };
    // A loss has the times of one host.
    let plausible = if doubts_clocks && history.has_several_hosts() { PLAUSIBLE_SKEW_NANOS } else { 0 };
    let skew = history.skew().max(plausible);

    let mut excuses: Vec<Box<dyn Excuse + 's>> = vec![
        Box::new(earlier::EarlierOperations::default()),
        Box::new(retries::RetriedWrites::default()),
        Box::new(losses::LostOperations { is_silence: false, skew }),
        Box::new(keyless::KeylessChange::default()),
        Box::new(sampling::SampledTraces),
        Box::new(losses::LostOperations { is_silence: true, skew }),
    ];
    if let Some(surroundings) = surroundings {
        excuses.push(Box::new(killed::KilledWriter::new(surroundings)));
    }
    if doubts_clocks {
        excuses.extend(surroundings.map(|it| Box::new(offsets::ProvenOffsets::new(it)) as Box<dyn Excuse + 's>));
        excuses.push(Box::new(skew::SkewedClocks));
    }
    excuses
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

/// The question that an excuse answers.
struct Case<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
    /// The outcome before any excuse.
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
        let reads = self.results().filter(|&index| !self.check.overwrites(index));
        let deadline = reads.map(|index| times(index).0).min()?.saturating_sub(margin);

        let earlier = indices.iter().copied().filter(|&index| times(index).1 < deadline && self.has_result(index));
        earlier.filter(|&index| self.check.overwrites(index)).map(|index| times(index).0).max()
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
struct Acquittal {
    gap: Gap,
    cause: Cause,
    /// The place of the excuse in the list.
    rank: usize,
    kept: Option<Box<Suspicion>>,
}

/// A counterexample that stays in the outcome although a gap explains it.
struct Suspicion {
    example: Counterexample,
    mark: Because,
    /// Whether its key also has a counterexample that is not kept. The key is then unknown even if this one is accepted.
    is_beside_other: bool,
}

impl Acquittal {
    fn is_undecided(&self) -> bool {
        self.cause.kind != CauseKind::MissingData
    }
}

/// The check of one property, with the excuses that it admits.
struct Hearing<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
    outcome: &'c Outcome,
    excuses: Vec<Box<dyn Excuse + 'c>>,
}

impl Hearing<'_, '_> {
    /// Asks each excuse about a counterexample, and returns the one that stands.
    fn ask_all(&self, mut example: Counterexample, part: Period) -> Result<Counterexample, Acquittal> {
        let mut undecided = None;
        for (rank, excuse) in self.excuses.iter().enumerate() {
            let case =
                Case { check: self.check, property: self.property, outcome: self.outcome, example: &example, part };
            match excuse.ask(&case) {
                Answer::DoesNotApply => {}
                Answer::Remains(remaining) => example = remaining,
                Answer::Undecided(limit) => {
                    let detail = format!("{}; the search for that reached its limit", excuse.sentence(&case));
                    let cause = Cause { kind: limit.kind, detail };
                    undecided.get_or_insert(Acquittal { gap: case.own_gap(), cause, rank, kept: None });
                }
                Answer::Explains(gap) => {
                    let cause = Cause { kind: CauseKind::MissingData, detail: excuse.sentence(&case) };
                    let from = example.failed_at.or(example.operations.last().copied()).unwrap_or_default();
                    let mark = Because { kind: excuse.id(), from, to: None, text: cause.detail.clone() };

                    // A mark says that nothing else explains the counterexample.
                    let is_kept = excuse.keeps_counterexample();
                    return Err(match undecided {
                        Some(undecided) if is_kept => undecided,
                        _ => {
                            let kept = is_kept.then(|| Box::new(Suspicion { example, mark, is_beside_other: false }));
                            Acquittal { gap, cause, rank, kept }
                        }
                    });
                }
            }
        }
        undecided.map_or(Ok(example), Err)
    }
}

/// The outcome without the violations that a gap may explain. `conclude` words the counterexamples that stay.
pub(super) fn weigh(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    mut outcome: Outcome,
    admitted: Admitted<'_>,
    conclude: impl FnOnce(Outcome) -> Outcome,
) -> Outcome {
    let Verdict::Violated(examples) = &outcome.verdict else { return conclude(outcome) };
    let hearing = Hearing { check, property, outcome: &outcome, excuses: all(admitted, check.history) };

    let mut standing = Vec::new();
    let mut marks = Vec::new();
    let mut acquittals = Vec::new();
    let mut excused = Vec::new();
    let mut also_unknown = Vec::new();
    for example in examples {
        let first = hearing.ask_all(example.clone(), Period::default());
        match first.or_else(|acquittal| rest::unexplained(&hearing, &example.partition, acquittal)) {
            Ok(unexplained) => standing.push(unexplained),
            Err(Acquittal { kept: Some(kept), .. }) => {
                let Suspicion { example: suspect, mark, is_beside_other } = *kept;
                also_unknown.extend(is_beside_other.then(|| suspect.partition.clone()));
                marks.push((suspect.partition.clone(), mark));
                standing.push(suspect);
            }
            Err(acquittal) => {
                excused.push(example.partition.clone());
                acquittals.push(acquittal);
            }
        }
    }

    drop(hearing);

    // Of several causes, a limit comes first, and then the excuse that was needed last.
    let foremost = acquittals.into_iter().rev().max_by_key(|acquittal| (acquittal.is_undecided(), acquittal.rank));
    excused.sort();
    match foremost {
        Some(acquittal) if standing.is_empty() => {
            outcome.verdict = Verdict::Unknown(acquittal.cause);
            outcome.unknown.append(&mut outcome.violated);
        }
        _ => {
            outcome.verdict = Verdict::Violated(standing);
            outcome.unknown.extend(outcome.violated.extract_if(.., |key| excused.binary_search(key).is_ok()));
        }
    }
    outcome.unknown.append(&mut also_unknown);
    outcome.unknown.sort();

    let mut outcome = conclude(outcome);
    if let Verdict::Violated(examples) = &mut outcome.verdict {
        let marks = BTreeMap::from_iter(marks);
        for example in examples {
            example.because.extend(marks.get(&example.partition).cloned());
        }
    }
    outcome
}
