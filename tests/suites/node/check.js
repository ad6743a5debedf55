// Gates the suites of project/, and checks what the recorder wrote. run.sh provides the packages and the databases.

"use strict";

const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { join } = require("node:path");
const { test } = require("node:test");

const PROJECT = join(__dirname, "project");
const TIMEOUT_MS = 180_000;
const STATUS_ERROR = 2;
const ERROR_CODES = { postgresql: ["23505", "42P01"], mysql: ["1062", "1146"] };

function decode(value) {
  return value.arrayValue?.values.map(decode) ?? value.stringValue ?? value.boolValue ?? Number(value.intValue);
}

/** The root spans, each with its statements. Attributes become properties. */
function readRequests(folder) {
  const spans = fs
    .readdirSync(folder, { recursive: true })
    .filter((name) => name.endsWith(".jsonl"))
    .flatMap((name) => fs.readFileSync(join(folder, name), "utf8").split("\n").filter(Boolean))
    .flatMap((line) => JSON.parse(line).resourceSpans[0].scopeSpans[0].spans)
    .map((span) => ({ ...span, ...Object.fromEntries(span.attributes.map(({ key, value }) => [key, decode(value)])) }));

  const roots = spans.filter((span) => !span.parentSpanId);
  return roots.map((root) => ({ ...root, statements: spans.filter((span) => span.parentSpanId === root.spanId) }));
}

/** The packages are installed above the copy. */
function copyProject() {
  const cwd = fs.mkdtempSync(join(process.env.SCRATCH, "shop-"));
  fs.cpSync(PROJECT, cwd, { recursive: true });
  return cwd;
}

function gate(command, expectedStatus = 0) {
  const cwd = copyProject();
  const result = spawnSync(process.env.CAUSET, ["gate", "--run", "--", ...command], { cwd, encoding: "utf8", timeout: TIMEOUT_MS });
  const output = result.stdout + result.stderr;
  assert.equal(result.status, expectedStatus, output);
  return { output, requests: readRequests(join(cwd, "causet-gate/traces")) };
}

function column(spans, key) {
  return spans.map((span) => span[key]);
}

function assertHas(span, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((key) => [key, span[key]])), expected);
}

function assertLine(span, file, text) {
  const lines = fs.readFileSync(join(PROJECT, file), "utf8").split("\n");
  assertHas(span, { "code.file.path": file, "code.line.number": lines.findIndex((line) => line.includes(text)) + 1 });
}

function assertTest(requests, name, expected) {
  const tests = requests.filter((request) => request.name === name).map((request) => request["test.case.name"]);
  assert.deepEqual(new Set(tests), new Set([expected]), name);
}

function assertUnnamed(requests, name) {
  assertTest(requests, name, undefined);
}

function assertTransaction({ statements }, end) {
  const transaction = statements.slice(-3);
  const id = transaction[0]["causet.db.transaction"];
  assert.match(id, /^[0-9a-f]{16}$/);
  for (const span of transaction) assertHas(span, { "causet.db.transaction": id, "causet.db.isolation": "serializable" });

  assertHas(transaction[1], { name: "UPDATE", "db.response.returned_rows": 2 });
  assertHas(transaction[2], { name: end, "causet.db.rolled_back": end === "ROLLBACK" || undefined });
}

/** Each of three concurrent requests selects its own id, once under each alias. */
function assertSeparate(requests, aliases) {
  const texts = requests.map(({ statements }) => column(statements, "db.query.text").join().toLowerCase());
  const expected = [1, 2, 3].map((id) => aliases.map((alias) => `select ${id} as ${alias}`).join());
  assert.deepEqual(texts.sort(), expected);

  for (const { statements } of requests) aliases.forEach((alias, index) => assertLine(statements[index], "app.js", `AS ${alias}`));
}

/** What the requests of each test in suite.js must look like. */
const EXPECTATIONS = {
  commits: ([request]) => assertTransaction(request, "COMMIT"),
  "rolls back": ([request]) => assertTransaction(request, "ROLLBACK"),
  "shares a pool": (requests) => assertSeparate(requests, ["one", "two", "three"]),
  "uses ORMs": (requests) => assertSeparate(requests, ["by_knex", "by_sequelize"]),
  streams: ([request]) => assert.deepEqual(column(request.statements, "db.response.returned_rows"), [2]),

  reads([request], system) {
    const route = `/shops/:shop/${system}/items/:id`;
    assertHas(request, { name: `GET ${route}`, kind: 2, "http.route": route, "http.response.status_code": 200, links: undefined });

    const url = new URL(system === "mysql" ? process.env.MYSQL_URL : process.env.DATABASE_URL);
    assert.equal(request.statements.length, 1);
    assertLine(request.statements[0], "app.js", "SELECT id, stock");
    assertHas(request.statements[0], {
      kind: 3,
      "db.system.name": system,
      "db.namespace": url.pathname.slice(1),
      "server.address": url.hostname,
      "server.port": Number(url.port),
      [`db.${system}.values`]: ["2"],
      "db.response.returned_rows": 1,
      "causet.db.transaction": "autocommit",
    });
  },

  refuses([request], system) {
    assertHas(request, { "http.response.status_code": 409, status: undefined });
    assert.deepEqual(column(request.statements, "db.response.status_code"), ERROR_CODES[system]);
    assert.deepEqual(column(request.statements, "error.type"), ERROR_CODES[system]);
    for (const span of request.statements) assert.equal(span.status.code, STATUS_ERROR);
  },

  "takes long values"([request], system) {
    const [first, second] = request.statements.map((span) => `${span["db.query.text"]} ${span[`db.${system}.values`]}`);
    assert.notEqual(first, second);
    assert.ok(first.length < 100 && second.length < 100);
  },
};

