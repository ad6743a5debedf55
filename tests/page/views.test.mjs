// Every interaction of the html report. Each test also fails on a console message or a request.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { folder, input, launch, open, painted, report, typeInto } from "./browser.mjs";
import { CASES, INCIDENT, STALE_READ, attributes, history, order, span } from "./inputs.mjs";

/** @typedef {import("playwright-core").Page} Page */

const browser = await launch();
after(() => browser.close());

const run = join(folder, "run");
const simulated = report([...STALE_READ, "--out", run]);
const PAGES = {
  history: report(["check", input("history.jsonl", history({ operations: 3000, keys: 3, clients: 5 })), "--model", "kv"]),
  register: report(["check", "testdata/cli/input/register.jsonl"]),
  faults: report(["check", join(run, "history.jsonl"), "--model", "kv"]),
  why: report(["why", run]),
  simulated,
  skew: report(["check", "testdata/histories/isolation/write-skew/jepsen.edn", "--property", "strongest"]),
  cases: report(["check", input("cases.jsonl", CASES), "--property", "serializable"]),
  incident: report(INCIDENT),
  orders: report(["analyze", input("orders.jsonl", [1, 2, 3].map((trace) => order(trace)))]),
  gate: report(["gate", "--config", "testdata/gate/violated.toml"]),
};

/** @param {string} name @param {string} address @param {(page: Page) => Promise<void>} act @param {import("playwright-core").BrowserContextOptions} [options] */
const scenario = (name, address, act, options) => test(name, async () => {
  const { page, problems } = await open(browser, address, options);
  await act(page).finally(() => page.close());
  assert.deepEqual(problems, []);
});

const text = (/** @type {Page} */ page, /** @type {string} */ selector) => page.locator(selector).first().innerText();
const texts = (/** @type {Page} */ page, /** @type {string} */ selector) => page.locator(selector).allTextContents();
const number = (/** @type {Page} */ page, /** @type {string} */ selector) => page.locator(selector).count();
const press = (/** @type {Page} */ page, /** @type {string} */ name) => page.getByRole("button", { name, exact: true }).first().click();
const findOperation = async (/** @type {Page} */ page, /** @type {string} */ query) => {
  await typeInto(page.getByLabel("Find an operation"), query);
  await page.keyboard.press("Enter");
};
const box = async (/** @type {Page} */ page, /** @type {string} */ selector) => (await page.locator(selector).first().boundingBox()) ?? assert.fail(selector);

/** Where the visible part of the history begins, and its width; in percent. @param {Page} page */
async function shown(page) {
  await painted(page);
  return page.locator(".map i").evaluate(({ style }) => [style.left, style.width].map((share) => Math.round(parseFloat(share) * 1000) / 1000));
}

/** The number of pixels of the history that have a color of the style sheet. @param {Page} page @param {string} name */
async function pixels(page, name) {
  await painted(page);
  return page.locator("canvas.lanes").evaluate((/** @type {HTMLCanvasElement} */ canvas, variable) => {
    // Reading the canvas itself would cause a warning.
    const pen = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(canvas.width, canvas.height).getContext("2d"));
    pen.drawImage(canvas, 0, 0);
    const { data } = pen.getImageData(0, 0, canvas.width, canvas.height);
    const wanted = parseInt(getComputedStyle(canvas).getPropertyValue(variable).slice(1), 16);
    return data.filter((red, at) => at % 4 === 0 && ((red << 16) | (data[at + 1] << 8) | data[at + 2]) === wanted).length;
  }, `--${name}`);
}

scenario("a history opens at its counterexample, zooms, pans and jumps back", PAGES.history, async (page) => {
  const start = await shown(page);
  assert.ok(start[0] > 60 && start[0] < 72 && start[1] < 10, `${start}`);
  assert.ok((await pixels(page, "bad")) > 100);
  assert.match(await text(page, ".history > .note"), /^All 3,000 operations/);
  await press(page, "Whole");
  assert.deepEqual(await shown(page), [0, 100]);
  await press(page, "Zoom in");
  assert.deepEqual(await shown(page), [25, 50]);
  await page.locator(".lanes").hover();
  const { x, y, width } = await box(page, ".lanes");
  await page.mouse.move(x + width / 2, y + 60);
  await page.mouse.down();
  await page.mouse.move(x + width / 4, y + 60, { steps: 3 });
  await page.mouse.up();
  assert.ok((await shown(page))[0] > 35);
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -100);
  await page.keyboard.up("Control");
  await painted(page);
  assert.ok((await shown(page))[1] < 40);
  await page.locator(".map").click({ position: { x: 2, y: 10 } });
  assert.equal((await shown(page))[0], 0);
  assert.equal(await pixels(page, "bad"), 0);
  await press(page, "Jump to the counterexample");
  assert.deepEqual(await shown(page), start);
  await press(page, "Real time");
  assert.ok((await pixels(page, "bad")) > 100);
  await page.getByLabel("Key", { exact: true }).selectOption({ index: 0 });
  assert.deepEqual(await shown(page), [0, 100]);
});

