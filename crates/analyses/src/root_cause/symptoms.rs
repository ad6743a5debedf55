//! Which changes are only symptoms of others. Each rule names the service whose proven change explains a clue.

use super::clue::{Change, Clue, Scope, SymptomOf};
use super::contrast::Contrast;
use super::evidence::repertoire::Repertoires;
use super::measures::error_origin::Failing;
use super::measures::point::Point;
use super::measures::timing::Place;
use super::rules::Rule;
use super::suspect::Suspect;
use crate::change::{HIGH_SLOWDOWN, MEDIUM_SLOWDOWN};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// The clues of a comparison.
struct Scene<'a, 'b> {
    contrast: Contrast<'a>,
    repertoires: &'b Repertoires<'a>,
    suspects: &'b BTreeMap<&'a str, Suspect<'a>>,
    /// The proven clues, the strongest first, so that no rule scans all of them.
    index: BTreeMap<Topic<'a>, Vec<&'b Clue<'a>>>,
}

/// What the rules ask for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic<'a> {
    /// The failures of the services that this one calls.
    FailingBelow(&'a str),
    /// All their changes.
    Below(&'a str),
    /// The slowdowns of this service.
    Slow(&'a str),
    Timeouts,
    /// Calls that are added or skipped.
    Structure,
}

fn index<'a, 'b>(
    contrast: Contrast<'a>,
    suspects: &'b BTreeMap<&'a str, Suspect<'a>>,
) -> BTreeMap<Topic<'a>, Vec<&'b Clue<'a>>> {
    let mut callers: BTreeMap<&str, BTreeSet<&'a str>> = BTreeMap::new();
    for caller in suspects.keys() {
        for callee in contrast.normal.callees(caller).chain(contrast.now.callees(caller)) {
            callers.entry(callee).or_default().insert(caller);
        }
    }

    let mut proven: Vec<&Clue<'a>> = suspects.values().flat_map(Suspect::proven).collect();
    proven.order_by(|a, b| b.weight.total_cmp(&a.weight));
    let mut index: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for clue in proven {
        let mut callers = callers.get(clue.service).cloned().unwrap_or_default();
        let mut topics = Vec::from_iter(clue.change.shift().map(|_| Topic::Slow(clue.service)));
        match clue.change {
            Change::Failures(of, _) => {
                callers.extend((of.service != clue.service).then_some(&*of.service));
                topics.extend(callers.iter().copied().map(Topic::FailingBelow));
                topics.extend(contrast.now.failures.get(of).is_some_and(Failing::times_out).then_some(Topic::Timeouts));
            }
            Change::Timing(Place::Gap { caller, .. }, _) if caller != clue.service => _ = callers.insert(caller),
            Change::MoreCalls(..) | Change::Vanished(..) => topics.push(Topic::Structure),
            _ => {}
        }
        for topic in topics.into_iter().chain(callers.into_iter().map(Topic::Below)) {
            index.entry(topic).or_default().push(clue);
        }
    }
    index
}

/// Marks the proven clues that other ones explain.
pub(super) fn explain<'a>(
    contrast: Contrast<'a>,
    repertoires: &Repertoires<'a>,
    suspects: &mut BTreeMap<&'a str, Suspect<'a>>,
) {
    let scene = Scene { contrast, repertoires, suspects, index: index(contrast, suspects) };
    let found: Vec<_> = suspects.values().flat_map(Suspect::proven).map(|clue| scene.cause_of(clue)).collect();
    let proven = suspects.values_mut().flat_map(|suspect| &mut suspect.clues).filter(|clue| clue.is_proven);
    proven.zip(found).for_each(|(clue, found)| clue.symptom_of = found);
}

