//! Evaluates an expectation: it holds, is violated, is unknown, or had no data, with an explanation and example spans. It is
//! unknown if it holds only as long as missing spans and spans that have not ended do not matter. With a condition on
//! relatives, a missing span can also fake a violation, so both answers must be certain. The same holds for spans whose outcome
//! is undecided.

use super::claims::CLAIMS;
use super::evidence::{Evidence, Facts, Leaf, Shown};
use super::keyed::{self, KeyedRule, Recording};
use super::limit::{Limit, Unit};
use super::measure::{self, limit_of, unknown};
use super::metrics::{self, Measured, Results};
pub use super::subject::{Evaluation, Observed};
use super::subject::{arguments, name_of};
use super::tally::EXEMPLARS;
use causet_report::outcome::{Answer, Completeness, FailingValue, SpanRef};
use causet_report::units::counted;
use causet_traces::calls::FieldContent;
use causet_traces::calls::undecided::is_outcome_key;
use causet_traces::conditions::syntax::{self, Node, NodeKind, Operator};
use causet_traces::conditions::{absent_attributes, concerns_outcome, concerns_relatives, event_keys_in, keys_in};
use causet_traces::store::SpanStore;

use causet_traces::conditions::syntax::SyntaxError;

/// A valid expression.
#[derive(Clone, Debug)]
pub struct Expression(Node);

impl Expression {
    /// The attributes that its conditions name, and that no span has.
    pub fn absent_attributes(&self, store: &SpanStore) -> Vec<&str> {
        absent_attributes(&self.0, store)
    }

    /// Whether its verdict depends on which spans have failed.
    fn reads_outcomes(&self) -> bool {
        any_leaf(&self.0, |leaf| {
            let name = name_of(leaf);
            // Of the rules by key, only what has succeeded counts.
            let is_keyed = KeyedRule::parse(leaf).is_ok_and(|rule| rule.is_some());
            is_keyed || name.contains("error") || matches!(name, "findings" | "violations") || reads_failure(leaf)
        })
    }

    /// What an unread field must be able to tell in order to change its verdict.
    pub fn least_relevant_content(&self) -> FieldContent {
        let reads_more_than_parents = |leaf: &Node| {
            !matches!(name_of(leaf), "unbroken" | "orphans.rate" | "orphans.count") || !arguments(leaf).is_empty()
        };

        if self.reads_outcomes() || reads_labels(&self.0) {
            FieldContent::Words
        } else if any_leaf(&self.0, reads_more_than_parents) {
            FieldContent::Measures
        } else {
            FieldContent::Ids
        }
    }

    pub fn concerns_spans(&self) -> bool {
        !concerns_checks(&self.0)
    }

    /// Whether its verdict rests on the jobs that continue a trace.
    pub fn follows_messages(&self) -> bool {
        any_leaf(&self.0, |leaf| {
            let is_of_requests = KeyedRule::parse(leaf).is_ok_and(|rule| rule.is_none_or(|rule| rule.is_by_request()));
            is_trace_duration(leaf)
                || name_of(leaf).starts_with("per_trace.")
                || is_of_requests && matches!(name_of(leaf), "before" | "requires" | "leads_to")
        })
    }

    /// Whether a span that has yet to be exported can make it seem violated.
    pub fn rests_on_absence(&self) -> bool {
        rests_on_absence(&self.0)
    }

    /// Whether its evidence depends on [`Observed::times`].
    pub fn needs_clocks(&self) -> bool {
        any_leaf(&self.0, |leaf| {
            is_trace_duration(leaf) || name_of(leaf) == "before" && matches!(KeyedRule::parse(leaf), Ok(None))
        })
    }

    /// Whether the findings of a rule can change its verdict.
    pub fn counts_findings(&self, rule: &str, is_informational: bool) -> bool {
        counts_findings(&self.0, rule, is_informational)
    }

    /// What the spans of a subject show about it.
    pub fn evidence(&self, subject: &Observed<'_>) -> Result<Evidence, SyntaxError> {
        match subject.store.has_empty_inputs() && self.concerns_spans() {
            true => Ok(Evidence::default()),
            false => Evidence::of(&self.0, subject),
        }
    }

    /// Judges it by the evidence of all traces.
    pub fn judged(&self, evidence: &Evidence, results: Results<'_>) -> Result<Evaluation, SyntaxError> {
        if evidence.facts.spans == 0 && self.concerns_spans() {
            return Ok(empty("there are no spans"));
        }
        Judge { evidence, results }.node(&self.0, Answer::Holds)
    }
}

