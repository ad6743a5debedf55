//! Splits a statement into tokens with the tokenizer of `sqlparser`, and finds its literals and placeholders.
//!
//! It accepts any text: exporters truncate statements, and some databases record JSON.

use super::SlotValue;
use sqlparser::dialect::Dialect;
use sqlparser::keywords::Keyword;
use sqlparser::tokenizer::{Location, Token, Tokenizer};
use std::ops::Range;

/// The language of a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flavor {
    Postgres,
    MySql,
    Sqlite,
    /// Other SQL, or a language that resembles it.
    Other,
    /// A document, as for MongoDB or Elasticsearch.
    Json,
}

impl Flavor {
    /// `system` is the value of `db.system.name`.
    pub(super) fn of(system: &str, text: &str) -> Self {
        match system {
            "postgresql" | "postgres" | "pg" | "cockroachdb" => Self::Postgres,
            "mysql" | "mysql2" | "mariadb" => Self::MySql,
            "sqlite" | "sqlite3" | "better-sqlite3" => Self::Sqlite,
            _ if text.split('\'').next().is_some_and(|start| start.contains('{')) => Self::Json,
            _ => Self::Other,
        }
    }

    /// The position of the first lexeme that may be an escape, a quote or a comment which the tokenizer does not know.
    pub(super) fn first_doubt(self, lexemes: &[Lexeme<'_>]) -> Option<usize> {
        let is_doubtful = |lexeme: &Lexeme<'_>, next: &Lexeme<'_>| match self {
            Self::Postgres | Self::Sqlite | Self::Json => false,
            Self::MySql => lexeme.text.starts_with('#'),
            // Before a name, `#` marks a temporary table of SQL Server. `q'[it's]'` is a string of Oracle.
            Self::Other => {
                lexeme.is("#") && next.follows_space
                    || lexeme.is("/") && next.is("/")
                    || lexeme.text.contains("\\'")
                    || lexeme.is_any(&["q", "nq"]) && next.text.starts_with('\'')
            }
        };

        // A quote that was not escaped, as in `'O'Brien'`, ends its string early and leaves another open.
        let is_unbalanced = lexemes.last().is_some_and(|last| last.token == Token::EOF);
        let ends_early = |string: &Lexeme<'_>, next: &Lexeme<'_>| {
            let is_name =
                matches!(&next.token, Token::Word(word) if word.keyword == sqlparser::keywords::Keyword::NoKeyword);
            string.text.ends_with('\'') && is_name && (is_unbalanced || !next.follows_space)
        };
        lexemes.windows(2).position(|pair| is_doubtful(&pair[0], &pair[1]) || ends_early(&pair[0], &pair[1]))
    }
}

/// The library's own dialects read `>=?` and `<%s` as operators.
impl Dialect for Flavor {
    fn is_identifier_start(&self, letter: char) -> bool {
        letter.is_alphabetic() || letter == '_'
    }

    fn is_identifier_part(&self, letter: char) -> bool {
        letter.is_alphanumeric() || letter == '_' || letter == '$'
    }

    fn is_delimited_identifier_start(&self, letter: char) -> bool {
        match letter {
            '"' => !matches!(self, Self::MySql | Self::Json),
            '[' => *self == Self::Sqlite,
            _ => letter == '`',
        }
    }

    fn supports_string_literal_backslash_escape(&self) -> bool {
        matches!(self, Self::MySql | Self::Json)
    }

    fn supports_string_escape_constant(&self) -> bool {
        true
    }

    fn supports_nested_comments(&self) -> bool {
        *self == Self::Postgres
    }
}

/// A place of a value in a statement.
#[derive(Clone, Debug)]
pub(super) enum Slot {
    Literal(SlotValue),
    /// A parameter by its position, from 0.
    Position(usize),
    Name(String),
}

/// A token that is neither white space nor a comment.
#[derive(Debug)]
pub(super) struct Lexeme<'a> {
    /// `EOF` stands for the rest of a text that can't be tokenized.
    pub token: Token,
    pub text: &'a str,
    /// The bytes of the statement.
    pub range: Range<usize>,
    pub follows_space: bool,
    pub slot: Option<Slot>,
}

impl Lexeme<'_> {
    pub(super) fn is(&self, word: &str) -> bool {
        self.text.eq_ignore_ascii_case(word)
    }

    pub(super) fn is_any(&self, words: &[&str]) -> bool {
        words.iter().any(|word| self.is(word))
    }

    /// The name that it spells, in lower case.
    pub(super) fn name(&self) -> Option<String> {
        match &self.token {
            Token::Word(word) => Some(word.value.to_lowercase()),
            _ => None,
        }
    }

    fn is_bare_word(&self) -> bool {
        matches!(&self.token, Token::Word(word) if word.quote_style.is_none())
    }

    /// Whether an operator that follows it has a left operand.
    fn ends_operand(&self) -> bool {
        self.slot.is_some() || matches!(self.token, Token::Word(_) | Token::RParen | Token::RBracket)
    }
}

