//! The order that exact events state.

use crate::kit::{decoded, files_of_type};
use causet_formats::{self as formats, by_id};
use causet_traces::causal::ExactOrder;
use std::fs;

/// Compares each trace in `testdata/traces/exact-events` with its expected order; `UPDATE=1 cargo test exact` writes the orders.
#[test]
fn exact_events_give_the_order_that_they_state() {
    let traces = files_of_type("testdata/traces/exact-events", "jsonl");
    assert!(!traces.is_empty());
    let origin = regex::Regex::new(r#"(?m),"trace_id":.*\}$"#).unwrap();
    for path in traces {
        let spans = decoded("otlp-json", fs::read(&path).unwrap()).spans.finish();
        let order = ExactOrder::new(&spans).unwrap();
        let mut written = Vec::new();
        let formats::Writes::Order(write) = by_id("causal-jsonl").unwrap().writes else { panic!("it has an order") };
        write(&mut order.rows(&spans), &mut written).unwrap();
        // The files have only the clocks.
        let written = origin.replace_all(str::from_utf8(&written).unwrap(), "}").into_owned();

        let expected = path.with_extension("order");
        if std::env::var_os("UPDATE").is_some() {
            fs::write(expected, written).unwrap();
            continue;
        }
        let expected = fs::read_to_string(expected).unwrap();
        assert_eq!(written, expected, "{}", path.display());
    }
}
