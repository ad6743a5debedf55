//! A shorter form of a log, which a real server writes in the background.
//!
//! Its records are encoded only by the thread that writes them. If the node recovers as well from the records that it replaces,
//! nothing waits for it; otherwise, all later persists do.

#![cfg_attr(not(feature = "serve"), allow(dead_code, reason = "only real servers write checkpoints"))]

use super::{Barrier, Part};
use crate::node::codec;
use crate::node::database::{Commit, Spill};
use serde::Serialize;
use std::fmt;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, Mutex};

/// Encodes a record as a frame.
pub type LazyFrame = Box<dyn FnOnce() -> Vec<u8> + Send>;

/// What depends on a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// Only the size of the log. The environment may skip it, unless it has a commit.
    Optional,
    /// Later persists become durable only after it.
    Awaited,
}

/// Records that may replace the beginning of a log.
pub struct LogCheckpoint<R = LazyFrame> {
    pub(crate) log: Part,
    /// The last persist that the records include.
    pub(crate) after: Barrier,
    pub(crate) urgency: Urgency,
    pub(crate) records: Vec<R>,
    /// Changes of the database, which must be durable before the records replace the log.
    pub(crate) commit: Option<Commit>,
    /// It is written after the commit, and only if there is one.
    pub(crate) spill: Option<Spill>,
    /// Receives the size of the encoded records.
    pub(crate) encoded_bytes: Arc<AtomicUsize>,
    /// Outdated data, which takes too long to free within a step. The mutex keeps `Effects` `Sync`.
    pub(crate) garbage: Mutex<Box<dyn Send>>,
}

impl<R> LogCheckpoint<R> {
    pub(crate) fn new(
        records: Vec<R>,
        commit: Option<Commit>,
        encoded_bytes: Arc<AtomicUsize>,
        garbage: impl Send + 'static,
    ) -> Self {
        let garbage = Mutex::new(Box::new(garbage) as Box<dyn Send>);
        Self {
            log: Part::OWN,
            after: Barrier(0),
            urgency: Urgency::Optional,
            records,
            commit,
            spill: None,
            encoded_bytes,
            garbage,
        }
    }

    pub(super) fn map<S>(self, record: impl Fn(R) -> S) -> LogCheckpoint<S> {
        let Self { log, after, urgency, records, commit, spill, encoded_bytes, garbage } = self;
        let records = records.into_iter().map(record).collect();
        LogCheckpoint { log, after, urgency, records, commit, spill, encoded_bytes, garbage }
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
