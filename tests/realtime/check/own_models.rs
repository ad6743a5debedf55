//! Models in other processes: their verdicts, their mistakes, and when they may run.

#[cfg(target_os = "linux")]
use crate::kit::until;
use crate::kit::{Desk, Launch, binary, causet, isolated, run_in, skip_without};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const TICKETS: &str = "def initial():\n    return 0\n
def step(state, op):\n    return [state + 1] if op.unknown or op.output == state else []\n";

/// Leaves a file behind if it is ever run.
const TELLTALE: &str = "open(__file__ + '.ran', 'w')\ndef initial(): return 0\ndef step(state, op): return [state]\n";

/// Operations of one process, one after the other.
fn in_sequence(operations: impl IntoIterator<Item = Value>) -> String {
    let line = |(at, fields): (usize, Value)| {
        let mut record = json!({"process": "a", "f": "take", "call": 10 * at, "return": 10 * at + 5});
        record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        format!("{record}\n")
    };
    operations.into_iter().enumerate().map(line).collect()
}

fn tickets(outputs: &[i64]) -> String {
    in_sequence(outputs.iter().map(|output| json!({"output": output})))
}

fn run(folder: &Path, arguments: &[&str]) -> (i32, Value) {
    let ran = run_in(folder, &[arguments, &["--report", "json"]].concat());
    (ran.code, ran.json())
}

fn check(model: &str, history: &str, options: &[&str]) -> (i32, Value) {
    let folder = Desk::with(&[("model.py", model), ("h", history)]);
    run(&folder, &[&["check", "h", "--model", "model.py"], options].concat())
}

fn error_of((code, report): (i32, Value)) -> String {
    assert_eq!((code, &report["results"]), (2, &json!([])), "{report}");
    let error = &report["errors"][0];
    format!("{}: {}", error["position"].as_str().unwrap_or_default(), error["message"].as_str().unwrap())
}

#[test]
fn verdicts_are_those_of_an_enumeration_of_all_orders() {
    skip_without!(&["python3"]);
    let folder = Desk::new();
    let mut oracle = isolated("python3");
    oracle.args(["-B", "testdata/programs/models/enumerate.py"]).arg(binary()).arg(&folder);
    oracle.arg(crate::sized(60, 1000).to_string()).ran().exits(0);
}

#[test]
fn a_mistake_of_the_model_is_an_error_with_its_operation() {
    skip_without!(&["python3"]);
    let cases = [
        ("raises", "return {}[op.output]", &["KeyError: 1", "model.py\", line 5, in step", "return {}[op.output]"][..]),
        ("prints", "print('hello')", &["it printed 'hello'", "line 5, in step"]),
        ("catches", "\n        try: print('hello')\n        except BaseException: pass", &["it printed 'hello'"]),
        ("exits", "sys.exit(0)", &["SystemExit", "line 5, in step"]),
        ("dies", "os._exit(7)", &["ended without an answer", "status: 7"]),
        ("crashes", "os.abort()", &["SIGABRT"]),
        ("hangs", "\n        while True: pass", &["did not answer within LIMIT", "line 6, in step"]),
        ("is-deaf", "signal.signal(2, signal.SIG_IGN); time.sleep(600)", &["did not answer within LIMIT"]),
        ("mutates", "state.append(1)", &["changed its state in place", "model.py, line 4"]),
        ("mutates-input", "op.input.append(1)", &["changed a value of its operation"]),
        ("varies", "return [[next(calls)]]", &["answered one step in two ways"]),
        ("returns-none", "return None", &["returned None", "expected a list"]),
        ("returns-its-state", "return state", &["expected a list"]),
        ("returns-a-pair", "return True, state", &["returned (True, [])", "expected a list"]),
        ("lists-a-pair", "return [True, state]", &["returned [True, []]", "expected a list"]),
        ("has-an-object", "return [object()]", &["a state has a `object`"]),
        ("misspells", "op.ouptut", &["no `ouptut`"]),
    ];
    let history = in_sequence([json!({"output": 0}), json!({"input": [], "output": 1, "key": null})]);
    for (name, mistake, expected) in cases {
        let model = format!(
            "import itertools, os, signal, sys, time\ncalls = itertools.count()\ndef initial(): return []\n\
             def step(state, op):\n    if op.output == 1: {mistake}\n    return [state]\n"
        );
        let mismatch = |limit: &str| {
            let timeout: &[&str] = if expected[0].contains("LIMIT") { &["--model-timeout", limit] } else { &[] };
            let error = error_of(check(&model, &history, timeout));
            let parts = ["line 2: at `take [] → 1` of process a, the model model.py"].iter().chain(expected);
            let missing = parts.map(|part| part.replace("LIMIT", limit)).find(|part| !error.contains(part));
            missing.map(|part| format!("{name}: {part:?} is not in: {error}"))
        };
        // The limit also applies to the start of Python, for which a busy machine needs a longer one.
        let longer: &[&str] = if expected[0].contains("LIMIT") { &["10s", "50s"] } else { &[] };
        assert_eq!(longer.iter().fold(mismatch("1s"), |wrong, limit| wrong.and_then(|_| mismatch(limit))), None);
    }
    for (name, model, expected) in [
        ("syntax", "def initial(:\n".to_owned(), "SyntaxError"),
        ("incomplete", "def initial(): return 0\n".to_owned(), "no function `step(state, op)`"),
        ("lies", format!("{TICKETS}def read_only(op): return True\n"), "only reads, but it leads from 0 to 1"),
    ] {
        let error = error_of(check(&model, &tickets(&[0, 1]), &[]));
        assert!(error.contains(expected), "{name}: {error}");
    }
    let error = error_of(check(TICKETS, &tickets(&[0]), &["--model-option", "size=3"]));
    assert!(error.contains("unexpected keyword argument 'size'"), "{error}");
}

