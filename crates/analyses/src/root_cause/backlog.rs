//! Why messages queue up. A backlog grows while more jobs arrive than the consumers complete, so one of three numbers has changed:
//!
//! | what changed | the cause |
//! |---|---|
//! | jobs per second | the producer |
//! | the time of one job | the consumer, or what it waits for |
//! | the number of consumers | the instance that is gone |
//!
//! The waits alone would blame the wrong instance: only those that are left have any jobs, and all of these are late.

use super::calls::Calls;
use super::clue::{Change, Clue};
use super::contrast::Contrast;
use super::evidence::load;
use super::measures::point::Role;
use super::measures::timing::{End, Place};
use super::share::Share;
use super::significance::MIN_REQUESTS;
use super::traffic::Traffic;
use crate::change::{CRITICAL_SLOWDOWN, NOTICEABLE_SLOWDOWN};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// An idle consumer would have taken one of so many late jobs in a row.
const MIN_MISSED_JOBS: usize = 4 * MIN_REQUESTS;
/// The consumers at some time are those of at least so many jobs.
const MIN_JOBS_FOR_CONSUMERS: usize = 100;

/// The numbers of a queue, each normally and now.
#[derive(Clone)]
pub(super) struct Backlog {
    /// Nothing if there are too few traces to measure a rate.
    pub arrivals: Option<Arrivals>,
    /// The mean, on which it depends how many jobs the consumers complete.
    pub job_ms: [f64; 2],
    pub consumers: Consumers,
    /// When the jobs became slower, if they did.
    slower_since_ns: Option<u64>,
    /// Whether the wait is one that a busy queue has now and then.
    is_mild: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Arrivals {
    pub per_second: [f64; 2],
    /// The number of requests that sent them now. The jobs of one request come together.
    requests: u64,
}

#[derive(Clone)]
pub(super) struct Consumers {
    pub counts: [usize; 2],
    /// The instances that are gone. Their names are unknown if the others have new names too.
    pub lost: Vec<String>,
    /// The end of their last job, if the traces have it.
    pub lost_at_ns: Option<u64>,
}

/// The number that has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Imbalance {
    MoreJobs,
    SlowerJobs,
    FewerConsumers,
}

struct Job<'a> {
    instance: &'a str,
    start_ns: u64,
    end_ns: u64,
    is_late: bool,
}

impl Backlog {
    /// Nothing unless the clue says that messages wait longer than at another time.
    pub(super) fn new(calls: &Calls<'_>, contrast: Contrast<'_>, clue: &Clue<'_>) -> Option<Self> {
        let Change::Timing(place @ Place::Gap { service, operation, is_message: true, .. }, shift) = &clue.change
        else {
            return None;
        };
        // The nodes of a cluster do not share a queue.
        if !contrast.is_over_time() || contrast.is_cluster(service) {
            return None;
        }

        let handlers = calls.classes.select(calls.store, |span| {
            span.service_text() == service && calls.names.text(calls.names.work(span)) == operation
        });
        let exported = handlers.filter(|span| !calls.watermark.precedes(*span));
        let mut jobs = Vec::from_iter(exported.filter_map(|span| {
            let is_late = shift.calls.is_slow(calls.message(span)?.wait as f64 / 1e6);
            let (_, instance) = span.process();
            Some(Job { instance: calls.store.text(instance), start_ns: span.start(), end_ns: span.end(), is_late })
        }));
        jobs.order_by_number(|job| job.start_ns);

        let job_ms = |traffic: &Traffic| {
            let (handler, _) = traffic.operations_of(service).find(|(of, _)| of.name == *operation)?;
            let all_ms = traffic.runs.get(handler)?.durations.ascending_ms();
            Some(all_ms.iter().sum::<f64>() / all_ms.len().max(1) as f64)
        };
        let usual =
            contrast.normal.timings.get(*place)?.at(End::Worker).filter(|(_, jobs)| jobs.requests() >= MIN_REQUESTS);
        let of_reference = contrast.has_reference().then(|| usual.map(|(instance, _)| instance).collect());
        let job_ms = [job_ms(contrast.normal)?, job_ms(contrast.now)?];
        let [usual_wait_ms, wait_ms] = shift.calls.p95;
        Some(Self {
            arrivals: Arrivals::of(contrast, [service, operation]),
            job_ms,
            consumers: Consumers::of(&jobs, of_reference)?,
            slower_since_ns: slower_since(&jobs, job_ms),
            is_mild: wait_ms < CRITICAL_SLOWDOWN * (usual_wait_ms + job_ms[0])
                && shift.calls.medians[1] < CRITICAL_SLOWDOWN * usual_wait_ms + job_ms[0],
        })
    }

    /// Whether the busiest period of a steady queue could look like this: jobs came close together, and nothing else changed.
    pub(super) fn may_be_chance(&self) -> bool {
        self.is_mild && matches!(self.imbalance(), None | Some(Imbalance::MoreJobs))
    }

    /// When the number changed, if the jobs show that. The waits follow later, and may have been long before by chance.
    pub(super) fn onset_ns(&self) -> Option<u64> {
        match self.imbalance()? {
            Imbalance::MoreJobs => None,
            Imbalance::SlowerJobs => self.slower_since_ns,
            Imbalance::FewerConsumers => self.consumers.lost_at_ns,
        }
    }

