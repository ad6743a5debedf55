//! `causet collect`: receives OTLP traces and their logs over gRPC and HTTP, and stores them.
//!
//! ```text
//! connection ─ server ─► receiver: read, decompress, decode ─► segments ─► archive (Parquet)
//!                             │                                   │
//!                             ├──────────── answer ◄── durable ───┘
//!                             └─► live: consistency (operations), traffic (traces) ─► violations, findings, incidents
//! ```
//!
//! A request is acknowledged when its spans are as durable as asked for. Memory is bounded: above the limit, senders are
//! asked to retry. The store is a folder of files that every verb reads, also while it is written.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]
#![expect(clippy::disallowed_methods, reason = "a server needs clocks and threads")]

mod background;
mod counters;
mod gauge;
mod hashes;
mod journal;
mod live;
mod page;
mod receive;
mod refusal;
mod storage;
pub mod view;

pub use background::{Arrivals, BackgroundCollector};
pub use live::Publish;
pub use live::{LiveTraces, Snapshot};
pub use receive::route::{ClusterConsistency, ClusterOptions, Route};
pub use receive::tls::TlsOptions;
pub use storage::options::{Durability, StoreOptions};

use causet_analyses::detect::Settings;
use causet_checkers::verdict::CauseKind;
use causet_pipeline::journal::wall_time;
use causet_pipeline::{CheckOptions, Context};
use causet_platform::net::hosts::{self, Hosts};
use causet_report::outcome::Report;
use counters::Counters;
use journal::JournalKeeper;
use live::{Live, Past};
use page::{Page, Verdicts};
use receive::body::Allowance;
use receive::receiver::Receiver;
use receive::refusals::Refusals;
use receive::route::Cluster;
use receive::server::Clients;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use storage::incident_log::EarlierIncidents;
use storage::segments::Segments;
use storage::tail::Tail;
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
    /// What to check the operations in spans for. A check without any property takes the promise that each operation declares.
    pub checks: Vec<CheckOptions>,
    /// The gate whose baseline and suppressions keep a violation from failing the run.
    pub gate: Option<Arc<causet_pipeline::plan::Plan>>,
    /// Thresholds of the detectors.
    pub thresholds: Settings,
    /// How late spans may be, after others of the same trace.
    pub delay: Duration,
    /// An incident whose level has been steady for this long is closed as lasting, unless requests fail.
    pub lasting_after: Duration,
    /// Names under which it may be addressed, besides IP addresses, `localhost`, its name among the peers and the names in
    /// its certificate. `*.example.com` allows all names below one, and `*` every name.
    pub hosts: Vec<String>,
    /// Time for a whole request to arrive; after it, the sender is asked to retry.
    pub upload_timeout: Duration,
    /// A PEM file with the issuers of the other instances' certificates; `None`: those in its own certificate file.
    pub peer_issuers: Option<PathBuf>,
    /// The client certificate and its key for other instances that ask for one; `None`: its own certificate.
    pub peer_identity: Option<(PathBuf, PathBuf)>,
    /// Whether it may listen beyond loopback without a token or client certificates.
    pub trusts_network: bool,
    /// Whether spans are analyzed and checked while they arrive.
    pub is_judging: bool,
}

/// The addresses of the services. Each port for OTLP understands both gRPC and HTTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Addresses {
    /// OTLP over gRPC.
    pub grpc: SocketAddr,
    /// OTLP over HTTP.
    pub http: SocketAddr,
    /// The live page, `/metrics`, `/healthz` and `/readyz`.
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
            gate: None,
            thresholds: Settings::default(),
            delay: Duration::from_secs(10),
            lasting_after: Duration::from_secs(3600),
            hosts: Vec::new(),
            upload_timeout: Duration::from_secs(30),
            peer_issuers: None,
            peer_identity: None,
            trusts_network: false,
            is_judging: true,
        }
    }
}

/// Connections on all ports, and some files.
const OPEN_FILES: u64 = 1 << 16;
/// How often the collector looks whether it is to stop. This is most of what an idle one does.
const STOP_PERIOD: Duration = Duration::from_millis(100);
/// How often it looks whether its connections have ended.
const PERIOD: Duration = Duration::from_millis(20);
/// Protobuf's limit for a message.
const MAX_REQUEST_BYTES: usize = (1 << 31) - 1;

