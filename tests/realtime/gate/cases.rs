//! Small inputs as users bring them, each with its right result: `testdata/cases/gate/*/cases.json`.

use crate::kit::cases::run;

#[test]
#[cfg(all(unix, feature = "collect"))]
fn runs_of_test_suites() {
    run("gate/test-suites");
    run("gate/snapshots");
}
