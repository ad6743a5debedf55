//! The transfer of a value that is too large for one message, such as a snapshot.
//!
//! The value is split into pieces; up to [`WINDOW`] of them are in flight. The receiver accepts pieces in order and
//! acknowledges the number of received bytes. If this number stops growing, the sender continues from the last
//! acknowledgment, because pieces may have been lost; [`Pacing`] says when.
//!
//! A [`Streamed`] value is encoded as its pieces are sent, and decoded as they arrive, so each step does bounded work.

use super::about::TRANSFER;
use super::stream::{Decoder, Encoder, Interruption, Streamed, bytes_of};
use crate::node::{MILLISECOND, Setup};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// The maximum number of pieces in flight.
const WINDOW: usize = 8;
/// A receiver may have much of a value from an earlier transfer. The sender skips at most this many bytes in a step.
const MAX_SKIPPED_BYTES: usize = 1 << 20;
const FIRST_TIMEOUT: u64 = 250 * MILLISECOND;
const MAX_TIMEOUT: u64 = 2000 * MILLISECOND;

/// How a sender treats a receiver that does not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pacing {
    /// It sends the whole window again at each opportunity.
    Eager,
    /// As in TCP, it begins with a single piece, and allows one more in flight with each acknowledgment. After a timeout, it begins
    /// like that again, and doubles the timeout.
    Paced,
}

impl Pacing {
    pub(crate) fn of(setup: &Setup) -> Self {
        if setup.value_of(&TRANSFER) == "paced" { Self::Paced } else { Self::Eager }
    }
}

/// A timeout that doubles each time that it expires.
#[derive(Clone, Copy, Debug)]
struct Backoff {
    deadline: u64,
    timeout: u64,
}

impl Backoff {
    fn new(now: u64) -> Self {
        Self { deadline: now + FIRST_TIMEOUT, timeout: FIRST_TIMEOUT }
    }

    /// Whether the timeout has expired. If so, the next one begins.
    fn is_due(&mut self, now: u64) -> bool {
        let is_due = now >= self.deadline;
        if is_due {
            self.timeout = MAX_TIMEOUT.min(2 * self.timeout);
            self.deadline = now + self.timeout;
        }
        is_due
    }
}

/// Part of an encoded value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    /// Identifies the value: the index of a snapshot.
    pub of: u64,
    /// The offset of the piece in the encoded value.
    pub offset: u64,
    /// The content.
    #[serde(serialize_with = "serde_bytes::serialize", deserialize_with = "serde_bytes::deserialize")]
    pub bytes: Vec<u8>,
    /// Whether it is the last piece.
    pub last: bool,
}

/// The bytes of a value, which are encoded as far as they are read.
struct Source {
    encode: Box<dyn Fn(&mut Encoder) + Send>,
    /// `None` after the last chunk.
    encoder: Option<Encoder>,
    buffer: Vec<u8>,
    /// The offset of `buffer` in the value.
    start: usize,
}

impl Source {
    fn new(encode: impl Fn(&mut Encoder) + Send + 'static) -> Self {
        let mut source = Self { encode: Box::new(encode), encoder: None, buffer: Vec::new(), start: 0 };
        source.rewind();
        source
    }

    fn rewind(&mut self) {
        (self.encode)(self.encoder.insert(Encoder::default()));
        self.buffer.clear();
        self.start = 0;
    }

    /// The bytes that the value has in a range, and whether they are its last. Those before `needed_from` may be discarded.
    /// There are none while the encoder is still far behind.
    fn read(&mut self, range: Range<usize>, needed_from: usize) -> (&[u8], bool) {
        if range.start < self.start {
            self.rewind();
        }

        let reach = self.start + self.buffer.len() + MAX_SKIPPED_BYTES;
        while self.start + self.buffer.len() <= range.end
            && let Some(encoder) = &mut self.encoder
        {
            if (reach..range.start).contains(&(self.start + self.buffer.len())) {
                return (&[], false);
            }

            let unneeded = needed_from.saturating_sub(self.start).min(self.buffer.len());
            if unneeded > self.buffer.len() / 2 {
                self.buffer.drain(..unneeded);
                self.start += unneeded;
            }
            match encoder.next_chunk() {
                Some(chunk) => self.buffer.extend(chunk),
                None => self.encoder = None,
            }
        }

        let end = self.buffer.len().min(range.end - self.start);
        (&self.buffer[end.min(range.start - self.start)..end], end == self.buffer.len())
    }
}

