//! The rank of pairs in a report, and their effect on its verdict.

use crate::names::without_secrets;
use causet_checkers::order::Sort;
use causet_report::outcome::{
    Answer, Coverage, Doubt, Expectation, ExpectationKind, Judge, OmissionEffect, PairOutcome, ProvokedPair, Report,
    RowDifferenceKind, Severity, SpanRef, Warning,
};
use causet_report::units::counted;
use std::collections::{BTreeMap, BTreeSet};

const PLACE: &str = "provoke";

/// A pair of a report, with what the verdict needs to know beside it.
pub struct TriedPair {
    pub(crate) pair: ProvokedPair,
    /// The routes of those of its requests that wrote.
    pub(crate) routes: BTreeSet<String>,
    /// The tables and columns that were omitted.
    pub(crate) noise: Vec<String>,
    /// Whether it is serializable only as far as it was held, since a request has too many steps.
    pub(crate) has_unheld_steps: bool,
    pub(crate) released_forms: Vec<Expectation>,
    /// Whether the write that relies on the check of its race changes or deletes something, instead of inserting a row.
    pub(crate) spends: bool,
}

/// By the fingerprint of a race: the forms in which a baseline or a suppression of an earlier release may accept it. They may have secrets.
pub type ReleasedForms = BTreeMap<String, Vec<Expectation>>;

/// Puts the pairs into a report, the worst first. Those of one rank stay in the order of the search.
///
/// As with races in traces, each race that counts is also an expectation of the gate, so that the verdict, the baseline and
/// suppressions know it. Errors, wrong responses without a gain, and the minor races of tests count if `fail_on` is medium or less.
pub fn add_pairs(report: &mut Report, mut pairs: Vec<TriedPair>, fail_on: Severity) -> ReleasedForms {
    pairs.order_by_key(|TriedPair { pair, spends, .. }| {
        let race = pair.race.as_ref().map(|race| (race.lasting_failure.is_none(), race.only_repeats_log));
        let mut differences = pair.race.iter().flat_map(|race| &race.differences);
        let only_repeats_rows = differences.all(|difference| difference.kind == RowDifferenceKind::ExtraRow);
        let is_mixed = pair.test.is_some() && !pair.is_twice;
        let is_below_high = race.is_some() && pair.severity < Some(Severity::High);
        (race.is_none(), is_below_high, stake(pair, *spends), race, pair.outcome, is_mixed, only_repeats_rows)
    });

    let gate = report.gate.get_or_insert_default();
    let mut released = ReleasedForms::new();
    for TriedPair { pair, released_forms, .. } in &mut pairs {
        let counts = pair.severity >= Some(fail_on.min(Severity::High));
        if pair.race.is_none() || !counts {
            continue;
        }

        gate.expectations.push(expectation(pair, harmed_tables(pair)));
        released.entry(pair.fingerprint.clone()).or_default().append(released_forms);
    }

    let routes = outcomes_of_routes(&pairs);
    let coverage = coverage(&routes, &pairs);
    if coverage.is_sufficient() && gate.expectations.is_empty() {
        let decided = pairs.iter().filter(|tried| is_decided(tried.pair.outcome)).count();
        let has_wrong_data = pairs.iter().any(|tried| tried.pair.outcome == PairOutcome::WrongData);
        let harm = if has_wrong_data { "only minor races" } else { "no wrong data" };
        let summary = format!("{harm} in {}", counted(decided as u64, "pair"));
        gate.expectations.push(Expectation::without_race(PLACE, summary));
    }

    let undecided: Vec<&str> =
        routes.iter().filter(|(_, outcome)| !is_decided(**outcome)).map(|(route, _)| *route).collect();
    if !undecided.is_empty() {
        let message = format!("these routes are undecided: {}", undecided.join(", "));
        gate.warnings.push(Warning { place: PLACE.to_owned(), message });
    }

    // Without a pair, the caller knows the reason.
    if !pairs.is_empty() {
        gate.cover(PLACE, coverage);
    }
    report.pairs = Some(pairs.into_iter().map(|tried| tried.pair).collect());
    released
}

/// What a race in a test puts at stake, the most first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Stake {
    /// A second session, secret or payout whose check guards an update or a deletion, as of a one-time code or a balance.
    DoubleSpend,
    /// A second session, secret or payout whose check only guards an insertion. That is more often a rate limit or a unique name.
    Gain,
    LastingFailure,
    BypassedCheck,
    Other,
    /// Almost every route that calls `save()` can do that.
    RevivedRow,
}

fn stake(pair: &ProvokedPair, spends: bool) -> Stake {
    match pair.race.as_ref().filter(|race| !race.lines.is_empty() && !pair.is_minor()) {
        Some(race) if race.wrong_response.is_some() && spends => Stake::DoubleSpend,
        Some(race) if race.wrong_response.is_some() => Stake::Gain,
        Some(race) if race.differences.iter().any(|difference| difference.was_deleted) => Stake::RevivedRow,
        Some(race) if race.lasting_failure.is_some() => Stake::LastingFailure,
        Some(race) if race.bypasses_refusal => Stake::BypassedCheck,
        _ => Stake::Other,
    }
}

pub(crate) fn harmed_tables(pair: &ProvokedPair) -> String {
    let differences = pair.race.iter().flat_map(|race| &race.differences);
    let tables: BTreeSet<&str> = differences.map(|difference| difference.table.as_str()).collect();
    Vec::from_iter(tables).join(", ")
}

