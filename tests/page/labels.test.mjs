// A history is legible as it opens: its heading, its labels and its linearization points.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { input, launch, open, report } from "./browser.mjs";
import { drawing, overlap } from "./canvas.mjs";
import { history } from "./inputs.mjs";

/** @typedef {import("playwright-core").Page} Page */

const browser = await launch();
after(() => browser.close());

const WIDTHS = [360, 1280, 2560];

/** @param {object[]} operations */
const check = (operations, model = "register") => report(["check", input("history.jsonl", operations), "--model", model]);

/** @param {string} address @param {number} width @param {(page: Page) => Promise<void>} act */
async function visit(address, width, act) {
  const { page, problems } = await open(browser, address, { viewport: { width, height: 800 } });
  await act(page).finally(() => page.close());
  assert.deepEqual(problems, []);
}

/** @param {string} process @param {"read" | "write"} f @param {unknown} value @param {number} call @param {number} [end] */
const operation = (process, f, value, call, end) =>
  ({ process, f, [f === "read" ? "output" : "input"]: value, call, return: end, status: end === undefined ? "info" : "ok", time_unit: "ns" });

/** @param {number} length The duration of each. */
const writes = (length) => Array.from({ length: 200 }, (_, at) => operation("a", "write", 7 ** (at % 12), 10 * at + 10, 10 * at + 10 + length));

/** @param {Page} page */
async function assertLegible(page) {
  const { bars } = await drawing(page);
  assert.ok(bars.some(({ label }) => label));
  for (const { label, color, hasPoint } of bars.filter(({ isClipped }) => !isClipped)) {
    assert.match(label, /^[^…]+$/);
    if (color === "path-fill") assert.ok(hasPoint, `${label} has no linearization point`);
  }
}

// Without a read, a history tests nothing.
const lastRead = operation("a", "read", 7 ** (199 % 12), 2010, 2011);
const VALID = {
  "one key": check(history({ operations: 600, keys: 1, clients: 5, stale: false }), "kv"),
  "several keys": check(history({ operations: 600, keys: 4, clients: 5, stale: false }), "kv"),
  "40 clients": check(history({ operations: 600, keys: 20, clients: 40, stale: false }), "kv"),
  "short, long and pending operations": check([operation("b", "write", 0, 0, 1e9), operation("c", "write", 2, 1), ...writes(1), lastRead]),
  "instantaneous operations": check([...writes(0), lastRead]),
};
for (const [name, address] of Object.entries(VALID)) {
  test(`a valid history opens with labels and linearization points: ${name}`, async () => {
    for (const width of WIDTHS) await visit(address, width, assertLegible);
  });
}

test("labels stay legible after following a link, and after choosing a key", () => visit(`${VALID["several keys"]}#history=0&op=400`, 1280, async (page) => {
  await assertLegible(page);
  await page.getByLabel("Key", { exact: true }).selectOption({ index: 2 });
  await assertLegible(page);
}));

/** Each label is complete, in a red bar or in a callout that can't be mistaken for a bar. @param {Page} page @param {string[]} labels */
async function assertComplete(page, labels) {
  const { width, height, bars, boxes, callouts } = await drawing(page);
  const inBars = bars.filter(({ color }) => color === "bad-fill").map(({ label }) => label);
  const below = callouts.map(({ text }) => text).join("");
  for (const label of labels) assert.ok(inBars.includes(label) || below.includes(`${label} (process`), `${label} is not in ${inBars} or ${below}`);
  for (const label of inBars) assert.doesNotMatch(label, /…$/);

  const filled = boxes.filter(({ left, right }) => right - left > 2);
  for (const callout of callouts) {
    assert.ok(callout.left >= 0 && callout.right <= width && callout.bottom <= height, `${callout.text} is clipped`);
    assert.deepEqual([...bars, ...filled, ...callouts].filter((other) => overlap(callout, other)), [callout]);
  }
}

for (const [name, value] of Object.entries({ short: "v", long: "0123456789".repeat(12), "full-width": "値".repeat(30), markup: "<img src=x>" })) {
  test(`a counterexample has complete labels at any zoom: ${name} values`, async () => {
    // Failed writes put a distance between the decisive operations, and leave no room beside them.
    const [stale, fresh] = [`${value}1`, `${value}2`];
    const failed = writes(9).map((write) => ({ ...write, status: "fail" }));
    const address = check([operation("a", "write", stale, 0, 1), operation("a", "write", fresh, 2, 3), ...failed, operation("a", "read", stale, 2010, 2011)]);
    const labels = [`write "${fresh}"`, `read → "${stale}" ✗`];

    for (const width of WIDTHS) {
      await visit(address, width, async (page) => {
        await assertComplete(page, labels);
        await page.getByRole("button", { name: "Real time" }).click();
        await page.getByRole("button", { name: "Whole" }).click();
        await assertComplete(page, labels);
      });
    }
  });
}

test("a compact counterexample has its labels in its bars", () => visit(check(history({ operations: 600, keys: 1, clients: 5 }), "kv"), 1280, async (page) => {
  const { bars, callouts } = await drawing(page);
  assert.deepEqual(callouts, []);
  assert.ok(bars.some(({ label }) => /^get → \d+ ✗$/.test(label)));
  assert.match(await page.locator(".inspector").innerText(), /Longest valid linearization/);
}));

test("the heading says which property holds", () => visit(VALID["one key"], 1280, async (page) => {
  assert.equal(await page.locator("h1").innerText(), "holds: linearizable kv");
}));

for (const [name, length] of Object.entries({ concurrent: 1e6, "short-lived": 25 })) {
  test(`a counterexample opens legibly among thousands of ${name} processes`, () => {
    const crowd = Array.from({ length: 2000 }, (_, at) => operation(`p${at}`, "read", 1, 10 * at + 10, 10 * at + 10 + length));
    const writes = [operation("w", "write", 1, 0, 1), operation("w", "write", 2, 30_000, 30_001)];
    return visit(check([...writes, ...crowd, operation("z", "read", 1, 30_002, 30_003)]), 1280, async (page) => {
      const { height, bars } = await drawing(page);
      assert.ok(height < 800);
      assert.deepEqual(bars.filter(({ color }) => color === "bad-fill").map(({ label }) => label), ["write 1", "write 2", "read → 1 ✗"]);

      await page.getByRole("button", { name: "Show all processes" }).click();
      assert.ok((await drawing(page)).height > height);
    });
  });
}

test("the states begin with the initial value that the verdict assumes", () => {
  const operations = [operation("a", "read", 5, 0, 1), operation("a", "write", 1, 2, 3), operation("a", "write", 2, 4, 5), operation("a", "read", 1, 6, 7)];
  return visit(check(operations), 1280, async (page) => {
    assert.match(await page.locator("table.order").innerText(), /at first\s+5\s.*read → 1\s+no order can include it/s);
  });
});
