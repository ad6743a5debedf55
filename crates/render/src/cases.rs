//! The problems and passes of a report in words, for formats that consist of test cases, alerts or annotations.

use super::changes;
use super::headline::headline;
use super::pairs;
use super::timeline::{MAX_OPERATIONS, sources, timeline};
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{
    Answer, CallChange, CheckResult, Expectation, ExpectationKind, FaultDuring, FaultWindow, Finding, OperationValue,
    Problem, ProvokedPair, Race, Report, ServerFault, Severity, Source, SpanRef, TestChange, Unknown,
    ViolatingOperation, Violation, Weight,
};
use causet_report::units::{counted, show_count as count, show_duration as duration};

/// A check that was made, or a reason why it could not be made.
#[derive(Clone, Debug)]
pub(super) struct Case<'a> {
    /// The group: a check's name, `expectations`, `findings` or `inputs`.
    pub group: String,
    /// A property's or a detector's id, or one of [`OWN_RULES`].
    pub rule: &'a str,
    /// Unique within the group, and the same across runs.
    pub name: String,
    /// The name that the configuration gives its check, if any.
    pub check: &'a str,
    /// If the case is about some keys of a check: the name of that check, which does not depend on its verdict.
    pub part_of: Option<String>,
    pub answer: Answer,
    pub weight: Weight<'a>,
    pub severity: Severity,
    /// The result in one line.
    pub headline: String,
    /// The result in one line for formats that show the name beside it.
    pub why: String,
    /// What the verdict rests on, which is also the end of those lines.
    pub condition: Option<String>,
    /// Details, one per line.
    pub text: String,
    /// The details without the severity and the example spans, for a page that shows those itself. `None`: all of the text.
    pub facts: Option<String>,
    /// The file, and the line in it.
    pub path: String,
    pub line: u64,
    pub spans: Vec<SpanRef>,
    pub counterexample: Option<&'a Violation>,
    pub race: Option<&'a Race>,
    pub pair: Option<&'a ProvokedPair>,
    pub fingerprint: String,
    pub seconds: f64,
}

/// How prominently a case is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// Nothing is wrong.
    Fine,
    Note,
    Warning,
    Error,
}

words!(Level: Fine = "note", Note = "note", Warning = "warning", Error = "error");

/// Maximum number of faults listed for one counterexample.
pub(super) const FAULTS: usize = 8;

/// Approximate maximum size of all texts together, in bytes. CI systems refuse much larger files.
const STORIES: usize = 10 << 20;

/// The maximum length of each text, such that all cases together stay below the limit and none is omitted.
pub(super) fn story_length(cases: usize) -> usize {
    (STORIES / cases.max(1)).clamp(200, 20_000)
}

/// A rule of the reports for CI that no registry describes.
pub struct OwnRule {
    pub id: &'static str,
    /// What holds if it is met.
    pub summary: &'static str,
    /// What a result with this rule means, and what to do about it.
    pub help: &'static str,
}

/// The rules that are neither a property nor a detector.
pub const OWN_RULES: [OwnRule; 5] = [
    OwnRule {
        id: "change",
        summary: "No call became worse",
        help: "A call or a test became worse than in the reference. See `causet diff --help`.",
    },
    OwnRule {
        id: "expectation",
        summary: "The traces meet an [[expect]] of causet.toml",
        help: "The result names the expectation that is violated or undecided. See `causet explain gate`.",
    },
    OwnRule {
        id: "sweep",
        summary: "No run of a sweep fails",
        help: "Some of the runs with different seeds failed. Repeat one of them with its `--seed`.",
    },
    OwnRule {
        id: "completeness",
        summary: "The data is complete",
        help: "A part of the data is missing or was not examined, or there was nothing to check. The result says which.",
    },
    OwnRule {
        id: "input",
        summary: "The inputs can be read",
        help: "An input could not be read. The error names the file and the reason.",
    },
];

