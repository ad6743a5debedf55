//! Finds the writes that may conflict with an access.
//!
//! The search is bounded: an access is compared only with the nearest writes of each of its values. At least one pair
//! of statements in a cycle must share a value, such as an id, and a request that only reads is never reported.

use crate::RaceSearch;
use crate::cycle::{Doubts, Sent};
use crate::request::{Access, Fate, Request, SpanKey, Step};
use crate::rows::Overlap;
use crate::value::Scalar;
use causet_checkers::order::Sort;
use causet_report::outcome::MissingFact;
use causet_traces::causal::before::ClockOrder;
use causet_traces::statements::{DatabaseSchema, SqlIsolation, SqlVerb};
use causet_traces::transactions::digest;
use foldhash::{HashMap, HashSet};

/// An access is compared with this many writes of each of its values, on either side in time. On a hot row the nearest writes
/// show a race as well as all others, and the cost stays linear. The shapes bound their other candidates by it too.
pub(crate) const NEIGHBORS: usize = 16;

/// A write, a locking read or an unknown command under one of its terms. A term is the hash of a table, or of a table with a column and a value.
struct Posting {
    term: u64,
    start: u64,
    request: u32,
    access: u32,
}

pub(crate) struct Conflicts<'a> {
    requests: &'a [Request],
    pub order: ClockOrder,
    pub schema: &'a DatabaseSchema,
    /// Sorted by term and start.
    postings: Vec<Posting>,
    calls: HashMap<SpanKey, Sent<'a>>,
    /// Whether a pooled connection may have kept the schema that an earlier request chose.
    pub schemas_vary: bool,
    is_stopped: &'a dyn Fn() -> bool,
}

fn term(access: &Access, column: &str, value: Scalar) -> u64 {
    digest((access.site.table, column, value.folded))
}

/// The terms by which an access selects its rows; without any, that of its table.
fn selecting_terms(access: &Access) -> Vec<u64> {
    let mut terms = Vec::new();
    for condition in access.used().equalities() {
        terms.extend(
            access.operands(condition).into_iter().flatten().map(|value| term(access, &condition.column, value)),
        );
    }
    if terms.is_empty() {
        terms.push(access.site.table);
    }
    if let Some(ids) = access.returned_ids() {
        terms.extend(ids.values.iter().map(|value| term(access, &ids.column, *value)));
    }
    terms
}

/// The terms under which others may find a write: those of its row, and of the reads by which it may have found that row.
fn written_terms(write: Step<'_>) -> Vec<u64> {
    let mut terms = selecting_terms(&write);
    terms.push(write.site.table);
    for assignment in &write.used().assignments {
        let values = write.scalars(&assignment.value).into_iter().flatten();
        terms.extend(values.map(|value| term(&write, &assignment.column, *value)));
    }
    if write.verb() != SqlVerb::Insert || write.has_unnamed_columns() {
        let reads = write.related_reads().filter(|read| read.meets(&write) != Overlap::Apart);
        terms.extend(reads.take(NEIGHBORS).flat_map(|read| selecting_terms(&read).into_iter().take(NEIGHBORS)));
    }

    terms.sort_unstable();
    terms.dedup();
    terms
}

impl<'a> Conflicts<'a> {
    pub(crate) fn new(requests: &'a [Request], order: ClockOrder, search: &RaceSearch<'a>) -> Self {
        let RaceSearch { schema, is_stopped, .. } = *search;

        // Most written values are never searched for.
        let accesses = requests.iter().flat_map(|request| &request.accesses);
        let searched: HashSet<u64> =
            accesses.flat_map(|access| selecting_terms(access).into_iter().chain([access.site.table])).collect();

        let mut postings = Vec::new();
        let mut calls = HashMap::default();
        for (number, request) in (0..).zip(requests).take_while(|_| !is_stopped()) {
            for write in request.steps().filter(|step| step.may_write() || step.used().locks) {
                let terms = written_terms(write).into_iter().filter(|term| searched.contains(term));
                postings.extend(terms.map(|term| Posting {
                    term,
                    start: write.start,
                    request: number,
                    access: write.index as u32,
                }));
            }
            for call in &request.calls {
                calls.insert(SpanKey { span_id: call.span_id, ..request.key }, Sent { request, call });
            }
        }
        postings.sort_unstable_by_key(|posting| (posting.term, posting.start, posting.request, posting.access));

        let schemas_vary = requests.iter().any(|request| request.chose_schema);
        Self { requests, order, schema, postings, calls, schemas_vary, is_stopped }
    }