fn counts_findings(node: &Node, rule: &str, is_informational: bool) -> bool {
    let counts = |node: &Node| counts_findings(node, rule, is_informational);
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(counts),
        NodeKind::Not(inner) => counts(inner),
        NodeKind::Compare(_, left, right) => counts(left) || counts(right),
        NodeKind::Call(name, arguments) if name == "findings" => {
            !is_informational || matches!(&arguments[..], [Node { kind: NodeKind::Text(named), .. }] if named == rule)
        }
        NodeKind::Call(..) | NodeKind::Text(_) | NodeKind::Number(..) => false,
    }
}

/// Whether a metric or a claim in an expression passes a test.
fn any_leaf(node: &Node, test: fn(&Node) -> bool) -> bool {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(|part| any_leaf(part, test)),
        NodeKind::Not(inner) | NodeKind::Compare(_, inner, _) => any_leaf(inner, test),
        _ => test(node),
    }
}

fn rests_on_absence(node: &Node) -> bool {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(rests_on_absence),
        // More spans can't undo that there are too many.
        NodeKind::Compare(Operator::Less | Operator::AtMost, metric, _) => {
            arguments(metric).iter().any(asks_for_relatives)
        }
        NodeKind::Not(inner) | NodeKind::Compare(_, inner, _) => rests_on_absence(inner),
        _ => {
            matches!(name_of(node), "unbroken" | "service" | "operation" | "before" | "requires" | "leads_to")
                || name_of(node).starts_with("per_trace.")
                || arguments(node).iter().any(asks_for_relatives)
        }
    }
}

/// Whether a condition asks for the outcome of a span, or for something that only a failed span has.
fn reads_failure(node: &Node) -> bool {
    let is_outcome = |key: &str| is_outcome_key(causet_traces::semconv::bare_key(key));
    concerns_outcome(node) || !event_keys_in(node).is_empty() || keys_in(node).into_iter().any(is_outcome)
}

/// Whether a part of an expression reads an attribute or the kind of a span.
fn reads_labels(node: &Node) -> bool {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(reads_labels),
        NodeKind::Not(inner) | NodeKind::Compare(_, inner, _) => reads_labels(inner),
        NodeKind::Call(name, arguments) => {
            name == "kind" || name.starts_with("attribute") || arguments.iter().any(reads_labels)
        }
        NodeKind::Text(_) | NodeKind::Number(..) => false,
    }
}

fn asks_for_relatives(condition: &Node) -> bool {
    any_leaf(condition, |leaf| matches!(name_of(leaf), "parent" | "ancestor" | "child" | "descendant"))
}

/// Whether a condition, or one inside it, has this name.
fn mentions(condition: &Node, name: &str) -> bool {
    match &condition.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(|part| mentions(part, name)),
        NodeKind::Not(inner) => mentions(inner, name),
        _ => name_of(condition) == name || arguments(condition).iter().any(|inner| mentions(inner, name)),
    }
}

fn is_trace_duration(leaf: &Node) -> bool {
    name_of(leaf).starts_with("trace_duration.")
}

/// Parses an expression and checks everything that does not depend on the data: names of metrics, and types.
pub fn parse(text: &str) -> Result<Expression, SyntaxError> {
    let node = syntax::parse(text)?;
    check(&node)?;
    Ok(Expression(node))
}

fn check(node: &Node) -> Result<(), SyntaxError> {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().try_for_each(check),
        NodeKind::Not(inner) => check(inner),
        NodeKind::Compare(..) => limit_of(node).map(|_| ()),
        NodeKind::Call(name, _) if CLAIMS.contains(&&**name) => KeyedRule::parse(node).map(drop),
        NodeKind::Call(name, _) if measure::unit(name).is_some() => {
            Err((node.at, format!("`{name}` is a number; compare it with one, as in {name} < 1")))
        }
        NodeKind::Call(name, _) if concerns_relatives(node) => Err((
            node.at,
            format!("`{name}` is a condition on a span; use it in a claim, as in none(\"query\" and {name}(…))"),
        )),
        NodeKind::Call(name, _) => Err(unknown(node, name)),
        _ => Err((
            node.at,
            format!("expected a claim ({}) or a comparison such as requests.error_rate < 0.01", CLAIMS.join(", ")),
        )),
    }
}

/// Whether an expression uses only check results, and therefore needs no spans.
fn concerns_checks(node: &Node) -> bool {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().all(concerns_checks),
        NodeKind::Not(inner) => concerns_checks(inner),
        NodeKind::Compare(_, left, _) => matches!(&left.kind, NodeKind::Call(name, _) if name == "violations"),
        _ => false,
    }
}

