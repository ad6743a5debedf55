//! Maelstrom's journal of all messages: `net-journal/N.fressian`, a file for each thread, or one `net-journal.fressian`.
//!
//! Each object is `ev`(id, time, `:send` or `:recv`, `msg`(id, src, dest, body)); in the single file of early versions,
//! `ev`(type, time, message).

use super::input::again::Rereading;
use super::syntax::fressian::{Object, Objects};
use super::{Source, bodies};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_traces::carried;
use serde_json::Value as Json;
use std::io::Read;
use std::path::Path;
use std::rc::Rc;

/// The maximum number of objects in a body. Through the cache, a few bytes can stand for any number.
const MAX_OBJECTS: usize = 50_000;

/// A message was sent or received.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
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
    /// Of a send: the rest of the body, in the form of the attribute `causet.values`.
    pub content: String,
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
pub fn parse_while(bytes: &[u8], go_on: &dyn Fn() -> bool) -> (Vec<JournalEvent>, Option<String>) {
    let (mut objects, mut events) = (Objects::new(bytes), Vec::new());
    while go_on() {
        let start = objects.at;
        match objects
            .next()
            .and_then(|object| object.map(|object| event(&object).ok_or("not an event of a journal")).transpose())
        {
            Ok(Some(event)) => events.push(event),
            Ok(None) => break,
            Err(reason) => return (events, Some(format!("byte {start}: {reason}"))),
        }
    }
    (events, None)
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
    for [name, value] in body.items().as_chunks().0.iter().take(64) {
        match (name, value) {
            (Text(name), Text(kind)) if &**name == "type" => event.kind = kind.clone(),
            (Text(name), Int(number)) if &**name == "msg_id" => event.number = Some(*number),
            (Text(name), Int(number)) if &**name == "in_reply_to" => event.in_reply_to = Some(*number),
            (_, Int(number)) if event.is_from_client() => event.values.push(Value::Int(*number)),
            _ => {}
        }
    }
    if is_send {
        let mut room = MAX_OBJECTS;
        event.content = json(body, &mut room).map_or_else(|| carried::ANY.to_owned(), |body| bodies::carried(&body));
    }
    Some(event)
}

/// `None` if there is no room for all its parts.
fn json(object: &Object, room: &mut usize) -> Option<Json> {
    let size = if let Object::Text(text) = object { 1 + text.len() / 8 } else { 1 };
    *room = room.checked_sub(size)?;
    let field = |[name, value]: &[Object; 2]| {
        let name = json(name, room)?;
        Some((name.as_str().map_or_else(|| name.as_i64().unwrap_or(0).to_string(), str::to_owned), json(value, room)?))
    };
    Some(match object {
        Object::Other => Json::Null,
        Object::Int(number) => Json::from(*number),
        Object::Text(text) => Json::from(&**text),
        Object::Map(_) => Json::Object(object.items().as_chunks().0.iter().map(field).collect::<Option<_>>()?),
        _ => Json::Array(object.items().iter().map(|item| json(item, room)).collect::<Option<_>>()?),
    })
}

/// The events of the journal in the folder of a run, in order; none if it has no journal, or if the work was stopped.
///
/// # Errors
/// A file that can't be read to its end, with the position: without all events, messages would seem lost.
pub fn read(folder: &Path, how: &Rereading<'_>) -> Result<Vec<JournalEvent>, String> {
    let mut events = Vec::new();
    let mut add = |path: &Path, source: &mut Source| {
        // An archive from macOS has a hidden file beside each one.
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with('.') || !name.contains(".fressian") {
            return Ok(());
        }
        let mut bytes = Vec::new();
        source.read_to_end(&mut bytes).map_err(|error| error.to_string())?;
        let (more, damage) = parse_while(&bytes, &*how.go_on);
        events.extend(more);
        damage.map_or(Ok(()), Err)
    };
    let result = how.each(&["net-journal", "net-journal.fressian"].map(|name| folder.join(name)), &mut add);
    if !(how.go_on)() {
        return Ok(Vec::new());
    }
    events.order_by_number(|event| event.order);
    result.map(|()| events)
}
