//! Counters and banks: their changes commute, so what happened between two reads is a sum to solve, not an order to find.
//!
//! A counter is a bank with two accounts. The search ([`crate::search::best_first`]) has two kinds of moves. The change that
//! returns next takes effect; or a pending read does, after pending and crashed changes that make up its difference from
//! the current balances ([`super::subset_sum`]). These moves are enough. In a valid order, the returning change is either before
//! the next read, and then it may as well be first; or that read and all changes before it have been called. Changes that sum to
//! zero can wait until after the read. Of equal changes, the one that returns first goes first.
//!
//! If balances must not be negative, transfers do not always commute. Then the search of the whole history only finds orders,
//! and those of its parts, which ignore that rule, only find violations.

use super::subset_sum::{Limits, SubsetSum, Supply, Transfer};
use crate::budget::Meter;
use crate::history::History;
use crate::intern::{Ids, intern};
use crate::models::{Bank, BankOp, Counter, CounterOp, Model};
use crate::order::{PackedLists, Sort};
use crate::search::anchored::{Rules, Start};
use crate::search::best_first::{Cursor, FORCED, View};
use crate::search::problem::{Item, NEVER};
use crate::search::window::Layout;
use crate::verdict::CauseKind;
use std::any::Any;
use std::collections::BTreeMap;

/// The balances of all reads together; with more, most accounts are empty, and the general engine stores less.
const MAX_BALANCES: usize = 1 << 24;

/// With at most so many classes of crashed changes, all of them are likely. Otherwise only the recent ones are.
const FEW_CLASSES: usize = 12;

/// An operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Effect {
    transfer: Option<Transfer>,
    /// The balances that it shows, before its own transfer.
    sees: Option<Vec<i128>>,
}

pub(super) struct Ledger {
    /// By class.
    effects: Vec<Effect>,
    initial: Vec<i128>,
    may_overdraw: bool,
    /// The account into which all transfers go, if they all come from one other.
    growing: Option<usize>,
}

/// A transfer of any amount.
fn transfer(from: u32, to: u32, amount: i64) -> Transfer {
    let (from, to) = if amount < 0 { (to, from) } else { (from, to) };
    Transfer { from, to, amount: amount.unsigned_abs().into() }
}

impl Ledger {
    /// The rules of a counter or a bank, and the class of each operation.
    pub(super) fn of(model: &dyn Any, history: &History, indices: &[u32]) -> Option<(Self, Vec<u32>)> {
        let (effects, initial, may_overdraw) = if let Some(counter) = model.downcast_ref::<Counter>() {
            let balances = |sum: i128| vec![-sum, sum];
            let effect = |&index: &u32| {
                let (amount, sum) = match counter.parse_recorded(history, index).ok()? {
                    CounterOp::Add(amount) => (amount, None),
                    CounterOp::AddAndGet(amount, sum) => (amount, sum),
                    CounterOp::Read(sum) => (0, sum),
                };
                let sees = sum.map(|sum| balances(i128::from(sum) - i128::from(amount)));
                Some(Effect { transfer: (amount != 0).then(|| transfer(0, 1, amount)), sees })
            };
            (indices.iter().map(effect).collect::<Option<_>>()?, balances(counter.initial.into()), true)
        } else {
            let bank = model.downcast_ref::<Bank>()?;
            let (effects, initial) = Self::of_bank(bank, history, indices)?;
            (effects, initial, bank.negative)
        };
        let (mut distinct, mut ids) = (Vec::<Effect>::new(), Ids::new());
        let classes = effects.into_iter().map(|effect| intern(&mut distinct, &mut ids, effect)).collect();
        let mut ends = distinct.iter().filter_map(|effect| effect.transfer).map(|one| (one.from, one.to));
        let common = ends.next().filter(|&first| first.0 != first.1 && ends.all(|other| other == first));
        let growing = common.map(|(_, to)| to as usize);
        Some((Self { effects: distinct, initial, may_overdraw, growing }, classes))
    }

