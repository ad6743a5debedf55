//! The cards of a page: root causes, violations and findings. Each has an id for links, which is the same across runs.

use super::parts::{Links, NAME, name, omitted, prose};
use super::{Most, argument, svg};
use crate::cases::{Case, meanwhile, measured, title_of};
use crate::grouping::groups;
use crate::lattice;
use crate::markup::escape;
use crate::opening;
use crate::text::root_causes;
use crate::timeline::{MAX_OPERATIONS, SourceLine, limited};
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{
    CheckResult, Confidence, Evidence, Report, RootCause, ServerFault, ViolatingOperation, Violation, Why,
};
use causet_report::units::counted;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of root causes.
pub(super) const SUSPECTS: usize = 5;
/// Maximum number of measures of a cause.
const MEASURES: usize = 3;
/// Number of cards that begin unfolded.
const UNFOLDED: usize = 2;

/// A case that is wrong.
pub(super) struct Card<'a> {
    pub id: String,
    pub case: &'a Case<'a>,
    /// The result that has its counterexample.
    pub result: Option<&'a CheckResult>,
    /// Whether it shows why a history lacks a level that nobody required.
    explains_level: bool,
}

impl Card<'_> {
    pub(super) fn is_explained_by(&self, why: &Why) -> bool {
        self.case.fingerprint == why.fingerprint && self.result.is_some_and(|result| result.input == why.input)
    }
}

/// The cases that are open or have a counterexample, the worst first; among equals, those with an explanation.
pub(super) fn of<'a>(report: &'a Report, all: &'a [Case<'a>]) -> Vec<Card<'a>> {
    let mut results: BTreeMap<*const Violation, (&CheckResult, bool)> = BTreeMap::new();
    for result in report.results.iter().filter(|result| !result.counterexamples.is_empty()) {
        let explains = lattice::is_explanation(report, result);
        let examples = result.counterexamples.iter().enumerate();
        results.extend(examples.map(|(at, example)| (std::ptr::from_ref(example), (result, explains && at == 0))));
    }
    let mut cases: Vec<&Case<'_>> =
        all.iter().filter(|case| case.is_open() || case.counterexample.is_some() || case.race.is_some()).collect();
    cases.order_by_key(|case| std::cmp::Reverse((case.level(), case.answer, case.severity)));
    let mut uses: BTreeMap<&str, usize> = BTreeMap::new();
    let card = |case: &'a Case<'a>| {
        let key = if case.fingerprint.is_empty() { case.rule } else { &case.fingerprint };
        let number = uses.entry(key).and_modify(|uses| *uses += 1).or_insert(1);
        let id = escape(&if *number == 1 { format!("f-{key}") } else { format!("f-{key}-{number}") });
        let of = case.counterexample.and_then(|example| results.get(&std::ptr::from_ref(example)));
        Card { id, case, result: of.map(|of| of.0), explains_level: of.is_some_and(|of| of.1) }
    };
    let mut cards: Vec<Card<'a>> = cases.into_iter().map(card).collect();
    let rank = |card: &Card<'_>| (card.case.level(), card.case.answer, card.case.severity);
    for equals in cards.chunk_by_mut(|one, next| rank(one) == rank(next)).filter(|_| !report.why.is_empty()) {
        equals
            .order_by_number(|card| report.why.iter().position(|why| card.is_explained_by(why)).unwrap_or(usize::MAX));
    }
    cards
}

