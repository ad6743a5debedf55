//! What the environment asks of the tests, and which programs it has.

use super::public_data;

/// How many cases a test takes: a sample, or all of them if `CAUSET_EXHAUSTIVE` is set, as in `.ci/full exhaustive`.
pub fn sized<T>(sample: T, all: T) -> T {
    if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { all } else { sample }
}

/// The usual sample is every fifth case.
pub fn stride() -> usize {
    sized(5, 1)
}

/// Whether `CAUSET_SERVERS` names something, so that a test fails without it instead of being skipped.
pub fn is_required(what: &str) -> bool {
    std::env::var("CAUSET_SERVERS").is_ok_and(|names| names.split(',').any(|name| name == what))
}

/// Whether one of these programs is missing. The test is then skipped, or fails if `CAUSET_SERVERS` has the word `programs`.
pub fn lacks(programs: &[&str]) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_installed = |name: &str| {
        let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
        // The harness also looks for `ip` where only the `PATH` of root leads.
        let more = ["/usr/sbin", "/sbin"].into_iter().filter(|_| name == "ip").map(Into::into);
        std::env::split_paths(&path).chain(more).any(|folder| folder.join(&file).is_file())
    };
    let Some(missing) = programs.iter().find(|name| !is_installed(name)) else { return false };

    assert!(!is_required("programs"), "CAUSET_SERVERS has programs, but {missing} is not installed");
    public_data::skipped(&format!("{missing} is not installed"));
    true
}

/// Sends a signal such as `TERM`. The shell has `kill` built in; the program of that name may be missing.
pub fn signal(name: &str, process: impl std::fmt::Display) {
    let sent = std::process::Command::new("sh").args(["-c", &format!("kill -s {name} {process}")]).status();
    assert!(sent.unwrap().success());
}
