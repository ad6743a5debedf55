//! GET requests to one server over HTTP/1.1, with TLS, a timeout, and retries that wait as long as the server asks (RFC 9110).

#![expect(clippy::disallowed_methods, reason = "retries wait on the clock")]

use super::address::Address;
use crate::Context;
use causet_checkers::beginning;
use causet_platform::net::headers::retry_after;
use causet_platform::net::http::{HttpConnection, HttpError};
use causet_platform::net::{self, tls};
use causet_report::units::{show_limit, show_size};
use hyper::body::Bytes;
use hyper::header::{ACCEPT, ACCEPT_ENCODING, CONTENT_ENCODING, HOST, LOCATION, USER_AGENT};
use hyper::{Request, Response, StatusCode};
use std::error::Error;
use std::io::Read;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};
use tokio::runtime::Runtime;
use tokio_rustls::TlsConnector;
use url::{Position, Url};

const MAX_RESPONSE_BYTES: usize = 1 << 30;
const MAX_REDIRECTS: usize = 5;
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const MAX_BACKOFF: Duration = Duration::from_secs(16);
/// A server that asks for a longer pause is not asked again.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(300);
/// The interval at which a wait looks whether the work was stopped.
const PERIOD: Duration = Duration::from_millis(20);

type AnyError = Box<dyn Error + Send + Sync>;

/// Content codings are case-insensitive, and `x-gzip` is an alias (RFC 9110, section 8.4.1).
fn is_gzip(encoding: &[u8]) -> bool {
    matches!(&*encoding.trim_ascii().to_ascii_lowercase(), b"gzip" | b"x-gzip")
}

/// Why a request has no usable response.
pub(super) struct Failure {
    /// `None` if the server did not respond.
    pub(super) status: Option<StatusCode>,
    pub(super) message: String,
}

impl Failure {
    /// Jaeger 1 reports an unknown id of version 3 as an internal error.
    pub(super) fn is_not_found(&self) -> bool {
        self.status == Some(StatusCode::NOT_FOUND) || self.message.contains("trace not found")
    }

    /// Whether a smaller request might succeed. Jaeger reports what its database refuses as an internal error.
    pub(super) fn may_be_too_large(&self) -> bool {
        self.concerns_only_its_request() || self.status == Some(StatusCode::INTERNAL_SERVER_ERROR)
    }

