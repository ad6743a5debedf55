//! Every system in the simulator: runs are reproducible, their causal order can be rebuilt from the traces, and correct
//! systems are never reported as violated.

use crate::kit::{Desk, Random, decoded, encoded};
use causet_checkers::budget::Stop;
use causet_checkers::{Query, Shrink, check};
use causet_formats::{self as formats, json_text};
use causet_lab::{self as lab, Experiment, FaultChoice, JudgedBy, files};
use causet_report::outcome::Answer;
use causet_systems::algorithms;
use causet_systems::node::System;
use causet_systems::node::record::{EventDetail, EventRow};
use causet_systems::sim::{Recording, Run, SECOND, faults, simulate};
use causet_traces::causal::{ExactOrder, Relation};
use causet_traces::store::{SpanStore, StoreBuilder};
use rayon::prelude::*;
use std::collections::BTreeMap;

#[path = "../../../examples/own_system.rs"]
mod own_system;

/// The example runs as its head comment says.
#[test]
fn the_simulator_finds_the_bug_of_a_system_of_ones_own() {
    own_system::main();
}

/// A run that is short enough for a debug build.
fn experiment(system: &'static dyn System, seed: u64) -> Experiment {
    Experiment { operations: 120, active_ns: 3 * causet_systems::sim::SECOND, ..Experiment::new(system, seed) }
}

/// A run that is short enough for the gate.
fn small(experiment: Experiment) -> Experiment {
    Experiment { operations: 40, active_ns: SECOND, ..experiment }
}

fn record(experiment: &Experiment) -> Run {
    simulate(experiment.system, &experiment.config(Recording::Full))
}

fn traces(experiment: &Experiment, run: &Run) -> SpanStore {
    let mut store = StoreBuilder::new();
    let record = run.observed.record.as_ref().expect("everything was recorded");
    record.export(experiment.system.about().entry.id, json_text, &mut store);
    store.finish()
}

/// `causet run` relies on this invariant for bugs that clients seldom see. A false alarm would fail a correct system.
#[test]
#[ignore = "slow"]
fn only_a_server_that_does_not_wait_for_its_disk_is_seen_to_acknowledge_early() {
    let early = |system: &'static dyn System, seed, bug| {
        let experiment = Experiment { operations: 60, active_ns: 2 * SECOND, ..Experiment::hard(system, seed, bug) };
        causet_pipeline::early_acknowledgment(system, &traces(&experiment, &record(&experiment)))
    };
    let seeds = crate::sized(1, 200);
    algorithms::ALL.par_iter().for_each(|system| {
        let about = system.about();
        for seed in (1..=seeds).filter(|_| !system.acknowledgments().is_empty()) {
            assert_eq!(early(*system, seed, None), None, "{} seed {seed}", about.entry.id);
        }
        for bug in about
            .mutants
            .iter()
            .filter(|bug| bug.id.ends_with("-before-fsync") || bug.id == "diff-logged-late")
            .take(crate::sized(1, usize::MAX))
        {
            assert!((1..=40).any(|seed| early(*system, seed, Some(*bug)).is_some()), "{}/{}", about.entry.id, bug.id);
        }
    });
}

/// Real servers pace their transfers, but no seed draws that option.
#[test]
fn paced_transfers_of_many_pieces_survive_faults() {
    ["raft", "cache", "multi-paxos", "zab", "chain"].par_iter().for_each(|id| {
        let system = algorithms::by_id(id).unwrap();
        let mut transfers = 0;
        for seed in 1..=crate::sized(8, 2000) {
            let mut experiment = Experiment { operations: 150, ..Experiment::hard(system, seed, None) };
            let options = [("transfer", "paced"), ("piece", "16"), ("snapshot-after", "5")];
            experiment.options.extend(options.map(|(name, value)| (name.to_owned(), value.to_owned())));

            let (run, judgement) = lab::perform(&experiment, Recording::Full, Shrink::Off);
            assert_ne!(judgement.answer(), Answer::Violated, "{id}, seed {seed}");
            let is_arrival = |event: &&EventRow| {
                matches!(&event.about, EventDetail::Note(note) if matches!(note.name, "installed" | "copied"))
            };
            transfers += run.observed.record.unwrap().events().iter().filter(is_arrival).count();
        }
        assert!(transfers > 0, "{id}: {transfers}");
    });
}

