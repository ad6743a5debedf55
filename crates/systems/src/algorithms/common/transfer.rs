//! The transfer of a value that is too large for one message, such as a snapshot.
//!
//! The value is split into pieces; up to [`WINDOW`] of them are in flight. The receiver accepts pieces in order and
//! acknowledges the number of received bytes. If this number does not grow between two calls of [`Outgoing::repeat`],
//! the sender continues from the last acknowledgment, because pieces may have been lost.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The maximum number of pieces in flight.
const WINDOW: usize = 8;

/// Part of an encoded value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    /// Identifies the value: the index of a snapshot.
    pub of: u64,
    /// The offset of the piece in the encoded value.
    pub offset: u64,
    /// The content.
    pub bytes: Vec<u8>,
    /// Whether it is the last piece.
    pub last: bool,
}

/// The sender's side of a transfer.
#[derive(Debug)]
pub struct Outgoing {
    of: u64,
    bytes: Arc<[u8]>,
    /// The highest acknowledged number of bytes.
    received: usize,
    /// The last acknowledgment; lower than `received` if it is late or the receiver restarted.
    reported: usize,
    sent: usize,
    /// Whether `received` has grown since the last call of `repeat`.
    progressed: bool,
}

impl Outgoing {
    /// Begins the transfer of a value under a name.
    pub fn new<T: Serialize>(of: u64, whole: &T) -> Self {
        let bytes = postcard::to_allocvec(whole).expect("values of the contract have no shape that postcard lacks");
        assert!(!bytes.is_empty(), "a transfer has something to send");
        Self { of, bytes: bytes.into(), received: 0, reported: 0, sent: 0, progressed: true }
    }

    /// The name of the value.
    pub fn of(&self) -> u64 {
        self.of
    }

    /// The pieces to send now, each of at most `size` bytes.
    pub fn pieces(&mut self, size: usize) -> Vec<Piece> {
        let until = self.received.saturating_add(size.saturating_mul(WINDOW)).min(self.bytes.len());
        let mut pieces = Vec::new();
        while self.sent < until {
            let end = self.sent.saturating_add(size).min(self.bytes.len());
            let bytes = self.bytes[self.sent..end].to_vec();
            pieces.push(Piece { of: self.of, offset: self.sent as u64, bytes, last: end == self.bytes.len() });
            self.sent = end;
        }
        pieces
    }

    /// The receiver says that it has this many bytes.
    pub fn received(&mut self, received: u64) {
        self.reported = (received as usize).min(self.bytes.len());
        if self.reported > self.received {
            self.received = self.reported;
            self.sent = self.sent.max(self.received);
            self.progressed = true;
        }
    }

    /// To be called at regular times: if there was no progress since the last call, what is in flight counts as lost.
    pub fn repeat(&mut self) {
        if !std::mem::take(&mut self.progressed) {
            (self.received, self.sent) = (self.reported, self.reported);
        }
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

#[cfg(test)]
mod tests {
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

    /// Without losses, eight pieces travel in each round trip.
    #[test]
    fn pieces_are_pipelined() {
        let length = Outgoing::new(1, &(0..400).collect::<Vec<u64>>()).bytes.len();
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
