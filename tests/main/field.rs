//! Small inputs as users bring them, each with its right verdict: `testdata/field/*/cases.json`.

use crate::kit::field::run;

#[test]
fn batches_workflows_and_streams() {
    run("waiting");
}

#[test]
fn guesses_that_must_not_accuse() {
    run("readings");
}

#[test]
fn logs_of_object_stores() {
    run("objects");
}

#[test]
fn sentences_that_depend_on_facts() {
    run("refuted");
}

#[test]
fn outages_from_the_spans_of_clients() {
    run("outages");
}

#[test]
fn running_systems_and_several_incidents() {
    run("incidents");
}

#[test]
fn queues_late_work_and_routes() {
    run("asynchronous");
}

#[test]
fn jobs_behind_links_and_clocks() {
    run("jobs");
}

#[test]
fn links_of_real_clusters() {
    run("links");
}

#[test]
fn spans_that_follow_the_conventions() {
    run("conventions");
}

#[test]
fn histories_with_equal_timestamps() {
    run("certificates");
}

#[test]
fn systems_that_were_already_running() {
    run("stream");
}

#[test]
fn objects_that_were_in_use_and_gaps_that_meet() {
    run("starts");
}

#[test]
fn commands_that_clients_retry() {
    run("retries");
}

#[test]
fn decisions_that_subcommands_share() {
    run("copies");
}

#[test]
fn clusters_with_faulty_servers() {
    run("cluster");
}

#[test]
fn outcomes_of_requests() {
    run("outcomes");
}

#[test]
fn comparisons_of_two_runs() {
    run("comparisons");
}

#[test]
fn gates_that_earlier_releases_passed() {
    run("upgrades");
}

#[test]
fn patterns_of_failure() {
    run("causes");
}

#[test]
fn causes_in_ordinary_instrumentation() {
    run("blame");
}

#[test]
fn causes_behind_proxies() {
    run("production");
}

#[test]
fn recordings_of_databases() {
    run("databases");
}

#[test]
fn exports_of_stores() {
    run("sources");
}

#[test]
fn exports_of_vendors() {
    run("exports");
}

#[test]
fn listings_and_predicates() {
    run("ranges");
}

#[test]
fn coarse_clocks_and_late_ends() {
    run("before");
}

#[test]
#[ignore = "slow"]
fn inputs_beyond_the_memory_limit() {
    run("resources");
}

#[test]
fn a_name_for_each_span() {
    run("names");
}

#[test]
fn paths_and_their_routes() {
    run("routes");
}

#[test]
fn other_spellings() {
    run("spelling");
}

#[test]
fn partial_recordings() {
    run("partial");
}

#[test]
fn from_an_answer_to_its_data() {
    run("explore");
}

#[test]
fn everyday_use() {
    run("everyday");
}

#[test]
fn histories_of_jepsen_and_others() {
    run("histories");
}

#[test]
fn spans_with_their_logs() {
    run("logs");
}

#[test]
fn shapes_from_bug_reports() {
    run("reports");
}

#[test]
fn traces_with_defects_and_faults() {
    run("traces");
}

#[test]
fn files_as_tools_write_them() {
    run("input");
}

#[test]
fn conditions_versions_and_results() {
    run("semantics");
}

#[test]
fn fields_that_change_the_meaning() {
    run("meaning");
}

#[test]
fn snapshots_and_fates_of_transactions() {
    run("transactions");
}

#[test]
fn counterexamples_that_prove_their_conclusion() {
    run("arguments");
}

#[test]
fn explanations_say_only_what_the_input_shows() {
    run("explanations");
}

#[test]
fn libraries_on_redis() {
    run("redis");
}

#[test]
fn spans_of_our_own_servers() {
    run("own-systems");
}

#[test]
fn whole_requests_and_spans_that_stand_for_several() {
    run("requests");
}

#[test]
fn decisions_that_a_crash_has_erased() {
    run("commits");
}

#[test]
fn what_backends_and_cut_files_leave_out() {
    run("pipelines");
}

#[test]
fn open_questions() {
    run("doubts");
}

#[test]
fn spellings_and_encodings_of_files() {
    run("readers");
}

#[test]
fn credentials_and_files_that_outputs_would_replace() {
    run("leaks");
}

#[test]
fn versions_of_the_conventions() {
    run("versions");
}
