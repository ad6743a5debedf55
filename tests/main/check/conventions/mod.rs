//! Operations from the spans of database and messaging clients, and from SDKs with coarse clocks.

mod deployments;
mod redis;

use crate::kit::Random;
use causet_pipeline::{CheckOptions, Context, check, read_bytes};
use causet_report::outcome::Answer::{self, Holds, Unknown, Violated};
use causet_report::outcome::CheckResult;
use causet_traces::extract::{Rule, RuleText, rule_set};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;

const MILLISECOND: u64 = 1_000_000;
const EPOCH: u64 = 1_790_000_000_000 * MILLISECOND;

/// A span with times in nanoseconds from [`EPOCH`].
#[derive(Clone, Default)]
struct Span {
    times: (u64, u64),
    resource: Vec<(&'static str, &'static str)>,
    attributes: BTreeMap<String, String>,
    error: Option<String>,
    links: Vec<Value>,
}

fn pairs<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> Value {
    pairs.map(|(key, value)| json!({"key": key, "value": {"stringValue": value}})).collect()
}

impl Span {
    /// Applies `@KEY=VALUE`: an attribute by its short or full name, `error`, or a link to the span with a number or to a
    /// message with an id.
    fn with(mut self, setting: &str) -> Self {
        let (key, value) = setting.split_once('=').unwrap();
        let link = |span: usize| json!({"traceId": format!("{span:032x}"), "spanId": format!("{span:016x}")});
        let name = match key {
            "error" => return Self { error: Some(value.to_owned()), ..self },
            "link" => {
                self.links.push(value.parse().map(link).unwrap_or_else(|_| {
                    let mut unknown = link(999);
                    unknown["attributes"] = pairs([("messaging.message.id", value)].into_iter());
                    unknown
                }));
                return self;
            }
            "db" => "db.namespace",
            "server" => "server.address",
            "op" => "db.operation.name",
            "batch" => "db.operation.batch.size",
            "to" => "messaging.destination.name",
            "group" => "messaging.consumer.group.name",
            "partition" => "messaging.destination.partition.id",
            "count" => "messaging.batch.message_count",
            name => name,
        };
        self.attributes.insert(name.to_owned(), value.to_owned());
        self
    }

    fn line(&self, id: usize) -> String {
        let span = json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": "call", "kind": 3,
            "startTimeUnixNano": (EPOCH + self.times.0).to_string(), "endTimeUnixNano": (EPOCH + self.times.1).to_string(),
            "attributes": pairs(self.attributes.iter().map(|(key, value)| (&**key, &**value))),
            "status": self.error.as_ref().map_or(json!({}), |message| json!({"code": 2, "message": message})),
            "links": self.links,
        });
        let resource = json!({"attributes": pairs(self.resource.iter().copied())});
        format!("{}\n", json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]}))
    }
}

/// One span a second for each step of `STEP[ @KEY=VALUE]… | …`.
fn script(text: &str, span: impl Fn(&str) -> Span) -> Vec<Span> {
    let step = |(second, text): (u64, &str)| {
        let mut parts = text.split(" @");
        let start = second * 1000 * MILLISECOND + 17;
        parts.next().map(|first| parts.fold(Span { times: (start, start + MILLISECOND), ..span(first) }, Span::with))
    };
    (1..).zip(text.split(" | ")).filter_map(step).collect()
}

/// `COMMAND[ -> OUTPUT]`
fn command(text: &str) -> Span {
    let (command, output) = text.split_once(" -> ").map_or((text, None), |(command, output)| (command, Some(output)));
    let span = Span::default().with("db.system.name=redis").with(&format!("db.query.text={command}"));
    output.into_iter().fold(span, |span, output| span.with(&format!("causet.op.output={output}")))
}

/// `OPERATION[ ID]`
fn message(text: &str) -> Span {
    let settings = ["messaging.operation.type", "messaging.message.id"].into_iter().zip(text.split(' '));
    settings.fold(Span::default().with("to=q"), |span, (key, value)| span.with(&format!("{key}={value}")))
}

