//! Append-only logs of different values: offsets determine the order.
//!
//! The offset of an append is known if the append returned it, or if its value was read. The known offsets give the order of
//! these appends, and the position of every non-empty read: after the append of its last entry and before the next append.
//! An empty read from offset s came before the append at s. The other appends fill the *gaps* between the known offsets, or
//! came after all these and after the non-empty reads, in any order. These are all constraints on the order;
//! [`super::moments`] decides the rest.
//!
//! The gaps are filled in ascending order. An append is a *candidate* for a gap if it was called before every return of an
//! operation that must follow the gap, and the candidate that returns first is chosen. If a valid order has another append in
//! this gap, the two can be exchanged: the other one is a candidate for all later gaps too, and returns no earlier. (If the
//! chosen one crashed and has no place in that order, so did the other, which is omitted instead.) No append that is left
//! returned before the chosen one was called, or it would be a better candidate.
//!
//! An append that crashed, fills no gap and whose value was never read can be omitted: no read needs it, and empty reads are
//! easier to explain without it. An empty read from an offset after all known ones limits how many of the other appends came
//! before it, so this method says "holds" only if that is no constraint.
//!
//! Time O(n log n), plus the total length of the outputs of reads.

use super::moments::{Late, Moment, place, place_all, verdict};
use super::{Found, Watch, argued, holds_in_order, kinds, known};
use crate::explain::words;
use crate::history::{History, Numbers, Value};
use crate::order::Sort;
use crate::search::problem::{Item, NEVER, Problem};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

const APPEND: usize = 0;

/// The entry at one offset, and the operations that show it.
#[derive(Clone, Copy)]
struct Said<'h> {
    value: &'h Value,
    by: u32,
}

struct Log<'h> {
    first: i64,
    history: &'h History,
    problem: Problem,
    /// By place in the log.
    said: Vec<Option<Said<'h>>>,
    /// Non-empty reads, with the place that they end at; empty reads, with the place that they start at.
    full: Vec<(usize, u32)>,
    empty: Vec<(usize, u32)>,
}

pub(super) fn decide(first: i64, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let kinds = kinds(history, indices, &[&["append"], &["read"]])?;
    let classes: Vec<u32> = kinds.iter().map(|&kind| kind as u32).collect();
    let problem = Problem::order(history, indices, &classes, |class| class as usize != APPEND, watch.ties);
    let appends: Vec<u32> = (0..problem.items.len() as u32).filter(|&i| problem.items[i as usize].class == 0).collect();
    let said = vec![None; appends.len()];
    let mut log = Log { first, history, problem, said, full: Vec::new(), empty: Vec::new() };
    let mut numbers = Numbers::with_capacity(appends.len());
    for (i, &item) in appends.iter().enumerate() {
        watch.go_on(i)?;
        let op = &history.operations()[log.problem.items[item as usize].index as usize];
        if numbers.of(&op.input) as usize != i {
            return None; // Appended twice.
        }
        if !known(history, log.problem.items[item as usize].index) || op.output.is_nil() {
            continue;
        }
        let place = op.output.as_int()?.checked_sub(first)?;
        if let Err(found) = log.say(usize::try_from(place).unwrap_or(usize::MAX), &op.input, item) {
            return found;
        }
    }
    for item in 0..log.problem.items.len() as u32 {
        if log.problem.items[item as usize].class as usize != APPEND
            && let Err(found) = log.read(item, watch)
        {
            return found;
        }
    }
    log.judge(&numbers, &appends, watch)
}

impl<'h> Log<'h> {
    fn quote(&self, item: u32) -> String {
        format!("`{}`", words(self.history, self.problem.items[item as usize].index))
    }

    /// Records that an operation shows the entry at a place.
    fn say(&mut self, place: usize, value: &'h Value, by: u32) -> Result<(), Option<Found>> {
        match self.said.get(place) {
            None => {
                let text = format!("fewer values were appended than {} returned", self.quote(by));
                Err(argued(&self.problem, &[by], "refused", text))
            }
            Some(Some(other)) if other.value != value => {
                let text = format!(
                    "{} and {} returned different values at the same offset",
                    self.quote(by),
                    self.quote(other.by)
                );
                Err(argued(&self.problem, &[by, other.by], "refused", text))
            }
            Some(Some(_)) => Ok(()),
            Some(None) => {
                self.said[place] = Some(Said { value, by });
                Ok(())
            }
        }
    }

