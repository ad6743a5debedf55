//! The end of a run: the wait for background jobs, and the last restore.
//!
//! A job that starts after the wait changes the restored rows. If a part could not be restored, the log is kept, and
//! `--clean` tries only that part again. A log whose tables were created again meanwhile is foreign, and restores
//! nothing.

use crate::Provocation;
use crate::database::Scratch;
use crate::error::{ProvokeError, Result};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// The wait for jobs takes at most this many quiet periods. What goes on for longer changes by itself.
const MAX_QUIET_PERIODS: u32 = 5;
const WATCH_PERIOD: Duration = Duration::from_millis(100);

/// How the last restore went.
pub struct Restoration {
    /// Whether the database is as it was.
    pub database: std::result::Result<(), ProvokeError>,
    /// Whether the keys of Redis are.
    pub redis: std::result::Result<(), ProvokeError>,
    /// The tables that the application was still writing when the wait ended.
    pub busy_tables: BTreeSet<String>,
}

pub(crate) fn restore_first_state(database: &mut dyn Scratch) -> Result<()> {
    let left = database.restore_first_state()?;
    if left.is_empty() { Ok(()) } else { Err(ProvokeError::NotRestored(left)) }
}

impl Provocation<'_> {
    /// Waits until no job has written for `quiet_period`, restores the first state, and removes all that is ours.
    pub fn restore(mut self, quiet_period: Duration) -> Restoration {
        // If the log can't be read, the restore comes all the same.
        let busy_tables = self.wait_for_jobs(quiet_period).unwrap_or_default();

        // Redis comes first, because workers may take further jobs from it.
        let redis = self.redis.as_mut().map_or(Ok(()), |redis| redis.restore_first_state()).map_err(ProvokeError::from);
        let database = self.database.has_log().and_then(|has_log| match has_log {
            true => {
                restore_first_state(self.database.as_mut()).and_then(|()| self.unlogged.verify(self.database.as_mut()))
            }
            false if self.has_started_log => Err(ProvokeError::LogLost),
            false => Ok(()),
        });
        Restoration { database, redis, busy_tables }
    }

    /// A job that ran after the restore would change the rows again. Returns the tables that did not come to rest.
    fn wait_for_jobs(&mut self, quiet_period: Duration) -> Result<BTreeSet<String>> {
        if self.recording.all_requests == 0 {
            return Ok(BTreeSet::new());
        }

        let catalog = &self.knowledge.catalog;
        let mut seen = self.database.pending()?.delta;
        let mut written = BTreeSet::new();
        let began = Instant::now();
        let mut last_change = began;

        while last_change.elapsed() < quiet_period {
            if began.elapsed() > quiet_period.saturating_mul(MAX_QUIET_PERIODS) {
                return Ok(written);
            }
            std::thread::sleep(WATCH_PERIOD);

            let present = self.database.pending()?.delta;
            for table in self.knowledge.background.without_idle(&present.minus(&seen), catalog).tables() {
                written.insert(catalog.tables[table].name.clone());
                last_change = Instant::now();
            }
            seen = present;
        }
        Ok(BTreeSet::new())
    }
}
