//! The reverse proxy between the user's test and the application.
//!
//! It tells the recorder when a request begins and when its response has come, and waits for the recorder each time. So each
//! change of the database lies between two such events. Requests with an unsafe method take turns, and the others pass
//! side by side in between, so that each change has one author.

use super::{Application, MAX_BODY_BYTES, Request};
use crate::error::{ProvokeError, Result};
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Full};
use hyper::body::{Body, Bytes, Frame, Incoming};
use hyper::header::{self, HeaderName, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::upgrade::OnUpgrade;
use hyper::{HeaderMap, Method, Response, StatusCode, Uri, Version};
use hyper_util::rt::TokioIo;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::sync::{Mutex, RwLock, oneshot};
use tokio::time::timeout;

/// How long a request waits for its turn. The one before it may be a long poll that waits for this one.
const TURN_TIMEOUT: Duration = Duration::from_secs(2);
/// How long safe and unsafe requests wait for each other. It is short, because a page may poll all the time.
const PHASE_TIMEOUT: Duration = Duration::from_millis(500);
/// After these times, a body counts as a stream, and passes through as it comes.
const UPLOAD_WAIT: Duration = Duration::from_secs(30);
const RESPONSE_WAIT: Duration = Duration::from_secs(1);

type AnyBody = BoxBody<Bytes, hyper::Error>;
type Failure = Box<dyn std::error::Error + Send + Sync>;

/// What the recorder learns.
pub(crate) enum ProxyEvent {
    Begins {
        id: u64,
        request: Box<Request>,
    },
    /// `status` is `None` if no response came.
    Ends {
        id: u64,
        status: Option<u16>,
    },
}

/// Dropping it closes the port.
pub(crate) struct Proxy {
    /// Where the test sends its requests.
    pub base_url: String,
    /// The request goes on when the recorder answers through the second part.
    pub events: mpsc::Receiver<(ProxyEvent, oneshot::Sender<()>)>,
    accepting: tokio::task::JoinHandle<()>,
}

struct Forwarder {
    application: Application,
    /// `http://localhost:41234`.
    origin: String,
    events: mpsc::Sender<(ProxyEvent, oneshot::Sender<()>)>,
    next_id: AtomicU64,
    turn: Mutex<()>,
    /// Safe requests share it, and an unsafe one has it alone.
    phase: RwLock<()>,
}

impl Proxy {
    pub(crate) fn start(address: SocketAddr, application: &Application, runtime: &Runtime) -> Result<Self> {
        let listener = runtime.block_on(TcpListener::bind(address)).map_err(ProvokeError::Listen)?;
        let address = listener.local_addr().map_err(ProvokeError::Listen)?;

        // Cookies and lists of allowed hosts go by the name.
        let is_localhost =
            application.url.host_str() == Some("localhost") && address.ip() == std::net::Ipv4Addr::LOCALHOST;
        let origin =
            if is_localhost { format!("http://localhost:{}", address.port()) } else { format!("http://{address}") };
        let base_url = format!("{origin}{}", application.url.path().trim_end_matches('/'));

        let (sender, events) = mpsc::channel();
        let forwarder = Arc::new(Forwarder {
            application: application.clone(),
            origin,
            events: sender,
            next_id: AtomicU64::new(0),
            turn: Mutex::new(()),
            phase: RwLock::new(()),
        });
        Ok(Self { base_url, events, accepting: runtime.spawn(accept(listener, forwarder)) })
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

async fn accept(listener: TcpListener, forwarder: Arc<Forwarder>) {
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(crate::POLL_PERIOD).await;
            continue;
        };
        let _ = stream.set_nodelay(true);

        // In a task of its own, a request gets to its end even if the client goes away.
        let forwarder = Arc::clone(&forwarder);
        let service = service_fn(move |request| tokio::spawn(Arc::clone(&forwarder).answer(request)));
        let connection =
            http1::Builder::new().preserve_header_case(true).serve_connection(TokioIo::new(stream), service);
        tokio::spawn(connection.with_upgrades());
    }
}

impl Forwarder {
    async fn answer(self: Arc<Self>, request: hyper::Request<Incoming>) -> Response<AnyBody> {
        self.forward(request).await.unwrap_or_else(|failure| {
            let mut response = Response::new(whole(format!("causet provoke: {failure}\n").into()));
            *response.status_mut() = StatusCode::BAD_GATEWAY;
            response
        })
    }

    async fn forward(&self, mut request: hyper::Request<Incoming>) -> std::result::Result<Response<AnyBody>, Failure> {
        if request.method() == Method::CONNECT {
            return Err("this is a reverse proxy; use its address as the base URL".into());
        }
        let client_upgrade = hyper::upgrade::on(&mut request);
        let (mut head, body) = request.into_parts();

        // Whatever host the client names, the request goes to the application.
        head.uri = head.uri.path_and_query().map_or(Uri::from_static("/"), |target| target.clone().into());
        head.version = Version::HTTP_11;
        head.headers.remove(header::EXPECT);
        self.address_to_application(&mut head.headers);

        let (recorded_body, body) = buffer(body, UPLOAD_WAIT).await?;
        if let Some(bytes) = &recorded_body
            && head.headers.remove(header::TRANSFER_ENCODING).is_some()
        {
            head.headers.insert(header::CONTENT_LENGTH, bytes.len().into());
        }

        let (_turn, _alone, _shared);
        if head.method.is_safe() {
            _shared = timeout(PHASE_TIMEOUT, self.phase.read()).await;
        } else {
            _turn = timeout(TURN_TIMEOUT, self.turn.lock()).await;
            _alone = timeout(PHASE_TIMEOUT, self.phase.write()).await;
        }

        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let (method, target, headers) = (head.method.clone(), head.uri.clone(), head.headers.clone());
        self.notify_recorder_and_wait(ProxyEvent::Begins {
            id,
            request: Box::new(Request { method, target, headers, body: recorded_body }),
        })
        .await?;

        let response = self.send(hyper::Request::from_parts(head, body)).await;
        let status = response.as_ref().ok().map(|response| response.status().as_u16());
        // The client gets its response even if the recording has ended meanwhile.
        let _ = self.notify_recorder_and_wait(ProxyEvent::Ends { id, status }).await;

        let mut response = response?;
        if response.status() == StatusCode::SWITCHING_PROTOCOLS {
            tokio::spawn(tunnel(client_upgrade, hyper::upgrade::on(&mut response)));
        }
        *response.version_mut() = Version::HTTP_11;
        replace_origin(response.headers_mut(), header::LOCATION, &self.application.origin(), &self.origin);
        Ok(response)
    }

    /// A handler may write after it has sent the head of its response, so the body of an unsafe request is awaited for a moment.
    async fn send(&self, request: hyper::Request<AnyBody>) -> std::result::Result<Response<AnyBody>, Failure> {
        let is_safe = request.method().is_safe();
        let (head, body) = self.application.connect().await?.send_request(request).await?.into_parts();
        if is_safe || super::is_event_stream(&head.headers) {
            return Ok(Response::from_parts(head, body.boxed()));
        }

        let (_, body) = buffer(body, RESPONSE_WAIT).await?;
        Ok(Response::from_parts(head, body))
    }

    /// Fails once the recording is over, so that a late client changes nothing during the search.
    async fn notify_recorder_and_wait(&self, event: ProxyEvent) -> std::result::Result<(), Failure> {
        let (done, is_done) = oneshot::channel();
        let _ = self.events.send((event, done));
        is_done.await.map_err(|_| "the recording is over".into())
    }

    /// A plain server on this machine gets the proxy's name, as behind a forwarded port, so that its links lead back to the proxy.
    /// Any other may be a virtual host, and needs its own.
    fn address_to_application(&self, headers: &mut HeaderMap) {
        if self.application.is_local() && self.application.url.scheme() == "http" {
            return;
        }

        if let Ok(host) = HeaderValue::from_str(self.application.url.authority()) {
            headers.insert(header::HOST, host);
        }
        for name in [header::ORIGIN, header::REFERER] {
            replace_origin(headers, name, &self.origin, &self.application.origin());
        }
    }
}

/// Replaces the scheme, the host and the port of the URL in a header.
fn replace_origin(headers: &mut HeaderMap, name: HeaderName, old: &str, new: &str) {
    let rest = headers.get(&name).and_then(|url| url.to_str().ok()?.strip_prefix(old));
    let rest = rest.filter(|rest| rest.is_empty() || rest.starts_with(['/', '?', '#']));
    if let Some(Ok(url)) = rest.map(|rest| HeaderValue::from_str(&format!("{new}{rest}"))) {
        headers.insert(name, url);
    }
}

async fn tunnel(client: OnUpgrade, application: OnUpgrade) {
    if let Ok((client, application)) = tokio::try_join!(client, application) {
        let _ = tokio::io::copy_bidirectional(&mut TokioIo::new(client), &mut TokioIo::new(application)).await;
    }
}

fn whole(bytes: Bytes) -> AnyBody {
    Full::new(bytes).map_err(|never| match never {}).boxed()
}

/// Returns the bytes of a body, unless it is too large or takes longer than `wait`, and the body to forward.
async fn buffer(mut body: Incoming, wait: Duration) -> hyper::Result<(Option<Bytes>, AnyBody)> {
    let deadline = tokio::time::Instant::now() + wait;
    let mut bytes = Vec::new();

    while bytes.len() <= MAX_BODY_BYTES {
        match tokio::time::timeout_at(deadline, body.frame()).await {
            Ok(Some(frame)) => bytes.extend_from_slice(frame?.data_ref().map_or(&[], |data| data)),
            Ok(None) => {
                let bytes = Bytes::from(bytes);
                return Ok((Some(bytes.clone()), whole(bytes)));
            }
            Err(_) => break,
        }
    }
    Ok((None, Resumed { beginning: Some(bytes.into()), rest: body }.boxed()))
}

/// A body whose beginning has been read already.
struct Resumed {
    beginning: Option<Bytes>,
    rest: Incoming,
}

impl Body for Resumed {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<hyper::Result<Frame<Bytes>>>> {
        match self.beginning.take() {
            Some(bytes) => Poll::Ready(Some(Ok(Frame::data(bytes)))),
            None => Pin::new(&mut self.rest).poll_frame(context),
        }
    }
}
