//! Words of a fixed list may be written in any case.

use causet_platform::external::ModelProgram;
use toml::de::{DeTable, DeValue};

/// The keys whose values are words of a fixed list, by their section.
const WORDS: [(&str, &[&str]); 8] = [
    ("races", &["isolation"]),
    ("spans", &["time-unit", "duration-unit", "dates", "trust"]),
    ("traces", &["incomplete"]),
    ("check", &["model", "property", "at-least", "key", "shrink", "fail-on"]),
    ("analyze", &["fail-on", "severity"]),
    ("extract", &["rule-sets", "kind"]),
    ("history", &["time-unit", "duration-unit", "dates", "order", "separator", "decimal-mark", "fractions"]),
    ("collect", &["durability", "route", "consistency", "check", "model"]),
];

/// Puts the words of a file in lower case. They keep their positions.
pub(super) fn normalize(document: &mut DeTable<'_>) {
    for (section, keys) in WORDS {
        if let Some(section) = document.get_mut(section) {
            lower(section.get_mut(), keys, false);
        }
    }
    for key in ["unknown-fields", "optional"] {
        if let Some(word) = document.get_mut(key) {
            lower(word.get_mut(), &[], true);
        }
    }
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
