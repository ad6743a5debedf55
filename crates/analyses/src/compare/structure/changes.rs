//! Compares the structure of two runs. A change is something that was rare in a handler's visits, and is now usual.
//!
//! Except in two runs of one test, a change must pass Fisher's exact test, at 1 % for all changes together.

use super::{Access, Handler, Structure, Visits};
use crate::change::CHANCE;
use crate::compare::replaced_ids::possible_routes;
use causet_checkers::order::Sort;
use causet_report::outcome::{Evidence, Finding, Severity, fingerprint};
use causet_report::registry::Entry;
use causet_report::statistics::chance_of_rise;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The rule of these findings.
pub const STRUCTURE_CHANGE: Entry = Entry::documented(Finding::STRUCTURE, include_str!("structure-change.md"));

/// Two runs of one test are no random samples: they make the same requests. So this many visits on each side show a change.
pub(in crate::compare) const MIN_VISITS_OF_TEST: u64 = 3;

/// How often something is true in both runs.
#[derive(Clone, Copy)]
struct Rise {
    base: Visits,
    head: Visits,
}

/// One handler in both runs.
struct Comparison<'a> {
    name: &'a str,
    base: &'a Handler,
    head: &'a Handler,
    /// The level of significance; none for two runs of one test.
    chance: Option<f64>,
    findings: Vec<Finding>,
    doubtful: Vec<Finding>,
}

/// The changes in the calls of handlers.
pub struct StructureChanges {
    /// The worst first.
    pub certain: Vec<Finding>,
    /// Calls that are gone or new, while the other side has one whose name may differ only in an id.
    pub doubtful: Vec<Finding>,
}

/// Whether `other` lacks a call of `own`, but has one that `own` lacks and that may be of the same route.
fn may_be_replaced(call: &str, own: &Handler, other: &Handler) -> bool {
    let routes = BTreeSet::from_iter(possible_routes(call));
    let mut unshared = other.calls.keys().filter(|name| !own.calls.contains_key(*name));
    !other.calls.contains_key(call) && unshared.any(|name| possible_routes(name).any(|route| routes.contains(&route)))
}

impl Structure {
    /// How the handlers of `head` differ from these, the most severe change first.
    pub fn changes(&self, head: &Self) -> Vec<Finding> {
        self.changes_by_certainty(head).certain
    }

    /// The same, and those that an id in a name may explain.
    pub fn changes_by_certainty(&self, head: &Self) -> StructureChanges {
        let calls = self.handlers.values().flat_map(|handler| handler.calls.values());
        let hypotheses: usize = calls.map(|call| 1 + call.before.len() + call.parallel.len()).sum();
        let chance = (!self.is_same_test(head)).then(|| CHANCE / (self.handlers.len() + hypotheses) as f64);

        let (mut findings, mut doubtful) = (Vec::new(), Vec::new());
        for (name, base) in &self.handlers {
            let Some(now) = head.handlers.get(name) else { continue };
            let mut comparison =
                Comparison { name, base, head: now, chance, findings: Vec::new(), doubtful: Vec::new() };
            comparison.presence(self, head);
            comparison.repetitions();
            comparison.order();
            comparison.errors();
            findings.append(&mut comparison.findings);
            doubtful.append(&mut comparison.doubtful);
        }
        findings.order_by_key(|finding| Reverse(finding.severity));
        StructureChanges { certain: findings, doubtful }
    }

    /// The handlers that `head` lacks, if it is a run of the same test.
    pub fn unvisited(&self, head: &Self) -> Vec<&str> {
        let is_same_test = self.is_same_test(head);
        self.handlers
            .keys()
            .filter(|name| is_same_test && !head.handlers.contains_key(*name))
            .map(|name| &**name)
            .collect()
    }

    /// Whether most visits go to handlers that have exactly as many traces in both runs. Samples of traffic hardly ever do.
    fn is_same_test(&self, head: &Self) -> bool {
        let mut balance = 0i64;
        for (name, handler) in &self.handlers {
            let is_equal = head.handlers.get(name).is_some_and(|other| other.traces == handler.traces);
            balance += if is_equal { handler.traces as i64 } else { -(handler.traces as i64) };
        }
        balance > 0
    }
}

impl Handler {
    /// The visits of one trace are not independent, so a sample has at most the size of the traces.
    fn sample(&self, visits: Visits) -> (u64, u64) {
        let size = visits.all.min(self.traces);
        ((visits.some as f64 * size as f64 / visits.all as f64).round() as u64, size)
    }

