//! What clients do. The standard workloads have Maelstrom's names, and write each value once.
//!
//! Three of eight `cas` are meant to be refused: they expect an older value, one that was never written, or a value of
//! an absent key. After a crash or a power loss, and again at the restart, no key of a built-in workload is written
//! until it has been read, so that a write can't hide a loss.

use super::CallError;
use super::amounts::Amounts;
use causet_checkers::history::Value;
use causet_checkers::no_such;
use causet_checkers::order::Sort;
use causet_systems::node::{self, ClientOperation, Draw, Random, SystemInfo};
use std::collections::BTreeMap;
use std::time::Duration;

/// A register is replaced by a new one after this many writes, which keeps the search for a linearization short.
const WRITES_PER_REGISTER: u64 = 100;
/// A list is replaced by a new one after this many appends, which keeps reads short.
const APPENDS_PER_LIST: u64 = 32;
/// Under [`Contention::FreshKeys`], a key of transactions is replaced after this many writes.
const WRITES_PER_FRESH_KEY: u64 = 4;
const LONG_TRANSACTION_SHARE: f64 = 0.25;
const MAX_STEPS_PER_LONG_TRANSACTION: u64 = 10;
const MAX_STEPS_PER_TRANSACTION: u64 = 4;
/// How many of the latest keys are read in the end.
const MAX_FINAL_KEYS: i64 = 200;
/// Reads of a set return all elements, so they are rare.
const SET_READ_SHARE: f64 = 0.1;
/// How often a client of logs turns to other keys.
const ASSIGN_SHARE: f64 = 1.0 / 64.0;
/// A value that no register ever has, and that is larger than those that they have.
const NEVER_WRITTEN: i64 = i32::MAX as i64;
/// Three of this many compare-and-sets are meant to be refused.
const SWAPS_PER_CYCLE: u64 = 8;
/// A workload has no reads if there is none among this many of its operations.
const SAMPLED_OPERATIONS: u64 = 200;

/// The operations of a run.
pub trait OperationSource: Send {
    /// The next operation of a client.
    fn next(&mut self, client: usize, random: &mut Random) -> ClientOperation;

    /// A read that shows this write, for the clients that only read; `None` if it has no key.
    fn read_after(&self, _write: &ClientOperation) -> Option<ClientOperation> {
        None
    }

    /// The reads that end the run after all faults have ended. They show whether writes were lost.
    fn final_reads(&self) -> Vec<ClientOperation> {
        Vec::new()
    }

    /// Whether replicas may lag. Then the run waits before the final reads, and each client makes all of them.
    fn converges(&self) -> bool {
        false
    }

    /// The functions that write, if [`Self::write_only_with`] can choose among them.
    fn write_functions(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// From now on, writes have this function as far as possible; `None` ends that.
    fn write_only_with(&mut self, _function: Option<&'static str>) {}

    /// Tells it the output of a read.
    fn note_read(&mut self, _read: &ClientOperation, _output: &Value) {}

    /// Whether the operation changes nothing.
    fn is_read(&self, operation: &ClientOperation) -> bool {
        only_reads(operation)
    }

    /// Whether it can run at many times the rate. It can't if reads grow with the number of writes.
    fn bears_surges(&self) -> bool {
        false
    }

    /// Changes how the next operations use keys.
    fn contend(&mut self, _contention: Contention) {}

    /// What a connection is asked, if that is not the operation as the history has it.
    fn request(&self, _client: usize, _operation: &ClientOperation) -> Option<ClientOperation> {
        None
    }

    /// The result of a connection as the history has it.
    fn response(
        &mut self,
        _client: usize,
        _operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        result
    }

    /// What a client must do next after this operation has succeeded, also in a replay.
    fn follow_up(&self, _operation: &ClientOperation) -> Option<FollowUp> {
        None
    }

    /// Whether only [`Self::follow_up`] may ask for this operation, and no schedule.
    fn is_follow_up(&self, _operation: &ClientOperation) -> bool {
        false
    }

    /// Whether a final read with this output must be repeated for the next part.
    fn has_more_to_read(&self, _client: usize, _output: &Value) -> bool {
        false
    }

    /// Why it has no more operations. Then the run ends with this error, and what `next` has returned is not called.
    fn failure(&self) -> Option<String> {
        None
    }
}

/// How operations meet at keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Contention {
    Usual,
    /// Most operations use the same key.
    HotKey,
    /// Transactions race for keys that do not exist yet.
    FreshKeys,
}

/// An operation that follows from another one.
pub struct FollowUp {
    pub after: Duration,
    pub operation: ClientOperation,
}

/// A workload that any cluster can be given.
#[derive(Clone, Copy, Debug)]
pub struct StandardWorkload {
    /// The id.
    pub id: &'static str,
    /// The model of its operations.
    pub model: &'static str,
    /// What Maelstrom requires of it.
    pub properties: &'static [&'static str],
    /// The number of keys that are in use at a time, unless the user chooses it; 0 if it has no keys.
    pub keys: u64,
    next: fn(&mut Generator, &mut Random) -> ClientOperation,
}

