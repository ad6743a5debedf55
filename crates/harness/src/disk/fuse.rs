//! Answers the kernel's requests to one mount of a disk.
//!
//! The kernel does the rest: it keeps locks, checks permissions, turns `O_SYNC`, `O_DSYNC` and `msync` into a write and a
//! sync, and writes changed pages of a mapping back before a sync. It does not pass on `sync` and `syncfs`.

#![expect(clippy::disallowed_methods, reason = "files have real times")]

use super::survival::PAGE_BYTES;
use super::tree::{CAPACITY_PAGES, MAX_NAME_BYTES, Name, Tree};
use crate::lock;
use fuser::{
    FallocateFlags, FileAttr, FileHandle, FileType, Filesystem, FopenFlags, Generation, INodeNo, LockOwner, Mode,
    OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate, ReplyData, ReplyDirectory, ReplyEmpty, ReplyEntry,
    ReplyOpen, ReplyStatfs, ReplyWrite, Request, SecurityContext, SetAttr, TimeOrNow, WriteFlags,
};
use nix::errno::Errno;
use nix::libc::{self, S_IFDIR, S_IFIFO, S_IFLNK, S_IFMT, S_IFREG, S_IFSOCK};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ffi::{OsStr, OsString};
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime};

/// Nothing changes behind the back of a mount, so the kernel may keep what it has learned.
const CACHE_TIME: Duration = Duration::from_secs(3600);
const MAX_WRITE_TIMES: usize = 1 << 16;

/// The mode of an inode, which has the type of its file above the permissions.
fn typed(kind: u32, permissions: Mode) -> u32 {
    kind | u32::from(permissions.bits())
}

/// What outlasts the mounts of a disk.
pub(super) struct Device {
    pub tree: Tree,
    /// The number of losses of power. A mount from before the last one gets only errors.
    pub epoch: u64,
    /// While syncs stall: those that wait.
    pub stalled: Option<Vec<ReplyEmpty>>,
    /// The number of syncs that still complete after the stall has begun.
    pub syncs_before_stall: u64,
    pub latest_writes: VecDeque<TimedWrite>,
    /// The files that were written while clients were served, before some power loss.
    pub awaiting_recovery: BTreeSet<u64>,
    /// Whether one of them has been read since.
    pub was_read_back: bool,
}

pub(super) struct TimedWrite {
    pub time: Instant,
    pub file: u64,
}

impl Device {
    pub(super) fn new(tree: Tree) -> Self {
        Self {
            tree,
            epoch: 0,
            stalled: None,
            syncs_before_stall: 0,
            latest_writes: VecDeque::new(),
            awaiting_recovery: BTreeSet::new(),
            was_read_back: false,
        }
    }

    fn note_write(&mut self, file: u64) {
        if self.latest_writes.len() == MAX_WRITE_TIMES {
            self.latest_writes.pop_front();
        }
        self.latest_writes.push_back(TimedWrite { time: Instant::now(), file });
    }
}

type Listing = Vec<(u64, FileType, OsString)>;

#[derive(Default)]
struct Handles {
    last: u64,
    /// By handle: the inode of an open file.
    files: BTreeMap<u64, u64>,
    /// By handle: the entries of an open folder when it was last read from its start.
    listings: BTreeMap<u64, Listing>,
    /// By handle and thread: the range of a synchronous write. The sync that the kernel sends next has no range of its own.
    synchronous_writes: BTreeMap<(u64, u32), Range<u64>>,
}

pub(super) struct Mount {
    device: Arc<Mutex<Device>>,
    epoch: u64,
    handles: Mutex<Handles>,
}

fn kind(mode: u32) -> FileType {
    match mode & S_IFMT {
        S_IFDIR => FileType::Directory,
        S_IFLNK => FileType::Symlink,
        S_IFIFO => FileType::NamedPipe,
        S_IFSOCK => FileType::Socket,
        _ => FileType::RegularFile,
    }
}

fn attributes(tree: &Tree, number: u64) -> Result<FileAttr, Errno> {
    let inode = tree.inode(number)?;
    Ok(FileAttr {
        ino: INodeNo(number),
        size: inode.contents.size(),
        blocks: inode.contents.footprint() * (PAGE_BYTES / 512),
        atime: inode.modified,
        mtime: inode.modified,
        ctime: inode.modified,
        crtime: inode.modified,
        kind: kind(inode.mode),
        perm: (inode.mode & !S_IFMT) as u16,
        nlink: inode.links,
        uid: inode.owner.0,
        gid: inode.owner.1,
        rdev: 0,
        blksize: PAGE_BYTES as u32,
        flags: 0,
    })
}

