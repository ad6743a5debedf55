//! The operation that a pipeline of `GET`s becomes in the cache, under the seeded faults of the simulator.

use causet_checkers::Shrink;
use causet_checkers::history::Value;
use causet_lab::{Experiment, JudgedBy, Judgement, judge};
use causet_report::outcome::Answer;
use causet_systems::algorithms;
use causet_systems::node::{ClientOperation, Draw, Performed, Response, Workload};
use causet_systems::sim::{Recording, Run, SECOND, simulate};
use std::collections::BTreeMap;

const KEYS_OF_A_READ: usize = 6;

static PIPELINES: Workload = Workload { id: "pipelines", summary: "appends, and reads of several keys", next };

fn next(draw: &mut Draw<'_>) -> ClientOperation {
    if draw.random.chance(0.4) {
        return ClientOperation::new("append", Value::str(&draw.key()), Value::str(&format!("{} ", draw.unique)));
    }
    ClientOperation::new("get-many", None, Value::list((0..KEYS_OF_A_READ).map(|_| Value::str(&draw.key()))))
}

/// The capacity varies from one key to all, so that reads have hits and misses.
fn experiment(seed: u64) -> Experiment {
    Experiment {
        workload: &PIPELINES,
        servers: 3,
        keys: 4,
        operations: 200,
        burst: 10,
        active_ns: 2 * SECOND,
        options: vec![("capacity".to_owned(), (1 + seed % 4).to_string())],
        ..Experiment::new(algorithms::by_id("cache").unwrap(), seed)
    }
}

fn run(experiment: &Experiment) -> Run {
    simulate(experiment.system, &experiment.config(Recording::History))
}

/// The operations of the model `kv` that an operation stands for. They overlap, so each needs a process of its own.
fn parts(whole: &Performed) -> Vec<Performed> {
    let Some(keys) = whole.operation.input.as_list() else { return vec![whole.clone()] };
    let Response::Ok(values) = &whole.outcome else { return Vec::new() };

    let get = |(at, value): (usize, &Value)| Performed {
        process: format!("{}.{at}", whole.process),
        operation: ClientOperation::new("get", keys[at].clone(), Value::Nil),
        outcome: Response::Ok(value.clone()),
        ..whole.clone()
    };
    values.as_list().unwrap().iter().enumerate().map(get).collect()
}

fn judged(experiment: &Experiment, mut run: Run) -> Judgement {
    run.observed.performed = run.observed.performed.iter().flat_map(parts).collect();
    judge(experiment.system, &run.observed, Shrink::Off)
}

#[test]
fn they_are_linearizable_and_in_order_under_faults() {
    let (mut whole, mut partial, mut overtaken) = (0, 0, 0);
    for seed in 0..crate::sized(40, 400) {
        let experiment = experiment(seed);
        let run = run(&experiment);

        for read in &run.observed.performed {
            let Response::Ok(Value::List(values)) = &read.outcome else { continue };
            assert!(!values.is_empty(), "seed {seed}");
            whole += usize::from(values.len() == KEYS_OF_A_READ);
            partial += usize::from(values.len() < KEYS_OF_A_READ);

            let mut seen = BTreeMap::new();
            for (key, value) in read.operation.input.as_list().unwrap().iter().zip(values.iter()) {
                let text = value.as_str().unwrap_or_default();
                let earlier = seen.insert(key.as_str(), text).unwrap_or(text);
                assert!(text.starts_with(earlier), "seed {seed}: {read:?}");
                overtaken += usize::from(text != earlier);
            }
        }

        let judgement = judged(&experiment, run);
        assert_eq!(judgement.answer(), Answer::Holds, "seed {seed}: {:?}", judgement.wrong);
    }
    assert!(whole > 0 && partial > 0 && overtaken > 0, "a case did not occur: {whole}, {partial}, {overtaken}");
}

#[test]
fn their_histories_show_the_known_bugs_of_reads() {
    for bug in ["no-read-index", "not-invalidated", "stale-fill"] {
        let shows = |seed| {
            let mut experiment = experiment(seed);
            experiment.mutant = experiment.system.about().mutants.iter().copied().find(|mutant| mutant.id == bug);
            judged(&experiment, run(&experiment)).found(JudgedBy::History)
        };
        assert!((0..200).any(shows), "{bug}");
    }
}
