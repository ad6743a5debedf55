//! Extracts a history of operations from spans: by `causet.op.…` attributes, or by rules for spans without them.
//!
//! An operation is the interval from the span's start to its end; it is pending if the span has no end, or status
//! `info`. Values are JSON text or native attributes. Rules don't apply to spans with `causet.op.f`, and the built-in
//! rule sets only to spans that no other rule matches.

mod attributes;
mod clusters;
mod commands;
mod database;
mod declarations;
mod digests;
mod extraction;
mod garbled;
mod loopback;
mod losses;
mod messaging;
mod numbering;
mod numerals;
mod presence;
mod processes;
mod redis;
mod roles;
mod rules;
mod selection;
mod sequences;
mod servers;
mod sets;
mod strings;

pub use attributes::UnreadAttribute;
pub use declarations::SIMULATOR_SCOPE;
pub use extraction::{DoubtedSpan, Extraction, Origin, Scope, Stream};
pub use losses::{Activity, MissingParent};
pub use numbering::CommandNumbers;
pub use numerals::numerals_as_numbers;
pub use roles::{RoleAttribute, RuleRoles, RuledOperation};
pub use rules::{Rule, TEMPLATES};
pub use sequences::Sequences;
pub use sets::RuleText;
pub use sets::{RULE_SETS, RuleSet, rule_set};

use crate::calls::Sampling;
use crate::calls::undecided::CONTRADICTION_KEY;
use crate::semconv;
use crate::statements::redis::FramingKeys;
use crate::store::{Any, Rows, SpanStore, StatusCode, StoredSpan, Sym, before_cut};
use causet_checkers::history::{Completion, History, OPEN, Status, Value};
use causet_checkers::vocabulary::operations::{is_observation, reads_keys};
use extraction::Draft;
use foldhash::{HashMap, HashMapExt, HashSet};
use numerals::Numerals;
use processes::Processes;
use rules::{Made, Unmade};
use sets::Convention;
use std::collections::BTreeMap;

/// A history extracted from spans.
#[derive(Clone, Debug, Default)]
pub struct Extracted {
    /// The operations. Beside a read that may have found a Redis key expired, a `delete` with the same span stands for the expiry.
    pub history: History,
    /// By operation, failed ones last: the position of its span.
    pub spans: Vec<u32>,
    /// Spans whose operation is malformed or not understood: position and reason. The history omits the keys that a
    /// write which is not understood may have changed, and the Redis keys whose violation it can't show.
    pub refused: Vec<(usize, String)>,
    /// Messages about rules that found no response for any of their operations.
    pub blind: Vec<String>,
    /// A rule that matches no span, although it is not optional.
    pub idle: Option<String>,
    /// A span that two rules turn into different operations: its position, and the rules.
    pub conflict: Option<(usize, String, String)>,
    /// The `causet.op.…` attributes that the history lacks.
    pub unread: Vec<UnreadAttribute>,
}

