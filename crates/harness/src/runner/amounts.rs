//! The amounts that clients add to a counter, chosen so that timeouts can't explain one that is lost or doubled.
//!
//! An addition that timed out may count or not. A few dozen of them can make up almost any sum, however distinct their amounts
//! are. So most amounts are small, and one addition at a time is *marked*: it is larger than all timed-out ones together. If
//! 3, 5 and 300 have timed out, the next mark may be 500. Applied twice, it puts a read above all that was attempted; lost, it
//! puts a read below all that was acknowledged.
//!
//! Each mark that times out doubles the later ones, so clients that are likely to time out get none.
//!
//! Small amounts are 1 to 5, and marks end when their sum reaches 2³⁰.

use causet_systems::node::Random;
use std::collections::BTreeSet;

const MAX_SMALL_AMOUNT: u64 = 5;
/// A mark exceeds the timed-out amounts by this much at least, for small ones that are in progress or will time out soon.
const MARGIN: u64 = 128;
/// The marks of a run add up to less than this, so that a counter of 32 bits does not overflow.
const BUDGET: u64 = 1 << 30;
/// A mark in progress hides a surplus from a read. So marks pause for this many reads after a timeout, and after each series.
const PAUSE_READS: u32 = 10;
const MARKS_PER_SERIES: u64 = 20;

#[derive(Default)]
pub(super) struct Amounts {
    /// The sum of the amounts with an unknown outcome, without their signs.
    in_doubt: u64,
    marks: u64,
    spent: u64,
    /// The client whose mark is in progress.
    marked_client: Option<usize>,
    /// The clients that have had no success since their last timeout.
    troubled_clients: BTreeSet<usize>,
    awaited_reads: u32,
}

impl Amounts {
    /// The next amount of a client, without a sign.
    pub(super) fn draw(&mut self, client: usize, random: &mut Random) -> u64 {
        // Both are drawn, so that the timing does not change the client's later choices.
        let small = random.between(1, MAX_SMALL_AMOUNT);
        let mark = self.in_doubt.saturating_add(random.between(MARGIN, 2 * MARGIN));

        let is_due = self.marked_client.is_none() && self.awaited_reads == 0;
        if !is_due || self.troubled_clients.contains(&client) || mark > BUDGET - self.spent {
            return small;
        }

        self.marked_client = Some(client);
        self.spent += mark;
        self.marks += 1;
        if self.marks.is_multiple_of(MARKS_PER_SERIES) {
            self.awaited_reads = PAUSE_READS;
        }
        mark
    }

    pub(super) fn note_success(&mut self, client: usize, is_read: bool) {
        self.note_end(client);
        self.troubled_clients.remove(&client);
        if is_read && self.marked_client.is_none() {
            self.awaited_reads = self.awaited_reads.saturating_sub(1);
        }
    }

    /// The amount of a read is 0.
    pub(super) fn note_timeout(&mut self, client: usize, amount: u64) {
        self.note_end(client);
        self.troubled_clients.insert(client);
        self.in_doubt = self.in_doubt.saturating_add(amount);
        self.awaited_reads = PAUSE_READS;
    }

    pub(super) fn note_end(&mut self, client: usize) {
        self.marked_client.take_if(|marked| *marked == client);
    }
}
