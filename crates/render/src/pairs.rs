//! Provoked pairs of requests in plain lines, for the terminal and the formats for CI.

use causet_report::outcome::{
    ExcuseKind, PairOutcome, ProvokedLine, ProvokedPair, ProvokedRace, ProvokedRequest, Report, RowDifference,
    RowDifferenceKind,
};
use causet_report::units::counted;

/// How many writes of a request a picture names before and after its hold.
const MAX_WRITES: usize = 4;
const MAX_PICTURE_WIDTH: usize = 98;

/// The races that no suppression hides, with the same harm together. Those of the baseline come last.
pub(super) fn groups(report: &Report) -> Vec<Vec<&ProvokedPair>> {
    let excuse = |pair: &ProvokedPair| report.excuse(&pair.fingerprint).map(|excuse| excuse.kind);
    let races = report.pairs.iter().flatten().filter(|pair| pair.race.is_some());
    let new = races.clone().filter(|pair| excuse(pair).is_none());
    let known = races.filter(|pair| excuse(pair) == Some(ExcuseKind::Baseline));

    let mut groups: Vec<Vec<&ProvokedPair>> = Vec::new();
    for pair in new.chain(known) {
        match groups.iter_mut().find(|group| excuse(group[0]) == excuse(pair) && harm(group[0]) == harm(pair)) {
            Some(group) => group.push(pair),
            None => groups.push(vec![pair]),
        }
    }
    groups
}

/// What pairs with the same harm have in common: in tests their fingerprint, and otherwise the places with wrong data or
/// the requests that failed. All revived rows have one cause, although a baseline accepts them table by table.
fn harm(pair: &ProvokedPair) -> Vec<String> {
    let Some(race) = &pair.race else { return Vec::new() };
    if only_revives_rows(pair) {
        return vec!["revived".to_owned()];
    }
    if !race.lines.is_empty() {
        return vec![pair.fingerprint.clone()];
    }

    let mut harm: Vec<String> = match pair.outcome {
        PairOutcome::WrongData => {
            race.differences.iter().map(|each| format!("{:?} {}", each.kind, place(each))).collect()
        }
        PairOutcome::WrongResponse => vec![pair.fingerprint.clone()],
        _ => failures(race).map(|request| request.request.clone()).collect(),
    };
    harm.dedup();
    harm
}

/// Whether a deleted row is back, and nothing else is wrong but the extra rows that come with the second success.
pub(super) fn only_revives_rows(pair: &ProvokedPair) -> bool {
    let mut differences = pair.race.iter().flat_map(|race| &race.differences);
    differences.clone().any(|difference| difference.was_deleted)
        && differences.all(|difference| difference.kind == RowDifferenceKind::ExtraRow)
}

/// How a further pair of a group is introduced.
pub(super) fn also(pair: &ProvokedPair) -> String {
    let shared = if pair.test.is_some() && !only_revives_rows(pair) { "race" } else { "harm" };
    format!("the same {shared}: {}", pair.title())
}

fn failures(race: &ProvokedRace) -> impl Iterator<Item = &ProvokedRequest> {
    let has_failed = |status: Option<u16>| status.is_none_or(|status| status >= 500);
    [&race.held, &race.other]
        .into_iter()
        .filter(move |request| has_failed(request.status) && !has_failed(request.serial_status))
}

/// `not repeatable`.
pub(super) fn label(outcome: PairOutcome) -> String {
    outcome.id().replace('-', " ")
}

/// `wrong data: DELETE /star, twice at once (5 of 5 replays)`.
pub(super) fn headline(pair: &ProvokedPair) -> String {
    let outcome = label(pair.outcome);
    match (&pair.race, &pair.reason) {
        (Some(race), _) if !race.lines.is_empty() => format!("{outcome}: {}", pair.title()),
        (Some(race), _) => format!("{outcome}: {} ({} of {} replays)", pair.title(), race.repeated, race.replays),
        (None, Some(reason)) => format!("{outcome}: {}: {reason}", pair.title()),
        (None, None) => format!("{outcome}: {} ({})", pair.title(), counted(pair.schedules, "schedule")),
    }
}

