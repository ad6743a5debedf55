//! When a change began, and whether it is over.
//!
//! A change is over once more than twice as many spans in a row are normal as ever while it lasted, and the slowest of them are
//! normal too. It has a beginning if the spans before it differ from those in it. Steady traffic has better and worse stretches as
//! well, most of all if its durations have two modes, and the worst stretch is no period of its own.

use super::sightings::{Sighting, Sightings};
use crate::change::{self, NOTICEABLE_SLOWDOWN, Slowdown};
use crate::root_cause::calls::request::Seen;
use crate::root_cause::clue::Change;
use crate::root_cause::samples::ascending;
use crate::root_cause::share::Share;
use crate::root_cause::significance::MIN_REQUESTS;
use causet_report::statistics::{nearest_rank, quantiles};
use causet_traces::store::StoredSpan;

/// A change is over if so many spans would show it no longer only with this chance.
const CHANCE: f64 = 0.001;
/// A slowdown fades if the spans of its first third take this many times as long as those of its last.
const FADING: f64 = 1.5;
/// It grows if the spans of each fifth of all take this many times as long as those of the fifth before.
const GROWING: f64 = 1.1;
/// Slow calls have settled at this share of their rate: the cache of a new instance that has warmed up still misses now and then.
const SETTLED: f64 = 0.25;
/// The spans after a period are compared with this many times as many at its end. More would add little power to the test.
const ENDING_RATIO: usize = 4;

/// The period in which more spans than usual show a change.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Course {
    pub start_ns: u64,
    /// How long it lasted, if it is over.
    pub lasted_ns: Option<u64>,
    /// Whether it began with the first spans.
    pub is_from_the_start: bool,
    /// Whether the spans alone show that it began during the input: it was absent for longer than ever since, or its instance was.
    pub has_beginning: bool,
    pub fades: bool,
    /// If only the first calls of new instances show it: how long these took to warm up.
    pub warm_up_ns: Option<u64>,
    /// Whether the spans get slower and slower, so that the change has no beginning.
    pub grows: bool,
    /// Whether its spans were held up until the same moment. Then they are one observation, however many they are.
    pub is_stall: bool,
}

impl Course {
    pub(crate) fn new(Sightings { seen, elsewhere, .. }: &Sightings<'_>, change: &Change<'_>) -> Option<Self> {
        let usual = change.usual();
        let is_usual = |part: Share, stragglers: f64| {
            let expected = usual * part.all as f64;
            part.some as f64 <= expected + 2.0 * expected.sqrt() + stragglers
        };

        let mut period = period(seen, usual)?;
        if !stands_out(&seen[period.clone()], &seen[..period.start], seen.len()) {
            period.start = seen.iter().position(|of| of.shows)?;
        }

        let (before, inside, after) = (&seen[..period.start], &seen[period.clone()], &seen[period.end..]);
        let (first, last) = (inside.first()?.span, inside.last()?.span);

        // A change may weaken and go on. Beside the average of its whole period, any lull would then look like its end.
        let ending = &inside[inside.len().saturating_sub(ENDING_RATIO * after.len())..];
        let (during, since) = (share(ending), share(after));
        // Bursts that come back are not over. But a change may take a while to die down.
        let late = &after[after.len() / 2..];
        let is_rare =
            is_usual(since, during.some as f64 / 10.0) || after.len() >= 2 * inside.len() && is_usual(share(late), 0.0);
        let has_slow_tail = shares_tail(after, inside, change) && shares_tail(late, inside, change);
        let is_calm = is_rare && !has_slow_tail && !lingers(before, after) && stands_out(ending, after, seen.len());
        // A recording may end in one of the pauses of a fault that recurs.
        let longest_pause = inside.split(|of| of.shows).map(<[_]>::len).max().unwrap_or(0);
        let is_over = is_calm && after.len() > 2 * longest_pause && during.test(since).p_value <= CHANCE;
        let median = |part: &[Sighting<'_>]| {
            quantiles(&mut part.iter().map(|of| of.span.duration()).collect::<Vec<_>>(), [0.5])[0] as f64
        };
        let third = inside.len() / 3;
        let fifths: Vec<f64> = seen.chunks_exact((seen.len() / 5).max(5)).map(median).collect();
        let fades = third >= 3 && median(&inside[..third]) >= FADING * median(&inside[inside.len() - third..]);
        let lasted_ns = (last.start() + last.duration()).saturating_sub(first.start());

        // Among few calls, an instance may be missing by chance.
        let earlier = before.iter().chain(elsewhere.iter().take_while(|of| of.span.start() < first.start()));
        let known: foldhash::HashSet<_> = earlier.clone().map(|of| of.party).collect();
        let is_of_new_instance =
            earlier.count() >= MIN_REQUESTS * known.len().max(1) && !known.contains(&inside[0].party);
        // A canary that was withdrawn has not settled.
        let has_settled = after.len() >= MIN_REQUESTS.max(inside.len() / 2)
            && since.value() <= SETTLED * during.value()
            && after.iter().any(|of| of.party == inside[0].party && !of.shows);

        let presence = Presence::of(seen, elsewhere);
        let is_from_the_start = before.len() <= 2 + inside.len() / 10;
        let was_absent = !is_from_the_start
            && before.len() > 2 * longest_pause
            && stands_out(inside, before, seen.len())
            && share(inside).test(share(before)).p_value <= CHANCE;
        Some(Self {
            has_beginning: presence.has_joined || was_absent,
            grows: grows_steadily(&fifths),
            is_stall: end_together(inside),
            warm_up_ns: (is_of_new_instance && has_settled).then_some(lasted_ns),
            start_ns: first.start(),
            lasted_ns: (is_over || presence.has_left).then_some(lasted_ns),
            is_from_the_start,
            fades,
        })
    }
}

