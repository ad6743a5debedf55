//! Checks the operations that spans carry while they arrive, key by key.
//!
//! Spans arrive late and in any order, and a missing write must not look like a violation. In histories of reads and
//! writes, a read is judged once the only write of its value has arrived, and never without one: `causet check` judges it
//! in the store. Queues and stacks are judged after the time within which spans may be late. If a late span explains a
//! violation after all, the result is corrected ([`Corrections`]).
//!
//! The state at the beginning is unknown. Of a queue or a stack, only those elements are judged that were added since: if a
//! history is right, it is right without any of its elements, too. All other objects, such as counters and locks, are judged
//! from an operation on that shows their state ([`Follower`]). Transactions are left to `causet check`.
//!
//! Old operations on a value are forgotten before an operation that determines the state and is concurrent with no other:
//! what follows does not depend on what was before. Elements are forgotten after they were removed.

use super::corrections::Corrections;
use super::follow::Follower;
use super::object::{Content, Object, path};
use super::operation::{ADDING, LiveOperation, REMOVING, size};
use crate::collect::counters::Counters;
use crate::extract::{Extraction, Stream, extraction};
use crate::formats::json_value;
use crate::outcome::{Answer, InputError, Report};
use crate::pipeline::{CheckOptions, Context};
use crate::store::SpanStore;
use causet_checkers::history::{History, HistoryBuilder, OPEN, Status, Value};
use causet_checkers::models::{self, ModelEntry};
use causet_checkers::{Query, prepare};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// With more operations and no point at which the state is certain, checking an object starts over.
const MOST: usize = 20_000;
/// Bytes of the operations of all objects.
const ALL: usize = 256 << 20;
/// Different errors to report.
const ERRORS: usize = 20;
/// Steps of one search, about half a second.
const STEPS: u64 = 3_000_000;

/// The checks of all objects.
pub(super) struct Consistency {
    options: CheckOptions,
    /// The model, if it is given.
    model: Option<&'static ModelEntry>,
    /// How late spans may be.
    delay: Duration,
    objects: BTreeMap<Value, Object>,
    counters: Arc<Counters>,
    /// When all operations began to be seen.
    began: Instant,
    /// All operations that returned at this time or later are known.
    known_from: Option<i64>,
    /// The errors that were reported.
    errors: BTreeSet<String>,
    corrections: Corrections,
    /// Whether a value can be removed, so that finding none proves nothing yet.
    has_deletions: bool,
    stream: Stream,
    /// The servers that acknowledged a write.
    writable: BTreeSet<String>,
    /// Errors to report with the next results.
    notices: Vec<Report>,
}

impl Consistency {
    pub(super) fn new(options: &CheckOptions, delay: Duration, counters: &Arc<Counters>, now: Instant) -> Self {
        let options = CheckOptions { steps: options.steps.or(Some(STEPS)), ..options.clone() };
        Self {
            model: options.model.as_deref().and_then(models::find),
            options,
            delay,
            objects: BTreeMap::new(),
            counters: Arc::clone(counters),
            began: now,
            known_from: None,
            errors: BTreeSet::new(),
            corrections: Corrections::default(),
            has_deletions: false,
            stream: Stream::default(),
            writable: BTreeSet::new(),
            notices: Vec::new(),
        }
    }

    /// Adds the operations of some spans.
    pub(super) fn add(&mut self, spans: &SpanStore, now: Instant) {
        let extracted = extraction(spans, &self.options.rules, &json_value, Some(&mut self.stream));
        Counters::add(&self.counters.malformed_operations, extracted.unusable().len() as u64);
        self.add_operations(&extracted.history(), spans, now);
        self.add_doubts(&extracted, spans, now);
    }

