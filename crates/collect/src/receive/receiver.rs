//! What happens to a request: authorize, read, decompress, decode, store, answer.

use super::body::{self, Allowance, Held};
use super::compression::Compression;
use super::origins;
use super::peer::RANK;
use super::protocol::{self, Body, Protocol};
use super::refusals::Refusals;
use super::route::{Cluster, Routed};
use crate::counters::Counters;
use crate::journal::JournalKeeper;
use crate::live::Live;
use crate::refusal::{Failure, Refusal};
use crate::storage::segments::Segments;
use causet_formats::export_request::{ExportRequest, Signal, Wire, count_items, decode_traces_within};
use causet_formats::traces::otlp::logs_request::LogsRequest;
use causet_pipeline::Context;
use causet_platform::net::headers::bearer_token;
use causet_platform::net::hosts::Hosts;
use hyper::body::{Body as _, Incoming};
use hyper::header::{CONTENT_ENCODING, EXPECT, ORIGIN};
use hyper::{Method, Request, Response, Version};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::RwLock;

/// Receives export requests on every connection.
pub(crate) struct Receiver {
    pub counters: Arc<Counters>,
    pub allowance: Arc<Allowance>,
    /// Where spans are stored, if they are.
    pub segments: Option<Segments>,
    pub live: Live,
    pub journal: Arc<JournalKeeper>,
    /// The other instances, if there are any.
    pub cluster: Option<Cluster>,
    /// The greatest size of a request, compressed and decompressed.
    pub largest: usize,
    /// Time for a whole request to arrive.
    pub upload_timeout: Duration,
    pub hosts: Arc<Hosts>,
    pub refusals: Arc<Refusals>,
    /// Each request that is being stored shares it, so that the collector can wait for them at its end.
    pub storing: Arc<RwLock<()>>,
    /// The bearer token that senders must have.
    pub token: Option<String>,
    /// The origins whose web pages may send spans.
    pub origins: Vec<String>,
    pub context: Context,
    /// Whether `live` gets what arrives.
    pub is_judging: bool,
    /// Whether the warnings about metrics, and about logs outside of spans, were given.
    pub has_warned: [AtomicBool; 2],
}

/// The content of an accepted request.
enum Received {
    Spans(Box<ExportRequest>),
    Logs(Box<LogsRequest>),
    Metrics(u64),
}

impl Receiver {
    /// Answers a request.
    pub(crate) async fn respond(self: Arc<Self>, request: Request<Incoming>, sender: SocketAddr) -> Response<Body> {
        let origin = origins::allowed(request.headers(), &self.origins);
        let preflight = origin.as_ref().and_then(|_| origins::preflight(&request));
        let mut response = match preflight {
            Some(response) => response,
            None => self.export(request, sender).await,
        };
        if let Some(origin) = origin {
            origins::allow(&mut response, origin);
        }
        response
    }

    async fn export(self: &Arc<Self>, mut request: Request<Incoming>, sender: SocketAddr) -> Response<Body> {
        Counters::add(&self.counters.requests, 1);
        let content = Protocol::of(request.headers());
        let protocol = content.unwrap_or(Protocol::Http(Wire::Json));
        let accepted = self.accept(content, &mut request).await;

        let has_spans = request.method() == Method::POST
            && matches!(protocol::service(request.uri().path()), Some((Signal::Traces, _)));
        if has_spans && !matches!(accepted, Ok((_, 0, _))) {
            self.journal.note_refusal();
        }

        match accepted {
            Ok((signal, rejected, reason)) => {
                let why = reason.as_deref().unwrap_or_default();
                if rejected > 0 {
                    let items = if signal == Signal::Logs { "log records" } else { "spans" };
                    self.refusals.log("rejected", &format!("rejected {rejected} of the {items} from {sender}: {why}"));
                } else if reason.is_some() {
                    self.refusals.log("flawed", &format!("accepted a flawed request from {sender}: {why}"));
                }
                protocol::success(protocol, signal, rejected, reason)
            }
            Err(failure) => {
                self.refusals.export(sender, &failure);
                // HTTP/2 ends one stream without the connection, and a client with `Expect` may have sent nothing yet.
                let is_waiting = request.headers().contains_key(EXPECT) && request.body().size_hint().lower() > 0;
                if request.version() < Version::HTTP_2 && !is_waiting {
                    tokio::spawn(body::discard(request.into_body(), self.upload_timeout));
                }
                protocol::refusal(protocol, &failure)
            }
        }
    }

