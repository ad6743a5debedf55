//! A real server whose disk is much slower than its repetitions.

use super::*;
use crate::algorithms::common::Item;
use crate::node::{Barrier, Cluster, Effect, Hand, Random, Recovered, SpanToken, codec};

const ME: NodeId = NodeId(0);
const CLIENT: NodeId = NodeId(1);
/// Until then, the disk is fast enough for an election.
const WRITE_AT: u64 = 10 * REPEAT;
const SYNC: u64 = 20 * REPEAT;

/// The bytes that a cluster of one persists for a write, and the bytes of the messages that it sends to itself.
struct Cost {
    persisted: usize,
    sent: usize,
}

fn cost_of_writing(size: usize) -> Cost {
    let options = [("shards", "1"), ("most-uncommitted", "16777216")];
    let options = options.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    let mut server = Server::new(&Setup { me: ME, cluster: Cluster::new(1, 1), mutant: None, options });
    let value = Item::of(&causet_checkers::history::Value::str(&"x".repeat(size)));
    let tx = Tx { client: CLIENT, number: 1, home: 1 };
    let execute = Message::Execute { tx, age: 0, steps: vec![Step::Write("k".to_owned(), value)] };

    let (random, next_barrier) = (&mut Random::new(1), &mut Barrier(0));
    let mut cost = Cost { persisted: 0, sent: 0 };
    let mut agenda = vec![
        (0, NodeInput::Start(Recovered::default())),
        (WRITE_AT, NodeInput::Message { from: CLIENT, message: execute }),
    ];
    loop {
        agenda.sort_by_key(|(time, _)| *time);
        let (now, input) = agenda.remove(0);
        assert!(now < WRITE_AT + 10 * SYNC, "the write is not committed");
        let mut out =
            Effects::new(Hand { now, elapsed: now, uncertainty: 0, span: SpanToken(0), random, next_barrier });
        server.step(input, &mut out);

        for effect in out.into_list() {
            if let Effect::SetTimer { timer, .. } | Effect::CancelTimer(timer) = &effect {
                agenda.retain(|(_, input)| !matches!(input, NodeInput::Timer(set) if set == timer));
            }
            match effect {
                Effect::Send { message: Message::Reply { reply: Reply::Done(_), .. }, .. } => return cost,
                Effect::Send { to: ME, message, .. } => {
                    cost.sent += codec::size(&message);
                    agenda.push((now, NodeInput::Message { from: ME, message }));
                }
                Effect::Persist { barrier, records, .. } => {
                    cost.persisted += codec::size(&records);
                    agenda.push((if now < WRITE_AT { now } else { now + SYNC }, NodeInput::Durable(barrier)));
                }
                Effect::SetTimer { timer, after } => agenda.push((now + after, NodeInput::Timer(timer))),
                _ => {}
            }
        }
    }
}

#[test]
fn a_write_is_logged_once_however_long_its_commit_takes() {
    for size in [10_000, 900_000] {
        assert_eq!(cost_of_writing(size).persisted / size, 1, "{size}");
    }
}

#[test]
fn a_large_request_to_prepare_gets_time_to_travel() {
    let size = 900_000;
    assert_eq!(cost_of_writing(size).sent / size, 2);
}
