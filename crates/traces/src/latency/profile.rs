//! The critical paths of all traces together: how long they stay in each operation, by call path.

use super::critical_path::PathSearch;
use crate::calls::{Family, Gap, Operation, Sampling, Stretch};
use crate::store::{FlameStacks, Flames, SpanStore};
use causet_checkers::order::Sort;
use foldhash::{HashMap, HashMapExt};

/// Call paths deeper than this are attributed to their ancestor at this depth, so that the output stays linear.
const DEEPEST: u32 = 256;
const NONE: u32 = u32::MAX;

/// The time that critical paths spend in each operation, as a tree of calls. Each trace contributes the path of its longest
/// root span, as often as its item count says, without the time in which it waits for work to arrive. A background stream has none.
pub struct CriticalPaths {
    /// Parents before their children.
    nodes: Vec<Node>,
    operations: Vec<Operation>,
}

/// What a path spends time in: an operation, or a gap that belongs to it.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Activity {
    /// Its number in the table of calls.
    pub operation: u32,
    pub gap: Option<Gap>,
}

struct Node {
    parent: u32,
    /// The first node on the way here.
    top: u32,
    depth: u32,
    activity: Activity,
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
        let mut known = HashMap::new();
        let mut node_of = vec![NONE; store.len()];
        let (mut way, mut search) = (Vec::new(), PathSearch::default());
        let (account, gaps) = (family.account(store), family.gaps(store));
        let activity = |span: usize, gap| Activity { operation: table.operation(store.span(span)), gap };

        let sampling = Sampling::new(store);
        for root in family.awaited_requests(store) {
            let requests = sampling.item_count(root.index()) as u64;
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
                    let parent = if is_flat { node_of[root.index()] } else { node };
                    node = paths.child(&mut known, parent, activity(span, None));
                    node_of[span] = node;
                }

                for stretch @ Stretch { owner, gap, .. } in gaps.divide(segment.span, [segment.from, segment.to]) {
                    let node = if gap.is_some() { paths.child(&mut known, node, activity(owner, gap)) } else { node };
                    let ns = &mut paths.nodes[node as usize].ns;
                    *ns = ns.saturating_add(stretch.ns().saturating_mul(requests));
                }
            }
        }
        paths
    }

    /// The node of an activity below another node, which is added if it is not yet `known`.
    #[inline]
    fn child(&mut self, known: &mut HashMap<(u32, Activity), u32>, parent: u32, activity: Activity) -> u32 {
        if let Some(node) = known.get(&(parent, activity)) {
            return *node;
        }

        let node = self.nodes.len() as u32;
        let (top, depth) = self.nodes.get(parent as usize).map_or((node, 0), |parent| (parent.top, parent.depth + 1));
        if depth > DEEPEST {
            return parent;
        }
        self.nodes.push(Node { parent, top, depth, activity, ns: 0 });
        known.insert((parent, activity), node);
        node
    }

    /// Activity, operation of the root span, and the time that critical paths of such root spans spend in the activity.
    pub(super) fn times(&self) -> impl Iterator<Item = (Activity, u32, u64)> {
        self.nodes.iter().map(|node| (node.activity, self.nodes[node.top as usize].activity.operation, node.ns))
    }

    /// For flame graphs: one profile for each operation that is a root, the longest first.
    pub fn flames(&self, store: &SpanStore) -> Flames {
        let mut flames = Flames::default();
        let mut frames: HashMap<Activity, u32> = HashMap::new();
        let mut profiles: Vec<(u32, u64, FlameStacks)> = Vec::new();
        let mut profile_of: HashMap<u32, usize> = HashMap::new();
        for node in self.nodes.iter().filter(|node| node.ns > 0) {
            let mut stack = Vec::with_capacity(node.depth as usize + 1);
            let mut at = Some(node);
            while let Some(node) = at {
                stack.push(*frames.entry(node.activity).or_insert_with(|| {
                    let operation = self.operations[node.activity.operation as usize];
                    let service = store.text(operation.service);
                    let label = Gap::label(node.activity.gap, &operation.label(store));
                    flames.frames.push(format!("{service} {label}").trim().to_owned());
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
