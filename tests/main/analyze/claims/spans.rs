//! Spans as plain data, read from OTLP/JSON and measured without any code of the product.

use serde_json::Value;
use std::collections::BTreeMap;

const SERVER: u64 = 2;
const CLIENT: u64 = 3;
const CONSUMER: u64 = 5;

#[derive(Clone, Default)]
pub struct Span {
    pub trace: String,
    pub id: String,
    pub parent: String,
    /// The id of the first span that it links to.
    pub link: String,
    pub service: String,
    pub instance: String,
    pub name: String,
    pub kind: u64,
    pub start_ns: u64,
    pub end_ns: u64,
    pub has_failed: bool,
    /// Its statement, route and peer, without digits.
    pub target: String,
    pub port: String,
    /// The database or host that it calls.
    system: String,
}

impl Span {
    pub fn ms(&self) -> f64 {
        self.end_ns.saturating_sub(self.start_ns) as f64 / 1e6
    }
}

pub struct Spans {
    /// By start.
    pub all: Vec<Span>,
    positions: BTreeMap<String, usize>,
    children: BTreeMap<String, Vec<usize>>,
}

pub fn items<'a>(object: &'a Value, key: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    object[key].as_array().into_iter().flatten()
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| if value.is_null() { String::new() } else { value.to_string() }, str::to_owned)
}

/// The value of the first of some attributes that there is.
pub fn attribute(owner: &Value, keys: &[&str]) -> String {
    let pair = keys.iter().find_map(|key| items(owner, "attributes").find(|pair| pair["key"] == *key));
    pair.and_then(|pair| pair["value"].as_object()?.values().next()).map(text).unwrap_or_default()
}

fn span(resource: &Value, span: &Value) -> Span {
    let status: u64 = attribute(span, &["http.response.status_code", "http.status_code"]).parse().unwrap_or(0);
    let system = attribute(span, &["db.system.name", "db.system", "server.address", "net.peer.name"]);
    // The commands of Redis have their keys in them.
    let work = attribute(span, &["db.query.text", "db.statement", "graphql.operation.name", "http.route"]);
    let target =
        [if system == "redis" { String::new() } else { work }, attribute(span, &["server.address", "net.peer.name"])];
    Span {
        trace: text(&span["traceId"]),
        id: text(&span["spanId"]),
        parent: text(&span["parentSpanId"]),
        link: text(&span["links"][0]["spanId"]),
        service: attribute(resource, &["service.name"]),
        instance: attribute(resource, &["service.instance.id", "k8s.pod.name", "host.name"]),
        name: text(&span["name"]),
        kind: span["kind"].as_u64().unwrap_or(0),
        start_ns: text(&span["startTimeUnixNano"]).parse().unwrap_or(0),
        end_ns: text(&span["endTimeUnixNano"]).parse().unwrap_or(0),
        has_failed: span["status"]["code"] == 2 || status >= 400,
        target: target.concat().replace(|letter: char| letter.is_ascii_digit(), ""),
        port: attribute(span, &["server.port", "net.peer.port"]),
        system,
    }
}

impl Spans {
    pub fn parse(lines: &str) -> Self {
        let mut all = Vec::new();
        for request in lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
            for group in items(&request, "resourceSpans") {
                let spans = items(group, "scopeSpans").flat_map(|scope| items(scope, "spans"));
                all.extend(spans.map(|each| span(&group["resource"], each)));
            }
        }
        Self::new(all)
    }

    fn new(mut all: Vec<Span>) -> Self {
        all.sort_by_key(|span| span.start_ns);
        let positions = all.iter().enumerate().map(|(at, span)| (span.id.clone(), at)).collect();
        let mut children: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (at, span) in all.iter().enumerate() {
            children.entry(span.parent.clone()).or_default().push(at);
        }
        Self { all, positions, children }
    }

    pub fn only(&self, is_kept: impl Fn(&Span) -> bool) -> Self {
        Self::new(self.all.iter().filter(|span| is_kept(span)).cloned().collect())
    }

    pub fn get(&self, id: &str) -> Option<&Span> {
        self.positions.get(id).map(|at| &self.all[*at])
    }

    pub fn children<'a>(&'a self, span: &Span) -> impl Iterator<Item = &'a Span> + use<'a> {
        self.children.get(&span.id).into_iter().flatten().map(|at| &self.all[*at])
    }

    /// What a span calls, also from its inner spans.
    pub fn calls(&self, span: &Span) -> Vec<&Span> {
        let mut calls = Vec::new();
        for child in self.children(span) {
            let is_inner = child.service == span.service && child.kind <= SERVER && span.kind != CLIENT;
            let waits_for_pool = child.kind == CLIENT && child.name.ends_with("connect");
            if is_inner || waits_for_pool { calls.extend(self.calls(child)) } else { calls.push(child) }
        }
        calls.sort_by_key(|call| call.start_ns);
        calls
    }

    /// The span of another service that handles a call.
    pub fn callee(&self, span: &Span) -> Option<&Span> {
        self.children(span).find(|child| span.kind == CLIENT && child.service != span.service)
    }

    /// The time in which none of its calls ran.
    pub fn own_ms(&self, span: &Span) -> f64 {
        if let Some(callee) = self.callee(span) {
            return (span.ms() - callee.ms()).max(0.0);
        }

        let (mut reached_ns, mut own_ns) = (span.start_ns, 0);
        for call in self.calls(span).into_iter().filter(|call| call.kind != CONSUMER) {
            own_ns += call.start_ns.min(span.end_ns).saturating_sub(reached_ns);
            reached_ns = reached_ns.max(call.end_ns);
        }
        (own_ns + span.end_ns.saturating_sub(reached_ns)) as f64 / 1e6
    }

    /// The time since its message was sent.
    pub fn wait_ms(&self, span: &Span) -> Option<f64> {
        let sender = self.get(&span.parent).or_else(|| self.get(&span.link))?;
        Some(span.start_ns.saturating_sub(sender.end_ns) as f64 / 1e6)
    }

    /// The starts of the calls that a party got: its own spans, or else the client spans like `call`.
    pub fn arrivals(&self, party: &str, call: &Span) -> Vec<u64> {
        let is_recorded = self.all.iter().any(|span| span.service == party);
        let arrives = |span: &&Span| match is_recorded {
            true => span.service == party && self.get(&span.parent).is_none_or(|parent| parent.service != party),
            false => span.kind == CLIENT && span.system == call.system && self.callee(span).is_none(),
        };
        self.all.iter().filter(arrives).map(|span| span.start_ns).collect()
    }
}

pub fn quantile(values: impl IntoIterator<Item = f64>, q: f64) -> f64 {
    let mut values = Vec::from_iter(values);
    values.sort_by(f64::total_cmp);
    values.get(((q * values.len() as f64).ceil() as usize).max(1) - 1).copied().unwrap_or(f64::NAN)
}
