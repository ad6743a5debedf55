//! Judges spans while they arrive: one thread for each check of operations, and one that analyzes traces.
//!
//! They call the pipeline of `causet check` and `causet analyze`. Receiving and storing never waits for them: at high
//! rates, only a share of the traces is analyzed, and if a thread still falls behind, spans are omitted and counted. The
//! thread is told, because missing spans must not look like a fault.

mod analysis;
mod arrival;
mod consistency;
#[cfg(test)]
mod equality;
mod final_check;
mod incident;
mod incidents;
mod offsets;
mod onsets;
mod reports;
mod sighting;
mod summary;
#[cfg(test)]
mod tests;
mod traffic;

pub(crate) use reports::key_path;
pub(crate) use summary::CheckSummary;
pub use traffic::LiveTraces;

use super::CollectOptions;
use super::counters::Counters;
use super::journal::JournalKeeper;
use super::storage::incident_log::EarlierIncidents;
use super::storage::tail::Tail;
use causet_pipeline::{CheckOptions, Context, Data};
use causet_report::outcome::{LiveIncident, Report};
use causet_traces::store::{SpanLog, SpanStore};
use consistency::Consistency;
use final_check::Undecided;
use onsets::Onsets;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;
use traffic::{hash, sample};

/// Receives violations and findings as they appear.
pub type Publish = Arc<dyn Fn(&Report) + Send + Sync>;

/// How often operations are checked after new ones have arrived.
const CHECK_PERIOD: Duration = Duration::from_millis(100);
/// How often traces are analyzed, at most.
const ANALYZE_PERIOD: Duration = Duration::from_secs(1);
/// Analyses take at most a quarter of a thread. Checks can't sample, so they take what they need.
const ANALYSIS_REST: u32 = 3;
/// Bytes of spans that may wait for one of the threads.
const WAITING: usize = 32 << 20;

/// The threads that judge.
pub(super) struct Live {
    checks: Vec<Worker>,
    /// One for each check, once it has ended.
    summaries: Vec<Arc<Mutex<CheckSummary>>>,
    traces: Worker,
    /// Traces are analyzed if their hash is at most this.
    share: Arc<AtomicU64>,
    counters: Arc<Counters>,
}

/// What is known about the time before the collector began.
pub(super) struct Past {
    pub tail: Option<Arc<Tail>>,
    /// The time up to which an earlier run has judged the operations in the tail.
    pub judged_until: Option<i64>,
    pub journal: Arc<JournalKeeper>,
    pub incidents: EarlierIncidents,
}

/// The traces of the last minute, and their analysis.
#[derive(Clone, Default)]
pub struct Snapshot {
    pub data: Arc<Data>,
    pub report: Report,
    /// The open and the earlier ones, the latest first.
    pub incidents: Vec<LiveIncident>,
    /// One in this many traces is analyzed.
    pub one_in: u64,
}

/// What a thread has to do.
enum Task {
    Add(Arc<SpanStore>),
    AddLogs(Vec<SpanLog>),
    /// Some spans were omitted.
    Miss,
    Judge,
    /// Continue from the latest spans in the store, which were judged up to a time.
    Resume(Arc<Tail>, i64),
    /// The time is up: say how much longer a suspected violation needs to settle.
    TimeOut(oneshot::Sender<Duration>),
    /// For the last time.
    End,
}

struct Worker {
    /// Each task with its size in bytes.
    sender: Sender<(Task, usize)>,
    /// Bytes that were sent and not yet received.
    waiting: Arc<AtomicUsize>,
    has_missed: Arc<AtomicBool>,
    thread: JoinHandle<()>,
}

impl Live {
    /// Starts to judge. `latest` gets the analysis of the traces.
    pub(super) fn start(
        options: &CollectOptions,
        past: Past,
        counters: &Arc<Counters>,
        publish: &Publish,
        latest: &Arc<Mutex<Snapshot>>,
        context: &Context,
    ) -> Self {
        let (checks, summaries) =
            options.checks.iter().map(|check| start_check(check, options, &past, counters, publish, context)).unzip();

        let mut traces = LiveTraces::new(options, Instant::now());
        traces.counters = Arc::clone(counters);
        traces.analyst.context = context.only_routes();
        traces.analyst.privacy = context.privacy().for_another_report();
        traces.analyst.resume(past.incidents);
        latest.lock().unwrap_or_else(PoisonError::into_inner).incidents = traces.analyst.incidents.records();

        let share = Arc::clone(&traces.share);
        let traces = start_analysis(traces, options, publish, latest, context);
        Self { checks, summaries, traces, share, counters: Arc::clone(counters) }
    }

