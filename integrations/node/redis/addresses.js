// Gives a Sentinel service and a cluster one address each, the same as in Python, so that a failover does not split their keys.

"use strict";

/** @import { Span } from "./encoding.js" */
/** @typedef {{host?: string, port?: number}} Address */
/** @typedef {Address & {isPrimary: boolean, options?: object}} Node `options` identifies the node's client. */

/** The port that stands beside the name of a Sentinel service. */
const SERVICE_PORT = 6379;
/** The lists of two clients only need to overlap. */
const MAX_LISTED_NODES = 8;

/**
 * @param {Span} span
 * @param {string} name
 */
function recordService(span, name) {
  recordAddress(span, { host: name, port: SERVICE_PORT });
}

/**
 * @param {Span} span
 * @param {Address} address
 */
function recordAddress(span, { host = "localhost", port = SERVICE_PORT }) {
  span.setAttribute("server.address", host);
  span.setAttribute("server.port", port);
}

/**
 * @param {Address} one
 * @param {Address} other
 */
function compareAddresses(one, other) {
  if (one.host === other.host) return Number(one.port) - Number(other.port);
  return String(one.host) < String(other.host) ? -1 : 1;
}

/**
 * The clusters that have connected. The client of a node does not lead to its cluster.
 *
 * @template {object} Cluster
 */
class Clusters {
  /** @type {Set<WeakRef<Cluster>>} */
  #all = new Set();
  /** @type {WeakSet<Cluster>} */
  #known = new WeakSet();
  /** @type {WeakMap<Cluster, Address>} The least address when it was first used. */
  #names = new WeakMap();

  /** @param {(cluster: Cluster) => Node[]} nodesOf */
  constructor(nodesOf) {
    this.nodesOf = nodesOf;
  }

  /** @param {object} prototype The one that has `connect`. */
  watch(prototype) {
    const connect = Reflect.get(prototype, "connect");
    const [all, known] = [this.#all, this.#known];

    /** @type {(this: Cluster, ...args: unknown[]) => unknown} */
    const watched = function (...args) {
      if (!known.has(this)) all.add(new WeakRef(this));
      known.add(this);
      return connect.apply(this, args);
    };
    Reflect.set(prototype, "connect", watched);
  }

  /**
   * If a command goes to a cluster, records its name and some nodes, by which `crates/traces/src/extract/clusters.rs` joins
   * the names that different clients give it.
   *
   * @param {Span} span
   * @param {unknown} name The command.
   * @param {object} options Those of the node's client, or of the cluster itself.
   */
  record(span, name, options) {
    for (const reference of this.#all) {
      const cluster = reference.deref();
      if (!cluster) this.#all.delete(reference);

      const nodes = cluster ? this.nodesOf(cluster) : [];
      const isOwn = Reflect.get(cluster ?? {}, "_options") === options || nodes.some((node) => node.options === options);
      if (!cluster || nodes.length === 0 || !isOwn) continue;

      const listed = [...nodes].sort(compareAddresses).slice(0, MAX_LISTED_NODES);
      const first = this.#names.get(cluster) ?? { host: listed[0].host, port: listed[0].port };
      this.#names.set(cluster, first);
      recordAddress(span, first);
      span.setAttribute("causet.redis.nodes", listed.map(({ host, port }) => `${host}:${port}`).join(" "));

      // A node flushes only its own keys, and no span shows which those are.
      const isPartial = /^flush(db|all)$/i.test(String(name)) && nodes.filter((node) => node.isPrimary).length > 1;
      if (isPartial && !span.attributes?.["causet.op.status"]) span.setAttribute("causet.op.status", "info");
      return;
    }
  }
}

module.exports = { Clusters, recordService };