impl Case<'_> {
    /// The headline and the details, shortened to about `most` characters, with a remark if anything is omitted.
    pub(super) fn story(&self, most: usize) -> String {
        let whole = format!("{}\n{}", self.headline, self.text);
        let mut story = shorten(whole.trim_end(), most);
        if story != whole.trim_end() {
            story.push_str("\n(shortened; the json report has all of it)");
        }
        story
    }

    /// The name, for formats that do not show the group beside it.
    pub(super) fn title(&self) -> String {
        if self.check.is_empty() { self.name.clone() } else { format!("{}: {}", self.check, self.name) }
    }

    /// How prominently the case is shown.
    pub(super) fn level(&self) -> Level {
        match (self.weight, self.answer) {
            (_, Answer::Holds) => Level::Fine,
            (Weight::Counts, Answer::Violated | Answer::Error) => Level::Error,
            (Weight::Counts, _) => Level::Warning,
            (Weight::Found, _) if self.severity >= Severity::High => Level::Error,
            (Weight::Found, _) if self.severity == Severity::Medium => Level::Warning,
            _ => Level::Note,
        }
    }

    /// The severity of a finding; the verdict of other cases.
    pub(super) fn word(&self) -> &'static str {
        if let Some(race) = self.race {
            return race.certainty.id();
        }
        if let Some(pair) = self.pair {
            return pair.outcome.id();
        }
        let is_finding = self.group == "findings" || self.rule == Finding::STRUCTURE;
        if is_finding && self.answer != Answer::Holds { self.severity.id() } else { self.answer.id() }
    }

    /// Whether the run fails because of it.
    pub(super) fn fails(&self) -> bool {
        self.answer != Answer::Holds && self.weight == Weight::Counts
    }

    /// Whether it fails the run, or is a finding in a report without a severity threshold.
    pub(super) fn is_open(&self) -> bool {
        self.fails() || self.weight == Weight::Found
    }

    /// Why it does not fail the gate, such as `baseline: known problem`; empty if it does.
    pub(super) fn note(&self) -> String {
        match self.weight {
            Weight::Counts | Weight::Found => String::new(),
            Weight::Tolerated => "does not fail the gate".to_owned(),
            Weight::Excused(excuse) => format!("{}: {}", excuse.kind.id(), excuse.reason),
        }
    }
}

/// All cases, in the order of the report; at least one.
pub(super) fn cases(report: &Report) -> Vec<Case<'_>> {
    cases_beside(report, &[])
}

/// The cases for a format that has `stated` some faults already. What fails the run or is excused remains a case.
pub(super) fn cases_beside<'a>(report: &'a Report, stated: &[ServerFault]) -> Vec<Case<'a>> {
    let is_omitted = |problem: &Problem<'_>| match (problem.source, problem.weight) {
        (Source::Finding(finding), Weight::Found | Weight::Tolerated) => {
            report.analysis.is_redundant(finding) || stated.iter().any(|fault| fault.is_stated_by(finding))
        }
        _ => is_passing_change(problem),
    };

    let mut all: Vec<Case<'_>> = Vec::new();
    let mut previous = None;
    for problem in report.problems_and_passes().into_iter().filter(|problem| !is_omitted(problem)) {
        let mut case = describe(report, problem);
        // The advice for a check follows its first case.
        if let Some(result) = problem.result().filter(|result| previous != Some(std::ptr::from_ref(*result))) {
            case.text.extend(report.choices(result).into_iter().map(|line| line + "\n"));
            previous = Some(std::ptr::from_ref(result));
        }
        all.push(case);
    }

    let limit = report.fail_on.filter(|_| report.diff.is_none());
    if let Some(limit) = limit.filter(|limit| report.analysis.findings.iter().all(|each| !each.reaches(*limit))) {
        let name = format!("no finding of severity {limit} or above");
        all.push(plain("findings", "findings", name, Answer::Holds, String::new()));
    }

    // A format that only counts its cases must not pass where the run does not.
    let ruling = report.ruling();
    if all.is_empty() || (ruling.answer() > Some(Answer::Holds) && all.iter().all(|case| !case.fails())) {
        let (answer, why) = match ruling.answer() {
            Some(Answer::Empty) => (Answer::Empty, "nothing to check".to_owned()),
            Some(answer) => (answer, ruling.ground().unwrap_or_default()),
            // Test reports need at least one case.
            None => (Answer::Holds, headline(report)),
        };
        all.push(plain("inputs", "completeness", report.command.clone(), answer, why));
    }
    all
}

