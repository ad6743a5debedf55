//! Small inputs as users bring them, each with its right result: `testdata/cases/diff/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn comparisons_of_two_runs() {
    run("diff/pairs-of-runs");
}
