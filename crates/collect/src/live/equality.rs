//! The live check gives each key the verdict that `causet check --until` gives it, on a simulated clock.

use super::consistency::Consistency;
use super::final_check::Undecided;
use super::summary::CheckSummary;
use crate::storage::tail::Tail;
use causet_pipeline::{CheckOptions, Context, Data, Moment};
use causet_report::outcome::{Answer, CheckResult, InputAccount, Report, Ruling};
use causet_systems::node::Random;
use causet_traces::extract::{Rule, rule_set};
use causet_traces::store::{Any, NewSpan, SpanStore, StoreBuilder};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Times are in milliseconds.
const DELAY: u64 = 1000;
const TICK: u64 = 100;
const EPOCH_NANOS: u64 = 8_000_000_000_000_000_017;
const KEYS: u64 = 4;

#[derive(Clone, Debug, Default)]
struct Call {
    id: u64,
    command: String,
    output: Option<String>,
    has_timed_out: bool,
    start: u64,
    end: u64,
    arrival: u64,
    /// Further attributes of its span.
    attributes: Vec<(&'static str, &'static str)>,
}

impl Call {
    /// One of some calls that never overlap, and arrive together.
    fn serial(id: u64, command: &str, output: Option<&str>) -> Self {
        let (command, output) = (command.to_owned(), output.map(str::to_owned));
        Self { id, command, output, start: 10 * id, end: 10 * id, arrival: TICK, ..Self::default() }
    }
}

#[derive(Clone, Copy)]
struct Traffic {
    calls: u64,
    keys: u64,
    /// The longest pause between two effects, and the longest time before and after each.
    pause: u64,
    latency: u64,
    wrong_reads: u64,
    has_late_batches: bool,
    /// Whether it has flushes, and writes that no model understands.
    has_other_commands: bool,
    /// Whether its last third has transactions of our servers, which have no key.
    has_transactions: bool,
    /// The attribute in which even and odd keys differ: their database or their server.
    split_by: Option<&'static str>,
}

/// The calls of three senders to a warm cache with few values and with TTLs, in order of their arrival.
fn calls(traffic: Traffic, random: &mut Random) -> Vec<Call> {
    let value = |random: &mut Random| ["null", "1", "2", "3"][random.below(4) as usize];
    let mut cache: Vec<(&str, u64)> = (0..traffic.keys).map(|_| (value(random), random.below(3000))).collect();
    let wrong: Vec<u64> = (0..traffic.wrong_reads).map(|_| random.below(traffic.calls)).collect();
    let (mut calls, mut now) = (Vec::new(), 1000);

    let home = |key: usize| Vec::from_iter(traffic.split_by.map(|name| (name, ["1", "2"][key % 2])));
    if traffic.split_by.is_some() {
        // Each server shows that it is writable.
        for key in 0..2 {
            let write = Call::serial(1, &format!("SET own{key} 1"), None);
            calls.push(Call { id: traffic.calls + 1 + key as u64, attributes: home(key), ..write });
        }
    }

    for id in 0..traffic.calls {
        now += 1 + random.below(traffic.pause);
        let key = random.below(traffic.keys) as usize;
        if cache[key].1 < now {
            cache[key].0 = "null";
        }

        let (mut output, mut has_timed_out) = (None, false);
        let mut attributes = home(key);
        let command = if wrong.contains(&id) || random.below(5) < 3 {
            output = Some(if wrong.contains(&id) {
                [value(random), "9"][random.below(5) as usize / 4]
            } else {
                cache[key].0
            });
            format!("GET k{key}")
        } else if traffic.has_transactions && 3 * id > 2 * traffic.calls && random.below(4) == 0 {
            cache[key] = (value(random), now + random.below(1000));
            attributes.push(("causet.op.f", "exec"));
            "EXEC".to_owned()
        } else if traffic.has_other_commands && random.below(12) == 0 {
            for flushed in (0..cache.len()).filter(|other| home(*other) == home(key)) {
                cache[flushed] = ("null", u64::MAX);
            }
            if traffic.split_by.is_some() { "FLUSHDB" } else { "FLUSHALL" }.to_owned()
        } else if traffic.has_other_commands && random.below(12) == 0 {
            cache[key] = (value(random), u64::MAX);
            [format!("EVALSHA f00 1 k{key}"), "EVALSHA f00 0".to_owned()][random.below(2) as usize].clone()
        } else {
            let (new, expires) = (value(random), random.below(5) == 0);
            has_timed_out = random.below(traffic.calls / 8) == 0;
            if !has_timed_out || random.below(2) == 0 {
                cache[key] = (new, if expires { now + 300 } else { u64::MAX });
            }
            match new {
                "null" => format!("DEL k{key}"),
                _ if expires => format!("SET k{key} {new} PX 300"),
                _ => format!("SET k{key} {new}"),
            }
        };

        let (start, end) = (now - random.below(traffic.latency), now + random.below(traffic.latency));
        let batch = [100, 300, 700][random.below(3) as usize];
        let is_late = traffic.has_late_batches && batch == 700 && end / batch % 3 == 0;
        let arrival = end.next_multiple_of(batch) + if is_late { 4 * DELAY } else { 0 };
        let output = output.map(str::to_owned);
        let call = Call { id: id + 1, command, output, has_timed_out, start, end, arrival, attributes };
        if random.below(10) == 0 {
            calls.push(Call { arrival: arrival + TICK * random.below(30), ..call.clone() });
        }
        calls.push(call);
    }
    calls.sort_by_key(|call| call.arrival);
    calls
}

