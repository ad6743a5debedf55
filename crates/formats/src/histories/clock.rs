//! The times of a history's records, in nanoseconds.
//!
//! Only the order of times counts, so one unit for all of them can be guessed freely. A duration in another unit than the call
//! changes the verdict, so that is never guessed.

use super::cells::brief;
use super::infer::stated_unit;
use super::kind::Kind;
use super::recorders::{UNIT_FIELD, states_nanoseconds};
use super::says::Fields;
use crate::Reading;
use crate::options::history::HistoryMapping;
use crate::syntax::cell::Cell;
use crate::text::dates::date_advice;
use crate::text::names::field;
use crate::text::times::{self, TimeUnit};
use causet_checkers::history::{OPEN, Value};
use foldhash::HashMap;

/// From here on, a time is one of nanoseconds since 1970.
const EPOCH_NANOSECONDS: f64 = 1e18;

/// A clock without dates jumps back by more than this when it passes midnight, or one o'clock with 12 hours.
const LONGEST_WITHOUT_DATES: i64 = 10 * 3600 * 1_000_000_000;

/// Users of Porcupine record a timeout as a return at the largest integer of their language.
pub(super) fn is_endless(time: &Value) -> bool {
    match time {
        Value::Int(time) => is_endless_integer(*time),
        Value::BigInt(digits) => digits.parse::<u64>().is_ok(),
        Value::Float(time) => (OPEN as f64..=u64::MAX as f64).contains(&time.get()) || time.get() == f64::INFINITY,
        _ => false,
    }
}

#[inline(always)]
pub(super) fn is_endless_integer(time: i64) -> bool {
    const MAX_SAFE_INTEGER: i64 = (1 << 53) - 1;
    matches!(time, MAX_SAFE_INTEGER | OPEN)
}

/// How the times in a field are written, if they are like those of the first records.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Scale {
    Dates,
    Numbers(TimeUnit),
    /// Whole nanoseconds, although nothing says so. Smaller ones than `least` need a stated unit.
    Bare {
        least: i64,
    },
}

impl Scale {
    /// `None` for a time that [`Clock::read`] must look at.
    pub(super) fn nanoseconds(self, cell: &Cell<'_>) -> Option<i64> {
        match (self, cell) {
            (_, Cell::Integer { number, .. } | Cell::Other(Value::Int(number))) => self.of_integer(*number),
            (Self::Numbers(unit), Cell::Other(number @ Value::Float(_))) => unit.nanoseconds(number),
            (Self::Dates, Cell::Text(text)) => times::instant(text).filter(|nanos| *nanos != 0),
            _ => None,
        }
    }

    #[inline(always)]
    pub(super) fn of_integer(self, number: i64) -> Option<i64> {
        match self {
            Self::Bare { least } => (number >= least).then_some(number),
            Self::Numbers(unit) => unit.nanoseconds(&Value::Int(number)),
            Self::Dates => None,
        }
    }
}

#[derive(Default)]
pub(super) struct Clock {
    /// Whether the first time was a date.
    has_dates: Option<bool>,
    /// Whether the mapping, the name of a field or the recorder states the unit of times.
    has_stated_unit: bool,
    /// The earliest and the latest time without a date.
    times_of_day: Option<[i64; 2]>,
    /// Whether only the calls show their unit, by a fraction: durations beside seconds are often milliseconds.
    has_bare_durations: bool,
    /// By process: its last operation, if durations state no unit.
    last: HashMap<String, (i64, i64)>,
    /// How many of these operations had one before them, and how many overlap with it.
    followers: usize,
    overlaps: usize,
}

/// The unit that is stated for durations.
fn duration_unit(mapping: &HistoryMapping) -> Option<TimeUnit> {
    mapping.duration_unit.or_else(|| stated_unit(mapping.duration.as_ref()?))
}

