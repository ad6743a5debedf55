//! Several collectors that share the load: which of them store a span, and how many must have it.
//!
//! Every instance has the same list of instances and computes the same owners, so that nothing has to be agreed upon. Spans
//! of others are forwarded over OTLP/HTTP, or refused. A request is acknowledged when a quorum of owners has stored it.
//! A log record goes to the owners of its span.
//!
//! Owners store their parts independently, so some spans may be stored before a 503, and again after the retry. A part
//! that is too large for its owners is halved until a quorum accepts it. A single span that is too large counts as
//! rejected, and may remain on fewer owners than the quorum.

use super::body::Held;
use super::peer::Peer;
use super::refusals::Refusals;
use crate::hashes::{mix, text_hash};
use crate::refusal::{Failure, Refusal};
use crate::storage::segments::Segments;
use causet_checkers::order::Sort;
use causet_formats::export_request::encode;
use causet_formats::traces::otlp::logs_request::LogsRequest;
use causet_traces::store::SpanStore;
use hyper::body::Bytes;
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;

/// Spans that start within the same hour have the same owners.
const HOUR: u64 = 3_600_000_000_000;

/// What the owners of a span depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// The trace id.
    TraceId,
    /// The name of the service.
    Service,
    /// The hour in which it starts.
    Time,
    /// The trace id, in a way that moves few traces when an instance is added.
    ConsistentHash,
}

/// What is promised about reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterConsistency {
    /// A majority of the owners has every acknowledged span.
    Strong,
    /// Some owner has it.
    Eventual,
}

/// Several collectors that share the load.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// Host and port for OTLP/HTTP of every instance, in the same order on each.
    pub peers: Vec<String>,
    /// This instance, as it is called in `peers`.
    pub own: String,
    /// What the owners of a span depend on.
    pub route: Route,
    /// How many instances store each span.
    pub replicas: usize,
    /// How many must have stored it before it is acknowledged.
    pub quorum: usize,
    /// What a reader of any instance sees.
    pub consistency: ClusterConsistency,
    /// Whether spans of other instances are refused instead of forwarded.
    pub refuses: bool,
}

impl ClusterOptions {
    /// Whether one instance judges all operations on a key that only one service uses.
    pub(crate) fn keeps_keys_together(&self) -> bool {
        self.route == Route::Service || self.peers.len() < 2
    }

    /// Finds settings that contradict each other.
    ///
    /// # Errors
    /// What is wrong, and what would be right.
    pub fn validate(&self) -> Result<(), String> {
        let Self { peers, own, replicas, quorum, consistency, .. } = self;
        let instances = peers.len();
        let majority = replicas / 2 + 1;
        if !peers.contains(own) {
            return Err(format!("this instance, {own}, is not among the peers {}", peers.join(", ")));
        }
        if peers.iter().any(|peer| peers.iter().filter(|other| *other == peer).count() > 1) {
            return Err("an instance is among the peers twice".to_owned());
        }
        if !(1..=instances).contains(replicas) {
            return Err(format!("a replication factor of {replicas} is impossible with {instances} instances"));
        }
        if quorum > replicas {
            return Err(format!(
                "a quorum of {quorum} is above the replication factor of {replicas}: nothing would ever be acknowledged"
            ));
        }
        if *quorum == 0 {
            return Err("a quorum of 0 would acknowledge traces that nobody has stored".to_owned());
        }
        if *consistency == ClusterConsistency::Strong && *quorum < majority {
            return Err(format!(
                "strong consistency needs a majority: a quorum of at least {majority} with a replication factor of \
                 {replicas}, not {quorum}"
            ));
        }
        Ok(())
    }

