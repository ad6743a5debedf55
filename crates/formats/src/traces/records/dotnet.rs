//! `dotnet-console`: spans as the console exporter of OpenTelemetry .NET prints them.

use super::Draft;
use super::span::SpanRecords;
use crate::stream::at::At;
use crate::stream::encoding::WRONG_ENCODING;
use crate::stream::lines::read_lines;
use crate::syntax::literal;
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use std::io;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Printed,
    ..Format::traces("dotnet-console", include_str!("../../docs/dotnet-console.md"), recognises, read)
};

const FIRST: &str = "Activity.TraceId:";

fn recognises(head: &[u8]) -> bool {
    let begins_line =
        |at: usize| head[..at].iter().rev().take_while(|byte| **byte != b'\n').all(|byte| b" \t".contains(byte));
    memchr::memmem::find_iter(head, FIRST).take(10).any(begins_line)
}

/// The list that indented lines belong to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Fields,
    Tags,
    Events,
    Links,
    Scope,
    Resource,
}

struct Activity {
    at: At,
    /// The first of its lines that is not UTF-8.
    invalid: Option<At>,
    /// The indentation of its first line, as in the output of `dotnet test`.
    margin: usize,
    section: Section,
    fields: Draft,
    tags: Draft,
    scope: Draft,
    resource: Draft,
    /// The fields and the attributes of each.
    events: Vec<(Draft, Draft)>,
    links: Vec<(Draft, Draft)>,
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (mut spans, mut current) = (SpanRecords::of_exporter(), None::<Activity>);
    read_lines(source, into, |at, line, into| {
        // An invalid line is decoded only to find the span that it spoils.
        let (invalid, line) = (str::from_utf8(line).is_err().then_some(at), String::from_utf8_lossy(line));
        let text = line.trim_start();
        let indentation = line.len() - text.len();
        let is_first = text.starts_with(FIRST);
        if let Some(activity) = current.take_if(|activity| is_first || !activity.line(text, indentation, invalid)) {
            activity.store(&mut spans, into);
        }
        if is_first {
            let activity = current.insert(Activity::new(at, indentation));
            activity.line(text, indentation, invalid);
        } else if current.is_none() && text.starts_with("Activity.SpanId:") {
            into.skipped.push(at, format!("a span without its first line, `{FIRST}`"));
        } else if current.is_none() {
            into.ignored.logs += 1;
        }
    })?;
    current.into_iter().for_each(|activity| activity.store(&mut spans, into));
    spans.finish(source, into, false);
    Ok(())
}

impl Activity {
    fn new(at: At, margin: usize) -> Self {
        let (fields, tags, scope, resource, events, links) = Default::default();
        Self { at, invalid: None, margin, section: Section::Fields, fields, tags, scope, resource, events, links }
    }

    /// Takes the next line; `false` if the span has ended before it.
    fn line(&mut self, text: &str, indentation: usize, invalid: Option<At>) -> bool {
        let (name, value) =
            text.split_once(": ").or(text.strip_suffix(':').map(|name| (name, ""))).unwrap_or(("", text));
        let (name, value, depth) = (name.trim_end(), value.trim(), indentation.saturating_sub(self.margin));
        let typed =
            || literal::scalar(value).or_else(|| literal::collection(value)).unwrap_or_else(|| Value::str(value));
        match (name, self.section) {
            ("Activity.Tags" | "Activity.TagObjects", _) => self.section = Section::Tags,
            ("Activity.Events", _) => self.section = Section::Events,
            ("Activity.Links", _) => self.section = Section::Links,
            ("Instrumentation scope (ActivitySource)", _) => self.section = Section::Scope,
            ("Resource associated with Activity", _) => self.section = Section::Resource,
            ("Activity.ActivitySourceName", _) => self.scope.set("name", Value::str(value)),
            ("StatusCode", _) => self.fields.set(name, Value::str(value)),
            _ if name.starts_with("Activity.") => self.fields.set(&name["Activity.".len()..], Value::str(value)),
            // The resource comes last, and the program's own output is rarely indented like it.
            (_, Section::Resource) if depth != 4 || name.is_empty() => return false,
            _ if name.starts_with("LogRecord.") || name == "Metric Name" => return false,
            ("Schema URL", _) => {}
            (_, Section::Resource) => self.resource.set(name, Value::str(value)),
            (_, Section::Scope) => self.scope.set(name, Value::str(value)),
            (_, Section::Tags) if depth == 4 && is_key(name) => self.tags.set(name, typed()),
            (_, Section::Tags) => self.tags.append(&format!("\n{text}")),
            (_, Section::Events) if depth == 4 && text.ends_with(']') && text.contains(" [") => {
                let (name, time) = text[..text.len() - 1].rsplit_once(" [").unwrap_or_default();
                self.events.push((
                    Draft(vec![("name".into(), Value::str(name)), ("time".into(), Value::str(time))]),
                    Draft::default(),
                ));
            }
            ("", Section::Links) if depth == 4 => {
                let (trace, span) = text.split_once(' ').unwrap_or_default();
                self.links.push((
                    Draft(vec![("traceId".into(), Value::str(trace)), ("spanId".into(), Value::str(span))]),
                    Draft::default(),
                ));
            }
            (_, Section::Events | Section::Links) => {
                match (if self.section == Section::Events { &mut self.events } else { &mut self.links }).last_mut() {
                    Some((_, attributes)) if depth == 8 && is_key(name) => attributes.set(name, typed()),
                    Some((_, attributes)) => attributes.append(&format!("\n{text}")),
                    None => {}
                }
            }
            // The program's own output.
            (_, Section::Fields) => return true,
        }
        self.invalid = self.invalid.or(invalid);
        true
    }

    fn store(self, spans: &mut SpanRecords, into: &mut Reading) {
        if let Some(at) = self.invalid {
            return into.skipped.push(at, WRONG_ENCODING);
        }

        let mut record = self.fields;
        record.set("attributes", self.tags.into_value());
        record.set("scope", self.scope.into_value());
        record.set("resource", self.resource.into_value());
        record.set("events", super::with_attributes(self.events));
        record.set("links", super::with_attributes(self.links));
        spans.add(self.at.into(), &record.into_value(), None, into);
    }
}

fn is_key(name: &str) -> bool {
    !name.is_empty() && !name.contains(' ')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_utf_8_is_an_error_only_in_a_span() {
        let span = |id: u8, rest: &[u8]| {
            let times = "Activity.StartTime: 2024-01-01T00:00:00.0000000Z\nActivity.Duration: 00:00:00.0100000";
            let fields = format!("{FIRST} {:032x}\nActivity.SpanId: {id:016x}\n{times}\nActivity.DisplayName: ", 0xab);
            [fields.as_bytes(), rest].concat()
        };
        let reading = crate::testing::read(
            "dotnet-console",
            [span(10, b"caf\xe9\n"), span(11, b"tea\nthe log says caf\xe9\n")].concat(),
        );
        let [skip] = reading.skipped.first() else { panic!("{:?}", reading.skipped) };
        assert!(skip.position.starts_with("line 5,") && skip.reason == WRONG_ENCODING, "{skip:?}");
        assert_eq!(reading.spans.len(), 1);
    }
}