    /// The median number of a call in the visits that make it.
    fn usual_times(&self, call: &str) -> u64 {
        let half = self.making(call).some / 2;
        self.calls[call].times.keys().copied().find(|times| self.above(call, *times).some <= half).unwrap_or(0)
    }
}

impl Comparison<'_> {
    /// The visits of which something is true, if that is a change.
    fn rise(&self, visits: impl Fn(&Handler) -> Visits) -> Option<Rise> {
        let rise = Rise { base: visits(self.base), head: visits(self.head) };
        (rise.base.is_rare() && rise.head.is_usual() && self.is_real(rise)).then_some(rise)
    }

    /// The visits that make a call, if all do and most did not. A test with many keys misses its cache more than rarely.
    fn dropped_cache(&self, call: &str) -> Option<Rise> {
        let rise = Rise { base: self.base.making(call), head: self.head.making(call) };
        (rise.base.is_minority() && rise.head.is_unanimous() && self.is_real(rise)).then_some(rise)
    }

    fn is_real(&self, Rise { base, head }: Rise) -> bool {
        match self.chance {
            Some(chance) => chance_of_rise(self.base.sample(base), self.head.sample(head)) < chance,
            None => base.all.min(head.all) >= MIN_VISITS_OF_TEST,
        }
    }

    /// `key` identifies the change among those of the handler, and has no numbers.
    fn report(&mut self, key: [&str; 2], severity: Severity, what: &str, Rise { base, head }: Rise) {
        let route = self.name.strip_prefix(&self.head.example.service).unwrap_or(self.name).trim();
        let subject = if route == self.head.example.operation { String::new() } else { format!("`{route}` ") };
        let evidence = [("affected-visits", head.some, base.some), ("visits", head.all, base.all)];
        self.findings.push(Finding {
            rule: Finding::STRUCTURE.to_owned(),
            severity,
            title: format!("{subject}{what} ({head} visits, before {base})"),
            span: self.head.example.clone(),
            count: head.some,
            exemplars: vec![self.head.example.clone()],
            evidence: Vec::from(evidence.map(|(name, now, before)| Evidence {
                name: name.to_owned(),
                value: now as f64,
                baseline: Some(before as f64),
                unit: "spans".to_owned(),
            })),
            fingerprint: fingerprint(&[Finding::STRUCTURE, self.name, key[0], key[1]]),
            ..Finding::default()
        });
    }

    /// Calls that are gone or new.
    fn presence(&mut self, all_of_base: &Structure, all_of_head: &Structure) {
        let (base, head) = (self.base, self.head);
        // A call whose callee has no span below it gets another name, but it is still made.
        for call in base.calls.keys() {
            let Some(rise) = self.rise(|handler| handler.making(call).others()) else { continue };
            if is_answered_in(head, base, call) {
                continue;
            }
            let is_unanswered = is_unanswered_in(head, base, call);

            let (severity, what) =
                if all_of_head.begins_traces(call) && (is_unanswered || !all_of_base.begins_traces(call)) {
                    (Severity::Medium, format!("loses the trace context: `{call}` begins a trace of its own"))
                } else if is_unanswered {
                    (Severity::Low, format!("makes a call, but `{call}` has no span for it"))
                } else if head.making(call).some > 0 {
                    (Severity::Low, format!("skips `{call}`"))
                } else {
                    (Severity::High, format!("no longer calls `{call}`"))
                };
            self.report(["gone", call], severity, &what, rise);
            self.doubtful.extend(self.findings.pop_if(|_| may_be_replaced(call, base, head)));
        }

        for call in head.calls.keys() {
            let Some(rise) = self.rise(|handler| handler.making(call)).or_else(|| self.dropped_cache(call)) else {
                continue;
            };
            if is_answered_in(base, head, call) || is_unanswered_in(base, head, call) {
                continue;
            }
            let what = match head.usual_times(call) {
                1 => format!("now calls `{call}`"),
                times => format!("now calls `{call}` {times} times"),
            };
            self.report(["new", call], Severity::Medium, &what, rise);
            self.doubtful.extend(self.findings.pop_if(|_| may_be_replaced(call, head, base)));
        }
    }

    /// Calls that are made more or less often, in the visits that make them.
    fn repetitions(&mut self) {
        let (base, head) = (self.base, self.head);
        for (call, counts) in &base.calls {
            let Some(now) = head.calls.get(call) else { continue };
            let limits: BTreeSet<u64> = counts.times.keys().chain(now.times.keys()).copied().collect();
            let (before, after) = (base.usual_times(call), head.usual_times(call));
            let rise = limits.into_iter().find_map(|limit| {
                self.rise(|handler| {
                    let above = Visits { all: handler.making(call).some, ..handler.above(call, limit) };
                    if after > before { above } else { above.others() }
                })
            });
            let Some(rise) = rise else { continue };

            // A loop that has one more row to visit is no new loop.
            let severity = if 2 * after >= 3 * before { Severity::Medium } else { Severity::Low };
            let what = format!("calls `{call}` {} instead of {before}", causet_report::units::counted(after, "time"));
            self.report(["times", call], severity, &what, rise);
        }
    }

    /// One moved call changes many pairs, so only the most severe pair is reported, and lost parallelism once.
    fn order(&mut self) {
        let base = self.base;
        let mut moves = Vec::new();
        let mut serialized: BTreeSet<&str> = BTreeSet::new();
        let mut serialized_rise = None;

        for (first, counts) in &base.calls {
            for second in
                counts.before.keys().filter(|call| *call != first && base.orders(first, call).before.is_usual())
            {
                let access = base.calls[second].target.access;
                if let Some(rise) = self.rise(|handler| handler.reversing(first, second)) {
                    let are_reads = access == Access::Read && counts.target.access == Access::Read;
                    let severity = if are_reads { Severity::Low } else { Severity::Medium };
                    moves.push((severity, format!("calls `{second}` before `{first}`, and no longer after it"), rise));
                } else if let Some(rise) = self.rise(|handler| handler.orders(first, second).before.others())
                    && access == Access::Write
                {
                    moves.push((Severity::Medium, format!("calls `{second}` without waiting for `{first}`"), rise));
                }
            }
            for second in counts.parallel.keys() {
                // Calls that merely miss each other on a busy machine have no fixed order, and still overlap at times.
                let is_ordered = self.head.orders(first, second).before.others().some == 0;
                if is_ordered && let Some(rise) = self.rise(|handler| handler.orders(first, second).parallel.others()) {
                    serialized.extend([&**first, &**second]);
                    serialized_rise = Some(rise);
                }
            }
        }

        if let Some((severity, what, rise)) = moves.into_iter().min_by_key(|(severity, ..)| Reverse(*severity)) {
            self.report(["order", ""], severity, &what, rise);
        }
        if let Some(rise) = serialized_rise {
            let what =
                format!("no longer makes its calls to `{}` in parallel", Vec::from_iter(serialized).join("`, `"));
            self.report(["parallel", ""], Severity::Medium, &what, rise);
        }
    }

    /// Errors that no longer reach the caller, and visits that no longer succeed.
    fn errors(&mut self) {
        for call in self.head.calls.keys() {
            let among_failed_calls = self.rise(|handler| Visits {
                all: handler.calls.get(call).map_or(0, |call| call.failed),
                ..handler.ignoring(call)
            });
            if let Some(rise) = among_failed_calls.or_else(|| self.rise(|handler| handler.ignoring(call))) {
                self.report(["ignored", call], Severity::Medium, &format!("succeeds although `{call}` fails"), rise);
            }
        }

        // The calls of such visits are not compared, so breaking a handler would otherwise hide its other changes.
        if let Some(rise) = self.rise(Handler::failing) {
            self.report(["fails", ""], Severity::High, "fails, or rejects the request", rise);
        }
    }
}

/// Whether a run still makes a call of `other`, but lacks the span of its handler.
fn is_unanswered_in(run: &Handler, other: &Handler, call: &str) -> bool {
    other.calls[call].unanswered_names.iter().any(|name| {
        let mut counts = run.calls.get(name).into_iter().flat_map(|counts| counts.times.keys());
        counts.any(|times| run.above(name, times - 1).is_usual() && other.above(name, times - 1).is_rare())
    })
}

/// Whether a run has the span of a handler for an unanswered call of `other`.
fn is_answered_in(run: &Handler, other: &Handler, call: &str) -> bool {
    run.calls.iter().any(|(callee, counts)| counts.unanswered_names.contains(call) && other.making(callee).is_rare())
}