impl CollectOptions {
    /// Collects until the context is stopped. `started` is called with the addresses once the ports are open, and `publish`
    /// with each violation and finding as soon as it is known.
    ///
    /// # Errors
    /// When a port or the store can't be opened, or spans that were acknowledged from memory could not be stored.
    pub fn run(
        &self,
        context: &Context,
        publish: &Publish,
        started: impl FnOnce(&Addresses),
    ) -> Result<Vec<live::CheckSummary>, String> {
        self.run_counting(Arc::default(), context, publish, started)
    }

    fn run_counting(
        &self,
        counters: Arc<Counters>,
        context: &Context,
        publish: &Publish,
        started: impl FnOnce(&Addresses),
    ) -> Result<Vec<live::CheckSummary>, String> {
        self.check_exposure(context)?;

        // Each connection needs one, and the usual limit is 1024. With fewer, connections wait for others to end.
        let _ = rlimit::increase_nofile_limit(OPEN_FILES);
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            // Debug builds need room for the nesting that readers allow.
            .thread_stack_size(16 << 20)
            .max_blocking_threads(2 * std::thread::available_parallelism().map_or(2, usize::from))
            .build()
            .map_err(|error| format!("can't start threads: {error}"))?;
        let tls = self.tls.as_ref().map(receive::tls::acceptor).transpose()?;
        let latest = Arc::new(Mutex::new(Snapshot { report: Report::new("collect"), ..Snapshot::default() }));
        let verdicts = Arc::new(Mutex::new(Verdicts::default()));
        let (shown, told, counted) = (Arc::clone(&verdicts), Arc::clone(publish), Arc::clone(&counters));
        let rules = context.privacy().for_another_report();
        let publish: Publish = Arc::new(move |report| {
            counted.count(report);
            shown.lock().unwrap_or_else(PoisonError::into_inner).keep_live(report, wall_time().unsigned_abs());

            // The page has stand-ins of its own for what it keeps.
            let mut report = report.clone();
            rules.for_another_report().conceal(&mut report);
            told(&report);
        });
        let receiver = Arc::new(self.receiver(counters, context, &publish, &latest)?);
        let page = Arc::new(Page::new(&receiver, latest, verdicts, self));
        let result = runtime.block_on(serve(&self.addresses, tls, (&receiver, &page), context, started));
        // Ends the connections that did not finish in time, and with them their share of the receiver.
        runtime.shutdown_timeout(PERIOD);
        // On a busy computer, threads take longer than that to let go of it. Spans may still be waiting to be written.
        while Arc::strong_count(&receiver) > 1 {
            std::thread::sleep(PERIOD);
        }
        let Receiver { segments, live, refusals, journal, .. } =
            Arc::into_inner(receiver).expect("nothing else has it");
        refusals.summarize(true);
        let ended = wall_time();
        let summaries = live.close();
        journal.end(ended, summaries.iter().filter_map(|summary| summary.settled_until).min());
        let closed = segments.map_or(Ok(()), Segments::close);
        result.and(closed).map(|()| summaries)
    }

    fn receiver(
        &self,
        counters: Arc<Counters>,
        context: &Context,
        publish: &Publish,
        latest: &Arc<Mutex<Snapshot>>,
    ) -> Result<Receiver, String> {
        let refusals = Arc::new(Refusals::new(&counters, context));
        let certificates = self.tls.as_ref().map(|tls| receive::tls::certificates(&tls.certificate)).transpose()?;
        let own = self.cluster.as_ref().map(|cluster| &cluster.own);
        let hosts = Hosts::new(self.hosts.iter().chain(own), certificates.and_then(|all| all.into_iter().next()))?;
        let join = |cluster| {
            let connector =
                |tls| receive::tls::connector(tls, self.peer_issuers.as_deref(), self.peer_identity.as_ref());
            let tls = self.tls.as_ref().map(connector).transpose()?;
            Cluster::new(cluster, self.token.as_deref(), tls.as_ref(), &refusals)
        };
        let cluster = self.cluster.as_ref().map(join).transpose()?;

        // Once the store is open, its files are converted and merged.
        let folder = self.store.as_ref().map(|store| &*store.folder);
        let tail = folder.filter(|_| !self.checks.is_empty()).and_then(Tail::read).map(Arc::new);
        let incidents =
            folder.filter(|_| self.is_judging).map_or_default(|folder| EarlierIncidents::read(folder, context));
        let journal = Arc::new(JournalKeeper::open(folder, self.delay, context));
        let segments = self.store.as_ref().map(|store| Segments::open(store, &counters, context)).transpose()?;
        let past = Past { tail, judged_until: journal.begin(), journal: Arc::clone(&journal), incidents };

        Ok(Receiver {
            cluster,
            segments,
            live: Live::start(self, past, &counters, publish, latest, context),
            journal,
            counters,
            allowance: Allowance::new(self.memory),
            largest: self.largest_request.min(MAX_REQUEST_BYTES),
            upload_timeout: self.upload_timeout,
            hosts: Arc::new(hosts),
            refusals,
            storing: Arc::default(),
            token: self.token.clone(),
            origins: self.origins.clone(),
            context: context.clone(),
            is_judging: self.is_judging,
            has_warned: Default::default(),
        })
    }

