//! The reader of statements: SQL, commands of Redis, and their recorded parameters.
//!
//! `UPDATE accounts SET balance = %s WHERE id = 7` with the parameters `(30,)` becomes a [`Template`], which says that
//! `balance` gets slot 0 in the rows whose `id` is slot 1, and the values `[30, 7]`. Literals and placeholders are both slots,
//! so statements that differ only in their values are parsed once.

mod commands;
pub(crate) mod databases;
mod expressions;
mod languages;
mod lexer;
mod nesting;
mod parameters;
pub(crate) mod redis;
mod required;
mod schema;
mod sql;
mod tables;
mod template;
mod text;

pub use commands::KEY_COLUMN;
pub(crate) use languages::{masked_shape, replace_values};
pub use required::{ColumnTest, Disjunction, Predicate, RequiredConditions, TableColumn};
pub use schema::DatabaseSchema;
pub use template::*;
pub use text::{replace_literals, shape, summary};

use crate::store::{SpanStore, StoredSpan, Sym};
use databases::Databases;
use foldhash::HashMap;
use lexer::{Flavor, Slot};
use parameters::ParameterKeys;
use redis::{Framing, FramingKeys};
use std::sync::Arc;

/// The schema of names that have none.
pub const DEFAULT_SCHEMA: &str = "public";

/// Texts with literals may never repeat, so the cache of texts starts over at this size.
const MAX_CACHED_TEXTS: usize = 1 << 16;

/// What one span asked a database to do.
pub struct BoundStatement {
    /// The statement without its values.
    pub template: Arc<Template>,
    /// The values by slot, for each execution. Only a batch has several.
    pub executions: Vec<Vec<SlotValue>>,
}

/// A text, divided into what it shares with others and its own values.
struct Prepared {
    template: Arc<Template>,
    slots: Vec<Slot>,
}

/// Reads the statements in the spans of a store.
pub struct Statements {
    databases: Databases,
    parameters: ParameterKeys,
    framings: FramingKeys,
    /// By system and text, and for commands by their framing.
    texts: HashMap<(Sym, Sym, Option<Framing>), Prepared>,
    /// By system and text without values.
    templates: HashMap<(Sym, String), Arc<Template>>,
    tokenized_bytes: usize,
}

impl Statements {
    /// A reader for the spans of this store.
    pub fn new(store: &SpanStore) -> Self {
        Self {
            databases: Databases::new(store),
            parameters: ParameterKeys::new(store),
            framings: FramingKeys::new(store),
            texts: HashMap::default(),
            templates: HashMap::default(),
            tokenized_bytes: 0,
        }
    }

    /// The length of the distinct texts so far, which is what reading has cost.
    pub fn tokenized_bytes(&self) -> usize {
        self.tokenized_bytes
    }

    /// Whether a span has the text of a statement.
    pub fn has_text(&self, span: StoredSpan<'_>) -> bool {
        self.databases.runs_statement(span)
    }

    /// The statement of a span, with its parameters.
    pub fn read(&mut self, span: StoredSpan<'_>) -> Option<BoundStatement> {
        self.has_text(span).then(|| self.bind(span, self.databases.statement(span)))
    }

    /// For a span without a statement, the name of its operation as one: `COMMIT` is complete, and `UPDATE` can't be parsed.
    pub fn read_operation(&mut self, span: StoredSpan<'_>) -> Option<BoundStatement> {
        Some(self.bind(span, self.databases.operation(span)?))
    }

    fn bind(&mut self, span: StoredSpan<'_>, text: Sym) -> BoundStatement {
        let framing = self.databases.is_key_value_store(span).then(|| self.framings.of(span));
        let key = (self.databases.named_system(span), text, framing);
        if !self.texts.contains_key(&key) {
            if self.texts.len() == MAX_CACHED_TEXTS {
                self.texts.clear();
            }
            let prepared = self.prepare(span, span.store().text(text), framing);
            self.texts.insert(key, prepared);
        }

        let Prepared { template, slots } = &self.texts[&key];
        BoundStatement { template: Arc::clone(template), executions: self.parameters.bind(span, slots) }
    }

    /// The one value that a span's statement assigns to a column, or selects its rows by. `None` if it is not recorded, or if
    /// there are several. The column may be qualified, as in `orders.id`.
    pub fn column_value(&mut self, span: StoredSpan<'_>, column: &str) -> Option<String> {
        let statement = self.read(span)?;
        let column = column.to_lowercase();
        let (table, column) = column.rsplit_once('.').unwrap_or(("", &column));

        let uses = statement.template.table_uses().filter(|used| table.is_empty() || used.table == table);
        let uses = uses.filter(|used| used.role != UseRole::Value);
        let operands = uses.flat_map(|used| used.operands_of(column));
        let mut values = operands.flat_map(|operand| statement.executions.iter().map(|slots| operand.text(slots)));

        let first = values.next()??;
        values.all(|other| other == Some(first)).then(|| first.to_owned())
    }

    /// What selects the rows of a span's SQL, if it has this template. Few callers need that, so it parses the text again.
    pub fn required_conditions(
        &mut self,
        span: StoredSpan<'_>,
        template: &Arc<Template>,
    ) -> Option<RequiredConditions> {
        self.read(span).filter(|statement| Arc::ptr_eq(&statement.template, template))?;

        let text = span.store().text(self.databases.statement(span));
        let flavor = Flavor::of(span.store().text(self.databases.named_system(span)), text);
        sql::required_conditions(&lexer::lex(text, flavor), flavor)
    }

    fn prepare(&mut self, span: StoredSpan<'_>, text: &str, framing: Option<Framing>) -> Prepared {
        self.tokenized_bytes += text.len();
        let system = self.databases.named_system(span);

        if let Some(framing) = framing {
            let lines = commands::relevant(text, framing);
            let known = self.templates.entry((system, commands::signature(&lines)));
            let template = Arc::clone(known.or_insert_with(|| Arc::new(commands::template(&lines))));
            return Prepared { template, slots: commands::slots(lines) };
        }

        let system_name = span.store().text(system);
        let flavor = Flavor::of(system_name, text);
        let lexemes = lexer::lex(text, flavor);
        let known = self.templates.entry((system, text::without_values(&lexemes)));
        let template = Arc::clone(known.or_insert_with(|| {
            let mut template = sql::template(&lexemes, flavor);
            if template.is_unreadable() {
                template.shape = masked_shape(text, system_name);
            }
            Arc::new(template)
        }));
        Prepared { template, slots: lexemes.into_iter().filter_map(|lexeme| lexeme.slot).collect() }
    }
}
