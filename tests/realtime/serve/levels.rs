//! The spans of real servers declare the level of each operation, so that `check` judges each by its own promise.

use super::spans::spans;
use super::{Server, serve};
use crate::kit::Desk;
use std::collections::BTreeSet;

#[test]
fn the_local_reads_of_the_cache_are_unchecked_and_its_writes_stay_linearizable() {
    let data = Desk::new();
    let server = Server::start(&mut serve("cache", &data.join("n1"), &["--traces", &data.path("spans.jsonl")]));
    let mut client = server.connect().ready();
    client.converse(&[("LEVEL eventual", "+OK"), ("SET k 1", "+OK"), ("GET k", "1")]);
    client.converse(&[("LEVEL linearizable", "+OK"), ("GET k", "1")]);
    server.terminate();

    data.run("check spans.jsonl").exits(0).says_all(&["linearizable kv", "1 operation at a weak level not checked"]);
}

#[test]
fn each_connection_to_kv_is_a_session_of_its_own() {
    let data = Desk::new();
    let server = Server::start(&mut serve("kv", &data.join("n1"), &["--traces", &data.path("spans.jsonl")]));
    drop(server.connect().ready());
    for _ in 0..3 {
        server.connect().converse(&[("LEVEL session", "+OK"), ("SET k 1", "+OK"), ("GET k", "1")]);
    }
    server.terminate();

    let mut sessions = BTreeSet::new();
    for span in spans(&[data.join("spans.jsonl")]) {
        let attributes = span["attributes"].as_array().cloned().unwrap_or_default();
        let text = |key: &str| Some(attributes.iter().find(|it| it["key"] == key)?["value"]["stringValue"].to_string());
        if text("causet.op.level").is_some_and(|level| level == "\"session\"") {
            sessions.insert(text("causet.op.process"));
        }
    }
    assert_eq!(sessions.len(), 3, "{sessions:?}");
    data.run("check spans.jsonl").exits(0).says("read-your-writes kv");
}
