//! Times that follow the clock.
//!
//! Two runs within one second can't show that a column follows the clock, so times are masked unless the opposite is shown: a
//! replay has written the same times as the recording, which is more than a second older. Then a lost update of `paid_until` is found.
//!
//! A masked time in the future keeps its distance in days, so that 30 days from now still differ from 60. Four hours differ from
//! eight because the latest time of a column must also be near those of the serial runs.

use crate::rows::{ColumnId, Delta, Row};
use jiff::Timestamp;
use jiff::civil::{Date, Time};
use jiff::tz::Offset;
use regex::{Captures, Regex};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// What stands for a time. Each placeholder begins with NUL, which PostgreSQL has in no text.
pub(super) const TIME: &str = "\0time\0";
/// A number counts as a time if it is this near to now: ten years.
const MAX_DISTANCE_SECONDS: i64 = 10 * 365 * DAY_SECONDS;
const DAY_SECONDS: i64 = 86_400;
/// A distance is rounded up to the next day from here on. This is beyond all time zones, and no round lifetime is near it.
const ROUNDING_SECONDS: i64 = 14 * 3600 + 50 * 60;

/// In seconds since 1970. It stands still, so that a time in the database keeps its distance.
static NOW: LazyLock<i64> = LazyLock::new(|| Timestamp::now().as_second());

/// ISO 8601; a time of day; or seconds, milliseconds, microseconds or nanoseconds since 1970.
static PATTERN: LazyLock<Regex> = LazyLock::new(|| {
    let time_of_day = r"\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?";
    let pattern = format!(
        r"(?-u)\d{{4}}-\d\d-\d\d(?:[T ]{time_of_day})?|{time_of_day}|\b(\d{{10}})(?:\d{{3}}){{0,3}}(?:\.\d+)?\b"
    );
    Regex::new(&pattern).expect("it is a valid pattern")
});

/// What is known about the times that one request writes, or a pair. Another request may set the same column from the clock.
#[derive(Clone, Default)]
pub(crate) struct Times {
    /// The columns in which a replay has written the times of the recording.
    repeated: BTreeSet<ColumnId>,
    /// The columns in which two runs of the same requests have written different times.
    varying: BTreeSet<ColumnId>,
}

impl Times {
    /// Learns from a request and its replay.
    pub(crate) fn of_replay(recorded: &Delta, replayed: &Delta) -> Self {
        let mut times = Self { repeated: written_times(replayed).into_keys().collect(), varying: BTreeSet::new() };
        times.note_repeat(recorded, replayed);
        times
    }

    pub(crate) fn union(&self, other: &Self) -> Self {
        Self { repeated: &self.repeated | &other.repeated, varying: &self.varying | &other.varying }
    }

    /// Learns from two runs of the same requests on the same state.
    pub(crate) fn note_repeat(&mut self, one: &Delta, other: &Delta) {
        let (one, other) = (written_times(one), written_times(other));
        let columns = one.keys().chain(other.keys());
        self.varying.extend(columns.filter(|column| one.get(column) != other.get(column)));
    }

    fn is_masked(&self, column: ColumnId) -> bool {
        !self.repeated.contains(&column) || self.varying.contains(&column)
    }

    /// Masks rows that went too, so that an update of nothing but a time cancels itself.
    pub(crate) fn mask(&self, delta: &Delta) -> Delta {
        delta.filter_map(|row| {
            let mut masked = row.clone();
            for (column, value) in row.cells().filter(|(column, _)| self.is_masked(*column)) {
                if let Cow::Owned(value) = without_times(value) {
                    masked.values[column.position] = Some(value);
                }
            }
            Some(masked)
        })
    }

    /// The masked columns to which a delta writes a time.
    pub(super) fn masked_columns(&self, delta: &Delta) -> impl Iterator<Item = ColumnId> {
        written_times(delta).into_keys().filter(|column| self.is_masked(*column))
    }
}

/// The latest time that a delta writes to a column.
pub(super) struct Latest<'a> {
    /// From now.
    pub seconds: i64,
    pub row: &'a Row,
}

pub(super) fn latest_times(delta: &Delta) -> BTreeMap<ColumnId, Latest<'_>> {
    let latest = written_times(delta).into_iter().filter_map(|(column, times)| {
        let distances = times.into_iter().filter_map(|time| Some((distance(&PATTERN.captures(time)?)?, time)));
        let (seconds, time) = distances.max()?;
        let row = delta.added().find(|row| row.cells().any(|(own, value)| own == column && value.contains(time)))?;
        Some((column, Latest { seconds, row }))
    });
    latest.collect()
}

/// By column: the times in the rows that came, without those that were there before.
fn written_times(delta: &Delta) -> BTreeMap<ColumnId, BTreeSet<&str>> {
    let mut earlier = BTreeSet::new();
    earlier.extend(delta.removed().flat_map(|row| row.cells()));

    let mut times: BTreeMap<ColumnId, BTreeSet<&str>> = BTreeMap::new();
    for (column, value) in delta.added().flat_map(|row| row.cells()).filter(|cell| !earlier.contains(cell)) {
        for time in PATTERN.captures_iter(value).filter(|found| distance(found).is_some()) {
            times.entry(column).or_default().insert(time.get_match().as_str());
        }
    }
    times
}

pub(super) fn without_times(value: &str) -> Cow<'_, str> {
    if value.len() < "00:00:00".len() {
        return Cow::Borrowed(value);
    }
    PATTERN.replace_all(value, |found: &Captures<'_>| {
        match distance(found).map(|seconds| (seconds + DAY_SECONDS - ROUNDING_SECONDS).div_euclid(DAY_SECONDS)) {
            None => found[0].to_owned(),
            Some(..=0) => TIME.to_owned(),
            Some(days) => format!("{TIME}+{days}d"),
        }
    })
}

/// The seconds from now to a match, without regard to its time zone; `None` if it is no time.
fn distance(found: &Captures<'_>) -> Option<i64> {
    if let Some(digits) = found.get(1) {
        let seconds = digits.as_str().parse::<i64>().ok()? - *NOW;
        return Some(seconds).filter(|seconds| seconds.abs() < MAX_DISTANCE_SECONDS);
    }

    let Some(Ok(date)) = found[0].get(..10).map(str::parse::<Date>) else { return Some(0) };
    let time = found[0].get(11..19).and_then(|time| time.parse().ok()).unwrap_or(Time::MIN);
    Some(Offset::UTC.to_timestamp(date.to_datetime(time)).ok()?.as_second() - *NOW)
}

/// The days from now of a value that is one masked time.
pub(super) fn masked_days(value: &str) -> Option<u64> {
    match value.strip_prefix(TIME)? {
        "" => Some(0),
        days => days.strip_prefix('+')?.strip_suffix('d')?.parse().ok(),
    }
}
