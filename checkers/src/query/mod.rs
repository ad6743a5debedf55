//! Runs a query on a history: selects the model, and splits the history by key. [`decide`] has the way from there to the verdict.

mod allowed;
mod ambiguities;
mod anomalies;
mod clocks;
mod collections;
mod conditions;
mod custom;
mod decide;
mod digested;
mod documents;
mod excerpt;
mod first_reads;
mod gaps;
#[doc(hidden)]
pub mod guesses;
mod happens_before;
mod infer;
mod initial;
mod inserts;
mod lattice;
mod left_over;
mod members;
pub mod names;
mod objects;
mod promises;
mod proof;
mod questions;
mod recheck;
mod recorded;
mod redis;
mod replay;
mod results;
mod rounds;
mod shapes;
mod spelling;
mod starts;
mod surroundings;
mod transactions;
mod turns;
mod warnings;
mod younger;

pub use clocks::{ClockBounds, Clocks};
pub use custom::CustomModel;
#[doc(hidden)]
pub use gaps::OFFSETS;
pub(crate) use gaps::unknown_change;
pub use happens_before::HappensBefore;
#[doc(hidden)]
pub use initial::OpenStart;
#[doc(hidden)]
pub use promises::{PromiseError, Promised, PromisedHistory};
#[doc(hidden)]
pub use redis::PlainHistory;
pub use replay::Replay;
pub(crate) use starts::EARLIER;
#[doc(hidden)]
pub use surroundings::{SilentInstance, Surroundings};
pub use warnings::Caveat;

use crate::budget::{Budget, Shrink};
use crate::explain::{Style, text};
use crate::history::{History, Value};
use crate::isolation::IsolationAnalysis;
use crate::models::store::{CONTENTS, Store, first_contents};
use crate::models::{self, AnyModel, KeyModels, Model, ModelEntry, Options, Unsupported};
use crate::properties::{self, Object, Standing, Subject, linearizability, strongest};
use crate::suggest::{no_such, suggest};
use crate::verdict::{Outcome, Verdict, Witness};
use allowed::Allowed;
use first_reads::FirstReads;
use lattice::Level;
use objects::{by_key, everything};
use recheck::recheck;
use recorded::Recorded;
use rounds::{AFTER_VIOLATION, decide_all};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock};

const QUEUES: &str = "`fifo-queue`, `unordered-queue`, or `total-queue` for Jepsen's check that nothing is lost";

/// A query: which model and property to check, and how.
#[derive(Clone, Debug)]
pub struct Query<'a> {
    /// The model's id; `None`: inferred from the history.
    pub model: Option<&'a str>,
    /// The model's options by name, such as `initial`.
    pub options: &'a [(String, Value)],
    /// The property's id.
    pub property: &'a str,
    /// Whether each key is an independent object (if the model supports that).
    pub per_key: bool,
    /// How much effort to spend on minimizing counterexamples.
    pub shrink: Shrink,
    /// Whether to stop at the first key, in order of the keys, that violates the property; later keys are not checked.
    pub fail_fast: bool,
    /// Whether the initial state given by the model and its options is certain, even if the history does not state it.
    /// Otherwise a violation that a different initial state would explain is reported as unknown.
    pub start_is_known: bool,
    /// A guess about all keys is for the caller to try if the history has only some of them.
    #[doc(hidden)]
    pub guessing: guesses::Guessing,
    /// Limits.
    pub budget: Budget,
}

impl Default for Query<'_> {
    fn default() -> Self {
        Self {
            model: None,
            options: &[],
            property: "linearizable",
            per_key: true,
            shrink: Shrink::Auto,
            fail_fast: false,
            start_is_known: false,
            guessing: guesses::Guessing::All,
            budget: Budget::default(),
        }
    }
}

/// Why a query is invalid. The message lists the valid alternatives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueryError {
    /// No model has this id.
    UnknownModel {
        /// The unknown id.
        name: String,
        /// All ids of models.
        known: Vec<&'static str>,
    },
    /// Tools use this name for different models.
    AmbiguousName {
        /// The name.
        name: &'static str,
        /// What it may mean.
        choices: &'static str,
    },
    /// No property has this id.
    UnknownProperty {
        /// The unknown id.
        name: String,
        /// All ids of properties.
        known: Vec<&'static str>,
    },
    /// The model has no such option.
    UnknownOption {
        /// Id of the model.
        model: &'static str,
        /// The unknown option.
        name: String,
        /// The options of the model.
        known: Vec<&'static str>,
    },
    /// The option's value has the wrong kind.
    BadOption {
        /// Id of the model.
        model: &'static str,
        /// The option.
        name: &'static str,
        /// The values that it accepts.
        expected: &'static str,
    },
    /// The history fits several models, or none; these are the candidates.
    AmbiguousModel {
        /// The functions in the history.
        functions: Vec<String>,
        /// The models that have these functions.
        candidates: Vec<&'static str>,
    },
    /// The history has no such process.
    UnknownProcess {
        /// The unknown name.
        name: String,
        /// The processes of the history.
        known: Vec<String>,
    },
}

