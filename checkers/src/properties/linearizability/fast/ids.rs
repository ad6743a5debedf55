//! Unique ids: the history is linearizable if and only if all outputs are different.
//!
//! A `generate` is valid if and only if its id was not returned before, in any order. So a valid order exists if and
//! only if no two known ids are equal; the intervals do not matter.

use super::{Found, Watch, kinds, known, ordered, violated};
use crate::history::{History, Numbers};
use crate::search::problem::Problem;

pub(super) fn decide(history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    kinds(history, indices, &[&["generate"]])?;
    let mut first: Vec<u32> = Vec::with_capacity(indices.len());
    let mut numbers = Numbers::with_capacity(indices.len());
    for (i, &index) in indices.iter().enumerate().filter(|&(_, &index)| known(history, index)) {
        watch.go_on(i)?;
        let id = &history.operations()[index as usize].output;
        if id.is_nil() {
            return None;
        }
        let number = numbers.of(id) as usize;
        match first.get(number) {
            Some(&other) => return violated(vec![other, index]),
            None => first.push(index),
        }
    }
    if !watch.needs_order {
        return Some(Found::Holds);
    }
    let problem = Problem::order(history, &first, &first, |_| false, watch.ties);
    Some(ordered(&problem, 0..first.len() as u32))
}