    /// Whether the server refuses what was asked for, and not the client.
    pub(super) fn concerns_only_its_request(&self) -> bool {
        self.status.is_some_and(|status| matches!(status.as_u16(), 400 | 413 | 422))
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Self {
        Self { status: None, message }
    }
}

impl From<Failure> for String {
    fn from(failure: Failure) -> Self {
        failure.message
    }
}

pub(super) struct Client<'a> {
    pub(super) address: &'a Address,
    context: &'a Context,
    /// `None` only while the client is dropped.
    runtime: Option<Runtime>,
    tls: Option<TlsConnector>,
    idle: Mutex<Vec<HttpConnection>>,
    /// A rate limit holds for all threads.
    not_before: Mutex<Instant>,
    has_connected: AtomicBool,
    received_bytes: AtomicU64,
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<'a> Client<'a> {
    pub(super) fn new(address: &'a Address, context: &'a Context) -> Result<Self, String> {
        let tls = match (address.base.scheme(), address.ca_file.as_deref()) {
            ("https", file) => Some(connector(file)?),
            (_, Some(_)) => return Err("`ca-file` needs https://".to_owned()),
            _ => None,
        };
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        Ok(Self {
            address,
            context,
            runtime: Some(runtime.map_err(|error| error.to_string())?),
            tls,
            idle: Mutex::default(),
            not_before: Mutex::new(Instant::now()),
            has_connected: AtomicBool::new(false),
            received_bytes: AtomicU64::new(0),
        })
    }

    pub(super) fn received_bytes(&self) -> u64 {
        self.received_bytes.load(Ordering::Relaxed)
    }

    /// The body at a path below the base.
    pub(super) fn get(&self, path: &str, parameters: &[(&str, String)]) -> Result<Vec<u8>, Failure> {
        let mut url = self.address.base.clone();
        url.set_path(&format!("{}{path}", self.address.base.path().trim_end_matches('/')));
        if !parameters.is_empty() {
            url.query_pairs_mut().extend_pairs(parameters);
        }
        let path = url.path().to_owned();
        let body = self.follow(url);
        body.map_err(|failure| Failure { message: format!("GET {path}: {}", self.hidden(&failure.message)), ..failure })
    }

    /// A server may repeat a request's headers in its response.
    pub(super) fn hidden(&self, text: &str) -> String {
        self.address.secrets.iter().fold(text.to_owned(), |text, secret| secret.replace_all(&text, "***").into_owned())
    }

    /// The beginning of a body, for a message.
    pub(super) fn excerpt(&self, body: &[u8]) -> String {
        let text = self.hidden(&String::from_utf8_lossy(&body[..body.len().min(1 << 16)]));
        match text.trim_start().starts_with('<') {
            true => "a web page".to_owned(),
            false => beginning(&text.split_whitespace().collect::<Vec<_>>().join(" "), 240).to_owned(),
        }
    }

    /// Waits until a time, unless the work is stopped.
    pub(super) fn wait(&self, until: Instant) -> Result<(), String> {
        while self.context.stop().raised().is_none() {
            match until.checked_duration_since(Instant::now()) {
                Some(rest) if !rest.is_zero() => std::thread::sleep(rest.min(PERIOD)),
                _ => return Ok(()),
            }
        }
        Err("stopped".to_owned())
    }

    fn follow(&self, mut url: Url) -> Result<Vec<u8>, Failure> {
        for _ in 0..=MAX_REDIRECTS {
            let response = self.persist(&url)?;
            let location = response.headers().get(LOCATION).and_then(|location| url.join(location.to_str().ok()?).ok());
            match location.filter(|_| response.status().is_redirection()) {
                Some(next) if next.origin() == url.origin() => url = next,
                // The user did not name it, and the headers are not meant for it.
                Some(next) => {
                    let other = next.origin().ascii_serialization();
                    return Err(
                        format!("redirected to another server, {other}; name that one if it is the backend").into()
                    );
                }
                None if response.status().is_success() => return Ok(response.into_body()),
                None => return Err(self.refusal(&response)),
            }
        }
        Err(format!("more than {MAX_REDIRECTS} redirects").into())
    }

    fn refusal(&self, response: &Response<Vec<u8>>) -> Failure {
        let (status, said) = (response.status(), self.excerpt(response.body()));
        let advice = match status.as_u16() {
            401 | 403 => "; ?token-env=VARIABLE&tenant=NAME sends a token and a tenant",
            _ if said.contains("exceeds max limit") => "; ?page-size=N asks for fewer traces at a time",
            _ => "",
        };
        let colon = if said.is_empty() { "" } else { ": " };
        Failure { status: Some(status), message: format!("{status}{colon}{said}{advice}") }
    }

    /// Repeats a request while its failure may pass.
    fn persist(&self, url: &Url) -> Result<Response<Vec<u8>>, Failure> {
        let mut attempts = 0;
        loop {
            let not_before = *locked(&self.not_before);
            self.wait(not_before)?;
            let (mut failure, asked) = match self.attempt(url) {
                Ok(response) if !matches!(response.status().as_u16(), 408 | 429 | 500 | 502..=504) => {
                    return Ok(response);
                }
                Ok(response) => (self.refusal(&response), retry_after(response.headers(), SystemTime::now())),
                Err(error) => (Failure::from(error.to_string()), None),
            };
            attempts += 1;
            // A wrong address or certificate stays wrong.
            if failure.is_not_found() || !self.has_connected.load(Ordering::Relaxed) {
                return Err(failure);
            }
            if let Some(pause) = asked.filter(|pause| *pause > MAX_RETRY_AFTER) {
                failure.message += &format!("; the server asks to wait {} s", pause.as_secs());
                return Err(failure);
            }
            // Under a rate limit, the threads compete, and one may lose several times.
            let is_limited = failure.status == Some(StatusCode::TOO_MANY_REQUESTS);
            if attempts > self.address.retries * if is_limited { 3 } else { 1 } {
                failure.message += &format!(" ({})", causet_report::units::counted(attempts.into(), "attempt"));
                return Err(failure);
            }
            let backoff = (FIRST_PAUSE * 2_u32.pow(attempts.min(16) - 1)).min(MAX_BACKOFF);
            let mut not_before = locked(&self.not_before);
            *not_before = (*not_before).max(Instant::now() + asked.unwrap_or(backoff));
        }
    }

    fn attempt(&self, url: &Url) -> Result<Response<Vec<u8>>, AnyError> {
        let stopped = async {
            while self.context.stop().raised().is_none() {
                tokio::time::sleep(PERIOD).await;
            }
        };
        let timeout = self.address.timeout;
        let exchange = async {
            tokio::select! {
                response = tokio::time::timeout(timeout, self.exchange(url)) => response.unwrap_or_else(|_| {
                    let limit = show_limit(timeout.as_nanos() as u64);
                    Err(format!("no response within {limit}; ?timeout=DURATION sets another limit").into())
                }),
                () = stopped => Err("stopped".into()),
            }
        };
        let (head, body) = self.runtime.as_ref().ok_or("stopped")?.block_on(exchange)?.into_parts();
        let mut plain = Vec::new();
        if head.headers.get(CONTENT_ENCODING).is_some_and(|encoding| is_gzip(encoding.as_bytes())) && !body.is_empty() {
            flate2::read::MultiGzDecoder::new(&*body).take(MAX_RESPONSE_BYTES as u64 + 1).read_to_end(&mut plain)?;
        } else {
            plain = body.into();
        }
        if plain.len() > MAX_RESPONSE_BYTES {
            return Err(format!("the response has more than {}", show_size(MAX_RESPONSE_BYTES as u64)).into());
        }
        self.received_bytes.fetch_add(plain.len() as u64, Ordering::Relaxed);
        Ok(Response::from_parts(head, plain))
    }

    async fn exchange(&self, url: &Url) -> Result<Response<Bytes>, AnyError> {
        let request = || {
            let mut request = Request::get(&url[Position::BeforePath..Position::AfterQuery])
                .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
                .header(ACCEPT, "application/json")
                .header(ACCEPT_ENCODING, "gzip")
                .header(USER_AGENT, concat!("causet/", env!("CARGO_PKG_VERSION")))
                .body(Bytes::new())?;
            request.headers_mut().extend(self.address.headers.clone());
            Ok::<_, AnyError>(request)
        };
        let mut idle = locked(&self.idle).pop();
        loop {
            let was_idle = idle.is_some();
            let mut connection = if let Some(idle) = idle.take() { idle } else { self.connect(url).await? };
            match connection.send(request()?, MAX_RESPONSE_BYTES).await {
                // The server may have closed an idle connection; that is no failed attempt.
                Err(HttpError::NotSent(_) | HttpError::NoResponse(_)) if was_idle => {}
                response => return Ok(response.inspect(|_| locked(&self.idle).push(connection))?),
            }
        }
    }

    async fn connect(&self, url: &Url) -> Result<HttpConnection, AnyError> {
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        let stream = net::connect((&*host, url.port_or_known_default().unwrap_or_default())).await;
        let stream = stream.map_err(|error| format!("can't connect: {error}"))?;
        let stream = match &self.tls {
            None => stream,
            Some(tls) => {
                let hint = |error: std::io::Error| match error.to_string() {
                    text if text.contains("CaUsedAsEndEntity") => {
                        "TLS: the server's certificate is that of an issuer; it needs \
                        one with `basicConstraints=CA:FALSE`, which may be self-signed"
                            .to_owned()
                    }
                    text => format!("TLS: {text}; ?ca-file=PATH names the issuer of a private certificate"),
                };
                tls::secure(stream, host, tls).await.map_err(hint)?
            }
        };
        self.has_connected.store(true, Ordering::Relaxed);
        Ok(HttpConnection::http1(stream).await?)
    }
}

impl Drop for Client<'_> {
    /// Does not wait for the lookup of a name that has timed out.
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

/// Trusts the issuers in a file, or else those of the operating system.
fn connector(ca_file: Option<&str>) -> Result<TlsConnector, String> {
    let read = |path: &str| {
        let name = format!("`ca-file`: {path}");
        tls::chain(&std::fs::read(path).map_err(|error| format!("{name}: {error}"))?, &name)
    };
    let client = tls::trusting(ca_file.map(read).transpose()?, tls::Trust::Web);
    Ok(Arc::new(client.ok_or("no issuer is trusted; ?ca-file=PATH names one")?.with_no_client_auth()).into())
}
