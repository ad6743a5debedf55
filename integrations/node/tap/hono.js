// The routes of Hono, and the requests of `app.request`, `app.fetch` and `testClient`, which use no socket.

"use strict";

const { isPromise } = require("node:util").types;
const { guard } = require("./output.js");
const { endTrace, isServing, nameRoute, startTrace } = require("./request.js");
const { scopes, wrap } = require("./scope.js");

/** @import { Foreign } from "./scope.js" */

const ORIGIN = /^\w+:\/\/[^/]*/;

const hookedBases = new WeakSet();

/**
 * `fetch` is a field of each application, so the hook is in the call of `super()`.
 * @param {Foreign} Hono
 */
function hookHono(Hono) {
  const Base = Object.getPrototypeOf(Hono);
  Object.setPrototypeOf(Hono, new Proxy(Base, { construct: (...args) => hookApplication(Reflect.construct(...args)) }));

  if (hookedBases.has(Base)) return;
  hookedBases.add(Base);
  wrap(Base.prototype, "basePath", (proceed) => hookApplication(proceed()));
}

/** @param {Foreign} app */
function hookApplication(app) {
  guard("hooking hono", () => {
    wrap(app, "fetch", (proceed, _, [request, env]) => {
      if (typeof request?.url !== "string") return proceed();
      const { method } = request;
      const url = request.url.replace(ORIGIN, "");

      function dispatch() {
        const response = proceed();
        const route = guard("finding a route", () => routeOf(app, request, env));
        if (route) nameRoute({ method, url, route });
        return response;
      }
      return isServing() ? dispatch() : record(startTrace(method, url), dispatch);
    });
  });
  return app;
}

/**
 * @param {import("./trace.js").Trace} trace
 * @param {() => Foreign} dispatch
 */
function record(trace, dispatch) {
  trace.root.markAsNew();

  /** @param {Foreign} response */
  function succeed(response) {
    endTrace(trace, response?.status);
    return response;
  }

  /** @param {unknown} error A server would respond to it with 500. */
  function fail(error) {
    endTrace(trace, 500);
    throw error;
  }

  try {
    // The caller gets the derived promise, so a rejection that it ignores is still unhandled.
    const response = scopes.run({ trace }, dispatch);
    return isPromise(response) ? response.then(succeed, fail) : succeed(response);
  } catch (error) {
    return fail(error);
  }
}

/**
 * The route of the handler, even if a middleware responds first: a request must keep its name when it loses a refusal.
 * @param {Foreign} app
 * @param {Foreign} request
 * @param {unknown} env
 * @returns {string | undefined}
 */
function routeOf(app, request, env) {
  /** @type {Foreign[][]} */
  const [matches] = app.router.match(request.method === "HEAD" ? "GET" : request.method, app.getPath(request, { env }));
  const routes = matches.map((match) => match[0]?.[1]).filter(Boolean);

  // A middleware takes `next`. So does the wrapper around the handlers of a mounted application.
  const handler = routes.find((route) => (route.handler.__COMPOSED_HANDLER ?? route.handler).length < 2);
  return (handler ?? routes.findLast((route) => route.method !== "ALL"))?.path;
}

module.exports = { hookHono };