/// All files of a run, concatenated.
fn bytes(experiment: &Experiment) -> Vec<u8> {
    let (run, judgement) = lab::perform(experiment, Recording::Full, Shrink::Off);
    let mut bytes = Vec::new();
    files::write_history(experiment, &run, &mut bytes).unwrap();
    files::write_truth(experiment, &run, &judgement, &mut bytes).unwrap();
    formats::by_id("otlp-json").unwrap().write_spans(&traces(experiment, &run), &mut bytes).unwrap();
    bytes.extend(files::run_file(experiment).into_bytes());
    bytes
}

#[test]
#[ignore = "slow"]
fn the_same_seed_gives_the_same_bytes() {
    for system in algorithms::ALL {
        for seed in 1..=3 {
            let experiment = experiment(*system, seed);
            assert!(bytes(&experiment) == bytes(&experiment), "{} seed {seed}", system.about().entry.id);
        }
    }
}

/// Invalid numbers are rejected; the largest valid ones work.
#[test]
fn absurd_runs_are_refused() {
    let original = Experiment { operations: 3, ..experiment(algorithms::ALL[0], 1) };
    let text = files::run_file(&Experiment { faults: FaultChoice::Kinds(Vec::new()), ..original });
    let with = |line: &str| {
        let name = line.split('=').next().unwrap();
        let kept = text.lines().filter(|line| !line.starts_with(name)).collect::<Vec<_>>().join("\n");
        files::read_run_file(&format!("{line}\n{kept}"), algorithms::by_id)
    };
    for (line, expected) in [
        ("duration-ns = 8640000000000001", "duration-ns: the maximum is 100 days (2400h)"),
        ("nodes = 0", "nodes = 0: expected a number from 1 to 64"),
        ("spare = 65535", "spare = 65535: expected a number from 0 to 64"),
        ("clients = 65535", "clients = 65535: expected a number from 1 to 1000"),
    ] {
        assert_eq!(with(line).err().as_deref(), Some(expected));
    }
    let fault = "[[fault]]\nkind = 'crash'\nstart-ns = 1\nduration-ns = 9223372036854775807\namount = 0.0";
    let expected = "fault 1: it starts too late or lasts too long: the maximum is 100 days";
    let read = files::read_run_file(&format!("{}\n{fault}", text.replace("fault = []", "")), algorithms::by_id);
    assert_eq!(read.err().as_deref(), Some(expected));
    let mut longest = with("duration-ns = 8640000000000000").unwrap();
    longest.operations = u64::MAX;
    let config = longest.config(Recording::History);
    assert_eq!(config.most_events, u64::MAX);
    let run = simulate(longest.system, &causet_systems::sim::SimConfig { most_events: 10_000, ..config });
    assert!((10_000..10_100).contains(&run.events), "{} events", run.events);
}

#[test]
fn clients_that_have_operations_left_are_no_lack_of_liveness() {
    let raft = algorithms::by_id("raft").unwrap();
    for seed in 1..=3 {
        let config = Experiment { operations: 1 << 40, active_ns: SECOND, ..Experiment::new(raft, seed) }
            .config(Recording::History);
        let run = simulate(raft, &causet_systems::sim::SimConfig { settle_ns: 2 * SECOND, ..config });
        assert_eq!(run.observed.liveness, Some(Ok(())), "seed {seed}");
    }
}

