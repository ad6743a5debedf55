//! What a monitor is told about operations that it has not seen, or does not understand.

use super::Monitor;
use crate::history::{Loss, OPEN, Value};
use crate::models;
use crate::online::object::Content;
use crate::online::reporter::Reporter;
use crate::query::unknown_change;
use std::time::Duration;

impl<R: Reporter> Monitor<R> {
    /// Notes that something unknown may have changed these keys (`None`: any) from a time on.
    pub fn doubt(&mut self, keys: Option<&[Value]>, from: i64, now: Duration) {
        let until = from.saturating_add(i64::try_from(self.delay.as_nanos()).unwrap_or(i64::MAX));
        if keys.is_none() {
            self.miss(now);
        }
        self.doubt_during(keys, None, &Loss::new(from, until, "a command is not understood"), now);
    }

    /// Notes that something unknown may have changed these keys (`None`: any key or register) of a database (`None`: any)
    /// within a period.
    #[doc(hidden)]
    pub fn doubt_during(&mut self, keys: Option<&[Value]>, database: Option<&str>, period: &Loss, now: Duration) {
        self.retract(keys, database, period.from);
        let Some(keys) = keys else {
            period.clone().append_to(self.doubts.entry(database.map(str::to_owned)).or_default());
            return self.revise_violations(period.from, now);
        };

        let model = self.model;
        for key in keys {
            let object = self.touch(key, now);
            if !object.may_be_in(database) {
                continue;
            }
            if object.content(model) == Content::Value {
                object.window.doubt(period.clone());
                // It may still turn out to be a collection.
                object.cleared = Some(now);
            } else {
                self.counts.unchecked += object.start_over(now);
            }
        }
    }

    /// Notes an operation without a key. Unless the model of the keys has it, it may have changed any, or given it a deadline.
    pub(super) fn doubt_if_unknown(&mut self, function: &str, call: i64, now: Duration) {
        let is_known = match self.model {
            Some(model) => model.function(function).is_some(),
            None => models::all().iter().any(|model| model.per_key && model.function(function).is_some()),
        };
        if is_known {
            return;
        }
        self.has_unknown_function = true;

        // The object without a key sees the operation itself, and may have a model for it.
        let keys: Vec<Value> = self.retractions.keys().filter(|key| !key.is_nil()).cloned().collect();
        self.retract(Some(&keys), None, call);
        let period = Loss::new(call, OPEN, unknown_change(function));
        period.append_to(self.doubts.entry(None).or_default());
        self.revise_violations(call, now);
    }

    /// Whether such an operation has arrived beside keys, so that a check of the whole history would not pass.
    #[doc(hidden)]
    pub fn has_unknown_operations(&self) -> bool {
        self.has_unknown_function && self.objects.keys().any(|key| !key.is_nil())
    }

    /// Replaces the periods in which operations are known to be lost.
    #[doc(hidden)]
    pub fn set_losses(&mut self, losses: Vec<Loss>, now: Duration) {
        let known = self.losses.take().unwrap_or_default();
        if known != losses && !self.retractions.is_empty() {
            let from = losses.iter().filter(|loss| !known.contains(loss)).map(|loss| loss.from).min().unwrap_or(OPEN);
            self.revise_violations(from, now);

            let is_no_value = |key: &&Value| self.objects.get(*key).is_some_and(|object| object.is_no_value);
            self.retract(Some(&Vec::from_iter(self.retractions.keys().filter(is_no_value).cloned())), None, from);
        }
        self.losses = Some(losses);
    }

    /// The known losses that may lie in a period, whatever the clocks are.
    pub(super) fn losses_during(&self, from: i64, until: i64) -> impl Iterator<Item = &Loss> {
        let skew = self.reporter.clock_uncertainty();
        self.losses
            .iter()
            .flatten()
            .filter(move |loss| loss.overlaps(from.saturating_sub(skew), until.saturating_add(skew)))
    }

    /// A loss may show only after a violation that it explains was reported.
    pub(super) fn revise_violations(&mut self, from: i64, now: Duration) {
        let explained = self.retractions.iter().filter(|(_, (_, end, _))| from <= *end).map(|(key, _)| key.clone());
        for key in explained.collect::<Vec<_>>() {
            if self.objects.get(&key).is_some_and(|object| object.window.has_violations()) {
                self.touch(&key, now).window.note_late(from);
            }
        }
    }

    /// Notes that some operations were omitted. Others that belong to them may be late.
    pub fn miss(&mut self, now: Duration) {
        if now >= self.began {
            let model = self.model;
            let others = self.objects.iter().filter(|(_, object)| object.content(model) != Content::Value);
            for key in others.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
                self.remove(&key, now);
            }
        }
        (self.began, self.known_from) = (now + self.delay, None);
        self.note_omission();
    }

    /// Notes that the operations which have not settled may be incomplete.
    fn note_omission(&mut self) {
        // A clock that is ahead may have moved the settled time beyond the batches that still wait.
        let from = self.arrivals.iter().map(|(_, latest)| *latest).fold(self.settled.unwrap_or(i64::MIN), i64::min);
        let until = self.arrivals.iter().map(|(_, latest)| *latest).fold(from, i64::max);
        Loss::new(from, until, "the live check omitted some spans").append_to(&mut self.omissions);
        self.omitting_until = self.began + self.delay;
    }
}
