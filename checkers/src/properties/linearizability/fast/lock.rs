//! Locks: determines which process held the lock at which time.
//!
//! **Any process may release it.** Acquisitions are interchangeable, and so are releases, and the two alternate.
//! Process the returns in order: if an operation returns that did not take effect yet, it takes effect now, after one
//! of the other kind if that must come next. Of several candidates, choose the one that returns first, and crashed ones
//! last. If there is no candidate, no valid order exists. This finds a valid order if one exists: take any valid order,
//! and delay each operation until just before the earliest return among its own and those of the operations after it.
//! Then at the return of x, no operation after x has taken effect. If y of the same kind comes before x at that return,
//! the two can be swapped, since both are pending. So x needs at most one operation before it, which can be swapped
//! with any pending one of its kind.
//!
//! **Only the holder may release it** (once, or as often as it acquired it), and no process makes a call while another
//! of its operations is pending. A *section* is what a process does from an acquisition of the free lock to the release
//! that frees it. Sections do not overlap. If p's acquisition returns before q's, then p's section is first: q releases
//! after its acquisition returned, so if q's section were first, p would acquire after its own acquisition returned. So
//! the order of the sections, and of all operations, is known, and [`super::moments`] decides the rest. The last
//! section need not end, and a section whose release crashed may end at any time. An acquisition that crashed is its
//! process's last operation and can be omitted: no process could release the lock after it.
//!
//! **With fencing tokens** that are all different, sections are in the order of their tokens, so the order of all
//! operations is known again. An acquisition that crashed can be omitted: every released token was returned to another
//! process, so no process could release the lock after it.
//!
//! Time O(n log n).

use super::moments::{Moment, place, verdict};
use super::{Found, Watch, argued, holds_if_intervals, kinds, known};
use crate::explain::words;
use crate::history::{History, Value};
use crate::intern::HASHER;
use crate::models::MutexKind;
use crate::order::Sort;
use crate::search::problem::{Item, Problem};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

const ACQUIRE: usize = 0;
const RELEASE: usize = 1;

/// The operations of one holder, as items; in order of the number.
struct Section {
    order: i64,
    items: Vec<u32>,
    /// Whether the lock was free after it.
    ends: bool,
}

pub(super) fn mutex(kind: MutexKind, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let kinds = kinds(history, indices, &[&["acquire"], &["release"]])?;
    // The model itself rejects an operation that returned false.
    let refused = |index: &u32| history.operations()[*index as usize].output == Value::Bool(false);
    if indices.iter().any(refused) {
        return None;
    }
    let classes: Vec<u32> = kinds.iter().map(|&kind| kind as u32).collect();
    let problem = Problem::order(history, indices, &classes, |_| false, watch.ties);
    match kind {
        MutexKind::Anyone => by_turns(history, &problem, watch),
        _ => by_process(history, &problem, kind, watch),
    }
}

fn by_turns(history: &History, problem: &Problem, watch: &Watch<'_>) -> Option<Found> {
    let mut open = [BinaryHeap::new(), BinaryHeap::new()];
    let mut happened = vec![false; problem.items.len()];
    let (mut turn, mut called) = (ACQUIRE, 0);
    for (i, &item) in problem.returns.iter().enumerate() {
        watch.go_on(i)?;
        let now = problem.items[item as usize].ret;
        while let Some(next) = problem.items.get(called).filter(|next| next.call < now) {
            open[next.class as usize].push(Reverse((next.ret, called as u32)));
            called += 1;
        }
        while !happened[item as usize] {
            let Some(Reverse((_, next))) = open[turn].pop() else {
                let quote = words(history, problem.items[item as usize].index);
                let other = if turn == ACQUIRE { "acquire" } else { "release" };
                let text = format!("`{quote}` needs another `{other}` before it, and none was pending");
                let all: Vec<u32> = (0..called as u32).filter(|&i| problem.items[i as usize].must).collect();
                return argued(problem, &[&[item], &all[..]].concat(), "refused", text);
            };
            happened[next as usize] = true;
            turn = 1 - turn;
        }
    }
    holds_if_intervals(problem)
}

/// Whether no process makes a call while another of its operations is pending.
fn is_sequential(history: &History, problem: &Problem) -> bool {
    // Ranks start at 1, so that 0 is before all; a crashed operation is pending until the end.
    let mut free: HashMap<u32, u32, FixedState> = HashMap::with_hasher(HASHER);
    problem.items.iter().all(|item| {
        let free = free.entry(history.operations()[item.index as usize].process).or_default();
        *free <= item.call && {
            *free = item.ret.saturating_add(1);
            true
        }
    })
}

