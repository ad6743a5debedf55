//! The structure of handlers as a list of facts that people commit, and how a later run differs from it.
//!
//! A fact stays until the visits of a run contradict it. So the file does not change with each cold start or cache miss, and
//! accepting one change leaves the other lines alone.
//!
//! A deviation fails the gate if many visits show it: more than half, or at least 3 that make up more than 20 %. Fewer
//! give a warning, and accepting them makes the call optional or widens its range. A `sometimes` call has become the
//! norm if all of at least 7 visits make it, and a `rare` one if 80 % of at least 3 do. The verdict is unknown if
//! missing spans would explain a deviation, or if a mistyped line checks nothing.
//!
//! A call is also missing if one path of a route has at least 3 visits, and none makes it.

use super::changes::MIN_VISITS_OF_TEST;
use super::names::canonical;
use super::{Handler, Structure, Visits};
use causet_report::outcome::{Answer, SpanRef};
use std::collections::{BTreeMap, BTreeSet};

/// The facts about each handler.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StructureSnapshot {
    pub(super) handlers: BTreeMap<String, BTreeSet<Fact>>,
}

/// A line of the file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fact {
    Calls { call: String, presence: Presence, min: u64, max: u64 },
    Order { first: String, second: String },
    Parallel { one: String, other: String },
    IgnoresErrors { call: String },
    MostlyFails,
}

/// Which visits make a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Presence {
    Always,
    Optional,
    /// Fewer than half. If all do, a cache was dropped.
    Sometimes,
    /// So few that it is a change if it becomes usual.
    Rare,
}

/// How far a run deviates from a fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Deviation {
    None,
    /// In too few visits to tell it from what varies between runs.
    Slight,
    Contradiction,
}

impl Deviation {
    fn of(deviating: Visits) -> Self {
        match deviating.some {
            0 => Self::None,
            some if deviating.is_rare() || 2 * some <= deviating.all && some < MIN_VISITS_OF_TEST => Self::Slight,
            _ => Self::Contradiction,
        }
    }
}

/// How the lines of a handler would change.
#[derive(Clone, Debug)]
pub struct HandlerDiff {
    /// Its service and route.
    pub handler: String,
    /// `Holds` if the deviations are slight, and `Unknown` if missing spans would explain them.
    pub answer: Answer,
    /// Each begins with `-` or `+`.
    pub lines: Vec<String>,
    /// Where the changed calls are made, and by which test.
    pub origin: Option<String>,
    /// One of its visits.
    pub example: SpanRef,
}

impl StructureSnapshot {
    /// The number of handlers.
    pub fn handlers(&self) -> usize {
        self.handlers.len()
    }

    /// The handlers of the file that a run has not visited.
    pub fn unvisited(&self, run: &Structure) -> Vec<&str> {
        self.handlers.keys().filter(|name| !run.handlers.contains_key(*name)).map(|name| &**name).collect()
    }

