//! What the spans of a cause say in their own words: the inner span, the error, an event.

use crate::root_cause::calls::Calls;
use crate::root_cause::cause::Remark;
use causet_report::stacks::raised_at;
use causet_report::statistics::collected;
use causet_traces::calls::waiting::own_time;
use causet_traces::private::omitting;
use causet_traces::store::{Any, Event, SpanKind, SpanStore, StoredSpan};
use std::collections::BTreeMap;

/// Maximum length of a quoted text, in characters.
const MAX_QUOTED: usize = 120;
/// An event with one of these words says why its span does not go on.
const WAITING: [&str; 7] = ["wait", "block", "queued", "throttl", "backoff", "paus", "acquiring"];

/// The attributes with the text of an event that is only called `log`, as bridges from OpenTracing and from loggers write it.
const MESSAGES: [&str; 4] = ["message", "log.message", "event", "exception.message"];

fn said(store: &SpanStore, event: Event) -> &str {
    let message = |key: &&str| match store.attributes().find(event.attributes, store.key(key)?)? {
        Any::Str(text) => Some(store.text(text)),
        _ => None,
    };
    match store.text(event.name) {
        name @ ("" | "log" | "event" | "exception") => MESSAGES.iter().find_map(message).unwrap_or(name),
        name => name,
    }
}

/// The line of a text that says most, shortened in its middle: libraries wrap the reason of an error at its end.
pub(crate) fn quoted(text: &str) -> String {
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let line = match lines.next().unwrap_or_default() {
        // Python's exception follows its stack.
        first if first.starts_with("Traceback") => {
            lines.rfind(|line| !line.starts_with(' ')).unwrap_or(first).to_owned()
        }
        // The first line only announces the others.
        first if first.trim_end().ends_with(':') && text.trim_end().contains('\n') => {
            lines.take(2).map(str::trim).collect::<Vec<_>>().join(" ")
        }
        first => first.to_owned(),
    };
    shortened(line)
}

fn shortened(line: String) -> String {
    let letters: Vec<usize> = line.char_indices().map(|(at, _)| at).collect();
    if letters.len() <= MAX_QUOTED {
        return line;
    }

    omitting(&line, letters[MAX_QUOTED / 2]..letters[letters.len() - MAX_QUOTED / 2], "…")
}

/// Texts that differ only in numbers say the same.
fn shape(text: &str) -> String {
    text.replace(|letter: char| letter.is_ascii_digit(), "")
}

/// The text that has more than half of the weight; of its variants, the middle one by weight.
pub(super) fn prevailing<'a>(texts: impl Iterator<Item = (Option<&'a str>, u64)>) -> Option<&'a str> {
    let (mut shapes, mut all) = (BTreeMap::<String, Vec<(u64, &str)>>::new(), 0);
    for (text, weight) in texts {
        all += u128::from(weight);
        text.into_iter().for_each(|text| shapes.entry(shape(text)).or_default().push((weight, text)));
    }
    let weight = |texts: &[(u64, &str)]| texts.iter().map(|(weight, _)| u128::from(*weight)).sum::<u128>();
    let mut texts = shapes.into_values().find(|texts| 2 * weight(texts) > all)?;
    texts.sort_unstable();
    Some(texts[texts.len() / 2].1)
}

/// The inner span that has most of the own time of slow visits.
pub(super) struct InnerSpan<'a> {
    pub name: &'a str,
    /// Those with that name, of the slow visits and of the others.
    pub spans: [Vec<StoredSpan<'a>>; 2],
}

pub(super) fn inner_span<'a>(
    calls: &Calls<'a>,
    slow: &[StoredSpan<'a>],
    others: &[StoredSpan<'a>],
) -> Option<InnerSpan<'a>> {
    let self_time = |span| own_time(calls.all_spans, span, &mut Vec::new());
    let spans = slow.iter().flat_map(|visit| calls.with_inner_spans(*visit));
    let name = prevailing(spans.map(|span| (calls.family.is_inner(span).then(|| span.name_text()), self_time(span))))?;
    let named = |visit: &StoredSpan<'a>| {
        calls.with_inner_spans(*visit).into_iter().skip(1).find(|span| span.name_text() == name)
    };
    Some(InnerSpan { name, spans: [slow, others].map(|visits| visits.iter().filter_map(named).collect()) })
}

