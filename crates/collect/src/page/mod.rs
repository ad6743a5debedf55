//! The live page, `/metrics`, `/healthz` and `/readyz`.
//!
//! The page works without JavaScript; with it, the server pushes new content. It loads nothing from elsewhere.

mod content;
mod headline;
pub(super) mod response;
pub(super) mod search;
mod store_check;
mod verdicts;

pub(super) use verdicts::Verdicts;

use super::CollectOptions;
use super::counters::Counters;
use super::gauge;
use super::live::Snapshot;
use super::receive::body::Allowance;
use super::receive::hosts;
use super::receive::protocol::Body;
use super::receive::receiver::{Receiver, has_token};
use super::receive::refusals::Refusals;
use super::storage::segments::{Readiness, Segments};
use causet_pipeline::{Context, Inputs};
use causet_platform::net::hosts::Hosts;
use causet_render::live::{self, SECONDS};
use content::Drawn;
use headline::Checks;
use http_body_util::BodyExt;
use http_body_util::channel::Channel;
use hyper::body::{Bytes, Incoming};
use hyper::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_TYPE, HeaderValue, WWW_AUTHENTICATE};
use hyper::{Method, Request, Response, StatusCode};
use jiff::Timestamp;
use response::{html, text};
use search::{Route, SearchPages};
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use store_check::StoreCheck;
use tokio::sync::Semaphore;

/// Browsers that are connected at the same time.
const VIEWERS: usize = 32;
/// A browser that takes nothing for this long is disconnected. It connects again when it is back.
const PATIENCE: Duration = Duration::from_secs(30);

/// The memory that a search or an analysis may add to that of the collector.
const SEARCH_BYTES: u64 = 1 << 30;

/// What the page shows.
pub(super) struct Page {
    pub counters: Arc<Counters>,
    pub allowance: Arc<Allowance>,
    pub latest: Arc<Mutex<Snapshot>>,
    verdicts: Arc<Mutex<Verdicts>>,
    has_checks: bool,
    /// Spans received in each of the last seconds.
    pub rates: Mutex<VecDeque<u64>>,
    drawn: Mutex<Drawn>,
    pub viewers: Arc<Semaphore>,
    /// The URL of the receiver for OTLP over HTTP, once its port is open.
    pub endpoint: OnceLock<String>,
    pub token: Option<String>,
    pub hosts: Arc<Hosts>,
    pub refusals: Arc<Refusals>,
    /// Of the store, if there is one.
    pub readiness: Option<Readiness>,
    search: Arc<SearchPages>,
    store_check: Arc<StoreCheck>,
    pub context: Context,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn now_ns() -> u64 {
    u64::try_from(Timestamp::now().as_nanosecond()).unwrap_or_default()
}

impl Page {
    pub(super) fn new(
        receiver: &Receiver,
        latest: Arc<Mutex<Snapshot>>,
        verdicts: Arc<Mutex<Verdicts>>,
        options: &CollectOptions,
    ) -> Self {
        let store = Inputs::new(receiver.segments.iter().map(|segments| segments.folder.display().to_string()));
        let (checks, context) = (options.checks.clone(), receiver.context.clone());
        let search = Arc::new(SearchPages::new(store, Vec::new(), checks, context, Some(SEARCH_BYTES)));
        let store_check = Arc::new(StoreCheck::new(Arc::clone(&search), Arc::clone(&verdicts), options.delay));
        Self {
            counters: Arc::clone(&receiver.counters),
            allowance: Arc::clone(&receiver.allowance),
            latest,
            verdicts,
            has_checks: !options.checks.is_empty(),
            rates: Mutex::default(),
            drawn: Mutex::default(),
            viewers: Arc::new(Semaphore::new(VIEWERS)),
            endpoint: OnceLock::new(),
            token: receiver.token.clone(),
            hosts: Arc::clone(&receiver.hosts),
            refusals: Arc::clone(&receiver.refusals),
            readiness: receiver.segments.as_ref().map(Segments::readiness),
            search,
            store_check,
            context: receiver.context.clone(),
        }
    }

    /// Counts the spans of each second.
    pub(super) async fn count_rates(&self) {
        let mut before = 0;
        loop {
            tokio::time::sleep(Duration::from_secs(1)).await;
            let all = self.counters.spans.load(Ordering::Relaxed);
            let mut rates = lock(&self.rates);
            rates.push_back(all - std::mem::replace(&mut before, all));
            if rates.len() > SECONDS {
                rates.pop_front();
            }
        }
    }

    /// Answers a request. Large pages take milliseconds, during which the connections of a thread would wait.
    pub(super) async fn respond(self: Arc<Self>, request: Request<Incoming>, client: SocketAddr) -> Response<Body> {
        // Probes have no token and use any name; they learn nothing about traces.
        match request.uri().path() {
            "/healthz" => return text(StatusCode::OK, "text/plain", "ok\n".to_owned()),
            "/readyz" => return self.ready().await,
            _ => {}
        }
        if let Some(refusal) = self.refuse(&request, client) {
            return refusal;
        }
        if let Some(route) = Route::of(request.uri().path()) {
            let recent = Arc::clone(&lock(&self.latest).data);
            return Arc::clone(&self.search).respond(route, request, recent).await;
        }
        let answer = tokio::task::spawn_blocking(move || self.answer(&request)).await;
        answer.unwrap_or_else(|_| text(StatusCode::INTERNAL_SERVER_ERROR, "text/plain", "failed\n".to_owned()))
    }

