// Adds transactions, counts of rows and returned ids to the spans of OpenTelemetry's instrumentation for pg.
//
// The instrumentation's request hook announces a span just before pg queues the query. This file pairs the two, and
// observer.js listens to the server's responses. No argument, callback, promise or result is touched.

"use strict";

const { observeClients } = require("./observer.js");
const { instrumentRedis } = require("./redis/index.js");

/** @import { Client, Query, Statement } from "./observer.js" */
/** @import { Instrumentation } from "./types.js" */

const INSTRUMENTATION = "@opentelemetry/instrumentation-pg";

/** The instrumentations and prototypes that have their hooks. */
const hooked = new WeakSet();

/** @type {Statement | undefined} */
let announced;

/** @type {typeof import("./types.js").instrumentDatabases} */
function instrumentDatabases(instrumentations, pg) {
  const instrumentation = [instrumentations].flat(2).find((each) => each?.instrumentationName === INSTRUMENTATION);
  if (!instrumentation) {
    throw new TypeError(`instrumentDatabases: the first argument must include an instance of ${INSTRUMENTATION}`);
  }
  const prototype = /** @type {Client | undefined} */ (pg?.Client?.prototype);
  if (!prototype?._pulseQueryQueue) {
    throw new TypeError('instrumentDatabases: the second argument must be require("pg"), in version 8');
  }

  if (!hooked.has(instrumentation)) hookInstrumentation(instrumentation);
  if (!hooked.has(prototype)) hookQueue(prototype);
}

/** @param {Instrumentation} instrumentation */
function hookInstrumentation(instrumentation) {
  hooked.add(instrumentation);
  const config = /** @type {{requestHook?: Function}} */ (instrumentation.getConfig());

  instrumentation.setConfig({
    ...config,
    /** @type {(span: Statement["span"], request: {query: {text: string}}) => void} */
    requestHook(span, request) {
      announced = { span, text: request.query.text };
      config.requestHook?.(span, request);
    },
  });
}

/** @param {Client} prototype */
function hookQueue(prototype) {
  hooked.add(prototype);
  observeClients(prototype, takeAnnounced);
}

/** @param {Query} query */
function takeAnnounced(query) {
  const statement = announced;
  if (!statement || typeof query.text !== "string") return undefined;

  // The instrumentation may queue a statement of its own first, and may put a comment before the last semicolon.
  if (!query.text.startsWith(statement.text.split(";", 1)[0].trimEnd())) return undefined;
  announced = undefined;
  return statement;
}

module.exports = { instrumentDatabases, instrumentRedis };
