// The statements and transactions of mysql2.
//
// Every API of the driver ends in a command that is added to a connection. Its tracing channels are not used: with a
// subscriber, mysql2 listens to "error" events, and so hides errors that the application does not handle.

"use strict";

const { newTransaction } = require("../observer.js");
const { guard } = require("./output.js");
const { OUTSIDE } = require("./savepoints.js");
const { detach, rememberCaller, scopes, wrap } = require("./scope.js");
const { bounded, failStatement, startStatement } = require("./statement.js");
const { explainProtocol } = require("./unrecorded.js");

/** @import { Foreign } from "./scope.js" */
/** @import { Span } from "./trace.js" */

/**
 * @typedef {object} Outcome
 * @property {number} [status] The server's flags. The driver reports them only for statements without a result set.
 * @property {Foreign} [error]
 */

const STATUS_IN_TRANSACTION = 1;
const STATUS_AUTOCOMMIT = 2;
const ER_LOCK_DEADLOCK = 1213;

const LEADING_COMMENTS = /^(?:\s*\/\*.*?\*\/)*\s*/s;
const BEGIN = /^(?:begin(?!\s+not\b)|start\s+transaction)\b/i;
const END = /^(commit|rollback)\b(?!(?:\s+work)?\s+to\b)/i;
const ISOLATION = /^set\s+(session\s+)?transaction\b[\w\s,]*?\bisolation\s+level\s+(serializable|repeatable\s+read|read\s+\w+)/i;
// Comments and other quotes are matched too, since an apostrophe in them starts no literal.
const LITERAL = /\/\*.*?\*\/|(?:--\s|#)[^\n]*|`[^`]*`|"[^"\\]*(?:\\.[^"\\]*)*"|(?:\bX)?'([^'\\]*(?:\\.[^'\\]*)*)'/gs;

/** The transactions of one connection. */
class Session {
  /** @type {import("../observer.js").Transaction | undefined} */
  #transaction;
  /** @type {string | undefined} */
  #sessionIsolation;
  /** @type {string | undefined} */
  #nextIsolation;
  #autocommits = true;

  /**
   * @param {string} text
   * @param {Outcome} outcome
   * @param {Span | undefined} span
   */
  complete(text, { status, error }, span) {
    const executed = error ? "" : text.replace(LEADING_COMMENTS, "");
    const end = error?.errno === ER_LOCK_DEADLOCK ? "rollback" : END.exec(executed)?.[1].toLowerCase();
    let isOpen = !end && (this.#transaction !== undefined || !this.#autocommits);
    if (status !== undefined) {
      isOpen = (status & STATUS_IN_TRANSACTION) !== 0;
      this.#autocommits = (status & STATUS_AUTOCOMMIT) !== 0;
    }

    // BEGIN commits a transaction that is still open.
    if (isOpen && (!this.#transaction || BEGIN.test(executed))) this.#begin(this.#nextIsolation ?? this.#sessionIsolation);
    if (!span && this.#transaction && BEGIN.test(executed)) OUTSIDE.setAttribute("causet.db.transaction", this.#transaction.id);
    span?.setAttribute("causet.db.transaction", this.#transaction?.id ?? "autocommit");
    span?.setAttribute("causet.db.isolation", this.#transaction?.isolation);
    if (this.#transaction && end === "rollback") span?.setAttribute("causet.db.rolled_back", true);

    // A transaction is open after COMMIT AND CHAIN.
    if (isOpen && end) this.#begin(this.#transaction?.isolation);
    if (!isOpen) this.#transaction = undefined;
    this.#noteIsolation(executed);
  }

  /** @param {string | undefined} isolation */
  #begin(isolation) {
    this.#transaction = { ...newTransaction(), isolation };
  }

  /** @param {string} text */
  #noteIsolation(text) {
    const match = ISOLATION.exec(text);
    const level = match?.[2].toLowerCase().replace(/\s+/, " ");
    if (match?.[1]) this.#sessionIsolation = level;
    // Other SET statements start no transaction, and so do not use up the level.
    if (match || !/^set\b/i.test(text)) this.#nextIsolation = level;
  }
}

/** @type {WeakMap<object, Session>} */
const sessions = new WeakMap();

/** @param {Foreign} Connection */
function hookConnection({ prototype }) {
  // Newer versions have the methods in a base class, which gets the hooks instead.
  if (prototype.addCommand && !Object.hasOwn(prototype, "addCommand")) return;

  detach(prototype, "connect");
  detach(prototype, "handlePacket");
  wrap(prototype, "addCommand", (proceed, connection, [command]) => {
    guard("recording a statement of mysql2", () => follow(command, connection));
    return proceed();
  });
}

/** @param {Foreign} Pool */
function hookPool({ prototype }) {
  if (prototype.getConnection && !Object.hasOwn(prototype, "getConnection")) return;

  detach(prototype, "getConnection");
  rememberCaller(prototype, "query");
  rememberCaller(prototype, "execute");
}

/**
 * `query` puts its values into the text, where they can also be names and assignments. So that text is what is recorded.
 * @param {string} text
 */
function boundLiterals(text) {
  return text.replace(LITERAL, (token, content = "") => {
    const short = bounded(content);
    return short === content ? token : `'${short}'`;
  });
}

/**
 * @param {Foreign} command
 * @param {Foreign} connection
 */
function follow(command, connection) {
  explainProtocol("MySQL");
  const scope = scopes.getStore();
  const callbackScope = scope && { trace: scope.trace };
  wrap(command, "execute", (proceed) => scopes.run(callbackScope, proceed));
  if (command.onResult) wrap(command, "onResult", (proceed) => scopes.run(callbackScope, proceed));

  const kind = command.constructor.name;
  if (kind === "ChangeUser" || kind === "ResetConnection") sessions.delete(connection);
  const text = command.sql ?? command.query ?? command.statement?.query;
  if (typeof text !== "string") return;

  const session = sessions.get(connection) ?? new Session();
  sessions.set(connection, session);
  const server = connection.config;
  const span = scope && startStatement(scope, { system: "mysql", server, text: boundLiterals(text), values: command.parameters });

  onCompletion(command, (outcome, rows) => {
    // `execute` adds two commands. If Prepare fails, the driver skips Execute; otherwise only Execute is the statement.
    if (kind === "Prepare" && !outcome.error) return;
    if (kind === "Execute" && !command.statement) return;

    session.complete(text, outcome, span);
    if (!span) return;

    const { error } = outcome;
    if (error) return failStatement(span, error, error.errno > 0 ? String(error.errno) : undefined);
    span.setAttribute("db.response.returned_rows", rows);
    span.end();
  });
}

/**
 * Calls the listener once, before the application learns that the command has ended.
 * @param {Foreign} command
 * @param {(outcome: Outcome, rows: number | undefined) => void} listener
 */
function onCompletion(command, listener) {
  let isComplete = false;
  let streamedRows = 0;

  /** @param {unknown} [error] */
  function complete(error) {
    if (isComplete) return;
    isComplete = true;

    guard("recording a result of mysql2", () => {
      // Each statement of the text has an array of rows, or a header with counts.
      const results = command._rows ?? [];
      const last = results.at(-1);
      const rows = Array.isArray(last) ? last.length || streamedRows : Number(last?.affectedRows ?? 0);
      listener({ status: last?.serverStatus, error }, results.length === 1 ? rows : undefined);
    });
  }

  wrap(command, "emit", (proceed, _, [event, value]) => {
    if (event === "result") streamedRows += 1;
    if (event === "error") complete(value);
    if (event === "end") complete();
    return proceed();
  });
  if (command.onResult) {
    wrap(command, "onResult", (proceed, _, [error]) => {
      complete(error);
      return proceed();
    });
  }
}

module.exports = { hookConnection, hookPool };
