//! House rules that reviewers need not check: head comments, leftovers, dependencies, registries.

use crate::kit::{Launch, files_of_type};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

struct Source {
    path: PathBuf,
    text: String,
}

fn rust_files(folder: &str) -> Vec<Source> {
    let paths = files_of_type(folder, "rs");
    assert!(!paths.is_empty(), "no files in {folder}");
    paths.into_iter().map(|path| Source { text: fs::read_to_string(&path).unwrap(), path }).collect()
}

/// The source of all crates, without their integration tests.
fn sources() -> Vec<Source> {
    ["src", "crates", "checkers/src"].into_iter().flat_map(rust_files).collect()
}

/// The folders of the inner crates.
fn inner_crates() -> Vec<String> {
    fs::read_dir("crates").unwrap().map(|entry| entry.unwrap().path().display().to_string()).collect()
}

fn all_files() -> Vec<Source> {
    ["src", "crates", "checkers", "tests", "examples", "benches"].into_iter().flat_map(rust_files).collect()
}

#[test]
fn only_three_files_know_the_frame_library() {
    let is_use =
        |line: &str| !line.trim().starts_with("//") && (line.contains("use polars") || line.contains("polars::"));
    let knows = sources().into_iter().filter(|file| file.text.lines().any(is_use)).map(|file| file.path);
    assert_eq!(
        knows.collect::<Vec<_>>(),
        [
            "crates/formats/src/query/frame.rs",
            "crates/formats/src/syntax/parquet_rows.rs",
            "crates/traces/src/store/frames.rs"
        ]
        .map(PathBuf::from)
    );
}

#[test]
fn only_the_command_line_prints_or_exits() {
    let mut breaches = Vec::new();
    for Source { path, text } in sources() {
        if path.starts_with("src/cli") {
            continue;
        }
        for (number, line) in text.lines().enumerate() {
            let code = line.trim();
            let prints = ["println!(", "eprintln!(", "print!(", "eprint!(", "process::exit("];
            if !code.starts_with("//") && prints.iter().any(|call| code.contains(call)) {
                breaches.push(format!("{}:{}", path.display(), number + 1));
            }
        }
    }
    assert_eq!(breaches, Vec::<String>::new());
}

#[test]
fn checkers_read_no_clock_and_no_file() {
    let words = ["std::fs", "std::io", "Instant", "SystemTime", "serde", "polars", "opentelemetry"];
    let mut breaches = Vec::new();
    for Source { path, text } in rust_files("checkers/src") {
        for (number, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().starts_with("//")) {
            if words.iter().any(|word| line.contains(word)) {
                breaches.push(format!("{}:{}: {}", path.display(), number + 1, line.trim()));
            }
        }
    }
    assert_eq!(breaches, Vec::<String>::new());
}

#[test]
fn files_have_head_comments() {
    let without = all_files().into_iter().filter(|file| !file.text.starts_with("//!"));
    assert_eq!(without.map(|file| file.path).collect::<Vec<_>>(), Vec::<PathBuf>::new());
}

#[test]
fn nothing_unfinished_is_left() {
    // Split, so that the test does not find this file. Clippy finds the macros for unfinished code.
    let marker = ["FIX", "ME"].concat();
    let mut breaches = Vec::new();
    for Source { path, text } in all_files() {
        for (number, line) in text.lines().enumerate() {
            // `.ci/run` and `.ci/full` run the slow tests.
            let is_switched_off = line.trim().starts_with("#[ignore") && line.trim() != "#[ignore = \"slow\"]";
            if line.contains(&marker) || is_switched_off {
                breaches.push(format!("{}:{}", path.display(), number + 1));
            }
        }
    }
    assert_eq!(breaches, Vec::<String>::new());
}

