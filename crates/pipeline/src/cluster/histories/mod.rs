//! Checks histories by key: a property that is *local* holds for a history exactly if it holds for each key (Herlihy and Wing,
//! "Linearizability", 1990).
//!
//! The first round divides the operations, and the second checks them. If a violation may rest on a guess, such as an initial
//! value that is not recorded, further rounds try the alternatives on all partitions ([`guesses`]).

mod guesses;
mod partition;
mod plan;
mod rows;
mod scatter;

use super::splits::{self, Splits};
use super::{Division, Engine, Output, Round, Source, Task, from_json, replies, to_json, verify};
use crate::check::clients::withhold;
use crate::check::unread::withhold_if_omitted;
use crate::{CheckOptions, Context, Inputs};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_checkers::properties::linearizability::PER_KEY;
use causet_checkers::verdict::Measure;
use causet_report::outcome::{Answer, CheckResult, Doubt, Remark, Report};
use partition::{Checked, PartResult, Plan};
use plan::Planned;
use rows::SentValue;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
enum Order {
    Scatter { partitions: usize },
    Check(Vec<Plan>),
}

pub(super) fn work(request: &CheckOptions, task: &Task<'_>) -> Result<Output, String> {
    match from_json(task.order)? {
        Order::Scatter { partitions } => {
            let merges = task.context.reading().merges;
            splits::read(task, |split, data, blocks| scatter::scatter(split, data, partitions, merges, blocks))
        }
        Order::Check(plans) => task.reply(Vec::new(), &partition::check(request, &plans, task)?),
    }
}

/// Checks each history on a cluster.
///
/// # Errors
/// If a history can't be split by key, a task fails, or data is lost on the way.
pub fn check(
    request: &CheckOptions,
    inputs: &Inputs,
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
) -> Result<Report, String> {
    plan::refuse_options(request)?;
    plan::refuse_program(request, context)?;
    let mut splits = Splits::default();
    splits.add(inputs, false, division, context)?;
    let partitions = splits.partitions(division);
    let survey = splits.survey(engine, (to_json(&Order::Scatter { partitions })?, division), inputs.strict, context)?;
    let (mut report, planned, plan::OtherReadings { unordered, unmerged }) =
        plan::plan(request, survey, partitions, context)?;
    context.begin("checking on the cluster");
    let mut judged = Vec::new();
    for (planned, parts) in planned.iter().zip(run(engine, &planned)?) {
        report.errors.extend(parts.iter().find_map(|part| part.errors.first().cloned()));
        if parts.iter().all(|part| part.errors.is_empty()) {
            report.add_remarks(remarks(&parts));
            parts.iter().for_each(|part| report.add_unread(part.unread_fields.clone()));
            judged.extend(merged(planned, parts, request));
        }
    }

    guesses::weigh(engine, &mut judged, request)?;
    for Judged { planned, result, .. } in judged {
        let mut results = vec![result];
        if let Some(omitted) = &planned.omitted_result {
            withhold_if_omitted(&mut results, omitted);
        }
        report.results.extend(results);
    }
    let Report { inputs, results, .. } = &mut report;
    let numbers: std::collections::BTreeMap<&String, usize> = inputs.iter().map(|input| &input.path).zip(0..).collect();
    results.order_by_number(|result| numbers.get(&result.input).copied());
    crate::check::faults::note(&mut report, context);
    for input in &unordered {
        let describe = |own: &str| format!("times run backwards; by the lines, the verdict is `{own}`");
        withhold(&mut report, |result| result.input == *input, Doubt::BackwardTimes, describe);
    }
    let describe = |own: &str| format!("alone, the verdict is `{own}`, but the files may be one run");
    withhold(&mut report, |result| unmerged.contains(&result.input), Doubt::UnmergedClients, describe);
    Ok(report)
}

/// For each plan, what the partitions that have a part of its history say.
fn run(engine: &mut dyn Engine, planned: &[Planned]) -> Result<Vec<Vec<Checked>>, String> {
    let Some(partitions) = planned.first().map(|first| first.sent.len()) else { return Ok(Vec::new()) };
    let order = to_json(&Order::Check(planned.iter().map(|each| each.plan.clone()).collect()))?;
    let replies: Vec<Vec<Checked>> =
        replies(engine, &Round { order, source: Source::Shuffle(0), partitions: 0 }, partitions)?;
    let mut by_plan: Vec<Vec<Checked>> = planned.iter().map(|_| Vec::new()).collect();
    for (partition, reply) in replies.into_iter().enumerate() {
        for ((planned, parts), checked) in planned.iter().zip(&mut by_plan).zip(reply) {
            verify(partition, planned.sent[partition], checked.rows, "operations")?;
            parts.extend((checked.rows > 0).then_some(checked));
        }
    }
    Ok(by_plan)
}

/// The result of all partitions for one property.
struct Judged {
    /// It has only that property.
    planned: Planned,
    result: CheckResult,
    /// The initial values that the first violated key suggests.
    proposed_starts: Vec<Value>,
}

/// What the partitions of a history say together, by property.
fn merged(planned: &Planned, parts: Vec<Checked>, request: &CheckOptions) -> Vec<Judged> {
    let mut examples = Vec::from_iter(parts.iter().flat_map(|part| &part.examples).cloned());
    examples.order_by_number(|row| row.call);

    let mut all: Vec<Judged> = Vec::new();
    for PartResult { result, proposed_starts } in parts.into_iter().flat_map(|part| part.results) {
        let proposed_starts = proposed_starts.iter().map(SentValue::value).collect();
        let Some(known) = all.iter_mut().find(|known| known.result.property == result.property) else {
            let mut planned = planned.clone();
            planned.plan.properties = vec![result.property.clone()];
            all.push(Judged { planned, result, proposed_starts });
            continue;
        };

        let first_key = |result: &CheckResult| result.counterexamples.first().map(|example| example.partition.clone());
        if first_key(&result).is_some_and(|key| first_key(&known.result).is_none_or(|known| key < known)) {
            known.proposed_starts = proposed_starts;
        }
        known.result.merge(result);
    }

    for Judged { result, .. } in &mut all {
        // One part may have only writes, and another only reads that found nothing.
        if result.awaits_other_parts() && planned.plan.is_tested_by(&examples, &result.property, request) {
            result.settle();
        }
        if planned.has_ties && result.answer == Answer::Holds && result.property == "linearizable" {
            let keys = Measure { name: PER_KEY, value: result.partitions as i64, unit: "keys" };
            result.measures = vec![(&keys).into()];
        }
    }
    all
}

/// The remarks of partitions. Of those that not all make, the first with each cause is kept.
fn remarks(parts: &[Checked]) -> Vec<Remark> {
    let mut kept: Vec<Remark> = Vec::new();
    for remark in parts.iter().flat_map(|part| &part.remarks) {
        if parts.iter().all(|part| part.remarks.contains(remark)) {
            kept.push(remark.clone());
        } else if kept.iter().all(|known| known.cause.is_none() || known.cause != remark.cause) {
            kept.push(Remark {
                text: format!("{}, in one of {} partitions", remark.text, parts.len()),
                ..remark.clone()
            });
        }
    }
    kept
}
