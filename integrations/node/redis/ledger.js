// Numbers the commands of a process, and marks that it is alive and that it has ended.
//
// `crates/traces/src/extract/numbering.rs` describes the attributes, and finds the gaps.

"use strict";

const { randomBytes } = require("node:crypto");
const { emitWarning } = require("node:process");
const { setInterval, clearInterval } = require("node:timers");

/** @import { Span } from "./encoding.js" */
/** @import { Selection } from "./selection.js" */
/**
 * @typedef {object} Tracer
 * @property {(name: string, options?: object) => Span} startSpan
 * @property {() => Tracer} [_getTracer] Of a proxy, which stands in until a provider is registered.
 * @property {Processor} [_spanProcessor] Since version 2 of the SDK.
 * @property {() => Processor} [getActiveSpanProcessor] In version 1.
 */
/** @typedef {{shutdown: () => Promise<void>, forceFlush: () => Promise<void>}} Processor */
/** @typedef {{words: unknown[], number?: number}} Entry A command, and its number once it is sent. */

const MARK_PERIOD_MS = 1000;
const RECORD_AND_SAMPLED = 2;
const ALWAYS_ON = { shouldSample: () => ({ decision: RECORD_AND_SAMPLED }) };

let hasWarned = false;

class Ledger {
  #process = randomBytes(8).toString("hex");
  #issued = 0;
  /** @type {Set<number>} In ascending order. */
  #running = new Set();
  #isAnnounced = false;
  #hasWarnedOfSdk = false;

  /** @param {Selection | undefined} selection */
  constructor(selection) {
    this.selection = selection;
  }

  /**
   * Warns if the marks can't be exported. Before a provider is registered, only the first command shows that.
   *
   * @param {Tracer} tracer
   */
  examine(tracer) {
    const actual = tracer._getTracer?.() ?? tracer;
    if (this.#hasWarnedOfSdk || actual.constructor?.name === "NoopTracer" || processorOf(actual)) return;
    this.#hasWarnedOfSdk = true;
    emitWarning("causet: this OpenTelemetry SDK is not supported: not all Redis commands can be numbered, so a lost span may look like a violation");
  }

  /**
   * Starts the span of a command. A selected one that the sampler drops becomes a root, since its parent is not exported.
   *
   * @param {Tracer} tracer
   * @param {Entry} entry
   * @param {string} name
   * @param {object} [options]
   */
  startSpan(tracer, entry, name, options) {
    if (!this.#isAnnounced) contained(() => this.#announce(withoutSampler(tracer)));

    let span = tracer.startSpan(name, options);
    contained(() => {
      if (span.attributes || !this.selection?.includes(entry.words)) return;
      span = withoutSampler(tracer).startSpan(name, { ...options, root: true });
    });

    const end = span.end.bind(span);
    span.end = (time) => {
      contained(() => {
        if (span.status?.message?.startsWith("NOSCRIPT ")) span.setAttribute("causet.op.status", "fail");
        this.finish(entry);
        this.#stamp(span, entry.number, 1);
      });
      end(time);
    };
    return span;
  }

  /** @param {Entry} entry */
  begin(entry) {
    if (contained(() => this.selection?.includes(entry.words)) === false) return;
    entry.number = ++this.#issued;
    this.#running.add(entry.number);
  }

  /** @param {Entry} entry */
  finish({ number }) {
    if (number) this.#running.delete(number);
  }

  /**
   * @param {Span} span
   * @param {number | undefined} number
   * @param {number} commands
   */
  #stamp(span, number, commands) {
    if (this.selection) span.setAttribute("causet.redis.keys", this.selection.text);
    if (!number) return;

    const [oldest = this.#issued + 1] = this.#running;
    span.setAttribute("causet.redis.process", this.#process);
    span.setAttribute("causet.redis.number", number);
    span.setAttribute("causet.redis.commands", commands);
    span.setAttribute("causet.redis.issued", this.#issued);
    span.setAttribute("causet.redis.settled", oldest - 1);
  }

  /**
   * Starts the marks. The last one comes just before the SDK shuts down.
   *
   * @param {Tracer} tracer
   */
  #announce(tracer) {
    this.examine(tracer);
    const processor = processorOf(tracer);
    if (!processor) return;
    this.#isAnnounced = true;

    // A process that is killed before its first export would otherwise leave no sign.
    this.#mark(tracer, "alive");
    contained(() => processor.forceFlush().catch(() => {}));

    const timer = setInterval(() => this.#mark(tracer, "alive"), MARK_PERIOD_MS).unref();
    const shutdown = processor.shutdown.bind(processor);
    processor.shutdown = () => {
      clearInterval(timer);
      this.#mark(tracer, "end");
      return shutdown();
    };
  }

  /**
   * @param {Tracer} tracer
   * @param {"alive" | "end"} kind
   */
  #mark(tracer, kind) {
    contained(() => {
      const span = tracer.startSpan("causet.redis.mark", { root: true, attributes: { "causet.redis.mark": kind } });
      this.#stamp(span, this.#issued + 1, 0);
      span.end();
    });
  }
}

/** @param {Tracer} tracer */
function processorOf(tracer) {
  return tracer._spanProcessor ?? tracer.getActiveSpanProcessor?.();
}

/**
 * @param {Tracer} tracer
 * @returns {Tracer}
 */
function withoutSampler(tracer) {
  return Object.create(tracer._getTracer?.() ?? tracer, { _sampler: { value: ALWAYS_ON } });
}

/**
 * Keeps our errors, and those of a span processor that we call, from the application.
 *
 * @template T
 * @param {() => T} action
 */
function contained(action) {
  try {
    return action();
  } catch (error) {
    if (!hasWarned) emitWarning(`causet: the recording of Redis may be incomplete: ${error instanceof Error ? error.name : "error"}`);
    hasWarned = true;
    return undefined;
  }
}

exports.Ledger = Ledger;
exports.contained = contained;
