//! The roles and words of an `[[extract.rule]]`. A span is read like a complete record whose fields are its attributes.

use super::kind::Kind;
use super::mapper::meaning_of_code;
use super::refusal::Refusal;
use super::roles::{Leftovers, Roles};
use super::says::Fields;
use super::selectors::Selectors;
use crate::options::history::{FirstVersion, HistoryMapping, Meaning, OneOrMore, Role};
use crate::text::names::fields;
use causet_checkers::history::{Status, Value};
use causet_checkers::vocabulary::outcomes::is_timeout;
use causet_traces::extract::{RoleAttribute, RuleRoles, RuledOperation};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// `roles` of a rule, by the key of an attribute.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(transparent)]
pub struct AttributeRoles(BTreeMap<String, Role>);

impl AttributeRoles {
    /// Whether `first-version` matters to them.
    pub fn has_versions(&self) -> bool {
        self.0.values().any(|role| matches!(role, Role::Version | Role::IfVersion))
    }
}

/// `words` of a rule.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(transparent)]
pub struct StatusWords(BTreeMap<Meaning, OneOrMore>);

/// The keys that a rule shares with `[history]`.
#[derive(Debug)]
pub struct RuleMapping {
    mapping: HistoryMapping,
    attributes: Vec<RoleAttribute>,
}

impl RuleMapping {
    /// Without any of them, a status can still be one of the usual words.
    pub fn new(roles: Option<AttributeRoles>, words: Option<StatusWords>, first_version: Option<FirstVersion>) -> Self {
        let roles = roles.map(|roles| roles.0).unwrap_or_default();
        let words = words.map(|words| words.0).unwrap_or_default();

        let attributes = roles.iter().map(|(key, role)| RoleAttribute {
            key: key.clone(),
            is_expected: matches!(role, Role::IfVersion | Role::IfValue | Role::IfAbsent | Role::Version | Role::Token),
        });
        Self {
            attributes: attributes.collect(),
            mapping: HistoryMapping { roles, words, first_version, ..HistoryMapping::default() },
        }
    }

    fn refusal(&self, word: &str) -> Option<Refusal> {
        match self.mapping.own_meaning(word) {
            Some(meaning) => Refusal::stated(meaning),
            None => Refusal::of(word).or(Refusal::of_code(word)),
        }
    }

    /// How an operation ended, before its roles are applied.
    fn outcome(&self, operation: &RuledOperation, attributes: &Value) -> Result<Kind, String> {
        let Some(word) = &operation.status_word else {
            // Clients mark a refusal as an error, so the attribute with the outcome says more than the span's status.
            let has_outcome = fields(attributes).any(|(key, _)| self.mapping.roles.get(key) == Some(&Role::Outcome));
            let has_answer = operation.status == Status::Ok || has_outcome && operation.has_ended;
            return Ok(if has_answer { Kind::Ok } else { Kind::Info });
        };

        match self.mapping.meaning(word).or_else(|| meaning_of_code(word)) {
            Some(Meaning::Ok | Meaning::Return) => Ok(Kind::Ok),
            Some(Meaning::Fail) => Ok(Kind::Fail),
            Some(Meaning::Info) => Ok(Kind::Info),
            None if is_timeout(word) => Ok(Kind::Info),
            _ => Err(format!("expected the status ok, fail or info, found {word:?}; `words` adds other words")),
        }
    }

    /// Makes the attributes that select a range the input.
    fn select_range(&self, attributes: &Value, record: &mut Fields<'static>) -> Result<(), String> {
        let is_selector = |key: &str| self.mapping.roles.get(key).is_some_and(|role| Role::SELECTORS.contains(role));
        let selectors = fields(attributes).filter(|(key, _)| is_selector(key));
        let mut unread: Leftovers<'_> = selectors.map(|(key, value)| (key.to_owned(), value)).collect();

        Selectors::default().apply(&self.mapping, [&mut unread, &mut Vec::new()], record)?;
        match unread.first() {
            Some((key, _)) => Err(format!("`{key}` selects a range, but the operation takes none, or has another")),
            None => Ok(()),
        }
    }
}

impl RuleRoles for RuleMapping {
    fn attributes(&self) -> &[RoleAttribute] {
        &self.attributes
    }

    fn apply(&self, operation: &mut RuledOperation, attributes: &Value) -> Result<(), String> {
        let refusal = operation.status_word.as_deref().and_then(|word| self.refusal(word));
        let outcome = if refusal.is_some() { Kind::Ok } else { self.outcome(operation, attributes)? };
        let mut record = Fields {
            function: Some(std::mem::take(&mut operation.function).into()),
            status: Some(outcome),
            input: operation.input.take(),
            output: operation.output.take(),
            ..Fields::default()
        };

        self.select_range(attributes, &mut record)?;
        let mut roles = Roles::new(&self.mapping, None);
        if let Some(advice) = roles.apply((&self.mapping, attributes), refusal, &mut Vec::new(), &mut record)? {
            return Err(advice.trim_start_matches("# ").to_owned());
        }

        operation.function = record.function.unwrap_or_default().into_owned();
        operation.input = record.input;
        operation.output = record.output;
        operation.is_refused = refusal.is_some();
        operation.status = match record.status {
            Some(Kind::Fail) => Status::Fail,
            Some(Kind::Info) => Status::Info,
            _ => Status::Ok,
        };
        Ok(())
    }
}
