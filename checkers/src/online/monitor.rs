//! Decides when the operations on each key are judged, and takes violations back.

use super::follow::Follower;
use super::object::{Content, Object};
use super::operation::{ADDING, LiveOperation, REMOVING, size};
use super::parts::parts;
use crate::history::{History, HistoryBuilder, OPEN, Status, Value, is_joint};
use crate::models::{self, Call, ModelEntry};
use crate::query::{Query, prepare};
use crate::verdict::Verdict;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// With more operations and no point at which the state is certain, checking an object starts over.
const MOST: usize = 20_000;
/// Bytes of the operations of all objects.
const ALL: usize = 256 << 20;
/// Violations that can be taken back.
const MAX_RETRACTIONS: usize = 1000;
/// The only property that can be checked for every model from the middle of a history on.
const LINEARIZABLE: &str = "linearizable";

/// Makes the reports of a [`Monitor`]. Positions in the histories are the ids of operations.
pub trait Reporter {
    /// The verdicts on one object.
    type Report;
    /// Checks the operations on a key that can be judged.
    ///
    /// # Errors
    /// Why that is impossible.
    fn check(&self, key: &Value, history: History) -> Result<Self::Report, String>;
    /// Reports a violation of linearizability that the monitor found itself.
    fn report(&self, key: &Value, model: &'static str, history: &History, verdict: &Verdict) -> Self::Report;
    /// If a report has a violation: its model, when its last operation ended, and the report that takes it back.
    fn retraction(&self, report: &Self::Report) -> Option<(&'static ModelEntry, i64, Self::Report)>;
}

/// What a [`Monitor`] found.
#[derive(Debug)]
#[non_exhaustive]
pub enum MonitorEvent<R> {
    /// A violation, or its correction.
    Report(R),
    /// What can only be checked in a whole history, such as "transactions".
    Unchecked(String),
    /// Why an object was not checked. Many objects can have the same error.
    Error(String),
}

/// The news about an object; as an error, why its operations are dropped.
type Judged<R> = Result<Option<MonitorEvent<R>>, MonitorEvent<R>>;

/// Numbers of operations.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct MonitorCounts {
    /// Those that were kept to be judged.
    pub accepted: u64,
    /// Those that were dropped without a verdict.
    pub unchecked: u64,
    /// Those that arrived after their part of the history was judged.
    pub late: u64,
    /// Those that are not judged, because operations from before the monitor began could explain them.
    #[doc(hidden)]
    pub early: u64,
    /// Those of the accepted ones that had already been delivered.
    #[doc(hidden)]
    pub repeated: u64,
}

/// The checks of all objects. It reads no clock: `now` is the time since it was created.
pub struct Monitor<R: Reporter> {
    reporter: R,
    model: Option<&'static ModelEntry>,
    options: Vec<(String, Value)>,
    properties: Vec<String>,
    delay: Duration,
    objects: BTreeMap<Value, Object>,
    /// When all operations began to be seen.
    began: Duration,
    /// All operations that returned at this time or later are known.
    known_from: Option<i64>,
    /// Whether a value can be removed, so that finding none proves nothing yet.
    has_deletions: bool,
    /// Whether a write of several keys could not be split. The parts of a read would then lack their explanation.
    has_unsplit_writes: bool,
    may_refuse: bool,
    /// The servers that acknowledged a write.
    writable: BTreeSet<String>,
    /// By key: [`Reporter::retraction`] of the last violation.
    retractions: BTreeMap<Value, (&'static ModelEntry, i64, R::Report)>,
    events: Vec<MonitorEvent<R::Report>>,
    counts: MonitorCounts,
}

impl<R: Reporter> Monitor<R> {
    /// Takes the model (`None`: inferred), its options and the properties that `reporter` checks, and how late operations
    /// may arrive after they ended.
    pub fn new(
        reporter: R,
        model: Option<&'static ModelEntry>,
        options: &[(String, Value)],
        properties: &[String],
        delay: Duration,
    ) -> Self {
        Self {
            reporter,
            model,
            options: options.to_vec(),
            properties: properties.to_vec(),
            delay,
            objects: BTreeMap::new(),
            began: Duration::ZERO,
            known_from: None,
            has_deletions: false,
            has_unsplit_writes: false,
            may_refuse: true,
            writable: BTreeSet::new(),
            retractions: BTreeMap::new(),
            events: Vec::new(),
            counts: MonitorCounts::default(),
        }
    }

