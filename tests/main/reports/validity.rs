//! Validates reports: SARIF and JUnit by their schemas, Markdown and annotations by their limits, HTML in a browser.

use crate::analyze::overview::on_a_terminal;
use crate::kit::{Desk, Launch, attribute, causet, otlp_line, report, skip_without};
use crate::public_data;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::process::Command;

/// Runs with every possible outcome.
const RUNS: [&[&str]; 8] = [
    &["gate", "--config", "testdata/gate/holds.toml"],
    &["gate", "--config", "testdata/gate/violated.toml"],
    &["gate", "--config", "testdata/gate/unknown.toml"],
    &["gate", "--config", "testdata/gate/empty.toml"],
    &["check", "testdata/histories/generated", "testdata/cli/input"],
    &["analyze", "testdata/traces/otlp", "testdata/cli/input/errors.json", "--fail-on", "low"],
    &["analyze", "testdata/cli/input/nothing.json", "no-such-file"],
    &["analyze", "testdata/traces/otlp/sample.jsonl", "--trace-id", "5b8efff798038103d269b633813fc60c", "--limit", "2"],
];

#[test]
fn sarif_is_what_its_schema_says() {
    let Some(schema) = public_data::path("public/schemas/sarif-2.1.0.json") else { return };
    let schema: Value = serde_json::from_slice(&std::fs::read(schema).unwrap()).unwrap();
    let schema = jsonschema::validator_for(&schema).unwrap();
    for arguments in RUNS {
        let log: Value = serde_json::from_str(&report(arguments, "sarif")).unwrap();
        let errors: Vec<String> = schema.iter_errors(&log).map(|error| error.to_string()).collect();
        assert_eq!(errors, Vec::<String>::new(), "{arguments:?}");
    }
}

#[test]
fn a_value_is_no_link_in_sarif() {
    let history = r#"{"process":1,"f":"write","input":"a","call":1,"return":2}
{"process":1,"f":"read","output":"[click](https://example.com)","call":3,"return":4}"#;
    let sarif = Desk::with(&[("h.jsonl", history)]).run("check h.jsonl --report sarif").exits(1).stdout;
    let sarif: Value = serde_json::from_str(&sarif).unwrap();
    let text = sarif["runs"][0]["results"][0]["message"]["text"].as_str().unwrap();
    assert!(text.contains(r"\[click\](") && !text.contains("click]("), "{text}");
}

#[test]
fn sarif_has_the_required_properties_and_locates_its_results() {
    for arguments in RUNS {
        let text = report(arguments, "sarif");
        assert_eq!(report(arguments, "sarif").replace(char::is_numeric, ""), text.replace(char::is_numeric, ""));
        let log: Value = serde_json::from_str(&text).unwrap();
        let driver = &log["runs"][0]["tool"]["driver"];
        assert_eq!((log["version"].as_str(), driver["name"].as_str()), (Some("2.1.0"), Some("causet")));
        for result in log["runs"][0]["results"].as_array().unwrap() {
            assert!(result["message"]["text"].is_string(), "{result}");
            assert!(["none", "note", "warning", "error"].iter().any(|level| result["level"] == *level), "{result}");
            assert!(driver["rules"].as_array().unwrap().iter().any(|rule| rule["id"] == result["ruleId"]), "{result}");
        }
    }
    let log: Value = serde_json::from_str(&report(RUNS[1], "sarif")).unwrap();
    let results = log["runs"][0]["results"].as_array().unwrap();
    let by_rule = |rule: &str| results.iter().find(|result| result["ruleId"] == rule).unwrap();
    let place = |result: &Value| {
        let place = &result["locations"][0]["physicalLocation"];
        format!("{}:{}", place["artifactLocation"]["uri"].as_str().unwrap(), place["region"]["startLine"])
    };
    assert_eq!(place(by_rule("error-status")), "testdata/gate/bad.jsonl:3");
    assert_eq!(place(by_rule("linearizable")), "testdata/cli/input/register.jsonl:7");
    assert_eq!(place(by_rule("expectation")), "testdata/gate/violated.toml:7");
    let logical = &by_rule("error-status")["locations"][0]["logicalLocations"][0]["fullyQualifiedName"];
    assert_eq!(logical, "payment/charge card/0000000000000033");
    let rules = log["runs"][0]["tool"]["driver"]["rules"].as_array().unwrap();
    assert!(rules.iter().any(|rule| rule["id"] == "error-status" && rule["help"]["text"].is_string()));
}

