//! What is found through the indexes of a store equals what is found by reading all of it.

use super::{Collector, PROTOBUF, contents, request};
use crate::kit::logs::{events, load, protobuf};
use crate::kit::{Desk, MS, Sketch};
use causet_pipeline::{Context, Data, Filter, Inputs, Scale, read_selected};
use causet_report::statistics::mixed;
use std::fs;
use std::path::Path;

fn one_trace(store: &Path, trace: u64) -> Data {
    let context = Context::default();
    let filter = Filter { trace: Some(format!("{trace:032x}").parse().unwrap()), ..Filter::default() };
    let scale = Scale { small_spans: 0, ..Scale::of(&context) };
    read_selected(&Inputs::new([store.display().to_string()]), &filter, false, scale, &context)
}

fn is_intact(data: &Data) -> bool {
    data.errors.is_empty() && data.inputs.iter().all(|input| input.skipped.is_empty())
}

#[test]
fn a_trace_has_all_its_logs_or_the_corruption_is_reported() {
    const TRACES: u64 = 400;
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request(1..=TRACES)));
    for batch in 0..30 {
        let message = format!("batch {batch}");
        let traces = (0..50).map(|record| 1 + mixed(batch * 50 + record) % TRACES);
        let records: Vec<_> = traces.map(|trace| ((trace.into(), trace), 9, &*message)).collect();
        assert_eq!(collector.post("/v1/logs", PROTOBUF, &protobuf(&records)).unwrap().0, 200);
    }
    collector.stop();

    let whole = load(&store);
    assert!(is_intact(&whole) && whole.spans.resources().len() == one_trace(&store, 1).spans.resources().len());
    let (name, intact) = contents(&store).into_iter().find(|(name, _)| name.ends_with("-logs.otlp")).unwrap();

    let (mut unread, mut reported) = (0, 0);
    for trace in 1..=100 {
        store.write(&name, &intact);
        assert_eq!(events(&one_trace(&store, trace), trace), events(&whole, trace));

        // The first cases hit the directory.
        let mut corrupt = intact.clone();
        let from_end = if trace < 20 { trace as usize } else { 1 + mixed(trace) as usize % intact.len() };
        corrupt[intact.len() - from_end] ^= 0x10;
        store.write(&name, corrupt);

        let found = one_trace(&store, trace);
        assert!(events(&found, trace) == events(&whole, trace) || trace >= 20 && !is_intact(&found), "{trace}");
        *if is_intact(&found) { &mut unread } else { &mut reported } += 1;
    }
    assert!(unread > 0 && reported > 0, "{unread}, {reported}");
}

#[test]
fn the_latest_traces_are_those_of_a_complete_search() {
    let (desk, store) = (Desk::new(), Desk::vacant("store"));
    fs::create_dir_all(&store).unwrap();

    // Some children begin long after their root, in a later file.
    let mut spans = Vec::new();
    for trace in 1..=6000 {
        let start = (trace + mixed(trace) % 50) * MS;
        let root = Sketch::new(trace, "root", start, start + MS).with("bucket", mixed(trace) % 1000);
        let later = start + if trace % 7 == 0 { 6000_u64.saturating_sub(trace).min(2000) * MS } else { 0 };
        spans.extend([Sketch::new(10_000 + trace, "child", later, later + MS).below(&root), root]);
    }
    spans.sort_by_key(|span| span.start);
    for (number, spans) in spans.chunks(3000).enumerate() {
        desk.record(spans);
        desk.run(&format!("convert spans.jsonl --to parquet={}/{number}.parquet", store.display()))
            .assert_exit(&[0], number);
    }

    let collector = Collector::start(&store, &[]);
    let id = regex::Regex::new(r#"(?:href="/trace/|"trace_id": ?")([0-9a-f]{32})"#).unwrap();
    let ids = |text: &str| id.captures_iter(text).map(|found| found[1].to_owned()).collect::<Vec<_>>();
    for (buckets, until, stops_early) in [(1000, 9, true), (100, 9, true), (1000, 5, true), (5, 9, false)] {
        let until = (1_800_000_000 + until) * 1000 * MS;
        let (_, page) = collector.get(&format!("/search?sort=latest&where=bucket%3C{buckets}&until={until}"), "");
        let options = format!("--traces --sort latest --limit 20 --where bucket<{buckets} --until {until} --json");
        let complete = desk.run(&format!("query {} {options}", store.display()));

        assert_eq!((ids(&page).len(), ids(&page)), (20, ids(&complete.text)), "{options}");
        assert_eq!(page.contains("The latest 20 matching traces"), stops_early, "{options}");
    }
}