/// Whether it is a call that became worse but fails no job. [`cases`] omits these.
pub(super) fn is_passing_change(problem: &Problem<'_>) -> bool {
    matches!(problem.source, Source::Call(_)) && !problem.fails()
}

/// Puts a problem or a pass into words.
pub(super) fn describe<'a>(report: &Report, problem: Problem<'a>) -> Case<'a> {
    let config = report.gate.as_ref().map_or("", |gate| &gate.config);
    match problem.source {
        Source::Check(result)
        | Source::Violation(result, _)
        | Source::UndecidedKeys(result)
        | Source::OtherKeys(result) => of_result(report, problem, result),
        Source::Race(race) => of_race(report, problem, race),
        Source::Pair(pair) => of_pair(problem, pair),
        Source::TestChange(change) => of_test_change(problem, change),
        Source::Expectation(expectation) => of_expectation(config, problem, expectation),
        Source::Finding(finding) => of_finding(report, problem, finding),
        Source::Call(call) => of_change(problem, call),
        Source::FailedRuns(_, row) => {
            let why = format!("{} of {} failed", count(row.failed), counted(row.seeds, "run"));
            Case { headline: format!("{}: {why}", problem.place()), ..outline("runs", problem, why) }
        }
        Source::Gap(gap) => Case {
            path: if gap.line.is_some() { config.to_owned() } else { gap.place.clone() },
            line: gap.line.unwrap_or(1),
            ..outline("inputs", problem, gap.message.clone())
        },
        Source::Error(error) => {
            let why = match &error.position {
                Some(position) => format!("{position}: {}", error.message),
                None => error.message.clone(),
            };
            Case { path: error.path.clone(), headline: error.to_string(), ..outline("inputs", problem, why) }
        }
        Source::Incomplete(Unknown { kind, detail }) => outline("inputs", problem, format!("{kind}: {detail}")),
    }
}

/// Cases, the most severe first.
pub(super) fn by_severity<'a, 'b>(cases: impl Iterator<Item = &'a Case<'b>>) -> Vec<&'a Case<'b>> {
    let mut cases: Vec<&Case<'_>> = cases.collect();
    cases.order_by_key(|case| std::cmp::Reverse((case.answer, case.severity)));
    cases
}

fn plain<'a>(group: &str, rule: &'a str, name: String, answer: Answer, why: String) -> Case<'a> {
    Case {
        group: group.to_owned(),
        rule,
        name,
        check: "",
        part_of: None,
        answer,
        weight: Weight::Counts,
        severity: Severity::High,
        headline: why.clone(),
        why,
        condition: None,
        text: String::new(),
        facts: None,
        path: String::new(),
        line: 1,
        spans: Vec::new(),
        counterexample: None,
        race: None,
        pair: None,
        fingerprint: String::new(),
        seconds: 0.0,
    }
}

/// A case with what all problems have.
fn outline<'a>(group: &str, problem: Problem<'a>, why: String) -> Case<'a> {
    Case {
        weight: problem.weight,
        severity: problem.severity(),
        fingerprint: problem.fingerprint(),
        ..plain(group, problem.rule(), problem.place(), problem.answer, why)
    }
}

/// A check, or some of its keys.
fn of_result<'a>(report: &Report, problem: Problem<'a>, result: &'a CheckResult) -> Case<'a> {
    let what = super::lattice::question(result);
    let name = format!("{} {what}", result.input);
    let group = if result.check.is_empty() { &result.property } else { &result.check };
    let part = Case {
        name: name.clone(),
        check: &result.check,
        part_of: Some(name.clone()),
        path: result.input.clone(),
        seconds: result.elapsed_ms / 1e3,
        ..outline(group, problem, String::new())
    };

    let headline = |why: &str| format!("{what} is {} in {}: {why}", problem.answer.id(), result.input);
    let mut case = match problem.source {
        Source::Violation(_, example) => of_example(result, &what, part, example),
        Source::OtherKeys(_) => Case { name: format!("{name}, the other keys"), ..part },
        Source::UndecidedKeys(_) => {
            let why = undecided(result);
            Case { name: format!("{name}, undecided keys"), headline: headline(&why), why, ..part }
        }
        _ => {
            // An unknown result has a counterexample if a silent client excuses it.
            let excused = result.counterexamples.first();
            let mut why = reason(report, result);
            why.extend(excused.map(|example| format!("; the counterexample: {}", example.headline().text)));

            let case = Case { part_of: None, headline: headline(&why), why, ..part };
            match excused {
                Some(example) => with_example(case, example),
                None => case,
            }
        }
    };

    case.condition = report.condition([result]).filter(|_| case.answer != Answer::Unknown);
    for line in [&mut case.headline, &mut case.why] {
        line.extend(case.condition.iter().map(|condition| format!(", {condition}")));
    }
    case
}