fn empty(detail: impl Into<String>) -> Evaluation {
    Evaluation::new(Answer::Empty, detail.into(), Vec::new())
}

struct Judge<'a> {
    evidence: &'a Evidence,
    results: Results<'a>,
}

impl Judge<'_> {
    /// `pass` is the answer with which the whole expectation holds: `Violated` inside `not`.
    fn node(&self, node: &Node, pass: Answer) -> Result<Evaluation, SyntaxError> {
        let each = |parts: &[Node]| parts.iter().map(|part| self.node(part, pass)).collect::<Result<Vec<_>, _>>();
        match &node.kind {
            // Every part is judged, so that an unknown name is reported even if an earlier part fails.
            NodeKind::And(parts) => {
                Ok(together(each(parts)?, &[Answer::Violated, Answer::Unknown, Answer::Empty, Answer::Holds]))
            }
            NodeKind::Or(parts) => {
                Ok(together(each(parts)?, &[Answer::Holds, Answer::Unknown, Answer::Empty, Answer::Violated]))
            }
            NodeKind::Not(inner) => {
                let inner = self.node(inner, if pass == Answer::Holds { Answer::Violated } else { Answer::Holds })?;
                let answer = match inner.answer {
                    Answer::Holds => Answer::Violated,
                    Answer::Violated => Answer::Holds,
                    other => other,
                };
                Ok(Evaluation { answer, exemplars: Vec::new(), ..inner })
            }
            NodeKind::Compare(_, left, _) => self.unless_faked(node, left, pass),
            _ => {
                let judged = self.unless_faked(node, node, pass)?;
                let offenders = FailingValue::TooHigh(judged.offenders as f64);
                Ok(judged.with_value(node, offenders))
            }
        }
    }

    /// Accepting incomplete traces lets an undecided condition on relatives pass, but never fail: a failure of `node`, whose
    /// metric or claim is `call`, is judged again with these spans undecided. It accepts no undecided outcome at all.
    fn unless_faked(&self, node: &Node, call: &Node, pass: Answer) -> Result<Evaluation, SyntaxError> {
        let leaf = &self.evidence.leaves[&call.at];
        let judged = self.leaf((node, call), leaf, pass)?;

        // A stray may be below any span, also in another partition.
        let asks_for_descendants = |condition: &Node| mentions(condition, "descendant");
        if self.evidence.facts.has_stray_jobs && arguments(call).iter().any(asks_for_descendants) {
            let detail = format!(
                "{}; but a span has lost its parent or the link to its message, and may be below any span",
                judged.detail
            );
            return Ok(Evaluation { answer: Answer::Unknown, detail, ..judged });
        }

        // A trace that was cut does not show what it has lost. `unbroken` is about the recording itself.
        let is_absence = judged.answer == Answer::Violated && rests_on_absence(node) && name_of(call) != "unbroken";
        if is_absence && self.results.completeness == Completeness::Partial && judged.answer != pass {
            return Ok(self.unless_partial(judged, true, pass));
        }

        let may_be_faked = arguments(call).iter().any(concerns_relatives) && judged.answer != pass
            || concerns_outcome(call) && self.evidence.facts.has_undecided
            || leaf.other_version.is_some();
        leaf.strict.as_ref().filter(|_| may_be_faked).map_or(Ok(judged), |strict| self.leaf((node, call), strict, pass))
    }

    /// A failure that further traces could mend is unknown if traces may be absent.
    fn unless_partial(&self, judged: Evaluation, needs_more_traces: bool, pass: Answer) -> Evaluation {
        match self.results.completeness.lack().filter(|_| needs_more_traces && judged.answer != pass) {
            Some(lack) => {
                Evaluation { answer: Answer::Unknown, detail: format!("{}; but {lack}", judged.detail), ..judged }
            }
            None => judged,
        }
    }

    fn leaf(&self, (node, call): (&Node, &Node), leaf: &Leaf, pass: Answer) -> Result<Evaluation, SyntaxError> {
        let (facts, has_missing) = (&self.evidence.facts, leaf.missing > Some(0));
        match (&leaf.shown, limit_of(node)?) {
            (Shown::Metric(seen), Some(limit)) => {
                let lacks_spans = has_missing || facts.has_summaries || leaf.missing.is_some() && facts.has_open_spans;
                let measured = metrics::measured((&limit.metric, call), seen, (facts, lacks_spans), self.results)?;
                let is_too_low = limit.metric.ends_with(".count")
                    && measured.value.is_some_and(|count| limit.may_change_above(count));
                Ok(self.unless_partial(threshold(measured, &limit, pass, (call, leaf, facts)), is_too_low, pass))
            }
            (Shown::Claim(claim), _) => {
                let (judged, is_certain) = claim.judged(call, has_missing, facts.counts_strays());
                // One missing span may be all that a request lacks, so a failure must be certain too.
                let doubted = if matches!(name_of(call), "before" | "requires") { judged.answer } else { pass };
                let doubt = facts.doubt_about_jobs().or_else(|| facts.doubt_about_summaries());
                let judged = unless_uncertain((judged, is_certain), doubted, (call, leaf), doubt);
                let is_unbroken = name_of(call) == "unbroken" && claim.only_lacks_spans();
                if let Some(death) = self.results.death.filter(|_| is_unbroken) {
                    let detail = format!("{}; but a server that dies loses spans: {death}", judged.detail);
                    return Ok(Evaluation { answer: Answer::Unknown, detail, ..judged });
                }
                let is_absent = matches!(name_of(call), "service" | "operation") && judged.answer == Answer::Violated;
                Ok(self.unless_partial(judged, is_absent, pass))
            }
            (Shown::Keyed(seen), _) => {
                let rule = KeyedRule::parse(call)?.expect("sightings are gathered for a rule by key");
                let recording = Recording {
                    lack: self.results.completeness.lack(),
                    missing: leaf.missing,
                    counts_strays: facts.counts_strays(),
                    doubt_about_jobs: facts.doubt_about_jobs(),
                    stand_in: self.results.stand_in,
                    is_private: self.results.is_private,
                };
                keyed::judged(&rule, seen, recording, pass)
            }
            (Shown::Metric(_), None) => unreachable!("a metric is gathered for its limit"),
        }
    }
}

