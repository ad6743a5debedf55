//! A service under suspicion, and the facts about it that `score` weighs.

use super::clue::{Change, Clue, SYMPTOM};
use super::rules::Rule;
use causet_checkers::order::Sort;

/// What the durations say about a service.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Slowness {
    /// The effect of the change that weighs most, wherever it is.
    pub largest_effect: f64,
    /// The share of all weights that involve the service.
    pub share: f64,
    /// How much of its own work changed, of the calls to it, and of those from it; each from 0 to 1.
    pub own: f64,
    pub incoming: f64,
    pub outgoing: f64,
    /// If its calls to a peer without spans changed most: how strong its other changes are in comparison; otherwise 1. A locked
    /// table slows down a single client, and no spans show that the time was spent in the database.
    pub beside_peer: f64,
}

/// What decides the score of a suspect. Weights are those of [`Clue`].
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Facts {
    pub slowness: Slowness,
    /// Whether another suspect explains why it is slow.
    pub is_slowness_a_symptom: bool,
    /// The weight of its strongest other clue: errors, early ends, more calls.
    pub breakage: f64,
    /// The same among the errors that requests survive, and the clues that may be chance.
    pub minor_breakage: f64,
    /// The same among the clues that another change explains.
    pub symptom: f64,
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

    pub(super) fn add_facts(&mut self) {
        self.clues.order_by(|a, b| b.is_proven.cmp(&a.is_proven).then(b.weight.total_cmp(&a.weight)));
        let has_proof = self.clues.first().is_some_and(|clue| clue.is_proven);
        let facts = &mut self.facts;
        facts.is_slowness_a_symptom =
            self.clues.iter().find(|clue| clue.is_timing()).is_some_and(|clue| clue.symptom_of.is_some());
        // Beside proven changes, a doubtful one explains nothing.
        for clue in self.clues.iter().filter(|clue| !clue.is_timing() && clue.is_proven == has_proof) {
            let strongest = match clue.symptom_of {
                Some(_) => &mut facts.symptom,
                None if !clue.is_proven || clue.is_survived && Rule::Survived.applies_to(clue.service) => {
                    &mut facts.minor_breakage
                }
                None => &mut facts.breakage,
            };
            *strongest = strongest.max(clue.weight);
        }
    }

    /// The suspects that explain its slowness and its strongest other symptom, each with the evidence that passes to it.
    pub(super) fn symptoms(&self) -> impl Iterator<Item = (&'a str, f64)> {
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

impl Facts {
    pub(super) fn own_breakage(&self) -> f64 {
        self.breakage.max(SYMPTOM * self.minor_breakage)
    }
}
