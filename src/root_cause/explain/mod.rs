//! Describes why a service is suspect.

pub(super) mod details;

use super::evidence::early_end::Point;
use super::evidence::host::{BadHost, Symptom};
use super::evidence::timing::Place;
use super::score::{Clue, Suspect};
use super::share::Share;
use super::shift::Shift;
use crate::calls::Operation;
use crate::outcome::{Confidence, Evidence, RootCause, SpanRef};
use crate::store::SpanStore;
use crate::units::show_duration;

/// Maximum number of examples for a suspect.
const EXAMPLES: usize = 3;

/// Converts a suspect for the report. `suspects` are ordered by score.
pub(super) fn root_cause(at: usize, suspects: &[(&str, Suspect<'_>)]) -> RootCause {
    let (service, suspect) = &suspects[at];
    let clues = || suspect.clues.iter().filter(|(weight, _)| *weight > 0.0).map(|(_, clue)| clue);
    let telling = suspect.telling();
    let examples = clues().filter_map(example).take(EXAMPLES);
    let (reason, operation, evidence) = telling.map_or_else(Default::default, |clue| reason(clue, service, suspect));
    RootCause {
        rank: at as u64 + 1,
        service: (*service).to_owned(),
        operation,
        instance: None,
        connection: None,
        host: None,
        score: rounded(suspect.score),
        confidence: confidence(at, suspects),
        fault: telling.map(|clue| fault(clue, suspect).to_owned()),
        reason,
        onset_ns: None,
        impact: None,
        waiting: Vec::new(),
        exemplars: examples.collect(),
        evidence,
    }
}

/// Converts a suspected host for the report.
pub(super) fn of_host(host: &BadHost, store: &SpanStore) -> RootCause {
    let services: Vec<&str> = host.services.iter().map(|service| store.text(*service)).collect();
    let (fault, what, name) = match host.symptom {
        Symptom::SelfTime => ("cpu", "are slow there", "slow"),
        Symptom::Network => ("network", "have network delays there", "slow"),
        Symptom::Errors => ("error", "fail there", "failed"),
    };
    let ([others, there], host_name) = (host.shares, store.text(host.name));
    let share = rise(&[Share::default(), there]);
    RootCause {
        service: services[0].to_owned(),
        instance: Some(host_name.to_owned()),
        host: Some(host_name.to_owned()),
        score: rounded(host.score),
        confidence: if host.score >= 1.0 { Confidence::High } else { Confidence::Medium },
        fault: Some(fault.to_owned()),
        reason: format!("{} {what} in {share}, on other hosts {:.0} %", listed(&services), others.value() * 100.0),
        exemplars: there.example.map(unnamed).into_iter().collect(),
        evidence: counts(name, &host.shares),
        ..RootCause::default()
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

/// Counts all calls, if both groups are from the same time: that those of failed requests fail says nothing.
pub(super) fn tell_all(cause: &mut RootCause, suspect: &str, clue: &Clue<'_>) {
    let all = |[before, now]: &[Share; 2]| [Share::default(), before.plus(*now)];
    let clue = match clue {
        Clue::EarlyEnd(point, shares) => Clue::EarlyEnd(point, all(shares)),
        Clue::Failures(operation, shares) => Clue::Failures(operation, all(shares)),
        _ => return,
    };
    (cause.reason, _, cause.evidence) = reason(&clue, suspect, &Suspect::default());
}

/// A score, as it is reported.
pub(super) fn rounded(score: f64) -> f64 {
    (score * 1000.0).round() / 1000.0
}

/// The confidence in the first suspect depends on its score and its distance to the second. The others are unlikely
/// causes, unless they have evidence that the suspects before them do not explain.
fn confidence(at: usize, suspects: &[(&str, Suspect<'_>)]) -> Confidence {
    let (before, score) = (&suspects[..at], suspects[at].1.score);
    let second = suspects.get(1).filter(|(_, second)| !second.is_independent(&suspects[..1]));
    match at {
        // Nobody knows how often new calls usually fail.
        0 if matches!(suspects[0].1.telling(), Some(Clue::Failures(_, [normal, _])) if normal.all == 0) => {
            Confidence::Medium
        }
        // An operation that always stops there may have been changed on purpose.
        0 if matches!(suspects[0].1.telling(), Some(Clue::EarlyEnd(_, [_, now])) if now.value() > 0.95) => {
            Confidence::Medium
        }
        // Calls may have been removed on purpose too, and more traces may be due to sampling.
        0 if matches!(suspects[0].1.telling(), Some(Clue::Vanished(..) | Clue::Load(..))) => Confidence::Medium,
        0 if score >= 1.0 && score >= 2.0 * second.map_or(0.0, |(_, second)| second.score) => Confidence::High,
        0 => Confidence::Medium,
        _ if suspects[at].1.is_independent(before) => Confidence::Medium,
        _ => Confidence::Low,
    }
}

/// The kind of fault. A service that records no spans is a dependency. In 9 of 10 recorded incidents in which only calls
/// from and to a service slowed down, the cause was the network.
fn fault(clue: &Clue<'_>, suspect: &Suspect<'_>) -> &'static str {
    let [own, calls_in, calls_out] = suspect.fit;
    match clue {
        Clue::Failures(..) => "error",
        Clue::EarlyEnd(..) => "early-return",
        Clue::Idle(..) | Clue::Vanished(..) => "unavailable",
        Clue::MoreCalls(..) => "more-calls",
        Clue::Load(..) => "load",
        Clue::Timing(..) if !suspect.is_recorded => "dependency",
        Clue::Timing(..) if own * 4.0 < calls_in.max(calls_out) => "network",
        Clue::Timing(..) => "cpu",
    }
}

fn example(clue: &Clue<'_>) -> Option<SpanRef> {
    let (service, operation, ids) = match clue {
        Clue::Timing(Place::Own { service, operation, .. }, shift) => (service, operation, shift.example),
        // The client span is often named after the called operation.
        Clue::Timing(Place::Gap { caller, operation, .. }, shift) => (caller, operation, shift.example),
        Clue::EarlyEnd(point, [_, now]) => (&point.of.service, &point.of.name, now.example?),
        Clue::Failures(operation, [_, now]) => (&operation.service, &operation.name, now.example?),
        Clue::MoreCalls(point, _, shift) => (&point.of.service, &point.of.name, shift.example),
        Clue::Load([service, operation], shift) => (service, operation, shift.example),
        Clue::Vanished(.., [_, now]) => return now.example.map(unnamed),
        Clue::Idle(..) => return None,
    };
    Some(SpanRef { service: service.clone(), operation: operation.clone(), ..unnamed(ids) })
}

fn unnamed((trace, span): (u128, u64)) -> SpanRef {
    SpanRef { trace_id: format!("{trace:032x}"), span_id: format!("{span:016x}"), ..SpanRef::default() }
}

/// A sentence whose subject is the service, the operation that it is about, and the numbers behind it.
fn reason(clue: &Clue<'_>, suspect: &str, known: &Suspect<'_>) -> (String, Option<String>, Vec<Evidence>) {
    match clue {
        Clue::Timing(Place::Own { service, operation, .. }, shift) if service != suspect => {
            let text = format!(
                "{service} calls it without client spans, and the caller's own time in `{operation}` {}",
                change(shift)
            );
            (text, None, timing("call-gap", shift))
        }
        Clue::Timing(Place::Own { operation, .. }, shift) => {
            let text = format!("its own time in `{operation}` {}", change(shift));
            (text, Some(operation.clone()), timing("own-time", shift))
        }
        Clue::Timing(Place::Gap { caller, service, operation, is_message }, shift) => {
            let text = match service == suspect {
                true if *is_message => format!("the wait of `{operation}` messages from {caller} {}", change(shift)),
                true if !known.is_recorded => format!("`{operation}` calls from {caller} {}", change(shift)),
                true => format!("the time between `{caller}` and its `{operation}` {}", change(shift)),
                false => format!("the time between it and `{operation}` of {service} {}", change(shift)),
            };
            (text, (service == suspect).then(|| operation.clone()), timing("call-gap", shift))
        }
        Clue::EarlyEnd(Point { of: Operation { service, name: operation, .. }, after: [answered, call] }, shares) => {
            let whose = if service == suspect { String::new() } else { format!(" of {service}") };
            let place = if answered.is_empty() { "makes no calls".into() } else { format!("stops after `{call}`") };
            let text = format!("`{operation}`{whose} {place} in {}", rise(shares));
            let operation = if service == suspect { operation } else { call };
            (text, Some(operation.clone()), counts("stopped-early", shares))
        }
        Clue::Failures(Operation { service, name: operation, .. }, shares) => {
            let whose = if service == suspect { String::new() } else { format!(" of {service}") };
            let text = format!("`{operation}`{whose} fails in {}", rise(shares));
            (text, (service == suspect).then(|| operation.clone()), counts("failed", shares))
        }
        Clue::Idle(_, shares) => (format!("it handles {}", rise(shares)), None, counts("handled", shares)),
        Clue::MoreCalls(Point { of, after: [_, call] }, calls @ [before, now], shift) => {
            let number = format!("calls `{call}` {now:.1} times on average, normally {before:.1}");
            let text = format!("`{}` {number}; its duration {}", of.name, change(shift));
            let mut numbers = timing("duration", shift);
            numbers.insert(0, evidence("calls-per-span", *calls, "calls"));
            (text, Some(of.name.clone()), numbers)
        }
        Clue::Vanished(_, callers, shares) => {
            (format!("{} skip it in {}", listed(callers), rise(shares)), None, counts("not-called", shares))
        }
        Clue::Load([_, operation], shift) => {
            let text = format!("most services are slower, and `{operation}` {}", change(shift));
            (text, Some(operation.clone()), timing("duration", shift))
        }
    }
}

/// Names in a sentence; of many, the first three.
fn listed(names: &[&str]) -> String {
    match names {
        [a, b, c, _, _, ..] => format!("{a}, {b}, {c} and {} others", names.len() - 3),
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

fn change(shift: &Shift) -> String {
    let (name, [before, now]) = shift.telling();
    let verb = if now >= before { "rose" } else { "fell" };
    let factor = now.max(before) / now.min(before).max(0.001);
    let sign = if now >= before { '×' } else { '÷' };
    let digits = usize::from(factor < 10.0);
    let [before, now] = [before, now].map(|ms| show_duration((ms * 1e6).round() as u64));
    format!("{verb} from {before} to {now} ({name}, {sign}{factor:.digits$})")
}

fn rise([before, now]: &[Share; 2]) -> String {
    let percent = |share: &Share| (share.value() * 100.0).round();
    let usual = if before.all > 0 { format!(", normally {} %", percent(before)) } else { String::new() };
    format!("{} of {} calls ({} %){usual}", now.some, now.all, percent(now))
}

fn evidence(name: &str, [before, now]: [f64; 2], unit: &str) -> Evidence {
    Evidence { name: name.to_owned(), value: now, baseline: Some(before), unit: unit.to_owned() }
}

fn timing(name: &str, shift: &Shift) -> Vec<Evidence> {
    vec![
        evidence(&format!("{name}-median"), shift.medians, "ms"),
        evidence(&format!("{name}-p95"), shift.p95, "ms"),
        evidence("spans", shift.counts.map(|count| count as f64), "spans"),
    ]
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
