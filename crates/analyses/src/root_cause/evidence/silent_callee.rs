//! Slow spans that lack the spans of their usual callee.
//!
//! The time counts for the caller, because no span below it covers that time. But the callee may as well have hung, and never have
//! exported its span. The traces can't tell which, so a report names both.

use super::repertoire::{Repertoire, repertoires};
use crate::root_cause::contrast::Contrast;
use crate::root_cause::measures::timing::Place;
use crate::root_cause::significance::MIN_REQUESTS;
use causet_traces::calls::Operation;

#[derive(Clone, Copy)]
pub(crate) struct SilentCallee<'a> {
    pub caller: &'a Operation<String>,
    pub callee: &'a str,
}

/// The operation whose time is measured at a place, if it has lost a callee.
pub(crate) fn at<'a>(contrast: Contrast<'a>, place: &Place<String>) -> Option<SilentCallee<'a>> {
    let is_measured = |of: &Operation<String>, repertoire: &Repertoire<'_>| match place {
        Place::Own { service, operation, .. } => of.service == *service && of.name == *operation,
        // Without kinds, the time of a span counts as that of its call to the first callee.
        Place::Gap { caller, service, operation, is_message } => {
            let is_called = |after: &[String; 2]| after[0] == *service && after[1] == *operation;
            !is_message && of.service == *caller && repertoire.calls.keys().any(|point| is_called(&point.after))
        }
    };

    repertoires(contrast.normal, contrast.now).into_iter().find_map(|(caller, repertoire)| {
        if !is_measured(caller, &repertoire) || repertoire.runs.iter().any(|runs| runs.requests < MIN_REQUESTS as u64) {
            return None;
        }
        let mut callees = repertoire.calls.keys().map(|point| &*point.after[0]);
        let callee = callees.find(|callee| *callee != caller.service && is_lost(&repertoire, callee))?;
        Some(SilentCallee { caller, callee })
    })
}

/// Whether each normal run calls a service, on average, and most runs now have no span of it.
fn is_lost(repertoire: &Repertoire<'_>, callee: &str) -> bool {
    let calls = repertoire.calls.iter().filter(|(point, _)| point.after[0] == callee);
    let [before, now] = repertoire.per_run(calls.fold([0, 0], |sum, (_, more)| [sum[0] + more[0], sum[1] + more[1]]));
    before >= 1.0 && now < 0.5
}
