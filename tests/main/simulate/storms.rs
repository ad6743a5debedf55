//! Storms: they are saved as plain runs, obey the user's options, and end at their violation.

use crate::kit::Desk;
use causet_checkers::Shrink;
use causet_lab::{self as lab, Experiment, FaultList, Specified, files};
use causet_systems::algorithms;
use causet_systems::node::System;
use causet_systems::sim::{Recording, Run, SECOND, simulate};
use rayon::prelude::*;

fn raft() -> &'static dyn System {
    algorithms::by_id("raft").unwrap()
}

/// A storm that is short enough for a debug build.
fn storm(system: &'static dyn System, seed: u64, faults: &str) -> Experiment {
    let faults = FaultList::parse(faults, system, false).unwrap();
    let specified = Specified { active_ns: Some(2 * SECOND), faults: Some(&faults), ..Specified::default() };
    faults.apply(Experiment::hard(system, seed, None).with_storm(&specified))
}

fn run(experiment: &Experiment) -> Run {
    simulate(experiment.system, &experiment.config(Recording::History))
}

/// The history, and the true times and clocks of all events.
fn recorded(experiment: &Experiment) -> Vec<u8> {
    let (run, judgement) = lab::perform(experiment, Recording::Full, Shrink::Off);
    let mut bytes = Vec::new();
    files::write_history(experiment, &run, &mut bytes).unwrap();
    files::write_truth(experiment, &run, &judgement, &mut bytes).unwrap();
    bytes
}

#[test]
#[ignore = "slow"]
fn a_saved_storm_repeats_every_event() {
    algorithms::ALL.par_iter().for_each(|system| {
        for seed in crate::sample::seeds(2, 40) {
            // Named faults are planned, and some of their windows wait for a note.
            let experiment = storm(*system, seed, if seed % 2 == 0 { "default" } else { "default,crash,fsync-error" });
            assert!(experiment.storm().is_some());

            let saved = files::read_run_file(&files::run_file(&experiment), algorithms::by_id).unwrap();
            assert!(saved.storm().is_none());
            assert!(recorded(&experiment) == recorded(&saved), "{} seed {seed}", system.about().entry.id);
        }
    });
}

#[test]
fn a_slow_system_gets_a_longer_storm_unless_the_user_specifies_the_duration() {
    let options = [("election-timeout", "750ms"), ("heartbeat", "250ms")];
    let options = options.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec();
    let slow = Experiment { servers: 3, options, ..Experiment::new(raft(), 2) };

    let stretched = slow.clone().with_storm(&Specified::default());
    let saved = files::read_run_file(&files::run_file(&stretched), algorithms::by_id).unwrap();
    assert!((75 * SECOND..=150 * SECOND).contains(&saved.active_ns), "{}", saved.active_ns);
    assert!(saved.planned.iter().filter(|of| (60 * SECOND..70 * SECOND).contains(&of.at_ns)).count() > 3);
    assert!(recorded(&stretched) == recorded(&saved));

    let specified = slow.with_storm(&Specified { active_ns: Some(4 * SECOND), ..Specified::default() });
    assert_eq!(run(&specified).active_ns, 4 * SECOND);
}

#[test]
fn a_storm_leaves_out_the_kinds_that_the_user_removes_or_names() {
    for seed in 1..=8 {
        let run = run(&storm(raft(), seed, "default,-partition,-torn-write,-slow-disk,drop=0.01"));
        assert!(run.storm_windows.len() > 3, "seed {seed}");
        for window in &run.faults {
            assert!(!["partition", "torn-write", "slow-disk"].contains(&window.fault), "seed {seed}: {window:?}");
            assert!(window.fault != "drop" || window.amount == 0.01, "seed {seed}: {window:?}");
        }
        assert!(storm(raft(), seed, "partition,crash").storm().is_none());
    }
}

#[test]
fn a_storm_has_the_load_that_the_user_specifies() {
    for seed in 1..=4 {
        let active_ns = Some(3 * SECOND);
        let specified = Specified { clients: Some(2), operations: Some(70), keys: Some(4), active_ns, faults: None };
        let experiment = Experiment::new(raft(), seed).with_storm(&specified);
        assert_eq!((experiment.servers, experiment.clients, experiment.keys), (raft().about().servers, 2, 4));

        let run = run(&experiment);
        assert_eq!(experiment.without_storm(&run).planned.len(), 70, "seed {seed}");
        assert!(run.faults.iter().all(|fault| fault.end_ns <= 3 * SECOND), "seed {seed}");
    }
}

