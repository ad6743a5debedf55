//! Fields beside the input and the output that state a condition, a version or an outcome. They become part of the operation,
//! in the shapes that the models know. `roles` in [history] names them; usual names need no entry.

use super::cells::brief;
use super::evidence::{Evidence, last_name};
use super::kind::Kind;
use super::operation::{Operation, Pending, says_deleted, truth};
use super::refusal::Refusal;
use super::says::Fields;
use crate::options::history::{HistoryMapping, Meaning, Role};
use crate::text::names::{field, fields, leaves, same_name};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{
    APPLIED_BESIDE, CONDITION, ERROR_PART, FOUND_BESIDE, IF_ABSENT, TOKEN_BESIDE, UNKNOWN, VERSION_BESIDE,
};
use causet_checkers::vocabulary::operations::{ATTEMPTS, DELETES, GETS, is_acquire, is_observation, is_put};
use causet_checkers::vocabulary::resemblance::tells_presence;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// The fields of a record that nothing has read, by their paths.
pub(super) type Leftovers<'r> = Vec<(String, &'r Value)>;

/// A call with flags about its outcome, such as `dryRun`. They count for a return that lacks them.
#[derive(Default)]
struct Announced {
    function: String,
    flags: Vec<(Role, String, Value)>,
}

pub(super) struct Roles {
    /// `None` if only the roles of the mapping count.
    evidence: Option<Evidence>,
    /// The path of the struct that has the name of the operation, with its dot.
    request: Option<String>,
    /// By process.
    wrapped: HashMap<String, Pending>,
    announced: BTreeMap<String, Announced>,
    /// Whether a role has said that a read found nothing, so that an empty text is a value.
    pub(super) shows_absence: bool,
    /// The roles that were inferred and used.
    pub(super) inferred: BTreeMap<String, Role>,
}

/// The fields that `roles` names. Separators usually do not count, but `rev` and `_rev` are two fields if both have a role.
fn stated_fields<'r>(
    mapping: &'r HistoryMapping,
    record: &'r Value,
    is_put: bool,
) -> impl Iterator<Item = (Role, (&'r str, &'r Value))> {
    let has_twin = |path: &str| mapping.roles.keys().any(|other| other != path && same_name(other, path));
    let is_exact = |path: &str| leaves(fields(record)).iter().any(|(own, _)| own == path);
    let roles = mapping.roles.iter().filter(|(_, role)| !Role::SELECTORS.contains(role));
    static NULL: Value = Value::Nil;
    let lacking = move |role: Role| {
        (role == Role::IfVersion && is_put && mapping.own_meaning("missing") == Some(Meaning::IfAbsent))
            .then_some(&NULL)
    };
    let found =
        roles.filter_map(move |(path, role)| Some((*role, (&**path, field(record, path).or_else(|| lacking(*role))?))));
    found.filter(move |(_, (path, _))| !has_twin(path) || is_exact(path))
}

fn expected(role: Role) -> &'static str {
    match role {
        Role::Outcome => "one of the outcomes in [history.words]",
        Role::IfVersion | Role::IfValue => "the only condition of the call",
        Role::IfAbsent => {
            "the only condition of the call: true, false, a word such as `NX` or `upsert`, or one in `words.if-absent` or `words.if-present`"
        }
        Role::Version => "the only version",
        _ => "true or false",
    }
}

impl Roles {
    pub(super) fn new(mapping: &HistoryMapping, evidence: Option<Evidence>) -> Self {
        let request = mapping.name_paths().first().and_then(|path| Some(format!("{}.", path.rsplit_once('.')?.0)));
        Self {
            evidence,
            request,
            wrapped: HashMap::default(),
            announced: BTreeMap::new(),
            shows_absence: false,
            inferred: BTreeMap::new(),
        }
    }

