//! Checks each counterexample as its reader would: from the operations that are shown, without the rest of the history.
//!
//! If they satisfy the level, the verdict stays, but the counterexample says that it is an excerpt. Invariants and
//! availability are not rechecked, because they count or miss operations in the whole history.

use super::transactions::level_of;
use crate::budget::{Budget, Shrink, Stop};
use crate::history::{History, Value};
use crate::isolation::{self, IsolationAnalysis, LevelScope};
use crate::properties::{Decide, Object, PropertyEntry, Subject, invariants, linearizability, sequential};
use crate::verdict::{Counterexample, Verdict};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// The steps for one counterexample.
const STEPS: u64 = 1 << 15;

/// Rechecks the counterexamples of a verdict, unless they were not minimized.
pub(super) fn recheck(
    verdict: &mut Verdict,
    property: &PropertyEntry,
    subject: &Subject<'_>,
    transactions: Option<&IsolationAnalysis<'_>>,
    stop: &Stop,
) {
    let Verdict::Violated(examples) = verdict else { return };
    if subject.shrink == Shrink::Off {
        return;
    }

    let budget = Budget { steps: Some(STEPS), stop: stop.clone(), ..Budget::default() };
    let recheck = Recheck { property, subject, transactions, budget, unordered: OnceLock::new() };
    examples.par_iter_mut().for_each(|example| {
        if recheck.holds(example) == Some(true) {
            example.mark_as_excerpt();
        }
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
    /// Whether the operations of a counterexample satisfy the level. `None` if that is undecided or meaningless.
    fn holds(&self, example: &Counterexample) -> Option<bool> {
        let Self { property, subject, budget, .. } = self;
        if example.engine == invariants::ENGINE || example.because.iter().any(|step| step.kind == "excerpt") {
            return None;
        }
        if example.engine == isolation::ENGINE {
            return self.transactions?.holds_among(level_of(property)?, &example.operations, budget);
        }

        let objects = shown_objects(subject, example)?;
        let model = if let [(key, _)] = &objects[..] { subject.model.of_key(key) } else { subject.model };
        let shown = Subject { history: subject.history, model, objects: &objects, shrink: Shrink::Off };
        let has_order = |history| {
            example.claims_core().then(|| linearizability::has_order(&Subject { history, ..shown }, &budget.stop))?
        };

        let verdict = match property.decide {
            _ if property.id == linearizability::ENTRY.id => return has_order(subject.history),
            Decide::Transactions(level) => match level.scope {
                LevelScope::Time => return has_order(subject.history),
                LevelScope::Plain => return has_order(self.unordered.get_or_init(|| subject.history.without_order())),
                _ => sequential::decide(&shown, budget),
            },
            Decide::EachObject(decide) => decide(&shown, objects.first()?, budget),
            Decide::AllObjects(decide) => decide(&shown, budget),
            Decide::History(_) | Decide::Between(..) | Decide::Strongest => return None,
        };
        match verdict {
            Verdict::Holds(_) => Some(true),
            Verdict::Violated(_) => Some(false),
            Verdict::Unknown(_) => None,
        }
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
        let query = Query { model: Some(model), start_is_known: true, ..Query::default() };
        let prepared = prepare(history, &query).unwrap();
        let mut verdict = prepared.check(level).unwrap().verdict;
        assert!(!is_excerpt(&verdict), "{level}");

        let Verdict::Violated(found) = &mut verdict else { panic!("{level}: {verdict:?}") };
        found[0].operations = vec![0, 2];
        let subject = Subject { history, model: &*prepared.model, objects: &prepared.objects, shrink: Shrink::Auto };
        let transactions = prepared.transactions.get().and_then(|analysis| analysis.as_ref().ok());
        recheck(&mut verdict, properties::find(level).unwrap(), &subject, transactions, &Stop::new());
        assert!(is_excerpt(&verdict), "{level}");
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
