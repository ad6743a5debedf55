//! Formats numbers for display: shares and times.

/// A share as a percentage: `12.3 %`.
pub(super) fn share(part: u64, whole: u64) -> String {
    if whole == 0 { "–".to_owned() } else { format!("{:.1} %", 100.0 * part as f64 / whole as f64) }
}

/// A time in UTC, with seconds.
pub fn moment(nanos: u64) -> String {
    let seconds = i64::try_from(nanos / 1_000_000_000).unwrap_or(i64::MAX);
    match jiff::Timestamp::from_second(seconds) {
        Ok(timestamp) => timestamp.strftime("%Y-%m-%d %H:%M:%S").to_string(),
        Err(_) => format!("{seconds} s after 1970"),
    }
}

/// The time of day in UTC, to the second.
pub(super) fn clock(nanos: u64) -> String {
    let moment = moment(nanos);
    moment.split_once(' ').map_or(&*moment, |(_, time)| time).to_owned()
}

/// The time of day in UTC, to the millisecond. A clock that has not reached a year counts from the start of its run.
pub(super) fn time_of_event(nanos: i64) -> String {
    const A_YEAR: i64 = 365 * 24 * 3600 * 1_000_000_000;

    match nanos {
        A_YEAR.. => format!("{}.{:03}", clock(nanos as u64), nanos / 1_000_000 % 1000),
        _ => format!("{:.3} s", nanos as f64 / 1e9),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::units::{counted, show_count as count};

    #[test]
    fn numbers_read_well() {
        for (number, expected) in [(0, "0"), (999, "999"), (1_000, "1,000"), (1_234_567, "1,234,567")] {
            assert_eq!(count(number), expected);
        }
        assert_eq!(share(1, 8), "12.5 %");
        assert_eq!(share(0, 0), "–");
        assert_eq!(moment(1_661_140_879_405_000_149), "2022-08-22 04:01:19");
        assert_eq!(counted(1, "span"), "1 span");
    }
}
