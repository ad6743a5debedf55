// `instrumentRedis` with real clients, the stock instrumentations and the server in REDIS_URL. CAUSET_BIN checks the spans.

"use strict";

const assert = require("node:assert/strict");
const { execFileSync, spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { after, beforeEach, test } = require("node:test");
const { setImmediate, setTimeout } = require("node:timers/promises");
const { ProxyTracerProvider, context, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { IORedisInstrumentation } = require("@opentelemetry/instrumentation-ioredis");
const { RedisInstrumentation } = require("@opentelemetry/instrumentation-redis");
const { JsonTraceSerializer } = require("@opentelemetry/otlp-transformer");
const { AlwaysOffSampler, InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
const { instrumentRedis } = require("../index.js");
const { Clusters } = require("../redis/addresses.js");
const { Ledger } = require("../redis/ledger.js");
const { Selection } = require("../redis/selection.js");

const exporter = new InMemorySpanExporter();
const spanLimits = { attributeValueLengthLimit: 4000 };
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
trace.setGlobalTracerProvider(new TracerProvider({ spanLimits, spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
const instrumentations = [new IORedisInstrumentation(), new RedisInstrumentation()];
const ioredis = require("ioredis");
const redis = require("redis");
for (const library of [ioredis, redis, ioredis, redis]) instrumentRedis(instrumentations, library);

const URL = process.env.REDIS_URL ?? assert.fail("REDIS_URL is not set");
const CAUSET = process.env.CAUSET_BIN ?? assert.fail("CAUSET_BIN is not set");
const PIECES = ['{"a": [1, "b; c"]}', " ", "; ", "\n", "\\", '"', "'", "?", "null", "7", "ü\u2028\0", "...", "x".repeat(300)];

const directory = fs.mkdtempSync(`${tmpdir()}/causet-redis-`);
fs.writeFileSync(`${directory}/causet.toml`, '[extract]\nrule-sets = ["database"]\n');
after(() => fs.rmSync(directory, { recursive: true }));

/** @param {string[]} words */
function untraced(...words) {
  execFileSync("redis-cli", ["-u", URL, ...words]);
}

beforeEach(() => {
  untraced("FLUSHALL");
  exporter.reset();
});

/** @returns {{verdict: string, operations: number}} */
function check() {
  const input = JsonTraceSerializer.serializeRequest(exporter.getFinishedSpans());
  const { stdout } = spawnSync(CAUSET, ["check", "-", "--json"], { cwd: directory, input, encoding: "utf8" });
  const { verdict, operations } = JSON.parse(stdout).results[0];
  return { verdict, operations };
}

/** @typedef {[string, ...(string | Buffer)[]]} Command */
/** @typedef {Record<"each" | "pipeline" | "transaction", (...commands: Command[]) => Promise<unknown>>} Client */

/** @type {Record<string, (context: import("node:test").TestContext, database?: number) => Promise<Client>>} */
const LIBRARIES = {
  async ioredis(context, database = 0) {
    const client = new ioredis.Redis(`${URL}/${database}`, { lazyConnect: true });
    context.after(() => client.disconnect());
    await client.connect();
    return {
      each: (...commands) => Promise.all(commands.map(([name, ...args]) => client.call(name, ...args))),
      pipeline: (...commands) => client.pipeline(commands).exec(),
      transaction: (...commands) => client.multi(commands).exec(),
    };
  },

  async "node-redis"(context, database = 0) {
    const client = await redis.createClient({ url: `${URL}/${database}` }).connect();
    context.after(() => client.destroy());
    /** @param {Command[]} commands */
    const queue = (commands) => commands.reduce((multi, command) => multi.addCommand(command), client.multi());
    return {
      each: (...commands) => Promise.all(commands.map((command) => client.sendCommand(command))),
      pipeline: (...commands) => queue(commands).execAsPipeline(),
      transaction: (...commands) => queue(commands).exec(),
    };
  },
};

for (const [library, connect] of Object.entries(LIBRARIES)) {
  for (const mode of /** @type {const} */ (["each", "pipeline", "transaction"])) {
    test(`${library}, ${mode}: random commands hold, and a stale read does not`, async (context) => {
      const databases = [await connect(context), await connect(context, 1)];
      let seed = 1;
      /** @type {<T>(items: T[]) => T} */
      const pick = (items) => items[(seed = (seed * 48271) % 2147483647) % items.length];

      for (let round = 0; round < 100; round++) {
        const value = pick(["", ...PIECES]) + pick(["", ...PIECES]);
        await pick(databases)[mode](["set", pick(PIECES), value], ["get", pick(PIECES)]);
        await pick(databases)[mode](["mget", pick(PIECES), pick(PIECES)], ["del", pick(PIECES)]);
      }
      assert.deepEqual(check(), { verdict: "holds", operations: 500 });

      for (const value of ['{"price": 1}', '{"price": 2}']) {
        await databases[0][mode](["set", "item", value]);
        untraced("SET", "item", '{"price": 1}');
      }
      await databases[0][mode](["get", "item"]);
      assert.equal(check().verdict, "violated");
    });
  }

  test(`${library}: aborted and rejected transactions are not lost writes`, async (context) => {
    const client = await connect(context);
    await client.each(["set", "k", "a"], ["watch", "k"]);
    untraced("SET", "k", "a");
    await client.transaction(["set", "k", "b"]).catch(() => {});
    await assert.rejects(client.transaction(["set", "k", "c"], ["ttl"]));
    assert.deepEqual(await client.each(["get", "k"]), ["a"]);

    assert.equal(check().verdict, "holds");
    assert.ok(exporter.getFinishedSpans().some((span) => span.attributes["db.query.text"] === "set k c"));
  });

  test(`${library}: binary values have the digest that Python gives them, and passwords are omitted`, async (context) => {
    const client = await connect(context);
    await client.each(["set", "k", Buffer.from([0xff])]);
    // A read that overlaps the only write tests nothing, and the SDK rounds starts down to a millisecond.
    await setTimeout(5);
    await client.each(["get", "k"]);
    await assert.rejects(client.each(["auth", "ann", "hunter2"]));

    const statements = exporter.getFinishedSpans().flatMap((span) => span.attributes["db.query.text"] ?? []);
    assert.deepEqual(statements.slice(-3), ["set k sha256:a8100ae6aa1940d0b663bb31cd466142", "get k", "auth ? ?"]);
    assert.equal(check().verdict, library === "ioredis" ? "holds" : "unknown");
  });

  test(`${library}: a truncated command makes the verdict unknown`, async (context) => {
    const client = await connect(context);
    const pairs = [..."abcdefghij"].flatMap((key) => [key, "x".repeat(500)]);
    await client.each(["set", "j", "old"], ["mset", ...pairs], ["get", "j"]);
    assert.equal(check().verdict, "unknown");
  });
}

test("ioredis: a transaction may wait for the connection, and keys may have a prefix", async (context) => {
  // The discarded spans of earlier tests are a known loss, which ends with the first span here.
  const other = await LIBRARIES["node-redis"](context, 2);
  await other.each(["ping"]);
  untraced("PING");

  const client = new ioredis.Redis(`${URL}/2`, { keyPrefix: "shop:" });
  context.after(() => client.disconnect());
  await client.multi().set("k", 1).set("j", 2).exec();
  assert.ok(exporter.getFinishedSpans().every((span) => !span.status.message), "the handshake adds no errors");
  untraced("-n", "2", "DEL", "shop:j");

  await other.each(["get", "shop:k"]);
  assert.equal(check().verdict, "holds");
  await other.each(["get", "shop:j"]);
  assert.equal(check().verdict, "violated");
});

test("ioredis: a command that waits for the connection counts once", async (context) => {
  const client = new ioredis.Redis(URL);
  context.after(() => client.disconnect());
  await Promise.all([client.incr("n"), client.getdel("n")]);
  assert.deepEqual(check(), { verdict: "holds", operations: 2 });
});

test("ioredis: stringNumbers changes no recorded result", async (context) => {
  const outputs = async (/** @type {boolean} */ stringNumbers) => {
    const client = new ioredis.Redis(URL, { stringNumbers, lazyConnect: true });
    context.after(() => client.disconnect());
    await client.connect();
    exporter.reset();

    await client.pipeline().del("n").incr("n").get("n").mget("n").setnx("n", 5).hset("h", "f", 7).hget("h", "f").exec();
    await client.multi().incr("n").get("n").exists("j").del("n", "h").exec();
    return exporter.getFinishedSpans().flatMap((span) => span.attributes["causet.op.output"] ?? []);
  };
  const expected = await outputs(false);
  assert.deepEqual(expected.slice(0, 3), ["0", "1", '"1"']);
  assert.deepEqual(await outputs(true), expected);
});

test("node-redis: a transaction without spans is a known loss", async (context) => {
  const script = { NUMBER_OF_KEYS: 0, SCRIPT: "return 1", parseCommand: (/** @type {unknown} */ parser) => void parser, transformReply() {} };
  const client = await redis.createClient({ url: URL, scripts: { idle: redis.defineScript(script) } }).connect();
  context.after(() => client.destroy());
  await client.set("k", "a");
  // Node's spans start on whole milliseconds, so the read could otherwise overlap this write.
  untraced("PING");
  await client.multi().set("k", "b").idle().exec();
  await client.get("k");
  assert.equal(check().verdict, "unknown");
});

test("a Sentinel service has one address in both libraries", async (context) => {
  const sentinels = [{ host: "127.0.0.1", port: Number(process.env.REDIS_SENTINEL_PORT) }];
  const one = new ioredis.Redis({ name: "sessions", sentinels });
  context.after(() => one.disconnect());
  const other = await redis.createSentinel({ name: "sessions", sentinelRootNodes: sentinels }).connect();
  context.after(() => other.destroy());

  await one.set("k", "a");
  await other.set("k", "b");
  const writes = exporter.getFinishedSpans().filter((span) => /set$/i.test(span.name));
  const addresses = writes.map(({ attributes }) => `${attributes["server.address"]}:${attributes["server.port"]}`);
  assert.deepEqual([...new Set(addresses)], ["sessions:6379"]);
});

test("the nodes of a cluster keep its first name, and flush only a part of it", () => {
  const nodes = [10000, 9000].map((port) => ({ host: "a", port, isPrimary: true, options: {} }));
  const clusters = new Clusters(() => nodes);
  const cluster = { connect() {} };
  clusters.watch(cluster);
  cluster.connect();

  const recorded = (/** @type {string} */ name, /** @type {object} */ options) => {
    const span = new TracerProvider().getTracer("test").startSpan(name);
    clusters.record(span, name, options);
    return { ...Reflect.get(span, "attributes") };
  };
  const address = { "server.address": "a", "server.port": 9000, "causet.redis.nodes": "a:9000 a:10000" };
  assert.deepEqual(recorded("get", nodes[0].options), address);
  assert.deepEqual(recorded("flushdb", nodes[0].options), { ...address, "causet.op.status": "info" });
  assert.deepEqual(recorded("get", {}), {});

  nodes[1].port = 11000;
  assert.deepEqual(recorded("get", nodes[0].options), { ...address, "causet.redis.nodes": "a:10000 a:11000" });
});

test("an SDK that can't export marks causes a warning, and a missing one does not", async () => {
  /** @type {string[]} */
  const warnings = [];
  const listener = (/** @type {Error} */ warning) => void warnings.push(warning.message);
  process.on("warning", listener);

  const startSpan = () => assert.fail();
  const processor = { shutdown: async () => {}, forceFlush: async () => {} };
  const supported = [new ProxyTracerProvider().getTracer("test"), { startSpan, getActiveSpanProcessor: () => processor }];
  const ledger = new Ledger(undefined);
  for (const tracer of supported) ledger.examine(tracer);
  await setImmediate();
  assert.equal(warnings.length, 0);

  for (const tracer of [{ startSpan }, { startSpan }]) ledger.examine(tracer);
  await setImmediate();
  process.off("warning", listener);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0], /SDK is not supported/);
});

test("selected keys bypass the sampler, with the hash that Python gives them", () => {
  const provider = new TracerProvider({ sampler: new AlwaysOffSampler() });
  const isRecorded = [0.222, 0.2221].map((keyRatio) => {
    const ledger = new Ledger(new Selection({ keys: "a*", keyRatio }));
    return "attributes" in ledger.startSpan(provider.getTracer("test"), { words: ["get", "a"] }, "get");
  });
  assert.deepEqual(isRecorded, [false, true]);
});

test("a processor that throws on marks or flushes fails no command and no shutdown", async () => {
  /** @type {unknown[]} */
  const seen = [];
  const provider = new TracerProvider({
    spanProcessors: [
      {
        onStart: (span) => assert.equal(span.name, "get"),
        onEnd: (span) => void seen.push(span.endTime),
        forceFlush: () => assert.fail(),
        shutdown: async () => void seen.push("shutdown"),
      },
    ],
  });
  new Ledger(undefined).startSpan(provider.getTracer("test"), { words: ["get", "a"] }, "get", { startTime: 1e12 }).end(2e12);
  await provider.shutdown();
  assert.deepEqual(seen, [[2e9, 0], "shutdown"]);
});
