//! A list that is read whole, if each value is appended once.
//!
//! Theorem: every read returns a prefix of the longest one. That read orders its appends, each other read lies between two of
//! them, and the remaining appends follow all reads. The history is linearizable if and only if no operation returned before
//! one that is earlier in this order was called. Operations at the same place commute. Linear in the size of the history.

use super::{Found, Watch, argued, by_stages, holds_in_order, kinds};
use crate::explain::{brief, words};
use crate::history::{History, Value};
use crate::intern::HASHER;
use crate::models::{List, list_elements};
use crate::order::Sort;
use crate::search::problem::Problem;
use hashbrown::HashMap;

pub(crate) const LIST_PREFIXES: &str = "list-prefixes";

const APPEND: u32 = 0;
const READ: u32 = 1;

pub(super) fn decide(model: &List, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let classes: Vec<u32> =
        kinds(history, indices, &[&["append"], &["read"]])?.into_iter().map(|it| it as u32).collect();
    let problem = Problem::order(history, indices, &classes, |class| class == READ, watch.ties);
    let op = |item: u32| history.operation(problem.items[item as usize].index);
    let quote = |item: u32| format!("`{}`", words(history, problem.items[item as usize].index));
    let (mut appends, mut reads) = (HashMap::with_hasher(HASHER), Vec::<(u32, &[Value])>::new());
    for (at, item) in (0..).zip(&problem.items) {
        if item.class == APPEND {
            appends.insert(&op(at).input, at).is_none().then_some(())?;
            continue;
        }
        let Some(list) = list_elements(&op(at).output)?.strip_prefix(&model.initial[..]) else {
            return argued(
                &problem,
                &[at],
                "refused",
                format!("{} does not begin with the initial elements", quote(at)),
            );
        };
        reads.push((at, list));
    }
    // Twice the number of elements before an operation, plus 1 for an append.
    let mut places = vec![usize::MAX; problem.items.len()];
    // In order of their returns, each read adds what it is the first to show. By element: that read.
    let (mut longest, mut shown_by): (&[Value], Vec<u32>) = (&[], Vec::new());
    reads.order_by_number(|(read, _)| problem.items[*read as usize].ret);
    for (at, &(read, list)) in reads.iter().enumerate() {
        watch.go_on(at)?;
        if let Some(differs) = list.iter().zip(longest).position(|(own, other)| own != other) {
            let (other, own, others) = (shown_by[differs], brief(&list[differs]), brief(&longest[differs]));
            let text = format!("{} has {own} where {} has {others}", quote(read), quote(other));
            return argued(&problem, &[read, other], "refused", text);
        }
        for (before, value) in list.iter().enumerate().skip(longest.len()) {
            let wrong = match appends.get(value) {
                Some(&append) if places[append as usize] == usize::MAX => {
                    places[append as usize] = 2 * before + 1;
                    shown_by.push(read);
                    continue;
                }
                Some(_) => "twice, but it was appended once",
                None => "although it was never appended",
            };
            return argued(&problem, &[read], "refused", format!("{} has {} {wrong}", quote(read), brief(value)));
        }
        longest = if list.len() > longest.len() { list } else { longest };
        places[read as usize] = 2 * list.len();
    }
    let stage =
        |item: u32| Some(places[item as usize]).filter(|&at| at != usize::MAX || problem.items[item as usize].must);
    against_real_time(history, &problem, &places, &shown_by)
        .or_else(|| holds_in_order(&problem, watch, || by_stages(&problem, stage)))
}

/// Finds an operation that returned before one with an earlier place was called.
fn against_real_time(history: &History, problem: &Problem, places: &[usize], shown_by: &[u32]) -> Option<Found> {
    let op = |item: u32| history.operation(problem.items[item as usize].index);
    let quote = |item: u32| format!("`{}`", words(history, problem.items[item as usize].index));
    // Among the operations that have returned, the last in that order.
    let (mut returns, mut last) = (problem.returns.iter().copied().peekable(), None::<u32>);
    for (later, item) in (0..).zip(&problem.items) {
        while let Some(ended) = returns.next_if(|&ended| problem.items[ended as usize].ret < item.call) {
            last = last.filter(|&last| places[last as usize] > places[ended as usize]).or(Some(ended));
        }
        let Some(earlier) = last.filter(|&last| places[last as usize] > places[later as usize]) else { continue };
        let is_append = |item: u32| problem.items[item as usize].class == APPEND;
        let order = format!("{} returned before {} was called", quote(earlier), quote(later));
        let (core, text) = match (is_append(earlier), is_append(later)) {
            (true, true) => {
                let read = shown_by[places[later as usize] / 2];
                let (first, second) = (brief(&op(earlier).input), brief(&op(later).input));
                (
                    vec![read, earlier, later],
                    format!("{order}, but {} has {second} without {first} before it", quote(read)),
                )
            }
            (true, false) => (vec![later, earlier], format!("{order}, which lacks {}", brief(&op(earlier).input))),
            (false, true) => (vec![earlier], order),
            (false, false) => (vec![later, earlier], format!("{order}, which is shorter")),
        };
        return argued(problem, &core, "refused", text);
    }
    None
}
