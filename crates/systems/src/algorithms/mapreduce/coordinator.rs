//! The coordinator: assigns tasks to workers, and executes them again if workers are lost or slow.
//!
//! The first attempt that ends counts, and later ones are ignored. So a task can always be executed once more.

use super::external::MARK;
use super::{ABOUT, Attempt, Event, Message, Out, Record, Task, Words, mutants, pace, words_of};
use crate::node::{MILLISECOND, NodeId, Setup, SpanToken, Timer};
use std::collections::BTreeMap;

/// The interval at which the coordinator looks for lost workers and slow tasks.
const CHECK: u64 = 10 * MILLISECOND;
/// A worker without a heartbeat for this time is lost.
const LOST: u64 = 80 * MILLISECOND;
/// An assignment that the worker's heartbeats don't mention after this time did not arrive.
const ARRIVES: u64 = 40 * MILLISECOND;
/// A task that runs longer than this gets a backup attempt at an idle worker (§3.6).
const SLOW: u64 = 30 * MILLISECOND;
/// The log is rewritten when it has this many records, and twice as many as its jobs need.
const MOST_RECORDS: usize = 300;

/// The state of a task.
#[derive(Clone, Debug, Default)]
struct Progress {
    /// The attempts in progress: worker, number and start.
    runs: Vec<(NodeId, u64, u64)>,
    /// For map tasks: the attempt that counts, and the worker that has its output.
    output: Option<(NodeId, Attempt)>,
}

struct Job {
    client: NodeId,
    request: u64,
    span: Option<SpanToken>,
    text: String,
    /// The parts of the text.
    splits: Vec<String>,
    maps: Vec<Progress>,
    reduces: Vec<Progress>,
    /// The committed output of each reduce task.
    committed: BTreeMap<u64, Words>,
}

impl Job {
    fn is_done(&self) -> bool {
        self.committed.len() == self.reduces.len()
    }

    fn progress(&mut self, task: Task) -> Option<&mut Progress> {
        match task {
            Task::Map(at) => self.maps.get_mut(at as usize),
            Task::Reduce(at) => self.reduces.get_mut(at as usize),
        }
    }
}

struct Member {
    incarnation: u64,
    heard: u64,
    runs: Option<(Attempt, u64)>,
}

/// The coordinator.
#[derive(Default)]
pub struct Coordinator {
    setup: Setup,
    pace: u64,
    reduces: u64,
    split: usize,
    jobs: BTreeMap<u64, Job>,
    last_job: u64,
    last_attempt: u64,
    workers: BTreeMap<NodeId, Member>,
    /// The pieces of output that have arrived, by attempt.
    pieces: BTreeMap<Attempt, BTreeMap<u64, Words>>,
    logged: usize,
    /// What happened in the last step.
    pub(super) step: Vec<Event>,
}