/// The sender's side of a transfer.
pub struct Outgoing {
    of: u64,
    /// The mutex keeps this type `Sync`.
    source: Mutex<Source>,
    /// The highest acknowledged number of bytes.
    received: usize,
    /// The last acknowledgment; lower than `received` if it is late or the receiver restarted.
    reported: usize,
    sent: usize,
    /// Whether `received` has grown since the last call of `repeat`.
    progressed: bool,
    /// `None` if the transfer is eager.
    backoff: Option<Backoff>,
    /// How many pieces may be in flight.
    window: usize,
}

/// The exhaustive search compares states by this text. The name stands for the value.
impl fmt::Debug for Outgoing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { of, source: _, received, reported, sent, progressed, backoff, window } = self;
        write!(f, "Outgoing{:?}", (of, received, reported, sent, progressed, backoff, window))
    }
}

impl Outgoing {
    /// Begins the transfer of a value under a name.
    pub fn new<T: Serialize>(of: u64, whole: &T) -> Self {
        let bytes = bytes_of(whole);
        assert!(!bytes.is_empty(), "a transfer has something to send");
        Self::from_source(of, Source::new(move |out| out.bytes(bytes.clone())), Pacing::Eager)
    }

    /// Begins the transfer of a value that is encoded piece by piece.
    pub(crate) fn streaming(of: u64, value: impl Streamed, pacing: Pacing) -> Self {
        Self::from_source(of, Source::new(move |out| value.encode(out)), pacing)
    }

    fn from_source(of: u64, source: Source, pacing: Pacing) -> Self {
        let backoff = (pacing == Pacing::Paced).then(|| Backoff::new(0));
        let window = if backoff.is_some() { 1 } else { WINDOW };
        Self { of, source: Mutex::new(source), received: 0, reported: 0, sent: 0, progressed: true, backoff, window }
    }

    /// The name of the value.
    pub fn of(&self) -> u64 {
        self.of
    }

    /// The pieces to send now, each of at most `size` bytes.
    pub fn pieces(&mut self, size: usize) -> Vec<Piece> {
        let source = self.source.get_mut().unwrap_or_else(PoisonError::into_inner);
        let until = self.received.saturating_add(size.saturating_mul(self.window));
        let mut pieces = Vec::new();
        while self.sent < until {
            let (bytes, last) = source.read(self.sent..self.sent.saturating_add(size), self.received);
            if bytes.is_empty() {
                break;
            }
            pieces.push(Piece { of: self.of, offset: self.sent as u64, bytes: bytes.to_vec(), last });
            self.sent += bytes.len();
        }
        pieces
    }

    /// The receiver says that it has this many bytes.
    pub fn received(&mut self, received: u64) {
        self.reported = received as usize;
        if self.reported > self.received {
            self.received = self.reported;
            self.sent = self.sent.max(self.received);
            self.progressed = true;
            self.window = WINDOW.min(self.window + 1);
        }
    }

    /// To be called at regular times: if there was no progress since the last call, what is in flight counts as lost.
    pub fn repeat(&mut self) {
        if !std::mem::take(&mut self.progressed) {
            (self.received, self.sent) = (self.reported, self.reported);
        }
    }

    /// Like [`Self::repeat`], but a paced transfer waits for its timeout.
    pub(crate) fn repeat_if_due(&mut self, now: u64) {
        if let Some(backoff) = &mut self.backoff {
            if self.progressed {
                *backoff = Backoff::new(now);
            } else if backoff.is_due(now) {
                self.window = 1;
            } else {
                return;
            }
        }
        self.repeat();
    }
}

/// The receiver's side of a transfer. `K` identifies the sender and the value: a piece of another transfer ends this one.
#[derive(Debug)]
pub struct Incoming<K>(Option<(K, Vec<u8>)>);

