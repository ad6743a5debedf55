// A page claims only what was checked, and its charts agree with its text.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { folder, input, launch, open, report } from "./browser.mjs";
import { attributes, span } from "./inputs.mjs";
import { collect, view } from "./servers.mjs";

/** @typedef {import("playwright-core").Page} Page */

const browser = await launch();
after(() => browser.close());

const CHECK = ["--property", "linearizable", "--model", "register"];
const text = (/** @type {Page} */ page, /** @type {string} */ selector) => page.locator(selector).first().innerText();
const headline = (/** @type {Page} */ page, /** @type {RegExp} */ hasText) => page.locator("h1", { hasText }).waitFor();

/** Two writes, and a read that returns a value. @param {number} read */
const register = (read, epoch = Date.now()) => ({
  resourceSpans: [["write", "input", 1], ["write", "input", 2], ["read", "output", read]].map(([f, field, value], at) => {
    const more = { attributes: attributes({ "causet.op.f": `${f}`, "causet.op.key": "k", "causet.op.process": "client", [`causet.op.${field}`]: `${value}` }) };
    return span({ trace: 0xa1 + at, id: 0xb1 + at, service: "store", name: `${f}`, from: 10 * at, to: 10 * at + 5, epoch, more });
  }),
});

test("a violation is counted once, keeps its link across a restart, and leads to its traces", async () => {
  const options = [...CHECK, "--max-delay", "300ms", "--store", join(folder, "kept")];
  const before = await collect(...options);
  const { page } = await open(browser, `${before.live}/`);
  await before.send(register(1));
  await headline(page, /^1 violation/);
  const link = await page.getByRole("link", { name: "Link to this" }).getAttribute("href");
  await page.goto(`${before.live}/trace?span=${"b3".padStart(16, "0")}`);
  assert.match(await text(page, ".detail"), /store read/);
  await before.stop();

  const { live } = await collect(...options);
  await page.goto(`${live}/${link}`);
  await headline(page, /^1 violation/);
  assert.equal(await page.locator(`.card${link}`).count(), 1);
  await page.locator(".card .examples a").last().click();
  assert.match(await text(page, ".detail"), /store read/);
});

test("a stale read just before a restart is shown once, and no unknown verdict stays", async () => {
  const options = [...CHECK, "--max-delay", "2s", "--store", join(folder, "restarted")];
  const before = await collect(...options);
  await before.send(register(1));
  await before.stop();

  const { live } = await collect(...options);
  const { page } = await open(browser, `${live}/`);
  while (!/causet_violations_total 1/.test(await (await fetch(`${live}/metrics`)).text())) await page.waitForTimeout(200);
  await page.reload();
  await page.locator("#findings:not(:has(.card ~ .card))").waitFor();
  assert.match(await text(page, "h1"), /^1 violation/);
});

test("the live page says `no findings` only when the operations are checked", async () => {
  const unchecked = await collect("--max-delay", "300ms");
  const { page } = await open(browser, `${unchecked.live}/`);
  await unchecked.send(register(1));
  await headline(page, /^3 operations not checked$/);
  assert.match(await text(page, "#top"), /--property linearizable/);

  const checked = await collect(...CHECK, "--max-delay", "3s");
  await page.goto(`${checked.live}/`);
  await checked.send(register(2));
  await headline(page, /still checking 3 operations/);
  await headline(page, /^no findings$/);
});

test("an analysis checks the operations of its period, whatever it selects", async () => {
  const path = input("register.jsonl", [register(1, 1.7e12)]);
  const address = await view(path);
  for (const query of ["", "since=2023-11-14T22:13:00", "where=read"]) {
    const { page } = await open(browser, `${address}/analysis?${query}`);
    assert.match(await text(page, "h1"), /stale read/, query);
    assert.doesNotMatch(await text(page, "#top"), /no findings/, query);
  }

  const { page } = await open(browser, report(["analyze", path]));
  assert.match(await text(page, "#top"), /operations are not checked/);
  assert.doesNotMatch(await text(page, "#top"), /no findings/);
});

test("a trace that has left the live page has a link into the store", async () => {
  const options = ["--store", join(folder, "traces")];
  const before = await collect(...options);
  await before.send(register(2));
  await before.stop();

  const { page } = await open(browser, `${(await collect(...options)).live}/#trace=${"a2".padStart(32, "0")}`);
  await page.locator("#gone a").click();
  assert.match(await text(page, ".spans"), /store write/);
});

