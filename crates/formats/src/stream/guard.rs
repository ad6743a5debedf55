//! Enforces the limits that concern the bytes of an input, whatever its format: expansion and the size of one value.

use crate::InputLimits;
use std::io::{self, BufRead, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Any input may expand to this size.
const FREE_BYTES: u64 = 256 << 20;

/// The bytes that were taken from a file, and those that came out of it and of all archives in it.
#[derive(Default)]
pub(crate) struct Meter {
    taken: AtomicU64,
    produced: AtomicU64,
}

/// A reader of a file's own bytes.
pub(crate) struct Metered<R>(pub(crate) R, pub(crate) Arc<Meter>);

impl<R: Read> Read for Metered<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        self.0.read(buf).inspect(|length| _ = self.1.taken.fetch_add(*length as u64, Ordering::Relaxed))
    }
}

impl<R: BufRead> BufRead for Metered<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        self.0.fill_buf()
    }

    fn consume(&mut self, length: usize) {
        self.1.taken.fetch_add(length as u64, Ordering::Relaxed);
        self.0.consume(length);
    }
}

impl Meter {
    pub(crate) fn taken(&self) -> u64 {
        self.taken.load(Ordering::Relaxed)
    }

    /// Counts decompressed bytes.
    pub(crate) fn expand(&self, bytes: usize, limits: &InputLimits) -> Result<(), String> {
        let produced = self.produced.fetch_add(bytes as u64, Ordering::Relaxed);
        let most = limits.expansion;
        if produced > FREE_BYTES && produced / most > self.taken() {
            return Err(format!(
                "it expands to more than {most} times its size; --input-limit expansion=N raises the limit"
            ));
        }
        Ok(())
    }
}

/// The lengths of the string and of the white space at the end of the text so far.
#[derive(Default)]
pub(crate) struct Runs {
    string: usize,
    blank: usize,
    /// The last byte so far.
    last: u8,
}

impl Runs {
    /// Takes the next bytes. In ordinary text, this looks at only the last few of them.
    pub(crate) fn extend(&mut self, bytes: &[u8], limits: &InputLimits) -> Result<(), String> {
        let is_end = |at: &usize| bytes[*at] == b'\n' || *bytes[..*at].last().unwrap_or(&self.last) != b'\\';
        let grown = |run: usize, end: Option<usize>| end.map_or(run + bytes.len(), |end| bytes.len() - end - 1);
        self.string = grown(self.string, memchr::memrchr2_iter(b'"', b'\n', bytes).find(is_end));
        self.blank = grown(self.blank, bytes.iter().rposition(|byte| !byte.is_ascii_whitespace()));
        self.last = bytes.last().copied().unwrap_or(self.last);
        match limits.value_bytes {
            most if self.blank > most => Err(limits.too_large("white space")),
            most if self.string > most => Err(limits.too_large("a value")),
            _ => Ok(()),
        }
    }
}