/// The reason for the verdict of a check without counterexamples.
fn reason(report: &Report, result: &CheckResult) -> String {
    // The violated invariant is not named in the result, but in the failures of the run.
    let wrong = report.simulation().into_iter().flat_map(|simulation| &simulation.wrong);
    let wrong = wrong.filter(|wrong| wrong.property == result.property || result.property.starts_with(&wrong.by));
    let wrong: Vec<String> = wrong.map(|wrong| format!("{}: {}", wrong.property, wrong.detail)).collect();
    match (&result.cause, result.answer) {
        (Some(Unknown { kind, detail }), _) => match &result.undecided_keys[..] {
            [] | [_] => format!("{kind}: {detail}"),
            keys => format!("{kind}: {detail}; undecided keys: {}", some_keys(keys, KEYS)),
        },
        (None, Answer::Empty) if result.has_only_timeouts() => "every operation timed out or has no result".to_owned(),
        (None, Answer::Empty) => "no operation to check".to_owned(),
        _ if !wrong.is_empty() => wrong.join("; "),
        _ => format!("{} operations", result.operations),
    }
}

/// The case for one key that violates the property.
fn of_example<'a>(result: &CheckResult, what: &str, part: Case<'a>, example: &'a Violation) -> Case<'a> {
    let key = example.partition.as_ref().map_or_else(String::new, |key| format!(", key {key}"));
    let why = example.headline().text;
    let proviso = if example.suspects_skew() { " only if the clocks agree; see --clock-uncertainty" } else { "" };
    let headline = format!("{why}; {what} is violated in {}{proviso}", result.input);
    with_example(Case { name: format!("{}{key}", part.name), headline, why, ..part }, example)
}

/// Gives a case the explanation, the spans and the place of a counterexample.
fn with_example<'a>(case: Case<'a>, example: &'a Violation) -> Case<'a> {
    let span = |operation: &ViolatingOperation| {
        let span_id = operation.span_id.clone()?;
        Some(SpanRef { span_id, operation: operation.function.clone(), ..SpanRef::default() })
    };
    let mut case = Case {
        text: explanation(example),
        spans: example.operations.iter().filter_map(span).collect(),
        counterexample: Some(example),
        ..case
    };

    let failed = example.operations.iter().find(|operation| Some(operation.index) == example.failed_at);
    let place = failed.into_iter().chain(&example.operations).find_map(|operation| operation.place.as_ref());
    if let Some(place) = place {
        (case.path, case.line) = (place.input.clone(), place.line());
    }
    case
}

/// `3 keys could not be decided: "a", "b", "c"`.
fn undecided(result: &CheckResult) -> String {
    let keys = some_keys(&result.undecided_keys, KEYS);
    format!("{} could not be decided: {keys}", counted(result.undecided, "key"))
}

/// Maximum number of keys that are named, unless the user asks for more.
pub(super) const KEYS: usize = 5;

/// At most `most` keys: `"a", "b" and 3 more`.
pub(super) fn some_keys(keys: &[OperationValue], most: usize) -> String {
    let named: Vec<String> = keys.iter().take(most).map(ToString::to_string).collect();
    let more = keys.len().saturating_sub(most);
    named.join(", ") + &if more > 0 { format!(" and {more} more") } else { String::new() }
}