/// A store with one file, named after a time. It has failed calls of three operations, a stale read and a damaged line.
fn project_recorded_at(minute: u64) -> Desk {
    let span = |at: u64, name: &str, status: u8, attributes: &[Value]| {
        let (id, start) = (100 * minute + at + 1, (1_700_000_000 + 60 * minute + at) * 1_000_000_000);
        json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": name, "kind": 2, "attributes": attributes,
            "startTimeUnixNano": start, "endTimeUnixNano": start + 1_000_000, "status": {"code": status},
        })
    };
    let mut spans = Vec::from_iter((0..30).map(|at| span(at, ["pay", "mail", "ship"][at as usize % 3], 2, &[])));
    for (at, [function, side, value]) in
        (30..).zip([["write", "input", "1"], ["write", "input", "2"], ["read", "output", "1"]])
    {
        let pairs = [("f", function), ("key", "x"), (side, value), ("process", "client")];
        spans.push(span(at, function, 0, &pairs.map(|(key, value)| attribute(&format!("causet.op.{key}"), value))));
    }

    let config = "[traces]\ninputs = 'store'\n[analyze]\nfail-on = 'low'\n[[check]]\nname = 'kv'\n\
                  [[suppress]]\nrule = 'error-status'\noperation = 'ship'\nreason = 'known'\n";
    let folder = Desk::with(&[("causet.toml", config)]);
    let lines = otlp_line(&[("service.name", json!("api"))], &spans) + "{\"resourceSpans\":[{\n";
    folder.write(format!("store/traces-2027-01-05T14-{minute}-00.000.jsonl"), lines);
    folder
}

#[test]
fn ci_systems_can_follow_the_results_of_a_store() {
    let [first, second] = [10, 11].map(|minute| {
        let folder = project_recorded_at(minute);
        let junit = folder.run("gate --report junit").exits(1).stdout;
        let tests = junit.split("<testcase ").skip(1).map(|case| case.split(" time=").next().unwrap().to_owned());

        let log = folder.run("gate --report sarif").exits(1).json();
        let (run, mut alerts) = (&log["runs"][0], BTreeSet::new());
        assert!(run.get("automationDetails").is_none());
        for rule in run["tool"]["driver"]["rules"].as_array().unwrap() {
            assert!(rule["fullDescription"]["text"].is_string() && rule["help"]["text"].is_string(), "{rule}");
        }
        for result in run["results"].as_array().unwrap() {
            assert!(result["suppressions"].is_array(), "{result}");
            assert_eq!(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], "causet.toml");
            let hash = result["partialFingerprints"]["primaryLocationLineHash"].as_str().unwrap();
            assert!(alerts.insert(hash.to_owned()), "{result}");
        }
        (Vec::from_iter(tests), alerts)
    });
    assert_eq!(first, second);
    assert!(first.0.iter().any(|test| test.contains("name=\"store linearizable")) && first.1.len() >= 5, "{first:?}");
}

#[test]
fn junit_is_what_its_schema_says() {
    // Without the schema, xmllint checks that the report is well-formed.
    let schema = public_data::path("public/schemas/junit-10.xsd");
    for arguments in RUNS {
        let text = report(arguments, "junit");
        assert!(text.starts_with("<?xml") && text.ends_with("</testsuites>\n"));
        if crate::lacks(&["xmllint"]) {
            break;
        }
        let mut xmllint = Command::new("xmllint");
        xmllint.args(schema.iter().flat_map(|schema| ["--schema".as_ref(), schema.as_os_str()]));
        xmllint.args(["--noout", "-"]).fed(&text).assert_exit(&[0], (arguments, &text));
    }
    let text = report(RUNS[1], "junit");
    assert!(
        text.contains("<failure type=\"violated\" message=\"no charge without a reservation: 1 of 3 traces"),
        "{text}"
    );
    let text = report(&["check", "testdata/histories/generated/kv/violated.txt", "--model", "kv"], "junit");
    assert!(text.contains("violated.txt linearizable kv\" time="), "{text}");
    assert!(text.contains("message=\"lost write to &quot;fig&quot;: "), "{text}");
}

