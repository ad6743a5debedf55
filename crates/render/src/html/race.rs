//! A race on the page: its requests side by side, with time running down, and its cycle.

use super::argument;
use super::parts::{Links, name, prose};
use crate::markup::escape;
use crate::races::{Boundary, STATEMENT_WIDTH, advice, boundaries, brief, notes};
use causet_report::outcome::{Certainty, Race, RaceExample, Reason};

pub(super) fn race(out: &mut String, race: &Race, links: Links<'_>) {
    if race.certainty == Certainty::Possible {
        put!(
            out,
            "<p>This race is only possible: it depends on something that the traces do not show, which is listed below.</p>"
        );
    }
    put!(out, "<p>{}</p>", prose(&race.summary()));
    side_by_side(out, &race.example, links);
    if race.example.requests.len() > 1 {
        argument::argument(out, &with_requests(&race.example), usize::MAX);
    }
    put!(
        out,
        "<ul class=\"facts\">{}</ul>",
        advice(race).map(|line| format!("<li>{}</li>", prose(&line))).collect::<String>()
    );
}

/// A table with a row for each start and end, so that a step is as high as it lasted relative to the others.
fn side_by_side(out: &mut String, example: &RaceExample, links: Links<'_>) {
    out.push_str("<table class=\"race\"><thead><tr>");
    for (at, request) in example.requests.iter().enumerate() {
        let link = links.to(&request.span.trace_id, &request.span.span_id, &name(&request.span.operation));
        put!(out, "<th scope=\"col\">{} {link}</th>", RaceExample::label(at));
    }
    out.push_str("</tr></thead>\n<tbody>");

    let rows: Vec<Boundary> = boundaries(example).into_iter().collect();
    let mut free_from = vec![0; example.requests.len()];
    for (row, boundary) in rows.iter().enumerate() {
        out.push_str("<tr>");
        for (lane, request) in example.requests.iter().enumerate() {
            if lane == boundary.lane && !boundary.is_end {
                let height = rows[row..].iter().position(|end| end.lane == lane && end.is_end).unwrap_or(0) + 1;
                let step = &request.steps[boundary.step];
                let text = escape(&brief(step.statement.as_ref().unwrap_or(&step.verb), STATEMENT_WIDTH));
                let notes: String =
                    notes(step).map(|note| format!("<br><span class=\"dim\">{}</span>", name(&note))).collect();
                put!(out, "<td rowspan=\"{height}\">{text}{notes}</td>");
                free_from[lane] = row + height;
            } else if row >= free_from[lane] {
                out.push_str("<td></td>");
            }
        }
        out.push_str("</tr>\n");
    }
    out.push_str("</tbody></table>\n");
}

/// The edges after the requests as transactions, which is how the isolation checker states a cycle.
fn with_requests(example: &RaceExample) -> Vec<Reason> {
    let transactions = example.requests.iter().enumerate().map(|(at, request)| {
        let verbs: Vec<&str> = request.steps.iter().map(|step| &*step.verb).collect();
        let text = format!("{} ({}): {}", RaceExample::label(at), request.span.operation, verbs.join(", "));
        Reason { kind: "transaction".to_owned(), from: at as u64, to: None, text }
    });
    transactions.chain(example.because.iter().cloned()).collect()
}