impl<K> Default for Incoming<K> {
    fn default() -> Self {
        Self(None)
    }
}

/// The state of a transfer after a piece.
#[derive(Debug, PartialEq, Eq)]
pub enum Reassembled<T> {
    /// The receiver has this many bytes.
    Part(u64),
    /// The value is complete, and this many bytes long.
    Whole(T, u64),
    /// The bytes are complete but can't be decoded.
    Damaged,
}

impl<K: PartialEq> Incoming<K> {
    /// Takes a piece.
    pub fn take<T: DeserializeOwned>(&mut self, of: K, piece: &Piece) -> Reassembled<T> {
        if !self.0.as_ref().is_some_and(|(known, _)| *known == of) {
            self.0 = Some((of, Vec::new()));
        }
        let Some((_, bytes)) = &mut self.0 else { return Reassembled::Part(0) };
        if bytes.len() as u64 == piece.offset {
            bytes.extend_from_slice(&piece.bytes);
            if piece.last {
                let whole = postcard::from_bytes(bytes);
                let received = bytes.len() as u64;
                self.0 = None;
                return whole.map_or(Reassembled::Damaged, |whole| Reassembled::Whole(whole, received));
            }
        }
        Reassembled::Part(bytes.len() as u64)
    }
}

/// The receiver's side of a transfer of a [`Streamed`] value. `K` is as in [`Incoming`].
pub(crate) struct Assembly<K, T>(Option<Arriving<K, T>>);

struct Arriving<K, T> {
    of: K,
    received: u64,
    decoder: Decoder,
    value: T,
}

impl<K, T> Default for Assembly<K, T> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K: fmt::Debug, T> fmt::Debug for Assembly<K, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Assembly({:?})", self.0.as_ref().map(|arriving| (&arriving.of, arriving.received)))
    }
}

impl<K: PartialEq, T: Streamed> Assembly<K, T> {
    pub(crate) fn take(&mut self, of: K, piece: &Piece) -> Reassembled<T> {
        let known = self.0.take().filter(|arriving| arriving.of == of);
        let mut arriving =
            known.unwrap_or_else(|| Arriving { of, received: 0, decoder: Decoder::default(), value: T::default() });

        if arriving.received == piece.offset {
            arriving.received += piece.bytes.len() as u64;
            arriving.decoder.extend(&piece.bytes, piece.last);
            match arriving.value.decode(&mut arriving.decoder) {
                Ok(()) if piece.last => return Reassembled::Whole(arriving.value, arriving.received),
                Err(Interruption::NeedsMoreBytes) => {}
                Ok(()) | Err(Interruption::Corrupt) => return Reassembled::Damaged,
            }
        }
        Reassembled::Part(self.0.insert(arriving).received)
    }

    /// The part of the value that has arrived.
    pub(crate) fn partial(&mut self) -> Option<&mut T> {
        self.0.as_mut().map(|arriving| &mut arriving.value)
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Datum, Kv, StateMachine, Store, Write};
    use super::*;
    use crate::node::Random;

    /// Sends a value over a network that loses, doubles and reorders; the receiver restarts once. Returns the number of
    /// round trips.
    fn transfer(size: usize, loss: f64, seed: u64) -> u64 {
        let whole: Vec<u64> = (0..400).collect();
        let (mut random, mut outgoing) = (Random::new(seed), Outgoing::new(3, &whole));
        let mut incoming = Incoming::default();
        let mut flying = outgoing.pieces(size);
        for round in 1..10_000 {
            if loss > 0.0 {
                random.shuffle(&mut flying);
            }
            for piece in std::mem::take(&mut flying) {
                for _ in 0..random.between(1, if loss > 0.0 { 2 } else { 1 }) {
                    match incoming.take::<Vec<u64>>((1, piece.of), &piece) {
                        Reassembled::Whole(found, _) => {
                            assert_eq!(found, whole);
                            return round;
                        }
                        Reassembled::Part(received) if !random.chance(loss) => outgoing.received(received),
                        Reassembled::Part(_) => {}
                        Reassembled::Damaged => panic!("damaged"),
                    }
                }
            }
            if loss > 0.0 && round == 5 {
                incoming = Incoming::default();
            }
            if round % 3 == 0 {
                outgoing.repeat();
            }
            flying = outgoing.pieces(size);
            flying.retain(|_| !random.chance(loss));
        }
        panic!("size {size}, seed {seed}: it never ends")
    }

