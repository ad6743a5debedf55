//! A stream of decompressed bytes with a position, from a file, standard input or memory.
//!
//! The bytes pass through layers, each of which is recognized by content: compression or a zip archive of one file, UTF-16,
//! the limits of `guard.rs`, and the filter for lines. If a compressed stream is truncated or damaged, the input ends there:
//! everything before the damage is read, and [`Source::damage`] has the reason.

use super::archive::{self, Content, Member, Members, Output, Refusing, ZipBytes, spawn};
use super::at::At;
use super::compression::{MAGIC_BYTES, Packing, decompressed, is_packed};
use super::encoding::{Decoded, decoded};
use super::filter::LineFilter;
use super::guard::{Meter, Metered, Runs};
use crate::ReadOptions;
use causet_report::outcome::{RemarkKind, Skip};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// What the pages of an export that have spans look like.
#[derive(Clone, Default)]
pub(crate) struct PageShape {
    /// The lists and maps that all of them have.
    pub(crate) common: BTreeSet<String>,
    /// The fields that any of them has.
    pub(crate) usual: BTreeSet<String>,
}

/// Called with the number of bytes read so far; ends the input by returning `false`.
pub(crate) type Watch = Box<dyn FnMut(u64) -> bool + Send>;

/// The bytes of one input.
pub struct Source {
    inner: Box<dyn Read + Send>,
    /// Bytes put back by [`Source::peek`] and [`Source::unread`], read before `inner`.
    pushed: Cursor<Vec<u8>>,
    offset: u64,
    damage: Option<(u64, String)>,
    /// Whether errors are damage of the data, not of the device.
    compressed: bool,
    /// Whether the bytes count as an expansion.
    expands: bool,
    /// The number of bytes that were read from `inner`.
    taken: u64,
    /// A zip archive that has not been opened; it takes the place of `inner`.
    zip: Option<ZipBytes>,
    options: Arc<ReadOptions>,
    meter: Arc<Meter>,
    /// Set once the input is known to be text.
    runs: Option<Runs>,
    filter: Option<Box<LineFilter>>,
    /// The limit that ended the input.
    refusal: Option<String>,
    notes: Vec<(RemarkKind, String)>,
    /// A result that was not recorded, and would be taken for null.
    pub(crate) unread: Option<Skip>,
    /// The fields of a history that the reader did not understand.
    pub(crate) unread_fields: Vec<causet_report::outcome::UnreadField>,
    /// For the pages of an export: their shape, and whether the last one has a token for a further page.
    pub(crate) pages: Option<(PageShape, bool)>,
    /// The responses to a search among its documents.
    pub(crate) hits: Vec<crate::stream::hits::HitsPage>,
    /// A read without a result, which is taken for null although nothing shows that it means that.
    pub(crate) omitted_result: Option<crate::OmittedResult>,
    /// The bytes that a file had when it was opened: log rotation may cut it while it is read.
    size: u64,
    watch: Option<Watch>,
    /// The next file of a rotated stream.
    sequel_path: Option<PathBuf>,
    sequel: Option<Box<Source>>,
    /// The number of the first line to read; greater than 1 if [`Source::pass`] consumed lines.
    pub(crate) first_line: u64,
    /// Whether messages are being appended to the file: an incomplete one at its end is not damage.
    pub(crate) is_growing: bool,
    pub(crate) partition: crate::text::hive::HivePartition,
}

pub(crate) const BUFFER: usize = 256 * 1024;
/// A compressed file can contain itself.
pub(crate) const MAX_LAYERS: usize = 4;

