//! Child processes that can't outlive this one.
//!
//! Each child runs in a process group of its own, with whatever it starts. The leader of the group is a shell that
//! waits for the end of a pipe from this process, and then kills the group. The kernel closes that pipe however this
//! process ends, also by SIGKILL, so no signal handler is involved.

use std::io;
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};

const GUARDIAN: &str = "trap '' HUP INT TERM; read -r line; kill -s KILL 0";

/// The pipes to a child, if its command asked for them.
pub type ProcessPipes = (Option<ChildStdin>, Option<ChildStdout>);

/// A process and its descendants. Dropping it kills them with SIGKILL, and waits until the process is gone.
#[derive(Debug)]
pub struct ChildProcess {
    child: Child,
    guardian: Child,
}

#[derive(Clone, Copy)]
enum GroupSignal {
    Interrupt,
    Kill,
    Stop,
    Continue,
}

/// The arguments and the environment are omitted, because they may have passwords.
fn log_start(command: &Command) {
    log::debug!("starting {}", command.get_program().display());
}

impl ChildProcess {
    /// Starts a command.
    ///
    /// # Errors
    /// The program can't be started, or the platform has no process groups.
    pub fn spawn(command: &mut Command) -> io::Result<Self> {
        log_start(command);
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", GUARDIAN]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let mut guardian = join_group(&mut shell, 0)?.spawn()?;
        match join_group(command, guardian.id())?.spawn() {
            Ok(child) => Ok(Self { child, guardian }),
            Err(error) => {
                // Waiting closes the pipe first.
                let _ = guardian.wait();
                Err(error)
            }
        }
    }

    /// Starts another command in the group of a process that has ended. What that one has left running goes on.
    pub fn succeed_with(&mut self, command: &mut Command) -> io::Result<()> {
        log_start(command);
        self.child = join_group(command, self.guardian.id())?.spawn()?;
        Ok(())
    }

    /// The process id.
    pub fn id(&self) -> u32 {
        self.child.id()
    }

    /// The id of the process group.
    #[cfg(unix)]
    pub fn group(&self) -> u32 {
        self.guardian.id()
    }

    /// Takes the pipes to standard input and output.
    pub fn take_pipes(&mut self) -> ProcessPipes {
        (self.child.stdin.take(), self.child.stdout.take())
    }

    /// How the process has ended; `None` while it runs.
    pub fn exit_status(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    /// Stops the process and its descendants with SIGSTOP.
    ///
    /// # Errors
    /// The signal can't be sent.
    pub fn pause(&self) -> io::Result<()> {
        signal(self.guardian.id(), GroupSignal::Stop)
    }

    /// Whether the process is stopped by a signal now. Only Linux tells; elsewhere, any process that has not ended counts.
    pub fn is_stopped(&mut self) -> bool {
        #[cfg(target_os = "linux")]
        {
            use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid};
            let child = Id::Pid(nix::unistd::Pid::from_raw(self.child.id() as i32));
            let flags = WaitPidFlag::WSTOPPED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
            matches!(waitid(child, flags), Ok(WaitStatus::Stopped(..)))
        }
        #[cfg(not(target_os = "linux"))]
        self.exit_status().is_none()
    }

    /// Sends SIGINT to the process and its descendants.
    pub fn interrupt(&self) -> io::Result<()> {
        signal(self.guardian.id(), GroupSignal::Interrupt)
    }

    /// Kills the process and its descendants, without waiting for them.
    pub fn kill(&mut self) {
        // The guardian has not been waited for, so no other group can have its id.
        let _ = signal(self.guardian.id(), GroupSignal::Kill);
        // The child may have left the group.
        let _ = self.child.kill();
    }

    /// Lets them continue.
    ///
    /// # Errors
    /// The signal can't be sent.
    pub fn resume(&self) -> io::Result<()> {
        signal(self.guardian.id(), GroupSignal::Continue)
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        self.kill();
        let _ = self.child.wait();
        let _ = self.guardian.wait();
    }
}

#[cfg(unix)]
fn join_group(command: &mut Command, leader: u32) -> io::Result<&mut Command> {
    Ok(std::os::unix::process::CommandExt::process_group(command, leader as i32))
}

#[cfg(unix)]
fn signal(leader: u32, signal: GroupSignal) -> io::Result<()> {
    use nix::sys::signal::{Signal, kill, killpg};
    let leader = nix::unistd::Pid::from_raw(leader as i32);
    Ok(match signal {
        GroupSignal::Interrupt => killpg(leader, Signal::SIGINT),
        GroupSignal::Kill => killpg(leader, Signal::SIGKILL),
        GroupSignal::Continue => killpg(leader, Signal::SIGCONT),
        // The guardian must stay awake.
        GroupSignal::Stop => killpg(leader, Signal::SIGSTOP).and_then(|()| kill(leader, Signal::SIGCONT)),
    }?)
}

#[cfg(not(unix))]
fn join_group(_: &mut Command, _: u32) -> io::Result<&mut Command> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "starting processes needs a Unix system"))
}

#[cfg(not(unix))]
fn signal(_: u32, _: GroupSignal) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}
