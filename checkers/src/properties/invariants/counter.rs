//! Counters: sums that go the wrong way, that leave their bounds, or that are wrong in the end.

use super::{Breach, Checked, MAX_NAMED, Operations};
use crate::explain::alternatives::{alternatives, consecutive};
use crate::history::{OPEN, Operation, Status};
use crate::models::returned_sum;
use crate::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

const ADDS: &[&str] = &["add", "add-and-get"];
const READS: &[&str] = &["read", "add-and-get"];

/// The maximum number of separate ranges in which the sums of timed-out additions are listed.
const MAX_RANGES: usize = 1 << 20;

fn amount(add: &Operation) -> i128 {
    add.input.as_int().unwrap_or(0).into()
}

/// The operations that returned a sum, with that sum.
fn sums<'h>(ops: Operations<'h>) -> impl Iterator<Item = (u32, &'h Operation, i128)> {
    ops.returned(READS).filter_map(|(index, read)| Some((index, read, returned_sum(&read.output)?.into())))
}

/// Whether the model supports every addition.
fn is_readable(ops: Operations<'_>) -> bool {
    ops.of(ADDS).all(|(_, add)| add.input.as_int().is_some())
        && ops.returned(&["add-and-get"]).all(|(_, add)| add.output.as_int().is_some())
}

/// A counter whose additions all have one sign moves only that way: for each process, and with `in_real_time` for all.
pub(super) fn monotonic(ops: Operations<'_>, in_real_time: bool) -> Checked {
    let signs: BTreeSet<i128> = ops.of(ADDS).map(|(_, add)| amount(add).signum()).filter(|sign| *sign != 0).collect();
    let Some(&sign) = signs.first().filter(|_| signs.len() == 1 && is_readable(ops)) else { return Ok(()) };
    let mut by_call: Vec<_> = sums(ops).collect();
    by_call.order_by_number(|(_, read, _)| read.call);
    let mut by_return = by_call.clone();
    by_return.order_by_number(|(_, read, _)| read.ret);
    let mut returned = by_return.into_iter().peekable();
    // The farthest sum that was returned so far, and by which operation: by process, or under `None` for all of them.
    let mut farthest: BTreeMap<Option<u32>, (i128, u32)> = BTreeMap::new();
    let observer = |read: &Operation| (!in_real_time).then_some(read.process);
    // By process: its last sum, which precedes its next one even at equal times.
    let mut latest: BTreeMap<u32, (i128, u32)> = BTreeMap::new();
    for (index, read, sum) in by_call {
        while let Some((earlier, op, sum)) = returned.next_if(|(_, op, _)| op.ret < read.call) {
            let known = farthest.entry(observer(op)).or_insert((sum * sign, earlier));
            *known = (*known).max((sum * sign, earlier));
        }
        let own =
            latest.insert(read.process, (sum * sign, index)).filter(|own| ops.history.returned_before(own.1, index));
        if let Some((before, earlier)) =
            farthest.get(&observer(read)).copied().into_iter().chain(own).find(|known| known.0 > sum * sign)
        {
            let (moved, amounts) = if sign > 0 { ("fell", "positive") } else { ("rose", "negative") };
            let text = format!("the counter {moved} from {} to {sum}, but all additions are {amounts}", before * sign);
            let order = format!("{} returned before {} was called", ops.name(earlier), ops.name(index));
            return Err(ops.blame("non-monotonic", index, text).and("returned-before", earlier, order));
        }
    }
    Ok(())
}

/// Sums of amounts by time.
struct Totals(Vec<(i64, i128)>);

impl Totals {
    fn new(amounts: impl Iterator<Item = (i64, i128)>) -> Self {
        let mut totals: Vec<(i64, i128)> = amounts.collect();
        totals.sort_unstable();
        (1..totals.len()).for_each(|at| totals[at].1 += totals[at - 1].1);
        Self(totals)
    }

    /// The sum of the amounts before a time.
    fn before(&self, time: i64) -> i128 {
        self.0.partition_point(|total| total.0 < time).checked_sub(1).map_or(0, |last| self.0[last].1)
    }
}

/// Whether the property allows every sum within the bounds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Bounds {
    Necessary,
    Sufficient,
}

/// The list of the legal sums, if there are several.
fn legal_sums(ranges: &[SumRange]) -> Option<String> {
    let is_single = matches!(ranges, [only] if only.first == only.last);
    (!is_single).then(|| alternatives(ranges.iter().flat_map(|range| consecutive(range.first, range.last))))
}

