//! What the report says of the causes of one or several comparisons: each cause once, what lasts before what is over, and a
//! warm-up not as an incident.

use super::backlog::{Backlog, Imbalance};
use super::calls::Calls;
use super::cause::{BlameShift, Cause, Passing, Remark, Trend};
use super::clue::{Change, Clue, Scope};
use super::contrast::{Baseline, Contrast, Explained};
use super::evidence::release::Release;
use super::explain::attribution::{Attribution, Inquiry};
use super::explain::course::Course;
use super::explain::sightings::Sightings;
use super::explain::{details, footprint, impact, incident};
use super::measures::timing::{End, Place};
use super::rules::Rule;
use super::significance::MIN_REQUESTS;
use super::suspect::Reach;
use super::{MAX_CAUSES, causes, finding, monotonic, score};
use crate::change::{HIGH_SLOWDOWN, MEDIUM_SLOWDOWN, Slowdown};
use causet_checkers::order::Sort;
use causet_report::outcome::{Analysis, Comparison, Confidence, Finding};
use causet_traces::calls::Operation;
use std::cell::LazyCell;

/// A cause, with what decides its place among those of other comparisons.
struct Told<'a> {
    cause: Cause<'a>,
    /// The service whose spans show it.
    seen_in: String,
}

/// What comes before the score in the order of causes; the first is the highest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Standing {
    Likely,
    /// It is over while something else lasts, or it was there before a severe incident began.
    Superseded,
    Unlikely,
}

/// The results of the comparisons so far.
#[derive(Default)]
pub(super) struct Conclusion<'a> {
    explained: Explained,
    told: Vec<Told<'a>>,
    passing: Vec<Finding>,
    /// The change that decides the verdict, whatever its rank.
    most_severe: Option<Cause<'a>>,
}

impl<'a> Conclusion<'a> {
    pub(super) fn new(explained: Explained) -> Self {
        Self { explained, ..Self::default() }
    }