/// Sends the error of a result, or else does this with its value.
macro_rules! answer {
    ($reply:ident, $result:expr, |$value:pat_param| $send:expr) => {
        match $result {
            Ok($value) => $send,
            Err(error) => $reply.error(fuser::Errno::from_i32(error as i32)),
        }
    };
}

impl Mount {
    pub(super) fn of(device: &Arc<Mutex<Device>>) -> Self {
        Self { device: device.clone(), epoch: lock(device).epoch, handles: Mutex::default() }
    }

    fn on_device<T>(&self, act: impl FnOnce(&mut Device) -> Result<T, Errno>) -> Result<T, Errno> {
        let mut device = lock(&self.device);
        if device.epoch == self.epoch { act(&mut device) } else { Err(Errno::EIO) }
    }

    fn on_tree<T>(&self, act: impl FnOnce(&mut Tree) -> Result<T, Errno>) -> Result<T, Errno> {
        self.on_device(|device| act(&mut device.tree))
    }

    fn attributes_of(&self, find: impl FnOnce(&mut Tree) -> Result<u64, Errno>) -> Result<FileAttr, Errno> {
        self.on_tree(|tree| find(tree).and_then(|number| attributes(tree, number)))
    }

    fn entry(&self, reply: ReplyEntry, find: impl FnOnce(&mut Tree) -> Result<u64, Errno>) {
        answer!(reply, self.attributes_of(find), |found| reply.entry(&CACHE_TIME, &found, Generation(0)));
    }

    fn make(&self, by: Owner, name: Name<'_>, mode: u32, contents: &[u8], reply: ReplyEntry) {
        self.entry(reply, |tree| tree.create(name, mode, (by.uid, by.gid), contents));
    }

    fn handle(&self, keep: impl FnOnce(&mut Handles, u64)) -> FileHandle {
        let mut handles = lock(&self.handles);
        handles.last += 1;
        let handle = handles.last;
        keep(&mut handles, handle);
        FileHandle(handle)
    }

    fn open_file(&self, file: u64) -> Result<FileHandle, Errno> {
        self.on_tree(|tree| tree.open(file))?;
        Ok(self.handle(|handles, handle| _ = handles.files.insert(handle, file)))
    }

    fn close_files(&self, files: impl Iterator<Item = u64>) {
        // A loss of power has closed them already.
        let _ = self.on_tree(|tree| {
            files.for_each(|file| tree.close(file));
            Ok(())
        });
    }

    fn list(&self, folder: u64) -> Result<Listing, Errno> {
        self.on_tree(|tree| {
            let dots = [".", ".."].map(|name| Ok((folder, FileType::Directory, name.into())));
            let entry = |(name, &at): (&OsString, &u64)| Ok((at, kind(tree.inode(at)?.mode), name.clone()));
            dots.into_iter().chain(tree.inode(folder)?.entries.iter().map(entry)).collect()
        })
    }

    fn sync(&self, number: INodeNo, range: Option<Range<u64>>, reply: ReplyEmpty) {
        let mut device = lock(&self.device);
        if device.epoch != self.epoch {
            reply.error(fuser::Errno::EIO);
        } else if device.syncs_before_stall == 0
            && let Some(stalled) = &mut device.stalled
        {
            stalled.push(reply);
        } else {
            device.syncs_before_stall = device.syncs_before_stall.saturating_sub(1);
            match range {
                Some(range) => device.tree.sync_range(number.0, &range),
                None => device.tree.sync(number.0),
            }
            reply.ok();
        }
    }
}

/// The kernel does not close the files of a mount that it tears down.
impl Drop for Mount {
    fn drop(&mut self) {
        self.close_files(std::mem::take(&mut lock(&self.handles).files).into_values());
    }
}

impl Filesystem for Mount {
    fn lookup(&self, _: &Request, folder: INodeNo, name: &OsStr, reply: ReplyEntry) {
        self.entry(reply, |tree| tree.find((folder.0, name)));
    }

    fn getattr(&self, _: &Request, number: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        answer!(reply, self.attributes_of(|_| Ok(number.0)), |found| reply.attr(&CACHE_TIME, &found));
    }

