//! Explains trouble that hits only some messages of a link, by comparing rates.
//!
//! A leader is on most links, so it has most of the losses even if the whole network drops 10 % of all messages. A node or a link
//! is blamed only if its rate significantly exceeds that of all other messages, by a binomial likelihood-ratio test.

use crate::cover::Explanation;
use crate::execution::Execution;
use crate::fault::Flow;
use crate::go_on;
use crate::messages::{Link, MIN_MESSAGES};
use crate::scopes::{Sample, Scope, simple_scopes};
use causet_checkers::budget::Stop;
use std::collections::BTreeMap;

/// The likelihood ratio at which one explanation beats another.
const DECISIVE: f64 = 100.0;

#[derive(Clone, Copy, Default)]
struct Rate {
    troubled: usize,
    all: usize,
}

impl Rate {
    fn log_likelihood(self) -> f64 {
        let counts = [self.troubled, self.all - self.troubled].into_iter().filter(|count| *count > 0);
        counts.map(|count| count as f64 * (count as f64 / self.all as f64).ln()).sum()
    }
}

struct LinkRate {
    example: Sample,
    rate: Rate,
}

/// Explains the samples of one episode. `None` if the work was stopped.
pub(crate) fn explain(execution: &Execution<'_>, samples: &[Sample], stop: &Stop) -> Option<Vec<Explanation>> {
    let scopes = simple_scopes(samples);
    let mut remaining: Vec<usize> = (0..samples.len()).collect();
    let mut explanations = Vec::new();
    loop {
        let mut troubled = Vec::from_iter(remaining.iter().copied().filter(|at| samples[*at].is_troubled));
        if troubled.len() < MIN_MESSAGES {
            return Some(explanations);
        }
        remaining.retain(|at| (troubled[0]..=troubled[troubled.len() - 1]).contains(at));
        let links = link_rates(remaining.iter().map(|at| &samples[*at]));

        let mut candidates: Vec<(f64, &Scope)> = Vec::new();
        for scope in &scopes {
            go_on(stop)?;
            candidates.extend(support(scope, &links, scopes.len()).map(|support| (support, scope)));
        }
        let Some(&(best, scope)) = candidates.iter().max_by(|one, other| one.0.total_cmp(&other.0)) else {
            // If one node is on all troubled links, it fits as well as the network.
            let Link { from, to } = samples[troubled[0]].message.link;
            let is_hub = |node| troubled.iter().all(|at| samples[*at].message.link.peer_of(node).is_some());
            let is_network = !is_hub(from) && !is_hub(to);
            explanations.push(Explanation { accused: Vec::new(), is_network, troubled });
            return Some(explanations);
        };

        let mut accused = scope.accused(execution).to_vec();
        for (_, rival) in candidates.iter().filter(|(support, _)| best - support < DECISIVE.ln() / 2.0) {
            accused.retain(|node| rival.accused(execution).contains(node));
        }

        // The node's other links must not pass for a fault of their own.
        let explained = match accused[..] {
            [node] => Scope::Node { node, flow: Flow::Both, with_clients: true },
            _ => scope.clone(),
        };
        troubled.retain(|at| explained.contains(&samples[*at]));
        remaining.retain(|at| !explained.contains(&samples[*at]));
        explanations.push(Explanation { accused, is_network: false, troubled });
    }
}

fn link_rates<'s>(samples: impl Iterator<Item = &'s Sample>) -> Vec<LinkRate> {
    let mut links: BTreeMap<Link, LinkRate> = BTreeMap::new();
    for sample in samples {
        let link = links.entry(sample.message.link).or_insert(LinkRate { example: *sample, rate: Rate::default() });
        link.rate.troubled += usize::from(sample.is_troubled);
        link.rate.all += 1;
    }
    links.into_values().collect()
}

/// The log-likelihood ratio of a higher rate in the scope against one rate everywhere, less a price for each node that the scope
/// singles out. `None` unless it is significant.
fn support(scope: &Scope, links: &[LinkRate], tested_scopes: usize) -> Option<f64> {
    let (mut inside, mut outside) = (Rate::default(), Rate::default());
    for link in links {
        let sum = if scope.contains(&link.example) { &mut inside } else { &mut outside };
        sum.troubled += link.rate.troubled;
        sum.all += link.rate.all;
    }

    let pooled = Rate { troubled: inside.troubled + outside.troubled, all: inside.all + outside.all };
    let log_ratio = inside.log_likelihood() + outside.log_likelihood() - pooled.log_likelihood();
    let support = log_ratio - DECISIVE.ln() * scope.complexity() as f64;

    // Amid general trouble, any of the tested scopes could have stood out by chance (Bonferroni's correction).
    let threshold = if outside.troubled == 0 { 0.0 } else { (tested_scopes as f64).ln() };
    let is_higher = inside.troubled as f64 * outside.all as f64 > outside.troubled as f64 * inside.all as f64;
    (inside.troubled >= MIN_MESSAGES && is_higher && support > threshold).then_some(support)
}
