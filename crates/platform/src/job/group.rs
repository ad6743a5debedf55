//! A job as a process group, which gets the terminal when it asks for it (POSIX, "Terminal Access Control").

use super::EndSignal;
#[cfg(target_os = "linux")]
use super::descendants::Descendants;
use crate::child::ChildProcess;
use nix::sys::signal::{SigSet, Signal, killpg};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{Pid, getpgrp, tcsetpgrp};
use std::fs::File;
use std::io;
use std::process::{Command, ExitStatus};

/// A running command. Dropping it kills all that the command has started. This process must start no other meanwhile.
pub struct ShellJob {
    process: ChildProcess,
    /// Also the id of the group's guardian.
    group: Pid,
    /// The terminal, while the job is in its foreground.
    terminal: Option<File>,
    #[cfg(target_os = "linux")]
    descendants: Descendants,
}

impl ShellJob {
    /// Starts a command.
    pub fn spawn(command: &mut Command) -> io::Result<Self> {
        #[cfg(target_os = "linux")]
        let descendants = Descendants::adopt();
        let process = ChildProcess::spawn(command)?;
        Ok(Self {
            group: Pid::from_raw(process.group() as i32),
            process,
            terminal: None,
            #[cfg(target_os = "linux")]
            descendants,
        })
    }

    /// How the command has ended; `None` while it runs. The job only gets the terminal during a call.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        let status = self.process.exit_status();
        match status {
            None => self.follow_stops(),
            Some(_) => self.take_terminal(),
        }

        #[cfg(target_os = "linux")]
        super::descendants::reap_except(Pid::from_raw(self.process.id() as i32));
        status
    }

    /// Whether the command, or anything that it has started, still runs.
    #[cfg(target_os = "linux")]
    pub fn has_processes(&mut self) -> bool {
        self.poll().is_none() || self.descendants.running().iter().any(|process| process.id != self.group)
    }

    /// Whether the command, or anything in its group, may still run.
    #[cfg(not(target_os = "linux"))]
    pub fn has_processes(&mut self) -> bool {
        let group = self.group.to_string();
        let members = Command::new("pgrep").args(["-g", &group]).output();
        self.poll().is_none() || !members.is_ok_and(|members| members.stdout.trim_ascii() == group.as_bytes())
    }

    /// Sends a signal to each process of the job.
    pub fn signal(&mut self, signal: EndSignal) {
        let signal = match signal {
            EndSignal::Hangup => Signal::SIGHUP,
            EndSignal::Interrupt => Signal::SIGINT,
            EndSignal::Terminate => Signal::SIGTERM,
        };
        let _ = killpg(self.group, signal);

        #[cfg(target_os = "linux")]
        for daemon in self.descendants.running().iter().filter(|process| process.group != self.group) {
            let _ = nix::sys::signal::kill(daemon.id, signal);
        }
    }

    /// A terminal stops the whole group, so the guardian shows what happened to any member.
    fn follow_stops(&mut self) {
        match waitpid(self.group, Some(WaitPidFlag::WUNTRACED | WaitPidFlag::WNOHANG)) {
            // A debugger or a prompt wants the terminal.
            Ok(WaitStatus::Stopped(_, Signal::SIGTTIN | Signal::SIGTTOU)) => {
                self.terminal = File::open("/dev/tty").ok().filter(|terminal| tcsetpgrp(terminal, self.group).is_ok());
            }
            // After Ctrl-Z, the user's shell waits for us to stop too.
            Ok(WaitStatus::Stopped(_, Signal::SIGTSTP)) if self.terminal.is_some() => {
                self.take_terminal();
                let _ = killpg(getpgrp(), Signal::SIGTSTP);
            }
            _ => return,
        }
        let _ = self.process.resume();
    }

    fn take_terminal(&mut self) {
        let Some(terminal) = self.terminal.take() else { return };

        // We are in the background, where this call would stop us.
        let stop = SigSet::from(Signal::SIGTTOU);
        let _ = stop.thread_block();
        let _ = tcsetpgrp(terminal, getpgrp());
        let _ = stop.thread_unblock();
    }
}

impl Drop for ShellJob {
    fn drop(&mut self) {
        self.take_terminal();
    }
}
