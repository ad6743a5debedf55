//! Explains the intervals in which links failed outright by the fewest faults.
//!
//! Each scope splits time into *stretches* in which nearly all of its messages were troubled. A greedy set cover picks the
//! stretches that explain the most, and then drops those that the others make redundant.
//!
//! Suppose that the leader n1 loses n2 and n3 from 1 s to 3 s, and n4 and n5 from 2 s to 4 s. From 2 s to 3 s, n1 looks cut off.
//! But both partitions are needed anyway, and they leave nothing for a fault of n1 to explain.

use crate::execution::{Execution, Party};
use crate::go_on;
use crate::messages::{Link, MIN_MESSAGES, MOMENT, NEGLIGIBLE};
use crate::scopes::{Sample, Scope};
use causet_checkers::budget::Stop;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::ops::Range;

/// A stretch ends at its best score once so many messages have fared well since.
const MAX_EXCEPTIONS: usize = 3;
/// Scores that differ by less are equal, and each further node in an explanation must gain this much. The unit is one message.
const MARGIN: i64 = 2;
/// The number of messages on each side of a stretch that give the rate of random trouble.
const SURROUNDINGS: usize = 100;
/// A stretch that is more probable at that rate is a coincidence. A run offers thousands of chances for one.
const MAX_CHANCE: f64 = 1e-6;

/// Troubled samples with one cause.
pub(crate) struct Explanation {
    /// The nodes that all equally good explanations blame.
    pub accused: Vec<Party>,
    /// Whether only a fault of the whole network fits.
    pub is_network: bool,
    /// Their positions, ascending.
    pub troubled: Vec<usize>,
}

struct Stretch<'s> {
    scope: &'s Scope,
    troubled: Vec<usize>,
    spared: usize,
    /// The probability that a message is troubled at random.
    ambient_rate: f64,
}

impl Stretch<'_> {
    fn is_significant(&self, explained: usize) -> bool {
        let net = explained.saturating_sub(NEGLIGIBLE * self.spared);
        net >= MIN_MESSAGES && self.ambient_rate.powf(net as f64) < MAX_CHANCE
    }

    /// The troubled samples that so many chosen stretches contain.
    fn covered(&self, covers: &[u32], times: u32) -> Vec<usize> {
        self.troubled.iter().copied().filter(|at| covers[*at] == times).collect()
    }
}

fn score(scope: &Scope, explained: usize, spared: usize) -> i64 {
    explained as i64 - (NEGLIGIBLE * spared) as i64 - MARGIN * scope.complexity() as i64
}

/// `None` if the work was stopped.
pub(crate) fn explain(
    execution: &Execution<'_>,
    samples: &[Sample],
    scopes: &BTreeSet<Scope>,
    stop: &Stop,
) -> Option<Vec<Explanation>> {
    let index = Index::of(samples);
    let mut stretches = Vec::new();
    for scope in scopes {
        go_on(stop)?;
        stretches.extend(stretches_of(scope, samples, &index.within(scope, 0..samples.len())));
    }

    // Scores only fall as more is explained, so a stretch whose score is current is the best one.
    let mut covers = vec![0; samples.len()];
    let mut queue: BinaryHeap<_> = (0..stretches.len()).map(|at| (i64::MAX, Reverse(at))).collect();
    let mut chosen: Vec<&Stretch<'_>> = Vec::new();
    while let Some((known, Reverse(at))) = queue.pop() {
        go_on(stop)?;
        let stretch = &stretches[at];
        let unexplained = stretch.covered(&covers, 0).len();
        let current = score(stretch.scope, unexplained, stretch.spared);
        if current < known {
            queue.push((current, Reverse(at)));
        } else if stretch.is_significant(unexplained) {
            stretch.troubled.iter().for_each(|at| covers[*at] += 1);
            chosen.push(stretch);
        }
    }

    // Of two stretches that make each other redundant, the one that was chosen first is the better.
    chosen.reverse();
    chosen.retain(|stretch| {
        let is_needed = stretch.is_significant(stretch.covered(&covers, 1).len());
        stretch.troubled.iter().for_each(|at| covers[*at] -= u32::from(!is_needed));
        is_needed
    });

    let mut explanations = Vec::new();
    for stretch in chosen {
        let own = stretch.covered(&covers, 1);
        let fit = index.fit(stretch.scope, &own);
        let mut accused = stretch.scope.accused(execution).to_vec();
        let mut is_network = *stretch.scope == Scope::Network;
        for rival in scopes.iter().chain(&stretch.scope.neighbors(execution)) {
            go_on(stop)?;
            if index.fit(rival, &own) + MARGIN > fit {
                accused.retain(|node| rival.accused(execution).contains(node));
                is_network &= *rival == Scope::Network;
            }
        }

        // A node that the partition fits as well, but that has lost nothing itself, is a bystander.
        accused.retain(|node| own.iter().any(|at| samples[*at].message.link.peer_of(*node).is_some()));

        // Only the links that no other fault explains remain in doubt.
        let troubled = if accused.is_empty() && !is_network { own } else { stretch.troubled.clone() };
        explanations.push(Explanation { accused, is_network, troubled });
    }
    Some(explanations)
}

