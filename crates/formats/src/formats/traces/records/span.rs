//! Finds the fields of a span in a record, by the names that exporters give them, and stores it like a span of OTLP.

use super::values::{attribute_pairs, attributes, id, items, parsed, text_of, trace_id};
use crate::formats::input::lines::At;
use crate::formats::syntax::json::{KeyValue, List, Scalar, Text};
use crate::formats::syntax::names::{field, fields, plain_name};
use crate::formats::syntax::times::{self, TimeUnit};
use crate::formats::traces::jaeger::{self, KINDS, STATUS_CODES, text};
use crate::formats::traces::otlp::json_decode::{EventFields, LinkFields, ResourceFields, Sink, SpanFields};
use crate::formats::{Reading, Source};
use causet_checkers::history::Value;
use std::collections::BTreeSet;

/// What a field of a record is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    TraceId,
    SpanId,
    /// An object with both ids.
    Context,
    Parent,
    References,
    TraceState,
    Name,
    Service,
    Kind,
    Start,
    End,
    Duration,
    Status,
    Message,
    Attributes,
    Resource,
    Scope,
    ScopeVersion,
    Events,
    Links,
    /// A field that says nothing more.
    Other,
}

const NAMES: [(Role, &[&str]); 21] = [
    (Role::TraceId, &["traceid", "traceidlow", "tracetraceid", "contexttraceid"]),
    (Role::SpanId, &["spanid", "tracespanid", "contextspanid", "id"]),
    (Role::Context, &["context", "spancontext"]),
    (Role::Parent, &["parentspanid", "parentid", "parent", "parentspancontext", "traceparentid"]),
    (Role::References, &["references"]),
    (Role::TraceState, &["tracestate"]),
    (Role::Name, &["name", "spanname", "operationname", "operation", "displayname"]),
    (Role::Service, &["servicename", "service", "processservicename", "resourceservicename"]),
    (Role::Kind, &["kind", "spankind"]),
    (Role::Start, &["starttime", "start", "starttimestamp", "startedat", "timestamp", "time"]),
    (Role::End, &["endtime", "end", "endtimestamp", "endedat", "finishtime"]),
    (Role::Duration, &["duration", "elapsed", "latency"]),
    (Role::Status, &["status", "statuscode", "statusstatuscode", "otelstatuscode"]),
    (Role::Message, &["statusmessage", "statusdescription"]),
    (Role::Attributes, &["attributes", "spanattributes", "tags", "tag"]),
    (Role::Resource, &["resource", "resourceattributes", "process", "servicetags"]),
    (
        Role::Scope,
        &["instrumentationscope", "instrumentationlibrary", "scope", "scopename", "instrumentationlibraryname"],
    ),
    (Role::ScopeVersion, &["scopeversion", "instrumentationlibraryversion"]),
    (Role::Events, &["events", "logs"]),
    (Role::Links, &["links"]),
    (Role::Other, &["", "unnamed0", "indexlevel0", "traceidhigh", "flags", "traceflags"]),
];

/// The role of a field, the rank of its name among those of the role, and the unit that the name states.
fn role(name: &str) -> Option<(Role, usize, Option<TimeUnit>)> {
    let name = plain_name(name);
    let exact =
        NAMES.iter().find_map(|(role, names)| Some((*role, names.iter().position(|known| *known == name)?, None)));
    let mut timed = NAMES.iter().filter(|(role, _)| matches!(role, Role::Start | Role::End | Role::Duration));
    exact.or_else(|| timed.find_map(|(role, names)| Some((*role, names.len(), TimeUnit::after(&name, names)?))))
}

/// Whether the cells of a column are never numbers or lists.
pub(super) fn is_text(name: &str) -> bool {
    use Role::{Message, Name, Parent, ScopeVersion, Service, SpanId, TraceId, TraceState};
    matches!(role(name), Some((TraceId | SpanId | Parent | TraceState | Name | Service | Message | ScopeVersion, ..)))
}