/// A run.toml is complete: running it gives the same events.
#[test]
#[ignore = "slow"]
fn a_run_can_be_repeated_from_its_file() {
    for system in algorithms::ALL {
        for seed in 11..=14 {
            let original = experiment(*system, seed);
            let text = files::run_file(&original);
            let replayed = files::read_run_file(&text, algorithms::by_id).unwrap();
            let (one, two) = (record(&original), record(&replayed));
            assert_eq!(
                format!("{:?}", one.observed.record),
                format!("{:?}", two.observed.record),
                "{} {seed}",
                system.about().entry.id
            );
            assert_eq!(files::run_file(&replayed), text);
        }
    }
}

/// Local reads of Zab promise sequential consistency: correct runs have it, and the history shows the known bug that
/// breaks it.
#[test]
fn local_reads_are_sequentially_consistent() {
    let zab = algorithms::by_id("zab").unwrap();
    let judged = |seed: u64, mutant: Option<&str>| {
        let about = zab.about();
        let mutant = mutant.map(|id| *about.mutants.iter().find(|mutant| mutant.id == id).unwrap());
        let workload = &about.workloads[seed as usize % about.workloads.len()];
        let options = vec![("reads".to_owned(), "local".to_owned())];
        let experiment = Experiment { options, mutant, workload, ..experiment(zab, seed) };
        lab::perform(&experiment, Recording::History, Shrink::Off).1
    };
    for seed in 1..=20 {
        let judgement = judged(seed, None);
        let result = &judgement.results[0];
        assert_eq!(
            (&*result.property, result.answer),
            ("sequential", Answer::Holds),
            "seed {seed}: {:?}",
            result.cause
        );
    }
    let found = (1..=40).find(|&seed| judged(seed, Some("read-goes-back")).found(JudgedBy::History));
    assert!(found.is_some(), "no history shows that a client's reads went back");
}

/// Each known bug of Spanner breaks the level that it is said to break, and no weaker one: without the commit wait,
/// transactions are still serializable, but not in the order of real time.
#[test]
#[ignore = "slow"]
fn bugs_of_spanner_break_no_more_than_they_say() {
    let spanner = algorithms::by_id("spanner").unwrap();
    for (id, broken, kept) in [
        ("no-commit-wait", "strict-serializable", "serializable"),
        ("clocks-are-exact", "strict-serializable", "serializable"),
        ("read-at-earliest", "strict-serializable", "serializable"),
        ("prepared-ignored", "read-atomic", "read-committed"),
        ("below-prepare", "read-atomic", "read-committed"),
        ("no-read-locks", "serializable", "read-committed"),
    ] {
        let mutant = spanner.about().mutants.iter().find(|mutant| mutant.id == id);
        let verdict = |run: &Run, property| {
            let query = Query { model: Some("list-append"), property, start_is_known: true, ..Query::default() };
            let strict = run.observed.performed.iter().filter(|of| of.operation.level.is_none()).cloned();
            check(&lab::history(&strict.collect::<Vec<_>>()).unwrap(), &query).unwrap().verdict.id()
        };
        let of = |seed| Experiment::hard(spanner, seed, mutant.copied());
        let run = |seed| simulate(spanner, &of(seed).config(Recording::History));
        let found = (1..=40).map(run).find(|run| verdict(run, broken) == "violated");
        let run = found.unwrap_or_else(|| panic!("{id} never breaks {broken}"));
        assert_eq!(verdict(&run, kept), "holds", "{id} breaks {kept}");
    }
}

/// The order that is rebuilt from the spans alone equals the simulator's, for every pair of events: the vector clocks
/// are equal, and the relations of a sample of pairs too.
#[test]
#[ignore = "slow"]
fn the_rebuilt_order_is_the_truth() {
    for system in algorithms::ALL {
        (1..=6).for_each(|seed| assert_order_is_rebuilt(experiment(*system, seed)));
    }
}

#[test]
#[ignore = "slow"]
fn the_rebuilt_order_of_small_runs_is_the_truth() {
    for system in algorithms::ALL {
        crate::sample::seeds(1, 6).for_each(|seed| assert_order_is_rebuilt(small(experiment(*system, seed))));
    }
}

