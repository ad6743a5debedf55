//! What a report says beside its results: remarks, repairs, unread fields and explanations.

use super::{Answer, CheckResult, Report, UnreadField, Why};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A defect of the traces that was repaired before they were analyzed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Repair {
    /// Id of the defect, such as `shared-span-id`.
    pub id: String,
    /// Number of spans that have it.
    pub spans: u64,
    /// What is wrong with them, and what was done.
    pub summary: String,
}

/// An event of a span.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TimedEvent {
    /// The name.
    pub name: String,
    /// The time since the start of the span.
    pub offset_ns: u64,
    /// If the event is a log record, whose message is its name: `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` or `FATAL`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<String>,
}

/// Something that a reader of the verdicts on an input should know. It does not affect the exit code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Remark {
    /// The input, as in the results; for a query, the option or the columns.
    pub input: String,
    /// Which kind of remark it is.
    pub kind: RemarkKind,
    /// The remark in one sentence.
    pub text: String,
}

/// The kinds of [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RemarkKind {
    /// Something that the user did not state, such as the workload of a run.
    Assumption,
    /// The verdict may say less than it seems to, for example because no read returned.
    Warning,
}

impl Report {
    /// Adds remarks on an input, except those that it has already.
    pub fn remark(&mut self, input: &str, kind: RemarkKind, texts: impl IntoIterator<Item = String>) {
        self.add_remarks(texts.into_iter().map(|text| Remark { input: input.to_owned(), kind, text }));
    }

    /// Adds the repairs of further traces.
    pub fn add_repairs(&mut self, repairs: impl IntoIterator<Item = Repair>) {
        for repair in repairs {
            match self.repairs.iter_mut().find(|known| known.id == repair.id) {
                Some(known) => known.spans += repair.spans,
                None => self.repairs.push(repair),
            }
        }
    }

    /// Adds explanations, except those that it has already: for another property, or for the same operations in traces.
    pub fn add_why(&mut self, explanations: Vec<Why>) {
        let spans = |why: &Why| why.steps.iter().filter_map(|step| step.span_id.clone()).collect::<Vec<_>>();
        for why in explanations {
            let is_same = |known: &Why| match spans(&why) {
                own if own.is_empty() => (&known.input, &known.steps) == (&why.input, &why.steps),
                own => own == spans(known),
            };
            if !self.why.iter().any(is_same) {
                self.why.push(why);
            }
        }
    }

    pub(super) fn add_remarks(&mut self, remarks: impl IntoIterator<Item = Remark>) {
        for remark in remarks {
            if !self.remarks.contains(&remark) {
                self.remarks.push(remark);
            }
        }
    }

    /// Adds unread fields, except those that it has already.
    pub fn add_unread(&mut self, fields: impl IntoIterator<Item = UnreadField>) {
        let earlier = self.unread_fields.len();
        for field in fields {
            let is_same = |known: &UnreadField| {
                (&known.field, &known.input, &known.check) == (&field.field, &field.input, &field.check)
            };
            if !self.unread_fields[..earlier].iter().any(is_same) {
                self.unread_fields.push(field);
            }
        }
    }

    fn unread_of<'a>(&'a self, result: &'a CheckResult) -> impl Iterator<Item = &'a UnreadField> {
        self.unread_fields.iter().filter(|field| field.input == result.input && field.check == result.check)
    }

    /// What the definite ones among some results rest on, as the end of a sentence: "if `cf` does not matter".
    pub fn condition<'a>(&'a self, results: impl IntoIterator<Item = &'a CheckResult>) -> Option<String> {
        let definite = results.into_iter().filter(|result| matches!(result.answer, Answer::Holds | Answer::Violated));
        let fields: Vec<&UnreadField> = definite.flat_map(|result| self.unread_of(result)).collect();
        UnreadField::irrelevant(&fields).map(|sentence| format!("if {sentence}"))
    }

    /// The lines for `[history]` that would settle a result which is unknown because of its fields.
    pub fn choices(&self, result: &CheckResult) -> Vec<String> {
        let fields: Vec<&UnreadField> = self.unread_of(result).collect();
        if result.answer != Answer::Unknown || fields.iter().all(|field| field.settings.is_empty()) {
            return Vec::new();
        }
        UnreadField::choices(&fields, |field| {
            format!("`{}`, {}", field.field, field.position).trim_end_matches(", ").to_owned()
        })
    }
}
