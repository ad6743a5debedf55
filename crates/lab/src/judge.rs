//! Checks a run: its history against the system's promise, its invariants, its liveness and its logical clocks.

use crate::restate::{Restated, restate};
use causet_checkers::Doubt;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::key_verdicts::KeyVerdicts;
use causet_checkers::{Promised, PromisedHistory, Query, Shrink, properties};
use causet_report::outcome::{Answer, CheckResult, Circumstances, ViolatingOperation};
use causet_systems::node::host::Observed;
use causet_systems::node::{Broken, Declared, Performed, Promise, Response, System};

/// The kind of check that found a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum JudgedBy {
    /// The history violates the promised property.
    History,
    /// An invariant is violated.
    Invariant,
    /// The cluster makes no progress after the faults have healed.
    Liveness,
}

words!(JudgedBy: History = "history", Invariant = "invariant", Liveness = "liveness");

/// The results of all checks of a run.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// One result for each promise of the system, one for the invariants, one for liveness.
    pub results: Vec<CheckResult>,
    /// The violations: the kind of check, the violated property and a description.
    pub wrong: Vec<(JudgedBy, &'static str, String)>,
    /// Why the history was not checked against the promise of the system, if it was not.
    pub unjudged: Option<String>,
    /// Why the history tested nothing, if so. That is no failure, since other seeds of a search may test more.
    pub untested: Option<String>,
}

impl Judgement {
    /// The worst verdict of all checks.
    pub fn answer(&self) -> Answer {
        if !self.wrong.is_empty() {
            Answer::Violated
        } else if self.results.iter().any(|result| result.answer == Answer::Unknown) {
            Answer::Unknown
        } else {
            Answer::Holds
        }
    }

    /// Whether this kind of check found a violation.
    pub fn found(&self, kind: JudgedBy) -> bool {
        self.wrong.iter().any(|(found, _, _)| *found == kind)
    }
}

/// The history of a run.
///
/// # Errors
/// The operations are not a valid history; this does not occur for the operations of a run.
pub fn history(performed: &[Performed]) -> Result<History, String> {
    build(performed, &[])
}

/// The model option for a workload, whose promise does not cover results that its model has no rule for, such as the length
/// that an `append` returns.
pub fn unchecked_results() -> (String, Value) {
    ("results".to_owned(), "unchecked".into())
}

/// `declared` is by operation, or empty.
fn build(performed: &[Performed], declared: &[Declared]) -> Result<History, String> {
    let mut builder = HistoryBuilder::new();
    for (at, of) in performed.iter().enumerate() {
        if let Some(declared) = declared.get(at) {
            builder.set_fields(declared.get().to_fields());
        }
        let complete = Complete {
            process: &of.process,
            function: &of.operation.function,
            key: of.operation.key.clone().unwrap_or_default(),
            input: of.operation.input.clone(),
            call: of.call_ns as i64,
            ret: of.return_ns.map(|time| time as i64),
            completion: match &of.outcome {
                Response::Ok(output) => Completion::Ok(output.clone()),
                Response::Fail => Completion::Fail,
                Response::Unknown => Completion::Info,
            },
        };
        builder.operation(complete).map_err(|malformed| malformed.to_string())?;
    }
    Ok(builder.finish())
}

/// For each promise that some operation has: the part of the history that must keep it, as `causet check` selects it.
fn parts<'a>(promises: &'a [Promise], performed: &[Performed]) -> Vec<(&'a Promise, Result<History, String>)> {
    let history = match build(performed, &Declared::of_run(promises, performed)) {
        Ok(history) => history,
        Err(message) => return promises.iter().map(|promise| (promise, Err(message.clone()))).collect(),
    };
    if let [only @ Promise { level: None, .. }] = promises {
        return vec![(only, Ok(history))];
    }

    let promised = PromisedHistory::new(&history, None, &[]);
    let mut checks = promised.checks();
    let mut parts = Vec::new();
    for promise in promises {
        let own = Promised::parse(&format!("{}:{}", promise.model, promise.property));
        match own.as_deref() {
            // Several levels may have the same promise, which is checked once.
            Ok(&[own]) => {
                let asked = checks.extract_if(.., |check| *check == own);
                parts.extend(asked.map(|check| (promise, Ok(promised.part(check)))));
            }
            // The check of this part says what is wrong with the promise.
            _ => parts.push((promise, Ok(history.clone()))),
        }
    }
    parts
}

/// The budget for checking the history of one key; if it is exceeded, the result is unknown. Among thousands of seeds,
/// a few histories have too many concurrent operations to decide.
pub const MOST_STEPS: u64 = 30_000_000;
const MOST_BYTES: u64 = 1 << 30;