/// The lexemes of a statement. The body of a block that runs at once is code, and not a literal.
pub(super) fn lex(text: &str, flavor: Flavor) -> Vec<Lexeme<'_>> {
    let mut lexemes: Vec<Lexeme<'_>> = Vec::new();
    let mut is_block = None;
    let mut start = 0;
    while start < text.len() {
        let mut tokens = next_tokens(text, start, flavor);
        start = tokens.last().filter(|last| last.token == Token::Comma).map_or(text.len(), |comma| comma.range.end);

        if *is_block.get_or_insert_with(|| is_anonymous_block(&tokens))
            && let Some(at) = tokens.iter().position(|lexeme| matches!(lexeme.token, Token::DollarQuotedString(_)))
            && let Some(tag_length) = tokens[at].text[1..].find('$').map(|end| end + 2)
        {
            let Range { start, end } = tokens[at].range;
            tokens.splice(at..=at, tokenize(text, start + tag_length..end - tag_length, flavor));
            is_block = Some(false);
        }

        let mut rest = tokens.into_iter();
        while !rest.as_slice().is_empty() {
            let found = slot_at(rest.as_slice(), &lexemes, flavor);
            let Some(mut lexeme) = rest.next() else { break };
            if let Some(FoundSlot { slot, tokens }) = found {
                lexeme.range.end =
                    rest.by_ref().take(tokens - 1).last().map_or(lexeme.range.end, |last| last.range.end);
                lexeme.text = &text[lexeme.range.clone()];
                lexeme.slot = Some(slot);
            }
            lexemes.push(lexeme);
        }
    }

    number_placeholders(&mut lexemes);
    lexemes
}

/// The tokens from a position to the end. Those of a long text end with a comma instead, which bounds the tokenizer's memory.
fn next_tokens(text: &str, start: usize, flavor: Flavor) -> Vec<Lexeme<'_>> {
    let mut length = 64 << 10;
    while let Some(end) = (start + length..text.len()).find(|end| text.is_char_boundary(*end)) {
        let mut tokens = tokenize(text, start..end, flavor);
        if let Some(comma) = tokens.iter().rposition(|lexeme| lexeme.token == Token::Comma) {
            tokens.truncate(comma + 1);
            return tokens;
        }
        length *= 2;
    }
    tokenize(text, start..text.len(), flavor)
}

/// What is inside of the parentheses that some lexemes begin with.
pub(super) fn parenthesized<'a, 'b>(lexemes: &'a [Lexeme<'b>]) -> Option<&'a [Lexeme<'b>]> {
    let mut depth = 0;
    let end = lexemes.iter().position(|lexeme| {
        depth += i32::from(lexeme.is("(")) - i32::from(lexeme.is(")"));
        depth <= 0
    })?;
    lexemes.get(1..end)
}

/// Whether a statement is a `DO` block, or defines a temporary function in order to call it.
pub(super) fn is_anonymous_block(lexemes: &[Lexeme<'_>]) -> bool {
    let is_temporary = || lexemes.windows(2).any(|pair| pair[0].is("FUNCTION") && pair[1].is("pg_temp"));
    lexemes.first().is_some_and(|first| first.is("DO") || first.is("CREATE") && is_temporary())
}

fn tokenize(text: &str, part: Range<usize>, flavor: Flavor) -> Vec<Lexeme<'_>> {
    let source = text.get(part.clone()).unwrap_or_default();
    let mut tokens = Vec::new();
    let is_complete = Tokenizer::new(&flavor, source).tokenize_with_location_into_buf(&mut tokens).is_ok();

    // The tokenizer counts lines and characters.
    let mut letters = source.chars();
    let mut location = Location::new(1, 1);
    let mut offset = part.start;
    let mut follows_space = false;
    let mut lexemes = Vec::with_capacity(tokens.len());
    for token in tokens {
        let start = offset;
        while location < token.span.end
            && let Some(letter) = letters.next()
        {
            offset += letter.len_utf8();
            location = match letter {
                '\n' => Location::new(location.line + 1, 1),
                _ => Location::new(location.line, location.column + 1),
            };
        }

        let is_space = matches!(token.token, Token::Whitespace(_));
        if !is_space {
            let range = start..offset;
            lexemes.push(Lexeme { token: token.token, text: &text[start..offset], range, follows_space, slot: None });
        }
        follows_space = is_space;
    }

    if !is_complete {
        let range = offset..part.end;
        lexemes.push(Lexeme { token: Token::EOF, text: letters.as_str(), range, follows_space, slot: None });
    }
    lexemes
}

