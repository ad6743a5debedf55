//! Root causes of traces that no single store has: each part is reduced to its steps, these answer questions, and a sample adds the details.

use super::calls::Calls;
use super::calls::setting::Setting;
use super::census::{Answer, Asked, Census, Compared, Poll, Sides};
use super::{Explained, Steps, Traffic, add_differences, change_point, name_examples, unaided};
use causet_report::outcome::Analysis;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};

/// What each part is asked.
#[derive(Serialize, Deserialize)]
pub struct Question {
    /// Whether it is for the reference, or for the traces to explain.
    pub is_reference: bool,
    asked: Asked,
}

impl Setting {
    /// The steps of a part of the traces that this is about.
    pub fn reduce(&self, mut part: SpanStore) -> Steps {
        self.with_calls(&mut part, |calls| Steps::new(calls, |_| true))
    }

    fn with_calls<T>(&self, part: &mut SpanStore, look: impl FnOnce(&Calls<'_>) -> T) -> T {
        let known = self.in_store(part);
        look(&Calls::within(part, &Family::new(part), Some(&known), &foldhash::HashSet::default()))
    }
}

impl Question {
    /// For one of so many `parts` into which a hash divides the traces.
    pub fn answer(&self, part: &Steps, parts: usize) -> Answer {
        Census::of_part(part).answer(&self.asked, parts)
    }
}

/// Gets the merged answers of all parts.
type Ask<'a, E> = &'a mut dyn FnMut(Question) -> Result<Answer, E>;

/// The counts of all parts.
#[derive(Serialize, Deserialize)]
pub struct Counts {
    basis: Basis,
    /// Of the traces to explain.
    setting: Setting,
}

#[derive(Serialize, Deserialize)]
enum Basis {
    /// The reference and the traces to explain, and the incidents among these.
    Reference(Box<[Traffic; 2]>, Vec<Compared>),
    Unaided(unaided::Search),
}

impl Counts {
    pub fn new<E>(setting: Setting, reference: Option<&Setting>, ask: Ask<'_, E>) -> Result<Self, E> {
        let Some(reference) = reference else {
            return Ok(Self { basis: Basis::Unaided(polled(false, &setting, ask, unaided::search)?), setting });
        };
        let all = |poll: &mut Poll<'_, E>| {
            let [_, all] = poll.compared(vec![Sides::All])?.pop().map(|all| all.counted.traffic).unwrap_or_default();
            Ok(all)
        };
        let with_incidents =
            |poll: &mut Poll<'_, E>| Ok((all(poll)?, change_point::find(&poll.survey(None, false)?, poll)?));
        let normal = polled(true, reference, ask, all)?;
        let (now, incidents) = polled(false, &setting, ask, with_incidents)?;
        Ok(Self { basis: Basis::Reference(Box::new([normal, now]), incidents), setting })
    }

    /// Like [`compare`](super::compare). What spans add to the counts is taken from a sample of the traces to explain.
    pub fn compare(&self, mut sample: SpanStore, explained: Explained, analysis: &mut Analysis) {
        self.setting.with_calls(&mut sample, |calls| {
            let roots = Steps::new(calls, |_| false);
            let census = &Census::of_part(&roots);
            match &self.basis {
                Basis::Reference(sides, incidents) => {
                    add_differences(calls, census, sides.each_ref(), incidents, explained, analysis);
                }
                Basis::Unaided(search) => unaided::add_causes(search, calls, census, analysis),
            }
        });
        name_examples(&sample, analysis);
    }
}

/// Lets a search ask one side.
fn polled<T, E>(
    is_reference: bool,
    setting: &Setting,
    ask: Ask<'_, E>,
    search: impl FnOnce(&mut Poll<'_, E>) -> Result<T, E>,
) -> Result<T, E> {
    search(&mut Poll { ask: &mut |asked| ask(Question { is_reference, asked }), has_weights: setting.has_weights })
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::statistics::mixed;
    use causet_traces::store::{NewSpan, StoreBuilder};
    use std::convert::Infallible;

    /// More than are drawn for the timeline, and than are looked at of one kind.
    const REQUESTS: u64 = 18_000;

    /// The requests of a part. `pay` is slow for a while, `mail` fails for a share of its requests, and `find` has a slow tail.
    fn requests(failing_percent: u64, is_part: impl Fn(u64) -> bool) -> SpanStore {
        let mut builder = StoreBuilder::new();
        let services = ["pay", "mail", "find"].map(|name| builder.resource_of(&[("service.name", name)]));
        for trace in (1..=REQUESTS).filter(|trace| is_part(*trace)) {
            let (start, chance) = (1_700_000_000_000_000_000 + trace * 1_000_000_000, mixed(trace) % 100);
            let (service, ms) = match trace % 10 {
                0 => (0, if (8000..11_000).contains(&trace) { 900 } else { 10 }),
                1 | 2 => (2, if chance < 15 { 500 } else { 10 }),
                _ => (1, 10),
            };
            let end = start + (ms + trace % 3) * 1_000_000;
            let status_code = if service == 1 && chance < failing_percent { 2 } else { 0 };
            let span = NewSpan { trace_id: trace.into(), id: 1, start, end, status_code, ..NewSpan::default() };
            builder.span(NewSpan { resource: services[service], ..span });
        }
        builder.finish()
    }

    #[test]
    fn the_answers_of_parts_give_the_causes_of_the_whole() {
        // If most requests fail, the period is searched again without them.
        for failing_percent in [10, 95] {
            let (all, [mut whole, mut merged]) = (requests(failing_percent, |_| true), <[Analysis; 2]>::default());
            crate::root_cause::compare(&all, &Family::new(&all), None, &mut whole);
            let services: Vec<&str> = whole.root_causes.iter().map(|cause| &*cause.service).collect();
            assert!(["pay", "mail", "find"].iter().all(|service| services.contains(service)), "{services:?}");

            let parts = [0, 1, 2].map(|part| requests(failing_percent, |trace| mixed(!trace) % 3 == part));
            let mut setting = Setting::default();
            parts.iter().for_each(|part| setting.merge(Setting::new(part, &Family::new(part))));
            let parts = parts.map(|part| setting.reduce(part));
            let Ok(counts) = Counts::new::<Infallible>(setting, None, &mut |question| {
                let mut sum = Answer::default();
                for part in &parts {
                    sum.merge(question.answer(part, parts.len()));
                    assert!(!sum.fit(u64::MAX));
                }
                Ok(sum)
            });
            counts.compare(all, Explained::Input, &mut merged);
            assert_eq!((merged.root_causes, merged.compared), (whole.root_causes, whole.compared));
        }
    }
}