    /// The handlers of a run that the file lacks.
    pub fn unknown<'a>(&self, run: &'a Structure) -> Vec<&'a str> {
        run.visited().map(|(name, _)| &**name).filter(|name| !self.handlers.contains_key(*name)).collect()
    }

    /// The handlers whose visits deviate from the file.
    pub fn compare(&self, run: &Structure) -> Vec<HandlerDiff> {
        let mut diffs = Vec::new();
        for (name, known) in &self.handlers {
            let Some(handler) = run.handlers.get(name) else { continue };
            let doubled = run.doubled.as_ref().and_then(|handlers| handlers.get(name));
            let handler =
                doubled.filter(|doubled| deviation(known, doubled) < deviation(known, handler)).unwrap_or(handler);

            let known = &respelled(known, handler);
            let (facts, deviation) = revised(known, handler);
            let mut lines = changed_lines(known, &facts);
            let answer = match deviation {
                _ if handler.visits == 0 => {
                    lines = vec![format!("- all its lines: none of {} visits succeeded", handler.failures)];
                    Answer::Violated
                }
                Deviation::None => continue,
                Deviation::Slight => Answer::Holds,
                Deviation::Contradiction if self.lacks_only_spans(known, &facts, handler, run) => Answer::Unknown,
                Deviation::Contradiction => Answer::Violated,
            };
            let origin = origin(handler, &(&facts - known));
            diffs.push(HandlerDiff { handler: name.clone(), answer, lines, origin, example: handler.example.clone() });
        }
        diffs
    }

    /// The handlers that agree with the file, but would not with the visits whose traces lack a span.
    pub fn doubtful<'a>(&self, run: &'a Structure) -> Vec<&'a str> {
        let is_doubtful = |name: &str, mut all: Handler| {
            let (known, complete) = (self.handlers.get(name)?, run.handlers.get(name)?);
            all.merge(complete.clone());
            let [without, with] = [complete, &all].map(|handler| deviation(known, handler));
            Some(without < with && with == Deviation::Contradiction)
        };
        let doubtful =
            run.incomplete.iter().filter(|(name, visits)| is_doubtful(name, (*visits).clone()) == Some(true));
        doubtful.map(|(name, _)| &**name).collect()
    }

    /// The lines that check nothing because they are mistyped, each with the reason. A misspelled handler is not among them:
    /// it can't be told from one that was renamed.
    pub fn mistyped(&self, run: &Structure) -> Vec<String> {
        let mut messages = Vec::new();
        for (name, known) in &self.handlers {
            if let Some(handler) = run.handlers.get(name) {
                let known = respelled(known, handler);
                for fact in &known {
                    let reason = fact.why_vacuous(&known, handler);
                    messages.extend(reason.map(|reason| format!("`{fact}` of {name} checks nothing: {reason}")));
                }
            } else if let Some((meant, _)) = name.split_once(" #")
                && !self.handlers.contains_key(meant)
                && let Some(handler) = run.handlers.get(meant)
                && (handler.visits == 0 || deviation(known, handler) == Deviation::Contradiction)
            {
                messages.push(format!("`handler {name}` checks nothing: a comment needs a line of its own"));
            }
        }
        messages
    }

    /// Whether the only change is that calls to other handlers are unanswered, and these begin no traces of their own.
    fn lacks_only_spans(&self, old: &BTreeSet<Fact>, new: &BTreeSet<Fact>, handler: &Handler, run: &Structure) -> bool {
        let mut has_lost_callee = false;
        let mut has_unanswered = false;
        for fact in old.symmetric_difference(new) {
            match fact {
                // Missing spans explain no further calls.
                Fact::Calls { call, max, .. }
                    if self.handlers.contains_key(call) && handler.above(call, *max).some > 0 =>
                {
                    return false;
                }
                Fact::Calls { call, .. } if self.handlers.contains_key(call) && !run.begins_traces(call) => {
                    has_lost_callee = true;
                }
                Fact::Calls { call, .. } if handler.calls.get(call).is_some_and(|call| call.target.is_unanswered) => {
                    has_unanswered = true;
                }
                Fact::Calls { .. } | Fact::IgnoresErrors { .. } | Fact::MostlyFails => return false,
                Fact::Order { .. } | Fact::Parallel { .. } if fact.deviation(handler) != Deviation::None => {
                    return false;
                }
                Fact::Order { .. } | Fact::Parallel { .. } => {}
            }
        }
        has_lost_callee && has_unanswered
    }

    /// Makes the file agree with a run, and returns the diff. Handlers that were not visited stay, unless they are pruned.
    pub fn accept(&mut self, run: &Structure, prunes: bool) -> Vec<String> {
        let mut lines = Vec::new();
        self.handlers.retain(|name, _| {
            let stays = run.handlers.get(name).map_or(!prunes, |handler| handler.visits > 0);
            lines.extend((!stays).then(|| format!("- handler {name}")));
            stays
        });

        for (name, handler) in run.visited() {
            let known = self.handlers.get(name);
            let mut facts = match known {
                Some(known) => revised(&respelled(known, handler), handler).0,
                None => call_facts(handler).chain(order_facts(handler)).collect(),
            };
            // The order of this run replaces a mistyped line, so that accepting leaves no gap.
            let all = facts.clone();
            facts.retain(|fact| fact.why_vacuous(&all, handler).is_none());
            if facts.len() < all.len() {
                facts.extend(order_facts(handler));
            }

            // A swap that is rare in all these traces may be all that one of their runs has.
            facts.retain(
                |fact| !matches!(fact, Fact::Order { first, second } if handler.orders(first, second).after.some > 0),
            );
            if known != Some(&facts) {
                lines.push(format!("{} handler {name}", if known.is_some() { ' ' } else { '+' }));
                lines.extend(changed_lines(known.unwrap_or(&BTreeSet::new()), &facts));
                self.handlers.insert(name.clone(), facts);
            }
        }
        lines
    }
}

pub(super) fn deviation(known: &BTreeSet<Fact>, handler: &Handler) -> Deviation {
    revised(&respelled(known, handler), handler).1
}

/// `at views.py:41, in test_shows_readers`.
fn origin(handler: &Handler, new_facts: &BTreeSet<Fact>) -> Option<String> {
    let code = listed_calls(new_facts).iter().find_map(|call| handler.calls.get(call)?.code.as_ref());
    Some(format!("{}in {}", code.map(|code| format!("at {code}, ")).unwrap_or_default(), handler.test.as_ref()?))
}

