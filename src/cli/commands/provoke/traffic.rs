//! The requests to record: those of a command, or those of a user who clicks through the application.

use crate::cli::{job, notes};
use std::process::{Command, ExitStatus};

/// Returns when all requests are sent: how the command ended, if it failed.
pub(super) fn send(
    words: &[String],
    base_url: &str,
    is_stopped: &dyn Fn() -> bool,
) -> Result<Option<ExitStatus>, String> {
    let Some((program, arguments)) = words.split_first() else {
        wait_for_user(base_url, is_stopped);
        return Ok(None);
    };

    // Standard output is for the report.
    let mut command = Command::new(program);
    command.args(arguments).env("BASE_URL", base_url).stdout(std::io::stderr());
    job::bypass_proxy(&mut command, "localhost,127.0.0.1");

    let waited = job::run(&mut command, is_stopped)?;
    job::end(waited.job);
    Ok(waited.failure)
}

fn wait_for_user(base_url: &str, is_stopped: &dyn Fn() -> bool) {
    notes::note(&format!("Open {base_url} and use the application. Then press Enter here."));

    let reader = std::thread::spawn(|| std::io::stdin().read_line(&mut String::new()));
    while !reader.is_finished() && !is_stopped() {
        std::thread::sleep(job::POLL_PERIOD);
    }
}
