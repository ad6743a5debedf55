//! Adds remarks, repairs, unread fields and explanations to a report, each once.

use super::{Answer, CheckResult, Remark, RemarkKind, Repair, Report, UnreadField, Why};
use causet_checkers::Caveat;

const MAX_HINTED_FIELDS: usize = 3;

impl Report {
    /// Adds remarks on an input, except those that it has already.
    pub fn remark(&mut self, input: &str, kind: RemarkKind, texts: impl IntoIterator<Item = String>) {
        self.add_remarks(texts.into_iter().map(|text| Remark { input: input.to_owned(), kind, text, cause: None }));
    }

    /// Adds the remarks of a checker.
    pub fn add_caveats(&mut self, input: &str, kind: RemarkKind, caveats: Vec<Caveat>) {
        let remark = |Caveat { cause, text }| Remark { input: input.to_owned(), kind, text, cause: Some(cause) };
        self.add_remarks(caveats.into_iter().map(remark));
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

    /// Adds those that it lacks.
    pub fn add_remarks(&mut self, remarks: impl IntoIterator<Item = Remark>) {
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
        UnreadField::choices(&fields, MAX_HINTED_FIELDS, |field| {
            format!("`{}`, {}", field.field, field.position).trim_end_matches(", ").to_owned()
        })
    }
}
