//! The file with a server's data: batches of changes, each written and made durable as a whole.
//!
//! The file begins with `causet-wal`, the version of the format (u16) and a random salt (u32). A batch is the length of
//! its content (u64), the CRC-32C of the content, and the CRC-32C of these two, its position and the salt; all numbers
//! are little endian. Zeros follow the last batch, so that a write seldom changes the size of the file.
//!
//! Once the file is installed, a batch is durable before the next one is written. So a damaged batch may be a torn write if
//! it is the last one, and is lost data if an intact header follows it.

use causet_formats::durable::sync_folder;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::path::Path;

pub(super) const MAGIC: &[u8] = b"causet-wal";
/// Version 1 has the same batches, and fewer kinds of [changes](super::index::Change) in them.
const VERSION: u16 = 2;
const START: u64 = 16;
const HEADER: usize = 16;
/// The file grows in steps of this size.
const STEP: u64 = 256 << 10;

/// What reading a file has found.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scan {
    salt: u32,
    size: u64,
    /// The end of the last intact batch.
    pub(super) end: u64,
    /// The bytes after it, without the zeros at their end.
    pub(super) torn: u64,
    /// Whether data that was durable is missing after `end`.
    pub(super) has_lost_data: bool,
}

fn invalid(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, text)
}

fn seal(salt: u32, at: u64, header: &[u8]) -> [u8; 4] {
    crc32c::crc32c_append(crc32c::crc32c_append(salt, &at.to_le_bytes()), &header[..12]).to_le_bytes()
}

impl Scan {
    /// Reads a file without changing it, and passes on each batch with the position of its content.
    pub(super) fn of(
        mut file: impl Read + Seek,
        mut each: impl FnMut(u64, &[u8]) -> io::Result<()>,
    ) -> io::Result<Self> {
        let size = file.seek(SeekFrom::End(0))?;
        file.rewind()?;
        let (mut reader, mut start) = (BufReader::new(file), [0; START as usize]);
        if size < START || reader.read_exact(&mut start).map(|()| !start.starts_with(MAGIC))? {
            return Err(invalid("it is not the log of a server, or its beginning is destroyed".to_owned()));
        }
        let version = u16::from_le_bytes([start[10], start[11]]);
        if !(1..=VERSION).contains(&version) {
            return Err(invalid(format!("its format has version {version}, and this program reads 1 to {VERSION}")));
        }
        let salt = u32::from_le_bytes([start[12], start[13], start[14], start[15]]);
        let (mut scan, mut content) = (Self { salt, size, end: START, torn: 0, has_lost_data: false }, Vec::new());
        while scan.read_batch(&mut reader, &mut content)? {
            each(scan.end + HEADER as u64, &content)?;
            scan.end += (HEADER + content.len()) as u64;
        }
        content.clear();
        reader.seek(SeekFrom::Start(scan.end))?;
        reader.read_to_end(&mut content)?;
        scan.torn = content.iter().rposition(|byte| *byte != 0).map_or(0, |last| last as u64 + 1);
        let mut later = (scan.end..scan.end + scan.torn).zip(content.windows(HEADER)).skip(1);
        // The first batch was durable before the file got its name.
        scan.has_lost_data = scan.end == START || later.any(|(at, header)| scan.length(at, header).is_some());
        Ok(scan)
    }

    /// The length of the batch with this header at this position, if the header is intact.
    fn length(&self, at: u64, header: &[u8]) -> Option<u64> {
        let length = u64::from_le_bytes(*header.first_chunk()?);
        let is_blank = header.iter().all(|byte| *byte == 0);
        (length <= self.size && !is_blank && header[12..] == seal(self.salt, at, header)).then_some(length)
    }

    fn read_batch(&self, from: &mut impl Read, content: &mut Vec<u8>) -> io::Result<bool> {
        let mut header = [0; HEADER];
        let Some(rest) = self.size.checked_sub(self.end + HEADER as u64) else { return Ok(false) };
        from.read_exact(&mut header)?;
        let Some(length) = self.length(self.end, &header).filter(|length| *length <= rest) else { return Ok(false) };
        content.resize(length as usize, 0);
        from.read_exact(content)?;
        Ok(header[8..12] == crc32c::crc32c(content).to_le_bytes())
    }
}

/// An open file.
pub(super) struct Wal {
    file: File,
    salt: u32,
    /// The end of the last batch, and of the zeros after it.
    end: u64,
    size: u64,
}

impl Wal {
    /// Begins a file that counts once it is [installed](Self::install).
    pub(super) fn create(path: &Path) -> io::Result<Self> {
        let mut file = OpenOptions::new().read(true).write(true).create_new(true).open(path)?;
        let salt = super::secret::random_number() as u32;
        file.write_all(&[MAGIC, &VERSION.to_le_bytes(), &salt.to_le_bytes()].concat())?;
        Ok(Self { file, salt, end: START, size: START })
    }

    /// Puts a new file in the place of another, atomically.
    pub(super) fn install(&mut self, from: &Path, to: &Path) -> io::Result<()> {
        self.append(&[])?;
        self.file.sync_all()?;
        fs::rename(from, to)?;
        sync_folder(to.parent().unwrap_or(to))
    }

    /// Continues a file after its last intact batch.
    pub(super) fn resume(path: &Path, Scan { salt, end, .. }: Scan) -> io::Result<Self> {
        let file = OpenOptions::new().read(true).write(true).open(path)?;
        file.set_len(end)?;
        // What was read may still be only in the cache of the operating system.
        file.sync_all()?;
        Ok(Self { file, salt, end, size: end })
    }

    /// Writes a batch, and returns the position of its content. It is durable after [`Self::sync`].
    pub(super) fn append(&mut self, content: &[u8]) -> io::Result<u64> {
        let mut batch = Vec::with_capacity(HEADER + content.len());
        batch.extend((content.len() as u64).to_le_bytes());
        batch.extend(crc32c::crc32c(content).to_le_bytes());
        batch.extend(seal(self.salt, self.end, &batch));
        batch.extend(content);
        let end = self.end + batch.len() as u64;
        if end > self.size {
            self.size = end.next_multiple_of(STEP);
            batch.resize((self.size - self.end) as usize, 0);
        }
        self.file.seek(SeekFrom::Start(self.end))?;
        self.file.write_all(&batch)?;
        Ok(std::mem::replace(&mut self.end, end) + HEADER as u64)
    }

    pub(super) fn sync(&self) -> io::Result<()> {
        self.file.sync_data()
    }

    pub(super) fn read(&mut self, at: u64, length: u64) -> io::Result<Vec<u8>> {
        read_at(&mut self.file, at, length)
    }

    /// The bytes of all batches.
    pub(super) fn len(&self) -> u64 {
        self.end
    }
}

pub(super) fn read_at(file: &mut File, at: u64, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; length as usize];
    file.seek(SeekFrom::Start(at))?;
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
