//! How the step of a lockstep node can fail. Both its host and the router watch for that.

use crate::runner::last_words;
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

pub(super) const STEP_TIMEOUT: Duration = Duration::from_secs(10);

/// Why a step was not completed.
#[derive(Debug)]
pub(super) enum StepError {
    Exited,
    TimedOut,
    Protocol(String),
}

/// Continues a sentence about the node.
impl fmt::Display for StepError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exited => f.write_str("exited"),
            Self::TimedOut => write!(
                f,
                "did not send `done` within {STEP_TIMEOUT:?} (it must flush its output; see `causet explain lockstep`)"
            ),
            Self::Protocol(problem) => f.write_str(problem),
        }
    }
}

/// A step that has begun.
#[derive(Clone)]
pub(super) struct OpenStep {
    pub input: String,
    pub since: Duration,
    pub log: PathBuf,
}

impl OpenStep {
    /// The error if `done` is overdue. The time before the end of a pause does not count.
    pub(super) fn overdue(&self, node: &str, awake_since: Duration, now: Duration) -> Option<String> {
        (now > self.since.max(awake_since) + STEP_TIMEOUT).then(|| self.failure(node, &StepError::TimedOut))
    }

    pub(super) fn failure(&self, node: &str, error: &StepError) -> String {
        format!("{node} {error}; last input: {}; standard error: {}", self.input, last_words(&self.log))
    }
}