/// Runs all checks on what was observed of a system: its history against the system's promises, its invariants, its
/// liveness and its logical clocks.
pub fn judge(system: &dyn System, observed: &Observed, shrink: Shrink) -> Judgement {
    let Observed { options, performed, liveness, .. } = observed;
    let mut judgement = Judgement { results: Vec::new(), wrong: Vec::new(), unjudged: None, untested: None };
    let Restated { promises, performed } = &restate(system.about().promises(options), performed);
    let mut is_tested = false;
    for (promise, part) in parts(promises, performed) {
        if properties::find(promise.property).is_some() {
            is_tested |= judge_history(promise, part, shrink, &mut judgement);
        } else {
            let Promise { model, property, .. } = promise;
            judgement.unjudged = Some(format!("the system promises {property} {model}, which causet can't check yet"));
        }
    }
    judgement.untested.take_if(|_| is_tested);
    // Any property would hold for a program that never answers.
    if !system.clients_retry() && !performed.iter().any(|of| matches!(of.outcome, Response::Ok(_))) {
        for result in &mut judgement.results {
            result.revise(KeyVerdicts::disregard_pass);
        }
    }
    // A random workload may have no operation of some promise.
    if judgement.results.iter().any(|result| result.answer != Answer::Empty) {
        judgement.results.retain(|result| result.answer != Answer::Empty);
    }
    let mut broken: Vec<Broken> = observed.broken.iter().map(|(broken, ..)| broken.clone()).collect();
    broken.retain(|broken| Some(broken) != observed.abort());
    if broken.is_empty() {
        broken.extend(wrong_clock(observed));
    }
    let has_panicked = broken.iter().any(|broken| broken.invariant == causet_systems::node::PANIC);
    let is_cut_short = observed.abort().is_some() || has_panicked && !system.survives_panics();
    if system.has_invariants() || !broken.is_empty() {
        judgement.results.push(plain("invariants", !broken.is_empty()));
    }
    judgement.wrong.extend(broken.into_iter().map(|of| (JudgedBy::Invariant, of.invariant, of.detail)));
    if let Some(progress) = liveness {
        judgement.results.push(plain("liveness", progress.is_err()));
        judgement.wrong.extend(progress.clone().err().map(|detail| (JudgedBy::Liveness, "liveness", detail)));
    }
    if is_cut_short {
        // The beginning of a run can show a violation, but can't pass.
        judgement.results.retain(|result| result.answer == Answer::Violated);
    }
    judgement
}

/// The history that a violated result of [`judge`] is about: the indexes in its counterexamples refer to it.
pub fn judged_history(system: &dyn System, observed: &Observed, result: &CheckResult) -> Option<History> {
    let operations = &result.counterexamples.first()?.operations;
    let Restated { promises, performed } = restate(system.about().promises(&observed.options), &observed.performed);
    let is_same = |history: &History| {
        let is_there = |of: &ViolatingOperation| {
            let index = of.index as usize;
            index < history.len() + history.failed() && history.operation(index as u32).call == of.call
        };
        (history.len() as u64, history.pending() as u64) == (result.operations, result.pending)
            && operations.iter().all(is_there)
    };
    let is_alike = |promise: &Promise| promise.property == result.property && promise.model == result.model;
    let alike = parts(promises, &performed).into_iter().filter(|(promise, _)| is_alike(promise));
    alike.filter_map(|(_, part)| part.ok()).find(is_same)
}

/// Returns whether the part has tested anything.
fn judge_history(promise: &Promise, part: Result<History, String>, shrink: Shrink, judgement: &mut Judgement) -> bool {
    let mut is_tested = false;
    let about = Circumstances { property: promise.property, model: promise.model, ..Circumstances::default() };
    let result = part.and_then(|history| {
        if history.is_empty() {
            return Ok(CheckResult::unchecked(&history, Answer::Empty, None, &about));
        }
        let budget = Budget { steps: Some(MOST_STEPS), bytes: Some(MOST_BYTES), ..Budget::default() };
        let query = Query {
            model: Some(promise.model),
            options: &[unchecked_results()],
            property: promise.property,
            shrink,
            budget,
            start_is_known: true,
            ..Query::default()
        };
        let prepared = causet_checkers::prepare(&history, &query).map_err(|error| error.to_string())?;
        let outcome = prepared.check(query.property).map_err(|error| error.to_string())?;
        let holds = matches!(outcome.verdict, causet_checkers::verdict::Verdict::Holds(_));
        match prepared.open_question(query.property).filter(|question| holds && question.cause == Doubt::NothingTested)
        {
            Some(question) => judgement.untested = Some(question.text),
            None => is_tested = true,
        }

        let about =
            Circumstances { partitions: outcome.partitions as u64, undecided: &outcome.unknown, ..about.clone() };
        if !outcome.violated.is_empty() || matches!(outcome.verdict, causet_checkers::verdict::Verdict::Violated(_)) {
            let keys: Vec<String> = outcome.violated.iter().map(Value::to_string).collect();
            let detail = match &keys[..] {
                [] => "the history violates it".to_owned(),
                [key] => format!("the history of key {key} violates it"),
                keys => format!("the histories of keys {} violate it", keys.join(", ")),
            };
            let detail = match promise.level {
                Some(level) => format!("{detail} (operations of level {level})"),
                None => detail,
            };
            judgement.wrong.push((JudgedBy::History, promise.property, detail));
        }
        Ok(CheckResult::new(&history, &outcome.verdict, &about))
    });
    match result {
        Ok(result) => judgement.results.push(result),
        Err(message) => judgement.wrong.push((JudgedBy::History, promise.property, message)),
    }
    is_tested
}

