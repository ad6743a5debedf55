//! Limits on a check. Steps and bytes are counted here and are the same on every machine. Time is not measured here:
//! the caller raises a [`Stop`] when a deadline passes.

use crate::verdict::{Cause, CauseKind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// A flag that another thread (a timer, a signal handler, a memory watch) raises to end a check.
#[derive(Clone, Debug, Default)]
pub struct Stop(Arc<AtomicU64>);

/// The code of a flag that is raised when it is next asked; each higher code allows one more question.
const COUNTDOWN: u64 = 4;

impl Stop {
    /// A flag that is not raised.
    pub fn new() -> Self {
        Self::default()
    }

    /// A flag that raises itself as a timeout after it was asked this many times, so that tests can end a check at any
    /// point and repeat that.
    #[doc(hidden)]
    pub fn after_polls(polls: u32) -> Self {
        Self(Arc::new(AtomicU64::new(COUNTDOWN + u64::from(polls))))
    }

    /// Ends every check that has this flag, with this cause. If it is raised again, the first cause is kept.
    pub fn raise(&self, kind: CauseKind) {
        let code = match kind {
            CauseKind::Timeout => 1,
            CauseKind::Memory => 2,
            _ => 3,
        };
        let raise = |old: u64| (old == 0 || old >= COUNTDOWN).then_some(code);
        let _ = self.0.try_update(Ordering::Relaxed, Ordering::Relaxed, raise);
    }

    /// The cause, if the flag was raised.
    pub fn raised(&self) -> Option<CauseKind> {
        match self.0.load(Ordering::Relaxed) {
            0 => None,
            1 => Some(CauseKind::Timeout),
            2 => Some(CauseKind::Memory),
            3 => Some(CauseKind::Cancelled),
            _ => self.count_down(),
        }
    }

    #[cold]
    fn count_down(&self) -> Option<CauseKind> {
        let lower = |old: u64| (old > COUNTDOWN).then(|| old - 1);
        self.0.try_update(Ordering::Relaxed, Ordering::Relaxed, lower).err()?;
        self.raise(CauseKind::Timeout);
        self.raised()
    }
}

/// How much effort to spend on minimizing a counterexample.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Shrink {
    /// Not at all.
    Off,
    /// For about a second (counted in steps, so that every run gives the same result).
    #[default]
    Auto,
    /// Until the counterexample is minimal.
    Full,
}

/// The resource limits of a check.
#[derive(Clone, Debug, Default)]
pub struct Budget {
    /// The maximum number of search steps for each object; `None`: unlimited.
    pub steps: Option<u64>,
    /// The maximum memory of the search in bytes, for all objects together and without the history itself; `None`: 2
    /// GiB.
    pub bytes: Option<u64>,
    /// Ends the check when the caller raises it.
    pub stop: Stop,
    /// Receives the stages of the check.
    pub stages: Stages,
}

/// A stage of a check that may take long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckStage {
    /// The verdict is searched.
    Deciding,
    /// A violation was found, and its counterexample is minimized.
    Minimizing,
}

/// Receives the stages of a check, to show progress. The default ignores them.
#[derive(Clone, Default)]
pub struct Stages(Option<Arc<dyn Fn(CheckStage) + Send + Sync>>);

impl Stages {
    /// Calls a function with each stage; objects are checked in parallel, so the calls come from several threads.
    pub fn new(receive: impl Fn(CheckStage) + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(receive)))
    }

    /// Runs something as part of a stage.
    pub(crate) fn during<T>(&self, stage: CheckStage, run: impl FnOnce() -> T) -> T {
        self.enter(stage);
        let result = run();
        self.enter(CheckStage::Deciding);
        result
    }

    fn enter(&self, stage: CheckStage) {
        if let Some(receive) = &self.0 {
            receive(stage);
        }
    }
}

impl std::fmt::Debug for Stages {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Stages").field(&self.0.is_some()).finish()
    }
}

/// The memory in bytes that one search for a better explanation may add. It also bounds the time of that search: steps say
/// little about a model whose every step copies a long state, but each new state takes memory.
const EXPLANATION_BYTES: u64 = 128 << 20;

impl Budget {
    /// The budget of a search that only improves the explanation of a violation, and begins with `held` bytes. Without a
    /// limit of steps, it may use all memory.
    pub(crate) fn for_explanation(&self, steps: Option<u64>, held: u64) -> Self {
        let bytes = steps.map_or(u64::MAX, |_| held + EXPLANATION_BYTES).min(self.bytes());
        Self { steps, bytes: Some(bytes), ..self.clone() }
    }

    /// The same budget with no more than so many steps.
    pub(crate) fn at_most(&self, steps: u64) -> Self {
        Self { steps: Some(steps.min(self.steps.unwrap_or(u64::MAX))), ..self.clone() }
    }

    /// The memory limit in bytes.
    pub fn bytes(&self) -> u64 {
        self.bytes.unwrap_or(2 << 30)
    }

    /// A meter that counts the steps and memory of one partition.
    pub fn meter(&self) -> Meter<'_> {
        Meter { budget: self, most: self.steps, steps: 0, bytes: 0 }
    }
}

/// Counts the steps and memory of one search.
#[derive(Debug)]
pub struct Meter<'a> {
    budget: &'a Budget,
    /// The maximum number of steps.
    most: Option<u64>,
    steps: u64,
    /// The most that was in use.
    bytes: u64,
}

impl<'a> Meter<'a> {
    /// The flag that ends the check.
    pub(crate) fn stop(&self) -> &'a Stop {
        &self.budget.stop
    }

    /// Counts `steps` model steps, and fails if a limit is reached.
    ///
    /// # Errors
    /// The kind of limit that was reached.
    #[inline]
    pub fn step(&mut self, steps: u64) -> Result<(), CauseKind> {
        self.steps += steps;
        if self.most.is_some_and(|limit| self.steps > limit) {
            return Err(CauseKind::Steps);
        }
        match self.budget.stop.raised() {
            None => Ok(()),
            Some(kind) => Err(kind),
        }
    }

    /// Sets the current memory use of the search.
    ///
    /// # Errors
    /// [`CauseKind::Memory`] if it exceeds the limit.
    #[inline]
    pub fn hold(&mut self, bytes: u64) -> Result<(), CauseKind> {
        self.bytes = self.bytes.max(bytes);
        if bytes > self.budget.bytes() { Err(CauseKind::Memory) } else { Ok(()) }
    }

    /// Runs a part of the search, which may take only so many more steps.
    pub(crate) fn part<T>(&mut self, steps: u64, run: impl FnOnce(&mut Self) -> T) -> T {
        let all = self.most;
        let part = self.steps.saturating_add(steps);
        self.most = Some(all.map_or(part, |all| all.min(part)));
        let result = run(self);
        self.most = all;
        result
    }

    /// The number of steps that are left.
    pub(crate) fn left(&self) -> u64 {
        self.most.map_or(u64::MAX, |most| most.saturating_sub(self.steps))
    }

    /// Steps counted so far.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// The cause to report when a limit was reached, including how far the search got.
    pub fn cause(&self, kind: CauseKind, progress: &str) -> Cause {
        Cause { kind, detail: format!("{progress} after {} steps, {} KiB held", self.steps, self.bytes / 1024) }
    }
}
