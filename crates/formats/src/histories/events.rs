//! Converts Jepsen's operation events to a history: handles keys, echoed values, transactions and the nemesis.
//!
//! Whether `[3 1]` means a key and a value depends on the whole history. Events are buffered until one of them decides
//! it, usually the first. Every event that can't become part of the history is reported with its position.

use super::calls::{Calls, Invocation};
use super::cells::brief;
use super::event_names::Names;
use super::inventory::Inventory;
use super::kind::Kind;
use super::suspects::Suspects;
use crate::stream::at::At;
use crate::syntax::strings::Strings;
use crate::{KeyMode, Reading, Source};
use causet_checkers::history::{Complete, Completion, HistoryBuilder, Malformed, Value};
use causet_checkers::vocabulary::fields::OWN;
use causet_checkers::vocabulary::operations::{ECHOES, LATE_INPUTS, is_observation};
use causet_report::outcome::UnreadField;
use foldhash::{HashMap, HashMapExt};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub(super) struct Event {
    pub(super) at: At,
    pub(super) kind: Kind,
    pub(super) process: Arc<str>,
    /// The operation's name; `None` if missing, which is common for transactions.
    pub(super) function: Option<Arc<str>>,
    /// The key, if the format has a separate field for it.
    pub(super) key: Option<Value>,
    pub(super) value: Value,
    pub(super) time: Option<i64>,
    /// The other fields, if the history is read literally.
    pub(super) fields: Value,
}

/// An event that waits until it is known whether values are `[key value]`. If they are, all events wait until the end.
struct HeldEvent {
    event: Event,
    /// Whether its key and its value were such a pair. Splitting frees the list that held it.
    is_split: bool,
}

impl HeldEvent {
    fn split(mut event: Event) -> Self {
        let has_tuple = event.key.is_none() && matches!(event.kind, Kind::Invoke | Kind::Ok);
        if has_tuple && let Some((key, value)) = event.value.as_pair() {
            event.key = Some(key.clone());
            event.value = value.clone();
            return Self { event, is_split: true };
        }
        Self { event, is_split: false }
    }

    fn whole(self) -> Event {
        let Self { mut event, is_split } = self;
        if is_split {
            event.value = Value::list([event.key.take().unwrap_or_default(), event.value]);
        }
        event
    }
}

/// Builds a history from events; they must be pushed in history order.
pub(super) struct Events {
    /// By process: the parts of the key of its open call, if that has several.
    pub(super) keyed: std::collections::BTreeMap<Option<Value>, Vec<Option<Value>>>,
    /// Whether values are `[key value]`; `None` until an event decides it.
    tuples: Option<bool>,
    is_mode_stated: bool,
    /// Whether a call had a value such as `[1 nil]`, which speaks for pairs.
    has_call_with_key: bool,
    /// Whether there was an invocation; a history of transactions may have only completions.
    invoked: bool,
    held: Vec<HeldEvent>,
    calls: Calls,
    /// Events that may be mere messages: `:info` without a value, of a process that has called nothing.
    messages: Vec<Event>,
    /// The first functions that were called.
    functions: Vec<Option<Arc<str>>>,
    /// The clients with a keyword as their name that have a pending call.
    keyword_calls: BTreeSet<Arc<str>>,
    pub(super) names: Names,
    is_literal: bool,
    inventory: Inventory,
}

const MAX_FUNCTIONS: usize = 16;

impl Events {
    pub(super) fn new(mode: KeyMode, source: &Source) -> Self {
        let tuples = match mode {
            KeyMode::Auto => None,
            KeyMode::Tuple => Some(true),
            KeyMode::None => Some(false),
        };
        let (held, calls, messages, functions, keyword_calls, keyed, names) = Default::default();
        let is_literal = source.options().is_literal;
        let inventory = Inventory::new(source.options().ignored().cloned());
        Self {
            keyed,
            tuples,
            has_call_with_key: false,
            is_mode_stated: tuples.is_some(),
            invoked: false,
            held,
            calls,
            messages,
            functions,
            keyword_calls,
            names,
            is_literal,
            inventory,
        }
    }

    /// The fields of the records that Jepsen does not define.
    pub(super) fn unread_fields(&self) -> Vec<UnreadField> {
        self.inventory.finish(&Suspects::default(), None, false)
    }

