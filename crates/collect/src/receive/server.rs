//! Listens, serves connections, and shuts down without losing a request.

use super::protocol::Body;
use super::refusals::Refusals;
use crate::counters::Counters;
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use hyper_util::server::graceful::GracefulShutdown;
use std::convert::Infallible;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, watch};
use tokio_rustls::TlsAcceptor;

/// Connections that are open at the same time; others wait in the operating system's queue.
const CONNECTIONS: usize = 10_000;
/// Time for the first request of a connection, and for the headers of each.
const FIRST_REQUEST: Duration = Duration::from_secs(20);
/// The same while more than half of the connections are in use. Clients that only connect can't keep others out for longer.
const HURRIED: Duration = Duration::from_secs(2);
/// Time for requests in progress when the collector shuts down.
pub(crate) const DRAIN: Duration = Duration::from_secs(10);

/// Who connects to a port.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Clients {
    /// They may close their side of a connection, and still wait for the response.
    Exporters,
    /// One that closes its side has left, so its request is dropped.
    Browsers,
}

/// Opens a port.
pub(crate) async fn bind(address: SocketAddr) -> Result<(TcpListener, SocketAddr), String> {
    let listener = TcpListener::bind(address).await.map_err(|error| format!("can't listen on {address}: {error}"))?;
    let address = listener.local_addr().map_err(|error| error.to_string())?;
    Ok((listener, address))
}

/// Serves a port until `stop` changes, and then finishes the requests in progress.
pub(crate) async fn serve<S, F>(
    listener: TcpListener,
    service: S,
    clients: Clients,
    (counters, refusals, tls): (Arc<Counters>, Arc<Refusals>, Option<TlsAcceptor>),
    mut stop: watch::Receiver<()>,
) where
    S: Fn(Request<Incoming>, SocketAddr) -> F + Clone + Send + 'static,
    F: Future<Output = Response<Body>> + Send + 'static,
{
    let graceful = GracefulShutdown::new();
    let places = Arc::new(Semaphore::new(CONNECTIONS));
    loop {
        let place = Arc::clone(&places).acquire_owned();
        let accepted = tokio::select! {
            _ = stop.changed() => break,
            accepted = async { (place.await, listener.accept().await) } => accepted,
        };
        let (Ok(place), Ok((stream, client))) = accepted else {
            // Too many open files: some connections must end first.
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        };
        Counters::add(&counters.connections, 1);
        let patience = if places.available_permits() < CONNECTIONS / 2 { HURRIED } else { FIRST_REQUEST };
        let (service, watcher, tls) = (service.clone(), graceful.watcher(), tls.clone());
        let refusals = Arc::clone(&refusals);
        tokio::spawn(async move {
            let _ = stream.set_nodelay(true);
            let service = move |request| service(request, client);
            let fault = match tls {
                None => connection(stream, service, clients, watcher, patience).await,
                Some(tls) => match tokio::time::timeout(patience, tls.accept(stream)).await {
                    Ok(Ok(stream)) => connection(stream, service, clients, watcher, patience).await,
                    // Probes of load balancers connect and leave; that is another kind of error.
                    Ok(Err(error)) if error.kind() == ErrorKind::InvalidData => Some(("tls", error.to_string())),
                    _ => None,
                },
            };
            if let Some((kind, reason)) = fault {
                refusals.log(kind, &format!("refused a connection from {client} ({kind}): {reason}"));
            }
            drop(place);
        });
    }
    drop(listener);
    let ended = async {
        graceful.shutdown().await;
        // A connection gives its place back after it has logged why it was refused.
        let _ = places.acquire_many(CONNECTIONS as u32).await;
    };
    let _ = tokio::time::timeout(DRAIN, ended).await;
}

/// Serves one connection: HTTP/1.1 or HTTP/2, as the client begins. Returns the kind and the reason if it is neither.
async fn connection<S, F>(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    service: S,
    clients: Clients,
    watcher: hyper_util::server::graceful::Watcher,
    patience: Duration,
) -> Option<(&'static str, String)>
where
    S: Fn(Request<Incoming>) -> F + Clone + Send + 'static,
    F: Future<Output = Response<Body>> + Send + 'static,
{
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(patience).half_close(clients == Clients::Exporters);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_concurrent_streams(256)
        .initial_stream_window_size(512 << 10)
        .initial_connection_window_size(1 << 20)
        .max_header_list_size(16 << 10)
        .keep_alive_interval(Duration::from_secs(30))
        .keep_alive_timeout(Duration::from_secs(20));
    let has_asked = Arc::new(AtomicBool::new(false));
    let asked = Arc::clone(&has_asked);
    let service = service_fn(move |request| {
        asked.store(true, Ordering::Relaxed);
        let response = service(request);
        async move { Ok::<_, Infallible>(response.await) }
    });
    let served = watcher.watch(builder.serve_connection(TokioIo::new(stream), service).into_owned());
    tokio::pin!(served);
    // hyper's own limits begin after the first bytes, which a client may never send.
    let ended = match tokio::time::timeout(patience, &mut served).await {
        Ok(ended) => ended,
        Err(_) if has_asked.load(Ordering::Relaxed) => served.await,
        Err(_) => return None,
    };
    let error = ended.err()?.downcast::<hyper::Error>().ok()?;
    error.is_parse().then(|| ("http", error.to_string()))
}
