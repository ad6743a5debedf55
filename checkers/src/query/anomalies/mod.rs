//! Names the anomaly behind a counterexample, in a last step of the kind `anomaly`.
//!
//! ```text
//! put 1 ├──┤
//! put 2      ├──┤
//! get → 1         ├──┤      stale-read: get returned 1, but put 2 had completed 3 ms earlier
//! ```
//!
//! Each name has a definition over all operations of the object, which does not depend on the engine that found the violation. The
//! counterexample only says which operations to examine. If no definition fits, no step is added. Transactions and most
//! invariants are named where they are found.
//!
//! [`reads`] has the definitions for values and sets, [`deliveries`] for queues and stacks, and [`locks`] for locks. [`entangled`]
//! has those that apply if no other does. [`legal`]
//! finds the results that an operation could have returned, among the [`candidates`]. [`context`] adds the write that it contradicts.

mod candidates;
mod context;
mod deliveries;
mod entangled;
mod ids;
mod legal;
mod locks;
mod observed;
mod prefix;
mod reads;
mod updates;
mod weaker;

use super::Prepared;
use super::clocks::duration;
use super::redis::ATOMIC;
use crate::budget::{Shrink, Stop};
use crate::explain::{AnomalyName, Sentence, brief, concluding_step, shorten, words};
use crate::history::{History, Status, Value, is_joint, parts, steps};
use crate::models::redis::RedisString;
use crate::models::store::Store;
use crate::models::{AnyModel, Options, UnorderedQueue};
use crate::order::Sort;
use crate::properties::linearizability::{TIED_KEYS, refusal};
use crate::properties::{PropertyEntry, TimeUse};
use crate::verdict::{Because, Clause, Conclusion, Counterexample};
use legal::LegalResults;
use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The maximum number of passes over an object. Each operation and place that is examined costs one.
const MAX_PASSES: usize = 24;

/// Concurrent changes combine in exponentially many ways. A set of more candidates than this may have been cut off.
const MAX_COMBINATIONS: usize = 1024;

/// Distinct results of an operation, in the order in which they are tried.
struct Candidates {
    values: Vec<Value>,
    /// Whether they include all legal results, unless they are more than [`MAX_COMBINATIONS`].
    is_exhaustive: bool,
}

/// A violated object.
#[derive(Clone)]
struct Violated<'a> {
    history: &'a History,
    model: &'a dyn AnyModel,
    options: Options<'a>,
    /// All operations of the object.
    indices: &'a [u32],
    example: &'a Counterexample,
    property: &'static PropertyEntry,
    /// Whether unrecorded operations may have run earlier.
    begins_late: bool,
    /// How many counterexamples the verdict has.
    violations: usize,
    passes: Cell<usize>,
    stop: &'a Stop,
}

