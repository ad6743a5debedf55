//! Conditions on spans: `service == "cart" and duration > "2s"`.
//!
//! Names are looked up when the condition is built: a service, an operation or a kind that is not in the
//! data is an error, not a condition that no span meets. So is an attribute that no span has, if its key looks like a typo.
//! An attribute is found under all its names (`attribute`).
//!
//! A condition on a span has three answers: it is unknown while the span has not ended, if its attributes were dropped, if it is
//! about an outcome that is undecided, or if it depends on a relative that is missing.
//!
//! A search, unlike a condition of the gate, also reaches all that a report shows of a span (`shown`), and the attributes of its
//! events (`events`).

mod aliases;
mod attribute;
mod durations;
mod events;
mod exceptions;
mod numbers;
mod periods;
mod relatives;
mod rpc;
mod shown;
pub mod syntax;
mod usage;
mod versions;
mod words;

pub use aliases::naming_keys;
pub use attribute::{Attribute, AttributeValue, keys_behind};
pub use events::{event_attribute, event_keys_for};
pub use exceptions::ExceptionField;
pub use numbers::{AttributeNumbers, sum_of_numbers};
pub use periods::trace_periods;
pub use usage::{AGENT_MARKS, is_usage};
pub use versions::{concerns_versions, doubt_about_versions, doubtful_names};

use self::aliases::Aliases;
use self::numbers::number_in;
use self::relatives::{Forest, Relation};
use self::syntax::{Node, NodeKind as Syntax, Operator, SyntaxError};
use crate::private::Privacy;
use crate::semconv;
pub use crate::store::attribute_keys;
use crate::store::{Any, SpanStore, StatusCode, StoredSpan, Sym};
use causet_checkers::suggest;
use causet_report::statistics::sorted;
use causet_report::units::nanoseconds;
use globset::{Glob, GlobMatcher};
use std::borrow::Cow;
use std::sync::OnceLock;

/// A condition whose names have been looked up.
pub enum Condition {
    Any(Vec<Condition>),
    All(Vec<Condition>),
    Not(Box<Condition>),
    /// The spans of an operation or a service.
    Named(Name),
    /// The spans with an alias, by class.
    Aliased(Vec<bool>),
    Text(Field, bool, Pattern),
    Has(Attribute),
    /// An attribute with a text that matches.
    Matches(Attribute, Pattern),
    Failed,
    Duration(Operator, f64),
    /// A condition on durations in a store with summaries, with the answer of each span.
    Durations(Vec<Option<bool>>),
    Number(Attribute, Operator, f64),
    /// An attribute that occurs in no span.
    Never,
    /// A condition on relatives, with the answer of each span.
    Related(Vec<Option<bool>>),
    /// A search for text, with the answer of each span.
    Found(Vec<Option<bool>>),
    /// A condition on whole traces, with the answer of each.
    OfTrace(Vec<Option<bool>>),
}

/// A name that occurs in the data.
pub enum Name {
    Operation(Sym),
    Service(Sym),
}

pub enum Field {
    Service,
    Operation,
    Kind,
    Status,
    Exception(ExceptionField, Option<Sym>),
}

pub enum Pattern {
    Is(String),
    Like(GlobMatcher),
}

impl Pattern {
    /// As it was written.
    fn text(&self) -> &str {
        match self {
            Self::Is(text) => text,
            Self::Like(glob) => glob.glob().glob(),
        }
    }

    fn matches(&self, text: &str) -> bool {
        match self {
            Self::Is(expected) => expected == text,
            Self::Like(glob) => glob.is_match(text),
        }
    }

    /// Whether it matches a text of which only the beginning is known; `None` if the rest decides.
    fn matches_beginning(&self, known: &str) -> Option<bool> {
        let literal = match self {
            Self::Is(expected) => expected.as_str(),
            Self::Like(glob) => {
                let pattern = glob.glob().glob();
                if pattern.ends_with('*') && !pattern.ends_with("\\*") && glob.is_match(known) {
                    return Some(true);
                }
                pattern.split(['*', '?', '[', '{', '\\']).next().unwrap_or_default()
            }
        };
        (!known.starts_with(literal) && !literal.starts_with(known)).then_some(false)
    }
}

