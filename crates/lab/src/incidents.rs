//! Measures the accuracy of the root-cause analysis on labeled incidents: traces of a normal and of a faulty period,
//! with the known cause.

use causet_analyses::root_cause::{Traffic, compare, scores, search, suspects};
use causet_report::outcome::{Analysis, RootCause};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// The description of an incident, from `cases.json`.
#[derive(Clone, Debug, Deserialize)]
pub struct RecordedIncident {
    /// The file with the traces, relative to the folder.
    pub file: String,
    /// The name of the observed system.
    pub system: String,
    /// The start (included) and end (excluded) of the incident. All traces that start at other times are normal.
    pub window_ns: [u64; 2],
}

/// The known cause of an incident, from `labels.json`.
#[derive(Clone, Debug, Deserialize)]
pub struct Label {
    /// The faulty service.
    pub service: String,
    /// The kind of fault.
    pub fault: String,
    /// Whether the fault is visible in the traces.
    #[serde(default = "yes")]
    pub core: bool,
}

fn yes() -> bool {
    true
}

/// The result of the analysis for one incident.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Placing {
    /// The rank of the faulty service, from 1; services with equal scores share their mean rank.
    pub place: f64,
    /// Whether the faulty service is reported as the first suspect, and not only ranked first.
    pub reported: bool,
    /// Whether it is also reported first without a reference.
    pub searched: bool,
    /// The number of periods before and after the incident that were searched for another one.
    pub quiet: u64,
    /// The number of these periods that had a suspect: false positives, or incidents that nobody labeled.
    pub quiet_alarms: u64,
    /// The number of searches in these periods with their traces in random order.
    pub shuffled: u64,
    /// The number of these searches that reported a suspect: false positives.
    pub shuffled_alarms: u64,
    /// The number of comparisons between two random halves of the normal traces.
    pub halves: u64,
    /// The number of these comparisons that reported a suspect: false positives.
    pub alarms: u64,
    /// With a random half of the traces of both periods: how often the faulty service was ranked first, from 0 to 1.
    pub thinned: f64,
}

/// Minimum number of traces of a period that is searched: half of them must be a sample of normal operation.
const SEARCHED: usize = 60;
/// How often the traces of an incident are split into random halves, and those of a normal period are shuffled.
const HALVES: u64 = 10;

impl RecordedIncident {
    /// The suspects of an incident.
    pub fn suspects(&self, store: &SpanStore) -> Vec<RootCause> {
        let [normal, now] = self.traffic(store, &Family::new(store));
        suspects(&normal, &now)
    }

    /// The normal traces and those of the incident.
    fn traffic(&self, store: &SpanStore, family: &Family) -> [Traffic; 2] {
        let starts = store.trace_starts();
        Traffic::split(store, family, |trace| Some(usize::from(self.is_faulty(starts[trace]))))
    }

    /// The traces before the incident, and those after it, if there are enough to search for another incident.
    pub fn quiet(&self, store: &SpanStore) -> Vec<SpanStore> {
        let starts = store.trace_starts();
        let is_before = |start: &u64| *start < self.window_ns[0];
        let side = |before: bool| {
            let is_there = |trace: usize| {
                let start = starts[trace].filter(|_| !self.is_faulty(starts[trace]));
                start.is_some_and(|start| is_before(&start) == before)
            };
            let traces = (0..starts.len()).filter(|trace| is_there(*trace)).count();
            let keep = || store.iter().map(|span| is_there(span.trace())).collect::<Vec<bool>>();
            (traces >= SEARCHED).then(|| store.select(&keep()))
        };
        [side(true), side(false)].into_iter().flatten().collect()
    }

    fn is_faulty(&self, start: Option<u64>) -> bool {
        let [from, to] = self.window_ns;
        start.is_some_and(|start| (from..to).contains(&start))
    }

    /// Measures the root-cause analysis on an incident.
    pub fn judge(&self, store: &SpanStore, label: &Label) -> Placing {
        let family = Family::new(store);
        let starts = store.trace_starts();
        let [normal, now] = self.traffic(store, &family);
        let services: BTreeSet<&str> = store.resources().iter().map(|resource| store.text(resource.service)).collect();
        let place = |normal: &Traffic, now: &Traffic| {
            let scores = scores(normal, now);
            let score =
                |service: &str| scores.iter().find(|(name, _)| name == service).map_or(0.0, |(_, score)| *score);
            // Peers without spans compete too.
            let mut services = services.clone();
            services.extend(scores.iter().map(|(name, _)| &**name).chain([&*label.service]));
            let scored = || services.iter().filter(|service| !service.is_empty()).map(|service| score(service));
            let faulty = score(&label.service);
            let above = scored().filter(|score| *score > faulty).count() as f64;
            above + f64::midpoint(scored().filter(|score| *score == faulty).count() as f64, 1.0)
        };
        let (mut alarms, mut first) = (0, 0);
        for half in 0..HALVES {
            // Multiplying by an odd constant mixes the bits; one of them splits the traces into random halves.
            let side = |trace: usize| {
                let mixed = (store.traces()[trace] as u64 ^ half).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                (mixed >> 40 & 1) as usize
            };
            let part = |trace: usize| Some(2 * usize::from(self.is_faulty(starts[trace])) + side(trace));
            let [one, other, faulty_one, faulty_other] = Traffic::split(store, &family, part);
            alarms += u64::from(!suspects(&one, &other).is_empty());
            let halves = [(&one, &faulty_one), (&other, &faulty_other)];
            first += halves.iter().filter(|(normal, now)| place(normal, now) == 1.0).count();
        }
        let is_first = |causes: &[RootCause]| causes.first().is_some_and(|cause| cause.service == label.service);
        let quiet = self.quiet(store);
        let shuffled = quiet.iter().flat_map(|quiet| (0..HALVES).map(move |seed| shuffled(quiet, seed)));
        Placing {
            place: place(&normal, &now),
            reported: is_first(&suspects(&normal, &now)),
            searched: is_first(&searched(store)),
            quiet: quiet.len() as u64,
            quiet_alarms: quiet.iter().filter(|quiet| !searched(quiet).is_empty()).count() as u64,
            shuffled: quiet.len() as u64 * HALVES,
            shuffled_alarms: shuffled.filter(|suspects| !suspects.is_empty()).count() as u64,
            halves: HALVES,
            alarms,
            thinned: first as f64 / (2 * HALVES) as f64,
        }
    }
}

