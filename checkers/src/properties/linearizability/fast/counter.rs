//! Counters that only increase or only decrease: decided by counting changes, or by following the sums.
//!
//! **All changes have the same amount d** (usually increments). A sum determines the number of changes before it, so a
//! read has a *count*, and a change whose output is known has a *position* among the changes. All other changes are
//! interchangeable. Process the returns in order, with as few changes as possible at any time: when an operation
//! returns that has not taken effect yet, let changes take effect until it can. Each time, choose the change whose
//! position is next, if there is one; otherwise, of the changes that were called, the one that returns first (crashed
//! ones last, because they need not take effect).
//!
//! This finds a valid order if one exists. Take any valid order, and delay each operation until just before the
//! earliest return among its own and those of the operations after it; the order stays the same. Then at the return of
//! x, no operation after x has taken effect. If x is a change without a position and other such changes come before it,
//! x can be swapped with the first of them: all of them are pending, and none returns before x. If x has a position or
//! is a read, the order needs exactly that number of changes before it; of those without a position, any two that were
//! called can be swapped, so the one that returns first may go first. A read whose count was passed while it was
//! pending took effect at that time.
//!
//! **All changes have known outputs, and amounts of the same sign.** Sums only grow (or only fall), so each sum is left
//! only once: every change starts at its output minus its amount. The changes form a chain by their sums, or one of
//! them is impossible; a read lies between two links. [`super::moments`] decides the rest. A crashed change can be
//! omitted: inside the chain, its sum would have to be the start of another link, and at the end no operation needs it.
//!
//! Time O(n log n).

use super::deadlines::{self, Job};
use super::moments::{Moment, place, place_all, verdict};
use super::{Found, Watch, argued, by_stages, exhausted, holds_if_intervals, holds_in_order, kinds, known, ordered};
use crate::explain::words;
use crate::history::{History, Value};
use crate::models::{Counter, returned_sum};
use crate::search::problem::{NEVER, Problem};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// What an operation shows; sums are relative to the initial one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum What {
    /// A change with an unknown new sum.
    Change,
    /// A change with this new sum.
    ChangeTo(i128),
    /// A read of this sum.
    Read(i128),
    /// Nothing.
    Idle,
}

struct Counted<'h> {
    history: &'h History,
    problem: Problem,
    /// For each class: what it shows, and by how much it changes the sum.
    whats: Vec<(What, i128)>,
}

impl Counted<'_> {
    fn what(&self, item: u32) -> (What, i128) {
        self.whats[self.problem.items[item as usize].class as usize]
    }

    fn quote(&self, item: u32) -> String {
        format!("`{}`", words(self.history, self.problem.items[item as usize].index))
    }

    /// Operations that are impossible in every order.
    fn impossible(&self, items: &[u32], text: String) -> Option<Found> {
        argued(&self.problem, items, "refused", text)
    }
}

pub(super) fn decide(model: &Counter, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let kinds = kinds(history, indices, &[&["add"], &["read"], &["add-and-get"]])?;
    let mut whats = Vec::with_capacity(indices.len());
    for (i, (&index, &kind)) in indices.iter().zip(&kinds).enumerate() {
        watch.go_on(i)?;
        let op = &history.operations()[index as usize];
        let sum = |output: &Value| {
            let sum = if kind == 1 { returned_sum(output) } else { output.as_int() };
            Some(i128::from(sum?) - i128::from(model.initial))
        };
        let answer = if kind > 0 && known(history, index) { Some(sum(&op.output)?) } else { None };
        let amount = if kind == 1 { 0 } else { i128::from(op.input.as_int()?) };
        let what = match (amount, answer) {
            (0, None) => What::Idle,
            (0, Some(sum)) => What::Read(sum),
            (_, None) => What::Change,
            (_, Some(sum)) => What::ChangeTo(sum),
        };
        whats.push((what, amount));
    }
    let mut amounts = whats.iter().map(|what| what.1).filter(|&amount| amount != 0);
    let first = amounts.next().unwrap_or(1);
    let equal = amounts.clone().all(|amount| amount == first);
    if !equal && !amounts.all(|amount| amount.signum() == first.signum()) {
        return None;
    }
    let classes: Vec<u32> = (0..indices.len() as u32).collect();
    let problem = Problem::order(history, indices, &classes, |class| whats[class as usize].1 == 0, watch.ties);
    let counted = Counted { history, problem, whats };
    if equal { by_counting(&counted, first, watch) } else { by_sums(&counted, first.signum(), watch) }
}

