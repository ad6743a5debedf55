//! Services that became slower while they get many more calls per second.
//!
//! More traffic alone is no evidence: it may do no harm, and a sampling rate that the spans do not state may have changed.

use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::contrast::Contrast;
use crate::root_cause::samples::Samples;
use crate::root_cause::shift::Shift;
use crate::root_cause::significance::discoveries;
use crate::root_cause::traffic::Traffic;
use causet_report::statistics::{quantile, sorted};

/// Systems are commonly sized for twice their usual load.
const FACTOR: f64 = 2.0;
/// The rate is measured over this many consecutive traces at a time, which evens out chance to about a quarter.
const STRETCH: usize = 16;

/// A quantile of the traces per second. Unlike a mean, it ignores pauses of the recording.
pub(crate) fn rate(traffic: &Traffic, q: f64) -> Option<f64> {
    let starts = sorted(traffic.arrivals.kept().iter().map(|sample| sample.drawn_ns));
    let stretches = sorted(starts.windows(STRETCH + 1).map(|starts| starts[STRETCH] - starts[0]));
    let seconds = quantile(&stretches, 1.0 - q).filter(|ns| *ns > 0)? as f64 / 1e9;
    Some(STRETCH as f64 / seconds * traffic.represented as f64 / 1000.0 / starts.len() as f64)
}

/// The calls per second that a party gets normally and now, if they rose strongly, and beyond the normal peaks.
pub(crate) fn surge(party: &str, normal: &Traffic, now: &Traffic) -> Option<[f64; 2]> {
    let calls = |traffic: &Traffic, q: f64| {
        let calls = Some(traffic.calls_to(party)).filter(|calls| *calls > STRETCH as u64)?;
        Some(rate(traffic, q)? * calls as f64 / traffic.arrivals.spans as f64)
    };
    let (usual, peak, present) = (calls(normal, 0.5)?, calls(normal, 0.95)?, calls(now, 0.5)?);
    (present >= peak.max(FACTOR * usual)).then_some([usual, present])
}

/// If everything is slower under more load, no service stands out; then the suspect is where the load enters.
pub(crate) fn entry(contrast: Contrast<'_>) -> Option<Clue<'_>> {
    let Contrast { normal, now, .. } = contrast;
    let shift = |(root, now): (_, &Samples)| Some((root, Shift::between(normal.roots.get(root)?, now)));
    let shifts: Vec<(&[String; 2], Shift)> = now.roots.iter().filter_map(shift).collect();
    let are_real = discoveries(shifts.iter().map(|(_, shift)| shift.test));
    let slower = shifts.into_iter().zip(are_real).filter(|((_, shift), is_real)| *is_real && contrast.matters(shift));
    let ((root, shift), _) = slower.max_by_key(|((_, shift), _)| shift.requests[1])?;
    surge(&root[0], normal, now).map(|_| Clue::proven(&root[0], shift.weight(), Change::Load(root, Box::new(shift))))
}
