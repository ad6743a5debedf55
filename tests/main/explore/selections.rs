//! The short forms of searches, groups in any order, and the comparison of a selection with the other traces.

use super::{SECRET, recorded, requests};
use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};
use crate::laws::partitions::TINY;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, Inputs, QueryOptions, Scale};
use causet_report::outcome::Report;
use serde_json::Value;

const THROWN: &str = "testdata/cases/explore/selections/thrown.jsonl.zst";
const ONE_SLOW: &str = "testdata/cases/explore/selections/one-slow.jsonl.zst";

fn query(path: &str, change: impl FnOnce(&mut QueryOptions)) -> Result<Report, String> {
    let (mut options, context) = (QueryOptions::default(), Context::default());
    change(&mut options);
    pipeline::query_inputs(&Inputs::new([path]), &options, Scale::of(&context), &|_| {}, &context)
}

fn copied(path: &str) -> Desk {
    let desk = Desk::new();
    desk.copy(path, "spans.zst");
    desk
}

#[test]
fn second_questions() {
    crate::kit::cases::run("explore/selections");
}

/// Each line has a search and the number of its traces. The page is tested with the same ones.
#[test]
fn searches_find_the_same_traces_in_any_format() {
    let desk = copied(THROWN);
    desk.run("convert spans.zst --to parquet=spans.parquet").exits(0);

    for line in std::fs::read_to_string("testdata/cases/explore/selections/searches.txt").unwrap().lines() {
        let (traces, search) = line.split_once(' ').unwrap();
        for path in [THROWN, desk.join("spans.parquet").to_str().unwrap()] {
            let report = query(path, |options| options.filter.conditions.push(search.to_owned())).unwrap();
            assert_eq!(report.filtered.as_ref().unwrap().matching.traces.to_string(), traces, "{search} in {path}");
        }

        // While it is typed, each beginning is a search or a mistake.
        for (at, _) in search.char_indices() {
            let parsed =
                pipeline::Filter { conditions: vec![search[..at].to_owned()], ..Default::default() }.parse_conditions();
            assert!(parsed.err().is_none_or(|message| message.contains("column")), "{search}");
        }
    }
}

#[test]
fn a_word_does_not_search_private_attributes() {
    let desk = recorded(&[requests(1).remove(1).with("http.request.body", SECRET)]);
    desk.run("query spans.jsonl --where LOGIN").exits(0).says("1 of 1 span");
    desk.run("query spans.jsonl --where hunter2").exits(4);
}

#[test]
fn groups_are_sorted_before_they_are_cut() {
    let desk = recorded(&requests(7));
    for (column, tenant) in [
        ("count", 1),
        ("p99", 1),
        ("tenant", 0),
        ("sum(tenant)", 2),
        ("p99:asc", 2),
        ("tenant:desc", 2),
        ("sum(tenant):asc", 0),
        ("errors:asc", 1),
    ] {
        let command =
            format!("query spans.jsonl --where kind=server --by tenant --sum tenant --sort {column} --limit 1 --json");
        let report: Value = serde_json::from_str(&desk.run(&command).exits(0).text).unwrap();
        assert_eq!(report["rows"][0]["tenant"], tenant, "{column}");
        assert_eq!(report["filtered"]["rows"]["groups"], 2);
    }
    desk.run("query spans.jsonl --by tenant --sort p95").exits(2).says("tenant, count, errors");
    desk.run("query spans.jsonl --traces --sort p99").exits(2).says("slowest");
}

#[test]
fn traces_are_sorted_in_both_directions_in_any_format() {
    let mut spans = Vec::new();
    for (number, name) in [(1, "b"), (2, "d"), (3, "a"), (4, "c")] {
        let root = Sketch::new(number, name, number * MS, 10 * MS).of("web", SERVER);
        // Without the column of parents, this longer span would count as the root.
        spans.push(Sketch::new(100 + number, "send", 5 * MS, 50 * MS).below(&root).of("web", CLIENT));
        spans.push(root);
    }
    let desk = recorded(&spans);

    for input in ["spans.jsonl", "spans.parquet"] {
        let listed = |sort: &str, limit: usize, field: &str| -> Vec<String> {
            let command = format!("query {input} --sort {sort} --limit {limit} --json");
            let report: Value = serde_json::from_str(&desk.run(&command).exits(0).text).unwrap();
            report["traces"].as_array().unwrap().iter().map(|trace| trace[field].as_str().unwrap().to_owned()).collect()
        };
        for (sort, names) in [("root", "ab"), ("root:desc", "dc"), ("duration:asc", "ca"), ("start:asc", "bd")] {
            assert_eq!(listed(sort, 2, "operation").concat(), names, "{sort} in {input}");
        }

        let ids = listed("trace", 4, "trace_id");
        assert!(ids.is_sorted());
        assert_eq!(listed("trace:desc", 1, "trace_id")[0], ids[3]);
    }
    desk.run("query spans.jsonl --traces --sort root:up").exits(2).says(":asc or :desc");
}

