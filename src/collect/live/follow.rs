//! Checks the operations on one object in order of time, from an unknown state on, for any model.
//!
//! Operations are checked once all that were called before are known. Only those that run are then kept, and the possible
//! states; what is too much for that is counted, and the state is unknown again.

use super::operation::{LiveOperation, name_spans};
use crate::outcome::{CheckResult, Circumstances, Report};
use causet_checkers::history::{HistoryBuilder, Value};
use causet_checkers::models::{Call, ModelEntry, Options, Unsupported};
use causet_checkers::properties::linearizability::{AnyStream, Settled, Ticket, refused};
use causet_checkers::verdict::{Counterexample, Verdict};
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

/// Possible orders of concurrent operations.
const ORDERS: usize = 2000;
/// Bytes of the possible states of one object.
const STATES: usize = 256 << 10;
/// Operations that are kept to show them with a violation.
const SHOWN: usize = 8;

/// The operations on one object that were checked last.
pub(super) struct Follower {
    model: &'static ModelEntry,
    stream: Box<dyn AnyStream>,
    /// The time up to which operations were checked.
    until: i64,
    /// Operations that run or returned a short time ago.
    recent: BTreeMap<Ticket, LiveOperation>,
    skipped: u64,
    pub(super) size: usize,
}

impl Follower {
    /// Begins at a time after which every return is known.
    pub(super) fn new(model: &'static ModelEntry, options: &[(String, Value)], begin: i64) -> Result<Self, String> {
        let stream = model.stream(&Options(options), ORDERS);
        let stream = stream.map_err(|(name, expected)| format!("option `{name}` must be {expected}"))?;
        Ok(Self { model, stream, until: begin, recent: BTreeMap::new(), skipped: 0, size: 0 })
    }

    /// Whether an operation should have been checked already.
    pub(super) fn is_late(&self, operation: &LiveOperation) -> bool {
        operation.call <= self.until
    }

    /// Checks what happened up to `end`, with all further operations that were called by then. Returns the operation that
    /// no order allows, and the states in which it was not possible.
    pub(super) fn follow(
        &mut self,
        operations: Vec<LiveOperation>,
        end: i64,
    ) -> Result<Option<(Ticket, Vec<String>)>, Unsupported> {
        let (late, mut new): (Vec<_>, Vec<_>) = operations.into_iter().partition(|operation| self.is_late(operation));
        let has_late = !late.is_empty();
        for operation in late {
            // Others took effect before.
            if operation.ret > self.until {
                self.call(operation)?;
            }
        }
        if has_late {
            self.stream.forget();
        }
        new.sort_by_key(|operation| operation.call);
        let running = self.recent.iter().filter(|(_, one)| self.runs(one));
        let mut returns: BTreeSet<(i64, Ticket)> = running.map(|(ticket, one)| (one.ret, *ticket)).collect();
        for operation in new {
            // A call at the time of a return is concurrent with it.
            self.settle(&mut returns, operation.call)?;
            let ret = operation.has_returned().then_some(operation.ret);
            let ticket = self.call(operation)?;
            returns.extend(ret.map(|ret| (ret, ticket)));
        }
        self.settle(&mut returns, end.saturating_add(1))?;
        self.until = self.until.max(end);
        let found = match self.stream.settled() {
            Settled::Violated(ticket, states) => Some((ticket, states)),
            Settled::Holds(_) => None,
        };
        if found.is_none() {
            self.tidy();
        }
        Ok(found)
    }

    /// Whether an operation had not returned by the time up to which operations were checked.
    fn runs(&self, operation: &LiveOperation) -> bool {
        operation.has_returned() && operation.ret > self.until
    }

    fn call(&mut self, operation: LiveOperation) -> Result<Ticket, Unsupported> {
        // Equal numbers of two processes could only hide a violation.
        let process = FixedState::default().hash_one(&operation.process) as u32;
        let ticket = self.stream.call(process, &operation.function, operation.input.clone());
        if !operation.has_returned() {
            self.stream.crash(ticket)?;
        }
        self.recent.insert(ticket, operation);
        Ok(ticket)
    }