/// The changes that were called but have not taken effect, and the number of those that have.
struct Sweep<'c> {
    counted: &'c Counted<'c>,
    /// Changes with a known position.
    places: HashMap<i128, u32, FixedState>,
    /// Other pending changes, by return.
    open: BinaryHeap<Reverse<(u32, u32)>>,
    happened: Vec<bool>,
    count: i128,
}

impl Sweep<'_> {
    /// Lets one more change take effect before the time `now`; returns whether there was one.
    fn advance(&mut self, now: u32) -> bool {
        match self.places.get(&self.count) {
            Some(&item) if self.counted.problem.items[item as usize].call > now => return false,
            Some(_) => {}
            None => match self.open.pop() {
                None => return false,
                Some(Reverse((_, item))) => self.happened[item as usize] = true,
            },
        }
        self.count += 1;
        true
    }
}

fn by_counting(counted: &Counted<'_>, amount: i128, watch: &Watch<'_>) -> Option<Found> {
    let problem = &counted.problem;
    let mut sweep = Sweep {
        counted,
        places: HashMap::with_hasher(crate::intern::HASHER),
        open: BinaryHeap::new(),
        happened: vec![false; problem.items.len()],
        count: 0,
    };
    for item in 0..problem.items.len() as u32 {
        let (What::ChangeTo(sum) | What::Read(sum), change) = counted.what(item) else { continue };
        let count = sum / amount;
        if sum % amount != 0 || count < i128::from(change != 0) {
            return counted.impossible(
                &[item],
                format!("no number of additions of {amount} makes the sum of {}", counted.quote(item)),
            );
        }
        if change != 0
            && let Some(other) = sweep.places.insert(count - 1, item)
        {
            let text = format!("{} and {} returned the same sum", counted.quote(other), counted.quote(item));
            return counted.impossible(&[other, item], text);
        }
    }
    // For each read, the number of changes when it was called.
    let mut at_call = vec![0; problem.items.len()];
    let mut called = 0;
    for (i, &item) in problem.returns.iter().enumerate() {
        watch.go_on(i)?;
        let now = problem.items[item as usize].ret;
        while let Some(next) = problem.items.get(called).filter(|next| next.call < now) {
            at_call[called] = sweep.count;
            if counted.whats[next.class as usize].0 == What::Change {
                sweep.open.push(Reverse((next.ret, called as u32)));
            }
            called += 1;
        }
        let fits = loop {
            let (done, waits) = match counted.what(item).0 {
                What::Idle => (true, false),
                What::Change => (sweep.happened[item as usize], true),
                What::ChangeTo(sum) => (sweep.count >= sum / amount, true),
                What::Read(sum) => {
                    let (from, wanted) = (at_call[item as usize], sum / amount);
                    ((from..=sweep.count).contains(&wanted), sweep.count < wanted)
                }
            };
            if done || !waits || !sweep.advance(now) {
                break done;
            }
        };
        if !fits {
            let most = sweep.count;
            let text = format!(
                "{} returned a sum that does not fit the {most} additions that must have happened by then",
                counted.quote(item)
            );
            let all = (0..called as u32).filter(|&i| problem.items[i as usize].must);
            let next = sweep.places.get(&most).copied();
            let core: Vec<u32> = [item].into_iter().chain(next).chain(all).collect();
            return argued(problem, &core, "refused", text);
        }
    }
    holds_if_intervals(problem).filter(|_| !watch.needs_order).or_else(|| by_deadlines(counted, amount))
}