    /// Whether spans that arrive now would be stored.
    async fn ready(&self) -> Response<Body> {
        let ready = match &self.readiness {
            _ if self.context.stopped().is_some() => Err("the collector is shutting down".to_owned()),
            Some(readiness) => readiness.check().await,
            None => Ok(()),
        };
        match ready {
            Ok(()) => text(StatusCode::OK, "text/plain", "ready\n".to_owned()),
            Err(reason) => text(StatusCode::SERVICE_UNAVAILABLE, "text/plain", format!("not ready: {reason}\n")),
        }
    }

    /// The answer to a request that may not see the traces.
    fn refuse(&self, request: &Request<Incoming>, client: SocketAddr) -> Option<Response<Body>> {
        let lacks = |token: &String| !has_token(request, token) && !has_password(request, token);
        let (kind, status, reason) = match self.hosts.check(request).map_err(|host| hosts::refusal(&host)) {
            // No web page that misuses a name has the token.
            _ if self.token.as_ref().is_some_and(|token| !lacks(token)) => return None,
            Err(failure) => ("page host", StatusCode::FORBIDDEN, failure.message),
            Ok(()) if self.token.as_ref().is_some_and(lacks) => {
                ("page unauthorized", StatusCode::UNAUTHORIZED, "the password is the token".to_owned())
            }
            Ok(()) => return None,
        };
        self.refusals.log(kind, &format!("refused a request from {client} ({kind}, {}): {reason}", status.as_u16()));
        let mut response = text(status, "text/plain", format!("{reason}\n"));
        if status == StatusCode::UNAUTHORIZED {
            response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Basic realm=\"causet\""));
        }
        Some(response)
    }

    fn answer(self: &Arc<Self>, request: &Request<Incoming>) -> Response<Body> {
        let path = request.uri().path();
        if request.method() != Method::GET && request.method() != Method::HEAD {
            return text(StatusCode::METHOD_NOT_ALLOWED, "text/plain", "only GET\n".to_owned());
        }
        match path {
            "/" => html(&live::page(&self.chart(), &self.content())),
            "/events" => self.events(),
            "/metrics" => {
                let metrics = self.counters.prometheus(self.allowance.used());
                let metrics = metrics + &gauge::open_incidents(&lock(&self.latest).incidents);
                text(StatusCode::OK, "text/plain; version=0.0.4", metrics)
            }

            _ => text(StatusCode::NOT_FOUND, "text/plain", "not found\n".to_owned()),
        }
    }

    /// The spans of the last seconds.
    fn chart(&self) -> String {
        let Counters { spans, logs, operations, .. } = &*self.counters;
        let totals = [spans, logs, operations].map(|counter| counter.load(Ordering::Relaxed));
        live::rates(lock(&self.rates).make_contiguous(), totals)
    }

    /// Everything else on the page.
    fn content(&self) -> Arc<str> {
        let checks = self.checks();
        let snapshot = lock(&self.latest).clone();
        let endpoint = self.endpoint.get().map_or("", String::as_str);
        lock(&self.drawn).content(snapshot, checks, endpoint, self.context.privacy())
    }

    fn checks(&self) -> Checks {
        let Counters { spans, waiting_operations, checked_operations, unchecked_operations, .. } = &*self.counters;
        let store = self.store_check.advance(spans.load(Ordering::Relaxed) > 0);

        let [waiting, checked, unchecked] = [waiting_operations, checked_operations, unchecked_operations]
            .map(|counter| counter.load(Ordering::Relaxed));
        Checks {
            is_configured: self.has_checks,
            has_store: self.readiness.is_some(),
            store,
            verdicts: lock(&self.verdicts).shown(),
            checked,
            waiting,
            unchecked,
        }
    }

    /// Pushes the content of the page whenever it changes.
    fn events(self: &Arc<Self>) -> Response<Body> {
        let Ok(place) = Arc::clone(&self.viewers).try_acquire_owned() else {
            return text(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "too many viewers\n".to_owned());
        };
        let (mut sender, body) = Channel::new(1);
        let shown = Arc::clone(self);
        tokio::spawn(async move {
            let mut sent: Arc<str> = Arc::from("");
            while shown.context.stopped().is_none() {
                let drawn = Arc::clone(&shown);
                let Ok(content) = tokio::task::spawn_blocking(move || drawn.content()).await else { break };
                let event = |name: &str, markup: &str| {
                    format!(
                        "event: {name}\n{}\n",
                        markup.lines().map(|line| format!("data: {line}\n")).collect::<String>()
                    )
                };
                // The chart also shows whether the browser is still there.
                let news = if content == sent { String::new() } else { event("content", &content) };
                let event = event("rates", &shown.chart()) + &news;
                sent = content;
                if !matches!(tokio::time::timeout(PATIENCE, sender.send_data(Bytes::from(event))).await, Ok(Ok(()))) {
                    break;
                }
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            drop(place);
        });
        let mut response = Response::new(body.boxed());
        response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("text/event-stream"));
        response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        response
    }
}

/// Browsers ask for a user name and a password.
fn has_password(request: &Request<Incoming>, token: &str) -> bool {
    use base64::Engine;
    let header = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let sent = header.strip_prefix("Basic ").and_then(|text| base64::prelude::BASE64_STANDARD.decode(text).ok());
    let sent = sent.unwrap_or_default();
    let password = sent.splitn(2, |byte| *byte == b':').nth(1).unwrap_or_default();
    super::receive::receiver::is_same(password, token.as_bytes())
}