#[test]
fn annotations_come_before_the_summary_or_the_summary_goes_to_its_file() {
    let text = report(RUNS[1], "github");
    assert!(text.starts_with("::error file="), "{text}");
    assert!(text.contains("\n## ❌ causet gate: violated\n"), "{text}");
    let path = Desk::vacant("summary.md");
    causet(RUNS[1]).args(["--report", "github"]).env("GITHUB_STEP_SUMMARY", &path).ran().omits("##");
    assert!(std::fs::read_to_string(&path).unwrap().starts_with("## ❌ causet gate: violated\n"));
}

/// The console messages of a browser that opens the page; `None` without a browser.
fn console(page: &str, name: &str) -> Option<Vec<String>> {
    let (_, said) = open(page, name)?;
    Some(said.lines().filter(|line| line.contains("CONSOLE")).map(str::to_owned).collect())
}

/// Opens a page; returns its DOM and the browser's messages, or `None` without a browser.
fn open(page: &str, name: &str) -> Option<(String, String)> {
    let folder = Desk::new();
    let path = folder.write(format!("{name}.html"), page);
    for browser in ["chromium", "chromium-browser", "google-chrome"] {
        let run = Command::new(browser)
            .args(["--headless", "--no-sandbox", "--disable-gpu", "--enable-logging=stderr", "--dump-dom"])
            .args(["--host-resolver-rules=MAP * ~NOTFOUND", "--virtual-time-budget=5000"])
            .args([format!("--user-data-dir={}", folder.path("profile")), format!("file://{path}")])
            .output();
        let Ok(output) = run else { continue };
        let [dom, said] = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        assert!(dom.contains("</html>"), "{browser} opened nothing: {said}");
        return Some((dom, said));
    }
    assert!(!crate::is_required("chromium"), "CAUSET_SERVERS has chromium, but it is not installed");
    None
}

#[test]
fn the_page_opens_without_an_error_and_without_a_request() {
    // The page forbids all requests. To be sure that the browser would report one, this page tries one.
    let policy = "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'";
    let control = format!(
        "<!doctype html><html><head>{policy}\"></head><body><img src=\"http://example.invalid/x.png\"></body></html>"
    );
    let control = control.as_str();
    let Some(said) = console(control, "control") else {
        public_data::skipped("there is no Chromium here to open the page in");
        return;
    };
    assert!(!said.is_empty(), "the browser tells nothing of a request that fails");
    for (at, arguments) in [RUNS[1], RUNS[4], RUNS[5], RUNS[7]].into_iter().enumerate() {
        let page = report(arguments, "html");
        assert!(page.contains(policy));
        assert_eq!(console(&page, &format!("page-{at}")), Some(Vec::new()), "{arguments:?}");
    }
}

