//! A request with its accesses: all that the search keeps of the spans.

use crate::value::{Scalar, Value};
use causet_traces::causal::before::Moment;
use causet_traces::statements::{SqlIsolation, SqlVerb, TableUse, Template, UseRole};
use causet_traces::store::ClockId;
use causet_traces::transactions::DatabaseEngine;
pub(crate) use causet_traces::transactions::WriteFate as Fate;
use std::ops::Deref;
use std::sync::Arc;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct SpanKey {
    pub trace_id: u128,
    pub span_id: u64,
}

/// What serves a request.
#[derive(Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct Handler {
    pub service: String,
    pub route: String,
}

/// The work of one process for a server span, a consumer span or a root span. Its times are readings of one clock.
pub(crate) struct Request {
    pub key: SpanKey,
    pub handler: Arc<Handler>,
    pub clock: ClockId,
    /// By how much the true readings may be later than the recorded ones.
    pub lateness_ns: u64,
    pub start: u64,
    pub end: u64,
    /// In program order.
    pub accesses: Box<[Access]>,
    /// Calls to other services, and sent messages.
    pub calls: Box<[Outgoing]>,
    /// The calls or sends that it handles.
    pub causes: Box<[SpanKey]>,
    pub http: Option<Http>,
    pub delivery: Option<Box<Message>>,
    /// A hash of the variables that it set in the database.
    pub session: u64,
    pub chose_schema: bool,
    /// Whether it is only a statement without a parent, as those of fixtures are. It can still be the rival of a request.
    pub is_lone_statement: bool,
    pub is_sampled: bool,
    /// Whether the database says that it has aborted one of its transactions.
    pub has_serialization_failure: bool,
    pub has_failed: bool,
}

impl Request {
    pub(crate) fn moment(&self, reading: u64) -> Moment {
        Moment { clock: self.clock, earliest: reading, latest: reading.saturating_add(self.lateness_ns) }
    }

    /// All accesses, also the writes that failed, found no row or were rolled back.
    pub(crate) fn attempts(&self) -> impl DoubleEndedIterator<Item = Step<'_>> + Clone {
        (0..self.accesses.len()).map(|index| Step { request: self, index })
    }

    /// The accesses that may have had an effect.
    pub(crate) fn steps(&self) -> impl DoubleEndedIterator<Item = Step<'_>> + Clone {
        self.attempts().filter(|step| step.is_effective)
    }

    pub(crate) fn writes(&self) -> impl DoubleEndedIterator<Item = Step<'_>> + Clone {
        self.steps().filter(|step| step.is_write())
    }

    pub(crate) fn reads(&self) -> impl DoubleEndedIterator<Item = Step<'_>> + Clone {
        self.steps().filter(|step| !step.is_write())
    }

    /// Whether it is another request, whose recorded times overlap. This only selects pairs; it orders nothing.
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.key != other.key && self.start <= other.end && other.start <= self.end
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Http {
    /// A hash of the service and the path; for a response with the status 201, of its location if it has one.
    pub resource: u64,
    pub status: u16,
    pub is_get: bool,
    /// Whether the response says that `resource` was created.
    pub has_created: bool,
    /// Whether the route has a parameter.
    pub names_one: bool,
}

pub(crate) struct Outgoing {
    pub span_id: u64,
    pub start: u64,
    pub end: u64,
    pub has_failed: bool,
    pub is_get: bool,
    /// A hash of the URL; 0 if there is none.
    pub target: u64,
    pub message: Option<Box<Message>>,
}

pub(crate) struct Message {
    /// The pattern of the queue's or topic's name.
    pub destination: String,
    /// A hash of the destination, routing key and partition, within which a broker keeps the order.
    pub channel: u64,
    /// A hash of the message's id or offset.
    pub id: Option<u64>,
    /// A hash of the consumer group.
    pub group: u64,
}

/// What the accesses of one statement to one table have in common.
#[derive(Clone)]
pub(crate) struct Site {
    pub template: Arc<Template>,
    pub used: Arc<TableUse>,
    /// A hash of the template's shape.
    pub shape: u64,
    /// Hashes of the database, schema and table, and of the server's address.
    pub table: u64,
    pub server: u64,
    /// `table` as it is recorded, before `aliases` may have replaced it.
    pub recorded_table: u64,
    /// The name of the database in the span's attributes, and a hash of the table within that.
    pub namespace: String,
    pub table_in_namespace: u64,
    pub engine: DatabaseEngine,
    /// The name of the instrumentation scope.
    pub scope: String,
    /// The name of the table, or the pattern of the key. Empty if the key is not recorded.
    pub object: String,
    /// `file:line`.
    pub code: Option<String>,
}

/// What few spans record, or few reports need.
#[derive(Default)]
pub(crate) struct Details {
    pub returned_ids: Option<ReturnedIds>,
    /// The parameters, if the user has asked to see them.
    pub shown_values: Arc<[String]>,
}

pub(crate) struct ReturnedIds {
    pub column: String,
    pub values: Vec<Scalar>,
}

/// An error by which the database itself reports a race.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Refusal {
    Deadlock,
    UniqueViolation,
}

