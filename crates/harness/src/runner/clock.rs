//! The clock of a run, and waits that a stop ends.

use causet_checkers::budget::Stop;
use std::time::{Duration, Instant, SystemTime};

/// How soon a waiting thread notices a stop.
const POLL: Duration = Duration::from_millis(50);

/// Monotonic time since the start of a run.
#[derive(Clone, Copy, Debug)]
pub struct RunClock {
    start: Instant,
    epoch_ns: u64,
}

impl RunClock {
    /// A clock that starts now.
    pub fn start() -> Self {
        let since_1970 = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Self { start: Instant::now(), epoch_ns: since_1970.as_nanos() as u64 }
    }

    /// The time since the start.
    pub fn elapsed(&self) -> Duration {
        self.start.elapsed()
    }

    /// The same in nanoseconds.
    pub fn now_ns(&self) -> u64 {
        self.elapsed().as_nanos() as u64
    }

    pub(super) fn instant(&self, since_start_ns: u64) -> Instant {
        self.start + Duration::from_nanos(since_start_ns)
    }

    /// The start, in nanoseconds since 1970.
    pub fn epoch_ns(&self) -> u64 {
        self.epoch_ns
    }

    /// Sleeps until this time since the start. Returns false if it was stopped first.
    pub(super) fn sleep_until(&self, time: Duration, stop: &Stop) -> bool {
        while stop.raised().is_none() {
            match time.checked_sub(self.elapsed()) {
                Some(left) if !left.is_zero() => std::thread::sleep(left.min(POLL)),
                _ => return true,
            }
        }
        false
    }

    pub(super) fn sleep(&self, time: Duration, stop: &Stop) -> bool {
        self.sleep_until(self.elapsed() + time, stop)
    }
}
