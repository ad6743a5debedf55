//! Small inputs as users bring them, each with its right result: `testdata/cases/simulate/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn decisions_that_a_crash_has_erased() {
    run("simulate/erased-decisions");
}