    /// Adds operations with times in nanoseconds. `id` turns their positions into ids, which tell repeated deliveries.
    pub fn add(&mut self, history: &History, id: impl Fn(u64) -> u64, now: Duration) {
        self.may_refuse &= models::may_refuse(&self.options, history);
        if now < self.began {
            self.counts.unchecked += (history.len() + history.failed()) as u64;
            return;
        }
        if self.known_from.is_none() && now >= self.began + 2 * self.delay {
            // The latest, because some may be very late.
            let returns = (0..history.len()).filter_map(|index| history.time_ns(index)).map(|(_, ret)| ret);
            let latest = returns.filter(|ret| *ret < OPEN).max();
            // Nothing was missed while nothing arrived.
            let idle = i64::try_from((now - self.began - 2 * self.delay).as_nanos()).unwrap_or(i64::MAX);
            self.known_from = latest.map(|latest| latest.saturating_sub(idle));
        }
        for index in 0..history.len() + history.failed() {
            let operation = history.operation(index as u32);
            let (call, ret) = history.time_ns(index).unwrap_or((operation.call, operation.ret));
            let (process, function) = (history.process(index), history.function(index));
            let texts = process.len() + function.len() + size(&operation.input) + size(&operation.output);
            let is_false = operation.status == Status::Ok && operation.output == Value::Bool(false);
            let is_store = || matches!(function, "write" | "put") || ADDING.contains(&function);
            // The check of one key would take it for a refusal, because it does not see the booleans of the others.
            let is_value = is_false && !self.may_refuse && !models::is_stated(&self.options) && is_store();
            let arrived = LiveOperation {
                process: process.to_owned(),
                function: function.to_owned(),
                input: operation.input.clone(),
                output: if is_value { Value::Nil } else { operation.output.clone() },
                status: operation.status,
                call,
                ret,
                id: history.position(index).map_or(0, &id),
                size: size_of::<LiveOperation>() + texts,
                arrived: now,
                is_refusal: is_false && self.may_refuse && models::all().iter().any(|model| model.can_refuse(function)),
                is_judged: false,
                is_early: false,
            };
            if is_joint(function) {
                self.add_joint(&operation.key, arrived, now);
            } else {
                self.add_operation(&operation.key, arrived, now);
            }
        }
    }

    /// Adds the parts of an operation on several keys, and the whole, which will count as unchecked.
    fn add_joint(&mut self, key: &Value, whole: LiveOperation, now: Duration) {
        let is_read = matches!(&*whole.function, "multi-get" | "list");
        let parts = parts(&whole).filter(|_| key.is_nil() && !(is_read && self.has_unsplit_writes));
        self.has_unsplit_writes |= parts.is_none() && !is_read;

        let is_one_part = parts.is_some() && matches!(whole.input.as_list(), Some([_]));
        for (key, part) in parts.into_iter().flatten() {
            self.add_operation(&key, part, now);
        }
        if !is_one_part {
            self.add_operation(key, whole, now);
        }
    }

    fn add_operation(&mut self, key: &Value, operation: LiveOperation, now: Duration) {
        // A consumer may have waited for its element since long ago.
        let time =
            if operation.adds() || REMOVING.contains(&&*operation.function) { operation.ret } else { operation.call };
        let object = self.objects.entry(key.clone()).or_default();
        let is_forgotten = object.start.is_some_and(|start| time < start);
        // Until then, the operations of a violation are kept and judged again.
        let is_final = object.reported.is_none_or(|reported| now > reported + 2 * self.delay);
        // An operation is sent when it has ended, so a slow one was missing when others were judged.
        let may_explain = |(model, end, _): &(&ModelEntry, i64, R::Report)| {
            let LiveOperation { function, input, output, call, .. } = &operation;
            let as_call = Call { function, input, output: Some(output), process: 0 };
            call <= end && operation.is_slow(self.delay) && !operation.has_failed(model) && !model.only_reads(&as_call)
        };
        if (is_forgotten || is_final) && self.retractions.get(key).is_some_and(may_explain) {
            self.events.extend(self.retractions.remove(key).map(|(.., report)| MonitorEvent::Report(report)));
        }
        let is_late = is_forgotten || object.follower.as_ref().is_some_and(|follower| follower.is_late(&operation));
        self.counts.late += u64::from(is_late);
        if !is_forgotten {
            (object.is_changed, object.latest) = (true, Some(now));
            self.has_deletions |= operation.function == "delete";
            self.counts.accepted += 1;
            object.operations.push(operation);
        } else if object.start.is_some_and(|start| operation.ret >= start) {
            // It may have changed the state that the kept part begins with.
            object.start_over(now);
        }
    }

