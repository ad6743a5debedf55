//! `collector-debug`: spans as the Collector's debug exporter prints them with `verbosity: detailed`.

use super::Draft;
use super::span::SpanRecords;
use crate::stream::at::At;
use crate::stream::encoding::WRONG_ENCODING;
use crate::stream::lines::read_lines;
use crate::syntax::literal;
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use memchr::memmem;
use std::io;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Printed,
    ..Format::traces("collector-debug", include_str!("../../docs/collector-debug.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    (head.starts_with(b"Span #") || memmem::find(head, b"\nSpan #").is_some())
        && memmem::find(head, b"\n    Trace ID ").is_some()
}

/// What the lines with an arrow belong to.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Section {
    /// Logs, metrics, and the Collector's own messages.
    #[default]
    Other,
    Resource,
    Scope,
    Span,
    Event,
    Link,
}

/// The first line that is not UTF-8, in each part of the current span.
#[derive(Default)]
struct InvalidLines {
    resource: Option<At>,
    scope: Option<At>,
    span: Option<At>,
}

#[derive(Default)]
struct Printed {
    section: Section,
    invalid: InvalidLines,
    resource: Draft,
    scope: Draft,
    span: Option<(At, Draft)>,
    attributes: Draft,
    /// The fields and the attributes of each.
    events: Vec<(Draft, Draft)>,
    links: Vec<(Draft, Draft)>,
    /// Set while the last attribute is text that may continue on the next line: its number of open parentheses, and whether
    /// one at the end of its line was taken for its own.
    open: Option<(isize, bool)>,
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (mut spans, mut printed) = (SpanRecords::of_exporter(), Printed::default());
    read_lines(source, into, |at, line, into| {
        // An invalid line is decoded only to find the spans that it spoils.
        let (invalid, line) = (str::from_utf8(line).is_err().then_some(at), String::from_utf8_lossy(line));
        let Some(section) = heading(&line) else { return printed.line(at, &line, invalid, into) };
        if !matches!(section, Section::Event | Section::Link) {
            printed.store(&mut spans, into);
        }
        match section {
            Section::Resource => (printed.resource, printed.invalid.resource) = Default::default(),
            Section::Scope => (printed.scope, printed.invalid.scope) = Default::default(),
            Section::Span => printed.span = Some((at, Draft::default())),
            Section::Event => printed.events.push(Default::default()),
            Section::Link => printed.links.push(Default::default()),
            Section::Other => {}
        }
        (printed.section, printed.open) = (section, None);
    })?;
    printed.store(&mut spans, into);
    spans.finish(source, into, false);
    Ok(())
}

/// The section that a line such as `Span #3` begins. The first one of a batch follows the prefix of the logger.
fn heading(line: &str) -> Option<Section> {
    let (name, number) = line.rsplit_once(" #")?;
    number.parse::<u64>().ok()?;
    Some(match (name, name.rsplit(['\t', ' ']).next()?) {
        (_, "ResourceSpans") => Section::Resource,
        (_, "ResourceMetrics" | "ResourceLog" | "ResourceProfiles") => Section::Other,
        ("ScopeSpans" | "InstrumentationLibrarySpans", _) => Section::Scope,
        ("Span", _) => Section::Span,
        ("SpanEvent", _) => Section::Event,
        ("SpanLink", _) => Section::Link,
        _ => return None,
    })
}

/// The value in `Str(text)`, `Int(3)` or `Slice([1,2])`.
fn typed(text: &str) -> Option<Value> {
    let (kind, rest) = text.split_once('(')?;
    let inner = rest.strip_suffix(')').unwrap_or(rest);
    let value = match &*kind.to_lowercase() {
        "str" | "string" | "bytes" => None,
        "int" | "double" | "bool" => literal::scalar(inner),
        "slice" | "array" | "map" => literal::collection(inner),
        "empty" => Some(Value::Nil),
        _ => return None,
    };
    Some(value.unwrap_or_else(|| Value::str(inner)))
}

/// The value of [`Printed::open`] after a line, with so many parentheses open before it.
fn open_after(line: &str, before: isize) -> Option<(isize, bool)> {
    let open = before + line.matches('(').count() as isize - line.matches(')').count() as isize;
    (open > 0 || !line.ends_with(')')).then_some((open, line.ends_with(')')))
}

impl Printed {
    /// The fields, if it has any, and the attributes of the current section.
    fn current(&mut self) -> Option<(Option<&mut Draft>, &mut Draft)> {
        match self.section {
            Section::Resource => Some((None, &mut self.resource)),
            Section::Span => Some((None, &mut self.attributes)),
            Section::Event => self.events.last_mut().map(|(fields, attributes)| (Some(fields), attributes)),
            Section::Link => self.links.last_mut().map(|(fields, attributes)| (Some(fields), attributes)),
            Section::Scope | Section::Other => None,
        }
    }