fn spans(calls: &[Call]) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for call in calls {
        let mut pairs = vec![("db.system", "redis"), ("db.statement", &call.command)];
        pairs.extend(call.output.as_deref().map(|output| ("causet.op.output", output)));
        pairs.extend(call.has_timed_out.then_some(("error.type", "timeout")));
        pairs.extend(call.attributes.iter().copied());
        let pairs: Vec<_> =
            pairs.iter().map(|(key, value)| (builder.string(key), Any::Str(builder.string(value)))).collect();

        let attributes = builder.rows(&pairs);
        let (start, end) = (EPOCH_NANOS + call.start * 1_000_000, EPOCH_NANOS + call.end * 1_000_000 + 1);
        builder.span(NewSpan { trace_id: call.id.into(), id: call.id, start, end, attributes, ..NewSpan::default() });
    }
    builder.finish()
}

fn options(property: &str) -> CheckOptions {
    let rules = rule_set("database").unwrap().iter().map(|text| Rule::new(text).unwrap()).collect();
    CheckOptions {
        model: Some("kv".to_owned()),
        properties: vec![property.to_owned()],
        rules: Arc::new(rules),
        ..CheckOptions::default()
    }
}

/// What collectors report, one after the other on the same store.
#[derive(Default)]
struct Watch {
    /// By key: its violations without the corrected ones.
    standing: BTreeMap<String, i64>,
    corrections: u64,
    /// Whether the run stands for one that is too long for the final check.
    is_long: bool,
    memory_limit: Option<usize>,
    summary: CheckSummary,
}

impl Watch {
    fn note(&mut self, report: &Report) {
        if let Some(error) = report.errors.first() {
            return assert!(
                ["`EVALSHA`", "`exec`", "forgotten old writes", "forgotten a key"]
                    .iter()
                    .any(|it| error.message.contains(it)),
                "{error:?}"
            );
        }
        let is_violated = report.results[0].answer == Answer::Violated;
        *self.standing.entry(report.results[0].input.replace("live/", "")).or_default() +=
            if is_violated { 1 } else { -1 };
        self.corrections += u64::from(!is_violated);
    }

    fn run(&mut self, property: &str, calls: &[Call], from: u64, until: u64) {
        let begin = Instant::now();
        let at = |time: u64| begin + Duration::from_millis(time - from);
        let before = |time: u64| calls.partition_point(|call| call.arrival < time);

        let mut live = Consistency::new(&options(property), Duration::from_millis(DELAY), &Arc::default(), begin);
        live.began_at = (EPOCH_NANOS + from * 1_000_000 + 1) as i64;
        if self.is_long {
            live.omit_final_check(Undecided::TooManySpans);
        }
        if let Some(bytes) = self.memory_limit {
            live.monitor.set_memory_limit(bytes);
        }
        if from > 0 {
            let judged_until = self.summary.settled_until.unwrap_or(i64::MAX);
            live.resume(&Tail { spans: spans(&calls[..before(from)]), is_whole: true }, judged_until);
        }
        for time in (from..until).step_by(TICK as usize) {
            live.add(&spans(&calls[before(time)..before(time + TICK)]).into(), at(time));
            live.judge(at(time)).iter().for_each(|report| self.note(report));
        }

        live.judge(at(until)).iter().for_each(|report| self.note(report));
        self.summary = live.finish(at(until), |report| self.note(report));
        let omissions = self.summary.coverage().omissions();
        assert!(omissions.iter().all(|omission| !omission.reason.contains("unaccounted")), "{omissions:?}");
    }

