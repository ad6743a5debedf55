//! Completes a [`HistoryMapping`] from the first records of a file: by the usual names of fields, and by what they hold.

use super::advice::quoted;
use crate::options::history::{HistoryMapping, Meaning, OneOrMore, OperationMapping};
use crate::text::dates::{LocalDate, RECENT_DAYS};
use crate::text::names::{field, fields, plain_name, same_name, word, words_of};
use crate::text::times::{TimeUnit, magnitude, moment};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{
    CALL, DURATION, ERROR, FUNCTION, ID, INPUT, KEY, OUTPUT, OWN, PROCESS, RETURN, STATUS, STATUS_FLAG, STRUCTS, TIME,
    TYPE, VALUE,
};
use causet_checkers::vocabulary::operations::is_observation;
use std::collections::BTreeSet;

/// Smaller times do not count from 1970, in any unit.
const EPOCH_SECONDS: f64 = 1e9;

/// The unit that the name of a field with a time states.
pub(super) fn stated_unit(path: &str) -> Option<TimeUnit> {
    [TIME, CALL, RETURN, DURATION].iter().find_map(|names| TimeUnit::after(&plain_name(path), names))?
}

/// Whether a name is one of these, or the first of them with a typo.
pub(super) fn is_among(name: &str, known: &[&str]) -> bool {
    let name = plain_name(name);
    let is_time = [TIME[0], CALL[0], RETURN[0], DURATION[0]].contains(&known[0]);
    let may_be_typo = known[0].len() > 4 && known[0] != "error" && name.chars().count().abs_diff(known[0].len()) <= 1;
    known.contains(&&*name)
        || is_time && TimeUnit::after(&name, known).is_some()
        || may_be_typo && strsim::osa_distance(&name, known[0]) <= 1
}

/// Whether a field has times or durations, by its name or by a mapping.
pub(super) fn is_time(field: &str, mapping: &HistoryMapping) -> bool {
    let named = [&mapping.time, &mapping.call, &mapping.ret, &mapping.duration];
    [TIME, CALL, RETURN, DURATION].iter().any(|known| is_among(field, known))
        || named.into_iter().flatten().any(|path| same_name(path, field))
}

/// Whether a field has durations, by its name or by a mapping.
pub(super) fn is_duration(field: &str, mapping: &HistoryMapping) -> bool {
    is_among(field, DURATION) || mapping.duration.as_ref().is_some_and(|path| same_name(path, field))
}

/// The word for 1 or 0 in a field that says whether an operation succeeded. In `status`, 0 may be an exit code.
pub(super) fn flag(field: &str, value: &Value) -> Option<&'static str> {
    let word = ["false", "true"].get(usize::try_from(value.as_int()?).ok()?)?;
    is_among(field, STATUS_FLAG).then_some(word)
}

/// Whether a field usually has a key or a process.
pub(super) fn is_name(field: &str) -> bool {
    let field = field.rsplit('.').next().unwrap_or(field);
    [KEY, PROCESS].iter().any(|known| known.iter().any(|name| same_name(name, field)))
}

/// Whether a record, or the header of a table, has the names of an operation.
pub(crate) fn is_operation(record: &Value) -> bool {
    let has = |record: &Value, known: &[&str]| fields(record).any(|(name, _)| is_among(name, known));
    let inner = STRUCTS.iter().filter_map(|name| field(record, name)).any(|inner| has(inner, FUNCTION));
    let is_flat = ["input.op", "input.type"].iter().any(|path| field(record, path).is_some());
    let names = fields(record).filter(|(name, _)| is_among(name, FUNCTION) || is_among(name, TYPE)).count();
    let is_span = ["traceid", "spanid"].iter().any(|name| field(record, name).is_some()) && !has(record, PROCESS);
    let is_word = |(_, value): (&str, &Value)| {
        value.is_nil() || word(value).is_some_and(|word| HistoryMapping::default().meaning(&word).is_some())
    };
    let is_event = fields(record).filter(|(name, _)| is_among(name, TYPE)).any(is_word) && (names > 1 || inner);
    let is_complete = has(record, CALL) || has(record, TIME) && has(record, DURATION) && has(record, PROCESS);
    let has_data = [PROCESS, KEY, INPUT, OUTPUT, VALUE].iter().any(|known| has(record, known));
    !is_span && has_data && (has(record, FUNCTION) || inner || is_flat) && (is_event || is_complete)
}