/// The first event at which a node's own logical clocks differ from the true ones. Both count the same events, so
/// correct clocks are equal.
fn wrong_clock(observed: &Observed) -> Option<Broken> {
    let record = observed.record.as_ref()?;
    record.events().iter().enumerate().find_map(|(at, event)| {
        let truth = record.vector(event);
        let own = |lane: usize| {
            let vector = &event.own.vector;
            vector.binary_search_by_key(&(lane as u32), |(lane, _)| *lane).map_or(0, |found| vector[found].1)
        };
        let vectors = (0..truth.len()).all(|lane| own(lane) == u64::from(truth[lane]))
            && event
                .own
                .vector
                .iter()
                .all(|(lane, count)| truth.get(*lane as usize).is_some_and(|known| u64::from(*known) == *count));
        let wrong = if !vectors {
            "vector"
        } else if event.own.lamport != u64::from(event.lamport) {
            "Lamport"
        } else {
            return None;
        };
        let node = record.cluster().name(event.node);
        let detail = format!("the {wrong} clock of {node} is incorrect at event {} ({})", at + 1, event.kind.id());
        Some(Broken { invariant: "clocks", detail })
    })
}

fn plain(property: &'static str, violated: bool) -> CheckResult {
    let about = Circumstances { property, ..Circumstances::default() };
    let answer = if violated { Answer::Violated } else { Answer::Holds };
    CheckResult::unchecked(&History::default(), answer, None, &about)
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_systems::node::{ClientOperation, Cluster, NodeId, Operations};

    /// A weak read may be stale, and a weak write may become visible later, but strong reads see strong writes.
    #[test]
    fn each_level_is_judged_by_its_own_property() {
        static PROMISES: &[Promise] = &[
            Promise::at("strong", "kv", "linearizable"),
            Promise::at("weak", "kv", "eventual"),
            Promise::at("weak", "kv", "read-your-writes"),
        ];
        let judged = |calls: &[(u16, &'static str, &'static str, i64)]| {
            let mut operations = Operations::new(Cluster::new(1, 2));
            for (at, (client, function, level, value)) in calls.iter().enumerate() {
                let value = if *value == 0 { Value::Nil } else { Value::Int(*value) };
                let (input, output) = if *function == "put" { (value, Value::Nil) } else { (Value::Nil, value) };
                let operation = ClientOperation::new(*function, Value::str("k"), input).at(*level);
                operations.begin(NodeId(*client), &operation, 10 * at as u64);
                operations.complete(NodeId(*client), Response::Ok(output), 10 * at as u64 + 5);
            }
            let mut judgement = Judgement { results: Vec::new(), wrong: Vec::new(), unjudged: None, untested: None };
            for (promise, part) in parts(PROMISES, operations.performed()) {
                judge_history(promise, part, Shrink::Off, &mut judgement);
            }
            judgement.wrong.iter().map(|(_, property, _)| *property).collect::<Vec<_>>()
        };
        let none: [&str; 0] = [];
        let writes = [(1, "put", "weak", 1), (2, "put", "strong", 2)];
        let with = |more: &[(u16, &'static str, &'static str, i64)]| judged(&[&writes[..], more].concat());
        assert_eq!(with(&[(1, "get", "strong", 2), (2, "get", "strong", 1), (1, "get", "weak", 2)]), none);
        assert_eq!(with(&[(1, "get", "strong", 0)]), ["linearizable"]);
        assert_eq!(with(&[(1, "get", "weak", 0), (2, "get", "strong", 2)]), ["read-your-writes"]);
    }
}
