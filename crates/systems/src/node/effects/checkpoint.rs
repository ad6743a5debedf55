//! A shorter form of a log, which a real server writes in the background, and a simulated disk at once or never.
//!
//! Its records are encoded only by the thread that writes them. If the node recovers as well from the records that it replaces,
//! nothing waits for it; otherwise, all later persists do.

#![cfg_attr(not(feature = "serve"), allow(dead_code, reason = "only real servers have a database and a second thread"))]

use super::{Barrier, Effect, Part};
use crate::node::database::{Commit, Spill};
use crate::node::{Bytes, Random, codec};
use serde::Serialize;
use std::fmt;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

/// The share of the optional checkpoints that a simulated disk never gets, as if their writer were busy or the server crashed first.
const SKIPPED: f64 = 0.3;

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

impl LogCheckpoint {
    /// Turns it into one of the `effects` of its step, for a simulated disk. That leaves a server with the same logs after a crash
    /// as a background writer does: the old one or the new one, each with the later records.
    pub(in crate::node) fn add_as_write(
        self,
        effects: &mut Vec<Effect<Bytes, Bytes>>,
        last_barrier: &mut Barrier,
        random: &mut Random,
    ) {
        if self.urgency == Urgency::Optional && random.chance(SKIPPED) {
            return;
        }

        let mut frames: Vec<Bytes> = self.records.into_iter().map(|encode| encode().into()).collect();
        self.encoded_bytes.store(frames.iter().map(|frame| frame.len()).sum(), Ordering::Relaxed);

        for effect in effects.iter_mut() {
            if let Effect::Persist { barrier, log, records, replace } = effect
                && *log == self.log
                && *barrier > self.after
            {
                if !*replace {
                    frames.append(records);
                    (*records, *replace) = (frames, true);
                }
                return;
            }
        }

        last_barrier.0 += 1;
        effects.push(Effect::Persist { barrier: *last_barrier, log: self.log, records: frames, replace: true });
    }
}

impl<R> fmt::Debug for LogCheckpoint<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LogCheckpoint").field("log", &self.log).field("after", &self.after).finish_non_exhaustive()
    }
}
