//! Redacts the keys and values of operations so that a counterexample is still a proof.
//!
//! ```text
//! write {"password": "hunter2"}                       write {"password": "‹1›"}
//! read returned "hunter2", but the value was "x7"     read returned "‹1›", but the value was "x7"
//! ```
//!
//! A sentence may quote a value without its label, or only its beginning. So the secrets of all values and sentences are collected
//! first, and then replaced wherever they occur. Equal values stay equal, and different ones different.

use super::credentials::announced_by;
use super::labels::is_secret_in_operations;
use super::quotes::{Quote, Quotes};
use super::random::random_words;
use super::scan::{MASK, Source};
use super::secrets::secrets_in;
use super::{MIN_QUOTED_BYTES, Privacy, lock};
use causet_checkers::history::Value;
use causet_report::outcome::{CheckResult, OperationValue};

/// The secrets in the operations of one report.
pub(super) struct OperationSecrets<'a> {
    privacy: &'a Privacy,
    known: Quotes,
}

impl<'a> OperationSecrets<'a> {
    pub(super) fn new(privacy: &'a Privacy) -> Self {
        Self { privacy, known: Quotes::default() }
    }

    /// `field` is the nearest name of a credential among the maps that contain the value.
    pub(super) fn learn_value(&mut self, value: &Value, field: Option<&str>) {
        match value {
            Value::Str(text) if is_secret_field(field, text) => self.insert(text),
            Value::Str(text) => {
                self.learn_text(text);

                // Warnings name keys too, and suppressions must name them.
                let words = random_words(text).into_iter().map(|word| text[word].to_owned());
                lock(&self.privacy.learned).ordinary_words.extend(words);
            }
            Value::List(items) => items.iter().for_each(|item| self.learn_value(item, field)),
            Value::Map(pairs) => {
                for (name, item) in pairs.iter() {
                    self.learn_value(name, None);
                    self.learn_value(item, credential_name(name).or(field));
                }
            }
            _ => {}
        }
    }

    pub(super) fn learn_text(&mut self, text: &str) {
        if secrets_in(text, Source::Operations).is_empty() {
            return;
        }

        // The beginning of a known secret is no new one.
        let rest = self.known.replace(text, |_, _| MASK.to_owned());
        for secret in secrets_in(&rest, Source::Operations) {
            if !rest[secret.value.end..].starts_with('…') {
                self.insert(&rest[secret.value]);
            }
        }
    }

    fn insert(&mut self, secret: &str) {
        if secret.len() >= MIN_QUOTED_BYTES {
            // Sentences have strings with escapes.
            let quoted = format!("{secret:?}");
            for spelling in [secret, &quoted[1..quoted.len() - 1]] {
                self.known.insert(spelling, Quote::Secret(secret.to_owned()));
            }
        }
    }

    /// The text without the secrets that were learned.
    pub(super) fn without_known(&self, text: &str) -> String {
        self.known.replace(text, |quoted, quote| match quote {
            Quote::Secret(secret) => self.privacy.stand_in(secret),
            _ => self.privacy.stand_in(quoted),
        })
    }

    pub(super) fn text(&self, text: &str) -> String {
        self.privacy.without_secrets(&self.without_known(text), Source::Operations)
    }

    pub(super) fn value(&self, value: &Value, field: Option<&str>) -> Value {
        match value {
            Value::Str(text) if is_secret_field(field, text) => Value::str(&self.privacy.stand_in(text)),
            Value::Str(text) => Value::str(&self.text(text)),
            Value::List(items) => Value::list(items.iter().map(|item| self.value(item, field))),
            Value::Map(pairs) => Value::map(
                pairs
                    .iter()
                    .map(|(name, item)| (self.value(name, None), self.value(item, credential_name(name).or(field)))),
            ),
            other => other.clone(),
        }
    }
}

fn credential_name(name: &Value) -> Option<&str> {
    name.as_str().filter(|name| announced_by(name).is_some())
}

fn is_secret_field(field: Option<&str>, text: &str) -> bool {
    field.is_some_and(|field| is_secret_in_operations(field, text))
}

/// All keys and values in a result.
pub(super) fn values_in(result: &mut CheckResult) -> Vec<&mut OperationValue> {
    let mut values = Vec::from_iter(&mut result.undecided_keys);
    for example in &mut result.counterexamples {
        values.extend(&mut example.partition);
        for operation in &mut example.operations {
            values.extend(&mut operation.key);
            values.extend([&mut operation.input, &mut operation.output]);
        }
    }
    values
}
