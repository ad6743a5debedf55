//! Takes the key, the input and the output of an operation from its record.

use super::advice::quoted;
use super::cells::{is_zero, one_value, shaped, value_at};
use super::events::without_results;
use super::infer::Inferred;
use super::kind::Kind;
use super::says::Fields;
use crate::options::history::{HistoryMapping, OneOrMore, OperationMapping, Shape};
use crate::text::names::{field, plain_name, same_name};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::operations::{DELETES, SYNONYMS, is_observation, reads_keys};

/// `name` is the recorder's. `is_literal` says that the model is the user's, which has no listings. Returns whether a read in a
/// struct returned an empty text.
pub(super) fn read(
    inferred: &Inferred,
    is_literal: bool,
    (record, name): (&Value, &str),
    fields: &mut Fields<'static>,
) -> Result<bool, String> {
    let Inferred { mapping, has_structs, .. } = inferred;
    let (function, [own_input, own_output]) = operation(inferred, is_literal, name)?;
    let get = |paths: Option<&OneOrMore>, own: &str| match paths {
        Some(_) => value_at(record, paths),
        None => field(record, own)
            .filter(|_| {
                !mapping.paths().any(|path| path.split('.').next().is_some_and(|root| root.eq_ignore_ascii_case(own)))
            })
            .cloned(),
    };
    // A return need not repeat all parts of the key of its call.
    let lacks_part = |key: &OneOrMore| key.all().iter().any(|path| field(record, path).is_none());
    let is_partial =
        fields.kind.is_some_and(|kind| kind != Kind::Invoke) && mapping.key.as_ref().is_some_and(lacks_part);
    fields.key = get(mapping.key.as_ref(), "key").filter(|_| !is_partial);
    fields.input = own_input.map_or_else(|| get(mapping.input.as_ref(), "input"), |own| shaped(record, own));
    if let Some(only) = only_argument(mapping, record, function, own_input) {
        fields.input = one_value(record, only);
    }
    fields.output = own_output.map_or_else(|| get(mapping.output.as_ref(), "output"), |own| shaped(record, own));
    let value = get(mapping.value.as_ref(), "value");
    let is_value_in = |own: Option<&Shape>| {
        own.zip(mapping.value.as_ref())
            .is_some_and(|(own, value)| value.all().iter().all(|path| own.paths().contains(&path)))
    };
    match fields.kind {
        Some(Kind::Invoke) if own_input.is_some() => {}
        Some(Kind::Ok) if own_output.is_some() || *has_structs && fields.output.is_some() => {}
        Some(Kind::Ok) if fields.output.is_some() && mapping.output.is_some() => {}
        Some(_) => fields.value = value,
        None if is_value_in(own_input) => {}
        None => value.map_or(Ok(()), |value| place_value(value, ValueSide::of(function, is_literal), fields))?,
    }
    if matches!(fields.kind.or(fields.status), None | Some(Kind::Ok)) {
        let output = if fields.value.is_some() { &mut fields.value } else { &mut fields.output };
        let translated = mapping
            .operations
            .get(name)
            .and_then(|own| own.translated(output.as_ref().unwrap_or(&Value::Nil), mapping));
        *output = translated.or(output.take());
    }
    let reads_empty_text = *has_structs && !is_literal && forget_zeros(function, [own_input, own_output], fields);
    fields.function = Some(function.to_owned().into());
    Ok(reads_empty_text)
}

/// Which side of a complete operation its `value` is.
#[derive(Clone, Copy)]
pub(super) struct ValueSide {
    is_transaction: bool,
    is_read: bool,
    reads_keys: bool,
    is_literal: bool,
}

impl ValueSide {
    pub(super) fn of(function: &str, is_literal: bool) -> Self {
        let reads_keys = !is_literal && reads_keys(function);
        Self { is_transaction: function == "txn", is_read: is_observation(function), reads_keys, is_literal }
    }
}

/// Makes the `value` of a complete operation its input or its output.
#[inline]
pub(super) fn place_value(value: Value, side: ValueSide, fields: &mut Fields<'_>) -> Result<(), String> {
    let Fields { input, output, .. } = fields;
    if side.is_transaction && output.is_none() {
        *input = input.take().or_else(|| Some(without_results(value.as_list()?)));
        *output = Some(value);
    } else if (side.is_read || side.reads_keys) && output.is_none() {
        *output = Some(value);
    } else if side.is_literal && input.is_none() && output.is_none() {
        // Only the model knows which of the two it is.
        (*input, *output) = (Some(value.clone()), Some(value));
    } else if !side.is_read && input.is_none() {
        *input = Some(value);
    } else if !value.is_nil() && ![input.as_ref(), output.as_ref()].contains(&Some(&value)) {
        return Err("expected `input` and `output` in a complete operation, not `value` beside them".into());
    }
    Ok(())
}

