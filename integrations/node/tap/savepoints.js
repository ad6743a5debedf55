// Requests inside a transaction of their test, which rolls it back to clean up. They are recorded as they would run alone:
//
//     sent       SELECT        SAVEPOINT a   UPDATE   RELEASE a
//     recorded   SELECT        BEGIN         UPDATE   COMMIT
//                autocommit    └──── one transaction ────┘

"use strict";

const { newTransaction } = require("../observer.js");
const { now } = require("./trace.js");

/** @import { Span, Trace } from "./trace.js" */

/**
 * @typedef {object} Nested The transaction of a request, inside that of its test.
 * @property {string} id
 * @property {string[]} savepoints The outermost comes first. Names can repeat.
 */

const SAVEPOINT = /^\s*(savepoint|release|rollback(?=\s+(?:\w+\s+)?to\b))\s+(?:(?:\w+\s+)?to\s+)?(?:savepoint\s+)?([^;]+);?\s*$/i;
const BEGIN = /^\s*(?:begin|start\s+transaction)\b/i;

/** @type {Map<unknown, bigint>} When each transaction was first seen outside of requests. */
const outsideSince = new Map();
/** @type {WeakMap<Trace, Map<unknown, Nested>>} By the id of the test's transaction. */
const nestedOfTrace = new WeakMap();

/** Takes the place of the span for a statement outside of requests. */
const OUTSIDE = {
  isRecording: () => true,

  /** @type {(key: string, value: unknown) => void} */
  setAttribute(key, value) {
    if (key === "causet.db.transaction" && value !== "autocommit" && !outsideSince.has(value)) outsideSince.set(value, BigInt(now()));
  },
};

/** @param {Span} span A statement that is about to end. */
function hideTransactionOfTest(span) {
  const { trace, attributes } = span;
  const outer = attributes["causet.db.transaction"];
  const since = outsideSince.get(outer);
  if (since === undefined || since > BigInt(trace.root.startTime)) return;

  trace.root.setAttribute("causet.in_test_transaction", true);
  const open = nestedOfTrace.get(trace) ?? new Map();
  nestedOfTrace.set(trace, open);

  const text = span.hasFailed ? "" : String(attributes["db.query.text"]);
  const [, verb, name] = SAVEPOINT.exec(text)?.map((part) => part.trim().toLowerCase()) ?? [];
  // PostgreSQL only warns of a second BEGIN. No savepoint has an empty name, so none ends that transaction.
  if (!open.has(outer) && (verb === "savepoint" || BEGIN.test(text))) open.set(outer, { ...newTransaction(), savepoints: verb ? [] : [""] });

  const nested = open.get(outer);
  span.setAttribute("causet.db.transaction", nested?.id ?? "autocommit");
  if (!nested) span.setAttribute("causet.db.isolation", undefined);

  const meaning = nested && verb && applySavepoint(nested, verb, name);
  if (!meaning) return;
  span.name = meaning;
  span.setAttribute("db.query.text", meaning);
  if (meaning !== "BEGIN") open.delete(outer);
}

/**
 * @param {Nested} nested
 * @param {string} verb
 * @param {string} name
 * @returns {string | undefined} The statement that this stands for, if it concerns the outermost savepoint.
 */
function applySavepoint({ savepoints }, verb, name) {
  if (verb === "savepoint") return savepoints.push(name) === 1 ? "BEGIN" : undefined;

  const depth = savepoints.lastIndexOf(name);
  if (depth === 0) return verb === "release" ? "COMMIT" : "ROLLBACK";
  if (depth > 0) savepoints.length = verb === "release" ? depth : depth + 1;
  return undefined;
}

module.exports = { OUTSIDE, hideTransactionOfTest };
