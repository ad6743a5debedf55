//! `causet why` on a run of real processes.

use crate::kit::why::{texts, violated};
use crate::kit::{Desk, skip_without};
use causet_report::outcome::WhyBasis;

#[test]
fn a_run_of_real_processes_is_explained() {
    skip_without!(&["python3"]);
    let folder = Desk::new();
    folder.copy("testdata/programs/nodes/node.py", "node.py");
    // Each node keeps its values to itself.
    let report = violated(
        &folder,
        "run --bin python3 --workload lin-kv --faults none --duration 1s --out run -- node.py lin-kv memory",
    );
    let why = &report.why[0];
    assert!(why.basis == WhyBasis::ExactEvents && why.node.is_some(), "{why:?}");
    assert!(texts(why).contains("; no other server confirmed it"), "{}", texts(why));
    // However busy the machine is, no fault was injected.
    assert_eq!(why.fault, None);
    let again = violated(&folder, "why run");
    assert_eq!(again.why[0].steps, why.steps);
    // The traces have the same operations, which are checked only once.
    assert!(again.results.iter().all(|result| result.input.ends_with("history.jsonl")), "{:?}", again.results);
    assert!(violated(&folder, "why run/traces.otlp.jsonl").why.iter().all(|why| why.fault.is_none()));
}
