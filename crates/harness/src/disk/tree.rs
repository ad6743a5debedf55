//! The files and folders of a disk, and what a loss of power leaves of them.
//!
//! Changes of names go into one journal, of which a prefix survives. A sync of any folder commits all of it. A sync of a file
//! does so on ext4, but fsync(2) does not promise that, so here it only sets a mark. Owners, modes and times are never lost.
//!
//! Before the clients begin, a sync of any file also commits the names, since real servers are installed long before
//! they fail.

#![expect(clippy::disallowed_methods, reason = "files have real times")]

use super::FileChange;
use super::contents::Contents;
use super::survival::{PAGE_BYTES, prefix_length};
use causet_systems::node::Random;
use nix::errno::Errno;
use nix::libc::{S_IFDIR, S_IFMT, S_IFREG};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::ops::Range;
use std::path::PathBuf;
use std::time::SystemTime;

pub(super) const ROOT: u64 = 1;
/// 2 GiB. Holes do not count.
pub(super) const CAPACITY_PAGES: u64 = (2 << 30) / PAGE_BYTES;
pub(super) const MAX_NAME_BYTES: usize = 255;
/// Beyond these, the sync of a file commits the journal, so that removed files do not fill the disk.
const MAX_UNCOMMITTED_CHANGES: usize = 1024;
const MAX_ORPHANED_PAGES: u64 = CAPACITY_PAGES / 16;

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

    pub(super) fn is_regular(&self) -> bool {
        self.mode & S_IFMT == S_IFREG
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
    /// The length of the journal at the last sync of a file.
    sync_mark: usize,
    /// The lengths that a power loss may leave of the journal, ascending. They include the mark and the whole length.
    crash_points: Vec<usize>,
    /// The inodes from this one on are younger than the last sync.
    first_unsynced: u64,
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
            sync_mark: 0,
            crash_points: vec![0],
            first_unsynced: ROOT + 1,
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

    /// Changes a file behind the back of the file system: durably, and without a new time of modification.
    pub(super) fn change_on_medium(&mut self, file: u64, change: impl FnOnce(&mut Contents)) -> Result<(), Errno> {
        let modified = self.inode(file)?.modified;
        self.change(file, change)?;

        let inode = self.inode_mut(file)?;
        inode.contents.sync();
        inode.modified = modified;
        Ok(())
    }

    /// The inodes by their paths from the root.
    pub(super) fn paths(&self) -> BTreeMap<PathBuf, u64> {
        let mut paths = BTreeMap::new();
        let mut unvisited = vec![(PathBuf::new(), ROOT)];
        while let Some((path, number)) = unvisited.pop() {
            let entries = self.inodes.get(&number).into_iter().flat_map(|inode| &inode.entries);
            unvisited.extend(entries.map(|(name, child)| (path.join(name), *child)));
            paths.insert(path, number);
        }
        paths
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

    /// Ends an operation on names, which is atomic.
    fn add_crash_point(&mut self) {
        if self.crash_points.last() != Some(&self.journal.len()) {
            self.crash_points.push(self.journal.len());
        }
    }

    /// Frees the inodes that have come and gone since the last sync.
    fn collect(&mut self) {
        let is_unused = |number: &u64| self.inodes[number].handles == 0;
        let unused: Vec<u64> = self.orphans.range(self.first_unsynced..).copied().filter(is_unused).collect();
        if !unused.is_empty() {
            // The states in between may have names for them.
            self.crash_points.truncate(self.crash_points.partition_point(|point| *point <= self.sync_mark));
            self.add_crash_point();
        }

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

    /// The caller must open or link it at once.
    pub(super) fn create_unnamed(&mut self, mode: u32, owner: Owner) -> u64 {
        let number = self.next_inode;
        self.next_inode += 1;
        self.inodes.insert(number, Inode::new(mode, owner));
        self.orphans.insert(number);
        number
    }

    /// `synced`: the contents that are durable with the name, such as the target of a symbolic link.
    pub(super) fn create(&mut self, name: Name<'_>, mode: u32, owner: Owner, synced: &[u8]) -> Result<u64, Errno> {
        self.require_vacant(name)?;
        let number = self.create_unnamed(mode, owner);
        self.bind_in_journal(name, Some(number));
        self.add_crash_point();
        self.change(number, |contents| {
            contents.write(0, synced);
            contents.sync();
        })?;
        Ok(number)
    }

    pub(super) fn link(&mut self, name: Name<'_>, file: u64) -> Result<u64, Errno> {
        self.require_vacant(name).and(self.inode(file))?;
        self.bind_in_journal(name, Some(file));
        self.add_crash_point();
        Ok(file)
    }

    pub(super) fn remove(&mut self, name: Name<'_>) -> Result<(), Errno> {
        self.require_empty(self.find(name)?)?;
        self.bind_in_journal(name, None);
        self.add_crash_point();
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
        self.add_crash_point();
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
        self.sync_mark = 0;
        self.crash_points = vec![0];
        self.first_unsynced = ROOT;
        self.collect();
        self.first_unsynced = self.next_inode;
    }

    /// Makes the contents of a file durable; for a folder, all names.
    pub(super) fn sync(&mut self, number: u64) {
        match self.inode_mut(number) {
            Ok(inode) if !inode.is_folder() => {
                inode.contents.sync();
                self.mark_sync();
            }
            _ => self.commit(),
        }
    }

    pub(super) fn sync_range(&mut self, file: u64, range: &Range<u64>) {
        if let Ok(inode) = self.inode_mut(file) {
            inode.contents.sync_range(range);
        }
        self.mark_sync();
    }

    fn mark_sync(&mut self) {
        self.sync_mark = self.journal.len();
        self.first_unsynced = self.next_inode;

        let orphaned_pages: u64 = self.orphans.iter().map(|number| self.inodes[number].contents.footprint()).sum();
        if self.journal.len() + self.orphans.len() > MAX_UNCOMMITTED_CHANGES || orphaned_pages > MAX_ORPHANED_PAGES {
            self.commit();
        }
    }

    /// Makes the names durable that are older than the last sync of any file.
    pub(super) fn keep_marked_names(&mut self) {
        self.crash_points.retain(|point| *point >= self.sync_mark);
    }

    pub(super) fn sync_all(&mut self) {
        self.inodes.values_mut().for_each(|inode| inode.contents.sync());
        self.commit();
    }

    /// Keeps a random part of what was not synced. Without a seed, each file returns to its last sync, and the names to the
    /// last sync of any file.
    pub(super) fn lose_power(&mut self, seed: Option<u64>, zero_tails: bool) -> Vec<FileChange> {
        let before = self.paths();
        let kept = seed.map_or(self.sync_mark, |seed| {
            self.crash_points[prefix_length(self.crash_points.len() - 1, &mut Random::new(seed))]
        });
        for (folder, name, previous) in self.journal.split_off(kept).into_iter().rev() {
            self.bind((folder, &name), previous);
        }

        let after = self.paths();
        let mut changes = changed_names(&before, &after);
        if kept < self.sync_mark {
            changes.iter_mut().for_each(|change| change.description += " (ext4 keeps more: --fsync-keeps-names)");
        }
        for (path, number) in after {
            // With a stream for each path, a replay treats a file alike whatever other files there are.
            let mut random = seed.map(|seed| Random::stream(seed, &path.to_string_lossy()));
            let loss =
                self.inodes.get_mut(&number).and_then(|inode| inode.contents.lose_power(random.as_mut(), zero_tails));
            changes.extend(loss.map(|description| FileChange { path, description }));
        }

        self.inodes.values_mut().for_each(|inode| inode.handles = 0);
        self.used_pages = self.inodes.values().map(|inode| inode.contents.footprint()).sum();
        self.commit();
        changes
    }
}

fn changed_names(before: &BTreeMap<PathBuf, u64>, after: &BTreeMap<PathBuf, u64>) -> Vec<FileChange> {
    let mut changes: Vec<FileChange> = Vec::new();
    for path in before.keys().chain(after.keys()).collect::<BTreeSet<_>>() {
        let fate = match (before.get(path), after.get(path)) {
            (old, new) if old == new => continue,
            // A folder stands for all that is in it.
            _ if changes.last().is_some_and(|last| path.starts_with(&last.path)) => continue,
            (_, None) => "is gone",
            (None, _) => "is back",
            _ => "is an earlier file of that name",
        };
        changes.push(FileChange {
            path: path.clone(),
            description: format!("{fate}, because its directory was not synced"),
        });
    }
    changes
}
