// The routes of Fastify, and the requests of `inject`, which use no socket.
//
// The hooks are in its router, find-my-way. A hook of Fastify's own would be visible to the application.

"use strict";

const { channel } = require("node:diagnostics_channel");
const { startRequest } = require("./http.js");
const { guard } = require("./output.js");
const { isServing, nameRoute } = require("./request.js");
const { bindCallbacks, scopes, wrap } = require("./scope.js");

/** @import { Foreign } from "./scope.js" */

const initializations = channel("fastify.initialization");

/** The callback of `inject` continues the test, whose statements are not the request's. */
function hookInstances() {
  initializations.subscribe((/** @type {Foreign} */ { fastify }) => {
    guard("hooking fastify", () => {
      wrap(fastify, "inject", (proceed, _, args) => {
        bindCallbacks(args, scopes.getStore());
        return proceed();
      });
    });
  });
}

/** @param {Foreign} Router */
function hookRouter({ prototype }) {
  wrap(prototype, "lookup", (proceed, _, [request, response]) => {
    if (!request?._lightMyRequest || isServing()) return proceed();

    const scope = guard("recording a request", () => startRequest(request, response));
    scope?.trace.root.markAsNew();
    return scopes.run(scope, proceed);
  });

  wrap(prototype, "find", (proceed, _, [method, url]) => {
    const found = proceed();
    const route = found?.store?.config?.url;
    if (typeof route === "string") nameRoute({ method, url: String(url), route });
    return found;
  });
}

module.exports = { hookInstances, hookRouter };
