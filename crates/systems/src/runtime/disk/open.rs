//! Opening a server's folder: whose it is, whether it has lost data, and what a crash has left in it.
//!
//! A folder that is refused stays as it is. `log` is created first, so the other names without it mean that it is lost.
//!
//! After a power failure, `log.end` may lack the writes since the server was last idle for 200 ms, so corruption of
//! those writes can pass for a torn batch.

use super::database::Database;
use super::{BLOBS, Folder, LOG, MARK, NEW_LOG};
use crate::node::NodeId;
use crate::runtime::Storage;
use crate::runtime::index::{BlobFile, Change, Index, Label, Life, put};
use crate::runtime::roster::{Member, Roster};
use crate::runtime::secret::random_number;
use crate::runtime::wal::{self, Scan, Wal};
use causet_formats::durable::{EndMark, LogPosition, is_leftover, lock_folder, open_regular, sync_folder};
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Ends the [owner](Life::owner) of a folder with a database. So earlier releases reject it, to which it would seem empty.
const ON_DISK: &str = " with --storage disk";

/// The server that wants to use a folder.
#[derive(Clone, Debug, Default)]
pub(in crate::runtime) struct Claim {
    pub me: NodeId,
    /// See [`Life::owner`].
    pub owner: String,
    /// See [`Label::layout`].
    pub layout: Vec<(String, String)>,
    /// Whether `layout` replaces one that was only assumed.
    pub corrects_layout: bool,
    pub servers: u16,
    /// `None` accepts any.
    pub storage: Option<Storage>,
    /// What an operator can do if the data is lost.
    pub remedy: String,
}

fn refusal<T>(text: String) -> io::Result<T> {
    Err(io::Error::other(text))
}

fn exists(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok()
}

fn storage_of(life: &Life) -> Storage {
    if life.owner.ends_with(ON_DISK) { Storage::Disk } else { Storage::Memory }
}

impl Claim {
    /// Refuses the data of another server, or data that these options would look for in other places.
    fn check(&self, Index { life, label, .. }: &Index) -> io::Result<()> {
        let owner = life.owner.trim_end_matches(ON_DISK);
        if owner != self.owner {
            let is_of_this_raft =
                |owner: &str| owner.starts_with(&format!("n{} ", self.me)) && owner.ends_with(" raft");
            let has_grown = is_of_this_raft(owner) && is_of_this_raft(&self.owner);
            let hint = if has_grown { "; --initial-members must be the first size of the cluster" } else { "" };
            return refusal(format!("it has the data of {owner}, not of {}{hint}", self.owner));
        }
        if let Some(wanted) = self.storage.filter(|wanted| *wanted != storage_of(life)) {
            return refusal(format!(
                "it was created with --storage {}; to change a server of a cluster to {wanted}, start it with --rebuild and an \
                 empty folder",
                storage_of(life)
            ));
        }
        if self.servers < label.servers {
            return refusal(format!("--cluster had {} servers; a removed server stays in that list", label.servers));
        }
        for (name, stored) in label.layout.iter().filter(|_| !(self.corrects_layout && label.is_converted)) {
            if let Some((_, given)) = self.layout.iter().find(|(known, given)| known == name && given != stored) {
                let (how, correction) = match label.is_converted {
                    true => {
                        ("upgraded", format!(", or add --correct-layout if it had {name}={given} before the upgrade"))
                    }
                    false => ("written", String::new()),
                };
                return refusal(format!(
                    "its data was {how} with {name}={stored}, and {name}={given} would miss some of it; \
                     start with --option {name}={stored}{correction}"
                ));
            }
        }
        Ok(())
    }

