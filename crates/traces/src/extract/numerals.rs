//! Text that spells a number in an unusual way, such as `1.10`, `5.0` or `12e3`.
//!
//! An attribute may be JSON text or a native string, and nothing says which. For most texts that makes no difference: "7" is
//! 7 either way, and equals no other text. But as numbers, the releases "1.1" and "1.10" would be one key, and a stale read of
//! the first would pass. So only the usual spelling of a number is always that number. Another one stays text, also inside a
//! list or an object, unless the whole recording shows that no two texts become one.

use causet_checkers::history::Value;
use causet_checkers::history::commands::Parse;
use foldhash::HashMap;
use std::cell::{Cell, RefCell};
use std::ops::Range;

/// Reads the texts of one pass over a store. By default, unusual spellings stay text.
#[derive(Default)]
pub(super) struct Numerals {
    are_numbers: bool,
    /// By number: the first of its unusual spellings.
    unusual: RefCell<HashMap<Value, String>>,
    has_merged_texts: Cell<bool>,
}

impl Numerals {
    /// For a second pass, which reads all spellings as numbers.
    pub(super) fn into_numbers(self) -> Self {
        Self { are_numbers: true, ..self }
    }

    /// Whether any unusual spelling has stayed text.
    pub(super) fn has_kept_text(&self) -> bool {
        !self.are_numbers && !self.unusual.borrow().is_empty()
    }

    /// Whether two different texts have become one number.
    pub(super) fn has_merged_texts(&self) -> bool {
        self.has_merged_texts.get()
    }

    /// The value of a text. What is not JSON is a string.
    pub(super) fn value(&self, text: &str, parse: Parse<'_>) -> Value {
        match parse(text) {
            Some(document @ (Value::List(_) | Value::Map(_))) => {
                self.with_quoted_numerals(text, parse).and_then(|quoted| parse(&quoted)).unwrap_or(document)
            }
            Some(value) if !is_number(&value) || !self.keeps_text(text, &value) => value,
            _ => Value::str(text),
        }
    }

    /// A JSON document with quotes around the numbers that stay text; `None` if it has none.
    fn with_quoted_numerals(&self, document: &str, parse: Parse<'_>) -> Option<String> {
        let mut quoted = String::new();
        let mut copied = 0;
        for range in numerals_in(document) {
            let numeral = &document[range.clone()];
            if parse(numeral).is_some_and(|number| self.keeps_text(numeral, &number)) {
                quoted.extend([&document[copied..range.start], "\"", numeral, "\""]);
                copied = range.end;
            }
        }
        (copied > 0).then(|| quoted + &document[copied..])
    }

    fn keeps_text(&self, text: &str, number: &Value) -> bool {
        if self.are_numbers {
            if self.unusual.borrow().get(number).is_some_and(|other| other != text) {
                self.has_merged_texts.set(true);
            }
            return false;
        }

        if is_usual(text, number) {
            return false;
        }
        self.unusual.borrow_mut().entry(number.clone()).or_insert_with(|| text.to_owned());
        true
    }
}

fn is_number(value: &Value) -> bool {
    matches!(value, Value::Int(_) | Value::BigInt(_) | Value::Float(_))
}

/// Whether valid JSON spells its number as the number prints.
fn is_usual(text: &str, number: &Value) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit()) || text == number.to_string()
}

/// The positions of the numbers in valid JSON.
fn numerals_in(document: &str) -> impl Iterator<Item = Range<usize>> {
    let bytes = document.as_bytes();
    let mut at = 0;
    let mut is_in_string = false;
    std::iter::from_fn(move || {
        while let Some(&byte) = bytes.get(at) {
            let start = at;
            at += 1;
            match byte {
                b'\\' => at += 1,
                b'"' => is_in_string = !is_in_string,
                b'-' | b'0'..=b'9' if !is_in_string => {
                    at += bytes[at..].iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count();
                    return Some(start..at);
                }
                _ => {}
            }
        }
        None
    })
}

/// A value in which the unusual spellings that have stayed text are numbers.
pub fn numerals_as_numbers(value: &Value, parse: Parse<'_>) -> Value {
    match value {
        Value::Str(text) => match parse(text) {
            Some(number) if is_number(&number) && !is_usual(text, &number) => number,
            _ => value.clone(),
        },
        Value::List(items) => Value::list(items.iter().map(|item| numerals_as_numbers(item, parse))),
        Value::Map(pairs) => {
            Value::map(pairs.iter().map(|(name, part)| (name.clone(), numerals_as_numbers(part, parse))))
        }
        _ => value.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_in_strings_are_no_numbers() {
        let document = r#"{"a1": [1.10, "2.0 \" 3.0", -4e+2, true], "é\\": 5}"#;
        let found = Vec::from_iter(numerals_in(document).map(|range| &document[range]));
        assert_eq!(found, ["1.10", "-4e+2", "5"]);
    }
}
