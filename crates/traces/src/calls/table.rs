//! The table of calls: what each span is in its trace, as numbers.
//!
//! One parallel pass looks at the caller and the calls of each span, and fills two columns: its own time, and a class that is
//! finer than that of the span alone. Two `GET` spans of one class, of which one reached `cart` and the other nobody, have
//! different classes here. The spans of such a class are equal in
//!
//! - their identity, and their operation with its peer,
//! - the service and the kind of their caller in another process,
//! - being inner, inside, a wrapper or idle, having failed at either end, and carrying an error,
//! - the kind that they act as, and sharing a batch or job.
//!
//! An analysis decides what it wants of each class, and then only adds up times.

use super::waiting::own_time;
use super::{Call, Classes, Family, Operation, Peers, in_chunks};
use crate::store::chunks::joined;
use crate::store::classes::Classifier;
use crate::store::{SpanKind, SpanStore, StoredSpan};
use foldhash::HashMap;

/// A row for each span of a store.
#[derive(Clone, Debug, Default)]
pub struct CallTable {
    classes: Classes,
    pub(crate) own_ns: Vec<u64>,
    /// In order of first appearance.
    operations: Vec<Operation>,
    operation_of_class: Vec<u32>,
}

/// In the key of a class: there is no such caller or callee.
const NOBODY: u32 = u32::MAX;

impl Family {
    /// The table of the store that this is about, computed once. O(n log n) in the calls of a span.
    #[inline]
    pub fn table(&self, store: &SpanStore) -> &CallTable {
        self.table.get_or_init(|| CallTable::new(store, self))
    }
}

impl CallTable {
    fn new(store: &SpanStore, family: &Family) -> Self {
        let (classes, own_ns) = walk(store, family);

        let peers = Peers::new(store);
        let mut operations = Vec::new();
        let mut numbers = HashMap::default();
        let by_class = classes.decide(store, |span| {
            let operation =
                Operation { peer: peers.called(store, family, span).unwrap_or_default(), ..Operation::of(span) };
            *numbers.entry(operation).or_insert_with(|| {
                operations.push(operation);
                operations.len() as u32 - 1
            })
        });
        Self { operation_of_class: by_class.into_values(), classes, own_ns, operations }
    }

    /// The classes of the spans in their traces.
    #[inline]
    pub fn classes(&self) -> &Classes {
        &self.classes
    }

    /// The time in which a span waited for none of its calls. That of its inner spans is its own.
    #[inline]
    pub fn own_ns(&self, span: StoredSpan<'_>) -> u64 {
        self.own_ns[span.index()]
    }

    /// All operations, with their peers.
    #[inline]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// The position of a span's operation among them.
    #[inline]
    pub fn operation(&self, span: StoredSpan<'_>) -> u32 {
        self.operation_of_class[self.classes.of(span)]
    }
}

/// The class and the own time of each span.
fn walk(store: &SpanStore, family: &Family) -> (Classes, Vec<u64>) {
    let alone = store.classes();
    let account = family.account(store);
    let calls = family.reduced(store);
    let works = family.works(store);
    let failed = calls.failed_ends(store);

    let chunks = in_chunks(store.len(), |spans| {
        let mut classifier = Classifier::default();
        let mut own_ns = Vec::with_capacity(spans.len());
        let mut waits = Vec::new();
        for span in spans.map(|at| store.span(at)) {
            own_ns.push(own_time(calls, span, &mut waits));

            let caller = Call::to(span, calls).map(|call| call.caller);
            let callee = called_service(calls, span);
            let flags = [
                calls.is_inner(span),
                calls.is_inside(span),
                account.is_wrapper(span),
                account.is_idle(span),
                account.carries_error(span),
                failed.contains(span.index()),
                !calls.shares(span).is_empty(),
            ];
            let key = [
                alone.of(span) as u32,
                works.number(span) as u32,
                caller.map_or(NOBODY, |caller| caller.service().index() as u32),
                caller.map_or(NOBODY, |caller| calls.kind(caller) as u32),
                callee,
                if calls.omits_spans() { called_service(family, span) } else { callee },
                flags.iter().fold(calls.kind(span) as u32, |bits, flag| bits << 1 | u32::from(*flag)),
            ];
            classifier.add(span.index(), &key);
        }
        (classifier, own_ns)
    });

    let (classifiers, own_ns): (Vec<_>, Vec<_>) = chunks.into_iter().unzip();
    (Classifier::merge(classifiers), joined(own_ns))
}

#[inline]
fn called_service(family: &Family, span: StoredSpan<'_>) -> u32 {
    if !matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
        return NOBODY;
    }
    let mut services = family.children_of(span).map(StoredSpan::service);
    services.find(|service| *service != span.service()).map_or(NOBODY, |service| service.index() as u32)
}
