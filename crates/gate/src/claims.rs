//! The claims in expectations, such as `before("A", "B")`: what traces show about each, and its answer.

use super::matches::Matches;
use super::precedence::{Preceded, TraceOrder};
use super::subject::{Evaluation, Observed, arguments, name_of};
use super::tally::Count;
use causet_report::outcome::Answer;
use causet_traces::calls::TreeOrigin;
use causet_traces::causal::before::Finished;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use causet_traces::conditions::{Condition, Name, Names, condition};
use causet_traces::store::StoredSpan;

pub(super) const CLAIMS: [&str; 10] =
    ["unbroken", "service", "operation", "before", "requires", "none", "leads_to", "unique", "exclusive", "increasing"];

/// The cases of a claim in some traces.
#[derive(Default)]
pub(super) struct Claim {
    /// `found` are the cases that break it, and `unseen` ones may.
    cases: Count,
    /// Whether one breaks it whatever spans are missing.
    is_proven: bool,
    /// The spans in strays that may mend such a case.
    in_strays: usize,
    /// The cases that only timestamps decide.
    by_clock: usize,
    /// Those of them that are closer than the resolution of the clock.
    within_resolution: usize,
    /// The cases whose order the clocks can't tell.
    unordered: Count,
    /// Whether a trace has several roots.
    has_several_roots: bool,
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
        self.in_strays += other.in_strays;
        self.has_several_roots |= other.has_several_roots;
        self.by_clock += other.by_clock;
        self.within_resolution += other.within_resolution;
        self.unordered.merge(other.unordered);
        self.fault = self.fault.take().or(other.fault);
    }

    /// The answer, and whether it is certain although spans are missing or open.
    pub(super) fn judged(&self, call: &Node, has_missing: bool, counts_strays: bool) -> (Evaluation, bool) {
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
        let is_proven = self.is_proven && !(counts_strays && self.in_strays > 0);
        let violated = |detail: String| (Answer::Violated, detail, is_proven);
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
        (Evaluation { offenders: *found, ..Evaluation::new(answer, detail, self.cases.examples.spans()) }, is_certain)
    }

    /// Whether lost spans can explain all traces that `unbroken` has found.
    pub(super) fn only_lacks_spans(&self) -> bool {
        self.fault.is_some() && !self.has_several_roots
    }
}

struct Traces<'a> {
    subject: &'a Observed<'a>,
    names: &'a Names<'a>,
}

impl Traces<'_> {
    /// Each trace has exactly one root, no missing parents, and each request a span of each given service.
    fn unbroken(&self, arguments: &[Node]) -> Result<Claim, SyntaxError> {
        let wanted = arguments.iter().map(|argument| match &argument.kind {
            NodeKind::Text(text) => {
                let service = Condition::Named(Name::Service(self.names.service(text, argument.at)?));
                Ok((Matches::of(&service, self.subject), text))
            }
            _ => Err((argument.at, "expected the name of a service, in quotes".to_owned())),
        });
        let wanted = wanted.collect::<Result<Vec<_>, _>>()?;
        let (store, family, forest) = (self.subject.store, self.subject.family, self.subject.forest());
        let (mut broken, mut fault, mut unseen) = (Vec::new(), None, 0);
        let mut has_several_roots = false;
        let traces = store.spans_by_trace();
        for spans in traces.iter() {
            let span = |&at: &u32| store.span(at as usize);
            let tops = || spans.iter().map(span).filter(|span| family.parent(span.index()).is_none());
            let roots = tops().filter(|span| span.parent() == 0).count();
            let orphan = tops().find(|span| span.parent() != 0);
            let request = tops().next().map(|top| forest.tree_of(top.index()));
            let request = request.filter(|tree| {
                forest.trees()[*tree].origin == TreeOrigin::Request
                    && tops().any(|top| top.index() == forest.trees()[*tree].root as usize)
            });
            let mut lacking = wanted.iter().filter(|(spans, _)| request.is_some_and(|tree| !spans.is_met_for(tree, 1)));
            unseen += lacking.clone().count();
            let absent = lacking.find(|(spans, _)| request.is_some_and(|tree| spans.most_below(tree) == 0));
            has_several_roots |= roots > 1;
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
            cases: Count::of(store, &broken, store.traces().len(), unseen),
            is_proven: true,
            has_several_roots,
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

    fn matches(&self, node: &Node) -> Result<Matches<'_>, SyntaxError> {
        Ok(Matches::of(&condition(node, self.names)?, self.subject))
    }

    /// Each request with a span A has a span B.
    fn requires(&self, first: &Node, second: &Node) -> Result<Claim, SyntaxError> {
        let (having, needed) = (self.matches(first)?, self.matches(second)?);
        let mut claim = Claim { in_strays: needed.in_strays, ..Claim::default() };
        let (mut lonely, mut all, mut unseen) = (Vec::new(), 0, 0);

        for tree in 0..self.subject.forest().trees().len() {
            let spans = having.own(tree);
            all += usize::from(!spans.is_empty());
            if needed.is_met_for(tree, spans.len()) {
                continue;
            }

            unseen += usize::from(having.has_unseen(tree));
            if let Some(span) = spans.first() {
                lonely.push(*span as usize);
                claim.is_proven |= needed.own(tree).is_empty() && !needed.may_have_others(tree);
            }
        }
        claim.cases = Count::of(self.subject.store, &lonely, all, unseen);
        Ok(claim)
    }

    /// For each span B, its request has a span A that happens before it: A is an ancestor of B, or ended before B started.
    fn before(&self, first: &Node, second: &Node) -> Result<Claim, SyntaxError> {
        let (firsts, seconds) = (self.matches(first)?, self.matches(second)?);
        let (store, forest) = (self.subject.store, self.subject.forest());
        let order = TraceOrder::new(self.subject, &firsts);

        let mut claim = Claim { in_strays: firsts.in_strays, ..Claim::default() };
        let (mut late, mut unordered, mut all, mut unseen) = (Vec::new(), Vec::new(), 0, 0);
        for tree in 0..forest.trees().len() {
            let spans = seconds.own(tree);
            all += spans.len();
            unseen += usize::from(seconds.has_unseen(tree));
            if spans.is_empty() {
                continue;
            }

            let is_short = !firsts.suffice(tree, firsts.own(tree).len(), spans.len());
            for (&span, preceded) in spans.iter().zip(order.preceded(tree, spans)) {
                match preceded {
                    Preceded::ByRequest => {}
                    Preceded::ByClocks(Finished::No) => {
                        late.push(span as usize);
                        claim.is_proven |= !firsts.may_have_others(tree);
                    }
                    _ if is_short => unseen += 1,
                    Preceded::Causally => {}
                    Preceded::ByClocks(Finished::Unknown) => unordered.push(span as usize),
                    Preceded::ByClocks(finished) => {
                        claim.by_clock += 1;
                        claim.within_resolution += usize::from(finished == Finished::WithinResolution);
                    }
                }
            }
        }

        claim.cases = Count::of(store, &late, all, unseen);
        claim.unordered = Count::of(store, &unordered, all, 0);
        Ok(claim)
    }
}
