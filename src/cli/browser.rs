//! `--open`: shows a file in the user's browser.

use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

/// The file of the page, unless `--report html=PATH` names one.
pub(super) const PAGE: &str = "causet-report.html";

/// A program that opens files fails at once, if at all; a browser may run for hours.
const PERIOD: Duration = Duration::from_millis(20);
const PERIODS: usize = 25;

/// Starts the program that BROWSER names, or else the system's, and does not wait for its end.
pub(super) fn open(path: &Path) -> Result<(), String> {
    let system = if cfg!(target_os = "macos") {
        "open"
    } else if cfg!(windows) {
        "explorer"
    } else {
        "xdg-open"
    };
    let program = std::env::var_os("BROWSER").filter(|name| !name.is_empty()).unwrap_or_else(|| OsString::from(system));
    let failure = |reason: &dyn std::fmt::Display| {
        format!("can't open {}: {}: {reason}; set BROWSER to a program that can", path.display(), program.display())
    };
    // An absolute path can't be taken for an option.
    let file = std::path::absolute(path).map_err(|error| failure(&error))?;
    let mut command = Command::new(&program);
    command.arg(file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let mut child = command.spawn().map_err(|error| failure(&error))?;
    for _ in 0..PERIODS {
        match child.try_wait().map_err(|error| failure(&error))? {
            // Explorer exits with 1 when it succeeds.
            Some(status) if status.success() || cfg!(windows) => break,
            Some(status) => return Err(failure(&status)),
            None => std::thread::sleep(PERIOD),
        }
    }
    Ok(())
}
