//! The bounds on the offsets of clocks that follow along chains of calls.
//!
//! If the clock B is at most 3 ms ahead of A, and C at most 2 ms ahead of B, then C is at most 5 ms ahead of A. These are shortest
//! paths, which are found in each connected group of clocks alone, so that unrelated processes change nothing.

use crate::store::ClockId;
use foldhash::HashMap;
use petgraph::unionfind::UnionFind;
use std::collections::{BTreeMap, BTreeSet};

/// Chains of calls take cubic time, so in a larger group only direct calls bound an offset.
const MAX_CHAINED_CLOCKS: usize = 256;

/// By two clocks: how far the second is ahead of the first, at most.
pub(super) type Leads = BTreeMap<(ClockId, ClockId), i128>;

pub(super) fn tighten(leads: &mut Leads, clocks: (ClockId, ClockId), lead: i128) {
    let known = leads.entry(clocks).or_insert(lead);
    *known = lead.min(*known);
}

/// The tightest bounds along chains of calls; the direct ones in a group that is too large.
pub(super) fn chained(leads: &Leads) -> Leads {
    let chain = |group: ClockGroup| if group.is_too_large() { group.leads } else { group.shortest_paths() };
    groups(leads).flat_map(chain).collect()
}

/// For the clocks of each group that is too large to chain: how far a chain might prove two of them apart. Some of its clocks
/// are known to differ, so the others can't be assumed to agree.
pub(super) fn unchained_errors(leads: &Leads) -> HashMap<ClockId, i128> {
    let mut errors = HashMap::default();
    for group in groups(leads).filter(ClockGroup::is_too_large) {
        // A chain reaches each clock once, so each adds at most its largest proven lag.
        let mut lags: BTreeMap<ClockId, i128> = BTreeMap::new();
        for (&(from, to), lead) in group.leads.iter().filter(|(_, lead)| **lead < 0) {
            let widest = group.leads.get(&(to, from)).map_or(-lead, |back| (-lead).max(*back));
            let known = lags.entry(to).or_default();
            *known = widest.max(*known);
        }

        let error: i128 = lags.values().sum();
        if error > 0 {
            errors.extend(group.clocks.iter().map(|clock| (*clock, error)));
        }
    }
    errors
}

/// Clocks that calls connect.
#[derive(Default)]
struct ClockGroup {
    clocks: Vec<ClockId>,
    leads: Leads,
}

fn groups(leads: &Leads) -> impl Iterator<Item = ClockGroup> + use<> {
    let clocks: BTreeSet<ClockId> = leads.keys().flat_map(|&(from, to)| [from, to]).collect();
    let numbers: HashMap<ClockId, usize> = clocks.iter().copied().zip(0..).collect();
    let mut connected = UnionFind::new(clocks.len());
    for (from, to) in leads.keys() {
        connected.union(numbers[from], numbers[to]);
    }

    let mut groups: BTreeMap<usize, ClockGroup> = BTreeMap::new();
    for clock in clocks {
        groups.entry(connected.find(numbers[&clock])).or_default().clocks.push(clock);
    }
    for (&(from, to), &lead) in leads {
        groups.entry(connected.find(numbers[&from])).or_default().leads.insert((from, to), lead);
    }
    groups.into_values()
}

impl ClockGroup {
    fn is_too_large(&self) -> bool {
        self.clocks.len() > MAX_CHAINED_CLOCKS
    }

    /// By Floyd and Warshall.
    fn shortest_paths(&self) -> Leads {
        let count = self.clocks.len();
        let pairs: Vec<_> =
            self.clocks.iter().flat_map(|&from| self.clocks.iter().map(move |&to| (from, to))).collect();
        let mut matrix: Vec<Option<i128>> = pairs.iter().map(|pair| self.leads.get(pair).copied()).collect();

        for via in 0..count {
            for from in 0..count {
                let Some(first) = matrix[from * count + via] else { continue };
                for to in 0..count {
                    let Some(second) = matrix[via * count + to] else { continue };
                    let lead = first.saturating_add(second);
                    let known = matrix[from * count + to].get_or_insert(lead);
                    *known = lead.min(*known);
                }
            }
        }
        pairs.into_iter().zip(matrix).filter_map(|(pair, lead)| Some((pair, lead?))).collect()
    }
}
