// Adds transactions, counts of rows and returned ids to the spans of OpenTelemetry's instrumentation for pg.
//
// The instrumentation's request hook announces a span just before pg queues the query. This file pairs the two, and
// observer.js listens to the server's responses. No argument, callback, promise or result is touched.

"use strict";

const { observe } = require("./observer.js");

/** @import { Statement } from "./observer.js" */
/** @import { Instrumentation } from "./types.js" */

/**
 * The private parts of a pg.Client that are used. Older versions of pg 8 have the names without an underscore.
 * @typedef {object} Client
 * @property {import("node:events").EventEmitter} connection
 * @property {{text?: unknown}[]} [_queryQueue]
 * @property {{text?: unknown}[]} queryQueue
 * @property {object | null} [_activeQuery]
 * @property {object | null} activeQuery
 * @property {(this: Client) => void} _pulseQueryQueue
 */

const INSTRUMENTATION = "@opentelemetry/instrumentation-pg";

/** The instrumentations, prototypes and clients that have their hooks. */
const hooked = new WeakSet();

/** @type {WeakMap<object, Statement>} */
const statementOfQuery = new WeakMap();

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
  const pulse = prototype._pulseQueryQueue;

  prototype._pulseQueryQueue = function () {
    // The client of pg-native has no connection that emits the server's messages.
    if (this.connection && !hooked.has(this)) {
      hooked.add(this);
      observe(this.connection, () => activeStatement(this));
    }
    pairNewestQuery(this);
    return pulse.call(this);
  };
}

/** @param {Client} client */
function pairNewestQuery(client) {
  const query = (client._queryQueue ?? client.queryQueue)?.at(-1);
  if (!announced || typeof query?.text !== "string" || statementOfQuery.has(query)) return;

  // The instrumentation may queue a statement of its own first, and may put a comment before the last semicolon.
  if (query.text.startsWith(announced.text.split(";", 1)[0].trimEnd())) {
    statementOfQuery.set(query, announced);
    announced = undefined;
  }
}

/** @param {Client} client */
function activeStatement(client) {
  const query = "_activeQuery" in client ? client._activeQuery : client.activeQuery;
  return query ? statementOfQuery.get(query) : undefined;
}

module.exports = { instrumentDatabases };
