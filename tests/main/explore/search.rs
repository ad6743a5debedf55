//! `query --traces`, `--where` in other verbs, `--trace-id -v`, `--json` and the log.

use super::{SECRET, recorded, requests};
use crate::kit::{CLIENT, Desk, Launch, MS, Random, SERVER, Sketch, causet};
use crate::laws::partitions::TINY;
use causet_pipeline::{
    self as pipeline, AnalyzeOptions, Context, DiffOptions, Filter, Inputs, QueryOptions, Scale, TraceOrder,
};
use serde_json::Value;
use std::cmp::Reverse;

const TENANT: &str = "attribute('tenant')==1";

fn json(desk: &Desk, command: &str) -> Value {
    serde_json::from_str(&desk.run(&format!("{command} --json")).exits(0).text).unwrap()
}

fn inputs(desk: &Desk, file: &str) -> Inputs {
    Inputs::new([desk.join(file).display().to_string()])
}

#[test]
fn a_list_is_the_beginning_of_all_matching_traces_however_they_are_read() {
    let mut random = Random::new(7);
    let mut spans = Vec::new();
    for id in 1..=400 {
        // A child may outlast its root, and many traces are equally long.
        let start = random.below(50) * MS;
        let root = Sketch::new(id, "root", start, start + (1 + random.below(9)) * MS);
        spans.extend([
            Sketch::new(1000 + id, "child", start, start + (1 + random.below(20)) * MS)
                .below(&root)
                .with("tenant", random.below(3)),
            root,
        ]);
    }
    let (desk, context) = (recorded(&spans), Context::default());

    for order in [TraceOrder::Slowest, TraceOrder::Latest] {
        let mut matching: Vec<&[Sketch]> = spans.chunks(2).filter(|trace| trace[0].attributes[0].1 == 1).collect();
        matching.sort_by_key(|trace| match order {
            TraceOrder::Latest => Reverse(trace[0].start),
            _ => Reverse(trace[0].end.max(trace[1].end) - trace[0].start),
        });
        let expected: Vec<String> = matching[..25].iter().map(|trace| format!("{:032x}", trace[0].trace)).collect();

        let mut options = QueryOptions::default();
        options.filter.conditions.push(TENANT.to_owned());
        options.traces = Some(order);
        options.limit = Some(25);

        for (file, scale) in
            [("spans.jsonl", Scale::of(&context)), ("spans.jsonl", TINY), ("spans.parquet", Scale::of(&context))]
        {
            let report = pipeline::query_inputs(&inputs(&desk, file), &options, scale, &|_| {}, &context).unwrap();
            let traces = report.traces.as_ref().unwrap();

            assert_eq!(traces.iter().map(|trace| &*trace.trace_id).collect::<Vec<_>>(), expected, "{file}, {order:?}");
            assert!(traces.iter().all(|trace| trace.operation == "root" && trace.spans == 2 && trace.matches == 1));
            assert_eq!(report.filtered.as_ref().unwrap().rows["traces"], matching.len() as u64 - 25);
        }
    }
}

#[test]
fn a_listed_trace_takes_as_long_as_its_waterfall() {
    let client = Sketch::new(1, "call", 100 * MS, 112 * MS).of("web", CLIENT);
    let desk = recorded(&[Sketch::new(2, "serve", 70 * MS, 80 * MS).below(&client).of("api", SERVER), client]);

    assert_eq!(json(&desk, "query spans.jsonl --traces")["traces"][0]["duration_ns"], 12 * MS);
    assert_eq!(json(&desk, &format!("analyze spans.jsonl --trace-id {:032x}", 1))["trace"]["duration_ns"], 12 * MS);
}

