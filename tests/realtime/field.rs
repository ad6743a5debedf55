//! The cases in `testdata/field` that run programs in real time.

use crate::kit::field::run;
use crate::kit::released::elements;

#[test]
fn explanations_of_wrong_nodes() {
    run("why");
}

#[test]
#[cfg(unix)]
fn runs_of_wrong_nodes() {
    run("trial");
}

#[test]
#[cfg(unix)]
fn first_runs_of_a_new_node() {
    run("nodes");
}

#[test]
#[cfg(all(unix, feature = "collect"))]
fn runs_of_test_suites() {
    run("suites");
    run("snapshots");
}

/// The search for some session guarantees outlasts the timeout, and the required level needs only a moment.
#[test]
fn strongest_leaves_time_for_the_required_level() {
    let check = "check testdata/field/homemade/strongest-spends-all-on-one-level.jsonl --timeout 5s --report json";
    for (level, verdict, code) in [("read-your-writes", "violated", 1), ("bounded-staleness", "holds", 0)] {
        let report = crate::kit::run(&format!("{check} --at-least {level}")).exits(code).json();
        let results = Vec::from_iter(elements(&report["results"]));

        let (first, last) = (results[0], results[results.len() - 1]);
        assert_eq!([&first["property"], &first["verdict"]], ["strongest", "unknown"]);
        assert_eq!([&last["property"], &last["verdict"]], [level, verdict]);
    }
}