/// At every width, nothing is outside the window, and the failed operation is inside.
#[test]
fn the_page_fits_from_a_telephone_to_a_wall() {
    let measure = "<script>{const failed = [...document.querySelectorAll('.x + text')].map(x => x.getBoundingClientRect());\
                   top.document.title += ['', innerWidth, document.documentElement.scrollWidth, failed.length,\
                   Math.min(0, ...failed.map(x => x.left)), Math.max(0, ...failed.map(x => x.right))].join(' ')}</script></main>";
    let runs = [&["check", "testdata/histories/generated/kv", "--model", "kv"][..], RUNS[1], RUNS[5], RUNS[7]];
    for (at, arguments) in runs.into_iter().enumerate() {
        // The page forbids other scripts than its own.
        let page = report(arguments, "html").replace("Content-Security-Policy", "x").replace("</main>", measure);
        let page = page.replace('&', "&amp;").replace('"', "&quot;");
        let frame =
            |width| format!("<iframe style=\"border:0\" width=\"{width}\" height=\"800\" srcdoc=\"{page}\"></iframe>");
        let frames = [360, 1280, 3840].map(frame).concat();
        let Some((dom, _)) = open(&format!("<html><title></title>{frames}</html>"), &format!("width-{at}")) else {
            public_data::skipped("there is no Chromium here to open the page in");
            return;
        };
        let title = dom.split_once("<title>").unwrap().1.split_once("</title>").unwrap().0;
        let numbers: Vec<f64> = title.split_whitespace().map(|number| number.parse().unwrap()).collect();
        assert_eq!(numbers.len(), 15, "{arguments:?}: {title}");
        for frame in numbers.chunks(5) {
            let [inner, scroll, failed, left, right] = frame[..] else { unreachable!() };
            assert!(scroll <= inner && left >= 0.0 && right <= inner, "{arguments:?}: {title}");
            assert!(at > 0 || failed > 0.0, "{arguments:?} has no failed operation");
        }
    }
}

#[test]
fn the_page_is_well_formed_small_and_loads_nothing() {
    for arguments in RUNS {
        let page = report(arguments, "html");
        assert!(page.starts_with("<!doctype html>") && page.ends_with("</html>\n"));
        for loads in [" src=", "url(", "@import", "<iframe", "fetch("] {
            assert!(!page.contains(loads), "{arguments:?}: {loads}");
        }
        assert!(page.len() < 5 << 20);
        for element in ["table", "section", "details", "div", "svg", "ul", "li", "tr", "span", "g"] {
            let opened = page.matches(&format!("<{element}>")).count() + page.matches(&format!("<{element} ")).count();
            assert_eq!(opened, page.matches(&format!("</{element}>")).count(), "{element}");
        }
    }
    let page = report(RUNS[1], "html");
    assert!(page.contains("prefers-color-scheme:dark") && page.contains("<svg "), "{page}");
    assert!(page.contains("has no span of <code>stock</code>"), "{page}");
}

#[test]
fn the_page_shows_the_trace_that_was_asked_for_and_every_picture_tells_the_filters() {
    let page = report(RUNS[7], "html");
    for part in [
        "<h3>Trace <code>5b8efff798038103d269b633813fc60c</code></h3>\n<p>1.00 s, 3 spans, 1 error<br>2018-12-13 14:51:00 UTC</p>",
        "checkout POST /checkout <span class=\"error\">✗</span></td>",
        "<td class=\"dim\">declined ✗<br>→ link to span 000000000000000b of trace 0000000000000000000000000000000a, not in the data",
        "<td class=\"num\">1.00 s</td><td class=\"num\">200 ms</td><td><svg ",
        // The critical path has its own color, failed spans keep the color of errors, and the legend shows both.
        "<rect class=\"wb\" x=\"100\" y=\"0\" width=\"800\" height=\"10\"/><rect class=\"wc\" x=\"100\" y=\"0\" width=\"800\"",
        "<rect class=\"wx\" x=\"0\" y=\"0\" width=\"1000\" height=\"10\"/><rect class=\"wf\" x=\"0\" y=\"0\" width=\"100\"",
        "<rect class=\"wf\" width=\"2\" height=\"1\"/></svg>failed, on the critical path",
        ".wc{fill:var(--path)}.wx{fill:var(--bad);opacity:.4}.wf{fill:var(--bad)}",
        "<p class=\"dim\">showing 2 of 3</p>",
        "<td>checkout charge</td><td class=\"num\" data-l=\"time\">800 ms</td><td class=\"num\" data-l=\"share\">80 %</td>",
    ] {
        assert!(page.contains(part), "{part}\n{page}");
    }
    assert!(!report(RUNS[5], "html").contains("<h3>Trace "));
    let account = "trace-id 5b8efff798038103d269b633813fc60c: 3 of 4 spans in 1 of 2 traces; rows omitted by --limit: 1 of operations, 1 of trace";
    for format in ["html", "svg"] {
        assert!(report(RUNS[7], format).contains(account), "{format}");
    }
}

