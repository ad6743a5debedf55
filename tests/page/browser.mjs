// Makes pages with causet and opens them in Chromium. A console message or a request is a problem.

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

export const { CAUSET = "causet", REPOSITORY = ".", CHROMIUM = "/usr/bin/chromium" } = process.env;
export const folder = mkdtempSync(join(tmpdir(), "causet-page-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

export const launch = () => chromium.launch({ executablePath: CHROMIUM });

/** Writes JSON lines to a file, and returns its path. @param {string} name @param {object[]} records */
export function input(name, records) {
  writeFileSync(join(folder, name), records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  return join(folder, name);
}

let reports = 0;

/** Runs causet in a folder, and returns the address of its page. @param {string[]} words */
export function report(words, cwd = REPOSITORY) {
  const path = join(folder, `report-${++reports}.html`);
  const { status, stderr } = spawnSync(CAUSET, [...words, "--report", `html=${path}`], { cwd, encoding: "utf8" });
  if (status === null || ![0, 1, 3].includes(status)) throw new Error(`causet ${words.join(" ")} exited with ${status}: ${stderr}`);
  return pathToFileURL(path).href;
}

/**
 * Opens a page and waits for its script. `problems` grows while it is open.
 * @param {import("playwright-core").Browser} browser @param {string} address @param {import("playwright-core").BrowserContextOptions} options
 */
export async function open(browser, address, options = {}) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
  /** @type {string[]} */
  const problems = [];
  const own = address.startsWith("file:") ? address.split("#")[0] : `${new URL(address).origin}/`;
  page.on("console", (message) => problems.push(`console.${message.type()}: ${message.text()}`));
  page.on("pageerror", (error) => problems.push(`${error.stack}`));
  page.on("dialog", (dialog) => problems.push(`dialog: ${dialog.message()}`));
  page.on("request", (request) => request.url().startsWith(own) || problems.push(`request to ${request.url()}`));
  await page.goto(address);
  if (options.javaScriptEnabled !== false) {
    await page.waitForSelector("body.ready").catch(() => Promise.reject(new Error(`the script did not finish: ${problems}`)));
    await painted(page);
  }
  return { page, problems };
}

/** Waits until what was asked for is drawn. @param {import("playwright-core").Page} page */
export async function painted(page) {
  for (let frame = 0; frame < 4; frame++) await page.evaluate(() => new Promise(requestAnimationFrame));
}

/** Replaces the text of a box with real keys, which a handler could cancel. @param {import("playwright-core").Locator} box @param {string} text */
export async function typeInto(box, text) {
  await box.selectText();
  await box.press("Backspace");
  await box.pressSequentially(text);
}
