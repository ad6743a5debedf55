//! The table of renamed attributes has all that the crate `opentelemetry-semantic-conventions` deprecates.

use crate::kit::Launch;
use causet_traces::semconv::names_of;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Deprecated with a replacement, but not in the table.
const EXEMPT: [&str; 3] = [
    // Only metrics had these. In a span, such a plain name is the application's own.
    "state",
    "pool.name",
    // The replacement is for feature flags alone.
    "error.message",
];

/// The pairs that a note names, but that are not one attribute.
const UNRELATED: [[&str; 2]; 5] = [
    ["db.instance.id", "db.elasticsearch.node.name"],
    ["db.sql.table", "db.query.text"],
    ["http.flavor", "network.protocol.name"],
    ["http.host", "client.address"],
    ["http.host", "http.request.header.host"],
];

/// A deprecation is no value that a program could read, so the test reads the source.
fn source() -> PathBuf {
    let arguments = ["metadata", "--locked", "--format-version", "1"];
    let metadata = Command::new(env!("CARGO")).args(arguments).ran().exits(0).json();
    let mut packages = metadata["packages"].as_array().unwrap().iter();
    let package = packages.find(|package| package["name"] == "opentelemetry-semantic-conventions").unwrap();
    Path::new(package["manifest_path"].as_str().unwrap()).with_file_name("src").join("attribute.rs")
}

/// Each deprecated key with the keys that its note names.
fn deprecations(source: &str) -> BTreeMap<&str, Vec<&str>> {
    let mut all = BTreeMap::new();
    for item in source.split("#[deprecated").skip(1) {
        let (note, constant) = item.split_once("pub const").unwrap();
        let key = constant.split('"').nth(1).unwrap();
        all.insert(key, note.split('`').skip(1).step_by(2).collect());
    }
    all
}

#[test]
fn every_replacement_is_another_name() {
    let source = std::fs::read_to_string(source()).unwrap();
    let deprecations = deprecations(&source);
    assert_eq!(
        deprecations["http.status_code"],
        [opentelemetry_semantic_conventions::attribute::HTTP_RESPONSE_STATUS_CODE]
    );

    let mut missing = Vec::new();
    for (old, replacements) in deprecations {
        for new in replacements {
            let is_known = names_of(old).iter().any(|name| name == new) || names_of(new).iter().any(|name| name == old);
            if !is_known && !EXEMPT.contains(&old) && !UNRELATED.contains(&[old, new]) {
                missing.push(format!("{old} is now {new}"));
            }
        }
    }
    assert!(missing.is_empty(), "add these to crates/traces/src/semconv/renamed.rs: {missing:#?}");
}
