//! A shorter form of a log, which a real server writes in the background.
//!
//! Unlike a rewrite, a checkpoint has no barrier. A node recovers as well from the records that it replaces, so nothing waits
//! for it, and the environment may skip it. Its records are encoded only by the thread that writes them.

#![cfg_attr(not(feature = "serve"), allow(dead_code, reason = "only real servers write checkpoints"))]

use super::{Barrier, Part};
use crate::node::codec;
use serde::Serialize;
use std::fmt;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, Mutex};

/// Encodes a record as a frame.
pub type LazyFrame = Box<dyn FnOnce() -> Vec<u8> + Send>;

/// Records that may replace the beginning of a log.
pub struct LogCheckpoint<R = LazyFrame> {
    pub(crate) log: Part,
    /// The last persist that the records include.
    pub(crate) after: Barrier,
    pub(crate) records: Vec<R>,
    /// Receives the size of the encoded records.
    pub(crate) encoded_bytes: Arc<AtomicUsize>,
    /// Outdated data, which takes too long to free within a step. The mutex keeps `Effects` `Sync`.
    pub(crate) garbage: Mutex<Box<dyn Send>>,
}

impl<R> LogCheckpoint<R> {
    pub(super) fn map<S>(self, record: impl Fn(R) -> S) -> LogCheckpoint<S> {
        let Self { log, after, records, encoded_bytes, garbage } = self;
        LogCheckpoint { log, after, records: records.into_iter().map(record).collect(), encoded_bytes, garbage }
    }
}

impl<R: Serialize + Send + 'static> LogCheckpoint<R> {
    pub(in crate::node) fn erased(self) -> LogCheckpoint {
        self.map(|record| Box::new(move || codec::encode(&record)) as LazyFrame)
    }
}

impl<R> fmt::Debug for LogCheckpoint<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LogCheckpoint").field("log", &self.log).field("after", &self.after).finish_non_exhaustive()
    }
}