/// How many spans carry an operation in `causet.op.…` attributes. O(attributes).
pub fn count(store: &SpanStore, asked: impl Fn(StoredSpan<'_>) -> bool) -> u64 {
    let key = store.key("causet.op.f");
    store.iter().filter(|span| key.is_some() && asked(*span) && find(*span, key).is_some()).count() as u64
}

/// Whether the rule set `database` would read any span.
pub fn has_database_commands(store: &SpanStore) -> bool {
    let rules: Vec<Rule> = rule_set("database").iter().flatten().filter_map(|text| Rule::new(text).ok()).collect();
    store.iter().any(|span| rules.iter().any(|rule| rule.takes(store, span)))
}

#[derive(Clone, Debug, PartialEq)]
struct SpanOperation {
    process: String,
    function: String,
    key: Value,
    input: Value,
    completion: Completion,
    /// The output of an operation whose outcome is unknown only because its span has the status error.
    disputed_output: Option<Value>,
}

/// The operations of a store, in order of its spans.
/// O(spans · rules). `parse` turns JSON text into a value; text that is not JSON is a string.
pub fn extract(store: &SpanStore, rules: &[Rule], parse: impl Fn(&str) -> Option<Value>) -> Extracted {
    Extracted::new(extraction(store, rules, &parse, Scope::default(), None), store, &parse)
}

/// The same with all that is known about the operations. `stream`: if the store is only one part of a stream of spans.
pub fn extraction(
    store: &SpanStore,
    rules: &[Rule],
    parse: &dyn Fn(&str) -> Option<Value>,
    scope: Scope,
    stream: Option<&mut Stream>,
) -> Extraction {
    let is_partial = stream.is_some();
    let mut reader = Reader::new(store, parse, scope, is_partial);
    let as_text = read(&reader, rules, scope, stream);

    // Later spans may have another spelling, and an append continues the text as it was written.
    let has_appends = || as_text.drafts.iter().any(|draft| draft.operation.function == "append");
    if !as_text.has_numerals || is_partial || has_appends() {
        return as_text;
    }
    reader.numerals = std::mem::take(&mut reader.numerals).into_numbers();
    let as_numbers = read(&reader, rules, scope, None);
    if reader.numerals.has_merged_texts() { as_text } else { as_numbers }
}

/// One pass over the spans.
fn read(reader: &Reader<'_>, rules: &[Rule], scope: Scope, stream: Option<&mut Stream>) -> Extraction {
    let store = reader.store;
    let mut out = Extraction { scope, ..Extraction::default() };
    let is_partial = stream.is_some();
    let mut own = Stream::default();
    let stream = stream.unwrap_or(&mut own);
    out.refused.extend(stream.selections.add(store));

    for (convention, spans) in reader.read_spans(rules, &mut out) {
        match convention {
            Convention::Database { is_replicated } => {
                database::extract(reader, &spans, is_replicated, stream, is_partial, &mut out);
            }
            Convention::Messaging { by_partition } => {
                out.is_cache = false;
                messaging::extract(reader, &spans, by_partition, is_partial, &mut out);
            }
        }
    }
    out.finish(store);
    out.has_numerals = reader.numerals.has_kept_text();
    out.has_simulated_start = declarations::have_simulated_start(store, &out.drafts);
    let sampling = Sampling::new(store);
    // Numbers show exactly what a sampler has dropped.
    let mut unnumbered =
        out.drafts.iter().map(|it| store.span(it.span)).filter(|span| reader.numbering.number(*span).is_none());
    let summaries = crate::calls::Summaries::new(store);
    out.is_sampled = unnumbered.clone().any(|span| sampling.weight(span) > 1.0 || summaries.of(span.index()).is_some())
        || unnumbered.next().is_some() && Sampling::is_sample_of_jaeger(store);
    if !is_partial {
        processes::keep_client_order(store, &mut out.drafts, |span| find(span, reader.process).is_some());
    }
    out
}

/// Frees the memory of items as they are taken, so that they and what they become are not all in memory together.
fn releasing<T>(mut items: Vec<T>) -> impl Iterator<Item = T> {
    items.reverse();
    std::iter::from_fn(move || {
        if items.len() < items.capacity() / 8 * 7 {
            items.shrink_to_fit();
        }
        items.pop()
    })
}

/// How a span becomes operations.
enum SpanReading {
    Operation(Result<SpanOperation, String>),
    Convention(Convention),
}

/// The error for a span that lacks an attribute. The attribute may be among those that the exporter dropped.
fn dropped(span: StoredSpan<'_>, what: &str) -> Result<(), String> {
    match span.dropped()[0] {
        0 => Ok(()),
        1 => Err(format!("it has no {what}, and 1 attribute was dropped (droppedAttributesCount)")),
        count => Err(format!("it has no {what}, and {count} attributes were dropped (droppedAttributesCount)")),
    }
}

/// How many operations a rule extracted, and how many of them lack the output that its template requires.
#[derive(Clone, Copy, Debug, Default)]
struct Sight {
    matched: bool,
    taken: u64,
    blind: u64,
    /// Its reads that returned, and those of them for which it found an output.
    reads: u64,
    outputs: u64,
}

/// Whether two spans with the same ids are duplicates.
fn same(store: &SpanStore, a: StoredSpan<'_>, b: StoredSpan<'_>) -> bool {
    let plain = |span: StoredSpan<'_>| (span.start(), span.end(), span.name(), span.status_number(), span.service());
    plain(a) == plain(b) && store.attributes().same(a.attributes(), b.attributes())
}

/// The value of an attribute, whose key may not be in the store.
fn find(span: StoredSpan<'_>, key: Option<Sym>) -> Option<Any> {
    span.attribute(key?)
}

/// Reads the operations of a store.
struct Reader<'a> {
    store: &'a SpanStore,
    processes: Processes,
    /// Turns JSON text into a value.
    parse: &'a dyn Fn(&str) -> Option<Value>,
    numerals: Numerals,
    // The keys of attributes that are in the store.
    function: Option<Sym>,
    key: Option<Sym>,
    input: Option<Sym>,
    output: Option<Sym>,
    status: Option<Sym>,
    process: Option<Sym>,
    thread: Option<Sym>,
    transaction: Option<Sym>,
    private: Option<Sym>,
    pod: Option<Sym>,
    numbering: numbering::NumberKeys,
    declarations: declarations::DeclarationKeys,
    framings: FramingKeys,
    /// See [`Scope::has_redis_model`].
    has_model: bool,
    /// Service and name of spans that carry operations, if attributes of other spans were dropped.
    carriers: HashSet<(Sym, Sym)>,
}

