//! Checks histories by key: a property that is *local* holds for a history exactly if it holds for each key (Herlihy and Wing,
//! "Linearizability", 1990).
//!
//! The first round divides the operations, and the second checks them. If a violation may be due to an initial value that is
//! not recorded, a third round tries those values on all partitions, as a check on one machine does on all keys.

mod partition;
mod plan;
mod rows;
mod scatter;

use super::splits::{self, Splits};
use super::{Division, Engine, Output, Round, Source, Task, from_json, replies, to_json, verify};
use crate::check::readings;
use crate::{CheckOptions, Context, Inputs};
use causet_checkers::history::Value;
use causet_checkers::models;
use causet_checkers::order::Sort;
use causet_checkers::properties::linearizability::PER_KEY;
use causet_checkers::verdict::Measure;
use causet_report::outcome::{Answer, CheckResult, Doubt, Reason, Remark, Report, Unknown, fingerprint};
use partition::{Checked, Plan};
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
    let (mut results, mut attempts) = (Vec::new(), Vec::new());
    for (Planned { plan, sent, has_ties }, parts) in planned.iter().zip(run(engine, &planned)?) {
        report.errors.extend(parts.iter().find_map(|part| part.errors.first().cloned()));
        if parts.iter().any(|part| !part.errors.is_empty()) {
            continue;
        }
        report.add_remarks(remarks(&parts));
        parts.iter().for_each(|part| report.add_unread(part.unread_fields.clone()));
        let start =
            models::find(&plan.model).and_then(|model| model.options.iter().find(|option| option.guess.is_some()));
        let may_start_otherwise = parts.iter().any(|part| part.may_start_otherwise);
        let mut examples = Vec::from_iter(parts.iter().flat_map(|part| &part.examples).cloned());
        examples.order_by_number(|row| row.call);
        for (mut result, guesses) in merged(parts) {
            // One part may have only writes, and another only reads that found nothing.
            if result.awaits_other_parts() && plan.is_tested_by(&examples, &result.property, request) {
                result.settle();
            }
            if *has_ties && result.answer == Answer::Holds && result.property == "linearizable" {
                let keys = Measure { name: PER_KEY, value: result.partitions as i64, unit: "keys" };
                result.measures = vec![(&keys).into()];
            }
            if may_start_otherwise && result.answer == Answer::Violated {
                let plan =
                    Plan { properties: vec![result.property.clone()], has_separate_starts: true, ..plan.clone() };
                attempts.push((results.len(), Planned { plan, sent: sent.clone(), has_ties: *has_ties }));
            }
            for guess in
                start.iter().flat_map(|option| guesses.iter().map(move |value| (option.name.to_owned(), value.clone())))
            {
                let plan = Plan { properties: vec![result.property.clone()], guess: Some(guess), ..plan.clone() };
                attempts.push((results.len(), Planned { plan, sent: sent.clone(), has_ties: *has_ties }));
            }
            results.push((result, Vec::new()));
        }
    }
    let (owners, attempts): (Vec<usize>, Vec<Planned>) = attempts.into_iter().unzip();
    let mut separate = vec![None; results.len()];
    for ((owner, parts), attempt) in owners.into_iter().zip(run(engine, &attempts)?).zip(attempts) {
        let result = merged(parts).pop().map(|(result, _)| result);
        match attempt.plan.guess {
            Some(guess) => results[owner].1.extend(result.map(|result| (guess, result))),
            None => separate[owner] = result,
        }
    }
    for ((result, attempts), separate) in results.into_iter().zip(separate) {
        let separate = separate.map(|separate| with_separate_starts(&result, separate));
        let with_one = with_best_start(result, attempts);
        let explains_more = separate.filter(|other| other.counterexamples.len() < with_one.counterexamples.len());
        report.results.push(explains_more.unwrap_or(with_one));
    }
    let Report { inputs, results, .. } = &mut report;
    let numbers: std::collections::BTreeMap<&String, usize> = inputs.iter().map(|input| &input.path).zip(0..).collect();
    results.order_by_number(|result| numbers.get(&result.input).copied());
    crate::check::faults::note(&mut report, context);
    for input in &unordered {
        let describe = |own: &str| format!("times run backwards; by the lines, the verdict is `{own}`");
        readings::withhold(&mut report, 0, |result| result.input == *input, Doubt::BackwardTimes, describe);
    }
    let describe = |own: &str| format!("alone, the verdict is `{own}`, but the files may be one run");
    readings::withhold(&mut report, 0, |result| unmerged.contains(&result.input), Doubt::UnmergedClients, describe);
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