scenario("the steps of a history have their states, up to the one that no order includes", PAGES.register, async (page) => {
  const rows = await page.locator(".order tr").evaluateAll((all) => all.map((row) => [...row.children].slice(2).map((cell) => cell.textContent).join(" | ")));
  assert.deepEqual(rows.slice(1), ["at first | null", "write 1 | 1", "write 2 | 2", "read → 2 | 2", "read → 1 | no order can include it"]);
  await press(page, "Previous step");
  assert.equal(await text(page, ".inspector h3"), "read → 2");
  await page.keyboard.press("[");
  assert.equal(await text(page, ".inspector h3"), "write 2");
  await page.keyboard.press("Home");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  assert.match(await text(page, ".inspector dd"), /bob|cy/);
  await page.keyboard.press("Escape");
  assert.equal(await text(page, ".inspector"), "");
  await page.keyboard.press("c");
  assert.equal(await text(page, ".inspector h3"), "read → 1");
  await page.keyboard.press("0");
  await page.locator(".lanes").click({ position: { x: 150, y: 70 } });
  assert.equal(await text(page, ".inspector h3"), "write 1");
});

scenario("failed and pending operations are found, and have links", PAGES.history, async (page) => {
  for (const [query, outcome, color] of [["failed", /failed: it had no effect/, "dim"], ["pending", /unknown: it may take effect/, "odd-fill"]]) {
    await findOperation(page, `${query}`);
    assert.match(await text(page, ".inspector"), /** @type {RegExp} */ (outcome));
    assert.ok((await pixels(page, `${color}`)) > 20);
  }
  const selected = await text(page, ".inspector h3");
  await page.reload();
  await page.waitForSelector("body.ready");
  assert.equal(await text(page, ".inspector h3"), selected);
  await page.getByRole("link", { name: "Show in the history" }).click();
  await page.locator(".order .stuck").waitFor();
});

/** Two keys with a stale read each, by the clients 1 and 10. */
const twoViolations = report(["check", "--model", "kv", input("two.jsonl", ["1", "10"].flatMap((client) =>
  [{ f: "put", input: 7 }, { f: "put", input: 8 }, { f: "get", output: 7 }].map((operation, at) =>
    ({ process: `client-${client}`, key: `k${client}`, call: 2 * at, return: 2 * at + 1, status: "ok", ...operation }))))]);

scenario("a search matches whole numbers", twoViolations, async (page) => {
  await findOperation(page, "client-1");
  assert.match(await text(page, ".history .tools output"), /of 3$/);
});

scenario("a link into the second counterexample marks that one", twoViolations, async (page) => {
  await press(page, "Next of 2 counterexamples");
  await page.locator(".lanes").press("Home");
  const [key, marked] = [await page.getByLabel("Key", { exact: true }).inputValue(), await text(page, ".inspector")];
  await page.reload();
  await page.waitForSelector("body.ready");
  assert.deepEqual([await page.getByLabel("Key", { exact: true }).inputValue(), await text(page, ".inspector")], [key, marked]);
});

scenario("a link to a missing trace says so, and shows no other", `${PAGES.orders}#trace=${"f".repeat(32)}`, async (page) => {
  assert.match(await text(page, "#gone"), /^Trace f+ is not in this page/);
  assert.equal(await number(page, ".spans"), 0);
});

for (const [name, address] of Object.entries(PAGES)) {
  scenario(`Tab passes through the whole page (${name})`, address, async (page) => {
    // The details of a span have links, in which the keys of the waterfall do not apply.
    if (await number(page, ".spans .name")) await page.locator(".spans .name").first().click();
    await page.evaluate(() => document.body.append(Object.assign(document.createElement("button"), { id: "last" })));
    await page.locator("#bar a").first().focus();

    const most = await number(page, "a, button, input, select, summary, [tabindex], .scroll, .graph, pre");
    const isAtEnd = () => page.evaluate(() => document.activeElement?.id === "last");
    for (let presses = 0; presses < most && !(await isAtEnd()); presses++) await page.keyboard.press("Tab");
    assert.ok(await isAtEnd());
  });
}

