//! The open questions beside a verdict `holds`: the history could not have violated the property, whatever the system did, or it
//! holds only by a guess.

use super::warnings::Caveat;
use super::{Prepared, first_reads, inserts, transactions};
use crate::doubt::Doubt;
use crate::explain::brief;
use crate::history::{Action, OPEN, Operation, Status, Value, parts, steps};
use crate::models::Options;
use crate::properties::{self, PropertyEntry, TimeUse};
use crate::vocabulary::is_unset;
use crate::vocabulary::outcomes::{is_acknowledgment, is_http_status};
use std::collections::BTreeSet;

impl Prepared<'_> {
    /// Why it is no pass if the history has this property. Violations remain what they are.
    #[doc(hidden)]
    pub fn open_question(&self, property: &str) -> Option<Caveat> {
        let property = properties::find(property)?;
        if property.needs_results()
            && let Some(reason) = untested(self)
        {
            return Some(Doubt::NothingTested.says(format!("{reason}, so nothing was tested")));
        }

        if property.needs_results()
            && let Some(row) = inserts::row_inserted_twice(self, property.time != TimeUse::None)
        {
            let text = format!("the row {} is inserted while it exists, and no delete explains that", brief(row));
            return Some(Doubt::RepeatedInsert.says(text));
        }

        // Availability only counts responses.
        if property.time != TimeUse::None && property.needs_results() && self.has_one_time() {
            let text = "it holds only without real time, since all calls and returns have the same time";
            return Some(Doubt::EqualTimes.says(text));
        }

        splits_transactions(self, property).then(|| {
            let text =
                format!("it holds for single steps, but {} does not see whether a transaction is atomic", property.id);
            Doubt::SplitTransactions.says(text)
        })
    }

    /// Whether several processes have operations, and none of those precedes another.
    #[doc(hidden)]
    pub fn has_one_time(&self) -> bool {
        let [first, rest @ ..] = self.history.operations() else { return false };
        let is_then = |op: &Operation| op.call == first.call && (op.ret == first.call || op.ret == OPEN);
        is_then(first) && rest.iter().all(is_then) && rest.iter().any(|op| op.process != first.process)
    }
}

fn splits_transactions(check: &Prepared<'_>, property: &PropertyEntry) -> bool {
    let has_several_steps = |index| check.history.steps().of(index).is_some_and(|steps| steps.len() > 1);
    property.weaker.is_some()
        && transactions::level_of(property).is_none()
        && check.has_transactions()
        && (0..check.history.len()).any(has_several_steps)
}

/// Why the history tests nothing, if so.
fn untested(check: &Prepared<'_>) -> Option<&'static str> {
    if observes_nothing(check) {
        Some(if check.keys().any(|key| first_reads::resolving_read(check, key).is_some()) {
            "each read only resolved the start of its key"
        } else if check.keys().any(|key| check.redis_model(key).is_some()) {
            "no result could have been wrong"
        } else {
            "no read returned"
        })
    } else if has_no_values(check) {
        Some("no write and no read has a value")
    } else {
        stays_empty(check).then_some("no write succeeded and every read found nothing")
    }
}

fn returned<'c>(check: &'c Prepared<'_>) -> impl Iterator<Item = (u32, &'c Operation)> {
    (0..).zip(check.history.operations()).filter(|(_, op)| op.status == Status::Ok)
}

/// Whether changes returned, but no operation that shows the state.
fn observes_nothing(check: &Prepared<'_>) -> bool {
    let history = check.history;
    let has_result = |name: &str| check.entry.function(name).is_none_or(|function| function.has_result());
    let has_result: Vec<bool> = history.functions().iter().map(has_result).collect();
    let observes = |(index, op): (u32, &Operation)| match history.steps().of(index as usize) {
        Some(steps) => steps.iter().any(|step| step.action == Action::Read),
        None => {
            if let Some(model) = check.redis_model(&op.key) {
                return model.is_test(history, index);
            }
            has_result[op.function as usize]
                && first_reads::resolving_read(check, &op.key) != Some(index)
                && (!op.output.is_nil()
                    || check.model.cold().only_reads(history, index).unwrap_or(!history.is_cache_key(&op.key)))
        }
    };
    // Locks are tested by the order of their changes alone.
    let has_reads = check.entry.functions.iter().any(|function| function.has_result());
    let mut returned = returned(check).peekable();
    has_reads && !check.recorded.interpretation.checks_results && returned.peek().is_some() && !returned.any(observes)
}

/// Whether keys or registers were written, but the recorder has lost all values. Every read of null is then valid.
fn has_no_values(check: &Prepared<'_>) -> bool {
    let has_writes = check.history.functions().iter().any(|name| matches!(name, "put" | "write"));
    let mut all = check.history.operations().iter().chain(check.history.failures());
    check.has_single_values() && has_writes && all.all(|op| op.input.is_nil() && op.output.is_nil())
}

/// Whether the only responses are refusals, deletes and reads that found nothing, as those of a store that is down or full may be.
fn stays_empty(check: &Prepared<'_>) -> bool {
    let history = check.history;
    let refused = BTreeSet::from_iter(&check.recorded.refused);
    // A read of 0 may have found what a write without a response wrote.
    let pending = history.operations().iter().filter(|op| op.status != Status::Ok && !op.input.is_nil());
    let written: BTreeSet<&Value> = pending.map(|op| &op.input).filter(|input| is_empty(input)).collect();
    let is_nothing = |value: &Value| is_empty(value) && !written.contains(value);

    // A delete tests something if its key is known to have had a value.
    let options = Options(&check.options);
    let has_no_old_value = ["initial", "contents"].iter().all(|name| is_empty(&options.value(name)));
    let is_idle_step = |step: &Value| match parts(step) {
        Some((Action::Read, _, value)) => is_nothing(value),
        Some((Action::Write, _, Value::Nil)) => has_no_old_value,
        _ => false,
    };

    // A `multi-get` may repeat its keys.
    let has_only_absent_keys = |output: &Value| match output {
        Value::Map(pairs) => pairs.iter().all(|(_, value)| is_nothing(value)),
        Value::List(items) => items.iter().all(|item| is_nothing(item.as_pair().map_or(item, |(_, value)| value))),
        other => is_nothing(other),
    };

    let finds_nothing = |(index, op): (u32, &Operation)| {
        if history.steps().of(index as usize).is_some() {
            return steps(op).unwrap_or_default().iter().all(is_idle_step);
        }
        if refused.contains(&index) {
            return true;
        }

        match history.function(index as usize) {
            "delete" | "delete-range" | "multi-delete" if has_no_old_value => {
                is_empty(&op.output) || is_acknowledgment(&op.output) || is_http_status(&op.output)
            }
            "multi-get" => has_only_absent_keys(&op.output),
            _ => is_nothing(&op.output) && check.model.cold().only_reads(history, index).unwrap_or(false),
        }
    };
    let mut returned = returned(check).peekable();
    returned.peek().is_some() && returned.all(finds_nothing)
}

/// Whether a value is what the models answer before any change.
fn is_empty(value: &Value) -> bool {
    is_unset(value)
        || value.as_bool() == Some(false)
        || value.as_list().is_some_and(<[Value]>::is_empty)
        || matches!(value, Value::Map(pairs) if pairs.is_empty())
}
