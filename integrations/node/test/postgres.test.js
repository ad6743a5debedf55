// instrumentDatabases() on a real PostgreSQL. `tests/races/run.sh node CAUSET` starts one, and runs these tests.

const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { test } = require("node:test");
const { instrumentDatabases } = require("..");

/** @typedef {Record<string, any>} Span */

const TEXT = "db.query.text";
const TRANSACTION = "causet.db.transaction";
const ROWS = "db.response.returned_rows";
const IDS = "causet.db.ids";

/** @type {(mode: string) => Record<string, {seen: any, spans: Span[]}>} */
function run(mode) {
  const args = ["--no-deprecation", require.resolve("./cases.js"), mode];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", maxBuffer: Infinity }));
}

/** @type {(spans: Span[]) => Span[][]} A statement that commits by itself is a transaction of its own. */
function transactions(spans) {
  const groups = new Map();
  for (const span of spans) {
    const key = span[TRANSACTION] === "autocommit" ? span : span[TRANSACTION];
    groups.set(key, [...(groups.get(key) ?? []), span]);
  }
  return [...groups.values()];
}

/** @param {Span[]} transaction */
function fate(transaction) {
  if (transaction.some((span) => span["causet.db.rolled_back"])) return "rolled back";
  const end = transaction.find((span) => span[TRANSACTION] === "autocommit" || span[TEXT].startsWith("COMMIT"));
  assert.ok(end);
  return end.ok ? "committed" : "failed";
}

const outcomes = run("setup");

test("the application gets what it got", () => {
  for (const [name, stock] of Object.entries(run("stock"))) {
    assert.deepEqual(outcomes[name].seen, stock.seen, name);
    assert.equal(outcomes[name].spans.length, stock.spans.length, name);
  }
});

test("counts and ids, also if the instrumentation adds comments and statements", () => {
  for (const { spans } of [outcomes.results, run("propagating").results]) {
    const recorded = spans.map((span) => [span[ROWS], span["causet.db.id_column"], span[IDS]].filter((value) => value !== undefined));
    assert.deepEqual(recorded, [
      [3, "id", ["1", "2", "3"]],
      [1, "accounts_id", ["é"]],
      [1, "id", ["2"]],
      [1],
      [1, "id", []],
      [100, "id", Array.from({ length: 100 }, (_, index) => String(index + 1))],
      [101],
      [1, "id", ["7"]],
      [0],
      [],
      [],
    ]);
    assert.ok(spans.every((span) => span[TRANSACTION] === "autocommit" && span["own.hook"]));
  }
});

test("a commit may roll back or fail, and a savepoint ends no transaction", () => {
  assert.deepEqual(transactions(outcomes.endings.spans).map(fate), ["rolled back", "failed", "committed"]);
});

test("spans and server agree on the committed transactions", () => {
  for (const { seen, spans } of [outcomes.randomProgram, outcomes.pipelinedProgram]) {
    const committed = transactions(spans)
      .filter((transaction) => fate(transaction) === "committed")
      .map((transaction) => ({ ids: transaction.flatMap((span) => span[IDS] ?? []).map(Number) }))
      .filter(({ ids }) => ids.length > 0);
    assert.ok(committed.length > 50);
    assert.deepEqual(committed, seen.at(-1).rows);
  }
});

test("callbacks, prepared statements and pools", () => {
  assert.deepEqual(outcomes.styles.spans.map((span) => span[IDS]), Array(3).fill(["1", "2", "3"]));
  assert.equal(outcomes.pool.spans.filter((span) => span[TEXT] === `SELECT ${span[IDS]} AS id`).length, 20);
});

test("a result in batches has no count", () => {
  assert.deepEqual(outcomes.oddities.spans.map((span) => span[ROWS]), [undefined, undefined]);
});

test("transactions of Knex and Sequelize have their level", () => {
  for (const [name, level] of Object.entries({ knex: "repeatable read", sequelize: "serializable" })) {
    const [insert, commit] = outcomes[name].spans.slice(-2);
    assert.deepEqual([insert[IDS], insert["causet.db.isolation"], commit[TEXT]], [["1"], level, "COMMIT;"]);
    assert.equal(transactions([insert, commit]).length, 1);
  }
});

test("a wrong argument is named", () => {
  const instrumentation = { instrumentationName: "@opentelemetry/instrumentation-pg", getConfig: () => ({}), setConfig() {} };
  assert.throws(() => instrumentDatabases([], require("pg")), /first argument/);
  assert.throws(() => instrumentDatabases(instrumentation, { Client: Object }), /second argument/);
});
