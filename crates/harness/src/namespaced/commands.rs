//! The commands of a cluster file that run beside the nodes (`init`, `ready` and `leader`), and what all commands share.

use causet_platform::child::ChildProcess;
use std::fs::File;
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

/// No proxy can be reached from the namespaces, and no node through one.
const PROXY_VARIABLES: [&str; 6] = ["http_proxy", "https_proxy", "all_proxy", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"];

pub(super) fn shell(script: &str) -> Command {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", script]);
    shell
}

/// Gives a command the folder and the variables that all have.
pub(super) fn environment<'a>(command: &'a mut Command, folder: &Path) -> &'a mut Command {
    // Their output is kept in the folder of the run.
    PROXY_VARIABLES.into_iter().fold(command.env_remove("CAUSET_PASSWORD"), Command::env_remove).current_dir(folder)
}

pub(super) fn log_to<'a>(command: &'a mut Command, log: &Path) -> io::Result<&'a mut Command> {
    let log = File::options().create(true).append(true).open(log)?;
    Ok(command.stdout(log.try_clone()?).stderr(log))
}

/// Starts a script in the network of the clients.
pub(super) fn spawn(script: &str, folder: &Path, log: &Path) -> io::Result<ChildProcess> {
    ChildProcess::spawn(log_to(environment(&mut shell(script), folder), log)?.stdin(Stdio::null()))
}
