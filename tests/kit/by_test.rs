//! The spans of requests that tests send.

use super::attribute;
use serde_json::{Value, json};

/// One line of OTLP. Each test has a route and a line of code of its own.
pub fn request(position: usize, test: usize, request: &str) -> Value {
    let spans = request.split(';').enumerate().map(|(at, part)| {
        let start = 1_700_000_000_000_000_000 + position * 1_000_000 + at * 1_000;
        let mut span = json!({
            "traceId": format!("{:032x}", position + 1), "spanId": format!("{:016x}", at + 1), "name": format!("GET /r{test}"),
            "kind": 2, "startTimeUnixNano": start, "endTimeUnixNano": start + 900_000,
            "attributes": [attribute("test.case.name", format!("test_{test}")), attribute("http.response.status_code", part)],
        });
        if at > 0 {
            span["kind"] = json!(3);
            span["name"] = json!("query");
            span["parentSpanId"] = json!(format!("{:016x}", 1));
            span["endTimeUnixNano"] = json!(start + 500);
            span["attributes"] = json!([
                attribute("db.system", "postgresql"), attribute("db.statement", part),
                attribute("code.file.path", "views.py"), attribute("code.line.number", (test + 1).to_string()),
            ]);
        }
        span
    });
    json!({"resourceSpans": [{"resource": {"attributes": [attribute("service.name", "app")]}, "scopeSpans": [{"spans": Vec::from_iter(spans)}]}]})
}
