//! The only place where a cause becomes words. Nothing edits or reads them afterwards.

use super::backlog::{Arrivals, Backlog, Imbalance};
use super::calls::names::is_mixture;
use super::calls::parties::Column;
use super::cause::{BlameShift, Cause, Passing, Remark, Scarce, Story, Trend};
use super::clue::{Change, Scope};
use super::contrast::{Baseline, Explained};
use super::evidence::work::MoreWork;
use super::explain::quoted;
use super::measures::point::Point;
use super::measures::runs::Overlap;
use super::measures::timing::Place;
use super::share::Share;
use super::shift::Shift;
use causet_report::units::{counted, show_duration};
use causet_traces::calls::Operation;

/// What has changed, with the suspect as its subject.
pub(super) fn sentence(cause: &Cause<'_>) -> String {
    let story = &cause.story;
    let seen_in = story.clue.service;

    let shifts = cause.shifts.iter().rev().map(|shift| format!("{}: ", blame(shift, story)));
    let location = cause.location.as_ref().map(|location| {
        let what = if story.clue.is_timing() { "are slow" } else { "fail" };
        format!(
            "{} {what} there; for {seen_in}, ",
            listed(&Vec::from_iter(location.residents.iter().map(String::as_str)))
        )
    });
    let over = cause.lasted_ns.map(|ns| {
        let like = if cause.resembles_warm_up { " from the start, like a warm-up," } else { "" };
        format!("; this lasted {}{like} and is over", show_duration(ns))
    });
    let second = cause.second.as_ref().map(|second| format!("; also, {}", told(second)));
    let version = cause.version.as_ref().map(|version| format!("; it began with version {}", quoted(version)));

    let is_told = |other: &Cause<'_>| cause.second.iter().chain([story]).any(|own| own.repeats(&other.story));
    let graver = cause.graver.as_ref().filter(|graver| !is_told(graver)).map(|graver| {
        let is_same_place = match (cause.change(), graver.change()) {
            (Change::Timing(one, _), Change::Timing(other, _)) => one == other,
            (Change::Failures(one, _), Change::Failures(other, _)) => one == other,
            _ => false,
        };
        format!("; {}, {}", if is_same_place { "in another comparison" } else { "also" }, sentence(graver))
    });
    shifts.chain(location).chain([told(story)]).chain(over).chain(second).chain(version).chain(graver).collect()
}

pub(super) fn passing(cause: &Cause<'_>, passing: Passing) -> String {
    let (what, ns) = match passing {
        Passing::WarmUp { ns } => ("a warm-up", ns),
        Passing::NewInstances { ns } => ("a warm-up of new instances", ns),
        Passing::Brief { ns } => ("a brief slowdown", ns),
        Passing::SpeedUp => return format!("a speed-up: {}", sentence(cause)),
    };
    format!("{what}, over after {}: {}", show_duration(ns), sentence(cause))
}

fn blame(shift: &BlameShift, story: &Story<'_>) -> String {
    let (seen_in, normally) = (story.clue.service, normally(story));
    match shift {
        BlameShift::Misrouted { route, usual_callee } => {
            format!("it sends `{}` to {seen_in}, and {normally} to {usual_callee}", quoted(route))
        }
        BlameShift::UnknownPath => format!("it asks {seen_in} for a path that has no route there"),
        BlameShift::InvalidRequests => format!("{seen_in} rejects its requests as invalid"),
        BlameShift::MoreJobs => format!("it sends more jobs than {seen_in} completes"),
        BlameShift::DelayInBetween => format!("time is lost there although {seen_in} behind it is not slower"),
        BlameShift::FailureInBetween => format!("it returns errors although {seen_in} behind it succeeds"),
        BlameShift::Holds { scarce, owner, call, longest_ns, usual_ns } => {
            let [longest, usual] = [*longest_ns, *usual_ns].map(show_duration);
            let held = match scarce {
                Scarce::Connections => "connections",
                Scarce::Workers => "workers",
            };
            format!("`{}` takes up to {longest}, {normally} {usual}, and holds the {held} of {owner}", quoted(call))
        }
        BlameShift::Release { version, seen_in } => {
            format!("its version {} appeared when the problem in {seen_in} began", quoted(version))
        }
    }
}

