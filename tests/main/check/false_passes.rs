//! Small inputs on which a check or a gate once passed, crashed or hung although a violation was there or data was lost.

use crate::kit::Desk;
use std::ffi::OsStr;
use std::fs;

/// What a file of a case contains.
type Files = Vec<(&'static str, Vec<u8>)>;

const WRITE: &str = r#"{"process":"a","f":"write","input":1,"call":0,"return":9}"#;
const READ: &str = r#"{"process":"b","f":"read","output":7,"call":10,"return":19}"#;
const RIGHT_READ: &str = r#"{"process":"b","f":"read","output":1,"call":10,"return":19}"#;

fn lines(lines: &[&str]) -> Vec<u8> {
    lines.iter().flat_map(|line| [line.as_bytes(), b"\n"].concat()).collect()
}

fn utf_16(text: &[u8]) -> Vec<u8> {
    let text = std::str::from_utf8(text).unwrap();
    [0xfeff].into_iter().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
}

/// A line of OTLP with one span of a microsecond.
fn span(trace: u32, id: u32, parent: u32, name: &str, more: &str) -> String {
    let end = if more.contains("endTime") { "" } else { r#""endTimeUnixNano":"1700000000000001000","# };
    format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"s"}}}}]}},"scopeSpans":[{{"spans":[{{"traceId":"{trace:032x}","spanId":"{id:016x}","parentSpanId":"{}","name":"{name}","startTimeUnixNano":"1700000000000000000",{end}{more}"flags":1}}]}}]}}]}}"#,
        if parent == 0 { String::new() } else { format!("{parent:016x}") }
    )
}

/// A span in Zipkin's format that carries an operation on a register.
fn timed(id: u32, start: u32, f: &str, value: &str, host: &str) -> String {
    format!(
        r#"{{"traceId":"{id}","id":"{id}","name":"{f}","kind":"CLIENT","timestamp":{start},"duration":10,"localEndpoint":{{"serviceName":"api"}},"tags":{{"causet.op.f":"{f}","causet.op.{}":"{value}","host.name":"{host}"}}}}"#,
        if f == "read" { "output" } else { "input" }
    )
}

/// The attributes of an operation on an object.
fn operation(f: &str, field: &str, value: u32) -> String {
    format!(
        r#""attributes":[{{"key":"causet.op.f","value":{{"stringValue":"{f}"}}}},{{"key":"causet.op.{field}","value":{{"intValue":"{value}"}}}}],"#
    )
}

const FAILED: &str = r#""status":{"code":2},"#;

/// `count` traces of one span.
fn good(count: u32) -> Vec<u8> {
    (1..=count).flat_map(|id| (span(id, id, 0, "op", "") + "\n").into_bytes()).collect()
}

fn gate(asks: &str) -> (&'static str, Vec<u8>) {
    ("causet.toml", format!("[traces]\ninputs = [\"t\"]\n{asks}").into_bytes())
}

const ERRORS: &str = "[[expect]]\nthat = \"errors.rate < 1%\"\n";
const OPERATIONS: &str = "[[check]]\nmodel = \"register\"\n";
const CHECK: &[&str] = &["check", "h", "--model", "register"];

