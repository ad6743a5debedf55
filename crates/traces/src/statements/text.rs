//! A statement as text for people: on one line, without comments, and without its values.

use super::lexer::{Flavor, Lexeme, Slot, lex};
use causet_report::outcome::fingerprint;

/// A statement with `?` for each literal, and with one value for each list, whose length depends on the data. `system` is the
/// value of `db.system.name`.
pub fn shape(text: &str, system: &str) -> String {
    let flavor = Flavor::of(system, text);
    shape_of(&lex(text, flavor), flavor)
}

/// The lexemes of a statement. If a value may be taken for code, all but the verb is one literal.
fn certain_lexemes<'a>(text: &'a str, system: &str) -> Vec<Lexeme<'a>> {
    let flavor = Flavor::of(system, text);
    let mut lexemes = lex(text, flavor);
    if flavor.first_doubt(&lexemes).is_some() {
        lexemes.truncate(2);
        lexemes[1].slot = Some(Slot::Literal(super::SlotValue::Unknown));
    }
    lexemes
}

/// The verb of a statement and its first table, such as `SELECT orders`. It needs only tokens, so the text may be truncated.
pub fn summary(text: &str, system: &str) -> Option<String> {
    let lexemes = lex(text, Flavor::of(system, text));
    let verb = lexemes.iter().find(|lexeme| !lexeme.is("("))?.text;
    if !verb.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return None;
    }

    // The outermost one, and not that of `EXTRACT(year FROM born)`.
    let mut depth = 0;
    let tables = lexemes.iter().enumerate().filter_map(|(at, lexeme)| {
        depth += i32::from(lexeme.is("(")) - i32::from(lexeme.is(")"));
        let precedes_table = lexeme.is_any(&["FROM", "INTO", "UPDATE"]);
        Some((depth, precedes_table.then(|| qualified_name(&lexemes[at + 1..]))??))
    });
    Some(match tables.min_by_key(|(depth, _)| *depth) {
        Some((_, table)) => format!("{} {table}", verb.to_uppercase()),
        None => verb.to_uppercase(),
    })
}

/// The name with which some lexemes begin, without quotes.
fn qualified_name(lexemes: &[Lexeme<'_>]) -> Option<String> {
    let mut name = String::new();
    for (at, lexeme) in lexemes.iter().enumerate() {
        if lexeme.slot.is_some() || lexeme.is_any(&["(", ")", ",", ";"]) || at > 0 && lexeme.follows_space {
            break;
        }
        name += lexeme.text.trim_matches(['"', '`', '[', ']']);
    }
    (!name.is_empty()).then_some(name)
}

/// A statement in which a function has replaced each literal, which it gets without its quotes.
pub fn replace_literals(text: &str, system: &str, replace: &mut dyn FnMut(&str) -> String) -> String {
    let mut replaced = String::with_capacity(text.len());
    for lexeme in certain_lexemes(text, system) {
        match &lexeme.slot {
            Some(Slot::Literal(super::SlotValue::Text(value))) => push(&mut replaced, &lexeme, &replace(value)),
            _ => push(&mut replaced, &lexeme, masked(&lexeme)),
        }
    }
    replaced
}

/// From where a value may be taken for code, a short fingerprint stands for the text, since a shape must tell statements apart.
pub(super) fn shape_of(lexemes: &[Lexeme<'_>], flavor: Flavor) -> String {
    let Some(doubt) = flavor.first_doubt(lexemes) else { return certain_shape(lexemes) };
    let hidden = fingerprint(&[&certain_shape(&lexemes[doubt..])]);
    format!("{} … (text_{hidden:.4})", certain_shape(&lexemes[..doubt]))
}

fn certain_shape(mut lexemes: &[Lexeme<'_>]) -> String {
    let mut shape = String::new();
    while let Some((first, rest)) = lexemes.split_first() {
        push(&mut shape, first, masked(first));
        lexemes = rest;

        if first.is_any(&["IN", "VALUES"])
            && let Some(after) = skip_list(rest)
        {
            shape += " (?)";
            lexemes = after;
            while let [comma, rest @ ..] = lexemes
                && comma.is(",")
                && let Some(after) = skip_list(rest)
            {
                lexemes = after;
            }
        }
    }
    shape
}

/// A text that is equal for statements that are parsed alike.
pub(super) fn without_values(lexemes: &[Lexeme<'_>]) -> String {
    let mut text = String::new();
    for (at, lexeme) in lexemes.iter().enumerate() {
        let names_setting = at >= 2 && lexemes[at - 2].is("set_config");
        let is_truncated = lexeme.token == sqlparser::tokenizer::Token::EOF;
        push(&mut text, lexeme, if names_setting { lexeme.text } else { masked(lexeme) });
        text.extend(is_truncated.then_some('…'));
    }
    text
}

fn masked<'a>(lexeme: &Lexeme<'a>) -> &'a str {
    if matches!(lexeme.slot, Some(Slot::Literal(_))) { "?" } else { lexeme.text }
}

fn push(line: &mut String, lexeme: &Lexeme<'_>, text: &str) {
    if lexeme.follows_space && !line.is_empty() {
        line.push(' ');
    }
    line.push_str(text);
}

/// What follows a list of values in parentheses, if the lexemes begin with one.
fn skip_list<'a, 'b>(lexemes: &'a [Lexeme<'b>]) -> Option<&'a [Lexeme<'b>]> {
    let (open, rest) = lexemes.split_first()?;
    let is_cast = |at: usize| rest[at].is("::") || at > 0 && rest[at - 1].is("::");
    let length = (0..rest.len()).take_while(|&at| rest[at].slot.is_some() || rest[at].is(",") || is_cast(at)).count();
    (open.is("(") && length > 0 && rest.get(length)?.is(")")).then(|| &rest[length + 1..])
}
