//! The reads and changes of state that servers share.

use super::values::contains;
use causet_checkers::history::Value;
use causet_execution::execution::{Act, EventId, Execution, Party};
use causet_formats::json_value;

pub(super) fn is_service(execution: &Execution<'_>, node: Party) -> bool {
    execution.is_service(node)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Read,
    Write,
    /// A compare-and-set that succeeded.
    Swap,
    /// A write or a compare-and-set that failed.
    Refused,
}

#[derive(Clone, Debug)]
pub(super) struct Access {
    pub kind: Kind,
    pub by: Party,
    pub service: Party,
    pub key: Value,
    /// What was read or written, nil if the key was absent; or what a refused compare-and-set expected.
    pub value: Value,
    /// When the node sent the request, when the service received it, and when it replied.
    pub sent: EventId,
    pub request: EventId,
    pub reply: EventId,
    /// The last write to the key before it.
    pub previous: Option<usize>,
}

impl Access {
    /// The event whose content has the value.
    pub(super) fn content(&self) -> EventId {
        if self.kind == Kind::Read { self.reply } else { self.request }
    }

    pub(super) fn is_change(&self) -> bool {
        matches!(self.kind, Kind::Write | Kind::Swap)
    }
}

/// The accesses of a run, in the order of the services.
pub(super) struct SharedState(pub Vec<Access>);

pub(super) fn field(execution: &Execution<'_>, event: EventId, name: &str) -> Option<Value> {
    let Value::Map(fields) = json_value(execution.content(event))? else { return None };
    fields.iter().find(|(known, _)| known.as_str() == Some(name)).map(|(_, value)| value.clone())
}

pub(super) fn access(execution: &Execution<'_>, request: EventId) -> Option<Access> {
    let event = &execution.events[request];
    let reply = execution.within(event.activity).find(|id| execution.events[*id].act == Act::Send)?;
    let (kind, value) = match (event.label, execution.events[reply].label) {
        ("read", "read_ok") => (Kind::Read, field(execution, reply, "value")?),
        ("read", _) => (Kind::Read, Value::Nil),
        ("write", "write_ok") => (Kind::Write, field(execution, request, "value")?),
        ("cas", "cas_ok") => (Kind::Swap, field(execution, request, "to")?),
        ("write" | "cas", _) => (Kind::Refused, field(execution, request, "from").unwrap_or_default()),
        _ => return None,
    };
    let (by, key) = (execution.sender(request)?, field(execution, request, "key")?);
    Some(Access { kind, by, service: event.node, key, value, sent: event.peer?, request, reply, previous: None })
}

/// Whether a service received a compare-and-set that did not store a value, and so at most named it.
pub(super) fn only_names(execution: &Execution<'_>, request: EventId, value: &Value) -> bool {
    let event = &execution.events[request];
    let is_stored = |swap: Access| swap.is_change() && contains(&swap.value, value);
    event.label == "cas" && is_service(execution, event.node) && !access(execution, request).is_none_or(is_stored)
}
