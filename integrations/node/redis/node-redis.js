// Adds commands and results to the spans of OpenTelemetry's instrumentation for node-redis.
//
// The instrumentation's hooks never see the client, and so can't tell one database from another. This file therefore wraps
// the private method that starts the span of a command.

"use strict";

const { randomUUID } = require("node:crypto");
const { recordCommand, recordReply } = require("./encoding.js");
const { contained } = require("./ledger.js");

/** @import { ResponseHook, Span } from "./encoding.js" */
/** @import { Entry, Ledger, Tracer } from "./ledger.js" */
/** @import { Instrumentation } from "../types.js" */
/** @typedef {Record<string | symbol, {database?: number} | undefined>} Sender A client, or a transaction of one. */
/** @typedef {{RedisClient?: {prototype: object}, createClient: () => object}} Library */
/**
 * @typedef {object} Plugin
 * @property {Tracer} tracer
 * @property {(send: unknown, sender: Sender, sendArgs: unknown, words: unknown[]) => unknown} _traceClientCommand
 */

const TRANSACTION_OPTIONS = "opentelemetry.instrumentation.redis.multi_command_options";

/**
 * The commands that have a span, and wait for their transaction or pipeline to be sent.
 *
 * @type {WeakMap<unknown[], {entry: Entry, span: Span}>}
 */
const queued = new WeakMap();

/**
 * @param {{args: unknown[]}[]} commands
 * @param {boolean} isTransaction
 */
function entriesOf(commands, isTransaction) {
  const transaction = isTransaction && randomUUID();
  return commands.map(({ args }) => {
    const known = queued.get(args);
    if (transaction) known?.span.setAttribute("causet.redis.transaction", transaction);
    return known?.entry ?? { words: args };
  });
}

/**
 * Numbers the commands of a batch as it is sent, since the instrumentation exports no span for some: under Sentinel, in the
 * pipeline of a cluster, or beside a script. Returns whether this version of the client has the method.
 *
 * @param {object} client
 * @param {"_executeMulti" | "_executePipeline"} method
 * @param {Ledger} ledger
 */
function hookBatches(client, method, ledger) {
  let owner = client;
  while (owner && !Object.hasOwn(owner, method)) owner = Object.getPrototypeOf(owner);
  if (!owner) return false;
  const execute = Reflect.get(owner, method);

  /** @type {(this: object, commands: {args: unknown[]}[], ...rest: unknown[]) => Promise<unknown>} */
  const numbered = async function (commands, ...rest) {
    const entries = contained(() => entriesOf(commands, method === "_executeMulti")) ?? [];
    for (const entry of entries) ledger.begin(entry);
    try {
      return await execute.call(this, commands, ...rest);
    } finally {
      for (const entry of entries) ledger.finish(entry);
    }
  };
  return Reflect.set(owner, method, numbered);
}

/**
 * @param {Instrumentation & {instrumentationV4_V5?: Plugin}} instrumentation
 * @param {Library} library
 * @param {Ledger} ledger
 */
function hookNodeRedis(instrumentation, library, ledger) {
  const plugin = instrumentation.instrumentationV4_V5;
  const traceCommand = plugin?._traceClientCommand;
  if (!plugin || !traceCommand) {
    throw new TypeError(`instrumentRedis: this version of ${instrumentation.instrumentationName} is not supported`);
  }

  // Creating a client opens no connection.
  const client = library.RedisClient?.prototype ?? library.createClient();
  const numbersBatches = hookBatches(client, "_executeMulti", ledger) && hookBatches(client, "_executePipeline", ledger);

  plugin._traceClientCommand = (send, sender, sendArgs, words) => {
    /** @type {Tracer} */
    const tracer = {
      startSpan(name, options) {
        const entry = { words };
        const span = ledger.startSpan(plugin.tracer, entry, name, options);
        if (numbersBatches && "exec" in sender && "addCommand" in sender) queued.set(words, { entry, span });
        else ledger.begin(entry);
        contained(() => annotate(span, sender, words));
        return span;
      },
    };
    return traceCommand.call(Object.create(plugin, { tracer: { value: tracer } }), send, sender, sendArgs, words);
  };

  const config = /** @type {{responseHook?: ResponseHook}} */ (instrumentation.getConfig());
  instrumentation.setConfig({
    ...config,
    // A write without a span would make later reads look wrong.
    requireParentSpan: false,
    /** @type {ResponseHook} */
    responseHook(span, name, args, reply) {
      recordReply(span, name, args, reply);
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
}

module.exports = { hookNodeRedis };