/// The result of all partitions for each property, with the initial values that its first violated key suggests.
fn merged(parts: Vec<Checked>) -> Vec<(CheckResult, Vec<SentValue>)> {
    let first_key = |result: &CheckResult| result.counterexamples.iter().map(|example| example.partition.clone()).min();
    let add = |(ours, our_guesses): (CheckResult, _), (theirs, their_guesses): (CheckResult, _)| {
        let is_ours_first = first_key(&theirs).is_none_or(|key| first_key(&ours).is_some_and(|ours| ours < key));
        (both(ours, theirs), if is_ours_first { our_guesses } else { their_guesses })
    };
    let zipped = |ours: Vec<_>, theirs: Vec<_>| ours.into_iter().zip(theirs).map(|(a, b)| add(a, b)).collect();
    let mut results = parts.into_iter().map(|part| part.results).reduce(zipped).unwrap_or_default();
    for (result, _) in &mut results {
        result.counterexamples.order_by(|a, b| a.partition.cmp(&b.partition));
        result.undecided_keys.sort();
        if result.answer == Answer::Violated {
            let all: Vec<&str> = result.counterexamples.iter().map(|example| &*example.fingerprint).collect();
            result.fingerprint = fingerprint(&all);
            result.undecided = result.undecided_keys.len() as u64;
            (result.cause, result.doubt) = (None, None);
        }
        if result.answer != Answer::Holds {
            result.measures.clear();
        }
    }
    results
}

/// The result for the keys of two partitions. The time is the sum of both.
fn both(mut ours: CheckResult, mut theirs: CheckResult) -> CheckResult {
    // One part that tests something is enough.
    let is_open = |result: &CheckResult| result.awaits_other_parts() || result.answer == Answer::Empty;
    if ours.awaits_other_parts() && !is_open(&theirs) {
        ours.settle();
    } else if theirs.awaits_other_parts() && !is_open(&ours) {
        theirs.settle();
    }

    // A part without a response is no reason to call the whole history empty.
    ours.answer = match (ours.answer, theirs.answer) {
        (Answer::Empty, other) | (other, Answer::Empty) => other,
        (one, other) => one.max(other),
    };
    ours.model = ours.model.max(theirs.model);
    ours.operations += theirs.operations;
    ours.pending += theirs.pending;
    ours.partitions += theirs.partitions;
    ours.elapsed_ms += theirs.elapsed_ms;
    ours.cause = ours.cause.or(theirs.cause);
    ours.doubt = ours.doubt.or(theirs.doubt);
    ours.undecided_keys.extend(theirs.undecided_keys);
    ours.counterexamples.extend(theirs.counterexamples);
    for measure in theirs.measures {
        match ours.measures.iter_mut().find(|known| known.name == measure.name) {
            Some(known) => known.value = known.value.max(measure.value),
            None => ours.measures.push(measure),
        }
    }
    ours
}

/// The result if each key may have had a value of its own. A partition may have explained its few keys by a single value.
fn with_separate_starts(by_default: &CheckResult, mut separate: CheckResult) -> CheckResult {
    let violated: std::collections::BTreeSet<_> =
        separate.counterexamples.iter().map(|example| &example.partition).collect();
    let excused = by_default.counterexamples.iter().filter(|example| !violated.contains(&example.partition));
    separate.undecided_keys.extend(excused.filter_map(|example| example.partition.clone()));
    separate.undecided_keys.sort();
    separate.undecided_keys.dedup();

    if separate.answer == Answer::Violated {
        separate.undecided = separate.undecided_keys.len() as u64;
    } else {
        separate.cause = Some(Unknown::new("missing-data", causet_checkers::separate_starts(&separate.model)));
    }
    separate
}

/// A violation is unknown if one initial value explains all keys; else it is shown for the value that explains most.
fn with_best_start(result: CheckResult, attempts: Vec<((String, SentValue), CheckResult)>) -> CheckResult {
    let keys = |result: &CheckResult| {
        result.counterexamples.iter().map(|example| example.partition.clone()).collect::<Vec<_>>()
    };
    let reach = |result: &CheckResult| {
        let first = result.counterexamples.first()?;
        first
            .operations
            .iter()
            .find(|operation| Some(operation.index) == first.failed_at)
            .map(|failed| failed.ret.unwrap_or(i64::MAX))
    };
    let mut best: (Option<Value>, CheckResult) = (None, result);
    for ((name, start), other) in attempts {
        let start = start.value();
        if other.answer != Answer::Violated {
            let none = if other.answer == Answer::Unknown { "no violation is known" } else { "nothing is violated" };
            let detail = format!(
                "the initial value is not recorded; if it was {start}, {none}: state it with the model option `{name}={start}`"
            );
            let cause = Some(Unknown::new("missing-data", detail));
            return CheckResult { answer: Answer::Unknown, cause, measures: Vec::new(), ..other };
        }
        let (ours, theirs) = (keys(&best.1), keys(&other));
        if theirs.len() < ours.len() || theirs == ours && reach(&other) > reach(&best.1) {
            best = (Some(start), other);
        }
    }
    let (Some(start), mut result) = best else { return best.1 };
    for example in &mut result.counterexamples {
        let from = example.failed_at.or(example.operations.first().map(|first| first.index)).unwrap_or(0);
        let text = format!("the initial value is not recorded; {start} explains the first reads, but not this");
        example.because.insert(0, Reason { kind: "initial-value".to_owned(), from, to: None, text });
    }
    result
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
