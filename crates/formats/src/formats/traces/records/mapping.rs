//! `[spans]` in causet.toml: the names that a table gives to the fields of a span. It renames them to those that `roles.rs` knows.

use super::failures::{is_clear, is_missing, is_raised, truth};
use super::roles::{Role, role_of};
use super::values::any_id;
use crate::conditions::is_similar;
use crate::formats::histories::mapping::OneOrMore;
use crate::formats::syntax::names::{field, fields, same_name, word, words_of};
use crate::formats::syntax::times::{TimeUnit, magnitude};
use causet_checkers::history::Value;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How the records of a table of spans in JSON, CSV or Parquet become spans. Fields are paths such as `span.duration.us`; those that
/// it does not name are found by their usual names.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct SpanMapping {
    trace_id: Option<String>,
    span_id: Option<String>,
    pub(super) parent: Option<String>,
    pub(super) name: Option<String>,
    pub(super) service: Option<String>,
    pub(super) kind: Option<String>,
    pub(super) start: Option<String>,
    pub(super) end: Option<String>,
    pub(super) duration: Option<String>,
    time_unit: Option<TimeUnit>,
    duration_unit: Option<TimeUnit>,
    pub(super) status: Option<String>,
    /// The values of the status that mean failure, and those that do not.
    failed: Option<OneOrMore>,
    ok: Option<OneOrMore>,
    /// Fields that are true or have a text if the span failed.
    pub(super) error: Option<OneOrMore>,
    pub(super) success: Option<String>,
    message: Option<String>,
    attributes: Option<String>,
    /// Fields that are only attributes, whatever their names suggest.
    ignore: Option<OneOrMore>,
}

/// The unit that the last word of a name states.
pub(super) fn stated_unit(name: &str) -> Option<TimeUnit> {
    TimeUnit::after(words_of(name).last()?, &[""]).flatten()
}

impl SpanMapping {
    /// The section as TOML; empty if nothing is set.
    pub fn to_toml(&self) -> String {
        if self.is_empty() {
            String::new()
        } else {
            toml::to_string(&BTreeMap::from([("spans", self)])).unwrap_or_default()
        }
    }

