//! The parameters of a statement, as instrumentations record them.
//!
//! | attribute | written by | example |
//! |---|---|---|
//! | `db.query.parameter.KEY` | the semantic conventions; the key is a name, or a position from 0 | `7` |
//! | `db.postgresql.values`, `db.mysql.values` | Node.js | `["7", "null"]`, `[7,ann]` |
//! | `pgx.query.parameters` | otelpgx | `["7", "<nil>"]` |
//! | `db.statement.parameters` | Python, with `repr` | `(7, Decimal('2.5'))`, `{'id': 7}` |

use super::SlotValue;
use super::lexer::Slot;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;

/// Deeper values are taken as text, which bounds the recursion.
const MAX_DEPTH: usize = 3;

/// The parameters of one execution.
#[derive(Default)]
struct Parameters {
    by_position: Vec<SlotValue>,
    by_name: HashMap<String, SlotValue>,
}

impl Parameters {
    fn positional(values: impl Iterator<Item = SlotValue>) -> Self {
        Self { by_position: values.collect(), ..Self::default() }
    }

    fn value(&self, slot: &Slot) -> SlotValue {
        let found = match slot {
            Slot::Literal(value) => Some(value),
            Slot::Position(at) => self.by_position.get(*at).or_else(|| self.by_name.get(&at.to_string())),
            Slot::Name(name) => self.by_name.get(name),
        };
        found.cloned().unwrap_or(SlotValue::Unknown)
    }
}

/// The attributes with parameters, as symbols of a store.
pub(super) struct ParameterKeys {
    lists: Vec<Sym>,
    python: Option<Sym>,
    /// The name or position of the parameter in each attribute of the conventions.
    conventional: HashMap<Sym, String>,
}

impl ParameterKeys {
    pub(super) fn new(store: &SpanStore) -> Self {
        let conventional = store.attributes().keys().filter_map(|key| {
            let name = store.text(key).strip_prefix("db.query.parameter.")?;
            let number = name.strip_prefix('$').and_then(|number| number.parse::<usize>().ok()?.checked_sub(1));
            Some((key, number.map_or_else(|| name.trim_start_matches(['@', ':', '$']).to_owned(), |at| at.to_string())))
        });
        Self {
            lists: ["db.postgresql.values", "db.mysql.values", "pgx.query.parameters"]
                .iter()
                .filter_map(|name| store.key(name))
                .collect(),
            python: store.key("db.statement.parameters"),
            conventional: conventional.collect(),
        }
    }

    /// The values of the slots, for each execution.
    pub(super) fn bind(&self, span: StoredSpan<'_>, slots: &[Slot]) -> Vec<Vec<SlotValue>> {
        let positions = slots.iter().filter_map(|slot| match slot {
            Slot::Position(at) => Some(at + 1),
            _ => None,
        });
        let expected = positions.max().unwrap_or(0);

        let mut executions = self.recorded(span, expected);
        // With another number of values, it is unknown which belongs to which placeholder.
        for parameters in executions.iter_mut().filter(|parameters| parameters.by_position.len() != expected) {
            parameters.by_position.clear();
        }
        executions.iter().map(|parameters| slots.iter().map(|slot| parameters.value(slot)).collect()).collect()
    }

    fn recorded(&self, span: StoredSpan<'_>, expected: usize) -> Vec<Parameters> {
        let store = span.store();
        if let Some(Any::Str(repr)) = self.python.and_then(|key| span.attribute(key)) {
            return python_executions(&without_shortened(store.text(repr)), expected);
        }

        let parameters = match self.lists.iter().chain(&self.python).find_map(|key| span.attribute(*key)) {
            Some(Any::List(rows)) => {
                Parameters::positional(store.attributes().pairs(rows).map(|(_, value)| attribute_value(store, value)))
            }
            // Backends without arrays store them as JSON.
            Some(Any::Str(list)) => match serde_json::from_str::<Vec<String>>(store.text(list)) {
                Ok(texts) => Parameters::positional(texts.iter().map(|text| text_value(text))),
                Err(_) => Parameters::positional(items(store.text(list)).into_iter().flatten().map(text_value)),
            },
            _ => {
                let named = store.attributes().pairs(span.attributes()).filter_map(|(key, value)| {
                    Some((self.conventional.get(&key)?.clone(), attribute_value(store, value)))
                });
                Parameters { by_name: named.collect(), ..Parameters::default() }
            }
        };
        vec![parameters]
    }
}

fn attribute_value(store: &SpanStore, value: Any) -> SlotValue {
    match value {
        Any::Empty => SlotValue::Null,
        Any::Str(text) => text_value(store.text(text)),
        Any::Bool(value) => SlotValue::Text(value.to_string()),
        Any::Int(value) => SlotValue::Text(value.to_string()),
        Any::Double(value) => SlotValue::Text(value.to_string()),
        _ => SlotValue::Unknown,
    }
}

/// Node.js records strings as they are, and null, dates and arrays as JSON.
fn text_value(text: &str) -> SlotValue {
    match text {
        "null" | "<nil>" => SlotValue::Null,
        "?" | "[object Object]" => SlotValue::Unknown,
        _ if text.starts_with(['[', '"']) && text.ends_with([']', '"']) => python_value(text, 1),
        _ => SlotValue::Text(text.to_owned()),
    }
}