impl Coordinator {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            pace: pace(setup),
            reduces: setup.number(&ABOUT, "reduces"),
            split: setup.number(&ABOUT, "split") as usize,
            ..Self::default()
        }
    }

    /// Continues with the jobs in the log. Their map tasks are executed again.
    pub(super) fn start(&mut self, records: Vec<Record>, out: &mut Out<'_>) {
        self.logged = records.len();
        for record in records {
            match record {
                Record::Submitted { job, client, request, text } => self.add(job, (client, request), text),
                Record::Committed { job, partition, words } => {
                    if let Some(job) = self.jobs.get_mut(&job) {
                        job.committed.insert(partition, words);
                    }
                }
            }
        }
        self.last_attempt = out.random().next() >> 16;
        self.check(out);
    }

    /// Adds a job in place of the client's previous one.
    fn add(&mut self, id: u64, (client, request): (NodeId, u64), text: String) {
        self.last_job = self.last_job.max(id);
        self.jobs.retain(|_, job| job.client != client);
        self.pieces.retain(|attempt, _| self.jobs.contains_key(&attempt.job));
        let splits: Vec<String> = match text.strip_prefix(MARK) {
            Some(lines) => lines.lines().map(|line| format!("{MARK}{line}")).collect(),
            None => words_of(&text).collect::<Vec<_>>().chunks(self.split).map(|words| words.join(" ")).collect(),
        };
        let maps = vec![Progress::default(); splits.len()];
        let reduces = vec![Progress::default(); self.reduces as usize];
        let committed = BTreeMap::new();
        self.jobs.insert(id, Job { client, request, span: None, text, splits, maps, reduces, committed });
    }

    /// Processes a message; returns false if it is for a worker.
    pub(super) fn message(&mut self, from: NodeId, message: &Message, out: &mut Out<'_>) -> bool {
        match message {
            Message::Submit { request, text } => self.submit((from, *request), text, out),
            Message::Heartbeat { incarnation, runs } => self.heartbeat(from, *incarnation, *runs, out),
            Message::Mapped { attempt } => self.mapped(from, *attempt, out),
            Message::Missing { of, by } => {
                self.ended(from, *by);
                let progress = self.jobs.get_mut(&of.job).and_then(|job| job.progress(of.task));
                if let Some(progress) = progress.filter(|map| map.output.is_some_and(|(_, output)| output == *of)) {
                    progress.output = None;
                    out.note("map-again", [("job", of.job.into())]);
                }
            }
            Message::Output { attempt, piece, pieces, words } => {
                self.output(from, *attempt, (*piece, *pieces), words, out);
            }
            _ => return false,
        }
        self.assign(out);
        true
    }

    fn submit(&mut self, by: (NodeId, u64), text: &str, out: &mut Out<'_>) {
        let known = self.jobs.iter_mut().find(|(_, job)| job.client == by.0 && job.request >= by.1);
        if let Some((id, job)) = known {
            if job.request == by.1 && job.is_done() {
                let id = *id;
                self.answer(id, out);
            }
            return;
        }
        let id = self.last_job + 1;
        self.add(id, by, text.to_owned());
        out.note("submit", [("job", id.into())]);
        self.log(Record::Submitted { job: id, client: by.0, request: by.1, text: text.to_owned() }, out);
        if let Some(job) = self.jobs.get_mut(&id) {
            job.span = Some(out.keep());
        }
    }

    fn log(&mut self, record: Record, out: &mut Out<'_>) {
        self.logged += 1;
        let needed = self.jobs.len() * (self.reduces as usize + 1);
        if self.logged < MOST_RECORDS.max(2 * needed) {
            out.persist(vec![record]);
            return;
        }
        let mut records = Vec::new();
        for (id, Job { client, request, text, committed, .. }) in &self.jobs {
            records.push(Record::Submitted { job: *id, client: *client, request: *request, text: text.clone() });
            let output = |(partition, words): (&u64, &Words)| Record::Committed {
                job: *id,
                partition: *partition,
                words: words.clone(),
            };
            records.extend(committed.iter().map(output));
        }
        self.logged = records.len();
        out.rewrite(records);
    }

    fn heartbeat(&mut self, from: NodeId, incarnation: u64, runs: Option<Attempt>, out: &mut Out<'_>) {
        let now = out.elapsed();
        if self.workers.get(&from).is_some_and(|worker| worker.incarnation != incarnation) {
            self.lose(from, out);
        }
        let worker = self.workers.entry(from).or_insert(Member { incarnation, heard: now, runs: None });
        worker.heard = now;
        // Its assignment or its result got lost.
        if let Some((attempt, since)) = worker.runs.filter(|(attempt, _)| runs != Some(*attempt))
            && since + ARRIVES * self.pace < now
        {
            self.ended(from, attempt);
        }
    }

    /// An attempt of a worker has ended. Returns whether the coordinator knows it: an earlier incarnation may have given
    /// the number of a job to another one.
    fn ended(&mut self, worker: NodeId, attempt: Attempt) -> bool {
        if let Some(member) = self.workers.get_mut(&worker).filter(|of| of.runs.is_some_and(|(of, _)| of == attempt)) {
            member.runs = None;
        }
        let progress = self.jobs.get_mut(&attempt.job).and_then(|job| job.progress(attempt.task));
        progress.is_some_and(|task| task.runs.extract_if(.., |(_, number, _)| *number == attempt.number).count() > 0)
    }

    /// A worker is lost, and so is the output of its completed map tasks.
    fn lose(&mut self, worker: NodeId, out: &mut Out<'_>) {
        out.note("worker-lost", [("worker", worker.into())]);
        self.workers.remove(&worker);
        for job in self.jobs.values_mut() {
            for progress in job.maps.iter_mut().chain(&mut job.reduces) {
                progress.runs.retain(|(of, ..)| *of != worker);
                if progress.output.is_some_and(|(of, _)| of == worker) && !self.setup.has(&mutants::MISSING_IS_EMPTY) {
                    progress.output = None;
                }
            }
        }
    }

    fn mapped(&mut self, from: NodeId, attempt: Attempt, out: &mut Out<'_>) {
        let known = self.ended(from, attempt);
        let over = self.jobs.get(&attempt.job).is_none_or(Job::is_done);
        let job = match self.jobs.last_key_value() {
            Some((last, _)) if over && self.setup.has(&mutants::LATE_ATTEMPT) => *last,
            _ if !known => return,
            _ => attempt.job,
        };
        let progress = self.jobs.get_mut(&job).and_then(|job| job.progress(attempt.task));
        if let Some(progress) = progress.filter(|of| of.output.is_none()) {
            progress.output = Some((from, attempt));
            out.note("mapped", [("job", attempt.job.into()), ("by", from.into())]);
        }
    }

    /// A piece of output has arrived. The output is committed when it is complete, and not before.
    fn output(
        &mut self,
        from: NodeId,
        attempt: Attempt,
        (piece, pieces): (u64, u64),
        words: &Words,
        out: &mut Out<'_>,
    ) {
        let Task::Reduce(partition) = attempt.task else { return };
        if !self.jobs.contains_key(&attempt.job) {
            self.ended(from, attempt);
            return;
        }
        let found = self.pieces.entry(attempt).or_default();
        found.insert(piece, words.clone());
        if found.len() as u64 != pieces && !self.setup.has(&mutants::PARTIAL_OUTPUT) {
            return;
        }
        let words: Words = self.pieces.remove(&attempt).into_iter().flat_map(BTreeMap::into_values).flatten().collect();
        if self.ended(from, attempt) {
            self.commit(attempt.job, partition, words, out);
        }
    }

    fn commit(&mut self, id: u64, partition: u64, mut words: Words, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        if let Some(known) = job.committed.get(&partition) {
            if !self.setup.has(&mutants::OUTPUT_TWICE) {
                return;
            }
            known.iter().for_each(|(word, count)| *words.entry(word.clone()).or_default() += count);
        }
        job.committed.insert(partition, words.clone());
        self.step.push(Event::Committed { job: id, partition, words: words.clone(), text: job.text.clone() });
        out.note("commit", [("job", id.into()), ("partition", partition.into())]);
        let done = job.is_done();
        self.log(Record::Committed { job: id, partition, words }, out);
        if done {
            self.pieces.retain(|attempt, _| attempt.job != id);
            self.answer(id, out);
        }
    }

    /// Sends the result when the whole output is durable.
    fn answer(&mut self, id: u64, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        let words = job.committed.values().flatten().map(|(word, count)| (word.clone(), *count)).collect();
        if let Some(span) = job.span.take() {
            out.resume(span);
        }
        out.send_after(out.last_barrier(), job.client, Message::Result { request: job.request, words });
    }

    /// Looks for lost workers, and gives idle ones something to do.
    pub(super) fn check(&mut self, out: &mut Out<'_>) {
        let now = out.elapsed();
        let silent = self.workers.iter().filter(|(_, worker)| worker.heard + LOST * self.pace < now);
        for worker in silent.map(|(worker, _)| *worker).collect::<Vec<_>>() {
            self.lose(worker, out);
        }
        self.assign(out);
        out.set_timer(Timer::new("check"), CHECK * self.pace);
    }

    fn assign(&mut self, out: &mut Out<'_>) {
        let now = out.elapsed();
        let idle = self.workers.iter().filter(|(_, worker)| worker.runs.is_none()).map(|(worker, _)| *worker);
        for worker in idle.collect::<Vec<_>>() {
            let Some((id, task, backup)) = self.next(worker, now) else { return };
            self.last_attempt += 1;
            let attempt = Attempt { job: id, task, number: self.last_attempt };
            // A client may never replace its job by another.
            let needed = self.jobs.iter().find(|(_, job)| !job.is_done());
            let oldest = needed.map_or(id, |(oldest, _)| *oldest);
            let Some(job) = self.jobs.get_mut(&id) else { return };
            let message = match task {
                Task::Map(at) => Message::Map { attempt, text: job.splits[at as usize].clone(), oldest },
                Task::Reduce(_) => {
                    let sources: Vec<_> = job.maps.iter().filter_map(|map| map.output).collect();
                    let maps = job.maps.len() as u64;
                    self.step.push(Event::Reduces {
                        job: id,
                        sources: sources.iter().map(|(_, of)| *of).collect(),
                        maps,
                    });
                    Message::Reduce { attempt, sources }
                }
            };
            if let Some(progress) = job.progress(task) {
                progress.runs.push((worker, attempt.number, now));
            }
            if let Some(member) = self.workers.get_mut(&worker) {
                member.runs = Some((attempt, now));
            }
            let phase = if matches!(task, Task::Map(_)) { "map" } else { "reduce" };
            out.note(if backup { "backup" } else { phase }, [("job", id.into()), ("to", worker.into())]);
            out.send(worker, message);
        }
    }

    /// The next task for a worker: one that nobody executes, or a backup attempt of one that takes long.
    fn next(&self, worker: NodeId, now: u64) -> Option<(u64, Task, bool)> {
        let slow =
            |task: &Progress| task.runs.iter().all(|(of, _, since)| *of != worker && since + SLOW * self.pace < now);
        let mut backup = None;
        for (id, job) in self.jobs.iter().filter(|(_, job)| !job.is_done()) {
            let skips =
                |map: &Progress| self.setup.has(&mutants::STRAGGLER_SKIPPED) && !map.runs.is_empty() && slow(map);
            let mapped = job.maps.iter().all(|map| map.output.is_some() || skips(map));
            let open: Vec<(Task, &Progress)> = if mapped {
                let open = (0..).zip(&job.reduces).filter(|(at, _)| !job.committed.contains_key(at));
                open.map(|(at, progress)| (Task::Reduce(at), progress)).collect()
            } else {
                let open = (0..).zip(&job.maps).filter(|(_, map)| map.output.is_none());
                open.map(|(at, progress)| (Task::Map(at), progress)).collect()
            };
            if let Some((task, _)) = open.iter().find(|(_, progress)| progress.runs.is_empty()) {
                return Some((*id, *task, false));
            }
            let behind = open.iter().find(|(_, progress)| progress.runs.len() == 1 && slow(progress));
            backup = backup.or(behind.map(|(task, _)| (*id, *task, true)));
        }
        backup
    }
}
