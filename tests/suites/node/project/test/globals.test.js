// For mocha and jest, whose functions are global.

"use strict";

const { start } = require("../app.js");
const defineSuite = require("./suite.js");

const { describe, it, beforeEach, beforeAll, afterAll, before = beforeAll, after = afterAll } = globalThis;

defineSuite({ describe, it, before, beforeEach, after }, () => start({ pg: require("pg"), mysql: require("mysql2") }));
