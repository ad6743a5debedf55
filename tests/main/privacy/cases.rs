//! Small inputs as users bring them, each with its right result: `testdata/cases/privacy/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn credentials_and_files_that_outputs_would_replace() {
    run("privacy/leaks");
}
