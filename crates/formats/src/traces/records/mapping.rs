//! `[spans]` in causet.toml: the names that a table gives to the fields of a span. It renames them to those that `roles.rs` knows.

use super::nested::{SpanList, USUAL_LIST};
use super::roles::{REPLACED, Role, SCHEMA_STATUS, role_of};
use super::values::{any_id, attribute_pairs, is_missing, is_raised, parsed, truth};
use crate::options::history::OneOrMore;
use crate::options::spans::{SpanMapping, TrustedField};
use crate::text::embedded;
use crate::text::names::{field, fields, same_name, word, words_of};
use crate::text::times::{TimeUnit, magnitude};
use causet_checkers::history::Value;
use std::collections::BTreeMap;

/// What `[spans]` says about the outcome of a record.
#[derive(Default)]
pub(super) struct Declared {
    /// Whether a flag that it names would show a failure.
    pub(super) denies_failure: bool,
    /// The flag or the message, if the flags that it names say that the span failed.
    pub(super) failure: Option<Value>,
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

    /// Whether a span whose fields contradict each other has failed; `None`: it is undecided.
    pub fn contradiction_fails(&self) -> Option<bool> {
        self.trust.map(|trust| trust == TrustedField::Failure)
    }

    /// The routes that group span names.
    pub fn routes(&self) -> &[String] {
        &self.routes
    }

    /// The fields in `ignore`.
    pub fn ignored(&self) -> &[String] {
        self.ignore.as_ref().map_or(&[], OneOrMore::all)
    }

    /// A copy with further fields in `ignore`.
    #[must_use]
    pub fn ignoring(&self, fields: &[String]) -> Self {
        let all = [self.ignored(), fields].concat();
        Self { ignore: (!all.is_empty()).then_some(OneOrMore::More(all)), ..self.clone() }
    }

    /// Whether a field, or a map that it is in, is in `ignore`.
    pub fn ignores(&self, path: &str) -> bool {
        let mut holders = path.match_indices('.').map(|(end, _)| &path[..end]).chain([path]);
        holders.any(|holder| self.ignored().iter().any(|ignored| same_name(ignored, holder)))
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

    /// Whether it names a field for this role.
    pub(super) fn names(&self, role: Role) -> bool {
        self.roles().iter().any(|(path, own, _)| *own == role && path.is_some())
    }

    /// The paths of all fields that have a meaning.
    pub(super) fn paths(&self) -> impl Iterator<Item = &String> {
        let flags = self.error.iter().flat_map(OneOrMore::all).chain(&self.success);
        self.roles().into_iter().filter_map(|(path, ..)| path.as_ref()).chain(flags)
    }

    /// Whether every span has a value at this path. A parent or a sign of failure may well be absent from all.
    pub(super) fn requires(&self, path: &str) -> bool {
        let required =
            [&self.trace_id, &self.span_id, &self.name, &self.service, &self.start, &self.end, &self.duration];
        required.iter().any(|named| named.as_deref() == Some(path))
    }

    /// If a table has some of the fields that are named here: the first that it lacks.
    pub(crate) fn slip(&self, names: &[String]) -> Option<String> {
        let has =
            |path: &&String| names.iter().any(|name| path.split('.').chain([&***path]).any(|it| same_name(name, it)));
        let missing = self.paths().find(|path| !has(path)).filter(|_| self.paths().any(|path| has(&path)))?;
        let similar = causet_checkers::suggest(missing, names.iter().map(String::as_str));
        Some(format!("[spans] names the field `{missing}`, which is missing{similar}"))
    }

    /// If the section is about a table with these fields: the keys that it still needs to make spans of them.
    pub(crate) fn unfinished(&self, names: &[String]) -> Option<String> {
        let id = self.span_id.as_ref().or(self.trace_id.as_ref())?;
        names.iter().find(|name| id.split('.').any(|part| same_name(name, part)))?;

        let mut known: Vec<Role> = names.iter().filter_map(|name| role_of(name)).collect();
        known.extend(self.roles().into_iter().filter(|(path, ..)| path.is_some()).map(|(_, role, _)| role));
        let needed: [(&str, &[Role]); 5] = [
            ("`trace-id`", &[Role::TraceId]),
            ("`span-id`", &[Role::SpanId]),
            ("`name`", &[Role::Name]),
            ("`start`", &[Role::Start]),
            ("`end` or `duration`", &[Role::End, Role::Duration]),
        ];

        let missing = needed.iter().filter(|(_, roles)| !roles.iter().any(|role| known.contains(role)));
        let keys: Vec<&str> = missing.map(|(key, _)| *key).collect();
        (!keys.is_empty())
            .then(|| format!("[spans] in causet.toml must also name a field for {}", keys.join(", and for ")))
    }

    /// Whether a field is named here, so that nothing is inferred from it.
    pub(super) fn settles(&self, path: &str) -> bool {
        self.paths().any(|named| same_name(named, path)) || self.ignores(path)
    }

    /// The record in which each field that a path leads into is a map, even if it was text or a list of keys and values.
    pub(super) fn opened(&self, record: Value) -> Value {
        let is_closed = |name: &str, value: &Value| {
            let mut inner =
                self.paths().filter_map(|path| path.split_once('.')).filter(|(outer, _)| same_name(outer, name));
            !matches!(value, Value::Map(_)) && inner.any(|(_, inner)| field(value, inner).is_none())
        };
        let open = |(name, value): (&str, &Value)| {
            let pairs =
                if is_closed(name, value) { attribute_pairs(value) } else { return (Value::str(name), value.clone()) };
            let map = (!pairs.is_empty())
                .then(|| Value::Map(pairs.into_iter().map(|(key, value)| (Value::str(&key), value)).collect()));
            (Value::str(name), map.unwrap_or_else(|| parsed(value)))
        };
        if fields(&record).any(|(name, value)| is_closed(name, value)) {
            Value::Map(fields(&record).map(open).collect())
        } else {
            record
        }
    }

    /// The field of a trace that lists its spans.
    pub(super) fn list(&self) -> SpanList<'_> {
        SpanList { name: self.list.as_deref().unwrap_or(USUAL_LIST.name), span_id: self.span_id.as_deref() }
    }

