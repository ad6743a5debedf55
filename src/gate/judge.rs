//! Evaluates an expectation: it holds, is violated, is unknown, or had no data, with an explanation and example spans. It is
//! unknown if it holds only as long as missing spans and spans that have not ended do not matter. With a condition on
//! relatives, a missing span can also fake a violation, so both answers must be certain. The same holds for spans whose outcome
//! is undecided.

use super::measure::{self, Measured, Unit};
use crate::causal::{CausalGraph, EventId, span_ref};
use crate::conditions::syntax::{self, Node, NodeKind, Operator};
use crate::conditions::{Condition, Names, absent_attributes, concerns_outcome, concerns_relatives, condition};
use crate::outcome::{Answer, Finding, SpanRef};
use crate::registry::suggest;
use crate::store::{SpanStore, StoredSpan};
use crate::units::counted;
use foldhash::{HashSet, HashSetExt};

pub use crate::conditions::syntax::SyntaxError;

/// Maximum number of example spans of a violated expectation.
const EXEMPLARS: usize = 3;

/// The data that expectations are evaluated on.
#[derive(Clone, Copy)]
pub struct Subject<'a> {
    /// The spans.
    pub store: &'a SpanStore,
    /// The causal order of the spans.
    pub graph: &'a CausalGraph,
    /// The findings, without known and suppressed ones.
    pub findings: &'a [Finding],
    /// Number of violated check results; `None` if there is no check.
    pub violations: Option<u64>,
    /// The trace of each span that is known to be missing; `None` if incomplete traces are accepted as they are.
    pub missing: Option<&'a [usize]>,
}

impl Subject<'_> {
    /// How many spans may meet a condition although they are not counted: missing ones, and those that lack the data.
    pub(super) fn unseen(&self, condition: &Condition) -> usize {
        let lacking = self.store.iter().filter(|span| condition.answer(self.store, *span).is_none());
        self.missing.map_or(0, |missing| missing.len() + lacking.count())
    }

    /// Whether spans are missing or have not ended, if that matters.
    pub(super) fn lacks_spans(&self) -> bool {
        self.missing.is_some_and(|missing| !missing.is_empty() || self.store.iter().any(|span| !span.is_timed()))
    }

    /// How many spans have not ended, if that matters.
    pub(super) fn count_open<'s>(&self, open: impl Iterator<Item = StoredSpan<'s>>) -> usize {
        if self.missing.is_some() { open.count() } else { 0 }
    }
}

/// A valid expression.
#[derive(Clone, Debug)]
pub struct Expression(Node);

impl Expression {
    /// The attributes that its conditions name, and that no span has.
    pub(crate) fn absent_attributes(&self, store: &SpanStore) -> Vec<&str> {
        absent_attributes(&self.0, store)
    }

    pub(crate) fn concerns_spans(&self) -> bool {
        !concerns_checks(&self.0)
    }
}

/// The result of an expectation.
#[derive(Clone, Debug, PartialEq)]
pub struct Judged {
    /// The verdict.
    pub answer: Answer,
    /// The measured value, and what was expected.
    pub detail: String,
    /// Example spans of a violation.
    pub exemplars: Vec<SpanRef>,
}

const CLAIMS: [&str; 6] = ["unbroken", "service", "operation", "before", "requires", "none"];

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
        NodeKind::Compare(operator, left, right) => match &left.kind {
            NodeKind::Call(name, _) => {
                let unit = measure::unit(name).ok_or_else(|| unknown(left, name))?;
                limit(unit, *operator, right).map(|_| ())
            }
            _ => Err((left.at, "expected a metric here, such as requests.error_rate < 0.01".to_owned())),
        },
        NodeKind::Call(name, _) if CLAIMS.contains(&&**name) => Ok(()),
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

fn unknown(node: &Node, name: &str) -> SyntaxError {
    let known = measure::METRICS.iter().map(|(name, _)| *name).chain(CLAIMS);
    (node.at, format!("no metric or claim `{name}`{}", suggest(name, known)))
}

