//! Small inputs as users bring them, each with its right result: `testdata/cases/gate/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn jobs_behind_links_and_clocks() {
    run("gate/linked-jobs");
}

#[test]
fn outcomes_of_requests() {
    run("gate/outcomes");
}

#[test]
fn coarse_clocks_and_late_ends() {
    run("gate/coarse-clocks");
}

#[test]
#[ignore = "slow"]
fn inputs_beyond_the_memory_limit() {
    run("gate/memory-limit");
}

#[test]
fn a_name_for_each_span() {
    run("gate/many-names");
}

#[test]
fn paths_and_their_routes() {
    run("gate/routes");
}

#[test]
fn whole_requests_and_spans_that_stand_for_several() {
    run("gate/whole-requests");
}

#[test]
fn what_backends_and_cut_files_leave_out() {
    run("gate/cut-traces");
}

#[test]
fn versions_of_the_conventions() {
    run("gate/renamed-attributes");
}
