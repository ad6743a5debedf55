//! `causet view`: the collector's pages for any input, on loopback, without a receiver.

use super::PERIOD;
use super::page::response::text;
use super::page::search::{Route, SearchPages};
use super::receive::protocol::Body;
use super::receive::refusals::Refusals;
use super::receive::server;
use causet_pipeline::{CheckOptions, Context, Inputs};
use causet_platform::net::hosts::Hosts;
use hyper::body::Incoming;
use hyper::{Request, Response, StatusCode};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use tokio::sync::watch;

pub struct Viewer {
    pub inputs: Inputs,
    /// The paths of normal traces, which analyses compare with.
    pub reference: Vec<String>,
    /// How the operations in spans are checked. Without any, as `causet check` does by default.
    pub checks: Vec<CheckOptions>,
    /// 0 is any free port.
    pub port: u16,
    /// The memory for one request.
    pub max_bytes: Option<u64>,
}

impl Viewer {
    /// Serves until the context is stopped. `started` gets the address once the port is open.
    pub fn run(self, context: &Context, started: impl FnOnce(SocketAddr)) -> Result<(), String> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| format!("can't start the server: {error}"))?;
        let (listener, address) = runtime.block_on(server::bind((Ipv4Addr::LOCALHOST, self.port).into()))?;
        started(address);

        let hosts = Arc::new(Hosts::new(std::iter::empty(), None)?);
        let pages =
            Arc::new(SearchPages::new(self.inputs, self.reference, self.checks, context.clone(), self.max_bytes));
        let counters = Arc::default();
        let refusals = Arc::new(Refusals::new(&counters, context));

        // Nothing is written, so requests in progress need not finish.
        let (_running, stopped) = watch::channel(());
        runtime.spawn(server::serve(
            listener,
            move |request, _| respond(Arc::clone(&pages), Arc::clone(&hosts), request),
            server::Clients::Browsers,
            (counters, refusals, None),
            stopped,
        ));
        runtime.block_on(async {
            while context.stopped().is_none() {
                tokio::time::sleep(PERIOD).await;
            }
        });
        Ok(())
    }
}

async fn respond(pages: Arc<SearchPages>, hosts: Arc<Hosts>, request: Request<Incoming>) -> Response<Body> {
    if hosts.check(&request).is_err() {
        return text(
            StatusCode::FORBIDDEN,
            "text/plain",
            "this host is not allowed; use 127.0.0.1 or localhost\n".to_owned(),
        );
    }

    let route = match request.uri().path() {
        "/" => Some(Route::Overview),
        path => Route::of(path),
    };
    match route {
        Some(route) => pages.respond(route, request, Arc::default()).await,
        None => text(StatusCode::NOT_FOUND, "text/plain", "not found\n".to_owned()),
    }
}
