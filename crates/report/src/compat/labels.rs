//! The facts that released types without an inner form keep in their texts. Programs fill these types too, as the authors of
//! models and detectors do, so the texts are their only source.

use crate::outcome::{Finding, RootCause};

impl RootCause {
    /// Whether its instance is a whole zone.
    #[doc(hidden)]
    pub fn is_zone(&self) -> bool {
        self.instance.as_ref().is_some_and(|name| name.starts_with(Self::ZONE))
    }
}

impl Finding {
    /// A title without its numbers, their units, and the way of its example through services. A name may have digits, as `db1` does.
    pub fn wording(&self) -> String {
        let title = self.title.as_str();
        let title = title.rsplit_once(": ").filter(|(_, way)| way.contains('→')).map_or(title, |(rest, _)| rest);
        let is_number = |word: &str| word.chars().find(|letter| letter.is_alphanumeric()).is_some_and(char::is_numeric);
        let words = title.split([' ', '(', ')']).filter(|word| !is_number(word));
        words.filter(|word| !["ns", "µs", "ms", "s", "min"].contains(&word.trim_end_matches(','))).collect()
    }
}
