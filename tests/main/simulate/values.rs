//! Texts, overwrites and names of any kind keep the promises of their systems under faults.

use causet_checkers::history::Value;
use causet_checkers::{Query, check};
use causet_lab::{self as lab, Experiment};
use causet_systems::algorithms;
use causet_systems::node::{ClientOperation, Draw, Response, Workload};
use causet_systems::sim::{Recording, SECOND, simulate};

static PROPOSALS: Workload = Workload { id: "proposals", summary: "texts compete for each instance", next: propose };
static OVERWRITES: Workload = Workload { id: "overwrites", summary: "overwrites and snapshot reads", next: transact };
static SETS: Workload = Workload { id: "sets", summary: "sets of texts with any name", next: add_or_read };

fn propose(draw: &mut Draw<'_>) -> ClientOperation {
    ClientOperation::new("propose", Value::Int(draw.unique as i64 / 6), Value::str(&format!("v{}", draw.unique)))
}

fn transact(draw: &mut Draw<'_>) -> ClientOperation {
    let only_reads = draw.random.chance(0.5);
    let steps = (0..3).map(|step| {
        let key = Value::str(&draw.key());
        if only_reads || draw.random.chance(0.3) {
            Value::list([Value::str("r"), key, Value::Nil])
        } else {
            Value::list([Value::str("w"), key, Value::str(&format!("v{}.{step}", draw.unique))])
        }
    });
    ClientOperation::new("txn", None, Value::list(steps))
}

fn add_or_read(draw: &mut Draw<'_>) -> ClientOperation {
    let name = Value::str(["tags", "cpus", "cart"][draw.random.below(3) as usize]);
    let operation = if draw.random.chance(0.5) {
        ClientOperation::new("read", name, Value::Nil)
    } else {
        ClientOperation::new("add", name, Value::str(&format!("v{}", draw.unique)))
    };
    operation.at("session")
}

/// Spanner reads an unwritten key as an empty list, where the model of registers has null.
fn with_nulls(value: &Value) -> Value {
    match value.as_list() {
        Some([]) => Value::Nil,
        Some(elements) => Value::list(elements.iter().map(with_nulls)),
        None => value.clone(),
    }
}

fn experiment(system: &str, workload: &'static Workload, seed: u64) -> Experiment {
    let hard = Experiment::hard(algorithms::by_id(system).unwrap(), seed, None);
    Experiment { workload, operations: 60, active_ns: SECOND, ..hard }
}

fn verdict(experiment: &Experiment, model: &'static str, property: &'static str) -> &'static str {
    let mut observed = simulate(experiment.system, &experiment.config(Recording::History)).observed;
    assert!(experiment.mutant.is_some() || observed.broken.is_empty(), "{:?}", observed.broken);
    assert!(observed.performed.iter().filter(|of| matches!(of.outcome, Response::Ok(_))).count() > 10);

    // The last reads of `kv` take these names for registers.
    observed.performed.retain(|of| of.operation.level.as_deref() != Some("eventual"));
    for performed in observed.performed.iter_mut().filter(|of| of.operation.function == "txn") {
        if let Response::Ok(steps) = &mut performed.outcome {
            *steps = with_nulls(steps);
        }
    }
    let query = Query { model: Some(model), property, start_is_known: true, ..Query::default() };
    check(&lab::history(&observed.performed).unwrap(), &query).unwrap().verdict.id()
}

#[test]
fn the_promises_hold() {
    for (system, workload, model, property) in [
        ("paxos", &PROPOSALS, "consensus", "linearizable"),
        ("spanner", &OVERWRITES, "multi-register", "strict-serializable"),
        ("kv", &SETS, "g-set", "read-your-writes"),
    ] {
        for seed in 1..=crate::sized(2, 40) {
            assert_eq!(verdict(&experiment(system, workload, seed), model, property), "holds", "{system}, seed {seed}");
        }
    }
}

#[test]
fn a_snapshot_that_ignores_a_prepared_overwrite_is_caught() {
    assert!((1..=20).any(|seed| {
        let mut experiment = experiment("spanner", &OVERWRITES, seed);
        experiment.mutant = experiment.system.about().mutants.iter().copied().find(|bug| bug.id == "prepared-ignored");
        verdict(&experiment, "multi-register", "strict-serializable") == "violated"
    }));
}