fn told(story: &Story<'_>) -> String {
    let rates = story.rates.map(|[before, now]| {
        let digits = (1.0 - before.log10().floor()).max(0.0) as usize;
        format!(", at {now:.digits$} calls per second instead of {before:.digits$}")
    });
    let is_consumer = story.clue.change.queue().is_some_and(|[consumer, _]| consumer == story.clue.service);
    let lost = story.backlog.as_ref().filter(|_| is_consumer && story.imbalance() == Some(Imbalance::FewerConsumers));
    let lost = lost.map(|backlog| match backlog.consumers.lost.len() {
        0 => "it has fewer consumers, and ".to_owned(),
        1 => "it takes no jobs, and ".to_owned(),
        _ => "they take no jobs, and ".to_owned(),
    });

    let remarks = story.remarks.iter().map(remark).chain(story.backlog.as_ref().map(queue));
    lost.into_iter().chain([change(story)]).chain(rates).chain(remarks).collect()
}

/// The three numbers that decide whether a queue grows.
fn queue(Backlog { arrivals, job_ms, consumers, .. }: &Backlog) -> String {
    let arrivals = arrivals.map_or_default(|Arrivals { per_second: [usual, now], .. }| {
        let digits = (1.0 - usual.log10().floor()).max(0.0) as usize;
        format!("{now:.digits$} jobs arrive per second (normally {usual:.digits$}), ")
    });
    let [usual_time, time] = job_ms.map(|ms| show_duration((ms * 1e6).round() as u64));
    let [usual_consumers, consumers] = consumers.counts;
    let consumers = counted(consumers as u64, "consumer");
    format!("; {arrivals}a job takes {time} (normally {usual_time}), with {consumers} (normally {usual_consumers})")
}

fn change(story: &Story<'_>) -> String {
    let slower = |shift: &Shift| durations(story, shift, "is");
    let often = |shares: &[Share; 2]| rise(shares, normally(story));

    match &story.clue.change {
        Change::Timing(place, shift) if let Some(work) = story.work => more_work(work, place, &slower(shift)),
        Change::Timing(_, shift) if let Some(silent) = story.silent => format!(
            "its time in `{}` {}, and the spans of its usual callee {} are missing, so either may be at fault",
            quoted(&silent.caller.name),
            slower(shift),
            silent.callee
        ),
        Change::Timing(place, shift) => timing(story, place, shift),
        Change::Failures(of, shares) => failures(story, of, *shares),

        Change::EarlyEnd(Point { of, after: [answered, call] }, shares) => {
            let place = if answered.is_empty() { "makes no calls".into() } else { format!("stops after `{call}`") };
            format!("{} {place} in {}", operation(story, of), often(shares))
        }
        Change::Unanswered(Point { of, .. }, shares, true) => {
            format!("it does not handle what {} sends with `{}`, in {}", of.service, of.name, often(shares))
        }
        Change::Unanswered(Point { of, .. }, shares, false) => {
            format!("it has no span for `{}` of {} in {}", of.name, of.service, often(shares))
        }
        Change::Idle(shares) => format!("it handles {}", often(shares)),
        Change::Vanished(callers, shares) => format!("{} skip it in {}", listed(callers), often(shares)),

        Change::MoreCalls(Point { of, after: [_, call] }, [before, now], shift) => {
            let digits = (-now.log10().floor()).max(1.0) as usize;
            let number = format!("{now:.digits$} times on average, {} {before:.digits$}", normally(story));
            format!(
                "`{}` calls `{}` {number}; its duration {}",
                of.name,
                quoted(story.call.as_ref().unwrap_or(call)),
                slower(shift)
            )
        }
        Change::Sequential(of, overlap @ Overlap { sequential, at_once: [before, now] }, shift) => {
            let how = match overlap.is_one_by_one() {
                true => format!("makes its calls one after the other in {}", often(sequential)),
                false => {
                    format!("runs at most {now} calls at a time, as through a pool, and {} {before}", normally(story))
                }
            };
            format!("`{}` {how}; its duration {}", of.name, slower(shift))
        }
        Change::Load([_, operation], shift) => format!("most services are slower, and `{operation}` {}", slower(shift)),
    }
}

/// With its service, unless that is the suspect.
fn operation(story: &Story<'_>, Operation { service, name, .. }: &Operation<String>) -> String {
    if service == story.clue.service {
        format!("`{}`", quoted(name))
    } else {
        format!("`{}` of {service}", quoted(name))
    }
}

