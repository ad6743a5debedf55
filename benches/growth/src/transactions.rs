//! Growth of the search for an order of transactions on registers, by isolation level.

use crate::generate_transactions::{Recipe, history};
use crate::plot::{self, Series};
use crate::{LIMIT, stop_after};
use causet_checkers::budget::Budget;
use causet_checkers::history::History;
use causet_checkers::isolation::{IsolationAnalysis, Level};
use causet_checkers::verdict::Verdict;
use cpu_time::ThreadTime;

pub const TITLE: &str = "transactions on 100 registers";

const LEVELS: [(char, &str); 3] = [('t', "strict-serializable"), ('s', "serializable"), ('i', "snapshot-isolation")];

/// Transactions need more memory than operations.
const MAX_TRANSACTIONS: usize = 1_000_000;

pub fn run(lengths: &[usize], clients: &[usize]) {
    let recipe = |transactions, sessions| Recipe { lists: false, transactions, sessions, steps: 4, keys: 100 };
    let lengths: Vec<usize> = lengths.iter().copied().filter(|&length| length <= MAX_TRANSACTIONS).collect();
    grow("transactions (10 clients)", &lengths, |length| recipe(length, 10));
    grow("clients (10,000 transactions)", clients, |clients| recipe(10_000, clients));
}

fn grow(what: &str, sizes: &[usize], recipe: impl Fn(usize) -> Recipe) {
    let mut all = LEVELS.map(|(mark, name)| Series { mark, name, points: Vec::new() });
    for (done, &size) in sizes.iter().enumerate() {
        let history = history(recipe(size));
        for series in all.iter_mut().filter(|series| series.points.len() == done) {
            series.points.extend(measure(&history, Level::find(series.name).expect("the level exists")));
        }
    }
    println!("\n### {TITLE}, by {what}\n\n{}", plot::table(what, sizes, &all));
    println!("```text\n{}```", plot::plot(sizes, &all));
}

/// CPU milliseconds; `None` without a verdict.
fn measure(history: &History, level: &Level) -> Option<f64> {
    let budget = Budget { stop: stop_after(LIMIT), ..Budget::default() };
    let begin = ThreadTime::now();
    match IsolationAnalysis::new(history, None).expect("they are transactions").judge(level, &budget) {
        Verdict::Holds(_) => Some(begin.elapsed().as_secs_f64() * 1e3),
        Verdict::Violated(_) => panic!("a correct run was said to be wrong"),
        Verdict::Unknown(_) => None,
    }
}