pub(super) fn is_time(name: &str) -> bool {
    matches!(role(name), Some((Role::Start | Role::End | Role::Duration, ..)))
}

/// A field: the rank of its name, the name, the value, and the unit that the name states.
type Slot<'r> = (usize, &'r str, &'r Value, Option<TimeUnit>);

/// The fields of a record by role.
struct Found<'r> {
    record: &'r Value,
    slots: [Option<Slot<'r>>; NAMES.len()],
    others: Vec<(&'r str, &'r Value)>,
}

impl<'r> Found<'r> {
    fn of(record: &'r Value) -> Self {
        let mut found = Self { record, slots: [None; NAMES.len()], others: Vec::new() };
        for (name, value) in fields(record) {
            let Some((role, rank, unit)) = role(name) else {
                found.others.push((name, value));
                continue;
            };
            let slot = &mut found.slots[role as usize];
            if slot.is_none_or(|(known, ..)| rank < known) {
                *slot = Some((rank, name, value, unit));
            }
        }
        found
    }

    fn has(&self, role: Role) -> bool {
        self.slots[role as usize].is_some()
    }

    fn get(&self, role: Role) -> Option<&'r Value> {
        self.slots[role as usize].map(|slot| slot.2).filter(|value| !value.is_nil() && value.as_str() != Some(""))
    }

    fn has_ids(&self) -> bool {
        let context = self.get(Role::Context).is_some_and(|context| field(context, "traceid").is_some());
        context || self.has(Role::TraceId) && self.has(Role::SpanId)
    }
}

/// Whether a record, or the header of a table, has the ids, the name and the time of a span. A line of a log has ids too.
pub(crate) fn is_span(record: &Value) -> bool {
    let found = Found::of(record);
    let has_times = found.has(Role::Start) && (found.has(Role::End) || found.has(Role::Duration));
    found.has_ids() && found.has(Role::Name) && has_times || super::legacy::is_legacy(record)
}

/// Whether a record that is no span may be a damaged one.
pub(super) fn may_be_span(record: &Value) -> bool {
    let found = Found::of(record);
    let is_log = found.others.iter().any(|(name, _)| ["body", "msg", "message", "level"].contains(&&*plain_name(name)));
    let roles = [Role::TraceId, Role::SpanId, Role::Context, Role::Parent, Role::Kind, Role::End, Role::Duration];
    !is_log && roles.into_iter().filter(|role| found.has(*role)).count() > 2
}

/// Where a record is.
#[derive(Clone, Copy)]
pub(crate) enum Place {
    Line(At),
    Row(u64),
}

impl From<At> for Place {
    fn from(at: At) -> Self {
        Self::Line(at)
    }
}

/// Stores the spans of one input.
#[derive(Default)]
pub(crate) struct SpanRecords {
    /// Whether other fields are attributes, as the other columns of a table are.
    keeps_others: bool,
    first: Option<usize>,
    assumptions: BTreeSet<String>,
}

impl SpanRecords {
    pub(crate) fn of_table() -> Self {
        Self { keeps_others: true, ..Self::default() }
    }

    /// Stores a span, or reports why not. `process` is the resource of all spans of a batch.
    pub(crate) fn add(&mut self, place: Place, record: &Value, process: Option<&Value>, into: &mut Reading) {
        self.first.get_or_insert(into.spans.len());
        let mut sink = match place {
            Place::Line(at) => Sink::of_document(into, at.byte, at.line),
            Place::Row(row) => Sink::of_row(into, row),
        };
        sink.place.lists = &[];
        if let Err(reason) = self.store(&Found::of(record), process, &mut sink) {
            sink.skip(format!("span skipped: {reason}"));
        }
    }

    /// With `shares_ids`, a client and a server may have reported the two sides of a call under one id.
    pub(crate) fn finish(self, source: &mut Source, into: &mut Reading, shares_ids: bool) {
        self.assumptions.into_iter().for_each(|text| source.assume(text));
        if let Some(first) = self.first.filter(|_| shares_ids) {
            crate::formats::traces::zipkin::part_shared(into, first);
        }
    }

