//! Rules that turn spans without `causet.op.…` attributes into operations: which spans match, and templates for the
//! operation's fields.
//!
//! A template is text with placeholders. `{attribute.key}` is an attribute of the span or else of its resource; `{a|b}`
//! is the first attribute that is set, `{a?}` is optional, `{a#1}` is the second word of the value, `{a#1$}` requires
//! that it is the last word. `{name}`, `{service}`, `{instance}` and `{span.kind}` are fields of the span. A template
//! that is a single placeholder keeps the attribute's type.

use super::roles::RuleRoles;
use super::sets::{Convention, RuleText};
use crate::store::{Any, Rows, SpanKind, SpanStore, StoredSpan};
use globset::{Glob, GlobMatcher};
use std::sync::Arc;

/// The templates of a rule, in the order of [`RuleText::templates`].
pub const TEMPLATES: [&str; 6] = ["f", "key", "input", "output", "status", "process"];

/// A valid rule.
#[derive(Clone, Debug)]
pub struct Rule {
    /// Name of the rule in messages.
    pub name: String,
    /// Whether it may match no span.
    pub is_optional: bool,
    span: Option<GlobMatcher>,
    service: Option<GlobMatcher>,
    kind: Option<SpanKind>,
    attributes: Vec<(Vec<String>, GlobMatcher)>,
    templates: [Option<Vec<Part>>; 6],
    pub(super) roles: Option<Arc<dyn RuleRoles>>,
    /// The built-in code that reads its spans instead of the templates.
    pub(super) convention: Option<Convention>,
}

/// A piece of a template.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Part {
    Text(String),
    Place { keys: Vec<String>, word: Option<(usize, bool)>, optional: bool },
}

/// The result of a template for a span.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Made {
    /// The attribute itself.
    Native(Any),
    Text(String),
    /// An optional placeholder without a value.
    Nothing,
}

/// Why a template has no result for a span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Unmade {
    /// The attribute is not set.
    Missing(String),
    /// The attribute's value can't be used.
    Unusable(String),
}

impl Rule {
    /// Whether the keys and values of its operations are the literals of statements.
    pub fn reads_statements(&self) -> bool {
        matches!(self.convention, Some(Convention::Database { .. }))
    }

    /// Parses a rule.
    ///
    /// # Errors
    /// The index of the invalid template (or [`TEMPLATES`]'s length for another field), and a message.
    pub fn new(text: &RuleText) -> Result<Self, (usize, String)> {
        let glob = |text: &String| match Glob::new(text) {
            Ok(glob) => Ok(glob.compile_matcher()),
            Err(error) => Err((TEMPLATES.len(), error.to_string())),
        };
        let mut templates: [Option<Vec<Part>>; 6] = Default::default();
        for (at, template) in text.templates.iter().enumerate() {
            templates[at] = template.as_deref().map(parts).transpose().map_err(|message| (at, message))?;
        }
        let convention = text.templates[0].as_deref().and_then(Convention::of_template);
        if let Some(at) = (1..TEMPLATES.len()).find(|&at| convention.is_some() && templates[at].is_some()) {
            return Err((at, "the rule set that `f` names determines this field; remove it".to_owned()));
        }
        let attribute = |(keys, text): &(String, String)| Ok((with_other_names(keys), glob(text)?));
        Ok(Self {
            name: text.name.clone(),
            is_optional: text.is_optional,
            span: text.span.as_ref().map(glob).transpose()?,
            service: text.service.as_ref().map(glob).transpose()?,
            kind: text.kind.as_deref().map(kind).transpose().map_err(|message| (TEMPLATES.len(), message))?,
            attributes: text.attributes.iter().map(attribute).collect::<Result<_, _>>()?,
            templates,
            roles: None,
            convention,
        })
    }

    /// The same rule with roles for attributes, and words for its status.
    #[must_use]
    pub fn with_roles(self, roles: Arc<dyn RuleRoles>) -> Self {
        Self { roles: Some(roles), ..self }
    }

    /// Whether a built-in rule set reads its spans.
    pub fn is_built_in(&self) -> bool {
        self.convention.is_some()
    }