    /// Adds the causes of a comparison that are not known from a more reliable one. `is_now` selects the traces to explain, and
    /// `is_wanted` the causes. `release` began with these traces.
    pub(super) fn add(
        &mut self,
        calls: &Calls<'_>,
        (contrast, reach): (Contrast<'a>, Reach),
        mut release: Option<Release<'_>>,
        is_now: impl Fn(usize) -> bool,
        is_wanted: impl Fn(&Clue<'_>) -> bool,
    ) {
        let usual = if contrast.baseline == Baseline::Peers { contrast.now } else { contrast.normal };
        let bad = LazyCell::new(|| impact::bad_traces(calls, usual, &is_now));
        let known = self.told.len();
        let mut harmless: Vec<String> = Vec::new();

        let suspects = &score::weigh(contrast);
        let ranked = causes::among(contrast, suspects).into_iter().map(|cause| (cause, true));
        let unranked = causes::unranked(contrast, suspects).into_iter().map(|cause| (cause, false));
        for (mut cause, is_ranked) in ranked.chain(unranked) {
            let clue = &cause.story.clue.clone();
            if !is_ranked && self.covers(&cause) || !is_wanted(clue) || self.has_callee(known, &cause) {
                continue;
            }
            if self.has_backlog(known, clue) {
                continue;
            }
            cause.facts.reach = reach;

            let sightings = &Sightings::new(calls, clue, &is_now);
            let course =
                Course::new(sightings, &clue.change).filter(|_| self.explained != Explained::SelectionAmongOthers);
            if !(is_ranked && cause.is_likely()) && is_echo(clue, course, &harmless) {
                continue;
            }

            let separators = &sightings.separators(calls, course.map_or(0, |course| course.start_ns));
            let inquiry = Inquiry { calls, contrast, clue, sightings, suspects, course, separators };
            let attribution = cause.location.is_none().then(|| inquiry.attribution()).flatten();
            if matches!(attribution, Some(Attribution::Clients)) {
                continue;
            }
            details::describe(&mut cause, &inquiry, &is_now);

            if let Some(passing) = incident::passing(&cause.story, course) {
                harmless.push(cause.service.clone());
                // Beside a reference, it is judged again as a part of the whole input.
                if is_ranked
                    && contrast.baseline != Baseline::Incident
                    && !incident::precedes_failures(contrast, passing)
                {
                    self.add_passing(cause, passing);
                }
                continue;
            }
            if let Some(course) = course {
                incident::date(&mut cause, course);
                incident::date_back(&mut cause, calls, &is_now);
            }
            impact::complete(&mut cause, clue, calls, &bad, sightings);

            let seen_in = cause.service.clone();
            if let Some(Attribution::Other { service, shift }) = attribution {
                cause.shift_blame(service, shift);
            } else if let Some(backlog) = Backlog::new(calls, contrast, clue).filter(|_| cause.location.is_none()) {
                blame_backlog(&mut cause, backlog);
            }
            if cause.is_likely() {
                footprint::add(&mut cause, calls, sightings);
            }
            if let Some(release) = release.take().filter(|_| cause.is_likely() && cause.location.is_none()) {
                blame_release(&mut cause, release);
            }

            if contrast.baseline == Baseline::Reference {
                cause.describe_as(self.explained);
            }

            if !self.covers(&cause) {
                self.most_severe = Some(cause.clone());
            }
            // If the ranked causes were all dismissed, an unranked one takes their place.
            if is_ranked || self.told.is_empty() {
                self.tell_once(known, Told { cause, seen_in });
            }
        }

        if contrast.baseline == Baseline::Reference && self.told.is_empty() && harmless.is_empty() {
            let mut outliers = causes::outliers(contrast, suspects);
            outliers.iter_mut().for_each(|cause| cause.describe_as(self.explained));
            self.told.extend(outliers.map(|cause| Told { seen_in: cause.service.clone(), cause }));
        }
    }

    fn covers(&self, cause: &Cause<'_>) -> bool {
        cause.severity() <= self.most_severe.as_ref().and_then(Cause::severity)
    }

    /// An instance that only ran during an incident differs from the others in its calls to one of the first `known` causes.
    fn has_callee(&self, known: usize, Cause { story, .. }: &Cause<'_>) -> bool {
        let is_known = |callee: &str| self.told[..known].iter().any(|told| told.cause.service == callee);
        story.clue.scope != Scope::All
            && story.clue.callee(story.contrast.now).is_some_and(is_known)
            && Rule::KnownCallee.applies_to(story.clue.service)
    }

    /// The consumers that are left in a backlog differ from their peers and from their past, but are not its cause.
    fn has_backlog(&self, known: usize, clue: &Clue<'_>) -> bool {
        let mut backlogs =
            self.told[..known].iter().filter(|told| told.cause.is_likely() && told.cause.story.backlog.is_some());
        clue.scope != Scope::All && backlogs.any(|told| told.cause.change().queue() == clue.change.queue())
    }

    fn add_passing(&mut self, mut cause: Cause<'_>, passing: Passing) {
        if self.passing.iter().all(|known| known.span.service != cause.service) {
            cause.story.trend =
                if matches!(passing, Passing::WarmUp { .. } | Passing::SpeedUp) { Trend::Fell } else { Trend::Rose };
            self.passing.push(finding::passing(&Cause { second: None, ..cause }, passing));
        }
    }

    /// Adds a cause, unless it is among the first `known` ones, which are those of earlier comparisons.
    fn tell_once(&mut self, known: usize, new: Told<'a>) {
        match self.told[..known].iter_mut().find(|known| known.is_same(&new)) {
            // A mere symptom in one period says nothing about another one.
            Some(known) if !known.cause.is_likely() && new.cause.is_likely() => *known = new,
            Some(Told { cause: known, .. }) => {
                // After a restart, the new instance differs from the old one, and the new period from the old one.
                let instance = new.cause.instance.filter(|_| known.service == new.cause.service);
                known.instance = known.instance.take().or(instance);
                if new.cause.facts.score() > known.facts.score() {
                    known.facts = new.cause.facts;
                }
            }
            None => self.told.push(new),
        }
    }

    fn standing(&self, told: &Told<'_>) -> Standing {
        let is_superseded =
            || self.told.iter().any(|other| other.supersedes(told)) && Rule::Superseded.applies_to(&told.cause.service);
        match told.cause.confidence {
            Confidence::Low => Standing::Unlikely,
            _ if is_superseded() => Standing::Superseded,
            _ => Standing::Likely,
        }
    }

    /// Takes the causes, in the order of their standing and then of their scores.
    fn ranked(&mut self) -> Vec<Cause<'a>> {
        for at in 0..self.told.len() {
            let is_explained = self.told.iter().any(|other| other.cause.holds_up(&self.told[at].cause));
            if is_explained && Rule::HeldUp.applies_to(&self.told[at].cause.service) {
                self.told[at].cause.confidence = Confidence::Low;
            }
        }

        let standings: Vec<Standing> = self.told.iter().map(|told| self.standing(told)).collect();
        let mut all: Vec<(Standing, Told<'a>)> = standings.into_iter().zip(self.told.drain(..)).collect();
        let score = |told: &Told<'_>| told.cause.facts.rounded_score();
        all.order_by(|(a_standing, a), (b_standing, b)| {
            a_standing.cmp(b_standing).then(score(b).total_cmp(&score(a))).then(a.is_over().cmp(&b.is_over()))
        });

        let mut above = None;
        for equals in all.chunk_by_mut(|(one, _), (next, _)| one == next) {
            equals.iter_mut().for_each(|(_, told)| told.cause.facts.outranked_by = above);
            above = equals.last().map(|(_, told)| told.cause.facts.score());
        }
        all.into_iter().map(|(_, told)| told.cause).collect()
    }

    /// Ranks the causes. The report describes the comparison of the first one.
    pub(super) fn write(mut self, analysis: &mut Analysis) {
        let mut causes: Vec<Cause<'a>> = Vec::new();
        for mut cause in self.ranked() {
            if !causes.is_empty() {
                cause.confidence = cause.confidence.min(Confidence::Medium);
            }
            let repeats = |known: &Cause<'_>| known.has_suspect_of(&cause) && !known.is_other_incident(&cause);
            if causes.len() < MAX_CAUSES && !causes.iter().any(repeats) {
                causes.push(cause);
            }
        }
        analysis.compared = causes.first().map(|first| comparison(first.story.contrast));

        if let Some(change) = self.most_severe {
            monotonic::keep_most_severe(&mut causes, change);
        }
        analysis.findings.extend(finding::findings(&causes));
        analysis.findings.extend(self.passing);
        analysis.root_causes = finding::reported(&causes);
        analysis.affected = causes.first().and_then(|first| {
            Some(causet_report::outcome::AffectedTraces { impact: first.impact.clone()?, ids: first.affected.clone() })
        });
    }
}

impl Told<'_> {
    fn baseline(&self) -> Baseline {
        self.cause.story.contrast.baseline
    }

    /// The operation that fails, if it is about errors.
    fn failing(&self) -> Option<&Operation<String>> {
        if let Change::Failures(of, _) = self.cause.change() { Some(of) } else { None }
    }

    fn is_error(&self) -> bool {
        self.failing().is_some()
    }

    /// Whether these are errors that requests also have outside of an incident.
    fn is_chronic(&self) -> bool {
        self.baseline() == Baseline::Successes
    }

    fn is_over(&self) -> bool {
        self.cause.lasted_ns.is_some()
    }

    /// Whether these are the errors of a handful of requests. Their share of a rare operation may be large.
    fn is_rare(&self) -> bool {
        matches!(self.cause.change(), Change::Failures(_, [_, now]) if now.affected_requests < MIN_REQUESTS as u64)
    }

    /// Whether this is the present incident, and the other is not.
    fn supersedes(&self, other: &Self) -> bool {
        !self.is_over()
            && (other.is_over() && self.harms_requests()
                || other.is_chronic() && self.slows_requests(HIGH_SLOWDOWN) && self.baseline() == Baseline::Period
                || other.is_rare()
                    && !self.is_rare()
                    && self.cause.is_likely()
                    && (self.is_error() || self.slows_requests(HIGH_SLOWDOWN)))
    }

    fn harms_requests(&self) -> bool {
        match self.cause.change().shift() {
            Some(_) => self.slows_requests(MEDIUM_SLOWDOWN),
            None => self.cause.is_likely() && !self.is_rare(),
        }
    }

    fn slows_requests(&self, factor: f64) -> bool {
        self.cause.is_likely() && self.cause.change().shift().is_some_and(|shift| shift.harm().reaches(factor))
    }

    /// Whether another comparison has only found this cause again.
    fn is_same(&self, new: &Self) -> bool {
        let (known, other) = (&self.cause, &new.cause);
        if known.location.is_some() || other.location.is_some() {
            return known.host() == other.host() && known.instance == other.instance;
        }

        if known.service == other.service && known.is_other_incident(other) {
            return false;
        }

        // What explains a queue says nothing about the errors of its service.
        let is_explained = self.seen_in != known.service && self.seen_in == new.seen_in;
        if is_explained && (self.is_error() || !new.is_error()) && Rule::SameQueue.applies_to(&other.service) {
            return true;
        }

        // The whole input dilutes the errors of an incident, and successes have no past. Both may blame the other end of a call.
        let [part, whole] = [known, other].map(|cause| cause.story.contrast.now.traces);
        let is_diluted =
            other.story.contrast.has_reference() && whole.start_ns <= part.start_ns && part.end_ns <= whole.end_ns;
        let is_same_link = self.failing().zip(new.failing()).is_some_and(|(one, next)| {
            one == next || !one.peer.is_empty() && (&one.service, &one.peer) == (&next.service, &next.peer)
        });
        let blames_other_end = is_same_link && other.instance.is_none() && known.service != other.service;
        if (is_diluted || new.is_chronic()) && blames_other_end && Rule::SameErrors.applies_to(&other.service) {
            return true;
        }

        let [known_ms, other_ms] =
            [known, other].map(|cause| cause.change().shift().map(|shift| shift.calls.telling.1[1]));
        let is_as_slow =
            known_ms.zip(other_ms).is_none_or(|(a, b)| !Slowdown::of_ms([a.min(b), a.max(b)]).reaches(MEDIUM_SLOWDOWN));
        let is_one_change = known.instance.is_none() && known.operation == other.operation && is_as_slow;
        known.service == other.service
            && (self.is_error(), known_ms.is_some()) == (new.is_error(), other_ms.is_some())
            && (other.instance.is_none() || known.instance == other.instance || is_one_change)
    }
}

/// Whether a minor change accompanies the harmless ones of some services. A warm-up does not excuse errors that last.
fn is_echo(clue: &Clue<'_>, course: Option<Course>, harmless: &[String]) -> bool {
    let is_near = harmless.iter().any(|service| clue.touches(service));
    let is_over = course.is_some_and(|course| course.lasted_ns.is_some());
    let is_echo = match clue.change {
        Change::Failures(..) => is_near && is_over,
        Change::Timing(..) => is_near || is_over && !harmless.is_empty(),
        _ => is_near,
    };
    is_echo && Rule::Echo.applies_to(clue.service)
}

/// Blames whoever has changed one of the numbers of a queue.
fn blame_backlog(cause: &mut Cause<'_>, backlog: Backlog) {
    let Change::Timing(place @ Place::Gap { .. }, _) = cause.story.clue.change else { return };
    let [producer, consumer] = [End::Caller, End::Worker].map(|end| place.service(end));
    let is_symptom = cause.story.clue.symptom_of.is_some_and(|of| of.service != consumer);
    let is_chosen_period = matches!(cause.story.contrast.baseline, Baseline::Period | Baseline::Incident);

    match backlog.imbalance() {
        _ if is_chosen_period && backlog.may_be_chance() => {
            cause.confidence = Confidence::Low;
        }
        // The other end of the queue is a suspect of its own.
        Some(_) if cause.service != *consumer => cause.confidence = Confidence::Low,
        Some(Imbalance::SlowerJobs) if is_symptom => cause.confidence = Confidence::Low,
        Some(Imbalance::MoreJobs) if producer != consumer => cause.shift_blame(producer.clone(), BlameShift::MoreJobs),
        Some(Imbalance::FewerConsumers) => {
            cause.instance = Some(backlog.consumers.lost.join(", ")).filter(|names| !names.is_empty());
            cause.story.remarks.retain(|remark| !matches!(remark, Remark::ConcentratedOn { .. }));
        }
        _ => {}
    }

    let end_ns = cause.end_ns().unwrap_or(u64::MAX);
    if let Some(onset_ns) = backlog.onset_ns().filter(|onset_ns| *onset_ns < end_ns) {
        cause.story.remarks.retain(|remark| !matches!(remark, Remark::Grows));
        cause.set_period(onset_ns..end_ns);
    }
    cause.story.backlog = Some(backlog);
}

/// Names the release that began with a cause. If it is that of a caller or callee, that service takes the blame.
fn blame_release(cause: &mut Cause<'_>, Release { service, version }: Release<'_>) {
    let (seen_in, version, contrast) = (cause.service.clone(), version.to_owned(), cause.story.contrast);
    if service == seen_in {
        cause.version = Some(version);
    } else if (contrast.calls(service, &seen_in) || contrast.calls(&seen_in, service))
        && Rule::Release.applies_to(service)
    {
        cause.shift_blame(service.to_owned(), BlameShift::Release { version, seen_in });
    }
}

pub(super) fn comparison(Contrast { normal, now, baseline }: Contrast<'_>) -> Comparison {
    // Peers are in the same traces.
    let normal = if baseline == Baseline::Peers { now } else { normal };
    let searched = !matches!(baseline, Baseline::Reference | Baseline::Incident);
    Comparison { reference: normal.traces, suspect: now.traces, searched, new: now.new_calls(normal) }
}
