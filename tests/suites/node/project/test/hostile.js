// `node hostile.js CONDITION` serves one request with one statement, under a condition that could disturb a recorder.

"use strict";

const assert = require("node:assert/strict");
const { once } = require("node:events");
const fs = require("node:fs");
const { dirname } = require("node:path");
const pg = require("pg");

const client = new pg.Client(process.env.DATABASE_URL);

function request(respond = (response) => response.end()) {
  // OpenTelemetry patches node:http when it is required.
  return require("./serve.js")("/plain", (incoming, response) => {
    incoming.resume().on("end", () => client.query("SELECT 1", () => respond(response)));
  });
}

const conditions = {
  async "fake timers"() {
    const clock = require("@sinonjs/fake-timers").install({ toNotFake: ["nextTick", "queueMicrotask"] });
    await request();
    assert.equal(clock.countTimers(), 0);
    clock.uninstall();
  },

  async "blocked sockets"() {
    const nock = require("nock").default;
    nock.disableNetConnect();
    nock.enableNetConnect("127.0.0.1");
    await request();
  },

  async "stubbed fs"() {
    for (const name of ["openSync", "writeSync", "appendFileSync"]) fs[name] = () => process.exit(9);
    await request();
  },

  // mock-fs does this to the layer below node:fs, but fails to load on Node.js 26.
  async "a mocked file system"() {
    const binding = process.binding("fs");
    const { open, writeBuffer } = binding;
    const failing = (code) => () => {
      throw Object.assign(new Error(code), { code });
    };
    await request((response) => {
      Object.assign(binding, { open: failing("ENOENT"), writeBuffer: failing("EBADF") });
      response.end();
    });
    Object.assign(binding, { open, writeBuffer });
  },

  async "an unhandled rejection"() {
    const rejection = once(process, "unhandledRejection");
    await request((response) => {
      client.query("SELECT 1 / 0");
      response.end();
    });
    assert.equal((await rejection)[0].code, "22012");
  },

  "process.exit": () => request(() => process.exit(0)),

  SIGKILL: () => request().then(() => process.kill(process.pid, "SIGKILL")),

  "a server error": () => request((response) => response.writeHead(500).end()),

  async "a failing hook"() {
    Object.freeze(Error);
    await request();
  },

  async "an unrecorded driver"() {
    require("node-sqlite3-wasm");
    await request();
  },

  async "a bundled driver"() {
    // Outside of node_modules, the driver gets no hooks.
    fs.cpSync(dirname(require.resolve("mysql2")), "bundle", { recursive: true });
    const connection = await require("../bundle/promise.js").createConnection(process.env.MYSQL_URL);
    await request((response) => connection.query("SELECT 2").then(() => response.end()));
    await connection.end();
  },

  async routes() {
    const app = require("fastify")().post("/notes/:id", async () => "");
    await app.ready();
    await require("./serve.js")("/notes/1", app.routing);
    await require("./serve.js")("/covers", require("express")().post(/^\/(?:covers)$/, (_, response) => response.end()));
  },

  async OpenTelemetry() {
    const { SpanKind, context, propagation, trace } = require("@opentelemetry/api");
    const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
    const { W3CTraceContextPropagator } = require("@opentelemetry/core");
    const { HttpInstrumentation } = require("@opentelemetry/instrumentation-http");
    const { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
    const exporter = new InMemorySpanExporter();
    context.setGlobalContextManager(new AsyncLocalStorageContextManager());
    propagation.setGlobalPropagator(new W3CTraceContextPropagator());
    trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
    new HttpInstrumentation().enable();

    await request();
    const server = exporter.getFinishedSpans().find((span) => span.kind === SpanKind.SERVER);
    console.log(`traced as ${server.spanContext().traceId}`);
  },
};

client
  .connect()
  .then(conditions[process.argv[2]])
  .then(() => client.end());