/// A mapping for one file.
pub(super) struct Inferred {
    pub(super) mapping: HistoryMapping,
    /// Whether the records have causet's own names, and integers as times.
    pub(super) is_own: bool,
    /// Whether inputs and outputs are fields of structs, which have a zero where an operation has no value.
    pub(super) has_structs: bool,
    pub(super) assumptions: Vec<String>,
    pub(super) warnings: Vec<String>,
    /// The fields whose names leave their meaning open, each with the lines that settle it, the chosen one first.
    pub(super) guesses: Vec<(String, String)>,
}

pub(super) struct Sample<'s> {
    pub(super) records: &'s [Value],
    /// The paths that have a meaning already.
    pub(super) taken: Vec<String>,
}

impl Sample<'_> {
    pub(super) fn values<'a>(&'a self, path: &'a str) -> impl Iterator<Item = &'a Value> {
        self.records.iter().filter_map(move |record| field(record, path)).filter(|value| !value.is_nil())
    }

    /// The names of the fields of all records, or of a struct in them.
    pub(super) fn paths(&self, within: Option<&str>) -> BTreeSet<String> {
        let outer = self.records.iter().flat_map(fields).map(|(name, _)| name);
        let Some(within) = within else { return outer.map(str::to_owned).collect() };
        let inner = self.values(within).flat_map(fields).map(|(name, _)| format!("{within}.{name}"));
        inner
            .chain(
                outer
                    .filter(|name| name.strip_prefix(within).is_some_and(|rest| rest.starts_with('.')))
                    .map(str::to_owned),
            )
            .collect()
    }

    /// Takes the field with the most usual name that fits.
    fn take(&mut self, within: Option<&str>, known: &[&str], fits: impl Fn(&Self, &str) -> bool) -> Option<String> {
        let own = |path: &str| within.map_or(path, |within| &path[within.len() + 1..]).to_owned();
        let rank = |path: &String| known.iter().position(|name| *name == plain_name(&own(path))).unwrap_or(known.len());
        let candidates =
            self.paths(within).into_iter().filter(|path| is_among(&own(path), known) && !self.taken.contains(path));
        let found = candidates.filter(|path| fits(self, path)).min_by_key(|path| (rank(path), path != known[0]))?;
        self.taken.push(found.clone());
        Some(found)
    }

    fn meanings(&self, path: &str, mapping: &HistoryMapping) -> Vec<Option<Meaning>> {
        self.values(path).map(|value| mapping.meaning(&word(value)?)).collect()
    }

    /// The name of a struct with the operation in it.
    fn structure(&self, known: &[&str], inner: &[&str]) -> Option<String> {
        let roots = self.paths(None).into_iter().map(|path| path.split('.').next().unwrap_or_default().to_owned());
        let has_inner =
            |root: &String| self.paths(Some(root)).iter().any(|path| is_among(&path[root.len() + 1..], inner));
        roots.filter(|root| is_among(root, known)).find(has_inner)
    }
}

fn any(_: &Sample<'_>, _: &str) -> bool {
    true
}

fn time_of(value: &Value) -> Option<f64> {
    magnitude(value).or_else(|| Some(moment(value)? as f64))
}