struct FoundSlot {
    slot: Slot,
    /// How many tokens spell it.
    tokens: usize,
}

/// The literal or placeholder that the tokens begin with.
fn slot_at(tokens: &[Lexeme<'_>], before: &[Lexeme<'_>], flavor: Flavor) -> Option<FoundSlot> {
    let first = tokens.first()?;
    let next = tokens.get(1);
    let attached = next.filter(|next| !next.follows_space);
    let follows_operand = before.last().is_some_and(Lexeme::ends_operand);
    let is_json = flavor == Flavor::Json;
    let is_key = is_json && next.is_some_and(|next| next.is(":"));

    let found = |slot, tokens| Some(FoundSlot { slot, tokens });
    let literal = |text: &str, tokens| found(Slot::Literal(SlotValue::Text(text.to_owned())), tokens);
    match &first.token {
        Token::EOF => found(Slot::Literal(SlotValue::Unknown), 1),
        Token::Number(..) => match attached.filter(|next| next.is_bare_word()) {
            Some(suffix) => literal(&[first.text, suffix.text].concat(), 2),
            None => literal(first.text, 1),
        },
        Token::Minus if !follows_operand && matches!(attached?.token, Token::Number(..)) => {
            literal(&["-", attached?.text].concat(), 2)
        }
        // Some sanitizers leave the quotes in place.
        Token::SingleQuotedString(text) if text == "?" => found(Slot::Literal(SlotValue::Unknown), 1),
        Token::SingleQuotedString(text) | Token::DoubleQuotedString(text) if !is_key => literal(text, 1),
        Token::EscapedStringLiteral(text) | Token::NationalStringLiteral(text) | Token::HexStringLiteral(text) => {
            literal(text, 1)
        }
        Token::DollarQuotedString(quoted) => literal(&quoted.value, 1),
        // Only PostgreSQL is certain never to take double quotes for a string.
        Token::Word(word) if word.quote_style == Some('"') && flavor != Flavor::Postgres => {
            let ends_value = next.is_none_or(|next| match &next.token {
                Token::Word(word) => word.keyword != Keyword::NoKeyword,
                _ => next.is_any(&[",", ")", ";"]),
            });
            literal(&word.value, 1).filter(|_| ends_value && expects_value(before))
        }
        _ if is_json => None,

        // Before a value, `?` is an operator of `jsonb`.
        Token::Placeholder(_) if first.is("?") && next.is_some_and(|next| next.text.starts_with(['\'', '$', '%'])) => {
            None
        }
        Token::Placeholder(text) => found(parameter(&text[1..]), 1),
        Token::Mod if attached?.is_any(&["s", "b", "t"]) => found(parameter(""), 2),
        Token::Mod => match tokens {
            [_, open, name, close, format, ..] if open.is("(") && close.is(")") && format.is_any(&["s", "b", "t"]) => {
                found(Slot::Name(name.text.to_owned()), 5)
            }
            _ => None,
        },
        Token::Colon | Token::AtSign if first.follows_space || !follows_operand => {
            let name = attached.filter(|name| name.is_bare_word() || matches!(name.token, Token::Number(..)))?;
            found(parameter(name.text), 2)
        }
        _ => None,
    }
}

/// Whether these lexemes end with a comparison, or inside a list of values.
fn expects_value(before: &[Lexeme<'_>]) -> bool {
    match before {
        [.., last] if last.is_any(&["=", ":", "<>", "!=", "LIKE"]) => true,
        [.., keyword, open] if open.is("(") => keyword.is_any(&["IN", "VALUES"]),
        [.., separator, value, comma] => comma.is(",") && value.slot.is_some() && separator.is_any(&["(", ","]),
        _ => false,
    }
}

/// A parameter with a name, or a number from 1.
fn parameter(name: &str) -> Slot {
    let position = name.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
    position.map_or_else(|| Slot::Name(name.to_owned()), Slot::Position)
}

/// Gives `?` and `%s` their positions. Beside placeholders of another style, `?` is a literal that a sanitizer removed.
fn number_placeholders(lexemes: &mut [Lexeme<'_>]) {
    let mut placeholders =
        lexemes.iter().filter(|lexeme| matches!(lexeme.slot, Some(Slot::Name(_) | Slot::Position(_))));
    let has_other_style = placeholders.any(|lexeme| lexeme.text.starts_with(['$', '%']));

    let mut position = 0;
    for lexeme in lexemes.iter_mut().filter(|lexeme| matches!(&lexeme.slot, Some(Slot::Name(name)) if name.is_empty()))
    {
        if !(has_other_style && lexeme.is("?")) {
            lexeme.slot = Some(Slot::Position(position));
            position += 1;
        }
    }
}
