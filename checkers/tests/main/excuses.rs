//! No gap in a recording makes a correct server look violated, and none hides a violation far from it.

use crate::generate::Random;
use causet_checkers::budget::Budget;
use causet_checkers::history::commands::{INCREMENT, REMOVE, SKEW_STEP};
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, Loss, Recording, Value};
use causet_checkers::verdict::{CauseKind, Verdict};
use causet_checkers::{Clocks, Outcome, Query, prepare};

const MILLISECOND: i64 = 1_000_000;
/// The time between two commands of the server.
const TICK: i64 = 40 * MILLISECOND;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Gap {
    Loss,
    Silence,
    KeylessChange,
    Sampling,
    Retry,
    Skew,
}

struct Command {
    function: &'static str,
    input: Value,
    output: Value,
    call: i64,
    ret: i64,
    host: usize,
}

/// The commands on one key of a correct server.
#[derive(Default)]
struct Run {
    commands: Vec<Command>,
    value: Value,
    now: i64,
    losses: Vec<Loss>,
    is_sampled: bool,
    has_hosts: bool,
}

impl Run {
    /// Adds a command that overlaps no other.
    fn push(&mut self, function: &'static str, input: Value, output: Value) -> &mut Command {
        self.now += TICK;
        self.commands.push(Command { function, input, output, call: self.now, ret: self.now + 1, host: 0 });
        self.commands.last_mut().unwrap()
    }

    fn put(&mut self) -> &mut Command {
        self.value = Value::Int(self.now);
        self.push("put", self.value.clone(), Value::Nil)
    }

    fn get(&mut self) -> &mut Command {
        self.push("get", Value::Nil, self.value.clone())
    }

    /// Adds commands that overlap their neighbors.
    fn traffic(&mut self, random: &mut Random, count: usize) {
        for _ in 0..count {
            let command = match random.below(6) {
                0 | 1 => self.put(),
                2 if !self.value.is_nil() => {
                    self.value = Value::Nil;
                    self.push(REMOVE, Value::Nil, Value::Bool(true))
                }
                _ => self.get(),
            };
            command.call -= random.below(TICK as usize) as i64;
            command.ret += random.below(TICK as usize) as i64;
        }
    }

    fn pause(&mut self) {
        self.now += 100 * TICK;
    }

    /// Adds correct commands, and records them with a gap.
    fn with_gap(&mut self, gap: Gap, random: &mut Random) {
        let first = self.commands.len();
        match gap {
            Gap::Loss | Gap::Silence => {
                self.traffic(random, 8);
                for lost in self.commands.drain(first + 2..first + 5) {
                    let loss = Loss::new(lost.call, lost.ret, "a span was lost");
                    self.losses.push(Loss { is_silence: gap == Gap::Silence, ..loss });
                }
            }
            Gap::KeylessChange => {
                self.put();
                self.push("clear", Value::Nil, Value::Nil);
                self.value = Value::Nil;
                self.get();
            }
            Gap::Sampling => {
                self.traffic(random, 12);
                self.commands.retain(|_| random.chance(70));
                self.is_sampled = true;
            }
            Gap::Retry => {
                let value = self.put().input.clone();
                for _ in 0..=random.below(3) {
                    self.traffic(random, 3);
                    self.now += TICK;
                    self.value = value.clone();
                    self.commands[first].ret = self.now;
                    self.get();
                }
            }
            Gap::Skew => {
                self.traffic(random, 10);
                self.has_hosts = true;
                let offset = random.below(100) as i64 * MILLISECOND;
                for command in self.commands.iter_mut().filter(|_| random.chance(50)) {
                    command.host = 1;
                    command.call += offset;
                    command.ret += offset;
                }
            }
        }
    }

    /// Adds a stale read or a lost write.
    fn violate(&mut self, is_stale: bool) {
        self.pause();
        let old = self.put().input.clone();
        self.pause();
        self.put();
        self.pause();
        self.push("get", Value::Nil, if is_stale { old } else { Value::Nil });
        self.pause();
        self.put();
    }

    fn history(&self) -> History {
        let mut recording = Recording { is_cache: true, losses: self.losses.clone(), ..Recording::default() };
        let mut builder = HistoryBuilder::new();
        for (number, command) in self.commands.iter().enumerate() {
            let process = format!("p{number}");
            let operation = Complete {
                process: &process,
                function: command.function,
                key: if command.function == "clear" { Value::Nil } else { "k".into() },
                input: command.input.clone(),
                call: command.call,
                ret: Some(command.ret),
                completion: Completion::Ok(command.output.clone()),
            };
            builder.operation(operation).unwrap();
            if self.has_hosts {
                recording.hosts.insert(process, command.host.to_string().into());
            }
        }
        builder.finish().recorded(recording).sampled(self.is_sampled)
    }

    fn verdict(&self, query: &Query<'_>) -> Verdict {
        self.outcome(query).verdict
    }

    fn outcome(&self, query: &Query<'_>) -> Outcome {
        let history = self.history();
        let query = Query { model: Some("kv"), ..query.clone() };
        prepare(&history, &query).unwrap().check_with_clocks("linearizable", &Clocks::Exact).unwrap()
    }
}

fn within(steps: Option<u64>) -> Query<'static> {
    Query { budget: Budget { steps, ..Budget::default() }, ..Query::default() }
}

/// Whether a report calls it violated.
fn accuses(verdict: &Verdict) -> bool {
    let Verdict::Violated(examples) = verdict else { return false };
    examples.iter().any(|example| example.because.iter().all(|step| step.kind != SKEW_STEP))
}