/// The unit of the numbers in the field `name`, which has the role `own`.
fn unit_of(mapping: &HistoryMapping, name: &str, own: &str) -> Option<TimeUnit> {
    let stated = if own == "duration" { duration_unit(mapping) } else { stated_unit(name) };
    let of_others = || [&mapping.call, &mapping.ret].into_iter().flatten().find_map(|path| stated_unit(path));
    stated.or(mapping.time_unit).or_else(of_others)
}

/// Whether durations have a unit that calls without one must not be assumed to share.
fn has_coarse_durations(mapping: &HistoryMapping) -> bool {
    mapping.duration.is_some() && duration_unit(mapping).is_some_and(|unit| unit != TimeUnit::Nanoseconds)
}

impl Clock {
    pub(super) fn new(mapping: &HistoryMapping, configured: &HistoryMapping, sample: &[Value]) -> Self {
        let is_guessed = configured.time_unit.is_none() && mapping.time_unit.is_some();
        let is_whole = |path: &String| {
            let mut numbers = sample.iter().filter_map(|record| times::magnitude(field(record, path)?)).peekable();
            numbers.peek().is_some() && numbers.all(|number| number.fract() == 0.0)
        };
        let is_bare = is_guessed && duration_unit(mapping).is_none();
        let mut paths = [&mapping.time, &mapping.call, &mapping.ret].into_iter().flatten();
        let first_unit = sample.first().and_then(|record| field(record, UNIT_FIELD));
        let is_recorded = !is_guessed && first_unit.is_some_and(|unit| states_nanoseconds(UNIT_FIELD, unit));
        Self {
            has_stated_unit: configured.time_unit.is_some()
                || is_recorded
                || paths.any(|path| stated_unit(path).is_some()),
            has_bare_durations: is_bare && mapping.duration.as_ref().is_some_and(is_whole),
            ..Self::default()
        }
    }

    /// Whether a time has shown if the file has dates or numbers. A time of 0 shows neither.
    pub(super) fn knows_notation(&self) -> bool {
        self.has_dates.is_some()
    }

    /// Whether the times that were read have a unit that is no guess.
    pub(super) fn knows_unit(&self) -> bool {
        self.has_stated_unit || self.has_dates == Some(true)
    }

    /// `None` if each time in the field `name`, which has the role `own`, needs [`Self::read`].
    pub(super) fn scale(&self, mapping: &HistoryMapping, sample: &[Value], name: &str, own: &str) -> Option<Scale> {
        if own == "duration" {
            return duration_unit(mapping).filter(|_| !self.has_bare_durations).map(Scale::Numbers);
        }

        let paths = [&mapping.time, &mapping.call, &mapping.ret].into_iter().flatten();
        let times = paths.flat_map(|path| sample.iter().filter_map(|record| field(record, path)));
        let is_number = |time: &Value| !is_endless(time) && times::magnitude(time).is_some_and(|number| number > 0.0);
        let is_date = |time: &Value| time.as_str().is_some() && times::magnitude(time).is_none();
        if times.clone().any(is_date) {
            return (!times.clone().any(is_number)).then_some(Scale::Dates);
        }

        let least = if own == "call" && has_coarse_durations(mapping) { EPOCH_NANOSECONDS as i64 } else { i64::MIN };
        Some(unit_of(mapping, name, own).map_or(Scale::Bare { least }, Scale::Numbers))
    }