/// One read or write of some rows, or of a key.
pub(crate) struct Access {
    pub site: Arc<Site>,
    pub span_id: u64,
    pub start: u64,
    pub end: u64,
    /// A read sees nothing that is committed after this time. A write is invisible to others before it.
    pub horizon: u64,
    /// The rows that it considers may be those of this time, by a snapshot whose level or exact moment is not recorded.
    pub earliest_horizon: u64,
    /// A committed write is visible to others from this time at the latest.
    pub visible_by: u64,
    /// By slot.
    pub values: Arc<[Value]>,
    pub details: Option<Box<Details>>,
    /// Whether it returned or changed a row, if that is recorded.
    pub has_rows: Option<bool>,
    /// Numbers the transactions of the request. Where their ends are not recorded, all have one number.
    pub transaction: u32,
    /// Whether the begin of that transaction is recorded.
    pub is_in_transaction: bool,
    pub isolation: SqlIsolation,
    pub fate: Fate,
    pub refusal: Option<Refusal>,
    /// False if it failed, or is a write that found no row or was rolled back.
    pub is_effective: bool,
    /// Whether the request held a lock of any kind, or watched a key.
    pub is_locked: bool,
    /// Whether it is a command of Redis that is dropped if a watched key has changed.
    pub is_watched: bool,
}

impl Access {
    pub(crate) fn used(&self) -> &TableUse {
        &self.site.used
    }

    pub(crate) fn verb(&self) -> SqlVerb {
        self.used().verb
    }

    pub(crate) fn is_write(&self) -> bool {
        self.verb() != SqlVerb::Select
    }

    pub(crate) fn is_key_value(&self) -> bool {
        self.site.template.is_key_value
    }

    pub(crate) fn is_script(&self) -> bool {
        self.used().role == UseRole::Script
    }

    /// Whether it is a write, or an unknown command.
    pub(crate) fn may_write(&self) -> bool {
        self.is_write() || self.used().may_write
    }

    pub(crate) fn returned_ids(&self) -> Option<&ReturnedIds> {
        self.details.as_ref()?.returned_ids.as_ref()
    }

    /// Whether both run the same statement on the same table, with any values.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.site.table == other.site.table && self.verb() == other.verb() && self.site.shape == other.site.shape
    }
}

/// How many accesses of a request are searched for one that is related to another. It keeps batch jobs linear.
pub(crate) const MAX_DISTANCE: usize = 1_000;

/// An access in its request.
#[derive(Clone, Copy)]
pub(crate) struct Step<'a> {
    pub request: &'a Request,
    pub index: usize,
}

impl Deref for Step<'_> {
    type Target = Access;

    fn deref(&self) -> &Access {
        self.access()
    }
}

impl<'a> Step<'a> {
    pub(crate) fn access(self) -> &'a Access {
        &self.request.accesses[self.index]
    }

    /// The earlier accesses of the request, the nearest first, with or without an effect.
    pub(crate) fn earlier_attempts(self) -> impl Iterator<Item = Self> + Clone {
        (0..self.index).rev().take(MAX_DISTANCE).map(move |index| Self { index, ..self })
    }

    pub(crate) fn later_attempts(self) -> impl DoubleEndedIterator<Item = Self> + Clone {
        (self.index + 1..self.request.accesses.len()).take(MAX_DISTANCE).map(move |index| Self { index, ..self })
    }

    /// The earlier steps of the request, the nearest first.
    pub(crate) fn earlier(self) -> impl Iterator<Item = Self> + Clone {
        self.earlier_attempts().filter(|step| step.is_effective)
    }

    pub(crate) fn later(self) -> impl DoubleEndedIterator<Item = Self> + Clone {
        self.later_attempts().filter(|step| step.is_effective)
    }

    /// The reads inside of the statement of this write.
    pub(crate) fn subqueries(self) -> impl Iterator<Item = Self> + Clone {
        self.earlier_attempts().take_while(move |read| read.span_id == self.span_id && read.used().is_embedded())
    }

    /// The reads that this write can depend on, the nearest first.
    pub(crate) fn inputs(self) -> impl Iterator<Item = Self> + Clone {
        self.subqueries().chain(self.earlier_reads())
    }

    /// The reads whose results the application can have had, the nearest first.
    pub(crate) fn earlier_reads(self) -> impl Iterator<Item = Self> + Clone {
        let latest_start = self.request.moment(self.start).latest;
        self.earlier().filter(move |read| {
            !read.is_write() && !read.used().is_embedded() && read.span_id != self.span_id && read.end <= latest_start
        })
    }

    /// The steps after this one and before another of its request.
    pub(crate) fn until(self, end: Self) -> impl Iterator<Item = Self> + Clone {
        self.later().take_while(move |step| step.index < end.index)
    }

    /// Whether the request called a service or sent a message between this step and another.
    pub(crate) fn calls_before(self, end: Self) -> bool {
        let calls = &self.request.calls;
        calls.get(calls.partition_point(|call| call.start < self.start)).is_some_and(|call| call.start <= end.start)
    }
}