    fn violated(&self) -> BTreeSet<String> {
        self.standing.iter().filter(|(_, count)| **count != 0).map(|(key, _)| key.clone()).collect()
    }
}

/// The verdict in the collector's last line.
fn ruling(summary: &CheckSummary) -> Ruling {
    Ruling::new((summary.violations > 0).then_some(Answer::Violated), vec![summary.coverage()])
}

fn check_store(property: &str, calls: &[Call], settled: Option<i64>) -> CheckResult {
    let mut data = Data::from(spans(calls));
    data.traces.push(InputAccount::default());

    let until = settled.map(|time| Moment::At(time.max(0) as u64 + 1));
    let report = causet_pipeline::check(&data, &CheckOptions { until, ..options(property) }, &Context::default());
    report.results[0].clone()
}

fn violated_keys(result: &CheckResult) -> BTreeSet<String> {
    let is_expected = |detail: &str| detail.contains("`EVALSHA`") || detail.contains("`exec`");
    assert_eq!(result.cause.as_ref().filter(|cause| !is_expected(&cause.detail)), None);
    let examples = result.counterexamples.iter();
    examples.map(|example| example.partition.as_ref().unwrap().as_str().unwrap().to_owned()).collect()
}

/// Returns the number of violated keys and of corrections.
fn compare(seed: u64, traffic: Traffic) -> [u64; 2] {
    let mut random = Random::new(seed);
    let calls = calls(traffic, &mut random);
    let last = calls.last().unwrap().arrival;

    // A run that ends before a late batch has arrived can't know it.
    let mut ends = vec![last + 2 * DELAY];
    if !traffic.has_late_batches {
        ends = (0..=random.below(3))
            .map(|_| (last / 2 + random.below(last / 2 + 2 * DELAY)).next_multiple_of(TICK))
            .collect();
        ends.sort_unstable();
    }

    let (mut watch, mut from) = (Watch::default(), 0);
    for &until in &ends {
        watch.run("linearizable", &calls, from, until);
        from = until;
    }

    let stored = &calls[..calls.partition_point(|call| call.arrival < from)];
    let result = check_store("linearizable", stored, watch.summary.settled_until);
    assert_eq!(watch.violated(), violated_keys(&result), "seed {seed}, until {ends:?}\n{result:?}\n{stored:?}");
    // The last line is about the last collector, which may have had nothing to judge.
    if watch.violated().is_empty() && watch.summary.counts.tested > 0 {
        // A transaction is never judged, so it need not settle to withhold the pass.
        let expected = if stored.iter().any(|call| call.command == "EXEC") { Answer::Unknown } else { result.answer };
        assert_eq!(ruling(&watch.summary).answer(), Some(expected), "seed {seed}");
    }
    assert!(traffic.wrong_reads > 0 || watch.violated().is_empty(), "seed {seed}: a correct cache is violated");
    assert!(traffic.has_late_batches || watch.corrections == 0, "seed {seed}: a violation was premature");
    [watch.violated().len() as u64, watch.corrections]
}

/// `CAUSET_SEED_RANGE=400..500` runs a part of the exhaustive seeds.
fn seeds(count: u64) -> std::ops::Range<u64> {
    if let Ok(range) = std::env::var("CAUSET_SEED_RANGE") {
        let (first, end) = range.split_once("..").unwrap();
        return first.parse().unwrap()..end.parse().unwrap();
    }
    0..if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { 25 * count } else { count }
}

