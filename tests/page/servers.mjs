// Starts `causet view` and `causet collect` on loopback. They end with the tests of a file.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { after } from "node:test";
import { CAUSET, REPOSITORY } from "./browser.mjs";

/** @type {import("node:child_process").ChildProcess[]} */
const servers = [];
after(() => servers.forEach((server) => server.kill()));

/** Waits until a server has named so many addresses. @param {string[]} words @param {number} expected */
async function start(words, expected) {
  const server = spawn(CAUSET, words, { cwd: REPOSITORY, stdio: ["ignore", "ignore", "pipe"] });
  servers.push(server);

  /** @type {string[]} */
  const addresses = [];
  for await (const line of createInterface({ input: server.stderr })) {
    addresses.push(...(line.match(/http:\/\/127\.0\.0\.1:\d+/) ?? []));
    if (addresses.length === expected) break;
  }
  assert.equal(addresses.length, expected, `causet ${words[0]} did not start`);
  server.stderr.resume();
  return { server, addresses };
}

/** Returns its address. @param {string[]} words */
export const view = async (...words) => (await start(["view", ...words], 1)).addresses[0];

/** @param {string[]} words */
export async function collect(...words) {
  const ports = ["grpc", "http", "page"].flatMap((service) => ["--listen", `${service}=127.0.0.1:0`]);
  const { server, addresses: [otlp, live] } = await start(["collect", ...ports, ...words], 2);

  /** @param {object} request */
  async function send(request, signal = "traces") {
    const answer = await fetch(`${otlp}/v1/${signal}`, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(request) });
    assert.equal(answer.status, 200);
  }
  async function stop() {
    server.kill();
    await once(server, "exit");
  }
  return { otlp, live, send, stop };
}