    fn setattr(
        &self,
        _: &Request,
        INodeNo(number): INodeNo,
        changes: SetAttr,
        _: Option<FileHandle>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let changed = self.attributes_of(|tree| {
            changes.size.map_or(Ok(()), |size| tree.change(number, |contents| contents.resize(size)))?;
            let inode = tree.inode_mut(number)?;
            inode.mode = changes.mode.map_or(inode.mode, |mode| typed(inode.mode & S_IFMT, mode));
            inode.owner = (changes.uid.unwrap_or(inode.owner.0), changes.gid.unwrap_or(inode.owner.1));
            inode.modified = match changes.mtime {
                Some(TimeOrNow::SpecificTime(time)) => time,
                Some(TimeOrNow::Now) => SystemTime::now(),
                None => inode.modified,
            };
            Ok(number)
        });
        answer!(reply, changed, |found| reply.attr(&CACHE_TIME, &found));
    }

    fn readlink(&self, _: &Request, link: INodeNo, reply: ReplyData) {
        let target = self.on_tree(|tree| Ok(tree.inode(link.0)?.contents.read(0, u64::MAX)));
        answer!(reply, target, |bytes| reply.data(&bytes));
    }

    fn mknod(
        &self,
        _: &Request,
        folder: INodeNo,
        name: &OsStr,
        kind: FileType,
        mode: Mode,
        _: Mode,
        _: u32,
        by: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let kind = match kind {
            FileType::RegularFile => S_IFREG,
            FileType::NamedPipe => S_IFIFO,
            FileType::Socket => S_IFSOCK,
            _ => return reply.error(fuser::Errno::EPERM),
        };
        self.make(by, (folder.0, name), typed(kind, mode), &[], reply);
    }

    fn mkdir(
        &self,
        _: &Request,
        folder: INodeNo,
        name: &OsStr,
        mode: Mode,
        _: Mode,
        by: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        self.make(by, (folder.0, name), typed(S_IFDIR, mode), &[], reply);
    }

    fn symlink(
        &self,
        _: &Request,
        folder: INodeNo,
        name: &OsStr,
        target: &Path,
        by: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        self.make(by, (folder.0, name), S_IFLNK | 0o777, target.as_os_str().as_bytes(), reply);
    }

    fn link(&self, _: &Request, file: INodeNo, folder: INodeNo, name: &OsStr, reply: ReplyEntry) {
        self.entry(reply, |tree| tree.link((folder.0, name), file.0));
    }

    fn unlink(&self, _: &Request, folder: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        answer!(reply, self.on_tree(|tree| tree.remove((folder.0, name))), |()| reply.ok());
    }

    fn rmdir(&self, request: &Request, folder: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        self.unlink(request, folder, name, reply);
    }

    fn rename(
        &self,
        _: &Request,
        folder: INodeNo,
        name: &OsStr,
        new_folder: INodeNo,
        new_name: &OsStr,
        flags: RenameFlags,
        _: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        let (from, to) = ((folder.0, name), (new_folder.0, new_name));
        // The kernel has checked RENAME_NOREPLACE.
        let renamed = match flags.contains(RenameFlags::RENAME_WHITEOUT) {
            true => Err(Errno::EINVAL),
            false => self.on_tree(|tree| tree.rename(from, to, flags.contains(RenameFlags::RENAME_EXCHANGE))),
        };
        answer!(reply, renamed, |()| reply.ok());
    }

    fn create(
        &self,
        _: &Request,
        folder: INodeNo,
        name: &OsStr,
        mode: Mode,
        _: Mode,
        _: OpenFlags,
        _: bool,
        by: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let created =
            self.attributes_of(|tree| tree.create((folder.0, name), typed(S_IFREG, mode), (by.uid, by.gid), &[]));
        answer!(reply, created.and_then(|file| Ok((self.open_file(file.ino.0)?, file))), |(handle, file)| {
            reply.created(&CACHE_TIME, &file, Generation(0), handle, FopenFlags::FOPEN_KEEP_CACHE);
        });
    }

    fn tmpfile(
        &self,
        _: &Request,
        _: INodeNo,
        mode: Mode,
        _: Mode,
        _: OpenFlags,
        _: bool,
        by: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let created = self.attributes_of(|tree| Ok(tree.create_unnamed(typed(S_IFREG, mode), (by.uid, by.gid))));
        answer!(reply, created.and_then(|file| Ok((self.open_file(file.ino.0)?, file))), |(handle, file)| {
            // The kernel takes one link away.
            let file = FileAttr { nlink: 1, ..file };
            reply.created(&CACHE_TIME, &file, Generation(0), handle, FopenFlags::FOPEN_KEEP_CACHE);
        });
    }

