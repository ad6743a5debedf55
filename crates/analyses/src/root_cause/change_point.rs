//! Finds the periods in which something was wrong.
//!
//! The traces are counted in blocks of equal size, in order of time. The durations at each place, and the failures and early ends
//! of each operation, are each divided into stretches with a high and a low level. Series whose stretches agree belong to one
//! incident, and together say where it begins and ends. Its traces are then compared with those outside of all incidents.

use super::cause::Cause;
use super::causes;
use super::census::{Blocks, Compared, Period, Poll, Series, Sides, Subject, Survey};
use super::clue::{Change, SYMPTOM, weight_of_rise};
use super::contrast::{Baseline, Contrast};
use super::segmentation::{Segmentation, Segmenter, Threshold};
use super::shift::{MIN_EFFECT, weight};
use super::suspect::Reach;
use super::traffic::Traffic;
use crate::change::{CHANCE, RESOLUTION_MS, Slowdown};
use causet_checkers::order::Sort;
use causet_report::outcome::Comparison;
use rayon::prelude::*;

/// A stretch has at least this many traces, or else a quarter of all.
const MIN_TRACES: u64 = 30;
/// Maximum number of periods that are compared with the rest.
const MAX_PERIODS: usize = 3;
/// Of more series, only those are divided exactly that change most in wider blocks.
const MAX_SERIES: usize = 256;

/// Whether this number of traces can be searched.
pub(super) fn is_enough(traces: u64) -> bool {
    traces >= Comparison::MIN_SEARCHED_TRACES
}