/// Adds the conclusion to one of so many violations.
pub(super) fn add_conclusion(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    example: &mut Counterexample,
    violations: usize,
) {
    let redis = check.redis_model(&example.partition).map(RedisString::literal);
    let object = Violated {
        history: check.history,
        model: redis.as_ref().map_or(check.model.cold(), |model| model),
        options: Options(&check.options),
        // The definitions are about one key, and each of several tied keys is valid alone.
        indices: if matches!(example.engine, TIED_KEYS | ATOMIC) {
            &[]
        } else {
            check.operations_on(&example.partition)
        },
        example,
        property,
        begins_late: check.history.begins_late() && !check.query.start_is_known,
        violations,
        passes: Cell::new(0),
        stop: &check.query.budget.stop,
    };
    let Some(position) = concluding_step(&example.step_kinds()) else { return };
    let Some(stated) = example.stated_conclusion(check.history, |index| object.only_reads(index)) else { return };
    let has_name = stated.name() != AnomalyName::NoValidOrder;

    let is_final = is_final(check.history, example.because[position].kind, has_name);
    let defined = if is_final { None } else { object.occurrence(check.entry.family) };
    // The name of a cycle behind a seeding transaction gives way to that of a stale read, which baselines may have.
    let is_settled = defined.is_some() || has_name && !object.is_seeded();
    let newly_named = if is_settled { None } else { entangled::anomaly(check, &object) };
    let (renamed, alternative) = match (newly_named, &defined) {
        (Some(named), _) => (Some(named.conclusion), named.alternative),
        (None, Some(found)) if check.is_store() => (entangled::lost_update_in_store(check, &object, found), None),
        (None, Some(found)) => (object.as_lost_update(found), None),
        (None, None) => (None, None),
    };
    let former_mark = renamed.as_ref().map(|renamed| renamed.formerly(defined.as_ref().unwrap_or(&stated).name()));
    let mut defined = renamed.or(defined);
    let has_context = !check.has_transactions() && check.custom.is_none();
    let context = has_context.then(|| context::of_contradicted_write(&object, defined.as_ref().unwrap_or(&stated)));

    let culprit = defined.as_ref().or(has_name.then_some(&stated)).map(|conclusion| conclusion.operation);
    let legal = legal_results(check, &object, culprit).filter(LegalResults::are_several);
    if let Some(legal) = legal.as_ref().filter(|_| !is_final && (defined.is_some() || !has_name)) {
        let result = Sentence::about(legal.read, object.result(legal.read));
        defined.get_or_insert(Conclusion::new(AnomalyName::NoValidOrder, legal.read, None, result));
        if check.has_single_values() && legal.is_complete && object.is_about_linearizability() {
            legal.state_in(example, check.history);
        }
    }

    let is_defined = defined.is_some();
    let mut conclusion = defined.unwrap_or(stated);
    if let Some(legal) = legal.filter(|legal| legal.read == conclusion.operation) {
        conclusion.legal = Some(legal.to_string());
    }

    if let Some(loss) = example.because[position + 1..].iter().find(|step| step.kind == "lost") {
        conclusion.clauses.push(Clause { text: format!("; {}", loss.text), operation: Some(loss.from) });
    }

    let wrong_keys = wrong_keys(check, example, &conclusion);
    example.because.extend(context.into_iter().flatten());
    example.wrong_keys = wrong_keys;
    if is_defined {
        example.because.retain(|step| step.kind != "anomaly");
        example.because.extend(alternative);
        example.because.extend(former_mark.flatten());
        example.because.push(conclusion.step());
    } else {
        example.because[position].text += &conclusion.legal_results();
    }
    example.conclusion = Some(conclusion);
}

/// The keys of a group whose results are wrong. The engines name those that the violation needs, which may be more.
fn wrong_keys(check: &Prepared<'_>, example: &Counterexample, conclusion: &Conclusion) -> Vec<Value> {
    let culprit = check.history.operation(conclusion.operation);
    let is_joined = check.history.joins_keys() && check.is_store() || check.history.steps().keys.len() > 1;
    if !is_joined {
        return Vec::new();
    }
    if check.is_store() && !is_joint(check.history.function(conclusion.operation as usize)) {
        return vec![culprit.key.clone()];
    }
    if !example.wrong_keys.is_empty() {
        return example.wrong_keys.clone();
    }

    let steps = steps(culprit).unwrap_or_default().iter().filter_map(parts);
    BTreeSet::from_iter(steps.map(|(_, key, _)| key)).into_iter().cloned().collect()
}

/// The legal results of the failed operation; `None` if none is found within the limits. Without real time, no operation fails
/// first, so a weaker level lists those of the `culprit` of a named anomaly, or else looks for one.
fn legal_results(check: &Prepared<'_>, object: &Violated<'_>, culprit: Option<u32>) -> Option<LegalResults> {
    if check.query.shrink == Shrink::Off || object.indices.is_empty() {
        return None;
    }
    match object.property.id {
        "linearizable" | "regular" | "safe" => legal::results(check, object),
        _ => weaker::results(check, object, culprit),
    }
}

impl Counterexample {
    /// The conclusion of the method that found the violation: its own, or else its concluding step. `only_reads` says whether
    /// an operation is a read.
    pub(crate) fn stated_conclusion(&self, history: &History, only_reads: impl Fn(u32) -> bool) -> Option<Conclusion> {
        if self.conclusion.is_some() {
            return self.conclusion.clone();
        }

        let Because { kind, from, to, ref text } = self.because[concluding_step(&self.step_kinds())?];
        let [claim, _] = refusal(history, from, kind == "refused" && only_reads(from));
        let sentence = match text.strip_prefix(&claim).filter(|_| kind == "refused") {
            Some(objection) => Sentence::about(from, claim).say(objection),
            // Without a failed operation, no line is more to blame than the others.
            None => Sentence::about(self.failed_at.and(Some(from)), text),
        };
        Some(Conclusion::new(AnomalyName::of_step(kind).unwrap_or(AnomalyName::NoValidOrder), from, to, sentence))
    }
}

