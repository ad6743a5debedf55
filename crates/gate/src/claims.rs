//! The claims in expectations, such as `before("A", "B")`: what traces show about each, and its answer.

use super::precedence::{Preceded, TraceOrder};
use super::subject::{Evaluation, Observed, arguments, name_of};
use super::tally::Count;
use crate::causal::before::Finished;
use crate::conditions::syntax::{Node, NodeKind, SyntaxError};
use crate::conditions::{Names, condition};
use crate::outcome::Answer;
use crate::store::StoredSpan;

pub(super) const CLAIMS: [&str; 10] =
    ["unbroken", "service", "operation", "before", "requires", "none", "leads_to", "unique", "exclusive", "increasing"];

/// The cases of a claim in some traces.
#[derive(Default)]
pub(super) struct Claim {
    /// `found` are the cases that break it, and `unseen` ones may.
    cases: Count,
    /// Whether one breaks it whatever spans are missing.
    is_proven: bool,
    /// The cases that only timestamps decide.
    by_clock: usize,
    /// Those of them that are closer than the resolution of the clock.
    within_resolution: usize,
    /// The cases whose order the clocks can't tell.
    unordered: Count,
    /// What is wrong in the first one.
    fault: Option<String>,
}

pub(super) fn gather(call: &Node, subject: &Observed<'_>, names: &Names<'_>) -> Result<Claim, SyntaxError> {
    let (traces, name) = (Traces { subject, names }, name_of(call));
    match (name, arguments(call)) {
        ("unbroken", services) => traces.unbroken(services),
        ("service" | "operation", [Node { kind: NodeKind::Text(text), at }]) => {
            // Here an unknown name is a violation, not an error. Each group of traces knows the names of all.
            let error =
                if name == "service" { names.service(text, *at).err() } else { names.operation(text, *at).err() };
            Ok(Claim { fault: error.map(|(_, message)| message), ..Claim::default() })
        }
        ("before", [first, second]) => traces.before(first, second),
        ("requires", [first, second]) => traces.requires(first, second),
        ("none", [inner]) => traces.none(inner),
        ("service" | "operation", _) => Err((call.at, format!("expected one name, as in {name}(\"cart\")"))),
        ("none", _) => Err((call.at, "expected one condition, as in none(status == \"error\")".to_owned())),
        _ => Err((call.at, format!("expected two operations or conditions, as in {name}(\"A\", \"B\")"))),
    }
}

impl Claim {
    pub(super) fn merge(&mut self, other: Self) {
        self.cases.merge(other.cases);
        self.is_proven |= other.is_proven;
        self.by_clock += other.by_clock;
        self.within_resolution += other.within_resolution;
        self.unordered.merge(other.unordered);
        self.fault = self.fault.take().or(other.fault);
    }

    /// The answer, and whether it is certain although spans are missing or open.
    pub(super) fn judged(&self, call: &Node, has_missing: bool) -> (Evaluation, bool) {
        let (Count { all, found, unseen, .. }, name) = (&self.cases, name_of(call));
        let [first, second] = [(0, "first"), (1, "second")].map(|(at, which)| match arguments(call).get(at) {
            Some(Node { kind: NodeKind::Text(name), .. }) => format!("`{name}`"),
            _ => format!("a span of the {which} condition"),
        });
        let verb = |one: &'static str, several: &'static str| if *found == 1 { one } else { several };
        if *found == 0 && self.unordered.found > 0 {
            let detail = format!(
                "the clocks are too coarse or too far apart to tell whether {first} happens before {second} in {} of {all} cases",
                self.unordered.found
            );
            return (Evaluation::new(Answer::Unknown, detail, self.unordered.examples.spans()), true);
        }
        let clocks = match (self.by_clock, self.within_resolution) {
            (0, _) => String::new(),
            (cases, 0) => format!(" ({cases} by timestamps alone)"),
            (cases, close) => format!(" ({cases} by timestamps alone, {close} within the clock's resolution of 1 ms)"),
        };
        let holds = |detail: String| (Answer::Holds, detail, *unseen == 0);
        let violated = |detail: String| (Answer::Violated, detail, self.is_proven);
        let (answer, detail, is_certain) = match (name, &self.fault, *all, *found) {
            ("unbroken", None, ..) => holds(format!("{all} of {all} traces are unbroken")),
            ("unbroken", Some(why), ..) => {
                violated(format!("{found} of {all} traces {} broken; the first {why}", verb("is", "are")))
            }
            ("service" | "operation", None, ..) => holds(format!("{name} {first} is in the traces")),
            (_, Some(message), ..) => (Answer::Violated, message.clone(), !has_missing),
            ("none", _, _, 0) => holds(format!("none of {all} spans matches")),
            ("none", ..) => violated(format!("{found} of {all} spans {}, expected none", verb("matches", "match"))),
            ("requires", _, 0, _) => (Answer::Empty, format!("no trace has {first}"), true),
            ("requires", _, _, 0) => holds(format!("{all} of {all} traces with {first} have {second}")),
            ("requires", ..) => {
                violated(format!("{found} of {all} traces with {first} {} {second}", verb("lacks", "lack")))
            }
            (_, _, 0, _) => (Answer::Empty, format!("no trace has {second}"), true),
            (.., 0) => holds(format!("{first} happens before {second} in {all} of {all} cases{clocks}")),
            _ => violated(format!("{first} does not happen before {second} in {found} of {all} cases{clocks}")),
        };
        (Evaluation::new(answer, detail, self.cases.examples.spans()), is_certain)
    }
}

