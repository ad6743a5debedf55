//! Describes why a service is suspect.

pub(super) mod attribution;
pub(super) mod course;
pub(super) mod details;
mod holders;
pub(super) mod impact;
pub(super) mod load;
mod quotes;
pub(super) mod sightings;

pub(super) use quotes::quoted;

use super::calls::parties::Column;
use super::clue::{Change, Clue, Scope};
use super::contrast::{Baseline, Contrast};
use super::evidence::failures::InstanceFailures;
use super::evidence::host::BadHost;
use super::evidence::work::MoreWork;
use super::finding::WORST_INSTANCE;
use super::measures::point::Point;
use super::measures::runs::Overlap;
use super::measures::timing::Place;
use super::share::Share;
use super::shift::Shift;
use super::suspect::Suspect;
use crate::calls::Operation;
use crate::change::severity_of_failures;
use crate::outcome::{Evidence, RootCause, SpanRef};
use crate::units::show_duration;

/// Maximum number of examples for a suspect.
const EXAMPLES: usize = 3;

/// Converts a suspect for the report, without its rank, score and confidence.
pub(super) fn root_cause(contrast: Contrast<'_>, suspect: &Suspect<'_>, clue: &Clue<'_>) -> RootCause {
    let others = suspect.proven().filter(|other| other.scope == clue.scope && !std::ptr::eq(*other, clue));
    let (reason, operation, evidence) = reason(contrast, suspect, clue);
    let mut exemplars = Vec::new();
    for span in [clue].into_iter().chain(others).filter_map(|clue| example(&clue.change)) {
        // One span may show several changes.
        if !exemplars.contains(&span) {
            exemplars.push(span);
        }
        if exemplars.len() == EXAMPLES {
            break;
        }
    }

    RootCause {
        service: suspect.service.to_owned(),
        operation,
        fault: Some(fault(clue, suspect).to_owned()),
        reason,
        exemplars,
        evidence,
        ..RootCause::default()
    }
}

/// The errors of a suspect whose clue is about its own time, or its own time if the clue is about errors. A timeout is no other change.
pub(super) fn also<'a>(contrast: Contrast<'_>, suspect: &Suspect<'a>, clue: &Clue<'_>) -> Option<(String, Clue<'a>)> {
    let is_pair = |other: &&Clue<'_>| match (&clue.change, &other.change) {
        (Change::Failures(of, _), Change::Timing(Place::Own { service, .. }, _))
        | (Change::Timing(Place::Own { service, .. }, _), Change::Failures(of, _)) => {
            service == suspect.service && contrast.now.failures.get(*of).is_some_and(|of| !of.times_out())
        }
        _ => false,
    };
    let other = suspect.proven().filter(|other| other.scope == clue.scope).find(is_pair)?;
    Some((reason(contrast, suspect, other).0, other.clone()))
}

/// Converts a suspected host for the report. `suspect` is its most affected service.
pub(super) fn of_host(contrast: Contrast<'_>, host: &BadHost<'_>, suspect: &Suspect<'_>) -> RootCause {
    let services: Vec<&str> = host.clues.iter().map(|clue| clue.service).collect();
    let cause = root_cause(contrast, suspect, host.clues[0]);
    let what = if host.clues[0].is_timing() { "are slow" } else { "fail" };
    RootCause {
        instance: Some([if host.column == Column::Zone { RootCause::ZONE } else { "" }, host.name].concat()),
        host: (host.column == Column::Host).then(|| host.name.to_owned()),
        reason: format!("{} {what} there; for {}, {}", listed(&services), cause.service, cause.reason),
        ..cause
    }
}

/// Adds that a slow suspect gets more calls per second. If its own work is as fast as before, the fault stays the network.
pub(super) fn add_load(cause: &mut RootCause, rates @ [before, now]: [f64; 2]) {
    let digits = (1.0 - before.log10().floor()).max(0.0) as usize;
    if cause.fault.as_deref() != Some("network") {
        cause.fault = Some("load".to_owned());
    }
    cause.reason += &format!(", at {now:.digits$} calls per second instead of {before:.digits$}");
    cause.evidence.push(evidence("rate", rates, "calls/s"));
}

