//! Finds the fields of a history's records that no mapping explains, and the values that the records lack.

use super::cells::{is_zero, read_by};
use super::infer::is_among;
use super::inventory::Inventory;
use super::kind::Kind;
use super::recorders::is_statement;
use super::roles::Leftovers;
use super::says::{Fields, Says};
use super::suspects::{Suspects, is_of_call, may_be_result};
use super::values::displaced;
use crate::options::history::{HistoryMapping, OperationMapping, Shape};
use crate::stream::at::At;
use crate::text::names::{field, fields, plain_name};
use crate::{Reading, Source};
use causet_checkers::history::{Complete, Completion, Value};
use causet_checkers::vocabulary::fields::{INPUT, OUTPUT, OWN, RECORDING, RETURN, VALUE};
use causet_checkers::vocabulary::operations::{has_no_result, is_observation, null_is_answer};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

const MAX_NAMES: usize = 20;
const MAX_IDS: usize = 10_000;
const MAX_DEPTH: usize = 5;

/// The first record of a change without its result: where it is, the recorder's name for it, and a field that may have the result.
struct Blank {
    at: At,
    name: String,
    field: Option<String>,
}

/// A flag each for the input and the output of a record.
#[derive(Clone, Copy)]
pub(super) struct Sides {
    input: bool,
    output: bool,
}

impl Sides {
    /// Those that a record has a field for.
    #[inline(always)]
    pub(super) fn present(found: &Fields<'_>) -> Self {
        Self { input: found.input.is_some() || found.value.is_some(), output: found.result().is_some() }
    }

    /// Those of a record's sides that mean nothing without a value: the input of a write, and the output of a read.
    fn needed(function: &str, sides: Self) -> Self {
        let is_write = has_no_result(function) || function.eq_ignore_ascii_case("cas");
        Self { input: sides.input && is_write, output: sides.output && is_observation(function) }
    }
}

pub(super) struct Unused {
    /// The paths whose whole value is understood.
    known: Vec<String>,
    /// Causet's own names for which the mapping has other fields, such as `key` beside `key = "id"`.
    replaced: Vec<String>,
    /// The paths that only some operations read, each with the recorder's name of one.
    of_operations: Vec<(String, String)>,
    /// The paths of words, whose value may be a variant of an enum with more fields in it.
    words: Vec<String>,
    /// The paths that have a role.
    roles: Vec<String>,
    /// The paths of the configuration that no record has had.
    unseen: BTreeSet<String>,
    /// The same for the operations in `roles-in`.
    unseen_operations: BTreeSet<String>,
    names: BTreeSet<String>,
    pub(super) suspects: Suspects,
    pub(super) inventory: Inventory,
    /// By the changes for which null is an answer; `None` once one of them has had a result.
    blanks: BTreeMap<String, Option<Blank>>,
    /// The first values of a field `id` in calls.
    ids: BTreeSet<Value>,
    has_key: bool,
    /// Whether the records are structs, which have the fields of all operations.
    has_structs: bool,
    /// Whether a read returned; whether one had a value; the same for the calls of writes.
    reads: (bool, bool),
    writes: (bool, bool),
}

impl Unused {
    pub(super) fn new(mapping: &HistoryMapping, configured: &HistoryMapping, has_structs: bool) -> Self {
        let words: Vec<String> =
            [&mapping.kind, &mapping.status].into_iter().flatten().chain(mapping.name_paths()).cloned().collect();
        let is_root = |own: &&str| {
            mapping.paths().any(|path| path.split_once('.').is_some_and(|(root, _)| root.eq_ignore_ascii_case(own)))
        };
        let is_replaced = |own: &String| match &**own {
            "process" => mapping.process.is_some(),
            "f" => mapping.f.is_some(),
            "type" => mapping.kind.is_some(),
            "status" => mapping.status.is_some(),
            "key" => mapping.key.is_some(),
            "input" => mapping.input.is_some(),
            "output" => mapping.output.is_some(),
            "value" => mapping.value.is_some(),
            "call" => mapping.call.is_some(),
            _ => mapping.ret.is_some(),
        };
        let own = OWN.iter().copied().filter(|own| *own != "time" && !is_root(own)).map(str::to_owned);
        let (replaced, own): (Vec<String>, Vec<String>) = own.partition(is_replaced);
        let of_all = HistoryMapping { operations: BTreeMap::new(), ..mapping.clone() };
        let known =
            of_all.paths().filter(|path| !words.contains(path)).chain(&mapping.ignore).cloned().chain(own).collect();
        let mut of_operations = Vec::new();
        for (name, operation) in &mapping.operations {
            let OperationMapping::Fields { input, output, .. } = operation else { continue };
            let paths = [input, output].into_iter().flatten().flat_map(Shape::paths);
            of_operations.extend(paths.map(|path| (path.clone(), name.clone())));
        }
        let is_rare = |path: &&String| [&configured.error, &configured.status].contains(&&Some((*path).clone()));
        let unseen = configured
            .paths()
            .filter(|path| !is_rare(path) && mapping.paths().any(|used| used == *path))
            .chain(mapping.roles.keys())
            .cloned()
            .collect();
        let (has_key, inventory) = (mapping.key.is_some(), Inventory::new(mapping.ignore.iter().cloned()));
        let (reads, writes) = ((false, mapping.output.is_some()), (false, mapping.input.is_some()));
        let (names, ids, suspects, blanks) = Default::default();
        Self {
            known,
            replaced,
            of_operations,
            words,
            roles: mapping.roles.keys().chain(mapping.roles_in.values().flat_map(BTreeMap::keys)).cloned().collect(),
            unseen,
            unseen_operations: mapping.roles_in.keys().cloned().collect(),
            names,
            suspects,
            inventory,
            blanks,
            ids,
            has_key,
            has_structs,
            reads,
            writes,
        }
    }

