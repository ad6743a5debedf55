//! Turns the slices of a timeline into spans, its instants into their events, and its flows into their links.

use super::event::text;
use super::timeline::{FlowStep, Item, ItemKind, Nesting, Timeline, Track};
use crate::Reading;
use crate::text::names::{field, fields};
use crate::traces::records::Draft;
use crate::traces::records::known::KnownSpan;
use crate::traces::records::span::SpanRecords;
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_report::statistics::fnv1a;
use foldhash::HashMap;

/// Where a timeline begins if it has a time of 0 or less, which would be unknown in a span.
const FIRST_TIME_NS: i64 = 1_000_000_000;

#[derive(Clone, Default)]
struct SpanIds {
    trace: Value,
    span: Value,
    /// Whether the slice was a span before, and has its ids as arguments.
    are_recorded: bool,
}

/// What lies in a slice.
#[derive(Default)]
struct Contents {
    events: Vec<Value>,
    links: Vec<Value>,
}

/// `origin` is the time since 1970 that the file counts from, if it states one.
pub(super) fn store(timeline: &Timeline, origin: Option<i64>, into: &mut Reading) {
    let first = timeline.items.iter().map(|item| item.start).min().unwrap_or(0);
    let origin = origin.unwrap_or(if first > 0 { 0 } else { FIRST_TIME_NS.saturating_sub(first) });
    let nesting = timeline.nesting();
    let ids = span_ids(timeline, &nesting);
    let mut contents = contents(timeline, &nesting, &ids, origin);
    let names: Vec<TrackNames> = timeline.tracks.iter().map(|track| TrackNames::of(track, timeline)).collect();

    let mut records = SpanRecords::of_exporter();
    for (at, slice) in timeline.items.iter().enumerate().filter(|(_, item)| item.is_slice()) {
        let parent = match nesting.around[at] {
            _ if ids[at].are_recorded => argument(slice, "parent_id"),
            around => around.map(|parent| &ids[parent].span),
        };
        let Contents { events, links } = contents.remove(&at).unwrap_or_default();
        let has_end = argument(slice, "unended").is_none();

        let span = KnownSpan {
            trace_id: ids[at].trace.clone(),
            span_id: ids[at].span.clone(),
            parent_id: parent.cloned().unwrap_or_default(),
            name: as_text(&slice.name),
            start_ns: time(slice.start, origin),
            end_ns: if has_end && let Some(end) = slice.end() { time(end, origin) } else { Value::Nil },
            events: Value::list(events),
            links: Value::list(links),
            ..described(slice, &ids[at], &names[slice.track])
        };
        records.add_known(slice.at, &span, into);
    }
}

fn time(nanos: i64, origin: i64) -> Value {
    Value::Int(nanos.saturating_add(origin))
}

fn as_text(value: &Value) -> Value {
    if value.as_str().is_some() { value.clone() } else { Value::str(&text(value)) }
}

fn argument<'i>(item: &'i Item, name: &str) -> Option<&'i Value> {
    field(&item.arguments, name)
}

/// By item; empty for all but slices.
fn span_ids(timeline: &Timeline, nesting: &Nesting) -> Vec<SpanIds> {
    let mut ids = vec![SpanIds::default(); timeline.items.len()];
    for &at in nesting.order.iter().filter(|at| timeline.items[**at].is_slice()) {
        let slice = &timeline.items[at];
        ids[at] = recorded_ids(slice).unwrap_or_else(|| {
            // Files that are read together must not share ids.
            let Track { process, lane } = &timeline.tracks[slice.track];
            let facts = format!("({process:?}, {lane:?}) {} {:?} {at} {}", slice.start, slice.end(), text(&slice.name));
            let span = Value::str(&format!("{:016x}", fnv1a(facts.bytes()) | 1));
            let trace = nesting.around[at].map_or(&span, |parent| &ids[parent].trace).clone();
            SpanIds { trace, span, are_recorded: false }
        });
    }
    ids
}

