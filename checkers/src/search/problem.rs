//! One partition of a history, prepared for the engines.
//!
//! Times become *ranks*: every call and every return gets a unique position in one sequence. At equal times, calls come
//! before returns, because intervals are closed. Operations of one process are ordered even if they touch (`X.ret ==
//! Y.call`). If only one process has touching operations at a time, its operations fit between the calls and the
//! returns of the others, and ranks still express the whole order. If several processes do, the order is no longer an
//! interval order (it contains two parallel chains), and the additional constraints are listed in `before`.
//!
//! Many methods need an interval order. There are two that enclose the real one: ranks alone, without `before`, have fewer
//! constraints, so a violation of them is a violation; [`Ties::Strict`] and [`Ties::Lines`] have more, so an order
//! that satisfies them is valid.

use crate::history::{History, LineOrder, OPEN, Status};
use crate::order::Sort;
use crate::specification::Transitions;

/// The rank of the return of an operation that never returned.
pub(crate) const NEVER: u32 = u32::MAX;

/// What to do when operations of several processes touch at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ties {
    /// Express exactly the order of the history.
    Exact,
    /// Express more than that, in ranks: what such a process called at that time comes after everything that such
    /// processes did before.
    Strict,
    /// Express more than that, as the order of the lines suggests ([`LineOrder`]).
    Lines,
}

/// One operation. It takes effect exactly once between its call and its return; without `must`, it may also never take
/// effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// Its index in the history.
    pub(crate) index: u32,
    /// The operation as a class of [`Transitions`].
    pub(crate) class: u32,
    pub(crate) call: u32,
    pub(crate) ret: u32,
    pub(crate) must: bool,
}

/// Operations of one partition, in order of their calls.
#[derive(Clone, Debug, Default)]
pub struct Problem {
    pub(crate) items: Vec<Item>,
    /// The items that have a return, in order of their returns.
    pub(crate) returns: Vec<u32>,
    /// Pairs of items (first, then) that are ordered although their ranks overlap, if both take effect; sorted by `then`.
    pub(crate) before: Vec<(u32, u32)>,
    /// The possible initial states.
    pub(crate) starts: Vec<u32>,
    /// Whether constraints of the history are missing.
    pub(crate) is_loose: bool,
}

impl Problem {
    /// Orders the operations at `indices`, which have these classes. Pending operations that cannot have an effect are
    /// omitted. O(n log n).
    pub(crate) fn new(
        history: &History,
        indices: &[u32],
        classes: &[u32],
        table: &Transitions<'_>,
        ties: Ties,
    ) -> Self {
        Self::order(history, indices, classes, |class| table.is_pure(class), ties)
    }

    /// The same with classes chosen by the caller, some of which are pure.
    pub(crate) fn order(
        history: &History,
        indices: &[u32],
        classes: &[u32],
        is_pure: impl Fn(u32) -> bool,
        ties: Ties,
    ) -> Self {
        let ops = history.operations();
        // Exact clocks are stricter than uncertain ones.
        let ret_of = |item: &Item| match &ops[item.index as usize] {
            op if op.ret == OPEN || ties == Ties::Exact => op.ret,
            op => op.ret - history.slack(op.process),
        };
        let mut items = Vec::with_capacity(indices.len());
        items.extend((indices.iter().zip(classes)).filter_map(|(&index, &class)| {
            let must = ops[index as usize].status == Status::Ok;
            (must || !is_pure(class)).then_some(Item { index, class, call: 0, ret: NEVER, must })
        }));
        if ties == Ties::Lines
            && let Some(lines) = history.line_order()
        {
            return Self::by_lines(history, lines, items);
        }
        if !items.is_sorted_by_key(|item| ops[item.index as usize].call) {
            items.sort_by_key(|item| ops[item.index as usize].call);
        }
        let returning = (0..).zip(&items).filter(|(_, item)| item.must);
        let mut returns: Vec<(i64, u32)> = Vec::with_capacity(items.len());
        returns.extend(returning.map(|(i, item)| (ret_of(item), i)));
        returns.sort_unstable();
        let order = returns.iter().map(|&(_, item)| item).collect();
        let mut problem = Self { returns: order, items, before: Vec::new(), starts: vec![0], is_loose: false };
        if history.has_plain_times() {
            problem.rank_plain(|item| ops[item.index as usize].call, &returns);
            problem.assert_ranks();
            return problem;
        }
        drop(returns);
        let calls = problem.items.iter().map(|item| ops[item.index as usize].call).collect();
        let returns = problem.items.iter().map(ret_of).collect();
        Ranker { history, ties, calls, returns, problem: &mut problem, rank: 0 }.run();
        problem.order_by_rank();
        if ties == Ties::Exact && history.has_slack() {
            problem.keep_processes(history);
        }
        debug_assert!(ties == Ties::Exact || problem.is_interval_order(), "ranks express all");
        problem.assert_ranks();
        problem
    }

