//! Turns records with any names into events or complete operations, as a [`HistoryMapping`] says.

use super::advice::{self, FIRST_VERSION, Guess, quoted};
use super::cells::{at, brief, is_error, is_zero, name_of, process_of, text, value_at};
use super::clock::Clock;
use super::columns::Columns;
use super::evidence::Evidence;
use super::infer;
use super::infer::Inferred;
use super::kind::Kind;
use super::pending::PendingCalls;
use super::recorders;
use super::refusal::Refusal;
use super::roles::{Leftovers, Roles};
use super::says::{Fields, Says};
use super::selectors::Selectors;
use super::unused::{Further, Unused};
use super::values;
use crate::options::history::{HistoryMapping, Meaning, OneOrMore, OperationMapping, Role};
use crate::stream::at::At;
use crate::text::names::{covers, field, fields, plain_name, same_name, word};
use crate::{KeyMode, Reading, Source};
use causet_checkers::history::{HistoryBuilder, MarkedFault, Value};
use causet_checkers::vocabulary::fields::ERROR;
use causet_checkers::vocabulary::operations::{
    COLLECTIONS, DELETES, SYNONYMS, has_no_result, is_acquire, is_observation, null_is_answer,
};
use causet_checkers::vocabulary::outcomes::{FAIL, NOT_OK, is_timeout};
use causet_report::outcome::Skip;
use std::collections::BTreeMap;

/// The process of a history without processes that is merged with others, which gives it the name of its file.
pub const UNNAMED: &str = "client";

pub(super) struct Mapper {
    inferred: Inferred,
    /// Whether values are `[key, value]`.
    pub(super) has_tuples: bool,
    merges: bool,
    is_literal: bool,
    pub(super) pending: PendingCalls,
    /// By function: the first record that only the default of `process` has given to the nemesis.
    markers: BTreeMap<String, At>,
    /// Whether a recorder of causet has written the file.
    is_of_recorder: bool,
    /// Those that it has marked.
    faults: Vec<MarkedFault>,
    pub(super) clock: Clock,
    /// Whether the records are events in JSON.
    pub(super) has_json_events: bool,
    /// The first word of an unknown outcome that the recorder may mean as a failure.
    doubtful: Option<String>,
    reads_empty_text: bool,
    roles: Roles,
    /// Those of all operations. The mapping has the roles of the present record.
    general_roles: BTreeMap<String, Role>,
    selectors: Selectors,
    /// The conditions that some records lack. Null in the others may then demand an absent key.
    optional_conditions: Vec<String>,
    pub(super) unused: Unused,
}

/// What a status of HTTP says, if all servers agree on it. After an error of the server, a change may have happened.
pub(super) fn meaning_of_code(status: &str) -> Option<Meaning> {
    match status.parse::<u16>().ok()? {
        200 | 201 | 204 => Some(Meaning::Ok),
        408 | 500..600 => Some(Meaning::Info),
        _ => None,
    }
}

/// Whether a word for a failure or an error leaves open if its operation happened, and the mapping does not say so either.
pub(super) fn is_vague(mapping: &HistoryMapping, word: &str) -> bool {
    mapping.own_meaning(word).is_none() && NOT_OK.iter().chain(&FAIL[1..]).any(|vague| same_name(vague, word))
}

/// The `word` that a status is, or the one that it stands for as a flag.
pub(super) fn status_word(mapping: &HistoryMapping, status: &Value, word: String) -> String {
    let path = mapping.status.as_ref().filter(|_| mapping.own_meaning(&word).is_none());
    path.and_then(|path| infer::flag(path, status)).map_or(word, str::to_owned)
}

/// Whether the model lets an operation return `false` at any time.
pub(super) fn may_be_busy(function: &str) -> bool {
    let name = plain_name(function);
    is_acquire(&name) || COLLECTIONS[0].contains(&&*name)
}

/// Whether an output may say how its operation ended: that of a change without a result, or one in a field that may hold both.
pub(super) fn may_return_outcome(mapping: &HistoryMapping, function: &str) -> bool {
    matches!(&mapping.output, Some(OneOrMore::One(path)) if path.eq_ignore_ascii_case("result"))
        || has_no_result(function)
}