/// `harmed` names the tables with wrong data.
pub(crate) fn expectation(pair: &ProvokedPair, harmed: String) -> Expectation {
    // The title goes into the baseline, also with `--show-values`.
    let mut public = pair.clone();
    public.requests = public.requests.map(|name| without_secrets(&name));

    Expectation {
        name: pair.outcome.id().to_owned(),
        expression: harmed,
        exemplars: pair.requests.iter().map(|name| SpanRef { operation: name.clone(), ..SpanRef::default() }).collect(),
        fingerprint: pair.fingerprint.clone(),
        ..Expectation::explained(ExpectationKind::Provoked, Answer::Violated, vec![public.title()])
    }
}

pub(crate) fn is_decided(outcome: PairOutcome) -> bool {
    outcome == PairOutcome::Serializable || PairOutcome::RACES.contains(&outcome)
}

/// A race decides a route. Otherwise its requests with themselves do, if they were planned: a pass beside an unrelated request says
/// little.
fn outcomes_of_routes(pairs: &[TriedPair]) -> BTreeMap<&str, PairOutcome> {
    let mut ranked: Vec<&TriedPair> = pairs.iter().collect();
    ranked.order_by_key(|TriedPair { pair, .. }| (pair.race.is_none(), !pair.is_twice, pair.outcome));

    let mut outcomes = BTreeMap::new();
    for tried in ranked {
        for route in &tried.routes {
            outcomes.entry(route.as_str()).or_insert(tried.pair.outcome);
        }
    }
    outcomes
}

/// An undecided route may have a race, so a pass needs all of them.
fn coverage(routes: &BTreeMap<&str, PairOutcome>, pairs: &[TriedPair]) -> Coverage {
    let decided = routes.values().filter(|outcome| is_decided(**outcome)).count();

    let mut coverage = Coverage::given(Judge::Routes, routes.len() as u64).decided(decided as u64);
    for outcome in PairOutcome::ALL.into_iter().filter(|outcome| !is_decided(*outcome)) {
        let count = routes.values().filter(|own| **own == outcome).count();
        coverage.omit(count as u64, &outcome.id().replace('-', " "), OmissionEffect::Unknown);
    }

    let of_decided = pairs.iter().filter(|tried| tried.routes.iter().all(|route| is_decided(routes[route.as_str()])));
    let (settled, open): (Vec<&TriedPair>, Vec<&TriedPair>) =
        of_decided.filter(|tried| !is_decided(tried.pair.outcome)).partition(|tried| is_needless_repeat(tried, pairs));
    coverage.name(settled.len() as u64, "pair", "undecided, but decided in another trial");
    if !open.is_empty() {
        coverage.ask(Doubt::UndecidedPair, 0, &format!("{} undecided", counted(open.len() as u64, "pair")));
    }

    let long = pairs.iter().filter(|tried| tried.has_unheld_steps).count();
    if long > 0 {
        coverage.ask(Doubt::UnheldSteps, 0, &format!("{} held at only some writes", counted(long as u64, "pair")));
    }

    // No serial order says what these should be, so no run could show that they are wrong.
    let decided_pairs = pairs.iter().filter(|tried| is_decided(tried.pair.outcome));
    let noise: BTreeSet<&str> = decided_pairs.flat_map(|tried| &tried.noise).map(String::as_str).collect();
    if !noise.is_empty() {
        coverage.note(format!("too noisy to compare: {}", Vec::from_iter(noise).join(", ")), OmissionEffect::Named);
    }
    coverage
}

/// Whether another trial has decided this route with itself. An unstable trial has seen something that the other has not.
fn is_needless_repeat(tried: &TriedPair, pairs: &[TriedPair]) -> bool {
    let decides =
        |other: &TriedPair| other.pair.is_twice && other.routes == tried.routes && is_decided(other.pair.outcome);
    tried.pair.is_twice && tried.pair.outcome != PairOutcome::Unstable && pairs.iter().any(decides)
}

#[cfg(test)]
mod tests {
    use super::*;
    use PairOutcome::{NotRepeatable, NotTried, Serializable, Unstable};

    fn tried(routes: &[&str], outcome: PairOutcome) -> TriedPair {
        TriedPair {
            pair: ProvokedPair { is_twice: routes.len() == 1, outcome, ..ProvokedPair::default() },
            routes: routes.iter().map(ToString::to_string).collect(),
            noise: Vec::new(),
            has_unheld_steps: false,
            released_forms: Vec::new(),
            spends: false,
        }
    }

    /// Whether a run passes with this pair beside two decided routes, and its open questions.
    fn beside_decided(pair: TriedPair) -> (bool, Vec<Doubt>) {
        let pairs = [tried(&["buy"], Serializable), tried(&["sell"], Serializable), pair];
        let coverage = coverage(&outcomes_of_routes(&pairs), &pairs);
        (coverage.is_sufficient(), coverage.omissions().iter().filter_map(|omission| omission.doubt).collect())
    }

    #[test]
    fn an_undecided_pair_withholds_the_pass_unless_it_only_repeats_a_decided_one() {
        let (passes, is_open) = ((true, vec![]), (false, vec![Doubt::UndecidedPair]));
        assert_eq!(beside_decided(tried(&["buy", "sell"], Serializable)), passes);
        assert_eq!(beside_decided(tried(&["buy"], NotRepeatable)), passes);
        assert_eq!(beside_decided(tried(&["buy"], Unstable)), is_open);
        for outcome in [Unstable, NotRepeatable, NotTried] {
            assert_eq!(beside_decided(tried(&["buy", "sell"], outcome)), is_open);
        }
    }

    #[test]
    fn unheld_steps_withhold_the_pass_and_noise_does_not() {
        let mixed = || tried(&["buy", "sell"], Serializable);
        assert_eq!(beside_decided(TriedPair { has_unheld_steps: true, ..mixed() }), (false, vec![Doubt::UnheldSteps]));
        assert_eq!(beside_decided(TriedPair { noise: vec!["item.text".to_owned()], ..mixed() }), (true, vec![]));
    }
}
