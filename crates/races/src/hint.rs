//! Quick looks at whether a search for races is worth making.

use causet_traces::statements::{SlotValue, SqlVerb, Statements};
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;
use std::ops::Range;

/// Only the first spans are examined, so that the hint costs an analysis nothing.
const MAX_SPANS: usize = 20_000;
/// Long statements that never repeat would take seconds to tokenize.
const MAX_TOKENIZED_BYTES: usize = 512 << 10;

/// Whether two traces that overlap in time write to one table.
pub fn has_overlapping_writes(store: &SpanStore) -> bool {
    let mut statements = Statements::new(store);
    let mut periods: BTreeMap<usize, Range<u64>> = BTreeMap::new();
    let mut writers: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for span in store.iter().take(MAX_SPANS).filter(|span| span.is_timed()) {
        if statements.tokenized_bytes() > MAX_TOKENIZED_BYTES {
            break;
        }

        let period = periods.entry(span.trace()).or_insert(span.start()..span.end());
        *period = period.start.min(span.start())..period.end.max(span.end());

        let Some(statement) = statements.read(span).filter(|statement| !statement.template.is_key_value) else {
            continue;
        };
        for write in statement.template.table_uses().filter(|used| used.verb != SqlVerb::Select) {
            writers.entry(write.table.clone()).or_default().push(span.trace());
        }
    }

    writers.values_mut().any(|traces| {
        traces.sort_by_key(|trace| (periods[trace].start, *trace));
        traces.dedup();
        traces.windows(2).any(|pair| periods[&pair[1]].start < periods[&pair[0]].end)
    })
}

/// Whether some write shows which rows it changed, or a statement has failed. Most instrumentations record no parameters by
/// default, and a search of their statements can't observe a race.
pub fn can_show_races(store: &SpanStore) -> bool {
    let mut statements = Statements::new(store);
    store.iter().any(|span| {
        let Some(statement) = statements.read(span) else { return false };
        let mut values = statement.executions.iter().flatten();
        let has_values = values.clone().next().is_none() || values.any(|value| *value != SlotValue::Unknown);

        let mut writes = statement.template.table_uses().filter(|used| used.verb != SqlVerb::Select);
        span.has_failed()
            || writes.any(|write| has_values || write.verb != SqlVerb::Insert && write.equalities().next().is_none())
    })
}
