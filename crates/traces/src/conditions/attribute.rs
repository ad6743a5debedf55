//! An attribute as a rule, a search or a group sees it: under each name that the semantic conventions have given it.
//!
//! The names are looked up once for a store, and only those that occur in it cost anything for a span. A span that has several
//! counts with the one that the user wrote.

use super::{Pattern, number_holds, number_in, rpc, value_text};
use crate::calls::grpc_code_named;
use crate::conditions::syntax::Operator;
use crate::semconv::{self, Conversion, GRPC_NAMES, Scope, Spellings, Synonym};
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym, before_cut};
use serde_json::Number;
use std::borrow::Cow;

const QUERY: &str = "url.query";
const GRPC_NUMBER: &str = "rpc.grpc.status_code";

/// The names of an attribute, as symbols of a store.
#[derive(Clone)]
pub struct Attribute {
    key: String,
    /// The name that the user wrote.
    own: Option<Sym>,
    others: Vec<OtherName>,
    values: &'static [Spellings],
    /// For the status of an RPC: the spans in which it is a code of gRPC.
    grpc: Option<SpanTest>,
    query: Option<Sym>,
}

#[derive(Clone)]
struct OtherName {
    key: Sym,
    scopes: Vec<SpanTest>,
    conversion: Conversion,
}

/// A scope, with the symbols of the attributes that decide it.
#[derive(Clone)]
struct SpanTest {
    scope: Scope,
    keys: Vec<Sym>,
}

/// The value of an attribute in a span.
#[derive(Clone)]
pub enum AttributeValue<'a> {
    Recorded(Any),
    /// A part of the text under another name, or two such texts joined.
    Derived(Cow<'a, str>),
    /// A value with several spellings, the current one first.
    Enumerated(Spellings),
    /// A code of gRPC, which is a number in some versions and a name in others.
    GrpcCode(u8),
}

/// What a span says about an attribute.
enum Reading<'a> {
    Absent,
    Certain(AttributeValue<'a>),
    /// Under this other name, the value may have a part more or less.
    Qualified {
        name: Sym,
        value: AttributeValue<'a>,
        separators: &'static [char],
    },
    /// This other name may or may not stand for the attribute.
    Perhaps {
        name: Sym,
        value: AttributeValue<'a>,
    },
    /// Under this other name, the span has something that does not give the value.
    Incomparable {
        name: Sym,
    },
}

/// The symbol of a key. In an excerpt, all partitions must agree on which names there are.
fn symbol(store: &SpanStore, name: &str) -> Option<Sym> {
    match &store.whole {
        Some(whole) => whole.keys.iter().copied().find(|key| store.text(*key) == name),
        None => store.key(name),
    }
}

/// An attribute of the span, or else of its resource, under exactly this name.
pub(super) fn recorded(span: StoredSpan<'_>, key: Sym) -> Option<Any> {
    let attributes = span.store().attributes();
    attributes.find(span.attributes(), key).or_else(|| attributes.find(span.resource().attributes, key))
}

fn deciding_keys(scope: Scope) -> Spellings {
    match scope {
        Scope::Having(keys) | Scope::OfSystem(keys, _) => keys,
        Scope::Relational => semconv::DB_SYSTEM,
        Scope::All | Scope::Servers | Scope::Clients | Scope::Unclear => &[],
    }
}

fn is_rpc_status(key: &str) -> bool {
    semconv::current_names(key).any(|name| name == "rpc.status_code")
}

/// The keys of all attributes that are read to find the one with this key.
pub fn keys_behind(key: &str) -> Vec<String> {
    let mut keys = semconv::names_of(key);
    let mut helpers: Vec<&str> = Vec::new();
    for synonym in semconv::synonyms(key) {
        helpers.extend(synonym.scopes.iter().flat_map(|scope| deciding_keys(*scope)));
        helpers.extend((synonym.conversion == Conversion::TargetOfPath).then_some(QUERY));
    }
    if is_rpc_status(key) {
        helpers.extend(semconv::RPC_SYSTEM);
    }
    helpers.extend((key == rpc::METHOD).then_some(rpc::SERVICE));
    keys.extend(helpers.into_iter().map(str::to_owned));
    keys
}

