//! The files and folders of a disk, and what a loss of power leaves of them.
//!
//! Changes of names go into one journal, and a sync of any file or folder commits all of it, as on ext4. POSIX promises
//! less, so a program that does not sync the folder of a new file passes. Owners, modes and times are never lost.

#![expect(clippy::disallowed_methods, reason = "files have real times")]

use super::contents::{Contents, PAGE_BYTES};
use nix::errno::Errno;
use nix::libc::{S_IFDIR, S_IFMT};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::time::SystemTime;

pub(super) const ROOT: u64 = 1;
/// 2 GiB. Holes do not count.
pub(super) const CAPACITY_PAGES: u64 = (2 << 30) / PAGE_BYTES;
pub(super) const MAX_NAME_BYTES: usize = 255;

/// The user and the group.
pub(super) type Owner = (u32, u32);
/// A folder, and a name in it.
pub(super) type Name<'a> = (u64, &'a OsStr);

pub(super) struct Inode {
    /// With the type of the file.
    pub mode: u32,
    pub owner: Owner,
    pub modified: SystemTime,
    pub links: u32,
    /// Of a symbolic link: its target.
    pub contents: Contents,
    pub entries: BTreeMap<OsString, u64>,
    handles: u64,
}

impl Inode {
    fn new(mode: u32, owner: Owner) -> Self {
        let (contents, entries) = Default::default();
        Self { mode, owner, modified: SystemTime::now(), links: 0, contents, entries, handles: 0 }
    }

    fn is_folder(&self) -> bool {
        self.mode & S_IFMT == S_IFDIR
    }
}

/// What the kernel checks before it asks, such as the types of files and permissions, is not checked again.
pub(super) struct Tree {
    inodes: BTreeMap<u64, Inode>,
    /// Numbers are never used twice.
    next_inode: u64,
    /// The changes since the last commit: a folder, a name, and the inode that it had before.
    journal: Vec<(u64, OsString, Option<u64>)>,
    /// The inodes from this one on are younger than the last commit.
    first_uncommitted: u64,
    /// The inodes without a name.
    orphans: BTreeSet<u64>,
    used_pages: u64,
}

impl Tree {
    pub(super) fn new(permissions: u32, owner: Owner) -> Self {
        Self {
            inodes: BTreeMap::from([(ROOT, Inode { links: 1, ..Inode::new(S_IFDIR | permissions, owner) })]),
            next_inode: ROOT + 1,
            journal: Vec::new(),
            first_uncommitted: ROOT + 1,
            orphans: BTreeSet::new(),
            used_pages: 0,
        }
    }

    pub(super) fn inode(&self, number: u64) -> Result<&Inode, Errno> {
        self.inodes.get(&number).ok_or(Errno::ENOENT)
    }

    pub(super) fn inode_mut(&mut self, number: u64) -> Result<&mut Inode, Errno> {
        self.inodes.get_mut(&number).ok_or(Errno::ENOENT)
    }

    pub(super) fn free_pages(&self) -> u64 {
        CAPACITY_PAGES.saturating_sub(self.used_pages)
    }

    pub(super) fn find(&self, (folder, name): Name<'_>) -> Result<u64, Errno> {
        if name.len() > MAX_NAME_BYTES {
            return Err(Errno::ENAMETOOLONG);
        }
        self.inode(folder)?.entries.get(name).copied().ok_or(Errno::ENOENT)
    }

    /// Changes the contents of a file.
    pub(super) fn change(&mut self, file: u64, change: impl FnOnce(&mut Contents)) -> Result<(), Errno> {
        let inode = self.inodes.get_mut(&file).ok_or(Errno::ENOENT)?;
        self.used_pages -= inode.contents.footprint();
        change(&mut inode.contents);
        self.used_pages += inode.contents.footprint();
        inode.modified = SystemTime::now();
        Ok(())
    }

    /// Lets a name lead to an inode, or to none. Returns the one that it had.
    fn bind(&mut self, (folder, name): Name<'_>, target: Option<u64>) -> Option<u64> {
        let folder = self.inodes.get_mut(&folder)?;
        folder.modified = SystemTime::now();
        let previous = match target {
            Some(target) => folder.entries.insert(name.to_owned(), target),
            None => folder.entries.remove(name),
        };
        for (number, change) in [(target, 1), (previous, -1)] {
            let Some((number, inode)) = number.and_then(|at| Some((at, self.inodes.get_mut(&at)?))) else { continue };
            inode.links = inode.links.saturating_add_signed(change);
            if inode.links == 0 {
                self.orphans.insert(number)
            } else {
                self.orphans.remove(&number)
            };
        }
        previous
    }