for (const name of /** @type {const} */ (["faults", "simulated"])) {
  scenario(`faults are bands (${name})`, PAGES[name], async (page) => {
    assert.match(await text(page, ".inspector"), /meanwhile\s+partition of n3, c2, c3/);
    assert.ok((await pixels(page, "fault")) > 10);
  });
}

scenario("one of several histories is chosen", report(["check", "testdata/histories/generated/cas-register", "--model", "cas-register"]), async (page) => {
  assert.deepEqual(await texts(page, "select[aria-label=History] option"), ["violated.log", "holds.log"]);
  await page.getByLabel("History", { exact: true }).selectOption("holds.log");
  await page.locator(".lanes").press("]");
  assert.match(await text(page, ".inspector"), /A valid order/);
});

scenario("a cycle is a graph with labelled edges", PAGES.skew, async (page) => {
  assert.deepEqual((await texts(page, ".link text")).sort(), ["rw 0", "rw 1"]);
  assert.equal(await number(page, ".transaction"), 2);
  await page.locator(".steps li[data-to]").first().focus();
  assert.equal(await number(page, ".link.lit"), 1);
  assert.equal(await number(page, ".transaction .lit"), 3);
});

scenario("case distinctions are a tree, and each has its cycle", PAGES.cases, async (page) => {
  assert.equal(await number(page, ".case"), 2);
  const ring = () => texts(page, ".transaction:not(.aside) b");
  assert.deepEqual([await ring(), await texts(page, ".link text")], [["T2", "T3"], ["rw x", "wr z"]]);
  await page.locator(".steps li[data-to]").nth(1).focus();
  await page.keyboard.press("ArrowDown");
  assert.deepEqual([await ring(), await texts(page, ".link text")], [["T1", "T4"], ["rw x", "wr y"]]);
  await page.locator(".case summary").first().click();
  assert.equal(await page.locator(".steps li[data-to]").first().isVisible(), false);
});

scenario("the steps of an explanation are linked to its diagram", `${PAGES.why}#why-1-step-2`, async (page) => {
  assert.ok((await number(page, ".node")) >= 3 && (await number(page, ".message")) > 3 && (await number(page, ".band")) > 0);
  assert.equal(await page.locator(".story li.lit").getAttribute("id"), "why-1-step-2");
  await page.locator(".event.step").last().click();
  const last = (await texts(page, ".event.step .number")).at(-1);
  assert.equal(await page.locator(".story li.lit").getAttribute("id"), `why-1-step-${last}`);
  await page.keyboard.press("Escape");
  assert.equal(await number(page, ".faint"), 0);
  await page.keyboard.press("ArrowRight");
  assert.equal(await number(page, ".event:is(.past, .selected)"), 1, "nothing happened before the first event");
  await press(page, "Label all events");
  assert.equal(await number(page, ".event .label"), await number(page, ".event"));
  const link = page.locator(".story li a[href]").first();
  const id = await link.getAttribute("data-span");
  await link.click();
  assert.match(await text(page, ".detail"), new RegExp(`span ${id}`));
});

scenario("the cause is on top, with the services, the reference and an example", PAGES.incident, async (page) => {
  assert.equal(await text(page, "h1"), "postgresql is the likely cause");
  assert.match(await text(page, "main > section"), /^Cause\s+Evidence for postgresql/);
  assert.deepEqual(await texts(page, ".service.suspect text"), ["postgresql"]);
  const [was, now] = [await box(page, ".range .was"), await box(page, ".range .now")];
  assert.ok(was.x < now.x);
  await page.locator(".cause .examples a").first().click();
  assert.match(await text(page, ".detail"), /reference: p50 .*db\.\w+/s);
  const rows = await number(page, "#operations tbody tr");
  await page.getByRole("button", { name: "payments", exact: true }).press("Enter");
  assert.equal(await page.locator("#filter").inputValue(), "service=payments");
  const left = await number(page, "#operations tbody tr:visible");
  assert.ok(left > 0 && left < rows / 2, `${left} of ${rows}`);
  assert.match(await text(page, ".side .note"), /^\d+ of 60 traces/);
});