#[test]
fn every_dependency_is_used() {
    let mut unused = Vec::new();
    let inner = inner_crates();
    let others = inner.iter().map(String::as_str).chain(["checkers"]).map(|folder| (folder, vec![folder]));
    for (package, folders) in others.chain([(".", vec!["src", "tests", "benches", "examples", "testdata/released"])]) {
        let text: String =
            folders.iter().flat_map(|folder| rust_files(folder)).map(|file| file.text).collect::<Vec<_>>().join("\n");
        let manifest = fs::read_to_string(Path::new(package).join("Cargo.toml")).unwrap();
        let mut inside = false;
        for line in manifest.lines() {
            if line.starts_with('[') {
                inside = line == "[dependencies]" || line == "[dev-dependencies]";
            } else if inside && let Some((name, _)) = line.split_once('=') {
                let name = name.trim().trim_end_matches(".workspace").replace('-', "_");
                if !text.contains(&format!("{name}::")) && !text.contains(&format!("use {name} as ")) {
                    unused.push(format!("{package}: {name}"));
                }
            }
        }
    }
    assert_eq!(unused, Vec::<String>::new(), "dependencies that no code names");
}

/// Without a binary of unit tests or a run of rustdoc, a crate builds faster, but a test in it would never run.
#[test]
fn no_test_is_in_a_target_that_is_not_tested() {
    let mut breaches = Vec::new();
    for package in inner_crates().into_iter().chain(["checkers".to_owned(), ".".to_owned()]) {
        let manifest: toml::Value =
            toml::from_str(&fs::read_to_string(format!("{package}/Cargo.toml")).unwrap()).unwrap();
        let is_off = |key: &str| manifest.get("lib").and_then(|lib| lib.get(key)?.as_bool()) == Some(false);

        for Source { path, text } in rust_files(&format!("{package}/src")) {
            let has_test = text.contains("#[test]") || text.contains("::test]") || text.contains("cfg(test)");
            let comments =
                text.lines().filter_map(|line| line.trim().strip_prefix("///").or(line.trim().strip_prefix("//!")));
            let mut openings = comments.filter_map(|line| line.trim().strip_prefix("```")).step_by(2);
            let has_example = openings.any(|language| !["text", "toml", "json"].contains(&language));
            if has_test && (is_off("test") || path.ends_with("src/main.rs")) || has_example && is_off("doctest") {
                breaches.push(path);
            }
        }
    }
    assert_eq!(breaches, Vec::<PathBuf>::new(), "move these tests to tests/main, or change `[lib]` in the manifest");
}

#[test]
fn entries_have_documentation_and_distinct_names() {
    let formats = causet_formats::ALL.iter().map(|format| format.entry);
    let detectors = causet_analyses::detect::ALL.iter().map(|detector| detector.entry);
    let reports = causet_render::ALL.iter().map(|renderer| renderer.entry);
    let faults = causet_systems::sim::faults::known().map(|fault| fault.entry);
    let registries = [formats.collect::<Vec<_>>(), detectors.collect(), reports.collect(), faults.collect()];
    for entries in &registries {
        for entry in entries {
            let kebab = entry.id.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
            assert!(kebab && !entry.id.is_empty(), "{}", entry.id);
            assert!(entry.documentation.len() > 100, "{}: too little documentation", entry.id);
            assert!(!entry.example.is_empty(), "{}: no example", entry.id);
            assert!(entry.summary.len() <= 100 && !entry.summary.ends_with('.'), "{}: {}", entry.id, entry.summary);
            assert_eq!(entries.iter().filter(|other| other.id == entry.id).count(), 1, "{} is there twice", entry.id);
        }
    }
    for model in causet_checkers::models::all() {
        assert!(model.documentation.len() > 80, "{}: too little documentation", model.id);
    }
}

