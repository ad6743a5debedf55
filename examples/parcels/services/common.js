// Service discovery, fault switches and HTTP calls for the Node.js services.

const { readFileSync } = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");

const state = () => JSON.parse(readFileSync(process.env.STATE, "utf8"));

/** Whether the fault is switched on, or is part of this instance's release. */
const active = (fault) => [process.env.RELEASE, state().fault].includes(fault);

/** Simulates computation without using the CPU. */
const work = (medianMs) => sleep(medianMs * Math.exp((Math.random() + Math.random() - 1) * 0.7));

/** Calls a random instance of the service. Throws an error with the status that Koa should respond with. */
async function call(service, method, path, timeoutMs = 4000) {
  const instances = state().addresses[service];
  const url = `http://${instances[Math.floor(Math.random() * instances.length)]}${path}`;
  const response = await fetch(url, { method, signal: AbortSignal.timeout(timeoutMs) }).catch((cause) => {
    throw Object.assign(new Error(`${service}: ${cause.message}`), { status: cause.name === "TimeoutError" ? 504 : 502 });
  });
  const body = await response.text();
  if (response.ok) return JSON.parse(body);
  const status = [404, 422].includes(response.status) ? response.status : 502;
  throw Object.assign(new Error(`${service} responded with ${response.status}`), { status });
}

module.exports = { active, call, sleep, work };
