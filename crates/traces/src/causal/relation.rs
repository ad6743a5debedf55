//! How two events are ordered, and the shortest chain between them.

use foldhash::HashMap;
use foldhash::HashMapExt;
use std::collections::VecDeque;
use std::hash::Hash;

/// A vertex, and the kind of its outgoing edge if consecutive edges of that kind count as one step.
pub(super) type State<K> = (u32, Option<K>);

/// How two events are related.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Relation {
    /// The first event happens before the second.
    Before,
    /// The second event happens before the first.
    After,
    /// Neither happens before the other.
    Concurrent,
    /// Both are the same event.
    Equal,
    /// Events that could order the two are missing. Only [`crate::causal::ExactOrder`] and [`crate::causal::Comparer`] detect this.
    Unknown,
}

/// A path with the fewest steps from one vertex to another, searched backwards: each step's vertex and the edge into
/// it. Consecutive edges of a kind that `runs` are one step ("later in the same process", across any number of
/// events). `None` if there is no path. O(edges searched).
pub(crate) fn shortest<K, Edges>(
    from: u32,
    to: u32,
    before: impl Fn(u32) -> Edges,
    runs: impl Fn(K) -> bool,
) -> Option<Vec<(u32, K)>>
where
    K: Copy + Eq + Hash,
    Edges: Iterator<Item = (u32, K)>,
{
    let mut known: Known<K> = HashMap::new();
    let mut todo = VecDeque::from([(0u32, (to, None))]);
    known.insert((to, None), (0, None));
    while let Some((steps, state)) = todo.pop_front() {
        if known[&state].0 < steps {
            continue;
        }
        if state.0 == from {
            return Some(forwards(&known, state));
        }
        for (vertex, kind) in before(state.0) {
            let run = runs(kind).then_some(kind);
            let goes_on = run.is_some() && run == state.1;
            let steps = steps + u32::from(!goes_on);
            let next = (vertex, run);
            if known.get(&next).is_some_and(|(best, _)| *best <= steps) {
                continue;
            }
            known.insert(next, (steps, Some((state, kind))));
            match goes_on {
                true => todo.push_front((steps, next)),
                false => todo.push_back((steps, next)),
            }
        }
    }
    None
}

/// By state: the number of steps to the end, and the next state on the path, with the edge to it.
pub(super) type Known<K> = HashMap<State<K>, (u32, Option<(State<K>, K)>)>;

pub(super) fn forwards<K: Copy + Eq + Hash>(known: &Known<K>, start: State<K>) -> Vec<(u32, K)> {
    let mut path: Vec<(u32, K)> = Vec::new();
    let (mut at, mut running) = (start, None);
    while let Some((next, kind)) = known[&at].1 {
        // The state records whether its edge is part of a run.
        match (running.is_some() && running == at.1, path.last_mut()) {
            (true, Some(last)) => *last = (next.0, kind),
            _ => path.push((next.0, kind)),
        }
        running = at.1;
        at = next;
    }
    path
}