    /// A record or a header with an empty field for each path that leads into JSON in it. That is enough to recognize a span.
    pub(super) fn with_embedded_names(&self, record: &Value) -> Value {
        let inner =
            self.paths().filter(|path| embedded::has_field(record, path)).map(|path| (Value::str(path), Value::Nil));
        Value::Map(fields(record).map(|(name, value)| (Value::str(name), value.clone())).chain(inner).collect())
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
            if name == SCHEMA_STATUS {
                pairs.push((Value::str(name), value.clone()));
                continue;
            }
            let role = role_of(name);
            let is_replaced =
                applies && role != Some(Role::Attributes) && named.clone().any(|(_, own)| Some(own) == role)
                    || role == Some(Role::End) && has_own_duration;
            // A second status may say more than the one that is named.
            let holder = if role == Some(Role::Status) && !self.settles(name) { REPLACED } else { "attributes." };
            match is_replaced || self.settles(name) {
                true => pairs.push((Value::str(&format!("{holder}{name}")), value.clone())),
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
        Value::Map(pairs.into())
    }

    /// The span that was made of a vendor's record, with the status that is named here beside its own.
    pub(super) fn with_status(&self, span: Value, record: &Value) -> Value {
        let Some(status) = self.status.as_ref().and_then(|path| field(record, path)) else { return span };
        let pairs = fields(&span).map(|(name, value)| (Value::str(name), value.clone()));
        Value::Map(pairs.chain([("status".into(), self.status_of(status))]).collect())
    }

    /// A listed value as OTLP's status. With `ok` alone, every other value is a failure.
    fn status_of(&self, status: &Value) -> Value {
        let text = word(status).or_else(|| Some(magnitude(status)?.to_string()));
        let is_empty = is_missing(status);
        let Some(text) = text.or(is_empty.then(String::new)) else { return status.clone() };
        let number = magnitude(status).or_else(|| text.split_once(' ')?.0.parse().ok());
        let is_same = |listed: &String| match listed.strip_suffix("xx").and_then(|class| class.parse::<f64>().ok()) {
            _ if listed.is_empty() => is_empty,
            Some(class) if let Some(number) = number => (number / 100.0).floor() == class,
            _ => listed.eq_ignore_ascii_case(&text) || number.is_some_and(|number| listed.parse() == Ok(number)),
        };
        let is_in = |list: &Option<OneOrMore>| list.as_ref().map(|list| list.all().iter().any(is_same));
        match (is_in(&self.failed), is_in(&self.ok)) {
            (Some(true), _) => "error".into(),
            (_, Some(true)) => "unset".into(),
            (None, Some(false)) if !is_empty => "error".into(),
            _ => status.clone(),
        }
    }

    /// Whether a record has a field that is named for the outcome.
    pub(super) fn names_outcome_of(&self, record: &Value) -> bool {
        let flags = self.error.iter().flat_map(OneOrMore::all).chain(&self.success);
        flags.chain(&self.status).any(|path| field(record, path).is_some())
    }

    pub(super) fn declared(&self, record: &Value) -> Declared {
        let has = |path: &String| field(record, path).is_some();
        let mut errors = self.error.iter().flat_map(OneOrMore::all).filter_map(|path| field(record, path));
        let success = self.success.as_ref().and_then(|path| field(record, path)).filter(|value| !is_missing(value));
        // Any other text is a reason.
        let is_refusal = |value: &&Value| truth(value).map_or_else(|| is_raised(value), |has_succeeded| !has_succeeded);
        let failure =
            errors.find(|value| is_raised(value)).cloned().or(success.filter(is_refusal).map(|_| true.into()));
        // JSON omits a field that has no value, but a record without any of the fields is of another table.
        let applies = || !self.has_roles() || self.paths().any(has);
        let lists_empty = || self.status_of(&Value::Nil).as_str() == Some("unset");
        let denies_failure = success.is_some()
            || self.error.is_some() && applies()
            || !self.status.as_ref().is_some_and(has) && lists_empty() && applies();
        Declared { denies_failure, failure }
    }
}
