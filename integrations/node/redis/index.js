// Chooses the hooks for the application's Redis client.

"use strict";

const { hookIoredis } = require("./ioredis.js");
const { hookNodeRedis } = require("./node-redis.js");

/** @import { Client } from "./ioredis.js" */

/** The instrumentations that have their hooks. */
const hooked = new WeakSet();

/** @type {typeof import("../types.js").instrumentRedis} */
function instrumentRedis(instrumentations, library) {
  const exported = /** @type {{prototype?: Client, default?: {prototype?: Client}, createClient?: unknown}} */ (library);
  const ioredis = [exported?.prototype, exported?.default?.prototype].find((prototype) => prototype?.sendCommand);
  if (!ioredis && !exported?.createClient) {
    throw new TypeError('instrumentRedis: the second argument must be require("ioredis") or require("redis")');
  }

  const name = `@opentelemetry/instrumentation-${ioredis ? "ioredis" : "redis"}`;
  const instrumentation = [instrumentations].flat(2).find((each) => each?.instrumentationName === name);
  if (!instrumentation) throw new TypeError(`instrumentRedis: the first argument must include an instance of ${name}`);
  if (hooked.has(instrumentation)) return;

  if (ioredis) hookIoredis(instrumentation, ioredis);
  else hookNodeRedis(instrumentation);
  hooked.add(instrumentation);
}

module.exports = { instrumentRedis };
