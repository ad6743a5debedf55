// Uses of pg for postgres.test.js, in a process of their own, since hooks can't be removed.
// `cases.js stock|setup|propagating` prints, for each case, what the application saw and the spans.

const { once } = require("node:events");
const { SpanStatusCode, context, propagation, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { PgInstrumentation } = require("@opentelemetry/instrumentation-pg");
const { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
const { instrumentDatabases } = require("..");

const mode = process.argv[2];
const exporter = new InMemorySpanExporter();
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
const instrumentation = new PgInstrumentation({
  requestHook: (span) => span.setAttribute("own.hook", true),
  addSqlCommenterCommentToQueries: mode === "propagating",
  enableTraceContextPropagation: mode === "propagating",
});

const pg = require("pg");
const Cursor = require("pg-cursor");
const { knex } = require("knex");
const { Sequelize, Transaction } = require("sequelize");

if (mode !== "stock") {
  instrumentDatabases(instrumentation, pg);
  instrumentDatabases([[instrumentation]], pg);
}

const connectionString = String(process.env.DATABASE_URL);
const SCHEMA = "DROP TABLE IF EXISTS items; CREATE TABLE items (id int UNIQUE DEFERRABLE INITIALLY DEFERRED, xid bigint)";
const THREE_ROWS = "SELECT 'a' AS name, generate_series(1, 3) AS id";

/** @type {(client: pg.Client, statements: string[]) => Promise<unknown[]>} Queues all statements at once. */
function runAll(client, statements) {
  return Promise.all(statements.map((statement) => client.query(statement).catch(String)));
}

/** @param {pg.Client} client Ends with the rows that were committed, grouped by the server's id of their transaction. */
async function randomProgram(client) {
  const controls = ["BEGIN", "BEGIN", "BEGIN", "COMMIT", "COMMIT", "ROLLBACK", "COMMIT AND CHAIN", "ROLLBACK AND CHAIN", "SELECT 1 / 0"];
  const statements = [];
  let seed = 1;
  for (let number = 0; number < 1000; number++) {
    seed = (seed * 48271) % 2147483647;
    statements.push(controls[seed % 20] ?? `INSERT INTO items VALUES (${number}, txid_current()) RETURNING id`);
  }
  return runAll(client, [...statements, "COMMIT", "SELECT array_agg(id ORDER BY id) AS ids FROM items GROUP BY xid ORDER BY 1"]);
}

/** @type {Record<string, (client: pg.Client) => Promise<unknown>>} */
const cases = {
  randomProgram,
  pipelinedProgram: randomProgram,

  results: (client) =>
    runAll(client, [
      THREE_ROWS,
      "SELECT 'é' AS accounts_id",
      "SELECT 1 AS owner_id, 2 AS id, 3 AS id",
      "SELECT 1 AS total, 2 AS owner_id",
      "SELECT NULL AS id",
      "SELECT generate_series(1, 100) AS id",
      "SELECT generate_series(1, 101) AS id",
      "INSERT INTO items VALUES (7) RETURNING id;",
      "UPDATE items SET id = 8 WHERE id = 0",
      "UPDATE items SET id = 8; SELECT 1 AS id",
      "SELECT 1 / 0",
    ]),

  endings: (client) =>
    runAll(client, [
      ...["BEGIN", "SELECT 1 / 0", "COMMIT"],
      ...["BEGIN", "INSERT INTO items VALUES (1), (1)", "COMMIT"],
      ...["BEGIN", "SAVEPOINT s", "ROLLBACK TO s", "COMMIT"],
    ]),

  async styles(client) {
    const prepared = Object.freeze({ name: "three", text: THREE_ROWS, rowMode: "array" });
    const calledBack = await new Promise((resolve) => client.query(THREE_ROWS, (...args) => resolve(args)));
    return [calledBack, await client.query(prepared), await client.query(prepared)];
  },

  async oddities(client) {
    const cursor = client.query(new Cursor(THREE_ROWS));
    const inBatches = { text: THREE_ROWS, rows: 2 };
    return [
      await cursor.read(2),
      await cursor.close(),
      await once(client.query(new pg.Query(THREE_ROWS)), "end"),
      await client.query(inBatches),
      await client.query(""),
      await client.end(),
      await client.query("SELECT 1").catch(String),
    ];
  },

  async pool() {
    const pool = new pg.Pool({ connectionString, max: 3 });
    const queries = Array.from({ length: 20 }, (_, number) => pool.query(`SELECT ${number} AS id`));
    return Promise.all(queries).finally(() => pool.end());
  },

  async knex() {
    const db = knex({ client: "pg", connection: connectionString });
    return db.transaction((trx) => trx("items").insert({ id: 1 }, "id"), { isolationLevel: "repeatable read" }).finally(() => db.destroy());
  },

  async sequelize() {
    const db = new Sequelize(connectionString, { logging: false });
    const Item = db.define("item", {}, { timestamps: false });
    const options = { isolationLevel: Transaction.ISOLATION_LEVELS.SERIALIZABLE };
    return db.transaction(options, (transaction) => Item.create({ id: 1 }, { transaction })).finally(() => db.close());
  },
};

async function main() {
  /** @type {Record<string, unknown>} */
  const outcomes = {};
  for (const [name, run] of Object.entries(cases)) {
    // The stock option for comments copies query objects, which breaks cursors.
    if (mode === "propagating" && name !== "results") continue;

    const config = { connectionString, pipeline: name === "pipelinedProgram" };
    const client = new pg.Client(config);
    await client.connect();
    await client.query(SCHEMA);
    exporter.reset();

    const seen = await run(client);
    await client.end();
    const spans = exporter.getFinishedSpans().filter((span) => span.attributes["db.query.text"]);
    outcomes[name] = { seen, spans: spans.map((span) => ({ ok: span.status.code !== SpanStatusCode.ERROR, ...span.attributes })) };
  }

  // A table gets a new id each time that it is created, and the table of types is large.
  console.log(JSON.stringify(outcomes, (key, value) => (key === "tableID" || key === "_types" ? undefined : value)));
}

main();
