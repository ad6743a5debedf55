//! Plants a different value in each text field of each kind of input, and searches all outputs for it. A secret must be in none,
//! and a harmless value in all that have it with `--show-values`.

use crate::kit::secrets::{self, unpacked};
use crate::kit::{Desk, attribute, run_in};
use crate::privacy::private_values::{all_reports, fingerprints};
use causet_formats::Writes;
use causet_gate::config::{self, Loaded};
use causet_pipeline::cluster::{self, Division, Engine, Reply, Round, Source, Task, Worker};
use causet_pipeline::{AnalyzeOptions, Context, Inputs};
use causet_report::statistics::mixed;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const BASE62: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const HEX: &str = "0123456789abcdef";
const CROCKFORD: &str = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/// So many characters of a secret in a row are a leak.
const LEAKED_BYTES: usize = 10;

/// A text in which `§` is so many random characters of an alphabet.
#[derive(Clone, Copy)]
struct Form(&'static str, &'static str, usize);

const SECRETS: &[Form] = &[
    Form("password=§", BASE62, 14),
    Form("ghp_§", BASE62, 36),
    Form("sk_live_§", BASE62, 24),
    Form("shpat_§", HEX, 32),
    Form("eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.§", BASE62, 43),
    Form("postgres://app:§@db/shop", BASE62, 14),
    Form("https://hooks.slack.com/services/T0/B0/§", BASE62, 24),
    Form("curl -u deploy:§ ci", BASE62, 14),
    Form("mysql -uroot -p§", BASE62, 14),
    Form("Bearer §", HEX, 40),
    Form("-----BEGIN EC PRIVATE KEY-----§-----END EC PRIVATE KEY-----", BASE62, 120),
];

/// A secret anywhere but in a history, whose keys and values may be random.
const RANDOM_WORD: Form = Form("§", BASE62, 48);

const HARMLESS: &[Form] = &[
    Form("§", HEX, 32),
    Form("§", HEX, 40),
    Form("sha256:§", HEX, 64),
    Form("§-7d3a-4f0b-9c21-5e8f6a1b2c3d", HEX, 8),
    Form("01§", CROCKFORD, 24),
    Form("req_§", BASE62, 24),
    Form("etag §", BASE62, 27),
    Form("checkout-§-x2x4z", HEX, 10),
    Form("ip-§.eu-west-1.compute.internal", HEX, 12),
    Form("AbstractSingletonProxyFactoryBean$§", HEX, 8),
];

/// Gives each field of an input a value of its own.
struct Planter {
    seed: u64,
    forms: &'static [Form],
    /// By field: the random part of its value.
    planted: BTreeMap<&'static str, String>,
}

impl Planter {
    fn new(seed: u64, forms: &'static [Form]) -> Self {
        Self { seed, forms, planted: BTreeMap::new() }
    }

    fn plant(&mut self, field: &'static str, Form(text, alphabet, length): Form) -> String {
        let start = mixed(self.of_field(field));
        let letter = |at| char::from(alphabet.as_bytes()[mixed(start.wrapping_add(at)) as usize % alphabet.len()]);
        let random: String = (0..length as u64).map(letter).collect();

        let value = text.replace('§', &random);
        self.planted.insert(field, random);
        value
    }

    fn of_field(&self, field: &str) -> u64 {
        field.bytes().fold(self.seed, |hash, byte| mixed(hash ^ u64::from(byte)))
    }

    fn is_harmless(&self) -> bool {
        self.forms.len() == HARMLESS.len()
    }

    /// For a name, a message or an attribute.
    fn text(&mut self, field: &'static str) -> String {
        if !self.is_harmless() && self.of_field(field).is_multiple_of(5) {
            return self.plant(field, RANDOM_WORD);
        }
        self.name(field)
    }

    /// For a field that a counterexample quotes.
    fn name(&mut self, field: &'static str) -> String {
        self.plant(field, self.forms[(self.of_field(field) >> 8) as usize % self.forms.len()])
    }

