//! A stream of decompressed bytes with a position, from a file, standard input or memory.
//!
//! `compression.rs` decodes compressed files and UTF-16. If a compressed stream is truncated or damaged, the input ends
//! there: everything before the damage is read, and [`Source::damage`] has the reason.

use super::compression::{Utf16, decompressed};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::{Path, PathBuf};

/// Called with the number of bytes read so far; ends the input by returning `false`.
pub(crate) type Watch = Box<dyn FnMut(u64) -> bool + Send>;

/// The bytes of one input.
pub struct Source {
    inner: Box<dyn Read + Send>,
    /// Bytes put back by [`Source::peek`] and [`Source::unread`], read before `inner`.
    pushed: Cursor<Vec<u8>>,
    offset: u64,
    damage: Option<(u64, String)>,
    compressed: bool,
    /// The bytes that a file had when it was opened: log rotation may cut it while it is read.
    size: u64,
    /// Whether the first bytes were already checked for UTF-16.
    is_decoded: bool,
    watch: Option<Watch>,
    /// The next file of a rotated stream.
    sequel_path: Option<PathBuf>,
    sequel: Option<Box<Source>>,
    /// The number of the first line to read; greater than 1 if [`Source::pass`] consumed lines.
    pub(crate) first_line: u64,
    /// Whether messages are being appended to the file: an incomplete one at its end is not damage.
    pub(crate) is_growing: bool,
}

const BUFFER: usize = 256 * 1024;

impl Source {
    /// Opens a file.
    pub fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let about = file.metadata()?;
        if about.is_dir() {
            return Err(io::Error::new(io::ErrorKind::IsADirectory, "is a folder"));
        }
        let source = Self::new(Box::new(BufReader::with_capacity(BUFFER, file)))?;
        // Devices and pipes have no size, and a cut compressed stream is damaged anyway.
        let size = if about.is_file() && !source.compressed { about.len() } else { 0 };
        Ok(Self { size, ..source })
    }

    /// Reads from any stream.
    pub fn new(inner: Box<dyn BufRead + Send>) -> io::Result<Self> {
        let (inner, compressed) = decompressed(inner)?;
        Ok(Self { inner, compressed, is_decoded: false, ..Self::plain([]) })
    }

    /// Bytes in memory that are already decompressed, such as the head used for recognition.
    pub fn plain(bytes: impl Into<Vec<u8>>) -> Self {
        Self {
            inner: Box::new(Cursor::new(bytes.into())),
            pushed: Cursor::default(),
            offset: 0,
            damage: None,
            compressed: false,
            size: 0,
            is_decoded: true,
            watch: None,
            sequel_path: None,
            sequel: None,
            first_line: 1,
            is_growing: false,
        }
    }

    /// Marks a file to which messages are being appended.
    pub(crate) fn growing(self) -> Self {
        Self { is_growing: true, ..self }
    }

    /// Reads from a stream that is already decompressed.
    pub(crate) fn decoded(inner: Box<dyn Read + Send>, watch: Option<Watch>) -> Self {
        Self { inner, watch, ..Self::plain([]) }
    }

    /// Removes and returns the callback set by [`Source::watch`].
    pub(crate) fn take_watch(&mut self) -> Option<Watch> {
        self.watch.take()
    }

    /// Bytes in memory, compressed or not.
    pub fn memory(bytes: impl Into<Vec<u8>>) -> Self {
        Self::new(Box::new(Cursor::new(bytes.into()))).expect("memory can be read")
    }

    /// Returns up to `most` of the next bytes without consuming them.
    pub fn peek(&mut self, most: usize) -> io::Result<Vec<u8>> {
        let before = self.offset;
        // Most files are much smaller than the maximum.
        let (mut head, mut filled) = (vec![0; most.min(1 << 13)], 0);
        while filled < most {
            if filled == head.len() {
                head.resize(most.min(2 * filled), 0);
            }
            match self.read(&mut head[filled..])? {
                0 => break,
                n => filled += n,
            }
        }
        head.truncate(filled);
        self.unread(&head);
        debug_assert_eq!(self.offset, before);
        Ok(head)
    }

    /// Puts bytes back, so that they are read next.
    pub fn unread(&mut self, bytes: &[u8]) {
        let rest = &self.pushed.get_ref()[self.pushed.position() as usize..];
        self.pushed = Cursor::new([bytes, rest].concat());
        self.offset -= bytes.len() as u64;
    }

    /// Calls `watch` on each read with the number of bytes read so far; when it returns `false`, the input ends.
    pub fn watch(&mut self, watch: Watch) {
        self.watch = Some(watch);
    }

    /// Sets the next file of a rotated stream.
    pub fn set_sequel(&mut self, path: PathBuf) {
        self.sequel_path = Some(path);
    }

    /// Opens the next file of a rotated stream, to read the end of a message that begins in this one. Bytes consumed
    /// with [`Source::pass`] are not read again. Returns `None` if there is no next file or if it can't be opened; the
    /// error is reported when that file is loaded.
    pub fn sequel(&mut self) -> Option<&mut Source> {
        if self.sequel.is_none() {
            self.sequel = Some(Box::new(Self::open(self.sequel_path.as_deref()?).ok()?));
        }
        self.sequel.as_deref_mut()
    }

    /// Like [`Source::sequel`], but without decompression: a file that begins with a compressed message looks like a
    /// compressed file. Can be undone with [`Source::forget_sequel`] until bytes are consumed.
    pub fn plain_sequel(&mut self) -> Option<&mut Source> {
        let file = File::open(self.sequel_path.as_deref()?).ok()?;
        let inner = Box::new(BufReader::with_capacity(BUFFER, file));
        self.sequel = Some(Box::new(Self { inner, ..Self::plain([]) }));
        self.sequel.as_deref_mut()
    }

    /// Closes the next file of a rotated stream.
    pub fn forget_sequel(&mut self) {
        self.sequel = None;
    }

    /// Returns the next file of a rotated stream without its consumed bytes; `None` if none were consumed.
    pub fn take_sequel(&mut self) -> Option<Source> {
        self.sequel.take().filter(|source| source.offset > 0).map(|source| *source)
    }

    /// Consumes the next `length` bytes, which complete a message of the previous file.
    pub fn pass(&mut self, length: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; length];
        self.read_exact(&mut bytes)?;
        self.first_line += memchr::memchr_iter(b'\n', &bytes).count() as u64;
        Ok(bytes)
    }

    /// Number of decompressed bytes read so far.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    /// Offset and reason of the damage that ended the input early: of a compressed stream, or a file that was cut meanwhile.
    pub fn damage(&self) -> Option<&(u64, String)> {
        self.damage.as_ref()
    }

    fn read_inner(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if !self.is_decoded {
            self.is_decoded = true;
            let mut head = Vec::new();
            let error = self.inner.by_ref().take(4).read_to_end(&mut head).err();
            let rest = Failing(error).chain(std::mem::replace(&mut self.inner, Box::new(io::empty())));
            self.inner = match Utf16::recognize(&head, Cursor::new(head.clone()).chain(rest)) {
                Ok(text) => {
                    self.size = 0;
                    Box::new(text)
                }
                Err(whole) => Box::new(whole),
            };
        }
        self.inner.read(buf)
    }
}