    /// Reads the log, and refuses it if acknowledged data is missing.
    fn read_log(&self, path: &Path, warn: &dyn Fn(String)) -> io::Result<(Scan, Index)> {
        let (mut index, remedy) = (Index::default(), &self.remedy);
        let scan = Scan::of(fs::File::open(path.join(LOG))?, |at, batch| index.add(at, batch));
        let scan = scan.map_err(|error| io::Error::other(format!("{LOG}: {error}")))?;
        let lost = |what: String| refusal(format!("{LOG}: {what}, so data that was durable is lost; {remedy}"));
        if scan.has_lost_data {
            return lost(format!("it is damaged at byte {}", scan.end));
        }
        let Label { folder, generation, .. } = index.label;
        match EndMark::read(&path.join(MARK)) {
            Some(mark) if mark.owner != folder => return lost("it is the log of another directory".to_owned()),
            Some(mark) if mark.file > generation => return lost("it is an old copy".to_owned()),
            Some(mark) if mark.file == generation && mark.length > scan.end => {
                return lost(format!("it is intact up to byte {} of {}", scan.end, mark.length));
            }
            mark => {
                self.check(&index)?;
                if mark.is_none() && folder != 0 {
                    warn(format!("{MARK} is missing or damaged, so a loss at the end of {LOG} would go unnoticed"));
                }
            }
        }
        // The numbers of files that were freed may have been used again since.
        index.unused.clear();
        Ok((scan, index))
    }
}

impl Folder {
    /// Opens or creates the folder of a server, and begins an incarnation.
    pub(in crate::runtime) fn open(path: &Path, claim: &Claim, now: u64, warn: &dyn Fn(String)) -> io::Result<Self> {
        let lock = lock_folder(path, "lock")?.ok_or_else(|| io::Error::other("another server uses it"))?;
        let found = exists(&path.join(LOG)).then(|| claim.read_log(path, warn)).transpose()?;
        if let Some(name) =
            [MARK, BLOBS, super::database::FILE].into_iter().find(|name| found.is_none() && exists(&path.join(name)))
        {
            let remedy = &claim.remedy;
            return refusal(format!("it has {name} but no {LOG}, so it is not a server's or has lost data; {remedy}"));
        }
        // The copy of a log that a full disk or a crash has interrupted takes room that the log needs.
        let new = path.join(NEW_LOG);
        if is_leftover(&new, &[wal::MAGIC]) {
            fs::remove_file(&new)?;
            warn(format!("deleted {NEW_LOG}, an unfinished copy of {LOG}"));
        } else if exists(&new) {
            return refusal(format!("{NEW_LOG} is not the file of a server; move it elsewhere"));
        }
        let (wal, mut index) = match found {
            Some((scan, index)) => {
                if scan.torn > 0 {
                    warn(format!("{LOG}: cut off {} bytes of an unfinished write at byte {}", scan.torn, scan.end));
                }
                (Some(Wal::resume(&path.join(LOG), scan)?), index)
            }
            None => (None, Index::default()),
        };
        let (is_new, has_label) = (wal.is_none(), index.label.folder != 0);
        let is_on_disk = claim.storage.unwrap_or_else(|| storage_of(&index.life)) == Storage::Disk;
        let owner = claim.owner.clone() + if is_on_disk { ON_DISK } else { "" };
        let life = Life { owner, ..index.life.clone().next(now) };
        let life = if is_new { Life { incarnation: 0, ..life } } else { life };
        if !has_label {
            index.label.folder = random_number() | 1;
            index.label.is_converted = !is_new;
        }
        let label = Label { layout: claim.layout.clone(), servers: claim.servers, ..index.label.clone() };
        let batch = introduction(claim.me, life, label, index.roster.clone());
        let wal = wal.map_or_else(|| Wal::create(&new), Ok)?;
        let mut folder = Self {
            path: path.to_owned(),
            _lock: lock,
            wal,
            mark: None,
            index,
            last_file: 0,
            copying: None,
            database: None,
        };
        if is_new {
            folder.commit(&batch)?;
            folder.wal.install(&new, &path.join(LOG))?;
        } else if has_label {
            folder.commit(&batch)?;
        } else {
            // A log of version 1 gets no changes that its program can't read.
            folder.index.add(0, &batch)?;
            folder.rewrite()?;
        }
        folder.mark = Some(EndMark::open(&path.join(MARK))?);
        folder.set_mark()?;
        folder.sync_mark()?;
        fs::create_dir_all(path.join(BLOBS))?;
        sync_folder(path)?;
        folder.check_files(warn)?;
        if is_on_disk {
            let database = Database::open(path, folder.index.label.folder);
            let database = database.map_err(|error| match error.kind() {
                // The data is intact, and the remedy would discard it.
                io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => error,
                _ => io::Error::other(format!("{error}; {}", claim.remedy)),
            })?;
            folder.database = Some(Arc::new(database));
        }
        Ok(folder)
    }

