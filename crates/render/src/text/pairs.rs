//! Provoked pairs in the `text` report.

use super::more;
use crate::style::{DIM, HEAD, ODD, mark};
use crate::{Look, pairs};
use causet_report::outcome::{Answer, PairOutcome, ProvokedPair, Report};
use causet_report::units::{counted, show_duration};
use std::collections::BTreeSet;

/// How many undecided pairs are named without `-v`, and how many further pairs of one harm.
const MAX_NAMED: usize = 3;

pub(super) fn text(out: &mut String, report: &Report, look: &Look) {
    let mut groups = pairs::groups(report);
    groups.retain(|group| look.verbosity > 0 || !pairs::is_folded(report, group));
    let limit = look.limit.unwrap_or(usize::MAX);
    for group in groups.iter().take(limit) {
        race(out, report, group, look);
    }
    more(out, groups.len().saturating_sub(limit) as u64);

    // Undecided pairs, and passes with a reservation.
    let (doubtful, passed): (Vec<&ProvokedPair>, Vec<&ProvokedPair>) =
        report.pairs.iter().flatten().filter(|pair| pair.race.is_none()).partition(|pair| pair.reason.is_some());
    let shown = doubtful.iter().take(named(look)).chain(passed.iter().filter(|_| look.verbosity > 0));
    for pair in shown {
        let (style, sign) =
            mark(if pair.outcome == PairOutcome::Serializable { Answer::Holds } else { Answer::Unknown });
        put!(out, "{style}{sign}{style:#} {}", pairs::headline(pair));
    }
    if look.verbosity == 0 && doubtful.len() > MAX_NAMED {
        put!(out, "  {DIM}… and {} more (-v shows all){DIM:#}", doubtful.len() - MAX_NAMED);
    }

    if look.verbosity > 0 {
        masks(out, report);
        effort(out, report);
    }
}

/// The numbers of pairs, and how to try the first race again.
pub(super) fn closing(out: &mut String, report: &Report, look: &Look) {
    let folded = pairs::groups(report).iter().filter(|group| pairs::is_folded(report, group)).count();
    let minor = match folded {
        _ if look.verbosity > 0 => String::new(),
        0 => String::new(),
        1 => "; 1 minor race is in -v".to_owned(),
        several => format!("; {several} minor races are in -v"),
    };
    pairs::totals(report).into_iter().for_each(|totals| put!(out, "{totals}{minor}"));

    for next in report.next.iter().filter(|_| look.verbosity >= 0) {
        let how = if next.starts_with("--") { "run again with" } else { "run" };
        put!(out, "{DIM}to confirm a fix, {how}{DIM:#} {next}");
    }
}

fn named(look: &Look) -> usize {
    match look.verbosity {
        ..0 => 0,
        0 => MAX_NAMED,
        _ => usize::MAX,
    }
}

/// Pairs with the same harm: the first one whole, and the others by name.
fn race(out: &mut String, report: &Report, group: &[&ProvokedPair], look: &Look) {
    let pair = group[0];
    if let Some(excuse) = report.excuse(&pair.fingerprint) {
        put!(out, "{DIM}~ {}  {}: {}{DIM:#}", pairs::headline(pair), excuse.kind.id(), excuse.reason);
        return;
    }

    let (style, sign) = if report.counts_pair(pair) { mark(Answer::Violated) } else { (ODD, '!') };
    let test = pair.test.as_ref().map(|test| format!("    {DIM}{test}{DIM:#}")).unwrap_or_default();
    put!(out, "{style}{sign}{style:#} {HEAD}{}{HEAD:#}{test}", pairs::headline(pair));
    if look.verbosity < 0 {
        return;
    }

    pairs::details(pair).iter().for_each(|line| put!(out, "  {line}"));
    // Several paths through one route have the same title.
    let mut titles = BTreeSet::from([pair.title()]);
    let is_new = |other: &&&ProvokedPair| other.test.is_none() || titles.insert(other.title());
    let others: Vec<_> = group[1..].iter().filter(is_new).collect();
    // Each route that revives a row needs its own fix.
    let limit = if pairs::only_revives_rows(pair) { usize::MAX } else { named(look) };
    for other in others.iter().take(limit) {
        put!(out, "    {DIM}{}{DIM:#}", pairs::also(other));
    }
    if others.len() > limit {
        put!(out, "    {DIM}… and {} more (-v shows all){DIM:#}", others.len() - limit);
    }
    put!(out);
}

/// The masks of all pairs, each once.
fn masks(out: &mut String, report: &Report) {
    for mask in report.pairs.iter().flatten().flat_map(|pair| &pair.masks).collect::<BTreeSet<_>>() {
        put!(out, "{DIM}masked {mask}{DIM:#}");
    }
}

fn effort(out: &mut String, report: &Report) {
    let Some(coverage) = &report.pair_coverage else { return };
    let time = |milliseconds: f64| show_duration((milliseconds * 1e6) as u64);
    let restores = match report.pairs.iter().flatten().any(|pair| pair.test.is_some()) {
        true => format!(" in {} of the tests", counted(coverage.restores, "fork")),
        false => format!(", and {} for {}", time(coverage.restores_ms), counted(coverage.restores, "restore")),
    };
    put!(
        out,
        "{DIM}{} of {} wrote; the search took {}: {} for {}{restores}{DIM:#}",
        coverage.writing_requests,
        counted(coverage.recorded_requests, "recorded request"),
        time(coverage.search_ms),
        time(coverage.requests_ms),
        counted(coverage.replayed_requests, "request"),
    );
}