    /// Whether a filter, a template or a role names an attribute.
    pub(super) fn reads(&self, key: &str) -> bool {
        let has_key = |keys: &[String]| keys.iter().any(|own| own == key);
        let mut parts = self.templates.iter().flatten().flatten();
        let mut with_role = self.roles.iter().flat_map(|roles| roles.attributes());

        self.attributes.iter().any(|(keys, _)| has_key(keys))
            || parts.any(|part| matches!(part, Part::Place { keys, .. } if has_key(keys)))
            || with_role.any(|attribute| has_key(&alternatives(&attribute.key)))
    }

    /// A condition or a version that no span of a store has.
    pub(super) fn absent_attribute(&self, store: &SpanStore) -> Option<&str> {
        let expected = self.roles.as_ref()?.attributes().iter().filter(|attribute| attribute.is_expected);
        let mut keys = expected.map(|attribute| &*attribute.key);
        keys.find(|keys| alternatives(keys).iter().all(|key| store.key(key).is_none()))
    }

    /// Whether the rule matches a span.
    pub(super) fn takes(&self, store: &SpanStore, span: StoredSpan<'_>) -> bool {
        self.kind.is_none_or(|kind| span.kind() == kind)
            && self.span.as_ref().is_none_or(|glob| glob.is_match(span.name_text()))
            && self.service.as_ref().is_none_or(|glob| glob.is_match(span.service_text()))
            && self
                .attributes
                .iter()
                .all(|(keys, glob)| find(store, span, keys).is_some_and(|any| glob.is_match(super::text(store, any))))
    }

    pub(super) fn has(&self, template: usize) -> bool {
        self.templates[template].is_some()
    }

    /// Applies a template to a span; nothing if the rule does not have it.
    pub(super) fn make(&self, template: usize, store: &SpanStore, span: StoredSpan<'_>) -> Result<Made, Unmade> {
        let Some(parts) = &self.templates[template] else { return Ok(Made::Nothing) };
        if let [part @ Part::Place { .. }] = &parts[..] {
            return place(part, store, span);
        }
        let mut text = String::new();
        for part in parts {
            match part {
                Part::Text(literal) => text.push_str(literal),
                Part::Place { .. } => match place(part, store, span)? {
                    Made::Native(any) => text.push_str(&super::text(store, any)),
                    Made::Text(word) => text.push_str(&word),
                    Made::Nothing => {}
                },
            }
        }
        Ok(Made::Text(text))
    }
}

fn kind(text: &str) -> Result<SpanKind, String> {
    let known = [SpanKind::Internal, SpanKind::Server, SpanKind::Client, SpanKind::Producer, SpanKind::Consumer];
    let expected = "expected internal, server, client, producer or consumer";
    known.into_iter().find(|kind| kind.id() == text).ok_or_else(|| format!("no span kind `{text}`; {expected}"))
}

pub(super) fn alternatives(keys: &str) -> Vec<String> {
    keys.split('|').map(|key| key.trim().to_owned()).collect()
}

/// The keys of a filter in all versions of the conventions, since a span that no rule takes is silently no operation.
fn with_other_names(keys: &str) -> Vec<String> {
    let mut all: Vec<String> = Vec::new();
    let written = alternatives(keys);
    let own = written.iter().map(|key| crate::semconv::bare_key(key).to_owned());
    for name in own.chain(written.iter().flat_map(|key| crate::semconv::equivalent_names(key))) {
        if !all.contains(&name) {
            all.push(name);
        }
    }
    all
}

