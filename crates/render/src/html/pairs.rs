//! Provoked pairs on the page: the two requests of each race beside the rows that differ, and a table of all pairs.

use super::parts::{name, omitted, table};
use crate::markup::escape;
use crate::pairs::{also, around_hold, consequences, groups, label, lines_of_code, place, status, without_repeats};
use causet_report::outcome::{ProvokedPair, ProvokedRace, ProvokedRequest, Report, RowDifferenceKind};

/// Number of cards that begin unfolded.
const UNFOLDED: usize = 3;

/// A card for each harm.
pub(super) fn races(out: &mut String, report: &Report, most: usize) {
    let groups = groups(report);
    if groups.is_empty() {
        return;
    }

    out.push_str("<div class=\"cards\">\n");
    for (at, group) in groups.iter().take(most).enumerate() {
        let pair = group[0];
        let Some(race) = &pair.race else { continue };
        let class =
            if report.counts_pair(pair) && report.excuse(&pair.fingerprint).is_none() { "error" } else { "warning" };
        put!(
            out,
            "<details class=\"card {class}\" id=\"f-{}-{at}\"{}><summary><h3><span class=\"{class}\">{}</span> {}</h3>\n<p>{}</p></summary>",
            escape(&pair.fingerprint),
            if at < UNFOLDED { " open" } else { "" },
            label(pair.outcome),
            name(&pair.title()),
            name(consequences(race).first().map_or("", String::as_str)),
        );

        out.push_str("<div class=\"provoked\">");
        requests(out, race);
        rows(out, race, most);
        out.push_str("</div>\n");

        let mut facts = lines_of_code(pair, race);
        facts.extend(pair.test.iter().map(|test| format!("in {test}")));
        facts.push(format!("{} of {} replays had this result", race.repeated, race.replays));
        facts.extend(race.remedy.iter().map(|remedy| format!("remedy: {remedy}")));
        facts.extend(report.excuse(&pair.fingerprint).map(|excuse| format!("{}: {}", excuse.kind.id(), excuse.reason)));
        facts.extend(group[1..].iter().copied().map(also));
        let facts: String = facts.iter().take(most).map(|fact| format!("<li>{}</li>", name(fact))).collect();
        put!(out, "<ul class=\"facts\">{facts}</ul>\n</details>");
    }
    out.push_str("</div>\n");
    omitted(out, groups.len().min(most), groups.len());
}

/// Time runs down.
fn requests(out: &mut String, race: &ProvokedRace) {
    let lines =
        |writes: &[String]| without_repeats(writes).iter().map(|write| name(write) + "<br>").collect::<String>();
    let ending =
        |writes: &[String], request: &ProvokedRequest| format!("{}<b>{}</b>", lines(writes), status(request.status));
    let row = |held: &str, other: &str| {
        let cell = |text: &str| {
            if text.is_empty() { "<td></td>".to_owned() } else { format!("<td class=\"step\">{text}</td>") }
        };
        format!("<tr>{}{}</tr>", cell(held), cell(other))
    };

    let (before, after) = around_hold(race);
    let other = ending(&race.other.writes, &race.other);
    let (during_hold, after_hold) = if race.other_waited { ("<i>waits for A</i>", &*other) } else { (&*other, "") };
    put!(
        out,
        "<table class=\"race\"><thead><tr><th scope=\"col\">A {}</th><th scope=\"col\">B {}</th></tr></thead>\n<tbody>{}{}{}</tbody></table>",
        name(&race.held.request),
        name(&race.other.request),
        row(&lines(before), ""),
        row("<i>held</i>", during_hold),
        row(&ending(after, &race.held), after_hold),
    );
}

fn rows(out: &mut String, race: &ProvokedRace, most: usize) {
    let mut rows = Vec::new();
    for difference in &race.differences {
        let value = |value: &Option<String>| value.clone().unwrap_or_else(|| "another value".to_owned());
        let (concurrent, serial) = match difference.kind {
            _ if difference.was_deleted => ("a deleted row is back".to_owned(), "none".to_owned()),
            RowDifferenceKind::ExtraRow => ("an extra row".to_owned(), "none".to_owned()),
            RowDifferenceKind::MissingRow => ("none".to_owned(), "a row".to_owned()),
            RowDifferenceKind::ExtraEffect => ("once more".to_owned(), "none".to_owned()),
            RowDifferenceKind::MissingEffect => ("none".to_owned(), "once more".to_owned()),
            _ if difference.concurrent.is_none() => ("a private value".to_owned(), value(&difference.serial)),
            _ => (value(&difference.concurrent), value(&difference.serial)),
        };
        let row = difference.row.as_ref().map(|row| format!(" ({row})")).unwrap_or_default();
        rows.push([place(difference) + &row, concurrent, serial]);
    }
    for (label, request) in [("A", &race.held), ("B", &race.other)] {
        rows.push([format!("status of {label}"), status(request.status), status(request.serial_status)]);
    }
    table(out, &["what", "at once", "one after the other"], 3, most, rows.iter().map(|row| cells(row)).collect());
}

/// All pairs with their outcomes and masks.
pub(super) fn all(out: &mut String, report: &Report, most: usize) {
    let Some(pairs) = &report.pairs else { return };
    let row = |pair: &ProvokedPair| {
        let outcome = label(pair.outcome);
        let outcome = pair.reason.as_ref().map_or_else(|| outcome.clone(), |reason| format!("{outcome}: {reason}"));
        cells(&[pair.title(), outcome, pair.masks.join("; "), pair.schedules.to_string()])
    };
    table(out, &["requests", "outcome", "masked", "schedules"], 3, most, pairs.iter().map(row).collect());
}

fn cells(texts: &[String]) -> Vec<String> {
    texts.iter().map(|text| name(text)).collect()
}