const CONVERGES: &[&str] = &["durable", "eventual"];

const fn workload(
    id: &'static str,
    model: &'static str,
    properties: &'static [&'static str],
    keys: u64,
    next: fn(&mut Generator, &mut Random) -> ClientOperation,
) -> StandardWorkload {
    StandardWorkload { id, model, properties, keys, next }
}

/// All standard workloads.
pub static ALL: &[StandardWorkload] = &[
    workload("lin-kv", "cas-register", &["linearizable"], 3, Generator::register),
    workload("txn-list-append", "list-append", &["strict-serializable"], 5, |of, random| of.txn("append", random)),
    workload("txn-rw-register", "multi-register", &["strict-serializable"], 5, |of, random| of.txn("w", random)),
    workload("broadcast", "broadcast", CONVERGES, 0, |of, random| of.set("broadcast", random)),
    workload("g-set", "g-set", CONVERGES, 0, |of, random| of.set("add", random)),
    workload("g-counter", "counter", &["durable"], 0, |of, random| of.counter(false, random)),
    workload("pn-counter", "pn-counter", &["durable"], 0, |of, random| of.counter(true, random)),
    workload("unique-ids", "unique-ids", &["linearizable"], 0, |_, _| {
        ClientOperation::new("generate", None, Value::Nil)
    }),
    workload("echo", "echo", &["linearizable"], 0, |of, _| {
        ClientOperation::new("echo", None, Value::str(&format!("echo {}", of.unique())))
    }),
    workload("kafka", "kafka", &["ordered-delivery"], 5, Generator::log),
];

/// A standard workload by its id.
///
/// # Errors
/// The ids that exist.
pub fn by_id(id: &str) -> Result<&'static StandardWorkload, String> {
    let found = ALL.iter().find(|workload| workload.id == id);
    found.ok_or_else(|| no_such("workload", id, ALL.iter().map(|workload| workload.id)))
}

impl StandardWorkload {
    /// Its operations. `replicas_lag`: whether sets and counters need time before their final reads.
    ///
    /// # Errors
    /// `keys` is given, but the workload has none.
    pub fn source(&'static self, keys: Option<u64>, replicas_lag: bool) -> Result<Box<dyn OperationSource>, String> {
        if keys.is_some() && self.keys == 0 {
            return Err(format!("--keys: the workload {} has no keys", self.id));
        }
        let keys = keys.unwrap_or(self.keys);
        let key_use = KeyUse { keys, max_steps: MAX_STEPS_PER_TRANSACTION, max_writes: APPENDS_PER_LIST };
        Ok(Box::new(Generator { replicas_lag, ..Generator::new(self, key_use) }))
    }

    /// Its operations with the values, the mix and the final reads that Maelstrom has.
    pub fn source_of_maelstrom(&'static self, key_use: KeyUse) -> Box<dyn OperationSource> {
        Box::new(Generator { follows_maelstrom: true, last_unique: -1, ..Generator::new(self, key_use) })
    }

    fn has_one_readable_object(&self) -> bool {
        self.properties.contains(&"durable")
    }
}

/// How transactions and logs use keys.
#[derive(Clone, Copy, Debug)]
pub struct KeyUse {
    /// The number of keys that are in use at a time.
    pub keys: u64,
    /// The most steps of a transaction.
    pub max_steps: u64,
    /// A key is replaced after this many writes.
    pub max_writes: u64,
}

#[derive(Clone, Copy, Default)]
struct ActiveKey {
    key: i64,
    writes: u64,
    last_value: i64,
    /// The value that `last_value` has replaced.
    stale_value: Option<i64>,
}

