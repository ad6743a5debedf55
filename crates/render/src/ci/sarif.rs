//! `sarif`: alerts in the Static Analysis Results Interchange Format, version 2.1.0.

use super::identity::{AlertHashes, is_transient, lasting_cases};
use crate::cases::{Case, OWN_RULES, story_length};
use crate::headline::{coverage, headline, ignored_files, warnings};
use crate::printable::printable;
use crate::{Look, Renderer, Syntax};
use causet_checkers::order::Sort;
use causet_report::outcome::{Answer, ExcuseKind, Report, SpanRef, Weight};
use causet_report::registry::Entry;
use causet_report::units::show_count as count;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

pub(crate) const RENDERER: Renderer = Renderer::new("sarif", include_str!("../docs/sarif.md"), Syntax::Json, render);

const SCHEMA: &str = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

/// GitHub code scanning rejects files with more results.
const MOST: usize = 5000;

fn render(report: &Report, look: &Look) -> String {
    // Viewers show the decoded text, so the escapes of JSON do not protect them.
    let report = &*printable(report);
    let all = lasting_cases(report);
    let mut wrong: Vec<&Case<'_>> =
        all.iter().filter(|case| !matches!(case.answer, Answer::Holds | Answer::Error)).collect();
    wrong.order_by_key(|case| std::cmp::Reverse((case.level(), case.fails(), case.severity)));
    let found = wrong.len();
    wrong.truncate(MOST);
    let most = story_length(wrong.len());
    let mut ids: Vec<&str> = wrong.iter().map(|case| case.rule).collect();
    ids.sort_unstable();
    ids.dedup();
    let described = (look.rules)();
    let rules: Value = ids.iter().map(|id| rule(id, &described)).collect();
    let mut hashes = AlertHashes::default();
    let results: Value =
        wrong.iter().map(|case| result(case, file(case, report), &hashes.of(case), &ids, most)).collect();
    let notice = |level: &str, text: String| json!({"level": level, "message": message(text)});
    let errors = report.errors.iter().map(|error| notice("error", error.to_string()));
    let cut = (found > MOST).then(|| {
        let (kept, found) = (count(MOST as u64), count(found as u64));
        notice("warning", format!("showing {kept} of {found} results; the json report has all"))
    });
    let ignored = ignored_files(report).map(|text| notice("note", text));
    let warnings = warnings(report).map(|text| notice("warning", text));
    let covered = coverage(report).map(|text| notice("note", format!("covered: {text}")));
    let log = json!({
        "$schema": SCHEMA,
        "version": "2.1.0",
        "runs": [{
            "tool": {"driver": {"name": "causet", "version": env!("CARGO_PKG_VERSION"), "rules": rules}},
            "columnKind": "unicodeCodePoints",
            "invocations": [{
                "executionSuccessful": report.errors.is_empty(),
                "toolExecutionNotifications": errors.chain(cut).chain(warnings).chain(ignored).chain(covered).collect::<Value>(),
            }],
            "results": results,
            "properties": {"summary": headline(report), "filtered": report.filtered},
        }],
    });
    format!("{log:#}\n")
}

fn rule(id: &str, described: &[Entry]) -> Value {
    let own = OWN_RULES.iter().find(|own| own.id == id);
    let (summary, help) = match (described.iter().find(|entry| entry.id == id), own) {
        (Some(entry), _) => (entry.summary, entry.documentation),
        (None, Some(own)) => (own.summary, own.help),
        (None, None) => (id, "The message of each result says what is wrong."),
    };
    // GitHub requires all three texts.
    json!({
        "id": id,
        "shortDescription": {"text": summary},
        "fullDescription": {"text": format!("{summary}.")},
        "help": {"text": help, "markdown": help},
    })
}

/// The file and line of a result. GitHub rejects the whole report if one result has none, so a case that is about no
/// single lasting file is located in the configuration or the first input, and a run without files by its command.
fn file(case: &Case<'_>, report: &Report) -> (String, u64) {
    let config = report.gate.iter().map(|gate| gate.config.as_str());
    let inputs = report.inputs.iter().filter(|input| input.ignored_by.is_none()).map(|input| input.path.as_str());
    let is_path = |path: &&str| *path != "-" && !uri(path).is_empty() && !is_transient(path, report);
    let files = config.chain(inputs);
    if is_path(&&*case.path) && (case.pair.is_some() || files.clone().any(|path| path == case.path)) {
        return (uri(&case.path), case.line.max(1));
    }
    let other = files.chain([&*case.path]).find(is_path);
    (other.map_or_else(|| format!("causet-{}", report.command), uri), 1)
}