    /// For a field whose spaces and `@` a conversion replaces: the file then no longer has a login or a command line.
    fn word(&mut self, field: &'static str) -> String {
        let forms = Vec::from_iter(self.forms.iter().filter(|form| !form.0.contains([' ', '@'])));
        self.plant(field, *forms[(self.of_field(field) >> 8) as usize % forms.len()])
    }

    /// For a key or a value of an operation.
    fn value(&mut self, field: &'static str) -> String {
        if self.is_harmless() && self.of_field(field).is_multiple_of(2) {
            return self.plant(field, Form("§", BASE62, 28));
        }
        self.name(field)
    }

    /// The first field of whose secret an output has a part, with its surroundings.
    fn leak(&self, output: &str) -> Option<String> {
        self.planted.iter().find_map(|(field, secret)| {
            let mut parts = (0..=secret.len() - LEAKED_BYTES).step_by(4).map(|at| &secret[at..at + LEAKED_BYTES]);
            let at = parts.find_map(|part| output.find(part))?;
            let around = output.floor_char_boundary(at.saturating_sub(150))..output.floor_char_boundary(at + 100);
            Some(format!("{field}: {}", &output[around]))
        })
    }

    fn visible(&self, output: &str) -> Vec<&'static str> {
        self.planted.iter().filter(|(_, value)| output.contains(*value)).map(|(field, _)| *field).collect()
    }
}

fn lines(records: impl IntoIterator<Item = Value>) -> String {
    records.into_iter().map(|record| format!("{record}\n")).collect()
}

/// Requests with a call each, which fails from `first_failed` on.
fn otlp(planter: &mut Planter, first_failed: u64) -> String {
    let attribute_name = planter.word("name of an attribute");
    let mut text = |field| planter.text(field);
    let (mut roots, mut calls, mut logs) = (Vec::new(), Vec::new(), Vec::new());
    for number in 1..=24_u64 {
        let start = 1_760_000_000_000_000_000 + number * 1_000_000_000;
        let span = |id: u64, name: String| {
            json!({
                "traceId": format!("{number:032x}"), "spanId": format!("{id:016x}"), "name": name, "kind": 2,
                "startTimeUnixNano": start.to_string(), "endTimeUnixNano": (start + 10_000_000 / id).to_string(),
                "attributes": [attribute("test.case.name", "test_pay")],
            })
        };
        let mut root = span(1, format!("POST {}", text("name of a handler")));
        let mut call = span(2, format!("call {}", text("name of a call")));
        call["parentSpanId"] = root["spanId"].clone();
        call["kind"] = 3.into();
        call["traceState"] = format!("vendor={}", text("trace state")).into();
        call["attributes"] = json!([
            attribute("app.note", text("attribute")),
            attribute("server.address", text("peer")),
            attribute("code.function.name", text("function")),
            attribute(&attribute_name, "x"),
            {"key": "app.list", "value": {"arrayValue": {"values": [{"stringValue": text("item of a list")}]}}},
            {"key": "app.map", "value": {"kvlistValue": {"values": [attribute(&text("key of a map"), text("value of a map"))]}}},
        ]);
        call["links"] = json!([
            {"traceId": "f".repeat(32), "spanId": "f".repeat(16), "attributes": [attribute("why", text("attribute of a link"))]},
        ]);

        if number >= first_failed {
            let long = format!("{} {} {}", "refused again ".repeat(3), text("status"), "by the server ".repeat(9));
            root["status"] = json!({"code": 2});
            call["status"] = json!({"code": 2, "message": long});
            let exception = [
                attribute("exception.type", text("type of an exception")),
                attribute("exception.message", text("message of an exception")),
                attribute("exception.stacktrace", format!("Error: {}\n    at pay (pay.js:7:3)", text("stack"))),
            ];
            call["events"] = json!([
                {"timeUnixNano": start.to_string(), "name": "exception", "attributes": exception},
                {"timeUnixNano": start.to_string(), "name": text("name of an event")},
            ]);
            logs.push(json!({
                "traceId": call["traceId"], "spanId": call["spanId"], "timeUnixNano": start.to_string(),
                "severityNumber": 17, "body": {"stringValue": text("log")},
            }));
        }
        roots.push(root);
        calls.push(call);
    }

    let scope = json!({"name": text("scope"), "version": text("version of a scope")});
    let build = attribute("app.build", text("attribute of a resource"));
    let resource = json!({"attributes": [attribute("service.name", planter.word("service")), build]});
    lines([
        json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": roots}, {"scope": scope, "spans": calls}]}]}),
        json!({"resourceLogs": [{"resource": resource, "scopeLogs": [{"logRecords": logs}]}]}),
    ])
}

