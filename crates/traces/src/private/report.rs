//! Conceals the private values in a finished report. It visits the serialized report, so that it covers new fields too.

use super::Privacy;
use crate::outcome::Report;
use serde_json::Value;
use std::mem::take;
use std::ops::Range;

const NEW_LOAD: &str = "; new load from ";

/// Whether a field has what the user wrote, or an id.
fn is_verbatim(field: &str, value: &Value) -> bool {
    match field {
        "asked" | "next" => true,
        // A `path` may also be a list of spans.
        "config" | "expression" | "fingerprint" | "input" | "path" | "rule" | "span_id" | "trace_id" => {
            value.is_string()
        }
        _ => false,
    }
}

/// A value in a sentence of `hot-key`, or about the new load of a root cause. Only the words around it mark it, since another
/// process may have written the sentence.
struct Quotation<'a> {
    /// `None` for the key of a call.
    attribute: Option<&'a str>,
    value: Range<usize>,
}

impl<'a> Quotation<'a> {
    fn find(text: &'a str) -> Option<Self> {
        let (attribute, rest, length) = match text.split_once(" calls have the key `") {
            Some((_, rest)) => (None, rest, rest.rfind('`')),
            None => {
                let (name, rest) = text.split_once(NEW_LOAD)?.1.split_once('=')?;
                let before_operation = rest.rfind("` takes ").and_then(|end| rest[..end].rfind(": `"));
                (Some(name), rest, before_operation.or_else(|| rest.rfind(" takes ")))
            }
        };

        let start = text.len() - rest.len();
        Some(Self { attribute, value: start..start + length.unwrap_or(rest.len()) })
    }
}

impl Privacy {
    /// Replaces the private values in a report on spans that [`Privacy::learn`] has seen.
    pub fn conceal(&self, report: &mut Report) {
        if self.shows_values {
            return;
        }

        // The user has asked for rows and checks by name, and exhibits were concealed while they were copied.
        let rows = take(&mut report.rows);
        let results = take(&mut report.results);
        let exhibits = take(&mut report.exhibits);
        let glance = take(&mut report.glance);
        let span_attributes = take(&mut report.span_attributes);

        if let Some(concealed) = report.with_edited_texts(&|document| self.conceal_value(document)) {
            *report = concealed;
        }

        report.rows = rows;
        report.results = results;
        report.exhibits = exhibits;
        report.glance = glance;
        report.span_attributes = span_attributes;
    }

    /// Returns whether anything was replaced.
    fn conceal_value(&self, value: &mut Value) -> bool {
        let mut is_changed = false;
        match value {
            Value::String(text) if !may_be_keyword(text) => is_changed = replace(self.sentence(text), text),
            Value::Array(items) => items.iter_mut().for_each(|item| is_changed |= self.conceal_value(item)),
            Value::Object(fields) => {
                let attribute = fields.get("attribute").and_then(Value::as_str).map(str::to_owned);
                for (field, value) in fields.iter_mut().filter(|(field, value)| !is_verbatim(field, value)) {
                    is_changed |= match (&attribute, field.as_str(), value) {
                        (Some(name), "value", Value::String(text)) => replace(self.attribute(name, text, None), text),
                        (_, "instance" | "host", Value::String(text)) => replace(self.text(text), text),
                        (.., value) => self.conceal_value(value),
                    };
                }
            }
            _ => {}
        }
        is_changed
    }

    fn sentence(&self, text: &str) -> String {
        // A cause may join two reasons, each with a quotation.
        if let Some((second, _)) = text.match_indices(NEW_LOAD).nth(1) {
            return self.clause(&text[..second]) + &self.clause(&text[second..]);
        }
        self.clause(text)
    }

    fn clause(&self, text: &str) -> String {
        let Some(Quotation { attribute, value }) = Quotation::find(text) else { return self.text(text) };

        let shown = match attribute {
            Some(name) => self.attribute(name, &text[value.clone()], None),
            None => self.stand_in(&text[value.clone()]),
        };
        [self.text(&text[..value.start]), shown, self.text(&text[value.end..])].concat()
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
