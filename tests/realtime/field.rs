//! The cases in `testdata/field` that run programs in real time.

use crate::kit::field::run;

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
