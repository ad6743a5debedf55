//! Turns the calls of Redis, Valkey and Memcached clients into operations of the model `kv`.
//!
//! An object is a key in one database of one group of servers ([`Servers`]). It has the name of its key, unless several
//! objects share the key.

use super::commands::{ClientCall, CommandEffect, Names, span_name};
use super::digests::unify_long_values;
use super::extraction::nanos;
use super::loopback::{LocalUse, local_host};
use super::redis::{Effect, NOT_MODELED, REDACTED, Reach};
use super::servers::{Servers, is_acknowledged_write};
use super::strings::StringOperation;
use super::{DoubtedSpan, Extraction, Origin, Reader, SpanOperation, Stream, releasing};
use crate::semconv;
use causet_checkers::history::commands::{CommandField, EXISTS, Flush, UNKNOWN_WRITE};
use causet_checkers::history::{Completion, Loss, OPEN, Status, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

/// The most deletions into which flushes are turned; each has one for every key.
const MAX_FLUSH_DELETIONS: usize = 1_000_000;
/// The most keys that are listed for writes of unknown keys in one database. Further such writes are taken to reach all databases.
const MAX_LISTED_KEYS: usize = 100_000;

/// A group of servers, and the index of a database.
type Home<'a> = (&'a str, &'a str);

struct Keyspace<'a> {
    reader: &'a Reader<'a>,
    names: &'a Names,
    servers: Servers<'a>,
    /// By key: where it is used, in order.
    homes: BTreeMap<Arc<str>, Vec<Home<'a>>>,
    /// Whether more spans will come, so that other homes of a key may not be known yet.
    is_partial: bool,
    is_replicated: bool,
    /// The databases (`None`: all) whose keys are all in doubt already.
    doubted: BTreeSet<Option<&'a str>>,
    flush_deletions: usize,
    listed_keys: usize,
    /// By object, if some hosts may each have their own server.
    local_uses: Option<BTreeMap<Value, Vec<LocalUse<'a>>>>,
}

/// Adds the operations of these spans. `is_replicated`: whether all servers hold the same data.
pub(super) fn extract(
    reader: &Reader<'_>,
    spans: &[usize],
    is_replicated: bool,
    Stream { connections, presence, selections, clusters, local_servers }: &mut Stream,
    is_partial: bool,
    out: &mut Extraction,
) {
    let mut names = Names::default();
    let mut calls = Vec::with_capacity(spans.len());
    for &span in spans {
        match reader.client_call(reader.store.span(span), &mut names) {
            Ok(call) => calls.push(call),
            Err(reason) => out.refused.push((span, reason)),
        }
    }
    clusters.apply(reader.store, &mut calls, &mut names);
    for call in &calls {
        let span = reader.store.span(call.span);
        connections.observe(reader.processes.identity(span), span, call, !is_partial);
    }
    for call in &mut calls {
        let span = reader.store.span(call.span);
        connections.review(reader.processes.identity(span), span, call);
        if is_replicated {
            call.server = names.intern("");
        }
    }
    calls.retain(|call| call.status != Status::Fail);
    reader.remove_resent(&mut calls);
    out.unselected += selections.apply(&mut calls);
    doubt_repetitions(reader, &mut calls);
    if reader.private.is_some() {
        unify_long_values(&mut calls);
    }
    presence.review(&mut calls);
    local_servers.add(reader, &calls, is_partial);
    let host_groups = if is_partial { None } else { std::mem::take(local_servers).groups() };

    let mut keyspace = Keyspace::new(reader, &names, &calls, is_partial);
    keyspace.is_replicated = is_replicated;
    keyspace.local_uses = host_groups.is_some().then(BTreeMap::new);
    let unrecorded = if is_partial { Vec::new() } else { keyspace.unrecorded(&calls) };
    let (first, scope) = (out.drafts.len(), out.scope);
    out.is_cache = first == 0;
    out.has_private_values = reader.private.is_some();
    for call in
        releasing(calls).filter(|call| call.status != Status::Ok || scope.includes(reader.store.span(call.span)))
    {
        call.steps.iter().for_each(|step| keyspace.add(&call, step, out));
    }
    out.doubts.extend(unrecorded);

    if let Some((groups, uses)) = host_groups.zip(keyspace.local_uses) {
        let handovers = uses.into_iter().map(|(key, uses)| (key, groups.handovers(uses)));
        out.handovers.extend(handovers.filter(|(_, losses)| !losses.is_empty()));
    }
}

