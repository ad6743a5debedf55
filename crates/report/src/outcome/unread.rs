//! The fields of a history that nothing has read. They are the condition of a verdict, or the reason why there is none.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The most fields that a sentence names.
const MAX_NAMED: usize = 12;

/// A field of a history that is neither read by the model, nor part of the format, nor ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnreadField {
    /// The input, as in the results.
    pub input: String,
    /// The name of the `[[check]]`; set only by `causet gate`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub check: String,
    /// Its path, such as `Input.Mode`.
    pub field: String,
    /// A record that has it; empty if that is not known.
    pub position: String,
    /// What is known about it.
    pub kind: UnreadKind,
    /// If the verdict is unknown because of such fields: lines for `[history]` that would give it a meaning.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
}

/// The kinds of [`UnreadField`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum UnreadKind {
    /// Nothing is known.
    #[default]
    Plain,
    /// It behaves like a condition, an outcome or a part of the key, so that no verdict is definite.
    Suspect,
    /// Its meaning is only a guess.
    Guessed,
    /// It has the name of something that changes no verdict, such as `node`, or is one of the free fields of Jepsen.
    Harmless,
}

impl UnreadField {
    /// The names of some fields, for a sentence.
    pub fn names<'a>(fields: impl IntoIterator<Item = &'a Self>) -> String {
        let names: BTreeSet<&str> = fields.into_iter().map(|field| &*field.field).collect();
        let named: Vec<String> = names.iter().take(MAX_NAMED).map(|name| format!("`{name}`")).collect();
        match &named[..] {
            _ if names.len() > MAX_NAMED => format!("{} and {} more", named.join(", "), names.len() - MAX_NAMED),
            [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
            _ => named.concat(),
        }
    }

    /// The sentence that these fields do not matter; `None` if there are none.
    pub fn irrelevant(fields: &[&Self]) -> Option<String> {
        let first = fields.first()?;
        let verb = if fields.iter().all(|other| other.field == first.field) { "does" } else { "do" };
        Some(format!("{} {verb} not matter", Self::names(fields.iter().copied())))
    }

    /// The lines from which a user chooses those that are true of these fields, each under a comment by `describe`. Only
    /// `most` fields get lines of their own: those that are likeliest to matter.
    pub fn choices(fields: &[&Self], most: usize, describe: impl Fn(&Self) -> String) -> Vec<String> {
        let mut ranked: Vec<&Self> = Vec::new();
        for kind in [UnreadKind::Suspect, UnreadKind::Guessed, UnreadKind::Plain, UnreadKind::Harmless] {
            ranked.extend(fields.iter().copied().filter(|field| field.kind == kind));
        }
        let (likeliest, others) = ranked.split_at(most.min(ranked.len()));

        let mut lines = Vec::new();
        for field in likeliest {
            lines.push(format!("# {}", describe(field)));
            lines.extend(field.settings.iter().cloned());
        }
        if !others.is_empty() {
            let names = Self::names(others.iter().copied());
            lines.push(format!("# also {names}; `--report json` has the lines for every field"));
        }

        let unread = fields.iter().filter(|field| field.kind != UnreadKind::Guessed);
        let quoted: Vec<String> = unread.map(|field| serde_json::Value::from(&*field.field).to_string()).collect();
        lines.extend(
            (!quoted.is_empty()).then(|| format!("ignore = [{}]  # those that do not matter", quoted.join(", "))),
        );
        lines
    }
}
