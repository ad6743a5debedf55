//! What a span does, where its name does not say so: all queries are called `SELECT`, and all requests to a GraphQL server
//! `POST /graphql`. The attributes are those of OpenTelemetry's semantic conventions.

use super::Family;
use crate::statements::{
    self,
    databases::{Databases, text},
};
use crate::store::{SpanStore, StoredSpan, Sym};
use foldhash::HashMap;

/// Attributes that name an operation, the most specific first. All have few values.
const OPERATIONS: [&str; 6] =
    ["graphql.operation.name", "celery.task_name", "http.route", "url.template", "rpc.method", QUERY_SUMMARY];
/// It names only the span that has it, and not its visit.
const QUERY_SUMMARY: &str = "db.query.summary";

/// What the spans of a store do: a statement without its values, or the name of the span with its route, method or task.
#[derive(Clone, Debug, Default)]
pub struct Works {
    /// The first is empty: the name of the span says it all.
    labels: Vec<String>,
    /// Empty if no span has a label.
    by_span: Vec<u32>,
}

impl Family {
    /// What the spans of the store that this is about do, computed once. O(spans).
    pub fn works(&self, store: &SpanStore) -> &Works {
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
        let operations = store
            .classes()
            .decide(store, |span| (0..keys.len()).find_map(|rank| Some((rank, text(span, &keys[rank..=rank])?))));
        // A library inside the server may know more than the server's span.
        let mut of_inner_spans: HashMap<usize, (usize, &str)> = HashMap::default();
        for span in store.iter().filter(|span| calls.is_inner(*span)) {
            if let Some(((rank, value), owner)) = operations[span].zip(calls.parent(span.index()))
                && store.text(keys[rank]) != QUERY_SUMMARY
            {
                let known = of_inner_spans.entry(owner).or_insert((rank, store.text(value)));
                *known = (rank, store.text(value)).min(*known);
            }
        }
        let mut numbers: HashMap<String, u32> = [(String::new(), 0)].into_iter().collect();
        let mut known: HashMap<(Sym, &str), u32> = HashMap::default();
        let mut by_class = vec![None; store.classes().count()];
        for span in store.iter() {
            let of_inner = of_inner_spans.get(&span.index()).copied();
            let of_class = &mut by_class[store.classes().of(span)];
            if let Some((_, number)) = of_class.filter(|(known, _)| *known == of_inner) {
                works.by_span.push(number);
                continue;
            }

            let statement = databases.statement(span);
            let own = || operations[span].map(|(rank, value)| (rank, store.text(value)));
            let named = || [own(), of_inner].into_iter().flatten().min_by_key(|of| of.0);
            let detail =
                if statement == Sym::EMPTY { named().map_or("", |(_, value)| value) } else { store.text(statement) };
            let label = || match detail {
                _ if statement == Sym::EMPTY && span.name_text().contains(detail) => String::new(),
                _ if statement == Sym::EMPTY => format!("{} {detail}", span.name_text()),
                command if databases.is_key_value_store(span) => {
                    command.split(' ').next().unwrap_or_default().to_owned()
                }
                statement => {
                    statements::masked_shape(&without_number_lists(statement), store.text(databases.named_system(span)))
                }
            };
            let mut number = || {
                *numbers.entry(label()).or_insert_with_key(|label| {
                    works.labels.push(label.clone());
                    works.labels.len() as u32 - 1
                })
            };
            let number =
                if detail.is_empty() { 0 } else { *known.entry((span.name(), detail)).or_insert_with(&mut number) };
            *of_class = Some((of_inner, number));
            works.by_span.push(number);
        }
        works
    }

    /// All labels, by number.
    pub fn labels(&self) -> &[String] {
        &self.labels
    }

    /// The number of a span's label; 0 if its name says what it does.
    #[inline]
    pub fn number(&self, span: StoredSpan<'_>) -> usize {
        self.by_span.get(span.index()).map_or(0, |number| *number as usize)
    }

    /// The label of a span; empty if its name says what it does.
    pub fn label(&self, span: StoredSpan<'_>) -> &str {
        &self.labels[self.number(span)]
    }
}

/// A statement with `IN (0)` for each list of integers. It has the same shape, and the tokenizer is spared thousands of ids.
fn without_number_lists(mut statement: &str) -> String {
    const LIST: &str = " IN (";

    let mut short = String::new();
    while let Some((before, list)) = statement.split_once(LIST) {
        short.extend([before, LIST]);
        let length = list.bytes().take_while(|byte| matches!(byte, b'0'..=b'9' | b',' | b' ')).count();
        statement = list;
        if list.starts_with(|first: char| first.is_ascii_digit()) && list[length..].starts_with(')') {
            short.push('0');
            statement = &list[length..];
        }
    }
    short + statement
}
