//! The fields that say which keys a listing or another operation on several keys is about, and the commit version of a
//! transaction. They become part of these operations, and stay unread in all others.

use super::inventory::has_range;
use super::kind::Kind;
use super::roles::Leftovers;
use super::says::Fields;
use crate::options::history::{HistoryMapping, Role};
use crate::text::names::same_name;
use causet_checkers::history::Value;
use causet_checkers::vocabulary::is_among;
use causet_checkers::vocabulary::ranges::{COMMIT_VERSION, KEYS, LISTS, MULTI_DELETES, MULTI_GETS, SELECTORS};
use foldhash::HashMap;

#[derive(Default)]
pub(super) struct Selectors {
    /// By process: the fields of its pending call, which the return may repeat.
    called: HashMap<String, Vec<(String, Value)>>,
}

/// Removes the fields for which `take` has a use. It gets the name of their role, or else their own last name.
fn remove(mapping: &HistoryMapping, unread: [&mut Leftovers<'_>; 2], mut take: impl FnMut(&str, &Value) -> bool) {
    for fields in unread {
        fields.retain(|(path, value)| match mapping.roles.iter().find(|(named, _)| same_name(named, path)) {
            Some((_, role)) => {
                !Role::SELECTORS.iter().zip(SELECTORS).any(|(own, names)| own == role && take(names[0], value))
            }
            None => !take(path.rsplit('.').next().unwrap_or(path), value),
        });
    }
}

/// The steps of a transaction, followed by its commit version. Null if it has only writes, which need no result.
fn with_commit_version(steps: &Value, version: &Value) -> Option<Value> {
    let version = version.as_int().or_else(|| version.as_str()?.parse().ok())?;
    let steps = if steps.is_nil() { &[] } else { steps.as_list()? };
    let has_one = |last: &Value| last.as_pair().is_some_and(|(name, _)| name.as_str() == Some("commit-version"));
    let step = Value::list(["commit-version".into(), Value::Int(version)]);
    (!steps.last().is_some_and(has_one)).then(|| Value::list(steps.iter().cloned().chain([step])))
}

/// The same for one of Jepsen's operation maps.
pub(super) fn take_commit_version(record: &mut Vec<(Value, Value)>) {
    // Most records have only Jepsen's own fields.
    let is_version = |name: &str| name.starts_with(":commit") && is_among(name, COMMIT_VERSION);
    let Some(at) = record.iter().position(|(name, _)| name.as_str().is_some_and(is_version)) else { return };
    let place = |wanted: &str| record.iter().position(|(name, _)| name.as_str() == Some(wanted));
    let is = |name: &str, word: &str| place(name).is_some_and(|at| record[at].1.as_str() == Some(word));
    let Some(steps) = place(":value").filter(|_| is(":type", ":ok") && is(":f", ":txn")) else { return };
    if let Some(value) = with_commit_version(&record[steps].1, &record[at].1) {
        record[steps].1 = value;
        record.remove(at);
    }
}

impl Selectors {
    /// Moves such fields of a record from `unread` into its operation.
    pub(super) fn apply(
        &mut self,
        mapping: &HistoryMapping,
        unread: [&mut Leftovers<'_>; 2],
        fields: &mut Fields<'static>,
    ) -> Result<(), String> {
        if unread.iter().all(|fields| fields.is_empty()) {
            return Ok(());
        }
        let function = fields.function.as_deref().unwrap_or_default();
        let has_call = matches!(fields.kind, None | Some(Kind::Invoke));
        let has_result = fields.kind.or(fields.status).is_none_or(|kind| kind == Kind::Ok);
        let is_list = is_among(function, LISTS);
        let is_range = has_range(function);
        let is_multi = is_among(function, MULTI_GETS) || is_among(function, MULTI_DELETES);
        if function == "txn" {
            let result = if fields.value.is_some() { &mut fields.value } else { &mut fields.output };
            remove(mapping, unread, |name, version| {
                let steps = || with_commit_version(result.as_ref().unwrap_or(&Value::Nil), version);
                let is_version = is_among(name, COMMIT_VERSION);
                let steps = (is_version && has_result).then(steps).flatten();
                steps.map(|steps| *result = Some(steps)).is_some() || is_version && version.is_nil()
            });
            return Ok(());
        }
        if !is_range && !is_multi {
            return Ok(());
        }
        let process = fields.process.as_deref().unwrap_or_default().to_owned();
        let repeated = self.called.remove(&process).filter(|_| !has_call).unwrap_or_default();
        let mut lacks_result = is_list && has_result && fields.result().is_none();
        let input = if fields.kind.is_some() && fields.value.is_some() { &mut fields.value } else { &mut fields.input };
        let is_free = input.as_ref().is_none_or(|input| input.is_nil() || is_range && input.as_str().is_some());
        let (mut taken, mut other_list) = (Vec::<(String, Value)>::new(), None);
        remove(mapping, unread, |name, value| {
            if lacks_result && value.as_list().is_some() {
                lacks_result = !is_among(name, KEYS);
                fields.output = (!lacks_result).then(|| value.clone());
                other_list = Some(name.to_owned());
                return !lacks_result;
            }
            let names = if is_range { &SELECTORS[..] } else { &[KEYS] };
            let Some(own) = names.iter().find(|names| is_among(name, names)).map(|names| names[0]) else {
                return false;
            };
            let is_new = has_call && is_free && taken.iter().all(|(other, _)| other != own);
            let is_new = is_new && (own != "prefix" || input.as_ref().is_none_or(Value::is_nil));
            taken.extend(is_new.then(|| (own.to_owned(), value.clone())));
            is_new || repeated.iter().any(|(other, called)| other == own && called == value)
        });
        if let Some(name) = other_list.filter(|_| lacks_result) {
            return Err(format!("expected `output`, found `{name}`; [history] in causet.toml says what a field means"));
        }
        if let Some((_, first)) = taken.first() {
            let prefix = input.take().filter(|input| !input.is_nil()).map(|prefix| (Value::str("prefix"), prefix));
            let selectors = taken.iter().map(|(name, value)| (Value::str(name), value.clone())).chain(prefix);
            *input = Some(if is_range { Value::map(selectors) } else { first.clone() });
            self.called.extend((fields.kind == Some(Kind::Invoke)).then_some((process, taken)));
        }
        Ok(())
    }
}