    /// The effects of a bank's operations, and its initial balances.
    fn of_bank(bank: &Bank, history: &History, indices: &[u32]) -> Option<(Vec<Effect>, Vec<i128>)> {
        let ops: Vec<BankOp> =
            indices.iter().map(|&at| bank.parse_recorded(history, at).ok()).collect::<Option<_>>()?;
        let mut accounts: BTreeMap<&str, u32> = BTreeMap::new();
        let names = ops.iter().flat_map(|op| match op {
            BankOp::Transfer { from, to, .. } => vec![from, to],
            BankOp::Read(seen) => seen.iter().flat_map(BTreeMap::keys).collect(),
        });
        for name in names.chain(bank.balances.keys()) {
            let number = accounts.len() as u32;
            accounts.entry(name).or_insert(number);
        }
        if accounts.len().saturating_mul(ops.len()) > MAX_BALANCES {
            return None;
        }
        let dense = |balances: &BTreeMap<String, i128>| {
            let mut dense = vec![0; accounts.len()];
            balances.iter().for_each(|(name, balance)| dense[accounts[name.as_str()] as usize] = *balance);
            dense
        };
        let effects = ops.iter().map(|op| match op {
            BankOp::Transfer { from, to, amount } => {
                Effect { transfer: Some(transfer(accounts[from.as_str()], accounts[to.as_str()], *amount)), sees: None }
            }
            BankOp::Read(seen) => Effect { transfer: None, sees: seen.as_ref().map(dense) },
        });
        // The model tells a stated balance of 0 from an omitted one.
        bank.balances.values().all(|balance| *balance != 0).then(|| (effects.collect(), dense(&bank.balances)))
    }

    /// The balances that an item needs. Those of an item that need not have happened do not count.
    fn sees(&self, item: &Item) -> Option<&[i128]> {
        self.effects[item.class as usize].sees.as_deref().filter(|_| item.must)
    }

    fn transfer(&self, item: &Item) -> Option<Transfer> {
        self.effects[item.class as usize].transfer
    }
}

impl Rules for Ledger {
    fn is_pure(&self, class: u32) -> bool {
        self.effects[class as usize].transfer.is_none()
    }

    fn is_anchor(&self, class: u32) -> bool {
        self.effects[class as usize].sees.is_some()
    }

    fn commutes(&self) -> bool {
        true
    }

    fn is_complete(&self) -> bool {
        self.may_overdraw
    }

    fn cursor<'c>(&'c self, _: &Layout<'_>, start: Start) -> Box<dyn Cursor + 'c> {
        let may_overdraw = self.may_overdraw || start != Start::Whole;
        let mut cursor = Accounts { ledger: self, balances: self.initial.clone(), may_overdraw };
        if let Start::Part(Some(class)) = start {
            cursor.balances = self.effects[class as usize].sees.clone().expect("an anchor shows the balances");
            cursor.apply(0, class);
        }
        Box::new(cursor)
    }
}

struct Accounts<'l> {
    ledger: &'l Ledger,
    balances: Vec<i128>,
    may_overdraw: bool,
}

/// The place of a move, the least first: a group, the number of crashed changes, and a size.
type Rank = (u8, usize, i128);

/// The changes that may take effect.
#[derive(Default)]
struct Available {
    supplies: Vec<Supply>,
    /// By supply: its pending items by return, and then those of this place of crashed ones.
    items: Vec<(Vec<u32>, Option<usize>)>,
}

impl Available {
    /// The items of a solution, and how many of them crashed.
    fn items(&self, view: &View<'_>, solution: &mut [u32]) -> (Vec<u32>, usize) {
        solution.sort_unstable();
        let (mut items, mut crashed) = (Vec::with_capacity(solution.len() + 1), 0);
        for same in solution.chunk_by(|a, b| a == b) {
            let (pending, place) = &self.items[same[0] as usize];
            items.extend(pending.iter().chain(place.map_or(&[][..], |place| view.crashed(place))).take(same.len()));
            crashed += same.len().saturating_sub(pending.len());
        }
        (items, crashed)
    }
}