    fn store(&mut self, found: &Found<'_>, process: Option<&Value>, sink: &mut Sink<'_>) -> Result<(), String> {
        let context = found.get(Role::Context).unwrap_or(found.record);
        let trace =
            trace_id(context).or_else(|| found.get(Role::TraceId).map(|trace| id(trace, 32))).unwrap_or_default();
        let own = field(context, "spanid").or(found.get(Role::SpanId));
        let (start, end, unit) = self.times(found)?;
        let (parent, links) = relations(found, &trace);
        let mut pairs: Vec<(String, Value)> = ["attributes", "spanattributes", "tags", "tag"]
            .into_iter()
            .filter_map(|name| field(found.record, name))
            .flat_map(attribute_pairs)
            .collect();
        let is_column = |name: &str| !["events", "links"].iter().any(|list| plain_name(name).starts_with(list));
        let others = found.others.iter().filter(|(name, _)| self.keeps_others && is_column(name));
        // A table that was flattened has a column for each attribute.
        let key = |name: &str| match name.split_once('.') {
            Some((list, key)) if matches!(role(list), Some((Role::Attributes, ..))) => key.to_owned(),
            _ => name.to_owned(),
        };
        pairs.extend(others.map(|(name, value)| (key(name), (*value).clone())));
        let mut tags = jaeger::Tags::of_attributes(attributes(pairs));
        if let Some(kind) = found.get(Role::Kind) {
            tags.kind = self::kind(found, kind)?;
        }
        status(found, &mut tags)?;
        let scope = found.get(Role::Scope);
        for (name, value) in [
            ("otel.scope.name", scope.map(|scope| field(scope, "name").unwrap_or(scope))),
            ("otel.scope.version", scope.and_then(|scope| field(scope, "version")).or(found.get(Role::ScopeVersion))),
            (
                "w3c.tracestate",
                field(context, "tracestate")
                    .filter(|state| state.as_str().is_some_and(|state| !state.starts_with('['))),
            ),
        ] {
            if let (Some(slot), Some(value @ Value::Str(_))) = (tags.text(name), value) {
                *slot = text_of(value);
            }
        }
        let events = items(found.record, found.get(Role::Events), "events");
        let fields = SpanFields {
            trace_id: trace,
            span_id: own.map(|own| id(own, 16)).unwrap_or_default(),
            parent,
            name: found.get(Role::Name).map(text_of).unwrap_or_default(),
            start: Scalar::Unsigned(start),
            end: Scalar::Unsigned(end),
            events: List(events.iter().map(|event| self::event(event, start, unit)).collect()),
            links: List(links),
            ..SpanFields::default()
        };
        tags.store(fields, Some(resource(found, process)), sink).map(drop)
    }