    /// Forgets what a write that is not understood may have changed, and notes where keys are used.
    fn add_doubts(&mut self, extracted: &Extraction, spans: &SpanStore, now: Instant) {
        for doubt in extracted.doubts.iter().filter(|doubt| doubt.changes_state) {
            let start = i64::try_from(spans.span(doubt.span).start()).unwrap_or(0);
            self.corrections.doubt((!doubt.reaches_any_key).then_some(&doubt.keys[..]), start);
            if doubt.reaches_any_key {
                self.miss(now);
            }
            for key in &doubt.keys {
                let object = self.objects.entry(key.clone()).or_default();
                Counters::add(&self.counters.unchecked_operations, object.operations.len() as u64);
                object.start_over(now);
                object.latest = Some(now);
            }
            let notice =
                self.fail(format!("the keys of a span are not checked until they are written again: {}", doubt.reason));
            self.notices.extend(notice);
        }
        for key in &extracted.expiring {
            let object = self.objects.entry(key.clone()).or_default();
            (object.may_expire, object.is_changed, object.latest) = (true, true, Some(now));
        }
        for (key, origin) in &extracted.origins {
            if origin.is_writable && !origin.server.is_empty() {
                self.writable.insert(origin.server.clone());
            }
            self.objects.get_mut(key).into_iter().for_each(|object| object.homes.add(origin));
        }
    }

    fn add_operations(&mut self, history: &History, spans: &SpanStore, now: Instant) {
        if now < self.began {
            let operations = history.len() + history.failed();
            return Counters::add(&self.counters.unchecked_operations, operations as u64);
        }
        if self.known_from.is_none() && now >= self.began + 2 * self.delay {
            // The latest, because some may be very late.
            let returns = (0..history.len()).filter_map(|index| history.time_ns(index)).map(|(_, ret)| ret);
            self.known_from = returns.filter(|ret| *ret < OPEN).max();
        }
        for index in 0..history.len() + history.failed() {
            let operation = history.operation(index as u32);
            let (call, ret) = history.time_ns(index).unwrap_or((operation.call, operation.ret));
            let (process, function) = (history.process(index), history.function(index));
            let texts = process.len() + function.len() + size(&operation.input) + size(&operation.output);
            let key = &operation.key;
            let operation = LiveOperation {
                process: process.to_owned(),
                function: function.to_owned(),
                input: operation.input.clone(),
                output: operation.output.clone(),
                status: operation.status,
                call,
                ret,
                span: history.position(index).map_or(0, |span| spans.span(span as usize).id()),
                size: size_of::<LiveOperation>() + texts,
                arrived: now,
                is_judged: false,
            };
            // A consumer may have waited for its element since long ago.
            let time = if [ADDING, REMOVING].concat().contains(&function) { ret } else { call };
            let object = self.objects.entry(key.clone()).or_default();
            let is_forgotten = object.start.is_some_and(|start| time < start);
            // Until then, the operations of a violation are kept and judged again.
            let is_final = object.reported.is_none_or(|reported| now - reported > 2 * self.delay);
            if is_forgotten || is_final {
                self.corrections.consider(key, &operation, self.delay);
            }
            if is_forgotten {
                Counters::add(&self.counters.late_operations, 1);
                // It may have changed the state that the kept part begins with.
                if object.start.is_some_and(|start| ret >= start) {
                    object.start_over(now);
                }
                continue;
            }
            (object.is_changed, object.latest) = (true, Some(now));
            let is_late = object.follower.as_ref().is_some_and(|follower| follower.is_late(&operation));
            Counters::add(&self.counters.late_operations, u64::from(is_late));
            object.operations.push(operation);
            self.has_deletions |= function == "delete";
            Counters::add(&self.counters.operations, 1);
        }
    }

    /// Some spans were omitted, because they arrived too fast. Others that belong to them may be late.
    pub(super) fn miss(&mut self, now: Instant) {
        let forgotten: usize = self.objects.values().map(|object| object.operations.len()).sum();
        Counters::add(&self.counters.unchecked_operations, forgotten as u64);
        self.objects.clear();
        (self.began, self.known_from) = (now + self.delay, None);
    }