    /// The instances that store a span, by position; the first one also judges it.
    fn owners(&self, (trace_id, service, time): (u128, &str, u64)) -> Vec<usize> {
        let (count, trace) = (self.peers.len(), mix(trace_id as u64 ^ (trace_id >> 64) as u64));
        let first = match self.route {
            Route::TraceId => trace,
            Route::Service => text_hash(service),
            Route::Time => time / HOUR,
            Route::ConsistentHash => {
                // The instances with the highest scores: without one of them, all others keep their order.
                let mut all: Vec<usize> = (0..count).collect();
                all.order_by_number(|peer| Reverse(mix(trace ^ text_hash(&self.peers[*peer]))));
                all.truncate(self.replicas);
                return all;
            }
        };
        (0..self.replicas).map(|next| ((first % count as u64) as usize + next) % count).collect()
    }
}

/// The spans or the log records of a request.
pub trait Items: Sync {
    /// Where other instances receive them.
    const PATH: &'static str;
    const PLURAL: &'static str;

    fn count(&self) -> usize;
    /// Bytes in memory.
    fn bytes(&self) -> usize;
    /// What the owners of an item depend on: its trace id, service and time.
    fn key(&self, item: usize) -> (u128, &str, u64);
    /// A request with the selected items.
    fn message(&self, keep: &[bool]) -> Vec<u8>;
}

impl Items for SpanStore {
    const PATH: &'static str = "/v1/traces";
    const PLURAL: &'static str = "spans";

    fn count(&self) -> usize {
        self.len()
    }
    fn bytes(&self) -> usize {
        self.size()
    }
    fn key(&self, item: usize) -> (u128, &str, u64) {
        let span = self.span(item);
        (span.trace_id(), span.service_text(), span.start())
    }
    fn message(&self, keep: &[bool]) -> Vec<u8> {
        encode(&self.select(keep))
    }
}

impl Items for LogsRequest {
    const PATH: &'static str = "/v1/logs";
    const PLURAL: &'static str = "log records";

    fn count(&self) -> usize {
        self.records.len()
    }
    fn bytes(&self) -> usize {
        self.size()
    }
    fn key(&self, item: usize) -> (u128, &str, u64) {
        (self.records[item].trace_id, self.service(item), self.records[item].time)
    }
    fn message(&self, keep: &[bool]) -> Vec<u8> {
        self.encode(keep)
    }
}

/// The instances, as this one sees them.
pub(crate) struct Cluster {
    options: ClusterOptions,
    peers: Vec<Arc<Peer>>,
    own: usize,
    refusals: Arc<Refusals>,
}

/// What became of the spans or log records of a request.
#[derive(Default)]
pub(crate) struct Routed {
    /// By item: whether this instance has stored it and judges it, also if the request failed afterwards.
    pub judged: Vec<bool>,
    /// Spans that belong to other instances and were refused.
    pub refused: u64,
    /// Spans that were too large for their owners.
    pub oversized: u64,
    /// Why some spans were refused or too large.
    pub reason: Option<String>,
    /// Why the request is not acknowledged. Some of its spans may be stored, so the sender is always asked to retry.
    pub failure: Option<Failure>,
}

/// The spans of a request that have the same owners.
struct Part {
    owners: Vec<usize>,
    /// By span of the request: whether it is in this part.
    keep: Vec<bool>,
    message: Bytes,
    is_stored_here: bool,
}

fn count(keep: &[bool]) -> usize {
    keep.iter().filter(|kept| **kept).count()
}

impl Part {
    /// Two smaller parts, for owners that accept less than this instance does.
    fn halves(self, items: &impl Items, held: &mut Held) -> Result<[Self; 2], Failure> {
        let Self { owners, keep: mut first, is_stored_here, .. } = self;
        let (mut second, half) = (vec![false; first.len()], count(&first) / 2);
        let moved = first.iter_mut().zip(&mut second).filter(|(kept, _)| **kept).skip(half);
        moved.for_each(|(first, second)| std::mem::swap(first, second));
        let mut part = |keep: Vec<bool>| {
            let message = items.message(&keep);
            held.grow(message.len())?;
            let message = held.split_off(message.len()).attach(message);
            Ok(Self { owners: owners.clone(), keep, message, is_stored_here })
        };
        Ok([part(first)?, part(second)?])
    }
}

