//! What the spans say about a suspect beside its counts: where, and with which error, inner span or event.

use super::attribution::Inquiry;
use super::course::Course;
use super::sightings::Sightings;
use super::{incident, load, quotes};
use crate::root_cause::calls::parties::Column;
use crate::root_cause::calls::{Calls, paths};
use crate::root_cause::cause::{Cause, Remark, Story, Trend};
use crate::root_cause::clue::Change;
use crate::root_cause::measures::timing::Place;
use crate::root_cause::scope::Separator;
use causet_report::statistics::{quantile, sorted};
use causet_traces::calls::Attempt;
use causet_traces::causal::before::SpanTimes;
use causet_traces::store::StoredSpan;

/// Shorter times between two attempts are not worth a mention.
const NOTABLE_RETRY_NS: u64 = 50_000_000;

/// Adds the remarks of a cause, and names its operation as the spans do. `is_now` selects the traces to explain.
pub(crate) fn describe(cause: &mut Cause<'_>, inquiry: &Inquiry<'_, '_>, is_now: &dyn Fn(usize) -> bool) {
    let &Inquiry { calls, contrast, clue, sightings, course, separators, .. } = inquiry;

    // Filters and scripts know an operation by the name of its spans. A sample of the traces may have none of them.
    let recorded_name = cause.operation.as_ref().map(|work| {
        let span = sightings.bad.first().filter(|span| calls.names.text(calls.names.work(**span)) == work);
        span.map(|span| span.name_text()).or(contrast.now.span_name(work)).unwrap_or(work)
    });
    cause.operation = quote(&mut cause.story, calls, sightings).or(recorded_name).map(str::to_owned);
    if cause.location.is_none() {
        locate(cause, separators);
    }

    let failing = if let Change::Failures(of, _) = clue.change { contrast.now.failures.get(of) } else { None };
    let mut alike = sightings.seen.iter().chain(&sightings.elsewhere).filter(|of| is_now(of.span.trace()));
    if failing.is_some() && alike.any(|of| of.span.has_failed() && calls.account.because(of.span).is_some()) {
        cause.story.remarks.push(Remark::OtherErrorsOmitted);
    }

    let is_slow = clue.is_timing() || failing.is_some_and(|failing| failing.times_out());
    let is_wait = matches!(clue.change, Change::Timing(Place::Gap { is_message: true, .. }, _));
    let is_repeat =
        |run: &&StoredSpan<'_>| calls.all_spans.delivery(**run).is_some_and(|of| of.attempt != Attempt::First);
    if is_wait && 2 * sightings.bad.iter().filter(is_repeat).count() > sightings.bad.len() {
        cause.story.remarks.push(Remark::Redelivered);
    } else if let Some(course) = course.filter(|_| contrast.is_over_time() && is_slow) {
        cause.story.remarks.extend(load::newcomer(calls, clue.service, course.start_ns, is_now));
    }

    cause.story.remarks.extend(constant_wait(calls, &clue.change, sightings, is_now));

    if let Some(second) = &mut cause.second {
        let sightings = &Sightings::new(calls, &second.clue, is_now);
        quote(second, calls, sightings);
        second.remarks.extend(constant_wait(calls, &second.clue.change, sightings, is_now));
        let course = Course::new(sightings, &second.clue.change);
        second.trend = course.map_or(Trend::Rose, |course| incident::trend(second, course));
    }
}

/// The wait that all messages have in common, if it is most of a rise, and nothing shows that their clocks agree.
fn constant_wait(
    calls: &Calls<'_>,
    change: &Change<'_>,
    sightings: &Sightings<'_>,
    is_now: &dyn Fn(usize) -> bool,
) -> Option<Remark> {
    let Change::Timing(Place::Gap { is_message: true, .. }, shift) = change else { return None };
    let handlers = sightings.seen.iter().map(|of| of.span).filter(|span| is_now(span.trace()));
    let waits = handlers.filter_map(|handler| Some((calls.message(handler)?.wait, handler)));
    let (ns, handler) = waits.min_by_key(|(ns, _)| *ns)?;

    let (_, [usual_ms, slow_ms]) = shift.calls.telling;
    if ns as f64 / 1e6 < f64::midpoint(usual_ms, slow_ms) {
        return None;
    }

    let family = calls.all_spans;
    let sender = calls.store.span(family.delivery(handler)?.sender as usize);
    let clocks = SpanTimes::new(calls.store, family).evidence().order(None);
    clocks.may_explain_wait(family.clock(sender), family.clock(handler), ns).then_some(Remark::WaitOrOffset { ns })
}

