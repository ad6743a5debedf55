//! The live page, `/metrics`, `/healthz` and `/readyz`.
//!
//! The page works without JavaScript; with it, the server pushes new content. It loads nothing from elsewhere.

mod content;

use super::counters::Counters;
use super::live::Snapshot;
use super::receive::body::Allowance;
use super::receive::hosts::Hosts;
use super::receive::protocol::Body;
use super::receive::receiver::{Receiver, has_token};
use super::receive::refusals::Refusals;
use super::storage::segments::{Readiness, Segments};
use crate::outcome::{CheckResult, Report};
use crate::pipeline::{AnalyzeOptions, Context, Data, Filter, Inputs, Scale, full_analysis, read_selected};
use crate::report::live::{self, SECONDS};
use causet_traces::private::Privacy;
use content::Drawn;
use http_body_util::channel::Channel;
use http_body_util::{BodyExt, Full};
use hyper::body::{Bytes, Incoming};
use hyper::header::{
    AUTHORIZATION, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderValue, WWW_AUTHENTICATE,
};
use hyper::{Method, Request, Response, StatusCode};
use jiff::Timestamp;
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Semaphore;

/// Violations that are shown.
const VIOLATIONS: usize = 20;
/// Browsers that are connected at the same time.
const VIEWERS: usize = 32;
/// A browser that takes nothing for this long is disconnected. It connects again when it is back.
const PATIENCE: Duration = Duration::from_secs(30);

/// With fewer digits of an id, a search of the store might load a good part of it.
const MIN_SEARCHED_DIGITS: usize = 16;

/// What the page shows.
pub(super) struct Page {
    pub counters: Arc<Counters>,
    pub allowance: Arc<Allowance>,
    pub latest: Arc<Mutex<Snapshot>>,
    pub violations: Arc<Violations>,
    /// Spans received in each of the last seconds.
    pub rates: Mutex<VecDeque<u64>>,
    drawn: Mutex<Drawn>,
    pub viewers: Arc<Semaphore>,
    pub token: Option<String>,
    pub hosts: Arc<Hosts>,
    pub refusals: Arc<Refusals>,
    /// Of the store, if there is one.
    pub readiness: Option<Readiness>,
    /// Its folder, locked during a search.
    store: Option<Mutex<PathBuf>>,
    pub context: Context,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The latest violations, the newest first, and when they were found.
#[derive(Default)]
pub(super) struct Violations(Mutex<VecDeque<(u64, CheckResult)>>);

impl Violations {
    /// Keeps the violations and corrections of a report.
    pub(super) fn keep(&self, report: &Report) {
        let mut violations = lock(&self.0);
        let now = u64::try_from(Timestamp::now().as_nanosecond()).unwrap_or_default();
        for result in &report.results {
            violations.retain(|(_, known)| known.property != result.property || known.input != result.input);
            violations.push_front((now, result.clone()));
        }
        violations.truncate(VIOLATIONS);
    }
}

impl Page {
    pub(super) fn new(receiver: &Receiver, latest: Arc<Mutex<Snapshot>>, violations: Arc<Violations>) -> Self {
        Self {
            counters: Arc::clone(&receiver.counters),
            allowance: Arc::clone(&receiver.allowance),
            latest,
            violations,
            rates: Mutex::default(),
            drawn: Mutex::default(),
            viewers: Arc::new(Semaphore::new(VIEWERS)),
            token: receiver.token.clone(),
            hosts: Arc::clone(&receiver.hosts),
            refusals: Arc::clone(&receiver.refusals),
            readiness: receiver.segments.as_ref().map(Segments::readiness),
            store: receiver.segments.as_ref().map(|segments| Mutex::new(segments.folder.clone())),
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
        let (kind, status, reason) = match self.hosts.check(request) {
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
                text(StatusCode::OK, "text/plain; version=0.0.4", metrics)
            }
            "/trace" => {
                let typed = request.uri().query().and_then(|query| query.strip_prefix("id="));
                self.trace(typed.unwrap_or_default().trim_matches('+'))
            }
            _ if let Some(id) = path.strip_prefix("/trace/") => self.trace(id),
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
        let snapshot = lock(&self.latest).clone();
        let results = lock(&self.violations.0).iter().cloned().collect();
        lock(&self.drawn).content(snapshot, results, self.context.privacy())
    }

    /// One trace, span by span: from memory, or else from the store.
    fn trace(&self, id: &str) -> Response<Body> {
        let missing = |reason: &str| text(StatusCode::NOT_FOUND, "text/plain", format!("{reason}\n"));
        let Ok(trace) = id.parse() else { return missing("expected a trace id in hexadecimal, or a traceparent") };
        let filter = Filter { trace: Some(trace), ..Filter::default() };
        let recent = Arc::clone(&lock(&self.latest).data);
        if let Some(page) = trace_page(&recent, &filter, self.context.privacy()) {
            return html(&page);
        }
        let Some(folder) = &self.store else { return missing("not found, or no longer in memory") };
        if id.len() < MIN_SEARCHED_DIGITS {
            return missing(&format!(
                "not in memory; a search of the store needs {MIN_SEARCHED_DIGITS} digits of the id"
            ));
        }
        // Those who wait would take the threads that decode requests.
        let Ok(folder) = folder.try_lock() else {
            return text(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "another search is running\n".to_owned());
        };
        let (inputs, context) = (Inputs::new([folder.display().to_string()]), Context::default());
        let scale = Scale { small_spans: 0, fitting_spans: 0, ..Scale::of(&context) };
        let mut stored = read_selected(&inputs, &filter, true, scale, &context);
        stored.inputs.retain(|input| !input.skipped.is_empty());
        trace_page(&stored, &filter, self.context.privacy())
            .map_or_else(|| missing("no such trace in the store"), |page| html(&page))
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

fn trace_page(data: &Data, filter: &Filter, privacy: &Privacy) -> Option<String> {
    let options = AnalyzeOptions { filter: filter.clone(), ..AnalyzeOptions::default() };
    let context = Context::default().with_exhibits().with_privacy(Arc::new(privacy.for_another_report()));
    context.privacy().learn(&data.spans);
    let mut report = full_analysis(data, &options, &context).ok()?;
    report.analysis.trace.as_ref()?;
    report.exhibits = context.take_exhibits();
    context.privacy().conceal(&mut report);
    Some(live::trace(&report))
}

fn html(page: &str) -> Response<Body> {
    let mut response = text(StatusCode::OK, "text/html; charset=utf-8", page.to_owned());
    let policy = HeaderValue::try_from(live::policy()).expect("the policy is ASCII");
    response.headers_mut().insert(CONTENT_SECURITY_POLICY, policy);
    response
}

fn text(status: StatusCode, content_type: &'static str, text: String) -> Response<Body> {
    let mut response = Response::new(Full::new(Bytes::from(text)).boxed());
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert("x-content-type-options", HeaderValue::from_static("nosniff"));
    response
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