/// `23 pairs: 6 with wrong data, 9 with errors, 8 serializable`.
pub(super) fn totals(report: &Report) -> Option<String> {
    let pairs = report.pairs.as_ref().filter(|pairs| !pairs.is_empty())?;
    let count = |outcome: PairOutcome| {
        let number = pairs.iter().filter(|pair| pair.outcome == outcome).count();
        let words = match outcome {
            PairOutcome::WrongData => "with wrong data".to_owned(),
            PairOutcome::Error => "with errors".to_owned(),
            PairOutcome::WrongResponse => "with wrong responses".to_owned(),
            outcome => label(outcome),
        };
        (number > 0).then(|| format!("{number} {words}"))
    };

    let others = PairOutcome::ALL.into_iter().filter(|outcome| !PairOutcome::RACES.contains(outcome));
    let counts: Vec<String> = PairOutcome::RACES.into_iter().chain(others).filter_map(count).collect();
    let accepted = match pairs.iter().filter(|pair| report.excuse(&pair.fingerprint).is_some()).count() {
        0 => String::new(),
        number => format!("; {number} accepted"),
    };
    Some(format!("{}: {}{accepted}", counted(pairs.len() as u64, "pair"), counts.join(", ")))
}

/// Whether only `-v` shows a group of races.
pub(super) fn is_folded(report: &Report, group: &[&ProvokedPair]) -> bool {
    group[0].is_minor() && !report.counts_pair(group[0])
}

/// `shop/hints.py:31`.
pub(super) fn location(line: &ProvokedLine) -> String {
    line.path.as_ref().map_or("in a library".to_owned(), |path| format!("{path}:{}", line.line))
}

/// The lines of a race in a test, in columns.
pub(super) fn lines_of_code(pair: &ProvokedPair, race: &ProvokedRace) -> Vec<String> {
    let width = race.lines.iter().map(|line| location(line).chars().count()).max().unwrap_or_default();
    let mut lines: Vec<String> =
        race.lines.iter().map(|line| format!("{:width$}  {}", location(line), line.action)).collect();

    let other = if race.held.request == race.other.request { "the other request" } else { &race.other.request };
    if let Some(first) = lines.first_mut() {
        *first += &format!("    ← {other} runs here");
    }
    lines.extend(pair.other_test.iter().map(|test| format!("{} is borrowed from {test}", pair.requests[1])));
    lines
}

/// `user.num_stars`, or only the table.
pub(super) fn place(difference: &RowDifference) -> String {
    let table = &difference.table;
    difference.column.as_ref().map_or_else(|| table.clone(), |column| format!("{table}.{column}"))
}

/// A sentence for each difference in the rows, and for each request that has failed.
pub(super) fn consequences(race: &ProvokedRace) -> Vec<String> {
    let mut lines: Vec<String> =
        race.differences.chunk_by(PartialEq::eq).map(|alike| sentence(&alike[0], alike.len() as u64)).collect();
    match &mut lines[..] {
        _ if !race.bypasses_refusal || race.wrong_response.is_some() => {}
        [only] if race.differences[0].kind != RowDifferenceKind::Value => {
            *only += "; one after the other, the second request is refused";
        }
        _ => lines.push("both requests succeed; one after the other, the second is refused".to_owned()),
    }
    lines.extend(failures(race).map(|request| {
        let now = request.status.map_or("gets no response".to_owned(), |status| format!("ends with {status}"));
        let serial = [&race.held, &race.other].map(|request| status(request.serial_status));
        format!("{} {now}; one after the other, the statuses are {}", request.request, serial.join(" and "))
    }));
    lines.extend(race.wrong_response.clone());
    if let Some(request) = &race.lasting_failure {
        lines.insert(0, format!("the harm lasts: after the race, {request} fails even when it is sent alone"));
    } else if race.only_repeats_log {
        lines.push("this only repeats an entry in what looks like a log".to_owned());
    }
    lines
}