/// psycopg 3 shortens the content of its wrappers, as in `Jsonb({'a': 'b ... (57 chars))`, which leaves quotes open. Each
/// becomes an unknown object.
fn without_shortened(mut repr: &str) -> String {
    const KEPT_LETTERS: usize = 35;
    const MARK: &str = " ... (";

    let mut balanced = String::new();
    while let Some((before, after)) = repr.split_once(MARK) {
        let opening = before.char_indices().nth_back(KEPT_LETTERS).filter(|(_, letter)| *letter == '(');
        let rest = after.trim_start_matches(|letter: char| letter.is_ascii_alphanumeric() || letter == ' ');
        if let Some(((at, _), rest)) = opening.zip(rest.strip_prefix("))")) {
            balanced.extend([&before[..at], "(<>)"]);
            repr = rest;
        } else {
            balanced.extend([before, MARK]);
            repr = after;
        }
    }
    balanced + repr
}

/// The argument of `execute`, or each item of the argument of `executemany`.
fn python_executions(repr: &str, expected: usize) -> Vec<Parameters> {
    let rows = items(repr).filter(|_| !repr.starts_with('{')).unwrap_or_default();
    let is_batch = rows.iter().all(|row| match row.starts_with('{') {
        true => expected == 0,
        false => items(row).is_some_and(|values| values.len() == expected),
    });

    match is_batch && !rows.is_empty() {
        true => rows.into_iter().map(python_parameters).collect(),
        false => vec![python_parameters(repr)],
    }
}

fn python_parameters(repr: &str) -> Parameters {
    let items = items(repr).into_iter().flatten();
    if !repr.starts_with('{') {
        return Parameters::positional(items.map(|item| python_value(item, 1)));
    }

    let pairs = items.filter_map(|item| item.split_once(':'));
    let named = pairs.map(|(name, value)| (name.trim_matches(['\'', '"']).to_owned(), python_value(value.trim(), 1)));
    Parameters { by_name: named.collect(), ..Parameters::default() }
}

fn python_value(repr: &str, depth: usize) -> SlotValue {
    let verbatim = || SlotValue::Text(repr.to_owned());
    match repr {
        "None" | "null" => SlotValue::Null,
        "True" | "False" => SlotValue::Text(repr.to_lowercase()),
        _ if depth > MAX_DEPTH || repr.starts_with('{') => verbatim(),
        _ if repr.starts_with(['\'', '"']) => SlotValue::Text(unquote(repr)),
        // A member of an enum shows its value. Other objects show an address, which says nothing about their content.
        _ if repr.starts_with('<') => match repr.strip_suffix('>').and_then(|member| member.split_once(": ")) {
            Some((_, value)) => python_value(value, depth + 1),
            None => SlotValue::Unknown,
        },
        _ => {
            let (class, arguments) = repr.split_at(repr.find(['(', '[']).unwrap_or(0));
            let Some(arguments) = items(arguments) else { return verbatim() };
            match (class, &arguments[..]) {
                ("", _) => SlotValue::List(arguments.iter().map(|item| python_value(item, depth + 1)).collect()),
                ("datetime.datetime" | "datetime.date", _) => python_time(&arguments),
                // `Decimal('2.5')`, `UUID('…')` and the adapters of drivers wrap one value.
                (_, [value]) => python_value(value, depth + 1),
                _ => verbatim(),
            }
        }
    }
}

fn python_time(arguments: &[&str]) -> SlotValue {
    let [year, month, day, hour, minute, second, micros] =
        std::array::from_fn(|at| arguments.get(at).and_then(|number| number.parse::<u32>().ok()).unwrap_or(0));
    SlotValue::Text(format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{micros:06}"))
}

fn unquote(quoted: &str) -> String {
    let mut letters = quoted.chars();
    letters.next();
    letters.next_back();

    let mut text = String::with_capacity(quoted.len());
    while let Some(letter) = letters.next() {
        match (letter == '\\').then(|| letters.next()).flatten() {
            None => text.push(letter),
            Some('n') => text.push('\n'),
            Some('t') => text.push('\t'),
            Some(escaped @ ('\\' | '\'' | '"')) => text.push(escaped),
            Some(other) => text.extend(['\\', other]),
        }
    }
    text
}

/// The items of a list in any kind of brackets. `None` if the text is no list, or is truncated.
fn items(list: &str) -> Option<Vec<&str>> {
    let inner = list.strip_prefix(['(', '[', '{'])?.strip_suffix([')', ']', '}'])?;

    let mut items = Vec::new();
    let mut start = 0;
    let mut depth = 0usize;
    let mut quote = None;
    let mut bytes = inner.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match (quote, byte) {
            (Some(_), b'\\') => _ = bytes.next(),
            (Some(open), _) if open == byte => quote = None,
            (Some(_), _) => {}
            (None, b'\'' | b'"') => quote = Some(byte),
            (None, b'(' | b'[' | b'{' | b'<') => depth += 1,
            (None, b')' | b']' | b'}' | b'>') => depth = depth.checked_sub(1)?,
            (None, b',') if depth == 0 => {
                items.push(inner[start..at].trim());
                start = at + 1;
            }
            (None, _) => {}
        }
    }

    items.extend(Some(inner[start..].trim()).filter(|last| !last.is_empty()));
    (depth == 0 && quote.is_none()).then_some(items)
}