impl<'a> Reader<'a> {
    fn new(store: &'a SpanStore, parse: &'a dyn Fn(&str) -> Option<Value>, scope: Scope, is_partial: bool) -> Self {
        let key = |name: &str| store.key(name);
        let function = key("causet.op.f");
        let is_whole = store.iter().all(|span| span.dropped()[0] == 0);
        let carriers = store.iter().filter(|span| !is_whole && find(*span, function).is_some());
        Self {
            store,
            processes: Processes::new(store, is_partial),
            parse,
            numerals: Numerals::default(),
            carriers: carriers.map(|span| (span.service(), span.name())).collect(),
            function,
            key: key("causet.op.key"),
            input: key("causet.op.input"),
            output: key("causet.op.output"),
            status: key("causet.op.status"),
            process: key("causet.op.process"),
            thread: key("thread.id"),
            transaction: key("causet.redis.transaction"),
            private: key("causet.private"),
            pod: key("k8s.pod.name"),
            numbering: numbering::NumberKeys::new(store),
            declarations: declarations::DeclarationKeys::new(store),
            has_model: scope.has_redis_model,
            framings: FramingKeys::new(store),
        }
    }

    /// Adds the operations that one span alone determines. Returns the other spans, by the convention that reads them.
    fn read_spans(&self, rules: &[Rule], out: &mut Extraction) -> BTreeMap<Convention, Vec<usize>> {
        let store = self.store;
        let mut conventional: BTreeMap<Convention, Vec<usize>> = BTreeMap::new();
        let mut first: HashMap<(usize, u64), usize> = HashMap::new();
        let mut sight = vec![Sight::default(); rules.len()];
        for span in store.iter() {
            let Some(reading) = self.reading(span, (rules, &mut sight), &mut out.conflict) else { continue };
            out.note_unread(self, span, rules);
            let reading = match self.cut_attribute(span) {
                Some(key) => SpanReading::Operation(Err(format!("Tempo has cut the value of {key}"))),
                None => reading,
            };
            match (first.insert((span.trace(), span.id()), span.index()), reading) {
                // Exporters deliver at least once: a duplicate span is the same operation.
                (Some(earlier), _) if same(store, store.span(earlier), span) => {}
                (Some(_), _) => out.refused.push((span.index(), "another operation has the same span id".to_owned())),
                (None, SpanReading::Operation(Ok(operation))) => out.add(self, span, operation),
                (None, SpanReading::Operation(Err(reason))) => out.refused.push((span.index(), reason)),
                (None, SpanReading::Convention(convention)) => {
                    conventional.entry(convention).or_default().push(span.index());
                }
            }
        }
        let blind = sight.iter().zip(rules).filter(|(sight, _)| sight.taken > 0 && sight.taken == sight.blind);
        let tell = |(sight, rule): (&Sight, &Rule)| {
            format!("none of the {} operations of rule `{}` has a response", sight.taken, rule.name)
        };
        out.blind = blind.map(tell).collect();
        // Beside a rule for hits, one without an output describes the misses.
        if sight.iter().all(|sight| sight.outputs == 0) {
            let silent = sight.iter().zip(rules).filter(|(sight, _)| sight.reads > 0);
            out.blind.extend(silent.map(|(_, rule)| {
                format!(
                    "no read of `{}` has an output, so it proves nothing; record the result, and name it in `output`",
                    rule.name
                )
            }));
        }
        for (_, rule) in sight.iter().zip(rules).filter(|(sight, rule)| sight.matched && !rule.is_optional) {
            let absent = rule.absent_attribute(store);
            out.blind
                .extend(absent.map(|key| format!("no span has `{key}`, which has a role in rule `{}`", rule.name)));
        }
        let idle = sight.iter().zip(rules).find(|(sight, rule)| !sight.matched && !rule.is_optional);
        out.idle = idle.map(|(_, rule)| rule.name.clone());
        conventional
    }