/// The inner span whose self time accounts for most of what slow visits take longer than the others. It need not be the longest.
pub(super) fn changed_inner_span<'a>(
    calls: &Calls<'a>,
    slow: &[StoredSpan<'a>],
    others: &[StoredSpan<'a>],
) -> Option<&'a str> {
    let usual = mean_self_times(calls, others);
    let growth = mean_self_times(calls, slow).into_iter().map(|(shape, time)| {
        let usual_ns = usual.get(&shape).map_or(0, |usual| usual.ns);
        (time.name, time.ns.saturating_sub(usual_ns))
    });
    let name = prevailing(growth)?;
    (!repeats_route(calls, *slow.first()?, name)).then_some(name)
}

/// The inner span in which most errors of these visits began.
pub(super) fn failed_inner_span<'a>(calls: &Calls<'a>, origins: &[StoredSpan<'a>]) -> Option<&'a str> {
    let inner =
        origins.iter().map(|origin| calls.account.inner_error(*origin).filter(|_| origin.kind() != SpanKind::Client));
    let name = prevailing(inner.map(|span| (span.map(|span| span.name_text()), 1)))?;
    (!repeats_route(calls, *origins.first()?, name)).then_some(name)
}

/// A framework's span for the handler only repeats the route.
fn repeats_route<'a>(calls: &Calls<'a>, visit: StoredSpan<'a>, name: &str) -> bool {
    let operation = calls.names.text(calls.names.work(visit));
    name.ends_with(operation.find('/').map_or(operation, |start| &operation[start..]))
}

/// The self time, per visit, of spans with like names.
struct SelfTime<'a> {
    /// `None` for the visits themselves.
    name: Option<&'a str>,
    ns: u64,
}

fn mean_self_times<'a>(calls: &Calls<'a>, visits: &[StoredSpan<'a>]) -> BTreeMap<Option<String>, SelfTime<'a>> {
    let mut times = BTreeMap::new();
    for span in visits.iter().flat_map(|visit| calls.with_inner_spans(*visit)) {
        let name = calls.family.is_inner(span).then(|| span.name_text());
        let time = times.entry(name.map(shape)).or_insert(SelfTime { name, ns: 0 });
        time.ns = time.ns.saturating_add(own_time(calls.all_spans, span, &mut Vec::new()) / visits.len() as u64);
    }
    times
}

/// The event that says why spans are slow: one beside the pause that takes most of their time, or one that the others lack.
pub(super) fn event<'a>(slow: &[StoredSpan<'a>], others: &[StoredSpan<'a>]) -> Option<Remark> {
    let names = |span: StoredSpan<'a>| {
        span.events().map(move |event| said(span.store(), event)).filter(|text| !text.is_empty())
    };
    let is_special = |text: &&str| {
        let wanted = shape(text);
        let having = others.iter().filter(|span| names(**span).any(|name| shape(name) == wanted));
        4 * having.count() < others.len()
    };
    let says_waiting = |text: &&str| WAITING.iter().any(|word| text.to_ascii_lowercase().contains(word));
    let beside =
        |side: usize| prevailing(slow.iter().map(|span| (pause(*span).and_then(|at| at[side]), span.duration())));
    let says = |text: &str| Remark::Event(text.to_owned());
    if let Some(before) = beside(0).filter(|text| says_waiting(text) || is_special(text)) {
        return Some(says(before));
    }
    match beside(1) {
        Some(awaited) if says_waiting(&awaited) || awaited.contains("lock") => {
            return Some(Remark::AwaitedEvent(awaited.to_owned()));
        }
        Some(next) if beside(0).is_some() => return Some(Remark::NextEvent(next.to_owned())),
        _ => {}
    }
    let candidates = slow.get(slow.len() / 2).into_iter().flat_map(|span| names(*span)).take(16).filter(is_special);
    let mut common = candidates.filter_map(|text| {
        let wanted = shape(text);
        prevailing(slow.iter().map(|span| (names(*span).find(|name| shape(name) == wanted), 1)))
    });
    common.next().map(says)
}