struct Generator {
    workload: &'static StandardWorkload,
    key_use: KeyUse,
    active: Vec<ActiveKey>,
    next_key: i64,
    last_unique: i64,
    /// The number of compare-and-sets so far.
    swaps: u64,
    amounts: Amounts,
    /// The client whose operation is being drawn.
    client: usize,
    contention: Contention,
    /// See [`OperationSource::write_only_with`].
    only_write: Option<&'static str>,
    /// The logs that have messages, and whether a client was assigned to each since its last one.
    sent_keys: BTreeMap<i64, bool>,
    replicas_lag: bool,
    follows_maelstrom: bool,
}

impl Generator {
    fn new(workload: &'static StandardWorkload, key_use: KeyUse) -> Self {
        let keys = key_use.keys.max(1) as i64;
        Self {
            workload,
            key_use,
            active: (0..keys).map(|key| ActiveKey { key, ..ActiveKey::default() }).collect(),
            next_key: keys,
            last_unique: 0,
            swaps: 0,
            amounts: Amounts::default(),
            client: 0,
            contention: Contention::Usual,
            only_write: None,
            sent_keys: BTreeMap::new(),
            replicas_lag: true,
            follows_maelstrom: false,
        }
    }

    fn unique(&mut self) -> i64 {
        self.last_unique += 1;
        self.last_unique
    }

    /// The slot of a key for a transaction or a log. In Maelstrom, each is twice as likely as the one before it.
    fn slot(&self, random: &mut Random) -> usize {
        let slots = self.active.len();
        match self.follows_maelstrom {
            true => slots - 1 - random.next().trailing_zeros() as usize % slots,
            false => self.contended_slot(random),
        }
    }

    fn contended_slot(&self, random: &mut Random) -> usize {
        let is_hot = self.contention == Contention::HotKey && random.chance(0.5);
        if is_hot { 0 } else { random.below(self.active.len() as u64) as usize }
    }

    /// The value of the next write to a key, which is replaced if that makes `limit` writes. In Maelstrom, the values of
    /// each key begin at `first`.
    fn write(&mut self, slot: usize, first: i64, limit: u64) -> Value {
        let value = if self.follows_maelstrom { first + self.active[slot].writes as i64 } else { self.unique() };
        let active = &mut self.active[slot];
        active.stale_value = (active.writes > 0).then_some(active.last_value);
        active.last_value = value;
        active.writes += 1;
        if active.writes >= limit {
            *active = ActiveKey { key: self.next_key, ..ActiveKey::default() };
            self.next_key += 1;
        }
        Value::Int(value)
    }

    fn read_of(&self, key: Value) -> ClientOperation {
        match self.workload.model {
            "cas-register" => ClientOperation::new("read", key, Value::Nil),
            _ => read_transaction(key),
        }
    }

    fn register(&mut self, random: &mut Random) -> ClientOperation {
        let slot = self.contended_slot(random);
        let ActiveKey { key, writes, last_value, stale_value } = self.active[slot];
        if random.chance(0.5) {
            return ClientOperation::new("read", Value::Int(key), Value::Nil);
        }
        if writes == 0 || self.only_write.map_or_else(|| random.chance(0.5), |function| function == "write") {
            return ClientOperation::new("write", Value::Int(key), self.write(slot, 0, WRITES_PER_REGISTER));
        }
        self.swaps += 1;
        // The value of the last write is a good guess. The bad ones are an older value, an absent key and a larger value.
        let (key, expected, is_good) = match self.swaps % SWAPS_PER_CYCLE {
            2 => (key, stale_value.unwrap_or(NEVER_WRITTEN), false),
            4 => (self.next_key, last_value, false),
            6 => (key, NEVER_WRITTEN, false),
            _ => (key, last_value, true),
        };
        let new = match is_good {
            true => self.write(slot, 0, WRITES_PER_REGISTER),
            // A race may let it succeed, so no other write has its value.
            false => Value::Int(WRITES_PER_REGISTER as i64 * i64::from(self.follows_maelstrom) + self.unique()),
        };
        ClientOperation::new("cas", Value::Int(key), Value::list([Value::Int(expected), new]))
    }