impl Mapper {
    pub(super) fn new(source: &Source, sample: &[Value], keys: KeyMode) -> Self {
        let options = source.options();
        let is_of_recorder = recorders::has_written(sample);
        let mut ignored = options.ignored_fields.clone();
        if is_of_recorder {
            ignored.extend(recorders::LABELS.map(str::to_owned));
        }

        let inferred = infer::infer(&options.mapping, &ignored, sample);
        let has_tuples = keys == KeyMode::Tuple || keys == KeyMode::Auto && shows_tuples(&inferred.mapping, sample);
        let mut unused = Unused::new(&inferred.mapping, &options.mapping, inferred.has_structs);
        for (path, line) in &inferred.guesses {
            unused.inventory.guess(At::START, (path, &Value::Nil), Guess::Setting(line.clone()));
        }
        let is_optional = |path: &&String| sample.iter().any(|record| field(record, path).is_none());
        let conditions =
            inferred.mapping.roles.iter().filter(|(_, role)| matches!(role, Role::IfValue | Role::IfVersion));
        let optional_conditions = conditions.map(|(path, _)| path).filter(is_optional).cloned().collect();
        let (merges, is_literal) = (options.merges, options.is_literal);
        let evidence = (!is_literal && !has_tuples).then(|| Evidence::of(&inferred.mapping, sample));
        let roles = Roles::new(&inferred.mapping, evidence);
        let clock = Clock::new(&inferred.mapping, &options.mapping, sample);
        Self {
            general_roles: inferred.mapping.roles.clone(),
            inferred,
            has_tuples,
            merges,
            is_literal,
            pending: PendingCalls::default(),
            markers: BTreeMap::new(),
            is_of_recorder,
            faults: Vec::new(),
            clock,
            has_json_events: false,
            doubtful: None,
            reads_empty_text: false,
            roles,
            selectors: Selectors::default(),
            optional_conditions,
            unused,
        }
    }

    /// The roles of the fields in records that need no mapper.
    pub(super) fn columns(&self, sample: &[Value]) -> Option<Columns> {
        Columns::resolve(&self.inferred, &self.clock, sample).filter(|_| !self.is_literal)
    }

    /// Whether each record has the fields of all operations, with zeros in those that it does not use.
    pub(super) fn has_structs(&self) -> bool {
        self.inferred.has_structs
    }

