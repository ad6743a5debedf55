// The statements and transactions of better-sqlite3 and node:sqlite. Both are synchronous, and have the same methods.

"use strict";

const { newTransaction } = require("../observer.js");
const { guard } = require("./output.js");
const { OUTSIDE } = require("./savepoints.js");
const { scopes, wrap } = require("./scope.js");
const { failStatement, startStatement } = require("./statement.js");

/** @import { Foreign } from "./scope.js" */
/** @typedef {{database: Foreign, text: string, values: unknown[]}} Call */

const METHODS = ["run", "get", "all", "iterate"];
const CONTROL = /(?:^|;)\s*(begin|commit|end|rollback)\b(?!(?:\s+transaction)?\s+to\b)/gi;

/** @type {WeakMap<object, Call>} */
const prepared = new WeakMap();
/** @type {WeakMap<object, string>} The id of each database's open transaction. */
const transactions = new WeakMap();

/**
 * @param {Foreign} Database
 * @param {Foreign} Statement
 */
function hookClasses(Database, Statement) {
  wrap(Database.prototype, "exec", (proceed, database, [text]) => {
    return typeof text === "string" ? record(proceed, "exec", { database, text, values: [] }) : proceed();
  });
  wrap(Database.prototype, "prepare", (proceed, database, [text]) => {
    const statement = proceed();
    prepared.set(statement, { database, text, values: [] });
    return statement;
  });

  for (const method of METHODS.filter((name) => name in Statement.prototype)) {
    wrap(Statement.prototype, method, (proceed, statement, values) => {
      const call = prepared.get(statement);
      return call ? record(proceed, method, values.length > 0 ? { ...call, values } : call) : proceed();
    });
  }
}

/**
 * The native classes also run the statements of `transaction()`, and are the same in every sandbox and bundle.
 * @param {Foreign} addon
 */
function hookBetterSqlite({ Database, Statement }) {
  hookClasses(Database, Statement);
  wrap(Statement.prototype, "bind", (proceed, statement, values) => {
    const result = proceed();
    const call = prepared.get(statement);
    if (call) call.values = values;
    return result;
  });
}

/** An `import` of a built-in module can't be seen, so every process loads this one. */
function hookNodeSqlite() {
  const sqlite = loadWithoutWarning("node:sqlite");
  if (!sqlite) return;

  hookClasses(sqlite.DatabaseSync, sqlite.StatementSync);
  if (!sqlite.DatabaseSync.prototype.createTagStore) return;

  wrap(sqlite.DatabaseSync.prototype, "createTagStore", (create, database) => {
    const store = create();
    for (const method of METHODS) {
      wrap(store, method, (proceed, _, [strings, ...values]) => {
        return Array.isArray(strings) ? record(proceed, method, { database, text: strings.join("?"), values }) : proceed();
      });
    }
    return store;
  });
}

/**
 * @param {string} name An experimental module, which this version of Node.js may lack.
 * @returns {Foreign}
 */
function loadWithoutWarning(name) {
  const { emitWarning } = process;
  try {
    process.emitWarning = () => {};
    return require(name);
  } catch {
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}

/**
 * @param {() => unknown} proceed
 * @param {string} method
 * @param {Call} call
 */
function record(proceed, method, call) {
  const span = guard("recording a statement of SQLite", () => start(call));

  let result;
  try {
    result = proceed();
  } catch (/** @type {Foreign} */ error) {
    guard("recording an error of SQLite", () => {
      followTransaction({ ...call, text: "" }, span ?? OUTSIDE);
      if (span) failStatement(span, error, error?.errcode?.toString() ?? /^SQLITE_\w+/.exec(error?.code)?.[0]);
    });
    throw error;
  }

  guard("recording a result of SQLite", () => {
    followTransaction(call, span ?? OUTSIDE);
    span?.setAttribute("db.response.returned_rows", countRows(method, span.name, result));
    span?.end();
  });
  return result;
}

/** @param {Call} call */
function start({ text, values }) {
  const scope = scopes.getStore();
  if (!scope) return undefined;

  const span = startStatement(scope, { system: "sqlite", server: {}, text, values: values.flat() });
  span.markAsNew();
  span.setAttribute("causet.db.lock", scope.lock);
  return span;
}

/**
 * @param {Call} call
 * @param {Pick<import("./trace.js").Span, "setAttribute">} span
 */
function followTransaction({ database, text }, span) {
  // A closed database of node:sqlite throws when it is asked for its transaction. Before Node.js 22.16, it can't be asked.
  let isOpen = database?.isOpen === false ? false : (database?.inTransaction ?? database?.isTransaction);
  if (isOpen === undefined) {
    const last = [...text.matchAll(CONTROL)].at(-1);
    isOpen = last ? last[1].toLowerCase() === "begin" : transactions.has(database);
  }

  if (isOpen && !transactions.has(database)) transactions.set(database, newTransaction().id);
  span.setAttribute("causet.db.transaction", transactions.get(database) ?? "autocommit");
  if (!isOpen) transactions.delete(database);
}

/**
 * @param {string} method
 * @param {string} operation
 * @param {Foreign} result
 */
function countRows(method, operation, result) {
  if (method === "all") return operation === "SELECT" || result.length > 0 ? result.length : undefined;
  if (method === "get" && operation === "SELECT") return result === undefined ? 0 : 1;
  // After other statements, `changes` is still the count of the last write.
  return method === "run" && ["INSERT", "UPDATE", "DELETE", "REPLACE"].includes(operation) ? Number(result.changes) : undefined;
}

module.exports = { hookBetterSqlite, hookNodeSqlite };
