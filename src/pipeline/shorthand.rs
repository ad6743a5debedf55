//! Spells out a condition in the shorthand of other tools, such as `region=eu`, for the message about it.
//!
//! The parser stops at the first mistake, and that shorthand has up to three. It is not accepted as it is, because `--where` and the
//! gate have one language, in which a bare word is never a key or a text.

use crate::conditions::syntax::{self, NodeKind};
use crate::query::SpanField;

/// How each operator may be written, and what it is. Longer ones come before their prefixes.
const OPERATORS: [(&str, &str); 8] =
    [("==", "=="), ("!=", "!="), ("<=", "<="), (">=", ">="), ("=", "=="), ("<", "<"), (">", ">"), ("~", "~")];

/// The condition with its comparisons spelled out; `None` if it has no shorthand, or other mistakes.
pub(super) fn spelled_out(condition: &str) -> Option<String> {
    let words: Vec<&str> = condition.split(' ').collect();
    let mut connectives = words.iter().filter_map(|word| connective(word));
    let mut has_shorthand = words.iter().any(|word| matches!(*word, "&&" | "||"));

    let mut spelled = Vec::new();
    for part in words.split(|word| connective(word).is_some()) {
        let part = part.join(" ");
        match comparison(&part) {
            Some(comparison) => {
                has_shorthand = true;
                spelled.push(comparison);
            }
            None => spelled.push(syntax::parse(&part).is_ok().then_some(part)?),
        }
        spelled.extend(connectives.next().map(str::to_owned));
    }

    // The message puts it in single quotes, for a shell.
    let spelled = spelled.join(" ");
    (has_shorthand && !spelled.contains('\'') && syntax::parse(&spelled).is_ok()).then_some(spelled)
}

fn connective(word: &str) -> Option<&'static str> {
    match word {
        "and" | "&&" => Some("and"),
        "or" | "||" => Some("or"),
        _ => None,
    }
}

/// One comparison, if it has `=` or a text without quotes. A key alone has a better message, which knows the keys in the data.
fn comparison(text: &str) -> Option<String> {
    let (field, rest) = text.split_at(text.find(['=', '!', '<', '>', '~'])?);
    let (written, mut operator) = OPERATORS.into_iter().find(|(written, _)| rest.starts_with(written))?;
    let (field, value) = (spelled_field(field.trim())?, rest[written.len()..].trim());

    let value = match syntax::parse(value).map(|node| node.kind) {
        Ok(NodeKind::Text(_)) if written != "=" => return None,
        Ok(NodeKind::Text(text)) => text,
        Ok(NodeKind::Number(_, unit)) if unit.is_empty() || field == "duration" => {
            return (written == "=").then(|| format!("{field} == {value}"));
        }
        _ if value.is_empty() || value.contains(['=', '~', '<', '>', '\'', '(', ')']) => return None,
        _ => value.to_owned(),
    };
    if field == "duration" || operator.starts_with(['<', '>']) || value.contains('"') {
        return None;
    }

    if operator == "==" && value.contains('*') {
        operator = "~";
    }
    Some(format!("{field} {operator} \"{value}\""))
}

/// As in `--by`, a name that is no field of a span is the key of an attribute.
fn spelled_field(name: &str) -> Option<String> {
    let NodeKind::Call(_, arguments) = syntax::parse(name).ok()?.kind else { return None };
    let is_field = name == "duration" || SpanField::BUILT_IN.iter().any(|(field, _)| *field == name);
    Some(if is_field || !arguments.is_empty() { name.to_owned() } else { format!("attribute(\"{name}\")") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shorthand_is_spelled_out_in_one_step() {
        for (shorthand, expected) in [
            ("region=eu", r#"attribute("region") == "eu""#),
            (r#"attribute("region")==eu"#, r#"attribute("region") == "eu""#),
            ("http.route = /api/*", r#"attribute("http.route") ~ "/api/*""#),
            ("operation=GET /a", r#"operation == "GET /a""#),
            ("service='db'", r#"service == "db""#),
            ("version!=1.2.3", r#"attribute("version") != "1.2.3""#),
            ("code=500 || failed", r#"attribute("code") == 500 or failed"#),
            ("duration>1s && kind=server", r#"duration>1s and kind == "server""#),
        ] {
            assert_eq!(spelled_out(shorthand).as_deref(), Some(expected));
            assert_eq!(spelled_out(expected), None);
        }
    }

    #[test]
    fn other_mistakes_get_no_guess() {
        for mistake in ["", "a=", "=b", "a=~b", "a>b", "status>=500", r#"servce == "web""#, "a=b and", "a=it's", "a=b)"]
        {
            assert_eq!(spelled_out(mistake), None, "{mistake}");
        }
    }
}
