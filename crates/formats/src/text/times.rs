//! Times and durations as people and tools write them, in nanoseconds.

use super::names::{fields, plain_name};
use causet_checkers::history::Value;
use jiff::civil::Time;
use jiff::fmt::temporal::Pieces;
use jiff::tz::Offset;
use serde::{Deserialize, Serialize};

/// The unit of times that are numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) enum TimeUnit {
    #[serde(rename = "s")]
    Seconds = 9,
    #[serde(rename = "ms")]
    Milliseconds = 6,
    #[serde(rename = "us")]
    Microseconds = 3,
    #[serde(rename = "ns")]
    Nanoseconds = 0,
}

/// The ends of names that state a unit, the longer ones first.
const SUFFIXES: [(TimeUnit, &[&str]); 4] = [
    (TimeUnit::Nanoseconds, &["unixnano", "nanoseconds", "nanos", "nano", "ns"]),
    (TimeUnit::Microseconds, &["microseconds", "micros", "usec", "us", "µs", "μs"]),
    (TimeUnit::Milliseconds, &["milliseconds", "millis", "msec", "ms"]),
    (TimeUnit::Seconds, &["seconds", "secs", "sec", "s"]),
];

impl TimeUnit {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Seconds => "seconds",
            Self::Milliseconds => "milliseconds",
            Self::Microseconds => "microseconds",
            Self::Nanoseconds => "nanoseconds",
        }
    }

    /// The largest unit in which a time since 1970 is before the year 2255.
    pub(crate) fn of_magnitude(time: f64) -> Self {
        let units = [Self::Seconds, Self::Milliseconds, Self::Microseconds];
        units.into_iter().find(|unit| time.abs() < 9e18 / 10_f64.powi(*unit as i32)).unwrap_or(Self::Nanoseconds)
    }

    /// The unit of a number that is a time since 1970. Every unit has its own magnitude, from 1973 on.
    pub(crate) fn since_1970(time: &Value) -> Option<Self> {
        magnitude(time).filter(|time| *time >= 1e8).map(Self::of_magnitude)
    }

    /// Matches a [plain name](super::names::plain_name) with some known ones, and returns the unit that follows it, if any.
    pub(crate) fn after(name: &str, known: &[&str]) -> Option<Option<Self>> {
        if known.contains(&name) {
            return Some(None);
        }
        let states = |suffix: &&str| name.strip_suffix(suffix).is_some_and(|stem| known.contains(&stem));
        SUFFIXES.iter().find(|(_, suffixes)| suffixes.iter().any(states)).map(|(unit, _)| Some(*unit))
    }

    /// A number of this unit. Decimal digits are exact: 0.1 s is 100,000,000 ns.
    pub(crate) fn nanoseconds(self, number: &Value) -> Option<i64> {
        let digits = self as usize;
        let text = match number {
            Value::Int(whole) => return whole.checked_mul(10_i64.pow(self as u32)),
            Value::Float(number) => number.get().to_string(),
            Value::Str(text) if text.contains(['e', 'E']) => magnitude(number)?.to_string(),
            Value::Str(text) => text.trim().to_owned(),
            _ => return None,
        };
        let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
        let is_number = !text.is_empty() && fraction.bytes().all(|byte| byte.is_ascii_digit());
        let mut nanos = String::with_capacity(whole.len() + digits);
        nanos.push_str(whole);
        nanos.extend(fraction.chars().chain(std::iter::repeat('0')).take(digits));
        nanos.parse().ok().filter(|_| is_number)
    }
}

/// A number, also in quotes.
pub(crate) fn magnitude(value: &Value) -> Option<f64> {
    match value {
        Value::Int(number) => Some(*number as f64),
        Value::Float(number) => Some(number.get()),
        Value::Str(text) => text.trim().parse().ok(),
        _ => None,
    }
    .filter(|number: &f64| number.is_finite())
}

/// A date with a time, as in RFC 3339, SQL or Go's `Time.String`; without an offset, in UTC. Go's zero time is 0.
pub(crate) fn instant(text: &str) -> Option<i64> {
    let text = text.trim();
    if text.starts_with("0001-01-01") {
        return Some(0);
    }
    // Other orders of day and month are ambiguous, and a date alone does not order anything.
    let (date, time) =
        text.split_at_checked(10).filter(|(date, time)| !time.is_empty() && !date.as_bytes()[4].is_ascii_digit())?;
    let is_iso = matches!(time.as_bytes(), [b'T' | b't' | b' ', b'0'..=b'9', rest @ ..] if !rest.contains(&b' '));
    if is_iso && !date.contains('/') {
        return iso_instant(text);
    }

    let mut words = time.split(' ').filter(|word| !word.is_empty() && !word.starts_with("m="));
    let (clock, zone) =
        (words.next()?.trim_start_matches(['T', 't']), words.next().map(|zone| zone.replace("UTC", "Z")));
    iso_instant(&format!("{}T{clock}{}", date.replace('/', "-"), zone.unwrap_or_default()))
}

