//! Names the server that answered each operation of a counterexample.

use causet_report::outcome::CheckResult;
use causet_traces::semconv;
use causet_traces::store::{Any, SpanKind, SpanStore, StoredSpan};
use std::collections::BTreeMap;

/// The address that a client span has called, with its port.
pub(super) fn called_address(span: StoredSpan<'_>) -> Option<String> {
    let store = span.store();
    let first = |keys: &[&str]| store.keys(keys).into_iter().find_map(|key| span.attribute(key));
    // In a server span, the peer is the client.
    let (addresses, ports) = match span.kind() {
        SpanKind::Server => (&semconv::SERVER_ADDRESS[..1], &semconv::SERVER_PORT[..1]),
        _ => (semconv::REMOTE_ADDRESS, semconv::REMOTE_PORT),
    };

    let Any::Str(host) = first(addresses)? else { return None };
    let host = store.text(host);
    Some(match first(ports).and_then(|port| store.integer(port)) {
        Some(port) if host.contains(':') => format!("[{host}]:{port}"),
        Some(port) => format!("{host}:{port}"),
        None => host.to_owned(),
    })
}

/// Names the process that recorded a server span below an operation. Its address may be that of a load balancer.
pub(super) fn name_serving_processes(results: &mut [CheckResult], spans: &SpanStore) {
    let examples = results.iter_mut().flat_map(|result| &mut result.counterexamples);
    let mut servers: BTreeMap<(u128, u64), Vec<&mut Option<String>>> = BTreeMap::new();
    for operation in examples.flat_map(|example| &mut example.operations) {
        let trace = operation.trace_id.as_deref().and_then(|id| u128::from_str_radix(id, 16).ok());
        let span = operation.span_id.as_deref().and_then(|id| u64::from_str_radix(id, 16).ok());
        if let Some(ids) = trace.zip(span) {
            servers.entry(ids).or_default().push(&mut operation.server);
        }
    }
    if servers.is_empty() {
        return;
    }

    // Of several attempts, the last one has answered.
    let mut attempts: BTreeMap<(u128, u64), StoredSpan<'_>> = BTreeMap::new();
    for span in spans.iter().filter(|span| span.kind() == SpanKind::Server) {
        let parent = (span.trace_id(), span.parent());
        if servers.contains_key(&parent) && attempts.get(&parent).is_none_or(|other| other.start() < span.start()) {
            attempts.insert(parent, span);
        }
    }

    for (parent, span) in attempts {
        let instance = spans.text(span.process().1);
        for server in servers.remove(&parent).unwrap_or_default() {
            if !instance.is_empty() {
                *server = Some(instance.to_owned());
            } else if server.is_none() && !span.service_text().is_empty() {
                *server = Some(span.service_text().to_owned());
            }
        }
    }
}
