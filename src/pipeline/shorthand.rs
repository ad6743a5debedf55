//! Spells out a condition in the shorthand of other tools, for the message about it: Jaeger's `region=eu error=true`, Datadog's
//! `service:web`, or TraceQL's `{ span.region = "eu" }`.
//!
//! The parser stops at the first mistake, and such a condition has several. It is not accepted as it is, because `--where` and the
//! gate have one language, in which a bare word is never a key or a text.

use crate::conditions::syntax::{self, NodeKind, Operator};
use crate::query::SpanField;

/// The condition with its comparisons spelled out; `None` if it has no shorthand, or other mistakes.
pub(crate) fn spelled_out(condition: &str) -> Option<String> {
    let in_braces = condition.trim().strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
    let dialect = if in_braces.is_some() { Dialect::TraceQl } else { Dialect::Tags };
    let words = words(in_braces.unwrap_or(condition));
    let mut connectives = words.iter().filter_map(|word| connective(word));

    // A condition that parses is shorthand only if it has a bare value. A bare key has a better message, which knows the data.
    let mut has_shorthand = syntax::parse(condition).is_err();
    let mut spelled = Vec::new();
    for part in words.split(|word| connective(word).is_some()) {
        let text = part.join(" ");

        // In a list of tags, a space means `and`.
        let tags: Option<Vec<_>> = part.iter().map(|word| Comparison::parse(word, dialect)).collect();
        match tags.or_else(|| Some(vec![Comparison::parse(&text, dialect)?])) {
            Some(comparisons) => {
                has_shorthand |= comparisons.iter().any(|comparison| matches!(comparison.value, Value::Bare(_)));
                let each: Option<Vec<_>> = comparisons.iter().map(Comparison::spelled).collect();
                spelled.push(each?.join(" and "));
            }
            None => spelled.push(text),
        }
        spelled.extend(connectives.next().map(str::to_owned));
    }

    // Messages hide a password as it was typed. They would miss it after `==`, or with its quotes escaped for a shell.
    let spelled = spelled.join(" ");
    let may_reveal = spelled.contains("password") || spelled.contains('\'');
    (has_shorthand && !may_reveal && syntax::parse(&spelled).is_ok()).then_some(spelled)
}

/// Splits a text at the spaces that are not in quotes.
fn words(text: &str) -> Vec<&str> {
    let mut open_quote = None;
    let words = text.split(|character: char| {
        match open_quote {
            None if matches!(character, '"' | '\'') => open_quote = Some(character),
            Some(quote) if quote == character => open_quote = None,
            _ => {}
        }
        open_quote.is_none() && character.is_whitespace()
    });
    words.filter(|word| !word.is_empty()).collect()
}

fn connective(word: &str) -> Option<&'static str> {
    match &*word.to_lowercase() {
        "and" | "&&" => Some("and"),
        "or" | "||" => Some("or"),
        _ => None,
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Dialect {
    Tags,
    TraceQl,
}

/// Longer signs come before their prefixes.
const SIGNS: [(&str, Operator); 9] = [
    ("==", Operator::Equal),
    ("!=", Operator::NotEqual),
    ("<=", Operator::AtMost),
    (">=", Operator::AtLeast),
    ("<", Operator::Less),
    (">", Operator::Greater),
    ("~", Operator::Like),
    ("=", Operator::Equal),
    (":", Operator::Equal),
];

struct Comparison<'a> {
    field: Field,
    operator: Operator,
    value: Value<'a>,
    dialect: Dialect,
}