function checkSuite(command, file) {
  const { requests } = gate(command.split(" "));
  assertTest(requests, "GET /before", `${file} > shop > (shared hooks)`);
  assertTest(requests, "GET /after", `${file} > shop > (shared hooks)`);
  for (const request of requests) assertHas(request, { "causet.unrecorded_drivers": undefined, "causet.recorded_since": undefined });

  for (const system of ["postgresql", "mysql"]) {
    for (const [title, check] of Object.entries(EXPECTATIONS)) {
      const name = `${file} > shop > ${system} > ${title}`;
      const [ofHook, ...ofTest] = requests.filter((request) => request["test.case.name"] === name);
      assert.ok(ofHook, `no request of ${name}`);
      assertHas(ofHook, { name: "GET /each", "http.route": undefined, statements: [] });
      check(ofTest, system);
    }
  }
  return requests;
}

test("mocha, through npm", () => {
  checkSuite("npm test --no-update-notifier", "test/globals.test.js");
});

test("mocha, in a worker", () => {
  checkSuite("mocha --parallel --jobs 2 test/globals.test.js", "test/globals.test.js");
});

test("jest, shuffled, with coverage", () => {
  const requests = checkSuite("jest --maxWorkers 2 --randomize --coverage globals.test jest.test", "test/globals.test.js");
  assertUnnamed(requests, "POST /concurrent");
});

for (const pool of ["forks", "threads"]) {
  test(`vitest, in ${pool}`, () => {
    const requests = checkSuite(`vitest run --pool ${pool} vitest.test`, "test/vitest.test.mjs");
    assertUnnamed(requests, "POST /concurrent");
    assertLine(requests.find((request) => request.name === "POST /typed").statements[0], "typed.ts", "AS typed");
  });
}

test("vitest's vm pools make the result unknown", () => {
  assert.match(gate(["vitest", "run", "--pool", "vmForks", "vm.test"], 3).output, /not supported/);
});

for (const command of ["node --test", "node"]) {
  test(`node:test, started by ${command}`, () => {
    const requests = checkSuite(`${command} test/node.test.mjs`, "test/node.test.mjs");
    assertTest(requests, "POST /before", "test/node.test.mjs > (shared hooks)");
    assertUnnamed(requests, "POST /concurrent");
  });
}

/** Numbers the transactions of a request from 1. A statement that commits by itself has 0. */
function transactionsOf({ statements }) {
  const ids = column(statements, "causet.db.transaction");
  const distinct = [...new Set(["autocommit", ...ids])];
  return statements.map((span, index) => `${span.name} ${distinct.indexOf(ids[index])}`).join(", ");
}

function checkNotes(requests, driver) {
  const [first, second, write, failure, nested, orm] = requests;
  for (const request of requests) {
    assertHas(request, { name: "POST /api/notes/:id", "causet.unrecorded_drivers": undefined });
    for (const span of [request, ...request.statements]) assertHas(span, { "causet.recorded_since": 3 });
  }

  const reads = [first, second].map(({ statements: [span] }) => span);
  assert.deepEqual([first, second].map(transactionsOf), ["SELECT 0", "SELECT 0"]);
  assert.deepEqual(reads.map((span) => span["db.query.parameter.0"] ?? span["db.postgresql.values"][0]).sort(), ["1", "2"]);
  assertLine(reads[0], "notes.mjs", driver === "postgres" ? "AS of_postgres" : "select.get");

  assert.equal(transactionsOf(write), "BEGIN 1, UPDATE 1, COMMIT 1");
  assertHas(write.statements[1], { "db.response.returned_rows": 2 });
  assertHas(failure, { "http.response.status_code": 409, "causet.in_test_transaction": undefined });
  assert.equal(failure.statements[0].status.code, STATUS_ERROR);
  assert.equal(transactionsOf(nested), "SELECT 0, BEGIN 1, SAVEPOINT 1, ROLLBACK 1, RELEASE 1, COMMIT 1, SELECT 0");
  assertHas(nested, { "causet.in_test_transaction": true });

  if (driver === "postgres") assertLine(orm.statements[0], "notes.mjs", "drizzle(sql)");
  if (driver === "better-sqlite3") assert.deepEqual(column(orm.statements, "causet.db.lock"), ["update", "share", undefined]);
}