    /// Judges spans soon.
    pub(super) fn add(&self, spans: SpanStore) {
        let spans = Arc::new(spans);
        for check in &self.checks {
            check.send(&spans, &self.counters);
        }
        let sample = sample(&spans, self.share.load(Ordering::Relaxed));
        Counters::add(&self.counters.unanalyzed_spans, (spans.len() - sample.len()) as u64);
        if !sample.is_empty() {
            self.traces.send(&sample, &self.counters);
        }
    }

    /// Joins log records to their spans soon. They must leave room for spans, whose loss would reduce the share.
    pub(super) fn add_logs(&self, mut records: Vec<SpanLog>) {
        let (all, share) = (records.len(), self.share.load(Ordering::Relaxed));
        let has_room = self.traces.waiting.load(Ordering::Relaxed) < WAITING / 2;
        records.retain(|record| has_room && hash(record.trace_id) <= share);
        Counters::add(&self.counters.unanalyzed_logs, (all - records.len()) as u64);
        if !records.is_empty() {
            let size = records.iter().map(SpanLog::size).sum();
            self.traces.waiting.fetch_add(size, Ordering::Relaxed);
            let _ = self.traces.sender.send((Task::AddLogs(records), size));
        }
    }

    /// Waits until the operations that have arrived are settled, if they look wrong. Spans are still received meanwhile.
    pub(super) async fn settle_suspicions(&self, context: &Context) {
        let mut longest = Duration::ZERO;
        for check in &self.checks {
            let (reply, needed) = oneshot::channel();
            let _ = check.sender.send((Task::TimeOut(reply), 0));
            longest = longest.max(needed.await.unwrap_or_default());
        }

        if !longest.is_zero() {
            context.note(&format!("receiving for another {longest:.1?}, until the last operations have settled"));
            tokio::time::sleep(longest).await;
        }
    }

    /// Judges what has arrived, and ends.
    pub(super) fn close(self) -> Vec<CheckSummary> {
        for Worker { sender, thread, .. } in self.checks.into_iter().chain([self.traces]) {
            drop(sender);
            // A check that has crashed must not look like one that has found nothing.
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        }
        self.summaries
            .iter()
            .map(|summary| std::mem::take(&mut *summary.lock().unwrap_or_else(PoisonError::into_inner)))
            .collect()
    }
}

/// Starts the thread that analyzes traces.
fn start_analysis(
    mut traces: LiveTraces,
    options: &CollectOptions,
    publish: &Publish,
    latest: &Arc<Mutex<Snapshot>>,
    context: &Context,
) -> Worker {
    let (publish, shown) = (Arc::clone(publish), Arc::clone(latest));
    let privacy = context.privacy().for_another_report();
    let folder = options.store.as_ref().map(|store| store.folder.clone());
    let context = context.clone();

    Worker::start(ANALYZE_PERIOD, ANALYSIS_REST, move |task, now| match task {
        Task::Add(spans) => traces.add(&spans.without_marks(), now),
        Task::AddLogs(records) => traces.add_logs(records),
        Task::Miss => traces.miss(now),
        Task::Resume(..) | Task::TimeOut(_) => {}
        Task::Judge | Task::End => {
            let is_end = matches!(task, Task::End);
            let mut news = None;
            if let Some((snapshot, new)) = traces.judge(now, is_end) {
                *shown.lock().unwrap_or_else(PoisonError::into_inner) = snapshot;
                news = new;
            }
            if news.is_none() && !is_end {
                return;
            }
            let Snapshot { data, incidents, one_in, .. } = shown.lock().unwrap_or_else(PoisonError::into_inner).clone();

            // Whoever reads an announcement can rely on the gauge, and on the next run.
            if let Some(folder) = folder.as_ref().filter(|_| !incidents.is_empty())
                && let Err(error) = traces.analyst.log(one_in).write(folder)
            {
                context.warn(&format!("{}: {error}; a restart would forget the latest incidents", folder.display()));
            }

            let Some(mut news) = news else { return };
            privacy.learn(&data.spans);
            privacy.conceal(&mut news);
            drop(privacy.take_learned());
            publish(&news);
        }
    })
}