    /// Notes the further fields of a record, and returns those that are to be kept beside its operation.
    pub(super) fn kept_fields(&mut self, at: At, record: &[(Value, Value)]) -> Value {
        let fields = if self.is_literal { other_fields(record) } else { self.inventory.read_declaration(at, record) };
        self.inventory.note_jepsen(at, record);
        fields
    }

    pub(super) fn push(&mut self, mut event: Event, into: &mut Reading) {
        if event.process.starts_with(':') && !self.is_client(&event) {
            into.ignored.nemesis += 1;
            return;
        }
        if event.kind == Kind::Invoke
            && self.functions.len() < MAX_FUNCTIONS
            && !self.functions.contains(&event.function)
        {
            self.functions.push(event.function.clone());
        }
        let transaction = name_micro_operations(&mut event, &mut self.names.texts);
        // Jepsen's long-fork workload calls its transactions `read` and `write`.
        if transaction && event.function.as_deref().is_none_or(|name| matches!(name, "read" | "write")) {
            event.function = Some("txn".into());
        }
        if self.tuples.is_none() && (transaction || !may_be_tuple(&event)) {
            self.tuples = Some(false);
        }
        self.has_call_with_key |= event.kind == Kind::Invoke
            && event.function.as_deref() != Some("cas")
            && event.value.as_pair().is_some_and(|(_, value)| value.is_nil());
        self.invoked |= event.kind == Kind::Invoke;
        if !self.invoked {
            return self.held.push(HeldEvent { event, is_split: false });
        }
        if self.tuples.is_none() {
            return self.held.push(HeldEvent::split(event));
        }
        self.release(into);
        self.feed(event, into);
    }

    /// Whether a process that is named by a keyword, such as `:checker`, acts as a client: it calls what clients call.
    fn is_client(&mut self, event: &Event) -> bool {
        if event.kind != Kind::Invoke {
            return self.keyword_calls.remove(&event.process);
        }
        let is_known = self.functions.contains(&event.function)
            || event.function.as_deref().is_some_and(|name| is_observation(name) || name == "write");
        self.keyword_calls.extend(is_known.then(|| event.process.clone()));
        is_known
    }

    /// Adds what was read at a position: an event of a client, or `None` for one of the nemesis.
    pub(super) fn add(&mut self, at: At, event: Result<Option<Event>, String>, into: &mut Reading) {
        match event {
            Ok(Some(event)) => self.push(event, into),
            Ok(None) => into.ignored.nemesis += 1,
            Err(reason) => into.skipped.push(at, reason),
        }
    }

    /// Ends the history and flushes buffered events.
    pub(super) fn finish(mut self, into: &mut Reading) {
        if !self.invoked
            && !self.held.is_empty()
            && self.held.iter().all(|HeldEvent { event, .. }| is_transaction(&event.value) || is_init(event))
        {
            return completions_alone(self.held.into_iter().map(HeldEvent::whole), into);
        }
        let is_split = *self.tuples.get_or_insert(true);
        into.history.unstated_mut().pairs |= !is_split && !self.is_mode_stated && self.has_call_with_key;
        self.release(into);
        // Tests have clients log such events as the nemesis does. If the function is ever called, a call was lost instead.
        for Event { at, process, function, .. } in self.messages {
            let function = function.as_deref().unwrap_or_default().to_owned();
            match into.history.has_function(&function) {
                true => {
                    into.skipped.push(at, Malformed::NotCalled { process: process.to_string(), function }.to_string());
                }
                false => into.ignored.nemesis += 1,
            }
        }
    }

    fn release(&mut self, into: &mut Reading) {
        for held in std::mem::take(&mut self.held) {
            let event = if self.tuples == Some(true) { held.event } else { held.whole() };
            self.feed(event, into);
        }
    }

    fn feed(&mut self, event: Event, into: &mut Reading) {
        let at = event.at;
        let is_bare = event.kind == Kind::Info && event.value.is_nil();
        let is_new = |function: &str| !into.history.has_function(function);
        if is_bare && event.function.as_deref().is_some_and(is_new) && into.history.open_input(&event.process).is_none()
        {
            return self.messages.push(event);
        }
        let responder = (event.kind != Kind::Invoke).then(|| event.process.clone());
        if let Err(reason) = self.take(event, &mut into.history) {
            if let Some(process) = responder {
                self.calls.surplus_response(&process, &mut into.history);
            }
            into.skipped.push(at, reason);
        }
    }