/// The names that occur in a store.
pub struct Names<'a> {
    pub store: &'a SpanStore,
    pub services: Vec<Sym>,
    pub operations: Vec<Sym>,
    /// Built for the first condition on relatives.
    forest: OnceLock<Forest>,
    /// The routes that the user has listed.
    routes: &'a [String],
    /// Built for the first name that may be one.
    aliases: OnceLock<Aliases>,
    /// In a search, what its report may show. The gate has none.
    search: Option<&'a Privacy>,
}

impl<'a> Names<'a> {
    pub fn new(store: &'a SpanStore, routes: &'a [String]) -> Self {
        let distinct = |of: fn(StoredSpan<'a>) -> Sym, unread: Option<&Vec<Sym>>| {
            let mut seen = vec![false; store.strings().len()];
            let all = store.iter().map(of).chain(unread.into_iter().flatten().copied());
            sorted(all.filter(|sym| !std::mem::replace(&mut seen[sym.index()], true)))
        };
        let services = distinct(StoredSpan::service, store.whole.as_ref().map(|whole| &whole.services));
        let operations = distinct(StoredSpan::name, store.whole.as_ref().map(|whole| &whole.operations));
        Self { store, services, operations, forest: OnceLock::new(), routes, aliases: OnceLock::new(), search: None }
    }

    /// `None` if the pattern can match no alias: each has a path.
    fn aliases(&self, pattern: &Pattern) -> Option<&Aliases> {
        let may_match = !matches!(pattern, Pattern::Is(name) if !name.contains('/'));
        may_match.then(|| self.aliases.get_or_init(|| Aliases::new(self.store, self.routes)))
    }

    fn has_alias(&self, pattern: &Pattern) -> bool {
        self.aliases(pattern).is_some_and(|aliases| aliases.knows(pattern))
    }

    /// The spans with an alias that matches, if there are any.
    fn aliased(&self, pattern: &Pattern) -> Option<Condition> {
        let classes = self.aliases(pattern)?.classes(pattern);
        classes.contains(&true).then_some(Condition::Aliased(classes))
    }

    /// The attribute of events that a key means in a search.
    fn event_attribute(&self, key: &str) -> Option<Sym> {
        self.search.and_then(|_| event_attribute(self.store, key))
    }

    /// `text("…")`, or a word in a search.
    fn text(&self, text: &str) -> Condition {
        let mut answers = words::answers(self.store, text, &|_| true);
        if let Some(privacy) = self.search {
            shown::add(self.store, text, privacy, &mut answers);
        }
        Condition::Found(answers)
    }

    /// Text in quotes is the name of a service or an operation. In a search, any other is a phrase.
    fn quotation(&self, text: &str, at: usize) -> Result<Condition, SyntaxError> {
        let names = || self.services.iter().chain(&self.operations).map(|sym| self.store.text(*sym));
        let is_route = || self.aliases(&Pattern::Is(text.to_owned())).is_some_and(|all| all.routed.contains(text));
        let Some(privacy) = self.search.filter(|_| names().all(|name| name != text) && !is_route()) else {
            return self.either(text, at);
        };

        let mut answers = words::answers(self.store, text, &|key| privacy.is_public(key));
        shown::add(self.store, text, privacy, &mut answers);

        // An excerpt can't tell that no span has the phrase.
        let is_absent = self.store.whole.is_none() && !answers.contains(&Some(true));
        if is_absent && names().any(|name| is_similar(name, text)) {
            return self.either(text, at);
        }
        Ok(Condition::Found(answers))
    }

    /// The name of a span that was not read may quote its statement, and no report could find the values in it.
    fn has_unread_statements(&self) -> bool {
        let mut keys = self.store.whole.iter().flat_map(|whole| &whole.keys);
        keys.any(|key| semconv::DB_STATEMENT.contains(&self.store.text(*key)))
    }

    fn known(&self, what: &str, all: &[Sym], name: &str, at: usize) -> Result<Sym, SyntaxError> {
        let found = all.iter().copied().find(|sym| self.store.text(*sym) == name);
        found.ok_or_else(|| {
            let is_private = all != self.services && self.has_unread_statements();
            let known =
                if is_private { String::new() } else { suggest(name, all.iter().map(|sym| self.store.text(*sym))) };
            (at, format!("no {what} `{name}` in the traces{known}"))
        })
    }