    pub(super) fn with_ids(trace: String, span: String) -> Self {
        Self { trace_id: Some(trace), span_id: Some(span), ..Self::default() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether a status that is unknown, as after a slip in `failed`, counts as no failure.
    pub(super) fn lists_only_failures(&self) -> bool {
        self.failed.is_some() && self.ok.is_none()
    }

    /// Each field with a role, and its usual name.
    fn roles(&self) -> [(&Option<String>, Role, &'static str); 12] {
        [
            (&self.trace_id, Role::TraceId, "trace_id"),
            (&self.span_id, Role::SpanId, "span_id"),
            (&self.parent, Role::Parent, "parent_span_id"),
            (&self.name, Role::Name, "name"),
            (&self.service, Role::Service, "service_name"),
            (&self.kind, Role::Kind, "kind"),
            (&self.start, Role::Start, "start"),
            (&self.end, Role::End, "end"),
            (&self.duration, Role::Duration, "duration"),
            (&self.status, Role::Status, "status"),
            (&self.message, Role::Message, "status_message"),
            (&self.attributes, Role::Attributes, "attributes"),
        ]
    }

    /// Whether it names any field but flags. Otherwise it is meant for every table.
    pub(super) fn has_roles(&self) -> bool {
        self.roles().iter().any(|(path, ..)| path.is_some())
    }

    /// The paths of all fields that have a meaning.
    pub(super) fn paths(&self) -> impl Iterator<Item = &String> {
        let flags = self.error.iter().flat_map(OneOrMore::all).chain(&self.success);
        self.roles().into_iter().filter_map(|(path, ..)| path.as_ref()).chain(flags)
    }

    /// Whether a field is named here, so that nothing is inferred from it.
    pub(super) fn settles(&self, path: &str) -> bool {
        self.paths().chain(self.ignore.iter().flat_map(OneOrMore::all)).any(|named| same_name(named, path))
    }

    /// The record with the usual names. It may be the header of a table.
    pub(super) fn apply(&self, record: &Value) -> Value {
        let roles = self.roles();
        let named = roles.iter().filter_map(|(path, role, _)| Some((path.as_deref()?, *role)));
        let mut cells: Vec<(&str, Option<Role>, &Value)> =
            named.clone().filter_map(|(path, role)| Some((path, Some(role), field(record, path)?))).collect();
        // If the record has none of them, it is of another table.
        let applies = !cells.is_empty();
        let has_own_ids = cells.iter().any(|(_, role, _)| matches!(role, Some(Role::TraceId | Role::SpanId)));
        let has_own_duration = cells.iter().any(|(_, role, value)| *role == Some(Role::Duration) && !is_missing(value));
        // The unit of a field that is named says nothing about another table.
        let lacks = |path: &Option<String>| path.as_ref().is_some_and(|path| field(record, path).is_none());
        let time_unit = self.time_unit.filter(|_| !lacks(&self.start));
        let duration_unit = self.duration_unit.filter(|_| !lacks(&self.duration));
        let mut pairs: Vec<(Value, Value)> = Vec::new();
        for (name, value) in fields(record).filter(|(name, _)| !named.clone().any(|(path, _)| same_name(path, name))) {
            let role = role_of(name);
            let is_replaced =
                applies && role != Some(Role::Attributes) && named.clone().any(|(_, own)| Some(own) == role)
                    || role == Some(Role::End) && has_own_duration;
            match is_replaced || self.settles(name) {
                true => pairs.push((Value::str(&format!("attributes.{name}")), value.clone())),
                false => cells.push((name, role, value)),
            }
        }
        for (name, role, value) in cells {
            let is_named = named.clone().any(|(path, _)| path == name);
            let usual = roles.iter().find(|(_, own, _)| Some(*own) == role).map_or(name, |(.., usual)| usual);
            let unit = match role {
                Some(Role::Start | Role::End) => stated_unit(name).filter(|_| is_named).or(time_unit),
                Some(Role::Duration) => duration_unit.or(stated_unit(name).filter(|_| is_named)),
                _ => None,
            };
            let name = match unit.filter(|_| is_named || stated_unit(name).is_none()) {
                Some(unit) => format!("{usual}_{}", unit.name()),
                None => if is_named { usual } else { name }.to_owned(),
            };
            let value = match role {
                Some(Role::TraceId) if has_own_ids => any_id(value, 32),
                Some(Role::SpanId | Role::Parent) if has_own_ids => any_id(value, 16),
                Some(Role::Status) => self.status_of(value),
                _ => value.clone(),
            };
            pairs.push((Value::str(&name), value));
        }
        self.flagged(&Value::Map(pairs.into()), record)
    }

    /// A span with the usual names, which has failed if the flags of the record that it was made of say so.
    pub(super) fn flagged(&self, span: &Value, record: &Value) -> Value {
        let Some(error) = self.failure(record) else { return span.clone() };
        let pairs: Vec<_> = fields(span).map(|(name, value)| (Value::str(name), value.clone())).collect();
        Value::Map([pairs, vec![("has_error".into(), error)]].concat().into())
    }

    /// With one list, the values that are in neither mean the opposite, unless `failed` seems to have one misspelled.
    fn status_of(&self, status: &Value) -> Value {
        let Some(text) = word(status).or_else(|| Some(magnitude(status)?.to_string())) else { return status.clone() };
        let is_same = |listed: &String| {
            listed.eq_ignore_ascii_case(&text) || magnitude(status).is_some_and(|number| listed.parse() == Ok(number))
        };
        let is_in = |list: &Option<OneOrMore>| list.as_ref().map(|list| list.all().iter().any(is_same));
        match (is_in(&self.failed), is_in(&self.ok)) {
            (Some(true), _) | (None, Some(false)) => "error".into(),
            (_, Some(true)) => "unset".into(),
            (Some(false), None) if !is_clear(status) && !self.is_misspelled(&text) => "unset".into(),
            _ => status.clone(),
        }
    }

    /// Whether a word in `failed` differs from this one by a letter. Short words and codes often do so on purpose.
    fn is_misspelled(&self, status: &str) -> bool {
        let is_word = |text: &str| text.len() >= 3 && !text.contains(|letter: char| letter.is_ascii_digit());
        let status = &status.to_lowercase();
        // A first letter may turn the meaning, as in `NACK`.
        let is_near = |listed: String| is_similar(&listed, status) && !listed.ends_with(status);
        is_word(status) && self.failed.iter().flat_map(OneOrMore::all).map(|listed| listed.to_lowercase()).any(is_near)
    }

    /// The flag or the message, if the fields that are named say that the span failed.
    fn failure(&self, record: &Value) -> Option<Value> {
        let mut errors = self.error.iter().flat_map(OneOrMore::all).filter_map(|path| field(record, path));
        let success = self.success.as_ref().and_then(|path| field(record, path)).filter(|value| !is_missing(value));
        // Any other text is a reason.
        let is_refusal = |value: &&Value| truth(value).map_or_else(|| is_raised(value), |has_succeeded| !has_succeeded);
        errors.find(|value| is_raised(value)).cloned().or(success.filter(is_refusal).map(|_| true.into()))
    }
}
