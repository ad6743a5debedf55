//! Finds the fields of a span in a record, by the names that exporters give them.

use super::values::is_missing;
use crate::text::names::{field, fields, plain_name};
use crate::text::times::TimeUnit;
use causet_checkers::history::Value;
use std::sync::LazyLock;

/// What a field of a record is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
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
    /// The mark of a record that was made of a vendor's, whose schema defines the outcome.
    Schema,
    /// A field that says nothing more.
    Other,
}

/// The name of the field with [`Role::Schema`].
pub(super) const SCHEMA: &str = "causetschema";
/// The name of the status in such a record. The values in `[spans]` do not apply to it.
pub(super) const SCHEMA_STATUS: &str = "otel status code";
/// The prefix of a field whose role `[spans]` gives to another.
pub(super) const REPLACED: &str = "replaced by [spans]: ";

const NAMES: [(Role, &[&str]); 22] = [
    (Role::Schema, &[SCHEMA]),
    (Role::TraceId, &["traceid", "traceidlow", "tracetraceid", "contexttraceid"]),
    (Role::SpanId, &["spanid", "tracespanid", "contextspanid", "id"]),
    (Role::Context, &["context", "spancontext"]),
    (Role::Parent, &["parentspanid", "parentid", "parentspan", "parent", "parentspancontext", "traceparentid"]),
    (Role::References, &["references"]),
    (Role::TraceState, &["tracestate"]),
    (Role::Name, &["name", "spanname", "operationname", "operation", "displayname"]),
    (
        Role::Service,
        &["servicename", "service", "processservicename", "resourceservicename", "resourcestringservicename"],
    ),
    (Role::Kind, &["kind", "spankind", "kindstring"]),
    (Role::Start, &["starttime", "start", "starttimestamp", "startedat", "timestamp", "timestamputc", "time"]),
    (Role::End, &["endtime", "end", "endtimestamp", "endedat", "finishtime"]),
    (Role::Duration, &["duration", "elapsed", "latency"]),
    (Role::Status, &["status", "statuscode", "statusstatuscode", "otelstatuscode", "statuscodestring"]),
    (Role::Message, &["statusmessage", "statusdescription"]),
    (
        Role::Attributes,
        &[
            "attributes",
            "spanattributes",
            "tags",
            "tag",
            "meta",
            "labels",
            "attributesstring",
            "attributesnumber",
            "attributesbool",
            "stringtagmap",
            "numbertagmap",
            "booltagmap",
        ],
    ),
    (
        Role::Resource,
        &["resource", "resourceattributes", "process", "servicetags", "resourcesstring", "resourcetagsmap"],
    ),
    (
        Role::Scope,
        &["instrumentationscope", "instrumentationlibrary", "scope", "scopename", "instrumentationlibraryname"],
    ),
    (Role::ScopeVersion, &["scopeversion", "instrumentationlibraryversion"]),
    (Role::Events, &["events", "logs"]),
    (Role::Links, &["links"]),
    (
        Role::Other,
        &[
            "",
            "unnamed0",
            "indexlevel0",
            "traceidhigh",
            "flags",
            "traceflags",
            "droppedattributes",
            "droppedevents",
            "droppedlinks",
            "childspancount",
            "processid",
            "warnings",
        ],
    ),
];

/// The role of a field, the rank of its name among those of the role, and the unit that the name states. A name with a unit ranks
/// just after the same one without.
fn role(name: &str) -> Option<(Role, usize, Option<TimeUnit>)> {
    static BY_NAME: LazyLock<foldhash::HashMap<&str, (Role, usize)>> = LazyLock::new(|| {
        NAMES
            .iter()
            .flat_map(|(role, names)| names.iter().enumerate().map(|(rank, name)| (*name, (*role, 2 * rank))))
            .collect()
    });
    let name = plain_name(name);
    let exact = BY_NAME.get(&*name).map(|(role, rank)| (*role, *rank, None));
    let mut timed = NAMES.iter().filter(|(role, _)| matches!(role, Role::Start | Role::End | Role::Duration));
    let with_unit = |(role, names): &(Role, &[&str])| {
        let unit = TimeUnit::after(&name, names)?;
        let rank = names.iter().position(|stem| TimeUnit::after(&name, &[stem]).is_some())?;
        Some((*role, 2 * rank + 1, unit))
    };
    exact.or_else(|| timed.find_map(with_unit))
}

