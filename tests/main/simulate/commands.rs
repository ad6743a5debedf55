//! Expiry and transactions of `raft` and `cache` in the simulator.

use causet_checkers::Shrink;
use causet_checkers::history::Value;
use causet_lab::{self as lab, Experiment, JudgedBy, files};
use causet_report::outcome::Answer;
use causet_systems::algorithms;
use causet_systems::node::host::Observed;
use causet_systems::node::{ClientOperation, NodeId, Performed, Response};
use causet_systems::sim::{MILLISECOND, Recording, SECOND};

const SYSTEMS: [&str; 2] = ["raft", "cache"];

fn experiment(system: &str, workload: &str, faults: &str, seed: u64) -> Experiment {
    let system = algorithms::by_id(system).unwrap();
    let (faults, aims) = lab::fault_choice(faults, system, false).unwrap();
    Experiment {
        workload: files::workload_of(system, workload).unwrap(),
        faults,
        aims,
        servers: 3,
        keys: 2,
        operations: 150,
        active_ns: 3 * SECOND,
        ..Experiment::new(system, seed)
    }
}

#[test]
fn histories_hold_under_all_tolerated_faults() {
    for system in SYSTEMS {
        for (workload, property) in [("expiry", "linearizable"), ("transactions", "strict-serializable")] {
            for seed in 0..crate::sized(1, 100) {
                // A ring cuts no link among three servers.
                let all = Experiment { servers: 5, ..experiment(system, workload, "all", seed) };
                let hard = Experiment { workload: all.workload, ..Experiment::hard(all.system, seed, None) };
                for experiment in [all, hard] {
                    let (_, judgement) = lab::perform(&experiment, Recording::History, Shrink::Off);
                    assert_eq!(judgement.answer(), Answer::Holds, "{system} {workload} {seed}: {:?}", judgement.wrong);
                    assert_eq!(judgement.results[0].property, property);
                }
            }
        }
    }
}

#[test]
fn the_history_alone_shows_each_known_bug() {
    for (system, bugs) in [
        ("raft", ["expiry-not-logged", "batch-not-isolated"]),
        ("cache", ["expiry-not-invalidated", "first-key-invalidated"]),
    ] {
        let system = algorithms::by_id(system).unwrap();
        for bug in bugs {
            let witness = files::mutant_of(system, bug).unwrap().witness;
            let experiment = files::read_run_file(witness, algorithms::by_id).unwrap();
            let (_, judgement) = lab::perform(&experiment, Recording::History, Shrink::Off);
            assert!(judgement.found(JudgedBy::History), "{} {bug}", system.about().entry.id);
            assert_eq!(judgement.results[0].answer, Answer::Violated);
        }
    }
}

/// The time to live of a `SET … PX`, in nanoseconds.
fn lifetime_ns(write: &Performed) -> Option<u64> {
    let [_, _, _, _, milliseconds] = write.operation.input.as_list()?[0].as_list()? else { return None };
    Some(milliseconds.as_str()?.parse::<u64>().ok()? * MILLISECOND)
}

/// The checker leaves the time of an expiry open, so it would pass a server whose keys never expire.
#[test]
fn keys_expire_on_time_while_the_clocks_are_right() {
    // The clocks of two simulated servers differ by less.
    const SKEW: u64 = 42 * MILLISECOND;

    for system in SYSTEMS {
        let mut early_reads = 0;
        let mut late_reads = 0;
        for seed in 0..crate::sized(4, 100) {
            let experiment = Experiment { keys: 1, ..experiment(system, "expiry", "crash@leader", seed) };
            let performed = lab::perform(&experiment, Recording::History, Shrink::Off).0.observed.performed;
            let (reads, writes): (Vec<_>, Vec<_>) = performed.iter().partition(|of| of.operation.function == "get");

            for read in reads {
                let (Response::Ok(value), Some(end_ns)) = (&read.outcome, read.return_ns) else { continue };
                let begun = &writes[..writes.partition_point(|write| write.call_ns <= end_ns)];
                let [earlier @ .., last] = begun else { continue };
                let (Some(lifetime_ns), Some(set_ns)) = (lifetime_ns(last), last.return_ns) else { continue };
                let is_alone = earlier.iter().all(|write| write.return_ns.is_some_and(|time| time < last.call_ns));
                if !is_alone || set_ns >= read.call_ns {
                    continue;
                }

                if end_ns + SKEW < last.call_ns + lifetime_ns {
                    assert!(!value.is_nil(), "{system} {seed}: {last:?} is gone at {read:?}");
                    early_reads += 1;
                } else if read.call_ns > set_ns + lifetime_ns + SKEW {
                    assert!(value.is_nil(), "{system} {seed}: {last:?} is still there at {read:?}");
                    late_reads += 1;
                }
            }
        }
        assert!(early_reads > 0 && late_reads > 0, "{system}: {early_reads} early and {late_reads} late reads");
    }
}