fn sentence(difference: &RowDifference, count: u64) -> String {
    let place = place(difference);
    let row = difference.row.as_ref().map(|row| format!(" ({row})")).unwrap_or_default();
    let rows = if count > 1 { format!(" in {count} rows") } else { String::new() };

    match (difference.kind, &difference.concurrent, &difference.serial) {
        _ if difference.was_deleted => format!("a deleted row of {place} is back{row}: saving it inserts it again"),
        (RowDifferenceKind::ExtraRow, ..) => format!("{place} has {}{row}", counted(count, "extra row")),
        (RowDifferenceKind::MissingRow, ..) => format!("{place} lacks {}{row}", counted(count, "row")),
        (RowDifferenceKind::ExtraEffect, ..) if count > 1 => format!("{place} is repeated {count} times"),
        (RowDifferenceKind::ExtraEffect, ..) => format!("{place} is repeated"),
        (RowDifferenceKind::MissingEffect, ..) => format!("{place} is missing"),
        (_, Some(now), Some(serial)) => format!("{place} is {now}{rows}{row}; one after the other it is {serial}"),
        (_, Some(now), None) => format!("{place} is {now}{rows}{row}; one after the other it is not"),
        (_, None, Some(serial)) => format!("{place} has a value{rows}; one after the other it is {serial}"),
        (_, None, None) => {
            format!("{place} has another value{rows} than one after the other; --show-values shows both")
        }
    }
}

pub(super) fn status(status: Option<u16>) -> String {
    status.map_or("no response".to_owned(), |status| status.to_string())
}

/// The writes of the held request before its hold, and after it.
pub(super) fn around_hold(race: &ProvokedRace) -> (&[String], &[String]) {
    race.held.writes.split_at(race.held.writes.len().min(race.writes_before_hold as usize))
}

/// `INSERT line ×3`.
pub(super) fn without_repeats(writes: &[String]) -> Vec<String> {
    let named =
        |alike: &[String]| if alike.len() > 1 { format!("{} ×{}", alike[0], alike.len()) } else { alike[0].clone() };
    writes.chunk_by(PartialEq::eq).map(named).collect()
}

fn listed(writes: &[String]) -> String {
    let mut writes = without_repeats(writes);
    if writes.len() > MAX_WRITES {
        writes.splice(MAX_WRITES - 2..writes.len() - 1, ["…".to_owned()]);
    }
    writes.join(", ")
}

/// The two requests with time running to the right, or down if that is too wide. The writes are those that a request makes alone.
fn picture(pair: &ProvokedPair, race: &ProvokedRace) -> Vec<String> {
    let (before, after) = around_hold(race);
    let before = if before.is_empty() { String::new() } else { listed(before) + " " };
    let after = format!("{}  {}", listed(after), status(race.held.status));
    let waiting = if race.other_waited { "waits for A ┄ " } else { "" };
    let other = format!("{waiting}{}  {}", listed(&race.other.writes), status(race.other.status));

    let hold = "─".repeat(if race.other_waited { waiting } else { &other }.chars().count().saturating_sub(3));
    let indent = " ".repeat(before.chars().count() + 4);
    let mut lines = vec![format!("A  {before}├ held {hold}┤ {after}"), format!("B  {indent}├ {other}")];
    if lines.iter().any(|line| line.chars().count() > MAX_PICTURE_WIDTH) {
        lines = vec![format!("A  {before}├ held"), format!("B      {other}"), format!("A  released ┤ {after}")];
    }

    if !pair.is_twice {
        let is_ambiguous = race.held.request == race.other.request;
        let name =
            |of: &ProvokedRequest| if is_ambiguous { format!("request {}", of.position) } else { of.request.clone() };
        lines.push(format!("  A is {}, and B is {}", name(&race.held), name(&race.other)));
    }
    lines
}

/// All but the headline.
pub(super) fn details(pair: &ProvokedPair) -> Vec<String> {
    let Some(race) = &pair.race else { return Vec::new() };
    if !race.lines.is_empty() {
        let remedy = race.remedy.iter().map(|remedy| format!("to prevent it: {remedy}"));
        let lines = consequences(race).into_iter().chain(lines_of_code(pair, race)).chain(remedy);
        return lines.map(|line| format!("  {line}")).collect();
    }

    let remedy = race.remedy.iter().map(|remedy| format!("  remedy: {remedy}"));
    consequences(race).into_iter().map(|line| format!("  {line}")).chain(picture(pair, race)).chain(remedy).collect()
}
