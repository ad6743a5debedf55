//! A disk, and how a child process gets it.
//!
//! Between `fork` and `exec`, the child enters a new mount namespace, mounts FUSE there, and sends the connection to this
//! process. Without the right to do so, it first enters a user namespace in which it keeps its ids.

#![expect(clippy::disallowed_methods, reason = "files have real times")]

use super::damage::Damage;
use super::folder::{self, PERMISSION_BITS};
use super::fuse::{Device, Mount};
use super::tree::{Owner, ROOT, Tree};
use super::{DamageKind, FileChange};
use crate::lock;
use causet_systems::node::Random;
use nix::fcntl::{OFlag, open};
use nix::libc;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};
use nix::sys::socket::{ControlMessageOwned, MsgFlags, recvmsg};
use nix::sys::stat::Mode;
use nix::unistd::{chdir, getegid, geteuid};
use std::ffi::{CStr, CString};
use std::fmt::Arguments;
use std::fs::{self, File};
use std::io::{self, IoSliceMut, Write};
use std::ops::Range;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::ffi::OsStringExt;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Instant, SystemTime};

const DEVICE: &str = "/dev/fuse";
/// If syncs always stalled at once, the power would never fail at the later syncs of an update.
const MAX_SYNCS_BEFORE_STALL: u64 = 3;

/// The data folder of a node, which can lose power. One command at a time may use it, with all its descendants.
pub struct Disk {
    folder: PathBuf,
    device: Arc<Mutex<Device>>,
    faults: Mutex<Faults>,
}

#[derive(Default)]
struct Faults {
    run_start: Option<SystemTime>,
    fsync_keeps_names: bool,
    /// The seed of the next power loss.
    seed: Option<u64>,
    /// Whether it may leave zeros in the place of an append.
    zero_tails: bool,
    last_damage: Option<Damage>,
    changes: Vec<FileChange>,
}

fn owner() -> Owner {
    (geteuid().as_raw(), getegid().as_raw())
}

impl Disk {
    /// Tries a mount, for the fault with this id.
    ///
    /// # Errors
    /// What this machine lacks, and how to get it.
    pub fn check(fault: &str) -> Result<(), String> {
        let refusal = |what: String, remedy| format!("the fault {fault} needs {what}; {remedy}. `crash` works without");
        File::options().read(true).write(true).open(DEVICE).map_err(|error| {
            let remedy = match error.kind() {
                io::ErrorKind::PermissionDenied => "most systems give it the mode 0666",
                _ => "`modprobe fuse` provides it, and in a container `--device /dev/fuse`",
            };
            refusal(format!("FUSE, but {DEVICE} can't be opened: {error}"), remedy)
        })?;
        // Any folder will do that the shell does not need, since no other process sees the mount.
        let (disk, mut shell) = (Self::of("/dev".into(), Tree::new(PERMISSION_BITS, owner())), Command::new("/bin/sh"));
        shell.args(["-c", ":"]).stdin(Stdio::null());
        disk.attach(&mut shell).and_then(|()| shell.status()).map(drop).map_err(|error| {
            let remedy = "on Ubuntu, `sysctl kernel.apparmor_restrict_unprivileged_userns=0` allows that, and in a \
                          container `--security-opt seccomp=unconfined --security-opt apparmor=unconfined`";
            refusal(format!("a mount in a user namespace, which this system forbids: {error}"), remedy)
        })
    }

    fn of(folder: PathBuf, tree: Tree) -> Self {
        Self { folder, device: Arc::new(Mutex::new(Device::new(tree))), faults: Mutex::default() }
    }

    /// A disk for this folder, which is created if necessary. What it has now is durable.
    ///
    /// # Errors
    /// The folder can't be read.
    pub fn load(path: &Path) -> Result<Self, String> {
        let load = || {
            fs::create_dir_all(path)?;
            let mut tree = Tree::new(fs::metadata(path)?.mode() & PERMISSION_BITS, owner());
            folder::load(path, (&mut tree, ROOT), owner())?;
            tree.sync_all();
            Ok(Self::of(fs::canonicalize(path)?, tree))
        };
        load().map_err(|error: io::Error| format!("{}: {error}", path.display()))
    }

