//! Explanations of simulated runs, through each verb and from each kind of trace.

use super::{assert_well_formed, texts, violated};
use crate::kit::Desk;
use causet_lab::diagnosis::DiagnosedRun;
use causet_lab::{Experiment, files};
use causet_pipeline::explain_sealed;
use causet_report::outcome::{Confidence, Mechanism, Why, WhyBasis};
use std::fs;

const STALE_READ: &str =
    "simulate raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s";

#[test]
fn the_diagram_has_the_acknowledgment_that_the_leader_waited_for() {
    let why = violated(&Desk::new(), &format!("{STALE_READ} --seed 13")).why.remove(0);
    let (nodes, events) = (&why.excerpt.nodes, &why.excerpt.events);
    let name = |node: u32| nodes[node as usize].name.as_str();
    let last_message = |from: &str, to: &str| {
        let mut messages = why.excerpt.messages.iter();
        let found = messages.rfind(|of| name(events[of.from as usize].node) == from && name(of.to_node) == to);
        found.unwrap_or_else(|| panic!("no message from {from} to {to}: {:?}", why.excerpt))
    };

    let chain = [("c1", "n1"), ("n1", "n2"), ("n2", "n1"), ("n1", "c1")].map(|(from, to)| last_message(from, to));
    assert_eq!(chain.map(|message| message.label.as_str()), ["write", "append-entries", "appended", "reply"]);
    assert!(chain.windows(2).all(|pair| pair[0].to.is_some_and(|receive| receive < pair[1].from)), "{chain:?}");

    // The old leader heard from no other server before it answered.
    let mut received = why.excerpt.messages.iter().filter(|of| of.to.is_some() && name(of.to_node) == "n3");
    assert!(received.all(|of| nodes[events[of.from as usize].node as usize].is_client));
}

#[test]
fn all_verbs_give_the_same_explanation() {
    let folder = Desk::new();
    let simulated = violated(&folder, &format!("{STALE_READ} --seed 13 --out run")).why.remove(0);
    assert_eq!((simulated.mechanism, simulated.node.as_deref()), (Mechanism::UnconfirmedRead, Some("n3")));
    // The partition of n3 begins at 0.596 s.
    let is_the_partition = |why: &Why| {
        let fault = why.fault.as_ref().unwrap();
        assert!(fault.kind == "partition" && fault.nodes.contains(&"n3".to_owned()), "{fault:?}");
        assert!((595_000_000..660_000_000).contains(&fault.start_ns), "{fault:?}");
    };
    is_the_partition(&simulated);
    assert_eq!((simulated.answered_by.as_deref(), simulated.written_at.as_deref()), (Some("n3"), Some("n1")));
    assert_eq!(simulated.fault_between, simulated.fault);
    assert_eq!(violated(&folder, "why run").why[0].steps, simulated.steps);
    assert_eq!(texts(&violated(&folder, "why run/traces.otlp.jsonl").why[0]), texts(&simulated));

    // Without the list of faults, the partition is inferred.
    fs::remove_file(folder.join("run/truth.json")).unwrap();
    fs::remove_file(folder.join("run/run.toml")).unwrap();
    let simulated = violated(&folder, "why run").why.remove(0);
    is_the_partition(&simulated);
    assert!(texts(&simulated).contains("suggests one or more faults"), "{}", texts(&simulated));
    folder.copy(folder.join("run/history.jsonl"), "operations.jsonl");
    let config = "[traces]\ninputs = [\"run/traces.otlp.jsonl\"]\n[[check]]\nname = \"kv\"\ninputs = [\"operations.jsonl\"]\nmodel = \"kv\"\n";
    folder.write("causet.toml", config);
    let commands = [
        "why run",
        "check run/history.jsonl",
        "why operations.jsonl run/traces.otlp.jsonl",
        "gate --strict",
        "gate operations.jsonl run/traces.otlp.jsonl",
    ];
    for command in commands {
        let report = violated(&folder, command);
        assert_eq!(report.why.len(), 1, "{command}");
        assert_eq!((&report.why[0].steps, &report.why[0].fault), (&simulated.steps, &simulated.fault), "{command}");
    }
    assert_eq!(texts(&violated(&folder, "why run/traces.otlp.jsonl").why[0]), texts(&simulated));
    folder.run("why run").prints("why: unconfirmed-read: n3 answered");

    // The traces of another run explain nothing.
    folder.run(&format!("{STALE_READ} --seed 14 --out other"));
    assert_eq!(
        violated(&folder, "check operations.jsonl other/traces.otlp.jsonl")
            .why
            .iter()
            .filter(|why| why.input == "operations.jsonl")
            .count(),
        0
    );
    let report = violated(&folder, "why operations.jsonl other/traces.otlp.jsonl");
    assert_eq!((report.why[0].basis, report.why[0].mechanism), (WhyBasis::History, Mechanism::Unknown));
    assert!(report.remarks.iter().any(|remark| remark.text.starts_with("not used to explain")));
}

pub(super) fn diagnosed(system: &str, bug: &str, seed: u64) -> DiagnosedRun {
    let system = causet_systems::algorithms::by_id(system).unwrap();
    DiagnosedRun::new(&Experiment::hard(system, seed, Some(files::mutant_of(system, bug).unwrap()))).unwrap()
}

