//! Records that hold several spans: version 1 of Zipkin's JSON has both sides of a call in one, and a segment of AWS X-Ray
//! has its subsegments.

use super::Draft;
use super::roles::SCHEMA_STATUS;
use super::vendors::draft;
use crate::text::names::{field, fields};
use causet_checkers::history::Value;
use causet_traces::calls::undecided::CONTRADICTION_KEY;
use causet_traces::store::{SpanKind, StoreBuilder, StoredSpan};
use foldhash::HashMap;

fn is_zipkin(record: &Value) -> bool {
    let has_endpoint = |annotation: &Value| field(annotation, "endpoint").is_some();
    let is_annotated =
        list(record, "annotations").iter().any(has_endpoint) || field(record, "binaryAnnotations").is_some();
    is_annotated && field(record, "traceId").is_some()
}

fn is_xray(record: &Value) -> bool {
    field(record, "trace_id").and_then(Value::as_str).is_some_and(|id| id.len() == 35 && id.starts_with("1-"))
        && field(record, "id").is_some()
}

pub(super) fn is_legacy(record: &Value) -> bool {
    is_zipkin(record) || is_xray(record) && field(record, "start_time").is_some()
}

/// A record for each span; `None` for a record of another format.
pub(super) fn spans(record: &Value) -> Option<Vec<Value>> {
    if is_zipkin(record) {
        return Some(zipkin(record));
    }
    let trace = field(record, "trace_id")?.as_str().filter(|_| is_xray(record))?.get(2..)?.replace('-', "");
    let mut spans = Vec::new();
    xray(record, &Value::str(&trace), None, &mut spans);
    Some(spans)
}

fn list<'r>(record: &'r Value, name: &str) -> &'r [Value] {
    field(record, name).and_then(Value::as_list).unwrap_or_default()
}

fn copy(mut draft: Draft, record: &Value, names: &[(&str, &str)]) -> Draft {
    names.iter().for_each(|(from, to)| draft.set(to, field(record, from).cloned().unwrap_or_default()));
    draft
}

/// The annotations that begin and end each kind of span.
const SIDES: [(&str, &str, &str); 4] =
    [("client", "cs", "cr"), ("server", "sr", "ss"), ("producer", "ms", "ws"), ("consumer", "mr", "wr")];

