//! Spans that are listed inside another span. Unlike the trace in `nested.rs`, their holder is a record itself.
//!
//! Whatever resembles such a list is read, so that an item becomes a span or a skipped piece. As an attribute, it could hide
//! a failure.

use super::roles::{Found, Role, role_of};
use super::values::parsed;
use crate::options::spans::SpanMapping;
use crate::text::names::{field, fields, plain_name};
use causet_checkers::history::Value;

/// A span without its lists, and their items as records of their own.
pub(super) struct Unlisted {
    pub holder: Value,
    pub children: Vec<Value>,
}

impl Unlisted {
    /// `None` if the span lists no others.
    pub(super) fn of(span: &Value, mapping: &SpanMapping) -> Option<Self> {
        let mut items = Vec::new();
        let holder = without_lists(span, mapping, &mut items)?;

        let mapped = mapping.apply(&holder);
        let found = Found::of(&mapped);
        let children = items.iter().map(|item| below(item, &found, mapping)).collect();
        Some(Self { holder, children })
    }
}

/// Moves the spans in a record to `items`; `None` if it has none. The parser has limited the depth.
fn without_lists(record: &Value, mapping: &SpanMapping, items: &mut Vec<Value>) -> Option<Value> {
    let Value::Map(pairs) = record else { return None };
    let mut rest = None;

    for (at, (name, value)) in fields(record).enumerate() {
        // A table has its lists as text.
        let is_container =
            matches!(value, Value::List(_) | Value::Map(_)) || value.as_str().is_some_and(|text| text.starts_with('['));
        if !is_container || role_of(name).is_some() {
            continue;
        }

        let replacement = match parsed(value).as_list() {
            Some(list) if list.iter().any(|item| resembles_span(item, name, mapping)) => {
                items.extend_from_slice(list);
                Some(Value::Map(Vec::new().into()))
            }
            _ => without_lists(value, mapping, items),
        };
        if let Some(replacement) = replacement {
            rest.get_or_insert_with(|| pairs.to_vec())[at].1 = replacement;
        }
    }
    rest.map(|pairs| Value::Map(pairs.into()))
}

/// An item needs an id, a name and times. If the name of its list says that it has spans, less will do.
fn resembles_span(item: &Value, list: &str, mapping: &SpanMapping) -> bool {
    let mapped = mapping.apply(item);
    let found = Found::of(&mapped);
    let has = |roles: &[Role]| roles.iter().any(|role| found.get(*role).is_some());
    let has_id = has(&[Role::SpanId, Role::Context]);
    let has_end = has(&[Role::End, Role::Duration]);

    let plain = plain_name(list);
    let is_announced = list == mapping.list().name || plain.ends_with("spans") || plain == "children";
    if is_announced {
        has(&[Role::Status]) || (has_id || has(&[Role::Name])) && (has_end || has(&[Role::Start]))
    } else {
        !mapping.settles(list) && has_id && has(&[Role::Name]) && has(&[Role::Start]) && has_end
    }
}

/// An item with the trace, the parent and the service that it leaves to its holder.
fn below(item: &Value, holder: &Found<'_>, mapping: &SpanMapping) -> Value {
    let id = |span: &Found<'_>, role: Role, in_context: &str| {
        span.get(role).or_else(|| field(span.get(Role::Context)?, in_context)).cloned()
    };
    let mapped = mapping.apply(item);
    let own = Found::of(&mapped);
    // A root may be in its own list.
    let parent =
        id(holder, Role::SpanId, "spanid").filter(|parent| id(&own, Role::SpanId, "spanid").as_ref() != Some(parent));

    let mut pairs: Vec<(Value, Value)> = fields(item).map(|(name, value)| (Value::str(name), value.clone())).collect();
    let mut inherit = |role: Role, name: &str, value: Option<Value>| {
        if let Some(value) = value.filter(|_| own.get(role).is_none()) {
            pairs
                .retain(|(known, _)| known.as_str().is_some_and(|known| known != name && role_of(known) != Some(role)));
            pairs.push((Value::str(name), value));
        }
    };
    inherit(Role::TraceId, mapping.trace_id.as_deref().unwrap_or("trace_id"), id(holder, Role::TraceId, "traceid"));
    inherit(Role::Parent, mapping.parent.as_deref().unwrap_or("parent_span_id"), parent);
    if own.get(Role::Service).or(own.get(Role::Resource)).is_none() {
        inherit(
            Role::Service,
            mapping.service.as_deref().unwrap_or("service_name"),
            holder.get(Role::Service).cloned(),
        );
        inherit(Role::Resource, "resource", holder.get(Role::Resource).cloned());
    }
    Value::Map(pairs.into())
}
