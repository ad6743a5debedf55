// Writes commands to spans in the syntax of `redis-cli`, and their results as JSON.
//
// A value that one language writes may be read by another, so the Python package's `_redis/encoding.py` has the same rules.

"use strict";

const { isUtf8 } = require("node:buffer");
const { createHash } = require("node:crypto");

/**
 * @typedef {object} Span
 * @property {Record<string, unknown>} [attributes] Missing if the span is not sampled.
 * @property {(key: string, value: string | number | boolean) => unknown} setAttribute
 * @property {{message?: string}} [status]
 * @property {(time?: number) => void} end
 */
/** @typedef {(span: Span, name: string, args: unknown[], reply: unknown) => void} ResponseHook */

const MAX_VALUE_BYTES = 512;
const PLAIN_WORD = /^[\w:./@+=-]*\w$/;
const WITH_CREDENTIALS = new Set(["ACL", "AUTH", "CONFIG", "HELLO", "MIGRATE", "SENTINEL"]);

/**
 * @param {Span} span
 * @param {unknown} name
 * @param {unknown[]} args `undefined` stands for an argument that is not known.
 */
function recordCommand(span, name, args) {
  const command = String(name).toUpperCase();
  for (const key of statementKeys(span)) {
    const words = args.map((argument, index) => {
      if (argument === undefined || WITH_CREDENTIALS.has(command)) return "?";
      // The source of a script may name keys.
      return quote(command === "EVAL" && index === 0 ? String(argument) : asText(argument));
    });
    span.setAttribute("causet.private", true);
    setWhole(span, key, [name, ...words].join(" "));
  }
}

/**
 * @param {Span} span
 * @param {unknown} name
 * @param {unknown[]} args
 * @param {unknown} reply
 */
function recordReply(span, name, args, reply) {
  const output = span.attributes && result(String(name).toUpperCase(), args, reply);
  if (output !== undefined) setWhole(span, "causet.op.output", JSON.stringify(output));
}

/**
 * `true` stands for a reply that is not checked, and may be large or secret.
 *
 * @param {string} command
 * @param {unknown[]} args
 * @param {unknown} reply
 */
function result(command, args, reply) {
  if (command === "MGET" && Array.isArray(reply)) {
    const values = reply.map(storedValue);
    return values.includes(undefined) ? undefined : values;
  }
  const returnsOld = command === "SET" && args.slice(2).some((option) => String(option).toUpperCase() === "GET");
  if (returnsOld || ["GET", "GETDEL", "GETEX", "GETSET", "MGET"].includes(command)) return storedValue(reply);
  if (isQueued(reply)) return "QUEUED";
  return reply === null || reply === false || Number.isSafeInteger(reply) ? reply : true;
}

/**
 * `undefined` if the client has lost the stored bytes by decoding them.
 *
 * @param {unknown} reply
 */
function storedValue(reply) {
  if (reply === null) return null;
  const isExact = Buffer.isBuffer(reply) || (typeof reply === "string" && !reply.includes("\uFFFD"));
  return isExact ? asText(reply) : undefined;
}

/** @param {unknown} reply */
function isQueued(reply) {
  return reply === "QUEUED" || (Buffer.isBuffer(reply) && reply.equals(Buffer.from("QUEUED")));
}

/**
 * Checks only compare values, so a digest can stand for a long or binary one.
 *
 * @param {unknown} value
 */
function asText(value) {
  const bytes = Buffer.isBuffer(value) ? value : Buffer.from(String(value));
  if (bytes.length <= MAX_VALUE_BYTES && isUtf8(bytes)) return bytes.toString();
  return `sha256:${createHash("sha256").update(bytes).digest("hex").slice(0, 32)}`;
}

/** @param {string} word */
function quote(word) {
  if (PLAIN_WORD.test(word)) return word;
  return `"${word.replace(/[\\"\n\r\t]/g, (character) => JSON.stringify(character).slice(1, -1))}"`;
}

/** @param {Span} span */
function statementKeys(span) {
  return ["db.query.text", "db.statement"].filter((key) => span.attributes?.[key] !== undefined);
}

/**
 * A value that the SDK's length limit cuts would look like another value.
 *
 * @param {Span} span
 * @param {string} key
 * @param {string} text
 */
function setWhole(span, key, text) {
  span.setAttribute(key, text);
  if (span.attributes?.[key] === text) return;
  for (const statement of statementKeys(span)) span.setAttribute(statement, "TRUNCATED ?");
}

module.exports = { asText, isQueued, recordCommand, recordReply };