impl Source {
    /// Opens a file.
    pub fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let about = file.metadata()?;
        if about.is_dir() {
            return Err(io::Error::new(io::ErrorKind::IsADirectory, "is a directory"));
        }
        let mut source = Self::new(Box::new(BufReader::with_capacity(BUFFER, file)))?;
        if source.zip.is_some() && about.is_file() {
            source.zip = Some(ZipBytes::File(File::open(path)?));
        }
        // Devices and pipes have no size, and a cut compressed stream is damaged anyway.
        source.size = if about.is_file() && !source.compressed { about.len() } else { 0 };
        Ok(source)
    }

    /// Reads from any stream.
    pub fn new(inner: Box<dyn BufRead + Send>) -> io::Result<Self> {
        let mut source = Self::plain([]);
        source.unpack(Box::new(Metered(inner, Arc::clone(&source.meter))))?;
        Ok(source)
    }

    fn unpack(&mut self, stream: Box<dyn BufRead + Send>) -> io::Result<()> {
        let (stream, packing) = decompressed(stream)?;
        let is_packed = !matches!(packing, Packing::Plain);
        (self.compressed, self.expands) = (self.compressed || is_packed, self.expands || is_packed);
        if matches!(packing, Packing::Zip) {
            self.zip = Some(ZipBytes::Stream(stream));
        } else {
            let Decoded { bytes, start } = decoded(stream);
            (self.inner, self.offset, self.taken) = (bytes, start, start);
        }
        Ok(())
    }

    /// An empty source with the options of this one, whose bytes count for the same limits.
    fn sibling(&self) -> Self {
        Self { options: Arc::clone(&self.options), meter: Arc::clone(&self.meter), ..Self::plain([]) }
    }

    /// The source of a member of this archive.
    pub(crate) fn member(&self, content: Content) -> io::Result<Self> {
        let mut source = Self { compressed: true, expands: content.is_expanded, ..self.sibling() };
        source.unpack(Box::new(content)).map(|()| source)
    }

    /// Removes the bytes that were not consumed; the position becomes `offset`.
    fn take_rest(&mut self, offset: u64) -> impl Read + Send + use<> {
        (self.offset, self.taken) = (offset, offset);
        std::mem::take(&mut self.pushed).chain(std::mem::replace(&mut self.inner, Box::new(io::empty())))
    }

    fn unzip(&mut self) -> io::Result<Option<Members>> {
        for _ in 0..MAX_LAYERS {
            let Some(bytes) = self.zip.take() else { return Ok(None) };
            let bytes = match bytes {
                ZipBytes::Stream(inner) => ZipBytes::Stream(Box::new(Self { inner, expands: true, ..self.sibling() })),
                file @ ZipBytes::File(_) => file,
            };
            let mut members = archive::zip(bytes, Arc::clone(&self.meter));
            match members.next_if(|first| first.as_ref().is_ok_and(|first| first.is_alone && first.content.is_some())) {
                Some(Ok(Member { content: Some(content), .. })) => self.unpack(Box::new(content))?,
                _ => return Ok(Some(members)),
            }
        }
        Err(io::Error::other("zip archives are nested too deeply"))
    }

    /// Reads with these options.
    #[must_use]
    pub fn with_options(self, options: Arc<ReadOptions>) -> Self {
        Self { options, ..self }
    }

    pub(crate) fn options(&self) -> &Arc<ReadOptions> {
        &self.options
    }

    /// Passes the rest of a text through a filter, limits its values, and consumes the blank lines that the filter leaves of
    /// its beginning.
    pub(crate) fn read_as_text(&mut self, mut filter: LineFilter) -> io::Result<()> {
        self.runs = Some(Runs::default());
        if filter.is_idle() {
            return Ok(());
        }
        let rest = &self.pushed.get_ref()[self.pushed.position() as usize..];
        self.pushed = Cursor::new(if rest.is_empty() { Vec::new() } else { filter.feed(rest) });
        self.filter = Some(Box::new(filter));
        loop {
            let head = self.peek(BUFFER)?;
            let blank = &head[..head.len() - head.trim_ascii_start().len()];
            let Some(feed) = memchr::memrchr(b'\n', blank) else { return Ok(()) };
            self.pass(feed + 1)?;
        }
    }

    /// The number of lines that the filter took for other lines of a log, and the first of them with its number.
    pub(crate) fn dropped_lines(&mut self) -> (u64, Option<(u64, String)>) {
        self.filter.as_mut().map(|filter| std::mem::take(&mut filter.dropped)).unwrap_or_default()
    }

    /// Consumes a long stretch of white space before a text, which would hide its format. A binary format may begin with a
    /// short one.
    pub(crate) fn pass_blanks(&mut self) -> io::Result<()> {
        const SHORT: usize = 1024;
        let start = self.offset;
        loop {
            let head = self.peek(BUFFER)?;
            let blank = head.len() - head.trim_ascii_start().len();
            if blank < SHORT {
                return Ok(());
            }
            if self.offset - start > self.options.limits.value_bytes as u64 {
                return Err(io::Error::other(self.options.limits.too_large("white space")));
            }
            self.pass(blank)?;
        }
    }

    /// Consumes the zero bytes before a text, which a writer leaves when its file is truncated by log rotation. Returns
    /// their number.
    pub(crate) fn pass_zeros(&mut self) -> io::Result<u64> {
        if self.peek(16)? != [0; 16] {
            return Ok(0);
        }
        let (start, mut chunk) = (self.offset, vec![0; BUFFER]);
        while let length @ 1.. = self.read(&mut chunk)? {
            if chunk[..length].iter().fold(0, |all, byte| all | byte) != 0 {
                self.unread(&chunk[chunk.iter().take_while(|byte| **byte == 0).count()..length]);
                break;
            }
        }
        let (zeros, head) = (self.offset - start, self.peek(64)?);
        if !head.is_empty() && super::filter::is_text(&head) {
            return Ok(zeros);
        }
        self.inner = Box::new(io::repeat(0).take(zeros).chain(self.take_rest(start)));
        Ok(0)
    }

    /// Notes something that a reader assumed.
    pub(crate) fn assume(&mut self, text: String) {
        self.notes.push((RemarkKind::Assumption, text));
    }

    /// Notes something that may make the result wrong.
    pub(crate) fn warn(&mut self, text: String) {
        self.notes.push((RemarkKind::Warning, text));
    }

    pub(crate) fn take_notes(&mut self) -> Vec<(RemarkKind, String)> {
        std::mem::take(&mut self.notes)
    }

    /// The limit that ended the input, if one did.
    pub(crate) fn refusal(&self) -> Option<&String> {
        self.refusal.as_ref()
    }

    /// The position of the next byte, as long as only [`Source::pass`] has consumed any.
    pub(crate) fn at(&self) -> At {
        At { line: self.first_line, byte: self.offset }
    }

    /// Bytes in memory that are already decompressed, such as the head used for recognition.
    pub fn plain(bytes: impl Into<Vec<u8>>) -> Self {
        Self {
            inner: Box::new(Cursor::new(bytes.into())),
            pushed: Cursor::default(),
            offset: 0,
            damage: None,
            compressed: false,
            expands: false,
            taken: 0,
            zip: None,
            options: Arc::default(),
            meter: Arc::default(),
            runs: None,
            filter: None,
            refusal: None,
            notes: Vec::new(),
            unread: None,
            unread_fields: Vec::new(),
            pages: None,
            hits: Vec::new(),
            omitted_result: None,
            partition: Default::default(),
            size: 0,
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
        Ok(head)
    }

    /// Puts bytes back, so that they are read next.
    pub fn unread(&mut self, bytes: &[u8]) {
        let position = self.pushed.position() as usize;
        match position.checked_sub(bytes.len()) {
            Some(start) => {
                self.pushed.get_mut()[start..position].copy_from_slice(bytes);
                self.pushed.set_position(start as u64);
            }
            None => self.pushed = Cursor::new([bytes, &self.pushed.get_ref()[position..]].concat()),
        }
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
            self.sequel =
                Some(Box::new(Self::open(self.sequel_path.as_deref()?).ok()?.with_options(Arc::clone(&self.options))));
        }
        self.sequel.as_deref_mut()
    }

    /// Like [`Source::sequel`], but without decompression: a file that begins with a compressed message looks like a
    /// compressed file. Can be undone with [`Source::forget_sequel`] until bytes are consumed.
    pub fn plain_sequel(&mut self) -> Option<&mut Source> {
        let file = File::open(self.sequel_path.as_deref()?).ok()?;
        let inner = Box::new(BufReader::with_capacity(BUFFER, file));
        self.sequel = Some(Box::new(Self { inner, ..self.sibling() }));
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
        if let Some(mut members) = self.unzip()? {
            let reason = members.next().and_then(Result::err);
            self.inner = Box::new(Refusing(reason.unwrap_or_else(|| "the zip archive holds several files".to_owned())));
        }
        self.inner.read(buf)
    }
}