/// Says that more work explains the time at a place.
pub(super) fn as_more_work(
    cause: &mut RootCause,
    (place, shift): (&Place<String>, &Shift),
    &MoreWork { attribute, means: means @ [before, now] }: &MoreWork<'_>,
    baseline: Baseline,
) {
    let (operation, time) = match place {
        Place::Own { operation, .. } => (operation, format!("its own time in `{operation}`")),
        Place::Gap { service, operation, .. } => {
            (operation, format!("the time of its `{operation}` calls to {service}"))
        }
    };
    let mut amount = format!("`{attribute}` is {now:.0} on average instead of {before:.0}");
    amount.extend((before >= 1.0).then(|| format!(" (×{:.1})", now / before)));
    cause.reason = format!("{amount}, which explains why {time} {}", change(shift, baseline));
    cause.operation = Some(operation.clone());
    cause.fault = Some(RootCause::MORE_WORK.to_owned());
    (cause.instance, cause.connection) = (None, None);
    cause.evidence.push(evidence("amount", means, attribute));
}

/// A reason about a slowdown at the beginning, in the order of time.
pub(super) fn fallen(reason: &str, shift: &Shift, baseline: Baseline) -> String {
    let (name, durations) = shift.calls.telling;
    let [usual, first] = durations.map(milliseconds);
    reason.replacen(&change(shift, baseline), &format!("fell from {first} to {usual} ({name})"), 1)
}

/// The same, if it came back later.
pub(super) fn recurring(reason: &str, shift: &Shift, baseline: Baseline) -> String {
    let (name, durations) = shift.calls.telling;
    let [usual, first] = durations.map(milliseconds);
    reason.replacen(&change(shift, baseline), &format!("alternated between {first} and {usual} ({name})"), 1)
}

fn milliseconds(ms: f64) -> String {
    show_duration((ms * 1e6).round() as u64)
}

/// A score, as it is reported.
pub(super) fn rounded(score: f64) -> f64 {
    (score * 1000.0).round() / 1000.0
}

/// The kind of fault. A service that records no spans is a dependency. In 9 of 10 recorded incidents in which only calls
/// from and to a service slowed down, the cause was the network.
fn fault(clue: &Clue<'_>, suspect: &Suspect<'_>) -> &'static str {
    match clue.change {
        Change::Failures(..) => "error",
        Change::EarlyEnd(..) | Change::Unanswered(_, _, false) => "early-return",
        Change::Unanswered(..) | Change::Idle(..) | Change::Vanished(..) => "unavailable",
        Change::MoreCalls(..) => "more-calls",
        Change::Sequential(..) => "sequential-calls",
        Change::Load(..) => "load",
        Change::Timing(..) if !suspect.is_recorded => "dependency",
        Change::Timing(..) if suspect.facts.slowness.is_network() => "network",
        Change::Timing(..) => "cpu",
    }
}

fn example(change: &Change<'_>) -> Option<SpanRef> {
    let (service, operation, ids) = match change {
        Change::Timing(Place::Own { service, operation, .. }, shift) => (service, operation, shift.calls.example),
        // The client span is often named after the called operation.
        Change::Timing(Place::Gap { caller, operation, .. }, shift) => (caller, operation, shift.calls.example),
        Change::EarlyEnd(Point { of, .. }, [_, now]) | Change::Unanswered(Point { of, .. }, [_, now], _) => {
            (&of.service, &of.name, now.example?)
        }
        Change::Failures(of, [_, now]) => (&of.service, &of.name, now.example?),
        Change::MoreCalls(Point { of, .. }, _, shift) => (&of.service, &of.name, shift.calls.example),
        Change::Sequential(of, _, shift) => (&of.service, &of.name, shift.calls.example),
        Change::Load([service, operation], shift) => (service, operation, shift.calls.example),
        Change::Vanished(_, [_, now]) => return now.example.map(unnamed),
        Change::Idle(..) => return None,
    };
    Some(SpanRef { service: service.clone(), operation: operation.clone(), ..unnamed(ids) })
}

fn unnamed((trace, span): (u128, u64)) -> SpanRef {
    SpanRef { trace_id: format!("{trace:032x}"), span_id: format!("{span:016x}"), ..SpanRef::default() }
}