    fn reading(
        &self,
        span: StoredSpan<'_>,
        (rules, sight): (&[Rule], &mut [Sight]),
        conflict: &mut Option<(usize, String, String)>,
    ) -> Option<SpanReading> {
        if let Some(function) = find(span, self.function) {
            return Some(SpanReading::Operation(self.native(span, function)));
        }
        if let Some(operation) = self.ruled(span, (rules, sight), conflict) {
            return Some(SpanReading::Operation(operation));
        }
        let mut sets =
            rules.iter().enumerate().filter(|(_, rule)| rule.convention.is_some() && rule.takes(self.store, span));
        if let Some((at, rule)) = sets.next() {
            sight[at].matched = true;
            if let Some((_, other)) = sets.find(|(_, other)| other.convention != rule.convention) {
                conflict.get_or_insert_with(|| (span.index(), rule.name.clone(), other.name.clone()));
            }
            return rule.convention.map(SpanReading::Convention);
        }
        self.may_be_operation(span).then(|| {
            let unnamed = match self.attribute_text(span, semconv::DB_SYSTEM) {
                Some(_) => {
                    "no rule reads this database call; add `[extract]` with `rule-sets = [\"database\"]` to causet.toml"
                }
                None => "it has `causet.op.…` attributes, but no `causet.op.f`",
            };
            SpanReading::Operation(dropped(span, "causet.op.f").and(Err(unnamed.to_owned())))
        })
    }

    /// The times of call and return. The return is as late as the resolution of the clock allows.
    fn interval(&self, span: StoredSpan<'_>) -> Result<(i64, Option<i64>), String> {
        // Clamping would make different times equal, and ordered operations concurrent.
        let time = |nanos: u64| i64::try_from(nanos).map_err(|_| "its start or end is after the year 2262".to_owned());
        let ret = if span.end() == 0 { None } else { Some(time(span.end())?) };
        if span.start() == 0 {
            return Err("it has no start time".to_owned());
        }
        let call = time(span.start())?;
        let lateness = self.processes.lateness(span);
        let widened =
            |ret: i64| ret.checked_add_unsigned(lateness).filter(|end| ret >= call && *end < OPEN).unwrap_or(ret);
        Ok((call, ret.map(widened)))
    }

    /// The first of several attributes that is set, as text.
    fn attribute_text(&self, span: StoredSpan<'_>, keys: &[&str]) -> Option<String> {
        rules::find(self.store, span, keys).map(|any| text(self.store, any))
    }

