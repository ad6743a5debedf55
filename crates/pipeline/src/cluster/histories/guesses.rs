//! Runs the rounds that the checkers' rules for guesses need. The rules are those of a check on one machine.

use super::partition::{Plan, TriedStart};
use super::plan::Planned;
use super::{Engine, Judged, merged, run};
use crate::CheckOptions;
use causet_checkers::guesses::{StartCheck, weigh_starts};
use causet_checkers::history::Value;
use causet_checkers::key_verdicts::{KeyVerdicts, Keys, Withheld};
use causet_report::outcome::{Answer, Unknown, Violation};

/// Withholds the violations that another start, or another meaning of a result, explains.
pub(super) fn weigh(engine: &mut dyn Engine, judged: &mut [Judged], request: &CheckOptions) -> Result<(), String> {
    weigh_other_starts(engine, judged, request)?;
    for Judged { planned, result, .. } in judged.iter_mut() {
        if let Some(detail) = &planned.mismatched_reads {
            result.withhold(Keys::All, Withheld::Violations, Unknown::missing_data(detail));
        }
    }

    // Each meaning is checked with all guesses but its own.
    let (mut owners, mut others) = (Vec::new(), Vec::new());
    for (owner, Judged { planned, .. }) in judged.iter().enumerate().filter(|(_, it)| is_violated(it)) {
        for (at, ambiguity) in planned.ambiguities.iter().enumerate() {
            let mut other = planned.clone();
            other.plan.settings.push((ambiguity.other.option.to_owned(), (&ambiguity.other.value).into()));
            other.ambiguities.remove(at);
            owners.push((owner, ambiguity.clone()));
            others.push(other);
        }
    }
    if others.is_empty() {
        return Ok(());
    }

    let mut others = judge(engine, &others, request)?;
    weigh(engine, &mut others, request)?;
    for ((owner, ambiguity), other) in owners.into_iter().zip(others) {
        judged[owner].result.revise(|verdicts| ambiguity.weigh(verdicts, &other.result.verdicts()));
    }
    Ok(())
}

fn is_violated(judged: &Judged) -> bool {
    judged.result.answer == Answer::Violated
}

/// One round for plans with one property each.
fn judge(engine: &mut dyn Engine, planned: &[Planned], request: &CheckOptions) -> Result<Vec<Judged>, String> {
    let mut all = Vec::new();
    for (planned, parts) in planned.iter().zip(run(engine, planned)?) {
        if let Some(error) = parts.iter().find_map(|part| part.errors.first()) {
            return Err(error.to_string());
        }
        all.extend(merged(planned, parts, request));
    }
    Ok(all)
}

fn weigh_other_starts(engine: &mut dyn Engine, judged: &mut [Judged], request: &CheckOptions) -> Result<(), String> {
    let mut open = Vec::from_iter(judged.iter_mut().filter(|it| is_violated(it) && it.planned.open_start.is_some()));

    // All starts are tried in one round, since a round costs more than a check that is not needed.
    let mut attempts = Vec::new();
    for Judged { planned, proposed_starts, .. } in &open {
        let common = proposed_starts.iter().map(|start| TriedStart::Common(start.into()));
        for start in common.chain([TriedStart::OfEachKey]) {
            attempts.push(Planned { plan: Plan { start, ..planned.plan.clone() }, ..planned.clone() });
        }
    }
    let mut tried = judge(engine, &attempts, request)?.into_iter().map(|attempt| attempt.result.verdicts());

    for Judged { planned, result, proposed_starts } in &mut open {
        let Some(option) = &planned.open_start else { continue };
        let common = proposed_starts.iter().cloned().zip(tried.by_ref()).collect();
        let round = StartsRound { common, own: tried.next() };
        result.revise(|verdicts| *verdicts = weigh_starts(&round, option, verdicts).verdicts);
    }
    Ok(())
}

/// The verdicts of all partitions from other starts.
struct StartsRound {
    common: Vec<(Value, KeyVerdicts<Violation>)>,
    own: Option<KeyVerdicts<Violation>>,
}

impl StartCheck for StartsRound {
    type Example = Violation;

    fn proposed_starts(&self, _: &Value) -> Vec<Value> {
        self.common.iter().map(|(start, _)| start.clone()).collect()
    }

    fn with_start(&self, start: &Value, _: &Value) -> Option<KeyVerdicts<Violation>> {
        self.common.iter().find(|(tried, _)| tried == start).map(|(_, verdicts)| verdicts.clone())
    }

    fn with_own_starts(&self, _: &KeyVerdicts<Violation>) -> Option<KeyVerdicts<Violation>> {
        self.own.clone()
    }

    fn blamed_return(&self, example: &Violation) -> Option<i64> {
        let blamed = example.operations.iter().find(|operation| Some(operation.index) == example.failed_at)?;
        Some(blamed.ret.unwrap_or(i64::MAX))
    }
}
