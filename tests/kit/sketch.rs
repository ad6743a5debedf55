//! Spans that a test makes up, as OTLP/JSON.

use super::{attributes, otlp_line};
use serde_json::{Value, json};

pub const MS: u64 = 1_000_000;
pub const SERVER: u8 = 2;
pub const CLIENT: u8 = 3;
pub const CONSUMER: u8 = 5;
const EPOCH_NS: u64 = 1_800_000_000_000 * MS;

/// A span. Times are nanoseconds since the start of the test.
#[derive(Clone, Debug, Default)]
pub struct Sketch {
    pub trace: u64,
    pub id: u64,
    pub parent: u64,
    pub service: &'static str,
    pub name: &'static str,
    pub kind: u8,
    pub start: u64,
    pub end: u64,
    pub state: &'static str,
    pub attributes: Vec<(&'static str, Value)>,
    /// The trace and the id of each linked span.
    pub links: Vec<(u64, u64)>,
}

impl Sketch {
    /// A root span of the service `app`, in a trace of its own.
    pub fn new(id: u64, name: &'static str, start: u64, end: u64) -> Self {
        Self { trace: id, id, service: "app", name, kind: 1, start, end, ..Self::default() }
    }

    pub fn below(self, parent: &Self) -> Self {
        Self { trace: parent.trace, parent: parent.id, ..self }
    }

    pub fn linked_to(mut self, other: &Self) -> Self {
        self.links.push((other.trace, other.id));
        self
    }

    pub fn of(self, service: &'static str, kind: u8) -> Self {
        Self { service, kind, ..self }
    }

    pub fn with(mut self, key: &'static str, value: impl Into<Value>) -> Self {
        self.attributes.push((key, value.into()));
        self
    }

    /// A line of OTLP/JSON. Services whose name begins with `node` record as JavaScript's SDK does.
    pub fn line(&self) -> String {
        let is_node = self.service.starts_with("node");
        let origin = EPOCH_NS - if is_node { self.start % MS } else { 0 };
        let mut resource = vec![("service.name", json!(self.service))];
        resource.extend(is_node.then(|| ("telemetry.sdk.language", json!("nodejs"))));

        let mut span = json!({
            "traceId": format!("{:032x}", self.trace),
            "spanId": format!("{:016x}", self.id),
            "parentSpanId": if self.parent == 0 { String::new() } else { format!("{:016x}", self.parent) },
            "traceState": self.state,
            "name": self.name,
            "kind": self.kind,
            "startTimeUnixNano": (origin + self.start).to_string(),
            "endTimeUnixNano": (origin + self.end).to_string(),
            "attributes": attributes(&self.attributes),
        });
        if !self.links.is_empty() {
            let link =
                |(trace, id): &(u64, u64)| json!({"traceId": format!("{trace:032x}"), "spanId": format!("{id:016x}")});
            span["links"] = self.links.iter().map(link).collect();
        }
        otlp_line(&resource, &[span])
    }
}