fn timing(story: &Story<'_>, place: &Place<String>, shift: &Shift) -> String {
    let [is, take] = ["is", "take"].map(|verb| durations(story, shift, verb));
    let (Place::Own { service, operation, .. } | Place::Gap { service, operation, .. }) = place;
    let (operation, is_there) = (quoted(operation), service == story.clue.service);

    match place {
        Place::Own { .. } if is_there => format!("its own time in `{operation}` {is}"),
        Place::Own { .. } => {
            format!("{service} calls it without client spans, and the caller's own time in `{operation}` {is}")
        }
        Place::Gap { caller, is_message, .. } => match is_there {
            true if *is_message => format!("the wait of `{operation}` messages from {caller} {is}"),
            true if !story.is_recorded => format!("`{operation}` calls from {caller} {take}"),
            true => format!("the network and queue time of `{operation}` calls from {caller} {is}"),
            false if *is_message => format!("the wait of its `{operation}` messages to {service} {is}"),
            false if !story.contrast.now.records(service) => format!("its `{operation}` calls to {service} {take}"),
            false => format!("the network and queue time of its `{operation}` calls to {service} {is}"),
        },
    }
}

fn more_work(
    MoreWork { attribute, means: [before, now] }: MoreWork<'_>,
    place: &Place<String>,
    slower: &str,
) -> String {
    let time = match place {
        Place::Own { operation, .. } => format!("its own time in `{operation}`"),
        Place::Gap { service, operation, .. } => format!("the time of its `{operation}` calls to {service}"),
    };
    let factor = if before >= 1.0 { format!(" (×{:.1})", now / before) } else { String::new() };
    format!("`{attribute}` is {now:.0} on average instead of {before:.0}{factor}, which explains why {time} {slower}")
}

fn failures(story: &Story<'_>, of: &Operation<String>, shares: [Share; 2]) -> String {
    let Story { contrast, clue, .. } = story;
    let failing = contrast.now.failures.get(of);
    let counted = &story.failure_counts(of, shares).shares;

    let mut addresses = failing.iter().flat_map(|failing| failing.addresses.keys());
    let often = match clue.scope.instance() {
        None => rise(counted, normally(story)),
        // Only errors name this address, so nobody knows how many calls it got.
        Some(instance) if addresses.any(|(_, address)| address.to_string() == instance) => {
            format!("{} calls", shares[1].some)
        }
        Some(_) => rise(counted, "on other instances"),
    };

    // The numbers are those of one address.
    let is_own = of.service == clue.service;
    let mut alike = contrast.now.namesakes(of).filter(|(_, other)| is_own || other.worker(None) == Some(clue.service));
    let is_one_of_several = clue.scope == Scope::All && !of.peer.is_empty() && alike.any(|(other, _)| other != of);
    let subject =
        if is_one_of_several { format!("{} to {}", operation(story, of), of.peer) } else { operation(story, of) };

    let (ends, consequence) = match failing.is_some_and(|failing| failing.has_deadline()) {
        true => ("times out on", "so that callers time out"),
        false => ("fails during", "and callers fail before it ends"),
    };
    match failing.and_then(|failing| failing.overlong_ns()).map(show_duration) {
        Some(time) if failing.is_some_and(|failing| contrast.is_impatience(of, failing)) => match &story.call {
            Some(call) => format!(
                "it {ends} `{}`, although the work below it is as fast as usual, {} times",
                quoted(call),
                counted[1].some
            ),
            None => {
                format!("it {ends} {subject}, whose slower calls take {time}, no longer than usual, in {often}")
            }
        },
        Some(time) => format!("{subject} takes {time} on average, {consequence}, in {often}"),
        None => format!("{subject} fails in {often}"),
    }
}

