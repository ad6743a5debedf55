//! `MSET` and `MGET` are atomic, and change nothing for operations on one key.

use super::{Server, cluster, serve};
use crate::kit::Desk;
use causet_checkers::Shrink;
use causet_lab::{self as lab, Experiment, JudgedBy, files};
use causet_report::outcome::Answer;
use causet_systems::algorithms::{self, common::Kv, raft};
use causet_systems::node::System;
use causet_systems::sim::{Recording, SECOND, simulate};

const SYSTEMS: [&str; 2] = ["raft", "cache"];

fn experiment(system: &str, seed: u64) -> Experiment {
    let system = algorithms::by_id(system).unwrap();
    let workload = files::workload_of(system, "multi-key").unwrap();
    Experiment {
        workload,
        servers: 3,
        keys: 3,
        operations: 120,
        burst: 10,
        active_ns: SECOND,
        ..Experiment::new(system, seed)
    }
}

#[test]
fn histories_are_linearizable_under_faults() {
    for system in SYSTEMS {
        for seed in 0..crate::sized(10, 300) {
            let (_, judgement) = lab::perform(&experiment(system, seed), Recording::History, Shrink::Off);
            assert_eq!(judgement.answer(), Answer::Holds, "{system} seed {seed}: {:?}", judgement.wrong);
        }
    }
}

#[test]
fn a_search_finds_the_torn_read_in_a_history() {
    let cache = algorithms::by_id("cache").unwrap();
    let bug = files::mutant_of(cache, "torn-multi-get").ok();
    let mut runs =
        (1..=40).map(|seed| lab::perform(&Experiment::hard(cache, seed, bug), Recording::History, Shrink::Off));
    assert!(runs.any(|(_, judgement)| judgement.found(JudgedBy::History)));
}

#[test]
fn a_seed_gives_the_same_run_as_with_the_single_key_state_machine() {
    static SINGLE_KEY: raft::Raft<Kv> = raft::system();
    let systems: [&'static dyn System; 2] = [&SINGLE_KEY, &raft::SYSTEM];
    for seed in 0..crate::sized(8, 200) {
        // The first three workloads are those that both can run.
        let workload = &SINGLE_KEY.about().workloads[seed as usize % 3];
        let experiment =
            Experiment { operations: 60, active_ns: SECOND, workload, ..Experiment::hard(&SINGLE_KEY, seed, None) };
        let [released, extended] = systems
            .map(|system| format!("{:?}", simulate(system, &experiment.config(Recording::History)).observed.performed));
        assert!(released == extended, "seed {seed}");
    }
}

#[test]
fn no_reader_sees_a_part_of_a_write() {
    for system in SYSTEMS {
        let data = Desk::new();
        let servers = cluster(system, &data, &[]);
        let [mut writer, mut reader] = [0, 1].map(|at| servers[at].connect().ready());
        std::thread::scope(|scope| {
            let writing = scope.spawn(move || {
                (0..60).for_each(|n| assert_eq!(writer.say(&format!("MSET a {n} b {n} c {n}")), "+OK"));
            });
            while !writing.is_finished() {
                // In the cache, this makes one of the keys a hit.
                reader.say("GET b");
                let reply = reader.say("MGET a b c");
                let values: Vec<&str> = reply.split(' ').collect();
                assert_eq!(values, [values[0]; 3], "{system}");
            }
        });
        assert_eq!(reader.say("MGET a missing b"), "59 $-1 59");
    }
}

#[test]
fn commands_have_limits_survive_a_restart_and_leave_a_history() {
    for system in SYSTEMS {
        let path = Desk::new();
        let spans = path.join("spans.jsonl");
        let server = Server::start(&mut serve(system, &path.join("data"), &["--traces", spans.to_str().unwrap()]));
        let mut client = server.connect().ready();
        let long = "x".repeat(20_000);

        assert_eq!(client.say(&format!("MSET a 1 b 2 a 3 long {long}")), "+OK");
        for wrong in ["MSET", "MSET a", "MSET a 9 b", &format!("MSET a 9 {long} 9"), "CALL multi-put null [1]"] {
            assert!(client.say(wrong).starts_with("-ERR"), "{wrong}");
        }
        assert_eq!(client.say(r#"CALL multi-get null ["a","b"]"#), r#"["3","2"]"#);
        assert!(client.say(&format!("MGET{}", " long".repeat(55))) == [&*long; 55].join(" "));
        assert!(client.say(&format!("MGET{}", " long".repeat(900))).ends_with("ask for fewer keys"));
        server.terminate();

        path.run("check spans.jsonl").exits(0);
        let server = Server::start(&mut serve(system, &path.join("data"), &[]));
        assert_eq!(server.connect().ready().say("MGET a b"), "3 2");
    }

    let data = Desk::new();
    let server = Server::start(&mut serve("zab", &data, &[]));
    assert_eq!(server.connect().say("MSET a 1"), "-ERR zab can't write several keys atomically: use SET");
}