/// Every format begins with the findings, the most severe first, and has no verdict unless one was requested.
#[test]
fn findings_lead_and_what_was_not_asked_has_no_verdict() {
    let failing = ["analyze", "testdata/traces/otlp/sample.jsonl"];
    let run = |more: &[&str], format: &str| report(&[&failing, more].concat(), format);
    let json: Value = serde_json::from_str(&run(&[], "json")).unwrap();
    let headline = json["headline"].as_str().unwrap();
    assert_eq!((&json["verdict"], headline), (&Value::Null, "2 findings, 1 high"));
    assert!(run(&[], "ndjson").contains(&format!("\"verdict\":null,\"headline\":\"{headline}\"")));
    assert!(run(&[], "text").starts_with(&format!("{headline}\n")));
    let page = run(&[], "html");
    assert!(page.contains(&format!("<title>causet analyze: {headline}</title>")), "{page}");
    assert!(
        page.split("<h3>").nth(1).unwrap().starts_with("<span class=\"high\">high</span> error-status: "),
        "{page}"
    );
    assert!(run(&[], "github").contains(&format!("\n## causet analyze: {headline}\n")));
    assert!(run(&[], "github").starts_with("::error file=testdata/traces/otlp/sample.jsonl,line="));
    assert!(run(&[], "junit").contains(&format!("<property name=\"summary\" value=\"{headline}\"/>")));
    let sarif: Value = serde_json::from_str(&run(&[], "sarif")).unwrap();
    let log = &sarif["runs"][0];
    assert_eq!(
        (&log["properties"]["summary"], &log["results"][0]["level"]),
        (&json["headline"], &Value::from("error"))
    );
    for format in ["json", "text", "html", "github", "junit", "sarif"] {
        let text = run(&[], format);
        assert!(!text.contains("holds:") && !text.contains("not count") && !text.contains("not fail"), "{text}");
    }
    // With `--fail-on`, there is a verdict.
    for (threshold, verdict) in [("high", "violated"), ("critical", "holds")] {
        let json: Value = serde_json::from_str(&run(&["--fail-on", threshold], "json")).unwrap();
        assert_eq!(
            (&json["verdict"], &json["headline"]),
            (&Value::from(verdict), &Value::from(format!("{verdict}: {headline}")))
        );
    }
    assert!(run(&["--fail-on", "critical"], "junit").contains("does not fail the gate: "));
}

/// Text is only shortened on a terminal.
#[test]
fn names_and_messages_are_whole_unless_there_is_a_terminal() {
    let [service, name, message] =
        ["service", "operation", "message"].map(|word| format!("{word}-{}-end", "x".repeat(150)));
    let span = format!(
        r#"{{"traceId":"0000000000000000000000000000000a","spanId":"000000000000000a","name":"{name}","startTimeUnixNano":"1700000000000000000","endTimeUnixNano":"1700000001000000000","status":{{"code":2,"message":"{message}"}}}}"#
    );
    let text = format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}}]}},"scopeSpans":[{{"spans":[{span}]}}]}}]}}"#
    );
    let desk = Desk::new();
    let path = &*desk.write("long-names.json", text);
    for (more, verbosity) in [(&[][..], 0), (&["--trace-id", "a"][..], 0), (&["-v"][..], 1)] {
        let arguments = [&[path], more].concat();
        let piped = causet("analyze").args(&arguments).env("COLUMNS", "80").env("LINES", "24").ran().stdout;
        assert!(!piped.contains('…'), "{piped}");
        for whole in [&service, &name, &message] {
            assert!(piped.contains(whole.as_str()), "{whole} in {piped}");
        }
        let narrow = on_a_terminal(&arguments, (80, 24), verbosity);
        // With `-v`, messages are complete.
        assert!(narrow.contains('…') && (verbosity == 1 || !narrow.contains(&name)), "{narrow}");
    }
}