    fn messaging_system(&self, span: StoredSpan<'_>) -> String {
        let recorded = self.attribute_text(span, crate::semconv::MESSAGING_SYSTEM).unwrap_or_default();
        crate::semconv::messaging_system(&recorded).to_owned()
    }

    /// The operation of a span with `causet.op.f`.
    fn native(&self, span: StoredSpan<'_>, function: Any) -> Result<SpanOperation, String> {
        let value = |key| find(span, key).map_or(Value::Nil, |any| self.value(any));
        if let Some(name) = self.repeated(span) {
            return Err(format!("it has several values of {name}"));
        }
        let status = status(self.store, span, find(span, self.status))?;
        if matches!(status, Status::Ok) && find(span, self.output).is_none() {
            dropped(span, "causet.op.output")?;
        }
        Ok(SpanOperation {
            process: self.process(span),
            function: text(self.store, function),
            key: value(self.key),
            input: value(self.input),
            completion: match status {
                Status::Fail => Completion::Fail,
                Status::Info => Completion::Info,
                Status::Ok => Completion::Ok(value(self.output)),
            },
            disputed_output: find(span, self.output)
                .filter(|_| is_error(span) && find(span, self.status).is_none())
                .map(|any| self.value(any)),
        })
    }

    /// The operation that the rules extract from a span, if any matches it.
    fn ruled(
        &self,
        span: StoredSpan<'_>,
        (rules, sight): (&[Rule], &mut [Sight]),
        conflict: &mut Option<(usize, String, String)>,
    ) -> Option<Result<SpanOperation, String>> {
        let mut found: Option<(usize, Result<SpanOperation, String>)> = None;
        for (at, rule) in
            rules.iter().enumerate().filter(|(_, rule)| rule.convention.is_none() && rule.takes(self.store, span))
        {
            let operation = self.apply(rule, span);
            sight[at].matched = true;
            match &found {
                None => found = Some((at, operation)),
                Some((first, other)) if *other != operation => {
                    conflict.get_or_insert_with(|| (span.index(), rules[*first].name.clone(), rule.name.clone()));
                }
                Some(_) => {}
            }
        }
        let (at, operation) = found?;
        if let Ok(SpanOperation { completion, function, .. }) = &operation
            && *completion != Completion::Fail
        {
            sight[at].taken += 1;
            sight[at].blind += u64::from(rules[at].has(3) && *completion == Completion::Info);
            if *completion != Completion::Info && (is_observation(function) || reads_keys(function)) {
                sight[at].reads += 1;
                sight[at].outputs += u64::from(rules[at].make(3, self.store, span) != Ok(Made::Nothing));
            }
        }
        Some(operation)
    }

