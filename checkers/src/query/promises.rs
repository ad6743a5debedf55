//! Histories in which clients choose a consistency level for each operation.
//!
//! No one property describes such a history: a weak read may be stale, which is no fault of the strong reads. So each operation
//! [declares](Declaration) what is promised for it, and each promised property is checked on its own part of the history:
//!
//! | operation | in the part |
//! |---|---|
//! | the property is promised for it | with its response |
//! | a linearizable final read, for `eventual` | with its response |
//! | any other read | omitted: it changes nothing, and its own promise judges its result |
//! | a write with a stronger promise | with its response: a client may rely on it at any weaker level |
//! | any other write | pending: a read may return its value, but nothing says when it becomes visible |
//!
//! `eventual` has only the keys with final reads. Without a pause before them, replicas may differ for good reasons.

use super::infer;
use crate::budget::Stop;
use crate::history::{Declaration, History, Selected, Status, Value};
use crate::models::{self, Call, Options};
use crate::properties::{self, linearizability, strongest};
use crate::suggest::no_such;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

const EVENTUAL: &str = "eventual";

/// A property that is promised for an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub struct Promised {
    /// `None`: the model of the whole history.
    pub model: Option<&'static str>,
    pub property: &'static str,
}

/// Why a text is no promise.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum PromiseError {
    UnknownModel(String),
    UnknownProperty(String),
}

impl Promised {
    /// The promise of an operation whose result no property describes.
    pub const NOTHING: &'static str = "none";

    /// Reads a list such as `serializable` or `kv:read-your-writes,kv:monotonic-reads`.
    ///
    /// # Errors
    /// It names a model or a property that does not exist.
    pub fn parse(text: &str) -> Result<Vec<Self>, PromiseError> {
        if text == Self::NOTHING {
            return Ok(Vec::new());
        }
        text.split(',').map(Self::parse_one).collect()
    }

    fn parse_one(text: &str) -> Result<Self, PromiseError> {
        let (model, property) = match text.split_once(':') {
            Some((model, property)) => (Some(model.trim()), property.trim()),
            None => (None, text.trim()),
        };
        let model = model.map(|name| models::find(name).ok_or_else(|| PromiseError::UnknownModel(name.to_owned())));

        // `strongest` passes if any level holds, so it promises nothing.
        let known = properties::find(property).filter(|entry| entry.id != strongest::ID);
        let property = known.ok_or_else(|| PromiseError::UnknownProperty(property.to_owned()))?.id;
        Ok(Self { model: model.transpose()?.map(|entry| entry.id), property })
    }

    /// Whether a write with this promise is certainly visible to the operations with another one.
    fn extends_to(self, other: Self) -> bool {
        self.property == linearizability::ENTRY.id
            || other.property == EVENTUAL
            || strongest::implies(self.property, other.property)
    }

    fn has_function(self, name: &str) -> bool {
        let model = self.model.and_then(models::find);
        model.is_none_or(|model| model.functions.iter().any(|function| function.name == name))
    }
}

impl fmt::Display for PromiseError {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(&match self {
            Self::UnknownModel(name) => no_such("model", name, models::all().iter().map(|model| model.id)),
            Self::UnknownProperty(name) => {
                let known = properties::all().iter().map(|property| property.id);
                no_such("property", name, known.filter(|id| *id != strongest::ID))
            }
        })
    }
}

impl std::error::Error for PromiseError {}

/// A history with what is promised for each of its operations.
#[doc(hidden)]
pub struct PromisedHistory<'a> {
    history: &'a History,
    /// By the text of a declaration; `None` stands for the operations without one.
    promises: BTreeMap<Option<&'a str>, Vec<Promised>>,
    /// The model of the promises that name none, if it is known.
    model: Option<&'static str>,
    keys_with_final_reads: BTreeSet<&'a Value>,
}