fn assert_order_is_rebuilt(mut experiment: Experiment) {
    if experiment.seed.is_multiple_of(2) {
        // Include faults that the system does not tolerate: lost, torn and wiped disks produce unusual orders.
        experiment.faults = FaultChoice::Kinds(faults::ALL.iter().map(|fault| (*fault, fault.knob.default)).collect());
    }

    let run = record(&experiment);
    let order = ExactOrder::new(&traces(&experiment, &run)).expect("the traces carry exact events");
    let name = format!("{} seed {}", experiment.system.about().entry.id, experiment.seed);
    assert!(order.is_complete() && order.problems().is_empty(), "{name}: {:?}", order.problems());
    compare(&run, &order, &name);
}

/// If spans are sampled away, the relations of the remaining events are correct or `unknown`.
#[test]
#[ignore = "slow"]
fn the_order_of_sampled_spans_is_unknown_or_true() {
    let (mut unknown, mut known) = (0, 0);
    for system in algorithms::ALL {
        for seed in 1..=3 {
            let experiment = experiment(*system, seed);
            let run = record(&experiment);
            let mut random = Random::new(seed);
            let lost = [0.01, 0.1, 0.5][seed as usize % 3];
            let Some(order) = ExactOrder::new(&sample(&traces(&experiment, &run), &mut random, lost)) else { continue };
            let rows = run.observed.record.as_ref().unwrap().events();
            let events: Vec<(usize, _)> =
                order.events().map(|event| (order.id(event).to_string().parse::<usize>().unwrap(), event)).collect();
            for _ in 0..5_000 {
                let (a, one) = *random.pick(&events).unwrap();
                let (b, two) = *random.pick(&events).unwrap();
                match order.relation(one, two) {
                    Relation::Unknown => unknown += 1,
                    relation => {
                        known += 1;
                        let truth = truth(&run, &rows[a - 1], &rows[b - 1]);
                        assert_eq!(relation, truth, "{} seed {seed}: {a} {b}", system.about().entry.id);
                    }
                }
            }
        }
    }
    assert!(unknown > 1000 && known > 1000, "{unknown} unknown, {known} known");
}

/// The remaining spans when some are lost.
fn sample(store: &SpanStore, random: &mut Random, lost: f64) -> SpanStore {
    let bytes = encoded("otlp-json", store);
    let mut left = Vec::new();
    for line in bytes.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()) {
        let mut line: serde_json::Value = serde_json::from_slice(line).unwrap();
        for resource in line["resourceSpans"].as_array_mut().unwrap() {
            for scope in resource["scopeSpans"].as_array_mut().unwrap() {
                scope["spans"].as_array_mut().unwrap().retain(|_| !random.chance(lost));
            }
        }
        left.extend(serde_json::to_vec(&line).unwrap());
        left.push(b'\n');
    }
    decoded("otlp-json", left).spans.finish()
}

fn truth(run: &Run, a: &EventRow, b: &EventRow) -> Relation {
    let record = run.observed.record.as_ref().unwrap();
    if std::ptr::eq(a, b) {
        return Relation::Equal;
    }
    match (record.before(a, b), record.before(b, a)) {
        (true, _) => Relation::Before,
        (_, true) => Relation::After,
        _ => Relation::Concurrent,
    }
}

