//! Ways in which another instrumentation, or a longer recording, would show the same incident.

use causet_report::statistics::mixed;
use causet_traces::calls::undecided::is_outcome_key;
use causet_traces::store::{Any, Event, NewSpan, Rows, SpanKind, SpanLink, SpanStore, StoreBuilder, StoredSpan, Sym};
use std::collections::BTreeMap;

const SECOND: u64 = 1_000_000_000;

/// A span of a recording, with what a rewrite may change.
#[derive(Clone)]
pub struct Span<'a> {
    store: &'a SpanStore,
    /// The span whose resource it has, and unless it was inserted, whose attributes and events.
    like: StoredSpan<'a>,
    is_inserted: bool,
    /// Whether it has lost the attributes and events that tell its outcome.
    is_silent: bool,
    trace: u128,
    id: u64,
    parent: u64,
    kind: i32,
    name: String,
    service: String,
    times: [u64; 2],
    status: (i32, &'a str),
}

pub fn spans<'a>(store: &'a SpanStore) -> Vec<Span<'a>> {
    let span = |like: StoredSpan<'a>| Span {
        store,
        like,
        is_inserted: false,
        is_silent: false,
        trace: like.trace_id(),
        id: like.id(),
        parent: like.parent(),
        kind: like.kind_number(),
        name: like.name_text().to_owned(),
        service: like.service_text().to_owned(),
        times: [like.start(), like.end()],
        status: (like.status_number(), store.text(like.status_message())),
    };
    store.iter().map(span).collect()
}

pub fn stored(spans: &[Span<'_>]) -> SpanStore {
    let (mut to, mut resources) = (StoreBuilder::new(), BTreeMap::new());
    for span in spans {
        let (store, like) = (span.store, span.like);
        let rows = |to: &mut StoreBuilder, rows: Rows| {
            let copied = |(key, value)| match value {
                Any::Str(text) => Some((to.string(store.text(key)), Any::Str(to.string(store.text(text))))),
                Any::Int(_) | Any::Bool(_) | Any::Double(_) => Some((to.string(store.text(key)), value)),
                _ => None,
            };
            let is_kept = |(key, _): &(Sym, Any)| !(span.is_silent && is_outcome_key(store.text(*key)));
            let pairs: Vec<_> = store.attributes().pairs(rows).filter(is_kept).filter_map(copied).collect();
            to.rows(&pairs)
        };
        let resource = *resources.entry((std::ptr::from_ref(store), like.resource_id())).or_insert_with(|| {
            to.resource_of(&[("service.name", &span.service), ("service.instance.id", store.text(like.process().1))])
        });
        for link in like.links().filter(|_| !span.is_inserted && span.trace == like.trace_id()) {
            to.link(SpanLink { trace_id: link.trace_id, span_id: link.span_id, ..SpanLink::default() });
        }
        for event in like.events().filter(|_| !span.is_inserted && !span.is_silent) {
            let time = event.time.wrapping_add(span.times[0].wrapping_sub(like.start()));
            let (name, attributes) = (to.string(store.text(event.name)), rows(&mut to, event.attributes));
            to.event(Event { time, name, attributes, ..event });
        }
        let attributes = rows(&mut to, if span.is_inserted { Rows::default() } else { like.attributes() });
        let (name, status_message, [start, end]) = (to.string(&span.name), to.string(span.status.1), span.times);
        let new =
            NewSpan { trace_id: span.trace, id: span.id, parent: span.parent, kind: span.kind, ..NewSpan::default() };
        to.span(NewSpan { name, start, end, attributes, status_code: span.status.0, status_message, resource, ..new });
    }
    to.finish()
}

/// A change of a recording and of its reference, or of the recording alone.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Rewrite {
    Nothing,
    InsertInnerSpans,
    RemoveInnerSpans,
    Rename,
    /// The other end of the call loses all its attributes too.
    StatusAtClient,
    StatusAtServer,
    /// It keeps those that say what it does.
    OutcomeAtClient,
    OutcomeAtServer,
    ShiftClock,
    /// So many times as many requests in the same time.
    Denser(u64),
    /// The recording so many times in a row.
    Repeat(u64),
    /// So many copies of the reference before and after it.
    Surround(u64),
}

/// The name that [`Rewrite::Rename`] gives.
pub fn renamed(name: &str, seed: u64) -> String {
    format!("x{:x}", name.bytes().fold(seed, |hash, byte| mixed(hash ^ u64::from(byte))))
}

