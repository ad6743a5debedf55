//! Small inputs as users bring them, each with its right result: `testdata/cases/check/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn guesses_that_must_not_accuse() {
    run("check/two-readings");
}

#[test]
fn logs_of_object_stores() {
    run("check/object-stores");
}

#[test]
fn spans_that_follow_the_conventions() {
    run("check/database-spans");
}

#[test]
fn histories_with_equal_timestamps() {
    run("check/equal-timestamps");
}

#[test]
fn systems_that_were_already_running() {
    run("check/running-systems");
}

#[test]
fn objects_that_were_in_use_and_gaps_that_meet() {
    run("check/unknown-starts");
}

#[test]
fn commands_that_clients_retry() {
    run("check/retried-commands");
}

#[test]
fn recordings_of_databases() {
    run("check/database-recordings");
}

#[test]
fn listings_and_predicates() {
    run("check/listings");
}

#[test]
fn other_spellings() {
    run("check/spellings");
}

#[test]
fn partial_recordings() {
    run("check/partial-recordings");
}

#[test]
fn everyday_use() {
    run("check/everyday-use");
}

#[test]
fn histories_of_jepsen_and_others() {
    run("check/jepsen-histories");
}

#[test]
fn shapes_from_bug_reports() {
    run("check/bug-reports");
}

#[test]
fn conditions_versions_and_results() {
    run("check/conditional-writes");
}

#[test]
fn fields_that_change_the_meaning() {
    run("check/fields-with-meaning");
}

#[test]
fn counterexamples_that_prove_their_conclusion() {
    run("check/counterexamples");
}

#[test]
fn explanations_say_only_what_the_input_shows() {
    run("check/explanations");
}

#[test]
fn libraries_on_redis() {
    run("check/redis-libraries");
}

#[test]
fn spans_of_our_own_servers() {
    run("check/built-in-servers");
}

#[test]
fn open_questions() {
    run("check/open-questions");
}

#[test]
fn advice_leads_somewhere() {
    run("check/advice");
}