#[test]
fn the_live_verdict_is_that_of_the_store() {
    let mut totals = [0, 0];
    // With 161 and 265, a wrong read settles after an unknown verdict on its key. With 411 and 1371, it ends
    // right before a loss. With 601, it finds the value of a write across the end of a loss. With 651, it is a miss
    // between two losses.
    for seed in seeds(60).chain([161, 265, 411, 601, 651, 1371]) {
        let pause = [40, 300][seed as usize / 6 % 2];
        let traffic = Traffic {
            calls: 120,
            keys: KEYS,
            pause,
            latency: 100,
            wrong_reads: seed % 2 * 4,
            has_late_batches: seed % 3 == 0,
            has_other_commands: seed % 5 < 2,
            has_transactions: false,
            split_by: [None, Some("db.namespace"), Some("server.address")][seed as usize / 20 % 3],
        };
        let [violated, corrected] = compare(seed, traffic);
        totals = [totals[0] + violated, totals[1] + corrected];
    }
    assert!(totals.iter().all(|total| *total > 10), "{totals:?}");
}

#[test]
fn so_is_the_verdict_beside_transactions_without_a_key() {
    let traffic = |seed: u64| Traffic {
        calls: 120,
        keys: KEYS,
        pause: [40, 300][seed as usize / 6 % 2],
        latency: 100,
        wrong_reads: seed % 2 * 4,
        has_late_batches: seed.is_multiple_of(3),
        has_other_commands: false,
        has_transactions: true,
        split_by: None,
    };
    let violated: u64 = seeds(24).map(|seed| compare(seed, traffic(seed))[0]).sum();
    assert!(violated > 0, "the reads before the first transaction are still judged");
}

#[test]
fn so_is_the_verdict_on_a_key_that_is_never_idle() {
    let traffic = |wrong_reads| Traffic {
        calls: 1500,
        keys: 1,
        pause: 2,
        latency: 8,
        wrong_reads,
        has_late_batches: false,
        has_other_commands: false,
        has_transactions: false,
        split_by: None,
    };
    let violated: u64 = seeds(4).map(|seed| compare(seed, traffic(seed % 2 * 12))[0]).sum();
    assert!(violated > 0);
}

#[test]
fn a_timeout_waits_only_for_what_looks_wrong() {
    for (found, has_late_delete, waits, violations) in
        [("1", false, 0, 0), ("null", true, DELAY, 0), ("null", false, DELAY, 1)]
    {
        let begin = Instant::now();
        let timeout = begin + Duration::from_millis(TICK);
        let mut live = Consistency::new(&options("linearizable"), Duration::from_millis(DELAY), &Arc::default(), begin);
        live.began_at = EPOCH_NANOS as i64;
        live.add(&spans(&[Call::serial(1, "SET k 1", None), Call::serial(3, "GET k", Some(found))]).into(), timeout);
        assert!(live.judge(timeout).is_empty());
        assert_eq!(live.time_out(timeout), Duration::from_millis(waits));

        let end = timeout + Duration::from_millis(waits);
        if has_late_delete {
            live.add(&spans(&[Call::serial(2, "DEL k", None)]).into(), end);
        }
        live.judge(end);
        let summary = live.finish(end, |_| {});
        assert_eq!((summary.violations, summary.unsettled), (violations, 0), "{found}, {has_late_delete}");
    }
}

#[test]
fn an_unknown_write_withholds_the_pass_wherever_it_is() {
    for unknown in ["EVALSHA f00 1 n", "EVALSHA f00 1 other", "EVALSHA f00 0"] {
        for id in [1, 3, 5] {
            let calls = [
                Call::serial(2, "SET n 1", None),
                Call::serial(4, "GET n", Some("1")),
                Call::serial(id, unknown, None),
            ];
            let mut watch = Watch::default();
            watch.run("linearizable", &calls, 0, 2 * DELAY);

            assert_eq!(check_store("linearizable", &calls, None).answer, Answer::Unknown);
            assert_eq!(ruling(&watch.summary).answer(), Some(Answer::Unknown), "{unknown} as call {id}");
        }
    }
}

