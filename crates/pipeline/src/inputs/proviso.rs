//! What a verdict on traces may not rest on: fields of tables that nothing has read, and attributes that no span has.

use causet_formats::{ReadOptions, UnknownFields};
use causet_traces::store::SpanStore;

/// Fields that a verdict depends on, although nothing says what they mean.
pub(crate) struct Proviso {
    /// As in "if `region` does not matter".
    pub(crate) condition: String,
    /// The line of causet.toml that declares it.
    pub(crate) advice: String,
    pub(crate) is_denied: bool,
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
        })
    }

    /// For the fields of tables.
    pub(crate) fn of_unread<'f>(fields: impl IntoIterator<Item = &'f str>, options: &ReadOptions) -> Option<Self> {
        Self::new(fields, ["does not matter", "do not matter"], options)
    }

    /// Why the fields of tables leave a verdict unknown, if they do.
    pub(crate) fn denial(store: &SpanStore, options: &ReadOptions) -> Option<String> {
        let is_denied = options.unknown_fields == UnknownFields::Deny;
        is_denied.then(|| Self::of_unread(store.unread_fields(), options)).flatten().map(|unread| unread.message())
    }

    pub(crate) fn message(&self) -> String {
        format!("a verdict is only right {}; {}", self.condition, self.advice)
    }
}
