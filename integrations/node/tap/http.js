// The root spans: requests to the servers of node:http and node:https, and their routes in Express.

"use strict";

const { channel } = require("node:diagnostics_channel");
const { guard } = require("./output.js");
const { endTrace, startTrace } = require("./request.js");
const { scopes, wrap } = require("./scope.js");

/** @import { IncomingMessage, ServerResponse } from "node:http" */
/** @import { Foreign } from "./scope.js" */
/** @import { Trace } from "./trace.js" */

/**
 * @typedef {object} RequestScope
 * @property {Trace} trace
 * @property {Map<string, string>} mounts The template of each `baseUrl` so far, such as /shops/:shop for /shops/7.
 */

// Node.js 18 drops a channel, with its subscribers, unless something refers to it.
const requestStarts = channel("http.server.request.start");

const hookedServers = new WeakSet();
/** @type {WeakMap<object, RequestScope>} */
const scopeOfRequest = new WeakMap();
/** @type {WeakMap<object, string>} */
const mountOfLayer = new WeakMap();
/** @type {Map<Trace, ServerResponse>} */
const pending = new Map();
let endsOnExit = false;

function hookServers() {
  requestStarts.subscribe((/** @type {Foreign} */ { server, request, response }) => {
    guard("recording a request", () => {
      if (!hookedServers.has(server)) hookServer(server);
      startRequest(request, response);
    });
  });
}

/**
 * A subscriber of the channel cannot limit a scope to the request's handler.
 * @param {import("node:http").Server} server
 */
function hookServer(server) {
  hookedServers.add(server);
  wrap(server, "emit", (proceed, _, [, request]) => {
    const scope = scopeOfRequest.get(request);
    return scope ? scopes.run(scope, proceed) : proceed();
  });
}

/**
 * @param {IncomingMessage} request
 * @param {ServerResponse} response
 */
function startRequest(request, response) {
  const trace = startTrace(request.method, request.url);
  const scope = { trace, mounts: new Map() };
  scopeOfRequest.set(request, scope);
  pending.set(trace, response);

  if (!endsOnExit) process.prependListener("exit", () => pending.forEach((response, trace) => endRequest(trace, response)));
  endsOnExit = true;

  // The events of both streams come from the socket, which outlives the request.
  wrap(request, "emit", (proceed) => scopes.run(scope, proceed));
  wrap(response, "emit", (proceed, _, [event]) => {
    // Unlike "finish", "prefinish" is emitted within end(), and so before a test in this process sees the response.
    if (event === "prefinish") guard("linking to OpenTelemetry", () => trace.linkToSdk());
    if (event === "prefinish" || event === "finish" || event === "close") endRequest(trace, response);
    return scopes.run(scope, proceed);
  });
  return scope;
}

/**
 * @param {Trace} trace
 * @param {ServerResponse} response
 */
function endRequest(trace, response) {
  if (!pending.delete(trace)) return;

  // A request that was aborted early has no status, though statusCode says 200.
  endTrace(trace, response.headersSent ? Number(response.statusCode) : undefined);
}

/**
 * Express compiles the path of `use`, and does not keep its text.
 * @param {Foreign} Router
 */
function hookExpressRouter(Router) {
  // In Express 4, the function itself is the prototype of routers.
  wrap(Router.use ? Router : Router.prototype, "use", (proceed, router, [path]) => {
    const known = router?.stack?.length;
    const result = proceed();

    const hasPath = typeof [path].flat(Infinity)[0] !== "function";
    if (hasPath && known !== undefined) {
      for (const layer of router.stack.slice(known)) mountOfLayer.set(layer, String(path).replace(/\/$/, ""));
    }
    return result;
  });
}

/** @param {Foreign} Layer */
function hookExpressLayer({ prototype }) {
  wrap(prototype, prototype.handleRequest ? "handleRequest" : "handle_request", (proceed, layer, [request]) => {
    const scope = scopeOfRequest.get(request);
    if (!scope) return proceed();

    guard("finding a route", () => enterLayer(scope, layer, request.baseUrl ?? ""));
    // The previous middleware may have called next() from a shared connection, such as that of a session store.
    return scopes.run(scope, proceed);
  });
}

/**
 * @param {RequestScope} scope
 * @param {{path?: string, route?: {path: unknown}}} layer
 * @param {string} baseUrl
 */
function enterLayer({ trace, mounts }, layer, baseUrl) {
  trace.linkToSdk();

  const mount = mountOfLayer.get(layer);
  if (mount) {
    // Requests share layer.path, the text that matched last. Only its number of segments is reliable.
    const segments = (layer.path ?? mount).split("/").filter(Boolean).length;
    const parent = baseUrl.split("/").slice(0, -segments).join("/");
    if (segments > 0) mounts.set(baseUrl, (mounts.get(parent) ?? "") + mount);
  }

  const prefix = baseUrl === "" ? "" : mounts.get(baseUrl);
  if (layer.route && prefix !== undefined) {
    const route = `${prefix}${layer.route.path}`.replace(/(?<=.)\/$/, "");
    trace.root.name = `${trace.root.attributes["http.request.method"]} ${route}`;
    trace.root.setAttribute("http.route", route);
  }
}

module.exports = { hookExpressLayer, hookExpressRouter, hookServers, startRequest };
