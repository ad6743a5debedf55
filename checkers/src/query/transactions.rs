//! Isolation levels and consistency levels coincide at the top: a history of transactions is linearizable if it is strict
//! serializable, and sequential if it is strong session serializable. Each question goes to the engine that suits the
//! operations, whichever name it was asked by.

use super::Prepared;
use super::rounds::decide_all;
use crate::budget::Budget;
use crate::history::Value;
use crate::isolation::{IsolationAnalysis, Level, LevelScope, has_predicates};
use crate::models::Unsupported;
use crate::properties::{Decide, Object, PropertyEntry, Subject, linearizability, sequential, sessions};
use crate::verdict::{Cause, CauseKind, Verdict};

/// The isolation level that a property means for transactions.
pub(super) fn level_of(property: &PropertyEntry) -> Option<&'static Level> {
    match (property.decide, property.id) {
        (Decide::Transactions(level), _) => Some(level),
        (_, "linearizable") => Level::find("strict-serializable"),
        (_, "sequential") => Level::find("strong-session-serializable"),
        _ => None,
    }
}

/// The verdict of the isolation engine; `None` if the question is not one for it.
pub(super) fn verdict(check: &Prepared<'_>, property: &PropertyEntry, budget: &Budget) -> Option<Verdict> {
    if !check.has_transactions() {
        return None;
    }
    let level = level_of(property)?;
    if matches!(property.decide, Decide::Transactions(_)) {
        return Some(isolation(check, level, budget));
    }
    if check.entry.family != "multi-register" {
        return None;
    }
    match isolation(check, level, budget) {
        // The general search needs no distinct values, and it compares reads with the initial state.
        // It knows neither predicates nor commit versions.
        Verdict::Unknown(Cause { kind: CauseKind::Unsupported, .. })
            if !check.history.steps().has_commit_versions && !has_predicates(check.history) =>
        {
            None
        }
        Verdict::Violated(mut examples) => {
            // Fingerprints in baselines include the function of this operation.
            examples.iter_mut().for_each(|example| example.failed_at = example.operations.last().copied());
            Some(Verdict::Violated(examples))
        }
        verdict => Some(verdict),
    }
}

/// Whether the isolation engine finds no violation of a property, but leaves the pass to the far slower general search because
/// it does not know how a list began.
pub(super) fn is_only_unproven(check: &Prepared<'_>, property: &PropertyEntry) -> bool {
    if !check.has_transactions() {
        return false;
    }
    let Some(level) = level_of(property) else { return false };
    let Ok(analysis) = analysis(check) else { return false };
    analysis.doubts_start_of_list() && !matches!(analysis.judge(level, &check.query.budget), Verdict::Violated(_))
}

fn analysis<'c, 'h>(check: &'c Prepared<'h>) -> &'c Result<IsolationAnalysis<'h>, Unsupported> {
    check.transactions.get_or_init(|| {
        let given = check.query.options.iter().rfind(|option| option.0 == "initial").map(|option| &option.1);
        let default = check.query.start_is_known.then_some(&Value::Nil);
        let start = given.or(check.history.initial()).or(default);
        IsolationAnalysis::new(check.history, start.filter(|_| !check.history.recording().is_excerpt))
    })
}

fn isolation(check: &Prepared<'_>, level: &Level, budget: &Budget) -> Verdict {
    match analysis(check) {
        Ok(analysis) => analysis.judge(level, budget),
        Err(Unsupported(detail)) => Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail: detail.clone() }),
    }
}

/// The verdicts on a level if each operation is a transaction of its own. Strict serializable is then linearizable,
/// strong session serializable is sequential, and serializable means that any order will do. Each of them implies the
/// levels that are weaker.
pub(super) fn single_operations(
    check: &Prepared<'_>,
    level: &Level,
    subject: &Subject<'_>,
    budget: &Budget,
) -> Vec<Verdict> {
    let each = |subject: &Subject<'_>| {
        let decide = |object: &Object, share: &Budget| linearizability::decide(subject, object, share);
        linearizability::decide_together(subject, budget, || {
            decide_all(&check.objects, budget, check.query.fail_fast, decide)
        })
    };
    let mut verdicts = each(subject);
    let holds = |verdict: &Verdict| matches!(verdict, Verdict::Holds(_)) && !linearizability::is_per_key(verdict);
    let mut stronger = "strict-serializable";
    let is_implied = || {
        let ops = (level.scope == LevelScope::Session).then(|| sessions::in_order(subject, budget).ok()).flatten();
        ops.is_none_or(|ops| sessions::follows_real_time(check.history, &ops))
    };
    if level.scope != LevelScope::Time && !(verdicts.iter().all(holds) && is_implied()) {
        (stronger, verdicts) = match level.scope {
            LevelScope::Plain => {
                let history = &check.history.without_order();
                ("serializable", each(&Subject { history, ..*subject }))
            }
            _ => ("strong-session-serializable", check.of_each(&sequential::decide(subject, budget))),
        };
    }
    let is_equal = Level::find(stronger).is_some_and(|stronger| level.implies(stronger));
    let weaken = |verdict| match verdict {
        Verdict::Violated(_) if !is_equal => {
            let id = level.id;
            let detail = format!("the history is not {stronger}; {id} can be decided only for `txn` operations");
            Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail })
        }
        verdict => verdict,
    };
    verdicts.into_iter().map(weaken).collect()
}
