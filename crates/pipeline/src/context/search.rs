//! The language of `--where` and of the search box: the conditions of the gate, and short forms of them.
//!
//! ```text
//! KeyError              text("KeyError")
//! error                 failed
//! >200ms                duration > 200ms
//! region=eu-*           attribute("region") ~ "eu-*"
//! parent=null           not parent(service ~ "*")
//! since 14:13:35        trace.start >= "14:13:35"
//! service=web failed    service == "web" and failed
//! ```
//!
//! Both become the same tree. The gate takes no short forms, because there a typo must be an error and not a search.
//! A served page sends its search here. A saved page has no grammar, and only looks up single terms (`assets/lookup.js`).

use super::filter::Moment;
use super::shell::quoted;
use causet_report::units::{nanoseconds, seconds_in};
use causet_traces::conditions::syntax::{self, Node, NodeKind, Operator, SyntaxError};
use causet_traces::conditions::{self, ExceptionField};
use causet_traces::private::Privacy;
use causet_traces::store::{SpanStore, StoredSpan};

const FIELDS: [&str; 7] = ["service", "operation", "kind", "status", "duration", "trace.duration", START];
const START: &str = "trace.start";
const RELATIVES: [&str; 4] = ["parent", "ancestor", "child", "descendant"];
const MAX_DEPTH: usize = 64;

/// Longer signs come before their prefixes.
const SIGNS: [(&str, Operator); 8] = [
    ("==", Operator::Equal),
    ("!=", Operator::NotEqual),
    ("<=", Operator::AtMost),
    (">=", Operator::AtLeast),
    ("<", Operator::Less),
    (">", Operator::Greater),
    ("~", Operator::Like),
    ("=", Operator::Equal),
];

pub(crate) fn parse(text: &str) -> Result<Node, SyntaxError> {
    if let Some(node) = syntax::parse(text).ok().filter(is_spelled_out) {
        return Ok(node);
    }
    if let Some(inner) = traceql(text) {
        let plain = inner.replace("span.", "").replace("resource.", "").replace(" .", " ");
        // Unlike ours, its `!=` selects no span that lacks the attribute.
        let is_same = !plain.contains(['{', '!', '\'']) && parse(&plain).is_ok();
        let proposal = is_same.then(|| format!("; perhaps {}", quoted(plain.trim().trim_start_matches('.'))));
        return Err((0, format!("expected a search without the braces of TraceQL{}", proposal.unwrap_or_default())));
    }

    let mut parser = SearchParser { text, rest: text.trim_start(), depth: 0 };
    let node = parser.any()?;
    if parser.rest.is_empty() { Ok(node) } else { Err(parser.expected("the end")) }
}

/// Whether a text is meant as a search, and can't be a mere name.
pub fn has_comparison(text: &str) -> bool {
    fn compares(node: &Node) -> bool {
        match &node.kind {
            NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().any(compares),
            kind => matches!(kind, NodeKind::Compare(..) | NodeKind::Not(_)),
        }
    }
    let is_time = text.parse::<Moment>().is_ok();
    traceql(text).is_some() || !is_time && parse(text).is_ok_and(|node| compares(&node))
}

/// A search as a function of the spans of a store, whose latest span gives relative times their meaning.
pub(crate) fn predicate<'a>(
    node: &Node,
    store: &'a SpanStore,
    routes: &[String],
    privacy: &Privacy,
) -> Result<impl Fn(StoredSpan<'_>) -> Option<bool> + Sync + use<'a>, SyntaxError> {
    let mut node = node.clone();
    resolve_times(&mut node, store)?;
    conditions::search_predicate(&node, store, routes, privacy)
}

fn resolve_times(node: &mut Node, store: &SpanStore) -> Result<(), SyntaxError> {
    match &mut node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) | NodeKind::Call(_, parts) => {
            parts.iter_mut().try_for_each(|part| resolve_times(part, store))?;
        }
        NodeKind::Not(inner) => resolve_times(inner, store)?,
        NodeKind::Compare(_, field, value) if name_of(field) == START => {
            if let NodeKind::Text(time) = &mut value.kind {
                let moment: Moment = time.parse().map_err(|message| (value.at, message))?;
                *time = moment.counted_from(store.latest_start()).to_string();
            }
        }
        _ => {}
    }
    Ok(())
}

fn traceql(text: &str) -> Option<&str> {
    text.trim().strip_prefix('{')?.strip_suffix('}').filter(|inner| inner.contains(['=', '<', '>']))
}