/// Completes a mapping. One that names fields which the records do not have is meant for other files.
/// `ignored` are further entries of `ignore`, for all files.
pub(super) fn infer(given: &HistoryMapping, ignored: &[String], records: &[Value]) -> Inferred {
    let names_records = given.process.is_some() || given.f.is_some() || given.kind.is_some() || given.call.is_some();
    let is_other = names_records && !records.iter().any(|record| given.describes(record));
    let given = if is_other { &HistoryMapping::default() } else { given };
    let mut mapping = given.clone();
    mapping.ignore.extend_from_slice(ignored);
    let is_given =
        HistoryMapping { order: None, dates: None, columns: Vec::new(), ignore: Vec::new(), ..mapping.clone() }
            != HistoryMapping::default()
            || mapping.ignore.iter().any(|path| is_among(path, OWN));
    let mut sample = Sample { records, taken: mapping.paths().chain(&mapping.ignore).cloned().collect() };
    // The field of the results may also have the outcomes of changes.
    sample.taken.extend(
        mapping
            .roles
            .keys()
            .chain(mapping.roles_in.values().flat_map(|roles| roles.keys()))
            .filter(|path| !is_among(path, OUTPUT) && !is_among(path, VALUE))
            .cloned(),
    );
    let (mut assumptions, mut warnings) = (Vec::new(), Vec::new());
    let (before, had_key) = (sample.taken.len(), mapping.key.is_some());
    structure_and_times(&mut sample, &mut mapping);
    mapping.f = mapping.f.take().or_else(|| function(&mut sample, &mapping));
    let has_structs = values(&mut sample, &mut mapping);
    if has_structs {
        porcupine(&sample, &mut mapping, &mut assumptions);
    }
    let function = mapping.name_paths().first().cloned();
    let process = mapping.process.as_ref().map(|paths| paths.all().join(" "));
    let roles = [&process, &function, &mapping.kind, &mapping.status, &mapping.time, &mapping.call, &mapping.ret];
    let is_own_role = roles
        .iter()
        .zip(["process", "f", "type", "status", "time", "call", "return"])
        .all(|(path, own)| path.as_deref().is_none_or(|path| path == own));
    let renamed: Vec<&String> =
        sample.taken[before..].iter().filter(|path| !OWN.contains(&&*plain_name(path))).collect();
    if let Some(OneOrMore::One(key)) =
        mapping.key.as_ref().filter(|key| !had_key && !has_structs && plain_name(&key.all()[0]) != "key")
    {
        warnings.push(format!("the field `{key}` is taken as the key; `key` in [history] confirms or changes that"));
    }
    if !renamed.is_empty() {
        let names: Vec<String> = renamed.iter().map(|path| format!("`{path}`")).collect();
        assumptions.push(format!(
            "the fields {} have their usual meanings; `causet init --from FILE` shows them",
            names.join(", ")
        ));
    }
    let has_own_times = time_unit(&sample, &mut mapping, &mut assumptions);
    let is_own =
        !is_given && is_own_role && has_own_times && sample.taken[before..].iter().all(|path| OWN.contains(&&**path));
    let guesses = guesses(given, &mapping, has_structs, &sample);
    Inferred { mapping, is_own, has_structs, assumptions, warnings, guesses }
}

/// The parts of a completed mapping that another recorder with the same names may well contradict.
fn guesses(
    given: &HistoryMapping,
    mapping: &HistoryMapping,
    has_structs: bool,
    sample: &Sample<'_>,
) -> Vec<(String, String)> {
    let mut guesses = Vec::new();
    let mut add = |path: Option<&String>, line: &dyn Fn(&str) -> String| {
        guesses.extend(path.map(|path| (path.clone(), line(&quoted(path)))));
    };
    let key = mapping.key.as_ref().and_then(|key| key.all().first());
    add(key.filter(|key| given.key.is_none() && !has_structs && plain_name(key) != "key"), &|key| {
        format!("key = {key}  # if it names the object")
    });
    add(mapping.call.as_ref().filter(|call| given.call.is_none() && is_among(call, TIME)), &|call| {
        format!("call = {call}  # if it is the time of the call\nreturn = {call}  # if it is the time of the return")
    });
    let has_unit = given.time_unit.or(mapping.duration_unit).is_some();
    let is_bare = |path: &&String| stated_unit(path).is_none() && sample.values(path).any(|it| magnitude(it).is_some());
    add(mapping.duration.as_ref().filter(|_| !has_unit).filter(is_bare), &|_| {
        let unit = mapping.call.as_deref().and_then(stated_unit).or(mapping.time_unit);
        let unit = unit.and_then(|unit| toml::Value::try_from(unit).ok()).unwrap_or_else(|| "ns".into());
        format!("time-unit = {unit}  # if calls and durations have this unit; otherwise add `duration-unit`")
    });
    add(
        mapping.name_paths().first().filter(|_| given.operations.is_empty() && !mapping.operations.is_empty()),
        &|_| r#"operations = { 0 = "get", 1 = "put", 2 = "append" }  # if these are the operations"#.to_owned(),
    );
    // Only times since 1970 show their unit by their magnitude, and it matters beside a duration with a unit of its own.
    let is_guessed = given.time_unit.is_none() && mapping.time_unit.is_some();
    let matters = is_guessed && mapping.duration.as_ref().is_some_and(|path| has_unit || !is_bare(&path));
    let is_relative = |call: &&String| sample.values(call).filter_map(magnitude).any(|time| time < EPOCH_SECONDS);
    add(mapping.call.as_ref().filter(|_| matters).filter(is_relative), &|_| {
        let mut lines = "time-unit = \"s\"  # if calls are in seconds; or ms, us, ns".to_owned();
        let calls = mapping.call.iter().flat_map(|call| sample.values(call));
        if calls.filter_map(magnitude).all(|time| RECENT_DAYS.contains(&time)) {
            lines += "\ndates = \"serial\"  # if this is CSV with a spreadsheet's numbers of days";
        }
        lines
    });
    guesses
}

