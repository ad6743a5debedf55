//! Conceals the private values in a finished report. It visits the serialized report, so that it covers new fields too.

use super::Privacy;
use super::credentials::{is_credential, is_environment};
use super::labels::{conceal_labelled_values, is_stand_in};
use super::urls::conceal_logins_in;
use causet_report::outcome::{Quotation, Report};
use serde_json::Value;
use std::mem::take;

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

impl Privacy {
    /// Replaces the private values in a report on spans that [`Privacy::learn`] has seen.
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

        // The user has asked for rows and checks by name, and exhibits were concealed while they were copied.
        let mut rows = take(&mut report.rows);
        for (name, value) in rows.iter_mut().flatten().flat_map(|row| &mut row.fields) {
            if report.by.contains(name) {
                self.conceal_credentials(name, value);
            }
        }
        let results = take(&mut report.results);
        let exhibits = take(&mut report.exhibits);
        let glance = take(&mut report.glance);
        let span_attributes = take(&mut report.span_attributes);

        // These numbers are in no document.
        let values = Vec::from_iter(report.expectations().iter().map(|expectation| expectation.values.clone()));

        if let Some(concealed) = report.with_edited_texts(&|document| self.conceal_value(document)) {
            *report = concealed;
        }

        for (expectation, values) in report.gate.iter_mut().flat_map(|gate| &mut gate.expectations).zip(values) {
            expectation.values = values;
        }
        report.rows = rows;
        report.results = results;
        report.exhibits = exhibits;
        report.glance = glance;
        report.span_attributes = span_attributes;
    }

    /// To group by a field is to ask for its values, but not for the credentials among them.
    fn conceal_credentials(&self, field: &str, value: &mut Value) {
        let stand_in = |part: &str| self.stand_in(part);
        let is_secret = is_credential(field) || is_environment(field);
        let shown = match &*value {
            Value::Null => return,
            // The web UI has already hidden all private groups.
            Value::String(text) if is_stand_in(text) => return,
            Value::String(text) if is_secret => stand_in(text),
            Value::String(text) => conceal_labelled_values(&conceal_logins_in(text, &stand_in), &stand_in),
            other if is_secret => stand_in(&other.to_string()),
            _ => return,
        };
        *value = Value::String(shown);
    }

    /// Returns whether anything was replaced.
    fn conceal_value(&self, value: &mut Value) -> bool {
        let mut is_changed = false;
        match value {
            Value::String(text) if !may_be_keyword(text) => is_changed = replace(self.text(text), text),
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

/// A hidden attribute may have a value such as `unknown`, which must not replace a verdict.
fn may_be_keyword(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_lowercase() || b"-_".contains(&byte))
}

/// Returns whether the text has changed.
fn replace(shown: String, text: &mut String) -> bool {
    std::mem::replace(text, shown) != *text
}
