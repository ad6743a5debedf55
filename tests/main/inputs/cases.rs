//! Small inputs as users bring them, each with its right result: `testdata/cases/inputs/*/cases.json`.

use crate::kit::cases::run;

#[test]
fn exports_of_stores() {
    run("inputs/store-exports");
}

#[test]
fn exports_of_vendors() {
    run("inputs/vendor-exports");
}

#[test]
fn files_as_tools_write_them() {
    run("inputs/as-saved");
}

#[test]
fn spellings_and_encodings_of_files() {
    run("inputs/encodings");
}
