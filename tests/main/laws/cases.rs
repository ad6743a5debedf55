//! Small inputs as users bring them, each with its right result: `testdata/cases/laws/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn decisions_that_subcommands_share() {
    run("laws/shared-rules");
}
