//! Parses SQL with `sqlparser`. Statements that control a transaction or a session are read from their tokens: they are
//! short, and the parser lacks some of their forms.

use super::lexer::{Flavor, Lexeme, is_anonymous_block, parenthesized};
use super::nesting::is_too_deep;
use super::required::RequiredConditions;
use super::{IfPresent, SlotValue, SqlIsolation, SqlOperand, StatementStep, TableUse, Template, tables, text};
use sqlparser::ast::Statement;
use sqlparser::dialect::{Dialect, GenericDialect, MySqlDialect, PostgreSqlDialect, SQLiteDialect};
use sqlparser::keywords::Keyword;
use sqlparser::parser::Parser;
use sqlparser::tokenizer::Token;
use std::ops::Range;
use std::sync::Arc;

/// The parser nests a chain of operators without a limit, and dropping the tree is recursive.
const MAX_OPERATORS: usize = 4_000;

const ROWS_AT_ONCE: usize = 100;

const WRITES: [&str; 3] = ["INSERT", "UPDATE", "DELETE"];

pub(super) fn template(lexemes: &[Lexeme<'_>], flavor: Flavor) -> Template {
    let is_block = is_anonymous_block(lexemes);
    let is_conditional = is_block && lexemes.iter().any(|lexeme| lexeme.is_any(&["IF", "CASE", "LOOP", "EXCEPTION"]));

    let mut steps = Vec::new();
    let mut first_slot = 0;
    for lexemes in lexemes.split(|lexeme| lexeme.is(";")).filter(|lexemes| !lexemes.is_empty()) {
        let statement = OneStatement { lexemes, first_slot, flavor };
        steps.extend(if is_block { statement.in_block(is_conditional) } else { statement.steps() });
        first_slot += count_slots(lexemes);
    }

    // The tests and variables of a block are not parsed, so its writes depend on a read that is hidden.
    let decides = |statement: &[Lexeme<'_>]| {
        let mut before_write = statement.iter().take_while(|lexeme| !lexeme.is_any(&WRITES));
        before_write.any(|lexeme| lexeme.is_any(&["IF", "CASE", "LOOP", "SELECT"]))
    };
    let locks = || (0..lexemes.len()).any(|at| locking_clause(&lexemes[at..]).is_some());
    if is_block && !steps.is_empty() && lexemes.split(|lexeme| lexeme.is(";")).any(decides) && !locks() {
        steps.insert(0, StatementStep::CallFunction);
    }

    Template { shape: text::shape_of(lexemes, flavor), is_key_value: false, steps }
}

/// `None` for a block of PL/pgSQL.
pub(super) fn required_conditions(lexemes: &[Lexeme<'_>], flavor: Flavor) -> Option<RequiredConditions> {
    if is_anonymous_block(lexemes) {
        return None;
    }

    let mut required = RequiredConditions::default();
    for lexemes in lexemes.split(|lexeme| lexeme.is(";")).filter(|lexemes| !lexemes.is_empty()) {
        // One row of an `INSERT` is enough.
        let whole = OneStatement { lexemes, first_slot: 0, flavor };
        let parts = match &whole.rows()[..] {
            [first, .., last] => vec![whole.split_at(first.end).0, whole.split_at(last.end).1],
            _ => vec![whole],
        };
        whole.parse(&parts).inspect(|statement| required.add(statement));
    }
    Some(required)
}

fn count_slots(lexemes: &[Lexeme<'_>]) -> usize {
    lexemes.iter().filter(|lexeme| lexeme.slot.is_some()).count()
}

/// The lexemes between two semicolons.
#[derive(Clone, Copy)]
struct OneStatement<'a> {
    lexemes: &'a [Lexeme<'a>],
    first_slot: usize,
    flavor: Flavor,
}

impl OneStatement<'_> {
    fn find(self, words: &[&str]) -> Option<usize> {
        self.lexemes.iter().position(|lexeme| lexeme.is_any(words))
    }

    fn has(self, words: &[&str]) -> bool {
        self.find(words).is_some()
    }

    fn steps(self) -> Vec<StatementStep> {
        let last_name = || self.lexemes.last().and_then(Lexeme::name).unwrap_or_default();
        match &*self.lexemes[0].text.to_uppercase() {
            _ if self.flavor == Flavor::Json => vec![StatementStep::Unreadable { may_write: true }],
            "SELECT" | "WITH" | "(" | "INSERT" | "REPLACE" | "UPDATE" | "DELETE" => {
                let steps = Vec::from_iter(self.called_functions().into_iter().chain(self.table_uses(None)));
                if steps.is_empty() && self.calls_stored_function() { vec![StatementStep::CallFunction] } else { steps }
            }
            "BEGIN" | "START" => [StatementStep::Begin].into_iter().chain(self.isolation()).collect(),
            "COMMIT" | "END" => vec![StatementStep::Commit],
            "ROLLBACK" if self.has(&["TO"]) => vec![StatementStep::RollbackTo(last_name())],
            "ROLLBACK" | "ABORT" => vec![StatementStep::Rollback],
            "SAVEPOINT" => vec![StatementStep::Savepoint(last_name())],
            "RELEASE" => vec![StatementStep::Release(last_name())],
            "LOCK" => vec![StatementStep::Lock { is_of_session: self.flavor == Flavor::MySql, is_in_query: false }],
            "UNLOCK" => vec![StatementStep::Unlock],
            "USE" => vec![StatementStep::UseSchema(self.operand(1))],
            "SET" => self.isolation().or_else(|| self.setting()).into_iter().collect(),
            "CREATE" => self.temporary_table().map(StatementStep::CreateTemporary).into_iter().collect(),
            // These change no rows, or all of them between two tests.
            "ALTER" | "ANALYZE" | "CLOSE" | "COMMENT" | "DEALLOCATE" | "DESCRIBE" | "DISCARD" | "DROP" | "EXPLAIN"
            | "FETCH" | "GRANT" | "LISTEN" | "NOTIFY" | "PRAGMA" | "RESET" | "SHOW" | "TRUNCATE" | "UNLISTEN"
            | "VACUUM" => Vec::new(),
            verb => vec![StatementStep::Unreadable { may_write: verb != "DECLARE" }],
        }
    }

    /// The write in a statement of PL/pgSQL. The block's conditions and handlers decide whether it takes effect.
    fn in_block(self, is_conditional: bool) -> Vec<StatementStep> {
        let Some(start) = self.find(&WRITES) else { return Vec::new() };
        let end = self.find(&["RETURNING"]).filter(|end| *end > start).unwrap_or(self.lexemes.len());

        let first_slot = self.first_slot + count_slots(&self.lexemes[..start]);
        Self { lexemes: &self.lexemes[start..end], first_slot, ..self }
            .table_uses(is_conditional.then_some(IfPresent::MaybeSkip))
    }

    fn temporary_table(self) -> Option<String> {
        let at = self.find(&["TABLE"]).filter(|at| self.lexemes[at - 1].is_any(&["TEMP", "TEMPORARY"]))?;
        self.lexemes[at + 1..].iter().find(|word| !word.is_any(&["IF", "NOT", "EXISTS"]))?.name()
    }

    fn isolation(self) -> Option<StatementStep> {
        // SQLite has one writer, and aborts a transaction whose snapshot is stale.
        if self.has(&["SERIALIZABLE"]) || self.flavor == Flavor::Sqlite {
            return Some(StatementStep::Isolate(SqlIsolation::Serializable));
        }
        if self.has(&["REPEATABLE"]) {
            return Some(StatementStep::Isolate(SqlIsolation::RepeatableRead));
        }
        self.has(&["COMMITTED", "UNCOMMITTED"]).then_some(StatementStep::Isolate(SqlIsolation::ReadCommitted))
    }

    fn setting(self) -> Option<StatementStep> {
        let value = self.operand(self.find(&["=", "TO", "SCHEMA", "ROLE"])? + 1);
        if self.has(&["search_path", "SCHEMA"]) {
            return Some(StatementStep::UseSchema(value));
        }
        self.has(&[".", "ROLE"]).then_some(StatementStep::SetVariable(value))
    }

    /// The effects of the functions for advisory locks and settings.
    fn called_functions(self) -> Vec<StatementStep> {
        let calls = self.lexemes.windows(3).enumerate().filter(|(_, call)| call[1].is("("));
        let steps = calls.filter_map(|(at, call)| match &*call[0].name()? {
            "set_config" if call[2].is("'search_path'") => Some(StatementStep::UseSchema(self.operand(at + 4))),
            "set_config" => Some(StatementStep::SetVariable(self.operand(at + 4))),
            "pg_advisory_xact_lock" | "pg_try_advisory_xact_lock" => {
                Some(StatementStep::Lock { is_of_session: false, is_in_query: true })
            }
            "pg_advisory_lock" | "pg_try_advisory_lock" | "get_lock" => {
                Some(StatementStep::Lock { is_of_session: true, is_in_query: true })
            }
            "pg_advisory_unlock" | "pg_advisory_unlock_all" | "release_lock" => Some(StatementStep::Unlock),
            _ => None,
        });
        steps.collect()
    }

    /// PostgreSQL's own functions begin with `pg_`.
    fn calls_stored_function(self) -> bool {
        let name = self.find(&["("]).and_then(|at| self.lexemes[..at].last()?.name());
        count_slots(self.lexemes) > 0 && name.is_some_and(|name| !name.starts_with("pg_"))
    }

    fn operand(self, at: usize) -> SqlOperand {
        match self.lexemes.get(at) {
            Some(lexeme) if lexeme.slot.is_some() => {
                SqlOperand::Slot(self.first_slot + count_slots(&self.lexemes[..at]))
            }
            lexeme => SqlOperand::Constant(lexeme.and_then(Lexeme::name).map_or(SlotValue::Unknown, SlotValue::Text)),
        }
    }

    fn table_uses(self, if_present: Option<IfPresent>) -> Vec<StatementStep> {
        let Some(uses) = self.uses() else {
            let may_write = !self.lexemes[0].is("SELECT") && (self.has(&WRITES) || self.lexemes[0].is("REPLACE"));
            return vec![StatementStep::Unreadable { may_write }];
        };

        let steps = uses.into_iter().map(|mut used| {
            if let Some(if_present) = if_present {
                used.if_present = if_present;
                used.is_result = false;
            }
            StatementStep::Use(Arc::new(used))
        });
        steps.collect()
    }

    /// A syntax tree takes a hundred times the memory of its text, so the rows of a long `INSERT` are parsed in batches.
    fn uses(self) -> Option<Vec<TableUse>> {
        let is_truncated = self.lexemes.last()?.token == Token::EOF;
        if is_truncated {
            return None;
        }

        let rows = self.rows();
        if rows.len() <= ROWS_AT_ONCE {
            return tables::uses(&self.parse(&[self])?);
        }

        let (head, mut rest) = self.split_at(rows[0].start);
        let (_, tail) = self.split_at(rows.last()?.end);
        let mut uses = Vec::new();
        for batch in rows.chunks(ROWS_AT_ONCE) {
            let (values, after) = rest.split_at(batch.last()?.end - batch[0].start);
            let parsed = tables::uses(&self.parse(&[head, values, tail])?)?;
            uses.extend(parsed.into_iter().map(|row| TableUse { is_result: false, ..row }));
            (_, rest) = after.split_at(after.lexemes.len().min(1));
        }
        Some(uses)
    }

    fn split_at(self, at: usize) -> (Self, Self) {
        let (before, after) = self.lexemes.split_at(at);
        (
            Self { lexemes: before, ..self },
            Self { lexemes: after, first_slot: self.first_slot + count_slots(before), ..self },
        )
    }

    /// The positions of the rows in `INSERT … VALUES`.
    fn rows(self) -> Vec<Range<usize>> {
        let mut rows = Vec::new();
        let mut separator = self
            .find(&["VALUES", "SELECT"])
            .filter(|at| self.lexemes[0].is("INSERT") && self.lexemes[*at].is("VALUES"));
        while let Some(start) = separator.map(|at| at + 1)
            && let Some(row) = parenthesized(&self.lexemes[start..])
        {
            let end = start + row.len() + 2;
            rows.push(start..end);
            separator = self.lexemes.get(end).is_some_and(|next| next.is(",")).then_some(end);
        }
        rows
    }

    fn parse(self, parts: &[Self]) -> Option<Statement> {
        if parts.iter().flat_map(|part| part.lexemes).filter(|lexeme| is_operator(lexeme)).count() > MAX_OPERATORS {
            return None;
        }

        let tokens: Vec<Token> = parts.iter().flat_map(|part| part.tokens()).collect();
        if is_too_deep(&tokens) {
            return None;
        }
        let own: &dyn Dialect = match self.flavor {
            Flavor::MySql => &MySqlDialect {},
            Flavor::Sqlite => &SQLiteDialect {},
            _ => &PostgreSqlDialect {},
        };
        [own, &GenericDialect {}].into_iter().find_map(|dialect| {
            let mut parser = Parser::new(dialect).with_tokens(tokens.clone());
            parser.parse_statement().ok().filter(|_| parser.peek_token().token == Token::EOF)
        })
    }

    /// The tokens for the parser. Each value is replaced by the number of its slot, in a token that is valid in its place.
    fn tokens(self) -> Vec<Token> {
        let mut tokens = Vec::with_capacity(self.lexemes.len());
        let mut next_slot = self.first_slot;
        let mut at = 0;
        while let Some(lexeme) = self.lexemes.get(at) {
            if let Some(length) = locking_clause(&self.lexemes[at..]) {
                tokens.extend(["FOR", "UPDATE"].map(Token::make_keyword));
                at += length;
                continue;
            }

            let follows = |word| at > 0 && self.lexemes[at - 1].is(word);
            if lexeme.slot.is_some() {
                let value = match lexeme.token {
                    Token::Number(..) => Token::Number(next_slot.to_string(), false),
                    _ if follows("FIRST") || follows("NEXT") => Token::Number(next_slot.to_string(), false),
                    _ => Token::SingleQuotedString(next_slot.to_string()),
                };
                // psycopg2 expands a tuple in `IN %s`.
                tokens.extend(if follows("IN") { vec![Token::LParen, value, Token::RParen] } else { vec![value] });
                next_slot += 1;
            } else if lexeme.is("?") {
                tokens.push(Token::Question);
            } else if !(lexeme.is("%") && follows("%")) {
                tokens.push(lexeme.token.clone());
            }
            at += 1;
        }
        tokens
    }
}

fn is_operator(lexeme: &Lexeme<'_>) -> bool {
    match &lexeme.token {
        Token::Word(word) => !matches!(word.keyword, Keyword::NoKeyword | Keyword::DEFAULT | Keyword::NULL),
        Token::Comma | Token::LParen | Token::RParen | Token::Period => false,
        _ => lexeme.slot.is_none(),
    }
}

/// The length of the locking clause that the lexemes begin with. The parser knows neither all strengths nor a list of tables.
fn locking_clause(lexemes: &[Lexeme<'_>]) -> Option<usize> {
    let [first, second, third, ..] = lexemes else { return None };
    let locks = first.is("FOR") && second.is_any(&["UPDATE", "SHARE", "NO", "KEY"])
        || first.is("LOCK") && second.is("IN") && third.is("SHARE");
    locks.then(|| {
        lexemes.iter().take_while(|lexeme| lexeme.slot.is_none() && !lexeme.is_any(&[")", "LIMIT", "OFFSET"])).count()
    })
}
