//! The files that releases stored.

use super::Desk;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

pub const RELEASE: &str = "testdata/released/ad4881a";
/// Its files have the spans of the first release's `traces.jsonl`. `serving/folders.rs` opens the folders of its servers.
pub const LATER_RELEASE: &str = "testdata/released/94338fa";
/// Its store has logs. `serving/folders.rs` opens the folders of its servers too.
pub const RELEASE_0_1_1: &str = "testdata/released/c1bfe2f";
/// Its Parquet files have an index.
pub const RELEASE_0_1_2: &str = "testdata/released/ec46694";
/// Its `commands.json` says what its files must give.
pub const RELEASE_0_1_3: &str = "testdata/released/a02a9a4";
/// It has a `commands.json` too. `provoke/released.rs` tests the files that need a database.
pub const RELEASE_0_1_4: &str = "testdata/released/c46daca";
/// Like 0.1.4. `tests/provoke/in_tests/test_released.py` tests the files that need Python.
pub const RELEASE_0_1_5: &str = "testdata/released/7dbe6df";
/// Its baseline has anomalies, and its store has indexed logs.
pub const RELEASE_0_1_6: &str = "testdata/released/4d01376";
/// Its store has numbered commands of Redis, and `lockstep/` has a program for the simulator.
pub const RELEASE_0_1_7: &str = "testdata/released/4d7f85c";
/// Its history declares levels, and its program for the simulator reports invariants.
pub const RELEASE_0_1_8: &str = "testdata/released/c69d76d";
/// Its baselines have the value of an expectation and joined keys, and its simulated runs are storms.
pub const RELEASE_0_1_9: &str = "testdata/released/5a4b482";

/// The files of several releases in one folder. The store is that of the last one.
pub fn stored_by(releases: &[&str]) -> Desk {
    let folder = Desk::new();
    for release in releases {
        let _ = fs::remove_dir_all(folder.join("store"));
        folder.copy(Path::new(release).join("stored"), "");
    }
    folder
}

pub fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

pub fn elements(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

#[track_caller]
pub fn assert_none_lost(lost: impl IntoIterator<Item = impl ToString>) {
    let lost: Vec<String> = lost.into_iter().map(|name| name.to_string()).collect();
    assert!(lost.is_empty(), "released, but gone (see docs/reference/compatibility.md):\n{}", lost.join("\n"));
}

/// A stored report deserializes, and one that is written today has all its fields.
#[track_caller]
pub fn assert_report_is_kept(stored: &Path, written: &str) {
    let text = fs::read_to_string(stored).unwrap();
    serde_json::from_str::<causet::outcome::Report>(&text).unwrap();
    assert_none_lost(fields(&parse(&text), "").difference(&fields(&parse(written), "")));
}

/// The fields of a document, such as `.results[].verdict`.
pub fn fields(value: &Value, path: &str) -> BTreeSet<String> {
    let members = value.as_object().into_iter().flatten().map(|(name, member)| (format!("{path}.{name}"), member));
    let children = members.chain(elements(value).map(|element| (format!("{path}[]"), element)));
    children.flat_map(|(path, child)| fields(child, &path).into_iter().chain([path])).collect()
}