    fn take(&mut self, event: Event, history: &mut HistoryBuilder) -> Result<(), String> {
        history.set_position(event.at.position());
        let Event { at: _, kind, process, function, key, value, time, fields } = event;
        history.set_fields(fields);
        let called = (kind != Kind::Invoke).then(|| history.open_function(&process)).flatten();
        // A completion without a value does not show that it ends a transaction.
        let renamed = called == Some("txn") && matches!(function.as_deref(), Some("read" | "write"));
        let named = function.filter(|_| !renamed).or_else(|| called.map(Arc::from));
        let Some(function) = named else { return Err("expected `:f`, the name of the operation".into()) };
        let (key, value) = match (key, kind) {
            (None, Kind::Invoke | Kind::Ok) if self.tuples == Some(true) => match split_tuple(&function, &value) {
                Some((key, value)) => (Some(key), value),
                None => return Err(format!("expected a value `[key value]`, found {}", brief(&value))),
            },
            (key, _) => (key, value),
        };
        if kind == Kind::Invoke {
            let call =
                Invocation { process: &process, function: &function, key: key.unwrap_or_default(), input: value, time };
            return self.calls.invoke(call, history).map_err(|bad| bad.to_string());
        }
        self.calls.check_echo(&process, &value, history)?;
        let is_split = kind == Kind::Ok || self.tuples != Some(true);
        if is_split && !self.is_literal {
            take_late_input(history, &process, &function, kind, &value);
        }
        let completion = match kind {
            Kind::Ok => {
                let input = history.open_input(&process);
                input.map_or(Ok(()), |input| same_transaction(&function, input, &value))?;
                Completion::Ok(if self.is_literal { literal_output } else { output }(&function, value, input))
            }
            Kind::Fail => Completion::Fail,
            _ => Completion::Info,
        };
        self.calls.check_key(&process, key.as_ref())?;
        history.complete(&process, &function, completion, time).map_err(|bad| bad.to_string())?;
        self.calls.completed(&process);
        Ok(())
    }
}

/// Clients that choose the value of a change themselves record it only in the completion, and Knossos takes it from there.
/// With `:info` or `:fail`, a keyword is the error instead.
pub(super) fn take_late_input(history: &mut HistoryBuilder, process: &str, function: &str, kind: Kind, value: &Value) {
    let is_value = match value {
        Value::Nil | Value::Bool(_) => false,
        Value::Str(text) => kind == Kind::Ok && !text.trim_start_matches(':').eq_ignore_ascii_case("ok"),
        _ => true,
    };
    let is_change = || LATE_INPUTS.contains(&&*in_lower_case(function));
    if is_value && history.open_input(process).is_some_and(Value::is_nil) && is_change() {
        history.set_open_input(process, value.clone());
    }
}

/// The output of a completion. Many clients repeat the input as the output; such a value is dropped, unless the model
/// could use it as a response: a success flag, an offset, or a token.
pub(super) fn unless_repeated(function: &str, value: Value, input: Option<&Value>) -> Value {
    let function = &*in_lower_case(function);
    let may_answer = matches!(
        (function, &value),
        (_, Value::Bool(_)) | ("append", Value::Int(_) | Value::BigInt(_)) | ("acquire" | "release", _)
    );
    if may_answer || Some(&value) != input { value } else { output(function, value, input) }
}

/// The output of a completion for a model of the user's: an `add 3` may well return 3. Only a `cas` that returns its own
/// input has certainly just repeated it.
pub(super) fn literal_output(function: &str, value: Value, input: Option<&Value>) -> Value {
    if function == "cas" && Some(&value) == input { Value::Bool(true) } else { value }
}

/// The fields of a record without those that every operation has, and without the colons of keywords in their names.
pub(super) fn other_fields(record: &[(Value, Value)]) -> Value {
    Value::map(record.iter().filter_map(|(name, value)| match name.as_str().map(|name| name.trim_start_matches(':')) {
        Some(own) if OWN.contains(&own) && own != "status" && !matches!(value, Value::Map(_)) => None,
        Some(name) => Some((Value::str(name), value.clone())),
        None => Some((name.clone(), value.clone())),
    }))
}