struct Traces<'a> {
    subject: &'a Observed<'a>,
    names: &'a Names<'a>,
}

impl Traces<'_> {
    /// Each trace has exactly one root, no missing parents, and a span of each given service.
    fn unbroken(&self, arguments: &[Node]) -> Result<Claim, SyntaxError> {
        let wanted = arguments.iter().map(|argument| match &argument.kind {
            NodeKind::Text(text) => Ok((self.names.service(text, argument.at)?, text)),
            _ => Err((argument.at, "expected the name of a service, in quotes".to_owned())),
        });
        let wanted = wanted.collect::<Result<Vec<_>, _>>()?;
        let (store, family) = (self.subject.store, self.subject.family);
        let (mut broken, mut fault) = (Vec::new(), None);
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
            broken.push(orphan.map_or(spans.first().map_or(0, |&at| at as usize), StoredSpan::index));
            fault.get_or_insert(why);
        }
        // Missing spans are what it is about.
        Ok(Claim {
            cases: Count::of(store, &broken, store.traces().len(), 0),
            is_proven: true,
            fault,
            ..Claim::default()
        })
    }

    fn none(&self, node: &Node) -> Result<Claim, SyntaxError> {
        let (store, condition) = (self.subject.store, condition(node, self.names)?);
        let found: Vec<usize> =
            store.iter().filter(|span| condition.meets(store, *span)).map(StoredSpan::index).collect();
        let cases = Count::of(store, &found, store.len(), self.subject.unseen(&condition));
        Ok(Claim { cases, is_proven: true, ..Claim::default() })
    }

    /// For each trace, the spans that meet a condition, and whether others may: missing ones, or those that lack the data.
    fn by_trace(&self, node: &Node) -> Result<(Vec<Vec<usize>>, Vec<bool>), SyntaxError> {
        let (store, condition) = (self.subject.store, condition(node, self.names)?);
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
    fn requires(&self, first: &Node, second: &Node) -> Result<Claim, SyntaxError> {
        let ((having, may_have), (needed, may_be_met)) = (self.by_trace(first)?, self.by_trace(second)?);
        let store = self.subject.store;
        let lacking = || (0..having.len()).filter(|trace| needed[*trace].is_empty());
        let lonely: Vec<usize> = lacking().filter_map(|trace| having[trace].first().copied()).collect();
        let with = having.iter().filter(|spans| !spans.is_empty()).count();
        let cases = Count::of(store, &lonely, with, lacking().filter(|trace| may_have[*trace]).count());
        let is_proven = lonely.iter().any(|span| !may_be_met[store.span(*span).trace()]);
        Ok(Claim { cases, is_proven, ..Claim::default() })
    }

    /// For each span B there is a span A that happens before it: A is an ancestor of B, or ended before B started.
    fn before(&self, first: &Node, second: &Node) -> Result<Claim, SyntaxError> {
        let ((firsts, more_firsts), (seconds, more_seconds)) = (self.by_trace(first)?, self.by_trace(second)?);
        let store = self.subject.store;
        let order = TraceOrder::new(store, self.subject.graph);

        let mut claim = Claim::default();
        let (mut late, mut unordered) = (Vec::new(), Vec::new());
        for (firsts, seconds) in firsts.iter().zip(&seconds).filter(|(_, seconds)| !seconds.is_empty()) {
            for (&second, preceded) in seconds.iter().zip(order.preceded(firsts, seconds)) {
                match preceded {
                    Preceded::Causally => {}
                    Preceded::ByClocks(Finished::No) => late.push(second),
                    Preceded::ByClocks(Finished::Unknown) => unordered.push(second),
                    Preceded::ByClocks(finished) => {
                        claim.by_clock += 1;
                        claim.within_resolution += usize::from(finished == Finished::WithinResolution);
                    }
                }
            }
        }

        let all = seconds.iter().map(Vec::len).sum();
        claim.cases = Count::of(store, &late, all, usize::from(more_seconds.contains(&true)));
        claim.unordered = Count::of(store, &unordered, all, 0);
        claim.is_proven = late.iter().any(|span| !more_firsts[store.span(*span).trace()]);
        Ok(claim)
    }
}