/// Whether a concluding step of this kind says all that the definitions here could say.
fn is_final(history: &History, kind: &str, has_name: bool) -> bool {
    match kind {
        "anomaly" => true,
        "duplicate" | "future-read" | "read-before-write" | "replaced" => false,
        // The invariant of sets looks only at whole reads, so it can't tell whether an element came back.
        "lost" => history.functions().find("contains").is_none(),
        _ => has_name,
    }
}

impl Violated<'_> {
    /// The first suspect that meets the definition of an anomaly for this family of models.
    fn occurrence(&self, family: &str) -> Option<Conclusion> {
        let definition = match family {
            "register" | "kv" | "map" | "versioned-kv" | "multi-register" | "set" | "list" => reads::anomaly,
            "fifo-queue" | "stack" | "priority-queue" => deliveries::anomaly,
            "mutex" | "owner-mutex" | "reentrant-mutex" | "fenced-lock" => locks::anomaly,
            _ => return None,
        };
        self.first_to_meet(definition)
    }

    /// A conditional write reads too. If it succeeded on an outdated value, it has destroyed the write that it missed.
    fn as_lost_update(&self, found: &Conclusion) -> Option<Conclusion> {
        match found.name() {
            AnomalyName::StaleRead | AnomalyName::LostWrite => {
                updates::lost_update(self, found.operation).or_else(|| updates::overwrite(self, found))
            }
            _ => None,
        }
    }

    fn first_to_meet(&self, definition: impl Fn(&Self, u32) -> Option<Conclusion>) -> Option<Conclusion> {
        self.passes.set(0);
        let suspects = self.suspects().into_iter().filter(|suspect| self.indices.binary_search(suspect).is_ok());
        suspects.take_while(|_| self.allows_pass()).find_map(|suspect| definition(self, suspect))
    }

    /// Whether the argument rests on a start state that was inferred from the operations.
    fn infers_start(&self) -> bool {
        self.example.because.iter().any(|step| step.kind == "initial-value")
    }

    /// Whether the argument is a cycle behind a seeding transaction.
    fn is_seeded(&self) -> bool {
        self.example.because.iter().any(|step| step.kind == Conclusion::FORMERLY_UNNAMED)
    }

    /// Whether the object starts in the state that the model and its options give.
    fn knows_start(&self) -> bool {
        !self.begins_late && !self.infers_start() || self.options.states_start()
    }

    /// The completed operations of the counterexample: the one that failed, and then the others from the last to the first.
    fn suspects(&self) -> Vec<u32> {
        let mut suspects = self.example.operations.clone();
        suspects.retain(|&index| self.is_ok(index));
        suspects.order_by_key(|&index| (!self.is_blamed(index), Reverse(self.history.operation(index).ret)));
        suspects
    }

    /// Counts a pass. The failed operation and its first place get theirs even after a timeout, since baselines need the name.
    fn allows_pass(&self) -> bool {
        let passes = self.passes.replace(self.passes.get() + 1);
        passes < 2 || passes < MAX_PASSES && self.stop.raised().is_none()
    }

    /// Whether it is one key of a store whose keys are joined.
    fn is_key_of_store(&self) -> bool {
        self.model.as_any().downcast_ref::<Store>().is_some_and(Store::is_of_one_key)
    }

    fn is_about_linearizability(&self) -> bool {
        self.property.id == "linearizable"
    }

    fn is_blamed(&self, index: u32) -> bool {
        self.example.failed_at == Some(index)
    }

    fn is_shown(&self, index: u32) -> bool {
        self.example.operations.contains(&index)
    }

    fn is_ok(&self, index: u32) -> bool {
        self.history.operation(index).status == Status::Ok
    }

    fn only_reads(&self, index: u32) -> bool {
        // A read of a Redis string is not pure if it reveals a value or an expiry.
        self.history.has_commands() && self.history.function(index as usize) == "get"
            || self.model.only_reads(self.history, index).unwrap_or(false)
    }

    /// Whether its result shows that an operation had no effect. A bag's empty removal is no read, since it settles earlier drains.
    fn changed_nothing(&self, index: u32) -> bool {
        let is_removal = self.model.as_any().is::<UnorderedQueue>() && deliveries::inserted(self, index).is_none();
        self.only_reads(index) || is_removal && self.is_ok(index) && deliveries::removed(self, index).is_empty()
    }

    fn precedes(&self, earlier: u32, later: u32) -> bool {
        self.history.returned_before(earlier, later)
    }

    /// Whether the property holds it against `later` that it missed `earlier`. Weaker ones allow stale reads of some kinds.
    fn must_see(&self, earlier: u32, later: u32) -> bool {
        let is_same_process = self.history.operation(earlier).process == self.history.operation(later).process;
        self.precedes(earlier, later)
            && match self.property.time {
                _ if self.is_about_linearizability() => true,
                TimeUse::None => is_same_process && self.is_shown(earlier),
                TimeUse::Order | TimeUse::Duration => self.is_shown(earlier),
            }
    }

    /// The operations of the object that may have taken effect before this one.
    fn not_after(&self, operation: u32) -> impl Iterator<Item = u32> + Clone {
        self.indices.iter().copied().filter(move |&index| index != operation && !self.precedes(operation, index))
    }

    /// A result with a value that no operation had produced, unless a failed one did.
    fn unexplained(&self, operation: u32, claim: &str, verb: &str, produces: impl Fn(u32) -> bool) -> Conclusion {
        let key = &self.history.operation(operation).key;
        let failures = (self.history.len() as u32..).zip(self.history.failures());
        let mut failures = failures.filter(|(_, failure)| failure.key == *key).map(|(index, _)| index);
        let other = failures.find(|&index| !self.precedes(operation, index) && produces(index));

        let claim = Sentence::about(operation, claim);
        let (anomaly, sentence) = match other {
            Some(failure) => {
                let call = format!(", but {}", self.call(failure));
                (AnomalyName::AbortedRead, claim.cite(failure, call).say(" had failed"))
            }
            None => {
                (AnomalyName::UnwrittenRead, claim.say(format!(", but no operation had {verb} that value by then")))
            }
        };
        Conclusion::new(anomaly, operation, other, sentence)
    }

    fn words(&self, index: u32) -> String {
        shorten(words(self.history, index))
    }

    /// An operation without its result: "cas [1, 2]".
    fn call(&self, index: u32) -> String {
        let operation = self.history.operation(index);
        let mut call = self.history.function(index as usize).to_owned();
        if !operation.key.is_nil() && (self.history.joins_keys() || operation.key != self.example.partition) {
            call += &format!(" {}", short(&operation.key));
        }
        if !operation.input.is_nil() && operation.input != operation.output || call == "cas" {
            call += &format!(" {}", short(&operation.input));
        }
        call
    }

    /// "get returned 1", or "cas [1, 2] succeeded".
    fn result(&self, index: u32) -> String {
        let (operation, call) = (self.history.operation(index), self.call(index));
        match self.history.function(index as usize) {
            "cas" if operation.output != Value::Bool(false) => format!("{call} succeeded"),
            _ => format!("{call} returned {}", short(&operation.output)),
        }
    }

    /// "CLAIM, but put 2 had completed 3 ms earlier". The claim is about the later operation.
    fn missed(&self, claim: String, earlier: u32, later: u32) -> Sentence {
        let times = self.history.stated_time_ns(earlier as usize).zip(self.history.stated_time_ns(later as usize));
        let gap = times.map(|((_, ret), (call, _))| call.saturating_sub(ret)).filter(|&gap| gap > 0);
        let gap = gap.map(|gap| duration(gap).replace(".00 ", " ").replace(".0 ", " ") + " ");
        Sentence::about(later, claim)
            .cite(earlier, format!(", but {}", self.words(earlier)))
            .say(format!(" had completed {}earlier", gap.unwrap_or_default()))
    }
}

fn short(value: &Value) -> String {
    shorten(brief(value))
}