    fn txn(&mut self, write: &str, random: &mut Random) -> ClientOperation {
        if self.contention == Contention::FreshKeys {
            return self.txn_on_fresh_keys(write, random);
        }
        let steps = (0..random.between(1, self.key_use.max_steps)).map(|_| {
            let slot = self.slot(random);
            let key = Value::Int(self.active[slot].key);
            if random.chance(0.5) {
                return read_step(key);
            }
            Value::list([Value::str(write), key, self.write(slot, 1, self.key_use.max_writes)])
        });
        ClientOperation::new("txn", None, Value::list(steps))
    }

    /// Some are long and mostly read, so that several short ones commit within their snapshots.
    fn txn_on_fresh_keys(&mut self, write: &str, random: &mut Random) -> ClientOperation {
        let (length, read_share) = match random.chance(LONG_TRANSACTION_SHARE) {
            true => (random.between(self.key_use.max_steps + 1, MAX_STEPS_PER_LONG_TRANSACTION), 0.8),
            false => (random.between(1, self.key_use.max_steps), 0.5),
        };

        let steps = (0..length).map(|_| {
            let slot = random.below(self.active.len().div_ceil(2) as u64) as usize;
            let key = Value::Int(self.active[slot].key);
            match random.chance(read_share) {
                true => read_step(key),
                false => Value::list([Value::str(write), key, self.write(slot, 1, WRITES_PER_FRESH_KEY)]),
            }
        });
        ClientOperation::new("txn", None, Value::list(steps))
    }

    fn set(&mut self, add: &'static str, random: &mut Random) -> ClientOperation {
        match random.chance(if self.follows_maelstrom { 0.5 } else { SET_READ_SHARE }) {
            true => ClientOperation::new("read", None, Value::Nil),
            false => ClientOperation::new(add, None, Value::Int(self.unique())),
        }
    }

    fn counter(&mut self, may_fall: bool, random: &mut Random) -> ClientOperation {
        // Maelstrom omits the negative additions of its other counter.
        if random.chance(if self.follows_maelstrom && !may_fall { 2.0 / 3.0 } else { 0.5 }) {
            return ClientOperation::new("read", None, Value::Nil);
        }

        let amount = match (self.follows_maelstrom, may_fall) {
            (true, false) => random.below(5) as i64,
            (true, true) => random.below(10) as i64 - 5,
            (false, true) if random.chance(0.5) => -(self.amounts.draw(self.client, random) as i64),
            (false, _) => self.amounts.draw(self.client, random) as i64,
        };
        ClientOperation::new("add", None, Value::Int(amount))
    }

    /// An `assign` has one key, and one in three also has those whose last messages may not have been polled.
    fn log(&mut self, random: &mut Random) -> ClientOperation {
        let slot = self.slot(random);
        let key = self.active[slot].key;
        if random.chance(ASSIGN_SHARE) {
            let catches_up = random.chance(1.0 / 3.0);
            let others = self.sent_keys.iter_mut().filter(|(other, _)| catches_up && **other != key);
            let unread = others.filter_map(|(other, is_read)| (!std::mem::replace(is_read, true)).then_some(*other));
            return assign(unread.chain([key]));
        }
        if random.chance(0.5) {
            return poll();
        }
        self.sent_keys.insert(key, false);
        let step = Value::list([Value::str("send"), log_key(key), self.write(slot, 1, self.key_use.max_writes)]);
        ClientOperation::new("send", None, Value::list([step]))
    }
}

fn log_key(key: i64) -> Value {
    Value::str(&key.to_string())
}

fn assign(keys: impl IntoIterator<Item = i64>) -> ClientOperation {
    ClientOperation::new("assign", None, Value::list(keys.into_iter().map(log_key)))
}

fn poll() -> ClientOperation {
    ClientOperation::new("poll", None, Value::list([Value::list([Value::str("poll")])]))
}

fn read_step(key: Value) -> Value {
    Value::list([Value::str("r"), key, Value::Nil])
}

fn is_read_step(step: &Value) -> bool {
    step.as_list().and_then(|step| step.first()?.as_str()) == Some("r")
}

fn read_transaction(key: Value) -> ClientOperation {
    ClientOperation::new("txn", None, Value::list([read_step(key)]))
}