    /// `events` has the calls so far.
    pub(super) fn says(
        &mut self,
        at_record: At,
        record: &Value,
        events: &HistoryBuilder,
    ) -> Result<Says<'static>, String> {
        let mapping = &self.inferred.mapping;
        let process = process_of(mapping, record)?;
        if matches!(process.as_deref(), Some("nemesis" | ":nemesis")) {
            let is_default = mapping.process_paths().iter().any(|path| at(record, Some(path), "process").is_none());
            if let Some(name) = name_of(mapping, record).ok().flatten().filter(|_| is_default) {
                self.markers.entry(mapping.function(&name).to_owned()).or_insert(at_record);
            }
            if self.is_of_recorder {
                self.faults.push(recorders::fault(record)?);
            }
            return Ok(Says::Nemesis);
        }
        let name = name_of(mapping, record)?;
        let is_complete = at(record, mapping.call.as_ref(), "call").is_some() || mapping.counts_back();
        let kind = self.kind(record, is_complete)?;
        let refusal = self.refusal(record, kind);
        let outcome = match refusal {
            _ if kind == Some(Meaning::Invoke) => None,
            Some(_) => Some(Kind::Ok),
            None => self.outcome(at_record, record, kind)?,
        };
        let is_return = kind.is_some_and(|kind| kind != Meaning::Invoke);
        let name = name.filter(|_| !(is_return && has_output_in_place_of_name(&self.inferred.mapping)));
        let name = name.or_else(|| self.name_of_flat_call(process.as_deref()?, kind?, events));
        let (process, name) = self.pair((at_record, record), kind, process, name)?;
        let kind = kind.map(|kind| if kind == Meaning::Invoke { Kind::Invoke } else { outcome.unwrap_or(Kind::Ok) });
        let mut fields = Fields {
            process: Some(process.into()),
            kind,
            status: outcome.filter(|_| is_complete),
            ..Fields::default()
        };
        self.reads_empty_text |= values::read(&self.inferred, self.is_literal, (record, &name), &mut fields)?;
        let HistoryMapping { roles, roles_in, .. } = &mut self.inferred.mapping;
        if !roles_in.is_empty() {
            roles.clone_from(&self.general_roles);
            roles.extend(roles_in.get(&name).cloned().unwrap_or_default());
        }
        let (mapping, Further { mut leftovers, mut others, .. }) =
            (&self.inferred.mapping, self.unused.further(&self.inferred.mapping, (record, &name), &fields));
        if !self.is_literal {
            self.selectors.apply(mapping, [&mut leftovers, &mut others], &mut fields)?;
        }
        // An error beside a status that says `ok`.
        let error = mapping.error.as_ref().and_then(|path| Some((path.clone(), field(record, path)?)));
        leftovers.extend(
            error.filter(|(_, error)| outcome == Some(Kind::Ok) && refusal.is_none() && is_error(mapping, error)),
        );
        // A refusal is an answer that a model of the user's must find among the fields.
        if self.is_literal && refusal.is_some() {
            let paths = [&mapping.error, &mapping.status].into_iter().flatten();
            leftovers.extend(paths.filter_map(|path| Some((path.clone(), field(record, path)?))));
        }
        let refusal = refusal.filter(|_| !self.is_literal);
        if let Some(advice) = self.roles.apply((mapping, record), refusal, &mut leftovers, &mut fields)? {
            let output = format!("{}.output", fields.function.as_deref().unwrap_or_default());
            self.unused.inventory.advise(at_record, &output, || advice.to_owned());
        }
        self.note_renaming(at_record, &name, &fields);
        if outcome.is_none() && kind != Some(Kind::Invoke) && !self.is_literal {
            self.outcome_in_output(at_record, &mut fields);
        }
        self.take_stock(at_record, (record, &name), (&leftovers, &others), &fields);
        self.clock.read(&self.inferred.mapping, record, &mut fields)?;
        self.unused.note(at_record, &leftovers, &fields)?;
        if !self.is_literal {
            self.unused.note_answer(at_record, &name, &leftovers, &fields);
        }
        let says = fields.says()?;
        if self.has_tuples { says.with_tuples() } else { Ok(says) }
    }

    /// A condition makes a `put` or a `cas` of an operation. That is a guess unless its name says that it only stores or deletes.
    fn note_renaming(&mut self, at: At, name: &str, found: &Fields<'_>) {
        let function = self.inferred.mapping.function(name);
        let is_plain = || {
            let mut plain =
                SYNONYMS.into_iter().filter(|names| matches!(names[0], "put" | "cas")).chain([DELETES]).flatten();
            plain.any(|plain| same_name(plain, function))
        };
        if !same_name(found.function.as_deref().unwrap_or_default(), function) && !is_plain() {
            let line = format!("operations.{} = \"put\"  # if it replaces the whole value; or delete", quoted(name));
            self.unused.inventory.advise(at, &format!("{name}.f"), || line);
        }
    }

    /// Notes what is left of a record, and which roles it was the first to be given by a guess.
    fn take_stock(
        &mut self,
        at: At,
        (record, name): (&Value, &str),
        (leftovers, others): (&Leftovers<'_>, &Leftovers<'_>),
        found: &Fields<'_>,
    ) {
        let (inventory, function) = (&mut self.unused.inventory, found.function.as_deref().unwrap_or_default());
        let is_at = |path: &String, value: &Value| field(record, path).is_some_and(|own| std::ptr::eq(own, value));
        let mapping = &self.inferred.mapping;
        let has_role = |value: &Value| mapping.roles.keys().any(|path| is_at(path, value));
        // Without a path, errors are found under their usual names.
        let is_error = |path: &String| self.inferred.mapping.error.is_none() && ERROR.contains(&&**path);
        let has_failed = matches!(found.kind.or(found.status), Some(Kind::Fail | Kind::Info));
        for (path, value) in leftovers.iter().chain(others.iter().filter(|(_, value)| !has_role(value))) {
            // An empty object or list only lacks the parts that the mapping names.
            let is_parent =
                || mapping.paths().chain(mapping.roles.keys()).any(|named| covers(&format!("{path}.*"), named));
            let is_empty = matches!(value, Value::Map(parts) if parts.is_empty())
                || value.is_nil()
                || value.as_list() == Some(&[]);
            if !(is_empty && is_parent() || is_error(path) && (has_failed || is_zero(value))) {
                inventory.note(at, function, (path, value));
            }
        }
        let is_refused =
            matches!(found.kind.or(found.status), None | Some(Kind::Ok)) && found.result() == Some(&Value::Bool(false));
        // In causet's own format, that is the defined meaning; the check names a refusal that has no reason.
        if is_refused && !self.inferred.is_own && !self.is_literal && may_be_busy(function) {
            let advice =
                "# false is not checked: the model may refuse at any time. In a `map`, `put-if-absent` may not";
            inventory.advise(at, &format!("{function}.output"), || advice.to_owned());
        }
        for (path, role) in &self.roles.inferred {
            inventory.guess(at, (path, &Value::Nil), Guess::Role(*role));
        }
        let roles = mapping
            .roles
            .iter()
            .chain(&self.roles.inferred)
            .filter(|_| matches!(found.kind, None | Some(Kind::Invoke)));
        for (path, role) in roles.filter(|(_, role)| matches!(role, Role::IfVersion | Role::IfValue | Role::IfAbsent)) {
            let Some(value) = field(record, path) else { continue };
            if is_observation(function) {
                // No model has a read with a condition, which may ask for an earlier version.
                if mapping.roles.contains_key(path) && !is_zero(value) {
                    let line = || {
                        format!(
                            "roles-in.{}.{} = \"version\"  # if reads return the version in it",
                            quoted(name),
                            quoted(path)
                        )
                    };
                    inventory.advise(at, path, line);
                }
            } else if value.is_nil() && self.optional_conditions.contains(path) && !mapping.null_demands_absence() {
                inventory.advise(at, path, || {
                    "words.if-absent = \"null\"  # if null demands an absent key; if it demands nothing, `ignore`"
                        .to_owned()
                });
            } else if *role == Role::IfVersion && mapping.first_version.is_none() && word(value).as_deref() == Some("0")
            {
                inventory.guess(at, (path, &Value::Int(0)), Guess::Setting(FIRST_VERSION.to_owned()));
            }
        }
    }

    /// Whether the pending call of a process had a role, on which the meaning of its return depends.
    #[inline]
    pub(super) fn awaits_return(&self, process: &str) -> bool {
        self.roles.has_wrapped(process)
    }

    /// Such a return, if it was read by its columns.
    #[cold]
    pub(super) fn flat_return<'a>(&mut self, says: Says<'a>) -> Result<Says<'a>, String> {
        let Says::Event { process, function, kind, key, value, time, .. } = says else { return Ok(says) };
        let mut fields = Fields {
            process: Some(process.into_owned().into()),
            function: Some(function.into_owned().into()),
            kind: Some(kind),
            key,
            value: Some(value).filter(|value| !value.is_nil()),
            time,
            ..Fields::default()
        };
        self.roles.apply((&self.inferred.mapping, &Value::Nil), None, &mut Vec::new(), &mut fields)?;
        let says = fields.says()?;
        if self.has_tuples { says.with_tuples() } else { Ok(says) }
    }

    /// A failure at this time for each pending call that says itself that it has no effect.
    pub(super) fn pending_failures(&mut self, time: Option<i64>) -> Vec<Result<Says<'static>, String>> {
        let pending = self.roles.announced().into_iter().map(|names| {
            let [process, function] = names.map(Into::into);
            self.flat_return(Says::Event {
                process,
                function,
                kind: Kind::Info,
                key: None,
                value: Value::Nil,
                time,
                has_result: false,
            })
        });
        pending.filter(|says| !matches!(says, Ok(Says::Event { kind: Kind::Info, .. }))).collect()
    }

    /// What kind of event a record is; `None` for a complete operation.
    fn kind(&self, record: &Value, is_complete: bool) -> Result<Option<Meaning>, String> {
        let mapping = &self.inferred.mapping;
        let is_taken = mapping.kind.is_none() && mapping.paths().any(|path| path.eq_ignore_ascii_case("type"));
        match (text(record, mapping.kind.as_ref(), "type")?.filter(|_| !is_taken), is_complete) {
            (None, true) => Ok(None),
            (Some(_), true) => Err("expected `type` (an event) or `call` (a complete operation), found both".into()),
            (None, false) => Err(format!(
                "expected `{}` (an event) or `{}` (a complete operation)",
                mapping.kind.as_deref().unwrap_or("type"),
                mapping.call.as_deref().unwrap_or("call")
            )),
            (Some(word), false) => {
                mapping.meaning(&word).filter(|it| *it < Meaning::IfAbsent).map(Some).ok_or_else(|| {
                    format!(
                        "expected invoke, ok, fail or info as `type`, found {word}; [history.words] adds other words"
                    )
                })
            }
        }
    }

    /// The refusal that the status or the error names, if the models know what it shows.
    fn refusal(&self, record: &Value, kind: Option<Meaning>) -> Option<Refusal> {
        let mapping = &self.inferred.mapping;
        let mut paths = [&mapping.status, &mapping.error].into_iter().flatten();
        let of =
            |path: &String| Refusal::in_field(mapping, field(record, path)?, Some(path) == mapping.status.as_ref());
        let has_returned = matches!(kind, None | Some(Meaning::Return | Meaning::Ok));
        let refusal = paths.find_map(of);
        refusal.filter(|_| has_returned)
    }

    /// How an operation ended, if the record says so.
    fn outcome(&mut self, at_record: At, record: &Value, kind: Option<Meaning>) -> Result<Option<Kind>, String> {
        let mapping = &self.inferred.mapping;
        let status = text(record, mapping.status.as_ref(), "status")?;
        let recorded = at(record, mapping.status.as_ref(), "status");
        let status = status.zip(recorded).map(|(word, recorded)| status_word(mapping, recorded, word));
        let error = ERROR.iter().find_map(|own| {
            let error = at(record, mapping.error.as_ref(), own).filter(|it| is_error(mapping, it))?;
            Some((mapping.error.as_deref().unwrap_or(own), error))
        });
        let message = error.and_then(|(_, error)| word(error)).unwrap_or_default();
        let of_type = kind.filter(|kind| *kind != Meaning::Return && (*kind != Meaning::Ok || status.is_none()));
        let (path, said) = match of_type {
            Some(_) => (mapping.kind.as_deref().unwrap_or("type"), text(record, mapping.kind.as_ref(), "type")?),
            None => (mapping.status.as_deref().unwrap_or("status"), status.clone()),
        };
        let is_stated = said.as_ref().is_some_and(|said| mapping.own_meaning(said).is_some());
        let is_one_of =
            |words: &[&str]| !is_stated && said.as_ref().is_some_and(|said| words.contains(&&*plain_name(said)));
        let of_error = error.and_then(|_| mapping.own_meaning(&message));
        let meaning = match &said {
            Some(said) => of_type.or_else(|| mapping.meaning(said)).or_else(|| meaning_of_code(said)),
            None if error.is_some() => of_error.or(Some(Meaning::Info)),
            None => return Ok(None),
        };
        // The error says more than a word that is only usual.
        let meaning = match (meaning, of_error) {
            (Some(Meaning::Fail), Some(Meaning::Info)) if !is_stated => of_error,
            (Some(Meaning::Fail), _) if of_type.is_none() && mapping.words.is_empty() && is_timeout(&message) => {
                Some(Meaning::Info)
            }
            (Some(Meaning::Info), Some(Meaning::Fail)) if is_one_of(NOT_OK) => of_error,
            _ => meaning,
        };
        let is_vague = said.as_ref().is_none_or(|said| is_vague(mapping, said));
        let inventory = &mut self.unused.inventory;
        let guessed = match error.filter(|(path, _)| !inventory.is_excused(path) && (is_vague || !inventory.is_jepsen))
        {
            _ if !matches!(meaning, Some(Meaning::Fail | Meaning::Info)) => None,
            Some(_) if of_error == meaning || meaning == Some(Meaning::Info) && (!is_vague || is_timeout(&message)) => {
                None
            }
            Some(error) => Some(error),
            None => field(record, path).filter(|_| is_vague && said.is_some()).map(|value| (path, value)),
        };
        guessed.into_iter().for_each(|field| inventory.guess(at_record, field, Guess::Outcome));
        if meaning == Some(Meaning::Info) && is_vague && of_error.is_none() {
            self.doubtful.get_or_insert_with(|| match &said {
                Some(said) => format!("the status `{said}`"),
                None => format!("an error such as `{}`", brief(&Value::str(&message)).trim_matches('"')),
            });
        }
        match meaning {
            Some(Meaning::Ok | Meaning::Return) => Ok(Some(Kind::Ok)),
            Some(Meaning::Fail) => Ok(Some(Kind::Fail)),
            Some(Meaning::Info) => Ok(Some(Kind::Info)),
            _ => Err(format!(
                "expected ok, fail or info as `status`, found {}; [history.words] adds other words",
                status.unwrap_or_default()
            )),
        }
    }

    /// Takes a word in the output for the outcome, where it may be one.
    fn outcome_in_output(&mut self, at: At, fields: &mut Fields<'static>) {
        let may_be = may_return_outcome(&self.inferred.mapping, fields.function.as_deref().unwrap_or_default());
        let gave_up = |word: &str| {
            is_timeout(word) && fields.function.as_deref().is_some_and(null_is_answer) && !self.inferred.is_own
        };
        let Some(word) = fields.output.as_ref().and_then(Value::as_str).filter(|word| may_be || gave_up(word)) else {
            return;
        };
        if matches!(self.inferred.mapping.meaning(word), Some(Meaning::Fail | Meaning::Info)) {
            let mapping = &self.inferred.mapping;
            if mapping.own_meaning(word).is_none() {
                self.doubtful.get_or_insert_with(|| format!("the result `{word}`"));
            }
            if mapping.own_meaning(word).is_none() && !is_timeout(word) {
                let path = mapping.output.as_ref().and_then(|paths| paths.all().first()).map_or("output", |path| path);
                self.unused.inventory.guess(at, (path, &Value::str(word)), Guess::Outcome);
            }
            let outcome = if mapping.own_meaning(word) == Some(Meaning::Fail) { Kind::Fail } else { Kind::Info };
            *(if fields.kind.is_some() { &mut fields.kind } else { &mut fields.status }) = Some(outcome);
            fields.output = None;
        }
    }

    /// The name that a return leaves to a call which was read by its columns.
    fn name_of_flat_call(&self, process: &str, kind: Meaning, events: &HistoryBuilder) -> Option<String> {
        let mapping = &self.inferred.mapping;
        let is_flat = kind != Meaning::Invoke && mapping.id.is_none() && !self.pending.has_latest(process);
        let function = events.open_function(process).filter(|_| is_flat)?;
        let is_renamed = |own: &OperationMapping| matches!(own, OperationMapping::Name(own) if own == function);
        Some(mapping.operations.iter().find(|(_, own)| is_renamed(own)).map_or(function, |(name, _)| name).to_owned())
    }

    /// The process and the recorder's name of the operation, which a return may leave to its call.
    fn pair(
        &mut self,
        (at, record): (At, &Value),
        kind: Option<Meaning>,
        process: Option<String>,
        name: Option<String>,
    ) -> Result<(String, String), String> {
        let mapping = &self.inferred.mapping;
        let expected = |path: &Option<String>, own: &str, what: &str| {
            let path = path.as_deref().unwrap_or(own);
            format!("expected `{path}`, {what}; for other names, run `causet init --from FILE`")
        };
        let process = process.or_else(|| (self.merges && mapping.process.is_none()).then(|| UNNAMED.to_owned()));
        let id = mapping.id.as_ref().filter(|_| kind.is_some());
        let id = id
            .map(|path| {
                field(record, path).ok_or_else(|| expected(&mapping.id, "id", "which pairs a call with its return"))
            })
            .transpose()?;
        let is_return = kind.is_some_and(|kind| kind != Meaning::Invoke);
        let call = if is_return { self.pending.end(id, process.as_deref())? } else { None };
        let (process, mut lane, name) = match call {
            Some(call) => {
                if process.is_some_and(|process| process != call.process) {
                    let line = "# this return has the id of a call of another process";
                    self.unused.inventory.advise(at, "return.process", || line.to_owned());
                }
                // A return need not repeat all parts of the name.
                let is_part = |name: &str| call.name.strip_prefix(name).is_some_and(|rest| rest.starts_with(' '));
                (Some(call.process), call.lane, name.filter(|name| !is_part(name)).or(Some(call.name)))
            }
            None => (process, 0, name),
        };
        let process = process.ok_or_else(|| {
            let paths = mapping.process.as_ref().map(|paths| paths.all().join("` and `"));
            expected(&paths, "process", "text or a number")
        })?;
        let name = name.ok_or_else(|| match is_return {
            true => format!("process {process} completes an operation which it never called"),
            false => expected(&mapping.name_paths().first().cloned(), "f", "the name of the operation"),
        })?;
        if kind == Some(Meaning::Invoke) {
            lane = self.pending.begin(id, &process, &name)?;
        }
        Ok((if lane == 0 { process } else { format!("{process}#{}", lane + 1) }, name))
    }

    /// Says what was assumed, and which fields were not understood.
    pub(super) fn finish(self, has_rows: bool, source: &mut Source, into: &mut Reading) {
        let Inferred { mapping, assumptions, warnings, .. } = self.inferred;
        assumptions.into_iter().for_each(|text| source.assume(text));
        warnings.into_iter().for_each(|text| source.warn(text));
        if let Some(what) = self.doubtful {
            source.assume(format!(
                "an operation with {what} may have happened; in [history.words], list certain failures as `fail`, and answers such as \"empty\" as `ok`"
            ));
        }
        self.roles.assumption().into_iter().for_each(|text| source.assume(text));
        if mapping.counts_from_zero() {
            source.assume("versions begin at 0, so they are shown plus 1".to_owned());
        }
        if self.reads_empty_text && !self.roles.shows_absence {
            into.history.set_initial(Value::str(""));
        }
        self.clock.report(into);
        into.history.set_whole_values(self.is_of_recorder);
        self.faults.into_iter().for_each(|fault| into.history.mark_fault(fault));
        // The format defines the unit of an event's `time`, unless that had to be guessed from its fraction.
        let has_own_time = mapping.time.as_deref().is_none_or(|path| path == "time") && mapping.time_unit.is_none();
        into.history.unstated_mut().time_unit = !(self.clock.knows_unit() || self.has_json_events && has_own_time);
        for (function, at) in self.markers {
            if into.history.has_function(&function) || is_observation(&function) {
                into.skipped.push(at, format!("`{function}` is an operation and no marker, but has no process"));
            }
        }
        let key = mapping.key.as_ref().map_or(&[][..], OneOrMore::all);
        source.unread_fields = self.unused.inventory.finish(&self.unused.suspects, Some(key), has_rows);
        if self.unused.missing_side().is_some() {
            source.unread_fields.iter_mut().for_each(advice::offer_as_value);
        }
        if let Some((at, reason)) = self.unused.missing_answer() {
            let position = if has_rows { format!("row {}", at.line) } else { at.to_string() };
            source.unread = Some(Skip { position, reason });
        }
        self.unused.report(source, into);
    }
}