    /// The fields of a record that the mapping does not name. `name` is the recorder's name of its operation.
    pub(super) fn further<'r>(
        &mut self,
        mapping: &HistoryMapping,
        (record, name): (&'r Value, &str),
        found: &Fields<'_>,
    ) -> Further<'r> {
        let is_read = found.function.as_deref().is_some_and(is_observation);
        self.unseen_operations.remove(name);
        self.unseen.retain(|path| read_by(record, path).is_empty());
        let at = |paths: &[String]| paths.iter().filter_map(|path| field(record, path)).collect::<Vec<&Value>>();
        let mut further = Further {
            used: at(&self.known),
            misplaced: at(&self.replaced),
            with_role: at(&self.roles),
            ..Further::default()
        };
        let displaced = displaced(mapping, (record, name), found.kind).into_iter();
        for value in displaced.filter(|value| !(value.is_nil() || self.has_structs && is_zero(value))) {
            // It occurs again if another key or `ignore` names it.
            let first = further.used.iter().position(|used| std::ptr::eq(*used, value));
            further.misplaced.extend(first.map(|at| further.used.swap_remove(at)));
        }
        further.used.extend(at(&self.words).into_iter().filter(|word| !matches!(word, Value::Map(_))));
        let of_operations = self
            .of_operations
            .iter()
            .flat_map(|(path, reader)| read_by(record, path).into_iter().map(move |value| (value, reader)));
        for (value, reader) in of_operations {
            if reader == name {
                // If the operation takes only a part of the usual field, the other parts are unread.
                let holds_it = |whole: &mut &Value| !std::ptr::eq(*whole, value) && is_used(whole, &[value], MAX_DEPTH);
                further.misplaced.extend(further.used.extract_if(.., holds_it));
            }
            let is_used = reader == name || self.has_structs && is_zero(value);
            if is_used { further.used.push(value) } else { further.misplaced.push(value) }
        }
        // A role takes the place of the output of a change, so the other parts of that are unread.
        let is_in_output =
            |path: &&String| !is_read && path.split('.').next().is_some_and(|root| is_among(root, OUTPUT));
        for value in self.roles.iter().filter(is_in_output).filter_map(|path| field(record, path)) {
            let holds_it = |whole: &mut &Value| matches!(whole, Value::Map(_)) && is_used(whole, &[value], 1);
            further.misplaced.extend(further.used.extract_if(.., holds_it));
        }
        further.collect(record, "", 0, false);
        further
    }

    /// Notes the unread fields of a record. One that was probably meant as a missing field is an error: without its return, an
    /// operation would be concurrent with everything after it, and without its output, a read would have returned null.
    pub(super) fn note(&mut self, at: At, leftovers: &Leftovers<'_>, found: &Fields<'_>) -> Result<(), String> {
        let names = || leftovers.iter().map(|(name, _)| name);
        let function = found.function.as_deref().unwrap_or_default();
        let has_input = matches!(found.kind, None | Some(Kind::Invoke));
        let has_output = matches!(found.kind.or(found.status), None | Some(Kind::Ok));
        let needs = Sides::needed(function, Sides { input: has_input, output: has_output });
        let present = Sides::present(found);
        let (lacks_input, lacks_output) = (needs.input && !present.input, needs.output && !present.output);
        let lacks_return = found.kind.is_none() && found.ret.is_none() && found.status != Some(Kind::Info);
        for (lacks, known) in
            [(lacks_return, RETURN), (lacks_output, OUTPUT), (lacks_input, INPUT), (lacks_input || lacks_output, VALUE)]
        {
            if let Some(name) = names().find(|name| lacks && is_among(name, known)) {
                return Err(format!(
                    "expected `{}`, found `{name}`; [history] in causet.toml says what a field means",
                    known[0]
                ));
            }
        }
        self.note_sides(needs, present);
        self.has_key |= found.key.is_some();
        // An id that several operations have is that of their object.
        if let Some((name, id)) =
            leftovers.iter().find(|(name, _)| has_input && !self.has_key && plain_name(name) == "id")
            && self.ids.len() < MAX_IDS
            && !self.ids.insert((*id).clone())
        {
            self.names.insert(name.clone());
        }
        let room = MAX_NAMES.saturating_sub(self.names.len());
        self.names.extend(names().filter(|name| !RECORDING.contains(&&*plain_name(name))).take(room).cloned());
        // The details of a failure or a timeout change nothing.
        if has_output || found.kind == Some(Kind::Invoke) {
            self.suspects.note(at, (function, !has_input), found.key.as_ref(), leftovers);
        } else if found.kind.is_none() && found.status == Some(Kind::Info) {
            let of_call: Leftovers<'_> = leftovers.iter().filter(|field| is_of_call(field)).cloned().collect();
            // Not in the group of the complete operations, whose responses have fields that these lack.
            self.suspects.note(at, (function, true), found.key.as_ref(), &of_call);
        }
        if let Some(result) = found.result().filter(|_| has_output) {
            self.suspects.note_result(function, result);
        }
        Ok(())
    }

    fn note_sides(&mut self, needs: Sides, present: Sides) {
        self.reads = (self.reads.0 || needs.output && !present.output, self.reads.1 || needs.output && present.output);
        self.writes = (self.writes.0 || needs.input && !present.input, self.writes.1 || needs.input && present.input);
    }

    /// Notes whether a change for which null is an answer has a result. `name` is the recorder's.
    pub(super) fn note_answer(&mut self, at: At, name: &str, leftovers: &Leftovers<'_>, found: &Fields<'_>) {
        let Some(function) = found.function.as_deref().filter(|function| null_is_answer(function)) else { return };
        match (found.kind.or(found.status), found.result()) {
            (None | Some(Kind::Ok), None) if found.kind.is_some() || found.ret.is_some() => {
                let first = || Some(Blank { at, name: name.to_owned(), field: None });
                if let Some(blank) = self.blanks.entry(function.to_owned()).or_insert_with(first) {
                    let other = || leftovers.iter().find(|(path, value)| may_be_result(path, value));
                    blank.field = blank.field.take().or_else(|| Some(other()?.0.clone()));
                }
            }
            (None | Some(Kind::Ok), Some(_)) => self.answered(function),
            // Then the status says whether it stored.
            (Some(Kind::Fail), _) if plain_name(function) == "putifabsent" => self.answered(function),
            _ => {}
        }
    }

    fn answered(&mut self, function: &str) {
        match self.blanks.get_mut(function) {
            Some(blank) => *blank = None,
            None => self.blanks.extend([(function.to_owned(), None)]),
        }
    }

    /// A change whose results were not recorded, and would be taken for null: where it first is, and what settles that.
    pub(super) fn missing_answer(&self) -> Option<(At, String)> {
        let (function, Blank { at, name, field }) =
            self.blanks.iter().find_map(|(function, blank)| Some((function, blank.as_ref()?)))?;
        let setting = |output: &str| format!("`operations.{name:?} = {{ f = {function:?}, output = {output} }}`");
        let advice = match field {
            Some(path) => format!("In [history], set {} if that field has it", setting(&format!("{path:?}"))),
            None => format!("Record it; or in [history], set {} if all of them returned null", setting("[]")),
        };
        Some((*at, format!("no `{name}` has a result. {advice}")))
    }

    /// Notes a record that was read by its columns.
    #[inline]
    pub(super) fn note_flat(&mut self, says: &Says<'_>, present: Sides) {
        let returned = match says {
            Says::Event { function, kind: kind @ (Kind::Invoke | Kind::Ok), value, .. } => {
                self.suspects.count((function, *kind == Kind::Ok));
                (*kind == Kind::Ok).then_some((function, value))
            }
            Says::Operation { function, complete: Complete { completion: Completion::Ok(output), .. }, .. } => {
                self.suspects.count((function, false));
                Some((function, output))
            }
            _ => None,
        };
        if let Some((function, result)) = returned.filter(|(_, result)| !result.is_nil()) {
            self.suspects.note_result(function, result);
            if null_is_answer(function) {
                self.answered(function);
            }
        }
        if self.reads.1 && self.writes.1 {
            return;
        }
        let (function, sides) = match says {
            Says::Event { function, kind, .. } => {
                (function, Sides { input: *kind == Kind::Invoke, output: *kind == Kind::Ok })
            }
            Says::Operation { function, complete, .. } => {
                (function, Sides { input: true, output: matches!(complete.completion, Completion::Ok(_)) })
            }
            Says::Nemesis => return,
        };
        self.note_sides(Sides::needed(function, sides), present);
    }

    /// What all reads or all changes lack, as the end of a sentence that begins with "no".
    pub(super) fn missing_side(&self) -> Option<&'static str> {
        let sides = [(self.reads, "read has an output"), (self.writes, "change has an input")];
        let missing = sides.into_iter().find(|((is_needed, is_there), _)| *is_needed && !is_there);
        missing.map(|(_, text)| text)
    }

    /// Says which fields of the mapping no record has, and whether the values may be in fields that it does not name.
    pub(super) fn report(self, source: &mut Source, into: &mut Reading) {
        let listed = |names: Vec<&String>| names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
        if into.history.is_empty() {
            return;
        }
        if !self.unseen.is_empty() {
            source.warn(format!("no record has {}, which [history] names", listed(self.unseen.iter().collect())));
        }
        if !self.unseen_operations.is_empty() {
            let names = listed(self.unseen_operations.iter().collect());
            source.warn(format!("no operation is called {names}; `roles-in` takes the recorder's names"));
        }
        if let Some(missing) = self.missing_side().filter(|_| !self.names.is_empty()) {
            let (verb, them) = if self.names.len() == 1 { ("is", "it") } else { ("are", "them") };
            let reason = format!(
                "no {missing}, and {} {verb} unrecognized; map or `ignore` {them} in [history]; `causet init --from FILE` \
                 proposes that section",
                listed(self.names.iter().collect())
            );
            into.skipped.push("the whole history", reason);
        }
    }
}

