//! The files of [spills](Spill). They have no name, so their space is freed when they are dropped or the process ends.

use crate::node::database::{ScratchFile, Spill};
use crate::runtime::wal::read_at;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write};
use std::ops::Range;
use std::path::Path;
use std::sync::Mutex;
use tempfile::NamedTempFile;

#[derive(Debug)]
struct UnnamedFile {
    file: Mutex<File>,
    /// The place of each block, by its number.
    blocks: BTreeMap<u64, Range<u64>>,
    database_bytes: u64,
}

/// Writes a spill to a file in this folder. A failure does not halt the server, which can do without the file.
pub(super) fn write(spill: Spill, folder: &Path) {
    spill.write_with(|blocks| Some(Box::new(UnnamedFile::create(folder, blocks).ok()?)));
}

impl UnnamedFile {
    fn create(folder: &Path, contents: impl Iterator<Item = (u64, Vec<u8>)>) -> io::Result<Self> {
        let mut file = NamedTempFile::with_prefix_in("scratch-", folder)?.into_file();

        let mut blocks = BTreeMap::new();
        let mut end = 0;
        for (number, bytes) in contents {
            file.write_all(&bytes)?;
            blocks.insert(number, end..end + bytes.len() as u64);
            end += bytes.len() as u64;
        }

        let database_bytes = folder.join(super::database::FILE).metadata()?.len();
        Ok(Self { file: Mutex::new(file), blocks, database_bytes })
    }
}

impl ScratchFile for UnnamedFile {
    fn block(&self, number: u64) -> Option<Vec<u8>> {
        let (_, place) = self.blocks.range(..=number).next_back()?;
        read_at(&mut *self.file.lock().ok()?, place.start, place.end - place.start).ok()
    }

    fn bytes(&self) -> u64 {
        self.blocks.last_key_value().map_or(0, |(_, place)| place.end)
    }

    fn database_bytes(&self) -> u64 {
        self.database_bytes
    }
}