/// Who called what, and when.
fn structure_and_times(sample: &mut Sample<'_>, mapping: &mut HistoryMapping) {
    let known = mapping.clone();
    let mut fill = |slot: &mut Option<String>, names: &[&str], fits: &dyn Fn(&Sample<'_>, &str) -> bool| {
        *slot = slot.take().or_else(|| sample.take(None, names, fits));
    };
    let has_calls = |sample: &Sample<'_>, path: &str| sample.meanings(path, &known).contains(&Some(Meaning::Invoke));
    let are_words = |sample: &Sample<'_>, path: &str| {
        let meanings = sample.meanings(path, &known);
        let are_flags =
            || sample.values(path).next().is_some() && sample.values(path).all(|it| flag(path, it).is_some());
        path.eq_ignore_ascii_case("status")
            || are_flags()
            || !meanings.is_empty() && meanings.iter().all(Option::is_some)
    };
    let are_times = |sample: &Sample<'_>, path: &str| sample.values(path).any(|value| time_of(value).is_some());
    // An ambiguous date is the time of the call too, so that the error names its setting.
    let are_calls = |sample: &Sample<'_>, path: &str| {
        are_times(sample, path)
            || sample.values(path).filter_map(Value::as_str).any(|text| LocalDate::parse(text).is_some())
    };
    if mapping.process.is_none() {
        let mut process = None;
        fill(&mut process, PROCESS, &any);
        mapping.process = process.map(OneOrMore::One);
    }
    if mapping.call.is_none() {
        fill(&mut mapping.kind, TYPE, &has_calls);
    }
    if mapping.kind.is_none() {
        fill(&mut mapping.call, CALL, &|sample, path| {
            path == "call" || are_calls(sample, path) || path.eq_ignore_ascii_case("call")
        });
    }
    if mapping.kind.is_none() && mapping.call.is_none() {
        fill(&mut mapping.duration, DURATION, &any);
        match mapping.duration {
            Some(_) => fill(&mut mapping.call, TIME, &are_calls),
            None => fill(&mut mapping.kind, &TYPE[..2], &|sample, path| {
                sample.values(path).all(|value| value.as_bool().is_some()) || plain_name(path) == "type"
            }),
        }
    }
    if mapping.kind.is_none() {
        // Its times can't be read, and the error will say so.
        fill(&mut mapping.call, CALL, &any);
    }
    if let Some(call) = &mapping.call {
        // `ret` and `returned` may be results.
        let follows =
            |record: &Value, path: &str| Some(time_of(field(record, path)?)? >= time_of(field(record, call)?)?);
        let is_time = |sample: &Sample<'_>, path: &str| {
            !is_among(path, OUTPUT) || sample.records.iter().all(|record| follows(record, path) == Some(true))
        };
        fill(&mut mapping.ret, RETURN, &is_time);
        if mapping.ret.is_none() {
            fill(&mut mapping.duration, DURATION, &any);
        }
    } else {
        fill(&mut mapping.time, TIME, &|sample, path| path == "time" || are_times(sample, path));
        let is_twice = |sample: &Sample<'_>, path: &str| {
            let ids: Vec<&Value> = sample.values(path).collect();
            let distinct = ids.iter().collect::<BTreeSet<_>>().len();
            ids.len() == sample.records.len() && distinct < ids.len() && ids.len() <= 2 * distinct
        };
        if mapping.kind.as_deref() != Some("type") || mapping.process_paths() != ["process"] {
            fill(&mut mapping.id, ID, &is_twice);
        }
    }
    // In `result` and `ok`, a boolean may be what a `cas` returned.
    let is_status = |sample: &Sample<'_>, path: &str| {
        are_words(sample, path)
            && (plain_name(path) != "result" || sample.values(path).all(|value| value.as_str().is_some()))
    };
    fill(&mut mapping.status, STATUS, &is_status);
    fill(&mut mapping.error, ERROR, &|_, _| true);
}

