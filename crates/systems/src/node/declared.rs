//! What the history and the spans of a run declare about each operation, so that any check finds the system's promise in them.

use super::{NodeId, Performed, Promise, Response};
use causet_checkers::history::{Declaration, Value};
use causet_checkers::models::{self, Call};
use causet_checkers::{Promised, properties};
use std::collections::BTreeMap;

const DEFAULT_PROPERTY: &str = "linearizable";
const EVENTUAL: &str = "eventual";

/// A [`Declaration`] that owns its texts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Declared {
    level: Option<String>,
    promise: Option<String>,
    is_final: bool,
}

impl Declared {
    /// An operation needs no promise if it has no level and is linearizable, because checks assume that.
    pub fn new(promises: &[Promise], function: &str, level: Option<&str>) -> Self {
        let is_default = |promise: &Promise| promise.level.is_none() && promise.property == DEFAULT_PROPERTY;
        let is_implied = level.is_none() && promises.len() <= 1 && promises.iter().all(is_default);

        let promise = (!is_implied).then(|| promise_text(promises, function, level));
        let level = level.or_else(|| promises.first()?.level);
        Self { level: level.map(str::to_owned), promise, is_final: false }
    }

    /// The same with the promise that a client has stated, if it has.
    #[must_use]
    pub fn promising(self, promise: Option<String>) -> Self {
        Self { promise: promise.or(self.promise), ..self }
    }

    /// Marks a read at the end of a run, if its promise depends on that.
    #[must_use]
    pub fn final_if(self, is_final: bool) -> Self {
        Self { is_final: is_final && self.needs_final_reads(), ..self }
    }

    fn needs_final_reads(&self) -> bool {
        let promised = self.promise.as_deref().and_then(|text| Promised::parse(text).ok());
        promised.iter().flatten().any(|promised| promised.property == EVENTUAL)
    }

    /// Those of a simulated run. Its final reads are each client's last successful read of each key, or else its last attempt.
    pub fn of_run(promises: &[Promise], performed: &[Performed]) -> Vec<Self> {
        let declare = |of: &Performed| Self::new(promises, &of.operation.function, of.operation.level.as_deref());
        let mut all: Vec<Self> = performed.iter().map(declare).collect();
        if promises.iter().all(|promise| promise.property != EVENTUAL) {
            return all;
        }

        let has_succeeded = |at: usize| matches!(performed[at].outcome, Response::Ok(_));
        let mut last_reads: BTreeMap<(NodeId, Option<&Value>), usize> = BTreeMap::new();
        for (at, of) in performed.iter().enumerate() {
            if all[at].needs_final_reads() && only_reads(promises, &call_of(of)) {
                let last = last_reads.entry((of.client, of.operation.key.as_ref())).or_insert(at);
                if has_succeeded(at) || !has_succeeded(*last) {
                    *last = at;
                }
            }
        }

        last_reads.into_values().for_each(|at| all[at].is_final = true);
        all
    }

    /// The same without a promise.
    pub fn level_only(level: Option<&str>) -> Self {
        Self { level: level.map(str::to_owned), ..Self::default() }
    }

    /// Borrows it.
    pub fn get(&self) -> Declaration<'_> {
        Declaration { level: self.level.as_deref(), promise: self.promise.as_deref(), is_final: self.is_final }
    }

    /// The attributes of the operation's span.
    pub fn attributes(&self) -> impl Iterator<Item = (&'static str, String)> + use<> {
        let all = [
            ("causet.op.level", self.level.clone()),
            ("causet.op.promise", self.promise.clone()),
            ("causet.op.final", self.is_final.then(|| true.to_string())),
        ];
        all.into_iter().filter_map(|(name, text)| Some((name, text?)))
    }
}

/// What is promised for an operation. One without a level has the strongest.
fn promise_text(promises: &[Promise], function: &str, level: Option<&str>) -> String {
    let Some(strongest) = promises.first() else { return Promised::NOTHING.to_owned() };
    let listed = promises.iter().find(|promise| promise.level.is_some() && promise.level == level);

    // The cache has no levels in the simulator, but its servers offer reads that are named after their property.
    if let Some(property) = level.filter(|_| strongest.level.is_none()).and_then(properties::find) {
        return format!("{}:{}", strongest.model, property.id);
    }

    // A level may have no promise for some objects. Their writes then keep that of the next weaker level.
    let level = listed.unwrap_or(strongest).level;
    let is_write = !only_reads(promises, &Call { function, input: &Value::Nil, output: None, process: 0 });
    let mut own_and_weaker = promises.iter().skip_while(|promise| promise.level != level);
    let level = match own_and_weaker.find(|promise| has_function(promise, function)) {
        Some(nearest) if is_write => nearest.level,
        _ => level,
    };

    let is_known = promises.iter().any(|promise| has_function(promise, function));
    let applies = |promise: &&Promise| {
        (promise.level.is_none() || promise.level == level)
            && (has_function(promise, function) || !is_known)
            && properties::find(promise.property).is_some()
    };
    let texts: Vec<String> =
        promises.iter().filter(applies).map(|it| format!("{}:{}", it.model, it.property)).collect();
    if texts.is_empty() { Promised::NOTHING.to_owned() } else { texts.join(",") }
}

fn has_function(promise: &Promise, name: &str) -> bool {
    models::find(promise.model).is_some_and(|model| model.functions.iter().any(|function| function.name == name))
}

fn call_of(of: &Performed) -> Call<'_> {
    let output = if let Response::Ok(output) = &of.outcome { Some(output) } else { None };
    Call { function: &of.operation.function, input: &of.operation.input, output, process: 0 }
}

fn only_reads(promises: &[Promise], call: &Call<'_>) -> bool {
    let promise = promises.iter().find(|promise| has_function(promise, call.function));
    promise.and_then(|promise| models::find(promise.model)).is_some_and(|model| model.only_reads(call))
}