/// Judges transactions that follow each other. `;` separates them, and `,` their commands; `_` is a space in a value. A reply
/// follows `=`, and is nil otherwise. A transaction that begins with `?` has an unknown outcome, and one with `!` has failed.
fn verdict(history: &str) -> Answer {
    let text = |word: &str| Value::str(&word.replace('_', " "));
    let mut performed = Vec::new();
    for (transaction, number) in history.split("; ").zip(1u64..) {
        let mut commands = Vec::new();
        let mut replies = Vec::new();
        for command in transaction.trim_start_matches(['?', '!']).split(", ") {
            let mut parts = command.split('=');
            commands.push(Value::list(parts.next().unwrap().split(' ').map(text)));
            replies.push(parts.next().map_or(Value::Nil, text));
        }

        let outcome = match &transaction[..1] {
            "?" => Response::Unknown,
            "!" => Response::Fail,
            _ => Response::Ok(Value::list(replies)),
        };
        performed.push(Performed {
            client: NodeId(3),
            process: format!("c{number}"),
            operation: ClientOperation::new("exec", None, Value::list(commands)),
            call_ns: 10 * number,
            return_ns: (outcome != Response::Unknown).then_some(10 * number + 5),
            outcome,
            attempts: Vec::new(),
            span_id: 0,
        });
    }

    let observed = Observed { options: Vec::new(), performed, broken: Vec::new(), liveness: None, record: None };
    lab::judge(algorithms::by_id("raft").unwrap(), &observed, Shrink::Off).answer()
}

#[test]
fn a_deadline_excuses_only_the_loss_of_its_own_value() {
    for history in [
        "SET k 1 PX 5; GET k=1; GET k",
        "SET k 1; GET k=1, PEXPIRE k 5; GET k",
        "SET k 1; ?GET k, PEXPIRE k 5; SET k 2; GET k",
        "SET k 1 PX 5; ?GET k, PERSIST k; GET k",
        "SET k 1 PX 5; GET k=1, PERSIST k; GET k=1, PEXPIRE k 5; GET k",
    ] {
        assert_eq!(verdict(history), Answer::Holds, "{history}");
    }
    for history in [
        "SET k 1 PX 5; GET k; GET k=1",
        "SET k 1 PX 5; SET k 2; GET k",
        "SET k 1 PX 5; GET k=1, PERSIST k; GET k",
        "SET k 1; GET k=1, PEXPIRE k 5; GET k=1, PERSIST k; GET k",
        "SET k 1; !GET k, PEXPIRE k 5; GET k",
        "GET k, PEXPIRE k 5; SET k 1; GET k",
    ] {
        assert_eq!(verdict(history), Answer::Violated, "{history}");
    }
}

#[test]
fn a_transaction_takes_effect_whole_and_once() {
    assert_eq!(verdict("?APPEND a 1_, APPEND b 2_; GET b; GET a=1_, GET b=2_"), Answer::Holds);
    assert_eq!(verdict("?APPEND a 1_, APPEND b 2_; GET a=1_; GET b"), Answer::Violated);
    assert_eq!(verdict("APPEND a 1_; GET a=1_1_"), Answer::Violated);
    assert_ne!(verdict("INCR a=5"), Answer::Holds);
}

#[test]
fn a_seeded_bug_is_found_by_the_name_in_the_list() {
    let raft = algorithms::by_id("raft").unwrap();
    assert_eq!(files::mutant_of(raft, "raft/local-read").unwrap().id, "local-read");
    assert!(files::mutant_of(raft, "cache/local-read").is_err());
}