fn recorded_ids(slice: &Item) -> Option<SpanIds> {
    let id = |name: &str, digits: usize| {
        argument(slice, name).filter(|id| id.as_str().is_some_and(|id| id.len() == digits)).cloned()
    };
    Some(SpanIds { trace: id("trace_id", 32)?, span: id("span_id", 16)?, are_recorded: true })
}

/// By slice, for those that have any.
fn contents(timeline: &Timeline, nesting: &Nesting, ids: &[SpanIds], origin: i64) -> HashMap<usize, Contents> {
    let mut points: Vec<usize> = (0..timeline.items.len()).filter(|at| !timeline.items[*at].is_slice()).collect();
    points.order_by_number(|at| {
        let point = &timeline.items[*at];
        (point.start, !matches!(point.kind, ItemKind::Flow { step: FlowStep::Start, .. }))
    });

    let mut contents: HashMap<usize, Contents> = HashMap::default();
    let mut latest_slices = HashMap::default();
    for at in points {
        let (point, Some(slice)) = (&timeline.items[at], nesting.around[at]) else { continue };
        let ItemKind::Flow { identity, step } = &point.kind else {
            let mut event = Draft::default();
            event.set("name", point.name.clone());
            event.set("attributes", point.arguments.clone());
            event.set("time_ns", time(point.start, origin));
            contents.entry(slice).or_default().events.push(event.into_value());
            continue;
        };

        // `convert` also draws the way from a parent.
        let is_from_parent = ids[slice].are_recorded && point.name.as_str() == Some("parent");
        let flow = (text(&point.category), text(&point.name), identity);
        if let Some(from) = latest_slices.insert(flow, slice)
            && *step != FlowStep::Start
            && from != slice
            && !is_from_parent
        {
            let mut link = Draft::default();
            link.set("traceId", ids[from].trace.clone());
            link.set("spanId", ids[from].span.clone());
            contents.entry(slice).or_default().links.push(link.into_value());
        }
    }
    contents
}

/// What the metadata calls the process and the thread of a track.
struct TrackNames {
    process: Option<Value>,
    /// The name of the process, or else its id.
    service: Value,
    thread: Value,
}

impl TrackNames {
    fn of(track: &Track, timeline: &Timeline) -> Self {
        let process = timeline.names.get(&Track { process: track.process.clone(), lane: String::new() }).cloned();
        let service = process.clone().unwrap_or_else(|| Value::str(&format!("process {}", track.process)));
        let thread = if track.lane.is_empty() { None } else { timeline.names.get(track) };
        Self { process, service, thread: thread.cloned().unwrap_or_default() }
    }
}

/// The service, the status and the attributes of a slice.
fn described(slice: &Item, ids: &SpanIds, names: &TrackNames) -> KnownSpan {
    // `convert` has the service as the category, and at the beginning of the name of the process.
    let is_service = |process: &Value| !slice.category.is_nil() && text(process).starts_with(&*text(&slice.category));
    if ids.are_recorded && names.process.as_ref().is_some_and(is_service) {
        let value = |name: &str| argument(slice, name).cloned().unwrap_or_default();
        return KnownSpan {
            service: as_text(&slice.category),
            attributes: value("attributes"),
            status: if argument(slice, "error").is_some() { "error".into() } else { value("status") },
            message: value("error"),
            ..KnownSpan::default()
        };
    }

    let last = if let ItemKind::Slice { last_arguments, .. } = &slice.kind { last_arguments } else { &Value::Nil };
    let (mut attributes, mut errors) = (Draft::default(), Vec::new());
    for (key, value) in fields(&slice.arguments).chain(fields(last)) {
        if key == "error" { errors.push(value.clone()) } else { attributes.set(key, value.clone()) }
    }
    attributes.set("category", slice.category.clone());
    attributes.set("thread.id", slice.thread.clone());
    attributes.set("thread.name", names.thread.clone());
    KnownSpan { service: names.service.clone(), attributes: attributes.into_value(), errors, ..KnownSpan::default() }
}