/// The number on the right side of a comparison, in the unit of the metric.
fn limit(unit: Unit, operator: Operator, node: &Node) -> Result<f64, SyntaxError> {
    if operator == Operator::Like {
        return Err((node.at, "`~` compares text; compare a number with <, <=, >, >=, == or !=".to_owned()));
    }
    match (unit, &node.kind) {
        (Unit::Nanos, _) => crate::conditions::duration(node),
        (Unit::Share, NodeKind::Number(number, percent)) if percent == "%" => Ok(number / 100.0),
        (Unit::Share, NodeKind::Number(number, none)) if none.is_empty() && *number >= 1.0 => {
            Err((node.at, format!("expected a share below 1, or a percentage; did you mean {number}%?")))
        }
        (_, NodeKind::Number(number, none)) if none.is_empty() => Ok(*number),
        (Unit::Share, _) => Err((node.at, "expected a share, such as 0.01 or 1%".to_owned())),
        (Unit::Count, _) => Err((node.at, "expected a plain number".to_owned())),
    }
}

/// Judges an expectation.
pub fn judge(expectation: &Expression, subject: &Subject<'_>) -> Result<Judged, SyntaxError> {
    if subject.store.is_empty() && !concerns_checks(&expectation.0) {
        return Ok(empty("there are no spans"));
    }
    Judge { subject, names: Names::new(subject.store) }.node(&expectation.0, Answer::Holds)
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

fn empty(detail: impl Into<String>) -> Judged {
    Judged { answer: Answer::Empty, detail: detail.into(), exemplars: Vec::new() }
}

fn holds(detail: impl Into<String>) -> Judged {
    Judged { answer: Answer::Holds, detail: detail.into(), exemplars: Vec::new() }
}

pub(super) struct Judge<'a> {
    pub subject: &'a Subject<'a>,
    pub names: Names<'a>,
}

