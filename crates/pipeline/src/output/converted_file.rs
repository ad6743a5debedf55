//! The output of a conversion, which is compressed if its name says so.

use super::readers::Readers;
use crate::OutputFile;
use causet_formats::input::InputPlace;
use flate2::write::GzEncoder;
use std::io::{self, Write};
use std::path::Path;

pub enum ConvertedFile {
    Plain(OutputFile),
    Gzip(GzEncoder<OutputFile>),
    Zstd(zstd::Encoder<'static, OutputFile>),
}

impl ConvertedFile {
    /// The file is no more readable than these inputs.
    pub fn create(path: &Path, inputs: &[InputPlace]) -> io::Result<Self> {
        let file = OutputFile::create_for(path, Readers::of_copy(inputs, path))?;
        Ok(match path.extension().unwrap_or_default().to_ascii_lowercase().to_str() {
            Some("gz") => Self::Gzip(GzEncoder::new(file, flate2::Compression::default())),
            Some("zst" | "zstd") => {
                let mut encoder = zstd::Encoder::new(file, zstd::DEFAULT_COMPRESSION_LEVEL)?;
                encoder.include_checksum(true)?;
                Self::Zstd(encoder)
            }
            _ => Self::Plain(file),
        })
    }

    /// Whether what is written can be taken back.
    pub(crate) fn is_hidden(&self) -> bool {
        match self {
            Self::Plain(file) => file.is_hidden(),
            Self::Gzip(encoder) => encoder.get_ref().is_hidden(),
            Self::Zstd(encoder) => encoder.get_ref().is_hidden(),
        }
    }

    /// Ends the compressed stream, and gives the file its name.
    pub fn finish(self) -> io::Result<()> {
        match self {
            Self::Plain(file) => file.finish(),
            Self::Gzip(encoder) => encoder.finish()?.finish(),
            Self::Zstd(encoder) => encoder.finish()?.finish(),
        }
    }

    fn writer(&mut self) -> &mut dyn Write {
        match self {
            Self::Plain(file) => file,
            Self::Gzip(encoder) => encoder,
            Self::Zstd(encoder) => encoder,
        }
    }
}

impl Write for ConvertedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.writer().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer().flush()
    }
}
