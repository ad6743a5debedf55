//! The [database](crate::node::database) of a server whose state is on disk, in redb.
//!
//! redb verifies the checksums of its pages only by reading the whole file, so each start does that. Against later damage, each
//! row has a checksum of its key and value, and a key counts as absent only between two intact rows that enclose it. That does
//! not cover the inner pages: a wrong page number can lead to intact rows, and so hide others.

use crate::node::database::{Commit, RowChange, StoredState, TableVersion};
use crate::node::guarded;
use causet_formats::durable::sync_folder;
use redb::{Durability, ReadOnlyTable, ReadableDatabase, ReadableTable, TableDefinition, TableHandle};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{fmt, fs, io};

pub(super) const FILE: &str = "state.redb";
/// A database gets its name when it is complete, because redb can't open one whose creation was interrupted.
const NEW_FILE: &str = "state.redb.new";
/// The operating system caches the file too.
const CACHE_BYTES: usize = 32 << 20;
/// The pages that so many scattered rows change fit into half of that cache. redb would write and read any others twice.
const ROWS_PER_TRANSACTION: usize = 1000;

/// It has one row.
const HEAD: TableDefinition<'_, (), &[u8]> = TableDefinition::new("head");

#[derive(Serialize, Deserialize)]
struct Head {
    /// The id of the folder that the database belongs to.
    folder: u64,
    root: Option<Root>,
    /// Whether only some transactions of a commit are done. A crash undoes them, but closing the database after an error may not.
    is_torn: bool,
}

#[derive(Serialize, Deserialize)]
struct Root {
    table: u64,
    record: Vec<u8>,
}

pub(super) struct Database {
    file: redb::Database,
    path: PathBuf,
    folder: u64,
    /// Why a commit has failed. It is locked during a commit, so that a reader can wait for the reason.
    failure: Mutex<Option<String>>,
}

/// Runs code that uses redb, which may panic on a corrupt page.
fn attempt<T>(act: impl FnOnce() -> Result<T, redb::Error>) -> io::Result<T> {
    let problem = match guarded(act) {
        Ok(Ok(value)) => return Ok(value),
        Ok(Err(redb::Error::Corrupted(detail))) | Err(detail) => format!("it is corrupt ({detail})"),
        Ok(Err(redb::Error::Io(error))) => return Err(io::Error::new(error.kind(), format!("{FILE}: {error}"))),
        Ok(Err(error)) => error.to_string(),
    };
    Err(io::Error::other(format!("{FILE}: {problem}")))
}

fn corrupt(detail: &str) -> redb::Error {
    redb::Error::Corrupted(detail.to_owned())
}

fn definition(name: &str) -> TableDefinition<'_, &'static [u8], &'static [u8]> {
    TableDefinition::new(name)
}

impl Head {
    fn read(table: &impl ReadableTable<(), &'static [u8]>) -> Result<Self, redb::Error> {
        let head = table.get(())?.and_then(|row| postcard::from_bytes(row.value()).ok());
        match head {
            None => Err(corrupt("its head is missing")),
            Some(Self { is_torn: true, .. }) => Err(corrupt("it has only a part of its last commit")),
            Some(head) => Ok(head),
        }
    }

    fn write(&self, transaction: &redb::WriteTransaction) -> Result<(), redb::Error> {
        let bytes = postcard::to_vec(self).expect("a head has no shape that postcard lacks");
        transaction.open_table(HEAD)?.insert((), &bytes[..])?;
        Ok(())
    }
}