/// A stale read, a timeout and a fault, as events.
fn history(planter: &mut Planter) -> String {
    let (key, process) = (planter.value("key"), planter.name("process"));
    let old =
        json!({"user": planter.value("field of a value"), planter.value("name of a field"): [planter.value("item")]});
    let new = json!(planter.value("value"));
    let fault = json!({"process": "nemesis", "type": "info", "f": "start-partition", "value": planter.name("fault")});

    let mut events = vec![fault.clone(), fault];
    let mut add = |process: &str, function: &str, value: &Value, end: &str| {
        let input = if function == "read" { &Value::Null } else { value };
        events.push(json!({"process": process, "f": function, "key": key, "type": "invoke", "value": input}));
        events.push(json!({"process": process, "f": function, "key": key, "type": end, "value": value}));
    };
    add(&process, "write", &old, "ok");
    add(&process, "write", &new, "ok");
    add("reader", "read", &old, "ok");
    add("late", "write", &json!(planter.value("value outside of the counterexample")), "info");
    events.last_mut().unwrap()["error"] = planter.name("error").into();
    lines(events)
}

/// Each file has something that a message quotes.
fn unreadable(planter: &mut Planter) -> Vec<(&'static str, String)> {
    let operation = json!({"process": "a", "f": "put", "key": "x", "input": 1, "call": 0, "return": 1});
    let mut with = |name: &str, field| {
        let mut wrong = operation.clone();
        wrong[name] = planter.text(field).into();
        lines([operation.clone(), wrong])
    };
    let mut files = vec![
        ("status.jsonl", with("status", "unreadable status")),
        ("time.jsonl", with("call", "unreadable time")),
        ("function.jsonl", with("f", "unknown function")),
        ("field.jsonl", with("surprise", "unknown field")),
    ];

    let span =
        json!({"traceId": planter.text("unreadable id"), "spanId": "1", "name": "a", "kind": planter.text("kind")});
    files.extend([
        ("ids.json", json!({"resourceSpans": [{"scopeSpans": [{"spans": [span]}]}]}).to_string()),
        ("line.jsonl", format!("{operation}\n{}\n", planter.text("unreadable line"))),
        (
            "type.edn",
            format!(
                "{{:process 0, :f :read, :type :invoke}}\n{{:process 0, :f :read, :type {:?}}}\n",
                planter.text("type")
            ),
        ),
        (
            "table.csv",
            format!("process,f,key,input,call,return\na,put,x,1,0,1\na,put,x,1,{},3\n", planter.text("cell")),
        ),
    ]);
    files
}

/// Formats that Causet only reads.
fn other_traces(planter: &mut Planter) -> Vec<(&'static str, String)> {
    let mut text = |field| planter.text(field);
    let zipkin = json!([{
        "traceId": format!("{:032x}", 20), "id": format!("{:016x}", 1), "name": text("Zipkin's name"),
        "timestamp": 1_760_000_000_000_000_u64, "duration": 900, "localEndpoint": {"serviceName": text("Zipkin's service")},
        "tags": {"error": text("Zipkin's error")}, "annotations": [{"timestamp": 1_760_000_000_000_001_u64, "value": text("annotation")}],
    }]);
    let tag = json!({"key": "note", "type": "string", "value": text("Jaeger's tag")});
    let span = json!({
        "traceID": format!("{:032x}", 20), "spanID": format!("{:016x}", 1), "operationName": text("Jaeger's name"), "processID": "p",
        "startTime": 1_760_000_000_000_000_u64, "duration": 900, "tags": [tag], "logs": [{"timestamp": 1_760_000_000_000_001_u64, "fields": [tag]}],
    });
    let processes = json!({"p": {"serviceName": text("Jaeger's service"), "tags": [tag]}});
    let jaeger = json!({"data": [{"traceID": span["traceID"], "spans": [span], "processes": processes}]});
    let log = format!("a {{\"a\":1}}\nsent {}\nb {{\"a\":1,\"b\":1}}\ngot it\n", text("event of a log"));
    vec![("zipkin.json", zipkin.to_string()), ("jaeger.json", jaeger.to_string()), ("clocks.log", log)]
}

