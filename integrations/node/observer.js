// Follows the messages of a PostgreSQL connection, and writes what they say into the spans of its statements.
//
// The server responds to a query with RowDescription, DataRow and CommandComplete, or with ErrorResponse. Then
// ReadyForQuery says whether a transaction is open: https://www.postgresql.org/docs/current/protocol-flow.html

"use strict";

const { randomBytes } = require("node:crypto");

/**
 * The private parts of a pg.Client that are used. Older versions of pg 8 have the names without an underscore.
 * @typedef {object} Client
 * @property {import("node:events").EventEmitter} connection
 * @property {Query[]} [_queryQueue]
 * @property {Query[]} queryQueue
 * @property {object | null} [_activeQuery]
 * @property {object | null} activeQuery
 * @property {(this: Client) => void} _pulseQueryQueue
 */

/**
 * What a span of OpenTelemetry and a span of the recorder have in common.
 * @typedef {object} Span
 * @property {() => boolean} isRecording
 * @property {(key: string, value: string | number | boolean | string[]) => unknown} setAttribute
 */

/** @typedef {{text?: unknown}} Query */
/** @typedef {{span: Span, text: string}} Statement */
/** @typedef {{id: string, isolation?: string}} Transaction */
/** @typedef {{name: string, index: number, values: string[]}} IdColumn */

const MAX_IDS = 100;
const IDLE = "I";
const ISOLATION =
  /(?:^|;|\*\/)\s*(?:begin|start\s+transaction|set\s+transaction)\b[\w\s,]*?\bisolation\s+level\s+(serializable|repeatable\s+read|read\s+(?:un)?committed)/i;
// These end a transaction and begin the next, which the server's status does not show.
const CHAIN = /^\s*(?:commit|end|rollback|abort)\b[\w\s]*?(?:\band\s+chain|;\s*(?:begin|start))\b/i;

/** @returns {Transaction} */
function newTransaction() {
  return { id: randomBytes(8).toString("hex") };
}

/** @param {string} text */
function isolationIn(text) {
  // PostgreSQL runs READ UNCOMMITTED as READ COMMITTED.
  return ISOLATION.exec(text)?.[1].toLowerCase().replace(/\s+(un)?/, " ");
}

class Observer {
  /** @type {Transaction | undefined} */
  #transaction;
  /** @type {IdColumn | undefined} */
  #ids;
  /** @type {string[]} The command tags of the current query, such as "UPDATE 1". */
  #tags = [];

  /** @param {{name: string, format: string}[]} columns */
  rowDescription(columns) {
    let index = columns.findIndex((column) => column.name === "id");
    if (index < 0 && columns[0]?.name.endsWith("_id")) index = 0;
    this.#ids = columns[index]?.format === "text" ? { name: columns[index].name, index, values: [] } : undefined;
  }

  /** @param {(string | null)[]} cells */
  dataRow(cells) {
    if (!this.#ids || this.#ids.values.length >= MAX_IDS) return;
    const id = cells[this.#ids.index];
    if (typeof id === "string") this.#ids.values.push(id);
  }

  /** @param {string} tag */
  commandComplete(tag) {
    this.#tags.push(tag);
  }

  /**
   * pg reports an error, and so ends the span, before ReadyForQuery arrives.
   * @param {Statement | undefined} statement
   */
  errorResponse(statement) {
    if (this.#tags.includes("BEGIN") || this.#tags.includes("START TRANSACTION")) this.#transaction ??= newTransaction();
    if (statement?.span.isRecording()) this.#recordTransaction(statement);
  }

  /**
   * @param {string} status
   * @param {Statement | undefined} statement
   */
  readyForQuery(status, statement) {
    const text = statement?.text ?? "";
    const hasEnded = status === IDLE || CHAIN.test(text);
    if (!hasEnded) {
      this.#transaction ??= newTransaction();
      this.#transaction.isolation = isolationIn(text) ?? this.#transaction.isolation;
    }

    if (statement?.span.isRecording()) {
      this.#recordTransaction(statement);
      this.#recordRows(statement);
      // ROLLBACK TO SAVEPOINT has the same tag, and leaves the transaction open.
      const lastEnd = this.#tags.findLast((tag) => tag === "COMMIT" || tag === "ROLLBACK");
      if (hasEnded && lastEnd === "ROLLBACK") statement.span.setAttribute("causet.db.rolled_back", true);
    }

    if (hasEnded) this.#transaction = status === IDLE ? undefined : newTransaction();
    this.#ids = undefined;
    this.#tags = [];
  }

  /** @param {Statement} statement */
  #recordTransaction({ span }) {
    span.setAttribute("causet.db.transaction", this.#transaction?.id ?? "autocommit");
    if (this.#transaction?.isolation) span.setAttribute("causet.db.isolation", this.#transaction.isolation);
  }

  /** @param {Statement} statement */
  #recordRows({ span }) {
    // A script of several statements has no single count.
    const count = this.#tags.length === 1 ? Number(this.#tags[0].split(" ").at(-1)) : NaN;
    if (Number.isNaN(count)) return;

    span.setAttribute("db.response.returned_rows", count);
    if (this.#ids && count <= MAX_IDS) {
      span.setAttribute("causet.db.ids", this.#ids.values);
      span.setAttribute("causet.db.id_column", this.#ids.name);
    }
  }

  /** The rows come in batches, and the last tag will count only the last batch. */
  portalSuspended() {
    this.#tags = ["SUSPENDED"];
  }
}

/**
 * Listens ahead of pg, whose own listeners end the span and start the next query.
 * @param {import("node:events").EventEmitter} connection
 * @param {() => Statement | undefined} activeStatement
 */
function observe(connection, activeStatement) {
  const observer = new Observer();
  connection.prependListener("rowDescription", (message) => observer.rowDescription(message.fields));
  connection.prependListener("dataRow", (message) => observer.dataRow(message.fields));
  connection.prependListener("portalSuspended", () => observer.portalSuspended());
  connection.prependListener("commandComplete", (message) => observer.commandComplete(message.text));
  connection.prependListener("errorMessage", () => observer.errorResponse(activeStatement()));
  connection.prependListener("readyForQuery", (message) => observer.readyForQuery(message.status, activeStatement()));
}

/**
 * Observes every client of a class.
 * @param {Client} prototype
 * @param {(query: Query, client: Client) => Statement | undefined} statementFor Called when a query has been queued.
 */
function observeClients(prototype, statementFor) {
  /** @type {WeakMap<object, Statement>} */
  const statements = new WeakMap();
  const observed = new WeakSet();
  const pulse = prototype._pulseQueryQueue;

  prototype._pulseQueryQueue = function () {
    // The client of pg-native has no connection that emits the server's messages.
    if (this.connection && !observed.has(this)) {
      observed.add(this);
      observe(this.connection, () => {
        const active = "_activeQuery" in this ? this._activeQuery : this.activeQuery;
        return active ? statements.get(active) : undefined;
      });
    }

    const newest = (this._queryQueue ?? this.queryQueue)?.at(-1);
    if (newest && !statements.has(newest)) {
      const statement = statementFor(newest, this);
      if (statement) statements.set(newest, statement);
    }
    return pulse.call(this);
  };
}

module.exports = { Observer, newTransaction, observeClients };