/// The incidents in the traces of a survey, the worst first.
pub(super) fn find<E>(survey: &Survey, poll: &mut Poll<'_, E>) -> Result<Vec<Compared>, E> {
    if !is_enough(survey.timed()) {
        return Ok(Vec::new());
    }
    let (timeline, traces) = (survey.timeline(), survey.timed());
    let blocks = timeline.cuts.len() + 1;
    let min_length = (MIN_TRACES.min(traces / 4) * blocks as u64).div_ceil(traces).max(1) as usize;
    let segmenter = Segmenter::new(survey.times_of(&timeline), min_length);
    let candidates = candidates(&poll.blocks(&timeline, survey.thinning())?, &segmenter);
    let period = |is_inside: Vec<bool>| Sides::Period(Period::new(timeline.clone(), is_inside));
    let compared = poll.compared(candidates.iter().map(|found| period(found.is_high.clone())).collect())?;

    let causes: Vec<[Vec<Cause<'_>>; 2]> = compared.iter().map(|of| causes_of_sides(&of.counted.traffic)).collect();
    let mut known = Vec::new();
    let mut chosen = Vec::new();
    for (at, candidate) in candidates.iter().enumerate() {
        let traffic = &compared[at].counted.traffic;
        let diluted = diluted_suspect(traffic, &causes[at], &causes[at + 1..]);
        chosen.push(bad_sides(traffic, causes[at].clone(), candidate, diluted, &mut known));
    }

    let mut incidents = Vec::new();
    for ((Compared { counted, .. }, candidate), sides) in compared.into_iter().zip(candidates).zip(chosen) {
        for (mut counted, BadSide { score, is_high }) in std::iter::repeat_n(counted, sides.len()).zip(sides) {
            if !is_high {
                counted.traffic.reverse();
                counted.requests.reverse();
            }
            let sides = period(candidate.is_high.iter().map(|block| *block == is_high).collect());
            incidents.push((score, Compared { sides, counted }));
        }
    }

    incidents.order_by(|(a, _), (b, _)| b.total_cmp(a));
    set_apart(incidents.into_iter().map(|(_, incident)| incident).collect(), min_length, poll)
}

/// Counts incidents again whose normal side has another one, which would hide a part of their change. An incident that lies within
/// another keeps the rest of that, since only the difference is its own.
fn set_apart<E>(mut incidents: Vec<Compared>, min_length: usize, poll: &mut Poll<'_, E>) -> Result<Vec<Compared>, E> {
    let periods: Vec<&Period> = incidents.iter().filter_map(|incident| incident.sides.period()).collect();
    let (mut positions, mut narrowed) = (Vec::new(), Vec::new());
    for (at, own) in periods.iter().enumerate() {
        let others = periods.iter().copied().filter(|other| !is_mostly_within(&own.is_inside, &other.is_inside));
        if let Some(period) = own.apart_from(others).filter(|period| period.normal_blocks() >= 2 * min_length) {
            positions.push(at);
            narrowed.push(Sides::Period(period));
        }
    }

    for (at, incident) in positions.into_iter().zip(poll.compared(narrowed)?) {
        incidents[at] = incident;
    }
    Ok(incidents)
}

fn is_mostly_within(blocks: &[bool], others: &[bool]) -> bool {
    let own = blocks.iter().zip(others).filter(|(is_own, _)| **is_own);
    2 * own.clone().filter(|(_, is_shared)| **is_shared).count() > own.count()
}

/// The traces of an incident as a share of those of the longest one, so that a brief stall ranks below a fault that lasts.
pub(super) fn reach(incident: &Traffic, comparisons: &[Compared]) -> Reach {
    // What recurs adds up in a longer recording, and must not push other incidents down for that.
    let stretches = comparisons.iter().filter_map(|Compared { sides, counted }| {
        let Sides::Period(period) = sides else { return None };
        let [_, inside] = &counted.traffic;
        Some(inside.traces.traces as f64 * period.share_of_longest_stretch())
    });
    let longest = stretches.fold(1.0, f64::max);

    Reach::Incident((incident.traces.traces as f64 / longest).min(1.0))
}

/// The series that change in the same blocks.
struct Candidate {
    is_high: Vec<bool>,
    /// The sum over the series.
    log_odds: Vec<f64>,
    /// The sum of the absolute values of those of the first series.
    seed_odds: f64,
    size: f64,
    has_failures: bool,
}

impl Candidate {
    /// Adds a series if it is high in mostly the same blocks, or in mostly the others.
    fn absorb(&mut self, other: &Self) -> bool {
        let is_alike = |is_same: bool| {
            let pairs = || self.is_high.iter().zip(&other.is_high).map(|(ours, theirs)| (*ours, *theirs == is_same));
            let agreeing = |level: bool| pairs().filter(|pair| *pair == (level, level)).count();
            // Two incidents that fill most of the time are roughly each other's opposite, so that takes a closer match.
            let strictness = if is_same { 1 } else { 3 };
            strictness * pairs().filter(|(ours, theirs)| ours != theirs).count() < agreeing(true).min(agreeing(false))
        };
        let Some(is_same) = [true, false].into_iter().find(|is_same| is_alike(*is_same)) else { return false };
        // A small change says little about where a large one begins.
        let factor = (other.size / self.size).sqrt() * if is_same { 1.0 } else { -1.0 };
        self.log_odds.iter_mut().zip(&other.log_odds).for_each(|(ours, theirs)| *ours += factor * theirs);
        self.size += other.size;
        self.has_failures |= other.has_failures;
        true
    }
}

/// How much the change of a series between two levels matters.
fn size(subject: &Subject<String>, series: &Series, [low, high]: [f64; 2]) -> Option<f64> {
    match subject {
        Subject::Time(..) | Subject::Duration(_) if high - low < MIN_EFFECT => None,
        Subject::Time(..) | Subject::Duration(_) => {
            let request_ms = series.requests.mean().exp() - RESOLUTION_MS;
            Some(weight(high - low, Slowdown::of_ms([request_ms, request_ms + high.exp() - low.exp()]).ln()))
        }
        Subject::Stops(_) | Subject::Sequential(_) => Some(SYMPTOM * weight_of_rise(high - low)),
        Subject::Failures(_) | Subject::AnyFailure(_) => Some(weight_of_rise(high - low)),
    }
}

/// The series that have two levels, either of failures or of all else.
fn divide(testable: &[(&Subject<String>, &Series)], has_failures: bool, segmenter: &Segmenter) -> Vec<Candidate> {
    let mut family: Vec<_> = testable.iter().filter(|(subject, _)| subject.is_of_failures() == has_failures).collect();
    // A series that never changes can raise no false alarm, and most operations never fail. Durations and early ends drift in any
    // traffic, so that their requests are not independent, and need more evidence.
    let hypotheses = if has_failures { family.len() } else { testable.len() };
    let threshold = Threshold { min_evidence: (hypotheses as f64 / CHANCE).ln(), is_independent: has_failures };

    if family.len() > MAX_SERIES {
        let changing = family.into_par_iter().filter_map(|entry @ (subject, series)| {
            Some((size(subject, series, segmenter.screen(&series.blocks, subject.is_share(), threshold)?)?, entry))
        });
        let mut changing: Vec<_> = changing.collect();
        changing.order_by(|(a, _), (b, _)| b.total_cmp(a));
        family = changing.into_iter().take(MAX_SERIES).map(|(_, entry)| entry).collect();
    }

    let divided = family.into_iter().filter_map(|(subject, series)| {
        let Segmentation { is_high, log_odds, levels } =
            segmenter.divide(&series.blocks, subject.is_share(), threshold)?;
        let seed_odds = log_odds.iter().map(|odds| odds.abs()).sum();
        // Squares keep many small changes, which the course of the day brings, from outweighing a large one.
        Some(Candidate { is_high, log_odds, seed_odds, size: size(subject, series, levels)?.powi(2), has_failures })
    });
    divided.collect()
}

/// The periods in which most changed; failures come first, so that no slowdown hides them.
fn candidates(blocks: &Blocks, segmenter: &Segmenter) -> Vec<Candidate> {
    let testable: Vec<_> = blocks.0.iter().filter(|(_, series)| series.is_testable()).collect();
    let mut divided = divide(&testable, false, segmenter);
    divided.extend(divide(&testable, true, segmenter));
    divided.order_by(|a, b| b.size.total_cmp(&a.size));
    let mut candidates: Vec<Candidate> = Vec::new();
    for series in divided {
        if !candidates.iter_mut().any(|known| known.absorb(&series)) {
            candidates.push(series);
        }
    }
    candidates.order_by(|a, b| b.size.total_cmp(&a.size));
    if let Some(failing) = candidates.iter().position(|candidate| candidate.has_failures) {
        candidates[..=failing].rotate_right(1);
    }
    // The worst parts of one incident must not take the place of another.
    let (mut separate, mut parts): (Vec<Candidate>, Vec<Candidate>) = Default::default();
    for candidate in candidates {
        let is_part = separate.iter().any(|larger| is_mostly_within(&candidate.is_high, &larger.is_high));
        if is_part { &mut parts } else { &mut separate }.push(candidate);
    }
    let mut candidates: Vec<Candidate> = separate.into_iter().chain(parts).take(MAX_PERIODS).collect();
    for candidate in &mut candidates {
        // The series share their requests, so they are not independent evidence for a change of the level.
        let strongest = candidate.log_odds.iter().map(|odds| odds.abs()).sum::<f64>() / candidate.seed_odds;
        candidate.log_odds.iter_mut().for_each(|odds| *odds /= strongest.max(1.0));
        let together = segmenter.most_likely(&candidate.log_odds);
        if together.contains(&true) && together.contains(&false) {
            candidate.is_high = together;
        }
    }
    candidates
}

/// The high or the low blocks of a candidate, with the score of their first cause.
struct BadSide {
    is_high: bool,
    score: f64,
}

/// Those of the low side, and those of the high one.
fn causes_of_sides([low, high]: &[Traffic; 2]) -> [Vec<Cause<'_>>; 2] {
    let find = |normal, now| causes::find(Contrast { normal, now, baseline: Baseline::Period });
    rayon::join(|| find(high, low), || find(low, high)).into()
}

/// The first suspect of the larger side of a period, if one of the `later` periods shows it more clearly, and the smaller side
/// has a serious cause of its own. Then the larger side is only worse because it contains that later period.
fn diluted_suspect<'a>(
    [low, high]: &[Traffic; 2],
    causes: &'a [Vec<Cause<'_>>; 2],
    later: &[[Vec<Cause<'_>>; 2]],
) -> Option<&'a String> {
    let larger = usize::from(high.traces.traces > low.traces.traces);
    let (suspect, rival) = (causes[larger].first()?, causes[1 - larger].first()?);
    let score = suspect.facts.score();

    let mut others = later.iter().flatten().filter_map(|causes| causes.first());
    let is_clearer_elsewhere = others.any(|other| other.service == suspect.service && other.facts.score() > score);
    (is_clearer_elsewhere && rival.facts.score() >= SYMPTOM * score).then_some(&suspect.service)
}

