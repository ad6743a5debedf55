// A test that covers all of its code, and retains nothing.

"use strict";

const { Hono } = require("hono");

const { it } = globalThis.it ? globalThis : require("node:test");

it("is served", () => {
  new Hono().get("/small", () => ({ status: 200 })).fetch({ method: "GET", url: "http://localhost/small" });
});
