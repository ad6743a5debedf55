// Sampling by key. The Python package's `_redis/selection.py` and the checker have the same rules.

"use strict";

const { asText } = require("./encoding.js");

const BUCKETS = 10_000;
const ON_ANY_KEY = new Set(["FLUSHALL", "FLUSHDB", "SELECT", "SWAPDB"]);
const SCRIPTS = new Set(["EVAL", "EVALSHA", "FCALL"]);
const ON_FIRST_ARGUMENT = /^((P?SET|GET|INCR|DECR|P?EXPIRE|H)[A-Z]*|APPEND|[LR]PUSH|[SXZ]ADD)$/;

class Selection {
  /** @param {import("../types.js").RedisOptions} options */
  constructor({ keys = "*", keyRatio = 1 }) {
    if (typeof keys !== "string") throw new TypeError('instrumentRedis: keys must be a pattern, such as "session:*"');
    if (!(keyRatio >= 1 / BUCKETS && keyRatio <= 1)) {
      throw new RangeError(`instrumentRedis: keyRatio must be between 0.0001 and 1, not ${keyRatio}`);
    }

    this.buckets = Math.round(keyRatio * BUCKETS);
    this.text = `${this.buckets} ${keys}`;
    const pieces = keys.split("*").map((piece) => piece.replace(/[\\^$.+?()[\]{}|]/g, "\\$&"));
    this.pattern = new RegExp(`^${pieces.join(".*")}$`, "s");
  }

  /** @param {unknown[]} words */
  includes([name, ...args]) {
    return possibleKeys(String(name).toUpperCase(), args)?.some((key) => this.includesKey(asText(key))) ?? true;
  }

  /** @param {string} key */
  includesKey(key) {
    const fnv1a = Buffer.from(key).reduce((state, byte) => Math.imul(state ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
    return fnv1a % BUCKETS < this.buckets && this.pattern.test(key);
  }
}

/**
 * `undefined` if it may write any key. Any argument of an unlisted command may be a key, which only records more.
 *
 * @param {string} name
 * @param {unknown[]} args
 */
function possibleKeys(name, args) {
  if (ON_ANY_KEY.has(name)) return undefined;
  if (SCRIPTS.has(name)) return Number(args[1]) > 0 ? args.slice(2, 2 + Number(args[1])) : undefined;
  if (name === "MSET" || name === "MSETNX") return args.filter((_, index) => index % 2 === 0);
  return ON_FIRST_ARGUMENT.test(name) ? args.slice(0, 1) : args;
}

exports.Selection = Selection;
