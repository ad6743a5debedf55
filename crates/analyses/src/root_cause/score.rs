//! Whose fault is it? Collects what is known about each suspect as [`Facts`], from which one function makes its score.

use super::clue::{Change, Clue, SYMPTOM};
use super::contrast::Contrast;
use super::evidence::repertoire::{Repertoires, repertoires};
use super::evidence::{early_end, failures, idle, load, more_calls, vanished};
use super::rules::Rule;
use super::suspect::{Facts, Reach, Suspect};
use super::{slowness, symptoms};
use causet_checkers::order::Sort;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// Symptoms may explain each other in a circle. The limit avoids quadratic time among thousands of services.
const MAX_CHAIN: usize = 64;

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

    /// As it is reported.
    pub(super) fn rounded_score(&self) -> f64 {
        (self.score() * 1000.0).round() / 1000.0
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

    // A cause may be a symptom itself.
    let explainers: HashMap<&str, &str> =
        suspects.values().filter_map(|suspect| Some((suspect.service, suspect.symptom_of()?))).collect();
    for (cause, weight) in suspects.values().flat_map(Suspect::symptoms).collect::<Vec<_>>() {
        let causes = std::iter::successors(Some(cause), |cause| explainers.get(cause).copied());
        if let Some(root) = causes.take(suspects.len().min(MAX_CHAIN)).last().and_then(|root| suspects.get_mut(root)) {
            root.facts.explains = root.facts.explains.max(weight);
        }
    }

    let ranked = ranked(contrast, suspects.into_values().collect());
    let [normal, now] = [contrast.normal, contrast.now].map(|side| side.traces.traces);
    for suspect in ranked.iter().take_while(|suspect| suspect.is_proven()) {
        let explained = suspect.symptom_of().map(|cause| format!(", as a symptom of {cause}")).unwrap_or_default();
        log::debug!(
            "{now} traces against {normal}: {} scores {:.2}{explained}",
            suspect.service,
            suspect.facts.score()
        );
    }
    ranked
}

/// The evidence that is not about the time at a place.
fn other_clues<'a>(
    contrast: Contrast<'a>,
    repertoires: &Repertoires<'a>,
    slow: &BTreeMap<&str, Suspect<'a>>,
) -> Vec<Clue<'a>> {
    let mut clues = failures::clues(contrast);
    if contrast.is_over_time() {
        let by = |rule: Rule, found: Vec<Clue<'a>>| found.into_iter().filter(move |clue| rule.applies_to(clue.service));
        clues.extend(by(Rule::EarlyEnd, early_end::clues(contrast, repertoires)));
        clues.extend(by(Rule::Vanished, vanished::clues(repertoires, &clues)));
        clues.extend(by(Rule::IdleNode, idle::clues(contrast)));
        clues.extend(by(Rule::MoreCalls, more_calls::clues(contrast, repertoires)));
        let slower = slow.values().filter(|suspect| suspect.facts.slowness.has_slower_work()).count();
        if slower > 1 && 2 * slower > slow.values().filter(|suspect| suspect.is_recorded).count() {
            clues.extend(load::entry(contrast).filter(|clue| Rule::LoadAtEntry.applies_to(clue.service)));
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