    pub fn service(&self, name: &str, at: usize) -> Result<Sym, SyntaxError> {
        self.known("service", &self.services, name, at)
    }

    /// The spans that have this name, or this alias.
    pub fn operation(&self, name: &str, at: usize) -> Result<Condition, SyntaxError> {
        let pattern = &Pattern::Is(name.to_owned());
        let recorded = match self.known("operation", &self.operations, name, at) {
            Ok(sym) => Some(Condition::Named(Name::Operation(sym))),
            Err(_) if self.has_alias(pattern) => None,
            Err(error) => return Err(error),
        };
        Ok(Condition::Any(recorded.into_iter().chain(self.aliased(pattern)).collect()))
    }

    /// The attribute with a key; `None` if no span has it, which is an error if one edit makes it a key that spans have:
    /// attributes such as `error.type` are absent while all is well.
    pub fn attribute(&self, key: &str, at: usize) -> Result<Option<Attribute>, SyntaxError> {
        if let Some(attribute) = Attribute::new(self.store, key) {
            let key = crate::semconv::bare_key(key);
            let is_of_events = ["log.", "exception."].iter().any(|prefix| key.starts_with(prefix));
            if is_of_events && !attribute_keys(self.store).contains(&key) {
                let hint = ExceptionField::named(key).map(|_| format!("; write {key} == \"…\"")).unwrap_or_default();
                return Err((at, format!("only events and logs have `{key}`, and conditions are about spans{hint}")));
            }
            return Ok(Some(attribute));
        }

        // A check of a migration asks for exactly the name that the spans no longer have.
        let key = semconv::bare_key(key);
        let names = semconv::names_of(key);
        let is_meant = |known: &&str| is_similar(known, key) && names.iter().all(|name| name != known);
        match attribute_keys(self.store).into_iter().find(is_meant) {
            Some(similar) => Err((at, format!("no span has the attribute `{key}`; did you mean `{similar}`?"))),
            None => Ok(None),
        }
    }

    /// Resolves a name as an operation or a service; an error if it is both.
    pub fn either(&self, name: &str, at: usize) -> Result<Condition, SyntaxError> {
        match (self.operation(name, at), self.service(name, at)) {
            (Ok(_), Ok(_)) => Err((
                at,
                format!(
                    "`{name}` is both a service and an operation; write service == \"{name}\" or operation == \"{name}\""
                ),
            )),
            (Ok(spans), Err(_)) => Ok(spans),
            (Err(_), Ok(sym)) => Ok(Condition::Named(Name::Service(sym))),
            (Err(_), Err(_)) => {
                let all: Vec<Sym> = self.services.iter().chain(&self.operations).copied().collect();
                self.known("service or operation", &all, name, at).map(Name::Operation).map(Condition::Named)
            }
        }
    }
}

/// Whether one key was probably meant as the other: one edit away, the same but for case and separators, or renamed.
pub fn is_similar(known: &str, key: &str) -> bool {
    let plain = |key: &str| key.to_lowercase().replace(['.', '_', '-'], "");
    strsim::osa_distance(known, key) == 1 || plain(known) == plain(key) || known != key && is_among(key, &[known])
}

/// Whether an attribute is among some keys under any of its names.
pub fn is_among(key: &str, known: &[&str]) -> bool {
    semconv::names_of(key).iter().any(|name| known.contains(&name.as_str()))
}

