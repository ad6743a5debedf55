//! A node's own clock: a linear function of simulated time whose offset and rate faults can change.

use super::MILLISECOND;

/// Maps simulated (true) time to the node's local time.
#[derive(Clone, Copy, Debug)]
pub struct LocalClock {
    /// A point on the line: a true time and the local time at it.
    true_ns: u64,
    local_ns: i64,
    rate: f64,
    /// A temporary offset set by a fault.
    pub offset: i64,
    /// A temporary offset that [`Self::uncertainty`] does not cover.
    pub error: i64,
    /// The sum of all permanent changes.
    moved: i64,
}

impl LocalClock {
    /// Creates a clock with this offset.
    pub fn new(skew: i64) -> Self {
        Self { true_ns: 0, local_ns: skew, rate: 1.0, offset: 0, error: 0, moved: skew }
    }

    /// The local time; negative if the clock is behind at the start.
    pub fn read(&self, now: u64) -> i64 {
        let passed = now - self.true_ns;
        // Integer arithmetic: a float would lose nanoseconds at large times.
        let passed = if self.rate == 1.0 { passed as i64 } else { (passed as f64 * self.rate) as i64 };
        self.local_ns + passed + self.offset + self.error
    }

    /// The local time that has elapsed since the start, without changes of the offset.
    pub fn elapsed(&self, now: u64) -> u64 {
        (self.read(now) - self.offset - self.error - self.moved).max(0) as u64
    }

    /// Sets the rate from now on; 1 is correct.
    pub fn set_rate(&mut self, now: u64, rate: f64) {
        self.local_ns = self.read(now) - self.offset - self.error;
        self.true_ns = now;
        self.rate = rate;
    }

    /// The highest difference from the true time that the clock admits, in whole milliseconds.
    pub fn uncertainty(&self, now: u64) -> u64 {
        let known = self.read(now) - self.error - now as i64;
        known.unsigned_abs().next_multiple_of(MILLISECOND).max(MILLISECOND)
    }

    /// Changes the clock permanently.
    pub fn jump(&mut self, by: i64) {
        self.local_ns += by;
        self.moved += by;
    }

    /// Converts a duration in local time to true time.
    pub fn true_duration(&self, local: u64) -> u64 {
        if self.rate == 1.0 { local } else { (local as f64 / self.rate) as u64 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rates_and_offsets_bend_it() {
        let mut clock = LocalClock::new(-5);
        assert_eq!(clock.read(10), 5);
        clock.set_rate(10, 2.0);
        assert_eq!(clock.read(20), 25);
        assert_eq!(clock.true_duration(10), 5);
        clock.offset = 100;
        assert_eq!(clock.read(20), 125);
        clock.set_rate(20, 1.0);
        clock.offset = 0;
        clock.jump(-7);
        assert_eq!(clock.read(21), 19);
    }

    #[test]
    fn the_uncertainty_covers_all_but_errors() {
        let mut clock = LocalClock::new(-5 * MILLISECOND as i64);
        assert_eq!(clock.uncertainty(7), 5 * MILLISECOND);
        clock.offset = 30 * MILLISECOND as i64;
        assert_eq!(clock.uncertainty(7), 25 * MILLISECOND);
        clock.error = 40 * MILLISECOND as i64;
        assert_eq!((clock.read(7), clock.uncertainty(7)), (65 * MILLISECOND as i64 + 7, 25 * MILLISECOND));
        assert_eq!(clock.elapsed(7), 7);
    }
}