/// The reasons of a counterexample as a list, followed by its timeline.
fn explanation(example: &Violation) -> String {
    let mut text = String::new();
    for (step, depth) in example.steps() {
        put!(text, "{}• {}", "  ".repeat(depth), step.text);
    }
    for line in meanwhile(example) {
        put!(text, "⚡ {line}");
    }
    text += &timeline(example, 110);
    for source in sources(example, MAX_OPERATIONS) {
        put!(text, "{source}");
    }
    text
}

/// The first faults of a counterexample, one per line.
pub(super) fn meanwhile(example: &Violation) -> Vec<String> {
    let faults = example.faults.iter().take(FAULTS);
    let mut lines: Vec<String> = faults.map(|fault| format!("meanwhile: {}", fault_text(fault))).collect();
    if example.faults.len() > FAULTS {
        lines.push(format!("and {} more faults", example.faults.len() - FAULTS));
    }
    lines
}

/// A fault in words: `partition of n3, c2 from 596 ms to 1.66 s`.
pub(super) fn fault_text(fault: &FaultDuring) -> String {
    let FaultWindow { kind, nodes, start_ns, end_ns } = &fault.window;
    let time = |nanos: i64| duration(u64::try_from(nanos).unwrap_or(0));
    let nodes = if nodes.is_empty() { String::new() } else { format!(" of {}", nodes.join(", ")) };
    let end = end_ns.map_or_else(|| " on".to_owned(), |end| format!(" to {}", time(end)));
    format!("{kind}{nodes} from {}{end}", time(*start_ns))
}

/// A number with its unit, rounded as in the text: `1 span`, `33.3 %`, `1.25 s`.
pub(super) fn measured(value: f64, unit: &str) -> String {
    let precision = 10f64.powf((2.0 - value.abs().log10().floor()).clamp(0.0, 4.0));
    let rounded = (value * precision).round() / precision;
    match unit {
        "ratio" => format!("{} %", (value * 1e3).round() / 10.0),
        "ms" if value >= 0.0 => duration((value * 1e6).round() as u64),
        unit if rounded == 1.0 && unit.len() > 2 => format!("1 {}", unit.strip_suffix('s').unwrap_or(unit)),
        unit if rounded >= 1000.0 => format!("{} {unit}", count(rounded as u64)),
        unit => format!("{rounded} {unit}"),
    }
}

/// The name of a number, in the words of the text.
pub(super) fn title_of(evidence: &str, service: &str) -> String {
    // The prefix marks the numbers of a second change in the same service.
    if let Some(name) = evidence.strip_prefix("also-") {
        return format!("{} (second change)", title_of(name, service));
    }

    let (what, statistic) = match evidence.rsplit_once('-') {
        Some((what, "median")) => (what, ", median"),
        Some((what, "p95")) => (what, ", 95th percentile"),
        _ => (evidence, ""),
    };
    let what = match what {
        "call-gap" => return format!("time waiting for {service}{statistic}"),
        "call-time" => "duration of the whole operation",
        "request" => "duration of a request",
        "request-time" => "a normal request with only this delay (estimate)",
        "slow" => "slow calls",
        what => what,
    };
    format!("{}{statistic}", what.replace('-', " "))
}

fn of_expectation<'a>(config: &str, problem: Problem<'a>, each: &Expectation) -> Case<'a> {
    let mut text = if each.expression == each.name { String::new() } else { format!("{}\n", each.expression) };
    let is_change = each.kind == ExpectationKind::Handler && each.answer == Answer::Violated;
    let group = if is_change { "changes" } else { "expectations" };
    if is_change {
        put!(text, "{}", each.lines.join("\n"));
    }
    each.timeline.iter().for_each(|row| put!(text, "{row}"));
    let facts = Some(text.clone());
    each.exemplars.iter().for_each(|exemplar| {
        let SpanRef { trace_id, span_id, service, operation, .. } = exemplar;
        put!(text, "trace {trace_id} span {span_id}: {service} {operation}");
    });
    Case {
        rule: "expectation",
        name: each.name.clone(),
        headline: format!("{}: {}", each.name, each.summary()),
        path: config.to_owned(),
        line: each.line.max(1),
        spans: each.exemplars.clone(),
        text,
        facts,
        ..outline(group, problem, each.summary())
    }
}