/// The instrumentation of ioredis gives a command two spans if it has to wait for the connection, and the hooks up to 0.1.6 do not
/// tell them apart. So the second of two equal, overlapping calls of Node.js may not have happened.
fn doubt_repetitions(reader: &Reader<'_>, calls: &mut [ClientCall]) {
    let mut latest = BTreeMap::new();
    for call in calls.iter_mut().filter(|call| call.status == Status::Ok) {
        let span = reader.store.span(call.span);
        let [step] = &mut *call.steps else { continue };
        let is_deletion = matches!(step.effect, Effect::Delete { .. });
        if !is_deletion && !step.effect.reads_and_writes()
            || reader.store.text(span.process_identity().language) != "nodejs"
            || reader.numbering.number(span).is_some()
        {
            continue;
        }

        let identity =
            (span.resource_id().index(), reader.attribute_text(span, semconv::DB_STATEMENT), step.response.clone());
        if latest.insert(identity, span).is_some_and(|other| other.start() <= span.end() && span.start() <= other.end())
        {
            step.response = None;
            if matches!(step.effect, Effect::Update { argument: Some(_), .. }) {
                call.status = Status::Info;
            }
        }
    }
}

/// Only integers become numbers: `1.0` and `1.00` are different keys.
fn key_value(key: Arc<str>) -> Value {
    key.parse().ok().filter(|number: &i64| number.to_string() == *key).map_or(Value::Str(key), Value::Int)
}

impl<'a> Keyspace<'a> {
    fn new(reader: &'a Reader<'a>, names: &'a Names, calls: &[ClientCall], is_partial: bool) -> Self {
        let servers = if is_partial { Servers::default() } else { Servers::new(reader, calls, names) };
        let mut homes: BTreeMap<Arc<str>, Vec<Home<'_>>> = BTreeMap::new();
        for call in calls {
            for key in call.steps.iter().flat_map(|step| step.effect.named_keys()) {
                let known = homes.entry(key.into()).or_insert_with(|| Vec::with_capacity(1));
                if let Some(home) = servers.home(names.server(call), key).map(|group| (group, names.database(call)))
                    && let Err(at) = known.binary_search(&home)
                {
                    known.insert(at, home);
                }
            }
        }
        let doubted = BTreeSet::new();
        Self {
            reader,
            names,
            servers,
            homes,
            is_partial,
            is_replicated: false,
            doubted,
            flush_deletions: 0,
            listed_keys: 0,
            local_uses: None,
        }
    }

    fn name(&self, key: &str, home: Home<'_>) -> Value {
        let (shared_key, homes) = self.homes.get_key_value(key).unzip();
        let homes = homes.filter(|_| !self.is_partial).into_iter().flatten();
        let has_servers = homes.clone().any(|other| other.0 != home.0) && !home.0.is_empty();
        let has_databases = homes.clone().any(|other| other.1 != home.1) && home.1 != "0";
        match (has_servers, has_databases) {
            (false, false) => key_value(shared_key.map_or_else(|| key.into(), Arc::clone)),
            (true, false) => Value::str(&format!("{key} (at {})", home.0)),
            (false, true) => Value::str(&format!("{key} (database {})", home.1)),
            (true, true) => Value::str(&format!("{key} (database {} at {})", home.1, home.0)),
        }
    }

    /// The object that a call uses; `None` if several servers may hold it.
    fn object(&self, call: &ClientCall, key: &str) -> Option<Value> {
        Some(self.name(key, (self.servers.home(self.names.server(call), key)?, self.names.database(call))))
    }

    /// The objects of a key, in one database or in all. Other servers count too: a write that is not
    /// understood can't show whether they hold the same data.
    fn objects(&self, key: &str, database: Option<&str>) -> Vec<Value> {
        let homes = self.homes.get(key).into_iter().flatten();
        homes
            .filter(|home| database.is_none_or(|database| database == home.1))
            .map(|home| self.name(key, *home))
            .collect()
    }

    fn add(&mut self, call: &ClientCall, step: &CommandEffect, out: &mut Extraction) {
        let reason = |why: &str| format!("`{}` {why}", step.command);
        match &step.effect {
            Effect::Exists { .. } if !self.reader.has_model => {}
            effect if effect.reads_and_writes() && !self.reader.has_model => {
                self.add_doubted(call, step, NOT_MODELED, out);
            }
            Effect::Get { key, .. }
            | Effect::Put { key, .. }
            | Effect::Delete { key, .. }
            | Effect::Exists { key, .. }
            | Effect::Update { key, .. }
            | Effect::Expire { key, .. } => match self.object(call, key) {
                Some(object) => self.operation(call, step, object, out),
                None => {
                    self.add_doubted(call, step, "ran on a server that may share its data with several others", out);
                }
            },
            Effect::Flush { all_databases } => self.flush(call, step, *all_databases, out),
            Effect::Opaque { reach, why } => self.opaque(call, step, reach, reason(why), out),
            Effect::Unjudged { key, why } => {
                let known = key.iter().flat_map(|key| self.objects(key, Some(self.names.database(call))));
                out.doubts.push(DoubtedSpan::unverified(call.span, known.collect(), reason(why)));
            }
            Effect::UnnamedCollection => {
                out.doubts.push(DoubtedSpan::unverified(call.span, Vec::new(), reason(REDACTED)));
            }
            Effect::Ignored | Effect::Select(_) | Effect::Watch | Effect::Multi | Effect::EndOfTransaction => {}
        }
    }

