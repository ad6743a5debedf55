//! Copies between a disk and the real folder under it: before the first start of a node, and after the run.

use super::tree::{Owner, Tree};
use nix::libc::{S_IFDIR, S_IFLNK, S_IFMT, S_IFREG, S_IRWXU};
use std::ffi::OsStr;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt, symlink};
use std::path::Path;

pub(super) const PERMISSION_BITS: u32 = 0o777;

pub(super) fn load(path: &Path, (tree, folder): (&mut Tree, u64), owner: Owner) -> io::Result<()> {
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        let (path, mode) = (entry.path(), entry.metadata()?.mode());
        let contents = match mode & S_IFMT {
            S_IFREG => fs::read(&path)?,
            S_IFLNK => fs::read_link(&path)?.into_os_string().into_vec(),
            _ => Vec::new(),
        };
        let number = tree.create((folder, &entry.file_name()), mode, owner, &contents)?;
        if mode & S_IFMT == S_IFDIR {
            load(&path, (tree, number), owner)?;
        }
    }
    Ok(())
}

/// Replaces what is in a real folder. Sockets and pipes are omitted, and hard links become copies.
pub(super) fn save(path: &Path, (tree, folder): (&Tree, u64)) -> io::Result<()> {
    if !fs::symlink_metadata(path)?.is_dir() {
        return Err(io::ErrorKind::NotADirectory.into());
    }
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() { fs::remove_dir_all(entry.path()) } else { fs::remove_file(entry.path()) }?;
    }
    for (name, &number) in &tree.inode(folder)?.entries {
        let (path, inode) = (path.join(name), tree.inode(number)?);
        match inode.mode & S_IFMT {
            S_IFLNK => symlink(OsStr::from_bytes(&inode.contents.read(0, u64::MAX)), &path)?,
            S_IFDIR => {
                fs::create_dir(&path)?;
                // The next run must be able to remove it.
                fs::set_permissions(&path, Permissions::from_mode(inode.mode & PERMISSION_BITS | S_IRWXU))?;
                save(&path, (tree, number))?;
            }
            S_IFREG => {
                let file = File::create_new(&path)?;
                file.set_permissions(Permissions::from_mode(inode.mode & PERMISSION_BITS))?;
                file.set_len(inode.contents.size())?;
                inode.contents.extents().try_for_each(|(offset, bytes)| file.write_all_at(bytes, offset))?;
            }
            _ => {}
        }
    }
    Ok(())
}