/// Starts the thread of one check. It fills in the summary when it ends.
fn start_check(
    check: &CheckOptions,
    options: &CollectOptions,
    past: &Past,
    counters: &Arc<Counters>,
    publish: &Publish,
    context: &Context,
) -> (Worker, Arc<Mutex<CheckSummary>>) {
    let delay = options.delay;
    let mut operations = Consistency::new(check, delay, counters, Instant::now());
    operations.shows_values = context.privacy().shows_values();
    operations.reading = Arc::clone(context.reading());
    operations.journal = Arc::clone(&past.journal);
    operations.gate.clone_from(&options.gate);
    if let Some(cluster) = &options.cluster {
        operations.sees_whole_keys = cluster.keeps_keys_together();
        operations.omit_final_check(Undecided::SeveralInstances);
    }

    let mut early_warning = Some(format!(
        "only reads and writes are checked from the start: queues and stacks after {delay:?}, other objects after {:?}; \
         earlier operations wait until the collector ends",
        2 * delay
    ));
    let summary = Arc::<Mutex<CheckSummary>>::default();
    let (publish, context, result) = (Arc::clone(publish), context.clone(), Arc::clone(&summary));

    let mut onsets = Onsets::new(delay);
    let worker = Worker::start(CHECK_PERIOD, 0, move |task, now| match task {
        Task::Add(spans) => operations.add(&spans, now),
        Task::AddLogs(_) => {}
        Task::Miss => operations.miss(now),
        Task::Resume(tail, judged_until) => operations.resume(&tail, judged_until),
        Task::TimeOut(reply) => {
            for report in operations.judge(now) {
                onsets.add(&report, now);
                publish(&report);
            }
            let _ = reply.send(operations.time_out(now));
        }
        Task::Judge | Task::End => {
            let mut announce = |report: &Report| {
                onsets.add(report, now);
                publish(report);
            };
            operations.judge(now).iter().for_each(&mut announce);
            if let Some(warning) = early_warning.take_if(|_| operations.has_early_operations()) {
                context.warn(&warning);
            }
            operations.overflow_warning(now).iter().for_each(|warning| context.warn(warning));
            if matches!(task, Task::End) {
                let summary = operations.finish(now, announce);
                summary.warning().iter().for_each(|warning| context.warn(warning));
                *result.lock().unwrap_or_else(PoisonError::into_inner) = summary;
            }
            if let Some(report) = onsets.take_due(now, matches!(task, Task::End)) {
                publish(&report);
            }
        }
    });
    if let Some((tail, judged_until)) = past.tail.clone().zip(past.judged_until) {
        let _ = worker.sender.send((Task::Resume(tail, judged_until), 0));
    }
    (worker, summary)
}

impl Worker {
    /// Calls `work` with spans as they arrive, and when it is time to judge. After judging, it pauses `rest` times as long.
    fn start(period: Duration, rest: u32, mut work: impl FnMut(Task, Instant) + Send + 'static) -> Self {
        let (sender, arriving): (_, Receiver<(Task, usize)>) = channel();
        let (waiting, has_missed) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicBool::new(false)));
        let (left, missed) = (Arc::clone(&waiting), Arc::clone(&has_missed));
        let thread = std::thread::spawn(move || {
            let mut next = Instant::now() + period;
            loop {
                let arrived = arriving.recv_timeout(next.saturating_duration_since(Instant::now()));
                if missed.swap(false, Ordering::Relaxed) {
                    work(Task::Miss, Instant::now());
                }
                let is_over = match arrived {
                    Ok((task, size)) => {
                        work(task, Instant::now());
                        left.fetch_sub(size, Ordering::Relaxed);
                        false
                    }
                    Err(RecvTimeoutError::Timeout) => false,
                    Err(RecvTimeoutError::Disconnected) => true,
                };
                if Instant::now() >= next || is_over {
                    // A write that waits in the queue is not late, and must be seen before its read is judged.
                    let now = Instant::now();
                    for (task, size) in arriving.try_iter().collect::<Vec<_>>() {
                        work(task, now);
                        left.fetch_sub(size, Ordering::Relaxed);
                    }

                    let begin = Instant::now();
                    work(if is_over { Task::End } else { Task::Judge }, now);
                    next = Instant::now() + period.max(begin.elapsed() * rest);
                }
                if is_over {
                    return;
                }
            }
        });
        Self { sender, waiting, has_missed, thread }
    }

    /// Sends spans to the thread, unless too many are waiting.
    fn send(&self, spans: &Arc<SpanStore>, counters: &Counters) {
        if self.waiting.fetch_add(spans.size(), Ordering::Relaxed) > WAITING {
            self.waiting.fetch_sub(spans.size(), Ordering::Relaxed);
            self.has_missed.store(true, Ordering::Relaxed);
            Counters::add(&counters.unjudged_spans, spans.len() as u64);
        } else {
            // A thread that ended has no work left.
            let _ = self.sender.send((Task::Add(Arc::clone(spans)), spans.size()));
        }
    }
}
