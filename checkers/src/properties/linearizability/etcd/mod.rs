//! Linearizability of etcd, decided revision by revision.
//!
//! Responses say at which revision they took effect, so the order is nearly given. What remains open is which requests with
//! an unknown outcome made the revisions that no response claims; a report may have hundreds of both. The general engines try
//! these requests in any order and notice a wrong choice only when a read returns. [`search`] compares each new revision at
//! once with everything that any read or watch says about it ([`evidence`]).

mod diagnosis;
mod evidence;
mod search;

use crate::budget::Budget;
use crate::history::History;
use crate::models::etcd::Op;
use crate::models::{Etcd, Model};
use crate::specification::call;
use crate::verdict::{Cause, CauseKind, Verdict, Witness};
use diagnosis::Finding;
use evidence::Evidence;
use search::{Answer, Search};

const ENGINE: &str = "revisions";

/// The operations of a check. Everything in this module refers to one by its place in `ops`.
struct Operations<'h> {
    history: &'h History,
    /// By place: the index in the history, ascending.
    indices: &'h [u32],
    ops: Vec<Op>,
}

impl Operations<'_> {
    fn timed(&self, op: usize) -> &crate::history::Operation {
        self.history.operation(self.indices[op])
    }

    fn known(&self) -> impl Iterator<Item = (usize, &Op)> {
        self.ops.iter().enumerate().filter(|(_, op)| op.is_known())
    }
}

pub(super) fn decide(history: &History, indices: &[u32], budget: &Budget) -> Verdict {
    let parse = |&index: &u32| Etcd.parse(&call(history, index)).map_err(|refusal| (index, refusal));
    let all = match indices.iter().map(parse).collect() {
        Ok(ops) => Operations { history, indices, ops },
        Err((index, refusal)) => return super::unsupported(history, index, &refusal.0),
    };
    let violated = |finding: Finding| Verdict::Violated(vec![finding.counterexample(&all)]);
    if let Some(finding) = diagnosis::without_search(&all) {
        return violated(finding);
    }
    let mut meter = budget.meter();
    let evidence = match Evidence::new(&all, &mut meter) {
        Ok(evidence) => evidence,
        Err(kind) => return Verdict::Unknown(meter.cause(kind, "the search had not started")),
    };
    if let Some(finding) = diagnosis::missed_write(&all, &evidence) {
        return violated(finding);
    }
    let mut run = |repeats| {
        let search = Search::new(&all, &evidence, repeats);
        match diagnosis::of_start(&search) {
            Some((reached, finding)) => Answer::None { reached, finding },
            None => search.run(&mut meter, diagnosis::of_dead_end),
        }
    };
    // If a request with an unknown outcome may take effect again and again, the search need not remember which of them it has
    // used, so it does not try their combinations. That allows more orders, so a violation is real.
    let mut answer = run(true);
    if matches!(&answer, Answer::Order(order) if has_repetition(order)) {
        answer = run(false);
    }
    match answer {
        Answer::Order(order) => {
            let order = order.into_iter().map(|op| indices[op]).collect();
            Verdict::Holds(Witness { order, engine: ENGINE, ..Witness::default() })
        }
        Answer::None { reached, finding } => match earlier_content(&all, &evidence, reached) {
            Some(first) => {
                let detail = format!(
                    "the model needs a store that starts empty, at revision 1, but the first response has revision {first}; \
                     if it did start empty: {}",
                    finding.text
                );
                Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail })
            }
            None => violated(finding),
        },
        Answer::Stopped { reached, kind } => {
            let progress = format!("undecided; revision {reached} of {} reached", evidence.last_revision);
            Verdict::Unknown(meter.cause(kind, &progress))
        }
    }
}

fn has_repetition(order: &[usize]) -> bool {
    order.iter().collect::<std::collections::BTreeSet<_>>().len() < order.len()
}

/// The lowest revision of any response, if the store may have had content before the recording. It had none if a response
/// shows revision 1 or made revision 2; or if somebody saw revision 2, and the search `reached` the first response.
fn earlier_content(all: &Operations<'_>, evidence: &Evidence<'_>, reached: i64) -> Option<i64> {
    let before = |op: &Op| Some((op.revision()? - i64::from(op.has_written()), op.revision()?));
    let watched =
        || all.known().filter(|(_, op)| op.delivery().is_some()).map(|(_, op)| (op.reached(), op.reached())).min();
    let (start, first) = all.known().filter_map(|(_, op)| before(op)).min().or_else(watched)?;
    (start > 1 && (reached < start || evidence.claims(2).is_empty())).then_some(first)
}