/// The keys that a transaction writes; none for other operations.
fn written_keys(operation: &ClientOperation) -> impl Iterator<Item = &Value> {
    let steps = operation.input.as_list().filter(|_| operation.function == "txn");
    steps.unwrap_or_default().iter().filter_map(|step| match step.as_list()? {
        [function, key, ..] if function.as_str() != Some("r") => Some(key),
        _ => None,
    })
}

/// A key that a write changes.
fn key_of(write: &ClientOperation) -> Option<&Value> {
    write.key.as_ref().or_else(|| written_keys(write).next())
}

/// The keys that an operation reads, or those that it writes.
pub(super) fn keys_of(operation: &ClientOperation) -> Vec<&Value> {
    if !only_reads(operation) {
        return operation.key.iter().chain(written_keys(operation)).collect();
    }
    let steps = operation.input.as_list().filter(|_| operation.function == "txn").unwrap_or_default();
    operation.key.iter().chain(steps.iter().filter_map(|step| step.as_list()?.get(1))).collect()
}

pub(crate) fn only_reads(operation: &ClientOperation) -> bool {
    match &*operation.function {
        "txn" => operation.input.as_list().is_some_and(|steps| steps.iter().all(is_read_step)),
        function => matches!(function, "read" | "get" | "learn" | "poll" | "assign"),
    }
}

impl OperationSource for Generator {
    fn next(&mut self, client: usize, random: &mut Random) -> ClientOperation {
        self.client = client;
        (self.workload.next)(self, random)
    }

    fn response(
        &mut self,
        client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        if matches!(self.workload.model, "counter" | "pn-counter") {
            let amount = operation.input.as_int().map_or(0, i64::unsigned_abs);
            match &result {
                Ok(_) => self.amounts.note_success(client, only_reads(operation)),
                Err(CallError::Unknown(_)) => self.amounts.note_timeout(client, amount),
                Err(_) => self.amounts.note_end(client),
            }
        }
        result
    }

    fn read_after(&self, write: &ClientOperation) -> Option<ClientOperation> {
        Some(self.read_of(key_of(write)?.clone()))
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        let keys = (self.next_key - MAX_FINAL_KEYS).max(0)..self.next_key;
        match self.workload.keys {
            // A client that gives up its keys reads them from their beginnings.
            _ if self.workload.id == "kafka" => vec![assign([]), assign(self.sent_keys.keys().copied()), poll()],
            1.. if self.follows_maelstrom => Vec::new(),
            1.. => keys.map(|key| self.read_of(Value::Int(key))).collect(),
            _ if self.workload.has_one_readable_object() => vec![ClientOperation::new("read", None, Value::Nil)],
            _ => Vec::new(),
        }
    }

    fn converges(&self) -> bool {
        self.replicas_lag && (self.workload.has_one_readable_object() || self.workload.id == "kafka")
    }

    fn write_functions(&self) -> Vec<&'static str> {
        if self.workload.model == "cas-register" { vec!["cas", "write"] } else { Vec::new() }
    }

    fn write_only_with(&mut self, function: Option<&'static str>) {
        self.only_write = function;
    }

    fn bears_surges(&self) -> bool {
        !matches!(self.workload.model, "g-set" | "broadcast" | "kafka")
    }

    fn contend(&mut self, contention: Contention) {
        self.contention = contention;
    }

    /// Without other writes, one `cas` that did not happen would make the guesses of all later ones wrong.
    fn note_read(&mut self, read: &ClientOperation, output: &Value) {
        let is_read = |active: &&mut ActiveKey| read.key == Some(Value::Int(active.key));
        if let (Some("cas"), Some(value), Some(active)) =
            (self.only_write, output.as_int(), self.active.iter_mut().find(is_read))
        {
            active.last_value = value;
        }
    }
}

/// A workload of an included system, as the simulator runs it.
pub struct SystemWorkload {
    about: &'static SystemInfo,
    workload: node::Workload,
    keys: u64,
    last_unique: u64,
    /// One of its reads, if it has any.
    read: Option<ClientOperation>,
    /// By key: the number of the last operation that has used it.
    used: BTreeMap<Value, u64>,
}

impl SystemWorkload {
    /// The operations of one of the system's workloads on this number of keys.
    pub fn new(about: &'static SystemInfo, workload: node::Workload, keys: u64) -> Self {
        let random = &mut Random::new(0);
        let mut sample =
            (1..=SAMPLED_OPERATIONS).map(|unique| (workload.next)(&mut Draw { random, client: 0, unique, keys }));
        let read = sample.find(only_reads);
        Self { about, workload, keys, last_unique: 0, read, used: BTreeMap::new() }
    }