    fn operation(&mut self, call: &ClientCall, step: &CommandEffect, key: Value, out: &mut Extraction) {
        let span = self.reader.store.span(call.span);
        let operation = step.operation(nanos(span.start()));

        let (function, output) = (operation.function, &operation.output);
        if output.is_none()
            && call.status == Status::Ok
            && let Err(reason) = super::dropped(span, "causet.op.output")
        {
            out.doubts.push(DoubtedSpan::unverified(call.span, vec![key.clone()], reason));
        }
        if self.is_partial {
            let (server, is_writable) = (call.server.to_string(), is_acknowledged_write(call));
            out.origins
                .push((key.clone(), Origin { domain: self.names.database(call).to_owned(), server, is_writable }));
        } else if matches!(function, "get" | EXISTS) && self.servers.is_assumed_replica(&call.server) {
            let text = format!("{} acknowledged no write, so it is taken for a replica", call.server);
            out.assume(call.span, text);
        }
        if function == "get" && call.database.is_none() {
            out.assume(call.span, "spans without `db.namespace` are taken to use database 0");
        }
        self.record(call, step, key, operation, out);
    }

    fn record(
        &mut self,
        call: &ClientCall,
        step: &CommandEffect,
        key: Value,
        operation: StringOperation,
        out: &mut Extraction,
    ) {
        let StringOperation { function, input, output, mut fields } = operation;
        let span = self.reader.store.span(call.span);
        let is_joint = call.steps.len() > 1 && matches!(&*step.command, "MSET" | "MGET");
        let own_batch = || is_joint.then(|| Value::list([span_name(span), Value::Int(step.line as i64)]));
        if let Some(batch) = call.transaction.clone().or_else(own_batch) {
            out.has_batches = true;
            let place = self.reader.numbering.number(span).unwrap_or(0).saturating_add(step.line as i64);
            fields.extend([CommandField::Batch.with(batch), CommandField::Step.with(place)]);
        }

        self.note_local_use(call, &key);
        let process = self.reader.process(span);
        if !self.is_replicated && !out.services.contains_key(&process) {
            let service = if call.database.is_none() { span.service_text() } else { "" };
            out.services.insert(process.clone(), service.into());
        }

        let disputed_output = output.clone().filter(|_| call.is_disputed && function == "get");
        let has_run = call.status == Status::Ok && !call.may_be_queued;
        let completion = output.filter(|_| has_run).map_or(Completion::Info, Completion::Ok);
        let operation =
            SpanOperation { process, function: function.to_owned(), key, input, completion, disputed_output };

        let added = out.drafts.len();
        out.add(self.reader, span, operation);
        if let Some(draft) = out.drafts.get_mut(added) {
            draft.command_fields = Some(if fields.is_empty() { Value::Nil } else { Value::map(fields) });
        }
    }

    fn note_local_use(&mut self, call: &ClientCall, key: &Value) {
        let Some(host) = self.local_uses.as_ref().and_then(|_| local_host(self.reader, call)) else { return };
        let used = LocalUse { host, period: self.period(call) };
        self.local_uses.get_or_insert_default().entry(key.clone()).or_default().push(used);
    }

    fn add_doubted(&mut self, call: &ClientCall, step: &CommandEffect, why: &'static str, out: &mut Extraction) {
        let effect = step.effect.clone().doubted(why);
        self.add(call, &CommandEffect { command: step.command.clone(), line: step.line, effect, response: None }, out);
    }

    /// When a call may have taken effect. A span without usable times may have run at any time.
    fn period(&self, call: &ClientCall) -> Range<i64> {
        let (start, end) = self.reader.interval(self.reader.store.span(call.span)).unwrap_or((0, None));
        start..end.filter(|end| *end >= start && call.status == Status::Ok && !call.may_be_queued).unwrap_or(OPEN)
    }

