//! `ndjson`: the report as JSON lines, one object per line, each with a `type`.

use super::{Look, Renderer, Syntax, json};
use causet_report::outcome::{Report, Source};
use serde_json::{Value, json, to_value};

pub(super) const RENDERER: Renderer = Renderer::new("ndjson", include_str!("docs/ndjson.md"), Syntax::Json, render);

/// The fields of the last line.
const LAST: [&str; 11] = [
    "schema_version",
    "tool",
    "command",
    "verdict",
    "headline",
    "ground",
    "coverage",
    "cause",
    "errors",
    "summary",
    "filtered",
];

fn render(report: &Report, _: &Look) -> String {
    objects(report).iter().map(|object| format!("{object}\n")).collect()
}

/// One object for each line. The last is about the whole run.
pub(super) fn objects(report: &Report) -> Vec<Value> {
    let problems = report.problems_and_passes();
    let mut report = to_value(json::document(report)).expect("a report is plain data");
    let mut objects = Vec::new();
    let mut line = |kind: &str, mut object: Value| {
        // A query can group by an attribute of this name.
        if let Some(value) = object.get_mut("type").filter(|_| kind == "row").map(Value::take) {
            object["attribute(\"type\")"] = value;
        }
        object["type"] = kind.into();
        objects.push(object);
    };
    for (kind, list) in [
        ("input", "/inputs"),
        ("result", "/results"),
        ("why", "/why"),
        ("remark", "/remarks"),
        ("unread_field", "/unread_fields"),
        ("repair", "/repairs"),
        ("expectation", "/gate/expectations"),
        ("race", "/races"),
        ("pair", "/pairs"),
        ("finding", "/findings"),
        ("change", "/diff/calls"),
        ("row", "/rows"),
        ("trace", "/traces"),
    ] {
        if let Some(Value::Array(items)) = report.pointer_mut(list).map(Value::take) {
            items.into_iter().for_each(|item| line(kind, item));
        }
    }
    for problem in problems {
        match problem.source {
            Source::TestChange(change) => line("test_change", json!(change)),
            Source::FailedRuns(_, row) => line("failed_runs", json!(row)),
            Source::Gap(gap) => line("gap", json!(gap)),
            // The lists above have these, in the form and the order of the `json` report.
            Source::Check(_)
            | Source::Violation(..)
            | Source::UndecidedKeys(_)
            | Source::OtherKeys(_)
            | Source::Expectation(_)
            | Source::Race(_)
            | Source::Pair(_)
            | Source::Finding(_)
            | Source::Call(_) => {}
            // The last line has these.
            Source::Error(_) | Source::Incomplete(_) => {}
        }
    }
    for kind in ["order", "vector_clocks", "run", "race_coverage", "pair_coverage"] {
        if let Some(object) = report.get_mut(kind) {
            line(kind, object.take());
        }
    }
    line("report", LAST.iter().map(|name| ((*name).to_owned(), report[name].take())).collect());
    objects
}
