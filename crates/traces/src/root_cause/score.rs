//! Whose fault is it? Collects what is known about each suspect as [`Facts`], from which one function makes its score.

use super::clue::{Change, Clue, SYMPTOM};
use super::contrast::Contrast;
use super::evidence::repertoire::{Repertoires, repertoires};
use super::evidence::{early_end, failures, idle, load, more_calls, vanished};
use super::slowness::{self, Slowness};
use super::symptoms;
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

/// What decides the score of a suspect. Weights are those of [`Clue`].
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Facts {
    pub slowness: Slowness,
    /// Whether another suspect explains why it is slow.
    is_slowness_a_symptom: bool,
    /// The weight of its strongest other clue: errors, early ends, more calls.
    breakage: f64,
    /// The same among the errors that requests survive, and the clues that may be chance.
    minor_breakage: f64,
    /// The same among the clues that another change explains.
    symptom: f64,
    /// The most that it explains of the evidence against any suspect; for a host, against its services.
    pub explains: f64,
    /// For a node of a cluster: the weight of its clues, as a share of those of the worst node.
    pub share_of_worst_node: Option<f64>,
    /// Whether it only has more to do, at its usual speed.
    pub has_more_work: bool,
    pub reach: Reach,
    /// The lowest score among the causes that stand above it whatever their evidence, if there are any.
    pub outranked_by: Option<f64>,
}

/// How much of the traffic the comparison is about that found a suspect.
#[derive(Clone, Copy, Debug, Default)]
pub(super) enum Reach {
    #[default]
    All,
    /// An incident with this share of the traces of the longest unbroken one, up to 1.
    Incident(f64),
    /// This share of the requests fails, or is very slow.
    BadRequests(f64),
    /// This share of the requests succeeds despite an error.
    MaskedErrors(f64),
}

impl Facts {
    /// The only place where a score is made. A cause scores at least twice as much as its symptoms.
    pub(super) fn score(&self) -> f64 {
        let halved_if = |is_minor: bool| if is_minor { SYMPTOM } else { 1.0 };
        let slowness = self.slowness.strength() * halved_if(self.is_slowness_a_symptom);
        let evidence = (slowness + self.own_breakage().max(SYMPTOM * self.symptom)).max(self.explains);
        // If half of all requests are bad, that is as important as an incident.
        let reach = match self.reach {
            Reach::All => 1.0,
            Reach::Incident(share) => share,
            Reach::BadRequests(share) => (2.0 * share).min(1.0),
            Reach::MaskedErrors(share) => (2.0 * share).min(1.0) * SYMPTOM * SYMPTOM,
        };
        let score = evidence * self.share_of_worst_node.unwrap_or(1.0) * halved_if(self.has_more_work) * reach;
        self.outranked_by.map_or(score, |above| score.min(SYMPTOM * above))
    }

    fn own_breakage(&self) -> f64 {
        self.breakage.max(SYMPTOM * self.minor_breakage)
    }
}

/// A service and the evidence against it.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspect<'a> {
    pub service: &'a str,
    /// Those that are proven first, then the strongest.
    pub clues: Vec<Clue<'a>>,
    pub facts: Facts,
    /// Whether it records spans; databases often do not.
    pub is_recorded: bool,
}