/// When an instance served, compared with its peers. A change that only it has begins and ends with it, as that of a canary does.
struct Presence {
    has_joined: bool,
    has_left: bool,
}

impl Presence {
    fn of(own: &[Sighting<'_>], peers: &[Sighting<'_>]) -> Self {
        let before = |sighting: Option<&Sighting<'_>>| {
            sighting.map_or(0, |own| peers.partition_point(|peer| peer.span.start() < own.span.start()))
        };
        let (first, last) = (before(own.first()), before(own.last()));
        let share = own.len() as f64 / (own.len() + last - first) as f64;

        // The peers were sound meanwhile, and the instance would have had one of their spans.
        let was_absent = |meanwhile: &[Sighting<'_>]| {
            let sound = meanwhile.iter().filter(|of| !of.shows && !of.span.store().watermark().precedes(of.span));
            let sound = sound.count();
            sound >= 4 * MIN_REQUESTS && 2 * sound > meanwhile.len() && (1.0 - share).powf(sound as f64) <= CHANCE
        };
        Self { has_joined: was_absent(&peers[..first]), has_left: was_absent(&peers[last..]) }
    }
}

/// Whether more spans of a period show the change than of those beside it. The period was chosen for that among so many
/// `candidates`, so a small difference must be significant for all of them together (Bonferroni).
fn stands_out(period: &[Sighting<'_>], beside: &[Sighting<'_>], candidates: usize) -> bool {
    let (during, otherwise) = (share(period), share(beside));
    otherwise.some == 0
        || otherwise.value() <= SETTLED * during.value()
        || during.test(otherwise).p_value * candidates as f64 <= change::CHANCE
}

/// Whether the 95th percentile of some spans is noticeably above the normal one, and closer to that of the slow period.
fn shares_tail(part: &[Sighting<'_>], period: &[Sighting<'_>], change: &Change<'_>) -> bool {
    let Some([normal_ms, _]) = change.shift().map(|shift| shift.calls.p95) else { return false };
    let period_ms = ascending(period.iter().filter_map(|of| of.ms));
    let Some(slow_ms) = period_ms.get(nearest_rank(0.95, period_ms.len() as u64) as usize) else { return false };

    let is_slow =
        |ms: &f64| *ms > (normal_ms * slow_ms).sqrt() && Slowdown::of_ms([normal_ms, *ms]).reaches(NOTICEABLE_SLOWDOWN);
    let slow = part.iter().filter_map(|of| of.ms).filter(is_slow).count();
    slow >= MIN_REQUESTS && 20 * slow > part.len()
}

