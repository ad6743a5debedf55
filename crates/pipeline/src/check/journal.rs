//! What a collector knows about the spans that its store lacks. It keeps this in a hidden file there, which `check` reads.
//!
//! Exporters send their batches at different times. So wherever a store is cut by arrival, the operations of one process may be
//! there while concurrent ones of another process are missing: at its start, around a downtime, and at its end.

use causet_checkers::history::{Loss, OPEN};
use causet_traces::extract::Activity;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

/// Times are in nanoseconds since 1970.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Journal {
    /// How late spans may be.
    pub delay: i64,
    /// When the first collector began to fill the store; `None` if it had spans before.
    pub began: Option<i64>,
    /// The start of one of the first spans. If the store has none that is as old, its oldest files were deleted.
    pub first_span: Option<i64>,
    /// When the last collector ended; `None` while it runs, and after a crash.
    pub ended: Option<i64>,
    /// The time up to which its live checks have judged operations.
    pub judged_until: Option<i64>,
    #[serde(with = "stored_losses")]
    pub losses: Vec<Loss>,
}

impl Journal {
    pub const FILE: &str = ".causet-journal";

    /// `None` if the directory has no journal.
    pub fn read(folder: &Path) -> Option<serde_json::Result<Self>> {
        let file = causet_formats::durable::open_regular(&folder.join(Self::FILE))?;
        Some(serde_json::from_reader(std::io::BufReader::new(file)))
    }

    /// What a system that was already running had exported before the first collector began.
    pub fn loss_at_start(&self, activity: &BTreeMap<String, Activity>) -> Option<Loss> {
        let began = self.began?;
        // An exporter keeps trying for a while, but much older spans are a recording that is replayed.
        let from = began.saturating_sub(self.delay.saturating_mul(10));
        let is_running = activity.values().any(|process| process.first < began);
        let until = began.min(all_heard_from(activity));
        (is_running && from <= until).then(|| Loss::new(from, until, "the collector had not started yet"))
    }

    /// All losses of a store whose spans start at `earliest`.
    pub(super) fn losses(&self, activity: &BTreeMap<String, Activity>, earliest: i64) -> Vec<Loss> {
        let deleted = self.first_span.filter(|first| *first < earliest).map(|_| {
            Loss::new(
                i64::MIN,
                earliest.saturating_add(self.delay.saturating_mul(2)).min(all_heard_from(activity)),
                "the older files of the store are missing",
            )
        });
        self.losses.iter().cloned().chain(deleted.or_else(|| self.loss_at_start(activity))).collect()
    }

    /// The spans that exporters may still have held at the end of the store.
    pub(super) fn loss_at_end(&self, activity: &BTreeMap<String, Activity>, end: i64) -> Loss {
        let first_silent =
            activity.iter().map(|(name, process)| if name.is_empty() { i64::MIN } else { process.last }).min();
        let settled = end.saturating_sub(self.delay);
        let is_alone = activity.len() == 1 && first_silent != Some(i64::MIN);
        let from = if is_alone { OPEN } else { settled.max(first_silent.unwrap_or(OPEN)) };
        Loss::new(from, OPEN, "the latest spans may not have arrived yet (`--until` excludes them)")
    }
}

/// The last moment at which some process had not shown an operation yet. Each exports its spans in order.
fn all_heard_from(activity: &BTreeMap<String, Activity>) -> i64 {
    let firsts = activity.iter().map(|(name, process)| if name.is_empty() { OPEN } else { process.first - 1 });
    firsts.max().unwrap_or(i64::MIN)
}

/// The time in nanoseconds since 1970.
pub fn wall_time() -> i64 {
    i64::try_from(jiff::Timestamp::now().as_nanosecond()).unwrap_or(OPEN)
}

mod stored_losses {
    use super::{Deserialize, Loss, Serialize};

    #[derive(Serialize, Deserialize)]
    struct Stored {
        from: i64,
        until: i64,
        reason: String,
    }

    pub(super) fn serialize<S: serde::Serializer>(losses: &[Loss], to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(losses.iter().map(|loss| Stored {
            from: loss.from,
            until: loss.until,
            reason: loss.reason.to_string(),
        }))
    }

    pub(super) fn deserialize<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Vec<Loss>, D::Error> {
        let stored = Vec::<Stored>::deserialize(from)?;
        Ok(stored.into_iter().map(|Stored { from, until, reason }| Loss::new(from, until, reason)).collect())
    }
}
