//! Keeps the [`Journal`] of a running collector: for its live checks, and in its store for later ones.

use super::storage::tail;
use causet_checkers::history::Loss;
use causet_pipeline::Context;
use causet_pipeline::journal::{Journal, wall_time};
use causet_traces::store::SpanStore;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

/// A refusal is noted for this many nanoseconds ahead, so that a flood of them does not write the file each time.
const REFUSAL_STEP: i64 = 100_000_000;
const MIN_HEARTBEAT_PERIOD: Duration = Duration::from_millis(100);

#[derive(Default)]
pub(crate) struct JournalKeeper {
    journal: Mutex<Journal>,
    folder: Option<PathBuf>,
}

impl JournalKeeper {
    /// Continues the journal of a store, without writing it yet: another collector may own the store.
    pub(super) fn open(folder: Option<&Path>, delay: Duration, context: &Context) -> Self {
        let now = wall_time();
        let delay = i64::try_from(delay.as_nanos()).unwrap_or(i64::MAX);

        let mut journal = Journal { began: Some(now), ..Journal::default() };
        if let Some((folder, last_write)) = folder.and_then(|folder| Some((folder, tail::last_write(folder)?))) {
            journal = match Journal::read(folder).transpose() {
                Ok(stored) => stored.unwrap_or_default(),
                Err(error) => {
                    let path = folder.join(Journal::FILE);
                    context.warn(&format!(
                        "{}: {error}; starting a new journal without the earlier losses",
                        path.display()
                    ));
                    Journal::default()
                }
            };

            let down = journal.ended.take().unwrap_or(last_write);
            journal.judged_until.get_or_insert(down.saturating_sub(delay.saturating_mul(2)));

            // Exporters bridge a shorter downtime by trying again.
            if now - down > delay {
                let loss = Loss::new(down.saturating_sub(delay), now, "the collector was down");
                loss.append_to(&mut journal.losses);
            }
        }

        journal.delay = delay;
        Self { journal: Mutex::new(journal), folder: folder.map(Path::to_owned) }
    }

    pub(super) fn get(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes that the collector owns the store now. Returns the time up to which an earlier run has judged operations.
    pub(super) fn begin(&self) -> Option<i64> {
        let mut journal = self.get();
        let judged_until = journal.judged_until.take();
        self.write(&journal);
        judged_until
    }

    /// Keeps touching the journal, so that the idle time before a crash is not taken for downtime.
    pub(super) async fn show_life(self: Arc<Self>) {
        let Some(path) = self.folder.as_ref().map(|folder| folder.join(Journal::FILE)) else { return };
        let period = Duration::from_nanos(self.get().delay.unsigned_abs() / 4).max(MIN_HEARTBEAT_PERIOD);
        loop {
            tokio::time::sleep(period).await;
            // If this fails, a later downtime only looks longer than it was.
            let _ = causet_formats::durable::open_regular(&path).map(|file| file.set_modified(SystemTime::now()));
        }
    }

    pub(super) fn note_stored(&self, spans: &SpanStore) {
        let mut journal = self.get();
        if journal.first_span.is_none() {
            journal.first_span = spans.iter().map(|span| span.start().cast_signed()).min();
            self.write(&journal);
        }
    }

    /// Notes that spans were just refused. If they were on time, they ended within the last delay.
    pub(super) fn note_refusal(&self) {
        let (mut journal, now) = (self.get(), wall_time());
        if journal.losses.last().is_none_or(|last| last.until < now) {
            let from = now.saturating_sub(journal.delay);
            Loss::new(from, now + REFUSAL_STEP, "the collector refused spans").append_to(&mut journal.losses);
            self.write(&journal);
        }
    }

    /// `ended`: when the collector stopped receiving.
    pub(super) fn end(&self, ended: i64, judged_until: Option<i64>) {
        let mut journal = self.get();
        journal.ended = Some(ended);
        journal.judged_until = judged_until.or(Some(ended));
        self.write(&journal);
    }

    fn write(&self, journal: &Journal) {
        let Some(folder) = &self.folder else { return };
        // The disk may be full, which is reported with the spans that it costs. The next write has all that this one lacks.
        if let Err(error) = tail::write_journal(folder, journal) {
            log::debug!("{}: {error}", folder.join(Journal::FILE).display());
        }
    }
}
