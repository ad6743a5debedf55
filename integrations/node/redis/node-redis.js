// Adds commands and results to the spans of OpenTelemetry's instrumentation for node-redis.
//
// The instrumentation's hooks never see the client, and so can't tell one database from another. This file therefore wraps
// the private method that starts the span of a command.

"use strict";

const { recordCommand, recordReply } = require("./encoding.js");

/** @import { ResponseHook, Span } from "./encoding.js" */
/** @import { Instrumentation } from "../types.js" */
/** @typedef {Record<string | symbol, {database?: number} | undefined>} Sender A client, or a transaction of one. */
/**
 * @typedef {object} Plugin
 * @property {{startSpan: (...args: unknown[]) => Span}} tracer
 * @property {(send: unknown, sender: Sender, sendArgs: unknown, words: unknown[]) => unknown} _traceClientCommand
 */

const TRANSACTION_OPTIONS = "opentelemetry.instrumentation.redis.multi_command_options";

/** @param {Instrumentation & {instrumentationV4_V5?: Plugin}} instrumentation */
function hookNodeRedis(instrumentation) {
  const plugin = instrumentation.instrumentationV4_V5;
  const traceCommand = plugin?._traceClientCommand;
  if (!plugin || !traceCommand) {
    throw new TypeError(`instrumentRedis: this version of ${instrumentation.instrumentationName} is not supported`);
  }

  plugin._traceClientCommand = (send, sender, sendArgs, words) => {
    /** @type {Plugin["tracer"]} */
    const tracer = { startSpan: (...args) => annotate(plugin.tracer.startSpan(...args), sender, words) };
    return traceCommand.call(Object.create(plugin, { tracer: { value: tracer } }), send, sender, sendArgs, words);
  };

  const config = /** @type {{responseHook?: ResponseHook}} */ (instrumentation.getConfig());
  instrumentation.setConfig({
    ...config,
    // A write without a span would make later reads look wrong.
    requireParentSpan: false,
    /** @type {ResponseHook} */
    responseHook(span, name, args, reply) {
      recordReply(span, name, reply);
      config.responseHook?.(span, name, args, reply);
    },
  });
}

/**
 * @param {Span} span
 * @param {Sender} sender
 * @param {unknown[]} words
 */
function annotate(span, sender, [name, ...args]) {
  // The options don't follow SELECT, so the database of later commands is unknown.
  recordCommand(span, name, String(name).toUpperCase() === "SELECT" ? [undefined] : args);

  const symbol = Object.getOwnPropertySymbols(sender).find((each) => each.description === TRANSACTION_OPTIONS);
  const options = sender[symbol ?? "options"];
  if (options) span.setAttribute("db.namespace", String(options.database ?? 0));
  return span;
}

module.exports = { hookNodeRedis };
