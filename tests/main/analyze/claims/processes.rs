//! One process stays one, however an export spreads its tags.

use super::spans::{attribute, items};
use super::{analyze, import, recordings};
use crate::kit::Desk;
use crate::sample::one_in;
use causet_report::statistics::mixed;
use causet_traces::store::{NewSpan, StoreBuilder};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Tags that an export may have for only some spans of a process.
const OPTIONAL: [&str; 4] = ["host.name", "process.pid", "service.instance.id", "os.type"];

/// Gives each span a resource of its own: with a library, with its tags in another order, and without some that all processes of
/// its service share.
fn spread(lines: &str) -> String {
    let requests: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let groups = || requests.iter().flat_map(|request| items(request, "resourceSpans"));
    let mut values: BTreeMap<(String, &str), BTreeSet<String>> = BTreeMap::new();
    for (resource, key) in groups().flat_map(|group| OPTIONAL.map(|key| (&group["resource"], key))) {
        values.entry((attribute(resource, &["service.name"]), key)).or_default().insert(attribute(resource, &[key]));
    }

    let (mut out, mut number) = (String::new(), 0);
    for (group, scope) in groups().flat_map(|group| items(group, "scopeSpans").map(move |scope| (group, scope))) {
        let service = attribute(&group["resource"], &["service.name"]);
        for span in items(scope, "spans") {
            number += 1;
            let lot = mixed(number) as usize;
            let omitted = OPTIONAL[lot % OPTIONAL.len()];
            let is_shared = values[&(service.clone(), omitted)].len() == 1;

            let library = json!({"key": "otel.library.name", "value": {"stringValue": format!("library {}", lot % 3)}});
            let tags = items(&group["resource"], "attributes").filter(|tag| !is_shared || tag["key"] != omitted);
            let mut tags: Vec<&Value> = tags.chain([&library]).collect();
            tags.rotate_left(lot / 12 % 2);

            let scopes = json!([{"scope": scope["scope"], "spans": [span]}]);
            out += &json!({"resourceSpans": [{"resource": {"attributes": tags}, "scopeSpans": scopes}]}).to_string();
            out.push('\n');
        }
    }
    out
}

fn conclusions(report: &Value) -> Vec<String> {
    let lines = |list: &str, fields: [&str; 4]| -> Vec<String> {
        items(report, list).map(|item| fields.map(|field| item[field].to_string()).join(" ")).collect()
    };
    [
        lines("findings", ["rule", "severity", "title", "count"]),
        lines("root_causes", ["service", "instance", "confidence", "reason"]),
        lines("critical_path", ["service", "operation", "critical_ns", "twice_as_fast"]),
    ]
    .concat()
}

#[test]
#[ignore = "slow"]
fn spreading_the_tags_of_processes_changes_no_conclusion() {
    let (desk, mut differences) = (Desk::new(), Vec::new());
    for (recording, _) in one_in(45, recordings()) {
        desk.write("spread.jsonl", spread(&import(&desk, &recording, "spans.jsonl")));
        let [whole, spread] = ["spans.jsonl", "spread.jsonl"].map(|input| conclusions(&analyze(&desk, input)));
        assert!(!whole.is_empty());
        if whole != spread {
            let [whole, spread] = [whole, spread].map(BTreeSet::from_iter);
            differences.push(format!("{}: {:#?}", recording.display(), whole.symmetric_difference(&spread)));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn processes_that_differ_in_where_they_run_stay_apart() {
    for [one, other] in [
        [("process.pid", "7"), ("process.pid", "8")],
        [("ip", "10.0.0.1"), ("ip", "10.0.0.2")],
        [("service.namespace", "shop"), ("service.namespace", "blog")],
        [("host.name", "h1"), ("browser.platform", "Linux")],
    ] {
        let mut builder = StoreBuilder::new();
        for (id, (tag, thread)) in (1..).zip([(one, "main"), (one, "pool"), (other, "main")]) {
            let resource = builder.resource_of(&[("service.name", "web"), tag, ("thread.name", thread)]);
            builder.span(NewSpan { trace_id: 1, id, resource, ..NewSpan::default() });
        }

        let store = builder.finish();
        let [first, second, third] = [0, 1, 2].map(|span| store.span(span).process_id());
        assert!(first == second && first != third, "{one:?}, {other:?}");
    }
}
