// The SQL drivers of this process that are not recorded. Without their names, a request would seem to have run no SQL.
//
// Known drivers are noticed when they are loaded. Any other driver for PostgreSQL or MySQL, such as one in a bundle, is
// noticed by the first message on its socket.

"use strict";

const { readFileSync } = require("node:fs");
const { Socket } = require("node:net");
const { join } = require("node:path");
const { projectFolders } = require("./project.js");
const { wrap } = require("./scope.js");

const LOADED_DRIVERS = new Set([
  ...["sqlite3", "@vscode/sqlite3", "@journeyapps/sqlcipher", "libsql", "sql.js", "node-sqlite3-wasm"],
  ...["mysql", "mariadb", "pg-mem", "tedious", "msnodesqlv8", "oracledb", "odbc", "ibm_db", "node-firebird"],
  ...["duckdb", "@duckdb/node-api", "@clickhouse/client", "snowflake-sdk"],
]);
/** An `import` of these can't be seen, so it is enough that the project depends on them. */
const IMPORTED_DRIVERS = ["@electric-sql/pglite", "@libsql/client", "@neondatabase/serverless", "@planetscale/database"];

/** The codes of StartupMessage 3.0 and 3.2, and of SSLRequest. */
const POSTGRES_GREETINGS = [196608, 196610, 80877103];

/** @typedef {"PostgreSQL" | "MySQL"} Protocol */

/** @type {Set<string>} */
const drivers = new Set();
/** @type {Set<Protocol>} */
const spoken = new Set();
/** @type {Set<Protocol>} */
const explained = new Set();

/** @param {string} path A module's path below node_modules. */
function noteModule(path) {
  const name = path.split("/", path.startsWith("@") ? 2 : 1).join("/");
  if (LOADED_DRIVERS.has(name) || IMPORTED_DRIVERS.includes(name)) drivers.add(name);
  if (name === "mysql" || name === "mariadb") explainProtocol("MySQL");
  if (path === "@prisma/client/runtime/binary") drivers.add("prisma");
}

/** @param {string} file A native module. */
function noteAddon(file) {
  if (/query_engine[^/\\]*$/.test(file)) drivers.add("prisma");
}

/** @param {Protocol} protocol One that a known driver of this process speaks. */
function explainProtocol(protocol) {
  explained.add(protocol);
}

function noteDependencies() {
  for (const folder of projectFolders()) {
    try {
      const { dependencies, devDependencies } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
      for (const name of IMPORTED_DRIVERS) {
        if (dependencies?.[name] ?? devDependencies?.[name]) drivers.add(name);
      }
    } catch {
      // Most folders have no manifest.
    }
  }
}

/** @param {unknown} message The first that a client sends. */
function noteGreeting(message) {
  if (!Buffer.isBuffer(message) || message.length < 8) return;
  if (message.readUInt32BE(0) === message.length && POSTGRES_GREETINGS.includes(message.readUInt32BE(4))) spoken.add("PostgreSQL");

  // HandshakeResponse41 and SSLRequest are packet number 1, and have a filler of zeros after the character set.
  const isFirstPacket = message.length >= 36 && message.readUIntLE(0, 3) === message.length - 4 && message[3] === 1;
  if (isFirstPacket && message.subarray(13, 32).every((byte) => byte === 0)) spoken.add("MySQL");
}

function watchDrivers() {
  noteDependencies();

  const greeted = new WeakSet();
  wrap(Socket.prototype, "_write", (proceed, socket, [message]) => {
    if (!greeted.has(socket)) noteGreeting(message);
    greeted.add(socket);
    return proceed();
  });
}

/** @returns {string | undefined} Their names, separated by commas. */
function unrecordedDrivers() {
  const unknown = [...spoken].filter((protocol) => !explained.has(protocol)).map((protocol) => `unknown-${protocol.toLowerCase()}`);
  return [...drivers, ...unknown].sort().join() || undefined;
}

module.exports = { explainProtocol, noteAddon, noteModule, unrecordedDrivers, watchDrivers };