/// Whether a return has its result where a call has the operation's name, as in `0 calls add 4` and `0 gets true`.
fn has_output_in_place_of_name(mapping: &HistoryMapping) -> bool {
    let outputs = mapping.output.as_ref().map_or(&[][..], OneOrMore::all);
    mapping.name_paths().first().is_some_and(|name| outputs.contains(name))
}

/// Whether all values are pairs, and a read is called with `[key, null]`.
fn shows_tuples(mapping: &HistoryMapping, sample: &[Value]) -> bool {
    let kind = |record: &Value| mapping.meaning(&word(field(record, mapping.kind.as_ref()?)?)?);
    let pair =
        |record: &Value| value_at(record, mapping.value.as_ref()).and_then(|value| Some(value.as_pair()?.1.clone()));
    let is_read =
        |record: &Value| name_of(mapping, record).is_ok_and(|name| name.is_some_and(|name| is_observation(&name)));
    let is_client = |record: &&Value| fields(record).all(|(_, value)| value.as_str() != Some("nemesis"));
    let events =
        || sample.iter().filter(is_client).filter(|record| matches!(kind(record), Some(Meaning::Invoke | Meaning::Ok)));
    mapping.key.is_none()
        && events().all(|record| pair(record).is_some())
        && events()
            .any(|record| kind(record) == Some(Meaning::Invoke) && is_read(record) && pair(record) == Some(Value::Nil))
}