    /// Checks what has changed, and returns violations, corrections and errors.
    pub(super) fn judge(&mut self, now: Instant, context: &Context) -> Vec<Report> {
        let mut objects = std::mem::take(&mut self.objects);
        let mut reports = std::mem::take(&mut self.notices);
        let judge = |(key, object): (&Value, &mut Object)| self.judge_object(key, object, now, context);
        reports.extend(objects.iter_mut().filter_map(judge));
        reports.splice(0..0, self.corrections.due());
        self.objects = objects;
        self.limit(now);
        reports
    }

    fn judge_object(&mut self, key: &Value, object: &mut Object, now: Instant, context: &Context) -> Option<Report> {
        if object.reported.is_some_and(|reported| now - reported > 2 * self.delay) {
            // The violation stands. What comes after it is judged on its own.
            object.start_over(now);
        }
        if !object.operations.is_empty() && object.homes.are_several(&self.writable) {
            Counters::add(&self.counters.unchecked_operations, object.operations.len() as u64);
            self.corrections.doubt(Some(std::slice::from_ref(key)), i64::MIN);
            object.start_over(now);
            return self.fail(unchecked("keys that several databases, servers or consumer groups have"));
        }
        if object.may_expire {
            object.operations.retain(|operation| operation.found() != Some(&Value::Nil));
        }
        if object.is_changed {
            object.remove_duplicates();
        }
        let content = object.content(self.model);
        match content {
            Content::Value => object.forget(now, self.delay),
            Content::Elements => {
                // Only values need an operation that determines them.
                object.is_broken = false;
                object.forget_elements(now, self.delay);
            }
            Content::Other => {
                return self.follow(key, object, now).unwrap_or_else(|message| {
                    Counters::add(&self.counters.unchecked_operations, object.operations.len() as u64);
                    object.start_over(now);
                    self.fail(message)
                });
            }
        }
        if object.operations.len() > MOST {
            Counters::add(&self.counters.unchecked_operations, object.operations.len() as u64);
            object.start_over(now);
        }
        if !object.is_changed || object.is_broken || context.stopped().is_some() {
            return None;
        }
        let is_settled = |operation: &LiveOperation| now - operation.arrived >= self.delay;
        let end = object.choose(content, is_settled, self.has_deletions);
        if object.is_broken {
            return None;
        }
        let certain = object.cleared.unwrap_or(self.began) + self.delay;
        let unknown = if content == Content::Elements { object.unknown(certain, self.delay) } else { BTreeSet::new() };
        let report = object.judge(key, end, &unknown, &self.options, context);
        let is_violated = report.results.iter().any(|result| result.answer == Answer::Violated);
        let is_news = is_violated != object.reported.is_some();
        if is_violated || is_news {
            self.corrections.keep(key, &report);
        }
        if let Some(error) = report.errors.first() {
            return self.fail(error.message.clone());
        }
        if is_news {
            object.reported = is_violated.then_some(now);
        }
        is_news.then_some(report)
    }

    /// Reports an error, if it is new: many objects can have the same.
    fn fail(&mut self, message: String) -> Option<Report> {
        let is_new = self.errors.len() < ERRORS && self.errors.insert(message.clone());
        let error = InputError { path: "live".to_owned(), position: None, message };
        is_new.then(|| Report { errors: vec![error], ..Report::new("collect") })
    }

