//! The data of the `html` page, and `--open`. `tests/page/` tests what the page does with it in a browser.

use crate::kit::{Desk, Random, report};
#[cfg(unix)]
use crate::kit::{Launch, causet, until};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::PathBuf;

fn data(page: &str) -> Value {
    let packed = page.split_once("id=\"data\">").unwrap().1.split_once('<').unwrap().0;
    let bytes = BASE64_STANDARD.decode(packed).unwrap();
    serde_json::from_reader(std::io::BufReader::new(flate2::read::GzDecoder::new(&bytes[..]))).unwrap()
}

/// An operation in the data; `ret` is `i64::MAX` without a return.
#[derive(Clone, Debug)]
struct Operation {
    index: i64,
    call: i64,
    ret: i64,
    is_ok: bool,
    step: i64,
    label: String,
    state: String,
}

fn operations(history: &Value) -> Vec<Operation> {
    let (mut index, mut call) = (0, 0);
    let operation = |at: usize| {
        let number = |name: &str| history[name][at].as_i64().unwrap();
        let text = |name: &str| history[name][at].as_str().unwrap().to_owned();
        (index, call) = (index + number("index"), call + number("call"));
        let ret = if number("length") < 0 { i64::MAX } else { call + number("length") };
        let (label, state) = (text("label"), text("state"));
        Operation { index, call, ret, is_ok: number("status") == 0, step: number("step"), label, state }
    };
    (0..history["call"].as_array().unwrap().len()).map(operation).collect()
}

/// Replays the order on the page with a register of its own. Returns whether the order is complete.
fn verify_register(history: &Value) -> bool {
    let all = operations(history);
    let stuck = all.iter().find(|operation| history["keys"][0]["stuck"] == operation.index);
    let order: BTreeMap<i64, &Operation> = all.iter().filter(|op| op.step >= 0).map(|op| (op.step, op)).collect();
    let (mut value, mut latest_call) = (history["keys"][0]["initial"].as_str().unwrap().to_owned(), 0);
    for operation in order.values() {
        assert!(operation.ret >= latest_call, "{operation:?} returned before an earlier step was called");
        latest_call = latest_call.max(operation.call);
        let words = operation.label.split([' ', '[', ']', ',']).filter(|word| !word.is_empty());
        match words.collect::<Vec<_>>()[..] {
            ["read", "→", read] => assert_eq!(read, value),
            ["write", written, ..] => written.clone_into(&mut value),
            ["cas", old, _, "→", "false"] => assert_ne!(old, value),
            ["cas", old, new, ..] if old == value => new.clone_into(&mut value),
            _ => assert!(!operation.is_ok, "{operation:?} in state {value}"),
        }
        assert_eq!(operation.state, value, "{operation:?}");
    }
    let end = stuck.map_or(i64::MAX, |stuck| stuck.ret);
    let left_out = all.iter().find(|operation| operation.is_ok && operation.ret < end && operation.step < 0);
    assert!(left_out.is_none() && stuck.is_none_or(|stuck| stuck.step < 0), "{left_out:?} {stuck:?}");
    stuck.is_none()
}

#[test]
fn the_states_on_the_page_are_those_of_a_valid_order() {
    let mut folders = vec![PathBuf::from("testdata/histories/generated/cas-register")];
    folders.extend(crate::public_data::path("histories/etcd"));
    for folder in folders {
        let arguments = ["check", folder.to_str().unwrap(), "--model", "cas-register"];
        let verdicts: Value = serde_json::from_str(&report(&arguments, "json")).unwrap();
        let results = verdicts["results"].as_array().unwrap();
        let data = data(&report(&arguments, "html"));
        let histories = data["histories"].as_array().unwrap();
        assert_eq!(histories.len(), results.len());
        for history in histories {
            let result = results.iter().find(|result| result["input"] == history["name"]).unwrap();
            assert_eq!(verify_register(history), result["verdict"] == "holds", "{}", history["name"]);
        }
    }
}

/// Rounds of concurrent operations on two keys. Most writes are never read, so many orders are valid.
fn history_with_many_orders(seed: u64) -> Vec<Value> {
    let mut random = causet_systems::node::Random::new(seed);
    let mut values = [None; 2];
    let mut lines = Vec::new();
    for at in 0..40 {
        let (key, round) = (random.below(2) as usize, at / 4);
        let mut line = json!({"process": at % 4, "key": key, "call": round, "return": round + 1, "status": "ok"});
        if random.below(3) == 0 {
            line["f"] = "get".into();
            line["output"] = json!(values[key]);
        } else {
            line["f"] = "put".into();
            line["input"] = at.into();
            values[key] = Some(at);
        }
        lines.push(line);
    }
    lines.sort_by_key(|line| line["process"].as_u64());
    lines
}

#[test]
fn the_order_on_the_page_is_that_of_the_witness() {
    let folder = Desk::new();
    let [history, witness] = ["history.jsonl", "witness.jsonl"].map(|name| folder.path(name));
    for seed in 0..6 {
        let lines = history_with_many_orders(seed);
        std::fs::write(&history, lines.iter().map(|line| line.to_string() + "\n").collect::<String>()).unwrap();
        let pages = [report(&["check", &history, "--witness", &witness], "html"), report(&["check", &history], "html")];

        // The page has one order for each key.
        let key = |index: i64| lines[index as usize]["key"].as_u64();
        let index = |line: &str| serde_json::from_str::<Value>(line).unwrap()["index"].as_i64().unwrap();
        let mut expected: Vec<i64> = std::fs::read_to_string(&witness).unwrap().lines().map(index).collect();
        expected.sort_by_key(|&index| key(index));
        assert_eq!(expected.len(), lines.len());

        for page in pages {
            let mut shown = operations(&data(&page)["histories"][0]);
            shown.retain(|operation| operation.step >= 0);
            shown.sort_by_key(|operation| (key(operation.index), operation.step));
            assert_eq!(Vec::from_iter(shown.iter().map(|operation| operation.index)), expected, "seed {seed}");
        }
    }
}

