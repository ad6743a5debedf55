//! `kv` with a resolver of the user's own, as a real server and in the simulator.

use super::{Client, Server, serve};
use crate::kit::Desk;
use causet_checkers::Shrink;
use causet_lab::{self as lab, Experiment};
use causet_systems::algorithms::{ResolvingKv, common::Datum};
use causet_systems::node::Response;
use causet_systems::runtime::{self, ServeOptions, ServerNews};
use causet_systems::sim::{Recording, SECOND};
use std::io::BufReader;
use std::net::{SocketAddr, TcpStream};
use std::sync::{LazyLock, mpsc};

/// Shows what the resolver was given.
static LISTING: LazyLock<ResolvingKv> =
    LazyLock::new(|| ResolvingKv::new(|key, siblings| Datum::Text(format!("{key}: {siblings:?}"))));

fn converse(address: SocketAddr) {
    let [mut ann, mut bob, mut eve] =
        [(); 3].map(|()| Client(BufReader::new(TcpStream::connect(address).unwrap())).ready());
    assert_eq!([ann.say("GET k"), bob.say("GET k")], ["old", "old"]);
    assert_eq!([ann.say("SET k a"), bob.say("SET k b")], ["+OK", "+OK"]);
    assert_eq!(ann.say("GET k"), r#"k: [Text("a"), Text("b")]"#);

    ann.say("SET k merged");
    assert_eq!(bob.say("GET k"), "merged");
    ann.say("DEL k");
    bob.say("SET k kept");
    assert_eq!(ann.say("GET k"), r#"k: [Nil, Text("kept")]"#);

    // A client that has not read the key overwrites what is there.
    eve.say("SET k blind");
    assert_eq!(ann.say("GET k"), "blind");

    eve.say("LEVEL linearizable");
    assert!(eve.say("GET k").starts_with("-ERR"));
    assert_eq!([eve.say("SET cp 1"), bob.say("SET cp 2"), eve.say("GET cp")], ["+OK", "+OK", "2"]);
}

#[test]
fn the_resolver_gets_exactly_the_concurrent_values() {
    let path = Desk::new();
    let plain = Server::start(&mut serve("kv", &path, &[]));
    assert_eq!(plain.connect().ready().say("SET k old"), "+OK");
    plain.terminate();

    let mut options = ServeOptions::new(0, vec!["127.0.0.1:0".to_owned()], path.to_path_buf());
    options.listen = "127.0.0.1:0".to_owned();
    let (ready, address) = mpsc::channel();
    std::thread::scope(|scope| {
        let conversation = scope.spawn(move || converse(address.recv().unwrap()));
        let tell = move |news| {
            if let ServerNews::Ready { clients, .. } = news {
                ready.send(clients).unwrap();
            }
        };
        runtime::serve(&*LISTING, &options, &|| conversation.is_finished(), tell).unwrap();
    });
}

#[test]
fn replicas_keep_their_invariants_and_converge_under_faults() {
    let mut resolved = 0;
    for seed in 0..crate::sized(10, 200) {
        let experiment = Experiment { operations: 80, active_ns: SECOND, ..Experiment::hard(&*LISTING, seed, None) };
        let (run, judgement) = lab::perform(&experiment, Recording::History, Shrink::Off);
        assert!(judgement.wrong.is_empty(), "seed {seed}: {:?}", judgement.wrong);

        let outcomes = run.observed.performed.iter().map(|operation| &operation.outcome);
        resolved +=
            outcomes.filter(|outcome| matches!(outcome, Response::Ok(value) if value.as_str().is_some())).count();
    }
    assert!(resolved > 0);
}
