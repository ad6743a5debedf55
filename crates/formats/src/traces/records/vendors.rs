//! The spans of Datadog, Azure Application Insights and Google Cloud Trace, under the names that `roles.rs` knows.

use super::Draft;
use super::roles::{Role, SCHEMA, role_of};
use super::values::{any_id, is_missing, is_raised, parsed, truth};
use crate::text::names::{field, fields, leaves, plain_name, same_name};
use crate::text::times::magnitude;
use causet_checkers::history::Value;

/// The first of some fields that has a value.
fn any<'r>(record: &'r Value, names: &[&str]) -> Option<&'r Value> {
    names.iter().filter_map(|name| field(record, name)).find(|value| !value.is_nil() && value.as_str() != Some(""))
}

fn get(record: &Value, names: &[&str]) -> Value {
    any(record, names).cloned().unwrap_or_default()
}

/// The start of a span: the fields of a vendor's record that its reader does not know. A table of one's own can look like a vendor's.
pub(super) fn draft(record: &Value, known: &str) -> Draft {
    let mut span = Draft::default();
    span.set(SCHEMA, true.into());
    let is_other = |name: &str| {
        matches!(role_of(name), None | Some(Role::Status)) && !known.split(' ').any(|known| same_name(known, name))
    };
    fields(record).filter(|(name, _)| is_other(name)).for_each(|(name, value)| span.set(name, value.clone()));
    span
}

/// Whether a record, or the header of a table, is a span of a vendor.
pub(super) fn is_record(record: &Value) -> bool {
    is_azure(record) || is_datadog(record) || is_datadog_event(record)
}

/// The span that a vendor's record is: `None` if it is not such a record, and `Some(None)` if it is a log or a metric.
pub(super) fn span(record: &Value) -> Option<Option<Value>> {
    if is_azure(record) {
        Some(azure(record))
    } else if is_datadog_event(record) {
        // The envelope leaves no doubt about the schema.
        field(record, "attributes").map(|inner| Some(datadog(inner, draft(&Value::Nil, ""), true)))
    } else {
        // Tracers omit `error` if it is 0, but an export may have omitted its column.
        let is_whole = ["error", "meta", "metrics"].iter().any(|name| field(record, name).is_some());
        let known = "error metrics type meta_struct span_links span_events";
        is_datadog(record).then(|| Some(datadog(record, draft(record, known), is_whole)))
    }
}

fn decimal(id: &Value) -> Option<u64> {
    match id {
        Value::Int(number) => Some(*number as u64),
        Value::BigInt(text) | Value::Str(text) => {
            text.parse().ok().filter(|_| &**text == "0" || !text.starts_with('0'))
        }
        _ => None,
    }
}

/// An id that its vendor writes as a decimal number.
fn from_decimal(id: &Value) -> Value {
    decimal(id).map_or_else(|| id.clone(), |number| Value::str(&format!("{number:016x}")))
}

// ---- Datadog ---------------------------------------------------------------------------------------------------

/// As tracers send it to the agent.
fn is_datadog(record: &Value) -> bool {
    let is_name = |resource: &str| !resource.starts_with(['{', '[']) || field(record, "meta").is_some();
    let has_nanos = || field(record, "start").and_then(magnitude).is_some_and(|start| start > 1e17);
    field(record, "resource").and_then(Value::as_str).is_some_and(is_name)
        && field(record, "span_id").and_then(decimal).is_some()
        && ["trace_id", "start"].iter().all(|name| field(record, name).is_some())
        && (has_nanos() || field(record, "meta").is_some())
}

/// As the search of spans returns it.
fn is_datadog_event(record: &Value) -> bool {
    let has =
        |inner: &Value| ["span_id", "trace_id", "start_timestamp"].iter().all(|name| field(inner, name).is_some());
    field(record, "type").and_then(Value::as_str) == Some("spans") && field(record, "attributes").is_some_and(has)
}