    /// Everything that the head of a request decides.
    fn admit(
        &self,
        content: Option<Protocol>,
        request: &Request<Incoming>,
    ) -> Result<(Signal, Protocol, Compression), Failure> {
        let is_authorized = self.token.as_ref().map(|token| has_token(request, token));
        // No web page that misuses a name has the token.
        if is_authorized != Some(true) {
            self.hosts.check_sender(request).map_err(|host| super::hosts::refusal(&host))?;
        }
        let path = request.uri().path();
        let Some((signal, is_grpc)) = protocol::service(path) else {
            // A script that waits for the port sends no spans, and neither does the exporter of another signal.
            let is_other_signal = ["metrics", "logs", "profiles", "grpc."].iter().any(|word| path.contains(word));
            let is_export = content.is_some() && request.method() == Method::POST && !is_other_signal;
            Counters::add(&self.counters.misdirected_exports, u64::from(is_export));
            return Err(
                Refusal::NotFound.because(format!("{path:?} is not an OTLP service; send traces to /v1/traces"))
            );
        };
        if request.method() != Method::POST {
            return Err(Refusal::Method.because(match request.headers().get(ORIGIN) {
                Some(origin) if request.method() == Method::OPTIONS => {
                    format!("pages of {origin:?} may not send; --allow-origin lets them")
                }
                _ => "send export requests with POST".to_owned(),
            }));
        }
        if is_authorized == Some(false) {
            return Err(Refusal::Unauthorized.because("a valid bearer token is required"));
        }
        let protocol = content.filter(|protocol| (*protocol == Protocol::Grpc) == is_grpc).ok_or_else(|| {
            let expected = if is_grpc { "application/grpc" } else { "application/x-protobuf or application/json" };
            Refusal::ContentType.because(format!("expected the content type {expected}"))
        })?;
        let encoding =
            if is_grpc { request.headers().get("grpc-encoding") } else { request.headers().get(CONTENT_ENCODING) };
        let compression = Compression::of(encoding)?;
        let announced = request.body().size_hint().lower();
        if announced > self.largest as u64 {
            return Err(body::too_large("request", self.largest));
        }
        // Decided here, a request that can never fit is not asked to retry while others hold the memory.
        self.allowance.limit_for(if signal == Signal::Traces { 2 * announced } else { announced })?;
        Ok((signal, protocol, compression))
    }

    async fn accept(
        self: &Arc<Self>,
        content: Option<Protocol>,
        request: &mut Request<Incoming>,
    ) -> Result<(Signal, u64, Option<String>), Failure> {
        let (signal, protocol, compression) = self.admit(content, request)?;
        let forwarded_as = request.headers().get(RANK).map(|rank| rank == "0");
        let mut held = Held::new(&self.allowance);
        let bytes = body::read(request.body_mut(), self.largest, self.upload_timeout, &mut held).await?;
        let largest = self.largest;
        // Decoding takes milliseconds, during which the connections of this thread would wait.
        let decoded = tokio::task::spawn_blocking(move || {
            let received = decode(bytes, protocol, signal, compression, largest, &mut held)?;
            Ok((received, held))
        });
        let (received, held) =
            decoded.await.map_err(|_| Refusal::Malformed.because("the request can't be decoded"))??;
        // This future is dropped when the sender gives up. A task of its own judges whatever it has stored.
        let (receiver, storing) = (Arc::clone(self), Arc::clone(&self.storing).read_owned().await);
        let stored = tokio::spawn(async move {
            let stored = match received {
                Received::Spans(request) => receiver.store(*request, held, forwarded_as).await,
                Received::Logs(request) => receiver.store_logs(*request, held, forwarded_as).await,
                Received::Metrics(items) => {
                    receiver.ignore(signal, items);
                    Ok((0, None))
                }
            };
            drop((receiver, storing));
            stored
        });
        let (rejected, reason) =
            stored.await.map_err(|_| Refusal::Unavailable.because("the collector is shutting down"))??;
        Ok((signal, rejected, reason))
    }

    /// Stores and judges spans. `forwarded_as` is set if another instance sent them: whether they are to be judged here.
    async fn store(
        &self,
        request: ExportRequest,
        mut held: Held,
        forwarded_as: Option<bool>,
    ) -> Result<(u64, Option<String>), Failure> {
        let ExportRequest { mut spans, mut rejected, mut reason, message } = request;
        Counters::add(&self.counters.rejected_spans, rejected);
        if spans.is_empty() {
            return Ok((rejected, reason));
        }
        let mut failure = None;
        match (&self.cluster, forwarded_as, &self.segments) {
            (Some(cluster), None, segments) => {
                drop(message);
                let Routed { judged, refused, oversized, reason: why, failure: failed } =
                    cluster.store(&spans, segments.as_ref(), &mut held).await?;
                spans = spans.select(&judged);
                (rejected, reason, failure) = (rejected + refused + oversized, reason.or(why), failed);
                Counters::add(&self.counters.misrouted_spans, refused);
                Counters::add(&self.counters.rejected_spans, oversized);
            }
            (_, _, Some(segments)) => segments.store(held.attach(message)).await?,
            (_, _, None) => {}
        }
        Counters::add(&self.counters.spans, (spans.len() - spans.marks().count()) as u64);
        self.journal.note_stored(&spans);
        if self.is_judging && forwarded_as != Some(false) && !spans.is_empty() {
            self.live.add(spans);
        }
        failure.map_or(Ok((rejected, reason)), Err)
    }