/// The usual values that [`read`] passes over because this operation has its own. An empty list states that it has no value.
pub(super) fn displaced<'r>(
    mapping: &HistoryMapping,
    (record, name): (&'r Value, &str),
    kind: Option<Kind>,
) -> Vec<&'r Value> {
    let Some(OperationMapping::Fields { input, output, .. }) = mapping.operations.get(name) else { return Vec::new() };
    let [input, output] = [(input, Kind::Invoke), (output, Kind::Ok)].map(|(own, event)| {
        own.as_ref().is_some_and(|own| !own.paths().is_empty()) && kind.is_none_or(|kind| kind == event)
    });
    let value = kind.is_some() && (input || output);
    let sides =
        [(input, &mapping.input, "input"), (output, &mapping.output, "output"), (value, &mapping.value, "value")];
    let values = |(_, paths, own): (bool, &Option<OneOrMore>, &str)| {
        let paths = paths.as_ref().map_or(vec![own], |paths| paths.all().iter().map(String::as_str).collect());
        Vec::from_iter(paths.into_iter().filter_map(|path| field(record, path)))
    };
    let displaced: Vec<&Value> = sides.into_iter().filter(|(has_own, ..)| *has_own).flat_map(values).collect();
    // Once for each side that has it: a field that is both input and output is not read by being the other.
    sides.into_iter().flat_map(values).filter(|value| displaced.iter().any(|it| std::ptr::eq(*it, *value))).collect()
}

/// The model's name of an operation, and the paths of its input and output if it has its own.
fn operation<'a>(
    inferred: &'a Inferred,
    is_literal: bool,
    name: &'a str,
) -> Result<(&'a str, [Option<&'a Shape>; 2]), String> {
    match inferred.mapping.operations.get(name) {
        Some(OperationMapping::Fields { f, input, output, .. }) => Ok((f, [input.as_ref(), output.as_ref()])),
        Some(OperationMapping::Name(function)) => Ok((function, [None; 2])),
        None if name.parse::<i64>().is_ok() && inferred.has_structs => {
            Err(format!("the operation {name} is a number; give it a name in [history.operations]"))
        }
        None if inferred.mapping.name_paths().len() > 1 && name.contains(' ') && !is_literal => {
            Err(format!("no model has this operation; in [history], set `operations.{}`", quoted(name)))
        }
        None => Ok((name, [None; 2])),
    }
}

/// The first of two paths, if the list of arguments ends before the second. That is another form of the operation, as of `replace`.
fn only_argument<'p>(
    mapping: &'p HistoryMapping,
    record: &Value,
    function: &str,
    own: Option<&'p Shape>,
) -> Option<&'p str> {
    let paths =
        own.map_or(mapping.input.as_ref(), |own| if let Shape::Paths(paths) = own { Some(paths) } else { None });
    let [only, second] = paths?.all() else { return None };
    // A pair that reads may return too is data.
    (!mapping.has_compound_outputs()).then_some(())?;
    let is_cas = SYNONYMS.iter().any(|names| names[0] == "cas" && names.iter().any(|name| same_name(name, function)));
    let (list, item) = second.rsplit_once('.').filter(|_| !second.contains("[]") && !is_cas)?;
    (field(record, list)?.as_list()?.len() <= item.parse().ok()?).then_some(only)
}

/// Whether a change returns a number, which may be 0: `add-and-get`, `AddAndGet`.
fn has_number(function: &str) -> bool {
    function.to_lowercase().ends_with("get")
}

/// Removes the values that a struct for all operations has left at zero. Returns whether a read returned an empty text.
fn forget_zeros(function: &str, [own_input, own_output]: [Option<&Shape>; 2], fields: &mut Fields<'static>) -> bool {
    let is_read = is_observation(function);
    let (is_call, is_return) = (fields.kind == Some(Kind::Invoke), fields.kind == Some(Kind::Ok));
    let output = fields.output.as_ref().or(fields.value.as_ref().filter(|_| is_return));
    let reads_empty_text = is_read && output.and_then(Value::as_str) == Some("");
    if own_input.is_none() && DELETES.contains(&&*plain_name(function)) {
        fields.input.take_if(|value| is_zero(value));
        fields.value.take_if(|value| is_call && is_zero(value));
    }
    let (unset, is_own) = if is_read { (&mut fields.input, own_input) } else { (&mut fields.output, own_output) };
    let has_unset_value = if is_read { is_call } else { is_return };
    let event = has_unset_value.then_some(&mut fields.value);
    let is_unset = is_own.is_none() && (is_read || !has_number(function));
    for slot in [Some(unset), event].into_iter().flatten().filter(|_| is_unset) {
        slot.take_if(|value| is_zero(value) && value.as_bool().is_none());
    }
    reads_empty_text
}
