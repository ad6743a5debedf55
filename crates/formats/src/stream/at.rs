//! A position in an input.

use causet_traces::store::{PositionUnit, ReadPosition};
use std::fmt;

pub(crate) const BOM: &[u8] = "\u{feff}".as_bytes();

/// A position in the decompressed input: lines count from 1, bytes from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct At {
    pub(crate) line: u64,
    pub(crate) byte: u64,
}

impl At {
    pub(crate) const START: At = At { line: 1, byte: 0 };

    /// The line, in the form stored in histories.
    pub(crate) fn position(self) -> u64 {
        ReadPosition::new(PositionUnit::Line, self.line).to_bits()
    }

    /// The position after `bytes`, which begin at this position.
    pub(crate) fn after(self, bytes: &[u8]) -> At {
        let lines = memchr::memchr_iter(b'\n', bytes).count() as u64;
        At { line: self.line + lines, byte: self.byte + bytes.len() as u64 }
    }
}

impl fmt::Display for At {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, byte {}", self.line, self.byte)
    }
}

impl From<At> for String {
    fn from(at: At) -> String {
        at.to_string()
    }
}
