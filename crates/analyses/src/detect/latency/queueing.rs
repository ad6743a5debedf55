//! `queueing`: calls and messages that wait long before they are handled.

use crate::detect::prelude::*;
use causet_report::statistics::Histogram;
use causet_traces::calls::Call;
use causet_traces::causal::before::SpanTimes;
use causet_traces::store::{SpanKind, StoredSpan};
use std::sync::LazyLock;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("queueing", include_str!("../docs/queueing.md")),
    thresholds: &[
        threshold("least-wait", 1000.0, "ms", "Minimum median time that calls spend outside of the called service"),
        threshold("least-queue", 10000.0, "ms", "Minimum median time from sending a message to handling it"),
        threshold("least-calls", 10.0, "calls", "Minimum number of calls or messages"),
        threshold("factor", 2.0, "times", "Minimum multiple of the median time that it takes to handle them"),
        threshold("high-factor", 20.0, "times", "Minimum multiple for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

#[derive(Default)]
struct Waits {
    /// How long each call waited, and how long its handling took.
    times: Vec<[u64; 2]>,
    found: Candidates,
    /// The long waits of messages that no offset of clocks can explain.
    certain: u64,
}

/// Counts are kept by service, operation, and whether it is called or handles messages.
fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let devices = view.graph.family().devices(view.store);
    let is_timed = |call: &Call<'_>| !call.is_message() || devices.are_comparable(call.caller, call.callee);
    let least = thresholds.get("least-calls");
    let has_links = view.store.has_links();

    // A wait is only called constant if it is at least half of the median, so shorter ones need no clocks.
    let family = view.graph.family();
    let clocks = LazyLock::new(|| SpanTimes::new(view.store, family).evidence().order(None));
    let least_constant_ns = thresholds.get("least-queue") * 1e6 / 2.0;
    let is_certain = |call: Call<'_>, wait: u64| {
        call.is_message()
            && wait as f64 >= least_constant_ns
            && !clocks.may_explain_wait(family.clock(call.caller), family.clock(call.callee), wait)
    };

    let waits = view.table.classes().collect(
        view.store,
        |handler| {
            // The key is that of a whole class, in which only some spans may have a link.
            let may_be_linked = has_links && handler.kind() == SpanKind::Consumer;
            let is_message = Call::to(handler, view.reduced).map(Call::is_message).or(may_be_linked.then_some(true))?;
            view.may_have(handler, least).then(|| (handler.service(), handler.name(), is_message))
        },
        |Waits { times, found, certain }: &mut Waits, handler| {
            if let Some(call) = call_to(handler, view).filter(is_timed)
                && let Some(wait) = wait(call)
            {
                *certain += u64::from(is_certain(call, wait));
                times.push([wait, handler.duration()]);
                found.add(descending(wait), handler);
            }
        },
    );
    let mut tally = Tally::default();
    for ((service, name, is_message), Waits { times, found, certain }) in
        waits.into_iter().filter(|(_, of)| !of.times.is_empty())
    {
        let [durations, handling] = [0, 1].map(|which| Histogram::of(times.iter().map(|times| (times[which], 0))));
        let found = found.examples(view.store, |_| Note::default());
        let [service, name] = [service, name].map(|sym| view.store.text(sym).to_owned());
        let key =
            |what: &str| [service.clone(), name.clone(), MEDIA[usize::from(is_message)].to_owned(), what.to_owned()];
        let sums = [certain, 0, 0];
        tally.add(key(WAITING), Counts { calls: found.count, found, sums, durations, ..Counts::default() });
        tally.add(key(HANDLING), Counts { durations: handling, ..Counts::default() });
    }
    tally
}

/// The call or message of another process that a span handles.
fn call_to<'a>(handler: StoredSpan<'a>, view: &View<'_>) -> Option<Call<'a>> {
    Call::to(handler, view.reduced).or_else(|| {
        let linked = view.graph.family().last_message(handler)?;
        (linked.is_message() && linked.caller.process_id() != handler.process_id()).then_some(linked)
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |key, counts| {
        let [service, operation, medium, what] = key;
        if what != WAITING || (counts.calls as f64) < thresholds.get("least-calls") {
            return None;
        }
        let handling = &tally.0.get(&[service.clone(), operation.clone(), medium.clone(), HANDLING.to_owned()])?;
        let (wait, work) = (counts.durations.quantile(0.5)?, handling.durations.quantile(0.5)?);
        let least = thresholds.get(if medium == MEDIA[1] { "least-queue" } else { "least-wait" });
        let factor = wait as f64 / work.max(1) as f64;
        let (waited, worked) = (duration(wait), duration(work));
        let mut title = format!("{} {medium} wait {waited} (median) for {worked} of work", counts.calls);
        let shortest = counts.durations.quantile(0.0)?;
        let [certain, ..] = counts.sums;
        if medium == MEDIA[1] && certain == 0 && shortest >= wait / 2 {
            title += &format!("; {} of it is constant, and is either a wait or a clock offset", duration(shortest));
        }
        let evidence = vec![
            evidence("wait-median", wait as f64 / 1e6, "ms"),
            evidence("work-median", work as f64 / 1e6, "ms"),
            evidence(medium, counts.calls as f64, "spans"),
        ];
        let severity = if factor >= thresholds.get("high-factor") { Severity::High } else { Severity::Medium };
        (wait as f64 / 1e6 >= least && factor >= thresholds.get("factor")).then_some((severity, title, evidence))
    })
}

/// What an operation handles.
const MEDIA: [&str; 2] = ["calls", "messages"];
/// Fourth words of the keys: how long calls waited, and how long their handling took.
const WAITING: &str = "wait";
const HANDLING: &str = "work";

/// How long a call or a message waited. For a call, this is the part of the caller's time in which
/// the callee did not work, so that the clocks may differ; it contains the network. For a message, it is the time between
/// the starts of both spans.
fn wait(call: Call<'_>) -> Option<u64> {
    let is_known = call.caller.end() > 0 && call.callee.end() > 0 && (call.is_synchronous() || call.is_message());
    Some(call.latency().filter(|_| is_known)?.saturating_sub(call.callee.duration()))
}
