//! What the options of `kv` state about a Redis server: how its keys start, whether it evicts them, and how often clients retry.

use super::{EVICTS, RETRIES};
use crate::history::commands::stored;
use crate::history::{History, Value};
use crate::models::Options;
use crate::models::store::{CONTENTS, entries};
use crate::vocabulary::is_unset;
use std::collections::BTreeMap;

pub(crate) struct Premises {
    /// `None` if the start is unknown.
    contents: Option<BTreeMap<Value, Value>>,
    /// The option `initial`: what a client may report for an absent key, besides null.
    pub(super) absent: Value,
    pub(super) evicts: bool,
    pub(crate) max_retries: i64,
}

impl Premises {
    pub(crate) fn new(history: &History, options: Options<'_>, is_start_known: bool) -> Self {
        let given = options.value(CONTENTS.name);
        let given = entries(&given, |_| false).into_iter().flatten();
        let contents = given.filter_map(|(key, value, _)| Some((as_stored(key), as_stored(value?))));

        Self {
            contents: is_start_known.then(|| contents.collect()),
            absent: as_stored(&options.value("initial")),
            evicts: history.recording().evicts || options.value(EVICTS.name) == Value::Bool(true),
            max_retries: options.whole_number(&RETRIES).unwrap_or(i64::MAX),
        }
    }

    /// The first value of a key, if it is known. Null stands for an absent key.
    pub(super) fn start(&self, key: &Value) -> Option<Value> {
        let stated = self.contents.as_ref()?.get(key);
        Some(stated.or(Some(&self.absent).filter(|initial| !is_unset(initial))).cloned().unwrap_or_default())
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &Value> {
        self.contents.iter().flat_map(BTreeMap::values).chain([&self.absent]).filter(|value| !value.is_nil())
    }
}

fn as_stored(value: &Value) -> Value {
    value.as_str().map_or_else(|| value.clone(), stored)
}