/// Whether a tree has no short form. It is then read as the gate reads it.
fn is_spelled_out(node: &Node) -> bool {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().all(is_spelled_out),
        NodeKind::Not(inner) => is_spelled_out(inner),
        NodeKind::Call(name, arguments) if arguments.is_empty() => name == "failed",
        NodeKind::Call(_, arguments) => arguments.iter().all(is_spelled_out),
        NodeKind::Compare(_, field, value) => {
            let name = name_of(field);
            let is_known = name.is_empty() || name == "attribute" || name != START && is_field(name);
            is_known && !matches!(value.kind, NodeKind::Call(..))
        }
        NodeKind::Text(_) => true,
        NodeKind::Number(..) => false,
    }
}

/// What is nearly a field counts as one, so that it gets the message about a typo.
fn is_field(name: &str) -> bool {
    let is_near = |name: &str, field: &str| strsim::osa_distance(field, name) <= usize::from(field.len() > 4);
    let own = name.split_once('.').filter(|(first, _)| RELATIVES.contains(first)).map_or(name, |(_, own)| own);
    FIELDS.iter().any(|field| is_near(own, field)) || ExceptionField::named(name).is_some()
}

/// Whether a word is one of the usual names of the column with the id of the parent.
fn names_parent(word: &str) -> bool {
    let letters = word.to_lowercase().replace(['_', '.', '-', '@', ':'], "");
    matches!(letters.trim_start_matches("span"), "parent" | "parentid" | "parentspan" | "parentspanid")
}

fn name_of(node: &Node) -> &str {
    if let NodeKind::Call(name, _) = &node.kind { name } else { "" }
}

fn call(at: usize, name: &str, argument: Option<&str>) -> Node {
    let argument = argument.map(|text| Node { at, kind: NodeKind::Text(text.to_owned()) });
    Node { at, kind: NodeKind::Call(name.to_owned(), argument.into_iter().collect()) }
}

fn negated_if(is_negated: bool, node: Node) -> Node {
    if is_negated { Node { at: node.at, kind: NodeKind::Not(Box::new(node)) } } else { node }
}

fn field(at: usize, name: &str) -> Node {
    match name.trim_start_matches('@') {
        "name" => call(at, "operation", None),
        "service.name" => call(at, "service", None),
        "error" | "failed" => call(at, "failed", None),
        name if is_field(name) => call(at, name, None),
        key => call(at, "attribute", Some(key)),
    }
}

#[derive(Clone, Copy)]
struct SearchParser<'a> {
    text: &'a str,
    /// What is left of it, without leading spaces.
    rest: &'a str,
    depth: usize,
}

impl<'a> SearchParser<'a> {
    fn at(&self) -> usize {
        self.text.len() - self.rest.len()
    }

    fn expected(&self, what: &str) -> SyntaxError {
        let found = self.rest.chars().next().map_or("the end".to_owned(), |next| format!("`{next}`"));
        (self.at(), format!("expected {what}, found {found}"))
    }

    fn advance(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest.trim_start();
        taken
    }

    fn takes(&mut self, sign: &str) -> bool {
        self.rest.starts_with(sign) && !self.advance(sign.len()).is_empty()
    }

