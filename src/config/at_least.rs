//! `at-least` of a `[[check]]`: a level that must hold, beside the list of all levels.
//!
//! It means the same as one more entry of `property`. [`Check`](super::Check) can't get another field without breaking
//! programs that construct it, so the key is taken out of the document before that is deserialized.

use super::Config;
use serde::Deserialize;
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer, Error, ValueDeserializer};

pub(super) const KEY: &str = "at-least";

/// Deserializes a configuration.
pub(super) fn parse(text: &str) -> Result<Config, Error> {
    let mut document = DeTable::parse(text)?;
    let levels: Vec<Option<Spanned<DeValue<'_>>>> = match document.get_mut().get_mut("check").map(Spanned::get_mut) {
        Some(DeValue::Array(checks)) => checks.iter_mut().map(|check| take(check.get_mut())).collect(),
        Some(check) => vec![take(check)],
        None => Vec::new(),
    };
    let mut config = Config::deserialize(Deserializer::from(document))?;
    for (check, level) in config.checks.iter_mut().zip(levels) {
        let Some(level) = level else { continue };
        let level = Spanned::<String>::deserialize(ValueDeserializer::from(level))?;
        if check.property.is_empty() {
            check.property.push(Spanned::new(level.span(), "strongest".to_owned()));
        }
        check.property.push(level);
    }
    Ok(config)
}

fn take<'t>(check: &mut DeValue<'t>) -> Option<Spanned<DeValue<'t>>> {
    let DeValue::Table(check) = check else { return None };
    check.remove(KEY)
}