/// A condition as a function of the spans of a store: see [`Condition::answer`].
pub fn predicate<'a>(
    node: &Node,
    store: &'a SpanStore,
    routes: &[String],
) -> Result<impl Fn(StoredSpan<'_>) -> Option<bool> + Sync + use<'a>, SyntaxError> {
    let condition = condition(node, &Names::new(store, routes))?;
    Ok(move |span: StoredSpan<'_>| condition.answer(store, span))
}

/// The same for a search, whose report shows what `privacy` allows.
pub fn search_predicate<'a>(
    node: &Node,
    store: &'a SpanStore,
    routes: &[String],
    privacy: &Privacy,
) -> Result<impl Fn(StoredSpan<'_>) -> Option<bool> + Sync + use<'a>, SyntaxError> {
    let condition = condition(node, &Names { search: Some(privacy), ..Names::new(store, routes) })?;
    Ok(move |span: StoredSpan<'_>| condition.answer(store, span))
}

/// Builds a condition from a node.
pub fn condition(node: &Node, names: &Names<'_>) -> Result<Condition, SyntaxError> {
    let each = |nodes: &[Node]| nodes.iter().map(|node| condition(node, names)).collect::<Result<Vec<_>, _>>();
    match &node.kind {
        Syntax::Or(parts) => Ok(Condition::Any(each(parts)?)),
        Syntax::And(parts) => Ok(Condition::All(each(parts)?)),
        Syntax::Not(inner) => Ok(Condition::Not(Box::new(condition(inner, names)?))),
        Syntax::Text(text) => names.quotation(text, node.at),
        Syntax::Call(name, arguments) if name == "attribute" => {
            let key = attribute_key(node, arguments)?;
            if let Some(key) = names.event_attribute(key) {
                return Ok(Condition::Found(events::answers(names.store, key, &|_| true)));
            }
            Ok(names.attribute(key, node.at)?.map_or(Condition::Never, Condition::Has))
        }
        Syntax::Call(name, arguments) if name == "failed" && arguments.is_empty() => Ok(Condition::Failed),
        Syntax::Call(name, arguments) if name == "text" => match &arguments[..] {
            [Node { kind: Syntax::Text(text), .. }] => Ok(names.text(text)),
            _ => Err((node.at, "expected text in quotes, as in text(\"connection refused\")".to_owned())),
        },
        Syntax::Compare(operator, left, right) => comparison(*operator, left, right, names),
        Syntax::Call(name, arguments) => match (Relation::named(name), &arguments[..]) {
            (Some(relation), [inner]) => {
                let (store, inner) = (names.store, condition(inner, names)?);
                let own: Vec<Option<bool>> = store.iter().map(|span| inner.answer(store, span)).collect();
                Ok(Condition::Related(names.forest.get_or_init(|| Forest::new(store)).answers(relation, &own)))
            }
            (Some(_), _) => Err((node.at, format!("expected one condition, as in {name}(service == \"cart\")"))),
            (None, []) => Err((node.at, format!("expected a comparison, as in {name} == \"…\""))),
            (None, _) => {
                let known = Relation::ALL.into_iter().map(|(known, _)| known).chain(["attribute"]);
                Err((node.at, format!("no condition `{name}(…)`{}", suggest(name, known))))
            }
        },
        Syntax::Number(..) => {
            Err((node.at, "expected a condition, such as status == \"error\"; found a number".to_owned()))
        }
    }
}

/// Whether a condition asks about a parent, an ancestor, a child or a descendant.
pub fn concerns_relatives(node: &Node) -> bool {
    match &node.kind {
        Syntax::Or(parts) | Syntax::And(parts) => parts.iter().any(concerns_relatives),
        Syntax::Not(inner) => concerns_relatives(inner),
        Syntax::Call(name, _) => Relation::named(name).is_some(),
        Syntax::Compare(..) | Syntax::Text(_) | Syntax::Number(..) => false,
    }
}

/// Whether the answer of a span may depend on the traces that are linked to its own.
pub fn follows_links(node: &Node) -> bool {
    calls_in(node).iter().any(|(name, _)| matches!(*name, "ancestor" | "descendant"))
}

/// Whether an expression asks for `failed` or for the status of a span.
pub fn concerns_outcome(node: &Node) -> bool {
    calls_in(node).iter().any(|(name, _)| matches!(*name, "failed" | "status"))
}

/// The attributes that an expression looks for in events too.
pub fn event_keys_in(node: &Node) -> Vec<&'static str> {
    let keys = |name: &str, arguments: &[Node]| match (name, arguments) {
        ("text", [Node { kind: Syntax::Text(text), .. }]) => words::keys(text),
        _ => ExceptionField::named(name).map(ExceptionField::key).into_iter().collect(),
    };
    calls_in(node).into_iter().flat_map(|(name, arguments)| keys(name, arguments)).collect()
}

/// The texts in quotes that are conditions by themselves: names, or the phrases of a search.
pub fn quotations_in(node: &Node) -> Vec<&str> {
    match &node.kind {
        Syntax::Or(parts) | Syntax::And(parts) => parts.iter().flat_map(quotations_in).collect(),
        Syntax::Call(name, parts) if Relation::named(name).is_some() => parts.iter().flat_map(quotations_in).collect(),
        Syntax::Not(inner) => quotations_in(inner),
        Syntax::Text(text) => vec![text],
        Syntax::Call(..) | Syntax::Compare(..) | Syntax::Number(..) => Vec::new(),
    }
}

/// The keys in the conditions of an expression that no span has under any name. If spans have another name of an exact key,
/// that key is no typo.
pub fn absent_attributes<'n>(node: &'n Node, store: &SpanStore) -> Vec<&'n str> {
    let mut keys = keys_in(node);
    if !keys.is_empty() {
        let known = attribute_keys(store);
        keys.retain(|key| !is_among(semconv::bare_key(key), &known));
    }
    keys
}