impl Judge<'_> {
    /// `pass` is the answer with which the whole expectation holds: `Violated` inside `not`.
    fn node(&self, node: &Node, pass: Answer) -> Result<Judged, SyntaxError> {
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
                Ok(Judged { answer, detail: inner.detail, exemplars: Vec::new() })
            }
            NodeKind::Compare(operator, left, right) => {
                let judged = self.threshold(*operator, left, right, pass)?;
                self.unless_faked(judged, node, left, pass)
            }
            NodeKind::Call(name, arguments) => {
                let (judged, is_certain) = self.claim(node, name, arguments)?;
                self.unless_faked(self.unless_uncertain(judged, is_certain, pass, (arguments, &[]))?, node, node, pass)
            }
            NodeKind::Text(_) | NodeKind::Number(..) => check(node).map(|()| empty("")),
        }
    }

    /// Accepting incomplete traces lets an undecided condition on relatives pass, but never fail: a failure of `node`, whose
    /// metric or claim is `call`, is judged again with these spans undecided. It accepts no undecided outcome at all.
    fn unless_faked(&self, judged: Judged, node: &Node, call: &Node, pass: Answer) -> Result<Judged, SyntaxError> {
        let is_related = matches!(&call.kind, NodeKind::Call(_, arguments) if arguments.iter().any(concerns_relatives));
        let has_undecided = || concerns_outcome(call) && !self.subject.store.undecided_spans().is_clear();
        if self.subject.missing.is_some() || (!is_related || judged.answer == pass) && !has_undecided() {
            return Ok(judged);
        }
        let subject = Subject { missing: Some(&[]), ..*self.subject };
        Judge { subject: &subject, names: Names::new(subject.store) }.node(node, pass)
    }

    /// What would pass, but could be otherwise with the spans that are missing or open, is unknown. If one of the arguments is
    /// a condition on relatives, so is every other answer that could be otherwise; also if the metric or an argument depends on
    /// spans whose outcome is undecided. `unsure` has those of the metric.
    fn unless_uncertain(
        &self,
        judged: Judged,
        is_certain: bool,
        pass: Answer,
        (arguments, unsure): (&[Node], &[usize]),
    ) -> Result<Judged, SyntaxError> {
        let store = self.subject.store;
        let mut unsure = unsure.to_vec();
        for node in arguments.iter().filter(|node| concerns_outcome(node) && !store.undecided_spans().is_clear()) {
            let (condition, spans) = (condition(node, &self.names)?, store.undecided_spans().ones());
            unsure.extend(
                spans.filter(|span| concerns_relatives(node) || condition.answer(store, store.span(*span)).is_none()),
            );
        }
        unsure.sort_unstable();
        unsure.dedup();
        if (!is_certain || judged.answer == Answer::Empty)
            && let Some(reason) = store.describe_undecided(unsure.iter().copied())
        {
            let detail = format!("{}; {reason}", judged.detail);
            return Ok(Judged { answer: Answer::Unknown, detail, exemplars: self.exemplars(&unsure) });
        }
        let related = arguments.iter().filter(|node| concerns_relatives(node)).map(|node| condition(node, &self.names));
        let related = related.collect::<Result<Vec<_>, _>>()?;
        let is_undecided = |span: &usize| related.iter().any(|each| each.answer(store, store.span(*span)).is_none());
        let undecided: Vec<usize> = (0..store.len()).filter(is_undecided).collect();
        let is_unknown = match judged.answer {
            Answer::Empty => !undecided.is_empty() && self.subject.missing.is_some(),
            answer => !is_certain && (answer == pass || !related.is_empty()),
        };
        let reason = match (undecided.len(), self.subject.missing.map_or(0, <[usize]>::len)) {
            (1.., _) => {
                let spans = counted(undecided.len() as u64, "span");
                format!("can't tell for {spans}, because spans of the same trace are missing or incomplete")
            }
            _ if !is_unknown => return Ok(judged),
            (_, 0) => "spans that have not ended or lack attributes could change this".to_owned(),
            (_, 1) => "1 span is missing, which could change this".to_owned(),
            (_, number) => format!("{number} spans are missing, which could change this"),
        };
        let detail = format!("{}; {reason}", judged.detail);
        Ok(match is_unknown {
            true => Judged { answer: Answer::Unknown, detail, exemplars: self.exemplars(&undecided) },
            false => Judged { detail, ..judged },
        })
    }

    fn threshold(&self, operator: Operator, left: &Node, right: &Node, pass: Answer) -> Result<Judged, SyntaxError> {
        let NodeKind::Call(name, arguments) = &left.kind else { return check(left).map(|()| empty("")) };
        let unit = measure::unit(name).ok_or_else(|| unknown(left, name))?;
        let limit = limit(unit, operator, right)?;
        let Measured { value, range: (low, high), mut exemplars, of, undecided, if_mistaken } =
            measure::measure(name, left, arguments, self)?;
        let Some(value) = value else {
            return self.unless_uncertain(empty(format!("{name}: {of}")), true, pass, (arguments, &[]));
        };
        let good = operator.holds(value, limit);
        let over = if of.is_empty() { of } else { format!(" over {of}") };
        let (value, sign, limit_text) = (unit.show(value), operator.sign(), unit.show(limit));
        let detail = format!("{name} is {value}{over}, expected {sign} {limit_text}");
        if unit == Unit::Nanos {
            // Only spans beyond the limit are examples. For a mean, the slowest one always is.
            let breaks = |span: usize| !operator.holds(self.subject.store.span(span).duration() as f64, limit);
            let slowest = exemplars.first().copied();
            exemplars.retain(|&span| breaks(span) || Some(span) == slowest);
        }
        let answer = if good { Answer::Holds } else { Answer::Violated };
        let judged = Judged { answer, detail, exemplars: if good { Vec::new() } else { self.exemplars(&exemplars) } };
        let is_certain = |(low, high): (f64, f64)| match operator {
            Operator::Equal | Operator::NotEqual => low == high || limit < low || limit > high,
            _ => operator.holds(low, limit) == operator.holds(high, limit),
        };
        let judged = self.unless_uncertain(judged, is_certain((low, high)), pass, (arguments, &undecided))?;
        Ok(match if_mistaken.filter(|other| judged.answer == pass && !is_certain((low, other.max(high)))) {
            None => judged,
            Some(other) => {
                let advice = "select the requests, as by the condition kind == \"server\"";
                let doubt = match unit {
                    Unit::Nanos => "with the polls that did more than wait, which may be jobs",
                    _ => "without the traces that serve no call or message, which may be polls",
                };
                let reason = format!("{} {doubt}", unit.show(other));
                Judged { answer: Answer::Unknown, detail: format!("{}; {reason}; {advice}", judged.detail), ..judged }
            }
        })
    }

    /// The answer to a claim, and whether it is certain although spans are missing or open.
    fn claim(&self, node: &Node, name: &str, arguments: &[Node]) -> Result<(Judged, bool), SyntaxError> {
        let missing = self.subject.missing.unwrap_or_default();
        match (name, arguments) {
            // Missing spans are what it is about.
            ("unbroken", _) => Ok((self.unbroken(arguments)?, true)),
            ("service" | "operation", [Node { kind: NodeKind::Text(text), at }]) => {
                // Here an unknown name is a violation, not an error.
                let found =
                    if name == "service" { self.names.service(text, *at) } else { self.names.operation(text, *at) };
                Ok(match found {
                    Ok(_) => (holds(format!("{name} `{text}` is in the traces")), true),
                    Err((_, message)) => {
                        let judged = Judged { answer: Answer::Violated, detail: message, exemplars: Vec::new() };
                        (judged, missing.is_empty())
                    }
                })
            }
            ("before", [first, second]) => self.before(first, second),
            ("requires", [first, second]) => self.requires(first, second),
            ("none", [inner]) => self.none(inner),
            ("service" | "operation", _) => Err((node.at, format!("expected one name, as in {name}(\"cart\")"))),
            ("none", _) => Err((node.at, "expected one condition, as in none(status == \"error\")".to_owned())),
            _ => Err((node.at, format!("expected two operations or conditions, as in {name}(\"A\", \"B\")"))),
        }
    }

    fn exemplars(&self, spans: &[usize]) -> Vec<SpanRef> {
        spans.iter().take(EXEMPLARS).map(|&span| span_ref(self.subject.store, span)).collect()
    }

    /// Each trace has exactly one root, no missing parents, and a span of each given service.
    fn unbroken(&self, arguments: &[Node]) -> Result<Judged, SyntaxError> {
        let wanted = arguments.iter().map(|argument| match &argument.kind {
            NodeKind::Text(text) => Ok((self.names.service(text, argument.at)?, text)),
            _ => Err((argument.at, "expected the name of a service, in quotes".to_owned())),
        });
        let wanted = wanted.collect::<Result<Vec<_>, _>>()?;
        let (store, family) = (self.subject.store, self.subject.graph.family());
        let mut broken: Vec<(usize, String)> = Vec::new();
        let traces = store.spans_by_trace();
        for spans in traces.iter() {
            let span = |&at: &u32| store.span(at as usize);
            let tops = || spans.iter().map(span).filter(|span| family.parent(span.index()).is_none());
            let roots = tops().filter(|span| span.parent() == 0).count();
            let orphan = tops().find(|span| span.parent() != 0);
            let absent = wanted.iter().find(|(sym, _)| spans.iter().map(span).all(|span| span.service() != *sym));
            let why = match (roots, orphan, absent) {
                (_, Some(_), _) => "has spans whose parent is missing".to_owned(),
                (0, None, _) => "has no root".to_owned(),
                (1, None, None) => continue,
                (1, None, Some((_, service))) => format!("has no span of `{service}`"),
                (roots, None, _) => format!("has {roots} roots"),
            };
            let example = orphan.map_or(spans.first().map_or(0, |&at| at as usize), StoredSpan::index);
            broken.push((example, why));
        }
        let all = store.traces().len();
        let Some((_, why)) = broken.first() else {
            return Ok(holds(format!("{all} of {all} traces are unbroken")));
        };
        let are = if broken.len() == 1 { "is" } else { "are" };
        let detail = format!("{} of {all} traces {are} broken; the first {why}", broken.len());
        let spans: Vec<usize> = broken.iter().map(|(span, _)| *span).collect();
        Ok(Judged { answer: Answer::Violated, detail, exemplars: self.exemplars(&spans) })
    }

    fn matching(&self, condition: &Condition) -> Vec<usize> {
        let store = self.subject.store;
        store.iter().filter(|span| condition.meets(store, *span)).map(StoredSpan::index).collect()
    }

    fn none(&self, node: &Node) -> Result<(Judged, bool), SyntaxError> {
        let condition = condition(node, &self.names)?;
        let found = self.matching(&condition);
        if found.is_empty() {
            let judged = holds(format!("none of {} spans matches", self.subject.store.len()));
            return Ok((judged, self.subject.unseen(&condition) == 0));
        }
        let match_it = if found.len() == 1 { "matches" } else { "match" };
        let detail = format!("{} of {} spans {match_it}, expected none", found.len(), self.subject.store.len());
        Ok((Judged { answer: Answer::Violated, detail, exemplars: self.exemplars(&found) }, true))
    }

    /// For each trace, the spans that meet a condition, and whether others may: missing ones, or those that lack the data.
    fn by_trace(&self, node: &Node) -> Result<(Vec<Vec<usize>>, Vec<bool>), SyntaxError> {
        let (store, condition) = (self.subject.store, condition(node, &self.names)?);
        let (mut traces, mut may_have_more) =
            (vec![Vec::new(); store.traces().len()], vec![false; store.traces().len()]);
        self.subject.missing.unwrap_or_default().iter().for_each(|trace| may_have_more[*trace] = true);
        for span in store.iter() {
            match condition.answer(store, span) {
                Some(true) => traces[span.trace()].push(span.index()),
                Some(false) => {}
                None => may_have_more[span.trace()] |= self.subject.missing.is_some(),
            }
        }
        Ok((traces, may_have_more))
    }

    /// Each trace with a span A has a span B.
    fn requires(&self, first: &Node, second: &Node) -> Result<(Judged, bool), SyntaxError> {
        let ((having, may_have), (needed, may_be_met)) = (self.by_trace(first)?, self.by_trace(second)?);
        let with: Vec<usize> = (0..having.len()).filter(|&trace| !having[trace].is_empty()).collect();
        let (first, second) = (named(first, "first"), named(second, "second"));
        if with.is_empty() {
            return Ok((empty(format!("no trace has {first}")), true));
        }
        let lonely: Vec<usize> =
            with.iter().filter(|&&trace| needed[trace].is_empty()).map(|&trace| having[trace][0]).collect();
        if lonely.is_empty() {
            let is_certain = (0..having.len()).all(|trace| !may_have[trace] || !needed[trace].is_empty());
            return Ok((holds(format!("{0} of {0} traces with {first} have {second}", with.len())), is_certain));
        }
        let is_certain = lonely.iter().any(|span| !may_be_met[self.subject.store.span(*span).trace()]);
        let lack = if lonely.len() == 1 { "lacks" } else { "lack" };
        let detail = format!("{} of {} traces with {first} {lack} {second}", lonely.len(), with.len());
        Ok((Judged { answer: Answer::Violated, detail, exemplars: self.exemplars(&lonely) }, is_certain))
    }

    /// For each span B there is a span A that happens before it: A is an ancestor of B, or ended before B started.
    fn before(&self, first: &Node, second: &Node) -> Result<(Judged, bool), SyntaxError> {
        let ((firsts, more_firsts), (seconds, more_seconds)) = (self.by_trace(first)?, self.by_trace(second)?);
        let (mut all, mut late, mut by_clock) = (0, Vec::new(), 0);
        for (firsts, seconds) in firsts.iter().zip(&seconds).filter(|(_, seconds)| !seconds.is_empty()) {
            for (&second, order) in seconds.iter().zip(self.preceded(firsts, seconds)) {
                all += 1;
                match order {
                    Some(causal) => by_clock += usize::from(!causal),
                    None => late.push(second),
                }
            }
        }
        let (first, second) = (named(first, "first"), named(second, "second"));
        if all == 0 {
            return Ok((empty(format!("no trace has {second}")), true));
        }
        let clocks = if by_clock > 0 { format!(" ({by_clock} by timestamps alone)") } else { String::new() };
        if late.is_empty() {
            let detail = format!("{first} happens before {second} in {all} of {all} cases{clocks}");
            return Ok((holds(detail), !more_seconds.contains(&true)));
        }
        let detail = format!("{first} does not happen before {second} in {} of {all} cases{clocks}", late.len());
        let is_certain = late.iter().any(|span| !more_firsts[self.subject.store.span(*span).trace()]);
        Ok((Judged { answer: Answer::Violated, detail, exemplars: self.exemplars(&late) }, is_certain))
    }

    /// For each second span of a trace, whether a first one happens before it: `Some(true)` by the causal order,
    /// `Some(false)` only by timestamps.
    fn preceded(&self, firsts: &[usize], seconds: &[usize]) -> Vec<Option<bool>> {
        let (store, graph) = (self.subject.store, self.subject.graph);
        let mut ended: Vec<(u64, usize)> = firsts.iter().map(|&first| (store.span(first).end(), first)).collect();
        ended.retain(|(end, _)| *end != 0);
        ended.sort_unstable();
        let ends: Vec<EventId> = ended.iter().filter_map(|(_, first)| graph.end(*first)).collect();
        let starts: Vec<EventId> = seconds.iter().map(|&second| graph.start(second)).collect();
        let after = graph.follow_any(&ends, &starts);
        let mut descendants = HashSet::new();
        let mut todo = firsts.to_vec();
        while let Some(span) = todo.pop() {
            let children = graph.family().children(span).iter().map(|&child| child as usize);
            todo.extend(children.filter(|child| descendants.insert(*child)));
        }
        let order = |(&second, after): (&usize, bool)| {
            // The earliest one may be the second span itself.
            let earlier = |&&(end, first): &&(u64, usize)| first != second && end <= store.span(second).start();
            let causal = after || descendants.contains(&second);
            (causal || ended.iter().take(2).any(|first| earlier(&first))).then_some(causal)
        };
        seconds.iter().zip(after).map(order).collect()
    }
}