/// No node is named, or the confidence is not high, where the records leave a choice.
#[test]
#[ignore = "slow"]
fn no_more_is_claimed_than_the_records_show() {
    for (system, bug, seed, mechanism, node) in [
        // Servers that store the value only later have not confirmed it.
        ("paxos", "read-not-completed", 133, Mechanism::UncommittedRead, None),
        // A read acknowledges nothing.
        ("paxos", "read-not-completed", 9, Mechanism::UncommittedRead, None),
        // The new leader never got the value, which a majority had on disk.
        ("zab", "no-history-check", 29, Mechanism::LostInHandover, None),
        // The new leader restarted, but never had the value.
        ("raft", "no-up-to-date-check", 58, Mechanism::LostInHandover, None),
        // The lost decision has no value.
        ("two-phase", "decision-not-logged", 21, Mechanism::BrokenTransaction, None),
        // Two servers that had the value restarted.
        ("two-phase", "vote-before-fsync", 3, Mechanism::LostInRestart, None),
    ] {
        let [why, _] = explain_sealed(&diagnosed(system, bug, seed), None).unwrap();
        assert_eq!((why.mechanism, why.node.as_deref()), (mechanism, node), "{bug}: {}", texts(&why));
        assert!(why.confidence < Confidence::High, "{bug}: {}", texts(&why));
    }
}

/// Each step names a span of its node, at the true time of an event in it, although the clocks differ by up to 40 ms.
#[test]
fn steps_are_where_and_when_they_say() {
    for (system, bug, seed, mechanism) in [
        ("raft", "follower-read", 1, Mechanism::UnconfirmedRead),
        ("multi-paxos", "ack-before-chosen", 1, Mechanism::EarlyAck),
        ("zab", "no-dedup", 4, Mechanism::AppliedTwice),
        ("chain", "dirty-read", 16, Mechanism::UncommittedRead),
        ("chain", "no-sequence-check", 3, Mechanism::WrongLocalState),
    ] {
        let run = diagnosed(system, bug, seed);
        let record = run.run.observed.record.as_ref().unwrap();
        let whys = explain_sealed(&run, None).unwrap();
        assert_eq!(whys.each_ref().map(|why| why.basis), [WhyBasis::ExactEvents, WhyBasis::Spans]);
        // Only values show that the write had too few copies when it was shown, or that a server had it.
        let without_values = if matches!(mechanism, Mechanism::UncommittedRead | Mechanism::WrongLocalState) {
            Mechanism::Unknown
        } else {
            mechanism
        };
        for (why, mechanism) in whys.iter().zip([mechanism, without_values]) {
            assert_well_formed(why);
            assert_eq!(why.mechanism, mechanism, "{bug}: {}", texts(why));
        }
        for step in &whys[0].steps {
            let is_it = |event: &causet_systems::node::record::EventRow| {
                step.span_id == Some(format!("{:016x}", record.spans()[event.span as usize].id))
                    && step.node == Some(record.cluster().name(event.node).to_string())
                    && step.time_ns.is_some_and(|time| time.abs_diff(event.time_ns as i64) < 2_000_000)
            };
            assert!(record.events().iter().any(is_it), "{bug}: {step:?}");
        }
    }
}

#[test]
fn no_fault_is_named_in_a_run_without_any() {
    let folder = Desk::new();
    let why = violated(
        &folder,
        "simulate raft --mutant follower-read --faults none --ops 100 --keys 1 --duration 1s --out run",
    )
    .why
    .remove(0);
    assert_eq!((why.mechanism, why.fault, why.undisturbed), (Mechanism::UnconfirmedRead, None, true));
}

#[test]
#[ignore = "slow"]
fn the_evaluation_keeps_its_truth_and_exports_no_leak() {
    let folder = Desk::new();
    let command = "eval why raft/follower-read@1 --truth truth --out out";
    let table = folder.run(command).exits(0).prints("| mechanism | 1 | 100 % | 100 % | the commonest 100 % |");
    table.prints("| node | 1 | 100 % | 100 % |").prints("model-labelled");
    let traces = folder.read("out/raft-follower-read-1/traces.otlp.jsonl");
    for leak in ["seed:", "causet.recovered", "causet.clock", "\"elected\"", "\"term\""] {
        assert!(!traces.contains(leak), "{leak}");
    }
    let spans = causet_pipeline::read_bytes("traces", traces.as_bytes(), &Default::default()).spans;
    let lifetimes: Vec<&str> =
        spans.iter().filter(|span| span.name_text() == "incarnation").map(|span| span.service_text()).collect();
    assert!(!spans.is_empty() && lifetimes.iter().all(|service| *service == "raft-client"), "{lifetimes:?}");
    assert_eq!(violated(&folder, "why out/raft-follower-read-1").why[0].mechanism, Mechanism::UnconfirmedRead);
    let path = folder.join("truth/raft-follower-read-1.json");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("\"node\":\"n", "\"node\":\"m")).unwrap();
    folder.run(command).prints("| node | 1 | 0 % | 0 % |");
}