/// The sides of a period that are worth a report. `known` collects the suspects of the periods so far: their incidents lie on one
/// side of this period, and do not make it the worse one. Neither does that of the `diluted` suspect.
fn bad_sides(
    [low, high]: &[Traffic; 2],
    mut causes: [Vec<Cause<'_>>; 2],
    candidate: &Candidate,
    diluted: Option<&String>,
    known: &mut Vec<String>,
) -> Vec<BadSide> {
    // Errors on both sides are two incidents. Without its own side, one of them would be diluted by the traffic around it.
    let sides = if candidate.has_failures && causes.iter().all(|causes| has_errors(causes)) {
        vec![true, false]
    } else {
        let is_new = |cause: &Cause<'_>| !known.contains(&cause.service) && diluted != Some(&cause.service);
        if causes.iter().any(|causes| causes.first().is_some_and(is_new)) {
            causes.iter_mut().for_each(|causes| causes.retain(is_new));
        }
        vec![is_high_worse([low, high], candidate, &causes)]
    };

    let with_cause = sides.into_iter().filter_map(|is_high| {
        let first = causes[usize::from(is_high)].first()?;
        known.push(first.service.clone());
        Some(BadSide { is_high, score: first.facts.rounded_score() })
    });
    with_cause.collect()
}

fn has_errors(causes: &[Cause<'_>]) -> bool {
    causes.iter().any(|cause| matches!(cause.change(), Change::Failures(..)))
}

/// Whether the high side of a period is the worse one. Pairs begin with the low side.
fn is_high_worse(traffic: [&Traffic; 2], candidate: &Candidate, causes: &[Vec<Cause<'_>>; 2]) -> bool {
    let harms = causes.each_ref().map(|causes| harm(causes));
    let (is_first, is_last) = (candidate.is_high[0], candidate.is_high[candidate.is_high.len() - 1]);
    let [others, traces] = traffic.map(|side| side.traces.traces);
    match harms {
        // Errors that last matter more than whatever else happened before them.
        _ if candidate.has_failures && has_errors(&causes[usize::from(is_last)]) => is_last,
        // Calls that one period adds are missing in the other. Then a much longer period is normal, or else the earlier one.
        [Some((_, Harm::Calls)), Some((_, Harm::Calls))] => 3 * traces <= others || !is_first && traces < 3 * others,
        // What the input mostly does, from its start to its end, is no incident, whatever is missing beside another period.
        [None, Some((_, Harm::Calls))] if is_first && is_last && traces >= 3 * others => false,
        [Some((_, Harm::Calls)), None] if !is_first && !is_last && others >= 3 * traces => true,
        // What follows an error, such as a fallback, is missing where nothing fails. And calls are rarely added in several
        // places at once, but an exception removes them.
        [Some((_, low)), Some((_, high))] if low != high && low != Harm::Other && high != Harm::Other => high > low,
        [low, high] => high.map(|(score, _)| score) >= low.map(|(score, _)| score),
    }
}

/// What is worse in a period; a later one of these explains an earlier one in the other period.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Harm {
    /// Calls are missing, or were added.
    Calls,
    /// Several operations stop early.
    EarlyEnds,
    Errors,
    Other,
}

/// How much worse some traces are than others, and in what; nothing if it is not worth a report.
fn harm(causes: &[Cause<'_>]) -> Option<(f64, Harm)> {
    let harm = match causes.first()?.change() {
        Change::EarlyEnd(..) if causes[0].early_ends > 1 => Harm::EarlyEnds,
        Change::EarlyEnd(..) | Change::MoreCalls(..) | Change::Vanished(..) => Harm::Calls,
        Change::Failures(..) | Change::Unanswered(..) => Harm::Errors,
        _ => Harm::Other,
    };
    Some((causes[0].facts.rounded_score(), harm))
}