impl Cluster {
    pub(crate) fn new(
        options: &ClusterOptions,
        token: Option<&str>,
        tls: Option<&TlsConnector>,
        refusals: &Arc<Refusals>,
    ) -> Result<Self, String> {
        options.validate()?;
        Ok(Self {
            peers: options.peers.iter().map(|address| Arc::new(Peer::new(address, token, tls.cloned()))).collect(),
            own: options.peers.iter().position(|peer| *peer == options.own).unwrap_or_default(),
            options: options.clone(),
            refusals: Arc::clone(refusals),
        })
    }

    /// Stores each item on its owners. An error means that nothing was stored, because the copies do not fit in memory.
    pub(crate) async fn store<I: Items>(
        &self,
        items: &I,
        segments: Option<&Segments>,
        held: &mut Held,
    ) -> Result<Routed, Failure> {
        let mut groups: BTreeMap<Vec<usize>, Vec<bool>> = BTreeMap::new();
        for item in 0..items.count() {
            groups.entry(self.options.owners(items.key(item))).or_insert_with(|| vec![false; items.count()])[item] =
                true;
        }
        let (mut routed, mut encoded, mut bytes) = (Routed::default(), Vec::new(), items.bytes());
        for (owners, keep) in groups {
            if self.options.refuses && !owners.contains(&self.own) {
                routed.refused += count(&keep) as u64;
                routed.reason = Some(format!("some {} belong to {}", I::PLURAL, self.options.peers[owners[0]]));
                continue;
            }
            let message = items.message(&keep);
            bytes += message.len();
            held.resize(bytes)?;
            encoded.push((owners, keep, message));
        }
        let part = |(owners, keep, message): (_, _, Vec<u8>)| Part {
            owners,
            keep,
            message: held.split_off(message.len()).attach(message),
            is_stored_here: false,
        };
        let mut parts: VecDeque<Part> = encoded.into_iter().map(part).collect();
        let mut judged = vec![false; items.count()];
        while let Some(mut part) = parts.pop_front().filter(|_| routed.failure.is_none()) {
            let result;
            let own = segments.filter(|_| !part.is_stored_here);
            (part.is_stored_here, result) = self.replicate(I::PATH, &part.owners, &part.message, own).await;
            if part.owners[0] == self.own && (part.is_stored_here || result.is_ok()) {
                judged.iter_mut().zip(&part.keep).for_each(|(judged, kept)| *judged |= kept);
            }
            match result {
                Ok(()) => {}
                Err(failure) if failure.refusal != Refusal::TooLarge => routed.failure = Some(failure),
                Err(_) if count(&part.keep) > 1 => match part.halves(items, held) {
                    // Depth first, so that few halves exist at once.
                    Ok(halves) => halves.into_iter().rev().for_each(|half| parts.push_front(half)),
                    Err(failure) => routed.failure = Some(Refusal::Busy.because(failure.message)),
                },
                // A retry would not help, and refusing the request for good would disown the parts that are stored.
                Err(failure) => {
                    routed.oversized += 1;
                    routed.reason =
                        Some(format!("some {} are too large for their owners: {}", I::PLURAL, failure.message));
                }
            }
        }
        routed.judged = judged;
        Ok(routed)
    }

