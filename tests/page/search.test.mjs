// `causet view`: the search of a whole input, and the comparison of two traces.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { get } from "node:http";
import { after, test } from "node:test";
import { REPOSITORY, input, launch, open, painted, report } from "./browser.mjs";
import { attributes, order, span } from "./inputs.mjs";
import { view } from "./servers.mjs";

/** More than a page embeds. */
const TRACES = 1500;
const MARKUP = '"><img src=x onerror=alert(1)>';

/** Each request makes one query, but the last one makes five. @param {number} trace */
function request(trace) {
  const queries = trace === TRACES ? 5 : 1;
  const common = { trace, service: "shop", epoch: 1.7e12 + trace * 100 };
  const ofRoot = { attributes: attributes({ order: `k-${trace}`, note: MARKUP }) };
  const ofQuery = { attributes: attributes({ "db.system": "postgresql", "db.statement": "SELECT a FROM items WHERE b = 'secret'" }) };

  const resourceSpans = [span({ ...common, id: 1, name: "GET /order", from: 0, to: 2 + 3 * queries, more: ofRoot })];
  for (let query = 0; query < queries; query++) {
    resourceSpans.push(span({ ...common, id: 2 + query, parent: 1, name: "SELECT", from: 1 + 3 * query, to: 3 + 3 * query, more: ofQuery }));
  }
  return { resourceSpans };
}

const browser = await launch();
after(() => browser.close());

/** Clicks, and waits for the next page. @param {import("playwright-core").Locator} control */
async function follow(control) {
  const page = control.page();
  const before = page.url();
  await control.click();
  await page.waitForURL((url) => url.href !== before);
  await page.waitForSelector("body.ready");
}

/** @param {import("playwright-core").Page} page @param {string} condition */
async function submit(page, condition, button = "List") {
  await page.getByRole("searchbox").fill(condition);
  await follow(page.getByRole("button", { name: button, exact: true }));
}

const shop = await view(input("shop.jsonl", Array.from({ length: TRACES }, (_, at) => request(at + 1))));

test("view: a search leads to any trace, and to its attributes", async () => {
  const { page, problems } = await open(browser, `${shop}/`);
  assert.match(await page.locator(".counts").innerText(), /1,500 traces/);

  await submit(page, 'attribute("order") == "k-777"');
  assert.equal(await page.locator("h1").innerText(), "1 matching trace");
  await follow(page.getByRole("link", { name: "shop GET /order" }));
  await page.locator(".spans .name").first().click();
  assert.match(await page.locator(".detail").innerText(), /k-777/);

  await submit(page, 'attribute("order") ~ "k-7?"', "Analyze");
  assert.match(await page.locator(".counts").innerText(), /\b10 traces/);
  assert.deepEqual(problems, []);
});

test("view: a list says what it omits, and two of its traces are compared", async () => {
  const { page, problems } = await open(browser, `${shop}/attributes`, { viewport: { width: 390, height: 800 } });
  await follow(page.getByRole("link", { name: "order", exact: true }));
  assert.match(await page.locator("#groups").innerText(), /showing 100 of 1,501/);
  await submit(page, "order=k-*");
  assert.match(await page.locator("#found").innerText(), /showing 20 of 1,500/);
  await follow(page.getByRole("link", { name: "List 100" }));
  assert.equal(await page.locator("#found tbody tr").count(), 100);
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 390);

  for (const row of [0, 1]) await page.getByRole("checkbox").nth(row).check();
  await follow(page.getByRole("button", { name: "Compare two" }));
  const cells = await page.locator("#compared tbody tr").nth(1).locator("td").allTextContents();
  assert.deepEqual(cells.slice(1), ["more calls in A", "5", "1", "10.0 ms", "2.00 ms", "−8.00 ms"]);
  assert.deepEqual(await page.locator("#differing td").allTextContents(), ["order", "k-1500", "k-1"]);
  assert.doesNotMatch(await page.locator("main").innerText(), /secret/);
  assert.deepEqual(problems, []);
});

test("view: a mistake keeps what was typed, as text", async () => {
  const { page, problems } = await open(browser, `${shop}/attributes`);
  await submit(page, MARKUP);
  assert.match(await page.getByRole("alert").innerText(), /column/);
  assert.equal(await page.getByRole("searchbox").inputValue(), MARKUP);

  await submit(page, 'attribute("db.statement") ~ "*s*"');
  assert.match(await page.getByRole("alert").innerText(), /--show-values/);
  assert.deepEqual(problems.filter((problem) => !problem.includes("400")), []);
});

