// Measures the size of large pages, and the time until they are drawn. Exits with 1 above 5 MB or 2 s.

import { closeSync, openSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { folder, input, launch, open, report } from "./browser.mjs";
import { attributes, history, numbers, span } from "./inputs.mjs";

/** A million spans with attributes, in traces of a size. @param {number} size */
function million(size) {
  const [path, random] = [join(folder, "spans.jsonl"), numbers(3)];
  const file = openSync(path, "w");
  for (let first = 0; first < 1e6; first += 100) {
    const resourceSpans = Array.from({ length: 100 }, (_, offset) => {
      const [id, trace] = [first + offset + 1, Math.floor((first + offset) / size)];
      const place = id - trace * size;
      const [depth, middle] = [Math.floor(Math.log2(place)), trace * 10 + 500];
      const half = (200 + random() * 50) / 1.5 ** depth;
      const more = { attributes: attributes({ "http.route": `/item/${place % 40}`, "request.id": `${random()}`, "user.id": `${Math.floor(random() * 1e6)}` }) };
      return span({ trace: trace + 1, id, parent: place > 1 ? trace * size + (place >> 1) : 0, service: `service-${place % 30}`, name: `GET /item/${place % 40}`, from: middle - half, to: middle + half, more });
    });
    writeSync(file, `${JSON.stringify({ resourceSpans })}\n`);
  }
  closeSync(file);
  return path;
}

/** @type {[string, () => string[]][]} */
const RUNS = [
  ["100,000 operations on 100 keys", () => ["check", input("h.jsonl", history({ operations: 1e5, keys: 100, clients: 10 })), "--model", "kv"]],
  ["100,000 operations on one key", () => ["check", input("h.jsonl", history({ operations: 1e5, keys: 1, clients: 10 })), "--model", "kv"]],
  ["a million operations", () => ["check", input("h.jsonl", history({ operations: 1e6, keys: 100, clients: 10 })), "--model", "kv"]],
  ["a million spans in 20,000 traces", () => ["analyze", million(50)]],
  ["a million spans in one trace", () => ["analyze", million(1e6)]],
];

const browser = await launch();
for (const [name, words] of RUNS.filter(([each]) => each.includes(process.env.ONLY ?? ""))) {
  const address = report(words());
  const megabytes = statSync(fileURLToPath(address)).size / 1e6;
  /** @type {number[][]} */
  const [times, work] = [[], []];
  for (let round = 0; round < 5; round++) {
    const { page, problems } = await open(browser, address);
    times.push((await page.evaluate(() => performance.now())) / 1000);
    const session = await page.context().newCDPSession(page);
    await session.send("Performance.enable");
    work.push((await session.send("Performance.getMetrics")).metrics.find((metric) => metric.name === "ProcessTime")?.value ?? NaN);
    if (round === 0) console.log(`${name}: ${(await page.locator(".history > .note, .side .note, .waterfall h3 + p").allTextContents()).join(" | ")}`);
    if (problems.length > 0) throw new Error(`${problems}`);
    await page.close();
  }
  const [median, cpu] = [times, work].map((all) => all.sort((a, b) => a - b)[2]);
  console.log(`  ${megabytes.toFixed(2)} MB, drawn after ${median.toFixed(2)} s, with ${cpu.toFixed(2)} s of CPU time in the page's process (medians of 5)`);
  if (megabytes >= 5 || median > 2) process.exitCode = 1;
}
await browser.close();