impl Database {
    /// Opens the database of the folder with this id. An empty one replaces a missing one: only the log
    /// shows whether it had data.
    pub(super) fn open(directory: &Path, folder: u64) -> io::Result<Self> {
        let path = directory.join(FILE);
        if !path.try_exists()? {
            create(&directory.join(NEW_FILE), folder)?;
            fs::rename(directory.join(NEW_FILE), &path)?;
            sync_folder(directory)?;
        }

        let mut builder = redb::Builder::new();
        builder.set_cache_size(CACHE_BYTES).set_check_integrity_on_open(true);
        let file = attempt(|| Ok(builder.open(&path)?))?;

        let database = Self { file, path, folder, failure: Mutex::default() };
        if attempt(|| database.head())?.folder != folder {
            return Err(io::Error::other(format!("{FILE}: it is the database of another directory")));
        }
        Ok(database)
    }

    fn failure(&self) -> MutexGuard<'_, Option<String>> {
        self.failure.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn head(&self) -> Result<Head, redb::Error> {
        Head::read(&self.file.begin_read()?.open_table(HEAD)?)
    }

    pub(super) fn stored_state(self: &Arc<Self>) -> io::Result<StoredState> {
        attempt(|| match self.head()?.root {
            Some(Root { table, record }) => Ok(StoredState::Root { record, table: self.table(table)? }),
            None => Ok(StoredState::Empty),
        })
    }

    fn table(self: &Arc<Self>, id: u64) -> Result<Arc<dyn TableVersion>, redb::Error> {
        let rows = self.file.begin_read()?.open_table(definition(&id.to_string()))?;
        Ok(Arc::new(Version { id, rows, database: self.clone() }))
    }

    /// Returns when the commit is durable. Its last transaction makes all of them durable at once.
    pub(super) fn commit(self: &Arc<Self>, commit: Commit) -> io::Result<()> {
        let Commit { table, changes, root, committed } = commit;
        let mut failure = self.failure();
        attempt(|| {
            let root = root.map(|record| Root { table, record }).or(self.head()?.root);
            let needed = [Some(table), root.as_ref().map(|root| root.table)];

            let mut changes = changes().into_iter();
            while changes.len() > ROWS_PER_TRANSACTION {
                let mut transaction = self.file.begin_write()?;
                transaction.set_durability(Durability::None)?;
                write_rows(&transaction, table, changes.by_ref().take(ROWS_PER_TRANSACTION))?;
                Head { folder: self.folder, root: None, is_torn: true }.write(&transaction)?;
                transaction.commit()?;
            }

            let mut transaction = self.file.begin_write()?;
            // Otherwise, a start takes corruption of this commit for a torn write, and goes back to the one before.
            transaction.set_two_phase_commit(true);
            write_rows(&transaction, table, changes)?;
            for other in Vec::from_iter(transaction.list_tables()?) {
                if other.name().parse().is_ok_and(|id| !needed.contains(&Some(id))) {
                    transaction.delete_table(other)?;
                }
            }
            Head { folder: self.folder, root, is_torn: false }.write(&transaction)?;
            transaction.commit()?;

            let version = self.table(table)?;
            committed.get_or_init(|| version);
            Ok(())
        })
        .inspect_err(|error| *failure = Some(super::describe(error)))
    }
}

fn write_rows(
    transaction: &redb::WriteTransaction,
    table: u64,
    changes: impl Iterator<Item = RowChange>,
) -> Result<(), redb::Error> {
    let mut rows = transaction.open_table(definition(&table.to_string()))?;
    for (key, value) in changes {
        match value {
            Some(value) => rows.insert(key.as_bytes(), &sealed(&key, value)[..])?,
            None => rows.remove(key.as_bytes())?,
        };
    }
    Ok(())
}

fn create(path: &Path, folder: u64) -> io::Result<()> {
    // This also empties what an interrupted creation has left.
    fs::File::create(path)?;
    attempt(|| {
        let file = redb::Database::create(path)?;
        let transaction = file.begin_write()?;
        Head { folder, root: None, is_torn: false }.write(&transaction)?;
        transaction.commit()?;
        Ok(file.close()?)
    })
}

fn checksum(key: &[u8], value: &[u8]) -> [u8; 4] {
    crc32c::crc32c_append(crc32c::crc32c(key), value).to_le_bytes()
}