/// What would pass, but could be otherwise with the spans that are missing or open, is unknown. If one of the arguments is
/// a condition on relatives, so is every other answer that could be otherwise; also if the metric or an argument depends on
/// spans whose outcome is undecided. `doubt` is the reason if no span is missing.
fn unless_uncertain(
    (judged, is_certain): (Evaluation, bool),
    pass: Answer,
    (call, leaf): (&Node, &Leaf),
    doubt: Option<&str>,
) -> Evaluation {
    if (!is_certain || judged.answer == Answer::Empty)
        && let Some(reason) = leaf.unsure.0.describe().or_else(|| leaf.other_version.clone())
    {
        let detail = format!("{}; {reason}", judged.detail);
        return Evaluation::new(Answer::Unknown, detail, leaf.unsure.1.examples.spans());
    }
    let is_unknown = match judged.answer {
        Answer::Empty => leaf.unrelated.found > 0 && leaf.missing.is_some(),
        answer => !is_certain && (answer == pass || arguments(call).iter().any(concerns_relatives)),
    };
    let reason = match (leaf.unrelated.found, leaf.missing.unwrap_or(0)) {
        (spans @ 1.., _) => {
            let spans = counted(spans as u64, "span");
            match doubt {
                Some(doubt) if leaf.missing == Some(0) => format!("can't tell for {spans}, because {doubt}"),
                _ => format!("can't tell for {spans}, because spans of the same trace are missing or incomplete"),
            }
        }
        _ if !is_unknown => return judged,
        (_, 0) => doubt.unwrap_or("spans that have not ended or lack attributes could change this").to_owned(),
        (_, 1) => "1 span is missing, which could change this".to_owned(),
        (_, number) => format!("{number} spans are missing, which could change this"),
    };
    let detail = format!("{}; {reason}", judged.detail);
    match is_unknown {
        true => Evaluation::new(Answer::Unknown, detail, leaf.unrelated.examples.spans()),
        false => Evaluation { detail, ..judged },
    }
}

