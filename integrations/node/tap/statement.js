// The span of an SQL statement, for any driver.

"use strict";

const { createHash } = require("node:crypto");
const { isDate } = require("node:util").types;
const { guard } = require("./output.js");
const { callSite } = require("./project.js");
const { hideTransactionOfTest } = require("./savepoints.js");
const { Span } = require("./trace.js");

/** @import { Foreign, Scope } from "./scope.js" */

const MAX_VALUE_LENGTH = 256;
const MAX_LIST_LENGTH = 4096;
const MAX_PARAMETERS = 1000;
/** Causet reads this as a value that is not known. */
const UNKNOWN = "?";

class StatementSpan extends Span {
  end() {
    if (this.isRecording()) guard("following a savepoint", () => hideTransactionOfTest(this));
    super.end();
  }
}

/** @param {string | NodeJS.ArrayBufferView} content */
function digest(content) {
  return `sha256:${createHash("sha256").update(content).digest("hex").slice(0, 32)}`;
}

/**
 * A long text becomes its digest, since truncation would make different values equal.
 * @param {string} text
 */
function bounded(text, maxLength = MAX_VALUE_LENGTH) {
  return text.length > maxLength ? digest(text) : text;
}

/**
 * @param {Foreign} value
 * @returns {string}
 */
function parameterText(value) {
  if (value === null || value === undefined) return "null";
  // Causet reads a quoted text as a string, where it would otherwise see null, a list or an unknown value.
  if (typeof value === "string") return bounded(/^(null$|\?$|["[])/.test(value) ? JSON.stringify(value) : value);
  if (typeof value !== "object") return bounded(String(value));

  try {
    if (isDate(value)) return value.toISOString();
    if (ArrayBuffer.isView(value)) return digest(/** @type {NodeJS.ArrayBufferView} */ (value));
    // A second call of the application's converter could have side effects.
    if (value.toPostgres) return UNKNOWN;
    const json = JSON.stringify(value, (_, item) => (typeof item === "bigint" ? String(item) : item));
    return bounded(json, Array.isArray(value) ? MAX_LIST_LENGTH : MAX_VALUE_LENGTH);
  } catch {
    // The value is cyclic or invalid, which is for the driver to report.
    return UNKNOWN;
  }
}

/**
 * @param {Scope} scope
 * @param {object} statement
 * @param {"postgresql" | "mysql" | "sqlite"} statement.system
 * @param {{database?: string, host?: string, port?: number}} statement.server
 * @param {string} statement.text
 * @param {unknown} statement.values
 */
function startStatement(scope, { system, server, text, values }) {
  scope.trace.linkToSdk();
  const site = scope.site ?? callSite();
  const operation = /^[\s(]*([a-z]+)/i.exec(text)?.[1].toUpperCase();

  const span = new StatementSpan(scope.trace, operation ?? system, {
    "db.system.name": system,
    "db.namespace": server.database,
    "server.address": server.host,
    "server.port": Number(server.port) || undefined,
    "db.query.text": text,
    "code.file.path": site?.file,
    "code.line.number": site?.line,
  });
  if (Array.isArray(values) && values.length > 0 && values.length <= MAX_PARAMETERS) {
    if (system === "sqlite") setSqliteParameters(span, values);
    else span.setAttribute(`db.${system}.values`, Array.from(values, parameterText));
  }
  return span;
}

/**
 * @param {Span} span
 * @param {unknown[]} values An object among them has the named parameters.
 */
function setSqliteParameters(span, values) {
  let position = 0;
  for (const value of values) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) {
      span.setAttribute(`db.query.parameter.${position++}`, parameterText(value));
      continue;
    }

    // The object may have more than the statement uses, and its getters could have side effects.
    for (const [placeholder, name] of String(span.attributes["db.query.text"]).matchAll(/[:@$](\w+)/g)) {
      const property = Object.getOwnPropertyDescriptor(value, name) ?? Object.getOwnPropertyDescriptor(value, placeholder);
      if (property) span.setAttribute(`db.query.parameter.${name}`, property.get ? UNKNOWN : parameterText(property.value));
    }
  }
}

/**
 * @param {Span} span
 * @param {Foreign} error
 * @param {string | undefined} statusCode The code of the error, if it came from the server.
 */
function failStatement(span, error, statusCode) {
  if (!span.isRecording()) return;
  span.hasFailed = true;
  span.setAttribute("error.type", String(statusCode ?? error?.code ?? error?.name ?? "_OTHER"));
  span.setAttribute("db.response.status_code", statusCode);
  span.end();
}

module.exports = { bounded, failStatement, startStatement };