test("view: another host name is refused", async () => {
  const status = await new Promise((done) => get(shop, { headers: { host: "other.example" } }, (response) => done(response.resume().statusCode)));
  assert.equal(status, 403);
});

test("view: a history shows its verdict and its lines", async () => {
  const { page, problems } = await open(browser, await view("testdata/cli/input/register.jsonl"));
  assert.match(await page.locator("#findings").innerText(), /but the value was 2.*register\.jsonl:\d/s);
  assert.deepEqual(problems, []);
});

const BROWSE = "testdata/cases/explore/selections";

/** Drags over the top of the plot, from beside its left edge to beyond its right one. @param {import("playwright-core").Page} page */
async function dragOverSlowTraces(page) {
  const plot = await page.locator(".plot").boundingBox();
  assert.ok(plot && plot.y + plot.height < 800, "the plot is on the first screen");
  await page.mouse.move(plot.x - 3, plot.y + plot.height * 0.35);
  await page.mouse.down();
  await page.mouse.move(plot.x + plot.width + 3, plot.y - 3, { steps: 3 });
  await page.mouse.up();
  await page.waitForURL(/where=trace\.duration/);
  await page.waitForSelector("body.ready");
}

test("view: a dragged region is compared with the other traces, and is in the address", async () => {
  const { page, problems } = await open(browser, await view(`${BROWSE}/one-slow.jsonl.zst`));
  assert.equal(await page.getByRole("searchbox").count(), 1);
  await dragOverSlowTraces(page);
  await page.reload();
  await page.locator(".plot rect").waitFor();
  assert.match(await page.locator("h1").innerText(), /menu-2/);
  assert.ok((await page.locator("#cause-1 .versus dt").count()) <= 3);

  await follow(page.locator("#selection").getByRole("link", { name: "menu-2" }));
  assert.match(await page.getByRole("searchbox").inputValue(), /^trace\.duration>=\S+ \S+=menu-2$/);
  await page.goBack();
  assert.match(await page.getByRole("searchbox").inputValue(), /^trace\.duration>=\S+$/);
  assert.deepEqual(problems, []);
});