impl SpanTest {
    fn new(store: &SpanStore, scope: Scope) -> Self {
        Self { scope, keys: store.keys(deciding_keys(scope)) }
    }

    /// `None` if the span does not tell.
    fn includes(&self, span: StoredSpan<'_>) -> Option<bool> {
        let found = self.keys.iter().find_map(|key| recorded(span, *key));
        let system = if let Some(Any::Str(name)) = found { Some(span.store().text(name)) } else { None };
        match self.scope {
            Scope::All => Some(true),
            Scope::Servers if span.kind() == SpanKind::Unspecified => None,
            Scope::Servers => Some(span.kind() == SpanKind::Server),
            Scope::Clients => Some(span.kind() != SpanKind::Server),
            Scope::Having(_) => found.map(|_| true),
            Scope::OfSystem(_, systems) => Some(systems.contains(&system?)),
            Scope::Relational => Some(!semconv::NOT_RELATIONAL.contains(&system?)),
            Scope::Unclear => None,
        }
    }
}

impl OtherName {
    fn new(store: &SpanStore, synonym: &Synonym) -> Option<Self> {
        let key = symbol(store, &synonym.name)?;
        let scopes = synonym.scopes.iter().map(|scope| SpanTest::new(store, *scope)).collect();
        Some(Self { key, scopes, conversion: synonym.conversion })
    }

    /// Whether it stands for the attribute in a span.
    fn applies(&self, span: StoredSpan<'_>) -> Option<bool> {
        let mut applies = Some(true);
        for scope in &self.scopes {
            match scope.includes(span) {
                Some(false) => return Some(false),
                None => applies = None,
                Some(true) => {}
            }
        }
        applies
    }

    fn is_exact(&self) -> bool {
        let is_decided = |test: &SpanTest| test.scope == Scope::Clients;
        self.scopes.iter().all(is_decided)
            && !matches!(self.conversion, Conversion::Qualified(_) | Conversion::Impossible)
    }
}

impl Attribute {
    /// `None` if the store has none of its names.
    pub fn new(store: &SpanStore, key: &str) -> Option<Self> {
        let name = semconv::bare_key(key);
        // A span of an excerpt may have dropped an attribute that only other spans have.
        let own = store.key(name).or_else(|| symbol(store, name));
        let others: Vec<OtherName> =
            semconv::synonyms(key).iter().filter_map(|synonym| OtherName::new(store, synonym)).collect();
        if own.is_none() && others.is_empty() {
            return None;
        }

        let grpc = is_rpc_status(key).then(|| SpanTest::new(store, semconv::GRPC));
        Some(Self {
            key: key.to_owned(),
            own,
            others,
            values: semconv::value_spellings(key),
            grpc,
            query: store.key(QUERY),
        })
    }

