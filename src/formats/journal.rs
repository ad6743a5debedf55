//! Maelstrom's journal of all messages: `net-journal/N.fressian`, a file for each thread, or one `net-journal.fressian`.
//!
//! Each object is `ev`(id, time, `:send` or `:recv`, `msg`(id, src, dest, body)); in the single file of early versions,
//! `ev`(type, time, message).

use super::Source;
use super::syntax::fressian::{Object, Objects};
use causet_checkers::history::Value;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// A message was sent or received.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct JournalEvent {
    /// Its position among the events of all files.
    pub order: i64,
    /// The time, on a clock with an arbitrary origin.
    pub time_ns: i64,
    /// Whether it is the send.
    pub is_send: bool,
    /// Identifies the message.
    pub message: i64,
    /// The sender.
    pub from: Rc<str>,
    /// The receiver.
    pub to: Rc<str>,
    /// The `type` of the body.
    pub kind: Rc<str>,
    /// The `msg_id` of the body.
    pub number: Option<i64>,
    /// The `in_reply_to` of the body.
    pub in_reply_to: Option<i64>,
    /// The other integers of the body, if a client sent it.
    pub values: Vec<Value>,
}

impl JournalEvent {
    /// Whether a client sent the message.
    pub fn is_from_client(&self) -> bool {
        self.from.starts_with('c')
    }

    /// Whether the message is for a client.
    pub fn is_to_client(&self) -> bool {
        self.to.starts_with('c')
    }
}

/// The events of one file, and why the rest of it could not be read.
pub fn parse(bytes: &[u8]) -> (Vec<JournalEvent>, Option<String>) {
    let (mut objects, mut events) = (Objects::new(bytes), Vec::new());
    loop {
        let start = objects.at;
        match objects
            .next()
            .and_then(|object| object.map(|object| event(&object).ok_or("not an event of a journal")).transpose())
        {
            Ok(Some(event)) => events.push(event),
            Ok(None) => return (events, None),
            Err(reason) => return (events, Some(format!("byte {start}: {reason}"))),
        }
    }
}

fn event(object: &Object) -> Option<JournalEvent> {
    use Object::{Int, Tagged, Text};
    let (order, time_ns, kind, message) = match object.items() {
        [Int(order), Int(time), Text(kind), message @ Tagged(..)] => (*order, *time, kind, message),
        [Text(kind), Int(time), message @ Tagged(..)] => (*time, *time, kind, message),
        _ => return None,
    };
    let [Int(message), Text(from), Text(to), body] = message.items() else { return None };
    let is_send = matches!(&**kind, "send" | "recv").then(|| &**kind == "send")?;
    let (message, from, to) = (*message, from.clone(), to.clone());
    let mut event = JournalEvent { order, time_ns, is_send, message, from, to, ..JournalEvent::default() };
    for field in body.items().chunks_exact(2).take(64) {
        match (&field[0], &field[1]) {
            (Text(name), Text(kind)) if &**name == "type" => event.kind = kind.clone(),
            (Text(name), Int(number)) if &**name == "msg_id" => event.number = Some(*number),
            (Text(name), Int(number)) if &**name == "in_reply_to" => event.in_reply_to = Some(*number),
            (_, Int(number)) if event.is_from_client() => event.values.push(Value::Int(*number)),
            _ => {}
        }
    }
    Some(event)
}

/// The events of the journal in the folder of a run, in order; `None` if it has none.
///
/// # Errors
/// A file that can't be read to its end, with the position: without all events, messages would seem lost.
pub fn read(folder: &Path) -> Option<Result<Vec<JournalEvent>, String>> {
    let stripes = folder.join("net-journal").read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    let is_journal = |path: &PathBuf| {
        path.is_file() && path.file_name().is_some_and(|name| name.to_string_lossy().contains(".fressian"))
    };
    let mut files: Vec<PathBuf> = stripes.chain([folder.join("net-journal.fressian")]).filter(is_journal).collect();
    files.sort();
    let of_file = |path: &PathBuf| {
        let mut bytes = Vec::new();
        let read = Source::open(path).and_then(|mut source| source.read_to_end(&mut bytes));
        let (events, damage) = parse(&bytes);
        let problem = read.err().map(|error| error.to_string()).or(damage);
        problem.map_or(Ok(events), |problem| Err(format!("{}: {problem}", path.display())))
    };
    let sorted = |parts: Vec<Vec<JournalEvent>>| {
        let mut events = parts.concat();
        events.sort_by_key(|event| event.order);
        events
    };
    (!files.is_empty()).then(|| files.iter().map(of_file).collect::<Result<_, _>>().map(sorted))
}