/// The facts with the names of calls as a run spells them.
fn respelled(known: &BTreeSet<Fact>, handler: &Handler) -> BTreeSet<Fact> {
    let listed = listed_calls(known);
    let unlisted = handler.calls.keys().filter(|call| !listed.contains(*call));
    let spellings: BTreeMap<String, &String> = unlisted.map(|call| (canonical(call), call)).collect();

    let respell = |mut fact: Fact| {
        let names = match &mut fact {
            Fact::Calls { call, .. } | Fact::IgnoresErrors { call } => vec![call],
            Fact::Order { first: one, second: other } | Fact::Parallel { one, other } => vec![one, other],
            Fact::MostlyFails => Vec::new(),
        };
        for name in names.into_iter().filter(|name| !handler.calls.contains_key(&**name)) {
            spellings.get(&canonical(name)).into_iter().for_each(|spelling| name.clone_from(spelling));
        }
        fact
    };
    known.iter().cloned().map(respell).collect()
}

/// Whether many failed visits make a call without the one that comes before it. Ending early does not explain that.
fn failures_skip_calls(known: &BTreeSet<Fact>, handler: &Handler) -> bool {
    let in_failures = |call: &String| handler.calls.get(call).map_or(0, |call| call.in_failures);
    known.iter().any(|fact| {
        let Fact::Order { first, second } = fact else { return false };
        let skipping = Visits { some: in_failures(second).saturating_sub(in_failures(first)), ..handler.failing() };
        is_without_exception(handler.making(first)) && Deviation::of(skipping) == Deviation::Contradiction
    })
}

fn changed_lines(old: &BTreeSet<Fact>, new: &BTreeSet<Fact>) -> Vec<String> {
    let gone = old.difference(new).map(|fact| format!("-   {fact}"));
    gone.chain(new.difference(old).map(|fact| format!("+   {fact}"))).collect()
}

/// The facts about a handler after a run, and how far the run deviates from the known ones.
fn revised(known: &BTreeSet<Fact>, handler: &Handler) -> (BTreeSet<Fact>, Deviation) {
    let mut facts = BTreeSet::new();
    let mut worst = Deviation::None;
    for fact in known {
        let deviation = fact.deviation(handler);
        worst = worst.max(deviation);
        match deviation {
            Deviation::None => _ = facts.insert(fact.clone()),
            Deviation::Slight => _ = facts.insert(fact.widened(handler)),
            Deviation::Contradiction => {}
        }
    }

    let listed = listed_calls(&facts);
    for fact in call_facts(handler) {
        let deviation = match &fact {
            Fact::Calls { call, .. } if !listed.contains(call) => Deviation::of(handler.making(call)),
            Fact::IgnoresErrors { call } if !known.contains(&fact) => {
                // A test may provoke the error in only a few of the visits.
                let ignoring = handler.ignoring(call);
                if ignoring.some >= MIN_VISITS_OF_TEST { Deviation::Contradiction } else { Deviation::of(ignoring) }
            }
            // The calls of failed visits are not counted, so the few others would hide that the handler is broken.
            Fact::MostlyFails if !known.contains(&fact) => {
                if handler.failing().is_usual() || failures_skip_calls(known, handler) {
                    Deviation::Contradiction
                } else {
                    Deviation::Slight
                }
            }
            _ => continue,
        };
        worst = worst.max(deviation);
        facts.insert(fact);
    }

    if worst == Deviation::Contradiction {
        let listed = listed_calls(&facts);
        facts.retain(|fact| match fact {
            Fact::Order { first: one, second: other } | Fact::Parallel { one, other } => {
                listed.contains(one) && listed.contains(other)
            }
            Fact::Calls { call, .. } | Fact::IgnoresErrors { call } => listed.contains(call),
            Fact::MostlyFails => true,
        });
        facts.extend(order_facts(handler));
    }
    (facts, worst)
}

pub(super) fn listed_calls(facts: &BTreeSet<Fact>) -> BTreeSet<String> {
    facts
        .iter()
        .filter_map(|fact| if let Fact::Calls { call, .. } = fact { Some(call.clone()) } else { None })
        .collect()
}

