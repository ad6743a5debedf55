// The name of the running test, as "file > suite > title", under mocha, jest, vitest and node:test.
//
// A request arrives through a socket, so only the time connects it to its test. A test that may run concurrently has no
// name, even while it happens to run alone: names must not depend on timing. The hooks that run once for a whole suite
// count as one more test of that suite.

"use strict";

const { createHook } = require("node:async_hooks");
const { lose } = require("./output.js");
const { enterSandbox, projectPath, testGlobal } = require("./project.js");
const { wrap } = require("./scope.js");

/** @import { Foreign } from "./scope.js" */
/** @typedef {{file: string | undefined, titles: string[]}} Test */

const MAIN_FILE = process.argv[1] ?? "";
const SHARED_HOOKS = "(shared hooks)";

/** @type {Foreign} The test or hook that started last. */
let mochaRunnable;
/** @type {{path: string, hasConcurrentTests: boolean, titles?: string[]} | undefined} */
let jestFile;
/** @type {Foreign} */
let nodeTestRoot;

function currentTest() {
  const test = mochaTest() ?? jestTest() ?? vitestTest() ?? nodeTest();
  if (!test) return undefined;
  return (test.file ? [projectPath(test.file), ...test.titles] : test.titles).join(" > ");
}

/** @param {Foreign} Runnable */
function hookMocha({ prototype }) {
  wrap(prototype, "run", (proceed, runnable) => {
    mochaRunnable = runnable;
    return proceed();
  });
}

/** @returns {Test | undefined} */
function mochaTest() {
  let test = mochaRunnable;
  // mocha also sets currentTest for the hooks of a whole suite.
  if (test?.type === "hook") {
    if (!/^"(before|after) each"/.test(test.title)) return { file: test.file, titles: [...test.parent.titlePath(), SHARED_HOOKS] };
    test = test.ctx.currentTest;
  }
  return test && { file: test.file, titles: test.titlePath() };
}

/**
 * Listens through handleTestEvent, which jest offers to custom environments.
 * @param {Foreign} environment
 * @param {string} path
 */
function hookJestEnvironment(environment, path) {
  /** @type {NonNullable<typeof jestFile>} */
  const file = { path, hasConcurrentTests: false };
  jestFile = file;
  enterSandbox(environment);

  environment.handleTestEvent ??= () => {};
  wrap(environment, "handleTestEvent", (proceed, _, [event]) => {
    if (event.name === "add_test" && event.concurrent) file.hasConcurrentTests = true;
    if (event.name === "test_start") file.titles = jestTitles(event.test);
    if (["test_done", "test_skip", "test_todo"].includes(event.name)) file.titles = undefined;
    if (["beforeAll", "afterAll"].includes(event.hook?.type)) {
      file.titles = event.name === "hook_start" ? [...jestTitles(event.hook.parent), SHARED_HOOKS] : undefined;
    }
    return proceed();
  });
}

/** @returns {Test | undefined} */
function jestTest() {
  // Some versions start concurrent tests without an event, alongside the other tests of the file.
  if (!jestFile?.titles || jestFile.hasConcurrentTests) return undefined;
  return { file: jestFile.path, titles: jestFile.titles };
}

/** @param {Foreign} innermost A test or a `describe` block. */
function jestTitles(innermost) {
  const titles = [];
  for (let block = innermost; block.parent; block = block.parent) titles.unshift(block.name);
  return titles;
}

/** @returns {Test | undefined} */
function vitestTest() {
  const worker = testGlobal().__vitest_worker__;
  // These pools hide their state, and load the drivers with a loader of their own.
  if (!worker && process.env.VITEST_VM_POOL) lose("vitest's pools vmThreads and vmForks are not supported");
  const test = worker?.current;
  if (!test?.file) return undefined;

  const titles = test.type === "suite" ? [SHARED_HOOKS] : [];
  // When one of its concurrent tests ends, the suite becomes the current task, though the others still run.
  if (test.tasks?.some((/** @type {Foreign} */ task) => task.result?.state === "run")) return undefined;
  for (let task = test; task && task !== test.file; task = task.suite) {
    if (task.concurrent) return undefined;
    titles.unshift(task.name);
  }
  return { file: test.file.filepath, titles };
}

/** The tests of node:test are asynchronous resources, and the first is the root of their tree. */
function hookNodeTest() {
  // The hook slows down every promise, so other processes do not get it.
  const isTestFile = !MAIN_FILE.includes("node_modules") && /test|spec/.test(projectPath(MAIN_FILE));
  if (!process.env.NODE_TEST_CONTEXT && !process.execArgv.includes("--test") && !isTestFile) return;

  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type !== "Test") return;
      nodeTestRoot ??= resource;
      hook.disable();
    },
  });
  hook.enable();
}

/** @param {Foreign} hook */
function isHookRunning(hook) {
  return hook.startTime && !hook.passed && !hook.error;
}

/** @returns {Test | undefined} */
function nodeTest() {
  if (!nodeTestRoot) return undefined;

  const titles = [];
  let test = nodeTestRoot;
  for (;;) {
    // The first test counts as started while it waits for its parent's `before`.
    if (test.hooks?.before.some(isHookRunning)) return { file: test.entryFile ?? MAIN_FILE, titles: [...titles, SHARED_HOOKS] };
    if (test.concurrency > 1) return undefined;

    const running = test.subtests?.find((/** @type {Foreign} */ child) => child.startTime && !child.endTime);
    if (!running) break;
    titles.push(running.name);
    test = running;
  }

  if (titles.length === 0 || test.constructor.name === "Suite") titles.push(SHARED_HOOKS);
  return { file: test.entryFile ?? MAIN_FILE, titles };
}

module.exports = { currentTest, hookJestEnvironment, hookMocha, hookNodeTest };
