//! Joins the log records that were read to their spans, and says which ones were omitted.

use crate::{Context, Data};
use causet_report::outcome::InputAccount;
use causet_report::units::{counted, show_count, show_size};
use causet_traces::store::{OmittedLogs, SpanLogs, SpanStore, StoreBuilder};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

impl Data {
    /// Records that are joined no longer count as ignored.
    pub fn join_logs(&mut self, mut logs: SpanLogs, context: &Context) {
        let mut joined = 0;
        for (input, count) in self.spans.join_logs(&mut logs) {
            let name = self.spans.inputs().get(input);
            if let Some(account) = self.inputs.iter_mut().find(|account| Some(&account.path) == name) {
                account.ignored.logs = account.ignored.logs.saturating_sub(count);
            }
            joined += count;
        }
        note_omitted(&mut logs, self.spans.inputs(), Some(joined), context);
    }
}

fn note_omitted(logs: &mut SpanLogs, inputs: &[String], joined: Option<u64>, context: &Context) {
    let OmittedLogs { unrelated, malformed, duplicates, above_limits } = logs.omitted;
    let limits = format!(
        "above the limits ({} for a span, {} for all; exceptions and the most severe are kept)",
        SpanLogs::MAX_PER_SPAN,
        show_size(SpanLogs::MAX_BYTES as u64)
    );
    let first = logs.first_malformed.as_ref().map(|(count, reason)| {
        let name = count.checked_sub(1).and_then(|input| inputs.get(input));
        format!("malformed (the first: {}, {reason})", name.map_or("", |name| name))
    });
    let reasons = [
        (unrelated, "without a span id or a message"),
        (joined.map_or(0, |joined| logs.kept().len() as u64 - joined), "whose span is not in the data"),
        (duplicates, "repeated"),
        (above_limits, &*limits),
        (malformed, first.as_deref().unwrap_or_default()),
    ];
    let reasons = reasons.into_iter().filter(|(count, _)| *count > 0);
    let reasons: Vec<String> = reasons.map(|(count, reason)| format!("{} {reason}", show_count(count))).collect();
    if !reasons.is_empty() {
        let all = counted(logs.total(), "log record");
        let used = joined.map_or(all.clone(), |joined| format!("{} of {all} joined to spans", show_count(joined)));
        context.note(&format!("{used}; omitted: {}", reasons.join(", ")));
    }
}

/// The log records of inputs whose spans are in partitions.
#[derive(Default)]
pub(crate) struct WaitingLogs {
    records: SpanLogs,
    /// As the records number them.
    inputs: Vec<String>,
}

/// By the path of an input: what only its partitions show.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Joined {
    duplicates: BTreeMap<String, u64>,
    logs: BTreeMap<String, u64>,
}

fn add_counts<'a>(sums: &mut BTreeMap<String, u64>, counts: impl Iterator<Item = (&'a String, &'a u64)>) {
    counts.filter(|(_, count)| **count > 0).for_each(|(path, count)| *sums.entry(path.clone()).or_default() += count);
}

impl WaitingLogs {
    /// Adds those that a scan has left in its builder.
    pub(crate) fn add(&mut self, rest: &StoreBuilder, context: &Context) {
        if !context.reading().omits_logs {
            self.records.append(&rest.logs, self.inputs.len());
            self.inputs.extend_from_slice(rest.store().inputs());
        }
    }

    pub(crate) fn note_omitted(&mut self, context: &Context) {
        note_omitted(&mut self.records, &self.inputs, None, context);
    }

    /// The spans of a partition, without duplicates and with their logs.
    pub(crate) fn join(&mut self, spans: SpanStore) -> (SpanStore, Joined) {
        let ((mut spans, duplicates), mut joined) = (spans.distinct(), Joined::default());
        add_counts(&mut joined.duplicates, spans.inputs().iter().zip(&duplicates));
        let logs = spans.join_logs(&mut self.records);
        add_counts(&mut joined.logs, logs.iter().filter_map(|(input, count)| Some((self.inputs.get(*input)?, count))));
        (spans, joined)
    }
}

impl Joined {
    pub(crate) fn merge(&mut self, other: &Self) {
        add_counts(&mut self.duplicates, other.duplicates.iter());
        add_counts(&mut self.logs, other.logs.iter());
    }

    pub(crate) fn count_in(mut self, accounts: &mut [InputAccount]) {
        for InputAccount { path, ignored, .. } in accounts {
            ignored.duplicates += self.duplicates.remove(path).unwrap_or(0);
            ignored.logs = ignored.logs.saturating_sub(self.logs.remove(path).unwrap_or(0));
        }
    }
}