    fn check_exposure(&self, context: &Context) -> Result<(), String> {
        let CollectOptions { addresses: Addresses { grpc, http, page }, token, tls, cluster, .. } = self;
        let is_restricted = token.is_some() || tls.as_ref().is_some_and(|tls| tls.clients.is_some());
        let public = [grpc, http, page].into_iter().filter(|address| !address.ip().is_loopback());
        let public: Vec<String> = public.map(ToString::to_string).collect();
        if !is_restricted && !public.is_empty() {
            let public = public.join(", ");
            if !self.trusts_network {
                return Err(format!(
                    "other computers can reach {public}, so --secret-file or --tls-client-ca is needed; \
                     if all of them may read and send traces, add --trusted-network"
                ));
            }
            context.warn(&format!(
                "{public}: no token is required, so everyone who can reach this address has access; --secret-file restricts it"
            ));
        }
        let is_local = |name: String| name == "localhost" || name.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        let remote = cluster.iter().flat_map(|cluster| &cluster.peers).find(|peer| !is_local(hosts::name(peer)));
        if let Some(peer) = remote.filter(|_| token.is_some() && tls.is_none()) {
            context.warn(&format!("{peer}: the token is forwarded in clear text; --tls-cert encrypts it"));
        }
        Ok(())
    }
}

async fn serve(
    addresses: &Addresses,
    tls: Option<TlsAcceptor>,
    (receiver, page): (&Arc<Receiver>, &Arc<Page>),
    context: &Context,
    started: impl FnOnce(&Addresses),
) -> Result<(), String> {
    let (grpc, grpc_address) = receive::server::bind(addresses.grpc).await?;
    let (http, http_address) = receive::server::bind(addresses.http).await?;
    let (shown, page_address) = receive::server::bind(addresses.page).await?;
    page.endpoint.get_or_init(|| format!("{}://{http_address}", if tls.is_some() { "https" } else { "http" }));
    started(&Addresses { grpc: grpc_address, http: http_address, page: page_address });
    let (stop, stopped) = watch::channel(());
    let common = (Arc::clone(&receiver.counters), Arc::clone(&receiver.refusals), tls);
    let mut ports = tokio::task::JoinSet::new();
    for listener in [grpc, http] {
        let receiver = Arc::clone(receiver);
        let respond = move |request, sender| Arc::clone(&receiver).respond(request, sender);
        ports.spawn(receive::server::serve(listener, respond, Clients::Exporters, common.clone(), stopped.clone()));
    }
    let answering = Arc::clone(page);
    let respond = move |request, client| Arc::clone(&answering).respond(request, client);
    ports.spawn(receive::server::serve(shown, respond, Clients::Browsers, common, stopped));
    let counting = Arc::clone(page);
    tokio::spawn(async move { counting.count_rates().await });
    tokio::spawn(Arc::clone(&receiver.journal).show_life());
    while context.stopped().is_none() {
        tokio::time::sleep(STOP_PERIOD).await;
        receiver.refusals.summarize(false);
    }
    if context.stop().raised() == Some(CauseKind::Timeout) {
        receiver.live.settle_suspicions(context).await;
    }
    let _ = stop.send(());
    while ports.join_next().await.is_some() {}
    // Requests whose senders have left are still stored and judged.
    let _ = tokio::time::timeout(receive::server::DRAIN, receiver.storing.write()).await;
    Ok(())
}