    /// Ranks items by their times, and at equal times as the lines suggest.
    fn by_lines(history: &History, lines: &LineOrder, mut items: Vec<Item>) -> Self {
        let call = |item: &Item| (history.operation(item.index).call, lines.calls[item.index as usize]);
        let ret = |item: &Item| (history.operation(item.index).ret, lines.returns[item.index as usize]);
        items.order_by_number(call);
        let mut returns: Vec<_> = (0..).zip(&items).filter(|(_, it)| it.must).map(|(at, it)| (ret(it), at)).collect();
        returns.order_by_number(|&(time, _)| time);

        let order = returns.iter().map(|&(_, item)| item).collect();
        let mut problem = Self { items, returns: order, starts: vec![0], ..Self::default() };
        problem.rank_plain(call, &returns);
        problem.assert_ranks();
        problem
    }

    /// Adds the order of operations of one process that overlap only because clocks are uncertain.
    fn keep_processes(&mut self, history: &History) {
        let op = |item: &Item| &history.operations()[item.index as usize];
        let order = |(at, item): (u32, &Item)| (op(item).process, op(item).call, item.index, at);
        let mut by_process: Vec<(u32, i64, u32, u32)> = (0..).zip(&self.items).map(order).collect();
        by_process.sort_unstable();
        // The last item that returned, and its process.
        let mut last: Option<(u32, u32)> = None;
        for (process, call, _, then) in by_process {
            if let Some((_, first)) = last.filter(|last| last.0 == process) {
                let item = &self.items[first as usize];
                let ret = op(item).ret - history.slack(process);
                let is_before = ret < call || (ret == call && history.orders_ties(process));
                if is_before && item.ret > self.items[then as usize].call {
                    self.before.push((first, then));
                }
            }
            let item = &self.items[then as usize];
            if item.must && op(item).ret != OPEN {
                last = Some((process, then));
            }
        }
        self.before.sort_unstable_by_key(|&(first, then)| (then, first));
        self.before.dedup();
    }

    /// Checks the invariants that the engines rely on.
    fn assert_ranks(&self) {
        assert!(self.returns.len() <= self.items.len(), "an operation returns at most once");
        debug_assert!(self.items.is_sorted_by(|a, b| a.call < b.call), "each call has a unique rank, in order");
        debug_assert!(
            self.returns.is_sorted_by(|&a, &b| self.items[a as usize].ret < self.items[b as usize].ret),
            "each return has a unique rank, in order"
        );
        debug_assert!(self.items.iter().all(|item| item.call < item.ret), "an operation returns after its call");
        debug_assert!(self.items.iter().all(|item| item.must == (item.ret != NEVER)), "what has to happen returns");
    }

    /// Ranks for times at which no operations of one process touch: calls come before returns.
    fn rank_plain<T: Copy + Ord>(&mut self, time: impl Fn(&Item) -> T, returns: &[(T, u32)]) {
        let (mut rank, mut calls) = (0, 0);
        for &(ret, item) in returns {
            while calls < self.items.len() && time(&self.items[calls]) <= ret {
                self.items[calls].call = rank;
                (rank, calls) = (rank + 1, calls + 1);
            }
            self.items[item as usize].ret = rank;
            rank += 1;
        }
        for item in &mut self.items[calls..] {
            item.call = rank;
            rank += 1;
        }
    }