impl<'a> Suspect<'a> {
    /// The clues that are worth a report.
    pub(super) fn proven(&self) -> impl Iterator<Item = &Clue<'a>> + Clone {
        self.clues.iter().filter(|clue| clue.is_proven && !clue.symptom_of.is_some_and(|of| of.is_certain))
    }

    pub(super) fn is_proven(&self) -> bool {
        self.proven().next().is_some()
    }

    /// Of some of its clues, the one that explains best why it is suspect.
    pub(super) fn telling<'b>(&self, mut clues: impl Iterator<Item = &'b Clue<'a>> + Clone) -> Option<&'b Clue<'a>> {
        let breakage = self.facts.own_breakage();
        let is_broken = breakage > self.facts.slowness.strength();
        // A call that fails also stops early, but the error says more.
        let is_error =
            |clue: &&Clue<'_>| matches!(clue.change, Change::Failures(..)) && clue.weight >= SYMPTOM * breakage;
        let error = clues.clone().find(is_error).filter(|_| is_broken);
        error.or_else(|| clues.clone().find(|clue| clue.is_timing() != is_broken)).or_else(|| clues.next())
    }

    fn add_facts(&mut self) {
        self.clues.order_by(|a, b| b.is_proven.cmp(&a.is_proven).then(b.weight.total_cmp(&a.weight)));
        let has_proof = self.clues.first().is_some_and(|clue| clue.is_proven);
        let facts = &mut self.facts;
        facts.is_slowness_a_symptom =
            self.clues.iter().find(|clue| clue.is_timing()).is_some_and(|clue| clue.symptom_of.is_some());
        // Beside proven changes, a doubtful one explains nothing.
        for clue in self.clues.iter().filter(|clue| !clue.is_timing() && clue.is_proven == has_proof) {
            let strongest = match clue.symptom_of {
                Some(_) => &mut facts.symptom,
                None if clue.is_survived || !clue.is_proven => &mut facts.minor_breakage,
                None => &mut facts.breakage,
            };
            *strongest = strongest.max(clue.weight);
        }
    }

    /// The suspects that explain its slowness and its strongest other symptom, each with the evidence that passes to it.
    fn symptoms(&self) -> impl Iterator<Item = (&'a str, f64)> {
        let slow = self.clues.iter().find(|clue| clue.is_timing()).and_then(|clue| clue.symptom_of);
        let other = self.clues.iter().filter(|clue| !clue.is_timing()).find_map(|clue| clue.symptom_of);
        let weight = if slow.is_some() { self.facts.slowness.strength() } else { 0.0 } + self.facts.symptom;
        [slow, other].into_iter().flatten().map(move |of| (of.service, weight))
    }

    /// The other suspect that explains the clue which is reported of this one.
    pub(super) fn symptom_of(&self) -> Option<&'a str> {
        let telling = self.telling(self.clues.iter().filter(|clue| clue.is_proven))?;
        telling.symptom_of.map(|of| of.service).filter(|service| *service != self.service)
    }
}

/// All services with evidence against them: those with a proven change first, and then by score.
pub(super) fn weigh(contrast: Contrast<'_>) -> Vec<Suspect<'_>> {
    let repertoires =
        if contrast.is_over_time() { repertoires(contrast.normal, contrast.now) } else { Repertoires::new() };
    let mut suspects = slowness::suspects(contrast);
    for clue in other_clues(contrast, &repertoires, &suspects) {
        let service = clue.service;
        suspects.entry(service).or_insert_with(|| Suspect { service, ..Suspect::default() }).clues.push(clue);
    }
    symptoms::explain(contrast, &repertoires, &mut suspects);
    suspects.values_mut().for_each(Suspect::add_facts);
    for (cause, weight) in suspects.values().flat_map(Suspect::symptoms).collect::<Vec<_>>() {
        // A cause may be a symptom itself.
        let causes = std::iter::successors(Some(cause), |cause| suspects.get(cause)?.symptom_of());
        if let Some(root) = causes.take(suspects.len()).last().and_then(|root| suspects.get_mut(root)) {
            root.facts.explains = root.facts.explains.max(weight);
        }
    }
    ranked(contrast, suspects.into_values().collect())
}

/// The evidence that is not about the time at a place.
fn other_clues<'a>(
    contrast: Contrast<'a>,
    repertoires: &Repertoires<'a>,
    slow: &BTreeMap<&str, Suspect<'a>>,
) -> Vec<Clue<'a>> {
    let mut clues = failures::clues(contrast);
    if contrast.is_over_time() {
        clues.extend(early_end::clues(contrast, repertoires));
        clues.extend(vanished::clues(repertoires, &clues));
        clues.extend(idle::clues(contrast));
        clues.extend(more_calls::clues(contrast, repertoires));
        let slower = slow.values().filter(|suspect| suspect.facts.slowness.has_slower_work()).count();
        if slower > 1 && 2 * slower > slow.values().filter(|suspect| suspect.is_recorded).count() {
            clues.extend(load::entry(contrast));
        }
    }
    clues
}

fn ranked<'a>(contrast: Contrast<'a>, mut suspects: Vec<Suspect<'a>>) -> Vec<Suspect<'a>> {
    // Scores have an upper limit, so they can be equal. Then the service that made more requests fail, or added more time, leads.
    let extent = |suspect: &Suspect<'_>| {
        let of_clue = |clue: &Clue<'_>| match &clue.change {
            Change::Failures(of, [_, now]) => (contrast.now.failures.get(of).map_or(0, |of| of.decisive), now.some),
            change => (0, change.shift().map_or(0, |shift| (shift.added_ms * shift.requests[1] as f64) as u64)),
        };
        suspect.proven().map(of_clue).max()
    };
    suspects.order_by(|a, b| {
        let by_score = || b.facts.score().total_cmp(&a.facts.score());
        b.is_proven().cmp(&a.is_proven()).then_with(by_score).then_with(|| extent(b).cmp(&extent(a)))
    });
    suspects
}
