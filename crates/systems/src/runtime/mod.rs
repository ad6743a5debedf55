//! Runs a system on real sockets, disks and clocks: the other [environment](crate::node) beside the simulator.
//!
//! A process has one server of the system, and one client of the system for each connection that it accepts; so any
//! process takes any request, and the system's own client finds the leader and retries. One thread steps all these nodes
//! (`engine`, with `surroundings` as their environment) and serves the sockets (`peers`, `clients`, `http`, `metrics`). One thread owns the
//! disk (`disk`, `index`, `wal`), and one exports spans (`tracer`, `export`). `startup`, `handshake` and `roster` keep a
//! server out of the cluster whose folder is the wrong one or has lost data.

#![expect(clippy::disallowed_methods, reason = "this is where the algorithms get real clocks and threads")]

mod backlog;
mod clients;
mod commands;
mod disk;
mod engine;
mod export;
pub mod fuzzing;
mod handshake;
mod http;
mod index;
mod input;
mod jobs;
mod joined_writes;
mod long_values;
mod members;
mod metrics;
mod multi;
mod options;
mod otlp;
mod otlp_variables;
mod peers;
mod pipelined;
mod replies;
pub mod resp;
mod roster;
mod secret;
mod span;
mod startup;
mod stat;
mod storage;
mod surroundings;
mod tasks;
mod tracer;
mod transactions;
mod wal;

pub use options::{ServeOptions, SpanTarget};
pub use otlp::OtlpProtocol;
pub use otlp_variables::OtlpVariables;
pub use storage::Storage;
pub use tasks::{MapReduceProgram, ShellProgram, WordCount};

use crate::node::System;
use causet_platform::net::hosts::Hosts;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc};

/// What a server has to say while it runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServerNews {
    /// It has read its disk and accepts connections at these addresses.
    Ready {
        /// For clients.
        clients: SocketAddr,
        /// For the other servers.
        servers: SocketAddr,
    },
    /// A milestone of the system, such as `elected term=2`.
    Milestone(String),
    /// Something is wrong, but the server goes on.
    Warning(String),
    /// It serves its metrics at this address.
    Metrics(SocketAddr),
}

/// Receives the news of a server, from any of its threads.
type Tell = Arc<dyn Fn(ServerNews) + Send + Sync>;

/// How many requests and groups of messages may wait for the engine before their senders have to.
const INBOX: usize = 256;
/// How long a server waits at its start for the servers that neither respond nor refuse the connection.
const FIRST_HANDSHAKES: Duration = Duration::from_millis(300);

/// Runs one server of a system until `stop` returns true, which is asked ten times a second.
///
/// # Errors
/// The options are invalid, an address or the data can't be used, or the server had to halt, as after a failed write.
pub fn serve(
    system: &dyn System,
    options: &ServeOptions,
    stop: &dyn Fn() -> bool,
    tell: impl Fn(ServerNews) + Send + Sync + 'static,
) -> Result<(), String> {
    let tell: Tell = Arc::new(tell);
    let layout = options.check(system.about())?;
    let _ = rlimit::increase_nofile_limit(u64::MAX);
    let threads = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let threads = threads.map_err(|error| format!("can't start: {error}"))?;
    let result = threads.block_on(async {
        let (for_servers, servers) = listen(&options.cluster[layout.me.index()], options).await?;
        let (for_clients, clients) = listen(&options.listen, options).await?;
        let for_metrics = match &options.metrics {
            Some(address) => Some(listen(address, options).await?),
            None => None,
        };
        let for_http = match &options.http {
            Some(address) => Some((listen(address, options).await?, Hosts::new([address].into_iter(), None)?)),
            None => None,
        };
        let (about, tried, (inbox, inputs)) = (system.about(), Arc::new(Semaphore::new(0)), mpsc::channel(INBOX));
        let handshake = Arc::new(handshake::Handshake::new(about, options, layout));
        let links = peers::connect(for_servers, options, layout, &handshake, &tried, &inbox, &tell);
        let Some(folder) = startup::open_folder(about, options, layout, &handshake, stop, &tell).await? else {
            return Ok(());
        };
        let (engine, found) = engine::Engine::new(system, options, layout, folder, &handshake, links, &tell)?;
        // A server with the wrong folder should find that out before it serves a client.
        let _ = tokio::time::timeout(FIRST_HANDSHAKES, tried.acquire_many(u32::from(layout.servers) - 1)).await;
        if handshake.expulsion().is_none() {
            let gateway = Arc::new(clients::Gateway::new(about, options, layout, inbox));
            tokio::spawn(clients::accept(for_clients, gateway.clone()));
            tell(ServerNews::Ready { clients, servers });
            if let Some(((listener, address), hosts)) = for_http {
                tokio::spawn(http::accept(listener, gateway.clone(), hosts));
                tell(ServerNews::Milestone(format!("serves the cache at http://{address}")));
            }
            if let Some((listener, address)) = for_metrics {
                tokio::spawn(metrics::accept(listener, gateway));
                tell(ServerNews::Metrics(address));
            }
        }
        engine.run(found, inputs, &|| stop() || handshake.expulsion().is_some()).await?;
        handshake.expulsion().map_or(Ok(()), |why| Err(format!("{}: {why}", options.data.display())))
    });
    threads.shutdown_background();
    result
}

async fn listen(address: &str, options: &ServeOptions) -> Result<(TcpListener, SocketAddr), String> {
    let fail = |error: std::io::Error| format!("can't listen at {address}: {error}");
    let found = tokio::net::lookup_host(address).await.map_err(fail)?.next();
    let found = found.ok_or_else(|| format!("can't listen at {address}: the name has no address"))?;
    if !found.ip().is_loopback() && options.secret.is_none() {
        return Err(format!("other computers can reach {address}, so a shared secret is needed: see --secret-file"));
    }
    let listener = TcpListener::bind(found).await.map_err(fail)?;
    let bound = listener.local_addr().map_err(fail)?;
    Ok((listener, bound))
}
