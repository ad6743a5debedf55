// The collector's live page while spans arrive.

import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { launch, open, painted } from "./browser.mjs";
import { attributes, order, span } from "./inputs.mjs";
import { collect } from "./servers.mjs";

const shop = createServer((_, response) => response.setHeader("content-type", "text/html").end("<p>shop"));
await new Promise((done) => shop.listen(0, "127.0.0.1", () => done(null)));
const origin = `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (shop.address()).port}`;
const { otlp, live, send } = await collect("--max-delay", "300ms", "--allow-origin", origin, "--property", "linearizable", "--model", "register");
const browser = await launch();
after(async () => {
  await browser.close();
  shop.close();
});

/** A trace of one span. @param {number} trace @param {string} name @param {object} [more] */
const single = (trace, name, more) => span({ trace, id: trace, service: "other", name, from: (trace % 10) * 50, to: (trace % 10) * 50 + 5, epoch: Date.now(), more });

test("the live page follows what arrives, and keeps what the reader did", async () => {
  const { page, problems } = await open(browser, `${live}/`);
  assert.equal(await page.locator("h1").innerText(), "waiting for traces");
  assert.equal(await page.locator("#top code").first().innerText(), `OTEL_EXPORTER_OTLP_ENDPOINT=${otlp}`);
  assert.equal(await page.locator("#search button").first().innerText(), "Analyze", "Enter presses the first button, as in `causet view`");
  for (const trace of [1, 2, 3]) await send(order(trace, Date.now()));
  await page.locator(".list button").nth(2).waitFor();
  assert.equal(await page.locator(".service").count(), 4);
  assert.match(await page.locator("#window").innerText(), /sliding window/);
  assert.deepEqual(await page.locator("#rates .x i").allTextContents(), ["−120 s", "−60 s", "now"]);
  const register = [["write", "input", "1"], ["write", "input", "2"], ["read", "output", "1"]].map(([f, field, value], at) =>
    single(1001 + at, f, { attributes: attributes({ "causet.op.f": f, "causet.op.process": "client", [`causet.op.${field}`]: value }) }));
  await send({ resourceSpans: register });
  await page.locator("h1", { hasText: /^1 violation/ }).waitFor();

  await page.keyboard.press(" ");
  assert.equal(await page.locator("#live").innerText(), "Continue");
  await send({ resourceSpans: [single(2000, "GET /paused")] });
  while (!(await (await fetch(live)).text()).includes("GET /paused")) await page.waitForTimeout(200);
  await page.waitForTimeout(1500);
  assert.equal(await page.getByText("GET /paused").count(), 0);
  await page.keyboard.press(" ");
  await page.locator(".list button", { hasText: "GET /paused" }).waitFor();

  await page.locator("h1").selectText();
  await page.getByRole("button", { name: "Paused while text is selected" }).click();
  assert.equal(await page.locator("#live").innerText(), "Pause");

  await page.locator("#filter").pressSequentially("stock");
  assert.equal(await page.locator(".list button").count(), 3);
  await page.locator(".list button").first().click();
  await page.locator(".spans .name").nth(1).click();
  await page.locator("#operations th button").first().focus();
  await send(order(4, Date.now()));
  await page.locator(".list button").nth(3).waitFor();
  assert.deepEqual(await page.locator("#operations tbody tr:visible td:first-child").allTextContents(), ["stock"]);
  assert.match(await page.locator(".detail").innerText(), /sku-/);
  assert.ok(await page.evaluate(() => document.activeElement?.matches("#operations th button")), "new content takes the focus away");

  for (const path of ["/", `/trace/${"1".padStart(32, "0")}`]) {
    await page.goto(live + path);
    await page.locator(".spans").waitFor();
    for (const width of [360, 390, 1280, 3840]) {
      await page.setViewportSize({ width, height: 800 });
      await painted(page);
      assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, `${path} at ${width}`);
      const clipped = () => [...document.querySelectorAll("body *")].filter((each) => each.clientWidth > 2 && each.scrollWidth > each.clientWidth + 1 && getComputedStyle(each).overflowX !== "visible").map(({ className, id }) => className || id);
      if (width === 390) assert.deepEqual(await page.evaluate(clipped), [], path);
    }
  }
  assert.deepEqual(problems, []);
});

test("hidden tabs leave their connections to others, and catch up when they are shown", async () => {
  const context = await browser.newContext();
  const show = (/** @type {import("playwright-core").Page} */ page, /** @type {boolean} */ isShown) => page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, !isShown);
  for (let tabs = 0; tabs < 8; tabs++) {
    const page = await context.newPage();
    await page.goto(`${live}/`);
    await page.waitForSelector("body.ready");
    await show(page, false);
  }

  await send({ resourceSpans: [single(2001, "GET /hidden")] });
  while (!(await (await fetch(live)).text()).includes("GET /hidden")) await new Promise((done) => setTimeout(done, 200));
  await show(context.pages()[0], true);
  await context.pages()[0].locator(".list button", { hasText: "GET /hidden" }).waitFor();
  await context.close();
});

test("the headline counts more violations than the page lists", { timeout: 30_000 }, async () => {
  const staleRead = (/** @type {number} */ key) => [["write", "input", "1"], ["write", "input", "2"], ["read", "output", "1"]].map(([f, field, value], at) =>
    single(5001 + 10 * key + at, f, { attributes: attributes({ "causet.op.f": f, "causet.op.key": `k${key}`, "causet.op.process": `c${key}`, [`causet.op.${field}`]: value }) }));
  await send({ resourceSpans: Array.from({ length: 25 }, (_, key) => staleRead(key)).flat() });

  const { page } = await open(browser, `${live}/`);
  await page.locator("h1", { hasText: /^26 violations/ }).waitFor();
});

test("a waterfall names the nodes of a cluster, and shows the logs of a span", async () => {
  const onNode = (/** @type {number} */ id) => {
    const group = span({ trace: 4000, id, parent: id - 1, service: "raft", name: "append", from: id, to: 9, epoch: Date.now() });
    return { ...group, resource: { attributes: attributes({ "service.name": "raft", "service.instance.id": `n${id}` }) } };
  };
  const resourceSpans = [onNode(1), onNode(2)];
  const [{ traceId, spanId }] = resourceSpans[1].scopeSpans[0].spans;
  const logRecords = [{ traceId, spanId, severityNumber: 13, body: { stringValue: "<b>slow</b> disk" } }];
  await send({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }, "logs");
  await send({ resourceSpans });
  while (!(await fetch(`${live}/trace/${traceId}`)).ok) await new Promise((done) => setTimeout(done, 200));
  const { page, problems } = await open(browser, `${live}/trace/${traceId}`);
  assert.deepEqual(await page.locator(".spans .name b").allTextContents(), ["raft/n1 ", "raft/n2 "]);
  await page.locator(".spans .name").nth(1).click();
  assert.match(await page.locator(".detail").innerText(), /Logs \(1\)\s+WARN at .* <b>slow<\/b> disk/);
  assert.deepEqual(problems, []);
});

test("a page of an allowed origin sends spans with sendBeacon", { timeout: 30_000 }, async ({ signal }) => {
  const page = await browser.newPage();
  await page.goto(origin);
  const beacon = JSON.stringify({ resourceSpans: [single(3000, "GET /beacon")] });
  await page.evaluate(([address, body]) => navigator.sendBeacon(address, new Blob([body], { type: "application/json" })), [`${otlp}/v1/traces`, beacon]);
  while (!(await (await fetch(live, { signal })).text()).includes("GET /beacon")) await page.waitForTimeout(200);
});