    /// The read with which a run ends; at the strongest level, unless the system has one for this purpose.
    fn read_of(&self, key: &Value) -> Option<ClientOperation> {
        (self.about.last_read)(key).or_else(|| match &self.read.as_ref()?.function {
            function if function == "txn" => Some(read_transaction(key.clone())),
            function => Some(ClientOperation::new(function.clone(), key.clone(), Value::Nil)),
        })
    }
}

impl OperationSource for SystemWorkload {
    fn next(&mut self, client: usize, random: &mut Random) -> ClientOperation {
        self.last_unique += 1;
        let mut draw = Draw { random, client: client as u16, unique: self.last_unique, keys: self.keys };
        let operation = (self.workload.next)(&mut draw);
        for key in operation.key.iter().chain(written_keys(&operation)) {
            self.used.insert(key.clone(), self.last_unique);
        }
        operation
    }

    fn read_after(&self, write: &ClientOperation) -> Option<ClientOperation> {
        Some(ClientOperation { level: write.level.clone(), ..self.read_of(key_of(write)?)? })
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        let mut keys: Vec<(&Value, &u64)> = self.used.iter().collect();
        keys.order_by_number(|(_, last_use)| std::cmp::Reverse(**last_use));
        // `eventual` needs final reads of all keys.
        keys.truncate(if self.converges() { usize::MAX } else { MAX_FINAL_KEYS as usize });
        let of_everything = self.read.clone().filter(|read| read.key.is_none() && read.function != "txn");
        keys.into_iter().filter_map(|(key, _)| self.read_of(key)).chain(of_everything).collect()
    }

    fn converges(&self) -> bool {
        self.about.promises.iter().any(|promise| promise.property == "eventual")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn registers_get_each_refusal_and_no_value_twice() {
        let workload = by_id("lin-kv").unwrap();
        let key_use = KeyUse { keys: 3, max_steps: 1, max_writes: 1 };
        for mut source in [workload.source(None, false).unwrap(), workload.source_of_maelstrom(key_use)] {
            let (mut random, mut outcomes) = (Random::new(1), BTreeMap::<&str, u32>::new());
            let (mut registers, mut written) = (BTreeMap::<Value, Value>::new(), std::collections::BTreeSet::new());
            for ClientOperation { function, key, input, .. } in (0..2000).map(|_| source.next(0, &mut random)) {
                let (key, swap) = (key.unwrap(), input.as_pair());
                let new = swap.map_or(&input, |(_, new)| new);
                assert!(function == "read" || written.insert((key.clone(), new.clone())));
                let outcome = match (swap, registers.get(&key)) {
                    (None, _) => "no cas",
                    (Some(_), None) => "absent",
                    (Some((old, _)), Some(present)) if old == present => "done",
                    (Some((old, _)), _) if written.contains(&(key.clone(), old.clone())) => "stale",
                    _ => "never written",
                };
                *outcomes.entry(outcome).or_default() += 1;
                if function == "write" || outcome == "done" {
                    registers.insert(key, new.clone());
                }
            }
            assert!(outcomes.len() == 5 && outcomes.values().all(|count| *count > 40), "{outcomes:?}");
        }
    }

    #[test]
    fn readers_and_final_reads_ask_for_what_was_written() {
        fn next(draw: &mut Draw<'_>) -> ClientOperation {
            let function = if draw.unique.is_multiple_of(2) { "get" } else { "put" };
            ClientOperation::new(function, Value::Int(draw.unique as i64), Value::Nil).at("weak")
        }
        let mut source = SystemWorkload::new(&SystemInfo::EMPTY, node::Workload { id: "", summary: "", next }, 5);
        let put = source.next(0, &mut Random::new(1));
        (1..300).for_each(|_| drop(source.next(0, &mut Random::new(1))));
        let get = |key| ClientOperation::new("get", Value::Int(key), Value::Nil);
        assert_eq!(source.read_after(&put), Some(get(1).at("weak")));
        assert_eq!(source.final_reads(), (101..=300).rev().map(get).collect::<Vec<_>>());
    }
}