    /// Notes that something unknown may have changed these keys (`None`: any) from a time on.
    pub fn doubt(&mut self, keys: Option<&[Value]>, from: i64, now: Duration) {
        self.retract(keys, from);
        let Some(keys) = keys else { return self.miss(now) };
        for key in keys {
            let object = self.objects.entry(key.clone()).or_default();
            self.counts.unchecked += object.start_over(now);
            object.latest = Some(now);
        }
    }

    /// Notes that a key has a deadline, so that finding no value proves nothing.
    pub fn may_expire(&mut self, key: &Value, now: Duration) {
        let object = self.objects.entry(key.clone()).or_default();
        (object.may_expire, object.is_changed, object.latest) = (true, true, Some(now));
    }

    /// Notes where a key was used. In several namespaces or on several writable servers, it may name several objects, and is
    /// not checked. Other servers are taken for replicas.
    pub fn used_at(&mut self, key: &Value, namespace: &str, server: &str, is_writable: bool) {
        self.writable.extend((is_writable && !server.is_empty()).then(|| server.to_owned()));
        if let Some(object) = self.objects.get_mut(key) {
            object.namespaces.insert(namespace.to_owned());
            object.servers.insert(server.to_owned());
        }
    }

    /// Notes that some operations were omitted. Others that belong to them may be late.
    pub fn miss(&mut self, now: Duration) {
        self.counts.unchecked += self.objects.values().map(|object| object.operations.len() as u64).sum::<u64>();
        self.objects.clear();
        (self.began, self.known_from) = (now + self.delay, None);
    }

    /// Checks what has changed. Returns the events and the counts since the last call.
    pub fn judge(&mut self, now: Duration) -> (Vec<MonitorEvent<R::Report>>, MonitorCounts) {
        let mut objects = std::mem::take(&mut self.objects);
        for (key, object) in &mut objects {
            let event = self.judge_object(key, object, now).unwrap_or_else(|refusal| {
                self.counts.unchecked += object.start_over(now);
                Some(refusal)
            });
            self.events.extend(event);
        }
        self.objects = objects;
        self.limit(now);
        (std::mem::take(&mut self.events), std::mem::take(&mut self.counts))
    }

    /// The number of operations that still wait for others that may be late.
    #[doc(hidden)]
    pub fn waiting(&self, now: Duration) -> u64 {
        let mut count = 0;
        for object in self.objects.values() {
            let content = object.content(self.model);
            let waiting = object.operations.iter().filter(|operation| match content {
                _ if operation.is_early => false,
                Content::Value => !operation.is_judged && now < operation.arrived + self.delay,
                Content::Elements => now < operation.arrived + self.delay,
                Content::Other => true,
            });
            count += waiting.count() as u64;
        }
        count
    }

    fn count_early(&mut self, object: &mut Object, content: Content) {
        if object.cleared.is_some() || object.follower.is_some() {
            return;
        }

        for operation in object.operations.iter_mut().filter(|operation| !operation.is_early) {
            operation.is_early = match content {
                Content::Value => false,
                Content::Elements => operation.arrived < self.began + self.delay,
                Content::Other => self.known_from.is_none_or(|from| operation.call <= from),
            };
            self.counts.early += u64::from(operation.is_early);
        }
    }

