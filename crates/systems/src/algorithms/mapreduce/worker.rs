//! A worker: executes one task at a time, and keeps the output of its map tasks for reduce tasks.

use super::external::{MARK, Order};
use super::{Attempt, COORDINATOR, Message, Out, Pairs, Task, Words, mutants, pace, partition, words_of};
use crate::node::{MILLISECOND, NodeId, Setup, Timer, codec};
use std::collections::BTreeMap;

/// The interval of heartbeats.
const BEAT: u64 = 15 * MILLISECOND;
/// After this time, a reduce task repeats its requests for map output.
const AGAIN: u64 = 10 * MILLISECOND;
/// After this many repetitions, map output counts as lost.
const MOST_TRIES: u32 = 4;
/// The number of words in a piece of output.
const PIECE: usize = 8;
/// One task in this many takes much longer, as if its machine had a bad disk (§3.6).
const STRAGGLERS: u64 = 25;

/// A worker.
pub struct Worker {
    setup: Setup,
    partitions: u64,
    combines: bool,
    task_time: u64,
    /// The factor for all waiting times.
    pace: u64,
    incarnation: u64,
    /// The output of map tasks, by partition. It is not durable.
    outputs: BTreeMap<Attempt, Vec<Pairs>>,
    runs: Option<Run>,
}

struct Run {
    attempt: Attempt,
    work: Work,
}

enum Work {
    Map { text: String },
    Reduce { sources: Vec<(NodeId, Attempt)>, found: BTreeMap<u64, Pairs>, tries: u32 },
}

