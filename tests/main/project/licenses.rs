//! Dependencies have the licenses that `deny.toml` allows, and come from the registry.

use crate::kit::{Desk, Launch, skip_without};
use std::process::Command;

/// Whether a license expression (SPDX, or the older form with slashes) can be satisfied with these licenses.
fn is_allowed(expression: &str, known: &[String]) -> bool {
    let text = expression.trim();
    let mut depth = 0;
    let at_top: Vec<bool> = (text.bytes())
        .map(|byte| {
            depth += i32::from(byte == b'(') - i32::from(byte == b')');
            depth == 0
        })
        .collect();
    for (word, is_choice) in [(" OR ", true), ("/", true), (" AND ", false)] {
        let Some((at, _)) = text.match_indices(word).find(|(at, _)| at_top[*at]) else { continue };
        let (left, right) = (is_allowed(&text[..at], known), is_allowed(&text[at + word.len()..], known));
        return if is_choice { left || right } else { left && right };
    }
    match text.strip_prefix('(').and_then(|text| text.strip_suffix(')')) {
        Some(inner) => is_allowed(inner, known),
        // An exception permits more than the license.
        None => known.iter().any(|known| text.split(" WITH ").next() == Some(known)),
    }
}

#[test]
fn expressions_are_understood() {
    let known = ["MIT".to_owned(), "Zlib".to_owned()];
    for (expression, expected) in [
        ("MIT", true),
        ("GPL-3.0", false),
        ("GPL-3.0 OR MIT", true),
        ("GPL-3.0/MIT", true),
        ("MIT AND GPL-3.0", false),
        ("(GPL-3.0 OR MIT) AND Zlib", true),
        ("MIT AND (GPL-3.0 OR BSD-3-Clause)", false),
        ("MIT WITH exception", true),
    ] {
        assert_eq!(is_allowed(expression, &known), expected, "{expression}");
    }
}

#[test]
fn dependencies_have_known_licenses_and_origins() {
    let deny: toml::Value = toml::from_str(&std::fs::read_to_string("deny.toml").unwrap()).unwrap();
    let known = deny["licenses"]["allow"].as_array().unwrap().iter().map(|id| id.as_str().unwrap().to_owned());
    let known: Vec<String> = known.collect();
    let arguments = ["metadata", "--locked", "--all-features", "--format-version", "1"];
    let metadata = Command::new(env!("CARGO")).args(arguments).ran().exits(0).json();
    let mut wrong = Vec::new();
    for package in metadata["packages"].as_array().unwrap() {
        let (name, license) = (package["name"].as_str().unwrap(), package["license"].as_str().unwrap_or("none"));
        let is_known = package["source"].as_str().is_none_or(|source| source.starts_with("registry+"));
        if !is_known || !is_allowed(license, &known) {
            wrong.push(format!("{name}: {license}, from {}", package["source"]));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_notices_of_a_release_have_a_text_for_each_dependency() {
    skip_without!(&["python3", "cargo", "rustc"]);
    let folder = Desk::new();
    Command::new("python3").arg(".ci/notices.py").arg(&folder).ran().exits(0);

    let notices = folder.read("THIRD-PARTY-NOTICES");
    let list = notices.lines().skip(2).take_while(|line| !line.is_empty());
    let crates: Vec<&str> = list.map(|line| line.split_once(':').unwrap().0).collect();
    for name in &crates {
        assert!(notices.contains(&format!("\n{name}\n")), "{name}");
    }

    let has = |name: &str| crates.iter().any(|known| known.split(' ').next() == Some(name));
    assert_eq!(["clap", "zstd-sys", "trycmd", "causet-why"].map(has), [true, true, false, false]);
    // The C library in zstd-sys has a license of its own.
    assert!(notices.contains("For Zstandard software"));
}