    fn bind_in_journal(&mut self, name: Name<'_>, target: Option<u64>) {
        let previous = self.bind(name, target);
        self.journal.push((name.0, name.1.to_owned(), previous));
    }

    /// Frees the inodes that nothing uses, and that a loss of power would not bring back.
    fn collect(&mut self) {
        let is_unused = |number: &u64| self.inodes[number].handles == 0;
        let unused: Vec<u64> = self.orphans.range(self.first_uncommitted..).copied().filter(is_unused).collect();
        for number in unused {
            self.orphans.remove(&number);
            self.used_pages -= self.inodes.remove(&number).map_or(0, |inode| inode.contents.footprint());
        }
    }

    fn require_vacant(&self, name: Name<'_>) -> Result<(), Errno> {
        match self.find(name) {
            Ok(_) => Err(Errno::EEXIST),
            Err(Errno::ENOENT) => self.inode(name.0).map(drop),
            Err(error) => Err(error),
        }
    }

    fn require_empty(&self, number: u64) -> Result<(), Errno> {
        let inode = self.inode(number)?;
        if inode.is_folder() && !inode.entries.is_empty() { Err(Errno::ENOTEMPTY) } else { Ok(()) }
    }

    /// `synced`: the contents that are durable with the name, such as the target of a symbolic link.
    pub(super) fn create(&mut self, name: Name<'_>, mode: u32, owner: Owner, synced: &[u8]) -> Result<u64, Errno> {
        self.require_vacant(name)?;
        let number = self.next_inode;
        self.next_inode += 1;
        self.inodes.insert(number, Inode::new(mode, owner));
        self.bind_in_journal(name, Some(number));
        self.change(number, |contents| {
            contents.write(0, synced);
            contents.sync();
        })?;
        Ok(number)
    }

    pub(super) fn link(&mut self, name: Name<'_>, file: u64) -> Result<u64, Errno> {
        self.require_vacant(name).and(self.inode(file))?;
        self.bind_in_journal(name, Some(file));
        Ok(file)
    }

    pub(super) fn remove(&mut self, name: Name<'_>) -> Result<(), Errno> {
        self.require_empty(self.find(name)?)?;
        self.bind_in_journal(name, None);
        self.collect();
        Ok(())
    }

    /// `exchanges`: whether `from` gets what `to` had.
    pub(super) fn rename(&mut self, from: Name<'_>, to: Name<'_>, exchanges: bool) -> Result<(), Errno> {
        let (moved, replaced) = (self.find(from)?, self.find(to).ok());
        match replaced {
            Some(replaced) if replaced == moved => return Ok(()),
            Some(_) if exchanges => {}
            Some(replaced) => self.require_empty(replaced)?,
            None if exchanges => return Err(Errno::ENOENT),
            None => self.require_vacant(to)?,
        }
        self.bind_in_journal(to, Some(moved));
        self.bind_in_journal(from, replaced.filter(|_| exchanges));
        self.collect();
        Ok(())
    }

    pub(super) fn open(&mut self, file: u64) -> Result<(), Errno> {
        self.inode_mut(file).map(|inode| inode.handles += 1)
    }

    pub(super) fn close(&mut self, file: u64) {
        if let Ok(inode) = self.inode_mut(file) {
            inode.handles = inode.handles.saturating_sub(1);
        }
        self.collect();
    }

    fn commit(&mut self) {
        self.journal.clear();
        self.first_uncommitted = ROOT;
        self.collect();
        self.first_uncommitted = self.next_inode;
    }

    /// Makes the contents of a file durable, and all names.
    pub(super) fn sync(&mut self, number: u64) {
        if let Ok(inode) = self.inode_mut(number) {
            inode.contents.sync();
        }
        self.commit();
    }

    pub(super) fn sync_all(&mut self) {
        self.inodes.values_mut().for_each(|inode| inode.contents.sync());
        self.commit();
    }

    pub(super) fn discard_unsynced(&mut self) {
        while let Some((folder, name, previous)) = self.journal.pop() {
            self.bind((folder, &name), previous);
        }
        for inode in self.inodes.values_mut() {
            inode.contents.discard_unsynced();
            inode.handles = 0;
        }
        self.used_pages = self.inodes.values().map(|inode| inode.contents.footprint()).sum();
        self.commit();
    }
}
