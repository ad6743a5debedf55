//! Estimates when each write took effect, from the zones of P. Gibbons and E. Korach (1997).
//!
//! A version must be current from the earliest return to the latest call of its write and reads. Its write is placed at that
//! return, or just before another version whose zone includes it. If neither is possible, the other version's later reads are
//! stale. On a linearizable history of registers, the moments are a linearization.

use super::super::sessions::{Sessions, Touch};
use crate::history::{History, OPEN};
use crate::order::Sort;

/// A time, and a place among the operations at that time.
pub(super) type Moment = (i64, u32);

/// Within a time, what was moved before a zone comes first.
const UNMOVED: u32 = 1 << 31;

/// The moment of each version's write.
pub(super) struct Moments(Vec<Moment>);

impl Moments {
    pub(super) fn new(history: &History, sessions: &Sessions) -> Self {
        let places = sessions.objects.len();
        // By version: the earliest return and the latest call.
        let mut zones = vec![(OPEN, i64::MIN); sessions.writes.len()];
        zones[..places].fill((i64::MIN, i64::MIN));
        for touch in &sessions.touches {
            let (op, zone) = (history.operation(touch.op), &mut zones[touch.version as usize]);
            *zone = (zone.0.min(if touch.returned { op.ret } else { OPEN }), zone.1.max(op.call));
        }
        let mut versions: Vec<u32> = (places as u32..zones.len() as u32).collect();
        versions.order_by_number(|&version| zones[version as usize].0);
        // By place: the zone that began last.
        let mut current = zones[..places].to_vec();
        let mut moments = vec![(i64::MIN, 0); zones.len()];
        for version in versions {
            let (zone, around) = (zones[version as usize], &mut current[sessions.place(version) as usize]);
            moments[version as usize] = if zone.0 < around.1 && zone.1 <= around.0 {
                (around.0, 2 * version)
            } else {
                *around = zone;
                (zone.0, UNMOVED | (2 * version))
            };
        }
        Self(moments)
    }

    /// The moment of an operation with these reads and writes.
    pub(super) fn of(&self, history: &History, touches: &[Touch]) -> Moment {
        let moment = |touch: &Touch| self.0[touch.version as usize];
        let written = touches.iter().filter(|touch| touch.is_write).map(moment).min();
        let seen = touches.iter().map(moment).map(|(time, place)| (time, place + 1));
        written.unwrap_or_else(|| seen.fold((history.operation(touches[0].op).call, 0), Moment::max))
    }
}
