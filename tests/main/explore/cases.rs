//! Small inputs as users bring them, each with its right result: `testdata/cases/explore/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn from_an_answer_to_its_data() {
    run("explore/printed-ids");
}