fn compare(run: &Run, order: &ExactOrder, name: &str) {
    let record = run.observed.record.as_ref().unwrap();
    let rows = record.events();
    assert_eq!(order.len(), rows.len(), "{name}");
    let lanes: Vec<String> = (0..record.lanes().len()).map(|lane| record.lane_name(lane as u32)).collect();
    let mut by_id = BTreeMap::new();
    for event in order.events() {
        let id: usize = order.id(event).to_string().parse().unwrap();
        let row = &rows[id - 1];
        let truth: BTreeMap<&str, u64> = record
            .vector(row)
            .iter()
            .enumerate()
            .filter(|(_, count)| **count > 0)
            .map(|(lane, count)| (&*lanes[lane], u64::from(*count)))
            .collect();
        let vector = order.vector(event);
        let rebuilt: BTreeMap<&str, u64> =
            vector.iter().map(|(lane, count)| (&*order.lanes()[*lane].name, *count)).collect();
        assert_eq!(rebuilt, truth, "{name}, event {id}");
        assert_eq!(order.lamport(event), u64::from(row.lamport), "{name}, event {id}");
        by_id.insert(id, event);
    }
    let mut random = Random::new(rows.len() as u64);
    for _ in 0..20_000 {
        let (a, b) = (random.between(1, rows.len() as u64) as usize, random.between(1, rows.len() as u64) as usize);
        let truth = truth(run, &rows[a - 1], &rows[b - 1]);
        assert_eq!(order.relation(by_id[&a], by_id[&b]), truth, "{name}, events {a} and {b}");
    }
}

/// Correct systems are never reported as violated under the faults that they tolerate. A longer run: `causet simulate
/// SYSTEM --hard --seeds 1..10000`.
#[test]
#[ignore = "slow"]
fn correct_systems_are_not_accused() {
    assert_none_is_accused(1, 60, |experiment| experiment);
}

#[test]
fn correct_systems_are_not_accused_in_small_runs() {
    crate::sample::seeds(4, 24).for_each(|seed| assert_none_is_accused(seed, 1, small));
}

fn assert_none_is_accused(first_seed: u64, runs: u64, resized: fn(Experiment) -> Experiment) {
    for system in algorithms::ALL {
        let of = |seed| {
            let hard = Experiment::hard(*system, seed, None);
            resized(match seed % 4 {
                1 => hard,
                3 => hard.with_storm(&lab::Specified::default()),
                _ => experiment(*system, seed),
            })
        };
        let found = lab::search(of, first_seed..=first_seed + runs - 1, &Stop::new(), || {}).0;
        assert_eq!(found.seeds, runs);
        let failures: Vec<_> = found.failures.iter().map(|failure| (failure.seed, &failure.wrong)).collect();
        assert!(failures.is_empty(), "{}: {failures:?}", system.about().entry.id);
        assert_eq!(found.unknown, Vec::<u64>::new(), "{}", system.about().entry.id);
    }
}

/// In this run, a paused server learns only after all faults have healed that its disk had failed, and restarts.
#[test]
fn a_late_restart_is_no_outage() {
    let clocks = algorithms::by_id("clocks").unwrap();
    let found = lab::search(|seed| Experiment::hard(clocks, seed, None), 2922..=2922, &Stop::new(), || {}).0;
    assert!(found.failures.is_empty(), "{:?}", found.failures);
}

/// A server whose disk has failed halts once, also if it contains servers of other protocols.
#[test]
#[ignore = "slow"]
fn a_server_halts_once() {
    let fault = faults::by_id("fsync-error").unwrap();
    for system in algorithms::ALL.iter().filter(|system| system.about().tolerates.contains(&"fsync-error")) {
        let mut halts = BTreeMap::new();
        for seed in 1..=6 {
            let faults = FaultChoice::Kinds(vec![(fault, 1.0)]);
            let run = record(&Experiment { faults, ..experiment(*system, seed) });
            let of_halt = |event: &&EventRow| matches!(&event.about, EventDetail::Note(note) if note.name == "halt");
            for event in run.observed.record.unwrap().events().iter().filter(of_halt) {
                *halts.entry((seed, event.lane)).or_insert(0) += 1;
            }
        }
        let system = system.about().entry.id;
        assert!(!halts.is_empty() && halts.values().all(|count| *count == 1), "{system}: {halts:?}");
    }
}

