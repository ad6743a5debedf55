//! The context of every function of the pipeline: limits, cancellation, progress and the current time.
//!
//! A limit never interrupts the work. A thread watches time and memory and raises a [`Stop`] flag, which readers and
//! searches check. They return their partial result, with the limit as its cause.

#![expect(clippy::disallowed_methods, reason = "limits need a clock and a thread that watches it")]

pub(super) mod attempt;
pub(super) mod filter;
pub(super) mod memory;
pub(super) mod search;
pub(super) mod shell;
pub(super) mod trace_conditions;

use attempt::{Attempt, Reprieve};
use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use causet_formats::ReadOptions;
use causet_gate::config::Loaded;
use causet_report::outcome::Glance;
use causet_report::outcome::{Exhibits, Unknown};
use causet_report::units::show_size;
use causet_traces::private::Privacy;
use causet_traces::statements::SqlIsolation;
use filter::Filter;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};

/// The interval at which time and memory are checked.
const PERIOD: Duration = Duration::from_millis(20);

/// Time and memory limits. The default has none.
#[derive(Clone, Copy, Debug, Default)]
pub struct Limits {
    /// Time limit, from the creation of the [`Context`].
    pub timeout: Option<Duration>,
    /// Memory limit of the whole process, in bytes.
    pub memory: Option<u64>,
    /// Memory limit in bytes if `memory` has none: what the machine can spare
    /// ([`available_memory`](super::available_memory)). Searches keep their own default, so that verdicts do not depend
    /// on the machine.
    pub machine: Option<u64>,
}

impl Limits {
    /// The memory at which work is stopped. An attempt that is being given up may need more until it notices, but never all that
    /// the machine has.
    fn max_bytes(self, has_reprieve: bool) -> Option<u64> {
        let limit = self.memory.or(self.machine)?;
        let ceiling = self.machine.map_or(u64::MAX, |machine| machine.saturating_add(machine / 6));
        Some(if has_reprieve { limit.saturating_mul(2).min(ceiling).max(limit) } else { limit })
    }
}

/// Progress of a stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Done {
    /// The stage has begun; its length is unknown.
    Begun,
    /// Processed bytes, and their total if it is known.
    Bytes(u64, Option<u64>),
    /// Processed items, and their total.
    Items(u64, u64),
}

/// Receives progress and messages. The methods are called from several threads and should return quickly.
pub trait Progress: Send + Sync {
    /// Reports progress of a stage, such as `reading traces.jsonl` or `causal order`.
    fn at(&self, stage: &str, done: Done);

    /// Reports something worth knowing that does not affect the result, such as an omitted file.
    fn note(&self, _text: &str) {}

    /// Reports a problem that makes the result incomplete, such as spans that a format can't represent.
    fn warn(&self, text: &str) {
        self.note(text);
    }
}

struct Silent;

impl Progress for Silent {
    fn at(&self, _stage: &str, _done: Done) {}
}

/// Limits, cancellation, progress and a clock, shared by all clones. The default has no limits and ignores progress.
#[derive(Clone)]
pub struct Context {
    limits: Limits,
    stop: Stop,
    progress: Arc<dyn Progress>,
    now: fn() -> Duration,
    reading: Arc<ReadOptions>,
    /// The conditions of the last warning about any, which each side and each partition would repeat.
    warned_conditions: Arc<Mutex<Vec<String>>>,
    /// How many traces an analysis in memory lists, if the slowest few are not enough.
    pub listed_traces: Option<usize>,
    /// What `[races]` says about the system, for the races that other verbs show.
    pub(super) isolation: Option<SqlIsolation>,
    pub(super) clock_uncertainty: Option<Duration>,
    /// What backends are asked for, and the time that its relative times count from.
    search: Arc<(Filter, Option<u64>)>,
    /// Collects what the `html` page shows, if there will be one.
    exhibits: Option<Arc<Mutex<Exhibits>>>,
    glance: Arc<Mutex<Glance>>,
    shows_tables: bool,
    privacy: Arc<Privacy>,
    /// The watching thread exits when the last clone is dropped.
    watched: Arc<()>,
    /// The attempt that this work is part of, if the verb may be repeated with less memory.
    attempt: Option<Arc<Mutex<Attempt>>>,
    reprieve: Arc<Reprieve>,
}