    /// Checks an object of any model in order of time. Returns a violation, or an error that does not end the check.
    fn follow(&mut self, key: &Value, object: &mut Object, now: Instant) -> Result<Option<Report>, String> {
        object.is_changed = false;
        if object.operations.iter().any(|operation| operation.function == "txn") {
            return Err(unchecked("transactions"));
        }
        // An operation can take effect long before it returns, and then its span may be late.
        let wait = 2 * self.delay;
        let settled = object.operations.iter().filter(|one| now - one.arrived >= wait && one.has_returned());
        let Some(end) = settled.map(|operation| operation.ret).max() else { return Ok(None) };
        if object.start.take().is_some() {
            // It was a value until now, of which a part was forgotten.
            object.start_over(now);
        }
        if object.follower.is_none() {
            let begin = match object.cleared {
                None => self.known_from,
                Some(cleared) => {
                    let known =
                        object.operations.iter().filter(|one| one.has_returned() && one.arrived >= cleared + wait);
                    known.min_by_key(|operation| operation.arrived).map(|operation| operation.ret)
                }
            };
            let Some(begin) = begin else { return Ok(None) };
            object.follower = Some(self.follower(key, object, begin)?);
            if let Some(other) = self.options.properties.iter().find(|property| *property != LINEARIZABLE) {
                return Ok(self.fail(unchecked(&format!("`{other}` of such objects"))));
            }
        }
        let Some(follower) = &mut object.follower else { return Ok(None) };
        let called = object.operations.extract_if(.., |operation| operation.call <= end);
        let called = called.filter(|operation| operation.status != Status::Fail).collect();
        let violation = follower.follow(called, end).map_err(|unsupported| unsupported.to_string())?;
        Counters::add(&self.counters.unchecked_operations, follower.skipped());
        let report = violation.map(|violation| follower.report(key, violation, &path(key)));
        if let Some(report) = &report {
            self.corrections.keep(key, report);
            object.start_over(now);
        }
        Ok(report)
    }

    fn follower(&self, key: &Value, object: &Object, begin: i64) -> Result<Follower, String> {
        let options = &self.options.model_options;
        let model = match self.model {
            Some(model) => model,
            None => {
                let mut builder = HistoryBuilder::new();
                object.operations.iter().for_each(|operation| operation.record(&mut builder, key, false));
                let query = Query { options, ..Query::default() };
                let inferred = prepare(&builder.finish(), &query).map(|prepared| prepared.model());
                inferred.map(models::find).map_err(|error| error.to_string())?.ok_or("no model")?
            }
        };
        if !model.per_key && !key.is_nil() {
            return Err(unchecked(&format!("`{}` objects with several keys", model.id)));
        }
        if !self.options.properties.iter().any(|property| property == LINEARIZABLE) {
            return Err(unchecked(&format!("`{}` objects", self.options.properties.join("`, `"))));
        }
        Follower::new(model, options, begin)
    }

    /// Forgets the half of the objects that was not used for the longest time, if they need too much memory. An object that
    /// is used again has an unknown state, which the checker allows for.
    fn limit(&mut self, now: Instant) {
        let size = |(key, object): (&Value, &Object)| {
            let operations: usize = object.operations.iter().map(|operation| operation.size).sum();
            operations + size(key) + size_of::<Object>() + object.follower.as_ref().map_or(0, |follower| follower.size)
        };
        if self.objects.iter().map(size).sum::<usize>() > ALL {
            let mut used: Vec<Option<Instant>> = self.objects.values().map(|object| object.latest).collect();
            used.sort_unstable();
            let middle = used[used.len() / 2];
            self.objects.retain(|_, object| object.latest > middle);
            // What arrives soon may belong to what was forgotten.
            (self.began, self.known_from) = (now, None);
        }
    }
}

/// The only property that can be checked for every model from the middle of a history on.
const LINEARIZABLE: &str = "linearizable";

