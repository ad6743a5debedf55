//! The services that nodes may build on. Each is as weak as in Maelstrom's source, so that the same assumptions fail.

use super::message::{Message, error_body};
use causet_systems::node::Random;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};

/// The number of states of `seq-kv` from which a request may be answered, with the latest one.
const SEQUENTIAL_STATES: u64 = 32;
/// Maelstrom's manual speaks of five replicas that gossip. It has two, and discards the result of their merge.
const LWW_REPLICAS: usize = 2;

/// The names to which nodes send.
pub(super) const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// The response to a request about a key with this value, and the value that it writes. A missing field is null.
fn apply(request: &Value, current: Option<&Value>, may_create: bool) -> (Value, Option<Value>) {
    let refuse = |code, text: &str| (error_body(code, text), None);
    let creates = may_create && !matches!(request["create_if_not_exists"], Value::Null | Value::Bool(false));
    match (request["type"].as_str().unwrap_or_default(), current) {
        ("read", Some(value)) => (json!({"type": "read_ok", "value": value}), None),
        ("write", _) => (json!({"type": "write_ok"}), Some(request["value"].clone())),
        ("cas", Some(value)) if *value != request["from"] => {
            refuse(22, &format!("the value is {value}, not {}", request["from"]))
        }
        ("cas", _) if current.is_some() || creates => (json!({"type": "cas_ok"}), Some(request["to"].clone())),
        ("read" | "cas", _) => refuse(20, "key does not exist"),
        _ => refuse(10, "this service has read, write and cas"),
    }
}

/// A store with one state.
#[derive(Default)]
struct Replica(BTreeMap<String, Value>);

impl Replica {
    fn answer(&mut self, request: &Value, may_create: bool) -> Value {
        let key = request["key"].to_string();
        let (response, written) = apply(request, self.0.get(&key), may_create);
        self.0.extend(written.map(|value| (key, value)));
        response
    }
}

/// A store whose states are numbered. A client may be answered from any recent state that is no older than its last one.
#[derive(Default)]
struct Sequential {
    latest: u64,
    /// By key: its recent values, each with the first state that has it.
    versions: BTreeMap<String, VecDeque<(u64, Value)>>,
    /// By client: the last state that it has seen.
    seen: BTreeMap<String, u64>,
}

impl Sequential {
    fn get(&self, key: &str, state: u64) -> Option<&Value> {
        self.versions.get(key)?.iter().rfind(|(since, _)| *since <= state).map(|(_, value)| value)
    }

    fn answer(&mut self, client: &str, request: &Value, random: &mut Random) -> Value {
        let key = request["key"].to_string();
        let oldest = self.latest.saturating_sub(SEQUENTIAL_STATES - 1);
        let state = random.between(self.seen.get(client).map_or(oldest, |seen| oldest.max(*seen)), self.latest);
        let past = self.get(&key, state);
        let (response, written) = apply(request, past, true);
        // What changes nothing fits into the past: a read, a cas that fails, and a write of the value that was there.
        if written.is_none() || written.as_ref() == past {
            self.seen.insert(client.to_owned(), state);
            return response;
        }
        let (response, written) = apply(request, self.get(&key, self.latest), true);
        self.latest += 1;
        self.seen.insert(client.to_owned(), self.latest);
        if let Some(value) = written {
            let versions = self.versions.entry(key).or_default();
            versions.push_back((self.latest, value));
            while versions.get(1).is_some_and(|(since, _)| *since <= oldest) {
                versions.pop_front();
            }
        }
        response
    }
}

#[derive(Default)]
pub(super) struct Services {
    linearizable: Replica,
    sequential: Sequential,
    last_write_wins: [Replica; LWW_REPLICAS],
    next_timestamp: u64,
}

impl Services {
    /// The body of the response to a request to one of [`NAMES`].
    pub(super) fn answer(&mut self, request: &Message, random: &mut Random) -> Value {
        match &*request.dest {
            "lin-kv" => self.linearizable.answer(&request.body, true),
            "seq-kv" => self.sequential.answer(&request.src, &request.body, random),
            "lww-kv" => self.last_write_wins[random.below(LWW_REPLICAS as u64) as usize].answer(&request.body, false),
            _ if request.kind() == "ts" => {
                self.next_timestamp += 1;
                json!({"type": "ts_ok", "ts": self.next_timestamp - 1})
            }
            _ => error_body(10, "this service has ts"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// The values or codes with which the last of these requests is answered, over many seeds.
    fn outcomes(service: &str, requests: &[(&str, Value)]) -> Vec<String> {
        let outcome = |seed| {
            let (mut services, mut random) = (Services::default(), Random::new(seed));
            let ask =
                |(from, body): &(&str, Value)| services.answer(&Message::new(from, service, body.clone()), &mut random);
            let last = requests.iter().map(ask).collect::<Vec<_>>().pop().unwrap();
            ["value", "code", "ts", "type"].iter().find_map(|field| last.get(field)).unwrap().to_string()
        };
        (0..300).map(outcome).collect::<BTreeSet<_>>().into_iter().collect()
    }

    #[test]
    fn each_service_has_the_weaknesses_of_its_original() {
        let write = |from, value: u64| (from, json!({"type": "write", "key": "k", "value": value}));
        let read = |from| (from, json!({"type": "read", "key": "k"}));
        let cas = |from, old: u64, new: u64| {
            (from, json!({"type": "cas", "key": "k", "from": old, "to": new, "create_if_not_exists": true}))
        };
        let after_two = |requests: &[(&'static str, Value)]| [&[write("n1", 1), write("n2", 2)], requests].concat();
        assert_eq!(outcomes("lin-kv", &after_two(&[cas("n1", 1, 1)])), ["22"]);
        assert_eq!(outcomes("seq-kv", &after_two(&[read("n2")])), ["2"]);
        assert_eq!(outcomes("seq-kv", &after_two(&[read("n3")])), ["1", "2", "20"]);
        // Only a change is sure to meet the latest state.
        assert_eq!(outcomes("seq-kv", &after_two(&[cas("n1", 1, 1)])), ["\"cas_ok\"", "22"]);
        assert_eq!(outcomes("seq-kv", &after_two(&[cas("n1", 1, 3)])), ["22"]);
        assert_eq!(outcomes("seq-kv", &after_two(&[cas("n1", 2, 3)])), ["\"cas_ok\"", "22"]);
        assert_eq!(outcomes("seq-kv", &after_two(&[write("n1", 1), read("n2")])), ["1", "2"]);
        let many: Vec<_> = (100..140).map(|value| write("n1", value)).chain([read("n2")]).collect();
        assert_eq!(outcomes("seq-kv", &many), (108..140).map(|value| value.to_string()).collect::<Vec<_>>());
        let late: Vec<_> = [write("n1", 1)].into_iter().chain((0..50).map(|_| read("n1"))).collect();
        assert_eq!(outcomes("lww-kv", &late), ["1", "20"]);
        assert_eq!(outcomes("lww-kv", &[cas("n1", 1, 2)]), ["20"]);
        assert_eq!(outcomes("lin-tso", &[("n1", json!({"type": "ts"}))]), ["0"]);
    }
}
