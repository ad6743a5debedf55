//! A flush is a `delete` of every key in a cache. A key gets that operation when it is judged next, so idle keys cost nothing.

use super::Monitor;
use crate::history::commands::Flush;
use crate::history::{Loss, OPEN, Status, Value};
use crate::online::object::Object;
use crate::online::operation::LiveOperation;
use crate::online::reporter::Reporter;
use std::collections::VecDeque;
use std::time::Duration;

/// Older flushes only count as a loss.
const MAX_FLUSHES: usize = 256;

const OTHER_SERVER: &str = "another server was flushed, which may hold the same keys";

/// The latest flushes, numbered in order of their arrival.
#[derive(Default)]
pub(super) struct Flushes {
    kept: VecDeque<Arrived>,
    /// The number of the first one that is kept.
    first: usize,
    /// The period of those that are no longer kept.
    dropped: Option<Loss>,
}

struct Arrived {
    flush: Flush,
    at: Duration,
    /// Whether the roles of the servers have decided its effect on some key.
    relies_on_roles: bool,
}

impl Flushes {
    fn end(&self) -> usize {
        self.first + self.kept.len()
    }

    fn push(&mut self, arrived: Arrived) {
        self.kept.push_back(arrived);
        if self.kept.len() > MAX_FLUSHES
            && let Some(oldest) = self.kept.pop_front()
        {
            self.first += 1;
            let loss = oldest.as_loss("the live check has forgotten a flush");
            self.dropped.get_or_insert_with(|| loss.clone()).widen(&loss);
        }
    }
}

impl Arrived {
    fn as_loss(&self, reason: &str) -> Loss {
        Loss::new(self.flush.call, self.flush.ret, reason)
    }

    fn as_delete(&self) -> LiveOperation {
        let Flush { id, ref process, call, ret, .. } = self.flush;
        LiveOperation {
            process: process.clone(),
            is_inferred: true,
            function: "delete".to_owned(),
            input: Value::Nil,
            output: Value::Nil,
            fields: Value::Nil,
            host: None,
            status: if ret < OPEN { Status::Ok } else { Status::Info },
            call,
            ret,
            id,
            arrived: self.at,
            is_refusal: false,
            is_counted: true,
            is_resumed: false,
            is_suspected: false,
        }
    }
}

impl<R: Reporter> Monitor<R> {
    /// Adds a command that removes all keys of a cache.
    #[doc(hidden)]
    pub fn add_flush(&mut self, flush: Flush, now: Duration) {
        if flush.ret < OPEN {
            self.servers.add_writable(&flush.server);
        }

        // A late flush changes verdicts that were already given.
        if Some(flush.call) <= self.settled {
            let affected = self.objects.iter().filter(|(_, object)| object.window.has_judged_past(flush.call));
            for key in affected.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
                self.touch(&key, now);
            }
        }
        self.flushes.push(Arrived { flush, at: now, relies_on_roles: false });
    }

    /// Gives a key the flushes that it has not seen.
    pub(super) fn apply_flushes(&mut self, object: &mut Object) {
        // Until a command has read or written the key, its database is not known.
        if !object.window.is_in_cache() || object.namespaces.is_empty() {
            return;
        }

        let flushes = &mut self.flushes;
        let next = object.next_flush.replace(flushes.end()).unwrap_or(0);
        if let Some(dropped) = flushes.dropped.as_ref().filter(|_| next < flushes.first) {
            object.window.doubt(dropped.clone());
        }

        for arrived in flushes.kept.iter_mut().skip(next.saturating_sub(flushes.first)) {
            let Flush { server, database, .. } = &arrived.flush;
            if !object.may_be_in(database.as_deref()) {
                continue;
            }

            let is_own_server = object.servers.contains(server);
            arrived.relies_on_roles |= !is_own_server;
            if is_own_server || !self.servers.has_several_primaries() {
                object.window.add(arrived.as_delete(), &mut self.counts);
            } else if !object.servers.iter().all(|own| self.servers.are_independent(own, server)) {
                object.window.doubt(arrived.as_loss(OTHER_SERVER));
            }
        }
    }

    /// Turns flushes into losses if they may have been applied to the wrong keys, or withheld from the right ones.
    pub(super) fn review_flushes(&mut self, now: Duration) {
        if !self.servers.take_changed_roles() {
            return;
        }

        let doubted = self.flushes.kept.iter().filter(|arrived| arrived.relies_on_roles);
        for loss in doubted.map(|arrived| arrived.as_loss(OTHER_SERVER)).collect::<Vec<_>>() {
            self.doubt_during(None, None, &loss, now);
        }
    }
}