fn zipkin(record: &Value) -> Vec<Value> {
    let (annotations, tags) = (list(record, "annotations"), list(record, "binaryAnnotations"));
    let text = |item: &Value, name: &str| field(item, name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let annotation = |name: &str| annotations.iter().find(|annotation| text(annotation, "value") == name);
    let service = |item: &Value| text(item, "endpoint.serviceName");
    let is_address = |tag: &&Value| ["sa", "ca", "ma"].contains(&&*text(tag, "key"));
    let is_side = |item: &&Value| SIDES.iter().any(|(_, start, end)| [*start, *end].contains(&&*text(item, "value")));
    let sides: Vec<_> = SIDES
        .iter()
        .filter_map(|(kind, start, end)| Some((*kind, annotation(start).or(annotation(end))?, *end)))
        .collect();
    let span = |at: usize, side: Option<&(&str, &Value, &str)>| {
        let mut span = copy(
            draft(record, "annotations binaryAnnotations debug"),
            record,
            &[("traceId", "traceId"), ("id", "spanId"), ("parentId", "parentId"), ("name", "name")],
        );
        let first = side
            .map(|side| side.1)
            .or_else(|| annotations.iter().chain(tags.iter().filter(|tag| !is_address(tag))).next());
        let own = first.map(service).unwrap_or_default();
        let of_side = |item: &&Value| sides.len() < 2 || service(item) == own;
        let time = |item: Option<&Value>| item.and_then(|item| field(item, "timestamp")).cloned();
        let whole = |name: &str| field(record, name).filter(|_| at == 0).cloned();
        span.set("start_us", whole("timestamp").or_else(|| time(first)).unwrap_or(Value::Int(0)));
        match whole("duration") {
            Some(duration) => span.set("duration_us", duration),
            None => span.set("end_us", time(side.and_then(|side| annotation(side.2))).unwrap_or_default()),
        }
        span.set("kind", Value::str(side.map_or("internal", |side| side.0)));
        span.set("service", Value::str(&own));
        let peer = tags
            .iter()
            .find(|tag| is_address(tag) && service(tag) != own)
            .map(|tag| Value::list(["peer.service".into(), Value::str(&service(tag))]));
        span.set("tags", Value::list(tags.iter().filter(|tag| !is_address(tag)).filter(of_side).cloned().chain(peer)));
        if let Some(error) = tags.iter().filter(of_side).find(|tag| text(tag, "key") == "error") {
            span.set(SCHEMA_STATUS, "error".into());
            span.set("statusMessage", Value::str(&text(error, "value")));
        } else {
            span.set(SCHEMA_STATUS, "unset".into());
        }
        let events = annotations.iter().filter(|item| !is_side(item)).filter(of_side);
        span.set(
            "events",
            Value::list(events.map(|event| {
                copy(Draft::default(), event, &[("timestamp", "timestamp"), ("value", "name")]).into_value()
            })),
        );
        span.into_value()
    };
    if sides.is_empty() {
        vec![span(0, None)]
    } else {
        sides.iter().enumerate().map(|(at, side)| span(at, Some(side))).collect()
    }
}

/// `parent` is the id and the service of the segment that a subsegment is in.
fn xray(segment: &Value, trace: &Value, parent: Option<(&Value, &Value)>, spans: &mut Vec<Value>) {
    let get = |path: &str| field(segment, path).cloned().unwrap_or_default();
    let known = "type namespace in_progress http aws sql error fault throttle cause annotations metadata subsegments user origin \
        resource_arn precursor_ids inferred traced";
    let mut span = copy(
        draft(segment, known),
        segment,
        &[("id", "spanId"), ("name", "name"), ("start_time", "start_s"), ("end_time", "end_s")],
    );
    let is_part = parent.is_some() || get("type").as_str() == Some("subsegment");
    let service = parent.map_or_else(|| if is_part { Value::Nil } else { get("name") }, |(_, service)| service.clone());
    span.set("traceId", trace.clone());
    span.set("parentId", parent.map_or_else(|| get("parent_id"), |(id, _)| id.clone()));
    span.set("service", service.clone());
    span.set(
        "kind",
        if !is_part {
            "server"
        } else if get("namespace").is_nil() {
            "internal"
        } else {
            "client"
        }
        .into(),
    );
    // `error` is the fault of the client if there was a response.
    let is_own_error = is_part || get("http.response.status").is_nil();
    let has_failed =
        ["fault", "throttle"].into_iter().chain(is_own_error.then_some("error")).any(|flag| get(flag) == true.into());
    span.set(SCHEMA_STATUS, if has_failed { "error" } else { "unset" }.into());
    span.set("statusMessage", if has_failed { get("cause.exceptions.0.message") } else { Value::Nil });
    let mut attributes = copy(
        Draft::default(),
        segment,
        &[
            ("http.request.method", "http.request.method"),
            ("http.request.url", "url.full"),
            ("http.response.status", "http.response.status_code"),
            ("sql.sanitized_query", "db.query.text"),
        ],
    );
    if !has_failed
        && get("error") == true.into()
        && let Some(code @ ..400) = get("http.response.status").as_int()
    {
        attributes.set(CONTRADICTION_KEY, Value::str(&format!("the HTTP status is {code}, but `error` is true")));
    }
    fields(&get("annotations")).for_each(|(key, value)| attributes.set(key, value.clone()));
    span.set("attributes", attributes.into_value());
    spans.push(span.into_value());
    list(segment, "subsegments").iter().for_each(|part| xray(part, trace, Some((&get("id"), &service)), spans));
}

/// Gives each subsegment from `first` on that was sent alone the service of the segment above it. O(spans).
pub(super) fn join_subsegments(spans: &mut StoreBuilder, first: usize) {
    let store = spans.store();
    let lacks_service = |span: &StoredSpan<'_>| span.service_text().is_empty() && span.kind() != SpanKind::Server;
    let mut below: HashMap<(usize, u64), Vec<usize>> = HashMap::default();
    for span in store.iter().skip(first).filter(lacks_service) {
        below.entry((span.trace(), span.parent())).or_default().push(span.index());
    }
    let named = store.iter().skip(first).filter(|span| !span.service_text().is_empty());
    let mut next: Vec<_> = named.map(|span| (span.index(), span.resource_id())).collect();
    while let Some((parent, resource)) = next.pop() {
        let parent = spans.store().span(parent);
        for part in below.remove(&(parent.trace(), parent.id())).unwrap_or_default() {
            spans.set_resource(part..part + 1, resource);
            next.push((part, resource));
        }
    }
}