    /// Its value in a span; `None` if the span lacks it, or only has something similar under another name.
    pub fn value<'a>(&self, span: StoredSpan<'a>) -> Option<AttributeValue<'a>> {
        match self.read(span) {
            Reading::Certain(AttributeValue::GrpcCode(code)) if self.key == GRPC_NUMBER => {
                Some(AttributeValue::Recorded(Any::Int(code.into())))
            }
            Reading::Certain(value) | Reading::Qualified { value, .. } => Some(value),
            Reading::Absent | Reading::Perhaps { .. } | Reading::Incomparable { .. } => None,
        }
    }

    /// Whether a span has it; `None` if another name may stand for it.
    pub fn is_in(&self, span: StoredSpan<'_>) -> Option<bool> {
        match self.read(span) {
            Reading::Absent => Some(false),
            Reading::Certain(_) | Reading::Qualified { .. } => Some(true),
            Reading::Perhaps { .. } | Reading::Incomparable { .. } => None,
        }
    }

    /// Whether the store has a name for it that does not always mean the same.
    pub(super) fn has_inexact_names(&self) -> bool {
        self.key == rpc::METHOD || !self.others.iter().all(OtherName::is_exact)
    }

    /// What keeps a span from giving its value for certain, as a sentence.
    pub(super) fn doubt(&self, span: StoredSpan<'_>) -> Option<String> {
        let key = &self.key;
        match self.read(span) {
            Reading::Certain(_) if key == rpc::METHOD => {
                Some(format!("`{key}` includes the service in some versions of the conventions, and not in others"))
            }
            Reading::Absent | Reading::Certain(_) => None,
            Reading::Qualified { name, .. } | Reading::Perhaps { name, .. } | Reading::Incomparable { name } => {
                let other = span.store().text(name);
                Some(format!(
                    "some spans have `{other}`, which does not mean quite the same as `{key}`; \
                     \"{}{key}\" asks for one name alone",
                    semconv::EXACT
                ))
            }
        }
    }

    /// Whether a span has it with a text that matches.
    pub(super) fn matches(&self, span: StoredSpan<'_>, pattern: &Pattern) -> Option<bool> {
        let store = span.store();
        let reading = self.read(span);
        if let Reading::Certain(value) = &reading
            && let Some(text) = value.text(store)
            && let Some(known) = before_cut(&text)
        {
            return pattern.matches_beginning(known);
        }

        match reading {
            Reading::Certain(value) | Reading::Qualified { value, .. } if value.matches(store, pattern) => Some(true),
            Reading::Certain(value) if self.key == rpc::METHOD => {
                let is_near = value.text(store).is_some_and(|text| rpc::matches_other_spelling(span, &text, pattern));
                (!is_near).then_some(false)
            }
            Reading::Qualified { value, separators, .. } => {
                let is_near = value.text(store).is_some_and(|text| may_match_in_part(&text, separators, pattern));
                (!is_near).then_some(false)
            }
            reading => reading.passes(span, |value| value.matches(store, pattern)),
        }
    }

    /// Whether a span has it with a number that compares in this way.
    pub(super) fn compares(&self, span: StoredSpan<'_>, operator: Operator, number: f64) -> Option<bool> {
        let store = span.store();
        self.read(span).passes(span, |value| match value {
            AttributeValue::Recorded(value) => number_holds(store, *value, operator, number),
            other => other.number(store).and_then(|own| own.as_f64()).is_some_and(|own| operator.holds(own, number)),
        })
    }

    fn read<'a>(&self, span: StoredSpan<'a>) -> Reading<'a> {
        let is_blank = |value: &Any| matches!(value, Any::Empty | Any::Str(Sym::EMPTY));
        let mut fallback = Reading::Absent;
        if let Some(value) = self.own.and_then(|key| recorded(span, key)) {
            // A table has a column for each name, and leaves all but one empty.
            if !is_blank(&value) {
                return Reading::Certain(self.spelled(span, value));
            }
            fallback = Reading::Certain(AttributeValue::Recorded(value));
        }

        for other in &self.others {
            let Some(recorded) = recorded(span, other.key) else { continue };
            let (name, applies) = (other.key, other.applies(span));
            if applies == Some(false) || is_blank(&recorded) {
                continue;
            }
            let Some(value) = self.converted(span, recorded, other.conversion) else { continue };

            match other.conversion {
                Conversion::Impossible => fallback = Reading::Incomparable { name },
                Conversion::Qualified(_) if applies.is_none() => fallback = Reading::Incomparable { name },
                Conversion::Qualified(separators) => return Reading::Qualified { name, value, separators },
                _ if applies.is_some() => return Reading::Certain(value),
                _ if matches!(fallback, Reading::Incomparable { .. }) => {}
                _ => fallback = Reading::Perhaps { name, value },
            }
        }
        fallback
    }

    /// `None` if the value lacks the part that the attribute is.
    fn converted<'a>(&self, span: StoredSpan<'a>, value: Any, conversion: Conversion) -> Option<AttributeValue<'a>> {
        let text_in = |value: Any| if let Any::Str(text) = value { Some(span.store().text(text)) } else { None };
        let part = match conversion {
            Conversion::Same | Conversion::Qualified(_) | Conversion::Impossible => {
                return Some(self.spelled(span, value));
            }
            Conversion::PathOfTarget => text_in(value)?.split(['?', '#']).next()?,
            Conversion::QueryOfTarget => text_in(value)?.split('#').next()?.split_once('?')?.1,
            Conversion::ServiceOfMethod => text_in(value)?.rsplit_once('/')?.0.trim_start_matches('/'),
            Conversion::TargetOfPath => {
                let path = text_in(value)?;
                match self.query.and_then(|key| text_in(recorded(span, key)?)) {
                    None | Some("") => path,
                    // Some instrumentations keep the question mark.
                    Some(query) => {
                        let target = format!("{path}?{}", query.trim_start_matches('?'));
                        return Some(AttributeValue::Derived(target.into()));
                    }
                }
            }
        };
        Some(AttributeValue::Derived(part.into()))
    }

    /// A recorded value with its other spellings.
    fn spelled<'a>(&self, span: StoredSpan<'a>, value: Any) -> AttributeValue<'a> {
        let store = span.store();
        if self.grpc.as_ref().is_some_and(|grpc| grpc.includes(span) != Some(false)) {
            let named = || if let Any::Str(name) = value { grpc_code_named(store.text(name)) } else { None };
            let code = store.integer(value).or_else(named).and_then(|code| u8::try_from(code).ok());
            if let Some(code) = code.filter(|code| usize::from(*code) < GRPC_NAMES.len()) {
                return AttributeValue::GrpcCode(code);
            }
        }
        if let Any::Str(text) = value
            && let Some(spellings) = self.values.iter().find(|spellings| spellings.contains(&store.text(text)))
        {
            return AttributeValue::Enumerated(spellings);
        }
        AttributeValue::Recorded(value)
    }
}

