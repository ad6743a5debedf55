//! Searches the orders of a queue or stack to which no method with a bound applies, as when values repeat.
//!
//! Both searches ([`super::pairs`], [`super::frames`]) are exponential only in the number of concurrent operations. They
//! find the first return that no order can pass; the core consists of all operations that were called before it.

use super::queue::{EMPTY, Surplus, classified, is_pending_removal, is_put};
use super::{Found, Watch, exhausted, frames, holds_if_intervals, impossible, pairs};
use crate::budget::Meter;
use crate::history::History;
use crate::models::{FifoQueue, Stack};
use crate::search::problem::Item;
use std::any::Any;

/// The steps after which a search gives way to the general engine: a few seconds, and more for a long history.
const STEPS: u64 = 1 << 26;
const STEPS_PER_OPERATION: u64 = 1 << 10;

pub(super) fn decide(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
    meter: &mut Meter<'_>,
) -> Option<(Found, &'static str)> {
    let (names, engine) = match model {
        _ if model.is::<FifoQueue>() => (("enqueue", "dequeue"), "queue-pairs"),
        _ if model.is::<Stack>() && !watch.needs_order => (("push", "pop"), "stack-frames"),
        _ => return None,
    };
    let (problem, values) = classified(history, indices, names, watch, |value| value)?;
    let mut counts = vec![0u32; 2 * values];
    problem.items.iter().filter(|item| item.class != EMPTY).for_each(|item| counts[item.class as usize] += 1);
    // An insertion that never returned is needed only if a removal returned its value.
    let is_needed = |item: &Item| item.must || !is_put(item.class) || counts[item.class as usize + 1] > 0;
    let items: Vec<Item> = problem.items.iter().copied().filter(is_needed).collect();
    let surplus = Surplus(counts.chunks(2).map(|counts| counts[0] > counts[1]).collect());
    let steps = STEPS + STEPS_PER_OPERATION * indices.len() as u64;
    let mut trail = pairs::Trail::new(watch.needs_order);
    let searched = meter.part(steps, |meter| match model.is::<Stack>() {
        true => frames::search(&items, &surplus, meter),
        false => pairs::search(&items, &surplus, &mut trail, meter),
    });
    let Some(last) = searched.ok()? else {
        let holds = holds_if_intervals(&problem)?;
        return Some((if watch.needs_order { Found::Ordered(trail.order(&items)) } else { holds }, engine));
    };
    let failed = items.iter().find(|item| item.ret == last)?.index;
    if items.iter().any(is_pending_removal) {
        // Which values such a removal may have taken depends on all later ones.
        return Some((exhausted(history, failed, indices.to_vec()), engine));
    }
    let called = problem.items.iter().take_while(|item| item.call < last);
    Some((impossible(history, failed, called.map(|item| item.index).collect()), engine))
}