#[derive(PartialEq)]
enum Field {
    Text(&'static str),
    Attribute(String),
    Duration,
    Failed,
}

enum Value<'a> {
    Quoted(String),
    Bare(&'a str),
    Number(&'a str),
    WithUnit(&'a str),
}

impl<'a> Comparison<'a> {
    fn parse(text: &'a str, dialect: Dialect) -> Option<Self> {
        let text = if dialect == Dialect::TraceQl { without_scope(text) } else { text };
        let (name, rest) = text.split_at(text.find(['=', '!', '<', '>', '~', ':'])?);
        let field = Field::parse(name.trim(), dialect)?;

        // As in `duration:>1s`.
        let rest = rest.strip_prefix(':').filter(|rest| rest.starts_with(['<', '>'])).unwrap_or(rest);
        let (sign, operator) = SIGNS.into_iter().find(|(sign, _)| rest.starts_with(sign))?;

        let value = rest[sign.len()..].trim();
        let value = match syntax::parse(value).map(|node| node.kind) {
            Ok(NodeKind::Text(text)) => Value::Quoted(text),
            Ok(NodeKind::Number(_, unit)) if unit.is_empty() => Value::Number(value),
            Ok(NodeKind::Number(..)) => Value::WithUnit(value),
            _ if is_one_value(value, &field, dialect) => Value::Bare(value),
            _ => return None,
        };
        Some(Self { field, operator, value, dialect })
    }

    /// `None` if our language has no such comparison.
    fn spelled(&self) -> Option<String> {
        let sign = self.operator.sign();
        match (&self.field, &self.value) {
            (Field::Duration, Value::WithUnit(time)) => Some(format!("duration {sign} {time}")),
            (Field::Duration, Value::Quoted(time)) => Some(format!("duration {sign} \"{time}\"")),
            (Field::Duration, _) => None,
            (Field::Failed, value) => {
                let has_failed = value.text()?.parse::<bool>().ok()?;
                Some(if has_failed == self.is_positive()? { "failed" } else { "not failed" }.to_owned())
            }
            (Field::Text(name), _) => self.spelled_for_text(name),
            (Field::Attribute(key), _) => self.spelled_for_attribute(format!("attribute(\"{key}\")")),
        }
    }

    fn spelled_for_attribute(&self, attribute: String) -> Option<String> {
        Some(match self.value {
            Value::Number(number) => format!("{attribute} {} {number}", self.operator.sign()),
            Value::Bare("null" | "nil") if self.is_positive()? => format!("not {attribute}"),
            Value::Bare("null" | "nil") => attribute,
            // Unlike ours, TraceQL's `!=` selects no span that lacks the attribute.
            _ if self.dialect == Dialect::TraceQl && !self.is_positive()? => {
                format!("{attribute} and {}", self.spelled_for_text(&attribute)?)
            }
            _ => self.spelled_for_text(&attribute)?,
        })
    }

    fn spelled_for_text(&self, field: &str) -> Option<String> {
        let text = self.value.text()?;
        let is_glob = self.dialect == Dialect::Tags && text.contains('*');
        Some(match self.is_positive()? {
            true if is_glob => format!("{field} ~ \"{text}\""),
            false if is_glob => format!("not {field} ~ \"{text}\""),
            _ => format!("{field} {} \"{text}\"", self.operator.sign()),
        })
    }

    /// Whether it selects the spans with the value, or the others; `None` for an order, which only numbers have.
    fn is_positive(&self) -> Option<bool> {
        match self.operator {
            Operator::Equal | Operator::Like => Some(true),
            Operator::NotEqual => Some(false),
            _ => None,
        }
    }
}

impl Field {
    /// TraceQL marks the key of an attribute with `.`. Among tags, any name that is no field of a span is a key, as in `--by`.
    fn parse(name: &str, dialect: Dialect) -> Option<Self> {
        let key = name.strip_prefix(['.', '@']).unwrap_or(name);
        let NodeKind::Call(called, arguments) = syntax::parse(key).ok()?.kind else { return None };
        if let [argument] = &arguments[..]
            && let NodeKind::Text(key) = &argument.kind
        {
            return (called == "attribute").then(|| Self::Attribute(key.clone()));
        }
        if let Some((field, _)) = SpanField::BUILT_IN.into_iter().find(|(field, _)| *field == name) {
            return Some(Self::Text(field));
        }

        match name {
            _ if key == "service.name" => Some(Self::Text("service")),
            "name" => Some(Self::Text("operation")),
            "duration" | "@duration" => Some(Self::Duration),
            "error" | "failed" => Some(Self::Failed),
            _ if dialect == Dialect::TraceQl && name == key => None,
            _ => (called == key).then_some(Self::Attribute(called)),
        }
    }
}

impl Value<'_> {
    fn text(&self) -> Option<&str> {
        match self {
            Self::Quoted(text) if !text.contains('"') => Some(text),
            Self::Bare(text) => Some(text),
            _ => None,
        }
    }
}

/// Whether a text without quotes is a value, and not a list, a range or more terms.
fn is_one_value(text: &str, field: &Field, dialect: Dialect) -> bool {
    if text.is_empty() || text.contains(['=', '~', '<', '>', '\'', '"', '(', ')', '[', ',']) {
        return false;
    }
    match dialect {
        Dialect::TraceQl => text.chars().all(char::is_alphabetic),
        // An operation that does not exist is an error, so a wrong guess at `GET /a` can't select other spans.
        Dialect::Tags => !text.contains(' ') || *field == Field::Text("operation"),
    }
}

/// `attribute(…)` looks at the span and at its resource, so it needs none of TraceQL's scopes. The dot stays, as the mark of a key.
fn without_scope(text: &str) -> &str {
    match text.strip_prefix("span").or(text.strip_prefix("resource")) {
        Some(key) if key.starts_with('.') => key,
        _ => text.strip_prefix("span:").unwrap_or(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPELLINGS: &[(&str, &str)] = &[
        ("region=eu", r#"attribute("region") == "eu""#),
        (r#"attribute("region")==eu"#, r#"attribute("region") == "eu""#),
        ("http.route = /api/*", r#"attribute("http.route") ~ "/api/*""#),
        ("operation=GET /a/{id}", r#"operation == "GET /a/{id}""#),
        ("service='db'", r#"service == "db""#),
        ("version=1.2.3 AND failed", r#"attribute("version") == "1.2.3" and failed"#),
        ("code=500 || failed", r#"attribute("code") == 500 or failed"#),
        ("duration>1s && kind=server", r#"duration > 1s and kind == "server""#),
        ("a='x  AND *'", r#"attribute("a") ~ "x  AND *""#),
        ("duration > '2s' and a=b", r#"duration > "2s" and attribute("a") == "b""#),
        ("{ .a != '*' }", r#"attribute("a") and attribute("a") != "*""#),
        ("a!=b*", r#"not attribute("a") ~ "b*""#),
        ("a=null", r#"not attribute("a")"#),
        ("a != nil", r#"attribute("a")"#),
        ("a='null'", r#"attribute("a") == "null""#),
        ("error=true code=500", r#"failed and attribute("code") == 500"#),
        ("failed=false", "not failed"),
        ("service:web @code:>=500 @duration:>1s", r#"service == "web" and attribute("code") >= 500 and duration > 1s"#),
        (r#"{ resource.service.name = "web" && status = error }"#, r#"service == "web" and status == "error""#),
        (r#"{span:name="a" || span.name="a"}"#, r#"operation == "a" or attribute("name") == "a""#),
        ("{ .code >= 500 }", r#"attribute("code") >= 500"#),
    ];

    #[test]
    fn shorthand_is_spelled_out_in_one_step() {
        for (shorthand, expected) in SPELLINGS {
            assert_eq!(spelled_out(shorthand).as_deref(), Some(*expected));
        }
    }

    #[test]
    fn the_correction_of_any_part_of_a_condition_needs_no_second_one() {
        for (shorthand, _) in SPELLINGS {
            let parts = (0..shorthand.len()).flat_map(|at| <[&str; 2]>::from(shorthand.split_at(at)));
            for spelled in parts.filter_map(spelled_out) {
                assert_eq!(spelled_out(&spelled), None, "{spelled}");
            }
        }
    }

    #[test]
    fn other_mistakes_get_no_guess() {
        let malformed = ["", "{}", "a=", "=b", "a=~b", "a=b and", "a=it's", "a=b)"];
        let ambiguous = ["a>b", "a=5xx", "status=500", "duration=5", r#"servce == "web""#];
        let more_terms = ["a:b -c:d", "a!=b failed", "a:[400 TO 499]", "a:b,c:d"];
        let only_in_traceql = ["{.a=1} && {.b=2}", "{.a=1} >> {.b=2}", "{rootName='a'}", "{.a != .b}", "{.a = 2 * 3}"];
        for mistake in malformed.into_iter().chain(ambiguous).chain(more_terms).chain(only_in_traceql) {
            assert_eq!(spelled_out(mistake), None, "{mistake}");
        }
    }
}