/// Whether a text could match with one qualifier more or less: `shop|public` and `shop`.
fn may_match_in_part(text: &str, separators: &[char], pattern: &Pattern) -> bool {
    let wanted = pattern.text();
    let has_more_parts = match pattern {
        Pattern::Is(_) => wanted.contains(text),
        Pattern::Like(_) => true,
    };
    text.split(separators).any(|part| pattern.matches(part)) || wanted.contains(separators) && has_more_parts
}

impl Reading<'_> {
    /// Whether the span has the attribute with a value that passes a test.
    fn passes(&self, span: StoredSpan<'_>, test: impl Fn(&AttributeValue<'_>) -> bool) -> Option<bool> {
        match self {
            Self::Certain(value) | Self::Qualified { value, .. } => Some(test(value)),
            Self::Perhaps { value, .. } if test(value) => None,
            Self::Absent | Self::Perhaps { .. } => (span.dropped()[0] == 0).then_some(false),
            Self::Incomparable { .. } => None,
        }
    }
}

impl<'a> AttributeValue<'a> {
    /// As text, in its current spelling; `None` for a list, a map or bytes.
    pub fn text(&self, store: &'a SpanStore) -> Option<Cow<'a, str>> {
        match self {
            Self::Recorded(value) => value_text(store, *value),
            Self::Derived(text) => Some(text.clone()),
            Self::Enumerated(spellings) => Some(spellings[0].into()),
            Self::GrpcCode(code) => Some(GRPC_NAMES[usize::from(*code)].into()),
        }
    }

    /// The number that it is, also as text.
    pub fn number(&self, store: &SpanStore) -> Option<Number> {
        match self {
            Self::Recorded(value) => number_in(store, *value),
            Self::Derived(text) => text.parse().ok(),
            Self::Enumerated(spellings) => spellings[0].parse().ok(),
            Self::GrpcCode(code) => Some((*code).into()),
        }
    }

    /// Whether it is a value, but no number.
    pub fn is_other_than_number(&self, store: &SpanStore) -> bool {
        !matches!(self, Self::Recorded(Any::Empty)) && self.number(store).is_none()
    }

    /// Whether one of its spellings matches.
    fn matches(&self, store: &'a SpanStore, pattern: &Pattern) -> bool {
        match self {
            Self::Enumerated(spellings) => spellings.iter().any(|spelling| pattern.matches(spelling)),
            Self::GrpcCode(code) => {
                let is_named = matches!(pattern, Pattern::Is(name) if grpc_code_named(name) == Some((*code).into()));
                is_named || pattern.matches(GRPC_NAMES[usize::from(*code)]) || pattern.matches(&code.to_string())
            }
            Self::Recorded(_) | Self::Derived(_) => self.text(store).is_some_and(|text| pattern.matches(&text)),
        }
    }
}
