//! Finds the commit that `causet --version` names, and what the linker can do.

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

/// Whether an empty program links with this argument. Linkers differ, even for one target.
fn links_with(argument: &str) -> Option<bool> {
    let variable = |name: &str| std::env::var(name).ok();
    let source = Path::new(&variable("OUT_DIR")?).join("empty.rs");
    std::fs::write(&source, "fn main() {}").ok()?;
    let mut rustc = Command::new(variable("RUSTC")?);
    rustc.arg(&source).args(["--out-dir", &variable("OUT_DIR")?, "--target", &variable("TARGET")?]);
    rustc.args(variable("RUSTC_LINKER").map(|linker| format!("-Clinker={linker}")));
    rustc.args(variable("CARGO_ENCODED_RUSTFLAGS")?.split_terminator('\x1f'));
    Some(rustc.arg(format!("-Clink-arg={argument}")).output().ok()?.status.success())
}

fn main() {
    // Each crate has copies of its own of the same generic functions.
    let fold = "-Wl,--icf=all";
    let is = |name: &str, value: &str| std::env::var(name).is_ok_and(|own| own == value);
    let is_release = is("PROFILE", "release");
    if is_release && is("CARGO_CFG_TARGET_OS", "linux") && links_with(fold) == Some(true) {
        println!("cargo::rustc-link-arg-bins={fold}");
    }

    // The tests start a debug build thousands of times, and relocating it takes much of each start.
    if !is_release
        && is("CARGO_CFG_TARGET_OS", "linux")
        && is("CARGO_CFG_TARGET_ENV", "gnu")
        && links_with("-no-pie") == Some(true)
    {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }

    println!("cargo::rerun-if-env-changed=CAUSET_COMMIT");
    let stated = std::env::var("CAUSET_COMMIT").ok().filter(|commit| !commit.is_empty());
    // A debug build does not watch the checkout: each commit would compile the largest crate again.
    let commit = stated.or_else(packaged).or_else(|| is_release.then(checked_out).flatten());
    let otherwise = if is_release { "unknown commit" } else { "debug build" };
    let built_from = commit.map_or(otherwise.to_owned(), |commit| commit.chars().take(10).collect());
    println!("cargo::rustc-env=CAUSET_BUILT_FROM={built_from}");
}
