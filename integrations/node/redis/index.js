// Chooses the hooks for the application's Redis client.

"use strict";

const { hookIoredis } = require("./ioredis.js");
const { hookNodeRedis } = require("./node-redis.js");
const { Ledger } = require("./ledger.js");
const { Selection } = require("./selection.js");

/** @import { Client } from "./ioredis.js" */
/** @typedef {{prototype?: Client, Cluster?: {prototype: object}}} Ioredis */

/** The instrumentations that have their hooks. */
const hooked = new WeakSet();

/** @type {Ledger | undefined} */
let ledger;

/** @type {typeof import("../types.js").instrumentRedis} */
function instrumentRedis(instrumentations, library, options = {}) {
  const exported = /** @type {Ioredis & {default?: Ioredis, createClient?: unknown}} */ (library);
  const ioredis = [exported?.prototype, exported?.default?.prototype].find((prototype) => prototype?.sendCommand);
  if (!ioredis && !exported?.createClient) {
    throw new TypeError('instrumentRedis: the second argument must be require("ioredis") or require("redis")');
  }

  const name = `@opentelemetry/instrumentation-${ioredis ? "ioredis" : "redis"}`;
  const instrumentation = [instrumentations].flat(2).find((each) => each?.instrumentationName === name);
  if (!instrumentation) throw new TypeError(`instrumentRedis: the first argument must include an instance of ${name}`);

  const selection = (options.keys ?? options.keyRatio) === undefined ? undefined : new Selection(options);
  ledger ??= new Ledger(selection);
  if (selection && selection.text !== ledger.selection?.text) {
    throw new TypeError("instrumentRedis was already called with another selection of keys");
  }
  if (hooked.has(instrumentation)) return;

  const tracer = Reflect.get(instrumentation, "tracer");
  if (tracer) ledger.examine(tracer);

  if (ioredis) hookIoredis(instrumentation, ioredis, (exported.Cluster ?? exported.default?.Cluster)?.prototype, ledger);
  else hookNodeRedis(instrumentation, /** @type {import("./node-redis.js").Library} */ (library), ledger);
  hooked.add(instrumentation);
}

module.exports = { instrumentRedis };
