//! A search finds what reports show, and nothing that they hide. The same words in a gate keep their narrower meaning.

use super::{SECRET, recorded, requests};
use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch, attribute};
use causet_pipeline::{self as pipeline, Context, Inputs, QueryOptions, Scale};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The number of spans that a search finds, which is the same in JSON and in Parquet.
#[track_caller]
fn found(desk: &Desk, search: &str) -> u64 {
    let [in_json, in_parquet] = ["spans.jsonl", "spans.parquet"].map(|file| {
        let (mut options, context) = (QueryOptions::default(), Context::default());
        options.filter.conditions.push(search.to_owned());
        let inputs = Inputs::new([desk.join(file).display().to_string()]);
        let report = pipeline::query_inputs(&inputs, &options, Scale::of(&context), &|_| {}, &context);
        report.unwrap().filtered.as_ref().unwrap().matching.spans
    });
    assert_eq!(in_json, in_parquet, "{search}");
    in_json
}

/// Three requests with an instance, a status, a URL and an event each. Only the first has `attempt` itself.
fn orders() -> Desk {
    let line = |(id, instance, status, message): (u64, &str, u64, &str)| {
        let sketch = Sketch::new(id, "POST", id * MS, 9 * MS)
            .of("shop", SERVER)
            .with("http.response.status_code", status)
            .with("client.port", 54090 + id)
            .with("url.full", format!("https://shop/carts/a409f{id}?token={SECRET}"))
            .with("graphql.operation.name", if id == 1 { "Pay" } else { "Browse" });
        let sketch = if id == 1 { sketch.with("attempt", 9) } else { sketch };

        let mut line: Value = serde_json::from_str(&sketch.line()).unwrap();
        let group = &mut line["resourceSpans"][0];
        group["resource"]["attributes"].as_array_mut().unwrap().push(attribute("service.instance.id", instance));
        let attributes = [attribute("message", message), attribute("attempt", id), attribute("gen_ai.reply", SECRET)];
        group["scopeSpans"][0]["spans"][0]["events"] = json!([{"name": "lookup", "attributes": attributes}]);
        format!("{line}\n")
    };

    let desk = Desk::new();
    let all = [(1, "shop-1", 409, "cache miss"), (2, "shop-12", 200, "Cache miss again"), (3, "shop-12", 200, "hit")];
    desk.write("spans.jsonl", all.map(line).concat());
    desk.run("convert spans.jsonl --to parquet=spans.parquet").exits(0);
    desk
}

#[test]
fn searches_as_users_type_them() {
    crate::kit::cases::run("explore/search");
}

#[test]
fn words_phrases_and_attributes_of_events_are_found() {
    let desk = orders();
    for (search, spans) in [
        ("shop-1", 1),
        ("shop/shop-12", 2),
        ("409", 1),
        ("5409", 0),
        ("/carts/a409f2", 1),
        ("'cache miss'", 2),
        ("'miss cache'", 0),
        ("not 'cache miss'", 1),
        ("'shop POST [Pay]'", 1),
        ("'POST Browse'", 2),
        ("'POST'", 3),
        ("message=hit", 1),
        ("message!=hit", 2),
        ("message=*again", 1),
        ("message=null", 0),
        ("attempt>1", 1),
        ("event.attempt>1", 2),
    ] {
        assert_eq!(found(&desk, search), spans, "{search}");
    }
}

#[test]
fn no_word_or_phrase_finds_what_reports_hide() {
    let desk = orders();
    for search in [SECRET.to_owned(), "token".to_owned(), format!("'token={SECRET}'"), "'a409f1?token'".to_owned()] {
        assert_eq!(found(&desk, &search), 0, "{search}");
    }
    desk.run(&format!("query spans.jsonl --where {SECRET} --show-values")).exits(0).says("3 of 3 spans");

    desk.write("causet.toml", "[private]\nattributes = ['message', 'http.*']\n");
    for word in ["miss", "'again'", "409"] {
        desk.run(&format!("query spans.jsonl --where {word}")).exits(4);
    }

    let query = Sketch { name: "query", ..requests(1).remove(0) };
    let desk = recorded(&[Sketch { parent: 0, ..query }.of("web", CLIENT)]);
    assert_eq!(found(&desk, "'FROM users WHERE password = ?'"), 1);
    assert_eq!(found(&desk, "users"), 1);
    assert_eq!(found(&desk, SECRET), 0);
}

