//! Traces with secrets in every private source, and the search for them in an output.

use super::attribute;
use base64::prelude::{BASE64_STANDARD, Engine};
use causet_report::statistics::mixed;
use serde_json::{Value, json};
use std::io::Read;

/// Each secret has it at both ends, so that a shortened one is found too.
pub const MARK: &str = "zqz";
pub const SECRET_NUMBER: &str = "4111111111111111";

pub const CONFIG: &str = r#"
[private]
attributes = ["user.*", "exception.message"]
[analyze]
fail-on = "low"
[[expect]]
that = "none(failed)"
"#;

/// An attribute and its value, in which `§` is a secret.
pub const SOURCES: &[(&str, &str)] = &[
    ("db.query.parameter.0", "§"),
    ("db.statement.parameters", "('§', 1)"),
    ("db.connection_string", "Server=db;Password=§"),
    ("db.some_driver.bindings", "§"),
    ("url.full", "https://ann:§@shop/reset?token=§ §#§"),
    ("http.url", "https://§@shop/reset#§"),
    ("messaging.url", "amqp://ann:§/§@broker"),
    ("http.target", "/reset?§"),
    ("url.query", "token=§"),
    ("app.callback", "see https://shop/reset?token=§."),
    ("http.request.header.authorization", "Bearer §"),
    ("http.response.header.x_unheard_of", "§"),
    ("rpc.grpc.request.metadata.key", "§"),
    ("http.request.body", r#"{"password": "§"}"#),
    ("responseBody", "§"),
    ("messaging.message.payload", "§"),
    ("graphql.document", r#"{ login(password: "§") }"#),
    ("gen_ai.input.messages", "§"),
    ("process.command_args", "--password=§"),
    ("user.email", "§@example.com"),
    ("account.password", "§"),
    ("stripe.apiKey", "§"),
    ("process.environment_variable.ANYTHING", "§"),
    ("rpc.response.trailer.grant", "§"),
    ("app.remark", "ghp_A1§ failed in curl -u ann:§ https://hooks.slack.com/services/T0/B0/§"),
    ("app.note", "retried with Bearer § and secret='§ §'"),
];

pub const STATEMENTS: &[(&str, &str)] = &[
    ("postgresql", "UPDATE users SET hash = '§', card = 4111111111111111 /* § */ WHERE a = $$§$$ -- §"),
    ("postgresql", r"INSERT INTO mails VALUES (E'it\'s §', 'cut §"),
    ("mysql", r#"SELECT a FROM users WHERE b IN ("§", 'it\'s §')"#),
    ("mongodb", r#"{"find": "users", "filter": {"token": {"$in": ["§"]}}}"#),
    ("redis", "SET session:§ §"),
];

/// The same attribute as a text, a list or a nested map.
fn in_some_shape(key: &str, text: &str, random: u64) -> Value {
    match (random % 3, key.split_once('.')) {
        (0, _) => json!({"key": key, "value": {"arrayValue": {"values": [{"stringValue": text}]}}}),
        (1, Some((map, field))) => json!({"key": map, "value": {"kvlistValue": {"values": [attribute(field, text)]}}}),
        _ => attribute(key, text),
    }
}

/// One request as OTLP/JSON. Bad requests are slow, fail, and share their secrets, so that analyses quote these.
pub fn request(seed: u64, number: u64, first_bad: u64) -> Value {
    let is_bad = number >= first_bad;
    let random = mixed(seed << 32 | number);
    // They also come more often, so that they are new load.
    let start = 1_700_000_000_000_000_000 + number * 1_000_000_000 - number.saturating_sub(first_bad) * 700_000_000;
    let mut spans = Vec::new();
    let mut add = |name: &str, attributes: Vec<Value>, events: Value| {
        let at = spans.len() as u64;
        let length = if at == 0 { 20_000_000 } else { 1_000_000 } * if is_bad { 30 } else { 1 };
        spans.push(json!({
            "traceId": format!("{:032x}", number + 1),
            "spanId": format!("{:016x}", number * 100 + at + 1),
            "parentSpanId": if at == 0 { String::new() } else { format!("{:016x}", number * 100 + 1) },
            "name": name,
            "kind": if at == 0 { 2 } else { 3 },
            "startTimeUnixNano": (start + at * length).to_string(),
            "endTimeUnixNano": (start + (at + 1) * length).to_string(),
            "status": {"code": if is_bad && seed.is_multiple_of(2) { 2 } else { 0 }},
            "attributes": attributes,
            "events": events,
        }));
    };

    let (key, value) = SOURCES[mixed(seed) as usize % SOURCES.len()];
    let harmless = attribute("http.request.header.content-type", "text/harmless");
    add("POST /login", vec![attribute(key, value), attribute("app.payload", "§"), harmless], json!([]));

    let all: Vec<Value> = SOURCES.iter().map(|(key, value)| in_some_shape(key, value, random)).collect();
    let message = attribute("exception.message", format!("no user § {} §", "in any of the tables ".repeat(9)));
    let events = json!([{"name": "sent", "attributes": all}, {"name": "exception", "attributes": [message]}]);
    add("GET /verify?token=§", all.clone(), events);

    for (system, statement) in STATEMENTS {
        let name = if seed.is_multiple_of(3) { statement } else { system };
        add(name, vec![attribute("db.system", system), attribute("db.statement", statement)], json!([]));
    }

    let resource = [attribute("service.name", "shop"), attribute("process.command_line", "shop --key zqz")];
    let group = json!({"resource": {"attributes": resource}, "scopeSpans": [{"spans": spans}]});
    let secret = format!("{MARK}{:x}{MARK}", if is_bad { mixed(seed) } else { random % 24 });
    serde_json::from_str(&group.to_string().replace('§', &secret)).unwrap()
}

/// Requests, of which those from `first_bad` on are bad.
pub fn traces(seed: u64, requests: u64, first_bad: u64) -> String {
    let groups: Vec<Value> = (0..requests).map(|number| request(seed, number, first_bad)).collect();
    json!({"resourceSpans": groups}).to_string()
}

/// An output, followed by the data of the page in it.
pub fn unpacked(output: &str) -> String {
    let mut text = output.to_owned();
    for rest in output.split("id=\"data\">").skip(1) {
        let packed = rest.split_once('<').unwrap().0;
        // Base64 may contain the mark by chance.
        text = text.replace(packed, "");
        flate2::read::GzDecoder::new(&BASE64_STANDARD.decode(packed).unwrap()[..]).read_to_string(&mut text).unwrap();
    }
    text
}

/// The surroundings of the first secret.
pub fn leak(text: &str) -> Option<&str> {
    let at = text.find(MARK).or_else(|| text.find(SECRET_NUMBER))?;
    Some(&text[text.floor_char_boundary(at.saturating_sub(200))..text.floor_char_boundary(at + 100)])
}