fn threshold(
    measured: Measured,
    limit: &Limit,
    pass: Answer,
    (call, leaf, facts): (&Node, &Leaf, &Facts),
) -> Evaluation {
    let Measured { value, range: (low, high), exemplars, of, if_mistaken, recorded_range } = measured;
    let Limit { metric: ref name, unit, operator, number } = *limit;
    let Some(value) = value else {
        return unless_uncertain((empty(format!("{name}: {of}")), true), pass, (call, leaf), None);
    };
    let over = if of.is_empty() { of } else { format!(" over {of}") };
    let detail = format!("{name} is {}{over}, expected {}", unit.show(value), limit.show());
    let judged = match operator.holds(value, number) {
        true => Evaluation::new(Answer::Holds, detail, Vec::new()),
        false => Evaluation::new(Answer::Violated, detail, exemplars),
    };
    let higher_passes = operator.holds(f64::MAX, number) == (pass == Answer::Holds);
    let is_too_low = value < number || value <= number && higher_passes;
    let judged =
        judged.with_value(call, if is_too_low { FailingValue::TooLow(value) } else { FailingValue::TooHigh(value) });
    let is_certain = |(low, high): (f64, f64)| match operator {
        Operator::Equal | Operator::NotEqual => low == high || number < low || number > high,
        _ => operator.holds(low, number) == operator.holds(high, number),
    };

    // A failure stands although spans are missing, but not if the recorded ones allow a pass.
    let open_range = recorded_range.filter(|range| !is_certain(*range));
    let doubted = if open_range.is_some() { judged.answer } else { pass };
    let doubt = open_range.and_then(|(low, high)| {
        let cause = facts.doubt_about_jobs();
        if !name.starts_with("trace_duration.") {
            return cause.map(str::to_owned);
        }
        let high = if high >= u64::MAX as f64 { "any time".to_owned() } else { unit.show(high) };
        let cause = cause.map_or_else(String::new, |cause| format!(", or {cause}"));
        Some(format!(
            "it may be from {} to {high}, because clocks differ by an offset that is not known exactly{cause}",
            unit.show(low)
        ))
    });
    let is_total = name.ends_with(".count") || name == "attribute.sum";
    let doubt_about_sampling = if is_total { facts.doubt_about_sampling() } else { None };
    let doubt = doubt.as_deref().or(doubt_about_sampling).or_else(|| facts.doubt_about_summaries());
    let judged = unless_uncertain((judged, is_certain((low, high))), doubted, (call, leaf), doubt);

    let Some(other) = if_mistaken.filter(|other| judged.answer == pass && !is_certain((low, other.max(high)))) else {
        return judged;
    };
    let polls = match unit {
        Unit::Nanos => "with the polls that did more than wait, which may be jobs, and the jobs of unrecorded requests",
        _ => "without the traces that serve no call or message, which may be polls",
    };
    let advice = "select the requests, as by the condition kind == \"server\"";
    let detail = format!("{}; {} {polls}; {advice}", judged.detail, unit.show(other));
    Evaluation { answer: Answer::Unknown, detail, ..judged }
}

/// Combines results: returns the first answer in `order` that occurs among them, with the details of the results that
/// have it.
fn together(parts: Vec<Evaluation>, order: &[Answer]) -> Evaluation {
    let answer = order.iter().copied().find(|answer| parts.iter().any(|part| part.answer == *answer));
    let answer = answer.unwrap_or(Answer::Empty);
    let telling: Vec<Evaluation> = parts.into_iter().filter(|part| part.answer == answer).collect();
    let detail = telling.iter().map(|part| part.detail.as_str()).collect::<Vec<_>>().join("; ");
    let timeline = telling.iter().flat_map(|part| part.timeline.clone()).collect();
    let values = telling.iter().flat_map(|part| part.values.clone()).collect();
    let mut exemplars: Vec<SpanRef> = telling.into_iter().flat_map(|part| part.exemplars).collect();
    exemplars.truncate(EXEMPLARS);
    Evaluation { timeline, values, ..Evaluation::new(answer, detail, exemplars) }
}

/// Pairs of expectations that contradict each other because no value satisfies both limits, with a message. A pair of
/// equal positions means that the expectation contradicts itself.
pub fn contradictions(expectations: &[Expression]) -> Vec<(usize, usize, String)> {
    let mut found = Vec::new();
    let limits: Vec<Vec<Limit>> = expectations.iter().map(|each| limits_of(&each.0)).collect();
    for (second, later) in limits.iter().enumerate() {
        for (first, earlier) in limits[..=second].iter().enumerate() {
            let clash = later.iter().find_map(|limit| {
                let other = earlier.iter().find(|other| other.metric == limit.metric && !other.agrees_with(limit))?;
                Some(format!("{} can't be {} and {}", limit.metric, other.show(), limit.show()))
            });
            found.extend(clash.map(|clash| (first, second, clash)));
        }
    }
    found
}

fn limits_of(node: &Node) -> Vec<Limit> {
    match &node.kind {
        NodeKind::And(parts) => parts.iter().flat_map(limits_of).collect(),
        NodeKind::Compare(_, left, _) => {
            let quoted = |argument: &Node| match &argument.kind {
                NodeKind::Text(text) => Some(format!("{text:?}")),
                _ => None,
            };
            let texts: Option<Vec<String>> = arguments(left).iter().map(quoted).collect();
            let Some((texts, mut limit)) = texts.zip(limit_of(node).ok().flatten()) else { return Vec::new() };
            if !texts.is_empty() {
                limit.metric += &format!("({})", texts.join(", "));
            }
            vec![limit]
        }
        _ => Vec::new(),
    }
}
