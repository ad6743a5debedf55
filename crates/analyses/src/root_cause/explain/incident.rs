//! Tells an incident from a warm-up or a brief slowdown, and says when it began and ended.

use super::course::Course;
use super::sightings::Sightings;
use crate::change::{MEDIUM_SLOWDOWN, severity_of_failures};
use crate::root_cause::calls::Calls;
use crate::root_cause::cause::{Cause, Passing, Remark, Story, Trend};
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::measures::timing::Place;
use crate::root_cause::rules::Rule;
use crate::root_cause::segmentation::MIN_INCIDENT_NS;
use causet_report::outcome::Severity;

/// A slowdown that is over after this time is brief.
const BRIEF_NS: u64 = 30_000_000_000;

/// So many changes of a cause are dated, since each takes a pass over its spans.
const MAX_DATED: usize = 4;

/// Nothing if a change is an incident. A sample may have too few spans for a `course`; what the counts show holds without it.
pub(crate) fn passing(story: &Story<'_>, course: Option<Course>) -> Option<Passing> {
    let Story { contrast, clue, .. } = story;
    let shift = clue.change.shift()?;
    let is_brief = |ns: &u64| *ns <= BRIEF_NS && contrast.baseline != Baseline::Reference;

    if let Some(course) = course {
        let at_start = course.lasted_ns.filter(|ns| course.is_from_the_start && (course.fades || is_brief(ns)));
        if let Some(ns) = Rule::WarmUp.finds(clue.service, at_start) {
            return Some(Passing::WarmUp { ns });
        }
        if let Some(ns) = Rule::WarmUp.finds(clue.service, course.warm_up_ns.filter(|ns| *ns <= BRIEF_NS)) {
            return Some(Passing::NewInstances { ns });
        }
    }

    // Only a reference could say that the slow start was abnormal.
    let (now, normal) = (contrast.now.traces, contrast.normal.traces);
    let is_slow_start = now.end_ns <= normal.start_ns || course.is_some_and(|course| has_fallen(story, course));
    if contrast.baseline == Baseline::Period && is_slow_start {
        return Some(Passing::SpeedUp);
    }

    // Such bursts come now and then in most traffic, so that others may follow the one that was compared.
    let (length, since) = (now.end_ns.saturating_sub(now.start_ns), normal.end_ns.saturating_sub(now.end_ns));
    let burst = (contrast.baseline == Baseline::Period && since > length).then_some(length);
    // A short test may show a regression in less than a second, so only a stall is excused there too.
    let stall = course.and_then(|course| course.lasted_ns.filter(|ns| course.is_stall && *ns < MIN_INCIDENT_NS));

    let lasted = course.and_then(|course| course.lasted_ns);
    let ns = [lasted, burst].into_iter().flatten().find(is_brief).or(stall)?;
    let is_mild = !shift.harm().reaches(MEDIUM_SLOWDOWN) || ns < MIN_INCIDENT_NS;
    (is_mild && Rule::Brief.applies_to(clue.service)).then_some(Passing::Brief { ns })
}

/// Whether a start only seems slow. Requests that fail early are fast, so the healthy time before an outage looks like a warm-up.
pub(crate) fn precedes_failures(contrast: Contrast<'_>, passing: Passing) -> bool {
    let [start, later] = [contrast.now, contrast.normal].map(|traffic| traffic.all_failures.by_request().value());
    matches!(passing, Passing::WarmUp { .. } | Passing::SpeedUp)
        && contrast.baseline == Baseline::Period
        && severity_of_failures(later - start) >= Severity::High
}

/// Whether it is a slowdown that was there from the start and is over, like a long warm-up.
fn has_fallen(story: &Story<'_>, course: Course) -> bool {
    course.lasted_ns.is_some()
        && course.is_from_the_start
        && story.clue.change.shift().is_some()
        && story.contrast.is_over_time()
}

/// Adds when a cause began and ended.
pub(crate) fn date(cause: &mut Cause<'_>, course: Course) {
    let story = &mut cause.story;
    let baseline = story.contrast.baseline;

    if let Some(ns) = course.lasted_ns {
        cause.resembles_warm_up = has_fallen(story, course) && ns <= BRIEF_NS;
        cause.onset_ns = Some(course.start_ns);
        cause.lasted_ns = Some(ns);
        return;
    }

    story.trend = trend(story, course);
    if course.grows && story.clue.is_timing() && matches!(baseline, Baseline::Period | Baseline::Incident) {
        story.remarks.push(Remark::Grows);
    } else if story.contrast.is_over_time() || course.has_beginning && !story.contrast.is_cluster(story.clue.service) {
        // A node of a cluster also begins to differ from its peers when it gets another role.
        cause.onset_ns = Some(course.start_ns);
    }
}

/// Errors began when the first sign of them did. Those that are quoted may be of a rare operation, or the timeouts that only
/// follow once all workers of a service hang.
pub(crate) fn date_back(cause: &mut Cause<'_>, calls: &Calls<'_>, is_now: &dyn Fn(usize) -> bool) {
    let (Change::Failures(quoted, _), Some(mut onset_ns)) = (cause.change(), cause.onset_ns) else { return };
    let is_other_sign = |change: &&Change<'_>| match change {
        Change::Failures(of, _) => of != quoted,
        Change::Timing(Place::Own { .. }, _) => true,
        _ => false,
    };

    for change in cause.examples.iter().filter(is_other_sign).take(MAX_DATED) {
        let clue = Clue { change: change.clone(), ..cause.story.clue.clone() };
        let Some(course) = Course::new(&Sightings::new(calls, &clue, is_now), change) else { continue };
        let lasts_until_onset = course.lasted_ns.is_none_or(|ns| course.start_ns.saturating_add(ns) >= onset_ns);
        if course.has_beginning && lasts_until_onset {
            onset_ns = onset_ns.min(course.start_ns);
        }
    }
    cause.set_period(onset_ns..cause.end_ns().unwrap_or(u64::MAX));
}

/// Nothing rose that was slow from the start, and before the first of the normal traces.
pub(crate) fn trend(story: &Story<'_>, course: Course) -> Trend {
    let (now, normal) = (story.contrast.now.traces, story.contrast.normal.traces);
    match story.contrast.baseline == Baseline::Period && course.is_from_the_start && course.start_ns < normal.start_ns {
        false => Trend::Rose,
        true if now.end_ns <= normal.start_ns => Trend::Fell,
        true => Trend::Alternated,
    }
}