    /// The start, the end or 0, and the unit of times that are numbers.
    fn times(&mut self, found: &Found<'_>) -> Result<(u64, u64, Option<TimeUnit>), String> {
        let slot = |role: Role| found.slots[role as usize].filter(|_| found.get(role).is_some());
        let (_, name, value, stated) = slot(Role::Start).ok_or("no start time")?;
        // Every unit of a time since 1970 has its own magnitude, from 1973 on.
        let unit = stated.or_else(|| times::magnitude(value).filter(|time| *time >= 1e8).map(TimeUnit::of_magnitude));
        let wrong = |name: &str, value: &Value| match times::magnitude(value) {
            Some(_) => format!("the unit of `{name}` ({value}) is unknown; state it in the name, such as `{name}_ms`"),
            None => format!("`{name}` is {value}, expected a number or a time like 2026-01-31T12:00:00Z"),
        };
        let start = moment(value, unit).ok_or_else(|| wrong(name, value))?;
        if let Some((_, name, value, stated)) = slot(Role::End) {
            return Ok((start, moment(value, stated.or(unit)).ok_or_else(|| wrong(name, value))?, unit));
        }
        let Some((_, name, value, stated)) = slot(Role::Duration) else { return Ok((start, 0, unit)) };
        let is_clickhouse = field(found.record, "spanname").is_some() && name == "Duration";
        let has_fraction = times::magnitude(value).is_some_and(|number| number.fract() != 0.0);
        let like_start = unit.filter(|unit| *unit != TimeUnit::Seconds || has_fraction);
        let of_duration = stated.or(is_clickhouse.then_some(TimeUnit::Nanoseconds)).or(like_start);
        let nanos = match times::magnitude(value) {
            None => value.as_str().and_then(times::duration),
            Some(_) => of_duration.and_then(|unit| unit.nanoseconds(value)),
        };
        if let Some(unit) =
            like_start.filter(|_| self.keeps_others && stated.is_none() && !is_clickhouse && value.as_str().is_none())
        {
            self.assumptions.insert(format!(
                "`{name}` is in {}, like the start; a name such as `{name}_ms` states the unit",
                unit.name()
            ));
        }
        // A duration below zero, which a clock that jumps causes, is unknown.
        let nanos = nanos.or(matches!(value, Value::BigInt(_)).then_some(-1)).ok_or_else(|| wrong(name, value))?;
        Ok((start, u64::try_from(nanos).ok().and_then(|nanos| start.checked_add(nanos)).unwrap_or(0), unit))
    }
}

/// A number of some unit, a date, or Node's `[seconds, nanoseconds]`.
fn moment(value: &Value, unit: Option<TimeUnit>) -> Option<u64> {
    let nanos = match (value.as_pair(), times::magnitude(value)) {
        (Some((seconds, nanos)), _) => TimeUnit::Seconds.nanoseconds(seconds)?.checked_add(nanos.as_int()?),
        (None, Some(0.0)) => Some(0),
        (None, Some(_)) => unit?.nanoseconds(value),
        (None, None) => times::instant(value.as_str()?),
    };
    nanos?.try_into().ok()
}

/// The position among `names` of the last word of `SPAN_KIND_SERVER`, `SpanKind.SERVER` or `Server`.
fn named(value: &str, names: &[&str]) -> Option<usize> {
    let word = value.rsplit(['_', '.']).next()?.trim();
    names
        .iter()
        .position(|name| name.eq_ignore_ascii_case(word))
        .or(word.eq_ignore_ascii_case("unspecified").then_some(0))
}

fn kind(found: &Found<'_>, kind: &Value) -> Result<usize, String> {
    // JavaScript's API has no number for an unspecified kind.
    let is_javascript = field(found.record, "id").is_some() && field(found.record, "status.code").is_some();
    let number = match kind {
        Value::Int(number) => {
            usize::try_from(*number).ok().map(|number| number.saturating_add(usize::from(is_javascript)))
        }
        other => other.as_str().and_then(|name| named(name, &KINDS)),
    };
    number
        .filter(|number| *number < KINDS.len())
        .ok_or_else(|| format!("the kind is {kind}, expected one of{}", KINDS.join(" ")))
}

fn status(found: &Found<'_>, tags: &mut jaeger::Tags<'static>) -> Result<(), String> {
    let status = found.get(Role::Status);
    let inner = |names: [&str; 2]| names.into_iter().find_map(|name| field(status?, name));
    if let Some(message) = inner(["description", "message"]).or(found.get(Role::Message)) {
        tags.message = text_of(message);
    }
    let code = match inner(["code", "statuscode"]).or(status.filter(|status| !matches!(status, Value::Map(_)))) {
        None => None,
        Some(Value::Int(code @ 0..=2)) => Some(*code as usize),
        Some(code @ Value::Int(100..600)) => {
            tags.attributes.extend(attributes(vec![("http.response.status_code".to_owned(), code.clone())]));
            None
        }
        Some(other) => {
            let code = other.as_str().and_then(|name| named(name, &STATUS_CODES));
            Some(code.ok_or_else(|| format!("the status is {other}, expected unset, ok or error"))?)
        }
    };
    tags.code = code.filter(|code| *code != 0).unwrap_or(tags.code);
    Ok(())
}

