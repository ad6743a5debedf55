//! Rows that are inserted more often than any serial order allows.
//!
//! The models take an `insert` for a write. That is right for a store whose insert overwrites, and hides a broken unique
//! constraint in any other. The history does not say which it is.

use super::Prepared;
use crate::history::{Action, Operation, Status, Value, is_insert, parts, steps};
use std::collections::BTreeMap;

/// How often a row certainly came to exist, and how often it may have been deleted.
#[derive(Default)]
struct Lives {
    created: usize,
    /// When the last insert returned.
    last_insert: Option<i64>,
    delete_calls: Vec<i64>,
}

/// The first row with two committed inserts, or an initial value and one, that no delete can separate.
pub(super) fn row_inserted_twice<'c>(check: &'c Prepared<'_>, respects_time: bool) -> Option<&'c Value> {
    let history = check.history;
    if check.custom.is_some() || !history.steps().has_inserts {
        return None;
    }

    // By the key of the operation, which is usually null, and that of the step.
    let mut rows: BTreeMap<[&Value; 2], Lives> = BTreeMap::new();
    for operation in history.operations() {
        for step in steps(operation).unwrap_or_default() {
            let Some((Action::Write, row, value)) = parts(step) else { continue };
            let lives = rows.entry([&operation.key, row]).or_default();
            if value.is_nil() {
                lives.delete_calls.push(operation.call);
            } else if is_insert(step) && operation.status == Status::Ok {
                lives.created += 1;
                lives.last_insert = lives.last_insert.max(Some(operation.ret));
            }
        }
    }

    let is_init = |operation: &&Operation| history.functions().get(operation.function) == "init";
    let init = history.operations().first().filter(is_init).map(|operation| &operation.input);
    let stated = check.options.iter().rfind(|(name, _)| name == "initial").map(|(_, value)| value);
    if let Some(Value::Map(initial)) = init.or(stated) {
        for (row, _) in initial.iter().filter(|(_, value)| !value.is_nil()) {
            rows.entry([&Value::Nil, row]).or_default().created += 1;
        }
    }

    let deletes = |lives: &Lives| {
        lives.delete_calls.iter().filter(|&&call| !respects_time || Some(call) <= lives.last_insert).count()
    };
    rows.into_iter().find(|(_, lives)| lives.created > deletes(lives) + 1).map(|([_, row], _)| row)
}