fn iso_instant(text: &str) -> Option<i64> {
    let pieces = Pieces::parse(text).ok()?;
    let offset = pieces.to_numeric_offset().unwrap_or(Offset::UTC);
    offset.to_timestamp(pieces.date().to_datetime(pieces.time()?)).ok()?.as_nanosecond().try_into().ok()
}

/// A time that needs no unit: an [`instant`], a [time of day](time_of_day), or [seconds and nanoseconds](in_parts).
pub(crate) fn moment(value: &Value) -> Option<i64> {
    value.as_str().and_then(instant).or_else(|| time_of_day(value)).or_else(|| in_parts(value))
}

/// The time since midnight in `12:00:00.5`.
pub(crate) fn time_of_day(value: &Value) -> Option<i64> {
    // The parser would drop an offset.
    let is_plain =
        |text: &&str| text.contains(':') && text.bytes().all(|byte| byte.is_ascii_digit() || b":.,".contains(&byte));
    let time: Time = value.as_str().filter(is_plain)?.parse().ok()?;
    Time::midnight().duration_until(time).as_nanos().try_into().ok()
}

/// A time or duration as Protocol Buffers, Rust and C have it: `{"seconds": 5, "nanos": 7}`. A part that is 0 may be missing.
pub(crate) fn in_parts(value: &Value) -> Option<i64> {
    let mut parts = fields(value).peekable();
    parts.peek()?;
    parts.try_fold(0_i64, |sum, (name, number)| {
        let unit = match &*plain_name(name) {
            "seconds" | "secs" | "sec" | "tvsec" | "secssinceepoch" | "epochsecond" => TimeUnit::Seconds,
            "nanos" | "nano" | "nanoseconds" | "nsec" | "tvnsec" | "nanossinceepoch" => TimeUnit::Nanoseconds,
            _ => return None,
        };
        sum.checked_add(unit.nanoseconds(number)?)
    })
}

/// A duration with its unit, such as `1.5s`, or as .NET and pandas write it: `[days.]hours:minutes:seconds`,
/// `1 days 00:00:00`.
pub(crate) fn duration(text: &str) -> Option<i64> {
    let text = text.trim().replace(" days ", ".");
    let [hours, minutes, seconds] = text.split(':').collect::<Vec<_>>()[..] else {
        return causet_report::units::nanoseconds(&text.replace(' ', ""))
            .filter(|_| text.ends_with(char::is_alphabetic))
            .map(|nanos| nanos as i64);
    };
    let (days, hours) = hours.split_once('.').unwrap_or(("0", hours));
    let [days, hours, minutes] = [days, hours, minutes].map(|number| number.parse::<u16>().ok().map(i64::from));
    let whole = (((days? * 24 + hours?) * 60 + minutes?) * 60).checked_mul(1_000_000_000)?;
    whole.checked_add(TimeUnit::Seconds.nanoseconds(&Value::str(seconds))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_of_a_time_is_the_same_time() {
        let expected = Some(1_772_359_200_150_000_000);
        for text in [
            "2026-03-01T10:00:00.15Z",
            "2026-03-01 10:00:00.150000000",
            "2026/03/01 10:00:00,15",
            "2026-03-01T15:30:00.15+05:30",
            "2026-03-01T15:30:00.15+0530",
            "2026-03-01 10:00:00.15 +0000 UTC",
            "2026-03-01 11:00:00.15 +0100 CET m=+0.001",
            "2026-03-01 10:00:00.15 UTC",
            "2026-03-01 10:00:00.15+00",
        ] {
            assert_eq!(instant(text), expected, "{text}");
        }
        assert_eq!(TimeUnit::Seconds.nanoseconds(&Value::float(1_772_359_200.15)), expected);
        assert_eq!(TimeUnit::Milliseconds.nanoseconds(&Value::str("1772359200150")), expected);
        for text in
            ["01/03/2026 10:00:00", "01.03.2026 10:00", "2026-03-01", "2026-03-01 10:00:00 PM", "1772359200150", "é"]
        {
            assert_eq!(instant(text), None, "{text}");
        }
    }

    #[test]
    fn a_duration_needs_its_unit() {
        let found = ["1.5s", "1500000000ns", "1500 ms", "00:00:01.5000000"].map(duration);
        assert_eq!(found, [Some(1_500_000_000); 4]);
        assert_eq!(["1.00:00:00", "15", "1:2"].map(duration), [Some(86_400_000_000_000), None, None]);
    }
}
