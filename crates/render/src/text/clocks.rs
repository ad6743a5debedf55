//! The vector clocks in the answer of `causet order`: a column for each event, and the comparisons that decide.

use crate::Look;
use crate::style::{DIM, HEAD};
use causet_report::outcome::{ClockComparison, ComparedSpan, EventClock, OrderClocks, Pair};
use causet_report::units::counted;
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn text(out: &mut String, clocks: &OrderClocks, pair: &Pair, look: &Look) {
    let basis = match pair.exact {
        _ if pair.needs_recorded_clocks() => "as recorded in `vc.*` or `causet.clock.vector`",
        true => "by process and incarnation",
        false => "by process, including assumed steps",
    };
    put!(out, "\n{HEAD}Vector clocks{HEAD:#}, {basis}");
    table(out, clocks, pair, look.limit.unwrap_or(usize::MAX));

    // A late end or a coarse clock can order two spans without a path between their events.
    let is_ordered = ["before", "after"].contains(&pair.relation.as_str());
    for ClockComparison { first, second, lane, before } in &clocks.comparisons {
        let (Some(first), Some(second)) = (clocks.events.get(*first), clocks.events.get(*second)) else { continue };
        let (earlier, later) = (title(first, pair), title(second, pair));
        let conclusion = match before {
            true => format!("{earlier} is before {later}"),
            false if pair.relation == "concurrent" => format!("{earlier} is not before {later}"),
            false if is_ordered => "the order rests on the assumed steps above, and not on these clocks".to_owned(),
            false => format!("no recorded path leads from {earlier} to {later}"),
        };
        let sign = if *before { '≤' } else { '>' };
        put!(out, "  {lane}: {} {sign} {}, so {conclusion}", first.entry(lane), second.entry(lane));
    }
}

fn title(clock: &EventClock, pair: &Pair) -> String {
    event_title(&clock.event, clock.of, pair)
}

/// `start of A`; or `event A` if the question is about one recorded event, whose name the answer has given already.
pub(super) fn event_title(event: &str, of: ComparedSpan, pair: &Pair) -> String {
    let (asked, letter) = if of == ComparedSpan::From { (&pair.from, 'A') } else { (&pair.to, 'B') };
    if pair.exact && asked.event == event { format!("event {letter}") } else { format!("{event} of {letter}") }
}

/// The lanes that decide come first, whatever the limit, and their compared entries are in brackets.
fn table(out: &mut String, clocks: &OrderClocks, pair: &Pair, limit: usize) {
    let mut rows: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for (column, clock) in clocks.events.iter().enumerate() {
        for entry in &clock.vector {
            rows.entry(&entry.lane).or_insert_with(|| vec![0; clocks.events.len()])[column] = entry.seq;
        }
    }

    let deciding = BTreeSet::from_iter(clocks.comparisons.iter().map(|comparison| comparison.lane.as_str()));
    let (mut shown, others): (Vec<_>, Vec<_>) = rows.iter().partition(|(lane, _)| deciding.contains(**lane));
    shown.extend(others.into_iter().take(limit.saturating_sub(deciding.len())));

    let titles = Vec::from_iter(clocks.events.iter().map(|clock| title(clock, pair)));
    let width = shown.iter().map(|(lane, _)| lane.chars().count()).max().unwrap_or(0);
    put!(out, "  {}  {DIM}{}{DIM:#}", " ".repeat(width), titles.join("  "));
    for &(lane, entries) in &shown {
        let mut line = format!("  {lane}{}", padding(lane, width));
        for (column, (seq, title)) in entries.iter().zip(&titles).enumerate() {
            let decides =
                clocks.comparisons.iter().any(|of| of.lane == *lane && [of.first, of.second].contains(&column));
            let cell = if decides { format!("[{seq}]") } else { format!("{seq} ") };
            line += &format!("  {}{cell}", padding(&cell, title.chars().count()));
        }
        put!(out, "{}", line.trim_end());
    }

    if rows.len() > shown.len() {
        let more = counted((rows.len() - shown.len()) as u64, "more row");
        put!(out, "  {DIM}… and {more} (--limit 0 shows all){DIM:#}");
    }
}

/// A width in a format string would panic for a very long name.
fn padding(text: &str, width: usize) -> String {
    " ".repeat(width.saturating_sub(text.chars().count()))
}
