//! What a span does, where its name does not say so: all queries are called `SELECT`, and all requests to a GraphQL server
//! `POST /graphql`. The attributes are those of OpenTelemetry's semantic conventions.

use super::Family;
use crate::statements;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;

/// Attributes that name an operation, the most specific first. All have few values.
const OPERATIONS: [&str; 5] =
    ["graphql.operation.name", "celery.task_name", "http.route", "url.template", "rpc.method"];
/// The statements of these systems are a command and its keys, which can't be told from names.
const KEY_VALUE_STORES: [&str; 3] = ["redis", "valkey", "memcached"];

/// The attributes with statements, as symbols of a store.
struct Statements(Vec<Sym>);

impl Statements {
    fn new(store: &SpanStore) -> Self {
        Self(["db.query.text", "db.statement", "sql.query"].iter().filter_map(|name| store.key(name)).collect())
    }

    /// The statement as it was recorded; empty if there is none.
    fn recorded(&self, span: StoredSpan<'_>) -> Sym {
        match self.0.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Str(text)) => text,
            _ => Sym::EMPTY,
        }
    }
}

/// The attributes of calls to databases, as symbols of a store.
pub(crate) struct Databases {
    systems: Vec<Sym>,
    operations: Vec<Sym>,
    statements: Statements,
}

fn text(span: StoredSpan<'_>, keys: &[Sym]) -> Option<Sym> {
    keys.iter().find_map(|key| match span.attribute(*key)? {
        Any::Str(text) if text != Sym::EMPTY => Some(text),
        _ => None,
    })
}

impl Databases {
    pub(crate) fn new(store: &SpanStore) -> Self {
        let find = |names: [&str; 2]| names.iter().filter_map(|name| store.key(name)).collect();
        Self {
            systems: find(["db.system.name", "db.system"]),
            operations: find(["db.operation.name", "db.operation"]),
            statements: Statements::new(store),
        }
    }

    pub(crate) fn has_statements(&self) -> bool {
        !self.statements.0.is_empty()
    }

    pub(super) fn system(&self, span: StoredSpan<'_>) -> Option<Sym> {
        text(span, &self.systems).filter(|_| span.kind() == SpanKind::Client)
    }

    /// The system that a span of any kind names; empty if there is none.
    pub(crate) fn named_system(&self, span: StoredSpan<'_>) -> Sym {
        text(span, &self.systems).unwrap_or(Sym::EMPTY)
    }

    /// The statement as it was recorded; empty if there is none.
    pub(crate) fn statement(&self, span: StoredSpan<'_>) -> Sym {
        self.statements.recorded(span)
    }

    /// Whether a span of any kind names a database or a statement.
    pub(crate) fn is_named_by(&self, span: StoredSpan<'_>) -> bool {
        text(span, &self.systems).is_some() || self.runs_statement(span)
    }

    /// The command with its keys, if a span calls a key-value store.
    pub(crate) fn command<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        self.is_key_value_store(span).then(|| span.store().text(self.statements.recorded(span)))
    }

    pub(crate) fn runs_statement(&self, span: StoredSpan<'_>) -> bool {
        self.statements.recorded(span) != Sym::EMPTY
    }

    /// Whether a span is about a database, but records neither a statement nor a command.
    pub(crate) fn is_without_statement(&self, span: StoredSpan<'_>) -> bool {
        self.system(span).is_some() && !self.runs_statement(span) && text(span, &self.operations).is_none()
    }

    pub(crate) fn is_key_value_store(&self, span: StoredSpan<'_>) -> bool {
        text(span, &self.systems).is_some_and(|system| KEY_VALUE_STORES.contains(&span.store().text(system)))
    }
}

/// What the spans of a store do: a statement without its values, or the name of the span with its route, method or task.
#[derive(Clone, Debug, Default)]
pub(crate) struct Works {
    /// The first is empty: the name of the span says it all.
    labels: Vec<String>,
    /// Empty if no span has a label.
    by_span: Vec<u32>,
}

impl Family {
    /// What the spans of the store that this is about do, computed once. O(spans).
    pub(crate) fn works(&self, store: &SpanStore) -> &Works {
        self.works.get_or_init(|| Works::new(store, self.reduced(store)))
    }
}

impl Works {
    fn new(store: &SpanStore, calls: &Family) -> Self {
        let databases = Databases::new(store);
        let keys: Vec<Sym> = OPERATIONS.iter().filter_map(|name| store.key(name)).collect();
        let mut works = Self { labels: vec![String::new()], by_span: Vec::new() };
        if keys.is_empty() && !databases.has_statements() {
            return works;
        }
        let operation =
            |span: StoredSpan<'_>| (0..keys.len()).find_map(|rank| Some((rank, text(span, &keys[rank..=rank])?)));
        // A library inside the server may know more than the server's span.
        let mut of_inner_spans: HashMap<usize, (usize, &str)> = HashMap::default();
        for span in store.iter().filter(|span| calls.is_inner(*span)) {
            if let Some(((rank, value), owner)) = operation(span).zip(calls.parent(span.index())) {
                let known = of_inner_spans.entry(owner).or_insert((rank, store.text(value)));
                *known = (rank, store.text(value)).min(*known);
            }
        }
        let mut numbers: HashMap<String, u32> = [(String::new(), 0)].into_iter().collect();
        let mut known: HashMap<(Sym, &str), u32> = HashMap::default();
        for span in store.iter() {
            let statement = databases.statements.recorded(span);
            let own = || operation(span).map(|(rank, value)| (rank, store.text(value)));
            let named =
                || [own(), of_inner_spans.get(&span.index()).copied()].into_iter().flatten().min_by_key(|of| of.0);
            let detail =
                if statement == Sym::EMPTY { named().map_or("", |(_, value)| value) } else { store.text(statement) };
            let label = || match detail {
                _ if statement == Sym::EMPTY && span.name_text().contains(detail) => String::new(),
                _ if statement == Sym::EMPTY => format!("{} {detail}", span.name_text()),
                command if databases.is_key_value_store(span) => {
                    command.split(' ').next().unwrap_or_default().to_owned()
                }
                statement => statements::shape(statement, store.text(databases.named_system(span))),
            };
            let mut number = || {
                *numbers.entry(label()).or_insert_with_key(|label| {
                    works.labels.push(label.clone());
                    works.labels.len() as u32 - 1
                })
            };
            let number =
                if detail.is_empty() { 0 } else { *known.entry((span.name(), detail)).or_insert_with(&mut number) };
            works.by_span.push(number);
        }
        works
    }

    /// All labels, by number.
    pub(crate) fn labels(&self) -> &[String] {
        &self.labels
    }

    /// The number of a span's label; 0 if its name says what it does.
    #[inline]
    pub(crate) fn number(&self, span: StoredSpan<'_>) -> usize {
        self.by_span.get(span.index()).map_or(0, |number| *number as usize)
    }

    /// The label of a span; empty if its name says what it does.
    pub(crate) fn label(&self, span: StoredSpan<'_>) -> &str {
        &self.labels[self.number(span)]
    }
}
