//! `causet mcp`, spoken to in JSON-RPC. `tests/mcp/` does the same with the official client.

use super::{SECRET, recorded, requests};
use crate::kit::{Desk, Sketch, causet};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Stdio};

struct Agent {
    server: Child,
    responses: BufReader<ChildStdout>,
    requests: u64,
}

impl Agent {
    fn start(desk: &Desk, arguments: &str) -> Self {
        let mut command = causet(&format!("mcp {arguments}"));
        command.current_dir(desk);
        let mut server = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut agent = Self { responses: BufReader::new(server.stdout.take().unwrap()), server, requests: 0 };

        let hello = json!({"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}});
        assert_eq!(agent.request("initialize", &hello)["serverInfo"]["name"], "causet");
        agent.send(&json!({"jsonrpc": "2.0", "method": "notifications/initialized"}));
        agent
    }

    fn send(&mut self, message: &Value) {
        writeln!(self.server.stdin.as_mut().unwrap(), "{message}").unwrap();
    }

    fn request(&mut self, method: &str, parameters: &Value) -> Value {
        self.requests += 1;
        self.send(&json!({"jsonrpc": "2.0", "id": self.requests, "method": method, "params": parameters}));

        let mut line = String::new();
        self.responses.read_line(&mut line).unwrap();
        serde_json::from_str::<Value>(&line).unwrap()["result"].take()
    }

    fn call(&mut self, tool: &str, arguments: &Value) -> Result<String, String> {
        let result = self.request("tools/call", &json!({"name": tool, "arguments": arguments}));
        let text = result["content"][0]["text"].as_str().unwrap().to_owned();
        if result["isError"] == true { Err(text) } else { Ok(text) }
    }
}

/// Waiting closes standard input, which ends the server.
impl Drop for Agent {
    fn drop(&mut self) {
        let status = self.server.wait().unwrap();
        assert!(status.success() || std::thread::panicking());
    }
}

#[test]
fn every_tool_answers_without_private_values() {
    let desk = recorded(&requests(30));
    let (trace, span) = (format!("{:032x}", 28), format!("{:016x}", 1028));
    let calls = [
        ("list_attributes", json!({}), "db.statement (private"),
        ("search_traces", json!({"where": "attribute('tenant') == 1", "limit": 1}), &*trace),
        ("group_spans", json!({"by": "operation"}), "password = '‹1›'"),
        ("get_trace", json!({"trace_id": trace}), &*span),
        ("get_span", json!({"trace_id": trace, "span_id": span}), "db.statement = SELECT id FROM users"),
        ("find_causes", json!({}), "60 spans"),
        ("find_races", json!({}), "30 statements"),
        ("find_differences", json!({"base_window": "-1h..-15s"}), "compared"),
        ("check_history", json!({}), "empty"),
    ];

    for input in ["spans.jsonl", "spans.parquet"] {
        let mut agent = Agent::start(&desk, input);
        assert_eq!(agent.request("tools/list", &json!({}))["tools"].as_array().unwrap().len(), calls.len());
        for condition in ["operation == 'x'", "operation == 'SELECT id FROM users WHERE password'"] {
            let message = agent.call("search_traces", &json!({"where": condition})).unwrap_err();
            assert!(message.contains("operation `") && !message.contains(SECRET), "{message}");
        }
        let by_phrase = agent.call("search_traces", &json!({"where": "'FROM users WHERE password'"})).unwrap();
        assert!(by_phrase.contains("30 matching spans") && !by_phrase.contains(SECRET), "{by_phrase}");
        for (tool, arguments, expected) in &calls {
            let text = agent.call(tool, arguments).unwrap();
            assert!(text.contains(expected) && !text.contains(SECRET) && !text.contains('\u{1b}'), "{tool}: {text}");
        }
    }

    let shown = Agent::start(&desk, "spans.jsonl --show-values").call("group_spans", &json!({"by": "db.statement"}));
    assert!(shown.unwrap().contains(SECRET));
}

#[test]
fn an_agent_reaches_no_other_file_no_program_and_no_private_attribute() {
    let desk = recorded(&requests(3));
    desk.write("model.py", "open('started', 'w')");
    desk.write("history.jsonl", r#"{"process": 1, "f": "write", "input": 1, "call": 1, "return": 2}"#);
    desk.write("causet.toml", "[private]\nattributes = ['tenant']");

    let mut agent = Agent::start(&desk, "spans.jsonl history.jsonl");
    for (tool, arguments, expected) in [
        ("search_traces", json!({"input": "spans.parquet"}), "spans.jsonl"),
        ("find_differences", json!({"base": "spans.parquet"}), "spans.jsonl"),
        ("check_history", json!({"model": "model.py"}), "model.py"),
        ("group_spans", json!({"by": "tenant"}), "--show-values"),
        ("find_causes", json!({"where": "child(attribute('db.statement') ~ '*h*')"}), "--show-values"),
        ("find_races", json!({"where": "failed"}), "`where`"),
        ("search_traces", json!({"where": "duration >"}), "column"),
        ("search_traces", json!({"limit": 0}), "1 to 1000"),
        ("group_spans", json!({"by": ["service"]}), "by: expected the type string"),
        ("get_trace", json!({}), "`trace_id` is missing"),
        ("get_trace", json!({"trace_id": "abcdef012345"}), "no trace"),
    ] {
        let message = agent.call(tool, &arguments).unwrap_err();
        assert!(message.contains(expected), "{tool} {arguments}: {message}");
    }
    assert!(!desk.join("started").exists());

    desk.run("mcp -").exits(2).says("expected a file");
    desk.run("mcp missing.jsonl").exits(0).says("missing.jsonl");
}

#[test]
fn a_server_follows_its_configuration_or_does_not_start() {
    let desk = recorded(&requests(3));
    desk.write("causet.toml", "ignore = ['old.jsonl']");
    desk.write("old.jsonl", Sketch::new(77, "outdated", 1, 2).line());
    let listed = Agent::start(&desk, ".").call("search_traces", &json!({})).unwrap();
    assert!(listed.contains("GET /login") && !listed.contains("outdated"), "{listed}");

    desk.write("causet.toml", "[private]\nattributez = ['tenant']");
    desk.run("mcp spans.jsonl").exits(2).says("attributez");
    #[cfg(feature = "collect")]
    desk.run("view spans.jsonl --timeout 1s").exits(2).says("attributez");
}

#[test]
fn the_pages_of_a_long_answer_are_bounded_and_add_up_to_it() {
    let desk = recorded(&requests(200));
    let whole =
        Agent::start(&desk, "spans.jsonl --max-answer 1MB").call("search_traces", &json!({"limit": 200})).unwrap();
    assert!(whole.len() > 16_000);

    let mut agent = Agent::start(&desk, "spans.jsonl");
    let mut joined = String::new();
    let mut next = Some(0);
    while let Some(offset) = next {
        let page = agent.call("search_traces", &json!({"limit": 200, "offset": offset})).unwrap();
        assert!(page.len() <= 8000);

        next = page.split_once("offset=").map(|(_, rest)| rest.trim_end_matches("]\n").parse::<usize>().unwrap());
        joined += page.split('[').next().unwrap();
    }
    assert_eq!(joined, whole);
}

#[test]
fn a_server_waits_for_its_input_and_answers_a_line_that_is_no_json() {
    let desk = Desk::new();
    let mut agent = Agent::start(&desk, "spans.jsonl -q");
    assert!(agent.call("search_traces", &json!({})).unwrap_err().contains("spans.jsonl"));

    writeln!(agent.server.stdin.as_mut().unwrap(), "\n{{no json").unwrap();
    let mut line = String::new();
    agent.responses.read_line(&mut line).unwrap();
    assert_eq!(serde_json::from_str::<Value>(&line).unwrap()["error"]["code"], -32700);

    desk.record(&requests(9));
    let five = agent.call("search_traces", &json!({"limit": 5})).unwrap();
    assert_eq!(agent.call("search_traces", &json!({"limit": 5.0})), Ok(five));
    assert!(agent.call("search_traces", &json!({"limit": 5.5})).is_err());
}

#[test]
fn an_agent_compares_two_files_of_a_folder_and_finds_the_line_that_raised() {
    let desk = Desk::new();
    std::fs::create_dir_all(desk.join("runs")).unwrap();
    for file in ["runs/a.zst", "runs/b.zst"] {
        desk.copy("testdata/cases/explore/selections/thrown.jsonl.zst", file);
    }

    let mut agent = Agent::start(&desk, "runs");
    for (tool, arguments, expected) in [
        ("list_attributes", json!({}), "runs/b.zst"),
        ("find_differences", json!({"base": "runs/a.zst"}), "compared 30 traces"),
        ("group_spans", json!({"input": "runs/a.zst", "by": "time(10s)", "where": "late"}), "2026-09-21 14:13:"),
        ("group_spans", json!({"by": "operation", "sort": "p99", "limit": 1}), "GET /page"),
        ("group_spans", json!({"by": "operation", "sort": "p99:asc", "limit": 1}), "GET /item"),
        ("search_traces", json!({"sort": "start:asc", "limit": 1}), "14:13:20"),
        (
            "get_span",
            json!({"trace_id": "c963cfe0", "span_id": "ac8be7d742840d2b"}),
            "exception.place = portions.py:73",
        ),
    ] {
        let text = agent.call(tool, &arguments).unwrap();
        assert!(text.contains(expected), "{tool}: {text}");
    }
    assert!(agent.call("search_traces", &json!({"input": "runs/../runs/a.zst"})).is_err());
}
