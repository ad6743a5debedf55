//! Finds the commit that `causet --version` names.

use std::path::Path;
use std::process::Command;

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}

/// The commit of this checkout. A copy inside another project's repository has none.
fn checked_out() -> Option<String> {
    if !Path::new(".git").exists() {
        return None;
    }
    let branch = git(&["symbolic-ref", "HEAD"]);
    for name in ["HEAD", "logs/HEAD"].into_iter().chain(branch.as_deref()) {
        // Cargo would run this again in every build for a file that is missing.
        if let Some(file) = git(&["rev-parse", "--git-path", name]).filter(|file| Path::new(file).exists()) {
            println!("cargo::rerun-if-changed={file}");
        }
    }
    git(&["rev-parse", "HEAD"])
}

/// The commit that `cargo package` has recorded.
fn packaged() -> Option<String> {
    let record = std::fs::read_to_string(".cargo_vcs_info.json").ok()?;
    Some(record.split_once("\"sha1\"")?.1.split('"').nth(1)?.to_owned())
}

fn main() {
    println!("cargo::rerun-if-env-changed=CAUSET_COMMIT");
    let stated = std::env::var("CAUSET_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = stated.or_else(packaged).or_else(checked_out);
    let commit = commit.map_or("unknown commit".to_owned(), |commit| commit.chars().take(10).collect());
    println!("cargo::rustc-env=CAUSET_BUILT_FROM={commit}");
}