/// Writes all inputs, and returns the commands that report on them.
fn project(desk: &Desk, planter: &mut Planter) -> Vec<String> {
    desk.write("causet.toml", "[analyze]\nfail-on = 'low'\n[[expect]]\nthat = 'none(failed)'\n");
    desk.write("base.jsonl", otlp(planter, 99));
    desk.write("head.jsonl", otlp(planter, 13));
    desk.write("history.jsonl", history(planter));

    let mut commands = Vec::from_iter(
        [
            "analyze head.jsonl",
            "analyze head.jsonl --trace-id 00000000000000000000000000000014",
            "analyze head.jsonl --operation missing",
            "diff base.jsonl head.jsonl",
            "gate head.jsonl",
            "check history.jsonl",
            "why history.jsonl",
        ]
        .map(str::to_owned),
    );
    for (verb, files) in [("check", unreadable(planter)), ("analyze", other_traces(planter))] {
        for (name, content) in files {
            desk.write(name, content);
            commands.push(format!("{verb} {name}"));
        }
    }

    let formats = causet_formats::ALL.iter().filter(|format| format.is_written() && format.is_read());
    for format in crate::sample::one_in(3, formats) {
        let (input, verb) = if matches!(format.writes, Writes::History(_)) {
            ("history.jsonl", "check")
        } else {
            ("head.jsonl", "analyze")
        };
        desk.run(&format!("convert {input} --lenient --to {0}=copy.{0}", format.entry.id)).exits(0);
        commands.push(format!("{verb} copy.{}", format.entry.id));
    }
    commands
}

fn seeds() -> std::ops::Range<u64> {
    0..crate::sized(2, 24)
}

#[test]
fn no_output_has_a_planted_secret() {
    let mut leaks = Vec::new();
    for seed in seeds() {
        let (desk, mut planter) = (Desk::new(), Planter::new(seed, SECRETS));
        let mut outputs = Vec::new();
        for command in project(&desk, &mut planter) {
            let (code, output) = all_reports(&desk, &command);
            if seed == 0 {
                let (shown_code, shown) = all_reports(&desk, &format!("{command} --show-values"));
                assert_eq!((code, fingerprints(&output)), (shown_code, fingerprints(&shown)), "{command}");
            }
            outputs.push((command, output));
        }

        for command in [
            "query head.jsonl --by service,operation,app.note,app.list,exception.message --report csv",
            "query head.jsonl --traces --json",
            "convert status.jsonl --to jsonl=readable.jsonl",
            "init --from status.jsonl",
            "init --from field.jsonl",
            "baseline structure base.jsonl",
            "baseline write head.jsonl",
        ] {
            outputs.push((command.to_owned(), unpacked(&run_in(&desk, command).text)));
        }
        outputs.extend(["causet-structure.txt", "causet-baseline.json"].map(|name| (name.to_owned(), desk.read(name))));

        for (command, output) in outputs {
            leaks.extend(planter.leak(&output).map(|leak| format!("seed {seed}, {command}: {leak}")));
        }
    }
    assert!(leaks.is_empty(), "{}", leaks.join("\n\n"));
}

#[test]
fn planted_harmless_values_stay_visible() {
    for seed in seeds().take(crate::sized(1, 24)) {
        let (desk, mut planter) = (Desk::new(), Planter::new(seed, HARMLESS));
        let mut everything = String::new();
        for command in project(&desk, &mut planter) {
            let (_, redacted) = all_reports(&desk, &command);
            let (_, shown) = all_reports(&desk, &format!("{command} --show-values"));
            assert_eq!(planter.visible(&redacted), planter.visible(&shown), "seed {seed}: {command}");
            everything += &redacted;
        }

        // So the search for secrets would find them.
        let visible = planter.visible(&everything);
        for field in ["name of a call", "attribute", "log", "key", "value", "unreadable status", "Zipkin's error"] {
            assert!(visible.contains(&field), "seed {seed}: no output has the {field}");
        }
    }
}

