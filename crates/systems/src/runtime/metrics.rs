//! The state of a server for its operators: fields of `INFO`, and `GET /metrics` in the text format of Prometheus.

use super::clients::Gateway;
use super::input::Standing;
use crate::algorithms::cache::hits::Hits;
use crate::node::{LogRole, LogStatus};
use causet_platform::net::headers::bearer_token;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, WWW_AUTHENTICATE};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use std::sync::Arc;
use std::time::Duration;
use strum::VariantArray;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};

const MAX_CONNECTIONS: usize = 64;
/// A connection serves one request, and is closed after this time in any case.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) fn info_fields(LogStatus { term, role, commit_index, applied_index }: LogStatus) -> String {
    let role: &str = role.into();
    format!("term:{term}\r\nrole:{role}\r\ncommit_index:{commit_index}\r\napplied_index:{applied_index}\r\n")
}

struct Counter {
    name: &'static str,
    help: &'static str,
    value: u64,
}

fn counters(hits: Hits) -> [Counter; 4] {
    [
        Counter { name: "keyspace_hits", help: "Reads of a key that had a value.", value: hits.keyspace_hits },
        Counter { name: "keyspace_misses", help: "Reads of a key that had no value.", value: hits.keyspace_misses },
        Counter { name: "hot_hits", help: "Reads that the hot keys answered.", value: hits.hot_hits },
        Counter { name: "hot_misses", help: "Reads that went to the table.", value: hits.hot_misses },
    ]
}

/// The section `Stats` of `INFO`. There is no hit rate before the first read.
pub(super) fn info_stats(hits: Hits) -> String {
    let mut text = "\r\n# Stats\r\n".to_owned();
    text.extend(counters(hits).map(|Counter { name, value, .. }| format!("{name}:{value}\r\n")));

    let reads = hits.keyspace_hits + hits.keyspace_misses;
    if reads > 0 {
        text += &format!("hit_rate:{:.4}\r\n", hits.keyspace_hits as f64 / reads as f64);
    }
    text
}

pub(super) async fn accept(listener: TcpListener, gateway: Arc<Gateway>) {
    let connections = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    while let Ok(permit) = connections.clone().acquire_owned().await {
        let Ok((stream, _)) = listener.accept().await else {
            sleep(Duration::from_millis(20)).await;
            continue;
        };

        let gateway = gateway.clone();
        tokio::spawn(async move {
            let service = service_fn(|request| respond(request, &gateway));
            let connection = http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            let _ = timeout(CONNECTION_TIMEOUT, connection).await;
            drop(permit);
        });
    }
}

async fn respond(request: Request<Incoming>, gateway: &Gateway) -> hyper::http::Result<Response<String>> {
    let response = Response::builder().header(CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8");

    let token = bearer_token(request.headers());
    if gateway.is_secret(token.unwrap_or_default()) == Some(false) {
        let response = response.status(StatusCode::UNAUTHORIZED).header(WWW_AUTHENTICATE, "Bearer");
        return response.body("send the server's secret as a bearer token\n".to_owned());
    }
    if request.uri().path() != "/metrics" || ![Method::GET, Method::HEAD].contains(request.method()) {
        return response.status(StatusCode::NOT_FOUND).body("expected GET /metrics\n".to_owned());
    }

    match gateway.standing().await {
        Some(standing) => response.body(exposition(gateway, &standing)),
        None => response.status(StatusCode::SERVICE_UNAVAILABLE).body("the server is stopping\n".to_owned()),
    }
}

fn exposition(gateway: &Gateway, standing: &Standing) -> String {
    let labels = format!("system={:?},server=\"n{}\"", gateway.about.entry.id, gateway.layout.me);
    let mut text = gauge_header("info", "The release of Causet.");
    text += &format!("causet_server_info{{{labels},version=\"{}\"}} 1\n", env!("CARGO_PKG_VERSION"));
    for Counter { name, help, value } in standing.hits.into_iter().flat_map(counters) {
        let name = format!("causet_server_{name}_total");
        text += &format!("# HELP {name} {help}\n# TYPE {name} counter\n{name}{{{labels}}} {value}\n");
    }
    let Some(log) = standing.log else { return text };

    for (name, help, value) in [
        ("term", "The current term.", log.term),
        ("commit_index", "The last entry that is known to be committed.", log.commit_index),
        ("applied_index", "The last entry that the state machine has applied.", log.applied_index),
    ] {
        text += &gauge_header(name, help);
        text += &format!("causet_server_{name}{{{labels}}} {value}\n");
    }

    text += &gauge_header("role", "1 for the present role, and 0 for the others.");
    for role in LogRole::VARIANTS {
        let name: &str = role.into();
        text += &format!("causet_server_role{{{labels},role=\"{name}\"}} {}\n", u8::from(*role == log.role));
    }
    text
}

fn gauge_header(name: &str, help: &str) -> String {
    format!("# HELP causet_server_{name} {help}\n# TYPE causet_server_{name} gauge\n")
}
