//! Root causes of traces that no single store has: each part answers questions, and a sample adds the details.

use super::calls::Calls;
use super::calls::setting::Setting;
use super::census::{Answer, Asked, Census, Compared, Poll, Sides};
use super::{Traffic, add_differences, change_point, name_examples, unaided};
use crate::calls::Family;
use crate::outcome::Analysis;
use crate::store::SpanStore;
use serde::{Deserialize, Serialize};

/// What each part is asked.
#[derive(Serialize, Deserialize)]
#[doc(hidden)]
pub struct Question {
    /// Whether it is for the reference, or for the traces to explain.
    pub is_reference: bool,
    asked: Asked,
    /// Nothing while it is asked for.
    setting: Option<Setting>,
}

impl Question {
    /// For one of so many `parts` into which a hash divides the traces.
    #[doc(hidden)]
    pub fn answer(&self, mut part: SpanStore, parts: usize) -> Answer {
        with_census(&mut part, self.setting.as_ref(), |census| census.answer(&self.asked, parts))
    }
}

/// Gets the merged answers of all parts.
type Ask<'a, E> = &'a mut dyn FnMut(Question) -> Result<Answer, E>;

/// The counts of all parts.
#[derive(Serialize, Deserialize)]
#[doc(hidden)]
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
    #[doc(hidden)]
    pub fn new<E>(has_reference: bool, ask: Ask<'_, E>) -> Result<Self, E> {
        if !has_reference {
            let (search, setting) = polled(false, ask, unaided::search)?;
            return Ok(Self { basis: Basis::Unaided(search), setting });
        }
        let all = |poll: &mut Poll<'_, E>| {
            let [_, all] = poll.compared(vec![Sides::All])?.pop().map(|all| all.counted.traffic).unwrap_or_default();
            Ok(all)
        };
        let with_incidents =
            |poll: &mut Poll<'_, E>| Ok((all(poll)?, change_point::find(&poll.survey(None, false)?, poll)?));
        let (normal, _) = polled(true, ask, all)?;
        let ((now, incidents), setting) = polled(false, ask, with_incidents)?;
        Ok(Self { basis: Basis::Reference(Box::new([normal, now]), incidents), setting })
    }

    /// Like [`compare`](super::compare). What spans add to the counts is taken from a sample of the traces to explain.
    #[doc(hidden)]
    pub fn compare(&self, mut sample: SpanStore, analysis: &mut Analysis) {
        with_census(&mut sample, Some(&self.setting), |census| match &self.basis {
            Basis::Reference(sides, incidents) => add_differences(census, sides.each_ref(), incidents, analysis),
            Basis::Unaided(search) => unaided::add_causes(search, census, analysis),
        });
        name_examples(&sample, analysis);
    }
}

/// Asks for the setting of one side, and then lets a search ask.
fn polled<T, E>(
    is_reference: bool,
    ask: Ask<'_, E>,
    search: impl FnOnce(&mut Poll<'_, E>) -> Result<T, E>,
) -> Result<(T, Setting), E> {
    let mut first = ask(Question { is_reference, asked: Asked::Setting, setting: None })?;
    let setting = std::mem::take(&mut first.setting);
    // The instances of a service may all be in different parts.
    let processes = setting.processes.iter();
    first.survey.has_peers = processes.clone().zip(processes.skip(1)).any(|(one, next)| one.service == next.service);
    let mut first = Some(first);
    let ask =
        &mut |asked| match first.take_if(|_| matches!(asked, Asked::Survey { beside: None, without_failed: false })) {
            Some(known) => Ok(known),
            None => ask(Question { is_reference, asked, setting: Some(setting.clone()) }),
        };
    Ok((search(&mut Poll { ask, has_weights: setting.has_weights })?, setting))
}

fn with_census<T>(store: &mut SpanStore, setting: Option<&Setting>, look: impl FnOnce(&Census<'_>) -> T) -> T {
    let known = setting.map(|setting| setting.in_store(store));
    let family = Family::new(store);
    let calls = Calls::within(store, &family, known.as_ref());
    look(&Census { calls: &calls, starts: &calls.starts() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::statistics::mixed;
    use crate::store::{NewSpan, StoreBuilder};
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
            let Ok(counts) = Counts::new::<Infallible>(false, &mut |question| {
                let mut sum = Answer::default();
                for part in &parts {
                    sum.merge(question.answer(part.clone(), parts.len()));
                    assert!(!sum.fit(u64::MAX));
                }
                Ok(sum)
            });
            counts.compare(all, &mut merged);
            assert_eq!((merged.root_causes, merged.compared), (whole.root_causes, whole.compared));
        }
    }
}
