// The test of test_shop.py, for Node's own runner.

const assert = require("node:assert");
const { readFileSync } = require("node:fs");
const { test } = require("node:test");

const REQUESTS = 10;

test("orders", async () => {
  const port = Number(readFileSync("port", "utf8"));
  for (let number = 1; number <= REQUESTS; number++) {
    const path = number === REQUESTS ? process.env.LAST_PATH : "order";
    const response = await fetch(`http://127.0.0.1:${port}/${path}`);
    assert.equal(await response.text(), "done");
  }
});