    /// The role that a field has by its name, in this operation.
    fn usual(&self, path: &str, value: &Value, op: &Operation) -> Option<Role> {
        let evidence = self.evidence.as_ref()?;
        let (name, function) = (&*last_name(path), &*op.function);
        let is_nested = path.contains('.');
        // Porcupine's events have the request and the response in one field.
        let is_request = self.request.as_ref().is_some_and(|root| path.starts_with(root)) && op.has_call;
        let is_change = is_put(function) || DELETES.contains(&function) || function == "cas";
        let has_versions = (is_change || GETS.contains(&function)) && !evidence.has_appends && !evidence.has_leases;
        let is_flag = value.as_bool().is_some() && op.has_return && !is_request;
        Some(match name {
            _ if has_versions && is_change && CONDITION.contains(&name) => Role::IfVersion,
            _ if has_versions && is_nested && evidence.has_struct_versions && VERSION_BESIDE.contains(&name) => {
                if is_request {
                    Role::IfVersion
                } else {
                    Role::Version
                }
            }
            _ if has_versions && !is_nested && op.has_return && evidence.result_versions.contains(&name) => {
                Role::Version
            }
            _ if IF_ABSENT.contains(&name) && has_versions && value.as_bool().is_some() => Role::IfAbsent,
            "ifnonematch" if has_versions && is_change && value.as_str() == Some("*") => Role::IfAbsent,
            _ if TOKEN_BESIDE.contains(&name) && evidence.has_leases && value.as_int().is_some() => Role::Token,
            _ if UNKNOWN.contains(&name) && is_flag => Role::Unknown,
            _ if FOUND_BESIDE.contains(&name) && is_flag && !is_put(function) && !(op.is_guarded && is_nested) => {
                Role::Found
            }
            "ok" if is_flag && is_nested && matches!(function, "load" | "loadanddelete") => Role::Found,
            _ if APPLIED_BESIDE.contains(&name)
                && is_flag
                && (op.is_guarded || ATTEMPTS.contains(&function) || evidence.has_leases && is_acquire(function)) =>
            {
                Role::Applied
            }
            // The model tries what this means. 0 or false may also say that the delete failed.
            _ if op.is_plain_delete()
                && evidence.has_puts
                && op.has_return
                && !is_request
                && op.output.as_ref().is_none_or(Value::is_nil)
                && (truth(value) == Some(true) && tells_presence(path) || says_deleted(value)) =>
            {
                Role::Found
            }
            _ if ERROR_PART.contains(&name) && is_nested && op.has_return && !is_request => Role::Outcome,
            _ => return None,
        })
    }

    #[inline]
    pub(super) fn has_wrapped(&self, process: &str) -> bool {
        !self.wrapped.is_empty() && self.wrapped.contains_key(process)
            || !self.announced.is_empty() && self.announced.contains_key(process)
    }

    /// The roles that were inferred, in words.
    pub(super) fn assumption(&self) -> Option<String> {
        let said: Vec<String> =
            self.inferred.iter().map(|(path, role)| format!("`{path}` is {}", role.meaning())).collect();
        (!said.is_empty()).then(|| format!("{}; `roles` or `ignore` in [history] changes that", said.join(", ")))
    }

    /// Keeps the flags among the fields of a call for its return.
    fn announce(&mut self, call: &Fields<'_>, stated: &[(Role, (&str, &Value))]) {
        let flags = stated
            .iter()
            .filter(|(role, _)| matches!(role, Role::Applied | Role::Refused | Role::Unknown | Role::DryRun));
        let flags: Vec<_> = flags.map(|&(role, (path, value))| (role, path.to_owned(), value.clone())).collect();
        if call.kind == Some(Kind::Invoke) && !flags.is_empty() {
            let [process, function] =
                [&call.process, &call.function].map(|it| it.as_deref().unwrap_or_default().to_owned());
            self.announced.insert(process, Announced { function, flags });
        }
    }

    /// Process and function of such calls that have not returned.
    pub(super) fn announced(&self) -> Vec<[String; 2]> {
        self.announced.iter().map(|(process, call)| [process.clone(), call.function.clone()]).collect()
    }

