//! `causet collect`: receives OTLP traces over gRPC and HTTP, and stores them.
//!
//! ```text
//! connection ─ server ─► receiver: read, decompress, decode ─► segments ─► archive (Parquet)
//!                             │                                   │
//!                             ├──────────── answer ◄── durable ───┘
//!                             └─► live: consistency (operations), traffic (traces) ─► violations, findings
//! ```
//!
//! A request is acknowledged when its spans are as durable as asked for. Memory is bounded: above the limit, senders are
//! asked to retry. The store is a folder of files that every verb reads, also while it is written.

#![expect(clippy::disallowed_methods, reason = "a server needs clocks and threads")]

mod archive;
mod body;
mod consistency;
mod content;
mod corrections;
mod counters;
mod follow;
mod graph;
mod homes;
mod live;
mod object;
mod operation;
mod origins;
mod page;
mod protocol;
mod receiver;
mod route;
mod segments;
mod server;
mod tls;
mod traffic;

pub use live::Publish;
pub use route::{ClusterConsistency, ClusterOptions, Route};
pub use segments::{Durability, StoreOptions};
pub use tls::TlsOptions;

use crate::detect::Settings;
use crate::outcome::Report;
use crate::pipeline::{CheckOptions, Context};
use body::Allowance;
use counters::Counters;
use live::{Live, Snapshot};
use page::Page;
use receiver::Receiver;
use route::Cluster;
use segments::Segments;
use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;

/// What `causet explain collect` prints.
pub const DOCUMENTATION: &str = include_str!("documentation.md");

/// How to collect.
#[derive(Clone, Debug)]
pub struct CollectOptions {
    /// Where to listen. Port 0 is any free port.
    pub addresses: Addresses,
    /// Where to store spans; `None`: they are not stored.
    pub store: Option<StoreOptions>,
    /// The greatest size of a request in bytes, compressed and decompressed.
    pub largest_request: usize,
    /// Bytes that requests in progress may hold together; above it, senders are asked to retry.
    pub memory: u64,
    /// The bearer token that senders must have. It is also the password of the page.
    pub token: Option<String>,
    /// The origins, such as `https://shop.example`, whose web pages may send spans; `*`: all.
    pub origins: Vec<String>,
    /// Certificates; `None`: connections are not encrypted.
    pub tls: Option<TlsOptions>,
    /// Other instances that share the load.
    pub cluster: Option<ClusterOptions>,
    /// What to check the operations in spans for.
    pub checks: Vec<CheckOptions>,
    /// Thresholds of the detectors.
    pub thresholds: Settings,
    /// How late spans may be, after others of the same trace.
    pub delay: Duration,
}

/// The addresses of the services. Each port for OTLP understands both gRPC and HTTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Addresses {
    /// OTLP over gRPC.
    pub grpc: SocketAddr,
    /// OTLP over HTTP.
    pub http: SocketAddr,
    /// The live page, `/metrics` and `/healthz`.
    pub page: SocketAddr,
}

impl Default for CollectOptions {
    fn default() -> Self {
        let local = |port| SocketAddr::from(([127, 0, 0, 1], port));
        Self {
            addresses: Addresses { grpc: local(4317), http: local(4318), page: local(4319) },
            store: None,
            largest_request: 64 << 20,
            memory: 256 << 20,
            token: None,
            origins: Vec::new(),
            tls: None,
            cluster: None,
            checks: Vec::new(),
            thresholds: Settings::default(),
            delay: Duration::from_secs(10),
        }
    }
}

/// Connections on all ports, and some files.
const OPEN_FILES: u64 = 1 << 16;
/// How often the collector looks whether it is to stop.
const PERIOD: Duration = Duration::from_millis(20);

/// Collects until the context is stopped. `started` is called with the addresses once the ports are open, and `publish`
/// with each violation and finding as soon as it is known.
///
/// # Errors
/// When a port or the store can't be opened.
pub fn collect(
    options: &CollectOptions,
    context: &Context,
    publish: &Publish,
    started: impl FnOnce(&Addresses),
) -> Result<(), String> {
    // Each connection needs one, and the usual limit is 1024. With fewer, connections wait for others to end.
    let _ = rlimit::increase_nofile_limit(OPEN_FILES);
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        // Debug builds need room for the nesting that readers allow.
        .thread_stack_size(16 << 20)
        .max_blocking_threads(2 * std::thread::available_parallelism().map_or(2, usize::from))
        .build()
        .map_err(|error| format!("can't start threads: {error}"))?;
    let counters = Arc::new(Counters::default());
    let allowance = Allowance::new(options.memory);
    let tls = options.tls.as_ref().map(tls::acceptor).transpose()?;
    let cluster = options.cluster.as_ref();
    let cluster = cluster.map(|cluster| Cluster::new(cluster, options.token.as_deref())).transpose()?;
    let open = |store| Segments::open(store, &counters, context);
    let segments = options.store.as_ref().map(open).transpose()?;
    let latest = Arc::new(Mutex::new(Snapshot { report: Report::new("collect"), ..Snapshot::default() }));
    let access = (options.token.clone(), options.addresses.page.ip().is_loopback());
    let page = Page::new((Arc::clone(&counters), Arc::clone(&allowance)), Arc::clone(&latest), access, context);
    let page = Arc::new(page);
    let (shown, told) = (Arc::clone(&page), Arc::clone(publish));
    let publish: Publish = Arc::new(move |report| {
        shown.keep(report);
        told(report);
    });
    let receiver = Arc::new(Receiver {
        live: Live::start(options, &counters, &publish, &latest),
        counters,
        allowance,
        segments,
        cluster,
        largest: options.largest_request,
        token: options.token.clone(),
        origins: options.origins.clone(),
        context: context.clone(),
        has_warned: AtomicBool::new(false),
    });
    let result = runtime.block_on(serve(&options.addresses, tls, (&receiver, &page), context, started));
    // Ends the connections that did not finish in time, and with them their share of the receiver.
    runtime.shutdown_timeout(PERIOD);
    if let Some(Receiver { segments, live, .. }) = Arc::into_inner(receiver) {
        segments.into_iter().for_each(Segments::close);
        live.close();
    }
    result
}

async fn serve(
    addresses: &Addresses,
    tls: Option<TlsAcceptor>,
    (receiver, page): (&Arc<Receiver>, &Arc<Page>),
    context: &Context,
    started: impl FnOnce(&Addresses),
) -> Result<(), String> {
    let (grpc, grpc_address) = server::bind(addresses.grpc).await?;
    let (http, http_address) = server::bind(addresses.http).await?;
    let (shown, page_address) = server::bind(addresses.page).await?;
    started(&Addresses { grpc: grpc_address, http: http_address, page: page_address });
    let (stop, stopped) = watch::channel(());
    let common = (Arc::clone(&receiver.counters), tls);
    let mut ports = tokio::task::JoinSet::new();
    for listener in [grpc, http] {
        let receiver = Arc::clone(receiver);
        let respond = move |request| {
            let receiver = Arc::clone(&receiver);
            async move { receiver.respond(request).await }
        };
        ports.spawn(server::serve(listener, respond, common.clone(), stopped.clone()));
    }
    let answering = Arc::clone(page);
    let respond = move |request| Arc::clone(&answering).respond(request);
    ports.spawn(server::serve(shown, respond, common, stopped));
    let counting = Arc::clone(page);
    tokio::spawn(async move { counting.count_rates().await });
    while context.stopped().is_none() {
        tokio::time::sleep(PERIOD).await;
    }
    let _ = stop.send(());
    while ports.join_next().await.is_some() {}
    Ok(())
}
