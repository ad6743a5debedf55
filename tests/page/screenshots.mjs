// Takes the pictures of the README and the manual.

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY, folder, launch, open, painted, report } from "./browser.mjs";
import { INCIDENT, STALE_READ } from "./inputs.mjs";

const images = join(REPOSITORY, "docs/images");
mkdirSync(images, { recursive: true });
const browser = await launch();

/** @param {string} name @param {string} address @param {string} selector @param {(page: import("playwright-core").Page) => Promise<void>} act */
async function take(name, address, selector, act) {
  const { page, problems } = await open(browser, address, { viewport: { width: 1100, height: 720 } });
  await page.addStyleTag({ content: `#bar{position:static}p.note{display:none}${selector}{padding:12px}` });
  await act(page);
  await page.mouse.move(0, 0);
  await painted(page);
  const picture = await page.locator(selector).screenshot();
  execFileSync("pngquant", ["--force", "--nofs", "--strip", "--output", join(images, `${name}.png`), "96", "-"], { input: picture });
  if (problems.length > 0) throw new Error(`${problems}`);
}

report([...STALE_READ, "--out", "run"], folder);
await take("why", report(["why", "run"], folder), "#why", async () => {});
await take("space-time", report(["why", "run"], folder), "#why figure", async (page) => {
  // The README has neither the numbered steps of the explanation nor the controls.
  await page.addStyleTag({ content: "#why figure>:not(:has(svg)),#why figure .number{display:none}#why figure .step circle{r:5px}" });
});
await take("history", report(["check", "run/history.jsonl", "--model", "kv"], folder), "#history", (page) => page.locator("#history").getByLabel("Zoom in").click());
await take("traces", report(INCIDENT), "#traces", async (page) => {
  await page.locator(".cause .examples a").first().click();
  await page.locator(".spans").evaluate((board) => board.scrollTo(0, 0));
});
await browser.close();