impl Rewrite {
    /// The recording and its reference.
    pub fn apply(self, [recording, reference]: [&SpanStore; 2], seed: u64) -> [SpanStore; 2] {
        let [now, normal] = [recording, reference].map(spans);
        let rewritten = match self {
            Self::Nothing => [now, normal],
            Self::InsertInnerSpans => [now, normal].map(|spans| with_inner_spans(spans, seed)),
            Self::RemoveInnerSpans => [now, normal].map(without_inner_spans),
            Self::Rename => [now, normal].map(|spans| {
                let rename = |span: Span<'_>| (renamed(&span.name, seed), renamed(&span.service, seed));
                let names: Vec<_> = spans.iter().cloned().map(rename).collect();
                spans.into_iter().zip(names).map(|(span, (name, service))| Span { name, service, ..span }).collect()
            }),
            Self::StatusAtClient | Self::StatusAtServer => {
                [now, normal].map(|spans| with_status_at(spans, self == Self::StatusAtClient, true))
            }
            Self::OutcomeAtClient | Self::OutcomeAtServer => {
                [now, normal].map(|spans| with_status_at(spans, self == Self::OutcomeAtClient, false))
            }
            Self::ShiftClock => [with_shifted_clock(now, seed), normal],
            Self::Denser(times) => {
                [(0..times).flat_map(|copy| moved(&now, seed ^ copy, copy * SECOND / 10 / times)).collect(), normal]
            }
            Self::Repeat(times) => [in_a_row(&vec![&now[..]; times as usize], seed), normal],
            Self::Surround(copies) => {
                let mut parts = vec![&normal[..]; copies as usize];
                parts.insert(1 + (mixed(seed) % (copies - 1)) as usize, &now);
                [in_a_row(&parts, seed), normal]
            }
        };
        rewritten.map(|spans| stored(&spans))
    }
}

/// Wraps half of the calls in a span without a status, and gives half of the servers a span that calls nobody.
fn with_inner_spans(mut spans: Vec<Span<'_>>, seed: u64) -> Vec<Span<'_>> {
    let mut inserted = Vec::new();
    for span in spans.iter_mut().filter(|span| mixed(seed ^ span.id).is_multiple_of(2)) {
        let id = mixed(span.id ^ !seed);
        let inner =
            Span { is_inserted: true, id, kind: 1, name: format!("inner {}", id % 3), status: (0, ""), ..span.clone() };
        match span.like.kind() {
            SpanKind::Client if span.parent != 0 => {
                span.parent = id;
                inserted.push(inner);
            }
            SpanKind::Server => inserted.push(Span {
                parent: span.id,
                times: [span.times[0], span.times[0].midpoint(span.times[1])],
                ..inner
            }),
            _ => {}
        }
    }
    spans.append(&mut inserted);
    spans
}

fn without_inner_spans(mut spans: Vec<Span<'_>>) -> Vec<Span<'_>> {
    let inner = spans.extract_if(.., |span| span.like.kind() == SpanKind::Internal && span.parent != 0);
    let parents: BTreeMap<(u128, u64), u64> = inner.map(|span| ((span.trace, span.id), span.parent)).collect();
    for span in &mut spans {
        while let Some(parent) = parents.get(&(span.trace, span.parent)) {
            span.parent = *parent;
        }
    }
    spans
}

/// Leaves the error of each answered call at one of its ends, and says that the other end is fine.
fn with_status_at(mut spans: Vec<Span<'_>>, is_client: bool, is_stripped: bool) -> Vec<Span<'_>> {
    let places: BTreeMap<(u128, u64), usize> =
        spans.iter().enumerate().map(|(at, span)| ((span.trace, span.id), at)).collect();
    for server in 0..spans.len() {
        let Some(&client) = places.get(&(spans[server].trace, spans[server].parent)) else { continue };
        let [caller, callee] = [client, server].map(|at| spans[at].like);
        let is_answered = (caller.kind(), callee.kind()) == (SpanKind::Client, SpanKind::Server)
            && callee.duration() <= caller.duration();
        if let Some(error) =
            [server, client].map(|at| spans[at].status).into_iter().find(|(code, _)| *code == 2 && is_answered)
        {
            let [failed, other] = if is_client { [client, server] } else { [server, client] };
            spans[failed].status = error;
            // Without its attributes and events, nothing else shows the failure there.
            spans[other] = Span { status: (0, ""), is_inserted: is_stripped, is_silent: true, ..spans[other].clone() };
        }
    }
    spans
}

/// Moves the times of one service by up to an hour, in either direction.
fn with_shifted_clock(mut spans: Vec<Span<'_>>, seed: u64) -> Vec<Span<'_>> {
    let resources = spans[0].store.resources();
    let service = resources[mixed(seed) as usize % resources.len()].service;
    let shift = (mixed(!seed) % 7200 * SECOND) as i64 - (3600 * SECOND) as i64;
    for span in spans.iter_mut().filter(|span| span.like.service() == service) {
        span.times = span.times.map(|time| time.wrapping_add_signed(shift));
    }
    spans
}

/// Other traces that are the same, some time later. The time wraps around for an earlier one.
fn moved<'a>(spans: &[Span<'a>], seed: u64, ns: u64) -> Vec<Span<'a>> {
    let trace = |trace: u128| {
        u128::from(mixed(trace as u64 ^ mixed(seed))) << 64 | u128::from(mixed((trace >> 64) as u64 ^ seed))
    };
    spans
        .iter()
        .map(|span| Span {
            trace: trace(span.trace),
            times: span.times.map(|time| time.wrapping_add(ns)),
            ..span.clone()
        })
        .collect()
}

fn in_a_row<'a>(parts: &[&[Span<'a>]], seed: u64) -> Vec<Span<'a>> {
    let (mut all, mut next) = (Vec::new(), parts[0][0].times[0]);
    for (part, copy) in parts.iter().zip(0..) {
        let starts = part.iter().map(|span| span.times[0]);
        let (first, last) = (starts.clone().min().unwrap(), starts.max().unwrap());
        all.extend(moved(part, mixed(seed) ^ copy, next.wrapping_sub(first)));
        next += last - first;
    }
    all
}
