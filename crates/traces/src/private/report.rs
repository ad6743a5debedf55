//! Conceals the private values in a finished report. It visits the serialized report, so that it covers new fields too.

use super::credentials::{is_credential, is_environment};
use super::labels::is_stand_in;
use super::operations::{OperationSecrets, values_in};
use super::scan::Source;
use super::{Privacy, lock};
use causet_report::outcome::{Quotation, Report};
use serde_json::{Map, Value};
use std::mem::take;

/// The parts of a report whose sentences quote keys and values: those of operations, of simulated nodes, or of rows.
const SECTIONS_OF_OPERATIONS: &[&str] =
    &["why", "why_invariants", "pairs", "simulation", "script", "search", "exhaustive"];

/// Whether a field has what the user wrote, or an id.
fn is_verbatim(field: &str, value: &Value) -> bool {
    match field {
        "asked" | "next" | "files" => true,
        // A `path` may also be a list of spans.
        "config" | "expression" | "fingerprint" | "input" | "known_as" | "path" | "rule" | "span_id" | "trace_id" => {
            value.is_string()
        }
        _ => false,
    }
}

impl Privacy {
    /// Replaces the private values in a report. [`Privacy::learn`] has seen its spans, if it has any.
    pub fn conceal(&self, report: &mut Report) {
        for finding in &mut report.analysis.findings {
            finding.title = self.sentence(&finding.title, &take(&mut finding.quotations));
        }
        for cause in &mut report.analysis.root_causes {
            cause.reason = self.sentence(&cause.reason, &take(&mut cause.quotations));
        }

        if self.shows_values {
            return;
        }

        // The user has asked for rows by name, and the spans of exhibits were concealed while they were copied.
        let mut rows = take(&mut report.rows);
        for (name, value) in rows.iter_mut().flatten().flat_map(|row| &mut row.fields) {
            if report.by.contains(name) {
                self.conceal_credentials(name, value);
            }
        }
        let span_attributes = take(&mut report.span_attributes);

        let editor = Editor::new(self, report);
        editor.edit_report(report);

        report.rows = rows;
        report.span_attributes = span_attributes;
    }

    /// To group by a field is to ask for its values, but not for the credentials among them.
    fn conceal_credentials(&self, field: &str, value: &mut Value) {
        let field = crate::semconv::bare_key(field);
        let is_secret = is_credential(field) || is_environment(field);
        let shown = match &*value {
            Value::Null => return,
            // The web UI has already hidden all private groups.
            Value::String(text) if is_stand_in(text) => return,
            Value::String(text) if is_secret => self.stand_in(text),
            Value::String(text) => self.without_secrets(text, self.about(field).source),
            other if is_secret => self.stand_in(&other.to_string()),
            Value::Array(_) | Value::Object(_) => {
                let recorded = value.to_string();
                let shown = self.without_secrets(&recorded, self.about(field).source);
                if shown == recorded {
                    return;
                }
                shown
            }
            _ => return,
        };
        *value = Value::String(shown);
    }

    /// Redacts the quotations in a sentence, from left to right. One may begin with another, so the longest counts.
    fn sentence(&self, text: &str, quotations: &[Quotation]) -> String {
        let found =
            quotations.iter().filter_map(|quotation| Some((text.split_once(&quotation.to_string())?, quotation)));
        let Some(((before, after), quotation)) = found.min_by_key(|((before, after), _)| (before.len(), after.len()))
        else {
            return text.to_owned();
        };

        let value = match &quotation.attribute {
            Some(name) => self.attribute(name, &quotation.value, None),
            None => self.stand_in(&quotation.value),
        };
        let shown = Quotation { attribute: quotation.attribute.clone(), value };
        format!("{before}{shown}{}", self.sentence(after, quotations))
    }
}

/// What a part of a report is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    /// The proof of a violation.
    Proof,
    /// An explanation, which quotes both operations and spans.
    Explanation,
    Other,
}

/// Edits the texts of one report.
struct Editor<'a> {
    privacy: &'a Privacy,
    secrets: OperationSecrets<'a>,
    /// Without spans, a URL is one that the user wrote, or the key of an operation.
    has_spans: bool,
}