impl Worker {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            partitions: setup.number(&super::ABOUT, "reduces"),
            combines: setup.option(&super::ABOUT, "combiner") == "on",
            task_time: setup.time(&super::ABOUT, "task-time"),
            pace: pace(setup),
            incarnation: 0,
            outputs: BTreeMap::new(),
            runs: None,
        }
    }

    pub(super) fn start(&mut self, out: &mut Out<'_>) {
        self.incarnation = out.random().next();
        self.beat(out);
    }

    fn beat(&mut self, out: &mut Out<'_>) {
        let runs = self.runs.as_ref().map(|run| run.attempt);
        out.send(COORDINATOR, Message::Heartbeat { incarnation: self.incarnation, runs });
        out.set_timer(Timer::new("beat"), BEAT * self.pace);
    }

    /// What the environment has to execute for the present task, if that is one on files.
    fn order(&self) -> Option<Order> {
        let Run { attempt: Attempt { task, number, .. }, work } = self.runs.as_ref()?;
        match (work, task) {
            (Work::Map { text }, _) => {
                let line = text.strip_prefix(MARK)?.to_owned();
                Some(Order::Map { attempt: *number, line, partitions: self.partitions })
            }
            (Work::Reduce { found, .. }, Task::Reduce(partition) | Task::Map(partition)) => {
                let file = |(name, size): &(String, u64)| Some((name.strip_prefix(MARK)?.to_owned(), *size));
                let inputs: Pairs = found.values().flatten().map(file).collect::<Option<_>>()?;
                (!inputs.is_empty()).then_some(Order::Reduce { attempt: *number, partition: *partition, inputs })
            }
        }
    }

    /// The environment has executed a task. Without a result, the coordinator notices that the worker is idle.
    pub(super) fn executed(&mut self, name: &str, result: Option<&[u8]>, out: &mut Out<'_>) {
        if self.order().is_none_or(|order| order.name() != name) {
            return;
        }
        let Some(Run { attempt, work }) = self.runs.take() else { return };
        let Some(Ok((files, _))) = result.map(codec::decode::<Pairs>) else { return };
        if let Work::Map { .. } = work {
            let marked = files.into_iter().map(|(name, size)| vec![(format!("{MARK}{name}"), size)]);
            self.outputs.insert(attempt, marked.collect());
            out.send(COORDINATOR, Message::Mapped { attempt });
        } else {
            out.send(COORDINATOR, Message::Output { attempt, piece: 0, pieces: 1, words: files.into_iter().collect() });
        }
    }

    /// Begins the present task.
    fn work(&mut self, out: &mut Out<'_>) {
        if let Some(order) = self.order() {
            return out.load_blob(order.name());
        }
        if self.task_time == 0 {
            return self.done(out);
        }
        let usual = out.random().between(MILLISECOND, self.task_time);
        let takes = if out.random().below(STRAGGLERS) == 0 { 60 * usual } else { usual };
        out.set_timer(Timer::new("work"), takes);
    }

    pub(super) fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        match message {
            Message::Map { attempt, text, oldest } => {
                self.outputs.retain(|of, _| of.job >= oldest);
                self.runs = Some(Run { attempt, work: Work::Map { text } });
                self.work(out);
            }
            Message::Reduce { attempt, sources } => {
                self.runs = Some(Run { attempt, work: Work::Reduce { sources, found: BTreeMap::new(), tries: 0 } });
                out.cancel_timer(Timer::new("work"));
                self.gather(out);
            }
            Message::Fetch { of, by } => {
                let Task::Reduce(partition) = by.task else { return };
                let output = self.outputs.get(&of).and_then(|output| output.get(partition as usize));
                out.send(from, Message::Shuffled { of, by, pairs: output.cloned() });
            }
            Message::Shuffled { of, by, pairs } => self.shuffled(of, by, pairs, out),
            _ => {}
        }
    }

    fn shuffled(&mut self, of: Attempt, by: Attempt, pairs: Option<Pairs>, out: &mut Out<'_>) {
        let Some(Run { attempt, work: Work::Reduce { sources, found, .. } }) = &mut self.runs else { return };
        let Some(at) = sources.iter().position(|(_, source)| *source == of).filter(|_| *attempt == by) else { return };
        let pairs = match pairs {
            None if self.setup.has(&mutants::MISSING_IS_EMPTY) => Pairs::new(),
            None => return self.missing(of, out),
            Some(pairs) => pairs,
        };
        if found.insert(at as u64, pairs).is_none() && found.len() == sources.len() {
            self.gather(out);
        }
    }

    /// Asks for the map output that has not arrived; if all has, the task can begin.
    fn gather(&mut self, out: &mut Out<'_>) {
        let Some(Run { attempt, work: Work::Reduce { sources, found, .. } }) = &self.runs else { return };
        if found.len() == sources.len() {
            out.note("shuffled", [("job", attempt.job.into()), ("maps", (found.len() as u64).into())]);
            out.cancel_timer(Timer::new("fetch"));
            return self.work(out);
        }
        for (at, (worker, of)) in (0..).zip(sources) {
            if !found.contains_key(&at) {
                out.send(*worker, Message::Fetch { of: *of, by: *attempt });
            }
        }
        out.set_timer(Timer::new("fetch"), AGAIN * self.pace);
    }

    /// Map output is lost: the coordinator has to execute the map task again, and then this one.
    fn missing(&mut self, of: Attempt, out: &mut Out<'_>) {
        if let Some(run) = self.runs.take() {
            out.send(COORDINATOR, Message::Missing { of, by: run.attempt });
            out.cancel_timer(Timer::new("fetch"));
        }
    }

    pub(super) fn timer(&mut self, name: &str, out: &mut Out<'_>) {
        match name {
            "beat" => self.beat(out),
            "work" => self.done(out),
            _ => {
                let Some(Run { work: Work::Reduce { sources, found, tries }, .. }) = &mut self.runs else { return };
                *tries += 1;
                let lacking = (0..).zip(sources.iter()).find(|(at, _)| !found.contains_key(at));
                match lacking {
                    Some((_, (_, of))) if *tries > MOST_TRIES => {
                        let of = *of;
                        self.missing(of, out);
                    }
                    _ => self.gather(out),
                }
            }
        }
    }

    /// The task has taken its time: its output is complete.
    fn done(&mut self, out: &mut Out<'_>) {
        let Some(Run { attempt, work }) = self.runs.take() else { return };
        match work {
            Work::Map { text } => {
                let output = self.map(&text);
                self.outputs.insert(attempt, output);
                out.send(COORDINATOR, Message::Mapped { attempt });
            }
            Work::Reduce { found, .. } => {
                let words = self.reduce(found.into_values().flatten());
                let all: Vec<(String, u64)> = words.into_iter().collect();
                let pieces = all.chunks(PIECE).len().max(1) as u64;
                for piece in 0..pieces {
                    let words = all.iter().skip(piece as usize * PIECE).take(PIECE).cloned().collect();
                    out.send(COORDINATOR, Message::Output { attempt, piece, pieces, words });
                }
            }
        }
    }

    /// Emits each word, by partition. The combiner adds up the occurrences of a word before they travel.
    fn map(&self, text: &str) -> Vec<Pairs> {
        let mut output = vec![Pairs::new(); self.partitions as usize];
        let mut emit = |word: String, count: u64| {
            let mut at = partition(&word, self.partitions);
            if self.setup.has(&mutants::UNSTABLE_PARTITION) {
                at = (at + u64::from(self.setup.me.0)) % self.partitions;
            }
            output[at as usize].push((word, count));
        };
        if self.combines {
            let mut words = Words::new();
            words_of(text).for_each(|word| *words.entry(word).or_default() += 1);
            words.into_iter().for_each(|(word, count)| emit(word, count));
        } else {
            words_of(text).for_each(|word| emit(word, 1));
        }
        output
    }

    fn reduce(&self, pairs: impl Iterator<Item = (String, u64)>) -> Words {
        let mut words = Words::new();
        for (word, count) in pairs {
            *words.entry(word).or_default() += if self.setup.has(&mutants::COUNTS_PAIRS) { 1 } else { count };
        }
        words
    }
}
