//! The result in one line, with which every report begins: `violated: 2 of 40 results; 3 findings, 1 critical`.

use super::lattice;
use causet_report::outcome::{Answer, FaultCoverage, LabReport, Order, RemarkKind, Report, RunCoverage};
use causet_report::units::{counted, show_count as count, show_duration as duration};

/// The verdict, if there is one, and a summary: results that do not hold, then findings.
pub fn headline(report: &Report) -> String {
    headline_with(report, findings(report))
}

/// The headline with other words for "no findings", or with none.
pub(super) fn instead_of_no_findings(report: &Report, words: Option<&str>) -> String {
    let findings = findings_or(report, words.unwrap_or_default());
    headline_with(report, findings.filter(|findings| !findings.is_empty()))
}

fn headline_with(report: &Report, findings: Option<String>) -> String {
    let word = |answer: Answer| if lattice::is_only_partial(report) { lattice::PARTIAL } else { answer.id() };
    let verdict = report.answer().map(|answer| format!("{}{}", word(answer), condition(report)));
    verdict.into_iter().chain(totals_with(report, findings)).collect::<Vec<_>>().join(": ")
}

/// The headline of a report in which these properties hold.
pub(super) fn holding(report: &Report, properties: &str) -> String {
    let totals = totals_with(report, findings(report)).map(|totals| format!("; {totals}"));
    format!("{}: {properties}{}{}", Answer::Holds.id(), condition(report), totals.unwrap_or_default())
}

fn totals_with(report: &Report, findings: Option<String>) -> Option<String> {
    let mut parts = [
        findings,
        results(report).filter(|_| !matches!(&*report.command, "races" | "provoke")),
        other(report),
        super::races::totals(report),
        super::pairs::totals(report),
    ];
    if report.judged().any(|answer| answer != Answer::Holds) {
        parts.swap(0, 1);
    }
    let parts = parts.into_iter().flatten().chain(super::onsets::summaries(report)).collect::<Vec<_>>().join("; ");
    Some(parts).filter(|parts| !parts.is_empty())
}

/// What the verdict of the whole report rests on, or what limits it, to follow its word; empty if nothing.
pub(super) fn condition(report: &Report) -> String {
    let answer = report.answer();
    let deciding = report.results.iter().filter(|result| result.counts && Some(result.answer) == answer);
    let condition = report.condition(deciding).map(|condition| format!(" {condition}")).unwrap_or_default();
    condition + &stronger_level(report).map(|text| format!(", {text}")).unwrap_or_default()
}

/// What follows "holds" if a run has only a weak property.
pub(super) fn stronger_level(report: &Report) -> Option<String> {
    Some(format!("but the stronger {} is violated", report.run.as_ref()?.violated_level.as_ref()?))
}

/// `2 files ignored: runs/.tmp (hidden), …`; `None` if there are none.
pub(super) fn ignored_files(report: &Report) -> Option<String> {
    const NAMED: usize = 10;
    let files = report
        .inputs
        .iter()
        .filter(|input| !input.is_marker())
        .filter_map(|input| Some(format!("{} ({})", input.path, input.ignored_by.as_ref()?)));
    let files: Vec<String> = files.collect();
    let (named, more) = if files.len() > NAMED { (&files[..NAMED], ", …") } else { (&files[..], "") };
    (!files.is_empty()).then(|| format!("{} ignored: {}{more}", counted(files.len() as u64, "file"), named.join(", ")))
}

/// What the verdicts do not say, such as that a history tested nothing.
pub(super) fn warnings(report: &Report) -> impl Iterator<Item = String> + Clone {
    let warnings = report.remarks.iter().filter(|remark| remark.kind == RemarkKind::Warning);
    warnings.map(|remark| format!("{}: {}", remark.input, remark.text))
}

/// The ground of the verdict in one line, after what a test of real processes has exercised.
pub(super) fn coverage(report: &Report) -> Option<String> {
    let exercised = report.run.iter().flat_map(|run| covered(&run.coverage));
    exercised.chain(report.ruling().ground()).reduce(|all, part| format!("{all}; {part}"))
}

/// The same in parts.
pub(super) fn covered(coverage: &RunCoverage) -> Vec<String> {
    let idle: Vec<&str> = coverage.servers.iter().filter(|server| server.ok == 0).map(|server| &*server.name).collect();
    let all = coverage.servers.len();
    let servers = match coverage.unattributed {
        0 => format!(" at {} of {}", all - idle.len(), counted(all as u64, "server")),
        unknown => format!(", {} of them at a server that the client did not name", count(unknown)),
    };
    let mut lines = vec![format!(
        "{}{servers}; {} overlapped with another, and {} with another write",
        counted(coverage.ok, "successful operation"),
        count(coverage.overlapping),
        counted(coverage.overlapping_writes, "write"),
    )];
    if !idle.is_empty() && idle.len() < all && coverage.unattributed == 0 {
        lines.push(format!("none succeeded at {}", idle.join(", ")));
    }
    lines.extend(coverage.faults.iter().map(during_fault));
    lines.extend(coverage.faults.iter().filter_map(|fault| {
        Some(format!("other nodes took over within {} of a {}", duration(fault.failover_ns?), fault.kind))
    }));
    lines.extend(
        (coverage.stalled_ns > 0)
            .then(|| format!("no operation succeeded for a total of {}", duration(coverage.stalled_ns))),
    );
    lines
}

