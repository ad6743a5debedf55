//! Snapshots of a state that is large enough to be written in the background.

use super::{Server, serve};
use crate::kit::{Desk, Random};
use causet_systems::algorithms::common::{Datum, Kv, StateMachine, Write};
use causet_systems::node::codec;
use std::collections::BTreeMap;

#[test]
fn a_clone_keeps_its_state_and_has_the_released_encoding() {
    let mut random = Random::new(1);
    let mut store = Kv::default();
    let mut expected = BTreeMap::<String, String>::new();
    let mut clones = Vec::new();
    for step in 0..500 {
        let key = random.below(30).to_string();
        if random.chance(0.3) {
            expected.remove(&key);
            store.apply(&(key, Write::Delete));
        } else {
            expected.entry(key.clone()).or_default().push_str(&step.to_string());
            store.apply(&(key, Write::Append(step.to_string())));
        }
        clones.push((store.clone(), expected.clone()));
    }

    for (store, expected) in clones {
        let expected: BTreeMap<_, _> = expected.into_iter().map(|(key, text)| (key, Datum::Text(text))).collect();
        assert_eq!(codec::encode(&store), codec::encode(&expected));
        assert_eq!(format!("{store:?}"), format!("Kv({expected:?})"));
    }
}

/// Snapshots follow each other so closely that writes and kills meet a copy in any phase.
#[test]
fn no_acknowledged_write_is_lost_and_the_log_shrinks() {
    const VALUE_BYTES: usize = 100_000;
    const LARGE_KEYS: u64 = 25;

    for system in ["raft", "cache"] {
        let path = Desk::new();
        let start = || Server::start(&mut serve(system, &path, &["--option", "snapshot-after=7"]));
        let mut random = Random::new(2);
        let mut written = 0;
        let mut server = start();

        for round in 0..crate::sized(3, 40) {
            let mut client = server.connect().ready();
            for _ in 0..random.between(40, 60) {
                let large = "x".repeat(VALUE_BYTES);
                assert_eq!(
                    client.say(&format!("MSET large{} {large} k{written} {written}", written % LARGE_KEYS)),
                    "+OK"
                );
                written += 1;
            }
            if round % 2 == 0 {
                drop(server);
            } else {
                drop(server.terminate());
            }

            server = start();
            let numbers: Vec<String> = (0..written).map(|number| number.to_string()).collect();
            assert_eq!(server.connect().ready().say(&format!("MGET k{}", numbers.join(" k"))), numbers.join(" "));
        }

        server.terminate();
        assert!(!path.join("log.new").exists());
        assert!(path.join("log").metadata().unwrap().len() < written * VALUE_BYTES as u64, "{system}");
    }
}
