//! What the judges of statements can't see in traces, although it has left a sign.

use super::repair::repairs_of;
use causet_report::outcome::{Coverage, Judge, Repair, Report};
use causet_traces::calls::Family;
use causet_traces::semconv;
use causet_traces::store::repair::Repaired;
use causet_traces::store::{SpanStore, StoredSpan, Sym};

#[derive(Default)]
pub(crate) struct BlindSpots {
    /// They include sampling.
    repairs: Vec<Repair>,
    /// Calls of databases whose request is lost, or that have no text.
    orphans: u64,
    without_text: u64,
}

impl BlindSpots {
    pub(crate) fn add(&mut self, repaired: &Repaired<'_>, family: &Family) {
        self.repairs.extend(repairs_of(repaired));
        self.add_calls(&repaired.store, family);
    }

    /// For a report that has the repairs already.
    pub(crate) fn add_calls(&mut self, store: &SpanStore, family: &Family) {
        let systems = store.keys(semconv::DB_SYSTEM);
        let texts = store.keys(semconv::DB_STATEMENT);

        self.orphans += family.orphans(store).filter(|span| has_any(*span, &systems)).count() as u64;
        self.without_text +=
            store.iter().filter(|span| has_any(*span, &systems) && !has_any(*span, &texts)).count() as u64;
    }

    /// Lets the verdict name them. They withhold no pass: a driver records its connections without a text too.
    pub(crate) fn name_in(self, report: &mut Report) {
        report.add_repairs(self.repairs);

        let mut coverage = Coverage::given(Judge::Inputs, 0);
        coverage.name(self.orphans, "database call", "with a missing parent");
        coverage.name(self.without_text, "database call", "without a statement");
        if self.orphans + self.without_text > 0 {
            report.gate.get_or_insert_default().cover("traces", coverage);
        }
    }
}

fn has_any(span: StoredSpan<'_>, keys: &[Sym]) -> bool {
    keys.iter().any(|key| span.attribute(*key).is_some())
}
