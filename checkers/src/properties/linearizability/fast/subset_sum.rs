//! Finds the transfers that make up a difference between balances: subset sum in several dimensions.
//!
//! Some account lacks money, or has too much, so one of the transfers into it, or out of it, is part of every solution. The
//! search takes the account with the least room, and tries each of these transfers, without those that it has tried before. It
//! goes back when an account differs by more than the remaining transfers can move. So it finds every solution without a
//! subset that sums to zero, each once.

use crate::budget::Meter;
use crate::verdict::CauseKind;

/// The recursion ends at solutions with this many transfers.
const MAX_TRANSFERS: usize = 1_000;

/// A positive amount, from one account to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Transfer {
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) amount: i128,
}

impl Transfer {
    /// Applies it this many times.
    pub(super) fn apply(self, balances: &mut [i128], times: i128) {
        balances[self.from as usize] -= times * self.amount;
        balances[self.to as usize] += times * self.amount;
    }
}

/// Equal transfers. The first `likely` of them do not count against [`Limits::unlikely`].
#[derive(Clone, Copy)]
pub(super) struct Supply {
    pub(super) transfer: Transfer,
    pub(super) count: u32,
    pub(super) likely: u32,
}

#[derive(Clone, Copy)]
pub(super) struct Limits {
    /// The unlikely transfers in one solution.
    pub(super) unlikely: u32,
    pub(super) solutions: usize,
    pub(super) steps: u64,
}

pub(super) struct SubsetSum<'s> {
    supplies: &'s [Supply],
    /// What is left of the limits.
    limits: Limits,
    /// By account: what it still has to receive, and what the remaining transfers can move into it and out of it.
    missing: Vec<i128>,
    inflow: Vec<i128>,
    outflow: Vec<i128>,
    /// By supply.
    taken: Vec<u32>,
    is_closed: Vec<bool>,
    path: Vec<u32>,
    /// Each lists the supply of each of its transfers.
    pub(super) solutions: Vec<Vec<u32>>,
    /// Whether a limit may have hidden solutions.
    pub(super) is_cut: bool,
}

impl<'s> SubsetSum<'s> {
    pub(super) fn new(supplies: &'s [Supply], accounts: usize) -> Self {
        let mut solver = Self {
            supplies,
            limits: Limits { unlikely: 0, solutions: 0, steps: 0 },
            missing: vec![0; accounts],
            inflow: vec![0; accounts],
            outflow: vec![0; accounts],
            taken: vec![0; supplies.len()],
            is_closed: vec![false; supplies.len()],
            path: Vec::new(),
            solutions: Vec::new(),
            is_cut: false,
        };
        (0..).zip(supplies).for_each(|(at, supply)| solver.offer(at, supply.count.into()));
        solver
    }

    /// Lists the ways from some balances to others in `solutions`.
    ///
    /// # Errors
    /// The limit of the meter that was reached.
    pub(super) fn solve(
        &mut self,
        from: &[i128],
        to: &[i128],
        limits: Limits,
        meter: &mut Meter<'_>,
    ) -> Result<(), CauseKind> {
        self.solutions.clear();
        self.limits = limits;
        self.missing.iter_mut().zip(from.iter().zip(to)).for_each(|(missing, (from, to))| *missing = to - from);
        if self.missing.iter().sum::<i128>() != 0 {
            return Ok(());
        }
        self.search(meter)
    }

    fn offer(&mut self, supply: usize, count: i128) {
        let Transfer { from, to, amount } = self.supplies[supply].transfer;
        self.inflow[to as usize] += count * amount;
        self.outflow[from as usize] += count * amount;
    }

    fn left(&self, supply: usize) -> i128 {
        (self.supplies[supply].count - self.taken[supply]).into()
    }

    /// The supplies of which one is needed, the most promising first; `None` if the balances are equal.
    fn choices(&self) -> Option<Vec<usize>> {
        let room = |account: usize| match self.missing[account] {
            lacking @ 1.. => self.inflow[account] - lacking,
            excess => self.outflow[account] + excess,
        };
        let accounts = (0..self.missing.len()).filter(|&account| self.missing[account] != 0);
        let account = accounts.min_by_key(|&account| room(account))?;
        if room(account) < 0 {
            return Some(Vec::new());
        }
        let helps = |&at: &usize| {
            let Transfer { from, to, .. } = self.supplies[at].transfer;
            let end = if self.missing[account] > 0 { to } else { from };
            end as usize == account && !self.is_closed[at] && self.left(at) > 0
        };
        let mut choices: Vec<usize> = (0..self.supplies.len()).filter(helps).collect();
        if self.limits.unlikely > 0 {
            // Among many transfers, only those that bring the balances closer lead to a solution soon.
            choices.sort_unstable_by_key(|&at| {
                let Transfer { from, to, amount } = self.supplies[at].transfer;
                let (source, target) = (self.missing[from as usize], self.missing[to as usize]);
                ((source + amount).abs() - source.abs() + (target - amount).abs() - target.abs(), at)
            });
        }
        Some(choices)
    }

    fn search(&mut self, meter: &mut Meter<'_>) -> Result<(), CauseKind> {
        let steps = 1 + (self.missing.len() + self.supplies.len()) as u64 / 32;
        meter.step(steps)?;
        self.limits.steps = self.limits.steps.saturating_sub(steps);
        let Some(choices) = self.choices() else {
            self.solutions.push(self.path.clone());
            return Ok(());
        };
        for &at in &choices {
            let Supply { transfer, likely, .. } = self.supplies[at];
            let cost = u32::from(self.taken[at] >= likely);
            let is_over = self.limits.steps == 0 || self.solutions.len() >= self.limits.solutions;
            if is_over || cost > self.limits.unlikely || self.path.len() == MAX_TRANSFERS {
                self.is_cut = true;
            } else {
                self.limits.unlikely -= cost;
                self.taken[at] += 1;
                self.offer(at, -1);
                transfer.apply(&mut self.missing, -1);
                self.path.push(at as u32);
                self.search(meter)?;
                self.path.pop();
                transfer.apply(&mut self.missing, 1);
                self.offer(at, 1);
                self.taken[at] -= 1;
                self.limits.unlikely += cost;
            }
            self.is_closed[at] = true;
            self.offer(at, -self.left(at));
        }
        for at in choices {
            self.is_closed[at] = false;
            self.offer(at, self.left(at));
        }
        Ok(())
    }
}