    /// Whether it has no data, and has met no other server.
    pub(in crate::runtime) fn is_blank(&self) -> bool {
        self.index.roster.0.len() == 1 && self.index.logs.is_empty() && self.index.blobs.is_empty()
    }

    /// Makes a blank folder the successor of the one that the other servers have in this roster.
    pub(in crate::runtime) fn inherit(&mut self, me: NodeId, roster: Roster, now: u64) -> io::Result<()> {
        let mut life = self.index.life.clone();
        if let Some(&Member { last_number, lead, incarnation, .. }) = roster.0.get(&me) {
            life = Life { last_number, lead, incarnation, ..life };
        }
        let mut batch = Vec::new();
        put(&mut batch, &Change::Starts(Vec::new()), &[]);
        batch.extend(introduction(me, life.next(now), Label { is_rebuilt: true, ..self.index.label.clone() }, roster));
        self.commit(&batch)
    }

    pub(super) fn position(&self) -> LogPosition {
        LogPosition { owner: self.index.label.folder, file: self.index.label.generation, length: self.wal.len() }
    }

    /// Deletes the files that have this folder's id in their names and that the log does not name: a crash came between the
    /// file and its batch, or between a batch and the deletion. Reports the files that are missing.
    fn check_files(&mut self, warn: &dyn Fn(String)) -> io::Result<()> {
        let used: BTreeSet<PathBuf> = self.index.files().map(|file| self.path_of(file)).collect();
        self.last_file = self.index.files().map(|file| file.number).max().unwrap_or(0);
        let (mut deleted, mut others) = (0, 0);
        for entry in fs::read_dir(self.path.join(BLOBS))? {
            let path = entry?.path();
            let number = path.file_name().and_then(|name| name.to_str()?.split_once('-')?.1.parse().ok());
            let has_own_name =
                number.is_some_and(|number| self.path_of(BlobFile { number, checksum: Some(0) }) == path);
            if used.contains(&path) {
                continue;
            } else if has_own_name && open_regular(&path).is_some() {
                fs::remove_file(path)?;
                deleted += 1;
            } else {
                others += 1;
            }
        }
        let missing = used.iter().filter(|path| !exists(path)).count();
        for (count, what) in [
            (deleted, "deleted files that the log does not name"),
            (others, "files that are not provably this server's, and are left alone"),
            (missing, "missing files, which the system has to restore"),
        ] {
            if count > 0 {
                warn(format!("{BLOBS}: {what}: {count}"));
            }
        }
        Ok(())
    }
}

/// The batch with which an incarnation begins.
fn introduction(me: NodeId, life: Life, label: Label, mut roster: Roster) -> Vec<u8> {
    let id = roster.0.get(&me).map_or_else(random_number, |known| known.id);
    let Life { last_number, lead, incarnation, .. } = life;
    roster.0.insert(me, Member { id, last_number, lead, incarnation, met_number: 0 });
    let mut batch = Vec::new();
    for change in [Change::Start(life), Change::Label(label), Change::Roster(roster)] {
        put(&mut batch, &change, &[]);
    }
    batch
}
