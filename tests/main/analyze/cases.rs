//! Small inputs as users bring them, each with its right result: `testdata/cases/analyze/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn batches_workflows_and_streams() {
    run("analyze/who-waits");
}

#[test]
fn sentences_that_depend_on_facts() {
    run("analyze/refutable-claims");
}

#[test]
fn outages_from_the_spans_of_clients() {
    run("analyze/outages");
}

#[test]
fn running_systems_and_several_incidents() {
    run("analyze/incidents");
}

#[test]
fn queues_late_work_and_routes() {
    run("analyze/late-work");
}

#[test]
fn links_of_real_clusters() {
    run("analyze/lossy-links");
}

#[test]
fn clusters_with_faulty_servers() {
    run("analyze/faulty-servers");
}

#[test]
fn patterns_of_failure() {
    run("analyze/failure-patterns");
}

#[test]
fn causes_in_ordinary_instrumentation() {
    run("analyze/ordinary-instrumentation");
}

#[test]
fn causes_behind_proxies() {
    run("analyze/proxies");
}

#[test]
fn spans_with_their_logs() {
    run("analyze/log-records");
}

#[test]
fn traces_with_defects_and_faults() {
    run("analyze/instrumentation-defects");
}
