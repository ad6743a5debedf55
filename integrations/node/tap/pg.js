// The statements of pg. observer.js adds their transactions and rows.

"use strict";

const { observeClients } = require("../observer.js");
const { guard, lose } = require("./output.js");
const { OUTSIDE } = require("./savepoints.js");
const { detach, rememberCaller, scopes, wrap } = require("./scope.js");
const { failStatement, startStatement } = require("./statement.js");
const { explainProtocol } = require("./unrecorded.js");

/** @import { Foreign } from "./scope.js" */

/** The methods from which cursors and streams call the application before the statement has ended. */
const STREAMING_HANDLERS = ["handleDataRow", "handlePortalSuspended", "handleCommandComplete"];

/** @param {Foreign} Client */
function hookClient({ prototype }) {
  if (!prototype._pulseQueryQueue) return lose("this version of pg is not supported");

  wrap(prototype, "connect", (proceed) => {
    explainProtocol("PostgreSQL");
    return proceed();
  });
  detach(prototype, "connect");
  observeClients(prototype, (query, client) => guard("recording a statement of pg", () => follow(query, client)));
}

/** @param {Foreign} Client */
function hookNativeClient({ prototype }) {
  wrap(prototype, "query", (proceed) => {
    if (scopes.getStore()) lose("pg-native is not supported");
    return proceed();
  });
}

/** @param {Foreign} Pool */
function hookPool({ prototype }) {
  detach(prototype, "connect");
  rememberCaller(prototype, "query");
}

/**
 * @param {Foreign} query
 * @param {Foreign} client
 * @returns {import("../observer.js").Statement}
 */
function follow(query, client) {
  // pg-query-stream wraps a cursor, and a prepared statement can be run by its name alone.
  const source = query.cursor ?? query;
  const text = String(source.text ?? client.connection.parsedStatements?.[source.name] ?? "");
  const scope = scopes.getStore();
  if (!scope) return { span: OUTSIDE, text };

  const span = startStatement(scope, { system: "postgresql", server: client, text, values: source.values });
  const callbackScope = { trace: scope.trace };

  wrap(query, "handleReadyForQuery", (proceed) => {
    span.end();
    return scopes.run(callbackScope, proceed);
  });
  wrap(query, "handleError", (proceed, _, [error]) => {
    failStatement(span, error, error?.severity ? error.code : undefined);
    return scopes.run(callbackScope, proceed);
  });
  if (!query.callback) {
    for (const name of STREAMING_HANDLERS) {
      if (query[name]) wrap(query, name, (proceed) => scopes.run(callbackScope, proceed));
    }
  }
  return { span, text };
}

module.exports = { hookClient, hookNativeClient, hookPool };
