//! The refusal of a build that has no FUSE. The methods are described in `mount.rs`.

use std::io;
use std::path::Path;
use std::process::Command;

#[doc(hidden)]
pub enum Disk {}

fn refusal() -> String {
    let missing = if cfg!(target_os = "linux") { "a build with the feature `power-loss`" } else { "Linux" };
    format!("the fault power-loss needs {missing}; `crash` does not")
}

impl Disk {
    #[doc(hidden)]
    pub fn check() -> Result<(), String> {
        Err(refusal())
    }

    #[doc(hidden)]
    pub fn load(_: &Path) -> Result<Self, String> {
        Err(refusal())
    }

    #[doc(hidden)]
    pub fn attach(&self, _: &mut Command) -> io::Result<()> {
        match *self {}
    }

    #[doc(hidden)]
    pub fn sync_all(&self) {}

    #[doc(hidden)]
    pub fn stall_syncs(&self) {}

    #[doc(hidden)]
    pub fn cut_power(&self) {}

    #[doc(hidden)]
    pub fn was_written(&self) -> bool {
        match *self {}
    }

    #[doc(hidden)]
    pub fn save(&self) -> Result<(), String> {
        match *self {}
    }
}
