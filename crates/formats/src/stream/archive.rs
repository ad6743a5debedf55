//! The members of zip and tar archives, as streams. Nothing is unpacked to disk.
//!
//! The readers of both crates borrow their archive, while a [`Source`] owns its stream. So a thread holds the archive, and
//! passes names and bytes through a bounded channel.

use super::guard::{Meter, Metered};
use rawzip::{CompressionMethod, ReaderAt, ZipArchive};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::iter::Peekable;
use std::sync::Arc;
use std::sync::mpsc::{IntoIter, Receiver, Sender, SyncSender, channel, sync_channel};

const CHUNK: u64 = 256 << 10;

/// Where the bytes of a zip archive are. Its directory is at its end, so a stream is held in memory.
pub(crate) enum ZipBytes {
    File(File),
    Stream(Box<dyn Read + Send>),
}

/// Whether these are the first bytes of a POSIX or GNU tar archive.
pub(crate) fn is_tar(head: &[u8]) -> bool {
    matches!(head.get(257..263), Some(b"ustar\0" | b"ustar ")) && head[..257].contains(&0)
}

/// A file or a link in an archive.
pub(crate) struct Member {
    /// Its path in the archive.
    pub(crate) name: String,
    /// Whether the archive has no other file. Only a zip archive knows that in advance.
    pub(crate) is_alone: bool,
    /// `None` for a link. It must be dropped before the next member is asked for.
    pub(crate) content: Option<Content>,
}

/// The bytes of a member. A wrong checksum is an error after the last of them.
pub(crate) struct Content {
    chunks: Receiver<io::Result<Vec<u8>>>,
    chunk: Cursor<Vec<u8>>,
    /// Whether the archive compresses each member.
    pub(crate) is_expanded: bool,
}

impl BufRead for Content {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.chunk.fill_buf()?.is_empty()
            && let Ok(chunk) = self.chunks.recv()
        {
            self.chunk = Cursor::new(chunk?);
        }
        self.chunk.fill_buf()
    }

    fn consume(&mut self, length: usize) {
        self.chunk.consume(length);
    }
}

impl Read for Content {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        self.fill_buf()?;
        self.chunk.read(buf)
    }
}

/// The members in the order of the archive. An error concerns the whole archive, and is the last item.
pub(crate) type Members = Peekable<IntoIter<Result<Member, String>>>;

pub(crate) struct Output {
    members: Sender<Result<Member, String>>,
    is_zip: bool,
}

impl Output {
    /// Passes a member on, and returns when it was read or dropped.
    pub(super) fn send(&self, name: &[u8], is_alone: bool, reader: Option<&mut dyn Read>) -> io::Result<()> {
        let name = escaped(name).replace('\\', "/").trim_start_matches("./").trim_start_matches('/').to_owned();
        let (sender, chunks) = sync_channel(0);
        let content = reader.is_some().then(|| Content { chunks, chunk: Cursor::default(), is_expanded: self.is_zip });
        self.members.send(Ok(Member { name, is_alone, content })).map_err(|_| io::ErrorKind::BrokenPipe)?;
        if let Some(reader) = reader {
            copy(reader, &sender);
        }
        Ok(())
    }
}

fn copy(reader: &mut dyn Read, to: &SyncSender<io::Result<Vec<u8>>>) {
    loop {
        let mut chunk = Vec::new();
        let result = reader.take(CHUNK).read_to_end(&mut chunk);
        let is_wanted = chunk.is_empty() || to.send(Ok(chunk)).is_ok();
        match result {
            Ok(1..) if is_wanted => {}
            Ok(_) => return,
            Err(error) => return drop(to.send(Err(error))),
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "the thread only decompresses, in order")]
pub(crate) fn spawn(is_zip: bool, unpack: impl FnOnce(&Output) -> Result<(), String> + Send + 'static) -> Members {
    let (sender, members) = channel();
    std::thread::spawn(move || {
        let output = Output { members: sender, is_zip };
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| unpack(&output)));
        if let Err(reason) = result.unwrap_or_else(|_| Err("the archive is damaged".to_owned())) {
            drop(output.members.send(Err(reason)));
        }
    });
    members.into_iter().peekable()
}

