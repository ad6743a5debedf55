//! The requests to record: those of a command, or those of a user who clicks through the application.

use crate::cli::{job, notes};
use std::process::{Command, ExitStatus};

/// How the sending of requests has ended.
pub(super) enum Traffic {
    /// All requests are sent, or the run was stopped.
    Sent,
    /// The command has failed.
    Failed(ExitStatus),
    /// Why the command could not start.
    NotStarted(String),
}

pub(super) fn send(words: &[String], base_url: &str, is_stopped: &dyn Fn() -> bool) -> Traffic {
    let Some((program, arguments)) = words.split_first() else {
        wait_for_user(base_url, is_stopped);
        return Traffic::Sent;
    };

    // Standard output is for the report.
    let mut command = Command::new(program);
    command.args(arguments).env("BASE_URL", base_url).stdout(std::io::stderr());
    job::bypass_proxy(&mut command, "localhost,127.0.0.1");

    match job::run(&mut command, is_stopped) {
        Ok(waited) => {
            job::end(waited.job);
            waited.failure.map_or(Traffic::Sent, Traffic::Failed)
        }
        Err(message) => Traffic::NotStarted(message),
    }
}

fn wait_for_user(base_url: &str, is_stopped: &dyn Fn() -> bool) {
    notes::note(&format!("Open {base_url} and use the application. Then press Enter here."));

    let reader = std::thread::spawn(|| std::io::stdin().read_line(&mut String::new()));
    while !reader.is_finished() && !is_stopped() {
        std::thread::sleep(job::POLL_PERIOD);
    }
}