    fn apply(&self, rule: &Rule, span: StoredSpan<'_>) -> Result<SpanOperation, String> {
        let words = |unmade: Unmade| match unmade {
            Unmade::Missing(what) => format!("rule `{}`: the span has no {what}", rule.name),
            Unmade::Unusable(why) => format!("rule `{}`: {why}", rule.name),
        };
        let plain = |made: Made| match made {
            Made::Native(any) => text(self.store, any),
            Made::Text(text) => text,
            Made::Nothing => String::new(),
        };
        let read = |made: Made| match made {
            Made::Native(any) => Some(self.value(any)),
            Made::Text(text) => Some(self.numerals.value(&text, self.parse)),
            Made::Nothing => None,
        };
        let make = |template| rule.make(template, self.store, span).map_err(words);

        let stated = make(4)?;
        let output = rule.make(3, self.store, span).map(read);
        let mut operation = RuledOperation {
            function: plain(make(0)?),
            input: read(make(2)?),
            output: output.clone().unwrap_or_default(),
            status: status(self.store, span, None)?,
            status_word: (stated != Made::Nothing).then(|| plain(stated)),
            has_ended: span.end() != 0,
            is_refused: false,
        };
        self.apply_roles(rule, span, &mut operation)?;

        let is_disputed = is_error(span) && operation.status_word.is_none() && operation.status == Status::Info;
        let disputed_output = if is_disputed { output.clone().unwrap_or_default() } else { None };
        // A role may say that the key was absent, or that the condition failed.
        let has_answer = operation.is_refused || matches!(operation.output, Some(Value::Nil | Value::Bool(false)));
        let completion = match (operation.status, output) {
            (Status::Fail, _) => Completion::Fail,
            (Status::Info, _) => Completion::Info,
            (Status::Ok, Err(Unmade::Missing(what))) if !has_answer => {
                dropped(span, &what)?;
                // Without its response, the outcome is unknown.
                Completion::Info
            }
            (Status::Ok, Err(unusable)) if !has_answer => return Err(words(unusable)),
            (Status::Ok, _) => Completion::Ok(operation.output.unwrap_or_default()),
        };
        let process = if rule.has(5) { plain(make(5)?) } else { self.process(span) };
        Ok(SpanOperation {
            process,
            function: operation.function,
            key: read(make(1)?).unwrap_or_default(),
            input: operation.input.unwrap_or_default(),
            completion,
            disputed_output,
        })
    }

    fn apply_roles(&self, rule: &Rule, span: StoredSpan<'_>, operation: &mut RuledOperation) -> Result<(), String> {
        let Some(roles) = &rule.roles else {
            if let Some(word) = &operation.status_word {
                operation.status = named_status(word).ok_or("expected the status ok, fail or info")?;
            }
            return Ok(());
        };

        let mut attributes = Vec::new();
        for RoleAttribute { key, .. } in roles.attributes() {
            match rules::find(self.store, span, &rules::alternatives(key)) {
                Some(any) => attributes.push((Value::str(key), self.value(any))),
                None => dropped(span, key)?,
            }
        }
        roles.apply(operation, &Value::map(attributes)).map_err(|why| format!("rule `{}`: {why}", rule.name))
    }

    /// Whether a span without `causet.op.f` has other attributes of an operation, or lost some and is named like spans that
    /// carry operations.
    fn may_be_operation(&self, span: StoredSpan<'_>) -> bool {
        find(span, self.input).or(find(span, self.output)).is_some()
            || (span.dropped()[0] > 0 && self.carriers.contains(&(span.service(), span.name())))
    }