/// The parent and the links. Jaeger has both among its references.
fn relations(found: &Found<'_>, trace: &Text<'_>) -> (Text<'static>, Vec<LinkFields<'static>>) {
    let mut parent =
        found.get(Role::Parent).map(|parent| id(field(parent, "spanid").unwrap_or(parent), 16)).unwrap_or_default();
    let references = items(found.record, found.get(Role::References), "references");
    let mut links = Vec::new();
    for (at, link) in references.iter().chain(&items(found.record, found.get(Role::Links), "links")).enumerate() {
        let context = field(link, "context").or_else(|| field(link, "spancontext")).unwrap_or(link);
        let trace_id = trace_id(context).unwrap_or_default();
        let span_id = ["spanid", "id"]
            .into_iter()
            .find_map(|name| field(context, name))
            .map(|span| id(span, 16))
            .unwrap_or_default();
        let mut pairs = field(link, "attributes").map(attribute_pairs).unwrap_or_default();
        if at < references.len() {
            let kind = field(link, "reftype").and_then(Value::as_str).unwrap_or("CHILD_OF");
            let is_first = parent.0.iter().all(|digit| *digit == b'0') || parent.0 == span_id.0;
            if kind == "CHILD_OF" && trace_id.0 == trace.0 && is_first {
                parent = span_id;
                continue;
            }
            pairs.push((jaeger::REFERENCE_TYPE.to_owned(), Value::str(&kind.to_lowercase())));
        }
        let trace_state =
            field(context, "tracestate").filter(|state| state.as_str().is_some_and(|state| !state.starts_with('[')));
        let trace_state = trace_state.map(text_of).unwrap_or_default();
        links.push(LinkFields {
            trace_id,
            span_id,
            trace_state,
            attributes: List(attributes(pairs)),
            ..LinkFields::default()
        });
    }
    (parent, links)
}

/// An event. If its time is unreadable, as in a local format of dates, it is at the start of its span.
fn event(event: &Value, start: u64, unit: Option<TimeUnit>) -> EventFields<'static> {
    let any = |names: &[&str]| names.iter().find_map(|name| field(event, name));
    let time = any(&["timeunixnano", "timestamp", "time"]);
    let time = time.and_then(|time| moment(time, times::magnitude(time).map(TimeUnit::of_magnitude).or(unit)));
    let mut pairs = any(&["attributes", "fields"]).map(attribute_pairs).unwrap_or_default();
    let logged = pairs.iter().position(|(key, value)| key == "event" && value.as_str().is_some());
    let name = any(&["name"]).cloned().or_else(|| logged.map(|at| pairs.remove(at).1));
    EventFields {
        time: Scalar::Unsigned(time.unwrap_or(start)),
        name: name.as_ref().map(text_of).unwrap_or_default(),
        attributes: List(attributes(pairs)),
        ..EventFields::default()
    }
}

fn resource(found: &Found<'_>, process: Option<&Value>) -> ResourceFields<'static> {
    let resource = found.get(Role::Resource).or(process).map(parsed).unwrap_or_default();
    let lists: Vec<&Value> =
        ["attributes", "tags", "tag"].into_iter().filter_map(|name| field(&resource, name)).collect();
    let of_process = fields(&resource).find(|(name, _)| *name == "serviceName").map(|(_, service)| service);
    let pairs = match (&lists[..], of_process) {
        ([], None) => attribute_pairs(&resource),
        _ => lists.into_iter().flat_map(attribute_pairs).collect(),
    };
    let mut attributes = attributes(pairs);
    let is_named = attributes.iter().any(|pair| *pair.key.0 == *b"service.name");
    if let Some(service) = found.get(Role::Service).or(of_process).filter(|_| !is_named) {
        let service = crate::formats::syntax::json::AnyValue::Str(text_of(service));
        attributes.insert(0, KeyValue::new(text("service.name"), service));
    }
    ResourceFields { attributes: List(attributes), ..ResourceFields::default() }
}
