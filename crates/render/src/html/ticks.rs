//! Round places on the axes of charts, and their markup.

use crate::course::DAY_NS;
use crate::numbers::{clock, moment};
use causet_report::units::{show_count as count, show_duration as duration};

const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1_000_000_000;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;

/// More labels of times would touch each other on a telephone.
const MAX_TIME_STEPS: u64 = 5;
const MAX_DURATION_TICKS: usize = 7;

/// A labeled place on an axis.
pub(super) struct Tick {
    /// From 0 at the left or the bottom to 1.
    pub share: f64,
    pub label: String,
}

/// 1, 2, 5, 10, 20, …
fn round_numbers() -> impl Iterator<Item = u64> {
    (0..19).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)))
}

/// The lengths of time that are round on a clock, in nanoseconds, ascending.
fn round_lengths() -> impl Iterator<Item = u64> {
    let sixtieths = [SECOND, MINUTE].into_iter().flat_map(|unit| [1, 2, 5, 10, 15, 30].map(|number| number * unit));
    let hours = [1, 2, 3, 6, 12].map(|number| number * HOUR);
    let days = round_numbers().map_while(|number| number.checked_mul(DAY_NS));
    round_numbers().take_while(|nanos| *nanos < SECOND).chain(sixtieths).chain(hours).chain(days)
}

/// The shortest round length of time that is at least this long.
pub(super) fn round_length(least_ns: u64) -> u64 {
    round_lengths().find(|length| *length >= least_ns).unwrap_or(least_ns)
}

/// The round times from `first` to `last`, which is later.
pub(super) fn times(first: u64, last: u64) -> Vec<Tick> {
    let step = round_length((last - first).div_ceil(MAX_TIME_STEPS).max(MILLISECOND));
    let label = |time: u64| {
        let date_and_time = moment(time);
        match step {
            ..SECOND => format!("{}.{:03}", clock(time), time % SECOND / MILLISECOND),
            SECOND..MINUTE => clock(time),
            _ if last - first < DAY_NS => clock(time)[..5].to_owned(),
            _ if step < DAY_NS => date_and_time[5..16].to_owned(),
            _ => date_and_time[..10].to_owned(),
        }
    };

    let all = (first.div_ceil(step)..=last / step).map(|number| number * step);
    all.map(|time| Tick { share: (time - first) as f64 / (last - first) as f64, label: label(time) }).collect()
}

/// Round durations on a logarithmic axis, with about the same distance between them.
pub(super) fn durations(shortest: u64, longest: u64) -> Vec<Tick> {
    let within = |digits: &[u64]| -> Vec<u64> {
        let decades = (0..19).map(|power| 10_u64.pow(power));
        let of_seconds = decades.flat_map(|decade| digits.iter().map(move |digit| digit * decade));
        let of_clock = [MINUTE, HOUR].into_iter().flat_map(|unit| {
            let numbers = digits.iter().copied().chain(digits.iter().map(|digit| 10 * digit));
            numbers.filter(|number| *number <= 30).map(move |number| number * unit)
        });
        let all = of_seconds.filter(|nanos| *nanos <= 30 * SECOND).chain(of_clock);
        all.filter(|nanos| (shortest..=longest).contains(nanos)).collect()
    };
    let spacings: [&[u64]; 3] = [&[1, 2, 3, 5, 7], &[1, 2, 5], &[1, 3]];
    let fitting = spacings.into_iter().map(within).find(|all| all.len() <= MAX_DURATION_TICKS);
    let all = fitting.unwrap_or_else(|| within(&[1]));

    let height = |nanos: u64| (nanos as f64 / shortest as f64).ln();
    all.into_iter().map(|nanos| Tick { share: height(nanos) / height(longest), label: round_duration(nanos) }).collect()
}

/// The end of an axis that begins at 0 and has room for `most`, with its ticks.
pub(super) fn from_zero(most: u64, is_duration: bool) -> (u64, Vec<Tick>) {
    const MAX_STEPS: u64 = 3;
    let least = most.div_ceil(MAX_STEPS);
    let step =
        if is_duration { round_length(least) } else { round_numbers().find(|step| *step >= least).unwrap_or(least) };

    let steps = most.div_ceil(step).max(1);
    let label = |value: u64| if is_duration && value > 0 { round_duration(value) } else { count(value) };
    let tick = |number: u64| Tick { share: number as f64 / steps as f64, label: label(step.saturating_mul(number)) };
    (step.saturating_mul(steps), (0..=steps).map(tick).collect())
}

/// `2 s` for `2.00 s`.
pub(super) fn round_duration(nanos: u64) -> String {
    let text = duration(nanos);
    match text.split_once(' ') {
        Some((number, unit)) if number.contains('.') => {
            format!("{} {unit}", number.trim_end_matches('0').trim_end_matches('.'))
        }
        _ => text,
    }
}

/// The labels of an axis, whose class is `x` or `y`.
pub(super) fn axis(class: &str, ticks: &[Tick]) -> String {
    let label = |Tick { share, label }: &Tick| format!("<span style=\"--at:{share:.4}\"><i>{label}</i></span>");
    format!("<p class=\"{class} ticks\">{}</p>", ticks.iter().map(label).collect::<String>())
}

/// A line for each tick, in a drawing of this size.
pub(super) fn grid(across: &[Tick], upward: &[Tick], width: f64, height: f64) -> String {
    let vertical = across.iter().map(|tick| format!("M{:.2} 0V{height}", tick.share * width));
    let horizontal = upward.iter().map(|tick| format!("M0 {:.2}H{width}", (1.0 - tick.share) * height));
    format!("<path class=\"grid\" d=\"{}\"/>", vertical.chain(horizontal).collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(ticks: &[Tick]) -> String {
        ticks.iter().map(|tick| &*tick.label).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn ticks_are_round() {
        let start = 20_000 * DAY_NS + 9 * HOUR + 71 * SECOND + 300 * MILLISECOND;
        assert_eq!(labels(&times(start, start + 20 * SECOND)), "09:01:15, 09:01:20, 09:01:25, 09:01:30");
        assert_eq!(labels(&times(start, start + 3 * HOUR)), "10:00, 11:00, 12:00");
        assert_eq!(
            labels(&durations(6 * MILLISECOND, 1300 * MILLISECOND)),
            "10 ms, 20 ms, 50 ms, 100 ms, 200 ms, 500 ms, 1 s"
        );
        assert_eq!(labels(&durations(SECOND / 20, 2 * HOUR)), "100 ms, 1 s, 10 s, 1 min, 10 min, 1 h");
        assert_eq!(labels(&from_zero(130, false).1), "0, 50, 100, 150");
    }

    #[test]
    fn any_axis_has_a_few_distinct_ticks_on_it() {
        for length in (0..50).map(|power| (1.0e7 * 1.7_f64.powi(power)) as u64) {
            let start = 1_700_000_000 * SECOND + length % 977;
            let (top, upward) = from_zero(length, true);
            assert!(top >= length);

            let longest = length.min(10 * HOUR);
            for ticks in
                [times(start, start + length), durations(666, longest), durations(longest / 3, longest), upward]
            {
                assert!((1..=14).contains(&ticks.len()), "{length}");
                assert!(ticks.iter().all(|tick| (0.0..=1.0).contains(&tick.share)), "{length}");
                assert!(ticks.windows(2).all(|pair| pair[0].share < pair[1].share && pair[0].label != pair[1].label));
            }
        }
    }
}