fn result(case: &Case<'_>, (uri, line): (String, u64), hash: &str, ids: &[&str], most: usize) -> Value {
    let named = |span: &SpanRef| {
        let name = if span.operation.is_empty() { &span.span_id } else { &span.operation };
        let whole = [&span.service, &span.operation, &span.span_id].map(String::as_str).join("/");
        json!({"name": name, "fullyQualifiedName": whole, "kind": "function"})
    };
    let mut location = json!({"physicalLocation": {"artifactLocation": {"uri": uri}, "region": {"startLine": line}}});
    if !case.spans.is_empty() {
        location["logicalLocations"] = case.spans.iter().take(10).map(named).collect();
    }
    let text = Some(case.story(most)).filter(|text| !text.is_empty());
    let mut result = json!({
        "ruleId": case.rule,
        "ruleIndex": ids.iter().position(|id| *id == case.rule),
        "level": case.level().id(),
        "message": message(text.unwrap_or_else(|| format!("{}: {}", case.name, case.answer.id()))),
        "locations": [location],
        "partialFingerprints": {"primaryLocationLineHash": hash},
        // All results must have this property if one has it (SARIF 2.1.0, §3.27.23).
        "suppressions": [],
    });
    if !case.fingerprint.is_empty() {
        result["partialFingerprints"]["causet/v1"] = json!(case.fingerprint);
    }
    match case.weight {
        Weight::Excused(excuse) if excuse.kind == ExcuseKind::Suppressed => {
            result["suppressions"] = json!([{"kind": "external", "justification": excuse.reason}]);
        }
        Weight::Excused(_) => result["baselineState"] = json!("unchanged"),
        Weight::Counts | Weight::Found | Weight::Tolerated => {}
    }
    result
}

/// Viewers show `[text](target)` as a link, even in plain text (SARIF 2.1.0, §3.11.6).
fn message(mut text: String) -> Value {
    if text.contains("](") {
        text = text.replace('\\', "\\\\").replace('[', "\\[").replace(']', "\\]");
    }
    json!({"text": text})
}

/// A path as a relative reference or a `file:` URI, without `.` and `..` where possible.
fn uri(path: &str) -> String {
    let path = path.replace('\\', "/");
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "." => {}
            ".." if parts.last().is_some_and(|last| !last.is_empty() && *last != "..") => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'_').remove(b'.').remove(b'~');
    let scheme = if path.starts_with('/') { "file://" } else { "" };
    format!("{scheme}{}", utf8_percent_encode(&parts.join("/"), ESCAPED))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_id;
    use causet_report::outcome::{Analysis, Finding, Severity};

    #[test]
    fn paths_become_references() {
        for (path, expected) in [
            ("./a b/ü.jsonl", "a%20b/%C3%BC.jsonl"),
            ("gate/../cli/x.json", "cli/x.json"),
            ("../x", "../x"),
            ("/tmp/x", "file:///tmp/x"),
        ] {
            assert_eq!(uri(path), expected);
        }
    }

    /// With many long findings, JUnit keeps every case and SARIF the worst 5,000; both say what they shorten or omit.
    #[test]
    fn what_is_left_out_of_large_reports_is_said() {
        let finding = |at: usize| Finding {
            rule: "error-status".to_owned(),
            severity: Severity::High,
            title: "x".repeat(5000),
            span: SpanRef { service: format!("s{at}"), ..SpanRef::default() },
            count: 1,
            fingerprint: at.to_string(),
            ..Finding::default()
        };
        let report = |number: usize| Report {
            analysis: Analysis { findings: (0..number).map(finding).collect(), ..Analysis::default() },
            fail_on: Some(Severity::Low),
            ..Report::default()
        };
        let short = "(shortened; the json report has all of it)";
        let (many, look) = (report(MOST + 1), Look::default());
        let render_junit = |report: &Report| by_id("junit").unwrap().render(report, &look);
        let (sarif, junit) = (RENDERER.render(&many, &look), render_junit(&many));
        assert!(sarif.contains("showing 5,000 of 5,001 results; the json report has all"));
        assert_eq!(sarif.matches("\"ruleId\"").count(), MOST);
        assert_eq!(junit.matches("<failure ").count(), MOST + 1);
        assert_eq!((sarif.matches(short).count(), junit.matches(short).count()), (MOST, MOST + 1));
        assert!(sarif.len().max(junit.len()) < 30_000_000, "{} {}", sarif.len(), junit.len());
        let few = report(3);
        assert!(!RENDERER.render(&few, &look).contains("of 3 results") && !render_junit(&few).contains(short));
    }
}
