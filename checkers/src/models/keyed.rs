//! Keys with a model of their own: one that held a value before the recording began, one in an unknown state, or a Redis string.

use super::cas_register::one_value_methods;
use super::kv::Op;
use super::map::ConcurrentMap;
use super::redis::RedisString;
use super::results::with_results;
use super::{Access, AnyModel, BadOption, Call, Kv, Model, ModelEntry, Options, Transitions, Unsupported};
use crate::budget::Stop;
use crate::history::{History, Value};
use crate::specification::{Refused, Replayed};
use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A key that starts with a value. Unlike in [`Kv`], a `delete` does not bring that value back.
#[derive(Clone)]
pub(crate) struct WarmKv {
    pub(crate) initial: Value,
    kv: Kv,
}

impl Model for WarmKv {
    type State = Value;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        self.kv.parse(call)
    }

    one_value_methods!();
}

impl ModelEntry {
    /// Whether each object is a key or register, whose whole state is one value.
    pub(crate) fn holds_one_value(&self) -> bool {
        matches!(self.family, "register" | "kv" | "map")
    }

    /// The model of one such object if it starts with a value.
    pub(crate) fn holding(
        &self,
        start: &Value,
        options: Options<'_>,
        has_deletes: bool,
    ) -> Result<Box<dyn AnyModel>, BadOption> {
        let map = match self.family {
            "map" => Some(ConcurrentMap::new(&options)?),
            "kv" => Some(ConcurrentMap::of_kv(&options)?).filter(ConcurrentMap::checks_deletes),
            _ => None,
        };
        if let Some(map) = map.map(|map| map.holding(start.clone())) {
            return with_results(&options, map.clone(), map);
        }

        if has_deletes {
            let model = WarmKv { initial: start.clone(), kv: Kv { initial: options.value("initial") } };
            return with_results(&options, model.clone(), model);
        }

        // The key is never absent, so the ordinary model and all its fast methods apply.
        (self.build)(&Options(&[options.0, &[("initial".to_owned(), start.clone())]].concat()))
    }
}

/// A model in which some keys have their own.
pub(crate) struct KeyModels {
    /// The model of all other keys. It also parses operations, which does not depend on the start.
    pub(crate) shared: Arc<dyn AnyModel>,
    pub(crate) own: BTreeMap<Value, Arc<dyn AnyModel>>,
}

impl dyn AnyModel + '_ {
    /// The model of a key that starts absent.
    pub(crate) fn cold(&self) -> &dyn AnyModel {
        self.as_any().downcast_ref::<KeyModels>().map_or(self, |keys| keys.shared.cold())
    }

    /// The model of one key.
    pub(crate) fn of_key(&self, key: &Value) -> &dyn AnyModel {
        self.as_any().downcast_ref::<KeyModels>().map_or(self, |keys| keys.of(key))
    }
}

impl KeyModels {
    fn parser(&self, history: &History, index: u32) -> &dyn AnyModel {
        let own = history.has_commands().then(|| self.of(&history.operation(index).key));
        own.filter(|model| model.as_any().is::<RedisString>()).unwrap_or(self.shared.cold())
    }

    fn of(&self, key: &Value) -> &dyn AnyModel {
        self.own.get(key).unwrap_or(&self.shared).of_key(key)
    }

    pub(crate) fn of_operations(&self, history: &History, indices: &[u32]) -> &dyn AnyModel {
        indices.first().map_or(self.shared.cold(), |&index| self.of(&history.operation(index).key))
    }
}

impl AnyModel for KeyModels {
    fn prepare<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
        self.of_operations(history, indices).prepare(history, indices, stop)
    }

    fn execute(&self, history: &History, order: &[u32], is_exhaustive: bool, stop: &Stop) -> Replayed {
        self.of_operations(history, order).execute(history, order, is_exhaustive, stop)
    }

    fn footprint(&self, history: &History, index: u32) -> Result<Option<Vec<Access>>, Unsupported> {
        self.parser(history, index).footprint(history, index)
    }

    fn only_reads(&self, history: &History, index: u32) -> Result<bool, Unsupported> {
        self.parser(history, index).only_reads(history, index)
    }

    fn footprints(&self, history: &History, indices: &[u32]) -> Result<Vec<Option<Vec<Access>>>, Refused> {
        self.of_operations(history, indices).footprints(history, indices)
    }

    fn moved(&self, history: &History, index: u32) -> Option<(Value, bool)> {
        self.shared.moved(history, index)
    }

    fn is_read(&self, call: &Call<'_>) -> Result<bool, Unsupported> {
        self.shared.is_read(call)
    }

    fn blank(&self) -> Value {
        self.shared.blank()
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
