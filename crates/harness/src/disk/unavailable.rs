//! The refusal of a build that has no FUSE.

#![expect(missing_docs, reason = "the documentation is in `mount.rs`")]

use std::io;
use std::path::Path;
use std::process::Command;

pub enum Disk {}

fn refusal() -> String {
    let missing = if cfg!(target_os = "linux") { "a build with the feature `power-loss`" } else { "Linux" };
    format!("the fault power-loss needs {missing}; `crash` does not")
}

impl Disk {
    pub fn check() -> Result<(), String> {
        Err(refusal())
    }

    pub fn load(_: &Path) -> Result<Self, String> {
        Err(refusal())
    }

    pub fn attach(&self, _: &mut Command) -> io::Result<()> {
        match *self {}
    }

    pub fn sync_all(&self) {}

    pub fn stall_syncs(&self) {}

    pub fn cut_power(&self) {}

    pub fn was_written(&self) -> bool {
        match *self {}
    }

    pub fn save(&self) -> Result<(), String> {
        match *self {}
    }
}
