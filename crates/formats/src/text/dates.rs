//! Dates as spreadsheets save them: in a local format, such as `31/01/2026 2:00:05 PM`, or as a serial number of days.
//!
//! Neither has a time zone, so both are read as UTC.

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use regex::Regex;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::sync::LazyLock;

/// `dates` in a mapping.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum DateStyle {
    DayFirst,
    MonthFirst,
    Serial,
}

/// The serial number of 1970-01-01. Spreadsheets count days from 1899-12-30.
const UNIX_EPOCH_DAY: f64 = 25_569.0;
/// The serial numbers of the years 2000 to 2049.
pub(crate) const RECENT_DAYS: Range<f64> = 36_526.0..54_789.0;
/// The serial number of 2200-01-01.
const LAST_DAY: f64 = 109_575.0;
const MICROSECONDS_PER_DAY: f64 = 86_400e6;
/// Spreadsheets write 15 digits, so the last one stands for 8.64 µs. This is half of that, plus the error of a double.
const ROUNDING_MICROSECONDS: f64 = 6.0;

/// The time of a serial date. Spreadsheets count milliseconds, so a whole one is restored if rounding explains the difference.
pub(crate) fn serial_date(days: f64) -> Option<Timestamp> {
    if !(UNIX_EPOCH_DAY..LAST_DAY).contains(&days) {
        return None;
    }

    let micros = (days - UNIX_EPOCH_DAY) * MICROSECONDS_PER_DAY;
    let whole = (micros / 1e3).round() * 1e3;
    let micros = if (micros - whole).abs() <= ROUNDING_MICROSECONDS { whole } else { micros.round() };
    Timestamp::from_microsecond(micros as i64).ok()
}

/// A local date with a time, in both readings. They are equal if its spelling leaves no choice.
pub(crate) struct LocalDate {
    day_first: Option<Date>,
    month_first: Option<Date>,
    time: Time,
}

impl LocalDate {
    /// Seconds are required: where a spreadsheet has dropped them, all operations of a minute would be concurrent.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        static PARTS: LazyLock<Regex> = LazyLock::new(|| {
            Regex::new(r"^(.{8,20}?),?[ T]([0-9]{1,2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]{1,9})?)\s?([AaPp][Mm])?$")
                .expect("the pattern is valid")
        });
        if !text.contains(':') {
            return None;
        }
        let parts = PARTS.captures(text)?;

        let clock = parts[2].replace(',', ".");
        let time = match parts.get(3) {
            Some(half) => Time::strptime("%I:%M:%S%.f %p", format!("{clock} {}", half.as_str())).ok()?,
            None => Time::strptime("%H:%M:%S%.f", clock).ok()?,
        };

        let words: Vec<&str> = parts[1].split(['/', '.', '-', ',', ' ']).filter(|word| !word.is_empty()).collect();
        let date = words.join(" ");
        // A year of two digits could be the day too.
        let read = |format: &str| Date::strptime(format, &date).ok().filter(|date| date.year() >= 1970);
        let certain = ["%Y %m %d", "%d %b %Y", "%d %B %Y", "%b %d %Y", "%B %d %Y"].into_iter().find_map(read);
        let day_first = certain.or_else(|| read("%d %m %Y"));
        let month_first = certain.or_else(|| read("%m %d %Y"));

        day_first.or(month_first).map(|_| Self { day_first, month_first, time })
    }

    /// The order that this date proves, by a day above 12.
    pub(crate) fn style(&self) -> Option<DateStyle> {
        match (self.day_first, self.month_first) {
            (Some(_), None) => Some(DateStyle::DayFirst),
            (None, Some(_)) => Some(DateStyle::MonthFirst),
            _ => None,
        }
    }

    /// Whether it names the same day as another date, in either order of day and month.
    pub(crate) fn is_same_day(&self, other: &Self) -> bool {
        (self.day_first, self.month_first) == (other.day_first, other.month_first)
    }

    /// Its time on the first day of Unix time, so that no guessed date reaches a report or a converted file.
    pub(crate) fn since_midnight(&self) -> DateTime {
        Date::constant(1970, 1, 1).to_datetime(self.time)
    }

    /// `None` if the date is ambiguous, or contradicts the style of its table.
    pub(crate) fn resolved(&self, style: Option<DateStyle>) -> Option<DateTime> {
        let date = match style.or(self.style()) {
            Some(DateStyle::DayFirst) => self.day_first,
            Some(DateStyle::MonthFirst) => self.month_first,
            _ => self.day_first.filter(|_| self.day_first == self.month_first),
        };
        Some(date?.to_datetime(self.time))
    }
}

/// The advice for a time that could not be read, if a spreadsheet's format is the reason.
pub(crate) fn date_advice(text: &str, section: &str) -> Option<String> {
    static SHORT: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"^([0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]{1,4}),? [0-9]{1,2}:[0-9]{2}(:[0-9]{2})?")
            .expect("the pattern is valid")
    });
    const REMEDY: &str = "format the column as yyyy-mm-dd hh:mm:ss.000 and export it again";

    if let Some(parts) = SHORT.captures(text).filter(|_| text.parse::<DateTime>().is_err()) {
        if parts.get(2).is_none() {
            return Some(format!("it has no seconds, so the order within a minute is lost; {REMEDY}"));
        }
        if parts[1].split(['-', '/', '.']).all(|number| number.len() <= 2) {
            return Some(format!("a year of two digits could be the day; {REMEDY}"));
        }
    }

    LocalDate::parse(text).filter(|date| date.day_first != date.month_first)?;
    Some(format!(
        "the order of day and month is unclear; for CSV, set `dates` in [{section}] to \"day-first\" or \"month-first\""
    ))
}