    fn open(&self, _: &Request, file: INodeNo, _: OpenFlags, _: bool, reply: ReplyOpen) {
        answer!(reply, self.open_file(file.0), |handle| reply.opened(handle, FopenFlags::FOPEN_KEEP_CACHE));
    }

    fn read(
        &self,
        _: &Request,
        file: INodeNo,
        _: FileHandle,
        offset: u64,
        length: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        let read = self.on_device(|device| {
            device.was_read_back |= device.awaiting_recovery.contains(&file.0);
            Ok(device.tree.inode(file.0)?.contents.read(offset, length.into()))
        });
        answer!(reply, read, |bytes| reply.data(&bytes));
    }

    fn write(
        &self,
        request: &Request,
        file: INodeNo,
        handle: FileHandle,
        offset: u64,
        bytes: &[u8],
        _: WriteFlags,
        OpenFlags(flags): OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let written = self.on_device(|device| {
            device.note_write(file.0);
            match device.tree.free_pages() {
                0 => Err(Errno::ENOSPC),
                _ => device.tree.change(file.0, |contents| contents.write(offset, bytes)),
            }
        });

        // A direct write may be asynchronous, so the next sync of its thread need not belong to it.
        let is_synchronous = flags & libc::O_DSYNC != 0 && flags & libc::O_DIRECT == 0;
        if written.is_ok() && is_synchronous && request.pid() != 0 {
            // A long write comes in several requests.
            let end = offset + bytes.len() as u64;
            let mut handles = lock(&self.handles);
            let range = handles.synchronous_writes.entry((handle.0, request.pid())).or_insert(offset..end);
            *range = range.start.min(offset)..range.end.max(end);
        }
        answer!(reply, written, |()| reply.written(bytes.len() as u32));
    }

    fn fallocate(
        &self,
        _: &Request,
        file: INodeNo,
        _: FileHandle,
        start: u64,
        length: u64,
        mode: FallocateFlags,
        reply: ReplyEmpty,
    ) {
        // The kernel passes on no other flags than these three.
        let zeroes = mode.intersects(FallocateFlags::FALLOC_FL_PUNCH_HOLE | FallocateFlags::FALLOC_FL_ZERO_RANGE);
        let (extends, end) = (!mode.contains(FallocateFlags::FALLOC_FL_KEEP_SIZE), start + length);
        let allocated = self.on_tree(|tree| {
            tree.change(file.0, |contents| {
                if zeroes {
                    contents.zero(start..end);
                }
                if extends && end > contents.size() {
                    contents.resize(end);
                }
            })
        });
        answer!(reply, allocated, |()| reply.ok());
    }

    fn release(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        _: OpenFlags,
        _: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        self.close_files(lock(&self.handles).files.remove(&handle.0).into_iter());
        reply.ok();
    }

    fn fsync(&self, request: &Request, file: INodeNo, handle: FileHandle, _: bool, reply: ReplyEmpty) {
        let range = lock(&self.handles).synchronous_writes.remove(&(handle.0, request.pid()));
        self.sync(file, range, reply);
    }

    fn fsyncdir(&self, _: &Request, folder: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        self.sync(folder, None, reply);
    }

    fn opendir(&self, _: &Request, _: INodeNo, _: OpenFlags, reply: ReplyOpen) {
        reply.opened(self.handle(|_, _| {}), FopenFlags::empty());
    }

    fn readdir(&self, _: &Request, folder: INodeNo, handle: FileHandle, offset: u64, mut reply: ReplyDirectory) {
        let listings = &mut lock(&self.handles).listings;
        let kept = listings.remove(&handle.0).filter(|_| offset > 0);
        answer!(reply, kept.map_or_else(|| self.list(folder.0), Ok), |listing| {
            for ((number, kind, name), next) in listing.iter().zip(1..).skip(offset as usize) {
                if reply.add(INodeNo(*number), next, *kind, name) {
                    break;
                }
            }
            listings.insert(handle.0, listing);
            reply.ok();
        });
    }

    fn releasedir(&self, _: &Request, _: INodeNo, handle: FileHandle, _: OpenFlags, reply: ReplyEmpty) {
        lock(&self.handles).listings.remove(&handle.0);
        reply.ok();
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        let (all, page) = (CAPACITY_PAGES, PAGE_BYTES as u32);
        answer!(reply, self.on_tree(|tree| Ok(tree.free_pages())), |free| {
            reply.statfs(all, free, free, all, free, page, MAX_NAME_BYTES as u32, page);
        });
    }
}