/// The keys of the attributes in the conditions of an expression, ascending.
pub fn keys_in(node: &Node) -> Vec<&str> {
    let calls = calls_in(node).into_iter().filter(|(name, _)| *name == "attribute");
    let mut keys = sorted(calls.filter_map(|(_, arguments)| attribute_key(node, arguments).ok()));
    keys.dedup();
    keys
}

/// The names in an expression, each with its arguments.
fn calls_in(node: &Node) -> Vec<(&str, &[Node])> {
    match &node.kind {
        Syntax::Or(parts) | Syntax::And(parts) => parts.iter().flat_map(calls_in).collect(),
        Syntax::Not(inner) | Syntax::Compare(_, inner, _) => calls_in(inner),
        Syntax::Call(name, arguments) => {
            arguments.iter().flat_map(calls_in).chain([(&**name, &arguments[..])]).collect()
        }
        Syntax::Text(_) | Syntax::Number(..) => Vec::new(),
    }
}

fn attribute_key<'n>(node: &Node, arguments: &'n [Node]) -> Result<&'n str, SyntaxError> {
    match arguments {
        [Node { kind: Syntax::Text(key), .. }] => Ok(key),
        _ => Err((node.at, "expected the attribute's key, as in attribute(\"http.route\")".to_owned())),
    }
}

const FIELDS: [&str; 6] = ["service", "operation", "kind", "status", "duration", "attribute"];