    /// An attribute that the operation of a span may depend on, and whose end is not known. Different values would be equal.
    fn cut_attribute(&self, span: StoredSpan<'_>) -> Option<&'a str> {
        let store = self.store;
        let is_cut = |value: &Any| matches!(value, Any::Str(text) if before_cut(store.text(*text)).is_some());
        let cut = store.attributes().pairs(span.attributes()).filter(|(_, value)| is_cut(value));
        cut.map(|(key, _)| store.text(key))
            .find(|key| key.starts_with("causet.") || find(span, self.function).is_none())
    }

    /// The key of an operation that a span has twice.
    fn repeated(&self, span: StoredSpan<'_>) -> Option<&'a str> {
        let keys = [self.function, self.key, self.input, self.output, self.status, self.process];
        let attributes = || self.store.attributes().pairs(span.attributes());
        let is_repeated = |key: &Sym| attributes().filter(|(other, _)| other == key).count() > 1;
        keys.into_iter().flatten().find(is_repeated).map(|key| self.store.text(key))
    }

    fn process(&self, span: StoredSpan<'_>) -> String {
        let store = self.store;
        if let Some(process) = find(span, self.process) {
            return text(store, process);
        }
        let own = self.processes.name(span);
        match find(span, self.thread) {
            Some(thread) => format!("{own}/{}", text(store, thread)),
            None => own.to_owned(),
        }
    }

    /// An attribute as a value.
    fn value(&self, any: Any) -> Value {
        self.value_by(any, &|text| self.numerals.value(text, self.parse))
    }

    /// An attribute as a value, with `of_text` for its strings. Depth was bounded when the span was read.
    fn value_by(&self, any: Any, of_text: &dyn Fn(&str) -> Value) -> Value {
        let pairs = |rows: Rows| self.store.attributes().pairs(rows);
        let string = |sym| Value::str(self.store.text(sym));
        match any {
            Any::Empty => Value::Nil,
            Any::Str(sym) => of_text(self.store.text(sym)),
            Any::Bool(value) => Value::Bool(value),
            Any::Int(value) => Value::Int(value),
            Any::Double(value) => Value::float(value),
            Any::Bytes(id) => {
                Value::list(self.store.attributes().bytes(id).iter().map(|&byte| Value::Int(byte.into())))
            }
            Any::List(rows) => Value::list(pairs(rows).map(|(_, item)| self.value_by(item, of_text))),
            Any::Map(rows) => Value::map(pairs(rows).map(|(key, item)| (string(key), self.value_by(item, of_text)))),
        }
    }
}

/// Whether a span ended with the status error, or contradicts itself and its failure is trusted.
fn is_error(span: StoredSpan<'_>) -> bool {
    let is_marked = || {
        span.store().attributes().pairs(span.attributes()).any(|(key, _)| span.store().text(key) == CONTRADICTION_KEY)
    };
    let is_contradictory = || span.status() == StatusCode::Ok || is_marked();
    span.end() != 0 && (span.status() == StatusCode::Error || is_contradictory() && span.has_failed())
}

fn status(store: &SpanStore, span: StoredSpan<'_>, recorded: Option<Any>) -> Result<Status, String> {
    match recorded.map(|any| text(store, any)) {
        Some(text) => named_status(&text).ok_or(format!("causet.op.status is {text:?}, expected ok, fail or info")),
        None if span.end() == 0 || is_error(span) => Ok(Status::Info),
        None => Ok(Status::Ok),
    }
}

fn named_status(text: &str) -> Option<Status> {
    match text {
        "ok" => Some(Status::Ok),
        "fail" => Some(Status::Fail),
        "info" => Some(Status::Info),
        _ => None,
    }
}

fn text(store: &SpanStore, any: Any) -> String {
    match any {
        Any::Str(sym) => store.text(sym).to_owned(),
        Any::Int(value) => value.to_string(),
        Any::Bool(value) => value.to_string(),
        Any::Double(value) => value.to_string(),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{NewSpan, StoreBuilder};

    /// The history extracted from one span with this start and this number of dropped attributes.
    fn of_span(start: u64, dropped: u32, pairs: &[(&str, i64)]) -> Extracted {
        let mut builder = StoreBuilder::new();
        let function = (builder.string("causet.op.f"), Any::Str(builder.string("read")));
        let others: Vec<_> = pairs.iter().map(|(key, value)| (builder.string(key), Any::Int(*value))).collect();
        let attributes = builder.rows(&[&[function], &others[..]].concat());
        let dropped = [dropped, 0, 0];
        builder.span(NewSpan { trace_id: 1, id: 1, start, end: start + 1, attributes, dropped, ..NewSpan::default() });
        extract(&builder.finish(), &[], |_| None)
    }

    #[test]
    fn an_output_that_may_have_been_dropped_is_not_null() {
        assert_eq!(of_span(1, 0, &[]).history.len(), 1);
        assert_eq!(of_span(1, 2, &[("causet.op.output", 7)]).history.len(), 1);
        let lost = of_span(1, 2, &[]);
        assert_eq!((lost.history.len(), lost.refused.len()), (0, 1));
        assert!(lost.refused[0].1.contains("2 attributes were dropped"));
    }

    #[test]
    fn times_that_do_not_fit_are_not_equal() {
        assert_eq!(of_span(1 << 63, 0, &[("causet.op.output", 7)]).refused.len(), 1);
        assert_eq!(of_span((1 << 63) - 2, 0, &[("causet.op.output", 7)]).refused.len(), 0);
    }
}