/// Jepsen's completions repeat the input if the operation has no output.
fn output(function: &str, value: Value, input: Option<&Value>) -> Value {
    match function {
        // Jepsen's etcd test calls `[nil [old new]]`, and fills in the version.
        "cas" if input.and_then(Value::as_pair).zip(value.as_pair()).is_some_and(is_versioned) => value,
        "cas" => Value::Bool(value.as_bool().unwrap_or(true)),
        _ if Some(&value) == input && ECHOES.contains(&function) => Value::Nil,
        _ => value,
    }
}

fn is_versioned((call, completion): ((&Value, &Value), (&Value, &Value))) -> bool {
    call.0.is_nil() && completion.0.as_int().is_some() && call.1 == completion.1 && call.1.as_pair().is_some()
}

fn may_be_tuple(event: &Event) -> bool {
    if matches!(event.kind, Kind::Fail | Kind::Info) {
        return true;
    }
    let function = event.function.as_deref().unwrap_or_default();
    match event.value.as_list() {
        Some([_, value]) => function != "cas" || value.as_pair().is_some(),
        Some([_, _, _]) => function == "cas",
        _ => false,
    }
}

/// The parts of `[key value]`. A `cas` may be `[key old new]` too.
pub(super) fn split_tuple(function: &str, value: &Value) -> Option<(Value, Value)> {
    match value.as_list()? {
        [key, value] => Some((key.clone(), value.clone())),
        [key, change @ ..] if function == "cas" && change.len() == 2 => {
            Some((key.clone(), Value::list(change.to_vec())))
        }
        _ => None,
    }
}

fn in_lower_case(function: &str) -> Cow<'_, str> {
    if function.starts_with(|first: char| first.is_ascii_uppercase()) {
        function.to_lowercase().into()
    } else {
        function.into()
    }
}

/// The name of a micro-operation, as the models expect it.
fn micro_name(item: &Value) -> Option<&'static str> {
    let [name, _, ..] = item.as_list()? else { return None };
    match name.as_str()?.trim_start_matches(':') {
        "r" | "read" => Some("r"),
        "w" | "write" => Some("w"),
        "append" => Some("append"),
        "insert" => Some("insert"),
        "delete" => Some("delete"),
        "rp" => Some("rp"),
        "commit-version" => Some("commit-version"),
        _ => None,
    }
}

/// The name and key of each micro-operation of a transaction; `None` if the value is none.
fn micro_operations(value: &Value) -> Option<Vec<(&str, &Value)>> {
    let steps = value.as_list()?.iter().filter(|item| micro_name(item) != Some("commit-version"));
    steps.map(|item| Some((micro_name(item)?, &item.as_list()?[1]))).collect()
}

/// Checks that a completed transaction has the operations of its call, on the same keys: without the result of a read, a
/// violation can disappear.
pub(super) fn same_transaction(function: &str, call: &Value, completion: &Value) -> Result<(), String> {
    let has_only_version = matches!(completion.as_list(), Some([only]) if micro_name(only) == Some("commit-version"));
    if completion.is_nil() || has_only_version {
        // The checker knows whether that matters: writes need no result.
        return Ok(());
    }
    match micro_operations(call).filter(|parts| function == "txn" && !parts.is_empty()) {
        Some(called) if micro_operations(completion).as_ref() != Some(&called) => Err(format!(
            "expected the operations of the call, {}, with their results, found {}",
            brief(call),
            brief(completion)
        )),
        _ => Ok(()),
    }
}

/// Whether an event states the rows that all transactions begin with.
fn is_init(event: &Event) -> bool {
    event.function.as_deref() == Some("init") && matches!(event.value, Value::Map(_))
}

fn is_transaction(value: &Value) -> bool {
    value.as_list().is_some_and(|items| !items.is_empty() && items.iter().all(|item| micro_name(item).is_some()))
}

/// Normalizes the names of micro-operations in a value or in a `[key value]` pair. Returns whether the value is a
/// transaction.
fn name_micro_operations(event: &mut Event, names: &mut Strings) -> bool {
    let named = event.function.as_deref() == Some("txn");
    if is_transaction(&event.value) {
        rename(&mut event.value, names);
        return true;
    }
    if event.value.as_pair().is_some_and(|(_, inner)| is_transaction(inner)) {
        rename(&mut items_mut(&mut event.value)[1], names);
        return false;
    }
    // A transaction with unknown or no micro-operations is not a `[key value]` pair either.
    named && event.value.as_list().is_some_and(|items| items.iter().all(|item| item.as_list().is_some()))
}

