//! Judges the objects that hold more than one value: queues and stacks element by element, and all others in order of time.

use super::{Judged, LINEARIZABLE, Monitor};
use crate::history::{HistoryBuilder, Recording, Value, is_joint};
use crate::online::follow::Follower;
use crate::online::object::{Content, Object};
use crate::online::operation::LiveOperation;
use crate::online::reporter::{MonitorEvent, Reporter};
use crate::query::{Query, prepare};
use std::time::Duration;

/// With more operations, checking a collection starts over.
const MOST: usize = 20_000;

impl<R: Reporter> Monitor<R> {
    pub(super) fn judge_collection(&mut self, key: &Value, object: &mut Object, now: Duration) -> Judged<R::Report> {
        if !std::mem::replace(&mut object.is_no_value, true) {
            // Its first operations were reads, which may have been taken for those of a register.
            let window = std::mem::take(&mut object.window);
            self.counts.forgotten += u64::from(window.was_evicted());
            object.cleared = window.has_judged().then_some(now).or(object.cleared);
            object.operations.extend(window.into_waiting());
        }
        if object.is_changed {
            let delivered = object.operations.len();
            object.remove_duplicates();
            self.counts.repeated += (delivered - object.operations.len()) as u64;
        }
        if object.operations.iter().any(|operation| is_joint(&operation.function)) {
            return Err(MonitorEvent::Unchecked("operations on several keys, as a whole,".into()));
        }
        if self.has_unknown_function && !key.is_nil() {
            return Err(MonitorEvent::Unchecked("objects that an operation without a key may have changed".into()));
        }
        let content = object.content(self.model);
        if object.is_changed {
            self.count_early(object, content);
        }
        if content == Content::Elements { self.judge_elements(key, object, now) } else { self.follow(key, object, now) }
    }

    fn count_early(&mut self, object: &mut Object, content: Content) {
        if object.cleared.is_some() || object.follower.is_some() {
            return;
        }

        for operation in object.operations.iter_mut().filter(|operation| !operation.is_counted) {
            operation.is_counted = match content {
                Content::Value => false,
                Content::Elements => operation.arrived < self.began + self.delay,
                Content::Other => self.known_from.is_none_or(|from| operation.call <= from),
            };
            self.counts.early += u64::from(operation.is_counted);
        }
    }

    fn judge_elements(&mut self, key: &Value, object: &mut Object, now: Duration) -> Judged<R::Report> {
        object.forget_elements(now, self.delay);
        if object.operations.len() > MOST {
            self.counts.overflows += 1;
            self.counts.unchecked += object.start_over(now);
        }
        if !object.is_changed {
            return Ok(None);
        }

        let end = object.settled_end(|operation| now >= operation.arrived + self.delay);
        let unknown = object.unknown(object.cleared.unwrap_or(self.began) + self.delay, self.delay);
        let history = object.history(key, end, &unknown);
        let first_call = object.operations.iter().map(|operation| operation.call).min().unwrap_or(end);
        let losses = Vec::from_iter(self.losses_during(first_call, end).cloned());
        let history =
            if losses.is_empty() { history } else { history.recorded(Recording { losses, ..Recording::default() }) };
        let report = self.reporter.check(key, history);

        let is_decided = report.as_ref().is_ok_and(|report| self.reporter.undecided(report).is_none());
        for operation in object.operations.iter_mut().filter(|operation| operation.call <= end) {
            let count = operation.count();
            if is_decided && operation.element().is_none_or(|element| !unknown.contains(element)) {
                self.counts.checked += count;
                self.counts.tested += count;
            } else {
                self.counts.unchecked += count;
            }
        }

        let report = match report {
            Ok(report) => report,
            Err(message) => return Ok(Some(MonitorEvent::Error(message))),
        };
        let is_violated = self.keep(key, &report);
        if is_violated == object.reported.is_some() {
            return Ok(None);
        }
        if !is_violated {
            self.retractions.remove(key);
        }
        object.reported = is_violated.then_some(now);
        Ok(Some(MonitorEvent::Report(report)))
    }

