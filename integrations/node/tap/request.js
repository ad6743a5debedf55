// The root span of a request, for any framework.

"use strict";

const { guard } = require("./output.js");
const { currentTest } = require("./runners.js");
const { scopes } = require("./scope.js");
const { Trace } = require("./trace.js");
const { unrecordedDrivers } = require("./unrecorded.js");

/**
 * @param {string | undefined} method
 * @param {string | undefined} url
 */
function startTrace(method, url) {
  return new Trace(`${method} ${url?.split("?", 1)[0]}`, {
    "http.request.method": method,
    "test.case.name": guard("naming a test", currentTest),
  });
}

/**
 * @param {Trace} trace
 * @param {number | undefined} status
 */
function endTrace({ root }, status) {
  root.setAttribute("causet.unrecorded_drivers", unrecordedDrivers());
  if (Number.isInteger(status)) {
    root.setAttribute("http.response.status_code", status);
    root.hasFailed = Number(status) >= 500;
  }
  root.end();
}

/** Whether a handler is running. What it dispatches without a socket is a part of its own request. */
function isServing() {
  return scopes.getStore()?.trace.root.isRecording() ?? false;
}

/**
 * Names the current request after its route, unless the router was asked about another request.
 * @param {{method: string, url: string, route: string}} match
 */
function nameRoute({ method, url, route }) {
  const root = scopes.getStore()?.trace.root;
  const [path] = url.split("?", 1);
  if (root?.name !== `${method} ${path}` || root.attributes["http.route"]) return;

  root.name = `${method} ${route}`;
  root.setAttribute("http.route", route);
  // Snapshots before version 3 know the request by its path.
  if (path !== route && !root.attributes["causet.recorded_since"]) root.setAttribute("causet.earlier_route", path);
}

module.exports = { endTrace, isServing, nameRoute, startTrace };