/// A name, the arguments, the files, the exit code, and a part of what is printed.
type Case = (&'static str, &'static [&'static str], Files, i32, &'static str);

fn history_cases() -> Vec<Case> {
    let both = lines(&[WRITE, READ]);
    let with_field = String::from_utf8(both.clone()).unwrap().replace('{', r#"{"resource":"db","#).into_bytes();
    let null = READ.replace('7', "null");
    let misnamed = lines(&[WRITE, READ]).iter().map(|byte| *byte as char).collect::<String>();
    let misnamed = misnamed.replace("\"return\"", "\"status\":\"ok\",\"till\"").into_bytes();
    vec![
        (
            "a history in UTF-16",
            CHECK,
            vec![("h/a.jsonl", lines(&[WRITE])), ("h/b.jsonl", utf_16(&both))],
            1,
            "violated",
        ),
        ("a history named like documentation", CHECK, vec![("h/README.md", both.clone())], 1, "violated"),
        (
            "a history with a field of another format",
            CHECK,
            vec![("h/b.jsonl", with_field)],
            3,
            "the property is violated",
        ),
        (
            "files of unknown format",
            &["check", "h", "--model", "register", "-q"],
            vec![("h/a.jsonl", lines(&[WRITE])), ("h/b.br", vec![7; 9]), ("h/c.br", vec![7; 9])],
            2,
            "error: h/b.br, h/c.br: unknown format; --ignore GLOB omits files that are not inputs",
        ),
        (
            "a file that is ignored",
            &["check", "h", "--model", "register", "--ignore", "*.br"],
            vec![
                ("h/a.jsonl", lines(&[WRITE, RIGHT_READ])),
                ("h/b.br", vec![7; 9]),
                ("h/README.md", b"# How these were recorded\n".to_vec()),
                ("h/.x", vec![7]),
            ],
            0,
            "2 files ignored: h/README.md (README*), h/b.br (*.br)",
        ),
        (
            "a file that the configuration ignores",
            CHECK,
            vec![
                ("h/a.jsonl", lines(&[WRITE, RIGHT_READ])),
                ("h/old/b.br", vec![7; 9]),
                ("causet.toml", b"ignore = \"old\"\n".to_vec()),
            ],
            0,
            "ignored",
        ),
        (
            "a rotated history",
            CHECK,
            vec![("h/h.jsonl.1", lines(&[WRITE])), ("h/h.jsonl", lines(&[&null]))],
            1,
            "violated",
        ),
        ("operations that ended at no time", CHECK, vec![("h/h.jsonl", misnamed)], 2, "nothing could be read"),
        (
            "conversion of a damaged history",
            &["convert", "h", "--to", "jsonl=clean.jsonl"],
            vec![("h/h.jsonl", lines(&[WRITE, &READ[..40]]))],
            3,
            "what could not be read is missing",
        ),
        (
            "a report over an input",
            &["check", "h", "--report", "json=h/h.jsonl"],
            vec![("h/h.jsonl", both.clone())],
            2,
            "a report would overwrite data",
        ),
        (
            "a conversion over an input",
            &["convert", "h", "--to", "jsonl=h/h.jsonl"],
            vec![("h/h.jsonl", both)],
            2,
            "is an input",
        ),
    ]
}

fn trace_cases() -> Vec<Case> {
    const GATE: &[&str] = &["gate"];
    let failed = lines(&[&span(99, 99, 0, "op", FAILED)]);
    let hung = [span(1, 1, 0, "root", ""), span(1, 2, 1, "hung", r#""endTimeUnixNano":"0","#)].join("\n").into_bytes();
    let orphan = [span(5000, 5001, 0, "root", ""), span(5000, 5003, 5002, "leaf", "")].join("\n").into_bytes();
    let (write, read) =
        (span(1, 1, 0, "w", &operation("write", "input", 1)), span(2, 2, 0, "r", &operation("read", "output", 7)));
    let dropped = span(
        1,
        1,
        0,
        "r",
        r#""droppedAttributesCount":2,"attributes":[{"key":"causet.op.f","value":{"stringValue":"read"}}],"#,
    );
    let lost_operation = [write.clone(), span(2, 3, 2, "below a read that is lost", "")].join("\n").into_bytes();
    let slow = "[[expect]]\nthat = 'none(duration > \"1ms\")'\n";
    let tagged = span(1, 1, 0, "op", r#""attributes":[{"key":"http.route","value":{"stringValue":"/"}}],"#);
    vec![
        (
            "copies of the good traces",
            GATE,
            vec![
                gate(ERRORS),
                ("t/a.jsonl", good(49)),
                ("t/b.jsonl", failed),
                ("t/c.jsonl", good(49)),
                ("t/d.jsonl", good(49)),
            ],
            1,
            "errors.rate is 2 %",
        ),
        (
            "a lost span between a root and its grandchild",
            GATE,
            vec![gate(ERRORS), ("t/a.jsonl", orphan.clone())],
            3,
            "1 span is missing",
        ),
        (
            "a lost span that can't change the result",
            GATE,
            vec![gate(ERRORS), ("t/a.jsonl", [good(900), orphan.to_vec()].concat())],
            0,
            "holds",
        ),
        (
            "a lost span, accepted",
            GATE,
            vec![gate(&format!("incomplete = \"warn\"\n{ERRORS}")), ("t/a.jsonl", orphan)],
            0,
            "holds",
        ),
        ("a span that never ended", GATE, vec![gate(slow), ("t/a.jsonl", hung.clone())], 3, "have not ended"),
        ("the status of a span that never ended", GATE, vec![gate(ERRORS), ("t/a.jsonl", hung)], 3, "have not ended"),
        (
            "an attribute that is misspelled",
            GATE,
            vec![
                gate("[[expect]]\nthat = 'none(attribute(\"http.rout\") == \"/\")'\n"),
                ("t/a.jsonl", lines(&[&tagged])),
            ],
            2,
            "did you mean `http.route`?",
        ),
        (
            "damaged traces with operations, accepted for expectations",
            GATE,
            vec![gate(&format!("incomplete = \"warn\"\n{OPERATIONS}")), ("t/a.jsonl", lines(&[&write, &read[..300]]))],
            3,
            "missing-data",
        ),
        (
            "a read whose output was dropped",
            GATE,
            vec![gate(OPERATIONS), ("t/a.jsonl", lines(&[&dropped]))],
            3,
            "missing-data",
        ),
        (
            "a lost span that may carry an operation",
            &["check", "t"],
            vec![("t/a.jsonl", lost_operation)],
            3,
            "is missing",
        ),
        (
            "a violated history among the traces",
            GATE,
            vec![gate(OPERATIONS), ("t/a.jsonl", lines(&[&write])), ("t/h.jsonl", lines(&[WRITE, READ]))],
            3,
            "not checked",
        ),
        (
            "workflow commands in a status",
            GATE,
            vec![
                gate(ERRORS),
                ("t/a.jsonl", lines(&[&span(1, 1, 0, "op", r###""status":{"code":"##[set-output name=x]y"},"###)])),
            ],
            2,
            "# #[set-output",
        ),
    ]
}

/// Findings about spans that are not there.
fn order_cases() -> Vec<Case> {
    const CAUSAL: &[&str] =
        &["check", "h", "--model", "register", "--model-option", "initial=null", "--order", "causal"];
    const SEQUENTIAL: &[&str] =
        &["check", "h", "--model", "register", "--model-option", "initial=null", "--property", "sequential"];
    let write = timed(1, 10, "write", "1", "h1");
    let stale = |host| lines(&[&timed(2, 20, "read", "null", host), &write]);
    let orphan = span(9, 9, 8, "x", "");
    vec![
        ("a stale read that stands first", CAUSAL, vec![("h", stale("h1"))], 1, "violated"),
        ("operations of two hosts, in causal order", CAUSAL, vec![("h", stale("h2"))], 0, "holds"),
        ("operations of two hosts, by process", SEQUENTIAL, vec![("h", stale("h2"))], 0, "holds"),
        (
            "operations of traces with a missing span",
            &["convert", "h", "--to", "jsonl=o"],
            vec![("h", lines(&[&span(1, 1, 0, "w", &operation("write", "input", 1)), &orphan]))],
            3,
            "missing",
        ),
    ]
}

fn finding_cases() -> Vec<Case> {
    const GATE: &[&str] = &["gate"];
    let root = span(1, 1, 0, "root", "");
    let orphan = lines(&[&root, &span(1, 3, 2, "leaf", "")]);
    let hung = lines(&[&root, &span(1, 2, 1, "hung", r#""endTimeUnixNano":"0","#)]);
    let failed = lines(&[&root, &span(1, 3, 2, "leaf", FAILED)]);
    let expect = "[[expect]]\nthat = 'findings(\"error-status\") == 0'\n";
    let fail_on = "[analyze]\nfail-on = \"high\"\n";
    let accepted = format!("incomplete = \"warn\"\n{expect}{fail_on}");
    let case = |name, asks: &str, bytes: &Vec<u8>, code, text| {
        (name, GATE, vec![gate(asks), ("t/a.jsonl", bytes.clone())], code, text)
    };
    vec![
        case("a lost span that may have failed", expect, &orphan, 3, "1 span is missing"),
        case("an open span that may have failed", expect, &hung, 3, "have not ended"),
        case("a lost span that may have a finding", fail_on, &orphan, 3, "1 span is missing"),
        case("an open span that may have a finding", fail_on, &hung, 3, "1 span has no known duration"),
        case("a finding beside a lost span", fail_on, &failed, 1, "error-status"),
        case("findings about lost spans, accepted", &accepted, &orphan, 0, "holds"),
    ]
}

/// What hides a stale read or a failed call: other names, missing fields, an empty side.
fn hidden_histories() -> Vec<Case> {
    const SECOND: &str = r#"{"process":"a","f":"write","input":2,"call":10,"return":19}"#;
    const STALE: &str = r#"{"process":"b","f":"read","output":1,"call":20,"return":29}"#;
    let late = SECOND.replace("return", "returned");
    let unread = STALE.replace("output", "seen");
    let event = |process: u32, kind: &str, value: &str| {
        format!(r#"{{"process":{process},"type":"{kind}","f":"txn","value":{value}}}"#)
    };
    let transactions = [
        event(0, "invoke", r#"[["append",1,1],["append",2,1]]"#),
        event(0, "ok", r#"[["append",1,1],["append",2,1]]"#),
        event(1, "invoke", r#"[["r",1,null],["r",2,null]]"#),
        event(1, "ok", r#"[["r",1,[1]]]"#),
    ];
    let violated = lines(&[WRITE, SECOND, STALE]);
    let case = |name, bytes: Vec<u8>, code, text| (name, CHECK, vec![("h/h.jsonl", bytes)], code, text);
    vec![
        case("a return under another name", lines(&[WRITE, &late, STALE]), 3, "expected `return`, found `returned`"),
        case("an output under another name", lines(&[WRITE, SECOND, &unread]), 3, "`seen`"),
        case(
            "an output under a usual name",
            lines(&[WRITE, SECOND, &STALE.replace("output", "result")]),
            1,
            "`result`",
        ),
        case("no response at all", lines(&[r#"{"process":1,"type":"invoke","f":"read"}"#]), 4, "empty"),
        (
            "a transaction without a read that was called",
            &["check", "h", "--property", "serializable"],
            vec![("h/h.jsonl", transactions.join("\n").into_bytes())],
            3,
            "expected the operations of the call",
        ),
        (
            "an empty directory beside a good history",
            &["check", "h", "e", "--model", "register"],
            vec![("h/h.jsonl", lines(&[WRITE, RIGHT_READ])), ("e/.x", vec![7])],
            4,
            "e (empty folder)",
        ),
        (
            "a named file that the configuration ignores",
            &["check", "h/v.jsonl", "--model", "register"],
            vec![("h/v.jsonl", violated), ("causet.toml", b"ignore = \"v*\"\n".to_vec())],
            1,
            "violated",
        ),
    ]
}

fn hidden_spans() -> Vec<Case> {
    const GATE: &[&str] = &["gate"];
    let fast = "[[expect]]\nthat = 'none(duration > \"1ms\")'\n";
    let unstarted = span(99, 99, 0, "op", "").replace("startTime", "beginTime");
    let backward = span(99, 99, 0, "op", r#""endTimeUnixNano":"1600000000000000000","#);
    let cut = span(99, 99, 0, "op", FAILED);
    let damaged = [good(49), cut.as_bytes()[..250].to_vec()].concat();
    let via = String::from_utf8(good(49)).unwrap();
    let via = via.replace(r#""attributes":["#, r#""attributes":[{"key":"via","value":{"stringValue":"b"}},"#);
    let anonymous = span(2, 2, 0, "r", &operation("read", "output", 7)).replace("causet.op.f", "x");
    let operations = lines(&[&span(1, 1, 0, "w", &operation("write", "input", 1)), &anonymous]);
    let read = span(2, 2, 0, "r", &operation("read", "output", 1));
    let written = lines(&[&span(1, 1, 0, "w", &operation("write", "input", 1)), &read]);
    let misspelled = format!("{OPERATIONS}[[extract.rule]]\nspan = \"raed\"\nf = \"read\"\noutput = \"{{v}}\"\n");
    let optional = format!("{misspelled}optional = true\n");
    let tagged = span(1, 1, 0, "op", r#""attributes":[{"key":"http.request.method","value":{"stringValue":"GET"}}],"#);
    let twice = span(1, 1, 0, "op", r#""status":{"code":2},"status":{},"#);
    let traces =
        |name, asks: &str, bytes: Vec<u8>, code, text| (name, GATE, vec![gate(asks), ("t/a.jsonl", bytes)], code, text);
    let two = b"[traces]\ninputs = [\"t\", \"e.jsonl\"]\n[[expect]]\nthat = \"errors.count == 0\"\n".to_vec();
    vec![
        traces("a span without a start", fast, [good(9), unstarted.into_bytes()].concat(), 3, "could change this"),
        traces("a span that ends before its start", fast, [good(9), backward.into_bytes()].concat(), 3, "could change"),
        traces("copies by another collector", ERRORS, [good(49), via.into(), cut.clone().into()].concat(), 1, "2 %"),
        traces("an operation without its name", OPERATIONS, operations, 3, "no `causet.op.f`"),
        traces("a misspelled rule for operations", &misspelled, written.clone(), 3, "no span matches"),
        traces("operations that may be absent", &optional, written, 0, "holds"),
        traces("violations without a check", "[[expect]]\nthat = \"violations == 0\"\n", good(1), 2, "there is none"),
        traces(
            "an attribute by its old name",
            "[[expect]]\nthat = 'none(attribute(\"http.method\") == \"GET\")'\n",
            lines(&[&tagged]),
            1,
            "expected none",
        ),
        traces("a status that is replaced", ERRORS, lines(&[&twice]), 3, "a repeated field"),
        (
            "an empty file among the traces",
            GATE,
            vec![("causet.toml", two), ("t", good(9)), ("e.jsonl", vec![])],
            4,
            "empty",
        ),
        (
            "a comparison with nothing",
            &["diff", "a", "b", "--fail-on", "low"],
            vec![("a", good(9)), ("b", vec![])],
            4,
            "",
        ),
        (
            "findings in damaged traces",
            &["analyze", "t", "--fail-on", "low"],
            vec![("t", damaged.clone())],
            3,
            "unreadable",
        ),
        ("conversion of damaged traces", &["convert", "t", "--to", "parquet=p"], vec![("t", damaged)], 3, "is missing"),
    ]
}

#[test]
fn nothing_that_is_lost_or_unknown_is_a_pass() {
    let mut wrong = Vec::new();
    let groups = [history_cases(), trace_cases(), order_cases(), finding_cases(), hidden_histories(), hidden_spans()];
    for (name, arguments, files, code, text) in groups.into_iter().flatten() {
        let ran = Desk::with(&files).run(arguments);
        if ran.code != code || !ran.text.contains(text) || ran.text.contains("##[") {
            wrong.push(format!("{name}: expected exit {code} and {text:?} from {ran}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[cfg(unix)]
#[test]
fn names_that_are_not_utf_8_are_files_of_their_own() {
    use std::os::unix::ffi::OsStrExt;
    let folder = Desk::new();
    fs::write(folder.join(OsStr::from_bytes(b"\xe4.jsonl")), lines(&[WRITE])).unwrap();
    fs::write(folder.join(OsStr::from_bytes(b"\xf6.jsonl")), lines(&[WRITE, READ])).unwrap();
    folder.run("check . --model register").exits(1);
}

/// Inputs that took minutes or gigabytes.
#[test]
#[ignore = "slow"]
fn nothing_small_takes_long_or_fills_the_memory() {
    let hosts = 20_000;
    let mut clock: String = (0..hosts).map(|host| format!("h{host} {{\"h{host}\":1}}\nx\n")).collect();
    let all: Vec<String> = (0..hosts).map(|host| format!("\"h{host}\":1")).collect();
    clock += &format!("z {{{},\"z\":1}}\nall\n", all.join(","));
    let regex = r"(?<host>(?:(?:x|[a-w]|[b-y]){0,90}){0,90}[^x]) (?<clock>\{.*\})\n(?<event>.*)";
    let own_regex = format!("{regex}\n\n{}", "x".repeat(200_000));
    for (name, bytes, code) in [("a clock of many hosts", clock, 0), ("a log with its own regex", own_regex, 2)] {
        Desk::with(&[("a.log", bytes)]).run("analyze a.log -q --timeout 60s").assert_exit(&[code], name);
    }
}
