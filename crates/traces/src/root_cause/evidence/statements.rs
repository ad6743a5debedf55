//! The statements at a place. Spans named `SELECT` run many of them, so their durations change with the mix: after a cache
//! was emptied, no statement is slower, but most calls are. Each statement is therefore compared with itself.

use super::slowdowns::comparable;
use super::timing::Times;
use crate::root_cause::calls::Step;
use crate::root_cause::samples::{Observation, Samples};
use crate::root_cause::shift::Shift;
use crate::root_cause::traffic::add_all;
use causet_checkers::order::Sort;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of statements that are kept apart at one place.
const MAX_STATEMENTS: usize = 256;

/// So many normal requests say more about a statement than all the others do.
const MIN_REQUESTS: usize = 3;

/// The durations of the first statements in alphabetical order.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ByStatement(BTreeMap<Arc<str>, Samples>);

impl ByStatement {
    pub(crate) fn add(&mut self, statement: &Arc<str>, step: &Step<'_>, ns: u64) {
        self.0.entry(statement.clone()).or_default().add(step.request, step.span, ns);
        if self.0.len() > MAX_STATEMENTS {
            self.0.pop_last();
        }
    }

    pub(crate) fn merge(&mut self, other: Self) {
        add_all(&mut self.0, other.0, |statement| statement, Samples::merge);
    }

    pub(crate) fn trim(&mut self) {
        while self.0.len() > MAX_STATEMENTS {
            self.0.pop_last();
        }
    }

    pub(crate) fn samples(&mut self) -> impl Iterator<Item = &mut Samples> {
        self.0.values_mut()
    }
}

impl Serialize for ByStatement {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(self.0.iter().map(|(statement, samples)| (&**statement, samples)))
    }
}

impl<'de> Deserialize<'de> for ByStatement {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let pairs = Vec::<(String, Samples)>::deserialize(from)?;
        Ok(Self(pairs.into_iter().map(|(statement, samples)| (statement.into(), samples)).collect()))
    }
}

/// The statements of a place, if they account for all of its spans.
fn complete(times: &Times<String>) -> Option<&BTreeMap<Arc<str>, Samples>> {
    Some(&times.statements.0).filter(|all| all.values().map(|samples| samples.spans).sum::<u64>() == times.all.spans)
}

/// The statements that a place normally runs often enough to know them, with their normal and present durations.
pub(crate) fn known<'a>(normal: &'a Times<String>, now: &'a Times<String>) -> Vec<(&'a Arc<str>, [&'a Samples; 2])> {
    let Some((before, after)) = complete(normal).zip(complete(now)) else { return Vec::new() };
    let both = after.iter().filter_map(|(statement, now)| Some((statement, [before.get(statement)?, now])));
    both.filter(|(_, [normal, _])| normal.kept().len() >= MIN_REQUESTS && before.len().max(after.len()) > 1).collect()
}

/// The change of a place: that of the statement which adds most time, or else of all its calls.
pub(crate) fn shift(normal: &Times<String>, now: &Times<String>) -> Shift {
    let known = known(normal, now);
    let Some(slowest) = known.iter().map(|(_, [normal, _])| *normal).max_by_key(|samples| samples.quantile(0.5)) else {
        return Shift::new(normal.all.kept(), now.all.kept());
    };
    let of = |(statement, [normal, now]): &(&Arc<str>, [&Samples; 2])| {
        (Shift { statement: Some((*statement).clone()), ..Shift::new(normal.kept(), now.kept()) }, now.spans)
    };
    let mut shifts: Vec<(Shift, u64)> = known.iter().map(of).collect();
    // New statements may be those that are gone, rewritten. Otherwise, nothing says that they should be faster than the slowest.
    let [gone, new] = [normal, now].map(|times| {
        let is_other = |statement: &Arc<str>| known.binary_search_by_key(&statement, |(known, _)| known).is_err();
        together(times.statements.0.iter().filter(|(statement, _)| is_other(statement)).map(|(_, samples)| samples))
    });
    // A new route or job may well have a heavy statement of its own.
    let new = comparable(&new, normal.all.kept());
    if !new.is_empty() {
        let spans = now.all.spans - shifts.iter().map(|(_, spans)| spans).sum::<u64>();
        shifts.push((Shift::new(if 2 * gone.len() > new.len() { &gone } else { slowest.kept() }, &new), spans));
    }
    let requests = |(shift, _): &(Shift, u64)| shift.requests[1] as f64;
    let harm = |of: &(Shift, u64)| of.0.weight() * (of.1 as f64).cbrt();
    let worst = shifts.iter().max_by(|a, b| harm(a).total_cmp(&harm(b))).unwrap_or(&shifts[0]);
    // The same requests are taken to run the other statements, as far as their numbers allow.
    let added_ms = shifts.iter().map(|of| of.0.added_ms * (requests(of) / requests(worst)).min(1.0)).sum();
    Shift { test: worst.0.test.among(shifts.len()), added_ms, ..worst.0.clone() }
}

/// One observation for each request in some samples.
fn together<'a>(samples: impl Iterator<Item = &'a Samples>) -> Vec<Observation> {
    let mut all: Vec<Observation> = samples.flat_map(Samples::kept).copied().collect();
    all.order_by_number(|request| (request.key, request.span));
    all.dedup_by_key(|request| request.key);
    all
}