impl Accounts<'_> {
    /// The pending changes and the recent crashed ones; with `all`, also the older ones. Returns whether these are all.
    fn available(&self, view: &View<'_>, all: bool) -> (Available, bool) {
        let (layout, mut found) = (view.layout, Available::default());
        let moving = |item: &Item| self.ledger.transfer(item).filter(|one| one.from != one.to && one.amount > 0);
        let mut kinds: Vec<(u32, bool)> = Vec::new();
        for &at in view.open {
            let item = layout.item(at);
            let Some(transfer) = moving(item).filter(|_| self.ledger.sees(item).is_none()) else { continue };
            let supply = kinds.iter().position(|&kind| kind == (item.class, item.must)).unwrap_or_else(|| {
                kinds.push((item.class, item.must));
                found.supplies.push(Supply { transfer, count: 0, likely: 0 });
                found.items.push((Vec::new(), None));
                kinds.len() - 1
            });
            found.supplies[supply].count += 1;
            found.supplies[supply].likely += 1;
            found.items[supply].0.push(at);
        }
        let recent: Vec<usize> = view.recently_crashed().collect();
        let is_few = layout.crashed.len() <= FEW_CLASSES;
        let mut places = if all || is_few { (0..layout.crashed.len()).collect() } else { recent.clone() };
        places.sort_unstable();
        places.dedup();
        for place in places {
            let (class, count) = (layout.crashed[place].0, view.crashed(place).len() as u32);
            let Some(transfer) = view.crashed(place).first().and_then(|&at| moving(layout.item(at))) else { continue };
            let supply = kinds.iter().position(|&kind| kind == (class, true)).unwrap_or_else(|| {
                found.supplies.push(Supply { transfer, count: 0, likely: 0 });
                found.items.push((Vec::new(), None));
                found.items.len() - 1
            });
            let likely =
                if is_few { count } else { count.min(recent.iter().filter(|&&at| at == place).count() as u32) };
            found.supplies[supply].count += if all { count } else { likely };
            found.supplies[supply].likely += likely;
            found.items[supply].1 = Some(place);
        }
        (found, all || is_few)
    }

    /// Orders the items of a move so that no account is overdrawn, if that matters; returns whether it could.
    fn arrange(&self, view: &View<'_>, items: &mut [u32]) -> bool {
        if self.may_overdraw {
            return true;
        }
        let mut balances = self.balances.clone();
        (0..items.len()).all(|done| {
            let mut fits = |item: u32| {
                let Some(transfer) = self.ledger.transfer(view.layout.item(item)) else { return true };
                transfer.apply(&mut balances, 1);
                let fits = balances[transfer.from as usize] >= 0 && balances[transfer.to as usize] >= 0;
                transfer.apply(&mut balances, -i128::from(!fits));
                fits
            };
            let next = (done..items.len()).find(|&at| fits(items[at]));
            next.inspect(|&next| items[done..=next].rotate_right(1)).is_some()
        })
    }

    /// For the upcoming reads of a growing account: the call, and the most that the account may have before it without the
    /// changes that will have returned by then.
    fn ceilings(&self, view: &View<'_>) -> Vec<(u32, i128)> {
        let Some(account) = self.ledger.growing else { return Vec::new() };
        let pending = view.open.iter().map(|&item| view.layout.item(item)).chain(view.upcoming());
        let change = |item: &Item| Some((item.ret, self.ledger.transfer(item).filter(|_| item.must)?.amount));
        let mut changes: Vec<(u32, i128)> = pending.filter_map(change).collect();
        changes.sort_unstable();
        let (mut changes, mut sum) = (changes.into_iter().peekable(), 0);
        let ceiling = |read: &Item| {
            while let Some((_, amount)) = changes.next_if(|&(ret, _)| ret < read.call) {
                sum += amount;
            }
            Some((read.call, self.ledger.sees(read)?[account] - sum))
        };
        view.upcoming().iter().filter_map(ceiling).collect()
    }

    /// Whether the upcoming reads remain possible after some changes.
    fn stays_below(&self, view: &View<'_>, items: &[u32], ceilings: &[(u32, i128)]) -> bool {
        let Some(account) = self.ledger.growing else { return true };
        ceilings.iter().all(|&(call, ceiling)| {
            let early = items.iter().map(|&item| view.layout.item(item)).filter(|item| !item.must || item.ret > call);
            let added: i128 = early.filter_map(|item| self.ledger.transfer(item)).map(|one| one.amount).sum();
            self.balances[account] + added <= ceiling
        })
    }

    /// How much choice later reads lose with some changes. Many subsets have the same sum, and the best one has few changes,
    /// which return soon. The weights come from trials with 20 and 50 clients.
    fn lost_freedom(&self, view: &View<'_>, items: &[u32]) -> i128 {
        let width = view.layout.slot_count as i128;
        let cost = |item: &Item| {
            let amount = self.ledger.transfer(item).map_or(0, |transfer| transfer.amount);
            match item.ret {
                NEVER => (20 * amount + 11) * width,
                ret => amount * i128::from(ret - view.now) + width,
            }
        };
        items.iter().map(|&item| cost(view.layout.item(item))).sum()
    }

    /// The pending reads that may come next, with their balances.
    fn next_reads(&self, view: &View<'_>) -> Vec<(u32, &[i128])> {
        let reads = view.open.iter().filter_map(|&at| Some((at, self.ledger.sees(view.layout.item(at))?)));
        let mut reads: Vec<(u32, &[i128])> = reads.collect();
        if let Some(account) = self.ledger.growing {
            let least = reads.iter().map(|read| read.1[account]).min();
            reads.retain(|read| Some(read.1[account]) == least);
        }
        reads
    }

    /// The changes that may take effect without a read that needs them: the returning one, or those that may fund it.
    fn single_changes(&self, view: &View<'_>, reads: &[(u32, &[i128])], available: &Available) -> Vec<u32> {
        let (returning, item) = (view.open[0], view.layout.item(view.open[0]));
        let Some(transfer) = self.ledger.transfer(item).filter(|_| self.ledger.sees(item).is_none()) else {
            return Vec::new();
        };
        if let (Some(account), Some((_, least))) = (self.ledger.growing, reads.first())
            && self.balances[account] + transfer.amount > least[account]
        {
            return Vec::new();
        }
        if self.arrange(view, &mut [returning]) {
            return vec![returning];
        }
        let firsts = (0..available.supplies.len() as u32).map(|supply| available.items(view, &mut [supply]).0);
        firsts.flatten().filter(|&item| self.arrange(view, &mut [item])).collect()
    }
}