impl Fact {
    /// Why no visit can contradict an `order` or `parallel` line. Other lines need no such check: with a mistyped name, the real
    /// call has no line, which is a deviation.
    fn why_vacuous(&self, known: &BTreeSet<Self>, handler: &Handler) -> Option<String> {
        let (Self::Order { first: one, second: other } | Self::Parallel { one, other }) = self else { return None };

        // Accepting the removal of a loop leaves its `parallel A & A` in the file, so that is no typo.
        let is_reflexive = one == other && matches!(self, Self::Order { .. });
        let needed = if is_reflexive { 2 } else { 1 };
        let is_possible = |name: &str| {
            handler.above(name, needed - 1).some > 0
                || known
                    .iter()
                    .any(|fact| matches!(fact, Self::Calls { call, max, .. } if call == name && *max >= needed))
        };

        let name = [one, other].into_iter().find(|name| !is_possible(name))?;
        Some(format!("the handler does not call `{name}`{}", if is_reflexive { " twice" } else { "" }))
    }

    fn deviation(&self, handler: &Handler) -> Deviation {
        let is_contradicted = match self {
            Self::Calls { call, presence, min, max } => {
                let making = handler.making(call);
                let within = handler.above(call, min - 1).some - handler.above(call, *max).some;
                let is_too_frequent = match presence {
                    Presence::Always | Presence::Optional => false,
                    Presence::Sometimes => making.is_unanimous(),
                    Presence::Rare => making.is_usual() && making.all >= MIN_VISITS_OF_TEST,
                };
                if is_too_frequent || *presence == Presence::Always && handler.has_path_without(call) {
                    return Deviation::Contradiction;
                }
                let all = if *presence == Presence::Always { making.all } else { making.some };
                return Deviation::of(Visits { some: all - within, all: making.all });
            }
            Self::Order { first, second } => {
                handler.orders(first, second).before.is_rare()
                    || Deviation::of(handler.reversing(first, second)) == Deviation::Contradiction
            }
            Self::Parallel { one, other } => {
                let orders = handler.orders(one, other);
                [orders.before, orders.after].into_iter().any(is_without_exception)
            }
            Self::IgnoresErrors { .. } | Self::MostlyFails => false,
        };
        if is_contradicted { Deviation::Contradiction } else { Deviation::None }
    }

    /// The same fact, but also true of all visits of a run.
    fn widened(&self, handler: &Handler) -> Self {
        let mut fact = self.clone();
        if let Self::Calls { call, presence, min, max } = &mut fact {
            if *presence == Presence::Always && !is_without_exception(handler.making(call)) {
                *presence = Presence::Optional;
            }
            for times in handler.calls[call.as_str()].times.keys() {
                *min = *times.min(min);
                *max = *times.max(max);
            }
        }
        fact
    }
}

fn is_without_exception(visits: Visits) -> bool {
    visits.all > 0 && visits.some == visits.all
}

fn call_facts(handler: &Handler) -> impl Iterator<Item = Fact> {
    let calls = handler.calls.iter().filter_map(|(call, counts)| {
        let presence = match handler.making(call) {
            making if is_without_exception(making) => Presence::Always,
            making if making.is_rare() => Presence::Rare,
            making if making.is_minority() => Presence::Sometimes,
            _ => Presence::Optional,
        };
        let (min, max) = (*counts.times.keys().next()?, *counts.times.keys().next_back()?);
        Some(Fact::Calls { call: call.clone(), presence, min, max })
    });
    let ignored = handler.calls.iter().filter(|(_, counts)| counts.ignored > 0);
    let fails = handler.failing().others().is_minority().then_some(Fact::MostlyFails);
    calls.chain(ignored.map(|(call, _)| Fact::IgnoresErrors { call: call.clone() })).chain(fails)
}

/// The order that all visits have, without the pairs that follow from two others.
fn order_facts(handler: &Handler) -> Vec<Fact> {
    // What only a few of the visits show may be chance.
    let min_visits = handler.visits.min(MIN_VISITS_OF_TEST);
    let mut facts = Vec::new();

    for (first, counts) in &handler.calls {
        let later: Vec<&String> = counts.before.keys().filter(|call| always_precedes(handler, first, call)).collect();
        for second in later.iter().filter(|call| counts.before[**call] >= min_visits) {
            let is_implied = later.iter().any(|between| {
                is_without_exception(handler.making(between)) && always_precedes(handler, between, second)
            });
            facts.extend((!is_implied).then(|| Fact::Order { first: first.clone(), second: (*second).clone() }));
        }
        for (other, visits) in &counts.parallel {
            if first <= other && *visits >= min_visits && handler.orders(first, other).parallel.is_usual() {
                facts.push(Fact::Parallel { one: first.clone(), other: other.clone() });
            }
        }
    }
    facts
}

fn always_precedes(handler: &Handler, first: &str, second: &str) -> bool {
    first != second && is_without_exception(handler.orders(first, second).before)
}