impl Default for Context {
    fn default() -> Self {
        let now = || SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        let (limits, reading, search, privacy, watched) = Default::default();
        Self {
            limits,
            stop: Stop::new(),
            progress: Arc::new(Silent),
            now,
            reading,
            warned_conditions: Arc::default(),
            listed_traces: None,
            isolation: None,
            clock_uncertainty: None,
            search,
            exhibits: None,
            glance: Arc::default(),
            shows_tables: true,
            privacy,
            watched,
            attempt: None,
            reprieve: Arc::default(),
        }
    }
}

impl Context {
    /// A context with limits; the time limit starts now.
    pub fn limited(limits: Limits) -> Self {
        Self::default().within(limits)
    }

    /// The same context with another receiver of progress.
    #[must_use]
    pub fn with_progress(self, progress: Arc<dyn Progress>) -> Self {
        Self { progress, ..self }
    }

    /// The same context with another clock (time since 1970), for reproducible results.
    #[must_use]
    pub fn with_clock(self, now: fn() -> Duration) -> Self {
        Self { now, ..self }
    }

    /// The same context with changed options of reading.
    #[must_use]
    pub fn with_reading(mut self, change: impl FnOnce(&mut ReadOptions)) -> Self {
        change(Arc::make_mut(&mut self.reading));
        self
    }

    /// The same context with what a configuration says about reading inputs, and about private values.
    #[must_use]
    pub fn configured(mut self, loaded: &Loaded) -> Self {
        if let Some(races) = &loaded.config.races {
            self.isolation = races.isolation();
            self.clock_uncertainty = races.clock_uncertainty.as_ref().map(|duration| duration.value);
        }
        self.privacy.hide_attributes(&loaded.config.private.attributes.set);
        self.with_reading(|reading| loaded.set_mappings(reading))
    }

    #[must_use]
    pub fn with_privacy(self, privacy: Arc<Privacy>) -> Self {
        Self { privacy, ..self }
    }

    /// What the report hides. `privacy().stand_in(value)` is what it may show for a private value.
    pub fn privacy(&self) -> &Privacy {
        &self.privacy
    }

    /// The same context, in which backends among the inputs are asked for the traces that a filter selects. Relative times count
    /// from now; if one of the `paths` is a backend, the filter is changed so that they do so when it is applied.
    #[must_use]
    pub fn searching(self, filter: &mut Filter, paths: &[String]) -> Self {
        let now = self.search_time();
        let search = Arc::new((filter.clone(), Some(now)));
        if paths.iter().any(|path| causet_formats::input::is_backend(path)) {
            filter.count_from(now);
        }
        Self { search, ..self }
    }

    #[cfg(feature = "backends")]
    pub(super) fn search(&self) -> &Filter {
        &self.search.0
    }

    /// The same time for all backends of a run, in nanoseconds since 1970.
    pub(super) fn search_time(&self) -> u64 {
        self.search.1.unwrap_or_else(|| self.now().as_nanos() as u64)
    }

    /// The same context, in which checks and analyses keep the histories and traces that the `html` page shows.
    #[must_use]
    pub fn with_exhibits(&self) -> Self {
        Self { exhibits: Some(Arc::default()), glance: Arc::default(), ..self.clone() }
    }

    /// The same context for reports that do or do not show the tables of an overview.
    #[must_use]
    pub fn with_tables(self, shows_tables: bool) -> Self {
        Self { shows_tables, ..self }
    }

    /// `routes` under `[spans]`.
    pub fn routes(&self) -> &[String] {
        self.reading().spans.routes()
    }

    /// The default context, but with the routes of this one.
    pub fn only_routes(&self) -> Self {
        Self::default().with_reading(|reading| reading.spans = self.reading().spans.clone())
    }

    pub(super) fn shows_tables(&self) -> bool {
        self.shows_tables
    }

    /// The same context for work whose progress and data nobody is to see.
    pub(super) fn silent(&self) -> Self {
        Self { progress: Arc::new(Silent), exhibits: None, ..self.clone() }
    }