impl Source {
    /// Reads without the filter, and treats damage and limits as the end of the input.
    fn read_unfiltered(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        // After damage, the decompressor's output is meaningless.
        if self.damage.is_some() || self.watch.as_mut().is_some_and(|watch| !watch(self.taken)) {
            return Ok(0);
        }
        // A value must not fit into one read.
        let most = buf.len().min(self.options.limits.value_bytes / 4);
        let reason = match self.read_inner(&mut buf[..most]) {
            Ok(0) if self.meter.taken() < self.size => {
                format!("the file was cut while it was read; {} bytes are missing", self.size - self.meter.taken())
            }
            Ok(length) => match self.check_limits(&buf[..length]) {
                Ok(()) => {
                    self.taken += length as u64;
                    return Ok(length);
                }
                Err(limit) => self.refusal.insert(limit).clone(),
            },
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return self.read_unfiltered(buf),
            Err(error) if self.compressed => error.to_string(),
            Err(error) => return Err(error),
        };
        self.damage = Some((self.taken, reason));
        Ok(0)
    }

    fn check_limits(&mut self, bytes: &[u8]) -> Result<(), String> {
        let limits = &self.options.limits;
        if self.expands {
            self.meter.expand(bytes.len(), limits)?;
        }
        if self.filter.as_ref().is_some_and(|filter| filter.waiting() > limits.value_bytes) {
            return Err(limits.too_large("a line"));
        }
        self.runs.as_mut().map_or(Ok(()), |runs| runs.extend(bytes, limits))
    }
}

