//! What the report says of the causes of one or several comparisons: each cause once, what lasts before what is over, and a
//! warm-up not as an incident.

use super::calls::Calls;
use super::causes::{self, Cause};
use super::change_point::MIN_INCIDENT_NS;
use super::clue::{Change, Clue, Scope};
use super::contrast::{Baseline, Contrast};
use super::evidence::release::Release;
use super::explain::attribution::{Attribution, Inquiry};
use super::explain::course::Course;
use super::explain::sightings::Sightings;
use super::suspect::{Facts, Reach};
use super::{MAX_CAUSES, explain, finding, monotonic, score};
use crate::calls::Operation;
use crate::change::{HIGH_SLOWDOWN, MEDIUM_SLOWDOWN, Slowdown};
use crate::outcome::{Analysis, Comparison, Confidence, Evidence, Finding, RootCause};
use crate::units::show_duration;
use causet_checkers::order::Sort;
use std::cell::LazyCell;

/// A slowdown that is over after this time is brief.
const BRIEF_NS: u64 = 30_000_000_000;

/// A cause, with what decides its place among those of other comparisons.
struct Told {
    cause: RootCause,
    facts: Facts,
    /// The service whose spans show it.
    seen_in: String,
    /// For a host or a zone: the services that are affected there.
    residents: Vec<String>,
    comparison: Comparison,
    /// The operation that fails, if it is about errors.
    failing: Option<Operation<String>>,
    is_over: bool,
    /// Whether it is a slowdown that was there from the start and is over, like a long warm-up.
    has_fallen: bool,
    /// Whether it makes requests clearly slower.
    is_slow: bool,
    /// Whether that began within the input, and makes them several times slower.
    is_severe_incident: bool,
    /// Whether these are errors that requests also have outside of an incident.
    is_chronic: bool,
    /// The duration that it is about, in milliseconds.
    ms: Option<f64>,
}

/// What comes before the score in the order of causes; the first is the highest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Standing {
    Likely,
    /// It is over while errors last, it may be a warm-up while a slowdown lasts, or it was there before a severe incident began.
    Superseded,
    Unlikely,
}

/// The results of the comparisons so far.
#[derive(Default)]
pub(super) struct Conclusion {
    told: Vec<Told>,
    passing: Vec<Finding>,
    /// The change that decides the verdict, whatever its rank.
    most_severe: Option<RootCause>,
}