/// Failures, and findings in a report without a severity threshold. The symptoms of a cause, and findings that equal an earlier
/// one, follow in a folded list.
pub(super) fn open(out: &mut String, report: &Report, cards: &[Card<'_>], links: Links<'_>, most: Most) {
    let (analysis, mut folded) = (&report.analysis, Vec::new());
    let open: Vec<&Card<'_>> = cards
        .iter()
        .filter(|card| card.case.is_open() && card.case.race.is_none() && card.case.pair.is_none())
        .collect();
    // Each finding that fails a gate is shown.
    for group in if report.gate.is_none() { groups(analysis, true) } else { Vec::new() } {
        let first = &analysis.findings[group.findings[0]];
        let others = group.findings[1..].iter().chain(group.explained.iter().flat_map(|symptoms| &symptoms.findings));
        let others: BTreeSet<&str> = others.map(|at| &*analysis.findings[*at].fingerprint).collect();
        let is_other =
            |card: &&Card<'_>| card.case.fingerprint != first.fingerprint && others.contains(&*card.case.fingerprint);
        let others: Vec<&Card<'_>> = open.iter().copied().filter(is_other).collect();
        let how = match group.explained.is_empty() {
            true => format!("like {} of {}", first.rule, first.span.service),
            false => format!("explained by {}", first.span.service),
        };
        if !others.is_empty() && open.iter().any(|card| card.case.fingerprint == first.fingerprint) {
            folded.push((format!("{} {how}", counted(others.len() as u64, "more finding")), others));
        }
    }
    let hidden: BTreeSet<&str> = folded.iter().flat_map(|(_, cards)| cards).map(|card| &*card.id).collect();
    let listed = open.iter().copied().filter(|card| !hidden.contains(&*card.id) && !is_replaced(report, card));
    list(out, &listed.collect::<Vec<_>>(), links, most);
    let most = Most { cases: most.cases / folded.len().max(1), ..most };
    for (title, cards) in folded.iter().filter(|_| most.cases > 0) {
        put!(out, "<details class=\"alike\"><summary>{}</summary>", name(title));
        list(out, cards, links, most);
        out.push_str("</details>\n");
    }
}

/// The counterexamples of the weakest levels that histories violate.
pub(super) fn of_levels(out: &mut String, cards: &[Card<'_>], links: Links<'_>, most: Most) {
    list(out, &cards.iter().filter(|card| card.explains_level).collect::<Vec<_>>(), links, most);
}

/// The races, also those that are predicted or in the baseline.
pub(super) fn of_races(out: &mut String, cards: &[Card<'_>], links: Links<'_>, most: Most) {
    let races = cards.iter().filter(|card| card.case.race.is_some() && !card.case.weight.is_suppressed());
    list(out, &races.collect::<Vec<_>>(), links, most);
}

fn list(out: &mut String, cards: &[&Card<'_>], links: Links<'_>, most: Most) {
    if cards.is_empty() {
        return;
    }
    out.push_str("<div class=\"cards\">\n");
    for (at, Card { id, case, .. }) in cards.iter().take(most.cases).enumerate() {
        let (class, word) = (case.level().id(), case.word());
        let is_unfolded =
            at < UNFOLDED && (case.counterexample.is_some() || case.race.is_some() || cards.len() <= UNFOLDED);
        put!(
            out,
            "<details class=\"card {class}\" id=\"{id}\"{}><summary><h3><span class=\"{word}\">{word}</span> {}</h3>\n\
             <p>{}</p></summary>",
            if is_unfolded { " open" } else { "" },
            name(&case.title()),
            prose(&case.why)
        );
        match (case.counterexample, case.race) {
            (_, Some(race)) => super::race::race(out, race, links),
            (Some(example), _) => {
                counterexample(out, &case.name, example, links, most.rows, at < svg::PICTURES.min(most.cases));
            }
            (None, None) => facts(out, case, most.text),
        }
        links.examples(out, if case.counterexample.is_none() { &case.spans } else { &[] });
        put!(out, "<p class=\"actions\"><a href=\"#{id}\">Link to this</a></p>\n</details>");
    }
    out.push_str("</div>\n");
    omitted(out, cards.len().min(most.cases), cards.len());
}

fn facts(out: &mut String, case: &Case<'_>, most: usize) {
    let facts = shorten(case.facts.as_ref().unwrap_or(&case.text).trim_end(), most);
    let lines = facts.lines();
    put!(out, "<ul class=\"facts\">{}</ul>", lines.map(|line| format!("<li>{}</li>", name(line))).collect::<String>());
}

fn counterexample(out: &mut String, title: &str, example: &Violation, links: Links<'_>, most: usize, has_room: bool) {
    argument::argument(out, &Vec::from_iter(example.steps().map(|(step, _)| step)), most);
    let faults: String = meanwhile(example).iter().map(|line| format!("<li>{}</li>", name(line))).collect();
    if !faults.is_empty() {
        put!(out, "<ul class=\"faults\">{faults}</ul>");
    }
    let located = example.operations.iter().filter(|of| of.place.is_some() || of.span_id.is_some());
    let sources = limited(located.map(|operation| source(operation, links)).collect(), MAX_OPERATIONS);
    if !sources.is_empty() {
        put!(out, "<p class=\"examples\">{}</p>", sources.join("<br>"));
    }
    // Transactions are drawn as a graph.
    if has_room && !example.is_of_transactions() {
        let svg::Picture { width, height, body } = svg::draw("", example);
        let title = escape(&shorten(title, NAME));
        put!(
            out,
            "<div class=\"scroll\"><svg width=\"100%\" style=\"min-width:{width}px\" height=\"{height}\" role=\"img\" \
             aria-label=\"timeline of {title}\">{body}</svg></div>"
        );
    }
}

/// Where an operation is recorded, with a link to its span.
fn source(recorded: &ViolatingOperation, links: Links<'_>) -> String {
    let SourceLine { time, source, operation } = SourceLine::of(recorded);
    let source = match &recorded.span_id {
        Some(span) => links.to(recorded.trace_id.as_deref().unwrap_or_default(), span, &name(&source)),
        None => name(&source),
    };
    format!("{time}{source}  {}", name(&operation))
}

/// The fingerprint of the finding that would only repeat the card of a cause. A gate lists all that fail it.
fn replaced_finding<'a>(report: &'a Report, cause: &RootCause) -> Option<&'a str> {
    let finding = &report.analysis.findings[report.analysis.finding_of(cause)?];
    report.gate.is_none().then_some(&*finding.fingerprint)
}

fn is_replaced(report: &Report, card: &Card<'_>) -> bool {
    let mut causes = report.analysis.root_causes.iter().take(SUSPECTS);
    causes.any(|cause| replaced_finding(report, cause) == Some(&*card.case.fingerprint))
}

/// The id of the card that states the fault of a server, as a cause or as a finding.
pub(super) fn of_fault(report: &Report, cards: &[Card<'_>], fault: &ServerFault, most: Most) -> Option<String> {
    let mut causes = report.analysis.root_causes.iter().take(SUSPECTS);
    if let Some(at) = causes.position(|cause| report.analysis.fault_of(cause) == Some(fault)) {
        return Some(format!("cause-{}", at + 1));
    }

    let statement = fault.statement();
    let card = cards.iter().take(most.cases).find(|card| card.case.why.starts_with(&statement))?;
    (card.case.is_open() && !is_replaced(report, card)).then(|| card.id.clone())
}

/// Suspected root causes, the most likely first. With `is_headline`, the page has stated the first one already.
pub(super) fn causes(out: &mut String, report: &Report, is_headline: bool, links: Links<'_>) {
    for (at, cause) in report.analysis.root_causes.iter().take(SUSPECTS).enumerate() {
        let class = if cause.confidence == Confidence::High { "error" } else { "warning" };
        let title = match at == 0 && is_headline {
            true => format!("Evidence for {}", opening::name(cause)),
            false => format!("{} {}", opening::name(cause), opening::verdict(report, cause)),
        };
        let reason = match report.analysis.fault_of(cause) {
            Some(fault) if at == 0 && is_headline => &fault.observation,
            _ => &cause.reason,
        };

        let anchor = replaced_finding(report, cause).map(|id| format!(" id=\"f-{}\"", escape(id))).unwrap_or_default();
        put!(
            out,
            "<details class=\"card cause {class}\" id=\"cause-{}\"{}><summary><h3{anchor}>{} \
             <small>confidence {}</small></h3>\n<p>{}</p></summary>",
            at + 1,
            if at == 0 { " open" } else { "" },
            name(&title),
            cause.confidence.id(),
            prose(reason)
        );
        let shared = root_causes::shared(report, Some(cause)).filter(|_| at == 0);
        shared
            .into_iter()
            .chain(root_causes::effects(report, cause))
            .for_each(|effect| put!(out, "<p>{}</p>", prose(&effect)));
        let bars: String = measures(cause).iter().filter_map(|number| versus(number, &cause.service, report)).collect();
        put!(out, "<dl class=\"versus\">{bars}</dl>");
        links.examples(out, &cause.exemplars);
        out.push_str("</details>\n");
    }
}

/// What changed, and what that did to requests. Counts become shares, because the two sides differ in size.
fn measures(cause: &RootCause) -> Vec<Evidence> {
    let named = |name: &str| cause.evidence.iter().find(|number| number.name == name);
    let growth = |number: &Evidence| number.value / number.baseline.unwrap_or(0.0).max(f64::MIN_POSITIVE);

    let mut chosen: Vec<Evidence> = Vec::new();
    for number in cause.evidence.iter().filter(|number| number.baseline.is_some()) {
        let name = number.name.trim_start_matches("also-");
        // The tail matters only if the median hides the change.
        let median = number.name.strip_suffix("-p95").and_then(|what| named(&format!("{what}-median")));
        if ["spans", "call-time"].contains(&name) || median.is_some_and(|median| growth(number) < 2.0 * growth(median))
        {
            continue;
        }

        let total = named(&number.name.replace(name, "spans")).filter(|total| total.unit == number.unit);
        chosen.push(total.map_or_else(
            || number.clone(),
            |total| Evidence {
                name: number.name.clone(),
                value: number.value / total.value.max(1.0),
                baseline: number.baseline.zip(total.baseline).map(|(part, all)| part / all.max(1.0)),
                unit: "ratio".to_owned(),
            },
        ));
    }
    chosen.truncate(MEASURES);
    chosen
}

/// A number and its normal value as two bars.
fn versus(
    Evidence { name: title, value, baseline, unit }: &Evidence,
    service: &str,
    report: &Report,
) -> Option<String> {
    let baseline = (*baseline)?;
    let bar = |class: &str, word: &str, number: f64| {
        let share = number / value.max(baseline).max(f64::MIN_POSITIVE);
        let text = name(&measured(number, unit));
        format!("<dd class=\"{class}\" style=\"--share:{share:.3}\"><i></i>{word} {text}</dd>")
    };
    let [usual, own] = if root_causes::is_among_others(report) { ["others", "selection"] } else { ["normally", "now"] };
    let (title, was, now) = (name(&title_of(title, service)), bar("was", usual, baseline), bar("now", own, *value));
    Some(format!("<div><dt>{title}</dt>{was}{now}</div>"))
}