    fn read(&mut self, item: u32, watch: &Watch<'_>) -> Result<(), Option<Found>> {
        let op = &self.history.operations()[self.problem.items[item as usize].index as usize];
        let from = if op.input.is_nil() { Some(self.first) } else { op.input.as_int() };
        let (Some(from), Some(entries)) = (from, op.output.as_list()) else { return Err(None) };
        let start = usize::try_from(from.saturating_sub(self.first)).unwrap_or(0);
        for (i, entry) in entries.iter().enumerate() {
            watch.go_on(i).ok_or(None)?;
            let Some((Some(offset), value)) = entry.as_pair().map(|(offset, value)| (offset.as_int(), value)) else {
                return Err(None);
            };
            let place = start.saturating_add(i);
            if usize::try_from(offset.saturating_sub(self.first)) != Ok(place) {
                let text = format!("{} returned offsets that do not follow from its input", self.quote(item));
                return Err(argued(&self.problem, &[item], "refused", text));
            }
            self.say(place, value, item)?;
        }
        if entries.is_empty() {
            self.empty.push((start, item));
        } else {
            self.full.push((start + entries.len(), item));
        }
        Ok(())
    }

    fn judge(mut self, numbers: &Numbers<&'h Value>, appends: &[u32], watch: &Watch<'_>) -> Option<Found> {
        let length = self.said.iter().rposition(Option::is_some).map_or(0, |last| last + 1);
        // The appends in order, with `None` for a gap, and the place of each.
        let mut order = vec![None; length];
        let mut places: Vec<Option<Said<'h>>> = vec![None; appends.len()];
        for (append, said) in order.iter_mut().zip(&self.said) {
            let Some(said) = said else { continue };
            let Some(number) = numbers.find(said.value) else {
                let text = format!("{} returned {}, which was never appended", self.quote(said.by), said.value);
                return argued(&self.problem, &[said.by], "refused", text);
            };
            if let Some(other) = places[number as usize].replace(*said) {
                let text = format!(
                    "{} was appended once, but {} and {} returned it at different offsets",
                    said.value,
                    self.quote(said.by),
                    self.quote(other.by)
                );
                return argued(&self.problem, &[said.by, other.by], "refused", text);
            }
            *append = Some(appends[number as usize]);
        }
        let unplaced = appends.iter().zip(&places).filter(|(_, place)| place.is_none()).map(|(&item, _)| item);
        let unplaced: Vec<u32> = unplaced.collect();
        self.full.sort_unstable();
        self.empty.sort_unstable();
        // The operation that shows the place of an append.
        let witness = |item: u32| {
            let input = &self.history.operations()[self.item(item).index as usize].input;
            let is_append = self.item(item).class as usize == APPEND;
            numbers.find(input).filter(|_| is_append).and_then(|number| places[number as usize]).map(|said| said.by)
        };
        if let late @ Err(_) = self.place(&order, &[]) {
            let witnesses = |item, before| [item, before].into_iter().filter_map(witness).collect();
            return verdict(self.history, &self.problem, late, witnesses);
        }
        let has_gaps = order.contains(&None);
        let others = match self.fill_gaps(&mut order, &unplaced) {
            Ok(others) => others,
            Err((gap, follower)) => return self.unfilled(&order, gap, follower, witness),
        };
        match self.place(&order, &others) {
            Ok(()) if self.empty.iter().any(|&(from, _)| (length..length + others.len()).contains(&from)) => None,
            Ok(()) => holds_in_order(&self.problem, watch, || self.linearization(&order, &others)),
            Err(Late { item, .. }) if has_gaps => {
                let text = format!("{} fits at no offset that the other appends leave free", self.quote(item));
                let all = (0..self.problem.items.len() as u32).filter(|&other| self.item(other).must);
                argued(&self.problem, &[item].into_iter().chain(all).collect::<Vec<_>>(), "refused", text)
            }
            // An append with an unknown place comes after all the others.
            late => verdict(self.history, &self.problem, late, |_, _| {
                self.said.iter().flatten().map(|said| said.by).collect()
            }),
        }
    }

    fn item(&self, item: u32) -> &Item {
        &self.problem.items[item as usize]
    }

