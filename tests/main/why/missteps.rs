//! The step at which a run went wrong, from invariants and from traces.

use super::simulated::diagnosed;
use super::{assert_well_formed, texts, violated};
use crate::kit::Desk;
use causet_lab::breaches;
use causet_pipeline::explain_sealed;
use causet_report::outcome::{Confidence, Mechanism};
use std::fs;

const RAFT: &str = "simulate raft --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed 13";

#[test]
fn a_breach_names_its_handler_and_the_earlier_step() {
    for (system, bug, seed, invariant, earlier) in [
        ("raft", "no-up-to-date-check", 59, "leader-completeness", "committed entry"),
        ("paxos", "forget-value", 4, "agreement", "learned that 3 was chosen"),
        ("zab", "no-dedup", 4, "exactly-once", "performed request"),
        ("two-phase", "decision-not-logged", 1, "atomicity", "committed"),
    ] {
        let run = diagnosed(system, bug, seed);
        let record = run.run.observed.record.as_ref().unwrap();
        let why = breaches::explain_first(record).unwrap();
        assert_well_formed(&why);

        let misstep = why.misstep.unwrap();
        let (_, time, node) = run.run.observed.broken[0];
        assert_eq!(misstep.invariant.as_deref(), Some(invariant));
        assert_eq!((misstep.step.time_ns, misstep.step.node), (time as i64, record.cluster().name(node).to_string()));

        let against = misstep.against.unwrap();
        assert!(against.text.starts_with(earlier) && against.time_ns < misstep.step.time_ns, "{against:?}");
        assert!(misstep.step.handler.is_some() && against.handler.is_some());
    }
}

#[test]
fn a_wrong_result_gets_its_own_breach_in_each_verb() {
    let folder = Desk::new();
    let report = violated(&folder, &format!("{RAFT} --mutant local-read --out run"));
    let [of_result, of_invariant] =
        [&report.why[0], &report.why_invariants[0]].map(|why| why.misstep.as_ref().unwrap());
    // An earlier stale read violated the invariant too, but not the history.
    assert!(of_invariant.step.time_ns < of_result.step.time_ns);
    assert_eq!(violated(&folder, "why run").why[0].misstep.as_ref(), Some(of_result));
    folder.run("why run --report html").prints("<b>Against:</b>");

    fs::remove_file(folder.join("run/run.toml")).unwrap();
    fs::remove_file(folder.join("run/truth.json")).unwrap();
    let inferred = violated(&folder, "why run").why.remove(0).misstep.unwrap();
    assert_eq!((&inferred.invariant, &inferred.step.span_id), (&None, &of_result.step.span_id));
    assert_eq!(inferred.against.unwrap().text, "answered `put 4`");

    folder.run(&format!("{RAFT} --out correct")).exits(0).omits("why:");
}

#[test]
fn an_invariant_is_explained_although_the_history_holds() {
    let folder = Desk::new();
    let report = violated(
        &folder,
        "simulate raft --mutant ack-before-fsync --faults none --ops 20 --duration 1s --seed 1 --out run",
    );
    folder.run("why run").exits(1).prints(&report.why_invariants[0].summary).prints("step: at");
}

#[test]
fn the_overlap_of_two_quorums_shows_the_mechanism_but_no_node() {
    for (system, bug, seed, mechanism) in [
        ("paxos", "half-majority", 1, Mechanism::EarlyAck),
        ("raft", "no-up-to-date-check", 59, Mechanism::LostInHandover),
        ("cache", "not-invalidated", 2, Mechanism::WrongLocalState),
    ] {
        let [why, _] = explain_sealed(&diagnosed(system, bug, seed), None).unwrap();
        assert_eq!((why.mechanism, &why.node, why.confidence), (mechanism, &None, Confidence::Low), "{}", texts(&why));
    }
}