/// These are the numbers of release 0.1.4.
#[test]
fn conditions_in_a_gate_select_no_further_spans() {
    let desk = orders();
    for (condition, spans) in [
        (r#"text("shop-1")"#, 0),
        (r#"text("409")"#, 0),
        (r#"text("cache miss")"#, 0),
        (r#"text("/carts")"#, 0),
        (r#"text("LOOK")"#, 3),
        (r#"not text("Pay")"#, 3),
        (r#""POST""#, 3),
        (r#"attribute("message")"#, 0),
        (r#"attribute("message") == "hit""#, 0),
        (r#"attribute("message") != "hit""#, 3),
        (r#"attribute("attempt") > 1"#, 1),
        (r#"attribute("event.attempt") > 1"#, 0),
    ] {
        desk.expect(&format!("spans.count({condition}) == {spans}")).assert_exit(&[0], condition);
    }
    desk.expect(r#"none("cache miss")"#).assert_exit(&[2], "a phrase is a misspelled name");
}

#[test]
fn each_value_that_a_trace_shows_finds_that_trace() {
    const RECORDING: &str = "testdata/rides/refused-connections.jsonl.zst";
    let (desk, context) = (Desk::new(), Context::default());
    desk.copy(RECORDING, "spans.zst");
    let trace = "f4148c598cdd9df66bc1f6264e16c952";
    desk.run(&format!("convert spans.zst --trace-id {trace} --to otlp-json=trace.jsonl")).exits(0);

    let report = desk.run(&format!("analyze trace.jsonl --trace-id {trace} -vv --json")).exits(0).text;
    let report: Value = serde_json::from_str(&report[report.find('{').unwrap()..]).unwrap();
    let pairs = report["span_attributes"].as_object().unwrap().values().flat_map(|span| span.as_object().unwrap());
    let lines = pairs.filter(|(key, _)| *key != "(note)").flat_map(|(_, value)| value.as_str().unwrap().lines());
    // A list is searched item by item, and a phrase has no escape for its quotes.
    let values: BTreeSet<&str> =
        lines.filter(|line| !line.contains(['‹', '…', '"']) && !line.starts_with('[')).collect();
    assert!(values.len() > 40, "{values:?}");

    let inputs = Inputs::new([desk.join("trace.jsonl").display().to_string()]);
    for value in values {
        let mut options = QueryOptions::default();
        options.filter.conditions.push(format!("\"{value}\""));
        let report = pipeline::query_inputs(&inputs, &options, Scale::of(&context), &|_| {}, &context).unwrap();
        assert_eq!(report.filtered.as_ref().unwrap().matching.traces, 1, "{value}");
    }
}

#[test]
fn a_list_says_what_a_request_does() {
    let desk = orders();
    for file in ["spans.jsonl", "spans.parquet"] {
        desk.run(&format!("query {file} --traces")).exits(0).says("shop POST [Pay]").says("shop POST [Browse]");
    }
}

#[test]
fn a_useless_suppression_explains_its_star() {
    let desk = recorded(&requests(3));
    let gate = |glob: &str| {
        let suppression = format!("[[suppress]]\nrule = 'error-status'\nreason = 'known'\noperation = '{glob}'");
        desk.gate(&format!("[analyze]\nfail-on = 'high'\n{suppression}")).text
    };
    assert!(gate("GET *").contains("`*` stops at `/`"), "{}", gate("GET *"));
    assert!(gate("GET /**").contains("matches nothing") && !gate("GET /**").contains("stops at"));
}

#[test]
fn a_phrase_does_not_spell_out_a_hidden_error_message() {
    let mut line: Value = serde_json::from_str(&Sketch::new(1, "POST", MS, MS).of("shop", SERVER).line()).unwrap();
    let message = "no card of Kim Lee";
    let span = &mut line["resourceSpans"][0]["scopeSpans"][0]["spans"][0];
    span["status"] = json!({"code": 2, "message": message});
    span["events"] = json!([{"name": "exception", "attributes": [attribute("exception.message", message)]}]);

    let desk = Desk::new();
    desk.write("spans.jsonl", format!("{line}\n"));
    let found = |attributes: &str| {
        desk.write("causet.toml", format!("[private]\nattributes = [{attributes}]\n"));
        desk.run(&["query", "spans.jsonl", "--where", "\"card of K\""]).code
    };
    assert_eq!([found("'user.*'"), found("'exception.*'")], [0, 4]);
}