scenario("tables sort, and findings have deep links", PAGES.incident, async (page) => {
  await page.locator("#operations summary").click();
  await page.locator("#operations").getByRole("button", { name: "calls" }).click();
  const calls = (await texts(page, "#operations td[data-l=calls]")).map(Number);
  assert.deepEqual(calls, calls.toSorted((a, b) => b - a));
  const id = await page.locator("#findings .card:not([open])").last().getAttribute("id");
  await page.keyboard.press("/");
  await page.keyboard.type("no such thing");
  assert.equal(await number(page, ".card:visible"), 0);
  await page.evaluate((hash) => (location.hash = `${hash}`), id);
  await page.locator(`#${id}[open]`).waitFor();
  assert.ok((await box(page, `#${id}`)).y < 200);
});

const wrong = Array.from({ length: 30 }, (_, key) => [{ f: "write", input: 1, call: 1, return: 2 }, { f: "read", output: 2, call: 3, return: 4 }].map((each) => ({ ...each, key, process: key, status: "ok" })));
input("keys.jsonl", wrong.flat());
scenario("a long list is shortened, and counterexamples follow each other", report(["check", "keys.jsonl", "--model", "register"], folder), async (page) => {
  assert.equal(await number(page, ".card:visible"), 12);
  await press(page, "Next of 30 counterexamples");
  assert.match(await text(page, ".inspector"), /linearizable, key 1\b/);
  // Another key has an operation in line 29.
  await typeInto(page.locator("#filter"), "key 29 keys.jsonl:60");
  assert.equal(await number(page, ".card:visible"), 1);
  await typeInto(page.locator("#filter"), "");
  await press(page, "Show all 30");
  assert.equal(await number(page, ".card:visible"), 30);
});

scenario("a waterfall folds, zooms, and shows the critical path, attributes and events", PAGES.orders, async (page) => {
  const names = async () => (await texts(page, ".spans .name")).map((name) => name.replace(/ \+\d+$/, ""));
  assert.deepEqual(await names(), ["shop POST /order", "stock reserve", "✗ payment charge", "bank authorize"]);
  assert.match(await text(page, ".waits"), /60.0 ms bank authorize/);
  await press(page, "Critical path only");
  assert.deepEqual(await names(), ["shop POST /order", "✗ payment charge", "bank authorize"]);
  await press(page, "Critical path only");
  await page.locator(".twist").nth(2).click();
  assert.equal((await names()).length, 3);
  for (const key of ["ArrowRight", "ArrowDown", "Enter"]) await page.keyboard.press(key);
  assert.match(await text(page, ".detail"), /starts at 20.0 ms · takes 60.0 ms.*retry at 50.0 ms\s+attempt\s+2/s);
  const [track, bar] = [await box(page, ".track >> nth=1"), await box(page, ".bar >> nth=1")];
  assert.ok(Math.abs(bar.x - track.x - track.width * 0.1) < 1 && Math.abs(bar.width - track.width * 0.2) < 1);
  await page.keyboard.press("+");
  assert.ok(Math.abs((await box(page, ".bar >> nth=1")).width - track.width * 0.4) < 1);
  assert.match(await text(page, ".axis span"), /^30 ms$/);
  await press(page, "Fold");
  assert.equal((await names()).length, 3);
  await press(page, "Unfold");
  assert.equal((await names()).length, 4);
});

scenario("traces are searched by attribute, duration and failure", PAGES.orders, async (page) => {
  for (const [query, traces, spans] of [["item=sku-2", 1, undefined], [">70ms", 3, 2], ["error", 3, 1], ["stock >70ms", 0, 0], ["retry", 3, 1]]) {
    await typeInto(page.getByRole("searchbox"), `${query}`);
    assert.equal(await number(page, ".list button"), traces, `${query}`);
    if (spans !== undefined) assert.equal(await number(page, ".match"), spans, `${query}`);
  }
  await typeInto(page.getByRole("searchbox"), "item=sku-1");
  await page.keyboard.press("Enter");
  assert.match(await text(page, "[aria-selected]"), /stock reserve/);
  assert.match(await text(page, ".waterfall h3 + p"), /0{31}1$/);
  await typeInto(page.getByRole("searchbox"), "");
  await page.locator(".list button").first().focus();
  for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
  assert.equal(await page.locator(".list button").nth(1).getAttribute("aria-current"), "true");
});

