//! A monitor that begins in the middle and gets operations late finds violations, and none that a whole history lacks.

use crate::generate::{Random, Use};
use causet_checkers::Query;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Value};
use causet_checkers::models::{self, Call, Counter, FifoQueue, Kv, Model, ModelEntry, Mutex, MutexKind, Register, Set};
use causet_checkers::online::{Monitor, MonitorEvent, Reporter};
use causet_checkers::verdict::Verdict;
use std::time::Duration;

/// How late operations are at most, and how long most operations take at most, in nanoseconds.
const DELAY: u64 = 1_000;
const OPERATIONS: usize = 300;

fn below(random: &mut Random, end: u64) -> u64 {
    random.next() % end
}

/// What a client did, the client, and the times of the call and the return.
type Operation = (Use, u64, u64, u64);

/// A right history of four clients: random functions, each with one of its possible results. Some operations take up to
/// `longest`.
fn history<M: Model>(model: &M, functions: &[Vec<Use>], longest: u64, random: &mut Random) -> Vec<Operation> {
    let (mut state, mut free, mut history) = (model.initial(), [1_u64; 4], Vec::new());
    // Operations are in the order in which they take effect.
    let mut effect = 1;
    while history.len() < OPERATIONS {
        let client = below(random, 4);
        if free[client as usize] > effect + DELAY && free.iter().any(|free| *free <= effect) {
            continue;
        }
        effect = effect.max(free[client as usize] + 1) + below(random, 60);
        let uses = &functions[random.below(functions.len())];
        let first = random.below(uses.len());
        let possible = uses.iter().cycle().skip(first).take(uses.len()).find_map(|used| {
            let (function, input, output) = used;
            let call = Call { function, input, output: Some(output), process: client as u32 };
            let mut next = Vec::new();
            model.step(&state, &model.parse(&call).unwrap(), &mut next);
            Some((used.clone(), next.pop()?))
        });
        let Some((used, next)) = possible else { continue };
        state = next;
        let longest = if below(random, 20) == 0 { longest } else { 50 };
        let call = effect.saturating_sub(below(random, longest)).max(free[client as usize]);
        let ret = effect + below(random, longest);
        free[client as usize] = ret + 1;
        history.push((used, client, call, ret));
    }
    history
}

fn recorded<'a>(operations: impl IntoIterator<Item = (usize, &'a Operation)>) -> History {
    let mut builder = HistoryBuilder::new();
    for (at, ((function, input, output), client, call, ret)) in operations {
        let (process, input, completion) = (&client.to_string(), input.clone(), Completion::Ok(output.clone()));
        let (key, call, ret) = (Value::Nil, *call as i64, Some(*ret as i64));
        builder.set_position(at as u64);
        builder.operation(Complete { process, function, key, input, call, ret, completion }).unwrap();
    }
    builder.finish()
}