impl Conclusion {
    /// Adds the causes of a comparison that are not known from a more reliable one. `is_now` selects the traces to explain, and
    /// `is_wanted` the causes. `release` began with these traces.
    pub(super) fn add(
        &mut self,
        calls: &Calls<'_>,
        (contrast, reach): (Contrast<'_>, Reach),
        mut release: Option<Release<'_>>,
        is_now: impl Fn(usize) -> bool,
        is_wanted: impl Fn(&Clue<'_>) -> bool,
    ) {
        let usual = if contrast.baseline == Baseline::Peers { contrast.now } else { contrast.normal };
        let bad = LazyCell::new(|| explain::impact::bad_traces(calls, usual, &is_now));
        let (known, mut harmless) = (self.told.len(), Vec::<String>::new());
        let suspects = score::weigh(contrast);
        let ranked = causes::among(contrast, &suspects).into_iter().map(|cause| (cause, true));
        let unranked = causes::unranked(contrast, &suspects).into_iter().map(|cause| (cause, false));
        for (Cause { mut reported, mut facts, clue, also, residents, .. }, is_ranked) in ranked.chain(unranked) {
            // A warm-up does not excuse errors that last.
            let is_error = matches!(clue.change, Change::Failures(..));
            let is_near_harmless = harmless.iter().any(|service| clue.touches(service));
            let may_be_echo = reported.confidence == Confidence::Low || !is_ranked;
            if !is_ranked && self.covers(&reported) || may_be_echo && is_near_harmless && !is_error {
                continue;
            }
            // An instance that only ran during an incident differs from the others in its calls to the cause.
            let is_known = |callee: &str| self.told[..known].iter().any(|told| told.cause.service == callee);
            if !is_wanted(&clue) || clue.scope != Scope::All && clue.callee(contrast.now).is_some_and(is_known) {
                continue;
            }
            facts.reach = reach;

            let sightings = Sightings::new(calls, &clue, &is_now);
            let course = Course::new(&sightings, clue.change.usual());
            let separators = &sightings.separators(calls, course.map_or(0, |course| course.start_ns));
            let inquiry = Inquiry {
                calls,
                contrast,
                clue: &clue,
                sightings: &sightings,
                suspects: &suspects,
                course,
                separators,
            };
            let attribution = residents.is_empty().then(|| inquiry.attribution()).flatten();
            if matches!(attribution, Some(Attribution::Clients)) {
                continue;
            }
            describe(&mut reported, &inquiry, residents.is_empty(), &is_now);

            let lasted = course.and_then(|course| course.lasted_ns);
            if may_be_echo && lasted.is_some() && (is_near_harmless || clue.is_timing() && !harmless.is_empty()) {
                continue;
            }
            if let Some(title) = course.and_then(|course| passing(&reported, &clue, course, contrast)) {
                // Beside a reference, it is judged again as a part of the whole input.
                let is_final = is_ranked && contrast.baseline != Baseline::Incident;
                if is_final && !self.passing.iter().any(|known| known.span.service == reported.service) {
                    self.passing.push(finding::passing(&reported, &title));
                }
                harmless.push(reported.service);
                continue;
            }
            let has_fallen = course.is_some_and(|course| tell(&mut reported, &clue, course, contrast));
            if let Some((reason, other)) = also {
                let mut second = RootCause { reason, ..RootCause::default() };
                let sightings = Sightings::new(calls, &other, &is_now);
                explain::details::quote(&mut second, &other, calls, contrast, &sightings);
                if let Some(course) = Course::new(&sightings, other.change.usual()) {
                    correct_order(&mut second, &other, course, contrast);
                }
                reported.reason += &format!("; also, {}", second.reason);
            }
            explain::impact::complete(&mut reported, &clue, calls, &bad, &sightings);

            let seen_in = reported.service.clone();
            if let Some(Attribution::Other { service, reason }) = attribution {
                reassign(&mut reported, service, &reason);
            }
            if let Some(release) =
                release.take().filter(|_| reported.confidence > Confidence::Low && residents.is_empty())
            {
                blame_release(&mut reported, release, contrast);
            }
            if !self.covers(&reported) {
                self.most_severe = Some(reported.clone());
            }
            // If the ranked causes were all dismissed, this one takes their place.
            if !is_ranked && !self.told.is_empty() {
                continue;
            }
            let new = Told {
                cause: reported,
                facts,
                seen_in,
                residents,
                comparison: comparison(contrast),
                failing: if let Change::Failures(of, _) = clue.change { Some(of.clone()) } else { None },
                is_over: lasted.is_some(),
                has_fallen,
                is_slow: clue.change.shift().is_some_and(|shift| shift.harm().reaches(MEDIUM_SLOWDOWN)),
                is_severe_incident: contrast.baseline == Baseline::Period
                    && clue.change.shift().is_some_and(|shift| shift.harm().reaches(HIGH_SLOWDOWN)),
                is_chronic: contrast.baseline == Baseline::Successes,
                ms: clue.change.shift().map(|shift| shift.calls.telling.1[1]),
            };
            self.tell_once(known, new);
        }
    }

    fn covers(&self, cause: &RootCause) -> bool {
        monotonic::is_covered(cause, self.most_severe.as_ref().and_then(finding::severity))
    }

    /// Adds a cause, unless it is among the first `known` ones, which are those of earlier comparisons.
    fn tell_once(&mut self, known: usize, new: Told) {
        match self.told[..known].iter_mut().find(|known| known.is_same(&new)) {
            // A mere symptom in one period says nothing about another one.
            Some(known) if known.cause.confidence == Confidence::Low && new.cause.confidence > Confidence::Low => {
                *known = new;
            }
            Some(known) => {
                // After a restart, the new instance differs from the old one, and the new period from the old one.
                let instance = new.cause.instance.filter(|_| known.cause.service == new.cause.service);
                known.cause.instance = known.cause.instance.take().or(instance);
                if new.facts.score() > known.facts.score() {
                    known.facts = new.facts;
                }
            }
            None => self.told.push(new),
        }
    }

    /// Orders the causes by their standing, and then by their scores.
    fn rank(&mut self) {
        let lasting = || self.told.iter().filter(|told| !told.is_over);
        let has_errors = lasting().any(Told::is_error);
        let has_slowdown = lasting().any(|told| told.is_slow && told.cause.confidence > Confidence::Low);
        let has_incident = lasting().any(|told| told.is_severe_incident && told.cause.confidence > Confidence::Low);
        let standing = |told: &Told| match told.cause.confidence {
            Confidence::Low => Standing::Unlikely,
            _ if told.is_over && has_errors || told.has_fallen && has_slowdown => Standing::Superseded,
            _ if told.is_chronic && has_incident => Standing::Superseded,
            _ => Standing::Likely,
        };
        let score = |told: &Told| explain::rounded(told.facts.score());
        self.told.order_by(|a, b| {
            standing(a).cmp(&standing(b)).then(score(b).total_cmp(&score(a))).then(a.is_over.cmp(&b.is_over))
        });
        let mut above = None;
        for equals in self.told.chunk_by_mut(|a, b| standing(a) == standing(b)) {
            for told in equals.iter_mut() {
                told.facts.outranked_by = above;
                told.cause.score = score(told);
            }
            above = equals.last().map(|told| told.facts.score());
        }
    }

    /// Ranks the causes. The report describes the comparison of the first one.
    pub(super) fn write(mut self, analysis: &mut Analysis) {
        self.rank();
        analysis.compared = self.told.first().map(|first| first.comparison.clone());
        analysis.findings.extend(self.passing);
        let mut causes: Vec<RootCause> = Vec::new();
        for Told { mut cause, .. } in self.told {
            // Findings are known by service and instance.
            if causes.iter().any(|known| (&known.service, &known.instance) == (&cause.service, &cause.instance)) {
                continue;
            }
            cause.rank = causes.len() as u64 + 1;
            if cause.rank > 1 {
                cause.confidence = cause.confidence.min(Confidence::Medium);
            }
            causes.push(cause);
        }
        causes.truncate(MAX_CAUSES);
        if let Some(change) = self.most_severe {
            monotonic::keep_most_severe(&mut causes, change);
        }
        analysis.root_causes = causes;
    }
}

impl Told {
    fn is_error(&self) -> bool {
        self.failing.is_some()
    }

    /// Whether another comparison has only found this cause again.
    fn is_same(&self, new: &Self) -> bool {
        let (known, other) = (&self.cause, &new.cause);
        if self.is_error() == new.is_error() && known.host.is_none() && self.residents.contains(&new.seen_in) {
            // A zone stands for its hosts and instances.
            return true;
        }
        if !self.residents.is_empty() || !new.residents.is_empty() {
            return (&known.host, &known.instance) == (&other.host, &other.instance);
        }
        // What explains a queue says nothing about the errors of its service.
        if self.seen_in != known.service && self.seen_in == new.seen_in && (self.is_error() || !new.is_error()) {
            return true;
        }
        // The whole input dilutes the errors of an incident, and successes have no past. Both may blame the other end of a call.
        let (part, whole) = (self.comparison.suspect, new.comparison.suspect);
        let is_diluted = !new.comparison.searched && whole.start_ns <= part.start_ns && part.end_ns <= whole.end_ns;
        let is_same_link = self.failing.as_ref().zip(new.failing.as_ref()).is_some_and(|(one, next)| {
            one == next || !one.peer.is_empty() && (&one.service, &one.peer) == (&next.service, &next.peer)
        });
        let are_same_errors = is_same_link && other.instance.is_none();
        if (is_diluted || new.is_chronic) && are_same_errors && known.service != other.service {
            return true;
        }
        let is_as_slow =
            self.ms.zip(new.ms).is_none_or(|(a, b)| !Slowdown::of_ms([a.min(b), a.max(b)]).reaches(MEDIUM_SLOWDOWN));
        let is_one_change = known.instance.is_none() && known.operation == other.operation && is_as_slow;
        known.service == other.service
            && (self.is_error(), self.ms.is_some()) == (new.is_error(), new.ms.is_some())
            && (other.instance.is_none() || known.instance == other.instance || is_one_change)
    }
}

/// Names the release that began with a cause. If it is that of a caller or callee, that service takes the blame.
fn blame_release(cause: &mut RootCause, Release { service, version }: Release<'_>, contrast: Contrast<'_>) {
    let (seen_in, version) = (&cause.service, explain::quoted(version));
    if service == seen_in {
        cause.reason += &format!("; it began with version {version}");
    } else if contrast.calls(service, seen_in) || contrast.calls(seen_in, service) {
        let reason = format!("its version {version} appeared when the problem in {seen_in} began");
        reassign(cause, service.to_owned(), &reason);
    }
}

/// Passes the blame to another service, and drops what is only true of the first.
fn reassign(cause: &mut RootCause, service: String, reason: &str) {
    *cause = RootCause {
        service,
        reason: format!("{reason}: {}", cause.reason),
        confidence: cause.confidence.min(Confidence::Medium),
        operation: None,
        instance: None,
        connection: None,
        impact: None,
        waiting: Vec::new(),
        ..std::mem::take(cause)
    };
}

/// Adds what the spans say. A host or a zone needs no scope.
fn describe(cause: &mut RootCause, inquiry: &Inquiry<'_, '_>, needs_scope: bool, is_now: &dyn Fn(usize) -> bool) {
    let &Inquiry { calls, contrast, clue, sightings, course, separators, .. } = inquiry;
    explain::details::quote(cause, clue, calls, contrast, sightings);
    if needs_scope {
        explain::details::locate(cause, clue, separators);
    }

    let mut alike = sightings.seen.iter().chain(&sightings.elsewhere).filter(|of| is_now(of.span.trace()));
    if matches!(clue.change, Change::Failures(..))
        && alike.any(|of| of.span.has_failed() && calls.account.because(of.span).is_some())
    {
        cause.reason += " (errors that begin elsewhere are not counted)";
    }

    let times_out = matches!(clue.change, Change::Failures(of, _) if contrast.now.failures.get(of).is_some_and(|of| of.times_out()));
    if let Some(course) = course.filter(|_| contrast.is_over_time() && (clue.is_timing() || times_out)) {
        cause.reason.extend(explain::load::newcomer(calls, clue.service, course.start_ns, is_now));
    }
}

/// Adds when a cause began and ended. Returns whether it is a slowdown at the start of the input that is over.
fn tell(cause: &mut RootCause, clue: &Clue<'_>, course: Course, contrast: Contrast<'_>) -> bool {
    let Some(ns) = course.lasted_ns else {
        if course.grows && clue.is_timing() && matches!(contrast.baseline, Baseline::Period | Baseline::Incident) {
            cause.reason += "; it grows steadily from the start";
        } else if contrast.is_over_time() {
            cause.onset_ns = Some(course.start_ns);
        }
        correct_order(cause, clue, course, contrast);
        return false;
    };
    let at_start = clue.change.shift().filter(|_| course.is_from_the_start && contrast.is_over_time());
    let fell = at_start.filter(|_| contrast.baseline == Baseline::Period);
    if let Some(shift) = fell {
        cause.reason = explain::fallen(&cause.reason, shift, contrast.baseline);
    }
    let what = if fell.is_some() { "the slow period" } else { "this" };
    let like = if at_start.is_some() && ns <= BRIEF_NS { " from the start, like a warm-up," } else { "" };
    cause.reason += &format!("; {what} lasted {}{like} and is over", show_duration(ns));
    cause.onset_ns = Some(course.start_ns);
    let name = RootCause::LASTED.to_owned();
    cause.evidence.push(Evidence { name, value: ns as f64 / 1e9, baseline: None, unit: "s".to_owned() });
    at_start.is_some()
}

/// Nothing rose that was slow from the start, and before the first of the normal traces.
fn correct_order(cause: &mut RootCause, clue: &Clue<'_>, course: Course, contrast: Contrast<'_>) {
    let (now, normal) = (contrast.now.traces, contrast.normal.traces);
    let comes_first = contrast.baseline == Baseline::Period && course.start_ns < normal.start_ns;
    let Some(shift) = clue.change.shift().filter(|_| comes_first && course.is_from_the_start) else { return };

    let reword = if now.end_ns <= normal.start_ns { explain::fallen } else { explain::recurring };
    cause.reason = reword(&cause.reason, shift, contrast.baseline);
}

/// The title for a slowdown that is no incident; nothing for other causes.
fn passing(cause: &RootCause, clue: &Clue<'_>, course: Course, contrast: Contrast<'_>) -> Option<String> {
    let (shift, baseline) = (clue.change.shift()?, contrast.baseline);
    let is_brief = |ns: &u64| *ns <= BRIEF_NS && baseline != Baseline::Reference;
    if let Some(ns) = course.lasted_ns.filter(|ns| course.is_from_the_start && (course.fades || is_brief(ns))) {
        let fell = explain::fallen(&cause.reason, shift, baseline);
        return Some(format!("a warm-up, over after {}: {fell}", show_duration(ns)));
    }
    if let Some(ns) = course.warm_up_ns.filter(|ns| *ns <= BRIEF_NS) {
        return Some(format!("a warm-up of new instances, over after {}: {}", show_duration(ns), cause.reason));
    }
    // Such bursts come now and then in most traffic, so that others may follow the one that was compared.
    let (now, normal) = (contrast.now.traces, contrast.normal.traces);
    let (length, since) = (now.end_ns.saturating_sub(now.start_ns), normal.end_ns.saturating_sub(now.end_ns));
    let burst = Some(length).filter(|_| baseline == Baseline::Period && since > length);
    // A short test may show a regression in less than a second, so only a stall is excused there too.
    let stall = course.lasted_ns.filter(|ns| course.is_stall && *ns < MIN_INCIDENT_NS);
    let ns = [course.lasted_ns, burst].into_iter().flatten().find(is_brief).or(stall)?;
    let is_mild = !shift.harm().reaches(MEDIUM_SLOWDOWN) || ns < MIN_INCIDENT_NS;
    is_mild.then(|| format!("a brief slowdown, over after {}: {}", show_duration(ns), cause.reason))
}

pub(super) fn comparison(Contrast { normal, now, baseline }: Contrast<'_>) -> Comparison {
    // Peers are in the same traces.
    let normal = if baseline == Baseline::Peers { now } else { normal };
    let searched = !matches!(baseline, Baseline::Reference | Baseline::Incident);
    Comparison { reference: normal.traces, suspect: now.traces, searched, new: now.new_calls(normal) }
}
