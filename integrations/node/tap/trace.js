// The trace of one request, and its encoding as OTLP JSON: https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding

"use strict";

const { randomUUID } = require("node:crypto");
const { hostname } = require("node:os");
const { guard, spanFile } = require("./output.js");
const { testGlobal } = require("./project.js");

/** @typedef {string | number | boolean | string[]} Value */
/** @typedef {Record<string, Value | undefined>} Attributes */

const KIND_SERVER = 2;
const KIND_CLIENT = 3;
const STATUS_ERROR = 2;
const SERVICE = process.env.OTEL_SERVICE_NAME || "app";
const OTEL_API = Symbol.for("opentelemetry.js.api.1");
const OTEL_SPAN = Symbol.for("OpenTelemetry Context Key SPAN");

// The clock is taken before fake timers can replace it. Date.now() is too coarse to order the spans of two processes.
const monotonicNanos = process.hrtime.bigint;
const EPOCH_NANOS = BigInt(Math.round((performance.timeOrigin + performance.now()) * 1e3)) * 1000n - monotonicNanos();

/** @type {object | undefined} */
let resource;

function now() {
  return String(EPOCH_NANOS + monotonicNanos());
}

/** 32 hexadecimal digits. Unlike randomBytes, randomUUID draws from a cache. */
function randomId() {
  return randomUUID().replaceAll("-", "");
}

/**
 * @param {Value} value
 * @returns {object}
 */
function encodeValue(value) {
  if (Array.isArray(value)) return { arrayValue: { values: value.map(encodeValue) } };
  if (typeof value === "number") return { intValue: String(value) };
  if (typeof value === "boolean") return { boolValue: value };
  // Strict readers of JSON refuse half of a surrogate pair.
  return { stringValue: value.replace(/\p{Surrogate}/gu, "\ufffd") };
}

/** @param {Attributes} attributes */
function encodeAttributes(attributes) {
  const encoded = [];
  for (const key of Object.keys(attributes)) {
    const value = attributes[key];
    if (value !== undefined && value !== null) encoded.push({ key, value: encodeValue(value) });
  }
  return encoded;
}

class Span {
  id = randomId().slice(16);
  startTime = now();
  /** @type {string | undefined} */
  endTime;
  hasFailed = false;
  /** @type {{traceId: string, spanId: string}[] | undefined} */
  links;

  /**
   * @param {Trace} trace
   * @param {string} name
   * @param {Attributes} attributes
   */
  constructor(trace, name, attributes) {
    this.trace = trace;
    this.name = name;
    this.attributes = attributes;
  }

  isRecording() {
    return this.endTime === undefined;
  }

  /**
   * @param {string} key
   * @param {Value | undefined} value
   */
  setAttribute(key, value) {
    this.attributes[key] = value;
  }

  /** Snapshots before version 3 can't have this span, and are compared without it. */
  markAsNew() {
    this.setAttribute("causet.recorded_since", 3);
  }

  end() {
    if (!this.isRecording()) return;
    this.endTime = now();
    guard("encoding a span", () => this.trace.add(this));
  }

  encode() {
    const isRoot = this === this.trace.root;
    return {
      traceId: this.trace.id,
      spanId: this.id,
      parentSpanId: isRoot ? undefined : this.trace.root.id,
      name: this.name,
      kind: isRoot ? KIND_SERVER : KIND_CLIENT,
      startTimeUnixNano: this.startTime,
      endTimeUnixNano: this.endTime,
      attributes: encodeAttributes(this.attributes),
      links: this.links,
      status: this.hasFailed ? { code: STATUS_ERROR } : undefined,
    };
  }
}

class Trace {
  id = randomId();
  /** @type {Span[]} */
  #unwritten = [];

  /**
   * @param {string} name
   * @param {Attributes} attributes
   */
  constructor(name, attributes) {
    /** @type {Span} */
    this.root = new Span(this, name, attributes);
  }

  /**
   * Spans wait for the end of the request. Those that end later get a line of their own.
   * @param {Span} ended
   */
  add(ended) {
    this.#unwritten.push(ended);
    if (this.root.isRecording()) return;

    resource ??= { attributes: encodeAttributes({ "service.name": SERVICE, "process.pid": process.pid, "host.name": hostname() }) };
    const spans = this.#unwritten.splice(0).map((span) => span.encode());
    const scopeSpans = [{ scope: { name: "causet.recorder" }, spans }];
    spanFile.append(JSON.stringify({ resourceSpans: [{ resource, scopeSpans }] }));
  }

  /** Links to the active span of the application's own OpenTelemetry SDK, so that the gate counts the request once. */
  linkToSdk() {
    if (this.root.links) return;
    const active = testGlobal()[OTEL_API]?.context?.active().getValue(OTEL_SPAN)?.spanContext();
    if (active && /[^0]/.test(active.traceId) && /[^0]/.test(active.spanId)) {
      this.root.links = [{ traceId: active.traceId, spanId: active.spanId }];
    }
  }
}

exports.Span = Span;
exports.Trace = Trace;
exports.now = now;