/// Every sum includes the additions that had returned, and at most those that had been called.
pub(super) fn out_of_bounds(ops: Operations<'_>, initial: i64, bounds: Bounds) -> Checked {
    if !is_readable(ops) {
        return Ok(());
    }
    let totals = |is_positive: bool, time: fn(&Operation) -> i64| {
        let adds = ops.of(ADDS).map(|(_, add)| (time(add), amount(add)));
        Totals::new(adds.filter(|(_, amount)| (*amount > 0) == is_positive))
    };
    let [up_returned, down_returned] = [true, false].map(|is_positive| totals(is_positive, |add| add.ret));
    let [up_called, down_called] = [true, false].map(|is_positive| totals(is_positive, |add| add.call));
    for (index, read, sum) in sums(ops) {
        let end = read.ret.saturating_add(1);
        let least = i128::from(initial) + up_returned.before(read.call) + down_called.before(end);
        let most = i128::from(initial) + up_called.before(end) + down_returned.before(read.call);
        let text = match sum {
            _ if sum < least => format!("{} is too low: the sum was at least {least}", ops.name(index)),
            _ if sum > most => format!("{} is too high: the sum was at most {most}", ops.name(index)),
            _ => continue,
        };
        let legal = legal_sums(&[SumRange { first: least, last: most }]).filter(|_| bounds == Bounds::Sufficient);

        let breach = with_additions(ops, ops.blame("out-of-bounds", index, text).listing(legal), read);
        return Err(with_failure(ops, breach, read, sum - sum.clamp(least, most)));
    }
    Ok(())
}

/// A stale read may lack any addition, but no read can have more than those that had been called.
fn within_attempts(ops: Operations<'_>, initial: i64) -> Checked {
    let called = ops.of(ADDS).map(|(_, add)| (add.call, amount(add)));
    let (up, down): (Vec<_>, Vec<_>) = called.partition(|(_, amount)| *amount > 0);
    let up = Totals::new(up.into_iter());
    let down = Totals::new(down.into_iter());

    // A replica that returns null may not even have the initial sum yet.
    for (index, read, sum) in sums(ops).filter(|(_, read, _)| !read.output.is_nil()) {
        let end = read.ret.saturating_add(1);
        let bound = sum.clamp(i128::from(initial) + down.before(end), i128::from(initial) + up.before(end));
        if sum == bound {
            continue;
        }

        let (side, limit) = if sum > bound { ("high", "most") } else { ("low", "least") };
        let text = format!("{} is too {side}: the additions called by then give at {limit} {bound}", ops.name(index));
        let breach = with_additions(ops, ops.blame("out-of-bounds", index, text), read);
        return Err(with_failure(ops, breach, read, sum - bound));
    }
    Ok(())
}

/// Shows the last additions that were called before a read returned.
fn with_additions(ops: Operations<'_>, breach: Breach, read: &Operation) -> Breach {
    let mut adds: Vec<_> = ops.of(ADDS).filter(|(_, add)| add.call <= read.ret).collect();
    adds.order_by_number(|(_, add)| add.call);
    let shown = adds.iter().rev().take(MAX_NAMED).map(|(index, _)| *index);
    match adds.last().filter(|_| adds.len() > MAX_NAMED) {
        Some(&(last, _)) => {
            let text = format!("{} additions were called by then; the last {MAX_NAMED} are shown", adds.len());
            breach.and("excerpt", last, text).showing(shown)
        }
        None => breach.showing(shown),
    }
}

/// Names a failed addition that could account for the excess of a read.
fn with_failure(ops: Operations<'_>, breach: Breach, read: &Operation, excess: i128) -> Breach {
    let failed = ops.failed(ADDS).filter(|(_, add)| add.call <= read.ret && amount(add).signum() == excess.signum());
    match failed.min_by_key(|(_, add)| (amount(add) - excess).abs()) {
        Some((index, _)) => breach.and("aborted-read", index, format!("{} must not count", ops.name(index))),
        None => breach,
    }
}

/// Equal amounts in bundles of 1, 2, 4 and so on, of which a choice gives every number of them.
fn bundles(equal: &[i128]) -> impl Iterator<Item = i128> {
    let (amount, count) = (equal[0], equal.len() as i128);
    (0..)
        .map(|power| 1 << power)
        .take_while(move |&size| size <= count)
        .map(move |size: i128| amount * size.min(count + 1 - size))
}