/// Adds the words of the spans. Returns the name of the inner span that has most of the time, if one has.
fn quote<'a>(story: &mut Story<'_>, calls: &Calls<'a>, Sightings { bad, good, .. }: &Sightings<'a>) -> Option<&'a str> {
    let remarks = &mut story.remarks;
    match story.clue.change {
        Change::Failures(operation, _) => {
            remarks.extend(quotes::error(calls, bad));
            remarks.extend(quotes::failed_inner_span(calls, bad).map(|name| Remark::FailedInnerSpan(name.to_owned())));

            let failing = story.contrast.now.failures.get(operation)?;
            if failing.overlong_ns().is_some() {
                let far_above = |span: &StoredSpan<'a>| {
                    let call = calls.account.timed_out(*span)?;
                    // A visit may have several callees, and have waited for only one.
                    let above = || calls.family.upwards(*span).skip(1);
                    calls.callee(call).filter(|callee| above().any(|above| above.index() == callee.index()))
                };
                story.call = prevailing_work(calls, bad.iter().map(far_above));

                let waited = sorted(bad.iter().filter_map(|span| Some(calls.account.timed_out(*span)?.duration())));
                let timeout = quantile(&waited, 0.5).filter(|_| failing.has_deadline());
                remarks.extend(timeout.map(|ns| Remark::TimeoutAfter { ns }));
            }
            remarks.extend(failing.retry_ns().filter(|ns| *ns >= NOTABLE_RETRY_NS).map(|ns| Remark::RetryDelay { ns }));
            None
        }
        Change::Timing(place, _) => {
            let is_own_time = matches!(place, Place::Own { .. });
            let changed = is_own_time.then(|| quotes::changed_inner_span(calls, bad, good)).flatten();
            remarks.extend(changed.map(|name| Remark::InnerSpan(name.to_owned())));

            let inner = is_own_time.then(|| quotes::inner_span(calls, bad, good)).flatten();
            let [bad, good] = inner.as_ref().map_or([bad, good], |inner| inner.spans.each_ref());
            remarks.extend(quotes::event(bad, good));

            // The host may be another name of the callee, or a proxy without spans in front of it.
            if let Place::Gap { service, is_message: false, .. } = place {
                let hosts = bad.iter().map(|call| (Some(calls.names.text(calls.names.peer(*call).name)), 1));
                let host = quotes::prevailing(hosts).filter(|host| paths::is_other_host(host, service));
                remarks.extend(host.map(|host| Remark::Through(host.to_owned())));
            }
            inner.map(|inner| inner.name)
        }
        Change::MoreCalls(point, ..) => {
            let made = bad.iter().flat_map(|visit| calls.family.children_of(*visit));
            let repeated = made.filter(|call| calls.names.text(calls.names.work(*call)) == point.after[1]);
            story.call = prevailing_work(calls, repeated.map(|call| calls.callee(call)))
                .filter(|route| route.contains(&point.after[1]));
            None
        }
        _ => None,
    }
}

fn prevailing_work<'a>(calls: &Calls<'a>, spans: impl Iterator<Item = Option<StoredSpan<'a>>>) -> Option<String> {
    quotes::prevailing(spans.map(|span| (span.map(|span| calls.names.text(calls.names.work(span))), 1)))
        .map(str::to_owned)
}

/// Says where a change is, unless the name of the suspect does.
fn locate(cause: &mut Cause<'_>, separators: &[Separator<'_>]) {
    if cause.instance.is_none() && matches!(cause.change(), Change::EarlyEnd(..) | Change::Unanswered(..)) {
        let instances = separators.iter().filter(|of| of.column == Column::Instance && of.is_significant);
        cause.instance = Some(sorted(instances.map(|of| of.value)).join(", ")).filter(|names| !names.is_empty());
    }

    let is_named =
        |best: &Separator<'_>| matches!(best.column, Column::Instance | Column::Address) && cause.instance.is_some();
    let best = separators.first().filter(|best| best.is_sharp() && !is_named(best));
    cause
        .story
        .remarks
        .extend(best.map(|best| Remark::ConcentratedOn { column: best.column, value: best.value.to_owned() }));
}
