//! `shiviz`: reads and writes logs with vector clocks in the format of ShiViz.
//!
//! Each event of a log has a host, a vector clock and a text, but no time. The causal order is reconstructed from the
//! clocks: the predecessors of an event are the previous event of its host and, if its clock has new entries for other
//! hosts, the events that explain these entries. Each host becomes a span that contains its events.

use crate::stream::at;
use crate::stream::encoding::WRONG_ENCODING;
use crate::{Format, Layout, Reading, Source, Writes};
use causet_checkers::order::Sort;
use causet_traces::causal::VectorClock;
use causet_traces::store::{Any, Attribute, NewEvent, NewSpan, OrderedEvent, PositionUnit, ReadPosition, StoreBuilder};
use foldhash::HashMap;
use regex::Regex;
use serde_json::{Map, json};
use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::ops::Range;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Log,
    writes: Writes::Order(write_order),
    loses: &[
        "times",
        "attributes, resources and status",
        "ids, and which events belong to the same span",
        "whether a parent, a link or a message caused the order",
    ],
    ..Format::traces("shiviz", include_str!("../docs/shiviz.md"), recognises, read)
};

/// Host and clock on one line, the text on the next, as written by GoVector.
const HOST_FIRST: &str = r"(?<host>\S*) (?<clock>\{.*\})[ \t]*\n(?<event>.*)";
/// The text first, then host and clock: ShiViz's default.
const TEXT_FIRST: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>\{.*\})[ \t]*$";
/// The line between executions in ShiViz's examples.
const DELIMITER: &str = "^=== (?<trace>.*) ===$";

fn recognises(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head);
    has_regex(&text) || layout(&text).is_some()
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    let DecodedLog { text, invalid } = DecodedLog::of(&bytes);
    let default = |text: &str| compiled(DELIMITER).zip(compiled(layout(text).unwrap_or(HOST_FIRST)));
    let (mut log, mut found) = (At { text: &text, from: 0 }, None);
    if let (true, None) = (has_regex(&text), &into.log_regex) {
        // The format in which ShiViz saves logs: the regex, the delimiter of executions, and then the log.
        let mut lines = text.split_inclusive('\n');
        let (regex, delimiter) = (lines.next().unwrap_or(""), lines.next().unwrap_or(""));
        log.from = regex.len() + delimiter.len();
        match (compiled(&of_javascript(regex.trim())), delimiter.trim()) {
            (Some(regex), "") => found = compiled(DELIMITER).zip(Some(regex)),
            (Some(regex), delimiter) => found = compiled(&of_javascript(delimiter)).zip(Some(regex)),
            (None, _) => {
                into.skipped.push("line 1, byte 0", "the log begins with a regex that is invalid or too large");
            }
        }
    }
    let given = into.log_regex.clone().and_then(|regex| compiled(DELIMITER).zip(Some(regex)));
    let (delimiter, regex) =
        given.or(found).or_else(|| default(&text[log.from..])).expect("the default regexes are ones");
    let is_verbatim = text.as_bytes() == bytes && source.offset() == bytes.len() as u64;
    for (name, part) in executions(&log, &delimiter) {
        if let Some(offset) = first_within(&invalid, &name) {
            let line = at::At::START.after(&text.as_bytes()[..offset]).line;
            into.skipped.push(format!("line {line}"), WRONG_ENCODING);
            continue;
        }

        let events = events(&part, &regex, &invalid, is_verbatim, into);
        store(&events, &text[name], into);
    }
    Ok(())
}

/// A log as the text that regexes need, with line feeds as its line endings.
#[derive(Default)]
struct DecodedLog {
    text: String,
    /// The ascending offsets at which U+FFFD stands for invalid bytes. No event or name with one of them is stored.
    invalid: Vec<usize>,
}

impl DecodedLog {
    fn of(bytes: &[u8]) -> Self {
        let mut log = Self::default();
        for chunk in bytes.utf8_chunks() {
            log.text += &chunk.valid().replace("\r\n", "\n");
            if !chunk.invalid().is_empty() {
                log.invalid.push(log.text.len());
                log.text.push(char::REPLACEMENT_CHARACTER);
            }
        }
        log
    }
}