fn of_race<'a>(report: &Report, problem: Problem<'a>, race: &'a Race) -> Case<'a> {
    let requests = &race.example.requests;
    let mut places =
        requests.iter().flat_map(|request| &request.steps).filter_map(|step| step.code.as_ref()?.rsplit_once(':'));
    let first_input = report.inputs.iter().find(|input| input.spans > 0).map_or("", |input| &input.path);
    let (path, line) = places.next_back().unwrap_or((first_input, "1"));

    Case {
        name: format!("{}: {}", problem.rule(), race.object),
        text: super::races::details(race, super::races::STATEMENT_WIDTH).join("\n") + "\n",
        path: path.to_owned(),
        line: line.parse().unwrap_or(1),
        spans: requests.iter().map(|request| request.span.clone()).collect(),
        race: Some(race),
        ..outline("races", problem, race.title())
    }
}

fn of_pair<'a>(problem: Problem<'a>, pair: &'a ProvokedPair) -> Case<'a> {
    let why = pair.race.as_ref().map(|race| pairs::consequences(race).join("; ")).or(pair.reason.clone());
    let write = pair.race.as_ref().and_then(|race| race.lines.last());

    Case {
        path: write.and_then(|write| write.path.clone()).unwrap_or_default(),
        line: write.map_or(1, |write| write.line.max(1)),
        name: pair.title(),
        headline: pairs::headline(pair),
        text: pairs::details(pair).iter().map(|line| format!("{line}\n")).collect(),
        pair: Some(pair),
        ..outline("races", problem, why.unwrap_or_default())
    }
}

/// `test_shows_loan and 3 more`.
pub(super) fn tests_of(change: &TestChange) -> String {
    match &change.tests[..] {
        [first, others @ ..] if !others.is_empty() => format!("{first} and {} more", count(others.len() as u64)),
        only => only.concat(),
    }
}

fn of_test_change<'a>(problem: Problem<'a>, change: &TestChange) -> Case<'a> {
    let code = change.code.as_deref().unwrap_or_default();
    let (path, line) = code.rsplit_once(':').unwrap_or((code, "1"));

    Case {
        headline: format!("{}, in {}", change.title, tests_of(change)),
        text: change.code.iter().map(|code| format!("at {code}\n")).collect(),
        path: path.to_owned(),
        line: line.parse().unwrap_or(1),
        spans: vec![change.example.clone()],
        ..outline("changes", problem, format!("in {}", tests_of(change)))
    }
}

/// A call that became worse.
fn of_change<'a>(problem: Problem<'a>, call: &CallChange) -> Case<'a> {
    let example = &call.example;
    let why = changes::sentence(call);
    let place = example.place.as_ref().map(|place| (place.input.clone(), place.line()));
    let (path, line) = place.unwrap_or((String::new(), 1));
    Case {
        headline: format!("{}: {why}", problem.place()),
        text: format!("for example span {} of trace {}\n", example.span_id, example.trace_id),
        facts: Some(String::new()),
        path,
        line,
        spans: vec![example.clone()],
        ..outline("changes", problem, why)
    }
}

fn of_finding<'a>(report: &Report, problem: Problem<'a>, finding: &Finding) -> Case<'a> {
    let Finding { rule, severity, title, span, .. } = finding;
    let SpanRef { service, operation, .. } = span;
    let group = if rule == Finding::STRUCTURE { "changes" } else { "findings" };
    let mut facts = String::new();
    for evidence in &finding.evidence {
        put!(
            facts,
            "{}: {}",
            title_of(&evidence.name, &finding.span.service),
            measured(evidence.value, &evidence.unit)
        );
    }
    let text = format!("severity: {severity}\n{facts}for example span {} of trace {}\n", span.span_id, span.trace_id);
    let first_input = || report.inputs.iter().find(|input| input.spans > 0).map(|input| (input.path.clone(), 1));
    let place = span.place.as_ref().map(|place| (place.input.clone(), place.line()));
    let (path, line) = place.or_else(first_input).unwrap_or_default();
    Case {
        name: format!("{rule}: {service} {operation}"),
        headline: format!("{service} {operation}: {title}"),
        path,
        line: line.max(1),
        spans: finding.exemplars.clone(),
        text,
        facts: Some(facts),
        ..outline(group, problem, title.clone())
    }
}