#[test]
fn the_map_shows_every_room_and_names_only_what_exists() {
    let map = fs::read_to_string("ARCHITECTURE.md").unwrap();
    let mut breaches = Vec::new();
    let folders = inner_crates().into_iter().map(|folder| folder + "/src").chain(["src".to_owned()]);
    for entry in folders.flat_map(|folder| fs::read_dir(folder).unwrap()) {
        let path = entry.unwrap().path();
        let room = format!("`{}/`", path.display());
        if path.is_dir() && !map.contains(&room) {
            breaches.push(format!("{room} is missing"));
        }
    }
    for quoted in map.split('`').skip(1).step_by(2).filter(|quoted| quoted.contains('/')) {
        let path = quoted.split("NAME").next().unwrap_or_default();
        if !Path::new(path).exists() {
            breaches.push(format!("{quoted} does not exist"));
        }
    }
    assert_eq!(breaches, Vec::<String>::new());
}

#[test]
fn test_data_says_where_it_comes_from() {
    let readme = fs::read_to_string("testdata/README.md").unwrap();
    for entry in fs::read_dir(Path::new("testdata")).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        let is_named = [format!("`{name}/"), format!("`{name}`")].iter().any(|name| readme.contains(name));
        assert!(name == "README.md" || is_named, "{name} is not in testdata/README.md");
    }
}

/// Types that every system or model has under the same name: `Server` is found in the folder of each system.
const ROLES: &[&str] = &["algorithms/", "models/"];

/// Names that several crates use for types of their own, of which at most one is part of the API. Add none.
const SHARED_NAMES: &[&str] = &[
    "Act",
    "Activity",
    "Addresses",
    "Answer",
    "Attempt",
    "Attribute",
    "Because",
    "Call",
    "Disk",
    "Division",
    "Engine",
    "Event",
    "EventId",
    "Evidence",
    "Extent",
    "Fault",
    "Field",
    "Item",
    "Loaded",
    "Moment",
    "Name",
    "Names",
    "Observed",
    "Operation",
    "Operations",
    "Part",
    "Problem",
    "Progress",
    "Reply",
    "Role",
    "Scope",
    "Source",
    "Spill",
    "Stamp",
    "Stream",
    "Summary",
    "Sweep",
];

#[test]
fn a_type_name_leads_to_one_type() {
    let mut known: BTreeMap<String, PathBuf> = BTreeMap::new();
    let mut breaches = Vec::new();
    for Source { path, text } in sources() {
        if ROLES.iter().any(|folder| path.to_string_lossy().contains(folder)) {
            continue;
        }
        for line in text.replace("#[doc(hidden)]\npub ", "").lines() {
            let mut words = line.split(|c: char| !c.is_alphanumeric() && c != '_');
            if words.next() != Some("pub") || !["struct", "enum", "trait", "type"].contains(&words.next().unwrap_or(""))
            {
                continue;
            }
            let name = words.next().unwrap_or_default().to_owned();
            if let Some(first) = known.insert(name.clone(), path.clone()).filter(|_| !SHARED_NAMES.contains(&&*name)) {
                breaches.push(format!("{name}: {} and {}", first.display(), path.display()));
            }
        }
    }
    assert_eq!(breaches, Vec::<String>::new());
}

/// The crates that `cargo tree` lists, each with its features.
fn features(arguments: &str) -> Vec<String> {
    let mut cargo = std::process::Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--prefix", "none", "--format", "{p} {f}"]).args(arguments.split(' '));
    let text = cargo.ran().exits(0).stdout;
    text.lines()
        .filter(|line| !line.starts_with("causet"))
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

#[test]
#[cfg(target_os = "linux")]
fn no_dependency_is_compiled_twice() {
    let mut crates = [features("--edges normal"), features("--workspace --edges normal,build,dev")].concat();
    crates.sort();
    crates.dedup();
    assert!(crates.len() > 100);

    let versions = crates.chunk_by(|one, other| one.split(' ').take(2).eq(other.split(' ').take(2)));
    let twice: Vec<_> = versions.filter(|builds| builds.len() > 1).collect();
    assert!(twice.is_empty(), "these are compiled with two sets of features; see Cargo.toml: {twice:?}");
}
