//! The grammar of expectations: calls, strings, numbers with units, comparisons, `and`, `or`, `not`.
//!
//! ```text
//! or      = and { "or" and }
//! and     = not { "and" not }
//! not     = "not" not | compare
//! compare = value [ ("<" | "<=" | ">" | ">=" | "==" | "!=" | "~") value ]
//! value   = name [ "(" [ argument { "," argument } ] ")" ] | text | number [unit | "%"] | "(" or ")"
//! argument = or | option "=" ( or | "[" or { "," or } "]" )
//! ```
//!
//! Every node has a byte offset. An option such as `by = ["a", "b"]` is a call of the name `by=` with its values.

/// A node of the syntax tree.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// Its byte offset in the expression.
    pub at: usize,
    /// What the node is.
    pub kind: NodeKind,
}

/// The content of a node.
#[derive(Clone, Debug, PartialEq)]
pub enum NodeKind {
    /// At least one part is true.
    Or(Vec<Node>),
    /// All parts are true.
    And(Vec<Node>),
    /// The part is false.
    Not(Box<Node>),
    /// A comparison.
    Compare(Operator, Box<Node>, Box<Node>),
    /// A name, with arguments if it is a call.
    Call(String, Vec<Node>),
    /// A string.
    Text(String),
    /// A number and its unit, which may be empty.
    Number(f64, String),
}

/// A comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    /// `<`.
    Less,
    /// `<=`.
    AtMost,
    /// `>`.
    Greater,
    /// `>=`.
    AtLeast,
    /// `==`.
    Equal,
    /// `!=`.
    NotEqual,
    /// Matches a glob.
    Like,
}

impl Operator {
    /// The operator as it is written.
    pub fn sign(self) -> &'static str {
        match self {
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::Greater => ">",
            Self::AtLeast => ">=",
            Self::Equal => "==",
            Self::NotEqual => "!=",
            Self::Like => "~",
        }
    }

    /// Compares two numbers.
    pub fn holds(self, left: f64, right: f64) -> bool {
        match self {
            Self::Less => left < right,
            Self::AtMost => left <= right,
            Self::Greater => left > right,
            Self::AtLeast => left >= right,
            Self::Equal => left == right,
            Self::NotEqual => left != right,
            Self::Like => false,
        }
    }
}

/// A byte offset in the expression, and a message.
pub type SyntaxError = (usize, String);

/// Maximum nesting depth of calls and parentheses.
const DEEPEST: usize = 64;