/// Checks a model. A report is the end of a violation, or `None`.
struct Linearizable(&'static ModelEntry);

impl Reporter for Linearizable {
    type Report = Option<i64>;

    fn check(&self, key: &Value, history: History) -> Result<Option<i64>, String> {
        let budget = Budget { steps: Some(50_000), ..Budget::default() };
        let outcome = causet_checkers::check(&history, &Query { model: Some(self.0.id), budget, ..Query::default() });
        Ok(self.report(key, self.0.id, &history, &outcome.unwrap().verdict))
    }

    fn report(&self, _: &Value, _: &'static str, history: &History, verdict: &Verdict) -> Option<i64> {
        let Verdict::Violated(examples) = verdict else { return None };
        let times = examples[0].operations.iter().map(|&index| history.time_ns(index as usize).unwrap());
        times.map(|(call, ret)| if ret == i64::MAX { call } else { ret }).max()
    }

    fn retraction(&self, end: &Option<i64>) -> Option<(&'static ModelEntry, i64, Option<i64>)> {
        end.map(|end| (self.0, end, None))
    }
}

/// What a monitor reports that starts at some time in the middle.
fn collect(model: &str, history: &[Operation], start: u64, random: &mut Random) -> Vec<Option<i64>> {
    let (model, at) = (models::find(model).unwrap(), |time| Duration::from_nanos(time - start));
    let mut monitor = Monitor::new(Linearizable(model), Some(model), &[], &["linearizable".into()], at(start + DELAY));
    let mut arriving: Vec<_> = history.iter().enumerate().map(|one| (one.1.3 + below(random, DELAY), one)).collect();
    arriving.sort_by_key(|(time, _)| *time);
    let (mut reports, mut now) = (Vec::new(), start);
    let end = arriving.last().map_or(0, |(time, _)| time + 10 * DELAY);
    let mut arriving = arriving.into_iter().skip_while(|(time, _)| *time < start).peekable();
    while now < end {
        now += below(random, DELAY / 2);
        while let Some((time, operation)) = arriving.next_if(|(time, _)| *time <= now) {
            monitor.add(&recorded([operation]), |id| id, at(time));
        }
        reports.extend(monitor.judge(at(now)).0.into_iter().map(|event| match event {
            MonitorEvent::Report(report) => report,
            other => panic!("{}: {other:?}", model.id),
        }));
    }
    reports
}

/// Checks right histories, and the same with one wrong operation.
fn check<M: Model>(id: &str, model: &M, functions: &[Vec<Use>], wrong: impl Fn(&Use) -> Use) {
    let (mut found, cases) = (0, 15);
    for seed in 0..cases {
        let mut random = Random(seed);
        let mut history = history(model, functions, DELAY / 2, &mut random);
        let start = below(&mut random, 3000);
        let reports = collect(id, &history, start, &mut random);
        assert!(reports.is_empty(), "{id}, case {seed}: {reports:#?}");
        let operation = &mut history[OPERATIONS * 4 / 5].0;
        *operation = wrong(operation);
        let reports = collect(id, &history, start, &mut random);
        found += u64::from(reports.iter().any(Option::is_some));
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

/// Checks right histories in which some operations take longer than others may be late. Returns how many looked wrong
/// for a while.
fn check_slow<M: Model>(id: &str, model: &M, functions: &[Vec<Use>]) -> usize {
    let looked_wrong = |seed: &u64| {
        let mut random = Random(*seed);
        let mut history = history(model, functions, 20 * DELAY, &mut random);
        if id == "fifo-queue" {
            number_elements(&mut history);
        }
        let reports = collect(id, &history, 0, &mut random);
        let last = reports.last();
        assert!(last.is_none_or(Option::is_none), "{id}, case {seed}: {last:#?}");
        last.is_some()
    };
    (0..crate::sized(3, 8)).filter(looked_wrong).count()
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

/// Whether a monitor and a check of the whole history find a violation in operations that run one after the other.
fn verdicts(id: &str, uses: impl IntoIterator<Item = Use>) -> [bool; 2] {
    let history: Vec<Operation> = (1..).zip(uses).map(|(at, used)| (used, 0, at * DELAY, at * DELAY + 10)).collect();
    let whole = Linearizable(models::find(id).unwrap()).check(&Value::Nil, recorded(history.iter().enumerate()));
    [collect(id, &history, 0, &mut Random(0)).iter().any(Option::is_some), whole.unwrap().is_some()]
}

#[test]
fn a_change_that_returned_false_was_refused() {
    let (int, nil, refused) = (Value::Int, || Value::Nil, || Value::Bool(false));
    for is_wrong in [false, true] {
        let sums = (0..5).map(|_| ("read", nil(), int(0)));
        let counter = sums.chain([("add", int(5), refused()), ("read", nil(), int(if is_wrong { 5 } else { 0 }))]);
        assert_eq!(verdicts("counter", counter), [is_wrong; 2]);

        let turns = ["acquire", "release"].into_iter().cycle().take(7).map(|function| (function, nil(), nil()));
        let last = if is_wrong { "acquire" } else { "release" };
        assert_eq!(
            verdicts("mutex", turns.chain([("acquire", nil(), refused()), (last, nil(), nil())])),
            [is_wrong; 2]
        );

        // So many that old operations are forgotten, which must not happen at a refused write.
        let writes = (1..300).map(|value| ("write", int(value), if value == 1 { nil() } else { refused() }));
        let read = ("read", nil(), if is_wrong { nil() } else { int(1) });
        assert_eq!(verdicts("register", writes.chain([read])), [is_wrong; 2]);
    }
    // The `add` of a set returns `false` if the value is there already.
    let adds =
        (0..5).map(|value| ("add", int(value), true.into())).chain([("read", nil(), Value::list((0..5).map(int)))]);
    assert_eq!(verdicts("set", adds.chain([("add", int(9), refused())])), [true; 2]);
}

#[test]
fn a_write_from_before_the_start_excuses_only_the_reads_that_may_have_seen_it() {
    let write = |value| ("write", Value::Int(value), Value::Nil);
    let read = |value| ("read", Value::Nil, Value::Int(value));
    let model = models::find("register").unwrap();

    for (uses, start, is_violated) in [
        (vec![write(1), read(7)], 0, false),
        (vec![write(1), read(7)], 3 * DELAY, true),
        (vec![write(1), write(2), read(1)], 0, true),
        (vec![write(1), read(7), write(2), read(1)], 0, true),
    ] {
        let properties = ["linearizable".to_owned()];
        let mut monitor = Monitor::new(Linearizable(model), Some(model), &[], &properties, Duration::from_nanos(DELAY));
        let calls = (start..).step_by(10);
        let operations: Vec<Operation> =
            uses.into_iter().zip(calls).map(|(used, call)| (used, 0, call, call + 5)).collect();
        monitor.add(&recorded(operations.iter().enumerate()), |at| at, Duration::from_nanos(start + 50));

        let (events, counts) = monitor.judge(Duration::from_nanos(20 * DELAY));
        assert!(events.iter().all(|event| matches!(event, MonitorEvent::Report(Some(_)))), "{events:?}");
        assert_eq!((!events.is_empty(), counts.unchecked == 0), (is_violated, is_violated), "{operations:?}");
    }
}

/// A part is not the whole: whenever a violation happens and the monitor ends, it is reported, or counted as not checked.
#[test]
fn no_violation_is_passed_over_in_silence() {
    let read = ("read", Value::Nil, Value::Int(0));
    let counter = [read.clone(), ("add", Value::Int(1), Value::Nil), read];
    let enqueue = |element| ("enqueue", Value::Int(element), Value::Nil);
    let queue = [enqueue(1), enqueue(2), ("dequeue", Value::Nil, Value::Int(2)), enqueue(3)];

    for (id, uses) in [("counter", &counter[..]), ("fifo-queue", &queue[..])] {
        for (start, rest) in (1..20).flat_map(|start| (0..4).map(move |rest| (start * DELAY / 4, rest * DELAY))) {
            let model = models::find(id).unwrap();
            let properties = ["linearizable".to_owned()];
            let mut monitor =
                Monitor::new(Linearizable(model), Some(model), &[], &properties, Duration::from_nanos(DELAY));
            let calls = (start..).step_by(10);
            let operations: Vec<Operation> =
                uses.iter().zip(calls).map(|(used, call)| (used.clone(), 0, call, call + 5)).collect();
            monitor.add(&recorded(operations.iter().enumerate()), |at| at, Duration::from_nanos(start + 50));

            let end = Duration::from_nanos(start + 50 + rest);
            let (events, counts) = monitor.judge(end);
            let is_found = events.iter().any(|event| matches!(event, MonitorEvent::Report(Some(_))));
            assert_eq!(is_found, counts.early + monitor.waiting(end) == 0, "{id} at {start}, for {rest}");
            assert!(is_found || start <= 2 * DELAY || rest < 2 * DELAY, "{id} at {start}, for {rest}");
        }
    }
}