/// `FUNCTION VALUE` on one key.
fn native(text: &str) -> Span {
    let (function, value) = text.split_once(' ').unwrap();
    let field = if function == "get" { "output" } else { "input" };
    let span = Span::default().with("causet.op.key=k").with(&format!("causet.op.f={function}"));
    span.with(&format!("causet.op.{field}={value}"))
}

fn options(rules: &[RuleText]) -> CheckOptions {
    let rules = rules.iter().map(|text| Rule::new(text).unwrap()).collect();
    CheckOptions { rules: Arc::new(rules), ..CheckOptions::default() }
}

fn set(id: &str) -> CheckOptions {
    options(&rule_set(id).unwrap())
}

fn result(spans: &[Span], options: &CheckOptions) -> CheckResult {
    let text: String = (1..).zip(spans).map(|(id, span)| span.line(id)).collect();
    let context = Context::default();
    let mut report = check(&read_bytes("spans", text.as_bytes(), &context), options, &context);
    assert_eq!(report.errors, []);
    report.results.remove(0)
}

fn undecided(result: &CheckResult) -> Vec<String> {
    result.undecided_keys.iter().map(|key| key.as_str().unwrap().to_owned()).collect()
}

fn expect(id: &str, span: fn(&str) -> Span, cases: &[(Answer, &str)]) {
    let wrong = |(expected, text): &(Answer, &str)| {
        let found = result(&script(text, span), &set(id));
        (found.answer != *expected).then(|| format!("{text:?}: {:?} {:?}", found.answer, found.cause))
    };
    assert_eq!(cases.iter().filter_map(wrong).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn writes_that_are_understood_are_checked() {
    for (write, fresh) in [
        ("set k b", "b"),
        ("SET k b EX 600", "b"),
        ("SET k b px 600000", "b"),
        ("SETEX k 600 b", "b"),
        ("PSETEX k 600000 b", "b"),
        ("MSET j 1 k b", "b"),
        ("SET k 'b c'", "\"b c\""),
        ("SET k 7", "\"7\""),
        ("SET k b", r#"{"type":"Buffer","data":[98]}"#),
        ("DEL j k", "null"),
        ("UNLINK k", "null"),
        ("EXPIRE k 0", "null"),
        ("FLUSHDB", "null"),
        ("FLUSHALL ASYNC @db=3", "null"),
        ("SET j 1\nSET k b @batch=2", "b"),
        ("MULTI\nSET j 1\nSET k b\nEXEC @op=MULTI", "b"),
        ("SET j 1; SET k b @op=PIPELINE SET", "b"),
        ("SET k b -> OK @op=MULTI SET", "b"),
        ("SET j 'x; y'; SET k \"b; DEL k\" @op=PIPELINE SET", "b; DEL k"),
        ("SET k b\nGET k -> [true,\"b\"] @batch=2", "b"),
        ("SET k null", "\"null\""),
    ] {
        let then = |read: &str| format!("SET k a | {write} | {read}");
        expect("database", command, &[(Holds, &then(&format!("GET k -> {fresh}"))), (Violated, &then("GET k -> a"))]);
    }
    let reads = [
        (Holds, "MSET j 1 k 2 | MGET k j x -> [2,1,null] | TTL k | HGET h f | PING | connect"),
        (Violated, "MSET j 1 k 2 | MGET k j -> [2,null]"),
        (Violated, "MSET j 1 k 2 | GET j\nGET k -> [1,null] @batch=2"),
        (Violated, "SET k a | SET k b | GETEX k EX 5 -> a"),
        (Holds, "SET 1.0 a | SET 1.00 b | GET 1.0 -> a"),
        (Violated, "SET k null | GET k -> null"),
        (Holds, "SET k a | SET k b @op=MULTI @error=aborted | GET k -> a"),
        (Unknown, "SET k a | GET k\nSET k b -> [\"b\",true] @batch=2"),
        (Unknown, "SET k a | GET k"),
        (Unknown, "SET k a | GET ? -> b"),
        (Unknown, "SET k a | SET k b\nGET k -> [true,\"a\"] @batch=2"),
    ];
    expect("database", command, &reads);
}

#[test]
fn a_write_that_is_not_understood_makes_only_its_key_unknown() {
    for write in [
        "INCRBYFLOAT k 1.5",
        "SETRANGE k 0 x",
        "SET k b IFEQ a",
        "SET k two words",
        "SET k b EX 5 @db.redis.args_length=3",
        "SET k ?",
        "set k [1 other arguments]",
        "SET k",
        "MSETNX k b",
        "BITOP NOT k other",
        "SUNIONSTORE k s",
        "SORT list STORE k",
        "COPY other k REPLACE",
        "RENAME k k",
        "HSET k f v",
        "JSON.SET k $ 1",
        "EVALSHA 1f 1 k b",
        "EVAL return redis.call('del', KEYS[1]) 1 k",
        "SET k b\nSET k c @batch=2",
        "SET k b -> QUEUED",
        "set k b @op=MULTI set",
        "WATCH k | SET k b @batch=1",
        "MULTI | SET k b | DISCARD",
    ] {
        for (other, expected) in [("2", Unknown), ("1", Violated)] {
            for read in ["a", "b", "null"] {
                let text = format!("SET j 1 | SET j 2 | SET k a | {write} | GET k -> {read} | GET j -> {other}");
                let found = result(&script(&text, command), &set("database"));
                assert_eq!((found.answer, undecided(&found)), (expected, vec!["k".to_owned()]), "{text}");
                assert!(
                    found
                        .counterexamples
                        .iter()
                        .all(|example| example.partition.as_ref().unwrap().as_str() == Some("j"))
                );
            }
        }
    }
    let spans = script("SET j 1 | GET j -> 1 | SETBIT k 0 1", command);
    let lenient = result(&spans, &CheckOptions { lenient: true, ..set("database") });
    assert_eq!((lenient.answer, undecided(&lenient)), (Holds, vec!["k".to_owned()]));
    let levels = result(&spans, &CheckOptions { properties: vec!["strongest".to_owned()], ..set("database") });
    assert!(levels.answer == Unknown && levels.levels.iter().all(|level| level.answer != Holds), "{levels:?}");
}

#[test]
fn binary_data_is_compared_exactly_or_not_at_all() {
    let buffer = |byte: u8| format!(r#"{{"type":"Buffer","data":[{byte}]}}"#);
    let (digest, checked) = ("sha256:a8100ae6aa1940d0b663bb31cd466142", "SET j 1 | GET j -> 1");
    let cases = [
        // The two values may differ, as may the two keys.
        (Unknown, "SET k \u{fffd} | SET k \u{fffd} | GET k -> \u{fffd}".to_owned()),
        (Unknown, "SET \u{fffd} a | SET \u{fffd} b | GET \u{fffd} -> a".to_owned()),
        (Violated, format!("GET k -> {} | GET k -> {}", buffer(254), buffer(255))),
        (Violated, format!("MGET j k -> [1,{}] | MGET j k -> [1,{}]", buffer(254), buffer(255))),
        (Holds, format!("SET k {digest} @causet.private=true | GET k -> {}", buffer(255))),
        (Unknown, format!("SET k \u{fffd} | GET k -> {}", buffer(255))),
        (Holds, format!(r#"SET k "\xff" | GET k -> {} | APPEND k "\xfe" -> 2"#, buffer(255))),
        (Violated, format!(r#"SET k "\xff" | SET "\x6b" "\xfe" | GET k -> {}"#, buffer(255))),
        (Unknown, "GET k -> {\"a\":[\"\u{fffd}\"]} | GET k -> {\"a\":[\"\u{fffd}\"]}".to_owned()),
        (
            Unknown,
            format!("SET {digest} a @causet.private=true | SET \u{fffd} b | GET {digest} -> b @causet.private=true"),
        ),
        (Violated, "SET k \u{fffd} | SET k a | SET k b | GET k -> a".to_owned()),
        (Violated, "MSET k \u{fffd} j 2 | GET j -> 1".to_owned()),
        (Holds, "SET k \u{fffd} @causet.private=true | GET k -> \u{fffd} @causet.private=true".to_owned()),
    ];
    for (expected, text) in cases {
        expect("database", command, &[(expected, &format!("{checked} | {text}"))]);
    }
}

#[test]
fn a_long_value_equals_its_digest_from_another_client() {
    let (long, digest) = ("x".repeat(513), "sha256:35ade0090e64e74d6ad04204009c23a4 @causet.private=true");
    let other = "y".repeat(513);
    let cases = [
        (Holds, format!("SET k {long} | GET k -> {digest} | GET k -> {long}")),
        (Holds, format!("SET k {digest} | GET k -> {long}")),
        (Violated, format!("SET k {long} | SET k {other} | GET k -> {digest}")),
        (Violated, format!("SET k {other} | SET k {digest} | GET k -> {other}")),
    ];
    for (expected, text) in cases {
        expect("database", command, &[(expected, &text)]);
    }
}

#[test]
fn a_write_of_unknown_keys_makes_its_database_unknown() {
    for write in ["SET ? ?", "mset j [3 other arguments]", "EVALSHA 1f 0", "SWAPDB 0 1", " @op=DEL", "PING @batch=2"] {
        let found = result(&script(&format!("SET k a | {write} | GET k -> null"), command), &set("database"));
        assert_eq!((found.answer, undecided(&found).pop()), (Unknown, Some("k".to_owned())), "{write}");
    }
    let others =
        [(Violated, "SET k a | SET ? ? @db=1 | GET k -> null"), (Violated, "SET k a | HSET ? ? ? | GET k -> null")];
    expect("database", command, &others);
}

#[test]
fn a_key_may_be_missing_only_after_its_deadline() {
    let cases = [
        (Holds, "SETEX k 2 a | GET k -> a | GET k -> null | GET k -> null"),
        (Holds, "SET k a | PEXPIRE k 500 | GET k -> null | SET k b | GET k -> b"),
        (Holds, "SET k a EXAT 1790000002 | GET k -> null"),
        (Holds, "SETEX k 1 a | EXPIRE k 100 NX | GET k -> null"),
        (Violated, "SETEX k 600 a | GET k -> null"),
        (Violated, "SET k a EXAT 1790000600 | GET k -> null"),
        (Violated, "SETEX k 1 a | PING | SET k b | GET k -> null"),
        (Violated, "SETEX k 2 a | PERSIST k | PING | GET k -> null"),
        (Violated, "SETEX k 2 a | EXPIRE k 600 | PING | GET k -> null"),
        (Violated, "SETEX k 1 a | GET k -> null | GET k -> a"),
        (Violated, "SET k a | EXPIRE k 1 | EXPIRE k 1 | GET k -> null | SET k b | GET k -> null"),
        // A TTL from before the recording fires at most once, and a write ends it.
        (Holds, "GET k -> old | GET k -> null"),
        (Holds, "GET k -> old | GET k -> null | SET k old | GET k -> old"),
        (Violated, "GET k -> old | GET k -> null | GET k -> old"),
        (Holds, "GET k -> old | EXPIRE k 500 -> 0 | GET k -> null"),
        (Violated, "GET k -> old | EXPIRE k 500 -> 1 | GET k -> null"),
        (Violated, "GET k -> old | SET k old | GET k -> null"),
        (Violated, "GET k -> old | SET k b @error=timeout | GET k -> b | GET k -> null"),
        (Violated, "DEL k | SET k b @error=timeout | GET k -> b | GET k -> null"),
    ];
    expect("database", command, &cases);
    expect("database", native, &[(Violated, "get 1 | get null")]);
}

#[test]
fn databases_and_independent_servers_are_separate_objects() {
    let cases = [
        (Holds, "SET k a @db=0 | SET k b @db.redis.database_index=1 | GET k -> a @db=0 | GET k -> b @db=1"),
        (Holds, "SET k a @db=0 | FLUSHDB @db=1 | GET k -> a @db=0"),
        (Holds, "SET k a @db=0 | SELECT 1 @db=0 | SET k b @db=1 | GET k -> b @db=1"),
        (Violated, "SET k a @db=1 | SET k b @db=1 | INCR k @db=0 | GET k -> a @db=1"),
        (Violated, "SET k a @db=1 | PEXPIRE k 1 @db=0 | GET k -> null @db=1"),
        (Unknown, "SET k a @db=0 | COPY other k DB 0 REPLACE @db=1 | GET k -> b @db=0"),
        (Unknown, "SET k a | SELECT 1 | SET k b | SELECT 0 | GET k -> a"),
        (Unknown, "SET k a @db=1 | DEL k | GET k -> null @db=1"),
        (Holds, "SET k a @server=x | SET k b @server=y | GET k -> a @server=x | GET k -> b @server=y"),
        (Holds, "SET k a @server=x | FLUSHALL @server=y | GET k -> a @server=x"),
        (Violated, "SET k a @server=localhost | SET k b @server=127.0.0.1 | GET k -> a @server=localhost"),
        // A replica, also of one of several shards.
        (Violated, "SET k a @server=x | GET k -> null @server=r"),
        (Violated, "SET j 1 @server=y | SET k a @server=x | GET k -> null @server=r"),
        (Unknown, "SET k b @server=y | SET k a @server=x | GET k -> null @server=r"),
        // A failover.
        (Holds, "SET k a @server=x | GET k -> a @server=y | SET k b @server=y | GET k -> b @server=x"),
        (Violated, "SET k a @server=x | SET k b @server=x | GET k -> a @server=y | SET k c @server=y"),
    ];
    expect("database", command, &cases);
    let lost = "SET k a @server=x | GET k -> null @server=y | SET k b @server=y";
    expect("database-replicated", command, &[(Violated, lost)]);
    let stale = result(&script("SET k a @server=x | GET k -> null @server=r", command), &set("database"));
    assert_eq!(stale.counterexamples[0].because[0].text, "r:6379 acknowledged no write, so it is taken for a replica");
}

#[test]
fn the_output_of_a_span_with_an_error_is_not_dropped() {
    let cases = [
        (Violated, "SET k 1 | GET k @error=redis: nil"),
        (Holds, "GET k @error=redis: nil | SET k 1 | GET k -> 1"),
        (Unknown, "SET k 1 | GET k -> 1 | GET k -> null @error=not found"),
        (Holds, "SET k 1 | GET k -> 1 @error=slow | GET k @error=timeout | GET k -> 1"),
        (Holds, "SET k 1 | SET k 2 @error=timeout | GET k -> 1"),
    ];
    expect("database", command, &cases);
    let stated = "put 1 | get 1 | get null @error=timeout @causet.op.status=info";
    expect("database", native, &[(Unknown, "put 1 | get 1 | get null @error=not found"), (Holds, stated)]);
}

#[test]
fn a_rule_takes_precedence_over_a_set() {
    let template = |text: &str| Some(text.to_owned());
    let own = RuleText {
        attributes: vec![("db.query.text".to_owned(), "GETSET *".to_owned())],
        templates: [template("put"), template("{db.query.text#1}"), template("{db.query.text#2}"), None, None, None],
        ..RuleText::default()
    };
    let options = options(&[rule_set("database").unwrap(), vec![own]].concat());
    assert_eq!(result(&script("SET k a | GETSET k b | GET k -> a", command), &options).answer, Violated);
}

#[test]
fn messages_are_enqueued_once_for_each_group() {
    let cases = [
        (Holds, "create a | create b | send @count=2 @link=1 @link=2 | receive b | receive a"),
        (Holds, "send a | send b | receive @count=2 @link=1 @link=2"),
        (Holds, "publish @link=a | receive @count=0 | receive @link=a | process a | settle a"),
        (Violated, "send a | send b | send c | receive @count=2 @link=a @link=c"),
        (Violated, "create a | send @link=1 | receive a | receive a"),
        (Unknown, "send @count=2 | receive a"),
        (Unknown, "send a | send b | send c | receive @count=2 | receive c"),
        (Unknown, "receive | send a | send b | receive b"),
        (Unknown, "create a | create b | receive b"),
        (Unknown, "send a | process a"),
        (Unknown, "send a @to=exchange | receive a"),
        (Violated, "send @count=2 @to=other | send a | send b | receive b"),
        (Holds, "send a | receive a @group=x | receive a @messaging.kafka.consumer.group=y"),
        (Holds, "send a | receive a @messaging.destination.subscription.name=x | receive a @group=y"),
        (Violated, "send a | receive a @group=x | receive a @group=y | receive a @group=y"),
        (Violated, "send a | send b | receive a @group=x | receive b @group=y | receive a @group=y"),
        (Unknown, "send a | send b | receive a @group=x | receive b @group=y"),
        (Violated, "send a | send b | send c | receive a @group=x | receive c @group=x"),
        (Holds, "send a @messaging.system=kafka | send b @messaging.system=jms | receive b @messaging.system=jms"),
    ];
    expect("messaging", message, &cases);
    let cases = [
        (Holds, "send a @partition=0 | send b @partition=1 | receive b @partition=1 | receive a @partition=0"),
        (Holds, "send a | send b | receive b @messaging.kafka.source.partition=1 | receive a @partition=0"),
        (Violated, "send a | send b | receive b @partition=0 | receive a @partition=0"),
        (Unknown, "send a | send b | receive b | receive a"),
        (Unknown, "send a | send b | receive b @partition=0"),
    ];
    expect("messaging-partitioned", message, &cases);
}

#[test]
fn an_instance_id_is_unique_only_within_its_service() {
    let sequential = CheckOptions { properties: vec!["sequential".to_owned()], ..CheckOptions::default() };
    for (reader, expected) in [(["a", "app"], Violated), (["a", "other"], Holds), (["b", "app"], Holds)] {
        let mut spans = script("put 1 | put 2 | get 1", native);
        for (span, [namespace, name]) in spans.iter_mut().zip([["a", "app"], ["a", "app"], reader]) {
            span.resource =
                vec![("service.namespace", namespace), ("service.name", name), ("service.instance.id", "1")];
        }
        assert_eq!(result(&spans, &sequential).answer, expected, "{reader:?}");
    }
}

#[test]
fn coarse_clocks_widen_intervals_by_their_resolution() {
    let run = |language: Option<&'static str>, reader: &str, microseconds: [(u64, u64); 3]| {
        let mut spans =
            script(&format!("put 1 | get 2 @causet.op.process={reader} | put 2 @causet.op.process=a"), native);
        for (span, (start, end)) in spans.iter_mut().zip(microseconds) {
            span.times = (start * 1000, end * 1000);
            span.resource.extend(language.map(|language| ("telemetry.sdk.language", language)));
        }
        result(&spans, &CheckOptions::default()).answer
    };
    let close = [(0, 300), (5000, 5600), (6000, 6200)];
    for language in [Some("nodejs"), Some("webjs"), Some("java"), None] {
        assert_eq!(run(language, "b", close), Holds, "{language:?}");
        assert_eq!(run(language, "b", [(0, 300), (5000, 5600), (7000, 7200)]), Violated, "{language:?}");
        assert_eq!(run(language, "a", close), Violated, "one client has its order: {language:?}");
    }
    assert_eq!(run(Some("python"), "b", [(1, 300), (5001, 5600), (6001, 6200)]), Violated);
}

/// A server that runs each command at one instant, with values and deadlines.
#[derive(Default)]
struct Oracle(BTreeMap<String, (u64, u64)>);

impl Oracle {
    fn run(&mut self, now: u64, choice: u64, [key, other]: [String; 2], value: u64) -> String {
        self.0.retain(|_, (_, deadline)| *deadline > now);
        let found = |key: &String| self.0.get(key).map_or("null".to_owned(), |(value, _)| value.to_string());
        let (one, two) = (found(&key), found(&other));
        match choice {
            0..8 => {
                self.0.insert(key.clone(), (value, u64::MAX));
                format!("SET {key} {value}")
            }
            8..14 => {
                self.0.insert(key.clone(), (value, now + choice * MILLISECOND));
                format!("PSETEX {key} {choice} {value}")
            }
            14..17 => {
                self.0.entry(key.clone()).and_modify(|entry| entry.1 = now + 5 * MILLISECOND);
                format!("PEXPIRE {key} 5")
            }
            17 => {
                self.0.entry(key.clone()).and_modify(|entry| entry.1 = u64::MAX);
                format!("PERSIST {key}")
            }
            18 if key != other => {
                self.0.retain(|own, _| *own != key && *own != other);
                format!("DEL {key} {other}")
            }
            19 => {
                self.0.clear();
                "FLUSHDB".to_owned()
            }
            20 if value.is_multiple_of(4) => {
                self.0.entry(key.clone()).or_insert((0, u64::MAX)).0 += 1;
                format!("INCR {key}")
            }
            21..25 => format!("MGET {key} {other} -> [{one},{two}]"),
            _ => format!("GET {key} -> {one}"),
        }
    }
}

#[test]
fn a_correct_server_is_never_violated() {
    let mut random = Random::new(1);
    for run in 0..100 {
        let mut databases = [Oracle::default(), Oracle::default()];
        let (mut now, mut spans) = (10 * MILLISECOND, Vec::new());
        for value in 0..80 {
            now += random.below(MILLISECOND);
            let (database, keys) = (random.below(2), [random.below(2), random.below(2)].map(|key| format!("k{key}")));
            let text = databases[database as usize].run(now, random.below(40), keys, value);
            let mut span = command(&text).with(&format!("db={database}"));
            span.times = (now - random.below(MILLISECOND / 2), now + random.below(MILLISECOND / 2));
            if random.below(2) == 0 {
                let early = span.times.0 % MILLISECOND;
                span.times = (span.times.0 - early, span.times.1 - early);
                span.resource = vec![("service.name", "web"), ("telemetry.sdk.language", "nodejs")];
            }
            spans.push(span);
        }
        let found = result(&spans, &set("database"));
        assert_eq!(found.answer, Holds, "run {run}: {found:?}");
    }
}

#[test]
fn convert_applies_the_rules_of_the_configuration() {
    let desk = crate::kit::Desk::new();
    desk.write("causet.toml", "[extract]\nrule-sets = ['database']");
    for (commands, converted, checked) in [("GET k -> b", 0, 0), ("GET k -> a", 0, 1), ("GET k -> a | INCR j", 3, 1)] {
        let spans = script(&format!("SET k a | SET k b | {commands}"), command);
        desk.write("spans.jsonl", (1..).zip(&spans).map(|(id, span)| span.line(id)).collect::<String>());
        desk.run("convert spans.jsonl --to jsonl=history.jsonl").assert_exit(&[converted], commands);
        desk.run("check history.jsonl").assert_exit(&[checked], commands);
    }
    desk.run("convert spans.jsonl --to jsonl --no-config").assert_exit(&[2], "without rules");
}
