//! A race in plain lines, for the terminal and the formats for CI.

use super::columns::shortened;
use causet_report::outcome::{Certainty, ExcuseKind, Race, RaceExample, RaceStep, Report};
use causet_report::units::counted;
use std::collections::{BTreeMap, BTreeSet};

/// The races that no suppression hides. Those of the baseline come last, so that a limit does not cut off a new one.
pub(super) fn shown(report: &Report) -> impl Iterator<Item = &Race> + Clone {
    let races = report.races.iter().flatten();
    let new = races.clone().filter(|race| report.excuse(&race.fingerprint).is_none());
    new.chain(
        races.filter(|race| {
            report.excuse(&race.fingerprint).is_some_and(|excuse| excuse.kind != ExcuseKind::Suppressed)
        }),
    )
}

/// `races: 2 observed, 1 possible; examined …`. It never says that there are none, because only recorded overlaps were examined.
pub(super) fn totals(report: &Report) -> Option<String> {
    let coverage = report.race_coverage.as_ref()?.sentence();
    let words = report.races.iter().flatten().map(|race| match report.excuse(&race.fingerprint) {
        Some(_) => "accepted",
        None => race.certainty.id(),
    });

    let kinds = Certainty::ALL.map(Certainty::id).into_iter().chain(["accepted"]);
    let counts = kinds.map(|kind| (words.clone().filter(|word| *word == kind).count(), kind));
    let counts: Vec<String> =
        counts.filter(|(count, _)| *count > 0).map(|(count, kind)| format!("{count} {kind}")).collect();
    Some(if counts.is_empty() {
        format!("races: {coverage}")
    } else {
        format!("races: {}; {coverage}", counts.join(", "))
    })
}

/// `2 races, 1 possible race`: only an observed one is simply called a race. `None` if there are none.
pub(super) fn by_certainty(races: &[Race]) -> Option<String> {
    let counts = Certainty::ALL.into_iter().filter_map(|certainty| {
        let count = races.iter().filter(|race| race.certainty == certainty).count() as u64;
        let noun =
            if certainty == Certainty::Observed { "race".to_owned() } else { format!("{} race", certainty.id()) };
        (count > 0).then(|| counted(count, &noun))
    });
    counts.reduce(|all, part| format!("{all}, {part}"))
}

/// What to set, if the first race depends on a level that nothing states.
pub(super) fn deciding_setting(report: &Report) -> Option<&'static str> {
    let first = shown(report).next().filter(|race| report.excuse(&race.fingerprint).is_none())?;
    first.depends_on_isolation.then_some(
        "set `isolation = \"read-committed\"` or `\"repeatable-read\"` in [races] of causet.toml: the database's level decides this race",
    )
}

/// How long a statement may be, unless the user asks for more.
pub(super) const STATEMENT_WIDTH: usize = 200;

/// A statement within a width. The list of columns goes first, since an ORM names them all.
pub(super) fn brief(statement: &str, width: usize) -> String {
    let upper = statement.to_ascii_uppercase();
    match upper.find(" FROM ").filter(|_| statement.len() > width && upper.starts_with("SELECT ")) {
        Some(from) => shortened(&format!("SELECT …{}", &statement[from..]), width),
        None => shortened(statement, width),
    }
}

/// All but the title.
pub(super) fn details(race: &Race, width: usize) -> Vec<String> {
    let mut lines = vec![format!("  {}", race.summary())];
    if race.certainty != Certainty::Predicted {
        lines.extend(picture(&race.example));
    }

    let mut seen = BTreeSet::new();
    for step in race.example.requests.iter().flat_map(|request| &request.steps) {
        let Some(statement) = &step.statement else { continue };
        if seen.insert((statement, &step.values, &step.code)) {
            lines.push(format!("  {}", brief(statement, width)));
            lines.extend(notes(step).map(|note| format!("    {note}")));
        }
    }

    lines.extend(advice(race).map(|line| format!("  {line}")));
    lines
}

/// The values of a statement, and its place in the code.
pub(super) fn notes(step: &RaceStep) -> impl Iterator<Item = String> {
    let values = (!step.values.is_empty()).then(|| format!("with {}", step.values.join(", ")));
    values.into_iter().chain(step.code.as_ref().map(|code| format!("at {code}")))
}

pub(super) fn advice(race: &Race) -> impl Iterator<Item = String> {
    let missing = race.missing.iter().map(|fact| format!("unknown: {}", fact.advice()));
    let confirmation = (race.certainty != Certainty::Observed)
        .then(|| "to confirm it: `causet provoke` makes such requests overlap, and shows the harm".to_owned());
    missing.chain(confirmation).chain([format!("to prevent it: {}", race.remedy)])
}

/// The start or the end of a step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Boundary {
    time: u64,
    pub lane: usize,
    pub step: usize,
    pub is_end: bool,
}

/// The boundaries of all steps in the order of time. The steps of one request never overlap in a picture.
pub(super) fn boundaries(example: &RaceExample) -> BTreeSet<Boundary> {
    let mut all = BTreeSet::new();
    for (lane, request) in example.requests.iter().enumerate() {
        for (step, RaceStep { start_ns, end_ns, .. }) in request.steps.iter().enumerate() {
            let next_start = request.steps.get(step + 1).map_or(u64::MAX, |next| next.start_ns);
            all.insert(Boundary { time: *start_ns, lane, step, is_end: false });
            all.insert(Boundary { time: next_start.min(*end_ns).max(*start_ns), lane, step, is_end: true });
        }
    }
    all
}

/// A line for each request. It shows the order of starts and ends, and not their distances.
fn picture(example: &RaceExample) -> Vec<String> {
    let mut lanes: BTreeMap<usize, String> = BTreeMap::new();
    let mut column = 0;
    for Boundary { lane, step, is_end, .. } in boundaries(example) {
        let step = &example.requests[lane].steps[step];
        let line = lanes.entry(lane).or_default();
        let width = line.chars().count();
        column = column.max(width);

        match (is_end, step.span_id.is_some()) {
            (false, true) => *line += &format!("{}├ {} ", " ".repeat(column - width), step.verb),
            (false, false) => *line += &format!("{} {}", " ".repeat(column - width), step.verb),
            (true, true) => *line += &format!("{}┤", "─".repeat(column - width)),
            (true, false) => {}
        }
        column += 1;
    }
    lanes.into_iter().map(|(lane, line)| format!("{}  {line}", RaceExample::label(lane))).collect()
}
