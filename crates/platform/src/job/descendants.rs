//! The processes that a job has started, also daemons, which leave its group and their parents. See proc_pid_stat(5) and
//! PR_SET_CHILD_SUBREAPER(2const).

use nix::sys::prctl::set_child_subreaper;
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, waitid, waitpid};
use nix::unistd::{Pid, getpgrp};
use std::time::Duration;

/// A process may fork while it is killed, or hang in the kernel.
const MAX_KILL_ROUNDS: usize = 100;
const KILL_PERIOD: Duration = Duration::from_millis(10);

pub(super) struct ProcessEntry {
    pub id: Pid,
    parent: Pid,
    pub group: Pid,
}

/// The descendants of this process that began after it was created. Dropping it kills them.
pub(super) struct Descendants {
    /// After `server & exec causet`, the server is our child, but no part of the job.
    earlier_groups: Vec<Pid>,
}

impl Descendants {
    /// From now on, orphans become children of this process instead of init.
    pub(super) fn adopt() -> Self {
        let _ = set_child_subreaper(true);
        Self { earlier_groups: descendants(&[]).iter().map(|process| process.group).chain([getpgrp()]).collect() }
    }

    pub(super) fn running(&self) -> Vec<ProcessEntry> {
        descendants(&self.earlier_groups)
    }
}

impl Drop for Descendants {
    fn drop(&mut self) {
        for _ in 0..MAX_KILL_ROUNDS {
            let killed = self.running().iter().filter(|process| kill(process.id, Signal::SIGKILL).is_ok()).count();
            if killed == 0 {
                break;
            }
            std::thread::sleep(KILL_PERIOD);
        }

        reap_except(Pid::this());
        let _ = set_child_subreaper(false);
    }
}

/// Waits for the children that have ended, as init would: a script may be waiting for the id of a daemon to vanish.
pub(super) fn reap_except(command: Pid) {
    let flags = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
    while let Some(ended) = waitid(Id::All, flags).ok().and_then(|status| status.pid()).filter(|id| *id != command) {
        let _ = waitpid(ended, None);
    }
}

/// The running descendants of this process, without the members of some groups and their descendants.
fn descendants(excluded_groups: &[Pid]) -> Vec<ProcessEntry> {
    let names = std::fs::read_dir("/proc").into_iter().flatten().flatten().map(|entry| entry.file_name());
    let mut others: Vec<ProcessEntry> =
        names.filter_map(|name| running_process(name.to_str()?.parse().ok()?)).collect();
    others.retain(|process| !excluded_groups.contains(&process.group));

    let mut found = Vec::new();
    let mut parents = vec![Pid::this()];
    while let Some(parent) = parents.pop() {
        for child in others.extract_if(.., |process| process.parent == parent) {
            parents.push(child.id);
            found.push(child);
        }
    }
    found
}

fn running_process(id: i32) -> Option<ProcessEntry> {
    let stat = std::fs::read(format!("/proc/{id}/stat")).ok()?;
    let stat = String::from_utf8_lossy(&stat);

    // The name, in parentheses, may contain anything.
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
    let is_zombie = fields.next()? == "Z";
    let parent = Pid::from_raw(fields.next()?.parse().ok()?);
    let group = Pid::from_raw(fields.next()?.parse().ok()?);
    (!is_zombie).then_some(ProcessEntry { id: Pid::from_raw(id), parent, group })
}