test("a viewer that was refused tries again", async () => {
  const { live, send } = await collect("--max-delay", "300ms");
  const others = new AbortController();
  const streams = [];
  do streams.push(await fetch(`${live}/events`, { signal: others.signal }));
  while (streams.at(-1)?.ok);

  const { page } = await open(browser, `${live}/`);
  await page.getByRole("button", { name: "No connection" }).waitFor();
  others.abort();
  await send(register(2));
  await page.locator(".list button").first().waitFor();
});

test("the live page opens with the incident that is going on, and then lists it as an earlier one", async () => {
  const { live, send } = await collect("--max-delay", "300ms");
  const { page, problems } = await open(browser, `${live}/`);

  let [trace, duration, isSending] = [0, 10, true];
  const request = () => span({ trace: ++trace, id: 1, service: "orders", name: "GET /a", from: trace * 100, to: trace * 100 + duration * (1 + (trace % 7) / 50) });
  await send({ resourceSpans: Array.from({ length: 200 }, request) });
  duration = 90;
  const traffic = (async () => {
    for (; isSending; await page.waitForTimeout(500)) await send({ resourceSpans: Array.from({ length: 10 }, request) });
  })();

  await headline(page, /^1 open incident: orders/);
  assert.match(await text(page, "main > section"), /^Incidents\s+open orders.*since 2023-11-14 22:13:40 UTC.*GET \/a/is);
  duration = 10;
  await page.locator("#incidents", { hasText: /No incident is open.*Earlier incidents.*was resolved after/s }).waitFor({ timeout: 90_000 });
  isSending = false;
  await traffic;
  assert.equal(await page.locator("#incidents .server").count(), 1);
  assert.deepEqual(problems, []);
});

test("the main search box finds operations, and long values do not cut the proof", async () => {
  const value = (/** @type {number} */ last) => `${"x".repeat(900)}${last}`;
  const operations = [{ f: "write", input: value(1) }, { f: "write", input: value(2) }, { f: "read", output: value(1) }];
  const path = input("long.jsonl", operations.map((each, at) => ({ ...each, process: `client-${at}`, call: 2 * at, return: 2 * at + 1, status: "ok" })));

  for (const address of [report(["check", path]), await view(path)]) {
    const { page } = await open(browser, address);
    assert.match(await text(page, "[data-kind=returned-before]"), /^write "x+…x+1" returned before write "x+…x+2" was called$/);

    await page.locator("#filter").fill("client-1");
    assert.match(await text(page, "#bar output"), /1 operation; Enter/);
    await page.keyboard.press("Enter");
    assert.equal(await text(page, ".inspector dd"), "client-1");
  }
});

test("an outage has its length and its harm in the chart of servers, and its errors in the graph", async () => {
  const { page } = await open(browser, report(["analyze", "testdata/rides/refused-connections.jsonl.zst"]));
  const widths = await page.locator("#cluster .server > svg").evaluateAll((all) => all.map((fault) => parseFloat(fault.getAttribute("width") ?? "")));
  assert.ok(widths.length > 0 && widths.every((width) => width > 45 && width < 55), `half of the recording: ${widths}`);
  assert.equal(await page.locator("#cluster .harmful").count(), widths.length);
  assert.match((await page.locator(".call.failing title").allTextContents()).join("\n"), /payments → users: \d+ calls, 30 failed/);
});

test("a comparison marks no faster call as slower, and its words agree with its counts", async () => {
  /** Each request has so many queries. @param {string} name @param {{requests: number, queries: number, ms: number, failing: number}} shape */
  const recording = (name, { requests, queries, ms, failing }) => input(name, Array.from({ length: requests }, (_, at) => {
    const [common, length] = [{ trace: at + 1, epoch: 1.7e12 + 1000 * at }, ms * (1 + (at % 10) / 50)];
    const more = { status: { code: at % 10 < failing ? 2 : 0 } };
    const calls = Array.from({ length: queries }, (_, query) => span({ ...common, id: 2 + query, parent: 1, service: "stock", name: "count", from: query * length, to: (query + 1) * length, more }));
    return { resourceSpans: [span({ ...common, id: 1, service: "shop", name: "GET /", from: 0, to: queries * length + 1, more }), ...calls] };
  }));
  const base = recording("base.jsonl", { requests: 100, queries: 4, ms: 42, failing: 0 });
  const head = recording("head.jsonl", { requests: 300, queries: 2, ms: 2, failing: 8 });

  const { page } = await open(browser, report(["diff", base, head]));
  assert.match(await text(page, "#changes"), /fewer calls per request ×2.0.*faster ×21.*400 → 600/s);
  assert.equal(await page.locator(".waterfall .usual").count(), 0);
});
