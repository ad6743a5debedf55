// The statements and transactions of postgres.js 3 and 4.
//
// A query is a promise that starts when it is awaited. Its text and its connection are known only once it has been sent,
// so its span is made when the driver settles it.

"use strict";

const { Observer } = require("../observer.js");
const { guard } = require("./output.js");
const { callSite } = require("./project.js");
const { OUTSIDE } = require("./savepoints.js");
const { rememberAwaiter, scopes, wrap } = require("./scope.js");
const { failStatement, startStatement } = require("./statement.js");
const { now } = require("./trace.js");
const { explainProtocol } = require("./unrecorded.js");

/** @import { Foreign, Scope } from "./scope.js" */
/** @typedef {{scope: Scope | undefined, startTime: string, isSettled?: boolean, resolve?: unknown}} Run */
/** @typedef {{text: string, values?: unknown, result?: Foreign, error?: Foreign}} Outcome */

const BEGIN = /^(?:BEGIN|START)/;
const END = /^(?:COMMIT|ROLLBACK|PREPARE TRANSACTION)/;
const STAYS_OPEN = /\brollback\s+(?:\w+\s+)?to\b|\band\s+chain\b/i;

/** The driver hides the server's messages, so they are derived from its results. */
class Session {
  #observer = new Observer();
  isInTransaction = false;

  /**
   * @param {number} pid The server's process.
   * @param {Foreign} options The driver's, which only version 4 shows.
   */
  constructor(pid, options) {
    this.pid = pid;
    this.server = { database: options?.database, host: options?.host?.[0], port: options?.port?.[0] };
  }

  /**
   * @param {Run} run
   * @param {Outcome} outcome
   */
  complete({ scope, startTime }, { text, values, result, error }) {
    const span = scope && startStatement(scope, { system: "postgresql", server: this.server, text, values });

    // A script has a list of results.
    for (const part of Array.isArray(result) && !("command" in result) ? result : [result]) {
      if (!part?.command) continue;
      this.#observer.commandComplete(`${part.command} ${part.count ?? ""}`.trim());
      if (BEGIN.test(part.command)) this.isInTransaction = true;
      if (END.test(part.command) && !STAYS_OPEN.test(text)) this.isInTransaction = false;
    }
    if (error && /^\s*commit\b/i.test(text)) this.isInTransaction = false;
    this.#observer.readyForQuery(this.isInTransaction ? "T" : "I", { span: span ?? OUTSIDE, text });
    if (!span) return;

    span.startTime = startTime;
    span.markAsNew();
    if (error) failStatement(span, error, error.severity ? error.code : undefined);
    else span.end();
  }
}

/** @type {WeakMap<object, Run>} */
const runs = new WeakMap();
/** @type {WeakMap<object, Session>} */
const sessions = new WeakMap();

/** @param {Foreign} Query */
function hookQuery({ prototype }) {
  rememberAwaiter(prototype);
  wrap(prototype, "handle", (proceed, query) => {
    guard("recording a statement of postgres.js", () => follow(query));
    return proceed();
  });
}

/** @param {Foreign} query */
function follow(query) {
  explainProtocol("PostgreSQL");
  // The driver's own queries set up a connection, for whichever request comes first. They bypass the pool's handler.
  if (query.handler.name === "execute" || query.handler.length === 0 || query.onlyDescribe) return;

  const scope = scopes.getStore();
  const run = runs.get(query) ?? { scope: scope && { trace: scope.trace, site: scope.site ?? callSite() }, startTime: now() };
  runs.set(query, run);

  // A cursor of version 3 replaces both methods for each batch of rows.
  if (query.resolve === run.resolve) return;
  for (const method of ["resolve", "reject"]) {
    wrap(query, method, (proceed, _, [value]) => {
      guard("recording a result of postgres.js", () => settle(query, run, method === "resolve" ? { result: value } : { error: value }));
      return proceed();
    });
  }
  run.resolve = query.resolve;
}

/**
 * @param {Foreign} query
 * @param {Run} run
 * @param {{result?: Foreign, error?: Foreign}} ending
 */
function settle(query, run, { result, error }) {
  // A query that was never sent has no backend.
  const backend = query.state ?? query.parts?.[0]?.state;
  if (run.isSettled || !backend) return;
  run.isSettled = true;

  // Version 3 keeps the object when it reconnects.
  let session = sessions.get(backend);
  if (!session || session.pid !== backend.pid) session = new Session(backend.pid, query.handler.options);
  sessions.set(backend, session);

  if (!query.parts) return session.complete(run, { ...sent(query), result, error });

  /** @type {Outcome[]} */
  const batch = query.parts.slice(0, error ? error.index + 1 : undefined).map((/** @type {Foreign} */ part, /** @type {number} */ index) => {
    return { ...sent(part), result: result?.[index], error: error?.index === index ? error : undefined };
  });
  // The server runs a batch in one implicit transaction.
  const outcomes = session.isInTransaction ? batch : [implied("BEGIN"), ...batch, implied(error ? "ROLLBACK" : "COMMIT")];
  for (const outcome of outcomes) session.complete({ ...run, startTime: now() }, outcome);
}

/** @param {Foreign} query */
function sent(query) {
  // In version 4, `parameters` would build the query, which may be what has failed.
  if ("built" in query) return { text: query.built?.text ?? query.wire?.statement?.text ?? query.strings.join("?"), values: query.built?.values };
  return { text: query.string ?? query.strings.join("?"), values: query.parameters };
}

/** @param {string} command */
function implied(command) {
  return { text: command, result: { command } };
}

module.exports = { hookQuery };