    /// Adds the returns before a time.
    fn settle(&mut self, returns: &mut BTreeSet<(i64, Ticket)>, before: i64) -> Result<(), Unsupported> {
        while let Some((_, ticket)) = returns.first().copied().filter(|(ret, _)| *ret < before) {
            returns.pop_first();
            self.stream.ok(ticket, &self.recent[&ticket].output)?;
        }
        Ok(())
    }

    /// Forgets what can't matter any more.
    fn tidy(&mut self) {
        if self.stream.size() > STATES {
            self.stream.forget();
        }
        // An operation is checked when all that were called before its return have returned.
        let running = self.recent.values().filter(|operation| self.runs(operation));
        let oldest = running.map(|operation| operation.call).min().unwrap_or(i64::MAX);
        let mut spare = self.recent.len().saturating_sub(SHOWN);
        self.recent.retain(|_, operation| {
            let is_kept = spare == 0 || operation.has_returned() && operation.ret >= oldest;
            spare -= usize::from(!is_kept);
            is_kept
        });
        self.size = self.stream.size() + self.recent.values().map(|operation| operation.size).sum::<usize>();
    }

    /// How many operations were too many to check, since the last call.
    pub(super) fn skipped(&mut self) -> u64 {
        let skipped = self.stream.skipped();
        skipped - std::mem::replace(&mut self.skipped, skipped)
    }

    /// The violation, with the operations around it.
    pub(super) fn report(&self, key: &Value, (failed, states): (Ticket, Vec<String>), input: &str) -> Report {
        let end = self.recent.get(&failed).map_or(i64::MAX, |operation| operation.ret);
        let before = self.recent.range(..failed).filter(|(_, one)| one.call <= end).rev().take(SHOWN);
        let after = self.recent.range(failed..).filter(|(_, one)| one.call <= end);
        let shown: BTreeMap<&Ticket, &LiveOperation> = before.chain(after).collect();
        let mut builder = HistoryBuilder::new();
        shown.values().for_each(|operation| operation.record(&mut builder, key, false));
        let history = builder.finish();
        let failed_at = shown.keys().position(|ticket| **ticket == failed).map(|at| at as u32);
        let was = match &states[..] {
            [] => "no state allows it".to_owned(),
            states => format!("the {} was {}", self.stream.noun(), states.join(" or ")),
        };
        let because = failed_at.map(|at| {
            let wrong = history.operation(at);
            let (function, output) = (history.function(at as usize), Some(&wrong.output));
            let call = Call { function, input: &wrong.input, output, process: wrong.process };
            refused(&history, at, self.model.only_reads(&call), &was)
        });
        let example = Counterexample {
            partition: key.clone(),
            operations: (0..history.len() as u32).collect(),
            failed_at,
            states,
            because: because.into_iter().collect(),
            engine: "stream",
            ..Counterexample::default()
        };
        let property = "linearizable";
        let about = Circumstances { input, property, model: self.model.id, partitions: 1, ..Circumstances::default() };
        let mut report = Report::new("check");
        report.results.push(CheckResult::new(&history, &Verdict::Violated(vec![example]), &about));
        name_spans(&mut report, &history);
        report
    }
}

#[cfg(test)]
mod tests {
    use crate::collect::live::consistency::Consistency;
    use crate::outcome::{Answer, Report};
    use crate::pipeline::{CheckOptions, Context};
    use crate::store::{Any, NewSpan, SpanStore, StoreBuilder};
    use causet_checkers::history::Value;
    use causet_checkers::models::{Call, Counter, FifoQueue, Kv, Model, Mutex, MutexKind, Register, Set};
    use std::sync::Arc;
    use std::time::{Duration, Instant};

    /// How late spans are at most, and how long most operations take at most, in nanoseconds.
    const DELAY: u64 = 1_000;
    const OPERATIONS: usize = 300;

    struct Random(u64);

    impl Random {
        /// A number below `end` (SplitMix64).
        fn below(&mut self, end: u64) -> u64 {
            self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
            let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
            let z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
            (z ^ (z >> 31)) % end
        }
    }

