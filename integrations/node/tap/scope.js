// The request that the running code works for, and the wrappers that keep it right across libraries.
//
// AsyncLocalStorage follows promises, but not queues of callbacks: if request A releases a connection for which B waits,
// the pool calls B's callback in the context of A, and with A's lines on the stack. So callbacks are bound to the scope
// of their caller. The application's own AsyncLocalStorage is not affected, and no promise gets a handler.

"use strict";

const { AsyncLocalStorage } = require("node:async_hooks");
const { callSite } = require("./project.js");

/**
 * @typedef {object} Scope
 * @property {import("./trace.js").Trace} trace
 * @property {import("./project.js").Site} [site] The line that called the library, if the library runs the statement later.
 * @property {string} [lock] The lock that the ORM was asked for, which its SQL for SQLite omits.
 */

/** @typedef {any} Foreign An object of a library, whose private parts have no declared types. */

/** @type {AsyncLocalStorage<Scope | undefined>} */
const scopes = new AsyncLocalStorage();

/**
 * Replaces a method, and keeps the object's enumerable keys as they are.
 * @param {Foreign} target
 * @param {string} name
 * @param {(proceed: () => any, self: Foreign, args: any[]) => unknown} around It may change `args` before it proceeds.
 */
function wrap(target, name, around) {
  if (typeof target[name] !== "function") throw new TypeError(`${name} is not a method`);
  const own = Object.hasOwn(target, name) ? target[name] : undefined;

  /** @type {(this: unknown, ...args: unknown[]) => unknown} */
  const wrapper = function (...args) {
    // An inherited method is looked up on each call, since others may patch the prototype later.
    const original = own ?? Object.getPrototypeOf(target)[name];
    return around(() => original.apply(this, args), this, args);
  };
  Object.defineProperties(wrapper, { name: { value: target[name].name }, length: { value: target[name].length } });
  Object.defineProperty(target, name, { value: wrapper, writable: true, configurable: true });
}

/**
 * @param {unknown[]} args
 * @param {Scope | undefined} scope
 */
function bindCallbacks(args, scope) {
  args.forEach((callback, index) => {
    if (typeof callback !== "function") return;
    args[index] = /** @type {(this: unknown, ...results: unknown[]) => unknown} */ function (...results) {
      return scopes.run(scope, () => callback.apply(this, results));
    };
  });
}

/**
 * Runs a method that manages connections outside of any request. Which request opens a connection depends on the order of
 * the tests, so neither the socket nor the statements that set it up belong to that request.
 * @param {Foreign} target
 * @param {string} name
 */
function detach(target, name) {
  wrap(target, name, (proceed, _, args) => {
    bindCallbacks(args, scopes.getStore());
    return scopes.run(undefined, proceed);
  });
}

/**
 * Credits the statements of a method to the line that calls it, which is no longer on the stack when they run.
 * @param {Foreign} target
 * @param {string} name
 */
function rememberCaller(target, name) {
  wrap(target, name, (proceed, _, args) => {
    const scope = scopes.getStore();
    if (!scope) return proceed();

    bindCallbacks(args, { trace: scope.trace });
    return scopes.run({ trace: scope.trace, site: scope.site ?? callSite() }, proceed);
  });
}

/**
 * Credits the statements of a lazy query to the line that awaits it. `await` calls `then` from an empty stack, but it
 * looks the method up at once.
 * @param {Foreign} prototype
 */
function rememberAwaiter(prototype) {
  const { then } = prototype;
  Object.defineProperty(prototype, "then", {
    configurable: true,
    get() {
      const scope = scopes.getStore();
      if (!scope) return then;

      const site = callSite() ?? scope.site;
      return /** @type {(this: unknown, ...args: unknown[]) => unknown} */ function (...args) {
        bindCallbacks(args, scope);
        return scopes.run({ trace: scope.trace, site }, () => then.apply(this, args));
      };
    },
    set(value) {
      Object.defineProperty(this, "then", { value, writable: true, configurable: true });
    },
  });
}

module.exports = { bindCallbacks, detach, rememberAwaiter, rememberCaller, scopes, wrap };
