//! Small inputs as users bring them, each with its right result: `testdata/cases/released/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn gates_that_earlier_releases_passed() {
    run("released/passed-gates");
}