    /// At one time, the ranks may have another order than the operations were given in.
    fn order_by_rank(&mut self) {
        if self.items.is_sorted_by_key(|item| item.call) {
            return;
        }
        let mut order: Vec<u32> = (0..self.items.len() as u32).collect();
        order.sort_unstable_by_key(|&old| self.items[old as usize].call);
        let mut new = vec![0; order.len()];
        (0..).zip(&order).for_each(|(place, &old)| new[old as usize] = place);
        self.items = order.iter().map(|&old| self.items[old as usize]).collect();
        self.returns.iter_mut().for_each(|item| *item = new[*item as usize]);
        for (first, then) in &mut self.before {
            (*first, *then) = (new[*first as usize], new[*then as usize]);
        }
        self.before.sort_unstable_by_key(|pair| pair.1);
    }

    /// Some of the items, with weaker constraints; ranks stay as they are.
    pub(crate) fn select(&self, mut choose: impl FnMut(u32, &Item) -> Option<Item>) -> Self {
        let mut new = vec![NEVER; self.items.len()];
        let mut items = Vec::new();
        for (i, item) in (0..).zip(&self.items) {
            if let Some(item) = choose(i, item) {
                new[i as usize] = items.len() as u32;
                items.push(item);
            }
        }
        let kept = self.returns.iter().map(|&old| new[old as usize]).filter(|&item| item != NEVER);
        let returns = kept.filter(|&item| items[item as usize].ret != NEVER).collect();

        // The order of a process also leads through items that are omitted or need not take effect.
        let is_certain = |old: u32| items.get(new[old as usize] as usize).is_some_and(|item| item.must);
        let mut pairs: Vec<(u32, u32)> = Vec::with_capacity(self.before.len());
        for group in self.before.chunk_by(|a, b| a.1 == b.1) {
            let start = pairs.len();
            pairs.extend_from_slice(group);
            for &(middle, then) in group.iter().filter(|pair| !is_certain(pair.0)) {
                for at in pairs.partition_point(|pair| pair.1 < middle)..pairs.partition_point(|pair| pair.1 <= middle)
                {
                    let first = pairs[at].0;
                    if is_certain(first) && !pairs[start..].contains(&(first, then)) {
                        pairs.push((first, then));
                    }
                }
            }
        }

        let pairs = pairs.into_iter().map(|pair| (new[pair.0 as usize], new[pair.1 as usize]));
        let before = pairs.filter(|&(a, b)| a != NEVER && b != NEVER).collect();
        Self { items, returns, before, starts: self.starts.clone(), is_loose: self.is_loose }
    }

    /// The same items with the constraints of the ranks alone.
    pub(crate) fn loosened(&self) -> Self {
        Self { before: Vec::new(), is_loose: true, ..self.clone() }
    }

    /// The items that must precede item `then`, beyond the constraints of the ranks.
    pub(crate) fn before(&self, then: u32) -> &[(u32, u32)] {
        if self.before.is_empty() {
            return &[];
        }
        let start = self.before.partition_point(|pair| pair.1 < then);
        let end = self.before.partition_point(|pair| pair.1 <= then);
        &self.before[start..end]
    }

    /// Whether ranks express the whole order of operations, so that arguments about intervals are valid.
    pub(crate) fn is_interval_order(&self) -> bool {
        self.before.is_empty()
    }
}

/// Assigns ranks, one time after the other.
struct Ranker<'a> {
    history: &'a History,
    ties: Ties,
    /// The call and return time of each item.
    calls: Vec<i64>,
    returns: Vec<i64>,
    problem: &'a mut Problem,
    rank: u32,
}

