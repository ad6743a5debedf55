// Starts OpenTelemetry, so it is loaded before the libraries, and serves an application's handlers with Express.

const { setTimeout: sleep } = require("node:timers/promises");
const { context, propagation, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { OTLPTraceExporter } = require("@opentelemetry/exporter-trace-otlp-proto");
const { registerInstrumentations } = require("@opentelemetry/instrumentation");
const { ExpressInstrumentation } = require("@opentelemetry/instrumentation-express");
const { HttpInstrumentation } = require("@opentelemetry/instrumentation-http");
const { IORedisInstrumentation } = require("@opentelemetry/instrumentation-ioredis");
const { KnexInstrumentation } = require("@opentelemetry/instrumentation-knex");
const { PgInstrumentation } = require("@opentelemetry/instrumentation-pg");
const { SequelizeInstrumentation } = require("@opentelemetry/instrumentation-sequelize");
const { detectResources, envDetector } = require("@opentelemetry/resources");
const { BatchSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
const { instrumentDatabases } = require("../../../integrations/node");

const hasSetup = process.env.WITH_SETUP === "1";

context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(
  new TracerProvider({
    resource: detectResources({ detectors: [envDetector] }),
    spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter(), scheduledDelayMillis: 100 })],
  }),
);

const instrumentations = [
  new HttpInstrumentation(),
  new ExpressInstrumentation(),
  new PgInstrumentation({ enhancedDatabaseReporting: true }),
  new KnexInstrumentation(),
  new SequelizeInstrumentation(),
  new IORedisInstrumentation(hasSetup ? { dbStatementSerializer: (name, args) => [name, ...args].join(" ") } : {}),
];
registerInstrumentations({ instrumentations });
if (hasSetup) instrumentDatabases(instrumentations, require("pg"));

const app = require("express")();

/** The request is refused with the status 409. */
class Conflict extends Error {}

/** Stands for what an application does between reading and writing, such as calling a payment provider. */
function work() {
  return sleep(50);
}

/**
 * @param {string} name
 * @param {(id: number, user: number) => Promise<unknown>} handler
 */
function route(name, handler) {
  app.post(`/${name}/:id/:user`, async (request, response) => {
    try {
      await handler(Number(request.params.id), Number(request.params.user));
      response.sendStatus(200);
    } catch (error) {
      if (!(error instanceof Conflict)) throw error;
      response.sendStatus(409);
    }
  });
}

function serve() {
  app.listen(Number(process.env.PORT), "127.0.0.1");
}

module.exports = { Conflict, route, serve, work };
