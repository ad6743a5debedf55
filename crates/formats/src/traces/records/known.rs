//! A span whose reader knows the role of each field, so that none is looked for by its name.

use super::roles::{Found, Role};
use crate::text::times::TimeUnit;
use causet_checkers::history::Value;

/// The values are spelled as in any other record, and null if they are absent.
#[derive(Default)]
pub(crate) struct KnownSpan {
    pub(crate) trace_id: Value,
    pub(crate) span_id: Value,
    pub(crate) parent_id: Value,
    pub(crate) name: Value,
    pub(crate) service: Value,
    pub(crate) start_ns: Value,
    pub(crate) end_ns: Value,
    pub(crate) status: Value,
    pub(crate) message: Value,
    /// Flags or messages, each of which may say that the span failed.
    pub(crate) errors: Vec<Value>,
    pub(crate) attributes: Value,
    pub(crate) events: Value,
    pub(crate) links: Value,
}

impl KnownSpan {
    pub(super) fn by_role(&self) -> Found<'_> {
        let mut found = Found::of(&Value::Nil);
        for (role, name, value) in [
            (Role::TraceId, "trace_id", &self.trace_id),
            (Role::SpanId, "span_id", &self.span_id),
            (Role::Parent, "parent_id", &self.parent_id),
            (Role::Name, "name", &self.name),
            (Role::Service, "service", &self.service),
            (Role::Start, "start_ns", &self.start_ns),
            (Role::End, "end_ns", &self.end_ns),
            (Role::Message, "message", &self.message),
            (Role::Events, "events", &self.events),
            (Role::Links, "links", &self.links),
        ] {
            found.slots[role as usize] = Some((0, name, value, Some(TimeUnit::Nanoseconds)));
        }

        found.statuses.push(("status", &self.status));
        found.attributes.push(("attributes", &self.attributes));
        found.others.extend(self.errors.iter().map(|error| ("has_error", error)));
        found
    }
}
