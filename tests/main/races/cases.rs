//! Small inputs as users bring them, each with its right result: `testdata/cases/races/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn snapshots_and_fates_of_transactions() {
    run("races/transactions");
}