/// The field with the name of the operation. If there is no other, it may be one that also has a role, or is the status.
fn function(sample: &mut Sample<'_>, mapping: &HistoryMapping) -> Option<OneOrMore> {
    let is_name = |sample: &Sample<'_>, path: &str| {
        sample.values(path).all(|value| !matches!(value, Value::Map(_))) || path == "f"
    };
    let is_mapped = |sample: &Sample<'_>, path: &str| {
        sample.values(path).filter_map(word).any(|name| mapping.operations.contains_key(&name))
    };
    let mut all = Sample { records: sample.records, taken: mapping.ignore.clone() };
    sample.take(None, FUNCTION, is_name).or_else(|| all.take(None, FUNCTION, is_mapped)).map(OneOrMore::One)
}

/// The key, the input and the output. Returns whether they are in structs.
fn values(sample: &mut Sample<'_>, mapping: &mut HistoryMapping) -> bool {
    let is_nested = mapping.name_paths().first().is_none_or(|path| path.contains('.'));
    let request = sample.structure(STRUCTS, FUNCTION).filter(|_| is_nested);
    let function = mapping.name_paths().first().cloned();
    // Under another name than `input`, a list may be the arguments of a call, with the key among them.
    let is_value = |sample: &Sample<'_>, path: &str| {
        let takes_lists = |record: &Value| {
            let name = function.as_ref().and_then(|function| word(field(record, function)?)).unwrap_or_default();
            matches!(&*name.to_lowercase(), "cas" | "txn") || is_observation(&name) && !is_among(path, INPUT)
        };
        let is_plain = |record: &Value| match field(record, path) {
            Some(Value::List(_)) => takes_lists(record) || is_among(path, VALUE),
            Some(inner @ Value::Map(_)) => field(inner, "value").is_none(),
            _ => true,
        };
        ["input", "output", "value"].contains(&&*plain_name(path)) || sample.records.iter().all(is_plain)
    };
    let response = request.as_ref().and_then(|_| sample.structure(&[OUTPUT, VALUE].concat(), VALUE));
    if let Some(request) = &request {
        mapping.f = mapping.f.take().or_else(|| sample.take(Some(request), FUNCTION, any).map(OneOrMore::One));
        let are_words = |sample: &Sample<'_>, path: &str| {
            let is_word = |value: &Value| value.as_str().is_some_and(|word| mapping.meaning(word).is_some());
            sample.values(path).any(is_word)
        };
        if mapping.status.is_none() && response.is_some() {
            mapping.status = sample.take(response.as_deref(), &STATUS[..2], are_words);
        }
        sample.taken.extend([request].into_iter().chain(&response).cloned());
    }
    let mut fill = |slot: &mut Option<OneOrMore>,
                    within: Option<&str>,
                    names: &[&str],
                    fits: &dyn Fn(&Sample<'_>, &str) -> bool| {
        *slot = slot.take().or_else(|| sample.take(within, names, fits).map(OneOrMore::One));
    };
    if let Some(request) = request.as_deref() {
        fill(&mut mapping.key, Some(request), KEY, &any);
        fill(
            if is_among(request, VALUE) { &mut mapping.value } else { &mut mapping.input },
            Some(request),
            VALUE,
            &any,
        );
        response.iter().for_each(|response| fill(&mut mapping.output, Some(response), VALUE, &any));
    }
    fill(&mut mapping.key, None, KEY, &any);
    fill(&mut mapping.input, None, INPUT, &is_value);
    fill(&mut mapping.output, None, OUTPUT, &is_value);
    fill(&mut mapping.value, None, VALUE, &is_value);
    request.is_some()
}