/// Parses an expression.
pub fn parse(text: &str) -> Result<Node, SyntaxError> {
    let mut parser = Parser { tokens: tokens(text)?, next: 0, end: text.len(), depth: 0 };
    let node = parser.or()?;
    match parser.peek() {
        None => Ok(node),
        Some((at, token)) => {
            // After a bare name, a word such as `contains` or `like` was meant as an operator.
            let is_operator = matches!((&parser.tokens[parser.next - 1].1, token), (Token::Name(_), Token::Name(_)));
            let hint = if is_operator { "; compare by ==, !=, <, <=, > or >=, or a glob by ~ \"*text*\"" } else { "" };
            Err((*at, format!("expected the end, `and`, `or` or a comparison, found {}{hint}", token.show())))
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Token {
    Name(String),
    Text(String),
    Number(f64, String),
    Sign(&'static str),
}

impl Token {
    fn show(&self) -> String {
        match self {
            Self::Name(name) => format!("`{name}`"),
            Self::Text(text) => format!("{text:?}"),
            Self::Number(number, unit) => format!("`{number}{unit}`"),
            Self::Sign(sign) => format!("`{sign}`"),
        }
    }
}

/// Longer operators come before their prefixes.
const SIGNS: [&str; 13] = ["<=", ">=", "==", "!=", "<", ">", "~", "(", ")", ",", "=", "[", "]"];

/// The names of arguments. After any other name, `=` is a mistake for `==`.
const OPTIONS: [&str; 4] = ["by", "within", "times", "clock_uncertainty"];

fn tokens(text: &str) -> Result<Vec<(usize, Token)>, SyntaxError> {
    let mut tokens: Vec<(usize, Token)> = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        let taken = |allowed: fn(char) -> bool| rest.find(|c| !allowed(c)).unwrap_or(rest.len());
        let (token, length) = if first.is_whitespace() {
            at += first.len_utf8();
            continue;
        } else if first == '"' || first == '\'' {
            let end = rest[1..].find(first).ok_or_else(|| (at, "missing closing quote".to_owned()))?;
            (Token::Text(rest[1..=end].to_owned()), end + 2)
        } else if rest.strip_prefix('-').unwrap_or(rest).starts_with(|c: char| c.is_ascii_digit()) {
            let is_after = |c: char| !(c.is_ascii_digit() || c == '.' || c == '_');
            let digits = rest[1..].find(is_after).map_or(rest.len(), |length| 1 + length);
            let unit = rest[digits..].find(|c: char| !(c.is_alphabetic() || c == '%')).unwrap_or(rest.len() - digits);
            let number = rest[..digits].replace('_', "");
            let number = number.parse().map_err(|_| (at, format!("`{}` is not a number", &rest[..digits])))?;
            // Reports write a space before `%`.
            let after = rest[digits..].trim_start();
            if unit == 0 && after.starts_with('%') {
                (Token::Number(number, "%".to_owned()), rest.len() - after.len() + 1)
            } else {
                (Token::Number(number, rest[digits..digits + unit].to_owned()), digits + unit)
            }
        } else if first.is_alphabetic() || first == '_' {
            let length = taken(|c| c.is_alphanumeric() || matches!(c, '_' | '.' | '-'));
            (Token::Name(rest[..length].to_owned()), length)
        } else if let Some(sign) = SIGNS.into_iter().find(|sign| rest.starts_with(sign)) {
            let name = if let Some((_, Token::Name(name))) = tokens.last() { name.as_str() } else { "" };
            if sign == "=" && !OPTIONS.contains(&name) {
                let similar = OPTIONS.into_iter().find(|option| strsim::osa_distance(option, name) == 1);
                let hint = similar.map(|option| format!("; did you mean `{option} =`?")).unwrap_or_default();
                return Err((at, format!("expected `==`, found `=`{hint}")));
            }
            (Token::Sign(sign), sign.len())
        } else {
            return Err((at, format!("unexpected character `{first}`")));
        };
        tokens.push((at, token));
        at += length;
    }
    Ok(tokens)
}

struct Parser {
    tokens: Vec<(usize, Token)>,
    next: usize,
    end: usize,
    depth: usize,
}

impl Parser {
    fn peek(&self) -> Option<&(usize, Token)> {
        self.tokens.get(self.next)
    }

    fn at(&self) -> usize {
        self.peek().map_or(self.end, |(at, _)| *at)
    }

    fn takes(&mut self, token: &Token) -> bool {
        let found = self.peek().is_some_and(|(_, next)| next == token);
        self.next += usize::from(found);
        found
    }

    fn takes_word(&mut self, word: &str) -> bool {
        let is_word = |(_, token): &(usize, Token)| matches!(token, Token::Name(name) if name == word);
        let found = self.peek().is_some_and(is_word);
        self.next += usize::from(found);
        found
    }

    fn expect(&mut self, sign: &'static str) -> Result<(), SyntaxError> {
        if self.takes(&Token::Sign(sign)) {
            return Ok(());
        }
        let found = self.peek().map_or("the end".to_owned(), |(_, token)| token.show());
        Err((self.at(), format!("expected `{sign}`, found {found}")))
    }

    fn or(&mut self) -> Result<Node, SyntaxError> {
        self.depth += 1;
        if self.depth > DEEPEST {
            return Err((self.at(), format!("nested more than {DEEPEST} levels deep")));
        }
        let node = self.chain("or", NodeKind::Or, Self::and);
        self.depth -= 1;
        node
    }

    fn and(&mut self) -> Result<Node, SyntaxError> {
        self.chain("and", NodeKind::And, Self::not)
    }

    fn chain(
        &mut self,
        word: &str,
        kind: fn(Vec<Node>) -> NodeKind,
        part: fn(&mut Self) -> Result<Node, SyntaxError>,
    ) -> Result<Node, SyntaxError> {
        let at = self.at();
        let first = part(self)?;
        let mut parts = vec![first];
        while self.takes_word(word) {
            parts.push(part(self)?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Node { at, kind: kind(parts) } })
    }

    fn not(&mut self) -> Result<Node, SyntaxError> {
        let at = self.at();
        let mut times = 0;
        while self.takes_word("not") {
            times += 1;
        }
        let inner = self.compare()?;
        Ok(if times % 2 == 0 { inner } else { Node { at, kind: NodeKind::Not(Box::new(inner)) } })
    }

    fn compare(&mut self) -> Result<Node, SyntaxError> {
        let left = self.value()?;
        let operator = match self.peek() {
            Some((_, Token::Sign("<"))) => Operator::Less,
            Some((_, Token::Sign("<="))) => Operator::AtMost,
            Some((_, Token::Sign(">"))) => Operator::Greater,
            Some((_, Token::Sign(">="))) => Operator::AtLeast,
            Some((_, Token::Sign("=="))) => Operator::Equal,
            Some((_, Token::Sign("!="))) => Operator::NotEqual,
            Some((_, Token::Sign("~"))) => Operator::Like,
            _ => return Ok(left),
        };
        self.next += 1;
        let right = self.value()?;
        Ok(Node { at: left.at, kind: NodeKind::Compare(operator, Box::new(left), Box::new(right)) })
    }

    fn argument(&mut self) -> Result<Node, SyntaxError> {
        let at = self.at();
        let [(_, Token::Name(option)), (_, Token::Sign("=")), ..] = &self.tokens[self.next..] else { return self.or() };
        let name = format!("{option}=");
        self.next += 2;

        let is_list = self.takes(&Token::Sign("["));
        let mut values = vec![self.or()?];
        if is_list {
            while self.takes(&Token::Sign(",")) {
                values.push(self.or()?);
            }
            self.expect("]")?;
        }
        Ok(Node { at, kind: NodeKind::Call(name, values) })
    }

    fn value(&mut self) -> Result<Node, SyntaxError> {
        let at = self.at();
        let Some((_, token)) = self.peek().cloned() else {
            return Err((at, "expected a name, text or a number, found the end".to_owned()));
        };
        self.next += 1;
        let kind = match token {
            Token::Text(text) => NodeKind::Text(text),
            Token::Number(number, unit) => NodeKind::Number(number, unit),
            Token::Name(name) if matches!(&*name, "and" | "or" | "not") => {
                return Err((at, format!("expected a name, text or a number, found `{name}`")));
            }
            Token::Name(name) => {
                let mut arguments = Vec::new();
                if self.takes(&Token::Sign("(")) && !self.takes(&Token::Sign(")")) {
                    arguments.push(self.argument()?);
                    while self.takes(&Token::Sign(",")) {
                        arguments.push(self.argument()?);
                    }
                    self.expect(")")?;
                }
                NodeKind::Call(name, arguments)
            }
            Token::Sign("(") => {
                let inner = self.or()?;
                self.expect(")")?;
                return Ok(inner);
            }
            Token::Sign(sign) => return Err((at, format!("expected a name, text or a number, found `{sign}`"))),
        };
        Ok(Node { at, kind })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_have_an_offset_and_say_what_was_expected() {
        for (text, at, message) in [
            ("", 0, "expected a name, text or a number, found the end"),
            ("errors.rate <", 13, "expected a name, text or a number, found the end"),
            ("errors.rate = 1", 12, "expected `==`, found `=`"),
            ("service(\"a\" and", 15, "expected a name, text or a number, found the end"),
            ("service(\"a\"", 11, "expected `)`, found the end"),
            ("unbroken() unbroken()", 11, "expected the end, `and`, `or` or a comparison, found `unbroken`"),
            ("a < 'b", 4, "missing closing quote"),
            ("a < 1.2.3", 4, "`1.2.3` is not a number"),
            ("a ; b", 2, "unexpected character `;`"),
        ] {
            assert_eq!(parse(text), Err((at, message.to_owned())), "{text}");
        }
        assert!(parse(&"(".repeat(100_000)).unwrap_err().1.contains("nested more than"));
        assert!(parse(&format!("{}unbroken()", "not ".repeat(100_001))).is_ok());
    }

    #[test]
    fn not_binds_tighter_than_and_tighter_than_or() {
        let node = parse("not a and b or c < 5ms").unwrap();
        let NodeKind::Or(parts) = node.kind else { panic!("{node:?}") };
        assert!(matches!(&parts[0].kind, NodeKind::And(parts) if matches!(parts[0].kind, NodeKind::Not(_))));
        assert!(matches!(&parts[1].kind, NodeKind::Compare(Operator::Less, _, right)
            if right.kind == NodeKind::Number(5.0, "ms".into())));
    }
}