// The script of npm replaces NODE_OPTIONS, and runs jest on ECMAScript modules.
for (const command of ["node --test test/socketless.test.mjs", "vitest run --globals socketless", "npm run modules --no-update-notifier"]) {
  test(`requests without a socket, under ${command}`, () => {
    const { requests } = gate(command.split(" "));
    for (const framework of ["fastify", "hono"]) {
      for (const driver of ["postgres", "better-sqlite3", "node-sqlite"]) {
        const name = `test/socketless.test.mjs > ${framework} on ${driver}`;
        checkNotes(requests.filter((request) => request["test.case.name"] === name), driver);
      }
    }
  });
}

test("routes keep their text, and the path that older snapshots have", () => {
  const { requests } = gate(["node", "test/hostile.js", "routes"]);
  assertHas(requests[0], { "http.route": "/notes/:id", "causet.earlier_route": "/notes/1", "causet.recorded_since": undefined });
  assertHas(requests[1], { "http.route": "/^\\/(?:covers)$", "causet.earlier_route": undefined });
});

for (const [condition, name] of Object.entries({ "an unrecorded driver": "node-sqlite3-wasm", "a bundled driver": "unknown-mysql" })) {
  test(`a request names ${condition}`, () => {
    assertHas(gate(["node", "test/hostile.js", condition]).requests[0], { "causet.unrecorded_drivers": name });
  });
}

test("jest finds no leak", () => {
  // Hono is an ECMAScript module, which jest loads only with this option.
  const script = 'NODE_OPTIONS="$NODE_OPTIONS --experimental-vm-modules" jest --detectLeaks small.test';
  assert.equal(gate(["sh", "-c", script]).requests.length, 1);
});

test("coverage is the same as without the recorder", () => {
  const options = ["--test", "--experimental-test-coverage", "test/small.test.js"];
  const table = /start of coverage report.*end of coverage report/s;
  const alone = spawnSync("node", options, { cwd: copyProject(), encoding: "utf8" });
  assert.equal(table.exec(gate(["node", ...options]).output)[0], table.exec(alone.stdout)[0]);
});

test("the launcher of node works without a PATH", () => {
  assert.match(gate(["sh", "-c", 'PATH=/missing "$(command -v node)" -p "6 * 7"'], 4).output, /^42$/m);
});

test("the launcher of node keeps the options and variables of a script", () => {
  const script = "console.log(process.title, process.env['a.b-c'], process.env.PATH === process.argv[1])";
  const { output } = gate(["sh", "-c", `env a.b-c=kept NODE_OPTIONS=--title=own node -e "${script}" "$PATH"`], 4);
  assert.match(output, /own kept true/);
});

for (const condition of ["fake timers", "blocked sockets", "stubbed fs", "a mocked file system", "an unhandled rejection", "process.exit"]) {
  test(`a request is recorded despite ${condition}`, () => {
    // The rejection is that of a failed statement, which is a finding.
    const hasFinding = condition === "an unhandled rejection";
    const { output, requests } = gate(["node", "test/hostile.js", condition], hasFinding ? 1 : 0);
    assert.equal(output.includes("high error-status"), hasFinding);
    assert.doesNotMatch(output, /the command failed/);
    assert.deepEqual(column(requests, "name"), ["POST /plain"]);
    assertLine(requests[0].statements[0], "test/hostile.js", '"SELECT 1"');
    assert.ok(Math.abs(requests[0].startTimeUnixNano / 1e6 - Date.now()) < TIMEOUT_MS);
  });
}

test("a process that is killed after its last response loses nothing", () => {
  const { requests } = gate(["sh", "-c", "node test/hostile.js SIGKILL; test $? = 137"]);
  assert.equal(requests[0].statements.length, 1);
});

test("a gate inside another one counts each request once", () => {
  const inner = [process.env.CAUSET, "gate", "--run", "--out", join(process.env.SCRATCH, "inner"), "--"];
  gate([...inner, "node", "test/hostile.js", "process.exit"], 4);
  assert.deepEqual(column(readRequests(join(process.env.SCRATCH, "inner")), "name"), ["POST /plain"]);
});

test("a server error fails the gate", () => {
  const { requests } = gate(["node", "test/hostile.js", "a server error"], 1);
  assert.equal(requests[0].status.code, STATUS_ERROR);
});

test("a failing hook makes the result unknown", () => {
  assert.match(gate(["node", "test/hostile.js", "a failing hook"], 3).output, /finding the line of a statement failed/);
});

test("a request that OpenTelemetry also traces links to that trace", () => {
  const { output, requests } = gate(["node", "test/hostile.js", "OpenTelemetry"]);
  assert.equal(requests[0].links[0].traceId, /traced as (\w+)/.exec(output)[1]);
});