    fn judge_object(&mut self, key: &Value, object: &mut Object, now: Duration) -> Judged<R::Report> {
        if object.reported.is_some_and(|reported| now > reported + 2 * self.delay) {
            // The violation stands. What comes after it is judged on its own.
            object.start_over(now);
        }
        let is_ambiguous = || object.namespaces.len() > 1 || object.servers.intersection(&self.writable).count() > 1;
        if !object.operations.is_empty() && is_ambiguous() {
            self.retract(Some(std::slice::from_ref(key)), i64::MIN);
            return Err(MonitorEvent::Unchecked("keys that several databases, servers or consumer groups have".into()));
        }
        if object.may_expire {
            object.operations.retain(|operation| operation.found() != Some(&Value::Nil));
        }
        if object.is_changed {
            let delivered = object.operations.len();
            object.remove_duplicates();
            self.counts.repeated += (delivered - object.operations.len()) as u64;
        }
        if object.operations.iter().any(|operation| is_joint(&operation.function)) {
            return Err(MonitorEvent::Unchecked("operations on several keys, as a whole,".into()));
        }
        let content = object.content(self.model);
        if object.is_changed {
            self.count_early(object, content);
        }
        match content {
            Content::Value => object.forget(now, self.delay),
            Content::Elements => {
                // Only values need an operation that determines them.
                object.is_broken = false;
                object.forget_elements(now, self.delay);
            }
            Content::Other => return self.follow(key, object, now),
        }
        if object.operations.len() > MOST {
            self.counts.unchecked += object.start_over(now);
        }
        if !object.is_changed || object.is_broken {
            return Ok(None);
        }
        let end = object.choose(content, |operation| now >= operation.arrived + self.delay, self.has_deletions);
        if object.is_broken {
            return Ok(None);
        }
        let certain = object.cleared.unwrap_or(self.began) + self.delay;
        let unknown = if content == Content::Elements { object.unknown(certain, self.delay) } else { BTreeSet::new() };
        let report = match self.reporter.check(key, object.history(key, end, &unknown)) {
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
        if object.start.take().is_some() {
            // It was a value until now, of which a part was forgotten.
            object.start_over(now);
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
        let called = object.operations.extract_if(.., |operation| operation.call <= end).collect();
        let violation = follower.follow(key, called, end).map_err(|unsupported| MonitorEvent::Error(unsupported.0))?;
        self.counts.unchecked += follower.skipped();
        let Some((history, verdict)) = violation else { return Ok(None) };
        let report = self.reporter.report(key, follower.model.id, &history, &verdict);
        self.keep(key, &report);
        object.start_over(now);
        Ok(Some(MonitorEvent::Report(report)))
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
        Follower::new(model, &self.options, begin).map_err(MonitorEvent::Error)
    }

    /// Keeps what takes the violation in a report back. Returns whether there is one.
    fn keep(&mut self, key: &Value, report: &R::Report) -> bool {
        let Some(retraction) = self.reporter.retraction(report) else { return false };
        self.retractions.insert(key.clone(), retraction);
        if self.retractions.len() > MAX_RETRACTIONS {
            let earliest = self.retractions.iter().min_by_key(|(_, (_, end, _))| *end).map(|(key, _)| key.clone());
            earliest.map(|key| self.retractions.remove(&key));
        }
        true
    }

    /// Takes back the violations of these keys (`None`: of all) that were not over at a time.
    fn retract(&mut self, keys: Option<&[Value]>, from: i64) {
        let doubted = self
            .retractions
            .extract_if(.., |key, (_, end, _)| from <= *end && keys.is_none_or(|keys| keys.contains(key)));
        self.events.extend(doubted.map(|(_, (.., report))| MonitorEvent::Report(report)));
    }

    /// Forgets the half of the objects that was not used for the longest time, if they need too much memory. An object that
    /// is used again has an unknown state, which the checker allows for.
    fn limit(&mut self, now: Duration) {
        let size = |(key, object): (&Value, &Object)| {
            let operations: usize = object.operations.iter().map(|operation| operation.size).sum();
            operations + size(key) + size_of::<Object>() + object.follower.as_ref().map_or(0, |follower| follower.size)
        };
        if self.objects.iter().map(size).sum::<usize>() > ALL {
            let mut used: Vec<Option<Duration>> = self.objects.values().map(|object| object.latest).collect();
            used.sort_unstable();
            let middle = used[used.len() / 2];
            self.objects.retain(|_, object| object.latest > middle);
            // What arrives soon may belong to what was forgotten.
            (self.began, self.known_from) = (now, None);
        }
    }
}
