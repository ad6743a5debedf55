//! Spans whose client and server have one id, as in Zipkin.

use crate::Reading;
use causet_traces::store::repair::shared_ids;

/// Gives new ids to the server spans of shared ids.
pub(super) fn part_shared(into: &mut Reading, first: usize) {
    for (span, (id, parent)) in shared_ids(into.spans.store(), first) {
        into.spans.set_ids(span, id, parent);
    }
}