const rareFailure = Array.from({ length: 300 }, (_, at) => ({ resourceSpans: [
  { id: 1, service: "shop", name: "GET /", from: 0, to: 9 },
  { id: 2, parent: 1, service: "stock", name: "count", from: 1, to: 3, more: { status: { code: at === 7 ? 2 : 0 } } },
  { id: 3, parent: 1, service: "bank", name: "pay", from: 4, to: 8, more: { status: { code: at >= 150 ? 2 : 0 } } },
].map((each) => span({ ...each, trace: at + 1, epoch: 1.7e12 + at * 100 })) }));
scenario("one failure in 300 does not make a call red", report(["analyze", input("rare.jsonl", rareFailure)]), async (page) => {
  const redness = (/** @type {string} */ callee) => page.locator(".call", { hasText: `→ ${callee}` }).locator("path").first().evaluate((path) => {
    const [red, green] = (getComputedStyle(path).stroke.match(/[\d.]+/g) ?? []).map(Number);
    return red / green;
  });
  assert.ok((await redness("stock")) < 1.1 && (await redness("bank")) > 2);
});

scenario("dots stand out from the paper in both themes", report(["analyze", "testdata/cases/explore/search/failing.jsonl.zst", "--where", "rooms-y7"]), async (page) => {
  for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
    await page.emulateMedia({ colorScheme });
    const contrasts = await page.locator(".dots:not(.affected)").evaluateAll((paths) => paths.map((path) => {
      const pen = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true }));
      const { stroke, opacity } = getComputedStyle(path);
      const [paper, dot] = [[getComputedStyle(document.body).backgroundColor, "1"], [stroke, opacity]].map(([fillStyle, alpha]) => {
        Object.assign(pen, { fillStyle, globalAlpha: Number(alpha) }).fillRect(0, 0, 1, 1);
        const [r, g, b] = [...pen.getImageData(0, 0, 1, 1).data].map((part) => ((part / 255 + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
      });
      return Math.max(paper / dot, dot / paper);
    }));
    // WCAG asks for 3 in graphics.
    assert.ok(contrasts.length >= 2 && contrasts.every((contrast) => contrast >= 3), `${colorScheme}: ${contrasts}`);
  }
});

const crowded = [["write", 1, 0, 300], ["read", 22222222, 301, 305], ["write", 3, 306, 600]].map(([f, value, call, end]) => ({ process: "p", f, [f === "read" ? "output" : "input"]: value, call, return: end, status: "ok", time_unit: "ns" }));
scenario("the label of a counterexample covers no other operation", report(["check", input("crowded.jsonl", crowded), "--model", "register"]), async (page) => {
  await press(page, "Real time");
  await press(page, "Whole");
  // The short read has a long operation on each side, so there is no room for a label, which is a box 18 pixels high.
  const labels = await page.evaluate(async () => {
    const { prototype } = CanvasRenderingContext2D;
    const { fillRect } = prototype;
    let boxes = 0;
    prototype.fillRect = function (x, y, width, height) {
      boxes += Number(this.canvas.matches(".lanes") && height === 18 && width > 20);
      fillRect.call(this, x, y, width, height);
    };
    document.querySelector(".lanes")?.dispatchEvent(new KeyboardEvent("keydown", { key: "0", bubbles: true }));
    for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
    return boxes;
  });
  assert.equal(labels, 0);
  assert.ok((await pixels(page, "path-fill")) > 1000);
});