#[test]
fn groups_by_time_are_in_the_order_of_time() {
    let report = query(THROWN, |options| options.by.push("time(10s)".to_owned())).unwrap();
    let times: Vec<_> =
        report.rows.iter().flatten().map(|row| &row.fields["time(10s)"].as_str().unwrap()[11..]).collect();
    assert_eq!(times, ["14:13:20", "14:13:30", "14:13:40"]);
}

#[test]
fn a_printed_period_includes_its_last_second() {
    let rows = |condition: &str| {
        let report = query(THROWN, |options| {
            options.by.push("time(1s)".to_owned());
            options.filter.conditions.push(condition.to_owned());
        });
        report.unwrap().rows.unwrap().len()
    };
    assert_eq!(rows("2026-09-21 14:13:25 to 14:13:29"), rows("since 14:13:25 until 14:13:30"));
    assert!(rows("14:13:25 to 14:13:29") > rows("14:13:25"));
}

#[test]
fn the_cause_of_a_selection_is_no_finding() {
    let desk = copied(ONE_SLOW);
    desk.run("convert spans.zst --where >400ms --to otlp-json=slow.jsonl").exits(0);
    let [selected, alone] = ["spans.zst --where >400ms", "slow.jsonl"].map(|input| {
        serde_json::from_str::<Value>(&desk.run(&format!("analyze {input} --fail-on low --json")).text).unwrap()
    });

    assert_eq!(selected["root_causes"][0]["instance"], "menu-2");
    assert_eq!(selected["selection_values"][0]["value"], "menu-2");
    assert_eq!(selected["verdict"], alone["verdict"]);
    assert_eq!(selected["findings"].as_array().unwrap().len(), alone["findings"].as_array().unwrap().len());
}

#[test]
fn the_traces_of_a_selection_decide_its_cause() {
    let mut spans = Vec::new();
    for id in 1..=800 {
        // `price` is slow for one tenant, and `stock` for a few of its requests.
        let (start, is_big) = (id * 1000 * MS, id % 4 == 0);
        let priced = start + (if is_big { 300 } else { 10 } + id % 3) * MS;
        let end = priced + (if id % 40 == 0 { 5000 } else { 10 } + id % 3) * MS;
        let root = Sketch::new(id, "GET /", start, end).of("web", SERVER).with("big", is_big);
        spans.push(Sketch::new(1000 + id, "quote", start, priced).below(&root).of("price", SERVER));
        spans.push(Sketch::new(2000 + id, "count", priced, end).below(&root).of("stock", SERVER));
        spans.push(root);
    }

    let desk = recorded(&spans);
    let [by_duration, by_tenant] = [">200ms", "big=true"].map(|condition| {
        desk.run(&format!("analyze spans.jsonl --json --where {condition}")).exits(0).json()["root_causes"].clone()
    });
    assert!(by_duration[0]["service"].is_string());
    assert_eq!(by_duration, by_tenant);
}

#[test]
fn a_selection_keeps_its_cause_in_partitions() {
    let desk = Desk::new();
    let context = Context::default();
    let mut options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    options.filter.conditions.push(">400ms".to_owned());
    let scale = Scale { sample_spans: Scale::of(&context).sample_spans, fitting_spans: 500, ..TINY };

    let report = pipeline::analyze_in_partitions(&options, (&Inputs::new([ONE_SLOW]), &[]), (scale, &desk), &context);
    assert_eq!(report.unwrap().unwrap().analysis.root_causes[0].instance.as_deref(), Some("menu-2"));
}

#[test]
fn a_page_hides_a_stack_that_is_configured_as_private() {
    let desk = copied(THROWN);
    desk.run("analyze spans.zst --report html=-").exits(0).says("ZeroDivisionError at portions.py");

    desk.write("causet.toml", "[private]\nattributes = ['exception.stacktrace']\n");
    desk.run("analyze spans.zst --report html=-").exits(0).says("ZeroDivisionError at ‹").omits("Traceback");
}