    fn flush(&mut self, call: &ClientCall, step: &CommandEffect, all_databases: bool, out: &mut Extraction) {
        if self.is_partial {
            let span = self.reader.store.span(call.span);
            let period = self.period(call);
            return out.flushes.push(Flush {
                id: span.id(),
                process: self.reader.process(span),
                server: call.server.to_string(),
                database: (!all_databases).then(|| self.names.database(call).to_owned()),
                call: period.start,
                ret: period.end,
            });
        }

        self.flush_deletions += self.homes.len();
        if self.flush_deletions > MAX_FLUSH_DELETIONS {
            let reach = Reach { any_key: true, any_database: all_databases, ..Reach::default() };
            return self.opaque(call, step, &reach, format!("`{}` removes every key", step.command), out);
        }
        let mut removed = Vec::new();
        for (key, homes) in &self.homes {
            let group = self.servers.home(self.names.server(call), key);
            for home in homes.iter().filter(|home| all_databases || home.1 == self.names.database(call)) {
                if group == Some(home.0) {
                    removed.push(self.name(key, *home));
                } else if group.is_none() {
                    let reason = format!("the server of `{}` is not known", step.command);
                    out.doubts.push(DoubtedSpan::unknown_state(call.span, vec![self.name(key, *home)], reason));
                }
            }
        }
        for object in removed {
            self.operation(call, step, object, out);
        }
    }

    fn opaque(&mut self, call: &ClientCall, step: &CommandEffect, reach: &Reach, reason: String, out: &mut Extraction) {
        // Without an index, the call may have used any database.
        let database = (call.database.is_some() && !reach.any_database).then(|| self.names.database(call));
        let is_listed = reach.any_key && database.is_some() && !self.is_partial && self.listed_keys < MAX_LISTED_KEYS;
        let mut keys = Vec::new();
        if self.is_partial {
            keys.extend(reach.keys.iter().chain(&reach.guesses).map(|key| key_value(key.as_str().into())));
        } else if reach.any_key && (self.doubted.insert(database) || is_listed) {
            self.listed_keys += self.homes.len();
            keys.extend(self.homes.keys().flat_map(|key| self.objects(key, database)));
        }
        keys.extend(reach.keys.iter().chain(&reach.guesses).flat_map(|key| self.objects(key, database)));

        if self.reader.has_model && (!reach.any_key || is_listed) {
            for key in BTreeSet::from_iter(&keys) {
                self.record(call, step, key.clone(), StringOperation::blind(UNKNOWN_WRITE), out);
            }
            return out.doubts.push(DoubtedSpan::unverified(call.span, keys, reason));
        }

        let Range { start: from, end: until } = self.period(call);
        let is_bounded = self.reader.has_model && out.is_cache;
        let period = is_bounded.then(|| Loss::new(from, until, reason.as_str()));
        out.doubts.push(DoubtedSpan {
            reaches_any_key: reach.any_key && !is_listed,
            database: database.map(str::to_owned),
            period,
            ..DoubtedSpan::unknown_state(call.span, keys, reason)
        });
    }

    /// Doubts the keys whose reads all lack a response, and those that are used with and without the index of a database.
    fn unrecorded(&self, calls: &[ClientCall]) -> Vec<DoubtedSpan> {
        let steps = calls.iter().flat_map(|call| call.steps.iter().map(move |step| (call, step)));
        let operations = steps.filter_map(|(call, step)| Some((call, step, step.effect.operation_key()?)));
        let reads = operations
            .clone()
            .filter(|(call, step, _)| call.status == Status::Ok && matches!(step.effect, Effect::Get { .. }));

        let mut first_unanswered: BTreeMap<Value, usize> = BTreeMap::new();
        for (call, _, key) in reads.clone().filter(|(_, step, _)| step.response.is_none()) {
            if let Some(object) = self.object(call, key) {
                first_unanswered.entry(object).or_insert(call.span);
            }
        }
        for (call, _, key) in reads.filter(|(_, step, _)| step.response.is_some()) {
            if !first_unanswered.is_empty()
                && let Some(object) = self.object(call, key)
            {
                first_unanswered.remove(&object);
            }
        }

        let mut first_unindexed: BTreeMap<&str, usize> = BTreeMap::new();
        for (call, _, key) in operations {
            if call.database.is_none() && self.homes[key].iter().any(|home| home.1 != "0") {
                first_unindexed.entry(key).or_insert(call.span);
            }
        }

        let mut doubts = Vec::new();
        for (object, span) in first_unanswered {
            let reason = "no read of the key records its response in `causet.op.output`";
            doubts.push(DoubtedSpan::unverified(span, vec![object], reason.to_owned()));
        }
        for (key, span) in first_unindexed {
            let reason = "it has no `db.namespace`, and other spans use the key in a database other than 0";
            doubts.push(DoubtedSpan::unknown_state(span, self.objects(key, None), reason.to_owned()));
        }
        doubts
    }
}