    pub(super) fn read(
        &mut self,
        mapping: &HistoryMapping,
        record: &Value,
        into: &mut Fields<'_>,
    ) -> Result<(), String> {
        let mut time = |path: &Option<String>, own: &str| {
            let name = path.as_deref().unwrap_or(own);
            let value = field(record, name).filter(|value| !value.is_nil());
            value.map_or(Ok(None), |value| self.time(mapping, name, own, value))
        };
        if into.kind.is_some() {
            into.time = time(&mapping.time, "time")?;
            return Ok(());
        }
        into.call = match mapping.counts_back() {
            true => time(&mapping.ret, "call")?
                .zip(time(&mapping.duration, "duration")?)
                .map(|(ret, took)| ret.saturating_sub(took)),
            false => time(&mapping.call, "call")?,
        };
        // The time at which a client gave up means nothing.
        into.ret = match (into.status, &mapping.duration) {
            (Some(Kind::Info), _) => None,
            (_, None) => time(&mapping.ret, "return")?,
            (_, path) => time(path, "duration")?.zip(into.call).map(|(duration, call)| call.saturating_add(duration)),
        };
        if let (Some(call), Some(ret), Some(process)) = (into.call, into.ret, &into.process)
            && let Some(path) = mapping.duration.as_ref().filter(|_| duration_unit(mapping).is_none())
            && field(record, path).and_then(times::magnitude).is_some()
            && let Some((start, end)) = self.last.insert(process.to_string(), (call, ret))
        {
            self.followers += 1;
            self.overlaps += usize::from(call < end && start < ret);
        }
        Ok(())
    }

    /// The value of the field `name`, which has the role `own`.
    fn time(&mut self, mapping: &HistoryMapping, name: &str, own: &str, value: &Value) -> Result<Option<i64>, String> {
        let number = times::magnitude(value);
        let is_text = value.as_str().is_some() && number.is_none() || matches!(value, Value::Map(_));
        let unit = unit_of(mapping, name, own);
        let nanos = match (value, own) {
            (_, "return") if is_endless(value) => return Ok(Some(OPEN)),
            (Value::Str(text), "duration") if is_text => times::duration(text),
            (Value::Map(_), _) => times::in_parts(value),
            (_, "duration") if unit.is_none() && self.has_dates == Some(true) || self.has_bare_durations => {
                return Err(format!("`{name}` has no unit; set `duration-unit` in [history]"));
            }
            _ if let Some(time) = times::time_of_day(value) => {
                let [first, last] = self.times_of_day.get_or_insert([time; 2]);
                (*first, *last) = (time.min(*first), time.max(*last));
                self.has_dates = Some(true);
                return Ok(Some(time));
            }
            (Value::Str(text), _) if is_text => times::instant(text),
            (_, "call")
                if unit.is_none()
                    && has_coarse_durations(mapping)
                    && number.is_some_and(|time| time < EPOCH_NANOSECONDS) =>
            {
                return Err(format!("`{name}` has no unit, but the duration has; set `time-unit` in [history]"));
            }
            _ if unit.is_none() && number.is_some_and(|time| time.fract() != 0.0) => {
                return Err(format!(
                    "`{name}` is {}, but the first times are whole nanoseconds; set `time-unit` in [history]",
                    brief(value)
                ));
            }
            _ => unit.unwrap_or(TimeUnit::Nanoseconds).nanoseconds(value),
        };
        let nanos = nanos.ok_or_else(|| {
            let advice = value.as_str().and_then(|text| date_advice(text, "history"));
            let expected =
                advice.as_deref().unwrap_or("times are numbers of at most 64 bits, or like 2026-01-31T12:00:00Z");
            format!("expected a time as `{name}`, found {}; {expected}", brief(value))
        })?;
        if own != "duration" && nanos > 0 && *self.has_dates.get_or_insert(is_text) != is_text {
            return Err(format!("`{name}` is {}, but dates and numbers can't be compared as times", brief(value)));
        }
        Ok(Some(nanos).filter(|nanos| *nanos != 0 || value.as_str().is_none() || !is_text || own == "duration"))
    }

    /// Durations that are too long make everything concurrent, and then almost any history holds.
    pub(super) fn report(&self, into: &mut Reading) {
        if self.times_of_day.is_some_and(|[first, last]| last - first > LONGEST_WITHOUT_DATES) {
            let reason =
                "its times have no date and are over 10 hours apart, so they may pass noon or midnight; record dates";
            into.skipped.push("the whole history", reason);
        }
        if 2 * self.overlaps > self.followers {
            let reason = "by their durations, most operations overlap the next one of their process; \
                set `duration-unit` in [history]";
            into.skipped.push("the whole history", reason);
        }
    }
}
