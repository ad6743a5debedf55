//! Time limits of connections and requests.

#![expect(clippy::disallowed_methods, reason = "real servers need a real clock")]

use super::address::DatabaseUrl;
use std::time::{Duration, Instant};

/// The time until which a response is awaited.
#[derive(Clone, Copy, Debug)]
pub struct Deadline(Instant);

impl Deadline {
    pub fn after(time: Duration) -> Self {
        Self(Instant::now() + time)
    }

    pub fn has_passed(self) -> bool {
        Instant::now() >= self.0
    }

    /// Never zero, which sockets take for no limit.
    pub fn left(self) -> Duration {
        self.0.saturating_duration_since(Instant::now()).max(Duration::from_millis(1))
    }
}

impl DatabaseUrl {
    /// The time until which a connection may take: `connect_timeout`, or else the usual time.
    pub fn deadline(&self, usual: Duration) -> Deadline {
        Deadline::after(self.connect_timeout.unwrap_or(usual))
    }
}
