//! Conditions on relatives, numbers in attributes, `diff` within one input, and the filters of `diff` and `convert`.

use crate::kit::{Desk, Launch, Ran, causet};
use causet_pipeline::{self as pipeline, Context, Data, QueryOptions};
use causet_report::statistics::mixed;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const START: u64 = 1_700_000_000_000_000_000;
const MS: u64 = 1_000_000;

#[derive(Clone, Default)]
struct Span {
    trace: u64,
    id: u64,
    parent: u64,
    name: &'static str,
    millis: u64,
    attributes: Vec<(&'static str, Value)>,
}

/// A span of the service `NAME-service`, in a trace that starts `trace` seconds after [`START`].
fn span(trace: u64, id: u64, parent: u64, name: &'static str) -> Span {
    Span { trace, id, parent, name, millis: 1, attributes: vec![("id", json!({"intValue": id}))] }
}

impl Span {
    fn with(mut self, key: &'static str, value: Value) -> Self {
        self.attributes.push((key, value));
        self
    }
}

fn otlp(spans: &[Span]) -> String {
    let line = |Span { trace, id, parent, name, millis, attributes }: &Span| {
        let start = START + trace * 1000 * MS;
        let end = if *millis == 0 { 0 } else { start + millis * MS };
        let parent = if *parent == 0 { String::new() } else { format!("{parent:016x}") };
        let pairs: Vec<String> =
            attributes.iter().map(|(key, value)| format!(r#"{{"key":"{key}","value":{value}}}"#)).collect();
        let resource =
            format!(r#"{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{name}-service"}}}}]}}"#);
        let ids = format!(r#""traceId":"{trace:032x}","spanId":"{id:016x}","parentSpanId":"{parent}""#);
        let times = format!(r#""startTimeUnixNano":"{start}","endTimeUnixNano":"{end}""#);
        let span = format!(r#"{{{ids},"name":"{name}",{times},"attributes":[{}]}}"#, pairs.join(","));
        format!("{{\"resourceSpans\":[{{\"resource\":{resource},\"scopeSpans\":[{{\"spans\":[{span}]}}]}}]}}\n")
    };
    spans.iter().map(line).collect()
}

fn read(spans: &[Span]) -> Data {
    pipeline::read_bytes("spans", otlp(spans).as_bytes(), &Context::default())
}

/// The ids of the spans that certainly meet a condition.
fn matching(data: &Data, condition: &str) -> BTreeSet<u64> {
    let mut options = QueryOptions::default();
    options.filter.conditions.push(condition.to_owned());
    options.by.push("id".to_owned());
    let rows = pipeline::query(data, &options, &Context::default()).unwrap().rows.unwrap();
    rows.iter().map(|row| row.fields["id"].as_u64().unwrap()).collect()
}

/// Runs a command with the spans on standard input.
fn run(arguments: &[&str], spans: &[Span]) -> Ran {
    causet(arguments).fed(otlp(spans))
}

fn report(arguments: &[&str], spans: &[Span]) -> (i32, Value) {
    let ran = run(&[arguments, &["--report", "json"]].concat(), spans);
    (ran.code, ran.json())
}

/// Asserts the verdict of each expectation.
fn judge(incomplete: &str, spans: &[Span], expected: &[(&str, &str)]) -> Value {
    let sections: String = expected.iter().map(|(that, _)| format!("[[expect]]\nthat = '{that}'\n")).collect();
    let desk = Desk::new();
    let config = desk.write("gate.toml", format!("[traces]\nincomplete = '{incomplete}'\n{sections}"));
    let (_, report) = report(&["gate", "-", "--config", &config], spans);
    for (at, (that, verdict)) in expected.iter().enumerate() {
        let found = &report["gate"]["expectations"][at];
        assert_eq!(found["verdict"], *verdict, "{that}: {found} {}", report["errors"]);
    }
    report["gate"]["expectations"].clone()
}

#[test]
fn relatives_are_those_of_a_walk_and_a_missing_span_never_changes_an_answer() {
    let mut spans = Vec::new();
    for id in 1..=600_u64 {
        let (trace, position) = ((id - 1) / 6 + 1, (id - 1) % 6);
        let parent = if position == 0 { 0 } else { id - 1 - mixed(id) % position };
        spans.push(span(trace, id, parent, ["a", "b", "c"][(mixed(id << 20) % 3) as usize]));
    }
    let parent = |span: &Span| span.parent.checked_sub(1).map(|at| &spans[at as usize]);
    let is_above = |upper: &Span, lower: &Span, most: usize| {
        std::iter::successors(parent(lower), |span| parent(span)).take(most).any(|span| span.id == upper.id)
    };
    let trace = |span: &Span| &spans[(span.trace as usize - 1) * 6..][..6];
    let up = |span: &Span, most, meets: &dyn Fn(&Span) -> bool| {
        trace(span).iter().any(|other| is_above(other, span, most) && meets(other))
    };
    let down = |span: &Span, most, meets: &dyn Fn(&Span) -> bool| {
        trace(span).iter().any(|other| is_above(span, other, most) && meets(other))
    };
    let is_a = |span: &Span| span.name == "a";
    type Oracle<'a> = &'a dyn Fn(&Span) -> bool;
    let cases: [(&str, Oracle<'_>); 6] = [
        ("parent('a')", &|span| up(span, 1, &is_a)),
        ("ancestor('a')", &|span| up(span, 6, &is_a)),
        ("child('a')", &|span| down(span, 1, &is_a)),
        ("descendant(service == 'a-service')", &|span| down(span, 6, &is_a)),
        ("ancestor('b' and not descendant('a'))", &|span| up(span, 6, &|b| b.name == "b" && !down(b, 6, &is_a))),
        ("child(not ancestor('a'))", &|span| down(span, 1, &|child| !up(child, 6, &is_a))),
    ];
    // The loss of a leaf leaves no sign.
    let is_lost = |span: &Span| mixed(span.id << 40).is_multiple_of(4) && down(span, 1, &|_| true);
    let rest: Vec<Span> = spans.iter().rev().filter(|span| !is_lost(span)).cloned().collect();
    let whole = |span: &&Span| !trace(span).iter().any(is_lost);
    let (complete, broken) = (read(&spans), read(&rest));
    for (condition, oracle) in cases {
        for (condition, wanted) in [(condition.to_owned(), true), (format!("not {condition}"), false)] {
            let meeting = || spans.iter().filter(|span| oracle(span) == wanted);
            let expected: BTreeSet<u64> = meeting().map(|span| span.id).collect();
            assert_eq!(matching(&complete, &condition), expected, "{condition}");
            let certain = matching(&broken, &condition);
            assert!(certain.is_subset(&expected), "{condition}");
            assert!(meeting().filter(whole).all(|span| certain.contains(&span.id)), "{condition}");
            assert!(certain.len() > meeting().filter(whole).count(), "{condition}: broken traces have answers too");
        }
    }
}

#[test]
fn depth_and_cycles_do_no_harm() {
    let mut chain: Vec<Span> = (1..=10_000).rev().map(|id| span(1, id, id - 1, "step")).collect();
    (chain[0].name, chain[9_999].name) = ("leaf", "root");
    assert_eq!(matching(&read(&chain), "not (ancestor('root') and descendant('leaf'))"), [1, 10_000].into());

    // A cycle with a span below it, a span that is its own parent, two spans with one id, and a span that has not ended.
    let odd = [
        [span(1, 1, 2, "a"), span(1, 2, 1, "b"), span(1, 3, 1, "b")],
        [span(2, 4, 4, "b"), span(2, 5, 0, "b"), span(2, 6, 5, "b")],
        [span(3, 7, 0, "a"), span(3, 7, 0, "b"), span(3, 8, 7, "b")],
    ];
    let data = read(&[&odd.concat()[..], &[Span { millis: 0, ..span(4, 9, 0, "b") }]].concat());
    assert_eq!(matching(&data, "ancestor('a')"), [3].into());
    assert_eq!(matching(&data, "not ancestor('a')"), [5, 6, 7, 9].into());
    assert_eq!(matching(&data, "not descendant('a')"), [8].into());
}

/// A guarded call, and one whose parent is missing.
fn calls() -> Vec<Span> {
    let guarded = [span(1, 1, 0, "front"), span(1, 2, 1, "auth"), span(1, 3, 2, "pay")];
    [&guarded[..], &[span(2, 4, 0, "front"), span(2, 6, 5, "pay")]].concat()
}

#[test]
fn a_missing_parent_gives_neither_a_pass_nor_an_alarm() {
    let claims = [
        r#"none("pay" and not ancestor("auth"))"#,
        r#"spans.count("pay" and ancestor("auth")) >= 2"#,
        r#"requires("pay", "pay" and ancestor("auth"))"#,
        r#"before("front" and descendant("auth"), "pay")"#,
        r#"latency.max("front" and not descendant("auth")) < 1us"#,
    ];
    let all = |verdicts: [&'static str; 5]| claims.into_iter().zip(verdicts).collect::<Vec<_>>();
    let unknown = judge("fail", &calls(), &all(["unknown"; 5]));
    assert!(unknown[0]["detail"].as_str().unwrap().contains("can't tell for 1 span"), "{unknown}");
    assert_eq!(unknown[0]["exemplars"][0]["span_id"], "0000000000000006");
    let with = |more: &[Span]| [&calls()[..], more].concat();
    judge("fail", &with(&[span(2, 5, 4, "auth")]), &all(["holds", "holds", "holds", "holds", "empty"]));
    judge("fail", &with(&[span(2, 5, 4, "cache")]), &all(["violated"; 5]));
    // A complete trace proves a violation, whatever another one lacks.
    let both = with(&[span(3, 7, 0, "front"), span(3, 8, 7, "pay")]);
    judge("fail", &both, &all(["violated", "unknown", "violated", "violated", "violated"]));
    let accepted = judge("warn", &calls(), &all(["holds", "unknown", "unknown", "unknown", "unknown"]));
    assert!(accepted[0]["detail"].as_str().unwrap().contains("can't tell for 1 span"), "{accepted}");
}

#[test]
fn a_query_sees_whole_traces_and_says_what_it_cannot_tell() {
    let (code, below) = report(&["query", "-", "--service", "pay-service", "--where", "ancestor('front')"], &calls());
    assert_eq!((code, &below["rows"][0]["count"]), (0, &json!(1)));
    assert!(below["remarks"][0]["text"].as_str().unwrap().contains("span 0000000000000006"), "{below}");
    for (condition, expected, message) in [
        ("'pay' and not ancestor('auth')", 3, "can't tell whether any span matches"),
        ("'auth' and not parent('front')", 4, "nothing to query"),
        ("ancestor('auht')", 2, "did you mean `auth`?"),
        ("ancestors('auth')", 2, "did you mean `ancestor`?"),
        ("parent", 2, "expected one condition"),
        ("parent.service == 'a'", 2, "as in parent(service == \"cart\")"),
    ] {
        run(&["query", "-", "--where", condition], &calls()).exits(expected).says(message);
    }
}

/// Calls of three models. The tokens of `large` are beyond the integers that a float holds.
fn chats() -> Vec<Span> {
    let chat = |id, model: &str| span(id, id, 0, "chat").with("model", json!({"stringValue": model}));
    let small = (1..=10).map(|id| {
        let tokens = if id == 3 { json!({"stringValue": "30"}) } else { json!({"intValue": 10 * id}) };
        chat(id, "small").with("tokens", tokens).with("cost", json!({"doubleValue": 0.1}))
    });
    let large = [i64::MAX, -2].into_iter().zip(11..);
    let large = large.map(|(tokens, id)| chat(id, "large").with("tokens", json!({"intValue": tokens.to_string()})));
    small.chain(large).chain([chat(13, "odd").with("tokens", json!({"stringValue": "many"}))]).collect()
}

#[test]
fn a_query_has_exact_sums_and_percentiles_of_attributes() {
    let arguments = ["query", "-", "--by", "model", "--sum", "tokens,cost", "--percentiles", "tokens"];
    let ran = run(&[&arguments[..], &["--report", "csv"]].concat(), &chats());
    let added: Vec<&str> = ran.stdout.lines().map(|line| line.splitn(7, ',').last().unwrap()).collect();
    let large = format!("{},,-2,{most},{most},{most}", i64::MAX - 2, most = i64::MAX);
    let header = "sum(tokens),sum(cost),p50(tokens),p90(tokens),p99(tokens),max(tokens)";
    assert_eq!(added, [header, "550,1.0,50,90,100,100", &large, ",,,,,"]);
    ran.warns("in 1 of the spans, `tokens` is not a number");
    let (_, found) = report(&["query", "-", "--sum", "token", "--where", "attribute('tokens') < -1"], &chats());
    assert_eq!((&found["measures"], &found["rows"][0]["count"]), (&json!(["sum(token)"]), &json!(1)));
    assert!(found["remarks"][0]["text"].as_str().unwrap().ends_with("did you mean `tokens`?"), "{found}");
    run(&["query", "-", "--sum", "service"], &chats()).exits(2);
}

#[test]
fn the_gate_limits_sums_and_percentiles_of_attributes() {
    let small =
        |metric: &str, limit: &str| format!(r#"attribute.{metric}("tokens", attribute("model") == "small") {limit}"#);
    let claims = [
        (small("sum", "== 550"), "holds", "unknown"),
        (small("sum", "< 550"), "violated", "violated"),
        (small("mean", "== 55"), "holds", "unknown"),
        (small("p50", "<= 60"), "holds", "holds"),
        (small("max", "<= 100"), "holds", "unknown"),
        (small("min", "< 11"), "holds", "holds"),
        (r#"attribute.sum("cost", "chat") == 1"#.to_owned(), "holds", "unknown"),
        (r#"attribute.min("tokens") >= -2"#.to_owned(), "unknown", "unknown"),
        (r#"attribute.sum("absent") < 1"#.to_owned(), "empty", "empty"),
    ];
    let complete: Vec<_> = claims.iter().map(|(that, verdict, _)| (&**that, *verdict)).collect();
    judge("fail", &chats(), &complete);
    let incomplete: Vec<_> = claims.iter().map(|(that, _, verdict)| (&**that, *verdict)).collect();
    judge("fail", &[&chats()[..], &[span(1, 99, 98, "tool")]].concat(), &incomplete);
}

/// 60 traces, a second apart. In those that are `new`, `cart` has another version, and takes 20 times as long.
fn rollout(is_new: fn(u64) -> bool) -> Vec<Span> {
    let trace = |trace: u64| {
        let (version, millis) = if is_new(trace) { ("1.5", 200) } else { ("1.4", 10) };
        let versioned = |span: Span, millis: u64, version: &str| {
            Span { millis: millis + trace % 3, ..span }.with("service.version", json!({"stringValue": version}))
        };
        // `front` has the old number of `cart` throughout.
        [
            versioned(span(trace, 1, 0, "front"), millis + 5, "1.4"),
            versioned(span(trace, 2, 1, "cart"), millis, version),
        ]
    };
    (1..=60).flat_map(trace).collect()
}

/// The changes in a report, without the lines of their examples.
fn without_lines(report: &Value) -> Value {
    let mut diff = report["diff"].clone();
    diff["calls"].as_array_mut().unwrap().iter_mut().for_each(|call| call["example"]["place"] = Value::Null);
    diff
}

#[test]
fn a_diff_within_one_input_is_that_of_its_two_parts() {
    let time = |second: u64| (START + second * 1000 * MS).to_string();
    let (window, since) = (format!("{}..{}", time(1), time(21)), time(41));
    let by_version = ["--by", "service.version"];
    type Case<'a> = (&'a [&'a str], fn(u64) -> bool, fn(u64) -> bool);
    let cases: [Case<'_>; 3] = [
        (&["--reference-window", &window, "--since", &since], |trace| trace <= 20, |trace| trace > 40),
        (&by_version, |trace| trace % 2 == 1, |trace| trace.is_multiple_of(2)),
        (&["--by", "service.version", "--base", "1.4", "--head", "1.5"], |trace| trace > 20, |trace| trace <= 20),
    ];
    for (arguments, is_base, is_head) in cases {
        let spans = rollout(is_head);
        let part = |is: fn(u64) -> bool| spans.iter().filter(|span| is(span.trace)).cloned().collect::<Vec<_>>();
        let desk = Desk::new();
        let base = desk.write("base.jsonl", otlp(&part(is_base)));
        let (_, apart) = report(&["diff", &base, "-"], &part(is_head));
        let (code, within) = report(&[&["diff", "-", "--fail-on", "high"][..], arguments].concat(), &spans);
        assert_eq!((code, without_lines(&within)), (1, without_lines(&apart)), "{arguments:?}");
        assert_eq!(within["root_causes"][0]["service"], "cart-service");
    }

    let mut spans = rollout(|trace| trace > 30);
    spans.push(span(1, 3, 1, "cart").with("service.version", json!({"stringValue": "1.5"})));
    for (arguments, expected, message) in [
        (&by_version[..], 0, "1 trace with both values omitted"),
        (&["--by", "service.version", "--base", "1.5", "--head", "1.4", "--fail-on", "low"], 0, "from 1.5 to 1.4"),
        (&["--by", "service.version", "--base", "1.3", "--head", "1.4"], 2, "its values are `1.4`, `1.5`"),
        (&["--by", "service.version", "--service", "front-service"], 2, "has 1 value (`1.4`)"),
        (&["--by", "service.verson"], 2, "did you mean `service.version`?"),
        (&["--by", "service.version", "--since", "2030-01-01"], 4, "nothing to diff"),
        (&["--reference-window", "2020-01-01..2020-01-02"], 2, "starts in the reference window"),
        (&[], 2, "expected two inputs"),
    ] {
        run(&[&["diff", "-"][..], arguments].concat(), &spans).exits(expected).says(message);
    }
}

#[test]
fn diff_and_convert_have_the_filters_of_analyze() {
    let desk = Desk::new();
    let base = desk.write("old.jsonl", otlp(&rollout(|_| false)));
    let (_, diff) = report(&["diff", &base, "-", "--service", "cart-service", "--since", "-29s"], &rollout(|_| true));
    assert_eq!([&diff["diff"]["base"]["traces"], &diff["diff"]["head"]["traces"]], [30, 30]);
    let services: Vec<&Value> = diff["diff"]["calls"].as_array().unwrap().iter().map(|call| &call["service"]).collect();
    assert_eq!((services, &diff["diff"]["significant"]), (vec![&json!("cart-service"); 2], &json!(2)));

    let converted =
        |filter: &[&str], spans: &[Span]| run(&[&["convert", "-", "--to", "otlp-json"][..], filter].concat(), spans);
    for (filter, kept) in
        [(["--service", "auth-service"], 0..3), (["--trace-id", "2"], 3..5), (["--since", "-0.5s"], 3..5)]
    {
        assert_eq!(converted(&filter, &calls()).exits(0).stdout, converted(&[], &calls()[kept]).stdout, "{filter:?}");
    }
    converted(&["--until", "2020-01-01"], &calls()).exits(4);
    causet("convert testdata/cli/input/register.jsonl --to jsonl --since -1h")
        .ran()
        .exits(2)
        .warns("filters select traces");
}

const USAGE: &str = "gen_ai.usage.input_tokens";

fn using(span: Span, tokens: u64) -> Span {
    span.with(USAGE, json!({"intValue": tokens})).with("bytes", json!({"intValue": 1}))
}

#[test]
fn wrappers_of_model_calls_add_no_usage() {
    // Random trees whose leaves are model calls. Most other spans state the total below them.
    let mut spans = Vec::new();
    let mut used = 0;
    for trace in 1..=30 {
        let mut totals = [0; 13];
        for id in (1..=12).rev() {
            let draw = mixed(100 * trace + id);
            let parent = if id == 1 { 0 } else { 1 + draw % (id - 1) };
            let below = totals[id as usize];
            let own = if below == 0 { 100 + draw % 3 } else { 0 };
            used += own;
            totals[parent as usize] += below + own;

            let plain = span(trace, id, parent, if id == 1 { "root" } else { "step" });
            spans.push(if own > 0 || id == 1 || draw % 13 > 3 { using(plain, below + own) } else { plain });
        }
    }

    let stating = spans.iter().filter(|span| span.attributes.len() > 1).count();
    let sums = format!("{USAGE},bytes");
    run(&["query", "-", "--sum", &sums, "--report", "csv"], &spans).prints(&format!(",{used},{stating}"));

    let all = format!(r#"attribute.sum("{USAGE}") == {used}"#);
    let roots = format!(r#"attribute.sum("{USAGE}", operation == "root") == {used}"#);
    judge("fail", &spans, &[(all.as_str(), "holds"), (roots.as_str(), "holds")]);
}

#[test]
fn usage_that_no_inner_span_explains_still_counts() {
    for (operation, stated, used) in [("chat", 900, 1400), ("invoke_agent", 900, 900), ("invoke_agent", 300, 500)] {
        let outer = span(1, 1, 0, "outer").with("gen_ai.operation.name", json!({"stringValue": operation}));
        let spans = [using(outer, stated), using(span(1, 2, 1, "chat"), 200), using(span(1, 3, 1, "chat"), 300)];
        judge("fail", &spans, &[(format!(r#"attribute.sum("{USAGE}") == {used}"#).as_str(), "holds")]);
    }
}

/// Adds a GenAI span to the only trace, and returns its position, which is also its id.
fn add_step(spans: &mut Vec<Span>, parent: usize, operation: &'static str) -> usize {
    let id = spans.len() + 1;
    spans.push(
        span(1, id as u64, parent as u64, operation).with("gen_ai.operation.name", json!({"stringValue": operation})),
    );
    id
}

/// Adds a random agent, and returns the tokens that its model calls and its subagents really used.
fn add_agent(spans: &mut Vec<Span>, parent: usize, depth: u32) -> u64 {
    let state = |spans: &mut [Span], id: usize, tokens: u64, response: Option<usize>| {
        let attributes = &mut spans[id - 1].attributes;
        attributes.push((USAGE, json!({"intValue": tokens})));
        attributes.extend(response.map(|id| ("gen_ai.response.id", json!({"stringValue": format!("r{id}")}))));
    };
    let agent = add_step(spans, parent, "invoke_agent");
    let (mut own, mut delegated) = (0, 0);

    for _ in 0..=mixed(agent as u64) % 3 {
        let call = add_step(spans, agent, "chat");
        let draw = mixed(call as u64);
        let tokens = 100 * (1 + draw % 3);
        state(spans, call, tokens, Some(call));
        own += tokens;

        match draw % 5 {
            // The provider's client repeats the call.
            0 => {
                let inner = add_step(spans, call, "chat");
                state(spans, inner, tokens, Some(call));
            }
            // Another call of the same size, known by its id or by the tool.
            kind @ (1 | 2) => {
                let tool = add_step(spans, call, if kind == 1 { "step" } else { "execute_tool" });
                let inner = add_step(spans, tool, "chat");
                state(spans, inner, tokens, (kind == 1).then_some(inner));
                delegated += tokens;
            }
            kind if depth > 0 => {
                let tool = add_step(spans, agent, if kind == 3 { "step" } else { "execute_tool" });
                delegated += add_agent(spans, tool, depth - 1);
            }
            _ => {}
        }
    }

    let includes_all = mixed(agent as u64).is_multiple_of(2);
    state(spans, agent, if includes_all { own + delegated } else { own }, None);
    own + delegated
}

#[test]
fn the_usage_of_nested_agents_is_that_of_their_model_calls() {
    let mut spans = Vec::new();
    let root = add_step(&mut spans, 0, "root");
    let used: u64 = (0..60).map(|_| add_agent(&mut spans, root, 3)).sum();
    judge("fail", &spans, &[(format!(r#"attribute.sum("{USAGE}") == {used}"#).as_str(), "holds")]);
}
