//! Joins the log records that were read to their spans, and says which ones were omitted.

use super::{Context, Data};
use crate::store::{OmittedLogs, SpanLogs};
use crate::units::{counted, show_count, show_size};

impl Data {
    /// Records that are joined no longer count as ignored.
    pub(super) fn join_logs(&mut self, mut logs: SpanLogs, context: &Context) {
        let mut joined = 0;
        for (input, count) in self.spans.join_logs(&mut logs) {
            let name = self.spans.inputs().get(input);
            if let Some(account) = self.inputs.iter_mut().find(|account| Some(&account.path) == name) {
                account.ignored.logs = account.ignored.logs.saturating_sub(count);
            }
            joined += count;
        }
        let OmittedLogs { unrelated, malformed, duplicates, above_limits } = logs.omitted;
        let limits = format!(
            "above the limits ({} for a span, {} for all; the most severe are kept)",
            SpanLogs::MAX_PER_SPAN,
            show_size(SpanLogs::MAX_BYTES as u64)
        );
        let first = logs.first_malformed.take().map(|(inputs, reason)| {
            let name = inputs.checked_sub(1).and_then(|input| self.spans.inputs().get(input));
            format!("malformed (the first: {}, {reason})", name.map_or("", |name| name))
        });
        let reasons = [
            (unrelated, "without a span id or a message"),
            (logs.kept().len() as u64 - joined, "whose span is not in the data"),
            (duplicates, "repeated"),
            (above_limits, &*limits),
            (malformed, first.as_deref().unwrap_or_default()),
        ];
        let reasons = reasons.into_iter().filter(|(count, _)| *count > 0);
        let reasons: Vec<String> = reasons.map(|(count, reason)| format!("{} {reason}", show_count(count))).collect();
        if !reasons.is_empty() {
            let (joined, all) = (show_count(joined), counted(logs.total(), "log record"));
            context.note(&format!("{joined} of {all} joined to spans; omitted: {}", reasons.join(", ")));
        }
    }
}
