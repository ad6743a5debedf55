// The space-time diagrams of traces, server faults and violations, and the selection of an event in them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { after, test } from "node:test";
import { CAUSET, folder, input, launch, open, painted, report } from "./browser.mjs";
import { STALE_READ, order, span } from "./inputs.mjs";

/** @typedef {import("playwright-core").Locator} Locator */

const browser = await launch();
after(() => browser.close());

/** @param {string} address @param {string} selector @param {(diagram: Locator) => Promise<void>} act */
async function inDiagram(address, selector, act) {
  const { page, problems } = await open(browser, address);
  await act(page.locator(selector)).finally(() => page.close());
  assert.deepEqual(problems, []);
}

/** @param {Locator} diagram @param {string} label */
const select = (diagram, label) => diagram.locator(".event", { hasText: label }).locator("circle").click();

/** @param {Locator} diagram @param {string} relation */
const related = (diagram, relation) => diagram.locator(`.event.${relation} > title`).allTextContents();

test("an event of a trace shows its clock, its past and the concurrent events", async () => {
  const address = report(["analyze", input("orders.jsonl", [order(1), order(2)])]);
  await inDiagram(address, "#trace-diagram", async (diagram) => {
    await diagram.locator("summary").click();
    await select(diagram, "start: authorize");
    assert.deepEqual((await diagram.locator(".vector code").allTextContents()).sort(), ["bank: 1", "payment: 1", "shop: 1", "stock: 0"]);
    assert.deepEqual(await related(diagram, "past"), ["start: POST /order", "start: charge"]);
    assert.deepEqual(await related(diagram, "concurrent"), ["start: reserve", "end: reserve"]);

    await diagram.page().locator(".list button:not([aria-current])").click();
    await painted(diagram.page());
    assert.equal(await diagram.locator(".event:not(.selected)").count(), 9, "the next trace's diagram is open too");
  });
});

test("a missing span makes the order unknown, and labels are redacted text", async () => {
  const resourceSpans = [
    span({ trace: 1, id: 1, service: "shop", name: "<img src=x> https://ann:hunter2secret@example.com/", from: 0, to: 50 }),
    span({ trace: 1, id: 3, parent: 2, service: "bank", name: "orphan", from: 10, to: 20 }),
  ];
  await inDiagram(report(["analyze", input("orphan.jsonl", [{ resourceSpans }])]), "#trace-diagram", async (diagram) => {
    await select(diagram, "start: orphan");
    assert.deepEqual(await related(diagram, "concurrent"), []);
    const unordered = await related(diagram, "unordered");
    assert.equal(unordered.length, 2);
    assert.match(unordered[0], /<img src=x>/);
    assert.doesNotMatch(unordered[0], /hunter2/);
  });
});

test("faults and violations show the clocks that causal-jsonl has for the whole run", async () => {
  const run = join(folder, "run");
  const traces = join(run, "traces.otlp.jsonl");
  report([...STALE_READ, "--out", run]);
  const lines = execFileSync(CAUSET, ["convert", traces, "--to", "causal-jsonl"], { encoding: "utf8", maxBuffer: 1 << 28 });
  const exported = new Map(lines.trim().split("\n").map((line) => JSON.parse(line)).map((event) => [`${event.node}.${event.incarnation}: ${event.seq}`, event]));

  for (const [address, selector] of [[report(["analyze", traces]), "#fault-1-diagram"], [report(["why", run]), "#why-1"]]) {
    await inDiagram(address, selector, async (diagram) => {
      assert.equal(await diagram.locator(".band.blamed").count(), 1);
      assert.ok((await diagram.locator(".message.lost").count()) > 0);

      let concurrent = 0;
      for (let step = 0; step < 20; step++) {
        await diagram.locator(".sheet").press("ArrowRight");
        const { vector, span_id } = exported.get(await diagram.locator(".vector .own").innerText());
        assert.equal(await diagram.locator(".status a").getAttribute("data-span"), span_id);
        for (const entry of await diagram.locator(".vector code").allTextContents()) {
          const [lane, seq] = entry.split(": ");
          assert.equal(Number(seq), vector[lane] ?? 0);
        }
        concurrent += (await related(diagram, "concurrent")).length;
      }
      assert.ok(concurrent > 0);
    });
  }
});

test("the acknowledgment before a leader's reply has its name", async () => {
  await inDiagram(report(STALE_READ), "#why-1", async (diagram) => {
    assert.ok((await diagram.locator(".message text").allTextContents()).includes("appended"));
  });
});
