//! The [database](crate::node::database) of a server whose state is on disk, in redb.
//!
//! redb verifies its pages only when it is opened, so each value also has a checksum, of its key and itself.

use crate::durable::sync_folder;
use crate::node::database::{Commit, StoredState, TableVersion};
use crate::node::guarded;
use redb::{ReadOnlyTable, ReadableDatabase, ReadableTable, TableDefinition, TableHandle};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fmt, fs, io};

pub(super) const FILE: &str = "state.redb";
/// A database gets its name when it is complete, because redb can't open one whose creation was interrupted.
const NEW_FILE: &str = "state.redb.new";
/// The operating system caches the file too.
const CACHE_BYTES: usize = 32 << 20;

/// It has one row.
const HEAD: TableDefinition<'_, (), &[u8]> = TableDefinition::new("head");

#[derive(Serialize, Deserialize)]
struct Head {
    /// The id of the folder that the database belongs to.
    folder: u64,
    root: Option<Root>,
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
}

/// Runs code that uses redb, which may panic on a corrupt page.
fn attempt<T>(act: impl FnOnce() -> Result<T, redb::Error>) -> io::Result<T> {
    let problem = match guarded(act) {
        Ok(Ok(value)) => return Ok(value),
        Ok(Err(redb::Error::Corrupted(detail))) | Err(detail) => format!("it is corrupt ({detail})"),
        Ok(Err(redb::Error::Io(error))) => error.to_string(),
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
        head.ok_or_else(|| corrupt("its head is missing"))
    }

    fn write(&self, transaction: &redb::WriteTransaction) -> Result<(), redb::Error> {
        let bytes = postcard::to_allocvec(self).expect("a head has no shape that postcard lacks");
        transaction.open_table(HEAD)?.insert((), &bytes[..])?;
        Ok(())
    }
}

impl Database {
    /// Opens the database of the folder with this id, and verifies all of it. An empty one replaces a missing one: only the log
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

        let database = Self { file, path, folder };
        if attempt(|| database.head())?.folder != folder {
            return Err(io::Error::other(format!("{FILE}: it is the database of another folder")));
        }
        Ok(database)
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

    /// Returns when the commit is durable.
    pub(super) fn commit(self: &Arc<Self>, commit: Commit) -> io::Result<()> {
        let Commit { table, changes, root, committed } = commit;
        attempt(|| {
            let root = root.map(|record| Root { table, record }).or(self.head()?.root);
            let needed = [Some(table), root.as_ref().map(|root| root.table)];
            let transaction = self.file.begin_write()?;

            let mut rows = transaction.open_table(definition(&table.to_string()))?;
            for (key, value) in changes() {
                match value {
                    Some(value) => rows.insert(key.as_bytes(), &sealed(&key, value)[..])?,
                    None => rows.remove(key.as_bytes())?,
                };
            }
            drop(rows);

            for other in Vec::from_iter(transaction.list_tables()?) {
                if other.name().parse().is_ok_and(|id| !needed.contains(&Some(id))) {
                    transaction.delete_table(other)?;
                }
            }
            Head { folder: self.folder, root }.write(&transaction)?;
            transaction.commit()?;

            let version = self.table(table)?;
            committed.get_or_init(|| version);
            Ok(())
        })
    }
}

fn create(path: &Path, folder: u64) -> io::Result<()> {
    // This also empties what an interrupted creation has left.
    fs::File::create(path)?;
    attempt(|| {
        let file = redb::Database::create(path)?;
        let transaction = file.begin_write()?;
        Head { folder, root: None }.write(&transaction)?;
        transaction.commit()?;
        Ok(file.close()?)
    })
}

fn checksum(key: &str, value: &[u8]) -> [u8; 4] {
    crc32c::crc32c_append(crc32c::crc32c(key.as_bytes()), value).to_le_bytes()
}

fn sealed(key: &str, mut value: Vec<u8>) -> Vec<u8> {
    value.extend(checksum(key, &value));
    value
}

fn unsealed(key: &str, row: &[u8]) -> Result<Vec<u8>, redb::Error> {
    let intact = row.split_last_chunk().filter(|(value, stored)| **stored == checksum(key, value));
    intact.map(|(value, _)| value.to_vec()).ok_or_else(|| corrupt("a row has the wrong checksum"))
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
            let directory = self.database.path.parent().unwrap_or(&self.database.path);
            // Unlike a panic, this adds no location in the source to the message.
            std::panic::resume_unwind(Box::new(format!("can't read from {}: {error}", directory.display())))
        })
    }
}

impl TableVersion for Version {
    fn id(&self) -> u64 {
        self.id
    }

    fn get(&self, key: &str) -> Option<Vec<u8>> {
        self.read_or_halt(|| self.rows.get(key.as_bytes())?.map(|row| unsealed(key, row.value())).transpose())
    }

    fn rows(&self, start: Bound<&str>) -> Box<dyn Iterator<Item = (String, Vec<u8>)> + '_> {
        let range = (start.map(str::as_bytes), Bound::Unbounded);
        let mut rows = self.read_or_halt(|| Ok(self.rows.range(range)?));
        Box::new(std::iter::from_fn(move || {
            self.read_or_halt(|| {
                let Some((key, row)) = rows.next().transpose()? else { return Ok(None) };
                let key = String::from_utf8_lossy(key.value()).into_owned();
                let value = unsealed(&key, row.value())?;
                Ok(Some((key, value)))
            })
        }))
    }
}

impl fmt::Debug for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Version").field("id", &self.id).finish_non_exhaustive()
    }
}