impl Ranker<'_> {
    fn call_time(&self, item: usize) -> i64 {
        self.calls[item]
    }

    fn ret_time(&self, item: u32) -> i64 {
        self.returns[item as usize]
    }

    fn process(&self, item: u32) -> u32 {
        self.history.operations()[self.problem.items[item as usize].index as usize].process
    }

    fn call(&mut self, item: u32) {
        self.problem.items[item as usize].call = self.rank;
        self.rank += 1;
    }

    fn ret(&mut self, item: u32) {
        self.problem.items[item as usize].ret = self.rank;
        self.rank += 1;
    }

    fn run(mut self) {
        let (mut calls, mut returns) = (0, 0);
        let (all_calls, all_returns) = (self.problem.items.len(), self.problem.returns.len());
        while calls < all_calls || returns < all_returns {
            let next_call = if calls < all_calls { self.call_time(calls) } else { OPEN };
            let next_ret = if returns < all_returns { self.ret_time(self.problem.returns[returns]) } else { OPEN };
            let now = next_call.min(next_ret);
            let (first_call, first_ret) = (calls, returns);
            while calls < all_calls && self.call_time(calls) == now {
                calls += 1;
            }
            while returns < all_returns && self.ret_time(self.problem.returns[returns]) == now {
                returns += 1;
            }
            self.moment(first_call as u32..calls as u32, first_ret..returns);
        }
    }

    /// Assigns ranks to all events at one time.
    fn moment(&mut self, calls: std::ops::Range<u32>, returns: std::ops::Range<usize>) {
        if calls.is_empty() || returns.is_empty() {
            calls.for_each(|item| self.call(item));
            returns.for_each(|at| self.ret(self.problem.returns[at]));
            return;
        }
        let ended = self.problem.returns[returns.clone()].to_vec();
        // An operation may be part of a chain if another one of its process ends at this time.
        let pairs = self.chains(&calls, &ended);
        let mut tied: Vec<u32> = pairs.iter().map(|pair| self.process(pair.1)).collect();
        tied.sort_unstable();
        tied.dedup();
        if tied.len() == 1 || (tied.len() > 1 && self.ties == Ties::Strict) {
            self.chain(&tied, calls, returns, &ended);
            return;
        }
        calls.for_each(|item| self.call(item));
        ended.iter().for_each(|&item| self.ret(item));
        self.problem.before.extend(pairs);
    }

    /// The pairs of operations of one process in which one ends when the next begins. Pairs that follow by transitivity
    /// are omitted.
    fn chains(&self, calls: &std::ops::Range<u32>, ended: &[u32]) -> Vec<(u32, u32)> {
        let mut by_process: Vec<(u32, u32)> = ended.iter().map(|&item| (self.process(item), item)).collect();
        by_process.sort_unstable();
        let mut pairs = Vec::new();
        for then in calls.clone().filter(|&then| self.history.orders_ties(self.process(then))) {
            let process = self.process(then);
            let start = by_process.partition_point(|pair| pair.0 < process);
            let same = by_process[start..].iter().take_while(|pair| pair.0 == process && pair.1 < then);
            // An operation that both begins and ends here already has everything before it as predecessors.
            let instant = same.clone().filter(|pair| calls.contains(&pair.1)).last();
            match instant {
                Some(&(_, first)) => pairs.push((first, then)),
                None => pairs.extend(same.map(|&(_, first)| (first, then))),
            }
        }
        pairs
    }

    /// Whether an item's call and return are at the same time.
    fn is_instant(&self, item: u32) -> bool {
        self.problem.items[item as usize].must && self.ret_time(item) == self.call_time(item as usize)
    }

    /// The other processes call; earlier operations of the tied ones end; their new ones begin, each instant one ending
    /// before the next begins; the others end. For one tied process, this is exactly the order of the history.
    fn chain(&mut self, tied: &[u32], calls: std::ops::Range<u32>, returns: std::ops::Range<usize>, ended: &[u32]) {
        let is_tied = |item: u32| tied.binary_search(&self.process(item)).is_ok();
        let (own_calls, other_calls): (Vec<u32>, Vec<u32>) = calls.clone().partition(|&item| is_tied(item));
        let (own_ended, other_ended): (Vec<u32>, Vec<u32>) = ended.iter().partition(|&&item| is_tied(item));
        let mut order = Vec::with_capacity(ended.len());
        other_calls.iter().for_each(|&item| self.call(item));
        order.extend(own_ended.iter().copied().filter(|item| !calls.contains(item)));
        order.iter().for_each(|&item| self.ret(item));
        for &item in &own_calls {
            self.call(item);
            if self.is_instant(item) {
                self.ret(item);
                order.push(item);
            }
        }
        other_ended.iter().for_each(|&item| self.ret(item));
        order.extend(other_ended);
        self.problem.returns[returns].copy_from_slice(&order);
    }
}
