//! The critical paths of all traces together: how long they stay in each operation, by call path.

use super::critical_path::PathSearch;
use crate::calls::{Departure, Failures, Family, Operation};
use crate::store::{FlameStacks, Flames, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use foldhash::{HashMap, HashMapExt};

/// Call paths deeper than this are attributed to their ancestor at this depth, so that the output stays linear.
const DEEPEST: u32 = 256;
const NONE: u32 = u32::MAX;

/// The time that critical paths spend in each operation, as a tree of calls. Each trace contributes the path of its longest
/// root span, without the time in which it waits for work to arrive. A background stream that ends at its deadline has none.
pub struct CriticalPaths {
    /// Parents before their children.
    nodes: Vec<Node>,
    operations: Vec<Operation>,
}

struct Node {
    parent: u32,
    /// The first node on the way here.
    top: u32,
    depth: u32,
    /// Its number in the table of calls.
    operation: u32,
    /// Without the time in children.
    ns: u64,
}

impl CriticalPaths {
    /// O(n log n).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        Self::of(store, family, false)
    }

    /// The times by root and operation alone, as if each root had made all calls itself. There are far fewer of those than call paths.
    pub(super) fn flat(store: &SpanStore, family: &Family) -> Self {
        Self::of(store, family, true)
    }

    fn of(store: &SpanStore, family: &Family, is_flat: bool) -> Self {
        let table = family.table(store);
        let mut paths = Self { nodes: Vec::new(), operations: table.operations().to_vec() };
        let mut known: HashMap<(u32, u32), u32> = HashMap::new();
        let mut node_of = vec![NONE; store.len()];
        let (mut way, mut search) = (Vec::new(), PathSearch::default());
        let (account, polls) = (family.account(store), family.idle_polls(store));
        let failures = Failures::new(store);
        let is_stream =
            |root: StoredSpan<'_>| root.has_failed() && failures.departure(family, root) == Some(Departure::Expired);
        for root in family.requests(store).filter(|root| !polls[root.trace()] && !is_stream(*root)) {
            for segment in search.path(store, family, root.index()) {
                if account.is_idle(store.span(segment.span)) {
                    continue;
                }
                let mut at = segment.span;
                while node_of[at] == NONE {
                    way.push(at);
                    match family.by_waits(store).parent(at) {
                        Some(parent) => at = parent,
                        None => break,
                    }
                }
                let mut node = node_of[at];
                for span in way.drain(..).rev() {
                    let operation = table.operation(store.span(span));
                    if is_flat {
                        node = node_of[root.index()];
                    }
                    if paths.nodes.get(node as usize).is_none_or(|parent| parent.depth < DEEPEST) {
                        node = match known.get(&(node, operation)) {
                            Some(child) => *child,
                            None => *known.entry((node, operation)).or_insert(paths.add(node, operation)),
                        };
                    }
                    node_of[span] = node;
                }
                let ns = &mut paths.nodes[node as usize].ns;
                *ns = ns.saturating_add(segment.to - segment.from);
            }
        }
        paths
    }

    fn add(&mut self, parent: u32, operation: u32) -> u32 {
        let node = self.nodes.len() as u32;
        let (top, depth) = self.nodes.get(parent as usize).map_or((node, 0), |parent| (parent.top, parent.depth + 1));
        self.nodes.push(Node { parent, top, depth, operation, ns: 0 });
        node
    }

    /// Operation, operation of the root span, and the time that critical paths of such root spans spend in the operation.
    pub(super) fn times(&self) -> impl Iterator<Item = (u32, u32, u64)> {
        self.nodes.iter().map(|node| (node.operation, self.nodes[node.top as usize].operation, node.ns))
    }

    /// For flame graphs: one profile for each operation that is a root, the longest first.
    pub fn flames(&self, store: &SpanStore) -> Flames {
        let mut flames = Flames::default();
        let mut frames: HashMap<u32, u32> = HashMap::new();
        let mut profiles: Vec<(u32, u64, FlameStacks)> = Vec::new();
        let mut profile_of: HashMap<u32, usize> = HashMap::new();
        for node in self.nodes.iter().filter(|node| node.ns > 0) {
            let mut stack = Vec::with_capacity(node.depth as usize + 1);
            let mut at = Some(node);
            while let Some(node) = at {
                stack.push(*frames.entry(node.operation).or_insert_with(|| {
                    let operation = self.operations[node.operation as usize];
                    let service = store.text(operation.service);
                    flames.frames.push(format!("{service} {}", operation.label(store)).trim().to_owned());
                    flames.frames.len() as u32 - 1
                }));
                at = self.nodes.get(node.parent as usize);
            }
            stack.reverse();
            let name = &flames.frames[stack[0] as usize];
            let profile = *profile_of.entry(node.top).or_insert_with(|| {
                profiles.push((node.top, 0, FlameStacks { name: name.clone(), stacks: Vec::new() }));
                profiles.len() - 1
            });
            profiles[profile].1 = profiles[profile].1.saturating_add(node.ns);
            profiles[profile].2.stacks.push((stack, node.ns));
        }
        profiles.order_by_number(|(top, ns, _)| (std::cmp::Reverse(*ns), *top));
        flames.profiles = profiles.into_iter().map(|(_, _, profile)| profile).collect();
        flames
    }
}