fn first_within(ascending: &[usize], range: &Range<usize>) -> Option<usize> {
    let first = ascending.partition_point(|offset| *offset < range.start);
    ascending.get(first).copied().filter(|offset| *offset < range.end)
}

fn write_order(rows: &mut dyn Iterator<Item = OrderedEvent<'_>>, to: &mut (dyn Write + Send)) -> io::Result<()> {
    let mut hosts = Hosts::default();
    for row in rows {
        let own = hosts.of(&format!("{}.{}", row.node, row.incarnation)).to_owned();
        let clock: Map<_, _> = row.vector.iter().map(|(lane, seq)| (hosts.of(lane).to_owned(), json!(seq))).collect();
        writeln!(to, "{own} {}", serde_json::Value::from(clock))?;
        writeln!(to, "{}", one_line(&row.text))?;
    }
    Ok(())
}

/// Assigns host names to lanes.
#[derive(Default)]
struct Hosts {
    of: HashMap<String, String>,
    /// By host name: the suffix for the next lane with the same name.
    taken: HashMap<String, u64>,
}

impl Hosts {
    /// The host name of a lane: unique and without spaces. The first incarnation of a node is named like the node.
    fn of(&mut self, lane: &str) -> &str {
        if !self.of.contains_key(lane) {
            let word =
                |char: char| if char.is_whitespace() || char.is_control() || "{}".contains(char) { '_' } else { char };
            let wanted: String = lane.strip_suffix(".0").unwrap_or(lane).chars().map(word).collect();
            let wanted = if wanted.is_empty() { "_".to_owned() } else { wanted };
            let mut host = wanted.clone();
            while self.taken.contains_key(&host) {
                let number = self.taken.entry(wanted.clone()).or_insert(2);
                host = format!("{wanted}~{number}");
                *number += 1;
            }
            self.taken.insert(host.clone(), 2);
            self.of.insert(lane.to_owned(), host);
        }
        &self.of[lane]
    }
}

/// Turns a text into one line that can't be mistaken for a delimiter of executions.
fn one_line(text: &str) -> String {
    let is_break = |char: char| char.is_control() || matches!(char, '\u{2028}' | '\u{2029}');
    let line = text.replace(is_break, " ");
    if line.starts_with("===") { format!(" {line}") } else { line }
}

/// Compiles a user's regex for logs; it must have the groups `host`, `clock` and `event`.
pub fn log_regex(text: &str) -> Result<Regex, String> {
    let regex = regex::RegexBuilder::new(text).multi_line(true).build().map_err(|error| error.to_string())?;
    for group in ["host", "clock", "event"] {
        if !regex.capture_names().flatten().any(|name| name == group) {
            return Err(format!("the regex has no group (?<{group}>…)"));
        }
    }
    Ok(regex)
}

fn vector(text: &str) -> Option<VectorClock<String>> {
    serde_json::from_str(text.trim()).ok()
}

struct Event<'t> {
    host: &'t str,
    text: &'t str,
    clock: VectorClock<String>,
    line: u64,
}

impl Event<'_> {
    fn seq(&self) -> u64 {
        self.clock.get(self.host)
    }
}

/// A part of a log: from byte `from` to the end of `text`.
#[derive(Clone, Copy)]
struct At<'t> {
    text: &'t str,
    from: usize,
}

fn compiled(regex: &str) -> Option<Regex> {
    regex::RegexBuilder::new(regex).multi_line(true).size_limit(LARGEST_REGEX).build().ok()
}

/// Size limit for regexes, because a log can contain a malicious one. Larger ones take minutes for 200 KB.
const LARGEST_REGEX: usize = 1 << 16;

fn has_regex(text: &str) -> bool {
    let first = text.lines().next().unwrap_or("");
    ["(?<host>", "(?<clock>", "(?<event>"].iter().all(|group| first.contains(group))
}

