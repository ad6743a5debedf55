//! Requests that fail although the rest of the traffic is as usual. They are compared with those that succeed.

use super::calls::Calls;

/// The requests that fail, and those that succeed.
pub(super) struct FailedRequests {
    /// By trace: whether the request failed; nothing if it does not count.
    pub fails: Vec<Option<bool>>,
    /// The share that fails.
    pub share: f64,
}

/// Which requests fail among the traces that `is_usual` selects.
pub(super) fn find(calls: &Calls<'_>, is_usual: impl Fn(usize) -> bool) -> FailedRequests {
    let mut fails = vec![None; calls.store.traces().len()];
    let (mut all, mut failed) = (0, 0);
    for root in calls.family.requests(calls.store).filter(|root| is_usual(root.trace())) {
        let fail = root.has_failed();
        (all, failed) = (all + 1, failed + u64::from(fail));
        fails[root.trace()] = Some(fail);
    }
    FailedRequests { fails, share: failed as f64 / f64::from(all.max(1)) }
}