/// Consecutive sums.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SumRange {
    first: i128,
    last: i128,
}

/// All sums of `base` and a subset of the amounts, in ascending order; `None` if there are too many ranges.
///
/// The sums of many amounts leave few gaps, so the ranges stay few while the subsets double. Small amounts close gaps soonest.
fn subset_sums(base: i128, amounts: &mut [i128]) -> Option<Vec<SumRange>> {
    amounts.sort_unstable_by_key(|amount| (amount.abs(), *amount));

    let mut ranges = vec![SumRange { first: base, last: base }];
    for amount in amounts.chunk_by(|a, b| a == b).flat_map(bundles) {
        let shifted = ranges.clone().into_iter();
        ranges.extend(shifted.map(|range| SumRange { first: range.first + amount, last: range.last + amount }));

        // Two sorted runs, which the stable sort merges.
        ranges.sort();
        ranges.dedup_by(|next, kept| {
            let touches = next.first <= kept.last + 1;
            if touches {
                kept.last = kept.last.max(next.last);
            }
            touches
        });
        if ranges.len() > MAX_RANGES {
            return None;
        }
    }
    Some(ranges)
}

/// Each of these reads returns the sum of the acknowledged additions and of any that timed out.
pub(super) fn final_sums(ops: Operations<'_>, initial: i64, reads: &[u32]) -> Checked {
    let acknowledged = ops.returned(ADDS).filter(|(_, add)| add.ret != OPEN).map(|(_, add)| amount(add)).sum::<i128>();
    let acknowledged = acknowledged + i128::from(initial);
    let end = reads.iter().map(|&read| ops.history.operation(read).ret).max().unwrap_or(OPEN);
    let mut pending: Vec<i128> =
        ops.of(ADDS).filter(|(_, add)| add.ret == OPEN && add.call <= end).map(|(_, add)| amount(add)).collect();
    let Some(possible) = subset_sums(acknowledged, &mut pending) else {
        return Err(Breach::unsupported(format!("the {} timed-out additions have too many sums", pending.len())));
    };
    for &index in reads {
        let read = ops.history.operation(index);
        // An addition of 0 changes nothing, but it is no read.
        let is_read = ops.history.function(index as usize) != "add";
        let Some(sum) = returned_sum(&read.output).map(i128::from).filter(|_| is_read) else { continue };
        if possible.get(possible.partition_point(|range| range.last < sum)).is_some_and(|range| range.first <= sum) {
            continue;
        }
        let process = ops.history.process(index as usize);
        let mut text = format!("the last read of process {process} is {sum}, not {acknowledged}, the acknowledged sum");
        if !pending.is_empty() {
            text += &format!("; no choice of timed-out additions ({}) explains it", pending.len());
        }
        // Otherwise, some of the sums are possible only for later reads.
        let legal =
            legal_sums(&possible).filter(|_| ops.of(ADDS).all(|(_, add)| add.call <= read.ret || add.call > end));

        let breach = with_additions(ops, ops.blame("wrong-sum", index, text).listing(legal), read);
        return Err(with_failure(ops, breach, read, sum - acknowledged));
    }
    Ok(())
}

pub(super) fn durable(ops: Operations<'_>, initial: i64) -> Checked {
    match final_reads(ops, initial) {
        violated @ Err(Breach::Violated(_)) => violated,
        other => within_attempts(ops, initial).and(other),
    }
}

fn final_reads(ops: Operations<'_>, initial: i64) -> Checked {
    let quiet = ops.returned(ADDS).map(|(_, add)| add.ret).max().unwrap_or(i64::MIN);
    // A process that tried to read once more, in vain, made its earlier read before the system had recovered.
    let mut attempts: Vec<_> = ops.of(&["read", "add", "add-and-get"]).chain(ops.failed(&["read"])).collect();
    attempts.order_by_number(|(_, op)| op.call);
    let last: BTreeMap<u32, (u32, &Operation)> =
        attempts.into_iter().map(|(index, op)| (op.process, (index, op))).collect();
    let is_final = |(index, op): &&(u32, &Operation)| {
        op.status == Status::Ok && op.call > quiet && ops.history.function(*index as usize) == "read"
    };
    let reads: Vec<u32> = last.values().filter(is_final).map(|(index, _)| *index).collect();
    if reads.is_empty() {
        return Err(Breach::missing("no process ended with a read after the last addition had returned"));
    }
    final_sums(ops, initial, &reads)
}
