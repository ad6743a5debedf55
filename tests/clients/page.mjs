// Opens the live page in headless Chromium, from a telephone to a wall, while spans arrive.
//
// It must follow what arrives, print no error, ask no other host, never be wider than the window, be readable in both color
// schemes, and work with the keyboard. A page of an allowed origin must be able to send spans with `sendBeacon`.
//
//   node tests/clients/page.mjs target/debug/causet [CHROMIUM]

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

const [causet, chromium = "chromium"] = process.argv.slice(2);
const ports = ["grpc", "http", "page"].flatMap((service) => ["--listen", `${service}=127.0.0.1:0`]);
const checks = ["--check", "linearizable", "--model", "register"];
const shop = createServer((_, response) => response.setHeader("content-type", "text/html").end("<p>shop"));
await new Promise((done) => shop.listen(0, "127.0.0.1", done));
const origin = `http://127.0.0.1:${shop.address().port}`;
const arguments_ = ["collect", "--max-delay", "300ms", "--allow-origin", origin, ...checks, ...ports];
const collector = spawn(causet, arguments_, { stdio: ["ignore", "ignore", "pipe"] });
const profile = mkdtempSync(join(tmpdir(), "causet-page-"));
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
const fail = (message) => { throw new Error(message); };

/** Runs in the page: the texts whose contrast is below 4.5, which WCAG asks for. */
function unreadable() {
  const parse = (color) => color.match(/[\d.]+/g).map(Number);
  const light = (color) => {
    const [r, g, b] = parse(color).map((part) => (part / 255 <= 0.04045 ? part / 3294.6 : ((part / 255 + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const behind = (element) => {
    const color = element ? getComputedStyle(element).backgroundColor : "rgb(255, 255, 255)";
    return color.startsWith("rgb(") ? color : behind(element.parentElement);
  };
  const texts = [...document.querySelectorAll("main *, #live")].filter((element) =>
    [...element.childNodes].some((node) => node.nodeType === 3 && node.data.trim()) && !element.closest("svg, code, title"));
  return texts.flatMap((element) => {
    const [one, other] = [light(getComputedStyle(element).color), light(behind(element))].sort((a, b) => b - a);
    const contrast = (one + 0.05) / (other + 0.05);
    return contrast < 4.5 ? [`a contrast of ${contrast.toFixed(1)}: ${element.textContent.slice(0, 40)}`] : [];
  });
}

let browser;
try {
  const urls = [];
  for await (const line of createInterface({ input: collector.stderr })) {
    urls.push(...(line.match(/http:\/\/\S+/) ?? []));
    if (urls.length === 2) break;
  }
  const [otlp, page] = urls;
  const flags = ["--headless", "--no-sandbox", "--disable-gpu", "--remote-debugging-pipe", `--user-data-dir=${profile}`];
  browser = spawn(chromium, [...flags, "about:blank"], { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
  const answers = new Map();
  const problems = [];
  let received = "", number = 0, session;
  browser.stdio[4].on("data", (bytes) => {
    received += bytes;
    const messages = received.split("\0");
    received = messages.pop();
    for (const message of messages.map((text) => JSON.parse(text))) {
      const { method, params } = message;
      if (message.id) answers.get(message.id)(message);
      if (method === "Runtime.exceptionThrown") problems.push(JSON.stringify(params.exceptionDetails));
      if (method === "Log.entryAdded") problems.push(`${params.entry.level}: ${params.entry.text}`);
      if (method === "Runtime.consoleAPICalled") problems.push(`console.${params.type}`);
      const url = method === "Network.requestWillBeSent" ? params.request.url : "data:";
      if (!url.startsWith(`${page}/`) && !url.startsWith("data:")) problems.push(`request to ${url}`);
    }
  });
  const call = async (method, params = {}) => {
    const id = ++number;
    const answer = new Promise((done) => answers.set(id, done));
    browser.stdio[3].write(`${JSON.stringify({ id, method, params, sessionId: session })}\0`);
    const { result, error } = await answer;
    return error ? fail(`${method}: ${error.message}`) : result;
  };
  const evaluate = async (expression) => (await call("Runtime.evaluate", { expression, returnByValue: true })).result.value;

  const { targetId } = await call("Target.createTarget", { url: "about:blank" });
  session = (await call("Target.attachToTarget", { targetId, flatten: true })).sessionId;
  for (const domain of ["Runtime", "Log", "Network", "Page"]) await call(`${domain}.enable`);
  await call("Page.navigate", { url: `${page}/` });

  const span = (id, parentSpanId, name) => ({
    traceId: "5b8efff798038103d269b633813fc60c", spanId: `000000000000000${id}`, parentSpanId, name, kind: 2,
    startTimeUnixNano: `${Date.now()}000000`, endTimeUnixNano: `${Date.now() + id}000000`,
  });
  const group = (service, spans) => ({
    resource: { attributes: [{ key: "service.name", value: { stringValue: service } }] }, scopeSpans: [{ spans }],
  });
  const operation = (id, name, value) => {
    const start = BigInt(Date.now()) * 1000000n + BigInt(id * 1000);
    const place = name === "read" ? "output" : "input";
    const values = { f: { stringValue: name }, process: { stringValue: "client" }, [place]: { intValue: value } };
    const attributes = Object.entries(values).map(([key, value]) => ({ key: `causet.op.${key}`, value }));
    const ids = { traceId: `${id}`.padStart(32, "0"), spanId: `${id}`.padStart(16, "0") };
    return { ...ids, name, startTimeUnixNano: `${start}`, endTimeUnixNano: `${start + 500n}`, attributes };
  };
  const violation = [operation(11, "write", 1), operation(12, "write", 2), operation(13, "read", 1)];
  const resourceSpans = [group("register", violation), group("shop", [span(1, "", "GET /"), span(2, "0000000000000001", "a".repeat(200))]),
    group("stock", [span(3, "0000000000000002", "reserve <b>")])];
  const wait = async (what, expression) => {
    for (let tries = 0; !(await evaluate(expression)); tries++) {
      if (tries > 100) fail(what);
      await sleep(200);
    }
  };
  const headers = { "content-type": "application/json" };
  const sent = await fetch(`${otlp}/v1/traces`, { method: "POST", headers, body: JSON.stringify({ resourceSpans }) });
  if (!sent.ok) fail(`the collector answered ${sent.status}`);
  await wait("the page does not follow what arrives", "document.body.innerText.includes('Latest traces')");
  await wait("the headline does not name the violation", "/^1 violation/.test(document.querySelector('h1').textContent)");

  const press = async (key, code) => {
    const event = { key, code, windowsVirtualKeyCode: key === "Tab" ? 9 : 32, text: key === " " ? " " : undefined };
    await call("Input.dispatchKeyEvent", { type: "keyDown", ...event });
    await call("Input.dispatchKeyEvent", { type: "keyUp", ...event });
  };
  const button = "document.querySelector('#live').textContent";
  await press(" ", "Space");
  if ((await evaluate(button)) !== "Continue") problems.push("space does not pause");
  await press(" ", "Space");
  if ((await evaluate(button)) !== "Pause") problems.push("space does not continue");
  await press("Tab", "Tab");
  const focused = "document.activeElement.matches('main a:focus-visible, main [tabindex]:focus-visible')";
  if (!(await evaluate(focused))) problems.push("the tabulator key leads to nothing");
  // New content must not take the focus away.
  await fetch(`${otlp}/v1/traces`, { method: "POST", headers, body: JSON.stringify({ resourceSpans: [group("late", [span(4, "", "GET /late")])] }) });
  await wait("the page stops following", "document.body.innerText.includes('late')");
  if (!(await evaluate(focused))) problems.push("new content takes the focus away");

  for (const url of [`${page}/`, `${page}/trace/5b8efff798038103d269b633813fc60c`]) {
    await call("Page.navigate", { url });
    await sleep(500);
    for (const [width, height] of [[360, 640], [1280, 800], [3840, 2160]]) {
      await call("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: width < 500 });
      const needed = await evaluate("document.documentElement.scrollWidth");
      if (needed > width) problems.push(`${url} needs ${needed} pixels, but the window has ${width}`);
    }
    for (const value of ["light", "dark"]) {
      await call("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value }] });
      for (const text of await evaluate(`(${unreadable})()`)) problems.push(`${url} in ${value} colors: ${text}`);
    }
  }
  if (problems.length > 0) fail(problems.join("\n"));

  await call("Page.navigate", { url: origin });
  await wait("the other origin does not load", `location.origin === "${origin}"`);
  const beacon = JSON.stringify(JSON.stringify({ resourceSpans: [group("beacon", [span(5, "", "GET /beacon")])] }));
  await evaluate(`navigator.sendBeacon("${otlp}/v1/traces", new Blob([${beacon}], { type: "application/json" }))`);
  for (let tries = 0; !(await (await fetch(page)).text()).includes("beacon"); tries++) {
    if (tries > 100) fail(`sendBeacon is blocked: ${problems.at(-1)}`);
    await sleep(200);
  }
  console.log("the page follows what arrives, without errors and without other hosts, from 360 to 3840 pixels, with the keyboard");
} finally {
  browser?.kill("SIGKILL");
  collector.kill();
  shop.close();
  await sleep(300);
  rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
}
