//! Models that are not in the registry.

use super::{Prepared, Query, QueryError, by_key, everything, prepare};
use crate::history::{History, Value};
use crate::models::{AnyModel, Example, Model, ModelEntry};
use crate::properties::Object;
use crate::specification::call;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Without functions and options, nothing is inferred about results or initial values.
static ENTRY: ModelEntry = ModelEntry {
    id: "custom",
    summary: "a model that is not in the registry",
    documentation: "",
    example: Example { history: "", verdict: "holds" },
    functions: &[],
    options: &[],
    per_key: true,
    family: "custom",
    build: |_| Err(("model", "one of the registry")),
};

/// A model of your own, with everything that a [`Query`] offers: properties, uncertain clocks, limits and replays.
///
/// ```
/// # use causet_checkers::{CustomModel, Query, history::{Completion, HistoryBuilder, Value}, models::Register};
/// # let mut history = HistoryBuilder::new();
/// # history.invoke("ann", "read", Value::Nil, Value::Nil, None)?;
/// # history.complete("ann", "read", Completion::Ok(Value::Int(2)), None)?;
/// # let history = history.finish();
/// let (model, query) = (CustomModel::new(Register { initial: Value::Int(2) }), Query::default());
/// assert_eq!(model.prepare(&history, &query).check("sequential")?.verdict.id(), "holds");
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct CustomModel {
    pub(super) build: Arc<dyn Fn() -> Box<dyn AnyModel> + Send + Sync>,
    objects: Option<Arc<[Object]>>,
    /// Whether the model needs only an operation's call, and not its index, key, times or fields.
    pub(super) needs_only_call: fn(&dyn AnyModel, &History, u32) -> bool,
}

fn needs_only_call<M: Model>(model: &dyn AnyModel, history: &History, index: u32) -> bool {
    model.as_any().downcast_ref::<M>().is_some_and(|model| {
        model.parse(&call(history, index)).is_ok_and(|op| model.parse_recorded(history, index) == Ok(op))
    })
}

impl CustomModel {
    /// Each key is an independent object, unless the query says otherwise.
    pub fn new(model: impl Model + Clone) -> Self {
        Self::of(model)
    }

    /// [`Self::new`] with a name for the model's type.
    fn of<M: Model + Clone>(model: M) -> Self {
        Self { build: Arc::new(move || Box::new(model.clone())), objects: None, needs_only_call: needs_only_call::<M> }
    }

    /// Splits one history by these values instead of its keys: one for each of its [operations](History::operations).
    #[must_use]
    pub fn with_partitions(self, partitions: impl IntoIterator<Item = Value>) -> Self {
        let mut objects: BTreeMap<Value, Vec<u32>> = BTreeMap::new();
        (0..).zip(partitions).for_each(|(index, partition)| objects.entry(partition).or_default().push(index));
        Self { objects: Some(objects.into_iter().collect()), ..self }
    }

    /// Prepares a history for checks against this model. The model and the options of the query are not used.
    ///
    /// # Panics
    /// If the partitions are those of a history of another length.
    pub fn prepare<'a>(&self, history: &'a History, query: &'a Query<'a>) -> Prepared<'a> {
        let objects = match &self.objects {
            Some(objects) => objects.to_vec(),
            None if query.per_key => by_key(history),
            None => vec![everything(history)],
        };
        let covered: usize = objects.iter().map(|(_, indices)| indices.len()).sum();
        assert_eq!(covered, history.len(), "every operation has a partition");
        Prepared { custom: Some(self.clone()), ..Prepared::new(history, query, &ENTRY, (self.build)().into(), objects) }
    }
}

impl Prepared<'_> {
    /// Prepares the same operations for the same model again, with other times or other limits.
    ///
    /// # Errors
    /// [`QueryError`], if the query is invalid.
    pub fn again<'b>(&self, history: &'b History, query: &'b Query<'b>) -> Result<Prepared<'b>, QueryError> {
        match &self.custom {
            Some(custom) => Ok(custom.prepare(history, query)),
            None => prepare(history, query),
        }
    }
}
