//! What each role makes of the input, the output and the outcome of one record.

use super::cells::is_zero;
use super::evidence::last_name;
use super::infer::is_among;
use super::kind::Kind;
use super::refusal::Refusal;
use super::says::Fields;
use crate::options::history::{HistoryMapping, Meaning, Role};
use crate::text::names::{fields, plain_name, word};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{CONDITION, IF_NONE_MATCH, OUTPUT, VALUE, VERSION, VERSION_BESIDE};
use causet_checkers::vocabulary::is_unset;
use causet_checkers::vocabulary::operations::{
    ATTEMPTS, CONTAINS, DELETES, EXCHANGES, GETS, is_acquire, is_observation, is_put,
};
use causet_checkers::vocabulary::outcomes::{DELETED, is_timeout};
use causet_checkers::vocabulary::resemblance::{demands_absence, tells_presence};

/// A call that was wrapped: its own value, its new name, and the version that it expects.
pub(super) struct Pending {
    pub value: Value,
    pub name: Option<&'static str>,
    pub expected: Option<Value>,
}

/// One record while its roles are applied.
pub(super) struct Operation {
    pub function: String,
    /// The name that its condition gives it.
    pub name: Option<&'static str>,
    /// Whether the record is only a call.
    is_invocation: bool,
    pub has_call: bool,
    pub has_return: bool,
    pub input: Option<Value>,
    pub output: Option<Value>,
    /// Whether its input has a condition or a token.
    pub is_guarded: bool,
    /// The version that it expects.
    pub expected: Option<Value>,
    is_refused: bool,
    has_version: bool,
    /// Whether it is a read with a version, and without any word of a value.
    lacks_value: bool,
    /// Whether it says something about its key that no model checks in this operation.
    says_more: bool,
    is_dry: bool,
    /// The output that a refusal or a version has replaced.
    dropped: Option<Value>,
    outcome: Option<Kind>,
}

/// The model tells by this name whether versions may be counted, or need not even grow.
fn version_name(path: &str, role: Role) -> &'static str {
    let name = last_name(path);
    let names = match () {
        () if name.contains("etag") || name == "ifmatch" => ["etag", "if-match"],
        () if name.contains("version") && !name.contains("resource") => ["version", "if-version"],
        () => ["revision", "if-revision"],
    };
    names[usize::from(role == Role::IfVersion)]
}

fn record_of(parts: [(&str, Option<Value>); 2]) -> Value {
    Value::map(parts.into_iter().filter_map(|(name, part)| Some((Value::str(name), part?))))
}

pub(super) fn truth(value: &Value) -> Option<bool> {
    value.as_bool().or_else(|| [false, true].get(usize::try_from(value.as_int()?).ok()?).copied())
}

/// The word with which a store says that a delete has found its key.
pub(super) fn says_deleted(value: &Value) -> bool {
    value.as_str().is_some_and(|text| DELETED.contains(&&*plain_name(text)))
}

impl Operation {
    /// `pending` is the call of a return.
    pub(super) fn of(fields: &Fields<'_>, pending: Option<Pending>) -> Self {
        let (pending, name, expected) =
            pending.map_or((None, None, None), |call| (Some(call.value), call.name, call.expected));
        let has_call = matches!(fields.kind, None | Some(Kind::Invoke));
        let has_return = matches!(fields.kind.or(fields.status), None | Some(Kind::Ok));
        let either = |own: &Option<Value>| fields.value.clone().or_else(|| own.clone());
        Self {
            function: plain_name(fields.function.as_deref().unwrap_or_default()),
            name,
            is_invocation: fields.kind == Some(Kind::Invoke),
            has_call,
            has_return,
            input: either(&fields.input).filter(|_| has_call),
            // A return may repeat the value of its call.
            output: either(&fields.output).filter(|output| has_return && Some(output) != pending.as_ref()),
            is_guarded: pending.is_some(),
            expected,
            is_refused: false,
            has_version: false,
            lacks_value: false,
            says_more: false,
            is_dry: false,
            dropped: None,
            outcome: None,
        }
    }

    /// Refuses a version that the model would read although no role has shifted it.
    pub(super) fn check_shifted(&self, mapping: &HistoryMapping) -> Result<(), String> {
        let sides = [(&self.input, self.is_guarded, CONDITION), (&self.output, self.has_version, VERSION)];
        let mut unshifted = sides.into_iter().filter(|(_, has_role, _)| !has_role && mapping.counts_from_zero());
        match unshifted.find_map(|(side, _, names)| fields(side.as_ref()?).find(|(name, _)| is_among(name, names))) {
            Some((name, _)) => Err(format!("with `first-version = 0`, the path of `{name}` needs an entry in `roles`")),
            None => Ok(()),
        }
    }