/// `within` has the positions of the scope's samples.
fn stretches_of<'s>(scope: &'s Scope, samples: &[Sample], within: &[usize]) -> Vec<Stretch<'s>> {
    let mut stretches = Vec::new();
    let mut start = 0;
    while start < within.len() {
        let end = start + troubled_prefix(samples, &within[start..]).max(1);
        if end - start >= MIN_MESSAGES {
            let troubled = Vec::from_iter(within[start..end].iter().copied().filter(|at| samples[*at].is_troubled));
            let before = &within[start.saturating_sub(SURROUNDINGS)..start];
            let after = &within[end..within.len().min(end + SURROUNDINGS)];
            let ambient_rate = onset_rate(samples, before).max(onset_rate(samples, after));
            stretches.push(Stretch { scope, spared: end - start - troubled.len(), troubled, ambient_rate });
        }
        start = end;
    }
    stretches
}

/// The length of the prefix with the best score.
fn troubled_prefix(samples: &[Sample], positions: &[usize]) -> usize {
    let (mut score, mut best_score) = (0, 0);
    let (mut length, mut exceptions) = (0, 0);
    let mut last_sent = samples[positions[0]].message.sent;
    for (count, at) in (1..).zip(positions) {
        let Sample { message, is_troubled, .. } = &samples[*at];
        score += if *is_troubled { 1 } else { -(NEGLIGIBLE as i64) };
        exceptions += usize::from(!is_troubled);
        if score <= 0 || exceptions >= MAX_EXCEPTIONS || message.sent - last_sent > 2 * MOMENT {
            break;
        }

        last_sent = message.sent;
        if score > best_score {
            best_score = score;
            length = count;
            exceptions = 0;
        }
    }
    length
}

/// The share of troubled messages among those that follow a good one on their link. Unlike the plain share, it is barely raised
/// by another partition nearby.
fn onset_rate(samples: &[Sample], positions: &[usize]) -> f64 {
    let mut was_troubled: BTreeMap<Link, bool> = BTreeMap::new();
    let (mut onsets, mut chances) = (0_u32, 0_u32);
    for sample in positions.iter().map(|at| &samples[*at]) {
        if was_troubled.insert(sample.message.link, sample.is_troubled) == Some(false) {
            onsets += u32::from(sample.is_troubled);
            chances += 1;
        }
    }
    f64::from(onsets) / f64::from(chances + 1)
}

/// Finds the samples of a scope without reading those of the whole cluster.
struct Index<'s> {
    samples: &'s [Sample],
    by_node: BTreeMap<Party, Vec<usize>>,
}

impl<'s> Index<'s> {
    fn of(samples: &'s [Sample]) -> Self {
        let mut by_node: BTreeMap<Party, Vec<usize>> = BTreeMap::new();
        for (at, sample) in samples.iter().enumerate() {
            by_node.entry(sample.message.link.from).or_default().push(at);
            by_node.entry(sample.message.link.to).or_default().push(at);
        }
        Self { samples, by_node }
    }

    fn within(&self, scope: &Scope, range: Range<usize>) -> Vec<usize> {
        let is_within = |at: &usize| scope.contains(&self.samples[*at]);
        let (Scope::Node { node, .. } | Scope::Link { link: Link { from: node, .. }, .. }) = scope else {
            return range.filter(is_within).collect();
        };
        let own = self.by_node.get(node).map_or(&[][..], Vec::as_slice);
        let [start, end] = [range.start, range.end].map(|limit| own.partition_point(|at| *at < limit));
        own[start..end].iter().copied().filter(is_within).collect()
    }

    /// The score of a scope as the explanation of some troubled samples.
    fn fit(&self, scope: &Scope, troubled: &[usize]) -> i64 {
        let explained = Vec::from_iter(troubled.iter().filter(|at| scope.contains(&self.samples[**at])));
        let Some((first, last)) = explained.first().zip(explained.last()) else { return i64::MIN };
        let spared = self.within(scope, **first..**last).into_iter().filter(|at| !self.samples[*at].is_troubled);
        score(scope, explained.len(), spared.count())
    }
}
