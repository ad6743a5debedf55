//! Spells out a condition in the shorthand of other tools, such as `region=eu`, for the message about it.
//!
//! The parser stops at the first mistake, and that shorthand has up to three. It is not accepted as it is, because `--where` and the
//! gate have one language, in which a bare word is never a key or a text.

use crate::conditions::syntax::{self, NodeKind};
use crate::query::SpanField;

/// The condition with its comparisons spelled out; `None` if it has no shorthand, or other mistakes.
pub(super) fn spelled_out(condition: &str) -> Option<String> {
    let words: Vec<&str> = condition.split(' ').collect();
    let mut connectives = words.iter().filter_map(|word| connective(word));
    let mut has_shorthand = words.iter().any(|word| connective(word).is_some_and(|ours| ours != *word));

    let mut spelled = Vec::new();
    for part in words.split(|word| connective(word).is_some()) {
        let part = part.join(" ");
        match equation(&part) {
            Some(equation) => {
                has_shorthand = true;
                spelled.push(equation);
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
    match &*word.to_lowercase() {
        "and" | "&&" => Some("and"),
        "or" | "||" => Some("or"),
        _ => None,
    }
}

/// One comparison for equality, if it has `=` or a text without quotes. A key alone has a better message, which knows the data.
///
/// A wrong guess at a text matches no span, and the report says so. With `!=` it would match all, as for `route != nil`.
fn equation(text: &str) -> Option<String> {
    let (field, rest) = text.split_once('=')?;
    let has_one_sign = !rest.starts_with('=');
    let (field, value) = (spelled_field(field.trim())?, rest.strip_prefix('=').unwrap_or(rest).trim());

    let text = match syntax::parse(value).map(|node| node.kind) {
        Ok(NodeKind::Text(text)) => has_one_sign.then_some(text)?,
        Ok(NodeKind::Number(_, unit)) if unit.is_empty() && field.starts_with("attribute") => {
            return has_one_sign.then(|| format!("{field} == {value}"));
        }
        Ok(NodeKind::Number(..)) => return None,
        _ if value.is_empty() || value.contains(['=', '~', '<', '>', '\'', '(', ')']) => return None,
        _ => value.to_owned(),
    };

    let operator = if text.contains('*') { "~" } else { "==" };
    (!text.contains('"')).then(|| format!("{field} {operator} \"{text}\""))
}

/// As in `--by`, a name that is no field of a span is the key of an attribute.
fn spelled_field(name: &str) -> Option<String> {
    let NodeKind::Call(called, arguments) = syntax::parse(name).ok()?.kind else { return None };
    match &*called {
        "duration" | "failed" => None,
        _ if !arguments.is_empty() || SpanField::BUILT_IN.iter().any(|(field, _)| *field == name) => {
            Some(name.to_owned())
        }
        _ => Some(format!("attribute(\"{name}\")")),
    }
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
            ("version=1.2.3 AND failed", r#"attribute("version") == "1.2.3" and failed"#),
            ("code=500 || failed", r#"attribute("code") == 500 or failed"#),
            ("duration>1s && kind=server", r#"duration>1s and kind == "server""#),
        ] {
            assert_eq!(spelled_out(shorthand).as_deref(), Some(expected));
            assert_eq!(spelled_out(expected), None);
        }
    }

    #[test]
    fn other_mistakes_get_no_guess() {
        let malformed = ["", "a=", "=b", "a=~b", "a=b and", "a=it's", "a=b)"];
        let ambiguous = ["a>b", "a != nil", "a!=b*", "a=5xx", "status=500", "failed=true", r#"servce == "web""#];
        for mistake in malformed.into_iter().chain(ambiguous) {
            assert_eq!(spelled_out(mistake), None, "{mistake}");
        }
    }
}