/// Decides with the order of each process, after counting has found that all sums are possible.
fn by_deadlines(counted: &Counted<'_>, amount: i128) -> Option<Found> {
    let Counted { history, problem, .. } = counted;
    let job = |item: u32| match counted.what(item).0 {
        What::Idle => Job { count: None, is_change: false },
        What::Change => Job { count: None, is_change: true },
        What::Read(sum) => Job { count: Some((sum / amount) as u32), is_change: false },
        What::ChangeTo(sum) => Job { count: Some((sum / amount - 1) as u32), is_change: true },
    };
    let jobs: Vec<Job> = (0..problem.items.len() as u32).map(job).collect();

    let index = |&item: &u32| problem.items[item as usize].index;
    match deadlines::order(problem, &jobs) {
        Ok(order) => Some(ordered(problem, order)),
        Err(failed) => Some(exhausted(history, index(&failed), problem.returns.iter().map(index).collect())),
    }
}

fn by_sums(counted: &Counted<'_>, sign: i128, watch: &Watch<'_>) -> Option<Found> {
    let problem = &counted.problem;
    let (mut chain, mut reads) = (Vec::new(), Vec::new());
    let mut crashed = false;
    for item in 0..problem.items.len() as u32 {
        match counted.what(item).0 {
            What::ChangeTo(sum) => chain.push((sum * sign, item)),
            What::Read(sum) => reads.push((sum * sign, item)),
            What::Change if problem.items[item as usize].ret != NEVER => return None,
            What::Change => crashed = true,
            What::Idle => {}
        }
    }
    chain.sort_unstable();
    reads.sort_unstable();
    let mut reads = reads.into_iter().peekable();
    let (mut sum, mut before, mut now) = (0, None, Moment::START);
    for (i, link) in chain.into_iter().map(Some).chain([None]).enumerate() {
        watch.go_on(i)?;
        let mut here = Vec::new();
        while let Some((seen, item)) = reads.next_if(|&(seen, _)| seen <= sum || link.is_none()) {
            if seen != sum {
                return unreachable_sum(counted, crashed, item);
            }
            here.push(item);
        }
        now = match place_all(problem, here, now) {
            Ok(now) => now,
            Err(late) => return verdict(counted.history, problem, Err(late), |_, _| Vec::new()),
        };
        let Some((after, item)) = link else { break };
        let start = after - counted.what(item).1 * sign;
        if let Some(other) = before.filter(|_| start < sum) {
            let text = format!(
                "{} and {} cannot both be right: between them, a sum would be skipped or returned twice",
                counted.quote(other),
                counted.quote(item)
            );
            return counted.impossible(&[other, item], text);
        }
        if start != sum {
            return unreachable_sum(counted, crashed, item);
        }
        now = match place(problem, item, now) {
            Ok(now) => now,
            Err(late) => return verdict(counted.history, problem, Err(late), |_, _| Vec::new()),
        };
        (sum, before) = (after, Some(item));
    }

    // An addition of 0 has no sum that would say where it belongs.
    if (0..problem.items.len() as u32).any(|item| counted.what(item).0 == What::Idle) {
        return holds_if_intervals(problem);
    }
    let stage = |item: u32| match counted.what(item).0 {
        What::ChangeTo(sum) => Some(2 * sum * sign),
        What::Read(sum) => Some(2 * sum * sign + 1),
        What::Change | What::Idle => None,
    };
    holds_in_order(problem, watch, || by_stages(problem, stage))
}

/// An operation that needs a sum which the answered changes never make.
fn unreachable_sum(counted: &Counted<'_>, crashed: bool, item: u32) -> Option<Found> {
    if crashed {
        return None;
    }
    counted.impossible(
        &[item],
        format!("the sums returned by other operations never reach that of {}", counted.quote(item)),
    )
}