#[cfg(target_os = "linux")]
#[test]
fn limits_end_a_model_and_what_it_started() {
    skip_without!(&["python3"]);
    let model = "import os, subprocess, time\ndef initial(): return 0\ndef step(state, op):
    child = subprocess.Popen(['sleep', '600'])
    with open('pids', 'w') as file: file.write(f'{os.getpid()} {child.pid}')
    ballast = b'x' * (op.output << 20)
    time.sleep(600)\n";
    // On a busy machine, a short limit ends Python before the model has started anything.
    let timeouts = &["--timeout=1s", "--timeout=8s", "--timeout=60s"][..];
    for (mebibytes, limits, kind) in [(0, timeouts, "timeout"), (400, &["--max-memory=300MiB"], "memory")] {
        let folder = Desk::with(&[("model.py", model), ("h", &*tickets(&[mebibytes]))]);
        let limited = |limit: &&str| run(&folder, &["check", "h", "--model", "model.py", "--model-timeout=1h", limit]);
        let has_started = || fs::metadata(folder.join("pids")).is_ok_and(|file| file.len() > 0);
        let (code, report) = limits.iter().map(limited).find(|_| has_started()).expect("the model starts");
        assert_eq!(code, 3, "{report}");
        assert!(report["results"][0]["cause"]["kind"] == kind || report["cause"]["kind"] == kind, "{report}");
        for pid in folder.read("pids").split(' ') {
            until("the process has ended", || {
                fs::read_to_string(format!("/proc/{pid}/stat")).map_or(true, |stat| stat.contains(") Z "))
            });
        }
    }
}

