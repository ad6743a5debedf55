//! Finds the writes that may conflict with an access, and orders two accesses of different requests.

use crate::cycle::{Doubts, Sent};
use crate::request::{Access, Fate, Request, SpanKey, Step};
use crate::rows::Overlap;
use crate::value::{Scalar, digest};
use causet_checkers::order::Sort;
use causet_report::outcome::MissingFact;
use causet_traces::causal::before::{Before, ClockOrder, Moment};
use causet_traces::statements::{SqlIsolation, SqlVerb};
use foldhash::{HashMap, HashSet};

/// An access is compared with this many writes of each of its values, on either side in time. On a hot row the nearest writes
/// show a race as well as all others, and the cost stays linear. The shapes bound their other candidates by it too.
pub(crate) const NEIGHBORS: usize = 16;

/// A write under one of its terms. A term is the hash of a table, or of a table with a column and a value.
struct Posting {
    term: u64,
    start: u64,
    request: u32,
    access: u32,
}

pub(crate) struct Conflicts<'a> {
    requests: &'a [Request],
    order: ClockOrder,
    /// Sorted by term and start.
    postings: Vec<Posting>,
    calls: HashMap<SpanKey, Sent<'a>>,
    /// Whether a pooled connection may have kept the schema that an earlier request chose.
    schemas_vary: bool,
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
        let reads = write.earlier_reads().filter(|read| read.meets(&write) != Overlap::Apart);
        terms.extend(reads.take(NEIGHBORS).flat_map(|read| selecting_terms(&read).into_iter().take(NEIGHBORS)));
    }

    terms.sort_unstable();
    terms.dedup();
    terms
}

impl<'a> Conflicts<'a> {
    pub(crate) fn new(requests: &'a [Request], order: ClockOrder, is_stopped: &'a dyn Fn() -> bool) -> Self {
        // Most written values are never searched for.
        let searched: HashSet<u64> =
            requests.iter().flat_map(|request| &request.accesses).flat_map(selecting_terms).collect();

        let mut postings = Vec::new();
        let mut calls = HashMap::default();
        for (number, request) in (0..).zip(requests).take_while(|_| !is_stopped()) {
            for write in request.writes() {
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
        Self { requests, order, postings, calls, schemas_vary, is_stopped }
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
        let mut writes = Vec::new();
        for term in selecting_terms(&access) {
            let middle = self.postings.partition_point(|posting| (posting.term, posting.start) < (term, time));
            let window = &self.postings[middle.saturating_sub(NEIGHBORS)..self.postings.len().min(middle + NEIGHBORS)];
            for posting in window.iter().filter(|posting| posting.term == term) {
                let request = &self.requests[posting.request as usize];
                if request.key != access.request.key && is_wanted(request) {
                    writes.push(Step { request, index: posting.access as usize });
                }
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

    pub(crate) fn before(&self, first: Moment, second: Moment) -> Option<Doubts> {
        match self.order.before(first, second) {
            Before::Certainly => Some(Doubts::NONE),
            Before::IfClocksAgree => Some(Doubts::about(MissingFact::Clocks)),
            Before::NotKnown => None,
        }
    }

    /// Whether one access ended before another began.
    pub(crate) fn preceded(&self, first: Step<'_>, second: Step<'_>) -> Option<Doubts> {
        self.before(first.request.moment(first.end), second.request.moment(second.start))
    }

    /// Whether a read did not see a write: the dependency `rw`.
    pub(crate) fn missed(&self, read: Step<'_>, write: Step<'_>) -> Option<Doubts> {
        let seen_until = read.request.moment(read.horizon);
        let hidden_until = write.request.moment(write.horizon);

        // A coarse clock hides a small gap. A read that waits for a lock ends right after the commit, so it gets no benefit.
        let looks_earlier = seen_until.clock == hidden_until.clock && read.horizon < write.horizon && !read.is_locked;
        let order = self.before(seen_until, hidden_until).or(looks_earlier.then(|| Doubts::about(MissingFact::Order)));
        let order = order.or_else(|| {
            let snapshot = Some(read.earliest_horizon).filter(|time| *time < read.horizon)?;
            Some(self.before(read.request.moment(snapshot), hidden_until)? | Doubts::about(MissingFact::Snapshot))
        })?;
        Some(order | self.same_data(read, write))
    }

    /// As [`Self::missed`], where the outcome suggests that the read missed the write, and the times only have to allow it.
    pub(crate) fn may_have_missed(&self, read: Step<'_>, write: Step<'_>) -> Option<Doubts> {
        self.missed(read, write).or_else(|| {
            let (visible_by, fact) = match write.fate {
                Fate::Committed => (write.end.max(write.horizon), MissingFact::Order),
                _ => (write.request.end, MissingFact::Commit),
            };
            let saw = self.before(write.request.moment(visible_by), read.request.moment(read.start)).is_some();
            (!saw && !read.is_locked).then(|| Doubts::about(fact) | self.same_data(read, write))
        })
    }

    /// Whether a write of a row was replaced by another: the dependency `ww`. The first writer locks the row until it commits,
    /// so a write that ends before the other's commit came first.
    pub(crate) fn overwritten(&self, first: Step<'_>, second: Step<'_>) -> Option<Doubts> {
        let order = self.before(first.request.moment(first.end), second.request.moment(second.horizon))?;
        Some(order | self.same_data(first, second))
    }

    /// One table's name means other rows for another tenant.
    fn same_data(&self, one: Step<'_>, other: Step<'_>) -> Doubts {
        let knows_schema =
            |step: Step<'_>| !self.schemas_vary || step.request.chose_schema || step.used().schema.is_some();
        let is_same = one.request.session == other.request.session && knows_schema(one) && knows_schema(other);
        Doubts::unless(is_same || one.is_key_value(), MissingFact::Tenant)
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