impl<'a> PromisedHistory<'a> {
    /// `model` replaces the declared ones. Operations without a valid declaration get the properties in `default`.
    pub fn new(history: &'a History, model: Option<&str>, default: &[&str]) -> Self {
        let mut promises = BTreeMap::new();
        let mut keys_with_final_reads = BTreeSet::new();
        for index in 0..history.len() + history.failed() {
            let Declaration { promise, is_final, .. } = history.declaration(index);
            let own: &Vec<Promised> = promises.entry(promise).or_insert_with(|| {
                let declared = promise.and_then(|text| Promised::parse(text).ok());
                declared.unwrap_or_else(|| default.iter().filter_map(|id| Promised::parse_one(id).ok()).collect())
            });
            if is_final && own.iter().any(|promised| promised.property == EVENTUAL) {
                keys_with_final_reads.insert(&history.operation(index as u32).key);
            }
        }

        let given = model.and_then(models::find).map(|entry| entry.id);
        let mut promised = Self { history, promises, model: given, keys_with_final_reads };
        promised.model = given.or_else(|| promised.model_of_the_rest());
        for each in promised.promises.values_mut().flatten() {
            each.model = given.or(each.model).or(promised.model);
        }
        promised
    }

    /// The model of the operations whose promise names none: a declared one that has them all, or else the inferred one.
    fn model_of_the_rest(&self) -> Option<&'static str> {
        let lacks_model = |index| self.promises_of(index).iter().all(|promised| promised.model.is_none());
        let rest = self.history.select(|index| if lacks_model(index) { Selected::Whole } else { Selected::Omitted });

        let mut declared = self.promises.values().flatten().filter(|promised| promised.model.is_some());
        match declared.find(|promised| rest.functions().iter().all(|function| promised.has_function(function))) {
            Some(promised) => promised.model,
            None => infer::model(&rest, Options(&[]), &Stop::default()).ok().map(|entry| entry.id),
        }
    }

    /// What can be checked, in the order of the registry of properties.
    pub fn checks(&self) -> Vec<Promised> {
        let mut checks = BTreeSet::new();
        for index in self.indices() {
            checks.extend(self.checks_of(index));
        }
        let in_order = properties::all().iter().flat_map(|entry| checks.iter().filter(|it| it.property == entry.id));
        in_order.copied().collect()
    }

    /// The number of operations that may have happened, but have no promise of which `is_checked` is true.
    pub fn unchecked(&self, is_checked: impl Fn(Promised) -> bool) -> u64 {
        (0..self.history.len()).filter(|&index| !self.checks_of(index).any(&is_checked)).count() as u64
    }

    /// The history that must have a property. Without a model in `check`, it has the operations of all models.
    pub fn part(&self, check: Promised) -> History {
        self.history.select(|index| self.role(index, check))
    }

    fn indices(&self) -> std::ops::Range<usize> {
        0..self.history.len() + self.history.failed()
    }

    fn promises_of(&self, index: usize) -> &[Promised] {
        &self.promises[&self.history.declaration(index).promise]
    }

    fn checks_of(&self, index: usize) -> impl Iterator<Item = Promised> {
        self.promises_of(index).iter().copied().filter(move |promised| self.can_decide(*promised, index))
    }

    fn can_decide(&self, promised: Promised, index: usize) -> bool {
        promised.property != EVENTUAL || self.keys_with_final_reads.contains(&self.history.operation(index as u32).key)
    }

    fn role(&self, index: usize, check: Promised) -> Selected {
        let own = self.promises_of(index);
        let function = self.history.function(index);

        // An operation that only its own model has is about another object.
        let is_foreign = !check.has_function(function) && own.iter().any(|promised| promised.has_function(function));
        if is_foreign || !self.can_decide(check, index) {
            return Selected::Omitted;
        }

        let is_same = |promised: &Promised| {
            promised.property == check.property && (check.model.is_none() || promised.model == check.model)
        };
        // Replicas must reach what a final read at a stronger level saw.
        let is_final = check.property == EVENTUAL && self.history.declaration(index).is_final;
        if own.iter().any(is_same) || is_final && own.iter().any(|it| it.property == linearizability::ENTRY.id) {
            Selected::Whole
        } else if self.only_reads(index, check.model.or(own.first().and_then(|promised| promised.model))) {
            Selected::Omitted
        } else if own.iter().any(|promised| promised.extends_to(check)) {
            Selected::Whole
        } else {
            Selected::Pending
        }
    }

    /// False if the model is unknown, which is safe: a pending read explains nothing, and violates nothing.
    fn only_reads(&self, index: usize, model: Option<&str>) -> bool {
        let operation = self.history.operation(index as u32);
        let output = (operation.status == Status::Ok).then_some(&operation.output);
        let call = Call { function: self.history.function(index), input: &operation.input, output, process: 0 };
        model.or(self.model).and_then(models::find).is_some_and(|model| model.only_reads(&call))
    }
}
