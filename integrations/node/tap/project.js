// The project's code: its paths, its global object, and the line of it that is running.
//
// Lines come from V8's structured stack traces: https://v8.dev/docs/stack-trace-api

"use strict";

const { existsSync, realpathSync } = require("node:fs");
const { findSourceMap } = require("node:module");
const { dirname, join, relative, resolve, sep } = require("node:path");
const { fileURLToPath } = require("node:url");
const { guard } = require("./output.js");

/** @typedef {{file: string, line: number}} Site */

const NEAR_FRAMES = 14;
const MAX_FRAMES = 50;
const RECORDER = dirname(__dirname) + sep;
const GIVEN_ROOT = resolve(process.env.CAUSET_RECORDER_ROOT ?? ".");
// Node.js resolves symbolic links in the names of modules.
const ROOT = join(existsSync(GIVEN_ROOT) ? realpathSync(GIVEN_ROOT) : GIVEN_ROOT, sep);

/** @type {Map<string, Site | undefined>} By position in the transformed code. */
const sites = new Map();

/** @type {WeakRef<{global: unknown}> | undefined} jest's search for leaks fails a test whose environment is retained. */
let sandbox;

/** @param {{global: unknown}} environment jest's, in which each test file has a global object of its own. */
function enterSandbox(environment) {
  sandbox = new WeakRef(environment);
}

/** @returns {any} */
function testGlobal() {
  return sandbox?.deref()?.global ?? globalThis;
}

/** The folders in which the packages of this process may be declared and installed. */
function projectFolders() {
  const starts = [resolve(ROOT)];
  try {
    starts.push(process.cwd());
    if (process.argv[1] && isInProject(process.argv[1])) starts.push(dirname(process.argv[1]));
  } catch {
    // The working directory has been deleted.
  }

  /** @type {Set<string>} */
  const folders = new Set();
  for (const start of starts) {
    for (let folder = start; !folders.has(folder); folder = dirname(folder)) folders.add(folder);
  }
  return folders;
}

/** @param {string} file A path or a file URL. */
function toPath(file) {
  return file.startsWith("file:") ? fileURLToPath(file) : file;
}

/** @param {string} file */
function projectPath(file) {
  return relative(ROOT, toPath(file)).replaceAll(sep, "/");
}

/** @param {string} file */
function isInProject(file) {
  const path = toPath(file);
  return path.startsWith(ROOT) && !path.includes(`${sep}node_modules${sep}`, ROOT.length - 1) && !path.startsWith(RECORDER);
}

/**
 * @param {number} limit
 * @returns {NodeJS.CallSite[]}
 */
function stackFrames(limit) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = limit;
    Error.prepareStackTrace = (_, frames) => frames;
    const holder = { stack: [] };
    Error.captureStackTrace(holder, callSite);
    return holder.stack;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    Error.prepareStackTrace = prepareStackTrace;
  }
}

/**
 * @param {NodeJS.CallSite} frame
 * @param {string} file
 * @returns {Site}
 */
function beforeTransforms(frame, file) {
  // jest, vitest and ts-node expose their source maps only through their formatter of stack traces.
  const format = testGlobal().Error.prepareStackTrace ?? Error.prepareStackTrace;
  const formatted = format?.(new Error(), [frame]);
  const position = /\bat (?:async )?(?:.*? \()?(.+):(\d+):\d+\)?$/.exec(String(formatted));
  if (position) return { file: resolve(dirname(toPath(file)), toPath(position[1])), line: Number(position[2]) };

  const line = frame.getLineNumber() ?? 1;
  const entry = findSourceMap(file)?.findEntry(line - 1, (frame.getColumnNumber() ?? 1) - 1);
  if (entry && "originalSource" in entry && entry.originalSource) return { file: entry.originalSource, line: entry.originalLine + 1 };
  return { file, line };
}

/**
 * The innermost line of the project on the stack, which includes the functions that await the current one.
 * @returns {Site | undefined}
 */
function callSite() {
  return guard("finding the line of a statement", () => {
    // Capturing frames is the recorder's largest cost, and the line is usually near.
    const near = stackFrames(NEAR_FRAMES);
    return firstSite(near) ?? (near.length < NEAR_FRAMES ? undefined : firstSite(stackFrames(MAX_FRAMES)));
  });
}

/** @param {NodeJS.CallSite[]} frames */
function firstSite(frames) {
  for (const frame of frames) {
    const file = frame.getFileName();
    if (!file || !isInProject(file)) continue;

    const key = `${file}:${frame.getLineNumber()}:${frame.getColumnNumber()}`;
    if (!sites.has(key)) {
      const source = beforeTransforms(frame, file);
      sites.set(key, isInProject(source.file) ? { file: projectPath(source.file), line: source.line } : undefined);
    }
    if (sites.get(key)) return sites.get(key);
  }
  return undefined;
}

module.exports = { callSite, enterSandbox, projectFolders, projectPath, testGlobal };