#[test]
fn a_list_is_bounded_in_every_report() {
    let desk = recorded(&requests(30));
    desk.run("query spans.jsonl --traces").exits(0).says("web GET /login").says("and 15 more");
    assert_eq!(json(&desk, "query spans.jsonl --traces")["filtered"]["rows"]["traces"], 10);
    assert_eq!(json(&desk, "query spans.jsonl --traces --limit 0")["traces"].as_array().unwrap().len(), 30);

    let latest = format!("{:032x},web,GET /login,", 1);
    desk.run("query spans.jsonl --traces --sort latest --limit 1 --report csv").exits(0).says_all(&[
        &latest,
        ",11000000,2,0,2",
        "29 more",
    ]);
    desk.run("query spans.jsonl --traces --report ndjson").exits(0).says(r#""type":"trace""#);
    desk.run("query spans.jsonl --traces --where failed").exits(4);
    desk.run("query spans.jsonl --traces --by service").exits(2).says("omit --by");
}

#[test]
fn a_query_leads_to_a_trace_and_its_statement_without_private_values() {
    let desk = recorded(&requests(9));
    let report = json(&desk, &format!("query spans.jsonl --where {TENANT}"));
    let next = report["next"][0].as_str().unwrap().strip_prefix("causet ").unwrap();

    desk.run(next)
        .exits(0)
        .says("tenant = 1")
        .says("db.statement = SELECT id FROM users WHERE password = ‹1›")
        .omits(SECRET)
        .omits("service.name");
    desk.run(&format!("{next} -v --show-values")).exits(0).says(SECRET).says("service.name = web");
    assert_eq!(json(&desk, next)["span_attributes"][format!("{:016x}", 7)]["tenant"], "1");
}

#[test]
fn the_name_of_a_listed_trace_has_no_private_value() {
    let desk = recorded(&requests(1)[..1]);
    for file in ["spans.jsonl", "spans.parquet"] {
        desk.run(&format!("query {file} --traces")).exits(0).says("FROM users").omits(SECRET);
    }
}

#[test]
fn conditions_select_whole_traces_in_every_verb() {
    let desk = recorded(&requests(30));
    desk.run(&format!("convert spans.jsonl --where {TENANT} --to otlp-json=some.jsonl"))
        .exits(0)
        .says("10 of 30 traces");

    let (selected, converted) =
        (json(&desk, &format!("analyze spans.jsonl --where {TENANT}")), json(&desk, "analyze some.jsonl"));
    assert_eq!(selected["summary"]["spans"], 20);
    assert_eq!(selected["summary"], converted["summary"]);

    let compared = json(&desk, &format!("diff spans.jsonl spans.parquet --where {TENANT} --where duration>30ms"));
    assert!(compared["filtered"]["matching"]["traces"] == 3 && compared["filtered"]["reference"]["traces"] == 3);

    desk.run("diff some.jsonl spans.jsonl --where attribute('tenant')==2 --allow-empty").exits(3).says("one side only");
    desk.run("query spans.jsonl --where tenant==1").exits(0).says("10 of 60 spans");

    for verb in ["analyze", "diff spans.jsonl", "convert --to otlp-json"] {
        desk.run(&format!("{verb} spans.jsonl --where failed")).exits(4);
        desk.run(&format!("{verb} spans.jsonl --where service=='wep'")).exits(2).says("column 10").says("web");
        desk.run(&format!("{verb} spans.jsonl --where duration>")).exits(2).says("column");
    }
}

#[test]
fn partitions_select_the_same_although_most_lack_the_name() {
    let mut spans = requests(600);
    spans.push(Sketch::new(5000, "rare", spans[1].start, spans[1].end).below(&spans[1]));
    let desk = recorded(&spans);
    let (inputs, spill) = (inputs(&desk, "spans.jsonl"), (TINY, &*desk));
    let context = Context::default();
    let filter = Filter { conditions: vec!["operation == 'rare' or duration > 600ms".to_owned()], ..Filter::default() };

    let options = AnalyzeOptions { filter: filter.clone(), ..AnalyzeOptions::default() };
    let in_memory = pipeline::analyze_paths(&inputs, &[], &options, &|_| {}, &context).unwrap();
    let in_parts = pipeline::analyze_in_partitions(&options, (&inputs, &[]), spill, &context).unwrap().unwrap();
    assert_eq!(in_memory.analysis.spans(), 23);
    assert_eq!(in_parts.filtered, in_memory.filtered);

    let options = DiffOptions { filter: filter.clone(), ..DiffOptions::default() };
    let compared = pipeline::diff_in_partitions((&inputs, &inputs.paths), &options, spill, &context);
    let filtered = compared.unwrap().unwrap().filtered.unwrap();
    assert_eq!((filtered.matching.spans, filtered.reference.spans), (23, 23));

    let targets = [(causet_formats::by_id("otlp-json").unwrap(), None)];
    let converted = pipeline::convert_in_pieces((&inputs, &filter), &targets, &mut Vec::new(), spill, &context);
    assert_eq!(converted.unwrap().unwrap().written_spans, 23);
}

#[test]
fn json_is_short_for_a_report() {
    let desk = recorded(&requests(3));
    for command in ["analyze spans.jsonl", "query spans.jsonl", "list models"] {
        assert_eq!(
            desk.run(&format!("{command} --json")).text,
            desk.run(&format!("{command} --report json")).exits(0).text
        );
    }
    assert_eq!(json(&desk, "analyze spans.jsonl --report html=page.html")["command"], "analyze");
    assert!(desk.join("page.html").exists());
}

#[test]
fn the_log_says_what_was_read_and_chosen() {
    for (level, is_logged) in [("debug", true), ("off", false)] {
        let ran = causet("check testdata/cli/input/register.jsonl --json").env("CAUSET_LOG", level).ran();
        assert_eq!(ran.json()["verdict"], "violated");
        for part in ["register.jsonl as `jsonl`", "with the model `register`"] {
            assert_eq!(ran.stderr.contains(part), is_logged, "{ran}");
        }
    }
}

#[test]
fn a_page_states_its_cause_once() {
    let desk = Desk::new();
    desk.copy("testdata/rides/locked-table.jsonl.zst", "rides.zst");
    let report = json(&desk, "analyze rides.zst --report html=page.html");

    let page = desk.read("page.html");
    let visible = page.split_once("<main>").unwrap().1.split_once("<script").unwrap().0;
    let reason = report["root_causes"][0]["reason"].as_str().unwrap().rsplit('`').next().unwrap();
    assert_eq!(visible.matches("postgresql is the").count(), 1);
    assert_eq!(visible.matches(reason).count(), 1, "{reason}");

    for finding in report["findings"].as_array().unwrap() {
        assert!(visible.contains(&format!("id=\"f-{}\"", finding["fingerprint"].as_str().unwrap())), "{finding}");
    }
}