fn limits(level: u32) -> Limits {
    let growth = 1u64 << (2 * level.min(20));
    match level {
        FORCED => Limits { unlikely: u32::MAX, solutions: 1, steps: u64::MAX },
        _ => Limits {
            unlikely: if level < 4 { level } else { u32::MAX },
            solutions: usize::try_from(256 * growth).unwrap_or(usize::MAX),
            steps: 4096 * growth,
        },
    }
}

impl Cursor for Accounts<'_> {
    fn observes(&self, class: u32) -> bool {
        let Effect { transfer, sees } = &self.ledger.effects[class as usize];
        transfer.is_none() && sees.as_ref().is_none_or(|sees| *sees == self.balances)
    }

    fn apply(&mut self, _: u32, class: u32) {
        if let Some(transfer) = self.ledger.effects[class as usize].transfer {
            transfer.apply(&mut self.balances, 1);
        }
    }

    fn undo(&mut self, class: u32) {
        if let Some(transfer) = self.ledger.effects[class as usize].transfer {
            transfer.apply(&mut self.balances, -1);
        }
    }

    fn state(&self) -> &[i128] {
        &self.balances
    }

    /// Each level allows more of the changes that crashed long ago, and a longer search for the sums.
    fn moves(
        &mut self,
        view: &View<'_>,
        level: u32,
        moves: &mut PackedLists<u32>,
        meter: &mut Meter<'_>,
    ) -> Result<bool, CauseKind> {
        let (returning, mut reads) = (view.open[0], self.next_reads(view));
        let (available, is_all) = self.available(view, level > 0);
        meter.step(4 + available.supplies.len() as u64 / 2)?;
        let (ceilings, mut solver) = (self.ceilings(view), SubsetSum::new(&available.supplies, self.balances.len()));
        let mut ranked: Vec<(Rank, Vec<u32>)> = Vec::new();
        // The returning change goes after the reads that it probably did not precede.
        let mut rank_of_change = (1, 0, 0);
        reads.truncate(if level == FORCED { 1 } else { reads.len() });
        for &(read, sees) in &reads {
            solver.solve(&self.balances, sees, limits(level), meter)?;
            meter.step((solver.solutions.len() * (8 + ceilings.len()) / 8) as u64)?;
            let solutions = solver.solutions.iter_mut().map(|one| available.items(view, one));
            let solutions: Vec<_> = solutions.filter(|(items, _)| self.stays_below(view, items, &ceilings)).collect();
            let cost = |(items, crashed): &(Vec<u32>, usize)| (*crashed, !items.contains(&returning), items.len());
            let Some((_, is_urgent, size)) = solutions.iter().map(cost).min() else { continue };
            for (mut items, crashed) in solutions {
                let rank = match self.ledger.growing {
                    Some(_) => (0, 0, self.lost_freedom(view, &items)),
                    None => (if is_urgent { 0 } else { 2 }, crashed, size as i128),
                };
                if self.may_overdraw && level != FORCED && items.contains(&returning) {
                    rank_of_change =
                        if self.ledger.growing.is_some() { rank.min(rank_of_change) } else { rank_of_change };
                } else if self.arrange(view, &mut items) {
                    items.push(read);
                    ranked.push((rank, items));
                }
            }
        }
        if level == 0 || (level != FORCED && !self.may_overdraw) {
            let changes = self.single_changes(view, &reads, &available).into_iter();
            let changes = changes.filter(|&item| self.stays_below(view, &[item], &ceilings));
            ranked.extend(changes.map(|item| (rank_of_change, vec![item])));
        }
        ranked.order_by_key(|(rank, _)| *rank);
        for (_, items) in ranked {
            items.into_iter().for_each(|item| moves.push(item));
            moves.close();
        }
        Ok(solver.is_cut || (!is_all && !reads.is_empty()))
    }
}
