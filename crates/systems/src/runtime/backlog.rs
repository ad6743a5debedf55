//! The export requests that wait for a receiver. They are sent in order, and retried with exponential backoff and jitter, as the
//! specification of OTLP asks. A request whose response was lost arrives twice, and its spans count once.

use super::secret::random_number;
use hyper::body::Bytes;
use std::collections::VecDeque;
use std::time::{Duration, Instant};

const MAX_BYTES: usize = 64 << 20;
const FIRST_BACKOFF: Duration = Duration::from_millis(250);
/// It is short, because a live check waits only a few seconds for a span.
const MAX_BACKOFF: Duration = Duration::from_secs(2);
const MAX_RETRY_AFTER: Duration = Duration::from_secs(60);

pub(super) enum ExportError {
    Retryable {
        reason: String,
        retry_after: Duration,
    },
    Rejected {
        reason: String,
    },
    /// The receiver has taken all but these spans, and must not get the request again. Without any, it only warns.
    PartlyRejected {
        spans: usize,
        reason: String,
    },
}

/// The spans that were lost since the last warning, with the latest reason.
#[derive(Default)]
pub(super) struct Losses {
    pub spans: usize,
    pub reason: String,
    /// The latest warning of a receiver that has taken all spans.
    pub remark: Option<String>,
}

impl Losses {
    pub(super) fn add(&mut self, spans: usize, reason: &str) {
        if spans > 0 {
            self.spans += spans;
            reason.clone_into(&mut self.reason);
        }
    }
}

pub(super) struct Batch {
    pub body: Bytes,
    pub spans: usize,
}

struct Outage {
    reason: String,
    backoff: Duration,
    next_attempt: Instant,
}

#[derive(Default)]
pub(super) struct Backlog {
    batches: VecDeque<Batch>,
    bytes: usize,
    outage: Option<Outage>,
}

impl Backlog {
    /// Drops the oldest batches if there is no room for the new one.
    pub(super) fn push(&mut self, batch: Batch, losses: &mut Losses) {
        while self.bytes + batch.body.len() > MAX_BYTES && !self.batches.is_empty() {
            losses.add(self.remove_oldest(), &format!("{}, and the retry queue is full", self.reason()));
        }
        self.bytes += batch.body.len();
        self.batches.push_back(batch);
    }

    /// Sends batches until one has to wait. `now` is asked again after a failure, which may have been a timeout.
    pub(super) fn send(
        &mut self,
        now: impl Fn() -> Instant,
        mut post: impl FnMut(Bytes) -> Result<(), ExportError>,
        losses: &mut Losses,
    ) {
        if self.outage.as_ref().is_some_and(|outage| now() < outage.next_attempt) {
            return;
        }

        while let Some(batch) = self.batches.front() {
            let earlier = self.outage.take();
            match post(batch.body.clone()) {
                Ok(()) => _ = self.remove_oldest(),
                Err(ExportError::Rejected { reason }) => losses.add(self.remove_oldest(), &reason),
                Err(ExportError::PartlyRejected { spans: 0, reason }) => {
                    self.remove_oldest();
                    losses.remark = Some(reason);
                }
                Err(ExportError::PartlyRejected { spans, reason }) => {
                    losses.add(self.remove_oldest().min(spans), &reason);
                }
                Err(ExportError::Retryable { reason, retry_after }) => {
                    let backoff = earlier.map_or(FIRST_BACKOFF, |outage| MAX_BACKOFF.min(2 * outage.backoff));
                    let next_attempt = now() + retry_after.min(MAX_RETRY_AFTER) + with_jitter(backoff);
                    self.outage = Some(Outage { reason, backoff, next_attempt });
                    return;
                }
            }
        }
    }

    /// Why batches are waiting, if the latest attempt failed.
    pub(super) fn failure(&self) -> Option<&str> {
        self.outage.as_ref().map(|outage| &*outage.reason)
    }

    pub(super) fn next_attempt(&self) -> Option<Instant> {
        self.outage.as_ref().map(|outage| outage.next_attempt)
    }

    /// Lets the next attempt happen at once.
    pub(super) fn end_backoff(&mut self) {
        self.outage = None;
    }

    pub(super) fn give_up(self, losses: &mut Losses) {
        losses.add(self.batches.iter().map(|batch| batch.spans).sum(), self.reason());
    }

    fn reason(&self) -> &str {
        self.failure().unwrap_or("the receiver is unavailable")
    }

    /// Returns the number of its spans.
    fn remove_oldest(&mut self) -> usize {
        let Some(batch) = self.batches.pop_front() else { return 0 };
        self.bytes -= batch.body.len();
        batch.spans
    }
}

/// Between half of a backoff and all of it, so that the servers of a cluster don't return to a receiver together.
fn with_jitter(backoff: Duration) -> Duration {
    backoff.mul_f64(1.0 - random_number() as f64 / u64::MAX as f64 / 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retries_are_spread_out_and_never_earlier_than_the_receiver_asks() {
        let now = Instant::now();
        for retry_after in [Duration::ZERO, Duration::from_secs(7), Duration::MAX] {
            let wait = |_| {
                let (mut backlog, mut losses) = (Backlog::default(), Losses::default());
                backlog.push(Batch { body: Bytes::new(), spans: 1 }, &mut losses);
                backlog.send(
                    || now,
                    |_| Err(ExportError::Retryable { reason: String::new(), retry_after }),
                    &mut losses,
                );
                backlog.next_attempt().unwrap() - now
            };
            let waits: std::collections::BTreeSet<Duration> = (0..100).map(wait).collect();

            let asked = retry_after.min(MAX_RETRY_AFTER);
            assert!(waits.len() > 50);
            assert!(waits.iter().all(|wait| (asked + FIRST_BACKOFF / 2..=asked + FIRST_BACKOFF).contains(wait)));
        }
    }

    #[test]
    fn each_batch_arrives_in_order_or_is_counted_as_lost() {
        const BATCHES: usize = 200;
        const FITTING: usize = 31;
        // The length of a body identifies its batch.
        let bytes = Bytes::from(vec![0; MAX_BYTES / FITTING]);
        let start = Instant::now();

        for outage_seconds in 0..=BATCHES {
            let (mut backlog, mut losses, mut received) = (Backlog::default(), Losses::default(), Vec::new());
            for second in 0..BATCHES {
                backlog.push(Batch { body: bytes.slice(second..), spans: 1 }, &mut losses);
                assert!(backlog.bytes <= MAX_BYTES);

                let post = |body: Bytes| {
                    if second < outage_seconds {
                        return Err(ExportError::Retryable { reason: "down".to_owned(), retry_after: Duration::ZERO });
                    }
                    received.push(bytes.len() - body.len());
                    Ok(())
                };
                backlog.send(|| start + Duration::from_secs(second as u64), post, &mut losses);
            }
            backlog.give_up(&mut losses);

            assert_eq!(received, Vec::from_iter(losses.spans..BATCHES), "{outage_seconds}");
            assert!(losses.spans == 0 || outage_seconds + MAX_BACKOFF.as_secs() as usize > FITTING);
        }
    }
}