/// The conventions of Porcupine's key-value model, which most of its users copy.
fn porcupine(sample: &Sample<'_>, mapping: &mut HistoryMapping, assumptions: &mut Vec<String>) {
    if let Some(kind) = mapping.kind.as_ref().filter(|kind| {
        !mapping.words.contains_key(&Meaning::Invoke) && sample.values(kind).all(|value| value.as_bool().is_some())
    }) {
        assumptions.push(format!("`{kind}` is false for a call and true for a return, as in Porcupine's events"));
        let words = [(Meaning::Invoke, "false"), (Meaning::Return, "true")];
        mapping.words.extend(words.map(|(meaning, word)| (meaning, OneOrMore::One(word.to_owned()))));
    }
    let Some(function) =
        mapping.name_paths().first().filter(|_| mapping.key.is_some() && mapping.operations.is_empty())
    else {
        return;
    };
    if sample.values(function).all(|code| matches!(code, Value::Int(0..=2))) {
        assumptions
            .push(format!("in `{function}`, 0 is get, 1 is put and 2 is append, as in Porcupine's key-value model"));
        let named = |(code, name): (u8, &str)| (code.to_string(), OperationMapping::Name(name.to_owned()));
        mapping.operations = (0..).zip(["get", "put", "append"]).map(named).collect();
    }
}

/// Chooses the unit of times that have a fraction. Returns whether all times are integers.
fn time_unit(sample: &Sample<'_>, mapping: &mut HistoryMapping, assumptions: &mut Vec<String>) -> bool {
    let paths = || [&mapping.time, &mapping.call, &mapping.ret, &mapping.duration].into_iter().flatten();
    let times = || paths().filter(|path| stated_unit(path).is_none()).flat_map(|path| sample.values(path));
    // Larger ones are the ends of operations that never returned.
    let numbers = || times().filter_map(magnitude).filter(|time| *time < 9e18 && *time != ((1_u64 << 53) - 1) as f64);
    let are_integers = times().all(|time| {
        matches!(time, Value::Int(_) | Value::BigInt(_)) || magnitude(time).is_some_and(|time| time.fract() == 0.0)
    });
    let has_dates = times().any(|time| moment(time).is_some());
    if let Some(path) = mapping.duration.as_ref().filter(|_| has_dates && mapping.time_unit.is_none()) {
        mapping.duration_unit = mapping.duration_unit.or_else(|| TimeUnit::after(words_of(path).last()?, &[""])?);
    }
    // The unit in the name of a call is that of its return too, and the other way round, unless that shows its own.
    let is_stated = [&mapping.call, &mapping.ret].into_iter().flatten().any(|path| stated_unit(path).is_some())
        && mapping.duration.is_none()
        && numbers().all(|time| time < EPOCH_SECONDS);
    if mapping.time_unit.is_none() && !has_dates && !is_stated && numbers().any(|time| time.fract() != 0.0) {
        let unit = TimeUnit::of_magnitude(numbers().fold(0.0, |most, time| time.abs().max(most)));
        assumptions.push(format!("times with a fraction are {}; `time-unit` in [history] sets the unit", unit.name()));
        if numbers().all(|time| RECENT_DAYS.contains(&time)) {
            assumptions
                .push("times are not a spreadsheet's serial dates; `dates = \"serial\"` reads those in CSV".to_owned());
        }
        mapping.time_unit = Some(unit);
    }
    are_integers
}
