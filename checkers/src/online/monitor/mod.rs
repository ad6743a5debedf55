//! Decides when the operations on each key are judged, and takes violations back.

mod collections;
mod eviction;
mod flushes;
mod losses;
mod servers;

use super::object::{Content, Object};
use super::operation::{ADDING, LiveOperation, REMOVING};
use super::parts::parts;
use super::reporter::{MonitorCounts, MonitorEvent, Reporter};
use super::window::Judging;
use crate::history::commands::{PLAUSIBLE_SKEW_NANOS, UNKNOWN_WRITE};
use crate::history::{History, Loss, OPEN, Status, Value, is_joint};
use crate::models::{self, Call, ModelEntry, Options};
use crate::properties::{self, TimeUse};
use eviction::EvictedKeys;
use flushes::Flushes;
use servers::Servers;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

/// Violations that can be taken back.
const MAX_RETRACTIONS: usize = 1000;
/// The only property that can be checked for every model from the middle of a history on.
const LINEARIZABLE: &str = "linearizable";

/// The news about an object; as an error, why its operations are dropped.
type Judged<R> = Result<Option<MonitorEvent<R>>, MonitorEvent<R>>;

/// The checks of all objects. It reads no clock: `now` is the time since it was created.
pub struct Monitor<R: Reporter> {
    reporter: R,
    model: Option<&'static ModelEntry>,
    options: Vec<(String, Value)>,
    properties: Vec<String>,
    delay: Duration,
    objects: BTreeMap<Value, Box<Object>>,
    /// The keys that have something to do, by time. Idle keys cost nothing.
    agenda: BTreeSet<(Duration, Value)>,
    /// Bytes of all objects.
    size: usize,
    memory_limit: usize,
    evicted: EvictedKeys,
    /// For each batch that has not settled: its arrival, and the latest time in it.
    arrivals: VecDeque<(Duration, i64)>,
    /// The latest time in the batches that have settled.
    settled: Option<i64>,
    /// See [`Judging::final_time`].
    final_time: Option<i64>,
    /// The losses that the user knows of; `None` if the user does not track them.
    losses: Option<Vec<Loss>>,
    /// The periods in which the monitor itself omitted operations.
    omissions: Vec<Loss>,
    /// By database (`None`: all): the periods in which something unknown may have changed any key.
    doubts: BTreeMap<Option<String>, Vec<Loss>>,
    /// Whether an operation without a key had a function that the model lacks.
    has_unknown_function: bool,
    flushes: Flushes,
    /// The first two hosts that have recorded operations.
    hosts: BTreeSet<Arc<str>>,
    /// See [`crate::history::Recording::has_private_values`].
    has_private_values: bool,
    /// What arrives before this time may have run beside the last omission, and extends it.
    omitting_until: Duration,
    /// Whether it has seen each key from the start of the recording.
    has_seen_start: bool,
    /// When all operations began to be seen.
    began: Duration,
    /// All operations that returned at this time or later are known.
    known_from: Option<i64>,
    may_refuse: bool,
    servers: Servers,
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
            agenda: BTreeSet::new(),
            size: 0,
            memory_limit: eviction::DEFAULT_LIMIT_BYTES,
            evicted: EvictedKeys::default(),
            arrivals: VecDeque::new(),
            settled: None,
            final_time: None,
            losses: None,
            omissions: Vec::new(),
            doubts: BTreeMap::new(),
            has_unknown_function: false,
            flushes: Flushes::default(),
            hosts: BTreeSet::new(),
            has_private_values: false,
            omitting_until: Duration::ZERO,
            has_seen_start: true,
            began: Duration::ZERO,
            known_from: None,
            may_refuse: true,
            servers: Servers::default(),
            retractions: BTreeMap::new(),
            events: Vec::new(),
            counts: MonitorCounts::default(),
        }
    }

    /// Adds operations with times in nanoseconds. `id` turns their positions into ids, which tell repeated deliveries.
    pub fn add(&mut self, history: &History, id: impl Fn(u64) -> u64, now: Duration) {
        self.may_refuse &= models::may_refuse(&self.options, history);
        self.note_arrival(history, now);
        // Many batches may arrive between two judgments.
        self.limit(now);
        if now < self.began {
            self.counts.received += (history.len() + history.failed()) as u64;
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
        self.add_all(history, &id, now, None);
    }

    /// Continues the keys and registers of an earlier run, which has judged their operations up to a time. Returns whether
    /// there are any.
    #[doc(hidden)]
    pub fn resume(&mut self, history: &History, id: impl Fn(u64) -> u64, judged_until: i64) -> bool {
        self.may_refuse &= models::may_refuse(&self.options, history);
        self.has_seen_start = false;
        self.note_arrival(history, Duration::ZERO);
        self.add_all(history, &id, Duration::ZERO, Some(judged_until));

        let model = self.model;
        self.objects.retain(|_, object| object.content(model) == Content::Value);
        self.size = self.objects.values().map(|object| object.size).sum();
        let operations = self.objects.values().flat_map(|object| &object.operations);
        let unjudged = operations.filter(|operation| !operation.is_counted).count() as u64;
        self.counts = MonitorCounts { received: unjudged, accepted: unjudged, ..MonitorCounts::default() };
        !self.objects.is_empty()
    }

    fn note_arrival(&mut self, history: &History, now: Duration) {
        let times = (0..history.len()).filter_map(|index| history.time_ns(index));
        let Some(latest) = times.map(|(call, ret)| if ret < OPEN { ret } else { call }).max() else { return };
        self.arrivals.push_back((now, latest));

        if let Some(omission) = self.omissions.last_mut().filter(|_| now < self.omitting_until) {
            omission.until = omission.until.max(latest);
        }
    }

    fn add_all(&mut self, history: &History, id: &dyn Fn(u64) -> u64, now: Duration, judged_until: Option<i64>) {
        self.has_private_values |= history.recording().has_private_values;
        if self.hosts.len() < 2 {
            self.hosts.extend(history.recording().hosts.values().cloned());
        }
        for index in 0..history.len() + history.failed() {
            let operation = history.operation(index as u32);
            let (call, ret) = history.time_ns(index).unwrap_or((operation.call, operation.ret));
            let (process, function) = (history.process(index), history.function(index));
            let is_false = operation.status == Status::Ok && operation.output == Value::Bool(false);
            let is_store = || matches!(function, "write" | "put") || ADDING.contains(&function);
            // The check of one key would take it for a refusal, because it does not see the booleans of the others.
            let is_value = is_false && !self.may_refuse && !models::is_stated(&self.options) && is_store();
            let is_resumed = Some(if ret < OPEN { ret } else { call }) <= judged_until;
            let is_command = history.is_cache_key(&operation.key);
            let arrived = LiveOperation {
                process: process.to_owned(),
                is_inferred: !history.orders_ties(operation.process),
                function: function.to_owned(),
                input: operation.input.clone(),
                output: if is_value { Value::Nil } else { operation.output.clone() },
                fields: if is_command { history.fields(index).clone() } else { Value::Nil },
                host: history.recording().hosts.get(process).cloned(),
                status: operation.status,
                call,
                ret,
                id: history.position(index).map_or(0, id),
                arrived: now,
                is_refusal: is_false && self.may_refuse && models::all().iter().any(|model| model.can_refuse(function)),
                // The caller counts the commands that can't be checked.
                is_counted: is_resumed || function == UNKNOWN_WRITE,
                is_resumed,
                is_suspected: false,
            };
            if operation.key.is_nil() && operation.status != Status::Fail {
                self.doubt_if_unknown(function, call, now);
            }
            if is_joint(function) {
                self.add_joint(&operation.key, arrived, now);
            } else {
                self.add_operation(&operation.key, arrived, now);
            }
            if is_command {
                self.touch(&operation.key, now).window.place_in_cache();
            }
        }
    }

    /// Adds the parts of an operation on several keys, and the whole, which will count as unchecked.
    fn add_joint(&mut self, key: &Value, whole: LiveOperation, now: Duration) {
        let is_read = matches!(&*whole.function, "multi-get" | "list");
        let parts = parts(&whole).filter(|_| key.is_nil());
        if parts.is_none() && !is_read && whole.status != Status::Fail {
            let reason = "a write of several keys is not checked live";
            Loss::new(whole.call, whole.ret, reason).append_to(&mut self.omissions);
        }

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
        let count = u64::from(operation.function != UNKNOWN_WRITE);
        self.counts.received += count;
        self.touch(key, now);
        let object = self.objects.get_mut(key).expect("it was just touched");
        let is_forgotten = object.start.is_some_and(|start| time < start);
        // Until then, the operations of a violation are kept and judged again.
        let is_final =
            object.reported.is_none_or(|reported| now > reported + 2 * self.delay) && !object.window.has_violations();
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
            object.is_changed = true;
            self.counts.accepted += count;
            object.size += operation.size();
            self.size += operation.size();
            object.operations.push(operation);
            return;
        }

        self.counts.unchecked += 1;
        if object.start.is_some_and(|start| operation.ret >= start) {
            // It may have changed the state that the kept part begins with.
            self.counts.unchecked += object.start_over(now);
        }
    }

    /// The object of a key, which will be judged at the next opportunity.
    fn touch(&mut self, key: &Value, now: Duration) -> &mut Object {
        let object = self.objects.entry(key.clone()).or_insert_with(|| {
            let mut object = self.evicted.new_object(key, now);
            object.measure(key);
            self.size += object.size;
            Box::new(object)
        });
        object.latest = Some(now);
        if object.due.is_none_or(|due| due > now) {
            object.due.replace(now).map(|due| self.agenda.remove(&(due, key.clone())));
            self.agenda.insert((now, key.clone()));
        }
        object
    }

    /// Notes that a key has a deadline, so that finding no value proves nothing.
    pub fn may_expire(&mut self, key: &Value, now: Duration) {
        self.touch(key, now).window.allow_eviction();
    }

    /// Notes where a key was used. In several namespaces or on several writable servers, it may name several objects, and is
    /// not checked. Other servers are taken for replicas.
    pub fn used_at(&mut self, key: &Value, namespace: &str, server: &str, is_writable: bool) {
        if is_writable {
            self.servers.add_writable(server);
        }
        if let Some(object) = self.objects.get_mut(key) {
            if let Some(first) = object.servers.first() {
                self.servers.join(first, server);
            }
            for (names, name) in [(&mut object.namespaces, namespace), (&mut object.servers, server)] {
                if names.iter().all(|known| known != name) {
                    names.push(name.to_owned());
                }
            }
        }
    }

    /// Checks what has changed. Returns the events and the counts since the last call.
    pub fn judge(&mut self, now: Duration) -> (Vec<MonitorEvent<R::Report>>, MonitorCounts) {
        while let Some((_, latest)) = self.arrivals.pop_front_if(|(arrived, _)| now >= *arrived + self.delay) {
            self.settled = self.settled.max(Some(latest));
        }

        self.review_flushes(now);

        let mut keys = Vec::new();
        while self.agenda.first().is_some_and(|(due, _)| *due <= now || self.final_time.is_some()) {
            keys.extend(self.agenda.pop_first().map(|(_, key)| key));
        }

        let mut objects = std::mem::take(&mut self.objects);
        for key in keys {
            let Some(object) = objects.get_mut(&key) else { continue };
            let event = self.judge_object(&key, object, now).unwrap_or_else(|refusal| {
                self.counts.unchecked += object.start_over(now);
                Some(refusal)
            });
            self.events.extend(event);

            self.size -= object.size;
            object.measure(&key);
            self.size += object.size;
            object.due = object.next_due(now, self.delay);
            self.agenda.extend(object.due.map(|due| (due, key)));
        }
        self.objects = objects;

        self.limit(now);
        (std::mem::take(&mut self.events), std::mem::take(&mut self.counts))
    }

    /// The time up to which all operations have arrived, unless they are late.
    #[doc(hidden)]
    pub fn settled_time(&self) -> Option<i64> {
        self.settled
    }

    /// Whether the operations on keys and registers that still wait would be valid if nothing else arrived.
    #[doc(hidden)]
    pub fn would_hold(&mut self, now: Duration) -> bool {
        let objects = std::mem::take(&mut self.objects);
        let holds = objects.iter().all(|(key, object)| object.window.would_hold(&self.judging(key, object, now)));
        self.objects = objects;
        holds
    }

    /// Ends the run: the next [`Monitor::judge`] decides all operations on keys and registers that had ended by a time.
    #[doc(hidden)]
    pub fn end_at(&mut self, time: i64) {
        self.final_time = Some(time);
    }

    /// The number of operations on keys and registers that have not settled.
    #[doc(hidden)]
    pub fn unsettled(&self) -> u64 {
        let waiting = self.objects.values().flat_map(|object| object.window.waiting());
        waiting.filter(|operation| !operation.is_counted).count() as u64
    }

    /// The number of operations on other objects that had arrived by a time, and still wait for others that may be late.
    #[doc(hidden)]
    pub fn waiting(&self, now: Duration) -> u64 {
        let waiting = self.objects.values().flat_map(|object| &object.operations);
        waiting.filter(|operation| operation.arrived <= now && !operation.is_counted).count() as u64
    }

    /// See [`Judging::is_strict`].
    fn is_strict(&self) -> bool {
        self.properties.iter().all(|it| it == LINEARIZABLE) && self.reporter.has_exact_clocks()
    }

    fn judging<'a>(&'a mut self, key: &'a Value, object: &Object, now: Duration) -> Judging<'a, R> {
        let is_stated = Options(&self.options).states_start();
        let is_strict = self.is_strict();
        let mut levels = self.properties.iter().map(|name| properties::find(name));
        let uses_real_time = is_strict || levels.all(|level| level.is_some_and(|level| level.time != TimeUse::None));

        // A command of a cache has no span on its server, so calls never bound the clocks of its clients.
        let may_differ = object.window.is_in_cache() || self.reporter.clock_uncertainty() == 0;
        let doubts_clocks = self.hosts.len() > 1 && may_differ;
        let plausible = if doubts_clocks { PLAUSIBLE_SKEW_NANOS } else { 0 };
        let doubts = self.doubts.iter().filter(|(database, _)| object.may_be_in(database.as_deref()));
        let losses = self.losses.iter().chain([&self.omissions]).chain(doubts.map(|(_, periods)| periods));
        Judging {
            reporter: &self.reporter,
            key,
            now,
            delay: self.delay,
            final_time: self.final_time,
            is_strict,
            skew: self.reporter.clock_uncertainty().max(plausible),
            doubts_clocks,
            is_start_stated: is_stated && self.has_seen_start && !object.window.was_evicted(),
            uses_real_time,
            may_lack_first_writes: self.losses.is_none(),
            losses: losses.map(Vec::as_slice).collect(),
            has_private_values: self.has_private_values,
            counts: &mut self.counts,
            events: &mut self.events,
        }
    }

    fn judge_object(&mut self, key: &Value, object: &mut Object, now: Duration) -> Judged<R::Report> {
        if object.reported.is_some_and(|reported| now > reported + 2 * self.delay) {
            // The violation stands. What comes after it is judged on its own.
            self.counts.unchecked += object.start_over(now);
        }
        let is_ambiguous = || {
            object.namespaces.len() > 1 || object.servers.iter().filter(|it| self.servers.is_writable(it)).count() > 1
        };
        if !object.operations.is_empty() && is_ambiguous() {
            self.retract(Some(std::slice::from_ref(key)), None, i64::MIN);
            return Err(MonitorEvent::Unchecked("keys that several databases, servers or consumer groups have".into()));
        }
        if object.content(self.model) == Content::Value {
            self.judge_value(key, object, now);
            return Ok(None);
        }
        self.judge_collection(key, object, now)
    }

    fn judge_value(&mut self, key: &Value, object: &mut Object, now: Duration) {
        for operation in std::mem::take(&mut object.operations) {
            object.window.add(operation, &mut self.counts);
        }
        self.apply_flushes(object);

        let known = self.events.len();
        let mut judging = self.judging(key, object, now);
        object.window.judge(&mut judging);
        for event in self.events.split_off(known) {
            if matches!(&event, MonitorEvent::Report(report) if !self.keep(key, report)) {
                self.retractions.remove(key);
            }
            self.events.push(event);
        }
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

    /// Takes back the violations of these keys in a database (`None`: all) that were not over at a time.
    fn retract(&mut self, keys: Option<&[Value]>, database: Option<&str>, from: i64) {
        // A window corrects its own violations.
        let is_affected = |key: &Value| {
            self.objects.get(key).is_none_or(|object| object.may_be_in(database) && !object.window.has_violations())
        };
        let doubted = self.retractions.extract_if(.., |key, (_, end, _)| {
            from <= *end && keys.is_none_or(|keys| keys.contains(key)) && is_affected(key)
        });
        self.events.extend(doubted.map(|(_, (.., report))| MonitorEvent::Report(report)));
    }
}
