//! Objects and lists that a store's model takes for the written value. They may be the arguments of the call instead, with a
//! condition among them. Only a read that returns one whole shows that its parts are data.

use super::Prepared;
use crate::history::{Operation, Value};
use crate::models::{Options, wrapped_value};
use crate::vocabulary::fields::{CONDITION, CONTENT, IF_NONE_MATCH, VERSION};
use crate::vocabulary::{has_condition, parts};
use std::collections::{BTreeMap, BTreeSet};

/// Removes a value, and all that it contains. Readers have limited the depth.
fn remove_seen(seen: &Value, unseen: &mut BTreeSet<&Value>) {
    match seen {
        Value::Map(pairs) => pairs.iter().for_each(|(_, part)| remove_seen(part, unseen)),
        Value::List(items) => items.iter().for_each(|part| remove_seen(part, unseen)),
        _ => return,
    }
    unseen.remove(seen);
}

/// The names of the fields, or `*` for the items of a list.
fn names(document: &Value) -> Vec<&str> {
    match document {
        Value::Map(pairs) => pairs.iter().filter_map(|(name, _)| name.as_str()).collect(),
        _ => vec!["*"],
    }
}

impl Prepared<'_> {
    /// The parts of written values that no result shows to be stored, each with the first operation that has it.
    #[doc(hidden)]
    pub fn unconfirmed_parts(&self) -> BTreeMap<&str, u32> {
        let history = self.history;
        let stores_values = matches!(self.entry.id, "register" | "cas-register" | "kv" | "map" | "versioned-kv");
        if !stores_values || history.has_whole_values() {
            return BTreeMap::new();
        }

        let all = (0..).zip(history.operations());
        let document = |(index, op)| Some((index, written_document(self, history.function(index as usize), op)?));
        let written: Vec<(u32, &Value)> = all.filter_map(document).collect();
        let mut unseen: BTreeSet<&Value> = written.iter().map(|(_, value)| *value).collect();
        // A change may just repeat its input.
        let results =
            history.operations().iter().take_while(|_| !written.is_empty()).filter(|op| op.output != op.input);
        results.for_each(|op| remove_seen(&op.output, &mut unseen));
        let seen = written.iter().filter(|(_, value)| !unseen.contains(value));
        let mut stored: BTreeSet<&str> = seen.flat_map(|(_, value)| names(value)).collect();
        // Items have no names, so a list that was read vouches for others only if the recorder writes nothing but lists.
        let is_other_write = |(index, op): (usize, &Operation)| {
            matches!(history.function(index), "put" | "write")
                && !op.input.is_nil()
                && written_document(self, "put", op).is_none()
        };
        if unseen.iter().any(|value| value.as_list().is_some())
            && history.operations().iter().enumerate().any(is_other_write)
        {
            stored.remove("*");
        }
        let all = written.iter().rev().flat_map(|(index, value)| names(value).into_iter().map(|name| (name, *index)));
        all.filter(|(name, _)| !stored.contains(name)).collect()
    }
}

fn written_document<'o>(check: &Prepared<'_>, function: &str, op: &'o Operation) -> Option<&'o Value> {
    let unwraps = Options(&check.options).get("inputs").and_then(Value::as_str) == Some("wrapped");
    let value = match (check.entry.id, function, op.input.as_pair()) {
        ("versioned-kv", _, Some((Value::Nil, _))) => return None,
        ("versioned-kv", ..) if has_condition(&op.input) => {
            parts(&op.input, [CONTENT, CONDITION, VERSION, IF_NONE_MATCH])?[0]?
        }
        ("versioned-kv", "put" | "write", _) if unwraps => wrapped_value(&op.input).unwrap_or(&op.input),
        (_, "cas", pair) => pair?.1,
        (_, "put" | "write", _) => &op.input,
        _ => return None,
    };
    matches!(value, Value::Map(_) | Value::List(_)).then_some(value)
}
