//! The HTTP API of the cache: `POST /cache/set` and `GET /cache/get`.
//!
//! A connection is a [`Session`] like those of RESP, so both count against the same limits, and their operations take the
//! same way. A web page can't use the API: it may send JSON to another origin only after a preflight, which is refused, and
//! with its own name in `Host` it needs the secret.

use super::clients::{Gateway, PATIENCE, SMALL, Session, linger};
use super::commands::{bytes, value};
use super::input::Caller;
use super::replies::MAX_UNREAD_BYTES;
use crate::algorithms::cache::interface::EVENTUAL;
use crate::node::{self, ClientOperation};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use causet_checkers::history::Value;
use causet_platform::net::headers::{bearer_token, media_type};
use causet_platform::net::hosts::Hosts;
use causet_traces::trace_context::TraceParent;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::{Body, Bytes, Incoming};
use hyper::header::{ALLOW, CACHE_CONTROL, CONNECTION, CONTENT_TYPE, WWW_AUTHENTICATE};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use percent_encoding::percent_decode;
use serde::Deserialize;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::{sleep, timeout};

const SET_PATH: &str = "/cache/set";
const GET_PATH: &str = "/cache/get";
const NO_ROOM: &[u8] = b"HTTP/1.1 503 Service Unavailable\r\nconnection: close\r\ncontent-length: 0\r\n\r\n";

/// What the connections share.
struct Api {
    gateway: Arc<Gateway>,
    hosts: Hosts,
    /// One permit for each byte of the large responses that clients have not read yet.
    unread: Arc<Semaphore>,
}

/// Why a request has no result.
struct Refusal {
    status: StatusCode,
    message: String,
}