/// Whether the spans after a period are, to their end, often slower than any before it. The normal spans can't show that, since
/// they may include these.
fn lingers(before: &[Sighting<'_>], after: &[Sighting<'_>]) -> bool {
    let before_ms = ascending(before.iter().filter_map(|of| of.ms));
    let (Some(median), Some(slowest)) = (before_ms.get(before_ms.len() / 2), before_ms.last()) else { return false };
    let is_slow = |ms: f64| ms > *slowest && Slowdown::of_ms([*median, ms]).reaches(NOTICEABLE_SLOWDOWN);

    let [earlier, later, last] = [before, after, &after[after.len() / 2..]].map(|part| {
        let mut share = Share::default();
        part.iter().for_each(|of| share.add(&Seen::of(of.request, of.span), of.ms.is_some_and(is_slow)));
        share
    });
    later.test(earlier).p_value <= CHANCE && last.value() >= later.value() / 2.0
}

/// Whether each median is above the one before it, and no single step is most of the rise, as a sudden one amid noise is. That may
/// also fall into the middle of a part, and look like two.
fn grows_steadily(medians: &[f64]) -> bool {
    let [first, second, _, _, .., last] = medians else { return false };
    // Whether it grows by a constant time or by a constant factor, no later factor is far above the first. After an onset, one is.
    if medians.windows(2).any(|pair| pair[1] / pair[0] > (second / first).powi(2)) {
        return false;
    }

    let is_steady = |pair: &[f64]| pair[1] >= GROWING * pair[0] && pair[1] - pair[0] <= (last - first) / 2.0;
    medians.windows(2).all(is_steady) && medians.windows(3).all(|three| three[2] - three[0] <= 0.8 * (last - first))
}

/// Whether the spans with the change end much closer to each other than they began. Those of slower code end as they began, however
/// much they overlap.
fn end_together(seen: &[Sighting<'_>]) -> bool {
    let [starts, ends] = [StoredSpan::start, StoredSpan::end].map(|time| {
        let mut times: Vec<u64> = seen.iter().filter(|of| of.shows).map(|of| time(of.span)).collect();
        let [early, late] = quantiles(&mut times, [0.25, 0.75]);
        late - early
    });
    ends < starts / 2
}

fn share(seen: &[Sighting<'_>]) -> Share {
    let mut share = Share::default();
    seen.iter().for_each(|of| share.add(&Seen::of(of.request, of.span), of.shows));
    share
}

/// The spans with the largest sum of differences between each and a level (Kadane's algorithm). The level is the middle between
/// the usual share of spans that show the change and that in the period, which is known better after each of a few rounds.
fn period(seen: &[Sighting<'_>], usual: f64) -> Option<std::ops::Range<usize>> {
    let mut period = 0..seen.len();
    for _ in 0..3 {
        let level = f64::midpoint(usual, share(&seen[period.clone()]).value());
        let (mut sum, mut start, mut most) = (0.0, 0, 0.0);
        for (at, sighting) in seen.iter().enumerate() {
            if sum <= 0.0 {
                (sum, start) = (0.0, at);
            }
            sum += f64::from(u8::from(sighting.shows)) - level;
            if sum > most {
                (most, period) = (sum, start..at + 1);
            }
        }
        if most <= 0.0 {
            return None;
        }
    }
    Some(period)
}

#[cfg(test)]
mod tests {
    use super::grows_steadily;

    #[test]
    fn a_step_amid_noise_is_no_steady_growth() {
        assert!(grows_steadily(&[1.9, 3.7, 5.5, 7.3, 9.1]));
        assert!(!grows_steadily(&[370.0, 450.0, 2900.0, 3300.0, 4200.0]));
        assert!(!grows_steadily(&[11.0, 13.0, 105.0, 184.0, 223.0]));
        assert!(!grows_steadily(&[1.0, 2.0, 3.0, 4.0]));
        assert!(!grows_steadily(&[50.0, 60.0, 1000.0, 2200.0, 3300.0]), "a queue that begins half-way");
    }
}