    /// The same for log records.
    async fn store_logs(
        &self,
        mut request: LogsRequest,
        mut held: Held,
        forwarded_as: Option<bool>,
    ) -> Result<(u64, Option<String>), Failure> {
        let mut routed = Routed { judged: vec![true; request.records.len()], ..Routed::default() };
        match (&self.cluster, forwarded_as, &self.segments) {
            _ if request.records.is_empty() => {}
            (Some(cluster), None, segments) => routed = cluster.store(&request, segments.as_ref(), &mut held).await?,
            (_, _, Some(segments)) => {
                // The message is smaller than the request in memory.
                held.grow(request.size())?;
                let message = request.encode(&routed.judged);
                segments.store(held.split_off(message.len()).attach(message)).await?;
            }
            (_, _, None) => {}
        }
        let mut judged = routed.judged.into_iter();
        request.records.retain(|_| judged.next() == Some(true));
        let rejected = request.rejected + routed.refused + routed.oversized;
        Counters::add(&self.counters.logs, request.records.len() as u64);
        Counters::add(&self.counters.rejected_logs, rejected);
        if request.unrelated > 0 {
            self.ignore(Signal::Logs, request.unrelated);
        }
        if self.is_judging && forwarded_as != Some(false) {
            self.live.add_logs(request.records);
        }
        routed.failure.map_or(Ok((rejected, request.reason.or(routed.reason))), Err)
    }

    fn ignore(&self, signal: Signal, items: u64) {
        let (counter, has_warned, what) = match signal {
            Signal::Metrics => (&self.counters.metrics, &self.has_warned[0], "metrics"),
            _ => (&self.counters.ignored_logs, &self.has_warned[1], "log records without a span id or a message"),
        };
        Counters::add(counter, items);
        if !has_warned.swap(true, Ordering::Relaxed) {
            self.context.warn(&format!("{what} are accepted and counted, but not stored"));
        }
    }
}

/// Whether a request has this bearer token.
pub(crate) fn has_token(request: &Request<Incoming>, token: &str) -> bool {
    bearer_token(request.headers()).is_some_and(|sent| is_same(sent, token.as_bytes()))
}

/// Compares secrets. The time does not depend on how much of the text is right.
pub(crate) fn is_same(sent: &[u8], secret: &[u8]) -> bool {
    let differences = sent.iter().zip(secret).fold(0, |all, (a, b)| all | (a ^ b));
    sent.len() == secret.len() && differences == 0
}

fn decode(
    mut bytes: Vec<u8>,
    protocol: Protocol,
    signal: Signal,
    mut compression: Compression,
    largest: usize,
    held: &mut Held,
) -> Result<Received, Failure> {
    if protocol == Protocol::Grpc {
        let is_compressed;
        (is_compressed, bytes) = unframe(bytes)?;
        if !is_compressed {
            compression = Compression::None;
        }
    }
    let bytes = compression.decompress(bytes, largest, held)?;
    let malformed = |reason| Refusal::Malformed.because(reason);
    if signal == Signal::Metrics {
        return count_items(&bytes, protocol.wire(), signal).map(Received::Metrics).map_err(malformed);
    }
    let length = bytes.len();
    if signal == Signal::Logs {
        let request = LogsRequest::decode(&bytes, protocol.wire(), &mut |more| held.resize(length + more), malformed)?;
        drop(bytes);
        held.resize(request.size())?;
        return Ok(Received::Logs(Box::new(request)));
    }
    let request = decode_traces_within(bytes, protocol.wire(), &mut |more| held.resize(length + more), malformed)?;
    held.resize(request.message.len() + request.spans.size())?;
    Ok(Received::Spans(Box::new(request)))
}

/// The one message of a unary gRPC call, and whether it is compressed.
fn unframe(mut bytes: Vec<u8>) -> Result<(bool, Vec<u8>), Failure> {
    let announced = bytes.get(1..5).and_then(|length| length.try_into().ok()).map(u32::from_be_bytes);
    match (announced, bytes.first()) {
        (Some(length), Some(flag @ (0 | 1))) if length as usize == bytes.len() - 5 => {
            let is_compressed = *flag == 1;
            bytes.drain(..5);
            Ok((is_compressed, bytes))
        }
        _ => Err(Refusal::Malformed.because("expected exactly one gRPC message")),
    }
}
