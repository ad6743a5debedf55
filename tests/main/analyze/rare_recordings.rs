//! Recordings that OpenTelemetry's specifications allow, although few programs write them.

use crate::kit::logs::load;
use crate::kit::{Desk, attribute, otlp_line};
use serde_json::{Value, json};

/// A line with one span, which has some further fields.
fn line(fields: &Value) -> String {
    let mut span = json!({
        "traceId": format!("{:032x}", 1), "spanId": format!("{:016x}", 1), "name": "charge", "kind": 5,
        "startTimeUnixNano": "1700000000000000000", "endTimeUnixNano": "1700000000001000000",
    });
    span.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    otlp_line(&[("service.name", json!("shop"))], &[span])
}

#[test]
fn a_link_without_a_context_is_kept_in_all_formats_and_is_no_damage() {
    let [zero_trace, zero_span, trace] = ["0".repeat(32), "0".repeat(16), format!("{:032x}", 7)];
    let about = [attribute("messaging.message.id", "m1")];
    let links = json!([
        {"traceId": zero_trace, "spanId": zero_span, "attributes": about},
        {"traceId": "", "spanId": "", "attributes": about},
        {"attributes": about},
        {"traceId": trace, "spanId": zero_span, "attributes": about},
    ]);
    let source = Desk::with(&[("spans.jsonl", line(&json!({"links": links})))]);

    for format in ["otlp-json", "otlp-proto", "parquet", "jaeger-json", "zipkin-json"] {
        let folder = Desk::new();
        folder.run(&["convert", &source.path("spans.jsonl"), "--to", &format!("{format}=converted")]).exits(0);
        let data = load(&folder);
        let ids = Vec::from_iter(data.spans.span(0).links().map(|link| (link.trace_id, link.span_id)));
        assert_eq!(ids, [(0, 0); 4], "{format}");

        for options in [String::new(), format!("--trace-id {:032x}", 1)] {
            let report = folder.run(&format!("analyze converted --strict --report json {options}")).exits(0);
            report.omits("missing-link").omits(&zero_trace);
        }
    }
}

#[test]
fn a_link_with_a_damaged_id_is_missing_data() {
    let links = json!([{"traceId": "0".repeat(32), "spanId": "12?"}]);
    let folder = Desk::with(&[("spans.jsonl", line(&json!({"links": links})))]);
    folder.expect("none(failed)").exits(3).says("link skipped");
}

#[test]
fn a_method_that_matches_only_in_another_version_of_the_conventions_is_unknown() {
    let old = json!([attribute("rpc.service", "shop.Payments"), attribute("rpc.method", "Charge")]);
    let new = json!([attribute("rpc.method", "shop.Payments/Charge")]);
    for (attributes, comparison, code) in [
        (&new, r#"== "Charge""#, 3),
        (&new, r#"!= "Charge""#, 3),
        (&new, r#"~ "Ch*""#, 3),
        (&new, r#"~ "*Charge""#, 1),
        (&new, r#"== "shop.Payments/Charge""#, 1),
        (&new, r#"== "Refund""#, 0),
        (&old, r#"== "Charge""#, 1),
        (&old, r#"== "shop.Payments/Charge""#, 3),
        (&old, r#"== "shop.Orders/Charge""#, 0),
        (&old, r#"~ "*Payments*""#, 0),
    ] {
        let folder = Desk::with(&[("spans.jsonl", line(&json!({"attributes": attributes})))]);
        let ran = folder.expect(&format!(r#"none(attribute("rpc.method") {comparison})"#));
        ran.assert_exit(&[code], (attributes, comparison));
    }
}
