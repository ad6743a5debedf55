//! Several instances that share the load.

use super::{Collector, Reserved, folder, request, stored};
use std::io::Read;
use std::process::Command;

#[test]
fn instances_share_the_load_and_keep_copies() {
    let reserved = [0; 3].map(|_| Reserved::new());
    let peers = reserved.each_ref().map(|port| port.address.clone());
    let stores = ["a", "b", "c"].map(|name| folder(&format!("peers-{name}")));
    let start = |at: usize| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
        command.args(["collect", "--store"]).arg(&stores[at]).args(["--peers", &peers.join(",")]);
        command.args(["--own-address", &peers[at], "--replicas", "2", "--route", "consistent-hash"]);
        Collector::run_with(command, &format!("http={}", peers[at]))
    };
    let [first, second, third] = [0, 1, 2].map(start);
    assert!(first.send(&request(1..=60)) && second.send(&request(61..=120)));
    // Two copies of each trace need two instances.
    third.kill();
    let headers = "content-type: application/x-protobuf\r\n";
    assert_eq!(first.post("/v1/traces", headers, &request(1000..=1060)).unwrap().0, 503);
    first.stop();
    second.stop();
    let found = stores.each_ref().map(|store| stored(store));
    let copies = |id: u64| found.iter().filter(|ids| ids.contains(&id)).count();
    assert!((1..=120).all(|id| copies(id) == 2), "{found:?}");
    assert!(found.iter().all(|ids| ids.iter().filter(|id| **id <= 120).count() > 40), "{found:?}");
}

#[test]
fn settings_that_contradict_each_other_are_errors() {
    for (arguments, expected) in [
        (&["--replicas", "2", "--quorum", "3"][..], "a quorum of 3 is above the replication factor of 2"),
        (&["--replicas", "3", "--quorum", "1"], "strong consistency needs a majority"),
        (&["--replicas", "4"], "impossible with 3 instances"),
    ] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
        command.args(["collect", "--peers", "a:1,b:1,c:1", "--own-address", "a:1"]).args(arguments);
        let output = command.output().unwrap();
        let said = String::from_utf8(output.stderr).unwrap();
        assert_eq!((output.status.code(), said.contains(expected)), (Some(2), true), "{said}");
    }
}

/// Starts an instance with TLS and a token, whose spans are stored on both of two peers. Returns the status of a request.
fn forward(
    name: &str,
    arguments: &[&str],
    other: impl FnOnce(&str, &dyn Fn(usize) -> Collector) -> Option<Collector>,
) -> u16 {
    let reserved = [0; 2].map(|_| Reserved::new());
    let peers = reserved.each_ref().map(|port| port.address.clone());
    let stores = [0, 1].map(|at| folder(&format!("{name}-{at}")));
    let start = |at: usize| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
        command.args(["collect", "--store"]).arg(&stores[at]).args(["--token-file", &super::token(&stores[at])]);
        command.args(["--tls-cert", "testdata/tls/server.pem", "--tls-key", "testdata/tls/server.key"]);
        command.args(["--peers", &peers.join(","), "--own-address", &peers[at], "--replicas", "2"]).args(arguments);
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
    let status = |arguments: &[&str]| forward("peers-tls", arguments, |_, start| Some(start(1)));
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
    let status = forward("peers-clear", &[], |address, _| {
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
