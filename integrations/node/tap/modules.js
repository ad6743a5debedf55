// The list of modules that get hooks, and the two loaders that they come through: that of Node.js, and jest's.
//
// Most are CommonJS inside, so `import` takes the same way. esm.js brings the others here.

"use strict";

const Module = require("node:module");
const { join, sep } = require("node:path");
const { hookJestModules } = require("./esm.js");
const fastify = require("./fastify.js");
const { hookHono } = require("./hono.js");
const http = require("./http.js");
const mysql = require("./mysql.js");
const orms = require("./orms.js");
const { guard } = require("./output.js");
const pg = require("./pg.js");
const postgres = require("./postgres.js");
const runners = require("./runners.js");
const { wrap } = require("./scope.js");
const { hookBetterSqlite } = require("./sqlite.js");
const { noteAddon, noteModule } = require("./unrecorded.js");

/** @import { Foreign } from "./scope.js" */

const PACKAGES = `${sep}node_modules${sep}`;

/** @type {Map<string, (exportedClass: Foreign) => void>} */
const HOOKS = new Map([
  ["express/lib/router", http.hookExpressRouter],
  ["express/lib/router/layer", http.hookExpressLayer],
  ["router", http.hookExpressRouter],
  ["router/lib/layer", http.hookExpressLayer],
  ["find-my-way", fastify.hookRouter],
  ["hono/dist/hono", hookHono],
  ["hono/dist/preset/quick", hookHono],
  ["hono/dist/preset/tiny", hookHono],
  ["hono/quick", hookHono],
  ["hono/tiny", hookHono],
  ["postgres/src/query", postgres.hookQuery],
  ["pg/lib/client", pg.hookClient],
  ["pg/lib/native/client", pg.hookNativeClient],
  ["pg-pool", pg.hookPool],
  ["mysql2/lib/connection", mysql.hookConnection],
  ["mysql2/lib/base/connection", mysql.hookConnection],
  ["mysql2/lib/pool", mysql.hookPool],
  ["mysql2/lib/base/pool", mysql.hookPool],
  ["knex/lib/client", orms.hookKnexClient],
  ["knex/lib/dialects/postgres", orms.hookKnexDialect],
  ["knex/lib/dialects/mysql", orms.hookKnexDialect],
  ["knex/lib/dialects/sqlite3", orms.hookKnexDialect],
  ["drizzle-orm/query-promise", orms.hookDrizzle],
  ["sequelize/lib/sequelize", orms.hookSequelize],
  ["sequelize/lib/dialects/abstract/connection-manager", orms.hookSequelizePool],
  ["mocha/lib/runnable", runners.hookMocha],
  ["jest-runtime/build", hookJestRuntime],
]);

/** Where a module has its class, if it exports more than that. */
const EXPORT_NAMES = ["default", "Runnable", "Hono", "Query", "QueryPromise"];

/** The classes, and the runtimes of jest, that have their hooks. */
const hooked = new WeakSet();

function hookModules() {
  wrap(Module.prototype, "load", (proceed, module, [file]) => {
    const result = proceed();
    hookModule(String(file), module.exports);
    return result;
  });

  wrap(process, "dlopen", (proceed, _, [module, file]) => {
    const result = proceed();
    noteAddon(String(file));
    if (module.exports?.StatementIterator && module.exports.Database) guard("hooking better-sqlite3", () => hookBetterSqlite(module.exports));
    return result;
  });
}

/**
 * @param {string} file
 * @param {Foreign} exports
 */
function hookModule(file, exports) {
  const start = file.lastIndexOf(PACKAGES);
  if (start < 0) return;

  const path = file.slice(start + PACKAGES.length).replaceAll(sep, "/");
  const name = path.replace(/(\/index)?(\.c?js)?$/, "").replace("/cjs/", "/");
  noteModule(name);
  const hook = HOOKS.get(name);
  if (!hook) return;

  guard(`hooking ${name}`, () => {
    const exportedClass = typeof exports === "function" ? exports : EXPORT_NAMES.map((key) => exports[key]).find(Boolean);
    // In a cycle of imports, jest returns a module before it has its exports. It comes by again when it is complete.
    if (!exportedClass || hooked.has(exportedClass)) return;
    hooked.add(exportedClass);
    hook(exportedClass);
  });
}

/**
 * jest has one runtime for each test file, which loads every library anew.
 * @param {Foreign} Runtime
 */
function hookJestRuntime({ prototype }) {
  hookJestModules(hookModule);
  wrap(prototype, "requireModule", (proceed, runtime, [from, specifier]) => {
    if (!hooked.has(runtime)) {
      hooked.add(runtime);
      guard("hooking jest", () => runners.hookJestEnvironment(runtime._environment, runtime._testPath));
    }

    const exports = proceed();
    if (typeof specifier !== "string") hookModule(from, exports);
    else hookModule(specifier.startsWith(".") ? join(from, "..", specifier) : PACKAGES + specifier, exports);
    return exports;
  });
}

module.exports = { hookModules };
