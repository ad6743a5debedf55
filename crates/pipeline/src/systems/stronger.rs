//! Looks for a stronger property that a run violates, after it has passed those that are checked by default.
//!
//! A default is the least that a workload or a server promises, such as `durable` for a counter. The user may expect more, and
//! must not read a plain "holds" while the history shows a lost update.

use crate::{CheckOptions, Context, Limits};
use causet_checkers::budget::Budget;
use causet_checkers::properties::implies;
use causet_checkers::verdict::{CauseKind, Verdict};
use causet_checkers::{Query, Shrink, check};
use causet_lab as lab;
use causet_systems::node::Performed;
use std::time::Duration;

/// Nobody has asked for these checks, so together they may delay the verdict only by this.
const TIMEOUT: Duration = Duration::from_secs(5);
const MAX_SEARCH_BYTES: u64 = 256 << 20;

/// The properties that users expect of a model, the weakest first.
fn ladder(model: &str) -> &'static [&'static str] {
    match model {
        "list-append" | "multi-register" => &["snapshot-isolation", "serializable", "strict-serializable"],
        // A consumer may lag for any time, so the model has no levels.
        "kafka" => &[],
        _ => &["linearizable"],
    }
}

/// A stronger property that the run can't be said to have.
pub(super) enum Stronger {
    Violated(&'static str),
    /// Its check reached a limit, or failed.
    Undecided(&'static str),
}

/// The weakest such property, among those that the checked ones do not imply.
pub(super) fn try_stronger(performed: &[Performed], checked: &CheckOptions, context: &Context) -> Option<Stronger> {
    let model = checked.model.as_deref()?;
    let mut levels = ladder(model).to_vec();
    levels.retain(|level| !checked.properties.iter().any(|property| implies(property, level)));
    if levels.is_empty() {
        return None;
    }

    context.begin("checking stronger levels");
    let Ok(history) = lab::history(performed) else { return Some(Stronger::Undecided(levels[0])) };
    let limited = context.within(Limits { timeout: Some(TIMEOUT), ..Limits::default() });
    levels.into_iter().find_map(|property| {
        let query = Query {
            model: Some(model),
            options: &checked.model_options,
            property,
            shrink: Shrink::Off,
            fail_fast: true,
            start_is_known: true,
            budget: Budget { bytes: Some(MAX_SEARCH_BYTES), stop: limited.stop().clone(), ..Budget::default() },
            ..Query::default()
        };
        match check(&history, &query).map(|checked| checked.verdict) {
            Ok(Verdict::Violated(_)) => Some(Stronger::Violated(property)),
            Ok(Verdict::Unknown(cause)) if cause.kind != CauseKind::Unsupported => Some(Stronger::Undecided(property)),
            Ok(_) => None,
            Err(_) => Some(Stronger::Undecided(property)),
        }
    })
}