    #[test]
    fn a_value_arrives_whatever_gets_lost() {
        for seed in 1..=50 {
            for size in [7, 50, 1000] {
                transfer(size, 0.3, seed);
            }
        }
    }

    fn store(rows: u64, random: &mut Random) -> Store {
        let mut store = Store::<Kv>::default();
        for row in 0..rows {
            store.data.apply(&(row.to_string(), Write::Put(Datum::Text("é".repeat(random.below(400) as usize)))));
            store.sessions.insert(random.below(5) as u16, (row, Datum::Nil));
        }
        store
    }

    /// So either end may be a release that handles the value at once.
    #[test]
    fn a_streamed_value_has_the_pieces_of_the_whole_one_whatever_gets_lost() {
        for seed in 1..=30 {
            let mut random = Random::new(seed);
            let store = store(random.below(400), &mut random);
            let size = random.between(200, 20_000) as usize;
            let mut whole = Outgoing::new(1, &store);
            let mut streamed = Outgoing::streaming(1, store.clone(), Pacing::Eager);
            let mut assembly = Assembly::<u64, Store>::default();

            let found = 'rounds: loop {
                let pieces = streamed.pieces(size);
                assert_eq!(pieces, whole.pieces(size), "seed {seed}");
                for piece in pieces.iter().filter(|_| !random.chance(0.05)) {
                    match assembly.take(1, piece) {
                        Reassembled::Whole(found, _) => break 'rounds found,
                        Reassembled::Part(bytes) => [&mut whole, &mut streamed].map(|sender| sender.received(bytes)),
                        Reassembled::Damaged => panic!("seed {seed}: damaged"),
                    };
                }
                if random.chance(0.02) {
                    assembly = Assembly::default();
                }
                whole.repeat();
                streamed.repeat();
            };
            assert_eq!(found, store, "seed {seed}");
        }
    }

    #[test]
    fn a_silent_receiver_gets_single_pieces_at_growing_intervals() {
        let mut outgoing = Outgoing::streaming(1, store(100, &mut Random::new(1)), Pacing::Paced);
        let mut sent_ms = Vec::new();
        for now_ms in (0..8000).step_by(25) {
            outgoing.repeat_if_due(now_ms * MILLISECOND);
            sent_ms.extend(outgoing.pieces(100).iter().map(|_| now_ms));
        }
        assert_eq!(sent_ms, [0, 250, 750, 1750, 3750, 5750, 7750]);

        outgoing.received(100);
        assert_eq!(outgoing.pieces(100).len(), 2);
    }

    /// Without losses, eight pieces travel in each round trip.
    #[test]
    fn pieces_are_pipelined() {
        let length = bytes_of(&(0..400).collect::<Vec<u64>>()).len();
        assert_eq!(transfer(10, 0.0, 1), length.div_ceil(10 * WINDOW) as u64);
    }

    #[test]
    fn a_piece_of_another_transfer_starts_anew() {
        let mut incoming = Incoming::default();
        let first = Piece { of: 1, offset: 0, bytes: vec![2, 7], last: false };
        assert_eq!(incoming.take::<Vec<u8>>(1, &first), Reassembled::Part(2));
        assert_eq!(incoming.take::<Vec<u8>>(2, &Piece { offset: 2, ..first.clone() }), Reassembled::Part(0));
        let last = Piece { of: 2, offset: 0, bytes: vec![9], last: true };
        assert_eq!(incoming.take::<Vec<u8>>(2, &last), Reassembled::Damaged);
        assert_eq!(incoming.take::<Vec<u8>>(2, &Piece { bytes: vec![1, 9], ..last }), Reassembled::Whole(vec![9], 2));
    }
}