/// A reader that returns an error; chained after the bytes read before the error.
struct Failing(Option<io::Error>);

impl Read for Failing {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

/// Tracks the position, and treats damage as the end of the input.
impl Read for Source {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = self.pushed.read(buf)?;
        if n > 0 || buf.is_empty() {
            self.offset += n as u64;
            return Ok(n);
        }
        // After damage, the decompressor's output is meaningless.
        if self.damage.is_some() {
            return Ok(0);
        }
        if let Some(watch) = &mut self.watch
            && !watch(self.offset)
        {
            return Ok(0);
        }
        match self.read_inner(buf) {
            Ok(0) if self.offset < self.size => {
                let missing = self.size - self.offset;
                let reason = format!("the file was cut while it was read; {missing} bytes are missing");
                self.damage = Some((self.offset, reason));
                Ok(0)
            }
            Ok(n) => {
                self.offset += n as u64;
                Ok(n)
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => self.read(buf),
            Err(error) if self.compressed => {
                self.damage.get_or_insert((self.offset, error.to_string()));
                Ok(0)
            }
            Err(error) => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peeking_consumes_nothing() {
        let mut source = Source::memory("abcdef");
        assert_eq!(source.peek(3).unwrap(), b"abc");
        assert_eq!(source.peek(99).unwrap(), b"abcdef");
        assert_eq!(io::read_to_string(&mut source).unwrap(), "abcdef");
        assert_eq!(source.offset(), 6);
    }
}