test("view: exceptions have their whole stack, and groups are sorted and selected by clicks", async () => {
  const { page, problems } = await open(browser, await view(`${BROWSE}/thrown.jsonl.zst`));
  const click = (/** @type {string} */ name) => follow(page.getByRole("link", { name, exact: true }));
  await page.getByText("ZeroDivisionError at portions.py:73 6 spans").click();
  await page.locator("#exception-1 .stack summary").click();
  assert.match(await page.locator("#exception-1 .stack").innerText(), /^Traceback.{2000,}portions\.py", line 73/s);

  await click("operation");
  await click("p99");
  assert.deepEqual(await page.locator("#groups td:nth-child(2)").allTextContents(), ["GET /page", "GET", "GET /item"]);
  await click("10 seconds");
  await click("2026-09-21 14:13:30");
  assert.match(await page.locator(".counts").innerText(), /\b10 traces/);

  await submit(page, "", "List");
  await click("errors");
  assert.deepEqual((await page.locator("td[data-l=errors]").allTextContents()).slice(9, 11), ["3", "0"]);
  await submit(page, "c963cfe0", "Analyze");
  assert.equal(await page.locator(".traces.single").count(), 1);
  assert.deepEqual(problems, []);
});

test("view: values and keys with markup stay text, and private ones have no groups", async () => {
  const { page, problems } = await open(browser, `${shop}/groups?${new URLSearchParams({ by: `note,${MARKUP}` })}`);
  await follow(page.locator("td").getByRole("link", { name: MARKUP }));
  assert.match(await page.locator(".counts").innerText(), /1,500 traces/);
  assert.deepEqual(problems, []);
  assert.equal((await fetch(`${shop}/groups?by=db.statement`)).status, 400);
});

test("view: a reference is compared with", async () => {
  const { page } = await open(browser, await view("testdata/rides/locked-table.jsonl.zst", "--reference", "testdata/rides/refused-connections.jsonl.zst"));
  assert.match(await page.locator("#changes").innerText(), /^Against the reference/);
});

test("a race is the headline, and leads to its traces", async () => {
  const path = `${BROWSE}/lost.jsonl`;
  for (const address of [await view(path), report(["analyze", path]), report(["races", path])]) {
    const { page, problems } = await open(browser, address);
    assert.match(await page.locator("h1").innerText(), /cards\.stamps/);
    await page.locator(".race th a").last().click();
    await page.locator(".detail").waitFor();
    assert.deepEqual(problems, []);
  }
});

/** Each has a search, and the number of traces that `--where` finds. */
const SEARCHES = readFileSync(`${REPOSITORY}/${BROWSE}/searches.txt`, "utf8").trim().split("\n").map((line) => ({ traces: parseInt(line), search: line.slice(line.indexOf(" ") + 1) }));

test("view: the box has the language of the command line, and the server marks the spans", async () => {
  const address = await view(`${BROWSE}/thrown.jsonl.zst`);
  for (const { traces, search } of SEARCHES) {
    const markup = await (await fetch(`${address}/groups?${new URLSearchParams({ where: search })}`)).text();
    assert.equal(markup.includes("<h1>0 spans"), traces === 0, search);
    const [, found = "1"] = /<h1>(\d+) matching/.exec(await (await fetch(`${address}/search?${new URLSearchParams({ where: search })}`)).text()) ?? [];
    assert.equal(Number(found), traces, search);
  }

  const { page, problems } = await open(browser, address);
  await page.getByRole("searchbox").fill("failed and not descendant(failed)");
  assert.equal(await page.locator("#bar output").innerText(), "Enter searches all traces");
  await page.keyboard.press("Enter");
  await page.waitForURL(/analysis/);
  assert.match(await page.locator(".match").innerText(), /menu GET \/item/);
  assert.deepEqual(problems, []);
});

test("a file finds the same traces as the command line, or says that it can't", async () => {
  const { page, problems } = await open(browser, report(["analyze", `${BROWSE}/thrown.jsonl.zst`]));
  let answered = 0;
  for (const { traces, search } of SEARCHES) {
    await page.getByRole("searchbox").fill(search);
    const answer = await page.locator("#bar output").innerText();
    if (answer.includes("causet view takes any search")) continue;
    assert.equal(parseInt(answer), traces, search);
    answered++;
  }
  assert.ok(answered >= 25, "words, phrases, key=value, failed and bounds need no server");
  assert.deepEqual(problems, []);
});

test("instances, statuses, paths, phrases and the attributes of events are found", async () => {
  for (const [file, search, traces] of [["slow.jsonl.zst", "rooms-y7", 80], ["failing.jsonl.zst", "409", 12], ["slow.jsonl.zst", '"desk GET /stay"', 240], ["events.jsonl", '"cache miss"', 3]]) {
    const path = `testdata/cases/explore/search/${file}`;
    const { page, problems } = await open(browser, report(["analyze", path]));
    await page.getByRole("searchbox").fill(`${search}`);
    assert.equal(parseInt(await page.locator("#bar output").innerText()), traces, `${search}`);

    const served = await open(browser, `${await view(path)}/attributes`);
    await submit(served.page, `${search}`);
    assert.equal(await served.page.locator("h1").innerText(), `${traces} matching traces`);
    assert.deepEqual([...problems, ...served.problems], []);
  }
});

test("a click on the attribute of an event selects its traces", async () => {
  const path = "testdata/cases/explore/search/events.jsonl";
  for (const address of [report(["analyze", path]), await view(path)]) {
    const { page, problems } = await open(browser, `${address}#trace=2b491044d5e341245c6e433715ba2bdd&span=cf1822ffbc688778`);
    await follow(page.getByRole("link", { name: "cache miss" }));
    assert.equal(await page.getByRole("searchbox").inputValue(), 'event.message="cache miss"');
    assert.equal(await page.locator(".list button").count(), 3);
    assert.deepEqual(problems, []);
  }
  assert.equal((await fetch(`${shop}/search?where=event.gen_ai.reply%3Da*`)).status, 400);
});

/** The places of the dots of a class in the window. @param {import("playwright-core").Page} page @param {string} selector */
const dotsOf = (page, selector) => page.locator(selector).evaluateAll((paths) => paths.flatMap((path) =>
  [...(path.getAttribute("d") ?? "").matchAll(/M([\d.]+) ([\d.]+)/g)].map(([, column, row]) => {
    const { x, y } = new DOMPoint(Number(column), Number(row)).matrixTransform(/** @type {SVGPathElement} */ (path).getScreenCTM() ?? undefined);
    return { x, y };
  })));

test("the plot has round ticks, marks the onset and the affected traces, and a dot opens its trace", async () => {
  const path = "testdata/cases/explore/search/slow.jsonl.zst";
  for (const address of [report(["analyze", path]), await view(path)]) {
    const { page, problems } = await open(browser, address);
    for (const label of await page.locator("#durations .y i").allTextContents()) assert.match(label, /^[12357]0* m?s$/);
    const times = await page.locator("#durations .x i").allTextContents();
    assert.ok(times.length >= 2 && times.every((time) => /[05]$/.test(time)), `${times}`);

    const [[onset], affected] = [await dotsOf(page, ".plot .onset"), await dotsOf(page, ".plot .affected")];
    const [, explained] = /(\d+) of \d+ slow/.exec(await page.locator("#cause-1").innerText()) ?? [];
    assert.match(await page.locator("#durations .legend").innerText(), new RegExp(`\\b${explained} traces affected by rooms`));
    assert.ok(affected.length > 10 && affected.every(({ x }) => x > onset.x - 3));

    const [{ x, y }] = affected.toSorted((a, b) => a.y - b.y);
    await page.mouse.move(x + 1, y - 2);
    assert.match(await page.locator(".pointer").innerText(), /^desk GET \/stay · about/);
    await page.mouse.click(x + 1, y - 2);
    await page.waitForURL(/#trace=/);
    await painted(page);
    assert.match(await page.locator(".spans").innerText(), /rooms-y7/);
    assert.equal(await page.locator(".waterfall h3 + p a").innerText(), page.url().slice(-32));
    assert.deepEqual(problems, []);
  }
});

test("a dot whose trace is not in the page leads to the server, or names a command", async () => {
  const path = input("many.jsonl", Array.from({ length: 1200 }, (_, at) => ({ resourceSpans: [span({ trace: at + 1, id: 1, service: "shop", name: "GET /", from: at * 100, to: at * 100 + 10 * 2 ** (at % 6) })] })));
  for (const address of [report(["analyze", path]), await view(path)]) {
    const { page, problems } = await open(browser, address);
    const dots = await dotsOf(page, ".plot .dots");
    for (const { x, y } of dots) {
      await page.mouse.move(x, y);
      if ((await page.locator(".pointer").innerText()).startsWith("about")) break;
    }
    await page.mouse.down();
    await page.mouse.up();
    if (address.startsWith("file:")) assert.match(await page.locator("#durations .note").innerText(), /--trace-id [\da-f]{32}/);
    else await page.locator(".traces.single").waitFor();
    assert.deepEqual(problems, []);
  }
});

test("view: a breakdown has a chart over time beside its table, and both have the same spans", async () => {
  const { page, problems } = await open(browser, `${await view("testdata/cases/explore/search/failing.jsonl.zst")}/groups?by=service.instance.id`);
  const [table, chart] = [await page.locator("#groups").boundingBox(), await page.locator("#trend").boundingBox()];
  assert.ok(table && chart && chart.x >= table.x + table.width && chart.y === table.y);
  assert.deepEqual(await page.locator("#trend .legend span").allTextContents(), await page.locator("#groups td:first-child").allTextContents());

  for (const [panel, column] of ["count", "errors"].entries()) {
    const top = Number(await page.locator("#trend .y").nth(panel).locator("i").last().innerText());
    const paths = await page.locator("#trend svg").nth(panel).locator("[class^=line-]").evaluateAll((all) => all.map((path) => path.getAttribute("d") ?? "").reverse());
    const sums = paths.map((path) => [...path.matchAll(/ ([\d.]+)/g)].reduce((sum, [, y]) => sum + Math.round(top * (1 - Number(y) / 100)), 0));
    assert.deepEqual(sums, (await page.locator(`#groups td[data-l=${column}]`).allTextContents()).map(Number));
  }

  assert.deepEqual(problems, []);
});

test("view: a chart of many groups says which it has, and fits a telephone", async () => {
  const { page, problems } = await open(browser, `${shop}/groups?by=order`);
  assert.equal(await page.locator(".swatch").count(), 6);
  assert.match(await page.locator("#trend .note").innerText(), /the first 6 groups/);
  await page.setViewportSize({ width: 360, height: 800 });
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 360);
  assert.deepEqual(problems, []);
});

test("a stack opens at the frames of the application, in a card and in a span", async () => {
  const { page, problems } = await open(browser, `${report(["analyze", `${BROWSE}/thrown.jsonl.zst`])}#exception-1`);
  await page.locator("#exception-1 .examples a").first().click();
  for (const stack of [page.locator("#exception-1 .stack"), page.locator(".detail .stack")]) {
    assert.match(await stack.innerText(), /^Traceback.*\s+32 library frames\s+File "app\/portions\.py", line 73/);
    assert.match(await stack.locator(".raised").innerText(), /portions\.py.*\s+return total \/ guests$/);
    await stack.locator("summary").click();
    assert.match(await stack.innerText(), /layer0\.py.*layer31\.py/s);
  }
  assert.deepEqual(problems, []);
});

test("lists name the GraphQL operation behind a gateway", async () => {
  const [url, operation] = [{ "url.path": "/graphql", "http.request.method": "POST" }, { "graphql.operation.name": "Checkout" }];
  const path = input("graphql.jsonl", [order(1), { resourceSpans: [
    span({ trace: 2, id: 1, service: "gateway", name: "POST", from: 0, to: 9, more: { attributes: attributes(url) } }),
    span({ trace: 2, id: 2, parent: 1, service: "gateway", name: "POST", from: 1, to: 8, more: { kind: 3, attributes: attributes(url) } }),
    span({ trace: 2, id: 3, parent: 2, service: "api", name: "POST", from: 2, to: 7, more: { attributes: attributes({ ...url, ...operation }) } }),
  ] }]);
  const { page, problems } = await open(browser, await view(path));
  assert.match(await page.locator(".list").innerText(), /api POST \[Checkout\]/);
  await submit(page, '"api POST [Checkout]"');
  assert.match(await page.locator("#found td").first().innerText(), /api POST \[Checkout\]/);
  assert.deepEqual(problems, []);
});

test("a file lists the traces of a dragged region, also after a reload", async () => {
  const { page, problems } = await open(browser, report(["analyze", `${BROWSE}/one-slow.jsonl.zst`]));
  await dragOverSlowTraces(page);
  await page.reload();
  assert.match(await page.locator(".side .note").innerText(), /^[1-9]\d* of \d+ traces/);
  assert.deepEqual(problems, []);
});

test("the orders of a table and of the traces are in the address", async () => {
  const path = `${BROWSE}/one-slow.jsonl.zst`;
  for (const address of [report(["analyze", path]), await view(path)]) {
    const { page, problems } = await open(browser, `${address}#operations`);
    const shown = async (tab = page) => ({
      rows: await tab.locator("#operations tbody tr").allTextContents(),
      traces: await tab.locator(".side .list button").allTextContents(),
    });
    const before = await shown();

    for (let click = 0; click < 2; click++) await page.locator("#operations").getByRole("button", { name: "p99" }).first().click();
    await page.getByLabel("Order of the traces").selectOption("Latest");
    const sorted = await shown();
    assert.notDeepEqual(sorted.rows, before.rows);
    assert.notDeepEqual(sorted.traces, before.traces);

    // Typing rewrites the address of a file.
    for (const text of ["menu", ""]) await page.getByRole("searchbox").fill(text);
    assert.deepEqual(await shown((await open(browser, page.url())).page), sorted);
    await page.reload();
    await page.waitForSelector("body.ready");
    assert.deepEqual(await shown(), sorted);

    for (let step = 0; step < 3; step++) await page.goBack();
    await page.waitForSelector("body.ready:not(:has(th[aria-sort]))");
    assert.deepEqual(await shown(), before);
    assert.deepEqual(problems, []);
  }
});

test("view: a second click reverses the order of all traces or groups", async () => {
  for (const { path, name, firsts } of [
    { path: "search", name: "trace", firsts: [/0{31}1/, new RegExp(TRACES.toString(16).padStart(32, "0"))] },
    { path: "groups?by=order", name: "order", firsts: [/^k-1\s/, /^k-999\s/] },
  ]) {
    const { page, problems } = await open(browser, `${shop}/${path}`);
    for (const [click, direction] of ["ascending", "descending"].entries()) {
      await follow(page.locator("th").getByRole("link", { name, exact: true }));
      assert.equal(await page.locator(`th[aria-sort=${direction}]`).textContent(), name);
      assert.match(await page.locator("tbody tr").first().innerText(), firsts[click]);
    }
    assert.deepEqual(problems, []);
  }
});