fn sealed(key: &str, mut value: Vec<u8>) -> Vec<u8> {
    value.extend(checksum(key.as_bytes(), &value));
    value
}

/// The value of an intact row that is in its place.
fn unsealed<'r>(key: &[u8], row: &'r [u8], is_in_order: bool) -> Result<&'r [u8], redb::Error> {
    match row.split_last_chunk() {
        Some((value, stored)) if *stored == checksum(key, value) && is_in_order => Ok(value),
        _ => Err(corrupt("a row has the wrong checksum or place")),
    }
}

/// A table as a read transaction sees it. redb keeps its pages for as long as it exists.
struct Version {
    id: u64,
    rows: ReadOnlyTable<&'static [u8], &'static [u8]>,
    /// Reads fail once the database is closed.
    database: Arc<Database>,
}

impl Version {
    fn read_or_halt<T>(&self, read: impl FnOnce() -> Result<T, redb::Error>) -> T {
        attempt(read).unwrap_or_else(|error| {
            let directory = self.database.path.parent().unwrap_or(&self.database.path).display();
            // After a failed write, redb fails each read with an error that does not name the cause.
            let message = match &*self.database.failure() {
                Some(cause) => format!("can't write to {directory}: {cause}"),
                None => format!("can't read from {directory}: {error}"),
            };
            // Unlike a panic, this adds no location in the source to the message.
            std::panic::resume_unwind(Box::new(message))
        })
    }
}

impl TableVersion for Version {
    fn id(&self) -> u64 {
        self.id
    }

    fn get(&self, key: &str) -> Option<Vec<u8>> {
        let wanted = key.as_bytes();
        self.read_or_halt(|| {
            let mut cursor = self.rows.lower_bound(Bound::Included(wanted))?;
            if let Some((key, row)) = cursor.peek_next()? {
                let value = unsealed(key.value(), row.value(), key.value() >= wanted)?;
                if key.value() == wanted {
                    return Ok(Some(value.to_vec()));
                }
            }

            if let Some((key, row)) = cursor.peek_prev()? {
                unsealed(key.value(), row.value(), key.value() < wanted)?;
            }
            Ok(None)
        })
    }

    fn rows(&self, start: Bound<&str>) -> Box<dyn Iterator<Item = (String, Vec<u8>)> + '_> {
        let mut least = Vec::new();
        if let Bound::Included(key) | Bound::Excluded(key) = start {
            // This verifies that the search for the start ends in the right place.
            self.get(key);
            least.extend(key.bytes());
        }

        let range = (start.map(str::as_bytes), Bound::Unbounded);
        let mut rows = self.read_or_halt(|| Ok(self.rows.range(range)?));
        Box::new(std::iter::from_fn(move || {
            self.read_or_halt(|| {
                let Some((key, row)) = rows.next().transpose()? else { return Ok(None) };
                let value = unsealed(key.value(), row.value(), key.value() >= &least[..])?.to_vec();
                least = key.value().to_vec();
                Ok(Some((String::from_utf8_lossy(&least).into_owned(), value)))
            })
        }))
    }
}

impl fmt::Debug for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Version").field("id", &self.id).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Closing a database makes its transactions durable, even those of a commit that has failed.
    #[test]
    fn a_part_of_a_commit_is_never_taken_for_the_state() {
        let folder = super::super::tests::empty_folder("torn-commit");
        fs::create_dir_all(&folder).unwrap();

        let database = Database::open(&folder, 7).unwrap();
        let mut transaction = database.file.begin_write().unwrap();
        transaction.set_durability(Durability::None).unwrap();
        Head { folder: 7, root: None, is_torn: true }.write(&transaction).unwrap();
        transaction.commit().unwrap();
        drop(database);

        let error = Database::open(&folder, 7).err().expect("it is rejected").to_string();
        assert!(error.contains("only a part of its last commit"), "{error}");
        fs::remove_dir_all(folder).unwrap();
    }
}