#[test]
fn all_orders_of_a_small_cluster_are_tried() {
    for (arguments, code) in [
        ("paxos --exhaustive=5", 0),
        ("paxos --exhaustive=5 --mutant accept-lower-ballot", 1),
        // Three operations that overlap in one way: random schedules rarely find it.
        ("paxos --exhaustive --workload watch --seed 5 --mutant learn-joins-round", 1),
        ("two-phase --exhaustive=5", 0),
        ("raft --exhaustive=2 --workload append --mutant half-majority", 1),
        ("clocks --exhaustive --mutant vector-not-merged", 2),
    ] {
        Desk::new().run(&format!("simulate --quiet --out out {arguments}")).exits(code);
    }
}

/// The kinds of the faults in the `run.toml` of a short run of Raft.
fn planned_faults(options: &str) -> Vec<String> {
    let desk = Desk::new();
    desk.run(&format!("simulate raft --quiet --out out {options}")).exits(0);
    let run_file = desk.read("out/run.toml");
    run_file.lines().filter_map(|line| Some(line.strip_prefix("kind = ")?.replace('"', ""))).collect()
}

#[test]
#[ignore = "slow"]
fn a_list_of_faults_changes_what_the_seed_chooses() {
    // These seeds have no storm, which would take another course without one of its kinds.
    for options in ["--ops 50 --seed 1", "--ops 50 --seed 2", "--hard --seed 1", "--hard --seed 6", "--hard --seed 9"] {
        let chosen = planned_faults(options);
        assert_eq!(planned_faults(&format!("{options} --faults default")), chosen, "{options}");

        let removed = chosen.last().unwrap();
        let rest: Vec<String> = chosen.iter().filter(|kind| *kind != removed).cloned().collect();
        assert_eq!(planned_faults(&format!("{options} --faults default,-{removed}")), rest, "{options}");
    }

    let with_outage = planned_faults("--ops 50 --beyond --faults default,-membership,outage");
    assert_eq!(with_outage.last().unwrap(), "outage");
}

#[test]
fn a_wrong_list_of_faults_is_rejected() {
    for (list, message) in [
        ("-crash,default", "can't begin with a minus"),
        ("default,-crash=1", "removes one kind"),
        ("default,-crahs", "crash"),
        ("none,crash", "can't be combined"),
    ] {
        Desk::new().run(&format!("simulate raft --faults={list}")).exits(2).says(message);
    }
}

#[test]
fn a_ring_of_three_is_drawn_but_not_reported() {
    let desk = Desk::new();
    let small = "simulate raft --nodes 3 --ops 200 --out out --faults";
    desk.run(&format!("{small} all,-membership --seeds 1..20")).exits(0).omits("ring (");
    desk.run(&format!("{small} all,-membership")).omits("ring");
    assert!(desk.read("out/run.toml").contains("\"ring\"") && !desk.read("out/run.toml").contains("outage"));
    desk.run(&format!("{small} ring")).exits(3).says("--nodes 4").omits("try more");
}

#[test]
#[ignore = "slow"]
fn examples_of_faults_inject_them() {
    Vec::from_iter(faults::known()).par_iter().step_by(crate::stride()).for_each(|fault| {
        let example = fault.entry.example.strip_prefix("causet ").unwrap();
        Desk::new().run(&format!("{example} --quiet --out out")).assert_exit(&[0, 1], example);
    });
}

/// Every fault that a system claims to tolerate has an effect on it.
#[test]
#[ignore = "slow"]
fn tolerated_faults_act() {
    for (at, system) in algorithms::ALL.iter().enumerate() {
        for id in system.about().tolerates.iter().skip(at % crate::stride()).step_by(crate::stride()) {
            let fault = faults::by_id(id).unwrap_or_else(|| panic!("there is no fault {id}"));
            let faults = FaultChoice::Kinds(vec![(fault, fault.knob.default)]);
            let of = |seed| Experiment { faults: faults.clone(), ..experiment(*system, seed) };
            let found = lab::search(of, 1..=6, &Stop::new(), || {}).0;
            let (_, acted) = found.faults[id];
            assert!(acted > 0, "{}: {id} never acted", system.about().entry.id);
        }
    }
}
