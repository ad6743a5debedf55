//! Tells an incident from a warm-up or a brief slowdown, and says when it began and ended.

use super::course::Course;
use crate::change::MEDIUM_SLOWDOWN;
use crate::root_cause::cause::{Cause, Passing, Remark, Story, Trend};
use crate::root_cause::contrast::Baseline;
use crate::root_cause::rules::Rule;
use crate::root_cause::segmentation::MIN_INCIDENT_NS;

/// A slowdown that is over after this time is brief.
const BRIEF_NS: u64 = 30_000_000_000;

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

/// Nothing rose that was slow from the start, and before the first of the normal traces.
pub(crate) fn trend(story: &Story<'_>, course: Course) -> Trend {
    let (now, normal) = (story.contrast.now.traces, story.contrast.normal.traces);
    match story.contrast.baseline == Baseline::Period && course.is_from_the_start && course.start_ns < normal.start_ns {
        false => Trend::Rose,
        true if now.end_ns <= normal.start_ns => Trend::Fell,
        true => Trend::Alternated,
    }
}