/// Translates a JavaScript regex: braces that are not repetitions are literals, and `\w` and `\d` match only ASCII.
fn of_javascript(regex: &str) -> String {
    let mut found = String::new();
    let mut rest = regex.char_indices();
    let mut counts = false;
    while let Some((at, char)) = rest.next() {
        match char {
            '\\' => {
                match rest.next() {
                    Some((_, 'w')) => found.push_str("[0-9A-Za-z_]"),
                    Some((_, 'd')) => found.push_str("[0-9]"),
                    other => found.extend(std::iter::once('\\').chain(other.map(|(_, char)| char))),
                }
                continue;
            }
            '{' => {
                let inside = regex[at + 1..].split('}').next().unwrap_or("");
                let digits = |char: char| char.is_ascii_digit() || char == ',';
                counts = inside.starts_with(|char: char| char.is_ascii_digit()) && inside.chars().all(digits);
                found.push_str(if counts { "" } else { "\\" });
            }
            '}' if !counts => found.push('\\'),
            '}' => counts = false,
            _ => {}
        }
        found.push(char);
    }
    found
}

/// The regex that matches the layout of the first events.
fn layout(text: &str) -> Option<&'static str> {
    let is_clock = |line: &str| {
        line.split_once(' ').is_some_and(|(host, clock)| {
            !host.is_empty()
                && host.bytes().all(|byte| byte > b' ' && !b"{}".contains(&byte))
                && vector(clock).is_some_and(|clock| clock.iter().any(|(known, _)| known == host))
        })
    };
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with("==="));
    match lines.take(2).position(is_clock)? {
        0 => Some(HOST_FIRST),
        _ => Some(TEXT_FIRST),
    }
}

/// The executions of a log with the places of their names; a log without delimiters is one execution without a name.
fn executions<'t>(log: &At<'t>, delimiter: &Regex) -> Vec<(Range<usize>, At<'t>)> {
    let At { text, from } = *log;
    let mut parts: Vec<(Range<usize>, At<'_>)> = Vec::new();
    let mut begin = (from, 0..0);
    for found in delimiter.captures_iter(&text[from..]) {
        let whole = found.get(0).expect("a match");
        parts.push((begin.1, At { text: &text[..from + whole.start()], from: begin.0 }));
        let name = found.name("trace").unwrap_or(whole);
        begin = (from + whole.end(), from + name.start()..from + name.end());
    }
    parts.push((begin.1, At { text, from: begin.0 }));
    parts.retain(|(_, part)| !part.text[part.from..].trim().is_empty());
    parts
}

/// Unless the text `is_verbatim`, only its lines are those of the file, and not its bytes.
fn events<'t>(
    part: &At<'t>,
    regex: &Regex,
    invalid: &[usize],
    is_verbatim: bool,
    into: &mut Reading,
) -> Vec<Event<'t>> {
    let At { text, from } = *part;
    let (mut found, mut end) = (Vec::new(), from);
    let mut reached = at::At::START;
    let mut place = |at: usize| {
        reached = reached.after(&text.as_bytes()[reached.byte as usize..at]);
        reached
    };
    let shown = |at: at::At| if is_verbatim { at.to_string() } else { format!("line {}", at.line) };
    for captures in regex.captures_iter(&text[from..]) {
        let whole = captures.get(0).expect("a match");
        if whole.is_empty() {
            continue;
        }
        let (start, stop) = (from + whole.start(), from + whole.end());
        if !text[end..start].trim().is_empty() {
            into.skipped.push(shown(place(end)), "text that the log's regex does not match");
        }
        end = stop;
        if let Some(offset) = first_within(invalid, &(start..stop)) {
            into.skipped.push(shown(place(offset)), WRONG_ENCODING);
            continue;
        }

        let start = place(start);
        let group = |name: &str| {
            let range = captures.name(name).map_or(0..0, |found| from + found.start()..from + found.end());
            &text[range]
        };
        let event = vector(group("clock")).map(|clock| Event {
            host: group("host"),
            text: group("event"),
            clock,
            line: start.line,
        });
        match event {
            Some(event) if event.seq() > 0 => found.push(event),
            Some(_) => into.skipped.push(shown(start), "the event's clock has no entry for its own host"),
            None => into.skipped.push(shown(start), "the clock is not a JSON object of non-negative integers"),
        }
    }
    if !text[end..].trim().is_empty() {
        into.skipped.push(shown(place(end)), "text that the log's regex does not match");
    }
    found
}