impl<'a> Scene<'a, '_> {
    fn cause_of(&self, clue: &Clue<'a>) -> Option<SymptomOf<'a>> {
        let by = |rule: Rule, cause| rule.finds(clue.service, cause);
        let certain = by(Rule::MissedResponses, self.misses_responses(clue));
        let likely = || {
            by(Rule::SlowCallee, self.waits_for_slow_callee(clue))
                .or_else(|| by(Rule::QueueBehindCallee, self.queues_behind_callee(clue)))
                .or_else(|| by(Rule::Timeout, self.times_out(clue)))
                .or_else(|| self.skips_callee(clue))
                .or_else(|| self.is_overloaded(clue))
        };
        certain.or_else(likely).map(|service| SymptomOf { service, is_certain: certain.is_some() })
    }

    fn about(&self, topic: Topic<'a>) -> std::slice::Iter<'_, &Clue<'a>> {
        self.index.get(&topic).map_or(&[][..], Vec::as_slice).iter()
    }

    fn failing(&self, clue: &Clue<'a>) -> Option<&'a Failing<String>> {
        if let Change::Failures(of, _) = clue.change { self.contrast.now.failures.get(of) } else { None }
    }

    /// The failures of the services that a service calls.
    fn failing_callees(&self, caller: &'a str) -> impl Iterator<Item = (&Clue<'a>, &'a Failing<String>)> {
        self.about(Topic::FailingBelow(caller)).filter_map(|clue| Some((*clue, self.failing(clue)?)))
    }

    fn fails_late(&self, clue: &Clue<'a>) -> bool {
        let (Change::Failures(of, _), Some(failing)) = (&clue.change, self.failing(clue)) else { return false };
        self.contrast.fails_late(of, failing)
    }

    /// A caller without client spans fails, or stops early, where it misses the responses of a service that others can't reach.
    fn misses_responses(&self, clue: &Clue<'a>) -> Option<&'a str> {
        let is_unreachable = |callee: &str| {
            let is_refused = |clue: &&Clue<'_>| matches!(clue.change, Change::Failures(of, _) if of.service != callee);
            self.suspects.get(callee).is_some_and(|suspect| suspect.proven().any(|clue| is_refused(&clue)))
        };
        let is_direct = |point: &Point<String>| self.contrast.normal.points.get(point).is_some_and(|of| of.direct > 0);
        self.omitted_callee(clue, |point| is_direct(point) && is_unreachable(&point.after[0]))
    }

    /// The callee of the calls that an operation omits about as often as it fails or stops early.
    fn omitted_callee(&self, clue: &Clue<'a>, is_wanted: impl Fn(&Point<String>) -> bool) -> Option<&'a str> {
        let (Change::Failures(of, [before, now]) | Change::EarlyEnd(Point { of, .. }, [before, now])) = clue.change
        else {
            return None;
        };
        let repertoire = self.repertoires.get(of)?;
        let is_omitted = |calls: [u64; 2]| {
            let [usual, present] = repertoire.per_run(calls);
            2.0 * (usual - present) > now.value() - before.value()
        };
        let omitted = repertoire.calls.iter().filter(|(point, calls)| is_omitted(**calls) && is_wanted(point));
        omitted.map(|(point, _)| &*point.after[0]).find(|callee| *callee != clue.service)
    }

    /// While its calls take longer, a service runs out of threads and connections, so that its other work waits or times out.
    fn waits_for_slow_callee(&self, clue: &Clue<'a>) -> Option<&'a str> {
        if clue.scope != Scope::All || !(clue.is_timing() || self.fails_late(clue)) {
            return None;
        }
        let caller = clue.service;
        // The calls with which a consumer gets its messages are idle, so only those of others show a slow broker.
        let is_message = matches!(clue.change, Change::Timing(Place::Gap { is_message: true, .. }, _));
        let is_slow_callee = |other: &&&Clue<'a>| {
            let is_own = match &other.change {
                Change::Timing(Place::Gap { caller: of, service, is_message: false, .. }, _) => {
                    (of == caller || is_message) && !self.contrast.now.records(service) && !self.stalls(caller, service)
                }
                // A caller that waits for a job gives up while that is still in the queue, or a step of it is.
                Change::Timing(Place::Gap { caller: of, service, .. }, _) => {
                    !clue.is_timing() && (of == caller || of == service)
                }
                // After a stall, the caller sends its calls all at once. That slows down the callee, which then explains only these.
                Change::Timing(Place::Own { service, .. }, _) => {
                    service == other.service && (clue.touches(service) || !self.stalls(caller, service))
                }
                change => matches!(change, Change::MoreCalls(..) | Change::Sequential(..)),
            };
            let is_clear =
                other.change.shift().is_some_and(|of| of.is_of_most_calls() && of.harm().reaches(MEDIUM_SLOWDOWN));
            let never_runs = !clue.is_timing() && matches!(other.change, Change::Unanswered(.., true));
            other.service != caller && other.scope == Scope::All && (is_clear && is_own || never_runs)
        };
        let is_called =
            |other: &&&Clue<'a>| self.contrast.calls(caller, other.service) && self.is_overloaded(other).is_none();
        self.about(Topic::Below(caller)).filter(is_slow_callee).find(is_called).map(|cause| cause.service)
    }

    /// Calls and messages queue in front of a service whose workers wait for a callee, even if only some of its calls hang.
    fn queues_behind_callee(&self, clue: &Clue<'a>) -> Option<&'a str> {
        let worker = clue.service;
        let is_queue = match &clue.change {
            Change::Timing(Place::Gap { service, .. }, _) => service == worker,
            change => matches!(change, Change::Unanswered(..)),
        };
        // Messages that fail are delivered again, and others wait behind them.
        let is_message = matches!(
            clue.change,
            Change::Timing(Place::Gap { is_message: true, .. }, _) | Change::Unanswered(.., true)
        );
        let holds_workers = |other: &&&Clue<'a>| match &other.change {
            Change::Failures(of, _) => of.service == worker && (is_message || self.fails_late(other)),
            Change::Timing(Place::Gap { caller, service, is_message: false, .. }, shift) => {
                // A worker that has stopped answering has made too few calls to show it, so those of others count too.
                let is_met = caller == worker || !clue.is_timing() && shift.is_of_most_calls();
                let is_callee = is_met && service == other.service && !self.stalls(worker, service);
                let is_its_time = !self.contrast.now.records(service) || !clue.is_timing();
                is_callee && is_its_time && shift.harm().reaches(HIGH_SLOWDOWN)
            }
            _ => false,
        };
        let others = self.about(Topic::Below(worker)).take_while(|_| is_queue);
        others.filter(|other| other.scope == Scope::All).find(holds_workers).map(|cause| cause.service)
    }

    /// Whether a service itself makes its calls to a peer look slow: those to others are slow too, or most of those to the
    /// peer are while its other callers notice nothing.
    fn stalls(&self, caller: &str, peer: &str) -> bool {
        let calls = |service: &str| {
            let clues = self.suspects.get(service).into_iter().flat_map(|suspect| &suspect.clues);
            clues.filter(|clue| clue.scope == Scope::All).filter_map(|clue| match &clue.change {
                Change::Timing(Place::Gap { caller, service, is_message: false, .. }, _) => {
                    Some((&**caller, &**service, clue.is_proven))
                }
                _ => None,
            })
        };
        let own: Vec<_> = calls(caller).filter(|(of, ..)| *of == caller).collect();
        let is_most = own.len() > 1 && 2 * own.iter().filter(|(.., is_slow)| *is_slow).count() > own.len();
        let others: Vec<bool> = calls(peer).filter(|(of, ..)| *of != caller).map(|(.., is_slow)| is_slow).collect();
        let is_alone = !others.is_empty() && !others.contains(&true);
        is_most
            && (is_alone || own.iter().any(|(_, callee, is_slow)| *callee != peer && *is_slow))
            && Rule::StalledCaller.applies_to(caller)
    }

    /// The cause of a timeout is what made the work slow. If the spans below it are missing, those of like timeouts show it.
    fn times_out(&self, clue: &Clue<'a>) -> Option<&'a str> {
        let failing = self.failing(clue)?;
        let slowdown = self.about(Topic::Slow(clue.service)).next().filter(|_| failing.times_out());
        let alike = self
            .about(Topic::Timeouts)
            .take_while(|_| failing.lacks_spans())
            .find(|other| other.service != clue.service);
        alike.into_iter().chain(slowdown).max_by(|a, b| a.weight.total_cmp(&b.weight)).map(|cause| cause.service)
    }

    /// A caller fails or stops early because it omits a call: as all callers of that service do, or behind a circuit breaker.
    fn skips_callee(&self, clue: &Clue<'a>) -> Option<&'a str> {
        let caller = match clue.change {
            Change::EarlyEnd(point, _) => &*point.of.service,
            Change::Failures(..) => clue.service,
            _ => return None,
        };
        let is_skipped =
            |other: &&&Clue<'_>| matches!(&other.change, Change::Vanished(callers, _) if callers.contains(&caller));
        let behind_breaker = || {
            self.failing(clue).filter(|failing| failing.is_broken_circuit())?;
            self.omitted_callee(clue, |point| {
                self.failing_callees(caller).any(|(cause, _)| cause.service == point.after[0])
            })
        };
        let vanished = self.about(Topic::Structure).find(is_skipped).map(|cause| cause.service);
        Rule::SkippedCallee.finds(caller, vanished.or_else(behind_breaker))
    }

    /// A service is slower while one of its callers makes many more calls to it.
    fn is_overloaded(&self, clue: &Clue<'a>) -> Option<&'a str> {
        let calls_it = |caller: &str, [answered, call]: &[String; 2]| {
            let place = Place::Gap { caller, service: clue.service, operation: call, is_message: false };
            answered == clue.service || self.contrast.now.timings.contains_key(&place.map(str::to_owned))
        };
        let cause = self.about(Topic::Structure).filter(|other| clue.is_timing() && other.service != clue.service).find(
            |other| matches!(other.change, Change::MoreCalls(point, ..) if calls_it(&point.of.service, &point.after)),
        );
        Rule::Overloaded.finds(clue.service, cause.map(|cause| cause.service))
    }
}
