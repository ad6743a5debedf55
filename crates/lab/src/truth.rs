//! Reads `truth.json`: the nodes of a run, its faults, and the true times of its operations.

use causet_report::outcome::FaultWindow;
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::Path;

/// The parts of `truth.json` that the analysis needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Truth {
    /// The names of the servers and clients.
    pub nodes: Vec<String>,
    /// The periods in which faults were active, in true time.
    pub windows: Vec<FaultWindow>,
    /// The true times of the call and the response of each operation, by the id of its span.
    pub operations: BTreeMap<String, (i64, Option<i64>)>,
}

#[derive(Deserialize)]
struct File<'a> {
    nodes: Vec<String>,
    faults: Vec<FaultWindow>,
    #[serde(borrow)]
    events: Vec<Event<'a>>,
}

#[derive(Deserialize)]
struct Event<'a> {
    #[serde(borrow)]
    kind: Cow<'a, str>,
    #[serde(borrow)]
    span_id: Cow<'a, str>,
    time_ns: i64,
}

/// Parses `truth.json`.
///
/// # Errors
/// A message with the problem and its position.
pub fn parse(text: &str) -> Result<Truth, String> {
    let file: File<'_> = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let mut truth = Truth { nodes: file.nodes, windows: file.faults, ..Truth::default() };
    for event in file.events {
        match &*event.kind {
            "invoke" => drop(truth.operations.insert(event.span_id.into_owned(), (event.time_ns, None))),
            "complete" => {
                if let Some((_, end)) = truth.operations.get_mut(&*event.span_id) {
                    *end = Some(event.time_ns);
                }
            }
            _ => {}
        }
    }
    Ok(truth)
}

/// What a run has violated apart from the promise about its history: an invariant, or liveness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunViolation {
    /// The name of the invariant, or `liveness`.
    pub property: String,
    /// What happened.
    pub detail: String,
    /// The names of the servers and clients of the run.
    pub nodes: Vec<String>,
}

/// The part of a `truth.json` that says how the run was judged.
#[derive(Deserialize)]
struct Judged {
    nodes: Vec<String>,
    #[serde(default)]
    verdict: JudgedVerdict,
    #[serde(default)]
    breaches: Vec<JudgedBreach>,
}

/// It has these fields only if it is a violation.
#[derive(Default, Deserialize)]
struct JudgedVerdict {
    by: Option<String>,
    property: Option<String>,
    detail: Option<String>,
}

#[derive(Deserialize)]
struct JudgedBreach {
    node: String,
    invariant: String,
}

/// The first such violation in a `truth.json`, if it has one.
pub fn violation(text: &str) -> serde_json::Result<Option<RunViolation>> {
    let Judged { nodes, verdict, breaches } = serde_json::from_str(text)?;
    if let JudgedVerdict { by: Some(by), property: Some(property), detail: Some(detail) } = verdict
        && by != crate::JudgedBy::History.id()
    {
        return Ok(Some(RunViolation { property, detail, nodes }));
    }

    Ok(breaches.into_iter().next().map(|JudgedBreach { node, invariant }| RunViolation {
        detail: format!("{node} violated `{invariant}`"),
        property: invariant,
        nodes,
    }))
}

/// Whether a `truth.json` can be read, and lists a step that violated an invariant.
pub fn has_breaches(path: &Path) -> bool {
    let file = std::fs::read(path).ok().and_then(|bytes| serde_json::from_slice::<Judged>(&bytes).ok());
    file.is_some_and(|file| !file.breaches.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_is_read() {
        let text = r#"{"system":"raft","nodes":["n1","c1"],"faults":[{"kind":"crash","nodes":["n1"],"start_ns":5,"end_ns":9,
            "activations":1}],"events":[{"id":1,"kind":"invoke","time_ns":3,"span_id":"0a","vector":{}},
            {"id":2,"kind":"complete","time_ns":7,"span_id":"0a"},{"id":3,"kind":"invoke","time_ns":8,"span_id":"0b"}]}"#;
        let truth = parse(text).unwrap();
        let window = FaultWindow { kind: "crash".into(), nodes: vec!["n1".into()], start_ns: 5, end_ns: Some(9) };
        assert_eq!((truth.nodes, truth.windows), (vec!["n1".to_owned(), "c1".to_owned()], vec![window]));
        let times = [("0a".to_owned(), (3, Some(7))), ("0b".to_owned(), (8, None))];
        assert_eq!(truth.operations, BTreeMap::from(times));
        assert!(parse("{\"nodes\": 3}").unwrap_err().contains("line 1"));
    }
}