    /// The next word, which ends before a space, a sign, a quote or a parenthesis. An apostrophe is a part of it.
    fn word(&self) -> &'a str {
        let word = self.rest.split(|c: char| c.is_whitespace() || "=<>~()\"".contains(c)).next().unwrap_or_default();
        word.strip_suffix('!').filter(|_| self.rest[word.len()..].starts_with('=')).unwrap_or(word)
    }

    fn is_at(&self, keywords: &[&str]) -> bool {
        keywords.contains(&self.word())
    }

    fn takes_word(&mut self, keywords: &[&str]) -> bool {
        self.is_at(keywords) && self.takes(self.word())
    }

    fn sign(&mut self) -> Option<(&'static str, Operator)> {
        SIGNS.into_iter().find(|(sign, _)| self.takes(sign))
    }

    fn any(&mut self) -> Result<Node, SyntaxError> {
        let mut parts = vec![self.all()?];
        while self.takes_word(&["or", "OR", "||"]) {
            parts.push(self.all()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Node { at: parts[0].at, kind: NodeKind::Or(parts) } })
    }

    fn all(&mut self) -> Result<Node, SyntaxError> {
        let mut parts = vec![self.negation()?];
        while !(self.rest.is_empty() || self.rest.starts_with(')') || self.is_at(&["or", "OR", "||"])) {
            self.takes_word(&["and", "AND", "&&"]);
            parts.push(self.negation()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Node { at: parts[0].at, kind: NodeKind::And(parts) } })
    }

    fn negation(&mut self) -> Result<Node, SyntaxError> {
        let mut is_negated = false;
        while self.takes_word(&["not", "NOT"]) || !self.rest.starts_with("!=") && self.takes("!") {
            is_negated = !is_negated;
        }
        Ok(negated_if(is_negated, self.term()?))
    }

    /// What follows an opening parenthesis.
    fn group(&mut self) -> Result<Node, SyntaxError> {
        if self.depth == MAX_DEPTH {
            return Err((self.at(), format!("nested more than {MAX_DEPTH} levels deep")));
        }
        self.depth += 1;
        let inner = self.any()?;
        self.depth -= 1;
        if self.takes(")") { Ok(inner) } else { Err(self.expected("`)`")) }
    }

    fn term(&mut self) -> Result<Node, SyntaxError> {
        let at = self.at();
        if self.takes("(") {
            return self.group();
        }
        if let Some(name) = self.quotation()? {
            return Ok(Node { at, kind: NodeKind::Text(name.to_owned()) });
        }
        if let Some(node) = self.without_field() {
            return Ok(node);
        }

        let word = self.word();
        if word.is_empty() || self.is_at(&["and", "or"]) {
            return Err(self.expected("a word, key=value, or a duration with its unit such as >200ms"));
        }
        // Datadog's `service:web` and `@code:>499`. Any other colon is a part of a word, as in `views.py:41`.
        if let Some((key, _)) = word.split_once(':').filter(|(key, _)| FIELDS.contains(key) || key.starts_with('@')) {
            self.advance(key.len() + 1);
            let sign = self.sign().unwrap_or(("=", Operator::Equal));
            return self.comparison(&field(at, key), sign);
        }

        if let Some(node) = self.by_parent(word) {
            return Ok(node);
        }

        let is_call = self.rest[word.len()..].starts_with('(');
        self.advance(word.len() + usize::from(is_call));
        let subject = match is_call {
            true => Node { at, kind: NodeKind::Call(word.to_owned(), vec![self.group()?]) },
            false => field(at, word),
        };

        // In `checkout >200ms`, the sign begins another term: an attribute has no unit.
        let is_alone = !is_field(word) && self.text[..self.at()].ends_with(' ') && { *self }.without_field().is_some();
        match (!is_alone).then(|| self.sign()).flatten() {
            Some(sign) => self.comparison(&subject, sign),
            None if is_call || name_of(&subject) == "failed" => Ok(subject),
            None if RELATIVES.contains(&word) => Ok(call(at, word, None)),
            None if FIELDS.contains(&word) => {
                Err((at, format!("`{word}` is a field; compare by ==, !=, <, <=, > or >=, or a glob by ~ \"*text*\"")))
            }
            None if matches!(word, "since" | "until")
                && self.rest.starts_with(|first: char| first.is_ascii_digit()) =>
            {
                Err(self.expected("a time such as -5m or 14:13:35"))
            }
            None => Ok(call(at, "text", Some(word))),
        }
    }

    /// `parent=null` or `parent_span_id != ""`. The parent is no attribute, so that all spans would seem to lack it.
    fn by_parent(&mut self, word: &str) -> Option<Node> {
        if !names_parent(word) {
            return None;
        }
        let (at, mut ahead) = (self.at(), *self);
        ahead.advance(word.len());
        let is_root = match ahead.sign()? {
            (_, Operator::Equal) => true,
            (_, Operator::NotEqual) => false,
            _ => return None,
        };
        if !ahead.takes_word(&["null", "NULL", "nil", "none", "None"]) && ahead.quotation().ok()? != Some("") {
            return None;
        }

        *self = ahead;
        let any = Box::new(Node { at, kind: NodeKind::Text("*".to_owned()) });
        let any_span = Node { at, kind: NodeKind::Compare(Operator::Like, Box::new(call(at, "service", None)), any) };
        Some(negated_if(is_root, Node { at, kind: NodeKind::Call("parent".to_owned(), vec![any_span]) }))
    }

    /// `>200ms`, `<14:13:35`, `since -5m`, or a time alone.
    fn without_field(&mut self) -> Option<Node> {
        let (at, mut ahead) = (self.at(), *self);
        let bounds = [("since", Operator::AtLeast), ("until", Operator::Less)];
        let bound = bounds.into_iter().find(|(word, _)| ahead.takes_word(&[*word]));
        let sign = if bound.is_some() && ahead.takes("=") {
            bound
        } else {
            bound.or_else(|| ahead.rest.starts_with(['<', '>']).then(|| ahead.sign())?)
        };

        let value = ahead.measure();
        let name = match sign {
            _ if (bound.is_some() || value.contains(':')) && value.parse::<Moment>().is_ok() => START,
            Some(_) if bound.is_none() && nanoseconds(&value).is_some() => "duration",
            _ => return None,
        };

        *self = ahead;
        let compare = |operator, value: &str| {
            let value = Node { at, kind: NodeKind::Text(value.to_owned()) };
            Node { at, kind: NodeKind::Compare(operator, Box::new(call(at, name, None)), Box::new(value)) }
        };
        let Some(end) = sign.is_none().then(|| self.end_of_period(&value)).flatten() else {
            return Some(compare(sign.map_or(Operator::Equal, |(_, operator)| operator), &value));
        };
        let until =
            Node { at, kind: NodeKind::Or(vec![compare(Operator::Less, &end), compare(Operator::Equal, &end)]) };
        Some(Node { at, kind: NodeKind::And(vec![compare(Operator::AtLeast, &value), until]) })
    }

    /// `to 14:13:55`, which has the date of its start.
    fn end_of_period(&mut self, start: &str) -> Option<String> {
        let mut ahead = *self;
        let end = ahead.takes_word(&["to"]).then(|| ahead.measure()).filter(|end| end.parse::<Moment>().is_ok())?;
        *self = ahead;
        Some(match start.split_once('T') {
            Some((date, _)) if !end.contains('T') => format!("{date}T{end}"),
            _ => end,
        })
    }

    /// A duration or a time, with the spaces that reports print in it: `1.20 s`, `2026-01-31 12:00:00 UTC`.
    fn measure(&mut self) -> String {
        let mut text = self.advance(self.word().len()).to_owned();
        if text.parse::<f64>().is_ok() && seconds_in(self.word()).is_some() {
            text += self.advance(self.word().len());
        } else if self.word().contains(':') && format!("{text}T{}", self.word()).parse::<Moment>().is_ok() {
            text = format!("{text}T{}", self.advance(self.word().len()));
        }
        self.takes_word(&["UTC"]);
        text
    }

    fn quotation(&mut self) -> Result<Option<&'a str>, SyntaxError> {
        let Some(quote) = self.rest.chars().next().filter(|first| matches!(first, '"' | '\'')) else { return Ok(None) };
        let length = self.rest[1..].find(quote).ok_or_else(|| (self.at(), "missing closing quote".to_owned()))?;
        Ok(Some(&self.advance(length + 2)[1..=length]))
    }

    fn comparison(&mut self, field: &Node, (sign, operator): (&str, Operator)) -> Result<Node, SyntaxError> {
        let (at, name) = (self.at(), name_of(field));
        let quotation = self.quotation()?;
        let is_bare = quotation.is_none();
        let text = match quotation {
            Some(text) => text.to_owned(),
            None if self.word().is_empty() => return Err(self.expected("a value")),
            None if name == START || name.ends_with("duration") => self.measure(),
            None => self
                .advance(self.rest.find(|c: char| c.is_whitespace() || c == ')').unwrap_or(self.rest.len()))
                .to_owned(),
        };

        let is_negated = operator == Operator::NotEqual;
        let is_equality = is_negated || operator == Operator::Equal;
        let compare = |operator, kind| Node {
            at: field.at,
            kind: NodeKind::Compare(operator, Box::new(field.clone()), Box::new(Node { at, kind })),
        };
        // An id such as `007`, or one with more digits than a float has, is text.
        let is_exact = |number: &f64| !is_equality || number.abs() < 1e15 && number.to_string() == text;
        let number = text.parse::<f64>().ok().filter(|number| is_bare && number.is_finite() && is_exact(number));

        Ok(match (name, &*text) {
            ("failed", "true" | "false") if is_equality => negated_if(is_negated == (text == "true"), field.clone()),
            ("failed", _) => {
                return Err((at, "expected true or false; write attribute(\"error\") for that attribute".to_owned()));
            }
            ("attribute", "null" | "nil") if is_bare && is_equality => negated_if(!is_negated, field.clone()),
            ("attribute" | "status", _) if let Some(number) = number => {
                compare(operator, NodeKind::Number(number, String::new()))
            }
            _ if is_equality && (is_bare || sign == "=") && text.contains('*') => {
                let parts: Vec<String> = text.split('*').map(globset::escape).collect();
                negated_if(is_negated, compare(Operator::Like, NodeKind::Text(parts.join("*"))))
            }
            _ => compare(operator, NodeKind::Text(text)),
        })
    }
}