/// What a fault did, and how many operations succeeded while it was active.
fn during_fault(fault: &FaultCoverage) -> String {
    let FaultCoverage { kind, ok, .. } = fault;
    let name = if kind == "command" { "--fault-command" } else { kind.as_str() };
    let Some(effects) = fault.effects else { return format!("{} succeeded during {name}", count(*ok)) };

    let effect = match name {
        "partition" | "one-way" | "bridge" | "drop" => format!("dropped {}", counted(effects, "message")),
        "delay" => format!("held back {}", counted(effects, "message")),
        "power-loss" if effects == 0 => "hit no node that wrote to its disk along with the clients".to_owned(),

        _ => format!("hit a node {}", counted(effects, "time")),
    };
    format!("{name} {effect}; {} succeeded meanwhile", counted(*ok, "operation"))
}

/// The repairs of the traces, a line each.
pub(super) fn repairs(report: &Report) -> impl Iterator<Item = String> {
    report.repairs.iter().map(|repair| format!("{} ({}): {}", repair.id, counted(repair.spans, "span"), repair.summary))
}

/// `12 findings, 1 critical`, without known and suppressed ones; `None` if no spans were analyzed.
pub fn findings(report: &Report) -> Option<String> {
    findings_or(report, "no findings")
}

fn findings_or(report: &Report, none: &str) -> Option<String> {
    if report.analysis.spans() == 0 {
        return None;
    }
    let findings = report.analysis.findings.iter().filter(|finding| report.excuse(&finding.fingerprint).is_none());
    let severities: Vec<_> = findings.map(|finding| finding.severity).collect();
    let Some(worst) = severities.iter().max() else { return Some(none.to_owned()) };
    let (all, bad) = (severities.len() as u64, severities.iter().filter(|severity| *severity == worst).count() as u64);
    Some(match all == bad {
        true => counted(all, &format!("{worst} finding")),
        false => format!("{}, {} {worst}", counted(all, "finding"), count(bad)),
    })
}

/// `2 of 40 results, 1 unknown`: the number of results with the worst verdict, and the others that do not hold. `None`
/// for a single result, whose verdict is that of the report.
fn results(report: &Report) -> Option<String> {
    let answers: Vec<Answer> = report.judged().collect();
    let number = |wanted| answers.iter().filter(|answer| **answer == wanted).count() as u64;
    let all = counted(answers.len() as u64, "result");
    let mut kinds = [Answer::Error, Answer::Violated, Answer::Unknown, Answer::Empty].into_iter();
    let Some(worst) = kinds.find(|kind| number(*kind) > 0) else { return (answers.len() > 1).then_some(all) };
    let others = kinds.filter(|kind| number(*kind) > 0).map(|kind| format!(", {} {}", count(number(kind)), kind.id()));
    (answers.len() > 1).then(|| format!("{} of {all}{}", count(number(worst)), others.collect::<String>()))
}

/// A summary for commands without a verdict.
fn other(report: &Report) -> Option<String> {
    if let Some(spans) = report.queried_spans() {
        return Some(counted(spans, "matching span"));
    }
    if let Some(diff) = &report.diff {
        let worse = diff.calls.iter().filter(|call| call.severity.is_some()).count() as u64;
        let calls = format!("{}, {} for the worse", counted(diff.significant, "significant change"), count(worse));
        return Some(match super::changes::structural(report).len() as u64 {
            0 if diff.significant == 0 && report.analysis.has_compared_nothing() && !diff.has_too_few_traces() => {
                "nothing could be compared".to_owned()
            }
            0 => calls,
            changes if diff.significant == 0 => format!("{} of structure", counted(changes, "change")),
            changes => format!("{} of structure; {calls}", counted(changes, "change")),
        });
    }
    match (&report.order, &report.lab) {
        (Some(Order::Pair(pair)), _) => Some(pair.relation.clone()),
        (Some(Order::Concurrent(found)), _) => Some(counted(found.all_concurrent, "concurrent span")),
        (None, Some(LabReport::Mutants(rows))) => {
            let found = rows.iter().filter(|row| row.found || row.witness == Some(true)).count();
            Some(format!("{} of {} found", count(found as u64), counted(rows.len() as u64, "seeded bug")))
        }
        (None, _) => {
            let lattice = report.results.iter().find(|result| !result.levels.is_empty())?;
            let limits = lattice::limits(&lattice.levels, Answer::Holds);
            (report.inputs.len() < 2 && !limits.is_empty()).then(|| format!("strongest: {limits}"))
        }
    }
}
