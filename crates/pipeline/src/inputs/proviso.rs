//! What a verdict on traces may not rest on: fields of tables that nothing has read, and attributes that no span has.

use causet_checkers::vocabulary::fields::HARMLESS;
use causet_checkers::vocabulary::is_among;
use causet_formats::{ReadOptions, UnknownFields};
use causet_traces::calls::UnreadFields;
use causet_traces::store::SpanStore;

/// The most fields that a brief message names.
const MAX_NAMED: usize = 3;
/// Fields with these words are named first.
const OUTCOME_WORDS: [&str; 5] = ["status", "err", "fail", "result", "code"];

/// Fields that a verdict depends on, although nothing says what they mean.
pub(crate) struct Proviso {
    /// As in "if `region` does not matter".
    pub(crate) condition: String,
    /// The line of causet.toml that declares it.
    pub(crate) advice: String,
    pub(crate) is_denied: bool,
    pub(crate) fields: Vec<String>,
}

impl Proviso {
    /// For those of some fields that are not ignored, with what is supposed of one and of several.
    pub(crate) fn new<'f>(
        fields: impl IntoIterator<Item = &'f str>,
        [one, several]: [&str; 2],
        options: &ReadOptions,
    ) -> Option<Self> {
        let mapping = options.spans.ignoring(&options.ignored_fields);
        let fields: Vec<&str> = fields.into_iter().filter(|field| !mapping.ignores(field)).collect();
        let all: Vec<&str> = options.spans.ignored().iter().map(String::as_str).chain(fields.iter().copied()).collect();
        (!fields.is_empty()).then(|| Self {
            condition: format!("if `{}` {}", fields.join("`, `"), if fields.len() == 1 { one } else { several }),
            advice: format!("if so, write in [spans] of causet.toml: ignore = {}", toml::Value::from(all)),
            is_denied: options.unknown_fields == UnknownFields::Deny,
            fields: fields.iter().map(|field| (*field).to_owned()).collect(),
        })
    }

    /// For the fields of tables.
    pub(crate) fn of_unread<'f>(fields: impl IntoIterator<Item = &'f str>, options: &ReadOptions) -> Option<Self> {
        let mut unread = Self::new(fields, ["does not matter", "do not matter"], options)?;
        let is_doubtful = unread.fields.iter().any(|field| !is_among(field, HARMLESS));
        unread.is_denied |= is_doubtful && options.unknown_fields == UnknownFields::Ask;
        Some(unread)
    }

    /// Why the fields of tables leave a verdict unknown, if they do.
    pub(crate) fn denial(store: &SpanStore, options: &ReadOptions) -> Option<String> {
        let unread = Self::of_unread(UnreadFields::of(store).names(), options)?;
        unread.is_denied.then(|| unread.message())
    }

    /// For a run without a verdict: of many fields, only those that most likely tell an outcome.
    pub(crate) fn brief_message(&self) -> String {
        if self.fields.len() <= MAX_NAMED {
            return self.message();
        }

        let is_likely = |field: &&str| OUTCOME_WORDS.iter().any(|word| field.to_lowercase().contains(word));
        let (likely, others): (Vec<&str>, Vec<&str>) = self.fields.iter().map(String::as_str).partition(is_likely);
        let named = [likely, others].concat()[..MAX_NAMED].join("`, `");
        format!("{} fields are only read as attributes, such as `{named}`; `causet gate` lists all", self.fields.len())
    }

    pub(crate) fn message(&self) -> String {
        format!("a verdict is only right {}; {}", self.condition, self.advice)
    }
}
