//! A job on a system without process groups: only the command itself is known.

use super::EndSignal;
use std::io;
use std::process::{Child, Command, ExitStatus};

pub use SingleProcess as ShellJob;

/// A running command. Dropping it kills the command.
pub struct SingleProcess(Child);

impl SingleProcess {
    /// Starts a command.
    pub fn spawn(command: &mut Command) -> io::Result<Self> {
        command.spawn().map(Self)
    }

    /// How the command has ended; `None` while it runs.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        self.0.try_wait().ok().flatten()
    }

    /// Whether the command still runs.
    pub fn has_processes(&mut self) -> bool {
        self.poll().is_none()
    }

    /// Ends the command. The console itself sends Ctrl-C to all of its processes.
    pub fn signal(&mut self, signal: EndSignal) {
        if signal != EndSignal::Interrupt {
            let _ = self.0.kill();
        }
    }
}

impl Drop for SingleProcess {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
