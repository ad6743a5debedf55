// The address describes what is shown: after each step of a random walk, a new tab with that address shows the same.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { folder, input, launch, open, painted, report } from "./browser.mjs";
import { STALE_READ, history, numbers, order } from "./inputs.mjs";
import { view } from "./servers.mjs";

/** @typedef {import("playwright-core").Page} Page */

const SEED = Number(process.env.CAUSET_SAMPLE_SEED ?? 0) % 1_000_000;
const STEPS = 30;

const browser = await launch();
after(() => browser.close());

const staleReads = input("first.jsonl", ["a", "b"].flatMap((key, number) =>
  [{ f: "put", input: 7 }, { f: "put", input: 8 }, { f: "get", output: 7 }].map((operation, at) =>
    ({ process: `client-${number}`, key, call: 20 * at, return: 20 * at + 10, status: "ok", time_unit: "ns", ...operation }))));
const histories = report(["check", "--model", "kv", "--no-merge", staleReads, input("second.jsonl", history({ operations: 300, keys: 3, clients: 4 }))]);
const orders = input("orders.jsonl", [1, 2, 3].map((trace) => order(trace, 1.7e12 + 1000 * trace)));
const run = join(folder, "run");
report([...STALE_READ, "--out", run]);

/** Runs in the page: all that the reader can change, apart from scrolling, focus and the theme. */
function shown() {
  const each = (/** @type {string} */ selector, /** @type {(element: any) => unknown} */ read) => [...document.querySelectorAll(selector)].map(read);
  return {
    fields: each("#search input, select", ({ value }) => value),
    toggles: each("main [aria-pressed]", ({ ariaPressed }) => ariaPressed),
    folds: each("main details[id]", ({ id, open }) => `${id} ${open}`),
    operation: each(".inspector", ({ textContent }) => textContent),
    range: each(".map i", ({ style }) => [style.left, style.width].map((share) => Math.round(parseFloat(share)))),
    traces: each(".list button", ({ value, ariaCurrent }) => `${value} ${ariaCurrent}`),
    spans: each(".waterfall [role=treeitem]", ({ textContent, ariaSelected, ariaExpanded }) => `${textContent} ${ariaSelected} ${ariaExpanded}`),
    axis: each(".axis", ({ textContent }) => textContent),
    events: each(".sheet + .tools .status", ({ textContent }) => textContent),
    rows: each(".rows tbody tr:not([hidden]), .card:not([hidden]) > summary", ({ textContent }) => textContent),
  };
}

/** @param {Page} page */
async function settled(page) {
  await page.waitForSelector("body.ready:not([aria-busy=true])");
  await painted(page);
  return page.evaluate(shown);
}

/** Does one thing at random, and says what. @param {Page} page @param {() => number} random */
async function step(page, random) {
  /** @template T @param {T[]} all */
  const pick = (all) => all[Math.floor(random() * all.length)];
  const any = async (/** @type {string} */ selector) => pick(await page.locator(selector).filter({ visible: true }).all());

  const kind = pick(["click", "click", "click", "click", "key", "key", "key", "menu", "type", "back", "back", "forward"]);
  if (kind === "click") {
    const selector = pick([".history button", ".waterfall .tools button", ".list button", ".spans .name", ".twist", "th button", "a[href^='#']", "main details[id] > summary", ".story li", "figure button"]);
    const target = await any(selector);
    await target?.click();
    return target && `click ${selector} ${(await target.allTextContents()).join().slice(0, 30)}`;
  }
  if (kind === "key") {
    const [target, key] = [await any(".lanes, .sheet, [role=treeitem][tabindex='0']"), pick(["ArrowUp", "ArrowDown", "ArrowLeft", "ArrowRight", "Home", "End", "Enter", "Escape", "+", "-", "0", "c", "[", "]"])];
    await target?.press(key);
    return target && `press ${key}`;
  }
  if (kind === "menu") {
    const target = await any("main select");
    const index = target && Math.floor(random() * (await target.locator("option").count()));
    await target?.selectOption({ index });
    return target && `choose ${index}`;
  }
  if (kind === "type") {
    const text = pick(["", "stock", "put", "item=sku-2", "failed"]);
    await page.locator("#filter").fill(text);
    if (text && page.url().startsWith("file:")) await page.keyboard.press("Enter");
    return `type ${text}`;
  }

  const canGo = await page.evaluate((isBack) => Reflect.get(window, "navigation")[isBack ? "canGoBack" : "canGoForward"], kind === "back");
  if (canGo) await (kind === "back" ? page.goBack() : page.goForward());
  return canGo ? kind : undefined;
}

const WALKS = { histories, traces: report(["analyze", orders]), "served traces": `${await view(orders)}/`, explanation: report(["why", run]) };
for (const [number, [name, address]] of Object.entries(WALKS).entries()) {
  test(`a new tab shows the same after each step of a random walk (${name})`, async () => {
    const random = numbers(1_000_003 * (number + 1) + SEED);
    const [{ page, problems }, { page: other }] = [await open(browser, address), await open(browser, address)];

    const steps = [];
    while (steps.length < STEPS) {
      const done = await step(page, random);
      if (!done) continue;
      steps.push(done);

      const expected = await settled(page);
      await other.goto("about:blank");
      await other.goto(await page.evaluate(() => location.href));
      assert.deepEqual(await settled(other), expected, `seed ${SEED}, at ${other.url()}\n${steps.join("\n")}`);
    }
    assert.deepEqual(problems, []);
    await Promise.all([page.close(), other.close()]);
  });
}

test("after Back, the waterfall is the one that the address names", async () => {
  const { page } = await open(browser, WALKS.traces);
  const trace = () => page.locator(".waterfall h3 + p a").innerText();
  const first = await trace();

  await page.getByLabel("Order of the traces").selectOption("Slowest");
  await page.locator(".list button:not([aria-current])").first().click();
  assert.ok(page.url().endsWith(await trace()) && (await trace()) !== first);
  await page.goBack();
  await painted(page);
  assert.deepEqual([await trace(), new URL(page.url()).hash], [first, ""]);
});

test("the next counterexample, the menu and Escape change the address", async () => {
  const { page } = await open(browser, histories);
  const addresses = new Set([page.url()]);
  for (const act of [
    () => page.getByRole("button", { name: "Next of 2 counterexamples" }).click(),
    () => page.locator(".lanes").press("Escape"),
    () => page.getByLabel("History", { exact: true }).selectOption({ index: 1 }),
  ]) {
    await act();
    const before = await settled(page);
    await page.reload();
    assert.deepEqual(await settled(page), before);
    addresses.add(page.url());
  }
  assert.equal(addresses.size, 4);
});

test("after Back, a folded period has no value that would narrow the next search", async () => {
  const { page, problems } = await open(browser, `${WALKS["served traces"]}search?utm_source=chat`);
  await page.getByText("Period").click();
  await page.getByLabel("since").fill("2023-11-14T22:13:23");
  await page.keyboard.press("Enter");
  await page.locator("h1", { hasText: "1 matching trace" }).waitFor();

  await page.goBack();
  await settled(page);
  assert.equal(await page.getByLabel("since").inputValue(), "");
  await page.getByRole("searchbox").fill("stock");
  await page.keyboard.press("Enter");
  await page.waitForURL(/where=stock/);
  assert.equal(await page.locator("h1").innerText(), "3 matching traces");
  assert.deepEqual(problems, []);
});
