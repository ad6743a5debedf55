//! What the spans say about a suspect beside its counts: since when, and with which statement, error or events.

use crate::calls::Operation;
use crate::outcome::RootCause;
use crate::root_cause::calls::Calls;
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::contrast::Contrast;
use crate::root_cause::evidence::early_end::Point;
use crate::root_cause::evidence::timing::Place;
use crate::root_cause::evidence::{early_end, error_origin, timing};
use crate::root_cause::request::Request;
use crate::root_cause::share::Share;
use crate::root_cause::significance::discoveries;
use crate::statistics::collected;
use crate::store::{StoredSpan, Sym};
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

/// Maximum number of spans whose texts are read.
const MAX_DESCRIBED: usize = 1000;
/// Maximum length of a quoted statement or error message, in characters.
const MAX_QUOTED: usize = 120;

/// A span that a clue is about.
struct Sighting<'a> {
    span: StoredSpan<'a>,
    request: Request,
    /// Whether the span shows the change.
    shows: bool,
}

/// Completes a suspect. `is_now` selects the traces to explain.
pub(crate) fn complete(
    cause: &mut RootCause,
    clue: &Clue<'_>,
    calls: &Calls<'_>,
    (contrast, is_now): (Contrast<'_>, impl Fn(usize) -> bool),
) {
    let mut seen = Vec::new();
    for trace in 0..calls.store.traces().len() {
        calls.visit(trace, |request, span| {
            seen.extend(shows(calls, clue, request, span).map(|shows| Sighting { span, request, shows }));
        });
    }
    if cause.instance.is_none() && matches!(clue.change, Change::EarlyEnd(..)) {
        cause.instance = instances(calls, clue.service, &seen);
    }
    let bad: Vec<StoredSpan<'_>> =
        seen.iter().filter(|of| of.shows && is_now(of.span.trace())).map(|of| of.span).collect();
    let described = bad.iter().copied().step_by(bad.len().div_ceil(MAX_DESCRIBED).max(1));
    match clue.change {
        Change::Failures(..) => cause.reason.extend(error(calls, described).map(|error| format!(", with `{error}`"))),
        Change::Timing(_, ref shift) => {
            let statement = shift.statement.is_none().then(|| statement(calls, described.clone())).flatten();
            cause.reason.extend(statement.map(|statement| format!(", mostly in `{statement}`")));
            cause.reason.extend(awaited_event(described).map(|event| format!(", waiting for the event `{event}`")));
        }
        _ => {}
    }
    if contrast.is_over_time() {
        seen.order_by_number(|sighting| sighting.span.start());
        cause.onset_ns = onset(&seen, clue.change.usual());
    }
}

/// Whether a span shows the change that a clue is about; nothing if the clue is about other spans.
fn shows<'a>(calls: &Calls<'a>, clue: &Clue<'_>, request: Request, span: StoredSpan<'a>) -> Option<bool> {
    let text = |sym: Sym| calls.store.text(sym).to_owned();
    let is_among = |instances: [Sym; 2]| {
        clue.scope.instance().is_none_or(|name| instances.iter().any(|of| calls.store.text(*of) == name))
    };
    let is_slow = |ns: u64| clue.change.shift().is_some_and(|shift| shift.calls.is_slow(ns as f64 / 1e6));
    match &clue.change {
        Change::Timing(place @ (Place::Own { operation, .. } | Place::Gap { operation, .. }), _) => {
            // Places have the name of the span or of its callee.
            let statement = clue.change.shift().and_then(|shift| shift.statement.as_ref());
            if statement.is_some_and(|statement| calls.shapes.of(span) != Some(statement)) {
                return None;
            }
            let is_named = |span: StoredSpan<'_>| span.name_text() == operation;
            let measured =
                || timing::all(calls, &calls.step(request, span)).find(|time| time.place.map(text) == **place);
            let time = (is_named(span) || calls.callee(span).is_some_and(is_named)).then(measured)??;
            is_among([time.worker, time.caller]).then(|| is_slow(time.ns))
        }
        Change::EarlyEnd(point, _) => {
            let step = is_operation(calls, span, &point.of).then(|| calls.step(request, span))?;
            early_end::reached(calls, &step)
                .find(|(found, _)| (*found).map(text) == **point)
                .map(|(_, is_last)| is_last)
        }
        Change::Failures(operation, _) => {
            let step = is_operation(calls, span, operation).then(|| calls.step(request, span))?;
            let worker = calls.worker(&step).instance;
            let is_addressed = || {
                worker == Sym::EMPTY
                    && clue.scope.instance().is_some_and(|address| calls.failures.reason(span).contains(address))
            };
            (is_among([worker, calls.party(span).instance]) || is_addressed())
                .then(|| error_origin::begins(calls, &step))
        }
        Change::MoreCalls(Point { of, .. }, ..) | &Change::Sequential(of, ..) => {
            is_operation(calls, span, of).then(|| is_slow(span.duration()))
        }
        Change::Load([service, name], _) => {
            (span.service_text() == service && span.name_text() == name).then(|| is_slow(span.duration()))
        }
        Change::Idle(..) | Change::Vanished(..) => None,
    }
}