impl<'a> Editor<'a> {
    /// Collects the secrets in the operations of a report.
    fn new(privacy: &'a Privacy, report: &mut Report) -> Self {
        let mut secrets = OperationSecrets::new(privacy);
        for value in report.results.iter_mut().flat_map(values_in) {
            secrets.learn_value(value, None);
        }
        for example in report.results.iter().flat_map(|result| &result.counterexamples) {
            let steps = example.because.iter().map(|step| &step.text);
            steps.chain(&example.states).for_each(|text| secrets.learn_text(text));
        }
        for history in &report.exhibits.histories {
            history.operations.iter().for_each(|operation| secrets.learn_text(history.texts.get(operation.label)));
        }

        let has_spans = report.inputs.iter().any(|input| input.spans > 0) || lock(&privacy.learned).has_spans;
        Self { privacy, secrets, has_spans }
    }

    fn edit_report(&self, report: &mut Report) {
        // JSON has fewer types than these values, so they are edited as they are.
        let mut values = Vec::new();
        for value in report.results.iter_mut().flat_map(values_in) {
            values.push(self.secrets.value(value, None));
            value.0 = false.into();
        }

        if let Some(mut edited) = report.with_edited_texts(&|document| self.edit(document, Section::Other)) {
            edited.take_unserialized(report);
            *report = edited;
        }
        for (place, value) in report.results.iter_mut().flat_map(values_in).zip(values) {
            place.0 = value;
        }

        for history in &mut report.exhibits.histories {
            history.edit_texts(&|text| self.secrets.text(text));
            for fault in &mut history.faults {
                let window = &mut fault.window;
                for text in window.nodes.iter_mut().chain([&mut window.kind]) {
                    *text = self.text(text, Section::Proof);
                }
            }
        }
    }

    fn text(&self, text: &str, section: Section) -> String {
        let text = self.secrets.without_known(text);
        let source = if section == Section::Other { Source::Prose } else { Source::Operations };
        if self.has_spans && section != Section::Proof {
            self.privacy.text_of(&text, source)
        } else {
            self.privacy.without_secrets(&text, source)
        }
    }

    /// Returns whether anything was replaced.
    fn edit(&self, value: &mut Value, section: Section) -> bool {
        match value {
            Value::String(text) if !may_be_keyword(text) => replace(self.text(text, section), text),
            // Visit every item: `any` would stop at the first.
            Value::Array(items) => {
                items.iter_mut().fold(false, |is_changed, item| self.edit(item, section) | is_changed)
            }
            Value::Object(fields) => self.edit_fields(fields, section) | self.edit_names(fields, section),
            _ => false,
        }
    }

    fn edit_fields(&self, fields: &mut Map<String, Value>, section: Section) -> bool {
        let attribute = fields.get("attribute").and_then(Value::as_str).map(str::to_owned);
        let mut is_changed = false;
        for (field, value) in fields.iter_mut().filter(|(field, value)| !is_verbatim(field, value)) {
            is_changed |= match (&attribute, field.as_str(), value) {
                (Some(name), "value", Value::String(text)) => replace(self.privacy.attribute(name, text, None), text),
                (_, "instance" | "host", Value::String(text)) => replace(self.text(text, section), text),
                (_, "counterexamples", value) => self.edit(value, Section::Proof),
                (_, field, value) if section == Section::Other && SECTIONS_OF_OPERATIONS.contains(&field) => {
                    self.edit(value, Section::Explanation)
                }
                (.., value) => self.edit(value, section),
            };
        }
        is_changed
    }

    /// Some maps have recorded names as their keys.
    fn edit_names(&self, fields: &mut Map<String, Value>, section: Section) -> bool {
        if fields.keys().all(|name| may_be_keyword(name) || self.text(name, section) == *name) {
            return false;
        }

        for (name, value) in take(fields) {
            fields.insert(if may_be_keyword(&name) { name } else { self.text(&name, section) }, value);
        }
        true
    }
}

/// A hidden attribute may have a value such as `unknown`, which must not replace a verdict.
fn may_be_keyword(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_lowercase() || b"-_".contains(&byte))
}

/// Returns whether the text has changed.
fn replace(shown: String, text: &mut String) -> bool {
    std::mem::replace(text, shown) != *text
}
