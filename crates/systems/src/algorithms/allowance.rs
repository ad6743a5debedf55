//! How much longer a node waits for the response to a large message. Repeating it too early only adds to the load.

use crate::node::MILLISECOND;

/// The time for each 64 KiB that have to travel, up to a number of them.
const PER_BLOCK: u64 = 100 * MILLISECOND;
const MOST_BLOCKS: u64 = 32;

pub(super) fn for_bytes(bytes: u64) -> u64 {
    (bytes >> 16).min(MOST_BLOCKS) * PER_BLOCK
}