    /// Function, input and output.
    type Use = (&'static str, Value, Value);
    type Operation = (Use, u64, u64, u64);

    /// A right history of four clients: random functions, each with one of its possible results. Some operations take up to
    /// `longest`.
    fn history<M: Model>(model: &M, functions: &[Vec<Use>], longest: u64, random: &mut Random) -> Vec<Operation> {
        let (mut state, mut free, mut history) = (model.initial(), [1_u64; 4], Vec::new());
        // Operations are in the order in which they take effect.
        let mut effect = 1;
        while history.len() < OPERATIONS {
            let client = random.below(4);
            if free[client as usize] > effect + DELAY && free.iter().any(|free| *free <= effect) {
                continue;
            }
            effect = effect.max(free[client as usize] + 1) + random.below(60);
            let uses = &functions[random.below(functions.len() as u64) as usize];
            let first = random.below(uses.len() as u64) as usize;
            let possible = uses.iter().cycle().skip(first).take(uses.len()).find_map(|used| {
                let (function, input, output) = used;
                let call = Call { function, input, output: Some(output), process: client as u32 };
                let mut next = Vec::new();
                model.step(&state, &model.parse(&call).unwrap(), &mut next);
                Some((used.clone(), next.pop()?))
            });
            let Some((used, next)) = possible else { continue };
            state = next;
            let longest = if random.below(20) == 0 { longest } else { 50 };
            let call = effect.saturating_sub(random.below(longest)).max(free[client as usize]);
            let ret = effect + random.below(longest);
            free[client as usize] = ret + 1;
            history.push((used, client, call, ret));
        }
        history
    }

    fn spans((at, ((function, input, output), client, call, ret)): (usize, &Operation)) -> SpanStore {
        let mut builder = StoreBuilder::new();
        let texts = [("f", (*function).to_owned()), ("process", client.to_string())];
        let values = [("input", input.to_string()), ("output", output.to_string())];
        let attribute = |(name, value): (&str, String)| {
            (builder.string(&format!("causet.op.{name}")), Any::Str(builder.string(&value)))
        };
        let attributes: Vec<_> = texts.into_iter().chain(values).map(attribute).collect();
        let attributes = builder.rows(&attributes);
        let id = at as u64 + 1;
        builder.span(NewSpan { trace_id: id.into(), id, start: *call, end: *ret, attributes, ..NewSpan::default() });
        builder.finish()
    }

    /// What a collector reports that starts at some time in the middle.
    fn collect(model: &str, history: &[Operation], start: u64, random: &mut Random) -> Vec<Report> {
        let options = CheckOptions { model: Some(model.to_owned()), steps: Some(50_000), ..CheckOptions::default() };
        let (delay, zero) = (Duration::from_nanos(DELAY), Instant::now());
        let at = |time| zero + Duration::from_nanos(time);
        let mut checks = Consistency::new(&options, delay, &Arc::default(), at(start));
        let mut arriving: Vec<_> = history.iter().enumerate().map(|one| (one.1.3 + random.below(DELAY), one)).collect();
        arriving.sort_by_key(|(time, _)| *time);
        let (context, mut reports, mut now) = (Context::default(), Vec::new(), start);
        let end = arriving.last().map_or(0, |(time, _)| time + 10 * DELAY);
        let mut arriving = arriving.into_iter().skip_while(|(time, _)| *time < start).peekable();
        while now < end {
            now += random.below(DELAY / 2);
            while let Some((time, operation)) = arriving.next_if(|(time, _)| *time <= now) {
                checks.add(&spans(operation), at(time));
            }
            reports.extend(checks.judge(at(now), &context));
        }
        reports
    }

    /// Checks right histories, and the same with one wrong operation.
    fn check<M: Model>(id: &str, model: &M, functions: &[Vec<Use>], wrong: impl Fn(&Use) -> Use) {
        let (mut found, cases) = (0, 15);
        for seed in 0..cases {
            let mut random = Random(seed);
            let mut history = history(model, functions, DELAY / 2, &mut random);
            let start = random.below(3000);
            let reports = collect(id, &history, start, &mut random);
            assert!(reports.is_empty(), "{id}, case {seed}: {reports:#?}");
            let operation = &mut history[OPERATIONS * 4 / 5].0;
            *operation = wrong(operation);
            let reports = collect(id, &history, start, &mut random);
            found += u64::from(reports.iter().any(|report| !report.results.is_empty()));
        }
        assert!(found > cases / 2, "{id}: {found} of {cases} violations were found");
    }

    /// Elements have different values, as messages do: what is first in, is first out.
    fn number_elements(history: &mut [Operation]) {
        let (mut added, mut removed) = (0, 0);
        for ((function, input, output), ..) in history {
            let (element, count) = if *function == "enqueue" { (input, &mut added) } else { (output, &mut removed) };
            *count += 1;
            *element = Value::Int(*count);
        }
    }

    /// Checks right histories in which some operations take longer than spans may be late. Returns how many looked wrong
    /// for a while.
    fn check_slow<M: Model>(id: &str, model: &M, functions: &[Vec<Use>]) -> usize {
        let looked_wrong = |seed: &u64| {
            let mut random = Random(*seed);
            let mut history = history(model, functions, 20 * DELAY, &mut random);
            if id == "fifo-queue" {
                number_elements(&mut history);
            }
            let reports = collect(id, &history, 0, &mut random);
            let last = reports.iter().flat_map(|report| &report.results).next_back();
            assert!(last.is_none_or(|last| last.answer != Answer::Violated), "{id}, case {seed}: {last:#?}");
            last.is_some()
        };
        (0..8).filter(looked_wrong).count()
    }

    #[test]
    fn objects_are_checked_from_the_middle_on() {
        let (nil, int) = (Value::Nil, Value::Int);
        let read = |found: Value| ("read", Value::Nil, found);
        let add = |more: i64| vec![("add", int(more), Value::Nil)];
        let sums: Vec<Use> = (-100..100).map(|sum| read(int(sum))).collect();
        let get: Vec<Use> = (-100..100).map(|sum| ("add-and-get", int(2), int(sum))).collect();
        check("counter", &Counter::default(), &[sums, get, add(1), add(-3)], |_| read(int(1000)));

        let lock = ["acquire", "release"].map(|function| vec![(function, nil.clone(), nil.clone())]);
        let other = |used: &Use| (if used.0 == "acquire" { "release" } else { "acquire" }, Value::Nil, Value::Nil);
        check("mutex", &Mutex { kind: MutexKind::Anyone }, &lock, other);
        check("owner-mutex", &Mutex { kind: MutexKind::Owner }, &lock, other);

        let results = [Value::Nil, true.into(), false.into()];
        let element = |function: &'static str| -> Vec<Use> {
            (0..15).map(|at| (function, int(at / 3), results[at as usize % 3].clone())).collect()
        };
        let contains = element("contains").into_iter().filter(|(.., found)| !found.is_nil()).collect();
        let elements = [element("add"), element("remove"), contains];
        check("set", &Set::default(), &elements, |_| read(Value::list([int(77)])));

        let texts = ["a", "b", "ac", "bc", "acc", "bcc"].map(Value::str);
        let puts = ["a", "b"].map(|text| ("put", Value::str(text), Value::Nil)).to_vec();
        let gets = texts.into_iter().map(|text| ("get", Value::Nil, text)).collect();
        let append = vec![("append", Value::str("c"), Value::Nil)];
        check("kv", &Kv::default(), &[puts, gets, append], |_| ("get", Value::Nil, Value::str("d")));
    }

    #[test]
    fn a_slow_operation_takes_a_violation_back() {
        let int = Value::Int;
        let numbers = |function: &'static str| (0..40).map(|at| (function, int(at), Value::Nil)).collect();
        let found = |function: &'static str| (-60..60).map(|at| (function, Value::Nil, int(at))).collect();
        let changes = [1, -3].map(|more| vec![("add", int(more), Value::Nil)]);
        let counter = [&changes[..], &[found("read")]].concat();
        let wrong = [
            check_slow("counter", &Counter::default(), &counter),
            check_slow("register", &Register::default(), &[numbers("write"), found("read")]),
            check_slow("fifo-queue", &FifoQueue, &[numbers("enqueue"), found("dequeue")]),
        ];
        assert!(wrong.iter().sum::<usize>() > 0, "{wrong:?}");
    }
}