/// A sentence whose subject is the service, the operation that it is about, and the numbers behind it.
fn reason(contrast: Contrast<'_>, known: &Suspect<'_>, clue: &Clue<'_>) -> (String, Option<String>, Vec<Evidence>) {
    let (suspect, change) = (known.service, |shift: &Shift| change(shift, contrast.baseline));
    let whose = |service: &str| if service == suspect { String::new() } else { format!(" of {service}") };
    let called = |operation: &str| quotes::quoted(operation);
    match &clue.change {
        Change::Timing(Place::Own { service, operation, .. }, shift) if service != suspect => {
            let text = format!("{service} calls it without client spans, and the caller's own time in `{operation}`");
            (format!("{text} {}", change(shift)), None, timing("call-gap", shift))
        }
        Change::Timing(Place::Own { operation, .. }, shift) => {
            let text = format!("its own time in `{}` {}", called(operation), change(shift));
            (text, Some(operation.clone()), timing("own-time", shift))
        }
        Change::Timing(Place::Gap { caller, service, operation, is_message }, shift) => {
            let (name, operation) = (operation, called(operation));
            let text = match service == suspect {
                true if *is_message => format!("the wait of `{operation}` messages from {caller}"),
                true if !known.is_recorded => format!("`{operation}` calls from {caller}"),
                true => format!("the network and queue time of `{operation}` calls from {caller}"),
                false if *is_message => format!("the wait of its `{operation}` messages to {service}"),
                false if !contrast.now.records(service) => format!("its `{operation}` calls to {service}"),
                false => format!("the network and queue time of its `{operation}` calls to {service}"),
            };
            (sentence(&text, &change(shift)), (service == suspect).then(|| name.clone()), timing("call-gap", shift))
        }
        Change::EarlyEnd(Point { of: Operation { service, name: operation, .. }, after: [answered, call] }, shares) => {
            let place = if answered.is_empty() { "makes no calls".into() } else { format!("stops after `{call}`") };
            let text = format!("`{operation}`{} {place} in {}", whose(service), rise(shares, "normally"));
            let operation = if service == suspect { operation } else { call };
            (text, Some(operation.clone()), counts("stopped-early", shares))
        }
        Change::Unanswered(Point { of: Operation { service, name, .. }, .. }, shares, is_message) => {
            let text = match is_message {
                true => {
                    format!("it does not handle what {service} sends with `{name}`, in {}", rise(shares, "normally"))
                }
                false => format!("it has no span for `{name}` of {service} in {}", rise(shares, "normally")),
            };
            (text, None, counts("stopped-early", shares))
        }
        Change::Failures(of, shares) => failures(contrast, clue, of, shares),
        Change::Idle(shares) => (format!("it handles {}", rise(shares, "normally")), None, counts("handled", shares)),
        Change::MoreCalls(Point { of, after: [_, call] }, calls @ [before, now], shift) => {
            let digits = (-now.log10().floor()).max(1.0) as usize;
            let number =
                format!("calls `{}` {now:.digits$} times on average, normally {before:.digits$}", called(call));
            let text = format!("`{}` {number}; its duration {}", of.name, change(shift));
            (
                text,
                Some(of.name.clone()),
                [vec![evidence("calls-per-span", *calls, "calls")], timing("duration", shift)].concat(),
            )
        }
        Change::Sequential(of, overlap @ Overlap { sequential: shares, at_once: [before, now] }, shift) => {
            let how = match overlap.is_one_by_one() {
                true => format!("makes its calls one after the other in {}", rise(shares, "normally")),
                false => format!("runs at most {now} calls at a time, as through a pool, and normally {before}"),
            };
            let share = evidence("sequential-share", shares.map(Share::value), "ratio");
            let text = format!("`{}` {how}; its duration {}", of.name, change(shift));
            (text, Some(of.name.clone()), [vec![share], timing("duration", shift)].concat())
        }
        Change::Vanished(callers, shares) => {
            (format!("{} skip it in {}", listed(callers), rise(shares, "normally")), None, counts("not-called", shares))
        }
        Change::Load([_, operation], shift) => {
            let text = format!("most services are slower, and `{operation}` {}", change(shift));
            (text, Some(operation.clone()), timing("duration", shift))
        }
    }
}

