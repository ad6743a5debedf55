// Adds commands and results to the spans of OpenTelemetry's instrumentation for ioredis.
//
// The instrumentation ends the span of a command in a transaction at the reply QUEUED, before the command has run. Here
// that span stays open until EXEC has replied, as it does with node-redis.

"use strict";

const { randomUUID } = require("node:crypto");
const { Clusters, recordService } = require("./addresses.js");
const { isQueued, recordCommand, recordReply } = require("./encoding.js");
const { contained } = require("./ledger.js");

/** @import { ResponseHook, Span } from "./encoding.js" */
/** @import { Ledger, Tracer } from "./ledger.js" */
/** @import { Instrumentation } from "../types.js" */
/** @typedef {{condition?: {select: number}, options: {db?: number, name?: string, sentinels?: unknown, stringNumbers?: boolean}, sendCommand: Function}} Client */
/** @typedef {{nodes: () => {options: {host?: string, port?: number, readOnly?: boolean}}[]}} Cluster */
/** @typedef {(span: Span, request: {cmdName: string, cmdArgs: unknown[]}) => void} RequestHook */
/** @typedef {{requireParentSpan?: boolean, requestHook?: RequestHook, responseHook?: ResponseHook}} Config */
/** @typedef {{span: Span, name: string, end: () => void}} QueuedSpan */

/**
 * The client of each command. The hooks know a command only by its array of arguments.
 *
 * @type {WeakMap<unknown[], Client>}
 */
const clients = new WeakMap();

/**
 * The commands of each open transaction, in order. One that had to wait for the connection has two spans.
 *
 * @type {WeakMap<Client, Map<unknown[], QueuedSpan[]>>}
 */
const transactions = new WeakMap();

/**
 * The commands that have an open span. A client sends a command again once it has connected.
 *
 * @type {WeakSet<unknown[]>}
 */
const traced = new WeakSet();

const clusters = new Clusters((/** @type {Cluster} */ cluster) =>
  cluster.nodes().map(({ options }) => ({ host: options.host, port: options.port, isPrimary: !options.readOnly, options })),
);

/** @type {{name?: string, args?: unknown[]} | undefined} The command whose span starts next. */
let announced;

/**
 * @param {Tracer} tracer
 * @param {Ledger} ledger
 * @param {string} name
 * @param {object} [options]
 */
function startSpan(tracer, ledger, name, options) {
  const args = announced?.name === name ? announced.args : undefined;
  announced = undefined;
  if (!args) return tracer.startSpan(name, options);

  if (traced.has(args)) {
    // The first span records the effect, which must count only once.
    const repetition = tracer.startSpan(name, options);
    repetition.setAttribute("causet.op.status", "fail");
    return repetition;
  }

  const entry = { words: [name, ...args] };
  const span = ledger.startSpan(tracer, entry, name, options);
  ledger.begin(entry);
  traced.add(args);

  const end = span.end.bind(span);
  span.end = (time) => {
    traced.delete(args);
    end(time);
  };
  return span;
}

/**
 * @param {Instrumentation} instrumentation
 * @param {Client} prototype
 * @param {object | undefined} clusterPrototype
 * @param {Ledger} ledger
 */
function hookIoredis(instrumentation, prototype, clusterPrototype, ledger) {
  if (clusterPrototype) clusters.watch(clusterPrototype);

  const stockTracer = () => Reflect.get(Object.getPrototypeOf(instrumentation), "tracer", instrumentation);
  /** @type {Tracer} */
  const tracer = { startSpan: (name, options) => startSpan(stockTracer(), ledger, name, options) };
  Object.defineProperty(instrumentation, "tracer", { value: tracer, configurable: true });

  const config = /** @type {Config} */ (instrumentation.getConfig());
  const { sendCommand } = prototype;

  /** @type {(this: Client, command?: {name?: string, args?: unknown[]}, ...rest: unknown[]) => unknown} */
  prototype.sendCommand = function (command, ...rest) {
    if (command?.args) clients.set(command.args, this);

    // A write without a span would make later reads look wrong. But the handshake probes for features, which fails
    // harmlessly on older servers, so there the application's choice stays.
    const current = /** @type {Config} */ (instrumentation.getConfig());
    current.requireParentSpan = config.requireParentSpan && /^(client|hello)$/i.test(command?.name ?? "");
    announced = command;
    return sendCommand.call(this, command, ...rest);
  };

  instrumentation.setConfig({
    ...config,
    /** @type {RequestHook} */
    requestHook(span, request) {
      onRequest(span, request);
      config.requestHook?.(span, request);
    },
    /** @type {ResponseHook} */
    responseHook(span, name, args, reply) {
      onResponse(span, name.toUpperCase(), args, reply);
      config.responseHook?.(span, name, args, reply);
    },
  });
}

/** @type {RequestHook} */
function onRequest(span, { cmdName, cmdArgs }) {
  recordCommand(span, cmdName, cmdArgs);
  const client = clients.get(cmdArgs);
  if (!client) return;
  span.setAttribute("db.namespace", String(client.condition?.select ?? client.options.db ?? 0));
  if (client.options.sentinels && client.options.name) recordService(span, client.options.name);
  else contained(() => clusters.record(span, cmdName, client.options));

  // No hook is called for an error.
  if (cmdName.toUpperCase() === "EXEC") {
    const end = span.end.bind(span);
    span.end = (time) => {
      endTransaction(client, undefined);
      end(time);
    };
  }
}

/**
 * Undoes the option `stringNumbers`. The hook gets a reply before it is decoded, so stored text is still a buffer.
 *
 * @param {unknown} reply
 * @returns {unknown}
 */
function withNumbers(reply) {
  if (Array.isArray(reply)) return reply.map(withNumbers);
  return typeof reply === "string" && /^-?\d+$/.test(reply) ? Number(reply) : reply;
}

/** @type {ResponseHook} */
function onResponse(span, name, args, received) {
  const client = clients.get(args);
  const reply = client?.options.stringNumbers ? withNumbers(received) : received;
  const queued = client && transactions.get(client);
  if (queued && isQueued(reply)) {
    queued.set(args, [...(queued.get(args) ?? []), { span, name, end: span.end.bind(span) }]);
    span.end = () => {};
    return;
  }

  recordReply(span, name, args, reply);
  if (!client) return;

  if (name === "EXEC") endTransaction(client, reply);
  else endTransaction(client, name === "DISCARD" ? null : undefined);
  if (name === "MULTI") transactions.set(client, new Map());
}

/**
 * @param {Client} client
 * @param {unknown} replies `null` if the transaction was aborted, and `undefined` if its outcome is unknown.
 */
function endTransaction(client, replies) {
  const commands = [...(transactions.get(client) ?? [])];
  transactions.delete(client);
  const isCommitted = Array.isArray(replies) && replies.length === commands.length;
  if (commands.length === 0) return;

  const transaction = randomUUID();
  for (const [index, [args, spans]] of commands.entries()) {
    for (const { span, name, end } of spans) {
      span.setAttribute("causet.redis.transaction", transaction);
      if (isCommitted && !(replies[index] instanceof Error)) recordReply(span, name, args, replies[index]);
      else span.setAttribute("causet.op.status", replies === null ? "fail" : "info");
      end();
    }
  }
}

module.exports = { hookIoredis };