    /// Checks an object of any model in order of time.
    fn follow(&mut self, key: &Value, object: &mut Object, now: Duration) -> Judged<R::Report> {
        object.is_changed = false;
        if object.operations.iter().any(|operation| operation.function == "txn") {
            return Err(MonitorEvent::Unchecked("transactions".into()));
        }
        // An operation can take effect long before it returns, and then it may be late.
        let wait = 2 * self.delay;
        let settled = object.operations.iter().filter(|one| now >= one.arrived + wait && one.has_returned());
        let Some(end) = settled.map(|operation| operation.ret).max() else { return Ok(None) };
        let skew = self.reporter.clock_uncertainty();
        if object.start.take().is_some() || object.follower.as_ref().is_some_and(|follower| follower.skew() < skew) {
            // It was a collection until now, of which a part was forgotten; or its states rest on clocks that have since proved worse.
            self.counts.unchecked += object.start_over(now);
        }
        if object.follower.is_none() {
            let begin = object.cleared.map_or(self.known_from, |cleared| {
                let known = object.operations.iter().filter(|one| one.has_returned() && one.arrived >= cleared + wait);
                known.min_by_key(|operation| operation.arrived).map(|operation| operation.ret)
            });
            let Some(begin) = begin else { return Ok(None) };
            object.follower = Some(self.follower(key, object, begin)?);
            if let Some(other) = self.properties.iter().find(|property| *property != LINEARIZABLE) {
                return Ok(Some(MonitorEvent::Unchecked(format!("`{other}` of such objects"))));
            }
        }
        let Some(follower) = &mut object.follower else { return Ok(None) };
        let mut called: Vec<_> = object.operations.extract_if(.., |operation| operation.call <= end).collect();
        let late = called.iter_mut().filter(|operation| follower.is_late(operation));
        self.counts.unchecked += late.map(LiveOperation::count).sum::<u64>();
        let given: u64 = called.iter_mut().map(LiveOperation::count).sum();

        let violation = follower.follow(key, called, end);
        let is_excused = matches!(violation, Ok(Some(_))) && self.losses_during(follower.begin, end).next().is_some();
        let skipped = if violation.is_ok() && !is_excused { follower.skipped().min(given) } else { given };
        self.counts.unchecked += skipped;
        self.counts.checked += given - skipped;
        self.counts.tested += given - skipped;

        let violation = violation.map_err(|unsupported| MonitorEvent::Error(unsupported.0))?;
        let Some((history, verdict)) = violation else { return Ok(None) };
        let report = (!is_excused).then(|| self.reporter.report(key, follower.model.id, &history, &verdict));
        report.iter().for_each(|report| _ = self.keep(key, report));
        self.counts.unchecked += object.start_over(now);
        Ok(report.map(MonitorEvent::Report))
    }

    fn follower(&self, key: &Value, object: &Object, begin: i64) -> Result<Follower, MonitorEvent<R::Report>> {
        let infer = || {
            let mut builder = HistoryBuilder::new();
            object.operations.iter().for_each(|operation| operation.record(&mut builder, key, false));
            prepare(&builder.finish(), &Query { options: &self.options, ..Query::default() })
                .map(|prepared| prepared.entry)
        };
        let model = self.model.map_or_else(infer, Ok).map_err(|error| MonitorEvent::Error(error.to_string()))?;
        if !model.per_key && !key.is_nil() {
            return Err(MonitorEvent::Unchecked(format!("`{}` objects with several keys", model.id)));
        }
        if !self.properties.iter().any(|property| property == LINEARIZABLE) {
            return Err(MonitorEvent::Unchecked(format!("`{}` objects", self.properties.join("`, `"))));
        }
        Follower::new(model, &self.options, begin, self.reporter.clock_uncertainty()).map_err(MonitorEvent::Error)
    }
}