pub(crate) fn zip(bytes: ZipBytes, meter: Arc<Meter>) -> Members {
    spawn(true, move |output| {
        let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
        let unpack = || match bytes {
            ZipBytes::File(file) => {
                let length = file.metadata()?.len();
                let archive = ZipArchive::from_file(file, &mut buffer).map_err(io::Error::other)?;
                zip_members(&archive, length, &meter, output)
            }
            ZipBytes::Stream(mut stream) => {
                let mut bytes = Vec::new();
                stream.read_to_end(&mut bytes)?;
                let length = bytes.len() as u64;
                let archive = ZipArchive::from_seekable(Cursor::new(bytes), &mut buffer).map_err(io::Error::other)?;
                // The stream was counted already.
                zip_members(&archive, length, &Arc::default(), output)
            }
        };
        unpack().map_err(|error| format!("the zip archive is damaged or cut: {error}"))
    })
}

fn zip_members(
    archive: &ZipArchive<impl ReaderAt>,
    length: u64,
    meter: &Arc<Meter>,
    output: &Output,
) -> io::Result<()> {
    let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
    let (mut entries, mut listed) = (archive.entries(&mut buffer), 0);
    let (mut files, mut stored, mut first) = (0, 0_u64, archive.directory_offset());
    while let Some(entry) = entries.next_entry().map_err(io::Error::other)? {
        (listed, files) = (listed + 1, files + u64::from(!entry.is_dir()));
        stored = stored.saturating_add(entry.compressed_size_hint());
        first = first.min(entry.local_header_offset());
    }
    // Members that overlap expand without bound. Bytes around the archive, such as another one, would go unread.
    if stored > length || first != 0 || archive.end_offset() != length || listed < archive.entries_hint() {
        return Err(io::Error::other("its directory does not describe its content"));
    }
    let mut entries = archive.entries(&mut buffer);
    while let Some(entry) = entries.next_entry().map_err(io::Error::other)? {
        if entry.is_dir() {
            continue;
        }
        let data = archive.get_entry(entry.wayfinder()).map_err(io::Error::other)?;
        let packed = BufReader::new(Metered(data.reader(), Arc::clone(meter)));
        let plain: Box<dyn Read> = match entry.compression_method() {
            _ if entry.flags().is_encrypted() => Box::new(Refusing("it is encrypted".to_owned())),
            CompressionMethod::STORE => Box::new(packed),
            CompressionMethod::DEFLATE => Box::new(flate2::bufread::DeflateDecoder::new(packed)),
            CompressionMethod::BZIP2 => Box::new(bzip2::bufread::BzDecoder::new(packed)),
            CompressionMethod::ZSTD => Box::new(zstd::stream::read::Decoder::with_buffer(packed)?),
            CompressionMethod::XZ => Box::new(super::compression::xz(packed)),
            other => Box::new(Refusing(format!("the zip method {other} is not supported; unpack the archive first"))),
        };
        let mut verified = data.verifying_reader(plain);
        let content = (!entry.mode().is_symlink()).then_some(&mut verified as &mut dyn Read);
        output.send(entry.file_path().as_ref(), files == 1, content)?;
    }
    Ok(())
}

/// A stream that only has an error.
pub(crate) struct Refusing(pub(crate) String);

impl Read for Refusing {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        Err(io::Error::other(self.0.clone()))
    }
}

pub(crate) fn escaped(name: &[u8]) -> String {
    let mut text = String::new();
    for chunk in name.utf8_chunks() {
        text += chunk.valid();
        text.extend(chunk.invalid().iter().map(|byte| format!("\\x{byte:02x}")));
    }
    text
}