fn unchecked(what: &str) -> String {
    format!("{what} are not checked while traces arrive; `causet check` judges them in the store")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::extract::{Rule, rule_set};
    use crate::store::{Any, NewSpan, StoreBuilder};

    /// The attributes of a call of Redis: `COMMAND[ -> OUTPUT][ @KEY=VALUE]`.
    fn redis(line: &str) -> Vec<(&str, &str)> {
        let (line, more) = line.split_once(" @").map_or((line, None), |(line, more)| (line, more.split_once('=')));
        let (command, output) = line.split_once(" -> ").map_or((line, None), |(line, output)| (line, Some(output)));
        let output = output.map(|output| ("causet.op.output", output));
        [("db.system", "redis"), ("db.statement", command)].into_iter().chain(output).chain(more).collect()
    }

    /// The verdicts if spans arrive one by one in this order, each with its second of call and its attributes.
    fn verdicts(set: &str, spans: &[(u64, Vec<(&str, &str)>)]) -> Vec<Answer> {
        let rules = rule_set(set).unwrap().iter().map(|text| Rule::new(text).unwrap()).collect();
        let options = CheckOptions { rules: Arc::new(rules), ..CheckOptions::default() };
        let (delay, begin) = (Duration::from_secs(10), Instant::now());
        let mut checks = Consistency::new(&options, delay, &Arc::default(), begin);
        let mut reports = Vec::new();
        for second in 0..100 {
            let now = begin + delay + Duration::from_secs(second);
            if let Some((call, attributes)) = spans.get(second as usize) {
                let mut builder = StoreBuilder::new();
                let pair = |(key, value): &(&str, &str)| (builder.string(key), Any::Str(builder.string(value)));
                let pairs: Vec<_> = attributes.iter().map(pair).collect();
                let (attributes, start) = (builder.rows(&pairs), call * 1_000_000_000 + 1);
                builder.span(NewSpan {
                    trace_id: 1,
                    id: second + 1,
                    start,
                    end: start + 9,
                    attributes,
                    ..NewSpan::default()
                });
                checks.add(&builder.finish(), now);
            }
            reports.extend(checks.judge(now, &Context::default()));
        }
        reports.iter().flat_map(|report| &report.results).map(|result| result.answer).collect()
    }

    fn in_order(lines: &[&str]) -> Vec<Answer> {
        verdicts("database", &(1..).zip(lines.iter().map(|line| redis(line))).collect::<Vec<_>>())
    }

    #[test]
    fn a_healthy_server_is_never_violated() {
        for lines in [
            &["SET n 1", "SET n 2", "DECR n", "GET n -> 1"][..],
            &["SET k 1", "SET k 2", "SET ? ?", "GET k -> 1"],
            &["SET k 1", "FLUSHALL", "GET k -> null"],
            &["SETEX k 1 a", "PING", "GET k -> null"],
            &["SET k a", "EXPIRE k 1", "PING", "GET k -> null"],
            &["SET k a", "SET k b @db.namespace=1", "GET k -> a"],
            &["SET k a @server.address=x", "SET k b @server.address=y", "GET k -> a @server.address=x"],
            &["SET k a", "SELECT 1", "SET k b", "SELECT 0", "GET k -> a"],
            &["SET k a", "MULTI", "SET k b", "DISCARD", "GET k -> a"],
        ] {
            assert_eq!(in_order(lines), [], "{lines:?}");
        }
    }

    #[test]
    fn stale_reads_are_found_beside_unknown_keys() {
        for lines in [
            &["SET k a", "INCR n", "SETEX k 600 b", "GET k -> a"][..],
            &["SET k a @server.address=x", "MSET j 1 k b @server.address=x", "GET k -> a @server.address=y"],
        ] {
            assert_eq!(in_order(lines), [Answer::Violated], "{lines:?}");
        }
    }

    #[test]
    fn a_late_write_that_is_not_understood_takes_a_violation_back() {
        let spans = |late| {
            [(1, "SET n 1"), (2, "SET n 2"), (4, "GET n -> 1"), (late, "DECR n")].map(|(at, line)| (at, redis(line)))
        };
        assert_eq!(verdicts("database", &spans(3)), [Answer::Violated, Answer::Unknown]);
        assert_eq!(verdicts("database", &spans(5)), [Answer::Violated]);
    }

    #[test]
    fn each_consumer_group_gets_every_message() {
        let span = |operation, group| {
            let names = ["messaging.operation.type", "messaging.consumer.group.name", "messaging.destination.name"];
            names.into_iter().zip([operation, group, "orders"]).chain([("messaging.message.id", "m1")]).collect()
        };
        let spans = |second| {
            let steps = [("create", ""), ("send", ""), ("receive", "mail"), ("receive", second), ("send", "")];
            (1..).zip(steps.map(|(operation, group)| span(operation, group))).collect::<Vec<_>>()
        };
        assert_eq!(verdicts("messaging", &spans("billing")), []);
        assert_eq!(verdicts("messaging", &spans("mail")), [Answer::Violated]);
    }
}
