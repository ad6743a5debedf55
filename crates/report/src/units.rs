//! Durations and sizes with units, such as `1.5s` and `512MiB`: the one place that parses and formats them.

use serde::{Deserialize, Serialize};
use std::time;

/// A duration, with the text from which it was parsed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Duration {
    text: String,
    /// The duration.
    pub value: time::Duration,
}

impl TryFrom<String> for Duration {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        Ok(Self { value: duration(&text)?, text })
    }
}

impl From<Duration> for String {
    fn from(duration: Duration) -> Self {
        duration.text
    }
}

/// How much the clocks of processes may differ: `5ms`, or `5ms,n3=50ms` if one process has a worse clock.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct ClockDifference {
    text: String,
    /// The largest difference between any two clocks.
    pub general: time::Duration,
    /// Processes whose clocks may differ more from the others, and by how much.
    pub processes: Vec<(String, time::Duration)>,
}

impl TryFrom<String> for ClockDifference {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        if text.trim() == "0" {
            return Ok(Self { text, general: time::Duration::ZERO, processes: Vec::new() });
        }

        let (mut general, mut processes) = (None, Vec::<(String, time::Duration)>::new());
        for part in text.split(',') {
            let Some((process, value)) = part.rsplit_once('=') else {
                duration(part.trim())?;
                if let Some(first) = general.replace(part.trim()) {
                    let (second, what) = (part.trim(), "expected one duration for all processes");
                    return Err(format!("{what}, found {first} and {second}; for one process, write NAME={second}"));
                }
                continue;
            };
            let (process, value) = (process.trim(), duration(value.trim())?);
            if processes.iter().any(|(known, _)| known == process) {
                return Err(format!("two durations for the process {process}; keep one of them"));
            }
            processes.push((process.to_owned(), value));
        }
        let general = general.map_or(Ok(time::Duration::ZERO), duration)?;
        Ok(Self { text, general, processes })
    }
}

impl From<ClockDifference> for String {
    fn from(difference: ClockDifference) -> Self {
        difference.text
    }
}

/// A size in bytes, with the text from which it was parsed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Size {
    text: String,
    /// The size.
    pub bytes: u64,
}

impl TryFrom<String> for Size {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        Ok(Self { bytes: size(&text)?, text })
    }
}

impl From<Size> for String {
    fn from(size: Size) -> Self {
        size.text
    }
}

/// Parses a duration with a unit, such as `1.5s`.
pub fn duration(text: &str) -> Result<time::Duration, String> {
    let nanos = nanosecond_terms(text).map(|(whole, fraction)| whole.saturating_add(fraction.round() as u128));
    let nanos = nanos.filter(|nanos| *nanos <= time::Duration::MAX.as_nanos());
    nanos.map(time::Duration::from_nanos_u128).ok_or_else(|| "expected a duration such as 500ms, 30s, 5m or 1h".into())
}

/// Parses a duration that is compared with measurements, in nanoseconds. A mean can lie between two of them.
pub fn nanoseconds(text: &str) -> Option<f64> {
    nanosecond_terms(text).map(|(whole, fraction)| whole as f64 + (fraction * 1e3).round() / 1e3)
}

/// The nanoseconds of the digits before and after the point. A product of floats would make 9ms longer than 9,000,000 ns.
fn nanosecond_terms(text: &str) -> Option<(u128, f64)> {
    let (number, unit) = split_unit(text)?;
    let unit = (seconds_in(unit)? * 1e9).round();
    Some(((number as u128).saturating_mul(unit as u128), number.fract() * unit))
}

/// The length of a unit of time in seconds.
pub fn seconds_in(unit: &str) -> Option<f64> {
    let short = [("ns", 1e-9), ("us", 1e-6), ("µs", 1e-6), ("ms", 1e-3)];
    let long = [("s", 1.0), ("m", 60.0), ("min", 60.0), ("h", 3600.0), ("d", 86_400.0)];
    short.into_iter().chain(long).find(|(name, _)| *name == unit).map(|(_, seconds)| seconds)
}

/// Shows nanoseconds with three significant digits and a unit: `12.3 ms`.
pub fn show_duration(nanos: u64) -> String {
    for (size, unit) in [(1e9 * 3600.0, "h"), (1e9 * 60.0, "min"), (1e9, "s"), (1e6, "ms"), (1e3, "µs")] {
        let value = nanos as f64 / size;
        // 0.9995 is shown as 1.00 of the larger unit, and 9.995 with one decimal less.
        if value >= 0.9995 {
            let decimals = if value < 9.995 { 2 } else { usize::from(value < 99.95) };
            return format!("{value:.decimals$} {unit}");
        }
    }
    format!("{nanos} ns")
}

/// Shows nanoseconds as a limit is written, with up to three decimals to tell a value from a limit close to it: `500.25ms`.
pub fn show_limit(nanos: u64) -> String {
    let text = format!("{:.3?}", time::Duration::from_nanos(nanos));
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    format!("{}{unit}", number.trim_end_matches('0').trim_end_matches('.'))
}