fn refuse(status: StatusCode, message: impl Into<String>) -> Refusal {
    Refusal { status, message: message.into() }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SetRequest {
    key: String,
    value: String,
}

struct GetRequest {
    key: Vec<u8>,
    is_consistent: bool,
}

/// A response that counts against the budget until it is written.
struct Unread {
    json: String,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Unread {
    fn as_ref(&self) -> &[u8] {
        self.json.as_bytes()
    }
}

pub(super) async fn accept(listener: TcpListener, gateway: Arc<Gateway>, hosts: Hosts) {
    let api = Arc::new(Api { gateway, hosts, unread: Arc::new(Semaphore::new(MAX_UNREAD_BYTES)) });
    loop {
        let Ok((mut stream, _)) = listener.accept().await else {
            sleep(Duration::from_millis(20)).await;
            continue;
        };
        match Session::open(&api.gateway) {
            Some(session) => drop(tokio::spawn(api.clone().talk(session, stream))),
            None => drop(timeout(Duration::from_millis(10), stream.write_all(NO_ROOM)).await),
        }
    }
}

impl Api {
    /// Serves a connection until it ends, or takes too long to send a request or to read a response.
    async fn talk(self: Arc<Self>, session: Session, mut stream: TcpStream) -> Option<()> {
        stream.set_nodelay(true).ok()?;
        let (api, session, progress) = (&*self, &Mutex::new(session), &Notify::new());
        let service = service_fn(move |request| async move {
            progress.notify_one();
            let response = api.respond(request, &mut *session.lock().await).await;
            progress.notify_one();
            response
        });
        let stalled = async { while timeout(PATIENCE, progress.notified()).await.is_ok() {} };

        // With vectored writes, hyper keeps a body instead of copying it, and so its permit.
        let connection = http1::Builder::new()
            .writev(true)
            .max_buf_size(2 * SMALL)
            .serve_connection(TokioIo::new(&mut stream), service);
        tokio::select! {
            _ = connection => {}
            () = stalled => return None,
        }
        linger(stream).await
    }

    async fn respond(
        &self,
        request: Request<Incoming>,
        session: &mut Session,
    ) -> hyper::http::Result<Response<Full<Bytes>>> {
        let mut response =
            Response::builder().header(CACHE_CONTROL, "no-store").header(CONTENT_TYPE, "application/json");
        let allowed = if request.uri().path() == SET_PATH { "POST" } else { "GET" };
        let Refusal { status, message } = match self.perform(request, session).await {
            Ok(json) => return response.body(Full::new(json)),
            Err(refusal) => refusal,
        };

        match status {
            StatusCode::UNAUTHORIZED => response = response.header(WWW_AUTHENTICATE, "Bearer"),
            StatusCode::METHOD_NOT_ALLOWED => response = response.header(ALLOW, allowed),
            _ => {}
        }
        // The body may be unread, and a client without the secret must not keep its place.
        if status.is_client_error() {
            response = response.header(CONNECTION, "close");
        }
        response.status(status).body(Full::from(serde_json::json!({ "error": message }).to_string()))
    }

    /// Returns the result as JSON.
    async fn perform(&self, request: Request<Incoming>, session: &mut Session) -> Result<Bytes, Refusal> {
        match self.gateway.is_secret(bearer_token(request.headers()).unwrap_or_default()) {
            // No web page that misuses a name has the secret.
            Some(true) => {}
            Some(false) => return Err(refuse(StatusCode::UNAUTHORIZED, "send the server's secret as a bearer token")),
            None => self.hosts.check(&request).map_err(|host| refuse(StatusCode::FORBIDDEN, host.to_string()))?,
        }

        // As W3C Trace Context asks, a malformed header begins a new trace.
        let parent = request.headers().get("traceparent").and_then(|header| header.to_str().ok());
        let span = parent.and_then(|header| TraceParent::parse(header).ok());
        session.parent = span.map(|span| Caller { span, records_operation: false });
        session.level = None;

        let expected = format!("expected POST {SET_PATH} or GET {GET_PATH}");
        match (request.method(), request.uri().path()) {
            (&Method::POST, SET_PATH) => self.set(request, session).await,
            (&Method::GET, GET_PATH) => {
                let get = GetRequest::parse(request.uri().query().unwrap_or_default())?;
                self.get(get, session).await
            }
            (_, SET_PATH | GET_PATH) => Err(refuse(StatusCode::METHOD_NOT_ALLOWED, expected)),
            _ => Err(refuse(StatusCode::NOT_FOUND, expected)),
        }
    }

    async fn set(&self, request: Request<Incoming>, session: &mut Session) -> Result<Bytes, Refusal> {
        if media_type(request.headers()).as_deref() != Some("application/json") {
            return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, "expected the content type application/json"));
        }
        let (body, most) = (request.into_body(), self.gateway.largest_request());
        let too_large = || refuse(StatusCode::PAYLOAD_TOO_LARGE, format!("a request has at most {most} bytes"));
        if body.size_hint().lower() > most as u64 {
            return Err(too_large());
        }

        let is_small = body.size_hint().upper().is_some_and(|length| length <= 4 * SMALL as u64);
        let _turn = if is_small { None } else { self.gateway.large.acquire().await.ok() };
        let body = match Limited::new(body, most).collect().await {
            Ok(body) => body.to_bytes(),
            Err(error) if error.is::<LengthLimitError>() => return Err(too_large()),
            Err(error) => return Err(refuse(StatusCode::BAD_REQUEST, error.to_string())),
        };

        // serde would also take a struct from an array.
        let object = serde_json::from_slice::<serde_json::Map<_, _>>(&body);
        let set =
            object.and_then(|object| SetRequest::deserialize(serde_json::Value::Object(object))).map_err(|error| {
                refuse(StatusCode::BAD_REQUEST, format!(r#"expected {{"key": STRING, "value": BASE64}}: {error}"#))
            })?;
        let new = BASE64_STANDARD.decode(&set.value);
        let new = new.map_err(|error| refuse(StatusCode::BAD_REQUEST, format!("the value is not base64: {error}")))?;
        check_sizes(session, &[set.key.as_bytes(), &new])?;

        submit(session, ClientOperation::new("put", value(set.key.as_bytes()), value(&new))).await?;
        Ok(Bytes::from_static(b"{}"))
    }

    async fn get(&self, get: GetRequest, session: &mut Session) -> Result<Bytes, Refusal> {
        check_sizes(session, &[&get.key])?;
        session.level = (!get.is_consistent).then_some(EVENTUAL);
        let found = submit(session, ClientOperation::new("get", value(&get.key), Value::Nil)).await?;

        let json = bytes(&found).map_or("null".to_owned(), |found| format!("\"{}\"", BASE64_STANDARD.encode(found)));
        if json.len() <= SMALL {
            return Ok(json.into());
        }
        match self.unread.clone().try_acquire_many_owned(json.len() as u32) {
            Ok(permit) => Ok(Bytes::from_owner(Unread { json, _permit: permit })),
            Err(_) => Err(refuse(StatusCode::SERVICE_UNAVAILABLE, "too many responses are unread")),
        }
    }
}

impl GetRequest {
    /// The query is encoded as a form is. A key need not be UTF-8, since RESP can write any.
    fn parse(query: &str) -> Result<Self, Refusal> {
        let malformed =
            || refuse(StatusCode::BAD_REQUEST, "expected the query key=KEY, and at most consistent=true|false");
        let decode = |text: &str| percent_decode(text.replace('+', " ").as_bytes()).collect::<Vec<u8>>();
        let (mut key, mut is_consistent) = (None, None);
        for parameter in query.split('&').filter(|parameter| !parameter.is_empty()) {
            match parameter.split_once('=') {
                Some(("key", text)) if key.is_none() => key = Some(decode(text)),
                Some(("consistent", text)) if is_consistent.is_none() => {
                    is_consistent = Some(text.parse().map_err(|_| malformed())?);
                }
                _ => return Err(malformed()),
            }
        }
        Ok(Self { key: key.ok_or_else(malformed)?, is_consistent: is_consistent.unwrap_or(true) })
    }
}

/// `words` has a key, and perhaps a value.
fn check_sizes(session: &Session, words: &[&[u8]]) -> Result<(), Refusal> {
    session
        .check_sizes("SET", words)
        .map_err(|why| refuse(StatusCode::PAYLOAD_TOO_LARGE, why.trim_start_matches("ERR ")))
}

async fn submit(session: &mut Session, operation: ClientOperation) -> Result<Value, Refusal> {
    match session.submit(operation).await {
        Some(node::Response::Ok(output)) => Ok(output),
        Some(node::Response::Fail) | None => {
            Err(refuse(StatusCode::SERVICE_UNAVAILABLE, "the operation did not take effect"))
        }
        Some(node::Response::Unknown) => {
            Err(refuse(StatusCode::GATEWAY_TIMEOUT, "the operation may or may not take effect"))
        }
    }
}
