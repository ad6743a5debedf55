// The files of this process or worker thread: NAME.jsonl has the spans, and NAME.lost says what could not be recorded.
//
// Writes are synchronous, because runners kill their workers right after the last test.

"use strict";

// Tests may replace these functions and the environment later.
const { randomUUID } = require("node:crypto");
const { appendFileSync, openSync, writeSync } = require("node:fs");
const { join } = require("node:path");

const FOLDER = process.env.CAUSET_RECORDER_DIR ?? "";

class LineFile {
  /** @type {number | undefined} */
  #descriptor;
  /** @type {Buffer[]} */
  #unwritten = [];
  #retriesOnExit = false;

  /** @param {string} extension */
  constructor(extension) {
    this.extension = extension;
  }

  /** @param {string} line */
  append(line) {
    this.#unwritten.push(Buffer.from(`${line}\n`));
    if (this.#flush() || this.#retriesOnExit) return;

    // mock-fs replaces the layer below node:fs, so a write can succeed once the test has ended.
    this.#retriesOnExit = true;
    process.once("exit", () => {
      if (!this.#flush()) lose("spans could not be written");
    });
  }

  /** @returns {boolean} Whether everything has been written. */
  #flush() {
    try {
      this.#descriptor ??= openSync(join(FOLDER, `node-${process.pid}-${randomUUID()}.${this.extension}`), "a");
      while (this.#unwritten.length > 0) {
        const line = this.#unwritten[0];
        const written = writeSync(this.#descriptor, line);
        if (written < line.length) this.#unwritten[0] = line.subarray(written);
        else this.#unwritten.shift();
      }
      return true;
    } catch (error) {
      const { code } = /** @type {NodeJS.ErrnoException} */ (error);
      // These two are the errors of a mocked file system.
      if (code !== "ENOENT" && code !== "EBADF") lose("spans could not be written");
      return false;
    }
  }
}

const spanFile = new LineFile("jsonl");
const lostFile = new LineFile("lost");
const reported = new Set();

/** @param {string} reason */
function lose(reason) {
  if (reported.has(reason)) return;
  reported.add(reason);
  lostFile.append(reason);
}

/**
 * Keeps a failure of the recorder from the application. The error's message is omitted, since it may quote private values.
 * @template T
 * @param {string} activity
 * @param {() => T} action
 * @returns {T | undefined}
 */
function guard(activity, action) {
  try {
    return action();
  } catch {
    lose(`${activity} failed`);
    return undefined;
  }
}

/** Tells the gate that its variables have reached a process. */
function markStarted() {
  try {
    appendFileSync(join(FOLDER, "node.started"), "");
  } catch {
    // A process that may not write here has lost nothing yet.
  }
}

module.exports = { guard, lose, markStarted, spanFile };