#[test]
fn no_order_is_shown_that_contradicts_the_verdict() {
    let path = Desk::vacant("history.jsonl");
    let write = json!({"process": "a", "f": "write", "input": 1, "call": 1000, "return": 2000, "status": "ok"});
    let read = json!({"process": "b", "f": "read", "output": null, "call": 3000, "return": 4000, "status": "ok"});
    std::fs::write(&path, format!("{write}\n{read}\n")).unwrap();
    let key = |more: &[&str]| {
        let page = report(&[&["check", path.to_str().unwrap(), "--model", "register"], more].concat(), "html");
        data(&page)["histories"][0]["keys"][0].clone()
    };
    assert_eq!(key(&[]), json!({"name": "", "initial": "null", "stuck": 1}));
    assert_eq!(key(&["--clock-uncertainty", "1ms"]), json!({"name": "", "initial": null, "stuck": null}));
}

#[test]
#[ignore = "slow"]
fn a_history_that_does_not_fit_is_cut_around_its_counterexample() {
    let path = Desk::vacant("history.jsonl");
    let (mut text, mut random) = (String::new(), Random::new(1));
    for at in 0..16_000u64 {
        // Random bytes, so that compression does not make them fit.
        let value = BASE64_STANDARD.encode(Vec::from_iter((0..36).flat_map(|_| random.next().to_be_bytes())));
        let (f, field) = if at == 15_000 { ("read", "output") } else { ("write", "input") };
        let line = json!({"process": "p", "f": f, field: value, "call": 2 * at, "return": 2 * at + 1, "status": "ok"});
        writeln!(text, "{line}").unwrap();
    }
    std::fs::write(&path, text).unwrap();
    let page = report(&["check", path.to_str().unwrap(), "--model", "register"], "html");
    assert!((3_000_000..5_000_000).contains(&page.len()), "{}", page.len());
    let history = &data(&page)["histories"][0];
    let shown = operations(history);
    assert_eq!((&history["total"], &history["marks"][0]["failed"]), (&json!(16_000), &json!(15_000)));
    assert!(shown.len() < 16_000 && shown.iter().any(|operation| operation.index == 15_000));
}

#[test]
fn the_page_has_the_traces_that_the_report_names_and_json_does_not() {
    let arguments = ["analyze", "testdata/recordings/incidents/locked-table.jsonl.zst"];
    let path = Desk::vacant("page.html");
    let json = report(&[&arguments[..], &["--report", &format!("html={}", path.display())]].concat(), "json");
    assert_eq!(json, report(&arguments, "json"));
    let (json, data): (Value, _) =
        (serde_json::from_str(&json).unwrap(), data(&std::fs::read_to_string(path).unwrap()));
    let traces = data["traces"].as_array().unwrap();
    let spans: usize = traces.iter().map(|trace| trace["spans"].as_array().unwrap().len()).sum();
    assert_eq!(
        (json!(traces.len()), json!(spans)),
        (json["summary"]["traces"].clone(), json["summary"]["spans"].clone())
    );
    assert_eq!(traces[0]["id"], json["root_causes"][0]["exemplars"][0]["trace_id"]);
    // The waterfall of the text and JSON reports has the same spans and the same critical path.
    let one = report(&[&arguments[..], &["--trace-id", traces[0]["id"].as_str().unwrap()]].concat(), "json");
    let one: Value = serde_json::from_str(&one).unwrap();
    let critical = |span: &Value| -> u64 {
        span["critical"]
            .as_array()
            .unwrap()
            .iter()
            .map(|part| part[1].as_u64().unwrap() - part[0].as_u64().unwrap())
            .sum()
    };
    let by_id = |spans: &Value, id: &str| -> BTreeMap<String, (Value, u64)> {
        spans
            .as_array()
            .unwrap()
            .iter()
            .map(|span| (span[id].to_string(), (span["depth"].clone(), critical(span))))
            .collect()
    };
    assert_eq!(by_id(&traces[0]["spans"], "id"), by_id(&one["trace"]["spans"], "span_id"));
}

#[cfg(unix)]
#[test]
fn open_hands_the_page_to_a_browser() {
    let folder = Desk::new();
    let history = std::path::absolute("testdata/cli/input/register.jsonl").unwrap();
    let run = |browser: &str, more: &[&str]| {
        causet("check").arg(&history).arg("--open").args(more).env("BROWSER", browser).current_dir(&folder).ran()
    };
    assert_eq!(run("true", &[]).exits(1).prints("violated").stderr, "");
    assert_eq!(data(&folder.read("causet-report.html"))["histories"][0]["total"], 4);
    // This browser removes the file that it gets.
    run("rm", &["--report", "html=-named.html", "--report", "html=second.html"]);
    assert!(folder.join("second.html").exists());
    until("the browser has removed its page", || !folder.join("-named.html").exists());
    let notes = run("no-such-browser", &[]).exits(1).stderr;
    assert!(notes.starts_with("warning: can't open causet-report.html: no-such-browser: "), "{notes}");
}

#[test]
fn the_card_of_a_check_has_its_name() {
    crate::kit::run("gate --config testdata/gate/violated.toml --report html")
        .exits(1)
        .says("violated</span> register: ");
}