/// Combines results: returns the first answer in `order` that occurs among them, with the details of the results that
/// have it.
fn together(parts: Vec<Judged>, order: &[Answer]) -> Judged {
    let answer = order.iter().copied().find(|answer| parts.iter().any(|part| part.answer == *answer));
    let answer = answer.unwrap_or(Answer::Empty);
    let telling: Vec<Judged> = parts.into_iter().filter(|part| part.answer == answer).collect();
    let detail = telling.iter().map(|part| part.detail.as_str()).collect::<Vec<_>>().join("; ");
    let mut exemplars: Vec<SpanRef> = telling.into_iter().flat_map(|part| part.exemplars).collect();
    exemplars.truncate(EXEMPLARS);
    Judged { answer, detail, exemplars }
}

/// The name in backticks, or a description of the condition's spans.
fn named(node: &Node, which: &str) -> String {
    match &node.kind {
        NodeKind::Text(name) => format!("`{name}`"),
        _ => format!("a span of the {which} condition"),
    }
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

/// A limit on a metric, in the unit of the metric.
struct Limit {
    metric: String,
    unit: Unit,
    operator: Operator,
    number: f64,
}

impl Limit {
    fn show(&self) -> String {
        format!("{} {}", self.operator.sign(), self.unit.show(self.number))
    }

    /// Whether any value satisfies both limits.
    fn agrees_with(&self, other: &Self) -> bool {
        let (a, b) = (self.number, other.number);
        let beside = [a, b].into_iter().flat_map(|limit| [limit, limit - 1.0, limit + 1.0]);
        let mut numbers = beside.chain([(a + b) / 2.0]);
        numbers.any(|number| self.operator.holds(number, a) && other.operator.holds(number, b))
    }
}

fn limits_of(node: &Node) -> Vec<Limit> {
    match &node.kind {
        NodeKind::And(parts) => parts.iter().flat_map(limits_of).collect(),
        NodeKind::Compare(operator, left, right) => {
            let NodeKind::Call(name, arguments) = &left.kind else { return Vec::new() };
            let quoted = |argument: &Node| match &argument.kind {
                NodeKind::Text(text) => Some(format!("{text:?}")),
                _ => None,
            };
            let Some(texts) = arguments.iter().map(quoted).collect::<Option<Vec<String>>>() else { return Vec::new() };
            let metric = if texts.is_empty() { name.clone() } else { format!("{name}({})", texts.join(", ")) };
            let Some(unit) = measure::unit(name) else { return Vec::new() };
            let number = limit(unit, *operator, right).ok();
            number.map(|number| Limit { metric, unit, operator: *operator, number }).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

aliases! {
    Expectation = gate::judge::Expression;
    Wrong = gate::judge::SyntaxError;
}