/// The limit applies to tables. Gates, files and comparisons get all findings.
#[test]
fn no_limit_takes_a_finding_from_a_machine() {
    let run = |more: &[&str], format: &str| {
        report(&[&["analyze", "testdata/traces/otlp/sample.jsonl", "--fail-on", "low"], more].concat(), format)
    };
    let limit = &["--limit", "1"][..];
    for (format, mark) in [
        ("json", "\"rule\":"),
        ("ndjson", "\"rule\":"),
        ("junit", "<testcase "),
        ("sarif", "\"ruleId\":"),
        ("github", "::error "),
    ] {
        assert_eq!(run(limit, format).matches(mark).count(), 2, "{format}");
        assert_eq!(run(&[], format).matches(mark).count(), 2, "{format}");
    }
    let text = run(limit, "text");
    assert!(text.contains(" F-1 high") && !text.contains(" F-2 ") && text.contains("… and 1 more"), "{text}");
    assert_eq!(serde_json::from_str::<Value>(&run(limit, "json")).unwrap()["filtered"]["rows"]["operations"], 3);
}

#[test]
fn a_page_of_hostile_names_stays_a_page() {
    let path = Desk::vacant("history.jsonl");
    let evil = "</svg></script><script>alert(1)</script>\\u2028";
    let mut text = String::new();
    for key in 0..300 {
        let line = |output: &str, f: &str, input: &str, call: u32| {
            format!(
                "{{\"process\":\"{evil}\",\"f\":\"{f}\",\"key\":\"{evil}{key}\",\"input\":{input},\"output\":{output},\"call\":{call},\"return\":{},\"status\":\"ok\"}}\n",
                call + 1
            )
        };
        text += &line("null", "write", &format!("\"{evil}{}\"", "x".repeat(5000)), 10);
        text += &line("\"7\"", "read", "null", 20);
    }
    std::fs::write(&path, text).unwrap();
    let page = report(&["check", path.to_str().unwrap(), "--model", "register"], "html");
    assert_eq!((page.matches("<script").count(), page.matches("</script").count()), (2, 2), "a name became markup");
    assert!(page.contains("of 300") && page.len() < 5_000_000, "{}", page.len());
}

#[test]
fn the_picture_is_xml() {
    for arguments in RUNS {
        let picture = report(arguments, "svg");
        assert!(picture.starts_with("<svg xmlns=") && picture.ends_with("</svg>\n"));
        skip_without!(&["xmllint"]);
        Command::new("xmllint").args(["--noout", "-"]).fed(picture).assert_exit(&[0], arguments);
    }
}

#[test]
fn faults_of_a_run_are_bands_behind_its_counterexample() {
    let folder = Desk::vacant("bands");
    let simulate = "simulate raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed 13";
    let checked = |input: &str, format: &str| report(&["check", &folder.path(input), "--model", "kv"], format);
    let simulated = causet(simulate).args(["--report", "html", "--out"]).arg(&folder).ran().stdout;
    let config = folder.write("causet.toml", "[[check]]\ninputs = [\"history.jsonl\"]\nmodel = \"kv\"\n");
    let band = "<title>partition of n3, c2, c3 from 596 ms to 1.66 s</title><rect class=\"f\"";
    // The traces show the same faults, although the nodes' clocks are wrong.
    let pages = [simulated, checked("history.jsonl", "html"), checked("traces.otlp.jsonl", "html")];
    let gated = report(&["gate", "--config", &config], "html");
    for page in pages.iter().chain([&gated, &checked("history.jsonl", "svg")]) {
        assert_eq!(page.matches(band).count(), 1, "{page}");
    }
    assert!(gated.contains("<li>meanwhile: partition of n3, c2, c3 from 596 ms to 1.66 s</li>"), "{gated}");
    assert_eq!(console(&gated, "bands").unwrap_or_default(), Vec::<String>::new());
    let json: Value = serde_json::from_str(&checked("history.jsonl", "json")).unwrap();
    assert_eq!(json["results"][0]["counterexamples"][0]["faults"][0]["start_ns"], 596_005_382);
    // The run is checked once; there are no messages about those that are not inputs.
    let ran = causet("check").arg(&folder).ran();
    assert_eq!((ran.stdout.matches("⚡ meanwhile: partition of n3, c2, c3 from").count(), &*ran.stderr), (1, ""));
    // Other files in the folder are not part of the run, nor is a history of other processes.
    folder.copy(folder.join("history.jsonl"), "other.jsonl");
    assert!(!checked("other.jsonl", "html").contains("class=\"f\""));
    let known = folder.read("history.jsonl");
    folder.write("history.jsonl", known.replace("\"process\":\"c", "\"process\":\"stranger"));
    assert!(!checked("history.jsonl", "html").contains("class=\"f\""));
    folder.write("history.jsonl", known);
    // If the file is damaged, only the faults are missing, not the verdict.
    folder.write("truth.json", "{\"nodes\": [");
    let ran = causet(&["check", &folder.path("history.jsonl"), "--model", "kv"]).ran();
    assert!(ran.stdout.starts_with("✗ violated") && !ran.stdout.contains("meanwhile"), "{ran}");
    ran.warns("truth.json: no faults are shown: EOF while parsing");
}