/// With the punctuation that joins it.
fn remark(remark: &Remark) -> String {
    match remark {
        Remark::Error { code, message, raised_at } => {
            // The messages of gRPC begin with their code.
            let code = code
                .clone()
                .filter(|code| !message.as_ref().is_some_and(|message| message.contains(&format!("{code}: "))));
            let parts = code.into_iter().chain(message.as_ref().map(|message| format!("`{message}`")));
            let place = raised_at.as_ref().map(|place| format!(" at {}", quoted(place))).unwrap_or_default();
            format!(", with {}{place}", Vec::from_iter(parts).join(" and "))
        }
        Remark::TimeoutAfter { ns } => format!("; the timeout comes after {}", show_duration(*ns)),
        Remark::RetryDelay { ns } => format!("; each retry delays the caller by {}", show_duration(*ns)),
        Remark::OtherErrorsOmitted => " (errors that begin elsewhere are not counted)".to_owned(),

        Remark::InnerSpan(name) => format!(", mostly in `{}`", quoted(name)),
        Remark::FailedInnerSpan(name) => format!(", starting in `{}`", quoted(name)),
        Remark::Event(text) => format!(", and its spans say `{}`", quoted(text)),
        Remark::AwaitedEvent(text) => format!(", waiting for the event `{}`", quoted(text)),
        Remark::NextEvent(text) => format!(", mostly before the event `{}`", quoted(text)),
        Remark::Through(host) => format!("; they go through {host}"),
        Remark::ConcentratedOn { column, value } => {
            format!("; it is concentrated on {}", scope(*column, &quoted(value)))
        }

        Remark::NewLoad { operation, attribute, share } => {
            let source = attribute.as_ref().map(|attribute| format!(" from {attribute}")).unwrap_or_default();
            let operation = operation.as_ref().map(|name| format!(": `{name}`")).unwrap_or_default();
            format!("; new load{source}{operation} takes {:.0} % of its time", 100.0 * share)
        }

        Remark::WaitOrOffset { ns } => {
            format!("; {} of it is constant, and is either a wait or a clock offset", show_duration(*ns))
        }
        Remark::Redelivered => {
            "; most late ones follow another run for the same send, like retries after a pause".to_owned()
        }
        Remark::Outliers(calls) => {
            format!("; {calls} calls are far slower than any normal one, but so few may be chance")
        }
        Remark::Grows => "; it grows steadily from the start".to_owned(),
    }
}

fn scope(column: Column, value: &str) -> String {
    match column {
        Column::Version => format!("version {value}"),
        Column::Instance => format!("instance {value}"),
        Column::Host => format!("host {value}"),
        Column::Zone => format!("zone {value}"),
        Column::Address => format!("the address {value}"),
        // These values may be private.
        Column::UserAgent => "one user agent".to_owned(),
        Column::ClientAddress => "one client address".to_owned(),
    }
}

/// `verb` says what a time "is", or what calls "take", where nothing has changed over time.
fn durations(story: &Story<'_>, shift: &Shift, verb: &str) -> String {
    let (name, [usual, slow]) = shift.calls.telling;
    // Clocks that count milliseconds may leave no time between a client and its server.
    let size = match slow / usual {
        factor if factor.is_finite() => format!("({name}, ×{factor:.0$})", usize::from(factor < 10.0)),
        _ => format!("({name})"),
    };

    let [usual, slow] = [usual, slow].map(|ms| show_duration((ms * 1e6).round() as u64));
    match (story.trend, story.contrast.baseline) {
        _ if story.explained != Explained::Input => {
            format!("{verb} {slow} in the selection, {} {usual} {size}", normally(story))
        }
        (Trend::Rose, Baseline::Peers) => format!("{verb} {slow}, on other instances {usual} {size}"),
        (Trend::Rose, Baseline::FastRequests) => {
            format!("{verb} {slow} in the slowest requests, otherwise {usual} {size}")
        }
        // Each of them may have been as fast or as slow as ever.
        _ if story.clue.change.timed_operation().is_some_and(is_mixture) => {
            format!("{verb} {slow}, compared with {usual} {size}, but these are different operations")
        }
        (Trend::Fell, _) => format!("fell from {slow} to {usual} ({name})"),
        (Trend::Alternated, _) => format!("alternated between {slow} and {usual} ({name})"),
        (Trend::Rose, _) => format!("rose from {usual} to {slow} {size}"),
    }
}

/// The words before the number that another one is compared with.
fn normally(story: &Story<'_>) -> &'static str {
    if story.explained == Explained::SelectionAmongOthers { "in the other traces" } else { "normally" }
}

fn rise([before, now]: &[Share; 2], usual: &str) -> String {
    let percent = |share: &Share| (share.value() * 100.0).round();
    let usual = if before.all > 0 { format!(", {usual} {} %", percent(before)) } else { String::new() };
    format!("{} of {} calls ({} %){usual}", now.some, now.all, percent(now))
}

/// Names in a sentence; of many, the first three.
fn listed(names: &[&str]) -> String {
    match names {
        [a, b, c, _, _, ..] => format!("{a}, {b}, {c} and {} others", names.len() - 3),
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}