    /// Gives the record the name, the output and the outcome. `output` is the recorded one.
    pub(super) fn write(mut self, output: Option<&Value>, fields: &mut Fields<'static>) {
        // `put_if_match` is a `put` now. A return that lacks the condition has the name of its call.
        if self.is_guarded && is_put(&self.function) && !matches!(&*self.function, "put" | "write") {
            fields.function = Some("put".into());
        }
        if let Some(name) = self.name {
            fields.function = Some(name.into());
            self.output = self.output.filter(|output| !output.is_nil()).or(Some(true.into()));
        }
        if self.has_return && (self.output.as_ref() != output || self.is_guarded) {
            (fields.output, fields.value) = (self.output, None);
        }
        let outcome = self.outcome.filter(|outcome| self.has_return || *outcome == Kind::Info);
        if let Some(outcome) = (self.is_dry && !self.is_invocation).then_some(Kind::Fail).or(outcome) {
            *(if fields.kind.is_some() { &mut fields.kind } else { &mut fields.status }) = Some(outcome);
        }
    }

    /// Advice, if the model would not see what the record says of the value. `input` is the recorded one.
    pub(super) fn doubt(&self, input: Option<&Value>, mapping: &HistoryMapping) -> Option<&'static str> {
        if self.says_more && self.outcome != Some(Kind::Info) && !self.is_dry {
            return Some(
                "# without a role for its condition, the model checks neither a refusal nor whether the key was there",
            );
        }
        if self.lacks_value && !self.is_refused {
            return Some("# a read has a version but no value; ignore that only if it found no key");
        }
        let is_outcome =
            |word: String| mapping.meaning(&word).is_some() || Refusal::of(&word).or(Refusal::of_code(&word)).is_some();
        let is_data =
            |output: &Value| !is_zero(output) && Some(output) != input && !word(output).is_some_and(is_outcome);
        let advice = "# the model does not check what a change returns beside a refusal or a version";
        self.dropped.as_ref().is_some_and(is_data).then_some(advice)
    }

    /// An outcome that any field calls unknown stays so.
    fn fail(&mut self) {
        self.outcome.get_or_insert(Kind::Fail);
    }

    fn answer_false(&mut self) {
        let recorded = self.output.replace(false.into()).filter(|_| !self.has_version);
        self.dropped = self.dropped.take().or(recorded);
        self.is_refused = true;
    }

    pub(super) fn is_plain_delete(&self) -> bool {
        DELETES.contains(&&*self.function) && !self.is_guarded
    }

    /// What a field with a stated role is in this record; `None` if it is still unread. One field may have the expected version
    /// in calls and the new one in returns.
    pub(super) fn role_here(
        &self,
        role: Role,
        (path, value): (&str, &Value),
        mapping: &HistoryMapping,
    ) -> Option<Role> {
        let shifted = mapping.shifted_version(role, value);
        let value = shifted.as_ref().unwrap_or(value);
        let is_new = !self.has_call
            && (!is_unset(value) || self.is_first_version(value))
            && self.expected.as_ref() != Some(value);
        match role {
            Role::Version if self.is_invocation && !is_observation(&self.function) && !is_unset(value) => None,
            Role::IfVersion if is_new && VERSION_BESIDE.contains(&&*last_name(path)) => Some(Role::Version),
            _ => Some(role),
        }
    }

    /// Whether a value would show, as the result, that versions begin at 0. The model then doubts its own violations.
    fn is_first_version(&self, value: &Value) -> bool {
        *value == Value::Int(0) && is_put(&self.function)
    }

    fn guard(&mut self, name: &str, condition: &Value) {
        self.expected = Some(condition.clone());
        let value = self.input.take().filter(|_| !DELETES.contains(&&*self.function));
        (self.input, self.is_guarded) = (Some(record_of([(name, Some(condition.clone())), ("value", value)])), true);
    }

    pub(super) fn refuse(&mut self, refusal: Refusal) {
        let function = &*self.function;
        let is_condition = |name: &str| is_among(name, CONDITION) || is_among(name, IF_NONE_MATCH);
        let has_condition =
            self.input.iter().flat_map(fields).any(|(name, value)| is_condition(name) && !value.is_nil());

        self.is_refused = true;
        match refusal {
            Refusal::NoKey if GETS.contains(&function) => self.output = Some(Value::Nil),
            Refusal::NoKey if self.is_guarded => {
                self.output = Some(record_of([("found", Some(false.into())), ("", None)]));
            }
            Refusal::NoKey if DELETES.contains(&function) => self.output = Some(false.into()),
            _ if self.is_guarded || has_condition || ATTEMPTS.contains(&function) => self.answer_false(),
            _ => {
                self.says_more = true;
                self.fail();
            }
        }
    }

    /// Applies a role. Returns false if the value does not fit it, so that the field is still unread.
    ///
    /// `unknown` overrides `fail`, because a recorder may call every timeout a failure. `applied` says nothing of a read: in a
    /// struct for all operations, it is false for each.
    pub(super) fn take(
        &mut self,
        role: Role,
        (path, value): (&str, &Value),
        (mapping, is_stated): (&HistoryMapping, bool),
    ) -> bool {
        let (name, is_read) = (version_name(path, role), is_observation(&self.function));
        let flag = truth(value).or((role == Role::Found && says_deleted(value)).then_some(true));
        // The field may be the output or a part of it, which says only how a change ended.
        let is_output = |output: &Value| output == value || fields(output).any(|(_, part)| std::ptr::eq(part, value));
        let is_in_output = path.split('.').next().is_some_and(|root| is_among(root, OUTPUT) || is_among(root, VALUE));
        if is_stated && is_in_output && self.output.as_ref().is_some_and(is_output) {
            if is_read && !path.contains('.') {
                return true;
            }
            self.output = self.output.take().filter(|_| is_read);
        }
        let shifted = mapping.shifted_version(role, value);
        let value = shifted.as_ref().unwrap_or(value);
        match role {
            Role::Prefix | Role::From | Role::After | Role::To | Role::Limit | Role::Reverse => return false,
            Role::IfVersion | Role::IfValue | Role::IfAbsent if is_read => return is_stated || is_unset(value),
            // A return may repeat the condition of its call.
            Role::IfVersion | Role::IfValue | Role::IfAbsent if !self.has_call => {
                return self.is_guarded || !self.has_return || is_unset(value) || flag == Some(false);
            }
            Role::IfVersion if value.as_str() == Some("") => {}
            Role::IfAbsent if self.implies(word(value).and_then(|word| mapping.own_meaning(&word))) => {}
            // The models know one condition and one version.
            Role::IfVersion | Role::IfValue | Role::IfAbsent if self.is_guarded => {
                return is_unset(value) || flag == Some(false);
            }
            Role::IfVersion if value.is_nil() => self.guard(name, &Value::Int(0)),
            Role::IfVersion => self.guard(name, value),
            Role::IfValue if DELETES.contains(&&*self.function) || self.function == "compareanddelete" => {
                (self.input, self.is_guarded, self.name) = (Some(value.clone()), true, Some("compare-and-delete"));
            }
            Role::IfValue => {
                let pair = Value::list([value.clone(), self.input.take().unwrap_or_default()]);
                (self.input, self.is_guarded, self.name) = (Some(pair), true, Some("cas"));
            }
            Role::IfAbsent => return self.take_if_absent(path, value, mapping),
            Role::Token if is_acquire(&self.function) => {
                if self.has_return && !is_unset(value) && self.output != Some(false.into()) {
                    self.output = Some(value.clone());
                }
            }
            Role::Token if is_read || !self.has_call => {}
            Role::Token if is_put(&self.function) => self.guard("token", value),
            Role::Token => (self.input, self.is_guarded) = (Some(value.clone()), true),
            Role::Unknown if is_stated && !self.is_invocation && flag == Some(true) => self.outcome = Some(Kind::Info),
            Role::DryRun => return is_read || self.take_dry_run(value),
            _ if !self.has_return => {}
            Role::Unknown | Role::Applied | Role::Refused | Role::Found if flag.is_none() => return false,
            Role::Unknown => self.outcome = self.outcome.or((flag == Some(true)).then_some(Kind::Info)),
            Role::Outcome => return self.take_outcome(value, (mapping, is_stated)),
            Role::Refused if is_read && flag == Some(true) => self.fail(),
            Role::Applied | Role::Refused if is_read => {}
            Role::Applied | Role::Refused => self.take_applied(path, flag == Some(role == Role::Applied)),
            _ if self.is_refused => {}
            Role::Found => {
                self.says_more |= is_stated && is_put(&self.function) && !self.is_guarded;
                return self.take_found(flag == Some(true)) || is_stated;
            }
            Role::Version if self.has_version => return is_unset(value),
            // A struct has 0 in the fields that it does not use.
            Role::Version => self.take_version(name, value, is_stated || !path.contains('.')),
        }
        true
    }

    /// A word does not fit, because it may say the opposite, as `none` does.
    fn take_dry_run(&mut self, value: &Value) -> bool {
        self.is_dry |= truth(value) == Some(true) || value.as_list().is_some_and(|items| !items.is_empty());
        self.is_dry || is_zero(value) || value.as_list().is_some()
    }

    fn take_version(&mut self, name: &str, version: &Value, may_be_zero: bool) {
        let is_read = is_observation(&self.function);
        let is_missing = is_unset(version) && !(may_be_zero && self.is_first_version(version));
        self.dropped = self.output.clone().filter(|output| !is_read && output != version);
        self.lacks_value = is_read && !is_missing && self.output.is_none();
        self.output = match self.output.take() {
            absent @ (None | Some(Value::Nil)) if is_read => absent,
            Some(value) if is_read && is_missing && is_unset(&value) => Some(Value::Nil),
            output if !is_read && (is_missing || output == Some(false.into())) => output,
            value => Some(record_of([("value", value.filter(|_| is_read)), (name, Some(version.clone()))])),
        };
        self.has_version = true;
    }

    /// Whether the expected version already demands what a word does.
    fn implies(&self, word: Option<Meaning>) -> bool {
        matches!(
            (word, &self.expected),
            (Some(Meaning::IfAbsent), Some(Value::Int(0))) | (Some(Meaning::IfPresent), Some(Value::Int(1..)))
        )
    }

    fn take_if_absent(&mut self, path: &str, value: &Value, mapping: &HistoryMapping) -> bool {
        let listed = word(value).and_then(|word| mapping.own_meaning(&word));
        if listed == Some(Meaning::IfPresent) {
            self.guard("if-revision", &Value::str("*"));
            return true;
        }
        let is_demanded = if listed == Some(Meaning::IfAbsent) { Some(true) } else { demands_absence(path, value) };
        if is_demanded == Some(true) {
            self.guard("if-revision", &Value::Int(0));
        }
        is_demanded.is_some()
    }

    fn take_applied(&mut self, path: &str, is_applied: bool) {
        // A delete affects a row exactly if there is one.
        if self.is_plain_delete() && (tells_presence(path) || is_among(path, OUTPUT)) {
            self.take_found(is_applied);
            return;
        }
        let has_result = self.is_guarded || ATTEMPTS.contains(&&*self.function) || is_acquire(&self.function);
        match is_applied {
            false if has_result => self.answer_false(),
            false => self.fail(),
            true if has_result && self.output.as_ref().is_none_or(is_unset) => self.output = Some(true.into()),
            true => {}
        }
    }

    fn take_found(&mut self, is_found: bool) -> bool {
        let (function, found) = (&*self.function, Some(Value::Bool(is_found)));
        if is_observation(function) {
            // A key that is there has a value.
            let is_consistent = !is_found || self.output.as_ref().is_some_and(|output| !output.is_nil());
            let has_value = self.output.as_ref().is_some_and(|output| !is_unset(output));
            self.output = self.output.take().filter(|_| is_found).or(Some(Value::Nil));
            return is_consistent && (is_found || !has_value);
        }
        match function {
            _ if CONTAINS.contains(&function) => self.output = found,
            _ if EXCHANGES.contains(&function) || DELETES.contains(&function) => {
                let value = self.output.take().filter(|value| is_found && !value.is_nil() && value.as_bool().is_none());
                self.output = Some(record_of([("value", value), ("found", found)]));
            }
            _ => return !is_found,
        }
        true
    }

    fn take_outcome(&mut self, value: &Value, (mapping, is_stated): (&HistoryMapping, bool)) -> bool {
        let Some(word) = word(value) else { return is_unset(value) };
        let refusal = Refusal::of(&word).or(Refusal::of_code(&word));
        match (mapping.own_meaning(&word), refusal) {
            (Some(meaning), _) if let Some(refusal) = Refusal::stated(meaning) => self.refuse(refusal),
            (None, Some(refusal)) => self.refuse(refusal),
            (None, None) if is_unset(value) || matches!(value, Value::Int(200..300)) => {}
            (None, None) if !is_stated && *value == Value::Bool(false) => {}
            (None, None) if !is_stated && *value == Value::Bool(true) => return false,
            (own, _) => match own.or_else(|| mapping.meaning(&word)).or(is_timeout(&word).then_some(Meaning::Info)) {
                Some(Meaning::Ok) if self.is_plain_delete() && says_deleted(value) => return self.take_found(true),
                Some(Meaning::Ok)
                    if is_stated
                        && ATTEMPTS.contains(&&*self.function)
                        && self.output.is_none()
                        && mapping.words.contains_key(&Meaning::Mismatch) =>
                {
                    self.output = Some(true.into());
                }
                Some(Meaning::Ok | Meaning::Return) => {}
                Some(Meaning::Fail) => self.fail(),
                Some(Meaning::Info) => self.outcome = Some(Kind::Info),
                _ => return false,
            },
        }
        true
    }
}
