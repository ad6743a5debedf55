//! What is new while traces arrive, in lines: `causet collect` prints them.

use crate::numbers::clock;
use crate::opening::{harm, live_name, live_period};
use crate::{ndjson, onsets, tame};
use causet_report::outcome::{Answer, CheckResult, IncidentEvent, IncidentNews, Report, SpanRef};

/// A line for each error, violation, correction, summary of violations, finding, incident and root cause.
pub fn news(report: &Report) -> String {
    let errors = report.errors.iter().map(|error| format!("error      {}", error.message));
    let findings = report.analysis.findings.iter().filter(|finding| !report.analysis.is_redundant(finding));
    let findings = findings.map(|finding| {
        let SpanRef { service, operation, .. } = &finding.span;
        let place = [service.as_str(), operation.as_str()].join(" ");
        format!("{:<10} {}: {}", finding.severity.id(), place.trim(), finding.title)
    });
    let incidents = report.incident_news.iter().flat_map(incident);
    let summaries = onsets::announced_summaries(report).map(|summary| format!("summary    {summary}"));
    lines(errors.chain(report.results.iter().map(result)).chain(summaries).chain(findings).chain(incidents))
}

/// The same as JSON objects: `error`, `incident` and `root-cause`, and the others as in `ndjson`.
pub fn news_as_json(report: &Report) -> String {
    fn object(kind: &str, item: &impl serde::Serialize) -> String {
        let mut object = serde_json::to_value(item).expect("a report is plain data");
        object["type"] = kind.into();
        object.to_string()
    }
    let errors = report.errors.iter().map(|error| object("error", error));
    let mut others = ndjson::objects(report);
    // The last one is about the whole run, which has not ended.
    others.pop();
    let others = others.iter().map(ToString::to_string);
    let causes = report.analysis.root_causes.iter().map(|cause| object("root-cause", cause));
    let incidents = report.incident_news.iter().map(|news| object("incident", news));
    lines(errors.chain(others).chain(incidents).chain(causes))
}

/// One line, and another for the cause if that is news.
fn incident(IncidentNews { event, incident }: &IncidentNews) -> Vec<String> {
    let word = match event {
        IncidentEvent::Opened => "opened",
        IncidentEvent::Changed => "changed",
        IncidentEvent::Resolved => "resolved",
        IncidentEvent::Lasting => "lasting",
    };
    let (id, suspect) = (&incident.id, &incident.suspect);
    let what = format!("{} ({}, {})", live_name(suspect), suspect.fault, incident.severity.id());
    let mut line = format!("{word:<10} incident {id} in {what}, {}", live_period(incident, clock));

    match event {
        IncidentEvent::Resolved => vec![line],
        IncidentEvent::Lasting => vec![line + ": this level counts as normal now"],
        IncidentEvent::Opened | IncidentEvent::Changed => {
            line.extend(incident.harm.iter().map(|of| format!(": {}", harm(of))));
            let cause = suspect.reason.as_ref().map(|reason| format!("root cause {}: {reason}", suspect.service));
            std::iter::once(line).chain(cause).collect()
        }
    }
}

fn result(result: &CheckResult) -> String {
    let Some(example) = result.counterexamples.first().filter(|_| result.answer == Answer::Violated) else {
        return format!("corrected  {}, {}: late spans explain the violation", result.property, result.input);
    };
    format!("violated   {}: {}", result.property, example.headline().text)
}

fn lines(lines: impl Iterator<Item = String>) -> String {
    let line = |mut line: String| {
        tame(&mut line);
        line + "\n"
    };
    lines.map(line).collect()
}