/// The values in a record that the mapping does not use.
#[derive(Default)]
pub(super) struct Further<'r> {
    used: Vec<&'r Value>,
    /// Values under names that mean something in other records.
    misplaced: Vec<&'r Value>,
    with_role: Vec<&'r Value>,
    /// Those that may have a role.
    pub(super) leftovers: Leftovers<'r>,
    /// Those about which nothing is guessed: empty and misplaced ones, and the parts of `metadata` and the like.
    pub(super) others: Leftovers<'r>,
}

impl<'r> Further<'r> {
    fn collect(&mut self, record: &'r Value, path: &str, depth: usize, is_other: bool) {
        let items = record
            .as_list()
            .unwrap_or_default()
            .iter()
            .enumerate()
            .map(|(at, item)| (Cow::Owned(at.to_string()), item));
        for (name, value) in fields(record).map(|(name, value)| (Cow::Borrowed(name), value)).chain(items) {
            if is_used(value, &self.used, 0) || depth == 0 && is_statement(&name, value) {
                continue;
            }
            let is_other = is_other || is_used(value, &self.misplaced, 0);
            let has_parts = match value {
                Value::Map(pairs) => !pairs.is_empty(),
                // A list is one value, unless a path leads into it.
                Value::List(items) => {
                    [&self.used, &self.misplaced].iter().any(|known| is_used(value, known, MAX_DEPTH))
                        || items.iter().any(|item| is_used(item, &self.with_role, MAX_DEPTH))
                }
                _ => false,
            };
            if has_parts && depth < MAX_DEPTH {
                let is_recording = depth == 0 && value.as_list().is_none() && RECORDING.contains(&&*plain_name(&name));
                self.collect(value, &format!("{path}{name}."), depth + 1, is_other || is_recording);
                continue;
            }
            let is_empty =
                value.is_nil() || value.as_str() == Some("") || matches!(value, Value::Map(it) if it.is_empty());
            if is_other || is_empty { &mut self.others } else { &mut self.leftovers }
                .push((format!("{path}{name}"), value));
        }
    }
}

/// Whether a value, or a part of it down to some depth, is among the used ones.
fn is_used(value: &Value, used: &[&Value], depth: usize) -> bool {
    let mut parts = fields(value).map(|(_, part)| part).chain(value.as_list().unwrap_or_default());
    used.iter().any(|known| std::ptr::eq(*known, value))
        || depth > 0 && parts.any(|part| is_used(part, used, depth - 1))
}