pub(super) fn role_of(name: &str) -> Option<Role> {
    role(name).map(|(role, ..)| role)
}

/// Whether the cells of a column are never numbers or lists.
pub(super) fn is_text(name: &str) -> bool {
    use Role::{Message, Name, Parent, ScopeVersion, Service, SpanId, TraceId, TraceState};
    matches!(role(name), Some((TraceId | SpanId | Parent | TraceState | Name | Service | Message | ScopeVersion, ..)))
}

pub(super) fn is_time(name: &str) -> bool {
    matches!(role(name), Some((Role::Start | Role::End | Role::Duration, ..)))
}

/// A time in 1973.
const EARLIEST_NS: i64 = 100_000_000_000_000_000;

/// A field: the rank of its name, the name, the value, and the unit that the name states.
type Slot<'r> = (usize, &'r str, &'r Value, Option<TimeUnit>);

/// The fields of a record by role.
pub(super) struct Found<'r> {
    pub(super) record: &'r Value,
    pub(super) slots: [Option<Slot<'r>>; NAMES.len()],
    /// A record may have several of these, and each counts.
    pub(super) statuses: Vec<(&'r str, &'r Value)>,
    pub(super) attributes: Vec<(&'r str, &'r Value)>,
    pub(super) others: Vec<(&'r str, &'r Value)>,
}

impl<'r> Found<'r> {
    pub(super) fn of(record: &'r Value) -> Self {
        let (statuses, attributes, others) = Default::default();
        let mut found = Self { record, slots: [None; NAMES.len()], statuses, attributes, others };
        for (name, value) in fields(record) {
            // A word or a flag is no list, whatever the name of its field.
            let is_plain = || match value {
                Value::Str(text) => !is_missing(value) && !text.trim_start().starts_with(['[', '{']),
                _ => matches!(value, Value::Bool(_) | Value::Int(_)),
            };
            let has_role = |(role, ..): &(Role, _, _)| {
                !matches!(role, Role::Attributes | Role::Events | Role::Links) || !is_plain()
            };
            let Some((role, rank, unit)) = role(name).filter(has_role) else {
                found.others.push((name, value));
                continue;
            };
            match role {
                Role::Status if let Value::Map(parts) = value => found.add_status(parts),
                Role::Status => found.statuses.push((name, value)),
                Role::Attributes => found.attributes.push((name, value)),
                _ => {}
            }
            // Beside a time since 1970, `start_ms` may count from the start of the trace.
            let is_early = || unit.and_then(|unit| unit.nanoseconds(value)).is_some_and(|ns| ns < EARLIEST_NS);
            let rank = if role == Role::Start && is_early() { usize::MAX } else { rank };
            let slot = &mut found.slots[role as usize];
            if slot.is_none_or(|(known, ..)| rank < known) {
                *slot = Some((rank, name, value, unit));
            }
        }
        found
    }

    /// The fields of a status that is an object.
    fn add_status(&mut self, parts: &'r [(Value, Value)]) {
        for (key, value) in parts {
            let Some(name) = key.as_str() else { continue };
            match &*plain_name(name) {
                "code" | "statuscode" | "value" => self.statuses.push(("status.code", value)),
                "description" | "message" => {}
                // As Rust's enums are serialized: `{"Error": {"description": …}}`.
                "error" | "err" if parts.len() == 1 && fields(value).next().is_some() => {
                    self.statuses.push(("status", key));
                }
                _ => self.others.push((name, value)),
            }
        }
    }

    fn has(&self, role: Role) -> bool {
        self.slots[role as usize].is_some()
    }