    /// Lets one start of this command find the disk in place of the folder. Its working folder must be set before.
    ///
    /// # Errors
    /// This process is out of files or threads. If the mount fails, so does the start.
    pub fn attach(&self, command: &mut Command) -> io::Result<()> {
        let (receiver, sender) = UnixStream::pair()?;
        let c_string = |path: PathBuf| CString::new(path.into_os_string().into_vec());
        let working_folder = command.get_current_dir().map(std::path::absolute).transpose()?;
        let working_folder = working_folder.map(c_string).transpose()?;
        let (folder, owner, served) = (c_string(self.folder.clone())?, owner(), Mount::of(&self.device));
        // It ends with the mount, or with the command if that is never started. The child sees any error as one of I/O.
        std::thread::Builder::new().spawn(move || {
            let connection = receive(&receiver)?;
            fuser::Session::from_fd(served, connection, fuser::SessionACL::All, fuser::Config::default())?.run()
        })?;
        let in_child = move || {
            send(&sender, &mount_privately(&folder, owner)?)?;
            // The child has changed its folder already, perhaps to one that the mount now hides.
            Ok(working_folder.as_deref().map_or(Ok(()), chdir)?)
        };
        #[expect(unsafe_code, reason = "only the child can enter its namespaces")]
        // SAFETY: the closure makes system calls, and neither allocates nor takes a lock.
        unsafe {
            command.pre_exec(in_child);
        }
        Ok(())
    }

    /// Makes everything durable, as after the setup of a node. What was written so far no longer counts as written.
    pub fn sync_all(&self) {
        let mut device = lock(&self.device);
        device.tree.sync_all();
        device.latest_writes.clear();
    }

    /// Called when the clients begin. Real servers were installed long before a power loss, so their first files keep their names.
    /// With `fsync_keeps_names`, so do all files that are older than some sync.
    pub fn begin_run(&self, fsync_keeps_names: bool) {
        *lock(&self.faults) = Faults { run_start: Some(SystemTime::now()), fsync_keeps_names, ..Faults::default() };
        lock(&self.device).tree.keep_marked_names();
    }

    /// Decides what survives the next power loss. Without a seed, the disk returns to its last syncs.
    pub fn seed_power_loss(&self, seed: Option<u64>, zero_tails: bool) {
        let mut faults = lock(&self.faults);
        faults.seed = seed;
        faults.zero_tails = zero_tails;
    }

    /// No sync completes from now on; with a seed, a few still may. A process that waits for one can't end before
    /// [`Self::cut_power`].
    pub fn stall_syncs(&self) {
        let random = lock(&self.faults).seed.map(|seed| Random::stream(seed, "stall"));
        let mut device = lock(&self.device);
        device.stalled.get_or_insert_default();
        device.syncs_before_stall = random.map_or(0, |mut random| random.between(0, MAX_SYNCS_BEFORE_STALL));
    }

    /// Loses unsynced changes. Each process that uses the disk must have been sent SIGKILL, since it gets only errors
    /// from now on; wait for them afterwards.
    pub fn cut_power(&self) {
        let mut faults = lock(&self.faults);
        let mut device = lock(&self.device);
        device.epoch += 1;
        if faults.fsync_keeps_names {
            device.tree.keep_marked_names();
        }
        let changes = device.tree.lose_power(faults.seed.take(), faults.zero_tails);
        faults.changes.extend(changes);
        device.stalled.take().into_iter().flatten().for_each(|sync| sync.error(fuser::Errno::EIO));
    }

    /// Damages a file while no process uses the disk. Returns false if no eligible file has data.
    pub fn damage(&self, kind: DamageKind, is_eligible: &dyn Fn(&Path) -> bool, seed: u64) -> bool {
        let mut faults = lock(&self.faults);
        let run_start = faults.run_start.unwrap_or(SystemTime::UNIX_EPOCH);
        let damage =
            Damage::inflict(&mut lock(&self.device).tree, kind, is_eligible, run_start, &mut Random::new(seed));
        faults.changes.extend(damage.iter().map(|damage| damage.change.clone()));
        faults.last_damage = damage;
        faults.last_damage.is_some()
    }

    /// Undoes the last damage, unless its file was written since.
    pub fn undo_damage(&self) {
        let mut faults = lock(&self.faults);
        let change = faults.last_damage.take().and_then(|damage| damage.undo(&mut lock(&self.device).tree));
        faults.changes.extend(change);
    }

    /// What faults have done since the last call.
    pub fn take_changes(&self) -> Vec<FileChange> {
        std::mem::take(&mut lock(&self.faults).changes)
    }

    /// Whether any process has written to a file.
    pub fn was_written(&self) -> bool {
        !lock(&self.device).latest_writes.is_empty()
    }

    /// Whether one of the latest writes was made in this period.
    pub fn was_written_during(&self, period: &Range<Instant>) -> bool {
        let writes = &lock(&self.device).latest_writes;
        writes
            .get(writes.partition_point(|write| write.time < period.start))
            .is_some_and(|write| period.contains(&write.time))
    }

    /// Watches for reads of the files that were written since some time. Returns whether there are any.
    pub(crate) fn await_recovery(&self, since: Instant) -> bool {
        let device = &mut *lock(&self.device);
        let writes = device.latest_writes.iter().rev().take_while(|write| write.time >= since);
        device.awaiting_recovery.extend(writes.map(|write| write.file));
        device.latest_writes.back().is_some_and(|write| write.time >= since)
    }