impl fmt::Display for QueryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnknownModel { name, known } => f.write_str(&no_such("model", name, known.iter().copied())),
            Self::AmbiguousName { name, choices } => write!(f, "the model `{name}` is ambiguous; choose {choices}"),
            Self::UnknownProperty { name, known } => f.write_str(&no_such("property", name, known.iter().copied())),
            Self::UnknownOption { model, name, known } if known.is_empty() => {
                write!(f, "model `{model}` has no options, and so no `{name}`")
            }
            Self::UnknownOption { model, name, known } => {
                write!(f, "model `{model}` has no option `{name}`{}", suggest(name, known.iter().copied()))
            }
            Self::BadOption { model, name, expected } => {
                write!(f, "option `{name}` of model `{model}` must be {expected}")
            }
            Self::AmbiguousModel { functions, candidates } if candidates.is_empty() => {
                write!(f, "no model has all of these operations: {}", functions.join(", "))
            }
            Self::AmbiguousModel { functions, candidates } => {
                let (functions, candidates) = (functions.join(", "), candidates.join(", "));
                write!(f, "the operations {functions} fit several models; choose one: {candidates}")
            }
            Self::UnknownProcess { name, known } => {
                write!(f, "the history has no process `{name}`{}", suggest(name, known.iter().map(String::as_str)))
            }
        }
    }
}

impl std::error::Error for QueryError {}

/// A history that is prepared for checks of several properties: the model is selected, and the operations are split by
/// key.
///
/// ```
/// # use causet_checkers::{Query, history::{Completion, HistoryBuilder, Value}, prepare};
/// # let mut history = HistoryBuilder::new();
/// # history.invoke("ann", "read", Value::Nil, Value::Nil, None)?;
/// # history.complete("ann", "read", Completion::Ok(Value::Nil), None)?;
/// # let history = history.finish();
/// let query = Query { model: Some("register"), ..Query::default() };
/// let prepared = prepare(&history, &query)?;
/// for property in causet_checkers::properties::all() {
///     let outcome = prepared.check(property.id)?;
///     println!("{}: {}", property.id, outcome.verdict.id());
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Prepared<'a> {
    pub(crate) history: &'a History,
    pub(crate) query: &'a Query<'a>,
    pub(crate) entry: &'static ModelEntry,
    /// The options of the query, and those that follow from the history.
    options: Vec<(String, Value)>,
    model: Arc<dyn AnyModel>,
    /// The model, if it is not in the registry.
    custom: Option<CustomModel>,
    objects: Vec<Object>,
    recorded: Recorded,
    /// How the keys of a running system seem to have started. The model starts them so.
    first_reads: FirstReads,
    starts: starts::Starts,
    /// Shared by all isolation levels; computed when the first of them is checked.
    transactions: OnceLock<Result<IsolationAnalysis<'a>, Unsupported>>,
    /// By level: the result of a short search, made because it could settle another level.
    trials: Mutex<BTreeMap<&'static str, Outcome>>,
}

