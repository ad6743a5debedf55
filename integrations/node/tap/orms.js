// Hooks for Knex, Sequelize and Drizzle, which call the driver long after the project called them.

"use strict";

const { callSite } = require("./project.js");
const { detach, rememberAwaiter, rememberCaller, scopes, wrap } = require("./scope.js");

/** @import { Foreign } from "./scope.js" */

const KNEX_LOCKS = new Map([
  ["forUpdate", "update"],
  ["forNoKeyUpdate", "update"],
  ["forShare", "share"],
  ["forKeyShare", "share"],
]);

/** @type {WeakMap<object, import("./project.js").Site | undefined>} */
const siteOfBuilder = new WeakMap();

/** @param {Foreign} Client */
function hookKnexClient({ prototype }) {
  detach(prototype, "acquireConnection");
  detach(prototype, "releaseConnection");

  // `await` starts a builder from an empty stack, so its line is the one that created it.
  wrap(prototype, "raw", noteBuilder);
  wrap(prototype, "queryBuilder", noteBuilder);
  wrap(prototype, "runner", (proceed, _, [builder]) => {
    const runner = proceed();
    const trace = scopes.getStore()?.trace;
    const lock = KNEX_LOCKS.get(builder?._single?.lock);
    if (trace && runner?.run) wrap(runner, "run", (run) => scopes.run({ trace, site: siteOfBuilder.get(builder), lock }, run));
    return runner;
  });
}

/** @param {Foreign} Client */
function hookKnexDialect({ prototype }) {
  if (Object.hasOwn(prototype, "queryBuilder")) wrap(prototype, "queryBuilder", noteBuilder);
}

/** @param {() => object} create */
function noteBuilder(create) {
  const builder = create();
  if (scopes.getStore()) siteOfBuilder.set(builder, callSite());
  return builder;
}

/** @param {Foreign} Sequelize */
function hookSequelize({ prototype }) {
  rememberCaller(prototype, "query");
}

/** @param {Foreign} ConnectionManager */
function hookSequelizePool({ prototype }) {
  detach(prototype, "getConnection");
  detach(prototype, "releaseConnection");
}

/** @param {Foreign} QueryPromise */
function hookDrizzle({ prototype }) {
  rememberAwaiter(prototype);
}

module.exports = { hookDrizzle, hookKnexClient, hookKnexDialect, hookSequelize, hookSequelizePool };
