//! The file with a server's data: batches of changes, each written and made durable as a whole.
//!
//! The file begins with `causet-wal`, the version of the format (u16) and a random salt (u32). A batch is the length of
//! its content (u64), the CRC-32C of the content, and the CRC-32C of these two, its position and the salt; all numbers
//! are little endian. Zeros follow the last batch, so that a write seldom changes the size of the file.
//!
//! Once the file is installed, a batch is durable before the next one is written. So a damaged batch is a torn write if it is
//! the last one, and lost data if an intact header follows it.

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::path::Path;

const MAGIC: &[u8; 10] = b"causet-wal";
const VERSION: u16 = 1;
const START: u64 = 16;
const HEADER: usize = 16;
/// The file grows in steps of this size.
const STEP: u64 = 256 << 10;

/// An open file.
pub(super) struct Wal {
    file: File,
    salt: u32,
    /// The end of the last batch, and of the zeros after it.
    end: u64,
    size: u64,
}

fn invalid(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, text)
}

/// Makes the names in a folder durable.
pub(super) fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) { File::open(folder)?.sync_all() } else { Ok(()) }
}

impl Wal {
    /// Begins a file that counts once it is [installed](Self::install).
    pub(super) fn create(path: &Path) -> io::Result<Self> {
        let mut file = OpenOptions::new().read(true).write(true).create(true).truncate(true).open(path)?;
        let salt = super::secret::random_number() as u32;
        file.write_all(&[&MAGIC[..], &VERSION.to_le_bytes(), &salt.to_le_bytes()].concat())?;
        Ok(Self { file, salt, end: START, size: START })
    }

    /// Puts a new file in the place of another, atomically.
    pub(super) fn install(&mut self, from: &Path, to: &Path) -> io::Result<()> {
        self.append(&[])?;
        self.file.sync_all()?;
        fs::rename(from, to)?;
        sync_folder(to.parent().unwrap_or(to))
    }

    /// Opens a file, passes on each batch with the position of its content, and cuts off a torn one.
    pub(super) fn open(path: &Path, mut each: impl FnMut(u64, &[u8]) -> io::Result<()>) -> io::Result<Self> {
        let mut file = OpenOptions::new().read(true).write(true).open(path)?;
        let mut start = [0; START as usize];
        if file.read_exact(&mut start).is_err() || !start.starts_with(MAGIC) {
            return Err(invalid("it is not the log of a server".to_owned()));
        }
        let version = u16::from_le_bytes([start[10], start[11]]);
        if version != VERSION {
            return Err(invalid(format!("its format has version {version}, and this program reads version {VERSION}")));
        }
        let (salt, size) = (u32::from_le_bytes([start[12], start[13], start[14], start[15]]), file.metadata()?.len());
        let mut wal = Self { file, salt, end: START, size };
        let (mut reader, mut content) = (BufReader::new(wal.file.try_clone()?), Vec::new());
        while wal.read_batch(&mut reader, &mut content)? {
            each(wal.end + HEADER as u64, &content)?;
            wal.end += (HEADER + content.len()) as u64;
        }
        // The first batch was durable before the file got its name.
        if wal.end == START || wal.has_later_batch()? {
            return Err(invalid(format!("it is damaged at byte {}, and data that was durable is lost", wal.end)));
        }
        // What was read may still be only in the cache of the operating system.
        wal.file.set_len(wal.end)?;
        wal.file.sync_all()?;
        wal.size = wal.end;
        Ok(wal)
    }

    fn seal(&self, at: u64, header: &[u8]) -> [u8; 4] {
        crc32c::crc32c_append(crc32c::crc32c_append(self.salt, &at.to_le_bytes()), &header[..12]).to_le_bytes()
    }

    /// The length of the batch with this header at this position, if the header is intact.
    fn length(&self, at: u64, header: &[u8]) -> Option<u64> {
        let length = u64::from_le_bytes(*header.first_chunk()?);
        let is_blank = header.iter().all(|byte| *byte == 0);
        (length <= self.size && !is_blank && header[12..] == self.seal(at, header)).then_some(length)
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

    fn has_later_batch(&mut self) -> io::Result<bool> {
        let rest = self.read(self.end, self.size - self.end)?;
        Ok((self.end..).zip(rest.windows(HEADER)).skip(1).any(|(at, header)| self.length(at, header).is_some()))
    }

    /// Writes a batch, and returns the position of its content. It is durable after [`Self::sync`].
    pub(super) fn append(&mut self, content: &[u8]) -> io::Result<u64> {
        let mut batch = Vec::with_capacity(HEADER + content.len());
        batch.extend((content.len() as u64).to_le_bytes());
        batch.extend(crc32c::crc32c(content).to_le_bytes());
        batch.extend(self.seal(self.end, &batch));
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
        let mut bytes = vec![0; length as usize];
        self.file.seek(SeekFrom::Start(at))?;
        self.file.read_exact(&mut bytes)?;
        Ok(bytes)
    }

    /// The bytes of all batches.
    pub(super) fn len(&self) -> u64 {
        self.end
    }
}