fn comparison(operator: Operator, left: &Node, right: &Node, names: &Names<'_>) -> Result<Condition, SyntaxError> {
    let Syntax::Call(field, arguments) = &left.kind else {
        return Err((left.at, format!("expected one of {} before `{}`", FIELDS.join(", "), operator.sign())));
    };
    match &**field {
        "duration" | "trace.duration" | "trace.start" if operator == Operator::Like => {
            return Err((left.at, "`~` compares text; compare a duration with <, <=, >, >=, == or !=".to_owned()));
        }
        "duration" => return Ok(durations::condition(names.store, operator, duration(right)?)),
        "trace.duration" => return periods::by_duration(names.store, operator, right).map(Condition::OfTrace),
        "trace.start" => return periods::by_start(names.store, operator, right).map(Condition::OfTrace),
        _ => {}
    }

    let exception = ExceptionField::named(field);
    let attribute = match &**field {
        "attribute" => Some(attribute_key(left, arguments)?),
        known if (FIELDS.contains(&known) || exception.is_some()) && arguments.is_empty() => None,
        _ if Relation::ALL.iter().any(|(name, _)| field.split('.').next() == Some(*name)) => {
            let name = field.split('.').next().unwrap_or_default();
            return Err((
                left.at,
                format!("expected the comparison in parentheses, as in {name}(service == \"cart\")"),
            ));
        }
        _ => {
            let known = match attribute_keys(names.store).contains(&&**field) {
                true => format!("; write attribute(\"{field}\")"),
                false => suggest(field, FIELDS),
            };
            return Err((left.at, format!("a span has no field `{field}`{known}")));
        }
    };
    let of_events = attribute.and_then(|key| names.event_attribute(key));
    let of_spans = match attribute {
        Some(key) if of_events.is_none() => names.attribute(key, left.at)?,
        _ => None,
    };
    if let (Some(_), Syntax::Number(number, unit)) = (attribute, &right.kind) {
        if !unit.is_empty() {
            return Err((right.at, "expected a number without a unit: attributes have none".to_owned()));
        }
        if number.abs() >= 2_f64.powi(53) && matches!(operator, Operator::Equal | Operator::NotEqual) {
            return Err((right.at, "expected quotes around a number this large, which compares it exactly".to_owned()));
        }
        if let Some(key) = of_events {
            let passes = |value| number_holds(names.store, value, operator, *number);
            return Ok(Condition::Found(events::answers(names.store, key, &passes)));
        }
        return Ok(of_spans.map_or(Condition::Never, |found| Condition::Number(found, operator, *number)));
    }
    if field == "status" && matches!(right.kind, Syntax::Number(..)) {
        let code = "for an HTTP code, attribute(\"http.response.status_code\")";
        return Err((
            right.at,
            format!("`status` is \"unset\", \"ok\" or \"error\"; for any error write `failed`, and {code}"),
        ));
    }
    let Syntax::Text(text) = &right.kind else {
        return Err((right.at, format!("expected text in quotes to compare `{field}` with")));
    };
    let pattern = match operator {
        Operator::Equal | Operator::NotEqual => Pattern::Is(text.clone()),
        Operator::Like => {
            Pattern::Like(Glob::new(text).map_err(|error| (right.at, error.to_string()))?.compile_matcher())
        }
        _ => return Err((left.at, format!("`{field}` is text; compare it with ==, != or ~"))),
    };
    if let Some(key) = of_events {
        let passes = |value| value_text(names.store, value).is_some_and(|text| pattern.matches(&text));
        let found = Condition::Found(events::answers(names.store, key, &passes));
        return Ok(if operator == Operator::NotEqual { Condition::Not(Box::new(found)) } else { found });
    }
    if attribute.is_some() {
        let found = of_spans.map_or(Condition::Never, |found| Condition::Matches(found, pattern));
        return Ok(if operator == Operator::NotEqual { Condition::Not(Box::new(found)) } else { found });
    }
    let field = match &**field {
        _ if let Some(part) = exception => Field::Exception(part, names.store.key(part.key())),
        "service" => Field::Service,
        "operation" => Field::Operation,
        "kind" => Field::Kind,
        _ => Field::Status,
    };
    known_text(&field, &pattern, text, right.at, names)?;

    let is_wanted = operator != Operator::NotEqual;
    let Some(aliased) = matches!(field, Field::Operation).then(|| names.aliased(&pattern)).flatten() else {
        return Ok(Condition::Text(field, is_wanted, pattern));
    };
    let named = Condition::Any(vec![aliased, Condition::Text(field, true, pattern)]);
    Ok(if is_wanted { named } else { Condition::Not(Box::new(named)) })
}

/// Checks that the text matches at least one span.
fn known_text(field: &Field, pattern: &Pattern, text: &str, at: usize, names: &Names<'_>) -> Result<(), SyntaxError> {
    let texts = |all: &[Sym]| all.iter().map(|sym| names.store.text(*sym)).collect::<Vec<_>>();
    let (what, known) = match field {
        Field::Service => ("service", texts(&names.services)),
        Field::Operation => ("operation", texts(&names.operations)),
        Field::Kind => ("kind", vec!["internal", "server", "client", "producer", "consumer", "unspecified"]),
        Field::Status => ("status", vec!["unset", "ok", "error"]),
        Field::Exception(..) => return Ok(()),
    };
    if known.iter().any(|known| pattern.matches(known)) || matches!(field, Field::Operation) && names.has_alias(pattern)
    {
        return Ok(());
    }

    let is_private = matches!(field, Field::Operation) && names.has_unread_statements();
    let known = if is_private { String::new() } else { suggest(text, known) };
    Err((at, format!("no {what} `{text}`{known}")))
}

/// A duration in nanoseconds: `2s`, or the same in quotes.
pub fn duration(node: &Node) -> Result<f64, SyntaxError> {
    let nanos = match &node.kind {
        Syntax::Number(number, unit) if number.is_sign_positive() => nanoseconds(&format!("{number}{unit}")),
        Syntax::Text(text) => nanoseconds(text.trim_matches(['(', ')', ' '])),
        _ => None,
    };
    nanos.ok_or_else(|| (node.at, "expected a duration with a unit, such as 500ms or \"2s\"".to_owned()))
}

