//! What the file of a history says beside its operations: the faults of the nemesis, and the node and the span of each
//! operation. Checks need none of this, so it is read only to explain a violation.

use crate::stream::lines::{Lines, Piece};
use crate::syntax::edn_forms::{Forms, Found};
use crate::{Source, json_value};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_report::outcome::FaultWindow;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// The maximum number of faults that are active at once.
const MAX_OPEN: usize = 64;

/// The faults of a run, and where its operations went.
#[derive(Clone, Debug, Default)]
pub struct Sidenotes {
    /// The faults, by the clock of the operations.
    pub faults: Vec<FaultWindow>,
    /// Whether a test recorded all faults that it injected, so that there were no others.
    pub has_all_faults: bool,
    /// Whether the nodes of the operations follow from Jepsen's rule, and are not recorded.
    pub servers_are_presumed: bool,
    /// By process, and by the time of the call.
    calls: BTreeMap<String, BTreeMap<i64, Call>>,
    /// The nodes that the nemesis named.
    nodes: BTreeSet<String>,
    /// The faults that have not ended, by kind.
    open: BTreeMap<String, usize>,
    /// The function of the nemesis that has been called, and has not returned.
    pending: Option<String>,
}

/// Which notes a caller needs. Faults alone are found without parsing the lines of clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WantedNotes {
    All,
    Faults,
}

#[derive(Clone, Debug, Default)]
struct Call {
    server: Option<String>,
    span: Option<u64>,
}

fn plain(text: &str) -> &str {
    text.strip_prefix(':').unwrap_or(text)
}

fn field<'a>(pairs: &'a [(Value, Value)], name: &str) -> Option<&'a Value> {
    pairs.iter().find(|(key, _)| key.as_str().is_some_and(|key| plain(key) == name)).map(|(_, value)| value)
}

fn word(value: &Value) -> Option<String> {
    value.as_str().map(|text| plain(text).to_owned()).or(value.as_int().map(|number| number.to_string()))
}

impl Sidenotes {
    /// Reads a history of EDN maps or of JSON lines. What is unreadable was reported when its operations were read.
    ///
    /// # Errors
    /// The error of the source.
    pub fn read(source: &mut Source, is_edn: bool, wanted: WantedNotes) -> io::Result<Self> {
        let mut notes = Self::default();
        if is_edn {
            let mut forms = Forms::new(source);
            while let Some((_, found)) = forms.next()? {
                if let Found::Map(pairs) = found {
                    notes.add(&pairs);
                }
            }
            return Ok(notes);
        }

        let nemesis = memchr::memmem::Finder::new("nemesis");
        let may_have_notes = |text: &[u8]| wanted == WantedNotes::All || nemesis.find(text).is_some();
        let mut lines = Lines::new(source);
        while let Some(piece) = lines.next()? {
            let Piece::Lines { bytes, .. } = piece else { continue };
            if !may_have_notes(bytes) {
                continue;
            }
            let lines = bytes.split(|byte| *byte == b'\n').filter(|line| may_have_notes(line));
            for line in lines.filter_map(|line| str::from_utf8(line).ok()) {
                if let Some(Value::Map(pairs)) =
                    json_value(line.trim().trim_start_matches('[').trim_end_matches([',', ']']))
                {
                    notes.add(&pairs);
                }
            }
        }
        Ok(notes)
    }

    /// The node that an operation was sent to last.
    pub fn server(&self, process: &str, call_ns: Option<i64>) -> Option<&str> {
        self.calls.get(plain(process))?.get(&call_ns?)?.server.as_deref()
    }

    /// The id of the span of an operation.
    pub fn span(&self, process: &str, call_ns: i64) -> Option<u64> {
        self.calls.get(plain(process))?.get(&call_ns)?.span
    }

    fn add(&mut self, pairs: &[(Value, Value)]) {
        let text = |name: &str| field(pairs, name).and_then(word);
        let time = field(pairs, "call").or(field(pairs, "time")).and_then(Value::as_int);
        let (Some(process), Some(time)) = (text("process"), time) else { return };
        if process.contains("nemesis") {
            return self.add_nemesis(
                &text("f").unwrap_or_default(),
                field(pairs, "value").unwrap_or(&Value::Nil),
                time,
            );
        }
        let attempted = || match field(pairs, "attempts")?.as_list()?.last()? {
            Value::Map(attempt) => word(field(attempt, "server")?),
            _ => None,
        };
        let calls = self.calls.entry(process).or_default();
        let is_call = text("type").is_none_or(|kind| kind == "invoke");
        let call = if is_call { Some(calls.entry(time).or_default()) } else { calls.values_mut().next_back() };
        let Some(call) = call else { return };
        call.server = text("node").or(text("server")).or_else(attempted).or(call.server.take());
        call.span = text("span_id").and_then(|id| u64::from_str_radix(&id, 16).ok()).or(call.span);
    }