/// Stores the events of an execution, with one span per host.
fn store(events: &[Event<'_>], execution: &str, into: &mut Reading) {
    let mut hosts: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (at, event) in events.iter().enumerate() {
        hosts.entry(event.host).or_default().push(at);
    }
    for members in hosts.values_mut() {
        members.order_by_number(|&at| (events[at].seq(), at));
    }
    let log = Log { events, hosts, execution };
    // Each log and each execution is a separate trace.
    let trace_id = (0x5_u128 << 124) + into.spans.seen() as u128 + 1;
    for (number, (host, members)) in log.hosts.iter().enumerate() {
        let store = &mut into.spans;
        let resource = store.resource_of(&[("service.name", host), ("service.instance.id", &log.name(host))]);
        let mut before: Option<usize> = None;
        for &at in members {
            let peers = log.peers(at, before);
            event(store, &log, at, &peers);
            before = Some(at);
        }
        let first = members.iter().min().map_or(0, |&at| at as u64 + 1);
        let line = members.iter().map(|&at| events[at].line).min().unwrap_or(1);
        let end = members.iter().max().map_or(0, |&at| at as u64 + 1);
        let name = store.string(host);
        let id = number as u64 + 1;
        let position = ReadPosition::new(PositionUnit::Line, line);
        store.span(NewSpan {
            trace_id,
            id,
            name,
            kind: 1,
            start: first,
            end,
            resource,
            position,
            ..NewSpan::default()
        });
    }
}

/// The events of an execution, and the events of each host in the order of its clock.
struct Log<'t> {
    events: &'t [Event<'t>],
    hosts: BTreeMap<&'t str, Vec<usize>>,
    execution: &'t str,
}

impl Log<'_> {
    /// The host's name, qualified with the name of the execution.
    fn name(&self, host: &str) -> String {
        if self.execution.is_empty() { host.to_owned() } else { format!("{}/{host}", self.execution) }
    }

    /// The host's last event whose clock entry is at most `count`.
    fn last(&self, host: &str, count: u64) -> Option<usize> {
        let members = self.hosts.get(host)?;
        let after = members.partition_point(|&at| self.events[at].seq() <= count);
        after.checked_sub(1).map(|last| members[last])
    }

    /// The events of other hosts that explain all new entries in an event's clock, starting with the event that
    /// explains the most. If such an event is missing in the log, also includes the last logged event before it.
    fn peers(&self, at: usize, before: Option<usize>) -> Vec<(String, u64)> {
        let event = &self.events[at];
        let known = |host: &str| before.map_or(0, |before| self.events[before].clock.get(host));
        let news = event.clock.iter().filter(|(host, count)| *host != event.host && *count > known(host));
        let mut news: Vec<(&str, u64)> = news.map(|(host, count)| (&**host, count)).collect();
        let sender = |host: &str, count: u64| self.last(host, count).map(|sender| &self.events[sender]);
        let told = |&(host, count): &(&str, u64)| {
            let tells =
                |sender: &Event<'_>| news.iter().filter(|(host, count)| sender.clock.get(*host) >= *count).count();
            sender(host, count).map_or(0, tells)
        };
        // Sorting by the number of explained entries is quadratic, so it is done only for a few hosts.
        if news.len() <= MANY {
            let mut by_told: Vec<_> = news.iter().map(|each| (std::cmp::Reverse(told(each)), *each)).collect();
            by_told.sort();
            news = by_told.into_iter().map(|(_, each)| each).collect();
        }
        let mut peers: Vec<(&str, u64)> = Vec::new();
        // The entries explained by the peers found so far.
        let mut implied: HashMap<&str, u64> = HashMap::default();
        for (host, count) in news {
            if implied.get(host) >= Some(&count) {
                continue;
            }
            peers.push((host, count));
            let sender = sender(host, count);
            for (host, count) in sender.into_iter().flat_map(|sender| sender.clock.iter()) {
                let known = implied.entry(host).or_default();
                *known = count.max(*known);
            }
            let last = sender.map_or(0, Event::seq);
            if last < count && last > known(host) {
                peers.push((host, last));
            }
        }
        peers.into_iter().map(|(host, count)| (self.name(host), count)).collect()
    }
}