    /// Makes the fields that have a role part of the operation, and removes them from `leftovers`. Returns advice if they
    /// leave its output unread or in doubt.
    pub(super) fn apply(
        &mut self,
        (mapping, record): (&HistoryMapping, &Value),
        refusal: Option<Refusal>,
        leftovers: &mut Leftovers<'_>,
        fields: &mut Fields<'static>,
    ) -> Result<Option<&'static str>, String> {
        let is_awaited = !self.wrapped.is_empty() || !self.announced.is_empty();
        if leftovers.is_empty() && refusal.is_none() && mapping.roles.is_empty() && !is_awaited {
            return Ok(None);
        }
        let process = fields.process.as_deref().unwrap_or_default().to_owned();
        let pending = self.wrapped.remove(&process).filter(|_| fields.kind.is_some_and(|kind| kind != Kind::Invoke));
        let mut op = Operation::of(fields, pending);
        let (input, output) = (op.input.clone(), op.output.clone());
        let announced = self.announced.remove(&process).filter(|_| !op.has_call).unwrap_or_default().flags;
        let null_counts = mapping.null_demands_absence() && !DELETES.contains(&&*op.function);
        let takes_null = |role: &Role| matches!(role, Role::IfValue | Role::IfVersion) && null_counts;
        let stated = stated_fields(mapping, record, is_put(&op.function))
            .filter(|(role, (_, value))| !value.is_nil() || takes_null(role));
        let mut stated: Vec<(Role, (&str, &Value))> =
            stated.filter_map(|(role, field)| Some((op.role_here(role, field, mapping)?, field))).collect();
        // Only the call decides on a dry run: a struct has false in its return.
        let lacking = announced
            .iter()
            .filter(|(role, path, _)| *role == Role::DryRun || field(record, path).is_none_or(Value::is_nil));
        // A call can't know that its condition will fail.
        let of_call =
            |role: Role| if role == Role::Refused && !is_observation(&op.function) { Role::DryRun } else { role };
        stated.extend(lacking.map(|(role, path, value)| (of_call(*role), (&**path, value))));
        leftovers.retain(|(_, value)| !stated.iter().any(|(_, (_, own))| std::ptr::eq(*own, *value)));
        // A role may depend on those before it: `ok` is the result only of a change with a condition.
        let has_roles =
            !stated.is_empty() || leftovers.iter().any(|(path, value)| self.usual(path, value, &op).is_some());
        for role in Role::ALL.into_iter().filter(|_| has_roles) {
            for &(_, (path, value)) in stated.iter().filter(|(own, _)| *own == role) {
                if !op.take(role, (path, value), (mapping, true)) {
                    return Err(format!("expected {} as `{path}`, found {}", expected(role), brief(value)));
                }
            }
            leftovers.retain(|(path, value)| {
                let is_taken =
                    self.usual(path, value, &op) == Some(role) && op.take(role, (path, value), (mapping, false));
                if is_taken && !self.inferred.contains_key(path) {
                    self.inferred.insert(path.clone(), role);
                }
                !is_taken
            });
        }
        op.check_shifted(mapping)?;
        refusal.into_iter().for_each(|refusal| op.refuse(refusal));
        let null_refuses = self.evidence.as_ref().is_some_and(|evidence| evidence.puts_say_ok) && is_put(&op.function);
        if null_refuses && op.is_guarded && op.output == Some(Value::Nil) && output == op.output {
            op.refuse(Refusal::Mismatch);
        }
        let doubt = op.doubt(input.as_ref(), mapping);
        self.shows_absence |= op.output != output && op.output == Some(Value::Nil) && is_observation(&op.function);
        if op.input != input {
            let pending = Pending { value: input.unwrap_or_default(), name: op.name, expected: op.expected.take() };
            self.wrapped.extend((fields.kind == Some(Kind::Invoke)).then_some((process, pending)));
            (fields.input, fields.value) = (op.input.take(), None);
        }
        op.write(output.as_ref(), fields);
        self.announce(fields, &stated);
        Ok(doubt)
    }
}
