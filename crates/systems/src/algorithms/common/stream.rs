//! Encodes and decodes a large state a little at a time.
//!
//! The bytes are those that postcard makes of the whole value, so the other end may handle them at once, as earlier releases do.
//! A value lists its parts in their order. A *field* is small, and is handled at once. *Rows* are a map of any size:
//!
//! ```text
//! snapshot =  index  term  config  3 (a, 1) (b, 2) (c, 3)  sessions
//!             field  field field   rows                    field
//! ```

use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::VecDeque;
use std::ops::Bound;

/// A chunk takes no further row once it has this size.
const CHUNK_BYTES: usize = 64 << 10;

/// A value that is encoded and decoded part by part. A clone must be cheap.
pub(crate) trait Streamed: Clone + Default + Send + 'static {
    fn encode(&self, out: &mut Encoder);

    /// Continues to fill a value that began as the default one. Each call lists all parts again.
    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption>;
}

pub(super) fn bytes_of(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("values of the contract have no shape that postcard lacks")
}

/// The chunks of an encoding, each made when it is asked for.
#[derive(Default)]
pub struct Encoder {
    parts: VecDeque<Box<dyn Iterator<Item = Vec<u8>> + Send>>,
}

impl Encoder {
    pub(crate) fn field(&mut self, value: &impl Serialize) {
        self.bytes(bytes_of(value));
    }

    pub(super) fn bytes(&mut self, bytes: Vec<u8>) {
        self.parts.push_back(Box::new(std::iter::once(bytes)));
    }

    /// Adds a map with this many rows. `read` is a cursor: it fills a chunk with the rows from a key on.
    pub(crate) fn rows(&mut self, count: usize, read: impl Fn(Bound<&str>) -> Chunk + Send + 'static) {
        self.field(&count);

        let mut start = Bound::Unbounded;
        self.parts.push_back(Box::new(std::iter::from_fn(move || {
            let chunk = read(start.as_ref().map(String::as_str));
            start = Bound::Excluded(chunk.last_key?);
            Some(chunk.bytes)
        })));
    }

    pub(super) fn next_chunk(&mut self) -> Option<Vec<u8>> {
        loop {
            if let Some(chunk) = self.parts.front_mut()?.next() {
                return Some(chunk);
            }
            self.parts.pop_front();
        }
    }
}

/// Some consecutive rows of a map, encoded.
pub(crate) struct Chunk {
    bytes: Vec<u8>,
    last_key: Option<String>,
}

impl Chunk {
    /// Takes as many of the rows as fit.
    pub(crate) fn of(rows: impl Iterator<Item = (impl AsRef<str>, impl Serialize)>) -> Self {
        let mut bytes = Vec::new();
        let mut last_key = None;
        for (key, value) in rows {
            postcard::serialize_with_flavor(&(key.as_ref(), value), &mut bytes)
                .expect("rows have no shape that postcard lacks");
            last_key = Some(key);
            if bytes.len() >= CHUNK_BYTES {
                break;
            }
        }
        Self { bytes, last_key: last_key.map(|key| key.as_ref().to_owned()) }
    }
}

/// Why a value is not complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interruption {
    NeedsMoreBytes,
    Corrupt,
}

/// Decodes the parts whose bytes have arrived, and skips those that an earlier pass has decoded.
#[derive(Default)]
pub struct Decoder {
    bytes: Vec<u8>,
    used: usize,
    has_all_bytes: bool,
    /// An entry for each part that is decoded: for a marker, whether it was there.
    decoded: Vec<bool>,
    /// The number of parts that the present pass has listed.
    listed: usize,
    /// How many rows the present map still lacks, if its count is decoded.
    missing_rows: Option<usize>,
}

impl Decoder {
    /// Adds bytes, and begins another pass.
    pub(super) fn extend(&mut self, bytes: &[u8], are_last: bool) {
        self.bytes.drain(..std::mem::take(&mut self.used));
        self.bytes.extend_from_slice(bytes);
        self.has_all_bytes = are_last;
        self.listed = 0;
    }

    pub(crate) fn field<T: DeserializeOwned>(&mut self, target: &mut T) -> Result<(), Interruption> {
        self.part(|input| input.take().map(|value| *target = value).map(|()| true)).map(drop)
    }

    /// A field that may be large. It waits for the last byte, because each attempt would begin at its first.
    pub(super) fn large_field<T: DeserializeOwned>(&mut self, target: &mut T) -> Result<(), Interruption> {
        if self.has_all_bytes { self.field(target) } else { Err(Interruption::NeedsMoreBytes) }
    }

    /// Takes the next number if it is this one, and says whether it was.
    pub(crate) fn marker(&mut self, marker: u64) -> Result<bool, Interruption> {
        self.part(|input| {
            let start = input.used;
            let is_there = input.take::<u64>()? == marker;
            if !is_there {
                input.used = start;
            }
            Ok(is_there)
        })
    }

    pub(crate) fn rows<V: DeserializeOwned>(&mut self, mut insert: impl FnMut(String, V)) -> Result<(), Interruption> {
        let decoded = self.part(|input| {
            let count = input.missing_rows.map_or_else(|| input.take(), Ok)?;
            for missing in (1..=count).rev() {
                input.missing_rows = Some(missing);
                let (key, value) = input.take()?;
                insert(key, value);
            }
            input.missing_rows = None;
            Ok(true)
        });
        decoded.map(drop)
    }

    fn part(&mut self, decode: impl FnOnce(&mut Self) -> Result<bool, Interruption>) -> Result<bool, Interruption> {
        if self.listed == self.decoded.len() {
            let is_there = decode(self)?;
            self.decoded.push(is_there);
        }
        self.listed += 1;
        Ok(self.decoded[self.listed - 1])
    }

    fn take<T: DeserializeOwned>(&mut self) -> Result<T, Interruption> {
        match postcard::take_from_bytes(&self.bytes[self.used..]) {
            Ok((value, rest)) => {
                self.used = self.bytes.len() - rest.len();
                Ok(value)
            }
            Err(postcard::DeserializerError::Decode(postcard::DecodeError::Pop(_))) if !self.has_all_bytes => {
                Err(Interruption::NeedsMoreBytes)
            }
            Err(_) => Err(Interruption::Corrupt),
        }
    }
}
