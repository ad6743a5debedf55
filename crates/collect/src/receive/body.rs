//! Reads request bodies within limits.
//!
//! Every byte that is held for a request in progress counts against one [`Allowance`], so that memory is bounded whatever
//! the senders do. A request that would exceed it is refused: for now if others hold the memory, for good if it needs more
//! than there is.

use crate::refusal::{Failure, Refusal};
use http_body_util::BodyExt;
use hyper::body::{Bytes, Incoming};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// The rest of a refused request is no longer awaited after a pause of this length.
const PAUSE: Duration = Duration::from_secs(10);
/// Requests up to this size may use all of the memory, and larger ones only three quarters of it, so that a few large ones
/// that never end keep nobody else out.
const SMALL: u64 = 1 << 20;

/// Bytes that all requests in progress may hold together.
pub(crate) struct Allowance {
    limit: u64,
    used: AtomicU64,
}

impl Allowance {
    pub(crate) fn new(limit: u64) -> Arc<Self> {
        Arc::new(Self { limit, used: AtomicU64::new(0) })
    }

    /// Bytes that are held now.
    pub(crate) fn used(&self) -> u64 {
        self.used.load(Ordering::Relaxed)
    }

    /// What all requests may hold together while one of them holds this much; an error if that alone is too much.
    pub(crate) fn limit_for(&self, bytes: u64) -> Result<u64, Failure> {
        let limit = if bytes > SMALL { self.limit / 4 * 3 } else { self.limit };
        if bytes <= limit {
            return Ok(limit);
        }
        Err(Refusal::TooLarge.because(format!(
            "the request needs more than the {} KiB of memory that one may take; send smaller batches, or raise --max-memory",
            limit >> 10
        )))
    }
}

/// The share of one request; given back when it is dropped.
pub(crate) struct Held {
    allowance: Arc<Allowance>,
    bytes: u64,
}

impl Held {
    pub(crate) fn new(allowance: &Arc<Allowance>) -> Self {
        Self { allowance: Arc::clone(allowance), bytes: 0 }
    }

    /// Moves a part of the share to one of its own.
    pub(crate) fn split_off(&mut self, bytes: usize) -> Self {
        let bytes = self.bytes.min(bytes as u64);
        self.bytes -= bytes;
        Self { allowance: Arc::clone(&self.allowance), bytes }
    }

    /// Ties the share to a message, which may outlive the request: it is given back when the last clone is dropped.
    pub(crate) fn attach(self, message: Vec<u8>) -> Bytes {
        struct Counted {
            message: Vec<u8>,
            _held: Held,
        }
        impl AsRef<[u8]> for Counted {
            fn as_ref(&self) -> &[u8] {
                &self.message
            }
        }
        Bytes::from_owner(Counted { message, _held: self })
    }

    /// Takes more, or refuses the request.
    pub(crate) fn grow(&mut self, bytes: usize) -> Result<(), Failure> {
        self.resize(self.bytes as usize + bytes)
    }

    /// Takes more or gives some back, so that it has these bytes; or refuses the request.
    pub(crate) fn resize(&mut self, bytes: usize) -> Result<(), Failure> {
        let (before, after) = (self.bytes, bytes as u64);
        let limit = if after > before { self.allowance.limit_for(after)? } else { u64::MAX };
        let change = |used: u64| Some(used - before + after).filter(|used| *used <= limit);
        let changed = self.allowance.used.try_update(Ordering::Relaxed, Ordering::Relaxed, change);
        changed.map_err(|_| Refusal::Busy.because("too much data is being processed; try again later"))?;
        self.bytes = after;
        Ok(())
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        self.allowance.used.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

/// The whole body, if it has at most `limit` bytes and arrives in time.
pub(crate) async fn read(
    body: &mut Incoming,
    limit: usize,
    timeout: Duration,
    held: &mut Held,
) -> Result<Vec<u8>, Failure> {
    let all = async {
        let mut bytes = Vec::new();
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|error| Refusal::Malformed.because(format!("the request broke off: {error}")))?;
            let Ok(data) = frame.into_data() else { continue };
            if bytes.len() + data.len() > limit {
                return Err(too_large("request", limit));
            }
            held.grow(data.len())?;
            bytes.extend_from_slice(&data);
        }
        Ok(bytes)
    };
    let late = |_| Refusal::TimedOut.because(format!("the request took longer than {timeout:?} to arrive; try again"));
    tokio::time::timeout(timeout, all).await.map_err(late)?
}

/// Reads and drops the rest of a refused request. Many clients look at the response only when they have sent everything;
/// a connection that is reset before that looks like a temporary failure.
pub(crate) async fn discard(mut body: Incoming, timeout: Duration) {
    let all = async { while let Ok(Some(Ok(_))) = tokio::time::timeout(PAUSE, body.frame()).await {} };
    let _ = tokio::time::timeout(timeout, all).await;
}

pub(crate) fn too_large(what: &str, limit: usize) -> Failure {
    Refusal::TooLarge.because(format!("the {what} is larger than {} KiB; send smaller batches", limit >> 10))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_requests_leave_room_for_small_ones() {
        let allowance = Allowance::new(8 << 20);
        let (mut large, mut small) = (Held::new(&allowance), Held::new(&allowance));
        large.grow(6 << 20).unwrap();
        assert_eq!(large.grow(1).unwrap_err().refusal, Refusal::TooLarge);
        small.grow(1 << 20).unwrap();
        assert_eq!(small.grow(1 << 20).unwrap_err().refusal, Refusal::Busy);
        large.resize(1 << 20).unwrap();
        small.grow(1 << 20).unwrap();
        assert_eq!(allowance.used(), 3 << 20);
    }
}
