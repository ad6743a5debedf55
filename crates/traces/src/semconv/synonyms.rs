//! The other names under which a span may have the attribute that a user names.

use super::Spellings;
use super::renamed::{Change, ENUMERATIONS, RENAMINGS, Renaming, Scope};

/// Before a key, it asks for that name alone, and for its values as they were recorded.
pub const EXACT: &str = "exact:";

/// Another name of an attribute.
pub(crate) struct Synonym {
    pub name: String,
    /// It stands for the attribute in the spans that are in all of these.
    pub scopes: Vec<Scope>,
    pub conversion: Conversion,
}

/// How the value under another name becomes that of the attribute.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Conversion {
    Same,
    /// See [`Change::Qualified`].
    Qualified(&'static [char]),
    PathOfTarget,
    QueryOfTarget,
    /// With the query from `url.query`.
    TargetOfPath,
    ServiceOfMethod,
    Impossible,
}

/// A key without the prefix [`EXACT`].
pub fn bare_key(key: &str) -> &str {
    key.strip_prefix(EXACT).unwrap_or(key)
}

impl Renaming {
    /// What a key has after one of the two names; `None` if it is another attribute.
    fn rest<'k>(&self, key: &'k str, name: &str) -> Option<&'k str> {
        let rest = key.strip_prefix(name)?;
        (rest.is_empty() || self.is_prefix && rest.starts_with('.')).then_some(rest)
    }

    /// The older name, for a user who asks for the current one.
    fn older(&self, rest: &str) -> Option<Synonym> {
        let conversion = match self.change {
            Change::Nothing => Conversion::Same,
            Change::Qualified(separators) => Conversion::Qualified(separators),
            Change::Path => Conversion::PathOfTarget,
            Change::Query => Conversion::QueryOfTarget,
            // A service alone is no method.
            Change::Service => return None,
            Change::Incomparable => Conversion::Impossible,
        };

        // The name itself shows which system a span is of.
        let scopes = match self.scope {
            Scope::Servers | Scope::Clients | Scope::Unclear => vec![self.scope],
            Scope::All | Scope::Having(_) | Scope::OfSystem(..) | Scope::Relational => Vec::new(),
        };
        Some(Synonym { name: format!("{}{rest}", self.old), scopes, conversion })
    }

    /// The current name, for a user who asks for the older one.
    fn newer(&self, rest: &str) -> Option<Synonym> {
        let conversion = match self.change {
            Change::Nothing => Conversion::Same,
            Change::Qualified(separators) => Conversion::Qualified(separators),
            Change::Path => Conversion::TargetOfPath,
            // A query alone is no target.
            Change::Query => return None,
            Change::Service => Conversion::ServiceOfMethod,
            Change::Incomparable => Conversion::Impossible,
        };
        let scopes = if self.scope == Scope::All { Vec::new() } else { vec![self.scope] };
        Some(Synonym { name: format!("{}{rest}", self.new), scopes, conversion })
    }
}

/// The names that have been replaced by a key.
fn older_names(key: &str) -> impl Iterator<Item = Synonym> {
    RENAMINGS.iter().filter_map(move |renaming| renaming.older(renaming.rest(key, renaming.new)?))
}

/// The other names of a key, in order of precedence. An exact key has none.
pub(crate) fn synonyms(key: &str) -> Vec<Synonym> {
    let mut all: Vec<Synonym> = older_names(key).collect();
    for renaming in RENAMINGS {
        let Some(current) = renaming.rest(key, renaming.old).and_then(|rest| renaming.newer(rest)) else { continue };

        // Other versions may have had yet another name.
        let mut siblings = Vec::new();
        for mut sibling in older_names(&current.name).filter(|sibling| sibling.name != key) {
            sibling.conversion = match (current.conversion, sibling.conversion) {
                (Conversion::Same, conversion) | (conversion, Conversion::Same) => conversion,
                // Two parts of one new attribute, such as a function and its namespace, are not each other's names.
                _ => continue,
            };
            sibling.scopes.extend(&current.scopes);
            siblings.push(sibling);
        }
        all.push(current);
        all.extend(siblings);
    }
    all
}

/// All names under which a span may have the attribute with this key, the key itself first.
pub fn names_of(key: &str) -> Vec<String> {
    let others = synonyms(key).into_iter().map(|synonym| synonym.name);
    [bare_key(key).to_owned()].into_iter().chain(others).collect()
}

/// The other names of a key that mean the same in every span.
pub(crate) fn equivalent_names(key: &str) -> Vec<String> {
    let is_equivalent = |synonym: &Synonym| synonym.scopes.is_empty() && synonym.conversion == Conversion::Same;
    synonyms(key).into_iter().filter(is_equivalent).map(|synonym| synonym.name).collect()
}

/// A key, and the names that have replaced it.
pub(crate) fn current_names(key: &str) -> impl Iterator<Item = &str> {
    let replacements = RENAMINGS.iter().filter(move |renaming| renaming.old == key).map(|renaming| renaming.new);
    [key].into_iter().chain(replacements)
}

/// The spellings of each value of an attribute that has several, the current one first.
pub(crate) fn value_spellings(key: &str) -> &'static [Spellings] {
    let is_of_key = |name: &str| current_names(key).any(|current| current == name);
    ENUMERATIONS.iter().find(|enumeration| is_of_key(enumeration.key)).map_or(&[], |enumeration| enumeration.values)
}