    /// Nothing if all three numbers are as usual, as when a broker delays messages.
    pub(super) fn imbalance(&self) -> Option<Imbalance> {
        let factor = |[before, now]: [f64; 2]| Some(now / before).filter(|factor| *factor >= NOTICEABLE_SLOWDOWN);
        // The other two numbers vary, and may have risen as well. But only this one is a fault in itself.
        let [usual, left] = self.consumers.counts;
        if left < usual {
            return Some(Imbalance::FewerConsumers);
        }

        let changes = [
            (Imbalance::MoreJobs, self.arrivals.filter(Arrivals::have_risen).and_then(|of| factor(of.per_second))),
            (Imbalance::SlowerJobs, factor(self.job_ms)),
        ];

        let changed = changes.into_iter().filter_map(|(imbalance, factor)| Some((imbalance, factor?)));
        changed.max_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(imbalance, _)| imbalance)
    }
}

impl Arrivals {
    /// The messages are counted where they are sent, since those in the backlog have no handler yet.
    fn of(Contrast { normal, now, .. }: Contrast<'_>, handler: [&String; 2]) -> Option<Self> {
        let points = normal.points.iter().chain(&now.points);
        let senders: BTreeSet<_> = points
            .filter(|(point, reached)| reached.role == Role::Message && point.after.each_ref() == handler)
            .map(|(point, _)| &point.of)
            .collect();

        let sent = |traffic: &Traffic| {
            let spans = senders.iter().filter_map(|sender| traffic.failures.get(*sender));
            spans.fold(Share::default(), |sum, spans| sum.plus(spans.share))
        };
        let per_second = |traffic: &Traffic| {
            let share = sent(traffic).all as f64 / traffic.arrivals.spans as f64;
            Some(load::rate(traffic, 0.5)? * share).filter(|rate| *rate > 0.0)
        };
        let requests = sent(now).requests.min(now.traces.traces);
        Some(Self { per_second: [per_second(normal)?, per_second(now)?], requests })
    }

    /// Whether there are more than a Poisson process with the usual rate would bring, by three standard deviations.
    fn have_risen(&self) -> bool {
        let [usual, present] = self.per_second;
        let expected = self.requests as f64 * usual / present;
        self.requests as f64 > expected + 3.0 * expected.sqrt()
    }
}

impl Consumers {
    /// `jobs` are in order of time. Nothing if none of them is late.
    fn of(jobs: &[Job<'_>], of_reference: Option<BTreeSet<&str>>) -> Option<Self> {
        let absence = longest_absence(jobs);
        let backlog = jobs.iter().position(|job| job.is_late)?..jobs.iter().rposition(|job| job.is_late)? + 1;
        let period = absence.clone().unwrap_or(backlog);

        let earlier = &jobs[period.start.saturating_sub(MIN_JOBS_FOR_CONSUMERS)..period.start];
        let present = instances(&jobs[period]);
        let usual = match of_reference {
            Some(usual) if absence.is_none() => usual,
            _ if absence.is_none() && earlier.len() < MIN_JOBS_FOR_CONSUMERS => present.clone(),
            _ => instances(earlier),
        };

        let is_named = present.is_subset(&usual);
        let lost: Vec<String> =
            usual.difference(&present).filter(|_| is_named).map(|name| (*name).to_owned()).collect();
        let last_job = earlier.iter().rfind(|job| lost.iter().any(|name| name == job.instance));
        Some(Self { counts: [usual.len().max(1), present.len()], lost, lost_at_ns: last_job.map(|job| job.end_ns) })
    }
}

/// The start of the run of jobs in which the slow ones outnumber the others most (Kadane's algorithm).
fn slower_since(jobs: &[Job<'_>], [usual_ms, slow_ms]: [f64; 2]) -> Option<u64> {
    let slow_from_ns = ((usual_ms * slow_ms).sqrt() * 1e6) as u64;
    let (mut lead, mut start) = (0, 0);
    let (mut greatest_lead, mut since_ns) = (0, None);
    for job in jobs {
        if lead <= 0 {
            (lead, start) = (0, job.start_ns);
        }
        lead += if job.end_ns.saturating_sub(job.start_ns) > slow_from_ns { 1 } else { -1 };
        if lead > greatest_lead {
            (greatest_lead, since_ns) = (lead, Some(start));
        }
    }
    since_ns
}

fn instances<'a>(jobs: &[Job<'a>]) -> BTreeSet<&'a str> {
    jobs.iter().map(|job| job.instance).collect()
}

/// The positions after a job of some instance and before its next one, between which most late jobs went to the others.
fn longest_absence(jobs: &[Job<'_>]) -> Option<Range<usize>> {
    let mut late_before = vec![0];
    let mut absent_since: BTreeMap<&str, usize> = BTreeMap::new();
    let mut absences = Vec::new();
    for (at, job) in jobs.iter().enumerate() {
        late_before.push(late_before[at] + usize::from(job.is_late));
        absences.extend(absent_since.insert(job.instance, at + 1).map(|since| since..at));
    }

    // Among more consumers, each has its turn less often.
    let least = MIN_MISSED_JOBS * absent_since.len().div_ceil(2);
    absences.extend(absent_since.into_values().map(|since| since..jobs.len()));
    let missed = |absence: &Range<usize>| late_before[absence.end] - late_before[absence.start];
    absences.into_iter().filter(|absence| missed(absence) >= least).max_by_key(missed)
}