    /// Notes that the current section has taken a line, which may be invalid.
    fn note(&mut self, invalid: Option<At>) {
        let first = match self.section {
            Section::Resource => &mut self.invalid.resource,
            Section::Span | Section::Event | Section::Link => &mut self.invalid.span,
            Section::Scope | Section::Other => return,
        };
        *first = first.or(invalid);
    }

    fn line(&mut self, at: At, line: &str, invalid: Option<At>, into: &mut Reading) {
        let pair = |text: &str| {
            text.split_once(": ")
                .or(text.strip_suffix(':').map(|name| (name, "")))
                .map(|(name, value)| (name.trim().to_owned(), value.to_owned()))
        };
        let (arrow, was_open) = (line.trim_start().strip_prefix("-> ").and_then(pair), self.open.take());
        let field = line.strip_prefix("    ").and_then(pair).filter(|_| was_open.is_none());
        if let Some(scope) = line
            .strip_prefix("InstrumentationScope ")
            .or(line.strip_prefix("InstrumentationLibrary "))
            .filter(|scope| !scope.ends_with(':'))
        {
            let (name, version) = scope.split_once(' ').unwrap_or((scope, ""));
            self.scope = Draft(vec![("name".into(), Value::str(name)), ("version".into(), Value::str(version))]);
            self.invalid.scope = invalid;
        } else if let Some((name, text)) = arrow {
            self.note(invalid);
            match (self.current(), typed(&text)) {
                (Some((_, attributes)), Some(value)) => {
                    attributes.set(&name, value);
                    self.open = open_after(&text, 0);
                }
                (Some((Some(fields), _)), None) => fields.set(&name, Value::str(&text)),
                _ => {}
            }
        } else if let Some((name, text)) = field.filter(|_| self.section != Section::Other) {
            self.note(invalid);
            match &mut self.span {
                // The heading of the next span is missing.
                Some((_, span)) if name == "Trace ID" && !span.0.is_empty() => {
                    into.skipped.push(at, "a span without its heading, `Span #`");
                }
                Some((_, span)) => span.set(&name, Value::str(&text)),
                None => {}
            }
        } else if let Some((open, was_closed)) =
            was_open.filter(|_| !["Events:", "Links:"].contains(&line) && !line.starts_with("\t{"))
        {
            if let Some((_, attributes)) = self.current() {
                attributes.append(&format!(
                    "{}\n{}",
                    if was_closed { ")" } else { "" },
                    line.strip_suffix(')').unwrap_or(line)
                ));
            }
            self.note(invalid);
            self.open = open_after(line, open);
        } else if self.section == Section::Other {
            into.ignored.logs += 1;
        }
    }

    fn store(&mut self, spans: &mut SpanRecords, into: &mut Reading) {
        let Some((at, mut span)) = self.span.take() else { return };
        span.set("attributes", std::mem::take(&mut self.attributes).into_value());
        span.set("events", super::with_attributes(std::mem::take(&mut self.events)));
        span.set("links", super::with_attributes(std::mem::take(&mut self.links)));
        span.set("resource", self.resource.clone().into_value());
        span.set("scope", self.scope.clone().into_value());
        match self.invalid.span.take().or(self.invalid.scope).or(self.invalid.resource) {
            Some(invalid) => into.skipped.push(invalid, WRONG_ENCODING),
            None => spans.add(at.into(), &span.into_value(), None, into),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_utf_8_is_an_error_only_in_a_span() {
        let span = |id: u8, rest: &[u8]| {
            let times = "    Start time : 2024-01-01 00:00:00 +0000 UTC\n    End time : 2024-01-01 00:00:01 +0000 UTC";
            let fields = format!("Span #{id}\n    Trace ID : {:032x}\n    ID : {id:016x}\n{times}\n    Name : ", 0xab);
            [fields.as_bytes(), rest].concat()
        };
        let reading = crate::testing::read(
            "collector-debug",
            [span(10, b"caf\xe9\n"), span(11, b"tea\nthe log says caf\xe9\n")].concat(),
        );
        let [skip] = reading.skipped.first() else { panic!("{:?}", reading.skipped) };
        assert!(skip.position.starts_with("line 6,") && skip.reason == WRONG_ENCODING, "{skip:?}");
        assert_eq!(reading.spans.len(), 1);
    }
}