    /// The nemesis logs each call and its return. A fault lasts from the call that starts it to the return of the one
    /// that ends it.
    fn add_nemesis(&mut self, function: &str, value: &Value, time: i64) {
        let is_return = self.pending.take().is_some_and(|pending| pending == function);
        self.pending = (!is_return).then(|| function.to_owned());
        let (verb, rest) = function.split_once('-').unwrap_or((function, ""));
        let kind = match (verb, rest) {
            _ if function.contains("partition") || verb == "heal" => "partition",
            _ if function.contains("clock") || matches!(verb, "bump" | "strobe" | "reset") => "clock",
            ("kill" | "crash" | "restart", _) => "crash",
            // After a kill, `start` starts the nodes again.
            ("start", _) if self.open.contains_key("crash") && !self.open.contains_key("nemesis") => "crash",
            ("pause" | "resume", _) => "pause",
            ("start" | "stop", "") => "nemesis",
            ("start" | "stop", kind) => kind,
            _ => function,
        };
        let ends =
            matches!(verb, "stop" | "heal" | "resume" | "reset" | "restart") || verb == "start" && kind == "crash";
        if let Some(&at) = self.open.get(kind).filter(|_| ends == is_return) {
            self.faults[at].end_ns = Some(time);
            self.open.remove(kind);
        }
        if ends || function.starts_with("check") {
            return;
        }
        if !is_return && self.open.len() < MAX_OPEN {
            self.open.insert(kind.to_owned(), self.faults.len());
            self.faults.push(FaultWindow { kind: kind.to_owned(), nodes: Vec::new(), start_ns: time, end_ns: None });
        } else if let Some(&at) = self.open.get(kind) {
            let (nodes, is_partition) = self.affected(value);
            self.faults[at].nodes = nodes;
            if is_partition {
                "partition".clone_into(&mut self.faults[at].kind);
            }
        }
    }

    /// The nodes in the result of a nemesis, and whether it says whom each one can't hear. Then those that are cut off from
    /// the most are affected.
    fn affected(&mut self, value: &Value) -> (Vec<String>, bool) {
        let items = value.as_list().unwrap_or(std::slice::from_ref(value));
        let Some(Value::Map(by_node)) = items.iter().find(|item| matches!(item, Value::Map(_))) else {
            let is_cut = value.as_str().is_some_and(|text| text.starts_with("Cut off"));
            let names = value.as_list().unwrap_or_default().iter().filter_map(Value::as_str);
            return (names.filter(|name| !name.starts_with(':')).map(str::to_owned).collect(), is_cut);
        };
        let is_partition = items.first().and_then(word).is_some_and(|word| word == "isolated");
        let cut_off = |others: &Value| others.as_list().filter(|_| is_partition).map_or(0, <[Value]>::len);
        let most = by_node.iter().map(|(_, others)| cut_off(others)).max();
        self.nodes.extend(by_node.iter().filter(|_| is_partition).filter_map(|(node, _)| word(node)));
        let affected = by_node.iter().filter(|(_, others)| Some(cut_off(others)) == most);
        (affected.filter_map(|(node, _)| word(node)).collect(), is_partition)
    }

    /// Assigns clients to nodes as Jepsen does, if the history names none: thread i talks to node i modulo their number,
    /// and a process that has crashed is followed by the one whose number is higher by the number of threads. Without
    /// `nodes`, they are those of the partitions.
    pub fn presume_servers(&mut self, mut nodes: Vec<String>) {
        if nodes.is_empty() {
            nodes.extend(self.nodes.iter().cloned());
            nodes.order_by_number(String::len);
        }
        let lifetime = |(process, calls): (&String, &BTreeMap<i64, Call>)| {
            Some((process.parse::<usize>().ok()?, (*calls.keys().next()?, *calls.keys().next_back()?)))
        };
        let lifetimes: BTreeMap<usize, (i64, i64)> = self.calls.iter().filter_map(lifetime).collect();
        let follows = |threads: usize| {
            let is_later = |(process, (first, _)): (&usize, &(i64, i64))| {
                lifetimes.get(&(process - threads)).is_some_and(|(_, last)| last < first)
            };
            lifetimes.range(threads..).all(is_later)
        };
        let is_named = self.calls.values().flat_map(BTreeMap::values).any(|call| call.server.is_some());
        let Some(threads) = (1..=10_000).find(|threads| follows(*threads)).filter(|_| !is_named && !nodes.is_empty())
        else {
            return;
        };
        self.servers_are_presumed = true;
        for (process, calls) in &mut self.calls {
            let node = process.parse::<usize>().ok().map(|process| &nodes[process % threads % nodes.len()]);
            calls.values_mut().for_each(|call| call.server = node.cloned());
        }
    }
}