/// Tracks the position.
impl Read for Source {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let (mut length, mut has_ended) = (self.pushed.read(buf)?, buf.is_empty());
        if length == 0 && !has_ended && self.filter.is_none() {
            length = self.read_unfiltered(buf)?;
        }
        while length == 0 && !has_ended && self.filter.is_some() {
            let mut chunk = vec![0; BUFFER];
            let filled = self.read_unfiltered(&mut chunk)?;
            self.pushed =
                Cursor::new(self.filter.as_mut().map(|filter| filter.feed(&chunk[..filled])).unwrap_or_default());
            (length, has_ended) = (self.pushed.read(buf)?, filled == 0);
        }
        self.offset += length as u64;
        Ok(length)
    }
}

impl Source {
    /// The members, if the input is an archive. A zip archive of one file is read like that file.
    pub(crate) fn open_archive(&mut self) -> io::Result<Option<Members>> {
        for _ in 0..MAX_LAYERS {
            if let Some(members) = self.unzip()? {
                return Ok(Some(members));
            }
            // A download or an artifact may compress a file again.
            if !self.compressed || !is_packed(&self.peek(MAGIC_BYTES)?) || self.damage.is_some() {
                break;
            }
            let rest = self.take_rest(0);
            self.unpack(Box::new(BufReader::with_capacity(BUFFER, rest)))?;
        }
        if !archive::is_tar(&self.peek(512)?) {
            return Ok(None);
        }
        let empty = Self { watch: self.watch.take(), ..self.sibling() };
        Ok(Some(tar(std::mem::replace(self, empty))))
    }
}

fn tar(source: Source) -> Members {
    spawn(false, |output| {
        let mut archive = tar::Archive::new(source);
        // Archives that were concatenated have zeros between them. This also reads on to the checksum of a compression.
        archive.set_ignore_zeros(true);
        let result = tar_members(&mut archive, output);
        let source = archive.into_inner();
        match (source.refusal().cloned(), source.damage(), result) {
            (Some(refusal), ..) => Err(refusal),
            (_, Some((_, reason)), _) => Err(format!("the archive is damaged: {reason}")),
            (_, _, Err(error)) => Err(format!("the archive is damaged: {error}")),
            (_, _, Ok(end)) if source.offset() < end + 512 => Err("the archive is cut: its end is missing".to_owned()),
            _ => Ok(()),
        }
    })
}

/// Returns the offset after the last member.
fn tar_members(archive: &mut tar::Archive<Source>, output: &Output) -> io::Result<u64> {
    let mut end = 0;
    for entry in archive.entries()? {
        let mut entry = entry?;
        end = entry.raw_file_position() + entry.header().entry_size()?.next_multiple_of(512);
        let (name, kind) = (entry.path_bytes().into_owned(), entry.header().entry_type());
        if kind.is_file() || kind.is_gnu_sparse() || kind.is_contiguous() {
            output.send(&name, false, Some(&mut entry))?;
        } else if kind.is_symlink() || kind.is_hard_link() {
            output.send(&name, false, None)?;
        }
    }
    Ok(end)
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
