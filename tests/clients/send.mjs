// Sends spans with the OpenTelemetry SDK for JavaScript, and prints them, a JSON object each.
//
// Usage: node send.mjs grpc|http|json ENDPOINT NUMBER

import { context, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";

const [protocol, endpoint, number] = process.argv.slice(2);
const packages = { grpc: "grpc", http: "proto", json: "http" };
const { OTLPTraceExporter } = await import(`@opentelemetry/exporter-trace-otlp-${packages[protocol]}`);
const url = protocol === "grpc" ? endpoint : `${endpoint}/v1/traces`;
// A time in nanoseconds is too large for a number, and JSON.stringify writes no BigInt.
const nanos = ([seconds, rest]) => `@${BigInt(seconds) * 1000000000n + BigInt(rest)}`;
const print = {
  onStart() {},
  onEnd(span) {
    if (span.name === 404) return;
    const { traceId, spanId } = span.spanContext();
    const sent = {
      trace: traceId,
      span: spanId,
      parent: span.parentSpanContext?.spanId ?? "",
      service: span.resource.attributes["service.name"],
      name: span.name,
      kind: span.kind + 1,
      status: [span.status.code, span.status.message ?? ""],
      times: [nanos(span.startTime), nanos(span.endTime)],
      attributes: span.attributes,
      events: span.events.map(({ time, name, attributes }) => [nanos(time), name, attributes]),
      links: span.links.map((link) => link.context.spanId),
    };
    console.log(JSON.stringify(sent).replace(/"@(\d+)"/g, "$1"));
  },
  async forceFlush() {},
  async shutdown() {},
};
const exporting = new BatchSpanProcessor({ exporter: new OTLPTraceExporter({ url }), maxQueueSize: 10 * number + 1000 });
const provider = new TracerProvider({
  resource: resourceFromAttributes({ "service.name": `javascript-${protocol}` }),
  spanProcessors: [print, exporting],
});
const tracer = provider.getTracer("clients");
// The SDK sends a number as a name unchanged. That span is rejected, and those after it must not be.
if (protocol === "json") tracer.startSpan(404).end();
let links = [];
for (let order = 0; order < number; order++) {
  const attributes = { order, items: ["tea", "ü"], gift: order % 2 === 0, price: 1.25 };
  const root = tracer.startSpan("order", { kind: SpanKind.SERVER, attributes, links });
  const pay = tracer.startSpan("pay", { kind: SpanKind.CLIENT }, trace.setSpan(context.active(), root));
  pay.addEvent("charged", { amount: 1.5 });
  if (order % 10 === 0) pay.setStatus({ code: SpanStatusCode.ERROR, message: "card declined" });
  pay.end();
  root.end();
  links = [{ context: root.spanContext() }];
}
await provider.shutdown();
