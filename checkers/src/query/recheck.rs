//! Checks each counterexample as its reader would: from the operations that are shown, without the rest of the history.
//!
//! Unless they show the violation again, the verdict stays, but the counterexample says that it is an excerpt. That something
//! never happened, such as the write of a value that was read, is a premise that no selection of operations can show.
//!
//! Linearizability is rechecked by a plain depth-first search, and other levels by their own method. A wrong read in a
//! transaction, or a violated invariant, must show the same anomaly again.

use super::transactions::level_of;
use crate::budget::{Budget, Shrink, Stop};
use crate::history::{History, Value};
use crate::isolation::{self, IsolationAnalysis, LevelScope};
use crate::models::Etcd;
use crate::properties::{Decide, Object, PropertyEntry, Subject, invariants, linearizability, sequential};
use crate::verdict::{Because, Counterexample, Verdict};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// The steps for one counterexample.
pub(super) const STEPS: u64 = 1 << 15;

/// Rechecks the counterexamples of a verdict.
pub(super) fn recheck(
    verdict: &mut Verdict,
    property: &PropertyEntry,
    subject: &Subject<'_>,
    transactions: Option<&IsolationAnalysis<'_>>,
    stop: &Stop,
) {
    let Verdict::Violated(examples) = verdict else { return };
    // Their counterexamples come from the checks of other levels.
    if matches!(property.decide, Decide::Between(..) | Decide::Strongest) {
        return;
    }

    let budget = Budget { steps: Some(STEPS), stop: stop.clone(), ..Budget::default() };
    let recheck = Recheck { property, subject, transactions, budget, unordered: OnceLock::new() };
    let complete = examples.par_iter_mut().filter(|example| example.because.iter().all(|step| step.kind != "excerpt"));
    complete.for_each(|example| match recheck.confirms(example) {
        Some(true) => {}
        Some(false) => example.mark_as_excerpt(),
        // Minimizing has proved the core, and a timeout casts no doubt on that.
        None if example.claims_core() && stop.raised().is_some() => {}
        None => example.mark_as_unconfirmed(),
    });
}

struct Recheck<'a, 'h> {
    property: &'a PropertyEntry,
    subject: &'a Subject<'a>,
    transactions: Option<&'a IsolationAnalysis<'h>>,
    budget: Budget,
    /// The history in which all operations are concurrent.
    unordered: OnceLock<History>,
}

impl Recheck<'_, '_> {
    /// Whether the operations of a counterexample show its violation; `None` if that is undecided.
    fn confirms(&self, example: &mut Counterexample) -> Option<bool> {
        if example.engine == isolation::ENGINE {
            self.transactions?.confirms(level_of(self.property)?, example, &self.budget)
        } else if example.engine == invariants::ENGINE || !self.property.needs_results() {
            Some(self.invariant_among(example).is_some_and(|again| self.is_same_anomaly(example, &again)))
        } else {
            self.violates_level(example)
        }
    }

    /// The verdict of an invariant or of availability on the operations that are shown, including the failed ones.
    fn invariant_among(&self, example: &Counterexample) -> Option<Verdict> {
        let history = &self.subject.history.only(example.operations.iter().copied());
        let object = (example.partition.clone(), Vec::from_iter(0..history.len() as u32));
        let shown = Subject { history, objects: std::slice::from_ref(&object), ..self.subject.of_key(&object.0) };
        if let Decide::History(decide) = self.property.decide {
            return Some(decide(history));
        }

        invariants::broken(&shown, &object, self.property.id).or_else(|| match self.property.decide {
            // The level compares two final reads, but one is enough to show a loss.
            _ if self.property.id == "eventual" => {
                let read = self.subject.history.operation(example.failed_at?);
                let read = history.operations().iter().position(|operation| operation == read)?;
                invariants::lost_by(&shown, &object, &[read as u32])
            }
            Decide::EachObject(decide) => Some(decide(&shown, &object, &self.budget)),
            _ => None,
        })
    }