fn failures(
    contrast: Contrast<'_>,
    clue: &Clue<'_>,
    of @ Operation { service, name, peer }: &Operation<String>,
    &[mut before, mut now]: &[Share; 2],
) -> (String, Option<String>, Vec<Evidence>) {
    if peer.is_empty() {
        let instance = clue.scope.instance();
        let usual = if instance.is_some() { contrast.now } else { contrast.normal };
        now.all += contrast.now.inner_spans(of, |own| instance.is_none_or(|instance| instance == own));
        before.all += usual.inner_spans(of, |own| instance != Some(own));
    }
    // That the calls of failed requests fail says nothing, so all calls are counted.
    let is_by_outcome = matches!(contrast.baseline, Baseline::Successes | Baseline::FastRequests);
    let shares = &if is_by_outcome { [Share::default(), before.plus(now)] } else { [before, now] };

    let (failing, is_own) = (contrast.now.failures.get(of), service == clue.service);
    let mut addresses = failing.iter().flat_map(|failing| failing.addresses.keys());
    let often = match clue.scope.instance() {
        None => rise(shares, "normally"),
        // Only errors name this address, so nobody knows how many calls it got.
        Some(instance) if addresses.any(|(_, address)| address.to_string() == instance) => {
            format!("{} calls", now.some)
        }
        Some(_) => rise(shares, "on other instances"),
    };

    let mut subject = format!("`{}`", quotes::quoted(name));
    subject.extend((!is_own).then(|| format!(" of {service}")));
    // The numbers are those of one address.
    let mut alike = contrast.now.namesakes(of).filter(|(_, other)| is_own || other.worker(None) == Some(clue.service));
    let is_one_of_several = clue.scope == Scope::All && !peer.is_empty() && alike.any(|(other, _)| other != of);
    subject.extend(is_one_of_several.then(|| format!(" to {peer}")));

    let text = match failing.and_then(|failing| failing.overlong_ns()) {
        Some(ns) if failing.is_some_and(|failing| contrast.is_impatience(of, failing)) => {
            format!("it times out on {subject}, whose slower calls take {} as usual, in {often}", show_duration(ns))
        }
        Some(ns) => format!("{subject} takes {} on average, so that callers time out, in {often}", show_duration(ns)),
        None => format!("{subject} fails in {often}"),
    };

    let mut numbers = counts("failed", shares);
    // The shares of instances lack the successes of inner spans.
    if let Some(worst) =
        InstanceFailures::worst(contrast, clue, of).filter(|_| contrast.now.inner_spans(of, |_| true) == 0)
        && severity_of_failures(worst.rise()) > severity_of_failures(now.value() - before.value())
    {
        numbers.push(Evidence {
            name: WORST_INSTANCE.to_owned(),
            value: worst.now,
            baseline: worst.usual,
            unit: "ratio".to_owned(),
        });
    }
    (text, is_own.then(|| name.clone()), numbers)
}

/// Names in a sentence; of many, the first three.
fn listed(names: &[&str]) -> String {
    match names {
        [a, b, c, _, _, ..] => format!("{a}, {b}, {c} and {} others", names.len() - 3),
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

/// The subject is "the" time of something, or else some calls.
fn sentence(subject: &str, change: &str) -> String {
    match change.strip_prefix("is ").filter(|_| !subject.starts_with("the ")) {
        Some(time) => format!("{subject} take {time}"),
        None => format!("{subject} {change}"),
    }
}

fn change(shift: &Shift, baseline: Baseline) -> String {
    let (name, [before, now]) = shift.calls.telling;
    // Clocks that count milliseconds may leave no time between a client and its server.
    let size = match now / before {
        factor if factor.is_finite() => format!("({name}, ×{factor:.0$})", usize::from(factor < 10.0)),
        _ => format!("({name})"),
    };
    let [before, now] = [before, now].map(milliseconds);
    match baseline {
        Baseline::Peers => format!("is {now}, on other instances {before} {size}"),
        Baseline::FastRequests => format!("is {now} in the slowest requests, otherwise {before} {size}"),
        Baseline::Reference | Baseline::Incident | Baseline::Period | Baseline::Successes => {
            format!("rose from {before} to {now} {size}")
        }
    }
}

fn rise([before, now]: &[Share; 2], usual: &str) -> String {
    let percent = |share: &Share| (share.value() * 100.0).round();
    let usual = if before.all > 0 { format!(", {usual} {} %", percent(before)) } else { String::new() };
    format!("{} of {} calls ({} %){usual}", now.some, now.all, percent(now))
}

fn evidence(name: &str, [before, now]: [f64; 2], unit: &str) -> Evidence {
    Evidence { name: name.to_owned(), value: now, baseline: Some(before), unit: unit.to_owned() }
}

fn timing(name: &str, shift: &Shift) -> Vec<Evidence> {
    let mut numbers = vec![
        evidence(&format!("{name}-median"), shift.calls.medians, "ms"),
        evidence(&format!("{name}-p95"), shift.calls.p95, "ms"),
        evidence("spans", shift.calls.counts.map(|count| count as f64), "spans"),
        evidence("request-time", [shift.request_ms, shift.request_ms + shift.added_ms], "ms"),
    ];
    numbers.extend(
        shift.calls.of_spans.filter(|change| !change.is_rare).map(|change| evidence("call-time", change.ms, "ms")),
    );
    numbers
}

fn counts(name: &str, shares: &[Share; 2]) -> Vec<Evidence> {
    let numbers = |of: fn(&Share) -> u64| [of(&shares[0]) as f64, of(&shares[1]) as f64];
    let mut counted = vec![
        evidence(name, numbers(|share| share.some), "spans"),
        evidence("spans", numbers(|share| share.all), "spans"),
    ];
    if shares[0].all == 0 {
        counted.iter_mut().for_each(|evidence| evidence.baseline = None);
    }
    counted
}
