//! What happens to the document before it is deserialized as a [`Config`].
//!
//! `Config` and [`Check`](super::Check) can't get another field without breaking programs that construct them, so later keys
//! are taken out first: `unknown-fields`, `[history]`, `[spans]`, and [`LaterCheckKeys`]. Words are put in lower case.

use super::Config;
use super::private::PrivateSection;
use super::races::RacesSection;
use super::run::RunSection;
use crate::external::ModelProgram;
use crate::formats::{HistoryMapping, SpanMapping, UnknownFields};
use crate::units::Duration;
use serde::{Deserialize, Serialize};
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer, Error, ValueDeserializer};

/// The later keys of the file and of a check, each after a key that only that table has.
pub(super) const LATER_KEYS: &[(&str, &str)] = &[
    ("extract", "unknown-fields"),
    ("extract", "private"),
    ("extract", "history"),
    ("extract", "spans"),
    ("extract", "races"),
    ("extract", "run"),
    ("reason", "object"),
    ("property", "at-least"),
    ("property", "merge"),
    ("property", "model-command"),
    ("property", "model-timeout"),
    ("property", "where"),
];

/// The keys whose values are words of a fixed list, by their section.
const WORDS: [(&str, &[&str]); 8] = [
    ("races", &["isolation"]),
    ("spans", &["time-unit", "duration-unit", "trust"]),
    ("traces", &["incomplete"]),
    ("check", &["model", "property", "at-least", "key", "shrink", "fail-on"]),
    ("analyze", &["fail-on", "severity"]),
    ("extract", &["rule-sets", "kind"]),
    ("history", &["time-unit", "duration-unit", "order", "decimal-mark", "fractions"]),
    ("collect", &["durability", "route", "consistency", "check", "model"]),
];

pub(super) struct Document {
    pub(super) config: Config,
    pub(super) private: PrivateSection,
    pub(super) history: HistoryMapping,
    pub(super) spans: SpanMapping,
    pub(super) unknown_fields: UnknownFields,
    pub(super) races: Option<RacesSection>,
    pub(super) run: RunSection,
    /// By suppression: its `object`.
    pub(super) suppressed_objects: Vec<Option<String>>,
    /// By check.
    pub(super) later: Vec<LaterCheckKeys>,
}

/// The keys of a `[[check]]` that [`Check`](super::Check) has no field for.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "kebab-case")]
#[doc(hidden)]
pub struct LaterCheckKeys {
    /// It becomes part of `property`.
    #[serde(skip)]
    at_least: Option<Spanned<String>>,
    /// Whether the inputs are one history.
    pub merge: Option<bool>,
    pub model_command: Option<Spanned<String>>,
    pub model_timeout: Option<Spanned<Duration>>,
    /// A condition on the spans that carry its operations.
    #[serde(rename = "where")]
    pub selection: Option<Spanned<String>>,
}

pub(super) fn parse(text: &str) -> Result<Document, Error> {
    let mut document = DeTable::parse(text)?;
    for (section, keys) in WORDS {
        document.get_mut().get_mut(section).into_iter().for_each(|section| lower(section.get_mut(), keys, false));
    }
    document.get_mut().get_mut("unknown-fields").into_iter().for_each(|word| lower(word.get_mut(), &[], true));
    let unknown_fields = document.get_mut().remove("unknown-fields").map(value).transpose()?.unwrap_or_default();
    let private = document.get_mut().remove("private").map(value).transpose()?.unwrap_or_default();
    let history = document.get_mut().remove("history").map(value).transpose()?.unwrap_or_default();
    let spans = document.get_mut().remove("spans").map(value).transpose()?.unwrap_or_default();
    let later = |check: &mut DeValue<'_>| -> Result<LaterCheckKeys, Error> {
        let DeValue::Table(check) = check else { return Ok(LaterCheckKeys::default()) };
        Ok(LaterCheckKeys {
            at_least: check.remove("at-least").map(value).transpose()?,
            selection: check.remove("where").map(value).transpose()?,
            merge: check.remove("merge").map(value).transpose()?,
            model_command: check.remove("model-command").map(value).transpose()?,
            model_timeout: check.remove("model-timeout").map(value).transpose()?,
        })
    };
    let later: Vec<_> = match document.get_mut().get_mut("check").map(Spanned::get_mut) {
        Some(DeValue::Array(checks)) => {
            checks.iter_mut().map(|check| later(check.get_mut())).collect::<Result<_, _>>()?
        }
        Some(check) => vec![later(check)?],
        None => Vec::new(),
    };
    let races = document.get_mut().remove("races").map(value).transpose()?;
    let run = document.get_mut().remove("run").map(value).transpose()?.unwrap_or_default();
    let suppressed_objects = match document.get_mut().get_mut("suppress").map(Spanned::get_mut) {
        Some(DeValue::Array(all)) => {
            all.iter_mut().map(|each| take_object(each.get_mut())).collect::<Result<_, _>>()?
        }
        Some(only) => vec![take_object(only)?],
        None => Vec::new(),
    };
    let mut config = Config::deserialize(Deserializer::from(document))?;
    // `at-least` means the same as one more entry of `property`.
    for (check, level) in
        config.checks.iter_mut().zip(&later).filter_map(|(check, later)| Some((check, later.at_least.clone()?)))
    {
        if check.property.is_empty() {
            check.property.push(Spanned::new(level.span(), "strongest".to_owned()));
        }
        check.property.push(level);
    }
    Ok(Document { config, private, races, run, suppressed_objects, history, spans, unknown_fields, later })
}

fn take_object(suppression: &mut DeValue<'_>) -> Result<Option<String>, Error> {
    let DeValue::Table(table) = suppression else { return Ok(None) };
    table.remove("object").map(value).transpose()
}

fn value<'t, T: Deserialize<'t>>(value: Spanned<DeValue<'t>>) -> Result<T, Error> {
    T::deserialize(ValueDeserializer::from(value))
}

/// Puts the values of these keys in lower case, at any depth but in the tables whose keys are the user's.
fn lower(value: &mut DeValue<'_>, keys: &[&str], is_word: bool) {
    match value {
        DeValue::String(text) if is_word && !ModelProgram::is_python(text) => *text = text.trim().to_lowercase().into(),
        DeValue::Array(items) => items.iter_mut().for_each(|item| lower(item.get_mut(), keys, is_word)),
        DeValue::Table(table) => {
            for (key, value) in table
                .iter_mut()
                .filter(|(key, _)| !["model-option", "attributes", "operations"].contains(&&**key.get_ref()))
            {
                lower(value.get_mut(), keys, keys.contains(&&**key.get_ref()));
            }
        }
        _ => {}
    }
}