    pub(super) fn get(&self, role: Role) -> Option<&'r Value> {
        self.slots[role as usize].map(|slot| slot.2).filter(|value| !value.is_nil() && value.as_str() != Some(""))
    }

    /// Whether the record is as an SDK of OpenTelemetry prints it: with a status that is an object, and its own attributes.
    pub(super) fn is_of_sdk(&self) -> bool {
        let has_status = matches!(self.get(Role::Status), Some(Value::Map(_)))
            || fields(self.record).any(|(name, _)| name == "status.code");
        has_status && self.has(Role::Kind) && (self.has(Role::Attributes) || self.has(Role::Resource))
    }

    /// Whether the record has the attributes of a span of OpenTelemetry: it is an SDK's, or a row of the Collector's table in ClickHouse.
    pub(super) fn has_own_attributes(&self) -> bool {
        self.is_of_sdk() || self.has_all(&["SpanName", "SpanKind", "SpanAttributes", "StatusCode"])
    }

    /// Whether the duration is that of the Collector's table in ClickHouse, which counts nanoseconds.
    pub(super) fn has_clickhouse_duration(&self) -> bool {
        matches!(self.slots[Role::Duration as usize], Some((_, "Duration", ..)))
            && field(self.record, "spanname").is_some()
    }

    /// Whether the length of the span needs no guess at a unit. The magnitude of a time since 1970 shows its own.
    pub(super) fn states_unit(&self) -> bool {
        let duration_has_unit = matches!(self.slots[Role::Duration as usize], Some((.., Some(_))));
        self.get(Role::End).is_some() || duration_has_unit || self.has_clickhouse_duration()
    }

    fn has_all(&self, names: &[&str]) -> bool {
        names.iter().all(|name| fields(self.record).any(|(own, _)| own == *name))
    }

    /// Whether the schema of the record defines its outcome: a vendor's, SigNoz's, or Jaeger's, where only a failure has a tag.
    pub(super) fn has_schema(&self, has_process: bool) -> bool {
        let is_jaeger = || {
            let has_process = has_process || field(self.record, "process.serviceName").is_some();
            has_process
                && field(self.record, "operationName").is_some()
                && self.others.is_empty()
                && self.statuses.is_empty()
        };
        self.has(Role::Schema) || self.has_all(&["has_error", "duration_nano", "kind_string"]) || is_jaeger()
    }

    fn has_ids(&self) -> bool {
        let context = self.get(Role::Context).is_some_and(|context| field(context, "traceid").is_some());
        context || self.has(Role::TraceId) && self.has(Role::SpanId)
    }
}

pub(super) fn has_usual_fields(record: &Value) -> bool {
    let found = Found::of(record);
    let has_times = found.has(Role::Start) && (found.has(Role::End) || found.has(Role::Duration));
    found.has_ids() && found.has(Role::Name) && has_times
}

/// The field that a table with the ids of spans lacks under any of its names.
pub(crate) fn lacks(names: &[String]) -> Option<&'static str> {
    let has = |wanted: Role| names.iter().any(|name| role_of(name) == Some(wanted) && name != "id");
    let needed = [
        (has(Role::Name), "name"),
        (has(Role::Start), "start_time"),
        (has(Role::End) || has(Role::Duration), "end_time"),
    ];
    needed.iter().find(|(is_there, _)| !is_there && has(Role::TraceId) && has(Role::SpanId)).map(|(_, what)| *what)
}

/// Whether a record that is no span may be a damaged or unfinished one.
pub(super) fn may_be_span(record: &Value) -> bool {
    let found = Found::of(record);
    let has_any = |names: &[&str]| found.others.iter().any(|(name, _)| names.contains(&&*plain_name(name)));
    let is_log = has_any(&["body", "msg", "message", "level"]);
    let roles = [Role::TraceId, Role::SpanId, Role::Context, Role::Parent, Role::Kind, Role::End, Role::Duration];
    // A line of a log has a time, but no start. A span that failed may have a message, but no level.
    let has_start =
        found.slots[Role::Start as usize].is_some_and(|(_, name, ..)| plain_name(name).starts_with("start"));
    let has_status = !is_log && !has_any(&["text", "event"]) && found.has(Role::Start) && found.has(Role::Status);
    let is_unfinished = (has_start || has_status) && !has_any(&["level", "levelname", "severity", "severitytext"]);
    is_unfinished && found.has_ids() && found.has(Role::Name)
        || !is_log && roles.into_iter().filter(|role| found.has(*role)).count() > 2
}