#[test]
fn no_gap_accuses_a_correct_server_under_any_budget() {
    for gap in [Gap::Loss, Gap::Silence, Gap::KeylessChange, Gap::Sampling, Gap::Retry, Gap::Skew] {
        let mut excused = 0;
        for seed in 0..crate::sized(40, 1000) {
            let mut random = Random(seed);
            let mut run = Run::default();
            run.traffic(&mut random, 20);
            run.with_gap(gap, &mut random);
            if gap != Gap::Skew {
                run.traffic(&mut random, 4);
                run.with_gap(gap, &mut random);
            }

            for steps in [Some(1), Some(30), Some(300), Some(3000), None] {
                let verdict = run.verdict(&within(steps));
                assert!(!accuses(&verdict), "{gap:?}, seed {seed}, {steps:?} steps: {verdict:?}");
                excused += usize::from(steps.is_none() && !matches!(verdict, Verdict::Holds(_)));
            }
        }
        assert!(excused >= 3, "{gap:?} was needed only {excused} times");
    }
}

/// A sample has no place that is far from its gaps, and a change without a key reaches all that follows it.
#[test]
fn a_violation_far_from_every_gap_stays_after_any_traffic() {
    for gap in [Gap::Loss, Gap::Silence, Gap::KeylessChange, Gap::Retry, Gap::Skew] {
        for seed in 0..crate::sized(16, 400) {
            let mut random = Random(seed);
            let mut run = Run::default();
            let is_stale = seed % 2 == 0;
            let is_before_gap = gap == Gap::KeylessChange || seed % 4 == 3;

            run.traffic(&mut random, [0, 30, 600][seed as usize % 3]);
            if is_before_gap {
                run.violate(is_stale);
            }
            run.with_gap(gap, &mut random);
            run.pause();
            run.traffic(&mut random, 30);
            if !is_before_gap {
                run.violate(is_stale);
            }

            let verdict = run.verdict(&Query::default());
            assert!(accuses(&verdict), "{gap:?}, seed {seed}: {verdict:?}");
        }
    }
}

#[test]
fn a_search_that_reaches_its_limit_says_so_and_blames_nobody() {
    for (writers, expected) in [(3, "violated"), (16, "unknown")] {
        let mut run = Run::default();
        let values: Vec<Value> = (0..writers).map(|_| run.put().input.clone()).collect();
        for write in &mut run.commands {
            write.ret = run.now + 1;
        }
        for value in &values[..2] {
            run.push("get", Value::Nil, value.clone());
        }

        let verdict = run.verdict(&Query::default());
        assert_eq!(verdict.id(), expected, "{verdict:?}");
        if let Verdict::Unknown(cause) = verdict {
            assert_eq!(cause.kind, CauseKind::Steps);
            assert!(cause.detail.contains("retried") && cause.detail.contains("reached its limit"), "{cause}");
        }
    }
}

#[test]
fn the_retries_of_one_command_are_bounded() {
    for (totals, retries, expected) in [
        ([44, 45, 42], None, "violated"),
        ([44, 45, 42], Some(40), "violated"),
        ([44, 45, 42], Some(41), "unknown"),
        ([44, 45, 21], None, "unknown"),
        ([44, 45, 22], None, "violated"),
        ([44, 45, 66], None, "holds"),
        ([44, 45, 67], None, "violated"),
        ([44, 45, 47], Some(0), "violated"),
    ] {
        let mut run = Run::default();
        for total in totals {
            run.push(INCREMENT, Value::Int(1), Value::Int(total));
        }

        let options = Vec::from_iter(retries.map(|retries| ("retries".to_owned(), Value::Int(retries))));
        let verdict = run.verdict(&Query { options: &options, ..Query::default() });
        assert_eq!(verdict.id(), expected, "{totals:?} with {retries:?}");
        if let Verdict::Violated(examples) = verdict {
            let option = format!("`retries={}`", retries.unwrap_or(20));
            assert!(examples[0].because.iter().any(|step| step.text.contains(&option)), "{examples:?}");
        }
    }

    let history = Run::default().history();
    for bad in [Value::Int(-1), Value::str("many")] {
        let options = [("retries".to_owned(), bad)];
        assert!(prepare(&history, &Query { model: Some("kv"), options: &options, ..Query::default() }).is_err());
    }
}

#[test]
fn a_verdict_names_a_silence_only_if_it_needs_it() {
    for has_known_loss in [false, true] {
        let mut run = Run::default();
        run.violate(true);
        run.losses.push(Loss { is_silence: true, ..Loss::new(0, run.now - 1, "a client is silent") });
        run.losses.extend(has_known_loss.then(|| Loss::new(0, run.now, "a span was lost")));

        let Verdict::Unknown(cause) = run.verdict(&within(None)) else { panic!("it is excused") };
        assert_eq!(cause.detail.contains("silent"), !has_known_loss, "{cause:?}");
    }
}

#[test]
fn a_loss_elsewhere_hides_no_counterexample_that_skew_explains() {
    for is_loss_first in [false, true] {
        let mut run = Run { has_hosts: true, ..Run::default() };
        for is_loss in [is_loss_first, !is_loss_first] {
            if is_loss {
                let from = run.now + TICK;
                run.violate(true);
                run.losses.push(Loss::new(from, run.now, "a span was lost"));
            } else {
                let old = run.put().input.clone();
                run.put();
                run.push("get", Value::Nil, old).host = 1;
                run.put();
            }
            run.pause();
        }

        let Outcome { verdict, unknown, .. } = run.outcome(&within(None));
        assert!(matches!(verdict, Verdict::Violated(_)) && !accuses(&verdict), "{verdict:?}");
        assert_eq!(unknown, [Value::str("k")], "accepting the counterexample must not accept the loss");
    }
}