#[test]
fn only_a_violation_that_needs_a_forgotten_write_is_unknown() {
    const WRITES: u64 = 2100;

    let call = |id: u64, process, command: &str, output: Option<u64>| Call {
        start: id,
        end: id,
        arrival: if id <= 2 * WRITES + 1 { 5 * DELAY } else { 7 * DELAY },
        attributes: vec![("causet.op.process", process)],
        ..Call::serial(id, command, output.map(|value| value.to_string()).as_deref())
    };

    for seed in seeds(3) {
        let mut random = Random::new(seed);
        let lag = random.below(100);
        let mut calls = Vec::new();
        for value in 1..=WRITES {
            calls.push(call(2 * value, "writer", &format!("SET k {value}"), None));
            calls.push(call(2 * value + 1, "reader", "GET k", Some(value.saturating_sub(lag).max(1))));
        }

        // Another client may see very old values, of which the start could explain one. The writer must see its last one.
        let (is_very_stale, is_wrong) = (seed % 3 > 0, seed % 3 == 2);
        let old = if is_very_stale { 2 + random.below(500) } else { WRITES };
        calls.push(call(6499, "other", "GET k", Some(old - 1)));
        calls.push(call(6500, "other", "GET k", Some(old)));
        calls.push(call(6501, "writer", "GET k", Some(WRITES - u64::from(is_wrong))));

        let mut watch = Watch { is_long: true, ..Watch::default() };
        watch.run("causal", &calls, 0, 9 * DELAY);
        let stored = check_store("causal", &calls, None).answer;
        assert_eq!(stored, if is_wrong { Answer::Violated } else { Answer::Holds }, "seed {seed}");

        let live = ruling(&watch.summary);
        let ground = live.ground().unwrap();
        let expected = if is_very_stale && !is_wrong { Answer::Unknown } else { stored };
        assert_eq!(live.answer(), Some(expected), "seed {seed}: {ground}");
        assert!(ground.contains("overflow") && ground.contains("each key was checked alone"), "{ground}");
    }
}

#[test]
fn a_missing_parent_never_gives_a_plain_pass() {
    let span = |id: u64, parent: u64, attributes: &[(&str, &str)]| {
        let mut builder = StoreBuilder::new();
        let pairs: Vec<_> =
            attributes.iter().map(|(key, value)| (builder.string(key), Any::Str(builder.string(value)))).collect();
        let attributes = builder.rows(&pairs);
        let start = EPOCH_NANOS + id * 10_000_000;
        builder.span(NewSpan { trace_id: 1, id, parent, start, end: start + 9, attributes, ..NewSpan::default() });
        builder.finish()
    };

    for (parent, is_long, expected) in
        [(1, false, Answer::Holds), (9, false, Answer::Unknown), (9, true, Answer::Holds)]
    {
        let begin = Instant::now();
        let mut live = Consistency::new(&CheckOptions::default(), Duration::from_millis(DELAY), &Arc::default(), begin);
        if is_long {
            live.omit_final_check(Undecided::TooManySpans);
        }
        live.add(&span(1, 0, &[("causet.op.f", "write"), ("causet.op.input", "1")]).into(), begin);
        live.add(&span(2, 0, &[("causet.op.f", "read"), ("causet.op.output", "1")]).into(), begin);
        live.add(&span(3, parent, &[]).into(), begin);

        let ruling = ruling(&live.finish(begin + Duration::from_millis(2 * DELAY), |_| {}));
        assert_eq!(ruling.answer(), Some(expected), "{parent}, {is_long}");
        assert_eq!(ruling.ground().unwrap().contains("missing"), parent == 9);
    }
}

#[test]
fn a_lock_that_is_held_twice_is_found_across_segments() {
    for (lifetime, has_release, is_violated) in [(60_000, false, true), (60_000, true, false), (3000, false, false)] {
        let acquire = format!("SET k a NX PX {lifetime}");
        let between = if has_release { "EVALSHA f00 1 k" } else { "PING" };
        let steps = [(&*acquire, "true"), (between, "1"), ("GET k", "a"), (&acquire, "null"), (&acquire, "true")];
        let calls = (1..).zip(steps).map(|(id, (command, output))| {
            let time = 2 * DELAY * id;
            Call { start: time, end: time, arrival: time, ..Call::serial(id, command, Some(output)) }
        });

        let mut watch = Watch { is_long: true, ..Watch::default() };
        watch.run("linearizable", &Vec::from_iter(calls), 0, 14 * DELAY);
        assert_eq!(watch.violated().len(), usize::from(is_violated), "{lifetime} {has_release}");
    }
}

