// The entry of the recorder, which `causet gate --run` loads into every Node.js process with `--require`.
//
// It writes each HTTP request, with its test and its SQL statements, as OTLP JSON to the folder CAUSET_RECORDER_DIR.
// Paths are relative to CAUSET_RECORDER_ROOT. Versions of Node.js that are too old must still be able to parse this file.

"use strict";

// A gate that runs inside another one has two copies of this file in NODE_OPTIONS.
const STARTED = Symbol.for("causet.recorder");

if (process.env.CAUSET_RECORDER_DIR && parseInt(process.versions.node, 10) >= 18 && !(STARTED in process)) {
  Object.defineProperty(process, STARTED, { value: true });
  require("./output.js").guard("starting the recorder", function () {
    require("./output.js").markStarted();
    require("./launcher.js").restorePath();
    require("./unrecorded.js").watchDrivers();
    require("./modules.js").hookModules();
    require("./http.js").hookServers();
    require("./fastify.js").hookInstances();
    require("./sqlite.js").hookNodeSqlite();
    require("./esm.js").preloadModules();
    require("./runners.js").hookNodeTest();
  });
}
