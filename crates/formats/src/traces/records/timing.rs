//! What the first rows of a table show about its times: whether they are serial dates, and whether start, duration and end agree.

use super::mapping::stated_unit;
use super::roles::{Found, Role};
use crate::syntax::records::SAMPLE;
use crate::text::dates::{DateStyle, LocalDate, RECENT_DAYS, serial_date};
use crate::text::names::field;
use crate::text::times::{self, TimeUnit, magnitude};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;

/// 86 s as days, and 1 ms as seconds.
const MAX_SERIAL_DURATION: f64 = 1e-3;
/// 8.6 s as days, and 0.1 ms as seconds.
const MAX_SERIAL_GAP: f64 = 1e-4;
/// A recorder may read its clock separately for the end and for the duration.
const RELATIVE_TOLERANCE: f64 = 0.1;

/// A number of some unit, a date, or Node's `[seconds, nanoseconds]`.
pub(super) fn moment(value: &Value, unit: Option<TimeUnit>) -> Option<u64> {
    let nanos = match (value.as_pair(), times::magnitude(value)) {
        (Some((seconds, nanos)), _) => TimeUnit::Seconds.nanoseconds(seconds)?.checked_add(nanos.as_int()?),
        (None, Some(0.0)) => Some(0),
        (None, Some(_)) => unit?.nanoseconds(value),
        (None, None) => times::instant(value.as_str()?),
    };
    nanos?.try_into().ok()
}

/// Whether times without a unit are serial dates. Seconds since boot can have the same size, but are much further apart.
pub(super) fn are_serial_dates(rows: impl Iterator<Item = Value>) -> bool {
    let mut days = Vec::new();
    for row in rows {
        let found = Found::of(&row);
        let Some((_, _, start, None)) = found.slots[Role::Start as usize] else { return false };
        let Some(start) = magnitude(start).filter(|start| RECENT_DAYS.contains(start)) else { return false };
        let end = found.get(Role::End).and_then(magnitude).unwrap_or(start);
        if end - start > MAX_SERIAL_DURATION {
            return false;
        }
        days.extend([start, end]);
    }

    days.order_by(f64::total_cmp);
    days.dedup();
    let close = days.windows(2).filter(|pair| pair[1] - pair[0] < MAX_SERIAL_GAP).count();
    close > 0 && 2 * close >= days.len()
}

/// The fields that are proposed for the times of spans.
#[derive(Clone, Copy)]
pub(super) struct TimeFields<'a> {
    pub(super) start: &'a str,
    pub(super) end: &'a str,
    pub(super) duration: Option<&'a str>,
}

/// How the times of most records relate.
pub(super) enum TimeCheck {
    Untested,
    /// The start plus the duration is the end, if durations that are numbers have this unit.
    Agrees(TimeUnit),
    Disagrees,
    EndsBeforeStart,
}

impl TimeFields<'_> {
    pub(super) fn check(self, records: &[Value]) -> TimeCheck {
        let lengths = records.iter().filter_map(|record| self.length(record));
        if majority(lengths.map(|length| length < 0.0)) == Some(true) {
            return TimeCheck::EndsBeforeStart;
        }

        let units = match self.duration.and_then(stated_unit) {
            Some(unit) => vec![unit],
            None => vec![TimeUnit::Nanoseconds, TimeUnit::Microseconds, TimeUnit::Milliseconds, TimeUnit::Seconds],
        };
        for unit in units {
            match majority(records.iter().filter_map(|record| self.agrees(record, unit))) {
                Some(true) => return TimeCheck::Agrees(unit),
                Some(false) => {}
                None => return TimeCheck::Untested,
            }
        }
        TimeCheck::Disagrees
    }

    /// The nanoseconds from the start to the end.
    fn length(self, record: &Value) -> Option<f64> {
        let [start, end] = [self.start, self.end].map(|path| {
            let value = field(record, path)?;
            moment(value, stated_unit(path).or_else(|| TimeUnit::since_1970(value))).filter(|time| *time > 0)
        });
        match start.zip(end) {
            Some((start, end)) => Some((i128::from(end) - i128::from(start)) as f64),
            None => spreadsheet_length([field(record, self.start)?, field(record, self.end)?]),
        }
    }

    /// `None` without a duration, or with one of 0, which fits any unit.
    fn agrees(self, record: &Value, unit: TimeUnit) -> Option<bool> {
        let value = field(record, self.duration?)?;
        let tick = 10_f64.powi(unit as i32);
        let duration = match magnitude(value) {
            Some(number) => number * tick,
            None => times::duration(value.as_str()?)? as f64,
        };

        // A whole number may have been rounded, or cut.
        let rounding = if value.as_int().is_some() { tick } else { 0.0 };
        let length = self.length(record)?;
        let tolerance = (RELATIVE_TOLERANCE * duration).max(rounding.min(length));
        (duration > 0.0).then_some((length - duration).abs() <= tolerance)
    }
}

/// The nanoseconds between two serial or local dates, before the style of their table is known.
fn spreadsheet_length(times: [&Value; 2]) -> Option<f64> {
    if let [Some(start), Some(end)] = times.map(magnitude) {
        // Equal numbers are more likely whole seconds since boot.
        let is_serial = RECENT_DAYS.contains(&start) && start != end && (end - start).abs() <= MAX_SERIAL_DURATION;
        let length = serial_date(end)?.duration_since(serial_date(start)?);
        return is_serial.then_some(length.as_nanos() as f64);
    }

    let [Some(start), Some(end)] = times.map(|time| LocalDate::parse(time.as_str()?)) else { return None };
    let length = |style| Some(end.resolved(Some(style))?.duration_since(start.resolved(Some(style))?).as_nanos());

    // In the wrong reading, a span across midnight lasts a month.
    let lengths = [DateStyle::DayFirst, DateStyle::MonthFirst].into_iter().filter_map(length);
    lengths.min_by_key(|length| length.abs()).map(|length| length as f64)
}

/// Compares the duration with the end in the first records that have both.
#[derive(Default)]
pub(super) struct DurationCheck {
    checked: usize,
    disagreeing: usize,
    example: Option<String>,
}

impl DurationCheck {
    pub(super) fn see(&mut self, found: &Found<'_>) {
        let names =
            [Role::Start, Role::End, Role::Duration].map(|role| found.slots[role as usize].map(|(_, name, ..)| name));
        let [Some(start), Some(end), Some(duration)] = names else { return };
        if self.checked == SAMPLE {
            return;
        }

        self.checked += 1;
        let times = TimeFields { start, end, duration: Some(duration) };
        if matches!(times.check(std::slice::from_ref(found.record)), TimeCheck::Disagrees) {
            self.disagreeing += 1;
            self.example.get_or_insert_with(|| format!("`{start}` plus `{duration}` is not `{end}`"));
        }
    }

    /// `None` unless most of them disagree.
    pub(super) fn warning(self) -> Option<String> {
        let Self { checked, disagreeing, example } = self;
        let example = example.filter(|_| 2 * disagreeing > checked)?;
        Some(format!(
            "{example} in {disagreeing} of the first {checked} spans; the end is used unless [spans] names only `duration`"
        ))
    }
}

/// `None` without any vote.
fn majority(votes: impl Iterator<Item = bool>) -> Option<bool> {
    votes.map(|vote| if vote { 1_i64 } else { -1 }).reduce(|sum, vote| sum + vote).map(|sum| sum > 0)
}
