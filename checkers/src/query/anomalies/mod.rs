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
//! [`reads`] has the definitions for values and sets, [`deliveries`] for queues and stacks, and [`locks`] for locks. [`legal`]
//! finds the results that an operation could have returned, among the [`candidates`].

mod candidates;
mod deliveries;
mod ids;
mod legal;
mod locks;
mod observed;
mod reads;
mod weaker;

use super::Prepared;
use super::clocks::duration;
use crate::budget::Stop;
use crate::explain::{AnomalyName, brief, concluding_step, shorten, words};
use crate::history::expiry::expired_read;
use crate::history::{History, Status, Value};
use crate::models::{AnyModel, Options};
use crate::order::Sort;
use crate::properties::linearizability::TIED_KEYS;
use crate::properties::{PropertyEntry, TimeUse};
use crate::verdict::{Because, Counterexample, Outcome, Verdict};
use legal::LegalResults;
use std::cell::Cell;
use std::cmp::Reverse;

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

/// An operation that meets the definition of an anomaly.
struct Occurrence {
    anomaly: AnomalyName<'static>,
    operation: u32,
    /// The operation that contradicts it.
    other: Option<u32>,
    /// It has the form that [`crate::explain::ConcludingStep::line`] describes.
    sentence: String,
}

impl Prepared<'_> {
    /// The outcome with the anomaly of each counterexample.
    pub(super) fn with_anomalies(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        if let Verdict::Violated(examples) = &mut outcome.verdict {
            let violations = examples.len();
            // The definitions are about one key, and each of several tied keys is valid alone.
            for example in examples.iter_mut().filter(|example| example.engine != TIED_KEYS) {
                self.name_anomaly(property, example, violations);
            }
        }
        outcome
    }

    fn name_anomaly(&self, property: &'static PropertyEntry, example: &mut Counterexample, violations: usize) {
        let Ok(at) = self.objects.binary_search_by(|(key, _)| key.cmp(&example.partition)) else { return };
        let object = Violated {
            history: self.history,
            model: self.model.cold(),
            options: Options(&self.options),
            indices: &self.objects[at].1,
            example,
            property,
            begins_late: self.history.begins_late() && !self.query.start_is_known,
            violations,
            passes: Cell::new(0),
            stop: &self.query.budget.stop,
        };
        let named = concluding_step(example).filter(|step| step.anomaly != AnomalyName::NoValidOrder);
        let culprit = named.map(|step| example.because[step.position].from);
        if is_named(self.history, example) {
            if let Some(legal) = self.legal_results(&object, culprit).filter(LegalResults::are_several) {
                legal.add_to_conclusion(example);
            }
            return;
        }

        let mut occurrence = object.occurrence(self.entry.family);
        match self.legal_results(&object, occurrence.as_ref().map(|occurrence| occurrence.operation).or(culprit)) {
            Some(legal) if legal.are_several() => {
                // A name that the method has given must not be replaced with "no valid order".
                if occurrence.is_none() && culprit.is_some() {
                    return legal.add_to_conclusion(example);
                }

                legal.add_to(&mut occurrence, &object);
                if self.has_single_values() && legal.is_complete && object.is_about_linearizability() {
                    legal.state_in(example, self.history);
                } else if !legal.is_complete {
                    legal::date_states(example);
                }
            }
            Some(legal) if legal.is_complete => {}
            _ if legal::overlaps_change(&object) => legal::date_states(example),
            _ => {}
        }

        let Some(Occurrence { anomaly, operation, other, sentence }) = occurrence else { return };
        let text = format!("{}: {sentence}", anomaly.id());
        example.because.retain(|step| step.kind != "context" || (step.from != operation && Some(step.from) != other));
        example.because.push(Because { kind: "anomaly", from: operation, to: other, text });
    }
}

/// Whether the method that found the violation has said all that the definitions here could say.
fn is_named(history: &History, example: &Counterexample) -> bool {
    concluding_step(example).is_some_and(|step| match example.because[step.position].kind {
        "anomaly" => true,
        "duplicate" | "future-read" | "read-before-write" | "replaced" => false,
        // The invariant of sets looks only at whole reads, so it can't tell whether an element came back.
        "lost" => history.functions().find("contains").is_none(),
        _ => step.anomaly != AnomalyName::NoValidOrder,
    })
}

impl Violated<'_> {
    /// The first suspect that meets the definition of an anomaly for this family of models.
    fn occurrence(&self, family: &str) -> Option<Occurrence> {
        let definition = match family {
            "register" | "kv" | "map" | "versioned-kv" | "multi-register" | "set" | "list" => reads::anomaly,
            "fifo-queue" | "stack" | "priority-queue" => deliveries::anomaly,
            "mutex" | "owner-mutex" | "reentrant-mutex" | "fenced-lock" => locks::anomaly,
            _ => return None,
        };
        let suspects = self.suspects().into_iter().filter(|suspect| self.indices.binary_search(suspect).is_ok());
        suspects.take_while(|_| self.allows_pass()).find_map(|suspect| definition(self, suspect))
    }

    /// Whether the argument rests on a start state that was inferred from the operations.
    fn infers_start(&self) -> bool {
        self.example.because.iter().any(|step| step.kind == "initial-value")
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
        self.model.only_reads(self.history, index).unwrap_or(false)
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
    fn unexplained(&self, operation: u32, claim: &str, verb: &str, produces: impl Fn(u32) -> bool) -> Occurrence {
        let key = &self.history.operation(operation).key;
        let failures = (self.history.len() as u32..).zip(self.history.failures());
        let mut failures = failures.filter(|(_, failure)| failure.key == *key).map(|(index, _)| index);
        let other = failures.find(|&index| !self.precedes(operation, index) && produces(index));

        let (anomaly, objection) = match other {
            Some(failure) => {
                let call = self.words(failure);
                (AnomalyName::AbortedRead, format!("{} had failed", call.trim_end_matches(" → failed")))
            }
            None => (AnomalyName::UnwrittenRead, format!("no operation had {verb} that value")),
        };
        Occurrence { anomaly, operation, other, sentence: format!("{claim}, but {objection}") }
    }

    fn words(&self, index: u32) -> String {
        if *self.history.fields(index as usize) == expired_read() {
            return "a read that found the key expired".to_owned();
        }
        shorten(words(self.history, index))
    }

    /// "get returned 1", or "cas [1, 2] succeeded".
    fn result(&self, index: u32) -> String {
        let operation = self.history.operation(index);
        let mut call = self.history.function(index as usize).to_owned();
        if !operation.key.is_nil() && (self.history.joins_keys() || operation.key != self.example.partition) {
            call += &format!(" {}", short(&operation.key));
        }
        if !operation.input.is_nil() && operation.input != operation.output || call == "cas" {
            call += &format!(" {}", short(&operation.input));
        }

        match self.history.function(index as usize) {
            "cas" if operation.output != Value::Bool(false) => format!("{call} succeeded"),
            _ => format!("{call} returned {}", short(&operation.output)),
        }
    }

    /// "put 2 had completed 3 ms earlier".
    fn had_completed(&self, earlier: u32, later: u32) -> String {
        let times = self.history.time_ns(earlier as usize).zip(self.history.time_ns(later as usize));
        let gap = times.map(|((_, ret), (call, _))| call.saturating_sub(ret)).filter(|&gap| gap > 0);
        let gap = gap.map(|gap| duration(gap).replace(".00 ", " ").replace(".0 ", " ") + " ");
        format!("{} had completed {}earlier", self.words(earlier), gap.unwrap_or_default())
    }
}

fn short(value: &Value) -> String {
    shorten(brief(value))
}