/// Maximum number of new clock entries for which peers are sorted.
const MANY: usize = 32;

fn event(store: &mut StoreBuilder, log: &Log<'_>, at: usize, peers: &[(String, u64)]) {
    let event = &log.events[at];
    let id = |host: &str, seq: u64| format!("{host}:{seq}");
    let mut pairs: Vec<Attribute> = Vec::new();
    let text = |store: &mut StoreBuilder, value: &str| Any::Str(store.string(value));
    let name = text(store, &id(&log.name(event.host), event.seq()));
    pairs.push((store.string("causet.event.id"), name));
    let clock: Map<_, _> = event.clock.iter().map(|(host, count)| (log.name(host), json!(count))).collect();
    let clock = text(store, &serde_json::Value::from(clock).to_string());
    pairs.push((store.string("causet.clock.vector"), clock));
    let items: Vec<Any> = peers.iter().map(|(host, seq)| text(store, &id(host, *seq))).collect();
    let peers = match items[..] {
        [] => None,
        [only] => Some(only),
        _ => {
            let items: Vec<Attribute> = items.into_iter().map(|item| (Default::default(), item)).collect();
            Some(Any::List(store.rows(&items)))
        }
    };
    pairs.extend(peers.map(|peers| (store.string("causet.peer"), peers)));
    pairs.push((store.string("causet.seq"), Any::Int(i64::try_from(event.seq()).unwrap_or(i64::MAX))));
    let attributes = store.rows(&pairs);
    let name = store.string(event.text.trim());
    store.event(NewEvent { time: at as u64 + 1, name, attributes, dropped_attributes: 0 });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, regex: Option<&str>) -> Reading {
        let mut reading = Reading { log_regex: regex.map(|text| log_regex(text).unwrap()), ..Reading::default() };
        super::read(&mut Source::memory(text), &mut reading).unwrap();
        reading
    }

    #[test]
    fn odd_lines_cost_only_themselves() {
        let reading =
            read("a {\"a\":1}\none\ngarbage\na {\"b\":1}\nnobody's\na {\"a\":-1}\nnegative\na {\"a\":2}\ntwo\n", None);
        assert_eq!(reading.skipped.total(), 3, "{:?}", reading.skipped);
        assert_eq!(reading.spans.finish().span(0).events().len(), 2);
    }

    #[test]
    fn invalid_utf_8_costs_its_event_or_its_execution() {
        let log = b"a {\"a\":1}\none\na {\"a\":2}\ncaf\xe9\n=== caf\xe9 ===\nb {\"b\":1}\ntwo\n";
        let reading = crate::testing::read("shiviz", *log);
        let skipped = Vec::from_iter(reading.skipped.first().iter().map(|skip| (&*skip.position, &*skip.reason)));
        assert_eq!(skipped, [("line 4", WRONG_ENCODING), ("line 5", WRONG_ENCODING)]);
        let store = reading.spans.finish();
        assert_eq!((store.len(), store.span(0).events().len()), (1, 1));
    }

    #[test]
    fn a_position_has_no_byte_if_decoding_has_moved_it() {
        let log = "a {\"a\":1}\none\na {\"b\":1}\nnobody's\n";
        let position = |log: &str| read(log, None).skipped.first()[0].position.clone();
        assert_eq!([position(log), position(&log.replace('\n', "\r\n"))], ["line 3, byte 14", "line 3"]);
    }

    #[test]
    fn either_line_may_be_first_and_the_log_may_bring_its_regex() {
        let clocks = [("a", r#"{"a":1}"#), ("b", r#"{"b":1, "a":1}"#)];
        let host_first: String = clocks.iter().map(|(host, clock)| format!("{host} {clock} \nsomething\n")).collect();
        let text_first: String = clocks.iter().map(|(host, clock)| format!("something\n{host} {clock} \n")).collect();
        let with_regex = format!("{}\n\n{host_first}", r"(?<host>\S*) (?<clock>{.*}) \n(?<event>[a-z]{1,99})");
        for text in [host_first, text_first, with_regex] {
            assert!(recognises(text.as_bytes()), "{text}");
            let reading = read(&text, None);
            assert!(reading.skipped.is_empty(), "{text}: {:?}", reading.skipped);
            let store = reading.spans.finish();
            let names: Vec<_> =
                store.iter().flat_map(|span| span.events()).map(|event| store.text(event.name)).collect();
            assert_eq!(names, ["something", "something"], "{text}");
        }
    }

    #[test]
    fn a_log_cannot_bring_a_regex_that_takes_forever() {
        let log = "a {\"a\":1}\nx\n";
        let usual = r"^(?<date>\d{4}-\d\d-\d\d|\w+ \w+) \[(?<level>\w+)\] (?<path>[\w./-]+) (?<host>\w*) (?<clock>{.*}) (?<event>.*)$";
        let reading = read(&format!("{usual}\n\n2024-01-02 [info] a/b.rs a {{\"a\":1}} x\n"), None);
        assert_eq!((reading.skipped.total(), reading.spans.len()), (0, 1));
        let large = r"(?<host>(?:(?:a|[a-w]|[b-y]){0,90}){0,90}) (?<clock>\{.*\})\n(?<event>.*)";
        let reading = read(&format!("{large}\n\n{log}"), None);
        assert!(reading.skipped.first()[0].reason.contains("too large"));
        assert_eq!(reading.spans.len(), 1, "read as ShiViz logs usually are");
    }

    #[test]
    fn a_clock_may_name_many_hosts() {
        let hosts = 20_000;
        let alone: String = (0..hosts).map(|i| format!("h{i} {{\"h{i}\":1}}\nx\n")).collect();
        let all: Vec<String> = (0..hosts).map(|i| format!("\"h{i}\":1")).collect();
        let reading = read(&format!("{alone}z {{{},\"z\":1}}\nall\n", all.join(",")), None);
        assert_eq!((reading.skipped.total(), reading.spans.len()), (0, hosts + 1));
    }

    #[test]
    fn executions_are_told_apart() {
        let log = "a {\"a\":1}\nx\nb {\"b\":1,\"a\":1}\ny\n";
        let store = read(&format!("=== one ===\n{log}=== two ===\n{log}"), None).spans.finish();
        assert_eq!((store.len(), store.traces().len()), (4, 2));
        let instances: Vec<_> = store.iter().map(|span| store.text(span.resource().instance)).collect();
        assert_eq!(instances, ["one/a", "one/b", "two/a", "two/b"]);
    }

    #[test]
    fn news_of_several_hosts_have_several_peers() {
        let text =
            "a {\"a\":1}\nx\nb {\"b\":1}\ny\nc {\"c\":1,\"a\":1,\"b\":1}\nz\nd {\"d\":1,\"c\":1,\"a\":1,\"b\":3}\nw\n";
        let store = read(text, None).spans.finish();
        let peers = store.strings().find("causet.peer").unwrap();
        let peers =
            |span: usize| match store.attributes().find(store.span(span).events().next().unwrap().attributes, peers) {
                Some(Any::List(rows)) => store.attributes().pairs(rows).map(|(_, item)| item).collect::<Vec<_>>(),
                Some(only) => vec![only],
                None => Vec::new(),
            };
        let text = |value: Any| match value {
            Any::Str(sym) => store.text(sym).to_owned(),
            _ => String::new(),
        };
        assert_eq!(peers(2).into_iter().map(text).collect::<Vec<_>>(), ["a:1", "b:1"]);
        // The third event of b is not in the log.
        assert_eq!(peers(3).into_iter().map(text).collect::<Vec<_>>(), ["c:1", "b:3", "b:1"]);
    }

    #[test]
    fn a_users_regex_is_used() {
        let text = "[x] {\"n0\" : 1} starts\n[x] {\"n0\" : 2} sends\n";
        let regex = r"^\[x\] (?<clock>\{.*\}) (?<event>.*)$";
        assert!(log_regex(regex).unwrap_err().contains("host"));
        let reading = read(
            "n0: {\"n0\" : 1} starts\nn0: {\"n0\" : 2} sends\n",
            Some(r"^(?<host>\w+): (?<clock>\{.*\}) (?<event>.*)$"),
        );
        assert_eq!(reading.spans.finish().span(0).events().len(), 2);
        assert_eq!(read(text, None).spans.len(), 0);
    }
}