fn by_process(history: &History, problem: &Problem, kind: MutexKind, watch: &Watch<'_>) -> Option<Found> {
    if !is_sequential(history, problem) {
        return None;
    }
    // By process: how often it currently holds the lock, and its section.
    let mut open: HashMap<u32, (u32, Option<Section>), FixedState> = HashMap::with_hasher(HASHER);
    let mut sections = Vec::new();
    for (i, item) in problem.items.iter().enumerate() {
        watch.go_on(i)?;
        let acquires = item.class as usize == ACQUIRE;
        if acquires && !item.must {
            continue;
        }
        let (depth, section) = open.entry(history.operations()[item.index as usize].process).or_default();
        match (acquires, *depth) {
            (true, 1..) if kind != MutexKind::Reentrant => {
                let first = section.as_ref().map_or(i as u32, |section| section.items[0]);
                return alone(history, problem, &[i as u32, first]);
            }
            (true, _) => *depth += 1,
            // A release without an acquisition cannot have happened; if it crashed, it can be omitted.
            (false, 0) if item.must => return not_held(history, &problem.items[..=i], problem),
            (false, 0) => continue,
            (false, _) => *depth -= 1,
        }
        let whole =
            section.get_or_insert_with(|| Section { order: i64::from(item.ret), items: Vec::new(), ends: false });
        whole.items.push(i as u32);
        if *depth == 0 {
            whole.ends = true;
            sections.extend(section.take());
        }
    }
    sections.extend(open.into_values().filter_map(|holder| holder.1));
    in_order(history, problem, sections)
}

/// The last of these items releases a lock that its process does not hold.
fn not_held(history: &History, items: &[Item], problem: &Problem) -> Option<Found> {
    let process = |item: &Item| history.operations()[item.index as usize].process;
    let (last, own) = (items.len() as u32 - 1, process(items.last()?));
    let of_process = (0..items.len() as u32).filter(|&i| items[i as usize].must && process(&items[i as usize]) == own);
    let text = format!("`{}` released a lock that its process did not hold", words(history, items.last()?.index));
    argued(problem, &[last].into_iter().chain(of_process).collect::<Vec<_>>(), "refused", text)
}

/// Sections one after the other.
fn in_order(history: &History, problem: &Problem, mut sections: Vec<Section>) -> Option<Found> {
    sections.order_by_number(|section| section.order);
    let mut now = Moment::START;
    for (i, section) in sections.iter().enumerate() {
        if !section.ends && i + 1 < sections.len() {
            return alone(history, problem, &[sections[i + 1].items[0], section.items[0]]);
        }
        for &item in &section.items {
            now = match place(problem, item, now) {
                Ok(now) => now,
                Err(late) => {
                    // Only whole sections show that one comes before the other.
                    let whole = |item, before| {
                        let both = sections.iter().map(|section| &section.items);
                        both.filter(|items| items.contains(&item) || items.contains(&before))
                            .flatten()
                            .copied()
                            .collect()
                    };
                    return verdict(history, problem, Err(late), whole);
                }
            };
        }
    }
    holds_if_intervals(problem)
}

/// The lock was never free between these.
fn alone(history: &History, problem: &Problem, items: &[u32; 2]) -> Option<Found> {
    let [second, first] = items.map(|item| words(history, problem.items[item as usize].index));
    let text = format!("the lock was not released between `{first}` and `{second}`");
    let until = problem.items[items[0] as usize].ret.max(problem.items[items[1] as usize].ret);
    let all = (0..problem.items.len() as u32).filter(|&i| problem.items[i as usize].must);
    let all: Vec<u32> = all.filter(|&i| problem.items[i as usize].call < until).collect();
    argued(problem, &[&[items[0]], &all[..]].concat(), "refused", text)
}

pub(super) fn fenced(last: i64, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let kinds = kinds(history, indices, &[&["acquire"], &["release"]])?;
    let token = |index: u32, kind: usize| {
        let op = &history.operations()[index as usize];
        if kind == ACQUIRE { &op.output } else { &op.input }.as_int()
    };
    // Acquisitions that crashed are treated as pure, so they are omitted.
    const GONE: u32 = 2;
    let mut classes = Vec::with_capacity(indices.len());
    for (&index, &kind) in indices.iter().zip(&kinds) {
        let gone = kind == ACQUIRE && !known(history, index);
        if !gone && token(index, kind)? <= last {
            return None;
        }
        classes.push(if gone { GONE } else { kind as u32 });
    }
    let problem = Problem::order(history, indices, &classes, |class| class == GONE, watch.ties);
    let mut parts: Vec<(i64, usize, u32)> = Vec::with_capacity(problem.items.len());
    for (i, item) in problem.items.iter().enumerate() {
        watch.go_on(i)?;
        parts.push((token(item.index, item.class as usize)?, item.class as usize, i as u32));
    }
    parts.sort_unstable();
    let mut sections: Vec<Section> = Vec::new();
    for (i, &(order, kind, item)) in parts.iter().enumerate() {
        watch.go_on(i)?;
        match sections.last_mut().filter(|section| section.order == order) {
            None if kind == ACQUIRE => sections.push(Section { order, items: vec![item], ends: false }),
            Some(section) if kind == RELEASE && !section.ends => {
                section.items.push(item);
                section.ends = true;
            }
            // Tokens that repeat or were never returned are rare; the general engine handles them.
            _ => return None,
        }
    }
    in_order(history, &problem, sections)
}