impl Condition {
    /// Whether a span certainly meets the condition.
    pub fn meets(&self, store: &SpanStore, span: StoredSpan<'_>) -> bool {
        self.answer(store, span) == Some(true)
    }

    /// Whether a span meets it; `None` if that depends on data that the span lacks.
    pub fn answer(&self, store: &SpanStore, span: StoredSpan<'_>) -> Option<bool> {
        let is_open = span.end() == 0;
        let if_absent = || (span.dropped()[0] == 0).then_some(false);
        match self {
            Self::Any(parts) => all(parts, |part| part.answer(store, span).map(|answer| !answer)).map(|none| !none),
            Self::All(parts) => all(parts, |part| part.answer(store, span)),
            Self::Not(inner) => inner.answer(store, span).map(|answer| !answer),
            Self::Named(Name::Operation(sym)) => Some(span.name() == *sym),
            Self::Named(Name::Service(sym)) => Some(span.service() == *sym),
            Self::Aliased(classes) => Some(classes[store.classes().of(span)]),
            Self::Has(attribute) => attribute.is_in(span)?.then_some(true).or_else(if_absent),
            Self::Matches(attribute, pattern) => attribute.matches(span, pattern),
            Self::Failed | Self::Text(Field::Status, ..) if span.is_undecided() => None,
            Self::Failed if is_open && span.status() == StatusCode::Unset => span.has_failed().then_some(true),
            Self::Failed => Some(span.has_failed()),
            Self::Duration(..) if !span.is_timed() => None,
            Self::Duration(operator, nanos) => Some(operator.holds(span.duration() as f64, *nanos)),
            Self::Number(attribute, operator, number) => attribute.compares(span, *operator, *number),
            Self::Text(Field::Status, ..) if is_open && span.status() == StatusCode::Unset => None,
            Self::Text(field, wanted, pattern) => match (text_of(field, span), field) {
                (Some(ref text), _) if let Some(known) = crate::store::before_cut(text) => {
                    pattern.matches_beginning(known).map(|matches| matches == *wanted)
                }
                (Some(text), _) if pattern.matches(&text) => Some(*wanted),
                (Some(_), _) => Some(!wanted),
                (None, Field::Exception(..)) if exceptions::has_exception_without_parts(span) => None,
                (None, Field::Exception(..)) if is_open || !words::is_complete(span) => None,
                (None, _) => Some(!wanted),
            },
            Self::Never => if_absent(),
            Self::Related(answers) | Self::Found(answers) | Self::Durations(answers) => answers[span.index()],
            Self::OfTrace(answers) => answers[span.trace()],
        }
    }
}

/// Whether all parts are true: false if one is false, otherwise unknown if one is unknown.
fn all(parts: &[Condition], answer: impl Fn(&Condition) -> Option<bool>) -> Option<bool> {
    let mut all = Some(true);
    for part in parts {
        match answer(part) {
            Some(false) => return Some(false),
            None => all = None,
            Some(true) => {}
        }
    }
    all
}

fn text_of(field: &Field, span: StoredSpan<'_>) -> Option<String> {
    Some(match field {
        Field::Service => span.service_text().to_owned(),
        Field::Operation => span.name_text().to_owned(),
        Field::Kind => span.kind().id().to_owned(),
        Field::Status => span.status().id().to_owned(),
        Field::Exception(part, key) => part.of(span, (*key)?)?.into_owned(),
    })
}

fn value_text(store: &SpanStore, value: Any) -> Option<Cow<'_, str>> {
    Some(match value {
        Any::Str(sym) => store.text(sym).into(),
        Any::Bool(value) => value.to_string().into(),
        Any::Int(value) => value.to_string().into(),
        Any::Double(value) => value.to_string().into(),
        _ => return None,
    })
}

fn number_holds(store: &SpanStore, value: Any, operator: Operator, number: f64) -> bool {
    match value {
        Any::Int(value) => operator.holds(value as f64, number),
        Any::Double(value) => operator.holds(value, number),
        Any::Str(sym) => store.text(sym).parse().is_ok_and(|value| operator.holds(value, number)),
        _ => false,
    }
}