    pub(super) fn exhibits(&self) -> Option<MutexGuard<'_, Exhibits>> {
        Some(self.exhibits.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn glance(&self) -> MutexGuard<'_, Glance> {
        self.glance.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Hands over what was kept.
    pub fn take_exhibits(&self) -> (Exhibits, Glance) {
        self.exhibits()
            .map(|mut exhibits| (std::mem::take(&mut *exhibits), std::mem::take(&mut *self.glance())))
            .unwrap_or_default()
    }

    pub fn reading(&self) -> &Arc<ReadOptions> {
        &self.reading
    }

    /// A context for a part of the work, with its own limits, which start now. Cancelling the whole also cancels the
    /// part.
    #[must_use]
    pub fn within(&self, limits: Limits) -> Self {
        if limits.timeout.is_none() && limits.memory.is_none() && limits.machine.is_none() {
            return self.clone();
        }
        let limits = Limits {
            timeout: limits.timeout,
            memory: limits.memory.or(self.limits.memory),
            machine: limits.machine.or(self.limits.machine),
        };
        let part = Self { limits, stop: Stop::new(), watched: Arc::default(), ..self.clone() };
        let (whole, stop, watched) = (self.clone(), part.stop.clone(), Arc::downgrade(&part.watched));
        let begin = Instant::now();
        let is_attempt = part.attempt.is_some();
        let mut watch = memory::Watch::default();
        let mut look = move || {
            let max_bytes = limits.max_bytes(!is_attempt && whole.reprieve.is_held());
            match whole.stop.raised() {
                None if limits.timeout.is_some_and(|timeout| begin.elapsed() >= timeout) => Some(CauseKind::Timeout),
                None if max_bytes.is_some_and(|bytes| watch.exceeds(bytes)) => Some(CauseKind::Memory),
                raised => raised,
            }
        };
        // Check the limits once before any work, so that even fast work respects a limit of 0.
        if let Some(kind) = look() {
            part.stop.raise(kind);
            return part;
        }
        std::thread::spawn(move || {
            while watched.strong_count() > 0 && stop.raised().is_none() {
                std::thread::sleep(PERIOD);
                look().into_iter().for_each(|kind| stop.raise(kind));
            }
        });
        part
    }

    /// A context for one attempt at a verb, which the memory limit can stop alone.
    pub(super) fn attempting(&self, attempt: Attempt) -> Self {
        let whole = Self { attempt: Some(Arc::new(Mutex::new(attempt))), ..self.clone() };
        // The time limit does not start again, but messages still name it.
        Self { limits: self.limits, ..whole.within(Limits { timeout: None, ..self.limits }) }
    }

    pub(super) fn attempt(&self) -> Option<MutexGuard<'_, Attempt>> {
        Some(self.attempt.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Says that the work would need less memory at a smaller scale.
    pub(super) fn allow_repetition(&self) {
        if let Some(mut attempt) = self.attempt().filter(|attempt| !attempt.is_last) {
            attempt.reprieve = Some(Reprieve::clone(&self.reprieve));
        }
    }

    /// Says that the work is about to do something that can't be done twice, such as reading or writing a pipe.
    pub(super) fn forbid_repetition(&self) {
        if let Some(mut attempt) = self.attempt() {
            attempt.is_last = true;
            attempt.reprieve = None;
        }
    }

    /// The flag that stops the work. It is raised by a limit, or by the caller to cancel.
    pub fn stop(&self) -> &Stop {
        &self.stop
    }

    /// The limits.
    pub fn limits(&self) -> Limits {
        self.limits
    }

    /// Why the work was stopped; `None` if it was not.
    pub fn stopped(&self) -> Option<Unknown> {
        let kind = self.stop.raised()?;
        let detail = match (kind, self.limits.timeout, self.limits.memory) {
            (CauseKind::Timeout, Some(timeout), _) => format!("the limit of {timeout:?} was reached"),
            (CauseKind::Memory, _, Some(bytes)) => format!("the limit of {} was reached", show_size(bytes)),
            (CauseKind::Memory, _, None) => {
                let most = self.limits.machine.unwrap_or_default() >> 20;
                format!("{most} MiB, most of the available memory, were used; --max-memory sets another limit")
            }
            _ => "interrupted".to_owned(),
        };
        Some(Unknown::new(kind.id(), detail))
    }

    /// Reports progress of a stage.
    pub fn at(&self, stage: &str, done: Done) {
        self.progress.at(stage, done);
    }

    /// Reports the start of a stage.
    pub fn begin(&self, stage: &str) {
        log::debug!("stage: {stage}");
        self.at(stage, Done::Begun);
    }

    /// Reports something worth knowing that does not affect the result.
    pub fn note(&self, text: &str) {
        self.progress.note(text);
    }

    /// Reports a problem that makes the result incomplete.
    pub fn warn(&self, text: &str) {
        self.progress.warn(text);
    }

    /// The current time, since 1970.
    pub fn now(&self) -> Duration {
        (self.now)()
    }
}