/// Changes the transaction in place. Another thread may have parsed it, and to free its memory would block that thread's allocator.
fn rename(transaction: &mut Value, names: &mut Strings) {
    for item in items_mut(transaction) {
        if let Some(name) = micro_name(item) {
            items_mut(item)[0] = Value::Str(names.get(name));
        }
    }
}

fn items_mut(list: &mut Value) -> &mut [Value] {
    match list {
        Value::List(items) => Arc::make_mut(items),
        _ => &mut [],
    }
}

/// A transaction as it was called: nothing was read yet.
pub(super) fn without_results(steps: &[Value]) -> Value {
    Value::list(steps.iter().map(|step| match step.as_list() {
        Some([name, key, _]) if matches!(name.as_str(), Some("r" | "rp")) => {
            Value::list([name.clone(), key.clone(), Value::Nil])
        }
        _ => step.clone(),
    }))
}

/// Builds a history from transactions without invocations, as in Elle's examples. Each call is assumed to start when
/// the previous transaction of its process returned.
fn completions_alone(events: impl Iterator<Item = Event>, into: &mut Reading) {
    let mut returned: HashMap<Arc<str>, i64> = HashMap::new();
    let mut start = 0;
    for (now, event) in (1_i64..).zip(events) {
        let input = event.value.as_list().map_or_else(|| event.value.clone(), without_results);
        let earliest = start;
        start = if is_init(&event) { now } else { start };
        let completion = match event.kind {
            Kind::Ok => Completion::Ok(event.value),
            Kind::Fail => Completion::Fail,
            _ => Completion::Info,
        };
        let call = returned.insert(event.process.clone(), now).unwrap_or(earliest);
        let function = event.function.as_deref().unwrap_or("txn");
        let ret = Some(now);
        let complete = Complete { process: &event.process, function, key: Value::Nil, input, call, ret, completion };
        into.history.set_position(event.at.position());
        if let Err(bad) = into.history.operation(complete) {
            into.skipped.push(event.at, bad.to_string());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check, check_skips, read_as, shown};
    use super::*;
    use crate::histories::jepsen_edn;

    fn history(operations: &[(&str, &str, &str)]) -> String {
        let event = |kind, f, value| format!("{{:process 0, :type {kind}, :f {f}, :value {value}}}\n");
        operations.iter().map(|(f, input, output)| event(":invoke", f, input) + &event(":ok", f, output)).collect()
    }

    #[test]
    fn pairs_are_keys_only_when_all_are() {
        type Case<'a> = (&'a [(&'a str, &'a str, &'a str)], &'a [&'a str]);
        let cases: [Case<'_>; 8] = [
            (&[(":read", "[x nil]", "[x 3]")], &["0 read \"'x\": null -> 3 [1..2]"]),
            (&[(":cas", "[3 1]", "[3 1]")], &["0 cas [3, 1] -> true [1..2]"]),
            (&[(":cas", "[7 [3 1]]", "[7 [3 1]]")], &["0 cas 7: [3, 1] -> true [1..2]"]),
            (
                &[(":write", "[7 1]", "[7 1]"), (":cas", "[3 1]", "[3 1]")],
                &["0 write [7, 1] -> null [1..2]", "0 cas [3, 1] -> true [3..4]"],
            ),
            (
                &[(":write", "[7 1]", "[7 1]"), (":read", "nil", "[7 1]")],
                &["0 write [7, 1] -> null [1..2]", "0 read null -> [7, 1] [3..4]"],
            ),
            (
                &[(":txn", "[[:r 1 nil] [:w 2 3]]", "[[:r 1 5] [:w 2 3]]")],
                &[r#"0 txn [["r", 1, null], ["w", 2, 3]] -> [["r", 1, 5], ["w", 2, 3]] [1..2]"#],
            ),
            (
                &[(":txn", "[9 [[:read 1 nil] [:append 2 3]]]", "[9 [[:read 1 [5]] [:append 2 3]]]")],
                &[r#"0 txn 9: [["r", 1, null], ["append", 2, 3]] -> [["r", 1, [5]], ["append", 2, 3]] [1..2]"#],
            ),
            (&[(":txn", "[]", "[]")], &["0 txn [] -> [] [1..2]"]),
        ];
        for (operations, expected) in cases {
            check(&jepsen_edn::FORMAT, &history(operations), expected);
        }
    }

    #[test]
    fn the_mode_overrules() {
        let text = history(&[(":write", "[7 1]", "[7 1]")]);
        let (plain, _, _) = read_as(&jepsen_edn::FORMAT, text.as_bytes(), KeyMode::None);
        assert_eq!(shown(&plain), ["0 write [7, 1] -> null [1..2]"]);
        let text = history(&[(":cas", "[3 1]", "[3 1]"), (":read", "nil", "[3 1]")]);
        let (tuples, skipped, _) = read_as(&jepsen_edn::FORMAT, text.as_bytes(), KeyMode::Tuple);
        assert_eq!(shown(&tuples), ["0 cas 3: 1 -> true [1..2]"]);
        assert!(skipped.first()[0].reason.contains("[key value]"), "{skipped:?}");
        assert_eq!(skipped.total(), 2, "the call of the read and its completion: {skipped:?}");
    }

    #[test]
    fn echoes_are_no_outputs() {
        let cases = [
            ((":write", "3", "3"), "3 -> null"),
            ((":cas", "[1 2]", "[1 2]"), "[1, 2] -> true"),
            ((":cas", "[1 2]", "false"), "[1, 2] -> false"),
            ((":enqueue", "3", "3"), "3 -> null"),
            ((":append", "3", "17"), "3 -> 17"),
            ((":add-and-get", "3", "3"), "3 -> 3"),
            ((":read", "nil", ":timed-out"), "null -> \":timed-out\""),
        ];
        for (operation, expected) in cases {
            let text = history(&[operation]);
            let expected = format!("0 {} {expected} [1..2]", &operation.0[1..]);
            check(&jepsen_edn::FORMAT, &text, &[&expected]);
        }
    }

    #[test]
    fn a_completion_that_contradicts_its_call_is_told() {
        let text = "{:process 0 :type :invoke :f :read :value [1 nil]}{:process 0 :type :ok :f :read :value [2 5]}";
        let (history, skipped, _) = read_as(&jepsen_edn::FORMAT, text.as_bytes(), KeyMode::Auto);
        assert_eq!(shown(&history), ["0 read 1: null -> null [1..open]"]);
        assert!(skipped.first()[0].reason.contains("key of the call, 1, found 2"), "{skipped:?}");
    }

    #[test]
    fn a_message_of_a_client_is_no_operation() {
        let text = |f: &str| format!("{{:process 1, :type :info, :f {f}}}\n{}", history(&[(":write", "3", "3")]));
        check(&jepsen_edn::FORMAT, &text(":start-logging"), &["0 write 3 -> null [1..2]"]);
        check_skips(&jepsen_edn::FORMAT, text(":write"), 1, &[("line 1, byte 0", "never called")]);
    }

    #[test]
    fn a_value_may_come_with_the_completion() {
        check(&jepsen_edn::FORMAT, &history(&[(":enqueue", "nil", "3")]), &["0 enqueue 3 -> null [1..2]"]);
        check(&jepsen_edn::FORMAT, &history(&[(":write", "nil", ":ok")]), &["0 write null -> \":ok\" [1..2]"]);
    }

    #[test]
    fn transactions_may_come_without_calls() {
        let text = "{:type :ok, :process 0, :value [[:append x 1]]}\n{:type :ok, :process 1, :value [[:r x [1]]]}\n\
                    {:type :info, :process 1, :value [[:w y 1]]}\n{:type :ok, :process 0, :value [[:r x nil]]}\n";
        let expected = [
            r#"0 txn [["append", "'x", 1]] -> [["append", "'x", 1]] [0..1]"#,
            r#"1 txn [["r", "'x", null]] -> [["r", "'x", [1]]] [0..2]"#,
            r#"1 txn [["w", "'y", 1]] -> null [2..open]"#,
            r#"0 txn [["r", "'x", null]] -> [["r", "'x", null]] [1..4]"#,
        ];
        check(&jepsen_edn::FORMAT, text, &expected);
    }
}
