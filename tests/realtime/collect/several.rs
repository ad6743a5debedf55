//! Several instances that share the load.

use super::{Collector, PROTOBUF, Reserved, request, stored};
use crate::kit::{Desk, Launch, causet, until};
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceResponse;
use opentelemetry_proto::tonic::trace::v1::TracesData;
use prost::Message;
use std::io::Read;
use std::path::Path;

#[test]
fn instances_share_the_load_and_keep_copies() {
    let reserved = [0; 3].map(|_| Reserved::new());
    let peers = reserved.each_ref().map(|port| port.address.clone());
    let stores = ["a", "b", "c"].map(Desk::vacant);
    let start = |at: usize| {
        let mut command = causet("collect --store");
        command.arg(&stores[at]).args(["--cluster", &peers.join(",")]);
        command.args(["--id", &peers[at], "--replicas", "2", "--route", "consistent-hash"]);
        Collector::run_with(command, &format!("http={}", peers[at]))
    };
    let [first, second, third] = [0, 1, 2].map(start);
    assert!(first.send(&request(1..=60)) && second.send(&request(61..=120)));
    // Two copies of each trace need two instances.
    third.kill();
    let headers = "content-type: application/x-protobuf\r\n";
    assert_eq!(first.post("/v1/traces", headers, &request(1000..=1060)).unwrap().0, 503);
    let third = start(2);
    until("the retry succeeds", || first.send(&request(1000..=1060)));
    [first, second, third].into_iter().for_each(|collector| drop(collector.stop()));
    let found = stores.each_ref().map(|store| stored(store));
    let copies = |id: u64| found.iter().filter(|ids| ids.contains(&id)).count();
    assert!((1..=120).chain(1000..=1060).all(|id| copies(id) == 2), "{found:?}");
    assert!(found.iter().all(|ids| ids.iter().filter(|id| **id <= 120).count() > 40), "{found:?}");
    assert!(found.iter().all(|ids| ids.is_sorted_by(|a, b| a < b)), "what was stored before the retry counts once");
}

/// An instance that knows one other.
fn beside(other: &str, store: &Path, arguments: &[&str]) -> Collector {
    // It never connects to itself.
    let own = "127.0.0.1:0";
    Collector::start(store, &[&["--cluster", &format!("{own},{other}"), "--id", own], arguments].concat())
}

#[test]
fn copies_for_a_slow_instance_count_against_the_memory_limit() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let arguments = ["--replicas", "2", "--quorum", "1", "--consistency", "eventual", "--max-memory", "1MiB"];
    let store = Desk::vacant("store");
    let collector = beside(&silent.local_addr().unwrap().to_string(), &store, &arguments);
    // A few spans with long names fill the memory long before a copy is given up, also on a slow computer.
    let status = |id: u64| {
        let mut data = TracesData::decode(&request([id])[..]).unwrap();
        data.resource_spans[0].scope_spans[0].spans[0].name = "x".repeat(200_000);
        collector.post("/v1/traces", PROTOBUF, &data.encode_to_vec()).unwrap().0
    };
    let (refused, status) = (1..100).map(|id| (id, status(id))).find(|(_, status)| *status != 200).unwrap();
    assert!(status == 429 && refused > 1, "{status} for request {refused}");
    assert!(collector.metric("causet_held_bytes") > 0);
    drop(silent);
    until("the copies are given up", || collector.metric("causet_held_bytes") == 0);
    collector.stop();
    assert_eq!(stored(&store), Vec::from_iter(1..refused), "the last request is refused whole");
}

#[test]
fn only_spans_that_are_too_large_for_their_owner_are_rejected() {
    let stores = ["large", "small"].map(Desk::vacant);
    let small = Collector::start(&stores[1], &["--max-request", "1KiB"]);
    let large = beside(&small.http, &stores[0], &["--replicas", "2", "--quorum", "2"]);
    let mut data = TracesData::decode(&request(1..=200)[..]).unwrap();
    data.resource_spans[0].scope_spans[0].spans[0].name = "x".repeat(2000);
    let (status, _, response) = large.post("/v1/traces", PROTOBUF, &data.encode_to_vec()).unwrap();
    let partial = ExportTraceServiceResponse::decode(&response[..]).unwrap().partial_success.unwrap();
    assert!(status == 200 && partial.error_message.contains("too large"), "{partial:?}");
    large.stop();
    small.stop();
    let [here, there] = stores.map(|store| stored(&store));
    assert_eq!((partial.rejected_spans, here, there), (1, Vec::from_iter(1..=200), Vec::from_iter(2..=200)));
}

#[test]
fn settings_that_contradict_each_other_are_errors() {
    for (arguments, expected) in [
        (&["--replicas", "2", "--quorum", "3"][..], "a quorum of 3 is above the replication factor of 2"),
        (&["--replicas", "3", "--quorum", "1"], "strong consistency needs a majority"),
        (&["--replicas", "4"], "impossible with 3 instances"),
    ] {
        causet("collect --cluster a:1,b:1,c:1 --id a:1").args(arguments).ran().exits(2).warns(expected);
    }
}

/// Starts an instance with TLS and a token, whose spans are stored on both of two peers. Returns the status of a request.
fn forward(arguments: &[&str], other: impl FnOnce(&str, &dyn Fn(usize) -> Collector) -> Option<Collector>) -> u16 {
    let reserved = [0; 2].map(|_| Reserved::new());
    let peers = reserved.each_ref().map(|port| port.address.clone());
    let stores = ["first", "second"].map(Desk::vacant);
    let start = |at: usize| {
        let mut command = causet("collect --store");
        command.arg(&stores[at]).args(["--secret-file", &super::token(&stores[at])]);
        command.args(["--tls-cert", "testdata/tls/server.pem", "--tls-key", "testdata/tls/server.key"]);
        command.args(["--cluster", &peers.join(","), "--id", &peers[at], "--replicas", "2"]).args(arguments);
        Collector::run_with(command, &format!("http={}", peers[at]))
    };
    let (_first, second) = (start(0), other(&peers[1], &start));
    let status = super::block_on(super::access::send_encrypted(&peers[0], true)).unwrap();
    if let Some(second) = second {
        second.stop();
        assert_eq!(stored(&stores[1]).len(), usize::from(status == 200));
    }
    status
}

#[test]
fn instances_with_certificates_forward_over_tls() {
    let status = |arguments: &[&str]| forward(arguments, |_, start| Some(start(1)));
    assert_eq!(status(&[]), 200, "the same certificate on both");
    assert_eq!(status(&["--tls-peer-ca", "testdata/tls/issuer.pem"]), 200);
    assert_eq!(status(&["--tls-peer-ca", "testdata/tls/client.pem"]), 503, "another issuer");
    let clients = ["--tls-client-ca", "testdata/tls/issuer.pem"];
    assert_eq!(status(&clients), 503, "a certificate for servers only");
    let identity = ["--tls-peer-cert", "testdata/tls/client.pem", "--tls-peer-key", "testdata/tls/client.key"];
    assert_eq!(status(&[&clients[..], &identity].concat()), 200);
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the other instance is a thread that listens")]
fn nothing_is_forwarded_in_clear_text_with_a_certificate() {
    let mut listening = None;
    let status = forward(&[], |address, _| {
        let listener = std::net::TcpListener::bind(address).unwrap();
        listening = Some(std::thread::spawn(move || {
            let mut first = [0; 2];
            listener.accept().unwrap().0.read_exact(&mut first).unwrap();
            first
        }));
        None
    });
    // The record type of a TLS handshake, and its major version.
    assert_eq!((status, listening.unwrap().join().unwrap()), (503, [0x16, 3]));
}
