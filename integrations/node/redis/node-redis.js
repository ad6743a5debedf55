// Adds commands and results to the spans of OpenTelemetry's instrumentation for node-redis.
//
// The instrumentation's hooks never see the client, and so can't tell one database from another. This file therefore wraps
// the private method that starts the span of a command.

"use strict";

const { randomUUID } = require("node:crypto");
const { Clusters, recordService } = require("./addresses.js");
const { recordCommand, recordReply } = require("./encoding.js");
const { contained } = require("./ledger.js");

/** @import { ResponseHook, Span } from "./encoding.js" */
/** @import { Entry, Ledger, Tracer } from "./ledger.js" */
/** @import { Instrumentation } from "../types.js" */
/** @typedef {Record<string | symbol, {database?: number, [SERVICE]?: string} | undefined>} Sender A client, or a transaction of one. */
/** @typedef {{host: string, port: number, client?: {options?: object}}} ClusterNode */
/** @typedef {{masters: ClusterNode[], replicas: ClusterNode[]}} Cluster */
/** @typedef {{name: string, nodeClientOptions?: object}} SentinelOptions */
/**
 * @typedef {object} Library
 * @property {{prototype: object}} [RedisClient]
 * @property {() => object} createClient
 * @property {(options: object) => object} [createCluster]
 * @property {(options: object) => object} [createSentinel]
 */
/**
 * @typedef {object} Plugin
 * @property {Tracer} tracer
 * @property {(send: unknown, sender: Sender, sendArgs: unknown, words: unknown[]) => unknown} _traceClientCommand
 */

const TRANSACTION_OPTIONS = "opentelemetry.instrumentation.redis.multi_command_options";

/** Among the options of a client that Sentinel has created: the name of its service. */
const SERVICE = Symbol("causet.redis.service");

const clusters = new Clusters((/** @type {Cluster} */ { masters, replicas }) =>
  [...masters, ...replicas].map(({ host, port, client }, index) => ({
    host,
    port,
    isPrimary: index < masters.length,
    options: client?.options,
  })),
);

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
 * @param {object | undefined} object
 * @param {string} method
 * @returns {object | undefined} The object or the prototype that has the method.
 */
function ownerOf(object, method) {
  return !object || Object.hasOwn(object, method) ? object : ownerOf(Object.getPrototypeOf(object) ?? undefined, method);
}

/**
 * Lets the clients of nodes be traced to their cluster or service. Not all versions export the classes, but creating an instance
 * opens no connection.
 *
 * @param {Library} library
 */
function hookServices(library) {
  const cluster = ownerOf(library.createCluster?.({ rootNodes: [] }), "connect");
  if (cluster) clusters.watch(cluster);

  const sentinel = ownerOf(library.createSentinel?.({ name: "causet", sentinelRootNodes: [] }).constructor, "factory");
  if (!sentinel) return;
  const factory = Reflect.get(sentinel, "factory");
  Reflect.set(sentinel, "factory", (/** @type {unknown} */ config) => {
    const create = factory.call(sentinel, config);
    return (/** @type {SentinelOptions} */ options) =>
      create({ ...options, nodeClientOptions: { ...options.nodeClientOptions, [SERVICE]: options.name } });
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
  const owner = ownerOf(client, method);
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
  contained(() => hookServices(library));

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
  if (!options) return;
  span.setAttribute("db.namespace", String(options.database ?? 0));

  const service = options[SERVICE];
  if (service) recordService(span, service);
  else clusters.record(span, name, options);
}

module.exports = { hookNodeRedis };
