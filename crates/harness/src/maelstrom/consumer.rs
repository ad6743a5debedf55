//! The client of the workload `kafka`: it keeps its position in each assigned log, and commits what it has polled.

use super::requests::{RawResponse, to_json};
use crate::runner::CallError;
use causet_checkers::history::Value;
use causet_systems::node::ClientOperation;
use serde_json::{Value as Json, json};
use std::collections::BTreeMap;

/// Sends the body of a request, and returns the response if it has the right type.
type Ask<'a> = &'a mut dyn FnMut(Json) -> Result<RawResponse, CallError>;

/// By assigned key: the next offset to poll. Only an operation that succeeds changes it.
#[derive(Default)]
pub(super) struct Consumer(BTreeMap<String, i64>);

impl Consumer {
    /// Performs an operation of the model `kafka`.
    pub(super) fn perform(&mut self, operation: &ClientOperation, ask: Ask<'_>) -> Result<Value, CallError> {
        let items = operation.input.as_list().unwrap_or_default();
        let step = match (&*operation.function, items.first().and_then(Value::as_list)) {
            ("assign", _) => return self.assign(items, ask),
            ("poll", _) => Value::list([Value::str("poll"), self.poll(ask)?]),
            (_, Some([send, key, message])) => {
                let response = ask(json!({"type": "send", "key": to_json(key), "msg": to_json(message)}))?;
                let offset = response.field("offset", "an integer", |offset| offset.as_int().is_some())?;
                Value::list([send.clone(), key.clone(), Value::list([offset, message.clone()])])
            }
            (function, _) => return Err(CallError::Fatal(format!("the workload kafka has no such `{function}`"))),
        };
        Ok(Value::list([step]))
    }

    /// Maelstrom asks for the committed offsets, but begins a new key at 0 all the same.
    fn assign(&mut self, keys: &[Value], ask: Ask<'_>) -> Result<Value, CallError> {
        let keys: Vec<&str> = keys.iter().filter_map(Value::as_str).collect();
        if !keys.is_empty() {
            let are_offsets = |offsets: &Value| entries(offsets).is_some_and(|all| all.iter().all(is_offset));
            let response = ask(json!({"type": "list_committed_offsets", "keys": keys}))?;
            response.field("offsets", "an object of integers", are_offsets)?;
        }
        self.0 = keys.into_iter().map(|key| (key.to_owned(), self.0.get(key).copied().unwrap_or(0))).collect();
        Ok(Value::Nil)
    }

    fn poll(&mut self, ask: Ask<'_>) -> Result<Value, CallError> {
        let response = ask(json!({"type": "poll", "offsets": self.0}))?;
        let expected = "an object of lists of [offset, message]";
        let batches = response.field("msgs", expected, |batches| highest_offsets(batches).is_some())?;
        let highest = highest_offsets(&batches).unwrap_or_default();
        if !highest.is_empty() {
            ask(json!({"type": "commit_offsets", "offsets": highest}))?;
        }
        for (key, offset) in highest {
            let next = self.0.entry(key.to_owned()).or_default();
            *next = offset.saturating_add(1).max(*next);
        }
        Ok(if batches.is_nil() { Value::map([]) } else { batches })
    }
}

fn is_offset((_, offset): &(Value, Value)) -> bool {
    offset.as_int().is_some()
}

/// Go writes an empty map as null.
fn entries(object: &Value) -> Option<&[(Value, Value)]> {
    match object {
        Value::Map(entries) => Some(entries),
        other => other.is_nil().then_some(&[]),
    }
}

/// By key with messages: the highest offset. `None` if these are no batches of messages.
fn highest_offsets(batches: &Value) -> Option<BTreeMap<&str, i64>> {
    let mut highest = BTreeMap::new();
    for (key, batch) in entries(batches)?.iter().filter(|(_, batch)| !batch.is_nil()) {
        for message in batch.as_list()? {
            let offset = message.as_pair()?.0.as_int()?;
            let known = highest.entry(key.as_str()?).or_insert(offset);
            *known = offset.max(*known);
        }
    }
    Some(highest)
}
