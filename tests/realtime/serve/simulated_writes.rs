//! Joined writes, and the options that real caches default to, under the seeded faults of the simulator.

use causet_checkers::Shrink;
use causet_checkers::history::Value;
use causet_lab::{self as lab, Experiment, JudgedBy, Judgement, judge};
use causet_report::outcome::Answer;
use causet_systems::algorithms;
use causet_systems::node::{ClientOperation, Draw, MILLISECOND, Performed, Response, Workload};
use causet_systems::sim::{Recording, SECOND, simulate};

static PIPELINES: Workload = Workload { id: "pipelines", summary: "runs of writes, and reads", next };

/// A run of `SET`s is a `multi-put`, and any other run a transaction.
fn next(draw: &mut Draw<'_>) -> ClientOperation {
    if draw.random.chance(0.5) {
        return ClientOperation::new("get", Value::str(&draw.key()), Value::Nil);
    }

    let mut commands = Vec::new();
    for position in 0..3 {
        let name = if draw.random.chance(0.7) { "SET" } else { "APPEND" };
        let words = [name, &draw.key(), &format!("{}.{position} ", draw.unique)];
        commands.push(Value::list(words.map(Value::str)));
    }
    ClientOperation::new("joined-writes", None, Value::list(commands))
}

/// The operations of the model `kv` that an operation stands for. They overlap, so each needs a process of its own.
fn parts(whole: &Performed) -> Vec<Performed> {
    let Some(commands) = whole.operation.input.as_list() else { return vec![whole.clone()] };
    let part = |(position, command): (usize, &Value)| {
        let [name, key, value] = command.as_list().unwrap() else { panic!("{command:?}") };
        let function = if name.as_str() == Some("SET") { "put" } else { "append" };
        Performed {
            process: format!("{}.{position}", whole.process),
            operation: ClientOperation::new(function, key.clone(), value.clone()),
            outcome: if let Response::Ok(_) = whole.outcome { Response::Ok(Value::Nil) } else { whole.outcome.clone() },
            ..whole.clone()
        }
    };
    commands.iter().enumerate().map(part).collect()
}

fn as_served(mut experiment: Experiment) -> Experiment {
    if experiment.system.about().entry.id == "cache" {
        let options = [("flush", "idle"), ("rows", "lazy")];
        experiment.options.extend(options.map(|(name, value)| (name.to_owned(), value.to_owned())));
    }
    experiment
}

fn pipelines(system: &str, seed: u64) -> Experiment {
    let usual = Experiment::new(algorithms::by_id(system).unwrap(), seed);
    as_served(Experiment {
        workload: &PIPELINES,
        servers: 3,
        keys: 4,
        operations: 120,
        burst: 10,
        active_ns: 2 * SECOND,
        ..usual
    })
}

fn judged(experiment: &Experiment) -> Judgement {
    let mut run = simulate(experiment.system, &experiment.config(Recording::History));
    run.observed.performed = run.observed.performed.iter().flat_map(parts).collect();
    judge(experiment.system, &run.observed, Shrink::Off)
}

#[test]
fn joined_writes_are_linearizable_under_faults() {
    for system in ["raft", "cache"] {
        for seed in 0..crate::sized(25, 400) {
            let judgement = judged(&pipelines(system, seed));
            assert_eq!(judgement.answer(), Answer::Holds, "{system}, seed {seed}: {:?}", judgement.wrong);
        }
    }
}

#[test]
fn their_histories_show_known_bugs() {
    for (system, bug) in [("raft", "ack-before-commit"), ("cache", "first-key-invalidated"), ("cache", "stale-fill")] {
        let shows = |seed| {
            let mut experiment = pipelines(system, seed);
            experiment.mutant = Some(lab::files::mutant_of(experiment.system, bug).unwrap());
            // A real server with a seeded bug stores its rows eagerly.
            experiment.options.retain(|(name, _)| name != "rows");
            judged(&experiment).found(JudgedBy::History)
        };
        assert!((0..200).any(shows), "{bug}");
    }
}

/// A seed seldom draws all these options together.
#[test]
fn idle_flushes_and_lazy_rows_survive_hard_faults() {
    let cache = algorithms::by_id("cache").unwrap();
    let workloads = cache.about().workloads;
    for seed in 1..=crate::sized(24, 2000) {
        let workload = &workloads[seed as usize % workloads.len()];
        let experiment = as_served(Experiment { operations: 150, workload, ..Experiment::hard(cache, seed, None) });
        let (_, judgement) = lab::perform(&experiment, Recording::History, Shrink::Off);
        assert_ne!(judgement.answer(), Answer::Violated, "seed {seed}: {:?}", judgement.wrong);
    }
}

#[test]
fn an_idle_leader_does_not_wait_for_a_batch() {
    let [timed, idle] = ["timed", "idle"].map(|flush| {
        let mut experiment =
            Experiment { clients: 1, faults: lab::FaultChoice::Kinds(Vec::new()), ..pipelines("cache", 1) };
        experiment.options.push(("flush".to_owned(), flush.to_owned()));
        let run = simulate(experiment.system, &experiment.config(Recording::History));

        let writes = run.observed.performed.iter().filter(|performed| performed.operation.key.is_none());
        let mut latencies: Vec<u64> = writes.map(|write| write.return_ns.unwrap() - write.call_ns).collect();
        latencies.sort_unstable();
        latencies[latencies.len() / 2]
    });
    assert!(idle + MILLISECOND / 2 < timed, "{idle} ns against {timed} ns of simulated time");
}