/// Watches some calls, then more short-lived keys than fit into the memory, and then further calls.
fn across_an_eviction(before: &[Call], after: &[(&str, Option<&str>)]) -> Watch {
    const SESSIONS: u64 = 200;
    let mut calls = before.to_vec();
    let mut add = |command: &str, output: Option<&str>, time: u64| {
        let call = Call::serial(calls.len() as u64 + 1, command, output);
        calls.push(Call { start: time, end: time, arrival: time, ..call });
    };

    for session in 0..SESSIONS {
        let time = 3 * DELAY + 100 * session;
        add(&format!("SET session:{session} 1 EX 60"), None, time);
        add(&format!("GET session:{session}"), Some("1"), time + 5);
    }
    let resumed = 4 * DELAY + 100 * SESSIONS;
    for (step, (command, output)) in (0..).zip(after) {
        add(command, *output, resumed + 10 * step);
    }

    let mut watch = Watch { is_long: true, memory_limit: Some(200 << 10), ..Watch::default() };
    watch.run("linearizable", &calls, 0, resumed + 12 * DELAY);
    assert!(watch.summary.counts.overflows > SESSIONS / 2, "{:?}", watch.summary.counts);
    watch
}

#[test]
fn what_the_memory_limit_forgot_is_neither_a_pass_nor_a_violation() {
    let written = [Call::serial(1, "SET k 1", None), Call::serial(2, "SET k 2", None)];
    let timed_out = [Call { has_timed_out: true, ..Call::serial(1, "SET k 1", None) }];
    let (overwrite, old_read) = (("SET k 3", None), ("GET k", Some("1")));

    for (before, after, expected) in [
        // Keys that never return, or that are written before they are read, need no past.
        (&written[..], &[][..], Answer::Holds),
        (&written, &[overwrite, ("GET k", Some("3"))], Answer::Holds),
        (&written, &[("GET new", Some("1"))], Answer::Holds),
        // Only the forgotten writes could refute this read, or explain that one.
        (&written, &[old_read], Answer::Unknown),
        (&timed_out, &[overwrite, old_read], Answer::Unknown),
        // These violations need nothing that was forgotten.
        (&written, &[overwrite, ("SET k 4", None), ("GET k", Some("3"))], Answer::Violated),
        (&timed_out, &[("SET j 1", None), ("GET j", Some("null"))], Answer::Violated),
    ] {
        let ruling = ruling(&across_an_eviction(before, after).summary);
        assert_eq!(ruling.answer(), Some(expected), "{before:?}, {after:?}: {:?}", ruling.ground());
    }
}

#[test]
fn keys_keep_getting_verdicts_while_more_wait_than_fit() {
    const ROUNDS: u64 = 10;
    const KEYS_IN_A_DELAY: u64 = 200;

    let mut calls = Vec::new();
    for key in 0..ROUNDS * KEYS_IN_A_DELAY {
        let arrival = 3 * DELAY + key * DELAY / KEYS_IN_A_DELAY;
        for (step, command, output) in [(2, format!("SET {key} 1"), None), (0, format!("GET {key}"), Some("1"))] {
            let call = Call::serial(calls.len() as u64 + 1, &command, output);
            calls.push(Call { start: arrival - step, end: arrival - step, arrival, ..call });
        }
    }
    let mut watch = Watch { is_long: true, memory_limit: Some(200 << 10), ..Watch::default() };
    watch.run("linearizable", &calls, 0, (ROUNDS + 6) * DELAY);

    // About a third of the waiting keys fit.
    let counts = &watch.summary.counts;
    assert!(counts.checked > calls.len() as u64 / 5, "{counts:?}");
    assert_eq!(counts.checked + counts.forgotten, calls.len() as u64);
    assert_eq!(ruling(&watch.summary).answer(), Some(Answer::Unknown));
}

#[test]
fn a_correct_cache_is_never_violated_under_any_memory_limit() {
    let mut overflows = 0;
    for seed in seeds(24) {
        let traffic = Traffic {
            calls: 200,
            keys: 16,
            pause: [40, 300][seed as usize % 2],
            latency: 100,
            wrong_reads: 0,
            has_late_batches: false,
            has_other_commands: seed % 3 == 0,
            has_transactions: false,
            split_by: None,
        };
        let calls = calls(traffic, &mut Random::new(seed));

        let mut watch = Watch { is_long: true, memory_limit: Some((8 << 10) << (seed / 2 % 4)), ..Watch::default() };
        watch.run("linearizable", &calls, 0, calls.last().unwrap().arrival + 2 * DELAY);
        assert!(watch.standing.is_empty(), "seed {seed}: {:?}", watch.standing);
        overflows += watch.summary.counts.overflows;
    }
    assert!(overflows > 100, "only {overflows} keys were forgotten");
}