    /// Returns when enough of the owners have stored a message; the others go on. Also says whether this instance has it.
    async fn replicate(
        &self,
        path: &'static str,
        owners: &[usize],
        message: &Bytes,
        segments: Option<&Segments>,
    ) -> (bool, Result<(), Failure>) {
        let mut writes = JoinSet::new();
        for (rank, owner) in owners.iter().enumerate().filter(|(_, owner)| **owner != self.own) {
            let (peer, message, refusals) =
                (Arc::clone(&self.peers[*owner]), message.clone(), Arc::clone(&self.refusals));
            writes.spawn(async move {
                let log = |failure: &Failure| refusals.log("peer", &format!("can't forward to {}", failure.message));
                peer.send(path, message, rank).await.inspect_err(log)
            });
        }
        let own = match segments {
            _ if !owners.contains(&self.own) => None,
            Some(segments) => Some(segments.store(message.clone()).await),
            None => Some(Ok(())),
        };
        let is_stored_here = matches!(own, Some(Ok(())));
        let (mut stored, mut failures) = (usize::from(is_stored_here), Vec::from_iter(own.and_then(Result::err)));
        let quorum = self.options.quorum;
        while stored < quorum {
            match writes.join_next().await {
                Some(Ok(Ok(()))) => stored += 1,
                Some(Ok(Err(failure))) => failures.push(failure),
                Some(Err(_)) => {}
                None => {
                    let never = failures.iter().filter(|failure| failure.refusal == Refusal::TooLarge).count();
                    let refusal = if owners.len() - never < quorum { Refusal::TooLarge } else { Refusal::Unavailable };
                    let last = failures.pop().map(|failure| failure.message).unwrap_or_default();
                    return (
                        is_stored_here,
                        Err(refusal.because(format!("stored {stored} of {quorum} times: {last}"))),
                    );
                }
            }
        }
        writes.detach_all();
        (is_stored_here, Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_traces::store::{NewSpan, StoreBuilder};

    fn options(instances: usize, route: Route) -> ClusterOptions {
        let peers: Vec<String> = (0..instances).map(|at| format!("collector-{at}:4318")).collect();
        let own = peers[0].clone();
        let consistency = ClusterConsistency::Strong;
        ClusterOptions { peers, own, route, replicas: 2, quorum: 2, consistency, refuses: false }
    }

    #[test]
    fn contradictions_are_errors_that_say_what_is_wrong() {
        for (replicas, quorum, consistency, error) in [
            (3, 2, ClusterConsistency::Strong, None),
            (3, 1, ClusterConsistency::Eventual, None),
            (2, 3, ClusterConsistency::Eventual, Some("a quorum of 3 is above the replication factor of 2")),
            (3, 1, ClusterConsistency::Strong, Some("a quorum of at least 2 with a replication factor of 3, not 1")),
            (4, 2, ClusterConsistency::Strong, Some("a replication factor of 4 is impossible with 3 instances")),
            (3, 0, ClusterConsistency::Eventual, Some("a quorum of 0")),
        ] {
            let options = ClusterOptions { replicas, quorum, consistency, ..options(3, Route::TraceId) };
            match (options.validate(), error) {
                (Ok(()), None) => {}
                (Err(found), Some(expected)) => assert!(found.contains(expected), "{found}"),
                (found, expected) => panic!("{found:?}, expected {expected:?}"),
            }
        }
    }

    #[test]
    fn owners_are_spread_and_few_traces_move_to_a_new_instance() {
        let mut builder = StoreBuilder::new();
        for id in 1..=3000 {
            builder.span(NewSpan { trace_id: id, id: 1, ..NewSpan::default() });
        }
        let spans = builder.finish();
        let first = |options: &ClusterOptions| -> Vec<usize> {
            (0..spans.len()).map(|at| options.owners(Items::key(&spans, at))[0]).collect()
        };
        for route in [Route::TraceId, Route::ConsistentHash] {
            let owners = first(&options(3, route));
            let counts = [0, 1, 2].map(|peer| owners.iter().filter(|owner| **owner == peer).count());
            assert!(counts.iter().all(|count| (850..1150).contains(count)), "{route:?} {counts:?}");
        }
        let (three, four) = (first(&options(3, Route::ConsistentHash)), first(&options(4, Route::ConsistentHash)));
        assert!(three.iter().zip(&four).all(|(before, after)| before == after || *after == 3));
    }
}