/** Runs in the page: the texts whose contrast is below 4.5, which WCAG asks for. */
function unreadable() {
  const light = (/** @type {string} */ color) => {
    const [r, g, b] = (color.match(/[\d.]+/g) ?? []).map((part) => (+part / 255 <= 0.04045 ? +part / 3294.6 : ((+part / 255 + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  /** @type {(element: Element) => string} */
  const behind = (element) => {
    // The label of a bar is beside it.
    const color = element.matches(".bar") ? "none" : getComputedStyle(element).backgroundColor;
    return color.startsWith("rgb(") || !element.parentElement ? color : behind(element.parentElement);
  };
  const written = [...document.querySelectorAll("main *, #bar *")].filter((element) =>
    [...element.childNodes].some((node) => node instanceof Text && node.data.trim()) && !element.closest("svg, script"));
  return written.flatMap((element) => {
    const [one, other] = [light(getComputedStyle(element).color), light(behind(element))].sort((a, b) => b - a);
    return (one + 0.05) / (other + 0.05) < 4.5 ? [element.textContent.slice(0, 40)] : [];
  });
}

for (const [name, address] of Object.entries(PAGES)) {
  scenario(`${name} fits from a telephone to a wall, in light and dark`, address, async (page) => {
    await page.evaluate(() => document.querySelectorAll("details").forEach((details) => (details.open = true)));
    for (const [width, height] of [[360, 640], [800, 600], [3840, 2160]]) {
      await page.setViewportSize({ width, height });
      await painted(page);
      assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, `${width}`);
    }
    const paper = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await paper();
    assert.deepEqual(await page.evaluate(unreadable), []);
    await page.emulateMedia({ colorScheme: "dark" });
    assert.notEqual(await paper(), light);
    assert.deepEqual(await page.evaluate(unreadable), []);
    await page.getByLabel("Change between light and dark").press("Enter");
    assert.equal(await paper(), light);
  });
}

for (const [name, expected] of /** @type {const} */ ([["register", /read returned 1, but the value was 2/], ["cases", /if T1 wrote x = 1 before.*rw T3 read x = 1/s], ["why", /mechanism/], ["incident", /likely cause.*caller\s+callee.*slowest traces/s]])) {
  scenario(`${name} is readable without scripts`, PAGES[name], async (page) => assert.match(await text(page, "main"), expected), { javaScriptEnabled: false });
}

const MARKUP = "</script></svg><img src=x onerror=alert(1)><!-- ##[error] &amp; ${1} \u202e";
const literal = MARKUP.replace("\u202e", "\ufffd");
const marked = [1, 2].map((id) => span({ trace: 1, id, parent: id - 1, service: `${id}${MARKUP}`, name: MARKUP, from: id, to: 9 - id, more: { attributes: attributes({ [MARKUP]: MARKUP }), status: { code: 2, message: MARKUP } } }));
scenario("text of traces stays text", report(["analyze", input("markup.json", [{ resourceSpans: marked }])]), async (page) => {
  await page.locator(".spans .name").last().click();
  assert.deepEqual(await texts(page, ".detail details[open] .pairs > *"), [literal, literal]);
  assert.equal(await number(page, "img"), 0);
});

const operations = [["write", "input", 1], ["write", "input", MARKUP], ["read", "output", 1]].map(([f, field, value], at) => ({ process: MARKUP, f, key: MARKUP, [field]: value, call: 2 * at, return: 2 * at + 1, status: "ok" }));
scenario("text of histories stays text", report(["check", input("markup.jsonl", operations), "--model", "register"]), async (page) => {
  assert.equal(await text(page, ".inspector dd"), literal);
  assert.equal(await number(page, "img"), 0);
});

/** @param {Page} page @param {string} selector */
async function assertOnFirstScreen(page, selector) {
  const { y, height } = await box(page, selector);
  assert.ok(y >= 0 && y + height <= 800, `${selector} ends at ${y + height}`);
}

const oneOrder = report(["analyze", input("order.jsonl", [order(1)])]);
for (const [javaScriptEnabled, waterfall] of /** @type {const} */ ([[true, ".spans"], [false, ".fall"]])) {
  scenario(`the first screen of one trace has its time, its error and its waterfall (scripts: ${javaScriptEnabled})`, oneOrder, async (page) => {
    assert.match(await text(page, "h1"), /took 100 ms.*60 % bank authorize/);
    assert.match(await text(page, "#top"), /first error.*card declined/);
    await assertOnFirstScreen(page, waterfall);
    assert.doesNotMatch((await texts(page, "th")).join(), /p\d\d/);
  }, { javaScriptEnabled });
}

scenario("the first screen of a history has its timeline", PAGES.history, (page) => assertOnFirstScreen(page, "canvas.lanes"));

const steady = report(["analyze", "testdata/normal/rides.jsonl.zst"]);
scenario("the first screen of steady traffic has the costliest requests", steady, async (page) => {
  assert.match(await text(page, "h1"), /of all request time.*critical path/);
  await assertOnFirstScreen(page, ".plot");
});

scenario("a saved report calls no trace matching if it can't run the search", steady, async (page) => {
  await typeInto(page.getByRole("searchbox"), "failed and not child(failed)");
  for (const note of ["#bar output", "#durations .note", ".side .note"]) assert.match(await text(page, note), /can't run this search/);
  assert.doesNotMatch(await text(page, "body"), /matching/);

  await typeInto(page.getByRole("searchbox"), "payments");
  assert.match(await text(page, "#durations .note"), /matching/);
  assert.doesNotMatch(await text(page, "body"), /can't run/);
});