/// Shows nanoseconds of a simulated run in a fixed unit, so that its times line up: `0.596 s`.
pub fn show_seconds(nanos: u64) -> String {
    format!("{:.3} s", nanos as f64 / 1e9)
}

/// Parses a size, such as `512MiB`.
pub fn size(text: &str) -> Result<u64, String> {
    let expected = || "expected a size such as 512MiB or 4GB".to_owned();
    let (number, unit) = split_unit(text).ok_or_else(expected)?;
    let bytes = match unit.to_ascii_lowercase().as_str() {
        "" | "b" => 1.0,
        "k" | "kb" => 1e3,
        "kib" => 1024.0,
        "m" | "mb" => 1e6,
        "mib" => 1024.0 * 1024.0,
        "g" | "gb" => 1e9,
        "gib" => 1024.0 * 1024.0 * 1024.0,
        _ => return Err(expected()),
    };
    Ok((number * bytes) as u64)
}

/// Shows a size in the largest unit that gives a whole number, such as `512MiB` or `1MB`.
pub fn show_size(bytes: u64) -> String {
    const UNITS: [(&str, u64); 6] =
        [("GiB", 1 << 30), ("GB", 1_000_000_000), ("MiB", 1 << 20), ("MB", 1_000_000), ("KiB", 1 << 10), ("kB", 1000)];
    match UNITS.iter().find(|(_, size)| bytes >= *size && bytes.is_multiple_of(*size)) {
        Some((unit, size)) => format!("{}{unit}", bytes / size),
        None => format!("{bytes} bytes"),
    }
}

fn split_unit(text: &str) -> Option<(f64, &str)> {
    let text = text.trim().strip_prefix('+').unwrap_or(text.trim());
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '.' && c != '_').unwrap_or(text.len());
    Some((text[..end].replace('_', "").parse().ok()?, text[end..].trim()))
}

/// A count with thousands separators: `12,345`.
pub fn show_count(number: u64) -> String {
    let digits = number.to_string();
    let groups = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(",")
}

/// A count with its noun: `1 span`, `2 spans`.
pub fn counted(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", show_count(number), if number == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn clocks_may_have_bounds_of_their_own() {
        let read = |text: &str| ClockDifference::try_from(text.to_owned());
        let found = read("1ms, n3=20ms,a=b=1s").unwrap();
        let processes = [("n3".into(), Duration::from_millis(20)), ("a=b".into(), Duration::from_secs(1))];
        assert_eq!((found.general, &found.processes[..]), (Duration::from_millis(1), &processes[..]));
        assert!(read("n3").is_err() && read("").is_err());
        let twice = "expected one duration for all processes, found 5ms and 10ms; for one process, write NAME=10ms";
        assert_eq!(read("5ms,10ms").unwrap_err(), twice);
        assert_eq!(read("n3=1s, n3=2s").unwrap_err(), "two durations for the process n3; keep one of them");
    }

    #[test]
    fn limits_are_read() {
        for text in ["1.5s", "1500ms", "+1500ms", " 1_500 ms", ".025min", "1500000µs"] {
            assert_eq!(duration(text), Ok(Duration::from_millis(1500)), "{text}");
        }
        assert_eq!(duration("9999999999s"), Ok(Duration::from_secs(9_999_999_999)));
        assert_eq!(duration("8639999999ms"), Ok(Duration::from_millis(8_639_999_999)));
        assert_eq!(["9ms", "1.1ms", "0.5ns"].map(nanoseconds), [9e6, 1.1e6, 0.5].map(Some));
        assert_eq!(size("2KiB"), Ok(2048));
        for text in ["2KiB", "1MB", "512MiB", "4GB", "20MB", "3GiB", "7 bytes"] {
            assert_eq!(show_size(size(text.trim_end_matches(" bytes")).unwrap()), text);
        }
        assert_eq!(size("1.5GB"), Ok(1_500_000_000));
        for bad in ["", "s", "5", "-1s", "5 parsecs", "_s", &format!("{}d", "9".repeat(400))] {
            assert!(duration(bad).is_err(), "{bad}");
        }
        assert!(size("many").is_err());
    }

    #[test]
    fn durations_read_well() {
        let nanos = [0, 999, 1_500, 12_345_678, 123_456_789, 999_970, 9_996_000, 99_960_000, 61_000_000_000, u64::MAX];
        let shown = "0 ns, 999 ns, 1.50 µs, 12.3 ms, 123 ms, 1.00 ms, 10.0 ms, 100 ms, 1.02 min, 5124096 h";
        assert_eq!(nanos.map(show_duration).join(", "), shown);
        assert_eq!([0, 500_000_000, 500_250_000].map(show_limit), ["0ns", "500ms", "500.25ms"]);
    }
}