#[test]
fn what_comes_in_cannot_talk_to_a_terminal() {
    let folder = Desk::new();
    let path = folder.join("a\u{1b}[31m\n\u{202e}b.jsonl");
    let line = |f: &str, value: &str, call: u32| {
        format!(
            "{{\"process\":\"\\u001b[2J\\u202e\",\"f\":\"{f}\",\"key\":\"\\u001b]0;k\",{value},\"call\":{call},\"return\":{},\"status\":\"ok\"}}\n",
            call + 1
        )
    };
    let text = line("write", "\"input\":\"\\u001b[1m\"", 1) + &line("read", "\"output\":\"\\u001b[5m\"", 3);
    std::fs::write(&path, &text).unwrap();
    folder.write("\u{1b}c.jsonl", text + "{\"process\":\"\\u001b[2J\"");
    let folder = folder.to_str().unwrap();
    for arguments in [&["check", folder, "--model", "register"][..], &["check", folder, "no\u{1b}[31mfile"]] {
        let said = causet(arguments).args(["--color", "always"]).ran().text;
        for wild in ["\u{1b}[31m\n", "\u{1b}[2J", "\u{1b}]", "\u{1b}c", "\u{1b}[5m", "\u{202e}"] {
            assert!(!said.contains(wild), "{wild:?} in {said:?}");
        }
        assert!(said.contains("\u{1b}[") && said.contains('\u{fffd}'), "{said:?}");
    }
}

/// The relative luminance of `#rrggbb` or `#rgb` (WCAG 2.2).
fn luminance(color: &str) -> f64 {
    let digits: Vec<u32> = color.trim_start_matches('#').chars().map(|c| c.to_digit(16).unwrap()).collect();
    let channels: Vec<u32> = match digits.len() {
        3 => digits.iter().map(|digit| digit * 17).collect(),
        _ => digits.chunks(2).map(|pair| pair[0] * 16 + pair[1]).collect(),
    };
    let linear = |channel: u32| {
        let share = f64::from(channel) / 255.0;
        if share <= 0.04045 { share / 12.92 } else { ((share + 0.055) / 1.055).powf(2.4) }
    };
    0.2126 * linear(channels[0]) + 0.7152 * linear(channels[1]) + 0.0722 * linear(channels[2])
}

#[test]
fn every_colour_of_the_page_can_be_read_in_light_and_dark_mode() {
    let page = report(RUNS[1], "html");
    let schemes: Vec<&str> = page.split(":root{").skip(1).map(|rest| rest.split_once('}').unwrap().0).collect();
    assert_eq!(schemes.len(), 2, "light and dark");
    for scheme in schemes {
        let colors = scheme.split(';').filter_map(|line| line.strip_prefix("--")?.split_once(':'));
        let colors: std::collections::BTreeMap<&str, f64> =
            colors.map(|(name, color)| (name, luminance(color))).collect();
        for name in ["ink", "dim", "good", "bad", "odd", "path"] {
            let (a, b) = (colors[name], colors["paper"]);
            let contrast = (a.max(b) + 0.05) / (a.min(b) + 0.05);
            assert!(contrast >= 4.5, "{name} on paper has a contrast of {contrast:.2} in {scheme}");
        }
    }
}