/// Whether a span belongs to an operation.
pub(super) fn is_operation(calls: &Calls<'_>, span: StoredSpan<'_>, of: &Operation<String>) -> bool {
    span.name_text() == of.name
        && span.service_text() == of.service
        && calls.store.text(calls.operation(span).peer) == of.peer
}

/// The start of the period in which more spans than usual show the change: the one with the largest sum of differences
/// between each span and a level (Kadane's algorithm). The level is the middle between the usual share of such spans and
/// that in the period, which is known better after each of a few rounds.
fn onset(seen: &[Sighting<'_>], usual: f64) -> Option<u64> {
    let mut period = 0..seen.len();
    for _ in 0..3 {
        let inside = &seen[period.clone()];
        let now = inside.iter().filter(|sighting| sighting.shows).count() as f64 / inside.len().max(1) as f64;
        let level = f64::midpoint(usual, now);
        let (mut sum, mut start, mut most) = (0.0, 0, 0.0);
        for (at, sighting) in seen.iter().enumerate() {
            if sum <= 0.0 {
                (sum, start) = (0.0, at);
            }
            sum += f64::from(u8::from(sighting.shows)) - level;
            if sum > most {
                (most, period) = (sum, start..at + 1);
            }
        }
        if most <= 0.0 {
            return None;
        }
    }
    seen.get(period.start).map(|sighting| sighting.span.start())
}

/// The instances of a service that show the change, if the others do not.
fn instances(calls: &Calls<'_>, service: &str, seen: &[Sighting<'_>]) -> Option<String> {
    let mut shares: BTreeMap<&str, Share> = BTreeMap::new();
    for Sighting { span, request, shows } in seen {
        let of_service =
            [Some(*span), calls.callee(*span)].into_iter().flatten().find(|of| of.service_text() == service);
        let Some(instance) = of_service.map(|of| calls.store.text(calls.party(of).instance)) else { continue };
        shares.entry(instance).or_default().add(*request, *span, *shows);
    }
    let all = shares.values().fold(Share::default(), |all, share| all.plus(*share));
    let are_real = discoveries(shares.values().map(|share| share.test(all.minus(*share))));
    let differs = |share: &Share| share.value() > 2.0 * all.minus(*share).value();
    let affected = shares.iter().zip(are_real).filter(|((_, share), is_real)| *is_real && differs(share));
    Some(affected.map(|((instance, _), _)| *instance).collect::<Vec<_>>().join(", ")).filter(|names| !names.is_empty())
}

/// The text that has most of the weight, if it has more than half.
fn prevailing(texts: impl Iterator<Item = (Option<String>, u64)>) -> Option<String> {
    let (mut weights, mut all) = (BTreeMap::<String, u128>::new(), 0);
    for (text, weight) in texts {
        all += u128::from(weight);
        text.into_iter().for_each(|text| *weights.entry(text).or_default() += u128::from(weight));
    }
    let (text, _) = weights.into_iter().find(|(_, weight)| 2 * weight > all)?;
    Some(quoted(&text))
}

pub(super) fn quoted(text: &str) -> String {
    let line = text.lines().next().unwrap_or_default();
    line.char_indices().nth(MAX_QUOTED).map_or_else(|| line.to_owned(), |(end, _)| format!("{}…", &line[..end]))
}

/// The statement that takes most of the time of slow calls.
fn statement<'a>(calls: &Calls<'_>, slow: impl Iterator<Item = StoredSpan<'a>>) -> Option<String> {
    let text = |span| calls.shapes.of(span).map(ToString::to_string).filter(|text| !text.is_empty());
    prevailing(slow.map(|span| (text(span).filter(|text| text != span.name_text()), span.duration())))
}

/// The event before which slow spans spend most of their time, after an earlier event.
fn awaited_event<'a>(slow: impl Iterator<Item = StoredSpan<'a>>) -> Option<String> {
    let awaited = |span: StoredSpan<'a>| {
        let pauses = span
            .events()
            .zip(span.events().skip(1))
            .map(|(before, event)| (event.time.saturating_sub(before.time), event.name));
        let (_, name) = pauses.max().filter(|(pause, _)| *pause > span.duration() / 2)?;
        Some(span.store().text(name).to_owned())
    };
    prevailing(slow.map(|span| (awaited(span), span.duration())))
}

/// The most frequent error. Messages that differ only in numbers are the same.
fn error<'a>(calls: &Calls<'_>, failed: impl Iterator<Item = StoredSpan<'a>>) -> Option<String> {
    let reasons: Vec<_> = failed.map(|span| calls.failures.reason(span)).filter(|reason| !reason.is_empty()).collect();
    let shapes: Vec<String> =
        reasons.iter().map(|reason| reason.replace(|letter: char| letter.is_ascii_digit(), "")).collect();
    let groups = collected(shapes.iter().zip(&reasons), Vec::push);
    groups.into_iter().rev().max_by_key(|(_, reasons)| reasons.len()).map(|(_, reasons)| quoted(reasons[0]))
}