    /// The requests in the order of their starts, until a limit is reached.
    pub(crate) fn requests(&self) -> impl Iterator<Item = &'a Request> {
        self.requests.iter().take_while(|_| !(self.is_stopped)())
    }

    pub(crate) fn writes(&self, verb: SqlVerb) -> impl Iterator<Item = Step<'a>> {
        self.requests()
            .flat_map(Request::writes)
            .filter(move |write| write.verb() == verb)
            .take_while(|_| !(self.is_stopped)())
    }

    /// The call or send that a request handles, unless it handles a batch.
    pub(crate) fn cause_of(&self, request: &Request) -> Option<Sent<'a>> {
        let mut sends = request.causes.iter().filter_map(|key| self.calls.get(key).copied());
        sends.next().filter(|_| sends.next().is_none())
    }

    /// The writes of other requests around a time that share a term with an access, the nearest first.
    pub(crate) fn writes_near(
        &self,
        access: Step<'a>,
        time: u64,
        is_wanted: impl Fn(&Request) -> bool,
    ) -> Vec<Step<'a>> {
        let is_rival =
            |step: Step<'_>| step.is_write() && step.request.key != access.request.key && is_wanted(step.request);
        self.posted(selecting_terms(&access), time, is_rival)
    }

    /// All that overlapping requests have posted around the time of an access, on its rows and on others of its table.
    pub(crate) fn neighbors(&self, access: Step<'a>) -> Vec<Step<'a>> {
        self.posted(written_terms(access), access.start, |step| step.request.overlaps(access.request))
    }

    fn posted(&self, terms: Vec<u64>, time: u64, is_wanted: impl Fn(Step<'_>) -> bool) -> Vec<Step<'a>> {
        let mut writes = Vec::new();
        for term in terms {
            let middle = self.postings.partition_point(|posting| (posting.term, posting.start) < (term, time));
            let window = &self.postings[middle.saturating_sub(NEIGHBORS)..self.postings.len().min(middle + NEIGHBORS)];
            for posting in window.iter().filter(|posting| posting.term == term) {
                let step = Step { request: &self.requests[posting.request as usize], index: posting.access as usize };
                writes.extend(is_wanted(step).then_some(step));
            }
        }

        writes.order_by_key(|write| (write.start.abs_diff(time), write.request.key, write.index));
        writes.dedup_by_key(|write| (write.request.key, write.index));
        writes
    }

    /// Those of [`Self::writes_near`] whose request overlaps that of the access.
    pub(crate) fn rivals(&self, access: Step<'a>, time: u64) -> Vec<Step<'a>> {
        self.writes_near(access, time, |other| other.overlaps(access.request))
    }
}

/// What is missing to know that a write took effect.
pub(crate) fn effect(write: Step<'_>) -> Doubts {
    let result = if write.is_key_value() { MissingFact::Reply } else { MissingFact::RowCount };
    Doubts::unless(write.fate == Fate::Committed, MissingFact::Commit) | Doubts::unless(!write.may_be_void(), result)
}

/// What is missing to know that a read has the row of a write.
pub(crate) fn same_row(read: Step<'_>, overlap: Overlap) -> Doubts {
    Doubts::unless(overlap == Overlap::Certain, if read.is_key_value() { MissingFact::Key } else { MissingFact::Row })
}

/// Whether the database would have aborted one of the two transactions, had a write depended on a read that missed the rival.
pub(crate) fn is_serialized(read: Step<'_>, write: Step<'_>, rival: Step<'_>) -> bool {
    read.transaction == write.transaction
        && [read, rival].iter().all(|step| step.isolation == SqlIsolation::Serializable)
}