/// The events before and after the stretch without any that takes most of a span's time.
fn pause(span: StoredSpan<'_>) -> Option<[Option<&str>; 2]> {
    let events =
        || span.events().map(|event| (event.time, Some(said(span.store(), event)).filter(|text| !text.is_empty())));
    let stretches = [(span.start(), None)].into_iter().chain(events()).zip(events().chain([(span.end(), None)]));
    let (ns, names) =
        stretches.map(|((from, before), (to, after))| (to.saturating_sub(from), [before, after])).max()?;
    (ns > span.duration() / 2).then_some(names)
}

/// The most frequent error, with its code. For a span that only took too long, it is that of the caller that timed out.
pub(super) fn error<'a>(calls: &Calls<'a>, origins: &[StoredSpan<'a>]) -> Option<Remark> {
    let said = |origin: &StoredSpan<'a>| {
        let first = calls.account.first_error(*origin);
        // Either end of a call may know more.
        let caller = calls.family.upwards(*origin).nth(1).filter(|caller| caller.kind() == SpanKind::Client);
        // A job without a status has its error in the span that waited for it.
        let is_silent_job = origin.kind() == SpanKind::Consumer && !first.has_failed();
        let has_waited = |above: &StoredSpan<'a>| calls.account.origin(*above).index() == origin.index();
        let waiter = calls.family.upwards(*origin).skip(1).take_while(|_| is_silent_job).find(has_waited);
        let ends = [Some(first), Some(*origin), calls.callee(*origin), caller, waiter].into_iter().flatten();
        let mut spans = ends.clone().flat_map(|end| calls.with_inner_spans(end));
        let reason = spans.find_map(|span| Some(calls.failures.reason(span)).filter(|reason| !reason.is_empty()));
        // A caller that timed out never got the code that its server has recorded.
        let has_left = first.kind() == SpanKind::Client && calls.failures.has_timed_out(first);
        let code = ends
            .filter(|end| !has_left && waiter.is_none() || end.index() == first.index())
            .find_map(|end| calls.failures.error_code(end));
        let message = reason.map(|reason| quoted(&reason));

        let kind = [&code, &message].map(|part| part.as_deref().map(shape));
        (kind != [None, None])
            .then_some((kind, Remark::Error { code, message, raised_at: stack(first).and_then(raised_at) }))
    };
    let errors: Vec<_> = origins.iter().filter_map(said).collect();
    let groups = collected(errors.iter().map(|(kind, error)| (kind, error)), Vec::push);
    let (_, errors) = groups.into_iter().rev().max_by_key(|(_, errors)| errors.len())?;
    Some(errors[0].clone())
}

fn stack(span: StoredSpan<'_>) -> Option<&str> {
    let (store, key) = (span.store(), span.store().key("exception.stacktrace")?);
    let Any::Str(text) = span.events().filter_map(|event| store.attributes().find(event.attributes, key)).last()?
    else {
        return None;
    };
    Some(store.text(text))
}

#[cfg(test)]
mod tests {
    use super::quoted;

    #[test]
    fn the_part_of_an_error_that_says_why_is_quoted() {
        assert_eq!(
            quoted("Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'tax'\n"),
            "KeyError: 'tax'"
        );
        assert_eq!(
            quoted("<RPC that terminated with:\n\tstatus = UNAVAILABLE\n\tdetails = \"no disk\"\n\tdebug = 1>"),
            "status = UNAVAILABLE details = \"no disk\""
        );
        assert_eq!(quoted("no column \"coupon\"\nLINE 1: INSERT"), "no column \"coupon\"");
        let wrapped = quoted(&format!("ConnectionError: {}: Connection refused", "retries exceeded ".repeat(20)));
        assert!(
            wrapped.starts_with("ConnectionError") && wrapped.ends_with("Connection refused") && wrapped.len() < 130
        );
    }
}
