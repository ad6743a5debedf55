//! The refusal of a build that has no FUSE. The methods are described in `mount.rs`.

use super::{DamageKind, FileChange};
use std::io;
use std::ops::Range;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

pub enum Disk {}

fn refusal(fault: &str) -> String {
    let missing = if cfg!(target_os = "linux") { "a build with the feature `power-loss`" } else { "Linux" };
    format!("the fault {fault} needs {missing}; `crash` does not")
}

impl Disk {
    pub fn check(fault: &str) -> Result<(), String> {
        Err(refusal(fault))
    }

    pub fn load(_: &Path) -> Result<Self, String> {
        Err(refusal("power-loss"))
    }

    pub fn attach(&self, _: &mut Command) -> io::Result<()> {
        match *self {}
    }

    pub fn sync_all(&self) {}

    pub fn stall_syncs(&self) {}

    pub fn cut_power(&self) {}

    pub fn begin_run(&self, _: bool) {}

    pub fn seed_power_loss(&self, _: Option<u64>, _: bool) {}

    pub fn damage(&self, _: DamageKind, _: &dyn Fn(&Path) -> bool, _: u64) -> bool {
        match *self {}
    }

    pub fn undo_damage(&self) {}

    pub fn take_changes(&self) -> Vec<FileChange> {
        match *self {}
    }

    pub fn was_written_during(&self, _: &Range<Instant>) -> bool {
        match *self {}
    }

    pub(crate) fn await_recovery(&self, _: Instant) -> bool {
        match *self {}
    }

    pub(crate) fn was_read_back(&self) -> Option<bool> {
        match *self {}
    }

    pub fn was_written(&self) -> bool {
        match *self {}
    }

    pub fn save(&self) -> Result<(), String> {
        match *self {}
    }
}