    /// Whether a watched file has been read; `None` if none is watched.
    pub(crate) fn was_read_back(&self) -> Option<bool> {
        let device = lock(&self.device);
        (!device.awaiting_recovery.is_empty()).then_some(device.was_read_back)
    }

    /// Puts the present files into the real folder, in place of what it has.
    ///
    /// # Errors
    /// The folder can't be written.
    pub fn save(&self) -> Result<(), String> {
        let saved = folder::save(&self.folder, (&lock(&self.device).tree, ROOT));
        saved.map_err(|error| format!("{}: {error}", self.folder.display()))
    }
}

/// Formats a text on the stack.
fn with_text(text: Arguments<'_>, act: impl FnOnce(&CStr) -> nix::Result<()>) -> io::Result<()> {
    let mut buffer = [0; 256];
    (&mut buffer[..]).write_fmt(text)?;
    Ok(act(CStr::from_bytes_until_nul(&buffer).map_err(|_| io::ErrorKind::InvalidInput)?)?)
}

/// Returns the connection to the kernel.
fn mount_privately(folder: &CStr, (user, group): Owner) -> io::Result<OwnedFd> {
    if unshare(CloneFlags::CLONE_NEWNS).is_err() {
        unshare(CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS)?;
        let set = |path: &CStr, text: Arguments<'_>| {
            let file = open(path, OFlag::O_WRONLY | OFlag::O_CLOEXEC, Mode::empty())?;
            with_text(text, |text| nix::unistd::write(file, text.to_bytes()).map(drop))
        };
        set(c"/proc/self/setgroups", format_args!("deny"))?;
        set(c"/proc/self/uid_map", format_args!("{user} {user} 1"))?;
        set(c"/proc/self/gid_map", format_args!("{group} {group} 1"))?;
    }
    // Otherwise the mount would spread to the namespace of the parent.
    mount(None::<&CStr>, c"/", None::<&CStr>, MsFlags::MS_REC | MsFlags::MS_SLAVE, None::<&CStr>)?;
    // The kernel wants it opened in the user namespace of the mount.
    let connection = open(c"/dev/fuse", OFlag::O_RDWR | OFlag::O_CLOEXEC, Mode::empty())?;
    let (number, flags) = (connection.as_raw_fd(), MsFlags::MS_NOSUID | MsFlags::MS_NODEV);
    with_text(
        format_args!("fd={number},rootmode=40000,user_id={user},group_id={group},default_permissions,allow_other"),
        |options| mount(Some(c"causet"), folder, Some(c"fuse"), flags, Some(options)),
    )?;
    Ok(connection)
}

#[expect(unsafe_code, reason = "the safe `sendmsg` allocates")]
fn send(socket: &UnixStream, file: &OwnedFd) -> io::Result<()> {
    const LENGTH: u32 = size_of::<RawFd>() as u32;
    let (mut byte, mut control) = ([0_u8], [0_u64; 4]);
    let mut data = libc::iovec { iov_base: byte.as_mut_ptr().cast(), iov_len: byte.len() };
    // SAFETY: zeros are a valid `msghdr`. `control` is aligned, and has room for a header and one descriptor. All that the
    // message points to outlives the call.
    let sent = unsafe {
        let mut message: libc::msghdr = std::mem::zeroed();
        (message.msg_iov, message.msg_iovlen) = (&raw mut data, 1);
        (message.msg_control, message.msg_controllen) = (control.as_mut_ptr().cast(), libc::CMSG_SPACE(LENGTH) as _);
        let header = libc::CMSG_FIRSTHDR(&raw const message);
        ((*header).cmsg_level, (*header).cmsg_type) = (libc::SOL_SOCKET, libc::SCM_RIGHTS);
        (*header).cmsg_len = libc::CMSG_LEN(LENGTH) as _;
        libc::CMSG_DATA(header).cast::<RawFd>().write_unaligned(file.as_raw_fd());
        libc::sendmsg(socket.as_raw_fd(), &raw const message, 0)
    };
    if sent < 0 { Err(io::Error::last_os_error()) } else { Ok(()) }
}

#[expect(unsafe_code, reason = "a received descriptor is a number")]
fn receive(socket: &UnixStream) -> io::Result<OwnedFd> {
    let (mut byte, mut control) = ([0], nix::cmsg_space!(RawFd));
    let mut data = [IoSliceMut::new(&mut byte)];
    loop {
        let message = match recvmsg::<()>(socket.as_raw_fd(), &mut data, Some(&mut control), MsgFlags::MSG_CMSG_CLOEXEC)
        {
            Err(nix::errno::Errno::EINTR) => continue,
            received => received?,
        };
        return match message.cmsgs()?.next() {
            // SAFETY: the kernel has just opened it for this call, so nothing else owns it.
            Some(ControlMessageOwned::ScmRights(files)) => Ok(unsafe { OwnedFd::from_raw_fd(files[0]) }),
            _ => Err(io::ErrorKind::UnexpectedEof.into()),
        };
    }
}
