//! Small inputs as users bring them, each with its right result: `testdata/cases/run/*/cases.json`.

use crate::kit::cases::run;

#[test]
#[ignore = "slow"]
fn explanations_of_wrong_nodes() {
    run("run/explanations");
}

#[test]
#[cfg(unix)]
#[ignore = "slow"]
fn runs_of_wrong_nodes() {
    run("run/wrong-nodes");
}

#[test]
#[cfg(unix)]
fn first_runs_of_a_new_node() {
    run("run/first-runs");
}
