// Histories and traces for the tests of the page.

/** Numbers from 0 to 1 that are the same in every run. @param {number} seed */
export const numbers = (seed) => () => (seed = (seed * 48271) % 2147483647) / 2147483647;

/**
 * A history of a key-value store whose clients overlap, fail and time out; one late read returns a replaced value.
 * @param {{operations: number, keys: number, clients: number, stale?: boolean}} size
 */
export function history({ operations, keys, clients, stale = true }) {
  const random = numbers(7);
  /** @type {Record<string, number[]>} */
  const written = {};
  const names = Array.from({ length: clients }, (_, at) => at);
  return Array.from({ length: operations }, (_, at) => {
    // It takes effect at `now`, and a client's operations do not overlap.
    const now = (at + clients) * 1e6;
    const [call, end] = [-1, 1].map((side) => Math.round(now + side * (0.1 + random() * (clients / 2 - 0.2)) * 1e6));
    const key = `k${Math.floor(random() * keys)}`;
    const values = (written[key] ??= []);
    const common = { process: `c${names[at % clients]}`, key, call, return: end, status: "ok", time_unit: "ns" };
    if (stale && at === Math.floor(operations * 0.7)) return { ...common, f: "get", output: values.at(-4) };
    if (random() < 0.5) return { ...common, f: "get", output: values.at(-1) ?? null };
    if (at % 97 === 50) return { ...common, f: "put", input: at, status: "fail" };
    values.push(at);
    if (at % 211 !== 100) return { ...common, f: "put", input: at };
    names[at % clients] += clients;
    return { ...common, f: "put", input: at, return: undefined, status: "info" };
  });
}

/** Whichever of two writes came first, there is a cycle. */
export const CASES = [[["w", "x", 1], ["w", "y", 1]], [["w", "x", 2], ["w", "z", 2]], [["r", "x", 1], ["r", "z", 2]], [["r", "x", 2], ["r", "y", 1]]]
  .map((steps, at) => ({ process: `p${at}`, f: "txn", input: steps, output: steps, call: 1, return: 9, status: "ok" }));

/** @param {Record<string, string>} pairs */
export const attributes = (pairs) => Object.entries(pairs).map(([key, stringValue]) => ({ key, value: { stringValue } }));

/**
 * A span in OTLP, with its service. Times are milliseconds after `epoch`.
 * @param {{trace: number, id: number, parent?: number, service: string, name: string, from: number, to: number, epoch?: number, more?: object}} span
 */
export function span({ trace, id, parent, service, name, from, to, epoch = 1.7e12, more }) {
  const hex = (/** @type {number} */ number, /** @type {number} */ digits) => number.toString(16).padStart(digits, "0");
  const time = (/** @type {number} */ ms) => `${BigInt(epoch) * 1000000n + BigInt(Math.round(ms * 1e6))}`;
  const ids = { traceId: hex(trace, 32), spanId: hex(id, 16), parentSpanId: parent ? hex(parent, 16) : "" };
  const spans = [{ ...ids, name, kind: 2, startTimeUnixNano: time(from), endTimeUnixNano: time(to), ...more }];
  return { resource: { attributes: attributes({ "service.name": service }) }, scopeSpans: [{ spans }] };
}

/** An order: the shop waits for the payment, which fails, and not for the faster stock. @param {number} trace @param {number} [epoch] */
export const order = (trace, epoch) => ({
  resourceSpans: [
    { id: 1, service: "shop", name: "POST /order", from: 0, to: 100 },
    { id: 2, parent: 1, service: "stock", name: "reserve", from: 10, to: 30, more: { attributes: attributes({ item: `sku-${trace}` }) } },
    { id: 3, parent: 1, service: "payment", name: "charge", from: 10, to: 90, more: { status: { code: 2, message: "card declined" } } },
    { id: 4, parent: 3, service: "bank", name: "authorize", from: 20, to: 80, more: { events: [{ name: "retry", timeUnixNano: `${(epoch ?? 1.7e12) + 50}000000`, attributes: attributes({ attempt: "2" }) }] } },
  ].map((each) => span({ ...each, trace, epoch, id: trace * 16 + each.id, parent: each.parent && trace * 16 + each.parent })),
});

/** A run of the simulator in which a leader that is cut off answers a read. */
export const STALE_READ = "simulate raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 --duration 2s --seed 13".split(" ");
export const INCIDENT = ["analyze", "testdata/recordings/incidents/locked-table.jsonl.zst", "--reference", "testdata/normal/rides.jsonl.zst"];