/// Selects the model of a history and splits its operations by key. See [`crate::prepare`].
pub(crate) fn prepare<'a>(history: &'a History, query: &'a Query<'a>) -> Result<Prepared<'a>, QueryError> {
    let entry = match query.model {
        None => infer::model(history, Options(query.options), &query.budget.stop)?,
        Some(models::JEPSEN_QUEUE) => {
            return Err(QueryError::AmbiguousName { name: models::JEPSEN_QUEUE, choices: QUEUES });
        }
        Some(name) => models::find(name).ok_or_else(|| QueryError::UnknownModel {
            name: name.into(),
            known: models::all().iter().map(|entry| entry.id).collect(),
        })?,
    };
    let mut options = query.options.to_vec();
    // An initial value in the history applies unless the caller sets another one.
    if let Some(initial) = history.initial()
        && Options(&options).get("initial").is_none()
        && entry.has_option("initial")
    {
        options.push(("initial".into(), initial.clone()));
    }
    if history.recording().is_excerpt {
        options.retain(|(name, value)| !initial::is_void_in_excerpt(entry, name, value));
    }
    let is_joined = history.joins_keys() && entry.has_option(CONTENTS.name);
    let mut objects =
        if query.per_key && entry.per_key && !is_joined { by_key(history) } else { vec![everything(history)] };
    let recorded = Recorded::new(history, entry, &mut options, &mut objects);
    let model = build(entry, Options(&options), history)?;
    let mut prepared = Prepared { options, recorded, ..Prepared::new(history, query, entry, model, objects) };

    // The keys that only listings show join those listings, so the groups depend on this guess.
    if prepared.starts_unknown()
        && let Some(contents) = first_contents(&*prepared.model, history, &[]).pop()
        && let Some(warm) = prepared.starting_with(CONTENTS.name, &contents)
    {
        prepared.model = warm;
    }
    if let Some(store) = prepared.model.as_any().downcast_ref::<Store>().filter(|_| is_joined && query.per_key) {
        prepared.objects = store.groups(history, &prepared.objects[0].1);
        prepared.recorded.spread_doubts(&prepared.objects);
    }

    let mut own = prepared.commands().models(!prepared.is_start_open());
    if prepared.starts_unknown() && prepared.has_single_values() {
        let (first_reads, mut warm) = FirstReads::resolve(&prepared, &|key| !own.contains_key(key), &query.budget);
        prepared.first_reads = first_reads;
        own.append(&mut warm);
    }
    if !own.is_empty() {
        prepared.model = Arc::new(KeyModels { shared: prepared.model, own });
    }
    Ok(prepared)
}

impl<'a> Prepared<'a> {
    /// Without options, and before anything is known about results or starts.
    fn new(
        history: &'a History,
        query: &'a Query<'a>,
        entry: &'static ModelEntry,
        model: Arc<dyn AnyModel>,
        objects: Vec<Object>,
    ) -> Self {
        let (options, custom, recorded, first_reads, starts, transactions, trials) = Default::default();
        Self {
            history,
            query,
            entry,
            options,
            model,
            custom,
            objects,
            recorded,
            first_reads,
            starts,
            transactions,
            trials,
        }
    }
}

impl Prepared<'_> {
    /// Checks the history against a property.
    ///
    /// # Errors
    /// [`QueryError::UnknownProperty`].
    pub fn check(&self, property: &str) -> Result<Outcome, QueryError> {
        self.check_allowing(property, Allowed::AllButSkew(None))
    }

    /// The operations of the object with this key; none if there is no such object.
    fn operations_on(&self, key: &Value) -> &[u32] {
        self.objects.binary_search_by(|(own, _)| own.cmp(key)).map_or(&[], |at| &self.objects[at].1)
    }

    /// The id of the model.
    pub fn model(&self) -> &'static str {
        self.entry.id
    }

    /// By operation that may have happened: the name of its object, if objects are groups of keys.
    #[doc(hidden)]
    pub fn groups(&self) -> Option<BTreeMap<u32, &Value>> {
        let members = self.objects.iter().flat_map(|(name, indices)| indices.iter().map(move |&index| (index, name)));
        (self.is_store() && self.history.joins_keys()).then(|| members.collect())
    }

    /// Finds out which consistency levels hold: isolation levels for transactions, else those of single operations. A
    /// level that follows from others is not checked.
    pub fn levels(&self) -> Vec<Standing> {
        self.levels_by(|id| self.check(id).expect("levels are properties"))
    }

    /// The same if the caller checks each level, given by its id.
    pub fn levels_by(&self, check: impl Fn(&'static str) -> Outcome) -> Vec<Standing> {
        strongest::walk(self.history, check, |id| {
            properties::find(id).is_some_and(|level| Level::of(self, level).holds_at_a_glance())
        })
    }

    /// The same query on other objects, with another model. The operations of `history` have the same indices.
    fn variant<'v>(&'v self, history: &'v History, objects: Vec<Object>, model: Arc<dyn AnyModel>) -> Prepared<'v> {
        let (options, custom) = (self.options.clone(), self.custom.clone());
        Prepared { options, custom, ..Prepared::new(history, self.query, self.entry, model, objects) }
    }

    /// The same query on some of the keys, in ascending order.
    fn only<'k>(&self, keys: impl IntoIterator<Item = &'k Value>) -> Prepared<'_> {
        let places = keys.into_iter().filter_map(|key| self.objects.binary_search_by(|object| object.0.cmp(key)).ok());
        self.variant(self.history, places.map(|at| self.objects[at].clone()).collect(), self.model.clone())
    }

    /// The budget for trying a guess. A violation is already known, so hard objects must not delay the result.
    fn budget_of_guess(&self) -> Budget {
        self.query.budget.at_most(AFTER_VIOLATION)
    }

    /// Whether each object is one key or register.
    fn has_single_values(&self) -> bool {
        self.entry.holds_one_value() && self.query.per_key && !self.is_store()
    }

    /// Whether its objects are groups of keys.
    fn is_store(&self) -> bool {
        self.model.as_any().is::<Store>()
    }

    /// Whether its objects give out each element once, as queues and stacks do.
    fn is_queue(&self) -> bool {
        self.entry.insertion().is_some() && !matches!(self.entry.family, "set" | "list")
    }

    fn has_transactions(&self) -> bool {
        // What a `txn` of a custom model does is up to that model.
        self.custom.is_none() && self.history.functions().iter().any(|name| name == "txn")
    }

    fn has_deletes(&self, indices: &[u32]) -> bool {
        let delete = self.history.functions().find("delete").filter(|_| self.entry.family == "kv");
        delete.is_some_and(|delete| indices.iter().any(|&index| self.history.operation(index).function == delete))
    }
}