    /// Fills the gaps with some appends, which are in the order of their calls, and returns the others that must happen.
    ///
    /// # Errors
    /// A gap without a candidate, and the first operation to return of those that must follow it.
    fn fill_gaps(&self, order: &mut [Option<u32>], unplaced: &[u32]) -> Result<Vec<u32>, (usize, u32)> {
        let mut followers: Vec<(u32, u32)> = vec![(NEVER, 0); order.len()];
        let appends = order.iter().enumerate().filter_map(|(place, append)| Some((place, (*append)?)));
        for (place, item) in appends.chain(self.full.iter().map(|&(end, read)| (end - 1, read))) {
            followers[place] = followers[place].min((self.item(item).ret, item));
        }
        (1..order.len()).rev().for_each(|place| followers[place - 1] = followers[place - 1].min(followers[place]));
        let mut uncalled = unplaced.iter().copied().peekable();
        let mut candidates = BinaryHeap::new();
        for (gap, append) in order.iter_mut().enumerate().filter(|(_, append)| append.is_none()) {
            let (deadline, follower) = followers[gap];
            while let Some(item) = uncalled.next_if(|&item| self.item(item).call < deadline) {
                candidates.push(Reverse((self.item(item).ret, item)));
            }
            let Reverse((_, chosen)) = candidates.pop().ok_or((gap, follower))?;
            *append = Some(chosen);
        }
        let left = candidates.into_iter().map(|Reverse((_, item))| item).chain(uncalled);
        Ok(left.filter(|&item| self.item(item).must).collect())
    }

    /// The violation of a gap that no append can fill before `follower` returns. The core shows why the appends that were
    /// called in time, and have later offsets, cannot.
    fn unfilled(
        &self,
        order: &[Option<u32>],
        gap: usize,
        follower: u32,
        witness: impl Fn(u32) -> Option<u32>,
    ) -> Option<Found> {
        let has_offset =
            |append: u32| self.item(append).must && !self.history.operation(self.item(append).index).output.is_nil();
        let in_time = order[gap..].iter().flatten().filter(|&&append| self.item(append).call < self.item(follower).ret);
        let witnesses = in_time.filter(|&&append| !has_offset(append)).filter_map(|&append| witness(append));
        let core: Vec<u32> = [follower].into_iter().chain(witnesses).collect();
        let (offset, quoted) = (self.first.saturating_add(gap as i64), self.quote(follower));
        let text = format!(
            "{quoted} came after the append at offset {offset}, but too few appends were called in time to fill the log up \
             to there, even if all that timed out took effect"
        );
        argued(&self.problem, &core, "refused", text)
    }

    /// The items by their earliest moments, after they have been placed.
    fn linearization(&self, order: &[Option<u32>], others: &[u32]) -> Vec<u32> {
        const FULL: u8 = 0;
        const EMPTY: u8 = 1;
        const APPENDED: u8 = 2;

        let mut staged: Vec<(usize, u8, u32)> = Vec::new();
        staged.extend(self.full.iter().map(|&(end, read)| (end, FULL, read)));
        staged.extend(self.empty.iter().map(|&(start, read)| (start, EMPTY, read)));
        staged.extend(order.iter().enumerate().filter_map(|(place, append)| Some((place, APPENDED, (*append)?))));
        staged.extend(others.iter().map(|&append| (order.len(), APPENDED, append)));
        staged.sort_unstable();

        // Nothing has to precede an empty read.
        let mut now = 0;
        let mut moments = Vec::with_capacity(staged.len());
        for (_, stage, item) in staged {
            let call = self.item(item).call;
            now = call.max(now);
            moments.push((if stage == EMPTY { call } else { now }, item));
        }
        moments.order_by_number(|&(moment, _)| moment);
        moments.into_iter().map(|(_, item)| item).collect()
    }

    /// Places the appends in order, the reads between them, and the others at the end.
    fn place(&self, order: &[Option<u32>], others: &[u32]) -> Result<(), Late> {
        let mut full = self.full.iter().copied().peekable();
        let mut empty = self.empty.iter().copied().peekable();
        let mut now = Moment::START;
        for at in 0..=order.len() {
            let reads = std::iter::from_fn(|| full.next_if(|read| read.0 == at).map(|read| read.1));
            now = place_all(&self.problem, reads, now)?;
            let Some(&append) = order.get(at) else { break };
            while let Some((_, read)) = empty.next_if(|read| read.0 == at) {
                now = now.max(Moment::call(&self.problem, read));
            }
            now = append.map_or(Ok(now), |append| place(&self.problem, append, now))?;
        }
        place_all(&self.problem, others.iter().copied(), now).map(|_| ())
    }
}