fn datadog(record: &Value, mut span: Draft, is_whole: bool) -> Value {
    let holders = ["meta", "metrics", "custom", "attributes"].map(|name| parsed(&get(record, &[name])));
    let mut tags = Draft::default();
    leaves(holders.iter().flat_map(fields)).into_iter().for_each(|(key, value)| tags.set(&key, value.clone()));
    for (key, names) in
        [("span.type", &["type"][..]), ("operation.name", &["name", "operation_name"]), ("host.name", &["host"])]
    {
        tags.set(key, get(record, names));
    }
    // The search has the duration among the tags, more exactly than the end.
    let duration = any(record, &["duration"]).cloned().or_else(|| tags.take("duration")).unwrap_or_default();
    let tags = tags.into_value();
    // Snapshots of tests number their traces from 0, which is no id.
    let trace = get(record, &["trace_id"]);
    span.set("traceId", if decimal(&trace) == Some(0) { "zero".into() } else { from_decimal(&trace) });
    span.set("spanId", from_decimal(&get(record, &["span_id"])));
    span.set("parentId", from_decimal(&get(record, &["parent_id"])));
    // Datadog's `name` is the kind of work, such as `flask.request`.
    span.set("name", get(record, &["resource", "resource_name", "name", "operation_name"]));
    span.set("service", get(record, &["service"]));
    let start = get(record, &["start", "start_timestamp"]);
    match magnitude(&start).is_some_and(|start| start < 1e11) {
        _ if duration.is_nil() => span.set("end", get(record, &["end", "end_timestamp"])),
        true => span.set("duration_s", duration),
        false => span.set("duration_ns", duration),
    }
    span.set("start", start);
    let kind = match get(record, &["type"]).as_str() {
        _ if field(&tags, "span.kind").is_some() => Value::Nil,
        Some("web") => "server".into(),
        Some("http" | "sql" | "db" | "cache" | "redis" | "memcached" | "mongodb" | "cassandra" | "elasticsearch") => {
            "client".into()
        }
        _ => Value::Nil,
    };
    span.set("kind", kind);
    if is_raised(&get(record, &["error"])) || get(record, &["status"]).as_str() == Some("error") {
        span.set("status", "error".into());
        let texts = ["error.message", "error.msg", "error.type"];
        span.set("statusMessage", any(&tags, &texts).or_else(|| any(record, &texts)).cloned().unwrap_or_default());
    } else if is_whole {
        span.set("status", "unset".into());
    }
    span.set("attributes", tags);
    span.into_value()
}

// ---- Application Insights --------------------------------------------------------------------------------------

/// Under the names of the classic tables, and of those in a Log Analytics workspace.
const AZURE_FIELDS: [(&str, &[&str]); 6] = [
    ("traceId", &["operation_Id"]),
    ("spanId", &["id"]),
    ("parentId", &["operation_ParentId", "ParentId"]),
    ("name", &["name"]),
    ("start", &["timestamp", "timestamp [UTC]", "TimeGenerated", "TimeGenerated [UTC]"]),
    ("duration_ms", &["duration", "DurationMs"]),
];

fn is_azure(record: &Value) -> bool {
    let has = |names: &[&str]| names.iter().any(|name| field(record, name).is_some());
    let own = ["operation_ParentId", "itemType", "cloud_RoleName", "AppRoleName", "resultCode"];
    has(&["operation_Id"]) && has(&own) && has(AZURE_FIELDS[4].1) && !has(&["trace_id"])
}

/// The parent of a record that has the id of its trace in that place. It is a root, unless a request has this id too.
pub(super) fn possible_parent(record: &Value) -> Option<Value> {
    let parent = any(record, AZURE_FIELDS[2].1).filter(|_| is_azure(record))?;
    (any(record, AZURE_FIELDS[0].1) == Some(parent)).then(|| any_id(parent, 16))
}