/// Whether a history is linearizable by a model that is not in the registry. See [`crate::check_model`].
pub(crate) fn run_model(model: &dyn AnyModel, history: &History, budget: &Budget) -> Verdict {
    let objects = by_key(history);
    let subject = Subject { history, model, objects: &objects, shrink: Shrink::Auto };
    let decide = |object: &Object, share: &Budget| linearizability::decide(&subject, object, share);
    let verdicts = linearizability::decide_together(&subject, budget, || decide_all(&objects, budget, false, decide));
    let mut verdict = verdicts.into_iter().reduce(Verdict::and).unwrap_or(Verdict::Holds(Witness::default()));
    recheck(&mut verdict, &linearizability::ENTRY, &subject, None, &budget.stop);

    if let Verdict::Violated(examples) = &mut verdict {
        for example in examples {
            example.conclusion =
                example.stated_conclusion(history, |index| model.only_reads(history, index).unwrap_or(false));
        }
    }
    verdict
}

/// The implementation of [`crate::assert_linearizable!`].
///
/// # Panics
/// Unless the history is linearizable; the message explains the violation, or why the verdict is unknown. Also if no
/// operation succeeded.
#[track_caller]
pub fn assert_linearizable<M: Model>(history: &History, model: &M) {
    match run_model(model, history, &Budget::default()) {
        Verdict::Holds(_) if history.len() == history.pending() => {
            panic!("no operation succeeded, so nothing was tested")
        }
        Verdict::Holds(_) => {}
        Verdict::Unknown(cause) => panic!("it is unknown whether the history is linearizable: {cause}"),
        Verdict::Violated(found) => {
            let texts: Vec<String> = found.iter().map(|found| text(history, found, Style::default())).collect();
            panic!("the history is not linearizable:\n{}", texts.join("\n"));
        }
    }
}

fn build(entry: &'static ModelEntry, options: Options<'_>, history: &History) -> Result<Arc<dyn AnyModel>, QueryError> {
    let known = || entry.options.iter().map(|option| option.name);
    // Any model may meet results that it has no rule for.
    let is_general = |name: &str, value: &Value| {
        name == models::RESULTS.name && matches!(value.as_str(), Some("unchecked" | "ignored" | models::REFUSED))
    };
    let is_unknown = |(name, value): &&(String, Value)| known().all(|known| known != name) && !is_general(name, value);
    if let Some((name, _)) = options.0.iter().find(is_unknown) {
        return Err(QueryError::UnknownOption { model: entry.id, name: name.clone(), known: known().collect() });
    }
    let model = match Store::is_needed(entry, &options, history) {
        true => match Store::new(entry, &options, history) {
            Ok(_) if redis::needs_no_store(entry, history) => (entry.build)(&options),
            store => store.map(|store| Box::new(store) as Box<dyn AnyModel>),
        },
        false => (entry.build)(&options),
    };
    model.map(Arc::from).map_err(|(name, expected)| QueryError::BadOption { model: entry.id, name, expected })
}