#[test]
fn a_model_sees_the_record_as_it_is() {
    skip_without!(&["python3"]);
    let model = |condition: &str| {
        format!("def initial(): return 0\ndef step(state, op):\n    assert {condition}, op\n    return [state]\n")
    };
    let events = r#"{"process":7,"type":"invoke","f":"add","value":3,"time":5,"ttl":1,"node":"n1"}
{"process":7,"type":"ok","f":"add","value":3,"time":9,"node":"n2"}"#;
    let edn = "{:process 7 :type :invoke :f :add :value 3 :time 5 :ttl 1 :node \"n1\"}
{:process 7 :type :ok :f :add :value 3 :time 9 :node \"n2\"}";
    let all = "(op.function, op.input, op.output, op.process, op.call_time, op.return_time, op.fields) == \
        ('add', 3, 3, '7', 5, 9, {'ttl': 1, 'node': 'n1', 'return': {'node': 'n2'}})";
    let porcupine = r#"{"ClientId":0,"Input":{"Op":"Set","Key":"k","Value":1,"Version":2},"Call":0,"Output":{"Value":0},"Return":1}"#;
    let zero = "(op.function, op.key, op.output, op.fields['Input']['Version']) == ('Set', 'k', 0, 2)";
    let value = in_sequence([json!({"f": "balance", "value": 5})]);
    let cases = [
        ("events", events, all),
        ("edn", edn, all),
        ("porcupine", porcupine, zero),
        ("value", &value, "op.output == 5"),
    ];
    for (name, history, condition) in cases {
        let (code, report) = check(&model(condition), history, &[]);
        assert_eq!(code, 0, "{name}: {report}");
    }
}

#[test]
fn a_condition_that_the_model_never_reads_leaves_the_verdict_unknown() {
    skip_without!(&["python3"]);
    let history = in_sequence([0, 1, 1].map(|version| json!({"f": "put", "input": 5, "if_version": version})));
    let model =
        |condition| format!("def initial(): return 0\ndef step(n, op): return [n + 1] if {condition} else []\n");
    let (code, report) = check(&model("True"), &history, &[]);
    let detail = report["results"][0]["cause"]["detail"].as_str().unwrap_or_default();
    assert!(code == 3 && detail.contains("`if_version`") && detail.contains("op.fields"), "{report}");
    assert_eq!(check(&model("op.fields['if_version'] == n"), &history, &[]).0, 1);
    assert_eq!(check(&model("op.fields['if_version'] <= n"), &history, &[]).0, 0);
}

#[test]
fn each_field_counts_as_read_only_if_the_model_reads_it() {
    skip_without!(&["python3"]);
    let history = in_sequence([json!({"f": "put", "input": 5, "cf": "a", "options": {"sync": true, "px": 9}})]);
    for (reads, unread) in [
        ("op.input", &["cf", "options.px", "options.sync"][..]),
        ("op.fields, len(op.fields), 'options' in op.fields", &["cf", "options.px", "options.sync"]),
        ("op.fields['cf'], op.fields['options'].get('px')", &["options.sync"]),
        ("'cf' in op.fields, dict(op.fields['options'])", &[]),
        ("list(op.fields['options'].items())", &["cf"]),
        ("op.fields == {}", &[]),
    ] {
        let model = format!("def initial(): return 0\ndef step(n, op):\n    {reads}\n    return [n]\n");
        let (code, report) = check(&model, &history, &["--unknown-fields", "deny"]);
        let named = report["unread_fields"].as_array().into_iter().flatten().filter_map(|it| it["field"].as_str());
        let mut named: Vec<&str> = named.collect();
        named.sort_unstable();
        assert_eq!((code, &named[..]), (if unread.is_empty() { 0 } else { 3 }, unread), "{reads}: {report}");
    }
}

#[test]
fn a_refusal_is_an_answer_for_the_model_to_judge() {
    skip_without!(&["python3"]);
    let history = in_sequence([json!({"f": "put", "input": 1}), json!({"f": "get", "error": "ErrNoKey"})]);
    let model = |condition| format!("def initial(): return 0\ndef step(n, op): return [1] if {condition} else []\n");
    assert_eq!(check(&model("True"), &history, &[]).0, 3);
    assert_eq!(check(&model("n == 0 or 'error' not in op.fields"), &history, &[]).0, 1);
}

#[test]
fn a_model_that_forgets_unknown_outcomes_gets_a_hint() {
    skip_without!(&["python3"]);
    let history = in_sequence([json!({"process": "b", "status": "info"}), json!({"output": 1})]);
    let (code, report) = check(&TICKETS.replace("op.unknown or", ""), &history, &[]);
    assert!(code == 1 && report["remarks"].to_string().contains("op.unknown"), "{report}");
    let (code, report) = check(TICKETS, &history.replace("\"output\":1", "\"output\":2"), &[]);
    assert!(code == 1 && !report.to_string().contains("op.unknown"), "{report}");
}

#[test]
fn operations_that_timed_out_alike_are_one_for_the_search() {
    skip_without!(&["python3"]);
    let lost = (0..60).map(|at| json!({"process": at, "status": "info", "return": null, "node": at}));
    let history = in_sequence(lost.chain([json!({"output": 61})]));
    assert_eq!(check(TICKETS, &history, &[]).0, 1);
    assert_eq!(check(TICKETS, &history.replace(":61", ":60"), &[]).0, 0);
}

#[test]
fn keys_are_split_unless_the_model_says_otherwise() {
    skip_without!(&["python3"]);
    let history = in_sequence([json!({"key": "x", "output": 0}), json!({"key": "y", "output": 0})]);
    let (code, report) = check(TICKETS, &history, &[]);
    let result = &report["results"][0];
    assert_eq!((code, &result["partitions"], &result["model"]), (0, &json!(2), &json!("model.py")));
    assert_eq!(check(&format!("{TICKETS}def partition(op): return None\n"), &history, &[]).0, 1);
}

#[test]
fn other_properties_and_uncertain_clocks_use_the_same_model() {
    skip_without!(&["python3"]);
    let history = in_sequence([json!({"output": 1}), json!({"process": "b", "output": 0})]);
    for (options, code) in [
        (&[][..], 1),
        (&["--property", "sequential"], 0),
        (&["--at-least", "sequential"], 0),
        (&["--property", "causal"], 0),
        (&["--clock-uncertainty", "1ms"], 0),
        (&["--clock-uncertainty", "1ns"], 1),
        (&["--property", "regular"], 3),
    ] {
        assert_eq!(check(TICKETS, &history, options).0, code, "{options:?}");
    }
}

#[test]
fn the_page_has_the_states_of_the_model() {
    skip_without!(&["python3"]);
    let model = format!("{TICKETS}def describe(state): return f'ticket {{state}} is next'\n");
    let folder = Desk::with(&[("model.py", &*model), ("h", &*tickets(&[0, 1, 2, 2]))]);
    assert_eq!(run(&folder, &["check", "h", "--model", "model.py", "--report", "html=page.html"]).0, 1);
    assert!(folder.read("page.html").contains("ticket 3 is next"));
}

#[test]
fn any_program_can_speak_the_protocol() {
    let shell = |states: &str| {
        format!(
            r#"while read -r line; do case $line in
            *'"start"'*) echo '{{"version":1,"initial":5}}';;
            *'"operations"'*) echo '{{"operations":[{{}}]}}';;
            *'"steps"'*) echo '{states}';;
            *) echo '{{"text":"five"}}';; esac; done"#
        )
    };
    let folder = Desk::with(&[("h", &tickets(&[0]))]);
    let with = |command: &str| run(&folder, &["check", "h", "--model-command", command]);
    assert_eq!(with(&shell(r#"{"states":[[5]]}"#)).0, 0);
    let (code, report) = with(&shell(r#"{"states":[[]]}"#));
    assert!(code == 1 && report.to_string().contains("but the state was five"), "{report}");
    for (command, expected) in [
        (shell(r#"{"states":[]}"#), "expected a list for each step"),
        (shell("debugging"), "printed \"debugging\""),
        (shell(r#"{"error":"no rule"}"#), "failed: no rule"),
        (shell(r#"{"needs":[]}"#), "asked for what it was given"),
        (shell("").replace(":1,", ":2,"), "version 2"),
        ("exit 3".to_owned(), "status: 3"),
        ("-".to_owned(), "needs standard output"),
    ] {
        let error = error_of(with(&command));
        assert!(error.contains(expected), "{command}: {error}");
    }
}

#[test]
fn a_gate_runs_the_models_of_its_configuration() {
    skip_without!(&["python3"]);
    let config = "[[check]]\ninputs = 'h'\nmodel = 'Rules/Tickets.py'\nmodel-timeout = '30s'\n";
    let files = [("ci/causet.toml", config), ("ci/Rules/Tickets.py", TICKETS), ("ci/h", &tickets(&[0, 0]))];
    let folder = Desk::with(&files);
    folder.write("good", tickets(&[0, 1]));
    assert_eq!(run(&folder, &["gate", "--config", "ci/causet.toml"]).0, 1);
    assert_eq!(run(&folder, &["gate", "--config", "ci/causet.toml", "good"]).0, 0);
    for (keys, expected) in [
        ("model = 'missing.py'", "line 3, column 9: the model ci/missing.py"),
        ("model = 'kv'\nmodel-command = 'true'", "not both"),
        ("model-timeout = '1s'", "is for a model in Python"),
        ("model-command = 'cat h; cat'", "the model broke the protocol"),
    ] {
        folder.write("ci/causet.toml", format!("[[check]]\ninputs = 'h'\n{keys}\n"));
        let error = error_of(run(&folder, &["gate", "--config", "ci/causet.toml"]));
        assert!(error.contains(expected), "{keys}: {error}");
    }
}

#[test]
fn a_model_runs_only_if_it_is_named() {
    skip_without!(&["python3"]);
    let config = "[[check]]\nmodel = 'telltale.py'\n";
    let files = [("causet.toml", config), ("telltale.py", TELLTALE), ("json.py", TELLTALE), ("model.py", TICKETS)];
    let folder = Desk::with(&files);
    folder.write("h", tickets(&[0]));
    let error = error_of(run(&folder, &["check", "h"]));
    assert!(error.contains("--model FILE.py (docs/reference/custom-models.md)"), "{error}");
    assert_eq!(run(&folder, &["check", "h", "--model", "model.py"]).0, 0);
    #[cfg(feature = "collect")]
    folder.run("collect --timeout 5s").warns("only the built-in models");
    assert!(!folder.join("telltale.py.ran").exists() && !folder.join("json.py.ran").exists());
}

#[test]
fn a_run_is_checked_by_its_model_and_its_folder_runs_none() {
    skip_without!(&["python3"]);
    let model = format!("{TELLTALE}def step(state, op): return [] if op.output == state else [op.output]\n");
    let folder = Desk::with(&[("model.py", &model)]);
    let node = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/programs/nodes/node.py");
    let mut command =
        causet("run --bin python3 --workload unique-ids --nodes 1 --duration 1s --out out --model model.py --");
    command.arg(node).args(["unique-ids", "memory"]).current_dir(&folder).ran().exits(0).prints("model.py");
    fs::remove_file(folder.join("model.py.ran")).unwrap();
    let error = error_of(run(&folder, &["check", "out"]));
    assert!(error.contains("runs only if --model"), "{error}");
    assert!(!folder.join("model.py.ran").exists());
    assert_eq!(run(&folder, &["check", "out/history.jsonl", "--model", "model.py"]).0, 0);
}

/// Counts the requests of the runner, and raises for a step that only a prediction asks for.
const COUNTED_REGISTER: &str = "import sys
def initial():\n    return 0\n
requests = []
def step(value, op):
    request = sys._getframe(2).f_locals['request']
    if not requests or requests[-1] is not request:
        requests.append(request)
        open(__file__ + '.requests', 'a').write('.')
    if op.function == 'get':
        return [value] if op.output == value else []
    if op.input == 1000 and value < 999:
        raise ValueError('no order has this step')
    return [op.input]\n";

#[test]
fn layers_of_steps_save_requests_and_change_no_verdict() {
    skip_without!(&["python3"]);
    for (last, expected) in [(2000, 0), (1999, 1)] {
        let pair = |value: i64| {
            [
                json!({"f": "put", "input": value}),
                json!({"f": "get", "output": if value < 2000 { value } else { last }}),
            ]
        };
        let folder = Desk::with(&[("model.py", COUNTED_REGISTER), ("h", &*in_sequence((1..=2000).flat_map(pair)))]);
        let (code, report) = run(&folder, &["check", "h", "--model", "model.py", "--shrink", "off"]);
        assert_eq!(code, expected, "{report}");
        let requests = fs::read(folder.join("model.py.requests")).unwrap().len();
        assert!(requests < 2000, "{requests} requests for 4,000 operations");
    }
}

#[test]
fn an_operation_that_is_named_like_a_listing_keeps_its_input() {
    skip_without!(&["python3"]);
    let model = "def initial():\n    return 0\ndef step(state, op):\n    return [state] if op.input == 5 else []\n";
    for (value, expected) in [(5, 0), (6, 1)] {
        let history = json!({"process": "a", "f": "range", "key": "x", "value": value, "call": 0, "return": 1});
        let folder = Desk::with(&[("model.py", model), ("h", &*history.to_string())]);
        assert_eq!(run(&folder, &["check", "h", "--model", "model.py"]).0, expected);
    }
}