#[cfg(feature = "mcp")]
#[test]
fn an_agent_gets_no_planted_secret() {
    use crate::kit::{Launch, causet};
    use std::io::Write;

    let (desk, mut planter) = (Desk::new(), Planter::new(7, SECRETS));
    project(&desk, &mut planter);

    let ids = json!({"trace_id": format!("{:032x}", 20), "span_id": format!("{:016x}", 2)});
    let hello =
        json!({"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}});
    let mut requests = vec![json!({"jsonrpc": "2.0", "id": "hello", "method": "initialize", "params": hello})];
    for (tool, arguments) in [
        ("list_attributes", json!({})),
        ("search_traces", json!({"input": "head.jsonl"})),
        ("group_spans", json!({"input": "head.jsonl", "by": "service,operation,app.note,exception.message"})),
        ("get_trace", json!({"input": "head.jsonl", "trace_id": ids["trace_id"]})),
        ("get_span", ids.clone()),
        ("find_causes", json!({"input": "head.jsonl"})),
        ("find_differences", json!({"input": "head.jsonl", "base": "base.jsonl"})),
        ("check_history", json!({"input": "history.jsonl"})),
    ] {
        requests.push(json!({"jsonrpc": "2.0", "id": tool, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}));
    }

    let mut server = causet("mcp head.jsonl base.jsonl history.jsonl").current_dir(&desk).piped();
    server.stdin.take().unwrap().write_all(lines(requests).as_bytes()).unwrap();
    let answers = String::from_utf8(server.wait_with_output().unwrap().stdout).unwrap();
    assert!(
        answers.contains("stale") && answers.contains("app.note") && !answers.contains("\"isError\":true"),
        "{answers}"
    );
    assert_eq!(planter.leak(&answers), None);
}

/// Like Spark, it runs each task with nothing of the driver but its options.
struct SeparateWorkers {
    inputs: Inputs,
    configuration: Loaded,
    /// The blocks of each partition of each shuffle.
    shuffles: Vec<Vec<Vec<Vec<u8>>>>,
}

impl Engine for SeparateWorkers {
    fn run(&mut self, round: &Round, reply: Reply<'_>) -> Result<(), String> {
        let tasks = match &round.source {
            Source::Blocks(blocks) => blocks.iter().map(|block| vec![block.clone()]).collect(),
            Source::Shuffle(number) => self.shuffles[*number].clone(),
        };

        let mut partitions = vec![Vec::new(); round.partitions];
        for (number, blocks) in tasks.iter().enumerate() {
            let context = &Context::default().configured(&self.configuration);
            let task = Task { number, order: &round.order, blocks, inputs: &self.inputs, context, spill: None };
            let output = Worker::Analyze(&AnalyzeOptions::default()).run(&task)?;
            output.blocks.into_iter().for_each(|(partition, block)| partitions[partition].push(block));
            reply(&output.reply)?;
        }
        if round.partitions > 0 {
            self.shuffles.push(partitions);
        }
        Ok(())
    }
}

#[test]
fn the_driver_of_a_cluster_redacts_what_only_its_workers_have_read() {
    // With this seed, spans are named after their statements.
    let desk = Desk::with(&[("traces.json", &secrets::traces(0, 40, 20))]);
    desk.write("causet.toml", secrets::CONFIG);
    let configuration = config::load(&desk.join("causet.toml")).unwrap();
    let inputs = Inputs::new([desk.path("traces.json")]);

    let context = Context::default().configured(&configuration);
    let mut engine = SeparateWorkers { inputs: inputs.clone(), configuration, shuffles: Vec::new() };
    let division = Division { partitions: Some(3), split_bytes: 1 << 30, sample_spans: 1 << 20, is_local: false };

    let mut report =
        cluster::analyze(&AnalyzeOptions::default(), (&inputs, &[]), (&mut engine, division), &context).unwrap();
    assert!(report.to_pretty_json().contains("UPDATE users SET hash = 'zqz"));

    context.privacy().conceal(&mut report);
    let shown = report.to_pretty_json();
    assert!(shown.contains("UPDATE users SET hash = ‹"), "{shown}");
    assert_eq!(secrets::leak(&shown), None);
}

#[test]
fn a_counterexample_with_secrets_is_still_a_proof() {
    let [first, second] = ["first", "second"].map(|word| format!("{word}-hunter2-\"{}", "x".repeat(90)));
    let operation = |time: u64, function: &str, field: &str, password: &str| json!({"process": time, "f": function, "key": "q8Zt3LmX0vKd7RbW2nYc5HsJ", field: {"password": password, "token": 7}, "call": time, "return": time + 1});
    let history = [
        operation(0, "write", "input", &first),
        operation(2, "write", "input", &second),
        operation(4, "read", "output", &first),
    ];
    let desk = Desk::with(&[("history.jsonl", &lines(history))]);

    let report = desk.run("why history.jsonl --json").exits(1).omits("hunter2").omits("‹3›").json();
    let example = &report["results"][0]["counterexamples"][0];
    assert_eq!(example["partition"], "q8Zt3LmX0vKd7RbW2nYc5HsJ");
    assert_eq!(example["operations"][0]["input"], json!({"password": "‹1›", "token": 7}));
    assert_eq!(example["operations"][1]["input"], json!({"password": "‹2›", "token": 7}));
    assert_eq!(example["operations"][2]["output"], example["operations"][0]["input"]);
}

/// One request with two calls, whose names differ only in a password.
fn logins(test: Option<&str>, passwords: [&str; 3]) -> String {
    let mut spans = Vec::new();
    for trace in 1..=20_u64 {
        for (at, password) in (1_u64..).zip(passwords) {
            let start = 1_760_000_000_000_000_000 + trace * 1_000_000_000 + at * 1_000_000;
            spans.push(json!({
                "traceId": format!("{trace:032x}"), "spanId": format!("{at:016x}"), "name": format!("login password={password}"),
                "parentSpanId": if at == 1 { String::new() } else { format!("{:016x}", 1) }, "kind": if at == 1 { 2 } else { 3 },
                "startTimeUnixNano": start.to_string(), "endTimeUnixNano": (start + if at == 1 { 9_000_000 } else { 500_000 }).to_string(),
                "attributes": Vec::from_iter(test.map(|name| attribute("test.case.name", name))),
            }));
        }
    }
    let resource = json!({"attributes": [attribute("service.name", "shop")]});
    json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": spans}]}]}).to_string()
}

#[test]
fn a_snapshot_matches_with_other_secrets_and_with_those_of_an_earlier_release() {
    for test in [None, Some("test_login[password=hunter2]")] {
        let desk = Desk::with(&[("causet.toml", "[[expect]]\nthat = 'none(failed)'\n")]);
        desk.write("run.json", logins(test, ["hunter2", "huntera", "hunterb"]));
        desk.write("rotated.json", logins(test, ["swordfish", "a1b2c3d4e5f6", "letmein"]));

        desk.run("baseline structure run.json").exits(0).omits("hunter");
        let written = desk.read("causet-structure.txt");
        assert!(written.contains("2x login password=***") && !written.contains("hunter"), "{written}");
        desk.run("gate rotated.json").exits(0);

        let earlier = match test {
            None => "version 1\nhandler shop login password=hunter2\ncalls 1x login password=huntera\ncalls 1x login password=hunterb\n\
                     order login password=huntera -> login password=hunterb\n"
                .to_owned(),
            Some(test) => format!(
                "version 3\nhandler shop login password=hunter2\nstatus 200; lines 2\n1x login password=huntera\n\
                 1x login password=hunterb\ntest {} {test}\n",
                Vec::from_iter((1..=20).map(|number| number.to_string())).join(",")
            ),
        };
        desk.write("causet-structure.txt", earlier);
        desk.run("gate run.json -v").exits(0).omits("hunter");
    }
}
