//! The registry's entry for a model: its documentation and how to build it from options.

use super::{AnyModel, Call, Guess};
use crate::history::Value;
use crate::search::AnyStream;

/// An option with a value of the wrong kind: its name, and what was expected.
pub type BadOption = (&'static str, &'static str);

/// Builds a model from its options.
pub(crate) type Build = fn(&Options<'_>) -> Result<Box<dyn AnyModel>, BadOption>;

/// A registered model.
#[derive(Debug)]
pub struct ModelEntry {
    /// Its name on the command line.
    pub id: &'static str,
    /// A summary in one line.
    pub summary: &'static str,
    /// The sequential rule, the meaning of an unknown outcome, and the pure operations.
    pub documentation: &'static str,
    /// A small history with its verdict.
    pub example: Example,
    /// Its operations. A history with any other operation does not fit this model.
    pub functions: &'static [FunctionDoc],
    /// Its options.
    pub options: &'static [OptionDoc],
    /// Whether each key is an independent object; otherwise keys are part of the operations.
    pub per_key: bool,
    /// Models of one family agree on the functions that they share. When a model is inferred from a history, the first
    /// one represents the family.
    pub family: &'static str,
    /// Builds the model.
    pub(crate) build: Build,
}

impl ModelEntry {
    /// Checks operations as they are recorded, from an unknown state on, with up to `limit` configurations.
    ///
    /// # Errors
    /// The option that is wrong, and what was expected.
    pub fn stream(&self, options: &Options<'_>, limit: usize) -> Result<Box<dyn AnyStream>, BadOption> {
        (self.build)(options).map(|model| model.stream(limit).expect("the registry builds plain models"))
    }

    pub(crate) fn function(&self, name: &str) -> Option<&'static FunctionDoc> {
        self.functions.iter().find(|function| function.name == name)
    }

    /// Whether `false` is no result of a function, and so can mean that it was refused. A `delete` returns `false` if there
    /// was nothing to delete.
    pub fn can_refuse(&self, name: &str) -> bool {
        name != "delete"
            && self.function(name).is_some_and(|function| !function.has_result() || self.id == "fenced-lock")
    }

    pub(crate) fn has_option(&self, name: &str) -> bool {
        self.options.iter().any(|option| option.name == name)
    }

    /// Whether an operation never changes the state of the model with its default options. False if the model does not
    /// support the operation.
    pub fn only_reads(&self, call: &Call<'_>) -> bool {
        (self.build)(&Options(&[])).is_ok_and(|model| model.is_read(call).unwrap_or(false))
    }
}

/// A history in the `jsonl` form of the command line, with the verdict that it must get.
#[derive(Clone, Copy, Debug)]
pub struct Example {
    /// One operation per line.
    pub history: &'static str,
    /// `holds` or `violated`.
    pub verdict: &'static str,
}

/// One function of a model.
#[derive(Clone, Copy, Debug)]
pub struct FunctionDoc {
    /// The name of the function, such as `read`.
    pub name: &'static str,
    /// Its input and output.
    pub shape: &'static str,
}

impl FunctionDoc {
    /// Whether the model has a rule for its output.
    pub(crate) fn has_result(&self) -> bool {
        self.shape.contains('→')
    }

    /// Whether the model has a rule for its input.
    pub(crate) fn has_input(&self) -> bool {
        !self.shape.is_empty() && !self.shape.starts_with('→')
    }
}

/// One option of a model.
#[derive(Clone, Copy, Debug)]
pub struct OptionDoc {
    /// The name of the option, such as `initial`.
    pub name: &'static str,
    /// What it sets, and its default.
    pub summary: &'static str,
    /// The default, as text.
    pub default: &'static str,
    /// For options that set the initial state: infers the value from a history.
    pub guess: Option<Guess>,
}

/// Options by name; if a name is repeated, the last value wins.
#[derive(Clone, Copy, Debug)]
pub struct Options<'a>(pub &'a [(String, Value)]);

impl Options<'_> {
    #[doc(hidden)]
    pub const SILENCE: OptionDoc = OptionDoc {
        name: "silence",
        summary: "for how many seconds after its last span a Redis client that recorded no end may still write",
        default: "600",
        guess: None,
    };

    /// The option [`Self::SILENCE`]; `None` if it is malformed.
    #[doc(hidden)]
    pub fn silence(&self) -> Option<std::time::Duration> {
        Some(std::time::Duration::from_secs(self.whole_number(&Self::SILENCE)?.unsigned_abs()))
    }

    /// An option that is 0 or more, or else its documented default; `None` if it is malformed.
    pub(crate) fn whole_number(&self, option: &OptionDoc) -> Option<i64> {
        let number = self.get(option.name).map_or_else(|| option.default.parse().ok(), Value::as_int);
        number.filter(|number| *number >= 0)
    }

    /// The option's value, if given.
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.0.iter().rev().find(|(given, _)| given == name).map(|(_, value)| value)
    }

    /// Whether they say what objects hold before the first operation.
    #[doc(hidden)]
    pub fn states_start(&self) -> bool {
        self.get("initial").or(self.get("contents")).is_some()
    }

    /// The option's value, or null.
    pub fn value(&self, name: &str) -> Value {
        self.get(name).cloned().unwrap_or_default()
    }

    /// An integer option.
    ///
    /// # Errors
    /// The name and what was expected.
    pub fn int(&self, name: &'static str, default: i64) -> Result<i64, BadOption> {
        match self.get(name) {
            None => Ok(default),
            Some(value) => value.as_int().ok_or((name, "an integer")),
        }
    }
}