fn azure(record: &Value) -> Option<Value> {
    let text = |names: &[&str]| any(record, names).and_then(Value::as_str).unwrap_or_default().to_lowercase();
    let table = any(record, &["itemType", "Type"]).and_then(Value::as_str).unwrap_or_default().to_lowercase();
    let table = table.strip_prefix("app").unwrap_or(&table);
    let is_other = ["trace", "exception", "event", "customevent", "metric", "custommetric", "performancecounter"];
    if is_other.iter().any(|other| table.trim_end_matches('s') == *other) {
        return None;
    }
    let known = "operation_Id operation_ParentId TimeGenerated TimeGeneratedUTC success resultCode itemType type DependencyType target \
        url data itemCount cloud_RoleName AppRoleName appName cloud_RoleInstance AppRoleInstance customDimensions Properties";
    let mut span = draft(record, known);
    let trace = any_id(&get(record, &["operation_Id"]), 32);
    for (name, theirs) in AZURE_FIELDS {
        let value = get(record, theirs);
        let value = match name {
            "traceId" => trace.clone(),
            // A root has the id of its trace as its parent.
            "parentId" if any_id(&value, 32) == trace => Value::Nil,
            "spanId" | "parentId" => any_id(&value, 16),
            "start" => value.as_str().and_then(portal_time).unwrap_or(value),
            _ => value,
        };
        span.set(name, value);
    }
    let is_dependency =
        table.starts_with("dependenc") || !table.starts_with("request") && any(record, &["target", "type"]).is_some();
    let kind = match text(&["DependencyType", "type"]) {
        _ if !is_dependency => "server",
        kind if kind.starts_with("inproc") => "internal",
        kind if kind.starts_with("queue message") => "producer",
        _ => "client",
    };
    span.set("kind", kind.into());
    span.set("service", get(record, &["cloud_RoleName", "AppRoleName", "appName"]));
    let instance = get(record, &["cloud_RoleInstance", "AppRoleInstance"]);
    span.set("resource", Value::map([("service.instance.id".into(), instance)]));
    if let Some(success) = field(record, "success").filter(|success| !is_missing(success)).and_then(truth) {
        span.set("has_error", (!success).into());
    }
    let mut attributes = Draft::default();
    let custom = parsed(&get(record, &["customDimensions", "Properties"]));
    fields(&custom).for_each(|(key, value)| attributes.set(key, value.clone()));
    // A database has codes of its own.
    let code = any(record, &["resultCode"]).and_then(magnitude).filter(|code| (100.0..600.0).contains(code));
    let is_http = !is_dependency || ["", "appdependencies", "ajax"].contains(&&*text(&["DependencyType", "type"]));
    match code.filter(|_| is_http || text(&["DependencyType", "type"]).starts_with("http")) {
        Some(code) => attributes.set("http.response.status_code", Value::Int(code as i64)),
        None => attributes.set("resultCode", get(record, &["resultCode"])),
    }
    for (key, name) in [("server.address", "target"), ("url.full", "url"), ("data", "data"), ("itemCount", "itemCount")]
    {
        attributes.set(key, get(record, &[name]));
    }
    // A count that is no number is kept, so that its span is known to have lost its weight.
    if let Some(count) = any(record, &["itemCount"]).filter(|count| magnitude(count) != Some(1.0)) {
        let number = magnitude(count).map(|count| Value::Int(count as i64));
        attributes.set(causet_traces::calls::Sampling::ITEM_COUNT_KEY, number.unwrap_or_else(|| count.clone()));
    }
    span.set("attributes", attributes.into_value());
    Some(span.into_value())
}

/// A time as the portal exports it: `9/21/2026, 2:13:20.134 PM`. Languages that put the day first have no `PM` in capitals.
fn portal_time(text: &str) -> Option<Value> {
    let text = Some(text.replace('\u{202f}', " ")).filter(|text| text.ends_with(" AM") || text.ends_with(" PM"))?;
    let time = jiff::civil::DateTime::strptime("%m/%d/%Y, %I:%M:%S%.f %p", text).ok()?;
    Some(Value::str(&time.to_string()))
}

// ---- Cloud Trace -----------------------------------------------------------------------------------------------

/// The labels that name a service, the most specific first.
const GOOGLE_SERVICES: [&str; 6] = [
    "service.name",
    "g.co/gae/app/module",
    "g.co/r/cloud_run_revision/service_name",
    "g.co/r/generic_task/job",
    "g.co/r/k8s_container/container_name",
    "/component",
];

/// The spans of a trace of version 1 of Cloud Trace's API; `None` for any other record.
pub(super) fn cloud_trace(trace: &Value) -> Option<Vec<Value>> {
    let (id, spans) = (field(trace, "traceId")?, field(trace, "spans")?.as_list()?);
    let is_google =
        |span: &Value| field(span, "spanId").and_then(decimal).is_some() && field(span, "traceId").is_none();
    if field(trace, "projectId").is_none() && !spans.first().is_some_and(is_google) {
        return None;
    }
    let span = |theirs: &Value| {
        let (mut span, labels) = (draft(theirs, ""), get(theirs, &["labels"]));
        span.set("traceId", id.clone());
        span.set("spanId", from_decimal(&get(theirs, &["spanId"])));
        span.set("parentId", from_decimal(&get(theirs, &["parentSpanId"])));
        ["name", "startTime", "endTime"].iter().for_each(|name| span.set(name, get(theirs, &[name])));
        let kind = get(theirs, &["kind"]);
        span.set("kind", kind.as_int().map_or(kind.clone(), |number| if number > 0 { number + 1 } else { 0 }.into()));
        span.set("service", get(&labels, &GOOGLE_SERVICES));
        span.set("has_error", get(&labels, &["/error/message", "/error/name", "error"]));
        // OpenCensus has the codes of gRPC for every span.
        let code = fields(&labels).find(|(label, _)| *label == "g.co/status/code");
        code.into_iter().for_each(|(_, code)| span.set("grpc_status", code.clone()));
        let key = |label: &str| match &*plain_name(label) {
            "httpstatuscode" => "http.response.status_code".into(),
            "httpmethod" => "http.request.method".into(),
            "httproute" => "http.route".into(),
            "httpurl" => "url.full".into(),
            _ => Value::str(label),
        };
        span.set("attributes", Value::map(fields(&labels).map(|(label, value)| (key(label), value.clone()))));
        span.into_value()
    };
    Some(spans.iter().map(span).collect())
}