/// The suspects that the traces show without a reference.
pub fn searched(store: &SpanStore) -> Vec<RootCause> {
    let mut analysis = Analysis::default();
    compare(store, &Family::new(store), None, &mut analysis);
    analysis.root_causes
}

/// The suspects of a period of the traces in random order. Nothing happens in the course of such traces: every suspect is a false
/// positive.
fn shuffled(store: &SpanStore, seed: u64) -> Vec<RootCause> {
    let order = store.traces().iter().map(|trace| Some(mixed(*trace as u64 ^ mixed((trace >> 64) as u64 ^ seed))));
    search(store, &Family::new(store), &order.collect::<Vec<_>>())
}

/// The accuracy over a set of incidents.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Accuracy {
    /// The number of incidents.
    pub incidents: usize,
    /// The share of incidents with the faulty service among the first 1, 3 and 5.
    pub within: [f64; 3],
    /// The mean of these shares for 1, 2, 3, 4 and 5.
    pub average: f64,
    /// The mean reciprocal rank.
    pub reciprocal: f64,
    /// The share of incidents with the faulty service reported first.
    pub reported: f64,
    /// The share of incidents with the faulty service reported first without a reference.
    pub searched: f64,
    /// The share of other periods that had a suspect without a reference.
    pub quiet_alarms: f64,
    /// The false positive rate without a reference: the same with the traces in random order.
    pub searched_alarms: f64,
    /// The share of incidents with the faulty service first, with a random half of the traces.
    pub thinned: f64,
    /// The false positive rate: the share of comparisons between normal traces that reported a suspect.
    pub alarms: f64,
}

impl Accuracy {
    /// The accuracy over these results; all zeros if there are none.
    pub fn new(placings: &[Placing]) -> Self {
        let incidents = placings.len();
        let mean = |of: &dyn Fn(&Placing) -> f64| placings.iter().map(of).sum::<f64>() / incidents.max(1) as f64;
        let within = |most: f64| mean(&|placing| f64::from(u8::from(placing.place <= most)));
        let sum = |of: fn(&Placing) -> u64| placings.iter().map(of).sum::<u64>();
        let share = |some, all: u64| some as f64 / all.max(1) as f64;
        Self {
            incidents,
            within: [1.0, 3.0, 5.0].map(within),
            average: (1..=5).map(|most| within(f64::from(most))).sum::<f64>() / 5.0,
            reciprocal: mean(&|placing| 1.0 / placing.place.max(1.0)),
            reported: mean(&|placing| f64::from(u8::from(placing.reported))),
            searched: mean(&|placing| f64::from(u8::from(placing.searched))),
            thinned: mean(&|placing| placing.thinned),
            quiet_alarms: share(sum(|placing| placing.quiet_alarms), sum(|placing| placing.quiet)),
            searched_alarms: share(sum(|placing| placing.shuffled_alarms), sum(|placing| placing.shuffled)),
            alarms: share(sum(|placing| placing.alarms), sum(|placing| placing.halves)),
        }
    }

    /// The accuracy overall, by system and by kind of fault; last, the incidents that are hardly visible in traces.
    pub fn table(judged: &[(&RecordedIncident, &Label, Placing)]) -> Vec<(String, Self)> {
        let mut groups: BTreeMap<(u8, String), Vec<Placing>> = BTreeMap::new();
        for (incident, label, placing) in judged {
            let names = match label.core {
                true => vec![(0, "core".to_owned()), (1, incident.system.clone()), (2, label.fault.clone())],
                false => vec![(3, "not core".to_owned())],
            };
            names
                .into_iter()
                .chain([(4, "all".to_owned())])
                .for_each(|name| groups.entry(name).or_default().push(*placing));
        }
        groups.into_iter().map(|((_, name), placings)| (name, Self::new(&placings))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accuracy_counts_places() {
        let placing = |place| Placing { place, reported: place == 1.0, halves: 10, alarms: 1, ..Placing::default() };
        let accuracy = Accuracy::new(&[placing(1.0), placing(2.0), placing(4.0), placing(10.0)]);
        assert_eq!((accuracy.incidents, accuracy.within), (4, [0.25, 0.5, 0.75]));
        assert!((accuracy.average - 0.55).abs() < 1e-9 && (accuracy.reciprocal - 0.4625).abs() < 1e-9);
        assert!((accuracy.reported - 0.25).abs() < 1e-9 && (accuracy.alarms - 0.1).abs() < 1e-9);
    }
}
