//! What the simulator knows about causes, and its replays.

use super::simulated::diagnosed;
use causet_checkers::Shrink;
use causet_lab::diagnosis::mechanism_of;
use causet_lab::{self as lab, Experiment, JudgedBy, fault_choice, files};
use causet_systems::node::record::{Harm, RecordedKind};
use causet_systems::sim::{Recording, Run, SECOND, Variation, simulate, vary};
use std::collections::BTreeSet;

fn experiment(faults: &str, seed: u64) -> Experiment {
    let raft = causet_systems::algorithms::by_id("raft").unwrap();
    Experiment {
        mutant: Some(files::mutant_of(raft, "local-read").unwrap()),
        servers: 3,
        clients: 3,
        operations: 40,
        keys: 1,
        active_ns: 2 * SECOND,
        faults: fault_choice(faults, raft, false).unwrap().0,
        ..Experiment::new(raft, seed)
    }
}

fn fingerprint(run: &Run) -> String {
    format!("{:?} {} {}", run.observed.performed, run.events, run.ended_ns)
}

#[test]
fn a_replay_without_a_change_is_the_same_run() {
    let experiment = experiment("partition,crash,drop,clog", 3);
    let config = experiment.config(Recording::History);
    let (recorded, tape) = vary(experiment.system, &config, &Variation::default());
    let variation = Variation { tape: Some(&tape), ..Variation::default() };
    assert_eq!(fingerprint(&recorded), fingerprint(&simulate(experiment.system, &config)));
    assert_eq!(fingerprint(&recorded), fingerprint(&vary(experiment.system, &config, &variation).0));
}

#[test]
fn the_bug_can_be_switched_off_for_the_step_that_broke_an_invariant() {
    let experiment = experiment("partition", 13);
    let config = experiment.config(Recording::Full);
    let run = simulate(experiment.system, &config);
    let causes = run.observed.record.as_ref().unwrap().causes();
    let (step, invariant) = causes.breaches[0];
    assert!(invariant == "fresh-reads" && causes.bug_steps.contains(&step));
    let without = |steps| {
        let variation = Variation { bug_off: steps, ..Variation::default() };
        vary(experiment.system, &config, &variation).0
    };
    let changed = without(u64::from(step)..u64::from(step) + 1);
    let causes = changed.observed.record.as_ref().unwrap().causes();
    assert!(!causes.bug_steps.contains(&step) && causes.breaches.iter().all(|(at, _)| *at > step));
    assert!(!lab::judge(experiment.system, &without(0..u64::MAX).observed, Shrink::Off).found(JudgedBy::History));
}

#[test]
fn each_lost_or_duplicated_message_has_its_window() {
    for seed in 1..=3 {
        let experiment = experiment("partition,crash,drop,duplicate,pause,crash-sending", seed);
        let (run, judgement) = lab::perform(&experiment, Recording::Full, Shrink::Off);
        let record = run.observed.record.as_ref().unwrap();
        let harmed = |harm: Harm| -> BTreeSet<u32> {
            let effects =
                record.causes().effects.iter().filter(|effect| effect.harm == harm && effect.window.is_some());
            effects.map(|effect| effect.event).collect()
        };
        let (lost, duplicated) = (harmed(Harm::Lost), harmed(Harm::Duplicated));
        let mut receipts = vec![0; record.events().len() + 1];
        record
            .events()
            .iter()
            .filter(|event| event.kind == RecordedKind::Receive)
            .for_each(|event| receipts[event.peer as usize] += 1);
        for (id, _) in (1..)
            .zip(record.events())
            .filter(|(_, event)| event.kind == RecordedKind::Send && event.time_ns < 2 * SECOND)
        {
            match receipts[id as usize] {
                0 => assert!(lost.contains(&id), "seed {seed}, event {id}"),
                1 => assert_eq!(lost.contains(&id), duplicated.contains(&id), "seed {seed}, event {id}"),
                _ => assert!(duplicated.contains(&id), "seed {seed}, event {id}"),
            }
        }
        assert!(!lost.is_empty());
        assert!(
            harmed(Harm::LostWrite).iter().all(|id| record.events()[*id as usize - 1].kind == RecordedKind::Persist)
        );
        let mut bytes = Vec::new();
        files::write_truth(&experiment, &run, &judgement, &mut bytes).unwrap();
        let truth: serde_json::Value = serde_json::from_slice(&bytes).unwrap();
        assert_eq!(truth["mechanism"], "unconfirmed-read");
        for effect in truth["effects"].as_array().unwrap().iter().filter(|effect| effect["kind"] == "duplicated") {
            assert_eq!(truth["faults"][effect["fault"].as_u64().unwrap() as usize]["kind"], "duplicate");
        }
        for read in truth["reads"].as_array().unwrap() {
            let [reader, writer] = [&read["operation"], &read["writes"][0]]
                .map(|span| run.observed.performed.iter().find(|of| *span == format!("{:016x}", of.span_id)).unwrap());
            let written = writer.operation.input.as_pair().map_or(&writer.operation.input, |(_, new)| new);
            assert_eq!(reader.outcome, causet_systems::node::Response::Ok(written.clone()));
        }
    }
}

#[test]
fn the_decisive_step_of_an_early_acknowledgment_is_at_the_node_that_gave_it() {
    let run = diagnosed("multi-paxos", "ack-before-chosen", 1);
    let [why, _] = causet_pipeline::explain_sealed(&run, None).unwrap();
    assert_eq!(run.true_answers().node, why.node);
}

#[test]
fn all_bugs_that_can_show_in_a_history_have_a_mechanism() {
    let bugs = causet_systems::algorithms::ALL.iter().flat_map(|system| system.about().mutants);
    let unlabelled = bugs.filter(|bug| mechanism_of(bug.id).is_none());
    let harms = [
        "no operation succeeds",
        "memory fills up",
        "concurrent",
        "Lamport",
        "before the question",
        "snapshot after",
        "repeatedly",
    ];
    assert_eq!(
        unlabelled.map(|bug| bug.anomaly).find(|anomaly| !harms.iter().any(|harm| anomaly.contains(harm))),
        None
    );
}
