//! `json`: the whole report as one object, for scripts. Its fields and schema are derived from [`causet_report::outcome`].

use super::headline::headline;
use super::{Look, Renderer, Syntax};
use causet_report::outcome::{Answer, Coverage, Report};
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde::Serialize;
use std::borrow::Cow;

/// The version of the report format. It changes if a field is removed or its meaning changes.
pub const SCHEMA_VERSION: &str = "1";

/// The output of `--report json`. Fields may be added at any time; removing a field or changing its meaning requires
/// version 2.
#[derive(Serialize, JsonSchema)]
#[schemars(title = "Causet report")]
struct Document {
    /// The version of this document's format.
    schema_version: &'static str,
    /// The name and version of the program that wrote it.
    tool: Tool,
    /// The verdict of the run; null if nothing was judged, such as traces without `--fail-on`.
    verdict: Option<Answer>,
    /// The result in one line, findings first.
    headline: String,
    /// What the verdict covers and what it does not, as in the last line of the text; null without a verdict.
    ground: Option<String>,
    /// The same for each judge.
    coverage: Vec<Coverage>,
    #[serde(flatten)]
    #[schemars(with = "Report")]
    report: serde_json::Value,
}

#[derive(Serialize, JsonSchema)]
struct Tool {
    name: &'static str,
    version: &'static str,
}

/// The report with its version and verdict. Both are ignored when it is read back as a [`Report`].
pub(super) fn document(report: &Report) -> impl Serialize {
    Document { report: published(report).to_json(), ..heading(report) }
}

/// The document without the fields of the report.
fn heading(report: &Report) -> Document {
    let tool = Tool { name: "causet", version: env!("CARGO_PKG_VERSION") };
    let ruling = report.ruling();
    Document {
        schema_version: SCHEMA_VERSION,
        tool,
        verdict: ruling.answer(),
        headline: headline(report),
        ground: ruling.ground(),
        coverage: ruling.coverage().to_vec(),
        report: serde_json::Value::Null,
    }
}

/// The report without what only the opening of other formats needs.
fn published(report: &Report) -> Cow<'_, Report> {
    let mut report = Cow::Borrowed(report);
    if report.analysis.tables.is_some()
        && let Some(tables) = &mut report.to_mut().analysis.tables
    {
        tables.requests.clear();
        tables.only_trace = None;
        tables.common_error = None;
        tables.undecided_spans = None;
    }
    report
}

/// The JSON Schema of the report.
pub fn schema() -> String {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let schema = settings.into_generator().into_root_schema_for::<Document>();
    format!("{:#}\n", schema.as_value())
}

pub(super) const RENDERER: Renderer = Renderer::new("json", include_str!("docs/json.md"), Syntax::Json, render);

fn render(report: &Report, _: &Look) -> String {
    // The two objects are joined as texts: a tree would keep only one of the keys `1` and `"1"` of a recorded map.
    let heading = serde_json::to_string_pretty(&heading(report)).expect("a report is plain data");
    let fields = published(report).to_pretty_json();
    format!("{},{}\n", heading.trim_end_matches('}').trim_end(), fields.trim_start_matches('{'))
}