    /// Leaving out operations causes other anomalies, such as a read of an unwritten value. They confirm nothing.
    fn is_same_anomaly(&self, example: &Counterexample, again: &Verdict) -> bool {
        let Verdict::Violated(again) = again else { return false };
        let (Some(Because { kind, text, .. }), Some(again)) = (example.because.first(), again[0].because.first())
        else {
            return false;
        };
        match *kind {
            // These arguments count operations, so their numbers must be the same too.
            "out-of-bounds" | "wrong-sum" => again.text == *text,
            _ if self.property.id == "available" => again.text == *text,
            // Only a later read tells the two apart.
            "stale" => matches!(again.kind, "stale" | "lost"),
            kind => again.kind == kind,
        }
    }

    fn violates_level(&self, example: &Counterexample) -> Option<bool> {
        let Self { property, subject, budget, .. } = self;
        let objects = shown_objects(subject, example)?;
        let model = if let [(key, _)] = &objects[..] { subject.model.of_key(key) } else { subject.model };
        let shown = Subject { history: subject.history, model, objects: &objects, shrink: Shrink::Off };

        match property.decide {
            _ if property.id == linearizability::ENTRY.id => self.lacks_order(example, &shown),
            Decide::Transactions(level) => match level.scope {
                LevelScope::Time => self.lacks_order(example, &shown),
                LevelScope::Plain => {
                    let history = self.unordered.get_or_init(|| subject.history.without_order());
                    self.lacks_order(example, &Subject { history, ..shown })
                }
                _ => is_violated_again(example, &sequential::decide(&shown, budget)),
            },
            Decide::EachObject(decide) => is_violated_again(example, &decide(&shown, objects.first()?, budget)),
            Decide::AllObjects(decide) => is_violated_again(example, &decide(&shown, budget)),
            Decide::History(_) | Decide::Between(..) | Decide::Strongest => None,
        }
    }

    fn lacks_order(&self, example: &Counterexample, shown: &Subject<'_>) -> Option<bool> {
        if !example.claims_core() && shown.model.as_any().is::<Etcd>() {
            let again = linearizability::decide(shown, shown.objects.first()?, &self.budget);
            return self.is_same_anomaly(example, &again).then_some(true);
        }
        if linearizability::has_order(shown, &self.budget.stop)? {
            return Some(false);
        }

        // Operations that are no core may lack an order only because a change is missing.
        let mut objects = self.subject.objects.iter().filter(|(key, _)| *key == example.partition);
        let is_covered = |index: &u32| {
            example.operations.contains(index)
                || shown.model.only_reads(shown.history, *index) == Ok(true)
                || example.operations.iter().all(|&other| shown.history.returned_before(other, *index))
        };
        (example.claims_core() || objects.next()?.1.iter().all(is_covered)).then_some(true)
    }
}

/// Whether the verdict on the operations that are shown is a violation, and not just because a read's writer is left out.
fn is_violated_again(example: &Counterexample, again: &Verdict) -> Option<bool> {
    let is_unwritten = |found: &Counterexample| found.because.iter().any(|step| step.kind == "never-written");
    match again {
        Verdict::Violated(again) if !is_unwritten(example) && again.iter().all(is_unwritten) => None,
        _ => again.is_violation(),
    }
}