#[test]
#[ignore = "slow"]
fn a_failed_storm_is_cut_at_its_violation_and_shrunk() {
    let mutant = files::mutant_of(raft(), "no-up-to-date-check").ok();
    let wrong = |experiment: &Experiment| {
        let (_, judgement) = lab::perform(experiment, Recording::History, Shrink::Off);
        judgement.wrong.iter().map(|(_, property, _)| *property).collect::<Vec<_>>()
    };
    let mut storms =
        (1..=20).map(|seed| Experiment { mutant, ..Experiment::new(raft(), seed) }.with_storm(&Specified::default()));
    let failed = storms.find(|experiment| !wrong(experiment).is_empty()).unwrap();
    let violation = wrong(&failed)[0];

    let cut = lab::cut_storm(&failed, &|| true);
    assert!(cut.active_ns < failed.active_ns && wrong(&cut).contains(&violation));
    let shrunk = lab::shrink_while(&cut, &|| true);
    assert!(wrong(&shrunk).contains(&violation));
    assert!(shrunk.schedule().windows.len() <= 12, "{:?}", shrunk.schedule());
}

#[test]
fn a_search_saves_the_same_storm_on_any_number_of_threads() {
    let desk = Desk::new();
    for threads in [1, 3] {
        let search = "simulate raft --hard --mutant no-up-to-date-check --seeds 2..4";
        desk.run(&format!("{search} --threads {threads} --out on-{threads}")).exits(1);
    }
    assert_eq!(desk.read("on-1/seed-2/run.toml"), desk.read("on-3/seed-2/run.toml"));
}

#[test]
fn a_report_shows_the_last_faults_before_the_violation() {
    let desk = Desk::new();
    let command = "simulate raft --hard --mutant no-step-down --seed 4 --out out";
    desk.run(command).exits(1).says("earlier (-v shows all)");
    desk.run(&format!("{command} -v")).exits(1).omits("earlier (-v shows all)");
}

#[test]
fn a_report_keeps_the_early_faults_of_a_planned_run() {
    let desk = Desk::new();
    let command = "simulate raft --mutant ack-before-commit --faults partition,crash --seed 1 --ops 300 --out out";
    // The first three of its five faults precede the last four lines.
    let early = ["crash for 0.905 s", "partition for 1.103 s", "crash for 0.224 s", "2 earlier (-v shows all)"];
    desk.run(&format!("{command} --limit 2")).exits(1).says_all(&early);
}

#[test]
fn the_bugs_that_storms_found_in_the_algorithms_stay_fixed() {
    for run_file in [
        // A follower's answer to a heartbeat of an earlier term confirmed the reads of the present one.
        include_str!("../../../testdata/runs/storms/cache-heartbeat-of-old-term.toml"),
        // An invariant judged the commits of a restarted server by the chain that it adopted after them.
        include_str!("../../../testdata/runs/storms/chain-commit-at-start.toml"),
        // The leader of the configuration service made itself the tail, and then lost its copy in a crash.
        include_str!("../../../testdata/runs/storms/chain-copy-not-durable.toml"),
        // An invariant took the answer to an early copy of a read for the answer to a later copy.
        include_str!("../../../testdata/runs/storms/filestore-repeated-read.toml"),
        // A new leader waited for the snapshot of a server that had lost it in a crash.
        include_str!("../../../testdata/runs/storms/multi-paxos-lost-snapshot.toml"),
        // A leader crashed after it had proposed an epoch, chose it again, and counted a follower's old answer.
        include_str!("../../../testdata/runs/storms/zab-epoch-chosen-twice.toml"),
        // The answer to a retry had no position, so the client's next read went to a server without the write.
        include_str!("../../../testdata/runs/storms/zab-retried-write.toml"),
    ] {
        let experiment = files::read_run_file(run_file, algorithms::by_id).unwrap();
        let (_, judgement) = lab::perform(&experiment, Recording::History, Shrink::Off);
        assert_eq!(judgement.wrong, [], "{}", experiment.system.about().entry.id);
    }
}