fn parts(template: &str) -> Result<Vec<Part>, String> {
    let mut parts = Vec::new();
    let mut rest = template;
    while let Some(open) = rest.find(['{', '}']) {
        if rest[open..].starts_with('}') {
            return Err(format!("`}}` without `{{` in {template:?}"));
        }
        if open > 0 {
            parts.push(Part::Text(rest[..open].to_owned()));
        }
        let close = rest[open..].find('}').ok_or_else(|| format!("`{{` without `}}` in {template:?}"))?;
        let inside = &rest[open + 1..open + close];
        let (inside, optional) = inside.strip_suffix('?').map_or((inside, false), |inside| (inside, true));
        let (keys, word) = match inside.split_once('#') {
            None => (inside, None),
            Some((keys, word)) => {
                let (number, last) = word.strip_suffix('$').map_or((word, false), |number| (number, true));
                let number = number.parse().map_err(|_| format!("expected a word number after `#` in {template:?}"))?;
                (keys, Some((number, last)))
            }
        };
        let keys = alternatives(keys);
        if keys.iter().any(String::is_empty) {
            return Err(format!("empty placeholder in {template:?}"));
        }
        parts.push(Part::Place { keys, word, optional });
        rest = &rest[open + close + 1..];
    }
    if !rest.is_empty() || parts.is_empty() {
        parts.push(Part::Text(rest.to_owned()));
    }
    Ok(parts)
}

/// The value of the first of several keys that is set. O(attributes of the span), without a search in the store's
/// strings.
pub(super) fn find(store: &SpanStore, span: StoredSpan<'_>, keys: &[impl AsRef<str>]) -> Option<Any> {
    let value = |key| named(store, span.attributes(), key).or_else(|| named(store, span.resource().attributes, key));
    keys.chunks(1).find_map(value)
}

/// The same in one list of attributes.
pub(super) fn named(store: &SpanStore, rows: Rows, keys: &[impl AsRef<str>]) -> Option<Any> {
    let value = |name: &str| store.attributes().pairs(rows).find(|(key, _)| store.text(*key) == name);
    keys.iter().find_map(|name| value(name.as_ref())).map(|(_, any)| any)
}

fn place(part: &Part, store: &SpanStore, span: StoredSpan<'_>) -> Result<Made, Unmade> {
    let Part::Place { keys, word, optional } = part else { return Ok(Made::Nothing) };
    let own = match &*keys[0] {
        "name" => Some(span.name_text().to_owned()),
        "service" => Some(span.service_text().to_owned()),
        "instance" => Some(store.text(span.resource().instance).to_owned()),
        "span.kind" => Some(span.kind().id().to_owned()),
        _ => None,
    };
    let made = match own {
        Some(own) => Made::Text(own),
        None => match find(store, span, keys) {
            Some(any) => Made::Native(any),
            None if *optional => return Ok(Made::Nothing),
            None => return Err(Unmade::Missing(keys.join("|"))),
        },
    };
    let Some((number, last)) = word else { return Ok(made) };
    let text = match made {
        Made::Native(any) => super::text(store, any),
        Made::Text(text) => text,
        Made::Nothing => return Ok(Made::Nothing),
    };
    let mut words = text.split_whitespace().skip(*number);
    match (words.next(), words.next()) {
        (None, _) if *optional => Ok(Made::Nothing),
        (None, _) => Err(Unmade::Missing(format!("word {number} of {}", keys.join("|")))),
        // All redacted values look equal.
        (Some("?"), _) => Err(Unmade::Unusable(format!("{}: the value is redacted", keys.join("|")))),
        (Some(_), Some(_)) if *last => Err(Unmade::Unusable(format!("{}: expected fewer words", keys.join("|")))),
        (Some(word), _) => Ok(Made::Text(word.to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_are_read() {
        let place = |key: &str| Part::Place { keys: vec![key.into()], word: None, optional: false };
        assert_eq!(parts("{a.b}"), Ok(vec![place("a.b")]));
        assert_eq!(parts("x/{a}/y"), Ok(vec![Part::Text("x/".into()), place("a"), Part::Text("/y".into())]));
        assert_eq!(parts(""), Ok(vec![Part::Text(String::new())]));
        let word = Part::Place { keys: vec!["a".into(), "b".into()], word: Some((2, true)), optional: true };
        assert_eq!(parts("{a|b#2$?}"), Ok(vec![word]));
        for bad in ["{", "}", "{}", "{a#x}", "a{b"] {
            assert!(parts(bad).is_err(), "{bad}");
        }
    }
}