/// The operations of a counterexample by object. `None` if it shows none.
fn shown_objects(subject: &Subject<'_>, example: &Counterexample) -> Option<Vec<Object>> {
    let mut operations = example.operations.clone();
    operations.sort_unstable();
    operations.dedup();

    // Most operations are on the object that is blamed, so the search starts there.
    let (before, rest) = subject.objects.split_at(subject.objects.partition_point(|(key, _)| *key < example.partition));
    let mut objects: BTreeMap<Value, Vec<u32>> = BTreeMap::new();
    for index in operations {
        if let Some((key, _)) = rest.iter().chain(before).find(|(_, indices)| indices.binary_search(&index).is_ok()) {
            objects.entry(key.clone()).or_default().push(index);
        }
    }
    (!objects.is_empty()).then(|| objects.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Complete, Completion, HistoryBuilder};
    use crate::{Query, prepare, properties};

    /// One process writes 1 and 2, and then reads 1.
    fn stale_read(in_transactions: bool) -> History {
        let mut builder = HistoryBuilder::new();
        for (call, function, value) in [(0, "write", 1), (2, "write", 2), (4, "read", 1)] {
            let steps = Value::list([Value::list([Value::str(&function[..1]), Value::Int(0), Value::Int(value)])]);
            let (function, input, output) = match function {
                _ if in_transactions => ("txn", steps.clone(), steps),
                "write" => (function, Value::Int(value), Value::Nil),
                _ => (function, Value::Nil, Value::Int(value)),
            };
            let completion = Completion::Ok(output);
            let ret = Some(call + 1);
            builder
                .operation(Complete { process: "a", function, key: Value::Nil, input, call, ret, completion })
                .unwrap();
        }
        builder.finish()
    }

    fn is_excerpt(verdict: &Verdict) -> bool {
        matches!(verdict, Verdict::Violated(found) if found[0].because.iter().any(|step| step.kind == "excerpt"))
    }

    fn assert_notices_a_missing_write(history: &History, model: &str, level: &str) {
        assert_is_excerpt(history, model, level, &[0, 2]);
    }

    /// The counterexample is confirmed, but not if it has only these operations.
    fn assert_is_excerpt(history: &History, model: &str, level: &str, operations: &[u32]) {
        let query = Query { model: Some(model), start_is_known: true, ..Query::default() };
        let prepared = prepare(history, &query).unwrap();
        let mut verdict = prepared.check(level).unwrap().verdict;
        assert!(!is_excerpt(&verdict), "{level}");

        let Verdict::Violated(found) = &mut verdict else { panic!("{level}: {verdict:?}") };
        found[0].operations = operations.to_vec();
        let subject = Subject { history, model: &*prepared.model, objects: &prepared.objects, shrink: Shrink::Auto };
        let transactions = prepared.transactions.get().and_then(|analysis| analysis.as_ref().ok());
        recheck(&mut verdict, properties::find(level).unwrap(), &subject, transactions, &Stop::new());
        assert!(is_excerpt(&verdict), "{level}");
    }

    #[test]
    fn a_read_whose_writer_is_left_out_confirms_nothing() {
        let txn = |action| Value::list([Value::list([Value::str(action), Value::Int(0), Value::Int(1)])]);
        for (model, level, write, input, read, output) in [
            ("multi-register", "read-committed", "txn", txn("w"), "txn", txn("r")),
            ("fifo-queue", "linearizable", "enqueue", Value::Int(1), "dequeue", Value::Int(1)),
        ] {
            let mut builder = HistoryBuilder::new();
            builder.invoke("a", write, Value::Nil, input, None).unwrap();
            builder.complete("a", write, Completion::Fail, None).unwrap();
            builder.invoke("a", read, Value::Nil, if read == "txn" { txn("r") } else { Value::Nil }, None).unwrap();
            builder.complete("a", read, Completion::Ok(output), None).unwrap();
            assert_is_excerpt(&builder.finish(), model, level, &[0]);
        }
    }

    #[test]
    fn a_counterexample_that_lacks_an_operation_becomes_an_excerpt() {
        for level in ["linearizable", "sequential", "strict-serializable", "strong-session-serializable"] {
            assert_notices_a_missing_write(&stale_read(false), "register", level);
            assert_notices_a_missing_write(&stale_read(true), "multi-register", level);
        }
        for level in ["causal", "pram", "read-your-writes", "regular", "safe"] {
            assert_notices_a_missing_write(&stale_read(false), "register", level);
        }
    }
}
