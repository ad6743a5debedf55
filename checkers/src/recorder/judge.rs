//! Decides whether a test may pass with its history.

use crate::doubt::Doubt;
use crate::explain::{Style, text};
use crate::history::History;
use crate::query::names::renamed;
use crate::query::{PromisedHistory, Query, prepare};
use crate::verdict::Verdict;

/// Why a test must not pass with this history, if there is a reason.
pub(super) fn judge(history: &History, query: &Query<'_>) -> Result<(), String> {
    if history.len() == history.pending() {
        return Err("no operation succeeded, so nothing was tested".to_owned());
    }

    // The names are those that `causet check` accepts.
    let renamed = renamed(history, query.model);
    let assumption = renamed.as_ref().map(|(_, assumption)| assumption.as_str());
    let history = renamed.as_ref().map_or(history, |(renamed, _)| renamed);

    let finding = if history.declares_promises() {
        each_promise(history, query, assumption)?
    } else {
        one_property(history, query, assumption)?
    };
    match finding {
        Finding::Holds => history.untested_fault().map_or(Ok(()), Err),
        Finding::Untested(reason) => Err(reason),
    }
}

/// The result of a check without a violation.
enum Finding {
    Holds,
    /// The history could not have violated the property.
    Untested(String),
}

/// A level may have no read. That is no gap if another one has tested something.
fn each_promise(history: &History, query: &Query<'_>, assumption: Option<&str>) -> Result<Finding, String> {
    // The query must be valid even if every call has a promise.
    prepare(&History::default(), &Query { model: query.model.or(Some("register")), ..query.clone() })
        .and_then(|prepared| prepared.check(query.property))
        .map_err(|error| error.to_string())?;

    let promised = PromisedHistory::new(history, query.model, &[query.property]);
    let mut best = Finding::Untested("no operation has a promise that can be checked".to_owned());
    for check in promised.checks() {
        let part = promised.part(check);
        if part.len() == part.pending() {
            continue;
        }

        let query = Query { model: check.model.or(query.model), property: check.property, ..query.clone() };
        let finding = one_property(&part, &query, assumption)?;
        if !matches!(best, Finding::Holds) {
            best = finding;
        }
    }
    Ok(best)
}

fn one_property(history: &History, query: &Query<'_>, assumption: Option<&str>) -> Result<Finding, String> {
    let prepared = prepare(history, query).map_err(|error| error.to_string())?;
    let outcome = prepared.check(query.property).map_err(|error| error.to_string())?;
    let subject = format!("{} {}", outcome.property, outcome.model);

    // Some warnings need a search of their own.
    if log::log_enabled!(log::Level::Warn) {
        for caveat in prepared.warnings(query.property) {
            log::warn!("{subject}: {}", caveat.text);
        }
    }

    match outcome.verdict {
        Verdict::Holds(_) => match prepared.open_question(query.property) {
            None => Ok(Finding::Holds),
            Some(question) if question.cause == Doubt::NothingTested => Ok(Finding::Untested(question.text)),
            Some(question) => Err(question.text),
        },
        Verdict::Unknown(cause) => Err(format!("unknown: {subject}: {cause}")),
        Verdict::Violated(counterexamples) => {
            let mut message = format!("violated: {subject}");
            if let Some(assumption) = assumption {
                message += &format!("\nassumed: {assumption}");
            }
            for counterexample in &counterexamples {
                message += &format!("\n{}", text(history, counterexample, Style::default()));
            }
            Err(message)
        }
    }
}
